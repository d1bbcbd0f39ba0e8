# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check mode of module run_lock predicts what a real release does."""

from __future__ import annotations

import contextlib
import dataclasses
import os

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.calls import run_lock_call as run_lock
from ansible_collections.warren.load.plugins.module_utils.node.state import lock as locks
from ansible_collections.warren.load.plugins.module_utils.node.state import state_folder
from ansible_collections.warren.load.plugins.plugin_utils.actions.owners import owner
from ansible_collections.warren.load.tests.unit.plugins.action.conftest import make_call


@pytest.mark.parametrize(
    ("run_id", "stale", "expected"),
    [(None, False, "locked"), (None, True, True), ("one", False, True), ("two", False, False)],
)
def test_check_mode_predicts_a_release(tmp_path, run_id, stale, expected):
    path, now = str(tmp_path / "locks" / "sandbox.json"), locks.uptime()
    lock = locks.new_lock("sandbox", "one", 60.0, now, os.getpid())
    locks.acquire(path, dataclasses.replace(lock, machine="before a restart") if stale else lock, now)
    params = {"path": path, "run_id": run_id, "runs_dir": None, "dead": None}

    def release(check_mode):
        try:
            return run_lock.release_lock(params, check_mode)["changed"]
        except locks.Locked:
            return "locked"

    assert release(check_mode=True) == expected
    assert locks.read(path).run_id == "one"
    assert release(check_mode=False) == expected


def test_check_mode_predicts_an_acquisition(tmp_path):
    path = str(tmp_path / "locks" / "sandbox.json")
    defaults = {name: spec.get("default") for name, spec in run_lock.ARGUMENTS.items()}
    params = {**defaults, "path": path, "cluster": "sandbox", "run_id": "two"}
    assert run_lock.acquire_lock(params, check_mode=True)["changed"]
    assert list(tmp_path.iterdir()) == []

    now = locks.uptime()
    locks.acquire(path, locks.new_lock("sandbox", "one", 60.0, now, os.getpid()), now)
    with pytest.raises(locks.Locked):
        run_lock.acquire_lock(params, check_mode=True)


@pytest.mark.parametrize("pid", [os.getpid(), None], ids=["here", "elsewhere"])
def test_cleanup_is_offered_only_for_an_owner_that_cannot_be_seen(pid):
    error = locks.Locked(locks.new_lock("sandbox", "one", 60.0, locks.uptime(), pid))
    assert error.advice == ({} if pid else {"playbook": "cleanup", "confirm": "yes"})
    assert str(error).endswith(f"or stop its process {pid}." if pid else "if that run is dead.")


def test_cleanup_is_not_offered_for_an_owner_that_runs_on_the_controller():
    remote = locks.new_lock("sandbox", "one", 60.0, locks.uptime(), None)
    error = locks.Locked(dataclasses.replace(remote, controller=owner(os.getpid())))
    answer = {"failed": True, "msg": str(error), "holder": dataclasses.asdict(error.lock), "_advice": error.advice}
    action = make_call("_run_lock", {"state": "absent", "force": True})
    action._execute_module = lambda **_options: answer
    assert action.run(task_vars={})["msg"].endswith(f"or stop its process {os.getpid()}.")


@pytest.mark.parametrize("is_killed", [True, False])
def test_a_cleanup_removes_the_folder_of_a_killed_comparison(tmp_path, is_killed):
    path, now, folder = str(tmp_path / "locks/sandbox.json"), locks.uptime(), tmp_path / "runs/rounds-1"
    lock = locks.new_lock("sandbox", folder.name, 60.0, now, os.getpid())
    locks.acquire(path, dataclasses.replace(lock, machine="before a restart") if is_killed else lock, now)
    for name in (folder.name, "a-run"):
        state_folder.make(str(folder.with_name(name)))
    with contextlib.nullcontext() if is_killed else pytest.raises(locks.Locked):
        run_lock.release_lock({"path": path, "run_id": None, "runs_dir": str(folder.parent), "dead": None}, False)
    assert (folder.exists(), folder.with_name("a-run").exists()) == (not is_killed, True)
