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

from ansible_collections.warren.load.plugins.module_utils.node.supervision import log_tail
from ansible_collections.warren.load.plugins.module_utils.units import clock
from ansible_collections.warren.load.plugins.plugin_utils._common import shell
from ansible_collections.warren.load.plugins.plugin_utils.comparing.sets import read_set
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError, load, prepare, runs_in

from .record import SIDE_BY_SIDE, Attempt, Series

if t.TYPE_CHECKING:
    from collections.abc import Callable, Mapping
    from pathlib import Path

    from ansible_collections.warren.load.plugins.plugin_utils.results.model import Results

    from .request import Program

# The series stops after this many consecutive errors on one side (base or new) of a comparison.
# If that side has had no successful run yet, the series stops one error earlier.
MAX_CONSECUTIVE_ERRORS = 3
STOPPED = "The series stopped after {} errors in a row."


class StoppedError(Exception):
    """Raised by a run that failed for a reason that is not the program's. It does not count, and the series stops."""


class Progress(t.NamedTuple):
    """The progress of a series of runs.

    Attributes:
        number: The number of the current run or round, counted from 1.
        total: The total number of runs or rounds.
        begun: The monotonic time at which the current run or round started.
        each: The mean duration of the earlier runs or rounds, in seconds.
    """

    number: int
    total: int
    side: str
    begun: float
    each: float | None
    unit: str = "run"

    def name(self) -> str:
        return f"{self.unit} {self.number} of {self.total}" + (f" ({self.side})" if self.side else "")

    def format_time_left(self) -> str:
        """Format the remaining time, such as ``12:30 left``. Empty during the first run."""
        if self.each is None:
            return ""
        seconds = self.each * (self.total - self.number) + max(0.0, self.each - (time.monotonic() - self.begun))
        return f"{clock(seconds)} left"


class RunSpec(t.NamedTuple):
    """The parameters of a run: the side that it tests (such as base or new), its extra variables and its log file."""

    side: str
    variables: dict[str, object]
    log: Path


@dataclasses.dataclass
class Driver:
    """Executes a series of runs. The ``play`` callback executes a run or a round, and returns its exit code.

    ``label`` tells these rounds from others in the output. The series ends early once ``is_decided`` returns true.
    ``judge`` returns the outcome to announce for a run, if that is not the run's own verdict.
    ``verify`` returns an error if a run is not the one that was planned. Its results are then not used.
    """

    series: Series
    programs: Mapping[str, Program]
    play: Callable[[list[RunSpec], Progress], int]
    say: Callable[[str], None]
    label: str = ""
    is_decided: Callable[[], bool] = lambda: False
    judge: Callable[[Attempt], str] | None = None
    verify: Callable[[RunSpec, Results], str] | None = None

    def run(self) -> str:
        """Execute the runs. Return the reason if the series stopped early, else ""."""
        series = self.series
        failed = dict.fromkeys(series.order(), 0)
        while progress := self._progress():
            starts = self._next_starts()
            for program in (self.programs[one.side] for one in starts if one.side in self.programs):
                if program.identity() != series.identity[program.option]:
                    return (
                        f"{program.option} changed during the comparison: restore the build that the comparison "
                        "started with, and resume."
                    )
            try:
                ended = self._execute(starts, progress)
            except StoppedError as error:
                return f"{error} To continue, add -e resume={series.id.partition('/')[0]}."
            series.attempts += [attempt for attempt, _text in ended]
            series.save()
            self._announce(progress, ended)
            for attempt in (one for one, _text in ended if one.run or one.error):
                side = attempt.side
                failed[side] = failed[side] + 1 if attempt.error else 0
                worked = any(one.side == side and one.run and not one.error for one in series.attempts)
                if failed[side] >= MAX_CONSECUTIVE_ERRORS - (not worked) and not self.is_decided():
                    return STOPPED.format(failed[side])
        return ""

    def _next_starts(self) -> list[RunSpec]:
        series, starts = self.series, []
        for side in series.pending()[: series.at_once]:
            variables: dict[str, object] = {
                "warren_load_results_dir": str(series.folder / side),
                "warren_load_seed": series.next_seed(),
                "load_series": True,
            }
            variables |= self.programs[side].variables() if side in self.programs else {}
            starts.append(RunSpec(side, variables, series.log(len(series.attempts), side)))
        return starts

    def _execute(self, starts: list[RunSpec], progress: Progress) -> list[tuple[Attempt, str]]:
        """Execute the given runs concurrently. Return an (Attempt, verdict or error message) pair for each."""
        prepare(self.series.folder / "logs")
        before = {one.side: runs_in(self.series.folder / one.side) for one in starts}
        code = self.play(starts, progress)
        seconds = round((time.monotonic() - progress.begun) / len(starts), 1)
        runs = {
            side: next((name for name in runs_in(self.series.folder / side) if name not in earlier), "")
            for side, earlier in before.items()
        }
        ended = []
        for spec in starts:
            side, log = spec.side, spec.log
            verdict, error = "stopped", ""
            # If a round exits with 0, a side has no results only because the other side broke off.
            if runs[side] or code or not any(runs.values()):
                verdict, error = _outcome(self.series.folder / side, runs[side], code, log)
            if self.verify and runs[side] and not error:
                error = self.verify(spec, load(self.series.folder / side / runs[side] / "results.json"))
                runs[side] = "" if error else runs[side]
            text = f"error: {shell.split_error(error)[0]}" if error else verdict
            if error and (earlier := sum(one.error == error for one in self.series.attempts)):
                text = f"error, as before ({earlier + 1} times now)"
            ended.append((Attempt(side, runs[side], error, seconds), text))
        return ended

    def _announce(self, progress: Progress, ended: list[tuple[Attempt, str]]) -> None:
        name = progress._replace(total=len(self.series.order()) // len(ended)).name()
        ended = [(attempt, self.judge(attempt) if self.judge else text) for attempt, text in ended]
        texts = sorted(f"{attempt.side} {text}" if len(ended) > 1 else text for attempt, text in ended)
        coming = self._progress()
        self.say(
            ", ".join(filter(None, (f"{name}: {', '.join(texts).rstrip('.')}", coming and coming.format_time_left())))
        )

    def _progress(self) -> Progress | None:
        """Return the progress at the start of the next run or round, or None if the series is complete."""
        series, now = self.series, time.monotonic()
        total, pending, each = len(series.order()), series.pending(), series.mean_run_seconds
        if not pending or self.is_decided():
            return None
        if series.method == SIDE_BY_SIDE:
            return Progress((total - len(pending)) // 2 + 1, total // 2, self.label, now, each and 2 * each, "round")
        if series.kind == "qualify":  # the time of one part says nothing about the next
            return Progress(total - len(pending) + 1, total, pending[0], now, None, "part")
        return Progress(total - len(pending) + 1, total, pending[0], now, each)


def _outcome(folder: Path, run: str, code: int, log: Path) -> tuple[str, str]:
    """Return (verdict, "") for a run that reached a verdict, or ("", error message) for one that did not."""
    if not run:
        last = "".join(log_tail(str(log))[-1:]).rstrip(".")
        reason = f"The run ended with exit code {code} and no results{f' ({last})' if last else ''}."
        return "", _junit_error(folder / "junit.xml") or reason
    try:
        found = read_set([folder / run / "results.json"])
    except ResultsError as error:
        return "", str(error)
    return ("", found.errors[0]) if found.errors else (found.documents[0]["judgement"]["verdict"], "")


def _junit_error(junit: Path) -> str:
    """Return the error message in the JUnit report of a run that has no results."""
    with contextlib.suppress(OSError, ET.ParseError):
        for node in ET.parse(junit).iter():
            if node.tag in ("error", "failure") and node.get("type") != "interrupted":
                message = node.get("message", "")  # an attribute can lose its line breaks
                command = shell.split_error(node.text or "")[1]
                return f"{message.removesuffix(command).rstrip()}\n{command}" if command else message
    return ""
