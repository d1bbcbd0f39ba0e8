# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Count the signs of known defects in a run's journal and last poll.

plugin_utils/measure/sightings/ decides what they show.
"""

from __future__ import annotations

import functools
import itertools
import statistics
import typing as t
from collections import Counter

from ...records.measurements.checks import Commands, DefectSigns, FirstPlacement
from .ledger import Ledger

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from ...records.events import Event
    from ...records.messages import ContainerRecord, NodeRecord, ServiceRecord
    from .whole_history import WholeHistory


def first_placement(history: WholeHistory, workers: Iterable[NodeRecord], foreign: Mapping[str, int]) -> DefectSigns:
    """Count where the replicas of new services were placed, up to the first fault.

    Even v1.6.0 spreads global services, scale-ups and replacements, so those are left out. A scheduler that begins
    each service at the same node adds nothing to ``spread``, and losing that node adds only 1. ``foreign`` counts other
    containers by node.
    """
    first_fault_at, listed = history.first_fault_at, history.listed_nodes
    replicas_by_node = Counter[str]()
    # By service, the nodes with most of its replicas. A soak has many services, so equal sets are stored once.
    favourites: list[frozenset[str] | None] = [None] * history.run.created
    shared = functools.cache(lambda nodes: nodes)
    for service in history.services():
        if service.is_global or service.failing:
            continue
        changed_at = min(first_fault_at, service.edited, *(rollout.began for rollout in service.rollouts))
        initial = service.containers[: service.replicas]
        # A node that never existed is a wrong reply, and says nothing about the spread.
        initial = [container for container in initial if container.node in listed or not listed]
        if placed_on := [container.node for container in initial if container.node and container.came < changed_at]:
            replicas_by_node.update(placed_on)
            favourites[service.number] = shared(frozenset(statistics.multimode(placed_on)))
    placed = [frozenset[str](), *filter(None, favourites)]
    services = len(placed) - 1
    spread = sum(
        not (favoured <= previous or previous <= favoured) for previous, favoured in itertools.pairwise(placed)
    )
    unequal = _unequal_workers(replicas_by_node, {worker.id: worker for worker in workers}, foreign)
    return DefectSigns(
        placement=FirstPlacement(
            services=services,
            spread=spread,
            containers=replicas_by_node.total(),
            nodes=len(replicas_by_node),
            unequal=len(unequal),
        ),
        first_replicas={node: count for node, count in replicas_by_node.items() if node not in unequal},
    )


def _unequal_workers(placed: Counter[str], workers: Mapping[str, NodeRecord], foreign: Mapping[str, int]) -> set[str]:
    """Return the workers that a scheduler may rightly use less than the one that got the most replicas.

    They are over a tenth smaller, or their surplus of foreign containers exceeds a quarter of an even share.
    """
    fullest = workers.get(max(placed, key=placed.__getitem__, default=""))
    if fullest is None:
        return set()
    max_foreign = foreign.get(fullest.id, 0) + placed.total() / len(workers) / 4
    return {
        name
        for name, worker in workers.items()
        if worker.resources.cpu_cores < 0.9 * fullest.resources.cpu_cores
        or worker.resources.memory_bytes < 0.9 * fullest.resources.memory_bytes
        or foreign.get(name, 0) > max_foreign
    }


def commands(
    events: Sequence[Event], services: Iterable[ServiceRecord], records: Iterable[ContainerRecord]
) -> Commands:
    ids_with_command = Ledger(events).ids_of(lambda kind: bool(kind.command))
    with_command = [service for service in services if service.id in ids_with_command]
    passed_on = {record.service_id for record in records if record.command} if with_command else ()
    dropped = sum(not service.command and service.id not in passed_on for service in with_command)
    return Commands(sent=len(with_command), dropped=dropped)
