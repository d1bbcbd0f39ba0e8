# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create one-replica services at random times, to sample the scheduler and creates.

The load's own creates all happen within a fraction of a second, so they sample only one point in the scheduler's cycle
and one moment of the server. Probes sample many, and give the timed reads some writes to contend with.

A probe is deleted as soon as it is placed. Its name and its container are journaled, and cleanup removes what is left.
"""

from __future__ import annotations

import asyncio
import contextlib
import math
import time
import typing as t

from ...api import call_times
from ...api.errors import NotFound, Unreachable, WarrenError, text_of
from ...api.schema import message
from ...records.digest import digest_of
from ...records.events import Deleted, DeleteSent, Probed, ProbeSent
from ...records.measurements import calls
from ...records.run_names import is_foreign, probe_name, run_id_of_probe
from ...text.units import pluralize
from ..checks import lost_writes
from ..engine.recording import stalled_midway
from ..polling.observing import nanoseconds
from ..polling.record_watch import ContainerRecorder
from ..workload import Kind
from .probe_results import SUFFICIENT_PROBES, Probe, measurements, probe_times, probing_time

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator

    from ...api.cluster import Cluster
    from ...records.messages import ContainerRecord
    from ..engine.generator_audit import Stalls
    from ..engine.reporter import Reporter

MAX_PROBES = 1000  # maximum value of the ``probes`` option
CREATE_TIMEOUT = 30.0  # seconds, including retries after a change of leader
PLACEMENT_TIMEOUT = 35.0  # seconds to wait for a probe to be scheduled; exceeds the critical latency limit
POLL_INTERVAL = 1.0  # seconds between polls while calls are being timed, before scaling by Warren's clock speed
# Seconds between polls once the timed calls are over.
# The final poll interval does not affect the results, because placement times come from the leader's timestamps.
FINAL_POLL_INTERVAL = 0.2
POLL_PAUSE_FACTOR = 20  # pause between polls for this many times the last poll's duration, to keep the polling load low
LONGEST_POLL_PAUSE = 5.0  # upper limit on the pause after a slow poll, in seconds
MAX_SINGLE_POLLS = 10  # above this many pending probes, use one list call instead of polling each probe
MAX_PROFILING_PROBES = 40  # maximum number of unmeasured probe services to create each time Warren is profiled
# While Warren is profiled, keep this many probe services waiting for placement, so that the scheduler has work.
# A larger backlog of probe services would delay the scenario's next step.
BACKLOG = 2


def check_probes(count: int, image: str) -> None:
    """Raise ValueError if a module's ``probes`` or ``probe_image`` option is invalid."""
    if not 0 <= count <= MAX_PROBES:
        raise ValueError(f"probes: {count} is not between 0 and {MAX_PROBES}")
    if count and not image:
        raise ValueError("probe_image: give the image of the probe services, or set probes to 0")


class ProbeOptions(t.Protocol):
    """The phase options that ProbeServices needs."""

    @property
    def run_id(self) -> str: ...

    @property
    def probes(self) -> int: ...

    @property
    def probe_image(self) -> str: ...

    @property
    def clock_factor(self) -> float: ...

    @property
    def check_mode(self) -> bool: ...


class ProbeServices:
    """Creates one-replica probe services during a measurement window, to sample the scheduling latency.

    If there were too few to sample the longest scheduling delay, finish() creates up to two more. Nothing is
    created in check mode.
    """

    def __init__(self, cluster: Cluster, options: ProbeOptions, reporter: Reporter) -> None:
        self._cluster = cluster
        self._reporter = reporter
        self._run_id = options.run_id
        self._count = 0 if options.check_mode else options.probes
        self._kind = Kind(options.probe_image, 1)
        self._clock_factor = options.clock_factor
        self._probes: list[Probe] = []
        self._pending: list[Probe] = []  # probes that were created, but not yet seen with a container
        self._failed_deletes = 0
        self._managers_gone = False  # whether every manager refused the connection at the last poll
        self._closing = asyncio.Event()
        self._tasks: list[asyncio.Task[None]] = []
        if self._count:  # read the journal now, so that it is not read while calls are timed
            self._recorder = ContainerRecorder(reporter)
            self._earlier_probes = sum(
                isinstance(event, ProbeSent) and run_id_of_probe(event.service) == self._run_id
                for event in digest_of(reporter.journal).events
            )

    @contextlib.asynccontextmanager
    async def during(self, seconds: float | None, seed: int) -> AsyncIterator[None]:
        """Create probes in the background over the next ``seconds``, until the block ends. Call finish() afterwards.

        ``seconds`` is None for a closed loop, whose duration is unknown. Only finish() creates probes in that case.
        """
        if self._count and seconds:
            self._tasks = [
                asyncio.create_task(self._create_all(probing_time(seconds, self._clock_factor), seed)),
                asyncio.create_task(self._poll_during_window()),
            ]
        try:
            yield
        except BaseException:
            for task in self._tasks:
                task.cancel()
            await asyncio.gather(*self._tasks, return_exceptions=True)
            raise
        finally:
            self._closing.set()

    async def finish(self, stalls: Stalls | None = None) -> calls.ProbeServices | None:
        """Wait for the last placements, delete the probes, and return their measurements (None if there are none)."""
        if not self._count:
            return None
        await asyncio.gather(*self._tasks)
        if len(self._probes) < SUFFICIENT_PROBES and not self._managers_gone:
            await self._create_after_tick()
        await self._remove()
        if self._failed_deletes:
            self._reporter.problems.append(
                f"{pluralize(self._failed_deletes, 'probe service')} could not be deleted, so the cleanup will try "
                "again"
            )
        for probe in self._probes:
            if stalls:
                harmless_seconds = stalled_midway(stalls.within, probe.sent, probe.done)
                probe.stalled_seconds = stalls.within(probe.sent, probe.done) - harmless_seconds
        return measurements(self._probes)

    async def keep_probing(self, end: float, slow_create: float | None) -> float:
        """Keep creating and deleting probe services while Warren is profiled, until the monotonic time ``end``.

        Call this after finish(). These probes are excluded from the measurements. If ``slow_create`` is None, only
        enough probes are created to keep the scheduler busy. Otherwise they are created continually, and the pause
        between creates is skipped after any create that took at least ``slow_create`` seconds.

        Return the longest scheduling delay in seconds, or infinity if a probe was never scheduled.
        """
        self._closing.clear()
        self._pending.clear()
        first_index = len(self._probes)
        probe_limit = first_index + MAX_PROFILING_PROBES
        with call_times.unmeasured():
            polling = asyncio.create_task(self._poll_during_window())
            try:
                while (
                    (began := time.monotonic()) < end
                    and len(self._probes) < probe_limit
                    and not self._reporter.stopped()
                ):
                    if slow_create is not None or len(self._pending) < BACKLOG:
                        await self._create()
                    if slow_create is None or time.monotonic() - began < slow_create:
                        await self._pause(min(end, began + POLL_INTERVAL / self._clock_factor) - time.monotonic())
            finally:
                self._closing.set()
                await polling
            await self._remove()
        created = (probe for probe in self._probes[first_index:] if probe.id)
        return max(
            (math.inf if probe.placed is None else probe.placed - probe.created for probe in created), default=math.inf
        )

    async def _remove(self) -> None:
        """Wait for the pending probes to be placed, and delete them even if they are not."""
        await self._wait_for_placements(0)
        if not self._managers_gone:
            await asyncio.gather(*map(self._delete, self._pending))

    async def _create_after_tick(self) -> None:
        """Create a probe right after a scheduler tick, to sample the longest wait, which random probes may miss."""
        await self._poll()
        if not self._pending:
            await self._create()
        if self._pending and await self._wait_for_placements(len(self._pending) - 1):
            await self._create()

    async def _create_all(self, seconds: float, seed: int) -> None:
        """Create the scheduled probes one at a time, skipping the slots that pass while a slow create is in flight."""
        start, slot_seconds = time.monotonic(), seconds / self._count
        for index, offset in enumerate(probe_times(self._count, seconds, seed)):
            if self._probes and self._probes[-1].done > start + (index + 1) * slot_seconds:
                self._probes[-1].slots += 1
            elif await self._pause(start + offset - time.monotonic()):
                await self._create()
            else:
                return

    async def _create(self) -> None:
        if self._reporter.stopped():
            return
        name = probe_name(self._run_id, self._earlier_probes + len(self._probes) + 1)
        request = self._kind.request(name)
        self._reporter.event(ProbeSent(service=name))
        probe = Probe(name, time.monotonic())
        created = await self._cluster.create_service(request, self._timeout(CREATE_TIMEOUT))
        probe.done = time.monotonic()
        if created.service is not None and created.service.id:
            probe.id, probe.created = created.service.id, nanoseconds(created.service.created_at) / 1e9
            self._pending.append(probe)
        else:
            probe.error = text_of(created.error) if created.error else "the reply to CreateService has no service"
        self._probes.append(probe)
        self._reporter.event(Probed(service=name, id=probe.id, error=probe.error))

    async def _poll_during_window(self) -> None:
        read_seconds = 0.0
        while await self._pause(self._poll_pause(POLL_INTERVAL, read_seconds)):
            read_seconds = await self._poll()

    async def _wait_for_placements(self, remaining: int) -> bool:
        """Poll until at most ``remaining`` probes are pending. Return False on timeout or if the phase is stopped."""
        if self._pending:
            await self._drop_lost()
        while len(self._pending) > remaining:
            overdue = time.monotonic() - self._pending[0].done >= PLACEMENT_TIMEOUT
            read_seconds = await self._poll()
            if len(self._pending) <= remaining:
                break
            if overdue or self._managers_gone or self._reporter.stopped():
                return False
            total = len(self._probes)
            placed = total - len(self._pending)
            self._reporter.progress(placed, total, "probes", f"{placed} of {total} probe services placed")
            await self._reporter.pause(min(POLL_INTERVAL, self._poll_pause(FINAL_POLL_INTERVAL, read_seconds)))
        return True

    async def _drop_lost(self) -> None:
        """Stop waiting for the probes whose create was acknowledged but lost. They cannot be timed."""
        await lost_writes.check_leader(self._cluster, self._reporter)
        lost = lost_writes.lost_creates(digest_of(self._reporter.journal).events)
        for probe in [probe for probe in self._pending if probe.id in lost]:
            self._pending.remove(probe)
            probe.polled = None

    async def _poll(self) -> float:
        """Poll the pending probes, and delete those that were scheduled. Return the seconds spent on reads.

        While calls are being timed, each probe is read separately, because decoding a full list would delay those
        calls. Afterwards, a large backlog is read with a single list call, because each read can take seconds on an
        overloaded manager.
        """
        read_seconds, self._managers_gone = 0.0, False
        closing, pending = self._closing.is_set(), list(self._pending)
        in_one_call = closing and len(pending) > MAX_SINGLE_POLLS
        for probes in [pending] if in_one_call else [[probe] for probe in pending]:
            began = time.monotonic()
            request = message("ListContainersRequest")(service_id="" if in_one_call else probes[0].id)
            try:
                reply = await self._cluster.read("ListContainers", request, timeout=self._timeout(10.0))
            except WarrenError as error:
                self._reporter.retries[str(error)] += 1
                self._managers_gone = isinstance(error, Unreachable) and error.refused
                return time.monotonic() - began
            read_seconds += time.monotonic() - began
            for probe in probes:
                probe.polled = began
                await self._delete_if_placed(
                    probe, [record for record in reply.containers if record.service_id == probe.id]
                )
            if self._closing.is_set() and not closing:
                break  # the measurement window has ended; _wait_for_placements() polls the remaining probes
        return read_seconds

    async def _delete_if_placed(self, probe: Probe, records: list[ContainerRecord]) -> None:
        if any(record.service_name and is_foreign(record.service_name) for record in records):
            self._pending.remove(probe)  # its id is that of the user's service, so the cleanup deletes it by name
            return
        self._recorder.take(records)
        if stamps := [nanoseconds(record.created_at) / 1e9 for record in records if record.node_id]:
            probe.placed, probe.polled = min(stamps), time.monotonic()
            self._pending.remove(probe)
            await self._delete(probe, is_confirmed=any(record.service_name == probe.name for record in records))

    async def _delete(self, probe: Probe, *, is_confirmed: bool = False) -> None:
        """Delete a probe, once a read has shown its id under its name. Otherwise the cleanup finds it by its name."""
        if not (is_confirmed or await self._confirm(probe)):
            self._failed_deletes += 1
            return
        self._reporter.event(DeleteSent(ids=[probe.id]))
        try:
            with contextlib.suppress(NotFound):
                request = message("DeleteServiceRequest")(id=probe.id)
                await self._cluster.write("DeleteService", request, self._timeout(10.0))
        except WarrenError:
            self._failed_deletes += 1
        else:
            self._reporter.event(Deleted(ids=[probe.id]))

    async def _confirm(self, probe: Probe) -> bool:
        request = message("GetServiceRequest")(id=probe.id)
        try:
            service = (await self._cluster.read("GetService", request, timeout=self._timeout(10.0))).service
        except WarrenError:
            return False
        return (service.id, service.name) == (probe.id, probe.name)

    async def _pause(self, seconds: float) -> bool:
        """Sleep for ``seconds`` or until the window ends. Return False if the window has ended."""
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(self._closing.wait(), max(0.0, seconds))
        return not self._closing.is_set()

    def _poll_pause(self, interval: float, read_seconds: float) -> float:
        return max(interval / self._clock_factor, min(LONGEST_POLL_PAUSE, POLL_PAUSE_FACTOR * read_seconds))

    def _timeout(self, seconds: float) -> float:
        return max(1.0, min(seconds, self._reporter.time_left()))
