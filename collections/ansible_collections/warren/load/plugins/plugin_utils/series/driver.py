# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Execute the remaining runs of a series."""

from __future__ import annotations

import contextlib
import dataclasses
import time
import typing as t
import xml.etree.ElementTree as ET
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import Path

from ...module_utils.node.processes.supervision import log_tail
from ...module_utils.text.units import clock
from ..ansible_glue import shell
from ..compare.sets import read_set
from ..results.loader import load
from ..results.model import Results
from ..results.results_error import ResultsError
from ..results.run_folders import prepare, runs_in
from ..run.end.unfinished import BEGUN
from .record import SIDE_BY_SIDE, Attempt, Series
from .request import SideProgram

# The series stops after this many consecutive errors on one side (base or new) of a comparison.
# If that side has had no successful run yet, the series stops one error earlier.
MAX_CONSECUTIVE_ERRORS = 3
STOPPED = "The series stopped after {} errors in a row."
PART = "part"  # the unit of qualify.yml's progress


class StoppedError(Exception):
    """Raised by a run that failed for a reason that is not the program's. It does not count, and the series stops."""


class SeriesProgress(t.NamedTuple):
    """The progress of a series of runs.

    Attributes:
        number: The number of the current run or round, counted from 1.
        total: The total number of runs or rounds.
        begun: The monotonic time at which the current run or round started.
        mean_seconds: The mean duration of the earlier runs or rounds, in seconds.
    """

    number: int
    total: int
    side: str
    begun: float
    mean_seconds: float | None
    unit: str = "run"

    def name(self) -> str:
        return f"{self.unit} {self.number} of {self.total}" + (f" ({self.side})" if self.side else "")

    def format_time_left(self) -> str:
        """Format the remaining time, such as ``12:30 left``. Empty during the first run."""
        if self.mean_seconds is None:
            return ""
        seconds = self.mean_seconds * (self.total - self.number) + max(
            0.0, self.mean_seconds - (time.monotonic() - self.begun)
        )
        return f"{clock(seconds)} left"


class RunSpec(t.NamedTuple):
    """The parameters of a run: the side that it tests (such as base or new), its extra variables and its log file."""

    side: str
    variables: dict[str, object]
    log: Path


class Runner(t.Protocol):
    """Executes the runs or rounds of a series. Each is identified by its SeriesProgress."""

    def start(self, specs: list[RunSpec], progress: SeriesProgress) -> None:
        """Start a run, or a round with a run for each side."""

    def wait(self, until: Callable[[], bool], /) -> tuple[SeriesProgress, int] | None:
        """Wait for one of those that were started to end, and return it with its exit code, or None once ``until``."""


class InProcess:
    """A runner for one run or round at a time. ``play`` executes it in this process, and returns its exit code."""

    def __init__(self, play: Callable[[list[RunSpec], SeriesProgress], int]) -> None:
        self._play = play
        self._queue: list[tuple[list[RunSpec], SeriesProgress]] = []

    def start(self, specs: list[RunSpec], progress: SeriesProgress) -> None:
        self._queue.append((specs, progress))

    def wait(self, _until: Callable[[], bool]) -> tuple[SeriesProgress, int]:
        specs, progress = self._queue.pop(0)
        return progress, self._play(specs, progress)


class _InFlight(t.NamedTuple):
    specs: list[RunSpec]
    earlier_runs: dict[str, list[str]]
    """The ids that each side's folder held before the start."""


@dataclasses.dataclass
class Driver:
    """Executes a series of runs.

    ``label`` identifies these rounds in the output. The series ends early once ``is_decided`` returns true.
    ``judge`` returns the outcome to announce for a run, if that is not the run's own verdict.
    ``verify`` returns an error if a run is not the one that was planned. Its results are then not used.
    The parts in ``overlapping`` start in that order, and up to ``limit`` are in flight at a time. Only ``starts`` of
    them bring up their cluster at once. Any other run has the machine to itself.
    The parts that ``spoiled`` returns are not started.
    """

    series: Series
    programs: Mapping[str, SideProgram]
    runner: Runner
    say: Callable[[str], None]
    label: str = ""
    is_decided: Callable[[], bool] = lambda: False
    judge: Callable[[Attempt], str] | None = None
    verify: Callable[[RunSpec, Results], str] | None = None
    limit: int = 1
    overlapping: Sequence[str] = ()
    starts: int = 1
    spoiled: Callable[[], Collection[str]] = tuple
    _in_flight: dict[SeriesProgress, _InFlight] = dataclasses.field(default_factory=dict, init=False)
    _starting: dict[str, set[Path]] = dataclasses.field(default_factory=dict, init=False)
    """The sides whose load has not begun, each with the killed runs that its folder held before."""

    def run(self) -> str:
        """Execute the runs. Return the reason if the series stopped early, else ""."""
        series = self.series
        error_streaks = dict.fromkeys(series.order(), 0)
        last_end = 0.0
        while True:
            while sides := self._next_sides():
                if option := self._changed_program(sides):
                    return (
                        f"{option} changed during the comparison: restore the build that the comparison "
                        "started with, and resume."
                    )
                self._start(sides)
            if not self._in_flight:
                return ""
            try:
                ended = self.runner.wait(self._has_one_begun)
            except StoppedError as error:
                return f"{error} To continue, add -e resume={series.id.partition('/')[0]}."
            if ended is None:
                continue
            progress, code = ended
            self._starting.pop(progress.side, None)
            # The time up to the previous end has been counted already.
            series.overlap += round(max(0.0, last_end - progress.begun), 1)
            last_end = time.monotonic()
            outcomes = self._read_outcomes(self._in_flight.pop(progress), code, last_end - progress.begun)
            series.attempts += [attempt for attempt, _text in outcomes]
            series.save()
            self._announce(progress, outcomes)
            for attempt in (attempt for attempt, _text in outcomes if attempt.run or attempt.error):
                side = attempt.side
                error_streaks[side] = error_streaks[side] + 1 if attempt.error else 0
                has_worked = any(
                    earlier.side == side and earlier.run and not earlier.error for earlier in series.attempts
                )
                if error_streaks[side] >= MAX_CONSECUTIVE_ERRORS - (not has_worked) and not self.is_decided():
                    return STOPPED.format(error_streaks[side])

    def _next_sides(self) -> list[str]:
        """Return the sides of the run or round that can start now, if there is one."""
        running, pending = {progress.side for progress in self._in_flight}, self.series.pending()
        is_full = len(running) >= self.limit or len(self._starting) >= self.starts
        if is_full or not running.issubset(self.overlapping) or not pending or self.is_decided():
            return []
        spoiled = self.spoiled()
        pending = [side for side in pending if side not in spoiled]
        if running or set(pending[:1]) <= set(self.overlapping):
            pending = [side for side in self.overlapping if side in pending and side not in running]
        return pending[: self.series.at_once]

    def _begun(self, side: str) -> set[Path]:
        return set((self.series.folder / side).glob(f"*/{BEGUN}"))

    def _has_one_begun(self) -> bool:
        """Return whether a part has begun its load since the last call, which makes room for another start."""
        begun = [side for side, earlier in self._starting.items() if self._begun(side) - earlier]
        for side in begun:
            del self._starting[side]
        return bool(begun)

    def _changed_program(self, sides: list[str]) -> str:
        """Return the option of a program that is no longer the one with which the series began, or ""."""
        for program in (self.programs[side] for side in sides if side in self.programs):
            if program.identity() != self.series.identity[program.option]:
                return program.option
        return ""

    def _start(self, sides: list[str]) -> None:
        series, specs = self.series, []
        for side in sides:
            variables: dict[str, object] = {
                "warren_load_results_dir": str(series.folder / side),
                "warren_load_seed": series.next_seed(side),
                "load_series": True,
            }
            variables |= self.programs[side].variables() if side in self.programs else {}
            specs.append(RunSpec(side, variables, series.log(len(series.attempts), side)))
        prepare(series.folder / "logs")
        progress = self._progress(sides[0])
        self._in_flight[progress] = _InFlight(specs, {side: runs_in(series.folder / side) for side in sides})
        self._starting[progress.side] = self._begun(progress.side)
        self.runner.start(specs, progress)

    def _read_outcomes(self, flight: _InFlight, code: int, seconds: float) -> list[tuple[Attempt, str]]:
        """Return an (Attempt, verdict or error message) pair for each side of a run or round that has ended."""
        run_ids = {
            side: next((name for name in runs_in(self.series.folder / side) if name not in earlier), "")
            for side, earlier in flight.earlier_runs.items()
        }
        outcomes = []
        for spec in flight.specs:
            side, log = spec.side, spec.log
            verdict, error = "stopped", ""
            # If a round exits with 0, a side has no results only because the other side aborted.
            if run_ids[side] or code or not any(run_ids.values()):
                verdict, error = _outcome(self.series.folder / side, run_ids[side], code, log)
            if self.verify and run_ids[side] and not error:
                error = self.verify(spec, load(self.series.folder / side / run_ids[side] / "results.json"))
                run_ids[side] = "" if error else run_ids[side]
            text = f"error: {shell.split_error(error)[0]}" if error else verdict
            if error and (repeats := sum(attempt.error == error for attempt in self.series.attempts)):
                text = f"error, as before ({repeats + 1} times now)"
            outcomes.append((Attempt(side, run_ids[side], error, round(seconds / len(run_ids), 1)), text))
        return outcomes

    def _announce(self, progress: SeriesProgress, outcomes: list[tuple[Attempt, str]]) -> None:
        name = progress._replace(total=len(self.series.order()) // len(outcomes)).name()
        outcomes = [(attempt, self.judge(attempt) if self.judge else text) for attempt, text in outcomes]
        texts = sorted(f"{attempt.side} {text}" if len(outcomes) > 1 else text for attempt, text in outcomes)
        line = f"{name}: {', '.join(texts).rstrip('.')}"
        if self._in_flight:
            line += f"; {len(self._in_flight)} still running"
        elif (sides := self._next_sides()) and (time_left := self._progress(sides[0]).format_time_left()):
            line += f", {time_left}"
        self.say(line)

    def _progress(self, side: str) -> SeriesProgress:
        """Return the progress at the start of a side's next run or round."""
        series, now = self.series, time.monotonic()
        total, position, mean = len(series.order()), series.position(side), series.mean_run_seconds
        if series.method == SIDE_BY_SIDE:
            return SeriesProgress(position // 2 + 1, total // 2, self.label, now, mean and 2 * mean, "round")
        if series.kind == "qualify":  # the time of one part says nothing about the next
            return SeriesProgress(position + 1, total, side, now, None, PART)
        return SeriesProgress(position + 1, total, side, now, mean)


def _outcome(folder: Path, run: str, code: int, log: Path) -> tuple[str, str]:
    """Return (verdict, "") for a run that reached a verdict, or ("", error message) for one that did not."""
    if not run:
        last_line = "".join(log_tail(str(log))[-1:]).rstrip(".")
        reason = f"The run ended with exit code {code} and no results{f' ({last_line})' if last_line else ''}."
        return "", _junit_error(folder / "junit.xml") or reason
    try:
        run_set = read_set([folder / run / "results.json"])
    except ResultsError as error:
        return "", str(error)
    return ("", run_set.errors[0]) if run_set.errors else (run_set.documents[0]["judgement"]["verdict"], "")


def _junit_error(junit: Path) -> str:
    """Return the error message in the JUnit report of a run that has no results, or ""."""
    with contextlib.suppress(OSError, ET.ParseError):
        for node in ET.parse(junit).iter():
            if node.tag in ("error", "failure") and node.get("type") != "interrupted":
                message = node.get("message", "")  # an attribute can lose its line breaks
                command = shell.split_error(node.text or "")[1]
                return f"{message.removesuffix(command).rstrip()}\n{command}" if command else message
    return ""
