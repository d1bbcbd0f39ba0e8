# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hand back the replicas of services that no load test created, which a hollow worker would never run.

Warren would put the replacement on a hollow worker again, so all hollow workers of the cluster are withdrawn first,
also those of other processes. They go on reporting the load, because Warren would move it to the real workers if they
went down. The run sees the withdrawal in the node records, deletes its services, and stops the workers.
"""

from __future__ import annotations

import asyncio
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import hollow_nodes
from ansible_collections.warren.load.plugins.module_utils.api.errors import NotFound
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.records.run_names import is_foreign
from ansible_collections.warren.load.plugins.module_utils.text.untrusted import sanitise_line

if t.TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from ansible_collections.warren.load.plugins.module_utils.api.client import Client
    from ansible_collections.warren.load.plugins.module_utils.records.messages import NodeRecord

    from .hollow import ForeignContainer


class ForeignReplicas:
    def __init__(self, say: Callable[[str], None]) -> None:
        self._say = say
        self._names: dict[str, str] = {}  # by service id; empty if the service needs no replicas handed back
        self._lock = asyncio.Lock()

    async def hand_back(self, client: Client, node_id: str, containers: Sequence[ForeignContainer]) -> None:
        """Hand back the replicas among a worker's foreign containers. Raises WarrenError.

        Call this after each poll, because it may take several attempts.
        """
        async with self._lock:
            replicas = [
                container for container in containers if await self._replicated_service(client, container.service_id)
            ]
            if not replicas:
                return
            if nodes := await _schedulable_hollow_nodes(client):
                names = sorted({self._names[replica.service_id] for replica in replicas})
                self._say(sanitise_line(f"Withdrawing all hollow workers: {node_id} got a replica of {names[0]}."))
                await hollow_nodes.withdraw(client.call, nodes, names)
                if await _schedulable_hollow_nodes(client):
                    return
            request = message("UpdateContainerStatusRequest")
            failures = (
                request(container_id=replica.id, node_id=node_id, actual_state="failed") for replica in replicas
            )
            await hollow_nodes.write_all(client.call, "UpdateContainerStatus", failures)

    async def _replicated_service(self, client: Client, service_id: str) -> str:
        """Return the name of a foreign service, or "" if it is global or has been deleted."""
        if service_id not in self._names:
            try:
                service = (await client.call("GetService", message("GetServiceRequest")(id=service_id))).service
            except NotFound:
                self._names[service_id] = ""
            else:
                replicated = service.mode != "global" and is_foreign(service.name)
                self._names[service_id] = service.name or service_id if replicated else ""
        return self._names[service_id]


async def _schedulable_hollow_nodes(client: Client) -> list[NodeRecord]:
    nodes = (await client.call("ListNodes")).nodes
    return [node for node in nodes if hollow_nodes.HOLLOW_LABEL in node.labels and hollow_nodes.is_schedulable(node)]
