# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What every trial does: write services, wait for the worker, and count what it did."""

from __future__ import annotations

import dataclasses
import time
import typing as t

from ....api.errors import NotFound
from ....records.measurements.containers import TrialCase
from ....records.record import ABSENT
from ....records.run_names import trial_name
from ...checks.writer import Writer
from ...checks.writes import CREATE, DELETE, UPDATE
from ...polling.observing import Observer, check_run_id, is_active, is_running
from ...polling.retries import Retries
from ...workload import REPLICATED
from . import host

if t.TYPE_CHECKING:
    from collections.abc import Callable, Collection

    from ....api.cluster import Cluster
    from ....records.messages import ContainerRecord, ServiceRecord
    from ...checks.fields import Fields
    from ...engine.reporter import Reporter

POLL_INTERVAL = 0.5
PATIENCE = 60.0  # seconds for anything that a trial needs, but does not judge
# Seconds for the worker to act, before and after it has shown that it is not merely slow. v1.6.0 needs up to 13 s in
# all: a pass of the reconciler and one poll.
FIRST_WAIT, LAST_WAIT = 20.0, 10.0


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``_worker_trial`` module, whose documentation describes each one."""

    run_id: str
    defect: str
    image: str
    pid_file: str
    log_file: str
    containerd_config: str

    def __post_init__(self) -> None:
        check_run_id(self.run_id)


class UndecidedError(Exception):
    """Something that the trial needs did not happen. The message is a clause."""


class Bench:
    """``records`` and ``processes`` are those of the last poll, by container id."""

    def __init__(self, cluster: Cluster, options: Options, reporter: Reporter) -> None:
        self.cluster, self.options = cluster, options
        self.worker = host.Worker(options.pid_file, options.log_file)
        self.records: dict[str, ContainerRecord] = {}
        self.processes: dict[str, int] = {}
        self.services: list[ServiceRecord] = []
        self.container_ids: set[str] = set()
        self.tried: set[str] = set()
        self.cases: list[TrialCase] = []
        self._reporter, self._writer, self._retries = reporter, Writer(reporter), Retries(reporter)
        self._leader = Observer(cluster, leader_only=True, time_left=reporter.time_left)
        self._deleted: set[str] = set()

    # Writes

    async def create(self, replicas: int, **fields: object) -> ServiceRecord:
        name = trial_name(self.options.run_id, len(self.services) + 1)
        defaults: Fields = {"name": name, "image": self.options.image, "replicas": replicas, "mode": REPLICATED}
        reply = await self._writer.send(self._write, CREATE, name, defaults | fields)
        if reply.record is None:
            raise reply.error or ValueError(f"CreateService returned no service for {name}")
        self.services.append(reply.record)
        return reply.record

    async def update(self, service: ServiceRecord, **fields: object) -> None:
        reply = await self._writer.send(self._write, UPDATE, service.name, fields, service.id)
        if reply.error:
            raise reply.error

    async def delete(self, *services: ServiceRecord) -> None:
        for service in (service for service in services if service.id not in self._deleted):
            reply = await self._writer.send(self._write, DELETE, service.name, {}, service.id)
            if reply.error and not isinstance(reply.error, NotFound):
                raise reply.error
            self._deleted.add(service.id)

    async def _write(self, method: str, request: object) -> object:
        return (await self.cluster.write(method, request)).response

    # What the last poll saw

    def wanted(self, *services: ServiceRecord) -> set[str]:
        """Return the containers of the services that Warren wants to run."""
        service_ids = {service.id for service in services}
        return {key for key, record in self.records.items() if record.service_id in service_ids and is_active(record)}

    def running(self, *services: ServiceRecord) -> set[str]:
        """Return the wanted containers of the services that have a process."""
        return self.wanted(*services) & self.processes.keys()

    def reported(self, *services: ServiceRecord) -> set[str]:
        """Return the running containers of the services that Warren also lists as running."""
        return {key for key in self.running(*services) if is_running(self.records[key])}

    def failed(self, service: ServiceRecord) -> set[str]:
        own = (record for record in self.records.values() if record.service_id == service.id)
        return {record.id for record in own if record.actual_state == "failed"}

    def unwanted(self, ids: Collection[str]) -> set[str]:
        """Return those of the containers that Warren has retired, or no longer lists."""
        return set(ids) - self.wanted(*(service for service in self.services if service.id not in self._deleted))

    # Waits

    async def within(self, seconds: float, doing: str, is_done: Callable[[], object]) -> bool:
        """Poll until ``is_done``, and return whether that happened in time. ``doing`` is shown as the progress."""
        end = time.monotonic() + seconds
        while True:
            is_last = time.monotonic() >= end
            self.records = {record.id: record for record in await self._retries(self._leader.containers)}
            self.processes = host.main_processes()
            self.container_ids.update(self.records)
            if is_done():
                return True
            if reason := self._reporter.stopped():
                raise UndecidedError(reason)
            if is_last:
                return False
            self.show(doing)
            await self._reporter.pause(POLL_INTERVAL)

    def show(self, doing: str) -> None:
        self._reporter.progress(0, 0, "", doing)

    async def pause(self, seconds: float, doing: str) -> None:
        await self.within(seconds, doing, lambda: False)

    async def until(self, event: str, has_happened: Callable[[], object]) -> None:
        """Wait for something that the trial needs, such as "the containers to start". Raises UndecidedError."""
        if not await self.within(PATIENCE, f"waiting for {event}", has_happened):
            raise UndecidedError(f"it waited {PATIENCE:g} s in vain for {event}")

    async def started(self, count: int, *services: ServiceRecord, reported: bool = False) -> set[str]:
        """Wait until the services have so many running containers, and return those."""
        find = self.reported if reported else self.running
        await self.until("containers to start", lambda: len(find(*services)) >= count)
        return find(*services)

    async def scale_down(self, service: ServiceRecord) -> set[str]:
        """Leave a service one replica, and return the containers that Warren has retired for that."""
        before = self.wanted(service)
        await self.update(service, replicas=1)
        await self.until("Warren to retire containers", lambda: len(self.unwanted(before)) >= len(before) - 1)
        return self.unwanted(before)

    async def witness(self, *, reported: bool = False) -> None:
        """Have the worker start one more container. It has then also heard of everything that came before."""
        await self.started(1, await self.create(1), reported=reported)

    async def outlasting(
        self, doing: str, remaining: Callable[[], set[str]], *, extra: float = 0.0, reported: bool = False
    ) -> set[str]:
        """Return the containers that are still ``remaining`` when the worker has had its time, and ``extra`` seconds.

        That time includes the start of a witness, so it is longer on a busy machine.
        """
        if await self.within(FIRST_WAIT + extra, doing, lambda: not remaining()):
            return set()
        await self.witness(reported=reported)
        await self.within(LAST_WAIT, doing, lambda: not remaining())
        return remaining()

    # Results

    def count(self, name: str, tried: Collection[str], wrong: Collection[str]) -> None:
        """Record a case: which of the ``tried`` containers were among the ``wrong`` ones."""
        self.tried.update(tried)
        found = set(tried).intersection(wrong)
        self.cases.append(TrialCase(name=name, count=len(found), of=len(tried), container=min(found, default=ABSENT)))

    @property
    def has_shown(self) -> bool:
        """Whether a case has shown the defect, so that the later ones are not needed."""
        return any(case.count for case in self.cases)
