# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The entries that sections of a report are made of. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import number
from .measurement import lookup
from .measurement import value_of

from ansible_collections.warren.load.plugins.plugin_utils._common.blocks import Fact
from ansible_collections.warren.load.plugins.plugin_utils._common.blocks import Note
from ansible_collections.warren.load.plugins.plugin_utils._common.blocks import Table

if t.TYPE_CHECKING:
    from collections.abc import Iterator

Entry = str | Fact | Table | Note
"""A text is the title of its section."""


def fact(name: str, text: object) -> Fact:
    """A fact whose text is any value."""
    return Fact(name, str(text))


def percentiles(name: str, spread: t.Any, wanted: str = "p50 p95 p99") -> Iterator[Entry]:
    """One line such as ``p50 1.2ms, p99 3.4ms``, of what was measured."""
    parts = []
    for statistic in wanted.split():
        value = value_at(spread, statistic)
        if value is not None:
            unit = (lookup(spread, f"{statistic}.unit") if isinstance(spread.get(statistic), dict) else None) or ""
            least = "≥ " if lookup(spread, f"{statistic}.at_least") else ""
            parts.append(f"{statistic} {least}{number(value)}{unit}")
    if parts:
        yield fact(name, ", ".join(parts))


def value_at(tree: t.Any, path: str) -> float | None:
    return value_of(lookup(tree, path))


def count_at(tree: t.Any, *paths: str) -> int | None:
    """The sum of the counts at the paths, None where none was measured."""
    found = [value for path in paths if (value := value_at(tree, path)) is not None]
    return int(sum(found)) if found else None
