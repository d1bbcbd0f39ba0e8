# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replay a run's journal, to say what happened to one service or node. Times are Unix times."""

from __future__ import annotations

import functools
import math
import typing as t
from collections import defaultdict

from ....module_utils.generator.checks import container_history
from ....module_utils.generator.checks.fields import CANARY_VARIABLES
from ....module_utils.generator.checks.ledger import Ledger
from ....module_utils.generator.checks.writer import RPCS
from ....module_utils.generator.checks.writes import ACKNOWLEDGED, CREATE, DELETE, UPDATE
from ....module_utils.generator.polling.record_watch import RecordState
from ....module_utils.records import events as ev
from ....module_utils.records.record import ABSENT
from ...results.history_entries import (
    HistoryEntry,
    KillEntry,
    MoveEntry,
    NodeEntry,
    RecordEntry,
    ReplyEntry,
    WriteEntry,
)

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator, Sequence

    from ....module_utils.generator.checks.writes import Write, WrittenService


ROUTINE = ("record", "runtime")  # the kinds of entry that a long history leaves out first
MAX_IDS = 2


class ContainerSnapshot(t.NamedTuple):
    """A container's record at some moment."""

    id: str
    node: str
    state: RecordState

    @property
    def is_running(self) -> bool:
        return self.state.desired == self.state.actual == "running"


class Replay:
    def __init__(self, events: Sequence[ev.Event]) -> None:
        self._events = events
        self.history = container_history.RunHistory(events)

    @functools.cached_property
    def ledger(self) -> Ledger:
        return Ledger(self._events)

    def of_kind[Kind: ev.Event](self, kind: type[Kind]) -> list[Kind]:
        return [event for event in self._events if isinstance(event, kind)]

    @functools.cached_property
    def origin(self) -> float:
        """The time of the first create."""
        return min((event.t for event in self.of_kind(ev.CreateSent)), default=self._events[0].t)

    def span_of(self, *steps: str) -> tuple[float, float] | None:
        """Return when the last of the steps with one of these keys or phases began and ended."""
        marks = [event for event in self._events if isinstance(event, ev.Begins | ev.Ended)]
        marks = [event for event in marks if event.step in steps or event.phase in steps]
        begins = [event.t for event in marks if isinstance(event, ev.Begins)]
        return (begins[-1], marks[-1].t) if begins and isinstance(marks[-1], ev.Ended) else None

    @functools.cached_property
    def _changes(self) -> dict[str, list[tuple[float, RecordState | None]]]:
        """The states of each container's record, by id."""
        changes: dict[str, list[tuple[float, RecordState | None]]] = defaultdict(list)
        for event in self.of_kind(ev.StatesChanged):
            for group in event.groups:
                state = RecordState(*group.state) if group.state else None
                for container_id in group.ids:
                    known = changes[container_id]
                    if not known or known[-1][1] != state:  # concurrent steps journal the same change
                        known.append((event.at, state))
        return changes

    def _containers(self, service: WrittenService) -> list[container_history.ContainerHistory]:
        known = self.history.services.get(service.id)
        return list({container.id: container for container in known.containers}.values()) if known else []

    def records_at(self, service: WrittenService, moment: float) -> list[ContainerSnapshot]:
        records = []
        for container in self._containers(service):
            states = [state for at, state in self._changes.get(container.id, ()) if at <= moment]
            if states and states[-1]:
                records.append(ContainerSnapshot(container.id, container.node, states[-1]))
        return records

    def nodes_at(self, moment: float) -> dict[str, str]:
        """Return the status of each node."""
        return {
            node: state
            for event in self.of_kind(ev.NodesChanged)
            if event.t <= moment
            for node, state in event.to.items()
        }

    def wanted_at(self, service: WrittenService, moment: float) -> int:
        """Return how many containers the service should have."""
        replicas = service.fields_at(moment).get("replicas")
        return replicas if isinstance(replicas, int) else list(self.nodes_at(moment).values()).count("ready")

    def silences(self, nodes: Collection[str]) -> dict[str, int]:
        """Return the longest time in seconds for which each of these nodes was seen with the same last heartbeat."""
        seen = (item for event in self.of_kind(ev.WorkersSilent) for item in event.seconds.items() if item[0] in nodes)
        return dict(sorted(seen))

    def service_entries(self, service: WrittenService, until: float) -> Iterator[HistoryEntry]:
        """Yield our writes to a service, and what Warren then returned for it and its containers."""
        container_ids = {container.id for container in self._containers(service)}
        others = [entry for event in self._events for entry in _other_entries(event, service, container_ids)]
        replies = (entry for entry in others if isinstance(entry, ReplyEntry) and time_of(entry) <= until)
        wrong_fields = {
            field.partition(".")[0] for reply in replies for field, _returned, _written in reply.differences
        }
        namesakes = [other for other in self.ledger.by_id.values() if other.name == service.name] or [service]
        for namesake in namesakes:
            yield from _write_entries(namesake, wrong_fields)
        yield from self._container_entries(service)
        yield from others

    def silence_entries(self, nodes: Collection[str], until: float) -> Iterator[NodeEntry]:
        """Yield the longest time for which each of these nodes had the same last heartbeat."""
        events = [event for event in self.of_kind(ev.WorkersSilent) if event.t <= until]
        seen = sorted((seconds, event.t, node) for event in events for node, seconds in event.seconds.items())
        longest = {node: (at, seconds) for seconds, at, node in seen if node in nodes}
        statuses = functools.cache(self.nodes_at)
        groups: dict[tuple[float, int, str], list[str]] = defaultdict(list)
        for node, (at, seconds) in longest.items():
            groups[at, seconds, statuses(at).get(node, "")].append(node)
        for (at, seconds, status), names in groups.items():
            yield NodeEntry(at=at, kind="node", nodes=sorted(names), status=status, silent=seconds)

    def node_entries(self, nodes: Collection[str]) -> Iterator[NodeEntry]:
        """Yield the changes of these nodes. A node that is ready from the start has none."""
        last_states = dict.fromkeys(nodes, "ready")
        for event in self.of_kind(ev.NodesChanged):
            changed = {node: state for node, state in event.to.items() if last_states.get(node, state) != state}
            last_states |= changed
            for state in dict.fromkeys(changed.values()):
                names = [node for node in changed if changed[node] == state]
                yield NodeEntry(at=event.t, kind="node", nodes=names, status=state)

    def _container_entries(self, service: WrittenService) -> Iterator[RecordEntry]:
        """Yield one entry for all containers of a node that changed alike in one poll."""
        groups: dict[tuple[float, str, bool, RecordState | None], list[str]] = defaultdict(list)
        for container in self._containers(service):
            for index, (at, state) in enumerate(self._changes.get(container.id, ())):
                groups[at, container.node, index == 0, state].append(container.id)
        images = {state.image for _at, _node, _is_new, state in groups if state}
        for (at, node, is_new, state), ids in groups.items():
            entry = RecordEntry(at=at, kind="record", ids=some_ids(ids), count=len(ids), node=node, new=is_new)
            if state:
                entry.desired, entry.actual = state.desired, state.actual
                entry.image, entry.error = state.image if is_new and len(images) > 1 else ABSENT, state.error
            yield entry


def time_of(entry: HistoryEntry) -> float:
    """Return an entry's time. One without a time comes last."""
    return math.inf if entry.at is None else entry.at


def some_ids(ids: Iterable[str]) -> list[str]:
    return sorted(ids)[:MAX_IDS]


def _write_entries(service: WrittenService, wrong_fields: Collection[str]) -> Iterator[WriteEntry]:
    is_deleted = service.deleted < math.inf
    for write in service.writes:
        is_superseded = write.kind == DELETE and is_deleted and write.answered == math.inf
        if write.sent > -math.inf and not is_superseded:
            yield WriteEntry(
                at=write.sent,
                kind="write",
                rpc=_rpc(service, write),
                fields=_shown_fields(service, write, wrong_fields),
                outcome=write.outcome,
                error="" if write.outcome == ACKNOWLEDGED else write.error,
            )


def _rpc(service: WrittenService, write: Write) -> str | None:
    """Return the RPC of a write, or None for one of the user's tasks."""
    if write.kind != UPDATE:
        return RPCS[write.kind]
    if None in write.fields.values():
        return None
    return "UpdateServiceImage" if "image" in write.fields and not service.is_canary else "UpdateService"


def _shown_fields(service: WrittenService, write: Write, wrong_fields: Collection[str]) -> dict[str, object]:
    """Return the fields of an update, and those of a create that give its size or that Warren returned wrongly."""
    fields = dict(write.fields)
    if write.kind == CREATE:
        size = "" if service.is_canary else "replicas" if "replicas" in fields else "mode"
        fields = {name: value for name, value in fields.items() if name == size or name in wrong_fields}
    if isinstance(env := fields.get("env"), dict):
        fields["env"] = {key: value if key in CANARY_VARIABLES else None for key, value in env.items()}
    return fields


def _other_entries(event: ev.Event, service: WrittenService, container_ids: set[str]) -> Iterator[HistoryEntry]:
    match event:
        case ev.WrongReply() if event.name == service.name:
            yield ReplyEntry(
                kind="reply",
                at=event.at,
                method=event.method,
                differences=event.differences,
                container=event.container,
                found=event.found,
            )
        case ev.Compared() if service.id in event.gone:
            yield ReplyEntry(at=event.t, kind="reply", method="ListServices", differences=[], found=False)
        case ev.Compared() if service.id in event.values_:
            yield ReplyEntry(at=event.t, kind="reply", method="ListServices", differences=event.values_[service.id])
        case ev.LostWrites() if service.id in event.services:
            is_found = isinstance(event, ev.LostDeletes)
            yield ReplyEntry(at=event.t, kind="reply", method="GetService", differences=[], found=is_found)
        case ev.Killed(until=None) if killed := container_ids.intersection(event.ids):
            yield KillEntry(at=event.since, kind="kill", ids=some_ids(killed), count=len(killed))
        case ev.ContainersMoved():
            for container_id in sorted(container_ids.intersection(event.to)):
                yield MoveEntry(at=event.at, kind="move", ids=[container_id], count=1, node=event.to[container_id])
