# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read every run of a results folder."""

from __future__ import annotations

import dataclasses
import datetime
import os
from collections.abc import Iterator
from pathlib import Path

from ....module_utils.text import untrusted
from ....module_utils.text.masking import Secrets
from ...results.loader import load
from ...results.results_error import ResultsError, reporting_damaged_results
from ...results.run_folders import RUN_ID
from ..run_summaries import RunSummary, merge_equivalent_hosts, merge_releases, record
from ..sets import was_aborted

ACCEPTED = "accepted"  # the file that marks a run whose level a person accepted
_SIDES = ("base", "new")  # the subfolders for the two sides of an A/B test


@dataclasses.dataclass
class Runs:
    """The runs in a results folder.

    ``records``: the finished runs, oldest first.
    ``folders``: the folder of each finished run, by run id.
    ``unfinished``: the names of the runs that ended with an error, were killed or are still running.
    ``skipped``: a message for each unusable file.
    ``broken``: the unfinished runs that wrote results.
    ``lost``: the ids of the runs that have no readable results.
    ``unreadable``: the ids of the runs and series whose files exist, but cannot be used.
    ``accepted_starts``: the start of each run whose level a person accepted.
    """

    records: list[RunSummary] = dataclasses.field(default_factory=list)
    folders: dict[str, Path] = dataclasses.field(default_factory=dict)
    unfinished: list[str] = dataclasses.field(default_factory=list)
    skipped: list[str] = dataclasses.field(default_factory=list)
    broken: list[RunSummary] = dataclasses.field(default_factory=list)
    lost: list[str] = dataclasses.field(default_factory=list)
    unreadable: list[str] = dataclasses.field(default_factory=list)
    accepted_starts: list[datetime.datetime] = dataclasses.field(default_factory=list)

    @property
    def accepted(self) -> datetime.datetime | None:
        """The start of the newest run whose level a person accepted."""
        return max(self.accepted_starts, default=None)

    def accept(self, name: str) -> Path:
        """Accept the level of the run ``name``, and return the file that would record that. Raises ResultsError."""
        run = self.records[-1] if name == "latest" else next((run for run in self.records if run.id == name), None)
        if run is None:
            raise ResultsError(f"accept is {name!r}: give latest, or the id of a run such as {self.records[-1].id}.")
        self.accepted_starts.append(run.started)
        return self.folders[run.id] / ACCEPTED


def read_runs(home: Path) -> Runs:
    """Read the runs in ``home``. Raises ResultsError if the folder cannot be listed."""
    runs = Runs()
    try:
        folders = list(_run_folders(home, runs))
    except OSError as error:
        raise ResultsError(
            f"The results folder {home} cannot be read ({error.strerror}): run a load test first, or set "
            "warren_load_results_dir to a folder of runs."
        ) from error
    for folder in folders:
        try:
            _read(folder, runs)
        except ResultsError as error:
            runs.skipped.append(error.problem.rstrip("."))  # omit the remedy, which applies to single runs
    runs.records.sort(key=lambda run: (run.started, run.id))
    runs.records = list(merge_releases(merge_equivalent_hosts(runs.records)))
    runs.accepted_starts = [run.started for run in runs.records if (runs.folders[run.id] / ACCEPTED).exists()]
    runs.unfinished = [name for name in dict.fromkeys(runs.unfinished) if name not in runs.folders]
    readable = {*runs.folders, *(folder.name for folder in runs.folders.values()), *(run.id for run in runs.broken)}
    runs.lost = sorted({folder.name for folder in folders if RUN_ID.fullmatch(folder.name)} - readable)
    runs.unreadable = sorted({*runs.unreadable, *runs.lost} - {*runs.unfinished})
    mask = Secrets().out_of
    runs.skipped = [mask(untrusted.sanitise_line(text.replace(f"{home}{os.sep}", ""))) + "." for text in runs.skipped]
    return runs


def _folders(home: Path) -> list[Path]:
    with os.scandir(home) as entries:
        return sorted(home / entry.name for entry in entries if entry.is_dir(follow_symlinks=False))


def _run_folders(home: Path, runs: Runs) -> Iterator[Path]:
    """Yield the run folders in the results folder ``home``, including the runs that repeat.yml made.

    A/B tests run unreleased code, so their runs are included only if ``home`` is the A/B test's own folder.
    """
    for folder in _folders(home):
        if folder.name.startswith("qualify-"):  # its parts are judged by other rules than single runs
            continue
        repeated = folder.name.startswith("repeat-") or (
            os.path.lexists(folder / "series.json") and not any(os.path.lexists(folder / side) for side in _SIDES)
        )
        if not (repeated or folder.name in _SIDES) or os.path.lexists(folder / "results.json"):
            yield folder
            continue
        try:
            yield from _folders(folder)
        except OSError as error:
            runs.skipped.append(f"{folder} cannot be read ({error.strerror})")
            runs.unreadable += filter(RUN_ID.fullmatch, [folder.name.removeprefix("repeat-")])


def _read(folder: Path, runs: Runs) -> None:
    path = folder / "results.json"
    if not os.path.lexists(path) and os.access(folder, os.X_OK):
        if RUN_ID.fullmatch(folder.name):
            runs.unfinished.append(folder.name)
        return
    if os.path.lexists(path) and not os.path.isfile(path):  # reading a named pipe would block forever
        raise ResultsError(f"{path} is not a file")
    document = load(path, masked=False)
    with reporting_damaged_results(path):
        run = record(document)
        if was_aborted(document):
            if run.id not in runs.unfinished:
                runs.broken.append(run)
            runs.unfinished.append(run.id)
        elif run.id in runs.folders:
            runs.skipped.append(f"{path} is the same run as {runs.folders[run.id]}")
        else:
            runs.records.append(run)
            runs.folders[run.id] = folder
