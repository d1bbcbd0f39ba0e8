# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the containers that the step `kill_containers` kills. PRIVATE to the collection."""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import time
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.api.run_names import index_of, run_id_of
from ansible_collections.warren.load.plugins.module_utils.checks.events import KILLED
from ansible_collections.warren.load.plugins.module_utils.checks.placement import size_of
from ansible_collections.warren.load.plugins.module_utils.common.observing import (
    Observer,
    is_active,
    is_running,
    ready_workers,
)
from ansible_collections.warren.load.plugins.module_utils.common.retries import Query, Retries
from ansible_collections.warren.load.plugins.module_utils.engine.journal import Journal

from .convergence import by_service

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Collection, Iterable

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.common.messages import ContainerRecord, ServiceRecord

PHASE = "kill_containers"
COUNT = 3
PATIENCE = 30.0  # seconds to wait for the leader to answer


class Victim(t.TypedDict):
    id: str
    node: str
    service: str  # its id
    replicas: int  # how many containers of the service ran before the kill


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
    ours = (service for service in services if run_id_of(service.name) == options.run_id and index_of(service.name))
    victims, since = choose(ours, records, set(options.nodes).intersection(ready_workers(nodes))), time.time()
    with contextlib.closing(Journal(Path(options.run_dir, "journal.jsonl"))) as journal:
        journal.write(PHASE, {"event": KILLED, "since": since, "ids": [victim["id"] for victim in victims]})
    return {"victims": victims, "since": since}


def choose(
    services: Iterable[ServiceRecord], records: Iterable[ContainerRecord], nodes: Collection[str]
) -> list[Victim]:
    """Return one running container each of a few whole services, on as many of ``nodes`` as possible."""
    by_node: dict[str, list[Victim]] = {}
    grouped = by_service(records)
    for service in sorted(services, key=lambda service: service.name):
        active = [record for record in grouped[service.id] if is_active(record)]
        whole = all(map(is_running, active)) and size_of(service) in (None, len(active))
        if whole and (reachable := [record for record in active if record.node_id in nodes]):
            record = min(reachable, key=lambda record: (len(by_node.get(record.node_id, ())), record.id))
            victim = Victim(id=record.id, node=record.node_id, service=service.id, replicas=len(active))
            by_node.setdefault(record.node_id, []).append(victim)
    in_turn = itertools.chain.from_iterable(itertools.zip_longest(*by_node.values()))
    return [victim for victim in in_turn if victim][:COUNT]
