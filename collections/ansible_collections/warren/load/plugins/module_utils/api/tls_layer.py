# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""TLS between a socket's transport and a protocol.

asyncio has such a layer, but it ends every read with an exception, which shows in the CPU of a call. OpenSSL makes all
checks here too, as the context says.
"""

from __future__ import annotations

import asyncio
import ssl
import typing as t

RECORD = 16384  # the most bytes in one record (RFC 8446, 5.1)


class TlsLayer(asyncio.BufferedProtocol):
    """The protocol of a socket, and the transport of ``inner`` once the handshake is done.

    An ssl.SSLError drops the connection, and goes to ``inner.connection_lost()``.
    """

    _socket: asyncio.Transport

    def __init__(self, inner: asyncio.Protocol, context: ssl.SSLContext, name: str) -> None:
        self._inner = inner
        self._incoming, self._outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._incoming, self._outgoing, server_hostname=name)
        self._buffer = memoryview(bytearray(16 * RECORD))
        self._proven = False
        self._error: ssl.SSLError | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Begin the handshake."""
        self._socket = t.cast("asyncio.Transport", transport)
        self.buffer_updated(0)

    def connection_lost(self, exc: Exception | None) -> None:
        """Pass the reason on."""
        self._inner.connection_lost(self._error or exc)

    def get_buffer(self, sizehint: int) -> memoryview:
        """Where the socket is read to."""
        return self._buffer

    def buffer_updated(self, nbytes: int) -> None:
        """Pass on what the whole records hold."""
        self._incoming.write(self._buffer[:nbytes])
        records: list[bytes] = []
        ended = False
        try:
            if not self._proven:
                self._tls.do_handshake()
                self._proven = True
                self._inner.connection_made(t.cast("asyncio.Transport", self))
            while self._incoming.pending and not ended:
                records.append(self._tls.read(RECORD))
                ended = not records[-1]  # close_notify
        except ssl.SSLWantReadError:
            pass
        except ssl.SSLError as error:
            self._error, ended = error, True
        if self._outgoing.pending > 0:
            self._socket.write(self._outgoing.read())
        if ended:
            self.abort()  # connection_lost() follows in the next turn of the loop
        if records:
            self._inner.data_received(b"".join(records))

    def write(self, data: bytes) -> None:
        """Send bytes, unless the connection is ending."""
        if self._socket.is_closing():
            return
        try:
            self._tls.write(data)
        except ssl.SSLError as error:
            self._error = error
            self.abort()
        else:
            self._socket.write(self._outgoing.read())

    def abort(self) -> None:
        """Drop the connection."""
        self._socket.abort()
