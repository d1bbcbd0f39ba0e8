# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Flame graphs of the profiles taken under load, as Plotly icicle charts."""

from __future__ import annotations

import heapq
import itertools
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from ....module_utils.records.measurements.profiles import Capture
from ...display.blocks import Chart
from ...display.columns import clean
from ...profiles.analysis import MODULE
from ...profiles.pprof import reading
from ...profiles.pprof.flame import FlameNode
from ...profiles.pprof.profile import Profile, ProfileError
from ...profiles.pprof.views import origin, strip_import_path
from . import charts_base as base
from .series import ChartedRun

MAX_FRAMES = 400  # maximum number of frames drawn, widest first; limited because each frame is an SVG element
WIDTH_CHARS = 170  # characters that fit across the graph
VISIBLE_LEVELS = 24  # stack levels shown at once; a click reveals deeper levels
COLORS = {"warren": "#ee8a5f", "own": "#f6c68a", "library": "#f3dc8c", "runtime": "#d5dbe3"}


def flame_graphs(run: ChartedRun) -> Iterator[Chart]:
    """Yield CPU and heap flame graphs for the busiest manager and the busiest worker.

    The flame graphs of the other processes are separate pages in the run's profiles/ folder.
    """
    captures = run.measurements.profiles.captures
    for kind, profile in itertools.product(("manager", "worker"), ("cpu", "heap")):
        candidates = [row for row in captures if row.kind == kind and row.moment in ("load", "during", "now")]
        busiest = max(candidates, key=lambda row: (row.profile == "cpu", row.cpu or 0), default=None)
        candidates = [
            row for row in candidates if row.profile == profile and busiest and row.process == busiest.process
        ]
        for row in sorted(candidates, key=lambda row: -((row.cpu if profile == "cpu" else row.rss_before) or 0)):
            path = run.folder / "profiles" / Path(row.file).name
            try:
                parsed = reading.read(path)
            except ProfileError as error:
                run.left_out += [str(error)] if path.is_file() else []
                continue
            if any(sample.values[parsed.column()] > 0 for sample in parsed.samples):
                yield _chart(run, row, parsed)
                break


def _widest_frames(root: FlameNode) -> list[tuple[FlameNode, int, int]]:
    """Return the widest frames as (frame, index of its caller, depth), callers first."""
    frames: list[tuple[FlameNode, int, int]] = []
    order = itertools.count()
    queue = [(-root.width, next(order), root, -1, 1)]
    while queue and len(frames) < MAX_FRAMES:
        _width, _order, node, caller, depth = heapq.heappop(queue)
        for callee in node.called.values():
            heapq.heappush(queue, (-callee.width, next(order), callee, len(frames), depth + 1))
        frames.append((node, caller, depth))
    return frames


def _chart(run: ChartedRun, row: Capture, profile: Profile) -> Chart:
    column = profile.column()
    format_value = profile.types[column].text
    root, flat = FlameNode("all"), Counter[str]()
    for sample in profile.samples:
        if (value := sample.values[column]) > 0:
            root.add(sample, value, value, 0, 0.0)
            flat[next((frame.function for location in sample.stack for frame in location.frames), "all")] += value
    frames = _widest_frames(root)
    nodes = [node for node, _caller, _depth in frames]
    icicle = {
        "type": "icicle",
        "branchvalues": "total",
        "maxdepth": VISIBLE_LEVELS,
        "tiling": {"orientation": "v", "pad": 0},
        "ids": [f"f{index}" for index in range(len(frames))],
        "parents": [f"f{caller}" if caller >= 0 else "" for _node, caller, _depth in frames],
        "labels": [base.escape_label(strip_import_path(node.name), 80) for node in nodes],
        # Plotly hides a label that overflows its frame, so truncate each label to what fits on a wide screen.
        "text": [
            base.escape_label(strip_import_path(node.name), max(12, WIDTH_CHARS * node.width // root.width))
            for node in nodes
        ],
        "textinfo": "text",
        "values": [node.width for node in nodes],
        "customdata": [format_value(node.width) for node in nodes],
        "hovertemplate": "%{label}<br>%{customdata}, %{percentRoot:.1%}<extra></extra>",
        "marker": {
            "colors": [COLORS["warren" if node.name.startswith(MODULE) else origin(node.name)] for node in nodes],
            "line": {"width": 0.5, "color": "#ffffff"},
        },
        "textfont": {"color": "#111111", "size": 11},
        "textposition": "middle left",
        "leaf": {"opacity": 1},
        "root": {"color": COLORS["runtime"]},
    }
    levels = min(VISIBLE_LEVELS, max(depth for _node, _caller, depth in frames))
    layout = {"height": 40 + 22 * levels, "margin": {"l": 0, "r": 0, "t": 28, "b": 0}}
    subject = "CPU time" if row.profile == "cpu" else "heap in use"
    return Chart(
        f"flame-{row.kind}-{row.profile}",
        base.title_with_caveats(run, f"Flame graph: {subject} of {clean(row.process)}", "simulator"),
        f"{format_value(root.width)} of {subject} under load. Callers are drawn above callees, and Warren's own "
        "code is dark orange. Click a frame to zoom.",
        {"data": [icicle], "layout": layout | {"uniformtext": {"minsize": 9, "mode": "hide"}}},
        base.table(
            ["Function", "Self", "Share (%)"],
            [
                (strip_import_path(name), format_value(value), 100 * value / root.width)
                for name, value in flat.most_common(10)
            ],
        ),
    )
