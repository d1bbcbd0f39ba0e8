# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes evaluate the annotations of records, and may have Python 3.9."""

import ast
from pathlib import Path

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
