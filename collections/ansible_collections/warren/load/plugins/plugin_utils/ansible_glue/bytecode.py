# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Import the collection's private packages from bytecode. Ansible's loader would compile them in every playbook."""

from __future__ import annotations

import fcntl
import functools
import marshal
import os
import sys
import typing as t
from importlib.machinery import FileFinder, SourceFileLoader
from importlib.util import source_hash

from ansible import constants

if t.TYPE_CHECKING:
    from collections.abc import Sequence
    from importlib.machinery import ModuleSpec
    from types import CodeType

PLUGINS = __name__.partition(".plugin_utils.")[0]
PACKAGES = tuple(f"{PLUGINS}.{name}." for name in ("plugin_utils", "module_utils", "modules"))
CACHE_VARIABLE = "_WARREN_LOAD_BYTECODE"  # gives the runs of a series the cache of their parent
# Ansible keeps its packed modules in that folder too, and deletes it when the playbook ends.
CACHE = os.environ.get(CACHE_VARIABLE) or str(constants.DEFAULT_LOCAL_TMP)


def compiled(path: str, source: bytes, cache: str) -> CodeType:
    """Compile a file, or load what an earlier process compiled into the folder ``cache``. The folder may be gone."""
    try:
        if os.stat(cache).st_uid != os.geteuid():  # somebody else has made a folder of that name since
            raise PermissionError
        with open(f"{cache}/{source_hash(os.fsencode(path) + source).hex()}.code", "a+b") as file:
            fcntl.flock(file, fcntl.LOCK_EX)  # tasks that start together wait for the first to compile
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


class CachingLoader(SourceFileLoader):
    """Compiles each file at most once. Python keeps no bytecode under sudo, or in a read-only installation."""

    def source_to_code(self, *_source: object, **_options: object) -> CodeType:  # type: ignore[override]
        """Python calls this only for a file without valid bytecode."""
        return compiled(self.path, self.get_data(self.path), CACHE)


@functools.cache
def _finder_in(folder: str) -> FileFinder:
    return FileFinder(folder, (CachingLoader, [".py"]))


class _PrivatePackages:
    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None, _target: object = None, /) -> ModuleSpec | None:
        return _finder_in(path[0]).find_spec(name) if path and name.startswith(PACKAGES) else None


def use() -> None:
    sys.meta_path.insert(0, _PrivatePackages)
