# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and check the scenario of a run. Documented in plugins/modules/_scenario.py."""

from __future__ import annotations

import contextlib
import typing as t

from ansible_collections.warren.load.plugins.module_utils.objectives.rows import ObjectiveError
from ansible_collections.warren.load.plugins.plugin_utils._common import ansible_compat
from ansible_collections.warren.load.plugins.plugin_utils._phases import TASKS
from ansible_collections.warren.load.plugins.plugin_utils._run import cluster_lookup, recorded
from ansible_collections.warren.load.plugins.plugin_utils._run.run_state import RunState
from ansible_collections.warren.load.plugins.plugin_utils.actions.controlling import ControllerAction
from ansible_collections.warren.load.plugins.plugin_utils.scenario import selection
from ansible_collections.warren.load.plugins.plugin_utils.scenario.files import Scenario, ScenarioError

ONE_HOST_AT_A_TIME = ("pause", "add_host")  # Ansible's free strategy refuses them


class ActionModule(ControllerAction):
    sentences = (ScenarioError,)

    def act(self, options: dict[str, t.Any], task_vars: dict[str, t.Any]) -> dict[str, t.Any]:
        context = (task_vars, self._templar, self._loader)
        run = RunState(*context)
        scenario, prepared = cluster_lookup.scenario(*context), run.read_scenario()
        lanes = len({step["host"] for step in prepared["steps"]})
        bystander = lanes > 1 and any(step["phase"] == TASKS for step in prepared["steps"])
        if lanes + bystander > int(task_vars["ansible_forks"]):
            raise ScenarioError(
                f"Scenario {scenario.name} runs {lanes} steps at the same time, but Ansible has only "
                f"{task_vars['ansible_forks']} forks: run it with --forks {lanes + 1} or more."
            )
        self._check_tasks(scenario, side_by_side=lanes > 1)
        typed = cluster_lookup.typed(*context)
        warnings = [*selection.unused(scenario, typed, from_file=not run.var("load_scenario"))]
        with contextlib.suppress(ObjectiveError):  # the next tasks report it, together with other problems
            warnings += run.unused_in_files(typed)
        return {"changed": False, "scenario": prepared, "warnings": warnings, **recorded.of_run(*context, run.cluster)}

    def _check_tasks(self, scenario: Scenario, *, side_by_side: bool) -> None:
        """A task file that Ansible cannot load would end the playbook in the middle of the run, without a cleanup."""
        for step in (one for one in scenario.each_step() if one.tasks):
            try:
                modules = ansible_compat.modules_in(step.tasks, self._task, self._loader)
            except ValueError as error:
                raise scenario.error(step.source, "tasks", f"Ansible cannot load {error}") from error
            if not modules:
                raise scenario.error(step.source, "tasks", f"{step.tasks} has no tasks: add some, or remove the step.")
            if side_by_side and (names := [one for one in modules if one.rpartition(".")[2] in ONE_HOST_AT_A_TIME]):
                problem = f"{step.tasks} uses {names[0]}, which Ansible refuses in a scenario with `beside`"
                raise scenario.error(step.source, "tasks", f"{problem}: to pause, use wait_for with a timeout.")
