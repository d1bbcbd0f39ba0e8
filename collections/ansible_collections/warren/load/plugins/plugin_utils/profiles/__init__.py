# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Analysis of the Go profiles that a run has fetched.

This package replaces the module profiles.py, and the names that it defined can still be imported from here.
"""

from __future__ import annotations

import importlib.util


def __getattr__(name: str) -> object:
    # For the name of a submodule, raise AttributeError, which makes Python import that submodule itself.
    # Searching summary.py for a submodule's name could cause a circular import.
    if name.startswith("__") or importlib.util.find_spec(f"{__name__}.{name}"):
        raise AttributeError(name)
    return getattr(importlib.import_module(f"{__name__}.summary"), name)
