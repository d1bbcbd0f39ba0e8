# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial's own restarts of the worker are no crashes."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.phases.worker_trials.trial import TRIALS
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.phases.folding import FoldInput, Observations
from ansible_collections.warren.load.plugins.plugin_utils.phases.worker_trial import WorkerTrial
from ansible_collections.warren.load.plugins.plugin_utils.plan import scenario_files


@pytest.mark.parametrize(
    ("worker", "manager", "exits"),
    [
        ({"restarts": 1}, {}, 0),
        ({"restarts": 2}, {}, 1),
        ({"ended": True}, {}, 1),
        ({"restarts": 1}, {"ended": True}, 1),
    ],
)
def test_only_the_trials_own_restarts_are_excused(worker, manager, exits):
    resources = {"workers": [{"name": "w"} | worker], "managers": [{"name": "m"} | manager], "ended": {"value": 9}}
    measured = load(Measurements, {"worker_trial": {"worker_kills": 1}, "resources": resources})
    assert WorkerTrial().fold(FoldInput([], {}, Observations(), measured)).resources.ended.value == exits


@pytest.mark.parametrize("defect", TRIALS)
def test_each_trial_is_its_defects_reproducer(defect):
    assert [step.phase for step in scenario_files.reproducer(defect).each_step()][:1] == [WorkerTrial.name]
