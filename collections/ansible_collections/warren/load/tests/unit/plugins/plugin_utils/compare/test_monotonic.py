# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded properties: a worse value or lost evidence on the new side never turns a red comparison green.

Each example gives the new side of a real, green comparison a fault, and then damages that side further.
"""

from __future__ import annotations

import functools
import json
import random
import tarfile
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.measurement import lookup
from ansible_collections.warren.load.plugins.plugin_utils.compare import gate, sizes
from ansible_collections.warren.load.plugins.plugin_utils.compare.compared_measures import CATALOG
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports import two_runs, two_sets
from ansible_collections.warren.load.plugins.plugin_utils.compare.sets import RunSet
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold
from ansible_collections.warren.load.tests.support.decisions import objective
from ansible_collections.warren.load.tests.support.documents import document_with

EXAMPLES = 6
KINDS = ("sets", "side by side", "large")
VALUES = (
    "latency.response_time.p50",
    "latency.response_time.p99",
    "create.service_time.p50",
    "resources.manager_rss_max",
)


@functools.cache
def recorded():
    with tarfile.open(Path(__file__).parents[1] / "golden/comparisons/same.tar.xz") as archive:
        member = next(member for member in archive if Path(member.name).match("ab-*/base/*/results.json"))
        return archive.extractfile(member).read()


class Comparison:
    def __init__(self, kind, seed):
        self.kind, self.chance = kind, random.Random(seed)
        runs = self.chance.choice((3, 5) if kind == "large" else (5, 6))
        self.base, self.new = ([self._run(number) for number in range(runs)] for _side in range(2))

    def _run(self, number):
        run = json.loads(recorded())
        run["measurements"]["latency"]["turns"]["round"] = "" if self.kind == "sets" else f"ab/{number}"
        run["measurements"]["defects"] = {"heartbeats": {"state": "absent", "note": ""}}
        for path in VALUES:
            scale(run, path, self.chance.uniform(0.99, 1.01))
        return run

    def shuffled(self):
        return self.chance.sample(self.new, len(self.new))

    def sides(self):
        return tuple(RunSet(list(map(document_with, runs))) for runs in (self.base, self.new))

    def size(self):
        rounds = sizes.SizeRounds("nodes", "100 nodes", *self.sides(), RunSet(), Path("traces"), has_all=True)
        return sizes.judge(rounds, Threshold())

    @property
    def green(self):
        return (self.size() if self.kind == "large" else gate.decide(*self.sides(), Threshold())).green


def scale(run, path, factor):
    for entry in entries(run, path):
        entry["value"] *= factor


def drop(run, path):
    for entry in entries(run, path):
        entry["value"] = None


def entries(run, path):
    """Return the measurement, and its copies at the other paths from which a comparison can read it."""
    paths = next(paths for paths in CATALOG.values() if path in paths)
    return filter(None, (lookup(run["measurements"], other) for other in paths))


def slowed(kind, path, seed):
    """Return a comparison in which one measurement is just bad enough to be red."""
    comparison = Comparison(kind, seed)
    factor = (3.3 if kind == "large" else 1.6) if path.endswith("p99") else (1.6 if kind == "large" else 1.1)
    for run in comparison.new:
        scale(run, path, factor * comparison.chance.uniform(1, 1.02))
    assert not comparison.green
    return comparison


@pytest.mark.parametrize("kind", KINDS)
def test_without_a_fault_the_comparison_is_green(kind):
    assert all(Comparison(kind, seed).green for seed in range(EXAMPLES))


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("path", VALUES)
def test_a_worse_value_keeps_a_loss_red(kind, path):
    for seed in range(EXAMPLES):
        comparison = slowed(kind, path, seed)
        for run in comparison.shuffled()[:2]:
            scale(run, path, comparison.chance.choice((1.3, 2, 5, 100)))
            assert not comparison.green, seed


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("path", VALUES)
def test_lost_values_keep_a_loss_red(kind, path):
    for seed in range(2):
        comparison = slowed(kind, path, seed)
        for run in comparison.shuffled():
            drop(run, path)
            assert not comparison.green, seed


@pytest.mark.parametrize("kind", KINDS)
def test_untested_runs_keep_a_relapse_red(kind):
    for seed in range(EXAMPLES):
        comparison = Comparison(kind, seed)
        for run in comparison.shuffled()[seed % 2 :]:
            run["measurements"]["defects"]["heartbeats"]["state"] = "seen"
        for run in comparison.shuffled():
            run["measurements"]["defects"] = comparison.chance.choice(
                ({}, {"heartbeats": {"state": "not tested", "note": ""}})
            )
            assert not comparison.green, seed


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize(("name", "misses"), [("process-stability", 1), ("wrong-replies", 1), ("calls-answered", 2)])
@pytest.mark.parametrize("loses_row", [False, True])
def test_a_lost_verdict_keeps_a_miss_red(kind, name, misses, loses_row):
    comparison = Comparison(kind, 1)
    failed = comparison.shuffled()[:misses]
    for run in failed:
        objective(run, name).update(verdict="fail", value=1)
    assert not comparison.green
    for run in failed:
        objective(run, name).update(verdict="not judged", required=True, value=None)
        if loses_row:
            run["judgement"]["objectives"].remove(objective(run, name))
        assert not comparison.green


def test_a_size_names_the_evidence_that_it_lacks():
    large, small = Comparison("large", 1), Comparison("side by side", 1)
    for run in large.new:
        drop(run, "resources.manager_rss_max")
    for run in (*small.base, *small.new):
        run["run"]["profiling"] = None
    sides = (RunSet(list(map(document_with, runs)), [Path("runs")] * len(runs)) for runs in (small.base, small.new))
    report = two_sets.report(*sides, Threshold(), sizes=[large.size()])
    assert report.verdict == "invalid"
    assert report.sentence.startswith("With 100 nodes, new runs lack values that the base runs have: Manager memory")


@pytest.mark.parametrize("verdict", ["pass", "fail", "inconclusive", "invalid", "not judged"])
def test_two_runs_show_a_repair_only_if_the_new_one_passes(verdict):
    base, new = (document_with(json.loads(recorded())) for _side in range(2))
    objective(base, "wrong-replies")["verdict"] = "fail"
    objective(new, "wrong-replies")["verdict"] = verdict
    assert any(row.style == "pass" for row in two_runs.compare(base, new).rows) == (verdict == "pass")
    assert not gate.decide(RunSet([base]), RunSet([new]), Threshold()).green
