# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep creates and deletes of canaries in flight through every manager around a fault, and check them afterwards.

No write is retried or redirected, so each has one manager and one outcome.
"""

from __future__ import annotations

import asyncio
import contextlib
import math
import time
import typing as t
from collections import deque

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.channel import GRPC_IMPORT_ERROR
from ansible_collections.warren.load.plugins.module_utils.api.client import decode_reply
from ansible_collections.warren.load.plugins.module_utils.api.errors import (
    AlreadyExists,
    NotFound,
    WarrenError,
    from_rpc,
    outcome_is_unknown,
)
from ansible_collections.warren.load.plugins.module_utils.api.run_names import new_canary_name
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.common import canaries, fault_marks
from ansible_collections.warren.load.plugins.module_utils.engine import canary_writes
from ansible_collections.warren.load.plugins.module_utils.engine.canary_writes import (
    CREATE,
    DELETE,
    MAX_CANARIES,
    CanaryWrite,
)
from ansible_collections.warren.load.plugins.module_utils.engine.journal import CANARY, FAULT_OVER
from ansible_collections.warren.load.plugins.module_utils.engine.write_audit import ACKNOWLEDGED, AMBIGUOUS, REFUSED

from .audit_writes import LEADER_PATIENCE, SETTLE_SECONDS

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable
    from pathlib import Path

    from google.protobuf.message import Message

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

if GRPC_IMPORT_ERROR is None:
    import grpc

# The writes begin this many seconds before the fault is due, and end this many after it was injected. The second part
# finds a follower that acknowledges writes while it has no leader.
LEAD, TAIL = 2.0, 1.0
# Each manager has one create and one delete in flight. These limits on the creates per second keep a fast cluster's
# writes from delaying the outage polls.
RATE_PER_MANAGER, TOTAL_RATE = 50.0, 120.0
# A manager that acknowledges early has no back pressure, and would flood the leader. So all senders keep to the pace of
# the slowest, but wait at most this many seconds, so that writes stay at risk.
MAX_INTERVAL = 0.25
MIN_AGE = 1.0  # seconds before a canary may be deleted, so that the creates nearest to the fault stay for the check
SPARE_CANARIES = 20  # a burst of deletes begins this far below MAX_CANARIES, so that the creates go on
LIST_INTERVAL = 0.25
MARKER_INTERVAL = 0.05
PAUSE_AFTER_ERROR = 0.1
TIMEOUT = 5.0


class WritesAtRisk:
    """The canaries of one fault step. Its markers are in ``markers``, and it is due ``after`` seconds into the load.

    After a ``final`` fault the only manager stays down, so only the creates can be checked, in its files.
    """

    def __init__(
        self, cluster: Cluster, run_id: str, reporter: Reporter, markers: Path, after: float, *, final: bool = False
    ) -> None:
        self._cluster, self._run_id, self._reporter = cluster, run_id, reporter
        self._markers, self._after, self._final = markers, after, final
        self._writes: dict[tuple[str, str], CanaryWrite] = {}
        self._max_existing = 0
        self._durations: dict[tuple[str, str], float] = {}  # of each sender's last write
        self._unlisted: dict[str, CanaryWrite] = {}  # acknowledged creates that the leader has not listed yet, by id
        self._deletable: deque[CanaryWrite] = deque()
        self._hit_at = math.inf  # when the fault that the writes are now sent for was injected
        self._sending = asyncio.Event()

    def is_sending(self) -> bool:
        return self._sending.is_set()

    @contextlib.asynccontextmanager
    async def around_faults(self) -> AsyncIterator[None]:
        """Send writes around each fault that is injected during the block."""
        managers = list(self._cluster.clients)
        interval = max(1 / RATE_PER_MANAGER, len(managers) / TOTAL_RATE)
        delete = self._make_room if self._final else self._delete
        senders = [self._repeat(write, name, interval) for write in (self._create, delete) for name in managers]
        with call_times.recording():  # keeps these calls out of the run's counts
            tasks = [asyncio.create_task(job) for job in (self._follow_markers(), self._follow_leader(), *senders)]
        try:
            yield
        finally:
            for task in tasks:
                task.cancel()
            for task in tasks:
                with contextlib.suppress(asyncio.CancelledError):
                    await task

    async def _follow_markers(self) -> None:
        began = math.inf
        while True:
            began = began if math.isfinite(began) else fault_marks.load_began(self._markers)
            hit_times = fault_marks.marked_nodes(self._markers, fault_marks.HIT)
            about_to_be_hit = fault_marks.marked_nodes(self._markers, fault_marks.HITTING).keys() - hit_times.keys()
            is_due = not hit_times and time.time() >= began + self._after - LEAD
            imminent = (about_to_be_hit or is_due) and not (self._markers / FAULT_OVER).exists()
            self._hit_at = math.inf if imminent else max(hit_times.values(), default=-math.inf)
            if time.time() < self._hit_at + TAIL:
                self._sending.set()
            elif self._sending.is_set():
                self._sending.clear()
                # This fault may have lost them, so the leader must list them again before the next one.
                self._unlisted |= {create.id: create for create in self._deletable}
                self._deletable.clear()
            await asyncio.sleep(MARKER_INTERVAL)

    async def _follow_leader(self) -> None:
        """Mark the canaries that the leader lists as deletable. Deleting any other could hide a lost create."""
        while await self._sending.wait():
            with contextlib.suppress(WarrenError):
                _name, leader = await self._cluster.leader(LIST_INTERVAL)
                # Taking only those that are nearly old enough makes the list recent when the delete is sent.
                cutoff = min(time.time(), self._hit_at) - MIN_AGE + 2 * LIST_INTERVAL
                listed_ids = {service.id for service in (await leader.call("ListServices", timeout=TIMEOUT)).services}
                for create in sorted(self._unlisted.values(), key=lambda write: write.time):
                    if create.id in listed_ids and create.time <= cutoff:
                        self._deletable.append(self._unlisted.pop(create.id))
            await asyncio.sleep(LIST_INTERVAL)

    async def _repeat(self, write: Callable[[str], Awaitable[None]], manager: str, interval: float) -> None:
        while await self._sending.wait():
            next_write_at = time.monotonic() + min(MAX_INTERVAL, max([interval, *self._durations.values()]))
            await write(manager)
            await asyncio.sleep(next_write_at - time.monotonic())

    async def _create(self, manager: str) -> None:
        if self._max_existing >= MAX_CANARIES:
            return
        self._max_existing += 1
        name = new_canary_name(self._run_id)
        create = await self._send(CREATE, name, "", manager, canaries.create_request(name))
        if create.outcome == ACKNOWLEDGED:
            self._unlisted[create.id] = create
        elif create.outcome == REFUSED:
            self._max_existing -= 1

    async def _make_room(self, manager: str) -> None:
        """Delete in rare bursts, because a delete can make a build commit the creates that it acknowledged early."""
        if self._max_existing >= MAX_CANARIES - SPARE_CANARIES:
            while self.is_sending() and self._can_delete():
                await self._delete(manager)

    def _can_delete(self) -> bool:
        return bool(self._deletable) and self._deletable[0].time <= min(time.time(), self._hit_at) - MIN_AGE

    async def _delete(self, manager: str) -> None:
        if not self._can_delete():
            return
        create = self._deletable.popleft()
        delete = await self._send(
            DELETE, create.name, create.id, manager, message("DeleteServiceRequest")(id=create.id)
        )
        if delete.outcome == ACKNOWLEDGED:
            self._max_existing -= 1
        elif delete.outcome == REFUSED:
            self._unlisted[create.id] = create

    async def _send(self, kind: str, name: str, service_id: str, manager: str, request: Message) -> CanaryWrite:
        """Send one write through ``manager``, journal it before and after, and return it with its outcome."""

        def record(outcome: str) -> CanaryWrite:
            write = CanaryWrite(self._reporter.step, kind, name, service_id, manager, outcome, round(time.time(), 4))
            self._writes[kind, name] = write
            self._reporter.event(CANARY, **write._asdict())
            return write

        method = "CreateService" if kind == CREATE else "DeleteService"
        record(AMBIGUOUS)
        sent = time.monotonic()
        try:
            # Client.call() would take "not found" for an acknowledged delete, but a lagging follower may say that.
            reply = await self._cluster.clients[manager].raw(method)(request.SerializeToString(), timeout=TIMEOUT)
            service_id = service_id or decode_reply(method, reply).service.id
        except (grpc.RpcError, WarrenError) as failure:
            error = failure if isinstance(failure, WarrenError) else from_rpc(failure, method)
            # A follower that forwards a write twice reports the effect of its first attempt as an error.
            unknown = outcome_is_unknown(error) or isinstance(error, (NotFound, AlreadyExists))
            write = record(AMBIGUOUS if unknown else REFUSED)
            self._durations[kind, manager] = time.monotonic() - sent
            await asyncio.sleep(PAUSE_AFTER_ERROR)
            return write
        self._durations[kind, manager] = time.monotonic() - sent
        return record(ACKNOWLEDGED)

    def acknowledgement_times(self) -> list[float]:
        return [write.time for write in self._writes.values() if write.outcome == ACKNOWLEDGED]

    async def check(self) -> dict[str, object]:
        """Compare the writes with the leader's list, and delete the canaries. Return the counts.

        The counts omit ``broken`` if no leader could be reached. The cleanup then deletes the canaries.
        """
        cluster, reporter, writes = self._cluster, self._reporter, list(self._writes.values())
        episode = fault_marks.read_episode(self._markers)
        if not writes or reporter.stopped() or (episode and episode.lost >= cluster.managers.keys()):
            return canary_writes.measurements(writes, None if writes else {})
        # A manager that was paused or cut off gets the unanswered writes only when the fault ends.
        fault_ended_at = episode.ended if episode and math.isfinite(episode.ended) else 0.0
        await reporter.pause(max(fault_ended_at, *(write.time for write in writes)) + SETTLE_SECONDS - time.time())
        try:
            await cluster.reconnect(TIMEOUT)
            names_by_id = await canaries.on_leader(cluster, self._run_id, min(LEADER_PATIENCE, reporter.time_left()))
        except WarrenError as error:
            reporter.problems.append(f"the writes around the fault were not checked ({error})")
            return canary_writes.measurements(writes, None)
        await canaries.remove(cluster, self._run_id, reporter, names_by_id)
        return canary_writes.measurements(writes, names_by_id)
