# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/summary.md explains only labels that a report prints, beside paths that exist."""

from __future__ import annotations

import ast
import json
import lzma
import re
import typing as t

import jmespath
import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.measurement_paths import Group, nameable, shape_at
from ansible_collections.warren.load.plugins.module_utils.records.shapes import Each
from ansible_collections.warren.load.plugins.plugin_utils.report.sections import sections
from ansible_collections.warren.load.tests.support.documented import COLLECTION, DOCS
from ansible_collections.warren.load.tests.support.documents import document_with

GOLDEN = COLLECTION / "tests/unit/plugins/plugin_utils/golden/runs"


class Definition(t.NamedTuple):
    labels: list[str]
    text: str
    paths: list[str]


@pytest.fixture(name="definitions", scope="module")
def read_definitions():
    definitions = []
    for line in (DOCS / "summary.md").read_text(encoding="utf-8").splitlines():
        if line.startswith("| `"):
            labels, text, paths = line.strip("|").split("|")
            definitions.append(Definition(re.findall("`(.+?)`", labels), text.strip(), re.findall("`(.+?)`", paths)))
    assert definitions
    return definitions


@pytest.fixture(name="runs", scope="module")
def read_runs():
    found = [json.loads(lzma.decompress(path.read_bytes())) for path in sorted(GOLDEN.glob("*.json.xz"))]
    assert found
    return found


def test_every_label_is_printed(definitions, runs):
    printed = {fact.name for run in runs for section in sections(document_with(run)) for fact in section.facts}
    # Not every scenario has a golden run.
    for package in ("report", "results", "measure", "phases"):
        for file in (COLLECTION / "plugins/plugin_utils" / package).rglob("*.py"):
            nodes = ast.walk(ast.parse(file.read_text(encoding="utf-8")))
            printed |= {str(node.value).strip() for node in nodes if isinstance(node, ast.Constant)}
    labels = [label for row in definitions for label in row.labels]
    assert [label for label in labels if not any(label in text for text in printed)] == []


def test_every_row_has_a_definition_and_paths_that_exist(definitions, runs):
    measurements = Group(of={**nameable().of, "steps": Each()})
    for row in definitions:
        assert row.text, row
        assert row.paths, row
        for path in row.paths:
            if path.startswith("."):
                assert any(jmespath.search(path[1:], run) is not None for run in runs), path
            else:
                shape_at(jmespath.compile(path).parsed, measurements)  # raises UnknownPath
