# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that scale or update services: their sizes, and what is refused before a run."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.phases import PHASES
from ansible_collections.warren.load.plugins.plugin_utils.phases.planned_load import PlannedLoad, StepError
from ansible_collections.warren.load.plugins.plugin_utils.plan import scenario_files
from ansible_collections.warren.load.plugins.plugin_utils.run.load.steps import arguments as module_arguments
from ansible_collections.warren.load.plugins.plugin_utils.run.load.watch import steady_load_start

RUNNING = "steps:\n- phase: create\n- phase: await\n"


def arguments(state, *names):
    steps = [step for step in state.schedule.steps if step["phase"] in ("scale", "rolling_update")]
    return [tuple(module_arguments(state, step)[name] for name in names) for step in steps]


def test_sizes_follow_the_steps(run):
    steps = "- {phase: scale, repeat: 2}\n- {phase: create, with: {services: 1}}\n- phase: await\n"
    state = run(RUNNING + steps + "- {phase: scale, with: {scale_to: initial}}\n", services=5, replicas=3)
    scaling = [state.schedule.options(step) for step in state.schedule.steps if step["phase"] == "scale"]
    sizes = [(options["containers_before"], options["containers"]) for options in scaling]
    assert sizes == [(15, 30), (30, 60), (63, 18)]
    assert (state.sizes["containers"], state.sizes["records"], state.schedule.methods) == (63, 63, ["UpdateService"])
    assert arguments(state, "to", "deadline") == [("double", 600), ("double", 1200), ("initial", 1050)]
    assert arguments(run("scale", scale_to=10), "to") == [("10",), ("initial",)]


def test_a_tag_is_made_up_only_if_no_worker_pulls_it(run):
    assert arguments(run("rolling-update"), "image", "retag") == [("", True)]
    for cluster in ({"container_hosts": ["worker-1"]}, {"sandbox": False}):
        assert arguments(run("rolling-update", {"cluster": cluster}), "image", "retag") == [("", False)]
        with pytest.raises(
            scenario_files.ScenarioError, match=r"warren_load_update_image is 'nginx:2', which names no registry"
        ):
            run("rolling-update", {"cluster": cluster}, update_image="nginx:2").read_scenario()


@pytest.mark.parametrize(
    ("text", "line", "said"),
    [
        ("steps:\n- phase: scale\n", 2, "add a `create` step before it"),
        ("steps:\n- phase: create\n- phase: rolling_update\n", 3, "add an `await` step before it"),
        (f"{RUNNING}- phase: scale\n  with:\n    scale_to: 0\n", 6, "Warren takes 0 to mean no change"),
        (f"{RUNNING}- {{phase: scale, with: {{scale_to: 2.5}}}}\n", 4, "give a number of replicas"),
        (f"{RUNNING}- {{phase: scale, with: {{scale_to: false}}}}\n", 4, "give a number of replicas"),
        (f"{RUNNING}- {{phase: scale, with: {{scale_to: 5}}, repeat: 2}}\n", 4, "already the replica count"),
        (f"{RUNNING}- {{phase: scale, repeat: 30}}\n", 4, "more than 100000 replicas"),
        (f"{RUNNING}- phase: scale\n- {{id: more, phase: create, beside: scale}}\n", 5, "changes the services"),
        (
            f"{RUNNING}- phase: scale\n- {{phase: latency, beside: scale, with: {{latency_methods: UpdateService}}}}\n",
            5,
            "would undo",
        ),
        (f"{RUNNING}- phase: scale\n- {{phase: hold, with: {{churn: 10}}}}\n", 5, "churn would undo"),
        (f"{RUNNING}- phase: rolling_update\nsettings: {{scale: medium}}\n", 4, "no RPC UpdateServiceImage"),
    ],
)
def test_a_step_that_cannot_work_is_refused(run, tmp_path, text, line, said):
    with pytest.raises(scenario_files.ScenarioError) as caught:
        run(text).read_scenario()
    assert str(caught.value).startswith(f"{tmp_path}/mine.yml, line {line}: ")
    assert said in str(caught.value)


def test_the_load_is_steady_only_after_a_scale_step(run):
    records = {
        "await": {"measurements": {"settled": True, "last_running": 10.0}},
        "scale": {"measurements": {"unconverged": 0, "started": 12.0, "duration": 30.0}},
    }
    state = run(f"{RUNNING}- phase: scale\n- phase: hold\n")
    state.state.records.update(records)
    assert steady_load_start(state) == 42.0


def test_steps_that_run_together_share_one_set_of_probes(run):
    steps = "- {id: a, phase: latency}\n- {id: b, phase: latency, beside: a}\n- {id: c, phase: latency}\n"
    assert [step["id"] for step in run(RUNNING + steps).schedule.steps if step["probes"]] == ["a", "c"]


@pytest.mark.parametrize(("ours", "archive", "served"), [(True, "/a", True), (False, "/a", False), (True, "", False)])
def test_an_update_knows_whether_our_registry_runs(run, ours, archive, served):
    cluster = {"container_hosts": ["worker-1"], "ours": ours, "image_archive": archive}
    assert arguments(run("rolling-update", {"cluster": cluster}), "_own_registry") == [(served,)]


TAGGED, PINNED = "127.0.0.1:5000/sleep:1", "example.org/app:1"


@pytest.mark.parametrize(
    ("changes", "target", "warns"),
    [
        ({"retag": True}, "of their image", False),
        ({"images": [TAGGED], "own_registry": True}, "of their image", False),
        ({"images": [TAGGED, PINNED], "own_registry": True}, "of their image where possible", True),
        ({}, "to their current image", True),
        ({"update_image": "example.org/app:2"}, "to example.org/app:2", False),
    ],
)
def test_the_plan_names_the_image_of_an_update(changes, target, warns):
    options = {"retag": False, "own_registry": False, "images": [PINNED], "update_image": ""}
    options |= {"containers": 10, "bystanders": 4, "registry_hosts": []}
    (_label, text), *notes = PHASES["rolling_update"].describe(options | changes)
    assert text.startswith("all services but the bystanders at once, 6 containers, to ")
    assert text.endswith(target)
    assert [f"redeploys {PINNED} unchanged" in note for _label, note in notes] == ([True] if warns else [])


def test_a_build_with_the_dialect_tasks_gets_no_rolling_update():
    with pytest.raises(StepError, match="UpdateServiceImage"):
        PHASES["rolling_update"].change(PlannedLoad(), {"dialect": "tasks", "simulated": False})


def test_a_scenario_without_load_has_no_steady_load(run):
    assert steady_load_start(run("steps: [{phase: latency}]")) is None


def test_a_delete_step_that_never_ran_begins_no_steady_load():
    delete = PHASES["delete"]
    assert delete.steady_since(delete.result_of({})) is None
    assert delete.steady_since(delete.result_of({"started": 40.0, "duration": 2.0})) == 42.0
