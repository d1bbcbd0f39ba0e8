# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A comparison with large rounds, as release a78029d0 wrote it, can still be resumed, compared, reported and charted.

It is the output of ``ab.yml -e threshold=25 -e profile=false`` with ``SETTINGS`` and Warren v1.6.0 on both sides.
It lacks its HTML page, and the reports of the single runs.
"""

from __future__ import annotations

import hashlib
import json
import shutil
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.action import _series, compare, history, render
from ansible_collections.warren.load.plugins.plugin_utils.series.round_runner import Rounds
from ansible_collections.warren.load.tests.support.results_rules import results_problems
from ansible_collections.warren.load.tests.support.stored_runs import UNPACKED

from .reading import REPORTS, act, assert_same_comparison, assert_shows_whole_run, read_json

(STORED,) = (UNPACKED / "a78029d0/series").iterdir()
SETTINGS = {"warren_load_latency_seconds": 38, "warren_load_latency_rate": 20}  # few rounds, and few samples
ROUNDS = {".": 6, "large/services": 3, "large/nodes": 3, "large/containers": 3}


@pytest.fixture
def series(tmp_path):
    """A copy of the series without its reports."""
    return shutil.copytree(STORED, tmp_path / "results" / STORED.name, ignore=shutil.ignore_patterns(*REPORTS))


def resume(series, tmp_path):
    """A series is bound to its programs and folders, so the copy gets stand-ins."""
    (program := tmp_path / "warren").write_text("never runs")
    record, programs = read_json(series / "series.json"), ("base_binary", "new_binary")
    folders = {"warren_load_state_dir": str(tmp_path / "state")}
    record["identity"] |= folders | dict.fromkeys(programs, hashlib.sha256(program.read_bytes()).hexdigest())
    (series / "series.json").write_text(json.dumps(record))
    managers, _workers, generators = record["identity"]["the hosts"]
    variables = {
        **SETTINGS,
        **folders,
        "groups": {"all": managers + generators, "managers": managers, "generators": generators},
        "hostvars": {name: {"ansible_connection": "local"} for name in managers + generators},
        "ansible_inventory_sources": record["identity"]["the inventory"],
        "ansible_connection": "local",
        "ansible_playbook_python": "python3",
        "warren_load_sandbox": True,
        "warren_load_profile": False,
        "warren_load_results_dir": str(series.parent),
        "warren_load_resume": series.name,
    }
    return act(_series, variables, kind="ab", threshold=25, **dict.fromkeys(programs, str(program)))


def estimates(size):
    return {change["id"]: (change["base"], change["new"], change["percent"]) for change in size["changes"]}


@pytest.mark.slow
def test_resuming_it_starts_no_round_and_reports_every_size_the_same(series, tmp_path, monkeypatch):
    monkeypatch.setattr(Rounds, "prepare", Mock(side_effect=AssertionError("a round was started")))
    monkeypatch.setattr(_series.ActionModule, "_refuse_if_in_use", lambda *_arguments: None)
    assert resume(series, tmp_path)["green"]
    assert_same_comparison(series, STORED)
    sizes, stored = (read_json(folder / "summary.json")["sizes"] for folder in (series, STORED))
    assert [size["id"] for size in sizes] == ["services", "nodes", "containers"]
    for now, before in zip(sizes, stored, strict=True):
        assert (now["label"], now["verdict"]) == (before["label"], before["verdict"])
        assert estimates(now).items() >= estimates(before).items()
        for name in ("report.html", "report.md", "report.txt"):
            assert f"With {before['label']}, " in (series / name).read_text(encoding="utf-8")


@pytest.mark.parametrize("size", read_json(STORED / "summary.json")["sizes"], ids=lambda size: size["id"])
def test_the_two_sides_of_a_size_are_compared_with_the_same_values(series, size):
    folder = series / "large" / size["id"]
    assert act(compare, results_dir=str(folder), base="base", new="new")["comparable"]
    (summary,) = folder.glob("new/*/compare-*/summary.json")
    assert estimates(read_json(summary)).items() >= estimates(size).items()


@pytest.mark.parametrize("part", ROUNDS)
def test_a_run_of_each_size_is_reported_whole(series, part):
    folder = min((series / part / "new").iterdir())
    document = read_json(folder / "results.json")
    assert act(render, results_dir=str(folder.parent), run=folder.name)["verdict"] == "pass"
    assert read_json(folder / "results.json") == document
    assert results_problems(folder) == []
    assert_shows_whole_run(folder, document)


@pytest.mark.parametrize("part", ROUNDS)
def test_the_history_of_each_size_has_only_its_runs(series, part):
    result = act(history, results_dir=str(series / part))
    assert (result["runs"], result["unusable"], result["unfinished"]) == (2 * ROUNDS[part], [], [])
    assert len(result["groups"]) == 1
