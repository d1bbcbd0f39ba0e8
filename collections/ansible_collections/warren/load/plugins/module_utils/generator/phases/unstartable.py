# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create services whose containers cannot start, and see for how long Warren lists those as pending or running.

The services are no part of the load, so their containers are kept out of the journal.
"""

from __future__ import annotations

import dataclasses
import time
import typing as t

from ...api.errors import NotFound, WarrenError
from ...api.images import UNSTARTABLE
from ...api.timers import HEARTBEAT
from ...records.measurements.containers import UnstartableContainer, UnstartableResult
from ...records.run_names import unstartable_name
from ...text.units import pluralize, truncate_list
from ..checks.writer import Writer
from ..checks.writes import CREATE, DELETE
from ..polling.observing import Observer, check_run_id, down_nodes
from ..polling.retries import Retries
from ..workload import REPLICATED

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from ...api.cluster import Cluster
    from ...records.messages import ContainerRecord, ServiceRecord
    from ..engine.reporter import Reporter

PHASE = "unstartable"
REPLICAS = 2
LIVE_STATES = ("pending", "running")
TIMEOUT = 30.0  # v1.6.0 needs up to 8 s: one poll of the worker, and one heartbeat
# Replacements may never end, so the step waits only for this many containers of a service. Any other can still fail it.
AWAITED = 2 * REPLICAS
MIN_WATCH = 20.0  # seconds in which v1.6.0 replaces the first containers. A build that backs off need not
RELAPSE_MARGIN = 2 * HEARTBEAT  # a record that was live again after its end is watched this much beyond its time
DRAIN_TIMEOUT = 10.0  # seconds after the deletes for a worker to try the last replacements
DEADLINE = 5 * TIMEOUT
POLL_INTERVAL = 0.5
REPORTED, OVERDUE, UNDECIDED = "reported", "overdue", "undecided"


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``_unstartable`` module."""

    run_id: str

    def __post_init__(self) -> None:
        check_run_id(self.run_id)


@dataclasses.dataclass
class SeenContainer:
    """What the polls saw of one container. Times are monotonic."""

    id: str
    fails_at: str
    first_seen: float
    node: str = ""
    state: str = ""  # the last one of LIVE_STATES that it had
    listed_for: float = 0.0  # for how long it was certainly listed before the last poll that showed it live
    is_live: bool = True
    relapsed: bool = False

    def outcome(self, now: float) -> str:
        if self.listed_for > TIMEOUT:
            return OVERDUE
        may_relapse = self.relapsed and now - self.first_seen <= TIMEOUT + RELAPSE_MARGIN
        return UNDECIDED if self.is_live or may_relapse else REPORTED


class UnstartableTracker:
    """Follows the containers of the services across polls. ``services`` is keyed by where their containers fail."""

    def __init__(self, services: Mapping[str, ServiceRecord], began: float) -> None:
        self._fails_at = {service.id: fails_at for fails_at, service in services.items()}
        self._began = self._polled_at = began
        self.containers: dict[str, SeenContainer] = {}
        self.lost_nodes: set[str] = set()  # those that are down, and had any of the containers

    def take(self, records: Iterable[ContainerRecord], down: set[str], sent: float, answered: float) -> None:
        """Add a poll. A record that is gone is no longer listed as live. A node that is ``down`` reports nothing."""
        live_ids = set()
        for record in (record for record in records if record.service_id in self._fails_at):
            new = SeenContainer(record.id, self._fails_at[record.service_id], answered)
            container = self.containers.setdefault(record.id, new)
            container.node = record.node_id
            if record.actual_state in LIVE_STATES:
                live_ids.add(record.id)
                container.state, container.listed_for = record.actual_state, max(0.0, sent - container.first_seen)
                container.relapsed |= not container.is_live
        for container in self.containers.values():
            if container.node in down:
                self.lost_nodes.add(container.node)
            else:
                container.is_live = container.id in live_ids
        self._polled_at = answered

    def _awaited(self, fails_at: str) -> list[SeenContainer]:
        return [container for container in self.containers.values() if container.fails_at == fails_at][:AWAITED]

    def _is_decided(self, fails_at: str) -> bool:
        outcomes = [container.outcome(self._polled_at) for container in self._awaited(fails_at)]
        if not outcomes:
            return self._polled_at - self._began > TIMEOUT
        return UNDECIDED not in outcomes

    @property
    def is_done(self) -> bool:
        return self._polled_at - self._began >= MIN_WATCH and all(map(self._is_decided, self._fails_at.values()))

    @property
    def is_drained(self) -> bool:
        """Whether no container is left that a worker may be about to create."""
        return not any(
            container.is_live and container.outcome(self._polled_at) == UNDECIDED
            for container in self.containers.values()
        )

    def rows(self) -> list[UnstartableContainer]:
        return [
            UnstartableContainer(
                id=container.id,
                fails_at=container.fails_at,
                node=container.node,
                state=container.state,
                listed_for=round(container.listed_for, 1),
                outcome=container.outcome(self._polled_at),
            )
            for container in self.containers.values()
        ]


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> UnstartableResult:
    """Create the services, watch their containers, delete the services, and return the measurements."""
    started, began = time.time(), time.monotonic()
    writer, retries = Writer(reporter), Retries(reporter)
    leader = Observer(cluster, leader_only=True, time_left=reporter.time_left)

    async def write(method: str, request: object) -> object:
        return (await cluster.write(method, request)).response

    services: dict[str, ServiceRecord] = {}
    for index, (fails_at, image) in enumerate(UNSTARTABLE.items(), 1):
        name = unstartable_name(options.run_id, index)
        fields = {"name": name, "image": image, "replicas": REPLICAS, "mode": REPLICATED}
        reply = await writer.send(write, CREATE, name, fields)
        if reply.record is None:
            raise reply.error or ValueError(f"CreateService returned no service for {name}")
        services[fails_at] = reply.record
    tracker = UnstartableTracker(services, began)

    async def poll() -> None:
        await reporter.pause(POLL_INTERVAL)
        sent = time.monotonic()
        try:
            records = await leader.containers()
            down = down_nodes(await leader.nodes())  # second, because Warren marks a node before its containers
        except WarrenError as error:
            retries.failed(error)
        else:
            retries.answered()
            tracker.take(records, down, sent, time.monotonic())

    while not (tracker.is_done or tracker.lost_nodes or reporter.stopped() or retries.gone()):
        await poll()
        ended, total = sum(not container.is_live for container in tracker.containers.values()), len(tracker.containers)
        reporter.progress(ended, total, "containers", f"{ended} of {pluralize(total, 'failed start')} reported")
    if not tracker.is_done:
        reporter.end_early(retries.gone() or f"Warren lists {truncate_list(sorted(tracker.lost_nodes))} as down")
    judged = UnstartableResult(finished=tracker.is_done, containers=tracker.rows())
    for service in services.values():
        reply = await writer.send(write, DELETE, service.name, {}, service.id)
        if reply.error and not isinstance(reply.error, NotFound):
            reporter.problems.append(f"{service.name} is left to the cleanup ({reply.error})")
    drain_end = time.monotonic() + DRAIN_TIMEOUT
    await poll()
    while not (tracker.is_drained or tracker.lost_nodes or time.monotonic() >= drain_end or reporter.stopped()):
        await poll()
    return judged | UnstartableResult(
        timeout=TIMEOUT,
        container_ids=list(tracker.containers),
        service_ids=[service.id for service in services.values()],
        service_names=[service.name for service in services.values()],
        started=started,
        duration=time.monotonic() - began,
    )
