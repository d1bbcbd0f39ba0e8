# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An HTTP/2 server on a real socket that says to each request what a test writes, frame by frame."""

from __future__ import annotations

import asyncio
import contextlib
import ssl
import struct
import typing as t

import hpack

from ansible_collections.warren.load.plugins.module_utils.api.http2 import (
    ACK,
    CODES,
    DATA,
    END_HEADERS,
    END_STREAM,
    GOAWAY,
    HEADERS,
    PING,
    RST_STREAM,
    SETTINGS,
    frame,
)

PREFACE = len(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")


def block(**fields: str) -> bytes:
    """Headers that no table has to keep; ``grpc_status`` is ``grpc-status``, ``status`` HTTP's own."""
    names = {"status": ":status"}
    tuples = [
        hpack.NeverIndexedHeaderTuple(names.get(name, name.replace("_", "-")), value) for name, value in fields.items()
    ]
    return hpack.Encoder().encode(tuples)


def settings(*pairs: int) -> bytes:
    """A SETTINGS frame of name, value, name, value, …"""
    return frame(SETTINGS, 0, 0, struct.pack(">" + "HI" * (len(pairs) // 2), *pairs))


def goaway(last: int, code: int = 0, text: bytes = b"") -> bytes:
    """The server takes no streams above ``last``."""
    return frame(GOAWAY, 0, 0, last.to_bytes(4) + code.to_bytes(4) + text)


def reset(stream: int, code: int) -> bytes:
    """The server gives up a stream."""
    return frame(RST_STREAM, 0, stream, code.to_bytes(4))


def reply(stream: int, message: bytes = b"", status: str = "OK", **trailers: str) -> bytes:
    """A whole gRPC reply."""
    return (
        frame(HEADERS, END_HEADERS, stream, block(status="200", content_type="application/grpc"))
        + frame(DATA, 0, stream, b"\x00" + len(message).to_bytes(4) + message)
        + frame(HEADERS, END_HEADERS | END_STREAM, stream, block(grpc_status=str(CODES.index(status)), **trailers))
    )


class Peer:
    """A client's connection: ``number`` counts them from 0, ``received`` has the bytes of each stream's request."""

    def __init__(self, number: int, writer: asyncio.StreamWriter) -> None:
        self.number = number
        self.received: dict[int, int] = {}
        self.heard: list[tuple[int, int, int, bytes]] = []  # kind, flags, stream, payload
        self._writer = writer

    def say(self, *frames: bytes) -> None:
        self._writer.write(b"".join(frames))

    def hang_up(self) -> None:
        self._writer.close()


class Http2Server:
    """Calls ``answer(peer, stream)`` for each whole request; ``greeting`` is what it says first."""

    def __init__(
        self,
        answer: t.Callable[[Peer, int], object],
        greeting: bytes = settings(),
        tls: ssl.SSLContext | None = None,
    ) -> None:
        self.peers: list[Peer] = []
        self.address = ""
        self._answer = answer
        self._greeting = greeting
        self._tls = tls

    @contextlib.asynccontextmanager
    async def running(self) -> t.AsyncIterator[Http2Server]:
        """If it has run before, it listens on the same port."""
        port = int(self.address.rpartition(":")[2] or 0)
        server = await asyncio.start_server(self._serve, "127.0.0.1", port, ssl=self._tls)
        self.address = f"127.0.0.1:{server.sockets[0].getsockname()[1]}"
        try:
            yield self
        finally:
            server.close()
            for peer in self.peers:
                peer.hang_up()

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        peer = Peer(len(self.peers), writer)
        self.peers.append(peer)
        with contextlib.suppress(asyncio.IncompleteReadError, ConnectionError, ssl.SSLError):
            await reader.readexactly(PREFACE)
            peer.say(self._greeting)
            while True:
                head = await reader.readexactly(9)
                kind, flags, stream = head[3], head[4], int.from_bytes(head[5:])
                payload = await reader.readexactly(int.from_bytes(head[:3]))
                peer.heard.append((kind, flags, stream, payload))
                if kind in (SETTINGS, PING) and not flags & ACK:
                    peer.say(frame(kind, ACK, 0, payload if kind == PING else b""))
                elif kind == DATA:
                    peer.received[stream] = peer.received.get(stream, 0) + len(payload)
                    if flags & END_STREAM:
                        self._answer(peer, stream)
        writer.close()
