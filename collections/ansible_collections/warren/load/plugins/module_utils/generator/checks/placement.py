# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where a run's containers belong: replicas on any node, and one of each global service on each ready node."""

from __future__ import annotations

import dataclasses
import typing as t
from collections import Counter

from ...text.units import pluralize, truncate_list
from ..polling.observing import is_active, ready_workers
from ..workload import GLOBAL

if t.TYPE_CHECKING:
    from collections.abc import Iterable

    from ...records.events import CreateSent
    from ...records.messages import ContainerRecord, NodeRecord, ServiceRecord

MAX_NODES = 3  # maximum number of nodes that are reported individually

Sizes = dict[str, "int | None"]
"""The replica count of each service, by name. It is None for a global service."""


class Slot(t.NamedTuple):
    """Containers that are counted together: all of a replicated service, or those of a global service on one node."""

    service: str
    node: str = ""


def size_of(service: ServiceRecord) -> int | None:
    return None if service.mode == GLOBAL else service.replicas


def journaled_size(create: CreateSent) -> int | None:
    return None if create.mode == GLOBAL else create.replicas


def slot_of(record: ContainerRecord, sizes: Sizes) -> Slot:
    return Slot(record.service_name, record.node_id if sizes.get(record.service_name, 0) is None else "")


def slots(sizes: Sizes, ready: Iterable[str]) -> dict[Slot, int]:
    """Return how many containers each slot needs while the nodes in ``ready`` are ready."""
    nodes = sorted(ready)
    replicated = {Slot(name): size for name, size in sizes.items() if size is not None}
    return replicated | {Slot(name, node): 1 for name, size in sizes.items() if size is None for node in nodes}


@dataclasses.dataclass(frozen=True)
class Spread:
    """The nodes, and the containers that each global service had on them, at one poll."""

    listed: frozenset[str]
    ready: frozenset[str]
    containers: dict[str, Counter[str]]  # the number of active containers, by service id and node

    @classmethod
    def of(cls, service_ids: Iterable[str], nodes: list[NodeRecord], records: Iterable[ContainerRecord]) -> Spread:
        containers = {service_id: Counter[str]() for service_id in service_ids}
        for record in records:
            if record.service_id in containers and is_active(record):
                containers[record.service_id][record.node_id] += 1
        return cls(frozenset(node.id for node in nodes), frozenset(ready_workers(nodes)), containers)

    def skipped(self, service_id: str) -> frozenset[str]:
        """Return the ready nodes on which the service has no container."""
        return self.ready - self.containers[service_id].keys()

    def surplus(self, service_id: str) -> Counter[str]:
        """Return the service's containers, by node, beyond one on a ready node and none on any other."""
        return self.containers[service_id] - Counter(self.ready)

    @property
    def follows_nodes(self) -> bool:
        """Whether every ready node has a container of each service, and no other node has any."""
        return all(nodes.keys() == self.ready for nodes in self.containers.values())


def describe_skipped_nodes(skipped: Iterable[Slot]) -> list[str]:
    """Return a message that names the ready nodes on which global services have no container, if there are any."""
    skipped = list(skipped)
    nodes, services = sorted({slot.node for slot in skipped}), {slot.service for slot in skipped}
    if not skipped:
        return []
    verb = "skipped" if len(nodes) <= MAX_NODES else "skipped, or has not yet reached,"  # a backlog affects many nodes
    return [
        f"The scheduler {verb} {truncate_list(nodes, MAX_NODES)}, which {'is' if len(nodes) == 1 else 'are'} ready: "
        f"{pluralize(len(services), 'global service')} got no container there."
    ]
