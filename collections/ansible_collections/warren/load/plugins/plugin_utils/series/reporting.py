# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of repeat.yml or ab.yml, from what their series has stored."""

from __future__ import annotations

import dataclasses

from ..compare import sizes, thresholds
from ..compare.reports import one_set, two_sets
from ..compare.reports.set_report import GATE, SetReport
from ..report.command import repeating
from .large_rounds import LargeRounds, omissions
from .migration import Ending
from .record import SIDE_BY_SIDE, SIDES, Series
from .round_runner import TRACES


def report(series: Series, ending: Ending) -> SetReport:
    large = list(LargeRounds.of(series))
    if series.kind == "repeat":
        built = one_set.report(series.results(""), error=ending.get("stop_reason", ""))
    else:
        built = _comparison(series, ending, large)
    seconds = series.seconds + sum(batch.series.seconds for size in large for batch in (size.batch, size.control))
    cases = [
        dataclasses.replace(case, seconds=seconds) if case.classname == GATE else case for case in built.suite.cases
    ]
    return dataclasses.replace(
        built,
        suite=dataclasses.replace(built.suite, cases=cases),
        command=repeating(series.command, warren_load_seed=series.seed),
    )


def _comparison(series: Series, ending: Ending, large: list[LargeRounds]) -> SetReport:
    threshold = thresholds.parse(ending.get("threshold"))
    base, new = map(series.results, SIDES[series.kind])
    return two_sets.report(
        base,
        new,
        threshold,
        error=ending.get("stop_reason", ""),
        same_settings=True,
        series=series.folder.name,
        method=method_text(series),
        traces=series.folder / TRACES,
        new_program=ending.get("new_program", {}),
        omissions=list(omissions(series)),
        sizes=[sizes.judge(rounds.results(), threshold) for rounds in large if rounds.batch.series.attempts],
    )


def method_text(series: Series) -> str:
    manner = "side by side" if series.method == SIDE_BY_SIDE else "one after the other"
    return f"{manner}, because {series.reason}" if series.method else ""
