# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run and cluster-up.yml make of the starts of their nodes."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.report import junit
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.run.nodes import node_starts
from ansible_collections.warren.load.tests.support.panics import CRASH, FRAME
from ansible_collections.warren.load.tests.support.runs import Tasks

SCENARIO = "steps: [{phase: create}]"
FOUNDED = {"started": True, "_starts": {"attempts": 3, "known_panics": 2}}


@pytest.mark.parametrize("fixed", ["", "start-panic"])
def test_cluster_up_tells_of_the_known_panic_and_fails_if_it_is_listed(run, fixed):
    tasks = Tasks(run(SCENARIO, fixed=fixed))
    result = tasks("count_starts", manager_founded=FOUNDED)
    assert "panicked in 2 of 3 starts" in (result["msg"] if fixed else tasks.host.said[0])


@pytest.mark.parametrize("stage", ["count_starts", "record_failed_start"])
def test_cluster_up_fails_with_the_stack_of_a_manager_that_seemed_ready(run, stage):
    tasks = Tasks(run(SCENARIO))
    tasks.host.answers["_process queried"] = {"_crash": CRASH}
    assert FRAME in tasks(stage, manager_founded=FOUNDED)["msg"]


def test_a_run_leaves_the_known_panic_to_its_verdict(run):
    tasks = Tasks(run(SCENARIO, fixed="start-panic"))
    assert tasks("count_starts", manager_founded=FOUNDED, bring_up_run=True) == {}
    assert node_starts.measurements(tasks.run())["manager_starts"] == FOUNDED["_starts"]


@pytest.mark.parametrize("fails_preflight", [True, False])
def test_a_node_that_died_before_it_was_measured_is_the_first_problem(run, fails_preflight):
    tasks = Tasks(run(SCENARIO, {"manager_founded": FOUNDED}))
    tasks.host.answers["_process queried"] = {"_crash": CRASH}
    tasks.host.answers["sampler stopped"]["not_found"] = [{"name": "manager-1", "kind": "manager", "why": "gone"}]
    if fails_preflight:
        tasks.host.answers["preflight"] = {"failed": True, "msg": "No manager answers."}
    tasks.load_test()
    results = tasks.host.results
    assert results["judgement"]["verdict"] == "error"
    assert content(results).problems[0].stack == [f"in {FRAME}"]
    assert [case.name for case in junit.document_cases(results) if FRAME in case.text] == ["start-up"]


def test_a_crash_while_nodes_are_restored_fails_the_run(run):
    tasks = Tasks(run(SCENARIO))
    tasks.run().state.restores = True
    tasks("record_failed_start", ansible_failed_result={"_crash": CRASH})
    assert CRASH["node"] in tasks.run().broken["bring-up"]


@pytest.mark.parametrize(
    ("line", "refused"),
    [("x509: certificate signed by unknown authority", True), ("Error: no authority", True), ("no route", False)],
)
def test_only_a_join_that_warren_itself_gave_up_counts_as_refused(run, line, refused):
    tasks, crash = Tasks(run(SCENARIO)), CRASH | {"stack": [], "code": 1}
    joined = {"_crash": crash, "log_tail": [line]}
    tasks("record_failed_start", ansible_failed_result=joined, manager_joined=joined)
    assert list(tasks.run().state.failed_joins) == (["localhost"] if refused else [])
