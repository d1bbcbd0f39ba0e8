# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The advice for a cluster that a run from another controller has locked."""

from __future__ import annotations

import dataclasses

from ansible_collections.warren.load.plugins.module_utils.node.state import lock as locks

from .conftest import make_call


def refusal(run_id):
    error = locks.Locked(locks.new_lock("sandbox", "other", 60.0, locks.uptime(), None))
    reply = {"failed": True, "msg": str(error), "holder": dataclasses.asdict(error.lock), "_advice": error.advice}
    action = make_call("_run_lock", {"run_id": run_id})
    action._execute_module = lambda **_options: reply
    return action.run(task_vars={})["msg"]


def test_a_run_gets_the_command_that_removes_the_lock():
    sentence, command = refusal("ours").splitlines()
    assert sentence.endswith("if that run is dead:")
    assert "cleanup" in command
    assert "confirm=yes" in command


def test_cluster_down_gets_no_command_because_it_asks_the_user_itself():
    assert refusal("cluster-down").endswith("if that run is dead.")
