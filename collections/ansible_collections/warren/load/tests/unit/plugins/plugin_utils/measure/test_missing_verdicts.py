# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mutations of stored runs: a miss stays red, whatever else gets worse or is lost."""

from __future__ import annotations

import dataclasses
import json
import lzma
import random
import re
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import conclude, judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.records.measurement import lookup
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.owed import _gap, enforce
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.replayed_runs import set_value

RUNS = Path(__file__).with_name("owed_runs")
ROWS = {row.id: dataclasses.replace(row, scenarios=()) for row in load_rows(built_in_objectives())}
each_run = pytest.mark.parametrize("name", sorted(path.name.partition(".")[0] for path in RUNS.iterdir()))


class Stored:
    """A stored run, without the objectives that it missed."""

    def __init__(self, name):
        self.results = json.loads(lzma.decompress((RUNS / f"{name}.json.xz").read_bytes()))
        self.passed = [row["id"] for row in self.results["judgement"]["objectives"] if row["verdict"] == "pass"]
        self.owed = [entry for entry in self.results["plan"]["owed"] if entry["id"] in self.passed]
        self.text = json.dumps(self.results["measurements"])
        self.paths = {name: path for name in self.passed if (path := self._path(ROWS[name]))}

    def _path(self, row):
        """Return where an objective's value is, unless an expression computes it."""
        paths = (path for path in row.path.split(" || ") if re.fullmatch(r"[\w.]+", path))
        return next((path for path in paths if lookup(self.results["measurements"], path) is not None), None)

    def worsen(self, measurements, name):
        parent, _dot, key = self.paths[name].rpartition(".")
        parent, value = lookup(measurements, parent), 0 if ROWS[name].direction == "above" else 1e9
        if isinstance(parent[key], dict):
            set_value(parent[key], value)
        else:
            parent[key] = value

    def is_green(self, measurements):
        run, rows = self.results["run"], [ROWS[name] for name in self.passed]
        judged = judge(measurements, self.results["audit"], rows, scale=run["scale"], marks=run["marks"])
        return conclude(enforce(self.owed, judged["judgements"], load(Measurements, measurements)))["green"]


def remove(measurements, path):
    parent, _dot, key = path.rpartition(".")
    (lookup(measurements, parent) if parent else measurements).pop(key, None)


@each_run
def test_a_run_owes_every_verdict_that_it_gave(name):
    run = Stored(name)
    assert [entry["id"] for entry in run.owed] == run.passed
    assert run.is_green(json.loads(run.text))


@each_run
def test_a_miss_stays_red_if_other_values_get_worse_or_are_lost(name):
    run, source = Stored(name), random.Random(name)
    for missed in run.paths:
        measurements = json.loads(run.text)
        for worse in (missed, source.choice(list(run.paths))):
            run.worsen(measurements, worse)
            assert not run.is_green(measurements), (missed, worse)
        for section in source.sample(list(measurements), 3):
            remove(measurements, section)
            assert not run.is_green(measurements), (missed, section)


@each_run
def test_a_run_that_lost_a_judged_value_or_its_section_is_not_green(name):
    run = Stored(name)
    for lost in sorted({path.rsplit(".", levels)[0] for path in run.paths.values() for levels in range(3)}):
        measurements = json.loads(run.text)
        remove(measurements, lost)
        assert not run.is_green(measurements), lost


MANAGER = {"kind": "manager", "process": "manager-1"}
SHORT = {"growth": {"needs": 900}}


@pytest.mark.parametrize(
    ("objective", "excusing", "not_excusing"),
    [
        ("replicas-restored", {"loss": {"touched": 0}}, {"loss": {"touched": 3}}),
        ("failover-election", {"failover": {"imposed": True}}, {"failover": {"imposed": False}}),
        ("memory-plateau", *({"resources": {"managers": [{"growth": {"needs": needs}}]}} for needs in (900, None))),
        ("memory-plateau", *({"resources": {"managers": [SHORT, other]}} for other in (SHORT, {}))),
        ("leaked-heap", {"leaks": {"unreported": ["heap"]}}, {"leaks": {"held": [MANAGER | {"what": "rss"}]}}),
    ],
)
def test_only_an_observation_excuses_an_owed_verdict(objective, excusing, not_excusing):
    def is_required(measurements):
        judged = judge(measurements, {}, [ROWS[objective]], scale="small")["judgements"]
        return "required" in enforce([{"id": objective, "label": ""}], judged, load(Measurements, measurements))[0]

    assert [is_required(measurements) for measurements in (excusing, not_excusing, {})] == [False, True, True]


@pytest.mark.parametrize("objective", ["goroutines-plateau", "files-plateau"])
def test_a_process_that_stopped_reporting_does_not_waive_a_trend(objective):
    measurements = {"resources": {"managers": [{"goroutines": None, "open_files": None}]}}
    judged = judge(measurements, {}, [ROWS[objective]], scale="small")["judgements"]
    assert enforce([{"id": objective, "label": ""}], judged, load(Measurements, measurements))[0]["required"]


@pytest.mark.parametrize(
    ("sampled", "gap"), [(2, ""), (1, "only 1 of the 2 managers that could be read at the start have samples")]
)
def test_every_process_that_was_readable_owes_samples(sampled, gap):
    measurements = {"resources": {"managers": [{} for _number in range(sampled)]}}
    assert _gap({"processes": {"managers": 2}}, load(Measurements, measurements)) == gap
