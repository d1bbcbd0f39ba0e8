# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import re
import typing as t

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.module_utils.judge.conclusion import VERDICTS
from ansible_collections.warren.load.plugins.module_utils.judge.judging import LEVELS, conclude, judge
from ansible_collections.warren.load.plugins.module_utils.judge.limits import FAIL_AT, level_of, limit_text
from ansible_collections.warren.load.plugins.module_utils.judge.notes import samples_needed
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.judge.validity import audit_reasons
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives

LATENCY = {
    "id": "p99",
    "sentence": "Calls are fast.",
    "source": "guide",
    "statistic": "p99",
    "path": "latency.response_time.p99",
    "unit": "ms",
    "direction": "below",
    "limits": {"target": 200, "acceptable": 500, "critical": 1000},
    "advice": ["Profile the manager's CPU."],
}
FAILED = {
    "id": "failed",
    "sentence": "Nothing fails.",
    "source": "guide",
    "statistic": "count",
    "path": "create.failed",
    "unit": "creations",
    "direction": "equal",
    "limits": {"target": 0},
    "timed": False,
}
SIZE = {
    "id": "services",
    "sentence": "Enough services.",
    "source": "guide",
    "statistic": "count",
    "path": "create.created",
    "unit": "services",
    "direction": "above",
    "inclusive": True,
    "limits": {"target": 1000, "acceptable": 500, "critical": 100},
    "size": True,
    "timed": False,
}


def latency(value, low=None, high=None, n=None, unit="ms"):
    return {"latency": {"response_time": {"p99": {"value": value, "unit": unit, "low": low, "high": high, "n": n}}}}


def judged(measurements, rows=(LATENCY,), *, audit=None, fail_at="missed", marks=(), scale="small"):
    return judge(measurements, audit or {}, load_rows(list(rows)), scale=scale, fail_at=fail_at, marks=marks)


def judge_one(*args, **kwargs):
    return judged(*args, **kwargs)["judgements"][0]


@pytest.mark.parametrize(
    ("value", "level"),
    [
        (0, "target"),
        (199.9, "target"),
        (200, "acceptable"),
        (499, "acceptable"),
        (500, "missed"),
        (1000, "missed"),
        (1001, "critical"),
    ],
)
def test_levels_below(value, level):
    assert judge_one(latency(value))["level"] == level


@pytest.mark.parametrize(
    ("value", "inclusive", "level"),
    [
        (2, False, "target"),
        (1, False, "acceptable"),
        (1, True, "target"),
        (0.6, False, "acceptable"),
        (0.5, False, "missed"),
        (0.4, False, "critical"),
    ],
)
def test_levels_above(value, inclusive, level):
    assert level_of(value, {"target": 1, "acceptable": 0.5, "critical": 0.5}, "above", inclusive=inclusive) == level


NUMBERS = st.floats(min_value=-1e6, max_value=1e6)


@st.composite
def limits(draw, direction):
    target, acceptable, critical = sorted((draw(NUMBERS), draw(NUMBERS), draw(NUMBERS)), reverse=direction == "above")
    found = {"target": target, "acceptable": acceptable, "critical": critical}
    if draw(st.booleans()):
        del found["critical"]
    return found


@given(st.data(), st.sampled_from(["below", "above"]), NUMBERS, NUMBERS, st.booleans())
def test_a_worse_value_never_gets_a_better_level(data, direction, first, second, inclusive):
    bounds = data.draw(limits(direction))
    better, worse = sorted((first, second), reverse=direction == "above")
    levels = [LEVELS.index(level_of(value, bounds, direction, inclusive=inclusive)) for value in (better, worse)]
    assert levels[0] <= levels[1]


@given(
    st.lists(st.floats(min_value=0, max_value=3000), min_size=3, max_size=3).map(sorted),
    st.sampled_from(FAIL_AT),
    st.integers(min_value=1, max_value=10**6),
)
def test_pass_and_fail_follow_the_whole_interval(ends, fail_at, count):
    low, value, high = ends
    judgement = judge_one(latency(value, low, high, count), fail_at=fail_at)
    limit = {"acceptable": 200, "missed": 500, "critical": 1000}[fail_at]
    assert judgement["limit"] == limit
    if fail_at == "critical":
        expected = "pass" if high <= limit else "fail" if low > limit else "inconclusive"
    else:
        expected = "pass" if high < limit else "fail" if low >= limit else "inconclusive"
    assert judgement["verdict"] == expected
    assert bool(judgement["note"]) == (expected == "inconclusive")


def test_too_few_samples_can_fail_but_never_pass():
    assert judge_one(latency(10, 5, None, 100))["verdict"] == "inconclusive"
    assert "needs about 268 more calls" in judge_one(latency(10, 5, None, 100))["note"]
    assert judge_one(latency(900, 700, None, 100))["verdict"] == "fail"
    assert judge_one(latency(10, None, None, 0))["verdict"] == "inconclusive"
    clumped = latency(10, 5, None, 1000)
    clumped["latency"]["response_time"]["p99"]["effective"] = 200
    assert judge_one(clumped)["note"] == (
        "1000 calls, equivalent to 200 independent samples, are too few to bound p99 against the limit of 500 ms; "
        "needs about 900 more calls"
    )
    exact = {**LATENCY, "exact": True}
    assert judge_one(latency(10, 5, None, 100), [exact])["verdict"] == "pass"


@pytest.mark.parametrize(("largest", "verdict"), [(60, "pass"), (499, "pass"), (500, "inconclusive")])
def test_one_burst_passes_if_it_lies_on_the_good_side(largest, verdict):
    clumped = latency(10, 5, None, 1000)
    clumped["latency"]["response_time"]["p99"] |= {"effective": 66, "largest": largest}
    assert judge_one(clumped)["verdict"] == verdict
    if verdict == "pass":
        told = (
            "1000 calls, equivalent to 66 independent samples, are too few to bound p99, but the largest is "
            f"{largest} ms"
        )
        assert judge_one(clumped)["note"] == told


def test_how_many_more_samples():
    note = judge_one(latency(450, 400, 520, 1000))["note"]
    # The interval has to shrink from 70 to 50 ms, so n grows by (70/50)^2, with 10 % to spare: 2156.
    assert note == "the interval 400 ms to 520 ms spans the limit of 500 ms; needs about 1200 more calls"
    assert "may not decide it" in judge_one(latency(499.9, 400, 600, 1000))["note"]


@pytest.mark.parametrize(
    ("value", "low", "high", "limit"),
    [(100.0, 30.0, 330.0, 60.0), (100.0, 90.0, 111.0, 95.0), (50.0, 20.0, 125.0, 70.0)],
)
def test_how_many_more_samples_of_a_rate(value, low, high, limit):
    """The bounds of a rate are by factors, so it is these that shrink: so many samples suffice, and not many fewer."""
    row = {
        **LATENCY,
        "statistic": "rate",
        "path": "create.rate",
        "unit": "1/s",
        "direction": "above",
        "limits": {"target": limit},
    }
    note = judge_one({"create": {"rate": {"value": value, "unit": "1/s", "low": low, "high": high, "n": 1000}}}, [row])[
        "note"
    ]
    more = int(re.search(r"needs about (\d+) more calls", note)[1])

    def decided(times):
        root = (1000 / (1000 + times * more)) ** 0.5
        return value * (low / value) ** root > limit or value * (high / value) ** root < limit

    assert decided(1.0)
    assert not decided(0.7)


def test_a_percentile_that_is_to_be_high_needs_samples_below_it():
    """Its lower bound decides. Of a high percentile a few samples give that, of a low one many."""
    row = {**LATENCY, "statistic": "p50", "direction": "above", "limits": {"target": 5}}
    assert "needs about 3 more calls" in judge_one(latency(10, None, 30, 3), [row])["note"]
    low = {**row, "statistic": "p05"}
    assert "needs about 42 more calls" in judge_one(latency(10, None, 30, 30), [low])["note"]
    late = latency(10, 4, 30, 100)
    late["latency"]["response_time"]["p99"]["at_least"] = True
    assert "spans the limit of 5 ms" in judge_one(late, [row])["note"]


def test_samples_needed():
    assert [samples_needed(name) for name in ("p50", "p95", "p99", "p999", "max", "mean", "p", "p0")] == [
        6, 72, 368, 3688, 1, 1, 1, 1,
    ]  # fmt: skip


def test_values_are_converted():
    judgement = judge_one(latency(0.45, 0.4, 0.48, 5000, unit="s"))
    assert (judgement["value"], judgement["high"], judgement["verdict"]) == (450.0, 480.0, "pass")
    assert "was measured in MB" in judge_one(latency(1, unit="MB"))["note"]


@pytest.mark.parametrize("wrong", [None, "fast", float("nan"), float("inf"), True, [], {}])
def test_what_is_no_number_is_not_judged(wrong):
    result = judged({"latency": {"response_time": {"p99": wrong}}})
    assert result["judgements"][0]["verdict"] == "not judged"
    assert result["verdict"] == "not judged"
    assert not result["green"]
    assert "proves nothing" in result["summary"]


def test_a_run_that_judged_nothing_is_never_green():
    result = judged({}, [LATENCY, FAILED, SIZE])
    assert result["verdict"] == "not judged"
    assert not result["green"]
    assert all(entry["note"] for entry in result["judgements"])


def test_false_is_no_zero_that_passes():
    row = {**LATENCY, "path": "latency.method == 'GetService' && latency.response_time.p99"}
    measurements = {"latency": {"method": "ListServices", **latency(1)["latency"]}}
    assert judge_one(measurements, [row])["verdict"] == "not judged"


def test_a_sum_of_what_was_not_measured_is_not_judged():
    row = {**FAILED, "path": "sum([cleanup.services_left, cleanup.containers_left])", "unit": "records"}
    assert judge_one({}, [row])["verdict"] == "not judged"
    assert judge_one({"cleanup": {"services_left": 0, "containers_left": 0}}, [row])["verdict"] == "pass"
    assert judge_one({"cleanup": {"services_left": 0, "containers_left": 2}}, [row])["verdict"] == "fail"


def test_the_audit_voids_what_went_through_the_generator_s_clock():
    audit = {"generator": {"valid": False, "reasons": ["send lag p99 80 ms"]}}
    result = judged({**latency(900, 800, 950, 5000), "create": {"failed": 0}}, [LATENCY, FAILED], audit=audit)
    assert [entry["verdict"] for entry in result["judgements"]] == ["invalid", "pass"]
    assert result["verdict"] == "invalid"
    assert not result["green"]
    assert result["summary"] == ("invalid: something other than Warren may have affected P99")
    assert "send lag p99 80 ms" in result["judgements"][0]["note"]
    assert audit_reasons({"valid": True, "reasons": ["x"]}) == []
    assert audit_reasons([{"valid": False}]) == ["the audit gives no reason"]


def test_what_passes_with_the_generator_s_delay_in_it_passes():
    audit = {"generator": {"valid": False, "reasons": ["send lag p99 80 ms"]}}
    result = judged(latency(10, 9, 11, 5000), [LATENCY], audit=audit)
    assert (result["verdict"], result["green"]) == ("pass", True)
    undecided = judged({**latency(450, 400, 520, 1000), "create": {"failed": 0}}, [LATENCY, FAILED], audit=audit)
    assert (undecided["verdict"], undecided["green"]) == ("inconclusive", True)
    assert judged(latency(520, 400, 600, 1000), [LATENCY], audit=audit)["verdict"] == "invalid"


BOUNDED = {**LATENCY, "best": "latency.server_time.p99 || latency.service_time.p99"}
BUSY = {"generator": {"valid": False, "reasons": ["it waited 300 ms of each second for a CPU"]}}


def bounded(response, server, audit=None, fail_at="missed"):
    """The judgement of a p99 of response times, and of the same without the generator's possible delay."""
    measured = latency(*response)
    measured["latency"]["server_time"] = latency(*server)["latency"]["response_time"]
    return judge_one(measured, [BOUNDED], audit=BUSY if audit is None else audit, fail_at=fail_at)


@pytest.mark.parametrize(
    ("p99", "waited", "verdict"),
    [
        ((900, 800, 950, 5000), 0.3, "fail"),  # a slow server on a busy host
        ((900, 800, 950, 5000), 0.6, "invalid"),
        ((900, 800, 950, 5000), 1.7, "invalid"),
        ((90, 80, 95, 5000), 0.6, "pass"),
    ],
)
def test_programs_that_keep_managers_from_a_cpu_fail_no_cluster(p99, waited, verdict):
    disturbance = "manager-1 waited for a CPU that other programs used"
    judgement = bounded(p99, p99, {"managers": {"disturbed": waited, "disturbance": disturbance}})
    assert judgement["verdict"] == verdict
    assert (judgement["note"] == disturbance) == (verdict == "invalid")


@pytest.mark.parametrize(
    ("path", "unit", "direction", "value", "verdict"),
    [
        ("await.scheduling_latency.p99", "s", "below", 12, "invalid"),  # by the leader's own stamps
        ("await.scheduling_latency.p99", "s", "below", 30, "fail"),
        ("await.scheduler.rate", "1/min", "above", 7, "invalid"),
        ("resources.goroutines_growth", "1/min", "below", 12, "fail"),  # they would pile up on an idle host, too
    ],
)
def test_it_slows_down_what_managers_time_themselves(path, unit, direction, value, verdict):
    row = {**LATENCY, "path": path, "unit": unit, "direction": direction, "limits": {"target": 10}}
    measured: t.Any = {"value": value, "unit": unit, "low": value, "high": value, "n": 1000}
    for name in reversed(path.split(".")):
        measured = {name: measured}
    audit = {"managers": {"disturbed": 0.45, "disturbance": "manager-1 waited"}}
    assert judge_one(measured, [{**row, "timed": False, "exact": True}], audit=audit)["verdict"] == verdict


@pytest.mark.parametrize(
    ("response", "server", "verdict"),
    [
        # The server is slow, whatever the generator did.
        ((2987, 2739, 3073, 800), (2900, 2650, 3000, 800), "fail"),
        # The generator made the difference, or may have.
        ((900, 800, 950, 5000), (90, 80, 95, 5000), "invalid"),
        ((900, 800, 950, 5000), (510, 480, 560, 5000), "invalid"),
        ((520, 400, 600, 1000), (300, 290, 310, 1000), "invalid"),
        # It makes no difference.
        ((520, 400, 600, 1000), (510, 390, 590, 1000), "inconclusive"),
        ((450, 400, 520, 1000), (300, 290, 310, 1000), "inconclusive"),
        ((300, 290, 310, 1000), (10, 9, 11, 1000), "pass"),
    ],
)
def test_the_audit_bounds_a_value_and_does_not_switch_it_off(response, server, verdict):
    """The audit's own opinion changes nothing: the numbers say what the generator can have done."""
    for audit in (BUSY, {}):
        judgement = bounded(response, server, audit)
        assert judgement["verdict"] == verdict
        assert ("without the generator's possible delay" in judgement["note"]) == (verdict == "invalid")
        assert bool(judgement["advice"]) == (verdict == "fail" or (verdict == "inconclusive" and response[0] > 500))


def test_old_results_have_service_times_as_the_bound():
    measured = latency(2987, 2739, 3073, 800)
    measured["latency"]["service_time"] = latency(2984, 2738, 3073, 800)["latency"]["response_time"]
    assert judge_one(measured, [BOUNDED], audit=BUSY)["verdict"] == "fail"


def test_a_pass_stands_only_if_what_was_planned_was_offered():
    audit = {"generator": {"offered": False, "shortfall": "2100 of 3000 planned calls were sent"}}
    judgement = bounded((10, 9, 11, 900), (10, 9, 11, 900), audit)
    assert (judgement["verdict"], judgement["note"]) == (
        "invalid",
        "less load was sent than planned: 2100 of 3000 planned calls were sent",
    )
    assert bounded((900, 800, 950, 900), (900, 800, 950, 900), audit)["verdict"] == "fail"


def test_a_count_fails_only_by_what_the_generator_did_not_withhold():
    row = {
        **FAILED,
        "path": "latency.ok",
        "best": "sum([latency.ok, latency.withheld])",
        "unit": "calls",
        "limits": {"target": "latency.calls"},
    }
    counts = [(3000, 0), (2900, 100), (2900, 0), (2900, 50)]
    told = [judge_one({"latency": {"calls": 3000, "ok": ok, "withheld": withheld}}, [row]) for ok, withheld in counts]
    assert [entry["verdict"] for entry in told] == ["pass", "invalid", "fail", "fail"]


def test_what_is_only_known_to_be_at_least_so_much_never_passes():
    late = latency(10_000, 10_000, None, 1000)
    late["latency"]["response_time"]["p99"]["at_least"] = True
    judgement = judge_one(late)
    assert (judgement["verdict"], judgement["shown"]) == ("fail", "≥ 10000 ms (10000 to –, worth 1000 calls)")
    assert "P99 is at least 10000 ms" in judged(late)["summary"]
    for exact in (False, True):
        patient = judge_one(late, [{**LATENCY, "exact": exact, "limits": {"target": 20_000}}])
        assert patient["verdict"] == "inconclusive"
        assert "because the run stopped waiting" in patient["note"]


def test_an_incomplete_observation_can_fail_but_not_pass():
    row = {**LATENCY, "statistic": "max", "path": "resources.worker_rss_max", "unit": "MB", "timed": False}
    seen = {"value": 90, "unit": "MB", "n": 1, "coverage": "1 of 100 workers", "complete": False}
    judgement = judge_one({"resources": {"worker_rss_max": seen}}, [row])
    assert (judgement["verdict"], judgement["level"]) == ("not judged", None)
    assert judgement["note"] == "90 MB (1 of 100 workers): the data is incomplete, so the true value may be worse"
    assert judge_one({"resources": {"worker_rss_max": seen | {"value": 900}}}, [row])["verdict"] == "fail"
    whole = judge_one({"resources": {"worker_rss_max": seen | {"complete": True}}}, [row])
    assert (whole["verdict"], whole["by"], whole["shown"]) == ("pass", "point", "90 MB (1 of 100 workers)")


@pytest.mark.parametrize("statistic", ["p99", "max", "mean", "count"])
def test_a_negative_time_is_no_fast_one(statistic):
    judgement = judge_one(latency(-1e9, None, None, 5), [{**LATENCY, "statistic": statistic, "exact": True}])
    assert judgement["verdict"] == "not judged"
    assert "is impossible: a clock was adjusted, or two clocks differ" in judgement["note"]


def test_a_slope_can_be_negative():
    row = {**LATENCY, "statistic": "slope", "path": "leaks.heap", "unit": "KB", "timed": False}
    assert judge_one({"leaks": {"heap": {"value": -3.0, "unit": "KB", "low": -5.0, "high": -1.0, "n": 6}}}, [row])[
        "verdict"
    ] == ("pass")


def test_each_number_says_what_it_is_worth_and_what_decided():
    clumped = latency(164, 96, None, 1000)
    clumped["latency"]["response_time"]["p99"] |= {"effective": 102, "largest": 190}
    judgement = judge_one(clumped)
    assert (judgement["shown"], judgement["by"]) == ("164 ms (96 to –, worth 102 calls)", "point")
    assert judgement["largest"] == 190
    assert judge_one(latency(10, 9, 11, 5000))["by"] == "interval"
    assert judge_one(latency(10, 9, 11, 5000), [{**LATENCY, "exact": True}])["shown"] == "10 ms (of 5000 calls)"


def test_objectives_that_are_switched_off_are_named():
    result = judged({"create": {"failed": 0}}, [FAILED, {**LATENCY, "disabled": True}])
    assert result["summary"] == "pass: 1 of 1 objectives passed"
    assert result["judgements"][1]["note"] == "switched off in the objectives file"


def test_a_pass_over_an_invalid_audit_says_so():
    result = judged({"create": {"failed": 0}}, [FAILED], audit=BUSY)
    assert result["green"]
    assert result["summary"] == "pass (latencies may be overstated): 1 of 1 objectives passed"


def test_a_run_that_broke_is_never_green():
    passed = judged({"create": {"failed": 0}}, [FAILED])["judgements"]
    failed = judged({"create": {"failed": 1}}, [FAILED])["judgements"]
    broken = {"await": "it was stopped"}
    assert conclude(passed)["green"]
    told = conclude(passed, broken=broken)
    assert (told["verdict"], told["green"]) == ("error", False)
    assert told["summary"] == "error: the phase await failed"
    told = conclude(failed, broken=broken)
    assert (told["verdict"], told["green"]) == ("fail", False)
    assert conclude([], unjudged="it was refused")["summary"] == "not judged: it was refused"
    assert not conclude([])["green"]


def test_overall_order_and_green():
    passing, failing, open_ = latency(10, 9, 11, 5000), latency(900, 800, 950, 5000), latency(450, 400, 520, 1000)
    assert judged(passing)["verdict"] == "pass"
    assert judged(passing)["green"]
    assert judged(failing)["verdict"] == "fail"
    assert not judged(failing)["green"]
    assert judged(failing)["summary"] == "fail: P99 is 900 ms, but should be below 500 ms"
    mixed = judged({**open_, "create": {"failed": 0}}, [LATENCY, FAILED])
    assert (mixed["verdict"], mixed["green"]) == ("inconclusive", True)
    assert mixed["summary"] == "inconclusive: more samples are needed to judge P99"
    assert not judged(open_)["green"]
    beyond = judged({**latency(510, 450, 600, 1000), "create": {"failed": 0}}, [LATENCY, FAILED])
    assert (beyond["verdict"], beyond["green"]) == ("inconclusive", False)
    both = judged({**open_, "create": {"failed": 3}}, [LATENCY, FAILED])
    assert both["verdict"] == "fail"
    assert sum(both["counts"].values()) == 2
    assert tuple(both["counts"]) == VERDICTS


def test_fail_at_levels():
    value = latency(300, 290, 310, 5000)
    assert [judge_one(value, fail_at=fail_at)["verdict"] for fail_at in FAIL_AT] == ["fail", "pass", "pass"]
    for fail_at in FAIL_AT:
        assert judge_one({"create": {"failed": 1}}, [FAILED], fail_at=fail_at)["verdict"] == "fail"
        assert judge_one({"create": {"failed": 0}}, [FAILED], fail_at=fail_at)["verdict"] == "pass"


def test_without_a_critical_limit_a_row_fails_when_it_is_missed():
    endless = {**LATENCY, "limits": {"target": 200, "acceptable": 500}}
    bad = judge_one(latency(900, 800, 950, 5000), [endless], fail_at="critical")
    assert (bad["verdict"], bad["level"], bad["limit"]) == ("fail", "missed", 500)
    assert judge_one(latency(300, 290, 310, 5000), [endless], fail_at="critical")["verdict"] == "pass"
    open_ = judged({**latency(510, 450, 600, 1000), "create": {"failed": 0}}, [endless, FAILED], fail_at="critical")
    assert (open_["verdict"], open_["green"]) == ("inconclusive", False)


def test_advice_is_given_where_it_is_missed_only():
    assert judge_one(latency(900, 800, 950, 5000))["advice"] == ["Profile the manager's CPU."]
    assert judge_one(latency(10, 9, 11, 5000))["advice"] == []


def test_limits_can_be_measured_values():
    row = {**FAILED, "path": "await.running", "unit": "containers", "limits": {"target": "await.expected"}}
    assert judge_one({"await": {"running": 150, "expected": 150}}, [row])["verdict"] == "pass"
    assert judge_one({"await": {"running": 149, "expected": 150}}, [row])["verdict"] == "fail"
    assert "its limit, await.expected, was not measured" in judge_one({"await": {"running": 149}}, [row])["note"]


def test_marks_touch_rows_and_can_void_them():
    row = {**LATENCY, "marks": ["hollow"], "not_judged_with": {"hollow": "not Warren's"}}
    value = latency(10, 9, 11, 5000)
    assert judge_one(value, [row], marks=["simulator"])["marks"] == ["simulator"]
    assert judge_one(value, [row], marks=["simulator"])["verdict"] == "pass"
    void = judge_one(value, [row], marks=["simulator", "hollow", "shared-host"])
    assert (void["verdict"], void["note"]) == ("not judged", "not Warren's")
    assert void["marks"] == ["simulator", "hollow", "shared-host"]
    assert judge_one(value, [{**LATENCY, "timed": False}], marks=["hollow", "shared-host"])["marks"] == []


@pytest.mark.parametrize(
    ("created", "failed", "verdict", "note"),
    [
        (1000, 0, "pass", ""),
        (500, 0, "pass", ""),
        (200, 0, "not judged", "passed at 200 services; larger sizes were not tested"),
        (50, 0, "not judged", "passed at 50 services; larger sizes were not tested"),
        (1000, 1, "not judged", "the run missed objectives at 1000 services: Failed"),
        (1000, None, "not judged", "nothing else was judged at 1000 services"),
    ],
)
def test_sizes_are_judged_by_what_held(created, failed, verdict, note):
    result = judged({"create": {"created": created, "failed": failed}}, [SIZE, FAILED])["judgements"][0]
    assert (result["verdict"], result["note"]) == (verdict, note)


@pytest.mark.parametrize(
    ("p99", "fail_at", "verdict", "note"),
    [
        (latency(10, 9, 11, 5000), "missed", "pass", ""),
        (latency(300, 290, 310, 5000), "missed", "pass", ""),
        (latency(300, 290, 310, 5000), "acceptable", "not judged", "the run missed objectives at 1000 services: P99"),
        (latency(450, 400, 520, 1000), "missed", "not judged", "the run is undecided at 1000 services: P99"),
        (latency(900, 800, 950, 5000), "missed", "not judged", "the run missed objectives at 1000 services: P99"),
        # It does not fail the run, but it was missed.
        (latency(900, 800, 950, 5000), "critical", "not judged", "the run missed objectives at 1000 services: P99"),
    ],
)
def test_a_size_holds_only_where_no_other_row_was_missed(p99, fail_at, verdict, note):
    measured = {"create": {"created": 1000, "failed": 0}, **p99}
    size = judged(measured, [SIZE, FAILED, LATENCY], fail_at=fail_at)["judgements"][0]
    assert (size["verdict"], size["note"]) == (verdict, note)
    assert (size["level"] is None) == (verdict == "not judged")


def test_a_size_that_was_voided_says_so():
    audit = {"valid": False, "reasons": ["send lag p99 80 ms"]}
    measured = {"create": {"created": 1000, "failed": 0}, **latency(900, 800, 950, 5000)}
    size = judged(measured, [SIZE, FAILED, {**LATENCY, "limits": {"target": 1000}}], audit=audit)["judgements"][0]
    assert size["verdict"] == "pass"
    size = judged(measured, [SIZE, FAILED, LATENCY], audit=audit)["judgements"][0]
    assert size["verdict"] == "not judged"


@pytest.mark.parametrize(
    ("fail_at", "verdicts"),
    [
        ("acceptable", {1000: "pass", 500: "not judged", 100: "not judged"}),
        ("missed", {1000: "pass", 500: "pass", 499: "not judged", 100: "not judged"}),
        ("critical", {500: "pass", 100: "pass", 99: "not judged"}),
    ],
)
def test_the_lowest_limit_of_a_size_follows_fail_at(fail_at, verdicts):
    for created, verdict in verdicts.items():
        size = judged({"create": {"created": created, "failed": 0}}, [SIZE, FAILED], fail_at=fail_at)["judgements"][0]
        assert size["verdict"] == verdict, created


SHIPPED = load_rows(built_in_objectives())


def a_run(services, replicas, nodes, **changes):
    """The measurements of a run in which everything went well."""
    containers = services * replicas
    spread = {"value": 1.0, "unit": "ms", "low": 0.9, "high": 1.1, "n": 3000}
    measured: dict[str, t.Any] = {
        "create": {"created": services, "failed": 0, "ambiguous": 0, "rate": 200.0},
        "await": {
            "expected": containers,
            "running": containers,
            "settled": True,
            "nodes_ready": nodes,
            "scheduling_latency": {"p99": {"value": 3.0, "unit": "s", "low": 2.9, "high": 3.1, "n": containers}},
        },
        "latency": {
            "method": "ListServices",
            "calls": 3000,
            "ok": 3000,
            "response_time": {"p50": spread, "p99": spread, "mean": spread},
        },
        "resources": {"manager_rss_max": {"value": 300, "unit": "MB"}, "worker_rss_max": {"value": 60, "unit": "MB"}},
        "cleanup": {"services_left": 0, "containers_left": 0},
    }
    for path, value in changes.items():
        phase, _dot, key = path.partition("__")
        measured[phase][key] = value
    return measured


def shipped(scale, *size, fail_at="missed", **changes):
    result = judge(a_run(*size, **changes), {}, SHIPPED, scale=scale, fail_at=fail_at)
    return {entry["id"]: entry for entry in result["judgements"]}


def soaked(row, **measured):
    """The verdict of a row of scenario soak."""
    judgements = judge(measured, {}, SHIPPED, scale="small", scenario="soak")["judgements"]
    return next(entry["verdict"] for entry in judgements if entry["id"] == row)


@pytest.mark.parametrize(
    ("churn", "verdict"),
    [
        ({"cycles": 3, "created": 6, "failed": 0}, "pass"),
        ({"cycles": 3, "created": 5, "failed": 1}, "fail"),
        ({"cycles": 3, "created": 0, "failed": 3}, "fail"),
        # It never came, or no manager answered it.
        ({"cycles": 0, "created": 0, "failed": 0}, "not judged"),
        ({"cycles": 3, "created": 0, "failed": 0}, "not judged"),
        (None, "not judged"),
    ],
)
def test_a_churn_that_replaced_nothing_passes_nothing(churn, verdict):
    assert soaked("churn-failures", hold={"churn": churn}) == verdict


@pytest.mark.parametrize(
    ("low", "value", "high", "verdict"),
    [(2.8, 3.0, None, "fail"), (0.2, 0.5, None, "inconclusive"), (0.2, 0.5, 0.8, "pass")],
)
def test_growth_without_an_upper_bound_can_fail_but_never_pass(low, value, high, verdict):
    growth = {"value": value, "unit": "MB/min", "low": low, "high": high, "n": 40}
    assert soaked("memory-plateau", resources={"memory_growth": growth}) == verdict


def test_the_guide_s_limits_hold_at_their_scales():
    levels = {
        scale: (rows["manager-memory"]["level"], rows["service-creation"]["level"])
        for scale, size in {"medium": (200, 3, 5), "large": (1000, 3, 10), "massive": (1000, 10, 100)}.items()
        for rows in [shipped(scale, *size, create__rate=0.8)]
    }
    assert levels == {
        "medium": ("acceptable", "acceptable"),
        "large": ("target", "target"),
        "massive": ("target", "target"),
    }


SIZES = ("cluster-size", "services-per-cluster", "containers-per-cluster")


@pytest.mark.parametrize(
    ("scale", "size", "levels"),
    [
        ("small", (50, 3, 2), (None, None, None)),
        ("medium", (200, 3, 5), (None, None, None)),
        ("large", (1000, 3, 10), (None, "target", None)),
        ("massive", (1000, 10, 100), ("target", "target", "target")),
        ("custom", (600, 9, 60), ("acceptable", "acceptable", "acceptable")),
    ],
)
def test_sizes_are_judged_from_their_lowest_limit_on(scale, size, levels):
    rows = shipped(scale, *size)
    assert tuple(rows[name]["level"] for name in SIZES) == levels
    assert [rows[name]["verdict"] for name in SIZES] == ["pass" if level else "not judged" for level in levels]


@pytest.mark.parametrize(
    "changes",
    [
        {"await__running": 9999, "await__settled": False},
        {"create__failed": 1},
        {"cleanup__containers_left": 3},
        {"latency__ok": 2999},
    ],
)
def test_one_missed_row_leaves_every_size_unjudged(changes):
    rows = shipped("massive", 1000, 10, 100, **changes)
    assert [rows[name]["verdict"] for name in SIZES] == ["not judged"] * 3


def test_no_size_without_all_containers_whatever_else_is_judged():
    """Also where a file of the user's switches containers-running off."""
    rows = [row for row in SHIPPED if row.id != "containers-running"]
    result = judge(a_run(1000, 10, 100, await__running=9999, await__settled=False), {}, rows, scale="massive")
    found = {entry["id"]: entry for entry in result["judgements"]}
    assert [found[name]["verdict"] for name in SIZES] == ["not judged"] * 3
    assert found["cluster-size"]["note"] == "not every container of the run ran"


def test_limit_text():
    assert limit_text(512, "MB", "below") == "< 512 MB"
    assert limit_text(50, "nodes", "above", inclusive=True) == ">= 50 nodes"
    assert limit_text(0, "1", "equal") == "= 0"


JUNK = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(max_size=5),
    lambda inner: (
        st.lists(inner, max_size=3)
        | st.dictionaries(
            st.sampled_from(
                ["create", "latency", "response_time", "p99", "failed", "created", "value", "unit", "low", "high", "n"]
            ),
            inner,
            max_size=5,
        )
    ),
    max_leaves=20,
)


@given(JUNK, JUNK)
@example({"latency": [], "create": {"failed": 1}}, None)
@example({"create": {"failed": 1}}, {"test_bed": 1})
def test_whatever_was_measured_every_row_gets_a_verdict(measurements, audit):
    rows = load_rows([{**LATENCY, "each": "read"}, FAILED, SIZE])
    result = judge(measurements, audit, rows, scale="small")
    assert [entry["verdict"] in VERDICTS for entry in result["judgements"]] == [True] * 3
    assert result["green"] <= (result["counts"]["pass"] > 0)


def test_a_row_is_judged_in_its_scenarios_alone():
    """Elsewhere it is not there at all: "not judged" would say that something is missing."""
    rows = load_rows([LATENCY, FAILED | {"scenarios": ["soak", "leader-loss"]}])
    measured = latency(10) | {"create": {"failed": 3}}
    by_scenario = {
        name: [entry["id"] for entry in judge(measured, {}, rows, scale="small", scenario=name)["judgements"]]
        for name in ("load", "soak")
    }
    assert by_scenario == {"load": [LATENCY["id"]], "soak": [LATENCY["id"], FAILED["id"]]}


def of_method(method, p99, *, write=False):
    number = {"value": p99, "unit": "ms", "low": p99, "high": p99, "n": 1000}
    return {"method": method, "write": write, "response_time": {"p99": number}}


def verdicts(*methods):
    """Of one row for reads and one for writes."""
    whole = {"value": 150.0, "unit": "ms", "low": 150.0, "high": 150.0, "n": 1000}
    measured = {"latency": {"response_time": {"p99": whole}, "methods": list(methods)}}
    writes = {**LATENCY, "id": "w99", "label": "Writes", "each": "write", "limits": {"target": 2000}}
    found = judge(measured, {}, load_rows([{**LATENCY, "each": "read"}, writes]), scale="small")
    return {(entry["id"], entry["label"]): entry["verdict"] for entry in found["judgements"]}


def test_each_rpc_is_judged_apart():
    """Over all calls p99 was 150 ms, and passed: nobody saw that each GetService took 900 ms."""
    reads = of_method("ListServices", 90.0), of_method("GetService", 900.0)
    assert verdicts(*reads, of_method("UpdateService", 900.0, write=True)) == {
        ("p99-listservices", "ListServices p99"): "pass",
        ("p99-getservice", "GetService p99"): "fail",
        ("w99", "Writes"): "pass",
    }


def test_a_row_keeps_its_name_where_there_is_one_rpc_for_it():
    assert verdicts(of_method("ListServices", 150.0)) == verdicts() == {("p99", "P99"): "pass"}
    assert verdicts(of_method("UpdateService", 150.0, write=True)) == {("w99", "Writes"): "pass"}


def test_a_number_that_no_limit_is_for_is_not_judged():
    measured = {"latency": {"response_time": {"p99": {"value": 1.0, "unit": "ms", "unjudged": "the rate rose"}}}}
    (found,) = judge(measured, {}, load_rows([LATENCY]), scale="small")["judgements"]
    assert (found["verdict"], found["note"]) == ("not judged", "the rate rose")


def built_in(name, measurements, audit, scenario="load"):
    rows = load_rows(built_in_objectives())
    found = judge(measurements, audit, rows, scale="small", scenario=scenario)["judgements"]
    return next(entry["verdict"] for entry in found if entry["id"] == name)


@pytest.mark.parametrize(("rate", "server", "verdict"), [(0.05, 0.06, "fail"), (0.4, 3, "invalid"), (9, 9, "pass")])
def test_the_audit_of_later_calls_says_nothing_about_creates(rate, server, verdict):
    audit = {"generator": {"valid": False, "offered": False}}
    assert built_in("service-creation", {"create": {"rate": rate, "server_rate": server}}, audit) == verdict


@pytest.mark.parametrize(("seconds", "verdict"), [(75, "fail"), (62, "invalid")])
def test_a_busy_host_does_not_lengthen_timers(seconds, verdict):
    audit = {"managers": {"disturbed": 0.21, "disturbance": "manager-1 waited"}}
    assert built_in("worker-detection", {"loss": {"detection": seconds}}, audit, "worker-loss") == verdict


def test_a_value_without_an_interval_fails_by_its_point():
    judgement = judge_one(latency(600, n=2))
    assert (judgement["verdict"], judgement["by"]) == ("fail", "point")


@pytest.mark.parametrize(
    ("errors", "verdict"),
    [({}, "invalid"), ({"Deadline Exceeded (DEADLINE_EXCEEDED)": 9}, "invalid"), ({"disk full (UNKNOWN)": 9}, "fail")],
)
def test_a_busy_host_explains_late_answers_but_no_refusals(errors, verdict):
    measurements = {"latency": {"calls": 100, "ok": 91, "withheld": 0, "errors": errors}}
    audit = {"managers": {"disturbed": 0.9, "disturbance": "manager-1 waited"}}
    assert built_in("calls-answered", measurements, audit) == verdict
    assert built_in("calls-answered", measurements, {}) == "fail"


@pytest.mark.parametrize(("state", "verdict"), [("sleeping", "fail"), ("running", "invalid")])
def test_waiting_for_a_cpu_cannot_explain_a_sleep(state, verdict):
    measured = latency(900, 800, 950, 5000)
    measured["latency"]["mix"] = {"ListServices": 1}
    measured["sites"] = [{"kind": "calls", "rpc": "ListServices", "state": state, "share": 95.0}]
    audit = {"managers": {"disturbed": 0.9, "disturbance": "manager-1 waited for a CPU"}}
    assert judge_one(measured, [LATENCY | {"id": "api-latency-p99"}], audit=audit)["verdict"] == verdict
