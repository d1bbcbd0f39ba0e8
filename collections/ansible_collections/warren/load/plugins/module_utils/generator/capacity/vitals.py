# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Track memory, CPU use and CPU wait of this process and of managers on the same host."""

from __future__ import annotations

import asyncio
import contextlib
import os
import time
import typing as t

from ...node.processes import identity
from ...node.system import process_table

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Mapping, Sequence

MEGABYTE = 1 << 20
OWN = "-"


class _Reading(t.NamedTuple):
    """One sample of a process's resource use. All CPU times are cumulative, in seconds.

    Attributes:
        time: The Unix time of the sample.
        memory: The process's memory use, in MB.
        cpu: The CPU time that the process has used.
        waited: The time that the process has spent waiting for a CPU.
        machine: The CPU time that the whole host has used.
        stolen: The host's CPU steal time.
    """

    time: float
    memory: float
    cpu: float
    waited: float
    machine: float
    stolen: float


class ResourceUsage(t.NamedTuple):
    """A process's resource use over a period.

    ``memory`` is the peak in MB, and ``cpu`` is in percent of one core. ``cpu_wait`` is the percentage of time spent
    waiting for a CPU that other programs were using.
    """

    memory: float
    cpu: float
    cpu_wait: float


class ResourceMonitor:
    """Samples the resource use of this process and of the managers on its host.

    ``managers`` specifies the manager processes, in the same format as for the ``sampler`` module. Processes that are
    not found are skipped.
    """

    def __init__(self, managers: Sequence[Mapping[str, t.Any]], interval: float) -> None:
        pids = {
            manager["name"]: manager.get("pid")
            or identity.find(**{key: manager.get(key) for key in identity.SELECTORS})[0]
            for manager in managers
        }
        self._pids = {name: pid for name, pid in pids.items() if pid} | {OWN: os.getpid()}
        self._start_times = {name: process_table.start_time(pid) for name, pid in self._pids.items()}
        self._interval = interval if process_table.has_proc() else 5 * interval  # without /proc, each reading runs ps
        self._readings: dict[str, list[_Reading]] = {}

    @contextlib.asynccontextmanager
    async def sampling(self) -> AsyncIterator[None]:
        """Discard earlier readings, and take new ones periodically while the block runs."""

        async def watch() -> None:
            while True:
                await asyncio.sleep(self._interval)
                self._read()

        self._readings = {name: [] for name in self._pids}
        self._read()
        task = asyncio.create_task(watch())
        try:
            yield
        finally:
            task.cancel()
            self._read()

    def _read(self) -> None:
        machine, stolen = process_table.machine_cpu_seconds() or 0.0, process_table.steal_seconds() or 0.0
        for name, pid in self._pids.items():
            usage = process_table.usage(pid)
            if usage is not None and usage.start == self._start_times[name]:
                cpu = process_table.cpu_clock(pid) or usage.cpu or 0.0
                waited = process_table.cpu_wait_seconds(pid) or 0.0
                memory = usage.rss / MEGABYTE
                self._readings[name].append(_Reading(time.time(), memory, cpu, waited, machine, stolen))

    def exited_managers(self) -> list[str]:
        """Return the names of the managers whose process has exited."""
        return [name for name, pid in self._pids.items() if process_table.start_time(pid) != self._start_times[name]]

    def generator_usage(self, start: float, end: float) -> ResourceUsage | None:
        """Return the resource use of the load generator (this process) between two Unix times."""
        return self._usage(OWN, start, end)

    def manager_usage(self, start: float, end: float) -> ResourceUsage | None:
        """Return the highest CPU and memory use of this host's managers between two Unix times, if it has any."""
        usages = [usage for name in self._pids if name != OWN and (usage := self._usage(name, start, end))]
        return ResourceUsage(*map(max, zip(*usages, strict=True))) if usages else None

    def _usage(self, name: str, start: float, end: float) -> ResourceUsage | None:
        readings = self._readings.get(name, [])
        window = [reading for reading in readings if start <= reading.time <= end]
        window = window if len(window) > 1 else readings
        if len(window) < 2 or window[-1].time <= window[0].time:
            return None
        delta = _Reading(*(last - first for first, last in zip(window[0], window[-1], strict=True)))
        # The CPU wait of a process includes the time that its threads wait for each other.
        # Cap the CPU wait at the CPU time used by other programs, which is the most delay they can have caused.
        waited = max(0.0, min(delta.waited, delta.machine - delta.cpu))
        waited += delta.stolen * min(1.0, delta.cpu / delta.time)
        return ResourceUsage(
            max(reading.memory for reading in window),
            100 * delta.cpu / delta.time,
            min(100.0, 100 * waited / delta.time),
        )
