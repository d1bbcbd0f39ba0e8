# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Remove the records of the hollow (simulated) nodes that a capacity search has added. PRIVATE to the collection."""

from __future__ import annotations

import asyncio
import contextlib
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.errors import NotFound
from ansible_collections.warren.load.plugins.module_utils.api.schema import message

from .observing import Observer, ready_workers
from .workload import GLOBAL

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster

AT_ONCE = 16


async def remove(cluster: Cluster, unwanted: Callable[[str], bool]) -> None:
    """Remove the nodes for which ``unwanted(id)`` is true. Raise WarrenError on failure.

    Warren never deletes the container records of a removed node. So a node is kept if it has any, or if the scheduler
    may be about to give it one for a global service.
    """
    observer = Observer(cluster)
    nodes = [node for node in await observer.nodes() if unwanted(node.id)]
    if not nodes:
        return
    node_ids = {node.id for node in nodes}
    if any(service.mode == GLOBAL for service in await observer.services()):
        node_ids -= set(ready_workers(nodes))
    waiting = iter(sorted(node_ids - {one.node_id for one in await observer.containers()}))

    async def sender() -> None:
        for node_id in waiting:
            with contextlib.suppress(NotFound):
                await cluster.write("RemoveNode", message("RemoveNodeRequest")(id=node_id))

    await asyncio.gather(*(sender() for _sender in range(AT_ONCE)))
