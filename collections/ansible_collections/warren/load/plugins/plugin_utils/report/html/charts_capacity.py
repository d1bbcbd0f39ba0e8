# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Chart latency, scheduler time, memory and CPU by load size in a capacity search."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.generator.capacity.answer import PREDICTED, fit_growth_curves
from ....module_utils.generator.capacity.search import DIMENSIONS
from ....module_utils.records.measurements.capacity import SizeRow
from ....module_utils.stats.growth import GrowthCurve, is_telling
from ...display.blocks import Chart
from ...phases.capacity import exponent_text, outcome_text
from . import charts_base as base
from .series import ChartedRun, Row

# Each entry is a chart's title, unit, and measurement labels. A curve is fitted to the chart's first measurement.
CHARTS = (
    ("Latency", "ms", {"latency_p50": "p50", "latency_p99": "p99"}),
    ("Scheduler time", "s", {"scheduler_time": "longest wait of a probe service"}),
    ("Manager memory", "MB", {"memory": "peak"}),
    ("Manager CPU", "% of a core", {"cpu": "mean"}),
)
POINTS_PER_CURVE = 40  # points per fitted curve


def against_size(run: ChartedRun) -> Iterator[Chart]:
    search = run.measurements.capacity
    if not search:
        return
    size_label, curves = DIMENSIONS[search.dimension], fit_growth_curves(search.sizes)
    rows = sorted((row for row in search.sizes if not row.recovery), key=lambda row: row.size)
    for title, unit, figures in CHARTS:
        name, *_others = figures
        if not (measured_rows := [row for row in rows if row.get(name) is not None]):
            continue
        data = [
            _points(label, measured_rows, figure, color)
            for (figure, label), color in zip(figures.items(), base.PALETTE, strict=False)
        ]
        summary = "Too few sizes held for a fit."
        if name in curves:
            held_sizes = [row.size for row in measured_rows if not row.failures]
            data += _fitted_curve_traces(
                curves[name], min(held_sizes), max(held_sizes), search.predict if name in PREDICTED else None
            )
            growth = search.growth[name]
            superlinear_text = f"Grows faster than linearly, as {exponent_text(growth.exponent)}."
            summary = superlinear_text if growth.superlinear else "The data does not show faster than linear growth."
        layout = {
            "height": 290,
            "showlegend": True,
            "xaxis": base.axis(size_label, rangemode="tozero"),
            "yaxis": base.axis(unit, **({"type": "log"} if len(figures) > 1 else {"rangemode": "tozero"})),
            "shapes": [_failed_size_line(failed_size)] if (failed_size := search.fails_at) else [],
        }
        cells = [(row.size, *(row[figure] for figure in figures), outcome_text(row)) for row in measured_rows]
        yield Chart(
            f"capacity-{name.replace('_', '-')}",
            base.title_with_caveats(run, f"{title} against size", "simulator", "hollow"),
            f"{summary} A red cross is a size that failed.",
            {"data": data, "layout": layout},
            base.table([size_label, *(f"{label} ({unit})" for label in figures.values()), "outcome"], cells),
        )


def _points(label: str, rows: list[SizeRow], figure: str, color: str) -> Row:
    marker = {
        "size": 9,
        "color": [base.RED if row.failures else color for row in rows],
        "symbol": ["x" if row.failures else "circle" for row in rows],
    }
    sizes, values = [row.size for row in rows], [row[figure] for row in rows]
    return {"type": "scatter", "mode": "markers", "name": label, "x": sizes, "y": values, "marker": marker}


def _fitted_curve_traces(curve: GrowthCurve, smallest: int, largest: int, predict: int | None) -> list[Row]:
    """Return the Plotly traces of a curve fitted to the load sizes that passed in a capacity search.

    If the size ``predict`` is larger than ``largest``, the curve is extrapolated to it, with a confidence band.
    """

    def along(start: int, end: int) -> tuple[list[float], list[tuple[float, float, float]]]:
        sizes = [start + (end - start) * step / POINTS_PER_CURVE for step in range(POINTS_PER_CURVE + 1)]
        return sizes, [curve.at(size) for size in sizes]

    sizes, estimates = along(smallest, largest)
    traces = [base.line("fit", sizes, [value for value, _low, _high in estimates], base.GRAY)]
    if predict and predict > largest and is_telling(*curve.at(predict)[1:]):
        sizes, estimates = along(largest, predict)
        values, lows, highs = zip(*estimates, strict=True)
        band = base.line("95 % interval", sizes + sizes[::-1], highs + lows[::-1], base.GRAY, width=0)
        traces.append(band | {"fill": "toself", "fillcolor": "rgba(133,142,155,0.18)", "hoverinfo": "skip"})
        traces.append(base.line("extrapolated", sizes, values, base.GRAY, dash="dash"))
    return traces


def _failed_size_line(size: int) -> Row:
    line = {"color": base.RED, "width": 1, "dash": "dash"}
    return {"type": "line", "yref": "paper", "y0": 0, "y1": 1, "x0": size, "x1": size, "line": line}
