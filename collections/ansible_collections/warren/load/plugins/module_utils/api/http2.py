# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A minimal HTTP/2 client connection for unary gRPC calls.

It implements only the parts of HTTP/2 (RFC 9113) that unary calls need. The dynamic header table is disabled
(SETTINGS_HEADER_TABLE_SIZE 0), so identical header blocks mean identical headers and each block is decoded only once.
This module exists for speed: framing one call costs 3 µs of CPU here, against 150 µs with h2 and 100 µs with jh2.
"""

from __future__ import annotations

import asyncio
import functools
import math
import struct
import typing as t
import urllib.parse

from ..text import untrusted
from .call import Call, Request
from .errors import AlreadyDeleted, Unreachable, WarrenError, classify, too_large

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
ERRORS = _ERROR_NAMES.split()  # HTTP/2 error names, indexed by error code
PROTOCOL_ERROR, REFUSED_STREAM, CANCEL = 1, 7, 8
WINDOW_MAX = STREAM_MAX = 2**31 - 1
# A connection takes no new calls after this stream id, which is safely below the highest id that HTTP/2 allows.
STREAM_LAST = STREAM_MAX - (1 << 21)
WINDOW_DEFAULT = 65535
RECEIVE_WINDOW = WINDOW_MAX  # our receive window: bytes that a server may send before it needs a WINDOW_UPDATE
FRAME_MAX = 16384  # maximum frame payload, in bytes
HEADERS_MAX = 65536  # maximum size of a reply's headers, in bytes

_CODE_NAMES = (
    "OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED "
    "RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS "
    "UNAUTHENTICATED"
)
CODES = _CODE_NAMES.split()  # gRPC status names, indexed by status code
# The next two tables give the gRPC status for each RST_STREAM error and for each HTTP status that a proxy may send.
# An unlisted RST_STREAM error becomes INTERNAL, and an unlisted HTTP status becomes UNKNOWN.
STATUS_BY_RESET_ERROR = {
    "REFUSED_STREAM": "UNAVAILABLE",
    "CANCEL": "CANCELLED",
    "ENHANCE_YOUR_CALM": "RESOURCE_EXHAUSTED",
    "INADEQUATE_SECURITY": "PERMISSION_DENIED",
}
STATUS_BY_HTTP_CODE = {
    "400": "INTERNAL",
    "401": "UNAUTHENTICATED",
    "403": "PERMISSION_DENIED",
    "404": "UNIMPLEMENTED",
    "429": "UNAVAILABLE",
    "502": "UNAVAILABLE",
    "503": "UNAVAILABLE",
    "504": "UNAVAILABLE",
}

_FRAME = struct.Struct(">IBI")  # frame header: length (24 bits) and type (8 bits), flags, stream id
MESSAGE = struct.Struct(">BI")  # gRPC message prefix: compressed flag, message length
_SETTING = struct.Struct(">HI")


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    """Encode an HTTP/2 frame: the 9-byte header followed by the payload."""
    return _FRAME.pack(len(payload) << 8 | kind, flags, stream) + payload


def request(method: str, fields: bytes, timeout: bytes, message: bytes) -> Request:
    """Build a Request from its encoded parts: the headers, the grpc-timeout header and the length-prefixed message."""
    headers = fields + timeout
    # A message that does not fit into one frame is sent in parts, without using these prebuilt frames.
    data = frame(DATA, END_STREAM, 0, message[:FRAME_MAX])[:5]  # the DATA frame's header up to the stream id
    frames = (frame(HEADERS, END_HEADERS, 0, headers)[:5], headers + data, message)
    return Request(method, fields, headers, message, frames)


def _error_name(code: int) -> str:
    return ERRORS[code] if code < len(ERRORS) else f"code {code}"


def _require(condition: object, violation: str) -> None:
    """Raise ValueError for an HTTP/2 protocol violation unless ``condition`` holds. The error ends the connection."""
    if not condition:
        raise ValueError(violation)


class _ReplyTemplate(t.NamedTuple):
    """The byte layout of a typical reply (HEADERS, DATA, trailers), used to decode similar replies quickly.

    ``layout`` unpacks a reply into its stream ids, its message, and the bytes that do not vary between replies. A reply
    matches the template if those bytes equal ``fixed``.
    """

    layout: struct.Struct
    fixed: tuple[bytes, ...]
    framed: int  # payload size of the reply's DATA frame, in bytes


@functools.lru_cache(maxsize=64)
def _reply_template(headers: bytes, size: int, trailers: bytes) -> _ReplyTemplate | None:
    """Return the template for a reply with these header blocks and ``size`` bytes of DATA.

    Return None if the reply does not fit into three frames.
    """
    if not headers or max(len(headers), size, len(trailers)) > FRAME_MAX:
        return None
    fixed = (
        frame(HEADERS, END_HEADERS, 0, headers)[:5],
        headers + frame(DATA, 0, 0, bytes(size))[:5],
        MESSAGE.pack(0, size - 5),
        frame(HEADERS, END_HEADERS | END_STREAM, 0, trailers)[:5],
        trailers,
    )
    return _ReplyTemplate(struct.Struct(f">5sI{len(headers) + 5}sI5s{size - 5}s5sI{len(trailers)}s"), fixed, size)


class ConnectionOwner(t.Protocol):
    """The client that owns a connection and queues the calls that the connection cannot take yet."""

    waiting: deque[Call]

    def room(self) -> None:
        """Notify the owner that the connection may have free streams again, so that it can send its queued calls."""

    def again(self, call: Call, why: str, *, refused: bool) -> None:
        """Retry a call that the server did not process.

        ``refused`` is true if the server refused the call's stream, or closed the connection (GOAWAY) without
        processing any call.
        """

    def closing(self, connection: Http2Connection) -> None:
        """Stop using ``connection`` for new calls."""


class Http2Connection(asyncio.Protocol):
    """One HTTP/2 connection and its calls in flight.

    The ``answered`` event is set when the server's SETTINGS frame arrives or the connection is lost. ``why`` is empty
    while the connection accepts new calls, and afterwards holds the reason it stopped. ``lost`` is true once the
    connection has ended.
    """

    def __init__(self, owner: ConnectionOwner) -> None:
        self.loop = asyncio.get_running_loop()
        self.transport: asyncio.Transport | None = None
        self.calls: dict[int, Call] = {}
        self.answered = asyncio.Event()
        self.why = ""
        self.lost = False
        self._owner = owner
        self._waiting = owner.waiting
        self._next_stream = 1
        self._leftover = b""  # received bytes of an incomplete frame
        self._send_buffer: list[bytes] = []
        self._flushing = False  # whether _flush() is already scheduled
        self._last_headers = b""  # the header block of the most recent reply
        self._reply_template: _ReplyTemplate | None = None
        self._partly_sent: dict[int, Call] = {}  # calls whose request is only partly sent, by stream id
        self._window = WINDOW_DEFAULT  # the connection's send window, in bytes
        self._stream_window = WINDOW_DEFAULT
        self.max_streams = WINDOW_MAX
        self._unacknowledged = 0  # bytes received since we last sent a WINDOW_UPDATE
        self._block = b""  # an incomplete header block that is waiting for CONTINUATION frames
        self._block_flags = 0
        self._block_stream = 0
        self._decoder = hpack.Decoder()
        self._decoder.header_table_size = 0
        self._decoder.max_allowed_table_size = 0
        self._header_cache: dict[bytes, dict[str, str]] = {}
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

    # --- asyncio protocol callbacks

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Send the HTTP/2 connection preface, our settings and our receive window."""
        self.transport = t.cast(asyncio.Transport, transport)
        settings = ((HEADER_TABLE_SIZE, 0), (ENABLE_PUSH, 0), (INITIAL_WINDOW_SIZE, RECEIVE_WINDOW))
        self.transport.write(
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
            + frame(SETTINGS, 0, 0, b"".join(_SETTING.pack(*setting) for setting in settings))
            + frame(WINDOW_UPDATE, 0, 0, (RECEIVE_WINDOW - WINDOW_DEFAULT).to_bytes(4, "big"))
        )

    def connection_lost(self, exc: Exception | None) -> None:
        """Fail all calls in flight."""
        self.end(self.why or f"the connection was lost ({exc or 'closed by the server'})")

    def end(self, why: str) -> None:
        """Drop the connection and fail its calls with the message ``why``. Do nothing if already dropped."""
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

    def _start_draining(self, why: str) -> None:
        """Stop taking new calls. The connection ends when the last call in flight finishes."""
        self.why = why
        self._owner.closing(self)

    def data_received(self, data: bytes) -> None:
        """Process all complete frames, and buffer the remaining bytes."""
        if self.lost:
            return
        self._flushing = True
        try:
            self._read(data)
        except Exception as error:  # after any error, the rest of the byte stream cannot be parsed reliably
            if self.transport:
                self.transport.write(frame(GOAWAY, 0, 0, bytes(4) + PROTOCOL_ERROR.to_bytes(4, "big")))
            self.end(f"the server violates HTTP/2 ({type(error).__name__}: {error})")
        self._flush()

    def _read(self, data: bytes) -> None:
        data = self._leftover + data  # does not copy if nothing was left over
        position, end, fast_path_tried_at = 0, len(data), -1
        while end - position >= 9 and not self.lost:
            length_and_kind, flags, stream = _FRAME.unpack_from(data, position)
            length, kind = length_and_kind >> 8, length_and_kind & 0xFF
            if flags == END_HEADERS and position != fast_path_tried_at:
                position = fast_path_tried_at = self._read_fast_path(data, position)
                continue
            if length > FRAME_MAX:
                raise ValueError(f"a frame of {length} bytes")
            frame_end = position + 9 + length
            if frame_end > end:
                break
            if self._block_stream and kind != CONTINUATION:
                raise ValueError("a header block was interrupted")
            handler = self._frames.get(kind)
            if handler:
                handler(flags, stream & STREAM_MAX, data[position + 9 : frame_end])
            position = frame_end
        self._leftover = data[position:]

    def _read_fast_path(self, data: bytes, position: int) -> int:
        """Decode consecutive replies that match the byte layout of the last successful reply, and complete their calls.

        Return the offset just past the last reply handled. This is purely an optimization that bypasses the frame
        parser.
        """
        if self._reply_template is None or self._block_stream or self._waiting or self.why:
            return position
        layout, fixed, data_size = self._reply_template
        calls, now, size, count = self.calls, self.loop.time(), layout.size, 0
        unpack = layout.unpack_from
        for begin in range(position, len(data) - size + 1, size):
            head, stream, middle, data_stream, prefix, reply, tail, trailer_stream, trailers = unpack(data, begin)
            if (head, middle, prefix, tail, trailers) != fixed or not stream == data_stream == trailer_stream:
                break
            call = calls.get(stream)
            if call is None or call.left or call.reply or call.deadline <= now:
                break
            del calls[stream]
            count += 1
            call.reply = reply
            call.end()
        self._acknowledge(count * data_size)
        if self._waiting:
            self._on_streams_freed()
        return position + count * size

    # --- sending, cancelling and completing calls

    def send(self, call: Call) -> bool:
        """Send a call and return True, or return False if the server's limit on concurrent streams is reached.

        Data that exceeds the flow-control windows is sent later.
        """
        calls = self.calls
        if len(calls) >= self.max_streams:
            return False
        stream = self._next_stream
        self._next_stream = stream + 2
        calls[stream] = call
        size = len(call.request.message)
        if size <= self._window and size <= self._stream_window and size <= FRAME_MAX:
            self._window -= size
            self._send_buffer.append(stream.to_bytes(4, "big").join(call.request.frames))
            if not self._flushing:
                self._write()
        else:
            self._write(frame(HEADERS, END_HEADERS, stream, call.request.headers))
            call.left, call.sent_at = size, math.inf
            self._partly_sent[stream] = call
            self._send_parts()
        return True

    def _send_window(self, call: Call) -> int:
        """Return the remaining send window of a call's stream, in bytes."""
        return self._stream_window + call.granted - (len(call.request.message) - call.left)

    def _send_parts(self) -> None:
        """Send as much of the partly sent requests as the flow-control windows allow."""
        for stream, call in list(self._partly_sent.items()):
            while call.left and (size := min(call.left, self._send_window(call), self._window, FRAME_MAX)) > 0:
                start = len(call.request.message) - call.left
                call.left -= size
                self._window -= size
                flags = 0 if call.left else END_STREAM
                self._write(frame(DATA, flags, stream, call.request.message[start : start + size]))
            if not call.left:
                del self._partly_sent[stream]
                call.sent_at = self.loop.time()

    def _write(self, *data: bytes) -> None:
        """Queue bytes for sending. All bytes queued in one event loop iteration are sent in one system call."""
        if not self._flushing:
            self._flushing = True
            self.loop.call_soon(self._flush)
        self._send_buffer += data

    def _flush(self) -> None:
        self._flushing = False
        if self._send_buffer and self.transport and not self.lost:
            self.transport.write(b"".join(self._send_buffer))
        self._send_buffer.clear()

    def _pop_call(self, stream: int) -> Call | None:
        """Remove and return the call on a finished stream, or return None if the call was already removed."""
        call = self.calls.pop(stream, None)
        if call is None:
            _require(stream % 2 and stream < self._next_stream, f"a frame on stream {stream}, which was never opened")
        elif call.left:
            del self._partly_sent[stream]
        return call

    def _on_streams_freed(self) -> None:
        """Send queued calls now that streams are free, or end a closing connection that has no calls left."""
        if self._waiting:
            self._owner.room()
        if self.why and not self.calls:
            self.end(self.why)

    def _cancel(self, stream: int) -> None:
        """Remove a stream's call and send RST_STREAM (CANCEL) to the server."""
        self._pop_call(stream)
        self._write(frame(RST_STREAM, 0, stream, CANCEL.to_bytes(4, "big")))

    def expire(self, now: float) -> float:
        """End the calls that have timed out or were cancelled. Return the earliest remaining deadline."""
        for stream in [stream for stream, call in self.calls.items() if call.deadline <= now or call.over]:
            self.calls[stream].expire()
            self._cancel(stream)
        if self._next_stream > STREAM_LAST and not self.why:
            self._start_draining("the connection has run out of stream ids")
        self._on_streams_freed()
        return min((call.deadline for call in self.calls.values()), default=math.inf)

    def _finish(self, stream: int, trailers: dict[str, str], block: bytes = b"") -> None:
        call = self.calls.get(stream)
        if call is None or call.left:  # a server may answer before it has the whole request
            self._pop_call(stream)
            if call is None:
                return
            self._write(frame(RST_STREAM, 0, stream, CANCEL.to_bytes(4, "big")))
        else:
            del self.calls[stream]
        if self._waiting or self.why:
            self._on_streams_freed()
        if call.over:
            return
        status = trailers.get("grpc-status")
        if call.deadline <= self.loop.time():
            call.expire()
        elif status == "0":
            # Check that the reply is exactly one complete message: its length must match its prefix.
            if call.reply[:5] == MESSAGE.pack(0, max(0, len(call.reply) - 5)):
                self._reply_template = _reply_template(self._last_headers, len(call.reply), block)
                call.reply = call.reply[5:]
                call.end()
            else:
                call.end(classify("INTERNAL", "the reply is an incomplete message", call.method))
        elif status is None:
            call.end(_http_error(trailers.get(":status", "200"), call.method))
        else:
            fallback_code = "UNKNOWN" if status.isdecimal() else "INTERNAL"
            code = CODES[int(status)] if status.isdecimal() and int(status) < len(CODES) else fallback_code
            error = classify(code, urllib.parse.unquote(trailers.get("grpc-message", "")), call.method)
            call.reply = b""
            call.end(None if isinstance(error, AlreadyDeleted) else error)

    # --- handling received frames

    def _acknowledge(self, received: int) -> None:
        self._unacknowledged += received
        if self._unacknowledged > RECEIVE_WINDOW // 2:
            self._write(frame(WINDOW_UPDATE, 0, 0, self._unacknowledged.to_bytes(4, "big")))
            self._unacknowledged = 0

    def _data(self, flags: int, stream: int, payload: bytes) -> None:
        self._acknowledge(len(payload))
        if flags & PADDED:
            payload = _unpadded(payload)
        call = self.calls.get(stream)
        if call is None:
            self._pop_call(stream)
            return
        if len(call.reply) + len(payload) > untrusted.MAX_REPLY_BYTES + 5:
            call.end(too_large(call.method))
            self._cancel(stream)
            self._on_streams_freed()
            return
        call.reply = call.reply or bytearray()  # a bytearray grows in place, without copying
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
        headers = self._header_cache.get(payload)
        if headers is None:
            headers = {str(name): str(value) for name, value in self._decoder.decode(payload)}
            if len(self._header_cache) < 1000:
                self._header_cache[payload] = headers
        if flags & END_STREAM:
            self._finish(stream, headers, payload)
        elif headers.get(":status") == "200":
            self._last_headers = payload
        elif "grpc-status" not in headers:
            self._fail_with_http_status(stream, headers.get(":status", ""))

    def _fail_with_http_status(self, stream: int, status: str) -> None:
        """Fail a call that received a plain HTTP error instead of a gRPC reply. The response body is ignored."""
        call = self.calls.get(stream)
        if call is not None:
            call.end(_http_error(status, call.method))
            self._cancel(stream)
            self._on_streams_freed()

    def _continuation(self, flags: int, stream: int, payload: bytes) -> None:
        _require(stream == self._block_stream and stream, "CONTINUATION without HEADERS")
        self._block += payload
        _require(len(self._block) <= HEADERS_MAX, f"headers of more than {HEADERS_MAX} bytes")
        if flags & END_HEADERS:
            self._block_stream = 0
            self._header_block(self._block_flags & END_STREAM | END_HEADERS, stream, self._block)

    def _reset(self, _flags: int, stream: int, payload: bytes) -> None:
        _require(len(payload) == 4, "RST_STREAM of the wrong size")
        call = self._pop_call(stream)
        if call is None:
            return
        code = int.from_bytes(payload, "big")
        name = _error_name(code)
        why = f"Received RST_STREAM with error code {code} ({name})"  # same wording as the gRPC library
        if name == "REFUSED_STREAM":  # the server did not process the call (RFC 9113, 8.7)
            self._owner.again(call, why, refused=True)
            if call.refusals > 1:
                # Delay this retry, because the server may still count a finished call against its stream limit.
                # The refused call is retried when another call ends, or at the next deadline check.
                return
        elif name == "CANCEL" and call.deadline <= self.loop.time():  # the server also enforces the deadline
            call.expire()
        else:
            call.end(classify(STATUS_BY_RESET_ERROR.get(name, "INTERNAL"), why, call.method))
        self._on_streams_freed()

    def _settings(self, flags: int, stream: int, payload: bytes) -> None:
        _require(not stream and not (flags & ACK and payload), "SETTINGS on a stream")
        if flags & ACK:
            return
        for name, value in _SETTING.iter_unpack(payload):
            if name == MAX_CONCURRENT_STREAMS:
                self.max_streams = value
            elif name == ENABLE_PUSH:
                _require(not value, "the server set ENABLE_PUSH")
            elif name == INITIAL_WINDOW_SIZE:
                _require(value <= WINDOW_MAX, f"a window of {value} bytes")
                self._stream_window = value
                for call in self.calls.values():
                    _require(self._send_window(call) <= WINDOW_MAX, "a call's window is too large")
        self._write(frame(SETTINGS, ACK, 0))
        self.answered.set()
        self._send_parts()
        self._on_streams_freed()

    def _push(self, _flags: int, _stream: int, _payload: bytes) -> None:
        raise ValueError("PUSH_PROMISE although push is disabled")

    def _ping(self, flags: int, stream: int, payload: bytes) -> None:
        _require(not stream and len(payload) == 8, "an invalid PING")
        if not flags & ACK:
            self._write(frame(PING, ACK, 0, payload))

    def _goaway(self, _flags: int, stream: int, payload: bytes) -> None:
        _require(not stream and len(payload) >= 8, "an invalid GOAWAY")
        last_stream = int.from_bytes(payload[:4], "big") & STREAM_MAX
        text = untrusted.sanitise_line(payload[8:200].decode(errors="replace"))
        code = _error_name(int.from_bytes(payload[4:8], "big"))
        self._start_draining(f"the server closed the connection ({code}{text and ': '}{text})")
        for stream_id in [stream_id for stream_id in reversed(self.calls) if stream_id > last_stream]:
            call = self._pop_call(stream_id)
            if call is not None:
                self._owner.again(call, self.why, refused=not last_stream)
        self._on_streams_freed()

    def _window_update(self, _flags: int, stream: int, payload: bytes) -> None:
        increment = int.from_bytes(payload, "big")
        if len(payload) != 4 or not 0 < increment <= WINDOW_MAX:
            raise ValueError(f"a window that grows by {increment} bytes")
        if stream:
            call = self.calls.get(stream)
            if call is None:
                self._pop_call(stream)
                return
            call.granted += increment
            _require(self._send_window(call) <= WINDOW_MAX, "a call's window is too large")
        else:
            self._window += increment
            _require(self._window <= WINDOW_MAX, "the connection's window is too large")
        if self._partly_sent:
            self._send_parts()


def _unpadded(payload: bytes) -> bytes:
    _require(payload and payload[0] < len(payload), "padding longer than the frame")
    return payload[1 : len(payload) - payload[0]]


def _http_error(status: str, method: str) -> WarrenError:
    """Return the error for a reply without grpc-status, based on its HTTP status and worded like gRPC's error."""
    if status == "200":
        return classify("UNKNOWN", "No status received", method)
    return classify(STATUS_BY_HTTP_CODE.get(status, "UNKNOWN"), f"Received http2 header with status: {status}", method)
