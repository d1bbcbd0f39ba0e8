# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict of ab.yml."""

from __future__ import annotations

import asyncio
import random

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.errors import Unreachable
from ansible_collections.warren.load.plugins.module_utils.generator.polling import retries
from ansible_collections.warren.load.plugins.plugin_utils.compare.changes import compute_changes
from ansible_collections.warren.load.plugins.plugin_utils.compare.gate import conclude
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports import two_sets
from ansible_collections.warren.load.plugins.plugin_utils.compare.sets import read_set
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold
from ansible_collections.warren.load.tests.support import decisions, stored_runs
from ansible_collections.warren.load.tests.support.decisions import objective, recorded_runs
from ansible_collections.warren.load.tests.support.memory_warren import Warren, load_test

SPLITS = 200


@pytest.fixture
def compare(tmp_path):
    def run(base, new):
        sets = []
        for side, documents in (("base", base), ("new", new)):
            stored_runs.store(tmp_path / side, *documents)
            sets.append(read_set(sorted((tmp_path / side).glob("*/results.json"))))
        return two_sets.report(*sets, Threshold(), same_settings=True)

    return run


def random_splits(factors, runs):
    """Yield (verdict, green) for random splits of the recorded runs, with the new side multiplied by ``factors``."""
    recorded, chance = decisions.recorded_values(), random.Random(1)
    for _split in range(SPLITS):
        drawn = chance.sample(recorded, 2 * runs)
        base = {measure: [run[measure] for run in drawn[::2]] for measure in recorded[0]}
        new = {measure: [run[measure] * factors.get(measure.id, 1) for run in drawn[1::2]] for measure in recorded[0]}
        yield conclude(compute_changes(base, new, Threshold()))[:2]


def test_an_unchanged_program_is_green(compare):
    report = compare(*recorded_runs())
    assert report.green
    assert {change["verdict"] for change in report.summary["changes"]} <= {"no change", "not enough runs"}


@pytest.mark.slow
def test_crashes_in_3_of_8_runs(compare, tmp_path, monkeypatch):
    class Crashing(Warren):
        def answer(self, method):
            if self.phase == "settle":
                raise Unreachable("connection refused", method=method, sent=False, refused=True)
            return super().answer(method)

    monkeypatch.setattr(retries, "GONE_TIMEOUT", 1.0)
    crashed = load_test(Crashing(), "quick", tmp_path)
    base, new = recorded_runs()
    for run in new[1::3]:
        run["run"]["phases"] = crashed["run"]["phases"]
        objective(run, "process-stability").update(verdict="fail", value=1)
        run["judgement"].update(verdict="fail", green=False, summary="fail: Crashed or restarted is 1 (limit = 0)")
    assert not compare(base, new).green


@pytest.mark.slow
def test_a_delete_that_deletes_nothing(compare, tmp_path):
    class Keeping(Warren):
        async def delete(self, service_id):
            await asyncio.sleep(0.001)

    base, new = recorded_runs()
    for side, warren in ((base, Warren()), (new, Keeping())):
        results = load_test(warren, "quick", tmp_path)
        # Only counts are taken over: times depend on how busy this machine is.
        counts = [row for row in results["judgement"]["objectives"] if row["statistic"] == "count"]
        green = all(row["verdict"] != "fail" for row in counts)
        for run in side:
            run["run"]["phases"] = results["run"]["phases"]
            run["judgement"].update(objectives=counts, verdict="pass" if green else "fail", green=green)
    for run in new:
        run["measurements"]["settle"]["delete_time"]["p50"]["value"] /= 10  # there is no commit
    assert not compare(base, new).green


def test_a_stall_in_half_of_the_runs(compare):
    base, new = recorded_runs()
    for run in new[::2]:
        run["measurements"]["latency"]["response_time"]["p99"]["value"] = 300.0
    assert not compare(base, new).green


def test_less_capacity_with_less_memory(compare):
    failure = {"cause": "heartbeats", "of": "warren", "evidence": "heartbeats failed"}
    sides = []
    for version, holds in (("base", 900), ("new", 550)):
        sides.append([stored_runs.run(number, version=version, scenario="capacity") for number in range(5)])
        for number, run in enumerate(sides[-1]):
            memory = {"value": 30 + holds / 20 + number / 3, "unit": "MB", "unjudged": "includes sizes that failed"}
            run["measurements"] = decisions.search(decisions.trial(holds), decisions.trial(holds + 50, failure))
            run["measurements"]["resources"] = {"manager_rss_max": memory}
            judged = decisions.judge(run["measurements"], "capacity")
            run["judgement"] = {**judged, "objectives": judged["judgements"]}
    assert not compare(*sides).green


def test_new_runs_that_are_not_judged(compare):
    base, new = recorded_runs()
    for run in new:
        del run["measurements"]["cost"]
        objective(run, "process-stability").update(verdict="not judged", required=True, value=None)
        run["judgement"].update(verdict="not judged", green=False)
    assert not compare(base, new).green


def test_a_count_that_rises_from_zero(compare):
    base, new = recorded_runs()
    for number, run in enumerate(base + new):
        stored_runs.objective(run, "logged-errors", 0 if number < len(base) else 490 + number, "1")
        objective(run, "logged-errors").update(verdict="pass", limits={"target": 1000, "acceptable": 1000})
    assert not compare(base, new).green


@pytest.mark.slow
def test_a_slowdown_of_10_percent_with_five_runs():
    verdicts = list(random_splits({"api-latency-p50": 1.1, "allocated-per-call": 0.98}, runs=5))
    assert "faster" not in dict(verdicts)
    assert sum(green for _verdict, green in verdicts) <= 0.1 * SPLITS


@pytest.mark.slow
def test_a_slowdown_that_also_delays_the_generator():
    verdicts = random_splits({"api-latency-p50": 1.1, "manager-cpu": 1.1, "send-lag-p50": 1.08}, runs=8)
    assert sum(green for _verdict, green in verdicts) <= 0.1 * SPLITS
