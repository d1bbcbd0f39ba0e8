# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The warnings that a run adds to its plan."""

from __future__ import annotations

import re
import types

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.run.end import run_notes


@pytest.mark.parametrize(("sync", "containers", "warned"), [(3.0, 600, True), (3.0, 150, False), (1.0, 600, False)])
def test_the_plan_warns_of_a_disk_that_is_too_slow_for_the_load(sync, containers, warned):
    state = types.SimpleNamespace(watched={"edge-1": {"samplers": [{"sync_times": {"manager-1": sync}}]}})
    settings = {"containers": containers, "simulated": False}
    assert ["above 2.08 ms" in note for note in run_notes.slow_disk_notes(settings, state)] == (
        [True] if warned else []
    )


@pytest.mark.parametrize(("sync", "warned"), [(3.0, False), (4.0, True)])
def test_workers_share_the_syncs_of_the_raft_log(sync, warned):
    state = types.SimpleNamespace(watched={"edge-1": {"samplers": [{"sync_times": {"manager-1": sync}}]}})
    settings = {"containers": 600, "nodes": 100, "per_node": 6, "simulated": False}
    found = run_notes.slow_disk_notes(settings, state)
    assert ["above 3.57 ms" in note for note in found] == ([True] if warned else [])


def test_a_cluster_that_could_not_be_restored_is_taken_down_first():
    (note,) = run_notes.restore_notes(["manager-1"], "leader", True, "The join failed.", True)
    assert re.search(r"cluster.down\S* .*-e wipe=true$", note)


@pytest.mark.parametrize(
    ("role", "restored", "ours", "text"),
    [
        ("worker", True, True, "node runs again, and all workers are connected"),
        ("leader", True, True, "node runs again (rejoined under the old name, with an empty data directory)"),
        ("leader", False, False, "restart the node yourself."),
    ],
)
def test_the_note_on_a_killed_node(role, restored, ours, text):
    (note,) = run_notes.restore_notes(["node"], role, restored, "", ours)
    assert text in note
