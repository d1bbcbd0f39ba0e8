# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the statistics of hollow workers show."""

import asyncio
import sys
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.capacity import fleets
from ansible_collections.warren.load.plugins.module_utils.generator.capacity.fleets import (
    WorkerProcesses,
    describe_failed_calls,
)
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load


def stats(seconds=0.0, cpu=0.0, missed_by=None, errors=None, **heartbeats):
    counts = {"sent": 0, "failed": 0, "missed": 0, "late": 0}
    return {
        "one": load(
            fleets.FleetStats,
            {
                "time": time.time() - 10 + seconds,
                "nodes": 100,
                "cpu_seconds": cpu,
                "heartbeats": counts | heartbeats,
                "polls": counts,
                "missed_by": {"heartbeats": missed_by or {}, "polls": {}},
                "errors": errors or {},
            },
        )
    }


def test_only_failures_since_the_first_snapshot_count():
    before = stats(sent=10, failed=5, missed=5, missed_by={"worker-2": 5})
    assert describe_failed_calls(before, stats(sent=20, failed=6, missed=6, missed_by={"worker-2": 6})) == ""
    after = stats(sent=20, failed=8, missed=8, missed_by={"worker-2": 5, "worker-1": 3})
    assert describe_failed_calls(before, after) == "the heartbeat of worker-1 took longer than its deadline 3 times"


def test_refusals_are_quoted():
    assert (
        describe_failed_calls({}, stats(sent=9, failed=4, errors={"not the leader": 4}))
        == "4 of 9 heartbeats failed: not the leader"
    )


@pytest.mark.parametrize(
    ("after", "words"),
    [
        ({"seconds": 10, "cpu": 2, "sent": 200, "late": 20}, ""),
        ({"seconds": 10, "cpu": 9.5, "sent": 200}, "used 95 % of a core"),
        ({"seconds": 10, "cpu": 2, "sent": 200, "late": 60}, "sent 60 of 200 calls late"),
        ({"seconds": -20}, "silent for 30 s"),
    ],
)
def test_workers_that_fall_short_are_named(tmp_path, after, words):
    found = WorkerProcesses(None, [], "20261123-120102-4f1a", tmp_path).health_problem(stats(), stats(**after))
    assert words in found
    assert bool(found) == bool(words)


SLOW_START = """
import json, pathlib, sys, time
time.sleep(0.3)
pathlib.Path(sys.argv[-2]).write_text(json.dumps({"time": time.time()}))
"""


@pytest.mark.parametrize(("script", "timeout", "words"), [(SLOW_START, 60, ""), ("import sys", 0.1, "has not started")])
def test_the_time_that_workers_take_to_start_is_not_warrens(tmp_path, monkeypatch, script, timeout, words):
    monkeypatch.setattr(fleets, "START_TIMEOUT", timeout)
    command = [sys.executable, "-c", f"{script}\nsys.stdin.read()"]
    processes = WorkerProcesses(None, command, "20261123-120102-4f1a", tmp_path)
    asyncio.run(processes.resize(1, "nowhere"))
    try:
        found = processes.health_problem({}, processes.snapshot())
    finally:
        asyncio.run(processes.resize(0, ""))
    assert words in found
    assert bool(found) == bool(words)
