# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An event loop with precise timers for sending calls, and a stop flag that all its tasks share."""

from __future__ import annotations

import asyncio
import contextlib
import ctypes
import gc
import selectors
import signal
import sys
import time
import typing as t

from ...api import asyncio_compat

if t.TYPE_CHECKING:
    from collections.abc import Callable, Coroutine, Iterator

T = t.TypeVar("T")

PR_SET_TIMERSLACK = 29
TIMER_SLACK_NS = 1_000


class Stop:
    """A stop flag, set once, usually by a signal. ``reason`` says why, and is None until the flag is set."""

    def __init__(self) -> None:
        self.reason: str | None = None
        self._event = asyncio.Event()

    def set(self, reason: str) -> None:
        """Ask all tasks to stop. If called again, the first reason is kept."""
        self.reason = self.reason or reason
        self._event.set()

    async def pause(self, seconds: float) -> None:
        """Sleep for ``seconds``, or until a stop is requested."""
        if seconds <= 0.0:
            await asyncio.sleep(0)
            return
        with contextlib.suppress(TimeoutError):
            async with asyncio_compat.timeout(seconds):
                await self._event.wait()


def tighten_timers() -> bool:
    """Reduce this thread's timer slack from 50 µs to 1 µs (Linux only). Return False if that is not possible."""
    if not sys.platform.startswith("linux"):
        return False
    try:
        libc = ctypes.CDLL(None, use_errno=True)
        return bool(libc.prctl(PR_SET_TIMERSLACK, TIMER_SLACK_NS, 0, 0, 0) == 0)
    except (OSError, AttributeError):
        return False


def new_loop() -> asyncio.AbstractEventLoop:
    """Return an event loop that uses select(), because epoll rounds timers up to 1 ms, which adds to the send lag."""
    loop = asyncio.SelectorEventLoop(selectors.SelectSelector())
    loop.time = time.monotonic  # type: ignore[method-assign]  # same clock, without the Python wrapper's overhead
    return loop


@contextlib.contextmanager
def frozen_gc() -> Iterator[None]:
    """Keep GC pauses short in a ``with`` block, by collecting garbage first and freezing the surviving objects."""
    gc.collect()
    gc.freeze()
    try:
        yield
    finally:
        gc.unfreeze()


def run(main: Callable[[Stop], Coroutine[object, object, T]]) -> T:
    """Run ``main(stop)`` to completion. SIGTERM and SIGINT set ``stop``; ``main`` must then return by itself."""

    async def guarded() -> T:
        stop = Stop()
        loop = asyncio.get_running_loop()
        for number in (signal.SIGTERM, signal.SIGINT):
            loop.add_signal_handler(number, stop.set, f"{number.name} was received")
        try:
            return await main(stop)
        finally:
            for number in (signal.SIGTERM, signal.SIGINT):
                loop.remove_signal_handler(number)

    tighten_timers()
    return asyncio_compat.run(guarded(), new_loop)
