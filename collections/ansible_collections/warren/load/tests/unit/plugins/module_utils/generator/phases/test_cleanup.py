# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import asyncio
import dataclasses
import time
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.errors import NoLeader, OutcomeUnknown, Unreachable
from ansible_collections.warren.load.plugins.module_utils.api.images import fingerprint
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop, status
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import cleanup
from ansible_collections.warren.load.plugins.module_utils.generator.polling import retries
from ansible_collections.warren.load.plugins.module_utils.generator.removal import purge
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.node.processes import supervision
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.tests.confusion.worlds import rows
from ansible_collections.warren.load.tests.support.observations import observations_of
from ansible_collections.warren.load.tests.support.process_measures import mark_cpu_shortages

from .conftest import OTHER_RUN_ID, RUN_ID, DoubleClient

pytestmark = pytest.mark.usefixtures("virtual_clock")

OPTIONS = cleanup.Options(RUN_ID, interval=0.01)


@pytest.fixture(autouse=True)
def _no_wait_for_late_records(monkeypatch):
    monkeypatch.setattr(purge, "SETTLE_TIME", 0.02)


def fill(cluster, run_id=RUN_ID, services=4, replicas=3):
    for index in range(1, services + 1):
        service = cluster.add_service(f"wl-{run_id}-{index:04d}", replicas)
        for _replica in range(replicas):
            cluster.add_container(service)


def ticking(cluster, every=3):
    cluster.on_look = lambda looks: cluster.reconcile() if looks % every == 0 else None


def test_services_and_records_go_and_that_is_proven(run_phase, cluster):
    fill(cluster)
    ticking(cluster)
    ran = run_phase(cleanup, OPTIONS)
    measured = ran.measurements
    assert cluster.services == cluster.containers == {}
    assert (measured["services_deleted"], measured["services_left"]) == (4, 0)
    assert (measured["containers_purged"], measured["containers_left"]) == (12, 0)
    assert (measured["orphans_found"], measured["forced"], measured["stuck"]) == (0, 0, 0)
    # One delete a service; each record reported twice, failed and complete: nothing needless is sent.
    assert measured["writes"] == 4 + 2 * 12
    assert measured["last_gone"] >= measured["first_delete"] > 1e9
    assert measured["runs"] == [RUN_ID]
    assert ran.status["text"] == "4 of 4 services deleted, 12 of 12 records gone"


def test_services_are_deleted_before_records_fail_or_the_scheduler_would_replace_them(run_phase, cluster):
    fill(cluster)
    ticking(cluster)
    run_phase(cleanup, OPTIONS)
    methods = [method for method, _request in cluster.writes]
    assert methods == sorted(methods)  # DeleteService, then UpdateContainerStatus


def test_an_id_that_only_a_create_gave_does_not_make_a_container_ours(run_phase, cluster, tmp_path):
    shop = cluster.add_service("shop")
    cluster.add_container(cluster.services.pop(shop.id))  # the list omits the service
    with Reporter(tmp_path, "create", 10, loop.Stop()) as reporter:
        reporter.event(ev.Created(service=f"wl-{RUN_ID}-0001", id=shop.id))
    run_phase(cleanup, OPTIONS)
    assert cluster.writes == []


def test_only_what_carries_the_run_s_name_is_touched(run_phase, cluster):
    fill(cluster)
    fill(cluster, OTHER_RUN_ID, services=1)
    for name in ("theirs", "wl-mine", f"wl-{RUN_ID}", f"wl-{RUN_ID}-x", f"my-wl-{RUN_ID}-0001", ""):
        cluster.add_container(cluster.add_service(name))
    before = {
        record.id: record.SerializeToString()
        for record in cluster.containers.values()
        if RUN_ID not in record.service_name
    }
    ticking(cluster)
    assert run_phase(cleanup, OPTIONS).measurements["containers_purged"] == 12
    assert {service.name for service in cluster.services.values()} == {
        f"wl-{OTHER_RUN_ID}-0001",
        "theirs",
        "wl-mine",
        f"wl-{RUN_ID}",
        f"wl-{RUN_ID}-x",
        f"my-wl-{RUN_ID}-0001",
        "",
    }
    for container_id, record in before.items():
        assert cluster.containers[container_id].SerializeToString() == record


def test_all_runs_means_every_run_of_ours_and_nothing_else(run_phase, cluster):
    fill(cluster)
    fill(cluster, OTHER_RUN_ID)
    cluster.add_container(cluster.add_service("theirs"))
    ticking(cluster)
    measured = run_phase(cleanup, cleanup.Options(None, all_runs=True, interval=0.01)).measurements
    assert measured["runs"] == [OTHER_RUN_ID, RUN_ID]
    assert [service.name for service in cluster.services.values()] == ["theirs"]
    assert len(cluster.containers) == 1


def test_orphans_of_an_earlier_cleanup_are_found_by_their_service_s_name(run_phase, cluster):
    fill(cluster)
    cluster.services.clear()
    ticking(cluster)
    measured = run_phase(cleanup, OPTIONS).measurements
    assert (measured["orphans_found"], measured["containers_purged"], measured["containers_left"]) == (12, 12, 0)


def test_workers_that_write_their_state_back_are_outlasted(run_phase, cluster):
    fill(cluster)

    def on_look(looks):
        if looks in (4, 8):  # a heartbeat: every record is what its worker says, whatever we said
            for record in cluster.containers.values():
                record.actual_state = "running"
        elif looks % 6 == 0:
            cluster.reconcile()

    cluster.on_look = on_look
    measured = run_phase(cleanup, OPTIONS).measurements
    assert measured["containers_left"] == 0
    assert measured["forced"] == 12


def test_records_of_a_lost_node_are_said_to_be_stuck_and_do_not_hold_it(run_phase, cluster):
    fill(cluster)
    service = next(iter(cluster.services.values()))
    cluster.add_container(service, node="gone")
    ticking(cluster)
    ran = run_phase(cleanup, OPTIONS)
    assert (ran.measurements["containers_left"], ran.measurements["stuck"]) == (1, 1)
    assert ran.measurements["last_gone"] is None
    assert ran.reporter.ended_early is None
    assert any("nodes are no longer registered" in problem for problem in ran.reporter.problems)


def test_an_outage_in_the_middle_is_outlasted(run_phase, cluster):
    fill(cluster)

    def on_look(looks):
        if looks in (2, 5):
            cluster.failing = [NoLeader("no leader elected yet"), OutcomeUnknown("leadership lost")]
        elif looks % 3 == 0:
            cluster.reconcile()

    cluster.on_look = on_look
    measured = run_phase(cleanup, OPTIONS).measurements
    assert (measured["services_left"], measured["containers_left"]) == (0, 0)
    assert sum(measured["failures"].values()) >= 2


def test_the_deadline_ends_it_and_the_rest_is_counted(run_phase, cluster):
    fill(cluster)  # and the reconciler never ticks
    ran = run_phase(cleanup, OPTIONS, deadline=0.3)
    assert (ran.measurements["services_left"], ran.measurements["containers_left"]) == (0, 12)
    assert "deadline" in ran.reporter.ended_early
    assert sorted(record.actual_state for record in cluster.containers.values()) == ["failed"] + 11 * ["running"]
    assert ran.reporter.problems == [
        "1 leftover container record: reported failed, but not yet processed by Warren's reconciler",
        "the purge had not reached 11 container records",
    ]


def test_a_cleanup_that_makes_progress_is_not_ended_by_its_deadline(run_phase, cluster, monkeypatch):
    """Each step takes two thirds of the deadline, by a clock that only steps move."""
    clock = [1000.0]
    monkeypatch.setattr(status.Lease.__init__, "__defaults__", (lambda: clock[0],))
    fill(cluster)

    def on_look(_looks):
        if any(record.actual_state != "running" for record in cluster.containers.values()):
            clock[0] += 200.0
            cluster.reconcile()

    cluster.on_look = on_look
    ran = run_phase(cleanup, OPTIONS, deadline=300.0)
    assert clock[0] > 1300.0
    assert ran.reporter.ended_early is None
    assert cluster.containers == {}


def test_what_is_left_says_whose_turn_it_was():
    container = message("Container")
    records = [container(desired_state="running", actual_state="running")] * 3
    records += [container(desired_state="shutdown", actual_state="running")] * 2
    records += [container(desired_state="shutdown", actual_state="complete")]
    assert [text.partition(": ")[::2] for text in cleanup.why_left(records)] == [
        (
            "3 leftover container records",
            "reported running again by the worker, each time before Warren's reconciler saw the failure",
        ),
        ("2 leftover container records", "marked for shutdown, but still reported by the worker"),
        ("1 leftover container record", "complete, but not deleted by Warren's reconciler"),
    ]


def test_records_that_a_scheduler_tick_writes_after_the_delete_are_not_missed(run_phase, cluster):
    service = cluster.add_service(f"wl-{RUN_ID}-0001")

    def on_look(looks):
        if looks == 4:  # the look before found nothing
            cluster.add_container(service)
        elif looks > 4:
            cluster.reconcile()

    cluster.on_look = on_look
    measured = run_phase(cleanup, OPTIONS).measurements
    assert (measured["containers_purged"], measured["containers_left"]) == (1, 0)


def test_a_follower_that_lags_proves_nothing(run_phase, cluster, monkeypatch):
    fill(cluster)
    ticking(cluster)

    class Lagging(DoubleClient):
        def raw(self, method):
            async def call(request, timeout):
                return b""

            return call

    cluster.clients = {"manager-2": Lagging(cluster, "manager-2"), **cluster.clients}
    elections = iter([NoLeader("no leader elected yet")])
    leader = cluster.leader

    async def late(deadline_s=10.0):
        for none_yet in elections:
            raise none_yet
        return await leader(deadline_s)

    monkeypatch.setattr(cluster, "leader", late)
    measured = run_phase(cleanup, OPTIONS).measurements
    assert (measured["services_deleted"], measured["containers_purged"]) == (4, 12)
    assert cluster.services == cluster.containers == {}


def test_without_a_leader_nothing_is_proven(run_phase, cluster):
    cluster.leader_name = None
    with pytest.raises(NoLeader):
        run_phase(cleanup, OPTIONS, deadline=0.1)


def test_an_outage_at_the_start_is_outlasted(run_phase, cluster, monkeypatch):
    monkeypatch.setattr(retries, "PAUSE", 0.01)
    fill(cluster)
    ticking(cluster)
    cluster.failing = [Unreachable("Connection refused", sent=False, refused=True), NoLeader("no leader elected yet")]
    measured = run_phase(cleanup, OPTIONS).measurements
    assert (measured["services_deleted"], measured["containers_purged"]) == (4, 12)


def test_where_no_manager_answers_any_more_it_gives_up(run_phase, cluster, monkeypatch):
    monkeypatch.setattr(retries, "GONE_TIMEOUT", 0.05)
    fill(cluster)
    cluster.on_look = lambda looks: cluster.failing.extend(
        [Unreachable("Connection refused", refused=True)] * 9999 if looks == 3 else []
    )
    ran = run_phase(cleanup, OPTIONS)
    assert ran.measurements["containers_left"] == 12
    assert ran.reporter.ended_early == "no manager has answered for 0 s"
    assert "calls failed with Connection refused" in ran.measurements["why_left"][-1]


def test_where_no_manager_ever_answers_that_is_raised(run_phase, cluster, monkeypatch):
    monkeypatch.setattr(retries, "GONE_TIMEOUT", 0.05)
    monkeypatch.setattr(retries, "PAUSE", 0.01)
    cluster.failing = [Unreachable("Connection refused", sent=False, refused=True)] * 9999
    with pytest.raises(Unreachable):
        run_phase(cleanup, OPTIONS)


def test_check_mode_counts_and_touches_nothing(run_phase, cluster):
    fill(cluster)
    measured = run_phase(cleanup, cleanup.Options(RUN_ID, check_mode=True)).measurements
    assert (measured["services_left"], measured["containers_left"], measured["writes"]) == (4, 12, 0)
    assert cluster.writes == []


def test_writes_are_bounded(run_phase, cluster):
    fill(cluster, services=40)
    ticking(cluster)
    under_way = most = 0
    write = cluster.write

    async def counting(*arguments):
        nonlocal under_way, most
        under_way += 1
        most = max(most, under_way)
        await asyncio.sleep(0)
        under_way -= 1
        return await write(*arguments)

    cluster.write = counting
    run_phase(cleanup, cleanup.Options(RUN_ID, outstanding=5, interval=0.01))
    assert most == 5


def test_refusals():
    with pytest.raises(ValueError, match="all_runs"):
        cleanup.Options(None)
    with pytest.raises(ValueError, match="run_id"):
        cleanup.Options("wl-")
    with pytest.raises(ValueError, match="outstanding"):
        cleanup.Options(RUN_ID, outstanding=0)


def test_hollow_workers_are_quiet_while_records_are_driven_out(run_phase, cluster, monkeypatch):
    fill(cluster)
    ticking(cluster)
    sent = []
    monkeypatch.setattr(
        supervision, "send_signal", lambda pid_file, name: sent.append((pid_file, name, len(cluster.services)))
    )
    run_phase(cleanup, cleanup.Options(RUN_ID, interval=0.01, hollow_workers="/srv/pid.json"))
    assert sent == [("/srv/pid.json", "USR1", 4), ("/srv/pid.json", "USR2", 0)]


def test_hollow_workers_are_asked_again_as_long_as_it_takes(run_phase, cluster, monkeypatch):
    monkeypatch.setattr(purge, "SIGNAL_INTERVAL", 0.02)
    fill(cluster)  # and the reconciler never ticks
    sent = []
    monkeypatch.setattr(supervision, "send_signal", lambda _pid_file, name: sent.append(name))
    run_phase(cleanup, cleanup.Options(RUN_ID, interval=0.01, hollow_workers="/srv/pid.json"), deadline=0.3)
    assert sent.count("USR1") > 3
    assert sent[-1] == "USR2"


def test_no_fleet_no_signal(run_phase, cluster, monkeypatch):
    fill(cluster)
    ticking(cluster)
    monkeypatch.setattr(supervision, "send_signal", lambda *_arguments: pytest.fail("nobody was to be signalled"))
    run_phase(cleanup, OPTIONS)


def test_whatever_extends_the_deadline_shows_in_the_progress(run_phase, cluster, monkeypatch):
    """The controller gives up on a status that stays the same."""
    counts, update = [], status.Status.update

    def noting(self, done, total, unit, text, *, now):
        counts.append((done, total, text))
        update(self, done, total, unit, text, now=now)

    monkeypatch.setattr(status.Status, "update", noting)
    fill(cluster, services=1, replicas=1)
    ticking(cluster)
    run_phase(cleanup, OPTIONS)
    text, retired = "1 of 1 services deleted, 0 of 1 records gone, ", "1 marked for shutdown"
    assert {(5, 8, text + "waiting for Warren's reconciler"), (6, 8, text + retired), (7, 8, text + retired)} <= set(
        counts
    )


def test_our_own_reports_do_not_extend_the_deadline(run_phase, cluster, monkeypatch):
    clock = [1000.0]
    monkeypatch.setattr(status.Lease.__init__, "__defaults__", (lambda: clock[0],))
    fill(cluster)
    cluster.services.clear()  # and the reconciler never ticks
    write = cluster.write

    async def slowly(*arguments):
        clock[0] += 5.0
        return await write(*arguments)

    cluster.write = slowly
    cluster.on_look = lambda _looks: clock.__setitem__(0, clock[0] + 5.0)
    ran = run_phase(cleanup, OPTIONS, deadline=120.0)
    assert clock[0] <= 1140.0
    assert ran.measurements["why_left"] == [
        "12 leftover container records: reported failed, but not yet processed by Warren's reconciler"
    ]


def test_slow_final_checks_do_not_use_up_the_time_for_the_deletes(run_phase, cluster, monkeypatch):
    clock = [1000.0]
    monkeypatch.setattr(status.Lease.__init__, "__defaults__", (lambda: clock[0],))

    async def slow_checks(*_arguments):
        clock[0] += 130.0

    monkeypatch.setattr(cleanup.FinalChecks, "before_deletes", slow_checks)
    fill(cluster)
    ticking(cluster)
    assert run_phase(cleanup, OPTIONS, deadline=120.0).reporter.ended_early is None
    assert cluster.services == cluster.containers == {}


def test_a_large_cleanup_that_makes_progress_may_take_more_than_ten_deadlines(run_phase, cluster, monkeypatch):
    clock = [1000.0]
    monkeypatch.setattr(status.Lease.__init__, "__defaults__", (lambda: clock[0],))
    fill(cluster, services=10)

    def on_look(_looks):
        if not cluster.services and cluster.containers:
            clock[0] += 1.0
            cluster.containers.popitem()

    cluster.on_look = on_look
    ran = run_phase(cleanup, OPTIONS, deadline=2.0)
    assert (clock[0], ran.reporter.ended_early) == (1030.0, None)


def test_a_slow_manager_is_polled_between_reports_and_gets_the_last_ones_first(cluster, tmp_path, monkeypatch):
    monkeypatch.setattr(purge, "REPORT_SECONDS", 0.05)
    fill(cluster)
    cluster.services.clear()
    retired = list(cluster.containers.values())[-1]
    retired.desired_state = "shutdown"
    write = cluster.write

    async def slowly(*arguments):
        await asyncio.sleep(0.06)
        return await write(*arguments)

    cluster.write = slowly

    async def main(stop):
        with Reporter(tmp_path, "cleanup", 60, stop) as reporter:
            cleaning = purge.Cleanup(cluster, cleanup.Options(RUN_ID, outstanding=1), reporter)
            await cleaning.step()
            return cleaning.failed_once, cleaning._pause()

    assert loop.run(main) == (set(), 0.0)
    assert [request.container_id for _method, request in cluster.writes] == [retired.id]


def test_a_heartbeat_just_before_each_pass_of_the_reconciler_is_raced(run_phase, cluster, monkeypatch):
    """In Warren's time, which only the pauses move, a heartbeat comes 20 ms before each pass."""
    now = [0.0]

    async def pause(_reporter, seconds):
        before, now[0] = now[0], now[0] + max(seconds, 0.001)
        if (before + 0.02) // 5 < (now[0] + 0.02) // 5:
            for record in cluster.containers.values():
                record.actual_state = "running" if record.desired_state == "running" else record.actual_state
        if before // 10 < now[0] // 10:
            passes.append(cluster.reconcile())

    passes = []
    monkeypatch.setattr(Reporter, "pause", pause)
    monkeypatch.setattr(purge, "time", types.SimpleNamespace(monotonic=lambda: now[0], time=time.time))
    monkeypatch.setattr(purge.Observer, "last_time", property(lambda _self: 0.001, lambda _self, _value: None), False)
    monkeypatch.setattr(purge.random, "uniform", lambda _low, _high: 1.0)
    monkeypatch.setattr(purge, "FAST_POLL_INTERVAL", 0.25)  # these polls never fall between the two
    fill(cluster, services=1)
    cluster.services.clear()
    ran = run_phase(cleanup, cleanup.Options(RUN_ID), deadline=30.0)
    assert (ran.measurements["containers_left"], len(passes)) == (0, 3)


def deleting(cluster, monkeypatch, delete):
    """Let ``delete(service id, done)`` handle each DeleteService. ``await done()`` deletes the service."""
    write = cluster.write

    async def handle(method, request, deadline):
        if method != "DeleteService":
            return await write(method, request, deadline)
        await asyncio.sleep(0.02)
        return await delete(request.id, lambda: write(method, request, deadline))

    monkeypatch.setattr(cluster, "write", handle)


TIMED_OUT = OutcomeUnknown("Deadline Exceeded", "DEADLINE_EXCEEDED", "DeleteService")
DISCARDING = cleanup.Options(RUN_ID, interval=0.01, outstanding=1, discard=True)


@pytest.mark.parametrize("answered", [True, False])
def test_slow_deletes_of_a_discarded_cluster_leave_no_leftovers(run_phase, cluster, monkeypatch, answered):
    async def delete(_service_id, done):
        await done()
        if not answered:
            raise TIMED_OUT

    fill(cluster, services=40)
    deleting(cluster, monkeypatch, delete)
    monkeypatch.setattr(purge, "HUNG_TIMEOUT_DISCARDING", 0.01)
    ran = run_phase(cleanup, dataclasses.replace(DISCARDING, _delete_seconds=0.3))
    measured, left = ran.measurements, len(cluster.services)
    assert (measured["services_left"], measured["services_discarded"]) == (0, left)
    assert measured["containers_left_behind"] is None
    assert ran.reporter.problems == [
        f"the deletes were stopped after 0.3 s with {left} services to go, as the cluster is discarded"
    ]


@pytest.mark.parametrize(
    ("slowest_ms", "wait", "error", "verdict"),
    [
        (2000, 0.9, TIMED_OUT, "invalid"),
        (2000, 0.0, TIMED_OUT, "fail"),
        (10, 0.9, TIMED_OUT, "fail"),
        (2000, 0.9, OutcomeUnknown("connection reset", "UNAVAILABLE", "DeleteService"), "fail"),
    ],
    ids=["starved manager", "idle host", "among fast calls", "no timeout"],
)
def test_the_verdict_on_deletes_that_hang(run_phase, cluster, monkeypatch, slowest_ms, wait, error, verdict):
    async def delete(_service_id, _done):
        call_times.current()._failed["DeleteService"][str(error)] += 1
        raise error

    fill(cluster)
    deleting(cluster, monkeypatch, delete)
    monkeypatch.setattr(purge, "HUNG_TIMEOUT_DISCARDING", 3.0)
    calls, began = call_times.CallTimes(), time.time() - 5
    monkeypatch.setattr(call_times, "current", lambda: calls)
    run_phase(cleanup, DISCARDING)
    rpcs = calls.counts() | {"ListServices": {"answered": {str(call_times._bucket(slowest_ms)): 1}}}
    waits = " ".join(f"{began + second}:{1000 * wait * second}" for second in range(60))
    resources = {"managers": [{"name": "m1", "host": "m1", "cpu_wait": waits}]}
    measurements = fold([], {"cleanup": {"rpcs": rpcs}}, {}, observations_of())["measurements"]
    judged = judge(mark_cpu_shortages(measurements, resources, {}), {}, rows(), scale="small")["judgements"]
    assert next(row["verdict"] for row in judged if row["id"] == "calls-refused") == verdict


def test_one_delete_that_hangs_does_not_hold_up_the_others(run_phase, cluster, monkeypatch):
    async def delete(service_id, done):
        if service_id == "s1":
            raise TIMED_OUT
        await done()

    fill(cluster)
    ticking(cluster)
    deleting(cluster, monkeypatch, delete)
    monkeypatch.setattr(purge, "HUNG_TIMEOUT_DISCARDING", 0.2)
    ran = run_phase(cleanup, DISCARDING)
    assert list(cluster.services) == ["s1"]
    assert (ran.measurements["services_left"], ran.measurements["containers_left_behind"]) == (0, 9)
    assert ran.reporter.problems[0].startswith("the deletes were given up with 1 service to go")


@pytest.mark.parametrize(("has_service", "extends"), [(False, False), (True, True)])
def test_late_records_are_no_progress_if_there_is_nothing_to_delete(
    cluster, tmp_path, monkeypatch, has_service, extends
):
    monkeypatch.setattr(purge, "LATE_RECORDS", 0.0)
    service, extended = cluster.add_service(f"wl-{RUN_ID}-0001"), []
    if not has_service:
        cluster.services.clear()

    async def main(stop):
        with Reporter(tmp_path, "cleanup", 10, stop) as reporter:
            monkeypatch.setattr(reporter, "extend", lambda: extended.append(True))
            cleaning = purge.Cleanup(cluster, OPTIONS, reporter)
            await cleaning.look()
            cluster.add_container(service).desired_state = "shutdown"
            await cleaning.look()

    loop.run(main)
    assert bool(extended) == extends


def test_a_stale_list_is_not_a_delete_that_failed(run_phase, cluster):
    fill(cluster)
    ticking(cluster)
    stale, answer = cluster.answer("ListServices"), cluster.answer
    cluster.answer = lambda method: stale if method == "ListServices" else answer(method)
    ran = run_phase(cleanup, OPTIONS, 5)
    assert (ran.measurements["services_deleted"], ran.measurements["services_left"]) == (4, 0)
    assert not any("could not be deleted" in text for text in ran.reporter.problems)


def test_the_images_of_the_users_services_are_reported(run_phase, cluster):
    fill(cluster)
    cluster.add_service("shop").image = "shop:1"
    ticking(cluster)
    ran = run_phase(cleanup, cleanup.Options(RUN_ID, interval=0.01, tell_containers=True))
    assert ran.reporter.returned["_foreign_images"] == [fingerprint("shop:1")]
