# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a step needs to know of its run's journal, in memory that does not grow with the length of the run.

A process reads each line of the journal once. It forgets the services that were deleted long ago and have no container
records left, and the records that went long ago. If Warren shows such a service again, the journal is read again.
"""

from __future__ import annotations

import array
import dataclasses
import itertools
import math
import typing as t
import weakref
from collections import OrderedDict

from . import events as ev
from .journal import Tail

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator
    from pathlib import Path

    from .journal import Journal

RECENT_SERVICES = 500  # this many deleted services are remembered, because a lagging manager may still list them
RECENT_RECORDS = 1000  # likewise for container records, in addition to as many as one poll has returned
EVENTS_AT_ONCE = 200
MAX_DISORDER = 1.0  # if an event is this many seconds older than the one before it, the clock was set back

_digests: weakref.WeakKeyDictionary[Journal, Digest] = weakref.WeakKeyDictionary()


class Follower(t.Protocol):
    """Gets every event of a digest's journal, so that it needs no read of its own."""

    def apply(self, event: ev.Event) -> None: ...

    def damaged(self, line: str) -> None: ...

    def forget(self, service_id: str) -> None:
        """No more events about this service follow."""


_Follower = t.TypeVar("_Follower", bound=Follower)


def digest_of(journal: Journal, shown: Iterable[str] = ()) -> Digest:
    """Return the digest of the journal as it is now, with the events of concurrent steps.

    ``shown`` are ids or names of services that Warren has returned. The digest has them even if they are long gone.
    """
    digest = _digests.get(journal) or Digest(journal.path)
    digest.catch_up()
    returned = digest.services_without_create() if digest.follower else ()
    if missing := digest.forgotten_among(itertools.chain(shown, returned)):
        digest = Digest(journal.path, digest.wanted | missing, digest.follower and type(digest.follower)())
        digest.catch_up()
    _digests[journal] = digest
    return digest


def first_read(journal: Journal, follower: type[Follower] | None = None) -> Iterator[None]:
    """Begin the journal's digest. Yield after every few events, so that the caller can do other work."""
    digest = _digests[journal] = Digest(journal.path, follower=follower() if follower else None)
    return digest.read()


def follower_of(journal: Journal, kind: type[_Follower]) -> _Follower:
    """Return a follower that has had all of the journal's events. Unless first_read() began it, that takes a read."""
    if journal not in _digests or not isinstance(_digests[journal].follower, kind):
        _digests[journal] = Digest(journal.path, follower=kind())
    return t.cast(_Follower, digest_of(journal).follower)


@dataclasses.dataclass
class _Service:
    name: str = ""  # empty unless it belongs to the load
    events: list[int] = dataclasses.field(default_factory=list)  # their numbers
    containers: set[str] = dataclasses.field(default_factory=set)
    running: int = 0
    delete_sent: bool = False
    deleted: bool = False


class Digest:
    """The events of a journal, with those about containers merged into their last state.

    The services whose id or name is ``wanted`` are never forgotten.
    """

    def __init__(self, path: Path, wanted: frozenset[str] = frozenset(), follower: Follower | None = None) -> None:
        self.wanted = wanted
        self.follower = follower
        self.nodes: dict[str, str] = {}  # the node on which each container was last seen, or ""
        self.states: dict[str, tuple[str, ...]] = {}  # the state of each record that has not gone
        self.most_records = 0
        self._tail = Tail(path, follower.damaged if follower else None)
        self._events: dict[int, ev.Event] = {}  # by number
        self._count = 0
        self._last_time = -math.inf
        self._subjects: dict[int, int] = {}  # by event number, how many of the services in a delete are remembered
        self._creates: dict[str, list[int]] = {}  # the events of the creates that have no id yet, by name
        self._services: dict[str, _Service] = {}
        self._service_of: dict[str, str] = {}  # by container
        self._ended: set[str] = set()
        self._gone_services: OrderedDict[str, None] = OrderedDict()
        self._gone_records: OrderedDict[str, None] = OrderedDict()
        self._forgotten = array.array("q")  # the hashes of ids and names

    @property
    def events(self) -> list[ev.Event]:
        """The events, except those about container records, churn and forgotten services. Steps have no results."""
        return list(self._events.values())

    @property
    def has_forgotten(self) -> bool:
        return bool(self._forgotten)

    def active_ids(self) -> set[str]:
        """Return the containers that no poll has seen end, of the services that the run has not deleted."""
        living = (service for service in self._services.values() if not service.delete_sent)
        return {container for service in living for container in service.containers} - self._ended

    def services_with_containers(self) -> set[str]:
        return set(self._service_of.values())

    def services_without_create(self) -> list[str]:
        """Return the services that are not the load's, or that were forgotten and have appeared again."""
        return [key for key, service in self._services.items() if not service.name]

    def running_counts(self) -> dict[str, int]:
        """Return the number of running containers of each service that the run has not deleted, by id."""
        return {key: service.running for key, service in self._services.items() if not service.delete_sent}

    def forgotten_among(self, keys: Iterable[str]) -> frozenset[str]:
        """Return those of these ids and names that a forgotten service may have had."""
        if not self._forgotten:
            return frozenset()
        names = {key: service.name for key, service in self._services.items() if service.name}
        known = {*self.wanted, *names, *names.values()}
        unknown = {hash(key): key for key in keys if key not in known}
        return frozenset(unknown[code] for code in self._forgotten if code in unknown) if unknown else frozenset()

    def catch_up(self) -> None:
        """Take in the events that were written since the last call."""
        for _slice in self.read():
            pass

    def read(self) -> Iterator[None]:
        """Like catch_up(), but yield after every few events."""
        for count, event in enumerate(self._tail.read(), start=1):
            if not count % EVENTS_AT_ONCE:
                yield
            now = event.t
            if self._last_time - now > MAX_DISORDER:  # the ledger must see that, even if the event is not kept
                marker = ev.Event()
                marker.t = now
                self._keep(marker)
            self._last_time = now
            if self.follower:
                self.follower.apply(event)
            if not self._merge_poll(event):
                self._add(event)

    def _add(self, event: ev.Event) -> None:
        if isinstance(event, ev.Ended):
            event.result = None
        elif isinstance(event, (ev.Churned, ev.RecordsRemoved, ev.WorkersSilent)):
            return
        number = self._keep(event)
        if isinstance(event, ev.CreateSent):
            self._creates.setdefault(event.service, []).append(number)
            self._forget_oldest()  # not earlier, because one poll writes several events
        elif isinstance(event, ev.Created) and event.id and event.service in self._creates:
            service = self._service(event.id)
            service.name = event.service
            service.events += [*self._creates.pop(service.name), number]
        elif isinstance(event, (ev.DeleteSent, ev.Deleted)):
            self._add_delete(event.ids, number, is_acknowledged=isinstance(event, ev.Deleted))

    def _keep(self, event: ev.Event) -> int:
        self._count += 1
        self._events[self._count] = event
        return self._count

    def _service(self, service_id: str) -> _Service:
        if service_id not in self._services:
            self._services[service_id] = _Service()
        return self._services[service_id]

    def _add_delete(self, ids: t.Sequence[str], number: int, *, is_acknowledged: bool) -> None:
        if not ids:
            del self._events[number]
            return
        self._subjects[number] = len(ids)
        for service_id in ids:
            service = self._service(service_id)
            service.events.append(number)
            service.delete_sent = True
            if is_acknowledged:
                service.deleted = True
                self._gone_services[service_id] = None

    def _merge_poll(self, event: ev.Event) -> bool:
        """Apply what a poll of the containers showed. Return False if the event is about something else."""
        if isinstance(event, ev.ContainersSeen):
            nodes = event.nodes
            for service_id, ids in event.of.items():
                self._service(service_id).containers.update(ids)
                for container in ids:
                    self._service_of[container] = service_id
                    self.nodes[container] = nodes.get(container, "")
        elif isinstance(event, ev.ContainersMoved):
            self.nodes.update((key, node) for key, node in event.to.items() if key in self.nodes)
        elif isinstance(event, ev.RecordsChanged):
            self._ended.update(container for container in event.ended if container in self.nodes)
            for service_id, count in event.of.items():
                # A step that times calls journals its polls when it ends, so a follower may need the service back.
                if self.follower or service_id in self._services:
                    self._service(service_id).running = count
        elif isinstance(event, ev.StatesChanged):
            self._merge_states(event)
        else:
            return False
        return True

    def _merge_states(self, event: ev.StatesChanged) -> None:
        gone: list[str] = []
        for group in event.groups:
            if group.state:
                self.states.update(dict.fromkeys(group.ids, tuple(group.state)))
            else:
                gone += [container for container in group.ids if self.states.pop(container, None)]
        self.most_records = max(self.most_records, len(self.states))
        self._gone_records.update(dict.fromkeys(container for container in gone if container in self.nodes))
        for service_id in {self._service_of.get(container, "") for container in gone}:
            if service_id in self._services and self._services[service_id].deleted:
                self._gone_services[service_id] = None
        while len(self._gone_records) > self.most_records + RECENT_RECORDS:
            container, _nothing = self._gone_records.popitem(last=False)
            if container not in self.states:
                self._forget_container(container)

    def _forget_oldest(self) -> None:
        """Forget all but the recent deleted services. One that still has records is recent again when those go."""
        while len(self._gone_services) > RECENT_SERVICES:
            service_id, _nothing = self._gone_services.popitem(last=False)
            service = self._services[service_id]
            is_wanted = service_id in self.wanted or service.name in self.wanted
            if service.name and not is_wanted and self.states.keys().isdisjoint(service.containers):
                self._forget_service(service_id, service)

    def _forget_service(self, service_id: str, service: _Service) -> None:
        for container in list(service.containers):
            self._forget_container(container)
        del self._services[service_id]
        if self.follower:
            self.follower.forget(service_id)
        self._forgotten.extend((hash(service_id), hash(service.name)))
        for number in service.events:
            if others := self._subjects.pop(number, 1) - 1:
                self._subjects[number] = others
            else:
                del self._events[number]

    def _forget_container(self, container: str) -> None:
        if service := self._services.get(self._service_of.pop(container, "")):
            service.containers.discard(container)
        self.nodes.pop(container, None)
        self._ended.discard(container)
        self._gone_records.pop(container, None)
