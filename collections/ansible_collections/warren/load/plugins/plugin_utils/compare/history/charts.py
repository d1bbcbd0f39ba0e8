# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Chart each measure over the runs of a group."""

from __future__ import annotations

import statistics

from ...display.blocks import Chart
from ...measure.measures import Measure
from ...report.html.charts_base import BLUE, GRAY, GREEN, RED, escape_label
from ..run_summaries import measures_of
from .groups import RunGroup, program_change_indexes
from .wording import run_date

LEGEND = (
    "Each dot is a run, oldest first, and the gray line is the median. A dotted line marks a new build. A red or green "
    "line marks a change point, and the shading shows its uncertainty."
)
_TICKS = 4
_MAX_MARKED_BUILDS = 20  # if the Warren build changed more often than this, a chart omits the change markers
_LOG_AXIS_RATIO = 20  # use a logarithmic axis if the largest value exceeds the smallest by this factor


def charts(group: RunGroup) -> list[Chart]:
    """Return one chart per measure, showing its values across a group of runs."""
    hover_texts = [
        f"{escape_label(run.id)}, {escape_label(run.verdict)}<br>{escape_label(run.program, 80)}" for run in group.runs
    ]
    return [
        Chart(f"{group.id}-{index}", measure.label, _summary(measure), _figure(group, measure, hover_texts))
        for index, measure in enumerate(measures_of(group.runs))
    ]


def _summary(measure: Measure) -> str:
    unit = "" if measure.unit == "1" else f"in {measure.unit}, "
    return f"{unit}{'higher' if measure.higher_is_better else 'lower'} is better"


def _figure(group: RunGroup, measure: Measure, hover_texts: list[str]) -> dict[str, object]:
    """Return the Plotly figure of one measure across a group of runs.

    The runs are evenly spaced, because runs from the same day would overlap on a time axis.
    """
    runs = group.runs
    values = {x: run.readings[measure] for x, run in enumerate(runs) if measure in run.readings}
    x_by_run = {run.id: x for x, run in enumerate(runs)}
    changes = [change for change in reversed(group.changes) if change.measure == measure]
    edges = [-0.5, *(x_by_run[change.run.id] - 0.5 for change in changes), len(runs) - 0.5]
    levels = (
        [changes[0].before, *(change.after for change in changes)] if changes else [statistics.median(values.values())]
    )
    new_builds = sorted(program_change_indexes(runs))
    shapes = (
        [_vertical_line(x - 0.5, GRAY, 1, "dot") for x in new_builds] if len(new_builds) <= _MAX_MARKED_BUILDS else []
    )
    for change, x in zip(changes, edges[1:], strict=False):
        color = {"fail": RED, "pass": GREEN, "": GRAY}[change.style]
        left_edge, right_edge = (x_by_run[change.possible[end].id] - 0.5 for end in (0, -1))
        area = {"type": "rect", "x0": left_edge, "x1": right_edge, "fillcolor": color, "opacity": 0.12}
        shapes += [_vertical_line(x, color, 0, "solid") | area, _vertical_line(x, color, 2, "solid")]
    dots = {
        "mode": "markers",
        "x": list(values),
        "y": [float(f"{value:.5g}") for value in values.values()],
        "text": [hover_texts[x] for x in values],
        "marker": {"color": BLUE, "size": 6 if len(runs) <= 100 else 3},
        "hovertemplate": f"<b>%{{y}} {escape_label(measure.unit)}</b><br>%{{text}}<extra></extra>",
    }
    line_style = {"color": GRAY, "width": 2, "shape": "hv"}
    medians = {"mode": "lines", "x": edges, "y": [*levels, levels[-1]], "line": line_style, "hoverinfo": "skip"}
    ticks = sorted({int((len(runs) - 1) * (tick + 0.5) / _TICKS + 0.5) for tick in range(_TICKS)})
    xaxis = {"range": [edges[0], edges[-1]], "tickvals": ticks, "ticktext": [run_date(runs[x]) for x in ticks]}
    wide_range = max(values.values()) > _LOG_AXIS_RATIO * min(values.values()) > 0
    yaxis = {"fixedrange": True}
    return {
        "data": [dots, medians],
        "layout": {
            "height": 220,
            "shapes": shapes,
            "xaxis": xaxis | {"showgrid": False, "zeroline": False},
            "yaxis": yaxis | ({"type": "log"} if wide_range else {"rangemode": "tozero"}),
        },
    }


def _vertical_line(x: float, color: str, width: int, dash: str) -> dict[str, object]:
    line = {"color": color, "width": width, "dash": dash}
    return {"type": "line", "x0": x, "x1": x, "yref": "paper", "y0": 0, "y1": 1, "layer": "below", "line": line}
