# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Send warm-up calls before measuring, because connections and the server's caches and heap start out cold.

The warm-up lasts a fixed time, not a fixed number of calls, and uses the same kind of loop as the measurement.
"""

from __future__ import annotations

import asyncio
import math
import time
import typing as t

from ...records.measurements.calls import WarmUpCalls
from ...stats.summaries import summary
from ..engine.arrivals import RISING, STEPS, schedule
from ..engine.calls import ALL, ScheduleShare, closed_loop, open_loop
from ..engine.recording import Recording
from .calling import describe

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from ..engine.reporter import Reporter
    from .calling import CallOptions

    Call = Callable[[int], Awaitable[object]]

MAX_CALLS = 10_000_000  # effectively unlimited, because the closed loop's time limit always ends it first


class WarmUp:
    """Sends warm-up calls for ``options.warm_up`` seconds, cycling through the requests of the real measurement."""

    def __init__(self, call: Call, calls: int, options: CallOptions, reporter: Reporter) -> None:
        self._call: Call = lambda index: call(index % calls)
        self._options = options
        self._reporter = reporter
        self._sending: asyncio.Task[Recording] | None = None

    async def planned(self, rate: float, share: ScheduleShare = ALL, at_most: float = math.inf) -> None:
        """Send warm-up calls on a fixed schedule (open loop), for no longer than ``at_most`` seconds.

        Return without waiting for the last replies.
        """
        options, seconds = self._options, min(self._options.warm_up, at_most)
        if seconds <= 0:
            return
        rising = options.arrivals in RISING
        rate = rate / STEPS if rising else rate
        offsets = schedule(
            "poisson" if rising else options.arrivals, rate, max(1, round(rate * seconds)), options.drawn_from
        )
        self._sending = asyncio.create_task(
            open_loop(
                self._call,
                offsets,
                share=share,
                outstanding=options.outstanding,
                drain=options.timeout,
                ended=self._reporter.stopped,
                describe=describe,
            )
        )
        await self._reporter.pause(seconds)

    async def closed(self, concurrency: int) -> None:
        """Send warm-up calls back to back (closed loop), keeping ``concurrency`` calls in flight."""
        options, until = self._options, time.monotonic() + self._options.warm_up
        if not options.warm_up:
            return
        self._sending = asyncio.create_task(
            closed_loop(
                self._call,
                MAX_CALLS,
                concurrency,
                drain=options.timeout,
                ended=lambda: self._reporter.stopped() or time.monotonic() >= until,
                describe=describe,
            )
        )
        await asyncio.wait([self._sending])

    async def recording(self) -> Recording:
        """Wait for the last warm-up call to finish, and return the recording."""
        return await self._sending if self._sending else Recording()

    async def summarize(self) -> WarmUpCalls | None:
        """Return a summary of the warm-up for the results, or None if there was no warm-up."""
        if self._sending is None:
            return None
        recording = await self._sending
        return WarmUpCalls(
            seconds=self._options.warm_up,
            calls=len(recording),
            error_count=recording.failed,
            service_time=summary(recording.service_time(), "ms"),
        )
