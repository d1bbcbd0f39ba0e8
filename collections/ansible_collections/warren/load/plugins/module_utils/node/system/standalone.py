# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts one of our modules as a program that outlives its Ansible task, such as a sampler."""

from __future__ import annotations

import fcntl
import gc
import importlib
import os
import sys
import typing as t

if t.TYPE_CHECKING:
    from types import ModuleType

PACKAGE = "ansible_collections.warren.load.plugins.module_utils"
FILE = f"{PACKAGE.replace('.', '/')}/node/system/standalone.py"
TREE = __file__.removesuffix(f"/{FILE}")


def command(module: ModuleType, folder: str) -> list[str]:
    """Return the command that calls the module's main() with any further words. Raises OSError.

    A module that Ansible has packed has no tree, so its archive is unpacked in the program's ``folder``.
    """
    tree = TREE
    if os.path.isfile(tree):
        import shutil  # not in the programs, whose memory counts

        tree = f"{folder}/code"
        shutil.unpack_archive(TREE, tree, "zip")
    return [sys.executable, "-I", f"{tree}/{FILE}", module.__name__.removeprefix(f"{PACKAGE}.")]


if __name__ == "__main__":
    fcntl.flock(os.open(TREE, os.O_RDONLY), fcntl.LOCK_SH)  # no other controller may remove the tree meanwhile
    sys.path.insert(0, TREE)
    gc.disable()  # imports leave no garbage, so the collector need not scan their objects
    program = importlib.import_module(f"{PACKAGE}.{sys.argv[1]}")
    gc.freeze()
    gc.enable()
    raise SystemExit(program.main(sys.argv[2:]))
