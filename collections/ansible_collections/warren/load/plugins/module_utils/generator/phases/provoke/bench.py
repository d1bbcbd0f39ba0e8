# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Act as a cluster's only workers, so that each container is in the state that a trial chooses."""

from __future__ import annotations

import contextlib
import math
import time
import typing as t

from ....api import hollow_nodes
from ....api.errors import NotFound, WarrenError
from ....api.schema import message
from ....api.timers import HEARTBEAT
from ....records.defaults import IMAGE
from ....records.measurements.provoked import Window
from ....records.run_names import node_prefix, probe_name
from ...checks.writer import Writer
from ...checks.writes import CREATE, DELETE, UPDATE
from ...polling.retries import Retries
from ...workload import REPLICATED

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Callable, Mapping

    from google.protobuf.message import Message

    from ....api.cluster import Cluster
    from ....records.messages import ContainerRecord, NodeRecord, ServiceRecord
    from ...engine.reporter import Reporter

RESOURCES = {"cpu_cores": 64, "memory_bytes": 256 << 30, "disk_bytes": 1 << 40}
POLL_INTERVAL = 0.25
SET_UP_TIMEOUT = 60.0  # seconds for each thing that a trial awaits before it can begin
MARGIN = 7.0  # quiet seconds before and after a measurement, in which the sampler scrapes the manager
PENDING, RUNNING, FAILED, COMPLETE = "pending", "running", "failed", "complete"


class TrialError(ValueError):
    """A trial cannot go on."""


class Bench:
    """The nodes and services of a trial. The services have the names of probes, so no check counts them as load."""

    def __init__(self, cluster: Cluster, run_id: str, reporter: Reporter) -> None:
        self.cluster, self.reporter = cluster, reporter
        self._run_id = run_id
        self._writer, self._retries = Writer(reporter), Retries(reporter)
        self._services: dict[str, ServiceRecord] = {}
        self._created = self._registered = 0
        self._states: dict[str, dict[str, str]] = {}  # what each live node reports, by container id
        self._reported_at: dict[str, float] = {}
        self._unreported: set[str] = set()  # the nodes on which a state has changed since their last heartbeat

    async def write(self, method: str, request: Message) -> object:
        return (await self.cluster.write(method, request)).response

    async def records(self, service_id: str = "", node_id: str = "") -> list[ContainerRecord]:
        request = message("ListContainersRequest")(service_id=service_id, node_id=node_id)
        return list((await self._retries(lambda: self.cluster.read("ListContainers", request))).containers)

    async def _other_workers(self) -> list[NodeRecord]:
        nodes = (await self._retries(lambda: self.cluster.read("ListNodes"))).nodes
        return [node for node in nodes if hollow_nodes.is_schedulable(node)]

    @contextlib.asynccontextmanager
    async def alone(self) -> AsyncIterator[None]:
        """Close the cluster's own workers to containers during the block, and then delete the trial's services."""
        workers = still_open = await self._other_workers()
        try:
            end = time.monotonic() + SET_UP_TIMEOUT
            while still_open:
                if time.monotonic() > end:
                    raise TrialError(f"{still_open[0].id} stays a worker when it registers with another role")
                await hollow_nodes.withdraw(self.cluster.write, still_open)
                await self.pause(POLL_INTERVAL)
                still_open = await self._other_workers()
            yield
        finally:
            try:
                for service in list(self._services.values()):
                    await self.delete(service)
                for node in workers:
                    await self._register(node.id, node.role, node.address, node.resources, node.labels)
            except WarrenError as error:
                self.reporter.problems.append(f"the trial's services are left to the cleanup ({error})")

    async def _register(self, node: str, role: str, address: str, resources: object, labels: Mapping[str, str]) -> None:
        request = message("RegisterNodeRequest")(
            id=node, role=role, address=address, resources=resources, labels=labels
        )
        await self.write("RegisterNode", request)

    async def add_node(self) -> str:
        self._registered += 1
        node = f"{node_prefix(self._run_id)}{self._registered}"
        await self._register(node, "worker", "127.0.0.1", RESOURCES, {})
        self._states[node] = {}
        return node

    def silence(self, node: str) -> None:
        """Send no more heartbeats of a node."""
        del self._states[node]

    async def create(
        self, replicas: int, mode: str = REPLICATED, env: Mapping[str, str] | None = None
    ) -> ServiceRecord:
        self._created += 1
        name = probe_name(self._run_id, self._created)
        fields = {"name": name, "image": IMAGE, "replicas": replicas, "mode": mode, "env": dict(env or {})}
        reply = await self._writer.send(self.write, CREATE, name, fields)
        if reply.record is None:
            raise reply.error or TrialError(f"CreateService returned no service for {name}")
        self._services[reply.record.id] = reply.record
        return reply.record

    async def resize(self, service: ServiceRecord, replicas: int) -> None:
        reply = await self._writer.send(self.write, UPDATE, service.name, {"replicas": replicas}, service.id)
        if reply.error:
            raise reply.error

    async def retire(self, service: ServiceRecord, count: int) -> list[ContainerRecord]:
        """Leave a service one replica, and return the ``count`` records that Warren marks. Their containers run on."""
        await self.resize(service, 1)
        end = time.monotonic() + SET_UP_TIMEOUT
        while time.monotonic() < end:
            await self.pause(POLL_INTERVAL)
            retired = [record for record in await self.records(service.id) if record.desired_state != RUNNING]
            if len(retired) >= count:
                return retired[:count]
        raise TrialError(f"Warren did not mark the surplus containers of {service.name} for shutdown")

    async def delete(self, service: ServiceRecord) -> None:
        reply = await self._writer.send(self.write, DELETE, service.name, {}, service.id)
        if reply.error and not isinstance(reply.error, NotFound):
            raise reply.error
        del self._services[service.id]

    def set_state(self, record: ContainerRecord, state: str) -> None:
        """Make the container's node report this state, from the next pause() on."""
        states = self._states.get(record.node_id)
        if states is not None and states.get(record.id) != state:
            states[record.id] = state
            self._unreported.add(record.node_id)

    def forget(self) -> None:
        """Leave all containers out of the heartbeats."""
        for states in self._states.values():
            states.clear()

    async def heartbeat(self, node: str, states: Mapping[str, str], runtime_id: str = "") -> None:
        """Report as Warren's worker does: a pending container has no runtime id, and a failed one has an error."""
        statuses = [
            {
                "container_id": container,
                "actual_state": state,
                "runtime_container_id": "" if state == PENDING else runtime_id or container,
                "error": "it exited" if state == FAILED else "",
            }
            for container, state in states.items()
        ]
        request = message("HeartbeatRequest")(node_id=node, available_resources=RESOURCES, container_statuses=statuses)
        await self.write("Heartbeat", request)

    async def beat(self) -> int:
        """Send a heartbeat of each node, and return how many containers they reported."""
        self._unreported.update(self._states)
        await self.pause(0.0)
        return sum(map(len, self._states.values()))

    async def pause(self, seconds: float) -> None:
        """Send the heartbeats that are due, and sleep. Raises TrialError if the phase must stop."""
        for node, states in self._states.items():
            if node in self._unreported or time.monotonic() - self._reported_at.get(node, -math.inf) >= HEARTBEAT:
                await self.heartbeat(node, states)
                self._unreported.discard(node)
                self._reported_at[node] = time.monotonic()
        await self.reporter.pause(seconds)
        if reason := self.reporter.stopped():
            raise TrialError(reason)

    async def idle(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            self.reporter.progress(0, 0, "", "watching the manager's counters")
            await self.pause(min(1.0, left))

    @contextlib.asynccontextmanager
    async def measured(self, window: Window) -> AsyncIterator[None]:
        """Keep quiet before and after the block, and enter the times in ``window``."""
        window.quiet_from = time.time()
        await self.idle(MARGIN)
        window.measured_from = time.time()
        yield
        window.measured_to = time.time()
        await self.idle(MARGIN)
        window.quiet_to = time.time()

    async def polls(self, seconds: float, text: str) -> AsyncIterator[list[ContainerRecord]]:
        """Yield all records again and again, for the last time after ``seconds``. Stop those that Warren retires."""
        began = time.monotonic()
        while True:
            elapsed = time.monotonic() - began
            records = await self.records()
            for node, states in self._states.items():
                self._states[node] = {record.id: states[record.id] for record in records if record.id in states}
            for record in records:
                if record.desired_state != RUNNING:
                    self.set_state(record, COMPLETE)
            yield records
            if elapsed >= seconds:
                return
            self.reporter.progress(0, 0, "", text)
            await self.pause(POLL_INTERVAL)

    async def set_up(self, count: int, starts: Callable[[ContainerRecord], bool]) -> list[ContainerRecord]:
        """Wait for ``count`` containers, start some, and return their records once Warren lists those as running."""
        async for records in self.polls(SET_UP_TIMEOUT, "waiting for the scheduler"):
            own = (record for record in records if record.service_id in self._services)
            wanted = [record for record in own if record.desired_state == RUNNING]
            starting = [record for record in wanted if starts(record) and record.actual_state != RUNNING]
            for record in starting:
                self.set_state(record, RUNNING)
            if len(wanted) >= count and not starting:
                return wanted
        raise TrialError(f"Warren did not list {count} containers in the reported states within {SET_UP_TIMEOUT:g} s")
