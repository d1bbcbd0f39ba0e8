# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Worked examples in the manual and in docstrings agree with the code."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.plugin_utils.compare import changes, sizes
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold
from ansible_collections.warren.load.plugins.plugin_utils.measure.measures import Measure
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes import cpu_waits, raft_times, waste
from ansible_collections.warren.load.tests.support.documented import DOCS
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.process_measures import find_waste, with_starved_fractions

BUSY = cpu_waits.Waits(" ".join(f"{second}:{400 * second}" for second in range(61)))


def page(name):
    return (DOCS / name).read_text(encoding="utf-8")


def judged(objective, measurements):
    """Judge one objective, beside one that passes."""
    rows = [row for row in load_rows(built_in_objectives()) if row.id in (objective, "wrong-replies")]
    return judge(measurements | {"replies": {"wrong": 0}}, {}, rows, scale="small")


def median(value, low, high):
    figure = {"value": value, "low": low, "high": high, "unit": "ms", "n": 1000}
    return {"latency": {"started": 1, "ended": 59, "response_time": {"p50": figure}}}


def on_a_busy_host(measurements):
    return with_starved_fractions(measurements, {"manager-1": BUSY}, busy=True)


@pytest.mark.parametrize(("value", "green"), [(90, True), (110, False)])
def test_an_inconclusive_run(value, green):
    found = judged("api-latency-p50", median(value, 80, 120))
    assert (found["verdict"], found["green"]) == ("inconclusive", green)


@pytest.mark.parametrize(("value", "verdict"), [(150, "invalid"), (300, "fail")])
def test_a_median_on_a_busy_host(value, verdict):
    assert judged("api-latency-p50", on_a_busy_host(median(value, value - 1, value + 1)))["verdict"] == verdict


def test_a_steady_wait_excuses_no_tail():
    assert BUSY.tail_wait_fraction((1, 59), [cpu_waits.SlowPeriod(20, 21)]) == pytest.approx(0, abs=1e-9)


def test_the_scheduler_on_a_busy_host():
    waited = {
        "scheduler": {"rows": [{"t": 0, "duration": 1.5}]},
        "overall_scheduling_latency": {"p99": {"value": 12, "unit": "s"}},
    }
    found = on_a_busy_host({"await": waited, "latency": {"response_time": {"max": {"value": 1000}}}})
    excused = 12 * found["await"]["overall_scheduling_latency"]["p99"]["starved"]
    assert f"excuses {excused:.1f} s" in cpu_waits._max_scheduler_work.__doc__
    assert judged("scheduler-latency", found)["verdict"] == "invalid"


def test_creates_on_a_busy_host():
    example = f"take 2 ms, the wait explains at most {2 * cpu_waits.READS_PER_CREATE} ms"
    assert example in cpu_waits._probe_create_wait_fraction.__doc__


@pytest.mark.parametrize("workers", [100, 1])
def test_the_limit_for_a_sync(workers):
    limit = raft_times.sync_limit_ms(600, workers, 600 // workers)
    assert f"{limit:.1f} ms if they are on {workers if workers > 1 else 'one'}" in page("trust.md")


def test_a_burst_of_bytes_written():
    usual = 100 * 50 * waste.KB
    totals = {"cpu": [0] * 4, "commits": [0, 100, 200, 300], "written": [0, usual, 2 * usual, 2 * usual + (100 << 20)]}
    counters = {
        name: " ".join(f"{5 + 5 * at}:{total}" for at, total in enumerate(series)) for name, series in totals.items()
    }
    manager = {"name": "manager-1", "kind": "manager", "restarts": 0, "counters": counters, "disk": {"written": 110}}
    (found,) = find_waste({"managers": [manager]}, {"create": {"first_sent": 5}})
    spare = waste.WRITTEN_SLACK >> 20
    excess = found["used"]["value"] - found["allowed"]["value"] + spare
    assert f"the excess of {excess:.0f} MB is more than the spare {spare} MB" in waste._excess_writes.__doc__


def test_the_rounds_of_a_large_cluster():
    rows = (
        ("list", "+30, +31, +32", "slower"),
        ("create", "+30, +31, +32", "no change"),
        ("list", "+5, +40, +90", "undecided, so two more rounds follow"),
        ("list", "+5, +40, +90, +5, +120", "not enough runs"),
    )
    for call, percents, result in rows:
        measure = Measure({"list": "api-latency-p50", "create": "create-p50"}[call], call, "ms")
        new = [100 + float(percent) for percent in percents.split(", ")]
        base = [100] * len(new)
        found = changes.compute_changes({measure: base}, {measure: new}, Threshold(), [measure], sizes.tolerance_factor)
        assert found[0].verdict == (changes.UNKNOWN if result.startswith("undecided") else result)
        if len(new) == 3:
            assert sizes.is_close_call(found) == ("more rounds" in result)
        else:
            assert bool(sizes.likely_losses(found)) == (result == "not enough runs")
