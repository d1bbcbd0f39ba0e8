# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import asyncio

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import settle
from ansible_collections.warren.load.plugins.module_utils.generator.polling import record_watch
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.tests.support.journals import container_times, service_histories
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import RUN_ID


@pytest.fixture
def service(cluster):
    service = cluster.add_service(f"wl-{RUN_ID}-0001", replicas=3)
    for _each in range(3):
        cluster.add_container(service)
    cluster.add_container(cluster.add_service("somebodys"))
    return service


def journaled(folder):
    (row,) = service_histories(journal.read(folder / "journal.jsonl"))
    return row


def test_records_that_end_go_and_come(service, cluster, tmp_path):
    def ours():
        return [record for record in cluster.containers.values() if record.service_id == service.id]

    with Reporter(tmp_path, "await", None) as reporter:
        changes = record_watch.Changes(reporter)
        for at in (10.0, 11.0):
            changes.take(ours(), at)
    completed, deleted, steady = ours()
    completed.actual_state = "complete"
    del cluster.containers[deleted.id]
    # Another phase looks, and knows from the journal what there was.
    with Reporter(tmp_path, "latency", None) as reporter:
        changes = record_watch.Changes(reporter)
        changes.take(ours(), 20.0)
        added = cluster.add_container(service, state="pending")
        changes.take(ours(), 25.0)
    assert container_times(journal.read(tmp_path / "journal.jsonl")) == {
        "came": {completed.id: 10.0, deleted.id: 10.0, steady.id: 10.0, added.id: 25.0},
        "ran": {},
        "ended": {completed.id: 20.0, deleted.id: 20.0},
    }
    assert journaled(tmp_path)["running"] == [(10.0, 3), (20.0, 1)]


def test_a_container_that_starts_and_fails_between_two_polls_ends_at_the_second(service, cluster, tmp_path):
    def ours():
        return [record for record in cluster.containers.values() if record.service_id == service.id]

    with Reporter(tmp_path, "recovery", None) as reporter:
        changes = record_watch.Changes(reporter)
        changes.take(ours(), 10.0)
        brief = cluster.add_container(service, state="failed")
        for at in (11.0, 12.0):
            changes.take(ours(), at)
    with Reporter(tmp_path, "cleanup", None) as reporter:
        record_watch.Changes(reporter).take(ours(), 20.0)
    events = journal.read(tmp_path / "journal.jsonl")
    assert [(event["at"], event["ended"]) for event in events if event.get("ended")] == [(11.0, [brief.id])]


def test_beside_a_phase_ids_are_journaled_at_once(service, cluster, tmp_path, monkeypatch):
    monkeypatch.setattr(record_watch, "HEARTBEAT", 0.001)
    monkeypatch.setattr(record_watch, "POLL_INTERVAL_FACTOR", 0)
    looked = asyncio.Event()

    def on_look(looks):
        if looks == 3:
            next(iter(cluster.containers.values())).actual_state = "failed"
        elif looks == 6:
            looked.set()

    cluster.on_look = on_look

    async def phase():
        with Reporter(tmp_path, "latency", None) as reporter:
            async with record_watch.watch_records(cluster, RUN_ID, reporter):
                await asyncio.wait_for(looked.wait(), 30)
                assert len(journaled(tmp_path)["ids"]) == 3
            return reporter.audit["records"]

    cost = asyncio.run(phase())
    assert cost["looks"] >= 6
    assert cost["bytes"] > 0
    told = container_times(journal.read(tmp_path / "journal.jsonl"))
    assert [count for _at, count in journaled(tmp_path)["running"]] == [3, 2]
    assert len(told["ended"]) == 1
    ran = max(told["ran"].values())
    assert ran > journaled(tmp_path)["running"][0][0]  # the last look that showed it running, not the first


def test_settle_looks_before_it_deletes(service, run_phase, tmp_path):
    run_phase(settle, settle.Options(RUN_ID, 0.01, interval=0.01))
    ((at, count),) = journaled(tmp_path)["running"]
    assert count == 3
    assert at < journaled(tmp_path)["deleted"]
