# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Give the results of a run under sudo to the user who called sudo. PRIVATE to the collection."""

from __future__ import annotations

import contextlib
import os
import stat
from pathlib import Path


def make_folder(folder: Path, mode: int = 0o777) -> None:
    """Create a folder and its parents, and give the new ones to the caller of sudo. Raises OSError."""
    created = [one for one in (folder, *folder.parents) if not one.exists()]
    folder.mkdir(mode, parents=True, exist_ok=True)
    for one in reversed(created):
        hand_over(one)


def hand_over(path: Path) -> None:
    """Give a file or a folder, with all that root wrote into it, to the caller of sudo.

    Only what lies in a folder of that user changes its owner. Links are never followed.
    """
    user, group = (os.environ.get(name, "") for name in ("SUDO_UID", "SUDO_GID"))
    if os.geteuid() or not (user.isdecimal() and group.isdecimal() and int(user)):
        return
    with contextlib.suppress(OSError):
        parent = os.open(path.parent, os.O_RDONLY | os.O_DIRECTORY)
        try:
            shared = os.fstat(parent).st_mode & stat.S_ISVTX  # such as /tmp
            if shared or os.fstat(parent).st_uid == int(user):
                _give(parent, path.name, int(user), int(group))
        finally:
            os.close(parent)


def _give(parent: int, name: str, user: int, group: int) -> None:
    status = os.stat(name, dir_fd=parent, follow_symlinks=False)
    if stat.S_ISLNK(status.st_mode):
        os.chown(name, user, group, dir_fd=parent, follow_symlinks=False)
        return
    # Work on the open file, so that the user cannot swap it for another between the check and the change.
    opened = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=parent)
    try:
        status = os.fstat(opened)
        folder = stat.S_ISDIR(status.st_mode)
        if status.st_uid == 0 and (folder or (stat.S_ISREG(status.st_mode) and status.st_nlink == 1)):
            os.fchown(opened, user, group)
        for child in os.listdir(opened) if folder and status.st_uid in (0, user) else ():
            with contextlib.suppress(OSError):
                _give(opened, child, user, group)
    finally:
        os.close(opened)
