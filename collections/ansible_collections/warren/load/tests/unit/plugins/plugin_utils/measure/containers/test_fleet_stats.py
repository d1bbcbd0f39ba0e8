# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stats of several processes with hollow workers, joined."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.module_utils.node.sampler.fleet_stats import stats_between
from ansible_collections.warren.load.plugins.module_utils.records.measurements.resources import HollowStats
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers.fleet_stats import merge_stats
from ansible_collections.warren.load.tests.support.json_arguments import taking_json


def test_counts_are_added_and_the_rest_is_of_the_fleet_that_missed_most():
    calm = {"pid": 1, "nodes": 4, "missed_deadlines": 0, "heartbeats": {"sent": 9, "missed": 0}, "errors": {}}
    late = {"pid": 2, "nodes": 3, "missed_deadlines": 2, "heartbeats": {"sent": 5, "missed": 2}, "errors": {"x": 2}}
    assert taking_json(merge_stats)([calm, late]) == late | {"nodes": 7, "heartbeats": {"sent": 14, "missed": 2}}
    assert taking_json(merge_stats)([calm]) == calm
    assert taking_json(merge_stats)([]) == {}


def test_missed_deadlines_by_node_are_those_of_this_run_in_all_fleets():
    before = HollowStats(pid=1, missed_by={"polls": {"a": 5}})
    first = stats_between(before, HollowStats(pid=1, missed_by={"polls": {"a": 6}}))
    assert taking_json(merge_stats)([first, {"pid": 2, "missed_by": {"polls": {"b": 2}}}])["missed_by"] == {
        "polls": {"a": 1, "b": 2}
    }
