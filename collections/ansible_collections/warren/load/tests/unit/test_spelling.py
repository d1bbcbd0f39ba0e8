# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Misspellings that mypy cannot see. A wrong path reads as missing or as 0, and a wrong verdict never matches."""

from __future__ import annotations

import ast
import re
import typing as t
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.measurement_paths import (
    UNKNOWN,
    Group,
    UnknownPath,
    nameable,
    shape_at,
)
from ansible_collections.warren.load.plugins.module_utils.judge.model import RunVerdict
from ansible_collections.warren.load.plugins.module_utils.records.measurements.profiles import Profiles
from ansible_collections.warren.load.plugins.module_utils.records.shapes import Each, fields_of
from ansible_collections.warren.load.plugins.plugin_utils import phases
from ansible_collections.warren.load.plugins.plugin_utils.report.model import ComparisonVerdict

COLLECTION = Path(__file__).resolve().parents[2]
# Objectives cannot name these keys.
PROFILES = Group(of=dict.fromkeys(fields_of(Profiles), UNKNOWN))
ROOT = Group(of={**nameable().of, "steps": Each(), "defects": Each(), "profiles": PROFILES})
PHASES = [name for name in (*phases.PHASES, "cleanup") if name in ROOT.of]
ROOT_NAMES = ("measurements", "measured", "episode")  # such a variable may also hold the measurements of one step
# The functions that take a tree and paths in it.
ACCESSOR = re.compile(r"\w+_at|read|require|lookup|names")
# The calls that take only paths from the root: those of a sighting's Run and a cause's Case.
ROOT_CALL = re.compile(r"(run|self)\.total|case\.number|counted")
DOCUMENT = re.compile(r"(.*\.)?(document|results)")
DOTTED = re.compile(r"(?!.*(\.(csv|jsonl|log|tar)|_)$)\w+(\.\w+)+")  # neither a file's name nor the start of a key


def is_root(tree):
    if isinstance(tree, ast.Subscript):
        return getattr(tree.slice, "value", "") == "measurements" and bool(DOCUMENT.fullmatch(ast.unparse(tree.value)))
    return getattr(tree, "attr", "") == "measurements" or getattr(tree, "id", "") in ROOT_NAMES


def literal_path(node):
    """Of an f-string, return the keys before the first placeholder."""
    if isinstance(node, ast.JoinedStr):
        return (literal_path(node.values[0]) if node.values else "").rpartition(".")[0]
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else ""


def tree_and_paths(node):
    """Return the tree that an expression reads, or None for the root, and the arguments that are paths in it."""
    if isinstance(node, ast.Subscript):
        return node.value, [node.slice]
    if not isinstance(node, ast.Call):
        return None, []
    function = node.func
    name = (
        getattr(function, "id", "")
        or f"{getattr(getattr(function, 'value', None), 'id', '')}.{getattr(function, 'attr', '')}"
    )
    if ACCESSOR.fullmatch(name) and node.args:
        return node.args[0], node.args[1:]
    if name.endswith(".get"):
        return function.value, node.args[:1]
    if ROOT_CALL.fullmatch(name):
        return None, node.args
    tuples = [keyword.value for keyword in node.keywords if (name, keyword.arg) == ("Measure", "paths")]
    return None, [path for paths in tuples for path in getattr(paths, "elts", ())]


def root_paths(module):
    """Yield (line, path, whether its tree may be one step's) for each literal path from the root."""
    seen = set()
    for node in ast.walk(module):
        tree, arguments = tree_and_paths(node)
        if node not in seen and DOTTED.fullmatch(path := literal_path(node)) and path.split(".")[0] in ROOT.of:
            arguments = [node]
        seen.update(arguments, node.values if isinstance(node, ast.JoinedStr) else ())
        for argument in filter(literal_path, arguments):
            path = literal_path(argument)
            if tree is None or is_root(tree):
                is_of_record = tree is not None and ast.unparse(tree) == "record.measurements"  # a StepRecord
                yield argument.lineno, path, isinstance(tree, ast.Name) or is_of_record
            elif path.startswith("measurements.") and DOCUMENT.fullmatch(ast.unparse(tree)):
                yield argument.lineno, path.removeprefix("measurements."), False
            elif DOTTED.fullmatch(path) and path.split(".")[0] in PHASES:
                yield argument.lineno, path, True


def path_error(path, *, or_of_a_step):
    fields = [{"type": "field", "value": key} for key in path.split(".")]
    errors = []
    for tree in [ROOT, *(ROOT.of[phase] for phase in PHASES if or_of_a_step)]:
        try:
            shape_at({"type": "subexpression", "children": fields}, tree)
        except UnknownPath as error:
            errors.append(f"{path}: {error}")
        else:
            return ""
    return errors[0]


def unknown_verdicts(module):
    """Return the literals in `verdict in (...)` that are no verdict. mypy checks only `==` and `!=`."""
    known = {*t.get_args(RunVerdict), *t.get_args(ComparisonVerdict)}
    return [
        literal.value
        for node in ast.walk(module)
        if isinstance(node, ast.Compare) and isinstance(node.comparators[0], (ast.Tuple, ast.Set))
        if re.search(r"verdict('\])?$", ast.unparse(node.left))
        for literal in node.comparators[0].elts
        if isinstance(literal, ast.Constant) and literal.value not in known
    ]


@pytest.fixture(scope="module")
def modules():
    return {path: ast.parse(path.read_bytes()) for path in (COLLECTION / "plugins").rglob("*.py")}


@pytest.mark.slow
def test_every_literal_path_from_the_root_is_in_the_schema(modules):
    paths = [(f"{file.name}:{line}", *rest) for file, module in modules.items() for line, *rest in root_paths(module)]
    assert len(paths) > 20
    errors = [f"{place} {error}" for place, path, step in paths if (error := path_error(path, or_of_a_step=step))]
    assert not errors, "\n".join(errors)


@pytest.mark.slow
def test_every_verdict_in_a_tuple_exists(modules):
    assert [verdict for module in modules.values() for verdict in unknown_verdicts(module)] == []
    assert unknown_verdicts(ast.parse('row["verdict"] in ("pass", "failed")')) == ["failed"]


@pytest.mark.parametrize(
    "code",
    [
        'value_at(measurements, "create.rates")',
        'count_at(run.measurements, "create.failed", "craete.failed")',
        'tree_at(document["measurements"], "resource")',
        'rows_at(part.document, "measurements.resources.manager")',
        'measurements["latencies"]',
        'lookup(measured, "create.rate.caped")',
        'rows_at(runs[0], "faults.fault")',
        'self.measurements.get("latencies")',
        'run.total("resource.ended")',
        'count_at(measurements, f"invariant.{name}")',
        "f\"{value_at(measurements, 'awaits.running')} run\"",
        'counted("cleanups.stuck")',
        'Measure("id", "label", "s", paths=("losses.detection",))',
        'PATHS = ["resources.crashes"]',
    ],
)
def test_a_misspelt_path_is_found(code):
    assert len([path for _line, path, step in root_paths(ast.parse(code)) if path_error(path, or_of_a_step=step)]) == 1
