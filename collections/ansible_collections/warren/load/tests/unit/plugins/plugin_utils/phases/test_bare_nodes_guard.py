# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes without resources go only to a cluster that the run has started, and removes."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.phases import PHASES
from ansible_collections.warren.load.plugins.plugin_utils.plan import scenario_files
from ansible_collections.warren.load.tests.support.runs import Tasks, make_run

RUNNING = [{"node": "manager-1", "name": "manager-1", "pid": 7, "labels": {}}]


@pytest.mark.parametrize(
    ("cluster", "attempts", "allowed"),
    [
        ({}, 1, True),
        ({}, 0, False),  # an earlier run left it behind
        ({"kept_nodes": RUNNING}, 1, False),
        ({"keep": True}, 1, False),
        ({"ours": False}, 1, False),  # an endpoint
        ({"sandbox": False}, 1, False),  # on hosts, with a manager that no run started for itself
    ],
)
def test_only_a_cluster_of_this_run_gets_them(tmp_path, cluster, attempts, allowed):
    tasks = Tasks(make_run(tmp_path, "steps: [{phase: create}]", {"cluster": cluster}))
    tasks.run().state.manager_starts = {"attempts": attempts}
    assert PHASES["bare_nodes"].arguments(tasks.run().schedule.run) == {"own_cluster": allowed}


def test_a_scenario_of_the_user_cannot_send_them():
    with pytest.raises(scenario_files.ScenarioError, match="there is no phase 'bare_nodes'"):
        scenario_files.parse("steps: [{phase: bare_nodes}]", "/mine.yml")
