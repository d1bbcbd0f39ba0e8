# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a wait for containers asks for profiles or gives up, on a virtual clock."""

from __future__ import annotations

import asyncio
import itertools
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.phases import await_containers, await_pace, create

from .conftest import RUN_ID


class Wait:
    """Polls ``state(seconds)``, which returns the running, placed and pulling containers, once a second."""

    def __init__(self, monkeypatch, state, expected=1000, deadline=300, limits=None):
        self.now, self.deadline, self.captures, self.reason = 0, deadline, [], None
        self.limits = {"scheduler-latency": 10.0} if limits is None else limits
        monkeypatch.setattr(await_pace, "time", types.SimpleNamespace(monotonic=lambda: self.now))
        self.pace = await_pace.ProgressMonitor(expected, self)
        while self.now < deadline and state(self.now)[0] < expected:
            if reason := self.pace.reason_to_give_up(*state(self.now)):
                self.reason = reason
                break
            self.now += 1

    def time_left(self):
        return self.deadline - self.now

    def request_capture(self, family):
        assert family == "containers"
        self.captures.append(self.now)

    async def pause(self, seconds):
        self.now += seconds


def placing(placed):
    """Containers run 4 s after they are placed."""
    return lambda now: (min(1000, placed(max(0, now - 4))), min(1000, placed(now)), 0)


HEALTHY = {
    "one pass": placing(lambda now: 1000 if now >= 5 else 0),
    "slow but steady": placing(lambda now: now // 5 * 18),
    "a long pull": lambda now: (0, 1000, 1000) if now < 200 else (1 + 15 * (now - 200), 1000, 0),
    "one worker pulls longer": lambda now: (900, 1000, 100) if now < 250 else (1000, 1000, 0),
}
SLOW = {
    "a 20 s tick": placing(lambda now: now // 20 * 75),
    "a sleep of 15 s": placing(lambda now: 7 * (now // 30 * 15 + min(now % 30, 15)) + 20),
    "a late start": placing(lambda now: max(0, now - 85) * 5),
}


@pytest.mark.parametrize("state", HEALTHY.values(), ids=HEALTHY)
def test_a_wait_that_ends_in_time_is_left_alone(monkeypatch, state):
    wait = Wait(monkeypatch, state)
    assert (wait.reason, wait.captures) == (None, [])
    assert wait.now < 300


@pytest.mark.parametrize("state", SLOW.values(), ids=SLOW)
def test_a_slow_scheduler_is_not_given_up_on(monkeypatch, state):
    wait = Wait(monkeypatch, state)
    assert wait.reason is None
    assert wait.now < 300


@pytest.mark.parametrize(
    ("state", "ends", "reason", "captures"),
    [
        (lambda now: (500, 500, 0), 90, "placed no container for 90 s", [20, 65]),
        (lambda now: (500 + now % 7 * 50, 1000, 0), 126, "would not run within the 874 s", [26, 71, 116]),
        (lambda now: (999, 1000, 0), 120, "999 of 1000 containers run", [20, 65, 110]),
        (placing(lambda now: now // 4), 120, "would not run", [60, 105]),
    ],
    ids=["stopped", "restarting", "one stuck", "too slow"],
)
def test_a_cluster_that_never_settles_is_profiled_and_ends_early(monkeypatch, state, ends, reason, captures):
    wait = Wait(monkeypatch, state, deadline=1000)
    assert (wait.now, wait.captures) == (ends, captures)
    assert reason in wait.reason


def test_a_judged_burst_is_profiled_once_it_has_missed_its_limit(monkeypatch):
    wait = Wait(monkeypatch, HEALTHY["slow but steady"], limits={"schedule-p95": 10.0})
    assert wait.captures == [10, 55, 100]


@pytest.mark.parametrize(("limits", "ends"), [(None, 34), ({}, 22)])
def test_a_capture_ends_before_the_next_measurement(monkeypatch, limits, ends):
    wait = Wait(monkeypatch, lambda now: (1000, 1000, 0) if now >= 22 else (0, 0, 0), limits=limits)
    asyncio.run(wait.pace.wait_for_capture())
    assert wait.now == ends


@pytest.mark.parametrize(("node", "settled"), [("worker-1", False), ("worker-2", True)])
def test_the_phase_waits_only_for_a_node_that_may_be_pulling(monkeypatch, run_phase, cluster, node, settled):
    run_phase(create, create.Options(RUN_ID, 1, 2, "image"))
    (service,) = cluster.services.values()
    cluster.add_container(service)
    late = cluster.add_container(service, state="pending", node=node)
    cluster.on_look = lambda looks: setattr(late, "actual_state", "running" if looks > 30 else "pending")
    monkeypatch.setattr(await_pace, "time", types.SimpleNamespace(monotonic=itertools.count(0, 10).__next__))
    ran = run_phase(await_containers, await_containers.Options(RUN_ID, interval=0.001), deadline=300)
    assert ran.measurements["settled"] is settled
    assert settled or ran.reporter.ended_early.startswith("1 of 2 containers run, and at the pace")
