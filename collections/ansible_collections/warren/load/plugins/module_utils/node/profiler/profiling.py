# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Captures pprof profiles from Go programs. Runs on the node, because the programs serve profiles only on loopback.

Run as a standalone program, this module profiles a load test. It captures CPU and memory profiles when the load starts,
another CPU profile once the load is steady, and further memory profiles periodically. It exits when it is signalled,
when its time limit is reached, or when its folder is removed. Each profile is listed in profiles.jsonl and saved
unchanged, so that `go tool pprof` can open it.
"""

from __future__ import annotations

import json
import os
import platform
import re
import signal
import sys
import threading
import time
from types import FrameType
from typing import TypedDict
from urllib.parse import urlsplit

from ..processes.targets import PORTS, Target, base_url, find, serves_metrics_page
from ..sampler import metrics_page, resource_sampling
from ..system import process_table
from . import download

READY = "Profiling"
ROWS = "profiles.jsonl"
BUSY_TIMEOUT = 35.0  # seconds to wait for another CPU profile to end; the sampler's take at most 30
LOAD_STARTED_FILE = "load"  # name of the file that is created to signal the start of the load
STEADY = "steady"  # name of the file that is created to signal that all containers are running
METRICS_TIMEOUT = 1.0  # timeout in seconds for fetching the service and container counts from the metrics endpoint
IDLE_SAMPLE_SECONDS = 0.25  # how long to measure a process's baseline CPU use before capturing a profile
POLL_INTERVAL = 0.2  # seconds between checks of whether a profile capture is due
# Seconds from the start of the load to the first memory profiles. The delay is short because a load may be brief.
MEMORY_PROFILE_DELAY = 2.0
# Seconds until the first periodic capture.
# For the first few captures, the delay doubles each time, up to the configured interval.
FIRST_CAPTURE_DELAY = 4.0
EARLY_CAPTURES = 3
SERVED = {
    "heap": "heap",
    "allocs": "allocs",
    "goroutine": "goroutine",
    "cpu": "profile",
    "mutex": "mutex",
    "block": "block",
}
MEMORY = ("goroutine", "heap", "allocs")
# The kinds of profile to capture at each stage ("moment") of a run.
MOMENTS: dict[str, tuple[str, ...]] = {
    "baseline": MEMORY,
    "load": ("cpu", *MEMORY),
    STEADY: ("cpu",),
    "during": ("goroutine", "heap"),
    "settled": ("goroutine", "heap"),
    "after": MEMORY,
    "now": (*MEMORY, "cpu", "mutex", "block"),
}
# The stages of a run at which a garbage collection is forced, so that the heap profile shows only live memory.
# No garbage collection is forced during a load, because that would disturb the measurement.
FORCED_GC_MOMENTS = ("baseline", "settled", "after", "now")


class ProfileRow(TypedDict, total=False):
    """The record of one capture attempt: the profile that was saved, or the ``error`` that prevented the capture."""

    process: str
    kind: str
    moment: str
    pid: int | None
    profile: str
    url: str
    began: float
    error: str
    file: str
    seconds: float
    bytes: int
    rss_before: int | None
    rss_after: int | None
    cpu: float | None
    cost: float | None
    load: dict[str, float | None]
    busy: bool  # whether to try again; not stored
    silent: bool  # true if the process is unreachable, which skips its remaining profiles (field not saved to disk)


def process_cpu_seconds(pid: int) -> float | None:
    """Return the CPU seconds that a process has used, or None if unknown. Prefers schedstat, which is more precise."""
    schedstats = (text.split() for text in process_table.read_thread_files(pid, "schedstat"))
    total = sum(int(fields[0]) for fields in schedstats if fields and fields[0].isdecimal())
    if total:
        return total / 1e9
    usage = process_table.usage(pid)
    return usage.cpu if usage else None


def workload_counts(target: Target) -> dict[str, float | None]:
    """Return the numbers of services and running containers from a manager's metrics page; each is None if unknown."""
    metrics: dict[str, float] = {}
    if target.kind == "manager" and target.metrics_url:
        try:
            metrics = metrics_page.parse_metrics(metrics_page.get(target.metrics_url, METRICS_TIMEOUT))
        except (OSError, ValueError):
            pass
    names = ('warren_containers_total{state="running"}', 'warren_tasks_total{state="running"}')
    return {
        "services": metrics.get("warren_services_total"),
        "containers": next((metrics[name] for name in names if name in metrics), None),
    }


def port_conflict_message(target: Target, pid: int) -> str:
    """Return the error message for a target whose profiling port is held by another process."""
    url = urlsplit(base_url(target))
    owner = process_table.listener_pid(url.port or 80)
    sentence = f"{target.name} has no profile: {url.netloc} on {platform.node()}, "
    sentence += f"{f'process {owner}' if owner else 'another process'} listens there"
    if target.kind == "worker":
        return f"{sentence}, not the worker's process {pid}: free that port before the worker's next start."
    return (
        f"{sentence}; if managers share a host, only the first manager gets the port: give each manager a host of its "
        "own."
    )


def unreachable_message(target: Target, error: download.CaptureError, pid: int | None, not_found_reason: str) -> str:
    """Return an error message that explains why a process's profiles cannot be fetched, and how to fix it.

    If ``pid`` is None, ``not_found_reason`` is the reason that the process was not found.
    """
    address = urlsplit(base_url(target)).netloc
    sentence = f"{target.name} has no profile: {address} on {platform.node()}, {error}"
    if isinstance(error, download.ConnectionFailed):
        return f"{sentence}: check that this address is valid on the process's host."
    if pid is None and (target.pid or target.pid_file or target.match or target.api_addresses):
        return f"{sentence}, and {not_found_reason}: start the process, for example with the playbook cluster-up."
    sentence += f", though its process {pid} runs" if pid else ""
    if target.kind == "worker":
        return f"{sentence}; start the worker with --enable-pprof, which serves profiles on port {PORTS['worker']}."
    return (
        f"{sentence}; every manager serves profiles on port {PORTS['manager']} of its own loopback, with or without "
        "--enable-pprof: check whether the manager is running, and whether another program took the port."
    )


class ProfileCapturer:
    """Captures profiles into ``folder``. Targets are profiled in parallel, each with one profile at a time."""

    def __init__(self, targets: list[Target], folder: str, seconds: float) -> None:
        self.targets = targets
        self.folder = folder
        self.seconds = seconds
        self._lock = threading.Lock()

    def take(self, moment: str, target_kind: str = "", profiles: tuple[str, ...] = ()) -> list[ProfileRow]:
        """Capture profiles, and return a record of each attempt, including failed ones. Raises OSError.

        ``moment`` is the stage of the run, such as `baseline`. ``target_kind`` limits the capture to managers or to
        workers. ``profiles`` overrides the kinds of profile that are normally captured at that stage.
        """
        rows: list[ProfileRow] = []
        errors: list[OSError] = []

        def capture(target: Target) -> None:
            try:
                self._capture_target(target, moment, profiles or MOMENTS[moment], rows)
            except OSError as error:  # for example, a full disk
                errors.append(error)

        threads = [
            threading.Thread(target=capture, args=(target,), daemon=True)
            for target in self.targets
            if target_kind in ("", target.kind)
        ]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        if errors:
            raise errors[0]
        return rows

    def _capture_target(self, target: Target, moment: str, profiles: tuple[str, ...], rows: list[ProfileRow]) -> None:
        pid, why = find(target)
        common_fields: ProfileRow = {"process": target.name, "kind": target.kind, "moment": moment, "pid": pid}
        if not serves_metrics_page(target, pid):
            error = port_conflict_message(target, pid) if pid else f"{target.name} has no profile: {why}."
            self._append_row(rows, {**common_fields, "profile": "", "error": error})
            return
        idle_cpu = self._background_cpu(pid) if pid is not None else 0.0
        for profile in profiles:
            if profile == "cpu" and not self.seconds:
                continue
            row = self._capture_one(target, profile, moment, (pid, why), idle_cpu)
            deadline = time.monotonic() + BUSY_TIMEOUT
            # Go serves one CPU profile at a time, and the sampler may be taking one.
            while row and row.pop("busy", False) and time.monotonic() < deadline:
                time.sleep(1.0)
                row = self._capture_one(target, profile, moment, (pid, why), idle_cpu)
            if row is None:
                continue
            unreachable = row.pop("silent", False)
            self._append_row(rows, {**common_fields, "profile": profile, **row})
            if unreachable:
                return

    def _background_cpu(self, pid: int) -> float:
        """Measure the process's CPU use while no profile is being captured, in CPU seconds per second."""
        before = process_cpu_seconds(pid)
        time.sleep(IDLE_SAMPLE_SECONDS)
        after = process_cpu_seconds(pid)
        return (after - before) / IDLE_SAMPLE_SECONDS if before is not None and after is not None else 0.0

    def _capture_one(
        self,
        target: Target,
        profile: str,
        moment: str,
        lookup: tuple[int | None, str],
        idle_cpu: float,
    ) -> ProfileRow | None:
        """Capture one profile, and return the attempt's record; None if a mutex or block profile is not available.

        ``lookup`` is the result of find() for the target, and ``idle_cpu`` that of _background_cpu().
        """
        pid, why = lookup
        url = f"{base_url(target)}/{SERVED[profile]}"
        seconds = self.seconds if profile == "cpu" else 0.0
        if seconds:
            url += f"?seconds={max(1, round(seconds))}"
        elif profile == "heap" and moment in FORCED_GC_MOMENTS:
            url += "?gc=1"
        load = workload_counts(target)  # read the service and container counts now; they change during a CPU profile
        usage_before, cpu_before = (process_table.usage(pid), process_cpu_seconds(pid)) if pid else (None, None)
        began, began_monotonic = time.time(), time.monotonic()
        row: ProfileRow = {"url": url, "began": round(began, 3), "error": "", "file": ""}
        content = b""
        try:
            if url.endswith("?gc=1"):
                download.get(url, download.TIMEOUT)  # force an extra GC, because Go needs two to free pooled buffers
            content = download.get(url, download.TIMEOUT + seconds)
        except download.ServerTimeout as error:
            address = f"{urlsplit(url).netloc} on {platform.node()}"
            row["error"] = (
                f"{target.name} has no {profile} profile: {address}, {error}; check whether the process hangs."
            )
            row["silent"] = True
        except (download.ProfileNotServed, download.ServerUnreachable) as error:
            if profile in ("mutex", "block"):
                return None
            row["error"] = unreachable_message(target, error, pid, why)
            row["silent"] = isinstance(error, download.ServerUnreachable)
        except download.CaptureError as error:
            address = f"{urlsplit(url).netloc} on {platform.node()}"
            row["error"] = f"{target.name} has no {profile} profile: {address}, {error}; capture it again."
            row["busy"] = isinstance(error, download.ProfilerBusy)
            if isinstance(error, download.NoAnswer) and pid is None:  # a relay or tunnel outlives its process
                row["error"] = unreachable_message(target, download.NoAnswer("nothing answers there"), pid, why)
                row["silent"] = True
        duration = time.monotonic() - began_monotonic
        usage_after, cpu_after = (process_table.usage(pid), process_cpu_seconds(pid)) if pid else (None, None)
        if pid and (usage_before is None or usage_after is None or usage_before.start != usage_after.start):
            new_pid, _why = find(target)
            replacement_note = f", and process {new_pid} runs in its place" if new_pid not in (None, pid) else ""
            problem = f"{target.name} has no complete {profile} profile"
            row["error"] = f"{problem}: its process {pid} ended during the capture{replacement_note}; see its log."
            row["silent"], row["busy"] = True, False
        cpu = cpu_after - cpu_before if cpu_before is not None and cpu_after is not None else None
        row.update(
            {
                "seconds": round(duration, 4),
                "bytes": len(content),
                "rss_before": usage_before.rss if usage_before else None,
                "rss_after": usage_after.rss if usage_after else None,
                "cpu": None if cpu is None else round(cpu, 6),
                # The overhead of CPU profiling is unknown, because it cannot be told apart from the load's CPU use.
                "cost": None if cpu is None or seconds else round(max(0.0, cpu - idle_cpu * duration), 6),
                "load": load,
            }
        )
        if not row["error"]:
            row["file"] = self._save(
                f"{_safe_file_name(target.name)}-{self._moment_label(moment, began)}-{profile}", content
            )
        return row

    @staticmethod
    def _moment_label(moment: str, began: float) -> str:
        return moment if moment != "during" else time.strftime("during-%H%M%S", time.gmtime(began))

    def _save(self, stem: str, content: bytes) -> str:
        """Write a profile to a file that does not exist yet, and return the file's name."""
        for number in range(1, 1000):
            name = f"{stem}{f'-{number}' if number > 1 else ''}.pb.gz"
            try:
                fd = os.open(os.path.join(self.folder, name), os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
            except FileExistsError:
                continue
            with open(fd, "wb") as stream:
                stream.write(content)
            return name
        raise OSError(f"{self.folder} holds too many profiles")

    def _append_row(self, rows: list[ProfileRow], row: ProfileRow) -> None:
        with self._lock:
            rows.append(row)
            with open(os.path.join(self.folder, ROWS), "a", encoding="utf-8") as stream:
                stream.write(json.dumps(row) + "\n")


def _safe_file_name(name: str) -> str:
    """Make an inventory name safe for use in a file name."""
    return re.sub(r"[^A-Za-z0-9._-]+", "_", name).lstrip(".") or "process"


def read_rows(folder: str, corrupt_lines: list[str] | None = None) -> list[ProfileRow]:
    """Return the folder's capture records. Lines that cannot be parsed are appended to the list ``corrupt_lines``."""
    rows = []
    for line in process_table.read_text(os.path.join(folder, ROWS)).splitlines():
        try:
            rows.append(json.loads(line))
        except ValueError:
            if corrupt_lines is not None:
                corrupt_lines.append(line)
    return rows


class _StopFlag:
    """A flag that a signal handler sets to make the profiler exit after the capture in progress."""

    is_set = False

    def ask(self, _number: int, _frame: FrameType | None) -> None:
        self.is_set = True


def next_capture_delay(count: int, interval: float) -> float:
    """Return the seconds until the next periodic capture, given that ``count`` captures have been made so far.

    The first captures come quickly, because a load may be short. Later ones are further and further apart, so that a
    long run produces a manageable number of profiles.
    """
    if not interval:
        return float("inf")
    return min(FIRST_CAPTURE_DELAY * 2**count, interval) if count < EARLY_CAPTURES else interval * 2 ** (count // 10)


def run(capturer: ProfileCapturer, interval: float, seconds: float, stop_flag: _StopFlag) -> None:
    """Capture profiles on schedule until a stop is requested, ``seconds`` have passed, or the folder is removed."""
    begin = time.monotonic()
    periodic_due, memory_due, capture_count = begin + next_capture_delay(0, interval), float("inf"), 0
    cpu_thread: threading.Thread | None = None
    steady_started = False
    while not stop_flag.is_set and time.monotonic() - begin < seconds and os.path.isdir(capturer.folder):
        now = time.monotonic()
        if cpu_thread is None and os.path.exists(os.path.join(capturer.folder, LOAD_STARTED_FILE)):
            # Capture the CPU profile in a thread, so that it does not delay the memory profiles.
            cpu_thread = threading.Thread(target=_try_capture, args=(capturer, "load", "", ("cpu",)), daemon=True)
            cpu_thread.start()
            memory_due, capture_count = now + MEMORY_PROFILE_DELAY, 0
            periodic_due = memory_due + next_capture_delay(0, interval)
        elif (
            cpu_thread
            and not (steady_started or cpu_thread.is_alive())
            and os.path.exists(os.path.join(capturer.folder, STEADY))
        ):
            steady_started = True
            cpu_thread = threading.Thread(target=_try_capture, args=(capturer, STEADY, "manager"), daemon=True)
            cpu_thread.start()
        elif now >= memory_due:
            memory_due = float("inf")
            _try_capture(capturer, "load", "", MEMORY)
        elif now >= periodic_due:
            capture_count += _try_capture(capturer, "during")
            periodic_due = time.monotonic() + next_capture_delay(capture_count, interval)
        time.sleep(POLL_INTERVAL)
    if cpu_thread is not None and os.path.isdir(capturer.folder):
        cpu_thread.join()


def _try_capture(capturer: ProfileCapturer, moment: str, target_kind: str = "", profiles: tuple[str, ...] = ()) -> bool:
    """Capture profiles as ProfileCapturer.take() does, and return whether they could be saved.

    Saving fails if the disk is full or the folder was removed, for example.
    """
    try:
        capturer.take(moment, target_kind, profiles)
    except OSError as error:
        sys.stderr.write(f"profiles cannot be kept: {error.strerror or error}\n")
        sys.stderr.flush()
        return False
    return True


def main(arguments: list[str]) -> int:
    """Run the profiler. The only argument is the settings file; profiles are saved in the same folder."""
    targets, settings = resource_sampling.load(arguments[0])
    stop_flag = _StopFlag()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, stop_flag.ask)
    capturer = ProfileCapturer(targets, os.path.dirname(arguments[0]), settings["cpu_seconds"])
    sys.stdout.write(f"{READY}\n")
    sys.stdout.flush()
    run(capturer, settings["interval"], settings["seconds"], stop_flag)
    return 0
