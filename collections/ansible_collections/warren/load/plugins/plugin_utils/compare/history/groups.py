# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Group comparable runs, and find the change points in each group."""

from __future__ import annotations

import collections
import dataclasses
import itertools
import math
import typing as t
from collections.abc import Iterable, Sequence

from ....module_utils.stats.change_points import change_points, min_series_length, serial_correlation
from ...measure.measures import Measure
from ..changes import is_ratio_comparable
from ..compared_measures import SEND_LAG
from ..run_summaries import RunSummary, measures_of

FALSE_ALARM_RATE = 0.05  # the accepted chance of a false change point in a group of runs, split among its measures
# The correlation between consecutive runs is assumed to be 0.3 a priori. This prior weighs as much as 60 runs.
_PRIOR_CORRELATION, _PRIOR_WEIGHT = 0.3, 60
_MAX_CORRELATION = 0.8  # a cap on the estimated correlation between runs; a higher value would hide real drifts


@dataclasses.dataclass(frozen=True)
class MedianShift:
    """A change point: a lasting shift in the median of a measure.

    ``run`` is the first run after the shift, and ``previous`` is the last earlier run that recorded the measure.
    The exact start is uncertain, so ``possible`` lists all runs at which the shift may have started.
    """

    measure: Measure
    previous: RunSummary
    run: RunSummary
    possible: list[RunSummary]
    before: float
    after: float

    @property
    def percent(self) -> float | None:
        """The change of the median in percent, or None if the values before and after have no meaningful ratio."""
        return None if self.before <= 0 or self.measure.signed else 100 * (self.after / self.before - 1)

    @property
    def style(self) -> str:
        """The display style of the change: ``fail`` for a regression, ``pass`` for an improvement.

        A change in send lag gets no style (""), because that lag comes from the load generator, not from Warren.
        """
        if self.measure == SEND_LAG:
            return ""
        return "pass" if (self.after > self.before) == self.measure.higher_is_better else "fail"

    @property
    def worse(self) -> bool:
        return self.style == "fail"


@dataclasses.dataclass(frozen=True)
class RunGroup:
    """A group of comparable runs (oldest first) and its change points (newest first).

    ``needed`` is the minimum number of runs required to detect a change point.
    """

    runs: list[RunSummary]
    changes: list[MedianShift]
    needed: int
    searched: bool

    @property
    def id(self) -> str:
        return self.runs[0].group


def group_runs(records: Iterable[RunSummary]) -> list[RunGroup]:
    """Group the records, which must be sorted oldest first. The group with the newest run comes first."""
    runs_by_group = collections.defaultdict(list)
    for run in records:
        runs_by_group[run.group].append(run)
    return sorted(map(_group, runs_by_group.values()), key=lambda group: group.runs[-1].started, reverse=True)


def sort_groups(groups: Iterable[RunGroup]) -> list[RunGroup]:
    """Sort groups: first those with change points, then those with enough runs to find one."""
    return sorted(groups, key=lambda group: (not group.changes, not group.searched))


def _group(runs: list[RunSummary]) -> RunGroup:
    series = {measure: [run for run in runs if measure in run.readings] for measure in measures_of(runs)}
    alpha = FALSE_ALARM_RATE / max(1, len(series))
    changes = list(_find_change_points(series, alpha))
    changes.sort(key=lambda change: (change.run.started, change.run.id), reverse=True)
    needed = min_series_length(alpha)
    return RunGroup(runs, changes, needed, any(len(measured_runs) >= needed for measured_runs in series.values()))


def program_change_indexes(runs: Sequence[RunSummary]) -> set[int]:
    """Return the indexes of the runs that tested a different program than the previous run."""
    pairs = enumerate(itertools.pairwise(run.program.identity for run in runs), 1)
    return {index for index, (before, after) in pairs if before != after}


def positive_offset(measure: Measure, values: Sequence[float]) -> float:
    """Return the offset that makes all of a measure's values positive, so that they can be compared as ratios."""
    if is_ratio_comparable(measure, values):
        return 0.0
    return (max(max(values) - min(values), measure.limit * (1 if measure.signed else 0.05)) or 1.0) - min(values)


def _find_change_points(series: dict[Measure, list[RunSummary]], alpha: float) -> t.Iterator[MedianShift]:
    """Yield the change points of each measure, allowing for correlation between consecutive runs.

    A first search assumes independent runs. Its residuals give the correlation, which a second search then uses.
    """
    offsets = {
        measure: positive_offset(measure, [run.readings[measure] for run in runs]) for measure, runs in series.items()
    }
    values = {measure: [run.readings[measure] + offsets[measure] for run in runs] for measure, runs in series.items()}
    candidates = {measure: change_points(values[measure], alpha) for measure in series}
    if not any(candidates.values()):
        return
    estimates = {
        measure: estimate
        for measure in series
        if (estimate := serial_correlation(values[measure], candidates[measure])) is not None
    }
    # One measure has too few values to estimate the correlation between runs, so average over all measures.
    # All measures were taken on the same hosts, so they can share one estimate of the correlation between runs.
    # A measure uses its own estimate of the correlation only if that is clearly higher than the pooled mean.
    weighted_sum = (
        sum(estimate * len(values[measure]) for measure, estimate in estimates.items())
        + _PRIOR_CORRELATION * _PRIOR_WEIGHT
    )
    pooled = weighted_sum / (sum(len(values[measure]) for measure in estimates) + _PRIOR_WEIGHT)
    for measure, runs in series.items():
        if not candidates[measure]:
            continue
        lower_bound = estimates.get(measure, 0.0) - 1.5 / math.sqrt(len(runs))
        correlation = min(max(pooled, lower_bound, 0.0), _MAX_CORRELATION)
        for point in change_points(values[measure], alpha, program_change_indexes(runs), correlation):
            levels = point.before - offsets[measure], point.after - offsets[measure]
            yield MedianShift(
                measure, runs[point.at - 1], runs[point.at], runs[point.earliest : point.latest + 1], *levels
            )
