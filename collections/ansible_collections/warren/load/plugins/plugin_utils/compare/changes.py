# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test how each measurement changed between two sets of runs.

Each run is one observation; for side-by-side runs, each round is. The tests use logarithms, so a change is a ratio.
Values that can be zero or negative are compared by their difference instead.
"""

from __future__ import annotations

import dataclasses
import math
import statistics
import typing as t
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

from ...module_utils.stats.shifts import Shift, mean, student_critical_value, welch
from ..measure.measures import Measure
from ..report.model import ChangeVerdict
from .compared_measures import SEND_LAG
from .thresholds import Threshold

SLOWER: t.Final = "slower"
FASTER: t.Final = "faster"
NO_CHANGE: t.Final = "no change"
UNKNOWN: t.Final = "not enough runs"
ALPHA = 0.01  # intervals have 99 % confidence, because a comparison tests about twenty measures
TAIL_ALPHA = 0.001
MIN_SPREAD = 0.002  # lower bound on the standard deviation between runs, as rounded values can be identical
MIN_RUNS = 2  # minimum runs per side
MAX_SUGGESTED_RUNS = 200  # the maximum number of runs per side that a report recommends
_WRITES = ("create", "delete", "update-service", "heartbeat", "reads-during-create", "reads-during-delete")


@dataclasses.dataclass(frozen=True)
class Change:
    """The change of one measure.

    ``low`` and ``high`` are the confidence interval of ``percent``. ``tolerance`` is in percent.
    """

    measure: Measure
    base: Sequence[float]
    new: Sequence[float]
    verdict: ChangeVerdict
    tolerance: float
    percent: float | None = None
    low: float | None = None
    high: float | None = None
    more_runs: int | None = None  # extra runs needed per side; None if unknown or too many to recommend
    scale: float | None = None  # the value that counts as 100 %; None if the change is a ratio
    paired: bool = False  # whether ``base`` and ``new`` are paired by round
    masked_loss: bool = False  # whether it would be `slower` if its worst new values were less bad
    accepted: bool = False  # whether it would be `slower` if the threshold did not name it

    @property
    def difference(self) -> float | None:
        """The absolute change in the measure's unit, or None if it is unknown or a ratio is compared."""
        return None if self.scale is None or self.percent is None else self.percent * self.scale / 100

    @property
    def worst_loss(self) -> float:
        """The largest regression within the confidence interval, in percent."""
        if self.low is None or self.high is None:
            return math.inf
        return -self.low if self.measure.higher_is_better else self.high

    @property
    def loss(self) -> float:
        """The percentage by which the new value is worse. Negative if it is better."""
        return (self.percent or 0.0) * (-1 if self.measure.higher_is_better else 1)

    @property
    def looks_worse(self) -> bool:
        """Whether the measure is undecided, and its estimate exceeds the tolerance.

        Values near zero make any difference look large, so a difference must also exceed that share of the limit.
        """
        small = self.difference is not None and abs(self.difference) < self.measure.limit * self.tolerance / 100
        return self.verdict == UNKNOWN and self.loss > self.tolerance and (self.masked_loss or not small)

    @property
    def bound(self) -> float:
        """The largest change in either direction within the confidence interval, in percent."""
        return math.inf if self.low is None or self.high is None else max(-self.low, self.high)


def compute_changes(
    base: Mapping[Measure, Sequence[float]],
    new: Mapping[Measure, Sequence[float]],
    threshold: Threshold,
    paired: Collection[Measure] = (),
    factor: Callable[[Measure], float] = lambda _measure: 1.0,
) -> list[Change]:
    """Return a Change for each measure in ``base`` or ``new``.

    ``paired`` lists the measures whose base and new values are paired by round, in the same order. ``factor``
    returns the multiplier for a measure's tolerance.
    """
    changes = [
        _change(
            measure, base.get(measure, ()), new.get(measure, ()), threshold, factor(measure), paired=measure in paired
        )
        for measure in sorted({**base, **new}, key=lambda measure: measure.row)
        if measure != SEND_LAG
    ]
    verdicts = {change.measure.id: change.verdict for change in changes}
    return [
        dataclasses.replace(change, verdict=UNKNOWN)
        if change.verdict in (SLOWER, FASTER) and verdicts.get(change.measure.part_of, change.verdict) != change.verdict
        else change
        for change in changes
    ]


def is_speed(measure: Measure) -> bool:
    """Return whether a measure is a time or a rate, which can be called slower or faster."""
    return measure.unit in ("ms", "s", "1/s", "1/min")


def is_write(measure: Measure) -> bool:
    """Return whether a measure is the median of calls that wait for commits, which varies much more than a read's."""
    return measure.id.removesuffix("-p50") in _WRITES


def is_ratio_comparable(measure: Measure, *sides: Sequence[float]) -> bool:
    """Return whether the values can be compared as ratios: the measure is unsigned, and all values are positive."""
    return not measure.signed and all(value > 0 for side in sides for value in side)


def _alpha(measure: Measure) -> float:
    return TAIL_ALPHA if measure.tail else ALPHA


def _change(
    measure: Measure, base: Sequence[float], new: Sequence[float], threshold: Threshold, factor: float, *, paired: bool
) -> Change:
    """Return the change of a measure. A tolerance of its own can accept a loss, but hides no gain."""
    usual = _judge(measure, base, new, factor * threshold.usual(measure), paired=paired)
    if measure.id not in threshold.named or usual.verdict == FASTER:
        return usual
    change = _judge(measure, base, new, threshold.of(measure, factor), paired=paired)
    was_loss = usual.verdict == SLOWER or usual.masked_loss
    return dataclasses.replace(change, accepted=was_loss and change.loss <= change.tolerance)


def _judge(measure: Measure, base: Sequence[float], new: Sequence[float], tolerance: float, *, paired: bool) -> Change:
    """Return the tested change of a measure.

    A very bad run widens the interval. If a milder one would prove a loss, the change is undecided and ``masked_loss``
    is set.
    """
    change = _test_change(measure, base, new, tolerance, paired=paired)
    if change.verdict != SLOWER and change.loss > tolerance:
        milder = (_test_change(measure, base, values, tolerance, paired=paired) for values in _capped(change))
        if any(variant.verdict == SLOWER for variant in milder):
            return dataclasses.replace(change, verdict=UNKNOWN, masked_loss=True)
    return change


def _capped(change: Change) -> Iterator[list[float]]:
    """Yield the new values with their losses capped, which gives the least variance for any mean.

    The caps are each run's own loss, and the lowest that leaves the mean beyond the tolerance. Capping discards
    real noise too, so nothing is yielded unless every run is worse, or enough of them for a sign test. Without that,
    1 % more comparisons of identical programs would fail.
    """
    sign = -1 if change.measure.higher_is_better else 1
    base, new = ([value if change.scale else math.log(value) for value in side] for side in (change.base, change.new))
    origins = base if change.paired else [statistics.fmean(base)] * len(new)
    losses = [sign * (value - origin) for origin, value in zip(origins, new, strict=True)]
    better_runs = sum(loss <= 0 for loss in losses)
    chance = 2 * sum(math.comb(len(new), count) for count in range(better_runs + 1)) / 2 ** len(new)
    if better_runs and chance > _alpha(change.measure):
        return
    tolerance, ordered = change.tolerance / 100, sorted(losses)
    min_total = 1.001 * len(new) * (tolerance * change.scale if change.scale else sign * math.log1p(sign * tolerance))
    lowest_cap = max((min_total - sum(ordered[:uncapped])) / (len(new) - uncapped) for uncapped in range(len(new)))
    for cap in (lowest_cap, *ordered[:-1]):
        values = (origin + sign * min(loss, cap) for origin, loss in zip(origins, losses, strict=True))
        yield [value if change.scale else math.exp(value) for value in values]


def _test_change(
    measure: Measure, base: Sequence[float], new: Sequence[float], tolerance: float, *, paired: bool
) -> Change:
    """Apply the rule: a measure changed if its interval excludes zero and its estimate exceeds its tolerance."""
    if min(len(base), len(new)) < MIN_RUNS:
        return Change(measure, base, new, UNKNOWN, tolerance)
    scale = None
    if not is_ratio_comparable(measure, base, new):
        scale = max(abs(statistics.fmean(base)), measure.limit * measure.signed) or abs(statistics.fmean(new)) or 1.0
    before, after = ([value / scale if scale else math.log(value) for value in side] for side in (base, new))
    if paired:
        shift = mean([now - old for old, now in zip(before, after, strict=True)], math.sqrt(2) * MIN_SPREAD)
    else:
        shift = welch(before, after, MIN_SPREAD)
    alpha = _alpha(measure)
    low, high = shift.interval(alpha)
    estimate, lower, upper = (100 * value if scale else to_percent(value) for value in (shift.estimate, low, high))
    change = Change(measure, base, new, UNKNOWN, tolerance, estimate, lower, upper, scale=scale, paired=paired)
    if (low > 0 or high < 0) and abs(change.loss) > tolerance:
        return dataclasses.replace(change, verdict=SLOWER if change.loss > 0 else FASTER)
    if change.worst_loss <= 2 * tolerance:
        return dataclasses.replace(change, verdict=NO_CHANGE)
    more_runs = _extra_runs_needed(shift, min(len(base), len(new)), tolerance, alpha, paired=paired)
    return dataclasses.replace(change, more_runs=more_runs)


def _extra_runs_needed(shift: Shift, current_runs: int, tolerance: float, alpha: float, *, paired: bool) -> int | None:
    """Estimate how many more runs per side are needed for a verdict, assuming that the measured change is real.

    The estimate includes a safety margin. Return None if the total would exceed MAX_SUGGESTED_RUNS.
    """
    effect_size = abs(shift.estimate)
    margin = 0.8 * max(effect_size, math.log1p(tolerance / 50) - effect_size)
    variance = shift.error**2 * current_runs
    z_score = statistics.NormalDist().inv_cdf(1 - alpha / 2)
    for runs in range(max(current_runs + 1, math.ceil(variance * (z_score / margin) ** 2)), MAX_SUGGESTED_RUNS + 1):
        if student_critical_value(alpha, (runs - 1) * (1 if paired else 2)) * math.sqrt(variance / runs) <= margin:
            return runs - current_runs
    return None


def to_percent(log_ratio: float) -> float:
    """Convert a log ratio to a change in percent.

    The input is capped to prevent overflow, because a confidence interval from only two runs can be extremely wide.
    """
    return 100 * math.expm1(min(log_ratio, 100))
