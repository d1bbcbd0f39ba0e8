# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scorecard's verdict on leaks."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.merging import merge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.node.sampler import retention
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.leaks import kept_resources
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence
from ansible_collections.warren.load.plugins.plugin_utils.qualify.row_figures import kept_counts
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.process_measures import kept_metrics
from ansible_collections.warren.load.tests.support.scorecards import Stored


def retained(resource, counts):
    return retention.summarise(resource, [retention.Reading(count, 2) for count in counts])


def manager(name="manager-1", goroutines=0, files=0, **fields):
    counts = {
        resource: retained(resource, [first + rise * step for step in range(11)])
        for resource, first, rise in (("goroutines", 35, goroutines), ("open_files", 17, files))
    }
    return {"name": name, "goroutines": 35, "retained": counts, **fields}


def run(*managers, changes=None, scenario="scorecard", **measurements):
    measurements = {"resources": {"managers": list(managers)}, **measurements}
    measurements["kept"] = kept_metrics(measurements)
    rows = [row for row in load_rows(merge(built_in_objectives(), changes)) if row.id.startswith("kept-")]
    judgements = judge(measurements, {}, rows, scale="small", scenario=scenario)["judgements"]
    return {"measurements": measurements, "judgement": {"objectives": judgements}}


def verdicts(document):
    return [row["verdict"] for row in document["judgement"]["objectives"]]


def site(count):
    frames = ["api.(*Server).ListContainers (server.go:726)"]
    return {"process": "manager-1", "kind": "goroutines", "frames": frames, "share": count / 10, "total": 1000}


def test_a_pass_shows_the_counts_and_ignores_a_manager_with_a_worker():
    document = run(manager(), manager("manager-2", goroutines=20, hybrid=True))
    assert verdicts(document) == ["pass", "pass"]
    assert kept_counts([document_with(document)["measurements"]]) == "goroutines 35 to 35, files 17 to 17"


def test_a_manager_without_a_metrics_page_is_judged_by_its_files():
    follower = manager("manager-2") | {"goroutines": None}
    del follower["retained"]["goroutines"]
    document = run(manager(), follower)
    assert verdicts(document) == ["pass", "pass"]
    assert (
        kept_counts([document_with(document)["measurements"]])
        == "goroutines 35 to 35 (1 of 2 managers), files 17 to 17"
    )
    assert verdicts(run(follower)) == ["not judged", "pass"]


def test_leaked_goroutines_fail_with_their_place_even_if_another_manager_was_not_counted():
    document = run(manager(goroutines=20), manager("manager-2", retained={}), sites=[site(200)])
    assert verdicts(document) == ["fail", "not judged"]
    (finding,) = kept_resources(Evidence(document))
    growth, place = finding.details
    assert finding.sentence == "manager-1 leaked goroutines"
    assert "from 35 goroutines before the load to 235 after it" in growth
    assert place == "200 of the goroutines are in api.(*Server).ListContainers (server.go:726)."


@pytest.mark.parametrize("count", [20, 500], ids=["started in one step", "more than the run added"])
def test_an_idle_pool_is_not_named_as_the_place(count):
    (finding,) = kept_resources(Evidence(run(manager(goroutines=20), sites=[site(count)])))
    assert "server.go" not in " ".join(finding.details)


def test_leaked_files_are_named():
    leaking = manager("manager-2", files=5)
    leaking["retained"]["open_files"]["most_common"] = {"name": "socket:[*]", "count": 56}
    (finding,) = kept_resources(Evidence(run(manager(), leaking)))
    assert (finding.sentence, finding.details[-1]) == (
        "manager-2 leaked open files",
        "56 of the open files are socket:[*].",
    )


@pytest.mark.parametrize(
    ("change", "verdict"),
    [({"limits": {"target": 200}}, "pass"), ({"limits": {"target": 199}}, "fail"), ({"disabled": True}, "not judged")],
)
def test_a_user_can_relax_the_limit(change, verdict):
    assert verdicts(run(manager(goroutines=20), changes=[{"id": "kept-goroutines", **change}]))[0] == verdict


@pytest.mark.parametrize(("fields", "verdict"), [({}, "not judged"), ({"hybrid": True}, "pass")])
def test_a_real_manager_without_containers_owes_its_counts(tmp_path, fields, verdict):
    stored = Stored("with-hybrid", tmp_path)
    uncounted = run(manager(retained={}, **fields))
    for part in ("load", "services"):
        stored.runs[part]["measurements"]["resources"]["managers"][0] |= fields
        for row in uncounted["judgement"]["objectives"]:
            stored.objective(part, row["id"]).update(row)
    assert (stored.row("leaks").state, stored.card().verdict) == ("not tested", verdict)


def test_a_plain_load_test_does_not_judge_leaks():
    assert verdicts(run(manager(goroutines=20), scenario="load")) == []


@pytest.mark.parametrize(
    ("document", "reason"),
    [
        (run(), "no manager was sampled"),
        (run(manager(goroutines=20, hybrid=True)), "embedded worker"),
        (
            run(
                manager(goroutines=20),
                faults={"faults": [{"kind": "kill", "target": "manager-1", "start": 1.0, "end": 2.0}]},
            ),
            "fault",
        ),
        (run(manager(), manager("manager-2", restarts=1, retained={})), "manager-2 exited"),
        (run(manager(retained={})), "goroutines of manager-1"),
        (run(resources={"managers": [manager()], "interrupted": True}), "not every manager"),
        (run(resources={"managers": [manager()], "manager_rss_max": {"complete": False}}), "not every manager"),
    ],
)
def test_no_evidence_is_no_pass(document, reason):
    assert verdicts(document) == ["not judged", "not judged"]
    assert reason in document["judgement"]["objectives"][0]["note"]


@pytest.mark.parametrize("part", ["load", "services"])
@pytest.mark.parametrize(
    ("counts", "state", "verdict"),
    [
        ([35 + 90 * step for step in range(11)], "failed", "fail"),
        ([35] * 4 + [485] + [935] * 6, "not tested", "not judged"),
        ([35 + 225 * step for step in range(5)] + [935] * 6, "not tested", "not judged"),
        ([35] * 2 + [67] * 9, "passed", "pass"),
    ],
    ids=["steady", "within two readings", "in the first half", "a pool"],
)
def test_a_large_rise_is_never_ticked(tmp_path, part, counts, state, verdict):
    stored = Stored("with-worker", tmp_path)
    stored.runs[part]["measurements"]["resources"]["managers"][0]["retained"]["goroutines"] = retained(
        "goroutines", counts
    )
    card = stored.card()
    row = next(row for row in card.rows if row.check.id == "leaks")
    assert (row.state, card.verdict) == (state, verdict)
    assert ("from 35 to 935 goroutines" in row.reason) == (state == "not tested")
    assert state == "passed" or row.part.name == part
