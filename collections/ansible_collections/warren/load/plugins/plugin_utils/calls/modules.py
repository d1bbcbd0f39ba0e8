# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's part of internal modules."""

from __future__ import annotations

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.node.state.lock import Lock, Locked
from ..actions.framing import FramedAction, Result
from ..actions.owners import is_dead, owner
from ..actions.playbook_process import playbook_pid
from ..actions.recordings import ModuleReply, fetch_files
from ..actions.task_results import without_records
from ..actions.unreachable_hosts import reaching
from ..ansible_glue.command_line import with_sudo
from ..ansible_glue.shell import with_command
from ..deploy.joins import Joins
from ..run.nodes import reachability
from ..settings.follow_up import advise


def explained(action: FramedAction, task_vars: Result, result: Result) -> Result:
    """Return a module's result, with what only the controller can add to a failure."""
    if advice := result.pop("_advice", None):
        result["msg"] = advise(result["msg"], **advice)
    return reachability.explained(action, task_vars, result)


def plain(action: FramedAction, task_vars: Result, **_arguments: object) -> Result:
    return explained(action, task_vars, action._execute_module(task_vars=task_vars))


state_folder = reaching(plain)


def monitor(action: FramedAction, task_vars: Result, calls: list[Result]) -> Result:
    """Run several modules in one command, and fetch their files in another."""
    result = action._execute_module(task_vars=task_vars)
    calls_and_replies = zip(calls, result.get("replies", ()), strict=False)
    replies = [ModuleReply(call["module"], call["arguments"], reply) for call, reply in calls_and_replies]
    fetch_files(action, task_vars["inventory_hostname"], replies)
    return without_records(result)


@reaching
def process(action: FramedAction, task_vars: Result, **_arguments: object) -> Result:
    result = action._execute_module(task_vars=task_vars)
    if result.pop("_needs_root", False) and action._connection.transport == "local":
        result["msg"] = with_command(result["msg"], with_sudo())
    return reachability.explained(action, task_vars, result)


@reaching
def join(action: FramedAction, task_vars: Result, **_arguments: object) -> Result:
    """Start a real worker, as `_process` does, when the manager has room for it."""

    def start() -> Result:
        return action._execute_module("warren.load._process", task_vars=task_vars)

    return reachability.explained(action, task_vars, start() if action._task.check_mode else Joins().join(start))


@reaching
def run_lock(action: FramedAction, task_vars: Result, **arguments: object) -> Result:
    """Take or release the cluster's lock, with the current ansible-playbook process as its owner."""
    result = _take_or_release(action, task_vars)
    # cluster-down.yml makes the message part of a question.
    if (advice := result.pop("_advice", None)) and arguments.get("run_id") != "cluster-down":
        result["msg"] = advise(result["msg"], **advice)
    return result


def _take_or_release(action: FramedAction, task_vars: Result) -> Result:
    """Run the module, and retry if the ansible-playbook process that holds the lock has exited.

    The module cannot check that itself, because the process runs on the controller.
    """
    controller = action._task.args["controller"] = owner(playbook_pid())
    result = action._execute_module(task_vars=task_vars)
    if "holder" not in result:
        return result
    holder = result["holder"]["controller"]
    on_this_machine = holder and holder["machine"] == controller["machine"]
    has_ended = is_dead(holder) if on_this_machine else boolean(action._task.args.get("force", False))
    if on_this_machine and not has_ended:
        refusal = Locked(Lock(**result["holder"]), holder["pid"])
        return result | {"msg": str(refusal), "_advice": refusal.advice}
    if not has_ended:
        return result
    action._task.args["dead"] = result["holder"]["run_id"]
    return action._execute_module(task_vars=task_vars)
