# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a busy host excuses, and what it does not."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.tests.confusion.worlds import rows

STARVED = "manager-1 waited for a CPU about 60 % of the time"
BUSY = {"managers": {"disturbed": 0.6, "disturbance": STARVED}}
TIMEOUT = "no reply within 10 s (DEADLINE_EXCEEDED)"


def verdict(objective, measurements, audit=None, scenario="load"):
    audit = BUSY if audit is None else audit
    judgements = judge(measurements, audit, rows(), scale="small", scenario=scenario, marks=["hollow"])["judgements"]
    return next(row["verdict"] for row in judgements if row["id"] == objective)


def rpc(method, slowest, errors=None):
    failed = sum((errors or {}).values())
    counts = {"calls": 66, "failed": failed, "refused": failed, "errors": errors or {}}
    return {"method": method, "caller": "checks", "write": True, "p50": None, "p99": None, "max": slowest, **counts}


@pytest.mark.parametrize(
    ("updates", "others", "expected"),
    [(170, 90, "fail"), (170, 4000, "fail"), (4000, 90, "invalid"), (None, 90, "fail"), (None, 4000, "invalid")],
)
def test_a_check_that_timed_out_is_excused_only_if_answered_calls_were_slow(updates, others, expected):
    calls = [rpc("UpdateService", updates, {TIMEOUT: 5}), rpc("Heartbeat", others)]
    rpcs = {"rows": calls, "refused": {"value": 5, "unit": "calls"}, "cpu_shortage": STARVED}
    assert verdict("calls-refused", {"rpcs": rpcs}) == expected


@pytest.mark.parametrize(("slowest", "expected"), [(170, "fail"), (4000, "invalid")])
def test_a_timed_call_that_timed_out_is_excused_only_if_answered_calls_were_slow(slowest, expected):
    latency = {"calls": 100, "ok": 95, "withheld": 0, "errors": {TIMEOUT: 5}, "timeouts": {TIMEOUT: 5}}
    latency["response_time"] = {"max": {"value": slowest, "unit": "ms", "starved": 0.6}}
    assert verdict("calls-answered", {"latency": latency}) == expected


@pytest.mark.parametrize(("steady", "expected"), [(0.0, "fail"), (0.667, "invalid")])
def test_a_wait_that_lasted_throughout_excuses_timeouts(steady, expected):
    latency = {"calls": 100, "ok": 95, "withheld": 0, "errors": {TIMEOUT: 5}, "timeouts": {TIMEOUT: 5}}
    slowest = {"value": 9000, "unit": "ms", "starved": 0.0}
    latency["response_time"] = {"max": slowest, "p99": slowest | {"starved": steady}}
    assert verdict("calls-answered", {"latency": latency}) == expected


@pytest.mark.parametrize(
    ("slowest", "error", "audit", "expected"),
    [
        (4000, TIMEOUT, BUSY, "invalid"),
        (170, TIMEOUT, BUSY, "fail"),
        (4000, "no bucket (UNKNOWN)", BUSY, "fail"),
        (4000, TIMEOUT, {}, "fail"),
    ],
)
def test_a_create_that_timed_out_is_excused_only_if_answered_calls_were_slow(slowest, error, audit, expected):
    run = {"create": {"failed": 0, "ambiguous": 2}, "rpcs": {"rows": [rpc("CreateService", slowest, {error: 2})]}}
    assert verdict("failed-creations", run, audit) == expected


@pytest.mark.parametrize(
    ("late_calls", "audit", "expected"),
    [(900, BUSY, "invalid"), (900, {}, "fail"), (0, BUSY, "fail"), (2, BUSY, "fail")],
)
def test_goroutines_are_excused_only_if_the_workers_were_late(late_calls, audit, expected):
    run = {
        "kept": {"goroutines": {"value": 437, "unit": "goroutines"}},
        "hollow": {"nodes": 100, "missed_deadlines": late_calls},
    }
    assert verdict("kept-goroutines", run, audit, "scorecard") == expected


def test_a_shortage_during_the_late_calls_is_enough_to_excuse_goroutines():
    run = {
        "kept": {"goroutines": {"value": 437, "unit": "goroutines"}},
        "hollow": {"nodes": 100, "missed_deadlines": 900, "cpu_shortage": STARVED},
    }
    assert verdict("kept-goroutines", run, {}, "scorecard") == "invalid"


@pytest.mark.parametrize("late_workers", [{}, {"Heartbeat": {"hollow-1": 5}}])
@pytest.mark.parametrize(("old_image", "expected"), [(0, "invalid"), (1, "invalid"), (2, "fail")])
def test_an_update_that_ended_with_the_old_image_was_not_merely_late(old_image, expected, late_workers):
    run = {
        "rolling_update": {"services": 6, "unconverged": 2, "old_image": old_image, "cpu_shortage": STARVED},
        "hollow": {"nodes": 100, "missed_by": late_workers},
    }
    assert verdict("update-finished", run) == expected


def test_a_real_workers_failed_heartbeats_count_as_lateness():
    run = {"workers": {"lost": 1}, "resources": {"workers": [{"name": "w", "log": {"heartbeats_failed": 7}}]}}
    assert (verdict("workers-kept", run), verdict("workers-kept", run, {})) == ("invalid", "fail")


def test_a_wrong_reply_is_never_excused():
    run = {"replies": {"wrong": 1}, "await": {"cpu_shortage": STARVED}, "hollow": {"missed_deadlines": 900}}
    assert verdict("wrong-replies", run) == "fail"
