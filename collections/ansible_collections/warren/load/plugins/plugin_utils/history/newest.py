# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether the newest runs of a history pass, or show a failure or a regression. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import datetime
import itertools
import math
import statistics
import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import many, quantity, some
from ansible_collections.warren.load.plugins.plugin_utils.comparing.gate import THRESHOLD
from ansible_collections.warren.load.plugins.plugin_utils.comparing.measures import SEND_LAG
from ansible_collections.warren.load.plugins.plugin_utils.comparing.records import Record, measures_of
from ansible_collections.warren.load.plugins.plugin_utils.results.measures import Measure

from . import wording
from .groups import Change, Group, positive_offset

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from .folder import Runs

CURRENT_WINDOW = datetime.timedelta(hours=12)  # only runs that started this close to the newest run count as current
MAX_REGRESSION_AGE_RUNS = 30  # a regression that has lasted for more than this many runs is no longer reported
MIN_EARLIER_RUNS, MAX_EARLIER_RUNS = 5, 20  # limits on how many earlier runs are used as the baseline
# An outlier must be 5 standard deviations from the earlier median, and 1.25 times as bad as the worst earlier value.
# If several runs in a row are outliers, they need to be only 1.25 times as bad as the second-worst earlier value.
_FAR_DEVIATIONS, _FAR_FACTOR = 5, 1.25
# A value that is 3 times worse than the median of earlier runs is always unusual, even if some of them were as bad.
_UNUSUAL_FACTOR = 3


@dataclasses.dataclass(frozen=True)
class State:
    """The verdict on the newest runs. ``problems`` has a message for each failure, and ``sentence`` is the summary."""

    problems: list[str]
    sentence: str

    @property
    def green(self) -> bool:
        return not self.problems


def judge_newest_runs(runs: Runs, groups: Sequence[Group]) -> State:
    """Judge whether the newest runs failed or regressed. There must be at least one finished run."""
    newest = max((*runs.records, *runs.broken), key=lambda one: (one.started, one.id))
    current = [group for group in groups if newest.started - group.runs[-1].started < CURRENT_WINDOW]
    problems = list(_unfinished_run_messages(runs, newest))
    for group in current:
        load = f"{group.runs[-1].scenario} (group {group.id}): " if len(current) > 1 else ""
        problems += [load + text for text in (*_failed(group.runs), *_regressions(group))]
    if problems:
        return State(problems, " ".join(problems[:3]))
    if any(len(group.runs) <= MIN_EARLIER_RUNS for group in current):
        return State(
            [], f"Run {newest.id} passed. Finding a regression needs {MIN_EARLIER_RUNS} earlier comparable runs."
        )
    return State([], f"Run {newest.id} passed, and shows no regression.")


def _unfinished_run_messages(runs: Runs, newest: Record) -> Iterator[str]:
    """Yield a message for each recent unfinished run, unless a later run of the same scenario and scale finished."""
    finished = {(one.scenario, one.scale): one.started for one in runs.records}
    for one in sorted(runs.broken, key=lambda run: run.started, reverse=True):
        last = finished.get((one.scenario, one.scale))
        if newest.started - one.started < CURRENT_WINDOW and (last is None or last <= one.started):
            yield f"Run {one.id} broke off: {one.summary.rstrip('.')}."
    if lost := [name for name in runs.lost if name[:15] > f"{newest.started:%Y%m%d-%H%M%S}"]:
        yield f"Run {lost[-1]} has no usable results."


def _failed(runs: Sequence[Record]) -> Iterator[str]:
    if failed := list(itertools.takewhile(lambda one: not one.green, reversed(runs))):
        which = f"The newest {len(failed)} runs, from {failed[-1].id} on," if failed[1:] else f"Run {failed[0].id}"
        yield f"{which} failed ({failed[0].summary.rstrip('.')})."


def _regressions(group: Group) -> Iterator[str]:
    lacking = []
    for measure in measures_of(group.runs):
        if measure == SEND_LAG:
            continue
        if measure not in group.runs[-1].readings:
            lacking += [measure.label] * _vanished(measure, group.runs)
            continue
        runs = [run for run in group.runs if measure in run.readings]
        changes = (one for one in group.changes if one.measure == measure and _persists(one, runs))
        if change := next(changes, None):
            yield (
                f"{measure.label} since run {change.run.id}: {wording.format_medians(change)}, "
                f"{wording.format_change_size(change)}."
            )
        elif text := _describe_outliers(measure, [run.readings[measure] for run in runs]):
            yield text
    if lacking:
        yield f"Run {group.runs[-1].id} lacks values that earlier runs have: {some(lacking)}."


def _has_enough_bad_runs(measure: Measure, count: int) -> bool:
    """Return whether ``count`` bad runs in a row are enough to report a problem with the measure.

    A primary measure needs one bad run. Other measures, such as tail latencies, often have isolated outliers, so they
    need two.
    """
    return count >= (1 if measure.primary else 2)


def _vanished(measure: Measure, runs: Sequence[Record]) -> bool:
    has = [measure in run.readings for run in reversed(runs)]
    count = has.index(True)
    earlier = has[count : count + MAX_EARLIER_RUNS]
    return (
        _has_enough_bad_runs(measure, count)
        and count <= MAX_REGRESSION_AGE_RUNS
        and len(earlier) >= MIN_EARLIER_RUNS
        and all(earlier)
    )


def _persists(change: Change, runs: Sequence[Record]) -> bool:
    """Return whether a change point is a recent regression that still persists.

    It persists if the median of the last 3 runs still shows at least half of the shift.
    """
    recent = runs[-MAX_REGRESSION_AGE_RUNS:]
    if not change.worse or all(run is not change.run for run in recent):
        return False
    shift = change.after - change.before
    scale = max(abs(change.before), change.measure.limit * change.measure.signed)
    now = statistics.median(run.readings[change.measure] for run in recent[-3:])
    return abs(shift) >= scale * THRESHOLD / 100 and (now - change.before) / shift >= 0.5


def _describe_outliers(measure: Measure, values: Sequence[float]) -> str:
    """Describe the newest values if they are all far worse than the earlier ones, or else return "".

    This catches a regression that is too recent to be detected as a change point.
    """
    added, sign = positive_offset(measure, values), -1 if measure.higher_is_better else 1
    badness = [sign * math.log(value + added) for value in values]
    for count in range(min(MAX_REGRESSION_AGE_RUNS, len(values) - MIN_EARLIER_RUNS), 0, -1):
        earlier = sorted(badness[:-count][-MAX_EARLIER_RUNS:])
        middle = statistics.median(earlier)
        deviation = 1.48 * statistics.median(abs(one - middle) for one in earlier)
        unusual = min(earlier[-1 if count == 1 else -2] + math.log(_FAR_FACTOR), middle + math.log(_UNUSUAL_FACTOR))
        edge = max(middle + _FAR_DEVIATIONS * deviation, unusual)
        if _has_enough_bad_runs(measure, count) and min(badness[-count:]) > edge:
            parts = values[:-count][-MAX_EARLIER_RUNS:], values[-count:]
            before, now = (quantity(statistics.median(part), measure.unit) for part in parts)
            newest = many(count, "run") if count > 1 else "run"
            return f"{measure.label} is {now} in the newest {newest}, and was {before} before."
    return ""
