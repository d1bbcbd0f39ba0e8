# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the `cluster_info` module, and report whether each run that has reserved the cluster is still active."""

from __future__ import annotations

import functools

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.generator.claims.claim import Claim
from ..plugin_utils.actions.owners import find_ended
from ..plugin_utils.actions.unreachable_hosts import ReachingAction
from ..plugin_utils.run.nodes import reachability


class ActionModule(ReachingAction):
    def act(self, task_vars: dict[str, object]) -> dict[str, object]:
        """Run the module, and add to each cluster reservation whether the run that made it is still active."""
        patient = boolean(self._task.args.get("watch_claims", False))
        result, ended_run_ids = find_ended(functools.partial(super().act, task_vars), patient=patient)
        for claim in result.get("claims", []):
            if claim["run_id"] not in ended_run_ids:
                result.setdefault("in_use", f"{Claim(**claim).refusal(result['time'])}.")
            claim["goes_on"] = claim["run_id"] not in ended_run_ids
        return reachability.explained(self, task_vars, result)
