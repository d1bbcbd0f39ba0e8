# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read measurements from the results of a run."""

from __future__ import annotations

import typing as t

def lookup(tree: t.Any, path: str) -> t.Any:
    """What is at a dotted path of a tree of dicts, or None."""
    for name in path.split("."):
        tree = tree.get(name) if isinstance(tree, dict) else None
    return tree

def value_of(entry: t.Any) -> float | None:
    """The number in a measured value, which is a number or a dict with ``value``; None where there is none."""
    if isinstance(entry, dict):
        entry = entry.get("value")
    return float(entry) if isinstance(entry, (int, float)) and not isinstance(entry, bool) else None

