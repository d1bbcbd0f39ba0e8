# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give each cause one red row on the scorecard."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Sequence

from ...module_utils.judge import cause_evidence, causes, row_defaults
from ...module_utils.judge.model import Judgement
from ..measure.containers.failed_starts import leading_objective
from ..report.model import Problem
from .part_problems import Shown
from .part_results import PartResult
from .parts import FEATURES, HYBRID, LOAD, SERVICES, WORKER
from .rows import CHECKS, GUIDE, OTHERS, Guarantee, check_of_defect

_BY_ID = {check.id: check for check in (*GUIDE, *CHECKS)}


class RowFailure(t.NamedTuple):
    """A missed objective, and the row that it belongs to."""

    check: Guarantee
    part: PartResult
    miss: Judgement
    problem: Problem
    cause: RowFailure | None = None
    """The failure that explains this one. Only a failure without one makes its row red."""


def failures(by_cause: Sequence[Sequence[Shown]]) -> Iterator[RowFailure]:
    """Yield the failures of all parts. Each comes after its cause."""
    for group in by_cause:
        members = [failure for shown in group for failure in _of_problem(*shown)]
        for member in members:
            is_red = member is members[0] or _is_red_anyway(member, members[0])
            yield member if is_red else member._replace(cause=members[0])


def _of_problem(part: PartResult, problem: Problem) -> list[RowFailure]:
    """Return a problem's failures, the main one first."""
    failed = {row["id"]: row for row in part.judgements if row["verdict"] == "fail"}
    misses = [failed[name] for name in problem.objectives if name in failed]
    members = [RowFailure(check_failed_by(part, miss), part, miss, problem) for miss in misses]
    # The catch-all row says the least, so it takes only a problem that fits no other row, or a crash.
    return sorted(
        members, key=lambda row: row.check is OTHERS and cause_evidence.objective_id(row.miss) not in OTHERS.proof
    )


def _is_red_anyway(failure: RowFailure, cause: RowFailure) -> bool:
    """Return whether a row measured its own miss: a target, a defect that is listed as fixed, or another step."""
    is_row_of_defect = "defect" in failure.miss and failure.check is check_of_defect(failure.miss["defect"])
    is_other_step = "step" in failure.miss and "step" in cause.miss and failure.part is cause.part
    return failure.check in GUIDE or is_row_of_defect or (is_other_step and failure.check is not cause.check)


def check_failed_by(result: PartResult, miss: Judgement) -> Guarantee:
    if result.name == HYBRID or (result.name == FEATURES and result.never_came_up):
        return _BY_ID[HYBRID]
    if "defect" in miss:
        return check_of_defect(miss["defect"])
    part = _part_that_showed(result, miss)
    of_step = (check.id for check in CHECKS if part in check.parts and miss.get("step") in check.steps)
    declared = row_defaults.kind(miss).get("scorecard", {})
    own_row = "" if part == FEATURES else part
    return _BY_ID.get(next(of_step, None) or declared.get(part) or declared.get("any") or own_row, OTHERS)


def _part_that_showed(part: PartResult, miss: Judgement) -> str:
    """Return the part whose job the run was doing when it missed."""
    starts_failed = cause_evidence.objective_id(miss) == leading_objective(part.measurements)
    if WORKER in part.names and (starts_failed or causes.has_trait(miss, "of-worker")):
        return WORKER
    # Without its containers a part injects no fault, so its misses are those of a load test.
    gave_up = next((phase["skipped_for"] for phase in part.phases if "skipped_for" in phase), None)
    return SERVICES if gave_up == "await" and part.name not in (LOAD, WORKER) else part.name
