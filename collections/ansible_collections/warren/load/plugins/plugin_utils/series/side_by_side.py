# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a side-by-side comparison: the small rounds, then the large ones, and the traces of what changed.

Each large size is a series of its own below `large/`, which compare/sizes.py judges.
"""

from __future__ import annotations

import dataclasses
import functools
from collections.abc import Callable, Mapping, Sequence

from ...module_utils.text.units import all_of
from ..compare import gate, sizes
from ..compare.changes import SLOWER, Change
from ..compare.profiles.call_traces import worth_tracing
from ..compare.thresholds import Threshold
from ..results.results_error import reporting_damaged_results
from . import large_rounds
from .display import SeriesDisplay
from .driver import Driver, InProcess, RunSpec, SeriesProgress
from .extension import needs_more_runs, run_extended
from .record import Series
from .request import SideProgram
from .round_runner import TRACES, RoundBatch, Rounds


def has_pending_rounds(series: Series, threshold: Threshold) -> bool:
    if series.pending() or needs_more_runs(series, threshold):
        return True
    return any(any(size.pending(threshold)) for size in large_rounds.due(series))


@dataclasses.dataclass(frozen=True)
class SideBySide:
    series: Series
    programs: Mapping[str, SideProgram]
    rounds: Rounds
    display: SeriesDisplay
    threshold: Threshold

    def run(self) -> str:
        """Run what is left of the comparison. Return the reason if it stopped early, else "". Raises ResultsError."""
        series, small = self.series, RoundBatch(self.series, self.rounds.load)
        with reporting_damaged_results(series.folder):
            # A finished comparison that is green must be reported again without the host.
            trace_gains = has_pending_rounds(series, self.threshold)
        if stop_reason := run_extended(series, self.threshold, lambda: self._drive(small), self.display.say):
            return stop_reason
        with reporting_damaged_results(series.folder):
            decision = gate.decide(series.results("base"), series.results("new"), self.threshold)
            due = large_rounds.due(series)
        self._trace(small, [change for change in decision.changes if trace_gains or change.verdict == SLOWER])
        for size in due:
            for batch, label, is_decided in size.pending(self.threshold):
                if stop_reason := self._drive(batch, label, is_decided):
                    return stop_reason
            if not (size.batch.series.folder / TRACES).exists():
                changes = sizes.final_changes(size.results(), self.threshold)
                loss = sizes.main_loss(changes)
                self._trace(size.batch, [loss] if loss else sizes.improvements(changes)[:1] if trace_gains else [])
        return ""

    def _drive(self, batch: RoundBatch, label: str = "", is_decided: Callable[[], bool] = lambda: False) -> str:
        """Run a batch's remaining rounds. Return the reason if they stopped early, else ""."""

        def play(specs: list[RunSpec], progress: SeriesProgress) -> int:
            self.rounds.play(batch, specs[0].log, functools.partial(self.display.on_output, progress))
            self.display.on_end(progress)
            return 0

        if batch.series.pending():
            self.rounds.prepare()  # or it would count towards the first round's time
        return Driver(batch.series, self.programs, InProcess(play), self.display.say, label, is_decided).run()

    def _trace(self, batch: RoundBatch, changes: Sequence[Change]) -> None:
        methods = sorted({change.measure.rpc for change in worth_tracing(changes)})
        if methods and self.rounds.profiles:
            self.display.say(f"profiling {all_of(methods)}")
            self.rounds.trace(batch, methods)
