# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Open the folder of a scorecard, a comparison or a repeated load test, wherever it was copied to."""

from __future__ import annotations

import dataclasses
import os
import typing as t
from pathlib import Path

from ...module_utils.records import shapes
from ...module_utils.text import untrusted
from ...module_utils.text.masking import masked
from ..compare.reports import set_report
from ..display.columns import Line, clean
from ..display.wording import display_path
from ..report.model import Report, Suite
from ..report.reports import PAGE
from ..report.screen import COLUMNS, verbose
from ..results.results_error import ResultsError, damaged, reporting_damaged_results
from ..results.run_folders import series_folder
from ..results.stored_files import read_json
from ..series import reporting
from ..series.record import FILE, Series
from . import scorecard
from .parts import Qualification

SUMMARY, TEXT = "summary.json", "report.txt"


class Outcome(t.TypedDict):
    """The head of summary.json."""

    verdict: str
    green: bool
    summary: str


class Opened(t.NamedTuple):
    outcome: Outcome
    lines: list[Line]
    files: list[str]  # those that were written


def find(home: Path, wanted: str) -> Path | None:
    """Return the folder that an id, a name such as `latest-ab` or a path stands for, or None if there is no such."""
    typed = Path(os.path.abspath(os.path.expanduser(wanted)))
    folders = (series_folder(home, wanted), typed.parent if typed.name in (FILE, SUMMARY) else typed)
    found = (folder for folder in folders if any(os.path.isfile(folder / name) for name in (FILE, SUMMARY)))
    return next((folder.resolve() for folder in found), None)


def open_folder(folder: Path, *, write: bool) -> Opened:
    """Build the reports again. Those of compare.yml, and of releases up to 0.10, can only be shown as they are."""
    series = Series.read(folder) if (folder / FILE).is_file() else None
    if series is None or series.ending is None:
        return _as_stored(folder, series)
    page = display_path(folder / PAGE)
    with reporting_damaged_results(folder):
        if series.kind == "qualify":
            card = _sparing_junit(scorecard.report(series, Qualification.restored(series.ending["plan"])), folder)
            lines = scorecard.lines(card, page, COLUMNS, whole=verbose())
            return Opened(_outcome(card), lines, scorecard.write_all(card, folder) if write else [])
        report = _sparing_junit(reporting.report(series, series.ending), folder)
        lines = set_report.printed_lines(report, page)
        return Opened(_outcome(report), lines, set_report.write_all(report, folder) if write else [])


def _sparing_junit[Kind: Report](report: Kind, folder: Path) -> Kind:
    """Keep an existing junit.xml, which has the time and the host of the test."""
    return dataclasses.replace(report, suite=Suite()) if (folder / "junit.xml").exists() else report


def _outcome(report: Report) -> Outcome:
    return {"verdict": report.verdict, "green": report.green, "summary": report.sentence}


def _as_stored(folder: Path, series: Series | None) -> Opened:
    path = folder / SUMMARY
    if series and not path.exists():
        raise ResultsError(
            f"{display_path(folder)} has no report yet: wait for it to end, or continue it with {series.kind}.yml and "
            f"-e resume={folder.name}."
        )
    try:
        stored = shapes.load(Outcome, read_json(path))
        path = folder / TEXT
        with path.open(encoding="utf-8", errors="replace") as file:
            text = file.read(untrusted.MAX_REPLY_BYTES)
    except untrusted.TooLarge as error:
        raise ResultsError(str(error)) from error
    except (OSError, ValueError) as error:
        raise damaged(path, error) from error
    outcome = Outcome(verdict=clean(stored["verdict"]), green=stored["green"], summary=clean(stored["summary"]))
    # Its own last line names the page where it was written.
    lines: list[Line] = [[(clean(line), "")] for line in masked(text).splitlines()]
    return Opened(outcome, [*lines, [(f"This copy: {clean(display_path(folder / PAGE))}", "")]], [])
