# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Summarises the samples of each process as a result row."""

from __future__ import annotations

import platform
from collections.abc import Iterator

from ...records.measurements.processes import Counters, HostedContainers, MetricRange, ProcessRow, SamplerRow
from ...records.record import NULL
from ..processes.targets import Target
from ..system import journald, process_table
from . import counters, disk_and_network, growth_rates, heartbeat_errors, log_times, open_files, resource_sampling
from .growth_rates import MIN_COUNT_WINDOW, MIN_MEMORY_WINDOW, count_growth, memory_growth, values_at
from .log_lines import LogPosition
from .row_figures import measurement, megabytes
from .series_files import ProcessSeries, read_metric

RAFT_COMMITS = "warren_raft_commit_duration_seconds"
# The CPU seconds that the sampler's benchmark takes on a typical host. An emulated CPU takes ten times as long.
TYPICAL_BENCHMARK_SECONDS = 0.005
SLACK = 2.0  # seconds by which the end of a node and that of its containerd may seem to differ, besides one interval


def row_from_samples(
    target: Target,
    series: ProcessSeries,
    metrics: dict[str, MetricRange],
    window: tuple[float | None, float | None],
    goroutine_counts: dict[float, float | None] | None = None,
    min_trend_seconds: float = MIN_MEMORY_WINDOW,
    unpacked: float | None = None,
) -> ProcessRow:
    """Summarise a process's samples as a result row.

    ``goroutine_counts`` maps each time at which the process's goroutine count changed to the new count. The
    memory before the Unix time ``unpacked`` shows no trend.
    """
    memory_window = (window[0] and max(window[0], unpacked), window[1]) if unpacked else window
    cpu, cpu_peak, cpu_peak_at = cpu_use(series)
    span = series.times[-1] - series.times[0]
    count = len(series.times)
    rss_peak_index = series.rss.index(max(series.rss))
    instances = len(dict.fromkeys(series.identities))
    goroutines = metrics.get(resource_sampling.GOROUTINES)
    containers = summarise_containers(metrics)
    file_count, file_count_peak = _last_and_peak(series.open_files)
    threads, threads_peak = _last_and_peak(series.threads)
    row = ProcessRow(
        name=target.name,
        kind=target.kind,
        pid=series.identities[-1][0],
        source="/proc" if process_table.has_proc() else "ps",
        rss=megabytes(series.rss[-1], 1),
        rss_peak=megabytes(max(series.rss), count),
        rss_peak_at=series.times[rss_peak_index],
        cpu=measurement(cpu, "s", count, 2),
        cpu_share=measurement(100 * cpu / span if cpu is not None and span else None, "%", count, 2),
        cpu_share_peak=measurement(cpu_peak, "%", count, 1),
        cpu_share_peak_at=cpu_peak_at,
        open_files=file_count,
        open_files_peak=file_count_peak,
        threads=threads,
        threads_peak=threads_peak,
        goroutines=int(goroutines.end) if goroutines else None,
        goroutines_peak=int(goroutines.max) if goroutines else None,
        goroutines_peak_at=max(goroutine_counts.items(), key=lambda change: change[1] or 0)[0]
        if goroutine_counts and goroutines
        else None,
        restarts=0 if target.transient else instances - 1,
        ended=series.absent and not target.transient,
        growth=NULL if target.kind == "other" else memory_growth(series, memory_window, min_trend_seconds),
        open_files_growth=NULL,
        goroutines_growth=NULL,
    )
    if unpacked:
        row.unpacked_at = unpacked
    # Omit mapped_at_peak if it is 0, as on systems that do not report memory-mapped files separately.
    if mapped := series.rss[rss_peak_index] - series.private[rss_peak_index]:
        row.mapped_at_peak = megabytes(mapped, 1)
    if target.kind != "other":
        min_seconds = min(min_trend_seconds, MIN_COUNT_WINDOW)
        goroutine_samples = values_at(series.times, goroutine_counts or {})
        row.open_files_growth = count_growth(series, series.open_files, window, min_seconds) or NULL
        row.goroutines_growth = count_growth(series, goroutine_samples, window, min_seconds) or NULL
        hosted_containers = (containers.count_peak or 0) if containers and target.kind == "manager" else 0
        row.rises = growth_rates.find_rising(series, goroutine_samples, memory_window, hosted_containers)
    if target.kind == "manager":
        row.metrics = {
            name: values
            for name, values in metrics.items()
            if name.partition(":")[0]
            not in (
                resource_sampling.CPU_WAITED,
                resource_sampling.CPU_IDLE,
                resource_sampling.CPU_USED,
                log_times.METRIC,
                *disk_and_network.METRICS,
            )
            and name not in (*resource_sampling.CONTAINERS, heartbeat_errors.METRIC, open_files.CONNECTIONS)
        }
    if target.kind == "worker" or containers:
        row.containers = containers or NULL
    return row


def summarise_containers(metrics: dict[str, MetricRange]) -> HostedContainers | None:
    """Return the number and peak memory of a worker's containers, or None if no containers were seen."""
    count, memory, shims = (metrics.get(name) for name in resource_sampling.CONTAINERS)
    if count is None or memory is None or shims is None:
        return None
    return HostedContainers(
        count=int(count.end),
        count_peak=int(count.max),
        memory_peak=megabytes(memory.max, int(count.max)),
        shims_peak=megabytes(shims.max, int(count.max)),
    )


def row_from_metrics(target: Target, metrics: dict[str, MetricRange]) -> ProcessRow | None:
    """Build a process's result row from its scraped metrics alone. Return None if they lack its memory use.

    This is used when the process cannot be sampled directly, for example because only its address is known.
    """
    rss, cpu = metrics.get("process_resident_memory_bytes"), metrics.get("process_cpu_seconds_total")
    if rss is None:
        return None
    files, goroutines = metrics.get("process_open_fds"), metrics.get(resource_sampling.GOROUTINES)
    start_time = metrics.get("process_start_time_seconds")
    return ProcessRow(
        name=target.name,
        kind=target.kind,
        pid=None,
        source="metrics",
        rss=megabytes(rss.end, 1),
        rss_peak=megabytes(rss.max, 1),
        rss_peak_at=None,
        cpu=measurement(cpu.end - cpu.start if cpu else None, "s", 1, 2),
        cpu_share=NULL,
        cpu_share_peak=NULL,
        open_files=int(files.end) if files else None,
        open_files_peak=int(files.max) if files else None,
        threads=None,
        threads_peak=None,
        goroutines=int(goroutines.end) if goroutines else None,
        goroutines_peak=int(goroutines.max) if goroutines else None,
        restarts=int(start_time.end != start_time.start) if start_time else 0,
        ended=False,
        growth=NULL,
        open_files_growth=NULL,
        goroutines_growth=NULL,
        metrics=metrics,
    )


def cpu_use(series: ProcessSeries) -> tuple[float | None, float | None, float | None]:
    """Return a process's (total CPU seconds, peak CPU use in % of a core, Unix time of the peak).

    The total includes the CPU time used before any restarts.
    """
    total = 0.0
    shares: list[tuple[float, float]] = []
    previous: tuple[float, float] | None = None
    if series.began_absent and series.cpu:
        total = series.cpu[0] or 0.0
    for index, cpu_seconds in enumerate(series.cpu):
        if cpu_seconds is None:
            return None, None, None
        now = series.times[index]
        if index and series.identities[index] != series.identities[index - 1]:
            # The process restarted since the previous sample, so its CPU counter started again from zero.
            total, previous = total + cpu_seconds, (now, cpu_seconds)
            continue
        if previous is not None:
            total += cpu_seconds - previous[1]
            if now > previous[0]:
                shares.append((100 * (cpu_seconds - previous[1]) / (now - previous[0]), now))
        previous = (now, cpu_seconds)
    return (total, *max(shares)) if shares else (total, None, None)


def add_counters(rows: list[ProcessRow], series: dict[str, ProcessSeries], path: str) -> None:
    """Give each row of Warren its ``counters``: series of its CPU time, memory, writes and commits."""
    cpu_used, page_cpu, allocated, written = (
        read_metric(path, name)
        for name in (
            resource_sampling.CPU_USED,
            resource_sampling.PAGE_CPU,
            resource_sampling.ALLOCATED,
            disk_and_network.WRITTEN,
        )
    )
    commits, commit_time = (read_metric(path, f"{RAFT_COMMITS}_{part}") for part in ("count", "sum"))
    for row in (row for row in rows if row.kind != "other"):
        name = row.name
        samples = series.get(name, ProcessSeries())
        restarts = sorted(
            now
            for now, current, previous in zip(samples.times[1:], samples.identities[1:], samples.identities)
            if current != previous
        )
        cpu = cpu_used.get(name) or dict(zip(samples.times, samples.cpu)) or page_cpu.get(name, {})
        row.counters = Counters(
            cpu=counters.encode(cpu, restarts),
            allocated=counters.encode(allocated.get(name, {}), restarts),
            rss=counters.encode(dict(zip(samples.times, samples.rss)), restarts),
            written=counters.encode(written.get(name, {}), restarts),
            commits=counters.encode(commits.get(name, {}), restarts),
            commit_time=counters.encode(commit_time.get(name, {}), restarts),
        )


def add_heartbeat_errors(rows: list[ProcessRow], log_positions: dict[str, LogPosition], path: str) -> None:
    """Add the failed heartbeats of each worker whose log was read: their number, and their times."""
    counts_by_name = read_metric(path, heartbeat_errors.METRIC)
    for row in rows:
        if (row.kind == "worker" or row.hybrid) and (log := row.log):
            position, counts = log_positions[row.name], counts_by_name.get(row.name, {})
            if position.path.startswith(journald.PREFIX) and (log.error or log.refused):
                counts = heartbeat_errors.from_journal(position.path, position.cursor)
            log.heartbeats_failed = int(max((count or 0 for count in counts.values()), default=0))
            row.counters.heartbeats_failed = counters.encode(counts, [])


def sampler_row(samples: ProcessSeries, metrics: dict[str, MetricRange], interval: float) -> SamplerRow | None:
    """Return a result row with the sampler's own overhead, or None if it recorded no samples."""
    if not samples.times:
        return None
    cpu = cpu_use(samples)[0]
    span = samples.times[-1] - samples.times[0]
    scrapes, scrape_seconds, failed_scrapes, benchmark_seconds = (
        metrics[name].end if name in metrics else 0.0 for name in ("scrapes", "scrape_s", "scrapes_failed", "work_s")
    )
    return SamplerRow(
        host=platform.node(),
        samples=len(samples.times),
        began=samples.times[0],
        ended=samples.times[-1],
        interval=measurement(interval, "s", None, 2),
        duration=measurement(span, "s", None, 1),
        cpu_share=measurement(100 * cpu / span if cpu is not None and span else None, "%", len(samples.times), 2),
        rss=megabytes(max(samples.rss), len(samples.times)),
        scrapes=int(scrapes),
        scrape_time=measurement(1000 * scrape_seconds / scrapes if scrapes else None, "ms", int(scrapes), 2),
        scrapes_failed=int(failed_scrapes),
        slowness=measurement(benchmark_seconds / TYPICAL_BENCHMARK_SECONDS if benchmark_seconds else None, "1", 1, 1),
    )


def _last_and_peak(values: list[int | None]) -> tuple[int | None, int | None]:
    readings = [value for value in values if value is not None]
    return (readings[-1], max(readings)) if readings else (None, None)


def complete_containerd(row: ProcessRow, samples: ProcessSeries, node_samples: ProcessSeries, interval: float) -> None:
    """Add the sum with the node's memory to a containerd's row, and leave only the exits that were its own.

    An embedded containerd is part of its node, and may go down with it.
    """
    node_rss = dict(zip(node_samples.times, node_samples.rss))
    if sums := [rss + node_rss[now] for now, rss in zip(samples.times, samples.rss) if now in node_rss]:
        row.node_rss_peak = megabytes(max(sums), len(sums))
    own_exits = [at for at, with_node in _exits(samples, node_samples, interval) if not with_node]
    row.ended = samples.absent and samples.times[-1] in own_exits
    row.restarts = len(own_exits) - row.ended


def ended_with_node(samples: ProcessSeries, node_samples: ProcessSeries, interval: float, at: float) -> bool:
    """Return whether a containerd that fell silent at the Unix time ``at`` did so because its node had ended."""
    exits = _exits(samples, node_samples, interval)
    return any(with_node and abs(at - last_seen) <= interval + SLACK for last_seen, with_node in exits)


def _exits(samples: ProcessSeries, node_samples: ProcessSeries, interval: float) -> Iterator[tuple[float, bool]]:
    """Yield the last sample's time of each containerd that ended, and whether the node that started it had ended."""
    node_lives = _ended_lives(node_samples)
    for first, last in _ended_lives(samples):
        yield last, any(first <= node_last <= last + interval + SLACK for _first, node_last in node_lives)


def _ended_lives(samples: ProcessSeries) -> list[tuple[float, float]]:
    """Return the times of the first and last sample of each process in a series that has ended."""
    lives: dict[tuple[int, str], tuple[float, float]] = {}
    for now, process in zip(samples.times, samples.identities):
        lives[process] = lives.get(process, (now, now))[0], now
    return list(lives.values())[: None if samples.absent else -1]
