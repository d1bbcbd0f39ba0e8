# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and remove what killed playbooks left on the controller.

A playbook locks a file in its temporary folder, and so does each job of a series in the state folder. The kernel frees
a lock when the last of its processes ends. Unlike a pid, that shows in every namespace, and after a reboot.
"""

from __future__ import annotations

import contextlib
import dataclasses
import fcntl
import functools
import json
import multiprocessing.util
import os
import secrets
import shutil
import socket
import tempfile
import typing as t
from collections.abc import Iterator
from pathlib import Path

from ansible import constants

from ...module_utils.node.netns import netns_hosts
from ...module_utils.node.netns.model import NetnsError
from ...module_utils.node.processes import supervision
from ...module_utils.node.state import state_folder
from ..settings.cluster import sandbox_network
from ..settings.model import Settings

_JOB_PREFIX = f"{state_folder.MARKER}-job-"
ERRORS = (NetnsError, state_folder.StateFolderError, OSError)


class RemovalError(Exception):
    """Something that a killed playbook left is still there."""


@dataclasses.dataclass(frozen=True)
class Belongings:
    """What a playbook or a job removes when it ends."""

    temporary: list[str]
    sandbox: str = ""  # the state folder of a sandbox that exists only for it
    networks: str = ""  # the folder in which that sandbox has its network, if its hosts run containers

    def remove(self) -> None:
        if self.sandbox:
            network = sandbox_network.name_for(self.sandbox)
            if os.path.lexists(os.path.join(self.networks, network)):
                netns_hosts.down(self.networks, network, self.sandbox)
            supervision.remove([self.sandbox])
        for folder in filter(_is_own, self.temporary):
            shutil.rmtree(folder)


class JobRecord(t.NamedTuple):
    """The file that lists a job's belongings. The job counts as running while any process has ``lock`` open."""

    path: Path
    lock: int
    temporary: str  # the folder that the job is to create


def home(settings: Settings) -> str:
    """Return the controller's state folder, which has the records of the jobs."""
    return os.path.dirname(settings["packed_dir"])


def record_job(state_dir: str, sandbox: str, networks: str) -> JobRecord:
    """Record a job before it creates anything. Raises StateFolderError or OSError."""
    name = secrets.token_hex(4)
    path, temporary = Path(state_dir, _JOB_PREFIX + name), os.path.join(tempfile.gettempdir(), f"warren-load-{name}")
    state_folder.make(state_dir, marked=False)
    return JobRecord(path, _write_locked(path, Belongings([temporary], sandbox, networks)), temporary)


@functools.cache
def record_playbook() -> None:
    """Record the temporary folders of ansible-playbook, which must be the calling process."""
    folder = constants.DEFAULT_LOCAL_TMP
    with contextlib.suppress(OSError):
        _write_locked(Path(folder, _playbook_file()), Belongings([multiprocessing.util.get_temp_dir(), folder]))


def remove_all(state_dir: str, *, check_mode: bool = False) -> list[Belongings]:
    """Remove what all killed jobs and playbooks left, and return that. Raises RemovalError after trying each."""
    folders = filter(_is_own, Path(constants.DEFAULT_LOCAL_TMP).parent.glob("ansible-local-*"))
    playbooks = (folder / _playbook_file() for folder in folders)
    removed, errors = [], []
    for record in (*Path(state_dir).glob(f"{_JOB_PREFIX}*"), *playbooks):
        try:
            if _is_own(record) and (belongings := remove(record, check_mode=check_mode)):
                removed.append(belongings)
        except ERRORS as error:
            errors.append(f"What a killed playbook left cannot be removed: {str(error).rstrip('.')}.")
    if errors:
        raise RemovalError("\n".join(dict.fromkeys(errors)))
    return removed


def remove(record: Path, *, check_mode: bool = False) -> Belongings | None:
    """Remove a record with all that it lists, and return that. Return None if its owner runs. Raises one of ERRORS."""
    with _abandoned(record) as text:
        try:
            belongings = Belongings(**json.loads(text))
        except ValueError, TypeError:  # there is no text, or its owner was killed before it created anything
            return None
        if not check_mode:
            belongings.remove()
            record.unlink(missing_ok=True)
        return belongings


@contextlib.contextmanager
def _abandoned(record: Path) -> Iterator[str]:
    """Lock a record and yield its text, or yield "" if it is gone or locked."""
    with contextlib.ExitStack() as stack:
        try:
            # NFS locks a file only if it is open for writing.
            stream = stack.enter_context(open(record, "r+", encoding="utf-8"))
            fcntl.flock(stream, fcntl.LOCK_EX | fcntl.LOCK_NB)
            text = stream.read()
        except FileNotFoundError, BlockingIOError:
            text = ""
        yield text


def _write_locked(path: Path, belongings: Belongings) -> int:
    """Write a record, and return the descriptor that locks it. The file is empty until it is locked."""
    lock = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX)
        with open(lock, "w", encoding="utf-8", closefd=False) as stream:
            json.dump(dataclasses.asdict(belongings), stream)
    except OSError:
        path.unlink()
        os.close(lock)
        raise
    return lock


def _playbook_file() -> str:
    """Name the machine, because several may share a home folder but not its locks."""
    return f"{state_folder.MARKER}-{socket.gethostname()}"


def _is_own(path: str | Path) -> bool:
    """Return whether a path exists and is ours. In /tmp, another user may have taken its name."""
    try:
        return os.lstat(path).st_uid == os.geteuid()
    except OSError:
        return False
