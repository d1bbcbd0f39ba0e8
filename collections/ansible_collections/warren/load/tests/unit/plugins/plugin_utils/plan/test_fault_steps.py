# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One `faults` step brings the steps that measure it, and each fault gets its own verdict."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge import judging, rows
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.plugins.plugin_utils.plan import fault_steps, scenario_files
from ansible_collections.warren.load.plugins.plugin_utils.plan.scenario_files import ScenarioError
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.plugins.plugin_utils.run.load import steps as step_stages
from ansible_collections.warren.load.plugins.plugin_utils.run.load.watch import steady_load_start
from ansible_collections.warren.load.tests.support.observations import observations_of

STEADY = "steps:\n- phase: create\n- phase: await\n- phase: hold\n"
WORKER = "fault_target: worker, fault: pause"


def fault(more="", beside="hold"):
    beside_entry = f"beside: {beside}, " if beside else ""
    return f"- {{phase: faults, {beside_entry}with: {{{WORKER}{more}}}}}\n"


def test_one_step_brings_the_other_two_and_leaves_the_creates_alone(run):
    state = run(STEADY + fault(", fault_count: 2") + "- {phase: latency, beside: hold}\n")
    steps = {step["key"]: step for step in state.schedule.steps}
    assert list(steps)[3:] == ["probe", "faults", "recovery", "probe-2", "faults-2", "recovery-2", "latency"]
    assert steps["faults-2"]["fault"]["after"] == ["probe", "faults", "recovery"]
    assert (steps["hold"]["touches"], steps["recovery-2"]["touches"]) == ([], ["probe-2/probe-end"])
    plan = state.fault_of(steps["faults-2"])
    assert (plan["after"], plan["count"], len(plan["candidates"])) == (15, 1, 2)
    arguments = {key: step_stages.arguments(state, steps[key]) for key in ("create", "recovery-2", "latency")}
    assert (arguments["create"]["rate"], arguments["create"]["concurrency"]) == (0, 1)
    assert (arguments["recovery-2"]["steady"], arguments["recovery-2"]["work_dir"]) == (True, "/work/recovery-2")
    assert (arguments["latency"]["beside_faults"], steps["await"]["probes"]) == (True, True)


def test_a_fault_can_be_a_step_of_its_own(run):
    steps = run(STEADY + fault(beside="")).schedule.steps
    assert [(step["key"], step["beside"]) for step in steps[3:]] == [
        ("faults", ""),
        ("probe", "faults"),
        ("recovery", "faults"),
    ]


def test_one_step_beside_the_first_create_equals_the_three(run):
    short = run("steps:\n- phase: create\n- {phase: faults, beside: create, with: {fault_target: worker}}\n")

    def arguments(state):
        return [step_stages.arguments(state, state.schedule.step(key)) for key in ("create", "probe", "recovery")]

    own = arguments(short)
    assert short.scenario["judge_as"] == "worker-loss"
    assert own == arguments(run("worker-loss"))


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("steps:\n" + fault(beside=""), "needs services"),
        (STEADY + "- {phase: faults, beside: hold}\n", "a fault needs a target"),
        (STEADY + fault(beside="await"), "cannot run beside await"),
        (STEADY + fault(beside="create") * 2, "only one fault step"),
        (STEADY + fault() + "settings: {churn: 10}\n", "churn would change"),
        (STEADY + fault() + "- {phase: throughput, beside: hold}\n", "would distort"),
        (STEADY + fault(", fault_count: 2").replace("pause", "kill"), "Not enough workers are left"),
        (STEADY + fault().replace("pause", "kill") * 2, "Not enough workers are left"),
        (STEADY + fault(", fault_count: 0"), "fault_count is '0'"),
        (STEADY + fault(beside="create") + "settings: {create_rate: 10}\n", "no write would follow the fault"),
    ],
)
def test_a_fault_that_cannot_work_is_refused(run, text, said):
    with pytest.raises(ScenarioError, match=said):
        run(text).read_scenario()


def test_each_fault_gets_its_own_verdict_and_findings(run):
    state = run(STEADY + fault(", fault_count: 2"))
    records = {}
    for suffix, node, start, noticed in (("", "worker-1", 100.0, 35.0), ("-2", "worker-2", 300.0, 70.0)):
        row = {"kind": "pause", "target": node, "host": "localhost", "began": start, "ended": start + 90}
        counts = dict.fromkeys(("expected", "running", "touched", "replaced", "ready_most", "ready_end"), 2)
        recovery = counts | {
            "changes": [{"time": start + noticed, "node": node, "status": "down"}],
            **dict.fromkeys(("last_replaced", "restored_at"), start + noticed + 5),
            "back": {node: start + 92},
            "ended": start + 95,
            "resolution": 1.0,
            "placed_on_lost": 0,
            "why": "",
        }
        records[f"faults{suffix}"] = {"measurements": {"rows": [row], "role": "worker"}}
        records[f"recovery{suffix}"] = {"measurements": recovery}
    measured = fold(state.schedule.steps, records, {}, observations_of(fault_target="worker"))["measurements"]
    wanted = [row for row in rows.load_rows(state.objectives) if row.id in ("worker-detection", "workers-back")]
    judged = judging.judge(
        measured, {}, wanted, scale="small", scenario="soak", steps=state.schedule.separately_judged_steps
    )
    assert {row["id"]: (row["value"], row["verdict"]) for row in judged["judgements"]} == {
        "worker-detection-faults": (35, "pass"),
        "worker-detection-faults-2": (70, "fail"),
        "workers-back-faults": (2, "pass"),
        "workers-back-faults-2": (2, "pass"),
    }
    said = [finding.sentence for finding in find({"measurements": measured}) if finding.id == "workers-down"]
    assert [text.partition(" after")[0] for text in said] == [
        "worker-1 was marked down 35 s",
        "worker-2 was marked down 70 s",
    ]


def test_the_steps_of_a_named_fault_carry_its_name(run):
    steps = run(STEADY + fault().replace("{phase", "{id: first, phase")).schedule.steps
    assert [step["key"] for step in steps[3:]] == ["first-probe", "first", "first-recovery"]


@pytest.mark.parametrize(("settled", "since"), [(True, 500.0), (False, None)])
def test_growth_counts_from_the_last_recovery(run, settled, since):
    schedule = run(STEADY + fault(", fault_count: 2")).schedule
    records = {
        "await": {"measurements": {"settled": True, "last_running": 10.0}},
        "recovery": {"measurements": {"settled": True, "ended": 200.0}},
        "recovery-2": {"measurements": {"settled": settled, "ended": 500.0}},
    }
    assert steady_load_start(SimpleNamespace(schedule=schedule, state=SimpleNamespace(records=records))) == since


def test_a_step_keeps_the_scenarios_target_if_another_step_hits_a_worker():
    text = f"settings: {{fault_target: leader}}\n{STEADY}- {{id: first, phase: faults}}\n{fault()}"
    scenario = scenario_files.parse(text, "mine.yml")
    assert scenario.settings["fault_target"] == "worker"
    assert [step.given["fault_target"] for step in scenario.steps[3:]] == ["leader", "worker"]


def test_a_fault_is_moved_after_a_create_in_a_group():
    text = "steps:\n- steps: [{phase: create}, {phase: await}]\n- steps: [{phase: faults, beside: create}]\n"
    scenario = scenario_files.parse(text, "mine.yml")
    (group,) = fault_steps.moved_after_create(scenario, scenario.steps[1].steps[0]).steps
    assert [(step.id, bool(step.beside)) for step in group.steps] == [
        ("create", False),
        ("faults", False),
        ("await", False),
    ]
