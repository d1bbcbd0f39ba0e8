# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read a cluster's services, container records and nodes, and work out which run they belong to."""

from __future__ import annotations

import asyncio
import contextlib
import time
import typing as t
from collections import Counter, defaultdict
from collections.abc import AsyncIterator, Coroutine, Iterable

from ...api import call_times, hollow_nodes
from ...api.client import decode_reply, require_reply
from ...api.errors import NoLeader, Unreachable, WarrenError, from_rpc
from ...records.cluster_view import RunLeftovers
from ...records.run_names import is_run_id, owning_run
from ...text.units import truncate_list
from .confirmed_lists import ConfirmedList, is_revivable, must_stay

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from ...api.cluster import Cluster
    from ...records.messages import ContainerRecord, HasId, NodeRecord, ServiceRecord, Timestamp

    _Item = t.TypeVar("_Item", bound=HasId)

try:
    import grpc
except ImportError:
    grpc = None  # the Ansible modules check for grpc before they use this file

LEADER_PATIENCE = 1.0  # seconds to search for the leader before reading from another manager
ELECTION_SECONDS = 10.0  # seconds to allow for a leader election
READ_TIMEOUT = 10.0  # seconds that a read may take
MIN_READ_TIMEOUT = 1.0  # minimum read timeout in seconds; lets cleanup count what remains even after the deadline
ENDED = ("complete", "failed")


@contextlib.asynccontextmanager
async def in_background(work: Coroutine[object, object, None]) -> AsyncIterator[None]:
    """Run ``work`` during the block, and then cancel it. Its errors are dropped."""
    task = asyncio.create_task(work)
    try:
        yield
    finally:
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)


def check_run_id(run_id: str) -> None:
    """Raise ValueError if ``run_id`` is malformed. Cleanup selects what to delete by the run id in its name."""
    if not is_run_id(run_id):
        raise ValueError(f"run_id: {run_id!r} is not a run id such as 20261123-120102-4f1a")


def no_services(run_id: str) -> ValueError:
    return ValueError(f"run_id: run {run_id} has no services on the cluster; create them first, under the same run id")


def check_positive(**numbers: float) -> None:
    """Raise ValueError that names the first option that is not greater than 0."""
    for name, value in numbers.items():
        if not value > 0:
            raise ValueError(f"{name}: {value} must be more than 0")


def most_frequent(texts: Counter[str], most: int = 20) -> dict[str, int]:
    """Return the counts of the most frequent error messages, with all the others combined into one entry."""
    common = texts.most_common()
    top_counts = dict(common[:most])
    if len(common) > most:
        top_counts[f"{len(common) - most} other errors"] = sum(count for _text, count in common[most:])
    return top_counts


def nanoseconds(stamp: Timestamp) -> int:
    """Convert a protobuf Timestamp to Unix time in ns. A float of seconds would lose precision."""
    return int(stamp.seconds) * 1_000_000_000 + int(stamp.nanos)


def is_running(container: ContainerRecord) -> bool:
    """Return whether a container record's actual and desired states are both "running"."""
    return bool(container.actual_state == "running" and container.desired_state == "running")


def is_active(container: ContainerRecord) -> bool:
    """Return whether Warren wants a container to run, and has not seen it end. A pending container is active."""
    return container.desired_state == "running" and container.actual_state not in ENDED


class Observer:
    """Lists services, containers and nodes, from the leader if possible and otherwise from any manager.

    A follower's data may be stale, so set ``leader_only`` to raise NoLeader instead of reading from a follower. Each
    read's timeout is capped at ``time_left()`` seconds. The attributes ``looks``, ``time`` and ``bytes`` hold the
    number of successful reads, their duration in seconds, and their reply size.
    """

    def __init__(
        self,
        cluster: Cluster,
        *,
        leader_only: bool = False,
        time_left: Callable[[], float] = lambda: float("inf"),
    ) -> None:
        self._cluster = cluster
        self._leader_only = leader_only
        self._time_left = time_left
        self._preferred_manager: str | None = None
        self._lists = {"services": ConfirmedList(), "nodes": ConfirmedList()}
        self._lists["containers"] = ConfirmedList(polled=not leader_only)
        self._replies: dict[str, bytes] = {}
        self._answered_by: set[str] = set()
        self.looks = 0
        self.time = 0.0
        self.bytes = 0
        self.last_time = 0.0

    async def services(self) -> list[ServiceRecord]:
        """Return all services in the cluster."""
        return await self._list("ListServices", "services")

    async def containers(self) -> list[ContainerRecord]:
        """Return all container records, including those of deleted services."""
        return await self._list("ListContainers", "containers")

    async def nodes(self) -> list[NodeRecord]:
        """Return all nodes in the cluster."""
        return await self._list("ListNodes", "nodes")

    async def _list(self, method: str, field: str) -> list[_Item]:
        async def fetch() -> list[_Item]:
            return list(getattr(decode_reply(method, await self._fetch(method)), field))

        items = await self._lists[field].read(fetch)
        # Missing items count as a wrong reply only if all replies came from one manager, since a follower may lag.
        if len(self._answered_by) == 1:
            call_times.current().revived |= self._lists[field].revived
            if self._lists[field].omitted:
                call_times.current().add_wrong(method, f"{method} lacked {field} that it listed before and after")
        return items

    async def reply(self, method: str) -> bytes:
        """Return the raw reply to a list call, to be decoded later.

        A reply that is shorter than the previous one may be incomplete, so the call is repeated and the longer reply
        kept.
        """
        before, reply = self._replies.get(method, b""), await self._fetch(method)
        if len(reply) < len(before) and len(after := await self._fetch(method)) >= len(reply):
            comparable = method == "ListContainers" and len(self._answered_by) == 1 and len(after) > len(reply)
            if comparable:
                _count_omissions(before, reply, after)
            reply = after
        self._replies[method] = reply
        return reply

    async def _fetch(self, method: str) -> bytes:
        last_error: WarrenError = Unreachable("no manager is connected", sent=False)
        for name in await self._managers_to_try():
            started = time.monotonic()
            try:
                call = self._cluster.clients[name].raw(method)
                reply = require_reply(method, await call(b"", timeout=self._clamp_timeout(READ_TIMEOUT)))
            except (grpc.RpcError, WarrenError) as error:
                self._preferred_manager = None
                last_error = error if isinstance(error, WarrenError) else from_rpc(error, method)
                call_times.current().add(method, time.monotonic() - started, last_error)
                continue
            self._preferred_manager = name
            self._answered_by.add(name)
            self.looks += 1
            self.last_time = time.monotonic() - started
            call_times.current().add(method, self.last_time)
            self.time += self.last_time
            self.bytes += len(reply)
            return reply
        raise last_error

    async def _managers_to_try(self) -> list[str]:
        if self._leader_only:
            return [(await self._cluster.leader(self._clamp_timeout(ELECTION_SECONDS)))[0]]
        if self._preferred_manager is None:
            try:
                self._preferred_manager, _client = await self._cluster.leader(LEADER_PATIENCE)
            except NoLeader:
                pass
        return sorted(self._cluster.clients, key=lambda name: name != self._preferred_manager)

    def _clamp_timeout(self, seconds: float) -> float:
        return max(MIN_READ_TIMEOUT, min(seconds, self._time_left()))


def _count_omissions(*replies: bytes) -> None:
    """Given three consecutive ListContainers replies, count what only the middle one omits."""
    before, middle, after = (decode_reply("ListContainers", reply).containers for reply in replies)
    middle_ids, times = {record.id for record in middle}, call_times.current()
    omitted = {record.id: record for record in before if record.id not in middle_ids}
    reappeared = [record for record in after if record.id in omitted]
    times.revived |= {record.id for record in reappeared if is_revivable(record)}
    if any(must_stay(record) and must_stay(omitted[record.id]) for record in reappeared):
        times.add_wrong("ListContainers", "ListContainers lacked containers that it listed before and after")


def ready_workers(nodes: list[NodeRecord]) -> list[str]:
    """Return the ids of the ready nodes on which Warren's scheduler can place containers."""
    return sorted(node.id for node in nodes if hollow_nodes.is_schedulable(node))


def down_nodes(nodes: Iterable[NodeRecord]) -> set[str]:
    """Return the ids of the nodes that are down. Warren itself marks their containers as failed."""
    return {node.id for node in nodes if node.status == "down"}


def describe_nodes(nodes: Iterable[tuple[str, str, str]]) -> str:
    """Count the workers by status, and name the other nodes with their role. Each node is an (id, role, status)."""
    statuses, others = Counter[str](), defaultdict[str, list[str]](list)
    for name, role, status in nodes:
        if role in hollow_nodes.SCHEDULABLE_ROLES:
            statuses[status or "without a status"] += 1
        else:
            others[f"the role {role}" if role else "no role"].append(name)
    texts = [", ".join(f"{count} {status}" for status, count in sorted(statuses.items()))] if statuses else []
    for role, names in sorted(others.items()):
        texts.append(f"{truncate_list(names)} {'have' if names[1:] else 'has'} {role}, which gets no containers")
    return "; ".join(texts) or "no node at all"


def count_by_run(services: list[ServiceRecord], containers: list[ContainerRecord]) -> dict[str, RunLeftovers]:
    """Count the services and containers of each run, by run id."""
    service_counts = Counter(owning_run(service.name) for service in services)
    container_counts = Counter(owning_run(container.service_name) for container in containers)
    return {
        run_id: RunLeftovers(services=service_counts[run_id], containers=container_counts[run_id])
        for run_id in service_counts + container_counts
        if run_id is not None
    }


def foreign_service_names(services: list[ServiceRecord]) -> list[str]:
    """Return the names of the services that do not belong to any load test run."""
    return sorted(service.name for service in services if owning_run(service.name) is None)
