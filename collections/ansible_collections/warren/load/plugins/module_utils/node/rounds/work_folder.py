# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The folder of a comparison on the host of its rounds. Standard library only, Python 3.9 and newer.

Each ansible-playbook has its own, below the cluster's ``runs``, and holds the cluster's lock in the folder's name.
"""

from __future__ import annotations

import errno
from pathlib import Path

from ..state import lock, state_folder

PREFIX = lock.ROUNDS_PREFIX


def leave(work_dir: Path, lock_file: str) -> None:
    """Remove the folder, and release its lock. Raises OSError or StateFolderError."""
    state_folder.remove(str(work_dir))
    lock.release(lock_file, work_dir.name, lock.uptime())


def remove_earlier(work_dir: Path) -> None:
    """Remove the folders of comparisons that were killed between two rounds. The caller must hold the lock."""
    for folder in lock.round_folders(str(work_dir.parent)):
        if folder != str(work_dir):
            state_folder.remove(folder)


def error_text(error: Exception) -> str:
    """Say why the host could not run a round, with the remedy if its disk is full."""
    if isinstance(error, OSError) and error.errno == errno.ENOSPC:
        return "its disk is full. Free disk space there, or set warren_load_state_dir to a folder on a larger disk"
    return str(error)
