# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send the writes of canaries' scripts to the leader, and read each canary back after every write."""

from __future__ import annotations

import asyncio
import math
import time
import typing as t
from collections import Counter

from ...api import call_times
from ...api.errors import NotFound, WarrenError, is_timeout
from ...records.run_names import new_canary_name
from ...text.units import pluralize
from . import canaries, readings
from .canaries import RECREATE, Script
from .fields import differences
from .pairings import RESIZE, Rivals
from .writer import RPCS, Writer, WriteReply
from .writes import ACKNOWLEDGED, CREATE, DELETE, UPDATE, Contradiction, WrittenService

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Iterable

    from ...api.client import Client
    from ...api.cluster import Cluster
    from ...records.messages import ServiceRecord
    from ..engine.reporter import Reporter
    from .fields import Fields

CONCURRENCY = 4  # commits that queue up make an early answer easier to see
# Each stage starts no new canary after this many seconds. If commits are slow, a few canaries reveal an early reply.
CREATE_SECONDS, UPDATE_SECONDS, DELETE_SECONDS = 2.0, 1.5, 1.0
BY_NAME = 4  # every nth canary is also read by name


class _Abandoned(Exception):
    """The canary's id is not known to be ours, or its service is gone."""


class Lifecycles:
    def __init__(self, cluster: Cluster, leader: Client, run_id: str, reporter: Reporter, *, own_cluster: bool) -> None:
        self._leader = leader
        self._run_id = run_id
        self._reporter = reporter
        self._own_cluster = own_cluster
        self.writer = Writer(reporter)
        self.readings = readings.Readings(cluster, leader, self.writer)
        self.names: dict[int, str] = {}  # of the canaries whose script can go on, by number
        self._confirmed_ids: set[str] = set()  # ids that a read has shown under their canary's name
        self._foreign_ids: set[str] = set()  # ids that any reply has shown under another name
        self.errors: list[WarrenError] = []
        self.counts: Counter[str] = Counter()
        self.races: Counter[Rivals] = Counter()  # those that were read back
        self._changed: set[int] = set()

    async def run(self, scripts: list[Script], create_seconds: float) -> None:
        """Raises WarrenError if a list fails."""
        await self.for_each(scripts, self._begin, create_seconds)
        self.counts["listed"] = await self._check_list()
        await self.for_each((script for script in scripts if script.number in self.names), self._change, UPDATE_SECONDS)
        await self._check_list()
        await self.for_each((script for script in scripts if script.number in self.names), self._end, DELETE_SECONDS)

    async def for_each(
        self, scripts: Iterable[Script], act: Callable[[Script], Awaitable[object]], seconds: float
    ) -> None:
        waiting, end = iter(scripts), time.monotonic() + seconds

        async def send_until_end() -> None:
            for script in waiting:
                if time.monotonic() >= end or self._reporter.stopped():
                    return
                try:
                    await act(script)
                except (WarrenError, _Abandoned) as error:
                    self.names.pop(script.number, None)
                    if isinstance(error, WarrenError):
                        self.errors.append(error)

        await asyncio.gather(*(send_until_end() for _sender in range(CONCURRENCY)))

    def service(self, script: Script) -> WrittenService:
        return self.writer.ledger.by_name[self.names[script.number]]

    async def create(self, script: Script) -> ServiceRecord | None:
        self.names[script.number] = new_canary_name(self._run_id)
        return await self.write(script, CREATE)

    async def _begin(self, script: Script) -> None:
        record = await self.create(script)
        self.counts.update(creates=1, missed=int(record is None))

    async def _change(self, script: Script) -> None:
        for change in script.changes:
            if change == RECREATE:
                await self.write(script, DELETE)
                await self.write(script, CREATE)
            else:
                await self.write(script, UPDATE, change)
        self._changed.add(script.number)

    async def _end(self, script: Script) -> None:
        is_gone = False
        if script.race:
            await self.race(script)
            is_gone = await self.read_race(script) is None
        if not is_gone:
            await self.write(script, DELETE)
        self.counts["lives"] += script.number in self._changed

    async def write(self, script: Script, kind: str, field: str = "") -> ServiceRecord | None:
        """Send a write, and return the record that is read back."""
        reply = await self._send(script, kind, field)
        if isinstance(reply.error, NotFound) and kind == UPDATE:
            service, now = self.service(script), self.writer.now()
            self.readings.add(RPCS[kind], service, None, service.contradiction(None, now, now))
            raise _Abandoned
        if reply.error:
            raise reply.error
        return await self._read(script)

    async def race(self, script: Script) -> None:
        """Send a script's two writes at once. Warren may refuse one, but must answer."""
        rivals = list(script.race or ())
        script.random.shuffle(rivals)
        with call_times.recording():
            replies = await asyncio.gather(*(self._send(script, *rival) for rival in rivals))
        errors = [reply.error for reply in replies if reply.error]
        both_failed = ACKNOWLEDGED not in (reply.outcome for reply in replies)
        if both_failed or any(map(is_timeout, errors)):
            error = min(errors, key=lambda error: (not is_timeout(error), isinstance(error, NotFound)))
            call_times.current().add_failure(error.method, error)
            raise error

    async def read_race(self, script: Script) -> ServiceRecord | None:
        record = await self._read(script)
        self.races.update([script.race] if script.race else [])
        return record

    async def _send(self, script: Script, kind: str, field: str) -> WriteReply:
        """Send a write, and check the record in its reply."""
        name, sent = self.names[script.number], self.writer.now()
        fields = self._fields(script, kind, field)
        service_id = "" if kind == CREATE else self.service(script).id
        if kind != CREATE and not self._is_ours(service_id):
            raise _Abandoned
        reply = await self.writer.send(self._leader.call, kind, name, fields, service_id)
        if reply.record is not None:
            service = self.service(script)
            wrong = service.contradiction(reply.record, sent, self.writer.now())
            if unwritten := list(differences(reply.record, {"name": name, **fields})):
                write = next(write for write in service.writes if write.fields is fields)
                wrong = Contradiction(-math.inf, math.inf, write, unwritten)
            self.readings.add(RPCS[kind], service, reply.record, wrong)
            self._note_name(service, reply.record, is_read=False)
        return reply

    def _fields(self, script: Script, kind: str, field: str) -> Fields:
        if kind == CREATE:
            name = self.names[script.number]
            return canaries.all_fields(name, script, self._leader.dialect, own_cluster=self._own_cluster)
        if kind == DELETE:
            return {}
        current = self.service(script).fields_at(math.inf)[field]
        if field == RESIZE.field:
            return {field: script.replicas + 1}
        versions = (canaries.value(field, script.variant, version) for version in range(canaries.VERSIONS))
        return {field: script.random.choice([value for value in versions if value != current])}

    async def _read(self, script: Script) -> ServiceRecord | None:
        service = self.service(script)
        if not service.id:
            raise _Abandoned
        record = await self.readings.get(service)
        self._note_name(service, record, is_read=True)
        if service.id in self._foreign_ids:
            raise _Abandoned
        if script.number % BY_NAME == 0:
            await self.readings.get(service, "name")
        return record

    def _note_name(self, service: WrittenService, record: ServiceRecord | None, *, is_read: bool) -> None:
        """Note under which name a reply has shown the canary's id."""
        if record is None or record.id != service.id:
            return
        if record.name != service.name:
            self._foreign_ids.add(service.id)
        elif is_read:
            self._confirmed_ids.add(service.id)

    def _is_ours(self, service_id: str) -> bool:
        """Return whether an id may be written to. The reply to a create alone does not prove that."""
        return service_id in self._confirmed_ids and service_id not in self._foreign_ids

    async def _check_list(self) -> int:
        """Check every canary against one list, which counts as one reply. Return how many it must have."""
        if not self.names or self._reporter.stopped():
            return 0
        sent = self.writer.now()
        records = {record.id: record for record in (await self._leader.call("ListServices")).services}
        method, answered = f"ListServices ({pluralize(len(records), 'service')})", self.writer.now()
        for service in self.writer.ledger.by_id.values():
            self._note_name(service, records.get(service.id), is_read=True)
        for service in self.writer.ledger.by_id.values():
            record = records.get(service.id)
            if wrong := service.contradiction(record, sent, answered):
                self.readings.add(method, service, record, wrong)
                break
        else:
            self.readings.count += 1
        return len(self.names)

    def undeleted(self) -> dict[str, str]:
        """Return the names of the canaries that may still exist, by id, as far as those ids are known to be ours."""
        services = self.writer.ledger.by_id.values()
        return {
            service.id: service.name
            for service in services
            if service.deleted == math.inf and self._is_ours(service.id)
        }
