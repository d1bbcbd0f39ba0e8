# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notice that a wait for containers has stalled, or cannot end in time. PRIVATE to the collection."""

from __future__ import annotations

import math
import time
import typing as t

if t.TYPE_CHECKING:
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

STANDSTILL = 90.0  # seconds without a placement before giving up: three times the critical scheduler latency
STALL = 20.0  # the wait has stalled if, at the pace of this many seconds, the rest would take three times as long
CAPTURE_INTERVAL = 45.0  # seconds between requests for profiles
MOST_CAPTURES = 3
HOPELESS = 120.0  # seconds over which the pace is measured before giving up
MARGIN = 1.5  # give up if the rest would take this multiple of the time left


class Pace:
    """Follows the polls of a wait for ``expected`` containers, and asks for profiles while it is stalled."""

    def __init__(self, expected: int, reporter: Reporter) -> None:
        self._expected, self._reporter = expected, reporter
        self._polls: list[tuple[float, int]] = []  # the time of each poll, and its placed plus running containers
        self._captures: list[float] = []
        self._most_placed = 0
        self._busy_at = time.monotonic()

    def reason_to_give_up(self, running: int, placed: int) -> str | None:
        """Record a poll, and return a reason to give up, or None."""
        now = time.monotonic()
        self._polls.append((now, min(running, self._expected) + min(placed, self._expected)))
        if placed > self._most_placed or running < placed:
            self._busy_at, self._most_placed = now, max(placed, self._most_placed)
        due = not self._captures or now - self._captures[-1] >= CAPTURE_INTERVAL
        if due and len(self._captures) < MOST_CAPTURES and self._time_needed(STALL) > 3 * STALL:
            self._captures.append(now)
            self._reporter.request_capture("containers")
        if now - self._busy_at >= STANDSTILL:
            return f"the scheduler has placed no container for {now - self._busy_at:.0f} s"
        left = self._reporter.time_left()
        # Workers that are pulling the image start nothing for a while, and then all containers at once.
        pulling = not running and placed >= self._expected
        if not pulling and left > STALL and self._time_needed(HOPELESS) > MARGIN * left:
            return (
                f"only {running} of {self._expected} containers run, and at the pace of the last {HOPELESS:.0f} s the "
                f"rest would not run within the {left:.0f} s that remain of warren_load_await_deadline"
            )
        return None

    def _time_needed(self, window: float) -> float:
        """Return the seconds that the rest takes at the pace of the last ``window`` seconds, or 0 if unknown."""
        now, done = self._polls[-1]
        earlier = next((poll for poll in reversed(self._polls) if now - poll[0] >= window), None)
        if earlier is None:
            return 0.0
        gained = done - earlier[1]
        return (2 * self._expected - done) * (now - earlier[0]) / gained if gained > 0 else math.inf
