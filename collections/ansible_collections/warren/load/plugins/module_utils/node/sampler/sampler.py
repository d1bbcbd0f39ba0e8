# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts and stops the sampler (node/sampler/resource_sampling.py) on a host, and collects its results."""

from __future__ import annotations

import gzip
import json
import os
import platform
import shutil
import statistics
import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict

from ...records import hollow_log
from ...records.measurements.processes import ProcessRow, SamplerRow
from ...records.measurements.resources import HollowStats, NotFound
from ...records.record import NULL
from ...records.sampling import SamplerResult, Watch
from ...records.shapes import load
from ...records.unreadable import UnreadableTally
from ...text.units import all_of
from ..containers import containerd, containerd_events
from ..processes import embedded, identity, supervision
from ..processes.targets import CONTAINERD, Target, embedded_containerd, find, serves_metrics_page
from ..state import state_folder
from ..system import process_table, standalone
from . import (
    captures,
    data_folder,
    disk_and_network,
    fleet_stats,
    log_lines,
    log_times,
    process_rows,
    resource_sampling,
    retention,
    unpacking,
    worker_output,
)
from .cpu_contention import add_contention, own_cpu_share
from .data_gaps import LOST, is_hybrid, missing_data_notes, no_data_message, why_not_found
from .growth_rates import MIN_MEMORY_WINDOW
from .process_rows import add_counters, add_heartbeat_errors, row_from_metrics, row_from_samples, sampler_row
from .series_files import ProcessSeries, data_lines, read_metric, read_metrics, read_parse_failures, read_series

FILES = {"resources": "resources.csv", "metrics": "metrics.csv"}
LOG_SOURCE = "the log"  # the source name shown in warnings about log lines that cannot be parsed
STALE_SECONDS = 60.0  # if a sample is overdue by this long, assume that the sampler cannot write its files
READY_TIMEOUT = 15.0
BUSY_PERCENT = 25.0  # above this share of a core, a process gets a final CPU profile, in case it exceeds a limit
COST_PROFILE_SECONDS = 11  # longer than the periods of the scheduler and the reconciler
KINDS = ("manager", "worker", "other")
IN_MANAGER = (
    "{} runs inside its host's manager (Warren's hybrid mode), so the manager's memory and CPU figures cover both."
)


def start(
    folder: str,
    run_id: str,
    targets: list[Target],
    *,
    interval: float,
    scrape: float,
    seconds: float,
    images: Sequence[str] = (),
    images_pulled: bool | None = None,
    memory_limits: Mapping[str, float] | None = None,
    peers: Mapping[str, str] | None = None,
    sockets: Mapping[str, str] | None = None,
    time_syncs: bool = True,
    for_trends: bool = False,
) -> tuple[int, str]:
    """Start a sampler that runs for at most ``seconds``, replacing the sampler of any earlier run.

    Returns (pid of the new sampler, run id of the replaced sampler or ""). Raises SupervisionError.

    If ``images`` lists the run's container images, the sampler also records container events. ``images_pulled`` says
    whether those images were already pulled, and is stored for collect(). The `sampler` module documents
    ``memory_limits`` and ``peers``. For ``for_trends``, see unpacking.py.
    """
    replaced_run_id = stop(folder)
    supervision.remove([folder])
    state_folder.make(folder)
    pids = {target.name: find(target)[0] for target in targets if target.kind != "other"}
    manager_pids = {target.name: pids[target.name] for target in targets if target.kind == "manager"}
    embedding = [(node, pid) for node in targets if (pid := pids.get(node.name)) and embedded.daemon_of(pid)]
    round_trips = {name: disk_and_network.measure_round_trip(address) for name, address in (peers or {}).items()}
    log_paths = {target.name: _log_location(target) or "" for target in targets}
    hybrids = [target.name for target in targets if is_hybrid(target)]
    workers = [target for target in targets if target.kind == "worker" or target.name in hybrids]
    log_files = {name: path for name, path in log_paths.items() if os.path.isfile(path)}
    for target in workers:
        stderr = worker_output.stderr_file(pids[target.name], log_paths[target.name])
        log_paths[worker_output.STDERR.format(target.name)] = stderr
    settings = {
        "hybrids": hybrids,
        "worker_logs": {target.name: log_files[target.name] for target in workers if target.name in log_files},
        "log_files": log_files,
        "sockets": dict(sockets or {}),
        "run_id": run_id,
        "memory_limits": dict(memory_limits or {}),
        "syncs": {
            name: disk_and_network.measure_sync_times(pid) for name, pid in manager_pids.items() if pid and time_syncs
        },
        "round_trips": {name: ms for name, ms in round_trips.items() if ms is not None},
        "targets": [asdict(target) for target in (*targets, *(embedded_containerd(node) for node, _pid in embedding))],
        "interval": interval,
        "scrape": scrape,
        "seconds": seconds,
        "images": list(images),
        "image_at_hand": images_pulled,
        "stats": {target.name: fleet_stats.read(target.stats_file) for target in targets if target.stats_file},
    }
    log_positions = {name: asdict(log_lines.end_position(path)) for name, path in log_paths.items() if path}
    for name, content in (("settings.json", settings), ("logs.json", log_positions)):
        state_folder.write(os.path.join(folder, name), json.dumps(content))
    record, _seconds = supervision.start(
        supervision.SupervisedProgram(
            name="sampler",
            argv=[*standalone.command(resource_sampling, folder), os.path.join(folder, "settings.json")],
            pid_file=os.path.join(folder, "pid.json"),
            log_file=os.path.join(folder, "log"),
            chdir=folder,
            labels={"run_id": run_id},
            ready_pattern=f"^{resource_sampling.READY}$",
            ready_timeout=READY_TIMEOUT,
        )
    )
    # Only now, so that the first sample has the peak.
    unpacked = {node.name: unpacking.end(node, pid, hasten=for_trends) for node, pid in embedding}
    state_folder.write(os.path.join(folder, "settings.json"), json.dumps(settings | {"unpacked": unpacked}))
    return record.pid, replaced_run_id


def running_pid(folder: str, run_id: str) -> int | None:
    """Return the pid of the sampler that writes to ``folder`` for this run, or None if there is none."""
    record = identity.running_record(os.path.join(folder, "pid.json"))
    return record.pid if record is not None and record.labels.get("run_id") == run_id else None


def sync_times(folder: str) -> dict[str, float]:
    """Return the median time in ms of a disk sync, by manager, as start() measured it."""
    syncs = resource_sampling.load(os.path.join(folder, "settings.json"))[1]["syncs"]
    return {name: statistics.median(times) for name, times in syncs.items() if times}


def unreadable_at_start(folder: str, targets: Sequence[Target]) -> dict[str, list[str]]:
    """Return what the first sample lacks, by name: `process`, `memory`, `goroutines` or `open_files`.

    The memory of a process that cannot be read may still be on its metrics page.
    """
    series = read_series(os.path.join(folder, FILES["resources"]))
    metrics = read_metrics(os.path.join(folder, FILES["metrics"]))
    unreadable = {}
    for target in (target for target in targets if target.kind != "other"):
        samples, target_metrics = series.get(target.name, ProcessSeries()), metrics.get(target.name, {})
        readable = {
            "process": samples.times,
            "memory": samples.times or row_from_metrics(target, target_metrics),
            "goroutines": resource_sampling.GOROUTINES in target_metrics,
            "open_files": any(count is not None for count in samples.open_files),
        }
        if lacking := [resource for resource, is_readable in readable.items() if not is_readable]:
            unreadable[target.name] = lacking
    return unreadable


def stop(folder: str) -> str:
    """Stop the sampler that writes to ``folder``. Return its run id, or "" if no sampler was running."""
    record = identity.running_record(os.path.join(folder, "pid.json"))
    supervision.stop(os.path.join(folder, "pid.json"), 5.0)
    return record.labels.get("run_id", "?") if record is not None else ""


def collect(
    folder: str,
    run_id: str,
    window: tuple[float | None, float | None],
    min_trend_seconds: float = MIN_MEMORY_WINDOW,
    retired: Sequence[str] = (),
) -> SamplerResult:
    """Stop the sampler, and return a summary of its data and the paths of its gzipped data files.

    The size of the summary depends on the number of processes, not on the length of the run. Records that could not
    be parsed are listed in ``unreadable``, except for containerd's, which are listed in the ``containerd``
    entry.

    ``window`` is the period of steady load, in Unix seconds. Trends are reported only if it lasts at least
    ``min_trend_seconds`` seconds. ``retired`` are the containers to look up in the logs of hollow workers.
    """
    try:
        targets, settings = resource_sampling.load(os.path.join(folder, "settings.json"))
        with open(os.path.join(folder, "logs.json"), encoding="utf-8") as stream:
            log_positions = {name: log_lines.LogPosition(**raw) for name, raw in json.load(stream).items()}
    except (OSError, ValueError, TypeError):
        return _empty_result(f"There is no process data for {platform.node()}: no sampler was started there.")
    if settings["run_id"] != run_id:
        return _empty_result(
            f"There is no process data for {platform.node()}: its sampler belongs to run {settings['run_id']}."
        )
    # A process may exit after the last sample, so this function also checks which processes are still running.
    was_running = bool(stop(folder))
    data = _SamplerData(folder, settings, log_positions, was_running)
    result = SamplerResult(rows=[], containerd=NULL, unavailable=[])
    capturer = captures.Captures(folder, {})
    _ProcessSummary(data, targets, capturer, result).add_all(window, min_trend_seconds)
    result.unavailable += _sampling_gaps(data)
    result.sampler = _own_row(data, window, [target.name for target in targets if target.kind == CONTAINERD]) or NULL
    result.files = [_compress(folder, name) for name in FILES.values()]
    result.unreadable = data.unreadable.rows()
    result.captures = capturer.pack()
    result.capture_errors = capturer.errors()
    _add_hollow_workers(result, data, targets, retired)
    if settings["images"]:
        result.containerd = _without_ends_of_nodes(_container_lifetimes(data), data, targets)
    return result


class _SamplerData:
    """The data of a sampler that has just been stopped. ``was_running`` is false if it had already ended."""

    def __init__(
        self,
        folder: str,
        settings: resource_sampling.SamplingOptions,
        log_positions: dict[str, log_lines.LogPosition],
        was_running: bool,
    ) -> None:
        self.folder = folder
        self.settings = settings
        self.log_positions = log_positions
        self.was_running = was_running
        # Record the time at which sampling ended, because any later resource use belongs to the next run.
        self.stopped_at = time.time()
        self.metrics_file = os.path.join(folder, FILES["metrics"])
        resources_file = os.path.join(folder, FILES["resources"])
        self.unreadable = read_parse_failures(os.path.join(folder, resource_sampling.UNREADABLE_FILE))
        self.series = read_series(resources_file, self.unreadable.callback_for(FILES["resources"]))
        self.metrics = read_metrics(self.metrics_file, self.unreadable.callback_for(FILES["metrics"]))
        self.goroutines = read_metric(self.metrics_file, resource_sampling.GOROUTINES)
        self.own_series = self.series.pop(resource_sampling.OWN, ProcessSeries())

    @property
    def last_sample_age(self) -> float:
        """The seconds from the last sample to the stop. There must be a sample."""
        return self.stopped_at - self.own_series.times[-1]


class _ProcessSummary:
    """Adds a row for each sampled process to ``result``, and the reasons why any data is missing."""

    def __init__(
        self,
        data: _SamplerData,
        targets: Sequence[Target],
        capturer: captures.Captures,
        result: SamplerResult,
    ) -> None:
        self._data = data
        self._targets = targets
        self._capturer = capturer
        self._result = result
        self._names_by_note: dict[str, list[str]] = {}

    def add_all(self, window: tuple[float | None, float | None], min_trend_seconds: float) -> None:
        """Add every target. The arguments are those of collect()."""
        data = self._data
        for target in self._targets:
            samples = data.series.get(target.name, ProcessSeries())
            metrics = data.metrics.get(target.name, {})
            if not samples.times:
                if not target.node:
                    self._add_unsampled(target, samples, row_from_metrics(target, metrics))
                continue
            if not target.transient and not samples.absent:
                samples.absent = not process_table.is_running(*samples.identities[-1])
            goroutines = data.goroutines.get(target.name)
            unpacked = data.settings.get("unpacked", {}).get(target.name)
            row = row_from_samples(target, samples, metrics, window, goroutines, min_trend_seconds, unpacked)
            if target.node:
                process_rows.complete_containerd(row, samples, data.series[target.node], data.settings["interval"])
                self._result.rows.append(row | ProcessRow(node=target.node, host=platform.node()))
            else:
                self._add_row(target, samples, row)
        self._result.unavailable += [note.format(all_of(names)) for note, names in self._names_by_note.items()]
        rows = self._result.rows
        add_contention(rows, data.series, data.metrics_file, window)
        add_counters(rows, data.series, data.metrics_file)
        add_heartbeat_errors(rows, data.log_positions, data.metrics_file)

    def _add_unsampled(self, target: Target, samples: ProcessSeries, row: ProcessRow | None) -> None:
        """Say why a target has no samples, and add the ``row`` from its metrics page if there is one."""
        if target.transient:
            if row is not None:
                self._add_row(target, samples, row)
            return
        if target.kind == "worker" and any(is_hybrid(other) for other in self._targets):
            self._result.unavailable.append(IN_MANAGER.format(target.name))
            self._result._in_manager += [target.name]
            return
        why = why_not_found(target)
        if why:
            self._result.not_found += [NotFound(name=target.name, kind=target.kind, why=why)]
        if row is not None:
            self._add_row(target, samples, row, explain_gaps=not why)
        elif not why:
            self._result.unavailable.append(no_data_message(target))

    def _add_row(self, target: Target, samples: ProcessSeries, row: ProcessRow, *, explain_gaps: bool = True) -> None:
        """Complete a process's row, and add it with its notes."""
        data = self._data
        row.host = platform.node()
        if target.kind != "other":
            _add_disk_use(row, data, target)
        if target.kind == "manager":
            _add_manager_figures(row, data, target, samples)
        if data.settings.get("memory_limits"):
            _capture_suspects(self._capturer, target, row)
        counts = _add_log(row, data, target)
        if target.name in data.settings.get("hybrids", ()):
            row.hybrid = True
        if target.kind == "worker" or row.hybrid:
            output = worker_output.summarise(target.name, row.pid, data.log_positions, counts)
            self._result._worker_logs += [output]
        self._result.rows.append(row)
        notes = missing_data_notes(target, row) if explain_gaps else []
        if counts is not None and counts.lost:
            notes.append(LOST)
        for note in notes:
            self._names_by_note.setdefault(note, []).append(target.name)


def _add_disk_use(row: ProcessRow, data: _SamplerData, target: Target) -> None:
    metrics = data.metrics.get(target.name, {})
    syncs = data.settings.get("syncs", {}).get(target.name, [])
    row.disk = disk_and_network.disk_row(syncs, metrics, row.restarts or 0)
    row.grown_files = disk_and_network.largest_files(metrics, data_folder.GROWTH)
    row.rewritten_files = disk_and_network.largest_files(metrics, data_folder.REWRITTEN)


def _add_manager_figures(row: ProcessRow, data: _SamplerData, target: Target, samples: ProcessSeries) -> None:
    row.round_trips = data.settings.get("round_trips", {})
    ran_throughout = samples.times and not (row.ended or row.restarts)
    if ran_throughout:
        row.retained = retention.measure(target, samples, data.metrics_file)


def _add_log(row: ProcessRow, data: _SamplerData, target: Target) -> log_lines.LevelCounts | None:
    """Add a summary of the process's log to its row. Return the log's counts, or None if it cannot be read."""
    log_start = data.log_positions.get(target.name)
    counts = log_lines.count_since(log_start) if log_start is not None else None
    if log_start is None or counts is None:
        row.log = NULL
        return None
    log = counts.row()
    sizes = read_metric(data.metrics_file, log_times.METRIC) if counts.first_ends else {}
    times = log_times.of_first_errors(counts, log_start, sizes.get(target.name, {}))
    for group in log.error_groups:
        group.at = times.get(group.first)
    if row.ended:
        log.last_lines = counts.ending()
    if counts.unreadable:
        data.unreadable.add(LOG_SOURCE, counts.first["unreadable"], target.name, counts.unreadable)
    if counts.lost:
        log.lost = True
    row.log = log
    return counts


def _sampling_gaps(data: _SamplerData) -> list[str]:
    """Return messages about data that is missing for every process on the host."""
    messages = []
    if not data.was_running and data.own_series.times:
        messages.append(
            f"The sampler on {platform.node()} ended {data.last_sample_age:.0f} s before the run did: there is "
            "no data for that time."
        )
    if not process_table.has_proc():
        messages.append(
            f"{platform.node()} has no /proc: its processes were sampled with ps, without open files and threads."
        )
    return messages


def _own_row(
    data: _SamplerData, window: tuple[float | None, float | None], containerds: Sequence[str]
) -> SamplerRow | None:
    """Return the row of the sampler itself, or None if it took no sample."""
    row = sampler_row(data.own_series, data.metrics.get(resource_sampling.OWN, {}), data.settings["interval"])
    if not row:
        return row
    row.free = disk_and_network.free_megabytes(data.folder) or NULL
    # The busy time is from /proc/stat, so it takes the machine's CPUs, whatever our quota or affinity.
    counted = [series for name, series in data.series.items() if name not in containerds]  # as the containers' CPU
    share = own_cpu_share([data.own_series, *counted], data.metrics_file, window, os.cpu_count() or 1)
    row.own_cpu = None if share is None else round(share, 1)
    row.machine = process_table.boot_id()[:8]
    row.missed = 0.0 if data.was_running else round(data.last_sample_age, 1)
    return row


def _add_hollow_workers(
    result: SamplerResult, data: _SamplerData, targets: Sequence[Target], retired: Sequence[str]
) -> None:
    """Add the hollow workers' statistics, their containers' exits, and when the ``retired`` containers stopped."""
    stats = {target.name: fleet_stats.read(target.stats_file) for target in targets if target.stats_file}
    result.hollow = [
        fleet_stats.stats_between(load(HollowStats, data.settings["stats"][name]), latest)
        for name, latest in stats.items()
        if latest
    ]
    paths = [target.stats_file for target in targets if target.stats_file]
    since = data.own_series.times[0] if data.own_series.times else data.stopped_at
    for path in paths:
        exits, misses = hollow_log.read_exits(path, since)
        if exits:
            result._exits = {**result._exits, **exits}
            result._missed_heartbeats = {**result._missed_heartbeats, **misses}
    if retired:
        result._stops = {name: at for path in paths for name, at in hollow_log.read_stops(path, set(retired)).items()}


def _container_lifetimes(data: _SamplerData) -> Watch:
    """Return what the watch of containerd recorded. If the sampler died or hung, the watch ends at its last sample."""
    unreadable = UnreadableTally()
    watch_file = os.path.join(data.folder, containerd_events.WATCH_FILE)
    lines = data_lines(watch_file, unreadable.callback_for(containerd_events.WATCH_FILE))
    lifetimes = containerd_events.parse_lifetimes(lines, unreadable.add)
    sample_times = data.own_series.times
    stale = bool(sample_times) and data.last_sample_age > data.settings["interval"] + STALE_SECONDS
    if (stale or not data.was_running) and lifetimes.until is None:
        lifetimes.until = sample_times[-1] if sample_times else lifetimes.since
    return lifetimes | Watch(unreadable=unreadable.rows(), image_at_hand=data.settings["image_at_hand"])


def _without_ends_of_nodes(watch: Watch, data: _SamplerData, targets: Sequence[Target]) -> Watch:
    """Leave out the outages of embedded containerds that went down with their nodes."""
    watched = data.settings.get("sockets", {})
    pairs = [
        (data.series.get(target.name), data.series.get(target.node or ""))
        for target in targets
        if target.node in watched
    ]

    def is_end_of_node(at: float) -> bool:
        interval = data.settings["interval"]
        return any(own and node and process_rows.ended_with_node(own, node, interval, at) for own, node in pairs)

    outages = [outage for outage in watch.silent if not is_end_of_node(outage[0])]
    return watch | Watch(silent=outages, ended_with_node=True) if len(outages) < len(watch.silent) else watch


def _capture_suspects(capturer: captures.Captures, target: Target, row: ProcessRow) -> None:
    """Profile each resource that a process may have overused. Timing has ended, so this skews no measurement."""
    leaks = [resource for resource, retained in row.retained.items() if retained.leaks]
    rises, pid = [*row.rises, *leaks], row.pid
    busy = target.kind != "other" and (row.cpu_share.value or 0) > BUSY_PERCENT
    if not ((rises or busy) and pid and target.profiles_url) or row.ended:
        return
    if not serves_metrics_page(target, pid):
        return
    if busy:
        capturer.take(target.name, target.profiles_url, captures.COST, "cpu", COST_PROFILE_SECONDS)
    if "goroutines" in rises:
        capturer.take(target.name, target.profiles_url, captures.LEAKS, "goroutine")
    if "memory" in rises:
        capturer.take(target.name, target.profiles_url, captures.MEMORY, "heap")


def images_present(images: Sequence[str], sockets: Sequence[str] = ()) -> bool | None:
    """Return whether containerd already has all of the images, or None if containerd cannot be queried."""
    try:
        return not any(containerd.missing_images(address, images) for address in sockets or [containerd.socket_path()])
    except containerd.ContainerdError:
        return None


def _log_location(target: Target) -> str | None:
    """Return the location of the target's log, or None. A short-lived target's log is found only if configured."""
    pid = None if target.transient else find(target)[0]
    return log_lines.find_log(target.log_file, pid, "other" if target.transient else target.kind)


def _empty_result(sentence: str) -> SamplerResult:
    return SamplerResult(rows=[], containerd=NULL, unavailable=[sentence], unreadable=[], sampler=NULL, files=[])


def _compress(folder: str, name: str) -> str:
    """Gzip a file in the folder, and return the path of the compressed copy."""
    path = os.path.join(folder, name)
    try:
        with open(path, "rb") as plain, gzip.open(path + ".gz", "wb", compresslevel=6) as packed:
            shutil.copyfileobj(plain, packed)
    except OSError:
        pass  # probably a full disk; the computed summary is still returned
    return path + ".gz"
