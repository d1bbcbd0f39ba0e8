# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send a secondary load generator's share of the API calls, as planned by the primary load generator."""

from __future__ import annotations

import contextlib
import time
import typing as t

from ansible.errors import AnsibleError

from ..actions import nested
from ..actions.framing import FramedAction, Result
from ..actions.playbook_process import playbook_pid
from ..actions.progress import ProgressAction
from ..ansible_glue.ansible_compat import action_arguments
from ..run import abort
from ..run.load import relay
from ..run.load.lanes import MAIN
from ..run.load.steps import lanes_of
from ..run.run import Run
from ..run.task_host import TaskHost
from ..run.task_variables import Variables


def share(action: FramedAction, task_vars: Result, step: str) -> Result:
    return nested.run(ShareAction(**action_arguments(action, action._task)), task_vars)


class ShareAction(ProgressAction):
    def act(self, task_vars: dict[str, t.Any]) -> dict[str, t.Any]:
        """Wait for the primary load generator's plan, and send this generator's share of the calls.

        The task succeeds even if this generator fails or is unreachable, because the primary generator reports the
        failure.
        """
        step_key = self._task.args["step"]
        run, name = Run(Variables(task_vars, self._templar, self._loader)), task_vars["inventory_hostname"]
        self._run = run
        lane = run.schedule.step(step_key)["host"] or MAIN
        self.phase, self._work_dir = name, f"{run.settings['shares_dir']}/{run.id}-{step_key}"
        host, position = TaskHost(self, run.variables.get("generator_python")), run.generators.index(name)
        self._relay = relay.OtherGeneratorRelay(
            host, lanes_of(run, _sleep), step_key, self._work_dir, run.samples_dir, position
        )
        if not (plan := self._relay.wait_for_plan(lane)):
            return {"changed": False}
        try:
            arguments = self._relay.arguments(plan, run.shares_host_with(name))
            result = self.follow("warren.load._share", arguments, task_vars)
        except (AnsibleError, OSError) as error:
            result = self._failure(str(error))
        lost = self._relay.end(
            relay.error_text(result.get("msg") or "its module failed") if result.get("failed") else ""
        )
        return {"changed": False, "measurements": result.get("measurements", {}), "lost": lost}

    def polled(self, status: dict[str, t.Any]) -> None:
        with contextlib.suppress(AnsibleError, OSError):  # the next poll tries again
            if not self._relay.polled(status.get("asks") or {}):
                self._revoke_lease(self._work_dir)

    def must_stop(self, *, is_silent: bool) -> bool:
        return abort.is_aborted(self._run)

    def _failure(self, reason: str, *consequences: str) -> dict[str, t.Any]:
        return {"failed": True, "msg": "; ".join((reason, *consequences))}


def _sleep(seconds: float) -> None:
    playbook_pid()  # raises if the playbook has been killed
    time.sleep(seconds)
