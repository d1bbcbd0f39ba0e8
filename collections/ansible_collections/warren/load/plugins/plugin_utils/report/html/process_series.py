# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the samplers' series into the bins of a run's charts."""

from __future__ import annotations

import math
import re
import typing as t
from collections.abc import Callable, Iterator

from ...results.stored_files import MAX_NAME_LENGTH, PastLimitError, Table
from .bins import LONGEST_RUN, Change, Gauge, Mean, Peaks, Rate, TimeAxis

MAX_PROCESSES = 1000  # of one host
HOST = "-"  # in place of a process's name: the host in the metrics, and the sampler itself in the usage
RAFT = "warren_raft_commit_duration_seconds"
WORKERS_DOWN = 'warren_nodes_total{role="worker",status="down"}'


class SamplerFile(t.NamedTuple):
    host: str
    table: Table
    run_start: float  # on the host's clock

    def last_times(self) -> Iterator[float]:
        """Yield when the last samples of the processes' memory were taken."""
        for name, unix_time, resident in self.table.last_rows("name", "time", "rss_bytes"):
            if name != HOST and 0 <= _number(resident) < 1e18:
                yield _number(unix_time) - self.run_start


def _number(cell: str) -> float:
    try:
        return float(cell)
    except ValueError:
        return math.nan


class Usage:
    """What the sampler saw of one process. The changes are those while the load was held."""

    def __init__(self, axis: TimeAxis, hold: tuple[float, float]) -> None:
        self.resident, self.cpu = Peaks(axis), Rate(axis)
        self.private_bytes, self.open_files = Change(axis, hold), Change(axis, hold)


class Metrics:
    """The charted metrics of one process or host. A series has a point only where its value changed."""

    def __init__(self, axis: TimeAxis) -> None:
        self.goroutines, self.resident = Gauge(axis), Gauge(axis)
        self.cpu, self.host_cpu, self.raft_commit = Rate(axis), Rate(axis), Mean(axis)
        self.workers_down: dict[int, tuple[float, float]] = {}  # the highest point of each tick
        self.last_time = -math.inf
        self._tick = axis.tick

    def add_workers_down(self, time: float, count: float) -> None:
        tick = int(time / self._tick)
        if count > self.workers_down.get(tick, (time, 0))[1]:
            self.workers_down[tick] = time, count


_SERIES: dict[str, Callable[[Metrics], Callable[[float, float], None]]] = {
    "go_goroutines": lambda metrics: metrics.goroutines.add,
    "process_resident_memory_bytes": lambda metrics: metrics.resident.add,
    "process_cpu_seconds_total": lambda metrics: metrics.cpu.add,
    "cpu_busy_s": lambda metrics: metrics.host_cpu.add,
    f"{RAFT}_sum": lambda metrics: metrics.raft_commit.add_sum,
    f"{RAFT}_count": lambda metrics: metrics.raft_commit.add_count,
    WORKERS_DOWN: lambda metrics: metrics.add_workers_down,
}
_CHARTED = re.compile(',"?(?:' + "|".join(name.partition("{")[0] for name in _SERIES) + ")")


def _check_count(file: SamplerFile, processes: t.Sized) -> None:
    if len(processes) > MAX_PROCESSES:
        raise PastLimitError(file.table.path, f"has more than {MAX_PROCESSES} processes")


def read_usage(file: SamplerFile, axis: TimeAxis, hold: tuple[float, float]) -> dict[str, Usage]:
    """Return each process's usage by name. Implausible cells are skipped. Raises PastLimitError."""
    by_name: dict[str, Usage] = {}
    adders: dict[str, tuple[Callable[[float, float], None], ...]] = {}
    for name, unix_time, *cells in file.table.rows("name", "time", "rss_bytes", "cpu_s", "private_bytes", "open_files"):
        if name == HOST or not abs(time := _number(unix_time) - file.run_start) < LONGEST_RUN:
            continue
        if name not in adders:
            if len(name) > MAX_NAME_LENGTH:
                continue
            usage = by_name[name] = Usage(axis, hold)
            adders[name] = usage.resident.add, usage.cpu.add, usage.private_bytes.add, usage.open_files.add
            _check_count(file, by_name)
        for add, cell in zip(adders[name], cells, strict=True):
            if cell and 0 <= (value := _number(cell)) < 1e18:
                add(time, value)
    return by_name


def read_metrics(file: SamplerFile, axis: TimeAxis) -> dict[str, Metrics]:
    """Return each process's metrics by name. An empty value ends a series. Raises PastLimitError."""
    by_name: dict[str, Metrics] = {}
    run_start = file.run_start
    for unix_time, name, metric, cell in file.table.rows("time", "name", "metric", "value", having=_CHARTED):
        if metric not in _SERIES or len(name) > MAX_NAME_LENGTH:
            continue
        try:
            time, value = float(unix_time) - run_start, float(cell or "nan")
        except ValueError:
            continue
        if -LONGEST_RUN < time < LONGEST_RUN and (math.isfinite(value) or not cell):
            if (metrics := by_name.get(name)) is None:
                metrics = by_name[name] = Metrics(axis)
                _check_count(file, by_name)
            metrics.last_time = time
            _SERIES[metric](metrics)(time, value)
    return by_name
