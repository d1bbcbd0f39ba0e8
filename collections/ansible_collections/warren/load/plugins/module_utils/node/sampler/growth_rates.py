# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimates how fast a process's memory, open files and goroutines grow, or in a short run whether they do."""

from __future__ import annotations

from collections.abc import Sequence

from ...records.figures import Figure
from ...records.measurements.processes import MemoryGrowth, Rise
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
# The minimum rise in goroutines or open files to report. A healthy manager's counts vary by less than this.
MIN_COUNT_RISE = 20
MIN_MEMORY_RISE = 16.0  # minimum memory growth to report, in MB
# A rise is reported only if it persists for this many seconds at the end of the run, which rules out brief spikes.
SUSTAINED_SECONDS = 8.0
PARTS = 4
# A run ends while its containers stop. v1.6.0 begins each stop again at every poll, which takes several goroutines.
GOROUTINES_PER_CONTAINER = 12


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


def find_rising(
    series: ProcessSeries,
    goroutines: Sequence[float | None],
    window: tuple[float | None, float | None],
    containers: int = 0,
) -> dict[str, Rise]:
    """Find which of a process's resources (goroutines, open files, memory) kept growing.

    Return the first and last value of each such resource. ``goroutines`` has a value for each sample of ``series``.
    Goroutines and open files are compared over the whole run. Memory grows with the load, so it is compared only in
    ``window``, the period of steady load. ``containers`` is the highest number that a hybrid manager ran.
    """
    since_restart = [index for index, process in enumerate(series.identities) if process == series.identities[-1]]
    rises = {}
    for name, values in (("goroutines", goroutines), ("open_files", series.open_files)):
        points = [(series.times[index], value) for index in since_restart if (value := values[index]) is not None]
        min_rise = MIN_COUNT_RISE + (containers * GOROUTINES_PER_CONTAINER if name == "goroutines" else 0)
        final_values = [value for now, value in points if now >= points[-1][0] - SUSTAINED_SECONDS]
        if points and min(final_values) >= points[0][1] + min_rise:
            rises[name] = Rise(first=float(points[0][1]), last=float(points[-1][1]))
    begin, end = window
    steady_memory = [
        series.private[index] / MEGABYTE
        for index in since_restart
        if begin is not None and begin <= series.times[index] <= (end or series.times[-1])
    ]
    if len(steady_memory) >= 2 * PARTS:
        # Use the minimum memory of each time slice, to filter out the sawtooth pattern of garbage collection.
        floors = [
            min(steady_memory[part * len(steady_memory) // PARTS : (part + 1) * len(steady_memory) // PARTS])
            for part in range(PARTS)
        ]
        steps = [current - previous for previous, current in zip(floors, floors[1:])]
        # Memory that was given back by the end of the run was garbage that awaited a rare collection.
        memory_stayed = series.private[since_restart[-1]] / MEGABYTE >= floors[0]
        if memory_stayed and min(steps) >= MIN_MEMORY_RISE / (2 * PARTS) and sum(steps) >= MIN_MEMORY_RISE:
            rises["memory"] = Rise(first=round(steady_memory[0], 1), last=round(steady_memory[-1], 1))
    return rises
