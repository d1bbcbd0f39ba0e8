# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The history of a whole run for the final checks, from one read of the journal.

A soak replaces hundreds of thousands of services. Those to which nothing happened are kept compressed.
"""

from __future__ import annotations

import itertools
import marshal
import math
import typing as t
import zlib

from ...records import events as ev
from ...records.digest import follower_of
from ...records.run_containers import ContainerTimes
from ...records.unreadable import UnreadableTally
from ..polling.record_watch import TimeKeeper
from .container_history import ContainerHistory, RunHistory, ServiceHistory
from .ledger import FAULT_PHASES

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from ...records.journal import Journal

SERVICES_PER_BLOCK = 50  # few enough that the repetitions of an id in a block's report are within gzip's window


class Block(t.NamedTuple):
    """Some uneventful services, and when the polls saw their containers change."""

    services: list[ServiceHistory]
    times: ContainerTimes


class WholeHistory:
    """``run`` and ``times`` have all but the uneventful services that went long ago. Those are in blocks()."""

    def __init__(self, events: Iterable[ev.Event] = ()) -> None:
        self.run = RunHistory(())
        self.unreadable = UnreadableTally()
        self.first_fault_at = math.inf
        self.listed_nodes: set[str] = set()
        self.removals: dict[str, float] = {}  # when each removed record of a failing service was last seen
        self._times = TimeKeeper()
        self._node_of: dict[str, str] = {}
        self._earlier_nodes: set[str] = set()
        self._blocks: list[bytes] = []
        self._unpacked: list[tuple[t.Any, ...]] = []
        for event in events:
            self.apply(event)

    @classmethod
    def of(cls, journal: Journal) -> WholeHistory:
        return follower_of(journal, cls)

    @property
    def times(self) -> ContainerTimes:
        return self._times.times()

    @property
    def used_nodes(self) -> set[str]:
        """The nodes on which the containers were last seen."""
        return {*self._earlier_nodes, *self._node_of.values()}

    def apply(self, event: ev.Event) -> None:
        self.run.apply(event)
        self._times.apply(event)
        if event.phase in FAULT_PHASES:
            self.first_fault_at = min(self.first_fault_at, event.t)
        match event:
            case ev.ContainersSeen():
                self._node_of |= event.nodes
            case ev.ContainersMoved():
                self._node_of |= event.to
            case ev.NodesChanged():
                self.listed_nodes.update(event.to)
            case ev.RecordsRemoved():
                for container_id, seen_at in event.last_seen.items():  # concurrent steps journal in any order
                    self.removals[container_id] = max(seen_at, self.removals.get(container_id, seen_at))

    def damaged(self, line: str) -> None:
        self.unreadable.add("journal.jsonl", line)

    def forget(self, service_id: str) -> None:
        service = self.run.take_out(service_id)
        if service is None or service.create is None:
            return
        self._earlier_nodes.update(self._node_of.pop(key) for key in service.ids if key in self._node_of)
        containers = [
            (item.id, item.node, item.came, item.ended, self._times.pop(item.id)) for item in service.containers
        ]
        service.containers = []  # they refer to the service, which would otherwise wait for the garbage collector
        created = service.name, service.create.t, service.replicas, service.is_global, service.number
        self._unpacked.append((service.id, created, service.deleted, service.running, containers))
        if len(self._unpacked) >= SERVICES_PER_BLOCK:
            self._blocks.append(zlib.compress(marshal.dumps(self._unpacked), 1))
            self._unpacked = []

    def blocks(self) -> Iterator[Block]:
        """Yield the services that ``run`` lacks, oldest first. A block is emptied when the next is asked for."""
        packed = (marshal.loads(zlib.decompress(block)) for block in self._blocks)
        for rows in itertools.chain(packed, [self._unpacked] if self._unpacked else []):
            block = _block_of(rows)
            yield block
            for service in block.services:
                service.containers = []

    def services(self) -> Iterator[ServiceHistory]:
        """Yield all services, in no particular order."""
        for block in self.blocks():
            yield from block.services
        yield from self.run.services.values()


def _block_of(rows: list[tuple[t.Any, ...]]) -> Block:
    services, came_at, ended_at, ran_at = [], {}, {}, {}
    for service_id, (name, sent, replicas, is_global, number), deleted, running, containers in rows:
        create = ev.CreateSent(service=name, replicas=replicas)
        create.t = sent
        service = ServiceHistory(
            service_id,
            create,
            deleted=deleted,
            running=running,
            name=name,
            replicas=replicas,
            is_global=is_global,
            failing=False,
            number=number,
        )
        services.append(service)
        for container_id, node, came, ended, ran in containers:
            service.ids.append(container_id)
            service.containers.append(ContainerHistory(container_id, service, node, came, ended))
            came_at[container_id] = came
            if ended is not None:
                ended_at[container_id] = ended
            if ran is not None:
                ran_at[container_id] = ran
    return Block(services, ContainerTimes(came=came_at, ended=ended_at, ran=ran_at))
