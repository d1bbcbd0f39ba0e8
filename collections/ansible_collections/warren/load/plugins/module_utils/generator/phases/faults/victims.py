# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the containers that the step `kill_containers` kills."""

from __future__ import annotations

import contextlib
import dataclasses
import time
import typing as t
from collections import Counter
from pathlib import Path

from ....records.events import Killed
from ....records.journal import Journal
from ....records.run_names import index_of, run_id_of
from ...checks.placement import size_of
from ...polling.observing import Observer, is_active, is_running, ready_workers
from ...polling.retries import Query, Retries
from ..rollouts.convergence import by_service

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Collection, Iterable

    from ....api.cluster import Cluster
    from ....records.messages import ContainerRecord, ServiceRecord

PHASE = "kill_containers"
COUNT = 3
SIGKILL, SIGTERM = "SIGKILL", "SIGTERM"
PATIENCE = 30.0  # seconds to wait for the leader to answer


class Victim(t.TypedDict):
    id: str
    node: str
    service: str  # its id
    replicas: int  # how many containers of the service ran before the kill
    is_global: bool
    signal: str  # SIGTERM asks for an exit with code 0


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``_victims`` module, whose documentation describes each one."""

    run_id: str
    run_dir: str
    nodes: list[str]


async def run(open_cluster: Callable[[], Awaitable[Cluster]], options: Options) -> dict[str, object]:
    """Choose the victims, and journal them before they are killed, so that no check blames Warren for their end."""
    retries = Retries(Query(PATIENCE))
    async with await retries(open_cluster) as cluster:
        leader = Observer(cluster, leader_only=True)
        services, nodes = await retries(leader.services), await retries(leader.nodes)
        records = await retries(leader.containers)
    run_services = (
        service for service in services if run_id_of(service.name) == options.run_id and index_of(service.name)
    )
    victims, since = choose(run_services, records, set(options.nodes).intersection(ready_workers(nodes))), time.time()
    with contextlib.closing(Journal(Path(options.run_dir, "journal.jsonl"))) as journal:
        journal.write(PHASE, Killed(since=since, ids=[victim["id"] for victim in victims]))
    return {"victims": victims, "since": since}


def choose(
    services: Iterable[ServiceRecord], records: Iterable[ContainerRecord], nodes: Collection[str]
) -> list[Victim]:
    """Return one container from each of a few fully running services, on as many of ``nodes`` as possible.

    One belongs to a global service, if there is any. If there are several victims, the last gets SIGTERM, and if
    possible it has no restart condition, which might rule out its replacement.
    """
    records_by_service = by_service(records)
    reachable: dict[str, list[ContainerRecord]] = {}
    candidates = []
    for service in sorted(services, key=lambda service: service.name):
        active = records_by_service[service.id] = [
            record for record in records_by_service[service.id] if is_active(record)
        ]
        reachable[service.id] = [record for record in active if record.node_id in nodes]
        if reachable[service.id] and all(map(is_running, active)) and size_of(service) in (None, len(active)):
            candidates.append(service)
    first_global = next((service for service in candidates if size_of(service) is None), None)
    victims: list[Victim] = []
    hits: Counter[str] = Counter()

    def least_hit(service: ServiceRecord) -> ContainerRecord:
        return min(reachable[service.id], key=lambda record: (hits[record.node_id], record.id))

    def rank(service: ServiceRecord) -> tuple[bool, bool, bool, int]:
        is_last = len(victims) == COUNT - 1
        may_stay_down = is_last and bool(service.restart_policy.condition)
        return may_stay_down, service is not first_global, size_of(service) is None, hits[least_hit(service).node_id]

    while candidates and len(victims) < COUNT:
        candidates.remove(service := min(candidates, key=rank))
        record = least_hit(service)
        hits[record.node_id] += 1
        victims.append(
            Victim(
                id=record.id,
                node=record.node_id,
                service=service.id,
                replicas=len(records_by_service[service.id]),
                is_global=size_of(service) is None,
                signal=SIGKILL,
            )
        )
    if len(victims) > 1:
        victims[-1]["signal"] = SIGTERM
    return victims
