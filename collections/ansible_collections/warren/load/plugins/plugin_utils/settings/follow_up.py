# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the command that runs another playbook on the same cluster. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection

from ansible_collections.warren.load.plugins.plugin_utils._common import command_line, shell

from .declarations import PREFIX, SHORT_NAMES
from .unused import USED

RISKY = frozenset({"resume", "confirm", "wipe", "orphans"})  # another command never inherits these


def follow_up(playbook: str, after: shell.Command | None = None) -> shell.Command:
    """Return the command for a playbook such as ``cluster-down``, on the cluster of ``after`` or of this playbook.

    For example: ``follow_up("cluster-down").setting(wipe="true").text(sudo=True)``.
    """
    kept = with_only(after or command_line.typed(), set(USED[playbook]) - RISKY)
    return dataclasses.replace(kept, playbooks=[shell.playbook(playbook)])


def with_only(command: shell.Command, settings: Collection[str]) -> shell.Command:
    """Return a command with only these settings, Ansible's own variables and the files of variables."""
    kept = {
        name: value
        for name, value in command.variables.items()
        if setting_of(name) in settings or name.startswith(("ansible_", "@"))
    }
    return dataclasses.replace(command, variables=kept)


def setting_of(variable: str) -> str:
    """Return the name of the setting that a variable sets, without its prefix, or ""."""
    name = SHORT_NAMES.get(variable, variable)
    return name.removeprefix(PREFIX) if name.startswith(PREFIX) else ""
