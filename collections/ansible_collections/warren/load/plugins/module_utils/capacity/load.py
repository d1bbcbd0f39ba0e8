# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The services and nodes of a search, and how they change from one size to the next. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.run_names import (
    adding_run,
    owning_run,
    service_name,
)
from ansible_collections.warren.load.plugins.module_utils.phases import added_nodes, create
from ansible_collections.warren.load.plugins.module_utils.phases.cleanup import Cleanup, quiet
from ansible_collections.warren.load.plugins.module_utils.phases.workload import workload

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

    from .fleets import Fleets
    from .options import Options

CREATES_AT_ONCE = 4
REMOVAL_TIMEOUT = 300.0  # seconds; what is left then shows in the check for recovery


@dataclasses.dataclass(frozen=True)
class Shape:
    """All four dimensions at one size of the search."""

    services: int
    replicas: int
    nodes: int
    rate: float


@dataclasses.dataclass(frozen=True)
class _Removal:
    owns: Callable[[str], bool]
    interval: float
    outstanding: int = 16


class Load:
    """``replicas``: of each service that exists, by name, oldest first. ``nodes``: the workers that the cluster had."""

    def __init__(self, cluster: Cluster, options: Options, fleets: Fleets, nodes: int) -> None:
        self.replicas: dict[str, int] = {}
        self.nodes = nodes
        self._cluster = cluster
        self._options = options
        self._fleets = fleets
        self._each = options.replicas
        self._next = 1

    async def resize(self, shape: Shape, reporter: Reporter) -> str:
        """Ask the cluster for that shape, without waiting for containers. Returns how creates failed, if any did."""
        # Scaling would make the placement depend on the order of sizes: Warren puts added replicas on other nodes.
        kept = list(self.replicas)[: shape.services if shape.replicas == self._each else 0]
        if len(kept) < len(self.replicas):
            self.replicas = {name: self.replicas[name] for name in kept}
            reporter.progress(0, 0, "", "deleting services and their container records", now=True)
            async with quiet(self._options.hollow_workers):
                await self._cleanup(reporter).run()
        elif kept:
            # Start the purge of the last probes' records, which would add up. Warren finishes it meanwhile.
            await self._cleanup(reporter).step()
        self._each = shape.replicas
        await self.resize_fleets(shape.nodes)
        missing = shape.services - len(self.replicas)
        return await self._create(missing, reporter) if missing else ""

    async def resize_fleets(self, nodes: int) -> None:
        """Start or stop hollow workers, and remove the records of those that were stopped."""
        before, wanted = self._fleets.added, max(0, nodes - self.nodes)
        await self._fleets.resize(wanted, await self._leader() if wanted else "")
        if wanted < before:
            run_id = self._options.run_id
            await added_nodes.remove(
                self._cluster, lambda name: adding_run(name) == run_id and not self._fleets.runs(name)
            )

    async def _leader(self) -> str:
        name, _client = await self._cluster.leader()
        return self._cluster.managers[name].api_address

    async def _create(self, count: int, reporter: Reporter) -> str:
        options, first = self._options, self._next
        work = workload(options.kinds, options.image, self._each)
        self._next += count
        for number in range(first, self._next):
            self.replicas[service_name(options.run_id, number)] = work.of(number).replicas
        asked = create.Options(
            options.run_id, count, self._each, options.image, CREATES_AT_ONCE, first=first, kinds=options.kinds
        )
        made = await create.run(self._cluster, asked, reporter)
        failed = made["failed"] + made["ambiguous"]
        return f"{failed} of {count} creates failed: {next(iter(made['causes']), 'no reply')}" if failed else ""

    def _cleanup(self, reporter: Reporter) -> Cleanup:
        """For the probes and for the services that are no longer wanted."""
        options = self._options

        def owns(name: str) -> bool:
            return owning_run(name) == options.run_id and name not in self.replicas

        limited = reporter.part(reporter.step, seconds=REMOVAL_TIMEOUT)
        return Cleanup(self._cluster, _Removal(owns, 0.5 / options.clock_factor), limited, silent=True)
