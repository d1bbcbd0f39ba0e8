# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render a report as GitHub Markdown that is short enough for a pull request comment."""

from __future__ import annotations

import re
import typing as t
import urllib.parse

from ..display.blocks import Note, Section, Table
from ..display.columns import clean
from ..explain.findings.evidence import Finding
from .banner import render, section_lines
from .model import Problem, Report, ReportedObjective
from .wording import log_labels

MOST_FINDINGS = 15
MOST_PROBLEMS = 5
_MAX_TEXT = 600  # the default length, in characters, to which escaped() truncates text
_MAX_FIGURES_TEXT = 10_000
_MAX_COMMAND = 4000
_SPECIAL = re.compile(r"([\\`*_\[\]|~$])")
# "@name" would notify a user and "#12" would link to an issue. A zero-width space prevents both.
_MENTION = re.compile(r"([@#])(?=\w)")
# GitHub turns bare URLs into links and :names: into emoji.
_AUTOLINK = re.compile(r"(:(?=//|[a-z+-][\w+-]*:)|\bwww(?=\.))", re.IGNORECASE)
_SEVERITY_SIGNS = {"problem": "❌", "warning": "⚠️", "note": "ℹ️"}
_VERDICT_SIGNS = {"pass": "✅", "fail": "❌", "inconclusive": "❔", "invalid": "⚠️", "not judged": "➖", "error": "❌"}


def report_markdown(report: Report) -> str:
    """Return any report as Markdown. A run's metrics and environment are put in collapsed sections."""
    lines = [*_head(report), *_problems(report.problems), *_logs(report.logs)]
    lines += [*_objectives(report.objectives), *_findings(report.findings)]
    for section in report.sections:
        lines += _section(section)
    if report.anatomy:
        lines += ["**Where the time goes** from a create until its containers are seen running, on average", ""]
        lines += _table(report.anatomy, (2, 3))
    if report.figures:
        figures = [
            line for section in report.figures if section.id != "configuration" for line in section_lines(section)
        ]
        lines += _folded("Figures", _fenced(render(figures)[:_MAX_FIGURES_TEXT], "text"))
    if report.slowest:
        lines += _folded("Slowest calls", _table(report.slowest, (2,)))
    if report.command:
        lines += _folded("Repeat the run", _fenced(clean(report.command)[:_MAX_COMMAND], "sh"))
    if facts := [f"| {escaped(fact.name)} | {escaped(fact.text)} |" for fact in report.environment]:
        facts += [f"| Started | {escaped(report.started)} |"] if report.started else []
        lines += _folded("Environment", ["| | |", "|---|---|", *facts, ""])
    return "\n".join(lines)


def escaped(text: object, longest: int = _MAX_TEXT) -> str:
    """Escape text for Markdown, after joining it into one line and truncating it to ``longest`` characters."""
    line = " ".join(clean(text).split())
    if len(line) > longest:
        line = line[: longest - 1] + "…"
    line = _SPECIAL.sub(r"\\\1", line.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"))
    return _AUTOLINK.sub("\\1\u200b", _MENTION.sub("\\1\u200b", line))


def _head(report: Report) -> list[str]:
    if not report.headline:
        return [f"### {escaped(report.title)}", ""]
    trust, sign = report.trust, _VERDICT_SIGNS.get(report.style, "➖")
    lines = [f"### {sign} {escaped(report.title)}: {escaped(report.headline.partition(' ')[2])}", ""]
    lines += [f"**{escaped(report.sentence)}**", ""]
    if not trust:
        return lines
    if trust.incomplete:
        lines += [f"> **Incomplete**: {escaped(trust.incomplete)}.", ""]
    lines += [f"Run `{clean(report.run_id).replace('`', '')}`: {escaped(report.subject)}.", ""]
    lines += [f"Generator: {escaped(trust.audit)}.", ""]
    if trust.calibration:
        lines += [f"Calibration (calls to a dummy server on the generator's host): {escaped(trust.calibration)}.", ""]
    return [*lines, *(f"> {escaped(mark.text)}" for mark in trust.marks), ""] if trust.marks else lines


def _folded(title: str, lines: list[str]) -> list[str]:
    return [f"<details><summary>{title}</summary>", "", *lines, "</details>", ""]


def _fenced(text: str, language: str) -> list[str]:
    """Return a fenced code block. Fences are removed from the text, so that it cannot close the block."""
    return [f"```{language}", re.sub(r"`{3,}", "", text), "```", ""]


def _nested(text: str, language: str) -> list[str]:
    """Return a code block inside a list item."""
    return [f"  {line}" for line in _fenced(text[:_MAX_COMMAND], language) if line]


def _row(cells: t.Iterable[str | Note], *, bold: bool = False) -> str:
    texts = (escaped(cell, 200) for cell in cells)
    return f"| {' | '.join(f'**{text}**' if text and bold else text for text in texts)} |"


def _table(table: Table, numeric: tuple[int, ...]) -> list[str]:
    """Return a table whose ``numeric`` columns are right-aligned. Failing rows are bold."""
    alignment = "".join("--:|" if index in numeric else "---|" for index in range(len(table.columns)))
    rows = (_row(row, bold=any(isinstance(cell, Note) and cell.style == "fail" for cell in row)) for row in table.rows)
    return [_row(table.columns).replace("|  |", "| |"), f"|{alignment}", *rows, ""]


def _section(section: Section) -> list[str]:
    lines = [line for note in (*section.paragraphs, *section.notes) for line in (escaped(note), "")]
    for table in section.tables:
        lines += _table(table, table.numeric)
    items = []
    for fact in section.facts:
        indent = "  " if fact.name.startswith(" ") else ""
        items.append(f"{indent}- {escaped(f'{fact.name}: {fact.text}')}")
    items += [f"- {escaped(item)}" for item in section.items]
    lines += [*items, ""] if items else []
    if section.footnote:
        lines += [f"<sub>{escaped(section.footnote)}</sub>", ""]
    if section.folded:
        return _folded(escaped(section.title), lines)
    return [f"**{escaped(section.title)}**", "", *lines] if section.title else lines


def _problems(problems: t.Sequence[Problem]) -> list[str]:
    lines = []
    for problem in problems[:MOST_PROBLEMS]:
        lines.append(f"- {_VERDICT_SIGNS[problem.verdict]} **{escaped(problem.title)}**")
        if problem.stack:
            lines += _nested("\n  ".join(map(clean, problem.stack)), "text")
        if problem.history:
            history = [f"{problem.history.title}:", *("  ".join(line) for line in problem.history.brief)]
            lines += _nested("\n  ".join(map(clean, history)), "text")
        texts = [*problem.evidence[:MOST_PROBLEMS], *problem.effects]
        if problem.advice:
            texts.append(f"Next: {problem.advice}{':' if problem.command else ''}")
        lines += [f"  - {escaped(text)}" for text in texts]
        lines += _nested(clean(problem.command), "sh") if problem.command else []
        lines += ["  - To repeat only this part:", *_nested(clean(problem.repeat), "sh")] if problem.repeat else []
    return ["**What went wrong**", "", *lines, ""] if lines else []


def _logs(paths: t.Sequence[str]) -> list[str]:
    links = (f"[{escaped(label)}]({urllib.parse.quote(path)})" for label, path in log_labels(paths))
    return [f"**Logs**: {', '.join(links)}", ""] if paths else []


def _objectives(rows: t.Sequence[ReportedObjective]) -> list[str]:
    if not rows:
        return []
    has_marks = any(row.marks for row in rows)
    head = ["", "Objective", "Value", "Target", "Acceptable", "Level", "Verdict", *(["On"] if has_marks else [])]
    lines = [_row(head), "|:-:|---|--:|---|---|---|---|" + ("---|" if has_marks else "")]
    for row in rows:
        verdict = f"{row.verdict}: {row.note}" if row.note else row.decided
        cells = [row.sign, row.label, row.detail or row.value, row.target, row.acceptable, row.level or "–", verdict]
        lines.append(_row([*cells, "+".join(row.marks)] if has_marks else cells))
    return [*lines, ""]


def _findings(findings: t.Sequence[Finding]) -> list[str]:
    if not findings:
        return []
    lines = ["**Findings**", ""]
    for finding in findings[:MOST_FINDINGS]:
        lines.append(f"- {_SEVERITY_SIGNS.get(finding.severity, '-')} {escaped(finding.sentence)}")
        if finding.id == "placement" and finding.command:
            lines[-1] += f" {escaped(finding.advice)}:"
            lines += _nested(clean(finding.command), "sh")
    if len(findings) > MOST_FINDINGS:
        lines.append(f"- and {len(findings) - MOST_FINDINGS} more in report.txt")
    return [*lines, ""]
