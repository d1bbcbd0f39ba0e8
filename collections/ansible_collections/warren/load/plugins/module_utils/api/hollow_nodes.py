# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The node records of hollow workers that share a cluster with real workloads.

Warren has no call that cordons a node. But its scheduler picks nodes by role, and registering a node again replaces its
record. A node is therefore withdrawn by registering it with a role that the scheduler ignores.
"""

from __future__ import annotations

import asyncio
import contextlib
import typing as t

from .errors import NotFound
from .schema import message

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Iterable

    from google.protobuf.message import Message

    from ..records.messages import NodeRecord

SCHEDULABLE_ROLES = ("worker", "hybrid")
WITHDRAWN = "withdrawn"
HOLLOW_LABEL = "warren.load/hollow"
DISPLACED_LABEL = "warren.load/withdrawn-for"  # the services whose replicas Warren had placed on a hollow worker
AT_ONCE = 16


def is_schedulable(node: NodeRecord) -> bool:
    return node.role in SCHEDULABLE_ROLES and node.status == "ready"


def is_numbered(node_id: str, prefix: str) -> bool:
    """Return whether a node id is that of a worker in a fleet with this prefix."""
    return bool(prefix) and node_id.startswith(prefix) and node_id[len(prefix) :].isdigit()


def displaced_services(nodes: Iterable[NodeRecord]) -> list[str]:
    """Return the names of the services for which running hollow workers have withdrawn."""
    labels = (node.labels.get(DISPLACED_LABEL, "") for node in nodes if node.status == "ready")
    return sorted({name for label in labels for name in label.split(",") if name})


async def withdraw(
    write: Callable[[str, Message], Awaitable[object]], nodes: Iterable[NodeRecord], displaced: Iterable[str] = ()
) -> None:
    """Keep the scheduler from placing more containers on ``nodes``. Raises WarrenError.

    A heartbeat that is in flight can write the old role back, so list the nodes again before relying on the result.
    """
    labels = {DISPLACED_LABEL: names} if (names := ",".join(sorted(displaced))) else {}
    await write_all(
        write,
        "RegisterNode",
        (
            message("RegisterNodeRequest")(
                id=node.id,
                role=WITHDRAWN,
                address=node.address,
                resources=node.resources,
                labels={**node.labels, **labels},
            )
            for node in nodes
        ),
    )


async def write_all(
    write: Callable[[str, Message], Awaitable[object]], method: str, requests: Iterable[Message]
) -> None:
    """Send the requests, a few at a time. Raises the first WarrenError, once no call is in flight any more."""
    unsent_requests = iter(requests)

    async def sender() -> None:
        for request in unsent_requests:
            with contextlib.suppress(NotFound):
                await write(method, request)

    for error in await asyncio.gather(*(sender() for _sender in range(AT_ONCE)), return_exceptions=True):
        if error is not None:
            raise error
