# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find and read the sets of runs that the user names."""

from __future__ import annotations

import dataclasses
import os
from collections.abc import Iterable
from pathlib import Path

from ..ansible_glue import shell
from ..measure.measures import Measure
from ..report.wording import verdict_parts
from ..results.loader import load
from ..results.model import Results
from ..results.results_error import reporting_damaged_results
from ..results.run_folders import RunFinder, runs_in, series_folder, stored_id
from .compared_measures import readings

_MAX_ERROR_LENGTH = 600  # maximum length of a phase's error message, in characters


@dataclasses.dataclass
class RunSet:
    """A set of runs to compare.

    ``documents`` and ``folders`` hold the results and the folder of each completed run.
    ``errors`` has an error message for each aborted run.
    ``broken`` has the partial results of aborted runs. Their verdicts are compared, but their measurements are not.
    ``logs`` has, for an error message, the output of the last run that had it.
    ``program`` names the program, in case no run does.
    """

    documents: list[Results] = dataclasses.field(default_factory=list)
    folders: list[Path] = dataclasses.field(default_factory=list)
    errors: list[str] = dataclasses.field(default_factory=list)
    broken: list[Results] = dataclasses.field(default_factory=list)
    logs: dict[str, Path] = dataclasses.field(default_factory=dict)
    program: str = ""

    def __add__(self, other: RunSet) -> RunSet:
        finished = self.documents + other.documents, self.folders + other.folders
        return RunSet(*finished, self.errors + other.errors, self.broken + other.broken, self.logs | other.logs)

    @property
    def attempts(self) -> int:
        return len(self.documents) + len(self.errors)

    def objective_ids(self) -> list[str]:
        return [entry["id"] for document in self.documents for entry in document["judgement"]["objectives"]]

    def values(self) -> dict[Measure, list[float]]:
        """Map each measure to its values across the runs, skipping runs that did not record it."""
        by_measure: dict[Measure, list[float]] = {}
        for document in self.documents:
            for measure, value in readings(document).items():
                by_measure.setdefault(measure, []).append(value)
        return by_measure


def paired_values(base: RunSet, new: RunSet) -> dict[Measure, tuple[list[float], list[float]]]:
    """Return each measure's base and new values, from the side-by-side rounds in which both sides have it.

    Return {} if the two sets were not run side by side with each other.
    """
    before, after = (
        {document["measurements"].latency.turns.round: document for document in runs.documents} for runs in (base, new)
    )
    rounds = [
        (readings(document), readings(after[round_id]))
        for round_id, document in before.items()
        if round_id and round_id in after
    ]
    if len(base.documents) - len(rounds) > len(new.errors) or len(new.documents) - len(rounds) > len(base.errors):
        return {}
    paired: dict[Measure, tuple[list[float], list[float]]] = {}
    for base_readings, new_readings in rounds:
        for measure in (measure for measure in base_readings if measure in new_readings):
            values = paired.setdefault(measure, ([], []))
            values[0].append(base_readings[measure])
            values[1].append(new_readings[measure])
    return paired


def find_set(finder: RunFinder, selection: str) -> list[Path]:
    """Return the results.json path of each run in ``selection``, ignoring duplicate copies of a run.

    ``selection`` is a comma-separated list, in which each item names a run or a folder of runs.
    """
    exists = os.path.exists(os.path.expanduser(selection))  # a path may hold a comma
    names = [selection] if exists else [name.strip() for name in selection.split(",") if name.strip()]
    by_id: dict[str, Path] = {}
    for path in (path for name in dict.fromkeys(names or [selection]) for path in _runs(finder, name)):
        by_id.setdefault(stored_id(path.parent), path)
    return list(by_id.values())


def _runs(finder: RunFinder, name: str) -> list[Path]:
    for folder in (series_folder(finder.home, name), Path(os.path.abspath(os.path.expanduser(name)))):
        if (folder / "results.json").is_file():
            break
        if runs := runs_in(folder):
            return [(folder / run / "results.json").resolve() for run in runs]
    return [finder.find(name)]


def was_aborted(document: Results) -> bool:
    """Return whether a run ended before finishing its steps. Its verdict may be "fail" rather than "error"."""
    run = document["run"]
    failed = any(phase["status"] == "failed" for phase in run["phases"])
    return failed or bool(run.get("incomplete")) or document["judgement"]["verdict"] == "error"


def abort_reason(document: Results) -> str:
    """Return why a run was aborted, which is usually the error of its first failed phase."""
    run = document["run"]
    failed = (phase for phase in run["phases"] if phase["status"] == "failed" and phase.get("error"))
    # A round has only one phase.
    errors = (
        str(phase["error"]) if phase["name"] == "round" else f"in the phase {phase['name']}, {phase['error']}"
        for phase in failed
    )
    reason = next(errors, "") or run.get("incomplete") or verdict_parts(document)[1]
    return shell.shortened(str(reason), _MAX_ERROR_LENGTH)


def read_set(paths: Iterable[Path]) -> RunSet:
    """Load runs into a set. Raises ResultsError if a file is damaged."""
    runs = RunSet()
    for path in paths:
        document = load(path)
        with reporting_damaged_results(path):
            if was_aborted(document):
                runs.errors.append(abort_reason(document))
                runs.logs[runs.errors[-1]] = path.with_name("report.txt")
                runs.broken.append(document)
            else:
                runs.documents.append(document)
                runs.folders.append(path.parent)
    return runs
