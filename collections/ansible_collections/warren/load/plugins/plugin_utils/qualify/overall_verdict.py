# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combine the parts of qualify.yml into one verdict."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Iterator, Sequence

from ...module_utils.api.known_defects import ABSENT, SEEN
from ...module_utils.judge.conclusion import decide, worst_first
from ...module_utils.judge.model import RunVerdict
from ...module_utils.text.units import all_of, pluralize
from ..measure.faults.write_check import met_deletes
from ..report.model import Problem
from ..results.model import RunCommand, program_of
from ..series.record import Series
from .answers import Answer, answers, ranked
from .failures import failures
from .machine_needs import named
from .part_problems import by_cause, merged, of_part, with_one_command
from .part_results import PartResult, no_cluster_came_up, read_part, spoiled_parts
from .parts import POWER_CUT, Qualification, command_for
from .scores import FAILED, KNOWN_DEFECT, NOT_TESTED, PASSED, RowState, Score, scores

WORST_NAMED = 3


class OverallVerdict(t.NamedTuple):
    parts: list[PartResult]
    rows: list[Score]
    problems: list[Problem]
    verdict: RunVerdict
    green: bool
    answers: list[Answer]
    reason: str


def judge(series: Series, plan: Qualification) -> OverallVerdict:
    in_plan_order = sorted(series.attempts, key=lambda attempt: series.position(attempt.side))
    parts = [read_part(series, attempt) for attempt in in_plan_order]
    parts = [_with_way_out(part, parts, series.command) if part.host_error else part for part in parts]
    unstarted = {part.name for part in plan.parts} - {part.name for part in parts}
    for name, reason in spoiled_parts(parts).items():
        plan = plan.without(name, reason) if name in unstarted else plan
    causes = by_cause(parts)
    rows = scores(plan, parts, list(failures(causes)))
    found = answers(plan, parts)
    problems = [*merged(parts, causes, series.command), *_gaps(parts, rows, found, series.command)]
    # The parts share a machine, so what made one of them invalid has disturbed the whole scorecard.
    order = worst_first(disturbed=True)
    problems = with_one_command(sorted(problems, key=lambda problem: order.index(problem.verdict)))
    verdicts = [part.verdict for part in parts] + [problem.verdict for problem in problems]
    verdict, green = decide(verdicts, disturbed=True, convincing=all(part.green for part in parts))
    reason = " ".join(_reason(verdict, plan, parts, rows, problems, found))
    return OverallVerdict(parts, rows, problems, verdict, green, found, reason)


def _with_way_out(part: PartResult, parts: Sequence[PartResult], recorded: RunCommand) -> PartResult:
    """Add the command for the parts that the machine can run."""
    remaining = [other.name for other in parts if not other.host_error]
    if not remaining:
        return part
    command = command_for(remaining, recorded)
    problems = [
        dataclasses.replace(problem, advice="To run only the other parts", command=command) for problem in part.problems
    ]
    return dataclasses.replace(part, problems=problems)


def outcome_text(part: PartResult) -> str:
    """Return a part's verdict, with the known defects that it saw. A reproducer that passed gives its answer."""
    if part.green and (row := part.measurements.defects.get(part.name)):
        return row.state if row.state in (SEEN, ABSENT) else "not judged"
    defects = part.defects
    return f"{part.verdict}, with {pluralize(len(defects), 'known defect')}" if defects and part.green else part.verdict


def _gaps(
    parts: Sequence[PartResult], rows: Sequence[Score], found: Sequence[Answer], command: RunCommand
) -> Iterator[Problem]:
    """Yield the problems that no part has by itself."""
    for row in rows:
        if row.owed and (row.part is None or row.part.green):
            problem = Problem("not judged", f"The row {row.check.label} was not tested, because {row.reason}.")
            yield of_part(problem, row.part.name if row.part else row.check.parts[0], command)
    for answer in found:
        if answer.owed and (answer.part is None or answer.part.green):
            status = "is listed as fixed, but was" if answer.listed else "was"
            title = f"The defect {answer.defect.id} {status} not tested: {answer.note}."
            problem = Problem("not judged", title, effects=[f"See {answer.defect.reference}."])
            yield of_part(problem, answer.part.name, command) if answer.part else problem
    if len({program_of(part.run.document).get("sha256") for part in parts if part.run} - {None, ""}) > 1:
        yield Problem("error", "The program changed between the parts.", advice="Run again, and leave its file alone.")


def _reason(
    verdict: RunVerdict,
    plan: Qualification,
    parts: Sequence[PartResult],
    rows: Sequence[Score],
    problems: Sequence[Problem],
    found: Sequence[Answer],
) -> Iterator[str]:
    def labels(state: RowState) -> list[str]:
        return [row.check.label for row in rows if row.state == state]

    names = [part.name for part in parts if part.verdict == verdict]
    failed, relapses = labels(FAILED), [answer.defect.id for answer in found if answer.is_relapse]
    if failed:
        yield f"{pluralize(len(failed), 'row')} failed: {', '.join(failed)}."
    if relapses:
        yield f"Listed as fixed, but seen: {', '.join(relapses)}."
    if not (failed or relapses):
        yield from _why_nothing_failed(verdict, names, rows, problems)
    asked = [answer for answer in found if answer.defect.id in plan.only and not answer.is_relapse]
    for state in dict.fromkeys(answer.state for answer in asked):
        ids = [answer.defect.id for answer in asked if answer.state == state]
        yield f"The defects {all_of(ids)} were {state}." if ids[1:] else f"The defect {ids[0]} was {state}."
    if plan.only and not plan.only_reproduces:
        yield f"Only the {named(plan.only)} ran."
    cuts = [row.part.run for row in rows if row.check.id == POWER_CUT and row.state == PASSED and row.part]
    if any(run and not met_deletes(run.document["measurements"].audit_writes) for run in cuts):
        yield "The power cut tested creates, but no deletes."
    if no_cluster_came_up(parts):
        return
    if untested := labels(NOT_TESTED):
        yield f"Not tested: {', '.join(untested)}."
    if ids := [answer.defect.id for answer in found if answer.is_untested and answer.defect.id not in plan.only]:
        yield f"Listed as fixed, but not tested: {', '.join(ids)}."
    worst = [answer.defect.title for answer in ranked(found) if answer.state == SEEN][:WORST_NAMED]
    if worst and not plan.only_reproduces:
        yield f"Worst {'defects' if worst[1:] else 'defect'} seen: {'; '.join(worst)}."


def _why_nothing_failed(
    verdict: RunVerdict, names: Sequence[str], rows: Sequence[Score], problems: Sequence[Problem]
) -> Iterator[str]:
    """Explain a verdict that no row decided. ``names`` are the parts that have this verdict."""
    if verdict == "invalid":
        yield f"Something other than Warren disturbed the {named(names)}."
    elif problems and verdict != "inconclusive":
        place = f"the {named(names)}" if names else "the scorecard"
        trouble = f"{place} had {pluralize(len(problems), 'problem')}."
        yield f"No row failed, but {trouble}" if rows else trouble.capitalize()
    else:
        passed, known = (sum(row.state == state for row in rows) for state in (PASSED, KNOWN_DEFECT))
        if known:
            yield f"No row failed: {passed} passed, and {known} showed a known defect."
        elif rows:
            yield f"No row failed, and {passed} of {len(rows)} passed."
        if verdict == "inconclusive":
            yield f"There were too few samples to be sure in {all_of(names)}."
