# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove a node that has running, pending, stopping and global containers, and see whether Warren gets over it."""

from __future__ import annotations

import contextlib
import time
import typing as t
from collections import Counter

from ....api.errors import NotFound
from ....api.schema import message
from ....api.timers import NODE_DOWN_WITHIN
from ....records.measurements.provoked import ProvokeResult, RemovedNode
from ...polling.observing import is_active
from ...removal.leftovers import MAX_REMOVAL_TIME
from ...removal.purge import next_report
from ...workload import GLOBAL

if t.TYPE_CHECKING:
    from .bench import Bench

REPLICAS = 2
REPLACE_TIMEOUT = NODE_DOWN_WITHIN + 5.0  # a build may treat the node like one that has fallen silent
SECONDS = 20.0, REPLACE_TIMEOUT + MAX_REMOVAL_TIME


async def run(bench: Bench) -> ProvokeResult:
    node = await bench.add_node()
    running, pending, shrunk = [await bench.create(REPLICAS) for _service in range(3)]
    await bench.create(1, GLOBAL)
    on_node = await bench.set_up(3 * REPLICAS + 1, starts=lambda record: record.service_id != pending.id)
    await bench.retire(shrunk, REPLICAS - 1)
    needed = Counter({running.id: REPLICAS, pending.id: REPLICAS, shrunk.id: 1})
    await bench.add_node()
    bench.silence(node)
    await bench.write("RemoveNode", message("RemoveNodeRequest")(id=node))
    removed_at = time.monotonic()
    result = RemovedNode(node=node, replicas=needed.total(), records=len(on_node))
    async for records in bench.polls(REPLACE_TIMEOUT, "waiting for replacements"):
        elsewhere = Counter(record.service_id for record in records if record.node_id != node and is_active(record))
        result.not_replaced = (needed - elsewhere).total()
        if not result.not_replaced:
            result.records_left = await _purge(bench, node)
            break
    result.waited = round(time.monotonic() - removed_at, 1)
    return ProvokeResult(removed_node=result)


async def _purge(bench: Bench, node: str) -> int:
    """Report the node's containers as ended, as a cleanup does. Return how many records stay."""
    left = 0
    async for records in bench.polls(MAX_REMOVAL_TIME, "waiting for the node's records to go"):
        on_node = [record for record in records if record.node_id == node]
        if not (left := len(on_node)):
            break
        for report in filter(None, map(next_report, on_node)):
            with contextlib.suppress(NotFound):
                await bench.write("UpdateContainerStatus", report)
    return left
