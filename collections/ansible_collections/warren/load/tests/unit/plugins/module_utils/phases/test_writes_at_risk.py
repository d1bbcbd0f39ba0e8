# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import asyncio
import json
import os
import time
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.checks.events import read_intact
from ansible_collections.warren.load.plugins.module_utils.checks.expected_services import ExpectedServices
from ansible_collections.warren.load.plugins.module_utils.engine import canary_writes, loop
from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.phases.writes_at_risk import WritesAtRisk
from ansible_collections.warren.load.plugins.module_utils.unreadable import Tally
from ansible_collections.warren.load.tests.support.replicated_warren import Managers, status
from ansible_collections.warren.load.tests.support.virtual_clock import VirtualClock

from .conftest import RUN_ID


class Refusing(Managers):
    async def write(self, manager, service_id, service):
        if manager != self.leader:
            raise status("UNKNOWN", "not the leader")
        await super().write(manager, service_id, service)


class Early(Managers):
    """Its followers acknowledge one kind of write at once, and forward it later without a retry."""

    def __init__(self, kind):
        super().__init__()
        self.kind = kind

    async def write(self, manager, service_id, service):
        if self.leader in (None, manager) or self.kind != ("create" if service else "delete"):
            await super().write(manager, service_id, service)
        else:
            asyncio.get_running_loop().call_later(0.1, lambda: self.leader and self.apply(service_id, service))


@pytest.fixture
def fault(tmp_path, monkeypatch):
    VirtualClock().install(monkeypatch)

    def mark(name, content=""):
        (tmp_path / name).write_text(content)
        os.utime(tmp_path / name, (time.time(), time.time()))

    def run(managers, targets=("m1",), injecting=0.5, kill=True, final=False):
        async def main(stop):
            cluster, starts = await managers.connect(monkeypatch), []
            with Reporter(tmp_path, "probe", 600, stop) as reporter, call_times.recording() as calls:
                writes = WritesAtRisk(cluster, RUN_ID, reporter, tmp_path, 10.0, final=final)
                async with writes.around_faults():
                    mark("watching")
                    for target in targets:
                        await asyncio.sleep(10)
                        mark(f"hitting-{target}")
                        await asyncio.sleep(injecting)
                        starts.append(time.time())
                        if kill:
                            managers.kill(target)
                        await asyncio.sleep(0.3)
                        mark(f"hit-{target}")
                    mark("fault-over", json.dumps({"lost": targets if kill else []}))
                    await asyncio.sleep(10)
                found = await writes.check()
            events = read_intact(reporter.journal.path, Tally())
            assert (calls.counts(), ExpectedServices(events).services) == ({}, {})
            journaled = canary_writes.acknowledged(canary_writes.from_journal(events))
            return types.SimpleNamespace(found=found, starts=starts, journaled=journaled, problems=reporter.problems)

        return loop.run(main)

    return run


@pytest.mark.parametrize(("build", "acknowledging"), [(Managers, {"m1", "m2", "m3"}), (Refusing, {"m1"})])
@pytest.mark.parametrize("injecting", [0.0, 8.0])
def test_a_correct_cluster_is_written_to_until_the_fault_and_loses_nothing(fault, build, acknowledging, injecting):
    managers = build()
    ran = fault(managers, injecting=injecting)
    assert (ran.found["broken"], managers.services) == (0, {})
    for writes in (ran.journaled.creates, ran.journaled.deletes):
        assert {write.manager for write in writes if 0 <= ran.starts[0] - write.time < 0.1} == acknowledging
    assert all(abs(write.time - ran.starts[0]) < injecting + 2.1 for write in ran.journaled.creates)


@pytest.mark.parametrize(("kind", "defect"), [("create", "lost"), ("delete", "undeleted")])
def test_early_acknowledgements_are_counted_by_manager(fault, kind, defect):
    managers = Early(kind)
    found = fault(managers).found
    assert found["broken"] == found[defect] == sum(found[f"{defect}_by"].values())
    assert (set(found[f"{defect}_by"]), managers.services) == ({"m2", "m3"}, {})


def test_early_acknowledgements_do_not_flood_a_slow_leader(fault):
    class Slow(Early):
        async def write(self, manager, service_id, service):
            await asyncio.sleep(0.2 if manager == self.leader or not service else 0)
            await super().write(manager, service_id, service)

    ran = fault(Slow("create"), injecting=10)
    last = [write.manager for write in ran.journaled.creates if 0 <= ran.starts[0] - write.time < 1]
    assert {last.count(name) for name in ("m1", "m2", "m3")} <= {4, 5}


def test_no_delete_hides_a_lost_create_and_the_canaries_are_capped(fault):
    class Dropping(Managers):
        async def write(self, manager, service_id, service):
            if manager != "m3" or not service:
                await super().write(manager, service_id, service)

    ran = fault(Dropping(), injecting=20)
    assert ran.found["lost"] == sum(write.manager == "m3" for write in ran.journaled.creates) > 0
    assert len(ran.journaled.kept) <= canary_writes.MAX_CANARIES


@pytest.mark.parametrize("injecting", [0.0, 3.0])
def test_no_delete_flushes_the_creates_before_a_final_power_cut(fault, injecting):
    ran = fault(Managers(1), injecting=injecting, final=True)
    assert any(0 <= ran.starts[0] - create.time < 0.1 for create in ran.journaled.creates)
    assert ran.journaled.deletes == []


def test_bursts_of_deletes_keep_the_creates_going_until_a_late_final_power_cut(fault):
    ran = fault(Managers(1), injecting=30, final=True)
    with_creates, with_deletes = (
        {int(ran.starts[0] - write.time) for write in writes} & set(range(30))
        for writes in (ran.journaled.creates, ran.journaled.deletes)
    )
    assert 0 < len(with_deletes) < len(with_creates) == 30
    assert len(ran.journaled.kept) <= canary_writes.MAX_CANARIES


def test_creates_that_only_the_dead_leader_listed_are_lost(fault):
    class Unreplicated(Managers):
        def kill(self, name):
            self.dead, self.leader = {name}, "m2"
            self.services = dict(list(self.services.items())[:-50])

    assert fault(Unreplicated()).found["lost"] == 50


def test_a_refused_create_must_not_exist(fault):
    class Lying(Managers):
        async def write(self, manager, service_id, service):
            await super().write(manager, service_id, service)
            if manager == "m3" and service:
                raise status("UNKNOWN", "not the leader")

    found = fault(Lying()).found
    assert found["broken"] == found["resurrected"] > 0


def test_each_fault_of_a_step_meets_creates_and_deletes(fault):
    ran = fault(Managers(5), targets=("m4", "m5"))
    for writes in (ran.journaled.creates, ran.journaled.deletes):
        assert all(any(0 <= start - write.time < 0.1 for write in writes) for start in ran.starts)
    assert ran.found["broken"] == 0


def test_the_only_manager_is_checked_if_it_returns(fault):
    found = fault(Managers(1), kill=False).found
    assert (found["broken"], found["acknowledged"] > 0, found["deletes"] > 0) == (0, True, True)


def test_the_only_manager_is_not_awaited_if_it_is_lost(fault):
    managers = Managers(1)
    ran = fault(managers)
    assert ("broken" in ran.found, ran.problems) == (False, [])
    assert set() < {write.id for write in ran.journaled.kept} <= managers.services.keys()


def test_without_a_new_leader_nothing_is_checked(fault):
    class Leaderless(Managers):
        def kill(self, name):
            self.leader = None

    ran = fault(Leaderless())
    assert "broken" not in ran.found
    assert ran.problems[0].startswith("the writes around the fault were not checked")
