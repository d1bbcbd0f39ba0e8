# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the current load test again in another process. Documented in plugins/modules/_run_again.py."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ..plugin_utils.actions.argument_specs import documented_spec
from ..plugin_utils.actions.controlling import ControllerAction
from ..plugin_utils.actions.playbook_process import cleaning_up_after_playbook, playbook_pid
from ..plugin_utils.ansible_glue.ansible_compat import load_extra_vars, vars_of_play
from ..plugin_utils.ansible_glue.command_line import FROM_PARENT
from ..plugin_utils.display.columns import clean
from ..plugin_utils.results.run_folders import prepare
from ..plugin_utils.run import cluster_lookup
from ..plugin_utils.series.children import Children
from ..plugin_utils.series.launch import Supervisors
from ..plugin_utils.settings.declarations import PREFIX, setting_of

PLAYBOOK = "warren.load.load"


class ActionModule(ControllerAction):
    spec = documented_spec(__name__)

    def act(self, options: dict[str, object], task_vars: dict[str, object]) -> dict[str, object]:
        settings, log = t.cast(dict[str, object], options["settings"]), Path(str(options["log"]))
        typed = load_extra_vars(self._loader)
        variables = {name: typed[name] for name in typed.get(FROM_PARENT) or ()}  # if a series started this run
        variables |= {PREFIX + name: value for name, value in settings.items()}
        # A short name must not contradict its setting.
        variables |= {name: settings[setting_of(name)] for name in typed if setting_of(name) in settings}
        context = (task_vars, self._templar, self._loader)
        jobs = Children(cluster_lookup.derive(*context), vars_of_play(self._task), context).jobs
        prepare(log.parent)
        with cleaning_up_after_playbook(), Supervisors[str]() as supervisors:
            supervisors.start(PLAYBOOK, jobs.job(PLAYBOOK, variables, log, own_cluster=True))
            supervisors.wait(self._on_output)
        return {"changed": True}

    def _on_output(self, _playbook: str, line: str) -> None:
        playbook_pid()  # raises if the playbook has been killed
        if line and self._display.verbosity:
            self._display.display(clean(line))
