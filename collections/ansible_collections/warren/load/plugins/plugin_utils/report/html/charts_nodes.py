# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Charts with one bar for each node."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterator, Sequence

from ....module_utils.text.units import number
from ...display.blocks import Chart
from .. import nodes
from . import charts_base as base
from .series import ChartedRun, Row

MAX_LABELS = 10  # the maximum number of node names on an axis


def _bars(bars: Sequence[tuple[str, float]], colors: str | list[str], unit: str, label: str, level: float) -> Row:
    """Return a figure with a bar for each (node, value), and a horizontal line at ``level``."""
    names = [base.escape_label(node, 24) for node, _value in bars]
    trace = {"type": "bar", "y": [value for _node, value in bars], "customdata": names, "marker": {"color": colors}}
    trace["hovertemplate"] = "%{customdata}: %{y}<extra></extra>"
    label_step = math.ceil(len(bars) / MAX_LABELS)
    xaxis = {"tickvals": list(range(0, len(bars), label_step)), "ticktext": names[::label_step], "automargin": True}
    line = base.limit_line(label, level, base.GRAY)
    line["label"] |= {"textposition": "end", "yanchor": "bottom"}
    top = 1.15 * max(level, *(value for _node, value in bars))  # leaves room for the line's label
    layout = {"height": 260, "xaxis": xaxis | {"fixedrange": True, "showgrid": False}, "shapes": [line]}
    return {"data": [trace], "layout": layout | {"yaxis": base.axis(unit, fixedrange=True, range=[0, top])}}


def placement(run: ChartedRun) -> Iterator[Chart]:
    """Chart the number of containers on each node, fullest node first."""
    counts = nodes.containers_by_node(run.document)
    if not counts:
        return
    used_nodes = Counter(run.measurements.await_.placement).most_common()
    even_share = sum(counts) / len(counts)
    bars = [*used_nodes, *[("(unused)", 0)] * (len(counts) - len(used_nodes))]
    yield Chart(
        "placement",
        base.title_with_caveats(run, "Placement by node", "simulator", "hollow"),
        f"{nodes.counts_text(counts)}; {sum(counts)} in all.",
        _bars(bars, base.BLUE, "containers", f"even share: {number(even_share)}", even_share),
        base.table(["Node", "Containers"], used_nodes),
    )


def start_by_node(run: ChartedRun) -> Iterator[Chart]:
    """Chart the start time of each node's slowest container, slowest node first."""
    start_times = nodes.starts(run.document)
    if not start_times:
        return
    bars, slow_nodes = list(start_times.seconds.items()), set(start_times.slow)
    colors = [base.ORANGE if node in slow_nodes else base.BLUE for node in start_times.seconds]
    yield Chart(
        "start-by-node",
        base.title_with_caveats(run, "Last start by node", "simulator", "hollow"),
        "The longest time from create to running on each node. Timers, scheduling and polling explain up to "
        f"{number(start_times.noise)} s above the median. Slowest node: {nodes.slowest_text(run.document)}.",
        _bars(bars, colors, "seconds", "a node above this line stands out", start_times.median + start_times.noise),
        base.table(["Node", "Last start (s)"], bars),
    )
