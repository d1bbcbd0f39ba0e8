# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One run at a time on a cluster: a lock file that names its owner and ends by itself.

PRIVATE to the collection. Standard library only, Python 3.9 and newer.
"""

from __future__ import annotations

import getpass
import json
import os
import re
import socket
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from typing import Any

from ansible_collections.warren.load.plugins.module_utils.files import locked
from ansible_collections.warren.load.plugins.module_utils.node import process_table, state_folder

SILENCE = 600.0  # seconds without a sign of an owner whose process cannot be seen from here; bringing up gives none

LOOK = 2.5  # seconds in which an owner that lives renews a lease


@dataclass(frozen=True)
class Lock:
    """A lock file's content; owner is user@host:pid of the ansible-playbook.

    ``since`` and ``expires`` are Unix times in s, for people. What counts is ``clock``, the uptime in s at which the
    lock was taken, since nobody sets that. ``machine`` is where the file lies; ``pid`` is 0 for an owner elsewhere, who
    may give no sign of life for ``silence`` s.
    """

    cluster: str
    run_id: str
    owner: str
    pid: int
    pid_start: str
    since: float
    expires: float
    machine: str = ""
    clock: float = 0.0
    silence: float = SILENCE
    controller: dict[str, Any] | None = None  # the owner's process, which only its own machine can look for

    def stale(self, now: float, runs_dir: str | None = None, dead: str | None = None) -> str | None:
        """Why the lock binds nobody any more, or None while it does. ``now``: the uptime in s.

        An owner on this machine counts as long as it runs, however long that is. Of one elsewhere, signs of life are
        the renewals of its run's lease below ``runs_dir``, where that is given. ``dead``: a run that the controller
        knows to have ended.
        """
        if self.machine != process_table.machine() and self.machine.partition(" ")[0] != process_table.boot_id():
            return "the machine has been restarted since"
        alive = process_table.owner_alive(self.machine, self.pid, self.pid_start)
        if alive is not None:
            return None if alive else f"its owner {self.owner} has ended"
        lease = os.path.join(runs_dir, self.run_id, "lease") if runs_dir else ""
        if self.run_id == dead or (lease and os.path.lexists(lease) and not os.path.exists(lease)):
            return f"its owner {self.owner} has ended"
        over = now - self.clock - (self.expires - self.since)
        silent = min(now - self.clock, _age(lease))
        if over > 0:
            reason = f"it expired {int(over)} s ago"
        elif lease and silent > self.silence:
            reason = f"its owner {self.owner} has been silent for {int(silent)} s"
        else:
            return None
        return None if _is_renewed(lease) else reason


class Locked(Exception):
    """Somebody else holds the cluster; str() is the sentence for the user."""

    def __init__(self, lock: Lock) -> None:
        since = time.strftime("%H:%M:%S", time.localtime(lock.since))
        until = time.strftime("%H:%M:%S", time.localtime(lock.expires))
        confirm = "" if lock.pid else " with -e confirm=yes"
        super().__init__(
            f"Cluster {lock.cluster} is in use by {lock.owner} (run {lock.run_id}, since {since}, until {until} at "
            f"the latest): wait for that run to end, or run the cleanup playbook{confirm} if that run is dead."
        )
        self.lock = lock


def controller_pid(pid: int | None = None) -> int | None:
    """The ansible-playbook above this process, if it is on this host: the top of the row of ansible programs."""
    found = None
    pid = os.getpid() if pid is None else pid
    while pid is not None and pid > 1:
        if any(re.match(r"ansible(-playbook|-runner)?$", os.path.basename(word)) for word in _program(pid)):
            found = pid
        pid = process_table.parent(pid)
    return found


def uptime() -> float:
    """Seconds since this machine started, its sleep included where the system counts that. Nobody sets this clock."""
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


def new_lock(cluster: str, run_id: str, expiry: float, now: float, pid: int | None, silence: float = SILENCE) -> Lock:
    """A lock owned by this user, on this host, for the controller `pid` (None: its end cannot be seen from here).

    ``now`` is the uptime() here and below; `expiry` and `silence` in s.
    """
    mark = (process_table.start_time(pid) or "") if pid else ""
    since = time.time()
    machine = process_table.machine()
    return Lock(cluster, run_id, owner_name(pid), pid or 0, mark, since, since + expiry, machine, now, silence)


def read(path: str) -> Lock | None:
    """The lock, or None where there is none, or a broken one. OSError: it may bind, but we may not look."""
    try:
        with state_folder.reading(path) as stream:
            raw: Any = json.load(stream)
        return _migrated(raw) if "host" in raw else Lock(**raw)
    except (FileNotFoundError, NotADirectoryError, ValueError, TypeError, KeyError):
        return None


def _migrated(raw: dict[str, Any]) -> Lock:
    """A lock of commit 2c78807, which named its machine by host name and had only the wall clock."""
    if raw.pop("host") != socket.gethostname():
        raw["pid"] = 0
    return Lock(**raw, machine=process_table.machine(), clock=uptime() - (time.time() - raw["since"]))


def acquire(path: str, lock: Lock, now: float, runs_dir: str | None = None, dead: str | None = None) -> str | None:
    """Take the lock; returns a note if a stale one of somebody else's was taken over. Raises Locked."""
    with _guard(path):
        held = read(path)
        note = None
        if held is not None and held.run_id != lock.run_id:
            reason = held.stale(now, runs_dir, dead)
            if reason is None:
                raise Locked(held)
            note = f"The lock of run {held.run_id} was taken over: {reason}."
        state_folder.write(path, json.dumps(asdict(lock)))
        return note


def release(
    path: str, run_id: str | None, now: float, runs_dir: str | None = None, dead: str | None = None
) -> tuple[Lock, str] | None:
    """Give up the lock of `run_id`, or, with None, whatever stale lock is there; returns what was removed, and why.

    With None, raises Locked if the lock is in use.
    """
    if not state_folder.check(os.path.dirname(path)):
        return None
    with _guard(path):
        held = read(path)
        if held is None:
            return None
        reason = held.stale(now, runs_dir, dead)
        if run_id is None and reason is None:
            raise Locked(held)
        if run_id is not None and held.run_id != run_id:
            return None
        os.unlink(path)
        return held, reason or "its run released it"


def end_runs(runs_dir: str, patience: float) -> list[str]:
    """Make the engines of runs that nobody waits for any more stop, by taking away their lease; returns the runs' ids.

    Call it only when no run holds the lock. Waits up to `patience` seconds for the engines to be gone.
    """
    waiting, ended = {}, []
    for run_id in sorted(os.listdir(runs_dir)) if state_folder.check(runs_dir) else []:
        for folder in _work_folders(os.path.join(runs_dir, run_id)):
            status, lease = os.path.join(folder, "status.json"), os.path.join(folder, "lease")
            pid = _engine(status)
            if pid is not None:
                waiting[pid] = process_table.start_time(pid)
                ended.append(run_id)
            # An engine that only starts has not said anything yet.
            if pid is not None or (os.path.isfile(lease) and not os.path.exists(status)):
                _take_lease(lease)
    deadline = time.monotonic() + patience
    while any(process_table.start_time(pid) == mark for pid, mark in waiting.items()) and time.monotonic() < deadline:
        time.sleep(0.1)
    return list(dict.fromkeys(ended))


def _work_folders(run: str) -> list[str]:
    """A run's own folder, and those below it of the engines that run beside its phases."""
    try:
        return [run, *sorted(entry.path for entry in os.scandir(run) if entry.is_dir(follow_symlinks=False))]
    except OSError:
        return []


def _engine(status_file: str) -> int | None:
    """The pid of an engine that still runs; None if it has ended."""
    try:
        with open(status_file, encoding="utf-8") as stream:
            status = json.load(stream)
        return int(status["pid"]) if process_table.runs(int(status["pid"]), str(status["pid_start"])) else None
    except (OSError, ValueError, KeyError, TypeError):
        return None


def _age(path: str) -> float:
    """Seconds since a file was touched, if the clock is right; infinite where there is none."""
    try:
        return time.time() - os.stat(path).st_mtime
    except OSError:
        return float("inf")


def _is_renewed(path: str) -> bool:
    """Whether somebody touches the file while we look: its time alone says nothing where the clock was set."""
    try:
        before = os.stat(path).st_mtime_ns
        time.sleep(LOOK)
        return os.stat(path).st_mtime_ns != before
    except OSError:
        return False


def _take_lease(path: str) -> None:
    """A lease that is gone and that a worker of a killed ansible-playbook cannot renew by touching it."""
    part = f"{path}.{os.getpid()}"
    os.symlink(os.path.join(path + ".taken", "nowhere"), part)
    os.replace(part, path)


@contextmanager
def _guard(path: str) -> Iterator[None]:
    """Two takers at once wait for each other; the kernel drops the guard of a dead one."""
    folder = os.path.dirname(path)
    state_folder.check(folder)
    state_folder.make(os.path.dirname(folder))  # the cluster's, which is then marked as ours
    state_folder.make(folder)
    with locked(path + ".guard"):
        yield


def _program(pid: int) -> list[str]:
    return process_table.command_line(pid)[:2]


def owner_name(pid: int | None) -> str:
    """Who starts a run here, for people: user@host:pid, of the ansible-playbook ``pid``."""
    return f"{_user()}@{socket.gethostname()}:{pid or '?'}"


def _user() -> str:
    try:
        return getpass.getuser()
    except (KeyError, OSError):
        return str(os.getuid())
