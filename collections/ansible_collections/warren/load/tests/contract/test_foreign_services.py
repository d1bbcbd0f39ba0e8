# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hollow workers beside services that no load test created, and the removal of their nodes."""

from __future__ import annotations

import contextlib
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import hollow_nodes
from ansible_collections.warren.load.plugins.module_utils.generator.polling import withdrawal
from ansible_collections.warren.load.plugins.module_utils.generator.removal import added_nodes
from ansible_collections.warren.load.plugins.module_utils.records.run_names import service_name
from ansible_collections.warren.load.tests.support.phases import run_phase

RUN_ID = "20261123-120102-4f1a"
GUARDED = ("--load-only", "--prefix")


def nodes(world):
    return {node.id: node.role for node in world.api.read("ListNodes").nodes}


def active(world, service):
    """The node and the state of each container that Warren counts as a replica."""
    records = world.containers(service.id)
    return [(record.node_id, record.actual_state) for record in records if record.desired_state == "running"]


def remove(world, folder, **options):
    async def run(cluster, *_rest):
        async def opened():
            return contextlib.nullcontext(cluster)

        return await added_nodes.run(opened, added_nodes.Options(**options))

    return run_phase(world, types.SimpleNamespace(__name__="remove", run=run), None, folder).measurements


def test_a_replica_is_handed_back_past_all_fleets_and_the_phase_stops(fresh_world, tmp_path):
    world = fresh_world

    async def wait(cluster, _options, reporter):
        async with withdrawal.watching(cluster, reporter):
            await reporter.pause(120)
        return reporter.audit.test_bed

    with world.workers("z-real"), world.fleet(2, *GUARDED, "a-") as first, world.fleet(1, *GUARDED, "b-") as second:
        first.wait_registered()
        second.wait_registered()
        with world.service(1, name=service_name(RUN_ID, 1)) as load:
            world.eventually(lambda: active(world, load) == [("a-1", "running")], 60, "the load runs")
            with world.service(2, name="shop") as shop:
                ran = run_phase(world, types.SimpleNamespace(__name__="wait", run=wait), None, tmp_path)
                assert "a replica of shop," in ran.measurements["failure"]
                world.eventually(lambda: active(world, shop) == [("z-real", "pending")] * 2, 60, "handed back")
                assert "running" not in {record.actual_state for record in world.containers(shop.id)}
                assert {record.node_id for record in world.containers(shop.id)} == {"a-1", "z-real"}
                assert nodes(world) == {"z-real": "worker"} | dict.fromkeys(("a-1", "a-2", "b-1"), "withdrawn")
                assert active(world, load) == [("a-1", "running")]  # the load must not move to the real worker


def test_a_global_service_is_left_pending_and_its_records_go_with_the_nodes(fresh_world, tmp_path):
    world = fresh_world
    with world.workers("z-real"), world.fleet(2, *GUARDED, "a-") as fleet, world.service(mode="global") as agent:
        fleet.wait_registered()
        pending = [("a-1", "pending"), ("a-2", "pending"), ("z-real", "pending")]
        world.eventually(lambda: sorted(active(world, agent)) == pending, 60, "one on each node")
        world.stays(lambda: sorted(active(world, agent)) == pending, 12, "none is reported or handed back")
        assert set(nodes(world).values()) == {"worker"}
        fleet.stop()
        assert remove(world, tmp_path, stopped=["a-1", "a-2"], fail_if_displaced=True)["removed"] == 2
        assert nodes(world) == {"z-real": "worker"}
        assert [record.node_id for record in world.containers(agent.id)] == ["z-real"]


def test_replicas_on_a_dead_fleet_are_replaced_before_its_nodes_go(fresh_world, tmp_path):
    """Warren never replaces the containers of a removed node. A fleet that still runs is left alone."""
    world = fresh_world
    with world.workers("a-1") as (dead,), world.service(2, name="shop") as shop:
        world.eventually(lambda: len(active(world, shop)) == 2, 60, "placed")
        dead.report(dict.fromkeys(dead.containers(), "running"))  # as the hollow workers of release 0.4.0 did
        dead.silence()
        with world.workers("z-real", "a-2"):
            with pytest.raises(ValueError, match="a replica of shop,"):
                remove(world, tmp_path, hollow_prefix="a-", silence=max(3, world.clock(12)), fail_if_displaced=True)
            assert nodes(world).keys() == {"a-2", "z-real"}
            world.eventually(lambda: len(active(world, shop)) == 2, 30, "replaced")
            assert "a-1" not in {record.node_id for record in world.containers(shop.id)}


def test_a_node_stays_while_the_load_is_on_it(fresh_world, tmp_path):
    world = fresh_world
    with world.workers("a-1", "a-2"), world.service(1, name=service_name(RUN_ID, 1)) as load:
        world.eventually(lambda: active(world, load), 60, "placed")
        with pytest.raises(ValueError, match=r"1 node \(a-1\), as a load test's services still have containers"):
            remove(world, tmp_path, stopped=["a-1", "a-2"])
        assert active(world, load) == [("a-1", "pending")]
        assert not hollow_nodes.displaced_services(world.api.read("ListNodes").nodes)
