# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compare what Warren's processes cost with what the run's calls and records justify.

The allowances are generous costs per unit of work on a slow machine. They scale with the work that this run counted.
"""

from __future__ import annotations

import bisect
import itertools
import statistics
import typing as t
from collections.abc import Collection, Iterable, Iterator

from ....module_utils.api.known_defects import HEARTBEATS
from ....module_utils.api.timers import HEARTBEAT
from ....module_utils.node.sampler import counters
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.processes import ProcessRow
from ....module_utils.records.measurements.resources import Cost, Resources, Waste
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.record import ABSENT
from ....module_utils.stats.summaries import number
from .heartbeat_commits import COMMITS_PER_CONTAINER, commits_at

Series = list[tuple[float, float]]
KB, MB = 1 << 10, 1 << 20
IDLE_CORES = 0.1  # for a process that has nothing to do
CPU_PER_CALL, CPU_PER_COMMIT = 0.001, 0.002  # seconds
CPU_PER_LISTED = 0.00002  # seconds for each record that a list returns
CORES_PER_RECORD = 0.001  # for timers that look at each record
FOLDER_SLACK, FOLDER_PER_COMMIT = 20 * MB, 4 * KB
WRITTEN_SLACK, MAX_WRITTEN_PER_COMMIT = 64 * MB, 1 * MB
WRITTEN_FACTOR = 3  # a commit may write this many times as much as in the run's usual commit
LOG_SLACK, LOG_PER_EVENT = 1 * MB, 1 * KB
MIN_SECONDS = 1.5  # the shortest period that gives a CPU rate


class _Work(t.NamedTuple):
    """What the load asked of one process in a run."""

    calls: float
    listed: float
    commits: float
    records: float


class _Interval(t.NamedTuple):
    """The time between two scrapes, and the bytes written and the commits in it."""

    end: float
    seconds: float
    size: float
    commits: float


def costs(resources: Resources) -> Cost:
    """Return the highest costs of any manager and of any worker."""
    return Cost(
        manager_written=_highest(row.disk.written for row in resources.managers),
        manager_folder_growth=_highest(row.disk.folder_growth for row in resources.managers),
        manager_log=_highest(row.log.size for row in resources.managers),
        worker_written=_highest(row.disk.written for row in resources.workers),
        worker_folder_growth=_highest(row.disk.folder_growth for row in resources.workers),
        worker_log=_highest(row.log.size for row in resources.workers),
    )


def _highest(figures: Iterable[Figure]) -> Figure:
    return max(filter(None, figures), key=lambda figure: figure.value or 0.0, default=ABSENT)


def find_waste(resources: Resources, measurements: Measurements, fixed: Collection[str] = ()) -> list[Waste]:
    """Return a row for each cost of a process that exceeds its allowance. ``resources`` must have its counters."""
    start = measurements.create.first_sent
    if not start:
        return []
    waste = []
    for row in resources.nodes:
        cpu = _series(row.counters.cpu)
        if not cpu or row.restarts:
            continue
        work = _work(row, measurements, max(0.0, cpu[-1][0] - start), fixed)
        waste += [
            Waste(
                process=row.name,
                what=what,
                used=number(used, unit),
                allowed=number(allowed, unit),
                calls=round(work.calls),
                listed=round(work.listed),
                commits=round(work.commits),
                records=round(work.records),
            )
            for what, used, allowed, unit in (
                *_cpu_costs(row, cpu, start, work),
                *_disk_and_log_costs(row, start, work),
            )
            if used > allowed
        ]
    return waste


def _series(counter: str) -> Series:
    return next(iter(counters.decode(counter)), [])


def _work(row: ProcessRow, measurements: Measurements, seconds: float, fixed: Collection[str]) -> _Work:
    services = measurements.create.created or 0
    containers = max(measurements.await_.expected or 0, measurements.cleanup.containers_found or 0)
    if row.kind == "worker":
        hosted_containers = row.containers.count_peak or containers
        return _Work(seconds, 0, hosted_containers, hosted_containers)
    calls = {(rpc.caller, rpc.method): rpc.calls for rpc in measurements.rpcs.rows}
    # A manager may scan all containers to answer one worker's poll.
    sizes = {"ListServices": services, "ListContainers": containers}
    listed_records = sum(count * sizes.get(method, 0) for (_caller, method), count in calls.items())
    commit_series = _series(row.counters.commits)
    # The known defect `heartbeats` adds a commit for each container in each heartbeat. Those count unless it is fixed.
    commit_count = commit_series[-1][1] - commit_series[0][1] if commit_series[1:] else containers * seconds / HEARTBEAT
    if HEARTBEATS.id in fixed:
        heartbeats = (measurements.await_.nodes_ready or 0) * seconds / HEARTBEAT
        replaced = (measurements.failing.ended or 0) + (measurements.retired.observed or 0)
        needed_commits = sum(calls.values()) + heartbeats + COMMITS_PER_CONTAINER * (containers + replaced)
        commit_count = min(commit_count, needed_commits) if commit_series[1:] else needed_commits
    return _Work(sum(calls.values()), listed_records, commit_count, services + containers)


def _cpu_costs(row: ProcessRow, cpu: Series, start: float, work: _Work) -> Iterator[tuple[str, float, float, str]]:
    """Yield (name, used, allowed, unit) for the CPU use before and during the load, in percent of a core."""
    split = max(1, bisect.bisect(cpu, (start, 0.0)))
    idle_rate, load_rate = _rate(cpu[:split]), _rate(cpu[split - 1 :])
    if idle_rate is not None:
        # A cluster that is not empty has services, and commits for the containers in its heartbeats.
        commit_rate = _rate([point for point in _series(row.counters.commits) if point[0] <= start]) or 0.0
        services = row.metrics.get("warren_services_total")
        records = (services.start if services else 0.0) + commit_rate * HEARTBEAT
        yield (
            "idle_cpu",
            100 * idle_rate,
            100 * (3 * IDLE_CORES + commit_rate * CPU_PER_COMMIT + records * CORES_PER_RECORD),
            "%",
        )
    if load_rate is not None:
        work_seconds = work.calls * CPU_PER_CALL + work.listed * CPU_PER_LISTED + work.commits * CPU_PER_COMMIT
        allowed = (
            max(IDLE_CORES, idle_rate or 0.0)
            + work.records * CORES_PER_RECORD
            + work_seconds / (cpu[-1][0] - cpu[split - 1][0])
        )
        if row.hybrid:  # it also does a worker's job
            allowed += IDLE_CORES + (row.containers.count_peak or 0) * CORES_PER_RECORD
        yield "cpu", 100 * load_rate, 100 * allowed, "%"


def _rate(points: Series) -> float | None:
    seconds = points[-1][0] - points[0][0] if points else 0.0
    return (points[-1][1] - points[0][1]) / seconds if seconds >= MIN_SECONDS else None


def _disk_and_log_costs(row: ProcessRow, start: float, work: _Work) -> Iterator[tuple[str, float, float, str]]:
    """Yield (name, used, allowed, unit) for the growth of the data folder, the bytes written and the log."""
    if (growth_mb := row.disk.folder_growth.value) is not None:
        yield "folder_growth", growth_mb, (FOLDER_SLACK + work.commits * FOLDER_PER_COMMIT) / MB, "MB"
    if (written_mb := row.disk.written.value) is not None:
        per_commit = min(MAX_WRITTEN_PER_COMMIT, WRITTEN_FACTOR * _usual_write(row, start))
        yield "written", written_mb, written_mb - (_excess_writes(row, work, per_commit) - WRITTEN_SLACK) / MB, "MB"
    if (log_kb := row.log.size.value) is not None:
        yield "log", log_kb * KB / MB, (LOG_SLACK + (work.calls + work.commits) * LOG_PER_EVENT) / MB, "MB"


def _intervals(row: ProcessRow) -> list[_Interval]:
    """Return what happened between each two answered scrapes, or [] if commits were not counted.

    The bytes written are also read when a busy manager does not answer a scrape. Its commits are unknown at that time.
    """
    commits = _series(row.counters.commits)
    # The commits are recorded only when they change, but the allocations at every answer.
    answer_times = sorted(when for when, _value in (*commits, *_series(row.counters.allocated)))
    totals = [
        (when, written, commits_at(commits, when))
        for when, written in (_series(row.counters.written) if commits[1:] else ())
        if bisect.bisect(answer_times, when - 0.5) < bisect.bisect(answer_times, when + 0.5)
    ]
    return [
        _Interval(current[0], *(b - a for a, b in zip(previous, current, strict=True)))
        for previous, current in itertools.pairwise(totals)
    ]


def _usual_write(row: ProcessRow, start: float) -> float:
    """Return the bytes that a commit usually wrote. That depends on the file system, so it is measured.

    The background write rate, as measured before the load without the commits, is subtracted.
    """
    intervals = _intervals(row)
    idle_rates = (
        (interval.size - interval.commits * MAX_WRITTEN_PER_COMMIT) / interval.seconds
        for interval in intervals
        if interval.end <= start
    )
    idle_rate = max(0.0, min(idle_rates, default=0.0))
    sizes = [
        max(0.0, interval.size - idle_rate * interval.seconds) / interval.commits
        for interval in intervals
        if interval.commits
    ]
    return statistics.median(sizes or [MAX_WRITTEN_PER_COMMIT])


def _excess_writes(row: ProcessRow, work: _Work, per_commit: float) -> float:
    """Return the bytes written beyond ``per_commit`` for each commit.

    Each interval between two scrapes is checked separately, so that quiet periods cannot hide a burst. For example, if
    the median commit writes 50 KB, an interval with 100 commits may write 15 MB. If the interval writes 100 MB,
    the excess of 85 MB is more than the spare 64 MB (WRITTEN_SLACK), and is reported.
    """
    intervals = [(interval.size, interval.commits) for interval in _intervals(row)]
    whole_run = [((row.disk.written.value or 0.0) * MB, work.commits)]
    return sum(max(0.0, size - commits * per_commit) for size, commits in intervals or whole_run)
