# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimates how long a manager waited for a CPU because of other programs or the hypervisor."""

from __future__ import annotations

import bisect
import math

from ...records.measurements.processes import ProcessRow
from . import resource_sampling
from .row_figures import measurement
from .series_files import ProcessSeries, read_metric

MAX_WAIT_POINTS = 7200  # a manager's cpu_wait series is downsampled to at most this many points
SATURATED = 0.8  # with this share of the CPUs in use between two samples, processes often have to wait for one


def add_contention(
    rows: list[ProcessRow], series: dict[str, ProcessSeries], path: str, window: tuple[float | None, float | None]
) -> None:
    """Add measurements of CPU contention to each manager's result row. Unknown values are null.

    The fields added are:
        disturbed: The time spent waiting for a CPU because of other programs on the host, in ms per second.
        stolen: The time spent waiting for a CPU because of the hypervisor, in ms per second.
        cpu_wait: A time series of the total wait, as one string, which Ansible handles much faster than a list. It
            has ``Unix time:cumulative ms`` pairs, followed by ``@Unix time`` for each sample at which the process was
            idle, all separated by spaces.

    A process that runs hollow (simulated) workers gets only ``cpu_wait``.
    """
    stolen = read_metric(path, resource_sampling.HOST_CPU_STOLEN).get(resource_sampling.OWN, {})
    waited, busy = (
        read_metric(path, resource_sampling.CPU_WAITED),
        read_metric(path, resource_sampling.HOST_CPU_BUSY).get(resource_sampling.OWN, {}),
    )
    idle_marks = read_metric(path, resource_sampling.CPU_IDLE)
    kinds = {row.name: row.kind for row in rows}
    warren_series = [samples for name, samples in series.items() if kinds.get(name) in ("manager", "worker")]
    for row in rows:
        if row.kind == "manager":
            wait_rate = contention_wait_rate(waited.get(row.name, {}), busy, warren_series, window)
            row.disturbed = measurement(wait_rate, "ms/s", None, 1)
            wait_rate = steal_wait_rate(stolen, busy, series.get(row.name, ProcessSeries()), window)
            row.stolen = measurement(wait_rate, "ms/s", None, 1)
        if row.kind == "manager" or row.name in waited:
            points = cpu_wait_series(waited.get(row.name, {}), stolen, busy, warren_series)
            downsampled = points[:: -max(1, math.ceil(len(points) / MAX_WAIT_POINTS))][::-1]
            idle_times = sorted(idle_marks.get(row.name, {}))[-MAX_WAIT_POINTS:]
            entries = [f"{now:.2f}:{1e3 * total:.0f}" for now, total in downsampled]
            entries += [f"@{now:.2f}" for now in idle_times]
            row.cpu_wait = " ".join(entries)


def own_cpu_share(
    series: list[ProcessSeries], path: str, window: tuple[float | None, float | None], cores: int
) -> float | None:
    """Return the percentage of the machine's CPU time that the sampled processes and their containers used.

    Only intervals in which the CPUs were saturated count, and only those in ``window`` if it has any. Return None if
    the CPUs were never saturated.
    """
    busy, container_cpu = (
        read_metric(path, name).get(resource_sampling.OWN, {})
        for name in (resource_sampling.HOST_CPU_BUSY, resource_sampling.CONTAINERS_CPU)
    )
    times, scan_times = sorted(busy), sorted(container_cpu)
    spans = [
        (start, end)
        for start, end in zip(times, times[1:])
        if _increase(busy, start, end) >= SATURATED * cores * (end - start)
    ]
    spans = [(start, end) for start, end in spans if (window[0] or 0) <= start <= (window[1] or math.inf)] or spans
    counters = [dict(zip(samples.times, samples.cpu)) for samples in series]
    own_seconds = sum(_increase(counter, *span) for counter in counters for span in spans)
    for start, end in spans:  # containers are scanned less often, so use their mean rate between two scans
        if 0 < (index := bisect.bisect_right(scan_times, start)) < len(scan_times):
            before, after = scan_times[index - 1 : index + 1]
            own_seconds += _increase(container_cpu, before, after) * (end - start) / (after - before)
    return min(100.0, 100 * own_seconds / sum(_increase(busy, *span) for span in spans)) if spans else None


def cpu_wait_series(
    waited: dict[float, float | None],
    stolen: dict[float, float | None],
    busy: dict[float, float | None],
    warren_series: list[ProcessSeries],
) -> list[tuple[float, float]]:
    """Return a time series of the cumulative seconds for which other programs and the hypervisor delayed a manager.

    ``waited`` is the manager's time spent waiting for a CPU, ``stolen`` is the machine's steal time, and
    ``busy`` is the machine's CPU time. Each maps Unix time to cumulative seconds. ``warren_series`` has the samples of
    Warren's processes.

    All steal time between two samples counts as delay, because a stolen CPU stalls whatever runs on it. Steal time is
    summed over all CPUs, so the delay is capped at the elapsed time times the stolen share of the CPU time wanted.
    """
    used_by_warren = [dict(zip(samples.times, samples.cpu)) for samples in warren_series]
    times = sorted(busy)
    points = [(now, 0.0) for now in times[:1]]
    for before, now in zip(times, times[1:]):
        machine_cpu, steal_time = _increase(busy, before, now), _increase(stolen, before, now)
        warren_cpu = sum(_increase(counter, before, now) for counter in used_by_warren)
        delay = _increase(waited, before, now) * (max(0.0, 1 - warren_cpu / machine_cpu) if machine_cpu else 0.0)
        if steal_time:
            delay += min(steal_time, (now - before) * steal_time / (steal_time + machine_cpu))
        points.append((now, points[-1][1] + delay))
    return points


def _increase(counter: dict[float, float | None], before: float, now: float) -> float:
    """Return how much a counter grew between two samples; 0 if either sample is missing or the counter was reset."""
    first, last = counter.get(before), counter.get(now)
    return 0.0 if first is None or last is None else max(0.0, last - first)


def contention_wait_rate(
    waited: dict[float, float | None],
    busy: dict[float, float | None],
    warren_series: list[ProcessSeries],
    window: tuple[float | None, float | None],
) -> float | None:
    """Return how long a manager waited for a CPU because of other programs, in ms per second; None if unknown.

    ``waited`` is the manager's time spent waiting for a CPU, and ``busy`` is the machine's CPU time. Each maps Unix
    time to cumulative seconds. ``warren_series`` has the samples of Warren's processes. Part of the wait is caused by
    Warren's own processes, so the wait is multiplied by the share of CPU time that non-Warren programs used.
    """
    times = _shared_times(waited, busy, window)
    if len(times) < 2:
        return None
    first, last = min(times), max(times)
    machine_cpu = _increase_between(busy, first, last)
    warren_cpu = sum(_increase_between(dict(zip(samples.times, samples.cpu)), first, last) for samples in warren_series)
    foreign_share = min(1.0, max(0.0, 1 - warren_cpu / machine_cpu)) if machine_cpu > 0 else 0.0
    return 1e3 * _increase_between(waited, first, last) * foreign_share / (last - first)


def steal_wait_rate(
    stolen: dict[float, float | None],
    busy: dict[float, float | None],
    manager: ProcessSeries,
    window: tuple[float | None, float | None],
) -> float | None:
    """Return how long a manager waited because the hypervisor withheld the CPU, in ms per second; None if unknown.

    The kernel counts steal time only for the whole machine, and only while something is runnable. So the steal time is
    attributed to the manager in proportion to its share of the CPU time. However many cores the manager uses, its wait
    is capped at elapsed time * steal time / (steal time + CPU time).
    """
    times = _shared_times(stolen, busy, window)
    if len(times) < 2 or not manager.times:
        return None
    first, last = min(times), max(times)
    steal_time, machine_cpu = _increase_between(stolen, first, last), _increase_between(busy, first, last)
    if not machine_cpu:
        return 0.0
    share = min(1.0, _increase_between(dict(zip(manager.times, manager.cpu)), first, last) / machine_cpu)
    return 1e3 * min(steal_time * share / (last - first), steal_time / (steal_time + machine_cpu))


def _shared_times(
    counter: dict[float, float | None], other: dict[float, float | None], window: tuple[float | None, float | None]
) -> list[float]:
    """Return the times within the window at which both counters were read."""
    begin, end = window
    return [now for now in counter if now in other and (begin is None or now >= begin) and (end is None or now <= end)]


def _increase_between(values: dict[float, float | None], first: float, last: float) -> float:
    """Return how much a counter grew from time ``first`` to ``last``, ignoring drops caused by a process restart."""
    readings = [value for now, value in sorted(values.items()) if first <= now <= last and value is not None]
    return sum(max(0.0, current - previous) for previous, current in zip(readings, readings[1:]))
