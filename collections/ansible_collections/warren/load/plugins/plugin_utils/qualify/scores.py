# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state that the parts of qualify.yml give each row of the scorecard. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import known_defects as known
from ansible_collections.warren.load.plugins.module_utils.api.rollout_rpcs import UPDATE
from ansible_collections.warren.load.plugins.module_utils.objectives import causes, undeclared
from ansible_collections.warren.load.plugins.module_utils.objectives.cause_table import NO_LIMITS
from ansible_collections.warren.load.plugins.module_utils.objectives.conclusion import miss_text
from ansible_collections.warren.load.plugins.module_utils.objectives.model import RunVerdict
from ansible_collections.warren.load.plugins.plugin_utils.results.failed_starts import leading_objective
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    text_at,
    tree_at,
)

from .excuses import Excused
from .leak_check import LeakCheck
from .parts import LOAD, SERVICES, WORKER, Qualification
from .rows import CHECKS, GUIDE, LEAKS, OTHERS, UPDATES, Check

if t.TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from pathlib import Path

    from ansible_collections.warren.load.plugins.module_utils.objectives.model import Judgement
    from ansible_collections.warren.load.plugins.plugin_utils.report.model import Problem
    from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements

RowState = t.Literal["passed", "failed", "known defect", "not tested"]
PASSED: t.Final = "passed"
FAILED: t.Final = "failed"
KNOWN_DEFECT: t.Final = "known defect"
NOT_TESTED: t.Final = "not tested"
_BY_ID = {check.id: check for check in (*GUIDE, *CHECKS)}


@dataclasses.dataclass(frozen=True)
class PartResult:
    """What a part found. Without ``run``, it left no results."""

    name: str
    verdict: RunVerdict
    green: bool
    seconds: float
    problems: Sequence[Problem]
    run: Excused | None = None
    folder: Path | None = None
    leaks: LeakCheck | None = None

    @property
    def judgements(self) -> list[Judgement]:
        """The judgements that no known defect excuses."""
        return self.run.document["judgement"]["objectives"] if self.run else []

    @property
    def has_hollow_workers(self) -> bool:
        return self.run is not None and "hollow" in self.run.document["run"].get("marks", ())

    @property
    def names(self) -> tuple[str, ...]:
        """The parts that it stands for. With real workers, the part `services` does the job of the part `worker`."""
        has_real_workers = self.name == SERVICES and self.run is not None and not self.has_hollow_workers
        return (self.name, WORKER) if has_real_workers else (self.name,)

    @property
    def host_error(self) -> str | None:
        """What the machine is known to lack for the containers of the part `worker`, or None."""
        if self.name != WORKER or self.run is None or self.verdict not in ("error", "invalid"):
            return None
        bed_failure = tree_at(self.run.document, "audit.test_bed")
        if bed_failure:
            return text_at(bed_failure, "failure") if bed_failure["kind"] == NO_LIMITS else None
        return text_at(_measurements(self), "container_trial.error") or None


@dataclasses.dataclass(frozen=True)
class Score:
    check: Check
    state: RowState
    reason: str = ""
    part: PartResult | None = None
    """The part that decided the state."""
    defects: Sequence[str] = ()
    owed: bool = False
    """Whether it was not tested, although it was meant to be."""
    judgement: Judgement | None = None
    """The judgement, if the row is one of the guide's targets."""
    measured: str | None = None
    """What a row that did not fail has measured."""


def scores(plan: Qualification, parts: Sequence[PartResult]) -> list[Score]:
    """Return the rows. If the user chose one part, those that it says nothing about are left out."""
    failures: dict[Check, tuple[PartResult, Judgement]] = {}
    for part in parts:
        for check, miss in _failures(part):
            if check.id != WORKER or not _is_missed_with_hollow_workers(miss, parts):
                failures.setdefault(check, (part, miss))
    rows = [_with_figures(_score(check, plan, parts, failures.get(check)), parts) for check in (*GUIDE, *CHECKS)]
    return [row for row in rows if row.state in (FAILED, PASSED) or plan.only in ("", *row.check.parts)]


def _is_missed_with_hollow_workers(miss: Judgement, parts: Sequence[PartResult]) -> bool:
    """Return whether a part without a fault has the same miss, which is then the managers' doing."""
    hollow_parts = (part for part in parts if part.name in (LOAD, SERVICES) and part.has_hollow_workers)
    missed = {causes.objective_id(row) for part in hollow_parts for row in part.judgements if row["verdict"] == "fail"}
    return causes.objective_id(miss) in missed


def _parts_of(check: Check, parts: Sequence[PartResult]) -> list[PartResult]:
    return [part for part in parts if not set(check.parts).isdisjoint(part.names)]


def _with_figures(row: Score, parts: Sequence[PartResult]) -> Score:
    if row.measured or row.state not in (PASSED, KNOWN_DEFECT):
        return row
    measuring_parts = [part for part in _parts_of(row.check, parts) if part.run]
    if row.judgement and row.part:
        measuring_parts = [row.part]
    measured = row.check.describe(list(map(_measurements, measuring_parts))) if row.check.describe else None
    if row.check.depends_on_worker and any(part.has_hollow_workers for part in measuring_parts):
        measured = ", ".join(filter(None, (measured, "with hollow workers")))
    return dataclasses.replace(row, measured=measured)


def _failures(part: PartResult) -> list[tuple[Check, Judgement]]:
    """Return each failed check with its miss.

    A secondary failure fails a check only if the check requires that objective. A problem fails the catch-all check
    only if it fails no other check, or if it is a crash.
    """
    effect_ids = {name for problem in part.problems for name in problem.objectives[1:]}
    misses = [row for row in part.judgements if row["verdict"] == "fail"]
    failures = []
    for miss in sorted(misses, key=lambda row: row["id"] in effect_ids):
        check = _check_failed_by(part, miss)
        is_proof = check is not OTHERS and part.name in check.parts and _is_evidence_for(miss, check)
        if is_proof or "defect" in miss or miss["id"] not in effect_ids:
            failures.append((check, miss))
        if causes.has_trait(miss, "of-worker") or causes.objective_id(miss) == leading_objective(_measurements(part)):
            failures += [(_BY_ID[name], miss) for name in part.names[1:]]
    specific = {miss["id"] for check, miss in failures if check is not OTHERS}
    covered = {problem.objectives[0] for problem in part.problems if specific.intersection(problem.objectives[1:])}
    return [
        (check, miss)
        for check, miss in failures
        if check is not OTHERS or miss["id"] not in covered or "defect" in miss or _is_evidence_for(miss, OTHERS)
    ]


def _is_evidence_for(judgement: Judgement, check: Check) -> bool:
    return causes.objective_id(judgement) in check.proof or judgement.get("step") in check.steps


def _check_failed_by(result: PartResult, miss: Judgement) -> Check:
    if "defect" in miss:
        return _check_of(miss["defect"])
    # Without its containers a part injects no fault, so its misses are those of a load test.
    part = SERVICES if result.name not in (LOAD, WORKER) and _step_that_gave_up(result) == "await" else result.name
    of_step = (check.id for check in CHECKS if part in check.parts and miss.get("step") in check.steps)
    declared = undeclared.kind(miss).get("scorecard", {})
    return _BY_ID.get(next(of_step, None) or declared.get(part) or declared.get("any") or part, OTHERS)


def _step_that_gave_up(part: PartResult) -> str | None:
    """Return the step that gave up on the containers that later steps needed."""
    phases = part.run.document["run"]["phases"] if part.run else []
    return next((phase["skipped_for"] for phase in phases if "skipped_for" in phase), None)


def shown_defects(rows: Sequence[Score], parts: Sequence[PartResult]) -> list[str]:
    """Return the known defects that a part saw, without those of the rows that are left out."""
    checks = {row.check for row in rows}
    seen_defects = {defect for part in parts if part.run for defect in part.run.defects}
    return [defect for defect in known.DEFECTS if defect in seen_defects and _check_of(defect) in checks]


def _check_of(defect: str) -> Check:
    return next((check for check in CHECKS if known.DEFECTS[defect] in check.defects), OTHERS)


def _score(
    check: Check, plan: Qualification, parts: Sequence[PartResult], failure: tuple[PartResult, Judgement] | None
) -> Score:
    check_parts = _parts_of(check, parts)
    targets = [row for part in check_parts for row in part.judgements if row["id"] == check.id and check in GUIDE]
    target = min(targets, key=lambda row: row["verdict"] == "not judged", default=None)
    if failure:
        return Score(check, FAILED, miss_text(failure[1]), failure[0], judgement=target)
    if check is LEAKS:
        return _leak_score(check_parts)
    if obstacle := _obstacle(check, plan, check_parts):
        return Score(check, NOT_TESTED, obstacle)
    gaps = [(part, _gap(check, part)) for part in check_parts]
    proving_part = next((part for part, gap in gaps if gap is None), None)
    if proving_part is None:
        part, (reason, owed) = next(((part, gap) for part, gap in gaps if gap), (None, ("its part did not run", True)))
        return Score(check, NOT_TESTED, reason, part, owed=owed, judgement=target)
    part_by_defect = {
        defect: part
        for part in reversed(parts)
        for defect in (part.run.defects if part.run else ())
        if _check_of(defect) is check
    }
    if defects := [name for name in known.DEFECTS if name in part_by_defect]:
        return Score(check, KNOWN_DEFECT, ", ".join(defects), part_by_defect[defects[0]], defects)
    if reason := check.doubt(measurements_by_part(parts)):
        return Score(check, NOT_TESTED, reason, proving_part)
    return Score(check, PASSED, "", proving_part, judgement=target)


def _leak_score(parts: Sequence[PartResult]) -> Score:
    checks = [(part, part.leaks) for part in parts if part.leaks]
    if not checks:
        return Score(LEAKS, NOT_TESTED, "its parts were aborted")
    part, leaks = min(checks, key=lambda pair: (pair[1].problem is None, not pair[1].judged))
    if leaks.problem:
        return Score(LEAKS, FAILED, leaks.text, part)
    return (
        Score(LEAKS, PASSED, "", part, measured=leaks.text)
        if leaks.judged
        else Score(LEAKS, NOT_TESTED, leaks.text, part)
    )


def _measurements(part: PartResult) -> Measurements:
    return part.run.document["measurements"] if part.run else {}


def measurements_by_part(parts: Sequence[PartResult]) -> dict[str, Measurements]:
    return {part.name: _measurements(part) for part in parts if part.run}


def _obstacle(check: Check, plan: Qualification, check_parts: Sequence[PartResult]) -> str:
    """Return why no part can test the check here, or ""."""
    if not (check_parts or any(part.name in check.parts for part in plan.parts)):
        return plan.obstacles.get(check.parts[0], check.unplanned)
    return plan.obstacles.get(UPDATE, "") if check is UPDATES else ""


def _gap(check: Check, part: PartResult) -> tuple[str, bool] | None:
    """Return None if the part decided the check, or else ``(reason, owed)``. ``owed`` is True if it should have."""
    if part.run is None:
        return f"the part {part.name} was aborted", True
    if reason := _why_skipped(check, part):
        return reason, part.green
    excused = {causes.objective_id(miss) for miss, _defect in part.run.misses}
    judgements = [row for row in part.judgements if _is_evidence_for(row, check)]
    for name in dict.fromkeys([*check.proof, *map(causes.objective_id, judgements)]):
        rows = [row for row in judgements if causes.objective_id(row) == name]
        row = next((row for row in rows if row["verdict"] != "pass"), None)
        if row is None and (rows or name in excused):
            continue
        if row is None:
            return f"the part {part.name} did not measure {name}", True
        if row.get("disabled") or row.get("advisory"):
            return f"{name} is {'disabled' if row.get('disabled') else 'advisory'}", False
        if row["verdict"] == "invalid":
            return f"the part {part.name} was disturbed", True
        if row["verdict"] == "inconclusive":
            return "it needs more samples", False
        if check in GUIDE:
            return _why_not_judged(row, part.run), bool(row.get("required"))
        return row["note"] if part.green else f"the part {part.name} could not show it", True
    return None


def _why_skipped(check: Check, part: PartResult) -> str | None:
    """Return why a step that the check needs was skipped, or None."""
    phases = part.run.document["run"]["phases"] if part.run else []
    failed_steps = [phase["name"] for phase in phases if phase["status"] == "failed"]
    if failed_steps and not any(phase["status"] == "ok" and phase.get("duration") for phase in phases):
        return f"{failed_steps[0]} failed"
    for index, phase in enumerate(phases):
        is_needed = phase["name"] in check.steps or (
            part.name not in (LOAD, SERVICES) and check not in (OTHERS, *GUIDE)
        )
        if is_needed and "skipped_for" in phase:
            return f"skipped, because the step {phase['skipped_for']} did not get its containers"
        failed_so_far = [earlier["name"] for earlier in phases[: index + 1] if earlier["status"] == "failed"]
        if phase["name"] in check.steps and phase["status"] != "ok" and failed_so_far and not phase.get("duration"):
            return f"the step {failed_so_far[-1]} failed, and ended the part"
    return None


def _why_not_judged(row: Judgement, run: Excused) -> str:
    if causes.family(row) == "capacity" and 0 < (row["value"] or 0) < row["limits"].get("target", 0):
        return "that size was not tried"
    if row["id"] == "worker-memory" and "hollow" in run.document["run"].get("marks", ()):
        return "the workers are hollow"
    return row["note"]


def untested_defects(plan: Qualification, parts: Sequence[PartResult]) -> Mapping[str, tuple[str, str]]:
    """Return ``{defect: (part, reason)}`` for each defect listed as fixed that was to be tested, but was not."""
    judged = {row.get("defect") for part in parts for row in part.judgements if row["verdict"] in ("pass", "fail")}
    notes = {(part.name, row.get("defect")): row["note"] for part in parts for row in part.judgements}
    return {
        defect: (part.name, notes.get((part.name, defect), "the part was aborted"))
        for part in plan.parts
        for defect in part.tests
        if defect in plan.fixed and defect not in judged
    }
