# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test how each measurement changed between two sets of runs. PRIVATE to the collection.

Each run is one observation; for side-by-side runs, each round is. The tests use logarithms, so a change is a ratio.
Values that can be zero or negative are compared by their difference instead. See docs/compare.md for the method.
"""

from __future__ import annotations

import dataclasses
import math
import statistics
import typing as t

from ansible_collections.warren.load.plugins.module_utils.stats.shifts import Shift, mean, student_critical_value, welch

from .measures import SEND_LAG

if t.TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence

    from ansible_collections.warren.load.plugins.plugin_utils.results.measures import Measure

SLOWER, FASTER, NO_CHANGE, UNKNOWN = "slower", "faster", "no change", "not enough runs"
FALSE_ALARM_RATE = 0.04  # false alarm rate across all measurements combined
PRIMARY_SHARE = 0.75  # the fraction of FALSE_ALARM_RATE that is allotted to the primary measures
MIN_SPREAD = 0.002  # lower bound on the standard deviation between runs, as rounded values can be identical
MIN_RUNS = 2  # minimum runs per side
MAX_SUGGESTED_RUNS = 200  # the maximum number of runs per side that a report recommends


@dataclasses.dataclass(frozen=True)
class Change:
    """The change of one measure.

    ``low`` and ``high`` are the confidence interval of ``percent``, corrected for the number of measures compared.
    """

    measure: Measure
    base: Sequence[float]
    new: Sequence[float]
    verdict: str
    percent: float | None = None
    low: float | None = None
    high: float | None = None
    more_runs: int | None = None  # extra runs needed per side; None if unknown or too many to recommend
    scale: float | None = None  # the value that counts as 100 %; None if the change is a ratio
    paired: bool = False  # whether ``base`` and ``new`` are paired by round

    @property
    def difference(self) -> float | None:
        """The absolute change in the measure's unit, or None if the measure is compared by ratio."""
        return None if self.scale is None else (self.percent or 0.0) * self.scale / 100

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
    def bound(self) -> float:
        """The largest change in either direction within the confidence interval, in percent."""
        return math.inf if self.low is None or self.high is None else max(-self.low, self.high)


def compute_changes(
    base: Mapping[Measure, Sequence[float]],
    new: Mapping[Measure, Sequence[float]],
    threshold: float,
    paired: Collection[Measure] = (),
) -> list[Change]:
    """Return a Change for each measure in ``base`` or ``new``. ``threshold`` is in percent.

    ``paired`` lists the measures whose base and new values are paired by round, in the same order.
    """
    measures = [one for one in {**base, **new} if one != SEND_LAG]
    testable = [one for one in measures if min(len(base.get(one, ())), len(new.get(one, ()))) >= MIN_RUNS]
    alphas = _alphas(testable)
    return [
        _test_change(one, base[one], new[one], alphas[one], threshold, paired=one in paired)
        if one in alphas
        else Change(one, base.get(one, ()), new.get(one, ()), UNKNOWN)
        for one in measures
    ]


def _alphas(measures: Collection[Measure]) -> dict[Measure, float]:
    """Return each measure's significance level: a Bonferroni correction that favors the primary measures."""
    primary = sum(one.primary for one in measures)
    others = len(measures) - primary
    share = PRIMARY_SHARE if primary and others else float(bool(primary))
    return {one: FALSE_ALARM_RATE * (share / primary if one.primary else (1 - share) / others) for one in measures}


def is_ratio_comparable(measure: Measure, *sides: Sequence[float]) -> bool:
    """Return whether the values can be compared as ratios: the measure is unsigned, and all values are positive."""
    return not measure.signed and all(value > 0 for side in sides for value in side)


def _test_change(
    measure: Measure, base: Sequence[float], new: Sequence[float], alpha: float, threshold: float, *, paired: bool
) -> Change:
    scale = None
    if not is_ratio_comparable(measure, base, new):
        before, after = (abs(statistics.fmean(side)) for side in (base, new))
        scale = max(before, measure.limit * measure.signed) or after or 1.0
    if paired:
        shift = mean(paired_differences(base, new, scale), math.sqrt(2) * MIN_SPREAD)
    else:
        shift = welch(to_test_scale(base, scale), to_test_scale(new, scale), MIN_SPREAD)
    low, high = shift.interval(alpha)
    estimate, least, most = (100 * one if scale else to_percent(one) for one in (shift.estimate, low, high))
    change = Change(measure, base, new, UNKNOWN, estimate, least, most, scale=scale, paired=paired)
    if low > 0 or high < 0:
        return dataclasses.replace(change, verdict=SLOWER if change.loss > 0 else FASTER)
    if change.bound <= 2 * threshold:
        return dataclasses.replace(change, verdict=NO_CHANGE)
    more_runs = _extra_runs_needed(shift, min(len(base), len(new)), alpha, threshold, paired=paired)
    return dataclasses.replace(change, more_runs=more_runs)


def to_test_scale(values: Sequence[float], scale: float | None) -> list[float]:
    """Transform values for the significance test: divide them by ``scale`` if it is set, or else take logarithms."""
    return [value / scale if scale else math.log(value) for value in values]


def paired_differences(base: Sequence[float], new: Sequence[float], scale: float | None) -> list[float]:
    """Return new minus base for each round, after transforming the values with to_test_scale()."""
    return [after - before for before, after in zip(to_test_scale(base, scale), to_test_scale(new, scale), strict=True)]


def _extra_runs_needed(shift: Shift, current_runs: int, alpha: float, threshold: float, *, paired: bool) -> int | None:
    """Estimate how many more runs per side are needed for a verdict, assuming that the measured change is real.

    The estimate includes a safety margin. Return None if the total would exceed MAX_SUGGESTED_RUNS.
    """
    size = abs(shift.estimate)
    wanted = 0.8 * max(size, math.log1p(threshold / 50) - size)
    variance = shift.error**2 * current_runs
    normal = statistics.NormalDist().inv_cdf(1 - alpha / 2)
    for runs in range(max(current_runs + 1, math.ceil(variance * (normal / wanted) ** 2)), MAX_SUGGESTED_RUNS + 1):
        if student_critical_value(alpha, (runs - 1) * (1 if paired else 2)) * math.sqrt(variance / runs) <= wanted:
            return runs - current_runs
    return None


def to_percent(log_ratio: float) -> float:
    """Convert a log ratio to a change in percent.

    The input is capped to prevent overflow, because a confidence interval from only two runs can be extremely wide.
    """
    return 100 * math.expm1(min(log_ratio, 100))
