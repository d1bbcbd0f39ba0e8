# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Protects the state folders from tampering by other users. Their files control what is run, killed or deleted.

All access to a state folder goes through this module, which checks its path with trusted_paths.py. Folders that this
module creates get a marker file, and only marked folders are ever removed. A folder that predates markers (see
unmarked_state.py) is marked before it is first changed.
"""

from __future__ import annotations

import errno
import json
import os
import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from typing import IO

from ...files import replacing
from . import trusted_paths, unmarked_state
from .trusted_paths import check_permissions, open_folder

StateFolderError = trusted_paths.StateFolderError
MARKER = ".warren-load"
MARKER_TEXT = "warren.load made this folder, and removes it with all that is in it.\n"
ROOT_STATE_DIR = "/var/lib/warren-load"
# The state folder of a virtual host built from Linux namespaces. Each virtual host mounts its own copy at this path.
NAMESPACE_STATE_DIR = f"{ROOT_STATE_DIR}/host"
NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.:-]{0,99}")
NAME_RULE = "use at most 100 letters, digits, dots, colons, dashes and underscores, and do not start with a dot or dash"
REMEDY = "Set warren_load_cluster to another name, or warren_load_state_dir to another folder."
# The name of the file that stores pinned certificate fingerprints. The API client writes it even in an unmarked folder.
PIN_FILE = "pin"
FULL_MB = 2.0  # a disk with less free space is full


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
        os.close(open_folder(path, make=False))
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
    os.close(open_folder(path, make=True))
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
    folder_fd = open_folder(os.path.dirname(path), make=False)
    try:
        handle = os.open(os.path.basename(path), os.O_RDONLY | os.O_NOFOLLOW | os.O_CLOEXEC, dir_fd=folder_fd)
    except OSError as error:
        if error.errno == errno.ELOOP:
            raise StateFolderError(f"{path} is a link: remove it.") from error
        raise
    finally:
        os.close(folder_fd)
    with open(handle, encoding="utf-8", errors="replace") as stream:
        check_permissions(path, os.fstat(handle), last=True)
        yield stream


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
