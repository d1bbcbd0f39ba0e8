# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decide whether the newest runs of a history pass, or show a failure or a regression."""

from __future__ import annotations

import dataclasses
import datetime
import itertools
import math
import statistics
from collections.abc import Iterator, Sequence

from ....module_utils.text.units import pluralize, quantity, truncate_list
from ...measure.measures import Measure
from ...report.content import run_problems
from ...report.wording import sentence
from ...results import loader
from ...results.results_error import ResultsError, reporting_damaged_results
from ..compared_measures import SEND_LAG
from ..reports.cause_blocks import Block, merged, named
from ..run_summaries import RunSummary, measures_of
from ..thresholds import Threshold
from . import wording
from .folder import Runs
from .groups import RunGroup, positive_offset

CURRENT_WINDOW = datetime.timedelta(hours=12)  # only runs that started this close to the newest run count as current
# For this long, a regression seen on other hosts is also reported for a current group too new to detect it.
OTHER_HOSTS_WINDOW = datetime.timedelta(days=30)
IN_A_ROW = 3  # a regression needs this many bad runs in a row, and as many runs before them
BASELINE = 2 * IN_A_ROW  # the number of valid runs from which a group can show a regression
MAX_EARLIER_RUNS = 20
DEVIATIONS = 3
USUAL = 0.85  # the quantile of the earlier runs to which the tolerance is added
_READ_LOG = "Read the output of that run, and repeat it."
_OF_THE_TEST_BED = ("hosts", "measuring method")


@dataclasses.dataclass(frozen=True)
class NewestVerdict:
    """The verdict on the newest runs. ``sentence`` is its reason."""

    problems: list[Block]
    sentence: str

    @property
    def green(self) -> bool:
        return not self.problems


def judge_newest_runs(runs: Runs, groups: Sequence[RunGroup]) -> NewestVerdict:
    """Judge whether the newest runs failed or regressed. There must be at least one finished run."""
    newest = max((*runs.records, *runs.broken), key=lambda run: (run.started, run.id))
    current_groups = [group for group in groups if newest.started - group.runs[-1].started < CURRENT_WINDOW]
    problems, unjudged = list(_unfinished_runs(runs, newest)), []
    for group in current_groups:
        prefix = f"{group.runs[-1].scenario} (group {group.id}): " if len(current_groups) > 1 else ""
        compared = _compared_runs(group.runs, runs)
        regressions = [block for _first, block in _regressions(compared, prefix)]
        problems += [*_failure_blocks(group.runs, runs, prefix), *regressions]
        old_groups = [
            other
            for other in groups
            if other not in current_groups and _load_conditions(other) == _load_conditions(group)
        ]
        recent_groups = (other for other in old_groups if newest.started - other.runs[-1].started < OTHER_HOSTS_WINDOW)
        for old_group in recent_groups:
            caveat = f"The newest run cannot be compared with these runs, which had {_differences(old_group, group)}."
            problems += [
                dataclasses.replace(block, evidence=[caveat, *block.evidence])
                for first_bad_run, block in _regressions(_compared_runs(old_group.runs, runs), prefix)
                if sum(run.started < first_bad_run.started for run in compared) < IN_A_ROW
            ]
        if len(_valid(group.runs)) >= BASELINE:
            problems += _regressions_at_move(group, old_groups, runs, prefix)
        elif not _is_accepted(group, runs):
            problems += _lost_baseline(group, groups, runs, prefix)
        if len(compared) < BASELINE:
            why = f", because earlier runs had {_differences(old_groups[0], group)}" if old_groups else ""
            unjudged.append(f"{prefix}{pluralize(len(compared), 'comparable run')} of the {BASELINE} needed{why}")
    if problems:
        problems = merged(problems)
        return NewestVerdict(problems, named(problems))
    if unjudged:
        return NewestVerdict(
            [], f"Run {newest.id} passed. Finding a regression needs more runs: {'; '.join(unjudged)}."
        )
    return NewestVerdict([], f"Run {newest.id} passed, and shows no regression.")


def _load_conditions(group: RunGroup) -> dict[str, str]:
    """Return a group's test conditions, without those that describe the test bed."""
    return {name: value for name, value in group.runs[0].conditions.items() if name not in _OF_THE_TEST_BED}


def _differences(group: RunGroup, other: RunGroup) -> str:
    return truncate_list(wording.condition_differences(group.runs[0], other.runs[0]), 2, "; ")


def _valid(records: Sequence[RunSummary]) -> list[RunSummary]:
    return [run for run in records if run.verdict != "invalid"]


def _is_accepted(group: RunGroup, runs: Runs) -> bool:
    """Return whether the group was among the current ones at a run that a person accepted."""
    ages = (start - run.started for start in runs.accepted_starts for run in group.runs)
    return any(datetime.timedelta() <= age < CURRENT_WINDOW for age in ages)


def _lost_baseline(group: RunGroup, groups: Sequence[RunGroup], runs: Runs, prefix: str) -> Iterator[Block]:
    """Yield a block if the scenario of a group that is too small for a baseline had one before."""
    last = group.runs[-1]
    title = f"{prefix}Run {last.id} has no baseline"
    established = [
        other
        for other in groups
        if other.runs[0].scenario == last.scenario
        and sum(run.started < last.started for run in _valid(other.runs)) >= BASELINE
    ]
    if established:
        closest = min(established, key=lambda other: len(wording.condition_differences(other.runs[0], last)))
        yield Block(
            "not judged",
            f"{title}, because earlier runs had {_differences(closest, group)}.",
            evidence=[f"It has {_differences(group, closest)}."],
            advice="If that change is intended, add -e accept=latest.",
        )
    elif len(_valid(group.runs)) + len(runs.unreadable) >= BASELINE:
        yield Block(
            "not judged",
            f"{title}, and {pluralize(len(runs.unreadable), 'other run')} cannot be read.",
            advice="Restore the skipped files, or add -e accept=latest to start a new baseline.",
        )


def _regressions_at_move(group: RunGroup, old_groups: Sequence[RunGroup], runs: Runs, prefix: str) -> Iterator[Block]:
    """Yield the open regressions that came with a new test bed. They are part of the group's own baseline."""
    replaced = (
        other
        for other in old_groups
        if other.runs[-1].started < group.runs[0].started and len(_valid(other.runs)) >= BASELINE
    )
    if old_group := next(replaced, None):
        change = f"Earlier runs had {_differences(old_group, group)}."
        for first_bad_run, block in _regressions(_compared_runs([*old_group.runs, *group.runs], runs), prefix):
            if first_bad_run in _valid(group.runs)[:IN_A_ROW]:
                yield dataclasses.replace(block, evidence=[change, *block.evidence])


def _compared_runs(records: Sequence[RunSummary], runs: Runs) -> list[RunSummary]:
    """Return the valid runs. Of those up to the last accepted run, keep only the last few as the baseline."""
    valid = _valid(records)
    accepted_count = sum(run.started <= runs.accepted for run in valid) if runs.accepted else 0
    return valid[max(0, accepted_count - IN_A_ROW) :]


def _unfinished_runs(runs: Runs, newest: RunSummary) -> Iterator[Block]:
    """Yield a block for each recent unfinished run, unless a later run of the same scenario and scale finished."""
    last_starts = {(run.scenario, run.scale): run.started for run in runs.records}
    for run in sorted(runs.broken, key=lambda run: run.started, reverse=True):
        last_finished = last_starts.get((run.scenario, run.scale))
        if newest.started - run.started < CURRENT_WINDOW and (last_finished is None or last_finished <= run.started):
            title, repeat_text = sentence(f"Run {run.id} broke off: {run.error}"), f"Run {run.id} broke off too."
            yield Block("error", title, advice=_READ_LOG, cause=run.error, again=repeat_text)
    lost = [
        *_started_after(runs.lost, newest.started),
        *_started_after(runs.unreadable, newest.started - CURRENT_WINDOW),
    ]
    if lost:
        advice = "Read the output of that run. Then remove its folder, and repeat it."
        yield Block("error", f"Run {max(lost)} has no usable results.", advice=advice)


def _started_after(ids: Sequence[str], time: datetime.datetime) -> list[str]:
    return [name for name in ids if name[:15] > f"{time:%Y%m%d-%H%M%S}"]


def _failure_blocks(records: Sequence[RunSummary], runs: Runs, prefix: str) -> Iterator[Block]:
    """Yield a block if the newest runs did not pass, with the main problem of the last one."""
    if failed := list(itertools.takewhile(lambda run: not run.green, reversed(records))):
        subject = f"The newest {len(failed)} runs, from {failed[-1].id} on," if failed[1:] else f"Run {failed[0].id}"
        verdicts = ", ".join(dict.fromkeys(run.verdict for run in failed))
        block = Block("fail", f"{prefix}{subject} did not pass ({verdicts}).")
        path = runs.folders[failed[0].id] / "results.json"
        try:
            with reporting_damaged_results(path):
                problems = run_problems(loader.load(path))
        except ResultsError as error:
            problems, block = (), dataclasses.replace(block, evidence=[sentence(error.problem)])
        for problem in problems[:1]:
            title = f"{block.title} {problem.title}"
            block = Block(
                problem.verdict,
                title,
                problem.stack,
                problem.evidence[:2],
                problem.effects,
                problem.advice,
                problem.command,
            )
        yield block


def _regressions(runs: Sequence[RunSummary], prefix: str) -> Iterator[tuple[RunSummary, Block]]:
    """Yield (run, block) for each run at which open regressions began. The block covers all that began there."""
    measures_by_start: dict[int, list[Measure]] = {}
    for measure in (candidate for candidate in measures_of(runs) if candidate != SEND_LAG and not candidate.part_of):
        if (start := _regression_start(measure, runs)) is not None:
            measures_by_start.setdefault(start, []).append(measure)
    for start, (main, *others) in measures_by_start.items():
        first_bad_run, old_program = runs[start], runs[start - 1].program
        before, now = (_median_text(main, part) for part in (runs[:start][-MAX_EARLIER_RUNS:], runs[-IN_A_ROW:]))
        same_program = old_program.identity == runs[-1].program.identity
        program_text = f"The program was {old_program}, and is now {runs[-1].program}."
        block = Block(
            "fail",
            f"{prefix}{main.label} is {now}, and was {before} before run {first_bad_run.id}.",
            evidence=["The program is unchanged, so suspect the hosts." if same_program else program_text],
            effects=[f"Also worse: {truncate_list([other.label for other in others])}."] if others else [],
            advice="If the new level is expected, add -e accept=latest.",
        )
        yield first_bad_run, block


def _regression_start(measure: Measure, runs: Sequence[RunSummary]) -> int | None:
    """Return the index of the run at which an open regression began, or None.

    A regression begins with three runs in a row that agree on a level beyond the limit that the runs before them set.
    It is open while most runs since, and most of the newest three, are beyond that limit.
    A missing value is beyond any limit.
    """
    values = [run.readings[measure] for run in runs if measure in run.readings]
    offset, sign = positive_offset(measure, values), -1 if measure.higher_is_better else 1
    losses = [sign * math.log(run.readings[measure] + offset) if measure in run.readings else math.inf for run in runs]
    # Estimate the noise from the differences between consecutive runs, which a level shift barely affects.
    steps = [abs(current - previous) for previous, current in itertools.pairwise(filter(math.isfinite, losses))]
    noise, tolerance = 1.05 * statistics.median(steps or [0.0]), math.log1p(Threshold().of(measure) / 100)
    newest_level = statistics.median(losses[-IN_A_ROW:])
    for start in range(IN_A_ROW, len(runs) - IN_A_ROW + 1):
        baseline = sorted(losses[max(0, start - MAX_EARLIER_RUNS) : start])
        usual_level, streak = baseline[len(baseline) // 2], losses[start : start + IN_A_ROW]
        spread = noise * math.sqrt(1 + IN_A_ROW / len(baseline))  # the median of few runs is uncertain too
        limit = max(baseline[int(USUAL * (len(baseline) - 1))] + tolerance, usual_level + DEVIATIONS * spread)
        # A disturbance that fades over several runs is not a level shift.
        halfway = (usual_level + max(filter(math.isfinite, streak), default=usual_level)) / 2
        if min(streak) > max(limit, halfway) and min(newest_level, statistics.median(losses[start:])) > limit:
            return start
    return None


def _median_text(measure: Measure, runs: Sequence[RunSummary]) -> str:
    values = [run.readings[measure] for run in runs if measure in run.readings]
    return quantity(statistics.median(values), measure.unit) if 2 * len(values) > len(runs) else "missing"
