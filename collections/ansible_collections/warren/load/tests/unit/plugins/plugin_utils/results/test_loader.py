# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One loader reads the results of every release."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.profiler.profiling import MOMENTS
from ansible_collections.warren.load.plugins.module_utils.records.figures import Figure
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import load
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


def test_the_schema_allows_every_key_of_a_number():
    assert set(Figure.__annotations__) <= set(SCHEMA["$defs"]["number"]["properties"])


def test_the_schema_allows_every_moment_of_a_profile():
    capture = SCHEMA["$defs"]["profiles"]["properties"]["captures"]["items"]
    assert set(MOMENTS) <= set(capture["properties"]["moment"]["enum"])
