# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Update services whose replacements do not come up, and count the replicas that Warren stops all the same.

An update that only sleeps between replicas looks sound for as long as replacements are quick.
"""

from __future__ import annotations

import dataclasses
import time
import typing as t

from ....api.known_defects import ABSENT, NOT_TESTED, SEEN
from ....api.rollout_rpcs import UPDATE
from ....api.schema import message
from ....records.defaults import IMAGE
from ....records.measurements.defects import DefectState
from ....records.measurements.provoked import HeldUpdate, ProvokeResult
from ...polling.observing import is_running
from ...workload import GLOBAL, REPLICATED
from .bench import FAILED, PENDING, RUNNING

if t.TYPE_CHECKING:
    from ....records.messages import ContainerRecord, ServiceRecord
    from .bench import Bench

REPLICAS = 3  # and as many nodes
NEW_IMAGE = f"{IMAGE}-next"
HOLD = 70.0  # seconds. It outlasts an update that waits for a minute, and then goes on
SECONDS = 5.0, 150.0


class Kind(t.NamedTuple):
    started: int  # how many replacements run
    others: str  # the state of the later ones


KINDS = {
    "stay pending": Kind(0, PENDING),
    "stay pending after the first": Kind(1, PENDING),
    "fail to start": Kind(0, FAILED),
    "run": Kind(REPLICAS, RUNNING),  # it shows that updates finish at all
}


@dataclasses.dataclass
class _Update:
    kind: str
    service: ServiceRecord
    fewest: int = REPLICAS
    is_finished: bool = False
    held_since: float | None = None
    started: set[str] = dataclasses.field(default_factory=set)

    def advance(self, bench: Bench, records: list[ContainerRecord]) -> None:
        kind = KINDS[self.kind]
        wanted = [item for item in records if item.service_id == self.service.id and item.desired_state == RUNNING]
        images = [record.image for record in wanted if is_running(record)]
        self.fewest = min(self.fewest, len(images))
        self.is_finished = images == [NEW_IMAGE] * REPLICAS
        for record in wanted:
            if record.image == NEW_IMAGE and len(self.started) < kind.started:
                self.started.add(record.id)
            # Warren may roll the update back.
            state = RUNNING if record.image != NEW_IMAGE or record.id in self.started else kind.others
            bench.set_state(record, state)
            if state != RUNNING and self.held_since is None:
                self.held_since = time.monotonic()

    @property
    def held(self) -> float | None:
        return None if self.held_since is None else round(time.monotonic() - self.held_since, 1)

    @property
    def outcome(self) -> DefectState:
        if self.fewest < REPLICAS - 1:
            return SEEN
        return ABSENT if self.is_finished or (self.held is not None and self.held >= HOLD) else NOT_TESTED


async def run(bench: Bench) -> ProvokeResult:
    for _node in range(REPLICAS):
        await bench.add_node()
    updates = [_Update(kind, await bench.create(REPLICAS, mode)) for mode in (REPLICATED, GLOBAL) for kind in KINDS]
    await bench.set_up(REPLICAS * len(updates), starts=lambda _record: True)
    for update in updates:
        request = message("UpdateServiceImageRequest")(id=update.service.id, image=NEW_IMAGE, strategy="rolling")
        await bench.write(UPDATE, request)
    await bench.pause(1.0)
    async for records in bench.polls(SECONDS[1], "keeping the replacements from running"):
        for update in updates:
            update.advance(bench, records)
        outcomes = {update.outcome for update in updates}
        if SEEN in outcomes or outcomes == {ABSENT}:
            break
    return ProvokeResult(
        updates=[
            HeldUpdate(
                kind=update.kind,
                mode=update.service.mode,
                service=update.service.name,
                outcome=update.outcome,
                replicas=REPLICAS,
                fewest=update.fewest,
                held=update.held,
            )
            for update in updates
        ]
    )
