# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One cause is one problem and one red row, and two causes are two."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.tests.support.scorecards import Stored

PHASES = {"up": "scale", "down": "scale", "delete": "delete", "rolling_update": "rolling_update"}
GLOBAL = 4


@pytest.fixture
def stored(tmp_path):
    return Stored("with-worker", tmp_path)


def change_containers(stored, part, services, objective="containers-stable"):
    stored.miss(part, objective)
    run = stored.runs[part]
    run["measurements"].setdefault("invariants", {})["changed_services"] = services
    subject = f"wl-{run['run']['id']}-{services[0]:04d}"
    entries = [{"at": 0.0, "kind": "audit", "found": True, "earlier": False}]
    run["histories"] = {
        objective: {"subject": subject, "kind": "service", "entries": entries, "omitted": 0, "said": []}
    }


def harm(stored, step, prompted):
    stored.miss("services", f"side-effects-{step.replace('_', '-')}")
    example = {"service": "wl-0001", "written": False, "gone": False, "stopped": 0, "added": 2, "fields": []}
    effects = {"harmed": 1, "examples": [example], "phase": PHASES[step], "prompted": prompted}
    stored.runs["services"]["measurements"]["steps"][step]["side_effects"] = effects


def result(stored):
    return len(stored.card().problems), stored.outcome()[1]


def test_containers_that_change_whatever_the_step_fail_only_the_replica_counts(stored):
    change_containers(stored, "services", [GLOBAL])
    for step in PHASES:
        harm(stored, step, [])
    change_containers(stored, "worker-loss", [GLOBAL])
    change_containers(stored, "outage", [GLOBAL], "containers-running")
    stored.runs["outage"]["measurements"]["defects"] = {}
    assert result(stored) == (1, ["replicas"])
    for name in ("scale", "delete", "update", "worker-loss", "outage"):
        row = stored.row(name)
        assert (row.state, row.reason, row.owed) == (
            "not tested",
            "its misses are those of the row Replica counts",
            False,
        )
    assert not any("Side effects" in text or "Step " in text for text in stored.card().problems[0].effects)
    assert stored.card().sentence.startswith("1 row failed: Replica counts.")


def test_what_one_kind_of_step_does_fails_only_its_row(stored):
    change_containers(stored, "services", [1, 2])
    harm(stored, "up", [1])
    harm(stored, "down", [2])
    assert result(stored) == (1, ["scale"])
    assert stored.row("replicas").reason == "its misses are those of the row Scaling"


def test_a_step_that_harms_other_services_is_a_second_problem(stored):
    change_containers(stored, "services", [1, GLOBAL])
    harm(stored, "up", [1])
    harm(stored, "delete", [])
    assert result(stored) == (2, ["replicas", "scale"])


def test_two_kinds_of_step_that_harm_different_services_are_two_problems(stored):
    change_containers(stored, "services", [1, 2])
    harm(stored, "up", [1])
    harm(stored, "delete", [2])
    assert result(stored) == (2, ["scale", "delete"])


@pytest.mark.parametrize("part", ["worker", "worker-loss"])
def test_a_later_part_that_misses_on_other_services_fails_its_own_row(stored, part):
    change_containers(stored, "services", [GLOBAL])
    change_containers(stored, part, [1])
    assert result(stored) == (2, ["replicas", part])


def test_a_later_part_may_repeat_an_effect_that_only_the_second_part_showed(stored):
    for part in ("load", "services"):
        stored.miss(part, "containers-stable")
    for part in ("services", "worker-loss"):
        stored.miss(part, "containers-running")
    assert result(stored) == (1, ["replicas"])
