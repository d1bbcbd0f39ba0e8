# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sampler: a small program that records the resource use of a host's processes every second.

It runs next to the processes that it measures, so it only records; sampler.py analyses the data after the run. It exits
when it is signalled, when its time limit is reached, or when its folder is removed, even if the controller has died.

    resources.csv   a line per process and sample; a line without a pid means that the process is not running
    metrics.csv     the CPU and allocation counters, and every other metric that changed since the previous scrape;
                    a goroutine count without a value marks the time at which the count became unavailable
    containers.csv  container starts and exits, if the settings list images
    unreadable.csv  records from a metrics page or the process table that could not be parsed

The rows named ``-`` describe the sampler itself.
"""

from __future__ import annotations

import json
import os
import signal
import sys
import time
from dataclasses import dataclass, field
from types import FrameType
from typing import IO, TypedDict
from urllib.parse import urlsplit

from ...text import csv_cells
from ..containers import containerd_events, containers
from ..processes import embedded, warren_nodes
from ..processes.targets import Target, find, serves_metrics_page
from ..state import state_folder
from ..system import process_table
from . import captures, data_folder, disk_and_network, heartbeat_errors, log_times, metrics_page, open_files

READY = "Sampling"
OWN = "-"
COLUMNS = "time,name,pid,start,rss_bytes,private_bytes,cpu_s,open_files,threads"
METRIC_COLUMNS = "time,name,metric,value"
UNREADABLE_FILE = "unreadable.csv"
UNREADABLE_COLUMNS = "source,name,count,example"
# The names of the data sources, as shown in warnings about records that cannot be parsed.
PAGE, PROCESS_TABLE = "the metrics page", "the process table"
GOROUTINES = "go_goroutines"
# The run's objectives depend on these metrics, so the sampler reports when one disappears from a metrics page.
REQUIRED_METRICS = (GOROUTINES, "process_resident_memory_bytes")
CPU_IDLE = "cpu_asleep"  # name of the metric that marks the samples in which a manager is idle
CPU_WAITED = "cpu_waited_s"  # name of the metric for the total time that a process has waited for a CPU
CPU_USED = "cpu_used_s"  # name of the metric for a manager's total CPU time; more precise than resources.csv
ALLOCATED = "go_memstats_alloc_bytes_total"
PAGE_CPU = "process_cpu_seconds_total"
# These counters are recorded at every scrape with an exact timestamp, so that they can be correlated with API calls.
COUNTERS = (ALLOCATED, PAGE_CPU)
HOST_CPU_BUSY = "cpu_busy_s"  # name of the metric for the total CPU time used by all programs on the machine
HOST_CPU_STOLEN = "cpu_stolen_s"  # name of the metric for the machine's total CPU steal time
CONTAINERS_CPU = "cpu_containers_s"  # name of the metric for the CPU time of containerd, its shims and their containers
# The names of the worker metrics that the sampler measures directly instead of scraping.
CONTAINERS = ("containers", "containers_bytes", "shims_bytes")
SEARCH_INTERVAL = 5.0  # minimum seconds between scans of the whole process table for a missing process
# Container scans may use at most this fraction of a core, so a more expensive scan runs less often.
SCAN_CPU_SHARE = 0.005
FOLDER_CHECK_INTERVAL = 10.0  # seconds between checks that the sampler's folder still exists
SCRAPE_TIMEOUT = 1.0  # scrape timeout in seconds; kept short so that a hung endpoint does not stall the sampler
MAX_SCRAPE_BACKOFF = 60.0  # maximum backoff in seconds before a failed scrape is retried
BENCHMARK_ITERATIONS = 50_000  # the CPU benchmark sums the squares of this many integers
SCRAPES_PER_PROFILE = 3  # fetch a goroutine profile only on every Nth scrape, because it briefly pauses the program
# Maximum seconds between checks for profiling requests, regardless of the sampling interval.
REQUEST_POLL_INTERVAL = 1.0
MIN_PS_INTERVAL = 10.0  # minimum seconds between samples on hosts without /proc, where each sample runs ps


class SamplingOptions(TypedDict, total=False):
    """The contents of a sampler's or profiler's settings file, except the targets.

    Times are in seconds, unless noted otherwise.
    """

    run_id: str
    interval: float
    seconds: float
    scrape: float  # seconds between scrapes of the metrics pages (sampler only)
    images: list[str]  # the run's container images (sampler only)
    image_at_hand: bool | None  # whether the container images were pulled before the run (sampler only)
    stats: dict[str, dict[str, object]]  # the initial statistics of the hollow (simulated) workers (sampler only)
    memory_limits: dict[str, float]  # memory use in MB that triggers a heap profile, per process kind (sampler only)
    syncs: dict[str, list[float]]  # each manager's disk sync durations in ms, measured before the load (sampler only)
    round_trips: dict[str, float]  # round-trip time in ms to each peer, measured before the load (sampler only)
    worker_logs: dict[str, str]  # the log file of each worker that has one (sampler only)
    log_files: dict[str, str]  # likewise for each process (sampler only)
    hybrids: list[str]  # the managers that also run containers (sampler only)
    sockets: dict[str, str]  # the containerd of each process that runs containers (sampler only)
    unpacked: dict[str, float]  # see unpacking.end(), for each node with an embedded containerd (sampler only)
    cpu_seconds: float  # the duration of a CPU profile (profiler only)


@dataclass
class TargetState:
    """The state that the sampler keeps for one target between samples."""

    target: Target
    pid: int | None = None
    start: str = ""
    node_id: str = ""  # of a worker, once it has been found
    absent: bool = False  # whether resources.csv already says that the process is not running
    seen: bool = False  # whether the process has ever been found
    search_at: float = 0.0  # the monotonic time from which the whole process table may be searched again
    page_at: float = 0.0  # the monotonic time from which a failed scrape may be retried
    contained: bool = False  # whether any container has been seen on this worker so far
    failures: int = 0  # consecutive failed scrapes
    answered: bool = False  # whether any scrape has succeeded
    # The cached result of the last ownership check, as (pid, whether that process serves the metrics page).
    owner: tuple[int, bool] | None = None
    last_metrics: dict[str, float] = field(default_factory=dict)  # empty if the last scrape failed
    rss: int = 0
    file_count: int | None = None
    # A manager's connections, and its number of open files when they were counted.
    connections: tuple[int | None, int | None] = (None, None)
    data_files: dict[str, str] = field(default_factory=dict)  # the paths of a manager's databases
    growth: data_folder.FolderGrowth | None = None
    # The required metrics that this target has reported at least once.
    expected: set[str] = field(default_factory=set)


def benchmark_cpu() -> float:
    """Run a fixed CPU benchmark three times, and return the shortest CPU time in seconds."""
    durations = []
    for _attempt in range(3):
        began = time.process_time()
        sum(number * number for number in range(BENCHMARK_ITERATIONS))
        durations.append(time.process_time() - began)
    return min(durations)


def _metric_line(now: float, process: str, metric: str, value: object) -> str:
    return f"{now:.2f},{csv_cells.format_cell(process)},{csv_cells.format_cell(metric)},{value}\n"


class Sampler:
    """Samples ``targets`` every ``interval`` seconds into ``folder``, and scrapes them every ``scrape`` seconds."""

    def __init__(self, targets: list[Target], folder: str, interval: float, scrape: float) -> None:
        self.states = [TargetState(target) for target in targets]
        self.folder = folder
        self.interval = interval
        self.scrape = scrape
        self.captures = captures.Captures(folder, {})
        self.worker_logs: dict[str, heartbeat_errors.Follower] = {}
        self.log_files: dict[str, log_times.Growth] = {}
        self.hybrids: list[str] = []
        self.rounds = 0
        self.scrapes = 0
        self.scrape_seconds = 0.0
        self.scrapes_failed = 0  # counts failed scrapes, but only of pages that were scraped successfully before
        self._next_container_scan = 0.0
        self._recorders: list[containerd_events.EventRecorder] = []
        self.sockets: dict[str, str] = {}
        self._resources = open(os.path.join(folder, "resources.csv"), "w", encoding="utf-8")  # noqa: SIM115
        self._metrics = open(os.path.join(folder, "metrics.csv"), "w", encoding="utf-8")  # noqa: SIM115
        self._unreadable = open(os.path.join(folder, UNREADABLE_FILE), "w", encoding="utf-8")  # noqa: SIM115
        self._write(self._unreadable, UNREADABLE_COLUMNS + "\n")
        self._write(self._resources, COLUMNS + "\n")
        self._write(self._metrics, f"{METRIC_COLUMNS}\n{time.time():.2f},{OWN},work_s,{benchmark_cpu():.6f}\n")

    def tick(self, now: float, *, pages: bool) -> None:
        """Sample every process once and, if ``pages`` is true, scrape their metrics too. ``now`` is a Unix time."""
        clock = time.monotonic()
        rows = []
        for state in self.states:
            try:
                rows.append(self._sample_target(state, now, clock))
            except ValueError as error:
                self._record_unreadable(PROCESS_TABLE, state, [str(error)])
        rows.append(self._usage_line(now, OWN, process_table.usage(os.getpid())))
        self._write(self._resources, "".join(rows))
        self._write(self._metrics, self._contention_lines(now) + self._log_lines())
        self._start_captures()
        if pages:
            self.rounds += 1
            lines = [self._connections_line(state, now) for state in self.states]
            lines += [self._scrape_target(state, now, clock) for state in self.states]
            lines += [self._disk_lines(state, now) for state in self.states]
            nodes = [
                state for state in self.states if state.target.kind == "worker" or state.target.name in self.hybrids
            ]
            # The containers of a containerd count once, however many nodes use it.
            workers = {
                self.sockets.get(state.target.name, ""): state
                for state in [state for state in nodes if state.seen] or nodes
            }
            if workers and clock >= self._next_container_scan:
                cpu_before = time.process_time()
                scans = {address: containers.measure_containers(address) for address in workers}
                self._next_container_scan = clock + (time.process_time() - cpu_before) / SCAN_CPU_SHARE
                lines += [self._container_lines(state, now, scans[address]) for address, state in workers.items()]
                lines.append(
                    f"{now:.2f},{OWN},{CONTAINERS_CPU},{sum(scan.cpu for scan in scans.values() if scan):.2f}\n"
                )
            own_metrics = {
                "scrapes": self.scrapes,
                "scrape_s": round(self.scrape_seconds, 4),
                "scrapes_failed": self.scrapes_failed,
            }
            lines += [f"{now:.2f},{OWN},{name},{value}\n" for name, value in own_metrics.items() if value is not None]
            self._write(self._metrics, "".join(lines))

    def watch_containers(self) -> None:
        """Start a thread that records the starts and exits of Warren's containers as they happen."""
        stream = open(os.path.join(self.folder, containerd_events.WATCH_FILE), "w", encoding="utf-8")  # noqa: SIM115
        self._write(stream, containerd_events.EventRecorder.COLUMNS + "\n")
        for address in set(self.sockets.values()) or [""]:
            self._recorders.append(containerd_events.EventRecorder(lambda line: self._write(stream, line), address))
            self._recorders[-1].start()

    def run(self, seconds: float) -> None:
        """Sample until ``seconds`` have passed or the sampler's folder is removed."""
        begin = sample_due = time.monotonic()
        scrape_at = folder_check_at = begin
        announced = False
        while sample_due - begin < seconds:
            now = time.monotonic()
            if now >= folder_check_at:
                folder_check_at = now + FOLDER_CHECK_INTERVAL
                if not os.path.isdir(self.folder):
                    return
            # Compare scheduled times, not actual times, so that jitter cannot postpone a scrape to the next sample.
            scrape_now = sample_due + self.interval / 2 >= scrape_at
            if scrape_now:
                scrape_at = sample_due + self.scrape
            self.tick(time.time(), pages=scrape_now)
            if not announced:
                announced = True
                sys.stdout.write(f"{READY}\n")
                sys.stdout.flush()
            # Keep to a fixed schedule, so that delays do not accumulate. Samples missed during a stall are skipped.
            sample_due += self.interval * max(1, -(-(time.monotonic() - sample_due) // self.interval))
            while sample_due - time.monotonic() > REQUEST_POLL_INTERVAL:
                time.sleep(REQUEST_POLL_INTERVAL)
                self._start_captures()
            time.sleep(max(0.0, sample_due - time.monotonic()))

    def close(self) -> None:
        """Stop recording container events, and close the output files."""
        self.captures.close()
        for log in self.worker_logs.values():
            log.close()
        for recorder in self._recorders:
            recorder.close()
        for stream in (self._resources, self._metrics, self._unreadable):
            try:
                stream.close()
            except OSError:
                pass

    def _start_captures(self) -> None:
        """Capture the profiles that the controller requested, and the heap of any process over its memory limit."""
        request = self.captures.read_new_requests()
        request_by_kind = {"manager": request}
        if request:
            reason, seconds = request
            if captures.CONTAINERS in reason.split("+"):
                request_by_kind["worker"] = (captures.CONTAINERS, seconds)
        for state in self.states:
            name, kind, url = state.target.name, state.target.kind, state.target.profiles_url
            rss = state.rss or state.last_metrics.get("process_resident_memory_bytes", 0)
            capture_request = request_by_kind.get(kind)
            heap_capture_due = self.captures.should_capture_heap(name, kind, rss)
            if not (url and (capture_request or heap_capture_due)):
                continue
            if not self._serves_own_page(state):
                self.captures.record_error(name, "it is not running, or another process has its profiling port")
                continue
            if capture_request:
                self.captures.start(name, url, *capture_request)
            if heap_capture_due:
                self.captures.start_heap_capture(name, url)

    def _connections_line(self, state: TargetState, now: float) -> str:
        """Return the line for metrics.csv with the open connections of a manager without an embedded worker."""
        if state.target.kind != "manager" or state.target.name in self.hybrids or state.pid is None:
            return ""
        count, counted_at = state.connections
        if state.file_count != counted_at:  # reading the socket tables is expensive
            count = open_files.count_connections(state.pid)
            state.connections = (count, state.file_count)
        return "" if count is None else _metric_line(now, state.target.name, open_files.CONNECTIONS, count)

    @staticmethod
    def _disk_lines(state: TargetState, now: float) -> str:
        """Return the lines for metrics.csv that record the disk usage of a manager or worker."""
        if state.target.kind not in ("manager", "worker") or state.pid is None:
            return ""
        if state.target.kind == "manager" and len(state.data_files) < len(disk_and_network.SIZES):
            state.data_files = disk_and_network.data_files(state.pid)
        if state.growth is None and (folder := data_folder.find(state.pid, state.data_files)):
            state.growth = data_folder.FolderGrowth(folder)
        metrics = disk_and_network.usage(state.pid, state.data_files) | (state.growth.metrics() if state.growth else {})
        return "".join(_metric_line(now, state.target.name, name, value) for name, value in metrics.items())

    def _record_unreadable(self, source: str, state: TargetState, records: list[str]) -> None:
        """Record the number of unparsable records, with the first one as an example."""
        if records:
            example = " ".join(records[0].split())[:1000]
            cells = (source, state.target.name, str(len(records)), example)
            self._write(self._unreadable, ",".join(map(csv_cells.format_cell, cells)) + "\n")

    def _sample_target(self, state: TargetState, now: float, clock: float) -> str:
        """Sample the target, and return its line for resources.csv.

        Returns "" if the process is not running and an earlier line already says so. Raises ValueError if the process's
        resource usage cannot be parsed.
        """
        usage = process_table.parse_usage(state.pid) if state.pid is not None else None
        if usage is None or usage.start != state.start:
            search_everywhere = clock >= state.search_at
            if search_everywhere:
                state.search_at = clock + SEARCH_INTERVAL
            state.pid = self._find(state.target, everywhere=search_everywhere)
            if state.pid is not None and state.target.kind == "worker":
                node_id = warren_nodes.command(state.pid).node_id
                state.node_id = state.node_id or node_id
                if node_id != state.node_id:  # after a worker's end, the search finds another one on its host
                    state.pid = None
            usage = process_table.parse_usage(state.pid) if state.pid is not None else None
            state.start, state.data_files, state.growth = usage.start if usage is not None else "", {}, None
        if usage is None:
            state.pid = None
            if state.absent:
                return ""
            state.absent = True
            return f"{now:.2f},{csv_cells.format_cell(state.target.name)},,,,,,,\n"
        state.absent, state.seen, state.rss = False, True, usage.rss
        state.file_count = usage.open_files
        return self._usage_line(now, state.target.name, usage)

    def _find(self, target: Target, *, everywhere: bool) -> int | None:
        if not target.node:
            return find(target, everywhere=everywhere)[0]
        node_pid = next(state.pid for state in self.states if state.target.name == target.node)
        return embedded.daemon_of(node_pid) if node_pid and everywhere else None

    def _scrape_target(self, state: TargetState, now: float, clock: float) -> str:
        """Scrape the target's page if that is due, and return the new lines for metrics.csv."""
        target = state.target
        url = target.metrics_url or target.pprof_url
        if url is None or clock < state.page_at or (not target.metrics_url and self.rounds % SCRAPES_PER_PROFILE):
            return ""
        began = time.monotonic()
        try:
            if state.owner is None or state.owner[0] != state.pid:
                state.owner = (state.pid or 0, self._serves_own_page(state))
            if not state.owner[1]:
                return self._mark_unavailable(state, now)
            page = metrics_page.get(url, SCRAPE_TIMEOUT, first_line=not target.metrics_url)
            received_at = now + time.monotonic() - clock
            metrics = self._parse(state, page)
            self.scrapes += 1
            state.failures, state.answered = 0, True
        except (OSError, ValueError):
            state.owner = None
            # Back off exponentially: retry soon after a brief failure, and less often if the page stays down.
            state.page_at = clock + min(MAX_SCRAPE_BACKOFF, self.scrape * 2**state.failures)
            state.failures += 1
            self.scrapes_failed += state.answered
            return self._mark_unavailable(state, now)
        finally:
            self.scrape_seconds += time.monotonic() - began
        changed = [
            (name, value)
            for name, value in metrics.items()
            if name in COUNTERS or state.last_metrics.get(name) != value
        ]
        unavailable_line = "" if GOROUTINES in metrics else self._mark_unavailable(state, now)
        state.last_metrics = metrics
        lines = (
            _metric_line(received_at if name in COUNTERS else now, target.name, name, f"{value:.15g}")
            for name, value in changed
        )
        return unavailable_line + "".join(lines)

    def _parse(self, state: TargetState, text: str) -> dict[str, float]:
        """Return the metrics on a target's page. Raises ValueError if the page is not of the expected kind."""
        bad_lines: list[str] = []
        try:
            if state.target.metrics_url:
                metrics = metrics_page.parse_metrics(text, bad_lines.append)
            else:
                metrics = {GOROUTINES: float(metrics_page.parse_goroutine_count(text))}
        except ValueError:
            if state.answered:  # report a parse error only if an earlier scrape of this page succeeded
                self._record_unreadable(PAGE, state, [text or "an empty page"])
            raise
        state.expected |= metrics.keys() & REQUIRED_METRICS
        self._record_unreadable(
            PAGE, state, bad_lines or [f"a page without {name}" for name in sorted(state.expected - metrics.keys())]
        )
        return metrics

    @staticmethod
    def _mark_unavailable(state: TargetState, now: float) -> str:
        """Return a metrics.csv line that marks the goroutine count as unknown, or "" if it is already marked.

        Also clears the cached values, so that the next successful scrape is written in full.
        """
        previous, state.last_metrics = state.last_metrics, {}
        return _metric_line(now, state.target.name, GOROUTINES, "") if GOROUTINES in previous else ""

    @staticmethod
    def _container_lines(state: TargetState, now: float, scan: containers.ContainerUsage | None) -> str:
        """Return metrics.csv lines with a worker's container count and memory, or "" if it never had a container."""
        if scan is None or not (scan.count or state.contained):
            return ""
        state.contained = True
        values = zip(CONTAINERS, (scan.count, scan.memory, scan.shims))
        return "".join(_metric_line(now, state.target.name, name, value) for name, value in values)

    def _log_lines(self) -> str:
        """Return the metrics.csv lines for the logs that have grown or got a failed heartbeat since the last sample."""
        changes = [(name, heartbeat_errors.METRIC, log.count) for name, log in self.worker_logs.items() if log.poll()]
        changes += [(name, log_times.METRIC, log.total) for name, log in self.log_files.items() if log.poll()]
        now = time.time()
        return "".join(_metric_line(now, *change) for change in changes)

    def _contention_lines(self, now: float) -> str:
        """Return metrics.csv lines with the CPU contention counters.

        They are read at every sample, so that they can be correlated with individual slow calls.
        """
        managers = [state for state in self.states if state.target.kind == "manager"]
        hollow = [state for state in self.states if state.target.stats_file]
        host = {HOST_CPU_BUSY: process_table.machine_cpu_seconds(), HOST_CPU_STOLEN: process_table.steal_seconds()}
        lines = [f"{now:.2f},{OWN},{name},{value:.2f}\n" for name, value in host.items() if value is not None]
        lines += [self._cpu_wait_lines(state, now) for state in hollow]
        return "".join(lines + [self._cpu_time_line(state) + self._cpu_wait_lines(state, now) for state in managers])

    @staticmethod
    def _cpu_time_line(state: TargetState) -> str:
        """Return a metrics.csv line with a manager's CPU time, stamped with the time of the reading."""
        cpu_seconds = None if state.pid is None else process_table.cpu_clock(state.pid)
        return (
            "" if cpu_seconds is None else _metric_line(time.time(), state.target.name, CPU_USED, f"{cpu_seconds:.4f}")
        )

    @staticmethod
    def _cpu_wait_lines(state: TargetState, now: float) -> str:
        """Return metrics.csv lines with the total time that a process has waited for a CPU.

        For a manager that is currently idle, add a line that says so.
        """
        waited = None if state.pid is None else process_table.cpu_wait_seconds(state.pid)
        if waited is None or state.pid is None:
            return ""
        name = csv_cells.format_cell(state.target.name)
        line = f"{now:.2f},{name},{CPU_WAITED},{waited:.3f}\n"
        if state.target.kind != "manager":
            return line
        # Take a new timestamp: on a busy host, this check happens noticeably later than the start of the sample.
        idle_line = f"{time.time():.2f},{name},{CPU_IDLE},1\n" if process_table.is_runnable(state.pid) is False else ""
        return line + idle_line

    def _serves_own_page(self, state: TargetState) -> bool:
        """Return whether the target's metrics or pprof page is served by the target's own process.

        If that process was never found, return True unless another target or node listens on the page's port.
        """
        if state.pid is not None or state.seen:
            return state.pid is not None and serves_metrics_page(state.target, state.pid)
        url = urlsplit(state.target.metrics_url or state.target.pprof_url or "")
        port = url.port or 80
        if any(process_table.is_listening(other.pid, port) for other in self.states if other.pid is not None):
            return False
        return serves_metrics_page(state.target, None)

    @staticmethod
    def _usage_line(now: float, name: str, usage: process_table.Usage | None) -> str:
        if usage is None:
            return ""
        files = "" if usage.open_files is None else usage.open_files
        threads = "" if usage.threads is None else usage.threads
        cpu = "" if usage.cpu is None else f"{usage.cpu:.2f}"
        private = "" if usage.private is None else usage.private
        name = csv_cells.format_cell(name)
        return f"{now:.2f},{name},{usage.pid},{usage.start},{usage.rss},{private},{cpu},{files},{threads}\n"

    @staticmethod
    def _write(stream: IO[str], text: str) -> None:
        """Write and flush the text, ignoring errors: a full disk loses data, but must not stop the sampler."""
        try:
            stream.write(text)
            stream.flush()
        except OSError:
            pass


def load(path: str) -> tuple[list[Target], SamplingOptions]:
    """Return the targets and the other settings from a settings file. Raises StateFolderError, OSError, ValueError."""
    with state_folder.open_trusted(path) as stream:
        settings = json.load(stream)
    return [Target(**raw) for raw in settings.pop("targets")], settings


def _exit_on_signal(_number: int, _frame: FrameType | None) -> None:
    raise SystemExit(0)


def main(arguments: list[str]) -> int:
    """Run the sampler. The only argument is the settings file; output is written to the same folder."""
    targets, settings = load(arguments[0])
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, _exit_on_signal)
    interval = settings["interval"] if process_table.has_proc() else max(MIN_PS_INTERVAL, settings["interval"])
    sampler = Sampler(targets, os.path.dirname(arguments[0]), interval, settings["scrape"])
    sampler.captures = captures.Captures(sampler.folder, settings.get("memory_limits", {}))
    sampler.hybrids = settings.get("hybrids", [])
    sampler.worker_logs = {
        name: heartbeat_errors.Follower(log) for name, log in settings.get("worker_logs", {}).items()
    }
    sampler.log_files = {name: log_times.Growth(log) for name, log in settings.get("log_files", {}).items()}
    sampler.sockets = settings.get("sockets", {})
    if settings.get("images"):
        sampler.watch_containers()
    try:
        sampler.run(settings["seconds"])
    finally:
        sampler.close()
    return 0
