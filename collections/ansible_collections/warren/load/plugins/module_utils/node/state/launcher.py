# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts a module from a tree of our code, in place of the AnsiballZ wrapper.

The controller sends the text of this file with every module, so it is short, and imports only the standard library.
"""

from __future__ import annotations

import contextlib
import fcntl
import gc
import importlib
import os
import sys
import typing as t

CHECKS = "ansible_collections/warren/load/plugins/module_utils/node/state/trusted_paths.py"
MANIFEST = "manifest"  # the total size of a tree's files, and then their names
NO_TREE = "_no_tree"


def tree_path(folder: str, digest: str) -> str:
    return f"{folder}/{digest}-{sys.implementation.cache_tag}"


def _read(tree: int, name: str) -> str:
    with open(os.open(name, os.O_RDONLY, dir_fd=tree), encoding="utf-8") as file:
        return file.read()


def is_complete(tree: int) -> bool:
    """Return whether an open tree has survived power cuts and cleaners of temporary files."""
    try:
        size, *names = _read(tree, MANIFEST).split()
        return sum(os.stat(name, dir_fd=tree).st_size for name in names) == int(size)
    except (OSError, ValueError):
        return False


def _hold(path: str) -> bool:
    """Return whether a tree is safe and complete. A lock keeps it from being removed until this process ends."""
    with contextlib.suppress(Exception):
        tree = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
        fcntl.flock(tree, fcntl.LOCK_SH)
        status = os.fstat(tree)
        # No other user can have written what is read through this descriptor. The path is not yet known to be safe.
        if status.st_uid == os.geteuid() and not status.st_mode & 0o077 and is_complete(tree):
            checks: dict[str, t.Any] = {}
            exec(_read(tree, CHECKS), checks)
            os.utime(tree)
            return os.path.samestat(status, os.fstat(checks["open_folder"](path, make=False)))
    return False


def launch(folder: str, digests: list[str], loader: str, arguments: dict[str, object]) -> None:
    """Run a module through Ansible's ``loader``, from the first of these trees that the host has."""
    tree = next(filter(_hold, (tree_path(folder, digest) for digest in digests)), None)
    if tree is None:
        sys.stdout.write(f'{{"{NO_TREE}": true}}\n')
        return
    sys.path.insert(0, tree)
    # Imports leave no garbage, but scanning their objects, then and at exit, takes a quarter of a short module's time.
    gc.disable()
    run_module = importlib.import_module(loader).run_module
    gc.freeze()
    gc.enable()
    run_module(modlib_path=tree, **arguments)
