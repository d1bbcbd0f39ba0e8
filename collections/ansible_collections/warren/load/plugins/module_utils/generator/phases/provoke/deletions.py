# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete services whose containers are in every state, and see which of those Warren leaves behind."""

from __future__ import annotations

import typing as t

from ....records.measurements.provoked import DeletedGroup, ProvokeResult
from ...polling.observing import is_active
from ...removal.leftovers import MAX_REMOVAL_TIME
from . import mixture
from .bench import PENDING, RUNNING

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from ....records.messages import ContainerRecord
    from .bench import Bench

PER_NODE = 2
SECONDS = 5.0, 25.0 + MAX_REMOVAL_TIME


async def orphans(bench: Bench) -> ProvokeResult:
    """A container that may run needs an order to stop. So is the loss of its record, to a worker that obeys it."""
    return await _delete(bench, (PENDING, RUNNING), is_active)


async def records(bench: Bench) -> ProvokeResult:
    return await _delete(bench, (*mixture.STATES, mixture.STOPPING), lambda _record: True)


async def _delete(bench: Bench, states: tuple[str, ...], is_left: Callable[[ContainerRecord], bool]) -> ProvokeResult:
    groups = [group for group in await mixture.create(bench, PER_NODE) if group.state in states]
    await mixture.report_states(bench, groups)
    for service in (service for group in groups for service in group.services):
        await bench.delete(service)
    left = deleted = {record.id for group in groups for record in group.records}
    async for listed in bench.polls(MAX_REMOVAL_TIME, "watching the containers of deleted services"):
        if not (left := deleted.intersection(record.id for record in listed if is_left(record))):
            break
    return ProvokeResult(
        deleted=[
            DeletedGroup(
                mode=group.mode,
                state=group.state,
                nodes=len({record.node_id for record in group.records}),
                containers=len(group.records),
                left=[record.id for record in group.records if record.id in left],
            )
            for group in groups
        ]
    )
