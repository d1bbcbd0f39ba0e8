# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replay a run's journal, to say what happened to one service or node. Times are Unix times."""

from __future__ import annotations

import functools
import math
import typing as t
from collections import defaultdict

from ansible_collections.warren.load.plugins.module_utils.checks import container_history
from ansible_collections.warren.load.plugins.module_utils.checks.events import (
    COMPARED,
    KILLED,
    LOST,
    UNDELETED,
    WRONG_REPLY,
)
from ansible_collections.warren.load.plugins.module_utils.checks.ledger import Ledger
from ansible_collections.warren.load.plugins.module_utils.checks.writes import ACKNOWLEDGED, CREATE, DELETE, UPDATE
from ansible_collections.warren.load.plugins.module_utils.common.container_ids import MOVED
from ansible_collections.warren.load.plugins.module_utils.common.record_watch import NODES, STATES, State
from ansible_collections.warren.load.plugins.module_utils.engine.journal import BEGINS, ENDED

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence

    from ansible_collections.warren.load.plugins.module_utils.checks.writes import Service, Write

    Event = Mapping[str, t.Any]

Entry = dict[str, t.Any]  # one line of a history: ``at``, ``kind``, and the facts of that kind
MAX_IDS = 2


class Record(t.NamedTuple):
    """A container's record at some moment."""

    id: str
    node: str
    state: State

    @property
    def is_running(self) -> bool:
        return self.state.desired == self.state.actual == "running"


class Replay:
    def __init__(self, events: Sequence[Event]) -> None:
        self._events = events
        self.ledger = Ledger(events)
        self.history = container_history.History(events)

    def of_kind(self, kind: str) -> list[Event]:
        return [event for event in self._events if event["event"] == kind]

    @functools.cached_property
    def origin(self) -> float:
        """The time of the first create."""
        return min((event["t"] for event in self.of_kind("create")), default=self._events[0]["t"])

    def span_of(self, *steps: str) -> tuple[float, float] | None:
        """Return when the last of the steps with one of these keys or phases began and ended."""
        marks = [event for event in self._events if event["event"] in (BEGINS, ENDED)]
        marks = [event for event in marks if {event.get("step"), event.get("phase")}.intersection(steps)]
        begins = [event["t"] for event in marks if event["event"] == BEGINS]
        return (begins[-1], marks[-1]["t"]) if begins and marks[-1]["event"] == ENDED else None

    @functools.cached_property
    def _changes(self) -> dict[str, list[tuple[float, State | None]]]:
        """The states of each container's record, by id."""
        changes: dict[str, list[tuple[float, State | None]]] = defaultdict(list)
        for event in self.of_kind(STATES):
            for group in event["groups"]:
                state = group["state"] and State(*group["state"])
                for container_id in group["ids"]:
                    known = changes[container_id]
                    if not known or known[-1][1] != state:  # concurrent steps journal the same change
                        known.append((event["at"], state))
        return changes

    def _containers(self, service: Service) -> list[container_history.Container]:
        known = self.history.services.get(service.id)
        return list({container.id: container for container in known.containers}.values()) if known else []

    def records_at(self, service: Service, moment: float) -> list[Record]:
        records = []
        for container in self._containers(service):
            states = [state for at, state in self._changes.get(container.id, ()) if at <= moment]
            if states and states[-1]:
                records.append(Record(container.id, container.node, states[-1]))
        return records

    def nodes_at(self, moment: float) -> dict[str, str]:
        """Return the status of each node."""
        return {
            node: state for event in self.of_kind(NODES) if event["t"] <= moment for node, state in event["to"].items()
        }

    def wanted_at(self, service: Service, moment: float) -> int:
        """Return how many containers the service should have."""
        replicas = service.fields_at(moment).get("replicas")
        return list(self.nodes_at(moment).values()).count("ready") if replicas is None else int(replicas)

    def service_entries(self, service: Service) -> Iterator[Entry]:
        """Yield our writes to a service, and what Warren then returned for it and its containers."""
        namesakes = [other for other in self.ledger.by_id.values() if other.name == service.name] or [service]
        for namesake in namesakes:
            yield from _write_entries(namesake)
        yield from self._container_entries(service)
        container_ids = {container.id for container in self._containers(service)}
        for event in self._events:
            yield from _other_entries(event, service, container_ids)

    def node_entries(self, nodes: Collection[str]) -> Iterator[Entry]:
        """Yield the changes of these nodes. A node that is ready from the start has none."""
        last_states = dict.fromkeys(nodes, "ready")
        for event in self.of_kind(NODES):
            changed = {node: state for node, state in event["to"].items() if last_states.get(node, state) != state}
            last_states |= changed
            for state in dict.fromkeys(changed.values()):
                names = [node for node in changed if changed[node] == state]
                yield {"at": event["t"], "kind": "node", "nodes": names, "status": state}

    def _container_entries(self, service: Service) -> Iterator[Entry]:
        """Yield one entry for all containers of a node that changed alike in one poll."""
        groups: dict[tuple[float, str, bool, State | None], list[str]] = defaultdict(list)
        for container in self._containers(service):
            for index, (at, state) in enumerate(self._changes.get(container.id, ())):
                groups[at, container.node, index == 0, state].append(container.id)
        images = {state.image for _at, _node, _is_new, state in groups if state}
        for (at, node, is_new, state), ids in groups.items():
            entry = {"at": at, "kind": "record", **some_ids(ids), "node": node, "new": is_new}
            facts = state._asdict() if state else {}
            if len(images) == 1 or not is_new:
                facts.pop("image", None)
            yield entry | facts


def some_ids(ids: Sequence[str]) -> Entry:
    return {"ids": sorted(ids)[:MAX_IDS], "count": len(ids)}


def _write_entries(service: Service) -> Iterator[Entry]:
    is_deleted = service.deleted < math.inf
    for write in service.writes:
        is_superseded = write.kind == DELETE and is_deleted and write.answered == math.inf
        if write.sent > -math.inf and not is_superseded:
            yield {
                "at": write.sent,
                "kind": "write",
                "rpc": _rpc(service, write),
                "fields": _shown_fields(service, write),
                "outcome": write.outcome,
                "error": "" if write.outcome == ACKNOWLEDGED else write.error,
            }


def _rpc(service: Service, write: Write) -> str | None:
    """Return the RPC of a write, or None for one of the user's tasks."""
    if write.kind != UPDATE:
        return "CreateService" if write.kind == CREATE else "DeleteService"
    if None in write.fields.values():
        return None
    return "UpdateServiceImage" if "image" in write.fields and not service.is_canary else "UpdateService"


def _shown_fields(service: Service, write: Write) -> dict[str, object]:
    """Return the fields of an update, and those of a create that say how many containers it needs."""
    if write.kind != CREATE:
        return write.fields
    if service.is_canary:
        return {}
    return {"replicas": write.fields["replicas"]} if "replicas" in write.fields else {"mode": write.fields.get("mode")}


def _other_entries(event: Event, service: Service, container_ids: set[str]) -> Iterator[Entry]:
    kind = event["event"]
    if kind == WRONG_REPLY and event["name"] == service.name:
        yield {
            "kind": "reply",
            **{key: event.get(key) for key in ("at", "method", "differences", "container", "found")},
        }
    elif kind == COMPARED and service.id in event["gone"]:
        yield {"at": event["t"], "kind": "reply", "method": "ListServices", "differences": [], "found": False}
    elif kind == COMPARED and service.id in event.get("values", ()):
        yield {"at": event["t"], "kind": "reply", "method": "ListServices", "differences": event["values"][service.id]}
    elif kind in (LOST, UNDELETED) and service.id in event["services"]:
        yield {"at": event["t"], "kind": "reply", "method": "GetService", "differences": [], "found": kind == UNDELETED}
    elif kind == KILLED and not event.get("until") and (killed := container_ids.intersection(event["ids"])):
        yield {"at": event["since"], "kind": "kill", **some_ids(list(killed))}
    elif kind == MOVED:
        for container_id in sorted(container_ids.intersection(event["to"])):
            yield {"at": event["at"], "kind": "move", **some_ids([container_id]), "node": event["to"][container_id]}
