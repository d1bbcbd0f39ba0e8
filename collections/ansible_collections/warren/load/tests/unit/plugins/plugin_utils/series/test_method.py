# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.series import method, request
from ansible_collections.warren.load.tests.support.runs import make_run

STEPS = "steps: [{phase: create}, {phase: latency}]"


@pytest.fixture
def choose(tmp_path, monkeypatch):
    monkeypatch.setattr(os, "cpu_count", lambda: 2)

    def chosen(playbook="", scenario="", **settings):
        run = make_run(tmp_path, scenario or "quick", **settings)
        raw, templar, loader = run.variables.context
        if not scenario:
            del raw["warren_load_scenario_file"]
        cluster = run.settings | {"scenario_file": raw.get("warren_load_scenario_file", "")}
        return method.plan_side_by_side(*request.resolve_playbook(playbook, cluster), raw, templar, loader)

    return chosen


def test_the_default_is_paced_and_profiled(choose, tmp_path):
    (tmp_path / "warren").touch()
    found = choose(binary=str(tmp_path / "warren"))
    assert found.obstacle == ""
    assert [found.variables[f"warren_load_latency_{name}"] for name in ("rate", "seconds")] == [100, 25]
    assert found.variables["warren_load_profile"] is True
    assert found.variables["warren_load_profile_seconds"] > 25


def test_the_user_s_settings_stay(choose):
    found = choose(latency_rate=20, profile=False, create_rate=5)
    assert found.obstacle == ""
    given = ("latency_rate", "latency_seconds", "profile", "create_rate")
    assert found.variables.keys().isdisjoint(f"warren_load_{name}" for name in given)
    assert "warren_load_profile" not in choose(scenario=f"settings: {{profile: false}}\n{STEPS}").variables


def test_load_small_runs_side_by_side(choose):
    found = choose("load-small")
    assert (found.obstacle, found.variables["load_scenario"]) == ("", "load")


@pytest.mark.parametrize(
    ("given", "words"),
    [
        ({"playbook": "leader-loss"}, "only scenarios and load-small"),
        ({"scenario": "api-throughput"}, "the phase throughput"),
        ({"scenario": "leader-loss"}, "the phase probe"),
        ({"scenario": "scheduler-burst"}, "one latency step"),
        ({"sandbox": False}, "only one cluster"),
        ({"managers": 3}, "several managers"),
        ({"services": 200}, "would slow each other"),
        ({"workers": 50}, "1 to 10 workers"),
        ({"latency_rate": 500}, "500 calls per second"),
        ({"scenario": "steps: [{phase: create}, {phase: latency, with: {latency_rate: 300}}]"}, "300 calls"),
        ({"latency_concurrency": 4}, "concurrent calls"),
        ({"latency_arrivals": "poisson"}, "a schedule of its own"),
        ({"create_rate": 0}, "without pauses"),
    ],
)
def test_what_runs_one_after_the_other(choose, given, words):
    assert words in choose(**given).obstacle
