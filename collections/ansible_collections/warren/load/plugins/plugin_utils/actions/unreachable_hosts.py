# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Base class for action plugins that treat an unreachable host as a failure.

Ansible's own "unreachable" status skips rescue sections, but a run must still write its results and its verdict.
"""

from __future__ import annotations

import typing as t
from collections.abc import Callable

from ansible.errors import AnsibleConnectionFailure

from ...module_utils.text.host_trouble import LOGIN_REFUSED, NO_TEMPORARY_FOLDER, TEMPORARY_FOLDER_ADVICE
from ..display.bugs import BUGS, bug_message
from ..results.plain_data import map_strings
from ..results.redaction import collect_secrets
from ..settings.follow_up import advise
from .framing import FramedAction, Result

QUOTING_KEYS = ("msg", "log_tail", "_crash", "_symptom")  # the parts of a failure that quote Warren


def unreachable_reason(error: AnsibleConnectionFailure) -> str:
    """Return why a host is unreachable, as a clause for an error message."""
    if NO_TEMPORARY_FOLDER in str(error):
        return TEMPORARY_FOLDER_ADVICE
    return f"the host cannot be reached ({' '.join(str(error).split()).rstrip('.')})"


def unreached_result(host: object, error: AnsibleConnectionFailure) -> dict[str, object]:
    """Return the result of a task that failed because ``host`` is unreachable."""
    reason = unreachable_reason(error)
    if LOGIN_REFUSED.search(str(error)):  # a cleanup would be refused too
        message = f"{host}: {reason}. Check ansible_user and ansible_ssh_private_key_file."
    else:
        message = advise(f"{host}: {reason}. Run cleanup.yml later if the run left anything.", "cleanup")
    return {"failed": True, "unreached": True, "msg": message, "_reason": reason, "_error": str(error)}


def reaching[Action: FramedAction](act: Callable[t.Concatenate[Action, Result, ...], Result]) -> Callable[..., Result]:
    """Decorate a function that runs a module, so that an unreachable host gives a failed result."""

    def guarded(action: Action, task_vars: Result, **arguments: object) -> Result:
        try:
            result = act(action, task_vars, **arguments)
        except AnsibleConnectionFailure as error:
            return unreached_result(task_vars.get("inventory_hostname", "a host"), error)
        except BUGS as error:
            return {"failed": True, "msg": bug_message(error)}
        if result.get("failed"):  # any callback prints a failure, and the host did not know all secrets
            mask = collect_secrets(task_vars, action._templar.template).without_values
            masked = result | {key: map_strings(result[key], mask) for key in QUOTING_KEYS if key in result}
            if masked != result:
                masked.pop("exception", None)  # Ansible's own copy of the message
            return masked
        return result

    return guarded


class ReachingAction(FramedAction):
    """Base class for action plugins that run the module of the same name, and fail if the host is unreachable."""

    TRANSFERS_FILES = False
    _requires_connection = True
    _supports_check_mode = True
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, object] | None = None) -> dict[str, object]:
        """Call act(), and turn an unreachable host into a failed result."""
        super().run(tmp, task_vars)
        return reaching(type(self).act)(self, task_vars or {})

    def act(self, task_vars: dict[str, object]) -> dict[str, t.Any]:
        """Run the module."""
        return dict(self._execute_module(task_vars=task_vars))
