# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which Ansible module runs an internal module, and which modules may leave a tree of code."""

from __future__ import annotations

import typing as t

ON_GENERATORS = (
    *("_bare_nodes", "_delete", "_features", "_provoke", "_replacements", "_share", "_unstartable", "_worker_trial"),
    *("_admit", "_edits", "_join_token", "_joined", "_remove_nodes", "_victims", "_resume", "_round"),
)
_STARTERS = ("_monitor", "_process", "_program", "_python_libraries", "_simulator_archive", "profile", "sampler")


def writes_state(module: str, arguments: dict[str, t.Any]) -> bool:
    """Return whether a module installs or starts something in its host's state folder."""
    starts = module.rpartition(".")[2] in _STARTERS and arguments.get("state", "started") == "started"
    return starts or "_job" in arguments


def is_internal(module: str) -> bool:
    return module.startswith("warren.load._")


def route(module: str, arguments: dict[str, t.Any]) -> tuple[str, dict[str, t.Any]]:
    """Return the full name and the arguments of the Ansible module that runs ``module``."""
    if not is_internal(module):
        return module, arguments
    name = module.removeprefix("warren.load.")
    return f"warren.load.{'_generator' if name in ON_GENERATORS else '_node'}", {"call": name, "arguments": arguments}
