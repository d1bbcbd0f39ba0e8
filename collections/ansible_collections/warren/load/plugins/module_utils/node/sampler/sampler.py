# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts and stops the sampler (node/sampler/sampling.py) on a host, and summarises the series that it recorded.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import csv
import gzip
import json
import math
import os
import platform
import re
import shutil
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any

from ansible_collections.warren.load.plugins.module_utils.node import (
    containerd,
    host,
    identity,
    process_table,
    programs,
    standalone,
    state_folder,
    supervision,
)
from ansible_collections.warren.load.plugins.module_utils.node.csv_cells import parsed, unguarded
from ansible_collections.warren.load.plugins.module_utils.stats import trends
from ansible_collections.warren.load.plugins.module_utils.units import all_of
from ansible_collections.warren.load.plugins.module_utils.unreadable import Tally

from . import counters, fleet_stats, log_lines, metrics_page, sampling

MEGABYTE = 1 << 20  # MB as in Warren's load testing guide, whose script divides ps's KiB by 1024
FILES = {"resources": "resources.csv", "metrics": "metrics.csv"}
LOG = "the log"  # how the report of unparsable records names a process's log
STALE = 60.0  # seconds; if a running sampler's next sample is this late, assume that it can no longer write
GLUED = re.compile(r"\d{10}\.\d\d,")  # matches a second timestamp in a line, which means that two lines were joined
READY_TIMEOUT = 15.0
# CPU seconds that a typical host needs for the benchmark sampling.WORK; an emulated host needs ten times as long.
ORDINARY = 0.005
SHORTEST = 300.0  # minimum seconds for a memory trend: 2.5 times Go's longest gap between garbage collections
SHORTEST_COUNT = 90.0  # minimum seconds for a trend in open files or goroutines, which GC does not affect
CONFIDENCE = 0.99  # confidence level of each process's trend; high, because the worst of several processes counts
# Memory growth limits in MB/min for short and for sustained loads (roles/load/files/objectives.yml).
LIMITS = (4.0, 1.0)
RESOLUTION = LIMITS[0]  # MB/min; a confidence interval that includes both 0 and this rate is too wide to report
MAX_WAIT_POINTS = 7200  # a manager's cpu_wait series is downsampled to at most this many points
KINDS = ("manager", "worker", "other")
IN_MANAGER = (
    "{} runs inside its host's manager (Warren's hybrid mode), so the manager's memory and CPU figures cover both."
)
LOST = (
    "Errors and warnings in the log of {} were counted only in part: the log was rotated, and some files are gone or "
    "not compressed with gzip. To get a full count, keep more rotated files."
)


@dataclass
class Series:
    """The samples of one process. All lists have the same length, with None where the OS gave no value."""

    times: list[float] = field(default_factory=list)
    identities: list[tuple[int, str]] = field(default_factory=list)
    rss: list[int] = field(default_factory=list)
    private: list[int] = field(default_factory=list)
    cpu: list[float | None] = field(default_factory=list)
    open_files: list[int | None] = field(default_factory=list)
    threads: list[int | None] = field(default_factory=list)
    absent: bool = False  # the process was not running at the last sample
    began_absent: bool = False  # the process was not running at the first sample


# --- start and stop ---------------------------------------------------------------------------------------------------


def start(
    folder: str,
    run_id: str,
    targets: list[sampling.Target],
    *,
    interval: float,
    scrape: float,
    seconds: float,
    images: Sequence[str] = (),
    at_hand: bool | None = None,
) -> tuple[int, str]:
    """Start a sampler that runs for at most ``seconds``, replacing the sampler of any earlier run.

    Returns its pid, and the id of the run whose sampler it replaced ("" if none). If ``images`` lists the run's
    container images, the sampler also records container events. ``at_hand`` says whether those images were already
    pulled, and is stored for collect(). Raises SupervisionError.
    """
    replaced = stop(folder)
    supervision.remove([folder])
    state_folder.make(folder)
    settings = {
        "run_id": run_id,
        "targets": [asdict(target) for target in targets],
        "interval": interval,
        "scrape": scrape,
        "seconds": seconds,
        "images": list(images),
        "image_at_hand": at_hand,
        "stats": {target.name: fleet_stats.read(target.stats_file) for target in targets if target.stats_file},
    }
    paths = {target.name: _log_location(target) for target in targets}
    marks = {name: asdict(log_lines.mark(path)) for name, path in paths.items() if path}
    for name, content in (("settings.json", settings), ("logs.json", marks)):
        state_folder.write(os.path.join(folder, name), json.dumps(content))
    program = standalone.write(os.path.join(folder, "sampler.pyz"), sampling)
    record, _seconds = supervision.start(
        supervision.Program(
            name="sampler",
            argv=[sys.executable, "-I", program, os.path.join(folder, "settings.json")],
            pid_file=os.path.join(folder, "pid.json"),
            log_file=os.path.join(folder, "log"),
            chdir=folder,
            labels={"run_id": run_id},
            ready_pattern=f"^{sampling.READY}$",
            ready_timeout=READY_TIMEOUT,
        )
    )
    return record.pid, replaced


def stop(folder: str) -> str:
    """Stop the folder's sampler, and return the id of its run, or "" if no sampler was running."""
    record = identity.running_record(os.path.join(folder, "pid.json"))
    supervision.stop(os.path.join(folder, "pid.json"), 5.0)
    return record.labels.get("run_id", "?") if record is not None else ""


def collect(
    folder: str, run_id: str, window: tuple[float | None, float | None], shortest: float = SHORTEST
) -> dict[str, Any]:
    """Stop the sampler, and return a summary of its data.

    The result has ``rows``, ``containerd``, ``sampler``, ``unavailable``, ``files`` (gzipped) and ``unreadable``, which
    lists the records that could not be parsed; ``containerd`` has a separate such list. The size of the result is
    bounded by the number of processes.

    ``window`` is the period of steady load, in Unix seconds. No trend is reported for less than ``shortest`` seconds.
    """
    try:
        targets, settings = sampling.load(os.path.join(folder, "settings.json"))
        with open(os.path.join(folder, "logs.json"), encoding="utf-8") as stream:
            marks = {name: log_lines.Mark(**raw) for name, raw in json.load(stream).items()}
    except (OSError, ValueError, TypeError):
        return _empty_result(f"There is no process data for {platform.node()}: no sampler was started there.")
    if settings["run_id"] != run_id:
        return _empty_result(
            f"There is no process data for {platform.node()}: its sampler belongs to run {settings['run_id']}."
        )
    # The sampler cannot see processes that exited after its last sample, so the loop below checks for those.
    ran = bool(stop(folder))
    # Resource use after this time belongs to the next run.
    now = time.time()
    unreadable = _read_unreadable(os.path.join(folder, sampling.UNREADABLE_FILE))
    series = read_series(os.path.join(folder, FILES["resources"]), unreadable.of(FILES["resources"]))
    metrics = read_metrics(os.path.join(folder, FILES["metrics"]), unreadable.of(FILES["metrics"]))
    goroutines = read_metric(os.path.join(folder, FILES["metrics"]), sampling.GOROUTINES)
    own = series.pop(sampling.OWN, Series())
    result: dict[str, Any] = {"rows": [], "containerd": None, "unavailable": [], "sampler": None, "files": []}
    missing: dict[str, list[str]] = {}
    for target in targets:
        known = series.get(target.name, Series())
        if known.times and not target.transient and not known.absent:
            known.absent = not _is_running(known.identities[-1])
        pages = metrics.get(target.name, {})
        row = (
            row_of(target, known, pages, window, goroutines.get(target.name), shortest)
            if known.times
            else row_of_page(target, pages)
        )
        if row is None:
            if not target.transient:
                hybrid = target.kind == "worker" and any(_is_hybrid(other) for other in targets)
                result["unavailable"].append(IN_MANAGER.format(target.name) if hybrid else _no_data_message(target))
            continue
        row["host"] = platform.node()
        begin = marks.get(target.name)
        counts = log_lines.since(begin) if begin is not None else None
        row["log"] = counts.row() if counts is not None else None
        if counts is not None and counts.unreadable:
            unreadable.add(LOG, counts.first["unreadable"], target.name, counts.unreadable)
        if counts is not None and counts.lost:
            row["log"]["lost"] = True
        result["rows"].append(row)
        for sentence in [*_missing_data_notes(target, row), *([LOST] if counts is not None and counts.lost else [])]:
            missing.setdefault(sentence, []).append(target.name)
    result["unavailable"] += [sentence.format(all_of(names)) for sentence, names in missing.items()]
    _add_disturbance(result["rows"], series, os.path.join(folder, FILES["metrics"]), window)
    _add_counters(result["rows"], series, os.path.join(folder, FILES["metrics"]))
    if not ran and own.times:
        result["unavailable"].append(
            f"The sampler on {platform.node()} ended {now - own.times[-1]:.0f} s before the run did: there is no data "
            "for that time."
        )
    if not process_table.has_proc():
        result["unavailable"].append(
            f"{platform.node()} has no /proc: its processes were sampled with ps, without open files and threads."
        )
    result["sampler"] = sampler_row(own, metrics.get(sampling.OWN, {}), settings["interval"])
    if result["sampler"]:
        result["sampler"]["missed"] = 0.0 if ran else round(now - own.times[-1], 1)
    result["files"] = [_compress(folder, name) for name in FILES.values()]
    result["unreadable"] = unreadable.rows()
    stats = {target.name: fleet_stats.read(target.stats_file) for target in targets if target.stats_file}
    result["hollow"] = [fleet_stats.since(settings["stats"][name], found) for name, found in stats.items() if found]
    if settings["images"]:
        events = Tally()
        lines = _lines(os.path.join(folder, containerd.WATCH_FILE), events.of(containerd.WATCH_FILE))
        seen = containerd.lives(lines, events.add) | {"unreadable": events.rows()}
        stale = bool(own.times) and now - own.times[-1] > settings["interval"] + STALE
        if (stale or not ran) and seen["until"] is None:
            seen["until"] = own.times[-1] if own.times else seen["since"]
        result["containerd"] = {**seen, "image_at_hand": settings["image_at_hand"]}
    return result


# --- summarising the series -------------------------------------------------------------------------------------------


def _ignore(_record: str) -> None:
    """Discard an unparsable line. Used on a second pass over a file, when such lines have already been counted."""


def _read_unreadable(path: str) -> Tally:
    """Read the sampler's file of records that it could not parse, and return them as a tally."""
    tally = Tally()
    damaged = tally.of(sampling.UNREADABLE_FILE)
    for line in _lines(path, damaged):
        try:
            source, name, count, example = map(unguarded, next(csv.reader([line]), []))
            tally.add(source, example, name, int(count))
        except (ValueError, csv.Error):
            damaged(line)
    return tally


def read_series(path: str, unreadable: Callable[[str], None] = _ignore) -> dict[str, Series]:
    """Read resources.csv into a Series for each process name. ``unreadable`` is called with each corrupt line."""
    found: dict[str, Series] = {}
    for line in _lines(path, unreadable):
        words = line.rstrip("\n").split(",")
        # A full disk can truncate a line, and the next line is then joined to it.
        if len(words) < 9 or GLUED.search(",".join(words[1:-7])):
            unreadable(line)
            continue
        # The process name comes from the inventory, and is the only field that may contain commas.
        name = parsed(",".join(words[1:-7]))
        pid, start_time, rss, private, cpu, files, threads = words[-7:]
        series = found.setdefault(name, Series())
        try:
            if not any(words[-7:]):
                series.absent = True
                series.began_absent = series.began_absent or not series.times
                continue
            values = (_finite(words[0]), (int(pid), start_time), int(rss), int(private or rss))
            rest = (_finite(cpu) if cpu else None, int(files) if files else None, int(threads) if threads else None)
        except ValueError:
            unreadable(line)
            continue
        series.absent = False
        series.times.append(values[0])
        series.identities.append(values[1])
        series.rss.append(values[2])
        series.private.append(values[3])
        series.cpu.append(rest[0])
        series.open_files.append(rest[1])
        series.threads.append(rest[2])
    return found


def read_metrics(path: str, unreadable: Callable[[str], None] = _ignore) -> dict[str, dict[str, dict[str, float]]]:
    """Read metrics.csv into ``{process: {metric: {start, end, max}}}``. An unchanged metric has only one line."""
    found: dict[str, dict[str, dict[str, float]]] = {}
    for _time, name, metric, value in _metric_lines(path, unreadable):
        if value is not None:
            known = found.setdefault(name, {}).setdefault(metric, {"start": value, "end": value, "max": value})
            known["end"] = value
            known["max"] = max(known["max"], value)
    return found


def read_metric(path: str, metric: str) -> dict[str, dict[float, float | None]]:
    """Return one metric's recorded values as ``{process: {Unix time: value}}``.

    Most metrics are recorded only when they change. None marks the time at which a page stopped giving the metric.
    """
    found: dict[str, dict[float, float | None]] = {}
    for when, name, each, value in _metric_lines(path, _ignore, metric):
        if each == metric:
            found.setdefault(name, {})[when] = value
    return found


def _metric_lines(
    path: str, unreadable: Callable[[str], None], containing: str = ""
) -> Iterator[tuple[float, str, str, float | None]]:
    """Yield ``(Unix time, process, metric, value)`` for each line of metrics.csv."""
    for line in _lines(path, unreadable):
        if containing.partition("{")[0] not in line:
            continue
        try:
            # Parse each line separately, so that an unclosed quote cannot swallow the following lines.
            when, name, metric, value = map(unguarded, next(csv.reader([line]), []))
            yield _finite(when), name, metric, None if (metric, value) == (sampling.GOROUTINES, "") else _finite(value)
        except (ValueError, csv.Error):
            unreadable(line)


def _finite(text: str) -> float:
    number = float(text)
    if not math.isfinite(number):
        raise ValueError(f"{text} is not a finite number")
    return number


def row_of(
    target: sampling.Target,
    series: Series,
    pages: dict[str, dict[str, float]],
    window: tuple[float | None, float | None],
    alive: dict[float, float | None] | None = None,
    shortest: float = SHORTEST,
) -> dict[str, Any]:
    """Summarise a process's samples as a result row. ``alive`` maps the time of each change to its goroutine count."""
    cpu, peak, peak_at = cpu_use(series)
    span = series.times[-1] - series.times[0]
    count = len(series.times)
    instances = len(dict.fromkeys(series.identities))
    goroutines = pages.get(sampling.GOROUTINES)
    row = {
        "name": target.name,
        "kind": target.kind,
        "pid": series.identities[-1][0],
        "source": "/proc" if process_table.has_proc() else "ps",
        "rss": _megabytes(series.rss[-1], 1),
        "rss_peak": _megabytes(max(series.rss), count),
        "rss_peak_at": series.times[series.rss.index(max(series.rss))],
        "cpu": _measurement(cpu, "s", count, 2),
        "cpu_share": _measurement(100 * cpu / span if cpu is not None and span else None, "%", count, 2),
        "cpu_share_peak": _measurement(peak, "%", count, 1),
        "cpu_share_peak_at": peak_at,
        **_last_and_peak("open_files", series.open_files),
        **_last_and_peak("threads", series.threads),
        "goroutines": int(goroutines["end"]) if goroutines else None,
        "goroutines_peak": int(goroutines["max"]) if goroutines else None,
        "goroutines_peak_at": max(alive.items(), key=lambda seen: seen[1] or 0)[0] if alive and goroutines else None,
        "restarts": 0 if target.transient else instances - 1,
        "ended": series.absent and not target.transient,
        "growth": None if target.kind == "other" else growth(series, window, shortest),
        "open_files_growth": None,
        "goroutines_growth": None,
    }
    if target.kind != "other":
        row["open_files_growth"] = count_growth(series, series.open_files, window, min(shortest, SHORTEST_COUNT))
        row["goroutines_growth"] = count_growth(
            series, _values_at(series.times, alive or {}), window, min(shortest, SHORTEST_COUNT)
        )
    if target.kind == "manager":
        row["metrics"] = {
            name: values
            for name, values in pages.items()
            if name not in (sampling.WAITED, sampling.ASLEEP, sampling.USED)
        }
    if target.kind == "worker":
        row["containers"] = containers_of(pages)
    return row


def containers_of(pages: dict[str, dict[str, float]]) -> dict[str, Any] | None:
    """Return the number and peak memory of a worker's containers, or None if no containers were seen."""
    count, memory, shims = (pages.get(name) for name in sampling.CONTAINERS)
    if count is None or memory is None or shims is None:
        return None
    return {
        "count": int(count["end"]),
        "count_peak": int(count["max"]),
        "memory_peak": _megabytes(memory["max"], int(count["max"])),
        "shims_peak": _megabytes(shims["max"], int(count["max"])),
    }


def row_of_page(target: sampling.Target, pages: dict[str, dict[str, float]]) -> dict[str, Any] | None:
    """Build a result row from a process's metrics page alone, as when only its address is known; None without data."""
    rss, cpu = pages.get("process_resident_memory_bytes"), pages.get("process_cpu_seconds_total")
    if rss is None:
        return None
    files, goroutines = pages.get("process_open_fds"), pages.get(sampling.GOROUTINES)
    began = pages.get("process_start_time_seconds", {"start": 0, "end": 0, "max": 0})
    return {
        "name": target.name,
        "kind": target.kind,
        "pid": None,
        "source": "metrics",
        "rss": _megabytes(rss["end"], 1),
        "rss_peak": _megabytes(rss["max"], 1),
        "rss_peak_at": None,
        "cpu": _measurement(cpu["end"] - cpu["start"] if cpu else None, "s", 1, 2),
        "cpu_share": None,
        "cpu_share_peak": None,
        "open_files": int(files["end"]) if files else None,
        "open_files_peak": int(files["max"]) if files else None,
        "threads": None,
        "threads_peak": None,
        "goroutines": int(goroutines["end"]) if goroutines else None,
        "goroutines_peak": int(goroutines["max"]) if goroutines else None,
        "restarts": int(began["end"] != began["start"]),
        "ended": False,
        "growth": None,
        "open_files_growth": None,
        "goroutines_growth": None,
        "metrics": pages,
    }


def cpu_use(series: Series) -> tuple[float | None, float | None, float | None]:
    """Return a process's total CPU seconds across restarts, its peak use in % of a core, and the peak's Unix time."""
    total = 0.0
    shares: list[tuple[float, float]] = []
    before: tuple[float, float] | None = None
    if series.began_absent and series.cpu:
        total = series.cpu[0] or 0.0
    for index, spent in enumerate(series.cpu):
        if spent is None:
            return None, None, None
        now = series.times[index]
        if index and series.identities[index] != series.identities[index - 1]:
            # The process restarted since the previous sample, so all of its CPU time is new.
            total, before = total + spent, (now, spent)
            continue
        if before is not None:
            total += spent - before[1]
            if now > before[0]:
                shares.append((100 * (spent - before[1]) / (now - before[0]), now))
        before = (now, spent)
    return (total, *max(shares)) if shares else (total, None, None)


def _add_counters(rows: list[dict[str, Any]], series: dict[str, Series], path: str) -> None:
    """Add ``counters`` to each manager's row: ``cpu`` (s), ``allocated`` and ``rss`` (bytes); see counters.py."""
    managers = [row for row in rows if row["kind"] == "manager"]
    if not managers:
        return
    used, page_cpu, allocated = (
        read_metric(path, name) for name in (sampling.USED, sampling.PAGE_CPU, sampling.ALLOCATED)
    )
    for row in managers:
        name = row["name"]
        own = series.get(name, Series())
        restarts = sorted(
            now for now, one, last in zip(own.times[1:], own.identities[1:], own.identities) if one != last
        )
        cpu = used.get(name) or dict(zip(own.times, own.cpu)) or page_cpu.get(name, {})
        row["counters"] = {
            "cpu": counters.encode(cpu, restarts),
            "allocated": counters.encode(allocated.get(name, {}), restarts),
            "rss": counters.encode(dict(zip(own.times, own.rss)), restarts),
        }


def _add_disturbance(
    rows: list[dict[str, Any]], series: dict[str, Series], path: str, window: tuple[float | None, float | None]
) -> None:
    """Add to each manager's row how long the manager waited for a CPU because of contention, or None if unknown.

    ``disturbed`` is the wait caused by other programs on the host, and ``stolen`` the wait caused by the hypervisor.
    ``cpu_wait`` is their sum over time: space-separated ``Unix time:cumulative ms`` pairs, then ``@Unix time`` for each
    sample at which the manager was idle. It is one string, which Ansible handles much faster than a list of numbers.
    The row of hollow workers gets only ``cpu_wait``.
    """
    stolen = read_metric(path, sampling.STOLEN).get(sampling.OWN, {})
    waited, busy = read_metric(path, sampling.WAITED), read_metric(path, sampling.BUSY).get(sampling.OWN, {})
    asleep = read_metric(path, sampling.ASLEEP)
    kinds = {row["name"]: row["kind"] for row in rows}
    own = [each for name, each in series.items() if kinds.get(name) in ("manager", "worker")]
    for row in rows:
        if row["kind"] == "manager":
            share = disturbance(waited.get(row["name"], {}), busy, own, window)
            row["disturbed"] = _measurement(share, "ms/s", None, 1)
            share = steal(stolen, busy, series.get(row["name"], Series()), window)
            row["stolen"] = _measurement(share, "ms/s", None, 1)
        if row["kind"] == "manager" or row["name"] in waited:
            points = cpu_wait(waited.get(row["name"], {}), stolen, busy, own)
            kept = points[:: -max(1, math.ceil(len(points) / MAX_WAIT_POINTS))][::-1]
            sleeping = sorted(asleep.get(row["name"], {}))[-MAX_WAIT_POINTS:]
            words = [f"{now:.2f}:{1e3 * total:.0f}" for now, total in kept] + [f"@{now:.2f}" for now in sleeping]
            row["cpu_wait"] = " ".join(words)


def cpu_wait(
    waited: dict[float, float | None],
    stolen: dict[float, float | None],
    busy: dict[float, float | None],
    own: list[Series],
) -> list[tuple[float, float]]:
    """Estimate how long other programs and the hypervisor delayed a manager, as ``(Unix time, cumulative seconds)``.

    The arguments are as for disturbance() and steal(). A stolen CPU stalls whatever runs on it, so between two samples
    the manager may have lost all of the steal time, capped at the stolen fraction of the demanded CPU time.
    """
    used_by_warren = [dict(zip(each.times, each.cpu)) for each in own]
    times = sorted(busy)
    points = [(now, 0.0) for now in times[:1]]
    for before, now in zip(times, times[1:]):
        used, lost = _increase(busy, before, now), _increase(stolen, before, now)
        warren = sum(_increase(each, before, now) for each in used_by_warren)
        delay = _increase(waited, before, now) * (max(0.0, 1 - warren / used) if used else 0.0)
        if lost:
            delay += min(lost, (now - before) * lost / (lost + used))
        points.append((now, points[-1][1] + delay))
    return points


def _increase(counter: dict[float, float | None], before: float, now: float) -> float:
    """Return how much a counter grew between two samples; 0 if either sample is missing or the counter was reset."""
    first, last = counter.get(before), counter.get(now)
    return 0.0 if first is None or last is None else max(0.0, last - first)


def disturbance(
    waited: dict[float, float | None],
    busy: dict[float, float | None],
    own: list[Series],
    window: tuple[float | None, float | None],
) -> float | None:
    """Return the ms per second that a manager's threads waited for a CPU because of other programs; None if unknown.

    ``waited`` is the manager's cumulative wait and ``busy`` the machine's cumulative CPU time, in seconds by Unix time.
    Warren's processes (``own``) also wait for each other, so the wait is scaled by the other programs' share of the CPU
    time.
    """
    times = _shared_times(waited, busy, window)
    if len(times) < 2:
        return None
    first, last = min(times), max(times)
    used = _increase_between(busy, first, last)
    warren = sum(_increase_between(dict(zip(each.times, each.cpu)), first, last) for each in own)
    others = min(1.0, max(0.0, 1 - warren / used)) if used > 0 else 0.0
    return 1e3 * _increase_between(waited, first, last) * others / (last - first)


def steal(
    stolen: dict[float, float | None],
    busy: dict[float, float | None],
    manager: Series,
    window: tuple[float | None, float | None],
) -> float | None:
    """Return the ms per second that a manager waited because the hypervisor withheld the CPU; None if unknown.

    The kernel counts steal time only for the whole machine, and only while something is runnable. So the manager is
    charged in proportion to its share of the CPU time. However many cores it uses, the result is capped at the stolen
    fraction of the demanded CPU time.
    """
    times = _shared_times(stolen, busy, window)
    if len(times) < 2 or not manager.times:
        return None
    first, last = min(times), max(times)
    lost, used = _increase_between(stolen, first, last), _increase_between(busy, first, last)
    if not used:
        return 0.0
    share = min(1.0, _increase_between(dict(zip(manager.times, manager.cpu)), first, last) / used)
    return 1e3 * min(lost * share / (last - first), lost / (lost + used))


def _shared_times(
    one: dict[float, float | None], other: dict[float, float | None], window: tuple[float | None, float | None]
) -> list[float]:
    """Return the times within the window at which both counters were read."""
    begin, end = window
    return [now for now in one if now in other and (begin is None or now >= begin) and (end is None or now <= end)]


def _increase_between(values: dict[float, float | None], first: float, last: float) -> float:
    """Return how much a counter grew from time ``first`` to ``last``, ignoring drops caused by a process restart."""
    known = [value for now, value in sorted(values.items()) if first <= now <= last and value is not None]
    return sum(max(0.0, later - before) for before, later in zip(known, known[1:]))


def growth(series: Series, window: tuple[float | None, float | None], shortest: float = SHORTEST) -> dict[str, Any]:
    """Return the growth rate of a process's anonymous memory under steady load, or ``why`` the rate is unknown.

    ``rate`` is in MB/min, and comes from the half of the window with the slower growth (see stats/trends.py). If the
    window was too short, ``needs`` is the number of seconds that would be enough to judge every limit.
    """
    result: dict[str, Any] = {"rate": None, "window": None, "needs": None, "why": ""}
    begin, end = window
    if begin is None:
        return {**result, "why": "the load was never steady, because not all containers ran"}
    kept = [
        (now, size / MEGABYTE)
        for now, size, process in zip(series.times, series.private, series.identities)
        if now >= begin and (end is None or now <= end) and process == series.identities[-1]
    ]
    span = kept[-1][0] - kept[0][0] if kept else 0.0
    result["window"] = _measurement(span, "s", len(kept), 1)
    short = f"the load was steady for only {span:.0f} s"
    if span < shortest or len(kept) < 4:
        return {**result, "needs": shortest, "why": f"{short}, and a trend needs {shortest:.0f} s"}
    found = trends.sustained([now / 60 for now, _size in kept], [size for _now, size in kept], CONFIDENCE)
    rate = (found.slope, found.low, found.high)
    gap = max(later[0] - before[0] for before, later in zip(kept, kept[1:]))
    if found.high is None and gap > span / trends.BLOCKS:
        return {**result, "why": f"nothing was sampled for {gap:.0f} of the {span:.0f} s of steady load"}
    if found.high is None or (found.high >= RESOLUTION and (found.low is None or found.low <= 0)):
        # The width of a slope's confidence interval is proportional to the observation time to the power of -3/2.
        reach = found.high - found.slope if found.high is not None else 0.0
        first, result["needs"] = (-(-span * max(1.5, (reach / limit) ** (2 / 3)) // 30) * 30 for limit in LIMITS)
        needs = f"about {first:.0f} s to detect"
        if result["needs"] > first:
            needs += f" growth of {LIMITS[0]:g} MB a minute, and {result['needs']:.0f} s to detect {LIMITS[1]:g}"
        return {**result, "why": f"{short}, and its memory changes so unevenly that a trend needs {needs}"}
    value, low, high = (None if part is None else round(part, 3) for part in rate)
    result["rate"] = {"value": value, "unit": "MB/min", "low": low, "high": high, "n": int(found.effective)}
    return result


def count_growth(
    series: Series, values: list[Any], window: tuple[float | None, float | None], shortest: float = SHORTEST_COUNT
) -> dict[str, Any] | None:
    """Return the growth per minute of a count, such as open files, under steady load; None if data is insufficient."""
    begin, end = window
    steady = [
        (now / 60, value)
        for now, value, process in zip(series.times, values, series.identities)
        if begin is not None and now >= begin and (end is None or now <= end) and process == series.identities[-1]
    ]
    kept = [(now, float(value)) for now, value in steady if value is not None]
    if len(kept) < 4 or 60 * (kept[-1][0] - kept[0][0]) < shortest:
        return None
    found = trends.sustained([now for now, _value in kept], [value for _now, value in kept], CONFIDENCE)
    if found.low is None or found.high is None:
        return None
    if 2 * len(kept) < len(steady) and found.low <= 0:
        return None  # most values are missing, which is too little evidence to rule out growth
    value, low, high = (round(part, 3) for part in (found.slope, found.low, found.high))
    return {"value": value, "unit": "1/min", "low": low, "high": high, "n": int(found.effective)}


def _values_at(times: list[float], changes: dict[float, float | None]) -> list[float | None]:
    """Return the value in effect at each of ``times``, given ``{time of change: new value}``; None where unknown."""
    found: list[float | None] = []
    ordered = sorted(changes.items(), key=lambda change: change[0])
    index = 0
    last: float | None = None
    for now in times:
        while index < len(ordered) and ordered[index][0] <= now:
            last = ordered[index][1]
            index += 1
        found.append(last)
    return found


def sampler_row(own: Series, pages: dict[str, dict[str, float]], interval: float) -> dict[str, Any] | None:
    """Return a result row with the sampler's own overhead, or None if it recorded no samples."""
    if not own.times:
        return None
    cpu = cpu_use(own)[0]
    span = own.times[-1] - own.times[0]
    scrapes, spent, failed, work = (
        pages.get(name, {}).get("end", 0.0) for name in ("scrapes", "scrape_s", "scrapes_failed", "work_s")
    )
    return {
        "host": platform.node(),
        "samples": len(own.times),
        "began": own.times[0],
        "ended": own.times[-1],
        "interval": _measurement(interval, "s", None, 2),
        "duration": _measurement(span, "s", None, 1),
        "cpu_share": _measurement(100 * cpu / span if cpu is not None and span else None, "%", len(own.times), 2),
        "rss": _megabytes(max(own.rss), len(own.times)),
        "scrapes": int(scrapes),
        "scrape_time": _measurement(1000 * spent / scrapes if scrapes else None, "ms", int(scrapes), 2),
        "scrapes_failed": int(failed),
        "slowness": _measurement(work / ORDINARY if work else None, "1", 1, 1),
    }


# --- messages and helpers ---------------------------------------------------------------------------------------------


def _no_data_message(target: sampling.Target) -> str:
    """Return a message that explains why a process has no memory and CPU data."""
    _pid, why = sampling.find(target)
    sentence = f"Memory and CPU of {target.name} are not known: {why}"
    url = target.metrics_url
    if url:
        try:
            metrics_page.values(metrics_page.get(url, sampling.PAGE_TIMEOUT))
        except (OSError, ValueError) as error:
            sentence += f", and {url} does not help ({getattr(error, 'strerror', None) or error})"
    return sentence + "."


def images_at_hand(images: Sequence[str]) -> bool | None:
    """Return whether containerd already has all of the images, or None if it cannot be queried."""
    try:
        return not containerd.missing(containerd.socket(), images)
    except containerd.ContainerdError:
        return None


def _is_hybrid(target: sampling.Target) -> bool:
    """Return whether a manager also acts as a worker: its binary supports --manager-only, but runs without the flag."""
    pid = sampling.find(target)[0] if target.kind == "manager" else None
    if pid is None or "--manager-only" in process_table.command_line(pid):
        return False
    program, _why = host.program(pid)
    try:
        return program is not None and "--manager-only" in programs.features(program["path"])["flags"]
    except (programs.ProgramError, OSError):
        return False


def _missing_data_notes(target: sampling.Target, row: dict[str, Any]) -> list[str]:
    """Return messages about the data that is missing from a process's row, with {} in place of the process name."""
    notes = []
    if row["source"] == "metrics":
        notes.append(
            f"Only the metrics page {target.metrics_url} is available for {{}}: the process's CPU share, threads, "
            "crashes and log are unknown. To measure them, list the process's host in the inventory."
        )
    elif row["log"] is None and target.kind != "other":
        notes.append(
            "Errors and warnings in the log of {} were not counted: the login user cannot read the log file or "
            "journal, or journalctl failed or timed out. To name the log file, set the host variable "
            "warren_load_log_file."
        )
    if target.metrics_url and row["goroutines"] is None:
        if row["pid"] and not sampling.owns_page(target, row["pid"]):
            notes.append(
                f"Goroutines and metrics of {{}} are not known: {target.metrics_url} belongs to another process "
                "(Warren's HTTP address is fixed, and only one manager per host can listen on it)."
            )
        else:
            notes.append(f"Goroutines and metrics of {{}} are not known: {target.metrics_url} does not answer.")
    return notes


def _log_location(target: sampling.Target) -> str | None:
    """Return where the target logs, or None. For a transient target, only an explicit log file is used."""
    pid = None if target.transient else sampling.find(target)[0]
    return log_lines.place(target.log_file, pid, "other" if target.transient else target.kind)


def _is_running(identity: tuple[int, str]) -> bool:
    return process_table.start_time(identity[0]) == identity[1]


def _empty_result(sentence: str) -> dict[str, Any]:
    return {"rows": [], "containerd": None, "unavailable": [sentence], "unreadable": [], "sampler": None, "files": []}


def _lines(path: str, unreadable: Callable[[str], None] = _ignore) -> Iterator[str]:
    """Yield the lines of a CSV file after its header.

    A last line without a newline may be truncated in the middle of a number, so it goes to ``unreadable`` instead.
    """
    try:
        with open(path, encoding="utf-8", errors="replace", newline="") as stream:
            next(stream, None)
            for line in stream:
                if line.endswith("\n"):
                    yield line
                else:
                    unreadable(line)
    except FileNotFoundError:
        return  # nothing was sampled, which the callers report
    except OSError as error:
        unreadable(f"{error.strerror}")


def _compress(folder: str, name: str) -> str:
    """Gzip a file in the folder, and return the path of the compressed copy."""
    path = os.path.join(folder, name)
    try:
        with open(path, "rb") as plain, gzip.open(path + ".gz", "wb", compresslevel=6) as packed:
            shutil.copyfileobj(plain, packed)
    except OSError:
        pass  # probably a full disk; the computed summary is still returned
    return path + ".gz"


def _last_and_peak(name: str, values: list[int | None]) -> dict[str, int | None]:
    known = [value for value in values if value is not None]
    return {name: known[-1] if known else None, f"{name}_peak": max(known) if known else None}


def _megabytes(size: float, count: int) -> dict[str, Any]:
    return {"value": round(size / MEGABYTE, 2), "unit": "MB", "low": None, "high": None, "n": count}


def _measurement(value: float | None, unit: str, count: int | None, digits: int) -> dict[str, Any] | None:
    if value is None:
        return None
    return {"value": round(value, digits), "unit": unit, "low": None, "high": None, "n": count}
