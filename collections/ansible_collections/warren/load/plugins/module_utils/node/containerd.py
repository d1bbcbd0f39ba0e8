# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists, watches and removes Warren's containers on this host, using containerd's `ctr` command.

Only Warren's containerd namespace is used, so other containers are never read or changed.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import calendar
import json
import math
import os
import re
import select
import socket as sockets
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible_collections.warren.load.plugins.module_utils.node import containers, csv_cells

# The sockets of Warren's embedded containerd and of the system's containerd.
SOCKETS = ("/run/warren-containerd/containerd.sock", "/run/containerd/containerd.sock")
NAMESPACE = "warren"
PATIENCE = 30.0  # timeout in seconds for one ctr call; an emulated host can need more than 10
ENDING = 180.0  # timeout in seconds for one ctr call while many containers stop; containerd queries every shim
PULL = 60.0  # maximum seconds to wait for image pulls in progress
STILL = 10.0  # seconds without progress after which an image pull counts as abandoned
PAUSE = 1.0  # seconds between polls of containerd
DIAL = "20s"  # ctr's timeout for connecting to containerd
AT_ONCE = 10  # containers per ctr delete call, which deletes them sequentially
SIDE_BY_SIDE = 16  # concurrent ctr delete calls; each spends most of its time waiting for the kernel
# containerd applies this event filter itself, so unwanted events cost the sampler nothing.
EVENTS = 'namespace==warren,topic~="^/tasks/(start|exit|oom)$"'
RETRY = 2.0  # seconds before retrying after containerd did not respond
SETTLED = 2.0  # seconds to let ctr subscribe to events, before listing the containers whose events it missed
PULSE = 5.0  # seconds between checks for a hung containerd
# The HTTP/2 client preface and an empty SETTINGS frame.
GREETING = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
MOST = 200_000  # maximum lines that a Watch writes, so that a crash loop cannot fill the disk
UNPACKED = "extract-"  # name prefix of a snapshot whose image layer is still being unpacked
RUNNING, STOPPED = "running", "stopped"
STATES = {"CREATED": STOPPED, "STOPPED": STOPPED} | dict.fromkeys(("RUNNING", "PAUSED", "PAUSING", "UNKNOWN"), RUNNING)
IDENTIFIER = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
EVENT = re.compile(r"(.+?) (\S+) (/\S+) (.*)")  # time, namespace, topic, JSON
TIME = re.compile(r"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(\.\d+)?(?:Z| ?([-+])(\d\d):?(\d\d)(?: \S+)?)")
# Matches ctr's own log messages, such as deprecation warnings, but not "cannot unmarshal", which means a lost event.
REMARK = re.compile(r"(?:ctr: |time=\S+ level=)(?!.*cannot (?:un)?marshal)")
LISTS = "ctr's lists"  # source name in the report of unparsable records
UNREADABLE = "unreadable"  # the event type recorded for a line that cannot be parsed
# A wrapper that execs its arguments after asking the kernel for SIGKILL (9) when its parent dies (PR_SET_PDEATHSIG, 1).
# Without it, ctr would keep running if the sampler were killed.
MORTAL = "import ctypes, os, sys; ctypes.CDLL(None).prctl(1, 9); os.execvp(sys.argv[1], sys.argv[1:])"


class ContainerdError(Exception):
    """A request to containerd failed. The message is a clause to embed in a sentence."""


def socket() -> str:
    """Return the path of the first containerd socket that exists, or else the system's default path."""
    return next((path for path in SOCKETS if os.path.exists(path)), SOCKETS[-1])


def ask(address: str, *words: str, patience: float = PATIENCE, lenient: bool = False) -> str:
    """Run ctr in Warren's namespace, and return its stdout.

    Raises ContainerdError on failure. With ``lenient``, a non-zero exit code is ignored.
    """
    try:
        # AnsibleModule.run_command has no timeout, and is not available in the sampler, which runs without Ansible.
        done = subprocess.run(  # pylint: disable=ansible-bad-function
            _ctr_command(address, *words),
            capture_output=True,
            stdin=subprocess.DEVNULL,
            text=True,
            errors="replace",
            check=False,
            timeout=patience,
        )
    except FileNotFoundError as error:
        raise ContainerdError("the program ctr, which comes with containerd, is not installed") from error
    except OSError as error:
        raise ContainerdError(f"ctr: {error.strerror}") from error
    except subprocess.TimeoutExpired as error:
        raise ContainerdError(f"containerd did not answer within {patience:g} s") from error
    if done.returncode and not lenient:
        raise ContainerdError(_error_reason(done.stderr))
    return done.stdout


def look(address: str, patience: float = PATIENCE, unreadable: Callable[[str], None] | None = None) -> dict[str, str]:
    """Return the state of each container by id: ``running`` or ``stopped``. A container without a task is stopped.

    ``unreadable`` is called with each line that cannot be parsed. Raises ContainerdError.
    """
    names = [line.strip() for line in ask(address, "containers", "list", "--quiet", patience=patience).splitlines()]
    heading, *rows = ask(address, "tasks", "list", patience=patience).splitlines() or [""]
    tasks = {}
    bad = [heading] if heading.split() != ["TASK", "PID", "STATUS"] and (heading or names) else []
    for line in filter(str.strip, rows):
        words = line.split()
        if len(words) == 3 and words[1].isdigit() and words[2] in STATES:
            tasks[words[0]] = STATES[words[2]]
        else:
            bad.append(line)
    # An unparsable line could be any container's task, so a missing task no longer proves that a container stopped.
    found = dict.fromkeys(filter(IDENTIFIER.fullmatch, names), RUNNING if bad else STOPPED)
    if unreadable is not None:
        for line in [*(name for name in names if name and name not in found), *bad]:
            unreadable(line)
    return found | tasks


def present(address: str) -> dict[str, str]:
    """Return container states like look(), including containers that containerd has dropped but whose shim runs."""
    known = look(address, ENDING)
    return {one: RUNNING if runs else STOPPED for one, runs in containers.started_by(address).items()} | known


def hangs(address: str) -> bool:
    """Return whether containerd fails to answer a new connection within PATIENCE seconds. Raises OSError.

    The HTTP/2 handshake needs no lock, disk or shim, so even a busy containerd answers. The check starts no process.
    """
    with sockets.socket(sockets.AF_UNIX) as connection:
        connection.settimeout(PATIENCE)
        connection.connect(address)
        connection.sendall(GREETING)
        # Wait in ten short steps, so that a pause of the whole host uses up only one step of the timeout.
        return not any(select.select([connection], [], [], PATIENCE / 10)[0] for _step in range(10))


def doing(address: str) -> str:
    """Describe the progress of Warren's containers, such as ``1 download, 150 being unpacked, 12 created``.

    Raises ContainerdError.
    """
    pulls = _active_pulls(address)
    unpacked = sum(pull.startswith(UNPACKED) for pull in pulls)
    downloads = len(pulls) - unpacked
    states = list(look(address).values())
    counts = {
        "download" if downloads == 1 else "downloads": downloads,
        "being unpacked": unpacked,
        "created": len(states),
        "running": states.count(RUNNING),
    }
    return ", ".join(f"{count} {what}" for what, count in counts.items() if count) or "nothing yet"


def _active_pulls(address: str) -> list[str]:
    """Return a line for each active download, with its size so far, and for each layer that is being unpacked."""
    # Drop the third column, the download's age, which changes even without progress.
    downloads = [" ".join(line.split()[:2]) for line in ask(address, "content", "active").splitlines()[1:]]
    return downloads + [line for line in ask(address, "snapshots", "list").splitlines() if line.startswith(UNPACKED)]


def missing(address: str, images: Iterable[str]) -> list[str]:
    """Return the images that containerd has not pulled yet. Raises ContainerdError."""
    pulled = set(ask(address, "images", "list", "--quiet").split())
    return [image for image in images if image not in pulled]


def pull(address: str, image: str, patience: float) -> None:
    """Pull an image in the same way as Warren does. Raises ContainerdError."""
    # Warren uses plain HTTP for registries on localhost.
    local = image.startswith(("127.0.0.1:", "localhost:", "[::1]:"))
    ask(address, "images", "pull", *(["--plain-http"] if local else []), image, patience=patience)


def left_of(address: str, ids: Iterable[str], patience: float) -> dict[str, str]:
    """Wait for Warren to remove the containers, and return the state of those that remain, as present() does.

    Gives up after ``patience`` seconds without any change, so a slow host gets as long as it needs. Raises
    ContainerdError.
    """
    wanted = set(ids)
    if patience:
        _await_pulls(address, wanted)
    seen: set[tuple[str, str | None]] = set()
    last_progress = 0.0
    while True:
        found = {container: state for container, state in present(address).items() if container in wanted}
        states = {(container, found.get(container)) for container in wanted}
        if states - seen:  # returning to an earlier state does not count as progress
            seen |= states
            last_progress = time.monotonic()
        if not found or time.monotonic() >= last_progress + patience:
            return found
        time.sleep(PAUSE)


def _await_pulls(address: str, wanted: set[str]) -> None:
    """Wait for image pulls to finish, because a worker then starts the container even if Warren has deleted it."""
    end = time.monotonic() + PULL
    before: list[str] = []
    last_progress = 0.0
    while time.monotonic() < end and wanted - look(address, ENDING).keys():
        pulls = _active_pulls(address)
        # The key of a snapshot that is being unpacked consists of two words.
        keys = [" ".join(pull.split()[:2]) for pull in pulls if pull.startswith(UNPACKED)]
        seen = pulls + (ask(address, "snapshots", "usage", *keys, lenient=True).splitlines() if keys else [])
        now = time.monotonic()
        if seen != before:
            before, last_progress = seen, now
        elif not seen or now > last_progress + STILL:
            return
        time.sleep(PAUSE)  # also wait after the last pull, while the container is created


def remove(address: str, ids: Iterable[str]) -> set[str]:
    """Kill and delete containers, with their tasks, shims and snapshots. Return the ids of those that remain.

    Retries as long as each round removes some, so a slow host gets as long as it needs. Raises ContainerdError if
    containerd does not respond.
    """
    wanted = left = set(ids)
    before: set[str] = set()
    failure = None
    while left and left != before:
        before, failure = left, None
        try:
            _delete_in_batches(address, sorted(left))
        except ContainerdError as error:
            failure = error
        left = before & look(address, ENDING).keys()
    if left and failure:
        raise failure
    return left | _kill_shims(wanted - left)


def _kill_shims(ids: set[str]) -> set[str]:
    """Kill the shims and processes of containers that containerd no longer lists. Return the ids that survive."""
    end = time.monotonic() + PATIENCE
    while (shims := containers.shims(ids)) and time.monotonic() < end:
        containers.kill(list(shims.values()))
        time.sleep(PAUSE / 10)
    return set(shims)


def _delete_in_batches(address: str, wanted: list[str]) -> None:
    """Make one attempt to delete the containers, in parallel batches."""
    batches = [wanted[start : start + AT_ONCE] for start in range(0, len(wanted), AT_ONCE)]
    with ThreadPoolExecutor(SIDE_BY_SIDE) as pool:
        # The first batch that fails cancels the batches that have not started.
        for _done in pool.map(lambda batch: _delete_batch(address, batch), batches):
            pass


def _delete_batch(address: str, ids: list[str]) -> None:
    """Kill and delete one batch of containers, sequentially."""
    # One extra second for each container that is being deleted concurrently.
    patience = ENDING + SIDE_BY_SIDE * len(ids)
    # If one container fails, ctr continues with the rest but exits non-zero, hence lenient=True.
    ask(address, "tasks", "delete", "--force", *ids, patience=patience, lenient=True)
    ask(address, "containers", "delete", *ids, patience=patience, lenient=True)


class Watch(threading.Thread):
    """A thread that calls ``write`` with a CSV line for each container event in Warren's namespace, until close().

    Lines have the COLUMNS. The event types are ``start``, ``exit`` (with the exit code), ``oom``, ``seen`` (found in
    the initial listing, with its state), ``answers`` and ``silent`` (containerd is up, or down with a reason),
    ``unreadable`` (with the ctr command and its unparsable line), and ``full`` (MOST lines were written).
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
            address = self._address or socket()
            try:
                self._follow(address)
                why = "it has ended"
            except ContainerdError as error:
                why = str(error)
            except OSError as error:
                why = f"ctr: {error.strerror}"
            if not self._closed.is_set():
                self._record_availability(False, why)
            self._closed.wait(RETRY)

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
        ask(address, "version")
        self._record_availability(True, "")
        self._process = subprocess.Popen(  # pylint: disable=ansible-bad-function
            [sys.executable, "-I", "-c", MORTAL, *_ctr_command(address, "events", EVENTS)],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
        )
        stream_ended = threading.Event()
        timer = threading.Timer(SETTLED, self._record_existing, [address, stream_ended])
        timer.daemon = True
        timer.start()
        threading.Thread(target=self._monitor_hangs, args=(address, stream_ended), daemon=True).start()
        try:
            for line in self._process.stdout or ():
                when, what, container, value = event(line)
                self._write_event(when or time.time(), what, container, value)
        finally:
            stream_ended.set()
            timer.cancel()
            self._process.communicate()

    def _monitor_hangs(self, address: str, stream_ended: threading.Event) -> None:
        """Check periodically whether containerd hangs, because a hung event stream looks the same as an idle one."""
        while not stream_ended.wait(PULSE):
            checked_at = time.time()
            try:
                hung = hangs(address)
            except OSError:
                continue  # containerd is down, which also ends the event stream and is reported there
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
                found = look(address, PATIENCE, lambda line: self._write_event(time.time(), UNREADABLE, LISTS, line))
            except ContainerdError:
                stream_ended.wait(RETRY)
                continue
            for container, state in found.items():
                self._write_event(listed_at, "seen", container, state)
            return

    def _record_availability(self, available: bool, why: str, since: float | None = None) -> None:
        if available != self._available:
            self._available = available
            self._write_event(since or time.time(), "answers" if available else "silent", "", why)

    def _write_event(self, when: float, what: str, container: str, value: Any) -> None:
        if what and self._line_count < MOST:
            self._line_count += 1
            cells = map(csv_cells.cell, (what, container, str(value).replace("\n", " ")))
            self._write(f"{when:.3f},{','.join(cells)}\n")
            if self._line_count >= MOST:
                self._write(f"{when:.3f},full,,\n")


WATCH_FILE = "containers.csv"
_WATCH_LINE = re.compile(
    r"(\d{1,12}(?:\.\d+)?),((?:start|oom),[^,]+,|exit,[^,]+,\d{1,10}|seen,[^,]+,(?:running|stopped)"
    r"|(?:answers|full),,|silent,,.*|unreadable,[^,]+,.*)"
)


def lives(lines: Iterable[str], unreadable: Callable[[str, str], None] | None = None) -> dict[str, Any]:
    """Parse the lines that a Watch wrote into ``{since, until, silent, lives}``. Times are Unix seconds.

    ``until`` is None unless recording stopped early. ``silent`` lists containerd's outages as (from, to, reason), where
    ``to`` is None if it never recovered. ``lives`` lists (container, start, end, exit code, out of memory), with None
    for values that were not observed; a container without an end is still running. ``unreadable`` is called with the
    source and text of each record that is corrupt, or that the Watch could not parse.
    """
    report = unreadable or (lambda _source, _record: None)
    since: float | None = None
    until: float | None = None
    silent: list[list[Any]] = []
    found: dict[str, list[Any]] = {}
    for line in lines:
        written = _WATCH_LINE.fullmatch(line.rstrip("\n"))
        if written is None:
            report(WATCH_FILE, line)
            continue
        when = float(written[1])
        what, container, value = map(csv_cells.parsed, written[2].split(",", 2))
        since = when if since is None else since
        if what == UNREADABLE:
            report(container, value)
        elif what == "full":
            until = when
        elif what == "silent":
            silent.append([when, None, value])
        elif what == "answers" and silent:
            silent[-1][1] = when
        elif container:
            life = found.setdefault(container, [container, None, None, None, False])
            if what == "start":
                life[1] = when
                if life[3] is None:
                    # The initial listing showed the container as stopped only because it had not started yet.
                    life[2] = None
            elif what == "exit":
                life[2], life[3] = when, int(value)
            elif what == "oom":
                life[4] = True
            elif what == "seen" and value == STOPPED and life[2] is None and when > (life[1] or 0.0):
                life[2] = when  # an upper bound: the container stopped before it was listed
    return {"since": since, "until": until, "silent": silent, "lives": list(found.values())}


def event(line: str) -> tuple[float, str, str, str]:
    """Parse a line of `ctr events` into (Unix time, event type, container, value); all empty for an irrelevant line.

    A line that cannot be parsed gives (0, UNREADABLE, its source, the line).
    """
    line = line.strip()
    if not line or REMARK.match(line):
        return _NO_EVENT
    try:
        return _parse_event(line)
    except (ValueError, KeyError, TypeError, OverflowError, RecursionError):
        return 0.0, UNREADABLE, "ctr events", " ".join(line.split())[:1000]


_NO_EVENT = (0.0, "", "", "")


def _parse_event(line: str) -> tuple[float, str, str, str]:
    found = EVENT.fullmatch(line)
    if found is None:
        raise ValueError("not an event")
    head, namespace, topic, raw = found.groups()
    if namespace != NAMESPACE or topic not in ("/tasks/start", "/tasks/exit", "/tasks/oom"):
        return _NO_EVENT
    what, fields = topic.removeprefix("/tasks/"), json.loads(raw)
    container = fields["container_id"]
    if not IDENTIFIER.fullmatch(container):
        raise ValueError("not a container's id")
    if what != "exit":
        return unix(head), what, container, ""
    process, code = fields["id"], fields.get("exit_status", 0)  # ctr omits fields whose value is 0
    if not IDENTIFIER.fullmatch(process) or isinstance(code, bool) or not isinstance(code, int) or code < 0:
        raise ValueError("not a process and its exit code")
    # Ignore the exit of a process that was exec'd inside the container; its id differs from the container's.
    return (_exited_at(fields["exited_at"]), what, container, str(code)) if process == container else _NO_EVENT


def _exited_at(value: Any) -> float:
    """Parse an exit time into Unix seconds.

    containerd 1.6 prints RFC 3339 text; 1.7 and later print ``{"seconds": ..., "nanos": ...}``.
    """
    when = float(value["seconds"] + value.get("nanos", 0) / 1e9) if isinstance(value, dict) else unix(value)
    if not 0 < when < math.inf:
        raise ValueError("not a time")
    return when


def unix(text: str) -> float:
    """Parse a time such as ``2026-12-18 04:53:41.2233 +0000 UTC`` or ``2026-12-18T04:53:41Z`` into Unix seconds.

    Raises ValueError.
    """
    found = TIME.fullmatch(text)
    if found is None:
        raise ValueError(f"{text!r} is not a time")
    day, clock, fraction, sign, hours, minutes = found.groups("0")
    ahead = (int(hours) * 3600 + int(minutes) * 60) * (-1 if sign == "-" else 1)
    return calendar.timegm(time.strptime(f"{day} {clock}", "%Y-%m-%d %H:%M:%S")) + float(fraction) - ahead


def _ctr_command(address: str, *words: str) -> list[str]:
    return ["ctr", "--address", address, "--connect-timeout", DIAL, "--namespace", NAMESPACE, *words]


def _error_reason(stderr: str) -> str:
    """Return the last line of ctr's stderr, without the "ctr: " prefix."""
    return (stderr.strip().splitlines() or ["ctr gave no reason"])[-1].removeprefix("ctr: ")
