# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The state of one unary gRPC call made by LeanClient, from request to reply or error."""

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
    """An encoded request that identical calls can share. Built by http2.request().

    ``fields`` is the header block without grpc-timeout. ``message`` is the payload with its gRPC length prefix.
    ``frames`` holds the HEADERS and DATA frames, split at the two places where the stream id must be inserted.
    """

    method: str
    fields: bytes
    headers: bytes
    message: bytes
    frames: tuple[bytes, bytes, bytes]


class Call:
    """An RPC call in flight. Awaiting the call returns the encoded reply or raises a WarrenError.

    Only one task may await a call. ``deadline`` is in event loop time. Call is not an asyncio.Future, because a future
    reports completion one event loop iteration later.
    """

    __slots__ = ("deadline", "error", "granted", "left", "over", "refusals", "reply", "request", "sent_at", "then")

    def __init__(self, request: Request, deadline: float) -> None:
        self.request = request
        self.deadline = deadline
        self.left = 0  # bytes of the message that are still to be sent
        self.granted = 0  # bytes that the server has added to this stream's initial flow-control window
        self.refusals = 0  # how many times the server refused the call without processing it
        self.reply: bytes | bytearray = b""  # reply bytes so far; the gRPC length prefix is removed on completion
        self.error: BaseException | None = None
        self.over = False
        self.then: Callable[[], None] | None = None  # an optional callback that runs as soon as the call ends
        # sent_at is the event loop time at which a delayed request was fully sent.
        # sent_at is None if the request was sent immediately, and infinity while the request waits to be sent.
        self.sent_at: float | None = None

    @property
    def method(self) -> str:
        """The canonical name of the call's RPC."""
        return self.request.method

    def __await__(self) -> Generator[object, None, bytes]:
        if not self.over:
            completion = asyncio.get_running_loop().create_future()
            self.then = lambda: None if completion.done() else completion.set_result(None)
            try:
                yield from completion
            except asyncio.CancelledError:
                self.cancel()
                raise
        if self.error is not None:
            raise self.error
        return bytes(self.reply)

    def end(self, error: BaseException | None = None) -> None:
        """Complete the call with its reply or with ``error``. Do nothing if the call has already ended."""
        if not self.over:
            self.over, self.error = True, error
            if self.then:
                self.then()

    def cancel(self) -> None:
        """Cancel the call. The server is notified later, when the client next checks for expired calls."""
        self.end(asyncio.CancelledError())

    def expire(self) -> None:
        """Fail the call with DEADLINE_EXCEEDED."""
        unsent = " before it could be sent" if self.sent_at == math.inf else ""
        self.end(classify("DEADLINE_EXCEEDED", f"Deadline Exceeded{unsent}", self.method))
