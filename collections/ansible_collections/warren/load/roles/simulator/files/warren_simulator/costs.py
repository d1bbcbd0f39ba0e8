# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Models of how long commits and table scans take.

The `ideal` model adds no delay. The `measured` model adds the delays that were measured on a real Warren cluster.
"""

from __future__ import annotations

import asyncio
import dataclasses
import math
import typing as t
from collections import deque

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from .clock import Clock

COST_MODELS = ("ideal", "measured")
MAX_BATCH = 64  # maximum entries that hashicorp/raft appends in one round
# In real Warren, the control loops' table scans slow down commits, because both compete for the same cores.
# When table scans use all of the machine's time, commits take (1 + CONTENTION) times as long.
# The slowdown is quadratic in the fraction of time spent on table scans, so it barely affects medium-sized clusters.
CONTENTION = 5.0
LOAD_TIME_CONSTANT = 5.0  # time constant, in seconds, for the moving average of the time spent on table scans


@dataclasses.dataclass(frozen=True)
class OperationCosts:
    """The cost of each operation in milliseconds, fitted to measurements of real Warren.

    ``round`` is the cost of one batch of commits (network and log fsync). ``apply`` is the additional cost of each
    commit (FSM fsync). ``record`` is the cost of JSON-decoding one record in a table scan.

    With 3 managers, a single commit was measured at 2.4 ms, and concurrent commits at 1000 per second. With 1 manager,
    a single commit took 1.2 ms.
    """

    round: float
    apply: float
    record: float = 0.006


THREE_MANAGERS = OperationCosts(round=1.4, apply=1.0)
ONE_MANAGER = OperationCosts(round=0.6, apply=0.6)


class IdealCosts:
    """A cost model in which commits and scans take no time. Each heartbeat or scheduler tick is a single commit."""

    batches = True

    async def commit(self, submit: Callable[[], Awaitable[object]]) -> object:
        """Submit the commit without delay."""
        return await submit()

    async def scan(self, records: int, *, loop: bool = False) -> None:
        """Return immediately: table scans are free in this cost model."""

    async def wait_for_disk(self) -> None:
        """Return immediately: disk writes are free in this cost model."""


class MeasuredCosts:
    """A cost model that serialises commits, and makes commits and scans take as long as in real Warren."""

    batches = False

    def __init__(self, rates: OperationCosts, clock: Clock) -> None:
        self.rates = rates
        self._clock = clock
        self._queue: deque[asyncio.Future[None]] = deque()
        self._drain_task: asyncio.Task[None] | None = None
        self._free_at = 0.0
        self._scanned = 0.0  # seconds recently spent scanning, with exponential decay
        self._scanned_at = 0.0

    def slowdown_factor(self) -> float:
        """Return how many times slower commits and table scans currently are, due to CPU use by recent table scans."""
        now = asyncio.get_running_loop().time()
        time_constant = self._clock.real(LOAD_TIME_CONSTANT)
        self._scanned *= math.exp((self._scanned_at - now) / time_constant)
        self._scanned_at = now
        return 1 + CONTENTION * min(1.0, self._scanned / time_constant) ** 2

    async def commit(self, submit: Callable[[], Awaitable[object]]) -> object:
        """Wait for earlier commits and for the simulated disk write, then submit the commit."""
        await self.wait_for_disk()
        return await submit()

    async def wait_for_disk(self) -> None:
        """Queue for the simulated disk, and wait for as long as one commit takes."""
        turn: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._queue.append(turn)
        if self._drain_task is None or self._drain_task.done():
            self._drain_task = asyncio.create_task(self._drain_queue())
        await turn

    async def _drain_queue(self) -> None:
        while self._queue:
            batch = [self._queue.popleft() for _number in range(min(MAX_BATCH, len(self._queue)))]
            await self._delay(self.rates.round + self.rates.apply * len(batch))
            for turn in batch:
                if not turn.done():
                    turn.set_result(None)

    async def _delay(self, milliseconds: float) -> None:
        # Start this delay from the scheduled end of the previous one, because a sleep can overshoot by up to 1 ms.
        now = asyncio.get_running_loop().time()
        self._free_at = max(self._free_at, now - 0.005) + self._clock.real(milliseconds / 1000) * self.slowdown_factor()
        await asyncio.sleep(max(0.0, self._free_at - now))

    async def scan(self, records: int, *, loop: bool = False) -> None:
        """Simulate a table scan by sleeping for the time needed to decode the given number of records.

        If ``loop`` is true, the scan belongs to a control loop, and also slows down later commits and scans.
        """
        if records:
            seconds = self._clock.real(records * self.rates.record / 1000) * self.slowdown_factor()
            await asyncio.sleep(seconds)
            if loop:
                self._scanned += seconds


Costs = IdealCosts | MeasuredCosts


def make_costs(model: str, rates: OperationCosts, clock: Clock) -> Costs:
    """Return the cost model named ``model``: `ideal` (no delays) or `measured` (the delays of real Warren)."""
    return IdealCosts() if model == "ideal" else MeasuredCosts(rates, clock)
