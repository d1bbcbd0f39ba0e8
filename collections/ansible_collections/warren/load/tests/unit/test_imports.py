# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Imports point one way. Imports inside functions and under TYPE_CHECKING count too."""

from __future__ import annotations

import ast
import graphlib
import importlib.util
from pathlib import Path

import pytest

COLLECTION = Path(__file__).resolve().parents[2]
PLUGINS = "ansible_collections.warren.load.plugins"
PACKAGES = {
    PLUGINS: COLLECTION / "plugins",
    "warren_simulator": COLLECTION / "roles/simulator/files/warren_simulator",
}


def import_graph(packages):
    """For each module of the packages, those among them that it imports."""
    paths = {
        ".".join((package, *path.relative_to(folder).with_suffix("").parts)): path
        for package, folder in packages.items()
        for path in folder.rglob("*.py")
    }
    graph = {name.removesuffix(".__init__"): set() for name in paths}
    for name, path in paths.items():
        imported = set()
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if isinstance(node, ast.Import):
                imported |= {alias.name for alias in node.names}
            elif isinstance(node, ast.ImportFrom):
                base = importlib.util.resolve_name("." * node.level + (node.module or ""), name.rpartition(".")[0])
                imported |= {f"{base}.{each.name}" if f"{base}.{each.name}" in graph else base for each in node.names}
        graph[name.removesuffix(".__init__")] = {each for each in imported if each.startswith(tuple(packages))}
    return graph


def cycle(graph):
    try:
        graphlib.TopologicalSorter(graph).prepare()
    except graphlib.CycleError as error:
        return error.args[1]
    return []


@pytest.fixture(scope="module")
def graph():
    return import_graph(PACKAGES)


def test_imports_have_no_cycle(graph):
    assert "warren_simulator.store" in graph["warren_simulator.service"]
    assert cycle(graph) == []


def test_code_for_hosts_imports_no_controller_code(graph):
    """Ansible sends only a module and module_utils to a host."""
    wrong = [
        (name, imported)
        for name, imports in graph.items()
        if name.startswith((f"{PLUGINS}.module_utils", f"{PLUGINS}.modules", "warren_simulator"))
        for imported in imports
        if imported.startswith(PLUGINS) and not imported.startswith(f"{PLUGINS}.module_utils")
    ]
    assert wrong == []


@pytest.mark.parametrize(
    "back",
    ["import p.a", "from . import a", "if TYPE_CHECKING:\n    from .a import x", "def f():\n    from p import a"],
)
def test_a_cycle_is_found_however_it_is_written(tmp_path, back):
    (tmp_path / "a.py").write_text("from .b import y")
    (tmp_path / "b.py").write_text(back)
    assert set(cycle(import_graph({"p": tmp_path}))) == {"p.a", "p.b"}
