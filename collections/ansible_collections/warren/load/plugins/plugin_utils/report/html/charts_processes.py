# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Charts of the resource use of processes and hosts, and of growth and leaks."""

from __future__ import annotations

import dataclasses
import itertools
import statistics
import typing as t
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator

from ....module_utils.records.figures import Figure
from ....module_utils.records.measurement import read
from ....module_utils.text.units import quantity
from ...display.blocks import Chart
from ...display.columns import clean
from . import charts_base as base
from .bins import Curve
from .series import ChartedProcess, ChartedRun, Row, host_label

MEGABYTE = 1 << 20
MAX_SEPARATE_LINES = 6  # with more workers or hosts than this, a chart shows one band instead of a line for each
OUTLIERS = 3
SATURATED_CPU_PERCENT = 95  # the CPU use, in percent of all cores, at which a host counts as saturated
LEAKS = {
    "heap": "Heap",
    "goroutines": "Goroutines",
    "open_files": "Open files",
    "database": "Database size",
    "containers": "Containers",
}


def _kinds(run: ChartedRun, processes: t.Iterable[ChartedProcess]) -> dict[ChartedProcess, str]:
    """Return each process's kind (manager, worker, host or other). If none was recorded, guess it from the name."""
    recorded = {row.name: row.kind for row in run.processes}
    guessed = {manager["name"]: "manager" for manager in run.document["environment"].get("managers", [])}
    guessed |= {"-": "host", "engine": "other", "hollow-workers": "other"}
    return {process: recorded.get(process.name) or guessed.get(process.name, "worker") for process in processes}


def _curve_points(run: ChartedRun, curve: Curve) -> tuple[list[float], Curve]:
    """Return a curve's times and values. The curve is broken only at gaps longer than twice the sampling interval."""
    filled_indexes = [index for index, value in enumerate(curve) if value is not None]
    pairs = list(itertools.pairwise(filled_indexes))
    usual_gap = statistics.median_low([after - before for before, after in pairs] or [1])
    drawn_indexes = sorted(filled_indexes + [before + 1 for before, after in pairs if after - before > 2 * usual_gap])
    return [run.axis.centers[index] for index in drawn_indexes], [curve[index] for index in drawn_indexes]


def _peak(curve: Curve) -> float:
    return max(value for value in curve if value is not None)


def _band(run: ChartedRun, label: str, curves: list[Curve]) -> list[Row]:
    """Return the traces that draw many curves as one shaded range with a median line."""
    columns = [[value for value in column if value is not None] for column in zip(*curves, strict=True)]

    def across(name: str, pick: Callable[[list[float]], float], width: float) -> Row:
        values = [pick(column) if column else None for column in columns]
        trace = base.line(name, run.axis.centers, values, base.GRAY, width=width)
        return trace | {"legendgroup": label, "mode": "lines"}

    return [
        across(f"{label}: lowest", min, 0) | {"showlegend": False, "connectgaps": True},
        across(f"{len(curves)} {label}: range", max, 0)
        | {"fill": "tonexty", "fillcolor": "rgba(133,142,155,0.35)", "connectgaps": True},
        across(f"{label}: median", statistics.median, 1.8),
    ]


def _chart_by_process(
    run: ChartedRun,
    key: str,
    title: str,
    description: str,
    unit: str,
    curves: dict[ChartedProcess, Curve],
    *,
    height: int = 270,
    yaxis: Row | None = None,
    shapes: t.Sequence[Row] = (),
    connect_gaps: bool = False,
) -> Iterator[Chart]:
    """Yield a chart with one line per process or host.

    If there are many workers or hosts, they are drawn as one shaded band, and only outliers get their own lines.
    """
    curves = {process: curve for process, curve in curves.items() if any(value is not None for value in curve)}
    if not curves:
        return
    kinds, name_counts = _kinds(run, curves), Counter(process.name for process in curves)
    names = {
        process: process.host
        if process.name == "-"
        else f"{process.name} on {process.host}"
        if name_counts[process.name] > 1
        else process.name
        for process in curves
    }
    peaks = {process: _peak(curve) for process, curve in curves.items()}
    ranked = sorted(curves, key=lambda process: -peaks[process])
    bands, lines = [], []
    colors = itertools.cycle(base.PALETTE)
    for kind, plural in (("manager", "managers"), ("worker", "workers"), ("host", "hosts"), ("other", "helpers")):
        group = [process for process in ranked if kinds[process] == kind]
        if len(group) > (len(base.PALETTE) if kind == "manager" else MAX_SEPARATE_LINES):
            bands += _band(run, plural, [curves[process] for process in group])
            median_peak = statistics.median(peaks[process] for process in group)
            group = [process for process in group[:OUTLIERS] if peaks[process] > median_peak + abs(median_peak) / 4]
        style: Row = {"dash": "dot", "width": 1.3} if kind == "other" else {}
        lines += [
            base.line(names[process], *_curve_points(run, curves[process]), next(colors), **style)
            for process in sorted(group)
        ]
    table_rows = [
        (names[process], peaks[process], curves[process].index(peaks[process]) * run.axis.width) for process in ranked
    ]
    top_row = next(
        (row for process, row in zip(ranked, table_rows, strict=True) if kinds[process] != "other"), table_rows[0]
    )
    summary = f"{description}; {top_row[0]} peaked at {quantity(top_row[1], unit)} after {top_row[2]} s"
    traces = [trace | {"connectgaps": True} if connect_gaps else trace for trace in bands + lines]
    axis = base.axis(unit or title.lower(), hoverformat=",.1~f") | (yaxis or {})
    yield Chart(
        key,
        title if key == "host-cpu" else base.title_with_caveats(run, title, "simulator"),
        summary
        + (
            f"; a shaded band stands for a group, and up to {OUTLIERS} outliers above it are drawn as separate lines."
            if bands
            else "."
        ),
        base.over_time(run, traces, axis, height, shapes=shapes),
        base.table(["Name", f"Peak ({unit})" if unit else "Peak", "At (s)"], table_rows),
    )


def cpu(run: ChartedRun) -> Iterator[Chart]:
    """Chart each process's CPU use. For a process that the sampler could not observe, use its Prometheus metrics."""
    rates = {process: metrics.cpu for process, metrics in run.metrics.items()}
    rates |= {process: usage.cpu for process, usage in run.usage.items() if usage.cpu.last}
    curves = {process: rate.peaks.curve(100) for process, rate in rates.items()}
    yield from _chart_by_process(run, "cpu", "CPU by process", "CPU use, where 100 % is one core", "%", curves)


def host_cpu(run: ChartedRun) -> Iterator[Chart]:
    """Chart each host's CPU use."""
    hosts = run.document["environment"].get("hosts", [])
    # The busy time is that of the whole machine, even in a container.
    cores = {host_label(host["name"]): host.get("_machine_cores", host.get("cores")) or 0 for host in hosts}
    curves = {
        process: metrics.host_cpu.peaks.curve(100 / cores[process.host], cap=100)
        for process, metrics in run.metrics.items()
        if metrics.host_cpu.last and cores.get(process.host)
    }
    description = "CPU use of all programs on a host, where 100 % is all its cores"
    saturated_bins = {
        process.host: sum((value or 0) >= SATURATED_CPU_PERCENT for value in curve) for process, curve in curves.items()
    }
    if any(saturated_bins.values()):
        host = max(saturated_bins, key=saturated_bins.__getitem__)
        intervals = f"{saturated_bins[host]} of {len(run.axis.centers)} intervals"
        description += f"; {clean(host)} reached {SATURATED_CPU_PERCENT} % in {intervals}"
    yield from _chart_by_process(
        run, "host-cpu", "CPU by host", description, "%", curves, height=230, yaxis={"range": [0, 105]}
    )


def memory(run: ChartedRun) -> Iterator[Chart]:
    """Chart each process's resident memory."""
    sizes = {
        process: metrics.resident.peaks
        for process, metrics in run.metrics.items()
        if metrics.resident.peaks.last_time is not None
    }
    sizes |= {process: usage.resident for process, usage in run.usage.items() if usage.resident.last_time is not None}
    curves = {process: peaks.curve(1 / MEGABYTE) for process, peaks in sizes.items()}
    limits = [
        base.limit_line(f"{entry['label']} limit", entry["limit"])
        for entry in run.document["judgement"]["objectives"]
        # Draw a memory limit only if usage exceeds half of it, because a distant limit would flatten the curves.
        if entry["id"] in ("manager-memory", "worker-memory")
        and entry["limit"]
        and (entry["value"] or 0) > entry["limit"] / 2
    ]
    yield from _chart_by_process(run, "memory", "Memory", "Resident memory", "MB", curves, shapes=limits)


def goroutines(run: ChartedRun) -> Iterator[Chart]:
    """Chart the goroutine count of each process that exports it."""
    curves = {process: metrics.goroutines.peaks.curve() for process, metrics in run.metrics.items()}
    description = "Goroutines of each process that exports them"
    if rate := run.measurements.resources.goroutines_growth:
        description += f"; the fastest sustained growth is {_estimate_text(rate)} per minute"
    yield from _chart_by_process(run, "goroutines", "Goroutines", description, "", curves)


def raft(run: ChartedRun) -> Iterator[Chart]:
    """Chart the mean Raft commit time between consecutive metrics scrapes."""
    curves = {process: metrics.raft_commit.peaks.curve(1e3) for process, metrics in run.metrics.items()}
    description = "Mean time of a Raft commit, averaged between two metrics scrapes"
    yield from _chart_by_process(
        run, "raft", "Raft commit time", description, "ms", curves, height=230, connect_gaps=True
    )


def soak(run: ChartedRun) -> Iterator[Chart]:
    """Chart the growth of memory and open files under steady load, with the measured growth rates."""
    kinds, resources = {row.name: row.kind for row in run.processes}, run.measurements.resources
    usages = {process: usage for process, usage in run.usage.items() if kinds.get(process.name) != "other"}
    private = {process: usage.private_bytes.peaks.curve(1 / MEGABYTE) for process, usage in usages.items()}
    open_files = {process: usage.open_files.peaks.curve() for process, usage in usages.items()}
    for curves, key, title, unit, rate in (
        (private, "memory", "private memory", "MB", resources.memory_growth),
        (open_files, "open_files", "open files", "", resources.open_files_growth),
    ):
        description = f"Change in {title} since the hold began"
        if rate:
            description += f"; the fastest sustained growth is {_estimate_text(rate)} {unit or 'files'} per minute"
        name, yaxis = f"soak-{key.replace('_', '-')}", base.axis(f"change ({unit or 'files'})")
        for chart in _chart_by_process(run, name, f"Soak trend: {title}", description, unit, curves, yaxis=yaxis):
            yield dataclasses.replace(chart, summary=f"{description}.")


def _estimate_text(figure: Figure) -> str:
    has_bounds = figure.low is not None and figure.high is not None and figure.low != figure.high
    return f"{read(figure)}" + (f" ({read(figure.low)} to {read(figure.high)})" if has_bounds else "")


def leaks(run: ChartedRun) -> Iterator[Chart]:
    """Chart the resources that each process still held after each round of creating and deleting services."""
    rows_by_resource = defaultdict(list)
    for row in run.measurements.leaks.held:
        rows_by_resource[row.what].append(row)
    for resource, title in LEAKS.items():
        rows = sorted(rows_by_resource[resource], key=lambda row: (not row.grew, -(row.per_service.value or 0)))
        if not rows:
            continue
        data = [
            base.line(row.process, [x for x, _y in row.points], [y for _x, y in row.points], color)
            | {"mode": "lines+markers"}
            for row, color in zip(rows, base.PALETTE, strict=False)
        ]
        unit, growing_count = rows[0].unit, sum(row.grew for row in rows)
        layout = {"height": 270, "showlegend": True, "yaxis": base.axis(base.escape_label(unit), fixedrange=True)}
        yield Chart(
            f"leak-{resource.replace('_', '-')}",
            base.title_with_caveats(run, f"Leak trend: {title.lower()}", "simulator"),
            f"{title} after each round, plotted against the number of services deleted so far; it keeps growing in "
            f"{growing_count} of {len(rows)} processes.",
            {"data": data, "layout": layout | {"xaxis": base.axis("services deleted", fixedrange=True)}},
            base.table(
                ["Process", f"Before ({unit})", f"After ({unit})", "Per service"],
                [(row.process, row.before, row.after, _estimate_text(row.per_service)) for row in rows],
            ),
        )
