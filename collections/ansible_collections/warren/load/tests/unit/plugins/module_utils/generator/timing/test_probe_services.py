# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import asyncio
import json
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.cluster import Created
from ansible_collections.warren.load.plugins.module_utils.api.errors import Unreachable, WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import (
    await_containers,
    cleanup,
    latency,
    throughput,
)
from ansible_collections.warren.load.plugins.module_utils.generator.polling.observing import (
    count_by_run,
    foreign_service_names,
)
from ansible_collections.warren.load.plugins.module_utils.generator.timing import probe_services, slow_calls
from ansible_collections.warren.load.plugins.module_utils.generator.timing.probe_results import (
    Probe,
    add_scheduler_ticks,
    measurements,
    probe_times,
)
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.plugins.module_utils.records.measurements.calls import LatencyResult
from ansible_collections.warren.load.plugins.module_utils.records.run_names import (
    owning_run,
    probe_name,
    run_id_of,
    run_id_of_probe,
    service_name,
)
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.tests.support.journals import service_histories
from ansible_collections.warren.load.tests.support.lookups import look_up
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import (
    OTHER_RUN_ID,
    RUN_ID,
)

pytestmark = pytest.mark.usefixtures("virtual_clock")

PROBING = {"probe_image": "image", "clock_factor": 200.0}


def options(probes=3, **more):
    return latency.Options(RUN_ID, calls=40, rate=200.0, arrivals="constant", probes=probes, **PROBING | more)


@pytest.fixture
def scheduler(cluster, monkeypatch):
    """Places a service when its containers are asked for, unless ``stopped``; ``error`` fails those reads."""
    controls = types.SimpleNamespace(stopped=False, error=None)

    async def read(method, request=None, timeout=10.0):
        if controls.error:
            raise controls.error
        if method == "GetService":
            return look_up(cluster, method, request)
        assert (method, bool(request.service_id)) == ("ListContainers", True)
        if not controls.stopped:
            cluster.add_container(cluster.services[request.service_id], delay=0.5, state="pending")
        records = [record for record in cluster.containers.values() if record.service_id == request.service_id]
        return message("ListContainersResponse")(containers=records)

    monkeypatch.setattr(cluster, "read", read)
    monkeypatch.setattr(probe_services, "PLACEMENT_TIMEOUT", 0.3)
    return controls


def test_a_probe_is_owned_by_its_run_but_is_no_part_of_its_load(cluster):
    name = probe_name(RUN_ID, 7)
    assert (run_id_of_probe(name), owning_run(name), run_id_of(name)) == (RUN_ID, RUN_ID, None)
    assert run_id_of_probe(service_name(RUN_ID, 7)) is owning_run(f"{name}-mine") is None
    services = [cluster.add_service(name)]
    assert (foreign_service_names(services), count_by_run(services, [])) == (
        [],
        {RUN_ID: {"services": 1, "containers": 0}},
    )


def test_each_slot_has_one_probe_at_a_seeded_moment():
    times = probe_times(20, 60.0, 7)
    assert [int(moment // 3) for moment in times] == list(range(20))
    assert times == probe_times(20, 60.0, 7) != probe_times(20, 60.0, 8)


@pytest.mark.parametrize("given", [{"probes": 0}, {"check_mode": True}])
def test_nothing_is_written_unless_asked(run_phase, cluster, given):
    assert latency.Options(RUN_ID).probes == throughput.Options(RUN_ID).probes == 0
    assert run_phase(latency, options(**given)).measurements["probes"] is None
    assert (cluster.services, cluster.writes) == ({}, [])


@pytest.mark.parametrize(
    ("given", "sentence"),
    [({"probes": -1}, "probes: -1 is not"), ({"probes": 1001}, "probes: 1001"), ({"probe_image": ""}, "probe_image: ")],
)
def test_bad_options(given, sentence):
    with pytest.raises(ValueError, match=sentence):
        options(**given)


def test_probes_are_timed_journaled_and_deleted(run_phase, cluster, scheduler, tmp_path):
    steps = [run_phase(latency, options()).measurements for _step in range(2)]
    probes = steps[0]["probes"]
    assert 1 <= probes["sent"] == probes["created"] <= 5
    assert probes["scheduling_latency"]["p99"]["value"] == pytest.approx(0.5, abs=1e-4)
    assert probes["create_rate"]["value"] > 0
    assert steps[0]["ok"] == 40
    assert cluster.services == {}
    names = {record.service_name for record in cluster.containers.values()}
    assert names == {probe_name(RUN_ID, 1 + index) for index in range(sum(step["probes"]["sent"] for step in steps))}
    rows = service_histories(journal.read(tmp_path / "journal.jsonl"))
    assert {container_id for row in rows for container_id in row["ids"]} == set(cluster.containers)
    assert all(row["probe"] and row["deleted"] for row in rows)


def test_a_closed_loop_and_an_await_get_two_probes(run_phase, cluster, scheduler):
    assert run_phase(latency, options(1, concurrency=2)).measurements["probes"]["created"] == 2
    cluster.add_container(cluster.add_service(service_name(RUN_ID, 1), 1))
    waited = run_phase(await_containers, await_containers.Options(RUN_ID, probes=1, **PROBING)).measurements
    assert (waited["probes"]["created"], waited["records"], waited["placement"]) == (2, 1, {"worker-1": 1})


def test_a_backlog_of_probes_is_polled_in_one_call(run_phase, cluster, monkeypatch):
    asked = []

    async def read(_method, request=None, timeout=10.0):
        asked.append(request.service_id)
        for service in () if request.service_id else cluster.services.values():
            cluster.add_container(service, delay=0.5, state="pending")
        return message("ListContainersResponse")(containers=cluster.containers.values())

    monkeypatch.setattr(cluster, "read", read)
    monkeypatch.setattr(probe_services, "PLACEMENT_TIMEOUT", 0.3)
    monkeypatch.setattr(probe_services, "MAX_SINGLE_POLLS", 0)
    probes = run_phase(latency, options()).measurements["probes"]
    assert (probes["unplaced"], asked[-1], cluster.services) == (0, "", {})
    assert probes["scheduling_latency"]["max"]["value"] == pytest.approx(0.5, abs=1e-4)


def test_a_probe_that_is_never_placed_counts_with_the_time_waited(run_phase, cluster, scheduler):
    scheduler.stopped = True
    probes = run_phase(latency, options()).measurements["probes"]
    assert probes["unplaced"] == probes["created"] > 0
    assert probes["scheduling_latency"]["max"]["value"] >= 0.3
    assert probes["scheduling_latency"]["p99"]["at_least"]
    assert cluster.services == {}


def test_an_unplaced_probe_is_not_deleted_by_an_id_that_only_its_create_gave(
    run_phase, cluster, scheduler, monkeypatch
):
    async def create_service(request, _deadline):
        return Created("created", message("Service")(id=shop.id, name=request.name), 1, None)

    shop, scheduler.stopped = cluster.add_service("shop", replicas=0), True
    monkeypatch.setattr(cluster, "create_service", create_service)
    run_phase(latency, options())
    assert cluster.writes == []


def test_polls_that_fail_prove_nothing_about_the_scheduler(run_phase, scheduler):
    scheduler.error = Unreachable("connection refused")
    p99 = run_phase(latency, options()).measurements["probes"]["scheduling_latency"]["p99"]
    assert (p99["value"], p99["complete"]) == (None, False)


def test_refused_probes_are_counted_and_give_a_rate_of_zero(run_phase, cluster, scheduler, monkeypatch):
    async def refuse(_request, _deadline):
        return Created("failed", None, 1, WarrenError("disk full"))

    monkeypatch.setattr(cluster, "create_service", refuse)
    probes = run_phase(latency, options()).measurements["probes"]
    assert probes["errors"] == {"disk full (UNKNOWN)": probes["sent"]}
    assert (probes["failed"], probes["create_rate"]["value"]) == (probes["sent"], 0)


def test_a_slow_server_gets_one_create_at_a_time(run_phase, cluster, scheduler, monkeypatch):
    create, outstanding = cluster.create_service, []

    async def slowly(request, deadline):
        outstanding.append(request)
        await asyncio.sleep(0.1)
        assert outstanding == [request]
        return await create(outstanding.pop(), deadline)

    monkeypatch.setattr(cluster, "create_service", slowly)
    probes = run_phase(latency, options(100)).measurements["probes"]
    assert probes["sent"] < 50
    assert probes["create_rate"]["value"] < 11


def test_a_slow_create_stands_for_the_slots_that_it_blocked():
    probes = [Probe("fast", 0.0, 0.1, id="a"), Probe("slow", 3.0, 12.0, slots=3, id="b")]
    assert measurements(probes)["create_rate"]["value"] == pytest.approx(4 / 27.1, rel=1e-3)


@pytest.mark.parametrize("placed", [50.0, 1e6])
def test_impossible_timestamps_never_pass(placed):
    probes = [Probe("p", 0.0, 0.1, id="a", created=100.0, placed=at, polled=3.0) for at in (102.0, placed)]
    p99 = measurements(probes)["scheduling_latency"]["p99"]
    assert (p99["value"], p99["complete"]) == (2.0, False)


@pytest.mark.parametrize(("period", "text"), [(1.0, "over 60 s, 60 scheduler ticks of 1 s"), (None, "over 60 s")])
def test_a_window_counts_only_ticks_that_were_measured(period, text):
    calls = {
        "probes": {"scheduler_period": {"value": period}},
        "window": {"seconds": 60.0, "sees": "over 60 s"},
        "response_time": {"p99": {"coverage": "over 60 s"}},
        "methods": [],
    }
    measured = add_scheduler_ticks(load(LatencyResult, calls))
    assert measured.response_time.p99.coverage == measured.window.sees == text


def test_cleanup_removes_the_probes_of_a_killed_run_and_counts_them_apart(run_phase, cluster):
    other = cluster.add_service(probe_name(OTHER_RUN_ID, 1))
    for name in (service_name(RUN_ID, 1), probe_name(RUN_ID, 1), probe_name(RUN_ID, 2)):
        last = cluster.add_service(name, 1)
        cluster.add_container(last)
    del cluster.services[last.id]
    cluster.on_look = lambda _looks: cluster.reconcile()
    found = run_phase(cleanup, cleanup.Options(RUN_ID, interval=0.001)).measurements
    assert (list(cluster.services), cluster.containers) == ([other.id], {})
    counts = ("services_found", "services_deleted", "containers_found", "containers_purged", "orphans_found")
    assert [found[name] for name in counts] == [1, 1, 1, 1, 0]
    assert found["probes_removed"] == 3
    assert (
        run_phase(cleanup, cleanup.Options(None, all_runs=True, interval=0.001)).measurements["services_deleted"] == 1
    )


@pytest.fixture
def limited(tmp_path, cluster, scheduler, monkeypatch):
    """Runs a phase with limits and short captures. Each create takes 30 ms; ``repeated`` has the unmeasured ones."""
    monkeypatch.setattr(slow_calls, "CAPTURE_LEAD", 0.05)
    monkeypatch.setattr(slow_calls, "CAPTURE_SECONDS", 0.3)
    create = cluster.create_service

    def reason():
        return json.loads((tmp_path / "status.json").read_text()).get("capture", {}).get("reason")

    def run(limits, phase=latency, given=None, senders=1, error=None):
        ran = types.SimpleNamespace(repeated=[])

        async def slow_create(request, deadline_s):
            if (tmp_path / "status.json").exists() and reason():
                ran.repeated.append(request.name)
            await asyncio.sleep(0.03)
            call_times.current().add("CreateService", 0.03, error)
            return Created("failed", None, 1, error) if error else await create(request, deadline_s)

        async def main(stop):
            with Reporter(tmp_path, "phase", 600, stop) as reporter, call_times.recording() as calls:
                reporter.limits = limits
                load = {"concurrency": senders, "services": 100, "image": "i", "replicas": 1}
                reporter.journal.write("create", ev.Begins(options=load))
                ran.probes = (await phase.run(cluster, given or options(), reporter))["probes"]
            ran.reason, ran.creates = reason(), calls.counts()["CreateService"]
            assert (reporter.ended_early, reporter.problems) == (None, [])

        monkeypatch.setattr(cluster, "create_service", slow_create)
        loop.run(main)
        return ran

    return run


@pytest.mark.parametrize(
    ("limits", "reason", "least"),
    [({"scheduler-latency": 0.4}, "containers", 2), ({"service-creation": 50}, "creates", 4)],
)
def test_probes_that_miss_a_limit_are_repeated_unmeasured(limited, cluster, tmp_path, limits, reason, least):
    ran = limited(limits)
    assert (ran.reason, cluster.services) == (reason, {})
    assert len(ran.repeated) >= least
    rows = service_histories(journal.read(tmp_path / "journal.jsonl"))
    assert len(rows) - len(set(ran.repeated)) == ran.probes["sent"] == sum(ran.creates["answered"].values())
    assert {container_id for row in rows for container_id in row["ids"]} == set(cluster.containers)
    assert all(row["probe"] and row["deleted"] for row in rows)


def test_failed_probes_are_repeated_without_adding_refusals(limited):
    ran = limited({"failed-creations": 0}, error=WarrenError("disk full"))
    assert (ran.reason, bool(ran.repeated)) == ("creates", True)
    assert ran.probes["failed"] == sum(ran.creates["refused"].values())


def test_probes_within_their_limits_are_not_repeated(limited):
    ran = limited({"scheduler-latency": 0.6, "service-creation": 50, "failed-creations": 0}, senders=100)
    assert (ran.reason, ran.repeated) == (None, [])


def test_a_stopped_scheduler_gets_no_backlog(limited, cluster, scheduler):
    scheduler.stopped = True
    ran = limited({"scheduler-latency": 0.1})
    assert (ran.reason, len(ran.repeated), cluster.services) == ("containers", 2, {})


def test_the_probes_after_a_wait_are_repeated_too(limited, cluster):
    cluster.add_container(cluster.add_service(service_name(RUN_ID, 1), 1))
    given = await_containers.Options(RUN_ID, interval=0.01, probes=1, **PROBING)
    ran = limited({"scheduler-latency": 0.4}, await_containers, given)
    assert (ran.reason, bool(ran.repeated), len(cluster.services)) == ("containers", True, 1)


@pytest.mark.parametrize(("recurs", "rounds"), [(True, 1), (False, 3)])
def test_profiling_goes_on_until_a_slow_placement_recurs(limited, cluster, tmp_path, monkeypatch, recurs, rounds):
    add = cluster.add_container

    def place(service, delay, state):
        return add(service, delay=delay if recurs or not cluster.containers else 0.01, state=state)

    monkeypatch.setattr(cluster, "add_container", place)
    limited({"scheduler-latency": 0.4}, given=latency.Options(RUN_ID, calls=40, rate=40.0, probes=3, **PROBING))
    assert json.loads((tmp_path / "status.json").read_text())["capture"]["number"] == rounds
