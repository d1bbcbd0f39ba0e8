# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What every phase does when a call fails: count it, and repeat it until the phase's own deadline.

A slow host or a long way drops connections now and then, and that is no reason to end. Two things are: an answer that
will be the same the next time, and managers of which no process has listened for a while.
"""

from __future__ import annotations

import asyncio
import time
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.api.errors import Unreachable, WarrenError, is_transient

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable


T = t.TypeVar("T")

PAUSE = 0.5  # seconds between two attempts
GONE_TIMEOUT = 30.0  # seconds in which a manager that ended is started again, if anybody does


class Phase(t.Protocol):
    """What Retries need of a phase: a Reporter, or a Query."""

    retries: Counter[str]

    def stopped(self) -> str | None: ...

    async def pause(self, seconds: float) -> None: ...

    def progress(self, done: int, total: int, unit: str, text: str, *, now: bool = False) -> None: ...


class Query:
    """The phase of a module that only asks, and may do so for ``seconds``."""

    def __init__(self, seconds: float) -> None:
        self.retries: Counter[str] = Counter()
        self._end = time.monotonic() + seconds

    def stopped(self) -> str | None:
        """Whether there is no time for another attempt, as a clause for a sentence."""
        return "the deadline has passed" if time.monotonic() + PAUSE > self._end else None

    async def pause(self, seconds: float) -> None:
        """Sleep."""
        await asyncio.sleep(seconds)

    def progress(self, done: int, total: int, unit: str, text: str, *, now: bool = False) -> None:
        """Nobody watches."""


class Retries:
    """Repeats reads as ``await retries(read)``, and counts every failure in the phase's ``retries``.

    A loop that looks again anyway tells it by failed() and answered(), and ends when gone() says why. ``patient`` is
    False for whoever cannot expect that a manager is there: where none listens, that is an answer.
    """

    def __init__(self, phase: Phase, *, patient: bool = True) -> None:
        self._phase = phase
        self._patient = patient
        self._refused_since: float | None = None

    def answered(self) -> None:
        """Take note that a manager has answered."""
        self._refused_since = None

    def failed(self, error: WarrenError) -> None:
        """Count a failed call."""
        self._phase.retries[str(error)] += 1
        if not (isinstance(error, Unreachable) and error.refused):
            self._refused_since = None
        elif self._refused_since is None:
            self._refused_since = time.monotonic()

    def gone(self) -> str | None:
        """That no manager is there any more, as a clause for a sentence; None as long as there is hope."""
        if self._refused_since is None:
            return None
        silence = time.monotonic() - self._refused_since
        hopeless = silence > GONE_TIMEOUT or not self._patient
        return f"no manager has answered for {silence:.0f} s" if hopeless else None

    async def __call__(self, read: Callable[[], Awaitable[T]]) -> T:
        """What ``read()`` returns in the end; raises its last error where that will not pass, or time is up."""
        while True:
            try:
                found = await read()
            except WarrenError as error:
                if not is_transient(error) or self._phase.stopped():
                    raise
                self.failed(error)
                if self.gone():
                    raise
                self._phase.progress(0, 0, "", f"waiting for the cluster: {error}", now=True)
                await self._phase.pause(PAUSE)
            else:
                self.answered()
                return found
