# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Charts of the timed calls: latency over time, errors, and the distribution."""

from __future__ import annotations

import bisect
import itertools
import math
import re
import statistics
from collections.abc import Iterator

from ....module_utils.stats.quantiles import quantile
from ....module_utils.stats.summaries import has_enough_samples
from ....module_utils.text.units import number, pluralize, quantity
from ...display.blocks import Chart
from ...measure.calls.counted_times import SortedTimes
from . import charts_base as base
from .bins import CallBins
from .series import ChartedRun, Row

COLORS = {"reads": base.BLUE, "polls": base.TEAL, "creates": base.GREEN, "deletes": base.PURPLE}
MIN_PLOTTED_MS = 0.01  # the lowest response time plotted, in ms, because a logarithmic axis cannot show zero
HEAT_ROWS = 32
# The heat map's color scale. Its stops are close together at the low end, so that cells with few calls stay visible.
HEAT = [[0, "rgba(59,130,246,0.4)"], [0.15, "rgba(59,130,246,0.9)"], [0.5, "#a855f7"], [1, "#f59e0b"]]


def _log_axis(low: float, high: float) -> Row:
    """Return a logarithmic axis for response times from ``low`` to ``high`` ms."""
    log_low, log_high = math.log10(max(low, MIN_PLOTTED_MS)) - 0.1, math.log10(max(high, MIN_PLOTTED_MS)) + 0.15
    steps = (1, 2, 5) if log_high - log_low < 2.5 else (1,)
    ticks = [step * 10.0**power for power in range(math.floor(log_low), math.ceil(log_high) + 1) for step in steps]
    texts = [f"{tick:g} ms" if tick < 1000 else f"{tick / 1000:g} s" for tick in ticks]
    return {"type": "log", "range": [log_low, log_high], "tickvals": ticks, "ticktext": texts, "hoverformat": ",.2f"}


def _markers(run: ChartedRun, name: str, calls: CallBins, color: str, symbol: str) -> list[Row]:
    """Return a trace that marks the slowest call in each time bin."""
    slowest = [(x, max(latencies)) for x, latencies in zip(run.axis.centers, calls.by_bin(), strict=True) if latencies]
    trace: Row = {"type": "scatter", "mode": "markers", "name": name, "marker": {"color": color, "symbol": symbol}}
    trace |= {"x": [x for x, _y in slowest], "y": [round(max(y, MIN_PLOTTED_MS), 3) for _x, y in slowest]}
    return [trace | {"hovertemplate": "%{y:,.2f} ms"}] if slowest else []


def _failure_markers(run: ChartedRun) -> list[Row]:
    return _markers(run, "failed", run.calls.failed, base.RED, "x")


def _limits(run: ChartedRun) -> list[tuple[str, float]]:
    """Return the run's API latency limits as (statistic, milliseconds)."""
    return [
        (entry["id"].removeprefix("api-latency-"), float(entry["limit"]))
        for entry in run.document["judgement"]["objectives"]
        if entry["id"] in ("api-latency-p50", "api-latency-p99") and entry["limit"] and entry["unit"] == "ms"
    ]


def percentiles(run: ChartedRun) -> Iterator[Chart]:
    """Chart the read latency percentiles and the slowest write in each time bin.

    If a typical bin has too few reads to estimate the p99, the maximum is drawn instead.
    """
    reads = run.calls.of("reads", "polls")
    bins = [SortedTimes(counts) for counts in reads.by_bin()]
    typical_count = statistics.median_low([len(latencies) for latencies in bins if latencies] or [0])
    tail, tail_q = ("p99", 0.99) if has_enough_samples(typical_count, 0.99) else ("max", 1.0)
    middle = [("p95", 0.95, base.TEAL)] if has_enough_samples(typical_count, 0.95) else []
    data: list[Row] = []
    if reads.sent.count:
        for name, share, color in (("p50", 0.5, base.BLUE), *middle, (tail, tail_q, base.ORANGE)):
            values = [max(quantile(latencies, share), MIN_PLOTTED_MS) if latencies else None for latencies in bins]
            data.append(base.line(name, run.axis.centers, values, color) | {"hovertemplate": "%{y:,.2f} ms"})
    data += _markers(run, "slowest create", run.calls.of("creates"), base.GREEN, "diamond")
    data += _markers(run, "slowest delete", run.calls.of("deletes"), base.PURPLE, "square")
    data += _failure_markers(run)
    if not data:
        return
    plotted = [value for trace in data for value in trace["y"] if value is not None]
    limits = [(name, value) for name, value in _limits(run) if name == "p99" and value < 3 * max(plotted)]
    yaxis = _log_axis(min(plotted), max(plotted + [value for _name, value in limits]))
    shapes = [base.limit_line(f"{name} limit", value) for name, value in limits]
    worst_bins = sorted(
        (index for index, latencies in enumerate(bins) if latencies), key=lambda index: -quantile(bins[index], tail_q)
    )[:5]
    rows = [
        (index * run.axis.width, len(bins[index]), quantile(bins[index], 0.5), quantile(bins[index], tail_q))
        for index in worst_bins
    ]
    summary = f"Response time of reads and outage polls per {run.axis.width} s, counted from the planned send time"
    for statistic, value in _limits(run):
        name, share = ("p50", 0.5) if statistic == "p50" else (tail, tail_q)
        if bins_over := [
            index for index, latencies in enumerate(bins) if latencies and quantile(latencies, share) > value
        ]:
            summary += f"; {name} first exceeded {quantity(value, 'ms')} at {bins_over[0] * run.axis.width} s"
    if rows:
        summary += f"; {tail} was highest at {rows[0][0]} s, with {quantity(rows[0][3], 'ms')}"
    yield Chart(
        "latency",
        base.title_with_caveats(run, "Latency percentiles", "simulator"),
        f"{summary}.",
        base.over_time(run, data, yaxis, 310, shapes=shapes),
        base.table(["Slowest intervals, from (s)", "Calls", "p50 (ms)", f"{tail} (ms)"], rows),
    )


def heat_map(run: ChartedRun) -> Iterator[Chart]:
    """Chart the number of calls by time and response time."""
    calls = run.calls.of(*COLORS)
    if not calls.sent.count:
        return
    bins = calls.by_bin()
    low = max(min(map(min, filter(None, bins))), MIN_PLOTTED_MS)
    high = max(4 * low, *map(max, filter(None, bins)))
    edges = [round(low * (high / low) ** (row / HEAT_ROWS), 4) for row in range(HEAT_ROWS + 1)]
    cells = [[0] * len(run.axis.centers) for _row in range(HEAT_ROWS)]
    for column, counts in enumerate(bins):
        for took, count in counts.items():
            cells[bisect.bisect_right(edges, took, 1, HEAT_ROWS) - 1][column] += count
    heat = {
        "type": "heatmap",
        "x0": run.axis.width / 2,
        "dx": run.axis.width,
        "y": edges,
        "zmin": 1,
        "hoverongaps": False,
        "z": [[count or None for count in row] for row in cells],
        "zmax": max(2, *map(max, cells)),
        "colorscale": HEAT,
        "colorbar": {
            "orientation": "h",
            "thickness": 8,
            "lenmode": "pixels",
            "len": 190,
            "outlinewidth": 0,
            "nticks": 4,
            "x": 1,
            "xanchor": "right",
            "y": 0,
            "yref": "container",
            "yanchor": "bottom",
            "ypad": 2,
        },
        "hovertemplate": "%{z} calls of about %{y:,.2f} ms at %{x}<extra></extra>",
    }
    failures = _failure_markers(run)
    failed_times = [took for trace in failures for took in trace["y"]]
    bands = [sum(map(sum, cells[row : row + 4])) for row in range(0, HEAT_ROWS, 4)]
    yield Chart(
        "latency-heat",
        base.title_with_caveats(run, "Latency heat map", "simulator"),
        f"All {pluralize(calls.sent.count, 'answered call')} by time and response time; the color shows the number of "
        "calls.",
        base.over_time(
            run,
            [heat, *failures],
            _log_axis(min([low, *failed_times]), max([high, *failed_times])),
            310,
            hovermode="closest",
        ),
        base.table(
            ["Response time (ms)", "Calls"],
            [
                (f"{number(edges[4 * index])} to {number(edges[4 * index + 4])}", count)
                for index, count in enumerate(bands)
            ],
        ),
    )


def throughput(run: ChartedRun) -> Iterator[Chart]:
    """Chart the calls per second by kind, including failed calls. The table lists the errors."""
    answered = {kind: calls for kind in COLORS if (calls := run.calls.of(kind)).sent.count}
    failed, errors = run.calls.failed.sent, run.calls.errors
    by_kind = answered | ({"failed": run.calls.failed} if failed.count else {})
    data: list[Row] = [
        {
            "type": "bar",
            "name": kind,
            "x": run.axis.centers,
            "width": run.axis.width,
            "y": [round(sum(counts.values()) / run.axis.width, 3) or None for counts in calls.by_bin()],
            "marker": {"color": COLORS.get(kind, base.RED), "line": {"width": 0}},
        }
        for kind, calls in by_kind.items()
    ]
    if not data:
        return
    rows = [(kind, calls.sent) for kind, calls in answered.items()]
    rows += [(f"failed: {error}", times) for error, times in sorted(errors.items(), key=lambda pair: -pair[1].count)]
    outcome = "none failed"
    if failed.count:
        codes = [match[1] for error in errors if (match := re.search(r"\(([A-Z_]+)\)$", error))]
        outcome = f"{failed.count} failed between {number(failed.first)} and {number(failed.last)} s"
        outcome += f" ({', '.join(dict.fromkeys(codes))})" if codes else ""
    yield Chart(
        "calls",
        "Calls and errors",
        f"Timed calls per second, by planned send time; {outcome}.",
        base.over_time(run, data, base.axis("calls/s"), 230, barmode="stack"),
        base.table(
            ["Calls", "Count", "First (s)", "Last (s)"],
            [(name, times.count, times.first, times.last) for name, times in rows],
        ),
    )


def distribution(run: ChartedRun) -> Iterator[Chart]:
    """Chart the response time by percentile, with the tail stretched as in HdrHistogram's plots."""
    groups = ((name, SortedTimes(calls.total())) for (_kind, name), calls in run.calls.answered.items())
    ordered = {name: latencies for name, latencies in sorted(groups, key=lambda pair: -len(pair[1])) if latencies}
    if not ordered:
        return
    data: list[Row] = []
    spare_colors = itertools.cycle((base.BLUE, base.ORANGE, base.PINK, base.BROWN, base.GRAY))
    for name, latencies in itertools.islice(ordered.items(), base.TABLE_ROWS):
        color = COLORS.get(name) or next(spare_colors)
        # The quantile q is drawn at x = 1 / (1 - q). The curve ends at the slowest call.
        x = sorted({2, len(latencies), *(round(10 ** (step / 20), 2) for step in range(140))})
        x = [position for position in x if position <= len(latencies)]
        y = [max(quantile(latencies, 1 - 1 / position), MIN_PLOTTED_MS) for position in x]
        trace = base.line(name, [*x, len(latencies)], [*y, max(latencies[-1], MIN_PLOTTED_MS)], color)
        trace["customdata"] = [*(f"p{100 - 100 / position:.5g}" for position in x), "max"]
        data.append(trace | {"hovertemplate": "%{customdata}: %{y:,.2f} ms"})
    limits = _limits(run)
    if limits:
        data.append(
            {
                "type": "scatter",
                "mode": "markers+text",
                "name": "limits on reads",
                "hoverinfo": "skip",
                "x": [{"p50": 2, "p99": 100}[name] for name, _value in limits],
                "y": [value for _name, value in limits],
                "text": [f"{name} limit {quantity(value, 'ms')}" for name, value in limits],
                "textposition": ["top right" if name == "p50" else "top left" for name, _value in limits],
                "marker": {"color": base.RED, "symbol": "triangle-down", "size": 11},
            }
        )
    plotted = [value for trace in data for value in trace["y"]]
    ticks = {2: "p50", 10: "p90", 100: "p99", 1000: "p99.9", 10_000: "p99.99", 100_000: "p99.999"}
    xaxis = {"type": "log", "tickvals": list(ticks), "ticktext": list(ticks.values()), "fixedrange": True}
    yaxis = _log_axis(min(plotted), 2 * max(plotted)) | {"fixedrange": True}
    yield Chart(
        "distribution",
        base.title_with_caveats(run, "Latency distribution", "simulator"),
        "Response time of the answered calls by percentile"
        + (
            "; each marker is a limit, and the reads meet that limit if their curve passes below the marker."
            if limits
            else "."
        ),
        {"data": data, "layout": {"height": 340, "showlegend": True, "xaxis": xaxis, "yaxis": yaxis}},
        base.table(
            ["Calls", "Count", "p50 (ms)", "p95 (ms)", "p99 (ms)", "Max (ms)"],
            [
                (
                    name,
                    len(latencies),
                    *(
                        quantile(latencies, q) if has_enough_samples(len(latencies), q) else "–"
                        for q in (0.5, 0.95, 0.99)
                    ),
                    latencies[-1],
                )
                for name, latencies in ordered.items()
            ],
        ),
    )
