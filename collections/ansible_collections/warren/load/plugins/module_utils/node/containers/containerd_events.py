# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records when Warren's containers start and exit, using `ctr events`, and parses the recorded events."""

from __future__ import annotations

import calendar
import json
import math
import re
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from ...records.sampling import Silence, Watch
from ...text import csv_cells
from . import containerd

# containerd applies this event filter itself, so unwanted events cost the sampler nothing.
EVENT_FILTER = 'namespace==warren,topic~="^/tasks/(start|exit|oom)$"'
RETRY_DELAY = 2.0  # seconds before retrying after containerd did not respond
SUBSCRIBE_DELAY = 2.0  # seconds to wait for `ctr events` to subscribe, before listing the containers that already exist
HANG_CHECK_INTERVAL = 5.0  # seconds between checks for a hung containerd
# Maximum container events to record, so that a crash loop cannot fill the disk. Each takes 60 bytes, and a soak of
# 72 hours at scale large with 10 % churn has 2.6 million on all hosts together.
MAX_EVENTS = 3_000_000
EVENT_LINE = re.compile(r"(.+?) (\S+) (/\S+) (.*)")  # a line of `ctr events`: time, namespace, topic, JSON
TIME = re.compile(r"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(\.\d+)?(?:Z| ?([-+])(\d\d):?(\d\d)(?: \S+)?)")
# Matches harmless ctr log messages, such as deprecation warnings.
# A "cannot unmarshal" message is not harmless, because it means that an event was lost.
CTR_LOG_MESSAGE = re.compile(r"(?:ctr: |time=\S+ level=)(?!.*cannot (?:un)?marshal)")
UNREADABLE = "unreadable"  # the event type recorded for a line that cannot be parsed
# A Python wrapper that makes a command die with its parent: prctl(1, 9) is prctl(PR_SET_PDEATHSIG, SIGKILL).
# Running `ctr events` through this wrapper ensures that it does not outlive the sampler.
DIE_WITH_PARENT = "import ctypes, os, sys; ctypes.CDLL(None).prctl(1, 9); os.execvp(sys.argv[1], sys.argv[1:])"
WATCH_FILE = "containers.csv"
_WATCH_LINE = re.compile(
    r"(\d{1,12}(?:\.\d+)?),((?:start|oom),[^,]+,|exit,[^,]+,\d{1,10}|seen,[^,]+,(?:running|stopped)"
    r"|(?:answers|full),,|silent,,.*|unreadable,[^,]+,.*)"
)

_ZERO_TIMES = ("0001-01-01T00:00:00Z", {"seconds": -62135596800})
_NO_EVENT = (0.0, "", "", "")


@dataclass
class _Life:
    start: float | None = None
    end: float | None = None
    code: int | None = None
    out_of_memory: bool = False


class EventRecorder(threading.Thread):
    """A thread that records the events of Warren's containers, by passing one CSV line per event to ``write``.

    The event types are:

        start       a container started
        exit        a container exited; includes the exit code
        oom         a container ran out of memory
        seen        a container already existed when recording began; includes its state
        answers     containerd is up
        silent      containerd is down; includes the reason
        unreadable  a line of ctr output could not be parsed; includes the command and the line
        full        the limit on recorded events was reached
    """

    COLUMNS = "time,what,container,value"

    def __init__(self, write: Callable[[str], None], address: str = "") -> None:
        super().__init__(name="containerd", daemon=True)
        self._write = write
        self._address = address
        self._line_count = 0
        self._available: bool | None = None
        self._process: subprocess.Popen[str] | None = None
        self._closed = threading.Event()

    def run(self) -> None:
        """Stream containerd's events until close(), reconnecting whenever the stream fails."""
        while not self._closed.is_set():
            address = self._address or containerd.socket_path()
            try:
                self._follow(address)
                why = "it has ended"
            except containerd.ContainerdError as error:
                why = str(error)
            except OSError as error:
                why = f"ctr: {error.strerror}"
            if not self._closed.is_set():
                self._record_availability(False, why)
            self._closed.wait(RETRY_DELAY)

    @property
    def pid(self) -> int | None:
        """The pid of the most recent `ctr events` process, or None if none has been started."""
        return self._process.pid if self._process is not None else None

    def close(self) -> None:
        """Stop the thread by killing its `ctr events` process."""
        self._closed.set()
        if self._process is not None:
            self._process.kill()
            self._process.wait()

    def _follow(self, address: str) -> None:
        containerd.run_ctr(address, "version")
        self._record_availability(True, "")
        self._process = subprocess.Popen(  # pylint: disable=ansible-bad-function
            [sys.executable, "-I", "-c", DIE_WITH_PARENT, *containerd.ctr_command(address, "events", EVENT_FILTER)],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
        )
        stream_ended = threading.Event()
        timer = threading.Timer(SUBSCRIBE_DELAY, self._record_existing, [address, stream_ended])
        timer.daemon = True
        timer.start()
        threading.Thread(target=self._monitor_hangs, args=(address, stream_ended), daemon=True).start()
        try:
            for line in self._process.stdout or ():
                timestamp, event, container, value = parse_event_line(line)
                self._write_event(timestamp or time.time(), event, container, value)
        finally:
            stream_ended.set()
            timer.cancel()
            self._process.communicate()

    def _monitor_hangs(self, address: str, stream_ended: threading.Event) -> None:
        """Check periodically whether containerd is hung, because a hung event stream looks the same as an idle one."""
        while not stream_ended.wait(HANG_CHECK_INTERVAL):
            checked_at = time.time()
            try:
                hung = containerd.is_hung(address)
            except OSError:
                continue  # containerd is down; run() records that when the event stream ends
            if stream_ended.is_set():
                return
            if hung:
                self._record_availability(False, "it hangs", checked_at)
            else:
                self._record_availability(True, "")

    def _record_existing(self, address: str, stream_ended: threading.Event) -> None:
        """Record the containers that existed before the event stream began. Retries while the stream is open."""
        while not stream_ended.is_set():
            listed_at = time.time()
            try:
                states = containerd.container_states(
                    address,
                    containerd.CTR_TIMEOUT,
                    lambda line: self._write_event(time.time(), UNREADABLE, containerd.LIST_OUTPUT_LABEL, line),
                )
            except containerd.ContainerdError:
                stream_ended.wait(RETRY_DELAY)
                continue
            for container, state in states.items():
                self._write_event(listed_at, "seen", container, state)
            return

    def _record_availability(self, available: bool, why: str, since: float | None = None) -> None:
        if available != self._available:
            self._available = available
            self._write_event(since or time.time(), "answers" if available else "silent", "", why)

    def _write_event(self, timestamp: float, event: str, container: str, value: str) -> None:
        if event and self._line_count < MAX_EVENTS:
            self._line_count += 1
            cells = map(csv_cells.format_cell, (event, container, str(value).replace("\n", " ")))
            self._write(f"{timestamp:.3f},{','.join(cells)}\n")
            if self._line_count >= MAX_EVENTS:
                self._write(f"{timestamp:.3f},full,,\n")


def parse_lifetimes(lines: Iterable[str], on_unreadable: Callable[[str, str], None] | None = None) -> Watch:
    """Parse the recorded events into container lifetimes and containerd outages. Times are Unix seconds.

    The callback ``on_unreadable`` receives the source and text of each record that cannot be parsed.
    """
    report = on_unreadable or (lambda _source, _record: None)
    since: float | None = None
    until: float | None = None
    outages: list[Silence] = []
    lifetimes: dict[str, _Life] = {}
    for line in lines:
        match = _WATCH_LINE.fullmatch(line.rstrip("\n"))
        if match is None:
            report(WATCH_FILE, line)
            continue
        timestamp = float(match[1])
        event, container, value = map(csv_cells.parse_cell, match[2].split(",", 2))
        since = timestamp if since is None else since
        if event == UNREADABLE:
            report(container, value)
        elif event == "full":
            until = timestamp
        elif event == "silent":
            outages.append((timestamp, None, value))
        elif event == "answers" and outages:
            began, _end, reason = outages[-1]
            outages[-1] = began, timestamp, reason
        elif container:
            life = lifetimes.setdefault(container, _Life())
            if event == "start":
                life.start = timestamp
                if life.code is None:
                    # Clear the end time: the container was listed as stopped only because it had not started yet.
                    life.end = None
            elif event == "exit":
                life.end, life.code = timestamp, int(value)
            elif event == "oom":
                life.out_of_memory = True
            elif event == "seen" and value == containerd.STOPPED and life.end is None and timestamp > (life.start or 0):
                life.end = timestamp  # the exit time is unknown, so use the time of the listing as an upper bound
    lives = [(name, life.start, life.end, life.code, life.out_of_memory) for name, life in lifetimes.items()]
    return Watch(since=since, until=until, silent=outages, lives=lives)


def parse_event_line(line: str) -> tuple[float, str, str, str]:
    """Parse a line of `ctr events` into (Unix time, event type, container, value).

    For an irrelevant line, all four fields are empty. For a line that cannot be parsed, the result is (0, "unreadable",
    "ctr events", the line).
    """
    line = line.strip()
    if not line or CTR_LOG_MESSAGE.match(line):
        return _NO_EVENT
    try:
        return _parse_event(line)
    except (ValueError, KeyError, TypeError, OverflowError, RecursionError):
        return 0.0, UNREADABLE, "ctr events", " ".join(line.split())[:1000]


def _parse_event(line: str) -> tuple[float, str, str, str]:
    match = EVENT_LINE.fullmatch(line)
    if match is None:
        raise ValueError("not an event")
    time_text, namespace, topic, raw = match.groups()
    if namespace != containerd.NAMESPACE or topic not in ("/tasks/start", "/tasks/exit", "/tasks/oom"):
        return _NO_EVENT
    event, fields = topic.removeprefix("/tasks/"), json.loads(raw)
    container = fields["container_id"]
    if not containerd.IDENTIFIER.fullmatch(container):
        raise ValueError("not a container's id")
    if event != "exit":
        return parse_timestamp(time_text), event, container, ""
    process, code = fields["id"], fields.get("exit_status", 0)  # ctr omits fields whose value is 0
    if not containerd.IDENTIFIER.fullmatch(process) or isinstance(code, bool) or not isinstance(code, int) or code < 0:
        raise ValueError("not a process and its exit code")
    # Ignore the exit of a process that was exec'd inside the container; its id differs from the container's.
    if process != container:
        return _NO_EVENT
    # If a task is deleted while it is being killed, containerd can report Go's zero time as the time of its exit.
    exit_time = parse_timestamp(time_text) if fields["exited_at"] in _ZERO_TIMES else _exited_at(fields["exited_at"])
    return exit_time, event, container, str(code)


def _exited_at(value: str | dict[str, int]) -> float:
    """Parse an exit time into Unix seconds.

    containerd 1.6 prints RFC 3339 text; 1.7 and later print ``{"seconds": ..., "nanos": ...}``.
    """
    exit_time = (
        float(value["seconds"] + value.get("nanos", 0) / 1e9) if isinstance(value, dict) else parse_timestamp(value)
    )
    if not 0 < exit_time < math.inf:
        raise ValueError("not a time")
    return exit_time


def parse_timestamp(text: str) -> float:
    """Parse a time such as ``2026-12-18 04:53:41.2233 +0000 UTC`` or ``2026-12-18T04:53:41Z`` into Unix seconds.

    Raises ValueError.
    """
    match = TIME.fullmatch(text)
    if match is None:
        raise ValueError(f"{text!r} is not a time")
    day, clock, fraction, sign, hours, minutes = match.groups("0")
    utc_offset = (int(hours) * 3600 + int(minutes) * 60) * (-1 if sign == "-" else 1)
    return calendar.timegm(time.strptime(f"{day} {clock}", "%Y-%m-%d %H:%M:%S")) + float(fraction) - utc_offset
