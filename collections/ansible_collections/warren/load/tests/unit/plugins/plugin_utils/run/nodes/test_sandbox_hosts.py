# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The namespace hosts of a sandbox with real workers, with a host that only records the calls."""

from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.measurement import text_at
from ansible_collections.warren.load.plugins.plugin_utils.run.nodes import container_trial, sandbox_hosts, worker_hosts
from ansible_collections.warren.load.plugins.plugin_utils.run.stage_host import StageError
from ansible_collections.warren.load.tests.support.runs import FakeHost

LOCKED = {"load_lock": {"note": ""}}


@pytest.fixture
def sandbox(run, monkeypatch):
    monkeypatch.setattr(sandbox_hosts.sleep_image, "write", Path.touch)

    def make(facts=None, **network):
        made, host = run("steps: [{phase: create}]", facts), FakeHost()
        made.settings["_network"].update(network)
        made.settings["image_archive"] = str(sandbox_hosts._image(made))
        host.answers |= {"_netns": {"changed": True}}
        return made, host

    return make


@pytest.mark.parametrize(
    ("exists", "running", "states"), [(False, False, [None]), (True, True, [None]), (True, False, ["absent", None])]
)
def test_hosts_that_do_not_run_are_removed_before_they_are_created(sandbox, exists, running, states):
    made, host = sandbox(exists=exists, running=running)
    assert sandbox_hosts.create(made, host) == {"changed": True}
    assert [call.get("state") for call in host.called("_netns")] == states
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


def trial(made):
    """Return whether the trial passed, the known obstacle, and the failure of the test bed."""
    measured = container_trial.measurements(made)["container_trial"]
    return measured["passed"], measured["error"] or "", text_at(container_trial.record(made), "audit.test_bed.failure")


def test_a_worker_s_failure_after_a_good_trial_is_not_the_host_s(sandbox):
    made, host = sandbox()
    container_trial.start(made, host)
    worker_hosts.record_missing(made, host)
    assert trial(made) == (True, "", "")


def test_an_image_whose_container_ends_at_once_is_the_machine_s_fault(sandbox):
    made, host = sandbox()
    host.answers["_containers"] = {"failed": True, "msg": "its container ended within 1 s", "_ended": True}
    with pytest.raises(StageError, match="/bin/sleep"):
        container_trial.start(made, host)
    assert trial(made)[::2] == (False, "")


@pytest.mark.parametrize(
    ("error", "has_overlay", "obstacle"),
    [
        ("runc create failed: unable to apply caps: operation not permitted", True, "lacks a privilege"),
        ('runtime "io.containerd.runc.v2" binary not installed "containerd-shim-runc-v2"', True, "is missing"),
        ("failed to mount rootfs component: no such device", False, "cannot mount an overlay"),
        ("failed to mount rootfs component: invalid argument", True, None),
        ("openat2 /sys/fs/cgroup/warren/trial/cpu.weight: no such file or directory", True, None),
        ('exec: "/bin/sh": permission denied', True, None),
        ("containerd did not answer within 30 s", True, None),
    ],
)
def test_only_a_known_obstacle_excuses_a_failed_trial(sandbox, monkeypatch, error, has_overlay, obstacle):
    monkeypatch.setattr(container_trial.namespaces, "can_mount_overlay", lambda *_, **__: has_overlay)
    made, host = sandbox()
    host.answers["_containers"] = {"failed": True, "msg": error}
    with pytest.raises(StageError, match=obstacle or "even without Warren"):
        container_trial.start(made, host)
    worker_hosts.record_missing(made, host)
    passed, known, bed_failure = trial(made)
    assert (passed, bool(known), error in bed_failure) == (False, bool(obstacle), not obstacle)


def test_a_lost_host_keeps_its_command_whole_and_out_of_the_cause(sandbox):
    command = "ansible-playbook playbooks/cleanup.yml"
    lost = {"failed": True, "unreached": True, "msg": f"worker-1 is gone. Run cleanup.yml later:\n{command}"}
    made, host = sandbox({"ansible_failed_result": lost})
    host.answers["_containers"] = lost
    with pytest.raises(StageError) as raised:
        container_trial.start(made, host)
    assert str(raised.value).endswith(f":\n{command}")
    worker_hosts.record_missing(made, host)
    assert trial(made)[2].endswith("worker-1 is gone. Run cleanup.yml later")


def test_a_containerd_that_does_not_start_makes_the_run_invalid(sandbox):
    made, host = sandbox({"ansible_failed_result": {"msg": "containerd exited with code 1."}})
    worker_hosts.record_missing(made, host)
    assert trial(made) == (False, "", f"{container_trial._FAILURE}: containerd exited with code 1")


@pytest.mark.parametrize(("error", "is_known"), [("unshare: Operation not permitted", True), ("Bad range", False)])
def test_hosts_that_cannot_be_created_are_excused_only_by_a_missing_privilege(sandbox, error, is_known):
    made, host = sandbox()
    host.answers["_netns"] = {"failed": True, "msg": error}
    with pytest.raises(StageError):
        sandbox_hosts.create(made, host)
    assert (error in text_at(container_trial.measurements(made), "container_trial.error")) == is_known
