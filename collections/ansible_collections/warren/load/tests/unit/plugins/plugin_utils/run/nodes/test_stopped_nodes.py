# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What cleanup.yml concludes from the nodes that it finds on the hosts."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.run.nodes import stopped_nodes

STEPS = "steps: [{phase: create}]"
ON_HOSTS = {"_embedded": False, "sandbox": False, "manager_hosts": ["manager-1", "manager-2"]}
WORKER_ONLY = {"processes": [{"kind": "worker"}]}


@pytest.mark.parametrize(
    ("ours", "second_host", "is_down"),
    [
        (True, WORKER_ONLY, True),
        (True, {"processes": [{"kind": "manager"}]}, False),
        (True, {"unreachable": True}, False),
        (False, WORKER_ONLY, False),  # its owner may start it again, with the services
    ],
)
def test_a_cluster_of_ours_without_a_manager_is_not_called(run, ours, second_host, is_down):
    cluster = ON_HOSTS | {"ours": ours, "worker_hosts": ["worker-1"]}
    cleanup = run(STEPS, {"take_down_left": True, "cluster": cluster})
    cleanup.variables.raw("hostvars")["worker-1"] = {"worker_stop": {"changed": True}}
    cleanup.state.inspected.update({"manager-1": {"processes": []}, "manager-2": second_host})
    assert stopped_nodes.cluster_is_down(cleanup) is is_down
    assert (stopped_nodes.removal_arguments(cleanup) == {}) is is_down


@pytest.mark.parametrize(("labels", "expected"), [({"run": "yes"}, True), ({"run": ""}, False), (None, False)])
def test_the_nodes_of_a_run_are_known_by_their_label(run, labels, expected):
    cleanup = run(STEPS)
    cleanup.state.inspected["localhost"] = {"processes": [{"kind": "manager", "labels": labels}]}
    assert stopped_nodes.has_node_of_a_run(cleanup) is expected


@pytest.mark.parametrize(
    ("labels", "lasts"),
    [
        ({"role": "worker", "run": ""}, True),
        ({"role": "hollow-worker"}, True),
        ({"role": "worker", "run": "yes"}, False),
        ({"role": "manager", "run": ""}, False),  # a run's worker has died beside it, and has left its files
        ({}, False),
    ],
)
def test_a_cleanup_passes_over_a_worker_that_no_run_started(run, labels, lasts):
    cleanup = run(STEPS)
    cleanup.state.inspected["localhost"] = {"processes": [{"kind": "worker", "labels": labels}]}
    assert stopped_nodes.has_lasting_worker(cleanup) is lasts
