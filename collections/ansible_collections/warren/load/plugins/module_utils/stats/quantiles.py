# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Nearest-rank quantiles, with confidence intervals from order statistics.

Nearest rank (the inverse distribution function) always returns a measured value and never interpolates. The interval
assumes neither a distribution nor independence. Slow calls come in bursts, because they share the server's ticks and
stalls, so the interval's width is based on the effective sample size. If that size is too small for a 95 % upper bound,
the largest sample is used as long as it gives 90 % confidence. Otherwise there is no upper bound.
"""

from __future__ import annotations

import functools
import math
import typing as t

from .correlation import MIN_RELIABLE_SIZE, effective_size_beyond

if t.TYPE_CHECKING:
    from collections.abc import Collection, Sequence

CONFIDENCE = 0.95
# The autocorrelation of a distribution's tail is easily underestimated, so the median serves as a reference.
# A tail quantile's effective sample size is capped at this multiple of the median's effective sample size.
TAIL = 2.0
# The minimum confidence at which the largest sample may stand in for a missing 95 % upper bound.
MIN_CONFIDENCE = 0.90


class Ranks(t.NamedTuple):
    """The 1-based ranks of the samples that bound a quantile. A rank is None if there are too few samples."""

    low: int | None
    high: int | None


def nearest_rank(n: int, q: float) -> int:
    """Return the 1-based rank of quantile ``q`` (0 to 1) among ``n`` samples. Raises ValueError if out of range."""
    if n < 1 or not 0.0 <= q <= 1.0:
        raise ValueError(f"no quantile {q} of {n} samples")
    # Round first: 0.07 * 100 is 7.000000000000001 in floating point, but must give rank 7.
    return max(1, math.ceil(round(q * n, 9)))


def quantile(ordered: Sequence[float], q: float) -> float:
    """Return quantile ``q`` (0 to 1) of sorted samples. Raises ValueError if there are no samples."""
    return ordered[nearest_rank(len(ordered), q) - 1]


def _log_pmf(n: int, k: int, q: float) -> float:
    log_ways = math.lgamma(n + 1) - math.lgamma(k + 1) - math.lgamma(n - k + 1)
    return log_ways + k * math.log(q) + (n - k) * math.log1p(-q)


def _binomial_cutoff(n: int, q: float, tail: float) -> int:
    """Return the largest k with P(B <= k) <= ``tail``, where B is binomial(n, q), or -1 if there is no such k."""
    # Start 12 standard deviations below the mean, plus a margin for skew. Earlier terms are too small to matter.
    k = max(0, math.floor(n * q - 12 * math.sqrt(n * q * (1 - q)) - 50))
    term = math.exp(_log_pmf(n, k, q))
    total = term
    while total <= tail and k < n:
        term *= (n - k) / (k + 1) * q / (1 - q)
        k += 1
        total += term
    return k - 1 if total > tail else n


@functools.lru_cache(maxsize=256)
def interval_ranks(n: int, q: float) -> Ranks:
    """Return the ranks of the samples that enclose the true quantile ``q`` (0 < q < 1) with at least CONFIDENCE.

    The interval is exact and equal-tailed: the number of samples below the quantile is binomial(n, q).
    """
    if n < 1:
        return Ranks(None, None)
    tail = (1 - CONFIDENCE) / 2
    below = _binomial_cutoff(n, q, tail)
    above = _binomial_cutoff(n, 1 - q, tail)
    return Ranks(below + 1 if below >= 0 else None, n - above if above >= 0 else None)


class QuantileInterval(t.NamedTuple):
    """A quantile's confidence interval (a missing bound is None), and the effective sample size behind it."""

    low: float | None
    high: float | None
    effective: int


def quantile_interval(
    values: Sequence[float], ordered: Sequence[float], q: float, regular: Collection[int] = ()
) -> QuantileInterval:
    """Return the 95 % confidence interval of quantile ``q`` (0 < q < 1).

    ``values`` are the samples in measurement order, and ``ordered`` the same samples sorted. Ranks are computed for the
    effective sample size and then scaled to the actual size. ``regular`` holds the indexes of samples that were delayed
    by a periodic stall (see stalls.py).
    """
    n = len(values)
    if not n:
        return QuantileInterval(None, None, 0)
    median_effective = effective_size_beyond(values, quantile(ordered, 0.5), regular)
    effective = int(effective_size_beyond(values, quantile(ordered, q), regular, TAIL * median_effective))
    if median_effective < min(MIN_RELIABLE_SIZE, n / 2):
        return QuantileInterval(None, None, effective)
    low, high = interval_ranks(effective, q)
    stretch = (n + 1) / (effective + 1)
    if low is not None:
        low = max(1, math.floor(low * stretch))
    if high is not None:
        high = min(n, math.ceil(high * stretch))
    elif n >= samples_to_bound(q) and q**effective <= 1 - MIN_CONFIDENCE:
        high = n
    return QuantileInterval(
        None if low is None else ordered[low - 1], None if high is None else ordered[high - 1], effective
    )


def samples_to_bound(q: float) -> int:
    """Return how many samples are needed for an upper confidence bound on quantile ``q``, such as 368 for p99."""
    return math.ceil(math.log((1 - CONFIDENCE) / 2) / math.log(q))
