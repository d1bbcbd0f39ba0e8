# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The answer of history.yml."""

from __future__ import annotations

import copy
import dataclasses
import math
import random

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.compare.compared_measures import CATALOG
from ansible_collections.warren.load.plugins.plugin_utils.compare.history import content, folder
from ansible_collections.warren.load.plugins.plugin_utils.compare.history.content import short_report
from ansible_collections.warren.load.plugins.plugin_utils.compare.history.folder import read_runs
from ansible_collections.warren.load.plugins.plugin_utils.compare.history.groups import group_runs
from ansible_collections.warren.load.plugins.plugin_utils.compare.history.newest import judge_newest_runs
from ansible_collections.warren.load.plugins.plugin_utils.compare.run_summaries import record
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import report_lines
from ansible_collections.warren.load.tests.support import stored_runs
from ansible_collections.warren.load.tests.support.decisions import recorded_runs

HISTORIES = 200
CORRELATION = 0.3


def test_three_failed_nights_that_are_100_times_as_slow(tmp_path):
    recorded = [run for side in recorded_runs() for run in side]
    for night in range(23):
        run = stored_runs.run(night, version="good" if night < 20 else "bad")
        run["measurements"] = copy.deepcopy(recorded[night % len(recorded)]["measurements"])
        if night >= 20:
            run["measurements"]["latency"]["response_time"]["p50"]["value"] *= 100
            run["judgement"].update(verdict="fail", green=False)
        stored_runs.store(tmp_path, run)
    runs = read_runs(tmp_path)
    found = group_runs(runs.records)
    report = short_report(runs, found, judge_newest_runs(runs, found))
    text = " ".join(part for line in report_lines(report) for part, _style in line)
    assert found[0].changes or "fail" in text


@pytest.mark.slow
def test_weakly_correlated_noise_is_no_change_point():
    chance, template, alarms = random.Random(1), record(stored_runs.run(0)), 0
    fresh = math.sqrt(1 - CORRELATION**2)
    for _history in range(HISTORIES):
        noise, records = {measure: chance.gauss(0, 1) for measure in list(CATALOG)[:9]}, []
        for number in range(40):
            noise = {measure: CORRELATION * old + fresh * chance.gauss(0, 1) for measure, old in noise.items()}
            readings = {measure: math.exp(0.05 * value) for measure, value in noise.items()}
            records.append(dataclasses.replace(template, id=str(number), readings=readings))
        alarms += bool(group_runs(records)[0].changes)
    assert alarms <= 0.1 * HISTORIES


def test_the_parts_of_a_qualification_are_no_runs_of_the_history(tmp_path):
    stored_runs.store(tmp_path, stored_runs.run(0, id="qualify-1"))
    assert not read_runs(tmp_path).records


def test_a_series_that_cannot_be_listed_is_skipped(tmp_path, monkeypatch):
    def list_only_home(path, list_folders=folder._folders):
        if path != tmp_path:
            raise PermissionError(13, "Permission denied")
        return list_folders(path)

    (tmp_path / "repeat-1").mkdir()
    monkeypatch.setattr(folder, "_folders", list_only_home)
    assert read_runs(tmp_path).skipped == ["repeat-1 cannot be read (Permission denied)."]


def test_a_run_that_is_too_deep_for_python_but_not_for_the_parser_is_skipped(tmp_path):
    stored_runs.store(tmp_path, stored_runs.run(0, id="deep"))
    path = tmp_path / "deep/results.json"
    path.write_text(f'{{"mine": {"[" * 2000}{"]" * 2000}, {path.read_text()[1:]}')
    (reason,) = read_runs(tmp_path).skipped
    assert "deep/results.json" in reason
    assert "60 levels" in reason


def test_a_red_run_is_reported_with_its_main_problem(tmp_path):
    run = stored_runs.run(0)
    run["judgement"].update(verdict="fail", green=False)
    missed = next(entry for entry in run["judgement"]["objectives"] if entry["id"] == "api-latency-p99")
    missed.update(verdict="fail", level="missed", value=9000.0)
    stored_runs.store(tmp_path, run)
    runs = read_runs(tmp_path)
    (problem,) = judge_newest_runs(runs, group_runs(runs.records)).problems
    assert f"did not pass (fail). {missed['label']}" in problem.title


def test_the_short_report_counts_what_it_leaves_out(tmp_path, monkeypatch):
    stored_runs.store(tmp_path, *(stored_runs.run(night, 2.0 if night < 8 else 20.0) for night in range(16)))
    runs = read_runs(tmp_path)
    (group,) = group_runs(runs.records)
    monkeypatch.setattr(content, "MAX_SHORT_REPORT_ITEMS", 0)
    assert [fact.text for fact in content._short_section(group, [group]).facts] == ["1 earlier change point."]
    report = short_report(runs, [group], judge_newest_runs(runs, [group]))
    assert "1 more problem." in [fact.text for section in report.sections for fact in section.facts]
