# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A series and its comparisons, as release a7e6471 wrote them, can still be compared, charted and resumed.

The runs are shortened copies of that release's stored run, with other ids, programs and latencies.
"""

from __future__ import annotations

import shutil
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.action import _series, compare, history
from ansible_collections.warren.load.plugins.plugin_utils.series import launch
from ansible_collections.warren.load.tests.support.playbook_processes import inherited_by, with_real_hostvars
from ansible_collections.warren.load.tests.support.stored_runs import UNPACKED, store

from .reading import REPORTS, act, assert_same_comparison, read_json, table_cells

STORED = UNPACKED / "a7e6471/series/ab-20261226-100000-5e1f"
BASE, NEW = (sorted(run.name for run in (STORED / side).iterdir()) for side in ("base", "new"))
VARIABLES = {
    "groups": {"all": []},
    "hostvars": {"localhost": {}},
    "ansible_inventory_sources": ["inventories/sandbox"],
    "ansible_playbook_python": "python3",
    "warren_load_sandbox": True,
    "warren_load_services": 50,
    "warren_load_latency_rate": 20,
}


@pytest.fixture
def series(tmp_path, monkeypatch):
    """A copy of the series without its reports, and the two programs that it compared."""
    monkeypatch.setattr(_series.ActionModule, "_refuse_if_in_use", lambda *_arguments: None)
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))  # root would otherwise find the machine's own sandbox
    for side in ("base", "new"):
        (tmp_path / side).write_text(side)
    reports = shutil.ignore_patterns(*REPORTS)
    return shutil.copytree(STORED, tmp_path / "results" / STORED.name, ignore=reports)


def resume(series, **args):
    variables = VARIABLES | {"warren_load_results_dir": str(series.parent), "warren_load_resume": series.name}
    programs = {f"{side}_binary": str(series.parents[1] / side) for side in ("base", "new")}
    return act(_series, with_real_hostvars(variables), kind="ab", playbook="load-small", **programs, **args)


def test_its_two_sides_are_compared_with_the_same_result(series):
    result = act(compare, results_dir=str(series), base="base", new="new")
    assert (result["verdict"], result["green"]) == ("slower", False)
    comparison = f"new/{NEW[-1]}/compare-{BASE[0]}"
    assert_same_comparison(series / comparison, STORED / comparison)


def test_two_of_its_runs_are_compared_with_the_same_result(series):
    assert act(compare, results_dir=str(series), base=f"base/{BASE[0]}", new=f"new/{NEW[0]}")["comparable"]
    comparison = f"new/{NEW[0]}/compare-{BASE[0]}.md"
    assert table_cells(series / comparison) == table_cells(STORED / comparison)


def test_its_history_has_every_run_in_the_same_group(tmp_path):
    result = act(history, results_dir=str(shutil.copytree(STORED, tmp_path / STORED.name)))
    assert (result["runs"], result["unusable"], result["unfinished"]) == (4, [], [])
    (group,) = result["groups"]
    assert f"group: {group['id']}" in (STORED / "benchmarks.txt").read_text(encoding="utf-8")


def test_resuming_the_finished_series_starts_no_run_and_reports_the_same(series, monkeypatch):
    monkeypatch.setattr(launch.Supervisors, "start", Mock(side_effect=AssertionError("a run was started")))
    assert resume(series)["verdict"] == "slower"
    assert_same_comparison(series, STORED)


def test_resuming_with_more_runs_keeps_the_stored_ones(series, monkeypatch):
    started = []

    def start(_self, key, job, *_unused):
        started.append(key)
        side = job["log"].removesuffix(".log").rpartition("-")[2]
        document = read_json(min((STORED / side).iterdir()) / "results.json")
        document["run"]["id"] = f"20261227-100000-{len(side):04x}"
        document["run"]["settings"]["binary"] = inherited_by(job).state.extra_vars["warren_load_binary"]
        store(series / side, document)

    monkeypatch.setattr(launch.Supervisors, "start", start)
    monkeypatch.setattr(launch.Supervisors, "poll", lambda *_unused: (started.pop(), 0))
    assert resume(series, runs=3)["verdict"] == "slower"
    assert read_json(series / "series.json")["attempts"][:4] == read_json(STORED / "series.json")["attempts"]
    runs = read_json(series / "summary.json")["runs"]
    assert runs == {"base": [*BASE, "20261227-100000-0004"], "new": [*NEW, "20261227-100000-0003"]}
