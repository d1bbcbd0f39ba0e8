# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps during and after a soak, in which most services went long ago."""

import asyncio
import copy
import json
import time
import tracemalloc

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks import (
    container_report,
    lost_writes,
    whole_history,
)
from ansible_collections.warren.load.plugins.module_utils.generator.checks.ledger import Ledger
from ansible_collections.warren.load.plugins.module_utils.generator.claims.claims import in_slices
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import (
    await_containers,
    cleanup,
    create,
    hold,
    latency,
)
from ansible_collections.warren.load.plugins.module_utils.generator.phases.faults import audit_writes
from ansible_collections.warren.load.plugins.module_utils.generator.polling import record_watch
from ansible_collections.warren.load.plugins.module_utils.generator.removal.purge import Cleanup
from ansible_collections.warren.load.plugins.module_utils.records import digest, events, journal
from ansible_collections.warren.load.plugins.module_utils.records.run_containers import EARLIER_FILE
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.records.step import Returned
from ansible_collections.warren.load.plugins.plugin_utils.run import earlier_containers
from ansible_collections.warren.load.tests.support.memory_warren import IMAGE
from ansible_collections.warren.load.tests.support.runs import FakeHost, make_run
from ansible_collections.warren.load.tests.support.soaks import LastingWarren

from .conftest import RUN_ID

pytestmark = pytest.mark.usefixtures("virtual_clock")
SERVICES, CYCLES = 4, 12


@pytest.fixture(autouse=True)
def _short_memory(monkeypatch):
    monkeypatch.setattr(digest, "RECENT_SERVICES", 2)
    monkeypatch.setattr(whole_history, "SERVICES_PER_BLOCK", 5)


def step(warren, folder, phase, options):
    async def main(stop):
        with Reporter(folder, phase.__name__.rpartition(".")[2], None, stop) as reporter:
            return await phase.run(warren, options, reporter), reporter

    return loop.run(main)


def soaked(folder, *, crashes=False):
    """Return a Warren after a soak, and the first service that the soak replaced."""
    warren = LastingWarren()
    step(warren, folder, create, create.Options(RUN_ID, SERVICES, 2, IMAGE))
    first = next(iter(warren.services.values()))
    if crashes:
        step(warren, folder, hold, hold.Options(RUN_ID, 10, 2, IMAGE))
        warren.containers.popitem()
        warren.start_container(next(reversed(warren.services.values())))
    step(warren, folder, hold, hold.Options(RUN_ID, 20 * CYCLES + 15, 2, IMAGE, churn=100, churn_interval=20))
    return warren, first


def test_churn_reads_each_line_once(tmp_path, monkeypatch):
    decoded, decode = [], journal._decode
    monkeypatch.setattr(journal, "_decode", lambda text: decoded.append(text) or decode(text))
    soaked(tmp_path)
    lines = (tmp_path / "journal.jsonl").read_bytes().count(b"\n")
    assert 3 * SERVICES * CYCLES < len(decoded) <= lines + 3 * SERVICES  # the create step has read its own


def test_a_step_knows_only_the_current_and_the_recent_services(tmp_path):
    warren, _first = soaked(tmp_path)
    with Reporter(tmp_path, "latency", None) as reporter:
        known = digest.digest_of(reporter.journal)
        assert warren.services.keys() <= Ledger.of(reporter.journal).services.keys()
    assert known.active_ids() == warren.containers.keys()
    assert len(known.nodes) <= 2 * 3 * SERVICES
    assert len(known.events) <= 4 * 3 * SERVICES


def test_a_service_that_returns_after_it_was_forgotten_is_a_lost_delete(tmp_path):
    warren, first = soaked(tmp_path)
    warren.services[first.id] = first
    with Reporter(tmp_path, "latency", None) as reporter:
        assert first.id not in Ledger.of(reporter.journal).by_id
        asyncio.run(lost_writes.check_leader(warren, reporter))
    lost = [event.services for event in journal.read(reporter.journal.path) if isinstance(event, events.LostDeletes)]
    assert lost == [{first.id: first.name}]


def test_a_reply_with_a_forgotten_service_is_wrong(tmp_path):
    warren, first = soaked(tmp_path)
    warren.timed_answer = lambda _method: message("ListServicesResponse")(services=[first, *warren.services.values()])
    measured, _reporter = step(warren, tmp_path, latency, latency.Options(RUN_ID, ["ListServices"], window=1, calls=10))
    assert measured.replies.examples == [f"ListServices returned {first.name}, which was deleted"]


def test_the_audit_of_writes_counts_and_checks_the_forgotten_services(tmp_path):
    warren, first = soaked(tmp_path)
    warren.services[first.id] = first
    read = warren.read
    warren.read = lambda method, request=None, **_where: read(method, request)
    measured, _reporter = step(warren, tmp_path, audit_writes, audit_writes.Options(RUN_ID))
    assert measured.acknowledged == SERVICES * (CYCLES + 1)
    assert measured.examples == {"undeleted": [first.name]}


def judged(warren, folder, lines):
    """Return what the cleanup of a copy of the cluster finds, with the history as the controller gets it."""
    folder.mkdir()
    (folder / "journal.jsonl").write_bytes(lines)
    twin = copy.copy(warren)
    twin.clients, twin.services = {twin.name: twin}, dict(warren.services)
    options = cleanup.Options(RUN_ID, tell_containers=True, claim_only=True)
    measured, reporter = step(twin, folder, cleanup, options)
    run, host = make_run(folder, "soak"), FakeHost()
    host.get = lambda _path, dest: dest.write_bytes((folder / EARLIER_FILE).read_bytes())
    result = run.state.cleanup = json.loads(json.dumps(reporter.returned))
    earlier_containers.fetch(run, host, result)
    return measured, earlier_containers.completed(run, load(Returned, result)), run


def comparable(measured, told):
    """Leave out the order of the services, and the time of the cleanup's own poll."""
    reported = {key: row for key, row in told._reported.containers.items() if key not in told.containers.running}
    rows = {row.id: row for row in told.containers.services}
    return measured.invariants, measured.defect_signs, rows, told.containers.records, told.containers.nodes, reported


@pytest.mark.parametrize("in_result", [10_000, 25])
def test_the_cleanup_judges_the_forgotten_services_too(tmp_path, monkeypatch, in_result):
    monkeypatch.setattr(container_report, "MAX_IN_RESULT", in_result)
    warren, _first = soaked(tmp_path, crashes=True)
    lines = (tmp_path / "journal.jsonl").read_bytes() + b"torn\n"
    measured, told, run = judged(warren, tmp_path / "compact", lines)
    monkeypatch.setattr(digest, "RECENT_SERVICES", 10_000)
    expected, told_in_full, _run = judged(warren, tmp_path / "full", lines)
    assert comparable(measured, told) == comparable(expected, told_in_full)
    assert measured.invariants.services == len(told.containers.services) == SERVICES * (CYCLES + 1)
    assert measured.invariants.containers_ended == 1
    assert [row.count for row in measured.invariants.unreadable] == [1]
    in_module_result = {key for row in run.state.cleanup["containers"]["services"] for key in row["ids"]}
    in_file = earlier_containers.ids_on(run, "worker-1")
    assert bool(in_file) == (in_result == 25)
    assert in_module_result.union(in_file) == told.containers.records.came.keys()


def test_without_the_file_the_history_has_a_gap(tmp_path):
    result = load(Returned, {"_earlier": True, "containers": {"services": []}})
    told = earlier_containers.completed(make_run(tmp_path, "soak"), result)
    assert [row.source for row in told.containers.unreadable] == [EARLIER_FILE]


def test_a_container_of_a_forgotten_service_is_told_with_its_delete(tmp_path):
    warren, first = soaked(tmp_path)
    warren.start_container(first)
    _measured, told, _run = judged(warren, tmp_path / "late", (tmp_path / "journal.jsonl").read_bytes())
    (row,) = (row for row in told.containers.services if row.id == first.id)
    assert (row.name, len(row.ids)) == (first.name, 3)
    assert row.deleted


def test_polls_beside_timed_calls_are_not_kept(tmp_path):
    warren = LastingWarren()
    step(warren, tmp_path, create, create.Options(RUN_ID, 10, 2, IMAGE))

    async def main(stop):
        with Reporter(tmp_path, "latency", None, stop) as reporter:
            async with record_watch.watch_records(warren, RUN_ID, reporter):
                await asyncio.sleep(60)
                tracemalloc.start()
                await asyncio.sleep(600)
                grown, _peak = tracemalloc.get_traced_memory()
                tracemalloc.stop()
            return grown, reporter.audit.records.bytes

    grown, polled = loop.run(main)
    assert grown < polled / 10


def test_long_work_shows_progress_and_postpones_the_deadline(tmp_path, virtual_clock):
    async def main(stop):
        with Reporter(tmp_path, "cleanup", 10, stop) as reporter:
            await in_slices(LastingWarren(), RUN_ID, reporter, "reading", map(virtual_clock.sleep, [1] * 100))
            return reporter.time_left()

    assert loop.run(main) == pytest.approx(10, abs=0.1)
    assert json.loads((tmp_path / "status.json").read_text())["text"] == "reading for 100 s"


def test_a_stop_that_a_parallel_step_journals_after_the_service_was_forgotten_counts(tmp_path):
    warren, first = soaked(tmp_path)
    polls = (event for event in journal.read(tmp_path / "journal.jsonl") if isinstance(event, events.RecordsChanged))
    ran_at = next(poll.at for poll in polls if poll.of.get(first.id) == 2)
    with Reporter(tmp_path, "latency", None) as reporter:
        reporter.event(events.RecordsChanged(at=ran_at + 1, of={first.id: 1}))
        reporter.event(events.RecordsChanged(at=ran_at + 2, of={first.id: 2}))
    measured, _told, _run = judged(warren, tmp_path / "late", (tmp_path / "journal.jsonl").read_bytes())
    assert measured.invariants.containers_lapsed == 1


def test_one_old_leak_does_not_show_that_warren_leaves_all_records(tmp_path, virtual_clock):
    warren = LastingWarren()
    step(warren, tmp_path, create, create.Options(RUN_ID, SERVICES, 2, IMAGE))
    leaked = next(iter(warren.containers.values()))
    with Reporter(tmp_path, "hold", None) as reporter:
        record_watch.Changes(reporter).take([leaked], time.time())
        for service_id, seconds in zip(list(warren.services), (0, 60, 0, 0), strict=True):
            asyncio.run(warren.delete(service_id))
            reporter.event(events.DeleteSent(ids=[service_id]))
            reporter.event(events.Deleted(ids=[service_id]))
            virtual_clock.sleep(seconds)
        reporter.event(events.CreateSent(service="replacement", replicas=2))
        warren.containers[leaked.id] = leaked
        removal = Cleanup(warren, cleanup.Options(RUN_ID), reporter)
        asyncio.run(removal.look())
    removal.leftovers.record_delete()
    assert removal.leftovers.waiting


def test_a_wait_drops_a_deleted_service_that_is_forgotten_while_it_lists(tmp_path):
    warren = LastingWarren()
    step(warren, tmp_path, create, create.Options(RUN_ID, SERVICES, 2, IMAGE))
    *deleted_ids, kept_id = warren.services
    answer = warren.answer
    with Reporter(tmp_path, "await", None) as reporter:
        for service_id in deleted_ids:
            asyncio.run(warren.delete(service_id))
        reporter.event(events.DeleteSent(ids=deleted_ids))
        reporter.event(events.Deleted(ids=deleted_ids))

        def answer_beside_churn(method):
            reporter.event(events.CreateSent(service="replacement", replicas=2))
            return answer(method)

        warren.answer = answer_beside_churn
        state = asyncio.run(await_containers._read_initial_state(warren, await_containers.Options(RUN_ID), reporter))
    assert list(state.awaited.sizes) == [warren.services[kept_id].name]


def test_an_old_container_that_one_poll_omits_is_not_forgotten(tmp_path, monkeypatch):
    monkeypatch.setattr(record_watch, "RECENT_RECORDS", 2)

    def record(name, node="worker-1"):
        return message("Container")(id=name, service_id="s1", node_id=node, desired_state="running")

    with Reporter(tmp_path, "hold", None) as reporter:
        changes = record_watch.Changes(reporter)
        for number in range(20):
            changes.take([record("old"), record(f"c{number}")], number)
        changes.take([record("c20")], 20)
        changes.take([record("old", "worker-2"), record("c20")], 21)
    moves = [event.to for event in journal.read(reporter.journal.path) if isinstance(event, events.ContainersMoved)]
    assert moves == [{"old": "worker-2"}]


def test_the_latest_sighting_of_a_removed_record_counts():
    removals = [events.RecordsRemoved(last_seen={"c1": seen_at}) for seen_at in (30.0, 10.0)]
    assert whole_history.WholeHistory(removals).removals == {"c1": 30.0}
