# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Protects the state folders from tampering by other users. Their files control what is run, killed or deleted.

All access to a state folder goes through this module. It walks the path from the root using file descriptors, so that
no component can be swapped during the check. Once a folder has passed the check, no other user can redirect its path,
and ordinary calls with that path are safe. Folders that this module creates get a marker file, and only marked
folders are ever removed. A folder that predates markers (see unmarked_state.py) is marked before it is first changed.
"""

from __future__ import annotations

import errno
import grp
import json
import os
import pwd
import re
import shlex
import shutil
import stat
from collections.abc import Iterator
from contextlib import contextmanager
from typing import IO

from ...files import replacing
from . import unmarked_state

MARKER = ".warren-load"
MARKER_TEXT = "warren.load made this folder, and removes it with all that is in it.\n"
ROOT_STATE_DIR = "/var/lib/warren-load"
# The state folder of a virtual host built from Linux namespaces. Each virtual host mounts its own copy at this path.
NAMESPACE_STATE_DIR = f"{ROOT_STATE_DIR}/host"
NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.:-]{0,99}")
NAME_RULE = "use at most 100 letters, digits, dots, colons, dashes and underscores, and do not start with a dot or dash"
REMEDY = "Set warren_load_cluster to another name, or warren_load_state_dir to another folder."
MAX_SYMLINKS = 40  # maximum symlinks to follow in one path, the same limit as the kernel's
OTHERS_WRITE = stat.S_IWGRP | stat.S_IWOTH
# Flags for opening a folder. O_PATH needs no permission to list the folder, but macOS lacks it.
OPEN_FOLDER_FLAGS = os.O_DIRECTORY | os.O_NOFOLLOW | os.O_CLOEXEC | getattr(os, "O_PATH", os.O_RDONLY)
# The name of the file that stores pinned certificate fingerprints. The API client writes it even in an unmarked folder.
PIN_FILE = "pin"
FULL_MB = 2.0  # a disk with less free space is full


class StateFolderError(Exception):
    """A state folder is unsafe, or this collection did not create it. The message gives the path, owner and fix."""


def is_root() -> bool:
    """Return whether we are root and can use root's state folder. This is false if /var belongs to another user.

    That can happen in a user namespace, where uid 0 is not the real root.
    """
    return os.geteuid() == 0 and (not os.path.exists("/var") or os.stat("/var").st_uid == 0)


def is_disk_full(path: str) -> bool:
    """Return whether the disk of ``path`` is full now. If ``path`` could not be created, its parent's disk counts."""
    path = os.path.abspath(path)
    while not os.path.exists(path):
        path = os.path.dirname(path)
    try:
        disk = os.statvfs(path)
    except OSError:
        return False
    no_blocks = disk.f_blocks > 0 and disk.f_bavail * disk.f_frsize < FULL_MB * 2**20
    return no_blocks or (disk.f_files > 0 and disk.f_favail == 0)


def write_error_message(description: str, place: str, error: Exception) -> str:
    """Return the error message for a failed write to a state folder. ``description`` names the data."""
    reason = getattr(error, "strerror", None) or str(error)
    space_advice = "free up space there, or " if getattr(error, "errno", None) in (errno.ENOSPC, errno.EDQUOT) else ""
    return (
        f"{description} cannot be written to {place} ({reason}): "
        f"{space_advice}set warren_load_state_dir to another folder."
    )


def name_error(variable: str, name: str) -> str:
    """Return an error message if ``name`` is not a valid folder name, else "". ``variable`` is the setting's name."""
    return "" if NAME.fullmatch(name) else f"{variable} is {name!r}, which names a folder: {NAME_RULE}."


def check(path: str) -> bool:
    """Return whether the folder exists. Raises StateFolderError if another user could have tampered with it."""
    try:
        os.close(_open_folder(path, make=False))
    except (FileNotFoundError, NotADirectoryError):
        return False
    return True


def has_file(path: str) -> bool:
    """Return whether the file exists. Raises StateFolderError if another user could have tampered with its folder.

    If the folder is missing, return False without looking for the file, because another user could create both just
    after the folder was checked.
    """
    return check(os.path.dirname(path)) and os.path.isfile(path)


def make(path: str, marked: bool = True) -> None:
    """Create a private folder, or check that an existing one is safe. Raises StateFolderError or OSError.

    If ``marked`` is true, also write the marker file that identifies the folder as ours, unless the folder contains
    files that we did not create.
    """
    if marked and os.path.isabs(path):
        # Mark a legacy state folder as ours first: it is recognised by its layout, which a new subfolder could change.
        _migrate(path)
    os.close(_open_folder(path, make=True))
    if marked and not _is_marked(path) and _contains_only_our_files(path):
        write(os.path.join(path, MARKER), MARKER_TEXT)


def foreign_files_error(path: str) -> str:
    """Return an error message if the folder has files that we did not create, else "". Raises StateFolderError."""
    return f"{_foreign_message(path)} {REMEDY}" if check(path) and os.listdir(path) and not created_by_us(path) else ""


def created_by_us(path: str) -> bool:
    """Return whether this collection created the folder or one of its parents, after resolving symlinks."""
    real_path = os.path.realpath(path)
    # Check for a marker file twice, because a concurrent task may add one while the folder's contents are inspected.
    if _in_marked(real_path) or _unmarked_state_folder(real_path) or _in_marked(real_path):
        return True
    return _contains_only_our_files(real_path) and bool(os.listdir(real_path))


def check_removal(path: str) -> None:
    """Raise StateFolderError if ``path`` is unsafe to remove.

    A folder, or a link to a folder, is unsafe to remove if it has contents and this collection did not create it.
    """
    if os.path.isdir(path) and not (os.path.islink(path) and created_by_us(os.path.dirname(path))):
        check(path)
        if os.listdir(path) and not created_by_us(path):
            raise StateFolderError(
                f"{_foreign_message(path)} Nothing in it was removed: remove it yourself if it is no longer needed."
            )


def remove(path: str) -> None:
    """Remove a file, a link, or a folder that we created, if it exists. Raises StateFolderError or OSError."""
    check_removal(path)
    if os.path.lexists(path):
        # Mark a legacy state folder as ours first: the path being removed may be the only proof that we created it.
        _migrate(os.path.dirname(path))
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path, ignore_errors=True)
        if os.path.lexists(path):
            shutil.rmtree(path)  # retry without ignore_errors, to raise the actual error
    elif os.path.lexists(path):
        check(os.path.dirname(path))
        os.unlink(path)


def write(path: str, content: str | bytes) -> None:
    """Replace a file atomically, with mode 0600. Its folder must already be known to be safe. Raises OSError."""
    with replacing(path, 0o600) as stream:
        stream.write(content.encode() if isinstance(content, str) else content)


@contextmanager
def open_trusted(path: str) -> Iterator[IO[str]]:
    """Open a file for reading, after checking that no other user could have tampered with it.

    The file must be in a safe folder, and must not be a symlink or be writable by other users. Raises StateFolderError
    or OSError.
    """
    folder_fd = _open_folder(os.path.dirname(path), make=False)
    try:
        handle = os.open(os.path.basename(path), os.O_RDONLY | os.O_NOFOLLOW | os.O_CLOEXEC, dir_fd=folder_fd)
    except OSError as error:
        if error.errno == errno.ELOOP:
            raise StateFolderError(f"{path} is a link: remove it.") from error
        raise
    finally:
        os.close(folder_fd)
    with open(handle, encoding="utf-8", errors="replace") as stream:
        _check_permissions(path, os.fstat(handle), last=True)
        yield stream


def _open_folder(path: str, make: bool) -> int:
    """Open a folder, checking each path component, and return its descriptor. Raises StateFolderError or OSError."""
    if not os.path.isabs(path):
        raise StateFolderError(f"{path} is not an absolute path: start it with /.")
    names = _components(path)
    current_path = "/"
    link_count = 0
    handle = os.open(current_path, OPEN_FOLDER_FLAGS)
    try:
        is_private = _check_permissions(current_path, os.fstat(handle), last=not names)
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
            is_private = _check_permissions(current_path, os.fstat(handle), last=not names)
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


def _check_permissions(path: str, status: os.stat_result, last: bool) -> bool:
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


def _foreign_message(path: str) -> str:
    example = min(os.listdir(path), default="nothing")
    return f"{path} contains files that warren.load did not create ({example})."


def _is_marked(path: str) -> bool:
    return os.path.isfile(os.path.join(path, MARKER))


def _path_and_parents(path: str) -> Iterator[str]:
    """Yield the path and each of its parents, except the root folder."""
    while path != os.path.dirname(path):
        yield path
        path = os.path.dirname(path)


def _in_marked(path: str) -> bool:
    return any(map(_is_marked, _path_and_parents(path)))


def _unmarked_state_folder(path: str) -> str:
    """Return the state folder from an old release that is or contains ``path``, or "" if there is none.

    Old releases of this collection did not write marker files into their state folders.
    """
    return next(
        (folder for folder in _path_and_parents(path) if unmarked_state.is_old_state_folder(folder, _is_ours)), ""
    )


def _migrate(path: str) -> None:
    """Add a marker file to the old, unmarked state folder that is or contains ``path``, if there is one.

    Raises StateFolderError or OSError.
    """
    real_path = os.path.realpath(path)
    old_folder = "" if _in_marked(real_path) else _unmarked_state_folder(real_path)
    if old_folder and check(old_folder):
        write(os.path.join(old_folder, MARKER), MARKER_TEXT)


def _is_ours(entry: os.DirEntry[str]) -> bool:
    """Return whether this collection created the directory entry. Raises OSError or ValueError.

    The recognised entries are a folder with a marker file, a marker file itself, and the file of pinned certificates.
    """
    if entry.is_dir(follow_symlinks=False):
        return _is_marked(entry.path)
    return entry.name.startswith(MARKER) or (entry.name == PIN_FILE and _is_pin_file(entry.path))


def _contains_only_our_files(path: str, depth: int = 2) -> bool:
    """Return whether this collection created everything in a folder, searching up to ``depth`` levels of subfolders.

    Such a folder is assumed to have been created by this collection too.
    """
    try:
        with os.scandir(path) as entries:
            return all(
                _is_ours(entry)
                or (
                    depth > 0
                    and entry.is_dir(follow_symlinks=False)
                    and _contains_only_our_files(entry.path, depth - 1)
                )
                for entry in entries
            )
    except (OSError, ValueError):
        return False


def _is_pin_file(path: str) -> bool:
    """Return whether a JSON file contains only SHA-256 certificate fingerprints. Raises OSError or ValueError."""
    with open(path, encoding="utf-8") as stream:
        pins = json.load(stream)
    return isinstance(pins, dict) and all(re.fullmatch(r"[0-9a-f]{64}", str(pin)) for pin in pins.values())
