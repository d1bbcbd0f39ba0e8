# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers of both kinds of service, in every state, on two nodes. A half-done fix leaves some of them out."""

from __future__ import annotations

import typing as t

from ...workload import GLOBAL, REPLICATED
from .bench import COMPLETE, FAILED, PENDING, RUNNING

if t.TYPE_CHECKING:
    from ....records.messages import ContainerRecord, ServiceRecord
    from .bench import Bench

NODES = 2
STATES = (PENDING, RUNNING, FAILED, COMPLETE)
STOPPING = "stopping"  # marked for shutdown, and still running


class Group(t.NamedTuple):
    mode: str
    state: str
    services: list[ServiceRecord]
    records: list[ContainerRecord]


async def create(bench: Bench, per_node: int) -> list[Group]:
    """Return a group for each kind of service and state. Those that are to end run until report_states()."""
    for _node in range(NODES):
        await bench.add_node()
    replicated = {state: await bench.create(per_node) for state in (*STATES, STOPPING)}
    services = {(REPLICATED, state): [service] for state, service in replicated.items()}
    for state in STATES:
        services[GLOBAL, state] = [await bench.create(1, GLOBAL) for _index in range(per_node)]
    pending = {service.id for mode in (REPLICATED, GLOBAL) for service in services[mode, PENDING]}
    size = NODES * per_node
    await bench.set_up(len(STATES) * size + len(replicated) * per_node, starts=lambda _record: False)
    # v1.6.0 puts a new service's replicas on one node, and those that are added on another.
    for state, service in replicated.items():
        await bench.resize(service, size + (state == STOPPING))
    records = await bench.set_up(len(services) * size + 1, starts=lambda record: record.service_id not in pending)
    retired = await bench.retire(replicated[STOPPING], size)
    groups = []
    for (mode, state), own in services.items():
        ids = {service.id for service in own}
        members = retired if state == STOPPING else [record for record in records if record.service_id in ids]
        groups.append(Group(mode, state, own, members))
    return groups


async def report_states(bench: Bench, groups: list[Group]) -> None:
    """Report each group's state. Warren soon retires the containers that end, so this comes last."""
    for group in groups:
        for record in group.records if group.state != STOPPING else ():
            bench.set_state(record, group.state)
    await bench.beat()
