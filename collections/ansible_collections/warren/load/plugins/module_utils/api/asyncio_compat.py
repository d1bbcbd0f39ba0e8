# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of Python 3.11's asyncio that Python 3.10 (Ubuntu 22.04) lacks.

Use timeout() instead of `asyncio.wait_for`, whose timeout error is not the built-in TimeoutError before Python 3.11.
"""

from __future__ import annotations

import asyncio
import contextlib
import sys
import typing as t
from collections.abc import AsyncIterator, Callable, Coroutine

T = t.TypeVar("T")

if sys.version_info >= (3, 11):
    timeout = asyncio.timeout

    def run(main: Coroutine[object, None, T], loop_factory: Callable[[], asyncio.AbstractEventLoop]) -> T:
        """Like `asyncio.run`, but use an event loop created by ``loop_factory``."""
        with asyncio.Runner(loop_factory=loop_factory) as runner:
            return runner.run(main)

else:

    @contextlib.asynccontextmanager
    async def timeout(delay: float) -> AsyncIterator[None]:
        """Cancel the ``async with`` block after ``delay`` seconds and raise TimeoutError."""
        task, expired = asyncio.current_task(), False

        def expire() -> None:
            nonlocal expired
            expired = task.cancel()

        timer = asyncio.get_running_loop().call_later(delay, expire)
        try:
            yield
        except asyncio.CancelledError:
            if expired:
                raise TimeoutError from None
            raise
        finally:
            timer.cancel()

    def run(main: Coroutine[object, None, T], loop_factory: Callable[[], asyncio.AbstractEventLoop]) -> T:
        """Like `asyncio.run`, but use an event loop created by ``loop_factory``."""
        policy, previous = asyncio.DefaultEventLoopPolicy(), asyncio.get_event_loop_policy()
        policy.new_event_loop = loop_factory
        asyncio.set_event_loop_policy(policy)
        try:
            return asyncio.run(main)
        finally:
            asyncio.set_event_loop_policy(previous)
