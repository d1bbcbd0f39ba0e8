# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The namespace hosts of a sandbox with real workers, with a host that only records the calls."""

import contextlib
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.plugin_utils._run import sandbox_hosts, worker_hosts
from ansible_collections.warren.load.plugins.plugin_utils._run.stage_host import StageError
from ansible_collections.warren.load.tests.support.runs import FakeHost

LOCKED = {"load_lock": {"note": ""}}


@pytest.fixture
def sandbox(run, monkeypatch):
    monkeypatch.setattr(sandbox_hosts.sleep_image, "write", Path.touch)

    def make(facts=None, **network):
        made, host = run("steps: [{phase: create}]", facts), FakeHost()
        made.settings["_network"].update(network)
        made.settings["image_archive"] = str(sandbox_hosts._image(made))
        host.answers |= {"netns": {"changed": True}}
        return made, host

    return make


@pytest.mark.parametrize(
    ("exists", "running", "states"), [(False, False, [None]), (True, True, [None]), (True, False, ["absent", None])]
)
def test_hosts_that_do_not_run_are_removed_before_they_are_created(sandbox, exists, running, states):
    made, host = sandbox(exists=exists, running=running)
    assert sandbox_hosts.create(made, host) == {"changed": True}
    assert [call.get("state") for call in host.called("netns")] == states
    assert Path(made.settings["image_archive"]).exists()


def test_an_image_that_cannot_be_built_ends_the_start(sandbox, monkeypatch):
    made, host = sandbox()
    monkeypatch.setattr(sandbox_hosts.sleep_image, "write", Path.read_bytes)
    with pytest.raises(StageError, match=r"image cannot be built \(.*\): set warren_load_image_archive"):
        sandbox_hosts.create(made, host)
    assert not host.calls


def test_the_image_goes_with_the_hosts(sandbox):
    made, host = sandbox()
    sandbox_hosts.create(made, host)
    assert sandbox_hosts.remove(made, host) == sandbox_hosts.remove(made, host) == {"changed": True}
    assert not Path(made.settings["image_archive"]).exists()


@pytest.mark.parametrize(
    ("facts", "network", "unused"),
    [
        ({}, {}, True),
        ({}, {"exists": False}, False),
        ({"take_down_in_use": True}, {}, False),
        ({"take_down_run": True, **LOCKED}, {}, True),
        ({"take_down_run": True, **LOCKED}, {"kept": True}, False),
        ({"take_down_left": True}, {}, False),
    ],
)
def test_a_run_removes_only_hosts_that_are_locked_and_not_kept(sandbox, facts, network, unused):
    made, _host = sandbox(facts, **{"exists": True, "kept": False} | network)
    assert sandbox_hosts.are_unused(made) == unused


@pytest.mark.parametrize("failed", [False, True])
def test_a_container_of_our_own_tells_the_host_from_the_build(sandbox, failed):
    made, host = sandbox()
    host.answers["containers"] = {"failed": failed, "msg": "runc create failed"}
    with pytest.raises(StageError, match="even without Warren") if failed else contextlib.nullcontext():
        sandbox_hosts.try_container(made, host)
    worker_hosts.record_missing(made, host)
    assert sandbox_hosts.measurements(made)["container_trial"]["passed"] is not failed


def test_hosts_that_cannot_be_created_are_the_machine_s_fault(sandbox):
    made, host = sandbox()
    host.answers["netns"] = {"failed": True, "msg": "Operation not permitted."}
    with pytest.raises(StageError):
        sandbox_hosts.create(made, host)
    assert sandbox_hosts.measurements(made) == {
        "container_trial": {"passed": False, "error": "Operation not permitted."}
    }
