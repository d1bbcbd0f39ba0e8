# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read the state of a cluster, either once or repeatedly until it is ready."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import time
import typing as t
from collections import Counter

from ...api.errors import NoLeader, UnlistedLeader, WarrenError, is_transient
from ...api.images import fingerprint
from ...api.members import is_issued_to
from ...api.timers import HEARTBEAT
from ...records.cluster_view import ClaimRow, ClusterView, ManagerRow, NodeRow
from ...records.run_names import owning_run, run_id_of_claim
from ...records.shapes import load
from ...text import untrusted
from ..claims.claims import claims_among, leaders_time
from ..polling.observing import (
    ENDED,
    Observer,
    check_positive,
    count_by_run,
    foreign_service_names,
    nanoseconds,
    ready_workers,
)
from ..polling.retries import Query, Retries

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from ...api.cluster import Cluster
    from ...records.messages import ClusterInfo, ContainerRecord, NodeRecord

PAUSE = 0.5  # seconds between polls while waiting
MAX_ENDED_CONTAINERS = 50  # maximum number of ended containers to report
LEADER_QUERY_TIMEOUT = 2.0  # timeout in seconds for asking a manager which node is the leader


class WaitFor(t.TypedDict, total=False):
    """The conditions that the cluster must meet: a leader, and minimum numbers of managers and ready workers."""

    leader: bool
    managers: int | None
    ready_workers: int | None


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``cluster_info`` module.

    ``wait_for`` holds the conditions to wait for; a condition set to None is not checked. ``timeout`` is in seconds. If
    ``tell_containers`` is true, the result includes each run's container ids.
    """

    wait_for: WaitFor | None = None
    timeout: float = 10.0
    tell_containers: bool = False

    def __post_init__(self) -> None:
        check_positive(timeout=self.timeout)


async def read_state(cluster: Cluster, leader_timeout: float, tell_containers: bool = False) -> ClusterView:
    """Return the cluster's state. At least one manager must answer. ``leader`` is None if there is no leader."""
    listed_names = set(cluster.managers)  # copied now, because finding the leader may add a manager
    leader: str | None = None
    unlisted_leader_error = ""
    try:
        leader = (await cluster.leader(leader_timeout))[0]
    except NoLeader:
        pass
    except UnlistedLeader as error:
        unlisted_leader_error = error.details
    managers: list[ManagerRow] = []
    for name, manager in cluster.managers.items():
        resolved = cluster.resolved.get(name)
        view = await _manager_view(cluster, name)
        managers.append(
            ManagerRow(
                name=name,
                api_address=manager.api_address,
                raft_address=manager.raft_address,
                listed=name in listed_names,
                reachable=view is not None,
                voters=None if view is None else _voters(view),
                leader=name == leader,
                tls=resolved.tls if resolved else None,
                how=resolved.how if resolved else None,
                pin=resolved.pin if resolved else None,
                pinned_now=resolved.pinned_now if resolved else False,
            )
        )
    info = await cluster.info(leader)
    observer = Observer(cluster)
    services_and_claims = await observer.services()
    containers, nodes = await observer.containers(), await observer.nodes()
    claims = claims_among(services_and_claims)
    services = [service for service in services_and_claims if run_id_of_claim(service.name) is None]
    connection = cluster.resolved.get(leader or "") or next(iter(cluster.resolved.values()))
    service_ids = {service.id for service in services}
    state = ClusterView(
        leader=leader,
        unlisted_leader=unlisted_leader_error,
        managers=managers,
        voters=sorted(_voters(info)),
        voter_addresses=_voters(info),
        _fingerprints={
            node: hashlib.sha256(connection.certificate).hexdigest()
            for node in _voters(info)
            if is_issued_to(connection.certificate, node)
        },
        dialect=cluster.dialect.value,
        security=connection.how,
        workers_ready=ready_workers(nodes),
        nodes=dict(Counter(node.status for node in nodes)),
        node_list=_node_rows(nodes, containers),
        _registered={node.id: str(nanoseconds(node.created_at)) for node in nodes},
        _resources={
            node.id: {"cpu_cores": node.resources.cpu_cores, "memory_bytes": node.resources.memory_bytes}
            for node in nodes
        },
        orphans=sum(container.service_id not in service_ids for container in containers),
        services=len(services),
        services_foreign=(foreign := foreign_service_names(services)),
        _foreign_images=sorted({fingerprint(service.image) for service in services if service.name in foreign}),
        leftovers=count_by_run(services, containers),
        claims=[load(ClaimRow, dataclasses.asdict(claim)) for claim in claims],
        time=leaders_time(nodes),
        container_records=len(containers),
        containers=dict(Counter(container.actual_state for container in containers)),
        ended=_ended_containers(containers, {service.id for service in services}),
    )
    if tell_containers:
        state.container_ids = _container_ids_by_run(containers)
    return load(ClusterView, untrusted.clean(state))


def _container_ids_by_run(containers: list[ContainerRecord]) -> dict[str, list[str]]:
    """Group container ids by run id. Containers that belong to no run are listed under an empty string."""
    ids_by_run: dict[str, list[str]] = {}
    for container in containers:
        ids_by_run.setdefault(owning_run(container.service_name) or "", []).append(container.id)
    return ids_by_run


def _ended_containers(containers: list[ContainerRecord], service_ids: set[str]) -> dict[str, float]:
    """Return the newest containers that exited or failed, as ``{container id: age in seconds}``.

    Containers of deleted services are ignored.
    """
    now = time.time()
    ended_records = [
        container for container in containers if container.actual_state in ENDED and container.service_id in service_ids
    ]
    ages = {container.id: round(now - nanoseconds(container.created_at) / 1e9, 1) for container in ended_records}
    return dict(sorted(ages.items(), key=lambda id_and_age: id_and_age[1])[:MAX_ENDED_CONTAINERS])


def _node_rows(nodes: list[NodeRecord], containers: list[ContainerRecord]) -> list[NodeRow]:
    """Return one row per node, with its heartbeat age and its container counts by state.

    The age is in seconds, by this host's clock. The ``held`` field counts the containers whose desired state is
    "running". More containers than that may have the actual state "running", because Warren keeps outdated records.
    """
    now = time.time()
    rows: list[NodeRow] = []
    for node in nodes:
        beat = node.last_heartbeat.seconds + node.last_heartbeat.nanos / 1e9
        on_node = [container for container in containers if container.node_id == node.id]
        rows.append(
            NodeRow(
                name=node.id,
                role=node.role,
                status=node.status,
                address=node.address,
                heartbeat_age=round(now - beat, 1) if beat else None,
                containers=dict(Counter(container.actual_state for container in on_node)),
                held=sum(container.desired_state == "running" for container in on_node),
            )
        )
    return rows


def _voters(info: ClusterInfo) -> dict[str, str]:
    """Return the Raft address of each voter, by node id."""
    return {server.id: server.address for server in info.servers if server.suffrage == "Voter"}


async def _manager_view(cluster: Cluster, name: str) -> ClusterInfo | None:
    """Return one manager's GetClusterInfo reply, or None if it does not answer."""
    if name not in cluster.clients:
        return None
    try:
        return await cluster.clients[name].call("GetClusterInfo", timeout=LEADER_QUERY_TIMEOUT)
    except WarrenError:
        return None


def _unmet_condition(state: ClusterView, wait_for: WaitFor) -> str | None:
    """Describe the first condition of ``wait_for`` that is not met, or return None if all are met."""
    if wait_for.get("leader", True) and state.leader is None:
        return state.unlisted_leader or "it has no leader"
    managers, ready_workers_wanted = wait_for.get("managers"), wait_for.get("ready_workers")
    if managers is not None and len(state.voters) < managers:
        return f"it counts {len(state.voters)} of {managers} managers ({', '.join(state.voters) or 'none'})"
    if ready_workers_wanted is not None and len(state.workers_ready) < ready_workers_wanted:
        return f"{len(state.workers_ready)} of {ready_workers_wanted} workers are ready"
    return None


async def run(open_cluster: Callable[[], Awaitable[Cluster]], options: Options) -> ClusterView:
    """Return the cluster's state, after waiting for the conditions in ``wait_for``, if any.

    Raise WarrenError or ValueError on timeout.
    """
    query = Query(options.timeout)
    retries = Retries(query, patient=options.wait_for is not None)
    while True:
        async with await retries(open_cluster) as cluster:
            try:
                return await _wait_until_ready(cluster, options, query)
            except WarrenError as error:
                if not is_transient(error) or query.stopped():
                    raise
                retries.failed(error)
        await query.pause(PAUSE)


async def _leader_ahead(cluster: Cluster, state: ClusterView, query: Query) -> float:
    """Return how many seconds the leader's clock is ahead of this host's, or 0 if nothing shows a difference.

    The latest heartbeat looks too old if the workers are silent, or if the clocks differ. Only the next one can tell.
    """
    age = min((node.heartbeat_age for node in state.node_list if node.heartbeat_age is not None), default=0.0)
    if state.leader and state.workers_ready and not -PAUSE <= age <= HEARTBEAT + PAUSE:
        end = time.monotonic() + HEARTBEAT + PAUSE
        with contextlib.suppress(WarrenError):
            while time.monotonic() < end and not query.stopped():
                await query.pause(PAUSE)
                if (latest := leaders_time(await Observer(cluster).nodes())) != state.time:
                    return max(-age, round(latest - time.time(), 1))
    return max(0.0, -age)


def _correct_ages(state: ClusterView, leader_ahead: float) -> None:
    """Correct the ages that read_state() took from the leader's timestamps and this host's clock."""
    state._leader_ahead = leader_ahead
    state.ended = {name: round(age + leader_ahead, 1) for name, age in state.ended.items()}
    for node in state.node_list:
        if node.heartbeat_age is not None:
            node.heartbeat_age = round(node.heartbeat_age + leader_ahead, 1)


async def _wait_until_ready(cluster: Cluster, options: Options, query: Query) -> ClusterView:
    """Poll until the cluster meets ``wait_for``, and return its state. Raise ValueError on timeout."""
    while True:
        state = await read_state(cluster, min(LEADER_QUERY_TIMEOUT, options.timeout), options.tell_containers)
        unmet_condition = _unmet_condition(state, options.wait_for) if options.wait_for is not None else None
        if unmet_condition is None:
            _correct_ages(state, await _leader_ahead(cluster, state, query))
            return state | ClusterView(retries=dict(query.retries))
        if query.stopped():
            raise ValueError(f"the cluster is not ready after {options.timeout:g} s: {unmet_condition}")
        await query.pause(PAUSE)
