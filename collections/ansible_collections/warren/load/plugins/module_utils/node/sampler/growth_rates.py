# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimates how fast a process's memory, open files and goroutines grow under steady load."""

from __future__ import annotations

from collections.abc import Sequence

from ...records.figures import Figure
from ...records.measurements.processes import MemoryGrowth
from ...records.record import NULL
from ...stats import trends
from .row_figures import MEGABYTE, measurement
from .series_files import ProcessSeries

MIN_MEMORY_WINDOW = 300.0  # seconds of data needed for a memory trend (2.5 times Go's maximum GC interval)
MIN_COUNT_WINDOW = 90.0  # seconds of data needed for an open-file or goroutine trend (these have no GC noise)
# The confidence level for trends. It is high to avoid false alarms, because a run is judged by its worst process.
CONFIDENCE = 0.99
# Memory growth limits in MB/min for short and for sustained loads (roles/load/files/objectives.yml).
LIMITS = (4.0, 1.0)
# A growth rate is too uncertain to report if its confidence interval includes both 0 and this value (MB/min).
RESOLUTION = LIMITS[0]


def memory_growth(
    series: ProcessSeries, window: tuple[float | None, float | None], min_seconds: float = MIN_MEMORY_WINDOW
) -> MemoryGrowth:
    """Estimate how fast a process's anonymous memory grows under steady load.

    The result's ``rate`` is in MB/min. It is computed for each half of the time window, and the lower rate is used
    (see stats/trends.py). If the rate is unknown, the ``why`` field gives the reason. If the window was too short,
    the ``needs`` field gives the required duration of steady load in seconds.
    """
    result = MemoryGrowth(rate=NULL, window=NULL, needs=None, why="")
    begin, end = window
    if begin is None:
        return result | MemoryGrowth(why="the load was never steady, because not all containers ran")
    points = [
        (now, size / MEGABYTE)
        for now, size, process in zip(series.times, series.private, series.identities)
        if now >= begin and (end is None or now <= end) and process == series.identities[-1]
    ]
    span = points[-1][0] - points[0][0] if points else 0.0
    result.window = measurement(span, "s", len(points), 1)
    too_short = f"the load was steady for only {span:.0f} s"
    if span < min_seconds or len(points) < 4:
        return result | MemoryGrowth(needs=min_seconds, why=f"{too_short}, and a trend needs {min_seconds:.0f} s")
    trend = trends.sustained_trend([now / 60 for now, _size in points], [size for _now, size in points], CONFIDENCE)
    rate = (trend.slope, trend.low, trend.high)
    gap = max(current[0] - previous[0] for previous, current in zip(points, points[1:]))
    if trend.high is None and gap > span / trends.BLOCKS:
        return result | MemoryGrowth(why=f"nothing was sampled for {gap:.0f} of the {span:.0f} s of steady load")
    if trend.high is None or (trend.high >= RESOLUTION and (trend.low is None or trend.low <= 0)):
        # Estimate the observation time needed. The width of a slope's confidence interval is proportional to t ** -1.5.
        margin = trend.high - trend.slope if trend.high is not None else 0.0
        shortest, longest = (-(-span * max(1.5, (margin / limit) ** (2 / 3)) // 30) * 30 for limit in LIMITS)
        needs = f"about {shortest:.0f} s to detect"
        result.needs = longest
        if longest > shortest:
            needs += f" growth of {LIMITS[0]:g} MB a minute, and {longest:.0f} s to detect {LIMITS[1]:g}"
        return result | MemoryGrowth(why=f"{too_short}, and its memory changes so unevenly that a trend needs {needs}")
    value, low, high = (None if part is None else round(part, 3) for part in rate)
    result.rate = Figure(value=value, unit="MB/min", low=low, high=high, n=int(trend.effective))
    return result


def count_growth(
    series: ProcessSeries,
    values: Sequence[float | None],
    window: tuple[float | None, float | None],
    min_seconds: float = MIN_COUNT_WINDOW,
) -> Figure | None:
    """Return the growth per minute of a count, such as open files, under steady load; None if data is insufficient."""
    begin, end = window
    steady = [
        (now / 60, value)
        for now, value, process in zip(series.times, values, series.identities)
        if begin is not None and now >= begin and (end is None or now <= end) and process == series.identities[-1]
    ]
    points = [(now, float(value)) for now, value in steady if value is not None]
    if len(points) < 4 or 60 * (points[-1][0] - points[0][0]) < min_seconds:
        return None
    trend = trends.sustained_trend([now for now, _value in points], [value for _now, value in points], CONFIDENCE)
    if trend.low is None or trend.high is None:
        return None
    if 2 * len(points) < len(steady) and trend.low <= 0:
        return None  # most samples are missing, so there is too little evidence to rule out growth
    value, low, high = (round(part, 3) for part in (trend.slope, trend.low, trend.high))
    return Figure(value=value, unit="1/min", low=low, high=high, n=int(trend.effective))


def values_at(times: list[float], changes: dict[float, float | None]) -> list[float | None]:
    """Return the value in effect at each of ``times``, given ``{time of change: new value}``; None where unknown."""
    values: list[float | None] = []
    ordered = sorted(changes.items(), key=lambda change: change[0])
    index = 0
    current_value: float | None = None
    for now in times:
        while index < len(ordered) and ordered[index][0] <= now:
            current_value = ordered[index][1]
            index += 1
        values.append(current_value)
    return values
