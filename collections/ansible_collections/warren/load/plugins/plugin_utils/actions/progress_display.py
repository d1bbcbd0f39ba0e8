# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Show a step's progress as log lines or as a live row."""

from __future__ import annotations

import math
import time
import typing as t

from ansible.utils.display import Display

from ...module_utils.text import units, untrusted
from .live_lines import NAME_WIDTH, Board, ProgressRow

if t.TYPE_CHECKING:
    from collections.abc import Callable


FIRST_LINE_DELAY = 1.0  # seconds before the first progress line, so that a quick step prints only its final line
STEADY_UNITS = ("s", "calls")  # units that advance at a steady pace, so that the time left can be estimated
LOG_INTERVAL = 15.0  # seconds between a step's first progress lines in a log; later, half of the step's age
MAX_LOG_INTERVAL = 60.0
MAX_SILENCE = 240.0  # seconds; some CI systems end a job after 10 minutes without output


def next_sign_of_life(age: float) -> float:
    """Return when to next report a stall of ``age`` seconds: after 1, 2 and 4 minutes, and then every 4 minutes."""
    early = (seconds for seconds in (MAX_SILENCE / 4, MAX_SILENCE / 2) if seconds > age)
    return next(early, MAX_SILENCE * (age // MAX_SILENCE + 1))


class Shown(t.TypedDict):
    """What a step has printed, for the task that continues to follow its module. Times are monotonic."""

    begun: float
    text: str  # the latest progress
    changed_at: float
    printed: str  # the latest progress that was printed
    printed_at: float  # when any line was last printed


class Lines:
    """A rate-limited printer for a step's progress lines. ``clock`` returns the current time in seconds."""

    def __init__(self, phase: str, show: Callable[[str], None], clock: Callable[[], float] = time.monotonic) -> None:
        self._phase = phase
        self._show = show
        self._clock = clock
        now = clock()
        self.shown = Shown(
            begun=now, text="", changed_at=now, printed="", printed_at=now + FIRST_LINE_DELAY - LOG_INTERVAL
        )

    def update(self, text: str, *, last: bool = False, left: str = "") -> None:
        """Print ``text`` and the remaining time (``left``), if the text is new and no line was printed too recently.

        Set ``last`` for the step's final line, which bypasses the rate limit.
        """
        now, shown = self._clock(), self.shown
        if text != shown["text"]:
            shown["text"], shown["changed_at"] = text, now
        if text != shown["printed"]:
            interval = min(max(LOG_INTERVAL, (shown["printed_at"] - shown["begun"]) / 2), MAX_LOG_INTERVAL)
            line, is_due = text, bool(text) and (last or now - shown["printed_at"] >= interval)
        else:
            stalled_seconds = now - shown["changed_at"]
            line = f"{'no change' if text else 'starting'} for {units.clock(stalled_seconds)}"
            next_report = next_sign_of_life(shown["printed_at"] + LOG_INTERVAL - shown["changed_at"])
            is_due = not last and stalled_seconds >= next_report
        if is_due:
            shown["printed"], shown["printed_at"] = text, now
            self._show(f"{self._phase:<{NAME_WIDTH}} {line}{f', {left}' if left and not last else ''}")


class StepProgress:
    """Shows the progress of one step: as a line that updates in place on a terminal, or else as plain log lines."""

    def __init__(self, step: str, shown: Shown | None = None) -> None:
        self._step = step
        self._display = Display()
        self._live = Board.active is not None
        self._lines = Lines(step, self._print, time.monotonic)
        self.shown = self._lines.shown = (shown or self._lines.shown).copy()
        self._begun_at = self.shown["begun"]
        self._counted_work: tuple[object, int] | None = None
        self._rate_origin = (self._begun_at, 0)  # the time and count from which the rate is estimated

    def update(self, text: str, status: dict[str, object]) -> None:
        done, total = (value if isinstance(value := status.get(key), int) else 0 for key in ("done", "total"))
        seconds = self._seconds_left(done, total, status.get("unit"))
        time_left = "" if seconds is None else f"{units.clock(math.ceil(seconds))} left"
        self._lines.update(text, left=time_left)
        if self._live:
            percent = max(0, 100 * done // total) if total > 0 else None
            elapsed = f"{units.clock(math.ceil(time.monotonic() - self._begun_at))} so far"
            brief = untrusted.sanitise_line(str(status.get("brief") or ""))
            row = ProgressRow(self._step, text or "starting", percent, time_left or elapsed, brief)
            self._display.display(row.encode(), screen_only=True)

    def close(self, text: str = "") -> None:
        """Remove the row, and print ``text`` as the step's last line."""
        if self._live:
            self._live = False
            self._display.display(ProgressRow(self._step).encode(), screen_only=True)
            # Reset the line printer, because its earlier lines went only to the log file and not to the screen.
            self._lines = Lines(self._step, self._print, time.monotonic)
        if text:
            self._lines.update(text, last=True)

    def _print(self, line: str) -> None:
        if self._live:
            self._display.display(line, log_only=True)
        else:
            self._display.display(line)

    def _seconds_left(self, done: int, total: int, unit: object) -> float | None:
        now = time.monotonic()
        if (unit, total) != self._counted_work or not done or done < self._rate_origin[1]:
            self._counted_work, self._rate_origin = (unit, total), (now, done)
        started_at, done_at_start = self._rate_origin
        if done >= total or unit not in STEADY_UNITS:
            return None
        if unit == "s":
            return total - done
        return (total - done) * (now - started_at) / (done - done_at_start) if done > done_at_start else None
