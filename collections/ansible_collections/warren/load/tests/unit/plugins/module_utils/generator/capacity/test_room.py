# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How fast a search grows. The search, its trials and the objectives are real; the cluster is a model of its costs."""

import asyncio
import contextlib
import dataclasses
import itertools
import random
from unittest import mock

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.call_times import CallTimes
from ansible_collections.warren.load.plugins.module_utils.generator.capacity import phase as capacity
from ansible_collections.warren.load.plugins.module_utils.generator.capacity import room, trial
from ansible_collections.warren.load.plugins.module_utils.generator.capacity.answer import bracketing_rows
from ansible_collections.warren.load.plugins.module_utils.generator.capacity.census import take_census
from ansible_collections.warren.load.plugins.module_utils.generator.capacity.fleets import FleetStats, time_calls
from ansible_collections.warren.load.plugins.module_utils.generator.capacity.vitals import ResourceUsage
from ansible_collections.warren.load.plugins.module_utils.records.measurements.calls import LatencyResult
from ansible_collections.warren.load.plugins.module_utils.records.run_names import new_run_id
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number
from ansible_collections.warren.load.tests.support.searches import objectives

OBJECTIVES = [row for row in objectives() if "capacity" in row.get("scenarios", ["capacity"])]


@dataclasses.dataclass
class Model:
    """Stands in for the load, the hollow workers and the resource monitor.

    The costs follow docs/figures.md: v1.6.0 uses 60 % of a core at 200 services, and holds about 440.
    """

    repaired: bool = False
    slowness: float = 1.0
    commit: float = 0.0005  # seconds
    nodes: int = 2
    per_node: int = 0  # containers of global services; without any, v1.6.0 puts all containers on one node
    real_workers: int = 0
    sampled: bool = True
    period: float = 5.0
    added = 0

    def __post_init__(self):
        self.shape, self.cpu, self.clock, self.missed, self.times = None, 0.0, 0.0, 0, CallTimes()

    async def resize(self, shape, _reporter):
        self.shape = shape

    async def timed_calls(self, *_arguments):
        shape = self.shape
        containers = self.per_node * shape.nodes or shape.services * shape.replicas
        scan = 11e-6 * self.slowness * containers
        one_pass, polls = (scan, scan) if self.repaired else (scan * shape.services, scan * shape.nodes)
        one_list = self.slowness * (0.0005 + 11e-6 * shape.services)
        commits = (shape.nodes + (0 if self.repaired else containers)) / 5
        self.cpu = min(1, one_pass / 5) + one_pass / 15 + polls / 3 + shape.rate * one_list
        self.cpu += commits * 0.0007 * self.slowness
        crowding = max(1.0, self.cpu / 1.5)
        busy = commits * self.commit * self.slowness * crowding
        senders = shape.nodes if self.repaired or self.per_node else 1
        self.times.add_many("Heartbeat", 4 * ([5e3 * busy / senders] * senders + [0] * (shape.nodes - senders)), {})
        if busy > 1:
            self.missed += 4
        self.clock += 20
        wait = max(self.period, one_pass) + one_pass * random.Random(shape.services).uniform(0, 0.8)
        median = 1.3e3 * one_list * crowding**3
        probes = {"scheduling_latency": {"p99": exact(wait, "s")}, "scheduler_period": exact(self.period, "s")}
        return load(
            LatencyResult,
            {
                "started": 0,
                "ended": 20,
                "errors": {},
                "replies": {"wrong": 0},
                "probes": probes | {"failed": 0},
                "ok": 1000,
                "calls": 1000,
                "withheld": 0,
                "response_time": {"p50": exact(median, "ms"), "p99": exact(6 * median, "ms")},
            },
        )

    def snapshot(self):
        nodes = (self.shape.nodes if self.shape else self.nodes) - self.real_workers
        calls = {"heartbeats": {"failed": self.missed}, "polls": {"failed": 0}, "rpcs": self.times.counts()}
        return {"stats.json": load(FleetStats, {"time": self.clock, "nodes": nodes, **calls})} if nodes else {}

    def manager_usage(self, *_window):
        return ResourceUsage(35 + self.shape.services / 20, 100 * self.cpu, 0.0) if self.sampled else None

    def generator_usage(self, *_ignored):
        return None

    health_problem = exited_managers = generator_usage
    sampling = contextlib.nullcontext


def exact(value, unit):
    return number(value, unit, 1000, value, value)


@pytest.fixture(name="search")
def fixture_search(monkeypatch):
    monkeypatch.setattr(trial, "usable_cpus", lambda: 2)
    monkeypatch.setattr(trial, "watch_records", lambda *_: contextlib.nullcontext())
    monkeypatch.setattr(trial, "merge_summaries", lambda *_: None)
    monkeypatch.setattr(trial.TrialRunner, "_poll", mock.AsyncMock(return_value=take_census({}, 0, [], [])))

    def search(model, **options):
        monkeypatch.setattr(trial.latency, "run", model.timed_calls)
        reporter = mock.Mock(step="capacity", audit={}, stopped=lambda: "", part=lambda *_: reporter)
        chosen = capacity.Options(new_run_id(), "pause", OBJECTIVES, hollow_command=["unused"], **options)
        searching = capacity._Search(chosen, model, trial.TrialRunner(None, chosen, model, model, model), reporter)
        asyncio.run(searching.run())
        return searching.rows

    return search


def sizes(rows):
    return [row["size"] for row in rows]


@pytest.mark.parametrize(
    "machine", [{"slowness": 1 / 3}, {}, {"slowness": 2}, {"commit": 0.015}, {"period": 1.0}, {"period": 6.5}], ids=str
)
def test_a_repaired_build_passes_1000_services_within_seven_sizes(search, machine):
    rows = search(Model(repaired=True, nodes=100, **machine))
    assert bracketing_rows(rows[:7])[0]["size"] > 1000


@pytest.mark.slow
@pytest.mark.parametrize("slowness", [1 / 3, 1, 3])
@pytest.mark.parametrize(
    ("cluster", "options"),
    [
        ({}, {}),
        ({"nodes": 100}, {}),
        ({"commit": 0.008}, {}),
        ({"commit": 0.002}, {"dimension": "replicas"}),
        ({"commit": 0.008, "per_node": 10}, {"dimension": "nodes", "services": 10, "start": 10}),
        ({}, {"dimension": "rate"}),
    ],
    ids=str,
)
def test_v160_gets_the_bracket_of_a_search_that_never_doubles(search, slowness, cluster, options):
    fast, careful = (search(Model(slowness=slowness, sampled=seen, **cluster), **options) for seen in (True, False))
    assert sizes(bracketing_rows(fast)) == pytest.approx(sizes(bracketing_rows(careful)), rel=0.1)
    assert len(fast) <= len(careful)
    assert not any(row["failures"] for before, row in itertools.pairwise(fast) if before["next_step"]["factor"] == 2)


@pytest.mark.parametrize(
    ("cluster", "sign"),
    [({"sampled": False}, "cpu"), ({"real_workers": 2}, "heartbeat-time"), ({"real_workers": 1}, "heartbeat-time")],
)
def test_no_evidence_is_not_room(search, cluster, sign):
    rows = search(Model(repaired=True, **cluster), max_size=400)
    assert sizes(rows) == [50, 71, 100, 140, 200, 280, 400]
    assert [row["next_step"]["limited_by"] for row in rows] == [sign] * 6 + ["max-size"]


def test_a_call_that_failed_while_the_load_grew_prevents_one_doubling(search):
    class Stumbling(Model):
        async def resize(self, shape, reporter):
            self.missed += shape.services == 100
            await super().resize(shape, reporter)

    rows = search(Stumbling(repaired=True), max_size=280)
    assert (sizes(rows), rows[1]["next_step"]["limited_by"]) == ([50, 100, 140, 280], "worker-deadline")


def test_a_size_that_held_only_at_the_second_attempt_is_not_doubled(search):
    class Stumbling(Model):
        async def timed_calls(self, *arguments):
            timed = await super().timed_calls(*arguments)
            timed["probes"] |= {"failed": int(self.clock == 20), "sent": 9, "errors": {}}
            return timed

    assert search(Stumbling(repaired=True), max_size=400)[0]["next_step"]["limited_by"] == "measured-again"


def test_a_short_range_keeps_enough_sizes_for_a_prediction(search):
    assert sizes(search(Model(repaired=True), max_size=200)) == [50, 100, 140, 200]


@pytest.mark.parametrize(("value", "limit", "factor"), [(5.2, 10, 2), (6.5, 10, 2**0.5), (7.5, 10, 1.1), (4.9, 5, 1.1)])
def test_only_the_schedulers_latency_beyond_its_period_prevents_doubling(value, limit, factor):
    assert room.next_step([room.objective_sign("scheduler", value, limit, idle=5)])["factor"] == pytest.approx(factor)


def test_only_the_calls_between_two_snapshots_count():
    times, snapshots = CallTimes(), []
    for moment, beats in ((0, [4000]), (10, [100] * 20)):
        times.add_many("Heartbeat", beats, {})
        snapshots.append({"stats.json": FleetStats(time=moment, nodes=10, rpcs=times.counts())})
    assert time_calls(*snapshots, 10) == pytest.approx((0.2, 0.1), rel=0.05)
    assert time_calls(snapshots[1], snapshots[1], 10) is None
