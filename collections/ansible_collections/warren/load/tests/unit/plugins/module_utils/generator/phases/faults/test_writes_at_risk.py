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
from ansible_collections.warren.load.plugins.module_utils.generator.checks.canaries import MAX_AT_RISK
from ansible_collections.warren.load.plugins.module_utils.generator.checks.ledger import Ledger
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases.faults.writes_at_risk import WritesAtRisk
from ansible_collections.warren.load.plugins.module_utils.records.journal import read as read_journal
from ansible_collections.warren.load.tests.support.replicated_warren import Managers, status
from ansible_collections.warren.load.tests.support.virtual_clock import VirtualClock

from ..conftest import RUN_ID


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

    def run(managers, targets=("m1",), injecting=0.5, kill=True, creates_only=False, returns=False):
        async def main(stop):
            cluster, starts = await managers.connect(monkeypatch), []
            with Reporter(tmp_path, "probe", 600, stop) as reporter, call_times.recording() as calls:
                writes = WritesAtRisk(cluster, RUN_ID, reporter, tmp_path, 10.0, creates_only=creates_only)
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
                    mark("fault-over", json.dumps({"lost": targets if kill and not returns else []}))
                    await asyncio.sleep(10)
                found = await writes.check()
            events = list(read_journal(reporter.journal.path))
            assert (calls.counts(), Ledger(events).services) == ({}, {})
            canaries = Ledger(events).canaries("probe")
            acknowledged = [write for canary in canaries for write in canary.writes if write.outcome == "acknowledged"]
            journaled = types.SimpleNamespace(
                creates=[write for write in acknowledged if write.kind == "create"],
                deletes=[write for write in acknowledged if write.kind == "delete" and write.manager],
                kept=[
                    canary for canary in canaries if canary.id and not any(write.manager for write in canary.writes[1:])
                ],
            )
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
        assert {write.manager for write in writes if 0 <= ran.starts[0] - write.answered < 0.1} == acknowledging
    assert all(abs(write.answered - ran.starts[0]) < injecting + 2.1 for write in ran.journaled.creates)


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
    last = [write.manager for write in ran.journaled.creates if 0 <= ran.starts[0] - write.answered < 1]
    assert {last.count(name) for name in ("m1", "m2", "m3")} <= {4, 5}


def test_no_delete_hides_a_lost_create_and_the_canaries_are_capped(fault):
    class Dropping(Managers):
        async def write(self, manager, service_id, service):
            if manager != "m3" or not service:
                await super().write(manager, service_id, service)

    ran = fault(Dropping(), injecting=20)
    assert ran.found["lost"] == sum(write.manager == "m3" for write in ran.journaled.creates) > 0
    assert len(ran.journaled.kept) <= MAX_AT_RISK


class WritesBehind(Managers):
    """It commits a create after 300 ms, or before any delete. A kill loses the waiting ones, and it restarts."""

    def __init__(self):
        super().__init__(1)
        self.waiting = {}

    def flush(self, service_ids):
        for service_id in set(service_ids) & self.waiting.keys():
            self.apply(service_id, self.waiting.pop(service_id))

    async def write(self, manager, service_id, service):
        if service:
            self.waiting[service_id] = service
            asyncio.get_running_loop().call_later(0.3, self.flush, [service_id])
        else:
            self.flush(self.waiting)
            await super().write(manager, service_id, service)

    def kill(self, name):
        self.waiting.clear()


@pytest.mark.parametrize("injecting", [1.0, 5.5, 18.0])
def test_no_delete_flushes_a_late_create_before_a_power_cut(fault, injecting):
    managers = WritesBehind()
    ran = fault(managers, injecting=injecting, creates_only=True, returns=True)
    assert ran.journaled.deletes == []
    assert ran.found["lost"] > 0
    assert managers.most <= MAX_AT_RISK


def test_a_service_of_the_user_whose_id_a_create_returns_is_not_deleted(fault):
    class Confused(Managers):
        async def answer(self, manager, method, request):
            reply = await super().answer(manager, method, request)
            return {"service": reply["service"] | {"id": "shop"}} if method == "CreateService" else reply

    managers = Confused(1)
    managers.apply("shop", {"id": "shop", "name": "shop"})
    fault(managers, kill=False)
    assert list(managers.services) == ["shop"]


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
        assert all(any(0 <= start - write.answered < 0.1 for write in writes) for start in ran.starts)
    assert ran.found["broken"] == 0


def test_the_only_manager_is_checked_if_it_returns(fault):
    found = fault(Managers(1), kill=False).found
    assert (found["broken"], found["acknowledged"] > 0, found["deletes"] > 0) == (0, True, True)


def test_the_only_manager_is_not_awaited_if_it_is_lost(fault):
    managers = Managers(1)
    ran = fault(managers)
    assert ("broken" in ran.found, ran.problems) == (False, [])
    assert set() < {canary.id for canary in ran.journaled.kept} <= managers.services.keys()


def test_without_a_new_leader_nothing_is_checked(fault):
    class Leaderless(Managers):
        def kill(self, name):
            self.leader = None

    ran = fault(Leaderless())
    assert "broken" not in ran.found
    assert ran.problems[0].startswith("the writes around the fault were not checked")
