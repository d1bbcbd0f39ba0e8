# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A clock that speeds up all of Warren's timers (see api/timers.py) by one factor, so that tests run faster."""

from __future__ import annotations

import asyncio
import typing as t

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable


class Clock:
    """A clock for simulated time. A ``factor`` of 10 makes every timer ten times faster."""

    def __init__(self, factor: float = 1.0) -> None:
        self.factor = factor

    def real(self, seconds: float) -> float:
        """Convert simulated seconds to real seconds."""
        return seconds / self.factor

    async def every(self, period: float, work: Callable[[], Awaitable[None]]) -> None:
        """Call ``work`` every ``period`` simulated seconds until cancelled, starting after one period.

        As with Go's Ticker, if ``work`` overruns the period, it runs again at once, and other missed ticks are
        dropped.
        """
        loop = asyncio.get_running_loop()
        step = self.real(period)
        next_tick = loop.time() + step
        while True:
            await asyncio.sleep(max(0.0, next_tick - loop.time()))
            await work()
            next_tick = max(next_tick + step, loop.time())
