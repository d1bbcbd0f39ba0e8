# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run's HTML report. Other reports use layout.py alone, and so load no chart code."""

from __future__ import annotations

import contextlib
import dataclasses
import json
from pathlib import Path

from ...display.blocks import Chart
from ...display.columns import clean
from ...explain.findings.evidence import Finding
from ...results.model import Results
from ..model import Report
from ..screen import warn
from . import charts_calls, charts_capacity, charts_cluster, charts_processes, flame
from .layout import report_page
from .series import MALFORMED_DATA_ERRORS, ChartedRun

# The charts appear on the page in this order. Those with a time axis are adjacent, so that their axes line up.
BUILDERS = (
    charts_capacity.against_size,
    charts_cluster.timeline,
    charts_cluster.containers,
    charts_cluster.workers,
    charts_calls.percentiles,
    charts_calls.heat_map,
    charts_calls.throughput,
    charts_processes.cpu,
    charts_processes.host_cpu,
    charts_processes.raft,
    charts_processes.memory,
    charts_processes.goroutines,
    charts_processes.soak,
    charts_processes.leaks,
    charts_calls.distribution,
    charts_cluster.start_time,
    charts_cluster.placement,
    charts_cluster.start_by_node,
    flame.flame_graphs,
)


def render(document: Results, folder: Path, report: Report) -> bytes:
    """Render a run's ``report`` with charts from the files in ``folder``. Warn of each that is damaged or too large."""
    run = ChartedRun(document, folder)
    drawn = charts(run)
    sentences = dict.fromkeys((*run.left_out, *run.damage()))
    left_out = [Finding("left-out", "warning", clean(sentence)) for sentence in sentences]
    for finding in left_out:
        warn(finding.sentence)
    findings, warnings = (*left_out, *report.findings), (*left_out, *report.warnings)
    return report_page(dataclasses.replace(report, charts=drawn, findings=findings, warnings=warnings), folder)


def charts(run: ChartedRun) -> list[Chart]:
    """Return the charts for which the run has data. A chart whose data is malformed is skipped."""
    built = []
    for build in BUILDERS:
        with contextlib.suppress(*MALFORMED_DATA_ERRORS, OSError):
            for chart in build(run):
                json.dumps(chart.figure, allow_nan=False)  # raise on NaN, which would break every chart on the page
                built.append(chart)
    return built
