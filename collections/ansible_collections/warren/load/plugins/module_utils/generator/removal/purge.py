# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete services, and purge their container records.

Warren has no call that deletes a container record, and in v1.6.0 DeleteService leaves the records forever. The
reconciler, however, marks a failed record for shutdown, and deletes a record that is marked for shutdown and complete.
A purge therefore takes two reconciler passes: report every record as failed, then report it as complete as soon as it
is marked for shutdown. One pass before the purge shows whether it is needed (see leftovers.py). A cluster that is about
to be discarded needs no purge. The objective `no-leftover` judges what the purge leaves. What Warren left before it is
counted as the known defects `records` and `orphans`.

Each heartbeat of a real worker sets its records back to "running", so a report counts only if the reconciler's next
pass begins before the next heartbeat. The reconciler then commits its changes one at a time, behind all other writes.
"""

from __future__ import annotations

import asyncio
import contextlib
import math
import random
import time
import typing as t
from collections import Counter

from ...api import call_times
from ...api.errors import NotFound, WarrenError, is_transient, outcome_is_unknown, text_of
from ...api.images import fingerprint
from ...api.schema import message
from ...api.timers import HEARTBEAT
from ...node.processes import supervision
from ...records.digest import digest_of
from ...records.events import CreateOutcome, Deleted, DeleteSent, Event, ReportsIgnored
from ...records.run_names import (
    PURGE_MARK,
    is_foreign,
    run_id_of_canary,
    run_id_of_claim,
    run_id_of_probe,
    run_id_of_trial,
)
from ...text.units import pluralize
from ..checks import lost_writes
from ..polling.observing import Observer, in_background
from ..polling.record_watch import ContainerRecorder
from ..polling.retries import Retries
from .leftovers import Leftovers
from .timed_deletes import TimedDeletes

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Iterable

    from ...api.cluster import Cluster
    from ...records.messages import ContainerRecord, HasId, ServiceRecord
    from ..engine.reporter import Reporter

WRITE_DEADLINE = 10.0  # seconds per write, including retries after a leader change
FAST_POLL_INTERVAL = 0.1  # seconds between polls while workers keep resetting records to "running"
POLL_INTERVAL_FACTOR = 10  # wait at least this many times a poll's duration between polls, to keep the load low
# The reconciler's period is twice the heartbeat's, so a heartbeat that comes just before one pass does so every time.
# If Warren has not advanced the purge for RACE_AFTER seconds, poll this often to get a report in between the two.
RACE_POLL_INTERVAL, RACE_AFTER = 0.005, 15.0
REPORT_SECONDS = HEARTBEAT  # poll again after sending reports for this long, as heartbeats have undone the first ones
# Seconds between the signals that tell hollow workers to leave container states out of their heartbeats.
# Hollow workers report container states again 60 s after the last signal, in case the cleanup has been killed.
SIGNAL_INTERVAL = 20.0
# The steps of purging a record, numbered in order to measure progress.
# A purged record is reported as failed (1), marked for shutdown (2), reported as complete (3), and deleted (4).
REPORTED, STOPPING, GONE = {"failed": 1, "complete": 3}, 2, 4
DELETE_ATTEMPTS = 5  # give up on a service after this many deletes that were acknowledged or refused
# So that cleanup always ends, records that appear over this many seconds after the last delete get no extra time.
LATE_RECORDS = 30.0
# Give up if the manager answers list calls, but deletes get no answer and have no effect for this many seconds.
HUNG_TIMEOUT, HUNG_TIMEOUT_DISCARDING = 90.0, 25.0
SETTLE_TIME = 1.0  # seconds to wait after the last delete before trusting an empty list; the scheduler may add records


class ContainerRef(t.NamedTuple):
    """The few fields of a container record that cleanup needs, copied so that the protobuf reply can be freed."""

    id: str
    service_id: str
    service_name: str


class _StatusReport(t.Protocol):
    """An UpdateContainerStatus request."""

    container_id: str
    actual_state: str


class CleanupOptions(t.Protocol):
    """The options that Cleanup needs: which services to delete, the concurrency and the poll interval."""

    @property
    def outstanding(self) -> int: ...

    @property
    def interval(self) -> float: ...

    def owns(self, name: str) -> bool: ...


@contextlib.asynccontextmanager
async def suppress_container_reports(pid_file: str | None) -> AsyncIterator[None]:
    """Make the hollow workers leave container states out of their heartbeats during the block.

    Otherwise each heartbeat would set the records back to "running", and so undo the purge. Hollow workers that get no
    signal stop reporting a container once a poll shows them PURGE_MARK in its record.
    """
    if pid_file is None:
        yield
        return

    async def keep_signalling() -> None:
        while True:
            supervision.send_signal(pid_file, "USR1")
            await asyncio.sleep(SIGNAL_INTERVAL)

    try:
        async with in_background(keep_signalling()):
            await asyncio.sleep(0)  # let the task signal the workers before the first write
            yield
    finally:
        supervision.send_signal(pid_file, "USR2")


class Cleanup:
    """Deletes the services selected by ``options.owns()``, and purges their container records.

    run() continues until nothing is left or the phase must stop. Pass ``silent=True`` to suppress progress reports
    when the cleanup is part of another phase.
    """

    def __init__(self, cluster: Cluster, options: CleanupOptions, reporter: Reporter, *, silent: bool = False) -> None:
        self._cluster = cluster
        self._options = options
        self._reporter = reporter
        self._silent = silent
        self._observer = Observer(cluster, time_left=reporter.time_left)
        self._leader = Observer(cluster, leader_only=True, time_left=reporter.time_left)
        self.retries = Retries(reporter)
        self._step_by_id: dict[str, int] = {}  # the furthest purge step that each service and record has reached, by id
        self._steps_taken = 0
        self._advanced_at = time.monotonic()  # when Warren last deleted or retired something
        self._retired_count = 0  # how many of the remaining records are marked for shutdown
        self._reports_cut_short = False
        digest = digest_of(reporter.journal)
        events = digest.events
        self._created_ids, self._deleted_at = _journaled_ids(events, options)
        # The trial purge is a report of a container's state, so a Warren that ignores those would never react to it.
        self._reports_work = not any(isinstance(event, ReportsIgnored) for event in events)
        self._never_listed = self._created_ids - self._deleted_at.keys()
        self._attempts: Counter[str] = Counter()  # the number of answered delete calls, by service id
        self._acknowledged: set[str] = set()
        self.undeleted: set[str] = set()  # services that are still listed although their delete was acknowledged
        # The number of delete calls that got no reply, by error message. It is reset whenever a service disappears.
        self._unanswered: Counter[str] = Counter()
        self._unanswered_since = math.inf
        self._last_unanswered: dict[str, float] = {}  # when each service's last unanswered delete was sent, by id
        self.hung = False  # whether the cleanup gave up because DeleteService calls hang
        self.until = math.inf  # the monotonic time after which no write is sent
        self._late_records: set[str] = set()  # records that first appeared long after the deletes
        self._empty_since = math.inf  # the monotonic time at which a poll first found no service left
        self._recorder = ContainerRecorder(reporter)
        self.deletes = TimedDeletes(cluster, reporter)
        # The forgotten services left no records, so the remembered ones cannot show that Warren always leaves them.
        self.leftovers = Leftovers(None if digest.has_forgotten else self._deleted_at)
        self.services: dict[str, ServiceRecord] = {}  # every service selected for cleanup so far, by id
        self.containers: dict[str, ContainerRef] = {}  # every container record selected for cleanup so far, by id
        self.services_left: set[str] = set()
        self._confirmed_gone: set[str] = set()
        self.claims: set[str] = set()  # ids of the placeholder services that reserve the cluster for a run
        self.containers_left: dict[str, ContainerRecord] = {}
        self.foreign = Counter[str]()  # the other containers that should run, by node
        self.foreign_images: set[str] = set()  # the fingerprints of the images of services that no load test created
        self.claim_records = 0  # container records of the reservation placeholder services; should stay 0
        self.failed_once: set[str] = set()  # records that were reported as failed
        self.forced: set[str] = set()  # records that had to be reported as failed again
        self.stuck: set[str] = set()  # see find_stuck()
        self.failures: Counter[str] = Counter()
        self.writes = 0
        self.first_delete: float | None = None
        self.last_delete = 0.0
        self.last_gone: float | None = None

    async def look(self, *, leader: bool = False) -> None:
        """Poll the remaining services and records. Confirm an empty result with the leader, as a follower may lag."""
        services_before = self.services_left
        try:
            await self._read(self._leader if leader else self._observer)
            if not (self.left or leader):
                await self._read(self._leader)
        except WarrenError:
            # If listing fails too, the cluster is down, so the deletes do not count as hanging.
            self._unanswered.clear()
            raise
        if services_before - self.services_left:
            self._unanswered.clear()
        timeout = HUNG_TIMEOUT_DISCARDING if self.leftovers.discarding else HUNG_TIMEOUT
        hanging_seconds = time.monotonic() - self._unanswered_since if self._unanswered else -math.inf
        # Start profiling Warren early, while the hanging deletes are still being sent.
        if hanging_seconds >= timeout / 2:
            self.deletes.report_hanging()
        if hanging_seconds >= timeout and not self.hung:
            self.hung = True
            call_times.current().add_hung("DeleteService", self._unanswered, hanging_seconds)
            self._reporter.problems.append(
                f"the deletes were given up with {pluralize(len(self.services_left), 'service')} to go, because "
                f"DeleteService had neither answered nor deleted anything for {timeout:g} s"
            )
        self.undeleted = self._acknowledged & self.services_left
        if self.undeleted:
            await lost_writes.record_lost_writes(self._cluster, self._reporter, self.services_left, time.time())

    async def first_look(self) -> None:
        """Poll like look(), but retry while the cluster is unavailable. Raise the last error if all retries fail.

        Despite its name, this may be called any number of times.
        """
        await self.retries(self.look)

    def failed(self, error: WarrenError) -> None:
        """Record a failed call."""
        self.failures[str(error)] += 1
        self.retries.failed(error)

    def _record_step(self, item_id: str, step: int) -> None:
        """Record that a service or record has reached a purge step, and extend the deadline if Warren took that step.

        The deadline only guards against a stall. Workers can reset a record's state, so each step counts only once.
        """
        if step > self._step_by_id.get(item_id, 0):
            self._steps_taken += step - self._step_by_id.get(item_id, 0)
            self._step_by_id[item_id] = step
            if item_id in self._late_records:
                return
            if step in (STOPPING, GONE):
                self._advanced_at = time.monotonic()
                if not self._silent:
                    self._reporter.extend()
            self.progress()

    async def _read(self, observer: Observer) -> None:
        listed = await observer.services()
        services = [service for service in listed if self._options.owns(service.name)]
        # A stale list still has services that are gone. That is a wrong reply, and not a delete that failed.
        deleted_but_listed = {service.id for service in services} & self._acknowledged - self._confirmed_gone
        self._confirmed_gone |= await lost_writes.find_gone(self._cluster, self._reporter, deleted_but_listed)
        services = [service for service in services if service.id not in self._confirmed_gone]
        services += await self._find_unlisted({service.id for service in services})
        self.retries.answered()
        self.claims = {service.id for service in services if run_id_of_claim(service.name)}
        services = [service for service in services if service.id not in self.claims]
        self.services.update((service.id, service) for service in services)
        self.services_left = {service.id for service in services}
        foreign_ids = {service.id for service in listed if service.name and not self._options.owns(service.name)}
        self.foreign_images |= {fingerprint(service.image) for service in listed if is_foreign(service.name)}
        listed_records = await observer.containers()
        self._recall({record.service_id for record in listed_records if not record.service_name})
        created_ids = self._created_ids - foreign_ids
        records, foreign = [], Counter[str]()
        for record in listed_records:
            # An id that only a create has given counts only for a record that does not name its service.
            name = record.service_name
            is_named_ours = self._options.owns(name) if name else record.service_id in created_ids
            if is_named_ours or record.service_id in self.services:
                records.append(record)
            elif record.desired_state == "running":
                foreign[record.node_id] += 1
        self.foreign = foreign
        # Skip the containers of the reservation placeholder service, because Warren would only replace them.
        self.containers_left = {record.id: record for record in records if record.service_id not in self.claims}
        self.claim_records = len(records) - len(self.containers_left)
        retired = [name for name, record in self.containers_left.items() if record.desired_state != "running"]
        self._retired_count = len(retired)
        if not self.services_left:
            self._empty_since = min(self._empty_since, time.monotonic())
        for new_id in self.containers_left.keys() - self.containers.keys():
            if time.monotonic() - (self.last_delete or self._empty_since) > LATE_RECORDS:
                self._late_records.add(new_id)
            self.containers[new_id] = ContainerRef(
                new_id, self.containers_left[new_id].service_id, self.containers_left[new_id].service_name
            )
        self.leftovers.observe(self.containers_left, self.services_left)
        for record_id in self.containers.keys() - self.containers_left.keys():
            self._record_step(record_id, GONE)
        for record_id in retired:
            self._record_step(record_id, STOPPING)
        self._recorder.take(
            record for record in self.containers_left.values() if not run_id_of_trial(record.service_name)
        )

    def _recall(self, service_ids: set[str]) -> None:
        """Find out which of these services the run created, and deleted so long ago that they were forgotten."""
        if unknown_ids := service_ids - self._created_ids:
            created, deleted = _journaled_ids(digest_of(self._reporter.journal, unknown_ids).events, self._options)
            recalled = unknown_ids & created & deleted.keys()
            self._created_ids |= recalled
            self._deleted_at.update((service_id, deleted[service_id]) for service_id in recalled)

    async def _find_unlisted(self, listed_ids: set[str]) -> list[ServiceRecord]:
        """Use GetService to find services whose create was acknowledged but that never appeared in a list reply."""
        self._never_listed -= listed_ids
        unlisted = []
        for service_id in sorted(self._never_listed):
            try:
                reply = await self._cluster.read("GetService", message("GetServiceRequest")(id=service_id))
            except NotFound:
                reply = None
            except WarrenError as error:  # carry on, because the other services can still be deleted
                self.failures[str(error)] += 1
                break
            if reply is not None and reply.service.id == service_id and self._options.owns(reply.service.name):
                unlisted.append(reply.service)
            else:
                self._never_listed.discard(service_id)
        return unlisted

    @property
    def vanished(self) -> int:
        """The number of services that this run created and did not delete, but that no longer exist."""
        return len(self._created_ids - self._deleted_at.keys() - self.services.keys())

    @property
    def purged(self) -> int:
        """The number of container records that this cleanup has purged."""
        return len(self.containers) - len(self.containers_left) - len(self.leftovers.removed_by_warren)

    @property
    def probes(self) -> set[str]:
        """The ids of all services seen so far that are not part of the load, and of their container records."""
        services = {service.id for service in self.services.values() if _is_auxiliary(service.name)}
        return services | {record.id for record in self.containers.values() if _is_auxiliary(record.service_name)}

    @property
    def undeletable(self) -> set[str]:
        """The ids of the services that could not be deleted. If deletes hang, this is every remaining service."""
        return {
            service_id
            for service_id in self.services_left
            if self.hung or self._attempts[service_id] >= DELETE_ATTEMPTS
        }

    @property
    def left(self) -> int:
        """The number of services and container records that remain."""
        return len(self.services_left) + len(self.containers_left)

    def progress(self, *, now: bool = False) -> None:
        if self._silent:
            return
        records_gone = len(self.containers) - len(self.containers_left)
        services_gone = len(self.services) - len(self.services_left)
        text = (
            f"{services_gone} of {len(self.services)} services deleted, "
            f"{records_gone} of {len(self.containers)} records gone"
        )
        # Measure progress in purge steps, because on a slow manager minutes pass before the first record is gone.
        if self.leftovers.discarding:
            deletes_text = f"{services_gone} of {len(self.services)} services deleted"
            self._reporter.progress(services_gone, len(self.services), "deletes", deletes_text, now=now)
        elif self.left and self._steps_taken:
            steps = GONE * (len(self.services) + len(self.containers))
            self._reporter.progress(self._steps_taken, steps, "steps", text + self._describe_progress(), now=now)
        else:
            self._reporter.progress(records_gone, len(self.containers), "records", text, now=now)

    def _describe_progress(self) -> str:
        """Describe Warren's progress on the remaining records."""
        if self._retired_count:
            return f", {self._retired_count} marked for shutdown"
        return ", waiting for Warren's reconciler" if self.failed_once else ""

    async def write(self, method: str, requests: Iterable[t.Any], seconds: float = math.inf) -> None:
        """Send idempotent requests concurrently, until one fails or ``seconds`` have passed.

        The next poll shows what to resend.
        """
        unsent = iter(list(requests))
        end = min(self.until, time.monotonic() + seconds)
        send = self._send_delete if method == "DeleteService" else self._send_report
        write_failed = False

        async def sender() -> None:
            nonlocal write_failed
            for request in unsent:
                if write_failed or self._reporter.stopped() or time.monotonic() >= end:
                    return
                self.writes += 1
                if not await send(method, request):
                    write_failed = True  # probably no leader: poll again rather than let the other writes time out

        self.first_delete = self.first_delete or time.time()
        await asyncio.gather(*(sender() for _sender in range(self._options.outstanding)))

    async def _send_delete(self, method: str, request: HasId) -> bool:
        """Delete a service and record the outcome. Return whether the call succeeded."""
        sent_at = time.monotonic()
        try:
            with contextlib.suppress(NotFound), self.deletes.time_delete(request.id):
                await self._cluster.write(method, request, self._write_deadline())
        except WarrenError as error:
            self.failed(error)
            self._delete_failed(request.id, error, sent_at)
            return False
        self.retries.answered()
        self._attempts[request.id] += 1
        self._acknowledged.add(request.id)
        self._unanswered.clear()
        self._reporter.event(Deleted(ids=[request.id]))
        self._record_step(request.id, GONE)
        return True

    async def _send_report(self, method: str, request: _StatusReport) -> bool:
        """Report a container's state and record the outcome. Return whether the call succeeded."""
        if request.actual_state == "failed":
            reported = self.forced if request.container_id in self.failed_once else self.failed_once
            reported.add(request.container_id)
        try:
            with contextlib.suppress(NotFound):
                await self._cluster.write(method, request, self._write_deadline())
        except WarrenError as error:
            self.failed(error)
            return False
        self.retries.answered()
        self._record_step(request.container_id, REPORTED[request.actual_state])
        return True

    def _write_deadline(self) -> float:
        return max(0.1, min(WRITE_DEADLINE, self._reporter.time_left()))

    def _delete_failed(self, service_id: str, error: WarrenError, sent_at: float) -> None:
        self._attempts[service_id] += not is_transient(error)
        if outcome_is_unknown(error):
            if not self._unanswered:
                self._unanswered_since = sent_at
            self._unanswered[text_of(error)] += 1
            self._last_unanswered[service_id] = sent_at

    async def delete_services(self) -> None:
        request_class = message("DeleteServiceRequest")
        # Retry unanswered deletes last: Warren may still be processing them, or they may hang again.
        service_ids = sorted(
            self.services_left - self.undeletable,
            key=lambda service_id: (self._last_unanswered.get(service_id, 0), service_id),
        )
        self._reporter.event(DeleteSent(ids=service_ids))
        self.leftovers.record_delete()
        async with self.deletes.batch():
            await self.write("DeleteService", [request_class(id=service_id) for service_id in service_ids])
        self.last_delete = time.monotonic()
        # Keep half of the time for the purge.
        self.leftovers.patience = min(self.leftovers.patience, self._reporter.time_left() / 2)

    async def push_containers(self) -> bool:
        """Advance the purge by reporting each container to Warren as failed or complete, depending on its state.

        Return whether there was anything to report.
        """
        updates = [report for record in self.leftovers.to_purge() if (report := next_report(record)) is not None]
        # A slow manager accepts only some of the reports, so finish the records that are furthest along.
        updates.sort(key=lambda report: -REPORTED[report.actual_state])
        began = time.monotonic()
        if updates:
            await self.write("UpdateContainerStatus", updates, REPORT_SECONDS)
        self._reports_cut_short = time.monotonic() - began >= REPORT_SECONDS
        return bool(updates)

    async def find_stuck(self) -> None:
        """Find the records whose node is no longer registered. The reconciler never deletes these."""
        nodes = {node.id for node in await self._leader.nodes()}
        self.stuck = {
            record.id
            for record in self.containers_left.values()
            if record.node_id not in nodes and record.desired_state != "running" and record.actual_state == "complete"
        }

    async def step(self) -> bool:
        """Poll once, then delete services or advance the purge. Return False when nothing more can be done."""
        await self.look()
        self.progress()
        if self.services_left - self.undeletable:
            await self.delete_services()
            return True
        purgeable = sum(record.service_id not in self.services_left for record in self.containers_left.values())
        awaits_trial = self.leftovers.waiting and self._reports_work
        if not purgeable or (self.leftovers.discarding and not awaits_trial):
            self.last_gone = self.last_gone or time.time()
            return time.monotonic() - self.last_delete < SETTLE_TIME and not self.leftovers.discarding
        self.last_gone = None
        if not await self.push_containers():
            await self.find_stuck()
        return len(self.stuck) < purgeable

    async def run(self) -> None:
        while True:
            has_more_work, self._reports_cut_short = True, False
            started = time.monotonic()
            try:
                has_more_work = await self.step()
            except WarrenError as error:
                self.failed(error)
            if not has_more_work or time.monotonic() >= self.until:
                return
            if self._reporter.stopped() or self.retries.gone():
                self._reporter.end_early(self.retries.gone() or "")
                return
            if not self.services_left - self.undeletable or self.failures:
                await self._reporter.pause(self._pause() - (time.monotonic() - started))

    def _pause(self) -> float:
        """Return the seconds until the next poll: randomized, and short while workers keep resetting record states.

        The jitter keeps the polls from running in step with the heartbeats and the reconciler. Without it, a heartbeat
        could reset the same record to "running" just before every reconciler pass.
        """
        if self._reports_cut_short:
            return 0.0
        jitter, low_load_interval = random.uniform(0.5, 1.5), POLL_INTERVAL_FACTOR * self._observer.last_time
        if not self.forced:
            return max(self._options.interval * jitter, low_load_interval)
        racing = time.monotonic() - self._advanced_at > RACE_AFTER and any(
            record.id in self.forced and record.desired_state == "running" for record in self.containers_left.values()
        )
        if racing:
            return max(RACE_POLL_INTERVAL, self._observer.last_time) * jitter
        return max(min(self._options.interval, FAST_POLL_INTERVAL) * jitter, min(low_load_interval, HEARTBEAT / 2))


def _is_auxiliary(service_name: str) -> bool:
    return any(run_of(service_name) for run_of in (run_id_of_probe, run_id_of_canary, run_id_of_trial))


def next_report(record: ContainerRecord) -> t.Any:
    """Return the UpdateContainerStatus request that advances a record's purge, or None if the reconciler is next."""
    state = "failed" if record.desired_state == "running" else "complete"
    if record.actual_state == state:
        return None
    return message("UpdateContainerStatusRequest")(
        container_id=record.id, node_id=record.node_id, actual_state=state, runtime_container_id=PURGE_MARK
    )


def why_left(records: Iterable[ContainerRecord]) -> list[str]:
    """Explain why container records remain, with one message per combination of desired and actual state."""
    states: Counter[tuple[bool, str]] = Counter()
    for record in records:
        should_run = record.desired_state == "running"
        reported_state = "failed" if should_run else "complete"
        states[should_run, reported_state if record.actual_state == reported_state else ""] += 1
    reasons = {
        (True, "failed"): "reported failed, but not yet processed by Warren's reconciler",
        (True, ""): "reported running again by the worker, each time before Warren's reconciler saw the failure",
        (False, "complete"): "complete, but not deleted by Warren's reconciler",
        (False, ""): "marked for shutdown, but still reported by the worker",
    }
    return [
        f"{pluralize(count, 'leftover container record')}: {reasons[state]}" for state, count in states.most_common()
    ]


def _journaled_ids(events: Iterable[Event], options: CleanupOptions) -> tuple[set[str], dict[str, float]]:
    """Return ``(created, deleted)``: the ids of a run's services, and the Unix time of each delete by service id."""
    created: set[str] = set()
    deleted: dict[str, float] = {}
    for event in events:
        if isinstance(event, CreateOutcome) and event.id and options.owns(event.service):
            created.add(event.id)
        elif isinstance(event, DeleteSent):
            deleted.update(dict.fromkeys(event.ids, event.t))
    return created, deleted
