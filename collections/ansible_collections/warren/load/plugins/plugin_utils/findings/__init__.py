# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings that belong to no family of objectives (see _checks), and the diagnosis of a cluster.

The names of the former file findings.py can still be imported from here.
"""

from __future__ import annotations

import importlib.util


def __getattr__(name: str) -> object:
    # If `name` is a submodule of this package, raise AttributeError at once, so that Python goes on to import it.
    if name.startswith("__") or importlib.util.find_spec(f"{__name__}.{name}"):
        raise AttributeError(name)
    return getattr(importlib.import_module(".._released.finding_rules", __name__), name)
