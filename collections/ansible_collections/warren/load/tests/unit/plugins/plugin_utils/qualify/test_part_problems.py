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


@pytest.mark.parametrize(("fields", "problems"), [(["env", "image"], 1), (["ports"], 2)])
def test_another_wrong_field_in_a_later_part_is_a_second_problem(stored, fields, problems):
    for part, wrong in (("load", ["env"]), ("worker", fields)):
        stored.miss(part, "wrong-replies")
        stored.runs[part]["measurements"]["replies"]["fields"] = wrong
    assert len(stored.card().problems) == problems


@pytest.mark.parametrize(("method", "problems"), [("GetNode", 1), ("DeleteService", 2)])
def test_another_refused_call_in_a_later_part_is_a_second_problem(stored, method, problems):
    for part, refused in (("load", "GetNode"), ("worker", method)):
        stored.miss(part, "calls-refused")
        stored.runs[part]["measurements"]["rpcs"]["rows"][0] |= {"method": refused, "refused": 1}
    assert len(stored.card().problems) == problems
