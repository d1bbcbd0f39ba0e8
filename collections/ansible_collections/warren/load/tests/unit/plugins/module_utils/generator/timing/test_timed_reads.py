# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads that are timed while services are created or deleted."""

from __future__ import annotations

import asyncio
import itertools
import random
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.errors import Rejected
from ansible_collections.warren.load.plugins.module_utils.generator.phases import await_containers, create
from ansible_collections.warren.load.plugins.module_utils.generator.timing import timed_reads
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.plugins.plugin_utils.measure.rounds import merge_rounds
from ansible_collections.warren.load.tests.confusion.concurrent_reads import reads
from ansible_collections.warren.load.tests.confusion.worlds import rows
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import (
    RUN_ID,
    DoubleLeanClient,
)

pytestmark = pytest.mark.usefixtures("virtual_clock")

AWAIT = await_containers.Options(RUN_ID, interval=0.01)


def options(services=3, **more):
    return create.Options(RUN_ID, services, 1, "image", **more)


def verdict(measurements, objective, scenario="load", audit=None):
    judged = judge(measurements, audit or {}, rows(), scale="small", scenario=scenario)["judgements"]
    return next((row["verdict"] for row in judged if row["id"] == objective), None)


def slow_creates(cluster, monkeypatch, seconds, then=lambda _service: None):
    create_service = cluster.create_service

    async def slow(request, deadline_s=30.0):
        await asyncio.sleep(seconds)
        created = await create_service(request, deadline_s)
        then(created.service)
        return created

    monkeypatch.setattr(cluster, "create_service", slow)


@pytest.mark.parametrize("services", [1, 3, 50, 1000])
def test_one_hiccup_passes_and_a_lock_fails(services):
    for seed in range(10):
        hiccup = {"create": {"reads": reads(services, random.Random(seed), hiccup=0.3)}}
        assert [verdict(hiccup, f"reads-during-create-{q}") for q in ("p50", "p99")] == ["pass", "pass"]
    for seed in range(2):
        locked = {"create": {"reads": reads(services, random.Random(seed), lock=0.8)}}
        assert verdict(locked, "reads-during-create-p99") == "fail"


def test_a_short_lock_in_every_write_fails_the_median():
    locked = {"create": {"reads": reads(50, random.Random(1), lock=0.3)}}
    assert [verdict(locked, f"reads-during-create-{q}") for q in ("p50", "p99")] == ["fail", "pass"]


def test_reads_slow_down_on_a_large_cluster(run_phase, cluster):
    for number in range(999):
        cluster.add_service(f"other-{number}")
    assert run_phase(create, options(1)).measurements["reads"]["rate_planned"] == 5


def test_planned_reads_leave_no_gap():
    offsets = list(itertools.islice(timed_reads.read_offsets(25, random.Random(1)), 1000))
    assert all(0 <= later - earlier < 2 / 25 for earlier, later in itertools.pairwise(offsets))


@pytest.mark.parametrize(("slow", "fast"), [("settle", "cleanup"), ("cleanup", "settle")])
@pytest.mark.parametrize("lock", [0.0, 0.8])
def test_the_slower_of_settle_and_cleanup_is_judged(slow, fast, lock):
    for other in (None, reads(50, random.Random(1))):
        measurements = {slow: {"reads": reads(50, random.Random(1), lock=lock)}, fast: {"reads": other}}
        assert verdict(measurements, "reads-during-delete-p99") == ("fail" if lock else "pass")


def test_a_shortfall_of_the_latency_phase_does_not_touch_them():
    audit = {"generator": {"offered": False, "shortfall": "calls were not sent"}}
    measurements = {"cleanup": {"reads": reads(50, random.Random(1))}}
    assert verdict(measurements, "reads-during-delete-p99", audit=audit) == "pass"


@pytest.mark.parametrize("scenario", ["leader-loss", "worker-loss"])
def test_fault_scenarios_do_not_judge_them(scenario):
    locked = {"create": {"reads": reads(50, random.Random(1), lock=0.8)}}
    assert verdict(locked, "reads-during-create-p99", scenario) is None


def test_a_scenario_with_faults_that_is_judged_as_load_does_not_judge_them(run_phase, tmp_path):
    kept = journal.Journal(tmp_path / "journal.jsonl")
    kept.write("recovery", ev.Begins())
    kept.close()
    assert verdict({"create": run_phase(create, options()).measurements}, "reads-during-create-p99") == "not judged"


def test_reads_do_not_pile_up_on_a_manager_that_cannot_keep_up(run_phase, cluster, monkeypatch):
    pending, most = [], []

    async def slow(_request):
        pending.append(None)
        most.append(len(pending))
        await asyncio.sleep(0.3)
        pending.pop()
        return b""

    monkeypatch.setattr(DoubleLeanClient, "raw", lambda *_arguments: slow)
    monkeypatch.setattr(timed_reads, "MAX_PENDING", 3)
    measured = run_phase(create, options()).measurements
    assert max(most) == 3
    assert measured["reads"]["response_time"]["p50"]["missing"] > 0


def test_refused_reads_are_counted_and_do_not_fail_the_phase(run_phase, monkeypatch):
    async def refuse(_request):
        raise Rejected("busy")

    monkeypatch.setattr(DoubleLeanClient, "raw", lambda *_arguments: refuse)
    with call_times.recording() as calls:
        ran = run_phase(create, options())
    assert calls.counts()["ListServices"]["refused"] == {"busy (UNKNOWN)": ran.measurements["reads"]["calls"]}
    assert (ran.measurements["created"], ran.reporter.ended_early) == (3, None)
    assert ran.measurements["reads"]["ok"] == 0
    judged = judge({"create": ran.measurements}, {}, rows(), scale="small", scenario="load")["judgements"]
    row = next(row for row in judged if row["id"] == "reads-during-create-p99")
    assert (row["verdict"], row["note"]) == ("not judged", "no call was answered")


@pytest.mark.parametrize(("leader", "lag"), [("manager-1", 0.0), ("manager-2", None)])
def test_a_manager_that_lost_the_leadership_may_be_behind_for_any_time(run_phase, cluster, monkeypatch, leader, lag):
    cluster.clients["manager-2"] = cluster.clients["manager-1"]
    cluster.reads_beside_writes = True
    slow_creates(cluster, monkeypatch, 0.01, lambda _service: setattr(cluster, "leader_name", leader))
    assert run_phase(create, options()).measurements["reads"]["replies"]["lag_allowed"] == lag


def test_the_worst_round_is_judged():
    rounds = [{"orphans": 0, "deleted": 1, "duration": 1, "reads": reads(3, random.Random(1), lock)} for lock in (1, 0)]
    merged = merge_rounds([{"measurements": measured} for measured in rounds])["measurements"]
    assert verdict({"settle": merged}, "reads-during-delete-p99", "leak-detection") == "fail"
    assert merged["reads"]["calls"] == sum(measured["reads"]["calls"] for measured in rounds)


def test_a_paced_rate_never_exceeds_its_cap(run_phase):
    measured = run_phase(create, options(2, rate=10.0)).measurements
    merged = merge_rounds([{"measurements": measured}] * 2)["measurements"]
    for figures in (measured, merged):
        assert max(figures["rate"]["value"], figures["server_rate"]["value"]) <= 10


def test_a_cap_below_the_limit_is_no_failure(run_phase, cluster):
    measured = run_phase(create, options(1, rate=0.25)).measurements
    assert measured["rate"]["value"] == pytest.approx(0.25)
    merged = merge_rounds([{"measurements": measured}] * 2)["measurements"]
    assert [verdict({"create": figures}, "service-creation") for figures in (measured, merged)] == ["not judged"] * 2


def test_a_cap_excuses_the_scheduling_rate(run_phase, cluster):
    run_phase(create, options(1, rate=0.25))
    cluster.add_container(next(iter(cluster.services.values())), delay=4.0)
    later = cluster.add_service(f"wl-{RUN_ID}-0002", 1, time.time() + 40)
    cluster.add_container(later, delay=4.0)
    waited = run_phase(await_containers, AWAIT).measurements
    assert waited["scheduler"]["rate"]["capped"] == "warren_load_create_rate"


@pytest.mark.parametrize(
    ("times", "kept_up"),
    [
        ([(0, 0.01), (4, 4.01), (8, 8.01)], True),
        ([(0, 9), (4, 13), (8, 17)], True),  # slow, but concurrent
        ([(0, 5), (5, 10), (10, 15)], False),
        ([(0, 10), (4, 20), (8, 30)], False),  # sent on time, but served one by one
        ([(0, 9)], False),
    ],
)
def test_a_backlog_is_not_keeping_up(times, kept_up):
    sent = [create._Row("", begin, end, "created", 1, "", "") for begin, end in times]
    assert create._kept_up(sent, 0.25) is kept_up


def test_a_cluster_behind_its_cap_is_judged(run_phase, cluster, monkeypatch):
    slow_creates(cluster, monkeypatch, 0.1)
    assert "capped" not in run_phase(create, options(rate=100.0)).measurements["rate"]
