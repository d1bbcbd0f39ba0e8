# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the current load test again in another process."""

from __future__ import annotations

from pathlib import Path

from ansible.utils.display import Display

from ..actions.framing import FramedAction, Result
from ..actions.playbook_process import cleaning_up_after_playbook, playbook_pid
from ..ansible_glue.ansible_compat import load_extra_vars, vars_of_play
from ..ansible_glue.command_line import FROM_PARENT
from ..display.columns import clean
from ..results.run_folders import prepare
from ..run import cluster_lookup
from ..series.children import Children
from ..series.launch import Supervisors
from ..settings.declarations import PREFIX, setting_of

PLAYBOOK = "warren.load.load"


def run_again(action: FramedAction, task_vars: Result, settings: dict[str, object], log: str) -> Result:
    """``settings`` are those that differ, without their prefix. ``log`` gets the output."""
    typed = load_extra_vars(action._loader)
    variables = {name: typed[name] for name in typed.get(FROM_PARENT) or ()}  # if a series started this run
    variables |= {PREFIX + name: value for name, value in settings.items()}
    # A short name must not contradict its setting.
    variables |= {name: settings[setting_of(name)] for name in typed if setting_of(name) in settings}
    context = (task_vars, action._templar, action._loader)
    jobs = Children(cluster_lookup.derive(*context), vars_of_play(action._task), context).jobs
    prepare(Path(log).parent)
    with cleaning_up_after_playbook(), Supervisors[str]() as supervisors:
        supervisors.start(PLAYBOOK, jobs.job(PLAYBOOK, variables, Path(log), own_cluster=True))
        supervisors.wait(_on_output)
    return {"changed": True}


def _on_output(_playbook: str, line: str) -> None:
    playbook_pid()  # raises if the playbook has been killed
    if line and Display().verbosity:
        Display().display(clean(line))
