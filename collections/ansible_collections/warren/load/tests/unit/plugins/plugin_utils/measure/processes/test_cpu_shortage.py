# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a phase leaves unfinished is invalid on starved hosts, and fails on idle ones."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes import cpu_waits
from ansible_collections.warren.load.plugins.plugin_utils.run.end import assembly
from ansible_collections.warren.load.tests.confusion.worlds import rows
from ansible_collections.warren.load.tests.support.clocks import converted_rows
from ansible_collections.warren.load.tests.support.process_measures import (
    manager_waits,
    mark_cpu_shortages,
    with_starved_fractions,
)

STUCK = {"expected": 10_000, "running": 0, "settled": False, "nodes_ready": 100, "ended": 200, "duration": 100}
CLEAN = {"services_left": 0, "containers_left": 0, "first_delete": 200, "duration": 50}
WORKER_LOSS = {"scale": "small", "scenario": "worker-loss"}


def process(name, start, end, ms=2000):
    """It waits so many ms of each second from ``start`` to ``end``."""
    series = " ".join(f"{now}:{ms * (min(max(now, start), end) - start)}" for now in range(300))
    return {"name": name, "host": name, "cpu_wait": series}


def judged(measurements, resources, clocks=None):
    marked = mark_cpu_shortages({"cleanup": CLEAN} | measurements, resources, clocks or {})
    return {row["id"]: row for row in judge(marked, {}, rows(), scale="massive", marks=["hollow"])["judgements"]}


@pytest.mark.parametrize(
    ("waits", "nodes_ready", "verdict"),
    [
        ((100, 200), 100, "invalid"),
        ((0, 0), 100, "fail"),
        ((0, 0), 0, "fail"),
        ((0, 300, 300), 100, "fail"),
        ((0, 300, 300), 0, "fail"),
        ((20, 60), 100, "fail"),
        ((20, 60), 0, "invalid"),
        ((210, 300), 0, "fail"),
    ],
)
@pytest.mark.parametrize("kind", ["managers", "others"])
def test_missing_containers_are_excused_only_by_a_wait_that_can_explain_them(kind, waits, nodes_ready, verdict):
    found = judged({"await": STUCK | {"nodes_ready": nodes_ready}}, {kind: [process("one", *waits)]})
    assert found["containers-running"]["verdict"] == verdict


def test_a_busy_host_does_not_excuse_acknowledged_starts_that_are_never_listed():
    waited = STUCK | {"ignored_reports": {"containers": 128, "seconds": 64.2}}
    assert (
        judged({"await": waited}, {"managers": [process("one", 100, 200)]})["containers-running"]["verdict"] == "fail"
    )


@pytest.mark.parametrize(("unplaced_for", "verdict"), [(59, "invalid"), (60, "fail")])
def test_a_busy_host_does_not_excuse_replicas_that_get_no_record_for_a_minute(unplaced_for, verdict):
    found = judged({"await": STUCK | {"unplaced_for": unplaced_for}}, {"managers": [process("one", 100, 200)]})
    assert found["containers-running"]["verdict"] == verdict


def test_the_note_names_who_starved_most():
    resources = {"managers": [process("manager-1", 100, 200, 800), process("manager-2", 90, 210)]}
    assert judged({"await": STUCK}, resources)["containers-running"]["note"] == (
        "the hosts had too little CPU (2 processes starved): manager-2 waited "
        "for a CPU most of the time during that phase"
    )


def test_the_wait_is_read_on_the_clock_of_its_host():
    resources = {"managers": [process("one", 200, 300)]}
    resources = {kind: converted_rows(own, 100.0) for kind, own in resources.items()}
    assert judged({"await": STUCK}, resources, {"one": 0.01})["containers-running"]["verdict"] == "invalid"


def test_containers_that_ran_and_then_went_missing_still_fail():
    measurements = {"await": STUCK | {"running": 10_000, "settled": True}, "containers": {"running": 9000}}
    assert judged(measurements, {"managers": [process("one", 0, 300)]})["containers-running"]["verdict"] == "fail"


@pytest.mark.parametrize(("waits", "verdict"), [((200, 250), "invalid"), ((100, 190), "fail")])
@pytest.mark.parametrize(
    ("measurements", "objective"),
    [
        ({"cleanup": CLEAN | {"containers_left": 5}}, "no-leftover"),
        ({"scale": {"unconverged": 1, "started": 200, "duration": 50}}, "scale-converged"),
        ({"rolling_update": {"unconverged": 1, "started": 200, "duration": 50}}, "update-finished"),
    ],
)
def test_cleanup_and_rollouts_are_excused_by_a_wait_while_they_ran(measurements, objective, waits, verdict):
    assert judged(measurements, {"managers": [process("one", *waits)]})[objective]["verdict"] == verdict


@pytest.mark.parametrize(
    ("waits", "switched_off", "verdict"),
    [((0, 300), False, "invalid"), ((0, 0), False, "fail"), ((0, 300), True, "error")],
)
def test_the_verdict_of_a_run_whose_await_timed_out(waits, switched_off, verdict):
    resources = {"managers": [process("one", *waits)], "manager_rss_max": {"value": 1653, "unit": "MB"}}
    measurements = mark_cpu_shortages({"await": STUCK, "cleanup": CLEAN, "resources": resources}, resources, {})
    objectives = [row for row in rows() if row.id == "no-leftover" or not switched_off]
    options = {
        "run": {"id": "20261123-120102-4f1a"},
        "phases": [{"name": "await", "status": "failed", "error": "the deadline of 100 s has passed"}],
        "measurements": measurements,
        "judgement": judge(measurements, {}, objectives, scale="massive", marks=["hollow"]),
    }
    empty = {"marks": [], "findings": [], "audit": {}, "environment": {}, "plan": {}, "files": []}
    found = assembly.assemble(empty | options)["judgement"]
    assert (found["verdict"], found["green"]) == (verdict, False)
    assert ("too busy" in found["summary"]) == (verdict == "invalid")


OVERLOADED = {
    "await": STUCK | {"running": 10_000, "settled": True},
    "hollow": {"nodes": 100, "missed_deadlines": 8, "missed_by": {"heartbeats": {"wl-hollow-7": 8}}},
    "workers": {"lost": 1, "lost_names": ["wl-hollow-7"]},
    "containers": {"running": 9970},
    "invariants": {"containers_changed": 30, "containers_ended": 30, "containers_extra": 30},
}


@pytest.mark.parametrize("kind", ["managers", "others"])
@pytest.mark.parametrize("objective", ["workers-kept", "containers-running", "containers-stable"])
def test_what_follows_from_the_late_heartbeats_of_a_starved_cluster_is_excused(kind, objective):
    assert judged(OVERLOADED, {kind: [process("one", 220, 280)]})[objective]["verdict"] == "invalid"


@pytest.mark.parametrize(
    ("changes", "wait_ms"),
    [
        ({}, 300),
        ({"hollow": {"missed_deadlines": 1, "missed_by": {"heartbeats": {"wl-hollow-7": 1}}}}, 2000),
        ({"invariants": {"containers_changed": 500, "containers_ended": 30, "containers_extra": 500}}, 2000),
        ({"await": OVERLOADED["await"] | {"unplaced_for": 60}}, 2000),
    ],
    ids=["a mild wait", "one late heartbeat", "containers multiply", "nothing is placed"],
)
def test_late_heartbeats_do_not_excuse_everything(changes, wait_ms):
    found = judged(OVERLOADED | changes, {"managers": [process("one", 220, 280, wait_ms)]})
    assert found["containers-stable"]["verdict"] == "fail"


def test_a_step_of_the_user_with_the_same_keys_is_left_alone():
    measurements = {"steps": {"mine": {"settled": False, "ended": "never"}}}
    assert mark_cpu_shortages(measurements, {"managers": [process("one", 0, 300)]}, {}) == measurements


@pytest.mark.parametrize(("waits", "verdict"), [((100, 200), "invalid"), ((0, 90), "fail")])
def test_a_cluster_that_starved_while_it_recovered_is_not_blamed(waits, verdict):
    measurements = {
        "probe": {"ended": 200, "duration": 200, "writes": {"outages": [{"start": 100, "end": None, "seconds": 100}]}},
        "recovery": {"settled": False, "ended": 200, "duration": 100},
        "loss": {"missing": 5},
    }
    marked = mark_cpu_shortages(measurements, {"managers": [process("one", *waits, 600)]}, {})
    found = {row["id"]: row["verdict"] for row in judge(marked, {}, rows(), **WORKER_LOSS)["judgements"]}
    assert (found["writes-recovered"], found["replicas-missing"]) == (verdict, verdict)


def test_each_fault_is_excused_only_by_its_own_recovery():
    steps = {
        f"{name}{part}": value
        for name, ended in (("first", 100), ("second", 200))
        for part, value in {
            "": {"loss": {"missing": 5}, "recovery_step": f"{name}-recovery"},
            "-recovery": {"settled": False, "ended": ended, "duration": 90},
        }.items()
    }
    marked = mark_cpu_shortages({"steps": steps}, {"managers": [process("one", 100, 200)]}, {})["steps"]
    assert ["cpu_shortage" in marked[name]["loss"] for name in ("first", "second")] == [False, True]


@pytest.mark.parametrize(("reason", "verdict"), [("no runc", "fail"), ("context deadline exceeded", "invalid")])
def test_a_busy_host_excuses_failed_starts_only_if_they_timed_out(reason, verdict):
    measurements = {
        "await": STUCK,
        "failed_starts": {"is_cause": True, "reasons": [{"text": reason, "count": 1, "processes": []}]},
    }
    assert judged(measurements, {"managers": [process("one", 0, 300)]})["containers-running"]["verdict"] == verdict


def test_a_duration_outside_the_sampled_waits_is_not_marked():
    measurements = {"latency": {"started": 500.0, "ended": 510.0, "response_time": {"p50": {"value": 2.0}}}}
    waits = {"manager-1": cpu_waits.Waits("1:0 2:0.5", 0.0)}
    assert with_starved_fractions(measurements, waits, busy=True) == measurements


def slow_calls(p99, ms, idle="", stalls=(110, 130, 150)):
    """Return the latency of calls that stalled for 0.6 s, while the manager waited ``ms`` of each second for a CPU."""
    row = process("one", 0, 300, ms)
    waits = manager_waits({"managers": [row | {"cpu_wait": f"{row['cpu_wait']} {idle}"}]}, {})
    figure = {"value": p99, "low": p99, "high": p99, "unit": "ms", "n": 5000}
    spans = [{"start": second - 0.3, "end": second + 0.3, "calls": 1} for second in stalls]
    latency = {"started": 100, "ended": 200, "slow_spans": spans, "response_time": {"p99": figure, "max": figure}}
    return with_starved_fractions({"latency": latency}, waits, busy=True)["latency"]


@pytest.mark.parametrize(
    ("times_limit", "ms", "changes", "verdict"),
    [
        (2.9, 1500, {}, "invalid"),
        (3.1, 1500, {}, "fail"),
        (2.4, 600, {}, "invalid"),
        (2.6, 600, {}, "fail"),
        (1.1, 400, {}, "fail"),
        (1.1, 1500, {"idle": "@110 @130 @150"}, "fail"),
        (1.1, 1500, {"idle": "@110", "stalls": (110, 130.5, 150.5)}, "fail"),  # two stalls fell between samples
    ],
)
def test_steady_starvation_excuses_a_bounded_p99_but_no_idle_stall(times_limit, ms, changes, verdict):
    limit = judged({}, {})["api-latency-p99"]["limit"]
    latency = slow_calls(times_limit * limit, ms, **changes)
    assert judged({"latency": latency}, {})["api-latency-p99"]["verdict"] == verdict


def test_steady_starvation_does_not_excuse_the_slowest_call():
    assert slow_calls(10_000, 1500)["response_time"]["max"]["starved"] == 0


@pytest.mark.parametrize(("ended", "verdict"), [(200, "invalid"), (0, "fail")])
def test_a_busy_host_excuses_replacements_but_no_surplus(ended, verdict):
    changes = {"containers_changed": 200, "containers_extra": 200, "containers_ended": ended}
    found = judged({"await": STUCK, "invariants": changes}, {"managers": [process("one", 100, 200)]})
    assert found["containers-stable"]["verdict"] == verdict


@pytest.mark.parametrize(("extra", "verdict"), [(3, "invalid"), (4, "fail")])
def test_late_heartbeats_can_bring_back_only_the_containers_that_were_killed(extra, verdict):
    changes = {"containers_changed": extra, "containers_extra": extra, "containers_ended": 0}
    measured = {"await": STUCK, "invariants": changes, "kill_containers": {"killed": 3}}
    assert judged(measured, {"managers": [process("one", 100, 200)]})["containers-stable"]["verdict"] == verdict


def test_a_busy_host_does_not_excuse_containers_on_a_node_that_never_existed():
    found = judged({"await": STUCK | {"stray": 150}}, {"managers": [process("one", 100, 200)]})
    assert found["containers-running"]["verdict"] == "fail"
