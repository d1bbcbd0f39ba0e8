# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A second load generator tells the first why it drops out of a step, and its task never fails."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible.errors import AnsibleError

from ansible_collections.warren.load.plugins.module_utils.generator.engine import shares
from ansible_collections.warren.load.plugins.plugin_utils.actions import progress
from ansible_collections.warren.load.plugins.plugin_utils.calls import share
from ansible_collections.warren.load.plugins.plugin_utils.run.load.steps import lanes_of
from ansible_collections.warren.load.tests.support.runs import make_run

from .conftest import make_action

VARIABLES = {"inventory_hostname": "second", "generator_python": "python3"}


@pytest.fixture
def run(tmp_path, monkeypatch):
    hosts = {name: {"ansible_connection": "local"} for name in ("localhost", "second", "manager-1")}
    groups = {"all": list(hosts), "managers": ["manager-1"], "generators": ["localhost", "second"]}
    run = make_run(tmp_path, "load", VARIABLES | {"groups": groups, "hostvars": hosts})
    run.state.generators["second"] = True
    monkeypatch.setattr(share, "Run", lambda _variables: run)
    monkeypatch.setenv("HOME", str(tmp_path))
    return run


@pytest.fixture
def lanes(run):
    lanes = lanes_of(run, share._sleep)
    lanes.post("latency.plan", {"rate": 10})
    return lanes


@pytest.fixture
def action():
    return make_action(share.ShareAction, {"step": "latency"})


def test_a_step_that_ended_without_a_plan_is_skipped(lanes, action):
    lanes.post("latency.plan", {})
    assert action.run(task_vars=VARIABLES) == {"changed": False}
    assert lanes.read("latency.ended-1") is None


def test_a_certificate_that_cannot_be_copied_is_the_reason(lanes, action):
    lanes.file("latency.ca_file").write_text("a certificate")
    action._make_tmp_path = Mock(side_effect=AnsibleError("No space left\non device."))
    assert action.run(task_vars=VARIABLES) == {"changed": False, "measurements": {}, "lost": "No space left on device"}
    assert lanes.read("latency.ended-1") == {"lost": "No space left on device"}


def test_a_host_that_stops_answering_is_the_reason(lanes, action, monkeypatch):
    def start_and_lose_the_host(*_arguments, **_options):
        action._connection.broken = True
        return {"results_file": "job", "pid": 7}

    monkeypatch.setattr(progress, "UNRESPONSIVE_TIMEOUT", 0.0)
    action._execute_module = start_and_lose_the_host
    assert "failed" not in action.run(task_vars=VARIABLES)
    assert lanes.read("latency.ended-1") == {
        "lost": "the host has not answered for 0 s; the load engine on that host stops by itself within 30 s"
    }


def test_an_engine_that_missed_the_start_loses_its_lease(lanes, action):
    lease_exists = []

    def follow(_module, arguments, _variables):
        lease = Path(arguments["work_dir"], "lease")
        lease.parent.mkdir(parents=True)
        lease.touch()
        action.polled({"asks": {"stage": shares.READY}})
        lease_exists.append(lease.exists())
        lanes.post("latency.start", {"time": 0.0, "places": []})
        action.polled({"asks": {"stage": shares.READY}})
        lease_exists.append(lease.exists())
        return {}

    action.follow = follow
    assert action.run(task_vars=VARIABLES)["lost"] == "it missed the start"
    assert lease_exists == [True, False]
