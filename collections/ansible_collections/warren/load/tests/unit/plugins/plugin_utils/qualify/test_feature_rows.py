# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows of the features, and the list of defects, on a stored scorecard of v1.6.0."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import features
from ansible_collections.warren.load.plugins.module_utils.api.known_defects import DEFECTS, TITLES
from ansible_collections.warren.load.plugins.plugin_utils.display.columns import WIDTH
from ansible_collections.warren.load.plugins.plugin_utils.qualify import parts, scorecard
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.tests.support.scorecards import Stored


@pytest.fixture
def stored(tmp_path):
    return Stored("release", tmp_path)


def change(stored, feature, **fields):
    """Change the feature's first case."""
    cases = stored.runs["features"]["measurements"]["features"]["cases"]
    next(case for case in cases if case["feature"] == feature).update(fields)


def test_each_defect_has_a_title_that_fits_on_a_line_with_its_id():
    assert TITLES.keys() == DEFECTS.keys()
    assert max(len(f"~ {defect.heading}") for defect in DEFECTS.values()) <= WIDTH


def test_the_scorecard_tells_each_defect_once_and_ends_with_the_worst(stored):
    card = stored.card()
    text = render(scorecard.lines(card, "report.html", whole=True))
    assert len(text.splitlines()) <= 80
    assert {text.count(f"({name})") for name in card.summary["known_defects"]} == {1}
    assert [answer.defect.id for answer in card.answers] == [name for name in TITLES if f"({name})" in text]
    assert card.sentence.endswith(f"Worst defects seen: {'; '.join(list(TITLES.values())[:3])}.")
    assert [row.state for row in card.rows if row.check.id in features.FEATURES] == ["known defect"] * 12


def test_each_broken_feature_fails_its_own_row(stored):
    for feature in ("dns", "stored-records"):
        change(stored, feature, state="broken", observed=f"{feature} broke")
    stored.miss("features", "features-work")
    assert stored.outcome() == ("fail", ["dns", "stored-records"])
    assert stored.row("dns").reason == "dns broke"


@pytest.mark.parametrize(("defect", "row"), [("ingress", "proxy"), ("manager-restart", "restart")])
def test_a_defect_that_is_listed_as_fixed_fails_one_row(stored, defect, row):
    stored.list_as_fixed(defect)
    assert stored.outcome() == ("fail", [row])


def test_a_trial_that_the_machine_cannot_run_is_no_verdict_on_warren(stored):
    change(stored, "ports", state="not tested", observed="there is no iptables")
    card = stored.card()
    assert (card.verdict, stored.row("ports").state) == ("not judged", "not tested")
    assert "there is no iptables" in card.problems[0].title


def test_a_crash_of_the_node_is_no_features_fault(stored):
    stored.miss("features", "process-stability")
    assert stored.outcome() == ("fail", ["others"])


def test_only_the_warnings_that_the_trials_provoke_are_hidden(stored):
    stored.choose("features")
    warning = {"severity": "warning", "sentence": "It happened.", "because": ""}
    stored.runs["features"]["findings"] = [
        warning | {"id": name} for name in ("start-reason", "log-error", "waste-log")
    ]
    assert [found.id for found in stored.card().warnings] == ["waste-log"]


def test_one_row_stands_for_all_features_if_none_was_tried(tmp_path):
    rows = {row.check.id: row.state for row in Stored("defaults", tmp_path).card().rows}
    assert (rows["features"], rows.keys() & features.FEATURES.keys()) == ("not tested", set())


@pytest.mark.parametrize(("part", "keeps_size"), [("load", True), ("features", False)])
def test_the_command_that_repeats_a_part_has_no_size_that_it_would_refuse(stored, part, keeps_size):
    stored.series.command["variables"] |= {"scale": "massive", "warren_load_services": "9"}
    command = parts.command_for([part], stored.series.command)
    assert ("scale=massive" in command, "services=9" in command) == (keeps_size, keeps_size)
