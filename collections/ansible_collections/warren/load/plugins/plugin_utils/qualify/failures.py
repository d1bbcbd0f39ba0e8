# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give each cause one problem and one red row on the scorecard."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ...module_utils.judge import cause_evidence, causes, row_defaults
from ...module_utils.judge.model import Judgement
from ..measure.containers.failed_starts import leading_objective
from ..report.model import Problem
from .part_results import PartResult
from .parts import HYBRID, LOAD, SERVICES, WORKER
from .rows import CHECKS, GUIDE, OTHERS, Guarantee, check_of_defect

_BY_ID = {check.id: check for check in (*GUIDE, *CHECKS)}
_BASIC_PARTS = (LOAD, SERVICES)


class RowFailure(t.NamedTuple):
    """A missed objective, and the row that it belongs to."""

    check: Guarantee
    part: PartResult
    miss: Judgement
    problem: Problem
    cause: RowFailure | None = None
    """The failure that explains this one. Only a failure without one makes its row red."""


def failures(parts: Sequence[PartResult]) -> list[RowFailure]:
    """Return the failures of all parts. Each comes after its cause."""
    found: list[RowFailure] = []
    for part in parts:
        for problem in part.problems:
            found += _of_problem(problem, part, found)
    return found


def _of_problem(problem: Problem, part: PartResult, earlier: Sequence[RowFailure]) -> list[RowFailure]:
    failed = {row["id"]: row for row in part.judgements if row["verdict"] == "fail"}
    misses = [failed[name] for name in problem.objectives if name in failed]
    if not misses:
        return []
    members = [RowFailure(_check_failed_by(part, miss), part, miss, problem) for miss in misses]
    # The catch-all row says the least, so it takes only a problem that fits no other row, or a crash.
    main = next((member for member in members if member.check is not OTHERS or _is_crash(member)), members[0])
    origin = next((other for other in earlier if other.cause is None and _recurs_as(other, main)), None)
    root = origin or main
    return [
        member
        if member is root or _stands_alone(member) or _is_of_another_step(member, root)
        else member._replace(cause=root)
        for member in sorted(members, key=lambda member: member is not main)
    ]


def _is_crash(failure: RowFailure) -> bool:
    return cause_evidence.objective_id(failure.miss) in OTHERS.proof


def _stands_alone(failure: RowFailure) -> bool:
    """A target that was measured and missed is red whatever its cause, and so is a defect that is listed as fixed."""
    is_row_of_defect = "defect" in failure.miss and failure.check is check_of_defect(failure.miss["defect"])
    return failure.check in GUIDE or is_row_of_defect


def _is_of_another_step(failure: RowFailure, root: RowFailure) -> bool:
    """A row whose own step missed is red, even if that miss is told in one problem with another row's step."""
    both_have_steps = "step" in failure.miss and "step" in root.miss
    return both_have_steps and failure.part is root.part and failure.check is not root.check


def _builds_on(part: str) -> tuple[str, ...]:
    """Return the parts that need only some of what this one needs."""
    if part in _BASIC_PARTS:
        return ()
    return (*_BASIC_PARTS, WORKER) if part == HYBRID else _BASIC_PARTS


def _recurs_as(original: RowFailure, later: RowFailure) -> bool:
    """Return whether a later part only repeats a problem that a simpler part has shown."""
    if original.part.name not in _builds_on(later.part.name) or _stands_alone(later):
        return False
    first, second = original.problem.cause_key, later.problem.cause_key
    return bool(first and second and first.explains(second))


def _check_failed_by(result: PartResult, miss: Judgement) -> Guarantee:
    if result.name == HYBRID:
        return _BY_ID[HYBRID]
    if "defect" in miss:
        return check_of_defect(miss["defect"])
    part = _part_that_showed(result, miss)
    of_step = (check.id for check in CHECKS if part in check.parts and miss.get("step") in check.steps)
    declared = row_defaults.kind(miss).get("scorecard", {})
    return _BY_ID.get(next(of_step, None) or declared.get(part) or declared.get("any") or part, OTHERS)


def _part_that_showed(part: PartResult, miss: Judgement) -> str:
    """Return the part whose job the run was doing when it missed."""
    starts_failed = cause_evidence.objective_id(miss) == leading_objective(part.measurements)
    if WORKER in part.names and (starts_failed or causes.has_trait(miss, "of-worker")):
        return WORKER
    # Without its containers a part injects no fault, so its misses are those of a load test.
    gave_up = next((phase["skipped_for"] for phase in part.phases if "skipped_for" in phase), None)
    return SERVICES if gave_up == "await" and part.name not in (LOAD, WORKER) else part.name
