# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run one stage of a load test. Documented in plugins/modules/_run.py."""

from __future__ import annotations

import contextlib
import shlex
import time
from collections.abc import Callable, Sequence
from pathlib import PurePosixPath

from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ..module_utils.text import untrusted
from ..plugin_utils.actions import nested
from ..plugin_utils.actions.argument_specs import documented_spec
from ..plugin_utils.actions.playbook_process import playbook_pid
from ..plugin_utils.actions.progress import ProgressAction
from ..plugin_utils.actions.task_results import without_records
from ..plugin_utils.ansible_glue import ansible_compat
from ..plugin_utils.display.columns import Line
from ..plugin_utils.report import screen
from ..plugin_utils.run import stages
from ..plugin_utils.run.load import steps
from ..plugin_utils.run.run import Run
from ..plugin_utils.run.stage_host import Arguments, ModuleCall, StageError
from ..plugin_utils.run.state import Result
from ..plugin_utils.run.task_host import TaskHost
from ..plugin_utils.run.task_variables import Variables

SPEC = documented_spec(__name__)
# These modules need gRPC, so they run with the load generator's Python interpreter.
MODULES_NEEDING_LIBRARIES = (
    "_edits",
    "_share",
    "_victims",
    "cleanup",
    "cluster_info",
    "fault_target",
    "preflight",
    "_resume",
)
# These keys of a module's result are meant for Ansible itself, and their values cannot be stored as JSON.
ANSIBLE_RESULT_KEYS = ("ansible_facts", "deprecations", "exception", "invocation", "warnings")
READING_SECONDS = 0.0005  # for each service that churn has put in the journal; six times what a slow machine takes
POLL_INTERVAL = 1.0  # seconds between checks that ansible-playbook is still running


class ActionModule(ProgressAction):
    """Runs one stage of a load test, and gives the stage access to Ansible features such as running modules."""

    relays_captures = True
    runs_in_check_mode = True

    def act(self, task_vars: Result) -> Result:
        options = self.validate_argument_spec(SPEC)[1]
        self._task_vars, self._task_result_extras = task_vars, Result()
        self._run = Run(Variables(task_vars, self._templar, self._loader))
        try:
            result = stages.run_stage(options["stage"], self._run, self, options["host"] or "")
        except StageError as error:
            result = {**error.result, "failed": True, "msg": str(error), "phase": error.phase}
            result.pop("unreachable", None)  # Ansible's `rescue` blocks handle failed hosts, not unreachable ones
        return {"changed": False, **without_records(result), **self._task_result_extras}

    def call(self, module: str, arguments: Arguments, *, check_mode: bool = False) -> Result:
        full_arguments = self._with_defaults(module, arguments)
        action = nested.load(self, module, full_arguments, check_mode=check_mode)
        if isinstance(action, ProgressAction):
            action.relays_captures = "limits" in full_arguments
        task_vars = self._with_python() if module in MODULES_NEEDING_LIBRARIES else self._task_vars
        return self._strip_ansible_keys(nested.run(action, task_vars))

    def call_all(self, calls: Sequence[ModuleCall]) -> list[Result]:
        if len(calls) < 2:
            return [self.call(call.module, call.arguments, check_mode=call.check_mode) for call in calls]
        rows = [call._asdict() | {"arguments": self._with_defaults(call.module, call.arguments)} for call in calls]
        result = self.call("_monitor", {"calls": rows})
        return [{"failed": False, **reply} for reply in result.get("replies") or [result] * len(calls)]

    def _with_defaults(self, module: str, arguments: Arguments) -> Result:
        name, all_defaults = f"warren.load.{module}", reversed(self._task.module_defaults or [])
        defaults: Result = next((by_module[name] for by_module in all_defaults if name in by_module), {})
        return dict(self._templar.template(defaults) | _without_none(arguments))

    def run_phase(self, module: str, arguments: Arguments, label: str, polled: Callable[[Result], None]) -> Result:
        self.phase, self._polled = label, polled
        self.reading_seconds = READING_SECONDS * self._run.schedule.demand.replaced
        result = self.follow(f"warren.load.{module}", _without_none(arguments), self._with_python())
        return self._strip_ansible_keys(result)

    def polled(self, status: Result) -> None:
        self._polled(status)

    def must_stop(self, *, is_silent: bool) -> bool:
        return steps.must_stop(self._run, self, is_silent=is_silent)

    def append(self, path: str, text: str) -> bool:
        """Append text to a file on the task's host, and return whether that succeeded."""
        folder, file, content = (shlex.quote(str(word)) for word in (PurePosixPath(path).parent, path, text))
        with contextlib.suppress(AnsibleError):
            result = self._low_level_execute_command(f"umask 077; mkdir -p {folder} && printf %s {content} >>{file}")
            return not result.get("rc")
        return False

    def files(self) -> TaskHost:
        return TaskHost(self, self._run.settings["python"])

    def modules_in(self, task_file: str) -> list[str]:
        return ansible_compat.modules_in(task_file, self._task, self._loader)

    def say(self, text: str) -> None:
        Display().display(untrusted.sanitise_line(text))

    def show(self, lines: list[Line]) -> None:
        screen.show(lines)

    def warn(self, text: str) -> None:
        self._task_result_extras.setdefault("warnings", []).append(text)

    def sleep(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while (seconds_left := end - time.monotonic()) > 0:
            playbook_pid()  # raises if the playbook has been killed
            time.sleep(min(seconds_left, POLL_INTERVAL))

    def _with_python(self) -> Result:
        """Return the task's variables, with the load engine's Python as the interpreter for modules."""
        python = self._run.variables.get("generator_python") or self._run.settings["python"]
        return {**self._task_vars, "ansible_python_interpreter": python}

    def _strip_ansible_keys(self, result: Result) -> Result:
        """Return a module's result without Ansible's internal keys.

        The removed warnings, deprecations and facts are saved, and are later added to this task's result.
        """
        for key in ("warnings", "deprecations"):
            if result.get(key):
                self._task_result_extras.setdefault(key, []).extend(result[key])
        if result.get("ansible_facts") and not self._task.delegate_to:
            self._task_result_extras["ansible_facts"] = result["ansible_facts"]
        stripped = {
            key: value
            for key, value in result.items()
            if key not in ANSIBLE_RESULT_KEYS and not key.startswith("_ansible")
        }
        return {"failed": False, **stripped}


def _without_none(arguments: Arguments) -> Result:
    return {name: value for name, value in arguments.items() if value is not None}
