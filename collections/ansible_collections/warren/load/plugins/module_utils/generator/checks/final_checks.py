# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks that end every run, just before and after its services are deleted."""

from __future__ import annotations

import contextlib
import time
import typing as t
from collections import Counter

from ...api import call_times
from ...api.errors import WarrenError
from ...records import journal
from ...records.digest import digest_of
from ...records.events import WrongReply
from ...records.measurements.checks import FinalCheck
from ...records.record import ABSENT, NULL
from ...records.run_containers import Reported, Retirement, Unreported
from ...records.run_names import run_id_of, run_id_of_failing
from ..claims.claims import renewing
from ..polling.observing import ELECTION_SECONDS, Observer, is_active, is_running, nanoseconds, ready_workers
from ..polling.record_watch import Changes
from ..polling.retries import Retries
from ..workload import GLOBAL
from . import (
    agreement,
    defect_signs,
    failing_services,
    invariants,
    lost_writes,
    read_checks,
    reported,
    retirements,
    side_effects,
)
from .fields import FieldDifference, describe, differences, fields_of
from .ledger import Ledger
from .placement import Spread
from .whole_history import WholeHistory

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Mapping

    from ...api.cluster import Cluster
    from ...records.measurements.checks import Agreement, Replies
    from ...records.messages import ContainerRecord, NodeRecord, ServiceRecord
    from ..engine.reporter import Reporter
    from .writes import WrittenService

# A service counts as edited if its creation and update times differ by more than this many nanoseconds.
# Even a new service's two timestamps differ slightly, because Warren reads the clock once for each.
EDITED_AFTER = 100_000_000
# Seconds that global services get to follow a node that has just joined or left: the critical limit for scheduling.
FOLLOW_TIMEOUT = 30.0
FOLLOW_INTERVAL = 1.0
CLOCK_MARGIN = 1.0  # seconds by which a worker's clock may differ from the generator's, after correction


class FinalChecks:
    """Runs the correctness checks at the end of a run.

    Call before_deletes() just before the services are deleted, and measurements() afterwards.
    """

    def __init__(self, cluster: Cluster, reporter: Reporter, reads: int = read_checks.CALLS) -> None:
        self._calls_per_read = reads
        self._cluster = cluster
        self._reporter = reporter
        self._desired_counts: Counter[str] = Counter()
        self._replies: Replies | None = None
        self._agreement: Agreement | None = None
        self._records: list[ContainerRecord] = []
        self._services: list[ServiceRecord] = []
        self._ready_ids: list[str] | None = None
        self._workers: list[NodeRecord] = []
        self._foreign_counts: Mapping[str, int] = {}
        self.spread: Spread | None = None
        self.polled_at = 0.0

    @property
    def history(self) -> WholeHistory:
        return WholeHistory.of(self._reporter.journal)

    async def before_deletes(
        self,
        services: Iterable[ServiceRecord],
        containers: Iterable[ContainerRecord],
        foreign: Mapping[str, int] | None = None,
    ) -> None:
        """Record the containers' state in the journal, detect lost writes, and check each read RPC.

        ``foreign`` has the number of containers on each node that are not the run's.
        """
        self._foreign_counts = foreign or {}
        self.polled_at, services = time.time(), list(services)
        listed_at, self._services = self.polled_at, services
        self._records = [
            record for record in containers if run_id_of(record.service_name) or run_id_of_failing(record.service_name)
        ]
        changes = Changes(self._reporter)
        changes.take(self._records, self.polled_at)
        try:
            await self._check_global_services(services, changes)
        except WarrenError as error:
            self._reporter.end_early(f"the nodes of the global services were not checked ({error})")
        records = [record for record in self._records if run_id_of(record.service_name)]
        self._desired_counts = Counter(record.service_id for record in records if is_active(record))
        listed_ids = {service.id for service in services}
        _check_container_specs(records, services, self._reporter)
        await lost_writes.record_lost_writes(self._cluster, self._reporter, listed_ids, listed_at)
        try:
            _name, leader = await self._cluster.leader(max(1.0, min(ELECTION_SECONDS, self._reporter.time_left() / 2)))
        except WarrenError as error:
            self._reporter.problems.append(f"the read RPCs were not checked ({error})")
        else:
            listed_records = [record for record in records if record.service_id in listed_ids]
            self._replies = await read_checks.check(
                leader, self._reporter, services, listed_records, self._calls_per_read
            )
            with contextlib.suppress(WarrenError):  # the check of the reads has reported it
                nodes = await Observer(self._cluster, time_left=self._reporter.time_left).nodes()
                changes.take_nodes(nodes)
                self._ready_ids = ready_workers(nodes)
                self._workers = [node for node in nodes if node.id in self._ready_ids]

    async def compare_managers(self, run_id: str | None) -> None:
        """Check that the managers agree on the run's records, unless a fault is still in effect."""
        if not (self._reporter.run_dir / journal.FAULT_STAYS).exists():
            try:
                self._agreement = await agreement.check(self._cluster, self._reporter, run_id)
            except WarrenError as error:
                self._reporter.problems.append(f"the managers' records were not compared ({error})")

    async def wait_for_stops(
        self, services: Collection[ServiceRecord], timeout: float, run_id: str | None
    ) -> dict[str, Retirement]:
        """Wait until the workers have had time to stop the containers that Warren retired, and return those.

        Call this between before_deletes() and the deletes, because the purge stops them too.
        """
        reporter, active_ids = self._reporter, {record.id for record in self._records if is_active(record)}
        timeout += max((service.stop_timeout for service in services if run_id_of(service.name)), default=0)
        retired = retirements.retired(
            self.history.run, active_ids, self._ready_ids or (), {service.id for service in services}, timeout
        )
        last_due = max((retirement.due for retirement in retired.values()), default=0.0)
        end = time.monotonic() + min(timeout, last_due - time.time()) + CLOCK_MARGIN
        async with renewing(self._cluster, run_id if end > time.monotonic() else None):
            while (seconds_left := end - time.monotonic()) > 0 and not reporter.stopped():
                reporter.extend()
                reporter.progress(0, 0, "records", "giving the workers time to stop the retired containers")
                await reporter.pause(min(seconds_left, FOLLOW_INTERVAL))
        return {name: retirement for name, retirement in retired.items() if retirement.due <= time.time()}

    async def unreported_stops(self, retired_ids: Collection[str]) -> Unreported | None:
        """Return the retired containers that Warren still lists as running, or None if it does not answer."""
        try:
            records = await Observer(self._cluster, time_left=self._reporter.time_left).containers()
        except WarrenError:
            return None
        running_ids = {record.id for record in records if record.actual_state == "running"}
        return Unreported(at=time.time(), ids=sorted(running_ids.intersection(retired_ids)))

    def reported_running(self, *, hollow: bool) -> Reported:
        """Return when Warren last reported each of the run's containers as running. Call after before_deletes()."""
        history = self.history
        running = {record.id: self.polled_at for record in self._records if is_running(record)}
        last_seen = {**history.times.ran, **running}
        return reported.running_until(history.run, history.run.containers.values(), last_seen, hollow=hollow)

    async def _check_global_services(self, services: list[ServiceRecord], changes: Changes) -> None:
        """Find out where the containers of the global services are, and give them time to follow the ready nodes."""
        ids = [service.id for service in services if service.mode == GLOBAL and run_id_of(service.name)]
        observer, reporter = Observer(self._cluster, time_left=self._reporter.time_left), self._reporter
        retries, end = Retries(reporter), time.monotonic() + min(FOLLOW_TIMEOUT, reporter.time_left() / 4)
        service_ids = {service.id for service in services} | {record.service_id for record in self._records}
        while ids:
            self.spread = Spread.of(ids, await retries(observer.nodes), self._records)
            if self.spread.follows_nodes or not self.spread.ready or time.monotonic() >= end or reporter.stopped():
                return
            await reporter.pause(FOLLOW_INTERVAL)
            self._records = [
                record for record in await retries(observer.containers) if record.service_id in service_ids
            ]
            self.polled_at = time.time()
            changes.take(self._records, self.polled_at)

    def measurements(self) -> FinalCheck:
        """Return the results of all checks, for the phase's measurements."""
        history = self.history
        events = digest_of(self._reporter.journal, (service.id for service in self._services)).events
        violations = invariants.check_history(history.run, self._desired_counts, self.polled_at, self.spread)
        violations.workers_ready, violations.unreadable = self._ready_ids, history.unreadable.rows()
        signs = defect_signs.first_placement(history, self._workers, self._foreign_counts)
        signs.commands = defect_signs.commands(events, self._services, self._records)
        return FinalCheck(
            invariants=violations,
            replies=self._replies or NULL,
            defect_signs=signs,
            failing=failing_services.measure(history, self._records, self.polled_at) or ABSENT,
            agreement=self._agreement or ABSENT,
            side_effects=side_effects.by_step(events, history.run.among(self.spread.listed if self.spread else None))
            or ABSENT,
        )


def _is_edited(service: ServiceRecord) -> bool:
    # Use the absolute difference: the update timestamp may come from a new leader whose clock is behind.
    updated = nanoseconds(service.updated_at)
    return bool(updated) and abs(updated - nanoseconds(service.created_at)) > EDITED_AFTER


def _check_container_specs(
    containers: Collection[ContainerRecord], services: Iterable[ServiceRecord], reporter: Reporter
) -> None:
    """Record a wrong reply if a container that should run lacks something that it inherits from its service."""
    ledger = Ledger.of(reporter.journal, (container.service_id for container in containers))
    services_by_id = {service.id: service for service in services}
    services_by_name = {service.name: service for service in services_by_id.values()}
    for container in containers:
        service = services_by_id.get(container.service_id)
        if service is None and container.service_id not in ledger.by_id:  # else a deleted service had the name
            service = services_by_name.get(container.service_name)
        if service is None or container.desired_state != "running":
            continue
        if wrong := _uninherited(container, service, ledger.by_id.get(service.id)):
            defect = f"ListContainers returned container {container.id} of {service.name} with {describe(wrong)}"
            call_times.current().add_wrong("ListContainers", defect)
            reporter.event(
                WrongReply(
                    at=time.time(),
                    name=service.name,
                    method="ListContainers",
                    differences=wrong,
                    container=container.id,
                    found=True,
                )
            )
            return


def _uninherited(
    container: ContainerRecord, service: ServiceRecord, known: WrittenService | None
) -> list[FieldDifference]:
    """Compare a container with its service. Its image and environment may be those of an earlier version."""
    expected = fields_of(service, ("resources", "restart_policy"))
    expected["service_id"] = service.id
    edited_by_others = _is_edited(service) and (known is None or len(known.writes) == 1)
    for name in ("image", "env"):
        is_earlier = known is not None and len(known.writes_of(name)) > 1 and known.may_have_had(container, name)
        if not (edited_by_others or is_earlier):
            expected[name] = getattr(service, name)
    return list(differences(container, expected))
