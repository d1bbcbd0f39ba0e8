# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Charts of the cluster: the timeline, containers, workers, start time, and a bar for each node."""

from __future__ import annotations

import bisect
import itertools
import math
import typing as t
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence

from ....module_utils.text.units import number, pluralize, quantity
from ...display.blocks import Chart
from ...measure.containers.anatomy import MEANING
from ...phases import standalone_phase
from .. import nodes
from . import charts_base as base
from .bins import Points
from .call_series import without_round
from .journal_series import finite_float
from .series import ChartedRun, Row, Span

TIMELINE_ROWS = 24
SPAN_COLORS = {"step": base.BLUE, "beside": base.GRAY, "leader": base.GREEN, "fault": base.RED}
MAX_LABELS = 10  # the maximum number of node names on an axis


def timeline(run: ChartedRun) -> Iterator[Chart]:
    """Chart each step, fault and outage as a row of bars."""
    failed_phases = {phase["name"] for phase in run.document["run"]["phases"] if phase["status"] == "failed"}
    lanes: dict[str, list[Span]] = defaultdict(list)
    for span in run.spans:
        lanes[without_round(span.name) if span.kind == "step" else span.name].append(span)
    if not lanes:
        return
    data, labels, table_rows = [], [], []
    for row, (name, spans) in enumerate(itertools.islice(lanes.items(), TIMELINE_ROWS)):
        broken = [span.kind == "step" and (span.name in failed_phases or span.end is None) for span in spans]
        ends = [run.axis.end if span.end is None else span.end for span in spans]
        colors = [SPAN_COLORS.get("fault" if is_broken else spans[0].kind, base.ORANGE) for is_broken in broken]
        title = f"{name} (did not complete)" if any(broken) else name
        data.append(
            {
                "type": "bar",
                "orientation": "h",
                "name": base.escape_label(title),
                "y": [row] * len(spans),
                "width": 0.3,
                "base": [round(span.start, 3) for span in spans],
                "x": [round(end - span.start, 3) for span, end in zip(spans, ends, strict=True)],
                "marker": {"color": colors, "line": {"color": colors, "width": 1}},  # the line keeps short bars visible
                "hovertemplate": "%{base:,.1f} s to %{x}",
            }
        )
        labels.append(
            {
                "text": base.escape_label(title),
                "showarrow": False,
                "y": row,
                "yshift": 12,
                "borderpad": 0,
                "x": round(spans[0].start, 3),
                "xanchor": "left",
            }
        )
        table_rows.append((title, spans[0].start, None if spans[-1].end is None else max(ends)))
    yaxis = {"visible": False, "range": [len(data) - 0.5, -0.8]}
    figure = base.over_time(run, data, yaxis, 60 + 28 * len(data), annotations=labels, barmode="overlay")
    figure["layout"] |= {"showlegend": False, "hovermode": "closest", "meta": {"time": True, "spans": []}}
    yield Chart(
        "timeline",
        "Timeline",
        "What ran when, in seconds since the run began. Drag across any time chart to zoom all time charts, and "
        "double-click to reset.",
        figure,
        base.table(["What", "From (s)", "To (s)"], table_rows),
    )


def _running_total(run: ChartedRun, changes: Points) -> Points:
    """Return the cumulative sum of the (time, change) points, as a curve that spans the whole run."""
    point_by_tick: dict[int, tuple[float, float]] = {}
    total = 0.0
    for time, change in sorted(point for point in changes if point[0] <= run.axis.end):
        total += change
        point_by_tick[int(max(time, 0) / run.axis.tick)] = (round(max(time, 0), 3), total)
    return [(0, 0), *point_by_tick.values(), (run.axis.end, total)]


def _step_line(name: str, points: Points, color: str, **style: object) -> Row:
    return base.line(
        name, [round(time, 3) for time, _y in points], [y for _time, y in points], color, shape="hv", **style
    )


def _missed_heartbeats_text(run: ChartedRun) -> str:
    """Describe the total number of heartbeat deadlines that hollow workers missed, or return "" if there were none.

    The misses cannot be plotted, because their times are not recorded.
    """
    missed = run.measurements.hollow.missed_deadlines
    return f"; workers missed {pluralize(missed, 'heartbeat deadline')} in all" if missed else ""


def containers(run: ChartedRun) -> Iterator[Chart]:
    """Chart how many containers were requested, scheduled and running."""
    # A capacity search keeps no samples of its containers.
    if not run.journal.has_services or standalone_phase(run.document):
        return
    curves = {name: _running_total(run, points) for name, points in run.journal.changes.items()}
    peaks = {name: max(curve, key=lambda point: point[1]) for name, curve in curves.items()}
    data = [
        _step_line("created", curves["created"], base.GRAY, dash="dot"),
        _step_line("scheduled", curves["scheduled"], base.BLUE),
        _step_line("running", curves["running"], base.GREEN) | {"fill": "tozeroy", "fillcolor": "rgba(22,163,74,0.14)"},
    ]
    # Give all curves the same times, because Plotly's hover box omits a curve that has no point near the cursor.
    times = sorted({time for trace in data for time in trace["x"]})
    for trace in data:
        trace["x"], trace["y"] = times, [trace["y"][bisect.bisect_right(trace["x"], time) - 1] for time in times]
    peak_time, peak_count = peaks["running"]
    outcome = (
        f"the peak was {peak_count:.0f} of {peaks['created'][1]:.0f} running, at {number(peak_time)} s"
        if peak_count
        else "none was seen running"
    )
    yield Chart(
        "containers",
        base.title_with_caveats(run, "Containers", "simulator", "hollow"),
        "The number of the run's containers, as seen by polling. Each container is included until its service is "
        f"deleted; {outcome}{_missed_heartbeats_text(run)}.",
        base.over_time(run, data, base.axis("containers"), 290),
        base.table(
            ["Containers", "Peak", "Reached at (s)"], [(name, int(y), float(x)) for name, (x, y) in peaks.items()]
        ),
    )


def workers(run: ChartedRun) -> Iterator[Chart]:
    """Chart the number of ready and down workers over time. There is no chart if no worker was ever missing."""
    curves: dict[str, Points] = {}
    ready_at_start = run.document["environment"].get("workers_ready")
    start = run.start_unix_time
    polled: Points = list(run.journal.ready_workers)
    down_nodes: set[str] = set()
    recovery = run.measurements.recovery
    for change in recovery.changes:
        down_nodes = down_nodes | {change.node} if change.status == "down" else down_nodes - {change.node}
        if recovery.ready_most is not None:
            polled.append((change.time - start, recovery.ready_most - len(down_nodes)))
    if polled:
        initial = [(0.0, finite_float(ready_at_start))] if ready_at_start else []
        curves["ready"] = initial + sorted(polled, key=lambda point: point[0])
    # Warren's node gauge keeps its last value when a count drops to 0, so use it only to show that workers were lost.
    for process, metrics in run.metrics.items():
        if points := list(metrics.workers_down.values()):
            curves[f"down, per {process.name}'s metrics"] = points
    most_ready = max((count for _time, count in curves.get("ready", [])), default=0)
    loss_times = [
        time for name, points in curves.items() for time, count in points if name != "ready" or count < most_ready
    ]
    if not loss_times:
        return
    summary = f"The first worker went missing at {number(min(loss_times))} s"
    if "ready" in curves:
        low_time, fewest = min(curves["ready"], key=lambda point: point[1])
        summary += f"; the low was {fewest:.0f} of {most_ready:.0f} ready, at {number(low_time)} s"
    data = [
        _step_line(name, points, base.GREEN if name == "ready" else base.RED)
        | {"mode": "lines+markers", "marker": {"size": 5}}
        for name, points in curves.items()
    ]
    change_rows = [
        (name, *point)
        for name, points in curves.items()
        for _y, plateau in itertools.groupby(points, lambda point: point[1])
        for point in itertools.islice(plateau, 1)
    ]
    yield Chart(
        "workers",
        base.title_with_caveats(run, "Ready workers", "simulator", "hollow"),
        f"{summary}{_missed_heartbeats_text(run)}.",
        base.over_time(run, data, base.axis("workers", **({"dtick": 1} if 0 < most_ready < 6 else {})), 230),
        base.table(["Workers", "At (s)", "Count"], [(name, time, int(count)) for name, time, count in change_rows]),
    )


class _Stage(t.NamedTuple):
    step: str
    low: float
    high: float
    timer: float | None


def start_time(run: ChartedRun) -> Iterator[Chart]:
    """Chart the mean time of each stage between a create call and its containers running."""
    stages = [
        _Stage(row["step"], row["low"], row["high"], row["timer"])
        for row in run.document.get("anatomy", [])
        if row["low"] is not None and row["high"] is not None
    ]
    if not stages:
        return
    names = [base.escape_label(stage.step) for stage in stages]
    exact_texts = [quantity(stage.high, "s") if number(stage.low) == number(stage.high) else None for stage in stages]
    texts = [
        text or f"{number(stage.low)} to {quantity(stage.high, 's')}"
        for text, stage in zip(exact_texts, stages, strict=True)
    ]
    trace = {"type": "bar", "orientation": "h", "y": names, "hoverinfo": "skip"}
    data = [
        trace | {"name": "at least", "x": [stage.low for stage in stages], "marker": {"color": base.BLUE}},
        trace
        | {"name": "at most", "x": [round(stage.high - stage.low, 6) for stage in stages], "text": texts}
        | {"marker": {"color": "rgba(59,130,246,0.3)"}, "textposition": "outside", "cliponaxis": False},
    ]
    longest = max(stages, key=lambda stage: stage.low)
    layout = {
        "height": 110 + 30 * len(stages),
        "barmode": "stack",
        "showlegend": True,
        "margin": {"r": 90},
        "xaxis": {"ticksuffix": " s", "fixedrange": True},
        "yaxis": {"type": "category", "autorange": "reversed", "automargin": True, "fixedrange": True},
    }
    yield Chart(
        "start-time",
        base.title_with_caveats(run, "Where a container's start time goes", "simulator", "hollow"),
        "Mean time of each stage between the create call and a running container. A stage that was not observed "
        f"directly is shown as a range; '{longest.step}' took at least {quantity(longest.low, 's')}.",
        {"data": data, "layout": layout},
        base.table(
            ["Stage", "What happens", "Mean", "Timer (s)"],
            [
                (stage.step, MEANING.get(stage.step), text, stage.timer)
                for stage, text in zip(stages, texts, strict=True)
            ],
        ),
    )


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
