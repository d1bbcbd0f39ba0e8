# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read services back from the leader, and compare each reply with the ledger."""

from __future__ import annotations

import math
import time
import typing as t
from collections import Counter

from ...api import members
from ...api.errors import NotFound
from ...api.schema import message
from ...records import events as ev
from ...records.measurements.checks import Race, RacedService, RacingWrite
from ...text.secret_values import REMOVED
from .fields import FieldDifference, describe, visible_variables
from .reply_checks import MAX_EXAMPLES
from .writer import RPCS
from .writes import DELETE, UPDATE, Contradiction

if t.TYPE_CHECKING:
    from ...api.client import Client
    from ...api.cluster import Cluster
    from ...records.messages import ServiceRecord
    from .writer import Writer
    from .writes import WrittenService


class WrongReply(t.NamedTuple):
    method: str
    service: WrittenService
    record: ServiceRecord | None
    contradiction: Contradiction
    at: float

    @property
    def last_write(self) -> str:
        write = self.contradiction.write
        return f"an update of the {' and '.join(write.fields)}" if write.kind == UPDATE else RPCS[write.kind]

    def text(self) -> str:
        if self.contradiction.differences:
            result = f"returned {describe(self.contradiction.differences)}"
        else:
            result = "still found it" if self.contradiction.write.kind == DELETE else "did not find it"
        if self.method == self.last_write:
            return f"{self.method} of {self.service.name} {result}"
        return f"After {self.last_write} of {self.service.name}, {self.method} {result}"

    def event(self) -> ev.WrongReply:
        return ev.WrongReply(
            at=self.at,
            name=self.service.name,
            method=self.method,
            differences=self.contradiction.differences,
            container="",
            found=self.record is not None,
        )

    def race_example(self) -> Race:
        writes = sorted(self.contradiction.race or (), key=lambda write: write.sent)
        rows = [
            RacingWrite(
                kind=write.kind,
                fields=write.fields,
                outcome=write.outcome,
                sent=round(1e3 * (write.sent - writes[0].sent), 1),
                answered=round(1e3 * (write.answered - writes[0].sent), 1),
            )
            for write in writes
        ]
        record = None
        if self.record:
            visible = visible_variables(self.record.name)
            env = {key: value if key in visible else REMOVED for key, value in sorted(self.record.env.items())}
            record = RacedService(image=self.record.image, env=env)
        return Race(service=self.service.name, writes=rows, record=record)


class Readings:
    """``wrong`` has the replies that contradict the ledger, and ``raced`` those that overlapping writes explain."""

    def __init__(self, cluster: Cluster, leader: Client, writer: Writer) -> None:
        self._cluster = cluster
        self._leader = leader
        self._writer = writer
        self.count = 0
        self.wrong: list[WrongReply] = []
        self.raced: list[WrongReply] = []

    async def get(self, service: WrittenService, key: str = "id") -> ServiceRecord | None:
        """Read a service by "id" or "name", check the reply and return it. Raises WarrenError."""
        sent, request = self._writer.now(), message("GetServiceRequest")(**{key: getattr(service, key)})
        try:
            record: ServiceRecord | None = (await self._leader.call("GetService", request)).service
        except NotFound:
            record = None
        method = "GetService" if key == "id" else "GetService by name"
        wrong = service.contradiction(record, sent, self._writer.now())
        if record is not None and record.id != service.id:
            # The name's former owner is a stale reply.
            former = self._writer.ledger.by_id.get(record.id)
            stale = key == "name" and former is not None and former.name == service.name
            other_id = [FieldDifference("id", repr(record.id), repr(service.id))]
            wrong = Contradiction(-math.inf, math.inf, service.writes[-1], other_id, stale)
        self.add(method, service, record, wrong)
        return record

    def add(
        self, method: str, service: WrittenService, record: ServiceRecord | None, wrong: Contradiction | None
    ) -> None:
        self.count += 1
        if wrong:
            (self.raced if wrong.race else self.wrong).append(WrongReply(method, service, record, wrong, time.time()))

    async def reach_the_leader(self) -> bool:
        """Return whether every call reaches the leader. A single address may be a load balancer's."""
        cluster = self._cluster
        info, manager = await self._leader.call("GetClusterInfo"), cluster.managers[self._leader.name]
        servers = {server.id: server.address for server in info.servers}
        if len(servers) == 1:
            return True
        if len(cluster.managers) > 1:
            return bool(manager.raft_address == info.leader_addr)
        candidate = members.Listed(manager.name, manager.api_address, None, cluster.resolved[manager.name].certificate)
        identified = members.match([candidate], servers).get(manager.name) == info.leader_id
        return identified and members.on_one_host(manager.api_address, info.leader_addr)

    def judged(self, *, led_throughout: bool) -> list[WrongReply]:
        """Return the wrong replies, without the stale ones if a follower may have answered."""
        return [reply for reply in self.wrong if led_throughout or not reply.contradiction.stale]


def typical(replies: t.Sequence[WrongReply]) -> list[WrongReply]:
    """Return the first reply with each mistake, the most frequent mistake first.

    Only the first wrong reply about a service counts, because after it nothing says what the service should be.
    """
    replies = list({reply.service.name: reply for reply in reversed(replies)}.values())[::-1]

    def mistake(reply: WrongReply) -> object:
        fields = [difference.field.partition(".")[0] for difference in reply.contradiction.differences]
        return tuple(dict.fromkeys(fields)) or reply.record is None

    first_by_mistake = {mistake(reply): reply for reply in reversed(replies)}
    return [first_by_mistake[kind] for kind, _count in Counter(map(mistake, replies)).most_common(MAX_EXAMPLES)]
