# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Require every verdict that a run's plan lists, so that a run with missing measurements cannot pass.

The list comes from scenario/required_objectives.py. The absence of a measurement excuses nothing: only an
observation can, such as that a killed worker had no container to restore.
"""

from __future__ import annotations

import functools
import typing as t
from collections.abc import Callable, Sequence

from ansible_collections.warren.load.plugins.module_utils.objectives import causes
from ansible_collections.warren.load.plugins.module_utils.objectives.model import Judgement

from .measurement import lookup, rows_at, texts_at, tree_at, value_at
from .model import Measurements


class Terms(t.TypedDict, total=False):
    """What an objective must have been judged on."""

    partial: bool  # whether an incomplete value will do, which can fail but not pass
    needs: list[str]  # the paths of measurements without which the value would cover less than was planned
    processes: dict[str, int]  # how many `managers` and `workers` must have samples


class Owed(Terms):
    """An entry of ``plan.owed``."""

    id: str
    label: str
    step: t.NotRequired[str]  # the key of its step, if that is reported separately


def enforce(owed: Sequence[Owed], judgements: Sequence[Judgement], measurements: Measurements) -> list[Judgement]:
    """Return the judgements, with each owed verdict that lacks evidence ``not judged`` and ``required``."""
    entries, judged_ids = {entry["id"]: entry for entry in owed}, {row["id"] for row in judgements}
    checked = [_enforced(row, entries[row["id"]], measurements) if row["id"] in entries else row for row in judgements]
    return checked + [_unmeasured_judgement(entry) for entry in owed if entry["id"] not in judged_ids]


def _enforced(row: Judgement, entry: Owed, measurements: Measurements) -> Judgement:
    if row["verdict"] in ("fail", "invalid") or row.get("failing") or row.get("exempt"):
        return row
    if row["value"] is not None and (gap := _gap(entry, measurements)):
        return row | {"verdict": "not judged", "level": None, "incomplete": True, "required": True, "note": gap}
    if row["verdict"] != "not judged":
        return row | {"required": True}
    waiver = _WAIVERS.get(row.get("objective", row["id"]))
    step_measurements = tree_at(measurements, f"steps.{entry['step']}") if "step" in entry else measurements
    excused = (entry.get("partial") and row.get("incomplete")) or (waiver and waiver(step_measurements))
    return row if excused else row | {"required": True}


def _gap(entry: Owed, measurements: Measurements) -> str:
    """Return which of the measurements that ``entry`` needs is lacking, as a clause, or "" if none is."""
    for path in entry.get("needs", ()):
        if lookup(measurements, path) is None:
            return f"{path} was not measured"
    for kind, count in entry.get("processes", {}).items():
        if (sampled_count := len(rows_at(measurements, f"resources.{kind}"))) < count:
            return f"only {sampled_count} of the {count} {kind} that could be read at the start have samples"
    return ""


def _unmeasured_judgement(entry: Owed) -> Judgement:
    return {
        "id": entry["id"],
        "family": causes.family({"id": entry["id"]}),
        "label": entry["label"],
        "sentence": f"{entry['label']} is judged.",
        "source": "the run's plan",
        "statistic": "value",
        "direction": "below",
        "inclusive": False,
        "value": None,
        "unit": "1",
        "low": None,
        "high": None,
        "n": None,
        "level": None,
        "failing": False,
        "verdict": "not judged",
        "required": True,
        "limit": None,
        "limits": {},
        "marks": [],
        "note": "it was planned, but not measured",
        "advice": [],
    }


def _processes(measurements: Measurements) -> list[Measurements]:
    return rows_at(measurements, "resources.managers") + rows_at(measurements, "resources.workers")


def _too_short_for_a_trend(measurements: Measurements) -> bool:
    """Return whether the steady load was too short for every process. If only some lack samples, data was lost."""
    processes = _processes(measurements)
    return bool(processes) and all(value_at(row, "growth.needs") for row in processes)


def _unreported_at_start(resource: str, measurements: Measurements) -> bool:
    return resource in texts_at(measurements, "leaks.unreported")


# Checks that waive a planned objective because it had nothing to judge. Each gets the measurements of its step.
_WAIVERS: dict[str, Callable[[Measurements], bool]] = {
    **dict.fromkeys(("memory-bounded", "memory-plateau"), _too_short_for_a_trend),
    "leaked-heap": functools.partial(_unreported_at_start, "heap"),
    "leaked-goroutines": functools.partial(_unreported_at_start, "goroutines"),
    "leaked-files": functools.partial(_unreported_at_start, "open_files"),
    "leaked-database": functools.partial(_unreported_at_start, "database"),
    "containers-stopped": lambda measurements: bool(lookup(measurements, "retired.exempt")),
    "failover-election": lambda fault: lookup(fault, "failover.imposed") is True,
    **dict.fromkeys(
        ("restart-state", "restart-time"), lambda fault: lookup(fault, "loss.restart.refuses_reads") is True
    ),
    "replicas-restored": lambda fault: value_at(fault, "loss.touched") == 0,
}
