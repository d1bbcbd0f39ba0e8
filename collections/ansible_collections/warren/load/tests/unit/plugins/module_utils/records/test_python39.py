# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes evaluate the annotations of records, and may have Python 3.9."""

import ast
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.records import record

# What 3.9 has of the module typing, as far as a stored field can use it.
TYPING = {"Annotated", "Literal", "Optional", "Union"}


def too_new(source):
    """Return the fields that have ``|``, a later name of typing, or a name that only type checkers import."""
    module = ast.parse(source)
    hidden = {
        alias.asname or alias.name
        for block in module.body
        if isinstance(block, ast.If)
        for statement in block.body
        if isinstance(statement, (ast.Import, ast.ImportFrom))
        for alias in statement.names
    }
    classes = [node for node in module.body if isinstance(node, ast.ClassDef)]
    records = {"Record", *(alias.name for node in module.body if is_sibling(node) for alias in node.names)}
    annotations = [node.value for node in module.body if isinstance(node, ast.Assign)]  # aliases
    for kind in classes:
        if records & set(map(ast.unparse, kind.bases)):
            records.add(kind.name)
            annotations += [field.annotation for field in kind.body if isinstance(field, ast.AnnAssign)]
    return [ast.unparse(annotation) for annotation in annotations if is_too_new(annotation, hidden)]


def is_sibling(node):
    return isinstance(node, ast.ImportFrom) and node.level > 0


def is_too_new(annotation, hidden):
    if not isinstance(annotation, (ast.Subscript, ast.BinOp, ast.Name, ast.Attribute)):
        return False
    return any(
        isinstance(node, ast.BitOr)
        or (isinstance(node, ast.Name) and node.id in hidden)
        or (isinstance(node, ast.Attribute) and ast.unparse(node.value) == "t" and node.attr not in TYPING | {"Any"})
        for node in ast.walk(annotation)
    )


def test_python_39_can_evaluate_every_field():
    files = list(Path(record.__file__).parent.rglob("*.py"))
    assert len(files) > 10
    assert {path.name: found for path in files if (found := too_new(path.read_text()))} == {}


def find_python39():
    """Return a Python 3.9 on PATH, or among pyenv's versions if its shims are there."""
    folders = (Path(folder) for folder in os.get_exec_path() if folder.endswith("/shims"))
    of_pyenv = (str(python) for shims in folders for python in shims.parent.glob("versions/3.9.*/bin/python3.9"))
    return next(of_pyenv, None) or shutil.which("python3.9")


def test_a_node_with_python_39_loads_records_and_samples(tmp_path):
    python = find_python39()
    if not python or subprocess.call([python, "-c", ""], stderr=subprocess.DEVNULL):
        pytest.skip("no older Python: python3.9 is not on PATH")
    script = Path(__file__).parents[4] / "support/bare_node.py"
    done = subprocess.run([python, "-IBS", script, tmp_path], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")


def test_what_python_39_cannot_evaluate_is_found():
    source = """
if t.TYPE_CHECKING:
    from collections.abc import Sequence
Alias = list[int | None]
class Base(Record):
    fine: t.Optional[int]
    union: int | None
class Child(Base):
    later: t.NotRequired[int]
    hidden: Sequence[int]
"""
    assert too_new(source) == ["list[int | None]", "int | None", "t.NotRequired[int]", "Sequence[int]"]
