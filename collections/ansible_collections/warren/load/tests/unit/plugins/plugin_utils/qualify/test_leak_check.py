# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scorecard's verdict on leaks."""

from __future__ import annotations

import json

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import retention
from ansible_collections.warren.load.plugins.plugin_utils.qualify import leak_check
from ansible_collections.warren.load.tests.support import stored_runs


def retained(resource, first, rise):
    return retention.summarise(resource, [retention.Reading(first + rise * step, 2) for step in range(11)])


def manager(name="manager-1", goroutines=0, files=0, **fields):
    counts = {"goroutines": retained("goroutines", 35, goroutines), "open_files": retained("open_files", 17, files)}
    return {"name": name, "goroutines": 35, "retained": counts, **fields}


def run(*managers, **measurements):
    document = stored_runs.run(1)
    document["measurements"] = {"resources": {"managers": list(managers)}, **measurements}
    document["findings"] = [
        {"id": name, "severity": "warning", "sentence": name, "because": ""}
        for name in ("rising-goroutines", "rising-open-files", "rising-memory", "cause-leaks-goroutines")
    ]
    return document


def site(count):
    frames = ["api.(*Server).ListContainers (server.go:726)"]
    return {"process": "manager-1", "kind": "goroutines", "frames": frames, "share": count / 10, "total": 1000}


def test_a_pass_shows_the_counts_and_ignores_a_manager_with_a_worker():
    document = run(manager(), manager("manager-2", goroutines=20, hybrid=True))
    assert leak_check.check(document) == (True, "goroutines 35 to 35, files 17 to 17", None)


def test_a_manager_without_a_metrics_page_is_judged_by_its_files():
    follower = manager("manager-2", retained={"open_files": retained("open_files", 17, 0)}) | {"goroutines": None}
    text = "goroutines 35 to 35 (1 of 2 managers), files 17 to 17"
    assert leak_check.check(run(manager(), follower)) == (True, text, None)
    assert not leak_check.check(run(follower)).judged


def test_leaked_goroutines_fail_with_their_place_even_if_another_manager_was_not_counted():
    result = leak_check.check(run(manager(goroutines=20), manager("manager-2", retained={}), sites=[site(200)]))
    assert (result.judged, result.text) == (True, "goroutines 35 to 235, files 17 to 17")
    assert (result.problem.verdict, result.problem.title) == ("fail", "manager-1 leaked goroutines.")
    growth, place = result.problem.evidence
    assert "from 35 goroutines before the load to 235 after it" in growth
    assert place == "200 of the goroutines are in api.(*Server).ListContainers (server.go:726)."
    assert [finding.id for finding in result.problem.findings] == ["rising-goroutines", "cause-leaks-goroutines"]


@pytest.mark.parametrize("count", [20, 500], ids=["started in one step", "more than the run added"])
def test_an_idle_pool_is_not_named_as_the_place(count):
    problem = leak_check.check(run(manager(goroutines=20), sites=[site(count)])).problem
    assert "server.go" not in " ".join(problem.evidence)


def test_leaked_files_are_named():
    leaking = manager("manager-2", files=5)
    leaking["retained"]["open_files"]["most_common"] = {"name": "socket:[*]", "count": 56}
    result = leak_check.check(run(manager(), leaking))
    assert (result.text, result.problem.title) == (
        "goroutines 35 to 35, files 17 to 67",
        "manager-2 leaked open files.",
    )
    assert result.problem.evidence[-1] == "56 of the open files are socket:[*]."
    assert [finding.id for finding in result.problem.findings] == ["rising-open-files"]


@pytest.mark.parametrize(
    ("document", "reason"),
    [
        (run(), "no manager was sampled"),
        (run(manager(goroutines=20, hybrid=True)), "embedded worker"),
        (run(manager(goroutines=20), faults={"faults": [{"target": "worker-1"}]}), "fault"),
        (run(manager(), manager("manager-2", restarts=1, retained={})), "manager-2 exited"),
        (run(manager(retained={"open_files": retained("open_files", 17, 0)})), "goroutines of manager-1"),
        (run(resources={"managers": [manager()], "interrupted": True}), "not every manager"),
        (run(resources={"managers": [manager()], "manager_rss_max": {"complete": False}}), "not every manager"),
    ],
)
def test_no_evidence_is_no_pass(document, reason):
    result = leak_check.check(document)
    assert (result.judged, result.problem) == (False, None)
    assert reason in result.text


def test_the_runs_of_earlier_releases_cannot_tell():
    paths = (stored_runs.UNPACKED / "88da1aad").rglob("results.json")
    assert {leak_check.check(json.loads(path.read_bytes())).judged for path in paths} == {False}
