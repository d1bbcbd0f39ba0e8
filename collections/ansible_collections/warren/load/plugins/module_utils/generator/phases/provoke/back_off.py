# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let containers exit again and again, and time their replacements.

A slow scheduler is no back-off. So new services are created all along, and their longest wait is the yardstick.
"""

from __future__ import annotations

import dataclasses
import itertools
import time
import typing as t

from ....api.known_defects import ABSENT, NOT_TESTED, SEEN
from ....api.timers import RECONCILER_TICK, SCHEDULER_TICK
from ....records.measurements.defects import DefectState
from ....records.measurements.provoked import ExitLoop, ProvokeResult
from ...polling.observing import is_active
from ...workload import GLOBAL, REPLICATED
from .bench import COMPLETE, FAILED, RUNNING

if t.TYPE_CHECKING:
    from ....records.messages import ContainerRecord, ServiceRecord
    from .bench import Bench

NODES = 2
PROMPT_WAITS = 10  # so many in a row show the defect: even 100 ms would have doubled to 51 s
SLACK = 3.0  # seconds by which a prompt replacement may take longer than a new service
HELD_BACK = RECONCILER_TICK + SCHEDULER_TICK  # a replacement that takes so much longer has not just waited for a pass
WITNESS_INTERVAL = 2.0
SECONDS = 55.0, 180.0


class Kind(t.NamedTuple):
    mode: str
    runs: bool
    end: str
    replicas: int = 1  # if there are several, the first keeps running


KINDS = {
    "fails to start": Kind(REPLICATED, False, FAILED),
    "crashes": Kind(REPLICATED, True, FAILED),
    "exits with code 0": Kind(REPLICATED, True, COMPLETE),
    "crashes beside a replica that runs": Kind(REPLICATED, True, FAILED, NODES),
    "is global and fails to start on one node": Kind(GLOBAL, False, FAILED, NODES),
    "is global and crashes on one node": Kind(GLOBAL, True, FAILED, NODES),
    "is global and exits with code 0 on one node": Kind(GLOBAL, True, COMPLETE, NODES),
}


def outcome_of(waits: list[float], placement: float) -> DefectState:
    """Judge a service's waits so far, given the seconds that a new service may wait for its container."""
    long_wait = placement + HELD_BACK
    if sum(itertools.takewhile(lambda wait: wait >= long_wait, reversed(waits))) >= 2 * long_wait:
        return ABSENT
    ended = waits[:-1]
    is_prompt = len(ended) >= PROMPT_WAITS and max(ended[-PROMPT_WAITS:]) <= placement + SLACK
    return SEEN if is_prompt else NOT_TESTED


@dataclasses.dataclass
class _Loop:
    kind: str
    service: ServiceRecord
    outcome: DefectState = NOT_TESTED
    done: set[str] = dataclasses.field(default_factory=set)  # the containers that have exited, or keep running
    exited_at: float | None = None  # None while the service has a container
    waits: list[float] = dataclasses.field(default_factory=list)

    def advance(self, bench: Bench, records: list[ContainerRecord], placement: float) -> None:
        if self.exited_at is not None:
            self.waits[-1] = round(time.monotonic() - self.exited_at, 1)
        kind = KINDS[self.kind]
        for record in records:
            if record.service_id != self.service.id or record.id in self.done or not is_active(record):
                continue
            if kind.replicas > 1 and not self.done:
                bench.set_state(record, RUNNING)
                self.done.add(record.id)
            elif kind.runs and record.actual_state != RUNNING:
                bench.set_state(record, RUNNING)
                self.exited_at = None
            else:
                bench.set_state(record, kind.end)
                self.done.add(record.id)
                self.exited_at = time.monotonic()
                self.waits.append(0.0)
        self.outcome = outcome_of(self.waits, placement)


async def run(bench: Bench) -> ProvokeResult:
    for _node in range(NODES):
        await bench.add_node()
    loops = [_Loop(name, await bench.create(kind.replicas, kind.mode)) for name, kind in KINDS.items()]
    witness, created_at, is_placed = await bench.create(1), time.monotonic(), False
    placement = SCHEDULER_TICK
    async for records in bench.polls(SECONDS[1], "letting containers exit"):
        if not is_placed:
            placement = max(placement, time.monotonic() - created_at)
            is_placed = any(record.service_id == witness.id for record in records)
        if is_placed and time.monotonic() - created_at >= WITNESS_INTERVAL:
            witness, created_at, is_placed = await bench.create(1), time.monotonic(), False
        for loop in loops:
            if loop.outcome == NOT_TESTED:
                loop.advance(bench, records, placement)
        if all(loop.outcome != NOT_TESTED for loop in loops):
            break
    return ProvokeResult(
        exit_loops=[
            ExitLoop(kind=loop.kind, service=loop.service.name, outcome=loop.outcome, waits=loop.waits[: _shown(loop)])
            for loop in loops
        ]
    )


def _shown(loop: _Loop) -> int:
    """Return how many waits count. If all were prompt, the last has only just begun."""
    return len(loop.waits) - (loop.outcome == SEEN)
