# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises the state folders of commit 2c78807, which wrote no markers.

Names alone prove nothing. A folder counts only if every entry fits that release's layout, and the content of at least
one shows that this collection wrote it. Links never fit.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import base64
import json
import os
import re
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

PID_KEYS = {"name", "pid", "start_time", "argv_sha256", "labels"}
LOCK_KEYS = {"cluster", "run_id", "owner", "pid", "pid_start", "host", "since", "expires"}
NETWORK_KEYS = {"owner", "range", "gateway", "hosts"}
RUN_FOLDER = r"\d{8}-\d{6}-[0-9a-f]{4}|cleanup|sampler|sampler-now"
NODE_FILE = r"pid\.json(\.\w+)?|log(\.1)?|stats\.json(\.\w+)?"
NODE_FOLDER = r"data|home|containerd"
HEAD = 1 << 16  # bytes of a file that are read


class _Foreign(Exception):
    """An entry that the release cannot have written."""


def recognised(path: str, is_ours: Callable[[os.DirEntry[str]], bool]) -> bool:
    """Whether ``path`` is that release's folder for a cluster, or for a network of namespaces.

    ``is_ours`` names the entries that are known to be ours by other means. They neither prove nor disprove anything.
    """
    try:
        if os.lstat(path).st_uid != os.geteuid():
            return False
        entries = [entry for entry in _entries(path) if not is_ours(entry)]
        if any(entry.name == "network.json" for entry in entries):
            return _is_network(path, entries)
        proofs = [_proves(entry, os.path.basename(path)) for entry in entries]  # all of them: any may be foreign
    except (_Foreign, OSError, ValueError):
        return False
    return any(proofs)


def _is_network(path: str, entries: list[os.DirEntry[str]]) -> bool:
    _require(all(_fits(entry, files=r"network\.json(\.new)?", folders="hosts") for entry in entries))
    return _keys(os.path.join(path, "network.json")) == NETWORK_KEYS


def _proves(entry: os.DirEntry[str], cluster: str) -> bool:
    """Whether an entry of a cluster's folder is proof. Raises _Foreign, OSError, ValueError."""
    if _fits(entry, files=r"warren-simulator\.pyz"):
        return _require(_is_simulator(entry.path))
    if _fits(entry, files=r"ca\.crt"):
        return _require(b"Warren Root CA" in base64.b64decode(b"".join(_head(entry.path).split(b"-----")[2:3])))
    _require(entry.is_dir(follow_symlinks=False))
    inside = list(_entries(entry.path))
    if entry.name == "locks":
        _require(all(_fits(each, files=rf"{re.escape(cluster)}\.json(\.guard|\.new)?") for each in inside))
        locks = [each.path for each in inside if each.name == f"{cluster}.json"]
        return bool(locks) and _require(_keys(locks[0]) == LOCK_KEYS)
    if entry.name == "runs":
        _require(all(_fits(each, folders=RUN_FOLDER) for each in inside))
        return any(_has_pid_file(each.path) or _has_journal(each.path) for each in inside)
    if entry.name == "faults":
        _require(all(_fits(each, files="guard") or _is_fault(each) for each in inside))
        return any(_has_pid_file(each.path) for each in inside)
    if entry.name == "logs":
        _require(all(_fits(each, files=r".+\.(log|tar\.gz)") for each in inside))
        return False
    return _proves_node(entry.path, inside)


def _proves_node(path: str, inside: list[os.DirEntry[str]]) -> bool:
    """A node's folder holds its pid file or, once the node is stopped, a log that starts with its banner."""
    _require(all(_fits(each, files=NODE_FILE, folders=NODE_FOLDER) for each in inside))
    if _has_pid_file(path):
        return True
    logs = [each.path for each in inside if each.name.startswith("log")]
    node = re.escape(os.fsencode(os.path.basename(path)))
    banner = rb"(?m)^(Initializing|Starting|Joining) .*\n  Node ID: %s$|^Starting \d+ hollow workers \(simulator" % node
    if any(re.search(banner, _head(log)) for log in logs):
        return True
    # A program that failed to start left its log alone, with the permissions that the release gave it.
    _require(len(logs) == len(inside) and all(os.lstat(log).st_mode & 0o777 == 0o600 for log in logs))
    return False


def _is_simulator(path: str) -> bool:
    import zipfile  # slow to import, and rarely needed

    try:
        with zipfile.ZipFile(path) as archive:
            return "warren_simulator/__main__.py" in archive.namelist()
    except zipfile.BadZipFile:
        return False


def _is_fault(entry: os.DirEntry[str]) -> bool:
    files = r"fault\.json(\.\d+)?|pid\.json|log(\.1)?|lease|watchdog\.pyz"
    return entry.is_dir(follow_symlinks=False) and all(_fits(each, files=files) for each in _entries(entry.path))


def _has_pid_file(folder: str) -> bool:
    path = os.path.join(folder, "pid.json")
    return os.path.isfile(path) and _keys(path) - {"unit"} == PID_KEYS


def _has_journal(run: str) -> bool:
    """Whether the run's journal names a service of that very run."""
    path = os.path.join(run, "journal.jsonl")
    return os.path.isfile(path) and os.fsencode(f'"service": "wl-{os.path.basename(run)}-') in _head(path)


def _fits(entry: os.DirEntry[str], files: str = "", folders: str = "") -> bool:
    if entry.is_dir(follow_symlinks=False):
        return re.fullmatch(folders, entry.name) is not None
    return entry.is_file(follow_symlinks=False) and re.fullmatch(files, entry.name) is not None


def _keys(path: str) -> set[str]:
    """The keys of a JSON object; none for any other content."""
    try:
        found = json.loads(_head(path))
    except ValueError:
        return set()
    return set(found) if isinstance(found, dict) else set()


def _head(path: str) -> bytes:
    with open(path, "rb") as stream:
        return stream.read(HEAD)


def _entries(path: str) -> Iterator[os.DirEntry[str]]:
    with os.scandir(path) as entries:
        yield from entries


def _require(fits: bool) -> bool:
    if not fits:
        raise _Foreign
    return True
