# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hollow workers on the hosts of the group hollow_workers, which are reached by SSH."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.tests.support.ssh_hosts import SshHosts, made

FLEET_HOSTS = ("cheap-1", "cheap-2")
# The shell's parent is the fork that runs the task, and its parent is ansible-playbook.
KILL = """- ansible.builtin.debug: {msg: "{{ lookup('pipe', 'kill -KILL $(ps -o ppid= -p $PPID) $PPID') }}"}\n"""


@pytest.fixture
def hosts(tmp_path: Path) -> Iterator[SshHosts]:
    """A manager, and two hosts for hollow workers."""
    with made(tmp_path, {"manager-1": "managers", **dict.fromkeys(FLEET_HOSTS, "workers")}) as there:
        path = there.inventory / "hosts.json"
        groups = json.loads(path.read_text())
        groups["hollow_workers"] = groups.pop("workers")
        path.write_text(json.dumps(groups))
        yield there


def settings(hosts: SshHosts, workers: int) -> dict[str, Any]:
    """For the Warren that WARREN_BINARY names, or else the simulator."""
    binary = os.environ.get("WARREN_BINARY") or str(hosts.program())
    return {"warren_load_binary": binary, "warren_load_workers": workers, "confirm": True}


def fleets(hosts: SshHosts) -> list[str]:
    """The command line of the hollow workers on each host; empty where none run."""
    return [hosts.run(host, "pgrep -af 'hollow-workers [s]tart'") for host in FLEET_HOSTS]


@pytest.mark.long
def test_a_run_starts_samples_and_stops_a_share_on_each_host(hosts: SshHosts, tmp_path: Path) -> None:
    load = {"services": 2, "replicas": 2, "warren_load_latency_calls": 50, "warren_load_latency_seconds": 1}
    objectives = str(Path(__file__).parent / "counts.yml")
    said = hosts.play("load-small", warren_load_objectives_file=objectives, **load, **settings(hosts, 7))
    assert "7 hollow workers" in said
    measured = json.loads((tmp_path / "results/latest/results.json").read_text())["measurements"]
    assert (measured["await"]["running"], measured["await"]["nodes_ready"]) == (4, 7)
    assert measured["cleanup"]["containers_left"] == 0
    assert measured["hollow"]["registered"] == 7
    assert measured["hollow"]["heartbeats"]["sent"] >= 7
    sampled = {row["name"]: row["host"] for row in measured["resources"]["others"]}
    assert sampled.items() >= {(f"{host}-hollow-workers", host) for host in FLEET_HOSTS}
    assert fleets(hosts) == ["", ""]


@pytest.mark.long
def test_the_shares_follow_the_total_until_the_cluster_is_down(hosts: SshHosts) -> None:
    hosts.play("cluster-up", **settings(hosts, 7))
    said = hosts.play("cluster-status", **settings(hosts, 7))
    assert re.search(r"^cheap-1 +wl-hollow-1 to 4 +\d+ MB +\d+", said, re.MULTILINE)
    assert re.search(r"^cheap-2 +wl-hollow-5 to 7 +\d+ MB +\d+", said, re.MULTILINE)
    assert re.search(r"^Nodes: +7 ready", said, re.MULTILINE)

    hosts.play("cluster-up", **settings(hosts, 1))
    first, second = fleets(hosts)
    assert "--count 1 " in first
    assert second == ""

    hosts.play("cluster-down", warren_load_binary=settings(hosts, 0)["warren_load_binary"], confirm=True)
    assert fleets(hosts) == ["", ""]


@pytest.mark.long
def test_cleanup_stops_the_fleets_of_a_killed_run(hosts: SshHosts, tmp_path: Path) -> None:
    scenario, kill = tmp_path / "killed.yml", tmp_path / "kill.yml"
    kill.write_text(KILL)
    scenario.write_text(f"steps:\n  - phase: create\n  - id: kill\n    tasks: {kill}\n")
    hosts.play("cluster-up", **settings(hosts, 0))
    killed = hosts.ansible(
        "ansible-playbook",
        "playbooks/scenario.yml",
        scenario_file=str(scenario),
        services=1,
        warren_load_results_dir=str(tmp_path / "results"),
        **settings(hosts, 3),
    )
    assert killed.returncode == -9
    assert all(fleets(hosts))
    hosts.play("cleanup", **settings(hosts, 3))
    assert fleets(hosts) == ["", ""]
