# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The entries of a report section: titles, facts, tables and notes."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.records.figures import Spread
from ...module_utils.records.measurement import Value, read, value_at
from ...module_utils.records.shapes import load
from ..display.blocks import Fact, Note, Table

Entry = str | Fact | Table | Note
"""An entry of a section. A plain string is the section's title."""


def fact(name: str, text: object) -> Fact:
    return Fact(name, str(text))


def present_value(tree: object, *paths: str) -> str:
    """Return a suffix such as `` (now 3)`` for advice to raise a setting, or "" if no path has its value."""
    return next((f" (now {value:g})" for path in paths if (value := value_at(tree, path))), "")


def main_fact(name: str, text: object, detail: str = "") -> Fact:
    """Return a fact that the summary shows too. Only the full report continues it with ``detail``."""
    return Fact(name, f"{text}{detail}", brief=str(text))


def percentiles(name: str, spread: Spread, statistic_names: str = "p50 p95 p99") -> Iterator[Entry]:
    """Yield a report line such as ``p50 1.2ms, p99 3.4ms``, or nothing if none of the statistics was measured.

    If there are too few samples for a percentile, the maximum is shown instead.
    """
    spread = load(Spread, spread or {})
    figures = spread.statistics
    statistics = dict.fromkeys(
        "max" if name in figures and figures[name].max is not None else name for name in statistic_names.split()
    )
    parts = [
        f"{statistic} {'≥ ' if figure.at_least else ''}{figure}{figure.unit}"
        for statistic in statistics
        if isinstance(figure := read(figures.get(statistic)), Value)
    ]
    if parts:
        missing = spread.p50.missing
        yield fact(name, ", ".join(parts) + (f"; {missing} not answered" if missing else ""))
