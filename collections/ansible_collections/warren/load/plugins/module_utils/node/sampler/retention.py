# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the goroutines and open files that a manager gained under load and kept, and decides whether they leak.

A count's floor at some moment is its lowest value from then on, apart from what open connections need. Calls in
progress do not raise the floor, a pool raises it once, and a leak raises it again and again.
"""

from __future__ import annotations

import itertools
import time
from collections.abc import Callable, Sequence
from typing import NamedTuple

from ...records.measurements.processes import Retained
from ...records.record import NULL
from ..processes import targets
from ..processes.targets import Target
from ..system import process_table
from . import metrics_page, open_files, resource_sampling
from .growth_rates import values_at
from .series_files import ProcessSeries, read_metric

GOROUTINES, OPEN_FILES = "goroutines", "open_files"
# What one connection needs, and at most how much more it may need in another build. gRPC runs three goroutines for it.
PER_CONNECTION = {GOROUTINES: 3, OPEN_FILES: 1}
SLACK_PER_CONNECTION = {GOROUTINES: 3, OPEN_FILES: 0}
MIN_READINGS = 8
ONE_OFF_RISES = 2  # this many of the largest rises are ignored, because a reading may split a single rise in two
MIN_REPEATED_RISE = 5  # the other rises of a leak add up to at least this
MIN_LATE_RISE = 3  # a leak adds at least this in the second half of the run, unlike a pool that has filled up
NOISE_QUANTILE = 0.75
SETTLE_PAUSE = 0.25  # seconds between the readings after the load
MIN_SETTLE_READINGS, MAX_SETTLE_READINGS = 2, 32


class Reading(NamedTuple):
    """A number of goroutines or open files, and the number of connections at the same moment."""

    used: int
    connections: int


def measure(target: Target, series: ProcessSeries, metrics_path: str) -> dict[str, Retained]:
    """Return what a running manager has kept, by resource. A resource with too few readings is left out."""
    connections = read_metric(metrics_path, open_files.CONNECTIONS).get(target.name, {})
    goroutines = read_metric(metrics_path, resource_sampling.GOROUTINES).get(target.name, {})
    times = sorted(connections)
    changes: dict[str, dict[float, float | None]] = {
        GOROUTINES: goroutines,
        OPEN_FILES: dict(zip(series.times, series.open_files)),
    }
    under_load = {
        resource: [
            Reading(int(used), int(connected))
            for used, connected in zip(values_at(times, counts), values_at(times, connections))
            if used is not None and connected is not None
        ]
        for resource, counts in changes.items()
    }
    pid = series.identities[-1][0]
    retained = settle(under_load, lambda: _read_now(target, pid))
    if OPEN_FILES in retained and retained[OPEN_FILES].leaks:
        retained[OPEN_FILES].most_common = open_files.most_common(pid) or NULL
    return retained


def settle(under_load: dict[str, list[Reading]], read_now: Callable[[], dict[str, Reading]]) -> dict[str, Retained]:
    """Add the lowest reading after the load, and summarise each resource. What seems to leak gets time to end."""
    resources = {resource for resource, readings in under_load.items() if len(readings) >= MIN_READINGS}
    if not resources:
        return {}
    lowest: dict[str, Reading] = {}
    retained: dict[str, Retained] = {}
    for number in range(1, MAX_SETTLE_READINGS + 1):
        for resource, reading in read_now().items():
            if resource in resources:
                lowest[resource] = min(reading, lowest.get(resource, reading))
                retained[resource] = summarise(resource, [*under_load[resource], lowest[resource]])
        suspected = any(summary.leaks for summary in retained.values())
        if number >= MIN_SETTLE_READINGS and not suspected:
            break
        time.sleep(SETTLE_PAUSE)
    return retained


def summarise(resource: str, readings: Sequence[Reading]) -> Retained:
    """Summarise evenly spaced readings. The first is from before the load, and the last from after it."""
    first, last = readings[0], readings[-1]
    new_connections = [max(0, reading.connections - first.connections) for reading in readings]
    gains = [
        max(0, reading.used - first.used - PER_CONNECTION[resource] * connections)
        for reading, connections in zip(readings, new_connections)
    ]
    floors = list(itertools.accumulate(reversed(gains), min))[::-1]
    rises = sorted(later - earlier for earlier, later in zip(floors, floors[1:]))
    above_floor = sorted(gain - floor for gain, floor in zip(gains, floors))
    noise = above_floor[int(NOISE_QUANTILE * len(above_floor))]
    slack = noise + SLACK_PER_CONNECTION[resource] * new_connections[-1]
    rose_repeatedly = sum(rises[:-ONE_OFF_RISES]) >= MIN_REPEATED_RISE + slack
    rose_late = floors[-1] - floors[len(floors) // 2] >= MIN_LATE_RISE
    return Retained(
        first=first.used,
        last=last.used,
        new_connections=new_connections[-1],
        kept=floors[-1],
        rises=sum(rise > 0 for rise in rises),
        largest_rise=rises[-1],
        intervals=len(rises),
        leaks=rose_repeatedly and rose_late,
    )


def _read_now(target: Target, pid: int) -> dict[str, Reading]:
    connections = open_files.count_connections(pid)
    if connections is None:
        return {}
    counts = {OPEN_FILES: process_table.count_open_files(pid), GOROUTINES: _count_goroutines(target, pid)}
    return {resource: Reading(int(used), connections) for resource, used in counts.items() if used is not None}


def _count_goroutines(target: Target, pid: int) -> float | None:
    if target.metrics_url is None or not targets.serves_metrics_page(target, pid):
        return None
    try:
        page = metrics_page.get(target.metrics_url, resource_sampling.SCRAPE_TIMEOUT)
        return metrics_page.parse_metrics(page).get(resource_sampling.GOROUTINES)
    except (OSError, ValueError):
        return None
