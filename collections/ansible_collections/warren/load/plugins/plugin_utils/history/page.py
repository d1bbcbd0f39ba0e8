# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render history.html: one file that opens offline. PRIVATE to the collection."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.units import quantity
from ansible_collections.warren.load.plugins.plugin_utils.comparing.records import measures_of
from ansible_collections.warren.load.plugins.plugin_utils.report.html.page import report_link, with_charts

from . import charts, wording
from .groups import Group, ranked

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from .folder import Runs

MOST_CHARTED = 8  # groups, to bound the time that a browser takes
LISTED = 50  # runs in the table of a group


def render(runs: Runs, groups: Sequence[Group], folder: Path) -> bytes:
    """The page, with links to the runs' own reports as seen from ``folder``."""
    charted = {group.id for group in [one for one in ranked(groups) if len(one.runs) > 1][:MOST_CHARTED]}
    figures: dict[str, t.Any] = {}
    sections = []
    for group in ranked(groups):
        measures = measures_of(group.runs)
        texts = charts.hover_texts(group)
        drawn = {f"{group.id}-{index}": one for index, one in enumerate(measures) if group.id in charted}
        figures |= {name: charts.figure(group, measure, texts) for name, measure in drawn.items()}
        sections.append({"group": group, "measures": measures, "charts": drawn, "listed": group.runs[::-1][:LISTED]})
    return with_charts(
        "history.html.j2",
        figures,
        runs=runs,
        groups=groups,
        sections=sections,
        wording=wording,
        link=lambda run: report_link(runs.folders[run.id], folder),
        quantity=quantity,
    )
