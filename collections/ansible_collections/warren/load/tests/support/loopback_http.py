# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An HTTP server on loopback, for the APIs that tests put there."""

from __future__ import annotations

import contextlib
import socketserver
import threading
import typing as t
from http.server import BaseHTTPRequestHandler, SimpleHTTPRequestHandler, ThreadingHTTPServer  # noqa: TID251

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from pathlib import Path


class LoopbackServer(ThreadingHTTPServer):
    """Listens on a free port of 127.0.0.1."""

    daemon_threads = True
    # By default five connections wait to be accepted; the sixth is made a second later, when its SYN is sent again.
    request_queue_size = 128

    def __init__(self, handler: Callable[..., BaseHTTPRequestHandler]) -> None:
        super().__init__(("127.0.0.1", 0), handler)

    def server_bind(self) -> None:
        """Bind without HTTPServer's reverse lookup of the address, which can take over a minute on macOS."""
        socketserver.TCPServer.server_bind(self)
        self.server_name, self.server_port = self.socket.getsockname()


@contextlib.contextmanager
def serving(handler: type[BaseHTTPRequestHandler]) -> Iterator[str]:
    """The address of a server that answers by ``handler``, for as long as it is needed."""
    server = LoopbackServer(handler)
    thread = threading.Thread(target=server.serve_forever, daemon=True)
    thread.start()
    try:
        yield f"http://127.0.0.1:{server.server_port}"
    finally:
        server.shutdown()
        server.server_close()
        thread.join()


@contextlib.contextmanager
def package_index(folder: Path) -> Iterator[dict[str, str]]:
    """The variables that make pip and uv take packages from there alone, where each has a folder of files."""

    class Files(SimpleHTTPRequestHandler):
        """Lists of files are all that a package index needs."""

        def __init__(self, *arguments: t.Any) -> None:
            super().__init__(*arguments, directory=str(folder))

    with serving(Files) as address:
        settings = {"INDEX_URL": address, "FIND_LINKS": "", "CONFIG_FILE": "/dev/null", "NO_CACHE_DIR": "1"}
        own = {f"PIP_{name}": value for name, value in settings.items()}
        yield {**own, "UV_DEFAULT_INDEX": address, "UV_NO_CACHE": "1"}
