# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read a manager's profiles and its counters during a round."""

from __future__ import annotations

import contextlib
import http.client
import re
import socket
import time
import typing as t

from ...node.profiler import download
from ...text import untrusted
from .side import TIMEOUT, Side

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator

    from .spec import Tree

MAX_CPU_SECONDS = 3600
_ERRORS = (OSError, http.client.HTTPException, download.CaptureError)


class RoundProfiler:
    """Adds profiles to the side's files. ``captures`` lists them, and ``unavailable`` says why any is missing."""

    def __init__(self, side: Side) -> None:
        self._side = side
        self.captures: list[Tree] = []
        self.unavailable: list[str] = []

    async def allocated(self) -> float | None:
        """Return the bytes that the manager has allocated since its start, or None if its metrics do not say."""
        return await self._metric(b"go_memstats_alloc_bytes_total")

    async def commits(self) -> float | None:
        """Return the manager's Raft commits since its start, or None if its metrics do not say."""
        return await self._metric(b"warren_raft_commit_duration_seconds_count")

    async def _metric(self, name: bytes) -> float | None:
        match = re.search(rb"^%s (\d[\d.e+]*)$" % name, await self.page("/metrics"), re.MULTILINE)
        return float(match[1]) if match else None

    async def page(self, path: str) -> bytes:
        """Return a page of the manager's HTTP server, or b"" if that fails."""
        try:
            return await self._side.inside(lambda: _read_body(self._send_get(path)))
        except _ERRORS:
            return b""

    async def heap(self, moment: str, profile: str) -> None:
        """Save a heap profile, taken after a garbage collection. It also has all allocations since the start."""
        began = time.time()
        with self._noting_failure(profile):
            self._save(moment, profile, began, await self.page("/debug/pprof/heap?gc=1"))

    @contextlib.asynccontextmanager
    async def cpu(self, moment: str = "load") -> AsyncIterator[None]:
        """Save a CPU profile of the block. Go ends a profile early, and sends it, when the client stops writing."""
        began, connection = time.time(), None
        with self._noting_failure("cpu"):
            connection = await self._side.inside(
                lambda: self._send_get(f"/debug/pprof/profile?seconds={MAX_CPU_SECONDS}")
            )
        with connection or contextlib.nullcontext():
            yield
            if connection:
                with self._noting_failure("cpu"):
                    connection.shutdown(socket.SHUT_WR)
                    self._save(moment, "cpu", began, await self._side.inside(lambda: _read_body(connection)))

    def _send_get(self, path: str) -> socket.socket:
        host, _colon, port = self._side.spec["http_address"].rpartition(":")
        connection = socket.create_connection((host, int(port)), TIMEOUT)
        connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
        return connection

    @contextlib.contextmanager
    def _noting_failure(self, profile: str) -> t.Iterator[None]:
        try:
            yield
        except _ERRORS as error:
            self.unavailable.append(f"{self._side.spec['manager']['name']} has no {profile} profile: {error}.")

    def _save(self, moment: str, profile: str, began: float, content: bytes) -> None:
        download.check(content)
        process = self._side.spec["manager"]["name"]
        file = f"{process}-{moment}-{profile}.pb.gz"
        self._side.files[f"profiles/{file}"] = content
        names: Tree = {"process": process, "kind": "manager", "moment": moment, "profile": profile, "file": file}
        names |= {"from_start": True} if profile == "allocs" else {}
        self.captures.append(
            {**names, "began": began, "seconds": time.time() - began, "bytes": len(content), "top": None}
        )


def _read_body(connection: socket.socket) -> bytes:
    with connection, http.client.HTTPResponse(connection) as response:
        response.begin()
        if response.status != 200:
            raise download.CaptureError(f"the server answers {response.status}")
        return response.read(untrusted.MAX_PROFILE_BYTES)
