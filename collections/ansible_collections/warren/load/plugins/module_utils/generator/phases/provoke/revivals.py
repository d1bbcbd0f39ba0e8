# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep reporting on retired containers while Warren deletes their records, and watch for one that comes back.

Each record has one report in flight at all times. The reports on the others fill Raft's queue, so that a record is gone
long enough for a poll to miss it. Every report changes something, because a build may skip those that do not.
"""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import math
import time
import typing as t

from ....api.errors import NotFound
from ....api.schema import message
from ....records.measurements.provoked import ProvokeResult, RacedReports
from .bench import COMPLETE, FAILED

if t.TYPE_CHECKING:
    from ....records.messages import ContainerRecord
    from .bench import Bench

HEARTBEAT, STATUS, HEALTH = "Heartbeat", "UpdateContainerStatus", "ReportContainerHealth"
RECORDS_PER_METHOD = 20
POLL_INTERVAL = 0.005
PASS_GAP = 3.0  # if no record has gone for so many seconds, the reconciler's pass is over
SECONDS = 15.0, 120.0


class _Race:
    def __init__(self, bench: Bench, ids: set[str]) -> None:
        self._bench, self._ids = bench, ids
        self.listed = set(ids)
        self.revived: set[str] = set()
        self.is_over = False
        self._deleted_at = -math.inf

    @property
    def _is_in_pass(self) -> bool:
        return time.monotonic() - self._deleted_at < PASS_GAP

    async def watch(self) -> None:
        end = time.monotonic() + SECONDS[1]
        while time.monotonic() < end and (self._is_in_pass or (self.listed and not self.revived)):
            listed = self._ids.intersection(record.id for record in await self._bench.records())
            self.revived |= listed - self.listed
            if self.listed - listed:
                self._deleted_at = time.monotonic()
            self.listed = listed
            self._bench.reporter.progress(0, 0, "", "reporting on records while Warren deletes them")
            await self._bench.pause(POLL_INTERVAL)

    async def report(self, method: str, record: ContainerRecord) -> None:
        if method == HEALTH:
            await self._send(STATUS, record, 0)
        for count in itertools.count():
            if self.is_over or record.id in self.revived:
                return
            await (self._send(method, record, count) if record.id in self.listed else asyncio.sleep(0.1))

    async def _send(self, method: str, record: ContainerRecord, count: int) -> None:
        # A pass deletes the records that were complete when it began, so only then may the state change.
        state, runtime_id = FAILED if count % 2 and self._is_in_pass else COMPLETE, f"run-{count}"
        with contextlib.suppress(NotFound):
            if method == HEARTBEAT:
                await self._bench.heartbeat(record.node_id, {record.id: state}, runtime_id)
                return
            of_status = {"node_id": record.node_id, "actual_state": state, "runtime_container_id": runtime_id}
            of_health = {"healthy": bool(count % 2), "message": runtime_id}
            fields = of_status if method == STATUS else of_health
            await self._bench.write(method, message(f"{method}Request")(container_id=record.id, **fields))


async def run(bench: Bench) -> ProvokeResult:
    await bench.add_node()
    methods = [method for method in (HEARTBEAT, STATUS, HEALTH) if bench.cluster.dialect.supports(method)]
    count = RECORDS_PER_METHOD * len(methods)
    service = await bench.create(count + 1)
    await bench.set_up(count + 1, starts=lambda _record: True)
    bench.forget()
    records = await bench.retire(service, count)
    raced = {method: records[index :: len(methods)] for index, method in enumerate(methods)}
    race = _Race(bench, {record.id for record in records})
    reports = asyncio.gather(
        *(race.report(method, record) for method, own in raced.items() for record in own), return_exceptions=True
    )
    try:
        await race.watch()
    finally:
        race.is_over = True
        errors = await reports
    if (error := next(filter(None, errors), None)) and not race.revived:
        raise error
    return ProvokeResult(
        races=[
            RacedReports(
                method=method,
                records=len(own),
                deleted=sum(record.id not in race.listed or record.id in race.revived for record in own),
                revived=[record.id for record in own if record.id in race.revived],
            )
            for method, own in raced.items()
        ]
    )
