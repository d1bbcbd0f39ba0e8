# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A comparison that found a repaired defect, as release 6fd67e20 wrote it, can still be compared, reported and charted.

It is the output of ``ab.yml -e runs=4 -e threshold=50 -e profile=false -e warren_load_latency_rate=20`` with Warren
v1.6.0, and a build that prefers the emptiest node. It lacks its HTML page, and the reports of the single runs.
"""

from __future__ import annotations

import shutil

import pytest

from ansible_collections.warren.load.plugins.action import compare, history, render
from ansible_collections.warren.load.tests.support.results_rules import results_problems
from ansible_collections.warren.load.tests.support.stored_runs import UNPACKED

from .reading import REPORTS, act, assert_same_comparison, assert_shows_whole_run, read_json

(STORED,) = (UNPACKED / "6fd67e20/series").iterdir()


@pytest.fixture
def series(tmp_path):
    """A copy of the series without its reports."""
    return shutil.copytree(STORED, tmp_path / STORED.name, ignore=shutil.ignore_patterns(*REPORTS))


def test_its_sides_are_compared_with_the_same_verdict_and_repair(series):
    act(compare, results_dir=str(series), base="base", new="new", threshold=50)
    (summary,) = series.glob("new/*/compare-*/summary.json")
    assert_same_comparison(summary.parent, STORED)
    assert "The defect placement is no longer seen." in summary.with_name("report.txt").read_text(encoding="utf-8")


@pytest.mark.parametrize("side", ["base", "new"])
def test_a_run_of_each_side_is_reported_whole(series, side):
    folder = min((series / side).iterdir())
    document = read_json(folder / "results.json")
    assert act(render, results_dir=str(folder.parent), run=folder.name)["verdict"] == "pass"
    assert read_json(folder / "results.json") == document
    assert results_problems(folder) == []
    assert_shows_whole_run(folder, document)


def test_its_history_has_every_run(series):
    result = act(history, results_dir=str(series))
    assert (result["runs"], result["unusable"], result["unfinished"]) == (8, [], [])
