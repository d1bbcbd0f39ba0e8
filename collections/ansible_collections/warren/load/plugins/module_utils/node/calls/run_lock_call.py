# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Acquire or release the lock on a cluster."""

from __future__ import annotations

import dataclasses
import typing as t

from ..state import lock as locks
from ..state import state_folder
from ..system import process_table

ARGUMENTS: dict[str, dict[str, object]] = {
    "path": {"type": "path", "required": True},
    "cluster": {"type": "str"},
    "run_id": {"type": "str"},  # without it, `absent` removes the lock of any run that has ended
    "runs_dir": {"type": "path"},
    "expiry": {"type": "float", "default": 3600},
    # Seconds after which a silent owner on another host counts as dead.
    "silence": {"type": "float", "default": locks.LEASE_TIMEOUT},
    "force": {"type": "bool", "default": False},  # treats an owner as dead if this controller cannot check its process
    "controller": {"type": "dict"},  # the ansible-playbook process that asks
    "dead": {"type": "str"},  # a run whose ansible-playbook has exited, so that its lock can be taken over
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
}
REQUIRED_IF = [("state", "present", ["cluster", "run_id"])]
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


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    try:
        return (acquire_lock if params["state"] == "present" else release_lock)(params, check_mode)
    except locks.Locked as error:
        return {"failed": True, "msg": str(error), "holder": dataclasses.asdict(error.lock), "_advice": error.advice}
    except state_folder.StateFolderError as error:
        return {"failed": True, "msg": str(error)}
    except OSError as error:
        problem = f"{error.filename}: {error.strerror}"
        return {"failed": True, "msg": f"The lock {params['path']} cannot be used: {problem}."}
