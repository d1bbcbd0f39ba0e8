# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real rounds of the simulator on loopback, with the controller's folding and judging."""

from __future__ import annotations

import asyncio
import json
import os
import signal
import sys
from collections import Counter

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.side_by_side import round_load, trace
from ansible_collections.warren.load.plugins.module_utils.generator.side_by_side.side import Side
from ansible_collections.warren.load.plugins.module_utils.node.processes import watched_stop
from ansible_collections.warren.load.plugins.plugin_utils.compare import sizes
from ansible_collections.warren.load.plugins.plugin_utils.compare.compared_measures import readings
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports import two_sets
from ansible_collections.warren.load.plugins.plugin_utils.compare.sets import RunSet, abort_reason
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold
from ansible_collections.warren.load.plugins.plugin_utils.report import banner
from ansible_collections.warren.load.plugins.plugin_utils.series.round_runner import RoundBatch
from ansible_collections.warren.load.plugins.plugin_utils.series.sides import RoundLoad
from ansible_collections.warren.load.tests.support import panics
from ansible_collections.warren.load.tests.support.rounds import QUICK, Comparison, on_loopback

pytestmark = pytest.mark.slow


def compare(folder, say=lambda phase, sides: None, variables=(), **settings):
    return Comparison(folder, lambda spec: {"sides": on_loopback(spec, say)}, variables, **QUICK | settings)


def failed(document):
    exact = (row for row in document["judgement"]["objectives"] if row["direction"] == "equal")
    return {row["id"] for row in exact if row["verdict"] == "fail"}


def test_both_sides_get_the_same_calls_and_ordinary_results(tmp_path):
    comparison = compare(tmp_path)
    base, new = comparison.play().values()
    assert base["measurements"]["latency"]["calls"] == new["measurements"]["latency"]["ok"]
    for document in (base, new):
        assert failed(document) == set()
        assert [(phase["name"], phase["status"]) for phase in document["run"]["phases"]] == [
            (name, "ok") for name in ("create", "await", "latency", "settle")
        ]
        assert document["measurements"]["invariants"]["containers_running"] == 8
        assert document["measurements"]["replies"]["checked"] > 0
        assert document["measurements"]["replies"]["read_back"] > 0
        assert {measure.id for measure in readings(document)} >= {
            *("api-latency-p50", "create-p50", "delete-p50", "heartbeat-p50", "manager-memory", "manager-log")
        }
    assert len(list(comparison.series.folder.glob("*/*/samples/latency-samples.csv.gz"))) == 2


def test_a_large_round_times_only_its_last_writes_and_needs_no_container(tmp_path, monkeypatch):
    monkeypatch.setattr(round_load, "TIMED_WRITES", 5)
    document = compare(tmp_path).play(RoundLoad(30, 0, 2, running_seconds=0.5))["new"]
    measured = document["measurements"]
    assert failed(document) == set()
    assert (measured["create"]["created"], measured["create"]["reads"]["calls"]) == (30, 5)
    assert measured["settle"]["reads"]["calls"] == 5
    assert "read_back" not in measured["replies"]
    assert measured["latency"]["calls"] - measured["cost"]["cpu_per_call"]["n"] == 25


def test_creates_and_deletes_are_traced_apart_and_in_a_half_full_cluster(tmp_path, monkeypatch):
    for name in ("SECONDS", "CHURN_SECONDS"):
        monkeypatch.setattr(trace, name, 0.2)
    sides = {}
    comparison = compare(tmp_path, lambda _phase, running: sides.update(running))
    (comparison.series.folder / "logs").mkdir()
    comparison.rounds.trace(RoundBatch(comparison.series, comparison.rounds.load), ["DeleteService", "GetService"])
    folder = comparison.series.folder / "traces/new"
    reads, cycles = (json.loads((folder / f"{name}.json").read_bytes())["calls"] for name in ("trace", "trace-churn"))
    counts = Counter(sides["new"].methods)
    assert cycles > 0
    assert (counts["GetService"] >= reads > 0, counts["CreateService"]) == (True, 4 + cycles)
    assert counts["DeleteService"] == 2 + cycles


def test_a_manager_that_dies_breaks_the_round_off_and_only_its_side_gets_results(tmp_path):
    def kill(phase, sides):
        if phase == "latency":
            os.kill(sides["new"].pid, signal.SIGKILL)
            os.waitpid(sides["new"].pid, 0)

    comparison = compare(tmp_path, kill)
    ((name, document),) = comparison.play().items()
    assert (name, "process-stability" in failed(document)) == ("new", True)
    (error,) = (phase["error"] for phase in document["run"]["phases"] if phase["name"] == "round")
    assert error in abort_reason(document)
    assert "\nnew: " in (comparison.series.folder / "logs/round.log").read_text()


@pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")
def test_a_manager_that_has_exited_keeps_its_cpu_time(tmp_path):
    readings = []

    def kill(phase, sides):
        if phase == "latency":
            readings.append(sides["new"].cpu_seconds())
            os.kill(sides["new"].pid, signal.SIGKILL)
            os.waitpid(sides["new"].pid, 0)
            readings.append(sides["new"].cpu_seconds())

    compare(tmp_path, kill).play()
    assert 0 < readings[0] == readings[1]


def test_a_manager_that_loses_its_start_up_race_five_times_in_a_row_still_runs(tmp_path):
    starts = tmp_path / "starts"

    def answer(spec):
        spec["sides"][0]["manager"]["argv"][:0] = panics.crashing(starts, 5, panics.KNOWN)
        return {"sides": on_loopback(spec, lambda phase, sides: None)}

    documents = Comparison(tmp_path, answer, **QUICK).play()
    counts = [document["measurements"]["manager_starts"] for document in documents.values()]
    assert sorted((count["attempts"], count["known_panics"]) for count in counts) == [(1, 0), (6, 5)]
    assert [failed(document) for document in documents.values()] == [set(), set()]


@pytest.mark.parametrize("name", ["base", "new"])
def test_one_other_crash_is_shown_with_its_stack_and_blamed_on_its_side(tmp_path, name):
    def answer(spec):
        (side,) = (side for side in spec["sides"] if side["name"] == name)
        side["manager"]["argv"][:0] = panics.crashing(tmp_path / "starts", 1, panics.OTHER)
        return {"sides": on_loopback(spec, lambda phase, sides: None)}

    (document,) = Comparison(tmp_path, answer, **QUICK).play().values()
    sides = {"base": RunSet(), "new": RunSet(), name: RunSet(errors=["broke off"], broken=[document])}
    size = sizes.judge(sizes.SizeRounds("nodes", "100 nodes", *sides.values(), RunSet(), tmp_path, False), Threshold())
    small, large = (
        two_sets.report(*sides.values(), Threshold()),
        two_sets.report(RunSet(), RunSet(), Threshold(), sizes=[size]),
    )
    assert [small.verdict == "fails", size.verdict == "fails"] == [name == "new"] * 2
    for report in (small, large):
        assert any(panics.FRAME in "".join(problem.stack) for problem in report.problems) == (name == "new")
        assert panics.FRAME in banner.render(banner.report_lines(report))
        assert name == "base" or panics.FRAME in report.suite.cases[-1].text


def test_a_manager_that_panics_at_its_stop_fails_its_side_and_keeps_its_log(tmp_path, monkeypatch):
    def answer(spec):
        (side,) = (side for side in spec["sides"] if side["name"] == "new")
        side["binary"] = "warren"
        return {"sides": on_loopback(spec, lambda phase, sides: None)}

    monkeypatch.setattr(watched_stop._Log, "after", lambda _log: panics.OTHER)
    comparison = Comparison(tmp_path, answer, **QUICK)
    documents = comparison.play()
    base, new = documents["base"], documents["new"]
    assert (failed(base), failed(new)) == (set(), {"clean-stop"})
    (log,) = comparison.series.folder.glob("new/*/logs/*.log")
    assert log.read_text().endswith(panics.OTHER)
    report = two_sets.report(*(RunSet([side], folders=[tmp_path]) for side in (base, new)), Threshold(5))
    assert report.verdict == "fails"
    assert panics.FRAME in banner.render(banner.report_lines(report))


def test_a_manager_that_dies_once_it_seemed_ready_crashed_at_start_up(tmp_path, monkeypatch):
    async def die(side):
        os.kill(side.pid, signal.SIGKILL)
        await asyncio.to_thread(os.waitpid, side.pid, 0)
        raise side.break_off("connection refused")

    monkeypatch.setattr(Side, "admit", die)
    assert [crash["node"] for crash in compare(tmp_path).play()["new"]["measurements"]["start_crashes"]] == [
        "manager-1"
    ]


def test_a_manager_that_does_not_start_is_named(tmp_path):
    documents = compare(tmp_path, variables={"manager_program": ["sh", "-c", "echo panic: early; exit 3"]}).play()
    assert [
        "exit code 3 before it was ready. Its log says: panic: early" in abort_reason(document)
        for document in documents.values()
    ] == [True] * 2


def test_managers_that_demand_client_certificates_are_compared(tmp_path):
    def answer(spec):
        spec["sides"][0]["manager"]["argv"] += ["--defect", "client-certificates"]
        return {"sides": on_loopback(spec, lambda phase, sides: None)}

    documents = Comparison(tmp_path, answer, **{**QUICK, "dialect": "containers"}).play()
    assert [failed(document) for document in documents.values()] == [set(), set()]
