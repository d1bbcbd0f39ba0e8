# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Call a function of plugin_utils/calls, or else an internal module. Documented in plugins/modules/_call.py."""

from __future__ import annotations

import pkgutil

from ..plugin_utils import calls
from ..plugin_utils.actions import nested
from ..plugin_utils.actions.framing import FramedAction, Result
from ..plugin_utils.ansible_glue.ansible_compat import Task
from ..plugin_utils.display.bugs import BUGS, bug_message
from ..plugin_utils.results.results_error import ResultsError

# A task imports only the function that it calls.
FUNCTIONS = {
    "_begin_junit": "beginning:begin_junit",
    "_check_settings": "check_settings:check_settings",
    "_evaluate": "evaluate:evaluate",
    "_fail": "beginning:fail",
    "_init": "init:init",
    "_join": "modules:join",
    "_lima_vms": "lima_vms:lima_vms",
    "_login": "login:login",
    "_monitor": "modules:monitor",
    "_new_run": "beginning:new_run",
    "_process": "modules:process",
    "_profile_report": "profile_report:profile_report",
    "_program": "uploads:program",
    "_program_source": "uploads:program_source",
    "_python_libraries": "uploads:python_libraries",
    "_run_again": "run_again:run_again",
    "_run_lock": "modules:run_lock",
    "_set_clock": "set_clock:set_clock",
    "_share": "share:share",
    "_simulator_archive": "uploads:simulator_archive",
    "_state_folder": "modules:state_folder",
}


class ActionModule(FramedAction):
    _task: Task

    def run(self, tmp: str | None = None, task_vars: Result | None = None) -> Result:
        super().run(tmp, task_vars)
        task, arguments = self._task, dict(self._task.args)
        name = arguments.pop("call")
        self._task = nested.task_of(self, name, arguments)
        function = pkgutil.resolve_name(f"{calls.__name__}.{FUNCTIONS.get(name, 'modules:plain')}")
        try:
            return dict(function(self, task_vars or {}, **arguments))
        except ResultsError as error:
            return {"failed": True, "msg": str(error)}
        except BUGS as error:
            return {"failed": True, "msg": bug_message(error)}
        finally:
            self._task = task
