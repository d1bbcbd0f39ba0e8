# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sort the containers in a journal by service. A container can outlive Warren's record of it."""

from __future__ import annotations

import dataclasses
import math
import typing as t

from . import events as ev
from .record import ABSENT
from .run_containers import ServiceRow
from .run_names import run_id_of_failing

if t.TYPE_CHECKING:
    from collections.abc import Iterable


def service_row(log: ServiceLog) -> ServiceRow:
    return ServiceRow(
        id=log.id,
        name=log.create.service if log.create else ABSENT,
        sent=log.create.t if log.create else None,
        replicas=log.create.replicas if log.create else None,
        deleted=_if_come(log.deleted),
        ids=list(dict.fromkeys(log.ids)),  # two concurrent phases may both have journaled the same container
        running=list(log.running),
        probe=log.probe or ABSENT,
        failing=bool(log.create and run_id_of_failing(log.create.service)) or ABSENT,
        rollouts=[(began, _if_come(converged), replicas) for began, converged, replicas in log.rollouts] or ABSENT,
        retired=list(log.retired) or ABSENT,
    )


def _if_come(moment: float) -> float | None:
    return None if moment == math.inf else moment


class Rollout(t.NamedTuple):
    began: float
    converged: float
    replicas: int


@dataclasses.dataclass
class ServiceLog:
    """What the journal says about one service. A Unix time is infinite if it has not come."""

    id: str
    create: ev.CreateSent | None = None
    probe: bool = False
    deleted: float = math.inf  # when the first delete was sent
    rollouts: list[Rollout] = dataclasses.field(default_factory=list)
    ids: list[str] = dataclasses.field(default_factory=list)  # of its containers
    retired: list[str] = dataclasses.field(default_factory=list)  # those that a rollout stopped
    running: list[tuple[float, int]] = dataclasses.field(default_factory=list)  # each change in their number


class ServiceLogs:
    """Sorts a journal's events by service."""

    def __init__(self, events: Iterable[ev.Event] = ()) -> None:
        self.by_id: dict[str, ServiceLog] = {}
        self.creates: dict[str, ev.CreateSent] = {}  # the last one of each name
        for event in events:
            self.apply(event)

    def apply(self, event: ev.Event) -> None:
        if isinstance(event, ev.CreateSent):
            self.creates[event.service] = event
        elif isinstance(event, ev.CreateOutcome) and event.id:
            log = self._log(event.id)
            log.create, log.probe = self.creates.get(event.service), isinstance(event, ev.Probed)
        elif isinstance(event, ev.DeleteSent):
            for log in map(self._log, event.ids):
                log.deleted = min(log.deleted, event.t)
        elif isinstance(event, ev.ContainersSeen):
            for service_id, ids in event.of.items():
                self._log(service_id).ids += ids
        elif isinstance(event, ev.RecordsChanged):
            for service_id, count in event.of.items():
                self._log(service_id).running.append((event.at, count))
        else:
            self._apply_rollout(event)

    def _apply_rollout(self, event: ev.Event) -> None:
        if isinstance(event, ev.RolloutBegins):
            for service_id, replicas in event.replicas.items():
                self._log(service_id).rollouts.append(Rollout(event.t, math.inf, replicas))
        elif isinstance(event, ev.RolledOut):
            for log in map(self._log, event.converged):
                log.rollouts[-1:] = [rollout._replace(converged=event.t) for rollout in log.rollouts[-1:]]
        elif isinstance(event, ev.ContainersRetired):
            for service_id, ids in event.of.items():
                self._log(service_id).retired += ids

    def _log(self, service_id: str) -> ServiceLog:
        if service_id not in self.by_id:
            self.by_id[service_id] = ServiceLog(service_id)
        return self.by_id[service_id]
