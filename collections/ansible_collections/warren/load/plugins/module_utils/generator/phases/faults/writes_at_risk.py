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

from ....api import call_times
from ....api.channel import GRPC_IMPORT_ERROR
from ....api.client import decode_reply
from ....api.errors import OutcomeUnknown, WarrenError, from_rpc, is_unrecognised
from ....records import journal
from ....records.journal import FAULT_OVER
from ....records.measurements.faults import Canaries
from ....records.run_names import new_canary_name
from ...checks import canaries, write_audit
from ...checks.canaries import MAX_AT_RISK
from ...checks.writer import Writer
from ...checks.writes import ACKNOWLEDGED, CREATE, DELETE, REFUSED, WrittenService
from ...engine import fault_marks
from .audit_writes import LEADER_PATIENCE, SETTLE_SECONDS

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable
    from pathlib import Path

    from google.protobuf.message import Message

    from ....api.cluster import Cluster
    from ...engine.reporter import Reporter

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
LIST_INTERVAL = 0.25
MARKER_INTERVAL = 0.05
PAUSE_AFTER_ERROR = 0.1
TIMEOUT = 5.0


class WritesAtRisk:
    """The canaries of one fault step. Its markers are in ``markers``, and it is due ``after`` seconds into the load.

    With ``creates_only``, no delete is sent, because one can flush the creates that a build acknowledged early.
    """

    def __init__(
        self,
        cluster: Cluster,
        run_id: str,
        reporter: Reporter,
        markers: Path,
        after: float,
        *,
        creates_only: bool = False,
    ) -> None:
        self._cluster = cluster
        self._run_id = run_id
        self._reporter = reporter
        self._markers = markers
        # Without deletes the canaries are scarce, so they wait for the marker. A power cut follows it by over a second.
        self._after = math.inf if creates_only else after
        self._creates_only = creates_only
        self._writer = Writer(reporter)
        self._max_existing = 0
        self._durations: dict[tuple[str, str], float] = {}  # of each sender's last write
        self._unlisted: dict[str, WrittenService] = {}  # acknowledged, but not yet listed by the leader; by id
        self._deletable: deque[WrittenService] = deque()
        self._hit_at = math.inf  # when the fault that the writes are now sent for was injected
        self._sending = asyncio.Event()

    def is_sending(self) -> bool:
        return self._sending.is_set()

    @contextlib.asynccontextmanager
    async def around_faults(self) -> AsyncIterator[None]:
        """Send writes around each fault that is injected during the block."""
        managers = list(self._cluster.clients)
        interval = max(1 / RATE_PER_MANAGER, len(managers) / TOTAL_RATE)
        senders = [self._repeat(self._create, name, interval) for name in managers]
        if not self._creates_only:
            senders += [self._follow_leader(), *(self._repeat(self._delete, name, interval) for name in managers)]
        with call_times.recording():  # a fault excuses the refusals
            tasks = [asyncio.create_task(job) for job in (self._follow_markers(), *senders)]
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
            hit_times = fault_marks.marked_nodes(self._markers, journal.FAULT_MARKER_PREFIX)
            about_to_be_hit = fault_marks.marked_nodes(self._markers, fault_marks.HITTING).keys() - hit_times.keys()
            is_due = not hit_times and time.time() >= began + self._after - LEAD
            imminent = (about_to_be_hit or is_due) and not (self._markers / FAULT_OVER).exists()
            self._hit_at = math.inf if imminent else max(hit_times.values(), default=-math.inf)
            if time.time() < self._hit_at + TAIL:
                self._sending.set()
            elif self._sending.is_set():
                self._sending.clear()
                # This fault may have lost them, so the leader must list them again before the next one.
                self._unlisted |= {canary.id: canary for canary in self._deletable}
                self._deletable.clear()
            await asyncio.sleep(MARKER_INTERVAL)

    async def _follow_leader(self) -> None:
        """Mark the canaries that the leader lists as deletable. Deleting any other could hide a lost create."""
        while await self._sending.wait():
            with contextlib.suppress(WarrenError):
                _name, leader = await self._cluster.leader(LIST_INTERVAL)
                # Taking only those that are nearly old enough makes the list recent when the delete is sent.
                cutoff = min(time.time(), self._hit_at) - MIN_AGE + 2 * LIST_INTERVAL
                services = (await leader.call("ListServices", timeout=TIMEOUT)).services
                listed = {(service.id, service.name) for service in services}
                for canary in sorted(self._unlisted.values(), key=lambda canary: canary.create.answered):
                    if (canary.id, canary.name) in listed and canary.create.answered <= cutoff:
                        self._deletable.append(self._unlisted.pop(canary.id))
            await asyncio.sleep(LIST_INTERVAL)

    async def _repeat(self, write: Callable[[str], Awaitable[None]], manager: str, interval: float) -> None:
        while await self._sending.wait():
            # Slow down as the canaries run out, so that the creates last until a fault that comes late.
            free_share = 1 - self._max_existing / (MAX_AT_RISK + 1) if self._creates_only else 1.0
            pace = max([interval / free_share, *self._durations.values()])
            next_write_at = time.monotonic() + min(MAX_INTERVAL, pace)
            await write(manager)
            await asyncio.sleep(next_write_at - time.monotonic())

    async def _create(self, manager: str) -> None:
        if self._max_existing >= MAX_AT_RISK:
            return
        self._max_existing += 1
        name = new_canary_name(self._run_id)
        outcome = await self._send(CREATE, name, "", manager)
        canary = self._writer.ledger.by_name[name]
        if canary.id:
            self._unlisted[canary.id] = canary
        elif outcome == REFUSED:
            self._max_existing -= 1

    async def _delete(self, manager: str) -> None:
        if not self._deletable or self._deletable[0].create.answered > min(time.time(), self._hit_at) - MIN_AGE:
            return
        canary = self._deletable.popleft()
        outcome = await self._send(DELETE, canary.name, canary.id, manager)
        if outcome == ACKNOWLEDGED:
            self._max_existing -= 1
        elif outcome == REFUSED:
            self._unlisted[canary.id] = canary

    async def _send(self, kind: str, name: str, service_id: str, manager: str) -> str:
        """Send one write through ``manager``, and return its outcome."""

        async def call(method: str, request: Message) -> object:
            # Client.call() would take "not found" for an acknowledged delete, but a lagging follower may say that.
            client = self._cluster.clients[manager]
            try:
                reply = await client.raw(method)(request.SerializeToString(), timeout=TIMEOUT)
            except grpc.RpcError as rpc_error:
                error = await client.wording.explain(from_rpc(rpc_error, method), request)
                if is_unrecognised(error):  # the fault may have cut the write short
                    error = OutcomeUnknown(error.details, error.code, method)
                raise error from rpc_error
            return decode_reply(method, reply)

        sent = time.monotonic()
        fields = canaries.bare_fields(name) if kind == CREATE else {}
        reply = await self._writer.send(call, kind, name, fields, service_id, manager)
        self._durations[kind, manager] = time.monotonic() - sent
        if reply.error:
            await asyncio.sleep(PAUSE_AFTER_ERROR)
        return reply.outcome

    def acknowledgement_times(self) -> list[float]:
        writes = (write for canary in self._writer.ledger.by_name.values() for write in canary.writes)
        return [round(write.answered, 4) for write in writes if write.outcome == ACKNOWLEDGED]

    async def check(self) -> Canaries:
        """Compare the writes with the leader's list, and delete the canaries. Return the counts.

        The counts omit ``broken`` if no leader could be reached. The cleanup then deletes the canaries.
        """
        cluster, reporter, by_name = self._cluster, self._reporter, self._writer.ledger.by_name
        episode = fault_marks.read_episode(self._markers)
        if not by_name:
            return self._measurements({})
        if reporter.stopped() or (episode and episode.lost >= cluster.managers.keys()):
            return self._measurements(None)
        # A manager that was paused or cut off gets the unanswered writes only when the fault ends.
        fault_ended_at = episode.ended if episode and math.isfinite(episode.ended) else 0.0
        last_write_at = max(canary.writes[-1].last_heard for canary in by_name.values())
        await reporter.pause(max(fault_ended_at, last_write_at) + SETTLE_SECONDS - time.time())
        try:
            await cluster.reconnect(TIMEOUT)
            names_by_id = await canaries.on_leader(cluster, self._run_id, min(LEADER_PATIENCE, reporter.time_left()))
        except WarrenError as error:
            reporter.problems.append(f"the writes around the fault were not checked ({error})")
            return self._measurements(None)
        await canaries.remove(cluster, self._run_id, reporter, names_by_id)
        return self._measurements(names_by_id)

    def _measurements(self, names_by_id: dict[str, str] | None) -> Canaries:
        by_name = self._writer.ledger.by_name
        if names_by_id is None:
            return write_audit.of_canaries(by_name.values(), None)
        listed = [(name, service_id) for service_id, name in names_by_id.items() if name in by_name]
        return write_audit.of_canaries(by_name.values(), write_audit.compare(by_name.values(), listed, 0.0))
