# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Helpers for all charts: colors, escaping, tables and the time axis."""

from __future__ import annotations

import html
from collections.abc import Iterable, Sequence

from ....module_utils.text.units import number
from ...display.blocks import Table
from ...display.columns import clean, clip
from .series import ChartedRun, Row

# Each color has a contrast of about 3:1 or more on both a light and a dark page. Red is kept for faults and errors.
BLUE, ORANGE, GREEN, PURPLE, TEAL, PINK, BROWN = PALETTE = (
    *("#3b82f6", "#d97706", "#16a34a", "#a855f7", "#0d9bb0", "#db5fa6", "#a1824a"),
)
RED, GRAY = "#e5383b", "#858e9b"
TABLE_ROWS = 12


def escape_label(text: object, max_length: int = 60) -> str:
    """Escape text for Plotly, which would otherwise interpret tags, entities and %{...}."""
    return html.escape(clip(clean(text), max_length), quote=False).replace("%{", "&#37;{")


def table(header: Sequence[str], rows: Iterable[Sequence[object]]) -> Table:
    """Return a table of the first TABLE_ROWS rows, with formatted numbers."""
    cells = [[_cell(cell) for cell in row] for row in rows]
    if len(cells) > TABLE_ROWS:
        cells[TABLE_ROWS:] = [[f"and {len(cells) - TABLE_ROWS} more", *[""] * (len(header) - 1)]]
    return Table(list(header), cells)


def _cell(cell: object) -> str:
    return "–" if cell is None else number(cell) if isinstance(cell, float) else clip(clean(cell), 200)


def title_with_caveats(run: ChartedRun, title: str, *marks: str) -> str:
    """Append caveats such as "(simulated)" to a chart's title: those in ``marks`` that apply to the run."""
    labels = {"simulator": "simulated", "hollow": "hollow workers"}
    caveats = [labels[mark] for mark in marks if mark in run.document["run"]["marks"]]
    return f"{title} ({', '.join(caveats)})" if caveats else title


def line(name: str, x: Sequence[float], y: Sequence[float | None], color: str, **style: object) -> Row:
    """Return a Plotly line trace, with a gap wherever ``y`` is None. ``style`` sets extra line attributes."""
    rounded = [None if value is None else round(value, 3) for value in y]
    trace: Row = {"type": "scatter", "mode": "lines", "name": escape_label(name), "x": list(x), "y": rounded}
    trace["line"] = {"color": color, "width": 1.8, **style}
    padded = [None, *rounded, None]
    is_alone = [
        padded[index] is None and padded[index + 2] is None and value is not None for index, value in enumerate(rounded)
    ]
    if any(is_alone):  # add markers, because an isolated point is invisible in a line trace
        trace |= {
            "mode": "lines+markers",
            "marker": {"size": [5 if alone else 0 for alone in is_alone], "opacity": 1, "line": {"width": 0}},
        }
    return trace


def limit_line(name: str, value: float, color: str = RED) -> Row:
    """Return a labeled horizontal line as a Plotly shape."""
    return {
        "type": "line",
        "xref": "paper",
        "x0": 0,
        "x1": 1,
        "y0": value,
        "y1": value,
        "line": {"color": color, "width": 1, "dash": "dash"},
        "label": {"text": escape_label(name), "textposition": "start", "yanchor": "top", "font": {"size": 11}},
    }


def axis(title: str, **options: object) -> Row:
    """Return a Plotly axis with a title."""
    return {"title": {"text": title}, **options}


def over_time(
    run: ChartedRun, data: list[Row], yaxis: Row, height: int = 270, *, shapes: Sequence[Row] = (), **layout: object
) -> Row:
    """Return a figure on the shared time axis, with steps, faults and write outages shaded.

    In the browser, charts.js synchronises the zoom of all figures that set ``meta.time``. It also labels the shaded
    areas listed in ``meta.spans``, where there is room.
    """
    areas, labels = [], []
    steps = [span for span in run.spans if span.kind == "step"]
    incidents = [span for span in run.spans if span.kind == "fault" or span.name == "no writes"]
    for index, span in enumerate([*incidents[:50], *steps[:150]]):
        area = {"type": "rect", "yref": "paper", "y0": 0, "y1": 1, "layer": "below", "line": {"width": 0}}
        area |= {"x0": round(span.start, 3), "x1": round(run.axis.end if span.end is None else span.end, 3)}
        if span.kind == "step":
            areas.append(area | {"fillcolor": f"rgba(133,142,155,{0.16 if index % 2 else 0.09})"})
        elif span.end is not None or span.kind != "fault":
            areas.append(area | {"fillcolor": "rgba(229,56,59,0.16)"})
        if span.kind == "fault":
            areas.append(area | {"type": "line", "x1": area["x0"], "line": {"color": RED, "width": 1.5}})
        labels.append({"name": escape_label(span.name, 30), "x0": area["x0"], "x1": area["x1"], "kind": span.kind})
    return {
        "data": data,
        "layout": {
            "height": height,
            "hovermode": "x unified",
            "showlegend": True,
            "xaxis": {"range": [0, run.axis.end], "ticksuffix": " s", "hoverformat": ",.1f", "showgrid": False},
            "yaxis": {"fixedrange": True, "rangemode": "tozero", **yaxis},
            "meta": {"time": True, "spans": labels},
            **layout,
            "shapes": [*areas, *shapes],
        },
    }
