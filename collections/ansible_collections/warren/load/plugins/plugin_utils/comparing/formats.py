# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A Sheet for the terminal, for a pull request, for CI and for programs. PRIVATE to the collection."""

from __future__ import annotations

import datetime
import platform
import typing as t

from ansible_collections.warren.load.plugins.plugin_utils._common.columns import WIDTH, Line, clean, pad, width, wrapped
from ansible_collections.warren.load.plugins.plugin_utils._common.wording import shown
from ansible_collections.warren.load.plugins.plugin_utils.report import junit
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.report.markdown import escaped
from ansible_collections.warren.load.plugins.plugin_utils.report.wording import SIGNS
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import encode, prepare, write

from .exports import write_exports
from .page import page

if t.TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from .sheet import Sheet

SCHEMA = 1  # of summary.json
FUNCTIONS = "Functions that gained"


def write_all(sheet: Sheet, folder: Path) -> None:
    """Write every format, and the exports of the runs. Raises ResultsError."""
    texts = {"report.txt": render(screen_lines(sheet, folder)) + "\n", "report.md": markdown(sheet), **sheet.pages}
    files = {name: text.encode("utf-8", "replace") for name, text in texts.items()}
    files |= {"summary.json": encode(summary(sheet)), "report.html": page(sheet, folder)}
    if not junit.MISSING:
        files["junit.xml"] = junit_xml(sheet)
    prepare(folder)
    for name, content in files.items():
        write(folder / name, content)
    write_exports(folder, [document for runs in sheet.runs.values() for document in runs.documents])


def summary(sheet: Sheet) -> dict[str, t.Any]:
    """The content of summary.json."""
    runs = {side: [document["run"]["id"] for document in one.documents] for side, one in sheet.runs.items()}
    head = {"schema": SCHEMA, "verdict": sheet.verdict, "green": sheet.green, "summary": sheet.sentence}
    return {**head, **sheet.data, "notes": sheet.notes, "runs": runs}


def junit_xml(sheet: Sheet) -> bytes:
    """Needs junit-xml."""
    now = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S")
    properties = {"verdict": sheet.verdict}
    return junit.build(sheet.cases, name="warren.load", timestamp=now, hostname=platform.node(), properties=properties)


def screen_lines(sheet: Sheet, folder: Path | None) -> list[Line]:
    """For a terminal of 80 columns. ``folder`` has the files."""
    rule: Line = [("━" * WIDTH, "title")]
    lines: list[Line] = [rule, [(f"  {sheet.title}", "title")], rule]
    for name, text in sheet.facts:
        lines += wrapped(text, f"{name + ':':<6}")
    if sheet.lines:
        lines += [[], *_table(sheet), *wrapped(sheet.method, "", style="dim")]
    for title, texts in ((FUNCTIONS, sheet.functions), ("Notes", sheet.notes)):
        if texts:
            lines += [[], [(f"{title}:", "")], *(line for text in texts for line in wrapped(text, "  - "))]
    lines += [[], [("Verdict: ", ""), (f"{SIGNS[sheet.style]} {sheet.verdict.upper()}", sheet.style)]]
    lines += wrapped(sheet.sentence, "  ")
    if folder:
        lines.append([(f"  Report: {clean(shown(folder / 'report.html'))}", "dim")])
    return [*lines, rule]


def _table(sheet: Sheet) -> Iterator[Line]:
    rows = [(sheet.heads, "dim"), *((tuple(map(clean, line.cells)), line.style) for line in sheet.lines)]
    wide = [max(map(width, column)) for column in zip(*(cells for cells, _style in rows), strict=True)]
    for (label, *middle, last), style in rows:
        figures = "".join(f" {pad(text, size, right=True)}" for text, size in zip(middle, wide[1:-1], strict=True))
        start = f"{pad(label, min(wide[0], 24))}{figures} "
        if width(start + last) > WIDTH:
            yield [(start.rstrip(), "")]
            start = " " * (WIDTH - width(last))
        yield [(start, "dim" if style == "dim" else ""), (last, style)]


def markdown(sheet: Sheet) -> str:
    """GitHub Markdown."""
    lines = [f"### {SIGNS[sheet.style]} {sheet.title}: {sheet.verdict}", "", escaped(sheet.sentence), ""]
    if sheet.lines:
        lines += [f"| {' | '.join(sheet.heads)} |", "|---|--:|--:|--:|---|"]
    for line in sheet.lines:
        cells = [escaped(cell, 100) for cell in line.cells]
        lines.append(f"| {' | '.join(f'**{cell}**' if cell and line.style == 'fail' else cell for cell in cells)} |")
    if sheet.functions:
        lines += ["", f"**{FUNCTIONS}**", "", *(f"- {escaped(text)}" for text in sheet.functions)]
    lines += ["", "<details><summary>Runs and method</summary>", ""]
    lines += [f"- {name}: {escaped(text)}" for name, text in sheet.facts]
    lines += [*(f"- {escaped(text)}" for text in (*sheet.notes, sheet.method)), "", "</details>", ""]
    return "\n".join(lines)
