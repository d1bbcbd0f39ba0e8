# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stored file is called damaged only if it is. Anything else is a bug of ours, whose traceback is kept."""

from __future__ import annotations

import json
import re
import tempfile
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.warren.load.plugins.action import _call, judge
from ansible_collections.warren.load.plugins.module_utils.judge.cause_evidence import side_effects_of
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.plugin_utils.calls import beginning
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import load
from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import (
    ResultsError,
    reporting_damaged_results,
)
from ansible_collections.warren.load.plugins.plugin_utils.run.end.unfinished import read_begun
from ansible_collections.warren.load.plugins.plugin_utils.series.record import Series
from ansible_collections.warren.load.tests.support.stored_runs import UNPACKED

STORED = next((UNPACKED / "0922d231").rglob("results.json"))


@pytest.fixture(autouse=True)
def temporary(tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))


def message(*paths, error=None):
    with pytest.raises(ResultsError) as caught, reporting_damaged_results(*paths):
        raise error or TypeError(f"a mistake about {paths}")
    return str(caught.value)


def test_sound_results_are_not_blamed_for_our_bug():
    text = message(STORED, STORED.parent)
    assert re.match(r"warren.load has a bug in tests/.*test_results_error.py, line \d+ \(TypeError: a mistake", text)
    assert "Traceback (most recent call last)" in Path(text.rpartition(" ")[2].rstrip(".")).read_text()


def test_a_bug_is_still_reported_if_its_traceback_cannot_be_kept(monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", "/nowhere")
    assert message(error=KeyError("rows")).endswith("(KeyError: 'rows'): report it with this message.")


@pytest.mark.parametrize("release", sorted(path.name for path in UNPACKED.iterdir()))
def test_no_release_stored_a_file_that_counts_as_damaged(release):
    for file in sorted((UNPACKED / release).rglob("results.json"))[::3]:
        assert load(file, masked=False)["run"]["id"]
    for file in (UNPACKED / release).rglob("series.json"):
        assert Series.find(file.parents[1], json.loads(file.read_bytes())["kind"], file.parent.name).attempts


@pytest.mark.parametrize(
    ("change", "defect"),
    [
        (lambda results: results["run"].pop("id"), "run.id is missing"),
        (
            lambda results: results["judgement"].update(objectives=[7]),
            "judgement.objectives[0] is not an object",
        ),
        (lambda results: results["judgement"].update(verdict="fine"), "judgement.verdict has an unknown value"),
        (
            lambda results: results["measurements"].update(start_crashes=[7]),
            "measurements.start_crashes[0] is not an object",
        ),
    ],
)
def test_a_damaged_file_is_named_with_its_defect(tmp_path, change, defect):
    results = json.loads(STORED.read_bytes())
    change(results)
    (tmp_path / "results.json").write_text(json.dumps(results))
    with pytest.raises(ResultsError) as caught:
        load(tmp_path / "results.json")
    assert str(caught.value) == f"{tmp_path}/results.json is damaged ({defect}): name another run."


def test_damage_in_a_step_is_not_called_a_bug():
    steps = {"delete": {"side_effects": {"harmed": 1, "examples": [7]}}}
    said = r"results.json is damaged \(examples\[0\] is not an object\): name another run."
    with pytest.raises(ResultsError, match=said), reporting_damaged_results(STORED):
        side_effects_of(Measurements(steps=steps), "delete")


def test_a_damaged_series_is_named_with_its_defect(tmp_path):
    series = Series.new(tmp_path, "ab", None, 1, {})
    series.save()
    path = series.folder / "series.json"
    path.write_text(json.dumps(json.loads(path.read_bytes()) | {"attempts": [{"side": "base"}]}))
    with pytest.raises(ResultsError, match=r"series.json is damaged \(attempts\[0\].\w+ is missing\)"):
        Series.find(tmp_path, "ab", series.id)


def test_a_damaged_mark_of_a_killed_run_is_named_with_its_defect(tmp_path):
    (tmp_path / "begun.json").write_text(json.dumps({"run": {"id": 7}, "work_dir": "/work"}))
    with pytest.raises(ResultsError, match=r"begun.json is damaged \(run.id is not text\)"):
        read_begun(tmp_path)


@pytest.mark.parametrize(("plugin", "arguments"), [(_call, {"call": "_fail"}), (judge, {})])
def test_an_action_reports_its_bug_without_a_traceback(plugin, arguments, monkeypatch):
    for owner, name in ((judge.ActionModule, "act"), (beginning, "fail")):
        monkeypatch.setattr(owner, name, Mock(side_effect=AttributeError(plugin.__name__)))
    task, loader = Mock(args=arguments, check_mode=False, async_val=0, no_log=False), DataLoader()
    result = plugin.ActionModule(task, Mock(), Mock(), loader, Templar(loader, {}), Mock()).run(None, {})
    assert result["failed"]
    assert re.fullmatch(r"warren.load has a bug in .*: report it with the traceback in \S+\.", result["msg"])
