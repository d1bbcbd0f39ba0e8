# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Allows only one run at a time on a cluster, using a lock file that names its owner and expires automatically."""

from __future__ import annotations

import getpass
import json
import os
import re
import socket
import time
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import asdict, dataclass
from typing import Any

from ...files import locked
from ..system import process_table
from . import state_folder

# A lock held from another machine becomes stale if its lease is not renewed for this many seconds.
# The timeout is long because the lease is not renewed while the cluster starts up.
LEASE_TIMEOUT = 600.0

ROUNDS_PREFIX = "rounds-"  # of the run id under which a side-by-side comparison holds the lock

LEASE_WATCH_SECONDS = 2.5  # seconds to watch a lease file; a live owner renews its lease within this time


@dataclass(frozen=True)
class Lock:
    """The content of a lock file. ``owner`` is the ansible-playbook process, as user@host:pid.

    ``since`` and ``expires`` are Unix times for display. ``clock`` is the system uptime in seconds when the lock was
    taken. Expiry is based on uptime, because changes to the wall clock do not affect it. ``machine`` identifies the
    machine that holds the file.

    If the owner runs on another machine, ``pid`` is 0, and the lock goes stale after ``silence`` seconds without a
    lease renewal.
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
    silence: float = LEASE_TIMEOUT
    # Identifies the owner's process, which can be checked only on the owner's machine.
    controller: dict[str, object] | None = None

    def stale_reason(self, now: float, runs_dir: str | None = None, ended_run_id: str | None = None) -> str | None:
        """Return why the lock is stale, or None if it is still valid. ``now`` is the uptime in seconds.

        A local owner keeps the lock for as long as its process runs. A remote owner shows that it is alive by renewing
        its run's lease under ``runs_dir``, if given. ``ended_run_id`` is the id of a run that the controller knows to
        have ended.
        """
        if self.machine != process_table.machine_id() and self.machine.partition(" ")[0] != process_table.boot_id():
            return "the machine has been restarted since"
        alive = process_table.owner_alive(self.machine, self.pid, self.pid_start)
        if alive is not None:
            return None if alive else f"its owner {self.owner} has ended"
        lease = os.path.join(runs_dir, self.run_id, "lease") if runs_dir else ""
        if self.run_id == ended_run_id or (lease and os.path.lexists(lease) and not os.path.exists(lease)):
            return f"its owner {self.owner} has ended"
        overdue = now - self.clock - (self.expires - self.since)
        silent_seconds = min(now - self.clock, _age(lease))
        if overdue > 0:
            reason = f"it expired {int(overdue)} s ago"
        elif lease and silent_seconds > self.silence:
            reason = f"its owner {self.owner} has been silent for {int(silent_seconds)} s"
        else:
            return None
        return None if _is_renewed(lease) else reason


class Locked(Exception):
    """Another run holds the cluster's lock. str() is the message for the user.

    ``running_pid`` is the owner's process, if the controller sees it running. Cleanup never takes a live owner's lock.
    """

    def __init__(self, lock: Lock, running_pid: int = 0) -> None:
        since = time.strftime("%H:%M:%S", time.localtime(lock.since))
        until = time.strftime("%H:%M:%S", time.localtime(lock.expires))
        pid = lock.pid if process_table.owner_alive(lock.machine, lock.pid, lock.pid_start) else running_pid
        alternative = (
            f"stop its process {pid}" if pid else "run the cleanup playbook with -e confirm=yes if that run is dead"
        )
        super().__init__(
            f"Cluster {lock.cluster} is in use by {lock.owner} (run {lock.run_id}, since {since}, until {until} at "
            f"the latest): wait for that run to end, or {alternative}."
        )
        self.lock = lock
        self.advice = {} if pid else {"playbook": "cleanup", "confirm": "yes"}


def controller_pid(pid: int | None = None) -> int | None:
    """Return the pid of the outermost Ansible process among ``pid`` (default: this process) and its ancestors.

    Returns None if there is none, as on a remote host.
    """
    outermost = None
    pid = os.getpid() if pid is None else pid
    while pid is not None and pid > 1:
        if any(re.match(r"ansible(-playbook|-runner)?$", os.path.basename(word)) for word in _command_head(pid)):
            outermost = pid
        pid = process_table.parent(pid)
    return outermost


def uptime() -> float:
    """Return the seconds since boot, including suspended time where supported. This clock cannot be set."""
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


def new_lock(
    cluster: str, run_id: str, expiry: float, now: float, pid: int | None, silence: float = LEASE_TIMEOUT
) -> Lock:
    """Return a new lock, owned by the current user and the Ansible controller process ``pid``.

    ``pid`` is None if the controller is on another machine. ``now`` is the result of uptime(). ``expiry`` and
    ``silence`` are in seconds; see Lock.
    """
    pid_start = (process_table.start_time(pid) or "") if pid else ""
    since = time.time()
    machine = process_table.machine_id()
    return Lock(cluster, run_id, owner_name(pid), pid or 0, pid_start, since, since + expiry, machine, now, silence)


def read(path: str) -> Lock | None:
    """Return the lock, or None if its file is missing or corrupt.

    Raises OSError if the file cannot be read, because the lock may still be valid.
    """
    try:
        with state_folder.open_trusted(path) as stream:
            raw = json.load(stream)
        return _from_old_format(raw) if "host" in raw else Lock(**raw)
    except (FileNotFoundError, NotADirectoryError, ValueError, TypeError, KeyError):
        return None


def _from_old_format(raw: dict[str, Any]) -> Lock:
    """Convert a lock file in the old format (commit 2c78807), which had only a host name and wall-clock times."""
    if raw.pop("host") != socket.gethostname():
        raw["pid"] = 0
    return Lock(**raw, machine=process_table.machine_id(), clock=uptime() - (time.time() - raw["since"]))


def acquire(
    path: str, lock: Lock, now: float, runs_dir: str | None = None, dead: str | None = None, *, dry_run: bool = False
) -> str | None:
    """Take the lock. Return a note if this replaced another run's stale lock. Raises Locked if it is in use.

    ``dead`` is the id of a run that is known to have ended. With ``dry_run``, the outcome is the same, but nothing is
    written.
    """
    with nullcontext() if dry_run else _guard(path):
        current_lock = read(path)
        note = None
        if current_lock is not None and current_lock.run_id != lock.run_id:
            reason = current_lock.stale_reason(now, runs_dir, dead)
            if reason is None:
                raise Locked(current_lock)
            note = f"The lock of run {current_lock.run_id} was taken over: {reason}."
        if not dry_run:
            state_folder.write(path, json.dumps(asdict(lock)))
        return note


def release(
    path: str,
    run_id: str | None,
    now: float,
    runs_dir: str | None = None,
    dead: str | None = None,
    *,
    dry_run: bool = False,
) -> tuple[Lock, str] | None:
    """Release the lock held by ``run_id``. Return (lock, reason for its removal), or None if nothing was removed.

    If ``run_id`` is None, remove the lock only if it is stale, and raise Locked if it is in use. With ``dry_run``,
    the outcome is the same, but nothing is removed. ``dead`` is as for acquire().
    """
    if not state_folder.check(os.path.dirname(path)):
        return None
    with nullcontext() if dry_run else _guard(path):
        current_lock = read(path)
        if current_lock is None:
            return None
        reason = current_lock.stale_reason(now, runs_dir, dead)
        if run_id is None and reason is None:
            raise Locked(current_lock)
        if run_id is not None and current_lock.run_id != run_id:
            return None
        if not dry_run:
            os.unlink(path)
        return current_lock, reason or "its run released it"


def stop_abandoned_runs(runs_dir: str, timeout: float) -> list[str]:
    """Stop the load engines of abandoned runs by revoking their leases, and return the ids of those runs.

    Call this only when no run holds the lock. Waits up to ``timeout`` seconds for the engines to exit.
    """
    start_time_by_pid, run_ids = {}, []
    for run_id in sorted(os.listdir(runs_dir)) if state_folder.check(runs_dir) else []:
        for folder in _work_folders(os.path.join(runs_dir, run_id)):
            status_file, lease = os.path.join(folder, "status.json"), os.path.join(folder, "lease")
            pid = _engine_pid(status_file)
            if pid is not None:
                start_time_by_pid[pid] = process_table.start_time(pid)
                run_ids.append(run_id)
            # An engine that is still starting has a lease, but no status file yet.
            if pid is not None or (os.path.isfile(lease) and not os.path.exists(status_file)):
                _revoke_lease(lease)
    deadline = time.monotonic() + timeout
    while (
        any(process_table.start_time(pid) == start for pid, start in start_time_by_pid.items())
        and time.monotonic() < deadline
    ):
        time.sleep(0.1)
    return list(dict.fromkeys(run_ids))


def round_folders(runs_dir: str) -> list[str]:
    """Return the folders of side-by-side comparisons. Each is needed only while its comparison holds the lock."""
    names = sorted(os.listdir(runs_dir)) if state_folder.check(runs_dir) else []
    return [os.path.join(runs_dir, name) for name in names if name.startswith(ROUNDS_PREFIX)]


def _work_folders(run_folder: str) -> list[str]:
    """Return a run's folder and its subfolders. Each subfolder belongs to a load engine that runs in the background."""
    try:
        subfolders = sorted(entry.path for entry in os.scandir(run_folder) if entry.is_dir(follow_symlinks=False))
        return [run_folder, *subfolders]
    except OSError:
        return []


def _engine_pid(status_file: str) -> int | None:
    """Return the pid of the load engine that wrote the status file, or None if that engine is not running."""
    try:
        with open(status_file, encoding="utf-8") as stream:
            status = json.load(stream)
        return int(status["pid"]) if process_table.is_running(int(status["pid"]), str(status["pid_start"])) else None
    except (OSError, ValueError, KeyError, TypeError):
        return None


def _age(path: str) -> float:
    """Return the seconds since the file was modified, by the wall clock; infinity if the file is missing."""
    try:
        return time.time() - os.stat(path).st_mtime
    except OSError:
        return float("inf")


def _is_renewed(path: str) -> bool:
    """Watch the file briefly, and return whether it was touched. Its age is unreliable if the clock was changed."""
    try:
        before = os.stat(path).st_mtime_ns
        time.sleep(LEASE_WATCH_SECONDS)
        return os.stat(path).st_mtime_ns != before
    except OSError:
        return False


def _revoke_lease(path: str) -> None:
    """Replace the lease file with a dangling symlink, so that it cannot be renewed.

    The worker processes of a killed ansible-playbook may live on, and would otherwise keep touching the file.
    """
    temporary = f"{path}.{os.getpid()}"
    os.symlink(os.path.join(path + ".taken", "nowhere"), temporary)
    os.replace(temporary, path)


@contextmanager
def _guard(path: str) -> Iterator[None]:
    """Hold a file lock that serialises changes to the cluster's lock. The kernel releases it if its holder dies."""
    folder = os.path.dirname(path)
    state_folder.check(folder)
    state_folder.make(os.path.dirname(folder))  # create the parent separately, so that it also gets a marker file
    state_folder.make(folder)
    with locked(path + ".guard"):
        yield


def _command_head(pid: int) -> list[str]:
    return process_table.command_line(pid)[:2]


def owner_name(pid: int | None) -> str:
    """Return the display name of a run's owner: user@host:pid, where ``pid`` is the ansible-playbook process."""
    return f"{user_name()}@{socket.gethostname()}:{pid or '?'}"


def user_name() -> str:
    try:
        return getpass.getuser()
    except (KeyError, OSError):
        return str(os.getuid())
