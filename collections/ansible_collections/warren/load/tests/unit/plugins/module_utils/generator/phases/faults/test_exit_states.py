# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only the first ended state of a killed container says how Warren understood its exit."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.phases.faults.replacements import ReplacementTracker
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers import failed_starts, kill_steps
from ansible_collections.warren.load.tests.support.json_arguments import taking_json

RUNNING, RETIRED = "running", "shutdown"


def counts(signal, states, code=0):
    """Poll one victim's record in these (desired, actual) states, and return (reported, misreported)."""
    victim = {"id": "c", "node": "w", "service": "s", "replicas": 1, "is_global": False, "signal": signal, "at": 1.0}
    tracker = ReplacementTracker([victim])
    for now, state in enumerate(states, 2):
        record = state and message("Container")(id="c", service_id="s", desired_state=state[0], actual_state=state[1])
        tracker.take([record] if record else [], now)
    step = {"killed": 1, "unreplaced": 0, "ends": tracker.ends(), "terminated": "c" if signal == "SIGTERM" else None}
    samplers = [{"containerd": {"lives": [("c", 0.0, 1.0, code, False)]}}]
    step = taking_json(kill_steps.with_exit_codes)({"kill_containers": step}, samplers)["kill_containers"]
    return step.get("reported"), step.get("misreported")


@pytest.mark.parametrize(
    ("signal", "states", "expected"),
    [
        ("SIGKILL", [(RUNNING, "failed"), (RETIRED, "complete"), None], (1, 0)),
        ("SIGKILL", [(RUNNING, "running"), (RETIRED, "failed")], (1, 0)),
        ("SIGKILL", [(RUNNING, "running"), (RUNNING, "complete"), (RETIRED, "failed")], (1, 1)),
        ("SIGKILL", [(RETIRED, "failed")], (1, 0)),  # Warren was quicker than the first poll
        ("SIGTERM", [(RUNNING, "complete")], (1, 0)),
        ("SIGTERM", [(RUNNING, "failed"), (RETIRED, "complete")], (1, 1)),
        # The first ended state was missed, was never listed, or came only after Warren had retired the container.
        ("SIGKILL", [(RETIRED, "complete")], (None, None)),
        ("SIGTERM", [(RETIRED, "complete")], (None, None)),
        ("SIGTERM", [(RETIRED, "failed")], (None, None)),
        ("SIGKILL", [(RETIRED, "running"), (RETIRED, "failed")], (None, None)),
        ("SIGKILL", [(RUNNING, "running"), None], (None, None)),
        ("SIGKILL", [(RUNNING, "running"), (RETIRED, "running"), (RETIRED, "complete")], (None, None)),
    ],
)
def test_the_first_ended_state_counts(signal, states, expected):
    assert counts(signal, states) == expected


def test_an_exit_with_another_code_after_sigterm_proves_nothing():
    assert counts("SIGTERM", [(RUNNING, "failed")], code=143) == (None, None)


@pytest.mark.parametrize(("exited_at", "ran_anyway"), [(None, 1), (20.0, 1), (3.0, None)])
def test_a_container_that_still_ran_when_warren_listed_it_as_failed_is_counted(exited_at, ran_anyway):
    samplers = [{"containerd": {"lives": [("c", 2.0, exited_at, 0, False)]}}]
    measurements = {"await": {"expected": 1, "ever_running": 0, "failed_starts": {"w": 1}}}
    run = {"records": {"ended": {"c": 5.0}, "ran": {}}}
    found = taking_json(failed_starts.failed_start_metrics)(samplers, run, measurements, real_workers=True)
    assert found.get("ran_anyway") == ran_anyway
