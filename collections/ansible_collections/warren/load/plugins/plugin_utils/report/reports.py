# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render and write all reports of a run from its results document."""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from markupsafe import escape

from ...module_utils.text.masking import Secrets
from ..display.columns import Line, clean
from ..display.wording import display_path
from ..results.model import Results
from ..results.results_error import ResultsError
from .banner import banner, render, report_lines
from .content import content
from .html import page
from .junit import MISSING, run_suite
from .junit import render as render_junit
from .markdown import report_markdown
from .model import Report
from .screen import COLUMNS, verbose, warn
from .terminal_summary import summary

PAGE = "report.html"


def screen_lines(document: Results, folder: Path) -> list[Line]:
    """Return the full text report of the run whose results are in ``folder``."""
    return banner(document, display_path(folder))


def printed_lines(document: Results, folder: Path, written: t.Sequence[str]) -> list[Line]:
    """Return the lines that a run prints at its end: the summary, or the full text report with -v.

    ``written`` names the report files that were written. The summary ends with the path of one of them.
    """
    if verbose():
        return screen_lines(document, folder)
    path = next((display_path(folder / name) for name in (PAGE, "report.txt") if name in written), "")
    return summary(content(document), path, COLUMNS)


def files(document: Results, folder: Path, *, junit: bool = True, page: bool = True) -> dict[str, bytes]:
    """Return the content of each report file of a run, by file name.

    junit.xml is included only if ``junit`` is true and the junit-xml package is installed.
    """
    report = content(document)
    text = render(report_lines(report, display_path(folder), "Everything is in"))
    if junit:
        report = dataclasses.replace(report, suite=run_suite(document, str(folder)))
    return text_files(report, text) | ({PAGE: _page(document, folder, report, f"{text}\n")} if page else {})


def text_files(report: Report, text: str) -> dict[str, bytes]:
    """Return the contents of report.txt, report.md and junit.xml, by file name.

    ``text`` is the content of report.txt. junit.xml is left out if the report has no test cases or junit-xml is not
    installed.
    """
    texts = {"report.txt": f"{text}\n", "report.md": report_markdown(report)}
    contents = {name: text.encode("utf-8", "replace") for name, text in texts.items()}
    return contents | ({"junit.xml": render_junit(report.suite)} if report.suite.cases and not MISSING else {})


def write_all(folder: Path, made: dict[str, bytes], write: t.Callable[[Path, bytes], None]) -> t.Iterator[str]:
    """Write the report files, and yield the name of each one written.

    A write error raises ResultsError, except for report.html, where it only prints a warning.
    """
    for name, data in made.items():
        try:
            write(folder / name, data)
        except ResultsError as error:
            if name != PAGE:
                raise
            warn(str(error))
        else:
            yield name


def _page(document: Results, folder: Path, report: Report, text: str) -> bytes:
    """Return report.html. If rendering fails, return a page with the error and the text report."""
    try:
        return page.render(document, folder, report)
    except Exception as error:  # no error here may block the other reports or change the verdict
        reason = f"{PAGE} has only the text report, because drawing it failed ({type(error).__name__}: {error})."
    reason = Secrets().out_of(clean(reason))
    warn(reason)
    head = '<!doctype html><html lang="en"><meta charset="utf-8"><title>Warren Load Test Results</title>'
    return f"{head}<p>{escape(reason)}</p><pre>{escape(text)}</pre></html>\n".encode("utf-8", "replace")
