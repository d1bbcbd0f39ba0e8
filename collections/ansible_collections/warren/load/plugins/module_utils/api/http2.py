# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One HTTP/2 connection with unary gRPC calls on it.

It speaks the part of HTTP/2 (RFC 9113) that unary calls need. The header table is switched off
(SETTINGS_HEADER_TABLE_SIZE 0), so equal header blocks mean equal headers and each is decoded once. That is why it is
there: of the libraries for HTTP/2, h2 takes 150 µs of CPU for a call's frames and jh2 100, and this takes 3.
"""

from __future__ import annotations

import asyncio
import functools
import math
import struct
import typing as t
import urllib.parse

from ansible_collections.warren.load.plugins.module_utils import untrusted

from .call import Call, Request
from .errors import Unreachable, WarrenError, classify, too_large

if t.TYPE_CHECKING:
    from collections import deque
    from collections.abc import Callable

try:
    import hpack

    HPACK_IMPORT_ERROR: ImportError | None = None
except ImportError as error:
    HPACK_IMPORT_ERROR = error

DATA, HEADERS, RST_STREAM, SETTINGS, PUSH_PROMISE, PING, GOAWAY, WINDOW_UPDATE, CONTINUATION = 0, 1, 3, 4, 5, 6, 7, 8, 9
END_STREAM, ACK, END_HEADERS, PADDED, PRIORITY = 0x1, 0x1, 0x4, 0x8, 0x20
HEADER_TABLE_SIZE, ENABLE_PUSH, MAX_CONCURRENT_STREAMS, INITIAL_WINDOW_SIZE = 1, 2, 3, 4
_ERROR_NAMES = (
    "NO_ERROR PROTOCOL_ERROR INTERNAL_ERROR FLOW_CONTROL_ERROR SETTINGS_TIMEOUT STREAM_CLOSED FRAME_SIZE_ERROR "
    "REFUSED_STREAM CANCEL COMPRESSION_ERROR CONNECT_ERROR ENHANCE_YOUR_CALM INADEQUATE_SECURITY HTTP_1_1_REQUIRED"
)
ERRORS = _ERROR_NAMES.split()  # HTTP/2's, by number
PROTOCOL_ERROR, REFUSED_STREAM, CANCEL = 1, 7, 8
WINDOW_MAX = STREAM_MAX = 2**31 - 1
STREAM_LAST = STREAM_MAX - (1 << 21)  # from here on a connection takes no new calls: its numbers will run out
WINDOW_DEFAULT = 65535
WINDOW_GIVEN = WINDOW_MAX  # bytes that a server may send before we say that we have read them
FRAME_MAX = 16384  # bytes
HEADERS_MAX = 65536  # bytes of a reply's headers

_CODE_NAMES = (
    "OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED "
    "RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS "
    "UNAUTHENTICATED"
)
CODES = _CODE_NAMES.split()  # gRPC's, by number
# What gRPC makes of a stream that was reset, and of a reply of HTTP alone, as proxies give; INTERNAL and UNKNOWN else.
OF_RESET = {
    "REFUSED_STREAM": "UNAVAILABLE",
    "CANCEL": "CANCELLED",
    "ENHANCE_YOUR_CALM": "RESOURCE_EXHAUSTED",
    "INADEQUATE_SECURITY": "PERMISSION_DENIED",
}
OF_HTTP = {
    "400": "INTERNAL",
    "401": "UNAUTHENTICATED",
    "403": "PERMISSION_DENIED",
    "404": "UNIMPLEMENTED",
    "429": "UNAVAILABLE",
    "502": "UNAVAILABLE",
    "503": "UNAVAILABLE",
    "504": "UNAVAILABLE",
}

_FRAME = struct.Struct(">IBI")  # length (24 bits) and type (8), flags, stream
MESSAGE = struct.Struct(">BI")  # in front of a message: whether it is compressed, its length
_SETTING = struct.Struct(">HI")


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    """A frame with its head."""
    return _FRAME.pack(len(payload) << 8 | kind, flags, stream) + payload


def request(method: str, fields: bytes, timeout: bytes, message: bytes) -> Request:
    """A request of two header blocks, of which ``timeout`` says the time that is left, and a framed message."""
    headers = fields + timeout
    data = frame(DATA, END_STREAM, 0, message[:FRAME_MAX])[:5]  # a longer message is sent in parts
    frames = (frame(HEADERS, END_HEADERS, 0, headers)[:5], headers + data, message)
    return Request(method, fields, headers, message, frames)


def _name(code: int) -> str:
    return ERRORS[code] if code < len(ERRORS) else f"code {code}"


def _demand(kept: object, what: str) -> None:
    """What follows a violation of the protocol cannot be told apart, so it ends the connection."""
    if not kept:
        raise ValueError(what)


class _Usual(t.NamedTuple):
    """A reply in three frames. ``layout`` splits it into the ``fixed`` parts, three stream numbers and the message."""

    layout: struct.Struct
    fixed: tuple[bytes, ...]
    framed: int  # bytes in its DATA frame


@functools.lru_cache(maxsize=64)
def _usual(headers: bytes, size: int, trailers: bytes) -> _Usual | None:
    """A reply with these header blocks and a framed message of ``size`` bytes; None if it needs more frames."""
    if not headers or max(len(headers), size, len(trailers)) > FRAME_MAX:
        return None
    fixed = (
        frame(HEADERS, END_HEADERS, 0, headers)[:5],
        headers + frame(DATA, 0, 0, bytes(size))[:5],
        MESSAGE.pack(0, size - 5),
        frame(HEADERS, END_HEADERS | END_STREAM, 0, trailers)[:5],
        trailers,
    )
    return _Usual(struct.Struct(f">5sI{len(headers) + 5}sI5s{size - 5}s5sI{len(trailers)}s"), fixed, size)


class Owner(t.Protocol):
    """Who has the calls that wait for room on a connection."""

    waiting: deque[Call]

    def room(self) -> None:
        """There may be room for waiting calls."""

    def again(self, call: Call, why: str, *, refused: bool) -> None:
        """The server has not begun with a call that was sent: it ``refused``, or closes after calls before this one."""

    def closing(self, connection: Connection) -> None:
        """The connection takes no new calls any more."""


class Connection(asyncio.Protocol):
    """One HTTP/2 connection and the calls on it.

    ``answered`` is set once the server has sent its settings, or the connection is lost. ``why`` says why it takes no
    new calls, empty while it does; ``lost`` is true from its end on.
    """

    def __init__(self, owner: Owner) -> None:
        self.loop = asyncio.get_running_loop()
        self.transport: asyncio.Transport | None = None
        self.calls: dict[int, Call] = {}
        self.answered = asyncio.Event()
        self.why = ""
        self.lost = False
        self._owner = owner
        self._waiting = owner.waiting
        self._next_stream = 1
        self._rest = b""  # of what was received: the beginning of a frame
        self._out: list[bytes] = []
        self._flushing = False  # _flush() is going to run
        self._head = b""  # the header block that last began a reply
        self._usual: _Usual | None = None
        self._parts: dict[int, Call] = {}  # of which a part is still to be sent
        self._window = WINDOW_DEFAULT  # what we may send on the connection, in bytes
        self._stream_window = WINDOW_DEFAULT
        self.max_streams = WINDOW_MAX
        self._unacknowledged = 0  # bytes received since the last WINDOW_UPDATE of ours
        self._block = b""  # of a HEADERS frame that CONTINUATION frames go on with
        self._block_flags = 0
        self._block_stream = 0
        self._decoder = hpack.Decoder()
        self._decoder.header_table_size = 0
        self._decoder.max_allowed_table_size = 0
        self._known: dict[bytes, dict[str, str]] = {}
        self._frames: dict[int, Callable[[int, int, bytes], None]] = {
            DATA: self._data,
            HEADERS: self._header_block,
            CONTINUATION: self._continuation,
            RST_STREAM: self._reset,
            SETTINGS: self._settings,
            PUSH_PROMISE: self._push,
            PING: self._ping,
            GOAWAY: self._goaway,
            WINDOW_UPDATE: self._window_update,
        }

    # --- asyncio's side

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Greet the server."""
        self.transport = t.cast(asyncio.Transport, transport)
        settings = ((HEADER_TABLE_SIZE, 0), (ENABLE_PUSH, 0), (INITIAL_WINDOW_SIZE, WINDOW_GIVEN))
        self.transport.write(
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
            + frame(SETTINGS, 0, 0, b"".join(_SETTING.pack(*setting) for setting in settings))
            + frame(WINDOW_UPDATE, 0, 0, (WINDOW_GIVEN - WINDOW_DEFAULT).to_bytes(4, "big"))
        )

    def connection_lost(self, exc: Exception | None) -> None:
        """Fail the calls under way."""
        self.end(self.why or f"the connection was lost ({exc or 'closed by the server'})")

    def end(self, why: str) -> None:
        """Drop the connection and fail its calls; ``why`` is what they say. Does nothing the second time."""
        if self.lost:
            return
        self.lost = True
        self.why = why
        self.answered.set()
        if self.transport:
            self.transport.abort()
        calls, self.calls = self.calls, {}
        for call in calls.values():
            call.end(Unreachable(why, method=call.method, sent=not call.left))
        self._owner.closing(self)

    def _close(self, why: str) -> None:
        """Take no new calls; the last of those under way ends the connection."""
        self.why = why
        self._owner.closing(self)

    def data_received(self, data: bytes) -> None:
        """Handle whole frames, and keep the rest."""
        if self.lost:
            return
        self._flushing = True
        try:
            self._read(data)
        except Exception as error:  # whatever it was: what follows can no longer be told apart
            if self.transport:
                self.transport.write(frame(GOAWAY, 0, 0, bytes(4) + PROTOCOL_ERROR.to_bytes(4, "big")))
            self.end(f"the server violates HTTP/2 ({type(error).__name__}: {error})")
        self._flush()

    def _read(self, data: bytes) -> None:
        data = self._rest + data  # no copy where there is no rest
        position, end, tried = 0, len(data), -1
        while end - position >= 9 and not self.lost:
            first, flags, stream = _FRAME.unpack_from(data, position)
            length, kind = first >> 8, first & 0xFF
            if flags == END_HEADERS and position != tried:
                position = tried = self._read_usual(data, position)
                continue
            if length > FRAME_MAX:
                raise ValueError(f"a frame of {length} bytes")
            until = position + 9 + length
            if until > end:
                break
            if self._block_stream and kind != CONTINUATION:
                raise ValueError("a header block was interrupted")
            handler = self._frames.get(kind)
            if handler:
                handler(flags, stream & STREAM_MAX, data[position + 9 : until])
            position = until
        self._rest = data[position:]

    def _read_usual(self, data: bytes, position: int) -> int:
        """Handle whole replies that look like the last good one, without taking them apart; where the last ends.

        This is only a shortcut: the handlers of the frames would do the same.
        """
        if self._usual is None or self._block_stream or self._waiting or self.why:
            return position
        layout, fixed, framed = self._usual
        calls, now, size, count = self.calls, self.loop.time(), layout.size, 0
        unpack = layout.unpack_from
        for begin in range(position, len(data) - size + 1, size):
            head, stream, middle, second, prefix, reply, tail, third, trailers = unpack(data, begin)
            if (head, middle, prefix, tail, trailers) != fixed or not stream == second == third:
                break
            call = calls.get(stream)
            if call is None or call.left or call.reply or call.deadline <= now:
                break
            del calls[stream]
            count += 1
            call.reply = reply
            call.end()
        self._acknowledge(count * framed)
        if self._waiting:
            self._room()
        return position + count * size

    # --- calls

    def send(self, call: Call) -> bool:
        """Send a call; False where the server takes no more at the same time. What no window has room for follows."""
        calls = self.calls
        if len(calls) >= self.max_streams:
            return False
        stream = self._next_stream
        self._next_stream = stream + 2
        calls[stream] = call
        size = len(call.request.message)
        if size <= self._window and size <= self._stream_window and size <= FRAME_MAX:
            self._window -= size
            self._out.append(stream.to_bytes(4, "big").join(call.request.frames))
            if not self._flushing:
                self._write()
        else:
            self._write(frame(HEADERS, END_HEADERS, stream, call.request.headers))
            call.left, call.sent_at = size, math.inf
            self._parts[stream] = call
            self._send_parts()
        return True

    def _window_of(self, call: Call) -> int:
        """How many more bytes the server takes on the stream of a call."""
        return self._stream_window + call.granted - (len(call.request.message) - call.left)

    def _send_parts(self) -> None:
        """Send what the windows let pass of the requests that did not fit."""
        for stream, call in list(self._parts.items()):
            while call.left and (size := min(call.left, self._window_of(call), self._window, FRAME_MAX)) > 0:
                start = len(call.request.message) - call.left
                call.left -= size
                self._window -= size
                ended = 0 if call.left else END_STREAM
                self._write(frame(DATA, ended, stream, call.request.message[start : start + size]))
            if not call.left:
                del self._parts[stream]
                call.sent_at = self.loop.time()

    def _write(self, *data: bytes) -> None:
        """Queue bytes; what one turn of the loop queues leaves in one system call."""
        if not self._flushing:
            self._flushing = True
            self.loop.call_soon(self._flush)
        self._out += data

    def _flush(self) -> None:
        self._flushing = False
        if self._out and self.transport and not self.lost:
            self.transport.write(b"".join(self._out))
        self._out.clear()

    def _take(self, stream: int) -> Call | None:
        """The call of a stream that is over; None where it was over before."""
        call = self.calls.pop(stream, None)
        if call is None:
            _demand(stream % 2 and stream < self._next_stream, f"a frame on stream {stream}, which was never opened")
        elif call.left:
            del self._parts[stream]
        return call

    def _room(self) -> None:
        """Calls are over: others may begin, or the connection may end."""
        if self._waiting:
            self._owner.room()
        if self.why and not self.calls:
            self.end(self.why)

    def _cancel(self, stream: int) -> None:
        """Tell the server that nobody waits for a call any more."""
        self._take(stream)
        self._write(frame(RST_STREAM, 0, stream, CANCEL.to_bytes(4, "big")))

    def expire(self, now: float) -> float:
        """End the calls whose deadline has passed or for which nobody waits; when the next one is due."""
        for stream in [stream for stream, call in self.calls.items() if call.deadline <= now or call.over]:
            self.calls[stream].expire()
            self._cancel(stream)
        if self._next_stream > STREAM_LAST and not self.why:
            self._close("the connection has run out of stream ids")
        self._room()
        return min((call.deadline for call in self.calls.values()), default=math.inf)

    def _finish(self, stream: int, trailers: dict[str, str], block: bytes = b"") -> None:
        call = self.calls.get(stream)
        if call is None or call.left:  # a server may answer before it has the whole request
            self._take(stream)
            if call is None:
                return
            self._write(frame(RST_STREAM, 0, stream, CANCEL.to_bytes(4, "big")))
        else:
            del self.calls[stream]
        if self._waiting or self.why:
            self._room()
        if call.over:
            return
        status = trailers.get("grpc-status")
        if call.deadline <= self.loop.time():
            call.expire()
        elif status == "0":
            if call.reply[:5] == MESSAGE.pack(0, max(0, len(call.reply) - 5)):  # one whole message
                self._usual = _usual(self._head, len(call.reply), block)
                call.reply = call.reply[5:]
                call.end()
            else:
                call.end(classify("INTERNAL", "the reply is an incomplete message", call.method))
        elif status is None:
            call.end(_of_http(trailers.get(":status", "200"), call.method))
        else:
            known = "UNKNOWN" if status.isdecimal() else "INTERNAL"
            code = CODES[int(status)] if status.isdecimal() and int(status) < len(CODES) else known
            call.end(classify(code, urllib.parse.unquote(trailers.get("grpc-message", "")), call.method))

    # --- frames

    def _acknowledge(self, received: int) -> None:
        self._unacknowledged += received
        if self._unacknowledged > WINDOW_GIVEN // 2:
            self._write(frame(WINDOW_UPDATE, 0, 0, self._unacknowledged.to_bytes(4, "big")))
            self._unacknowledged = 0

    def _data(self, flags: int, stream: int, payload: bytes) -> None:
        self._acknowledge(len(payload))
        if flags & PADDED:
            payload = _unpadded(payload)
        call = self.calls.get(stream)
        if call is None:
            self._take(stream)
            return
        if len(call.reply) + len(payload) > untrusted.REPLY + 5:
            call.end(too_large(call.method))
            self._cancel(stream)
            self._room()
            return
        call.reply = call.reply or bytearray()  # which grows in place
        call.reply += payload
        if flags & END_STREAM:
            self._finish(stream, {})

    def _header_block(self, flags: int, stream: int, payload: bytes) -> None:
        if flags & PADDED:
            payload = _unpadded(payload)
        if flags & PRIORITY:
            payload = payload[5:]
        if not flags & END_HEADERS:
            self._block, self._block_flags, self._block_stream = payload, flags, stream
            return
        headers = self._known.get(payload)
        if headers is None:
            headers = {str(name): str(value) for name, value in self._decoder.decode(payload)}
            if len(self._known) < 1000:
                self._known[payload] = headers
        if flags & END_STREAM:
            self._finish(stream, headers, payload)
        elif headers.get(":status") == "200":
            self._head = payload
        elif "grpc-status" not in headers:
            self._no_reply(stream, headers.get(":status", ""))

    def _no_reply(self, stream: int, status: str) -> None:
        """HTTP's own refusal, with a page that nobody reads."""
        call = self.calls.get(stream)
        if call is not None:
            call.end(_of_http(status, call.method))
            self._cancel(stream)
            self._room()

    def _continuation(self, flags: int, stream: int, payload: bytes) -> None:
        _demand(stream == self._block_stream and stream, "CONTINUATION without HEADERS")
        self._block += payload
        _demand(len(self._block) <= HEADERS_MAX, f"headers of more than {HEADERS_MAX} bytes")
        if flags & END_HEADERS:
            self._block_stream = 0
            self._header_block(self._block_flags & END_STREAM | END_HEADERS, stream, self._block)

    def _reset(self, _flags: int, stream: int, payload: bytes) -> None:
        _demand(len(payload) == 4, "RST_STREAM of the wrong size")
        call = self._take(stream)
        if call is None:
            return
        code = int.from_bytes(payload, "big")
        name = _name(code)
        why = f"Received RST_STREAM with error code {code} ({name})"  # as gRPC says it
        if name == "REFUSED_STREAM":  # not begun (RFC 9113, 8.7)
            self._owner.again(call, why, refused=True)
            if call.refusals > 1:
                return  # gRPC's server may still count a call that has ended: wait for another end, or the next look
        elif name == "CANCEL" and call.deadline <= self.loop.time():  # the server keeps the deadline too
            call.expire()
        else:
            call.end(classify(OF_RESET.get(name, "INTERNAL"), why, call.method))
        self._room()

    def _settings(self, flags: int, stream: int, payload: bytes) -> None:
        _demand(not stream and not (flags & ACK and payload), "SETTINGS on a stream")
        if flags & ACK:
            return
        for name, value in _SETTING.iter_unpack(payload):
            if name == MAX_CONCURRENT_STREAMS:
                self.max_streams = value
            elif name == ENABLE_PUSH:
                _demand(not value, "the server set ENABLE_PUSH")
            elif name == INITIAL_WINDOW_SIZE:
                _demand(value <= WINDOW_MAX, f"a window of {value} bytes")
                self._stream_window = value
                for call in self.calls.values():
                    _demand(self._window_of(call) <= WINDOW_MAX, "a call's window is too large")
        self._write(frame(SETTINGS, ACK, 0))
        self.answered.set()
        self._send_parts()
        self._room()

    def _push(self, _flags: int, _stream: int, _payload: bytes) -> None:
        raise ValueError("PUSH_PROMISE although push is disabled")

    def _ping(self, flags: int, stream: int, payload: bytes) -> None:
        _demand(not stream and len(payload) == 8, "an invalid PING")
        if not flags & ACK:
            self._write(frame(PING, ACK, 0, payload))

    def _goaway(self, _flags: int, stream: int, payload: bytes) -> None:
        _demand(not stream and len(payload) >= 8, "an invalid GOAWAY")
        last = int.from_bytes(payload[:4], "big") & STREAM_MAX
        text = untrusted.line(payload[8:200].decode(errors="replace"))
        code = _name(int.from_bytes(payload[4:8], "big"))
        self._close(f"the server closed the connection ({code}{text and ': '}{text})")
        for number in [number for number in reversed(self.calls) if number > last]:
            call = self._take(number)
            if call is not None:
                self._owner.again(call, self.why, refused=not last)
        self._room()

    def _window_update(self, _flags: int, stream: int, payload: bytes) -> None:
        more = int.from_bytes(payload, "big")
        if len(payload) != 4 or not 0 < more <= WINDOW_MAX:
            raise ValueError(f"a window that grows by {more} bytes")
        if stream:
            call = self.calls.get(stream)
            if call is None:
                self._take(stream)
                return
            call.granted += more
            _demand(self._window_of(call) <= WINDOW_MAX, "a call's window is too large")
        else:
            self._window += more
            _demand(self._window <= WINDOW_MAX, "the connection's window is too large")
        if self._parts:
            self._send_parts()


def _unpadded(payload: bytes) -> bytes:
    _demand(payload and payload[0] < len(payload), "padding longer than the frame")
    return payload[1 : len(payload) - payload[0]]


def _of_http(status: str, method: str) -> WarrenError:
    """What a reply without gRPC's status is, by HTTP's and in gRPC's words."""
    if status == "200":
        return classify("UNKNOWN", "No status received", method)
    return classify(OF_HTTP.get(status, "UNKNOWN"), f"Received http2 header with status: {status}", method)
