# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which missing evidence keeps a run from being green, and what a busy host excuses."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.engine.calls import Recording
from ansible_collections.warren.load.plugins.module_utils.generator.engine.generator_audit import Stalls
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.records.step import StepRecord
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls import replies
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes import cpu_waits
from ansible_collections.warren.load.tests.confusion.worlds import rows
from ansible_collections.warren.load.tests.support.clocks import converted_rows
from ansible_collections.warren.load.tests.support.process_measures import (
    manager_waits,
    merge_sampler_results,
    with_starved_fractions,
)

CLEAN = {"cleanup": {"services_left": 0, "containers_left": 0}}
AWAITED = {"expected": 150, "running": 150}
FAST = {"value": 1.0, "unit": "ms", "low": 0.9, "high": 1.1, "n": 1000}
CALLS = {"calls": 100, "ok": 100, "withheld": 0}
PLANNED = CALLS | {"rate_planned": 10, "response_time": {"p50": FAST, "p99": FAST | {"complete": False}}}
MANAGER = {"item": {"host": "node-1", "processes": [{"name": "manager-1", "kind": "manager"}]}, "unreachable": True}


def judged(measurements, audit=None):
    return judge(CLEAN | measurements, audit or {}, rows(), scale="small", marks=["hollow"])


def row(measurements, objective, audit=None):
    return next(judgement for judgement in judged(measurements, audit)["judgements"] if judgement["id"] == objective)


@pytest.mark.parametrize(
    ("measurements", "label"),
    [
        ({"await": AWAITED}, "Scheduler latency (no container was scheduled)"),
        ({"await": AWAITED | {"scheduling_latency": {"p99": FAST | {"complete": False}}}}, "Scheduler latency"),
        ({"await": AWAITED | {"scheduling_latency": {"p99": FAST | {"value": -5}}}}, "Scheduler latency"),
        ({"create": {"failed": 0, "ambiguous": 0}}, "Service creation"),
        ({"create": {"failed": 0, "ambiguous": 0, "rate": 50, "reads": None}}, "Reads in create"),
        ({"latency": CALLS | {"rate_planned": 10}}, "API latency p50"),
        ({"latency": PLANNED | {"window": {"enough": True}}}, "API latency p99"),
        ({"throughput": {"planned": None}}, "API latency p50"),
        ({"resources": merge_sampler_results([MANAGER | {"started": True}], 1)}, "Manager memory"),
    ],
)
def test_a_promised_objective_without_evidence_is_not_green(measurements, label):
    found = judged(measurements)
    assert (found["green"], found["verdict"]) == (False, "not judged")
    assert label in found["summary"]


@pytest.mark.parametrize(
    "measurements",
    [
        {},
        {"latency": PLANNED | {"window": {"enough": False}}},
        {"latency": CALLS | {"rate_planned": None}},  # a closed loop
        {"latency": CALLS | {"rate_planned": 10, "response_time": {"p50": FAST | {"unjudged": "the rate rose"}}}},
        {"resources": merge_sampler_results([MANAGER], 1)},  # preflight said that nobody can log in
    ],
)
def test_an_objective_that_does_not_apply_stays_green(measurements):
    assert judged(measurements)["green"]


def test_wrong_replies_of_any_step_fail_with_an_example_however_busy_the_host():
    wrong = {"answered": 10, "checked": 8, "wrong": 2, "examples": ["ListServices returned 0 services"]}
    right = {"answered": 5, "checked": 5, "wrong": 0, "examples": []}
    records = [{"measurements": {"reads": {"replies": wrong}}}, {"measurements": {"replies": right}}, {}]
    audit = {"managers": {"disturbed": 2.0, "disturbance": "manager-1 waited"}}
    found = row({"replies": replies.reply_totals(load(list[StepRecord], records))}, "wrong-replies", audit)
    assert (found["verdict"], found["shown"]) == ("fail", "2 (13 of 15 checked)")
    assert found["note"] == "for example, ListServices returned 0 services"


@pytest.mark.parametrize(
    ("starved_at", "ahead", "verdict"), [(30, 0.0, "invalid"), (45, 0.0, "fail"), (45, 15.0, "invalid")]
)
def test_only_a_wait_at_the_time_of_the_slow_calls_excuses_them(starved_at, ahead, verdict):
    series = " ".join(f"{now}:{400 * now + (1000 if now > starved_at else 0)}" for now in range(90))
    resources = {"managers": converted_rows([{"name": "manager-1", "host": "node-1", "cpu_wait": series}], ahead)}
    slow = {"value": 915.0, "unit": "ms", "low": 700.0, "high": 990.0, "n": 1000}
    latency = {"started": 0, "ended": 60, "slow_spans": [{"start": 30, "end": 31, "calls": 20}]}
    waits = manager_waits(resources, {"node-1": 0.01})
    measurements = with_starved_fractions({"latency": latency | {"response_time": {"p99": slow}}}, waits, busy=True)
    audit = {"managers": {"disturbed": 0.4, "disturbance": "manager-1 waited"}}
    assert row(measurements, "api-latency-p99", audit)["verdict"] == verdict


@pytest.mark.parametrize(
    ("latency", "placing", "verdict"),
    [(19.9, 1.0, "fail"), (19.9, 8.0, "invalid"), (55.0, 1.0, "fail"), (55.0, 14.0, "invalid")],
)
def test_a_busy_host_lengthens_the_work_of_the_scheduler_but_not_its_period(latency, placing, verdict):
    resources = {"managers": [{"name": "manager-1", "cpu_wait": " ".join(f"{now}:{700 * now}" for now in range(90))}]}
    slow = {"p99": {"value": latency, "unit": "s"}}
    waited = AWAITED | {"overall_scheduling_latency": slow, "scheduler": {"rows": [{"t": 0.0, "duration": placing}]}}
    measurements = with_starved_fractions({"await": waited}, manager_waits(resources, {}), busy=True)
    audit = {"managers": {"disturbed": 0.7, "disturbance": "manager-1 waited"}}
    assert row(measurements, "scheduler-latency", audit)["verdict"] == verdict


@pytest.mark.parametrize(
    ("stall", "least"), [((0.0, 0.3), 700), ((0.05, 0.35), 700), ((0.35, 0.65), 1000), ((0.7, 1.0), 700), ((0, 1), 0)]
)
def test_a_stall_of_the_generator_excuses_only_what_it_can_have_delayed(stall, least):
    recording, stalls = Recording(), Stalls()
    recording.add(0, 0.0, 0.0, 1.0)
    stalls.add(*stall)
    assert recording.waits(10.0, stalls.within) == [pytest.approx(least, abs=1)]


@pytest.mark.parametrize(
    ("read_ms", "follower_waits", "verdict"), [(10, 0.0, "fail"), (900, 0.0, "invalid"), (10, 0.75, "invalid")]
)
def test_a_busy_host_does_not_excuse_slow_probe_creates_beside_fast_reads(read_ms, follower_waits, verdict):
    rate = {"value": 0.33, "unit": "1/s", "low": 0.3, "high": 0.36, "n": 19, "coverage": "probe services"}
    latency = {
        "manager": "leader",
        "started": 0,
        "ended": 60,
        "service_time": {"mean": {"value": read_ms}},
        "probes": {"create_time": {"mean": {"value": 3000}}},
    }
    waits = {
        name: cpu_waits.Waits(" ".join(f"{second}:{1e3 * share * second}" for second in range(61)))
        for name, share in (("leader", 0.75), ("follower", follower_waits))
    }
    measurements = {"create": {"overall_rate": rate, "overall_server_rate": rate}, "latency": latency}
    audit = {"managers": {"disturbed": 0.75, "disturbance": "the leader waited"}}
    assert row(with_starved_fractions(measurements, waits, busy=True), "service-creation", audit)["verdict"] == verdict


@pytest.mark.parametrize(
    ("wait", "cores", "asleep", "share"),
    [(3.0, 0.1, "", 30 / 31), (3.0, 2.0, "", 2 / 3), (0.6, 0.01, "", 0.6), (0.4, 0.01, "", 0), (3.0, 0.1, " @13", 0)],
)
def test_steady_starvation_explains_as_much_as_the_manager_waited_rather_than_ran(wait, cores, asleep, share):
    waits, cpu = (" ".join(f"{second}:{rate * second}" for second in range(61)) for rate in (1e3 * wait, cores))
    steady = cpu_waits.Waits(waits + asleep, cpu=cpu).steady_wait_fraction((0, 60), [cpu_waits.SlowPeriod(12.6, 13.7)])
    assert steady == pytest.approx(share)


@pytest.mark.parametrize(("asleep", "excused"), [("", True), (" @12.4 @14.4", True), (" @13.4", False)])
def test_the_backlog_after_a_stop_does_not_excuse_the_stop(asleep, excused):
    """The kernel books a wait when it ends, so a stop and starvation differ only in the state of the threads."""
    series = " ".join(f"{second + 0.4}:{150 * second + (1300 if second > 13 else 0)}" for second in range(60))
    share = cpu_waits.Waits(series + asleep).tail_wait_fraction((0, 60), [cpu_waits.SlowPeriod(12.6, 13.7)])
    assert (share > 0.9) if excused else (share == 0)
