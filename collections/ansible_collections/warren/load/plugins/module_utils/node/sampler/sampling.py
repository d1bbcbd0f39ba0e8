# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sampler: a small program that writes down, second by second, what the processes of a host use, and no more.

It stands beside what it measures, so it computes nothing: sampler.py does that when the run is over. It ends when
it is told to, when its time is over, or when its folder is gone; nobody has to be alive for that.

    resources.csv   COLUMNS: a line each second; one without pid says that the process does not run (any more)
    metrics.csv     METRIC_COLUMNS: COUNTERS, and what else has changed since the last page; GOROUTINES without a value
                    where a page that told them is silent from then on
    containers.csv  with images in the settings: what containerd.Watch writes of Warren's containers
    unreadable.csv  UNREADABLE_COLUMNS: records of a page or of the process table that could not be parsed

The row named ``-`` is the sampler itself. PRIVATE to the collection. Standard library only, Python 3.9 and newer.
"""

from __future__ import annotations

import json
import os
import signal
import sys
import time
from dataclasses import dataclass, field
from typing import IO, Any
from urllib.parse import urlsplit

from ansible_collections.warren.load.plugins.module_utils.node import (
    containerd,
    containers,
    csv_cells,
    identity,
    process_table,
    state_folder,
)

from . import metrics_page

READY = "Sampling"
OWN = "-"
COLUMNS = "time,name,pid,start,rss_bytes,private_bytes,cpu_s,open_files,threads"
METRIC_COLUMNS = "time,name,metric,value"
UNREADABLE_FILE = "unreadable.csv"
UNREADABLE_COLUMNS = "source,name,count,example"
PAGE, PROCESS_TABLE = "the metrics page", "the process table"  # sources of unreadable records
GOROUTINES = "go_goroutines"
JUDGED = (GOROUTINES, "process_resident_memory_bytes")  # objectives depend on these, so a page must not drop them
ASLEEP = "cpu_asleep"  # of a manager: written at each sample at which none of its threads wants a CPU
WAITED = "cpu_waited_s"  # of a manager or of hollow workers: what the threads have waited for a CPU so far
USED = "cpu_used_s"  # of a manager: its CPU time so far, more exact than that in resources.csv
ALLOCATED = "go_memstats_alloc_bytes_total"
PAGE_CPU = "process_cpu_seconds_total"
COUNTERS = (ALLOCATED, PAGE_CPU)  # matched with calls, so written for every page, with the moment at which it came
BUSY = "cpu_busy_s"  # of the whole machine: what all programs have used so far
STOLEN = "cpu_stolen_s"  # of the whole machine: what the hypervisor has withheld so far
CONTAINERS = ("containers", "containers_bytes", "shims_bytes")  # of a worker, as if they stood on a page of its own
SEARCH = 5.0  # seconds between two searches of the whole process table
LOOKING = 0.005  # of a core: what it may cost to look at containers, which then is done less often
LOOK = 10.0  # seconds between two looks whether the folder is still there
PAGE_TIMEOUT = 1.0  # seconds: a page that hangs must not stop the clock of the rest
PAGE_RETRY = 60.0  # seconds at most until a page that did not answer is asked again
WORK = 50_000  # squares that are added up to see how fast this host is
PROFILE_EVERY = 3  # a goroutine profile stops its program for a moment: only every so-manyth time
SLOW = 10.0  # seconds between samples where each costs a ps


@dataclass(frozen=True)
class Target:
    """One process and the ways to find it, tried in this order: pid, pid file, command line. Its pages, and its log.

    ``listens``: its address as ``host:port``, which tells it from others with the same command line.

    ``transient``: it comes and goes with the phases of a run, as our own engine does; that it ends says nothing.
    ``stats_file``: where a process with hollow workers writes its stats.
    """

    name: str
    kind: str = "manager"
    pid_file: str | None = None
    match: str | None = None
    listens: str | None = None
    metrics_url: str | None = None
    pprof_url: str | None = None
    log_file: str | None = None
    transient: bool = False
    pid: int | None = None
    stats_file: str | None = None


@dataclass
class Watch:
    """What the sampler remembers of a target."""

    target: Target
    pid: int | None = None
    start: str = ""
    absent: bool = False
    seen: bool = False
    search_at: float = 0.0
    page_at: float = 0.0
    contained: bool = False  # it had containers
    failures: int = 0  # of its page, one after another
    answered: bool = False  # its page did, once
    owner: tuple[int, bool] | None = None  # the pid that was looked at, and whether the page is its own
    told: dict[str, float] = field(default_factory=dict)
    expected: set[str] = field(default_factory=set)  # those of JUDGED that its page has had


def find(target: Target, *, everywhere: bool = True) -> tuple[int | None, str]:
    """(pid, "") of the target's process, or (None, half a sentence that says why not)."""
    if target.pid:
        runs = process_table.start_time(target.pid) is not None
        return (target.pid, "") if runs else (None, f"no process has pid {target.pid}")
    return identity.find(pid_file=target.pid_file, match=target.match if everywhere else None, listens=target.listens)


def owns_page(target: Target, pid: int) -> bool:
    """Whether a page on loopback is that process's own: Warren's HTTP address is fixed, and one manager gets it."""
    where = urlsplit(target.metrics_url or target.pprof_url or "")
    if where.hostname not in ("127.0.0.1", "localhost", "::1"):
        return True
    return process_table.listens(pid, where.port or 80) is not False


def seconds_of_work() -> float:
    """CPU seconds that this host takes for a fixed piece of work, the least of three."""
    taken = []
    for _attempt in range(3):
        began = time.process_time()
        sum(number * number for number in range(WORK))
        taken.append(time.process_time() - began)
    return min(taken)


class Sampler:
    """Watches ``targets``, writes into ``folder``. ``scrape`` seconds lie between two looks at a page."""

    def __init__(self, targets: list[Target], folder: str, interval: float, scrape: float) -> None:
        self.watches = [Watch(target) for target in targets]
        self.folder = folder
        self.interval = interval
        self.scrape = scrape
        self.rounds = 0
        self.scrapes = 0
        self.scrape_seconds = 0.0
        self.scrapes_failed = 0  # of pages that had answered before
        self._look_at = 0.0
        self._containerd: containerd.Watch | None = None
        self._resources = open(os.path.join(folder, "resources.csv"), "w", encoding="utf-8")  # noqa: SIM115
        self._metrics = open(os.path.join(folder, "metrics.csv"), "w", encoding="utf-8")  # noqa: SIM115
        self._unreadable = open(os.path.join(folder, UNREADABLE_FILE), "w", encoding="utf-8")  # noqa: SIM115
        self._write(self._unreadable, UNREADABLE_COLUMNS + "\n")
        self._write(self._resources, COLUMNS + "\n")
        self._write(self._metrics, f"{METRIC_COLUMNS}\n{time.time():.2f},{OWN},work_s,{seconds_of_work():.6f}\n")

    def tick(self, now: float, *, pages: bool) -> None:
        """One sample of every process and, if ``pages``, of what the pages say. ``now`` in Unix seconds."""
        clock = time.monotonic()
        rows = []
        for watch in self.watches:
            try:
                rows.append(self._row(watch, now, clock))
            except ValueError as error:
                self._report(PROCESS_TABLE, watch, [str(error)])
        rows.append(self._line(now, OWN, process_table.usage(os.getpid())))
        self._write(self._resources, "".join(rows))
        self._write(self._metrics, self._contention(now))
        if pages:
            self.rounds += 1
            lines = [self._pages(watch, now, clock) for watch in self.watches]
            workers = [watch for watch in self.watches if watch.target.kind == "worker"]
            if workers and clock >= self._look_at:
                begun = time.process_time()
                seen = containers.look()  # once for all of them: it looks at every process of the host
                self._look_at = clock + (time.process_time() - begun) / LOOKING
                lines += [self._contained(watch, now, seen) for watch in workers]
            own = {
                "scrapes": self.scrapes,
                "scrape_s": round(self.scrape_seconds, 4),
                "scrapes_failed": self.scrapes_failed,
            }
            lines += [f"{now:.2f},{OWN},{name},{value}\n" for name, value in own.items() if value is not None]
            self._write(self._metrics, "".join(lines))

    def watch_containers(self) -> None:
        """Write down, as it happens, which of Warren's containers begin and end."""
        stream = open(os.path.join(self.folder, containerd.WATCH_FILE), "w", encoding="utf-8")  # noqa: SIM115
        self._write(stream, containerd.Watch.COLUMNS + "\n")
        self._containerd = containerd.Watch(lambda line: self._write(stream, line))
        self._containerd.start()

    def run(self, seconds: float) -> None:
        """Sample until the time is over or the folder is gone."""
        begin = due = time.monotonic()
        scrape_at = look_at = begin
        told = False
        while due - begin < seconds:
            now = time.monotonic()
            if now >= look_at:
                look_at = now + LOOK
                if not os.path.isdir(self.folder):
                    return
            # By the grid, not by the clock: a sample that is less late than the last must not put the page off.
            pages = due + self.interval / 2 >= scrape_at
            if pages:
                scrape_at = due + self.scrape
            self.tick(time.time(), pages=pages)
            if not told:
                told = True
                sys.stdout.write(f"{READY}\n")
                sys.stdout.flush()
            # On a grid, so that delays do not add up; what a stopped host missed is not made up for.
            due += self.interval * max(1, -(-(time.monotonic() - due) // self.interval))
            time.sleep(max(0.0, due - time.monotonic()))

    def close(self) -> None:
        """Close the files, and end the watch of containers."""
        if self._containerd is not None:
            self._containerd.close()
        for stream in (self._resources, self._metrics, self._unreadable):
            try:
                stream.close()
            except OSError:
                pass

    def _report(self, source: str, watch: Watch, records: list[str]) -> None:
        """Write down how many records could not be parsed, and the first."""
        if records:
            example = " ".join(records[0].split())[:1000]
            words = (source, watch.target.name, str(len(records)), example)
            self._write(self._unreadable, ",".join(map(csv_cells.cell, words)) + "\n")

    def _row(self, watch: Watch, now: float, clock: float) -> str:
        """The target's line; empty if there is nothing new to say. ValueError if its figures cannot be parsed."""
        usage = process_table.parse_usage(watch.pid) if watch.pid is not None else None
        if usage is None or usage.start != watch.start:
            everywhere = clock >= watch.search_at
            if everywhere:
                watch.search_at = clock + SEARCH
            watch.pid, _why = find(watch.target, everywhere=everywhere)
            usage = process_table.parse_usage(watch.pid) if watch.pid is not None else None
            watch.start = usage.start if usage is not None else ""
        if usage is None:
            watch.pid = None
            if watch.absent:
                return ""
            watch.absent = True
            return f"{now:.2f},{csv_cells.cell(watch.target.name)},,,,,,,\n"
        watch.absent, watch.seen = False, True
        return self._line(now, watch.target.name, usage)

    def _pages(self, watch: Watch, now: float, clock: float) -> str:
        target = watch.target
        url = target.metrics_url or target.pprof_url
        if url is None or clock < watch.page_at or (not target.metrics_url and self.rounds % PROFILE_EVERY):
            return ""
        began = time.monotonic()
        try:
            if watch.owner is None or watch.owner[0] != watch.pid:
                watch.owner = (watch.pid or 0, self._owns(watch))
            if not watch.owner[1]:
                return self._silent(watch, now)
            page = metrics_page.get(url, PAGE_TIMEOUT, first_line=not target.metrics_url)
            came = now + time.monotonic() - clock
            found = self._parse(watch, page)
            self.scrapes += 1
            watch.failures, watch.answered = 0, True
        except (OSError, ValueError):
            watch.owner = None
            # Soon again, as it may have been for a moment; more and more seldom where it was not.
            watch.page_at = clock + min(PAGE_RETRY, self.scrape * 2**watch.failures)
            watch.failures += 1
            self.scrapes_failed += watch.answered
            return self._silent(watch, now)
        finally:
            self.scrape_seconds += time.monotonic() - began
        changed = [(name, value) for name, value in found.items() if name in COUNTERS or watch.told.get(name) != value]
        gone = "" if GOROUTINES in found else self._silent(watch, now)
        watch.told = found
        process, moments = csv_cells.cell(target.name), dict.fromkeys(COUNTERS, came)
        return gone + "".join(
            f"{moments.get(name, now):.2f},{process},{csv_cells.cell(name)},{value:.15g}\n" for name, value in changed
        )

    def _parse(self, watch: Watch, text: str) -> dict[str, float]:
        """The values of a target's page. Raises ValueError if it is not that kind of page."""
        bad: list[str] = []
        try:
            if watch.target.metrics_url:
                found = metrics_page.values(text, bad.append)
            else:
                found = {GOROUTINES: float(metrics_page.goroutines(text))}
        except ValueError:
            if watch.answered:  # a page that never worked is reported as unavailable
                self._report(PAGE, watch, [text or "an empty page"])
            raise
        watch.expected |= found.keys() & JUDGED
        self._report(PAGE, watch, bad or [f"a page without {name}" for name in sorted(watch.expected - found.keys())])
        return found

    @staticmethod
    def _silent(watch: Watch, now: float) -> str:
        """Once, that what the page told last is not true for ever; whatever it tells next is written."""
        told, watch.told = watch.told, {}
        return f"{now:.2f},{csv_cells.cell(watch.target.name)},{GOROUTINES},\n" if GOROUTINES in told else ""

    @staticmethod
    def _contained(watch: Watch, now: float, seen: containers.Containers | None) -> str:
        """What the worker's containers take, once there were any."""
        if seen is None or not (seen.count or watch.contained):
            return ""
        watch.contained = True
        values = zip(CONTAINERS, (seen.count, seen.memory, seen.shims))
        return "".join(f"{now:.2f},{csv_cells.cell(watch.target.name)},{name},{value}\n" for name, value in values)

    def _contention(self, now: float) -> str:
        """The counters of CPU contention. They are read with every sample, to be matched with single slow calls."""
        managers = [watch for watch in self.watches if watch.target.kind == "manager"]
        hollow = [watch for watch in self.watches if watch.target.stats_file]
        if not managers and not hollow:
            return ""
        host = {BUSY: process_table.busy(), STOLEN: process_table.stolen()}
        lines = [f"{now:.2f},{OWN},{name},{value:.2f}\n" for name, value in host.items() if value is not None]
        lines += [self._waited(watch, now) for watch in hollow]
        return "".join(lines + [self._used(watch) + self._waited(watch, now) for watch in managers])

    @staticmethod
    def _used(watch: Watch) -> str:
        """A manager's CPU time, with the moment at which it was read."""
        used = None if watch.pid is None else process_table.cpu_clock(watch.pid)
        return "" if used is None else f"{time.time():.2f},{csv_cells.cell(watch.target.name)},{USED},{used:.4f}\n"

    @staticmethod
    def _waited(watch: Watch, now: float) -> str:
        """What a process has waited for a CPU."""
        waited = None if watch.pid is None else process_table.waited(watch.pid)
        if waited is None or watch.pid is None:
            return ""
        name = csv_cells.cell(watch.target.name)
        line = f"{now:.2f},{name},{WAITED},{waited:.3f}\n"
        if watch.target.kind != "manager":
            return line
        # With its own time: on a busy host this is later than the sample's.
        asleep = f"{time.time():.2f},{name},{ASLEEP},1\n" if process_table.runnable(watch.pid) is False else ""
        return line + asleep

    def _owns(self, watch: Watch) -> bool:
        """Whether the page is the target's own; where it was never found, whether it is nobody else's that we know."""
        if watch.pid is not None or watch.seen:
            return watch.pid is not None and owns_page(watch.target, watch.pid)
        url = watch.target.metrics_url or watch.target.pprof_url
        others = [other.pid for other in self.watches if other.pid is not None]
        port = urlsplit(url or "").port or 80
        return not any(process_table.listens(pid, port) for pid in others)

    @staticmethod
    def _line(now: float, name: str, usage: process_table.Usage | None) -> str:
        if usage is None:
            return ""
        files = "" if usage.open_files is None else usage.open_files
        threads = "" if usage.threads is None else usage.threads
        cpu = "" if usage.cpu is None else f"{usage.cpu:.2f}"
        private = "" if usage.private is None else usage.private
        name = csv_cells.cell(name)
        return f"{now:.2f},{name},{usage.pid},{usage.start},{usage.rss},{private},{cpu},{files},{threads}\n"

    @staticmethod
    def _write(stream: IO[str], text: str) -> None:
        """What the disk does not take is lost; to be full is no reason to end."""
        try:
            stream.write(text)
            stream.flush()
        except OSError:
            pass


def load(path: str) -> tuple[list[Target], dict[str, Any]]:
    """Targets and the other settings from the sampler's file of settings. StateFolderError, OSError, ValueError."""
    with state_folder.reading(path) as stream:
        settings: dict[str, Any] = json.load(stream)
    return [Target(**raw) for raw in settings.pop("targets")], settings


def _end(_number: int, _frame: Any) -> None:
    raise SystemExit(0)


def main(arguments: list[str]) -> int:
    """Run with the path of the file of settings; its folder is where the sampler writes."""
    targets, settings = load(arguments[0])
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, _end)
    interval = settings["interval"] if process_table.has_proc() else max(SLOW, settings["interval"])
    sampler = Sampler(targets, os.path.dirname(arguments[0]), interval, settings["scrape"])
    if settings.get("images"):
        sampler.watch_containers()
    try:
        sampler.run(settings["seconds"])
    finally:
        sampler.close()
    return 0
