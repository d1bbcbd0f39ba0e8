# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Execute the remaining runs of a series. PRIVATE to the collection."""

from __future__ import annotations

import contextlib
import dataclasses
import time
import typing as t
import xml.etree.ElementTree as ET

from ansible_collections.warren.load.plugins.module_utils.units import clock
from ansible_collections.warren.load.plugins.plugin_utils._common.wording import shown
from ansible_collections.warren.load.plugins.plugin_utils.comparing.sets import read_set
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError, prepare, runs_in

from .record import Attempt, Series

if t.TYPE_CHECKING:
    from collections.abc import Callable, Mapping
    from pathlib import Path

    from .request import Program

# The series stops after this many consecutive errors on one side (base or new) of a comparison.
# It stops one error earlier if that side has never succeeded.
IN_A_ROW = 3


class Progress(t.NamedTuple):
    """The progress of a series, which is at run ``number`` of ``total``.

    ``begun`` is that run's monotonic start time, and ``each`` is the mean seconds per run.
    """

    number: int
    total: int
    side: str
    begun: float
    each: float | None

    def name(self) -> str:
        return f"run {self.number} of {self.total}" + (f" ({self.side})" if self.side else "")

    def left(self) -> str:
        """Format the remaining time, such as ``12:30 left``. Empty during the first run."""
        if self.each is None:
            return ""
        seconds = self.each * (self.total - self.number) + max(0.0, self.each - (time.monotonic() - self.begun))
        return f"{clock(seconds)} left"


@dataclasses.dataclass
class Driver:
    """Executes a series. ``play`` runs the load test with extra variables and a log file, and returns the exit code."""

    series: Series
    programs: Mapping[str, Program]
    play: Callable[[dict[str, object], Path, Progress], int]
    say: Callable[[str], None]

    def run(self) -> str:
        """Execute the runs, without retries. Return the reason if the series stopped early, else ""."""
        series = self.series
        failed = dict.fromkeys(series.order(), 0)
        while progress := _next_run(series):
            side = progress.side
            program = self.programs.get(side)
            if program and program.identity() != series.identity[program.option]:
                return (
                    f"{program.option} changed during the comparison: restore the build that the comparison started "
                    "with, and resume."
                )
            attempt, ended = self._run_once(progress)
            series.attempts.append(attempt)
            series.save()
            coming = _next_run(series)
            name = progress._replace(total=len(series.order())).name()
            self.say(", ".join(filter(None, (f"{name}: {ended}", coming and coming.left()))))
            failed[side] = failed[side] + 1 if attempt.error else 0
            worked = any(one.side == side and not one.error for one in series.attempts)
            if failed[side] >= IN_A_ROW - (not worked):
                runs = f"{side} runs".strip()
                return f"Stopped because {failed[side]} {runs} in a row ended with an error: {attempt.error}"
        return ""

    def _run_once(self, progress: Progress) -> tuple[Attempt, str]:
        side, folder = progress.side, self.series.folder / progress.side
        log = self.series.folder / "logs" / (f"{progress.number:02d}-{side}".rstrip("-") + ".log")
        prepare(log.parent)
        variables: dict[str, object] = {
            "warren_load_results_dir": str(folder),
            "warren_load_seed": self.series.next_seed(),
        }
        variables |= self.programs[side].variables() if side in self.programs else {}
        before = runs_in(folder)
        code = self.play(variables | {"load_series": True}, log, progress)
        seconds = time.monotonic() - progress.begun
        run = next((name for name in runs_in(folder) if name not in before), "")
        verdict, error = _outcome(folder, run, code, folder / "junit.xml")
        return Attempt(side, run, error, round(seconds, 1)), f"error: {error} See {shown(log)}" if error else verdict


def _next_run(series: Series) -> Progress | None:
    order, made = series.order(), len(series.attempts)
    return Progress(made + 1, len(order), order[made], time.monotonic(), series.each) if made < len(order) else None


def _outcome(folder: Path, run: str, code: int, junit: Path) -> tuple[str, str]:
    """Return a run's verdict and its error message. One of the two is empty."""
    if not run:
        return "", _refusal(junit) or f"ansible-playbook ended with exit code {code} and no results."
    try:
        found = read_set([folder / run / "results.json"])
    except ResultsError as error:
        return "", str(error)
    return ("", found.errors[0]) if found.errors else (found.documents[0]["judgement"]["verdict"], "")


def _refusal(junit: Path) -> str:
    """Return the error message in the JUnit report of a run that has no results."""
    with contextlib.suppress(OSError, ET.ParseError):
        for node in ET.parse(junit).iter():
            if node.tag in ("error", "failure") and node.get("type") != "interrupted":
                return node.get("message", "")
    return ""
