# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Once a miss is certain, the steps that it would spoil are skipped, and the run has one problem."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.plugins.plugin_utils.report.content import run_problems
from ansible_collections.warren.load.tests.support.runs import FakeHost, Tasks

STEPS = "steps: [{phase: create}, {phase: await}, {phase: scale}, {phase: latency}, {phase: audit_writes}]"
LATER = ("scale", "latency", "audit_writes")
GLOBAL = [
    {"event": "create", "service": "a", "replicas": 1, "mode": "global"},
    {"event": "created", "service": "a", "id": "a"},
    {"event": "containers", "at": 2, "of": {"a": ["1"]}, "on": {"worker-1": ["1"]}},
]
LATE = {"scheduling_latency": {"p99": {"value": 121.0, "unit": "s", "n": 10000}}}
SECOND_ON_A_NODE = {"event": "containers", "at": 7, "of": {"a": ["2"]}, "on": {"worker-1": ["2"]}}


def status(of_worker):
    return {"event": "nodes", "to": {"edge": of_worker}}


@pytest.fixture
def play(run):
    """Runs STEPS, and returns the tasks. The arguments say what `await` returns and journals, and who dies in it."""

    def play(awaited=None, events=(), dies="", checked=None, **settings):
        tasks = Tasks(run(STEPS, **settings))
        lines = (json.dumps({"t": 1, "phase": "create", **event}) + "\n" for event in (*GLOBAL, *events))
        tasks.host.written["/work/journal.jsonl"] = "".join(lines)

        def await_containers(_arguments):
            for process in tasks.run().settings["samplers"][0]["processes"]:
                start = "never" if process["kind"] == dies else process_table.start_time(os.getpid())
                record = {"name": process["name"], "pid": os.getpid(), "start_time": start, "argv_sha256": ""}
                Path(process["pid_file"]).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
                Path(process["pid_file"]).write_text(json.dumps(record))
            return {"measurements": {"duration": 1.0, "settled": True, **(awaited or {})}}

        def run_phase(module, arguments, label, polled):
            result = FakeHost.run_phase(tasks.host, module, arguments, label, polled)
            polled({})
            return result

        tasks.host.answers["preflight"]["workers_ready"] = ["edge"]  # no worker of the hollow fleet
        tasks.host.run_phase = run_phase
        tasks.host.answers["await_containers"] = await_containers
        tasks.host.answers["cleanup"]["measurements"] |= {"invariants": {"services": 1, **(checked or {})}}
        assert tasks.load_test().errors == []
        return tasks

    return play


def skipped(tasks):
    names = [row["name"] for row in tasks.host.results["run"]["phases"] if "skipped_for" in row]
    assert names == [name for name in LATER if not tasks.host.called(name)]
    return names


@pytest.mark.parametrize(
    ("trouble", "spoiled"),
    [
        ({}, []),
        ({"awaited": {"settled": False}}, ["scale"]),
        ({"awaited": LATE}, []),
        ({"awaited": LATE | {"settled": False}}, ["scale", "latency"]),
        ({"awaited": {"lost": 2}}, ["scale", "latency"]),
        ({"events": [SECOND_ON_A_NODE]}, ["scale"]),
        ({"events": [status("down")]}, ["scale"]),
        ({"events": [status("down"), status("ready")]}, []),
        ({"dies": "manager"}, ["scale", "latency"]),
        ({"dies": "other"}, []),
    ],
)
def test_a_certain_miss_skips_the_steps_that_it_would_spoil(play, trouble, spoiled):
    assert skipped(play(**trouble)) == spoiled


@pytest.mark.parametrize(("give_up", "seconds"), [(True, 5.0), (False, None)])
def test_an_overloaded_cluster_that_is_discarded_gets_a_brief_cleanup(play, give_up, seconds):
    (arguments,) = play(LATE | {"settled": False}, give_up=give_up).host.called("cleanup")
    assert (arguments.get("_delete_seconds"), bool(arguments.get("_read_back"))) == (seconds, not give_up)


def test_a_worker_that_the_run_can_spare_is_no_certain_miss(play):
    """Only the end of the run shows whether its host is unreachable, which excuses it."""
    assert skipped(play(events=[status("down")], facts={"cluster": {"workers_to_spare": 1}})) == []


def test_every_step_runs_if_the_user_asks_for_that(play):
    assert skipped(play({"lost": 2, "settled": False}, [SECOND_ON_A_NODE], "manager", give_up=False)) == []


@pytest.mark.parametrize("change", ["disabled: true", "direction: below, limits: {target: 5}"])
def test_what_the_objectives_allow_is_no_miss(play, tmp_path, change):
    (tmp_path / "objectives.yml").write_text(f"- {{id: containers-stable, {change}}}")
    assert skipped(play(events=[SECOND_ON_A_NODE], objectives_file=str(tmp_path / "objectives.yml"))) == []


def test_the_skipped_steps_belong_to_the_problem_that_spoiled_them(play):
    results = play({"lost": 2}, checked={"creates_lost": 2, "deletes_lost": 0}).host.results
    (problem,) = run_problems(results)
    assert (results["judgement"]["verdict"], problem.objectives) == ("fail", ["writes-applied"])
    assert "Steps skipped after this failure: scale, latency." in problem.effects


def test_a_run_with_skipped_steps_is_not_green_if_the_miss_is_not_confirmed(play):
    assert not play(dies="manager").host.results["judgement"]["green"]


@pytest.mark.parametrize(
    ("trouble", "told"),
    [
        ({"dies": "manager"}, ["manager-1 had ended"]),
        ({"dies": "manager", "give_up": False}, []),
        ({"dies": "other"}, []),
    ],
)
def test_a_step_is_told_to_stop_waiting_once_a_node_has_ended(play, trouble, told):
    assert [text for path, text in play(**trouble).host.written.items() if path.endswith(".give-up")] == told
