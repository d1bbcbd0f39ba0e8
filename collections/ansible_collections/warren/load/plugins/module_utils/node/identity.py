# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whose a process is. Whoever measures, signals or stops one asks here.

A process that we started is known by its pid file: number, start and boot. One that we did not start is known by its
command line and, where several have the same, by the address that it listens on. A machine may run two Warrens, and a
host may be manager and worker. PRIVATE to the collection. Standard library only, Python 3.9 and newer.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.warren.load.plugins.module_utils.node import process_table, state_folder

MARK = "WARREN_LOAD_PROCESS"  # in the environment of what we start


@dataclass(frozen=True)
class Record:
    """A pid file's content. ``start_time`` and ``boot`` are those of node/process_table.py."""

    name: str
    pid: int
    start_time: str
    argv_sha256: str
    labels: dict[str, str]
    unit: str = ""
    boot: str = ""

    @property
    def running(self) -> bool:
        """True while the very process that was started is alive, not one that got its number later."""
        return process_table.runs(self.pid, self.start_time, self.boot)


def read_record(pid_file: str) -> Record | None:
    """The pid file's record, None where there is none that can be read. StateFolderError if others can write to it."""
    try:
        with state_folder.reading(pid_file) as stream:
            raw: Any = json.load(stream)
        labels = {str(key): str(value) for key, value in dict(raw.get("labels") or {}).items()}
        words = [str(raw[key]) for key in ("name", "start_time", "argv_sha256")]
        more = [str(raw.get(key) or "") for key in ("unit", "boot")]
        return Record(words[0], int(raw["pid"]), words[1], words[2], labels, *more)
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return None


def running_record(pid_file: str) -> Record | None:
    """The record of a program that runs, else None. StateFolderError as read_record()."""
    record = read_record(pid_file)
    return record if record is not None and record.running else None


def mark(pid_file: str, argv: Sequence[str]) -> dict[str, str]:
    """What a program gets into its environment, so that it is known when its pid file is gone.

    Its children inherit it, but not its arguments. The program itself does not count: a script becomes its interpreter.
    """
    return {MARK: f"{len(argv) - 1}:{_digest(argv[1:])}:{os.path.realpath(pid_file)}"}


def lost_record(pid_file: str, addresses: Sequence[str] = ()) -> Record | None:
    """What runs of the program of a pid file that is gone, or does not name all of it; None where nothing does.

    It bears our mark, or it listens on one of ``addresses`` (``host:port``) with a command line that names the folder.
    """
    folder = os.path.dirname(os.path.realpath(pid_file))
    found = {pid for pid in process_table.pids() if _marked_for(pid) == os.path.realpath(pid_file)}
    for address in addresses:
        host, _colon, port = address.rpartition(":")
        pid = process_table.listener(int(port), host=host)
        if pid is not None and any(folder + os.sep in word for word in process_table.command_line(pid)):
            found.add(pid)
    for pid in sorted(found):
        start = process_table.start_time(pid)
        if start is not None and process_table.parent(pid) not in found:
            return Record(os.path.basename(folder), pid, start, "", {})
    return None


def marked_nodes(folder: str) -> list[str]:
    """The folders of pid files below ``folder`` whose programs run, whether anything of that is on the disk or not."""
    pid_files = filter(None, map(_marked_for, process_table.pids()))
    folders = {os.path.dirname(pid_file) for pid_file in pid_files}
    return sorted(os.path.basename(one) for one in folders if os.path.dirname(one) == os.path.realpath(folder))


def _marked_for(pid: int) -> str:
    """The pid file of the program that the process is by its mark; nothing for others."""
    for variable in process_table.environment(pid):
        if variable.startswith(f"{MARK}=".encode()):
            count, digest, path = variable.decode("utf-8", "replace").partition("=")[2].split(":", 2)
            words = process_table.command_line(pid)
            return path if _digest(words[len(words) - int(count) :]) == digest else ""
    return ""


def _digest(words: Sequence[str]) -> str:
    return hashlib.sha256("\0".join(words).encode("utf-8", "replace")).hexdigest()[:16]


def find(
    *, pid_file: str | None = None, match: str | None = None, listens: str | None = None
) -> tuple[int | None, str]:
    """(pid, "") of the one process meant, or (None, half a sentence that says why it is not known).

    ``match``: a regular expression for its command line, asked where no pid file helps. ``listens``: ``host:port``,
    which decides between several, and names the one whose command line does not tell.
    """
    if pid_file:
        pid = _named(pid_file)
        if pid is not None:
            return pid, ""
    if match:
        pattern, own = re.compile(match), os.getpid()
        lines = {pid: line for pid, line in process_table.command_lines().items() if pid != own}
        host, _colon, port = (listens or "").rpartition(":")
        alike = [pid for pid, line in lines.items() if pattern.search(line)]
        found = [pid for pid in alike if _may_be(pid, int(port or 0), host)]
        if len(found) > 1 and port:
            found = [pid for pid in found if process_table.listens(pid, int(port), host)] or found
        if len(found) == 1:
            return found[0], ""
        if found:
            return None, f"{len(found)} processes on the host match"
        if alike:
            owner = " and ".join(sorted(map(state_folder.user_name, process_table.users(alike[0]))))
            return None, (
                f"process {alike[0]} has the expected command line, but belongs to {owner}, "
                "not to root or the login user"
            )
        if port and process_table.hidden_listener(int(port), host):
            return None, f"the login user cannot see which process listens on {listens}: log in as root"
        return None, "no such process is running on the host"
    if pid_file:
        return None, f"the process in {pid_file} is not running"
    return None, "Ansible has no login details for its host (list it in the inventory)"


def _may_be(pid: int, port: int, host: str) -> bool:
    """Whether a command line is enough. Everybody can start a process with any: a stranger's must have the address."""
    if process_table.is_safe(pid):
        return True
    return bool(port and (process_table.listens(pid, port, host) or process_table.hidden_listener(port, host)))


def _named(pid_file: str) -> int | None:
    """The running process that a pid file, or a status file of an engine, names."""
    try:
        with state_folder.reading(pid_file) as stream:
            raw: Any = json.load(stream)
        pid = int(raw["pid"])
        start = str(raw.get("start_time") or process_table.start_time(pid) or "?")
        return pid if process_table.runs(pid, start, str(raw.get("boot") or "")) else None
    except (OSError, ValueError, KeyError, TypeError, AttributeError, state_folder.StateFolderError):
        return None
