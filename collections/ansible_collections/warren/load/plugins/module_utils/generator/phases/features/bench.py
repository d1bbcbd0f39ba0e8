# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A hybrid node on which several trials run at once. One poll tells them all what Warren lists, and what runs.

The node is discarded afterwards, so nothing is entered in the journal.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import time
import typing as t
from collections import defaultdict

from ....api.errors import NotFound, WarrenError
from ....api.schema import METHODS, message
from ....records.run_names import trial_name
from ...polling.observing import check_run_id, in_background, is_active, is_running
from ...workload import REPLICATED
from ..worker_trials import host
from .cases import UntestedError
from .network import Server

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Callable

    from ....api.cluster import Cluster
    from ....records.messages import ContainerRecord, ServiceRecord
    from ...engine.reporter import Reporter

POLL_INTERVAL = 0.5
PATIENCE = 120.0  # seconds for what a trial needs, but does not judge
TIME_TO_ACT = 60.0  # seconds for what it judges, if that takes several of Warren's timers
LAST_WAIT = 10.0  # seconds for Warren to act after it has shown that it is not merely slow
MAX_SILENCE = 15.0  # seconds without a list of containers, after which no trial can go on


@dataclasses.dataclass(frozen=True)
class Options:
    """``pid_file`` and ``log_file`` are the node's, and ``address`` is that of its host."""

    run_id: str
    features: list[str]
    image: str
    pid_file: str
    log_file: str
    address: str
    containerd_config: str

    def __post_init__(self) -> None:
        check_run_id(self.run_id)


class Bench:
    """``records``, ``processes`` and ``servers`` are by container id, and ``starts`` is by service id."""

    def __init__(self, cluster: Cluster, options: Options, reporter: Reporter, pid: int) -> None:
        self.cluster, self.options, self.reporter, self.pid = cluster, options, reporter, pid
        self.records: dict[str, ContainerRecord] = {}
        self.processes: dict[str, int] = {}
        self.servers: dict[str, Server] = {}
        self.starts: dict[str, set[int]] = defaultdict(set)
        self.longest_gap = 0.0  # between two polls
        self._ports: dict[str, int] = {}
        self._names: list[str] = []
        self._polled_at, self._poll_error = time.monotonic(), ""

    @contextlib.asynccontextmanager
    async def watching(self) -> AsyncIterator[Bench]:
        async def watch() -> None:
            while True:
                try:
                    await self._poll()
                except WarrenError as error:
                    self._poll_error = str(error)
                await asyncio.sleep(POLL_INTERVAL)

        try:
            async with in_background(watch()):
                yield self
        finally:
            for server in self.servers.values():
                server.close()

    async def _poll(self) -> None:
        self.records = {record.id: record for record in (await self.call("ListContainers")).containers}
        self.processes = {key: pid for key, pid in host.main_processes().items() if key in self.records}
        # A socket keeps its namespace alive, and would answer for a container that has ended.
        for key in [key for key, server in self.servers.items() if self.processes.get(key) != server.pid]:
            self.servers.pop(key).close()
        for key, pid in self.processes.items():
            service = self.records[key].service_id
            if pid not in self.starts[service] and service in self._ports:
                with contextlib.suppress(OSError):  # it has ended, or shares its network with another server
                    self.servers[key] = await Server.start(pid, self._ports[service], key)
            self.starts[service].add(pid)
        now = time.monotonic()
        self.longest_gap, self._polled_at = max(self.longest_gap, now - self._polled_at), now

    # Calls

    async def call(self, method: str, **fields: object) -> t.Any:
        request = message(METHODS[method].request)(**fields)
        if METHODS[method].write:
            return (await self.cluster.write(method, request)).response
        return await self.cluster.read(method, request)

    def new_name(self) -> str:
        """Return a name for a service, which delete_services() then deletes."""
        self._names.append(trial_name(self.options.run_id, len(self._names) + 1))
        return self._names[-1]

    async def create(self, replicas: int = 1, *, serves: int = 0, **fields: object) -> ServiceRecord:
        """Create a service. Each of its containers gets a Server on the port ``serves``, if that is given."""
        defaults = {"name": self.new_name(), "image": self.options.image, "replicas": replicas, "mode": REPLICATED}
        service: ServiceRecord = (await self.call("CreateService", **(defaults | fields))).service
        if serves:
            self._ports[service.id] = serves
        return service

    async def delete(self, service: ServiceRecord) -> None:
        with contextlib.suppress(NotFound):
            await self.call("DeleteService", id=service.id)

    async def delete_services(self) -> None:
        for service in (await self.call("ListServices")).services:
            if service.name in self._names:
                await self.delete(service)

    # What the last poll saw

    def running(self, service: ServiceRecord | None = None, image: str = "") -> dict[str, int]:
        """Return the pids of the containers that Warren wants to run, of a service or with an image."""
        records = (self.records[key] for key in self.processes)
        return {
            record.id: self.processes[record.id]
            for record in records
            if is_active(record) and (service is None or record.service_id == service.id)
            if image in ("", record.image)
        }

    def reported(self, service: ServiceRecord) -> dict[str, int]:
        """Return the running containers that Warren also lists as running."""
        return {key: pid for key, pid in self.running(service).items() if is_running(self.records[key])}

    # Waits

    async def within(self, seconds: float, is_done: Callable[[], object]) -> bool:
        """Wait until ``is_done``, and return whether that happened in time."""
        end = time.monotonic() + seconds
        while not is_done():
            if reason := self.reporter.stopped():
                raise UntestedError(reason)
            if time.monotonic() - self._polled_at > MAX_SILENCE:
                raise UntestedError(f"Warren listed no containers: {self._poll_error or 'it did not reply'}")
            if time.monotonic() >= end:
                return False
            await self.reporter.pause(POLL_INTERVAL / 2)
        return True

    async def pause(self, seconds: float) -> None:
        await self.within(seconds, lambda: False)

    async def until(self, event: str, has_happened: Callable[[], object]) -> None:
        """Wait for something that the trial needs, such as "containers to start"."""
        if not await self.within(PATIENCE, has_happened):
            raise UntestedError(f"it waited {PATIENCE:g} s in vain for {event}")

    async def eventually(self, seconds: float, is_done: Callable[[], object]) -> bool:
        """Like within(), but give up only after Warren has started another container. That takes a busy one longer."""
        if await self.within(seconds, is_done):
            return True
        witness = await self.create()
        await self.until("another container to start", lambda: is_done() or self.reported(witness))
        return await self.within(LAST_WAIT, is_done)

    async def started(self, service: ServiceRecord, other_than: t.Container[int] = ()) -> dict[str, int]:
        """Wait until Warren reports that a service's replicas run, and none has one of the pids ``other_than``."""

        def new() -> dict[str, int]:
            return {key: pid for key, pid in self.reported(service).items() if pid not in other_than}

        if not await self.within(PATIENCE, lambda: len(new()) >= service.replicas):
            errors = [record.error for record in self.records.values() if record.service_id == service.id]
            reason = next((f": {error}" for error in errors if error), "")
            raise UntestedError(f"its containers did not start within {PATIENCE:g} s{reason}")
        return new()
