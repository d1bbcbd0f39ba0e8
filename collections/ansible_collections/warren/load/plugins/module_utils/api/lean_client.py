# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Unary gRPC calls in Python alone: for measuring, where gRPC's own cost is in the way.

Everything else in the collection goes through gRPC itself. Wherever a server or a user can tell, the two do the same,
and the tests hold them against each other.
"""

from __future__ import annotations

import asyncio
import functools
import math
import typing as t
from collections import Counter, deque

from ansible_collections.warren.load.plugins.module_utils.api import asyncio_compat

from . import http2
from .call import Call, Request
from .channel import Resolved, split_address, tls_context
from .errors import Unreachable
from .http2 import HPACK_IMPORT_ERROR, MESSAGE, Connection, request
from .tls_layer import TlsLayer

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from .dialect import Dialect

LOOK_PERIOD = 0.1  # seconds between two looks for calls that nobody waits for any more
SWEEP_PERIOD = LOOK_PERIOD  # deprecated
FINEST = 0.001  # seconds; deadlines are kept that well
TIMEOUT_MAX = 99_999_999  # ms; gRPC's protocol has eight digits for it
REFUSALS = 4  # after which a call is sent again: after the first at once
REQUESTS_KEPT = 1024  # framed ones of each method: a plan repeats its requests
RECONNECT_PAUSE = 0.1  # seconds
CONNECT_TIMEOUT = 5.0  # seconds
# HPACK's short forms of whole fields and of names (RFC 7541, appendix A).
STATIC: dict[object, bytes] = {
    (":method", "POST"): b"\x83",
    (":scheme", "http"): b"\x86",
    (":scheme", "https"): b"\x87",
    ":authority": b"\x01",
    ":path": b"\x04",
    "content-type": b"\x0f\x10",
    "user-agent": b"\x0f\x2b",
}


def _text(value: str) -> bytes:
    """A string of HPACK, not Huffman-coded; lengths of 127 and more take continuation bytes."""
    raw = value.encode()
    length = len(raw)
    if length < 127:
        return bytes((length,)) + raw
    length -= 127
    prefix = bytearray((127,))
    while length >= 128:
        prefix.append(length % 128 + 128)
        length //= 128
    prefix.append(length)
    return bytes(prefix) + raw


def _block(fields: dict[str, str]) -> bytes:
    """A header block that adds nothing to the server's table, so that it is the same for every call."""
    return b"".join(
        STATIC.get((name, value)) or STATIC.get(name, b"\x00" + _text(name)) + _text(value)
        for name, value in fields.items()
    )


def _timeout(seconds: float) -> bytes:
    return _block({"grpc-timeout": f"{min(max(1, math.ceil(seconds * 1000)), TIMEOUT_MAX)}m"})


class LeanClient:
    """Raw unary calls to one manager; use it as ``async with LeanClient(…) as client``.

    Calls wait where the server takes no more at the same time, and for a new connection where it has closed the last
    one. Those that it had not begun with are sent again; where it refused, a few times. Where no connection can be
    had, calls fail at once until there is one.

    ``closed`` counts why connections were closed by the server.
    """

    def __init__(self, address: str, resolved: Resolved, dialect: Dialect) -> None:
        if HPACK_IMPORT_ERROR is not None:
            raise HPACK_IMPORT_ERROR
        self.address = address
        self.dialect = dialect
        self.waiting: deque[Call] = deque()
        self.closed: Counter[str] = Counter()
        self._resolved = resolved
        self._context = tls_context(resolved) if resolved.tls else None
        self._connection: Connection | None = None  # which takes new calls
        self._connections: list[Connection] = []  # with calls under way
        self._opening: asyncio.Task[None] | None = None
        self._failed = ""  # why there is no connection; empty where none was tried, or the last one was lost
        self._look_at = math.inf  # in the loop's time
        self._looking: asyncio.TimerHandle | None = None

    async def __aenter__(self) -> LeanClient:
        await self.open()
        return self

    async def __aexit__(self, *_exc: object) -> None:
        if self._opening:
            self._opening.cancel()
        if self._looking:
            self._looking.cancel()
        self._connection = None
        self._fail_waiting("the connection was closed")
        for connection in self._connections:
            connection.end("the connection was closed")
        await asyncio.sleep(0)

    @property
    def streams(self) -> int:
        """How many calls the server takes at a time on this connection."""
        return self._connection.max_streams if self._connection else 0

    async def open(self) -> None:
        """Connect; raises Unreachable where nobody answers, or the two sides do not fit."""
        host, port = split_address(self.address)
        connection = Connection(self)
        protocol = (
            TlsLayer(connection, self._context, self._resolved.server_name or host) if self._context else connection
        )
        socket = None
        try:
            async with asyncio_compat.timeout(CONNECT_TIMEOUT):
                socket, _protocol = await connection.loop.create_connection(lambda: protocol, host, port)
                await connection.answered.wait()  # its settings limit what may be sent
            if connection.why:
                raise ConnectionError(connection.why)
            self._failed = ""
            self._connection = connection
            self._connections.append(connection)
        except OSError as error:  # a TimeoutError is one too
            self._failed = f"failed to connect to {self.address} ({str(error) or 'no answer in time'})"
            self._fail_waiting(self._failed)
            raise Unreachable(self._failed, sent=False) from error
        finally:
            if self._connection is not connection:
                connection.end(self._failed)
                if socket:  # which the connection does not know before the handshake is done
                    socket.abort()
        self.room()

    def _reconnect(self) -> None:
        if self._opening is None or self._opening.done():
            self._opening = asyncio.ensure_future(self._reopen())

    async def _reopen(self) -> None:
        while self._connection is None:
            try:
                await self.open()
            except Unreachable:
                await asyncio.sleep(RECONNECT_PAUSE)

    def raw(self, method: str, timeout: float) -> Callable[[bytes], Call]:
        """``method`` (canonical name) as a callable that sends an encoded request at once. ``timeout`` is in s."""
        fields = _block(
            {
                ":method": "POST",
                ":scheme": "https" if self._context else "http",
                ":path": self.dialect.path(method),
                ":authority": self._resolved.server_name if self._context else self.address,  # as gRPC says it
                "te": "trailers",
                "content-type": "application/grpc",
                "user-agent": "warren.load",
            }
        )
        clock, whole_time = asyncio.get_running_loop().time, _timeout(timeout)

        @functools.lru_cache(maxsize=REQUESTS_KEPT)
        def framed(encoded: bytes) -> Request:
            return request(method, fields, whole_time, MESSAGE.pack(0, len(encoded)) + encoded)

        def send(encoded: bytes) -> Call:
            deadline = clock() + timeout
            call = Call(framed(encoded), deadline)
            connection = self._connection
            if connection is None or self.waiting or not connection.send(call):
                self._hold(call)
            if deadline < self._look_at:
                self._look_by(deadline)
            return call

        return send

    # --- calls that wait

    def _hold(self, call: Call, *, first: bool = False) -> None:
        """Keep a call until there is room for it; fail it where nothing lets us hope for a connection."""
        if self._connection is None:
            self._reconnect()
            if self._failed:
                call.end(Unreachable(self._failed, method=call.method, sent=False))
                return
        call.sent_at = math.inf
        (self.waiting.appendleft if first else self.waiting.append)(call)

    def room(self) -> None:
        """Send waiting calls, as far as the server takes them."""
        while self.waiting and self._connection is not None:
            call = self.waiting[0]
            if not call.over:
                now = self._connection.loop.time()
                old = call.request
                call.request = request(old.method, old.fields, _timeout(call.deadline - now), old.message)
                if not self._connection.send(call):
                    return
                if not call.left:
                    call.sent_at = now
            self.waiting.popleft()

    def again(self, call: Call, why: str, *, refused: bool) -> None:
        """Send a call again that the server has not begun with, unless it has refused too often."""
        call.refusals += refused
        if call.refusals > REFUSALS:
            call.end(Unreachable(why, method=call.method, sent=False))
            return
        call.left, call.granted, call.reply = 0, 0, b""
        self._hold(call, first=True)

    def closing(self, connection: Connection) -> None:
        """Calls go to a new connection from now on."""
        if self._connection is connection:
            self._connection = None
            self.closed[connection.why] += 1
            if self.waiting:
                self._reconnect()

    def _fail_waiting(self, why: str) -> None:
        while self.waiting:
            call = self.waiting.popleft()
            call.end(Unreachable(why, method=call.method, sent=False))

    # --- deadlines

    def _look_by(self, deadline: float) -> None:
        """Look for calls that are over at their deadline, and a few times a second at least."""
        if self._looking:
            self._looking.cancel()
        loop = asyncio.get_running_loop()
        now = loop.time()
        self._look_at = max(now + FINEST, min(deadline, now + LOOK_PERIOD))
        self._looking = loop.call_at(self._look_at, self._look)

    def _look(self) -> None:
        now = asyncio.get_running_loop().time()
        self._connections = [connection for connection in self._connections if not connection.lost]
        deadlines = [connection.expire(now) for connection in self._connections]
        for call in [call for call in self.waiting if call.deadline <= now]:
            self.waiting.remove(call)
            call.expire()
        deadlines += [call.deadline for call in self.waiting]
        self._look_at = math.inf
        if (soonest := min(deadlines, default=math.inf)) < math.inf:
            self._look_by(soonest)


if not t.TYPE_CHECKING:

    def __getattr__(name: str) -> object:
        """Deprecated: the constants of HTTP/2, which are now in http2.py."""
        if name.isupper() and hasattr(http2, name):
            return getattr(http2, name)
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
