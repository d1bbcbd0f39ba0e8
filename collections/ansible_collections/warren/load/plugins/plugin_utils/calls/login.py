# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test privilege escalation on a host, and find its state folder."""

from __future__ import annotations

import re
import shlex
import typing as t

from ansible import constants
from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ...module_utils.node.network import firewall
from ...module_utils.node.state.state_folder import ROOT_STATE_DIR
from ...module_utils.text import untrusted
from ..actions.framing import FramedAction, Result
from ..ansible_glue import ansible_compat
from ..run import ssh_aliases
from ..settings.cluster import access, former_state
from ..settings.cluster.become_advice import is_prompt_timeout

MARK = "--warren.load--"
HOME = "--warren.load.home--"
PYTHON = "--warren.load.python--"
NO_PYTHON = "--warren.load.no-python--"
FIREWALL = "--warren.load.firewall--"
COMMAND = (
    f'echo "{HOME}$HOME"; {access.LIST_ADDRESSES}; '
    f'case $(PATH="$PATH:{firewall.SYSTEM_PATH}" nft list tables 2>&1) in *{firewall.PREFIX}*) echo {FIREWALL};; esac; '
    f'if [ "$(id -u)" = 0 ] && [ -O /var ]; then state={ROOT_STATE_DIR}; '
    'else state="${XDG_STATE_HOME:-$HOME/.local/state}/warren-load"; fi; '
    f'{former_state.listing_script()}; echo "{MARK}$state"'
)
TRIES = 3
MAX_ERROR_LENGTH = 200  # maximum characters of an error message


def _python_search(task_vars: dict[str, object]) -> str:
    """Return a script that finds Python as Ansible would with a command of its own, or tests the configured one."""
    interpreter, candidates = (
        constants.config.get_config_value(name, variables=task_vars)
        for name in ("INTERPRETER_PYTHON", "INTERPRETER_PYTHON_FALLBACK")
    )
    if str(interpreter).startswith("auto"):
        search = " || ".join(f"command -v {shlex.quote(name)}" for name in candidates)
        return f'python=$({search or ":"}); echo "{PYTHON}$python"; [ -n "$python" ] || echo {NO_PYTHON}python3; '
    if re.fullmatch(r"[\w./+-]+", str(interpreter)):  # a template or a command line is left to the first module
        return f'[ -x "$(command -v {interpreter})" ] || echo {NO_PYTHON}{interpreter}; '
    return ""


def _refusal(reason: str) -> dict[str, object]:
    reason = reason[:MAX_ERROR_LENGTH].rstrip(".: ")
    return {"refused": reason, "_trouble": {"msg": reason}}


def login(action: FramedAction, task_vars: Result, finds_client: bool = False) -> Result:
    """Return the host's home and state folders, or the reason why privilege escalation failed.

    If modules cannot run on the host, ``_trouble`` says why, in the form of a failed task's result.
    """
    former_clusters: list[str] = []
    result: dict[str, object] = {
        "changed": False,
        "state_dir": "",
        "home": "",
        "refused": "",
        "former_clusters": former_clusters,
    }
    try:
        reply = _run_command(action, f"{_python_search(task_vars)}{COMMAND}")
    except AnsibleError as error:
        message = " ".join(str(error).split())
        if isinstance(error, AnsibleConnectionFailure) and not is_prompt_timeout(message):
            # Do not fail for an unreachable host here, because the playbook may be able to do without it.
            return {**result, "_trouble": {"unreached": True, "msg": message}}
        return result | _refusal(message)
    lines = f"{reply.get('stdout') or ''}\n{reply.get('stderr') or ''}".splitlines()
    for line in lines:
        if line.startswith(f"{PYTHON}/"):
            result["ansible_facts"] = {"discovered_interpreter_python": line[len(PYTHON) :].strip()}
        if line.startswith(NO_PYTHON):
            missing = line[len(NO_PYTHON) :].strip()
            result["_trouble"] = {"msg": f"{missing} was not found (install it, or set ansible_python_interpreter)"}
        if line.startswith(HOME):
            result["home"] = line[len(HOME) :].strip()
        if line.startswith(FIREWALL):
            result["_has_firewall"] = True
        if line.startswith(former_state.MARK):
            former_clusters.append(line[len(former_state.MARK) :].strip())
        if line.startswith(MARK):
            result["_addresses"] = access.addresses_in("\n".join(lines))
            result["_client"] = _client(action, task_vars) if finds_client else []
            return {**result, "state_dir": line[len(MARK) :].strip()}
    output_lines = [untrusted.sanitise_line(line).strip() for line in lines if not line.startswith(NO_PYTHON)]
    reason = next((line for line in reversed(output_lines) if line), f"exit code {reply.get('rc')}")
    return result | _refusal(reason)


def _client(action: FramedAction, task_vars: dict[str, t.Any]) -> list[str]:
    """Return the address from which a manager sees the controller, which behind NAT only its login shows."""
    if not ssh_aliases.is_direct(task_vars["hostvars"][task_vars["inventory_hostname"]]):
        return []
    reply = action._low_level_execute_command('echo "$SSH_CONNECTION"', sudoable=False)  # sudo hides the variable
    return access.usable(str(reply.get("stdout") or "").split()[:1])


def _run_command(action: FramedAction, script: str) -> dict[str, object]:
    """Run ``script`` on the host, and return its result. Retry if sudo times out, as it may on a slow host."""
    # Follow Ansible's pipelining setting, because a pipelined command has no terminal and sudo may require one.
    piped = ansible_compat.is_pipelining_enabled(action)
    command, data = ("/bin/sh", script.encode()) if piped else (script, None)
    tries = 0
    while True:
        tries += 1
        try:
            return action._low_level_execute_command(command, in_data=data)
        except AnsibleConnectionFailure as error:
            if data and "Broken pipe" in str(error):  # a broken pipe hides why ssh exited
                command, data = script, None
            elif not is_prompt_timeout(str(error)) or tries >= TRIES:
                raise
