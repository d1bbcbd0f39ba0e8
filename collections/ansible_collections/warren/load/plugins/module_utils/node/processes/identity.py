# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Identifies processes. Code that measures, signals or stops a process finds it through this module.

A process that we started is identified by its pid file: pid, start time and boot id. A manager or worker that someone
else started is identified by warren_nodes.py, and only a fault ever signals it. Any other process is identified by a
pattern for its command line, and is never signalled.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
from collections.abc import Sequence
from dataclasses import dataclass

from ..state import state_folder, trusted_paths
from ..system import process_table
from . import warren_nodes

MARKER_VARIABLE = "WARREN_LOAD_PROCESS"  # environment variable that marks the processes that we start
# Matches the value of WARREN_LOAD_PROCESS, which has the form `argument count:argument hash:pid file path`.
_MARKER_PREFIX = f"{MARKER_VARIABLE}=".encode()
_MARK_VALUE = re.compile(r"([0-9]{1,9}):([^:]*):(.*)", re.DOTALL)
SELECTORS = ("pid_file", "match", "listens", "api_addresses", "kind", "name")  # the arguments of find()


@dataclass(frozen=True)
class PidRecord:
    """The content of a pid file. The start time and boot id distinguish the process from others with the same pid."""

    name: str
    pid: int
    start_time: str
    argv_sha256: str
    labels: dict[str, str]
    unit: str = ""
    boot: str = ""

    @property
    def is_running(self) -> bool:
        """Whether the recorded process is still running. A later process that reused its pid does not count."""
        return process_table.is_running(self.pid, self.start_time, self.boot)


def read_record(pid_file: str) -> PidRecord | None:
    """Return a pid file's record, or None if it is unreadable. Raises StateFolderError if others can write to it."""
    try:
        with state_folder.open_trusted(pid_file) as stream:
            raw = json.load(stream)
        labels = {str(key): str(value) for key, value in dict(raw.get("labels") or {}).items()}
        name, start_time, argv_sha256 = [str(raw[key]) for key in ("name", "start_time", "argv_sha256")]
        unit, boot = [str(raw.get(key) or "") for key in ("unit", "boot")]
        return PidRecord(name, int(raw["pid"]), start_time, argv_sha256, labels, unit, boot)
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return None


def running_record(pid_file: str) -> PidRecord | None:
    """Return a pid file's record, or None if its process is not running.

    Raises StateFolderError if other users can write to the file.
    """
    record = read_record(pid_file)
    return record if record is not None and record.is_running else None


def node_record(kind: str, api_addresses: Sequence[str], name: str) -> PidRecord | None:
    """Return a record of a running manager or worker that has no pid file, or None if it is not found."""
    pid, _reason = warren_nodes.find(kind, api_addresses, name)
    if pid is None or (kind == "worker" and warren_nodes.command(pid).node_id != name):
        return None
    start_time = process_table.start_time(pid)
    return PidRecord(name, pid, start_time, "", {}) if start_time else None


def marker_environment(pid_file: str, argv: Sequence[str]) -> dict[str, str]:
    """Return the environment variable that identifies a program we start, in case its pid file is lost.

    The value includes a hash of the arguments, to distinguish the program from child processes that inherit the
    variable. The hash omits argv[0], which is replaced by the interpreter's path if the program is a script.
    """
    return {MARKER_VARIABLE: f"{len(argv) - 1}:{_digest(argv[1:])}:{os.path.realpath(pid_file)}"}


def recover_record(pid_file: str, addresses: Sequence[str] = ()) -> PidRecord | None:
    """Rebuild the record of a running program whose pid file is missing or stale. Return None if it is not running.

    A process matches if its environment variable WARREN_LOAD_PROCESS names this pid file. It also matches if it listens
    on one of ``addresses`` (``host:port``) and its command line contains the pid file's folder.
    """
    real_pid_file = os.path.realpath(pid_file)
    folder = os.path.dirname(real_pid_file)
    pids = {pid for pid in process_table.pids() if _marked_pid_file(pid) == real_pid_file}
    for address in addresses:
        host, _colon, port = address.rpartition(":")
        pid = process_table.listener_pid(int(port), host=host)
        if pid is None or process_table.has_own_folder(pid, folder):
            continue
        if any(folder + os.sep in word for word in process_table.command_line(pid)):
            pids.add(pid)
    for pid in sorted(pids):
        start = process_table.start_time(pid)
        if start is not None and process_table.parent(pid) not in pids:
            return PidRecord(os.path.basename(folder), pid, start, "", {})
    return None


def running_pid_files() -> set[str]:
    """Return the pid files that the running programs which we started have in their environment."""
    return set(filter(None, map(_marked_pid_file, process_table.pids())))


def running_node_names(folder: str) -> list[str]:
    """Return the names of the nodes that have a subfolder in ``folder`` and still run a program that we started.

    Each node's pid file is in a subfolder named after the node. The pid file's path is read from the program's
    environment, so a node is found even if its subfolder was deleted.
    """
    folders = {os.path.dirname(pid_file) for pid_file in running_pid_files()}
    return sorted(os.path.basename(path) for path in folders if os.path.dirname(path) == os.path.realpath(folder))


def is_ours(pid: int) -> bool:
    """Return whether we started a process, or one of its ancestors."""
    return any(variable.startswith(_MARKER_PREFIX) for variable in process_table.environment(pid))


def foreign_nodes() -> list[int]:
    """Return the managers and workers in our network namespace that someone else started."""
    nodes = filter(warren_nodes.is_node, process_table.read_process_table())
    return [pid for pid in nodes if not (is_ours(pid) or process_table.has_own_network(pid))]


def family(pid_file: str) -> list[int]:
    """Return the program of a pid file and the processes that have inherited its environment, even after its end."""
    real_pid_file = os.path.realpath(pid_file)
    return [pid for pid in process_table.pids() if pid_file_of(pid) == real_pid_file]


def pid_file_of(pid: int) -> str:
    """Return the pid file of the program of ours that a process is, or descends from. Otherwise return ""."""
    return _marked_pid_file(pid, inherited=True)


def _marked_pid_file(pid: int, *, inherited: bool = False) -> str:
    """Return the pid file path from a process's WARREN_LOAD_PROCESS variable.

    Returns "" if the variable is missing or malformed, or came from a parent process and ``inherited`` is false. It
    also returns "" if the path leads elsewhere for that process, as for another run's node in a container.
    """
    for variable in process_table.environment(pid):
        if variable.startswith(_MARKER_PREFIX):
            fields = _MARK_VALUE.fullmatch(variable.decode("utf-8", "replace").partition("=")[2])
            if fields is None:
                return ""
            count, digest, path = fields.groups()
            argv = process_table.command_line(pid)
            counts = inherited or _digest(argv[len(argv) - int(count) :]) == digest
            return path if counts and not process_table.has_own_folder(pid, os.path.dirname(path)) else ""
    return ""


def _digest(texts: Sequence[str]) -> str:
    return hashlib.sha256("\0".join(texts).encode("utf-8", "replace")).hexdigest()[:16]


def generated(pattern: str) -> str:
    """Return a pattern with a checksum in a comment, so that find() can detect a user's own or edited pattern."""
    return f"{pattern}(?#{_digest([pattern])[:8]})"


def find(
    *,
    pid_file: str | None = None,
    match: str | None = None,
    listens: str | None = None,
    api_addresses: Sequence[str] | None = None,
    kind: str | None = None,
    name: str | None = None,
) -> tuple[int | None, str]:
    """Find exactly one process. Return ``(pid, "")``, or ``(None, reason)`` on failure.

    ``pid_file`` is tried first. Then ``match`` is a regular expression for the command line, and ``listens`` is the
    ``host:port`` on which the process should listen. That is checked if several processes match, or if the match
    belongs to an untrusted user. Unless the user gave a ``match``, ``api_addresses`` finds Warren's node of that
    ``kind`` and ``name`` instead. For a manager or worker, a wrapper resolves to the node that it started.
    """
    if pid_file:
        pid = _running_pid(pid_file)
        if pid is not None:
            return _unwrapped(pid, kind), ""
    if api_addresses and (not match or match == generated(match.rpartition("(?#")[0])):
        return warren_nodes.find(kind or "manager", api_addresses, name or "")
    if match:
        return _find_by_command_line(match, listens, kind)
    if pid_file:
        return None, f"the process in {pid_file} is not running"
    return None, "Ansible has no login details for its host (list it in the inventory)"


def _unwrapped(pid: int, kind: str | None) -> int:
    """Return the manager or worker that the wrapper ``pid`` started, or ``pid`` itself."""
    return warren_nodes.behind(pid) if kind in ("manager", "worker") else pid


def _find_by_command_line(match: str, listens: str | None, kind: str | None) -> tuple[int | None, str]:
    """Find the one trustworthy process whose command line matches. The arguments and result are those of find()."""
    matching = _matching_pids(match, kind)
    host, _colon, port = (listens or "").rpartition(":")
    plausible = [pid for pid in matching if _is_plausible(pid, int(port or 0), host)]
    if len(plausible) > 1 and port:
        listening = [pid for pid in plausible if process_table.is_listening(pid, int(port), host)]
        plausible = listening or plausible
    if len(plausible) == 1:
        return plausible[0], ""
    if plausible:
        return None, f"{len(plausible)} processes on the host match"
    if matching:
        owner = " and ".join(sorted(map(trusted_paths.user_name, process_table.user_ids(matching[0]))))
        return None, (
            f"process {matching[0]} has the expected command line, but belongs to {owner}, "
            "not to root or the login user"
        )
    if port and process_table.has_hidden_listener(int(port), host):
        return None, f"the login user cannot see which process listens on {listens}: log in as root"
    return None, warren_nodes.NOT_RUNNING


def _matching_pids(match: str, kind: str | None) -> list[int]:
    """Return the sorted pids of the other processes whose command line matches, with wrappers resolved."""
    pattern = re.compile(match)
    own_pid = os.getpid()
    lines = process_table.command_lines()
    return sorted({_unwrapped(pid, kind) for pid, line in lines.items() if pid != own_pid and pattern.search(line)})


def _is_plausible(pid: int, port: int, host: str) -> bool:
    """Return whether to trust a process whose command line matches.

    Anyone can fake a command line, so an untrusted user's process must also listen on the expected address.
    """
    if process_table.is_trusted(pid):
        return True
    return bool(port and (process_table.is_listening(pid, port, host) or process_table.has_hidden_listener(port, host)))


def _running_pid(pid_file: str) -> int | None:
    """Return the pid in a pid file or a load engine's status file, or None if that process is not running."""
    try:
        with state_folder.open_trusted(pid_file) as stream:
            raw = json.load(stream)
        pid = int(raw["pid"])
        start = str(raw.get("start_time") or raw.get("pid_start") or process_table.start_time(pid) or "?")
        return pid if process_table.is_running(pid, start, str(raw.get("boot") or "")) else None
    except (OSError, ValueError, KeyError, TypeError, AttributeError, state_folder.StateFolderError):
        return None
