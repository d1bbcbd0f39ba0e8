#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Allow one load test at a time on a cluster. A stale lock is taken over."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _run_lock
short_description: (internal) Acquire or release the lock on a cluster
author: warren.load contributors (@warren-load)
description: Internal.
options:
  path:
    description: The lock file.
    type: path
    required: true
  cluster:
    description: The cluster's name in messages.
    type: str
  run_id:
    description: The run. Without it, V(absent) removes the lock of any run that has ended.
    type: str
  runs_dir:
    description: The folder that contains each run's work folder.
    type: path
  expiry:
    description: Seconds after which the lock expires.
    type: float
    default: 3600
  silence:
    description: Seconds without activity after which an owner on another host counts as dead.
    type: float
    default: 600
  force:
    description: Whether to treat an owner as dead if its process cannot be checked from this controller.
    type: bool
    default: false
  controller:
    description: The C(ansible-playbook) process that requests the lock.
    type: dict
  dead:
    description: The id of a run whose C(ansible-playbook) process has exited, so that its lock can be taken over.
    type: str
  state:
    description: Whether to acquire or release the lock.
    type: str
    choices: [present, absent]
    default: present
"""

EXAMPLES = "\n# Internal.\n"

import dataclasses
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node.state import lock as locks
from ..module_utils.node.state import state_folder
from ..module_utils.node.system import process_table

ARGUMENTS: dict[str, dict[str, object]] = {
    "path": {"type": "path", "required": True},
    "cluster": {"type": "str"},
    "run_id": {"type": "str"},
    "runs_dir": {"type": "path"},
    "expiry": {"type": "float", "default": 3600},
    "silence": {"type": "float", "default": locks.LEASE_TIMEOUT},
    "force": {"type": "bool", "default": False},
    "controller": {"type": "dict"},
    "dead": {"type": "str"},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
}


# Seconds to wait for a load generator to flush its data and exit after its lease file is removed.
ENGINE_STOP_TIMEOUT = 15.0


class _Result(t.TypedDict, total=False):
    changed: bool
    note: str
    owner: str


def acquire_lock(params: dict[str, t.Any], check_mode: bool) -> _Result:
    """Acquire the lock. Raises Locked if another run holds it."""
    name_error = state_folder.name_error("run_id", params["run_id"])
    if name_error:
        raise state_folder.StateFolderError(name_error)
    now = locks.uptime()
    cluster, run_id, expiry = params["cluster"], params["run_id"], params["expiry"]
    controller = params["controller"]
    # In a series, the outermost Ansible process is the series itself, which outlives a run that is killed.
    is_local = controller and controller["machine"] == process_table.machine_id()
    pid = controller["pid"] if is_local else locks.controller_pid()
    lock = locks.new_lock(cluster, run_id, expiry, now, pid, params["silence"])
    if controller:
        lock = dataclasses.replace(lock, owner=controller["owner"], controller=controller)
    note = locks.acquire(params["path"], lock, now, params["runs_dir"], params["dead"], dry_run=check_mode)
    if check_mode:
        return {"changed": True, "note": "", "owner": lock.owner}
    if note and params["runs_dir"]:
        locks.stop_abandoned_runs(params["runs_dir"], ENGINE_STOP_TIMEOUT)
    return {"changed": True, "note": note or "", "owner": lock.owner}


def release_lock(params: dict[str, t.Any], check_mode: bool) -> _Result:
    """Release the given run's lock. If no run id is given, release the lock only if it is stale.

    Raises Locked if no run id is given and the lock is still in use.
    """
    now, run_id = locks.uptime(), params["run_id"]
    # List them first, because a comparison may begin as soon as the lock is free.
    rounds = locks.round_folders(params["runs_dir"]) if run_id is None and params["runs_dir"] else []
    released = locks.release(params["path"], run_id, now, params["runs_dir"], params["dead"], dry_run=check_mode)
    if check_mode:
        return {"changed": released is not None or bool(rounds), "note": ""}
    notes = [f"The lock of run {released[0].run_id} was removed: {released[1]}."] if released and run_id is None else []
    stopped_runs = (
        locks.stop_abandoned_runs(params["runs_dir"], ENGINE_STOP_TIMEOUT)
        if run_id is None and params["runs_dir"]
        else []
    )
    notes += [f"The engine of run {run} was stopped." for run in stopped_runs]
    for folder in rounds:
        state_folder.remove(folder)
    return {"changed": released is not None or bool(stopped_runs or rounds), "note": " ".join(notes)}


def main() -> None:
    module = AnsibleModule(
        argument_spec=ARGUMENTS,
        required_if=[("state", "present", ["cluster", "run_id"])],
        supports_check_mode=True,
    )
    try:
        act = acquire_lock if module.params["state"] == "present" else release_lock
        result = act(module.params, module.check_mode)
    except locks.Locked as error:
        module.fail_json(msg=str(error), holder=dataclasses.asdict(error.lock), _advice=error.advice)
    except state_folder.StateFolderError as error:
        module.fail_json(msg=str(error))
    except OSError as error:
        module.fail_json(msg=f"The lock {module.params['path']} cannot be used: {error.filename}: {error.strerror}.")
    module.exit_json(**result)


if __name__ == "__main__":
    main()
