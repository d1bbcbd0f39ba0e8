# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test privilege escalation on a host, and find its state folder. Documented in plugins/modules/login.py."""

from __future__ import annotations

import shlex

from ansible import constants
from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.node.state_folder import ROOT_STATE_DIR
from ansible_collections.warren.load.plugins.plugin_utils._common import ansible_compat
from ansible_collections.warren.load.plugins.plugin_utils.actions.controlling import ControllerAction
from ansible_collections.warren.load.plugins.plugin_utils.settings import former_state
from ansible_collections.warren.load.plugins.plugin_utils.settings.become_advice import is_prompt_timeout

MARK = "--warren.load--"
HOME = "--warren.load.home--"
PYTHON = "--warren.load.python--"
COMMAND = (
    f'echo "{HOME}$HOME"; '
    f'if [ "$(id -u)" = 0 ] && [ -O /var ]; then state={ROOT_STATE_DIR}; '
    'else state="${XDG_STATE_HOME:-$HOME/.local/state}/warren-load"; fi; '
    f'{former_state.listing_script()}; echo "{MARK}$state"'
)
TRIES = 3
MAX_ERROR_LENGTH = 200  # maximum characters of an error message


def _python_search(task_vars: dict[str, object]) -> str:
    """Return a script that finds Python as Ansible would with a command of its own, or "" if Ansible would not."""
    interpreter, candidates = (
        constants.config.get_config_value(name, variables=task_vars)
        for name in ("INTERPRETER_PYTHON", "INTERPRETER_PYTHON_FALLBACK")
    )
    if not str(interpreter).startswith("auto"):
        return ""
    search = " || ".join(f"command -v {shlex.quote(name)}" for name in candidates)
    return f'echo "{PYTHON}$({search or ":"})"; '


class ActionModule(ControllerAction):
    _requires_connection = True

    def act(self, options: dict[str, object], task_vars: dict[str, object]) -> dict[str, object]:
        """Return the host's home and state folders, or the reason why privilege escalation failed."""
        former: list[str] = []
        result: dict[str, object] = {
            "changed": False,
            "state_dir": "",
            "home": "",
            "refused": "",
            "former_clusters": former,
        }
        try:
            done = self._run_command(f"{_python_search(task_vars)}{COMMAND}")
        except AnsibleError as error:
            message = " ".join(str(error).split())
            if isinstance(error, AnsibleConnectionFailure) and not is_prompt_timeout(message):
                # Do not fail for an unreachable host here, because the later tasks that need the host will report it.
                return result
            return {**result, "refused": message[:MAX_ERROR_LENGTH].rstrip(".: ")}
        lines = f"{done.get('stdout') or ''}\n{done.get('stderr') or ''}".splitlines()
        for line in lines:
            if line.startswith(f"{PYTHON}/"):
                result["ansible_facts"] = {"discovered_interpreter_python": line[len(PYTHON) :].strip()}
            if line.startswith(HOME):
                result["home"] = line[len(HOME) :].strip()
            if line.startswith(former_state.MARK):
                former.append(line[len(former_state.MARK) :].strip())
            if line.startswith(MARK):
                return {**result, "state_dir": line[len(MARK) :].strip()}
        words = [untrusted.sanitise_line(line).strip() for line in lines]
        reason = next((line for line in reversed(words) if line), f"exit code {done.get('rc')}")
        return {**result, "refused": reason[:MAX_ERROR_LENGTH].rstrip(".: ")}

    def _run_command(self, script: str) -> dict[str, object]:
        """Run the command that finds the host's folders. Retry if sudo times out, as it may on a slow host."""
        # Follow Ansible's pipelining setting, because a pipelined command has no terminal and sudo may require one.
        piped = ansible_compat.is_pipelining_enabled(self)
        command, data = ("/bin/sh", script.encode()) if piped else (script, None)
        tries = 0
        while True:
            tries += 1
            try:
                return self._low_level_execute_command(command, in_data=data)
            except AnsibleConnectionFailure as error:
                if not is_prompt_timeout(str(error)) or tries == TRIES:
                    raise
