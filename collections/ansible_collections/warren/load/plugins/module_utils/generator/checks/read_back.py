# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take canaries through their scripts, and read each back after every write.

That finds a manager that answers before it commits, serves stale records, drops fields, or loses one of two writes
that overlap. The list must be right after the creates and after the changes. A call that hangs or times out has
failed, unless the leader changed.
"""

from __future__ import annotations

import asyncio
import math
import time
import typing as t
from collections import Counter

from ...api import call_times
from ...api.errors import NotFound, WarrenError, is_timeout, shows_election
from ...records.measurements.checks import Races, ReadBack, Replies
from ...records.run_names import new_canary_name
from ...text.units import pluralize
from . import canaries, readings
from .canaries import NEW_ENV, NEW_IMAGE, RECREATE, TWO_UPDATES, Script
from .fields import differences
from .writer import RPCS, Writer, WriteReply
from .writes import ACKNOWLEDGED, CREATE, DELETE, UPDATE, Contradiction, WrittenService

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Iterable

    from ...api.client import Client
    from ...api.cluster import Cluster
    from ...records.messages import ServiceRecord
    from ..engine.reporter import Reporter
    from .fields import Fields

# With its data in memory, a manager that replies before it commits is caught by only about one read in ten.
CREATES, CREATES_ON_RUNNING_CLUSTER = 200, 20
LONG_LIST = 300
CONCURRENCY = 4  # commits that queue up make an early answer easier to see
# Each stage starts no new canary after this many seconds. If commits are slow, a few canaries reveal an early reply.
CREATE_SECONDS, UPDATE_SECONDS, DELETE_SECONDS = 2.0, 1.5, 1.0
LONG_LIST_SECONDS = 90.0  # for the creates of a list that must have a certain length
BY_NAME = 4  # every nth canary is also read by name
LEADER_TIMEOUT = 10.0


class _Abandoned(Exception):
    """The canary's id is not known to be ours, or its service is gone."""


class _Lifecycles:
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
        self._changed: set[int] = set()

    async def run(self, scripts: list[Script], create_seconds: float) -> None:
        """Raises WarrenError if a list fails."""
        await self._for_each(scripts, self._begin, create_seconds)
        self.counts["listed"] = await self._check_list()
        await self._for_each(
            (script for script in scripts if script.number in self.names), self._change, UPDATE_SECONDS
        )
        await self._check_list()
        await self._for_each((script for script in scripts if script.number in self.names), self._end, DELETE_SECONDS)

    async def _for_each(
        self, scripts: Iterable[Script], act: Callable[[Script], Awaitable[None]], seconds: float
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

    def _service(self, script: Script) -> WrittenService:
        return self.writer.ledger.by_name[self.names[script.number]]

    async def _begin(self, script: Script) -> None:
        self.names[script.number] = new_canary_name(self._run_id)
        record = await self._write(script, CREATE)
        self.counts.update(creates=1, missed=int(record is None))

    async def _change(self, script: Script) -> None:
        for change in script.changes:
            if change == RECREATE:
                await self._write(script, DELETE)
                await self._write(script, CREATE)
            else:
                await self._write(script, UPDATE, change)
        self._changed.add(script.number)

    async def _end(self, script: Script) -> None:
        is_gone = script.race is not None and await self._race(script) is None
        if not is_gone:
            await self._write(script, DELETE)
        self.counts["lives"] += script.number in self._changed

    async def _write(self, script: Script, kind: str, field: str = "") -> ServiceRecord | None:
        """Send a write, and return the record that is read back."""
        reply = await self._send(script, kind, field)
        if isinstance(reply.error, NotFound) and kind == UPDATE:
            service, now = self._service(script), self.writer.now()
            self.readings.add(RPCS[kind], service, None, service.contradiction(None, now, now))
            raise _Abandoned
        if reply.error:
            raise reply.error
        return await self._read(script)

    async def _race(self, script: Script) -> ServiceRecord | None:
        """Send two writes at once, and return the record that is read back. Warren may refuse one, but must answer."""
        field, other_field = script.random.sample([NEW_IMAGE, NEW_ENV], 2)
        rivals = [(UPDATE, field), (UPDATE, other_field) if script.race == TWO_UPDATES else (DELETE, "")]
        script.random.shuffle(rivals)
        with call_times.recording():
            replies = await asyncio.gather(*(self._send(script, *rival) for rival in rivals))
        errors = [reply.error for reply in replies if reply.error]
        both_failed = ACKNOWLEDGED not in (reply.outcome for reply in replies)
        if both_failed or any(map(is_timeout, errors)):
            error = min(errors, key=lambda error: (not is_timeout(error), isinstance(error, NotFound)))
            call_times.current().add_failure(error.method, error)
            raise error
        record = await self._read(script)
        self.counts[str(script.race)] += 1
        return record

    async def _send(self, script: Script, kind: str, field: str) -> WriteReply:
        """Send a write, and check the record in its reply."""
        name, sent = self.names[script.number], self.writer.now()
        fields = self._fields(script, kind, field)
        service_id = "" if kind == CREATE else self._service(script).id
        if kind != CREATE and not self._is_ours(service_id):
            raise _Abandoned
        reply = await self.writer.send(self._leader.call, kind, name, fields, service_id)
        if reply.record is not None:
            service = self._service(script)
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
        current = self._service(script).fields_at(math.inf)[field]
        versions = (canaries.value(field, script.variant, version) for version in range(canaries.VERSIONS))
        return {field: script.random.choice([value for value in versions if value != current])}

    async def _read(self, script: Script) -> ServiceRecord | None:
        service = self._service(script)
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


class _Attempt(t.NamedTuple):
    lifecycles: _Lifecycles
    led_throughout: bool
    deposed: bool  # whether the manager led at first, but not at the end


async def check(
    cluster: Cluster,
    run_id: str,
    reporter: Reporter,
    count: int,
    seed: int,
    *,
    own_cluster: bool = True,
    long_list: bool = False,
) -> ReadBack:
    """Take up to ``count`` canaries through their scripts on the leader. With ``long_list``, all must be created.

    If the leader changes meanwhile, stale replies prove nothing, so the check is repeated once.
    """
    attempts: list[_Attempt] = []
    removed = True
    while not attempts or (len(attempts) == 1 and attempts[0].deposed):
        with call_times.unmeasured():
            try:
                _name, leader = await cluster.leader(LEADER_TIMEOUT)
                leader_id = (await leader.call("GetClusterInfo")).leader_id
            except WarrenError as error:
                reporter.problems.append(f"no create was read back ({error})")
                break
            lifecycles = _Lifecycles(cluster, leader, run_id, reporter, own_cluster=own_cluster)
            scripts = list(canaries.scripts(count, seed))
            attempts.append(await _attempt(lifecycles, scripts, LONG_LIST_SECONDS if long_list else CREATE_SECONDS))
            await _count_timeouts(cluster, leader_id, lifecycles.errors)
        removed = await canaries.remove(cluster, run_id, reporter, lifecycles.undeleted())
    return _summary(attempts, count if long_list else 0, reporter, removed=removed)


async def _attempt(lifecycles: _Lifecycles, scripts: list[Script], create_seconds: float) -> _Attempt:
    led_before = led_after = False
    try:
        led_before = await lifecycles.readings.reach_the_leader()
        await lifecycles.run(scripts, create_seconds)
    except WarrenError as error:
        lifecycles.errors.append(error)
    try:
        led_after = led_before and await lifecycles.readings.reach_the_leader()
    except WarrenError as error:
        lifecycles.errors.append(error)
    return _Attempt(lifecycles, led_after, led_before and not led_after)


async def _count_timeouts(cluster: Cluster, leader_id: str, errors: list[WarrenError]) -> None:
    """Hold the timeouts among ``errors`` against Warren, unless an error or a manager shows that the leader changed."""
    timeouts = list(filter(is_timeout, errors))
    if not timeouts or any(map(shows_election, errors)):
        return
    infos = await asyncio.gather(*map(cluster.info, cluster.managers), return_exceptions=True)
    if all(isinstance(info, BaseException) or info.leader_id == leader_id for info in infos):
        for error in timeouts:
            call_times.current().add_timeout(error)


def _summary(attempts: list[_Attempt], min_listed: int, reporter: Reporter, *, removed: bool) -> ReadBack:
    """Return the counts of the last attempt, with the wrong replies of all."""
    wrong = [reply for last, led, _deposed in attempts for reply in last.readings.judged(led_throughout=led)]
    answered = sum(attempt.lifecycles.readings.count for attempt in attempts)
    unjudged = sum(len(attempt.lifecycles.readings.wrong) for attempt in attempts) - len(wrong)
    counts: Counter[str] = Counter()
    races = Races()
    led_throughout = bool(attempts) and attempts[-1].led_throughout
    if attempts:
        last = attempts[-1].lifecycles
        counts = last.counts
        if counts["listed"] < min_listed:
            counts["lives"] = 0
        reporter.problems += _gaps(last, min_listed, led_throughout=led_throughout)
        races = _races(last) if led_throughout else Races()
    examples = readings.typical(wrong)
    for reply in examples:
        reporter.event(reply.event())
    return ReadBack(
        creates=counts["creates"],
        missed=counts["missed"],
        listed=counts["listed"],
        lives=counts["lives"],
        removed=removed,
        races=races,
        replies=Replies(
            answered=answered,
            checked=answered - unjudged,
            wrong=len(wrong) if answered > unjudged else None,
            lag_allowed=0.0 if led_throughout else None,
            examples=[reply.text() for reply in examples],
        ),
    )


def _gaps(lifecycles: _Lifecycles, min_listed: int, *, led_throughout: bool) -> Iterable[str]:
    """Yield what the read-back could not check."""
    counts = lifecycles.counts
    cause = f" ({lifecycles.errors[0]})" if lifecycles.errors else ""
    if counts["listed"] < min_listed:
        yield f"the list had to have {min_listed} canaries, but only {counts['listed']} could be checked{cause}"
    elif counts["creates"] and not counts["lives"]:
        yield f"no canary was read back after each of its writes{cause}"
    elif cause and not counts["creates"]:
        yield f"no create was read back{cause}"
    stale = [reply for reply in lifecycles.readings.wrong if reply.contradiction.stale]
    if stale and not led_throughout:
        yield f"{stale[0].text()}; that is not judged, because a follower may have answered"


def _races(lifecycles: _Lifecycles) -> Races:
    lost = {reply.service: reply for reply in lifecycles.readings.raced}.values()
    first_by_kind = {reply.contradiction.race[0].kind: reply for reply in reversed(lost) if reply.contradiction.race}
    return Races(
        updates=lifecycles.counts[TWO_UPDATES],
        deletes=lifecycles.counts[canaries.UPDATE_AND_DELETE],
        lost=len(lost),
        examples=[reply.race_example() for reply in first_by_kind.values()],
    )
