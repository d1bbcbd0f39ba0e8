# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Wait until a run's containers are running, and measure how long each one took."""

from __future__ import annotations

import dataclasses
import functools
import statistics
import time
import typing as t
from collections import Counter, defaultdict

from ...api.errors import WarrenError
from ...records import defaults
from ...records.digest import digest_of
from ...records.events import Capped, Created, CreateSent, Event, RolloutBegins, WorkersReady
from ...records.figures import Spread
from ...records.measurements.services import AwaitResult, IgnoredReports, Scheduler, TimelineRow, is_multiplied
from ...records.record import ABSENT, NULL
from ...records.run_names import index_of, run_id_of
from ...stats.summaries import censored, number, summary
from ...text.failure_reasons import generalise
from ...text.units import pluralize
from ..checks import lost_writes
from ..checks.ledger import Ledger
from ..checks.placement import Sizes, Slot, describe_skipped_nodes, journaled_size, size_of, slot_of, slots
from ..engine import samples
from ..engine.status import with_brief
from ..polling.observing import (
    ENDED,
    Observer,
    check_positive,
    check_run_id,
    down_nodes,
    is_running,
    nanoseconds,
    no_services,
    ready_workers,
)
from ..polling.record_watch import Changes, watched_records
from ..polling.retries import Retries
from ..polling.stray_records import StrayRecords
from ..timing.probe_services import ProbeServices, check_probes
from ..timing.slow_calls import profile_probes_if_slow
from ..workload import CAP
from .await_pace import HollowReports, ProgressMonitor, Unplaced
from .await_report import (
    add_tick_intervals,
    adjust_for_polling,
    container_timeline,
    describe_ignored_reports,
    explain_missing,
    scheduler_ticks,
)
from .early_sightings import PollResults, from_journal

if t.TYPE_CHECKING:
    from collections.abc import Iterable

    from ...api.cluster import Cluster
    from ...records.messages import ContainerRecord, NodeRecord, ServiceRecord
    from ..engine.reporter import Reporter

POLL_INTERVAL_FACTOR = 20  # wait at least this many times a poll's duration between polls, to keep the polling load low
DECODE_SECONDS = 7.4e-6  # CPU seconds that a manager spends on each polled record (measured with Warren's own decoder)
NODE_POLL_INTERVAL = 10.0  # seconds between polls of the node list
# Give up after this many seconds without a ready worker. Warren takes 40 s to mark a worker as down.
NO_WORKER_TIMEOUT = 60.0
# The allowance for clock skew, in seconds: a container's measured duration may exceed the total wait by this much.
MAX_CLOCK_SKEW = 5.0
ATTEMPTS = 3  # give up once every service has had this many failed containers per replica
MAX_ERRORS = 10  # the number of different container errors that are returned
COLUMNS = (
    *("container", "service", "node", "scheduling_latency_s", "create_to_running_s", "state", "placed_unix_s"),
    *("created_unix_s", "not_running_unix_s", "running_unix_s"),
)


@dataclasses.dataclass(frozen=True)
class Options:
    """The options for waiting until ``expected`` containers are running.

    If ``expected`` is None, it is derived from the journal and the cluster. ``interval`` is the minimum time between
    polls, in seconds. Service names are numbered, and services numbered below ``first`` are ignored.
    """

    run_id: str
    expected: int | None = None
    interval: float = 1.0
    first: int = 1
    probes: int = 0
    probe_image: str = ""
    clock_factor: float = defaults.CLOCK_FACTOR
    check_mode: bool = False
    _hollow_workers: str | None = None
    _pulls_images: bool = True
    _give_up: bool = defaults.GIVE_UP

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(interval=self.interval, first=self.first, clock_factor=self.clock_factor)
        check_probes(self.probes, self.probe_image)
        if self.expected is not None:
            check_positive(expected=self.expected)

    def owns(self, name: str) -> bool:
        """Return whether the phase waits for the service with this name."""
        return run_id_of(name) == self.run_id and index_of(name) >= self.first


@dataclasses.dataclass
class _Demand:
    """The containers to wait for in one slot, and the Unix time at which they were asked for, if known."""

    replicas: int
    sent: float | None = None


class _Services:
    """The services to wait for. ``sizes``, ``sent`` and ``stamps`` are keyed by service name."""

    def __init__(self, events: list[Event], options: Options) -> None:
        """Start with the services that the journal records as successfully created."""
        self._options = options
        self.sizes: Sizes = {}
        self.sent: dict[str, float] = {}
        self.stamps: dict[str, int] = {}  # each service's creation time on the leader's clock, in ns
        self.lost: set[str] = set()  # the names of the services that Warren acknowledged and then lost
        self._lost_replicas = 0
        self.deleted: dict[str, str] = {}  # the names of the services that the run deleted, by id
        creates: dict[str, CreateSent] = {}
        for event in (event for event in events if event.phase == "create"):
            if isinstance(event, CreateSent) and options.owns(event.service):
                creates[event.service] = event
            elif isinstance(event, Created) and (create := creates.get(event.service)):
                self.sizes[create.service], self.sent[create.service] = journaled_size(create), create.t

    def drop(self, lost: Iterable[str], deleted: dict[str, str]) -> None:
        """Stop waiting for the services that Warren lost, and for those that the run deleted."""
        self.lost = set(lost) & self.sizes.keys()
        for name in self.lost:
            self._lost_replicas += self.sizes.pop(name) or 0
        self.deleted = deleted
        for name in deleted.values():
            self.sizes.pop(name, None)

    def add_listed(self, services: list[ServiceRecord], rollout_sizes: dict[str, int]) -> None:
        """Add the run's services from a list reply. ``rollout_sizes`` has the size after the last rollout, by id."""
        for service in services:
            if not self._options.owns(service.name):
                continue
            size = self.sizes.setdefault(service.name, size_of(service))
            # The containers of a resized or updated service cannot be timed from the service's creation.
            if service.id in rollout_sizes:
                self.sizes[service.name] = size and rollout_sizes[service.id]
                self.sent.pop(service.name, None)
            self.stamps[service.name] = nanoseconds(service.created_at)

    def count_expected(self, demands: dict[Slot, _Demand]) -> int:
        """Return the number of containers to wait for."""
        if self._options.expected:
            return max(0, self._options.expected - self._lost_replicas)
        return sum(demand.replicas for demand in demands.values())

    @property
    def any_global(self) -> bool:
        return None in self.sizes.values()

    def leader_ahead(self) -> float:
        """Estimate how many seconds the leader's clock is ahead of this host's, from the fastest create."""
        gaps = (stamp / 1e9 - sent for name, stamp in self.stamps.items() if stamp and (sent := self.sent.get(name)))
        return min(gaps, default=0.0)

    def demands_on(self, nodes: list[NodeRecord]) -> tuple[dict[Slot, _Demand], dict[Slot, int]]:
        """Return ``(demands, stamps)``, both by slot, for a cluster with these nodes.

        A demand is what the slot needs. A stamp is when that was asked for, in ns on the leader's clock.
        A container on a node that joined later is timed from the join.
        """
        join_stamps = {node.id: nanoseconds(node.created_at) for node in nodes}
        demands, stamps = {}, {}
        for slot, count in slots(self.sizes, ready_workers(nodes)).items():
            sent, stamp = self.sent.get(slot.service), self.stamps.get(slot.service)
            if stamp is not None:
                stamps[slot] = max(stamp, join_stamps.get(slot.node, 0))
                sent = None if sent is None else sent + (stamps[slot] - stamp) / 1e9
            demands[slot] = _Demand(count, sent)
        return demands, stamps


class _ContainerTracker:
    """The state of the run's containers, accumulated over all polls."""

    def __init__(self, options: Options, early: PollResults, sizes: Sizes) -> None:
        self._options, self._sizes = options, sizes
        self.records: dict[str, ContainerRecord] = {}  # the latest record of each container
        self.running_at = early.running_at  # Unix time of the first poll that saw each container running
        # For each container, the Unix time of the last poll at which it was not yet running.
        self.not_running_at = early.not_running_at
        self.records_read = 0  # total container records returned by all polls, including those of other runs
        self.grew_at = time.monotonic()  # when a poll last returned a new record
        # The slot and error of each container that has ended, by container id.
        # An ended container is remembered even after Warren's reconciler has deleted its record.
        # Do not keep an ended container's protobuf record, because it would keep the whole list reply in memory.
        self._ended: dict[str, tuple[Slot, str]] = {}
        self._known_ids: set[str] = set()
        # When each slot's containers were placed, in ns. Warren deletes the records of those that failed.
        self.placed_at: dict[Slot, list[int]] = defaultdict(list)
        self._ran_in_slot: dict[str, Slot] = {}
        self._ended_on: dict[str, str] = {}  # the node of each container that has ended
        self._pulled: set[tuple[str, str]] = set()  # (node, image) pairs for which the image pull is over
        self._polled_at = early.polled_at
        self.running = 0

    def record_poll(self, containers: list[ContainerRecord]) -> list[ContainerRecord]:
        """Update the state from a poll's container records, and return those seen running for the first time."""
        now = time.time()
        self.records_read += len(containers)
        owns = functools.cache(self._options.owns)
        self.records = {record.id: record for record in containers if owns(record.service_name)}
        if new_ids := self.records.keys() - self._known_ids:
            self.grew_at = time.monotonic()
            self._known_ids |= new_ids
            for record in (self.records[container_id] for container_id in new_ids):
                self.placed_at[self.slot(record)].append(nanoseconds(record.created_at))
        for container_id, record in self.records.items():
            if record.actual_state in ENDED:
                self._ended[container_id] = (
                    self.slot(record),
                    record.error and generalise(record.error.replace(container_id, "<id>")),
                )
                self._ended_on[container_id] = record.node_id
        running = {container_id: record for container_id, record in self.records.items() if is_running(record)}
        self.running = len(running)
        self._pulled.update(
            (record.node_id, record.image)
            for container_id, record in self.records.items()
            if container_id in running or container_id in self._ended
        )
        newly_running = [record for container_id, record in running.items() if container_id not in self._ran_in_slot]
        self._ran_in_slot.update((record.id, self.slot(record)) for record in newly_running)
        for record in (record for record in newly_running if record.id not in self.running_at):
            self.running_at[record.id] = now
            if self._polled_at is not None:
                self.not_running_at[record.id] = self._polled_at
        self._polled_at = now
        return newly_running

    def slot(self, record: ContainerRecord) -> Slot:
        return slot_of(record, self._sizes)

    def all_running(self, demands: dict[Slot, _Demand]) -> bool:
        """Return whether every slot has all of its containers running."""
        running = Counter(self.slot(record) for record in self.records.values() if is_running(record))
        return all(running[slot] >= demand.replicas for slot, demand in demands.items())

    def lacking(self, demands: dict[Slot, _Demand], changes: Changes) -> int:
        """Return how many replicas have no record that may run."""
        placed = Counter(self.slot(record) for record in self.records.values() if changes.may_run(record))
        return sum(max(0, demand.replicas - placed[slot]) for slot, demand in demands.items())

    def reason_to_give_up(self, demands: dict[Slot, _Demand]) -> str | None:
        """Return a reason to give up if no container is running and all keep failing with the same error, else None."""
        failures = self._ended.values()
        ended_counts = Counter(slot for slot, _error in failures)
        out_of_attempts = all(ended_counts[slot] >= ATTEMPTS * demand.replicas for slot, demand in demands.items())
        if self.running or not out_of_attempts:
            return None
        if len({error for _slot, error in failures}) > 1:
            return None  # the errors differ, so a later attempt may succeed
        return (
            f"{sum(ended_counts.values())} containers exited or never started ({ATTEMPTS} attempts per requested "
            "container), and none is running"
        )

    def start_counts(self, demands: dict[Slot, _Demand], nodes: list[NodeRecord]) -> AwaitResult:
        """Count the wanted containers that ever ran, and those that ended without running, by node and by error."""
        down = down_nodes(nodes)
        failed = {
            container_id: node
            for container_id, node in self._ended_on.items()
            if container_id not in self.running_at and node not in down
        }
        ran_counts = Counter(self._ran_in_slot.values())
        errors = Counter(error for container_id in failed if (error := self._ended[container_id][1]))
        return AwaitResult(
            ever_running=sum(min(ran_counts[slot], demand.replicas) for slot, demand in demands.items()),
            failed_starts=dict(Counter(failed.values())),
            start_errors=dict(errors.most_common(MAX_ERRORS)),
        )

    @property
    def placed(self) -> int:
        return sum(record.desired_state == "running" for record in self.records.values())

    def pending_ids(self) -> Iterable[str]:
        desired_records = (record for record in self.records.values() if record.desired_state == "running")
        return (record.id for record in desired_records if record.actual_state == "pending")

    @property
    def pulling_count(self) -> int:
        """The number of containers that may be waiting for an image pull, as their node has not yet run that image."""
        desired_records = (record for record in self.records.values() if record.desired_state == "running")
        return sum((record.node_id, record.image) not in self._pulled for record in desired_records)


class _WorkerMonitor:
    """Polls the nodes periodically, because no container can start without a ready worker."""

    def __init__(self, observer: Observer, reporter: Reporter, changes: Changes) -> None:
        self._observer = observer
        self._changes = changes
        self._reporter = reporter
        self._last_poll = self._ready_at = time.monotonic()
        self.progress_suffix = ""  # suffix for the progress line if some nodes are not ready

    async def poll(self) -> str | None:
        """Poll the nodes if due. Return a reason to give up if no worker has been ready for too long, else None."""
        now = time.monotonic()
        if now - self._last_poll >= NODE_POLL_INTERVAL:
            self._last_poll = now
            try:
                nodes = await self._observer.nodes()
            except WarrenError:
                return None  # the next container poll will report the error
            self._changes.take_nodes(nodes)
            ready = len(ready_workers(nodes))
            self._reporter.event(WorkersReady(ready=ready))
            self.progress_suffix = f", {ready} of {pluralize(len(nodes), 'node')} ready" if ready < len(nodes) else ""
            if ready:
                self._ready_at = now
        silence = self._last_poll - self._ready_at
        return f"no worker has been ready for {silence:.0f} s" if silence >= NO_WORKER_TIMEOUT else None


class _InitialState(t.NamedTuple):
    """What the journal and the cluster show before the first poll."""

    observer: Observer  # it remembers the lists, and so notices what a later one omits
    awaited: _Services
    nodes: list[NodeRecord]  # listed only if a service is global
    early: PollResults
    capped: bool  # whether the creates ran at their rate limit


class _Wait:
    """The polling loop. It ends when all containers are running, or there is a reason to give up."""

    def __init__(self, cluster: Cluster, options: Options, reporter: Reporter, initial: _InitialState) -> None:
        self._options = options
        self._reporter = reporter
        self._retries = Retries(reporter)
        self._observer = initial.observer
        self.awaited = initial.awaited
        self.demands, self.stamps = self.awaited.demands_on(initial.nodes)
        self.expected = self.awaited.count_expected(self.demands)
        self.tracker = _ContainerTracker(options, initial.early, self.awaited.sizes)
        self.poller = Observer(cluster)  # lists only containers, so that its counters show the cost of those polls
        self._changes = Changes(reporter)
        self._pace = ProgressMonitor(self.expected, reporter, give_up=options._give_up)
        self._workers = _WorkerMonitor(self._observer, reporter, self._changes)
        self.unplaced = Unplaced()
        self.reports = HollowReports(options._hollow_workers)
        self.strays = StrayRecords(cluster, reporter)
        self.settled = False
        self.longest_interval = options.interval
        self.duration = 0.0
        self.ended_at = 0.0
        self._progress_text = ""

    async def run(self) -> None:
        """Poll until the wait ends. If all containers are running, also wait for any profiling to end."""
        started = time.monotonic()
        # Write a sample row as each container starts, so that a killed run still leaves samples.
        # If the phase finishes, it overwrites the samples with the final state of every container.
        with self._reporter.table(COLUMNS) as table:
            await self._poll_until_over(table)
        self.duration = time.monotonic() - started
        self.ended_at = time.time()
        if self.settled:
            await self._pace.wait_for_capture()

    async def list_final_nodes(self) -> list[NodeRecord] | None:
        """Return the nodes. If they cannot be listed, report that as a problem and return None."""
        try:
            nodes = await self._observer.nodes()
        except WarrenError as error:
            self._reporter.problems.append(f"the ready nodes could not be counted at the end of the phase ({error})")
            return None
        self._changes.take_nodes(nodes)
        return nodes

    @property
    def is_multiplied(self) -> bool:
        wanted = sum(demand.replicas for demand in self.demands.values())
        return is_multiplied(wanted, sum(map(self._changes.may_run, self.tracker.records.values())) - wanted)

    def repeat_progress(self) -> None:
        self._reporter.progress(self.tracker.running, self.expected, "containers", self._progress_text, now=True)

    async def _poll_until_over(self, table: samples.SampleTable) -> None:
        while True:
            poll_started = time.monotonic()
            try:
                await self._poll(table)
            except WarrenError as error:
                self.unplaced.poll_failed()
                self.reports.poll_failed()
                self._retries.failed(error)
            self.settled = self._is_settled()
            give_up_reason = await self._reason_to_give_up()
            self._report_progress(now=self.settled or give_up_reason is not None)
            if self.settled:
                return
            if self._reporter.stopped() or give_up_reason:
                self._reporter.end_early(give_up_reason or "it was stopped")
                return
            interval = max(self._options.interval, POLL_INTERVAL_FACTOR * self.poller.last_time)
            self.longest_interval = max(self.longest_interval, interval)
            await self._reporter.pause(interval - (time.monotonic() - poll_started))

    async def _poll(self, table: samples.SampleTable) -> None:
        """List the containers, and write the samples of those that have started. Raises WarrenError."""
        tracker = self.tracker
        deleted, sent = self.awaited.deleted, time.time()
        records = await self.poller.containers()
        newly_running = tracker.record_poll([record for record in records if record.service_id not in deleted])
        table.append(samples.lines(_sample_row(record, self.demands, self.stamps, tracker) for record in newly_running))
        self._retries.answered()
        self._changes.take(watched_records(records, self._options.run_id), time.time())
        await self.strays.check(tracker.records.values())
        if self.awaited.any_global:
            self.demands, self.stamps = self.awaited.demands_on(await self._observer.nodes())
            self.expected = self._pace.expected = self.awaited.count_expected(self.demands)
        lacking = tracker.lacking(self.demands, self._changes)
        self.unplaced.take(tracker.records, lacking, has_ready_worker=self._changes.has_ready_worker)
        self.reports.take(tracker.pending_ids(), tracker.running_at, sent)

    def _is_settled(self) -> bool:
        if self.tracker.running < self.expected:
            return False
        if self._options.expected is None and not self.tracker.all_running(self.demands):
            return False
        # Without a ready worker, a global service needs no container, but it does not run either.
        return not self.awaited.any_global or any(slot.node for slot in self.demands)

    async def _reason_to_give_up(self) -> str | None:
        """Poll the nodes if due, and return the first reason to give up, or None."""
        reason = await self._workers.poll() or self._retries.gone() or self.strays.reason
        if reason or self.settled:
            return reason
        tracker = self.tracker
        if reason := tracker.reason_to_give_up(self.demands):
            return reason
        if self.reports.ignored:
            self._reporter.event(self.reports.ignored)
            return "the hollow workers' reports had no effect"
        pulling = tracker.pulling_count if self._options._pulls_images else 0
        return self._pace.reason_to_give_up(tracker.running, tracker.placed, pulling)

    def _report_progress(self, *, now: bool) -> None:
        running = self.tracker.running
        placed = self.tracker.placed
        suffix = self._workers.progress_suffix
        self._progress_text = f"{running} of {self.expected} containers running, {placed} placed on nodes{suffix}"
        brief = f"{running}/{self.expected} running, {placed} placed{suffix}"
        self._reporter.progress(running, self.expected, "containers", with_brief(self._progress_text, brief), now=now)


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> AwaitResult:
    """Wait for all containers or the deadline. Return the ``await_containers`` module's measurements."""
    initial = await _read_initial_state(cluster, options, reporter)
    wait = _Wait(cluster, options, reporter, initial)
    await wait.run()
    nodes = await wait.list_final_nodes()
    times = _compute_times(wait.demands, wait.stamps, wait.tracker)
    reporter.samples(COLUMNS, times.rows)
    measured = _measurements(wait, times, nodes, options, capped=initial.capped)
    probes = ProbeServices(cluster, options, reporter)
    # Probes would time another load than the planned one, and wait for minutes behind one that keeps growing.
    is_as_planned = wait.settled and not wait.awaited.lost and not wait.is_multiplied
    probed = await probes.finish() if is_as_planned else None
    measured.probes = probed or NULL
    await profile_probes_if_slow(probes, probed, reporter)
    wait.repeat_progress()  # the last line is not about the probes
    _add_clock_caveats(measured, times.impossible)
    return measured


async def _read_initial_state(cluster: Cluster, options: Options, reporter: Reporter) -> _InitialState:
    """Journal any lost writes, and find the services to wait for. Raise ValueError if the run has none."""
    observer, retries = Observer(cluster), Retries(reporter)
    events = digest_of(reporter.journal).events
    awaited = _Services(events, options)
    with_containers = digest_of(reporter.journal).services_with_containers()
    rollouts = (event.replicas for event in events if isinstance(event, RolloutBegins))
    rollout_sizes = {key: size for sizes in rollouts for key, size in sizes.items() if key in with_containers}
    listed_at = time.time()
    services = await retries(observer.services)
    await lost_writes.record_lost_writes(cluster, reporter, {service.id for service in services}, listed_at)
    events = digest_of(reporter.journal, awaited.sizes).events
    awaited.drop(lost_writes.lost_creates(events).values(), Ledger(events).deleted())
    awaited.add_listed(services, rollout_sizes)
    if not (awaited.sizes or options.expected or awaited.lost):
        raise no_services(options.run_id)
    nodes = await retries(observer.nodes) if awaited.any_global else []
    capped = any(isinstance(event, Capped) and event.first >= options.first for event in events)
    return _InitialState(observer, awaited, nodes, from_journal(events, options.owns), capped)


def _measurements(
    wait: _Wait, times: _Times, nodes: list[NodeRecord] | None, options: Options, *, capped: bool
) -> AwaitResult:
    """Return the measurements of a wait that has ended. ``capped`` says that the creates ran at their rate limit."""
    tracker, ignored = wait.tracker, wait.reports.ignored
    rows, scheduler = _timelines(wait.demands, wait.stamps, tracker)
    create_seconds = (max(wait.stamps.values(), default=0) - min(wait.stamps.values(), default=0)) / 1e9
    # Mark the scheduling rate as capped if the create rate limit accounts for half or more of the scheduling time.
    if capped and create_seconds >= (scheduler.duration.value or 0.0) / 2:
        scheduler.rate.capped = CAP
    sentences = [] if wait.settled else _why_missing(wait, nodes, times.unscheduled)
    placed = (record for record in tracker.records.values() if record.id not in wait.strays.ids)
    by_node = Counter(record.node_id for record in placed if record.desired_state == "running")
    counts = AwaitResult(
        expected=wait.expected,
        lost=len(wait.awaited.lost),
        records=len(tracker.records),
        running=tracker.running,
        settled=wait.settled,
        unscheduled=times.unscheduled,
        unplaced_for=wait.unplaced.seconds,
        not_running=times.not_running,
        stray=len(wait.strays.ids) or ABSENT,
        ignored_reports=IgnoredReports(containers=ignored.containers, seconds=ignored.seconds) if ignored else NULL,
    )
    timings = AwaitResult(
        duration=wait.duration,
        ended=wait.ended_at,
        states=dict(Counter(record.actual_state for record in tracker.records.values()).most_common()),
        scheduling_latency=censored(
            add_tick_intervals(summary(times.scheduling, "s"), scheduler.ticks or 0), times.unscheduled_for
        ),
        create_to_running=_create_to_running(times),
        placement=dict(sorted(by_node.items())),
        start_by_node={node: round(seconds, 3) for node, seconds in sorted(times.slowest_by_node.items())},
        create_to_running_resolution=number(times.resolution, "s", len(times.gaps)),
        create_to_running_resolution_max=number(max(times.gaps, default=None), "s", len(times.gaps)),
        nodes_ready=None if nodes is None else len(ready_workers(nodes)),
        ticks=rows,
        scheduler=scheduler,
        missing=sentences,
        polls=wait.poller.looks,
        poll_interval=options.interval,
        poll_interval_max=wait.longest_interval,
        poll_time=wait.poller.time,
        poll_share=100 * wait.poller.time / wait.duration if wait.duration else None,
        poll_bytes=wait.poller.bytes,
        poll_cpu_estimate=tracker.records_read * DECODE_SECONDS,
        last_running=max(tracker.running_at.values(), default=None),
    )
    return counts | tracker.start_counts(wait.demands, nodes or []) | timings


def _why_missing(wait: _Wait, nodes: list[NodeRecord] | None, unscheduled: int) -> list[str]:
    """Return sentences that explain why some containers are not running."""
    placed_slots = _by_slot(wait.tracker).keys()
    placed_services = {slot.service for slot in placed_slots}
    skipped = [slot for slot in wait.demands.keys() - placed_slots if slot.service in placed_services]
    sentences = [describe_ignored_reports(wait.reports.ignored)] if wait.reports.ignored else []
    sentences += [f"{wait.strays.reason}."] if wait.strays.reason else []
    sentences += describe_skipped_nodes(skipped)
    explained = wait.reports.ignored_ids | wait.strays.ids
    return sentences + explain_missing(
        [record for record in wait.tracker.records.values() if record.id not in explained],
        nodes,
        unscheduled=unscheduled - len(skipped),
        lost=len(wait.awaited.sizes.keys() - wait.awaited.stamps.keys()),
        silent=time.monotonic() - wait.tracker.grew_at,
        now=time.time() + wait.awaited.leader_ahead(),
    )


def _add_clock_caveats(measured: AwaitResult, impossible: int) -> None:
    """Flag impossible container timings in ``measured``.

    ``impossible`` is the number of durations that are negative or too long, for example after a clock adjustment. If
    there are any, the timings are marked as unreliable, so that they cannot pass an objective.
    """
    measured.impossible = impossible
    if not impossible:
        return
    caveat = f"the times of {pluralize(impossible, 'container')} are impossible"
    for spread in (measured.scheduling_latency, measured.create_to_running):
        for figure in spread.statistics.values():
            figure.complete, figure.coverage = False, caveat
    measured.scheduler.rate.unjudged = caveat  # one bad timestamp can skew the rate


def _timelines(
    demands: dict[Slot, _Demand], stamps: dict[Slot, int], tracker: _ContainerTracker
) -> tuple[list[TimelineRow], Scheduler]:
    """Return the timeline of the containers since the first create, and the scheduler's ticks without replacements.

    Creation and placement times come from the leader's timestamps. Start times come from this host's polls.
    """
    first_stamp = min(stamps.values(), default=0)
    first_sent = min((demand.sent for demand in demands.values() if demand.sent is not None), default=first_stamp / 1e9)
    running = [running_at - first_sent for running_at in tracker.running_at.values()]
    created = [((stamp - first_stamp) / 1e9, demands[slot].replicas) for slot, stamp in stamps.items()]
    assigned = {
        record.id: (nanoseconds(record.created_at) - first_stamp) / 1e9
        for record in tracker.records.values()
        if record.node_id
    }
    placed = [
        (assigned[record.id], record.service_id, record.node_id)
        for slot, records in _by_slot(tracker).items()
        if slot in stamps
        for record in records[: demands[slot].replicas]
        if record.node_id
    ]
    rows = container_timeline(created, list(assigned.values()), running) if stamps else []
    return rows, scheduler_ticks(placed, running)


def _by_slot(tracker: _ContainerTracker) -> dict[Slot, list[ContainerRecord]]:
    """Group the container records by slot, oldest first."""
    records: dict[Slot, list[ContainerRecord]] = defaultdict(list)
    for record in sorted(tracker.records.values(), key=lambda record: nanoseconds(record.created_at)):
        records[tracker.slot(record)].append(record)
    return records


def _create_to_running(times: _Times) -> Spread:
    """Summarize how long containers took from creation to running, with lower bounds for the polling error.

    An unusually long gap between two polls affects only the containers that started during that gap.
    """
    spread = adjust_for_polling(censored(summary(times.to_running, "s"), times.not_running_for), times.resolution)
    for name, earliest in summary(times.earliest, "s").statistics.items():
        figure = spread.statistics[name]
        if figure.low is not None and earliest.value is not None:
            figure.low = min(figure.low, round(earliest.value, 3))
    return spread


@dataclasses.dataclass
class _Times:
    scheduling: list[float] = dataclasses.field(default_factory=list)
    to_running: list[float] = dataclasses.field(default_factory=list)
    # For each container, the shortest create-to-running time that is consistent with the polls.
    earliest: list[float] = dataclasses.field(default_factory=list)
    # For each container, the seconds between the last poll before it was running and the first poll after.
    gaps: list[float] = dataclasses.field(default_factory=list)
    unscheduled: int = 0
    not_running: int = 0
    unscheduled_for: float | None = None  # the shortest wait so far among unscheduled containers, in seconds
    not_running_for: float | None = None  # the shortest wait so far among containers not yet running, in seconds
    impossible: int = 0  # the number of durations that are negative or longer than the total wait
    slowest_by_node: dict[str, float] = dataclasses.field(default_factory=dict)  # the longest create-to-running time
    rows: list[tuple[str | float, ...]] = dataclasses.field(default_factory=list)

    @property
    def resolution(self) -> float | None:
        """The precision of the measured container start times, in seconds.

        This is the median gap between the poll that first saw a container running and the poll before it.
        """
        return statistics.median_high(self.gaps) if self.gaps else None

    def add_start_time(self, seconds: float, earliest: float, waited: float) -> None:
        """Record how long a container took to start. The true value is between ``earliest`` and ``seconds`` seconds."""
        self.add_duration(self.to_running, seconds, waited)
        if len(self.earliest) < len(self.to_running):
            self.earliest.append(min(earliest, seconds))

    def add_duration(self, times: list[float], seconds: float, waited: float) -> None:
        """Append the duration ``seconds`` to ``times`` if it is plausible. Otherwise, count it as impossible.

        A clock change or a missing timestamp can make a duration negative, or longer than the total wait ``waited``.
        """
        if 0 <= seconds <= waited + MAX_CLOCK_SKEW:
            times.append(seconds)
        else:
            self.impossible += 1


def _sample_row(
    record: ContainerRecord, demands: dict[Slot, _Demand], stamps: dict[Slot, int], tracker: _ContainerTracker
) -> tuple[str | float, ...]:
    """Return a container's sample row, in the order of COLUMNS."""
    slot = tracker.slot(record)
    running_at, sent = tracker.running_at.get(record.id), demands[slot].sent if slot in demands else None
    placed_ns = nanoseconds(record.created_at)
    latency = (placed_ns - stamps[slot]) / 1e9 if slot in stamps else ""
    seconds = "" if running_at is None or sent is None else running_at - sent
    moments = ("" if moment is None else moment for moment in (sent, tracker.not_running_at.get(record.id), running_at))
    return record.id, slot.service, record.node_id, latency, seconds, record.actual_state, placed_ns / 1e9, *moments


def _compute_times(demands: dict[Slot, _Demand], stamps: dict[Slot, int], tracker: _ContainerTracker) -> _Times:
    """Compute the scheduling and start times of the first ``replicas`` containers of each slot.

    Later containers are replacements and are not timed. For a missing container, the time waited so far is used as a
    lower bound.
    """
    times = _Times()
    records = _by_slot(tracker)
    now = time.time()
    for slot, demand in sorted(demands.items()):
        times.rows += [_sample_row(record, demands, stamps, tracker) for record in records[slot]]
        waited = now - demand.sent if demand.sent is not None else float("inf")
        missing = _add_scheduling_times(times, demand, stamps.get(slot), tracker.placed_at[slot], waited)
        times.rows += [("", slot.service, slot.node, "", "", "unscheduled", "", demand.sent or "", "", "")] * missing
        _add_start_times(times, demand, records[slot], tracker, waited)
    return times


def _add_scheduling_times(
    times: _Times, demand: _Demand, stamp: int | None, placed_at: list[int], waited: float
) -> int:
    """Add one slot's scheduling times, and return the number of its containers that were not placed."""
    placement_stamps = sorted(placed_at)[: demand.replicas]
    if stamp is not None:
        limit = waited if stamp else -MAX_CLOCK_SKEW  # a stamp of 0 is missing, so the durations are impossible
        for placed_ns in placement_stamps:
            times.add_duration(times.scheduling, (placed_ns - stamp) / 1e9, limit)
    missing = demand.replicas - len(placement_stamps)
    times.unscheduled += missing
    if demand.sent is not None:
        for _replica in range(missing):
            times.add_duration(times.scheduling, waited, waited)
            times.unscheduled_for = min(waited, times.unscheduled_for or waited)
    return missing


def _add_start_times(
    times: _Times, demand: _Demand, records: list[ContainerRecord], tracker: _ContainerTracker, waited: float
) -> None:
    """Add one slot's create-to-running times."""
    starts = sorted((tracker.running_at[record.id], record.id) for record in records if record.id in tracker.running_at)
    starts = starts[: demand.replicas]
    not_running = demand.replicas - len(starts)
    times.not_running += not_running
    if demand.sent is None:
        return
    for running_at, container_id in starts:
        earliest_start = max(demand.sent, tracker.not_running_at.get(container_id, 0.0))
        times.add_start_time(running_at - demand.sent, earliest_start - demand.sent, waited)
        times.gaps.append(max(0.0, running_at - earliest_start))
        node = tracker.records[container_id].node_id
        times.slowest_by_node[node] = max(running_at - demand.sent, times.slowest_by_node.get(node, 0.0))
    for _replica in range(not_running):
        times.add_start_time(waited, waited, waited)
        times.not_running_for = min(waited, times.not_running_for or waited)
