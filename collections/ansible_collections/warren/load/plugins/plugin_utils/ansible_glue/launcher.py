# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes the place of the AnsiballZ wrapper for a module that runs from its installed files.

ansible_compat.py executes this file in the module's process, before the collection can be imported.

Ansible packs a module with all that it imports, and the host compiles that at every start. A module is spared this if
it runs on the controller or on a namespace host, in Ansible's own Python and without `become`. With
ANSIBLE_KEEP_REMOTE_FILES=1, every module is packed. tests/unit/test_imports.py limits the imports of frequent modules.
"""

from __future__ import annotations

import fcntl
import gc
import importlib
import marshal
import os
import sys
from importlib.machinery import (
    EXTENSION_SUFFIXES,
    ExtensionFileLoader,
    FileFinder,
    SourceFileLoader,
    SourcelessFileLoader,
)
from importlib.util import source_hash
from types import CodeType


def compiled(path: str, source: bytes, cache: str) -> CodeType:
    """Compile a file, or load what an earlier module compiled into the folder ``cache``. The folder may be gone."""
    try:
        with open(f"{cache}/{source_hash(os.fsencode(path) + source).hex()}.code", "a+b") as file:
            fcntl.flock(file, fcntl.LOCK_EX)  # modules that start together wait for the first to compile
            file.seek(0)
            try:
                code: CodeType = marshal.loads(file.read())
            except EOFError, ValueError:
                code = compile(source, path, "exec", dont_inherit=True)
                file.truncate(0)
                file.write(marshal.dumps(code))
    except OSError:
        code = compile(source, path, "exec", dont_inherit=True)
    return code


def launch(collection: str, ansible: str, cache: str, loader: str, arguments: dict[str, object]) -> None:
    """Run a module through Ansible's ``loader``. The collection's bytecode goes to ``cache``, not to __pycache__."""

    class CachingLoader(SourceFileLoader):
        def get_code(self, fullname: str) -> CodeType:
            return compiled(self.path, self.get_data(self.path), cache)

    class LibraryLoader(SourceFileLoader):
        def source_to_code(self, *_source: object, **_options: object) -> CodeType:  # type: ignore[override]
            """Python calls this only for a file without valid bytecode."""
            return compiled(self.path, self.get_data(self.path), cache)

    def find_in_collection(path: str) -> FileFinder:
        if path != collection and not path.startswith(f"{collection}/plugins"):
            raise ImportError
        return FileFinder(path, (CachingLoader, [".py"]))

    if sys.dont_write_bytecode:  # as under sudo, where every module would compile Ansible and the libraries again
        loaders = (ExtensionFileLoader, EXTENSION_SUFFIXES), (LibraryLoader, [".py"]), (SourcelessFileLoader, [".pyc"])
        sys.path_hooks.insert(0, FileFinder.path_hook(*loaders))
        sys.path_importer_cache.clear()
    sys.path_hooks.insert(0, find_in_collection)
    sys.path[:] = [os.path.normpath(f"{collection}/../../.."), *sys.path, os.path.dirname(ansible)]
    # Imports leave no garbage, but scanning their objects, then and at exit, takes a quarter of a short module's time.
    gc.disable()
    run_module = importlib.import_module(loader).run_module
    gc.freeze()
    gc.enable()
    run_module(**arguments)
