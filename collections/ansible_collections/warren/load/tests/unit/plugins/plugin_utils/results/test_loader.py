# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One loader reads the results of every release."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import results_schema

from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import shape_of
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import load
from ansible_collections.warren.load.tests.support.results_rules import undeclared_keys
from ansible_collections.warren.load.tests.support.stored_runs import UNPACKED, leaves

COLLECTION = Path(__file__).parents[5]
STORED = sorted(UNPACKED.glob("*/results/results.json"))
SCHEMA = json.loads((COLLECTION / "docs/results.schema.json").read_text(encoding="utf-8"))


@pytest.mark.parametrize("path", STORED, ids=lambda path: path.parents[1].name)
def test_a_complete_document_of_any_release_keeps_every_value(path):
    assert dict(leaves(load(path, masked=False))).items() >= dict(leaves(json.loads(path.read_bytes()))).items()


def test_required_keys_are_filled_in(tmp_path):
    stored = {"schema": 1, "run": {"id": "a"}, "environment": {}, "measurements": {}, "findings": []}
    judgement = {"verdict": "error", "green": False, "summary": "", "counts": {}, "objectives": []}
    (tmp_path / "results.json").write_text(json.dumps(stored | {"judgement": judgement}), encoding="utf-8")
    loaded = load(tmp_path / "results.json")
    assert set(loaded) == set(SCHEMA["required"])
    times = {"started": None, "finished": None, "duration": None}
    assert loaded["run"] == {"id": "a", **times, "marks": [], "phases": [], "method": 1}


def test_the_schema_is_current():
    assert results_schema.FILE.read_text(encoding="utf-8") == results_schema.text(), "run make format"


def test_a_key_that_no_record_declares_is_found():
    measurements = {
        "create": {"rate": {"value": 1, "mean": 2}},
        "rpcs": {"rows": [{"speed": 1}]},
        "steps": {"a": {"b": 1}},
    }
    found = undeclared_keys(measurements, shape_of(Measurements), "m")
    assert list(found) == ["m.create.rate.mean", "m.rpcs.rows[].speed"]


def test_a_users_own_measurements_and_masked_counts_load(tmp_path):
    stored = json.loads(STORED[0].read_bytes())
    stored["measurements"] |= {"mine": {"time": {"value": 2, "unit": "s"}}, "steps": {"own": {"pages": 3}}}
    stored["measurements"]["await"]["placement"] = {"worker-1": 3, "edge-token": 4}
    (tmp_path / "results.json").write_text(json.dumps(stored), encoding="utf-8")
    measurements = load(tmp_path / "results.json")["measurements"]
    assert (measurements["mine"], measurements.steps) == (stored["measurements"]["mine"], {"own": {"pages": 3}})
    assert measurements.await_.placement == {"worker-1": 3}
