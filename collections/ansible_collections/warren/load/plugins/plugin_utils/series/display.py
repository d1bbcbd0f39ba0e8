# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Show the progress of a series."""

from __future__ import annotations

import atexit
import contextlib
import dataclasses
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from ansible import constants
from ansible.utils.display import Display

from ...module_utils.text.units import clock
from ..actions.live_lines import NAME_WIDTH, Board, ProgressRow
from ..actions.playbook_process import playbook_pid
from ..display.columns import clean
from ..phases import PHASES
from .driver import PART, SeriesProgress

PROGRESS_INTERVAL = 120  # seconds without output before a progress line is printed, when the output is not a terminal
PART_WIDTH = 12  # columns for the name of a part
_STEPS = (*PHASES, "cleanup")  # a run's progress lines have one of these in their first column


def _last_words() -> Path:
    return Path(constants.DEFAULT_LOCAL_TMP, "warren-load-last-words")


@atexit.register
def _print_last_words() -> None:
    with contextlib.suppress(OSError):
        sys.stderr.write(_last_words().read_text(encoding="utf-8"))


@dataclasses.dataclass
class _Run:
    """What is known and what was shown of a run in flight."""

    last_output: float
    step: str = ""
    printed_step: str = ""


class SeriesDisplay:
    """Displays the progress of a series of runs.

    On a terminal it updates a live progress row for each run in flight. Otherwise it prints a line after each run, and
    every two minutes during a run.
    """

    def __init__(self, name: str) -> None:
        self._name, self._display = name, Display()
        self._runs: dict[SeriesProgress, _Run] = {}

    def say(self, text: str) -> None:
        self._display.display(f"{self._name:<{NAME_WIDTH}} {clean(text)}")

    @contextlib.contextmanager
    def unless_completed(self, text: str) -> Iterator[None]:
        """Have ansible-playbook print the text when it exits, if Ctrl-C ends the block.

        A worker can print only through that process, which stops listening at once.
        """
        with contextlib.suppress(OSError):
            _last_words().write_text(f"{self._name:<{NAME_WIDTH}} {clean(text)}\n", encoding="utf-8")
        try:
            yield
        except Exception, KeyboardInterrupt:  # in a worker, Ctrl-C raises Ended
            _last_words().unlink(missing_ok=True)
            raise
        _last_words().unlink(missing_ok=True)

    def on_output(self, progress: SeriesProgress, line: str) -> None:
        """Update the progress display from a line of the run's output.

        Raises playbook_process.Ended if the parent playbook was killed.
        """
        playbook_pid()
        run, now = self._runs.setdefault(progress, _Run(progress.begun)), time.monotonic()
        if line.startswith(_STEPS):
            run.step = " ".join(clean(line).split())
        if line and self._display.verbosity:
            self._display.display(f"{progress.side}: {clean(line)}" if progress.unit == PART else clean(line))
        if Board.active:
            self._display.display(self._row(progress, run.step or "starting", now).encode(), screen_only=True)
        elif now - run.last_output > PROGRESS_INTERVAL:
            news = run.step if run.step != run.printed_step else "still running"
            run.last_output, run.printed_step = now, run.step
            self.say(f"{progress.name()}, after {clock(now - progress.begun)}: {news}")

    def on_end(self, progress: SeriesProgress) -> None:
        if self._runs.pop(progress, None) and Board.active:
            self._display.display(ProgressRow(self._row_name(progress)).encode(), screen_only=True)

    def close(self) -> None:
        for progress in list(self._runs):
            self.on_end(progress)

    def _row_name(self, progress: SeriesProgress) -> str:
        """Return the name of a run's row. Parts can run side by side, so each has a row of its own."""
        return f"{self._name:<{NAME_WIDTH}} {progress.side:<{PART_WIDTH}}" if progress.unit == PART else self._name

    def _row(self, progress: SeriesProgress, step: str, now: float) -> ProgressRow:
        so_far = f"{clock(now - progress.begun)} so far"
        if progress.unit == PART:
            return ProgressRow(self._row_name(progress), step, None, so_far)
        percent = 100 * (progress.number - 1) // progress.total
        return ProgressRow(self._name, f"{progress.name()}: {step}", percent, progress.format_time_left() or so_far)
