# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that are listed beside an endpoint are only read, and measured if they run a node of that cluster."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.tests.support.runs import Tasks

MANAGER, WORKER, BALANCER = "192.0.2.1", "192.0.2.2", "192.0.2.9:443"
RAFT, DEFAULT_RAFT = f"{MANAGER}:7946", "127.0.0.1:7946"


def process(name, kind, node, api, raft="", fingerprint=""):
    return {
        "name": name,
        "kind": kind,
        "node_id": node,
        "pid": len(kind),
        "program": {"sha256": "ab"},
        "containerd": "/socket" if kind == "worker" else "",
        "api_addresses": [api],
        "_membership": {"api_address": api, "raft_address": raft, "fingerprint": fingerprint},
    }


def manager(raft=RAFT, fingerprint="", name=MANAGER):
    return process(name, "manager", "manager-1", "0.0.0.0:8080", raft, fingerprint)


def worker(dials=f"{MANAGER}:8080", node="worker-1"):
    return process(WORKER, "worker", node, dials)


def report(name, *processes, machine=None):
    host = {
        "name": name,
        "machine": name,
        "process_space": machine or name,
        "disk_path": "/state",
        "memory_available": 9000,
    }
    return {
        "host": host,
        "processes": list(processes),
        "_runtimes": {"foreign": [], "default": "/socket", "usable": True, "answers": True},
    }


@pytest.fixture
def planned(run):
    def make(reports, raft=RAFT, fingerprint="", endpoint=BALANCER, sandbox=False, refused=False, **facts):
        hosts = {"localhost": {"ansible_connection": "local"}, MANAGER: {}, WORKER: {}}
        groups = {"all": list(hosts), "managers": [MANAGER], "workers": [WORKER], "generators": ["localhost"]}
        facts |= {"groups": groups, "hostvars": hosts}
        tasks = Tasks(run("steps: [{phase: create}]", facts, sandbox=sandbox, endpoint=endpoint))
        usual = {
            "localhost": report("localhost"),
            MANAGER: report(MANAGER, manager()),
            WORKER: report(WORKER, worker()),
        }
        tasks.host.answers["host_info"] = lambda given: (usual | reports)[given["name"]]
        tasks.host.answers["cluster_info"] = {
            "voter_addresses": {"manager-1": raft},
            "_fingerprints": {"manager-1": fingerprint} if fingerprint else {},
            "node_list": [{"name": "worker-1"}],
        }
        tasks.host.answers["sampler"]["image_at_hand"] = True
        tasks("check")
        tasks("begin")
        for name in tasks.run().state.hosts_to_watch:
            tasks("inspect", inventory_hostname=name)
        for name in tasks.run().state.hosts_to_watch:
            tasks("watch", name)
        tasks("prepare")
        assert bool(tasks.run().errors) == refused
        return tasks

    return make


def sampled(tasks):
    return [row["name"] for call in tasks.host.called("sampler") for row in call["processes"] if row["kind"] != "other"]


def notes(tasks):
    return " ".join(tasks.run().state.plan["notes"])


def test_calls_go_to_the_endpoint_and_the_hosts_are_only_sampled(planned):
    tasks = planned({})
    assert sampled(tasks) == [MANAGER, WORKER]
    assert all(call["_read_only"] for call in tasks.host.called("sampler"))
    assert [row["api_address"] for row in tasks.host.called("preflight")[0]["managers"]] == [BALANCER]
    owed = {row["id"] for row in tasks.run().state.plan["owed"]}
    assert owed & {"manager-memory", "worker-memory", "left-on-hosts"} == {"manager-memory", "worker-memory"}
    tasks.run().state.cleanup = {"containers": {"services": [{"ids": ["c"]}]}, "measurements": {"services_left": 0}}
    tasks("collect", WORKER)
    assert not {"_containers", "_process", "fault"} & {module for module, _arguments, _time in tasks.host.calls}


@pytest.mark.parametrize(
    ("found", "cluster", "reason"),
    [
        (manager(DEFAULT_RAFT, "aa"), {"raft": DEFAULT_RAFT, "fingerprint": "aa"}, ""),
        (manager(DEFAULT_RAFT), {"raft": DEFAULT_RAFT, "endpoint": f"{MANAGER}:8080"}, ""),
        (manager(fingerprint="aa"), {}, ""),  # the load balancer has a certificate of its own
        (manager(fingerprint="bb"), {"fingerprint": "aa"}, "belongs to another cluster"),
        (manager(), {"raft": "192.0.2.7:7946"}, "belongs to another cluster"),
        (manager(DEFAULT_RAFT), {"raft": DEFAULT_RAFT}, "nothing shows"),
    ],
)
def test_a_manager_and_its_workers_count_only_in_their_own_cluster(planned, found, cluster, reason):
    tasks = planned({MANAGER: report(MANAGER, found)}, refused=bool(reason), **cluster)
    assert sampled(tasks) == ([BALANCER] if reason else [MANAGER, WORKER])
    assert [reason in text for _host, text in tasks.run().listed.unmeasured] == ([True, True] if reason else [])
    assert bool(tasks.run().tested["program"]) == (not reason)


@pytest.mark.parametrize(
    ("answer", "reason"),
    [
        ({"unreachable": True, "msg": "timed out"}, "Ansible cannot log in"),
        ({"failed": True, "msg": "Missing sudo password"}, "Missing sudo password"),
        (report(WORKER), "no worker of the cluster"),
        (report(WORKER, worker(node="stranger")), "the worker there belongs to another cluster"),
        (report(WORKER, worker("192.0.2.7:8080")), "nothing shows"),
    ],
)
def test_a_host_that_cannot_be_measured_refuses_the_run(planned, answer, reason):
    tasks = planned({WORKER: answer}, refused=True)
    assert f"{WORKER} is listed, but cannot be measured: {reason}" in tasks.run().first_error
    assert sampled(tasks) == [MANAGER]
    (preflight,) = tasks.host.called("preflight")
    assert (preflight["worker_names"], [host["name"] for host in preflight["hosts"]]) == ([], ["localhost", MANAGER])


def test_a_listed_manager_that_the_generator_sees_too_is_sampled_once(planned):
    endpoint = "127.0.0.1:8080"
    tasks = planned({"localhost": report("localhost", manager(name=endpoint), machine=MANAGER)}, endpoint=endpoint)
    assert sampled(tasks) == [MANAGER, WORKER]
    assert len(tasks.host.called("sampler")) == 2


def test_the_hosts_of_the_sandbox_are_ignored(planned):
    tasks = planned({}, sandbox=True)
    assert [call["name"] for call in tasks.host.called("host_info")] == ["localhost"]
    assert "is listed" not in notes(tasks)


def test_cleanup_returns_why_a_listed_host_was_not_cleaned(planned):
    tasks = planned({})
    assert "_trouble" not in tasks("stop_watching", inventory_hostname=WORKER)
    tasks.host.answers["sampler stopped"] = {"failed": True, "msg": "SyntaxError"}
    result = tasks("stop_watching", inventory_hostname=WORKER)
    assert result == {"changed": False, "_trouble": {"unreached": False, "msg": "SyntaxError"}}


@pytest.mark.parametrize(
    ("dials", "machine", "endpoint", "counts"),
    [
        ("127.0.0.1:8080", MANAGER, BALANCER, True),
        ("127.0.0.1:8081", MANAGER, BALANCER, False),
        ("127.0.0.1:8080", WORKER, BALANCER, False),
        ("127.0.0.1:9000", "localhost", "127.0.0.1:9000", True),
        ("127.0.0.1:9000", WORKER, "127.0.0.1:9000", False),
    ],
)
def test_a_worker_that_dials_loopback_counts_only_beside_its_manager_or_the_endpoint(
    planned, dials, machine, endpoint, counts
):
    tasks = planned({WORKER: report(WORKER, worker(dials), machine=machine)}, endpoint=endpoint, refused=not counts)
    assert (WORKER in sampled(tasks)) == counts


def test_a_manager_counts_for_nothing_if_the_members_are_unknown(planned):
    tasks = planned({})
    tasks.run().state.members = {}
    assert "nothing shows" in dict(tasks.run().listed.unmeasured)[MANAGER]


def test_check_mode_asks_for_the_members_without_pinning_a_certificate(planned):
    tasks = planned({}, ansible_check_mode=True, generator_python="python3")
    assert tasks.host.called("cluster_info")[0]["pin_file"] == ""
    assert list(tasks.run().listed.member_reports) == [MANAGER, WORKER]


def test_a_manager_that_is_also_found_at_the_endpoint_is_sampled_under_its_host_name(planned):
    tasks = planned({MANAGER: report(MANAGER, manager(name=BALANCER), manager())})
    assert sampled(tasks) == [MANAGER, WORKER]
