# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A relay that delays the controller's SSH connections, and counts their bytes. Not every kernel has netem."""

from __future__ import annotations

import asyncio
import collections
import contextlib
import functools
import os
import socket
import threading
from concurrent.futures import ThreadPoolExecutor

PORT = 2222  # on each host's address, in place of 22
ROUND_TRIP = 0.05


class SlowLink:
    """``sent`` has the bytes that went to each address."""

    def __init__(self) -> None:
        self.sent = collections.Counter[str]()
        self._loop = asyncio.new_event_loop()
        self._servers: dict[int, asyncio.Server] = {}
        threading.Thread(target=self._loop.run_forever, daemon=True).start()

    def serve(self, address: str, pid: int) -> None:
        """Relay to the sshd of the host whose namespaces ``pid`` holds."""
        if pid not in self._servers:
            with ThreadPoolExecutor(1) as thread:
                listener = thread.submit(_listen, address, pid).result()
            starting = asyncio.start_server(functools.partial(self._relay, address), sock=listener)
            self._servers[pid] = asyncio.run_coroutine_threadsafe(starting, self._loop).result()

    async def _relay(self, address: str, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError):
            from_host, to_host = await asyncio.open_connection(address, 22)
            await asyncio.gather(self._forward(reader, to_host, address), self._forward(from_host, writer, ""))

    async def _forward(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, receiver: str) -> None:
        writer.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, True)
        while data := await reader.read(2**20):
            self.sent[receiver] += len(data)
            self._loop.call_later(ROUND_TRIP / 2, writer.write, data)
        self._loop.call_later(ROUND_TRIP, writer.close)


def _listen(address: str, pid: int) -> socket.socket:
    """Listen inside a host. The calling thread stays in that host's network namespace."""
    with open(f"/proc/{pid}/ns/net", "rb") as namespace:
        os.setns(namespace, os.CLONE_NEWNET)
    return socket.create_server((address, PORT))
