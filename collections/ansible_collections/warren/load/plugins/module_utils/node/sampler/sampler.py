# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts and stops the sampler (node/sampler/resource_sampling.py) on a host, and collects its results.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import gzip
import json
import os
import platform
import shutil
import statistics
import sys
import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from typing import TYPE_CHECKING

from ansible_collections.warren.load.plugins.module_utils import hollow_log
from ansible_collections.warren.load.plugins.module_utils.node import (
    containerd,
    containerd_events,
    identity,
    process_table,
    standalone,
    state_folder,
    supervision,
)
from ansible_collections.warren.load.plugins.module_utils.units import all_of
from ansible_collections.warren.load.plugins.module_utils.unreadable import Tally

from . import (
    captures,
    data_folder,
    disk_and_network,
    fleet_stats,
    log_lines,
    resource_sampling,
    retention,
    worker_output,
)
from .cpu_contention import add_contention, own_cpu_share
from .data_gaps import LOST, is_hybrid, missing_data_notes, no_data_message, why_not_found
from .growth_rates import MIN_MEMORY_WINDOW
from .process_rows import add_counters, add_heartbeat_errors, row_from_metrics, row_from_samples, sampler_row
from .series_files import Series, data_lines, read_metric, read_metrics, read_parse_failures, read_series

if TYPE_CHECKING:
    from .row_types import ProcessRow, SamplerResults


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
    targets: list[resource_sampling.Target],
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
) -> tuple[int, str]:
    """Start a sampler that runs for at most ``seconds``, replacing the sampler of any earlier run.

    Returns (pid of the new sampler, run id of the replaced sampler or ""). Raises SupervisionError.

    If ``images`` lists the run's container images, the sampler also records container events. ``images_pulled`` says
    whether those images were already pulled, and is stored for collect(). The `sampler` module documents
    ``memory_limits`` and ``peers``.
    """
    replaced_run_id = stop(folder)
    supervision.remove([folder])
    state_folder.make(folder)
    manager_pids = {target.name: resource_sampling.find(target)[0] for target in targets if target.kind == "manager"}
    round_trips = {name: disk_and_network.measure_round_trip(address) for name, address in (peers or {}).items()}
    log_paths = {target.name: _log_location(target) or "" for target in targets}
    hybrids = [target.name for target in targets if is_hybrid(target)]
    workers = [target for target in targets if target.kind == "worker" or target.name in hybrids]
    worker_logs = {target.name: log_paths[target.name] for target in workers}
    for target in workers:
        stderr = worker_output.stderr_file(resource_sampling.find(target)[0], log_paths[target.name])
        log_paths[worker_output.STDERR.format(target.name)] = stderr
    settings = {
        "hybrids": hybrids,
        "worker_logs": {name: path for name, path in worker_logs.items() if os.path.isfile(path)},
        "sockets": dict(sockets or {}),
        "run_id": run_id,
        "memory_limits": dict(memory_limits or {}),
        "syncs": {
            name: disk_and_network.measure_sync_times(pid) for name, pid in manager_pids.items() if pid and time_syncs
        },
        "round_trips": {name: ms for name, ms in round_trips.items() if ms is not None},
        "targets": [asdict(target) for target in targets],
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
    program = standalone.write(os.path.join(folder, "sampler.pyz"), resource_sampling)
    record, _seconds = supervision.start(
        supervision.Program(
            name="sampler",
            argv=[sys.executable, "-I", program, os.path.join(folder, "settings.json")],
            pid_file=os.path.join(folder, "pid.json"),
            log_file=os.path.join(folder, "log"),
            chdir=folder,
            labels={"run_id": run_id},
            ready_pattern=f"^{resource_sampling.READY}$",
            ready_timeout=READY_TIMEOUT,
        )
    )
    return record.pid, replaced_run_id


def sync_times(folder: str) -> dict[str, float]:
    """Return the median time in ms of a disk sync, by manager, as start() measured it."""
    syncs = resource_sampling.load(os.path.join(folder, "settings.json"))[1]["syncs"]
    return {name: statistics.median(times) for name, times in syncs.items() if times}


def unreadable_at_start(folder: str, targets: Sequence[resource_sampling.Target]) -> dict[str, list[str]]:
    """Return what the first sample lacks, by name: `process`, `memory`, `goroutines` or `open_files`.

    The memory of a process that cannot be read may still be on its metrics page.
    """
    series = read_series(os.path.join(folder, FILES["resources"]))
    metrics = read_metrics(os.path.join(folder, FILES["metrics"]))
    unreadable = {}
    for target in (target for target in targets if target.kind != "other"):
        samples, target_metrics = series.get(target.name, Series()), metrics.get(target.name, {})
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
) -> SamplerResults:
    """Stop the sampler, and return a summary of its data and the paths of its gzipped data files.

    The size of the summary depends on the number of processes, not on the length of the run. Records that could not
    be parsed are listed under the key ``unreadable``, except for containerd's, which are listed in the ``containerd``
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
    # Record the time at which sampling ended, because any later resource use belongs to the next run.
    now = time.time()
    unreadable = read_parse_failures(os.path.join(folder, resource_sampling.UNREADABLE_FILE))
    series = read_series(os.path.join(folder, FILES["resources"]), unreadable.callback_for(FILES["resources"]))
    metrics = read_metrics(os.path.join(folder, FILES["metrics"]), unreadable.callback_for(FILES["metrics"]))
    goroutines = read_metric(os.path.join(folder, FILES["metrics"]), resource_sampling.GOROUTINES)
    own_series = series.pop(resource_sampling.OWN, Series())
    result: SamplerResults = {"rows": [], "containerd": None, "unavailable": [], "sampler": None, "files": []}
    names_by_note: dict[str, list[str]] = {}
    capturer = captures.Captures(folder, {})
    for target in targets:
        samples = series.get(target.name, Series())
        if samples.times and not target.transient and not samples.absent:
            samples.absent = not _is_running(samples.identities[-1])
        target_metrics = metrics.get(target.name, {})
        row = (
            row_from_samples(target, samples, target_metrics, window, goroutines.get(target.name), min_trend_seconds)
            if samples.times
            else row_from_metrics(target, target_metrics)
        )
        absent = not samples.times and not target.transient
        if absent and target.kind == "worker" and any(is_hybrid(other) for other in targets):
            result["unavailable"].append(IN_MANAGER.format(target.name))
            result.setdefault("_in_manager", []).append(target.name)
            continue
        why = why_not_found(target) if absent else ""
        if why:
            result.setdefault("not_found", []).append({"name": target.name, "kind": target.kind, "why": why})
        if row is None:
            result["unavailable"] += [no_data_message(target)] if absent and not why else []
            continue
        row["host"] = platform.node()
        if target.kind != "other":
            syncs = settings.get("syncs", {}).get(target.name, [])
            row["disk"] = disk_and_network.disk_row(syncs, target_metrics, row["restarts"])
            row["grown_files"] = disk_and_network.largest_files(target_metrics, data_folder.GROWTH)
            row["rewritten_files"] = disk_and_network.largest_files(target_metrics, data_folder.REWRITTEN)
        if target.kind == "manager":
            row["round_trips"] = settings.get("round_trips", {})
        ran_throughout = samples.times and not (row["ended"] or row["restarts"])
        if target.kind == "manager" and ran_throughout:
            row["retained"] = retention.measure(target, samples, os.path.join(folder, FILES["metrics"]))
        if settings.get("memory_limits"):
            _capture_suspects(capturer, target, row)
        log_start = log_positions.get(target.name)
        counts = log_lines.count_since(log_start) if log_start is not None else None
        row["log"] = counts.row() if counts is not None else None
        if row["log"] is not None and counts is not None and row["ended"]:
            row["log"]["last_lines"] = counts.ending()
        if counts is not None and counts.unreadable:
            unreadable.add(LOG_SOURCE, counts.first["unreadable"], target.name, counts.unreadable)
        if row["log"] is not None and counts is not None and counts.lost:
            row["log"]["lost"] = True
        if target.name in settings.get("hybrids", ()):
            row["hybrid"] = True
        if target.kind == "worker" or row.get("hybrid"):
            output = worker_output.summarise(target.name, row["pid"], log_positions, counts)
            result.setdefault("_worker_logs", []).append(output)
        result["rows"].append(row)
        notes = [] if why else missing_data_notes(target, row)
        for sentence in [*notes, *([LOST] if counts is not None and counts.lost else [])]:
            names_by_note.setdefault(sentence, []).append(target.name)
    result["unavailable"] += [sentence.format(all_of(names)) for sentence, names in names_by_note.items()]
    add_contention(result["rows"], series, os.path.join(folder, FILES["metrics"]), window)
    add_counters(result["rows"], series, os.path.join(folder, FILES["metrics"]))
    add_heartbeat_errors(result["rows"], log_positions, os.path.join(folder, FILES["metrics"]))
    if not was_running and own_series.times:
        result["unavailable"].append(
            f"The sampler on {platform.node()} ended {now - own_series.times[-1]:.0f} s before the run did: there is "
            "no data for that time."
        )
    if not process_table.has_proc():
        result["unavailable"].append(
            f"{platform.node()} has no /proc: its processes were sampled with ps, without open files and threads."
        )
    result["sampler"] = sampler_row(own_series, metrics.get(resource_sampling.OWN, {}), settings["interval"])
    if result["sampler"]:
        result["sampler"]["free"] = disk_and_network.free_megabytes(folder)
        # The busy time is from /proc/stat, so it takes the machine's CPUs, whatever our quota or affinity.
        share = own_cpu_share(
            [own_series, *series.values()], os.path.join(folder, FILES["metrics"]), window, os.cpu_count() or 1
        )
        result["sampler"]["own_cpu"] = None if share is None else round(share, 1)
        result["sampler"]["machine"] = process_table.boot_id()[:8]
        result["sampler"]["missed"] = 0.0 if was_running else round(now - own_series.times[-1], 1)
    result["files"] = [_compress(folder, name) for name in FILES.values()]
    result["unreadable"] = unreadable.rows()
    result["captures"], result["capture_errors"] = capturer.pack(), capturer.errors()
    stats = {target.name: fleet_stats.read(target.stats_file) for target in targets if target.stats_file}
    result["hollow"] = [
        fleet_stats.stats_between(settings["stats"][name], latest) for name, latest in stats.items() if latest
    ]
    for path in filter(None, (target.stats_file for target in targets)):
        exits, misses = hollow_log.read_exits(path, own_series.times[0] if own_series.times else now)
        if exits:
            result["_exits"] = {**result.get("_exits", {}), **exits}
            result["_missed_heartbeats"] = {**result.get("_missed_heartbeats", {}), **misses}
    if retired:
        logs = (hollow_log.read_stops(target.stats_file, set(retired)) for target in targets if target.stats_file)
        result["_stops"] = {name: stopped_at for log in logs for name, stopped_at in log.items()}
    if settings["images"]:
        unreadable_events = Tally()
        lines = data_lines(
            os.path.join(folder, containerd_events.WATCH_FILE),
            unreadable_events.callback_for(containerd_events.WATCH_FILE),
        )
        lifetimes = containerd_events.parse_lifetimes(lines, unreadable_events.add)
        stale = bool(own_series.times) and now - own_series.times[-1] > settings["interval"] + STALE_SECONDS
        if (stale or not was_running) and lifetimes["until"] is None:
            lifetimes["until"] = own_series.times[-1] if own_series.times else lifetimes["since"]
        result["containerd"] = {
            **lifetimes,
            "unreadable": unreadable_events.rows(),
            "image_at_hand": settings["image_at_hand"],
        }
    return result


def _capture_suspects(capturer: captures.Captures, target: resource_sampling.Target, row: ProcessRow) -> None:
    """Profile each resource that a process may have overused. Timing has ended, so this skews no measurement."""
    leaks = [resource for resource, retained in row.get("retained", {}).items() if retained["leaks"]]
    rises, pid, cpu = [*row.get("rises", {}), *leaks], row["pid"], row["cpu_share"]
    busy = target.kind != "other" and cpu is not None and (cpu["value"] or 0) > BUSY_PERCENT
    if not ((rises or busy) and pid and target.profiles_url) or row["ended"]:
        return
    if not resource_sampling.serves_metrics_page(target, pid):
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


def _log_location(target: resource_sampling.Target) -> str | None:
    """Return the location of the target's log, or None. A short-lived target's log is found only if configured."""
    pid = None if target.transient else resource_sampling.find(target)[0]
    return log_lines.find_log(target.log_file, pid, "other" if target.transient else target.kind)


def _is_running(identity: tuple[int, str]) -> bool:
    return process_table.start_time(identity[0]) == identity[1]


def _empty_result(sentence: str) -> SamplerResults:
    return {"rows": [], "containerd": None, "unavailable": [sentence], "unreadable": [], "sampler": None, "files": []}


def _compress(folder: str, name: str) -> str:
    """Gzip a file in the folder, and return the path of the compressed copy."""
    path = os.path.join(folder, name)
    try:
        with open(path, "rb") as plain, gzip.open(path + ".gz", "wb", compresslevel=6) as packed:
            shutil.copyfileobj(plain, packed)
    except OSError:
        pass  # probably a full disk; the computed summary is still returned
    return path + ".gz"
