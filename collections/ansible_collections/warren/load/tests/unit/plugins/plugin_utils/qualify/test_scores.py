# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A row passes only in all its parts, and its figures agree with its state."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.qualify import row_figures
from ansible_collections.warren.load.tests.support.scorecards import Stored


@pytest.fixture
def stored(tmp_path):
    return Stored("defaults", tmp_path)


@pytest.mark.parametrize(
    ("part", "objective", "verdict", "name"),
    [
        ("services", "kept-goroutines", "invalid", "leaks"),
        ("load", "kept-files", "inconclusive", "leaks"),
        ("services", "containers-running", "invalid", "replicas"),
        ("load", "calls-refused", "invalid", "replies"),
        ("worker", "worker-memory", "invalid", "worker-memory"),
        ("outage", "process-stability", "invalid", "others"),
    ],
)
def test_one_part_that_did_not_pass_keeps_the_row_from_passing(stored, part, objective, verdict, name):
    assert stored.row(name).state == "passed"
    stored.miss(part, objective, verdict)
    row = stored.row(name)
    assert (row.state, row.part.name, row.measured) == ("not tested", part, None)


def test_a_row_does_not_pass_before_all_its_parts_have_run(stored):
    stored.series.attempts = [attempt for attempt in stored.series.attempts if attempt.side != "services"]
    row = stored.row("replicas")
    assert (row.state, row.reason) == ("not tested", "the part services did not run")


def test_a_part_to_which_a_row_does_not_apply_adds_no_figure(stored):
    for name in ("kept-goroutines", "kept-files"):
        stored.objective("services", name).update(verdict="not judged", exempt=True, required=False)
    manager = stored.runs["services"]["measurements"]["resources"]["managers"][0]
    manager["retained"]["goroutines"] |= {"first": 7000, "last": 7040, "kept": 40}
    row = stored.row("leaks")
    assert (row.state, "7,040" in row.measured, stored.card().verdict) == ("passed", False, "pass")


def test_a_failed_target_shows_the_value_that_failed(stored):
    stored.objective("load", "worker-memory").update(verdict="pass", level="target", value=20)
    stored.miss("worker", "worker-memory")
    row = stored.row("worker-memory")
    assert (row.state, row.judgement["value"]) == ("failed", 999)


def test_a_miss_that_another_rows_defect_excuses_is_no_pass(stored):
    stored.miss("load", "no-leftover", value=2)
    for run in stored.runs.values():
        run["measurements"]["defects"] = {}
    stored.runs["load"]["measurements"]["defects"] = {"removed-nodes": {"state": "seen", "count": 2, "note": ""}}
    row = stored.row("delete")
    assert (row.state, row.reason) == ("known defect", "removed-nodes")


def test_a_defect_that_only_its_reproducer_saw_stands_beside_no_figure_that_denies_it(stored):
    for run in stored.runs.values():
        run["measurements"]["defects"].pop("rolling-update", None)
    for name in ("update-available", "update-one-by-one"):
        stored.objective("services", name).update(verdict="pass")
    stored.runs["services"]["judgement"].update(verdict="pass", green=True)
    stored.add_reproducer("rolling-update", "seen")
    row = stored.row("update")
    assert (row.state, row.measured) == ("known defect", None)


def goroutines(last, kept):
    retained = {"first": 40, "last": last, "kept": kept, "leaks": False}
    retained |= dict.fromkeys(("new_connections", "rises", "largest_rise", "intervals"), 1)
    return {"resources": {"managers": [{"name": "manager-1", "retained": {"goroutines": retained}}]}}


@pytest.mark.parametrize(
    ("describe", "measured", "text"),
    [
        (
            row_figures.life_cycle,
            {
                "await": {"running": 9},
                "retired": {"observed": 3},
                "kill_containers": {"killed": 3, "reported": 2, "misreported": 0},
            },
            "started 9, stopped 3, 2 exit states checked, 0 wrong",
        ),
        (row_figures.kept_counts, goroutines(42, 2), "goroutines 40 to 42"),
        (row_figures.kept_counts, goroutines(70, 0), "goroutines 40 to 70 for new connections"),
        (row_figures.kept_counts, goroutines(70, 30), "goroutines 40 to 70 without steady growth"),
        (row_figures.update, {"rolling_update": {"updated": 4, "services": 2}}, "4 replaced"),
    ],
)
def test_figures_say_only_what_was_measured(describe, measured, text):
    assert describe([load(Measurements, measured)]) == text
