# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A user's task file may give its numbers the names that a phase uses for other data."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.module_utils.judge.cause_evidence import side_effects_of
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers.kill_steps import kills
from ansible_collections.warren.load.plugins.plugin_utils.measure.faults import fault_episodes
from ansible_collections.warren.load.plugins.plugin_utils.plan.expansion import built_in_steps
from ansible_collections.warren.load.plugins.plugin_utils.report import sections
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold


def measured(**numbers):
    step = built_in_steps("load")[-1] | {"id": "own", "key": "own", "phase": "tasks", "separate": True}
    return fold([step], {"own": {"measurements": numbers}}, {})["measurements"]


def test_the_step_is_no_fault():
    measurements = measured(recovery_step=3.0)
    assert list(fault_episodes.each(measurements)) == [measurements]


def test_the_step_killed_no_containers():
    assert kills(measured(killed=2.0, unreplaced=0.0, missing=1.0)) == {}


def test_the_step_harmed_no_services():
    assert side_effects_of(measured(side_effects=3.0), "own") == {}


def test_the_step_timed_no_calls():
    _heading, line = sections._steps({"measurements": measured(response_time=3.0, method=1.0)})
    assert "response_time 3, method 1" in line.text
