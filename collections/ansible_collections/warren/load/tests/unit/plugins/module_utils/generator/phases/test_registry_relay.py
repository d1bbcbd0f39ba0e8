# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The relay in front of the sandbox's registry."""

from __future__ import annotations

import asyncio

from ansible_collections.warren.load.plugins.module_utils.generator.phases.worker_trials.registry_relay import (
    RegistryRelay,
)

PULL = (
    b"HEAD /v2/sleep/manifests/1.0.0 HTTP/1.1\r\n",
    b"GET /v2/sleep/manifests/sha256:ab12 HTTP/1.1\r\n",
    b"GET /v2/sleep/blobs/sha256:cd34 HTTP/1.1\r\n",
)


def test_a_pull_is_one_lookup_and_waits_for_the_relay_to_open():
    async def main():
        asked = asyncio.Event()

        async def echo(reader, writer):
            while line := await reader.readline():
                writer.write(line)
                asked.set()
            writer.close()

        registry = await asyncio.start_server(echo, "127.0.0.1", 0)
        async with RegistryRelay(f"127.0.0.1:{registry.sockets[0].getsockname()[1]}/sleep:latest").serving() as relay:
            address, name = relay.image.split("/")
            reader, writer = await asyncio.open_connection(*address.split(":"))
            writer.write(b"".join(PULL))
            await asked.wait()
            answer = asyncio.create_task(reader.readexactly(sum(map(len, PULL))))
            await asyncio.sleep(0.05)
            assert not answer.done()
            relay.is_open.set()
            assert (name, await answer, relay.lookups) == ("sleep:1.0.0", b"".join(PULL), 1)
            writer.close()
        registry.close()

    asyncio.run(main())
