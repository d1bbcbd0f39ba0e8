# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inputs for the tests of decisions: recorded runs, made-up capacity searches, and the mark for a known fault."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.capacity.answer import add_conclusions
from ansible_collections.warren.load.plugins.module_utils.judge import judging, rows
from ansible_collections.warren.load.plugins.module_utils.records import shapes
from ansible_collections.warren.load.plugins.module_utils.records.measurements.capacity import CapacityResult
from ansible_collections.warren.load.plugins.plugin_utils.compare.compared_measures import CATALOG
from ansible_collections.warren.load.tests.benchmark import bench_ab
from ansible_collections.warren.load.tests.support import stored_runs
from ansible_collections.warren.load.tests.support.searches import objectives
from ansible_collections.warren.load.tests.support.worlds import COLLECTION


def known_fault(reason):
    """Expect a wrong answer. The test fails if the answer becomes right, or if anything but an assertion fails."""
    return pytest.mark.xfail(reason=reason, raises=AssertionError, strict=True)


def recorded_values():
    """Return the measurements of 16 real runs of one Warren."""
    return bench_ab.recorded(COLLECTION / "tests/benchmark/aa-runs.csv")


def recorded_runs():
    """Return the same runs as results documents: 8 of a base program and 8 of a new one."""
    documents = []
    for number, values in enumerate(recorded_values()):
        document = stored_runs.run(number, version="base" if number < 8 else "new") | {"measurements": {}}
        for measure, value in values.items():
            *parents, name = CATALOG[measure][0].split(".")
            place = document["measurements"]
            for parent in parents:
                place = place.setdefault(parent, {})
            place[name] = {"value": value, "unit": measure.unit}
        documents.append(document)
    return documents[:8], documents[8:]


def objective(document, name):
    return next(row for row in document["judgement"]["objectives"] if row["id"] == name)


def judge(measurements, scenario):
    return judging.judge(
        measurements, {}, rows.load_rows(objectives()), scale="small", scenario=scenario, marks=["hollow"]
    )


def trial(services, *failures):
    """Return one size of a search for services."""
    unknown = dict.fromkeys(("latency_p50", "latency_p99", "scheduler_time", "memory", "cpu", "cpu_wait"))
    shape = {"size": services, "services": services, "containers": 3 * services, "nodes": 2}
    return {**shape, **unknown, "started": 0.0, "ended": 20.0, "recovery": False, "failures": list(failures)}


def search(*trials, largest=20000):
    """Return the measurements of a search for services that tried these sizes."""
    found = {"dimension": "services", "sizes": list(trials), "max_size": largest, "ended": "", "predict": None}
    return {"capacity": add_conclusions(shapes.load(CapacityResult, found))}
