# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The answer of capacity.yml."""

from __future__ import annotations

import contextlib
import itertools
import json
import math
import random
import statistics
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.capacity import phase as capacity
from ansible_collections.warren.load.plugins.module_utils.generator.capacity import trial, vitals
from ansible_collections.warren.load.plugins.module_utils.generator.phases import cleanup
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.plugins.module_utils.records.run_names import new_run_id
from ansible_collections.warren.load.plugins.module_utils.stats.growth import GrowthCurve
from ansible_collections.warren.load.tests.support import decisions
from ansible_collections.warren.load.tests.support.memory_warren import IMAGE, Warren, run_phase
from ansible_collections.warren.load.tests.support.searches import objectives


def test_a_search_that_stops_below_its_target_is_not_green():
    largest = capacity.Options(new_run_id(), IMAGE, objectives(), max_containers=300).largest_size
    measured = decisions.search(*map(decisions.trial, (50, 71, largest)), largest=largest)
    assert not decisions.judge(measured, "capacity")["green"]


@pytest.mark.slow
def test_wrong_replies_on_a_busy_host_are_warrens(tmp_path, monkeypatch):
    class Emptying(Warren):
        rate, calls = 0, itertools.count(1)

        def timed_answer(self, method):
            wrong = self.rate >= 300 and next(self.calls) % 10 == 0
            return message("ListServicesResponse")() if wrong else self.answer(method)

    warren, measure = Emptying(), trial.TrialRunner._measure

    def measure_at_known_rate(self, shape, *rest):
        warren.rate = shape.rate
        return measure(self, shape, *rest)

    monkeypatch.setattr(trial.TrialRunner, "_measure", measure_at_known_rate)
    monkeypatch.setattr(
        vitals.ResourceMonitor, "manager_usage", lambda *_: vitals.ResourceUsage(memory=40.0, cpu=60.0, cpu_wait=25.0)
    )
    monkeypatch.setattr(
        vitals.ResourceMonitor, "generator_usage", lambda *_: vitals.ResourceUsage(memory=40.0, cpu=20.0, cpu_wait=0.0)
    )
    sizes = {"dimension": "rate", "start": 280, "max_size": 308, "seconds": 2, "services": 10}
    options = capacity.Options(new_run_id(), IMAGE, objectives(), **sizes)
    assert run_phase(warren, tmp_path, "capacity", capacity, options, 120)["measurements"]["gave_out"] == "warren"


@pytest.mark.slow
def test_a_doubled_container_fails_the_size_and_the_invariants(tmp_path, monkeypatch):
    monkeypatch.setattr(trial, "MIN_STALL_TIMEOUT", 0.1)
    warren, run_id = Warren(), new_run_id()
    start = warren.start_container
    monkeypatch.setattr(warren, "start_container", lambda service: [start(service), start(service)])
    kinds = json.dumps([{"image": IMAGE, "replicas": 1, "mode": "global"}])
    options = capacity.Options(run_id, IMAGE, objectives(), kinds=kinds, start=1, clock_factor=1000)
    assert run_phase(warren, tmp_path, "capacity", capacity, options)["measurements"]["cause"] == "duplicates"
    # A search excuses whatever happens after it has stopped its added nodes.
    with contextlib.closing(journal.Journal(tmp_path / "journal.jsonl")) as events:
        events.write("capacity", ev.Excused(since=time.time(), until=None))
    cleaned = run_phase(warren, tmp_path, "cleanup", cleanup, cleanup.Options(run_id), 4)
    assert cleaned["measurements"]["invariants"]["containers_extra"] == 1


@pytest.mark.slow
def test_a_prediction_covers_a_linear_plus_a_quadratic_cost():
    chance, sizes = random.Random(1), [50, 71, 100, 140, 200, 280, 400]

    def cpu(size):
        return (2 + 0.05 * size + 0.0005 * size**2) * math.exp(chance.gauss(0, 0.02))

    def covered():
        _value, low, high = GrowthCurve(sizes, [cpu(size) for size in sizes]).at(2000)
        return low <= cpu(2000) <= high

    assert statistics.fmean(covered() for _search in range(500)) >= 0.9
