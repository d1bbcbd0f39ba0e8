# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from unittest.mock import Mock, patch

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.run.nodes import firewalls, reachability
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import access
from ansible_collections.warren.load.tests.support.runs import Tasks, make_run

MANAGER, API = "manager-1", "127.0.0.1:1"


def lab(folder, login=None, facts=None, **settings):
    """Return the tasks of a manager on a user's host, with two workers, of which only the first has answered."""
    program = folder / "warren"
    program.write_text("")
    hosts = {
        "localhost": {"ansible_connection": "local"},
        MANAGER: {"ansible_host": "127.0.0.1", "warren_load_api_address": API, "cluster_login": login or {}},
        "worker-1": {"ansible_host": "192.0.2.1", "cluster_login": {"_addresses": ["10.0.0.1", "2001:db8::1"]}},
        "worker-2": {"ansible_host": "192.0.2.2"},
        "bastion": {"ansible_host": "192.0.2.3"},
    }
    groups = {
        "all": list(hosts),
        "managers": [MANAGER],
        "workers": ["worker-1", "worker-2"],
        "generators": ["localhost"],
    }
    facts = {"groups": groups, "hostvars": hosts, "inventory_hostname": MANAGER, "ansible_connection": "ssh"} | (
        facts or {}
    )
    tasks = Tasks(make_run(folder, "load", facts | hosts[MANAGER], sandbox=False, binary=str(program), **settings))
    tasks.host.answers["_firewall present"] = {"changed": True, "admitted": ["10.0.0.1", "203.0.113.1", "10.9.0.0/16"]}
    return tasks


def surveyed(tasks):
    firewalls.check(tasks.run(), tasks.host)
    return tasks.run()


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({}, [MANAGER]),
        ({"access_from": "0.0.0.0/0"}, [MANAGER]),
        ({"access_from": "0.0.0.0/0,::/0"}, []),
        ({"access_from": "all"}, []),
        ({"provider": "lima"}, []),
        ({"provider": "our-own-cloud"}, [MANAGER]),
        ({"endpoint": API}, []),
    ],
)
def test_which_managers_get_a_firewall(tmp_path, settings, expected):
    tasks = lab(tmp_path, **settings)
    tasks("restrict_ports")
    assert [MANAGER for call in tasks.host.called("_firewall", "present") if API in call["ports"]] == expected


@pytest.mark.parametrize("value", ["10.0.0.300", "office", "10.0.0.0/8 } flush ruleset"])
def test_a_wrong_network_is_refused(tmp_path, value):
    (error,) = lab(tmp_path, access_from=value).run().settings["errors"]
    assert error.startswith(f"warren_load_access_from is {value!r}: give addresses or networks")


def test_the_login_the_controller_and_the_listed_hosts_are_admitted(tmp_path, monkeypatch):
    monkeypatch.setattr(access, "LIST_ADDRESSES", "echo 'inet 127.0.0.1/8 inet 192.168.1.5/24'")
    tasks = lab(tmp_path, login={"_client": ["203.0.113.1"]})
    tasks("restrict_ports")
    (call,) = tasks.host.called("_firewall", "present")
    assert call["hosts"] == ["203.0.113.1", "192.168.1.5", "10.0.0.1", "2001:db8::1", "192.0.2.2"]
    tasks("restrict_ports")
    assert tasks.host.said == ["Warren's ports on manager-1 answer only 10.9.0.0/16, 203.0.113.1, 10.0.0.1."]


@pytest.mark.parametrize(
    "listing",
    [
        "1: lo inet 127.0.0.1/8 scope host lo\n2: tun0 inet 10.8.0.2 peer 10.8.0.1/32 scope global tun0\n"
        "3: eth0 inet6 2001:db8::5/64 scope global\n3: eth0 inet6 fe80::1/64 scope link\n",
        "lo0: flags=8049\n\tinet 127.0.0.1 netmask 0xff000000\n\tinet6 fe80::1%lo0 prefixlen 64 scopeid 0x1\n"
        "utun3: flags=8051\n\tinet 10.8.0.2 --> 10.8.0.1 netmask 0xffffff00\n\tinet6 2001:db8::5 prefixlen 64\n",
    ],
    ids=["ip", "ifconfig"],
)
def test_only_a_hosts_own_addresses_are_read_from_its_listing(listing):
    assert access.addresses_in(listing) == ["10.8.0.2", "2001:db8::5"]


def test_a_host_that_cannot_have_the_rules_is_refused_before_anything_starts(tmp_path):
    tasks = lab(tmp_path)
    tasks.host.answers["_firewall present"] = {"failed": True, "msg": "the program nft is missing: install nftables"}
    surveyed(tasks)
    message = tasks("decide_on_cluster")["msg"]
    assert "cannot be restricted on manager-1, because the program nft is missing: install nftables" in message
    assert [call.get("check_mode") for call in tasks.host.called("_firewall")] == [True]
    assert tasks("restrict_ports")["msg"] == message


@pytest.mark.parametrize(("playbook", "fails"), [("run", True), ("cleanup", False), ("cluster-down", False)])
def test_a_clean_up_goes_on_without_admission(tmp_path, playbook, fails):
    tasks = lab(tmp_path, login={"_has_firewall": True})
    assert firewalls.existing(tasks.run()) == firewalls.to_remove(tasks.run()) == [MANAGER]
    tasks.host.answers["_firewall admitted"] = {"failed": True, "msg": "nft failed"}
    assert tasks("admit_clients", settings_playbook=playbook).get("failed", False) == fails


@pytest.mark.parametrize(("playbook", "hosts"), [("run", []), ("cluster-status", [MANAGER]), ("diagnose", [MANAGER])])
def test_only_an_inspection_asks_a_host_without_a_firewall(tmp_path, playbook, hosts):
    assert firewalls.existing(lab(tmp_path, facts={"settings_playbook": playbook}).run()) == hosts


def explained(tasks, result, transport="local", **arguments):
    variables, templar, loader = tasks.run().variables.context
    action = Mock(_task=Mock(args=arguments), _templar=templar, _loader=loader, _connection=Mock(transport=transport))
    with patch.object(reachability, "Run", return_value=tasks.run()):
        return reachability.explained(action, variables, {"failed": True, "msg": "It failed."} | result)["msg"]


UNREACHED = {"_unreached_managers": [API], "_symptom": {"text": "No manager can be reached"}}


def test_a_client_that_is_locked_out_learns_what_is_admitted(tmp_path):
    tasks = lab(tmp_path)
    tasks("restrict_ports")
    of_controller, of_generator = explained(tasks, UNREACHED), explained(tasks, UNREACHED, "ssh")
    of_worker = explained(tasks, {"log_tail": ["dial tcp: connection refused"]}, "ssh", argv=["--manager", API])
    for message in (of_controller, of_generator, of_worker):
        assert all(words in message for words in ("203.0.113.1", "warren_load_access_from", "a firewall", "VPN"))
    assert ["generators" in message for message in (of_controller, of_generator, of_worker)] == [True, False, False]


def test_a_host_without_our_firewall_gets_only_the_other_causes(tmp_path):
    message = explained(lab(tmp_path, provider="lima"), UNREACHED)
    assert "Possible causes: a firewall" in message
    assert "access_from" not in message


def test_the_sandbox_can_only_be_cut_off_on_this_machine(tmp_path):
    tasks = Tasks(make_run(tmp_path, "load"))
    unreached = UNREACHED | {"_unreached_managers": [tasks.run().settings["managers"][0]["api_address"]]}
    assert "A firewall or a VPN on this machine" in explained(tasks, unreached)


@pytest.mark.parametrize(
    ("result", "arguments"),
    [
        (UNREACHED | {"_unreached_managers": ["192.0.2.9:8080"]}, {}),
        ({"log_tail": ["connection refused"]}, {"argv": ["cluster", "init"]}),
        ({"log_tail": ["invalid token"]}, {"argv": ["--manager", API]}),
    ],
)
def test_other_failures_get_no_causes(tmp_path, result, arguments):
    assert explained(lab(tmp_path), result, **arguments) == "It failed."
