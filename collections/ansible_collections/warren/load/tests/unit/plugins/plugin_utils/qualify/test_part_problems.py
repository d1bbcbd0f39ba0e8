# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which problems of different parts are shown as one."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Finding
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes.start_crashes import frames
from ansible_collections.warren.load.tests.support.scorecards import Stored


@pytest.fixture
def stored(tmp_path):
    return Stored("with-hybrid", tmp_path)


def refuse(stored, part, restating_id, other_id):
    """Give a part one miss, a finding that restates it, and an earlier finding about another objective."""
    stored.miss(part, "calls-refused")
    stored.runs[part]["findings"] += [
        Finding(other_id, "problem", "another finding", families=["refusals"], objective="containers-running").row(),
        Finding(restating_id, "problem", "the miss in detail", objective="calls-refused").row(),
    ]


@pytest.mark.parametrize(
    ("second", "problems"),
    [(("rpc-refused-GetService", "heartbeats"), 1), (("rpc-refused-GetNode", "not-running"), 2)],
    ids=["the same refusal", "another refusal"],
)
def test_the_finding_that_restates_a_miss_decides_whether_two_parts_failed_alike(stored, second, problems):
    refuse(stored, "load", "rpc-refused-GetService", "not-running")
    refuse(stored, "services", *second)
    assert len(stored.card().problems) == problems


NIL_MAP = ["panic: assignment to entry in nil map", "manager.(*Tokens).Add (token.go:40)"]
INDEX = ["panic: index out of range [3]", "scheduler.pick (scheduler.go:211)"]


def crash(stored, part, *stacks):
    """Let a process of a part panic with each stack."""
    stored.miss(part, "process-stability", value=len(stacks))
    run = stored.runs[part]
    run["measurements"]["resources"]["workers"] = []
    for number, stack in enumerate(stacks):
        row = {"name": f"worker-{number}", "kind": "worker", "ended": True, "log": {"crash": stack}}
        run["measurements"]["resources"]["workers"].append(row)
        title, details = f"{row['name']} crashed during the run", [stack[0], *frames(stack)]
        crashed = Finding("process-ended", "problem", title, objective="process-stability", details=details)
        run["findings"].append(crashed.row())


def panics(stored):
    return [problem.stack[0] for problem in stored.card().problems]


@pytest.mark.parametrize(("part", "row"), [("power-cut", "power-cut"), ("worker", "others"), ("hybrid", "hybrid")])
def test_another_panic_in_a_later_part_is_a_second_problem(stored, part, row):
    crash(stored, "load", NIL_MAP)
    crash(stored, part, INDEX)
    assert panics(stored) == [NIL_MAP[0], INDEX[0]]
    assert stored.row(row).state == "failed"


def test_a_panic_at_the_same_place_is_one_problem_whatever_its_values(stored):
    crash(stored, "load", INDEX)
    crash(stored, "power-cut", ["panic: index out of range [7]", INDEX[1]])
    assert (panics(stored), len(stored.outcome()[1])) == ([INDEX[0]], 1)


def test_another_panic_in_the_same_run_is_a_second_problem(stored):
    crash(stored, "load", NIL_MAP, INDEX, NIL_MAP)
    crash(stored, "power-cut", INDEX)
    assert (panics(stored), len(stored.outcome()[1])) == ([NIL_MAP[0], INDEX[0]], 1)


@pytest.mark.parametrize(("fields", "problems"), [(["env"], 1), (["env", "image"], 2), (["ports"], 2)])
def test_another_wrong_field_in_a_later_part_is_a_second_problem(stored, fields, problems):
    for part, wrong in (("load", ["env"]), ("worker", fields)):
        stored.miss(part, "wrong-replies")
        stored.runs[part]["measurements"]["replies"]["fields"] = wrong
    assert len(stored.card().problems) == problems


@pytest.mark.parametrize(("methods", "problems"), [(["GetNode"], 1), (["ListVolumes"], 2)])
def test_wrong_replies_without_a_field_are_told_apart_by_their_rpc(stored, methods, problems):
    for part, wrong in (("load", {"fields": ["id"], "methods": ["GetNode"]}), ("services", {"methods": methods})):
        stored.miss(part, "wrong-replies")
        stored.runs[part]["measurements"]["replies"] |= wrong
    assert len(stored.card().problems) == problems


def refuse_calls(stored, part, *methods):
    stored.miss(part, "calls-refused")
    run = stored.runs[part]
    for row, method in zip(run["measurements"]["rpcs"]["rows"], methods, strict=False):
        row |= {"method": method, "refused": 1}
        refusal = Finding(f"rpc-refused-{method}", "problem", f"{method} failed", objective="calls-refused")
        run["findings"].append(refusal.row() | {"sign": method})


@pytest.mark.parametrize(
    ("refused", "titles", "rows"),
    [
        ({"worker": ["GetNode"]}, [], []),
        ({"worker": ["DeleteService"]}, ["worker: DeleteService failed."], ["worker"]),
        ({"worker": ["GetNode", "DeleteService"]}, ["worker: DeleteService failed."], ["worker"]),
        ({"services": ["GetIngress"], "worker": ["GetIngress", "GetNode"]}, ["services: GetIngress failed."], []),
    ],
)
def test_a_call_that_no_earlier_part_saw_refused_is_a_further_problem(stored, refused, titles, rows):
    for part, methods in {"load": ["GetNode"], **refused}.items():
        refuse_calls(stored, part, *methods)
    assert [problem.title for problem in stored.card().problems] == ["load: GetNode failed.", *titles]
    assert stored.outcome() == ("fail", ["replies", *rows])


def in_ticker(*callers):
    return ["panic: non-positive interval for NewTicker", "time.NewTicker (time/tick.go:38)", *callers]


@pytest.mark.parametrize("part", ["load", "worker"])
@pytest.mark.parametrize(("callers", "problems"), [([NIL_MAP[1]], 2), ([INDEX[1], NIL_MAP[1]], 1)])
def test_panics_in_one_library_function_are_told_apart_by_warrens_own_frame(stored, part, callers, problems):
    stacks = {"load": [in_ticker(INDEX[1])], "worker": []}
    stacks[part].append(in_ticker(*callers))
    for name in dict.fromkeys(("load", part)):
        crash(stored, name, *stacks[name])
    assert len(stored.card().problems) == problems


@pytest.mark.parametrize(("second", "problems"), [(NIL_MAP, 1), (INDEX, 2)])
def test_panics_at_a_stop_are_told_apart_too(stored, second, problems):
    for part, stack in (("load", NIL_MAP), ("services", second)):
        template = stored.objective(part, "process-stability")
        stored.runs[part]["judgement"]["objectives"].append(template | {"id": "clean-stop", "family": "stop"})
        stored.miss(part, "clean-stop")
        finding = Finding("stop-crashed", "problem", "it crashed", objective="clean-stop", details=frames(stack))
        stored.runs[part]["findings"].append(finding.row())
    assert len(stored.card().problems) == problems
