# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Record the ids of a run's containers in the journal, because a container can outlive Warren's record of it."""

from __future__ import annotations

import dataclasses
import math
import os
import time
import typing as t
from collections.abc import Sequence

from . import events as ev
from . import journal
from .digest import digest_of
from .figures import Moment, Whole
from .record import ABSENT, Record
from .run_names import is_run_id, run_id_of_failing

if t.TYPE_CHECKING:
    from collections.abc import Iterable

    from .journal import Journal
    from .messages import ContainerRecord

# The cleanup playbook keeps its journal in this folder. It lists containers that appeared after a run was killed.
CLEANUP = "cleanup"


class ServiceRow(Record):
    """A ServiceLog as the cleanup returns it. A Unix time is None if it is unknown, or has not come."""

    id: str = ABSENT
    name: str = ABSENT
    sent: Moment = ABSENT  # when the create was sent
    replicas: Whole = ABSENT
    deleted: Moment = ABSENT
    ids: Sequence[str] = ABSENT
    running: Sequence[tuple[float, int]] = ABSENT
    probe: bool = ABSENT
    failing: bool = ABSENT  # whether its containers are expected to fail
    rollouts: Sequence[tuple[float, Moment, int]] = ABSENT
    retired: Sequence[str] = ABSENT


class Journaling(t.Protocol):
    """The part of a Reporter that this file uses. Importing Reporter would send the load engine to every worker."""

    phase: str
    journal: Journal


class ContainerRecorder:
    """Records each of the run's container ids in a journal, the first time that a poll returns the container.

    ``into`` is the journal to write to. The default is the phase's own journal.
    """

    def __init__(self, reporter: Journaling, into: journal.Journal | None = None) -> None:
        self._phase = reporter.phase
        self._journal = into or reporter.journal
        self._known_ids = set(digest_of(self._journal).nodes)

    def forget(self, ids: Iterable[str]) -> None:
        """Forget containers that went long ago. One that returns is journaled again, which readers allow for."""
        self._known_ids.difference_update(ids)

    def take(self, records: Iterable[ContainerRecord], at: float | None = None) -> None:
        """Write the ids of newly seen containers to the journal. ``at`` is the Unix time of the poll (default: now)."""
        ids_by_service: dict[str, list[str]] = {}
        ids_by_node: dict[str, list[str]] = {}
        for record in records:
            if record.id not in self._known_ids:
                self._known_ids.add(record.id)
                ids_by_service.setdefault(record.service_id, []).append(record.id)
                ids_by_node.setdefault(record.node_id, []).append(record.id)
        if ids_by_service:
            polled_at = round(time.time(), 3) if at is None else at
            self._journal.write(self._phase, ev.ContainersSeen(of=ids_by_service, on=ids_by_node, at=polled_at))


def service_histories(events: Iterable[ev.Event]) -> list[ServiceRow]:
    """Return the history of each service that had containers."""
    return [service_row(log) for log in ServiceLogs(events).by_id.values() if log.ids]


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


def ids_by_run(runs_dir: str) -> dict[str, list[str]]:
    """Return the container ids of every run that has a journal under ``runs_dir``, by run id."""
    names = sorted(filter(is_run_id, os.listdir(runs_dir))) if os.path.isdir(runs_dir) else []
    names.append(CLEANUP)
    ids = {name: _container_ids(os.path.join(runs_dir, name, "journal.jsonl")) for name in names}
    return {name: run_ids for name, run_ids in ids.items() if run_ids}


def _container_ids(path: str) -> list[str]:
    polls = (event for event in journal.read(path) if isinstance(event, ev.ContainersSeen))
    return list(dict.fromkeys(container for poll in polls for ids in poll.of.values() for container in ids))
