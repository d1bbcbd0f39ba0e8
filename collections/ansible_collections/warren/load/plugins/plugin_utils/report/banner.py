# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render a report as terminal text, for report.txt and for a run with -v.

A line is a list of (text, style) pairs, so the same lines give both the colored and the plain output.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Iterator
from pathlib import PurePath

from ..ansible_glue import shell
from ..display.blocks import Fact, Note, Section, Table
from ..display.ci_commands import without_workflow_commands
from ..display.columns import WIDTH, Line, clean, note_lines, pad, width, with_command, wrap, wrapped
from ..display.wording import advice_and_command
from ..results.model import Results
from .content import content
from .model import Problem, Report, ReportedObjective
from .wording import FINDING_SIGNS, MARK_SENTENCES, SIGNS

MAX_TABLE_WIDTH = 80  # maximum width of a table, in columns

STYLES = {
    # The colors follow Warren's load testing guide, except for the level "missed", which the guide does not have.
    "target": "green",
    "acceptable": "yellow",
    "missed": "magenta",
    "critical": "red",
    "pass": "green",
    "fail": "red",
    "error": "red",
    "inconclusive": "cyan",
    "invalid": "bright red",
    "not judged": "bright gray",
    "problem": "red",
    "warning": "yellow",
    "note": "",
    "mark": "bright purple",
    "title": "bright blue",
    "dim": "bright gray",
}

_SHORT_MARKS = {"simulator": "sim"}


def banner(document: Results, folder: str = "") -> list[Line]:
    """Return the full text report of a run. ``folder`` is the results folder, as it should be printed."""
    return report_lines(content(document), folder, "Everything is in")


def report_lines(report: Report, path: str = "", label: str = "Report:") -> list[Line]:
    """Format a report as styled lines. If ``path`` is given, the report ends with ``label`` followed by the path."""
    rule: Line = [("━" * WIDTH, "title")]
    blocks = [
        _caveats(report),
        *map(problem_lines, report.problems),
        *map(section_lines, (*report.sections, *report.figures)),
        _objectives(report),
        _advice(report),
        _findings(report),
        section_lines(Section("environment", "Environment", report.environment)) if report.environment else (),
        command_lines(report.command),
        _verdict(report, path, label),
    ]
    lines = [rule, *wrapped(report.terminal_title or report.title, "  ", style="title"), rule]
    for block in filter(None, map(list, blocks)):
        lines += [[], *block]
    return [*lines, rule]


def summary_lines(title: str, blocks: Iterable[Iterable[Line]], columns: int) -> list[Line]:
    """Return a summary: its title, and after a blank line each block that is not empty."""
    body = [line for block in map(list, blocks) if block for line in ([], *block)]
    return [[(f"━━ {title} ".ljust(columns, "━"), "title")], *body]


def _caveats(report: Report) -> Iterator[Line]:
    if trust := report.trust:
        for mark in trust.marks:
            yield from wrapped(mark.text, "  ", style="mark")
        if trust.incomplete:
            yield from [[]] if trust.marks else []
            yield from wrapped(f"INCOMPLETE: {trust.incomplete}.", "  ", style="error")


def problem_lines(problem: Problem, columns: int = WIDTH, max_evidence: int | None = None) -> Iterator[Line]:
    """Yield the block of a problem, with up to ``max_evidence`` pieces of evidence."""
    yield from with_command(problem.title, "", f"{SIGNS[problem.verdict]} ", columns, problem.verdict)
    texts = [("    ", text) for text in problem.stack] + [("  - ", text) for text in problem.evidence[:max_evidence]]
    if problem.history:
        texts.append(("  ", f"{problem.history.title}:"))
        texts += [(f"    {time}  ", text) for time, text in problem.history.brief]
    for prefix, text in (*texts, *(("  ", text) for text in problem.effects)):
        yield from ([(line, "")] for line in wrap(text, columns, prefix, " " * max(4, len(prefix))))
    if problem.advice:
        yield from with_command(problem.advice, problem.command, "  Next: ", columns)
    if problem.repeat:
        yield from with_command("To repeat only this part", problem.repeat, "  ", columns)


def logs_lines(report: Report, folder: PurePath, indent: str = "") -> list[Line]:
    """Return a line for each folder with kept logs. ``folder`` is that of the report, as it should be printed."""
    folders = dict.fromkeys((folder / path).parent for path in report.logs)
    return [[(f"{indent}Logs: {clean(path)}", "")] for path in folders]  # never wrapped, so that they can be copied


def render(lines: list[Line], paint: Callable[[str, str], str] | None = None) -> str:
    """Join lines into text. ``paint(text, style)`` colors each piece; without it the text is plain."""
    texts = ("".join(paint(text, style) if paint and style else text for text, style in line) for line in lines)
    return without_workflow_commands("\n".join(text.rstrip() for text in texts))


def plan_lines(facts: list[tuple[str, str]], notes: list[str], marks: list[str], title: str) -> list[Line]:
    """Format a run's plan as lines: the title, the caveats, a two-column list of facts, and the notes."""
    lines: list[Line] = [[(title, "title")]]
    for mark in marks:
        lines += wrapped(MARK_SENTENCES.get(mark, mark), "  ", style="mark")
    name_width = max((width(name) for name, _text in facts), default=0) + 2
    for name, text in facts:
        lines += wrapped(text, f"  {pad(name + ':', name_width)}")
    for note in notes:
        lines += note_lines(note, "  - ")
    return lines


def section_lines(section: Section) -> Iterator[Line]:
    """Yield the lines of a section, without its charts and details."""
    if section.title:
        title = f"{section.title}:"
        yield from wrapped(title, "", "  ") if width(title) > MAX_TABLE_WIDTH else [[(title, "")]]
    for paragraph in section.paragraphs:
        yield from wrapped(paragraph.text, "  ", style=paragraph.style)
    for fact in section.facts:
        yield from _fact(fact)
    for table in section.tables:
        yield from _fixed_table(table) if table.widths else _fitted_table(table)
    for note in section.notes:
        yield [(note.text, note.style)]
    for item in section.items:
        yield from wrapped(item.text, "  - ", style=item.style)
    if section.footnote:
        yield from wrapped(section.footnote, "  ", style="dim")


def _fact(fact: Fact) -> list[Line]:
    if fact.aligned:
        return wrapped(fact.text, f"  {fact.name}  ", style=fact.style, below="    ")
    name = fact.name.lstrip()
    prefix = " " * (2 + len(fact.name) - len(name))
    return wrapped(f"{name}: {fact.text}", prefix, style=fact.style, below=f"{prefix}  ")


def _fixed_table(table: Table) -> Iterator[Line]:
    for row in (table.columns, *table.rows):
        if len(row) == 1:
            yield [(f"  {clean(row[0])}", "dim")]
            continue
        # A cell that is too long overflows its column, and is not truncated.
        cells = (str(cell).rjust(size) if size else f" {cell}" for cell, size in zip(row, table.widths, strict=True))
        yield [("  " + " ".join(cells), "dim" if row is table.columns else "")]


def _fitted_table(table: Table) -> Iterator[Line]:
    """Yield the lines of a table, fitted to the maximum width.

    Each row has a label, right-aligned numbers, and a styled last column.
    """
    rows = [[clean(cell) for cell in row] for row in (table.columns, *table.rows)]
    styles = ["dim", *(row[-1].style if isinstance(row[-1], Note) else "" for row in table.rows)]
    label_width, *number_widths, outcome_width = (max(map(width, column)) for column in zip(*rows, strict=True))
    roomy = label_width + sum(number_widths) + outcome_width + 2 * (len(number_widths) + 2) <= MAX_TABLE_WIDTH
    indent, gap = ("  ", "  ") if roomy else ("", " ")
    room = MAX_TABLE_WIDTH - sum(number_widths) - len(number_widths)
    label_width = min(label_width, max(room - outcome_width - 1, min(room, 24), 10))
    for (name, *cells, outcome), style in zip(rows, styles, strict=True):
        padded = (pad(cell, size, right=True) for cell, size in zip(cells, number_widths, strict=True))
        start = indent + gap.join([pad(name, label_width), *padded, ""])
        if outcome and width(start + outcome) > MAX_TABLE_WIDTH:
            yield [(start.rstrip(), "")]
            start = " " * (MAX_TABLE_WIDTH - width(outcome))
        yield [(start, "dim" if style == "dim" else ""), (outcome, style)]


def _objectives(report: Report) -> Iterator[Line]:
    rows = report.objectives
    if not rows:
        return
    judged = [row for row in rows if row.kind == "judged"]
    marks = ["+".join(row.marks) for row in judged]
    cells = [(clean(row.label), row.value, row.target, row.acceptable) for row in judged]
    # Columns fit their content but have a minimum width, so that different runs look alike.
    label_width, value_width, target_width, accept_width = (
        max([minimum, *(width(row[column]) for row in cells)]) for column, minimum in enumerate((22, 8, 7, 7))
    )
    width_before_marks = 2 + label_width + 1 + value_width + 2 + target_width + 2 + accept_width + 2 + 11
    overflow = width_before_marks + max(map(width, marks), default=0) - MAX_TABLE_WIDTH
    if overflow > 0:
        for long, short in _SHORT_MARKS.items():
            marks = [mark.replace(long, short) for mark in marks]
        overflow -= 6
    label_width = max(label_width - max(overflow, 0), 10)
    heading = f"  {'Objective':<{label_width}} {'Value':>{value_width}}  "
    heading += f"{'Target':<{target_width}}  {'Accept.':<{accept_width}}  {'Level':<11}"
    yield [(heading + ("On" if any(marks) else ""), "dim")]
    printed_notes: set[str] = set()
    for row, mark, (name, value, target, acceptable) in zip(judged, marks, cells, strict=True):
        limits = f"{target:<{target_width}}  {acceptable:<{accept_width}}"
        yield [
            (f"{row.sign} ", row.verdict),
            (f"{pad(name, label_width)} {value:>{value_width}}  {limits}  ", ""),
            (f"{row.level:<11}", row.level),
            (mark, "mark"),
        ]
        if row.detail:
            yield from wrapped(f"{row.detail}: {row.decided}", "    ", style="dim")
        if row.verdict != "pass" and (row.verdict != "fail" or row.note):
            # Several rows often have the same note, so print it only the first time.
            note = "as above" if row.note and row.note in printed_notes else row.note
            printed_notes.add(row.note)
            yield from wrapped(f"{row.verdict}: {note}", "    ", style=row.verdict)
    for row in rows:
        if row.kind != "judged":
            prefix = f"{row.sign} {pad(clean(row.label), label_width)} "
            yield from wrapped(f"not judged: {row.note}", prefix, style="not judged")


def _advice(report: Report) -> Iterator[Line]:
    """Yield the advice that no problem gave. Missed objectives with the same advice are listed together."""
    rows_by_advice: dict[tuple[str, ...], list[ReportedObjective]] = {}
    for row in report.objectives:
        if advice := tuple(line for line in row.advice if all(line != problem.advice for problem in report.problems)):
            rows_by_advice.setdefault(advice, []).append(row)
    if rows_by_advice:
        yield [("What to look at:", "")]
    miss_texts = {"below": "above target", "above": "below target", "equal": "off target"}
    for advice, rows in rows_by_advice.items():
        yield from wrapped(f"{', '.join(row.label for row in rows)} {miss_texts[rows[0].direction]}:", "  ")
        for line in advice:
            yield from with_command(*advice_and_command(line), "    - ")


def _findings(report: Report) -> Iterator[Line]:
    if report.findings:
        yield [("Findings:", "")]
    for (because, command), group in itertools.groupby(
        report.findings, lambda finding: (finding.advice if finding.command else finding.because, finding.command)
    ):
        for finding in group:
            yield from wrapped(
                finding.sentence, f"  {FINDING_SIGNS.get(finding.severity, '-')} ", style=finding.severity
            )
            for text in finding.details if command else ():
                yield from wrapped(text, "    ", style="dim")
        if because:
            yield from with_command(because, command, "    ", style="dim")


def command_lines(command: str) -> Iterator[Line]:
    if command:
        yield [("Repeat the Run:", "")]
        yield from ([(f"  {line}", "")] for line in shell.continued(clean(command), WIDTH - 2))


def _verdict(report: Report, path: str, label: str) -> Iterator[Line]:
    if report.headline:
        yield [("Verdict: ", ""), (report.headline, report.style)]
        yield from wrapped(report.sentence, "  ")
    if path:
        yield from logs_lines(report, PurePath(path), "  ")
        # A long path is never wrapped, so that it can be copied.
        prefix = f"  {label} "
        if width(prefix + clean(path)) > MAX_TABLE_WIDTH:
            yield [(prefix.rstrip(), "dim")]
            prefix = "  "
        yield [(prefix + clean(path), "dim")]
