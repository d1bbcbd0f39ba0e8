# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mutations of a green scorecard: a worse value, less evidence or one more defect never turns red into green."""

from __future__ import annotations

import copy
import dataclasses
import functools
import random
import re

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import DEFECTS
from ansible_collections.warren.load.plugins.module_utils.judge.judging import conclude, judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.records.measurement import lookup
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.owed import enforce
from ansible_collections.warren.load.plugins.plugin_utils.qualify import overall_verdict, part_results
from ansible_collections.warren.load.plugins.plugin_utils.results.migration import migrate
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.replayed_runs import set_value
from ansible_collections.warren.load.tests.support.scorecards import Stored

ROWS = {row.id: dataclasses.replace(row, scenarios=()) for row in load_rows(built_in_objectives())}
READ_PART = part_results.read_part
each_part = pytest.mark.parametrize("name", ["load", "services", "worker-loss", "outage", "power-cut"])


class ChangedPart:
    """A part of the green scorecard, which is judged again after its measurements have changed."""

    def __init__(self, card, name):
        self.card, self.name, self.results = card, name, card.runs[name]
        judged = [row["id"] for row in self.results["judgement"]["objectives"] if row["verdict"] in ("pass", "fail")]
        self.paths = {key: path for key in judged if key in ROWS and (path := self._path(ROWS[key]))}
        self.owed = [entry for entry in self.results["plan"]["owed"] if entry["id"] in self.paths]
        self.unchanged = {run.side: READ_PART(card.series, run) for run in card.series.attempts if run.side != name}

    def _path(self, row):
        paths = (path for path in row.path.split(" || ") if re.fullmatch(r"[\w.]+", path))
        return next((path for path in paths if lookup(self.results["measurements"], path) is not None), None)

    def _read_part(self, series, attempt):
        return self.unchanged.get(attempt.side) or READ_PART(series, attempt)

    def worsen(self, objective, measurements):
        parent, _dot, key = self.paths[objective].rpartition(".")
        parent, value = lookup(measurements, parent) or {}, -1e9 if ROWS[objective].direction == "above" else 1e9
        if isinstance(parent.get(key), dict):
            set_value(parent[key], value)
        else:
            parent[key] = value

    def is_green(self, *changes):
        measurements, run = copy.deepcopy(self.results["measurements"]), self.results["run"]
        for change in changes:
            change(measurements)
        rows = [ROWS[key] for key in dict.fromkeys([*self.paths, *(entry["id"] for entry in self.owed)])]
        judged = judge(measurements, self.results["audit"], rows, scale=run["scale"], marks=run["marks"])
        objectives = enforce(self.owed, judged["judgements"], load(Measurements, measurements))
        others = [row for row in self.results["judgement"]["objectives"] if row["id"] not in {row.id for row in rows}]
        judgement = {**conclude(objectives), "objectives": [*objectives, *others]}
        results = migrate(copy.deepcopy(self.results) | {"measurements": measurements, "judgement": judgement})
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(part_results, "load", lambda _path: results)
            patch.setattr(overall_verdict, "read_part", self._read_part)
            return overall_verdict.judge(self.card.series, self.card.plan).green


def lose(path, measurements):
    parent, _dot, key = path.rpartition(".")
    (lookup(measurements, parent) or {} if parent else measurements).pop(key, None)


def see(defects, measurements):
    for defect in defects:
        measurements.setdefault("defects", {})[defect] = {"state": "seen", "count": 1, "of": 30, "note": ""}


@pytest.fixture
def part(name, tmp_path):
    changed = ChangedPart(Stored("green", tmp_path), name)
    assert changed.is_green()
    return changed


@each_part
def test_a_huge_miss_stays_red_whatever_else_happens(part):
    source = random.Random(part.name)
    for objective in part.paths:
        miss = functools.partial(part.worsen, objective)
        more = [
            functools.partial(see, DEFECTS),
            functools.partial(part.worsen, source.choice(list(part.paths))),
        ]
        if any(entry["id"] == objective for entry in part.owed):
            more.append(functools.partial(lose, source.choice(list(part.results["measurements"]))))
        assert not part.is_green(miss), objective
        for change in more:
            assert not part.is_green(miss, change), (objective, change)


@each_part
def test_a_lost_value_stays_red_whatever_defects_are_seen(part):
    for entry in part.owed:
        loss = functools.partial(lose, part.paths[entry["id"]])
        assert not part.is_green(loss), entry["id"]
        assert not part.is_green(loss, functools.partial(see, DEFECTS)), entry["id"]


@pytest.mark.parametrize("name", ["load"])
@pytest.mark.parametrize(
    ("objective", "resource"), [("goroutines-plateau", "goroutines"), ("files-plateau", "open_files")]
)
def test_an_unjudged_trend_stays_red_if_its_samples_are_lost_too(part, objective, resource):
    def lose_samples(measurements):
        for manager in measurements["resources"]["managers"]:
            del manager[resource]

    part.owed.append({"id": objective, "label": ""})
    assert not part.is_green()
    assert not part.is_green(lose_samples)
