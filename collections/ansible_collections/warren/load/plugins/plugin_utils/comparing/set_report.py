# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Code shared by the reports on one set of runs and on two sets of runs. PRIVATE to the collection."""

from __future__ import annotations

import collections
import dataclasses
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.units import many, some
from ansible_collections.warren.load.plugins.plugin_utils._common.blocks import Fact, Note, Section
from ansible_collections.warren.load.plugins.plugin_utils._common.wording import display_path
from ansible_collections.warren.load.plugins.plugin_utils.report import reports
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render, report_lines
from ansible_collections.warren.load.plugins.plugin_utils.report.html.page import report_page
from ansible_collections.warren.load.plugins.plugin_utils.report.junit import current_suite
from ansible_collections.warren.load.plugins.plugin_utils.report.model import Case, Report
from ansible_collections.warren.load.plugins.plugin_utils.report.wording import (
    MARK_SENTENCES,
    SIGNS,
    mark_sentence,
    program_text,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Results
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import encode, prepare, write

from . import crashes
from .conditions import differences
from .exports import write_exports
from .measures import compared_objectives
from .outcomes import failed_objectives
from .sets import RunSet

SCHEMA = 1  # the schema version of summary.json
GATE = "warren.load.gate"  # the JUnit class of the case that holds the verdict


@dataclasses.dataclass(frozen=True, kw_only=True)
class SetReport(Report):
    """A report on sets of runs, with the data for the files that are written next to it."""

    summary: Mapping[str, object]
    """The content of summary.json."""
    documents: Sequence[Results]
    pages: Mapping[str, str]
    """Differential flame graphs by file name."""


def build_set_report(
    title: str,
    outcome: tuple[str, bool, str],
    sides: Mapping[str, RunSet],
    sections: Sequence[Section],
    *,
    notes: Sequence[str],
    cases: Sequence[Case],
    data: Mapping[str, object],
    pages: Mapping[str, str] | None = None,
    headline: str = "",
    large: Sequence[tuple[str, RunSet]] = (),
) -> SetReport:
    """Build a report from ``sections``, and append sections for the runs and the notes.

    ``outcome`` is (verdict, whether it passes, summary). ``headline`` is printed in place of the verdict.
    ``large`` has the runs of the large rounds, with their sides. Their crashes are shown too.
    """
    verdict, green, sentence = outcome
    headline = headline or verdict
    doubtful = headline in ("not enough runs", "inconclusive")
    style = "fail" if not green else "inconclusive" if doubtful else "pass"
    listed = [Section("notes", "Notes", items=[Note(text) for text in notes], folded=True)] if notes else []
    head = {"schema": SCHEMA, "verdict": verdict, "green": green, "summary": sentence}
    ids = {side: [document["run"]["id"] for document in runs.documents] for side, runs in sides.items()}
    stacks = crashes.stacks([*sides.items(), *large])
    if stacks:
        data = {**data, "crashes": stacks}
        cases = [dataclasses.replace(one, text=crashes.text(stacks)) if one.classname == GATE else one for one in cases]
    return SetReport(
        title=title,
        verdict=verdict,
        green=green,
        style=style,
        headline=f"{SIGNS[style]} {headline.upper()}",
        sentence=sentence,
        sections=[*crashes.sections(stacks), *sections, _runs_section(sides), *listed],
        suite=current_suite(cases, verdict=verdict),
        summary={**head, **data, "notes": notes, "runs": ids},
        documents=[document for runs in sides.values() for document in runs.documents],
        pages=pages or {},
    )


def write_all(report: SetReport, folder: Path) -> None:
    """Write the report in every format, and the exports of its runs. Raises ResultsError."""
    files = reports.text_files(report, render(report_lines(report, display_path(folder / reports.PAGE))))
    files |= {name: page.encode("utf-8", "replace") for name, page in report.pages.items()}
    files |= {"summary.json": encode(dict(report.summary)), reports.PAGE: report_page(report, folder)}
    prepare(folder)
    for name, content in files.items():
        write(folder / name, content)
    write_exports(folder, report.documents)


def _runs_section(sides: Mapping[str, RunSet]) -> Section:
    """Return the section with the programs, the load, and a link to each run."""
    two = len(sides) > 1
    facts = [Fact(side.capitalize() if two else "Runs", _describe(runs)) for side, runs in sides.items()]
    if run := next((document["run"] for runs in sides.values() for document in runs.documents), None):
        size = f"{run.get('services')} services of {run.get('replicas')} replicas"
        facts.append(Fact("Load", f"scenario {run.get('scenario')}, {size}"))
    links = [
        Note(str(document["run"]["id"]), link=folder, detail=f"{side}, " * two + document["judgement"]["verdict"])
        for side, runs in sides.items()
        for document, folder in zip(runs.documents, runs.folders, strict=True)
    ]
    details = [Section("each-run", "Each run", items=sorted(links, key=str))] if links else []
    return Section("runs", "Runs" if two else "Series", facts, details=details, folded=True)


def describe_programs(runs: RunSet) -> list[str]:
    """Return a description of each distinct program that the runs tested."""
    return list(dict.fromkeys(program_text(document["environment"]) for document in runs.documents))


def _describe(runs: RunSet) -> str:
    """Describe a set of runs, such as ``warren v1.6.0, sha256 9f86d081884c; 10 runs: 9 pass, 1 error``."""
    counts = collections.Counter(str(document["judgement"]["verdict"]) for document in runs.documents)
    counts.update(["error"] * len(runs.errors))
    verdicts = ", ".join(f"{count} {verdict}" for verdict, count in counts.most_common())
    return "; ".join([*describe_programs(runs), many(runs.attempts, "run") + (f": {verdicts}" if verdicts else "")])


def condition_differences(documents: Sequence[Results]) -> list[str]:
    """Return a message for each test condition in which any run differs from the first run."""
    return list(dict.fromkeys(text for other in documents[1:] for text in differences(documents[0], other)))


def remarks(sides: Mapping[str, RunSet]) -> Iterator[str]:
    """Yield notes on aborted runs, on objectives that failed or were not judged, and on simulated components."""
    for side, runs in sides.items():
        kind = f"{side} run".strip()
        if runs.errors:
            reasons = some([error.rstrip(".") for error in runs.errors], 2, "; ")
            yield f"No values from {many(len(runs.errors), kind)} that ended with an error: {reasons}."
        if failed := [f"{one.label} ({count})" for one, count in failed_objectives(runs).most_common()]:
            yield f"Objectives that failed in {kind}s, and how often: {some(failed)}."
        entries = (entry for one in runs.documents for entry in compared_objectives(one))
        if missing := {str(one["label"]) for one in entries if one.get("required") and one["verdict"] == "not judged"}:
            yield f"Required objectives that were not judged in some {kind}s: {some(sorted(missing))}."
    marks = {mark: one for runs in sides.values() for one in runs.documents for mark in one["run"].get("marks") or ()}
    yield from (mark_sentence(mark, marks[mark]) for mark in MARK_SENTENCES if mark in marks)
