# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the module of a phase with live progress. Documented in plugins/modules/_phase.py.

meta/runtime.yml also makes this the action of those modules.
"""

from __future__ import annotations

import contextlib
import typing as t

from ansible.errors import AnsibleError

from ansible_collections.warren.load.plugins.plugin_utils._phases import PHASE_OF_MODULE, phase_of
from ansible_collections.warren.load.plugins.plugin_utils._run.relay import First
from ansible_collections.warren.load.plugins.plugin_utils._run.run_lanes import lanes_of
from ansible_collections.warren.load.plugins.plugin_utils._run.run_state import RunState
from ansible_collections.warren.load.plugins.plugin_utils._run.task_host import TaskHost
from ansible_collections.warren.load.plugins.plugin_utils.actions.progress import ProgressAction

SPEC: dict[str, dict[str, t.Any]] = {"step": {"type": "dict", "required": True}, "job": {"type": "str"}}


class ActionModule(ProgressAction):
    _relay: First | None = None

    def act(self, task_vars: dict[str, t.Any]) -> dict[str, t.Any]:
        module = str(self._task.resolved_action or self._task.action).rpartition(".")[2]
        if module in PHASE_OF_MODULE:
            self.phase = PHASE_OF_MODULE[module]
            return super().act(task_vars)
        options = self.validate_argument_spec(SPEC)[1]
        step = options["step"]
        run = RunState(task_vars, self._templar, self._loader)
        arguments = run.arguments(step)
        if "generators" in arguments:
            lanes = lanes_of(run, task_vars["inventory_hostname"])
            self._relay = First(TaskHost(self, run.cluster["python"]), lanes, arguments, run.samples_dir)
        self.phase = step["id"]
        with contextlib.closing(self._relay) if self._relay else contextlib.nullcontext():
            result = self.follow(
                f"warren.load.{phase_of(step).module}",
                arguments | {"job": options["job"]} if options["job"] else arguments,
                task_vars,
            )
        return {**result, "step": step["id"]}

    def polled(self, status: dict[str, t.Any]) -> None:
        if self._relay:
            with contextlib.suppress(AnsibleError, OSError):  # the next poll tries again
                self._relay.polled(status.get("asks") or {})
