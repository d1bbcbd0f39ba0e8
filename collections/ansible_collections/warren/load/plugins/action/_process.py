# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the `_process` module. An unreachable host is reported as a failed task."""

from __future__ import annotations

import typing as t

from ..plugin_utils.actions.unreachable_hosts import ReachingAction
from ..plugin_utils.ansible_glue.command_line import with_sudo
from ..plugin_utils.ansible_glue.shell import with_command
from ..plugin_utils.run.nodes import reachability


class ActionModule(ReachingAction):
    def act(self, task_vars: dict[str, object]) -> dict[str, t.Any]:
        result = super().act(task_vars)
        if result.pop("_needs_root", False) and self._connection.transport == "local":
            result["msg"] = with_command(result["msg"], with_sudo())
        return reachability.explained(self, task_vars, result)
