# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hold a run's load for a given time, check that it keeps running, and optionally replace services (churn).

Memory use does not grow with the duration: the timeline has a fixed number of rows, and percentiles use only the most
recent samples.
"""

from __future__ import annotations

import asyncio
import collections
import dataclasses
import math
import time
import typing as t

from ...api.errors import WarrenError
from ...records import defaults
from ...records.events import CREATE_OUTCOMES, Churned, CreateSent
from ...records.measurements.services import Churn, HoldResult, HoldRow
from ...records.record import NULL
from ...records.run_names import index_of, run_id_of
from ...stats.summaries import number, summary
from ..checks.placement import Sizes, size_of
from ..engine.fault_marks import read_episodes
from ..polling.observing import Observer, check_positive, check_run_id, is_running, no_services, ready_workers
from ..polling.record_watch import Changes, watched_records
from ..polling.retries import Retries
from ..removal.leftovers import MARKED, REMOVED, UNDECIDED, UNTOUCHED, count_fates, removal_time
from ..removal.purge import Cleanup, suppress_container_reports
from ..workload import GLOBAL, Workload, workload

if t.TYPE_CHECKING:
    from collections.abc import Iterable

    from ...api.cluster import Cluster
    from ...records.messages import ContainerRecord
    from ..engine.reporter import Reporter

POLL_INTERVAL_FACTOR = 50  # polling uses at most 1/50 of the time
ROWS = 120
MAX_SAMPLES = 20_000  # number of recent samples kept for percentiles
GRACE_PERIOD = 60.0  # seconds allowed for replacing a deleted service, and for a new service's containers to start
PURGE_GRACE = 120.0  # extra grace period in seconds for a service whose replacement waits for a purge
RECONNECT_PATIENCE = 5.0  # seconds to spend reconnecting after a fault made a poll fail
CREATE_DEADLINE = 30.0


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``hold`` module: keep the load running for ``seconds``.

    ``interval`` is the minimum time between polls, in seconds. ``churn`` is the percentage of services to replace
    every ``churn_interval`` seconds. ``purge`` removes the container records that Warren leaves behind, so that the
    load stays constant. ``hollow_workers`` is the pid file of the hollow workers, if any. New services are defined
    by ``replicas`` and ``image``, or by ``kinds`` (see workload.py).
    """

    run_id: str
    seconds: float
    replicas: int
    image: str = defaults.IMAGE
    churn: float = defaults.CHURN
    churn_interval: float = defaults.CHURN_INTERVAL
    purge: bool = defaults.CHURN_PURGE
    interval: float = 5.0
    hollow_workers: str | None = None
    kinds: str = ""

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(
            seconds=self.seconds,
            replicas=self.replicas,
            interval=self.interval,
            churn_interval=self.churn_interval,
        )
        if not 0 <= self.churn <= 100:
            raise ValueError(f"churn: {self.churn:g} is not a percentage: give 0 to 100")
        if self.churn and not self.image:
            raise ValueError("image: no image was given")
        self.workload()

    def workload(self) -> Workload:
        """Return the Workload that defines the services. Raise ValueError if ``kinds`` is invalid."""
        return workload(self.kinds, self.image, self.replicas)

    def journaled(self) -> dict[str, object]:
        """Return the options for the run's journal, without the values of environment variables."""
        return {**dataclasses.asdict(self), "kinds": [kind.journaled() for kind in self.workload().kinds]}


@dataclasses.dataclass(frozen=True)
class _Batch:
    """Cleanup options that select the services to delete in one churn cycle."""

    names: frozenset[str]
    outstanding: int = 16
    interval: float = 0.5

    def owns(self, name: str) -> bool:
        return name in self.names


class _Hold:
    def __init__(self, cluster: Cluster, options: Options, reporter: Reporter) -> None:
        self._cluster = cluster
        self._options = options
        self._reporter = reporter
        self._workload = options.workload()
        self._observer = Observer(cluster, time_left=reporter.time_left)
        self._retries = Retries(reporter)
        self._changes = Changes(reporter)
        self._start = time.monotonic()
        self._slice_index = 0  # index of the time slice covered by the last row of the timeline
        self._next_number = 1
        self.live: Sizes = {}  # the services that should exist, oldest first, except those that are expected to fail
        self._ready_since: dict[str, float] = {}  # by node; kept only if the load has global services
        self._locations: dict[str, tuple[str, str]] = {}  # the service and node of each container seen running, by id
        self.starting_since: dict[str, float] = {}  # creation time of each new service that is not yet fully running
        # A deleted service counts as missing until its replacement is created.
        self.leaving_since: dict[str, float] = {}  # when the deletion of each outgoing service began
        self.unreplaced: list[str] = []  # services that are confirmed deleted and not yet replaced
        # Services to delete in the next churn cycle: they left records behind, or their create had an unknown outcome.
        self.services_to_clean_up: set[str] = set()
        # Maps each leftover container record's id to when its service was deleted. Used only if purging is off.
        self.orphans: dict[str, float] = {}
        self.marked_orphans: set[str] = set()  # those of them that Warren has marked for shutdown
        self.fates: collections.Counter[str] = collections.Counter()  # of the deleted services' other records
        self.longest_removal = 0.0  # the most seconds that Warren took to remove an orphaned record
        self.purge_time = 0.0  # duration of the last purge, in seconds
        self.looks = self.failed_looks = 0  # the numbers of answered and failed polls
        self.short_looks = 0  # the number of polls at which some containers were not running
        self.least = 100.0  # the lowest percentage of expected containers seen running
        self.records_last = 0
        self.records_most = 0
        self.rows: list[HoldRow] = []
        self.cycles = self.late_cycles = self.slow_starts = 0
        self.deleted = self.created = self.failed = self.purged = 0
        self.to_running: collections.deque[float] = collections.deque(maxlen=MAX_SAMPLES)
        self.create_time: collections.deque[float] = collections.deque(maxlen=MAX_SAMPLES)

    @property
    def elapsed(self) -> float:
        return time.monotonic() - self._start

    def is_over(self) -> bool:
        return self.elapsed >= self._options.seconds or self._reporter.stopped() is not None

    async def begin(self) -> None:
        """Find the run's services, and start the clock. Raise ValueError if there are none."""
        run_services = [
            service
            for service in await self._retries(self._observer.services)
            if run_id_of(service.name) == self._options.run_id
        ]
        if not run_services:
            raise no_services(self._options.run_id)
        for service in sorted(run_services, key=lambda service: index_of(service.name)):
            self.live[service.name] = size_of(service)
        await self._retries(self._poll_nodes)
        self._ready_since = dict.fromkeys(self._ready_since, -math.inf)
        self.services = len(self.live)
        self.containers = sum(len(self._ready_since) if size is None else size for size in self.live.values())
        self._next_number = 1 + max(map(index_of, self.live))
        self._start = time.monotonic()

    # --- polling ------------------------------------------------------------------------------------------------------

    async def watch(self) -> None:
        """Poll the cluster until the hold ends."""
        while not self.is_over():
            began = time.monotonic()
            await self.look()
            pause = max(self._options.interval, POLL_INTERVAL_FACTOR * self._observer.last_time)
            seconds_left = self._options.seconds - self.elapsed
            await self._reporter.pause(min(pause - (time.monotonic() - began), max(0.1, seconds_left)))

    async def _poll_nodes(self) -> None:
        if None in self.live.values() or any(kind.mode == GLOBAL for kind in self._workload.kinds):
            ready, now = ready_workers(await self._observer.nodes()), time.monotonic()
            self._ready_since = {node: self._ready_since.get(node, now) for node in ready}

    async def look(self) -> None:
        """Poll once, and record how much of the load is running."""
        sizes = dict(self.live)  # copy the dict, because churn may change it during the poll
        orphans, asked_at = set(self.orphans), time.time()
        try:
            listed_names = {service.name for service in await self._observer.services()}
            records = await self._observer.containers()
            await self._poll_nodes()
        except WarrenError as error:
            self.report_progress(f"no manager answers: {error}")
            if await self._wait_out_fault(asked_at):
                return
            self.failed_looks += 1
            self._retries.failed(error)
            return
        self.looks += 1
        run_records = watched_records(records, self._options.run_id)
        self._changes.take(run_records, time.time())
        now = time.monotonic()
        # A node that has just joined gets as long to start its containers as a new service.
        settled_nodes = {node for node, created_at in self._ready_since.items() if now - created_at >= GRACE_PERIOD}
        replica_counts = {name: len(settled_nodes) if size is None else size for name, size in sizes.items()}
        running_now = {record.id: (record.service_name, record.node_id) for record in run_records if is_running(record)}
        running = _count_running(running_now.values(), sizes, settled_nodes)
        # Until the cluster has recovered from a fault, the containers of the worker that it hit count as running.
        hit_nodes = {
            node
            for episode in read_episodes(self._reporter.run_dir)
            if asked_at <= episode.recovered
            for node in episode.nodes
        }
        self._locations = running_now | {
            container_id: location for container_id, location in self._locations.items() if location[1] in hit_nodes
        }
        credited = _count_running(self._locations.values(), sizes, settled_nodes)
        for removed_id in orphans - {record.id for record in run_records}:
            self.longest_removal = max(self.longest_removal, now - self.orphans.pop(removed_id))
            self.fates[REMOVED] += 1
        self.marked_orphans = (self.marked_orphans - orphans) | (orphans & _marked_ids(run_records))
        short_services = expected_total = running_total = 0
        for name, replicas in replica_counts.items():
            if name not in self.live:
                continue
            leaving_since = self.leaving_since.get(name)
            if leaving_since is not None and now - leaving_since < GRACE_PERIOD:
                continue
            fully_running = name in listed_names and credited[name] >= replicas
            created_at = self.starting_since.get(name)
            if created_at is not None:
                if not fully_running and now - created_at < GRACE_PERIOD:
                    continue
                self.slow_starts += not fully_running
                if fully_running:
                    self.to_running.append(now - created_at)
                del self.starting_since[name]
            expected_total += replicas
            running_total += min(credited[name], replicas) if name in listed_names else 0
            short_services += not fully_running
        self.short_looks += short_services > 0
        self.least = min(self.least, 100.0 * running_total / expected_total if expected_total else 100.0)
        self.records_last = len(run_records)
        self.records_most = max(self.records_most, len(run_records))
        # Exclude deleted services, whose containers may still be running.
        present_names = listed_names & replica_counts.keys()
        self._update_timeline(len(present_names), sum(running[name] for name in present_names), len(run_records))
        self.report_progress(
            f"{sum(running[name] for name in present_names)} of {sum(replica_counts.values())} containers running"
        )

    async def _wait_out_fault(self, asked_at: float) -> bool:
        """Return whether a fault on a manager explains a failed poll. If so, wait until a manager answers again."""

        def fault_end() -> float:
            episodes = read_episodes(self._reporter.run_dir)
            return max(
                (episode.ended for episode in episodes if episode.nodes & self._cluster.managers.keys()),
                default=-math.inf,
            )

        if asked_at > fault_end():
            return False
        while not (self.is_over() or await self._cluster.reconnect(RECONNECT_PATIENCE)) and time.time() <= fault_end():
            self.report_progress("waiting for the fault to end")
        return True

    def _update_timeline(self, services: int, running: int, records: int) -> None:
        """Merge a poll into the timeline row of the current time slice.

        A row keeps the worst values of its polls: the fewest services, the fewest running containers and the most
        records.
        """
        slice_seconds = self._options.seconds / ROWS
        slice_index = min(ROWS - 1, int(self.elapsed / slice_seconds))
        if self.rows and self._slice_index == slice_index:
            row = self.rows[-1]
            row.services, row.running = min(row.services, services), min(row.running, running)
            row.records = max(row.records, records)
        else:
            self._slice_index = slice_index
            self.rows.append(
                HoldRow(
                    t=round(slice_index * slice_seconds, 1),
                    services=services,
                    running=running,
                    records=records,
                )
            )

    def report_progress(self, text: str) -> None:
        seconds_done = min(self.elapsed, self._options.seconds)
        churn_suffix = f", {self.deleted} services replaced" if self._options.churn else ""
        self._reporter.progress(
            int(seconds_done), int(self._options.seconds), "s", text + churn_suffix, now=self.is_over()
        )

    # --- churn --------------------------------------------------------------------------------------------------------

    async def churn(self) -> None:
        """Replace the oldest services every churn interval, until the hold ends."""
        if not self._options.churn:
            return
        next_cycle_at = self._start + self._options.churn_interval
        while True:
            await self._reporter.pause(min(next_cycle_at, self._start + self._options.seconds) - time.monotonic())
            while self._purge_would_hide_starts() and not self.is_over():
                await self._reporter.pause(min(1.0, self._options.interval))
            if self.is_over():
                return
            try:
                await self._cycle()
            except WarrenError as error:
                self._retries.failed(error)
            self.cycles += 1
            next_cycle_at += self._options.churn_interval
            if next_cycle_at < time.monotonic():
                # Skip missed cycles: catching up would make the load bursty.
                self.late_cycles += 1
                next_cycle_at = time.monotonic()

    def _purge_would_hide_starts(self) -> bool:
        """Return whether purging now would make recently created services look slow to start.

        Hollow workers report no container states during a purge, so a start is seen only after the purge ends.
        """
        if not (self._options.hollow_workers and self._options.purge and self.starting_since):
            return False
        return time.monotonic() - min(self.starting_since.values()) + self.purge_time > GRACE_PERIOD / 2

    async def _cycle(self) -> None:
        await self._create_replacements()
        if self.unreplaced:
            return  # delete no more services until all earlier ones are replaced
        batch_size = max(1, round(self._options.churn * self.services / 100))
        names = list(self.live)[:batch_size]
        self._reporter.event(Churned(services=names))
        cleanup = Cleanup(
            self._cluster, _Batch(frozenset(names) | self.services_to_clean_up), self._reporter, silent=True
        )
        # Purge immediately if an earlier cycle has shown that Warren does not remove the records itself.
        cleanup.leftovers.waiting = not self.fates[UNTOUCHED]
        cleanup.leftovers.patience = 0.0 if self.fates[MARKED] else math.inf
        await self._delete(cleanup, names)
        await self._create_replacements()

    async def _delete(self, cleanup: Cleanup, names: list[str]) -> None:
        """Delete the named services. If no manager answers, the next churn cycle retries them."""
        await cleanup.first_look()
        for service in cleanup.services.values():
            self.leaving_since[service.name] = time.monotonic()
            self.starting_since.pop(service.name, None)
        await cleanup.delete_services()
        await cleanup.first_look()
        if self._options.purge:
            await self._purge(cleanup)
        else:
            self.orphans |= {
                record.id: time.monotonic() for record in _orphans(cleanup) if record.id not in self.orphans
            }
            self.marked_orphans |= _marked_ids(_orphans(cleanup))
            self.fates[REMOVED] += len(cleanup.leftovers.removed_by_warren)
        still_present = {cleanup.services[service_id].name for service_id in cleanup.services_left}
        self.unreplaced = [name for name in names if name not in still_present]
        self.deleted += len(self.unreplaced)
        self.services_to_clean_up &= still_present
        if self._options.purge:
            self.services_to_clean_up.update(record.service_name for record in _orphans(cleanup))

    async def _purge(self, cleanup: Cleanup) -> None:
        """Purge the deleted services' records.

        Call this before creating replacements, because hollow workers report no container starts during a purge.
        """
        began = time.monotonic()
        names = [service.name for service in cleanup.services.values()]
        self.leaving_since.update(dict.fromkeys(names, began + PURGE_GRACE))
        async with suppress_container_reports(self._options.hollow_workers):
            await cleanup.run()
        self.purge_time = time.monotonic() - began
        self.leaving_since.update(dict.fromkeys(names, began + min(self.purge_time, PURGE_GRACE)))
        fates = cleanup.leftovers.fates(earlier=True)
        self.fates.update(
            fates[container_id]
            for container_id in fates
            if cleanup.containers[container_id].service_name not in self.services_to_clean_up
        )
        self.purged += cleanup.purged

    async def _create_replacements(self) -> None:
        """Create a replacement for each deleted service."""
        while self.unreplaced and not self._reporter.stopped():
            kind = self._workload.of(self._next_number)
            name = self._workload.name(self._options.run_id, self._next_number)
            self._next_number += 1
            if kind.failing:  # churn deletes no failing service, so it creates none
                continue
            request, replicas = kind.request(name), kind.containers(len(self._ready_since))
            self._reporter.event(CreateSent(service=name, replicas=replicas, mode=kind.mode))
            sent = time.monotonic()
            created = await self._cluster.create_service(request, CREATE_DEADLINE)
            service_id = created.service.id if created.service is not None else ""
            error = str(created.error) if created.error is not None else ""
            outcome = CREATE_OUTCOMES[created.status]
            self._reporter.event(outcome(service=name, id=service_id, attempts=created.attempts, error=error))
            if created.service is None:
                self.failed += 1
                self._reporter.retries[error] += 1
                if created.status == "ambiguous":
                    self.services_to_clean_up.add(name)
                return  # the next cycle tries again
            self.created += 1
            self.create_time.append((time.monotonic() - sent) * 1e3)
            replaced = self.unreplaced.pop(0)
            del self.live[replaced]
            self.leaving_since.pop(replaced, None)
            self.live[name] = None if kind.mode == GLOBAL else replicas
            self.starting_since[name] = time.monotonic()

    # --- results ------------------------------------------------------------------------------------------------------

    def _fate(self, orphan: str) -> str:
        """Classify a leftover record. Warren is allowed twice the longest time that it has taken to remove one."""
        if orphan in self.marked_orphans:
            fate, allowed_seconds = MARKED, removal_time(self.longest_removal)
        else:
            fate, allowed_seconds = UNTOUCHED, 2 * self.longest_removal
        return fate if time.monotonic() - self.orphans[orphan] >= allowed_seconds else UNDECIDED

    def churned(self) -> Churn | None:
        """Return the ``churn`` measurements, or None if churn is off."""
        if not self._options.churn:
            return None
        fates = self.fates + collections.Counter(map(self._fate, self.orphans))
        records_left = fates[UNTOUCHED] + fates[MARKED]
        return Churn(
            percent=self._options.churn,
            interval=self._options.churn_interval,
            purge=self._options.purge,
            cycles=self.cycles,
            late=self.late_cycles,
            deleted=self.deleted,
            created=self.created,
            failed=self.failed,
            slow=self.slow_starts,
            records_left=records_left,
            fates=count_fates(fates),
            records_purged=self.purged,
            left_per_service=number(records_left / self.deleted if self.deleted else None, "records", self.deleted),
            create_time=summary(self.create_time, "ms"),
            to_running=summary(self.to_running, "s"),
        )


def _count_running(locations: Iterable[tuple[str, str]], sizes: Sizes, nodes: set[str]) -> collections.Counter[str]:
    """Count containers, given as (service, node), by service. A global service counts once on each of ``nodes``."""
    locations = list(locations)
    counts = collections.Counter(name for name, _node in locations if sizes.get(name) is not None)
    counts.update(name for name, node in set(locations) if sizes.get(name, 0) is None and node in nodes)
    return counts


def _marked_ids(records: Iterable[ContainerRecord]) -> set[str]:
    """Return the ids of the records that Warren has marked for shutdown."""
    return {record.id for record in records if record.desired_state != "running"}


def _orphans(cleanup: Cleanup) -> list[ContainerRecord]:
    """Return the remaining container records of deleted services."""
    return [record for record in cleanup.containers_left.values() if record.service_id not in cleanup.services_left]


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> HoldResult:
    """Hold the load, and return the ``hold`` module's measurements."""
    hold = _Hold(cluster, options, reporter)
    await hold.begin()
    started = time.time()
    await asyncio.gather(hold.watch(), hold.churn())
    duration = hold.elapsed
    # Ignore any early end reported by a purge: the phase ended early only if the hold itself was cut short.
    reporter.ended_early = None
    if duration < options.seconds:
        reporter.end_early()
    hold.report_progress(f"{hold.rows[-1].running if hold.rows else 0} containers running")
    return HoldResult(
        seconds=options.seconds,
        duration=duration,
        started=started,
        ended=time.time(),
        services=hold.services,
        containers=hold.containers,
        looks=hold.looks,
        failed_looks=hold.failed_looks,
        short_looks=hold.short_looks,
        running_least=number(hold.least if hold.looks else None, "%", hold.looks),
        records_most=hold.records_most,
        records_last=hold.records_last,
        churn=hold.churned() or NULL,
        ticks=hold.rows,
    )
