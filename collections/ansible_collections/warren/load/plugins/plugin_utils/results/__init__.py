# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Results of runs: their types, how they are stored and loaded, and the measurements derived from raw data.

The names of the former file results.py can still be imported from here.
"""

from __future__ import annotations

import importlib.util


def __getattr__(name: str) -> object:
    # If `name` is a submodule of this package, raise AttributeError at once, so that Python goes on to import it.
    # Looking up a submodule's name in _released.document could cause a circular import.
    if name.startswith("__") or importlib.util.find_spec(f"{__name__}.{name}"):
        raise AttributeError(name)
    return getattr(importlib.import_module(f"{__package__.rpartition('.')[0]}._released.document"), name)
