# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/summary.md defines every figure that a report prints, beside a path that exists."""

from __future__ import annotations

import ast
import json
import lzma
import re
import typing as t

import jmespath
import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import METHODS
from ansible_collections.warren.load.plugins.module_utils.objectives import measurement_schema as schema
from ansible_collections.warren.load.plugins.plugin_utils._phases.capacity import DIMENSIONS
from ansible_collections.warren.load.plugins.plugin_utils.report.sections import sections
from ansible_collections.warren.load.tests.support.documented import COLLECTION, DOCS

GOLDEN = COLLECTION / "tests/unit/plugins/plugin_utils/golden/runs"


class Definition(t.NamedTuple):
    heading: str
    labels: list[str]
    text: str
    paths: list[str]


@pytest.fixture(name="definitions", scope="module")
def read_definitions():
    found, heading = [], ""
    for line in (DOCS / "summary.md").read_text(encoding="utf-8").splitlines():
        if line.startswith("## "):
            heading = line.removeprefix("## ")
        elif line.startswith("| `"):
            labels, text, paths = line.strip("|").split("|")
            found.append(Definition(heading, re.findall("`(.+?)`", labels), text.strip(), re.findall("`(.+?)`", paths)))
    assert found
    return found


@pytest.fixture(name="runs", scope="module")
def read_runs():
    found = [json.loads(lzma.decompress(path.read_bytes())) for path in sorted(GOLDEN.glob("*.json.xz"))]
    assert found
    return found


def placeholders_of(run):
    """Return a pattern for each placeholder of the page. Only real names match, so that no label matches everything."""
    measured = run["measurements"]
    names = {
        "NODE": jmespath.search("resources.[managers, workers][].name", measured) or (),
        "RPC": METHODS,
        "STEP": measured.get("steps", ()),
        "DEFECT": measured.get("defects", ()),
        "UNIT": DIMENSIONS.values(),
    }
    patterns = {key: f"(?i:{'|'.join(map(re.escape, [key, *values]))})" for key, values in names.items()}
    return patterns | {"N": r"[\d.]+", "Ns": r"[\d.]+s", "…": ".+"}


def matches(documented, printed, placeholders):
    """A printed label may end with a remark in parentheses, such as `Manager (largest of 3)`."""
    pattern = " +".join(placeholders.get(word, re.escape(word)) for word in documented.split())
    return re.fullmatch(rf"{pattern}( \(.+\))?", printed.strip())


def test_every_figure_of_the_golden_runs_is_defined_under_its_heading(definitions, runs):
    undefined = set()
    for run in runs:
        placeholders = placeholders_of(run)
        for section in sections(run):
            rows = [row for row in definitions if matches(row.heading, section.title, placeholders)]
            columns = [column for table in section.tables for column in table.columns]
            for printed in (*(fact.name for fact in section.facts), *columns):
                if not any(matches(label, printed, placeholders) for row in rows for label in row.labels):
                    undefined.add((section.title, printed))
    assert undefined == set()


def test_every_literal_label_in_the_source_is_defined(definitions):
    """This covers the scenarios that have no golden run."""
    labels = {
        str(node.args[0].value).strip()
        for package in ("report", "_phases")
        for file in (COLLECTION / "plugins/plugin_utils" / package).glob("*.py")
        for node in ast.walk(ast.parse(file.read_text(encoding="utf-8")))
        if isinstance(node, ast.Call) and getattr(node.func, "id", "") in ("fact", "main_fact", "percentiles")
        if isinstance(node.args[0], ast.Constant)
    }
    assert labels
    assert labels - {label for row in definitions for label in row.labels} == set()


def test_every_row_has_a_definition_and_paths_that_exist(definitions, runs):
    measurements = schema.Fields({**schema.MEASUREMENTS.of, "steps": schema.Each(None)})
    for row in definitions:
        assert row.text, row
        assert row.paths, row
        for path in row.paths:
            if path.startswith("."):
                assert any(jmespath.search(path[1:], run) is not None for run in runs), path
            else:
                schema.shape_of(jmespath.compile(path).parsed, measurements)  # raises UnknownPath
