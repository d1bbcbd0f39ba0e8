# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A few modules as one file that a Python runs: what outlives a task must outlive its temporary folder.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import ast
import importlib
import importlib.util
import zipfile
from collections.abc import Iterator
from types import ModuleType
from typing import Any


def write(path: str, main: ModuleType) -> str:
    """Write a zip archive that runs ``main.main(arguments)``, with the modules that it imports. Returns ``path``."""
    parts = [main]
    for part in parts:  # grows while it is read
        parts += [each for each in dict.fromkeys(_imported(part)) if each not in parts]
    with zipfile.ZipFile(path, "w", zipfile.ZIP_STORED) as packed:
        folders = set()
        for part in parts:
            words = part.__name__.split(".")
            folders |= {"/".join(words[:depth]) for depth in range(1, len(words))}
            packed.writestr("/".join(words) + ".py", source(part))
        for folder in sorted(folders):
            packed.writestr(f"{folder}/__init__.py", b"")
        packed.writestr("__main__.py", f"import sys\nfrom {main.__name__} import main\nsys.exit(main(sys.argv[1:]))\n")
    return path


def _imported(part: ModuleType) -> Iterator[ModuleType]:
    """The modules of the collection that ``part`` names in a ``from ... import`` at its top level."""
    for node in ast.parse(source(part)).body:
        if isinstance(node, ast.ImportFrom):
            name = importlib.util.resolve_name("." * node.level + (node.module or ""), part.__name__.rpartition(".")[0])
            if name.startswith("ansible_collections."):
                base = importlib.import_module(name)
                yield from (getattr(base, each.name) for each in node.names) if hasattr(base, "__path__") else [base]


def source(part: ModuleType) -> bytes:
    """Also of a module that itself runs out of an archive, as those of Ansible do."""
    loader: Any = part.__loader__
    return bytes(loader.get_data(part.__file__))
