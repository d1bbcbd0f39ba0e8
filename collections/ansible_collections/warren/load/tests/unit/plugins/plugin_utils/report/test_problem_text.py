# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A problem states each fact once, and only what was measured."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.records.audit import RunAudit
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.explain.families import writes
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence
from ansible_collections.warren.load.plugins.plugin_utils.report.problems import problems
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives

ROWS = {row.id: row for row in load_rows(built_in_objectives())}
NO_CONTAINER_RAN = {"expected": 9, "running": 0, "settled": False, "nodes_ready": 0, "states": {"failed": 9}}
GAVE_UP = {"name": "await", "status": "failed", "error": "no worker has been ready for 60 s"}


def problem_of(measurements, *objectives, phases=(), scenario="load"):
    judged = judge(measurements, {}, [ROWS[name] for name in objectives], scale="small", scenario=scenario)
    document = {
        "run": {"phases": list(phases)},
        "measurements": load(Measurements, measurements),
        "audit": RunAudit(),
        "judgement": {"verdict": "fail", "objectives": judged["judgements"]},
    }
    document = document_with(document)
    (problem,) = problems(document, find(document))
    return problem


def test_the_containers_of_a_silent_worker_are_reported_once():
    measurements = {
        "await": NO_CONTAINER_RAN,
        "workers": {"lost": 1, "lost_names": ["worker-1"], "silent": {"worker-1": 60}},
        "containers": {"died": 9, "came": 0},
        "invariants": {"containers_changed": 9, "containers_ended": 9, "examples": {"containers": ["a"]}},
    }
    objectives = ("workers-kept", "containers-running", "containers-stable", "containers-died")
    problem = problem_of(measurements, *objectives, phases=[GAVE_UP])
    assert problem.evidence == [
        "Warren recorded no new heartbeat of worker-1 for at least 60 s.",
        "0 of 9 containers ran (the others: 9 failed).",
    ]
    assert problem.effects == []


def test_failed_starts_are_not_reported_as_changes_too():
    reason = {"text": "no namespace", "count": 27, "processes": ["worker-1"]}
    measurements = {
        "await": NO_CONTAINER_RAN | {"nodes_ready": 1},
        "failed_starts": {"expected": 9, "started": 0, "attempts": 27, "is_cause": True, "reasons": [reason]},
        "invariants": {"containers_changed": 27, "containers_ended": 27, "examples": {"containers": ["a"]}},
    }
    problem = problem_of(measurements, "containers-running", "containers-stable", phases=[GAVE_UP])
    assert (problem.title, problem.effects) == ("0 of 9 containers started.", [])


def test_workers_that_stay_ready_without_a_heartbeat_are_not_said_to_be_away():
    measurements = {
        "loss": {"returned": {"value": 196, "unit": "s", "n": 2, "low": 196, "at_least": True}},
        "recovery": {"back": {"worker-1": None, "worker-2": 5.0}, "changes": []},
    }
    problem = problem_of(measurements, "workers-back", scenario="worker-loss")
    assert problem.title == "196 s after the fault, Warren listed worker-1 as ready, but without a new heartbeat."
    assert problem.advice == ""


def test_a_lost_delete_says_that_the_service_came_back():
    times = {"outcome": "acknowledged", "sent": 0, "answered": 1}
    raced = [{"kind": "update", "fields": {"image": "b"}, **times}, {"kind": "delete", "fields": {}, **times}]
    race = {"service": "canary", "writes": raced, "record": {"image": "b", "env": {"K": "v"}}}
    document = {
        "measurements": {
            "defect_signs": {"races": {"examples": [race]}},
            "defects": {"lost-updates": {"state": "seen", "note": "1 race lost a write"}},
        },
        "judgement": {"objectives": [{"id": "fixed-lost-updates", "failing": True, "verdict": "fail"}]},
    }
    (finding,) = writes.lost_updates(Evidence(document))
    assert finding.details[-1] == "The deleted service came back: GetService then returned image b and env K=v."


def test_a_surplus_comes_before_the_stops_that_remove_it():
    counts = {"containers_changed": 50, "containers_ended": 50, "containers_extra": 50}
    invariants = counts | {"surplus_first": True, "examples": {"containers": ["a"]}}
    assert problem_of({"invariants": invariants}, "containers-stable").title == (
        "Warren created 50 containers beyond the services' replicas, and 50 containers then ended."
    )


def killed(unreplaced, **more):
    time = {"value": 91, "unit": "s", "low": 91, "at_least": True}
    return {
        "kill_containers": {"killed": 3, "unreplaced": unreplaced, "still_running": unreplaced, "time": time} | more
    }


@pytest.mark.parametrize(("unnoticed", "told"), [(3, 0), (2, 1)])
def test_killed_containers_that_warren_did_not_notice_are_told_once(unnoticed, told):
    gave_up = {"name": "kill_containers", "status": "failed", "error": "no container has changed for 90 s"}
    measurements = killed(3) | {"containers": {"noticed": 0, "unnoticed": unnoticed}}
    problem = problem_of(measurements, "containers-noticed", "containers-replaced", phases=[gave_up])
    assert problem.title.startswith(f"Warren still reported {unnoticed} dead containers")
    assert [text[:20] for text in problem.evidence[1:]] == ["In the step `kill_co"] * told
    assert problem.effects == []


def test_an_exit_that_warren_misreported_after_a_worker_s_crash_is_no_second_problem():
    ends = [{"id": "c", "signal": "SIGTERM", "state": "failed"}]
    worker = {"name": "worker-1", "kind": "worker", "ended": True}
    measurements = killed(0, ends=ends, exit_code=0, terminated="c", reported=1, misreported=1)
    measurements["resources"] = {"workers": [worker], "ended": {"value": 1, "unit": "processes"}}
    problem = problem_of(measurements, "process-stability", "exit-states")
    assert problem.objectives == ["process-stability", "exit-states"]


@pytest.mark.parametrize(("surplus_first", "main"), [(True, "containers-stable"), (False, "containers-died")])
def test_the_exits_of_surplus_containers_do_not_lead(surplus_first, main):
    counts = {"containers_changed": 3, "containers_ended": 3, "containers_extra": 3}
    invariants = counts | {"surplus_first": surplus_first, "examples": {"containers": ["a"]}}
    containers = {"died": 3, "deaths": [{"host": "node-1", "exit_code": 143, "count": 3}]}
    problem = problem_of({"invariants": invariants, "containers": containers}, "containers-stable", "containers-died")
    assert problem.objectives[0] == main
