# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add runs to a default comparison that ended undecided."""

from __future__ import annotations

from collections.abc import Callable

from ..compare import gate
from ..compare.changes import UNKNOWN
from ..compare.thresholds import Threshold
from ..results.results_error import reporting_damaged_results
from .record import Series


def needs_more_runs(series: Series, threshold: Threshold) -> bool:
    """Return whether a comparison whose planned runs have ended gets more. Raises ResultsError."""
    if series.kind != "ab" or series.given_runs or series.runs >= series.max_runs:
        return False
    with reporting_damaged_results(series.folder):
        return gate.decide(series.results("base"), series.results("new"), threshold).verdict == UNKNOWN


def run_extended(series: Series, threshold: Threshold, run: Callable[[], str], say: Callable[[str], None]) -> str:
    """Execute a series' runs with ``run``, and more if they do not decide. Return why they stopped early, or "".

    The runs are added in one step, because each further look at the results raises the chance of a wrong verdict.
    """
    stop_reason = run()
    if stop_reason or not needs_more_runs(series, threshold):
        return stop_reason
    series.given_runs = min(2 * series.runs, series.max_runs)
    series.save()
    say(f"not decided yet, so each program gets {series.runs} runs in all")
    return run()
