# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import asyncio
import json
import math
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.phases.faults import fault_target
from ansible_collections.warren.load.plugins.module_utils.generator.phases.faults.fault_target import (
    Options,
    choose,
    run,
)
from ansible_collections.warren.load.plugins.module_utils.node.state import state_folder
from ansible_collections.warren.load.plugins.module_utils.records.cluster_view import ClusterView
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load

LOAD_SERVICE = "wl-20261123-120102-4f1a-0001"


def found(managers=3, dead=(), workers=None, leader="manager-2", dialect="tasks"):
    """A cluster as cluster_info.read_state() has it; ``workers``: how many containers each holds."""
    names = [f"manager-{number}" for number in range(1, managers + 1)]
    workers = {"worker-1": 0, "worker-2": 0} if workers is None else workers
    view = {
        "leader": leader if managers > 1 else leader and "manager-1",
        "managers": [{"name": name, "reachable": name not in dead} for name in names],
        "voters": names,
        "dialect": dialect,
        "workers_ready": sorted(workers),
        "node_list": [
            {"name": name, "role": "worker", "status": "ready", "held": held} for name, held in workers.items()
        ],
    }
    return load(ClusterView, view)


def test_the_leader_is_who_leads_now():
    choice = choose(found(), Options("leader", "pause"))
    assert (choice.targets, choice.refusals) == (["manager-2"], [])
    assert choice.notes == []
    assert choose(found(leader="manager-3"), Options("leader", "pause")).targets == ["manager-3"]


def test_without_tls_a_manager_may_be_killed():
    choice = choose(found(), Options("leader", "kill"))
    assert (choice.refusals, choice.notes) == ([], [])


def test_a_follower_is_one_that_answers():
    assert choose(found(dead=["manager-1"]), Options("follower", "pause")).targets == ["manager-3"]
    assert choose(found(managers=5), Options("follower", "pause", count=2)).targets == ["manager-1", "manager-3"]
    with pytest.raises(
        ValueError, match="a fault on a follower needs that many reachable followers, but manager-1 has 0"
    ):
        choose(found(managers=1), Options("follower", "pause", anyway=True))


def test_the_only_manager_may_be_silenced_but_not_killed():
    refused = choose(found(managers=1), Options("leader", "kill")).refusals[0]
    assert refused.startswith("The cluster has one manager, manager-1: no other manager can take over")
    for kind in ("slow_disk", "pause", "cut"):
        choice = choose(found(managers=1), Options("leader", kind))
        assert (choice.refusals, choice.notes) == ([], [])
    newer = choose(found(managers=1, dialect="containers"), Options("leader", "kill")).refusals[0]
    assert "add manager-join to warren_load_fixed" in newer
    repaired = Options("leader", "kill", _fixed=["manager-join", "manager-restart"])
    (refused,) = choose(found(managers=1, dialect="containers"), repaired).refusals
    assert "warren_load_fixed" not in refused


def test_a_quorum_that_would_be_lost_for_good_is_refused():
    (refused,) = choose(found(dead=["manager-3"]), Options("leader", "kill")).refusals
    assert refused.startswith(
        "Fault `kill` hits manager-2, which leaves 1 of 3 managers, but electing a leader needs 2"
    )
    assert "killed managers remain voters" in refused
    (refused,) = choose(found(managers=2), Options("leader", "kill")).refusals
    assert "leaves 1 of 2 managers" in refused
    (refused,) = choose(found(managers=5), Options("follower", "kill", count=3)).refusals
    assert "manager-1, manager-3 and manager-4, which leaves 2 of 5 managers" in refused


def test_a_quorum_that_comes_back_is_a_note():
    choice = choose(found(dead=["manager-3"]), Options("leader", "pause"))
    assert choice.refusals == []
    assert choice.notes[0].endswith("nothing is written until the fault is undone.")


def test_where_no_manager_can_join_again_none_is_killed():
    (refused,) = choose(found(dialect="containers"), Options("leader", "kill")).refusals
    assert "add manager-join or manager-restart to warren_load_fixed" in refused
    for name in ("manager-join", "manager-restart"):
        assert choose(found(dialect="containers"), Options("leader", "kill", _fixed=[name])).refusals == []
    assert choose(found(dialect="containers"), Options("leader", "pause")).refusals == []


def test_told_to_all_the_same_a_refusal_is_a_note():
    choice = choose(found(managers=1, dialect="containers"), Options("leader", "kill", anyway=True))
    assert (choice.targets, choice.refusals) == (["manager-1"], [])
    assert len(choice.notes) == 1


def test_no_leader_no_fault():
    for role in ("leader", "follower"):
        with pytest.raises(ValueError, match="the cluster has no leader"):
            choose(found(leader=None), Options(role, "kill"))


def test_the_worker_that_holds_most_is_hit_first():
    workers = {"worker-1": 4, "worker-2": 9, "worker-3": 9, "worker-4": 1}
    assert choose(found(workers=workers), Options("worker", "kill")).targets == ["worker-2"]
    assert choose(found(workers=workers), Options("worker", "kill")).notes == []
    choice = choose(found(workers=workers), Options("worker", "kill", count=3))
    assert (choice.targets, choice.refusals) == (["worker-2", "worker-3", "worker-1"], [])
    choice = choose(found(workers={"worker-1": 6, "worker-2": 0}), Options("worker", "kill"))
    assert choice.notes == ["worker-1 holds all 6 containers, because Warren's scheduler placed them all there."]


def test_workers_that_are_not_enough():
    (refused,) = choose(found(workers={"worker-1": 6}), Options("worker", "kill")).refusals
    assert refused.startswith("Not enough workers are left: fault `kill` hits worker-1, which leaves 0 of 1")
    assert "add worker hosts or raise warren_load_workers" in refused
    assert choose(found(workers={"worker-1": 6}), Options("worker", "slow_disk")).refusals == []
    with pytest.raises(ValueError, match="a fault on 3 workers needs that many ready workers, but there are 2"):
        choose(found(workers={"worker-1": 6, "worker-2": 1}), Options("worker", "kill", count=3))
    with pytest.raises(ValueError, match="no worker holds a container"):
        choose(found(), Options("worker", "kill"))


def test_who_was_hit_is_hit_no_more():
    """A killed worker is ready for 30 s more and holds most of all."""
    workers = {"worker-1": 9, "worker-2": 0, "worker-3": 4}
    assert choose(found(workers=workers), Options("worker", "kill", hit=["worker-1"])).targets == ["worker-3"]
    nowhere = {**workers, "worker-3": 0}
    choice = choose(found(workers=nowhere), Options("worker", "kill", hit=["worker-1"]))
    assert (choice.targets, choice.refusals, choice.notes) == (["worker-2"], [], [])
    (refused,) = choose(found(workers=workers), Options("worker", "kill", hit=["worker-1", "worker-3"])).refusals
    assert refused.startswith("Not enough workers are left: fault `kill` hits worker-2, which leaves 0 of 1")
    # Who was paused goes on again.
    choice = choose(found(workers=workers), Options("worker", "pause", hit=["worker-1", "worker-3"]))
    assert (choice.targets, choice.refusals) == (["worker-2"], [])
    with pytest.raises(
        ValueError, match="needs that many ready workers, but there are 0 besides worker-1 and worker-2"
    ):
        choose(found(workers={"worker-1": 1, "worker-2": 1}), Options("worker", "pause", hit=["worker-1", "worker-2"]))


def test_a_later_turn_is_a_followers_of_who_leads_by_then():
    later = found(managers=5, leader="manager-3", dead=["manager-1"])
    choice = choose(later, Options("follower", "kill", hit=["manager-1"]))
    assert (choice.targets, choice.refusals) == (["manager-2"], [])
    # It does not matter whether the one that was killed is said to answer.
    later = found(managers=5, leader="manager-3", dead=["manager-4"])
    (refused,) = choose(later, Options("follower", "kill", hit=["manager-1"])).refusals
    assert refused.startswith(
        "Fault `kill` hits manager-2, which leaves 2 of 5 managers, but electing a leader needs 3"
    )
    assert choose(later, Options("follower", "pause", hit=["manager-1", "manager-2"])).targets == ["manager-5"]
    with pytest.raises(ValueError, match="manager-2 has 0 besides manager-1 and manager-3: start"):
        choose(found(), Options("follower", "pause", hit=["manager-1", "manager-3"]))


def test_wrong_use():
    with pytest.raises(ValueError, match="count: 0 is less than 1"):
        Options("worker", "kill", count=0)
    with pytest.raises(ValueError, match="count: a cluster has one leader"):
        Options("leader", "kill", count=2)


def test_a_cluster_is_asked(cluster):
    async def opened():
        return cluster

    def ask(**options):
        return asyncio.run(run(opened, Options(**options)))

    cluster.add_container(cluster.add_service(LOAD_SERVICE))
    assert ask(role="leader", kind="slow_disk")["targets"] == ["manager-1"]
    with pytest.raises(ValueError, match=r"^The cluster has one manager, manager-1: .* inject the fault anyway$"):
        ask(role="leader", kind="kill")
    asked = ask(role="worker", kind="kill", anyway=True)
    assert asked["targets"] == ["worker-1"]
    assert asked["held"] == {"worker-1": 1}
    assert asked["notes"][0].startswith("Not enough workers are left: ")


def test_records_of_what_is_to_run_no_more_do_not_count(cluster):
    """Warren keeps them, and they say that they run where the worker could not say anything else."""

    async def opened():
        return cluster

    cluster.nodes.append(message("Node")(id="worker-2", role="worker", status="ready"))
    service = cluster.add_service(LOAD_SERVICE)
    for _each in range(3):
        cluster.add_container(service, node="worker-1").desired_state = "shutdown"
    for state in ("running", "pending"):
        cluster.add_container(service, state=state, node="worker-2")
    asked = asyncio.run(run(opened, Options("worker", "kill")))
    assert (asked["targets"], asked["held"]) == (["worker-2"], {"worker-2": 2})


def test_it_waits_until_it_is_due(cluster, tmp_path):
    """So many seconds after the first create, as the journal says; never once the load is over."""

    async def opened():
        return cluster

    def ask(after):
        options = Options("worker", "pause", anyway=True, beside=str(tmp_path), after=after)
        return asyncio.run(run(opened, options))

    service = cluster.add_service("wl-20261123-120102-4f1a-0001")
    cluster.add_container(service)
    begun = time.time()
    event = {"t": begun, "phase": "create", "event": "create", "service": service.name, "replicas": 1}
    (tmp_path / "journal.jsonl").write_text(json.dumps(event) + "\n", encoding="utf-8")
    assert ask(0.5)["targets"] == ["worker-1"]
    assert time.time() >= begun + 0.5
    (tmp_path / "load-over").touch()
    with pytest.raises(ValueError, match="the load was over before the fault was due"):
        ask(60.0)


def test_a_fault_on_a_worker_waits_for_the_scheduler(cluster, tmp_path):
    service = cluster.add_service(LOAD_SERVICE)
    (tmp_path / "watching").touch()

    async def opened():
        asyncio.get_running_loop().call_later(0.1, cluster.add_container, service)
        return cluster

    chosen = asyncio.run(run(opened, Options("worker", "pause", anyway=True, beside=str(tmp_path))))
    assert chosen["held"] == {"worker-1": 1}


@pytest.mark.parametrize("sign", ["lease", "disk"])
def test_it_does_not_wait_in_an_aborted_run(tmp_path, monkeypatch, sign):
    monkeypatch.setattr(fault_target, "LOAD_PATIENCE", 0.0)
    if sign == "lease":
        (tmp_path / "lease").symlink_to("nowhere")
    else:
        monkeypatch.setattr(state_folder, "FULL_MB", math.inf)
    with pytest.raises(ValueError, match="the run was ended before the fault was due"):
        asyncio.run(run(None, Options("worker", "pause", beside=str(tmp_path))))


@pytest.mark.parametrize(("role", "kind"), [("leader", "cut"), ("leader", "slow_disk"), ("worker", "clock_step")])
def test_no_target_is_chosen_beside_a_service_of_the_user(cluster, role, kind):
    async def opened():
        return cluster

    cluster.add_container(cluster.add_service(LOAD_SERVICE))
    cluster.add_service("shop")
    with pytest.raises(ValueError, match=r"1 service that no load test created \(shop\).*warren_load_fault_anyway"):
        asyncio.run(run(opened, Options(role, kind)))
    assert len(asyncio.run(run(opened, Options(role, kind, anyway=True)))["targets"]) == 1


def test_managers_need_not_be_listed_by_their_node_ids():
    view = found()
    view.voter_addresses = {f"node-{number}": f"10.0.0.{number}:7946" for number in (1, 2, 3)}
    view.voters = list(view.voter_addresses)
    for row, address in zip(view.managers, view.voter_addresses.values(), strict=True):
        row.raft_address = address
    assert choose(view, Options("follower", "pause")).targets == ["manager-1"]
    assert choose(view, Options("leader", "kill")).refusals == []
