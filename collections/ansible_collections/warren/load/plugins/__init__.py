# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs before any other code of the collection, so old Pythons must be able to read it.

It refuses a controller that is too old. On a controller under sudo, it keeps root's files out of the caller's folders.
"""

from __future__ import annotations

import gc
import importlib
import os
import sys
import typing as t

OLDEST_PYTHON = (3, 15)  # no ansible-core before 2.22 starts on it, so that needs no check of its own


def _refuse_old_python() -> t.NoReturn:
    needed, found = (f"Python {major}.{minor}" for major, minor in (OLDEST_PYTHON, sys.version_info[:2]))
    refusal = (
        f"warren.load needs {needed} or later on the controller, but Ansible runs on {found}: "
        f"install 'ansible-core>=2.22' with {needed}."
    )
    # Ansible turns an exception into a warning, and then says that the plugin's name may be misspelled. But exiting
    # would crash a task's process, and keep ansible-doc from listing other collections.
    if "ansible.cli.playbook" in sys.modules and not importlib.import_module("multiprocessing").parent_process():
        raise SystemExit(f"ERROR: {refusal}")
    raise RuntimeError(refusal)


# Modules take this file to their hosts, so it has no import statement for the controller's code.
if "ansible.cli" in sys.modules:
    if sys.version_info < OLDEST_PYTHON:
        _refuse_old_python()
    if "SUDO_UID" in os.environ:
        importlib.import_module(f"{__name__}.plugin_utils.results.sudo_traces").prevent()
    importlib.import_module(f"{__name__}.plugin_utils.ansible_glue.bytecode").use()
    # Loading a playbook leaves little garbage, and a task's process would copy each page that a collection visits.
    gc.set_threshold(20_000)
    os.register_at_fork(after_in_child=gc.freeze)
