# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Capacity searches on running managers."""

import asyncio
import json
import subprocess

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.generator.phases import cleanup, latency
from ansible_collections.warren.load.plugins.module_utils.records.run_names import claim_name, new_run_id, node_prefix
from ansible_collections.warren.load.tests.support.phases import run_phase
from ansible_collections.warren.load.tests.support.searches import CLOCK_FACTOR, hollow_command, search
from ansible_collections.warren.load.tests.support.worlds import World, python_environment, simulator

# What a busy machine could make fail.
UNTIMED = [{"id": name, "disabled": True} for name in ("api-latency-p50", "api-latency-p99", "scheduler-latency")]

GLOBAL = {"image": "registry.k8s.io/pause:3.9", "replicas": 1, "mode": "global"}
MIXED = json.dumps([GLOBAL, GLOBAL | {"mode": "replicated", "replicas": 5}])


def limited(tmp_path, *flags, other="", **options):
    with World(simulator(Dialect.TASKS, CLOCK_FACTOR, *flags), 1) as world, world.fleet(2) as fleet:
        fleet.wait_registered()
        world.api.write("CreateService", name=other or claim_name(new_run_id()), image="none", replicas=0)
        found = search(world, fleet, tmp_path, **{"changes": UNTIMED, "seconds": 1.0, "services": 2} | options)
        return found, [node.id for node in world.api.read("ListNodes").nodes]


def tried(found):
    return [
        (row["size"], row["recovery"], [failure["cause"] for failure in row["failures"]][:1]) for row in found["sizes"]
    ]


def test_a_failed_size_is_followed_by_a_recovery(tmp_path, monkeypatch):
    """A size fails after two missed heartbeats, so each measurement lasts until the only worker has sent a third."""
    measure = latency.run

    async def until_the_third_heartbeat(*arguments):
        third = fleet.stats()["heartbeats"]["sent"] + 3
        measured = await measure(*arguments)
        while fleet.stats()["heartbeats"]["sent"] < third:  # noqa: ASYNC110 - it polls a file
            await asyncio.sleep(0.1)
        return measured

    monkeypatch.setattr(latency, "run", until_the_third_heartbeat)
    program = simulator(Dialect.TASKS, CLOCK_FACTOR, "--defect", "heartbeat-limit=175")
    with World(program, 1) as world, world.fleet(1) as fleet:
        fleet.wait_registered()
        sizes = {"dimension": "replicas", "services": 20, "start": 7, "max_size": 10}
        found = search(world, fleet, tmp_path, changes=UNTIMED, seconds=1.0, **sizes)
    expected = [(7, False, []), (10, False, ["heartbeats"]), (7, True, []), (8, False, []), (9, False, ["heartbeats"])]
    assert tried(found) == expected
    assert found["summary"].endswith("; 9 missed after that overload, which is inconclusive")
    assert found["evidence"][0].startswith("the heartbeat of worker-1 took longer than its deadline")


def test_added_nodes_are_removed(tmp_path):
    found, nodes = limited(tmp_path, dimension="nodes", start=5, max_size=7)
    assert [row["nodes"] for row in found["sizes"]] == [5, 7]
    assert found["summary"] == "holds at least 7 nodes at 50 calls/s; nothing failed"
    assert nodes == ["worker-1", "worker-2"]


def test_every_sign_is_measured_with_hollow_workers_beside_the_manager(tmp_path):
    found, _nodes = limited(tmp_path, max_size=2, seconds=3.0)
    used = {sign["name"]: sign["used"] for sign in found["sizes"][0]["signs"]}
    assert {"cpu", "heartbeat-time", "worker-deadline", "manager-memory"} <= set(used)
    assert None not in used.values()


def searched_and_cleaned(tmp_path, kinds, *flags, **options):
    """Return a search's measurements, and the node ids and container records that are left after its cleanup."""
    run_id = new_run_id()
    with World(simulator(Dialect.TASKS, CLOCK_FACTOR, *flags), 1) as world, world.fleet(2) as fleet:
        fleet.wait_registered()
        found = search(world, fleet, tmp_path, changes=UNTIMED, seconds=1.0, run_id=run_id, kinds=kinds, **options)
        run_phase(world, cleanup, cleanup.Options(run_id), tmp_path)
        nodes = [node.id for node in world.api.read("ListNodes").nodes]
        return found, (nodes, list(world.api.read("ListContainers").containers))


def test_a_search_for_nodes_with_global_services_goes_back_and_leaves_nothing(tmp_path):
    # The limit counts every registered node, so a node that is left from a larger size would fail the smaller ones.
    # Without the manager's process, the search cannot blame a busy machine.
    options = {"dimension": "nodes", "services": 3, "start": 6, "processes": []}
    found, left = searched_and_cleaned(tmp_path, MIXED, "--defect", "node-limit=7", **options)
    assert tried(found) == [(6, False, []), (8, False, ["heartbeats"]), (6, True, []), (7, False, [])]
    assert [row["containers"] for row in found["sizes"]] == [17, 21, 17, 19]
    assert found["summary"].startswith(
        "holds 7 nodes with 2 containers each and 5 replicas at 50 calls/s, fails at 8: "
    )
    assert left == (["worker-1", "worker-2"], [])


def test_a_search_for_services_counts_a_global_one_on_each_node(tmp_path):
    found, left = searched_and_cleaned(tmp_path, json.dumps([GLOBAL]), start=3, max_size=4)
    assert [row["containers"] for row in found["sizes"]] == [6, 8]
    assert found["summary"] == (
        "holds at least 4 services with 4 containers on each of 2 nodes at 50 calls/s; nothing failed"
    )
    assert left == (["worker-1", "worker-2"], [])


def test_no_nodes_are_added_beside_foreign_services(tmp_path):
    with pytest.raises(ValueError, match="containers of shop to the added hollow nodes"):
        limited(tmp_path, other="shop", dimension="nodes")


def test_the_budget_ends_a_search_without_a_failure(tmp_path):
    found, _nodes = limited(tmp_path, start=2, budget=6.0)
    assert (found["ended"], found["fails_at"], found["gave_out"]) == ("the time budget of 0:06 ran out", None, None)


def test_a_slow_generator_is_not_blamed_on_the_server(tmp_path):
    found, _nodes = limited(tmp_path, changes=UNTIMED[2:], hog=(0.5, 0.02), start=1, max_size=1)
    assert (found["holds"], found["fails_at"]) == (None, None)
    assert found["gave_out"] in ("generator", "shared-cpu")


def test_the_cleanup_removes_the_nodes_of_a_killed_search(world, tmp_path):
    run_id = new_run_id()

    def added():
        return [node.id for node in world.api.read("ListNodes").nodes if node.id.startswith(node_prefix(run_id))]

    leader = world.nodes[world.api.leader()].api_address
    argv = [*hollow_command(world), "--manager", leader, "--count", "3", "--prefix", node_prefix(run_id), "--until-eof"]
    with subprocess.Popen(argv, stdin=subprocess.PIPE, env=python_environment()) as process:
        world.eventually(lambda: len(added()) == 3, 60, "the nodes registered")
        process.communicate(timeout=30)
    assert process.returncode == 0
    run_phase(world, cleanup, cleanup.Options(new_run_id()), tmp_path)
    assert len(added()) == 3
    run_phase(world, cleanup, cleanup.Options(run_id), tmp_path)
    assert added() == []


@pytest.mark.long
def test_a_manager_that_dies_ends_the_search(tmp_path):
    with World(simulator(Dialect.TASKS, CLOCK_FACTOR, "--defect", "crash=40"), 1) as world, world.fleet(2) as fleet:
        fleet.wait_registered()
        found = search(world, fleet, tmp_path, changes=UNTIMED, seconds=1.0, start=30, max_size=42)
    assert found["summary"] == "holds 30 services at 50 calls/s, fails at 42: manager-1 exited"
