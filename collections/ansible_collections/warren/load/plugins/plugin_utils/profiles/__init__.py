# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Analysis of the Go profiles that a run has fetched.

This package replaces the former module profiles.py. That module's names can still be imported from here.
"""

from __future__ import annotations

import importlib.util


def __getattr__(name: str) -> object:
    # If `name` is a submodule of this package, raise AttributeError, so that Python goes on to import it.
    # Looking up a submodule's name in summary.py could cause a circular import.
    if name.startswith("__") or importlib.util.find_spec(f"{__name__}.{name}"):
        raise AttributeError(name)
    return getattr(importlib.import_module(f"{__name__}.summary"), name)
