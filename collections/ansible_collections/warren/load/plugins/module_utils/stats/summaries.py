# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The format of numbers in the results: a value with its unit, 95 % confidence interval and sample count."""

from __future__ import annotations

import math
import statistics
import typing as t
from itertools import pairwise

from ..records.figures import Figure, Spread
from ..records.record import ABSENT
from .correlation import MIN_RELIABLE_SIZE, effective_size, effective_size_beyond
from .quantiles import nearest_rank, quantile, quantile_interval, samples_to_bound
from .shifts import student_critical_value

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Sequence

PERCENTILES = {"p50": 0.50, "p90": 0.90, "p95": 0.95, "p99": 0.99, "p999": 0.999}
MIN_EFFECTIVE_SIZE = 6  # minimum effective sample size for a confidence interval


def _rounded(value: float | None) -> float | None:
    """Round to six significant digits, which is more precise than any of our clocks."""
    return None if value is None else float(f"{value:.6g}")


def number(value: float | None, unit: str, n: int = 1, low: float | None = None, high: float | None = None) -> Figure:
    """Build a Figure. A ``value`` of None means that nothing was measured."""
    return Figure(value=_rounded(value), unit=unit, low=_rounded(low), high=_rounded(high), n=n)


def quantile_number(
    values: Sequence[float], ordered: Sequence[float], q: float, unit: str, regular: Collection[int] = ()
) -> Figure:
    """Return quantile ``q`` with its confidence interval, as a Figure.

    ``values`` are the samples in measurement order, and ``ordered`` the same samples sorted. ``regular`` holds the
    indexes of samples that were delayed by a periodic stall.
    """
    if not ordered:
        return number(None, unit, 0)
    low, high, effective = quantile_interval(values, ordered, q, regular)
    result = number(quantile(ordered, q), unit, len(ordered), low, high)
    if effective < len(ordered):
        result.effective = effective
        if high is None and len(ordered) >= samples_to_bound(q):
            result.largest = _rounded(ordered[-1])
    if not has_enough_samples(len(ordered), q):
        result.max = _rounded(ordered[-1])
    return result


def has_enough_samples(samples: int, q: float) -> bool:
    """Return whether there are enough samples to report quantile ``q``. For example, p95 needs 72 and p99 needs 368."""
    return q <= PERCENTILES["p50"] or samples >= samples_to_bound(q)


def mean_number(values: Sequence[float], unit: str) -> Figure:
    """Return the mean of samples in measurement order, with its confidence interval, as a Figure."""
    if not values:
        return number(None, unit, 0)
    mean, low, high = mean_interval(values)
    return number(mean, unit, len(values), low, high)


def rate_number(moments: Sequence[float], since: float, unit: str) -> Figure:
    """Return the rate of events per second, given the event times ``moments`` and the start time ``since``.

    The confidence interval comes from the mean gap between events. The result is rounded to match the interval's width.
    """
    ordered = sorted(moments)
    if not ordered or ordered[-1] <= since:
        return number(None, unit, len(ordered))
    rate = len(ordered) / (ordered[-1] - since)
    # Clamp the gaps at 0, because rounded times can make one negative.
    gaps = [max(current - previous, 0.0) for previous, current in pairwise([since, *ordered])]
    _gap, shortest, longest = mean_interval(gaps)
    if not shortest or not longest:
        return number(rate, unit, len(ordered))
    low, high = 1 / longest, 1 / shortest
    digits = 1 - math.floor(math.log10(high - low)) if high > low else 6
    # Keep at least two significant digits in the rate and its bounds, however wide the interval is.
    rate, low, high = (round(figure, max(digits, 1 - math.floor(math.log10(figure)))) for figure in (rate, low, high))
    return number(rate, unit, len(ordered), low, high)


def summary(values: Iterable[float], unit: str, *, mean: bool = True, regular: Collection[int] = ()) -> Spread:
    """Return the percentiles, ``min``, ``max`` and (unless ``mean`` is false) ``mean`` of samples in measurement order.

    ``regular`` holds the indexes of samples that were delayed by a periodic stall (see stalls.py). The minimum and
    maximum have no confidence interval, because no sample size can bound them.
    """
    measured = list(values)
    ordered = sorted(measured)
    percentiles = {name: quantile_number(measured, ordered, q, unit, regular) for name, q in PERCENTILES.items()}
    return Spread(
        **percentiles,
        min=number(ordered[0] if ordered else None, unit, len(ordered)),
        max=number(ordered[-1] if ordered else None, unit, len(ordered)),
        mean=mean_number(measured, unit) if mean else ABSENT,
    )


def latency_summary(times: Sequence[float], missing: int, periodic_indexes: Collection[int] = ()) -> Spread:
    """Return the summary() of the latencies, in ms, of the calls that were answered.

    ``missing`` is the number of calls that got no reply. If there are any, each statistic also gets a worst-case value,
    which treats those calls as the slowest.
    """
    distribution = summary(times, "ms", regular=periodic_indexes)
    return _with_worst_cases(distribution, sorted(times), missing) if missing else distribution


def ranked_latency_summary(ordered: Sequence[float], missing: int) -> Spread:
    """Like latency_summary(), for sorted latencies. The intervals need the order of measurement, so there are none."""
    ranks = PERCENTILES | {"min": 0.0, "max": 1.0}
    figures = {name: number(quantile(ordered, q), "ms", len(ordered)) for name, q in ranks.items()}
    distribution = Spread(**figures)
    return _with_worst_cases(distribution, ordered, missing) if missing else distribution


def _with_worst_cases(distribution: Spread, ordered: Sequence[float], missing: int) -> Spread:
    for name, statistic in distribution.statistics.items():
        rank = 1 if name == "min" else nearest_rank(len(ordered) + missing, PERCENTILES.get(name, 1.0))
        statistic.missing = missing
        statistic.worst = _rounded(ordered[rank - 1]) if rank <= len(ordered) else None
    return distribution


def censored(spread: Spread, least: float | None) -> Spread:
    """Mark the statistics in a summary() that are only lower bounds, because timings were cut short. Return it.

    ``least`` is the censoring threshold: a timing at or above it may have been cut short. Pass None if none were.
    """
    least = _rounded(least)  # the summary's values are rounded, so round the threshold in the same way
    if least is None:
        return spread
    for name, statistic in spread.statistics.items():
        ends = (statistic.value, statistic.high, statistic.largest)
        if name == "mean" or any(end is not None and end >= least for end in ends):
            statistic.high = None
            statistic.largest = ABSENT
        if (statistic.max or 0.0) >= least and (statistic.value or 0.0) < least:
            statistic.max = ABSENT  # the maximum is only a lower bound here, so it cannot replace the percentile
        if statistic.value is not None and (name == "mean" or statistic.value >= least):
            statistic.at_least = True
    return spread


def mean_interval(values: Sequence[float]) -> tuple[float, float | None, float | None]:
    """Return ``(mean, low, high)`` for samples in measurement order. The bounds are None if there are too few samples.

    If no sample is negative, as with times, the interval is computed on a log scale and so stays positive. Raises
    ValueError if there are no samples.
    """
    n = len(values)
    if n == 0:
        raise ValueError("a mean needs at least one sample")
    mean = math.fsum(values) / n
    # Outliers can hide autocorrelation, so compute a second effective sample size that outliers cannot affect.
    # This effective size depends only on whether each sample is above or below the median.
    median_effective = effective_size_beyond(values, statistics.median(values))
    effective = min(effective_size(values), median_effective)
    if effective < MIN_EFFECTIVE_SIZE or median_effective < min(MIN_RELIABLE_SIZE, n / 2):
        return mean, None, None
    stdev, critical_t = statistics.stdev(values, mean), student_critical_value(0.05, effective - 1)
    margin = critical_t * stdev / math.sqrt(effective)
    if min(values) < 0 or not stdev:
        return mean, mean - margin, mean + margin
    factor = math.exp(margin / mean)
    # Raise the upper bound for skew: the sample may have missed rare large values (Johnson 1978).
    skew = math.fsum((value - mean) ** 3 for value in values) / n / stdev**2
    return mean, mean / factor, mean * factor + max(0.0, skew) / (6 * effective) * (1 + 2 * critical_t**2)
