# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Code shared by the reports on one set of runs and on two sets of runs."""

from __future__ import annotations

import collections
import dataclasses
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from ....module_utils.judge.model import RunVerdict
from ....module_utils.text.units import pluralize, truncate_list
from ...display.blocks import Fact, Note, Section
from ...display.columns import WIDTH, Line, clean, with_command
from ...display.wording import display_path
from ...report import reports
from ...report.banner import problem_lines, render, report_lines, section_lines, summary_lines
from ...report.html.layout import report_page
from ...report.junit import current_suite
from ...report.model import ComparisonVerdict, JUnitCase, Problem, Report
from ...report.problem_text import MAX_EVIDENCE
from ...report.screen import COLUMNS, verbose
from ...report.wording import MARK_SENTENCES, SIGNS, mark_sentence, plan_warnings, program_text
from ...results.model import Results, program_of
from ...results.plain_data import encode
from ...results.run_folders import prepare, write
from .. import crashes
from ..compared_measures import compared_objectives
from ..conditions import differences
from ..outcomes import failed_objectives
from ..sets import RunSet
from .cause_blocks import named
from .exports import write_exports

SCHEMA = 1  # the schema version of summary.json
GATE = "warren.load.gate"  # the JUnit class of the case that holds the verdict


@dataclasses.dataclass
class SummaryStory:
    """What the summary says. The full report has all of it too."""

    sentence: str
    problems: Sequence[Problem] = ()
    news: Sequence[Problem] = ()
    """The gains and repairs."""
    sections: Sequence[Section] = ()
    tolerated: Sequence[Problem] = ()
    """The failed runs that do not count towards the verdict."""
    caveats: list[str] = dataclasses.field(default_factory=list)
    postscript: str = ""
    """Appended to ``sentence`` wherever it is shown without the caveats."""


@dataclasses.dataclass(frozen=True, kw_only=True)
class SetReport(Report):
    """A report on sets of runs, with the data for the files that are written next to it."""

    story: SummaryStory
    sides: Mapping[str, RunSet]
    summary: Mapping[str, object]
    """The content of summary.json."""
    documents: Sequence[Results]
    pages: Mapping[str, str]
    """Differential flame graphs by file name."""


def build_set_report(
    title: str,
    outcome: tuple[RunVerdict | ComparisonVerdict, bool],
    story: SummaryStory,
    sides: Mapping[str, RunSet],
    sections: Sequence[Section],
    *,
    notes: Sequence[str],
    cases: Sequence[JUnitCase],
    data: Mapping[str, object],
    pages: Mapping[str, str] | None = None,
    large: Sequence[tuple[str, RunSet]] = (),
) -> SetReport:
    """Build a report from ``sections``, and append sections for the runs and the notes.

    ``outcome`` is (verdict, whether it passes).
    ``large`` has the runs of the large rounds, with their sides. Their crashes are recorded too.
    """
    verdict, green = outcome
    sentence = f"{story.sentence} {story.postscript}".strip()
    style = "fail" if not green else "inconclusive" if verdict == "inconclusive" else "pass"
    documents = [document for runs in sides.values() for document in runs.documents]
    notes = [*notes, *dict.fromkeys(text for document in documents for text in plan_warnings(document))]
    appendix = [Section("notes", "Notes", items=[Note(text) for text in notes], folded=True)] if notes else []
    head = {"schema": SCHEMA, "verdict": verdict, "green": green, "summary": sentence}
    ids = {side: [document["run"]["id"] for document in runs.documents] for side, runs in sides.items()}
    if stacks := crashes.stacks([*sides.items(), *large]):
        data = {**data, "crashes": stacks}
    cases = [with_blocks(case, story.sentence, story.problems) if case.classname == GATE else case for case in cases]
    story_sections = [section for section in story.sections if all(section.id != full.id for full in sections)]
    news = [_block_section(f"news-{index}", block) for index, block in enumerate(story.news, 1)]
    tolerated = [_block_section(f"tolerated-{index}", problem) for index, problem in enumerate(story.tolerated, 1)]
    return SetReport(
        title=title,
        verdict=verdict,
        green=green,
        style=style,
        headline=f"{SIGNS[style]} {verdict.upper()}",
        sentence=sentence,
        problems=tuple(story.problems),
        story=story,
        sides=sides,
        sections=[*news, *sections[:1], *story_sections, *sections[1:], *tolerated, _runs_section(sides), *appendix],
        suite=current_suite(cases, green=green, verdict=verdict),
        summary={**head, **data, "notes": notes, "runs": ids},
        documents=documents,
        pages=pages or {},
    )


def with_blocks(case: JUnitCase, message: str, problems: Sequence[Problem]) -> JUnitCase:
    text = "\n\n".join(render(list(problem_lines(problem))) for problem in problems)
    return dataclasses.replace(case, message=message, text=text)


def _block_section(name: str, block: Problem) -> Section:
    """Return a block that does not belong under "What went wrong"."""
    texts = [*block.stack, *block.evidence, *block.effects]
    if block.advice:
        texts.append(": ".join(filter(None, ("Next", block.advice, block.command))))
    title = "Better" if block.verdict == "pass" else "Not part of the verdict"
    return Section(name, title, paragraphs=[Note(block.title, block.verdict)], items=list(map(Note, texts)))


def printed_lines(report: SetReport, path: str) -> list[Line]:
    """Return the summary, or the full report with -v."""
    return report_lines(report, path) if verbose() else summary(report, path, COLUMNS)


def summary(report: SetReport, path: str, columns: int = WIDTH) -> list[Line]:
    story = report.story
    caveats = [f"{named([problem])} That does not count towards the verdict." for problem in story.tolerated]
    caveats += [*story.caveats, *_mark_sentences(report.documents, ("simulator", "hollow"))]
    digests = {program_of(document).get("sha256") for document in report.documents}
    if sum(bool(runs.documents) for runs in report.sides.values()) > 1 and len(digests) == 1 and all(digests):
        caveats.insert(0, "Base and new are the same program.")
    facts = _runs_section(report.sides, verdicts=False).facts
    blocks = [
        [line for fact in facts for line in with_command(fact.text, "", f"{fact.name}:".ljust(6), columns)],
        *(problem_lines(block, columns, MAX_EVIDENCE) for block in (*story.problems, *story.news)),
        *map(section_lines, story.sections),
        [line for text in caveats for line in with_command(text, "", "! ", columns, "warning")],
        [[("Verdict: ", ""), (report.headline, report.style)], *with_command(story.sentence, "", "  ", columns)],
    ]
    lines = summary_lines(report.title, blocks, columns)
    return [*lines, [(f"Report: {clean(path)}", "")]] if path else lines


def write_all(report: SetReport, folder: Path) -> list[str]:
    """Write the report in every format, and the exports of its runs. Return the former's names. Raises ResultsError."""
    files = reports.text_files(report, render(report_lines(report, display_path(folder / reports.PAGE))))
    files |= {name: page.encode("utf-8", "replace") for name, page in report.pages.items()}
    files |= {"summary.json": encode(dict(report.summary)), reports.PAGE: report_page(report, folder)}
    prepare(folder)
    for name, content in files.items():
        write(folder / name, content)
    write_exports(folder, report.documents)
    return list(files)


def _runs_section(sides: Mapping[str, RunSet], *, verdicts: bool = True) -> Section:
    """Return the section with the programs, the load, and a link to each run."""
    two_sides = len(sides) > 1
    facts = [
        Fact(side.capitalize() if two_sides else "Runs", _describe(runs, verdicts=verdicts))
        for side, runs in sides.items()
    ]
    if run := next((document["run"] for runs in sides.values() for document in (*runs.documents, *runs.broken)), None):
        size = f"{run.get('services')} services of {run.get('replicas')} replicas"
        facts.append(Fact("Load", f"scenario {run.get('scenario')}, {size}"))
    links = [
        Note(
            document["run"]["id"],
            link=folder,
            detail=(f"{side}, " if two_sides else "") + document["judgement"]["verdict"],
        )
        for side, runs in sides.items()
        for document, folder in zip(runs.documents, runs.folders, strict=True)
    ]
    details = [Section("each-run", "Each run", items=sorted(links, key=str))] if links else []
    return Section("runs", "Runs" if two_sides else "Series", facts, details=details, folded=True)


def describe_programs(runs: RunSet) -> list[str]:
    """Return a description of each distinct program that the runs tested."""
    return list(dict.fromkeys(program_text(document["environment"]) for document in runs.documents))


def _describe(runs: RunSet, *, verdicts: bool) -> str:
    """Describe a set of runs, such as ``warren v1.6.0, sha256 9f86d081884c; 10 runs: 9 pass, 1 error``."""
    counts = collections.Counter[str](document["judgement"]["verdict"] for document in runs.documents)
    counts.update(["error"] * len(runs.errors))
    verdict_counts = ", ".join(f"{count} {verdict}" for verdict, count in counts.most_common())
    programs = describe_programs(RunSet(runs.documents or runs.broken)) or filter(None, [runs.program])
    count = pluralize(runs.attempts, "run") if counts else "no run finished"
    if counts and verdicts:
        count += f": {verdict_counts}"
    return "; ".join([*programs, count])


def condition_differences(documents: Sequence[Results]) -> list[str]:
    """Return a message for each test condition in which any run differs from the first run."""
    return list(dict.fromkeys(text for other in documents[1:] for text in differences(documents[0], other)))


def remarks(sides: Mapping[str, RunSet]) -> Iterator[str]:
    """Yield notes on aborted runs, on objectives that failed or were not judged, and on simulated components."""
    for side, runs in sides.items():
        run_noun = f"{side} run".strip()
        if runs.errors:
            reasons = truncate_list([error.rstrip(".") for error in dict.fromkeys(runs.errors)], 2, "; ")
            yield f"No values from {pluralize(len(runs.errors), run_noun)} that ended with an error: {reasons}."
        if failed := [f"{objective.label} ({count})" for objective, count in failed_objectives(runs).most_common()]:
            yield f"Objectives that failed in {run_noun}s, and how often: {truncate_list(failed)}."
        entries = (entry for document in runs.documents for entry in compared_objectives(document))
        if missing := {
            entry["label"] for entry in entries if entry.get("required") and entry["verdict"] == "not judged"
        }:
            yield f"Required objectives that were not judged in some {run_noun}s: {truncate_list(sorted(missing))}."
    yield from _mark_sentences([document for runs in sides.values() for document in runs.documents], MARK_SENTENCES)


def _mark_sentences(documents: Sequence[Results], mark_names: Iterable[str]) -> list[str]:
    document_by_mark = {mark: document for document in documents for mark in document["run"]["marks"]}
    return [mark_sentence(mark, document_by_mark[mark]) for mark in mark_names if mark in document_by_mark]
