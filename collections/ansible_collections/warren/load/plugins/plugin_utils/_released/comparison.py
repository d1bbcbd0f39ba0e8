# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that earlier releases offered in plugin_utils.report.comparison."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.plugin_utils._common.columns import WIDTH, Line
from ansible_collections.warren.load.plugins.plugin_utils.comparing.two_runs import (
    CHANCE,
    LEGEND,
    Comparison,
    Row,
    compare,
    report,
)
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import report_lines
from ansible_collections.warren.load.plugins.plugin_utils.report.markdown import report_markdown

__all__ = ["CHANCE", "LEGEND", "WIDTH", "Comparison", "Row", "compare", "markdown", "screen_lines"]


def screen_lines(found: Comparison, written: str = "") -> list[Line]:
    """Return the comparison as terminal lines. ``written`` is the path of its Markdown file."""
    return report_lines(report(found), written, "As Markdown:")


def markdown(found: Comparison) -> str:
    """Return the comparison as GitHub Markdown."""
    return report_markdown(report(found))
