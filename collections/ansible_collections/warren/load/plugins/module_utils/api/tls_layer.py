# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A TLS layer between an asyncio socket transport and a protocol.

asyncio's own TLS layer ends every read with an exception, which adds measurable CPU time to each call. OpenSSL still
performs all the checks that the SSLContext specifies.
"""

from __future__ import annotations

import asyncio
import ssl
import typing as t

RECORD = 16384  # maximum plaintext bytes in one TLS record (RFC 8446, 5.1)
MAX_BUFFER = 16 * RECORD  # maximum bytes to read from the socket at once


class TlsLayer(asyncio.BufferedProtocol):
    """Acts as the socket's protocol and, once the TLS handshake is done, as the transport of the ``inner`` protocol.

    An ssl.SSLError drops the connection and is passed to ``inner.connection_lost()``.
    """

    _socket: asyncio.Transport

    def __init__(self, inner: asyncio.Protocol, context: ssl.SSLContext, name: str) -> None:
        self._inner = inner
        self._incoming, self._outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._incoming, self._outgoing, server_hostname=name)
        self._buffer = memoryview(bytearray(RECORD // 4))  # grows, so that idle connections stay small
        self._handshake_done = False
        self._error: ssl.SSLError | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Start the TLS handshake."""
        self._socket = t.cast("asyncio.Transport", transport)
        self.buffer_updated(0)

    def connection_lost(self, exc: Exception | None) -> None:
        """Pass the TLS error or socket error to the inner protocol."""
        self._inner.connection_lost(self._error or exc)

    def get_buffer(self, sizehint: int) -> memoryview:
        """Return the buffer that asyncio reads socket data into."""
        return self._buffer

    def buffer_updated(self, nbytes: int) -> None:
        """Advance the handshake, then decrypt all complete TLS records and pass them to the inner protocol."""
        self._incoming.write(self._buffer[:nbytes])
        if nbytes == len(self._buffer) < MAX_BUFFER:
            self._buffer = memoryview(bytearray(2 * nbytes))
        records: list[bytes] = []
        must_close = False
        try:
            if not self._handshake_done:
                self._tls.do_handshake()
                self._handshake_done = True
                self._inner.connection_made(t.cast("asyncio.Transport", self))
            while self._incoming.pending and not must_close:
                records.append(self._tls.read(RECORD))
                must_close = not records[-1]  # an empty read means that the peer sent close_notify
        except ssl.SSLWantReadError:
            pass
        except ssl.SSLError as error:
            self._error, must_close = error, True
        if self._outgoing.pending > 0:
            self._socket.write(self._outgoing.read())
        if must_close:
            self.abort()  # asyncio calls connection_lost() in the next loop iteration
        if records:
            self._inner.data_received(b"".join(records))

    def write(self, data: bytes) -> None:
        """Encrypt and send ``data``, unless the connection is closing."""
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
