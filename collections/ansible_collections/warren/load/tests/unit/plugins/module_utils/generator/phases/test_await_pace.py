# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a wait for containers asks for profiles or gives up, on a virtual clock."""

from __future__ import annotations

import asyncio
import itertools
import time
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.errors import DeadlineExceeded
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.phases import (
    await_containers,
    await_pace,
    cleanup,
    create,
)
from ansible_collections.warren.load.plugins.module_utils.records import hollow_log

from .conftest import RUN_ID


class Wait:
    """Polls ``state(seconds)``, which returns the running, placed and pulling containers, once a second."""

    def __init__(self, monkeypatch, state, expected=1000, deadline=300, limits=None, **options):
        self.now, self.deadline, self.captures, self.reason = 0, deadline, [], None
        self.limits = {"scheduler-latency": 10.0} if limits is None else limits
        monkeypatch.setattr(await_pace, "time", types.SimpleNamespace(monotonic=lambda: self.now))
        self.pace = await_pace.ProgressMonitor(expected, self, **options)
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


@pytest.mark.parametrize(
    ("name", "limit"),
    [("one pass", 10.0), ("slow but steady", 300.0), ("a long pull", 10.0), ("one worker pulls longer", 10.0)],
)
def test_a_wait_that_ends_in_time_is_left_alone(monkeypatch, name, limit):
    wait = Wait(monkeypatch, HEALTHY[name], limits={"scheduler-latency": limit})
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
        (lambda now: (500, 500, 0), 90, "placed no container for 90 s", [10, 55]),
        (lambda now: (500 + now % 7 * 50, 1000, 0), 126, "would not run within the 874 s", [26, 71, 116]),
        (lambda now: (999, 1000, 0), 120, "999 of 1000 containers run", [20, 65, 110]),
        (placing(lambda now: now // 4), 64, "would not run", [10, 55]),
    ],
    ids=["stopped", "restarting", "one stuck", "too slow"],
)
def test_a_cluster_that_never_settles_is_profiled_and_ends_early(monkeypatch, state, ends, reason, captures):
    wait = Wait(monkeypatch, state, deadline=1000)
    assert (wait.now, wait.captures) == (ends, captures)
    assert reason in wait.reason


@pytest.mark.parametrize(("limits", "give_up", "ends"), [(None, True, 64), (None, False, 120), ({}, True, 120)])
def test_a_wait_that_has_missed_its_limit_ends_soon_after_its_profile(monkeypatch, limits, give_up, ends):
    wait = Wait(monkeypatch, placing(lambda now: now // 4), deadline=1000, limits=limits, give_up=give_up)
    assert (wait.now, "would not run" in wait.reason) == (ends, True)
    assert not wait.limits or wait.captures[0] + await_pace.CAPTURE_SECONDS < wait.now


@pytest.mark.parametrize("objective", ["schedule-p95", "scheduler-latency"])
def test_a_scheduler_is_profiled_once_it_has_missed_its_limit(monkeypatch, objective):
    wait = Wait(monkeypatch, HEALTHY["slow but steady"], limits={objective: 10.0})
    assert (wait.reason, wait.captures) == (None, [10, 55, 100])


@pytest.mark.parametrize(("limits", "ends"), [(None, 24), ({}, 22)])
def test_a_capture_ends_before_the_next_measurement(monkeypatch, limits, ends):
    wait = Wait(monkeypatch, lambda now: (1000, 1000, 0) if now >= 22 else (0, 0, 0), limits=limits)
    asyncio.run(wait.pace.wait_for_capture())
    assert wait.now == ends


@pytest.mark.parametrize(("node", "settled"), [("worker-1", False), ("worker-2", True)])
def test_the_phase_waits_only_for_a_node_that_may_be_pulling(monkeypatch, run_phase, cluster, node, settled):
    cluster.nodes.append(message("Node")(id="worker-2", role="worker", status="ready"))
    run_phase(create, create.Options(RUN_ID, 1, 2, "image"))
    (service,) = cluster.services.values()
    cluster.add_container(service)
    late = cluster.add_container(service, state="pending", node=node)
    cluster.on_look = lambda looks: setattr(late, "actual_state", "running" if looks > 30 else "pending")
    monkeypatch.setattr(await_pace, "time", types.SimpleNamespace(monotonic=itertools.count(0, 10).__next__))
    ran = run_phase(await_containers, await_containers.Options(RUN_ID, interval=0.001), deadline=300)
    assert ran.measurements["settled"] is settled
    assert settled or ran.reporter.ended_early.startswith("1 of 2 containers run, and at the pace")


@pytest.fixture
def wait_for_reported(run_phase, cluster, tmp_path, virtual_clock):
    """Waits for two pending containers, and calls ``each_second(seconds, records, log)`` before each poll."""
    cluster.nodes.append(message("Node")(id="worker-2", role="worker", status="ready"))

    def wait(each_second=lambda *_state: None, *, acknowledged=True):
        run_phase(create, create.Options(RUN_ID, 1, 2, "image"))
        (service,) = cluster.services.values()
        records = [cluster.add_container(service, state="pending", node=node) for node in ("worker-1", "worker-2")]
        log, began = hollow_log.HollowLogWriter(str(tmp_path / "stats.json")), time.time()
        for record in records:
            log.add(record.id, runs=True)
            if acknowledged:
                log.add_ack(record.id)

        def on_look(_looks):
            each_second(round(time.time() - began), records, log)
            log.flush()

        cluster.on_look = on_look
        options = await_containers.Options(RUN_ID, _hollow_workers=str(tmp_path / "pid.json"))
        return run_phase(await_containers, options, deadline=300).measurements

    return wait


def test_a_wait_ends_early_if_warren_ignores_the_starts_that_it_acknowledged(wait_for_reported):
    measured = wait_for_reported()
    assert measured["ignored_reports"] == {"containers": 2, "seconds": pytest.approx(63, abs=3)}
    assert measured["duration"] < 70
    (sentence,) = measured["missing"]
    assert sentence.startswith("Hollow workers reported 2 containers as running in acknowledged heartbeats")


def test_the_cleanup_after_such_a_wait_does_not_wait_for_its_own_report(wait_for_reported, run_phase):
    wait_for_reported()
    measured = run_phase(cleanup, cleanup.Options(RUN_ID, discard=True), deadline=300).measurements
    assert (measured["services_deleted"], measured["containers_left_behind"]) == (1, None)
    assert measured["duration"] < 5


def test_a_start_that_warren_never_acknowledged_is_no_evidence(wait_for_reported):
    assert wait_for_reported(acknowledged=False)["ignored_reports"] is None


@pytest.mark.parametrize(
    ("listed_at", "trouble"),
    [((55, 55), ""), ((50, 140), ""), ((200, 200), "heartbeats"), ((200, 200), "polls")],
    ids=["a long timer", "a backlog", "failing heartbeats", "failing polls"],
)
def test_a_slow_or_overloaded_warren_is_waited_for(wait_for_reported, cluster, listed_at, trouble):
    def each_second(seconds, records, log):
        for record, due in zip(records, listed_at, strict=True):
            record.actual_state = "running" if seconds >= due else "pending"
        if seconds % 40 == 0 and trouble == "heartbeats":
            log.add_miss("worker-1")
        if seconds % 40 == 5 and trouble == "polls":
            raise DeadlineExceeded("late")

    assert wait_for_reported(each_second)["settled"]
