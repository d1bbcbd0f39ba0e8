# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The scorecard of a qualification whose parts are damaged, incomplete or inconclusive."""

import dataclasses

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.qualify import part_results, scores
from ansible_collections.warren.load.plugins.plugin_utils.qualify.row_figures import outage_too_short
from ansible_collections.warren.load.tests.support.scorecards import Stored


@pytest.fixture
def stored(tmp_path):
    return Stored("green", tmp_path)


def test_a_part_with_damaged_results_is_an_error(stored):
    attempt = stored.series.attempts[0]
    (stored.series.folder / attempt.side / attempt.run / "results.json").write_text("{")
    part = part_results.read_part(stored.series, attempt)
    assert (part.verdict, part.green, "results.json" in part.problems[0].title) == ("error", False, True)


def test_a_refused_part_offers_the_command_of_its_refusal(stored):
    error = "It needs root:\nsudo ansible-playbook qualify.yml"
    stored.series.attempts[0] = attempt = dataclasses.replace(stored.series.attempts[0], run="", error=error)
    (problem,) = part_results.read_part(stored.series, attempt).problems
    assert (problem.advice, problem.command) == ("Run", "sudo ansible-playbook qualify.yml")


def test_parts_that_tested_different_programs_are_no_pass(stored):
    for name, digit in (("load", "a"), ("services", "b")):
        stored.runs[name]["environment"]["program"]["sha256"] = digit * 64
    card = stored.card()
    assert (card.green, [problem.title for problem in card.problems]) == (
        False,
        ["The program changed between the parts."],
    )


def test_a_row_with_too_few_samples_is_neither_passed_nor_failed(stored):
    stored.miss("load", "api-latency-p99", "inconclusive")
    card = stored.card()
    assert (card.verdict, card.green) == ("inconclusive", False)
    assert "it needs more samples" in [row.reason for row in card.rows]


def test_a_row_whose_objective_is_missing_is_no_pass(stored):
    stored.runs["load"]["judgement"]["objectives"].remove(stored.objective("load", "api-latency-p50"))
    card = stored.card()
    assert not card.green
    assert "the part load did not measure api-latency-p50" in [row.reason for row in card.rows]


def test_a_part_in_which_nothing_was_judged_gives_its_reason_as_the_problem(stored):
    stored.runs["services"]["judgement"].update(
        verdict="not judged", green=False, objectives=[], reason="no objectives", summary="not judged: no objectives"
    )
    card = stored.card()
    assert (card.verdict, card.green) == ("not judged", False)
    assert [problem.title for problem in card.problems] == ["services: no objectives."]


def test_a_defect_that_is_listed_as_fixed_fails_its_own_row_whichever_part_saw_it(stored):
    run = stored.runs["worker-loss"]
    run["run"]["fixed"] = ["records"]
    run["judgement"]["objectives"].append(stored.objective("worker-loss", "replicas-missing") | {"id": "fixed-records"})
    stored.miss("worker-loss", "fixed-records", defect="records", family="defects")
    assert stored.outcome() == ("fail", ["delete"])


def test_only_an_outage_that_was_measured_can_be_too_short(stored):
    parts = {attempt.side: part_results.read_part(stored.series, attempt) for attempt in stored.series.attempts}
    parts["worker-loss"].run.document["measurements"]["loss"]["undetected"] = 1
    assert (
        outage_too_short(scores.measurements_by_part(list(parts.values())))
        == "the build did not mark a dead worker down"
    )
    assert outage_too_short(scores.measurements_by_part([parts["worker-loss"]])) == ""
