# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A killed run and a scenario file of release 55f977f3 mean today what they meant then.

``interrupted`` has the results folder and the run's state after a kill -9 in the phase latency, with Warren v1.6.0.
Its reported.json is the results.json that the release's report.yml made of them. ``scenario`` has a scenario file, and
the begun.json of the release's run of it. Paths and the machine's id were replaced.
"""

import shutil

import pytest

from ansible_collections.warren.load.plugins.action import render
from ansible_collections.warren.load.tests.support.results_rules import results_problems
from ansible_collections.warren.load.tests.support.runs import Tasks, make_run
from ansible_collections.warren.load.tests.support.stored_runs import UNPACKED, leaves
from ansible_collections.warren.load.tests.unit.plugins.action.conftest import make_action

from .reading import assert_shows_whole_run, outcomes, read_json

STORED = UNPACKED / "55f977f3"


@pytest.fixture
def killed(tmp_path):
    """The run's results folder, in a copy whose state folder has moved with it."""
    copy = shutil.copytree(STORED / "interrupted", tmp_path / "interrupted")
    (begun,) = copy.glob("results/*/begun.json")
    begun.write_text(begun.read_text().replace("/var/lib/warren-load", str(copy / "state")))
    return begun.parent


def test_the_killed_run_gives_its_report(killed):
    result = make_action(render, {"results_dir": str(killed.parent)}).run(task_vars={})
    assert (result["verdict"], result["green"]) == ("error", False)
    document, stored = read_json(killed / "results.json"), read_json(STORED / "interrupted/reported.json")
    assert "killed in phase latency; last progress: 716 of 2000 calls" in document["run"]["incomplete"]
    assert document["run"]["phases"] == stored["run"]["phases"]
    assert stored["measurements"].keys() >= {"create", "await", "latency"}
    measured, expected = dict(leaves(document["measurements"])), dict(leaves(stored["measurements"]))
    expected = {path: value for path, value in expected.items() if value != "no run measures it"}  # all have a rule now
    assert {path: measured.get(path) for path in expected} == pytest.approx(expected)
    assert results_problems(killed) == []
    assert_shows_whole_run(killed, document)
    assert "error" in outcomes(killed)["warren.load.phases", "latency"]


def test_the_scenario_file_plans_the_same_steps(tmp_path):
    shutil.copy(STORED / "scenario/note.yml", tmp_path)
    tasks = Tasks(make_run(tmp_path, (STORED / "scenario/mix.yml").read_text(), clock_factor=20))
    for stage in ("check", "begin", "prepare"):
        assert not tasks(stage).get("failed")
    state, stored = tasks.run().state, read_json(STORED / "scenario/begun.json")
    steps = state.checked["scenario"]["steps"]
    assert [{name: step[name] for name in stored["steps"][0]} for step in steps] == stored["steps"]
    for name in ("services", "replicas", "containers"):
        assert state.plan[name] == stored["plan"][name]
    for step in ("grow", "hold"):
        assert state.plan["seconds"][step] == stored["plan"]["seconds"][step]
    calls = [{row["id"]: row["n"] for row in plan["samples"]} for plan in (state.plan, stored["plan"])]
    assert calls[0] == calls[1]
    limits = {row["id"]: row.get("limits") for row in state.objectives}
    assert limits["resize-time"] == {"target": 30}
