# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A client for a whole cluster. It finds and follows the leader, and retries a write only when that is safe."""

from __future__ import annotations

import asyncio
import dataclasses
import math
import time
import typing as t

from . import call_times, members
from .channel import GRPC_IMPORT_ERROR, PLAINTEXT, Resolved, Security, resolve, split_address
from .client import CALL_TIMEOUT, Client, detect_dialect
from .dialect import Dialect
from .errors import (
    AlreadyExists,
    DeadlineExceeded,
    NoLeader,
    NotFound,
    NotLeader,
    OutcomeUnknown,
    Rejected,
    UnlistedLeader,
    Unreachable,
    WarrenError,
    outcome_is_unknown,
)
from .schema import message

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from google.protobuf.message import Message

    from ..records.messages import ClusterInfo, ServiceRecord

if GRPC_IMPORT_ERROR is None:
    import grpc

RECONNECT_INTERVAL = 0.5  # seconds
RETRY_PAUSE = 0.1  # seconds between attempts while there is no leader
ENQUEUE_TIMEOUT = 5.0  # seconds for which Warren may queue a write before proposing it to Raft
# Extra seconds to wait beyond Warren's enqueue timeout, which starts only when the request reaches the server.
ENQUEUE_SLACK = 0.5


@dataclasses.dataclass(frozen=True)
class Manager:
    """A manager from the inventory: its name there, API ``host:port``, and Raft ``host:port`` if known."""

    name: str
    api_address: str
    raft_address: str | None = None


class Answer(t.NamedTuple):
    """The result of a write: the response, the manager that answered, and the number of attempts and redirects."""

    response: t.Any
    manager: str
    attempts: int
    redirects: int


class Created(t.NamedTuple):
    """The outcome of a CreateService call.

    ``status`` is ``created`` (acknowledged), ``found`` (the acknowledgement was lost, but the service exists),
    ``failed`` (rejected, so the service does not exist) or ``ambiguous`` (still unknown at the deadline). ``service``
    is None for the last two.
    """

    status: str
    service: t.Any
    attempts: int
    error: WarrenError | None


class Cluster:
    """Connections to all managers of a cluster: ``async with await Cluster.connect(…) as cluster``."""

    def __init__(self, managers: Sequence[Manager], security: Security, dialect: Dialect) -> None:
        self.managers = {manager.name: manager for manager in managers}
        self.security = security
        self.dialect = dialect
        self.resolved: dict[str, Resolved] = {}
        self.clients: dict[str, Client] = {}
        self._node_ids: dict[str, str] = {}  # of the managers that have been identified, by name
        self._leader: str | None = None
        self._listed_names = frozenset(self.managers)
        self._replaced_clients: list[Client] = []  # still open, because closing would cancel other tasks' calls

    @classmethod
    async def connect(
        cls, managers: Sequence[Manager], security: Security, dialect: str = "auto", timeout: float = 10.0
    ) -> Cluster:
        """Connect to every manager that answers. At least one must answer.

        If ``dialect`` is "auto", the API version is detected from the first manager. ``timeout`` is the limit in
        seconds for each network operation. Raises Unreachable (no manager answers), SecurityError (TLS mismatch) or
        ValueError (no managers, or a bad address).
        """
        if not managers:
            raise ValueError("no manager is known: set warren_load_endpoint, or put hosts into the group managers")
        cluster = cls(managers, security, Dialect.CONTAINERS)
        refusals: list[Unreachable] = []
        for manager in managers:  # connect one at a time, because all connections update the same certificate pin file
            try:
                cluster.resolved[manager.name] = await asyncio.to_thread(
                    resolve, manager.api_address, security, min(timeout, 5.0)
                )
            except Unreachable as error:
                refusals.append(error)
        if not cluster.resolved:
            refused = all(error.refused for error in refusals)
            raise Unreachable("; ".join(error.details for error in refusals), sent=False, refused=refused)
        if dialect == "auto":
            first_name = next(iter(cluster.resolved))
            address = cluster.managers[first_name].api_address
            cluster.dialect = await detect_dialect(address, cluster.resolved[first_name], timeout)
        else:
            cluster.dialect = Dialect(dialect)
        for name in cluster.resolved:
            cluster._open_client(name)
        return cluster

    async def __aenter__(self) -> Cluster:
        return self

    async def __aexit__(self, *_exc: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Close every connection."""
        await asyncio.gather(*(client.close() for client in (*self.clients.values(), *self._replaced_clients)))

    def _open_client(self, name: str) -> Client:
        client = Client(self.managers[name].api_address, self.resolved[name], self.dialect, name=name)
        self.clients[name] = client
        return client

    async def reconnect(self, seconds: float) -> bool:
        """Open new connections until a manager answers on one, and use it. Return whether one did within ``seconds``.

        After a network cut, TCP backs off on an old connection, and on an old attempt to connect, for about as long as
        the cut has lasted. So a new attempt starts every RECONNECT_INTERVAL.
        """

        async def attempt(name: str, delay: float) -> Client | None:
            await asyncio.sleep(delay)
            client = Client(
                self.managers[name].api_address, self.resolved[name], self.dialect, name=name, own_connection=True
            )
            new_clients.append(client)
            try:
                await client.raw("GetClusterInfo")(b"", timeout=seconds - delay)
            except grpc.RpcError:
                return None
            return client

        new_clients: list[Client] = []
        delays = [turn * RECONNECT_INTERVAL for turn in range(math.ceil(seconds / RECONNECT_INTERVAL))]
        attempts = [asyncio.create_task(attempt(name, delay)) for delay in delays for name in self.clients]
        try:
            for finished in asyncio.as_completed(attempts):
                if client := await finished:
                    new_clients.remove(client)
                    self._replaced_clients.append(self.clients[client.name])
                    self.clients[client.name] = client
                    return True
            return False
        finally:
            for task in attempts:
                task.cancel()
            await asyncio.gather(*attempts, *(unused.close() for unused in new_clients), return_exceptions=True)

    async def reach(self, name: str) -> Client:
        """Return a manager's client, connecting first if necessary. Raises Unreachable or SecurityError."""
        if name not in self.clients:
            address = self.managers[name].api_address
            first_use = name in self._listed_names or self.security.may_pin
            security = dataclasses.replace(self.security, first_use=first_use)
            self.resolved[name] = await asyncio.to_thread(resolve, address, security, 2.0)
            if name not in self.clients:  # another task may have connected during the await
                self._open_client(name)
        return self.clients[name]

    async def info(self, manager: str | None = None) -> ClusterInfo:
        """Return the leader's id and Raft address and the server list, as reported by ``manager`` or any manager."""
        return await self.read("GetClusterInfo", manager=manager)

    async def read(
        self, method: str, request: Message | None = None, manager: str | None = None, timeout: float = CALL_TIMEOUT
    ) -> t.Any:
        """Send a read to ``manager`` and return the response. By default, try the last known leader, then the rest."""
        if manager is not None:
            return await (await self.reach(manager)).call(method, request, timeout)
        last_error: WarrenError = Unreachable("no manager is connected", sent=False)
        names = list(self.clients)
        if self._leader in self.clients:
            names.sort(key=lambda name: name != self._leader)
        for name in names:
            try:
                return await self.clients[name].call(method, request, timeout)
            except (Unreachable, DeadlineExceeded) as error:
                last_error = error
        raise last_error

    def _name_by_raft_address(self, raft_address: str | None) -> str | None:
        for name, manager in self.managers.items():
            if raft_address and manager.raft_address == raft_address:
                return name
        return None

    async def _identify(self, source: str, info: ClusterInfo) -> None:
        """Learn the managers' node ids and Raft addresses from the GetClusterInfo reply of manager ``source``."""
        servers = {server.id: server.address for server in info.servers}
        if len(servers) == 1:
            node_ids = dict(zip([source], servers, strict=True))
        else:
            unmatched = {node: address for node, address in servers.items() if node not in self._node_ids.values()}
            unidentified = [
                members.Listed(
                    name, manager.api_address, manager.raft_address, self.resolved.get(name, PLAINTEXT).certificate
                )
                for name, manager in self.managers.items()
                if name not in self._node_ids
            ]
            node_ids = (
                await asyncio.to_thread(members.match, unidentified, unmatched) if unidentified and unmatched else {}
            )
        for name, node in node_ids.items():
            self._record_identity(name, node, servers[node])

    def _record_identity(self, name: str, node_id: str, raft_address: str) -> None:
        self._node_ids[name] = node_id
        self.managers[name] = dataclasses.replace(self.managers[name], raft_address=raft_address)

    async def _identify_leader(self, source: str, info: ClusterInfo) -> str:
        """Return the name of the leader that manager ``source`` reports. Raises WarrenError if it is not listed."""
        await self._identify(source, info)
        matching_names = (name for name in self._node_ids if self.managers[name].raft_address == info.leader_addr)
        if name := next(matching_names, None):
            return name
        # Behind NAT or a tunnel, the addresses do not identify the leader.
        unidentified = [name for name in self.managers if name not in self._node_ids]
        probe_results = await asyncio.gather(*map(self._accepts_writes, unidentified))
        accepts_writes = dict(zip(unidentified, probe_results, strict=True))
        if accepting := [name for name in unidentified if accepts_writes[name]]:
            if len(accepting) == 1:  # otherwise followers forward writes, and any of them will do
                self._record_identity(accepting[0], info.leader_id, info.leader_addr)
            return str(info.leader_id) if info.leader_id in accepting else accepting[0]
        # A manager that does not answer may be a leader that has just died. Only the inventory can tell.
        for name in (name for name in unidentified if accepts_writes[name] is None):
            if name == info.leader_id or self.managers[name].raft_address == info.leader_addr:
                return name
        return self._add_unlisted_leader(source, info.leader_id, info.leader_addr)

    async def _accepts_writes(self, name: str) -> bool | None:
        """Return whether a manager leads, or None if unknown. Probes with an update of a nonexistent service."""
        request = message("UpdateServiceRequest")(id="warren-load-leader-check")
        try:
            await (await self.reach(name)).call("UpdateService", request, 2.0)
        except NotFound:
            pass
        except WarrenError as error:
            return False if isinstance(error, NotLeader) else None
        return True

    def _add_unlisted_leader(self, source: str, leader_id: str, raft_address: str) -> str:
        """Add a leader that is not in the inventory, assuming the same API port as the known managers. Return its name.

        Raises UnlistedLeader unless following unlisted leaders is allowed, and its API address can be guessed.
        """
        api_address = self.managers[source].api_address
        problem = (
            f"the leader {leader_id} (Raft address {raft_address}) is not among the listed managers: put all "
            "managers into the group managers"
        )
        # Such a leader shares a host with a listed manager, so it has another API port.
        remote_loopback = members.is_host_only(raft_address) and not members.is_host_only(api_address)
        if remote_loopback or any(
            members.on_one_host(manager.api_address, raft_address) for manager in self.managers.values()
        ):
            raise UnlistedLeader(f"{problem}, each with its warren_load_api_address")
        if not self.security.unlisted:
            raise UnlistedLeader(
                f"{problem}, or set warren_load_follow_unlisted to true to send writes to this leader anyway"
            )
        name = leader_id if leader_id and leader_id not in self.managers else raft_address
        self.managers[name] = Manager(name, f"{raft_address.rpartition(':')[0]}:{split_address(api_address)[1]}")
        self._record_identity(name, leader_id, raft_address)
        return name

    async def leader(self, deadline_s: float = 10.0) -> tuple[str, Client]:
        """Poll the managers until one names a leader, and return the leader's name and client.

        Raises NoLeader after ``deadline_s`` seconds.
        """
        end = time.monotonic() + deadline_s
        last_error: WarrenError = NoLeader("no leader elected yet")
        while True:
            for name in list(self.managers):
                try:
                    client = await self.reach(name)
                    info = await client.call("GetClusterInfo", timeout=min(2.0, max(0.1, end - time.monotonic())))
                except WarrenError as error:  # this manager may still be starting; ask the next one
                    last_error = error
                    continue
                if info.leader_addr:
                    self._leader = await self._identify_leader(name, info)
                    try:
                        return self._leader, await self.reach(self._leader)
                    except Unreachable as error:
                        last_error = error
            if time.monotonic() + RETRY_PAUSE > end:
                raise NoLeader(f"no manager named a leader within {deadline_s:.0f} s (last: {last_error.details})")
            await asyncio.sleep(RETRY_PAUSE)

    async def write(
        self, method: str, request: Message | None = None, deadline_s: float = 30.0, timeout: float = CALL_TIMEOUT
    ) -> Answer:
        """Send a write to the leader, retrying for up to ``deadline_s`` seconds as long as retrying is safe.

        A retry is safe if the error proves that nothing was written. A write whose outcome is unknown raises
        OutcomeUnknown instead. Every raised error has the number of attempts in its ``attempts`` attribute.
        """
        end = time.monotonic() + deadline_s
        attempts = redirects = 0
        sent_at = 0.0
        while True:
            try:
                name, client = await self._leader_client(end)
                attempts += 1
                sent_at = time.monotonic()
                time_left = max(0.1, end - time.monotonic())
                response = await self._send(client, method, request, min(timeout, time_left))
                return Answer(response, name, attempts, redirects)
            except NotLeader as error:
                redirects += 1
                last_error: WarrenError = error
                named_leader = self._name_by_raft_address(error.raft_address)
                # Managers with stale leader information could redirect us to each other forever.
                # To break a redirect loop, ignore every second redirect and look up the leader again.
                self._leader = named_leader if redirects % 2 else None
            except (NoLeader, Unreachable, DeadlineExceeded, OutcomeUnknown) as error:
                last_error = error
                self._leader = None
                if attempts and outcome_is_unknown(error):
                    unknown = OutcomeUnknown(error.details, error.code, method)
                    unknown.attempts = attempts
                    unknown.sent_at = sent_at
                    raise unknown from error
            except WarrenError as error:
                error.attempts = attempts
                raise
            if time.monotonic() + RETRY_PAUSE > end:
                last_error.attempts = attempts
                raise last_error
            if self._leader is None:
                await asyncio.sleep(RETRY_PAUSE)

    async def _send(self, client: Client, method: str, request: Message | None, timeout: float) -> t.Any:
        """Send a write once. A FAILED_PRECONDITION from a manager that does not lead is raised as NotLeader."""
        try:
            return await client.call(method, request, timeout)
        except Rejected as error:
            if error.code == "FAILED_PRECONDITION" and (await self.leader(timeout))[0] != client.name:
                raise NotLeader(error.details, error.code, method) from error
            raise

    async def _leader_client(self, end: float) -> tuple[str, Client]:
        if self._leader is not None:
            return self._leader, await self.reach(self._leader)
        return await self.leader(max(0.1, end - time.monotonic()))

    async def create_service(self, request: Message, deadline_s: float = 30.0) -> Created:
        """Create a service exactly once, even if the leader changes. The service's name must be unique.

        If the outcome of the request is unknown, first make sure that it can no longer take effect: wait for Warren's
        enqueue timeout, then commit a no-op write. Then look up the service by name, and retry only if it is missing.
        A name that is taken is looked up too, because an earlier attempt has taken it. So is the service of a reply
        that has another name, because its id is not ours to write to.
        """
        end = time.monotonic() + deadline_s
        attempts = 0
        while True:
            try:
                answer = await self.write("CreateService", request, max(0.1, end - time.monotonic()))
                service = require_name(answer.response.service, request.name, "CreateService")
                return Created("created", service, attempts + answer.attempts, None)
            except (OutcomeUnknown, AlreadyExists, _OtherServiceError) as error:
                attempts += error.attempts
                create_error = error
            except WarrenError as error:
                return Created("failed", None, attempts + error.attempts, error)
            sent_at = create_error.sent_at if isinstance(create_error, OutcomeUnknown) else -math.inf
            try:
                found = await self._find_service_after_barrier(request.name, sent_at, end)
            except WarrenError:
                return Created("ambiguous", None, attempts, create_error)
            if found is not None:
                return Created("found", found, attempts, create_error)
            if isinstance(create_error, (AlreadyExists, _OtherServiceError)):
                return Created("failed", None, attempts, create_error)

    async def _find_service_after_barrier(self, name: str, sent_at: float, end: float) -> ServiceRecord | None:
        """Find out whether a CreateService call with an unknown outcome succeeded. Return the service, or None.

        The lookup waits until the call, sent at monotonic time ``sent_at``, can no longer take effect. Raises
        WarrenError if the outcome cannot be determined before the deadline ``end``.
        """
        wait = sent_at + ENQUEUE_TIMEOUT + ENQUEUE_SLACK - time.monotonic()
        if time.monotonic() + wait > end:
            raise OutcomeUnknown("the deadline passed before the outcome was known", method="CreateService")
        await asyncio.sleep(max(0.0, wait))
        # Write barrier: deleting a nonexistent service changes nothing, but is acknowledged after all earlier writes.
        self._leader = None  # a former leader may forward the barrier, and then answer the lookup from stale data
        barrier = message("DeleteServiceRequest")(id=f"barrier-{name}")
        answer = await self.write("DeleteService", barrier, max(0.1, end - time.monotonic()))
        try:
            reply = await self.read("GetService", message("GetServiceRequest")(name=name), manager=answer.manager)
        except NotFound:
            return None
        return require_name(reply.service, name, "GetService")


class _OtherServiceError(WarrenError):
    """A reply has another service than the one that was named."""


def require_name(service: ServiceRecord, name: str, method: str) -> ServiceRecord:
    """Return the service if it has this name. Otherwise count the reply as wrong, and raise WarrenError."""
    if service.name == name:
        return service
    defect = f"returned {service.name or 'no service'} instead of {name}"
    call_times.current().add_wrong(method, f"{method} {defect}")
    raise _OtherServiceError(f"it {defect}", "OK", method)
