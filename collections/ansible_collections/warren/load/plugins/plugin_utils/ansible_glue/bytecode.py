# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Import the collection's private packages from bytecode. Ansible's loader would compile them in every playbook."""

from __future__ import annotations

import functools
import os
import sys
import typing as t

from ansible import constants

from .launcher import finder_in

if t.TYPE_CHECKING:
    from collections.abc import Sequence
    from importlib.machinery import ModuleSpec

PLUGINS = __name__.partition(".plugin_utils.")[0]
PACKAGES = tuple(f"{PLUGINS}.{name}." for name in ("plugin_utils", "module_utils", "modules"))
CACHE_VARIABLE = "_WARREN_LOAD_BYTECODE"  # gives the runs of a series the cache of their parent
# Ansible keeps its packed modules in that folder too, and deletes it when the playbook ends.
CACHE = os.environ.get(CACHE_VARIABLE) or str(constants.DEFAULT_LOCAL_TMP)

_finder_in = functools.cache(finder_in)


class _PrivatePackages:
    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None, _target: object = None, /) -> ModuleSpec | None:
        return _finder_in(path[0], CACHE).find_spec(name) if path and name.startswith(PACKAGES) else None


def use() -> None:
    sys.meta_path.insert(0, _PrivatePackages)
