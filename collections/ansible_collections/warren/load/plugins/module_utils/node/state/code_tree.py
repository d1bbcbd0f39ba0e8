# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs a tree of our code in a host's state folder, and removes old ones."""

from __future__ import annotations

import contextlib
import fcntl
import glob
import os
import py_compile
import shutil
import zipfile
from importlib.util import cache_from_source

from ...files import locked
from . import launcher, state_folder

FOLDER = ".code"  # no cluster can have this name
KEPT = 4  # enough for two controllers of different versions, each with a node's tree and a generator's


def install(archive: str, folder: str, digest: str) -> None:
    """Unpack and compile a zip archive, unless its tree exists. Does nothing where no tree can be kept."""
    with contextlib.suppress(OSError, state_folder.StateFolderError):
        state_folder.make(folder)
        with locked(f"{folder}/.lock"):
            tree, staging = launcher.tree_path(folder, digest), f"{folder}/.staging"
            if _is_complete(tree):
                return
            try:
                _unpack(archive, staging)
                shutil.rmtree(tree, ignore_errors=True)
                os.rename(staging, tree)
            finally:
                shutil.rmtree(staging, ignore_errors=True)
            _remove_old(folder)


def _is_complete(tree: str) -> bool:
    if not state_folder.check(tree):
        return False
    handle = os.open(tree, os.O_RDONLY)
    try:
        return launcher.is_complete(handle)
    finally:
        os.close(handle)


def _unpack(archive: str, tree: str) -> None:
    shutil.rmtree(tree, ignore_errors=True)
    os.mkdir(tree, 0o700)
    with zipfile.ZipFile(archive) as packed:
        packed.extractall(tree)
        names = set(packed.namelist())
    for name in [name for name in names if name.endswith(".py")]:
        bytecode = cache_from_source(name)
        # A node's Python may be too old for a file that only generators import.
        if bytecode not in names and py_compile.compile(
            f"{tree}/{name}", quiet=2, invalidation_mode=py_compile.PycInvalidationMode.UNCHECKED_HASH
        ):
            names.add(bytecode)
    present = [name for name in names if os.path.exists(f"{tree}/{name}")]
    size = sum(os.path.getsize(f"{tree}/{name}") for name in present)
    state_folder.write(f"{tree}/{launcher.MANIFEST}", "\n".join([str(size), *present]))


def _remove_old(folder: str) -> None:
    """Remove the trees that were used least recently, unless a process runs from them.

    A run whose tree goes between two of its modules installs it again.
    """
    for tree in sorted(glob.glob(f"{glob.escape(folder)}/*"), key=os.path.getmtime)[:-KEPT]:
        handle = os.open(tree, os.O_RDONLY)
        with contextlib.suppress(OSError):
            fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
            shutil.rmtree(tree)
        os.close(handle)
