# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create and remove services and nodes to reach each load size of a capacity search."""

from __future__ import annotations

import dataclasses
import typing as t

from ...records.measurements.capacity import SizeFailure
from ...records.run_names import owning_run, run_id_of_node
from ...text.units import pluralize
from ..phases import create
from ..polling.observing import Observer
from ..removal import added_nodes
from ..removal.purge import Cleanup, suppress_container_reports
from ..workload import GLOBAL, Kind, workload
from .answer import failed_creates

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter
    from .fleets import WorkerProcesses
    from .options import Options

CREATES_AT_ONCE = 4
REMOVAL_TIMEOUT = 300.0  # seconds to wait for deleted services and their container records to disappear


class LeftoversError(Exception):
    """Raised if parts of an earlier load size cannot be removed, as they would distort the next size."""


@dataclasses.dataclass(frozen=True, order=True)
class LoadSize:
    """The load at one step of a capacity search: the numbers of services, replicas and nodes, and the call rate."""

    services: int
    replicas: int
    nodes: int
    rate: float


@dataclasses.dataclass(frozen=True)
class _CleanupOptions:
    owns: Callable[[str], bool]
    interval: float
    outstanding: int = 16


class SizedLoad:
    """The services and nodes that a capacity search currently runs on the cluster.

    ``services`` maps each service name to its kind, oldest first. ``nodes`` is the initial number of workers.
    """

    def __init__(self, cluster: Cluster, options: Options, fleets: WorkerProcesses, nodes: int) -> None:
        self.services: dict[str, Kind] = {}
        self.nodes = nodes
        self._cluster = cluster
        self._options = options
        self._fleets = fleets
        self._shape = LoadSize(0, options.replicas, nodes, 0.0)
        self._next_number = 1

    @property
    def per_node(self) -> int:
        """The number of containers that each node has of global services."""
        return sum(kind.mode == GLOBAL for kind in self.services.values())

    async def resize(self, shape: LoadSize, reporter: Reporter) -> SizeFailure | None:
        """Create or delete services and nodes to match ``shape``, without waiting for containers to start.

        Return a failure if services could not be created. Raises LeftoversError.
        """
        old_shape, self._shape = self._shape, shape
        if shape.replicas != old_shape.replicas or (shape.nodes < old_shape.nodes and self.per_node):
            # Resizing a service would make replica placement depend on the load sizes that were tested earlier.
            # And a node cannot leave while a global service has a container on it.
            await self._clear(reporter)
        elif shape.services < len(self.services):
            await self._delete_beyond(shape.services, reporter)
        elif self.services:
            # Start deleting the container records of earlier probe services, so that they do not accumulate.
            # Do not wait for the old container records to be deleted, because Warren finishes that in the background.
            await self._new_cleanup(reporter).step()
        if shape < old_shape and self.services:
            await self.resize_fleets(shape.nodes)  # first, because an overloaded manager may not list its containers
            if await self._was_disturbed():
                await self._clear(reporter)
        if reporter.stopped():
            return None
        await self.resize_fleets(shape.nodes)
        missing_count = shape.services - len(self.services)
        return await self._create(missing_count, reporter) if missing_count else None

    async def _was_disturbed(self) -> bool:
        """Return whether Warren shut down containers of the load, or placed any on added nodes.

        Both happen when an overload takes nodes down. The records can stay for ever, and each slows Warren's scans.
        """
        return any(
            container.desired_state != "running" or run_id_of_node(container.node_id)
            for container in await Observer(self._cluster).containers()
            if container.service_name in self.services
        )

    async def _clear(self, reporter: Reporter) -> None:
        """Remove all services and added nodes.

        The workers stop first, which relieves the manager and keeps their heartbeats from undoing the purge. Their
        nodes go last, because Warren never deletes the container records of a removed node.
        """
        await self._fleets.resize(0, "")
        if self.services:
            await self._delete_beyond(0, reporter)
        await self._remove_stopped_nodes()

    async def _delete_beyond(self, keep_count: int, reporter: Reporter) -> None:
        """Delete all but the oldest ``keep_count`` services, and wait until their container records are gone."""
        self.services = dict(list(self.services.items())[:keep_count])
        reporter.progress(0, 0, "", "deleting services and their container records", now=True)
        cleanup = self._new_cleanup(reporter)
        cleanup.leftovers.waiting = False  # only the cleanup phase needs to see what Warren removes by itself
        async with suppress_container_reports(self._options.hollow_workers):
            await cleanup.run()
        if cleanup.left and not reporter.stopped():
            raise LeftoversError(
                f"{pluralize(len(cleanup.services_left), 'service')} and "
                f"{pluralize(len(cleanup.containers_left), 'container record')} of the previous size could not be "
                "removed"
            )

    async def resize_fleets(self, nodes: int) -> None:
        """Start or stop hollow workers to reach ``nodes`` in total, and remove the stopped workers' node records."""
        old_count, wanted_count = self._fleets.added, max(0, nodes - self.nodes)
        await self._fleets.resize(wanted_count, await self._leader_address() if wanted_count else "")
        if wanted_count < old_count:
            await self._remove_stopped_nodes()

    async def _remove_stopped_nodes(self) -> None:
        run_id = self._options.run_id
        await added_nodes.remove(
            self._cluster, lambda name: run_id_of_node(name) == run_id and not self._fleets.is_running(name)
        )

    async def _leader_address(self) -> str:
        name, _client = await self._cluster.leader()
        return self._cluster.managers[name].api_address

    async def _create(self, count: int, reporter: Reporter) -> SizeFailure | None:
        options = self._options
        service_mix = workload(options.kinds, options.image, self._shape.replicas)
        # A service's number decides its kind. Skip numbers, so that a size has the same mix whenever it is tried.
        period = sum(kind.weight for kind in service_mix.kinds)
        first_number = self._next_number + (len(self.services) + 1 - self._next_number) % period
        self._next_number = first_number + count
        for number in range(first_number, self._next_number):
            self.services[service_mix.name(options.run_id, number)] = service_mix.of(number)
        create_options = create.Options(
            options.run_id,
            count,
            self._shape.replicas,
            options.image,
            CREATES_AT_ONCE,
            first=first_number,
            kinds=options.kinds,
        )
        result = await create.run(self._cluster, create_options, reporter)
        failed = (result.failed or 0) + (result.ambiguous or 0)
        return failed_creates(failed, count, result.causes) if failed else None

    def _new_cleanup(self, reporter: Reporter) -> Cleanup:
        """Return a Cleanup that deletes the probe services and any services that are no longer part of the load."""
        options = self._options

        def owns(name: str) -> bool:
            return owning_run(name) == options.run_id and name not in self.services

        timed_reporter = reporter.part(reporter.step, seconds=REMOVAL_TIMEOUT)
        return Cleanup(self._cluster, _CleanupOptions(owns, 0.5 / options.clock_factor), timed_reporter, silent=True)
