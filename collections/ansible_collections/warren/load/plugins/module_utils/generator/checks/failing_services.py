# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure the cost of services that are expected to fail: replacements, and records that Warren never deletes."""

from __future__ import annotations

import typing as t
from collections import Counter

from ...api.worker_limits import MAX_REPLY_BYTES
from ...records.measurements.checks import Failing
from ...stats.summaries import number

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from ...records.messages import ContainerRecord
    from .whole_history import WholeHistory

# The record of an ended container has leaked once it is this many seconds old, and twice as old as the oldest that
# Warren deleted in this run. v1.6.0 needs at most two reconciler passes, a poll and a heartbeat: 28 s.
MIN_LEAK_AGE = 45.0
FIELD_OVERHEAD = 3  # bytes that a reply needs for the tag and the length of each record


def measure(history: WholeHistory, records: Sequence[ContainerRecord], polled_at: float) -> Failing | None:
    """Return the measurements of a run's failing services, or None if none of them exists at Unix time ``polled_at``.

    ``records`` are the run's container records at that time.
    """
    services = [service for service in history.run.services.values() if service.failing and service.deleted > polled_at]
    if not services:
        return None
    containers = [container for service in services for container in service.containers if container.came <= polled_at]
    end_times = {
        container.id: container.ended
        for container in containers
        if container.ended is not None and container.ended <= polled_at
    }
    began = min((container.came for container in containers), default=polled_at)
    elapsed = polled_at - began
    replaced = sum(
        max(0, sum(container.came <= polled_at for container in service.containers) - service.replicas)
        for service in services
    )
    removal_ages = (
        last_seen - end_times[container_id]
        for container_id, last_seen in history.removals.items()
        if container_id in end_times
    )
    leak_age = max([MIN_LEAK_AGE, *(2 * seconds for seconds in removal_ages)])
    overdue_ids = {container_id for container_id, ended_at in end_times.items() if ended_at <= polled_at - leak_age}
    leaked = [record for record in records if record.id in overdue_ids]
    minutes = (polled_at - leak_age - began) / 60  # the period in which the overdue containers ended
    per_minute = 1 / minutes if overdue_ids and minutes > 0 else None
    node, seconds = _reply_limit(records, leaked, minutes) if per_minute and leaked else (None, None)
    replicas = sum(service.replicas for service in services)
    total_lifetime = sum(end_times.get(container.id, polled_at) - container.came for container in containers)
    service_ids = {service.id for service in services}
    return Failing(
        services=len(services),
        seconds=round(elapsed, 1),
        ended=len(end_times),
        replacements=number(60 * replaced / elapsed if elapsed > 0 else None, "1/min", replaced),
        replicas=replicas,
        occupied=round(100 * total_lifetime / replicas / elapsed, 1) if replicas and elapsed > 0 else None,
        records=sum(record.service_id in service_ids for record in records),
        leak_age=round(leak_age, 1),
        leaked=len(leaked) if overdue_ids else None,
        unreported=sum(record.desired_state == "shutdown" and record.actual_state != "complete" for record in leaked),
        leak_rate=number(per_minute and per_minute * len(leaked), "1/min", len(overdue_ids)),
        fullest_node=node,
        reply_limit_in=number(seconds, "s", len(leaked)),
    )


def _reply_limit(
    records: Sequence[ContainerRecord], leaked: Sequence[ContainerRecord], minutes: float
) -> tuple[str, float]:
    """Return the node whose records will first exceed MAX_REPLY_BYTES, and the seconds until then.

    ``leaked`` are those of ``records`` that leaked within ``minutes``.
    """
    size, growth = _bytes_by_node(records), _bytes_by_node(leaked)
    seconds, node = min((60 * minutes * max(0, MAX_REPLY_BYTES - size[node]) / growth[node], node) for node in growth)
    return node, seconds


def _bytes_by_node(records: Sequence[ContainerRecord]) -> Counter[str]:
    sizes: Counter[str] = Counter()
    for record in records:
        sizes[record.node_id] += record.ByteSize() + FIELD_OVERHEAD
    return sizes
