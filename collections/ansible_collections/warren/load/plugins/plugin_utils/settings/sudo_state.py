# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove the state folder that root made in a folder of sudo's caller, once it is idle.

The caller could not delete it, and root would not trust it again if it were theirs. Each playbook holds a shared lock
on the folder, so only the last one to end removes it.
"""

from __future__ import annotations

import atexit
import contextlib
import fcntl
import functools
import itertools
import multiprocessing
import os
from pathlib import Path

from ansible import context

from ...module_utils.node.state import code_tree, state_folder
from ...module_utils.node.system import process_table
from .other_account import has_network, other_uid

CREATED = f"{state_folder.MARKER}-created"  # unlike MARKER, it says nothing about the folder's contents
_CACHES = (code_tree.FOLDER, "libraries", "packed", "programs")
# What a later playbook needs of a sandbox: the lock of a killed run, nodes that were not stopped, data and faults.
_IN_USE_PATTERNS = ("locks/*.json", "*/pid.json", "*/data", "faults/*/fault.json")


@functools.cache
def remove_at_exit(cluster_dir: str, sandbox: bool) -> None:
    """Lock the state folder, and remove it at exit if idle. Does nothing in a worker process or without sudo."""
    if multiprocessing.parent_process() or context.CLIARGS.get("check") or not (caller_uid := other_uid()):
        return
    state_dir = Path(cluster_dir).parent
    with contextlib.suppress(OSError, ValueError, state_folder.StateFolderError):  # a task reports an unusable folder
        if (handle := _hold(state_dir, caller_uid)) is not None:
            atexit.register(_release, handle, state_dir, Path(cluster_dir) if sandbox else None)


def _hold(state_dir: Path, caller_uid: int) -> int | None:
    """Create and lock the state folder. Return its descriptor, or None if it is outside the caller's folders."""
    if not any(parent.exists() and parent.stat().st_uid == caller_uid for parent in state_dir.parents):
        return None
    while True:
        new_folders = [folder for folder in (state_dir, *state_dir.parents) if not folder.exists()]
        state_folder.make(str(state_dir), marked=False)
        for folder in new_folders:
            state_folder.write(str(folder / CREATED), "")
        handle = os.open(state_dir, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
        fcntl.flock(handle, fcntl.LOCK_SH)
        if state_dir.exists() and os.path.samestat(os.fstat(handle), state_dir.stat()):
            return handle
        os.close(handle)  # another playbook removed it while we waited


def _release(handle: int, state_dir: Path, sandbox_dir: Path | None) -> None:
    with contextlib.suppress(OSError, state_folder.StateFolderError):
        fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
        created_by_root = state_folder.has_file(str(state_dir / CREATED))
        if created_by_root and all(_is_idle(path, sandbox_dir) for path in _contents(state_dir)):
            for path in _contents(state_dir):
                state_folder.remove(str(path))
            for folder in itertools.takewhile(_is_ours_and_empty, (state_dir, *state_dir.parents)):
                (folder / state_folder.MARKER).unlink(missing_ok=True)
                (folder / CREATED).unlink()
                folder.rmdir()
    os.close(handle)


def _contents(folder: Path) -> list[Path]:
    return [path for path in folder.iterdir() if path.name not in (CREATED, state_folder.MARKER)]


def _is_ours_and_empty(folder: Path) -> bool:
    return (folder / CREATED).exists() and not _contents(folder)


def _is_idle(folder: Path, sandbox_dir: Path | None) -> bool:
    """Return whether a folder is a cache or an ended sandbox. Those of other clusters hold keys and pins."""
    if folder == sandbox_dir:
        unused = not (has_network(str(folder)) or any(any(folder.glob(pattern)) for pattern in _IN_USE_PATTERNS))
    else:
        unused = folder.name in _CACHES
    running = any(f"{folder}/" in line for line in process_table.command_lines().values())
    return unused and not running and folder.is_dir() and not state_folder.foreign_files_error(str(folder))
