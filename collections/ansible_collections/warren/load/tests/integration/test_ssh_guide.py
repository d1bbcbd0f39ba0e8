# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the ops guide's recipe for SSH hosts with the real Warren, and the command that its plan offers.

The commands are the guide's. The inventory has the test's addresses, login and files, and a small load whose timings
are not judged. The hosts have no systemd, so the test starts containerd, unless the build embeds it.
"""

from __future__ import annotations

import collections
import contextlib
import itertools
import json
import os
import re
import socket
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml

from ansible_collections.warren.load.plugins.module_utils.node.processes import embedded
from ansible_collections.warren.load.tests.support import container_worlds, documented
from ansible_collections.warren.load.tests.support.plays import eventually
from ansible_collections.warren.load.tests.support.ssh_hosts import USER, SshHosts, made

WARREN = os.environ.get("WARREN_BINARY", "")
GUIDE = documented.DOCS / "guide-ops.md#your-ssh-hosts"
WORKERS = ("worker-1", "worker-2", "worker-3")
LOAD = {
    "warren_load_services": 3,
    "warren_load_latency_calls": 100,
    "warren_load_latency_seconds": 2,
    "warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")),
}
GATEWAY = """sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth0.send_redirects=0
nft 'add table ip nat; add chain ip nat out { type nat hook postrouting priority 100; }
add rule ip nat out tcp dport 8080 masquerade fully-random'"""
USERS_RULES = """nft 'add table inet mine; add chain inet mine in { type filter hook input priority 0; policy drop; }
add rule inet mine in ct state established,related accept; add rule inet mine in iif lo accept
add rule inet mine in ip saddr BASTION tcp dport 22 accept; add rule inet mine in tcp dport { 7946, 8000, 8080 } accept'
"""

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not WARREN, reason="WARREN_BINARY does not name a real Warren"),
    pytest.mark.skipif(not container_worlds.usable(), reason=container_worlds.WHY_NOT or "needs control groups"),
]


def write_inventory(hosts: SshHosts, ssh_options: str = "") -> Path:
    """The guide's inventory, for these hosts."""
    addresses = {name: host.address for name, host in hosts.there().hosts.items()}
    network, first = addresses[WORKERS[0]].rsplit(".", 1)
    text = documented.block(GUIDE, "yaml")
    for theirs, ours in {
        "10.0.0.1": addresses["manager-1"],
        "10.0.1.[1:3]": f"{network}.[{first}:{int(first) + 2}]",
        "/builds/warren": WARREN,
        "/builds/pause.tar": str(container_worlds.write_image(hosts.folder / "pause.tar")),
    }.items():
        text = text.replace(theirs, ours)
    inventory = yaml.safe_load(text)
    login = json.loads((hosts.inventory / "hosts.json").read_text())["managers"]["hosts"]["manager-1"]
    inventory["all"]["vars"] |= {name: login[name] for name in login.keys() - {"ansible_host", "ansible_become"}}
    inventory["all"]["vars"] |= LOAD | {"warren_load_results_dir": str(hosts.folder / "results")}
    inventory["all"]["vars"]["ansible_ssh_common_args"] += f" {ssh_options}"
    folder = hosts.folder / "lab"
    folder.mkdir()
    (folder / "hosts.yml").write_text(yaml.safe_dump(inventory))
    return folder


def start_containerd(hosts: SshHosts) -> None:
    if not embedded.version_in(WARREN):
        for name in WORKERS:
            container_worlds.start_containerd(hosts, name)


def recipe(inventory: Path) -> list[str]:
    return [line.replace("inventories/lab", str(inventory)) for line in documented.code_lines(GUIDE)]


def test_the_recipe_passes_and_the_offered_command_loads_every_worker(tmp_path: Path) -> None:
    with made(tmp_path, {"manager-1": "managers"} | dict.fromkeys(WORKERS, "workers")) as hosts:
        start_containerd(hosts)
        up, load, down = recipe(write_inventory(hosts))

        def output_of(line: str) -> str:
            done = hosts.paste(line)
            assert done.returncode == 0, line
            return done.stdout

        def placed() -> dict[str, int]:
            results = json.loads((tmp_path / "results/latest/results.json").read_text())
            assert results["judgement"]["verdict"] == "pass"
            return {node: count for node, count in results["measurements"]["await"]["placement"].items() if count}

        warning = re.compile(r"Warren will put all 9 containers on (\S+), .*?:\n +([^\n]+)", re.DOTALL)
        planned = warning.search(output_of(f"{load} --check"))
        output_of(up)
        announced = warning.search(output_of(load))
        assert planned
        assert announced
        assert placed() == {planned[1]: 9} == {announced[1]: 9}

        assert not warning.search(output_of(announced[2]))
        assert list(placed().values()) == [3, 3, 3]

        output_of(down)
        for name in ("manager-1", *WORKERS):
            assert hosts.run(name, "pgrep -af '[w]arren-load|[c]ontainerd-shim'") == ""


@contextlib.contextmanager
def intruding(hosts: SshHosts) -> Iterator[None]:
    """Let a stranger try the manager's ports all the while, and fail if it gets an answer."""
    address, manager, done = hosts.stranger(), hosts.there().hosts["manager-1"].address, threading.Event()

    def intrude() -> collections.Counter[int]:
        outcomes: collections.Counter[int] = collections.Counter()
        for port in itertools.islice(itertools.cycle((8080, 7946, 8000)), 100_000):
            with socket.socket() as client:
                client.settimeout(0.2)
                client.bind((address, 0))
                outcomes[client.connect_ex((manager, port))] += 1
            if done.wait(0.01):
                break
        return outcomes

    with ThreadPoolExecutor() as pool:
        attempts = pool.submit(intrude)
        try:
            yield
        finally:
            done.set()
    assert attempts.result().total() > 100
    assert not attempts.result()[0]


def test_no_stranger_gets_in_after_a_flush_or_without_the_holder(tmp_path: Path) -> None:
    with made(tmp_path, {"manager-1": "managers"} | dict.fromkeys(WORKERS, "workers")) as hosts, intruding(hosts):
        start_containerd(hosts)
        up, load, down = recipe(write_inventory(hosts))
        assert hosts.paste(up).returncode == 0
        for number, damage in enumerate(("nft flush ruleset", "pkill -KILL -x nft")):
            output = tmp_path / f"output-{number}"
            with ThreadPoolExecutor() as pool:
                run = pool.submit(hosts.paste, f"{load} >{output}")
                eventually(
                    lambda output=output: output.exists() and "\ncreate " in output.read_text(), 300, output.read_text
                )
                assert hosts.run("manager-1", damage) == ""
            assert run.result().returncode == 0, output.read_text()
            assert hosts.run("manager-1", "nft list tables").count("warren_load_") == 1
        assert hosts.paste(down).returncode == 0
        assert hosts.run("manager-1", "nft list ruleset; pgrep -x nft") == ""


def test_the_recipe_passes_behind_a_bastion_and_beside_the_users_rules(tmp_path: Path) -> None:
    """The bastion carries the logins, and is the NAT gateway of the worker that gets the containers."""
    groups = {"manager-1": "managers"} | dict.fromkeys(WORKERS, "workers") | {"bastion": "others"}
    with made(tmp_path, groups) as hosts, intruding(hosts):
        address = {name: host.address for name, host in hosts.there().hosts.items()}
        start_containerd(hosts)
        assert hosts.run("bastion", GATEWAY) == ""
        # The packets of a namespace host pass no router, unlike those of a user's host.
        assert hosts.run("manager-1", f"ip route add {address['bastion']} dev eth0") == ""
        assert hosts.run(WORKERS[0], f"ip route add {address['manager-1']} via {address['bastion']}") == ""
        assert hosts.run("manager-1", USERS_RULES.replace("BASTION", address["bastion"])) == ""
        rules = hosts.run("manager-1", "nft list ruleset")
        login = f"-i {tmp_path}/login -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile={tmp_path}/known_hosts"
        inventory = write_inventory(hosts, f'-o ProxyCommand="ssh {login} -W %h:%p {USER}@{address["bastion"]}"')
        up, load, down = recipe(inventory)

        refused = hosts.paste(up)
        assert refused.returncode == 2
        assert "behind NAT or a proxy, in warren_load_access_from" in " ".join(refused.stdout.split())
        assert hosts.paste(f"{up} -e warren_load_access_from={address['bastion']}").returncode == 0
        assert hosts.answers(hosts.there().gateway, "manager-1", 8000)
        assert hosts.paste(load).returncode == 0
        assert hosts.paste(down).returncode == 0
        assert hosts.run("manager-1", "nft list ruleset") == rules
