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
    """Compile a file, or load what an earlier process compiled into the folder ``cache``. The folder may be gone."""
    try:
        if os.stat(cache).st_uid != os.geteuid():  # somebody else has made a folder of that name since
            raise PermissionError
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


def finder_in(folder: str, cache: str) -> FileFinder:
    """Return Python's own finder for a folder, except that it compiles each file at most once.

    Python keeps no bytecode under sudo or in a read-only installation. It then comes from the folder ``cache``.
    """

    class CachingLoader(SourceFileLoader):
        def source_to_code(self, *_source: object, **_options: object) -> CodeType:  # type: ignore[override]
            """Python calls this only for a file without valid bytecode."""
            return compiled(self.path, self.get_data(self.path), cache)

    loaders = (ExtensionFileLoader, EXTENSION_SUFFIXES), (CachingLoader, [".py"]), (SourcelessFileLoader, [".pyc"])
    return FileFinder(folder, *loaders)


def launch(collection: str, ansible: str, cache: str, loader: str, arguments: dict[str, object]) -> None:
    """Run a module through Ansible's ``loader``."""

    def path_hook(path: str) -> FileFinder:
        if not os.path.isdir(path):
            raise ImportError
        return finder_in(path, cache)

    sys.path_hooks.insert(0, path_hook)
    sys.path_importer_cache.clear()
    sys.path[:] = [os.path.normpath(f"{collection}/../../.."), *sys.path, os.path.dirname(ansible)]
    # Imports leave no garbage, but scanning their objects, then and at exit, takes a quarter of a short module's time.
    gc.disable()
    run_module = importlib.import_module(loader).run_module
    gc.freeze()
    gc.enable()
    run_module(**arguments)
