# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Folders that hold what is run, killed, removed or believed: nobody else may be able to put anything there.

Every way to such a folder leads through this module. It walks from the root by descriptors, so that nothing can be
exchanged meanwhile. Once a folder has passed, no other user can change what its path leads to, and ordinary calls with
that path are safe. A folder that was made here holds a marker, and only what has one is ever removed. One
from before there were markers (see unmarked_state.py) gets its marker before the first change to it.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import errno
import grp
import json
import os
import pwd
import re
import shutil
import stat
from contextlib import contextmanager
from typing import IO, TYPE_CHECKING

from ansible_collections.warren.load.plugins.module_utils.files import replacing
from ansible_collections.warren.load.plugins.module_utils.node import unmarked_state

if TYPE_CHECKING:
    from collections.abc import Iterator

MARKER = ".warren-load"
MARKER_TEXT = "warren.load made this folder, and removes it with all that is in it.\n"
OF_ROOT = "/var/lib/warren-load"
OF_NAMESPACES = f"{OF_ROOT}/host"  # of hosts that are namespaces: they see the rest of root's folder
NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.:-]{0,99}")
NAME_RULE = "use at most 100 letters, digits, dots, colons, dashes and underscores, and do not start with a dot or dash"
REMEDY = "Set warren_load_cluster to another name, or warren_load_state_dir to another folder."
MOST_LINKS = 40  # as the kernel's own limit
OTHERS_WRITE = stat.S_IWGRP | stat.S_IWOTH
# Neither needs the right to list the folder. macOS lacks O_PATH.
LOOK = os.O_DIRECTORY | os.O_NOFOLLOW | os.O_CLOEXEC | getattr(os, "O_PATH", os.O_RDONLY)
PIN = "pin"  # the file of pinned certificates, which the API client writes without making a marker


class StateFolderError(Exception):
    """One sentence for the user, with path, owner and remedy."""


def is_root() -> bool:
    """Whether this user can have root's folder. Root of a user namespace cannot, unless it has a /var too."""
    return os.geteuid() == 0 and (not os.path.exists("/var") or os.stat("/var").st_uid == 0)


def not_written(what: str, place: str, error: Exception) -> str:
    """A sentence for ``what``, which could not be written to ``place`` in a state folder."""
    reason = getattr(error, "strerror", None) or str(error)
    free = "free up space there, or " if getattr(error, "errno", None) in (errno.ENOSPC, errno.EDQUOT) else ""
    return f"{what} cannot be written to {place} ({reason}): {free}set warren_load_state_dir to another folder."


def name_error(variable: str, name: str) -> str:
    """A sentence if ``name``, given by ``variable``, cannot be the name of a folder; else nothing."""
    return "" if NAME.fullmatch(name) else f"{variable} is {name!r}, which names a folder: {NAME_RULE}."


def check(path: str) -> bool:
    """Whether the folder is there. Raises StateFolderError if anybody else could have put something there."""
    try:
        os.close(_opened(path, make=False))
    except (FileNotFoundError, NotADirectoryError):
        return False
    return True


def has(path: str) -> bool:
    """Whether a file is there, in a folder that is safe. Raises StateFolderError as check().

    Where there is no folder, somebody may make one a moment later: what is in it then is not ours.
    """
    return check(os.path.dirname(path)) and os.path.isfile(path)


def make(path: str, marked: bool = True) -> None:
    """Make the folder, for our eyes only, or see that it is safe; it is marked if it holds nothing of others.

    Raises StateFolderError, OSError.
    """
    if marked and os.path.isabs(path):
        _migrate(path)  # first: the new folder may not fit the old layout
    os.close(_opened(path, make=True))
    if marked and not _is_marked(path) and _holds_only_ours(path):
        write(os.path.join(path, MARKER), MARKER_TEXT)


def foreign(path: str) -> str:
    """A sentence if the folder holds what this collection did not put there, else nothing. StateFolderError."""
    return f"{_foreign(path)} {REMEDY}" if check(path) and os.listdir(path) and not made_here(path) else ""


def made_here(path: str) -> bool:
    """Whether the folder, by its real path, or one that it lies in was made by this collection."""
    asked = os.path.realpath(path)
    # The markers again at the end: another task may have migrated the folder, and changed it, in the meantime.
    if _in_marked(asked) or _unmarked_home(asked) or _in_marked(asked):
        return True
    return _holds_only_ours(asked) and bool(os.listdir(asked))


def check_removal(path: str) -> None:
    """Raises StateFolderError where remove() would refuse ``path``: a folder, or a link to one, that is not ours."""
    if os.path.isdir(path) and not (os.path.islink(path) and made_here(os.path.dirname(path))):
        check(path)
        if os.listdir(path) and not made_here(path):
            raise StateFolderError(
                f"{_foreign(path)} Nothing in it was removed: remove it yourself if it is no longer needed."
            )


def remove(path: str) -> None:
    """Remove a file, a link or a folder that was made here; nothing where none is. StateFolderError, OSError."""
    check_removal(path)
    if os.path.lexists(path):
        _migrate(os.path.dirname(path))  # what goes may be the proof that the rest is ours
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path, ignore_errors=True)
        if os.path.lexists(path):
            shutil.rmtree(path)  # says why
    elif os.path.lexists(path):
        check(os.path.dirname(path))
        os.unlink(path)


def write(path: str, content: str | bytes) -> None:
    """Replace a file of a folder that is safe, whole or not at all, for our eyes only. OSError."""
    with replacing(path, 0o600) as stream:
        stream.write(content.encode() if isinstance(content, str) else content)


@contextmanager
def reading(path: str) -> Iterator[IO[str]]:
    """A file that is believed: no link, in a safe folder, that nobody else can write to. StateFolderError, OSError."""
    folder = _opened(os.path.dirname(path), make=False)
    try:
        handle = os.open(os.path.basename(path), os.O_RDONLY | os.O_NOFOLLOW | os.O_CLOEXEC, dir_fd=folder)
    except OSError as error:
        if error.errno == errno.ELOOP:
            raise StateFolderError(f"{path} is a link: remove it.") from error
        raise
    finally:
        os.close(folder)
    with open(handle, encoding="utf-8", errors="replace") as stream:
        _judge(path, os.fstat(handle), last=True)
        yield stream


def _opened(path: str, make: bool) -> int:
    """A descriptor of the folder. Raises StateFolderError, OSError."""
    if not os.path.isabs(path):
        raise StateFolderError(f"{path} is not an absolute path: start it with /.")
    names = _names(path)
    handle, place, links = os.open("/", LOOK), "/", 0
    try:
        closed = _judge(place, os.fstat(handle), last=not names)
        while names:
            name = names.pop(0)
            where = os.path.normpath(os.path.join(place, name))
            try:
                found = os.open(name, LOOK, dir_fd=handle)
            except FileNotFoundError:
                if not make:
                    raise
                try:
                    os.mkdir(name, 0o700, dir_fd=handle)
                except FileExistsError:
                    pass  # somebody was faster: it is judged like any other
                except OSError as error:  # which knows the last name alone
                    raise type(error)(error.errno, error.strerror, where) from error
                found = os.open(name, LOOK, dir_fd=handle)
            except OSError as error:
                known = os.stat(name, dir_fd=handle, follow_symlinks=False)
                if not stat.S_ISLNK(known.st_mode):
                    raise type(error)(error.errno, error.strerror, where) from error
                links += 1
                # Such as /tmp of macOS. In a folder where others write, or in place of ours, a link is a trap.
                if not closed or not names or known.st_uid not in _trusted() or links > MOST_LINKS:
                    raise StateFolderError(
                        f"{where} is a link owned by {user_name(known.st_uid)}, and is not followed: remove it, or "
                        "set warren_load_state_dir to the target folder."
                    ) from error
                target = os.readlink(name, dir_fd=handle)
                names = _names(target) + names
                found = os.open("/" if os.path.isabs(target) else ".", LOOK, dir_fd=handle)
                where = "/" if os.path.isabs(target) else place
            os.close(handle)
            handle, place = found, where
            closed = _judge(place, os.fstat(handle), last=not names)
    except FileNotFoundError as error:
        os.close(handle)
        raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), path) from error
    except BaseException:
        os.close(handle)
        raise
    return handle


def _names(path: str) -> list[str]:
    return [name for name in path.split("/") if name not in ("", ".")]


def _judge(path: str, found: os.stat_result, last: bool) -> bool:
    """Whether nobody else can write there; StateFolderError where that, or its owner, makes it unsafe.

    In a parent with the sticky bit, such as /tmp, others can add names but not exchange ours.
    """
    danger = f"who could use it to run code as {user_name(os.geteuid())}"
    instead = "set warren_load_state_dir to a folder of your own"
    if found.st_uid not in ({os.geteuid()} if last else _trusted()):
        raise StateFolderError(
            f"{path} belongs to {user_name(found.st_uid)}, {danger}: {'remove it, or ' if last else ''}{instead}."
        )
    others = found.st_mode & OTHERS_WRITE
    if others == stat.S_IWGRP and _only_owners(found.st_gid, found.st_uid):
        others = 0
    if others and (last or not found.st_mode & stat.S_ISVTX):
        raise StateFolderError(
            f"{path}, which belongs to {user_name(found.st_uid)}, can be written to by other users, {danger}: remove "
            f"that permission (chmod go-w), or {instead}."
        )
    return not others


def _trusted() -> set[int]:
    """Who can do everything here anyway: we, root, who became root to run this, and the owner of the root folder.

    The last is root as a container without root's own number sees it.
    """
    before = os.environ.get("SUDO_UID", "") if os.geteuid() == 0 else ""
    return {0, os.geteuid(), os.stat("/").st_uid} | ({int(before)} if before.isdigit() else set())


def _only_owners(gid: int, uid: int) -> bool:
    """Whether the group is the owner's alone, as many systems make one for each user, or root's."""
    try:
        group = grp.getgrgid(gid)
    except KeyError:
        return gid == 0
    owner = user_name(uid)
    return (gid == 0 or group.gr_name == owner) and set(group.gr_mem) <= {owner, "root"}


def user_name(uid: int) -> str:
    """Their name; in a container there may be none."""
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return f"user {uid}"


def _foreign(path: str) -> str:
    example = min(os.listdir(path), default="nothing")
    return f"{path} contains files that warren.load did not create ({example})."


def _is_marked(path: str) -> bool:
    return os.path.isfile(os.path.join(path, MARKER))


def _upwards(path: str) -> Iterator[str]:
    """The folder and those above it, without the root."""
    while path != os.path.dirname(path):
        yield path
        path = os.path.dirname(path)


def _in_marked(path: str) -> bool:
    return any(map(_is_marked, _upwards(path)))


def _unmarked_home(path: str) -> str:
    """The folder from before there were markers that ``path`` is, or lies in; empty if there is none."""
    return next((place for place in _upwards(path) if unmarked_state.recognised(place, _is_ours)), "")


def _migrate(path: str) -> None:
    """Mark the folder from before there were markers that ``path`` is, or lies in. StateFolderError, OSError."""
    real = os.path.realpath(path)
    home = "" if _in_marked(real) else _unmarked_home(real)
    if home and check(home):
        write(os.path.join(home, MARKER), MARKER_TEXT)


def _is_ours(entry: os.DirEntry[str]) -> bool:
    """Whether it is a marked folder, a marker or our pins. OSError, ValueError."""
    if entry.is_dir(follow_symlinks=False):
        return _is_marked(entry.path)
    return entry.name.startswith(MARKER) or (entry.name == PIN and _holds_pins(entry.path))


def _holds_only_ours(path: str, depth: int = 2) -> bool:
    """Whether every file below a folder, but for our pins, is in a marked one: it was made on the way to those."""
    try:
        with os.scandir(path) as entries:
            return all(
                _is_ours(entry)
                or (depth > 0 and entry.is_dir(follow_symlinks=False) and _holds_only_ours(entry.path, depth - 1))
                for entry in entries
            )
    except (OSError, ValueError):
        return False


def _holds_pins(path: str) -> bool:
    """Whether a file has a SHA-256 for each address, and nothing else. OSError, ValueError."""
    with open(path, encoding="utf-8") as stream:
        found = json.load(stream)
    return isinstance(found, dict) and all(re.fullmatch(r"[0-9a-f]{64}", str(each)) for each in found.values())
