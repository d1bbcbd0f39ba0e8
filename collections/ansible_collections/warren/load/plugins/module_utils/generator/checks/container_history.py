# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The history of a run's containers, and the rule that says which changes the run itself caused.

An action excuses only its own direct effects:

- A fault: the containers on the worker that it hit may end, and each may be replaced once. A fault on a manager hits
  no container, and it makes no difference which nodes Warren marks as down.
- A kill of containers: those may end, and each may be replaced once.
- The removal of a node: the containers of global services on it may end.
- A delete, a rollout or a user's task: the containers of the services that it changed may change. A rollout that
  finished excuses only the stops that it asked for.
- A capacity search that overloads or removes workers: any container may change until the cluster has settled.

A container that moves to another node counts as one that ended and one that replaced it.
"""

from __future__ import annotations

import copy
import dataclasses
import math
import typing as t
from collections import defaultdict

from ...records import events as ev
from ...records.container_ids import ServiceLog, ServiceLogs
from ...records.run_names import run_id_of_failing
from ..workload import GLOBAL

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Mapping

Period = tuple[float, float]
"""A start and an end in Unix time. The end is infinite if it has not come."""


@dataclasses.dataclass(kw_only=True)
class ServiceHistory(ServiceLog):
    """The history of a service of the load. Times are Unix times."""

    name: str
    replicas: int  # the number of containers at the service's creation
    is_global: bool
    failing: bool
    number: int = 0  # how many services the run had created before
    edited: float = math.inf  # when the first user's task that changed it began
    containers: list[ContainerHistory] = dataclasses.field(default_factory=list)

    @property
    def scaled_to(self) -> int | None:
        return self.rollouts[-1].replicas if self.rollouts else None

    @property
    def was_uneventful(self) -> bool:
        """Whether it only got its containers and kept them until its delete, so that it needs no excuse."""
        if self.failing or self.rollouts or self.retired or self.edited < math.inf or self.deleted == math.inf:
            return False
        if any(item.moved or (item.ended or math.inf) < self.deleted for item in self.containers):
            return False
        nodes = [container.node for container in self.containers if container.came < self.deleted]
        counts = [count for polled_at, count in sorted(self.running) if polled_at < self.deleted]
        return len(nodes) <= (len(set(nodes)) if self.is_global else self.replicas) and counts == sorted(counts)


@dataclasses.dataclass
class ContainerHistory:
    """One container, with the Unix times of the polls that first saw it and that first saw it ended."""

    id: str
    service: ServiceHistory = dataclasses.field(repr=False, compare=False)
    node: str
    came: float
    ended: float | None = None
    moved: bool = False  # whether it ended by moving to another node
    last_ended: float | None = None  # differs from ``ended`` if a heartbeat revived its record in between


class RunHistory:
    """The services and containers of a run, and the actions that may have changed them.

    ``nodes`` are the nodes that are still registered, or None if that is unknown.

    ``services`` and ``containers`` lack those that take_out() has removed, in which no check would find anything.
    """

    def __init__(self, events: Iterable[ev.Event], nodes: Collection[str] | None = None) -> None:
        self.services: dict[str, ServiceHistory] = {}
        self.containers: dict[str, ContainerHistory] = {}
        self.lost: dict[str, str] = {}  # the names of the services whose create was lost, by id
        self.undeleted: dict[str, str] = {}  # likewise for deletes
        self.killed: dict[str, Period] = {}  # by container id, until its service had all replicas again
        self.polls: list[float] = []  # when a poll that shows ends too found a change
        self._nodes = nodes
        self.created = 0  # the number of services, with those that were taken out
        self.took_out_containers = False
        self.logs = ServiceLogs()
        self._retired: set[str] = set()
        self._harmed: set[str] = set()  # the services whose record a step found changed or gone
        self._hits: dict[str, list[tuple[Period, float]]] = defaultdict(list)  # with the time when the node was back
        self._overloads: list[Period] = []
        self._silences: dict[str, list[Period]] = defaultdict(list)
        for event in events:
            self.apply(event)

    def among(self, nodes: Collection[str] | None) -> RunHistory:
        """Return a view of this history with other ``nodes``."""
        view = copy.copy(self)
        view._nodes = nodes
        return view

    def take_out(self, service_id: str) -> ServiceHistory | None:
        """Remove and return a service about which no more events follow, unless a check may need it."""
        service = self.services.get(service_id)
        if service is None or service_id in self.lost or service_id in self._harmed or not service.was_uneventful:
            return None
        ids = {container.id for container in service.containers}
        if len(ids) < len(service.containers) or not self.killed.keys().isdisjoint(ids):
            return None
        del self.services[service_id], self.logs.by_id[service_id]
        if self.logs.creates.get(service.name) is service.create:
            del self.logs.creates[service.name]
        for container_id in ids:
            del self.containers[container_id]
        self.took_out_containers = self.took_out_containers or bool(ids)
        return service

    def fault_period(self, container: ContainerHistory) -> Period | None:
        """Return the period in which the container may end because the run hit it or its node, if there is one."""
        if container.id in self.killed:
            return self.killed[container.id]
        if container.service.is_global and self._nodes is not None and container.node not in self._nodes:
            return container.came, math.inf
        periods = (
            period
            for period, back_at in self._hits.get(container.node, ())
            if container.came <= min(back_at, period[1])
        )
        ended_at = container.ended
        return next((period for period in periods if ended_at is None or period[0] <= ended_at <= period[1]), None)

    def may_be_replaced(self, container: ContainerHistory) -> bool:
        """Return whether the container ended because the run hit it or its node."""
        return container.ended is not None and self.fault_period(container) is not None

    def may_end(self, container: ContainerHistory) -> bool:
        """Return whether the run's own actions explain why the container ended."""
        if (container.id in self._retired and not container.moved) or self.may_be_replaced(container):
            return True
        return container.ended is not None and self.may_change(container.service, container.ended, stop=True)

    def unexcused_stops(self, service: ServiceHistory) -> list[ContainerHistory]:
        """Return the containers of a service that ended although the run's own actions do not explain that."""
        return [container for container in service.containers if container.ended and not self.may_end(container)]

    def may_change(self, service: ServiceHistory, moment: float, *, stop: bool = False) -> bool:
        """Return whether the run's own actions explain any change to the service's containers at Unix time ``moment``.

        Pass ``stop=True`` if the change is that a container stopped. In that case, a resize or update counts as an
        explanation only if it never finished, because Warren may then keep stopping containers after the run's last
        poll.
        """
        rollouts = [(began, end) for began, end, _replicas in service.rollouts if not stop or end == math.inf]
        periods = (*rollouts, *self._overloads)
        deleted_or_edited = moment >= min(service.deleted, service.edited)
        return deleted_or_edited or any(since <= moment <= until for since, until in periods)

    def silences(self, node: str) -> list[Period]:
        """Return the periods in which the run's own actions may have kept a worker from its manager, in order."""
        return sorted([*self._silences.get(node, ()), *self._overloads])

    def excused_periods(self, containers: Iterable[ContainerHistory]) -> dict[str, tuple[float, float | None]]:
        """Return the period in which a container may be missing, for those that the run or a user's task can end.

        The end is None if the container need not be replaced.
        """
        periods: dict[str, tuple[float, float | None]] = {}
        for container in containers:
            if container.service.edited < math.inf:
                periods[container.id] = container.service.edited, None
            elif period := self.fault_period(container):
                for_good = period[1] == math.inf or (container.service.is_global and container.ended is not None)
                periods[container.id] = period[0], None if for_good else period[1]
        return periods

    def apply(self, event: ev.Event) -> None:
        self.logs.apply(event)
        match event:
            case ev.CreateSent() | ev.DeleteSent() | ev.Deleted():
                pass  # the most frequent events concern only the logs
            case ev.Created():
                self._add_service(event)
            case ev.ContainersSeen():
                self._add_containers(event)
            case ev.RecordsChanged():
                self._apply_ends(event)
                self.polls.append(event.at)
            case ev.StatesChanged():
                self.polls.append(event.at)
            case ev.ContainersMoved():
                self._apply_moves(event.to, event.at)
            case ev.LostCreates():
                self.lost |= event.services
            case ev.LostDeletes():
                self.undeleted |= event.services
            case _:
                self._apply_excuse(event)

    def _apply_excuse(self, event: ev.Event) -> None:
        match event:
            case ev.Edited():
                for service in filter(None, map(self.services.get, event.ids)):
                    service.edited = min(service.edited, event.since)
            case ev.WorkerHit():
                self._hits[event.node].append((_period(event.since, event.until), event.back or math.inf))
            case ev.Killed():
                self.killed |= dict.fromkeys(event.ids, _period(event.since, event.until))
            case ev.WorkersBack():
                for node, back_at in event.at.items():
                    self._silences[node].append(_period(event.since, back_at))
            case ev.ContainersRetired():
                self._retired.update(*event.of.values())
            case ev.Compared():
                self._harmed.update(event.altered, event.gone)
            case ev.Excused(phase="capacity"):
                self._apply_overload(event)

    def _add_service(self, event: ev.Created) -> None:
        if create := self.logs.creates.get(event.service):
            self.created += event.id not in self.services
            self.services[event.id] = self.logs.by_id[event.id] = ServiceHistory(
                event.id,
                create,
                name=create.service,
                replicas=create.replicas,
                is_global=create.mode == GLOBAL,
                failing=bool(run_id_of_failing(create.service)),
                number=self.created - 1,
            )

    def _apply_overload(self, event: ev.Excused) -> None:
        """Add a period of overload. If the last one has not ended, the new one replaces it and keeps its start."""
        open_ended = self._overloads and self._overloads[-1][1] == math.inf
        since = self._overloads.pop()[0] if open_ended else event.since
        self._overloads.append(_period(since, event.until))

    def _add_containers(self, poll: ev.ContainersSeen) -> None:
        nodes, polled_at = poll.nodes, poll.at
        for service in filter(None, map(self.services.get, poll.of)):
            for container_id in poll.of[service.id]:
                if container_id not in self.containers:
                    node = nodes.get(container_id, "")
                    self.containers[container_id] = ContainerHistory(container_id, service, node, polled_at)
                    service.containers.append(self.containers[container_id])

    def _apply_ends(self, poll: ev.RecordsChanged) -> None:
        polled_at = poll.at
        for container in filter(None, map(self.containers.get, poll.ended)):
            container.ended = polled_at if container.ended is None else min(polled_at, container.ended)
            container.last_ended = max(polled_at, container.last_ended or polled_at)

    def _apply_moves(self, new_nodes: Mapping[str, str], moved_at: float) -> None:
        for old in filter(None, map(self.containers.get, new_nodes)):
            if old.node in ("", new_nodes[old.id]):  # it had no node yet, or a concurrent step saw the move too
                old.node = new_nodes[old.id]
                continue
            if old.ended is None:
                old.ended, old.moved = moved_at, True
            self.containers[old.id] = ContainerHistory(old.id, old.service, new_nodes[old.id], moved_at)
            old.service.containers.append(self.containers[old.id])


def _period(since: float, until: float | None) -> Period:
    return since, until or math.inf
