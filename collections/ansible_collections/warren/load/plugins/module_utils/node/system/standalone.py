# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bundles modules into a runnable zip file, for programs that must outlive an Ansible task's temporary folder."""

from __future__ import annotations

import ast
import importlib
import importlib.util
import io
import marshal
import re
import threading
import zipfile
from collections.abc import Iterator, Mapping
from importlib.machinery import SourceFileLoader
from types import ModuleType
from typing import cast

FROM_IMPORT = re.compile(rb"^from [\w.]+ import (?:\([^)]*\)|.*)", re.MULTILINE)
UNCHECKED = b"\x01" + bytes(11)  # the flags and hash of a .pyc file that is not compared with its source (PEP 552)
DATE = (2026, 1, 1, 0, 0, 0)
_PARSE_LOCK = threading.Lock()  # ast.parse is not thread-safe in early Python 3.11, such as Debian 12's (gh-106905)
# Imports leave no garbage, so the collector need not scan their objects.
MAIN = """import gc, sys
gc.disable()
from {module} import main
gc.freeze()
gc.enable()
sys.exit(main(sys.argv[1:]))
"""


def write(path: str, main: ModuleType) -> str:
    """Write an executable zip archive of the module ``main`` and the modules that it imports. Returns ``path``.

    Running the archive calls the module's main() function with the command-line arguments.
    """
    modules = [main]
    for module in modules:  # the list grows during the loop, so indirect imports are included
        modules += [imported for imported in dict.fromkeys(_imported_modules(module)) if imported not in modules]
    files = {"__main__.py": MAIN.format(module=main.__name__).encode()}
    for module in modules:
        name = module.__name__.replace(".", "/")
        files[f"{name}.py"] = source(module)
        files[f"{name}.pyc"] = _bytecode(module)
    with open(path, "wb") as stream:
        stream.write(pack(files))
    return path


def pack(files: Mapping[str, bytes]) -> bytes:
    """Return a zip archive of ``{path: content}``, in which each folder is a package.

    It is uncompressed, and its bytes do not depend on the time, machine or zlib version.
    """
    packages = {f"{name[:end]}/__init__.py": b"" for name in files for end, char in enumerate(name) if char == "/"}
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_STORED) as archive:
        for name, content in sorted({**packages, **files}.items()):
            entry = zipfile.ZipInfo(name, DATE)
            entry.create_system = 3  # always record Unix as the creating system
            entry.external_attr = 0o644 << 16
            archive.writestr(entry, content)
    return packed.getvalue()


def _imported_modules(module: ModuleType) -> Iterator[ModuleType]:
    """Yield the collection's modules that ``module`` imports with a top-level ``from ... import``."""
    imports = b"\n".join(FROM_IMPORT.findall(source(module)))  # far faster to parse than the whole file
    with _PARSE_LOCK:
        statements = ast.parse(imports).body
    for node in statements:
        if isinstance(node, ast.ImportFrom):
            name = importlib.util.resolve_name(
                "." * node.level + (node.module or ""), module.__name__.rpartition(".")[0]
            )
            if name.startswith("ansible_collections."):
                base = importlib.import_module(name)
                yield from (getattr(base, alias.name) for alias in node.names) if hasattr(base, "__path__") else [base]


def _bytecode(module: ModuleType) -> bytes:
    """Return a .pyc file, without which Python would compile each source in a zip archive twice."""
    loader = cast(SourceFileLoader, module.__loader__)  # or a zipimporter, which has the same methods
    return importlib.util.MAGIC_NUMBER + UNCHECKED + marshal.dumps(loader.get_code(module.__name__))


def source(module: ModuleType) -> bytes:
    """Return a module's source code, even if it was loaded from a zip archive, as Ansible modules are."""
    return cast(SourceFileLoader, module.__loader__).get_data(str(module.__file__))
