# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the `preflight` module, with the current ansible-playbook process as the run's owner.

An unreachable host is reported as a failed task.
"""

from __future__ import annotations

import functools

from ..plugin_utils.actions.owners import find_ended, owner
from ..plugin_utils.actions.playbook_process import playbook_pid
from ..plugin_utils.actions.unreachable_hosts import ReachingAction
from ..plugin_utils.run.nodes import reachability
from ..plugin_utils.settings.follow_up import advise


class ActionModule(ReachingAction):
    def act(self, task_vars: dict[str, object]) -> dict[str, object]:
        """Run the module, and retry if it failed because of a stale reservation of the cluster.

        A reservation is stale if its load test has ended. The retry tells the module which reservations to ignore.
        """
        ended_run_ids: set[str] = set()
        while True:
            self._task.args |= {"owner": owner(playbook_pid()), "ended": sorted(ended_run_ids)}
            result, found_ended = find_ended(functools.partial(super().act, task_vars))
            if not result.get("failed") or found_ended <= ended_run_ids:
                break
            ended_run_ids |= found_ended
        if result.get("failed") and result.get("claims"):
            result["msg"] = advise(result["msg"], "cleanup", confirm="yes")
        elif "findings" in result and result.get("leftovers", {}).keys() - {self._task.args.get("run_id")}:
            result["findings"].append(advise("The leftovers of earlier runs stay until you remove them.", "cleanup"))
        return reachability.explained(self, task_vars, result)
