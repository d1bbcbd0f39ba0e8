# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who is blamed if workers go down after the loss of the leader."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import FAILOVER
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.leaks import leaks
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.workers import lost_workers
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence


def finding(marks=(), stranded=0, leader="manager-2", ready=0):
    measurements = {
        "failover": {"was": "manager-1", "leader": leader},
        "loss": {"targets": ["manager-1"], "workers": 2, "down": 2, "ready_end": ready, "detection": 35},
        "hollow": {"limits": {"stranded_calls": stranded}},
    }
    (found,) = lost_workers(Evidence({"measurements": measurements, "run": {"marks": list(marks)}}))
    return found


def test_hollow_workers_that_stayed_are_blamed():
    assert finding(["hollow"], stranded=9).because.endswith(f"{FAILOVER.real_worker_advice}.")


@pytest.mark.parametrize(("given", "known"), [({}, True), ({"marks": ["hollow"]}, False), ({"leader": None}, False)])
def test_the_known_defect_needs_real_workers_and_a_new_leader(given, known):
    assert ("v1.6.0" in finding(**given).because) is known


def test_a_manager_is_not_said_to_be_marked_down():
    assert finding(ready=2).sentence.startswith("After the loss of manager-1, Warren marked 2 of 2 workers down")


@pytest.mark.parametrize(("kind", "count"), [("kill", 0), ("pause", 1)])
def test_a_killed_manager_kept_nothing(kind, count):
    row = {"name": "manager-1", "ended": kind == "kill", "rises": {"goroutines": {"first": 47, "last": 68}}}
    fault = {"kind": kind, "target": "manager-1", "start": 0.0, "end": None}
    measurements = {"resources": {"managers": [row]}, "faults": {"faults": [fault]}}
    assert len(list(leaks(Evidence({"measurements": measurements})))) == count
