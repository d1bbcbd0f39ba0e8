# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A port in front of the sandbox's registry, which counts what a worker asks and can hold back the answers."""

from __future__ import annotations

import asyncio
import contextlib
import re
from collections.abc import AsyncIterator, Awaitable, Callable

CHUNK_BYTES = 1 << 16
# Every pull begins by looking up the tag, even if containerd has all of the image. Later requests name a digest.
_LOOKUP = re.compile(rb"^(?:HEAD|GET) /v2/\S+/manifests/[\w.-]+[ ?]", re.MULTILINE)


class RegistryRelay:
    """Passes requests on while ``is_open`` is set. ``image`` is the name under which a worker pulls through it."""

    def __init__(self, image: str) -> None:
        self._registry, _slash, self._repository = image.rpartition(":")[0].partition("/")
        self._tasks: set[asyncio.Task[object]] = set()
        self.is_open = asyncio.Event()
        self.image = ""
        self.lookups = 0

    @contextlib.asynccontextmanager
    async def serving(self) -> AsyncIterator[RegistryRelay]:
        server = await asyncio.start_server(self._connect, "127.0.0.1", 0)
        # Not the tag `latest`, which a worker may well look up again for each container.
        self.image = f"127.0.0.1:{server.sockets[0].getsockname()[1]}/{self._repository}:1.0.0"
        try:
            yield self
        finally:
            server.close()
            for task in self._tasks:
                task.cancel()
            await asyncio.gather(*self._tasks, return_exceptions=True)

    async def _connect(self, requests: asyncio.StreamReader, worker: asyncio.StreamWriter) -> None:
        host, _colon, port = self._registry.partition(":")
        try:
            answers, registry = await asyncio.open_connection(host, int(port))
        except OSError:
            worker.close()
            return
        self._tasks.add(asyncio.create_task(copy(requests, registry, self._count_lookups)))
        self._tasks.add(asyncio.create_task(copy(answers, worker, lambda _chunk: self.is_open.wait())))

    async def _count_lookups(self, chunk: bytes) -> None:
        self.lookups += len(_LOOKUP.findall(chunk))


async def copy(
    source: asyncio.StreamReader,
    target: asyncio.StreamWriter,
    before: Callable[[bytes], Awaitable[object]] | None = None,
) -> None:
    """Pass on one direction of a connection until it ends. Each chunk waits for ``before``."""
    with contextlib.closing(target), contextlib.suppress(OSError):
        while chunk := await source.read(CHUNK_BYTES):
            if before:
                await before(chunk)
            target.write(chunk)
            await target.drain()
