# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start a real worker when the manager has room for it. Documented in plugins/modules/_join.py."""

from __future__ import annotations

import typing as t

from ..plugin_utils.actions.unreachable_hosts import ReachingAction
from ..plugin_utils.deploy.joins import Joins
from ..plugin_utils.run.nodes import reachability


class ActionModule(ReachingAction):
    def act(self, task_vars: dict[str, object]) -> dict[str, t.Any]:
        def start() -> dict[str, t.Any]:
            return dict(self._execute_module(module_name="warren.load._process", task_vars=task_vars))

        return reachability.explained(self, task_vars, start() if self._task.check_mode else Joins().join(start))
