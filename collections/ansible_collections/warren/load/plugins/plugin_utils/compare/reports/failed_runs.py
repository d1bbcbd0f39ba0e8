# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the crashes, errors and missed objectives in a set of runs, by cause."""

from __future__ import annotations

import collections
import typing as t
from collections.abc import Hashable, Iterator, Sequence

from ....module_utils.records.measurements.services import CreateResult
from ....module_utils.text.units import pluralize, truncate_list
from ...ansible_glue import shell
from ...display.wording import display_path
from ...measure.measures import Measure
from ...measure.processes import start_crashes
from ...report.content import run_problems
from ...report.model import Problem
from ...report.wording import sentence
from ...results.model import Results
from .. import crashes
from ..compared_measures import derives_from
from ..outcomes import CERTAIN_FAILURES, Excess, failed_objectives
from ..sets import RunSet, abort_reason
from .cause_blocks import Block, at_size

_STABILITY = "process-stability"
_PREDICATES = {"fail": "failed", "not judged": "could not be judged", "red": "did not pass"}


class _Ending(t.NamedTuple):
    """How a run crashed, aborted, or both."""

    document: Results | None
    error: str
    crash: crashes.ComparedCrash | None = None

    @property
    def cause(self) -> Hashable:
        """The key for grouping. Error messages contain ids and times, so errors are grouped by phase."""
        if self.crash:
            return self.crash.site
        phases = self.document["run"]["phases"] if self.document else ()
        return next((phase["name"] for phase in phases if phase["status"] == "failed"), "")


def endings(runs: RunSet, side: str = "", size: str = "") -> list[Block]:
    """Return a block for each way in which runs crashed or aborted, crashes first."""
    aborted = [_Ending(document, abort_reason(document), _crash(document)) for document in runs.broken]
    without_results = collections.Counter(runs.errors) - collections.Counter(ending.error for ending in aborted)
    aborted += [_Ending(None, error) for error in without_results.elements()]
    finished = [_Ending(document, "", _crash(document)) for document in runs.documents]
    by_cause: dict[Hashable, list[_Ending]] = {}
    crashed = [ending for ending in finished if ending.crash]
    for ending in sorted((*aborted, *crashed), key=lambda ending: not ending.crash):
        by_cause.setdefault(ending.cause, []).append(ending)
    failed_without_crash = failed_objectives(
        RunSet([ending.document for ending in finished if ending.document and not ending.crash])
    )
    return [
        _ending_block(group, runs, side, size, {objective.id for objective in failed_without_crash})
        for group in by_cause.values()
    ]


def _crash(document: Results) -> crashes.ComparedCrash | None:
    unstable = any(entry.id == _STABILITY for entry in failed_objectives(RunSet([document])))
    if document["audit"].test_bed and not unstable:
        return None
    crash = next(crashes.of_run(document), None)
    if not crash and unstable:
        return crashes.ComparedCrash(
            "Warren crashed or restarted", [], "", [_own_problem([document], _STABILITY).title]
        )
    return crash


def _ending_block(group: Sequence[_Ending], runs: RunSet, side: str, size: str, unrelated_ids: set[str]) -> Block:
    """Return the block for runs that ended in the same way.

    ``unrelated_ids`` are the objectives that also failed in runs that finished without a crash. They are not listed as
    effects.
    """
    document, error, crash = group[-1]
    run_share = f"{len(group)} of {pluralize(runs.attempts, f'{side} run'.strip())}"
    failed = failed_objectives(RunSet([ending.document for ending in group if ending.document]))
    effects = [
        objective
        for objective in failed
        if objective.id not in unrelated_ids and not derives_from(objective.id, CERTAIN_FAILURES)
    ]
    log = runs.logs.get(error)
    error, command = shell.split_error(error)
    advice = "Run" if command else "Read the log of the last such run" if log else ""
    stack, evidence, brief = list[str](), list[str](), ""
    if crash:
        title = at_size(size, f"{crash.what} in {run_share}")
        brief = ", ".join([title, *start_crashes.frames(crash.stack)[:1]])
        if crash.stack[1:]:
            stack, advice, log = [crash.stack[0], *crash.lines], start_crashes.advice(crash.stack), None
        else:
            evidence = [error] if error and crash.title else list(filter(None, (*crash.stack, *crash.lines, error)))
    else:
        title = at_size(size, f"{run_share} ended with an error: {error}")
        create = document["measurements"].create if document else CreateResult()
        if create.created is not None and create.services and create.created < create.services:
            evidence.append(f"By then, {create.created:.0f} of {create.services:.0f} services had been created.")
        error_texts = (shell.split_error(ending.error)[0] for ending in group)
        evidence += [sentence(f"Another run ended with: {text}") for text in error_texts if text != error][:1]
    return Block(
        "fail",
        sentence(title),
        stack,
        evidence,
        [f"Checks that failed with it: {truncate_list([objective.label for objective in effects])}."]
        if effects
        else [],
        advice,
        command or (shell.join("less", display_path(log)) if log else ""),
        brief,
        [objective.id for objective in effects] + ([_STABILITY] if crash else []),
        cause=group[-1].cause if crash else error,
        again=at_size(size, f"the same happened in {run_share}."),
    )


def misses(
    runs: RunSet, excesses: Sequence[Excess], reported: Sequence[Problem], side: str = "", size: str = ""
) -> Iterator[Block]:
    """Yield a block for each cause of ``excesses`` not in ``reported``, with evidence from its last run."""
    covered_ids = {name for problem in reported for name in problem.objectives}
    red_runs = [document for document in (*runs.broken, *runs.documents) if not document["judgement"]["green"]]
    pairs = [
        (excess, _own_problem(red_runs, excess.objective and excess.objective.id))
        for excess in excesses
        if excess.kind != "error"
    ]
    # The objective that leads a run's own block goes first, because the others are its effects.
    pairs.sort(key=lambda pair: not (pair[0].objective and pair[0].objective.id in pair[1].objectives[:1]))
    for (kind, base, new, objective), problem in pairs:
        names = [objective.id] if objective else problem.objectives
        if not covered_ids.isdisjoint(names):
            continue
        covered_ids.update(problem.objectives)
        subject = f"{'the' if size else 'The'} " + (f'check "{objective.label}"' if objective else "load test")
        title = f"{subject} {_PREDICATES[kind]} in {new} of {pluralize(runs.attempts, f'{side} run'.strip())}"
        if side == "new" and not size:
            title += f", and in {base or 'none'} of the base runs"
        evidence = list(filter(None, (problem.title, *problem.evidence)))
        yield Block(
            "invalid" if kind == "not judged" else problem.verdict,
            at_size(size, f"{title}."),
            *(problem.stack, evidence, problem.effects, problem.advice, problem.command),
            objectives=[*names, *problem.objectives],
            cause=(kind, objective),
            again=at_size(size, f"it also failed in {pluralize(new, 'run')}."),
        )


def missing_values(measures: Sequence[Measure], size: str = "") -> list[Block]:
    if not measures:
        return []
    labels = truncate_list([measure.label for measure in measures])
    title = at_size(size, f"{'new' if size else 'New'} runs lack values that the base runs have: {labels}.")
    return [Block("invalid", title)]


def all_failures(runs: RunSet, side: str = "", size: str = "") -> list[Block]:
    """Describe every failure, regardless of the other side. At a large size, only exact objectives count."""
    excesses = [
        Excess("fail", 0, count, objective)
        for objective, count in failed_objectives(runs).items()
        if objective.exact or not size
    ]
    red_count = 0 if size else sum(not document["judgement"]["green"] for document in runs.documents)
    if red_count:
        excesses.append(Excess("red", 0, red_count))
    ending_blocks = endings(runs, side, size)
    return [*ending_blocks, *misses(runs, excesses, ending_blocks, side, size)]


def _own_problem(documents: Sequence[Results], name: str | None) -> Problem:
    """Return the last run's block on the objective ``name``, or without a name, its first block."""
    problems = (problem for document in reversed(documents) for problem in run_problems(document))
    return next((problem for problem in problems if not name or name in problem.objectives), Problem("fail", ""))
