# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Trend detection in a time series: the Theil-Sen slope with Sen's interval, and the Mann-Kendall test.

Both are rank-based, so a single outlier or a garbage collector's sawtooth barely affects them. Both assume independent
samples, but consecutive samples of a process's memory are nearly equal. So the variance of Mann-Kendall's S, which also
gives Sen's interval, is multiplied by n over the effective sample size of the detrended series (Yue and Wang 2004). A
series with a bend or a step has a small effective size, and so gets a wide interval instead of a false alarm.

Pure functions. Runs on cluster nodes too: standard library only, Python 3.9 and newer.
"""

from __future__ import annotations

import math
import statistics
import typing as t
from collections import Counter

from .correlation import effective_size

if t.TYPE_CHECKING:
    from collections.abc import Sequence

MAX_POINTS = 200  # maximum points used for a trend, because a slope is computed for every pair
BLOCKS = 8
MIN_EFFECTIVE_SIZE = 20  # minimum effective sample size for a confidence interval


class Trend(t.NamedTuple):
    """A fitted trend. ``slope`` is in value units per time unit; ``low`` and ``high`` are None with too little data.

    ``tau`` is Kendall's tau (-1 to 1), ``p`` is the two-sided p-value of the trend test, and ``effective`` is the
    effective sample size.
    """

    slope: float
    low: float | None
    high: float | None
    tau: float
    p: float | None
    n: int
    effective: float


def trend(times: Sequence[float], values: Sequence[float], confidence: float = 0.95) -> Trend:
    """Return the trend of ``values`` measured at ascending ``times``.

    Long series are downsampled to block medians. Raises ValueError for fewer than two points.
    """
    points = downsample(times, values)
    n = len(points)
    if n < 2:
        raise ValueError("a trend needs at least two points")
    slopes = sorted(
        (later[1] - point[1]) / (later[0] - point[0])
        for index, point in enumerate(points)
        for later in points[index + 1 :]
        if later[0] > point[0]
    )
    slope = statistics.median(slopes)
    score = sum((value > 0) - (value < 0) for value in slopes)
    tau = score / (n * (n - 1) / 2)
    residuals = [value - slope * time for time, value in points]
    effective = effective_size(residuals) if max(residuals) - min(residuals) > 1e-9 else float(n)
    if effective < MIN_EFFECTIVE_SIZE:
        return Trend(slope, None, None, tau, None, n, effective)
    spread = math.sqrt(_variance([value for _time, value in points]) * n / effective)
    z = statistics.NormalDist().inv_cdf((1 + confidence) / 2)
    rank_margin = z * spread
    last_index = len(slopes) - 1
    low = slopes[max(0, math.floor((last_index - rank_margin) / 2))]
    high = slopes[min(last_index, math.ceil((last_index + rank_margin) / 2))]
    p = 1.0 if score == 0 or not spread else 2 * statistics.NormalDist().cdf(-(abs(score) - 1) / spread)
    return Trend(slope, low, high, tau, min(1.0, p), n, effective)


def sustained_trend(times: Sequence[float], values: Sequence[float], confidence: float = 0.95) -> Trend:
    """Return the trend of whichever half of the series rises more slowly, to detect only sustained growth.

    A leak shows in both halves, whereas a cache that fills up or a heap that grows to its GC target shows in only one.
    If a half has too few effective samples for a confidence interval, steps() supplies the bounds. The bounds are None
    if that also fails, because the series is too short or has a gap. Raises ValueError for fewer than two points.
    """
    middle = (times[0] + times[-1]) / 2 if len(times) else 0.0
    split = sum(time < middle for time in times)
    if min(split, len(times) - split) < 2:
        return trend(times, values, confidence)._replace(low=None, high=None)
    halves = [trend(times[:split], values[:split], confidence), trend(times[split:], values[split:], confidence)]
    lows = [half.low for half in halves if half.low is not None]
    highs = [half.high for half in halves if half.high is not None]
    bounded_halves = [half for half in halves if half.high is not None]
    slower = min(bounded_halves or halves, key=lambda half: half.slope)
    if len(bounded_halves) < 2:
        rises = steps(times, values)
        if rises:
            lows.append(min(rises))
            highs = highs or [max(rises)]
        else:
            lows, highs = [], []
    return slower._replace(low=min(lows, default=None), high=min(highs, default=None))


def steps(times: Sequence[float], values: Sequence[float], blocks: int = BLOCKS) -> list[float]:
    """Split the time range into ``blocks`` equal parts, and return the slopes between consecutive parts' medians.

    The list is empty if a part has no values. Slopes that are all positive are strong evidence of a trend. With 8
    parts, that happens by chance to 1 in 128 random walks, and to 1 in 40 320 series of independent values.
    """
    length = (times[-1] - times[0]) / blocks
    parts: list[list[float]] = [[] for _block in range(blocks)]
    for time, value in zip(times, values):
        parts[min(blocks - 1, int((time - times[0]) / length)) if length else 0].append(value)
    if not all(parts):
        return []
    medians = [statistics.median(part) for part in parts]
    return [(after - before) / length for before, after in zip(medians, medians[1:])]


def downsample(times: Sequence[float], values: Sequence[float]) -> list[tuple[float, float]]:
    """Downsample to at most MAX_POINTS points, by taking the medians of equal-sized blocks of consecutive points."""
    n = len(values)
    if n <= MAX_POINTS:
        return list(zip(times, values))
    size = -(-n // MAX_POINTS)
    return [
        (statistics.median(times[begin : begin + size]), statistics.median(values[begin : begin + size]))
        for begin in range(0, n - size + 1, size)
    ]


def _variance(values: Sequence[float]) -> float:
    """Return the variance of Mann-Kendall's S in the absence of a trend, corrected for ties."""
    n = len(values)
    ties = sum(count * (count - 1) * (2 * count + 5) for count in Counter(values).values())
    return (n * (n - 1) * (2 * n + 5) - ties) / 18
