# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check what must hold throughout every run, from the run's journal. Pure functions. PRIVATE to the collection.

- Each service has exactly its replicas, and they stay the same containers.
- An acknowledged create or delete takes effect.

Only the run's own actions excuse a change: deleting the service, a rollout, an update of the service by a user's step,
and the periods that a fault or a capacity search marks as excused in the journal. A completed rollout excuses only the
container stops that it asked for.
"""

from __future__ import annotations

import dataclasses
import math
import typing as t
from collections import Counter, defaultdict

from ansible_collections.warren.load.plugins.module_utils.units import many

from .container_ids import EVENT as CAME
from .container_ids import RECORDS
from .expected_services import EXCUSED, LOST, UNDELETED, USER_TASKS_PHASE

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

EDITED = "edited"  # the journal event that lists the services updated since their creation
MOST_EXAMPLES = 3


class Invariants(t.TypedDict):
    """Counts and examples of invariant violations. The `cleanup` module's documentation describes each field."""

    services: int
    containers_changed: int | None
    containers_ended: int
    containers_extra: int
    containers_missing: int
    creates_lost: int
    deletes_lost: int
    examples: dict[str, list[str]]


@dataclasses.dataclass
class _Service:
    """The history of a service. Times are Unix times."""

    name: str
    replicas: int  # the replica count at the service's creation
    scaled_to: int | None = None
    deleted: float = math.inf
    rollouts: list[tuple[float, float]] = dataclasses.field(default_factory=list)
    came: dict[str, float] = dataclasses.field(default_factory=dict)  # when each container was first seen
    ended: dict[str, float] = dataclasses.field(default_factory=dict)
    running: list[tuple[float, int]] = dataclasses.field(default_factory=list)


class _History:
    """The services of a run, and the periods in which their containers may change."""

    def __init__(self, events: Iterable[Mapping[str, t.Any]]) -> None:
        self._edited: set[str] = set()
        self._own_tasks_began = math.inf
        self.services: dict[str, _Service] = {}
        self.writes: dict[str, dict[str, str]] = {LOST: {}, UNDELETED: {}}  # lost creates and deletes: id to name
        self._replicas: dict[str, int] = {}
        self._service_of: dict[str, _Service] = {}
        self._retired: set[str] = set()
        self._excused: dict[str | None, list[tuple[float, float]]] = defaultdict(list)
        for event in events:
            try:
                self._apply(event)
            except (AttributeError, KeyError, TypeError, ValueError):
                continue  # skip a damaged event

    def _apply(self, event: Mapping[str, t.Any]) -> None:
        kind, when = event["event"], float(event["t"])
        if event.get("phase") == USER_TASKS_PHASE:
            self._own_tasks_began = min(self._own_tasks_began, when)
        elif kind == "create":
            self._replicas[event["service"]] = int(event["replicas"])
        elif kind in ("created", "found"):
            self.services[event["id"]] = _Service(event["service"], self._replicas[event["service"]])
        elif kind in self.writes:
            self.writes[kind].update(event["services"])
        elif kind == "delete":
            for service in filter(None, map(self.services.get, event["ids"])):
                service.deleted = min(service.deleted, when)
        elif kind == EDITED:
            self._edited.update(event["ids"])
        elif kind == EXCUSED:
            for service_id in [None] if event["services"] is None else event["services"]:
                periods, since = self._excused[service_id], float(event["since"])
                if periods and periods[-1][1] == math.inf:
                    since = periods.pop()[0]
                periods.append((since, float(event["until"] or math.inf)))
        elif kind in (CAME, RECORDS):
            self._apply_poll(event)
        else:
            self._apply_rollout(event)

    def _apply_poll(self, event: Mapping[str, t.Any]) -> None:
        at = float(event["at"])
        for service_id, seen in event["of"].items():
            if (service := self.services.get(service_id)) is None:
                continue
            if event["event"] == RECORDS:
                service.running.append((at, int(seen)))
                continue
            for container in seen:
                service.came.setdefault(container, at)
                self._service_of[container] = service
        for container in event.get("ended", ()):
            if container in self._service_of:
                self._service_of[container].ended.setdefault(container, at)

    def _apply_rollout(self, event: Mapping[str, t.Any]) -> None:
        kind, when = event["event"], float(event["t"])
        if kind == "rollout":
            for service_id in event["replicas"].keys() & self.services.keys():
                self.services[service_id].scaled_to = int(event["replicas"][service_id])
                self.services[service_id].rollouts.append((when, math.inf))
        elif kind == "rolled-out":
            for service in filter(None, map(self.services.get, event["converged"])):
                service.rollouts[-1] = service.rollouts[-1][0], when
        elif kind == "retired":
            self._retired.update(container for ids in event["of"].values() for container in ids)

    def count_unexpected_ends(self, service_id: str) -> int:
        """Return the number of this service's containers that ended unexpectedly."""
        times = self.services[service_id].ended
        return sum(not self.is_excused(service_id, times[one], stop=True) for one in times.keys() - self._retired)

    def is_excused(self, service_id: str, at: float, *, stop: bool = False) -> bool:
        """Return whether the run's own actions explain a change to the service's containers at Unix time ``at``.

        Pass ``stop=True`` if the change is that a container stopped. In that case, a resize or update counts as an
        explanation only if it never finished, because Warren may then keep stopping containers after the run's last
        poll.
        """
        service = self.services[service_id]
        rollouts = [period for period in service.rollouts if not stop or period[1] == math.inf]
        periods = (*rollouts, *self._excused[None], *self._excused.get(service_id, ()))
        if service_id in self._edited and at >= self._own_tasks_began:
            return True
        return at >= service.deleted or any(since <= at <= until for since, until in periods)

    def downtime_changes(self, service_id: str) -> list[tuple[float, int]]:
        """Return a (time, increment) pair for each change in the number of replicas that are unexpectedly down."""
        service = self.services[service_id]
        found, expected, missing = [], 0, 0
        for at, running in sorted(service.running):
            replicas = max(service.replicas, service.scaled_to or 0)
            expected = min(replicas, running if self.is_excused(service_id, at) else max(expected, running))
            change = max(0, expected - running) - missing
            missing += change
            found += [(at, change)] if change else []
        return found


def check(events: Iterable[Mapping[str, t.Any]], desired_counts: Mapping[str, int], at: float) -> Invariants:
    """Count the invariant violations in a run's journal.

    ``desired_counts`` maps each service id to the number of containers that should run at Unix time ``at``.
    """
    history = _History(events)
    totals: Counter[str] = Counter()
    examples: dict[str, list[str]] = {kind: list(names.values()) for kind, names in history.writes.items()}
    examples["containers"] = []
    drops: list[tuple[float, int]] = []
    for service_id, service in history.services.items():
        if service_id in history.writes[LOST]:
            continue
        came = sum(not history.is_excused(service_id, when) for when in service.came.values())
        replicas = service.replicas if service.scaled_to is None else service.scaled_to
        surplus = 0 if history.is_excused(service_id, at) else desired_counts.get(service_id, 0) - replicas
        own = history.downtime_changes(service_id)
        drops += own
        ended = max(history.count_unexpected_ends(service_id), sum(change for _at, change in own if change > 0))
        extra = max(0, came - service.replicas, surplus)
        totals.update(changed=max(ended, extra), ended=ended, extra=extra)
        if ended or extra:
            examples["containers"].append(_describe(service, ended, extra))
    seen = any(service.came for service in history.services.values())
    return {
        "services": len(history.services),
        "containers_changed": totals["changed"] if seen else None,
        "containers_ended": totals["ended"],
        "containers_extra": totals["extra"],
        "containers_missing": _peak(drops),
        "creates_lost": len(history.writes[LOST]),
        "deletes_lost": len(history.writes[UNDELETED]),
        "examples": {kind: texts[:MOST_EXAMPLES] for kind, texts in examples.items()},
    }


def _describe(service: _Service, ended: int, extra: int) -> str:
    changes = [f"{ended} stopped or failed"] if ended else []
    changes += [f"{many(extra, 'more was', 'more were')} created"] if extra else []
    return f"{service.name} has {many(service.replicas, 'replica')}, but {' and '.join(changes)}"


def _peak(changes: list[tuple[float, int]]) -> int:
    """Return the maximum running total of the (time, increment) pairs in ``changes``, starting from 0."""
    peak = total = 0
    for _at, change in sorted(changes):
        total += change
        peak = max(peak, total)
    return peak
