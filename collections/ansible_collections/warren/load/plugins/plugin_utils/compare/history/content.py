# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the full report and the short report of a history."""

from __future__ import annotations

import itertools
from collections.abc import Sequence

from ....module_utils.text.units import pluralize, quantity, truncate_list
from ...display.blocks import Fact, Note, Section, Table
from ...display.columns import clip
from ...report.model import Report
from ..run_summaries import measures_of
from . import charts, wording
from .folder import Runs
from .groups import MedianShift, RunGroup, sort_groups
from .newest import NewestVerdict

MAX_SHORT_REPORT_ITEMS = 5  # the maximum length of each list (groups, change points, files) in the short report
MAX_CHARTED_GROUPS = 8  # the maximum number of groups with charts, so that the page loads quickly
MAX_LISTED_RUNS = 50  # the maximum number of runs in a group's table
_MAX_NAMED_BUILDS = 8  # the maximum number of Warren builds that are listed in the description of a change point
_EXPORTS = {"CSV": "runs.csv", "Go benchmarks": "benchmarks.txt", "OpenMetrics": "openmetrics.txt"}


def full_report(runs: Runs, groups: Sequence[RunGroup], newest: NewestVerdict) -> Report:
    """Return the full history report, with the charts and the table of runs for each group of comparable runs."""
    charted_ids = [group.id for group in sort_groups(groups) if len(group.runs) > 1][:MAX_CHARTED_GROUPS]
    sections = [_full_section(group, groups, runs, charted=group.id in charted_ids) for group in sort_groups(groups)]
    links = [Note(name, link=file) for name, file in _EXPORTS.items()]
    unfinished = [f"{wording.describe_unfinished(runs)}: {', '.join(runs.unfinished)}."] if runs.unfinished else []
    if left_out := [*unfinished, *runs.skipped]:
        sections.append(Section("left-out", "Left out", items=[Note(text) for text in left_out]))
        links.append(Note(f"{len(runs.unfinished) + len(runs.skipped)} left out", link="#left-out"))
    return Report(
        title="History of Warren load tests",
        subject=wording.overview(runs, groups),
        problems=tuple(newest.problems),
        sections=[*_newest_section(newest), *sections],
        links=links,
        chart_legend=charts.LEGEND,
        playbook="history",
        footer="Dates are in UTC.",
    )


def short_report(runs: Runs, groups: Sequence[RunGroup], newest: NewestVerdict) -> Report:
    """Return the report with only the first few groups and change points. Groups with changes come first."""
    omitted, skipped = [], runs.skipped[:MAX_SHORT_REPORT_ITEMS]
    if more_groups := groups[MAX_SHORT_REPORT_ITEMS:]:
        omitted.append(Fact("Not shown", f"{pluralize(len(more_groups), 'more group')}."))
    if hidden := newest.problems[MAX_SHORT_REPORT_ITEMS:]:
        omitted.append(Fact("Not shown", f"{pluralize(len(hidden), 'more problem')}."))
    if runs.unfinished:
        omitted.append(Fact("Left out", f"{wording.describe_unfinished(runs)}."))
    if more_files := runs.skipped[MAX_SHORT_REPORT_ITEMS:]:
        skipped.append(f"{pluralize(len(more_files), 'more file')}.")
    omitted += [Fact("Skipped", sentence, "warning") for sentence in skipped]
    sections = [_short_section(group, groups) for group in sort_groups(groups)[:MAX_SHORT_REPORT_ITEMS]]
    return Report(
        title=f"History: {wording.overview(runs, groups)}",
        problems=tuple(newest.problems[:MAX_SHORT_REPORT_ITEMS]),
        sections=[*_newest_section(newest), *sections, Section("left-out", "", omitted)],
    )


def _newest_section(newest: NewestVerdict) -> list[Section]:
    return [Section("newest", "Newest runs", items=[Note(newest.sentence, "pass")])] if newest.green else []


def _introduction(group: RunGroup, differences: str) -> list[Note]:
    texts = [f"With {differences}"] if differences else []
    return [Note(text) for text in (texts if group.changes else [*texts, wording.no_change_message(group)])]


def _short_section(group: RunGroup, groups: Sequence[RunGroup]) -> Section:
    facts = []
    changes_by_run = [
        list(run_changes)
        for _key, run_changes in itertools.groupby(group.changes, lambda change: (change.run.id, change.previous.id))
    ]
    for changes in changes_by_run[:MAX_SHORT_REPORT_ITEMS]:
        facts += [Fact(f"From run {changes[0].run.id} on", ""), Fact("  Program", wording.describe_builds(changes[0]))]
        for change in changes:
            text = f"{wording.format_medians(change)}, {wording.format_change_size(change)}"
            if uncertainty := wording.describe_uncertainty(change):
                text += f" (or {uncertainty})"
            facts.append(Fact(f"  {change.measure.label}", text, change.style))
    if omitted_count := sum(map(len, changes_by_run[MAX_SHORT_REPORT_ITEMS:])):
        facts.append(Fact("Not shown", f"{pluralize(omitted_count, 'earlier change point')}."))
    differences = truncate_list([clip(text, 60) for text in wording.differences(group, groups)], 2, "; ")
    return Section(f"group-{group.id}", wording.title(group), facts, paragraphs=_introduction(group, differences))


def _full_section(group: RunGroup, groups: Sequence[RunGroup], runs: Runs, *, charted: bool) -> Section:
    columns = ("From run", "Measurement", "Change", "Median", "Program")
    changes = Table(columns, [_change_row(change, runs) for change in group.changes], labeled=True)
    conditions = [Fact(name, value or "none") for name, value in group.runs[0].conditions.items()]
    return Section(
        f"group-{group.id}",
        wording.title(group),
        paragraphs=_introduction(group, "; ".join(wording.differences(group, groups))),
        tables=[changes] if group.changes else [],
        charts=charts.charts(group) if charted else [],
        details=[_runs_section(group, runs), Section("conditions", "Conditions", conditions)],
    )


def _change_row(change: MedianShift, runs: Runs) -> tuple[str | Note, ...]:
    named_builds = (change.previous.program, change.run.program)
    programs = {run.program.identity: run.program for run in change.possible}
    other_builds = truncate_list(
        [str(program) for program in programs.values() if program not in named_builds], _MAX_NAMED_BUILDS
    )
    uncertainty = wording.describe_uncertainty(change)
    return (
        Note(change.run.id, link=runs.folders[change.run.id], detail=uncertainty and f"or {uncertainty}"),
        change.measure.label,
        Note(wording.format_change_size(change), change.style),
        wording.format_medians(change),
        Note(wording.describe_builds(change), detail=other_builds and f"or {other_builds}"),
    )


def _runs_section(group: RunGroup, runs: Runs) -> Section:
    measures = measures_of(group.runs)
    rows: list[tuple[str | Note, ...]] = [
        (
            Note(run.id, link=runs.folders[run.id]),
            str(run.program),
            run.verdict,
            *(
                quantity(run.readings[measure], measure.unit) if measure in run.readings else "–"
                for measure in measures
            ),
        )
        for run in group.runs[::-1][:MAX_LISTED_RUNS]
    ]
    title = "Runs" if len(rows) == len(group.runs) else f"The newest {len(rows)} runs; runs.csv has all"
    table = Table(("Run", "Program", "Verdict", *(measure.label for measure in measures)), rows, labeled=True)
    return Section("runs", title, tables=[table])
