# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lead from the records of a run to its verdict. Every run, round and part of a scorecard is judged here."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Collection, Sequence

from ....module_utils.judge import causes
from ....module_utils.judge.blame import Fact, holding, is_of_test_bed
from ....module_utils.judge.conclusion import conclude_with_reason
from ....module_utils.judge.judging import Objectives
from ....module_utils.judge.model import Judgement
from ....module_utils.judge.per_step import unused_id
from ....module_utils.records.measurements.tree import Measurements
from ...explain.families.owed import enforce
from ...measure import defects, log_errors
from ...measure.containers.failed_starts import leading_objective
from ...measure.processes import cpu_shortage
from ...results.model import Environment, Outcome, Owed, PhaseRow, Results, RunJudgement
from .fold import Recorded


class Setup(t.NamedTuple):
    """What a run ran on. It decides which of Warren's known defects the run can show, and which of them fail it."""

    environment: Environment
    marks: Sequence[str]
    fixed: Sequence[str]


@dataclasses.dataclass(frozen=True)
class Case:
    """A run to judge. The `report` module and stored results come with their measurements and judgements."""

    evidence: Recorded | Outcome
    objectives: Objectives | Sequence[Judgement] = ()
    owed: Sequence[Owed] = ()
    setup: Setup | None = None
    """None for stored results, which keep the known defects that their release found."""
    further_misses: Sequence[Judgement] = ()
    """Those of other runs that this one started."""
    why_unjudged: str = ""
    """Why there are no objectives, if that is known."""
    excused_misses: Collection[str] = ()
    excused_phases: Collection[str] = ()
    """On a scorecard, the judgements and the failed phases that known defects explain."""


class Ruling(t.NamedTuple):
    outcome: Outcome
    judgement: RunJudgement


def judge(case: Case) -> Ruling:
    """Measure a run, judge its objectives, and conclude."""
    outcome = case.evidence.measure() if isinstance(case.evidence, Recorded) else case.evidence

    if isinstance(case.objectives, Objectives):
        judgements = case.objectives.judge(outcome["measurements"], outcome["audit"])
    else:
        judgements = list(case.objectives)

    if case.setup:
        outcome = _with_known_defects(outcome, case.setup)
        judgements = enforce(case.owed, judgements, outcome["measurements"]) if judgements else []
        judgements += _defects_listed_as_fixed(outcome["measurements"], case.setup, judgements)

    judgements = [row for row in (*judgements, *case.further_misses) if row["id"] not in case.excused_misses]
    errors = [name for name in _unexplained_phases(outcome, judgements) if name not in case.excused_phases]

    why_unjudged = case.why_unjudged or ("" if errors else "the run ended before its objectives could be judged")
    leading = leading_objective(outcome["measurements"])
    conclusion, reason = conclude_with_reason(_deciding(judgements), outcome["audit"], errors, why_unjudged, leading)
    return Ruling(outcome, {**conclusion, "reason": reason, "objectives": judgements})


def judge_again(document: Results, excused_misses: Collection[str], excused_phases: Collection[str]) -> RunJudgement:
    """Return the judgement on a stored run without some of its misses and failed phases."""
    measurements, audit, phases = document["measurements"], document["audit"], document["run"]["phases"]
    stored = Outcome(measurements=measurements, audit=audit, phases=phases, problems=[])
    objectives = document["judgement"]["objectives"]
    return judge(Case(stored, objectives, excused_misses=excused_misses, excused_phases=excused_phases)).judgement


def _with_known_defects(outcome: Outcome, setup: Setup) -> Outcome:
    """Add what the run saw of each known defect, and which logged errors those explain."""
    measurements = Measurements() | outcome["measurements"]
    measurements.defects = defects.observe(measurements, setup.environment, setup.marks)
    if resources := log_errors.attributed(measurements, setup.fixed):
        measurements.resources = resources
    return {**outcome, "measurements": measurements}


def _defects_listed_as_fixed(measurements: Measurements, setup: Setup, others: Sequence[Judgement]) -> list[Judgement]:
    rows = defects.judge(measurements.defects, setup.fixed)
    used_ids = {row["id"] for row in others}
    for row in rows:
        row["id"] = unused_id(row["id"], used_ids)
    return rows


def _unexplained_phases(outcome: Outcome, judgements: Sequence[Judgement]) -> list[str]:
    """Return the names of the phases whose failure is an error of the run."""
    invalid_families = {causes.family(entry) for entry in judgements if entry["verdict"] == "invalid"}
    starved_phases = cpu_shortage.shortages_by_phase(outcome["measurements"])
    missed = {entry["id"] for entry in judgements if entry["verdict"] in ("fail", "invalid")}

    def is_error(phase: PhaseRow) -> bool:
        if "spoiled_by" in phase:  # a step must not be left out for a miss that the run does not have
            return phase["spoiled_by"] not in missed
        lacked_cpu = phase["name"] in starved_phases or "hollow" in starved_phases
        facts = holding({Fact.STARVED: lacked_cpu, Fact.LATE: causes.phase_family(phase) in invalid_families})
        return phase["status"] == "failed" and not is_of_test_bed(causes.failed_phase(phase["name"]), facts)

    return [phase["name"] for phase in outcome["phases"] if is_error(phase)]


def _deciding(judgements: Sequence[Judgement]) -> list[Judgement]:
    """Return the judgements that count. An absent defect must not pass a run in which no objective passed."""
    any_passed = any(row["verdict"] == "pass" for row in judgements if "defect" not in row)
    return [row for row in judgements if any_passed or "defect" not in row or row["verdict"] == "fail"]
