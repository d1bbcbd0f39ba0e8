# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How hollow workers find the leader. They ask the managers, because a follower may refuse writes or forward them."""

from __future__ import annotations

import asyncio
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import members
from ansible_collections.warren.load.plugins.module_utils.api.channel import PLAINTEXT, Resolved, Security, resolve
from ansible_collections.warren.load.plugins.module_utils.api.client import Client
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError

TIMEOUT = 2.0  # real seconds that a manager has to answer


class LeaderSearch:
    """Asks only the ``managers``, which map Raft addresses to API addresses."""

    def __init__(self, managers: t.Mapping[str, str], security: Security) -> None:
        self._managers = managers
        self._security = security
        self._resolved: dict[str, Resolved] = {}
        self._clients: dict[str, Client] = {}

    async def resolved(self, address: str) -> Resolved:
        """Return the TLS settings for a manager, whose first certificate stays the trusted one. Raises WarrenError."""
        if address not in self._resolved:
            self._resolved[address] = await asyncio.to_thread(resolve, address, self._security)
        return self._resolved[address]

    async def find(self, *addresses: str) -> str | None:
        """Return the API address of the first manager to say that it leads. By default, all are asked at once."""
        questions = [asyncio.create_task(self._ask(address)) for address in addresses or set(self._managers.values())]
        try:
            for answer in asyncio.as_completed(questions):
                if leader := await answer:
                    return leader
            return None
        finally:
            for question in questions:
                question.cancel()
            await asyncio.gather(*questions, return_exceptions=True)

    async def _ask(self, address: str) -> str | None:
        """Return ``address`` if the manager there says that it leads, or else None."""
        try:
            if address not in self._clients:
                resolved = await self.resolved(address)
                self._clients[address] = Client(address, resolved, Dialect.CONTAINERS, own_connection=True)
            info = await self._clients[address].call("GetClusterInfo", timeout=TIMEOUT)
        except WarrenError:
            if address in self._clients:  # after a network partition, TCP would back off on this connection
                await self._clients.pop(address).close()
            return None
        if info.leader_addr in self._managers:
            return address if self._managers[info.leader_addr] == address else None
        listed_managers = [
            members.Listed(api, api, raft, self._resolved.get(api, PLAINTEXT).certificate)
            for raft, api in self._managers.items()
        ]
        raft_addresses = {server.id: server.address for server in info.servers}
        ids = await asyncio.to_thread(members.match, listed_managers, raft_addresses)
        return address if ids.get(address) == info.leader_id else None

    async def close(self) -> None:
        for client in self._clients.values():
            await client.close()
