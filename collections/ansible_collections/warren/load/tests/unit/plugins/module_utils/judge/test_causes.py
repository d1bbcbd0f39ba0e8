# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which missed objectives are reported as one problem."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import DEFECTS
from ansible_collections.warren.load.plugins.module_utils.judge import cause_table
from ansible_collections.warren.load.plugins.module_utils.judge.causes import (
    FAMILIES,
    Causes,
    defect_explains,
    group_by_cause,
)
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives

SLOW = ["reads-during-create-p99", "failed-creations"]


@pytest.mark.parametrize(
    ("missed", "groups"),
    [
        (
            ["manager-memory", *SLOW, "scheduler-latency", "containers-running"],
            [["containers-running", *SLOW, "scheduler-latency"], ["manager-memory"]],
        ),
        ([*SLOW, "containers-running"], [[SLOW[0]], [SLOW[1]], ["containers-running"]]),
    ],
)
def test_missing_containers_explain_a_slow_api_only_if_the_scheduler_is_behind(missed, groups):
    assert [[entry["id"] for entry in group] for group in group_by_cause([{"id": name} for name in missed])] == groups


def test_the_table_names_only_what_exists():
    misses = {*FAMILIES, *(row["id"] for row in built_in_objectives())}
    constants = {value for value in vars(cause_table).values() if isinstance(value, str)}
    paths = " ".join(row["path"] for row in built_in_objectives())
    for row in cause_table.CAUSES:
        kind, _space, subject = row.name.partition(" ")
        assert subject in {"defect": DEFECTS, "missed": misses}.get(kind, [subject])
        for name in row.explains:
            assert name in misses | constants or name.startswith("phase ") or ("." in name and name in paths)


@pytest.mark.parametrize(
    ("state", "miss", "explained"),
    [
        ("seen", {"id": "update-available"}, True),
        ("seen", {"id": "update-available-second", "objective": "update-available"}, True),
        ("seen", {"id": "update-finished"}, False),
        ("not tested", {"id": "update-available"}, False),
    ],
)
def test_a_defect_explains_its_effects_only_in_a_run_that_saw_it(state, miss, explained):
    results = {"measurements": {"defects": {"rolling-update": {"state": state, "note": ""}}}}
    assert defect_explains("rolling-update", miss, results) == explained


@pytest.mark.parametrize(("process", "started", "explained"), [("m", 55.0, False), ("m", 9.0, True), ("w", 55.0, True)])
def test_late_starts_are_blamed_on_the_node_that_took_the_time(process, started, explained):
    measurements = {
        "await": {"scheduling_latency": {"max": 5.0}, "create_to_running": {"p99": 60.0}},
        "containers": {"create_to_process": {"p99": started}},
        "resources": {"workers": [{"name": "w"}]},
    }
    site = {"process": process, "share": 90.0, "total": 1.0}
    assert Causes(measurements).explains("profile cpu", {"id": "start-p99"}, site) == explained


@pytest.mark.parametrize(("lost", "blocks"), [(0, 2), (1, 1)])
def test_a_lost_service_explains_its_missing_containers(lost, blocks):
    missed = [{"id": "writes-applied", "family": "writes"}, {"id": "replicas-missing", "family": "workers"}]
    assert len(group_by_cause(missed, "", {"invariants": {"creates_lost": lost}})) == blocks


@pytest.mark.parametrize(
    ("extra", "ended", "groups"),
    [
        (300, 0, [["containers-stable", "calls-refused", "manager-memory"]]),
        (50, 0, [["calls-refused"], ["containers-stable"], ["manager-memory"]]),
        (300, 300, [["calls-refused"], ["containers-stable"], ["manager-memory"]]),
    ],
)
def test_a_load_that_warren_multiplied_is_the_cause_of_the_overload(extra, ended, groups):
    families = {"calls-refused": "refusals", "containers-stable": "containers", "manager-memory": "memory"}
    missed = [{"id": name, "family": family} for name, family in families.items()]
    measured = {"await": {"expected": 130}, "invariants": {"containers_extra": extra, "containers_ended": ended}}
    assert [[entry["id"] for entry in group] for group in group_by_cause(missed, "", measured)] == groups
