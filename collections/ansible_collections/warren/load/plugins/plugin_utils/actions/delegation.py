# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tell callback plugins what a task ran, and where."""

from __future__ import annotations

from ..ansible_glue.ansible_compat import CallbackTaskResult, Task


def action_of(task: Task) -> str:
    """Return the full name of a task's action, or for `_call` that of the module which it calls."""
    action = str(getattr(task, "resolved_action", None) or task.action)
    return f"warren.load.{task.args.get('call', '_call')}" if action == "warren.load._call" else action


def host_of(result: CallbackTaskResult) -> str:
    """Return the result's host, and for a delegated task also where it ran: ``localhost -> manager-1``.

    The result of a whole loop shows no delegate, because its delegate_to is still an unresolved template.
    """
    host = str(result.host.get_name())
    delegate = str(getattr(result.task, "delegate_to", None) or host)
    return host if delegate == host or "{{" in delegate else f"{host} -> {delegate}"
