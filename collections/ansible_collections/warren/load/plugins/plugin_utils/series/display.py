# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Show the progress of a series. PRIVATE to the collection."""

from __future__ import annotations

import time
import typing as t

from ansible.utils.display import Display

from ansible_collections.warren.load.plugins.module_utils.units import clock
from ansible_collections.warren.load.plugins.plugin_utils._common.columns import clean
from ansible_collections.warren.load.plugins.plugin_utils._phases import PHASES
from ansible_collections.warren.load.plugins.plugin_utils.actions.live_lines import NAME_WIDTH, Board, Row
from ansible_collections.warren.load.plugins.plugin_utils.actions.progress import playbook_pid

if t.TYPE_CHECKING:
    from .driver import Progress

PROGRESS_INTERVAL = 120  # seconds without output before a progress line is printed, when the output is not a terminal
_STEPS = (*PHASES, "cleanup")  # a run's progress lines have one of these in their first column


class SeriesDisplay:
    """Displays the progress of a series of runs.

    On a terminal it updates a live progress row. Otherwise it prints a line after each run, and every two minutes
    during a run.
    """

    def __init__(self, name: str) -> None:
        self._name, self._display = name, Display()
        self._last_output = time.monotonic()
        self._step = self._printed_step = ""

    def say(self, text: str) -> None:
        self._last_output, self._step, self._printed_step = time.monotonic(), "", ""
        self._display.display(f"{self._name:<{NAME_WIDTH}} {clean(text)}")

    def on_output(self, progress: Progress, line: str) -> None:
        """Update the progress display from a line of the run's output.

        Raises playbook_process.Ended if the parent playbook was killed.
        """
        playbook_pid()
        if line.startswith(_STEPS):
            self._step = " ".join(clean(line).split())
        if line and self._display.verbosity:
            self._display.display(clean(line))
        now = time.monotonic()
        if Board.active:
            text = f"{progress.name()}: {self._step or 'starting'}"
            percent = 100 * (progress.number - 1) // progress.total
            left = progress.format_time_left() or f"{clock(now - progress.begun)} so far"
            self._display.display(Row(self._name, text, percent, left).encode(), screen_only=True)
        elif now - self._last_output > PROGRESS_INTERVAL:
            news = self._step if self._step != self._printed_step else "still running"
            self._last_output, self._printed_step = now, self._step
            when = f"{progress.name()}, after {clock(now - progress.begun)}"
            self._display.display(f"{self._name:<{NAME_WIDTH}} {when}: {news}")

    def close(self) -> None:
        if Board.active:
            self._display.display(Row(self._name).encode(), screen_only=True)
