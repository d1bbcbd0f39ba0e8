# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state that the parts of qualify.yml give each row of the scorecard."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Iterator, Sequence

from ...module_utils.api import known_defects as known
from ...module_utils.api.rollout_rpcs import UPDATE
from ...module_utils.judge import cause_evidence, causes
from ...module_utils.judge.conclusion import miss_text
from ...module_utils.judge.model import Judgement
from ...module_utils.records.measurements.features import BROKEN, UNTESTED
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.text.units import pluralize
from ..measure.sightings.features import observed_text
from ..report.wording import why_skipped
from .excuses import Excused
from .failures import RowFailure, check_failed_by
from .machine_needs import named
from .part_results import NO_CLUSTER, PartResult, no_cluster_came_up
from .parts import LOAD, NAMES, SERVICES, Qualification
from .rows import ALL_FEATURES, CHECKS, GUIDE, LEAKS, OF_FEATURE, OTHERS, START, UPDATES, Guarantee, check_of_defect

RowState = t.Literal["passed", "failed", "known defect", "not tested"]
PASSED: t.Final = "passed"
FAILED: t.Final = "failed"
KNOWN_DEFECT: t.Final = "known defect"
NOT_TESTED: t.Final = "not tested"
_WORST_FIRST = ("fail", "invalid", "inconclusive", "pass", "not judged")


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


class _Gap(t.NamedTuple):
    """Why a part did not pass a row."""

    reason: str
    owed: bool = True
    """Whether it was meant to decide the row."""
    feeds: bool = True
    """False if the row's objectives do not apply to the part, which then has no say in it."""


def scores(plan: Qualification, parts: Sequence[PartResult], failures: Sequence[RowFailure]) -> list[Score]:
    """Return the rows. If the user chose some parts, the rows that those say nothing about are left out."""
    checks = sorted((*GUIDE, *CHECKS), key=lambda check: check is not START)
    rows = []
    for check in checks:
        tried = list(_feature_scores(plan, parts)) if check is ALL_FEATURES else []
        rows += tried or [_score(check, plan, parts, failures)]
    if no_cluster_came_up(parts):
        rows = [row if row.state == FAILED else Score(row.check, NOT_TESTED, NO_CLUSTER) for row in rows]
    chosen = {*(plan.only or NAMES), *(name for part in parts for name in part.names)}
    return [row for row in rows if row.state in (FAILED, PASSED) or not chosen.isdisjoint(row.check.parts)]


def _feature_scores(plan: Qualification, parts: Sequence[PartResult]) -> Iterator[Score]:
    """Yield a row for each feature that a part tried. If its reproducer ran too, the worse result counts."""
    order = (FAILED, KNOWN_DEFECT, NOT_TESTED, PASSED)
    for check in OF_FEATURE.values():
        rows = [_feature_score(check, plan, part) for part in parts if part.measurements.features.cases_of(check.id)]
        yield from sorted(rows, key=lambda row: order.index(row.state))[:1]


def _feature_score(check: Guarantee, plan: Qualification, part: PartResult) -> Score:
    cases = part.measurements.features.cases_of(check.id)
    broken = [case for case in cases if case.state == BROKEN]
    failed = {row["id"] for row in part.judgements if row["verdict"] == "fail"}
    if regression := next((case for case in broken if case.is_regression), None):
        if failed.issuperset(ALL_FEATURES.proof):
            return Score(check, FAILED, regression.observed, part)
        return Score(check, NOT_TESTED, f"the part {part.name} did not judge {ALL_FEATURES.proof[0]}", part)
    if broken:
        defect, observed = broken[0].defect, observed_text(broken[0])
        sighting, own_row = part.measurements.defects[defect], check_of_defect(defect)
        if sighting.state != known.SEEN:
            return Score(check, NOT_TESTED, sighting.note, part, owed=True)
        if defect not in plan.fixed:
            return Score(check, KNOWN_DEFECT, defect, part, [defect], measured=observed)
        if own_row is check:
            return Score(check, FAILED, observed, part)
        return Score(check, NOT_TESTED, f"its misses are those of the row {own_row.label}", part)
    if untested := next((case for case in cases if case.state == UNTESTED), None):
        return Score(check, NOT_TESTED, untested.observed, part, owed=True)
    return Score(check, PASSED, "", part, measured=f"{pluralize(len(cases), 'case')} tried")


def _parts_of(check: Guarantee, parts: Sequence[PartResult]) -> list[PartResult]:
    return [part for part in parts if not set(check.parts).isdisjoint(part.names)]


def _with_figures(row: Score, proving_parts: Sequence[PartResult]) -> Score:
    measuring_parts = [row.part] if row.judgement and row.part else proving_parts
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
    target = min(targets, key=lambda row: _WORST_FIRST.index(row["verdict"]), default=None)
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
    gaps = [(part, gap) for part in check_parts if (gap := _gap(check, part))]
    proving_parts = [part for part in check_parts if _gap(check, part) is None]
    part_by_defect = {defect: part for part in reversed(parts) for defect in _defects_of(check, part)}
    if proving_parts and (defects := [name for name in known.DEFECTS if name in part_by_defect]):
        row = Score(check, KNOWN_DEFECT, ", ".join(defects), part_by_defect[defects[0]], defects)
        # The figures of parts that did not see the defect would seem to deny it.
        return _with_figures(row, proving_parts) if any(_defects_of(check, part) for part in proving_parts) else row
    for part, gap in sorted(gaps, key=lambda pair: not pair[1].feeds):
        if gap.feeds or not proving_parts:
            return Score(check, NOT_TESTED, gap.reason, part, owed=gap.owed, judgement=target)
    ran = {part.name for part in parts}
    unrun = [part.name for part in plan.parts if part.name in check.parts and part.name not in ran]
    if unrun or not proving_parts:
        return Score(check, NOT_TESTED, f"the {named(unrun)} did not run", owed=not proving_parts, judgement=target)
    if reason := check.doubt(measurements_by_part(parts)):
        # answers.py decides whether a doubt about a known defect matters.
        doubted = next((part for part in check_parts if check.doubt(measurements_by_part([part])) == reason), None)
        return Score(check, NOT_TESTED, reason, doubted or proving_parts[0], owed=not check.defects)
    deciding = next((part for part in proving_parts if target in part.judgements), proving_parts[0])
    return _with_figures(Score(check, PASSED, "", deciding, judgement=target), proving_parts)


def _defects_of(check: Guarantee, part: PartResult) -> list[str]:
    """Return the row's own defects that a part saw, and the others that excuse one of the row's misses in it."""
    misses = part.run.misses if part.run and not set(check.parts).isdisjoint(part.names) else ()
    own = [defect for defect in part.defects if check_of_defect(defect) is check]
    return own + [defect for miss, defect in misses if _is_evidence_for(miss, check)]


def measurements_by_part(parts: Sequence[PartResult]) -> dict[str, Measurements]:
    return {part.name: part.measurements for part in parts if part.run}


def _obstacle(check: Guarantee, plan: Qualification, check_parts: Sequence[PartResult]) -> str:
    """Return why no part can test the check here, or ""."""
    if not (check_parts or any(part.name in check.parts for part in plan.parts)):
        return plan.obstacles.get(check.parts[0], check.unplanned)
    return plan.obstacles.get(UPDATE, "") if check is UPDATES else ""


def _gap(check: Guarantee, part: PartResult) -> _Gap | None:
    """Return None if the part passed the row, apart from what known defects excuse."""
    if part.run is None:
        return _Gap(f"the part {part.name} was aborted")
    if part.host_error:
        return _Gap(f"this machine could not run the part {part.name}", feeds=False)
    if check is START:
        return _Gap(f"the cluster of the part {part.name} did not come up", False) if part.never_came_up else None
    if reason := _why_skipped(check, part):
        return _Gap(reason, part.green)
    excused = {cause_evidence.objective_id(miss) for miss, _defect in part.run.misses}
    judgements = [row for row in part.judgements if _is_evidence_for(row, check)]
    gaps = []
    for name in dict.fromkeys([*check.proof, *map(cause_evidence.objective_id, judgements)]):
        rows = [row for row in judgements if cause_evidence.objective_id(row) == name]
        gaps += [_why_not_passed(row, check, part, part.run) for row in rows if row["verdict"] != "pass"]
        if not (rows or name in excused):
            gaps.append(_Gap(f"the part {part.name} did not measure {name}", feeds=False))
    in_doubt = (row for row in part.judgements if row["verdict"] == "invalid" and not part.green)
    gaps += [_why_not_passed(row, check, part, part.run) for row in in_doubt if check_failed_by(part, row) is check]
    return min(gaps, key=lambda gap: not gap.feeds, default=None)


def _why_not_passed(row: Judgement, check: Guarantee, part: PartResult, run: Excused) -> _Gap:
    is_required = bool(row.get("required"))
    feeds = is_required or row["verdict"] != "not judged"
    if row.get("disabled") or row.get("advisory"):
        state = "disabled" if row.get("disabled") else "advisory"
        return _Gap(f"{cause_evidence.objective_id(row)} is {state}", False, feeds)
    if row["verdict"] == "invalid":
        return _Gap(f"the part {part.name} was disturbed")
    if row["verdict"] == "inconclusive":
        return _Gap("it needs more samples", False)
    if check in GUIDE:
        return _Gap(_why_not_judged(row, run), is_required, feeds)
    if row.get("exempt") and not is_required:
        return _Gap(row["note"], check is LEAKS and part.can_show_leaks, feeds)
    return _Gap(row["note"] if part.green else f"the part {part.name} could not show it", feeds=feeds)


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
