# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The charts of report.html as Plotly figures."""

from __future__ import annotations

import contextlib
import json

from ...display.blocks import Chart
from . import charts_calls, charts_capacity, charts_cluster, charts_nodes, charts_processes, flame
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
    charts_nodes.placement,
    charts_nodes.start_by_node,
    flame.flame_graphs,
)


def charts(run: ChartedRun) -> list[Chart]:
    """Return the charts for which the run has data. A chart whose data is malformed is skipped."""
    built = []
    for build in BUILDERS:
        with contextlib.suppress(*MALFORMED_DATA_ERRORS, OSError):
            for chart in build(run):
                json.dumps(chart.figure, allow_nan=False)  # raise on NaN, which would break every chart on the page
                built.append(chart)
    return built
