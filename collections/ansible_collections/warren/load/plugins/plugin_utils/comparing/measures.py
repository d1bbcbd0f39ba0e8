# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The measurements of a run that are compared with other runs. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import functools
import re
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.objectives.model import Judgement
from ansible_collections.warren.load.plugins.module_utils.units import convert
from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils._phases import PHASES
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    lookup,
    value_of,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.measures import Measure
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Results

if t.TYPE_CHECKING:
    from collections.abc import Iterator


# The generator does the same work in every run, so its delay shows how fast the host was during the calls.
GAUGE = Measure("send-lag-p50", "Send lag p50", "ms", paths=("latency.send_lag.p50",), row=2000)
# The measures that belong to no particular phase.
_COMMON_MEASURES = (
    Measure("delete-p50", "Delete p50", "ms", paths=("settle.delete_time.p50", "cleanup.delete_time.p50"), row=70),
    Measure("container-start-p50", "Container start p50", "s", paths=("containers.create_to_process.p50",), row=100),
    Measure("manager-memory", "Manager memory", "MB", paths=("resources.manager_rss_max",), row=110),
    Measure("worker-memory", "Worker memory", "MB", paths=("resources.worker_rss_max",), row=120),
)
_PHASE_MEASURES = [measure for phase in PHASES.values() for measure in phase.comparable]
CATALOG = {one: one.paths for one in sorted((*_PHASE_MEASURES, *_COMMON_MEASURES, GAUGE), key=lambda one: one.row)}


def readings(document: Results) -> dict[Measure, float]:
    """Return a run's value for each measure in CATALOG, each separately judged step, and each user-defined objective.

    Values that are not positive are left out.
    """
    found: dict[Measure, float] = {}
    for measure, paths in CATALOG.items():
        values = (_in_unit(lookup(document.get("measurements"), path), measure.unit) for path in paths)
        if value := next(filter(None, values), None):
            found[measure] = value
    for measure, entry in _objective_measures(document["judgement"]["objectives"]):
        if value := _in_unit(entry, measure.unit):
            found[measure] = value
    return found


def _objective_measures(entries: t.Iterable[Judgement]) -> Iterator[tuple[Measure, Judgement]]:
    built_in = _built_in_ids()
    for entry in entries:
        name, label = str(entry["id"]), str(entry["label"])
        if name in built_in or entry["direction"] == "equal":
            continue
        if label.endswith(")") and name.startswith(
            tuple(f"{one}-" for one in built_in)
        ):  # a built-in objective, applied to one of several steps of a phase
            for measure in CATALOG:
                if name.startswith(f"{measure.id}-"):
                    yield dataclasses.replace(measure, id=name, label=label, gauged=False), entry
        elif all(name != measure.id for measure in CATALOG):
            yield Measure(name, label, str(entry["unit"]), entry["direction"] == "above"), entry


@functools.cache
def _built_in_ids() -> frozenset[str]:
    text = Path(COLLECTION, "roles/load/files/objectives.yml").read_text(encoding="utf-8")
    return frozenset(re.findall(r"^ *- id: (\S+)", text, re.MULTILINE))


def _in_unit(entry: object, unit: str) -> float | None:
    value = value_of(entry)
    if value is None or not 0 < value < float("inf"):
        return None
    return convert(value, str(entry.get("unit") or unit), unit) if isinstance(entry, dict) else value
