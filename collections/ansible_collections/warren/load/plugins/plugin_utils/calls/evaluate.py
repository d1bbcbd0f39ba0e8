# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluate the templates of the settings once."""

from __future__ import annotations

from ..actions.framing import FramedAction, Result
from ..ansible_glue import ansible_compat
from ..ansible_glue.variables import generator_of, hosts_in_use
from ..run import service_values
from ..settings import evaluation


def evaluate(action: FramedAction, task_vars: Result, anew: bool = True) -> Result:
    """Register the result as `_load_evaluated`, with no_log. Unless a run begins ``anew``, earlier values stay."""
    values = evaluation.Values.of_series(task_vars) if anew else evaluation.Values.of(task_vars)
    play = action._task.get_play()
    scopes = (ansible_compat.variables_of_host(play, host, action._task) for host in hosts_in_use(task_vars))
    evaluation.evaluate(values, scopes, action._templar, ansible_compat.load_extra_vars(action._loader))
    generator = ansible_compat.variables_of_host(play, generator_of(task_vars), action._task)
    files = service_values.files(values, generator, action._templar, action._loader)
    return {"changed": False, **values.as_result(), **service_values.of_files(files, action._loader)}
