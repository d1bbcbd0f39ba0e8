# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node must be listed as it was started."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.records.step import StepRecord
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls.replies import reply_totals
from ansible_collections.warren.load.plugins.plugin_utils.run.nodes import registrations

PROCESS = {"labels": {"role": "worker", "cpu": "4", "memory": "8"}}


def examples(*, kept=False, memory=8 << 30, role="hybrid"):
    state = SimpleNamespace(
        plan={"steps": []},
        preflight={
            "node_list": [{"name": "m1", "role": role, "held": 0}, {"name": "w1", "role": "worker", "held": 0}],
            "_resources": {"m1": {"cpu_cores": 2, "memory_bytes": 1}, "w1": {"cpu_cores": 4, "memory_bytes": memory}},
        },
        kept_workers=["w1"] if kept else [],
        surveyed={"w1": {"processes": [PROCESS]}},
    )
    run = SimpleNamespace(
        state=state,
        settings={"ours": True, "_hybrid": True, "manager_hosts": ["m1"], "worker_hosts": ["w1"]},
        variables=SimpleNamespace(of_host=lambda _host, _name: None if kept else PROCESS),
    )
    return list(reply_totals([load(StepRecord, registrations.record(run))]).examples)


def test_nodes_that_are_listed_as_started_are_no_wrong_reply():
    assert examples() == []


@pytest.mark.parametrize("kept", [False, True])
def test_a_worker_must_register_the_resources_that_it_was_given(kept):
    assert examples(kept=kept, memory=4 << 30) == [
        "w1 was started with --cpu 4 --memory 8, but ListNodes returned memory_bytes 4294967296 instead of 8589934592"
    ]


def test_a_hybrid_node_must_have_that_role():
    assert examples(role="worker") == [
        "m1 was started as a hybrid node, but ListNodes returned role 'worker' instead of 'hybrid'"
    ]
