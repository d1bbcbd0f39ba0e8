# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send a request for each service of a run, and poll until all have converged."""

from __future__ import annotations

import asyncio
import math
import time
import typing as t
from collections import Counter

from ....api.errors import OutcomeUnknown, Unimplemented, WarrenError, without_ids
from ....api.rollout_rpcs import unsupported_message
from ....records.events import ContainersRetired, RolledOut, RolloutBegins
from ....records.measurements.rollouts import RolloutResult
from ....records.run_names import index_of, run_id_of
from ....stats.summaries import number, summary
from ....text.units import pluralize
from ...checks.ledger import Ledger
from ...checks.placement import size_of
from ...checks.side_effects import Baseline
from ...engine import samples
from ...polling.observing import Observer, is_running, most_frequent, no_services, ready_workers
from ...polling.record_watch import Changes, watched_records
from ...polling.retries import Retries
from ...polling.stray_records import StrayRecords
from ..await_pace import STANDSTILL, Unplaced
from .convergence import RolloutTarget, availability, by_service, time_to_converge
from .rollout_writes import RolloutWrites

if t.TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from ....api.cluster import Cluster
    from ....records.messages import ContainerRecord, ServiceRecord
    from ...engine.reporter import Reporter

COLUMNS = ("origin_unix_s", "time_s", "desired", "running", "updated", "stopping", "fewest_of_a_service")
CONCURRENCY = 16  # maximum number of requests in flight
POLL_INTERVAL_FACTOR = 10  # the poll interval is at least this multiple of the duration of the last poll


class Rollout:
    """Resizes or updates a run's services, and measures how they converge.

    Call ``wait_for_services()`` first. Then call ``run()`` with one RolloutTarget per service.
    """

    def __init__(self, cluster: Cluster, run_id: str, interval: float, reporter: Reporter, *, pulls: bool) -> None:
        self._pulls = pulls  # whether a worker may have to pull an image
        self._cluster, self._run_id, self._interval, self._reporter = cluster, run_id, interval, reporter
        self._observer = Observer(cluster, leader_only=True, time_left=reporter.time_left)  # a follower may lag
        self._retries = Retries(reporter)
        self._changes = Changes(reporter)
        self._unplaced = Unplaced()
        self._strays = StrayRecords(cluster, reporter)
        self._records: dict[str, list[ContainerRecord]] = {}
        self._polled_at = self._origin = time.monotonic()
        self._states: set[tuple[str, str, str]] | None = None
        self._busy_at = time.monotonic()
        self._resolution = 0.0
        self._request_times: list[float] = []
        self._refused: dict[str, WarrenError] = {}  # the error of each request that Warren refused, by service id
        self._services: list[ServiceRecord] = []
        self._ready_count = 0  # the number of ready workers; counted only if the load has global services

    def size(self, service: ServiceRecord) -> int:
        """Return how many containers a service should have."""
        return self._ready_count if size_of(service) is None else service.replicas

    async def wait_for_services(self) -> list[ServiceRecord]:
        """Wait until every service of the run has all its replicas running, and return all but the bystanders.

        Raise ValueError on timeout.
        """
        all_services = await self._retries(self._observer.services)
        services = [
            service for service in all_services if run_id_of(service.name) == self._run_id and index_of(service.name)
        ]
        if not services:
            raise no_services(self._run_id)
        self._services = services
        bystanders = Ledger.of(self._reporter.journal).ids_of(lambda kind: kind.bystander)
        if bystanders.issuperset(service.id for service in services):
            raise ValueError("every service of the run is a bystander, so there is nothing to change")
        least_gap, closer_at = math.inf, time.monotonic()
        while True:
            await self._retries(self._poll)
            if None in map(size_of, services):
                self._ready_count = len(ready_workers(await self._retries(self._observer.nodes)))
            surplus = {
                service.id: sum(map(is_running, self._records[service.id])) - self.size(service) for service in services
            }
            # The final checks report a bystander's extra containers, which do not hinder the step.
            unready_count = sum(count < 0 if key in bystanders else count != 0 for key, count in surplus.items())
            if not unready_count:
                return [service for service in services if service.id not in bystanders]
            total = pluralize(len(services), "service")
            text = f"{unready_count} of {total} did not have the right number of running containers"
            gap = sum(map(abs, surplus.values()))
            if gap < least_gap:
                least_gap, closer_at = gap, self._polled_at
            if reason := self._reporter.stopped() or self._stall_reason() or self._churn_reason(closer_at):
                raise ValueError(f"it sent no write, because {text}, and {reason}")
            self._reporter.progress(
                0, len(services), "rollouts", f"waiting for the containers of {unready_count} of {total}"
            )
            await self._pause()

    async def run(
        self,
        targets: Sequence[RolloutTarget],
        method: str,
        request: Callable[[RolloutTarget], object],
        stop_timeout: float,
    ) -> RolloutResult:
        """Send the requests, poll until the services converge, and return the measurements.

        After convergence, wait up to ``stop_timeout`` seconds for the old containers to stop. If that is 0, their
        ids are returned as ``_stopping`` instead, for a later check.
        """
        for target in targets:
            target.start(self._records[target.id])
        writes = await RolloutWrites.begin(self._cluster, self._reporter, method)
        baseline = Baseline(self._services, [target.id for target in targets])
        sizes = {target.id: target.replicas for target in targets}
        self._reporter.event(RolloutBegins(replicas=sizes, writes_follow=True))
        self._origin, started, self._resolution = time.monotonic(), time.time(), 0.0
        self._busy_at = self._origin
        pending = iter(targets)
        sending = asyncio.gather(*(self._send(pending, writes, request) for _sender in range(CONCURRENCY)))
        try:
            await self._watch(targets, sending, started, stop_timeout)
        finally:
            sending.cancel()
            await asyncio.gather(sending, return_exceptions=True)
        converged = [target.id for target in targets if target.converged]
        self._reporter.event(RolledOut(converged=converged))
        if any(isinstance(error, Unimplemented) for error in self._refused.values()):
            raise ValueError(unsupported_message(method))
        duration = time.monotonic() - self._origin
        await writes.finish(targets, self._observer)
        await baseline.compare(self._observer, self._reporter)
        if not stop_timeout:
            self._reporter.returned._stopping = sorted(name for target in targets for name in target.retired)
        convergence = RolloutResult(
            services=len(targets),
            before=sum(target.before for target in targets),
            desired=sum(target.replicas for target in targets),
            running=sum(len(target.available) for target in targets),
            updated=sum(target.updated for target in targets),
            unconverged=len(targets) - len(converged),
            unplaced_for=self._unplaced.seconds,
            refused=len(self._refused),
            causes=most_frequent(Counter(str(without_ids(str(error))) for error in self._refused.values())),
            request_time=summary(self._request_times, "ms"),
            time=time_to_converge(targets, max(0.0, self._polled_at - self._origin)),
        )
        stops = RolloutResult(
            retired=sum(len(target.retired) for target in targets),
            not_stopped=sum(target.stopping for target in targets) if stop_timeout else None,
            resolution=number(self._resolution, "s"),
            started=started,
            duration=duration,
        )
        return convergence | availability(targets) | stops

    async def _send(
        self, pending: t.Iterator[RolloutTarget], writes: RolloutWrites, request: Callable[[RolloutTarget], object]
    ) -> None:
        for target in pending:
            sent = time.monotonic()
            try:
                await writes.send(target, request(target))
            except OutcomeUnknown as error:
                # Do not retry a failed request, because a second update would replace the new containers.
                # Later polls show whether a failed request took effect anyway.
                self._reporter.problems.append(f"a request may not have arrived ({error})")
            except WarrenError as error:
                self._refused[target.id] = error
            else:
                self._request_times.append(1e3 * (time.monotonic() - sent))
                await writes.read_back(target)

    async def _watch(
        self, targets: Sequence[RolloutTarget], sending: asyncio.Future[list[None]], started: float, stop_timeout: float
    ) -> None:
        reporter = self._reporter
        with reporter.table(COLUMNS) as table:
            counts = [len(target.original) for target in targets]
            table.append(samples.lines([(started, 0.0, sum(counts), sum(counts), 0, 0, min(counts))]))
            while True:
                await self._pause()
                if await self._observe(targets):
                    table.append(samples.lines([(started, self._polled_at - self._origin, *_totals(targets))]))
                accepted = [target for target in targets if target.id not in self._refused]
                converged_times = [target.converged[1] for target in accepted if target.converged]
                all_converged = sending.done() and len(converged_times) == len(accepted)
                if all_converged or not sending.done():
                    self._busy_at = time.monotonic()
                reason = reporter.stopped() or self._retries.gone() or self._stall_reason()
                waited = time.monotonic() - self._origin - max(converged_times, default=0.0)
                stop_polling = bool(reason) or (
                    all_converged and (waited >= stop_timeout or not any(target.stopping for target in targets))
                )
                desired, running, _updated, stopping, _fewest = _totals(targets)
                text = (
                    f"{len(converged_times)} of {len(targets)} services done, {running} of {desired} replicas available"
                )
                reporter.progress(
                    len(converged_times), len(targets), "rollouts", f"{text}, {stopping} stopping", now=stop_polling
                )
                if stop_polling:
                    break
        if sending.done():
            sending.result()
        if not all_converged:
            reporter.end_early(reason or "")
        elif self._refused:
            first_error = next(iter(self._refused.values()))
            reporter.end_early(
                f"Warren refused {len(self._refused)} of {pluralize(len(targets), 'request')} ({first_error})"
            )

    async def _observe(self, targets: Sequence[RolloutTarget]) -> bool:
        """Poll once, and update the state of each service in ``targets``. Return False if the poll fails.

        A failed poll is not fatal. It only makes the measured times less precise.
        """
        since = max(0.0, self._polled_at - self._origin)
        try:
            await self._poll()
        except WarrenError as error:
            self._retries.failed(error)
            self._unplaced.poll_failed()
            return False
        self._retries.answered()
        now = self._polled_at - self._origin
        self._resolution = max(self._resolution, now - since)
        retired = {}
        for target in targets:
            already_retired = set(target.retired)
            target.update(self._records[target.id], since, now)
            if new := target.retired - already_retired:
                retired[target.id] = sorted(new)
        if retired:
            self._reporter.event(ContainersRetired(of=retired))
        await self._changes.poll_nodes(self._observer)
        lacking = sum(max(0, target.replicas - len(target.available | target.starting)) for target in targets)
        record_ids = (record.id for target in targets for record in self._records[target.id])
        self._unplaced.take(record_ids, lacking, has_ready_worker=self._changes.has_ready_worker)
        return True

    async def _poll(self) -> None:
        # Clear the saved container states first, so that time spent in failed polls does not count as a stall.
        previous_states, self._states = self._states, None
        watched = watched_records(await self._observer.containers(), self._run_id)
        self._polled_at = time.monotonic()
        self._changes.take(watched, time.time())
        records = [record for record in watched if run_id_of(record.service_name)]
        self._records = by_service(records)
        self._states = {(record.id, record.desired_state, record.actual_state) for record in records}
        may_be_pulling = self._pulls and any(state[1:] == ("running", "pending") for state in self._states)
        if self._states != previous_states or may_be_pulling:
            self._busy_at = self._polled_at
        await self._strays.check(records)

    def _stall_reason(self) -> str | None:
        """Return a reason to give up if no container has changed state for too long, or never will."""
        if self._strays.reason:
            return self._strays.reason
        idle = self._polled_at - self._busy_at
        return f"no container has changed for {idle:.0f} s" if idle >= self._stall_timeout else None

    def _churn_reason(self, closer_at: float) -> str | None:
        """Return a reason to give up if containers change, but their number has long come no closer to the wanted."""
        seconds = self._polled_at - closer_at
        return f"that has not improved for {seconds:.0f} s" if seconds >= self._stall_timeout else None

    @property
    def _stall_timeout(self) -> float:
        # It is longer on a large cluster, where a single pass of Warren's scheduler can take minutes.
        return max(STANDSTILL, 2 * len(self._records) * self._observer.last_time)

    async def _pause(self) -> None:
        await self._reporter.pause(max(self._interval, (POLL_INTERVAL_FACTOR - 1) * self._observer.last_time))


def _totals(targets: Sequence[RolloutTarget]) -> tuple[int, int, int, int, int]:
    """Return the replica counts ``(desired, running, updated, stopping, fewest running)``.

    The first four are sums over all services. The last is the lowest number of running replicas in any one service.
    """
    available = [len(target.available) for target in targets]
    return (
        sum(target.replicas for target in targets),
        sum(available),
        sum(target.updated for target in targets),
        sum(target.stopping for target in targets),
        min(available),
    )
