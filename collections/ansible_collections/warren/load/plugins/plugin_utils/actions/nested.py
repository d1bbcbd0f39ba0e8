# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run one of the collection's modules from another action plugin, on that plugin's host."""

from __future__ import annotations

import contextlib
import typing as t

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.loader import action_loader

from ..ansible_glue import ansible_compat
from .routes import is_internal

if t.TYPE_CHECKING:
    from collections.abc import Mapping

    from ansible.plugins.action import ActionBase


def task_of(parent: ActionBase, module: str, arguments: dict[str, t.Any]) -> ansible_compat.Task:
    task = parent._task.copy()
    task.action, task.args = f"warren.load.{module}", arguments
    return task


def load(parent: ActionBase, module: str, arguments: dict[str, t.Any], *, check_mode: bool = False) -> ActionBase:
    """Return the action plugin that runs ``module`` over the connection of ``parent``."""
    task = task_of(parent, module, arguments)
    name, task.check_mode = task.action, check_mode or parent._task.check_mode
    if is_internal(name):
        name, task.args = "warren.load._call", {"call": module, **arguments}
    elif not action_loader.has_plugin(name):
        name = "warren.load._framed"
    return action_loader.get(name, **ansible_compat.action_arguments(parent, task))


def run(action: ActionBase, task_vars: Mapping[str, object]) -> dict[str, t.Any]:
    """Return the result of an action from load(). It has "failed" set if it fails or the host is unreachable."""
    try:
        return action.run(task_vars=task_vars)
    except AnsibleError as error:
        unreachable = {"unreachable": True} if isinstance(error, AnsibleConnectionFailure) else {}
        return {"failed": True, "msg": str(error), **unreachable}
    finally:
        with contextlib.suppress(AnsibleError):
            action.cleanup()
