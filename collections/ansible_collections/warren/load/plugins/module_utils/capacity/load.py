# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create and remove services and nodes to reach each load size of a capacity search. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.run_names import (
    owning_run,
    run_id_of_node,
    service_name,
)
from ansible_collections.warren.load.plugins.module_utils.phases import added_nodes, create
from ansible_collections.warren.load.plugins.module_utils.phases.purge import Cleanup, suppress_container_reports
from ansible_collections.warren.load.plugins.module_utils.phases.workload import workload

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

    from .fleets import WorkerProcesses
    from .options import Options

CREATES_AT_ONCE = 4
# Seconds to wait for deleted services and their container records to disappear.
# If records remain after REMOVAL_TIMEOUT, the capacity search detects them in its next recovery check.
REMOVAL_TIMEOUT = 300.0


@dataclasses.dataclass(frozen=True)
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


class Load:
    """The services and nodes that a capacity search currently runs on the cluster.

    ``replicas`` maps each service name to its replica count, oldest first. ``nodes`` is the initial number of workers.
    """

    def __init__(self, cluster: Cluster, options: Options, fleets: WorkerProcesses, nodes: int) -> None:
        self.replicas: dict[str, int] = {}
        self.nodes = nodes
        self._cluster = cluster
        self._options = options
        self._fleets = fleets
        self._replicas_per_service = options.replicas
        self._next_number = 1

    async def resize(self, shape: LoadSize, reporter: Reporter) -> str:
        """Create or delete services and nodes to match ``shape``, without waiting for containers to start.

        Return an error message if services could not be created, or else "".
        """
        # To change the replica count, recreate the services instead of resizing them.
        # Resizing a service would make replica placement depend on the load sizes that were tested earlier.
        kept = list(self.replicas)[: shape.services if shape.replicas == self._replicas_per_service else 0]
        if len(kept) < len(self.replicas):
            self.replicas = {name: self.replicas[name] for name in kept}
            reporter.progress(0, 0, "", "deleting services and their container records", now=True)
            async with suppress_container_reports(self._options.hollow_workers):
                await self._cleanup(reporter).run()
        elif kept:
            # Start deleting the container records of earlier probe services, so that they do not accumulate.
            # Do not wait for the old container records to be deleted, because Warren finishes that in the background.
            await self._cleanup(reporter).step()
        self._replicas_per_service = shape.replicas
        await self.resize_fleets(shape.nodes)
        missing = shape.services - len(self.replicas)
        return await self._create(missing, reporter) if missing else ""

    async def resize_fleets(self, nodes: int) -> None:
        """Start or stop hollow workers to reach ``nodes`` in total, and remove the stopped workers' node records."""
        before, wanted = self._fleets.added, max(0, nodes - self.nodes)
        await self._fleets.resize(wanted, await self._leader_address() if wanted else "")
        if wanted < before:
            run_id = self._options.run_id
            await added_nodes.remove(
                self._cluster, lambda name: run_id_of_node(name) == run_id and not self._fleets.is_running(name)
            )

    async def _leader_address(self) -> str:
        name, _client = await self._cluster.leader()
        return self._cluster.managers[name].api_address

    async def _create(self, count: int, reporter: Reporter) -> str:
        options, first = self._options, self._next_number
        work = workload(options.kinds, options.image, self._replicas_per_service)
        self._next_number += count
        for number in range(first, self._next_number):
            self.replicas[service_name(options.run_id, number)] = work.of(number).replicas
        create_options = create.Options(
            options.run_id,
            count,
            self._replicas_per_service,
            options.image,
            CREATES_AT_ONCE,
            first=first,
            kinds=options.kinds,
        )
        result = await create.run(self._cluster, create_options, reporter)
        failed = result["failed"] + result["ambiguous"]
        return f"{failed} of {count} creates failed: {next(iter(result['causes']), 'no reply')}" if failed else ""

    def _cleanup(self, reporter: Reporter) -> Cleanup:
        """Return a Cleanup that deletes the probe services and any services that are no longer part of the load."""
        options = self._options

        def owns(name: str) -> bool:
            return owning_run(name) == options.run_id and name not in self.replicas

        limited = reporter.part(reporter.step, seconds=REMOVAL_TIMEOUT)
        return Cleanup(self._cluster, _CleanupOptions(owns, 0.5 / options.clock_factor), limited, silent=True)
