# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A simulation of Warren's reconciler, which runs only on the leader."""

from __future__ import annotations

import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.timers import NODE_DOWN_AFTER

from .store import SECOND, timestamp_to_ns

if t.TYPE_CHECKING:
    from .manager import Manager
    from .store import Command, Store


def plan_nodes(store: Store, now: int, down_after: float) -> list[Command]:
    """Return commands that mark nodes down after ``down_after`` seconds without a heartbeat. ``now`` is in ns."""
    cutoff = now - int(down_after * SECOND)
    silent_nodes = [
        node for node in store.nodes if node.status != "down" and timestamp_to_ns(node.last_heartbeat) < cutoff
    ]
    return [("node_status", node.id, "down") for node in silent_nodes]


def plan_containers(store: Store, *, stranded: bool = False) -> list[Command]:
    """Return the commands that clean up containers.

    The commands shut down containers that have failed or whose node is down, and delete the records of stopped
    containers. If ``stranded`` is true (a simulated bug), containers on down nodes are left unchanged.
    """
    down_node_ids = set() if stranded else {node.id for node in store.nodes if node.status == "down"}
    commands: list[Command] = []
    for container in store.containers:
        desired, actual = container.desired_state, container.actual_state
        if actual == "failed" and desired == "running":
            desired = "shutdown"
            commands.append(("steer", container.id, desired, "", ""))
        health_error = store.unhealthy.get(container.id)
        if health_error is not None and actual == desired == "running":
            actual = "failed"
            commands.append(("steer", container.id, "", actual, f"health check failed: {health_error}"))
        if container.node_id not in store.nodes.records:
            continue  # Warren never cleans up the containers of a removed node
        if container.node_id in down_node_ids and desired == "running":
            commands.append(("steer", container.id, "shutdown", "failed", ""))
        elif desired == "shutdown" and actual == "complete":
            commands.append(("delete", "containers", container.id))
    return commands


class Reconciler:
    """The control loop that handles down nodes and failed or stopped containers. ``tick`` runs one cycle."""

    def __init__(self, manager: Manager) -> None:
        self._manager = manager
        self._deletes = 0
        self._orphans: set[str] = set()

    def _deletes_orphan(self, command: Command) -> bool:
        """Return whether ``command`` deletes a record that the simulated bug `orphan` keeps forever."""
        if command[0] != "delete":
            return False
        record_id = command[2]
        if record_id not in self._orphans:
            self._deletes += 1
            if self._manager.defects.triggers("orphan", self._deletes):
                self._orphans.add(record_id)
        return record_id in self._orphans

    def _plan_healthy_delete(self) -> list[Command]:
        """Return a list with a command that deletes a healthy container's record (the bug `collect`), or []."""
        manager = self._manager
        if "collect" not in manager.defects:
            return []
        cutoff = time.time_ns() - int(manager.clock.real(manager.defects.number("collect")) * SECOND)
        for container in manager.store.containers:
            if (
                container.actual_state == "running"
                and timestamp_to_ns(container.created_at) < cutoff
                and manager.store.services.get(container.service_id)
            ):
                return [("delete", "containers", container.id)]
        return []

    async def tick(self) -> None:
        """Run one cycle: reconcile nodes first, because the handling of containers depends on node status."""
        manager = self._manager
        start = time.perf_counter()
        if manager.replica.is_leader:
            down_after = manager.clock.real(manager.defects.timer("node-down", NODE_DOWN_AFTER))
            if "unnoticed" not in manager.defects:
                await manager.try_commit_all(plan_nodes(manager.store, time.time_ns(), down_after))
            await manager.costs.scan(2 * len(manager.store.containers), loop=True)
            commands = (
                plan_containers(manager.store, stranded="stranded" in manager.defects) + self._plan_healthy_delete()
            )
            await manager.try_commit_all([command for command in commands if not self._deletes_orphan(command)])
        manager.metrics.observe("warren_reconciliation_duration_seconds", time.perf_counter() - start)
        if manager.metrics.fed:
            manager.metrics.count("warren_reconciliation_cycles_total")
