# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state that the parts of qualify.yml give each row of the scorecard."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Sequence

from ...module_utils.api import known_defects as known
from ...module_utils.api.rollout_rpcs import UPDATE
from ...module_utils.judge import cause_evidence, causes
from ...module_utils.judge.conclusion import miss_text
from ...module_utils.judge.model import Judgement
from ...module_utils.records.measurements.tree import Measurements
from ..report.wording import why_skipped
from .excuses import Excused
from .failures import RowFailure
from .part_results import NO_CLUSTER, PartResult, no_cluster_came_up
from .parts import LOAD, NAMES, SERVICES, Qualification
from .rows import CHECKS, GUIDE, LEAKS, OTHERS, START, UPDATES, Guarantee, check_of_defect

RowState = t.Literal["passed", "failed", "known defect", "not tested"]
PASSED: t.Final = "passed"
FAILED: t.Final = "failed"
KNOWN_DEFECT: t.Final = "known defect"
NOT_TESTED: t.Final = "not tested"


@dataclasses.dataclass(frozen=True)
class Score:
    check: Guarantee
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


def scores(plan: Qualification, parts: Sequence[PartResult], failures: Sequence[RowFailure]) -> list[Score]:
    """Return the rows. If the user chose some parts, the rows that those say nothing about are left out."""
    checks = sorted((*GUIDE, *CHECKS), key=lambda check: check is not START)
    rows = [_with_figures(_score(check, plan, parts, failures), parts) for check in checks]
    if no_cluster_came_up(parts):
        rows = [row if row.state == FAILED else Score(row.check, NOT_TESTED, NO_CLUSTER) for row in rows]
    chosen = {*(plan.only or NAMES), *(name for part in parts for name in part.names)}
    return [row for row in rows if row.state in (FAILED, PASSED) or not chosen.isdisjoint(row.check.parts)]


def _parts_of(check: Guarantee, parts: Sequence[PartResult]) -> list[PartResult]:
    return [part for part in parts if not set(check.parts).isdisjoint(part.names)]


def _with_figures(row: Score, parts: Sequence[PartResult]) -> Score:
    if row.measured or row.state not in (PASSED, KNOWN_DEFECT):
        return row
    measuring_parts = [part for part in _parts_of(row.check, parts) if part.run]
    if row.judgement and row.part:
        measuring_parts = [row.part]
    runs = [part.measurements for part in measuring_parts]
    uncounted = next((count for count in row.check.counts if not count.of(runs)), None)
    if uncounted and row.state == PASSED:
        return dataclasses.replace(row, state=NOT_TESTED, reason=uncounted.if_zero, owed=True)
    measured = row.check.describe(runs) if row.check.describe else None
    if row.check.depends_on_worker and any(part.has_hollow_workers for part in measuring_parts):
        measured = ", ".join(filter(None, (measured, "with hollow workers")))
    return dataclasses.replace(row, measured=measured)


def _is_evidence_for(judgement: Judgement, check: Guarantee) -> bool:
    return (
        cause_evidence.objective_id(judgement) in (*check.proof, *check.proof_if_planned)
        or judgement.get("step") in check.steps
    )


def _summary(failure: RowFailure) -> str:
    """Say what went wrong. The title of a miss's own problem names the cause, which its objective may not."""
    leads_problem = failure.miss["id"] == failure.problem.objectives[0] and "defect" not in failure.miss
    return (leads_problem and failure.problem.brief) or miss_text(failure.miss)


def _score(check: Guarantee, plan: Qualification, parts: Sequence[PartResult], failures: Sequence[RowFailure]) -> Score:
    check_parts = _parts_of(check, parts)
    targets = [row for part in check_parts for row in part.judgements if row["id"] == check.id and check in GUIDE]
    target = min(targets, key=lambda row: row["verdict"] == "not judged", default=None)
    if failure := next((failure for failure in failures if failure.check is check and not failure.cause), None):
        return Score(check, FAILED, _summary(failure), failure.part, judgement=target)
    for failure in failures:
        is_its_miss = failure.check is check is not OTHERS or (
            failure.part in check_parts and failure.miss.get("step") in check.steps
        )
        if is_its_miss and check not in GUIDE:
            cause = (failure.cause or failure).check
            return Score(check, NOT_TESTED, f"its misses are those of the row {cause.label}", failure.part)
    if obstacle := _obstacle(check, plan, check_parts):
        return Score(check, NOT_TESTED, obstacle)
    gaps = [(part, _gap(check, part)) for part in check_parts]
    proving_part = next((part for part, gap in gaps if gap is None), None)
    if proving_part is None:
        part, (reason, owed) = next(((part, gap) for part, gap in gaps if gap), (None, ("its part did not run", True)))
        return Score(check, NOT_TESTED, reason, part, owed=owed, judgement=target)
    part_by_defect = {
        defect: part for part in reversed(parts) for defect in part.defects if check_of_defect(defect) is check
    }
    if defects := [name for name in known.DEFECTS if name in part_by_defect]:
        return Score(check, KNOWN_DEFECT, ", ".join(defects), part_by_defect[defects[0]], defects)
    if reason := check.doubt(measurements_by_part(parts)):
        # answers.py decides whether a doubt about a known defect matters.
        doubted = next((part for part in check_parts if check.doubt(measurements_by_part([part])) == reason), None)
        return Score(check, NOT_TESTED, reason, doubted or proving_part, owed=not check.defects)
    return Score(check, PASSED, "", proving_part, judgement=target)


def measurements_by_part(parts: Sequence[PartResult]) -> dict[str, Measurements]:
    return {part.name: part.measurements for part in parts if part.run}


def _obstacle(check: Guarantee, plan: Qualification, check_parts: Sequence[PartResult]) -> str:
    """Return why no part can test the check here, or ""."""
    if not (check_parts or any(part.name in check.parts for part in plan.parts)):
        return plan.obstacles.get(check.parts[0], check.unplanned)
    return plan.obstacles.get(UPDATE, "") if check is UPDATES else ""


def _gap(check: Guarantee, part: PartResult) -> tuple[str, bool] | None:
    """Return None if the part decided the check, or else ``(reason, owed)``. ``owed`` is True if it should have."""
    if part.run is None:
        return f"the part {part.name} was aborted", True
    if part.host_error:
        return f"this machine could not run the part {part.name}", True
    if check is START:
        return (f"the cluster of the part {part.name} did not come up", False) if part.never_came_up else None
    if reason := _why_skipped(check, part):
        return reason, part.green
    excused = {cause_evidence.objective_id(miss) for miss, _defect in part.run.misses}
    judgements = [row for row in part.judgements if _is_evidence_for(row, check)]
    for name in dict.fromkeys([*check.proof, *map(cause_evidence.objective_id, judgements)]):
        rows = [row for row in judgements if cause_evidence.objective_id(row) == name]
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
        if row.get("exempt") and not row.get("required") and check not in GUIDE:
            return row["note"], check is LEAKS and part.can_show_leaks
        if check in GUIDE:
            return _why_not_judged(row, part.run), bool(row.get("required"))
        return row["note"] if part.green else f"the part {part.name} could not show it", True
    return None


def _why_skipped(check: Guarantee, part: PartResult) -> str | None:
    """Return why a step that the check needs was skipped, or None."""
    phases = part.phases
    failed_steps = [phase["name"] for phase in phases if phase["status"] == "failed"]
    if failed_steps and not any(phase["status"] == "ok" and phase.get("duration") for phase in phases):
        return f"{failed_steps[0]} failed"
    for index, phase in enumerate(phases):
        is_needed = phase["name"] in check.steps or (
            part.name not in (LOAD, SERVICES) and check not in (OTHERS, *GUIDE)
        )
        if is_needed and "spoiled_by" in phase:
            return f"skipped, because {why_skipped(phase['skipped_for'], phase['spoiled_by'])}"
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
