# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An HTTP server for ports that untrusted clients can reach. It limits request size, idle time and connections.

Standard library only.
"""

from __future__ import annotations

import socket
import socketserver
import sys
import threading
import typing as t
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer  # noqa: TID251

if t.TYPE_CHECKING:
    import io
MAX_REQUEST_BYTES = 16 << 10  # maximum bytes of request line plus headers; the body is never read
IDLE_TIMEOUT = 30.0  # socket timeout for an idle client, in seconds
# At this many open connections, the server closes the oldest connection that has not yet sent a request.
MAX_CONNECTIONS = 64


class _LimitedReader:
    """A stream wrapper that limits how many bytes of a request can be read."""

    def __init__(self, stream: io.BufferedIOBase) -> None:
        self._stream = stream
        self.bytes_left = MAX_REQUEST_BYTES

    def readline(self, limit: int = -1) -> bytes:
        line: bytes = self._stream.readline(self.bytes_left if limit < 0 else min(limit, self.bytes_left))
        self.bytes_left -= len(line)
        if not self.bytes_left:
            raise TimeoutError("the request is too large")  # TimeoutError makes the handler close the connection
        return line

    def close(self) -> None:
        self._stream.close()


class BoundedHandler(BaseHTTPRequestHandler):
    """Handles requests without reading a body. Subclasses define the ``do_…`` methods."""

    timeout = IDLE_TIMEOUT
    server: BoundedServer

    def setup(self) -> None:
        """Wrap the input stream to limit the request size."""
        super().setup()
        self.rfile = t.cast("t.Any", _LimitedReader(self.rfile))

    def handle_one_request(self) -> None:
        """Reset the size limit, then handle the connection's next request."""
        t.cast("_LimitedReader", self.rfile).bytes_left = MAX_REQUEST_BYTES
        super().handle_one_request()

    def parse_request(self) -> bool:
        """Parse the request, and return whether it is valid. A valid one protects its connection from eviction."""
        is_valid = super().parse_request()
        if is_valid:
            self.server.mark_active(self.connection)
        return is_valid

    def log_message(self, format: str, *arguments: object) -> None:  # noqa: A002
        """Log nothing, because untrusted clients could otherwise fill the disk with log lines."""


class BoundedServer(ThreadingHTTPServer):
    """An HTTP server with one thread per connection and a limit on open connections."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, address: tuple[str, int], handler: type[BoundedHandler]) -> None:
        self._lock = threading.Lock()
        self._is_active: dict[socket.socket, bool] = {}  # connection -> whether it has sent a request
        super().__init__(address, handler)

    def server_bind(self) -> None:
        """Bind without HTTPServer's reverse lookup of the address, which can take over a minute on macOS."""
        socketserver.TCPServer.server_bind(self)
        self.server_name, self.server_port = self.socket.getsockname()[:2]

    def mark_active(self, connection: socket.socket) -> None:
        """Record that ``connection`` has sent a complete request."""
        with self._lock:
            if connection in self._is_active:
                self._is_active[connection] = True

    def verify_request(self, request: t.Any, client_address: object) -> bool:
        """Admit a new connection, closing an idle one if at the limit. Return False if all connections are busy."""
        with self._lock:
            if len(self._is_active) >= MAX_CONNECTIONS:
                idle_connection = next(
                    (connection for connection, active in self._is_active.items() if not active), None
                )
                if idle_connection is None:
                    return False
                del self._is_active[idle_connection]
                try:
                    idle_connection.shutdown(socket.SHUT_RDWR)  # this ends the idle connection's handler thread
                except OSError:
                    pass
            self._is_active[request] = False
        return True

    def shutdown_request(self, request: t.Any) -> None:
        """Close a connection and stop tracking it."""
        with self._lock:
            self._is_active.pop(request, None)
        super().shutdown_request(request)

    def handle_error(self, request: t.Any, client_address: object) -> None:
        """Ignore clients that hang up."""
        if not isinstance(sys.exc_info()[1], OSError):
            super().handle_error(request, client_address)
