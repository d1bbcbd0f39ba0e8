# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules that explain the results of a run, and the diagnosis of a cluster.

The names of the former file findings.py can still be imported from here.
"""

from __future__ import annotations

import importlib.util

_PARTS = ("evidence", "rules", "call_rules", "container_rules", "fault_rules", "leftover_rules", "resource_rules")


def __getattr__(name: str) -> object:
    # If `name` is a submodule of this package, raise AttributeError at once, so that Python goes on to import it.
    # Searching the rule modules for a submodule's name could cause a circular import.
    if not name.startswith("__") and not importlib.util.find_spec(f"{__name__}.{name}"):
        for part in (importlib.import_module(f"{__name__}.{module_name}") for module_name in _PARTS):
            if hasattr(part, name):
                return getattr(part, name)
    raise AttributeError(name)
