# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scorecard of a build whose cluster does not come up."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.plugin_utils.qualify import scorecard
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.scorecards import Stored


@pytest.fixture
def stored(tmp_path):
    return Stored("with-worker", tmp_path)


def fail_to_start(stored, part, culprit):
    run, measurements = stored.runs[part], {"start": {culprit: 1, "text": "It failed"}}
    rows = load_rows([row for row in built_in_objectives() if row["path"] == f"start.{culprit}"])
    judged = judge(measurements, {}, rows, scale="small", scenario="failed-start")
    run["run"]["phases"] = [{"name": "bring-up", "status": "failed", "duration": None, "error": "It failed."}]
    run.update(measurements=measurements, findings=[], judgement={"objectives": judged.pop("judgements"), **judged})


@pytest.mark.parametrize(("culprit", "row"), [("cluster", "start"), ("create", "replies"), ("workers", "worker")])
def test_one_line_replaces_the_rows_of_the_parts_that_did_not_run(stored, culprit, row):
    all_rows = {row.check.id for row in stored.card().rows}
    fail_to_start(stored, "load", culprit)
    del stored.series.attempts[1:]
    card = stored.card()
    text = render(scorecard.lines(card, "report.html"))
    assert (stored.outcome(), len(card.problems)) == (("fail", [row]), 1)
    assert f"– {len(all_rows) - 1} rows were not tested" in text
    assert "Scaling" not in text
    assert {row["id"] for row in card.summary["rows"]} == all_rows
    assert [case.state for case in card.suite.cases].count("skipped") == len(all_rows) - 1


def test_a_worker_that_cannot_join_fails_only_its_row(stored):
    fail_to_start(stored, "worker", "workers")
    assert stored.outcome() == ("fail", ["worker"])
    assert [stored.row(name).state for name in ("start", "scale")] == ["not tested", "passed"]


def test_a_cluster_that_comes_up_only_sometimes_fails_the_first_row(stored):
    fail_to_start(stored, "outage", "cluster")
    assert stored.outcome() == ("fail", ["start"])
    assert (stored.card().rows[0].check.id, stored.row("outage").state) == ("start", "not tested")
