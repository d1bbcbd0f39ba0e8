# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A sandbox that commit 2c78807 started, taken over by today's playbooks. Needs git's history and a package index."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support.plays import LITTLE, ROOT, eventually
from ansible_collections.warren.load.tests.support.ssh_hosts import Login, made

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    folder = tmp_path_factory.mktemp("2c78807")
    packed = subprocess.run(["git", "archive", "2c78807"], cwd=ROOT, capture_output=True, check=True).stdout
    subprocess.run(["tar", "-x", "-C", folder], input=packed, check=True)
    return folder


def start(released, playbook, variables, *arguments, **environment):
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHONPATH"))}
    argv = [
        str(Path(sys.executable).with_name("ansible-playbook")),
        f"playbooks/{playbook}.yml",
        "-e",
        json.dumps(variables),
    ]
    return subprocess.Popen(
        [*argv, *arguments], cwd=released, env=inherited | environment, stdin=subprocess.DEVNULL, start_new_session=True
    )


def kill_while_it_measures(run, state):
    def measures():
        assert run.poll() is None
        return any('"latency"' in path.read_text() for path in state.glob("**/runs/*/status.json"))

    try:
        eventually(measures, 300, lambda: "the run did not reach phase latency")
    finally:
        os.killpg(run.pid, signal.SIGKILL)
        run.wait()


SLOW = {"services": 3, "replicas": 2, "warren_load_clock_factor": 10, "warren_load_latency_rate": 5}


def test_a_standing_sandbox_with_leftovers_is_taken_over(released, sandbox):
    settings = {name: value for name, value in sandbox.variables.items() if name != "warren_load_latency_seconds"}
    assert start(released, "cluster-up", settings | {"warren_load_clock_factor": 10}).wait() == 0
    nodes = sandbox.processes()
    kill_while_it_measures(start(released, "load-small", settings | SLOW), sandbox.state)

    status = sandbox.play_unattended("cluster-status")
    assert (status.returncode, "Services:   none" in status.stdout) == (0, False)
    assert not (sandbox.state / "sandbox/.warren-load").exists()
    assert sandbox.play_unattended("cleanup", confirm=True).returncode == 0
    assert "Services:   none" in sandbox.play_unattended("cluster-status").stdout
    sandbox.variables.pop("warren_load_latency_seconds")
    assert sandbox.play_unattended("load-small", **LITTLE).returncode == 0
    assert sandbox.processes() == nodes
    assert sandbox.play_unattended("cluster-down").returncode == 0
    assert (sandbox.processes(), (sandbox.state / "sandbox").exists()) == ({}, False)


def test_cleanup_stops_the_sandbox_of_a_killed_run_in_the_default_folder(released, sandbox):
    """For root, the default has moved since."""
    home = {"HOME": str(sandbox.state), "XDG_STATE_HOME": ""}
    del sandbox.variables["warren_load_state_dir"], sandbox.variables["warren_load_latency_seconds"]
    sandbox.variables["warren_load_cluster"] = f"upgrade-{os.getpid()}"
    folder = sandbox.state / f".local/state/warren-load/upgrade-{os.getpid()}"
    kill_while_it_measures(start(released, "load-small", sandbox.variables | SLOW, **home), folder)
    assert sandbox.processes()

    assert sandbox.play_unattended("cleanup", environment=home, confirm=True).returncode == 0
    eventually(lambda: not sandbox.processes(), 60, lambda: f"still running: {sandbox.processes()}")
    assert sandbox.play_unattended("cluster-down", environment=home).returncode == 0
    assert not folder.exists()


def test_a_cluster_on_hosts_is_found_in_their_former_default_folder(released, tmp_path):
    logins = {"manager-2": Login(variables={"ansible_user": "root", "ansible_become": False})}
    with made(tmp_path, dict.fromkeys(["manager-1", "manager-2"], "managers"), logins) as hosts:
        settings: dict = {"warren_load_binary": str(hosts.program()), "warren_load_workers": 2}
        state = {"XDG_STATE_HOME": str(tmp_path / "state")}

        def left(name):
            """What the host has of the cluster: its data, and its program."""
            data = hosts.run(name, "find /var/tmp/warren-load -name data").split()
            return data + hosts.run(name, "grep -l 'data-di[r]' /proc/[0-9]*/cmdline 2>/dev/null").split()

        assert start(released, "cluster-up", settings, f"-i{hosts.inventory}", **state).wait() == 0
        assert [len(left(name)) for name in ("manager-1", "manager-2")] == [2, 2]
        assert "2 ready" in hosts.play("cluster-status", **settings)
        hosts.play("cluster-down", **settings, wipe=True, confirm=True)
        assert [left(name) for name in ("manager-1", "manager-2")] == [[], []]
        assert not (tmp_path / "state/warren-load/manager-1").exists()
