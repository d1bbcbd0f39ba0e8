# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notice that a wait for containers has stalled, or cannot end in time."""

from __future__ import annotations

import math
import time
import typing as t

from ...records import hollow_log
from ...records.events import ReportsIgnored
from ..engine.reporter import CAPTURE_LEAD, CAPTURE_SECONDS

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from ..engine.reporter import Reporter

# Give up if no container is placed for this many seconds: three times the critical limit for scheduling latency.
STANDSTILL = 90.0
STALL_SECONDS = 20.0  # seconds without container progress before Warren is profiled
PROFILE_WINDOW = 60.0  # profile Warren if the container start rate, averaged over this many seconds, is too low
GIVE_UP_WINDOW = 120.0  # give up if the container start rate, averaged over this many seconds, is too low
MARGIN = 1.5  # progress is too slow if finishing would take more than this multiple of the time left
CAPTURE_INTERVAL = 45.0  # seconds between requests for profiles
MOST_CAPTURES = 3
# The seconds that Warren gets to list an acknowledged start, unless the wait has seen that it is slower. v1.6.0 does so
# before it acknowledges the heartbeat, but another build may commit the reports on a timer.
LISTING_TIME = 60.0
LOG_INTERVAL = 5.0  # seconds between reads of the hollow workers' log


class Unplaced:
    """Measures for how long replicas have had no record, while a manager answered and a worker was ready."""

    def __init__(self) -> None:
        self._since: float | None = None
        self._known_ids: set[str] = set()

    def take(self, record_ids: Iterable[str], lacking: int, *, has_ready_worker: bool) -> None:
        """Add a poll that found ``lacking`` replicas without a record."""
        known_count = len(self._known_ids)
        self._known_ids.update(record_ids)
        if lacking <= 0 or not has_ready_worker:
            self._since = None
        elif self._since is None or len(self._known_ids) > known_count:
            self._since = time.monotonic()

    def poll_failed(self) -> None:
        self._since = None

    @property
    def seconds(self) -> float:
        return 0.0 if self._since is None else round(time.monotonic() - self._since, 1)


class HollowReports:
    """Compares Warren's records with the starts that hollow workers have reported in acknowledged heartbeats.

    ``fleet_file`` is any file of the workers' folder, or None if no hollow workers run on this host.
    """

    def __init__(self, fleet_file: str | None) -> None:
        self._fleet_file = fleet_file
        self._read_at = -math.inf
        self._answering_since = math.inf
        self.ignored: ReportsIgnored | None = None
        self.ignored_ids: set[str] = set()

    def poll_failed(self) -> None:
        self._answering_since = math.inf

    def take(self, pending_ids: Iterable[str], running_at: Mapping[str, float], sent: float) -> None:
        """Add a poll that was sent at Unix time ``sent``. ``running_at`` has when each start was first listed.

        Set ``ignored`` once Warren has listed no start for too long, although it answered every poll and heartbeat.
        """
        self._answering_since = min(self._answering_since, sent)
        if not self._fleet_file or sent - self._read_at < LOG_INTERVAL:
            return
        self._read_at = sent
        quiet_since = max([self._answering_since, *running_at.values()])
        if sent - quiet_since < LISTING_TIME:
            return
        acks, last_miss = hollow_log.read_acks(self._fleet_file)
        slowest = max((listed_at - acks[key] for key, listed_at in running_at.items() if key in acks), default=0.0)
        cutoff = sent - max(LISTING_TIME, 2 * slowest)
        unlisted = {key: acks[key] for key in pending_ids if key in acks}
        if unlisted and max(quiet_since, last_miss, *unlisted.values()) <= cutoff:
            self.ignored = ReportsIgnored(containers=len(unlisted), seconds=round(sent - max(unlisted.values()), 1))
            self.ignored_ids = set(unlisted)


class ProgressMonitor:
    """Tracks progress towards ``expected`` running containers, and requests profiles of Warren if it is too slow."""

    def __init__(self, expected: int, reporter: Reporter, *, give_up: bool = True) -> None:
        self.expected, self._reporter, self._give_up = expected, reporter, give_up
        # Each entry is (poll time, progress), where progress is the number of placed plus running containers.
        # Progress is stored as a running maximum, so that a restarted container is not counted twice.
        self._polls: list[tuple[float, int]] = []
        self._captures: list[float] = []
        self._most_placed = 0
        self._placing_since = math.inf
        self._began = self._busy_at = self._pulling_at = time.monotonic()

    def reason_to_give_up(self, running: int, placed: int, pulling: int) -> str | None:
        """Record a poll's container counts, and return a reason to stop waiting, or None.

        ``pulling`` is the number of containers whose node may still be pulling their image.
        """
        now = time.monotonic()
        progress = min(running, self.expected) + min(placed, self.expected)
        self._polls.append((now, max(progress, self._polls[-1][1]) if self._polls else progress))
        if placed:
            self._placing_since = min(self._placing_since, now)
        if placed > self._most_placed or running < placed:
            self._busy_at, self._most_placed = now, max(placed, self._most_placed)
        # Ignore slow progress during an image pull, because a worker starts many containers at once afterwards.
        if pulling and running + pulling >= self.expected:
            self._pulling_at = now
        if now - self._busy_at >= STANDSTILL:
            return f"the scheduler has placed no container for {now - self._busy_at:.0f} s"
        seconds_left = self._reporter.time_left()
        seconds_needed = self._time_needed(STALL_SECONDS) if now - self._pulling_at >= STALL_SECONDS else 0.0
        max_seconds = MARGIN * seconds_left
        limit = min(self._reporter.limits.get(name, math.inf) for name in ("schedule-p95", "scheduler-latency"))
        has_missed = placed < 0.95 * self.expected and now - self._began >= limit
        # Once the run is certain to fail and has its profile, a steady pace gets no benefit of the doubt.
        is_steady = seconds_needed < math.inf and now - self._placing_since >= PROFILE_WINDOW
        is_brief = self._give_up and has_missed and is_steady and now >= self._first_capture_ends()
        window, allowed = (PROFILE_WINDOW, seconds_left) if is_brief else (GIVE_UP_WINDOW, max_seconds)
        if seconds_left > STALL_SECONDS and min(seconds_needed, self._time_needed(window)) > allowed:
            return (
                f"{running} of {self.expected} containers run, and at the pace of the last {window:.0f} s the "
                f"rest would not run within the {seconds_left:.0f} s that remain of warren_load_await_deadline"
            )
        too_slow = seconds_needed == math.inf or min(seconds_needed, self._time_needed(PROFILE_WINDOW)) > max_seconds
        if too_slow or has_missed:
            self._request_capture(now)
        return None

    async def wait_for_capture(self) -> None:
        """Wait until Warren is no longer being profiled, so that profiling does not slow the next timed calls."""
        if self._captures:
            await self._reporter.pause(max(0.0, self._captures[-1] + CAPTURE_LEAD + CAPTURE_SECONDS - time.monotonic()))

    def _first_capture_ends(self) -> float:
        return min(self._captures, default=math.inf) + CAPTURE_LEAD + CAPTURE_SECONDS

    def _request_capture(self, now: float) -> None:
        is_due = not self._captures or now - self._captures[-1] >= CAPTURE_INTERVAL
        if is_due and self._reporter.limits and len(self._captures) < MOST_CAPTURES:
            self._captures.append(now)
            self._reporter.request_capture("containers")

    def _time_needed(self, window: float) -> float:
        """Estimate the seconds until all containers run, at the pace of the last ``window`` seconds.

        The result is 0 if the polls do not yet cover ``window`` seconds.
        """
        now, progress = self._polls[-1]
        earlier = next((poll for poll in reversed(self._polls) if now - poll[0] >= window), None)
        if earlier is None:
            return 0.0
        gained = progress - earlier[1]
        return (2 * self.expected - progress) * (now - earlier[0]) / gained if gained > 0 else math.inf
