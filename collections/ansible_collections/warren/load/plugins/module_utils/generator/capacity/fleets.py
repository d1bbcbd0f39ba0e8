# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Start, stop and monitor the hollow (simulated) workers during a capacity search."""

from __future__ import annotations

import asyncio
import dataclasses
import functools
import json
import subprocess
import time
import typing as t
from collections import Counter
from collections.abc import Mapping, Sequence
from pathlib import Path

from ...api.call_times import bucket_to_ms
from ...records.call_counts import CallCounts
from ...records.measurements.resources import HollowStats
from ...records.record import ABSENT
from ...records.run_names import node_prefix
from ...records.shapes import load
from ...text.units import pluralize

if t.TYPE_CHECKING:
    from collections.abc import Callable

WORKERS_PER_PROCESS = 1000  # maximum hollow workers per process, because a process can use only one core
START_TIMEOUT, STOP_TIMEOUT = 30.0, 10.0
START_POLL_INTERVAL = 0.1
STALE_AFTER = 15.0  # seconds without a statistics update after which a process counts as dead
MIN_FAILED_CALLS = 2  # fewer failed calls than this are ignored, because a single one can be a fluke
MAX_LATE_FRACTION = 0.25  # maximum fraction of late calls before the hollow workers count as overloaded
FEWEST_LATE = 10
BUSY_CPU_PERCENT = 90.0  # a process is overloaded if it uses this percentage of a core


class FleetStats(HollowStats):
    """The statistics file of a process that runs hollow workers."""

    rpcs: Mapping[str, CallCounts] = ABSENT


class _Reading(FleetStats):
    """The statistics as a running process writes them."""

    # pylint: disable=invalid-field-call  # a Record is a dataclass
    time: float = dataclasses.field()
    cpu_seconds: float = dataclasses.field()


Snapshot = dict[str, _Reading]  # by the path of the file


class WorkerCalls(t.NamedTuple):
    """The total time spent in heartbeats per second, and the duration of the slowest heartbeat or poll in seconds."""

    heartbeat_share: float
    slowest: float


@dataclasses.dataclass
class _WorkerProcess:
    process: subprocess.Popen[bytes]
    count: int
    stats_file: Path
    node_ids: frozenset[str]


class WorkerProcesses:
    """Manages the processes that run hollow (simulated) workers.

    ``stats_file`` is the statistics file of the hollow workers that the cluster already has, if any. ``command`` is the
    command line that starts more workers.
    """

    def __init__(self, stats_file: Path | None, command: Sequence[str], run_id: str, folder: Path) -> None:
        self._stats_file = stats_file
        self._command = command
        self._prefix = node_prefix(run_id)
        self._folder = folder
        self._added_fleets: list[_WorkerProcess] = []
        self._next_number = 1

    @property
    def added(self) -> int:
        return sum(fleet.count for fleet in self._added_fleets)

    def is_running(self, node_id: str) -> bool:
        """Return whether the capacity search started a simulated worker with this node id and has not stopped it."""
        return any(node_id in fleet.node_ids for fleet in self._added_fleets)

    async def resize(self, count: int, manager: str) -> None:
        """Start or stop extra hollow workers until ``count`` of them run. New workers register with ``manager``.

        The newest workers are stopped first. This waits until new processes are up, so that the time they take to
        start does not count against Warren.
        """
        while self.added > count:
            await self._stop(self._added_fleets.pop())
        while self.added < count:
            self._start(min(WORKERS_PER_PROCESS, count - self.added), manager)
        end = time.monotonic() + START_TIMEOUT
        while self._any_starting and time.monotonic() < end:  # noqa: ASYNC110 - other processes cannot set an event
            await asyncio.sleep(START_POLL_INTERVAL)

    @property
    def _any_starting(self) -> bool:
        return any(fleet.process.poll() is None and not fleet.stats_file.exists() for fleet in self._added_fleets)

    def _start(self, count: int, manager: str) -> None:
        stats_file = self._folder / f"hollow-workers-{self._next_number}.json"
        flags = {"manager": manager, "count": count, "first": self._next_number, "prefix": self._prefix}
        arguments = [word for name, value in flags.items() for word in (f"--{name}", str(value))]
        with (self._folder / "hollow-workers.log").open("ab") as log:
            # The workers stop when their stdin pipe closes, which happens even if this process is killed.
            argv = [*self._command, *arguments, "--stats-file", str(stats_file), "--until-eof"]
            process = subprocess.Popen(  # pylint: disable=ansible-bad-function
                argv, stdin=subprocess.PIPE, stdout=log, stderr=log
            )
        node_ids = frozenset(
            f"{self._prefix}{number}" for number in range(self._next_number, self._next_number + count)
        )
        self._added_fleets.append(_WorkerProcess(process, count, stats_file, node_ids))
        self._next_number += count

    @staticmethod
    async def _stop(fleet: _WorkerProcess) -> None:
        try:
            await asyncio.to_thread(fleet.process.communicate, timeout=STOP_TIMEOUT)
        except subprocess.TimeoutExpired:
            fleet.process.kill()
            fleet.process.wait()
        fleet.stats_file.unlink(missing_ok=True)

    def snapshot(self) -> Snapshot:
        snapshot = {}
        for path in filter(None, (self._stats_file, *(fleet.stats_file for fleet in self._added_fleets))):
            try:
                snapshot[str(path)] = load(_Reading, json.loads(path.read_text(encoding="utf-8")))
            except (OSError, ValueError):
                continue  # the process has not written its statistics yet
        return snapshot

    def health_problem(self, before: Snapshot, after: Snapshot) -> str:
        """Return an error message if a hollow worker process exited, hung or was overloaded between two snapshots.

        Return "" if all processes were healthy.
        """
        if any(fleet.process.poll() is not None for fleet in self._added_fleets):
            return f"a process that runs hollow workers has exited (see {self._folder / 'hollow-workers.log'})"
        if self._any_starting:
            return f"a process that runs hollow workers has not started (see {self._folder / 'hollow-workers.log'})"
        for path, stats in after.items():
            if (silence := time.time() - stats.time) > STALE_AFTER:
                return f"a process that runs hollow workers has been silent for {silence:.0f} s"
            if (seconds := _seconds_between(before.get(path), stats)) <= 0:
                continue
            calls = _increase(before, {path: stats}, _all_calls)
            late_calls, sent_calls = calls["late"], calls["sent"]
            cpu = 100 * (stats.cpu_seconds - before[path].cpu_seconds) / seconds
            if cpu >= BUSY_CPU_PERCENT or late_calls >= max(FEWEST_LATE, MAX_LATE_FRACTION * sent_calls):
                workers = pluralize(stats.nodes or 0, "hollow worker")
                return (
                    f"the process that runs {workers} used {cpu:.0f} % of a core, "
                    f"and sent {late_calls} of {sent_calls} calls late"
                )
        return ""


def failed_calls(snapshot: Snapshot) -> int:
    """Return the total number of failed heartbeats and container polls in a snapshot."""
    return sum(_all_calls(stats)["failed"] for stats in snapshot.values())


def _all_calls(stats: FleetStats) -> Counter[str]:
    return Counter(stats.heartbeats) + Counter(stats.polls)


def _seconds_between(before: _Reading | None, after: _Reading) -> float:
    return after.time - before.time if before else 0.0


def _increase(before: Snapshot, after: Snapshot, counts_of: Callable[[FleetStats], Mapping[str, int]]) -> Counter[str]:
    """Return how much some counts rose between two snapshots, summed over the processes."""
    total: Counter[str] = Counter()
    for path, stats in after.items():
        total += Counter(counts_of(stats)) - Counter(counts_of(before.get(path, FleetStats())))
    return total


def _answered(rpc: str, stats: FleetStats) -> Mapping[str, int]:
    return stats.rpcs.get(rpc, CallCounts()).answered


def _missed_by(kind: str, stats: FleetStats) -> Mapping[str, int]:
    return stats.missed_by.get(kind, {})


def time_calls(before: Snapshot, after: Snapshot, nodes: int) -> WorkerCalls | None:
    """Return how long the workers' calls took between two snapshots, or None if any of ``nodes`` workers was not timed.

    Warren may put every container on one node, so the other nodes' calls prove nothing.
    """
    share, slowest, timed_workers = 0.0, 0.0, 0
    for path, stats in after.items():
        if (seconds := _seconds_between(before.get(path), stats)) <= 0:
            continue
        beats, polls = (
            _increase(before, {path: stats}, functools.partial(_answered, rpc))
            for rpc in ("Heartbeat", "ListContainers")
        )
        timed_workers += min(stats.nodes or 0, beats.total())
        share += sum(count * bucket_to_ms(bucket) for bucket, count in beats.items()) / 1e3 / seconds
        slowest = max(slowest, max(map(bucket_to_ms, beats + polls), default=0.0) / 1e3)
    return WorkerCalls(share, slowest) if timed_workers >= max(1, nodes) else None


def describe_failed_calls(before: Snapshot, after: Snapshot) -> str:
    """Describe the worker calls that failed between two snapshots, or return "" if too few failed to matter."""
    increase_of = functools.partial(_increase, before, after)
    for kind, call, counts in (
        ("heartbeats", "heartbeat", increase_of(lambda stats: stats.heartbeats)),
        ("polls", "container poll", increase_of(lambda stats: stats.polls)),
    ):
        if counts["failed"] < MIN_FAILED_CALLS:
            continue
        nodes = increase_of(functools.partial(_missed_by, kind))
        if not nodes:
            errors = [text for text, _times in increase_of(lambda stats: stats.errors).most_common(1)]
            return ": ".join([f"{counts['failed']} of {counts['sent']} {call}s failed", *errors])
        if len(nodes) > 1:
            return f"{counts['missed']} of {counts['sent']} {call}s, from {len(nodes)} nodes, missed their deadline"
        return f"the {call} of {next(iter(nodes))} took longer than its deadline {pluralize(counts['missed'], 'time')}"
    return ""
