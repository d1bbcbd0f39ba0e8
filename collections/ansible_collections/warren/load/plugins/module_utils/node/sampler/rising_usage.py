# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect goroutines, open files and memory that keep rising, even in a run that is too short for a trend."""

from __future__ import annotations

from collections.abc import Sequence

from ...records.measurements.processes import Rise
from .row_figures import MEGABYTE
from .series_files import ProcessSeries

# The minimum rise in goroutines or open files to report. A healthy manager's counts vary by less than this.
MIN_COUNT_RISE = 20
MIN_MEMORY_RISE = 16.0  # minimum memory growth to report, in MB
# A rise is reported only if it persists for this many seconds at the end of the run, which rules out brief spikes.
SUSTAINED_SECONDS = 8.0
PARTS = 4
# A run ends while its containers stop. v1.6.0 begins each stop again at every poll, which takes several goroutines.
GOROUTINES_PER_CONTAINER = 12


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
