# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that an ordinary user logs in to by SSH, as clouds and Lima give them."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.tests.support import container_worlds
from ansible_collections.warren.load.tests.support.ssh_hosts import (
    PASSWORD,
    SUDOERS,
    USER,
    Login,
    SshHosts,
    made,
    ssh_hosts,
)

__all__ = ["ssh_hosts"]  # the fixture

STARTED = "pgrep -af '[/]var/lib/warren-load/'"  # lists the programs that the playbooks started on a host
LOOK = """
id -un
sudo -n id -un 2>&1
for module in ensurepip pip yaml; do /usr/bin/python3 -c "import $module" 2>&1 | tail -n 1; done
ls -A /home /opt /srv /usr/local /tmp
/usr/bin/python3 -c 'import socket; socket.create_connection(("198.51.100.1", 80), 5)' 2>&1 | tail -n 1
"""


def test_a_host_is_what_a_cloud_gives(ssh_hosts: SshHosts) -> None:
    """A log-in, sudo with a password, a bare Python, and nothing of this machine or the world."""
    before = Path("/etc/passwd").read_text()
    said = ssh_hosts.ansible("ansible", "managers", "-mraw", f"-a{LOOK}", ansible_become=False).stdout
    assert f"\n{USER}\n" in said
    assert "a password is required" in said
    for module in ("ensurepip", "pip", "yaml"):
        assert f"No module named '{module}'" in said
    assert f"/home:\n{USER}\n\n/opt:\n\n/srv:\n\n/tmp:\n\n/usr/local:\nOSError: " in said
    assert "Network is unreachable" in said

    root = ssh_hosts.ansible("ansible", "managers:workers", "-mcommand", "-aid -un")
    assert root.stdout.count("\nroot") == 2
    assert PASSWORD not in root.stdout
    wrong = ssh_hosts.ansible("ansible", "workers", "-mping", ansible_become_password="wrong")
    assert wrong.returncode != 0
    assert Path("/etc/passwd").read_text() == before


ROOT_NEEDED = (
    "manager-1 cannot start: it needs to write to /var/run/warren.sock, which tester is not allowed to do; run "
    "the playbook with sudo, or set ansible_become to true"
)


def test_who_may_not_become_root_reads_one_sentence(tmp_path: Path) -> None:
    """All at once, since the start of a play costs more than what it refuses."""
    terminal = f"Defaults requiretty\n{SUDOERS}"
    logins = {
        "manager-1": Login(variables={"ansible_become_password": "wrong"}),
        "manager-2": Login(variables={"ansible_become_password": None}),
        "manager-3": Login(sudoers="root ALL=(ALL:ALL) ALL\n"),
        "manager-4": Login(variables={"ansible_become_exe": "/usr/bin/missing"}),
        "manager-5": Login(sudoers=terminal),
    }
    with made(tmp_path, dict.fromkeys([*logins, "manager-6"], "managers"), logins) as hosts:
        program = hosts.program("# makes /var/run/warren.sock")
        said = " ".join(hosts.play("cluster-up", 2, warren_load_binary=str(program)).split())
        for reason in (
            f"On manager-1, {USER} cannot become root (Incorrect sudo password): give the right password with ",
            f"On manager-2, {USER} cannot become root (Missing sudo password): give the right password with ",
            f"On manager-3, {USER} cannot become root ({USER} is not in the sudoers file",
            f"On manager-4, {USER} cannot become root (/bin/sh: 1: /usr/bin/missing: not found): install it, or ",
            f"On manager-5, {USER} cannot become root (sudo: sorry, you must have a tty to run sudo): set ",
        ):
            assert reason in said
        assert "manager-6" not in said.partition("PLAY RECAP")[0]
        assert "json" not in said

        only = {"warren_load_managers": 1, "ansible_become": False}
        said = " ".join(hosts.play("cluster-up", 2, warren_load_binary=str(program), **only).split())
        assert "cannot be restricted on manager-1, because its tasks do not run as root" in said
        only["warren_load_access_from"] = "all"
        said = " ".join(hosts.play("cluster-up", 2, warren_load_binary=str(program), **only).split())
        assert ROOT_NEEDED in said


@pytest.mark.long
def test_a_start_that_failed_can_be_tried_again(ssh_hosts: SshHosts) -> None:
    """The log that was brought here is no reason to refuse the folder that it lies in."""
    broken = str(ssh_hosts.program("--no-such-option"))
    for _time in range(2):
        said = ssh_hosts.play("cluster-up", 2, warren_load_binary=broken, warren_load_workers=0)
        assert "the log of manager-1 is in" in said
        assert "ended with exit code 1 before it was ready" in said


@pytest.mark.skipif(not container_worlds.usable(), reason=container_worlds.WHY_NOT or "needs control groups")
@pytest.mark.long
def test_real_containers_are_watched_and_removed_as_root(ssh_hosts: SshHosts) -> None:
    """The process of each ends at once, and Warren leaves its task."""
    container_worlds.start_containerd(ssh_hosts, "worker-1")
    settings: dict[str, Any] = {
        "warren_load_binary": str(
            ssh_hosts.program(
                "--clock-factor", "10", worker="--clock-factor 10 --run-containers --defect left-tasks", late=True
            )
        ),
        "warren_load_worker_kind": "real",
        "warren_load_image_archive": str(container_worlds.write_image(ssh_hosts.folder / "image.tar", "exit 3")),
        "warren_load_clock_factor": 10,
        "warren_load_latency_seconds": 1,
        "warren_load_latency_calls": 10,
        "services": 2,
        "replicas": 2,
    }
    ssh_hosts.play("cluster-up", **settings)
    ssh_hosts.play("load-small", 2, **settings, warren_load_left_containers="keep")
    said = " ".join((ssh_hosts.folder / "results/latest/report.txt").read_text(encoding="utf-8").split())
    assert "containers on worker-1 ended with exit code 3" in said
    results = json.loads((ssh_hosts.folder / "results/latest/results.json").read_text())
    told = results["measurements"]["containers"]
    assert (told["hosts"], told["silent_hosts"]) == (["worker-1"], 0)
    assert told["died"] >= 4
    ctr = "ctr --namespace warren containers list --quiet"
    there = set(ssh_hosts.run("worker-1", ctr).split())
    assert told["left"] == told["left_stopped"] == len(there)
    # A record that came and went between two polls is in no journal, so cleanup.yml takes its container for an orphan.
    journal = (ssh_hosts.folder / "results/latest/samples/journal.jsonl").read_text()
    left = {container for container in there if container in journal}
    assert len(left) >= 4

    assert (
        ssh_hosts.run("worker-1", f"ctr --namespace warren run --detach --null-io {container_worlds.IMAGE} one") == ""
    )
    said = " ".join(ssh_hosts.play("cleanup", **settings, orphans="remove").split())
    assert f"Earlier runs left 0 running and {len(left)} stopped containers; 0 remain." in said
    assert container_worlds.orphans(said) == dict.fromkeys({"one"} | (there - left), "stopped")
    assert "They are being removed." in said
    assert ssh_hosts.run("worker-1", f"{ctr}; ps -C containerd-shim -o args=") == ""

    ssh_hosts.play("cluster-down")
    assert ssh_hosts.run("worker-1", STARTED) == ""
    said = " ".join(ssh_hosts.play("cleanup", **settings).split())
    assert "is not running, so only its hosts are left to clean up" in said


@pytest.mark.long
def test_cluster_down_stops_a_worker_beside_a_manager_that_its_settings_leave_out(tmp_path: Path) -> None:
    with made(tmp_path, {f"manager-{number}": "managers" for number in (1, 2, 3)}) as hosts:
        (hosts.inventory / "workers.json").write_text(json.dumps({"workers": {"hosts": {"manager-3": {}}}}))
        binary = str(hosts.program("--clock-factor", "10"))
        hosts.play("cluster-up", warren_load_binary=binary, warren_load_worker_kind="hollow")
        assert "hollow-workers" in hosts.run("manager-3", STARTED)
        hosts.play("cluster-down", warren_load_binary=binary, warren_load_managers=1)
        assert hosts.run("manager-3", STARTED) == ""
