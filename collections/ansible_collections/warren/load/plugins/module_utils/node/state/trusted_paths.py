# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens a folder only if no other user can have tampered with it.

The path is walked from the root with file descriptors, so that no component can be swapped during the check. Once a
folder has passed, no other user can redirect its path, and ordinary calls with that path are safe.

launcher.py executes this file before the collection can be imported, so it imports only the standard library.
"""

from __future__ import annotations

import errno
import grp
import os
import pwd
import shlex
import stat

MAX_SYMLINKS = 40  # maximum symlinks to follow in one path, the same limit as the kernel's
OTHERS_WRITE = stat.S_IWGRP | stat.S_IWOTH
# Flags for opening a folder. O_PATH needs no permission to list the folder, but macOS lacks it.
OPEN_FOLDER_FLAGS = os.O_DIRECTORY | os.O_NOFOLLOW | os.O_CLOEXEC | getattr(os, "O_PATH", os.O_RDONLY)


class StateFolderError(Exception):
    """A state folder is unsafe, or this collection did not create it. The message gives the path, owner and fix."""


def open_folder(path: str, make: bool) -> int:
    """Open a folder, checking each path component, and return its descriptor. Raises StateFolderError or OSError."""
    if not os.path.isabs(path):
        raise StateFolderError(f"{path} is not an absolute path: start it with /.")
    names = _components(path)
    current_path = "/"
    link_count = 0
    handle = os.open(current_path, OPEN_FOLDER_FLAGS)
    try:
        is_private = check_permissions(current_path, os.fstat(handle), last=not names)
        while names:
            name = names.pop(0)
            next_path = os.path.normpath(os.path.join(current_path, name))
            try:
                next_handle = os.open(name, OPEN_FOLDER_FLAGS, dir_fd=handle)
            except FileNotFoundError:
                if not make:
                    raise
                _make_subfolder(handle, name, next_path)
                next_handle = os.open(name, OPEN_FOLDER_FLAGS, dir_fd=handle)
            except OSError as error:
                link_count += 1
                # Follow trusted symlinks, such as /tmp on macOS.
                # A symlink is unsafe if other users can write to its folder, or if it is the path's last component.
                may_follow = is_private and bool(names) and link_count <= MAX_SYMLINKS
                target = _read_trusted_link(handle, name, next_path, error, may_follow=may_follow)
                names = _components(target) + names
                origin = "/" if os.path.isabs(target) else "."
                next_handle = os.open(origin, OPEN_FOLDER_FLAGS, dir_fd=handle)
                next_path = os.path.normpath(os.path.join(current_path, origin))
            os.close(handle)
            handle = next_handle
            current_path = next_path
            is_private = check_permissions(current_path, os.fstat(handle), last=not names)
    except FileNotFoundError as error:
        os.close(handle)
        raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), path) from error
    except BaseException:
        os.close(handle)
        raise
    return handle


def _make_subfolder(parent_fd: int, name: str, path: str) -> None:
    """Create the private folder ``name`` in an open folder. ``path`` is its full path. Raises OSError."""
    try:
        os.mkdir(name, 0o700, dir_fd=parent_fd)
    except FileExistsError:
        pass  # another process created the folder first; the caller checks it like any other
    except OSError as error:  # re-raise with the full path, because the error has only the last component
        raise type(error)(error.errno, error.strerror, path) from error


def _read_trusted_link(parent_fd: int, name: str, path: str, open_error: OSError, *, may_follow: bool) -> str:
    """Return the target of the symlink ``name``, which could not be opened as a folder. ``path`` is its full path.

    Raises ``open_error`` with the full path if it is not a symlink. Raises StateFolderError unless ``may_follow`` is
    true and a trusted user owns the symlink.
    """
    status = os.stat(name, dir_fd=parent_fd, follow_symlinks=False)
    if not stat.S_ISLNK(status.st_mode):
        raise type(open_error)(open_error.errno, open_error.strerror, path) from open_error
    if not may_follow or status.st_uid not in _trusted_uids():
        raise StateFolderError(
            f"{path} is a link owned by {user_name(status.st_uid)}, and is not followed: remove it, "
            "or set warren_load_state_dir to the target folder."
        ) from open_error
    return os.readlink(name, dir_fd=parent_fd)


def _components(path: str) -> list[str]:
    return [name for name in path.split("/") if name not in ("", ".")]


def check_permissions(path: str, status: os.stat_result, last: bool) -> bool:
    """Raise StateFolderError if a path's owner or mode is unsafe. Return True if no other user can write to it.

    A shared parent folder with the sticky bit, such as /tmp, is accepted: other users can add entries to it, but cannot
    replace ours.
    """

    def danger() -> str:
        return f"who could use it to run code as {user_name(os.geteuid())}"

    remedy = "set warren_load_state_dir to a folder of your own"
    if status.st_uid not in ({os.geteuid()} if last else _trusted_uids()):
        raise StateFolderError(
            f"{path} belongs to {user_name(status.st_uid)}, {danger()}: {'remove it, or ' if last else ''}{remedy}."
        )
    others_write = status.st_mode & OTHERS_WRITE
    if others_write == stat.S_IWGRP and _is_private_group(status.st_gid, status.st_uid):
        others_write = 0
    if others_write and (last or not status.st_mode & stat.S_ISVTX):
        raise StateFolderError(
            f"{path}, which belongs to {user_name(status.st_uid)}, can be written to by other users, {danger()}: "
            f"remove that permission (`chmod go-w {shlex.quote(str(path))}`), or {remedy}."
        )
    return not others_write


def _trusted_uids() -> set[int]:
    """Return the uids that are trusted because they already have full control over this process.

    These are the current user, root, the user who ran sudo, and the owner of /. In a container that does not map the
    real root to uid 0, the owner of / is the real root.
    """
    sudo_uid = os.environ.get("SUDO_UID", "") if os.geteuid() == 0 else ""
    return {0, os.geteuid(), os.stat("/").st_uid} | ({int(sudo_uid)} if sudo_uid.isdigit() else set())


def _is_private_group(gid: int, uid: int) -> bool:
    """Return whether the group is root's or the owner's personal group, with no members but the owner and root."""
    try:
        group = grp.getgrgid(gid)
    except KeyError:
        return gid == 0
    owner = user_name(uid)
    return (gid == 0 or group.gr_name == owner) and set(group.gr_mem) <= {owner, "root"}


def user_name(uid: int) -> str:
    """Return the name of the user, or "user UID" if there is no passwd entry, as is common in containers."""
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return f"user {uid}"
