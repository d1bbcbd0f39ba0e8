# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Track Warren's records of a run's containers, from the await phase until the cleanup.

A journal entry is written whenever the state of a record or a node changes.
"""

from __future__ import annotations

import asyncio
import contextlib
import functools
import math
import operator
import sys
import time
import typing as t
from collections import Counter

from ...api import call_times
from ...api.client import decode_reply
from ...api.errors import WarrenError
from ...api.hollow_nodes import SCHEDULABLE_ROLES
from ...api.timers import HEARTBEAT
from ...records import events as ev
from ...records import journal
from ...records.audit import PollingCost
from ...records.digest import RECENT_RECORDS, digest_of
from ...records.run_containers import ContainerTimes
from ...records.run_names import run_id_of, run_id_of_failing
from .observing import Observer, in_background, is_active, is_running, nanoseconds, ready_workers

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Iterable, Iterator

    from ...api.cluster import Cluster
    from ...records.messages import ContainerRecord, NodeRecord
    from ..engine.reporter import Reporter

MIN_SILENCE = 3 * HEARTBEAT
NODE_POLL_INTERVAL = 10.0
POLL_INTERVAL_FACTOR = 100  # polling uses at most 1/100 of the time
# Number of records to process before yielding to the event loop, so that timed calls are not delayed.
RECORDS_PER_BATCH = 50
MAX_DOWN_INTERVAL = 30.0  # seconds between two looks for nodes that are down
MAX_DOWN_NODES, MAX_ID_LENGTH = 100, 253  # the controller reads only the start of a large status


class RecordState(t.NamedTuple):
    desired: str
    actual: str
    image: str
    error: str


class _Heartbeat(t.NamedTuple):
    stamp: int
    first_seen: float
    journaled: float = 0.0  # the seconds of silence that the journal has


def watched_records(records: Iterable[ContainerRecord], run_id: str) -> list[ContainerRecord]:
    """Return the records whose changes a run journals: those of its load, including the failing services."""
    run_of = functools.cache(lambda name: run_id_of(name) or run_id_of_failing(name))
    return [record for record in records if run_of(record.service_name) == run_id]


class ContainerRecorder:
    """Records each of the run's container ids in a journal, the first time that a poll returns the container.

    ``into`` is the journal to write to. The default is the phase's own journal.
    """

    def __init__(self, reporter: Reporter, into: journal.Journal | None = None) -> None:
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


class Changes:
    """Detects changes in a run's container records between polls, and writes them to a journal.

    ``into`` is the journal to write to. The default is the phase's own journal.
    """

    def __init__(self, reporter: Reporter, into: journal.Journal | None = None) -> None:
        self._phase = reporter.phase
        self._journal = into or reporter.journal
        self.roll = ContainerRecorder(reporter, into)
        digest = digest_of(self._journal)
        self._active_ids = digest.active_ids()
        self._running_counts = Counter(digest.running_counts())
        self._nodes = dict(digest.nodes)  # of the current containers and the latest that went, oldest first
        self._most_records = digest.most_records
        self._last_running_at: dict[str, float] = {}  # when each currently running container was last polled, by id
        self._failed: dict[str, float] = {}  # when each ended record of a failing service was last polled, by id
        self._states = dict(digest.states)
        self._node_states: dict[str, str] = {}
        self._heartbeats: dict[str, _Heartbeat] = {}
        self._nodes_polled_at = -math.inf
        self.has_ready_worker = False

    async def poll_nodes(self, observer: Observer) -> None:
        """List the nodes, unless that was done recently."""
        if time.monotonic() - self._nodes_polled_at >= NODE_POLL_INTERVAL:
            self._nodes_polled_at = time.monotonic()
            with contextlib.suppress(WarrenError):  # the poll of the containers reports it
                self.take_nodes(await observer.nodes())

    def take_nodes(self, nodes: list[NodeRecord]) -> None:
        self.has_ready_worker = bool(ready_workers(nodes))
        states = dict.fromkeys(self._node_states, "") | {node.id: node.status for node in nodes}
        if changed := {node: state for node, state in states.items() if self._node_states.get(node) != state}:
            self._journal.write(self._phase, ev.NodesChanged(to=changed))
        self._node_states = states
        self._take_heartbeats(node for node in nodes if node.role in SCHEDULABLE_ROLES)

    def _take_heartbeats(self, workers: Iterable[NodeRecord]) -> None:
        """Journal for how long a worker's last heartbeat has been the same, each time that this has doubled."""
        now, silences = time.monotonic(), {}
        for worker in workers:
            stamp, known = nanoseconds(worker.last_heartbeat), self._heartbeats.get(worker.id)
            if known is None or known.stamp != stamp:
                self._heartbeats[worker.id] = _Heartbeat(stamp, now)
            elif (seconds := now - known.first_seen) >= max(MIN_SILENCE, 2 * known.journaled):
                self._heartbeats[worker.id] = known._replace(journaled=seconds)
                silences[worker.id] = int(seconds)
        if silences:
            self._journal.write(self._phase, ev.WorkersSilent(seconds=silences))

    def may_run(self, record: ContainerRecord) -> bool:
        """Return whether a record can still become, or is, a running replica."""
        return is_active(record) and self._node_states.get(record.node_id) != "down"

    def take_states(self, records: Iterable[ContainerRecord], at: float) -> None:
        """Journal the records whose state has changed. One that is gone has the state None."""
        states = {
            record.id: (record.desired_state, record.actual_state, record.image, record.error) for record in records
        }
        ids_by_state: dict[tuple[str, ...] | None, list[str]] = {}
        for container_id, state in (dict.fromkeys(self._states) | states).items():
            if state != self._states.get(container_id):
                ids_by_state.setdefault(state, []).append(container_id)
        if ids_by_state:
            groups = [ev.StateGroup(state=state, ids=ids) for state, ids in ids_by_state.items()]
            self._journal.write(self._phase, ev.StatesChanged(at=at, groups=groups))
        self._states = dict(states)

    def take(self, records: Iterable[ContainerRecord], at: float) -> None:
        """Journal the changes since the last poll. ``records`` are all of the run's records at Unix time ``at``."""
        records = list(records)
        at = math.floor(at * 1e3) / 1e3  # round down, so that the poll's timestamp never follows the next event's
        self.roll.take(records, at)
        self.take_states(records, at)
        pairs = [(record.id, record) for record in records]  # each read of a protobuf field builds a new string
        nodes = {container_id: record.node_id for container_id, record in pairs}
        if moved := {
            container_id: node
            for container_id, node in nodes.items()
            if node and self._nodes.get(container_id, node) != node
        }:
            self._journal.write(self._phase, ev.ContainersMoved(at=at, to=moved))
        new_ids = nodes.keys() - self._nodes.keys()  # new containers, including any that have already ended
        self._remember(nodes)
        active_ids = {container_id for container_id, record in pairs if is_active(record)}
        running = [(container_id, record) for container_id, record in pairs if is_running(record)]
        counts = Counter(record.service_id for _container_id, record in running)
        changed_counts = {
            service_id: counts[service_id]
            for service_id in counts | self._running_counts
            if counts[service_id] != self._running_counts[service_id]
        }
        ended_ids = sorted((self._active_ids | new_ids) - active_ids)
        if ended_ids or changed_counts:
            last_running_at = {
                container_id: self._last_running_at[container_id]
                for container_id in ended_ids
                if container_id in self._last_running_at
            }
            self._journal.write(
                self._phase, ev.RecordsChanged(at=at, of=changed_counts, ended=ended_ids, ran=last_running_at)
            )
        failed = {
            container_id: at
            for container_id, record in pairs
            if container_id not in active_ids and run_id_of_failing(record.service_name)
        }
        if removed := {
            container_id: self._failed[container_id]
            for container_id in self._failed.keys() - failed.keys() - active_ids
        }:
            self._journal.write(self._phase, ev.RecordsRemoved(last_seen=removed))
        self._failed = failed
        self._active_ids, self._running_counts = active_ids, counts
        self._last_running_at = {container_id: at for container_id, _record in running}

    def _remember(self, nodes: dict[str, str]) -> None:
        """Add the nodes of a poll's containers. An incomplete reply never makes current containers be forgotten."""
        for container_id in nodes:  # keep them in the order in which they were last seen
            self._nodes.pop(container_id, None)
        self._nodes |= nodes
        self._most_records = max(self._most_records, len(nodes))
        if (surplus := len(self._nodes) - 2 * self._most_records - RECENT_RECORDS) > 0:
            gone = [container_id for container_id in self._nodes if container_id not in nodes][:surplus]
            self.roll.forget(gone)
            for container_id in gone:
                del self._nodes[container_id]


class TimeKeeper:
    """Collects when the polls in a journal saw each container change."""

    def __init__(self) -> None:
        self._came, self._ended, self._ran = dict[str, float](), dict[str, float](), dict[str, float]()

    def apply(self, event: ev.Event) -> None:
        if isinstance(event, ev.ContainersSeen):
            polled_at = event.at
            for container in (container_id for ids in event.of.values() for container_id in ids):
                self._came.setdefault(container, polled_at)
        elif isinstance(event, ev.RecordsChanged):
            polled_at = event.at
            self._ran.update(event.ran)
            for container in event.ended:
                self._ended.setdefault(container, polled_at)

    def pop(self, container: str) -> float | None:
        """Forget a container. If it has ended, return when it was last seen running."""
        self._came.pop(container, None)
        self._ended.pop(container, None)
        return self._ran.pop(container, None)

    def times(self) -> ContainerTimes:
        return ContainerTimes(came=dict(self._came), ended=dict(self._ended), ran=dict(self._ran))


@contextlib.asynccontextmanager
async def watch_nodes(cluster: Cluster, reporter: Reporter) -> AsyncIterator[None]:
    """Tell the controller which nodes Warren lists as down during the block. Polls at most once per heartbeat."""

    async def watch() -> None:
        poll_seconds = 0.0
        while True:
            await asyncio.sleep(min(max(HEARTBEAT, POLL_INTERVAL_FACTOR * poll_seconds), MAX_DOWN_INTERVAL))
            began = time.monotonic()
            with contextlib.suppress(WarrenError), call_times.unmeasured():
                down = [node for node in (await cluster.read("ListNodes")).nodes if node.status == "down"]
                down.sort(key=lambda node: nanoseconds(node.last_heartbeat), reverse=True)
                reporter.report_down([node.id[:MAX_ID_LENGTH] for node in down[:MAX_DOWN_NODES]])
            poll_seconds = time.monotonic() - began

    async with in_background(watch()):
        yield


class _Listed(t.NamedTuple):
    """The fields of a container record that Changes reads."""

    id: str
    service_id: str
    service_name: str
    node_id: str
    desired_state: str
    actual_state: str
    image: str
    error: str


_listed_fields = operator.attrgetter(*_Listed._fields)


class _Difference(t.NamedTuple):
    """How a poll differs from the one before it."""

    at: float
    changed: t.Sequence[_Listed] = ()
    gone: t.Collection[str] = ()


class _Polls:
    """Keeps polls as their differences. Of consecutive polls that show the same, only the first and the last stay."""

    def __init__(self) -> None:
        self._differences: list[_Difference] = []
        self._last: dict[str, _Listed] = {}
        self._current: dict[str, _Listed] = {}
        self._changed: list[_Listed] = []

    def add(self, records: Iterable[ContainerRecord]) -> None:
        """Add some records of the current poll."""
        for fields in map(_listed_fields, records):
            listed = self._last.get(fields[0])
            if listed is None or listed != fields:
                listed = _Listed(*map(sys.intern, fields))
                self._changed.append(listed)
            self._current[listed.id] = listed

    def end(self, at: float) -> None:
        """End the current poll."""
        if self._changed or len(self._current) != len(self._last):
            self._differences.append(_Difference(at, self._changed, self._last.keys() - self._current.keys()))
        else:
            self.repeat(at)
        self._last, self._current, self._changed = self._current, {}, []

    def repeat(self, at: float) -> None:
        """Add a poll that showed the same as the last."""
        if len(self._differences) > 1 and not (self._differences[-1].changed or self._differences[-1].gone):
            self._differences.pop()
        self._differences.append(_Difference(at))

    def replay(self) -> Iterator[tuple[float, Iterable[ContainerRecord]]]:
        """Yield the time and the records of each poll."""
        records: dict[str, _Listed] = {}
        for at, changed, gone in self._differences:
            records.update((listed.id, listed) for listed in changed)
            for container_id in gone:
                del records[container_id]
            yield at, t.cast("Iterable[ContainerRecord]", records.values())


@contextlib.asynccontextmanager
async def watch_records(cluster: Cluster, run_id: str, reporter: Reporter) -> AsyncIterator[None]:
    """Poll the container records in the background during the block, at most once per heartbeat interval.

    New ids are journaled immediately, so that none is lost if the run is killed. Other processing would delay the timed
    calls, so it waits until the block ends. The cost of polling is recorded in ``reporter.audit``.
    """
    observer = Observer(cluster)
    changes = Changes(reporter)
    polls = _Polls()
    last_reply = b""

    async def keep(polled_at: float, reply: bytes) -> None:
        nonlocal last_reply
        if reply != last_reply:
            records = decode_reply("ListContainers", reply).containers
            for start in range(0, len(records), RECORDS_PER_BATCH):
                await asyncio.sleep(0)
                batch = watched_records(records[start : start + RECORDS_PER_BATCH], run_id)
                changes.roll.take(batch, polled_at)
                polls.add(batch)
            polls.end(polled_at)
            last_reply = reply
        else:
            polls.repeat(polled_at)

    async def poll() -> None:
        while True:
            with contextlib.suppress(WarrenError):  # if the manager is failing, the timed calls will report that
                reply = await observer.reply("ListContainers")
                await keep(time.time(), reply)
            await asyncio.sleep(max(HEARTBEAT, POLL_INTERVAL_FACTOR * observer.last_time))

    began = time.monotonic()
    try:
        async with in_background(poll()):
            yield
    finally:
        lasted = time.monotonic() - began
        for polled_at, listed in polls.replay():
            changes.take(listed, polled_at)
        reporter.audit.records = PollingCost(
            looks=observer.looks,
            time=round(observer.time, 4),
            share=round(100 * observer.time / lasted, 3) if lasted else None,
            bytes=observer.bytes,
        )
