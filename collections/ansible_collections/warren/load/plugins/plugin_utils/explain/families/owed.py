# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List the verdicts that a run must deliver (owes), and require them, so that missing measurements cannot pass.

A built-in objective that applies to the scenario is owed, unless its Check says otherwise. The list is made before the
load starts. Only an observation can waive an entry, such as that a killed worker had no container to restore.
"""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Sequence

from ....module_utils.generator.timing.methods import WRITES, parse_mix
from ....module_utils.judge import cause_evidence, causes, per_step
from ....module_utils.judge.model import Judgement, Tree
from ....module_utils.judge.rows import ValidObjective
from ....module_utils.records.measurement import lookup, tree_at
from ....module_utils.records.measurements.services import HoldResult
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.shapes import load
from ....module_utils.text.units import truncate_list
from ...plan.schedule import Schedule
from ...results.model import Owed, Terms
from . import check_of
from .planned import CALLING, PlannedCase, Readable

MIN_CHURN = 0.9  # of the planned cycles


def required_objectives(
    rows: Sequence[ValidObjective], built_in: Collection[str], schedule: Schedule, hosts: Readable
) -> list[Owed]:
    """Return the verdicts that the run owes on ``rows``. One that is not in ``built_in`` is owed if it is required."""
    verdicts = []
    for case in per_step.cases(rows, _planned_calls(schedule), {}, schedule.separately_judged_steps):
        row, name = case.row, case.row.objective or case.row.id
        if row.disabled or row.advisory or row.not_judged_with.keys() & set(schedule.run["marks"]):
            continue
        terms: Terms | bool = row.required
        if name in built_in and not (row.required or row.size):
            plan = PlannedCase(schedule, hosts, case)
            terms = not _follows_final_cut(plan) and check_of(name).owed(plan)
        if terms is not False:
            fields = {"id": row.id, "label": row.label, "step": case.step, **({} if terms is True else terms)}
            verdicts.append(t.cast(Owed, {key: value for key, value in fields.items() if value}))
    return verdicts


def _planned_calls(schedule: Schedule) -> Tree:
    """Return the RPCs that the steps will time, at the paths that they will have in the measurements."""
    steps: Tree = {}
    measurements: Tree = {"steps": steps}
    for step in (step for step in schedule.steps if step["phase"] in CALLING):
        mix = parse_mix(schedule.options(step)["latency_methods"])
        steps[step["key"]] = timed = {"methods": [{"method": name, "write": name in WRITES} for name in mix]}
        if step["phase"] == "latency" or "latency" not in schedule.phases:
            measurements["latency"] = timed
    return measurements


def _follows_final_cut(plan: PlannedCase) -> bool:
    """Return whether an objective is about the recovery from a final power loss, or about the checks after it."""
    if not plan.schedule.ends_without_manager:
        return False
    if any(map(plan.case.row.reads, ("failover", "loss", "probe"))):
        return bool(plan.options("faults", "probe")["fault"].get("final"))
    return "final-check" in plan.case.row.kind.get("traits", ())


def enforce(owed: Sequence[Owed], judgements: Sequence[Judgement], measurements: Measurements) -> list[Judgement]:
    """Return the judgements, with each owed verdict that lacks evidence ``not judged`` and ``required``."""
    entries, judged_ids = {entry["id"]: entry for entry in owed}, {row["id"] for row in judgements}
    checked = [_enforced(row, entries[row["id"]], measurements) if row["id"] in entries else row for row in judgements]
    gaps = [(entry, _gap_without_objective(entry, measurements)) for entry in owed if entry["id"] not in judged_ids]
    return checked + [_unmeasured_judgement(entry, gap) for entry, gap in gaps if gap]


def _gap_without_objective(entry: Owed, measurements: Measurements) -> str:
    """Return what an entry lacks that no objective has judged, or "" if it only asks for something that was done."""
    if "profiled" in entry:
        return _missing_profiles(entry["profiled"], measurements)
    if "churned" in entry:
        return _missing_churn(load(HoldResult, tree_at(measurements, entry["churned"])))
    return "it was planned, but not measured"


def _missing_profiles(groups: Sequence[Sequence[str]], measurements: Measurements) -> str:
    profiled = {capture.process for capture in measurements.profiles.captures}
    missing = [name for group in groups if profiled.isdisjoint(group) for name in group]
    return f"warren_load_profile is set, but {truncate_list(missing, 3)} gave none" if missing else ""


def _missing_churn(hold: HoldResult) -> str:
    if not (hold.churn.late and hold.duration and hold.churn.interval):
        return ""
    cycles, planned = hold.churn.cycles or 0, hold.duration // hold.churn.interval - 1
    if cycles >= int(MIN_CHURN * planned):
        return ""
    return f"only {cycles:.0f} of {planned:.0f} cycles ran: raise warren_load_churn_interval"


def _enforced(row: Judgement, entry: Owed, measurements: Measurements) -> Judgement:
    if row["verdict"] in ("fail", "invalid") or row.get("failing") or row.get("exempt"):
        return row
    if row["value"] is not None and (gap := _gap(entry, measurements)):
        return row | {"verdict": "not judged", "level": None, "incomplete": True, "required": True, "note": gap}
    if row["verdict"] != "not judged":
        return row | {"required": True}
    lost_samples = "processes" in entry and measurements.resources.interrupted
    may_be_partial = entry.get("partial") and row.get("incomplete") and not lost_samples
    return row if may_be_partial or _is_waived(row, entry, measurements) else row | {"required": True}


def _is_waived(row: Judgement, entry: Owed, measurements: Measurements) -> bool:
    waived = check_of(cause_evidence.objective_id(row)).waived
    if waived is None:
        return False
    return waived(load(Measurements, measurements.steps.get(entry["step"], {})) if "step" in entry else measurements)


def _gap(entry: Owed, measurements: Measurements) -> str:
    """Return which of the measurements that ``entry`` needs is lacking, as a clause, or "" if none is."""
    for path in entry.get("needs", ()):
        if lookup(measurements, path) is None:
            return f"{path} was not measured"
    sampled = {"managers": measurements.resources.managers, "workers": measurements.resources.workers}
    for kind, count in entry.get("processes", {}).items():
        if (sampled_count := len(sampled[kind])) < count:
            return f"only {sampled_count} of the {count} {kind} that could be read at the start have samples"
    return ""


def _unmeasured_judgement(entry: Owed, gap: str) -> Judgement:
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
        "note": gap,
        "advice": [],
    }
