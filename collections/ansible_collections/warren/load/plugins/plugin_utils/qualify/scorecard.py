# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of qualify.yml."""

from __future__ import annotations

import dataclasses
import os
import typing as t
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path, PurePath

from ...module_utils.api.known_defects import ABSENT, SEEN, worst_first
from ...module_utils.judge.conclusion import reservation
from ...module_utils.text.units import clock, pluralize
from ..compare.reports.set_report import GATE, SCHEMA, with_blocks
from ..display.blocks import Note, Section, Table
from ..display.columns import WIDTH, Line, clean, pad, width, with_command, wrap
from ..display.wording import display_path
from ..report import reports, wording
from ..report.banner import command_lines, logs_lines, problem_lines, render, summary_lines
from ..report.command import repeating
from ..report.html.layout import report_page
from ..report.junit import current_suite
from ..report.known_defects import with_example
from ..report.model import CaseState, JUnitCase, Report
from ..report.problem_text import MAX_EVIDENCE
from ..results import node_logs
from ..results.model import RunCommand
from ..results.plain_data import encode
from ..results.run_folders import write
from ..series.record import Series
from . import part_warnings
from .answers import Answer, in_table, offers, ranked
from .machine_needs import named
from .overall_verdict import judge, outcome_text
from .part_problems import of_part, with_one_command
from .part_results import NO_CLUSTER, PartResult, no_cluster_came_up
from .parts import LOAD, NAMES, WORKER, Qualification
from .rows import GUIDE, START
from .scores import FAILED, KNOWN_DEFECT, NOT_TESTED, PASSED, RowState, Score

MIN_LAST_CELL = 24  # columns
ROWS = "warren.load.scorecard"  # the JUnit class of the rows
ANSWERS = "warren.load.defects"  # that of the known defects
_SIGNS: dict[RowState, str] = {PASSED: "✓", FAILED: "✗", KNOWN_DEFECT: "~", NOT_TESTED: "–"}
_CASE_STATES: dict[RowState, CaseState] = {PASSED: "passed", FAILED: "failure"}
_STYLES: dict[RowState, str] = {PASSED: "pass", FAILED: "fail", KNOWN_DEFECT: "warning", NOT_TESTED: "not judged"}


@dataclasses.dataclass(frozen=True, kw_only=True)
class Scorecard(Report):
    rows: Sequence[Score]
    answers: Sequence[Answer]
    """The known defects that have a row."""
    is_partial: bool
    """Whether the user chose some parts. The terminal then has room for the evidence of each defect."""
    offers: Sequence[tuple[str, str]]
    caveats: Sequence[str]
    summary: dict[str, object]
    """The content of summary.json."""


def report(series: Series, plan: Qualification) -> Scorecard:
    parts, rows, problems, verdict, green, found, reason = judge(series, plan)
    defects = [answer.defect.id for answer in found if answer.state == SEEN and not answer.listed]
    answers, next_steps = [answer for answer in ranked(found) if in_table(plan, answer)], list(offers(plan, found))
    headline = verdict.upper()
    if green and (count := sum(answer.state == SEEN for answer in answers)):
        headline += f", with {pluralize(count, 'known defect')}"
    caveats = [] if no_cluster_came_up(parts) else list(_caveats(plan, parts))
    warnings = [
        dataclasses.replace(warning, sentence=f"{part.name}: {warning.sentence}")
        for part, warning in part_warnings.of_parts(parts, problems)
    ]
    is_whole = not plan.only and plan.obstacles.keys().isdisjoint(NAMES)
    state: CaseState = "passed" if is_whole and not defects else "skipped"
    if not green:
        state = "failure" if verdict == "fail" else "error"
    texts = [warning.sentence for warning in warnings]
    gate = JUnitCase(GATE, "The build is sound", state, series.seconds, verdict, output="\n".join(texts))
    cases = [_case(row, series.command) for row in rows]
    cases += [_answer_case(answer, series.command) for answer in found]
    cases.append(with_blocks(gate, reason, problems))
    return Scorecard(
        title="Warren Scorecard",
        subject=_subject(parts, series.seconds),
        verdict=verdict,
        green=green,
        style=verdict if green or verdict != "inconclusive" else "fail",
        headline=f"{wording.SIGNS[verdict]} {headline}",
        sentence=reason,
        problems=tuple(problems),
        logs=[path for part in parts if not part.green for path in _log_paths(part, series.folder)],
        warnings=warnings,
        sections=[
            *_sections(rows, _answer_sections(answers, next_steps), parts, caveats, texts),
            *_defect_sections(plan, parts, found),
        ],
        suite=current_suite(cases, green=green, verdict=verdict),
        command=repeating(series.command, warren_load_seed=series.seed),
        rows=rows,
        answers=answers,
        is_partial=bool(plan.only),
        offers=next_steps,
        caveats=caveats,
        summary={
            "schema": SCHEMA,
            "verdict": verdict,
            "green": green,
            "summary": reason,
            "known_defects": defects,
            "untested_fixed": [answer.defect.id for answer in found if answer.is_untested],
            "only_part": ",".join(plan.only) or None,
            "warnings": texts,
            "rows": [_row_data(row, series.folder) for row in rows],
            "defects": [_answer_data(answer, series.folder) for answer in found],
            "parts": [_part_data(part, series.folder) for part in parts],
        },
    )


def _subject(parts: Sequence[PartResult], seconds: float) -> str:
    documents = [part.run.document for part in parts if part.run]
    program = next(
        (wording.program_text(run["environment"]) for run in documents if run["environment"].get("program")), ""
    )
    duration = f"{pluralize(len(parts), 'part')} in {clock(seconds)}"
    load_runs = (part.run.document["run"] for part in parts if part.run and part.name == LOAD)
    size = next((f"{run.get('services')} services of {run.get('replicas')}" for run in load_runs), "")
    return "; ".join(filter(None, (program, size, duration)))


def _caveats(plan: Qualification, parts: Sequence[PartResult]) -> Iterator[str]:
    load_audits = (part.run.document.get("audit") for part in parts if part.run and part.name == LOAD)
    if any(reservation("pass", audit) for audit in load_audits):
        yield "The generator was delayed, so the latencies may be overstated."
    marks = {mark for part in parts if part.run for mark in part.run.document["run"]["marks"]}
    environments = [part.run.document["environment"] for part in parts if part.run]
    if containerds := sorted(set(filter(None, map(wording.containerd_text, environments)))):
        yield f"Containerd: {'; '.join(containerds)}."
    if "simulator" in marks:
        yield wording.MARK_SENTENCES["simulator"]
    elif "hollow" in marks and (
        real := [part.name for part in parts if part.run and not (part.has_hollow_workers or part.host_error)]
    ):
        yield f"The workers are hollow (simulated), except in the {named(real)}."
    elif "hollow" in marks and WORKER not in plan.obstacles and not plan.only_reproduces:
        yield f"The workers are hollow (simulated). To test your build's worker, run the part {WORKER}."
    elif "hollow" in marks:
        yield "The workers are hollow (simulated)."


def _target_cells(row: Score) -> tuple[str, str]:
    """Return the value of one of the guide's rows, and the limit that it was judged by."""
    if row.judgement is None:
        return "", ""
    was_judged = row.state != NOT_TESTED and row.judgement["limit"] is not None
    judgement = row.judgement.copy()
    if was_judged:
        judgement["limits"] = {"target": t.cast(float, row.judgement["limit"])}
    return wording.value_text(judgement), wording.limit_text(judgement, "target")


def _result_text(row: Score) -> str:
    """Return what a row measured, or why it was not tested."""
    if row.state == NOT_TESTED:
        return row.reason if row.check in GUIDE else f"{NOT_TESTED}: {row.reason}"
    if row.judgement:
        level, target = row.judgement["level"], wording.limit_text(row.judgement, "target")
        rating = f"{level}, but tolerated" if row.state == PASSED and level in ("missed", "critical") else level
        text = f"meets the target {target}" if level == "target" else f"{rating}; the target is {target}"
        return ", ".join(filter(None, (text, row.measured)))
    if row.state == KNOWN_DEFECT:
        return "; ".join(filter(None, (row.measured, f"{row.state}: {row.reason}")))
    return row.measured or row.reason or row.state


def _answer_state(answer: Answer) -> RowState:
    if answer.state == SEEN:
        return FAILED if answer.listed else KNOWN_DEFECT
    return PASSED if answer.state == ABSENT else NOT_TESTED


def _evidence_text(answer: Answer) -> str:
    return with_example(answer.note, answer.example)


def _answer_sections(answers: Sequence[Answer], next_steps: Sequence[tuple[str, str]]) -> Iterator[Section]:
    rows = [
        (
            Note(answer.defect.heading, link=(answer.part and answer.part.folder) or ""),
            Note(f"{_SIGNS[_answer_state(answer)]} {answer.state}", _STYLES[_answer_state(answer)]),
            "yes" if answer.listed else "no",
            _evidence_text(answer),
        )
        for answer in answers
    ]
    tables = [Table(("", "Result", "Listed as fixed", "Evidence"), rows, labeled=True)] if rows else []
    remarks = " ".join(text for text, option in next_steps if not option)
    if tables or remarks:
        yield Section("answers", "Known defects", tables=tables, footnote=remarks)
    for number, (text, option) in enumerate(next_steps):
        if option:
            yield Section(f"offer-{number}", text, notes=[Note(f"  {option}")])


def _defect_sections(plan: Qualification, parts: Sequence[PartResult], found: Sequence[Answer]) -> Iterator[Section]:
    """Yield a section that explains the known defects that the page can name."""
    ids = {*plan.assumed, *(answer.defect.id for answer in found)}
    ids.update(name for part in parts if part.run for name in part.run.defects)
    ids.update(
        name for part in parts for problem in part.problems for finding in problem.findings for name in finding.defects
    )
    items = [Note(f"{defect.id}: {wording.sentence(defect.symptom, capital=True)}") for defect in worst_first(ids)]
    if items:
        yield Section("defects", "Known defects of Warren v1.6.0", items=items)


def _sections(
    rows: Sequence[Score],
    defects: Iterable[Section],
    parts: Sequence[PartResult],
    caveats: Sequence[str],
    warnings: Sequence[str],
) -> list[Section]:
    def label(row: Score) -> Note:
        return Note(row.check.label, link=(row.part and row.part.folder) or "")

    def state(row: Score) -> Note:
        return Note(f"{_SIGNS[row.state]} {row.state}", _STYLES[row.state])

    targets = [(label(row), state(row), *_target_cells(row), _result_text(row)) for row in rows if row.check in GUIDE]
    checks = [
        (label(row), state(row), _result_text(row).removeprefix(f"{NOT_TESTED}: "))
        for row in rows
        if row.check not in GUIDE
    ]
    runs = [(Note(part.name, link=part.folder or ""), outcome_text(part), clock(part.seconds)) for part in parts]
    excused = [
        Note(f"Excused in {part.name}: {miss['label']}, because of {defect}.")
        for part in parts
        for miss, defect in (part.run.misses if part.run else ())
    ]
    planned = [
        Note(f"The plan of {part.name} warned: {text}")
        for part in parts
        for text in (wording.plan_warnings(part.run.document) if part.run else ())
    ]
    tables = {
        ("targets", "The guide's targets"): Table(
            ("", "Result", "Value", "Limit", "Level"), targets, labeled=True, numeric=(2,)
        ),
        ("checks", "Checks"): Table(("", "Result", "Measured"), checks, labeled=True),
    }
    footnote = "A part's own page does not excuse known defects, so it can say FAIL." if excused else ""
    return [
        *([Section("caveats", "", paragraphs=list(map(Note, caveats)))] if caveats else []),
        *(Section(*names, tables=[table]) for names, table in tables.items() if table.rows),
        *defects,
        *([Section("warnings", "Warnings", items=list(map(Note, warnings)))] if warnings else []),
        Section(
            "parts",
            "Parts",
            tables=[Table(("", "Verdict", "Time"), runs, labeled=True, numeric=(2,))],
            items=[*excused, *planned],
            footnote=footnote,
            folded=True,
        ),
    ]


def lines(card: Scorecard, path: str, columns: int = WIDTH, *, whole: bool = False) -> list[Line]:
    """Return the scorecard for a terminal. The ``whole`` one also has the command that repeats it.

    A row with a known defect is left out, because the list of defects tells it.
    """
    rows = [row for row in card.rows if row.reason != NO_CLUSTER and row.state != KNOWN_DEFECT]
    left_out = sum(row.reason == NO_CLUSTER for row in card.rows)
    summary = f"{_SIGNS[NOT_TESTED]} {pluralize(left_out, 'row was', 'rows were')} not tested, because {NO_CLUSTER}."
    blocks = [
        *(list(problem_lines(problem, columns, MAX_EVIDENCE)) for problem in card.problems),
        list(_check_lines([row for row in rows if row.check is START], columns)),
        list(_target_lines([row for row in rows if row.check in GUIDE], columns)),
        list(_check_lines([row for row in rows if row.check not in (START, *GUIDE)], columns)),
        list(with_command(summary, "", "", columns, _STYLES[NOT_TESTED])) if left_out else [],
        [line for warning in card.warnings for line in with_command(warning.sentence, "", "! ", columns, "warning")],
        [line for text in card.caveats for line in with_command(text, "", "", columns, "mark")],
        list(_answer_lines(card, columns)),
        [line for text, option in card.offers for line in with_command(text, option, "", columns)],
        list(command_lines(card.command)) if whole else [],
        [[("Verdict: ", ""), (card.headline, card.style)], *with_command(card.sentence, "", "  ", columns)],
    ]
    title, *body = summary_lines(card.title, blocks, columns)
    logs = logs_lines(card, PurePath(path).parent)
    return [title, *with_command(card.subject, "", "", columns), *body, *logs, [(f"Report: {clean(path)}", "")]]


def _target_lines(rows: Sequence[Score], columns: int) -> Iterator[Line]:
    cells = [("The guide's targets:", "value", "limit")] if rows else []
    cells += [(f"{_SIGNS[row.state]} {row.check.label}", *_target_cells(row)) for row in rows]
    widths = [max(map(width, column)) for column in zip(*cells, strict=True)]
    for (name, value, target), row in zip(cells, (None, *rows), strict=False):
        numbers = f"  {pad(value, widths[1], right=True)}  {pad(target, widths[2])}  "
        result = _result_text(row) if row else ""
        yield from _aligned(pad(name, widths[0]), numbers, result, _STYLES[row.state] if row else "", columns)


def _check_lines(rows: Sequence[Score], columns: int) -> Iterator[Line]:
    label_width = max((width(row.check.label) for row in rows), default=0)
    for row in rows:
        name = f"{_SIGNS[row.state]} {pad(row.check.label, label_width)}"
        yield from _aligned(name, "  ", _result_text(row), _STYLES[row.state], columns)


def _answer_lines(card: Scorecard, columns: int) -> Iterator[Line]:
    seen = [answer for answer in card.answers if answer.state == SEEN]
    others = [answer for answer in card.answers if answer.state != SEEN]
    if card.answers:
        yield [("Known defects, the worst first:" if seen[1:] else "Known defects:", "")]
    for answer in seen:
        state = _answer_state(answer)
        yield from with_command(answer.defect.heading, "", f"{_SIGNS[state]} ", columns, _STYLES[state])
        if card.is_partial or answer.listed:
            yield from with_command(f"{SEEN}: {_evidence_text(answer)}", "", "    ", columns)
    id_width = max((width(answer.defect.id) for answer in others), default=0)
    for answer in others:
        state = _answer_state(answer)
        name = f"{_SIGNS[state]} {pad(answer.defect.id, id_width)}"
        yield from _aligned(name, "  ", f"{answer.state}: {_evidence_text(answer)}", _STYLES[state], columns)


def _aligned(name: str, middle: str, text: str, style: str, columns: int) -> Iterator[Line]:
    """Yield a row whose last cell wraps within its column, or stands below the others on a narrow terminal."""
    indent = width(name + middle)
    if columns - indent < MIN_LAST_CELL:
        row_lines = [*_unwrapped(name + middle, columns), *wrap(text, columns, "    ", "    ")]
        yield from ([(line, style)] for line in row_lines if line.strip())
        return
    first_line, *later_lines = wrap(text, columns - indent) or [""]
    yield [(name, style), (middle, ""), (first_line, style)]
    yield from ([(" " * indent + line, style)] for line in later_lines)


def _unwrapped(text: str, columns: int) -> list[str]:
    """Return the text as it is if it fits, because wrapping it would drop its padding."""
    return [text.rstrip()] if width(text.rstrip()) <= columns else wrap(text, columns, "", "    ")


def _case(row: Score, command: RunCommand) -> JUnitCase:
    state = _CASE_STATES.get(row.state, "error" if row.owed else "skipped")
    case = JUnitCase(ROWS, f"{row.check.id}: {row.check.junit_name}", state, kind=row.state)
    message = "" if row.state == PASSED else f"{row.state}: {row.reason}"
    case = _with_problems(case, message, row.part, command)
    return dataclasses.replace(case, output=", limit ".join(filter(None, _target_cells(row))) or row.measured or "")


def _answer_case(answer: Answer, command: RunCommand) -> JUnitCase:
    state = _CASE_STATES.get(_answer_state(answer), "error" if answer.owed else "skipped")
    evidence = _evidence_text(answer)
    case = JUnitCase(ANSWERS, f"{answer.defect.id}: The known defect is absent", state, kind=answer.state)
    case = _with_problems(case, "" if answer.state == ABSENT else f"{answer.state}: {evidence}", answer.part, command)
    return dataclasses.replace(case, output=evidence if answer.state == ABSENT else "")


def _with_problems(case: JUnitCase, message: str, part: PartResult | None, command: RunCommand) -> JUnitCase:
    """Return the case with its message, and with the part's problems if it is red."""
    is_red = case.state in ("failure", "error")
    problems = [of_part(problem, part.name, command) for problem in part.problems] if part and is_red else []
    return with_blocks(case, message, with_one_command(problems))


def _page_path(part: PartResult | None, home: Path) -> str | None:
    return os.path.relpath(part.folder / reports.PAGE, home) if part and part.folder else None


def _log_paths(part: PartResult, home: Path) -> list[str]:
    if not (part.run and part.folder):
        return []
    return [os.path.relpath(part.folder / path, home) for path in node_logs.kept(part.run.document)]


def _row_data(row: Score, home: Path) -> dict[str, object]:
    data = {"id": row.check.id, "label": row.check.label, "state": row.state, "reason": row.reason}
    data |= {"measured": row.measured} if row.measured else {}
    target = row.judgement and {
        "value": row.judgement["value"],
        "unit": row.judgement["unit"],
        "target": row.judgement["limits"].get("target"),
        "limit": row.judgement["limit"],
        "level": row.judgement["level"] if row.state != NOT_TESTED else None,
    }
    source = {"defects": list(row.defects), "part": row.part and row.part.name, "page": _page_path(row.part, home)}
    return {**data, **(target or {}), **source}


def _answer_data(answer: Answer, home: Path) -> dict[str, object]:
    return {
        "id": answer.defect.id,
        "state": answer.state,
        "listed": answer.listed,
        "count": answer.count,
        "of": answer.of,
        "note": answer.note,
        "example": answer.example or None,
        "part": answer.part and answer.part.name,
        "page": _page_path(answer.part, home),
    }


def _part_data(part: PartResult, home: Path) -> dict[str, object]:
    excused = {miss["id"]: defect for miss, defect in part.run.misses} if part.run else {}
    return {
        "name": part.name,
        "verdict": part.verdict,
        "seconds": part.seconds,
        "excused": excused,
        "page": _page_path(part, home),
    }


def write_all(card: Scorecard, folder: Path) -> list[str]:
    """Write the scorecard in every format, and return the names of the files. Raises ResultsError."""
    files = reports.text_files(card, render(lines(card, display_path(folder / reports.PAGE), whole=True)))
    files |= {"summary.json": encode(card.summary), reports.PAGE: report_page(card, folder)}
    for name, content in files.items():
        write(folder / name, content)
    return list(files)
