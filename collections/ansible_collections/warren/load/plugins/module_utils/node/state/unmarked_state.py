# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises state folders created by an old release of this collection (2c78807), which wrote no marker files.

File names alone are not proof. A folder is recognised only if every entry fits that release's layout, and the content
of at least one entry shows that this collection wrote it. Symlinks never fit.
"""

from __future__ import annotations

import base64
import json
import os
import re
from collections.abc import Callable, Iterator

PID_KEYS = {"name", "pid", "start_time", "argv_sha256", "labels"}
LOCK_KEYS = {"cluster", "run_id", "owner", "pid", "pid_start", "host", "since", "expires"}
NETWORK_KEYS = {"owner", "range", "gateway", "hosts"}
RUN_FOLDER = r"\d{8}-\d{6}-[0-9a-f]{4}|cleanup|sampler|sampler-now"
NODE_FILE = r"pid\.json(\.\w+)?|log(\.1)?|stats\.json(\.\w+)?"
NODE_FOLDER = r"data|home|containerd"
HEAD_BYTES = 1 << 16  # maximum bytes read from the start of each file


class _ForeignEntryError(Exception):
    """Raised for a folder entry that the old release of this collection (2c78807) cannot have written."""


def is_old_state_folder(path: str, is_ours: Callable[[os.DirEntry[str]], bool]) -> bool:
    """Return whether ``path`` is a state folder that an old release of this collection (2c78807) created.

    Entries for which ``is_ours`` returns true are already known to be ours, and are ignored.
    """
    try:
        if os.lstat(path).st_uid != os.geteuid():
            return False
        entries = [entry for entry in _entries(path) if not is_ours(entry)]
        if any(entry.name == "network.json" for entry in entries):
            return _is_network(path, entries)
        # Use a list, not a generator, so that every entry is checked: any of them may raise _ForeignEntryError.
        proofs = [_proves_ownership(entry, os.path.basename(path)) for entry in entries]
    except (_ForeignEntryError, OSError, ValueError):
        return False
    return any(proofs)


def _is_network(path: str, entries: list[os.DirEntry[str]]) -> bool:
    _require(all(_fits(entry, files=r"network\.json(\.new)?", folders="hosts") for entry in entries))
    return _json_keys(os.path.join(path, "network.json")) == NETWORK_KEYS


def _proves_ownership(entry: os.DirEntry[str], cluster: str) -> bool:
    """Return whether a directory entry proves that this collection created the cluster's state folder.

    Raises _ForeignEntryError if the old release cannot have written the entry. May also raise OSError or ValueError.
    """
    if _fits(entry, files=r"warren-simulator\.pyz"):
        return _require(_is_simulator(entry.path))
    if _fits(entry, files=r"ca\.crt"):
        return _require(b"Warren Root CA" in base64.b64decode(b"".join(_head(entry.path).split(b"-----")[2:3])))
    _require(entry.is_dir(follow_symlinks=False))
    children = list(_entries(entry.path))
    if entry.name == "locks":
        _require(all(_fits(child, files=rf"{re.escape(cluster)}\.json(\.guard|\.new)?") for child in children))
        locks = [child.path for child in children if child.name == f"{cluster}.json"]
        return bool(locks) and _require(_json_keys(locks[0]) == LOCK_KEYS)
    if entry.name == "runs":
        _require(all(_fits(run, folders=RUN_FOLDER) for run in children))
        return any(_has_pid_file(run.path) or _has_matching_journal(run.path) for run in children)
    if entry.name == "faults":
        _require(all(_fits(child, files="guard") or _is_fault(child) for child in children))
        return any(_has_pid_file(child.path) for child in children)
    if entry.name == "logs":
        _require(all(_fits(child, files=r".+\.(log|tar\.gz)") for child in children))
        return False
    return _proves_node_ownership(entry.path, children)


def _proves_node_ownership(path: str, children: list[os.DirEntry[str]]) -> bool:
    """Return whether a node's folder proves that this collection created it.

    The proof is a pid file in our format or, for a stopped node, a log that contains the node's startup banner.
    """
    _require(all(_fits(child, files=NODE_FILE, folders=NODE_FOLDER) for child in children))
    if _has_pid_file(path):
        return True
    logs = [child.path for child in children if child.name.startswith("log")]
    node = re.escape(os.fsencode(os.path.basename(path)))
    banner = rb"(?m)^(Initializing|Starting|Joining) .*\n  Node ID: %s$|^Starting \d+ hollow workers \(simulator" % node
    if any(re.search(banner, _head(log)) for log in logs):
        return True
    # A failed start leaves only a log with mode 0600. Accept such a folder, but not as proof that we created it.
    _require(len(logs) == len(children) and all(os.lstat(log).st_mode & 0o777 == 0o600 for log in logs))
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
    return entry.is_dir(follow_symlinks=False) and all(_fits(child, files=files) for child in _entries(entry.path))


def _has_pid_file(folder: str) -> bool:
    path = os.path.join(folder, "pid.json")
    return os.path.isfile(path) and _json_keys(path) - {"unit"} == PID_KEYS


def _has_matching_journal(run: str) -> bool:
    """Return whether the journal in a run's folder names a service that belongs to that run."""
    path = os.path.join(run, "journal.jsonl")
    return os.path.isfile(path) and os.fsencode(f'"service": "wl-{os.path.basename(run)}-') in _head(path)


def _fits(entry: os.DirEntry[str], files: str = "", folders: str = "") -> bool:
    """Return whether an entry is a file or a folder whose name matches the pattern ``files`` or ``folders``."""
    if entry.is_dir(follow_symlinks=False):
        return re.fullmatch(folders, entry.name) is not None
    return entry.is_file(follow_symlinks=False) and re.fullmatch(files, entry.name) is not None


def _json_keys(path: str) -> set[str]:
    """Return the keys of the JSON object in a file, or an empty set for any other content."""
    try:
        content = json.loads(_head(path))
    except ValueError:
        return set()
    return set(content) if isinstance(content, dict) else set()


def _head(path: str) -> bytes:
    with open(path, "rb") as stream:
        return stream.read(HEAD_BYTES)


def _entries(path: str) -> Iterator[os.DirEntry[str]]:
    with os.scandir(path) as entries:
        yield from entries


def _require(fits: bool) -> bool:
    """Return True, or raise _ForeignEntryError if ``fits`` is false."""
    if not fits:
        raise _ForeignEntryError
    return True
