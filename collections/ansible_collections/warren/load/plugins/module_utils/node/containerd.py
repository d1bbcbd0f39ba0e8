# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What containerd runs for Warren on this host, asked and watched through `ctr`, and its end.

Warren's containers are in a namespace of their own; nobody else's are looked at or touched. PRIVATE to the collection.
Standard library only, Python 3.9 and newer: this runs on cluster nodes.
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

SOCKETS = ("/run/warren-containerd/containerd.sock", "/run/containerd/containerd.sock")  # Warren's own, the host's
NAMESPACE = "warren"
PATIENCE = 30.0  # seconds for one answer, which take an emulated host more than 10
ENDING = 180.0  # seconds for one answer while many containers end: containerd asks the shim of each
PULL = 60.0  # seconds at most that the pull of an image is waited for
STILL = 10.0  # seconds after which a pull in which nothing moves is one that somebody gave up
PAUSE = 1.0  # seconds between two looks
DIAL = "20s"  # for ctr to reach containerd
AT_ONCE = 10  # containers in one call that deletes them, one after another
SIDE_BY_SIDE = 16  # such calls at the same time: most of the time each waits for the kernel
# A filter of containerd's own: what it does not send costs nothing.
EVENTS = 'namespace==warren,topic~="^/tasks/(start|exit|oom)$"'
RETRY = 2.0  # seconds until a containerd that did not answer is asked again
SETTLED = 2.0  # seconds after which ctr has subscribed to events, and a list shows what it missed
PULSE = 5.0  # seconds between two checks that containerd does not hang
GREETING = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"  # HTTP/2's preface, and empty settings
MOST = 200_000  # lines that a watch writes: a crash loop must not fill the disk
UNPACKED = "extract-"  # what the name of a snapshot begins with until its layer is in it
RUNNING, STOPPED = "running", "stopped"
STATES = {"CREATED": STOPPED, "STOPPED": STOPPED} | dict.fromkeys(("RUNNING", "PAUSED", "PAUSING", "UNKNOWN"), RUNNING)
IDENTIFIER = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
EVENT = re.compile(r"(.+?) (\S+) (/\S+) (.*)")  # time, namespace, topic, JSON
TIME = re.compile(r"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(\.\d+)?(?:Z| ?([-+])(\d\d):?(\d\d)(?: \S+)?)")
# ctr's own messages, such as deprecation warnings. It also logs the events that it drops: "cannot unmarshal an event".
REMARK = re.compile(r"(?:ctr: |time=\S+ level=)(?!.*cannot (?:un)?marshal)")
LISTS = "ctr's lists"  # a source of unreadable records
UNREADABLE = "unreadable"  # in place of an event
# Becomes the program in its arguments, which the kernel kills (9) when its parent dies (PR_SET_PDEATHSIG, 1): nobody
# else ends it where the sampler is killed.
MORTAL = "import ctypes, os, sys; ctypes.CDLL(None).prctl(1, 9); os.execvp(sys.argv[1], sys.argv[1:])"


class ContainerdError(Exception):
    """Why containerd did not do what it was asked; str() is the end of a sentence."""


def socket() -> str:
    """Where the containerd of this host's worker listens, as far as files tell."""
    return next((path for path in SOCKETS if os.path.exists(path)), SOCKETS[-1])


def ask(address: str, *words: str, patience: float = PATIENCE, lenient: bool = False) -> str:
    """What ctr prints of Warren's namespace. Raises ContainerdError; ``lenient``: not where ctr ran, but complained."""
    try:
        # The sampler runs without Ansible, and AnsibleModule.run_command would wait for ever.
        done = subprocess.run(  # pylint: disable=ansible-bad-function
            _ctr(address, *words),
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
        raise ContainerdError(_reason(done.stderr))
    return done.stdout


def look(address: str, patience: float = PATIENCE, unreadable: Callable[[str], None] | None = None) -> dict[str, str]:
    """``running`` or ``stopped`` by container; one without a process is stopped. Raises ContainerdError.

    ``unreadable`` gets each line that cannot be parsed.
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
    # An unreadable line may be the task of any container, so having no task no longer proves that one has ended.
    found = dict.fromkeys(filter(IDENTIFIER.fullmatch, names), RUNNING if bad else STOPPED)
    if unreadable is not None:
        for line in [*(name for name in names if name and name not in found), *bad]:
            unreadable(line)
    return found | tasks


def present(address: str) -> dict[str, str]:
    """As look(), with the containers that containerd has forgotten and that still have a shim."""
    known = look(address, ENDING)
    return {one: RUNNING if runs else STOPPED for one, runs in containers.started_by(address).items()} | known


def hangs(address: str) -> bool:
    """Whether containerd leaves a new connection unanswered for PATIENCE seconds. Raises OSError.

    The answer needs no lock, disk or shim, so a busy containerd gives it, too; and no process has to be started.
    """
    with sockets.socket(sockets.AF_UNIX) as connection:
        connection.settimeout(PATIENCE)
        connection.connect(address)
        connection.sendall(GREETING)
        # In steps, so that a pause of the whole host uses up only one of them.
        return not any(select.select([connection], [], [], PATIENCE / 10)[0] for _step in range(10))


def doing(address: str) -> str:
    """How far Warren's containers are, in counts: ``1 download, 150 being unpacked, 12 created``.

    Raises ContainerdError.
    """
    pulls = _pulls(address)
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


def _pulls(address: str) -> list[str]:
    """A line for each download, with how much there is of it, and for each layer that is being unpacked."""
    # The third word says how old a download is.
    downloads = [" ".join(line.split()[:2]) for line in ask(address, "content", "active").splitlines()[1:]]
    return downloads + [line for line in ask(address, "snapshots", "list").splitlines() if line.startswith(UNPACKED)]


def missing(address: str, images: Iterable[str]) -> list[str]:
    """Those of the images that are not at hand. Raises ContainerdError."""
    there = set(ask(address, "images", "list", "--quiet").split())
    return [image for image in images if image not in there]


def pull(address: str, image: str, patience: float) -> None:
    """Have the image at hand, as Warren would. Raises ContainerdError."""
    # Warren's client speaks plain HTTP to registries of the host itself.
    near = image.startswith(("127.0.0.1:", "localhost:", "[::1]:"))
    ask(address, "images", "pull", *(["--plain-http"] if near else []), image, patience=patience)


def left_of(address: str, ids: Iterable[str], patience: float) -> dict[str, str]:
    """Those of the containers that Warren leaves, as in present(), once none has changed for ``patience`` s.

    A slow host thus gets the time that it needs. Raises ContainerdError.
    """
    wanted = set(ids)
    if patience:
        _await_pulls(address, wanted)
    seen: set[tuple[str, str | None]] = set()
    moved = 0.0
    while True:
        found = {container: state for container, state in present(address).items() if container in wanted}
        states = {(container, found.get(container)) for container in wanted}
        if states - seen:  # a state that comes back is no progress
            seen |= states
            moved = time.monotonic()
        if not found or time.monotonic() >= moved + patience:
            return found
        time.sleep(PAUSE)


def _await_pulls(address: str, wanted: set[str]) -> None:
    """Let pulls end: a worker starts the container afterwards also where Warren has forgotten it by now."""
    end = time.monotonic() + PULL
    before: list[str] = []
    moved = 0.0
    while time.monotonic() < end and wanted - look(address, ENDING).keys():
        pulls = _pulls(address)
        # A key has two words.
        keys = [" ".join(pull.split()[:2]) for pull in pulls if pull.startswith(UNPACKED)]
        seen = pulls + (ask(address, "snapshots", "usage", *keys, lenient=True).splitlines() if keys else [])
        now = time.monotonic()
        if seen != before:
            before, moved = seen, now
        elif not seen or now > moved + STILL:
            return
        time.sleep(PAUSE)  # after the last pull, too: then the container is created


def remove(address: str, ids: Iterable[str]) -> set[str]:
    """End containers, and delete them with their tasks, shims and snapshots; those that are left.

    A slow host gets the time that it needs, as long as each round removes some. Raises ContainerdError where containerd
    does not answer.
    """
    wanted = left = set(ids)
    before: set[str] = set()
    failure = None
    while left and left != before:
        before, failure = left, None
        try:
            _remove(address, sorted(left))
        except ContainerdError as error:
            failure = error
        left = before & look(address, ENDING).keys()
    if left and failure:
        raise failure
    return left | _kill_shims(wanted - left)


def _kill_shims(ids: set[str]) -> set[str]:
    """End what still runs of containers that containerd has forgotten; those that are left."""
    end = time.monotonic() + PATIENCE
    while (shims := containers.shims(ids)) and time.monotonic() < end:
        containers.kill(list(shims.values()))
        time.sleep(PAUSE / 10)
    return set(shims)


def _remove(address: str, wanted: list[str]) -> None:
    """One round of remove()."""
    parts = [wanted[start : start + AT_ONCE] for start in range(0, len(wanted), AT_ONCE)]
    with ThreadPoolExecutor(SIDE_BY_SIDE) as pool:
        # The first that fails cancels those that have not begun.
        for _done in pool.map(lambda part: _delete(address, part), parts):
            pass


def _delete(address: str, ids: list[str]) -> None:
    """As remove(), one after another."""
    patience = ENDING + SIDE_BY_SIDE * len(ids)  # a second for each that is removed meanwhile
    # ctr fails where a container did, and goes on to the next.
    ask(address, "tasks", "delete", "--force", *ids, patience=patience, lenient=True)
    ask(address, "containers", "delete", *ids, patience=patience, lenient=True)


class Watch(threading.Thread):
    """Hands ``write`` a line for all that begins or ends in Warren's namespace, until close().

    A line is COLUMNS: ``start`` and ``exit`` (with the exit code), ``oom``, ``seen`` (in the list after the first
    seconds, with its state), ``answers`` and ``silent`` (with the reason) of containerd itself, ``unreadable``
    (with ctr's command and the line that it printed), and ``full`` after MOST lines.
    """

    COLUMNS = "time,what,container,value"

    def __init__(self, write: Callable[[str], None], address: str = "") -> None:
        super().__init__(name="containerd", daemon=True)
        self._write = write
        self._address = address
        self._lines = 0
        self._answers: bool | None = None
        self._process: subprocess.Popen[str] | None = None
        self._closed = threading.Event()

    def run(self) -> None:
        """Follow containerd's events; ask again where it does not answer."""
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
                self._say(False, why)
            self._closed.wait(RETRY)

    @property
    def pid(self) -> int | None:
        """The process that follows the events; None while there is none."""
        return self._process.pid if self._process is not None else None

    def close(self) -> None:
        """End ctr, which ends the thread."""
        self._closed.set()
        if self._process is not None:
            self._process.kill()
            self._process.wait()

    def _follow(self, address: str) -> None:
        ask(address, "version")
        self._say(True, "")
        self._process = subprocess.Popen(  # pylint: disable=ansible-bad-function
            [sys.executable, "-I", "-c", MORTAL, *_ctr(address, "events", EVENTS)],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
        )
        over = threading.Event()
        timer = threading.Timer(SETTLED, self._list, [address, over])
        timer.daemon = True
        timer.start()
        threading.Thread(target=self._check, args=(address, over), daemon=True).start()
        try:
            for line in self._process.stdout or ():
                when, what, container, value = event(line)
                self._line(when or time.time(), what, container, value)
        finally:
            over.set()
            timer.cancel()
            self._process.communicate()

    def _check(self, address: str, over: threading.Event) -> None:
        """Notice a containerd that hangs: its events just stop, as if nothing happened."""
        while not over.wait(PULSE):
            asked = time.time()
            try:
                hung = hangs(address)
            except OSError:
                continue  # the events end, too
            if over.is_set():
                return
            if hung:
                self._say(False, "it hangs", asked)
            else:
                self._say(True, "")

    def _list(self, address: str, over: threading.Event) -> None:
        """List what began or ended before the events did. Retries for as long as the events go on."""
        while not over.is_set():
            asked = time.time()
            try:
                found = look(address, PATIENCE, lambda line: self._line(time.time(), UNREADABLE, LISTS, line))
            except ContainerdError:
                over.wait(RETRY)
                continue
            for container, state in found.items():
                self._line(asked, "seen", container, state)
            return

    def _say(self, answers: bool, why: str, since: float | None = None) -> None:
        if answers != self._answers:
            self._answers = answers
            self._line(since or time.time(), "answers" if answers else "silent", "", why)

    def _line(self, when: float, what: str, container: str, value: Any) -> None:
        if what and self._lines < MOST:
            self._lines += 1
            cells = map(csv_cells.cell, (what, container, str(value).replace("\n", " ")))
            self._write(f"{when:.3f},{','.join(cells)}\n")
            if self._lines >= MOST:
                self._write(f"{when:.3f},full,,\n")


WATCH_FILE = "containers.csv"
_WRITTEN = re.compile(
    r"(\d{1,12}(?:\.\d+)?),((?:start|oom),[^,]+,|exit,[^,]+,\d{1,10}|seen,[^,]+,(?:running|stopped)"
    r"|(?:answers|full),,|silent,,.*|unreadable,[^,]+,.*)"
)


def lives(lines: Iterable[str], unreadable: Callable[[str, str], None] | None = None) -> dict[str, Any]:
    """What a watch wrote, as ``{since, until, silent, lives}``; ``until`` is None unless it stopped early.

    ``silent``: (from, to, reason), ``to`` None where containerd did not answer any more. ``lives``: (container, start,
    end, exit code, out of memory), None where that was not seen; a container without an end runs. Times in Unix s.
    ``unreadable`` gets the source and text of each record that the watch could not parse, or that is damaged.
    """
    report = unreadable or (lambda _source, _record: None)
    since: float | None = None
    until: float | None = None
    silent: list[list[Any]] = []
    found: dict[str, list[Any]] = {}
    for line in lines:
        written = _WRITTEN.fullmatch(line.rstrip("\n"))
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
                    life[2] = None  # the list showed it before it had started
            elif what == "exit":
                life[2], life[3] = when, int(value)
            elif what == "oom":
                life[4] = True
            elif what == "seen" and value == STOPPED and life[2] is None and when > (life[1] or 0.0):
                life[2] = when  # at the latest
    return {"since": since, "until": until, "silent": silent, "lives": list(found.values())}


def event(line: str) -> tuple[float, str, str, str]:
    """(Unix time, what, container, value) of a line of `ctr events`; all empty for a line of no interest.

    A line that cannot be parsed gives (0, UNREADABLE, its source, the line).
    """
    line = line.strip()
    if not line or REMARK.match(line):
        return _NOTHING
    try:
        return _event(line)
    except (ValueError, KeyError, TypeError, OverflowError, RecursionError):
        return 0.0, UNREADABLE, "ctr events", " ".join(line.split())[:1000]


_NOTHING = (0.0, "", "", "")


def _event(line: str) -> tuple[float, str, str, str]:
    found = EVENT.fullmatch(line)
    if found is None:
        raise ValueError("not an event")
    head, namespace, topic, raw = found.groups()
    if namespace != NAMESPACE or topic not in ("/tasks/start", "/tasks/exit", "/tasks/oom"):
        return _NOTHING
    what, fields = topic.removeprefix("/tasks/"), json.loads(raw)
    container = fields["container_id"]
    if not IDENTIFIER.fullmatch(container):
        raise ValueError("not a container's id")
    if what != "exit":
        return unix(head), what, container, ""
    process, code = fields["id"], fields.get("exit_status", 0)  # ctr omits a field that is 0
    if not IDENTIFIER.fullmatch(process) or isinstance(code, bool) or not isinstance(code, int) or code < 0:
        raise ValueError("not a process and its exit code")
    # A process that was started inside of a container has an id of its own.
    return (_exited_at(fields["exited_at"]), what, container, str(code)) if process == container else _NOTHING


def _exited_at(value: Any) -> float:
    """Unix seconds. containerd 1.6 prints RFC 3339 text; 1.7 and later print ``{"seconds": ..., "nanos": ...}``."""
    when = float(value["seconds"] + value.get("nanos", 0) / 1e9) if isinstance(value, dict) else unix(value)
    if not 0 < when < math.inf:
        raise ValueError("not a time")
    return when


def unix(text: str) -> float:
    """Unix seconds of such as ``2026-12-18 04:53:41.2233 +0000 UTC`` and ``2026-12-18T04:53:41Z``. ValueError."""
    found = TIME.fullmatch(text)
    if found is None:
        raise ValueError(f"{text!r} is not a time")
    day, clock, fraction, sign, hours, minutes = found.groups("0")
    ahead = (int(hours) * 3600 + int(minutes) * 60) * (-1 if sign == "-" else 1)
    return calendar.timegm(time.strptime(f"{day} {clock}", "%Y-%m-%d %H:%M:%S")) + float(fraction) - ahead


def _ctr(address: str, *words: str) -> list[str]:
    return ["ctr", "--address", address, "--connect-timeout", DIAL, "--namespace", NAMESPACE, *words]


def _reason(complaint: str) -> str:
    """The last line that ctr wrote, without its name."""
    return (complaint.strip().splitlines() or ["ctr gave no reason"])[-1].removeprefix("ctr: ")
