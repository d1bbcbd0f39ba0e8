# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole run in process: what each error stops, and what still happens after it."""

from __future__ import annotations

import sys

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler.captures import REQUESTS
from ansible_collections.warren.load.plugins.plugin_utils._run import captures
from ansible_collections.warren.load.tests.support.runs import Tasks

STEPS = "steps: [{phase: create}, {phase: latency}]"
REAL = {"binary": sys.executable}


def test_the_limits_are_those_that_fail_the_run(run):
    limits = captures.limits(run(STEPS, **REAL))
    assert (limits["api-latency-p50"], limits["scheduler-latency"]) == (100, 10)
    assert captures.memory_limits(run(STEPS, **REAL))["manager"] == 512


def test_the_simulator_is_not_profiled(run):
    assert captures.limits(run(STEPS)) == {}


@pytest.mark.parametrize(("reason", "written"), [("calls", ["calls 5\n"]), ("calls\n../x", [])])
def test_a_request_reaches_the_samplers_and_the_step_continues(run, reason, written):
    tasks = Tasks(run(STEPS, **REAL))
    for stage in ("check", "begin", "inspect"):
        tasks(stage)
    tasks("watch", "localhost")
    tasks("prepare")
    step, asking = tasks.run().schedule.step("latency"), {"job": "7", "capture": {"reason": reason, "seconds": 5}}
    tasks.host.answers["latency"] = lambda given: {"measurements": {}} if "job" in given else asking
    request = tasks("start_step", load_step=step)
    for host in request["hosts"]:
        tasks(request["stage"], host, load_step_started=request)
    assert [text for path, text in tasks.host.written.items() if path.endswith(REQUESTS)] == written
    assert "next" not in tasks("start_step", load_step=step)
    assert "latency" in tasks.run().state.records
