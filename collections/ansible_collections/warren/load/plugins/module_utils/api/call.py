# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One unary call of the lean client, from its request to its outcome."""

from __future__ import annotations

import asyncio
import dataclasses
import math
import typing as t

from .errors import classify

if t.TYPE_CHECKING:
    from collections.abc import Callable, Generator


@dataclasses.dataclass(frozen=True)
class Request:
    """What equal calls have in common; http2.request() makes it.

    ``fields`` are the headers without the time that is left, and ``message`` is framed. ``frames`` are HEADERS and
    DATA, split at the two places of the stream's number.
    """

    method: str
    fields: bytes
    headers: bytes
    message: bytes
    frames: tuple[bytes, bytes, bytes]


class Call:
    """An awaitable of the encoded reply; it raises the WarrenError that fits. One task at a time can await it.

    It is no asyncio.Future, because a future reports its end a turn of the loop later.
    ``deadline`` is in the loop's time.
    """

    __slots__ = ("deadline", "error", "granted", "left", "over", "refusals", "reply", "request", "sent_at", "then")

    def __init__(self, request: Request, deadline: float) -> None:
        self.request = request
        self.deadline = deadline
        self.left = 0  # bytes of the message that are still to be sent
        self.granted = 0  # bytes that the server takes on its stream beyond the initial window
        self.refusals = 0  # how often the server would not begin with it
        self.reply: bytes | bytearray = b""  # as far as it has come, and framed until it is whole
        self.error: BaseException | None = None
        self.over = False
        self.then: Callable[[], None] | None = None  # called as soon as it is over
        # None if the whole request left at once. Else when it did, in the loop's time, and infinite until then.
        self.sent_at: float | None = None

    @property
    def method(self) -> str:
        """Its canonical name."""
        return self.request.method

    def __await__(self) -> Generator[t.Any, None, bytes]:
        if not self.over:
            ended = asyncio.get_running_loop().create_future()
            self.then = lambda: None if ended.done() else ended.set_result(None)
            try:
                yield from ended
            except asyncio.CancelledError:
                self.cancel()
                raise
        if self.error is not None:
            raise self.error
        return bytes(self.reply)

    def end(self, error: BaseException | None = None) -> None:
        """End it with its reply or with an error, unless it is over."""
        if not self.over:
            self.over, self.error = True, error
            if self.then:
                self.then()

    def cancel(self) -> None:
        """Give it up. The server hears of that with the next look at the deadlines."""
        self.end(asyncio.CancelledError())

    def expire(self) -> None:
        """End it at its deadline."""
        unsent = " before it could be sent" if self.sent_at == math.inf else ""
        self.end(classify("DEADLINE_EXCEEDED", f"Deadline Exceeded{unsent}", self.method))
