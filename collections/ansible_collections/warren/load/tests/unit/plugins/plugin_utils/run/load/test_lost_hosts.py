# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that neither Ansible nor Warren reaches is a failure of the test bed, and excuses only what it explains."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.text.host_trouble import NO_TEMPORARY_FOLDER
from ansible_collections.warren.load.plugins.plugin_utils.run.collected_measurements import CollectedMeasurements
from ansible_collections.warren.load.plugins.plugin_utils.run.load import lost_hosts
from ansible_collections.warren.load.tests.confusion.worlds import rows
from ansible_collections.warren.load.tests.support.journals import container_times
from ansible_collections.warren.load.tests.support.runs import Tasks

WORKERS = ["worker-1", "worker-2"]
NO_ROUTE = {"failed": True, "unreachable": True, "msg": "No route to host"}
NO_MANAGER = {"failed": True, "msg": "no manager answers"}


def cluster(ages=None, managers=None):
    """Return a result of cluster_info. ``ages`` are those of the heartbeats that are not recent."""
    nodes = dict.fromkeys([*WORKERS, "wl-hollow-1"], 1.0) | (ages or {})
    return {
        "node_list": [{"name": name, "status": "ready", "heartbeat_age": age} for name, age in nodes.items()],
        "managers": [{"name": name, "reachable": up} for name, up in ({"manager-1": True} | (managers or {})).items()],
    }


@pytest.fixture
def tasks(run):
    settings = {
        "hollow_prefix": "wl-hollow-",
        "fleets": {"fleet-1": {"name": "hollow-workers", "first": 1, "count": 1}},
        "container_memory": 8,
    }
    made = Tasks(run("steps: [{phase: create}, {phase: await}, {phase: footprint}]", {"cluster": settings}))
    state = made.run().state
    state.plan, state.preflight = {"planned": True}, {"workers_ready": [*WORKERS, "wl-hollow-1"]}
    return made


def lose(tasks, name, answer, result=None, placed_on=("worker-1", "wl-hollow-1")):
    """Return the failure of the test bed after host ``name`` gave ``result`` when its samples were collected."""
    result = result or NO_ROUTE
    state, kind = tasks.run().state, name[:-2].replace("fleet", "other")
    history = {"time": 0.0, "running": [], "services": [], "records": container_times([]), "excused": {}}
    state.cleanup = {"containers": history | {"nodes": list(placed_on)}}
    item = {"host": name, "processes": [{"name": name, "kind": kind}]}
    state.collected[name] = {"removals": [], "samplers": [result | {"item": item}], "profilers": []}
    tasks.host.answers["cluster_info"] = answer
    lost_hosts.find(tasks.run(), tasks.host)
    return CollectedMeasurements(tasks.run()).recorded.measure()["audit"].get("test_bed", {})


@pytest.mark.parametrize(
    ("name", "answer", "result", "nodes"),
    [
        ("worker-1", cluster({"worker-1": 40.0}), NO_ROUTE, ["worker-1"]),
        ("worker-1", cluster(), NO_ROUTE, None),
        ("worker-1", cluster({"worker-1": 40.0}), {"failed": True, "msg": "the sampler has ended"}, None),
        ("worker-1", cluster({"worker-1": 40.0}), NO_ROUTE | {"msg": NO_TEMPORARY_FOLDER}, None),
        ("worker-1", NO_MANAGER | {"unreached": True}, NO_ROUTE, None),
        ("fleet-1", cluster({"wl-hollow-1": 40.0}), NO_ROUTE, ["wl-hollow-1"]),
        ("fleet-1", cluster(), NO_ROUTE, None),
        ("manager-1", NO_MANAGER, NO_ROUTE, ["manager-1"]),
        ("manager-2", cluster(managers={"manager-2": False}), NO_ROUTE, ["manager-2"]),
        ("manager-1", cluster(), NO_ROUTE, None),
    ],
)
def test_a_host_is_lost_if_neither_ansible_nor_warren_reaches_it(tasks, name, answer, result, nodes):
    assert lose(tasks, name, answer, result).get("nodes") == nodes


def test_a_host_that_has_just_gone_gets_the_time_to_miss_its_heartbeats(tasks):
    gone_at = tasks.host.now
    assert lose(tasks, "worker-1", lambda _given: cluster({"worker-1": tasks.host.now - gone_at}))


def test_the_target_of_a_fault_is_not_lost(tasks, monkeypatch):
    monkeypatch.setattr(lost_hosts.faults, "injected_faults", lambda _run: [{"target": "worker-1"}])
    assert not lose(tasks, "worker-1", cluster({"worker-1": 40.0}))


def footprint(megabytes, containers):
    row = {"name": "worker-1", "kind": "worker", "private": megabytes << 20, "containers": containers}
    return {"hosts": [{"item": {"host": "worker-1"}, "rows": [row]}]}


@pytest.mark.parametrize(
    ("measurements", "is_lost"),
    [
        ({"placement": {"worker-1": 50, "worker-2": 500}}, True),
        ({"placement": {"worker-1": 120}}, False),
        (footprint(500, 10), True),
        (footprint(850, 10), False),
    ],
)
def test_a_host_that_warren_or_its_containers_exhausted_is_not_excused(tasks, measurements, is_lost):
    state = tasks.run().state
    state.inspected["worker-1"] = {"host": {"memory_available": 1000}}
    state.records["footprint" if "hosts" in measurements else "await"] = {"measurements": measurements}
    assert bool(lose(tasks, "worker-1", cluster({"worker-1": 40.0}))) == is_lost


def test_hollow_containers_exhaust_no_host(tasks):
    state = tasks.run().state
    state.inspected["fleet-1"] = {"host": {"memory_available": 1000}}
    state.records["await"] = {"measurements": {"placement": {"wl-hollow-1": 150}}}
    assert lose(tasks, "fleet-1", cluster({"wl-hollow-1": 40.0}))


@pytest.mark.parametrize(
    ("name", "peer", "is_lost"),
    [
        ("manager-1", "10.0.0.1 port 22", False),
        ("worker-1", "10.0.0.1 port 22", False),
        ("fleet-1", "10.0.0.1 port 22", True),
        ("manager-1", "UNKNOWN port 65535", True),  # a jump host does not say whether the host answered
    ],
)
def test_a_host_of_warren_that_is_up_but_too_slow_for_a_login_was_exhausted(tasks, name, peer, is_lost):
    stalled = NO_ROUTE | {"msg": f"Connection timed out during banner exchange\r\nConnection to {peer} timed out"}
    assert bool(lose(tasks, name, NO_MANAGER, stalled)) == is_lost


MISSES = {
    "workers": {"lost": 1, "lost_names": ["worker-1"]},
    "containers": {"died": 4, "silent_hosts": 1, "left": 2},
    "create": {"failed": 3, "ambiguous": 0},
    "replies": {"wrong": 1},
    "await": {"settled": True, "nodes_ready": 2},  # a small cluster is no miss
    "resources": {"ended": 1, "crashed_nodes": ["worker-2"], "manager_rss_max": {"value": 9000, "unit": "MB"}},
}


@pytest.mark.parametrize(
    ("name", "placed_on", "excused"),
    [
        ("worker-1", WORKERS, {"workers-kept", "containerd-answers", "containers-died"}),
        ("worker-1", ["worker-2"], {"workers-kept", "containerd-answers"}),
        ("worker-2", ["worker-1"], {"containerd-answers"}),
        (
            "manager-1",
            WORKERS,
            {"workers-kept", "containerd-answers", "containers-died", "left-on-hosts", "failed-creations"},
        ),
    ],
)
def test_a_lost_host_excuses_only_the_misses_that_it_explains(tasks, name, placed_on, excused):
    failure = lose(tasks, name, cluster({name: 40.0}, {name: False}), placed_on=placed_on)
    missed = [
        row for row in judge(MISSES, {"test_bed": failure}, rows(), scale="small")["judgements"] if row["failing"]
    ]
    assert len(missed) == 8
    assert {row["id"] for row in missed if row["verdict"] != "fail"} == excused


def test_each_node_that_goes_down_is_named_once(tasks):
    for down in ([], ["stale"], ["worker-1", "stale"], ["worker-1"], WORKERS):
        lost_hosts.announce(tasks.run(), tasks.host, "hold", {"down": down})
    assert tasks.host.said == [f"hold       Warren lists {name} as down" for name in WORKERS]
