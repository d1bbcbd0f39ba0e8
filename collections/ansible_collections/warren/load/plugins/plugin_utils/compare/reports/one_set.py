# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The report on repeated runs: each measurement with its confidence interval."""

from __future__ import annotations

import collections
import dataclasses
import math
import statistics
import typing as t
from collections.abc import Iterator, Sequence

from ....module_utils.judge.model import RunVerdict
from ....module_utils.stats.shifts import mean
from ....module_utils.text.units import beside, pluralize, quantity
from ...display.blocks import Section, Table
from ...measure.measures import Measure
from ...report.junit import objective_case
from ...report.model import CaseState, JUnitCase
from ..changes import is_ratio_comparable
from ..conditions import changed_settings_error
from ..sets import RunSet
from .cause_blocks import merged, named
from .failed_runs import all_failures
from .set_report import (
    GATE,
    SetReport,
    SummaryStory,
    build_set_report,
    condition_differences,
    describe_programs,
    remarks,
)

METHOD = (
    "Values are geometric means of the runs, with a 95 % interval. Spread is the standard deviation between runs. "
    "Values that can be zero or negative have an arithmetic mean and no spread."
)
_WORST_FIRST: tuple[RunVerdict, ...] = ("error", "fail", "invalid", "inconclusive", "not judged", "pass")


class _Row(t.TypedDict):
    """The statistics of one measure across repeated runs, as listed under ``measurements`` in summary.json."""

    id: str
    label: str
    unit: str
    value: float
    low: float | None
    high: float | None
    spread_percent: float | None
    values: list[float]


def report(runs: RunSet, *, error: str = "") -> SetReport:
    """Return the report on repeated runs. Its verdict is that of the worst run."""
    error = error or changed_settings_error(runs.documents)
    if not error and len(describe_programs(runs)) > 1:
        error = "The program changed between the runs: start a new series."
    judgements = [document["judgement"] for document in runs.documents]
    verdicts = [judgement["verdict"] for judgement in judgements]
    if runs.errors or error or not judgements:
        verdicts.append("error")
    verdict = min(verdicts, key=_WORST_FIRST.index)
    passed_count = sum(bool(judgement["green"]) for judgement in judgements)
    green = verdict != "error" and passed_count == runs.attempts
    sentence = error or f"{passed_count} of {pluralize(runs.attempts, 'run')} passed."
    if green and verdict == "inconclusive":
        sentence = f"No run failed, but {verdicts.count(verdict)} of {runs.attempts} had too few samples to be sure."
    values = runs.values()
    rows = [_row(measure, readings) for measure, readings in values.items()]
    state: CaseState = "passed" if green else "error" if verdict == "error" else "failure"
    table = Table(
        ("", "Value", "95 % interval", "Spread", "Range"),
        [_cells(row) for row in rows],
        labeled=True,
        numeric=(1, 2, 3),
        plots=[{"run": row["values"]} for row in rows],
    )
    differences = condition_differences(runs.documents)
    story = SummaryStory(sentence, merged(all_failures(runs)), caveats=differences)
    story.sections = [Section("measurements", "Measurements", tables=[table])] if rows else []
    if error and story.problems:
        story.sentence = f"{named(story.problems[:1])} {error}"
    return build_set_report(
        "Warren Load Test, Repeated",
        (verdict, green),
        story,
        {"run": runs},
        [dataclasses.replace(section, footnote=METHOD) for section in story.sections],
        notes=[*differences, *remarks({"": runs})],
        cases=[*_objective_cases(runs), JUnitCase(GATE, "Every run passes", state, kind=verdict)],
        data={"measurements": rows},
    )


def _row(measure: Measure, values: Sequence[float]) -> _Row:
    low = high = spread = None
    as_ratios = is_ratio_comparable(measure, values)
    if len(values) > 1 and as_ratios:
        low, high = map(math.exp, mean([math.log(value) for value in values]).interval(0.05))
        spread = 100 * statistics.stdev(values) / statistics.fmean(values)
    elif len(values) > 1:
        low, high = mean(values).interval(0.05)
    return _Row(
        id=measure.id,
        label=measure.label,
        unit=measure.unit,
        value=statistics.geometric_mean(values) if as_ratios else statistics.fmean(values),
        low=low,
        high=high,
        spread_percent=spread,
        values=list(values),
    )


def _cells(row: _Row) -> tuple[str, ...]:
    value = quantity(row["value"], row["unit"])
    if row["low"] is None or row["high"] is None:
        return row["label"], value, "", "", "one run"
    ends = ((row["low"], row["high"]), (min(row["values"]), max(row["values"])))
    interval, extremes = (" to ".join(beside(end, row["value"], row["unit"]) for end in pair) for pair in ends)
    spread = "" if row["spread_percent"] is None else f"{row['spread_percent']:.1f} %"
    return row["label"], value, interval, spread, extremes


def _objective_cases(runs: RunSet) -> Iterator[JUnitCase]:
    """Yield a JUnit test case for each objective, taken from the run in which its verdict was worst.

    The test cases have the same names as in the report of a single run.
    """
    entries = collections.defaultdict(list)
    for document in runs.documents:
        for entry in document["judgement"]["objectives"]:
            entries[entry["id"]].append(entry)
    for judgements in entries.values():
        yield objective_case(min(judgements, key=lambda entry: _WORST_FIRST.index(entry["verdict"])))
