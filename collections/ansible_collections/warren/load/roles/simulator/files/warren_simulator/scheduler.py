# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A simulation of Warren's scheduler. It runs only on the leader, because a follower's attempts have no effect."""

from __future__ import annotations

import asyncio
import itertools
import time
import typing as t
import uuid
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.api.schema import message

from .store import set_time

if t.TYPE_CHECKING:
    from . import wire
    from .manager import Manager
    from .store import Command

ACTIVE = frozenset(("pending", "running"))
NAP_EVERY = 10  # with the simulated bug `scheduler-nap`, the scheduler sleeps once in this many cycles
TIME_SLICE = 0.05  # the scheduler commits its work and yields to the API handlers after this many seconds


def _is_active(container: wire.Container) -> bool:
    return container.desired_state == "running" and container.actual_state in ACTIVE


def _age(service: wire.Service) -> float:
    """Return the seconds since the service was created."""
    return time.time() - service.created_at.seconds - service.created_at.nanos / 1e9


def schedulable_nodes(manager: Manager) -> list[str]:
    """Return the ids of the nodes that can be given containers."""
    roles = ("worker", "hybrid") if manager.metrics.fed else ("worker",)
    return [node.id for node in manager.store.nodes if node.role in roles and node.status == "ready"]


def new_container(service: wire.Service, node_id: str) -> Command:
    """Return the command that creates a container record for ``service`` on a node."""
    container = message("Container")(
        id=str(uuid.uuid4()),
        service_id=service.id,
        service_name=service.name,
        node_id=node_id,
        desired_state="running",
        actual_state="pending",
        image=service.image,
        env=service.env,
    )
    for field in ("resources", "health_check", "restart_policy"):
        if service.HasField(field):
            getattr(container, field).CopyFrom(getattr(service, field))
    now = time.time_ns()
    set_time(container.created_at, now)
    set_time(container.updated_at, now)
    return "put", "containers", container.SerializeToString()


def plan_global(service: wire.Service, node_ids: list[str], containers: list[wire.Container]) -> list[Command]:
    """Return commands that keep one container on each of ``node_ids``, and shut down containers on other nodes."""
    covered = {container.node_id for container in containers if _is_active(container)}
    commands = [new_container(service, node_id) for node_id in node_ids if node_id not in covered]
    misplaced = [
        container
        for container in containers
        if container.desired_state == "running" and container.node_id not in node_ids
    ]
    return commands + [("steer", container.id, "shutdown", "", "") for container in misplaced]


def plan_replicated(
    service: wire.Service,
    node_ids: list[str],
    containers: list[wire.Container],
    *,
    spread: bool,
    withheld: int = 0,
    turn: int = 0,
) -> list[Command]:
    """Return commands that bring a service to its replica count. ``node_ids`` and ``containers`` are sorted by id.

    Warren picks the node with the fewest containers of the service. It does not count containers created in the same
    cycle, so all new containers land on one node. If ``spread`` is true, they are spread over the nodes instead.
    ``withheld`` is the number of replicas to omit, to simulate a bug. ``turn`` is the index of the node to prefer
    when nodes are equally loaded.
    """
    missing = service.replicas - withheld - sum(map(_is_active, containers))
    if missing < 0:
        candidates = [container for container in containers if container.desired_state == "running"]
        return [("steer", container.id, "shutdown", "", "") for container in candidates[:-missing]]
    if not missing:
        return []
    load = Counter(container.node_id for container in containers if container.desired_state == "running")
    turn %= len(node_ids)
    rotated = node_ids[turn:] + node_ids[:turn]
    if not spread:
        node_id = min(rotated, key=lambda candidate: load.get(candidate, 0))
        return [new_container(service, node_id) for _number in range(missing)]
    # Place replicas on the least-loaded nodes first. Take one item of this infinite generator per missing replica.
    placements = (candidate for level in itertools.count() for candidate in rotated if load.get(candidate, 0) <= level)
    return [new_container(service, node_id) for node_id in itertools.islice(placements, missing)]


class Scheduler:
    """The control loop that creates and shuts down containers to match the services. ``tick`` runs one cycle."""

    def __init__(self, manager: Manager) -> None:
        self._manager = manager
        # The simulated bug `stuck-scale` keeps each service at its initial replica count, stored here by service id.
        self._initial_replicas: dict[str, int] = {}
        self._passes = 0
        self._turn = 0  # round-robin index of the node to prefer when several nodes are equally loaded

    async def run_eagerly(self) -> None:
        """Run the scheduler after each service is created, to simulate the bug `eager-scheduler`."""
        while await self._manager.service_created.wait():
            self._manager.service_created.clear()
            await self.tick()

    async def tick(self) -> None:
        """Run one cycle: create missing containers and shut down surplus ones, for every service."""
        manager = self._manager
        if manager.limits.skips_tick() or not manager.replica.is_leader:
            return
        store = manager.store
        node_ids = schedulable_nodes(manager)
        if not node_ids:
            return  # like Warren, create no pending records when no node is ready
        await self._apply_cycle_defects()
        planned: list[Command] = []
        slice_start = time.monotonic()
        for service in list(store.services):
            if time.monotonic() - slice_start > TIME_SLICE:
                await self._commit(planned)
                await asyncio.sleep(0)
                planned, slice_start = [], time.monotonic()
            await manager.costs.scan(len(store.containers), loop=True)
            if self._is_within_defect_age(service, "late-schedule"):
                continue
            containers = store.containers.of_service(service.id)
            if service.mode == "global":
                commands = plan_global(service, node_ids, containers)
            else:
                spread = "placement" in manager.defects.repairs
                withheld = int(self._is_past_defect_age(service, "short-handed"))
                withheld -= int(manager.defects.switches.get("extra-replica", 0))
                if "stuck-scale" in manager.defects:
                    withheld += service.replicas - self._initial_replicas.setdefault(service.id, service.replicas)
                commands = plan_replicated(
                    service, node_ids, containers, spread=spread, withheld=withheld, turn=self._turn
                )
                self._turn += len(commands) if spread else 0
            if manager.costs.batches:
                planned += commands
            else:
                await self._commit(commands)
        await self._commit(planned)

    async def _apply_cycle_defects(self) -> None:
        """Apply the simulated bugs that affect a whole scheduler cycle."""
        manager, defects = self._manager, self._manager.defects
        self._passes += 1
        if "scheduler-nap" in defects and self._passes % NAP_EVERY == 0:
            await asyncio.sleep(manager.clock.real(defects.number("scheduler-nap")))
        if defects.triggers("replace", self._passes):
            services = manager.store.services.records
            running = [
                container
                for container in manager.store.containers
                if container.desired_state == container.actual_state == "running" and container.service_id in services
            ]
            if running:
                await self._commit([("steer", running[self._passes % len(running)].id, "shutdown", "", "")])

    def _is_within_defect_age(self, service: wire.Service, defect: str) -> bool:
        """Return whether ``defect`` is enabled and the service's age in seconds is below the defect's parameter."""
        defects = self._manager.defects
        return defect in defects and _age(service) < defects.number(defect)

    def _is_past_defect_age(self, service: wire.Service, defect: str) -> bool:
        defects = self._manager.defects
        return defect in defects and _age(service) >= defects.number(defect)

    async def _commit(self, commands: list[Command]) -> None:
        manager = self._manager
        start = time.perf_counter()
        committed = await manager.try_commit_all(commands)
        created = sum(command[0] == "put" for command in commands)
        seconds_per_command = (time.perf_counter() - start) / max(1, len(commands))
        for _number in range(created):
            manager.metrics.observe("warren_scheduling_latency_seconds", seconds_per_command)
            if manager.metrics.fed:
                kind = "scheduled" if committed else "failed"
                manager.metrics.count(f"warren_{manager.metrics.noun}_{kind}_total")
