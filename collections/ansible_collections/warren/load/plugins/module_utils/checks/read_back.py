# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a service's record reflects its acknowledged writes.

Each canary is created, updated twice and deleted. It is read back right after each write, and the list must have all
canaries after the creates and after the updates. That finds a manager that answers before it commits, serves stale
records, or drops fields.
"""

from __future__ import annotations

import asyncio
import dataclasses
import time
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.api import call_times, members
from ansible_collections.warren.load.plugins.module_utils.api.client import CALL_TIMEOUT
from ansible_collections.warren.load.plugins.module_utils.api.errors import NotFound, Unimplemented, WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.run_names import new_canary_name
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.common import canaries
from ansible_collections.warren.load.plugins.module_utils.units import pluralize, truncate_list

from . import canary_fields
from .canary_fields import Difference
from .reply_checks import MAX_EXAMPLES

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Iterable, Sequence

    from ansible_collections.warren.load.plugins.module_utils.api.client import Client
    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.common.messages import ServiceRecord
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

    from .reply_checks import ReplySummary

T = t.TypeVar("T")

# With its data in memory, a manager that replies before it commits is caught by only about one read in ten.
CREATES, CREATES_ON_RUNNING_CLUSTER = 200, 20
LONG_LIST = 300
CONCURRENCY = 4  # commits that queue up make an early answer easier to see
# Each stage starts no new canary after this many seconds. If commits are slow, a few canaries reveal an early reply.
CREATE_SECONDS, UPDATE_SECONDS, DELETE_SECONDS = 2.0, 1.5, 1.0
LONG_LIST_SECONDS = 90.0  # for the creates of a list that must have a certain length
BY_NAME = 4  # every nth canary is also read by name
LEADER_TIMEOUT = 10.0
CREATE, UPDATE, DELETE = "CreateService", "UpdateService", "DeleteService"


class Summary(t.TypedDict):
    """What the read-back covered. ``replies`` has the replies that are judged."""

    creates: int  # how many were read back
    missed: int  # how many of those were not found
    listed: int  # how many canaries the first list was expected to contain
    lives: int  # how many canaries were read back after every write; 0 if a list was missing or too short
    removed: bool  # whether all canaries are gone again
    replies: ReplySummary


@dataclasses.dataclass
class _Canary:
    number: int
    id: str
    fields: canary_fields.Fields
    last_write: str = CREATE
    known: bool = True  # false after a failed call, because a write may or may not have taken effect
    updated: bool = False
    deleted: bool = False


class _Mismatch(t.NamedTuple):
    """A reply that contradicts a write. Without ``differences``, it is wrong about whether the canary exists."""

    method: str
    write: str
    differences: Sequence[Difference] = ()

    def describe(self) -> str:
        prefix = f"After {self.write} of a canary, {self.method}"
        if not self.differences:
            return f"{prefix} {'still found' if self.write == DELETE else 'did not find'} it"
        field, *values = self.differences[0]
        returned, written = ("unset" if value is None else repr(value) for value in values)
        other_fields = dict.fromkeys(difference.field.partition(".")[0] for difference in self.differences)
        del other_fields[field.partition(".")[0]]
        suffix = f", and also a wrong {truncate_list(list(other_fields), 6)}" if other_fields else ""
        return f"{prefix} returned {field} {returned} instead of {written}{suffix}"


class _Lifecycles:
    """Takes canaries through their writes, and compares each reply with what was written."""

    def __init__(self, cluster: Cluster, run_id: str, reporter: Reporter, *, own_cluster: bool) -> None:
        self._cluster, self._run_id, self._reporter, self._own_cluster = cluster, run_id, reporter, own_cluster
        self._leader: Client
        self.canaries: list[_Canary] = []
        self.errors: list[WarrenError] = []
        self.mismatches: list[_Mismatch] = []
        self.replies = self.creates = self.missed = 0
        self.list_lengths: list[int] = []  # how many canaries each list was expected to contain

    async def run(self, leader: Client, count: int, create_seconds: float) -> None:
        """Create up to ``count`` canaries, then update and delete them. Raises WarrenError if a list fails."""
        self._leader = leader
        await self._for_each(range(count), self._create, create_seconds)
        await self._check_list()
        await self._for_each(self._in_known_state(), self._update, UPDATE_SECONDS)
        await self._check_list()
        await self._for_each(self._in_known_state(), self._delete, DELETE_SECONDS)

    def _in_known_state(self) -> list[_Canary]:
        return [canary for canary in self.canaries if canary.known]

    async def _for_each(self, items: Iterable[T], act: Callable[[T], Awaitable[None]], seconds: float) -> None:
        waiting, end = iter(items), time.monotonic() + seconds

        async def send_until_end() -> None:
            for item in waiting:
                if time.monotonic() >= end or self._reporter.stopped():
                    return
                try:
                    await act(item)
                except WarrenError as error:
                    self.errors.append(error)

        await asyncio.gather(*(send_until_end() for _sender in range(CONCURRENCY)))

    async def _create(self, number: int) -> None:
        name = new_canary_name(self._run_id)
        fields = canary_fields.initial(name, number, self._leader.dialect, own_cluster=self._own_cluster)
        record = (await self._leader.call(CREATE, message("CreateServiceRequest")(**fields))).service
        self.canaries.append(canary := _Canary(number, record.id, fields))
        is_found = await self._read(canary)
        self.creates, self.missed = self.creates + 1, self.missed + (not is_found)
        self._compare("its reply", canary, record)

    async def _update(self, canary: _Canary) -> None:
        for change in canary_fields.updates(canary.number):
            canary.known, canary.last_write = False, f"{UPDATE} of the {next(iter(change))}"
            try:
                request = message("UpdateServiceRequest")(id=canary.id, **change)
                record = (await self._cluster.write(UPDATE, request, CALL_TIMEOUT)).response.service
            except Unimplemented:
                break
            except NotFound:
                self._compare(UPDATE, dataclasses.replace(canary, last_write=CREATE), None)
                return
            canary.known, canary.fields = True, canary.fields | change
            await self._read(canary)
            self._compare("its reply", canary, record)
        canary.known = canary.updated = True

    async def _delete(self, canary: _Canary) -> None:
        canary.known, canary.last_write = False, DELETE
        await self._cluster.write(DELETE, message("DeleteServiceRequest")(id=canary.id), CALL_TIMEOUT)
        await self._read(canary)
        canary.deleted = True

    async def _read(self, canary: _Canary) -> bool:
        """Read a canary back on the connection that wrote it. Return whether its id was found."""
        record = await self._get(id=canary.id)
        self._compare("GetService", canary, record)
        if canary.number % BY_NAME == 0:
            self._compare("GetService by name", canary, await self._get(name=canary.fields["name"]))
        return record is not None

    async def _get(self, **key: str) -> ServiceRecord | None:
        try:
            return (await self._leader.call("GetService", message("GetServiceRequest")(**key))).service
        except NotFound:
            return None

    async def _check_list(self) -> None:
        if not (expected := self._in_known_state()) or self._reporter.stopped():
            return
        records_by_id = {record.id: record for record in (await self._leader.call("ListServices")).services}
        method = f"ListServices, with {pluralize(len(records_by_id), 'service')},"
        mismatches = (_mismatch(method, canary, records_by_id.get(canary.id)) for canary in expected)
        self._count(next(filter(None, mismatches), None))
        self.list_lengths.append(len(expected))

    def _compare(self, method: str, canary: _Canary, record: ServiceRecord | None) -> None:
        self._count(_mismatch(method, canary, record))

    def _count(self, mismatch: _Mismatch | None) -> None:
        self.replies += 1
        if mismatch:
            self.mismatches.append(mismatch)


def _mismatch(method: str, canary: _Canary, record: ServiceRecord | None) -> _Mismatch | None:
    """Return how a reply contradicts the canary's last write, or None. ``record`` is None if it was not found."""
    if (record is None) != (canary.last_write == DELETE):
        return _Mismatch(method, canary.last_write)
    if record is None:
        return None
    if record.id != canary.id:  # the fields of another service may be secret
        return _Mismatch(method, canary.last_write, [Difference("id", record.id, canary.id)])
    differences = list(canary_fields.differences(record, canary.fields))
    return _Mismatch(method, canary.last_write, differences) if differences else None


async def check(
    cluster: Cluster, run_id: str, reporter: Reporter, count: int, *, own_cluster: bool = True, long_list: bool = False
) -> Summary:
    """Create, update and delete up to ``count`` canaries on the leader, and return what the reads showed.

    With ``long_list``, all must be created.
    """
    lifecycles, manager, led_throughout = _Lifecycles(cluster, run_id, reporter, own_cluster=own_cluster), "", False
    with call_times.recording():  # keeps these calls out of the run's counts
        try:
            manager, leader = await cluster.leader(LEADER_TIMEOUT)
            led_before = await _is_leader(cluster, leader)
            try:
                await lifecycles.run(leader, count, LONG_LIST_SECONDS if long_list else CREATE_SECONDS)
            except WarrenError as error:
                lifecycles.errors.append(error)
            led_throughout = led_before and await _is_leader(cluster, leader)
        except WarrenError as error:
            lifecycles.errors.append(error)
    list_length, examples = next(iter(lifecycles.list_lengths), 0), _examples(lifecycles.mismatches)
    completed = sum(canary.updated and canary.deleted for canary in lifecycles.canaries)
    if long_list and list_length < count:
        completed, shortfall = 0, f"the list had to have {count} canaries, but only {list_length} could be checked"
    else:
        shortfall = (
            "no canary was read back after each of its writes" if lifecycles.creates else "no create was read back"
        )
    if not completed and (lifecycles.errors or lifecycles.creates):
        reporter.problems.append(f"{shortfall} ({lifecycles.errors[0]})" if lifecycles.errors else shortfall)
    if examples and not led_throughout:
        reporter.problems.append(f"{examples[0]}; that is not judged, because a follower may have answered")
    wrong_count = len(lifecycles.mismatches) if led_throughout else 0
    checked = lifecycles.replies - len(lifecycles.mismatches) + wrong_count
    undeleted_ids = [canary.id for canary in lifecycles.canaries if not canary.deleted]
    return {
        "creates": lifecycles.creates,
        "missed": lifecycles.missed,
        "listed": list_length,
        "lives": completed,
        "removed": not manager or await canaries.remove(cluster, run_id, reporter, undeleted_ids),
        "replies": {
            "answered": lifecycles.replies,
            "checked": checked,
            "wrong": wrong_count if checked else None,
            "lag_allowed": 0.0 if led_throughout else None,
            "examples": examples if wrong_count else [],
        },
    }


def _examples(mismatches: Sequence[_Mismatch]) -> list[str]:
    """Describe the first mismatch of each RPC after each write, the most frequent first."""
    first_by_kind = {(mismatch.method, mismatch.write): mismatch for mismatch in reversed(mismatches)}
    counts = Counter((mismatch.method, mismatch.write) for mismatch in mismatches)
    return [first_by_kind[kind].describe() for kind, _count in counts.most_common(MAX_EXAMPLES)]


async def _is_leader(cluster: Cluster, client: Client) -> bool:
    """Return whether every call of ``client`` reaches the leader. A single address may be a load balancer's."""
    cluster_info, manager = await client.call("GetClusterInfo"), cluster.managers[client.name]
    servers = {server.id: server.address for server in cluster_info.servers}
    if len(servers) == 1:
        return True
    if len(cluster.managers) > 1:
        return bool(manager.raft_address == cluster_info.leader_addr)
    candidate = members.Listed(manager.name, manager.api_address, None, cluster.resolved[manager.name].certificate)
    identified = members.match([candidate], servers).get(manager.name) == cluster_info.leader_id
    return identified and members.on_one_host(manager.api_address, cluster_info.leader_addr)
