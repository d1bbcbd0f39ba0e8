# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A hollow worker: the container states of a simulated Warren worker that runs no containers.

It keeps them as Warren's worker does (pkg/worker/worker.go), bugs included:

- A stopped container is forgotten after 2 s, whether or not a heartbeat has reported it. Heartbeats are 5 s apart, so
  60 % of these records are never deleted. With the repair `stop-reports`, every stop is reported until acknowledged.
- A record's desired state is the only instruction. A container whose record is gone, or is said to have failed, keeps
  running and is still reported. With the repair `orphans`, a container whose record is gone is dropped.

The only exception is the load test's cleanup: a container is dropped at once if its record carries the cleanup's
mark, or has disappeared during a cleanup.
"""

from __future__ import annotations

import dataclasses
import heapq
import random
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import ORPHANS, STOP_REPORTS
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.api.worker_limits import STOPPED_RETENTION
from ansible_collections.warren.load.plugins.module_utils.records.run_names import (
    PURGE_MARK,
    is_foreign,
    run_id_of_failing,
)

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from . import wire

# The timers of Warren's worker, in simulated seconds (divide by the clock factor to get real seconds).
MONITOR_TICK = 5.0  # between checks whether a container has exited
STOP_TIME = 0.1  # to stop and delete a container that exits on SIGTERM

MAX_STATUSES = 800  # maximum container statuses per heartbeat when only changed statuses are sent

PENDING, RUNNING, FAILED, COMPLETE = "pending", "running", "failed", "complete"
DEFECTS = ("leaked-shutdown", "pull-failure", "complete-respawn", "left-tasks", "unnoticed-death")
_SHORT_LIVED_IMAGES = frozenset(("alpine", "busybox", "hello-world"))


@dataclasses.dataclass(frozen=True)
class Behaviour:
    """The settings that control how a worker's simulated containers behave and are reported.

    ``start_delay`` is in simulated seconds, and ``fail_fraction`` is between 0 and 1. ``heartbeats`` is `full` to
    report every container's state in each heartbeat, or `changes` to report only the changed states. With
    ``load_only``, the worker never starts a container of a service that no load test created.
    """

    start_delay: float = 0.0
    fail_fraction: float = 0.0
    heartbeats: str = "full"
    defects: frozenset[str] = frozenset()
    repairs: frozenset[str] = frozenset()
    load_only: bool = False


def has_registry(image: str) -> bool:
    """Return whether ``image`` names a registry: true for `docker.io/library/nginx`, false for `nginx:latest`."""
    host, slash, _rest = image.partition("/")
    return bool(slash) and ("." in host or ":" in host or host == "localhost")


class ForeignContainer(t.NamedTuple):
    """A container that Warren wants a hollow worker to run, of a service that no load test created."""

    id: str
    service_id: str


class EncodedHeartbeat(t.NamedTuple):
    """A heartbeat to send: the encoded request, and the container states in it, keyed by container id."""

    request: bytes
    states: dict[str, str]


@dataclasses.dataclass
class LocalContainer:
    """A worker's local state for one container.

    ``stopped`` means that the container was shut down at the manager's request. ``stopping`` means that it is still
    shutting down. ``sent`` means that a heartbeat has carried the current state, and ``reported`` that the manager has
    acknowledged it. ``exits`` means that the container was killed, or belongs to a service that is expected to fail.
    ``due`` is the time of its next change, if one is scheduled.
    """

    state: str
    image: str = ""
    stopped: bool = False
    stopping: bool = False
    sent: bool = False
    reported: bool = False
    exits: bool = False
    succeeds: bool = False  # whether it exits with code 0
    due: float | None = None
    unlisted: bool = False  # whether it has been counted as running without a record


class HollowWorker:
    """The container states of one worker. Does no I/O; times are simulated seconds from an arbitrary origin."""

    check_every: float | None = None
    """The simulated seconds between calls to check(), or None if containers never exit on their own."""

    def __init__(self, node_id: str, behaviour: Behaviour, seed: int = 0) -> None:
        self.node_id = node_id
        self.behaviour = behaviour
        self.held: dict[str, LocalContainer] = {}
        self.states: Counter[str] = Counter()  # the number of this worker's containers in each state
        self.foreign: list[ForeignContainer] = []  # as of the last poll
        self.rejected_replies = 0
        self.on_change: Callable[[str, bool], None] | None = None  # gets a container's id, and whether it runs now
        self.on_exit: Callable[[str, str], None] | None = None  # gets the ids of a container and of this worker
        self.on_ack: Callable[[str], None] | None = None  # gets the id of a container that the manager knows to run
        self.forgotten_stops = 0  # stopped containers that were forgotten before any heartbeat carried them
        self.kept_without_record = 0
        self.poll_request: bytes = message("ListContainersRequest")(node_id=node_id).SerializeToString()
        self._random = random.Random(f"{seed}/{node_id}")
        self._leaks_shutdowns = STOP_REPORTS.id not in behaviour.repairs or "leaked-shutdown" in behaviour.defects
        # Heap of (due time, container id) of the containers' next changes.
        self._change_queue: list[tuple[float, str]] = []
        self._last_reply: bytes | None = None
        self._empty_beat = EncodedHeartbeat(message("HeartbeatRequest")(node_id=node_id).SerializeToString(), {})
        # Cached heartbeat with all container states, which is slow to encode.
        self._full_beat: EncodedHeartbeat | None = None
        self._acknowledged: EncodedHeartbeat | None = None

    def observe(self, reply: bytes, now: float, *, sweep: bool = False) -> None:
        """Apply an encoded ListContainersResponse: start and stop containers as their records demand.

        With ``sweep``, also forget the containers that have no record.
        """
        self.advance(now)
        if sweep or reply != self._last_reply:
            self._last_reply = reply
            records = message("ListContainersResponse").FromString(reply).containers
            self.foreign = []
            for record in records:
                container = self.held.get(record.id)
                if record.runtime_container_id == PURGE_MARK:
                    self._purge(record.id, record.desired_state, now)
                elif container is None and self._is_foreign(record):
                    self._note_foreign(record)
                elif record.desired_state == "running" and container is None:
                    exits = run_id_of_failing(record.service_name) is not None
                    self._put_container(record.id, LocalContainer(PENDING, record.image, exits=exits))
                    self._start(record.id, record.image, now)
                elif record.desired_state == "shutdown":
                    self._stop(record.id, container, record.actual_state, now)
            for container_id in self.held.keys() - {record.id for record in records}:
                self._lose_record(container_id, sweep=sweep)
        self.advance(now)

    def _lose_record(self, container_id: str, *, sweep: bool) -> None:
        container = self.held[container_id]
        if sweep or ORPHANS.id in self.behaviour.repairs:
            self._forget(container_id)
        elif container.state == RUNNING and not (container.stopping or container.unlisted):
            container.unlisted = True
            self.kept_without_record += 1

    def reject(self, reply: bytes, now: float) -> None:
        """Ignore a ListContainersResponse that is too large, except for purged records and foreign containers."""
        self.rejected_replies += 1
        if PURGE_MARK.encode() in reply or self.behaviour.load_only:
            self.foreign = []
            for record in message("ListContainersResponse").FromString(reply).containers:
                if record.runtime_container_id == PURGE_MARK:
                    self._purge(record.id, record.desired_state, now)
                elif self._is_foreign(record):
                    self._note_foreign(record)

    def _is_foreign(self, record: wire.Container) -> bool:
        return self.behaviour.load_only and is_foreign(record.service_name)

    def _note_foreign(self, record: wire.Container) -> None:
        if record.desired_state == "running" and record.actual_state not in (FAILED, COMPLETE):
            self.foreign.append(ForeignContainer(record.id, record.service_id))

    def _purge(self, container_id: str, _desired: str, _now: float) -> None:
        """Forget a container whose record the cleanup is purging."""
        if container_id in self.held:
            self._forget(container_id)

    def _start(self, container_id: str, _image: str, now: float) -> None:
        self._schedule(container_id, now + self.behaviour.start_delay)

    def _stop(self, container_id: str, container: LocalContainer | None, actual: str, now: float) -> None:
        if container is None:
            if not self._leaks_shutdowns and actual != COMPLETE:
                self._put_container(container_id, LocalContainer(COMPLETE, stopped=True))
        elif not (container.stopping or container.stopped):
            container.stopping = True
            self._begin_stop(container_id, now)

    def _begin_stop(self, container_id: str, now: float) -> None:
        self._schedule(container_id, now + STOP_TIME)

    def _finish_stop(self, container_id: str, now: float) -> None:
        self._put_container(container_id, LocalContainer(COMPLETE, stopped=True, exits=self.held[container_id].exits))
        if self._leaks_shutdowns:
            self._schedule(container_id, now + STOPPED_RETENTION)

    def _schedule(self, container_id: str, due: float) -> None:
        """Schedule a container's next change, in place of any that was scheduled before."""
        self.held[container_id].due = due
        heapq.heappush(self._change_queue, (due, container_id))

    def advance(self, now: float) -> None:
        """Advance to time ``now``: start, fail, stop and forget the containers that are due."""
        while self._change_queue and self._change_queue[0][0] <= now:
            due, container_id = heapq.heappop(self._change_queue)
            container = self.held.get(container_id)
            if container is None or container.due != due:
                continue
            container.due = None
            if container.stopped:
                self.forgotten_stops += not container.sent
                self._forget(container_id)
            elif container.stopping:
                self._finish_stop(container_id, due)
            elif container.state == PENDING:
                self._set_state(container_id, state := self._state_after_start(container.image))
                if container.exits and state == RUNNING:
                    self._exit(container_id, due)
            else:
                self._set_state(container_id, COMPLETE if container.succeeds else FAILED)

    def kill(self, container_id: str, now: float, *, succeeds: bool = False) -> None:
        """End a container, if it runs on this worker."""
        self.advance(now)
        container = self.held.get(container_id)
        if container is not None and container.state == RUNNING and not (container.stopping or container.exits):
            container.exits, container.succeeds = True, succeeds
            self._exit(container_id, now)

    def _exit(self, container_id: str, now: float) -> None:
        """Schedule a container's exit. The worker reports it as running until the next tick of its monitor."""
        self._schedule(container_id, now + MONITOR_TICK)
        if self.on_exit:
            self.on_exit(container_id, self.node_id)

    def _set_state(self, container_id: str, state: str) -> None:
        """Set a container's state, unless the container has been stopped or forgotten."""
        container = self.held.get(container_id)
        if container is not None and not container.stopped:
            self._put_container(container_id, dataclasses.replace(container, state=state, sent=False, reported=False))

    def _state_after_start(self, image: str) -> str:
        if "pull-failure" in self.behaviour.defects and not has_registry(image):
            return FAILED
        name = image.rpartition("/")[2].partition("@")[0].partition(":")[0]
        if "complete-respawn" in self.behaviour.defects and name in _SHORT_LIVED_IMAGES:
            return COMPLETE
        return FAILED if self._random.random() < self.behaviour.fail_fraction else RUNNING

    def _put_container(self, container_id: str, container: LocalContainer) -> None:
        if before := self.held.get(container_id):
            self.states[before.state] -= 1
        self.states[container.state] += 1
        self.held[container_id] = container
        self._full_beat = None
        self._notify(container_id, before, runs=container.state == RUNNING)

    def _notify(self, container_id: str, before: LocalContainer | None, *, runs: bool) -> None:
        if self.on_change and runs != (before is not None and before.state == RUNNING):
            self.on_change(container_id, runs)

    def _forget(self, container_id: str) -> None:
        if before := self.held.pop(container_id, None):
            self.states[before.state] -= 1
        self._full_beat = None
        self._notify(container_id, before, runs=False)
        if not self._leaks_shutdowns:
            # Make the next poll recheck every record, in case the manager silently dropped the final status.
            self._last_reply = None

    async def check(self) -> None:
        """Detect containers that have exited on their own. Does nothing here; subclasses override it."""

    def heartbeats_to_send(self, quiet: bool = False) -> list[EncodedHeartbeat]:
        """Return the heartbeats to send now.

        `full` mode returns one heartbeat with all container states, and `changes` mode returns the unreported states in
        chunks. If ``quiet`` is set, return one heartbeat with only the stopped containers and those of failing
        services, so that a purge of other records does not change how fast Warren removes and replaces these.
        """
        if not self.held:
            return [self._empty_beat]
        if quiet:
            ids = (name for name, container in self.held.items() if container.exits or container.stopped)
            return [self._encode_beat(ids)]
        if self.behaviour.heartbeats == "full":
            if self._full_beat is None:
                self._full_beat = self._encode_beat(self.held)
            return [self._full_beat]
        changed = [container_id for container_id, container in self.held.items() if not container.reported]
        return [
            self._encode_beat(changed[start : start + MAX_STATUSES]) for start in range(0, len(changed), MAX_STATUSES)
        ] or [self._empty_beat]

    def _encode_beat(self, container_ids: Iterable[str]) -> EncodedHeartbeat:
        states = {container_id: self.held[container_id].state for container_id in container_ids}
        request = message("HeartbeatRequest")(node_id=self.node_id)
        for container_id, state in states.items():
            self.held[container_id].sent = True
            # As in a real worker, the runtime id is empty for a pending container, and otherwise the container id.
            runtime_id = "" if state == PENDING else container_id
            request.container_statuses.add(
                container_id=container_id, actual_state=state, runtime_container_id=runtime_id
            )
        return EncodedHeartbeat(request.SerializeToString(), states)

    def mark_acknowledged(self, beat: EncodedHeartbeat) -> None:
        """Mark the states in an acknowledged heartbeat as reported, and forget the containers reported as stopped."""
        if beat is self._acknowledged:  # the cached heartbeat was sent again, so no state has changed
            return
        self._acknowledged = beat
        for container_id, state in beat.states.items():
            container = self.held.get(container_id)
            if container is None or container.state != state:
                continue
            if self.on_ack and state == RUNNING and not (container.reported or container.exits):
                self.on_ack(container_id)
            container.reported = True
            if container.stopped and not self._leaks_shutdowns:
                self._forget(container_id)
