# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run's HTML report. Other reports use layout.py alone, and so load no chart code."""

from __future__ import annotations

import dataclasses
from pathlib import Path

from ...display.columns import clean
from ...explain.findings.evidence import Finding
from ...results.model import Results
from ..model import Report
from ..screen import warn
from . import charts
from .layout import report_page
from .series import ChartedRun


def render(document: Results, folder: Path, report: Report) -> bytes:
    """Render a run's ``report`` with charts from the files in ``folder``. Warn of each that is damaged or too large."""
    run = ChartedRun(document, folder)
    drawn = charts.charts(run)
    sentences = dict.fromkeys((*run.left_out, *run.damage()))
    left_out = [Finding("left-out", "warning", clean(sentence)) for sentence in sentences]
    for finding in left_out:
        warn(finding.sentence)
    findings, warnings = (*left_out, *report.findings), (*left_out, *report.warnings)
    return report_page(dataclasses.replace(report, charts=drawn, findings=findings, warnings=warnings), folder)
