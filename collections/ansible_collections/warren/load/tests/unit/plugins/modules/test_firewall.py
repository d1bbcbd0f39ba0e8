# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Module _firewall with the real nft, on machines that are network namespaces. Put another nft on PATH to test that.

manager 203.0.113.10 ── router ── worker 198.51.100.10
                          └────── stranger 192.0.2.10
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.system import namespaces, process_table
from ansible_collections.warren.load.tests.support import netns

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not (netns.usable() and shutil.which("nft")), reason="needs root, network namespaces and nft"),
]

NETWORKS = {"manager": "203.0.113", "worker": "198.51.100", "stranger": "192.0.2"}
MANAGER, MANAGER_6 = "203.0.113.10", "2001:db8:203::10"
API = f"{MANAGER}:8080"
PORTS = [API, f"{MANAGER}:7946", "127.0.0.1:9090", "0.0.0.0:8000", "0.0.0.0:8443"]
WORKER, WORKER_6, STRANGER = "198.51.100.10", "2001:db8:198::10", "192.0.2.10"
MODULE = """
import json, sys
from ansible_collections.warren.load.plugins.module_utils.node.calls import firewall_call
params = {"hosts": [], "networks": []} | json.load(sys.stdin)
try:
    print(json.dumps(getattr(firewall_call, sys.argv[1])(params, params.get("check", False))))
except firewall_call.FirewallError as error:
    print(json.dumps({"msg": str(error)}))
"""
SERVER = """
import socket, sys
servers = [socket.create_server((host, int(port)), family=socket.AF_INET6 if ":" in host else socket.AF_INET,
                                dualstack_ipv6=host == "::")
           for host, _colon, port in (word.rpartition(":") for word in sys.argv[1:])]
print(flush=True)
sys.stdin.read()
"""
CLIENT = """
import socket, sys
for port in sys.argv[2:]:
    with socket.socket(socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET) as client:
        client.settimeout(10)
        if client.connect_ex((sys.argv[1], int(port))) == 0:
            print(port)
"""


class Network:
    def __init__(self, pid_file):
        self.pid_file, self._processes = str(pid_file), []
        holder = ["unshare", "--net", "sh", "-c", "ip link set lo up; echo; read _"]
        self._pids = {name: self._start(holder).pid for name in ("router", *NETWORKS)}
        self.shell("router", "sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1")
        for name, network in NETWORKS.items():
            prefix = f"2001:db8:{network.partition('.')[0]}:"
            self.shell(
                "router",
                f"ip link add {name} up type veth peer name eth0 netns {self._pids[name]}; "
                f"ip address add {network}.1/24 dev {name}; ip address add {prefix}:1/64 dev {name} nodad; "
                f"ip address add fe80::1/64 dev {name} nodad",
            )
            self.shell(
                name,
                f"ip link set eth0 up; ip address add {network}.10/24 dev eth0; ip route add default via {network}.1; "
                f"ip address add {prefix}:10/64 dev eth0 nodad; ip -6 route add default via {prefix}:1",
            )

    def _start(self, argv):
        process = subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self._processes.append(process)
        assert process.stdout.readline()
        return process

    def _in(self, host, *argv):
        return ["nsenter", f"--net=/proc/{self._pids[host]}/ns/net", *argv]

    def run(self, host, *argv, stdin=None):
        environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
        return subprocess.check_output(self._in(host, *argv), text=True, env=environment, input=stdin)

    def shell(self, host, script):
        return self.run(host, "sh", "-ec", script)

    def call(self, state, **params):
        params = {"pid_file": self.pid_file, "ports": PORTS} | params
        return json.loads(self.run("manager", sys.executable, "-c", MODULE, state, stdin=json.dumps(params)))

    def holders(self):
        manager = os.readlink(f"/proc/{self._pids['manager']}/ns/net")
        marked = (
            pid for pid in process_table.pids() if b"WARREN_LOAD_HOLDS" in b" ".join(process_table.environment(pid))
        )
        return [pid for pid in marked if os.readlink(f"/proc/{pid}/ns/net") == manager]

    def damage(self, what):
        if what == "flush":
            self.shell("manager", "nft flush ruleset")
        else:
            assert namespaces.kill_holders(self.holders()) == []

    def serve(self, *addresses):
        return self._start(self._in("manager", sys.executable, "-c", SERVER, *addresses))

    def start_manager(self, ports=(*PORTS[:3], ":::8000", ":::8443"), **labels):
        pid = self.serve(*ports).pid
        record = {"name": "m", "pid": pid, "start_time": process_table.start_time(pid), "argv_sha256": ""}
        with open(self.pid_file, "w", encoding="utf-8") as file:
            json.dump(record | {"labels": {"api_address": API} | labels}, file)

    def open_ports(self, host, address=MANAGER, ports=(8080, 7946, 9090, 8000, 8443)):
        return [int(port) for port in self.run(host, sys.executable, "-c", CLIENT, address, *map(str, ports)).split()]

    def end(self):
        self.damage("kill")
        for process in self._processes:
            process.communicate()


@pytest.fixture
def network(tmp_path):
    made = Network(tmp_path / "pid.json")
    yield made
    made.end()


ALL_PORTS = [8080, 7946, 8000, 8443]
MANY = (("10.1.", "."), ("172.17.", "."), ("2001:db8:aaaa:bbbb:cccc:dddd:1", ":"))


def test_only_admitted_hosts_get_an_answer(network):
    assert network.call("present", hosts=[WORKER, WORKER_6]) == {"changed": True, "admitted": [WORKER, WORKER_6]}
    network.start_manager()
    assert not network.call("present", hosts=[WORKER])["changed"]
    assert network.open_ports("worker") == network.open_ports("manager") == ALL_PORTS
    assert network.open_ports("worker", MANAGER_6) == [8000, 8443]
    assert network.open_ports("stranger") == network.open_ports("stranger", MANAGER_6) == []


@pytest.mark.parametrize("order", [("flush", "kill"), ("kill", "flush")])
def test_one_damage_opens_nothing_and_the_next_playbook_repairs_it(network, order):
    network.call("present", hosts=[WORKER])
    network.start_manager()
    for what in order:
        network.damage(what)
        assert (network.open_ports("stranger"), network.open_ports("worker")) == ([], ALL_PORTS)
        assert network.call("admitted") == {"changed": False, "admitted": [WORKER]}


def test_a_manager_without_any_table_is_reported_and_not_repaired_by_looking(network):
    network.call("present")
    network.start_manager()
    network.damage("kill")
    network.damage("flush")
    assert network.call("admitted") == {"changed": False, "unguarded": {"api_address": API}}
    assert network.open_ports("stranger") == ALL_PORTS
    network.call("present")
    assert "unguarded" not in network.call("admitted")
    assert network.open_ports("stranger") == []


def test_a_later_controller_is_admitted_under_any_name_for_the_manager(network):
    network.call("present", hosts=[WORKER])
    network.start_manager()
    other_name = {"pid_file": f"{network.pid_file}.other", "hosts": [STRANGER]}
    assert network.call("admitted", **other_name)["changed"]
    assert not network.call("admitted", **other_name)["changed"]
    assert network.open_ports("stranger") == network.open_ports("worker") == ALL_PORTS
    assert len(network.holders()) == 1


def test_the_addresses_of_many_hosts_fit(network):
    hosts = [f"{prefix}{number // 250}{dot}{number % 250 + 1}" for number in range(1000) for prefix, dot in MANY]
    assert len(network.call("present", hosts=hosts)["admitted"]) == len(hosts)
    network.damage("flush")
    assert len(network.call("admitted")["admitted"]) == len(hosts)


def test_further_networks_stay_until_others_are_given(network):
    network.call(
        "present", networks=["192.0.2.0/24", "192.0.2.0/25", "192.0.3.0/24", "192.0.4.0/24", "2001:db8:192::/64"]
    )
    network.start_manager()
    network.call("admitted")
    assert network.open_ports("stranger") == ALL_PORTS
    assert network.open_ports("stranger", MANAGER_6) == [8000, 8443]
    network.call("admitted", networks=[f"{WORKER}/32"])
    assert (network.open_ports("stranger"), network.open_ports("worker")) == ([], ALL_PORTS)
    network.call("admitted", networks=["0.0.0.0/0", "::/0"])
    assert network.open_ports("stranger") == ALL_PORTS


def test_a_new_manager_forgets_whom_the_last_one_admitted(network):
    network.call("present", hosts=[STRANGER], networks=["192.0.2.0/24"])
    assert network.call("present", hosts=[WORKER])["admitted"] == [WORKER]


def test_the_users_servers_stay_open(network):
    network.shell("manager", "ip address add 203.0.113.11/24 dev eth0")
    network.serve("0.0.0.0:8443", f"{MANAGER_6}:8080")
    network.call("present")
    network.serve(API, f"{MANAGER}:9090", "203.0.113.11:8080")
    assert network.open_ports("stranger", ports=(8080, 8443, 9090)) == [8443, 9090]
    assert network.open_ports("stranger", "203.0.113.11", [8080]) == [8080]
    assert network.open_ports("stranger", MANAGER_6, [8080]) == [8080]


def test_no_manager_starts_if_its_api_would_get_no_rule(network):
    network.serve("0.0.0.0:8080")
    assert network.call("present")["msg"].startswith(f"The manager cannot use {API}, because python")
    assert network.shell("manager", "nft list ruleset") == ""


def test_what_a_build_opens_besides_its_addresses_is_closed_too(network):
    network.call("present")
    network.start_manager(ports=[":::8080", ":::9090"])
    network.call("present")
    assert network.open_ports("stranger") == network.open_ports("stranger", MANAGER_6) == []


def test_a_running_manager_is_restricted_unless_it_was_started_open(network):
    network.start_manager(access="all")
    assert network.call("present") == network.call("admitted") == {"changed": False}
    assert network.open_ports("stranger") == ALL_PORTS
    network.call("present", networks=["198.51.100.0/24"])
    assert (network.open_ports("stranger"), network.open_ports("worker")) == ([], ALL_PORTS)


def test_a_host_that_cannot_hold_a_table_is_told_the_versions(network, tmp_path, monkeypatch):
    old = tmp_path / "nft"
    old.write_text(
        f'#!/bin/sh\ntext=$(cat); case $text in *owner*) exit 1;; esac; echo "$text" | {shutil.which("nft")} "$@"'
    )
    old.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    assert network.call("present", check=True)["msg"].endswith("upgrade it to nftables 0.9.9 and Linux 5.13, or later")


def test_the_rules_go_when_the_manager_has_been_stopped_and_the_users_stay(network):
    network.shell("manager", "nft 'add table inet mine; add chain inet mine in { type filter hook input priority 0; }'")
    network.shell("manager", "nft 'add rule inet mine in tcp dport 7946 reject with tcp reset'")
    before = network.shell("manager", "nft list ruleset")
    network.call("present", check=True)
    assert network.shell("manager", "nft list ruleset") == before
    network.call("present", hosts=[WORKER])
    network.start_manager()
    assert network.open_ports("worker", ports=(8080, 7946)) == [8080]
    assert not network.call("absent")["changed"]
    os.unlink(network.pid_file)
    assert not network.call("absent", pid_file=f"{network.pid_file}.other")["changed"]
    assert network.call("absent")["changed"]
    assert (network.shell("manager", "nft list ruleset"), network.holders()) == (before, [])
