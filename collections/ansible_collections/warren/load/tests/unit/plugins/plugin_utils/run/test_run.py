# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From steps to module calls, and from their records to results and verdicts."""

from __future__ import annotations

import json
import threading

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.engine.resuming import finished_steps
from ansible_collections.warren.load.plugins.module_utils.judge import per_step
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import ObjectiveError, load_rows
from ansible_collections.warren.load.plugins.module_utils.node.state.lock import LEASE_TIMEOUT
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import summary
from ansible_collections.warren.load.plugins.plugin_utils.run.end import unfinished
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.plugins.plugin_utils.run.load import lanes
from ansible_collections.warren.load.plugins.plugin_utils.run.load.steps import arguments as module_arguments
from ansible_collections.warren.load.plugins.plugin_utils.run.load.steps import steps_for_host
from ansible_collections.warren.load.tests.support.journals import as_events

GROWTH = """
steps:
- {phase: create, with: {services: 10}}
- phase: await
- {id: mine, tasks: mine-tasks.yml}
- {id: before, phase: latency}
- {id: grow, phase: create, with: {services: 30, replicas: 1}}
- phase: await
- {id: after, phase: latency}
objectives:
- {id: size, path: steps.mine.size, unit: MB, limits: {target: 5}}
"""


def keys(state):
    return [step["key"] for step in state.schedule.steps]


def calls(milliseconds):
    return {"measurements": {"response_time": summary([milliseconds + n / 1000 for n in range(500)], "ms")}}


def judged(state, records, only=("api-latency-p50", "size")):
    found, schedule = fold(state.schedule.steps, records, {}), state.schedule
    rows = per_step.applicable_objectives(
        load_rows(state.objectives, schedule.separately_judged_steps), "load", schedule.absent_measurements
    )
    rows = [row for row in rows if row.id in only]
    return judge(found["measurements"], found["audit"], rows, scale="small", steps=schedule.separately_judged_steps)


def verdicts(judgement):
    return {row["id"]: row["verdict"] for row in judgement["judgements"]}


def test_later_creates_continue_the_numbers_and_an_await_covers_the_new_services(run):
    state = run(GROWTH)
    assert keys(state) == ["create", "await", "mine", "before", "grow", "await_2", "after"]
    steps = {step["key"]: step for step in state.schedule.steps}
    assert [module_arguments(state, steps[key])["first"] for key in ("create", "await", "grow", "await_2")] == [
        1,
        1,
        11,
        11,
    ]
    assert (state.sizes["services"], state.sizes["containers"]) == (40, 60)


def test_every_round_has_its_own_name_for_its_record_and_samples(run):
    state = run("leak-detection", rounds=3, services=5, settle=90)
    creates = [module_arguments(state, step) for step in state.schedule.steps if step["phase"] == "create"]
    assert [(create["step"], create["first"]) for create in creates] == [
        ("create", 1),
        ("create-2", 6),
        ("create-3", 11),
    ]
    assert (state.sizes["services"], state.sizes["records"]) == (5, 45)
    assert [module_arguments(state, step)["seconds"] for step in state.schedule.steps if step["phase"] == "settle"] == [
        30
    ] * 3
    records = {create["step"]: {"measurements": {"created": 5, "duration": 2.0}} for create in creates}
    found = fold(state.schedule.steps, records, {})
    assert found["measurements"]["create"]["created"] == 15
    assert [(row["name"], row["duration"]) for row in found["phases"][3:6]] == [
        ("create", 6.0),
        ("await", None),
        ("settle", None),
    ]


def test_containers_that_are_awaited_again_are_not_counted_twice(run):
    state = run("steps: [{phase: create}, {phase: await}, {id: again, phase: await}]")
    found = fold(state.schedule.steps, {key: {"measurements": {"running": 150}} for key in ("await", "again")}, {})
    assert found["measurements"]["await"]["running"] == found["measurements"]["steps"]["again"]["running"] == 150


def test_a_step_beside_a_repeated_one_runs_in_each_round_in_its_own_folder(run):
    state = run("steps: [{phase: create, repeat: 2}, {id: reads, phase: latency, beside: create}]")
    assert [(step["key"], step["beside"]) for step in state.schedule.steps] == [
        ("create", ""),
        ("reads", "create"),
        ("create-2", ""),
        ("reads-2", "create-2"),
    ]
    assert [step["key"] for step in steps_for_host(state)] == ["create", "create-2"]
    arguments = module_arguments(state, state.schedule.steps[1])
    assert (arguments["work_dir"], arguments["run_dir"]) == ("/work/reads", "/work")


def test_a_slow_step_fails_although_the_last_one_is_fast(run):
    records = {"before": calls(300), "after": calls(2), "mine": {"measurements": {"size": 4}}}
    assert verdicts(judged(run(GROWTH), records)) == {
        "api-latency-p50-before": "fail",
        "api-latency-p50-after": "pass",
        "size": "pass",
    }


def test_an_objective_on_a_repeated_step_holds_for_every_round(run):
    state = run("steps: [{id: mine, tasks: mine-tasks.yml, repeat: 2}]\n" + GROWTH[GROWTH.index("objectives") :])
    records = {"mine": {"measurements": {"size": 9}}, "mine-2": {"measurements": {"size": 1}}}
    assert verdicts(judged(state, records)) == {"size-mine": "fail", "size-mine-2": "pass"}


def test_latency_and_throughput_in_one_scenario_are_both_judged(run):
    records = {"latency": calls(2), "throughput": {"measurements": {"planned": calls(300)["measurements"]}}}
    assert verdicts(judged(run("steps: [{phase: latency}, {phase: throughput}]"), records)) == {
        "api-latency-p50-latency": "pass",
        "api-latency-p50-throughput": "fail",
    }


def test_a_busy_generator_excuses_only_the_step_that_it_disturbed(run):
    busy = {"generator": {"valid": False, "reasons": ["it was busy"]}}
    fit = {"generator": {"valid": True}}
    records = {"before": calls(300) | {"audit": fit}, "after": calls(300) | {"audit": busy}}
    assert verdicts(judged(run(GROWTH), records))["api-latency-p50-before"] == "fail"


def test_an_own_objective_without_evidence_is_not_green(run):
    judgement = judged(run(GROWTH), {"before": calls(2), "after": calls(2), "mine": {"measurements": {}}})
    assert (judgement["verdict"], judgement["green"]) == ("not judged", False)
    assert "no evidence for Size" in judgement["summary"]


@pytest.mark.parametrize(
    ("path", "said"),
    [
        ("steps.afterr.response_time.p50", "mine.yml, line 11: .*did you mean 'after'"),
        ("steps.after.response_time.p51", "mine.yml, line 11: .*there is no 'p51"),
        ("hold.duration", "no step of the scenario measures"),
    ],
)
def test_an_objective_that_can_never_be_judged_is_refused(run, path, said):
    with pytest.raises(ObjectiveError, match=said):
        judged(run(GROWTH.replace("steps.mine.size, unit: MB", f"{path}, unit: s")), {})


def test_the_lock_outlasts_image_pulls_and_own_tasks(run):
    """Two images, each on 20 hosts and then on 5."""
    hosts = {"container_hosts": [f"worker-{number}" for number in range(25)], "images": ["a:1", "b:1"]}
    plain, pulling = run("load", {"cluster": hosts}), run("load", {"cluster": hosts | {"pull_before": True}})
    assert pulling.lock_expiry == plain.lock_expiry + 4 * 600
    assert (plain.lock_stale_after, pulling.lock_stale_after) == (LEASE_TIMEOUT, LEASE_TIMEOUT + 4 * 600)
    assert run("steps: [{tasks: mine-tasks.yml, timeout: 1h}]").lock_stale_after == LEASE_TIMEOUT + 3600


def journal(state, finished, running=None):
    """The events of a run that was killed in a step, or after the finished ones."""
    steps = {step["key"]: step for step in state.schedule.steps}
    events, kind = [], {"image": "a", "replicas": 1}
    for key in (*finished, *([running] if running else [])):
        mark = {"t": 1.0, "phase": steps[key]["phase"], "step": key}
        events.append(mark | {"event": ev.Begins.TAG, "options": {"services": 1, **kind, "kinds": [kind]}})
        events += (
            [mark | {"event": ev.Ended.TAG, "result": {"measurements": {"duration": 1.0, "first_sent": 1.0}}}]
            if key != running
            else []
        )
    return events


@pytest.mark.parametrize(
    ("count", "running", "said"),
    [
        (2, None, None),
        (3, "before", None),
        (6, "after", None),
        (2, "mine", "before step `mine` had finished"),
        (4, "grow", "before all its containers ran"),
        (5, None, "before all its containers ran"),
    ],
)
def test_a_scenario_resumes_where_no_measurement_is_lost(run, count, running, said):
    state = run(GROWTH)
    steps = [step | {"asked": {"services": 1, "kinds": [{}]}} for step in state.schedule.resume_steps]
    events = journal(state, keys(state)[:count], running)
    if said:
        with pytest.raises(ValueError, match=said):
            finished_steps("r", as_events(events), steps)
    else:
        finished = finished_steps("r", as_events(events), steps)
        state.state.resumed = finished
        assert [step["key"] for step in steps_for_host(state)] == keys(state)[count:]


def test_a_killed_run_is_folded_from_its_journal(run, tmp_path):
    state, folder = run(GROWTH), tmp_path / "run"
    unfinished.begin(
        folder, {"run": {"id": "run"}, "work_dir": "/w", "steps": unfinished.outline(state.schedule.steps)}
    )
    (folder / "samples").mkdir()
    events = journal(state, keys(state)[:4], "grow")
    (folder / "samples/journal.jsonl").write_text("".join(f"{json.dumps(event)}\n" for event in events))
    found = unfinished.options(folder)
    assert found["run"]["incomplete"] == "the run was killed in phase grow"
    statuses = {row["name"]: row["status"] for row in found["phases"]}
    assert [statuses[key] for key in keys(state)] == [*["ok"] * 4, "failed", "skipped", "skipped"]
    assert found["measurements"]["steps"]["mine"]["duration"] == found["measurements"]["create"]["duration"] == 1.0
    assert found["measurements"]["steps"]["grow"]["created"] == 0


def test_a_lane_waits_for_an_event_until_the_other_lane_is_closed_or_overdue(tmp_path, monkeypatch):
    main, other = lanes.Lanes(tmp_path, lanes.MAIN), lanes.Lanes(tmp_path, "other")
    main.busy_for(60)
    threading.Timer(0.2, main.signal, ["create.begun"]).start()
    assert other.wait("create.begun", lanes.MAIN)
    threading.Timer(0.2, main.close).start()
    assert not other.wait("await.begun", lanes.MAIN)
    monkeypatch.setattr(lanes, "GRACE", 0.0)
    other.busy_for(0.2)
    assert not main.wait("reads.ended", "other")
