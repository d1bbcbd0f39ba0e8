# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan lists the verdicts that a run owes, and each gets exactly one."""

from __future__ import annotations

import json

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.records.measurements.profiles import Capture, Profiles
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import latency_summary
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.owed import enforce
from ansible_collections.warren.load.plugins.plugin_utils.phases.folding import FoldInput, Observations
from ansible_collections.warren.load.plugins.plugin_utils.phases.settle import Settle
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.replayed_runs import replay, set_value
from ansible_collections.warren.load.tests.support.runs import Tasks

LOAD = [{"phase": "create"}, {"phase": "await"}]
LATENCY = {"phase": "latency"}


def scenario(*steps, objectives=()):
    return json.dumps({"steps": steps, "objectives": objectives})


def verdicts(results):
    return {row["id"]: row["verdict"] for row in results["judgement"]["objectives"]}


def unproven(results):
    rows = results["judgement"]["objectives"]
    return {row["id"] for row in rows if row.get("required") and row["verdict"] == "not judged"}


def test_a_healthy_run_passes_exactly_what_it_owes(tmp_path):
    results = replay(tmp_path, "load")
    assert results["judgement"]["verdict"] == "pass"
    passed = [name for name, verdict in verdicts(results).items() if verdict == "pass"]
    assert [entry["id"] for entry in results["plan"]["owed"]] == passed


def test_a_slow_round_fails_although_its_id_collides_with_another_steps(tmp_path):
    def slow_second_round(phase, turn, result):
        for spread in ("response_time", "server_time") if (phase, turn) == ("latency", 1) else ():
            set_value(result["measurements"][spread]["p50"], 2002)

    results = replay(tmp_path, scenario(*LOAD, LATENCY | {"repeat": 2}, LATENCY), slow_second_round)
    medians = [row for row in results["judgement"]["objectives"] if row.get("objective") == "api-latency-p50"]
    assert [(row["id"], row["label"], row["verdict"]) for row in medians] == [
        ("api-latency-p50-latency", "API latency p50 (latency)", "pass"),
        ("api-latency-p50-latency-2-2", "API latency p50 (latency-2)", "fail"),
        ("api-latency-p50-latency-2", "API latency p50 (latency_2)", "pass"),
    ]


@pytest.mark.parametrize("name", ["api-latency-p50-before", "fixed-records"])
def test_a_users_objective_keeps_an_id_that_the_run_would_give_to_another(tmp_path, name):
    mine = {"id": name, "path": "create.service_time.p50", "unit": "ms", "limits": {"target": 0.001}}
    text = scenario(*LOAD, LATENCY | {"id": "before"}, LATENCY, objectives=[mine])
    found = verdicts(replay(tmp_path, text, fixed="records"))
    assert found[name] == "fail"
    assert f"{name}-2" in found


def test_a_slow_tail_in_one_round_does_not_hide_a_slow_median_in_another(tmp_path):
    def slow(phase, turn, result):
        if phase == "create":
            set_value(result["measurements"]["service_time"][("p50", "p99")[turn]], (300, 400)[turn])

    mine = {"id": "mine", "path": "create.service_time.p50", "unit": "ms", "limits": {"target": 100}}
    assert verdicts(replay(tmp_path, scenario(*LOAD, *LOAD, objectives=[mine]), slow))["mine"] == "fail"


@pytest.mark.parametrize(
    ("methods", "verdict"),
    [(["ListServices"], "not judged"), (["ListServices", "ListNodes"], "not judged"), (["UpdateService"], "fail")],
)
def test_a_users_objective_for_writes_does_not_vanish(tmp_path, methods, verdict):
    mine = {"id": "mine", "path": "latency.response_time.p50", "each": "write", "unit": "ms"}
    steps = (*LOAD, LATENCY, LATENCY | {"with": {"latency_methods": methods}})
    results = replay(tmp_path, scenario(*steps, objectives=[mine | {"limits": {"target": 0.001}}]))
    assert [found for name, found in verdicts(results).items() if name.startswith("mine")] == [verdict]
    assert results["judgement"]["verdict"] == verdict


@pytest.mark.parametrize(
    ("lost_in", "key", "expected"),
    [
        ("cleanup", "invariants", {"writes-applied", "containers-stable", "containers-running"}),
        ("cleanup", "replies", {"wrong-replies"}),
        ("cleanup", "services_left", {"no-leftover"}),
        ("create", "reads", {"reads-during-create-p50", "reads-during-create-p99"}),
        ("latency", "probes", {"scheduler-latency", "service-creation", "failed-creations"}),
    ],
)
def test_a_step_that_returns_less_is_not_green(tmp_path, lost_in, key, expected):
    def lose(phase, turn, result):
        if (phase, turn) == (lost_in, 0):
            del result["measurements"][key]

    results = replay(tmp_path, scenario(*LOAD, *LOAD, LATENCY), lose)
    assert (results["judgement"]["verdict"], unproven(results)) == ("not judged", expected)


def test_an_rpc_that_was_planned_and_not_timed_is_not_green(tmp_path):
    def lose(phase, _turn, result):
        if phase == "latency":
            result["measurements"]["methods"].pop()

    results = replay(tmp_path, "load", lose, latency_methods=["ListServices", "UpdateService"])
    assert unproven(results) == {"write-latency-p50", "write-latency-p99"}


@pytest.mark.parametrize(
    ("unreadable", "expected"),
    [([], {"manager-memory", "process-stability"}), (["process"], {"manager-memory"}), (["process", "memory"], set())],
)
def test_an_endpoint_owes_only_what_could_be_read_at_the_start(tmp_path, unreadable, expected):
    def no_samples(phase, _turn, result):
        if phase == "watch":
            result["_unreadable"] = {"127.0.0.1:1": unreadable}
        if phase == "resources":
            result["rows"] = []

    results = replay(tmp_path, "load", no_samples, endpoint="127.0.0.1:1", workers=1)
    assert (results["judgement"]["green"], unproven(results)) == (not expected, expected)


@pytest.mark.parametrize(("profiled", "missing"), [(["m2", "w1"], ""), (["m1"], "w1"), ([], "m1, m2, w1")])
def test_profiles_that_were_asked_for_are_owed(profiled, missing):
    entry = {"id": "profiles", "label": "Profiles", "profiled": [["m1", "m2"], ["w1"]]}
    rows = enforce([entry], [], Measurements(profiles=Profiles(captures=[Capture(process=name) for name in profiled])))
    assert [row["note"] for row in rows] == [f"warren_load_profile is set, but {missing} gave none"] * bool(missing)


@pytest.mark.parametrize(("cycles", "late", "expected"), [(59, 0, []), (56, 3, []), (30, 30, ["not judged"])])
def test_churn_must_keep_its_pace(run, cycles, late, expected):
    tasks = Tasks(run("soak", churn=10))
    for stage in ("check", "begin", "inspect", "watch", "prepare"):
        tasks(stage, "localhost")
    entries = [entry for entry in tasks.run().state.plan["owed"] if entry["label"] == "Churn"]
    hold = {"duration": 3600.4, "churn": {"interval": 60.0, "cycles": cycles, "late": late}}
    assert [row["verdict"] for row in enforce(entries, [], Measurements(hold=hold))] == expected


@pytest.mark.parametrize(
    ("seconds", "change", "green"),
    [(5, {"complete": False}, True), (5, {"value": None}, False), (60, {"complete": False}, False)],
)
def test_a_short_p99_is_excused_only_if_it_was_planned_and_measured(tmp_path, seconds, change, green):
    def short(phase, _turn, result):
        if phase == "latency":
            result["measurements"]["window"]["enough"] = False
            result["measurements"]["response_time"]["p99"].update(change)

    assert replay(tmp_path, "load", short, latency_seconds=seconds)["judgement"]["green"] is green


@pytest.mark.parametrize(("promised", "green"), [("hold", True), ("create", False)])
def test_a_users_condition_replaces_the_plan(tmp_path, promised, green):
    def lose(phase, _turn, result):
        if phase == "cleanup":
            del result["measurements"]["services_left"]

    text = scenario(*LOAD, objectives=[{"id": "no-leftover", "promised": promised}])
    assert replay(tmp_path, text, lose)["judgement"]["green"] is green


@pytest.mark.parametrize(("scenarios", "green"), [([], True), (["load"], False)])
def test_a_users_objective_for_a_missing_phase_is_named(tmp_path, scenarios, green):
    mine = {"id": "mine", "path": "hold.duration", "unit": "s", "direction": "below", "limits": {"target": 1}}
    texts = dict.fromkeys(("sentence", "source", "statistic"), "mine")
    (tmp_path / "objectives.yml").write_text(json.dumps([mine | texts | {"scenarios": scenarios}]))
    results = replay(tmp_path, "load", objectives_file=str(tmp_path / "objectives.yml"))
    assert (verdicts(results)["mine"], results["judgement"]["green"]) == ("not judged", green)
    assert any(note.startswith("Objective 'mine' is not judged: it reads hold") for note in results["plan"]["notes"])


def test_slower_reads_in_the_cleanup_do_not_hide_unanswered_ones_in_a_settle_step():
    reads = {"settle": latency_summary([1.0] * 10, 20), "cleanup": latency_summary([2.0] * 10, 0)}
    measurements = {phase: {"reads": {"response_time": times}} for phase, times in reads.items()}
    folded = Settle().fold(FoldInput([], {}, Observations(), load(Measurements, measurements)))
    rows = load_rows([row for row in built_in_objectives() if row["id"] == "reads-during-delete-p50"])
    assert [judge(found, {}, rows, scale="small")["green"] for found in (measurements, folded)] == [True, False]


def owed(run, start=None):
    """Return the ids of the verdicts that a run owes. ``start`` is added to the sampler's first answer."""
    tasks = Tasks(run)
    tasks.host.answers["sampler"] |= start or {}
    for stage in ("check", "begin", "inspect", "watch", "prepare"):
        assert not tasks(stage, "localhost").get("failed")
    return {entry["id"] for entry in tasks.run().state.plan["owed"]}


@pytest.mark.parametrize(("load", "expected"), [(LOAD, True), ([], False)])
def test_a_memory_trend_is_owed_only_after_a_load(run, load, expected):
    assert ("memory-bounded" in owed(run(scenario(*load, LATENCY), latency_seconds=600))) is expected


@pytest.mark.parametrize(
    ("rounds", "start", "expected"),
    [
        (2, {"image_at_hand": True}, {"leaked-heap", "leaked-containers"}),
        (1, {"image_at_hand": True}, {"leaked-containers"}),
        (2, {}, {"leaked-heap"}),  # containerd does not answer
    ],
)
def test_leaks_are_owed_only_with_enough_rounds_and_everything_in_view(run, rounds, start, expected):
    leaks = run("leak-detection", {"cluster": {"container_hosts": ["localhost"]}}, rounds=rounds)
    assert owed(leaks, start) & {"leaked-heap", "leaked-containers"} == expected
