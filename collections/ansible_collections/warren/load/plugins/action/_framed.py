# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a module or one of Ansible's actions with framed commands. Documented in plugins/modules/_framed.py.

meta/runtime.yml routes the modules that have no action plugin of their own to this one.
"""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import normal
from ansible.plugins.loader import action_loader

from ..plugin_utils.actions.framing import FramedAction
from ..plugin_utils.actions.unreachable_hosts import unreached_result
from ..plugin_utils.ansible_glue import ansible_compat
from ..plugin_utils.calls.modules import explained


class ActionModule(FramedAction, normal.ActionModule):
    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        if not self._task.action.endswith("._framed"):
            return explained(self, task_vars or {}, dict(super().run(tmp, task_vars)))
        task = self._task.copy()
        task.action, task.args = self._task.args["module"], dict(self._task.args["arguments"])
        plugin = action_loader.get(task.action, class_only=True) or normal.ActionModule
        framed_class = type("ActionModule", (FramedAction, plugin), {})
        action = framed_class(**ansible_compat.action_arguments(self, task))
        try:
            return dict(action.run(task_vars=task_vars))
        except AnsibleConnectionFailure as error:
            return unreached_result(self._task.delegate_to or (task_vars or {})["inventory_hostname"], error)
        finally:
            action.cleanup()
