# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The firewall of a manager on a user's host, as the cluster changes. test_ssh_journey.py has the plain case."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support.ssh_hosts import SshHosts, made

pytestmark = pytest.mark.long
HOSTS = {"manager-1": "managers", "worker-1": "workers"}
RULES = "/usr/sbin/nft list ruleset"


@pytest.fixture
def hosts(tmp_path: Path) -> Iterator[SshHosts]:
    """The program is a variable of the nodes alone, so the generator does not know that a manager will start."""
    program = str(tmp_path / "warren")
    with made(tmp_path, HOSTS, warren_load_binary=program, warren_load_worker_kind="hollow") as there:
        there.program()
        yield there


def test_a_new_worker_and_a_new_controller_are_admitted(hosts: SshHosts) -> None:
    assert "Warren's ports on manager-1 answer only" in hosts.play("cluster-up")
    hosts.start(HOSTS | {"worker-2": "workers"})
    hosts.play("cluster-up")

    other, stranger = hosts.stranger(), hosts.stranger(201)
    assert not hosts.answers(other, "manager-1")
    subprocess.run(["ip", "address", "add", f"{other}/24", "dev", f"wl-{hosts.name}"], check=True)
    hosts.environment["XDG_STATE_HOME"] = str(hosts.folder / "state/other")
    assert "worker-2" in hosts.play("cluster-status", warren_load_binary="", warren_load_cluster="another-name")
    assert hosts.answers(other, "manager-1")
    assert not hosts.answers(stranger, "manager-1")

    hosts.play("cluster-status", warren_load_access_from=stranger)
    assert hosts.answers(stranger, "manager-1")
    hosts.play("cluster-down", warren_load_binary="")
    assert hosts.run("manager-1", RULES) == ""


def test_a_firewall_that_is_gone_is_red_until_cluster_up_restores_it(hosts: SshHosts) -> None:
    hosts.play("cluster-up")
    assert "Warren's ports on manager-1 answer only" in hosts.play("cluster-status")
    hosts.run("manager-1", "pkill -x nft; while pgrep -x nft; do sleep 0.1; done; nft flush ruleset")
    for playbook in ("diagnose", "cluster-status"):
        said = hosts.play(playbook, 2, warren_load_binary="")
        assert "The firewall of manager-1 is gone" in " ".join(said.split())
    assert hosts.answers(hosts.stranger(), "manager-1")

    assert hosts.paste(next(line for line in said.splitlines() if "cluster-up.yml" in line)).returncode == 0
    assert not hosts.answers(hosts.stranger(), "manager-1")
    hosts.play("cluster-status")


def test_a_host_without_nft_is_refused_unless_all_may_connect(hosts: SshHosts) -> None:
    assert hosts.run("manager-1", "mount --bind /dev/null $(command -v nft)") == ""
    said = " ".join(hosts.play("cluster-up", 2, warren_load_binary=hosts.variables["warren_load_binary"]).split())
    assert "cannot be restricted on manager-1, because the program nft is missing" in said
    assert hosts.run("manager-1", "ls /var/lib/warren-load 2>&-") == ""

    hosts.play("cluster-up", warren_load_access_from="all")
    hosts.play("cluster-up")
    assert hosts.answers(hosts.stranger(), "manager-1")


@pytest.mark.parametrize("moment", ["Warren's ports on manager-1 answer only", "create "])
def test_cleanup_removes_the_rules_of_a_killed_run(hosts: SshHosts, moment: str) -> None:
    settings = json.dumps(hosts.variables | {"warren_load_results_dir": str(hosts.folder / "results"), "services": 2})
    output = hosts.folder / "output"
    hosts.paste(
        f"setsid ansible-playbook -i {hosts.inventory} playbooks/load-small.yml -e '{settings}' >{output} 2>&1 &\n"
        f'until grep -qs "^{moment}" {output} || ! kill -0 $!; do sleep 0.05; done; kill -9 -$!'
    )
    assert "warren_load_" in hosts.run("manager-1", RULES)
    hosts.play("cleanup", **hosts.variables)
    assert hosts.run("manager-1", RULES) == ""
    assert hosts.run("manager-1", "pgrep -f '[c]luster init'") == ""


def test_a_manager_that_does_not_start_leaves_no_rules(hosts: SshHosts) -> None:
    hosts.program("--no-such-flag")
    hosts.play("cluster-up", 2)
    assert hosts.run("manager-1", RULES) == ""
