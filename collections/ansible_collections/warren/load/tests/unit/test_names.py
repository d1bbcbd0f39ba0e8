# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A variable is named for what it holds."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[6]
FOLDERS = (".github", "collections/ansible_collections/warren", "molecule", "plugins", "scripts")
# Parsing every file would be slow. Code has the word before or after one of these characters or keywords.
MAYBE_CODE = re.compile(r"\bone\b *([:=,)]|in\b)|\b(as|def) one\b")


def lines_that_bind_one(source):
    nodes = ast.walk(ast.parse(source)) if MAYBE_CODE.search(source) else ()
    return [node.lineno for node in nodes if "one" in (getattr(node, key, None) for key in ("id", "arg", "name"))]


def test_no_variable_is_named_one():
    files = [*ROOT.glob("*.py"), *(file for folder in FOLDERS for file in (ROOT / folder).rglob("*.py"))]
    files = [file for file in files if not {"output", ".venv", ".nox"} & set(file.relative_to(ROOT).parts)]
    assert len(files) > 1000
    assert [f"{file}:{line}" for file in files for line in lines_that_bind_one(file.read_text("utf-8"))] == []


@pytest.mark.parametrize(
    "source",
    ["[1 for one in rows]", "for name, one in rows: pass", "one = 1", "lambda one: 1", "with open() as one: pass"],
)
def test_each_kind_of_binding_is_found(source):
    assert lines_that_bind_one(source) == [1]
