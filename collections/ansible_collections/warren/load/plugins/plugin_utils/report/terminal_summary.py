# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render the summary that is printed at the end of a run."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import PurePath

from ...module_utils.judge.cause_table import SLOW_HARDWARE
from ...module_utils.text.units import pluralize
from ..display.columns import WIDTH, Line, clean, pad, width, with_command, wrap
from ..explain.findings.evidence import BUSY, CLEANUP, NOTICE, PLAN
from .banner import logs_lines, problem_lines, summary_lines
from .model import Report
from .problem_text import MAX_EVIDENCE
from .wording import FINDING_SIGNS

MAX_WARNINGS = 3  # besides those that are always shown
MAX_FACTS = 16  # in one section; a scenario can repeat a fault many times


def summary(report: Report, path: str = "", columns: int = WIDTH) -> list[Line]:
    """Return the problems, main figures, objectives, warnings, caveats and verdict of a run, and the report's path."""
    verdict: list[Line] = [
        [("Verdict: ", ""), (report.headline, report.verdict)],
        *_text(report.sentence, "  ", columns),
    ]
    if path:
        verdict += logs_lines(report, PurePath(path).parent)
        verdict.append([("Report: ", ""), (clean(path), "")])  # never wrapped, so that it can be copied
    incomplete = report.trust and report.trust.incomplete
    blocks = (
        _text(f"INCOMPLETE: {incomplete}.", "", columns, "error") if incomplete else [],
        *(problem_lines(problem, columns, MAX_EVIDENCE) for problem in report.problems),
        *_figures(report, columns),
        *(block(report, columns) for block in (_objectives, _warnings, _caveats)),
        verdict,
    )
    lines = summary_lines(report.terminal_title, blocks, columns)
    if report.problems:  # drop the blank line, so that a script finds the cause in the title's paragraph
        del lines[1]
    return lines


def _text(text: str, prefix: str, columns: int, style: str = "", below: str = "  ") -> list[Line]:
    return [[(part, style)] for part in wrap(text, columns, prefix, below)]


def _figures(report: Report, columns: int) -> list[list[Line]]:
    blocks: list[list[Line]] = []
    for section in report.figures:
        facts = [fact for fact in section.facts if fact.brief]
        if not facts:
            continue
        if not (blocks and section.id in ("cost", "nodes")):  # their lines continue the results
            blocks.append([[(f"{section.title}:", "")]])
        for fact in facts[:MAX_FACTS]:
            blocks[-1] += _text(f"{fact.name}: {fact.brief}", "  ", columns, below="    ")
        if facts[MAX_FACTS:]:
            blocks[-1].append([("  and more in the report", "dim")])
        for note in section.notes if section.id == "memory" else ():
            blocks[-1] += _text(note.text, "", columns, note.style)
    return blocks


def _objectives(report: Report, columns: int) -> Iterator[Line]:
    rows = [row for row in report.objectives if row.listed]
    interval_heading = "95 % interval" if any(row.interval for row in rows) else ""
    cells = [("Objectives:", "value", "limit", interval_heading)] if rows else []
    for row in rows:
        details = ", ".join(filter(None, (row.interval, row.remark)))
        cells.append((f"{row.sign} {clean(row.label)}{'*' if row.marks else ''}", row.brief_value, row.limit, details))
    widths = [max(map(width, column)) for column in zip(*cells, strict=True)]
    for (label, value, limit, details), style in zip(cells, ("", *(row.verdict for row in rows)), strict=False):
        name, numbers = pad(label, widths[0]), f"  {pad(value, widths[1], right=True)}   {pad(limit, widths[2])}   "
        if width(name + numbers) + 14 > columns:
            yield from _text(f"{label} {value} {limit} {details and f'({details})'}", "", columns, style, "    ")
            continue
        first_line, *more_lines = wrap(details, columns - width(name + numbers))
        yield [(name, style), (numbers, ""), (first_line, "dim")]
        yield from ([(" " * width(name + numbers) + part, "dim")] for part in more_lines)
    if folded_count := sum(row.verdict == "pass" and not row.listed for row in report.objectives):
        checks = pluralize(folded_count, "other check" if rows else "check")
        yield from _text(f"{checks} passed (-v lists them)", "✓ ", columns, "pass")


def _warnings(report: Report, columns: int) -> Iterator[Line]:
    offers = [finding for finding in report.findings if finding.id == "placement" and finding.command]
    warnings = [finding for finding in report.warnings if finding.id != PLAN]  # the plan is on the same screen
    optional = [
        finding for finding in warnings if finding.role not in (NOTICE, SLOW_HARDWARE, BUSY) and finding not in offers
    ]
    hidden = optional[MAX_WARNINGS * (1 if report.problems else 2) :]
    for finding in warnings:
        if finding in hidden or finding in offers:
            continue
        sign = f"{FINDING_SIGNS.get(finding.severity, '-')} "
        if finding.id == "given" and finding.command:
            yield from with_command(
                f"{finding.sentence} {finding.advice}", finding.command, sign, columns, finding.severity
            )
        else:
            yield from _text(finding.sentence, sign, columns, finding.severity)
    for finding in offers:
        text = (
            f"{finding.sentence} {finding.advice}"
            if finding in report.warnings
            else f"{finding.advice} despite that placement"
        )
        yield from with_command(text, finding.command, "! ", columns, finding.severity)
    cleanup_offers = [finding for finding in report.findings if finding.offer == CLEANUP]
    if cleanup_offers and not any(problem.offers(CLEANUP) for problem in report.problems):
        yield from with_command(cleanup_offers[0].advice, cleanup_offers[0].command, "! ", columns, "warning")
    if hidden:
        yield from _text(f"The report has {pluralize(len(hidden), 'more finding')}.", "  ", columns, "dim")


def _caveats(report: Report, columns: int) -> Iterator[Line]:
    if not (report.trust and report.loaded):
        return
    for text, option in report.defects:
        yield from with_command(text, option, "", columns) if option else _text(text, "", columns)
    starred = {mark for row in report.objectives if row.listed for mark in row.marks}
    host_was_busy = any(finding.role == BUSY for finding in report.findings)
    for mark in report.trust.marks:
        if not (host_was_busy and mark.name == "shared-host"):
            yield from _text(mark.text, "* " if mark.name in starred else "", columns, "mark")
