# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test how each measurement changed between two sets of runs. PRIVATE to the collection.

Each run is one observation. The tests use logarithms, so a change is a ratio. docs/compare.md has the method.
"""

from __future__ import annotations

import dataclasses
import math
import statistics
import typing as t

from ansible_collections.warren.load.plugins.module_utils.stats.shifts import Shift, adjusted, student_reach, welch

from .measures import GAUGE

if t.TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence

    from ansible_collections.warren.load.plugins.plugin_utils.results.measures import Measure

SLOWER, FASTER, NO_CHANGE, UNKNOWN = "slower", "faster", "no change", "not enough runs"
FALSE_ALARMS = 0.04  # false alarm rate for all measurements together
PRIMARY_SHARE = 0.75  # the fraction of FALSE_ALARMS that is allotted to the primary measures
LEAST_SPREAD = 0.002  # minimum spread between runs, because rounded values can be equal by chance
FEWEST = 2  # minimum runs per side
FEWEST_GAUGED = 5  # minimum runs per side to correct for the host's speed
MOST = 200  # the most runs per side that a report suggests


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
    more_runs: int | None = None  # extra runs needed per side; None if unknown or if the total exceeds MOST

    @property
    def loss(self) -> float:
        """The percentage by which the new value is worse. Negative if it is better."""
        return (self.percent or 0.0) * (-1 if self.measure.higher_is_better else 1)

    @property
    def bound(self) -> float:
        """The largest change, in percent, that the runs do not rule out."""
        return math.inf if self.low is None or self.high is None else max(-self.low, self.high)


def changes(
    base: Mapping[Measure, Sequence[float]], new: Mapping[Measure, Sequence[float]], threshold: float
) -> list[Change]:
    """Return a Change for each measure that either side has. ``threshold`` is in percent."""
    measures = [one for one in {**base, **new} if one != GAUGE]
    gauge = _gauge(base.get(GAUGE, ()), new.get(GAUGE, ()))
    testable = [one for one in measures if min(len(base.get(one, ())), len(new.get(one, ()))) >= FEWEST]
    alphas = _alphas(testable)
    return [
        _test_change(one, base[one], new[one], alphas[one], threshold, gauge)
        if one in alphas
        else Change(one, base.get(one, ()), new.get(one, ()), UNKNOWN)
        for one in measures
    ]


def _logs(*sides: Sequence[float]) -> list[list[float]]:
    return [[math.log(value) for value in side] for side in sides]


def _gauge(base: Sequence[float], new: Sequence[float]) -> list[list[float]]:
    """Return the logarithms of the generator's send lag in the base and new runs, to correct for the host's speed.

    Return [] if there are too few runs, or if the send lag differs significantly between the two sets. A difference
    means that the new program itself delays the generator, and a correction would hide that.
    """
    logs = _logs(base, new)
    return logs if min(len(base), len(new)) >= FEWEST_GAUGED and welch(logs[0], logs[1]).p > 0.01 else []


def _alphas(measures: Collection[Measure]) -> dict[Measure, float]:
    """Return each measure's significance level: a Bonferroni correction that favors the primary measures."""
    primary = sum(one.primary for one in measures)
    others = len(measures) - primary
    share = PRIMARY_SHARE if primary and others else float(bool(primary))
    return {one: FALSE_ALARMS * (share / primary if one.primary else (1 - share) / others) for one in measures}


def _test_change(
    measure: Measure,
    base: Sequence[float],
    new: Sequence[float],
    alpha: float,
    threshold: float,
    gauge: list[list[float]],
) -> Change:
    before, after = _logs(base, new)
    if measure.gauged and list(map(len, gauge)) == [len(base), len(new)]:
        shift = adjusted(before, after, gauge, LEAST_SPREAD)
    else:
        shift = welch(before, after, LEAST_SPREAD)
    low, high = shift.interval(alpha)
    change = Change(measure, base, new, UNKNOWN, percent(shift.estimate), percent(low), percent(high))
    if low > 0 or high < 0:
        return dataclasses.replace(change, verdict=SLOWER if change.loss > 0 else FASTER)
    if change.bound <= 2 * threshold:
        return dataclasses.replace(change, verdict=NO_CHANGE)
    return dataclasses.replace(change, more_runs=_more_runs(shift, min(len(base), len(new)), alpha, threshold))


def _more_runs(shift: Shift, have: int, alpha: float, threshold: float) -> int | None:
    """Estimate, with a margin, how many more runs per side would give a verdict if the measured change holds."""
    size = abs(shift.estimate)
    wanted = 0.8 * max(size, math.log1p(threshold / 50) - size)
    variance = shift.error**2 * have
    normal = statistics.NormalDist().inv_cdf(1 - alpha / 2)
    for runs in range(max(have + 1, math.ceil(variance * (normal / wanted) ** 2)), MOST + 1):
        if student_reach(alpha, 2 * runs - 2) * math.sqrt(variance / runs) <= wanted:
            return runs - have
    return None


def percent(log_ratio: float) -> float:
    """Convert a log ratio to a change in percent.

    The ratio is capped, because with only two runs an interval can be wide enough to overflow.
    """
    return 100 * math.expm1(min(log_ratio, 100))
