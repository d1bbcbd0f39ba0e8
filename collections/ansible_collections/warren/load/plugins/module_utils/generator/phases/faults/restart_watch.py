# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Poll each manager that a fault restarts, until it serves the whole state again.

The whole state is the nodes, the load's services and their active containers. It is what another manager has when the
restarted one first answers. If there is no other, it is what the cluster had just before the fault.
"""

from __future__ import annotations

import asyncio
import contextlib
import math
import time
import typing as t

from ....api import call_times
from ....api.client import Client
from ....api.errors import NotLeader, WarrenError
from ....records import journal
from ....records.journal import FAULT_OVER
from ....records.measurements.faults import CatchUp, LaggingRecord
from ....records.run_names import run_id_of
from ...engine import fault_marks
from ...polling.observing import LEADER_PATIENCE, is_active

if t.TYPE_CHECKING:
    from collections.abc import Iterable
    from pathlib import Path

    from ....api.cluster import Cluster
    from ....records.messages import ContainerRecord, NodeRecord, ServiceRecord

POLL_INTERVAL = 0.2
PAUSE_FACTOR = 4  # large lists keep a manager that is catching up busy for at most a fifth of the time
# A manager has failed if it makes no progress for this many seconds after the fault: the acceptable time for a restart.
STALL_TIMEOUT = 60.0
KINDS = ("node", "service", "container")


class NamedRecordKey(t.NamedTuple):
    kind: str
    id: str
    name: str  # of the node or the service


class Version(t.NamedTuple):
    spec: tuple[object, ...] = ()
    started: bool = True
    active: bool = True

    def covers(self, earlier: Version) -> bool:
        """Return whether this version is as recent as ``earlier``.

        A container may have started or ended since, but never becomes pending again.
        """
        return self.spec == earlier.spec and (self.started or not earlier.started)


State = dict[NamedRecordKey, Version]


def state_of(
    run_id: str, nodes: Iterable[NodeRecord], services: Iterable[ServiceRecord], containers: Iterable[ContainerRecord]
) -> State:
    state = {
        NamedRecordKey("service", service.id, service.name): Version(
            (service.image, service.replicas, service.mode, dict(service.env))
        )
        for service in services
        if run_id_of(service.name) == run_id
    }
    state |= {
        NamedRecordKey("container", record.id, record.service_name): Version(
            (record.image,), record.actual_state != "pending", is_active(record)
        )
        for record in containers
        if run_id_of(record.service_name) == run_id
    }
    return state | {NamedRecordKey("node", node.id, node.id): Version() for node in nodes}


class RestartWatch:
    """Follows the markers of one fault step in ``folder``. It polls in the background of ``async with``."""

    def __init__(self, cluster: Cluster, run_id: str, folder: Path) -> None:
        self._cluster, self._run_id, self._folder = cluster, run_id, folder
        self._state_before_fault: State = {}
        self.results: dict[str, CatchUp] = {}
        self._task: asyncio.Task[None] | None = None

    async def __aenter__(self) -> None:
        self._task = asyncio.create_task(self._watch())

    async def __aexit__(self, *_exc: object) -> None:
        if self._task:
            self._task.cancel()
            with contextlib.suppress(asyncio.CancelledError):
                await self._task

    @property
    def finished(self) -> bool:
        return self._task is not None and self._task.done()

    @property
    def has_begun(self) -> bool:
        return fault_marks.read_episode(self._folder) is not None

    def remember(self, state: State) -> None:
        """Save a freshly read state as the baseline, unless it may have come from a restarted manager."""
        if not self.has_begun:
            self._state_before_fault = state

    async def _watch(self) -> None:
        """Return when the faults are over, and each of their targets has a result."""
        tasks: dict[str, asyncio.Task[None]] = {}
        try:
            faults_over = False
            while not faults_over:
                await asyncio.sleep(POLL_INTERVAL)
                faults_over = (self._folder / FAULT_OVER).exists()
                for name in self._targets() - tasks.keys():
                    tasks[name] = asyncio.create_task(self._follow(name))
            await asyncio.gather(*tasks.values())
        finally:
            for task in tasks.values():
                task.cancel()

    def _targets(self) -> set[str]:
        return (
            fault_marks.marked_nodes(self._folder, journal.FAULT_MARKER_PREFIX).keys() & self._cluster.managers.keys()
        )

    async def _follow(self, name: str) -> None:
        """Poll a restarted manager until it has caught up or stalls, and keep its entry in ``results`` up to date."""
        catch_up = self.results[name] = CatchUp(
            manager=name,
            result="undecided",
            behind_at=None,
            served_at=None,
            records=0,
            lacking=None,
            example=None,
            error="",
        )
        required: State | None = None
        fewest_lacking, progressed_at = math.inf, 0.0
        while True:
            asked_at, refuses_reads = time.time(), False
            try:
                served, answered_at = await self._read(name), time.time()
            except WarrenError as error:
                catch_up.error, refuses_reads, answered_at = str(error), isinstance(error, NotLeader), asked_at
            else:
                required = await self._still_required(name, required)
                lacking = [
                    key for key, version in required.items() if not (key in served and served[key].covers(version))
                ]
                catch_up.records, catch_up.lacking = len(required), len(lacking)
                catch_up.example, catch_up.error = _example(lacking, served), ""
                if not lacking:
                    if required:  # or else nothing could have been missing
                        catch_up.result, catch_up.served_at = "served", answered_at
                    return
                if len(lacking) < fewest_lacking:
                    fewest_lacking, progressed_at = len(lacking), answered_at
            catch_up.behind_at, episode = asked_at, fault_marks.read_episode(self._folder)
            if episode and name in episode.lost:  # the fault's evidence says why it has no process
                return
            if episode and asked_at - max(episode.ended, progressed_at) >= STALL_TIMEOUT:
                by_design = refuses_reads and required is None and len(self._cluster.managers) > 1
                catch_up.result = "refuses reads" if by_design else "failed"
                return
            await asyncio.sleep(max(POLL_INTERVAL, PAUSE_FACTOR * (answered_at - asked_at)))

    async def _still_required(self, name: str, required: State | None) -> State:
        """Return the records that a manager must have. Those that the cluster changes meanwhile drop out."""
        current = await self._read_other(name)
        if required is None:
            required = self._state_before_fault if current is None else current
        current = required if current is None else current
        return {
            key: version
            for key, version in required.items()
            if key in current and current[key].active and current[key].covers(version)
        }

    async def _read_other(self, name: str) -> State | None:
        """Return the state of the leader or of another manager. Those that were restarted too come last."""
        other_managers, leader, targets = self._cluster.managers.keys() - {name}, "", self._targets()
        if other_managers:
            with contextlib.suppress(WarrenError), call_times.recording():
                leader, _client = await self._cluster.leader(LEADER_PATIENCE)
        for other in sorted(other_managers, key=lambda other: (other in targets, other != leader, other)):
            with contextlib.suppress(WarrenError):
                return await self._read(other)
        return None

    async def _read(self, name: str) -> State:
        """Read on a new connection, so that gRPC's back-off is not timed. Failures are expected, and not counted."""
        cluster = self._cluster
        address = (await cluster.reach(name)).address
        with call_times.recording():
            async with Client(
                address, cluster.resolved[name], cluster.dialect, name=name, own_connection=True
            ) as client:
                nodes, services = (await client.call("ListNodes")).nodes, (await client.call("ListServices")).services
                return state_of(self._run_id, nodes, services, (await client.call("ListContainers")).containers)


def _example(lacking: list[NamedRecordKey], served: State) -> LaggingRecord | None:
    key = min(lacking, key=lambda key: (key in served, KINDS.index(key.kind), key.name, key.id), default=None)
    return None if key is None else LaggingRecord(kind=key.kind, id=key.id, name=key.name, outdated=key in served)
