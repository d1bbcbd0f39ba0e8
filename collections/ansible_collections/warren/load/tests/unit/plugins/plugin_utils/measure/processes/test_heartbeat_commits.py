# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes import heartbeat_commits
from ansible_collections.warren.load.plugins.plugin_utils.measure.sightings import evidence, scheduling
from ansible_collections.warren.load.tests.support.process_measures import while_steady


@pytest.mark.parametrize(
    ("nodes", "held", "counted"), [(2, {}, True), (2, {"churn": {"services": 1}}, False), (None, {}, False)]
)
def test_commits_are_counted_only_without_churn_and_with_a_known_number_of_workers(nodes, held, counted, monkeypatch):
    monkeypatch.setattr(heartbeat_commits, "_leader_commits", lambda _began, _ended, _resources: (30, 20.0))
    awaited = {"measurements": {"settled": True, "running": 10, "nodes_ready": nodes}}
    hold = {"measurements": {"started": 100.0, "ended": 120.0, **held}}
    assert bool(while_steady([("await", awaited), ("hold", hold)], {}, {})) == counted


def test_few_commits_of_a_troubled_manager_show_the_defect_with_a_doubt():
    counts = {"containers": 20, "reports": 200, "commits": 15, "others": 0, "others_most": 0}
    measurements = load(Measurements, {"defect_signs": {"heartbeats": counts}, "resources": {"ended": 1}})
    run = evidence.MeasuredRun(measurements, {}, [])
    sighting = scheduling._heartbeats(run)
    assert (sighting.times, sighting.doubt) == (15, "a process of Warren ended")
