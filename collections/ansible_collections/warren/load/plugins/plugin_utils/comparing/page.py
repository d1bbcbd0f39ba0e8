# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A Sheet as one HTML file without scripts. PRIVATE to the collection."""

from __future__ import annotations

import statistics
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.units import number
from ansible_collections.warren.load.plugins.plugin_utils.report.html.page import report_link, with_charts
from ansible_collections.warren.load.plugins.plugin_utils.report.wording import SIGNS

if t.TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from .sheet import Sheet

_LEAST_SPAN = 0.2  # of the mean: a plot of nearly equal values must not magnify them


def page(sheet: Sheet, folder: Path) -> bytes:
    """The page, with links to the runs' own reports as seen from ``folder``."""
    runs = [
        {
            "id": document["run"]["id"],
            "side": side,
            "verdict": document["judgement"]["verdict"],
            "link": report_link(place, folder),
        }
        for side, found in sheet.runs.items()
        for document, place in zip(found.documents, found.folders, strict=True)
    ]
    return with_charts(
        "comparison.html.j2",
        {},
        sheet=sheet,
        sign=SIGNS[sheet.style],
        plots=[_plot(line.values) for line in sheet.lines],
        runs=sorted(runs, key=lambda run: str(run["id"])),
    )


def _plot(sides: Mapping[str, Sequence[float]]) -> dict[str, t.Any]:
    """A dot for each run and a line for each side's mean, at ``x`` percent of an axis from ``low`` to ``high``."""
    values = [value for side in sides.values() for value in side]
    middle = (min(values) + max(values)) / 2
    span = max(max(values) - min(values), _LEAST_SPAN * middle)
    low = middle - span / 2

    def x(value: float) -> str:
        return f"{100 * (value - low) / span:.1f}%"

    rows = [
        {"side": name, "mean": x(statistics.geometric_mean(side)), "dots": [(x(one), number(one)) for one in side]}
        for name, side in sides.items()
        if side
    ]
    return {"low": number(low), "high": number(low + span), "rows": rows}
