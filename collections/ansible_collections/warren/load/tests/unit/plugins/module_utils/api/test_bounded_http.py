# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What one client can take of an HTTP port is bounded."""

from __future__ import annotations

import socket
import threading

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import bounded_http
from ansible_collections.warren.load.plugins.module_utils.api.bounded_http import BoundedHandler, BoundedServer

GOOD = b"GET / HTTP/1.1\r\nHost: x\r\n\r\n"


class Handler(BoundedHandler):
    def do_GET(self):  # noqa: N802
        self.send_response(204)
        self.end_headers()


@pytest.fixture
def address():
    server = BoundedServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    yield server.server_address
    server.shutdown()
    server.server_close()


def ask(address, *parts):
    """Everything that comes back; nothing where the server hangs up."""
    with socket.create_connection(address, 20) as link:
        try:
            for part in parts:
                link.sendall(part)
            return b"".join(iter(lambda: link.recv(1000), b""))
        except ConnectionError:
            return b""


def test_listening_looks_up_no_name(monkeypatch):
    monkeypatch.setattr(socket, "gethostbyaddr", lambda host: pytest.fail(f"looked up the name of {host}"))
    with BoundedServer(("127.0.0.1", 0), Handler) as server:
        assert (server.server_name, server.server_port) == server.socket.getsockname()


def test_a_request_has_a_size(address):
    assert b" 204 " in ask(address, GOOD)
    assert ask(address, b"GET /" + b"x" * bounded_http.MAX_REQUEST_BYTES) == b""
    assert ask(address, b"GET / HTTP/1.1\r\n", b"X: " + b"y" * bounded_http.MAX_REQUEST_BYTES) == b""


def test_who_says_nothing_makes_room(address):
    silent = [socket.create_connection(address, 20) for _number in range(bounded_http.MAX_CONNECTIONS + 5)]
    assert b" 204 " in ask(address, GOOD)
    assert silent[0].recv(1) == b""
    for link in silent:
        link.close()


def test_who_waits_too_long_is_sent_away(address, monkeypatch):
    monkeypatch.setattr(Handler, "timeout", 0.05)
    assert ask(address, b"GET /") == b""
