# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hollow workers: simulated Warren workers that register, poll and send heartbeats, but run no containers.

One process can host many hollow workers. They differ from real workers as follows:

- A hollow worker forgets a container once its record is deleted. A real worker keeps reporting the container, and the
  manager ignores the reports.
- When the load test's cleanup marks a running container as `failed`, a hollow worker adopts that state. A real worker
  reports `running` again, so it races with the cleanup and may overwrite the change.
- If its registration is rejected, a real worker exits. A hollow worker retries, and switches to the leader if it knows
  the leader's API address.

Like a real worker, a hollow worker never fails over: it sends all heartbeats to the manager it registered with.
"""

from __future__ import annotations

import asyncio
import dataclasses
import heapq
import json
import os
import random
import resource
import signal
import sys
import time
import typing as t
from collections import Counter
from pathlib import Path

import grpc

from ansible_collections.warren.load.plugins.module_utils.api.call_times import CallTimes
from ansible_collections.warren.load.plugins.module_utils.api.channel import Security, resolve
from ansible_collections.warren.load.plugins.module_utils.api.client import Client, detect_dialect
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import NotLeader, WarrenError, from_rpc
from ansible_collections.warren.load.plugins.module_utils.api.run_names import run_id_of_failing
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.api.timers import HEARTBEAT, WORKER_POLL
from ansible_collections.warren.load.plugins.module_utils.api.worker_limits import STOP_REPORTS, STOPPED_RETENTION
from ansible_collections.warren.load.plugins.module_utils.files import replacing

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable

# The timers of Warren's worker, in simulated seconds (divide by the clock factor to get real seconds).
CALL_DEADLINE = 5.0
REGISTER_DEADLINE = 10.0
MONITOR_TICK = 5.0  # between checks whether a container has exited
STOP_TIME = 0.1  # to stop and delete a container that exits on SIGTERM

MIN_CALL_TIMEOUT = 1.0  # minimum call timeout in real seconds, because the network is not sped up like the timers
MAX_STATUSES = 800  # maximum container statuses per heartbeat when only changed statuses are sent
LATE_FRACTION = 0.1  # a timer counts as late if it is delayed by more than this fraction of its interval
QUIET_TIMEOUT = 60.0  # real seconds after which quiet mode (heartbeats without container states) expires
STATS_INTERVAL = 1.0  # real seconds between writes of the stats file
REGISTER_PAUSE = 0.5
MAX_CONCURRENT_REGISTRATIONS = 16
MAX_ERROR_MESSAGES = 50  # maximum distinct error messages to count; further ones are counted as "other errors"

PENDING, RUNNING, FAILED, COMPLETE = "pending", "running", "failed", "complete"
DEFECTS = ("leaked-shutdown", "pull-failure", "complete-respawn", "left-tasks", "unnoticed-death")
_SHORT_LIVED_IMAGES = frozenset(("alpine", "busybox", "hello-world"))


@dataclasses.dataclass(frozen=True)
class Behaviour:
    """The settings that control how a worker's simulated containers behave and are reported.

    ``start_delay`` is in simulated seconds, and ``fail_fraction`` is between 0 and 1. ``heartbeats`` is `full` to
    report every container's state in each heartbeat, or `changes` to report only the changed states.
    """

    start_delay: float = 0.0
    fail_fraction: float = 0.0
    heartbeats: str = "full"
    defects: frozenset[str] = frozenset()
    repairs: frozenset[str] = frozenset()


def has_registry(image: str) -> bool:
    """Return whether ``image`` names a registry: true for `docker.io/library/nginx`, false for `nginx:latest`."""
    host, slash, _rest = image.partition("/")
    return bool(slash) and ("." in host or ":" in host or host == "localhost")


class EncodedHeartbeat(t.NamedTuple):
    """A heartbeat to send: the encoded request, and the container states in it, keyed by container id."""

    request: bytes
    states: dict[str, str]


@dataclasses.dataclass
class LocalContainer:
    """A worker's local state for one container.

    ``stopped`` means that the container was shut down at the manager's request. ``stopping`` means that it is still
    shutting down. ``reported`` means that the manager has acknowledged the current state. ``exits`` means that it
    belongs to a service that is expected to fail. ``due`` is the time of its next change, if one is scheduled.
    """

    state: str
    image: str = ""
    stopped: bool = False
    stopping: bool = False
    reported: bool = False
    exits: bool = False
    due: float | None = None


class HollowWorker:
    """The container states of one worker. Does no I/O; times are simulated seconds from an arbitrary origin."""

    check_every: float | None = None
    """The simulated seconds between calls to check(), or None if containers never exit on their own."""

    def __init__(self, node_id: str, behaviour: Behaviour, seed: int = 0) -> None:
        self.node_id = node_id
        self.behaviour = behaviour
        self.held: dict[str, LocalContainer] = {}
        self.states: Counter[str] = Counter()  # the number of this worker's containers in each state
        self.poll_request: bytes = message("ListContainersRequest")(node_id=node_id).SerializeToString()
        self._random = random.Random(f"{seed}/{node_id}")
        self._leaks_shutdowns = STOP_REPORTS not in behaviour.repairs or "leaked-shutdown" in behaviour.defects
        self._due: list[tuple[float, str]] = []  # heap of (due time, container id) of the containers' next changes
        self._last_reply: bytes | None = None
        self._empty_beat = EncodedHeartbeat(message("HeartbeatRequest")(node_id=node_id).SerializeToString(), {})
        # Cached heartbeat with all container states, which is slow to encode.
        self._full_beat: EncodedHeartbeat | None = None
        self._acknowledged: EncodedHeartbeat | None = None

    def observe(self, reply: bytes, now: float) -> None:
        """Apply an encoded ListContainersResponse: start, stop and forget containers to match the manager's records."""
        self.advance(now)
        if reply != self._last_reply:
            self._last_reply = reply
            seen = set()
            for record in message("ListContainersResponse").FromString(reply).containers:
                seen.add(record.id)
                held = self.held.get(record.id)
                if record.desired_state == "running" and held is None:
                    exits = run_id_of_failing(record.service_name) is not None
                    self._hold(record.id, LocalContainer(PENDING, record.image, exits=exits))
                    self._start(record.id, record.image, now)
                elif record.desired_state == "shutdown":
                    self._stop(record.id, held, record.actual_state, now)
                elif held is not None and held.state == RUNNING and record.actual_state == FAILED:
                    self._set_state(record.id, FAILED)
            for container_id in self.held.keys() - seen:
                self._forget(container_id)
        self.advance(now)

    def _start(self, container_id: str, _image: str, now: float) -> None:
        self._schedule(container_id, now + self.behaviour.start_delay)

    def _stop(self, container_id: str, held: LocalContainer | None, actual: str, now: float) -> None:
        if held is None:
            if not self._leaks_shutdowns and actual != COMPLETE:
                self._hold(container_id, LocalContainer(COMPLETE, stopped=True))
        elif not (held.stopping or held.stopped):
            held.stopping = True
            self._begin_stop(container_id, now)

    def _begin_stop(self, container_id: str, now: float) -> None:
        self._schedule(container_id, now + STOP_TIME)

    def _finish_stop(self, container_id: str, now: float) -> None:
        self._hold(container_id, LocalContainer(COMPLETE, stopped=True, exits=self.held[container_id].exits))
        if self._leaks_shutdowns:
            self._schedule(container_id, now + STOPPED_RETENTION)

    def _schedule(self, container_id: str, due: float) -> None:
        """Schedule a container's next change, in place of any that was scheduled before."""
        self.held[container_id].due = due
        heapq.heappush(self._due, (due, container_id))

    def advance(self, now: float) -> None:
        """Advance to time ``now``: start, fail, stop and forget the containers that are due."""
        while self._due and self._due[0][0] <= now:
            due, container_id = heapq.heappop(self._due)
            held = self.held.get(container_id)
            if held is None or held.due != due:
                continue
            held.due = None
            if held.stopped:
                self._forget(container_id)
            elif held.stopping:
                self._finish_stop(container_id, due)
            elif held.state == PENDING:
                self._set_state(container_id, state := self._state_after_start(held.image))
                # However soon a container exits, the worker calls it running until the first tick of its monitor.
                if held.exits and state == RUNNING:
                    self._schedule(container_id, due + MONITOR_TICK)
            else:
                self._set_state(container_id, FAILED)

    def _set_state(self, container_id: str, state: str) -> None:
        """Set a container's state, unless the container has been stopped or forgotten."""
        held = self.held.get(container_id)
        if held is not None and not held.stopped:
            self._hold(container_id, dataclasses.replace(held, state=state, reported=False))

    def _state_after_start(self, image: str) -> str:
        if "pull-failure" in self.behaviour.defects and not has_registry(image):
            return FAILED
        name = image.rpartition("/")[2].partition("@")[0].partition(":")[0]
        if "complete-respawn" in self.behaviour.defects and name in _SHORT_LIVED_IMAGES:
            return COMPLETE
        return FAILED if self._random.random() < self.behaviour.fail_fraction else RUNNING

    def _hold(self, container_id: str, held: LocalContainer) -> None:
        if before := self.held.get(container_id):
            self.states[before.state] -= 1
        self.states[held.state] += 1
        self.held[container_id] = held
        self._full_beat = None

    def _forget(self, container_id: str) -> None:
        if before := self.held.pop(container_id, None):
            self.states[before.state] -= 1
        self._full_beat = None
        # Make the next poll recheck every record, in case the manager silently dropped this container's final status.
        self._last_reply = None

    async def check(self) -> None:
        """Detect containers that have exited on their own. Does nothing here; subclasses override it."""

    def heartbeats_to_send(self, quiet: bool = False) -> list[EncodedHeartbeat]:
        """Return the heartbeats to send now.

        `full` mode returns one heartbeat with all container states, and `changes` mode returns the unreported states in
        chunks. If ``quiet`` is set, return one heartbeat without states.
        """
        if quiet or not self.held:
            return [self._empty_beat]
        if self.behaviour.heartbeats == "full":
            if self._full_beat is None:
                self._full_beat = self._encode_beat(self.held)
            return [self._full_beat]
        changed = [container_id for container_id, held in self.held.items() if not held.reported]
        return [
            self._encode_beat(changed[start : start + MAX_STATUSES]) for start in range(0, len(changed), MAX_STATUSES)
        ] or [self._empty_beat]

    def _encode_beat(self, container_ids: Iterable[str]) -> EncodedHeartbeat:
        states = {container_id: self.held[container_id].state for container_id in container_ids}
        request = message("HeartbeatRequest")(node_id=self.node_id)
        for container_id, state in states.items():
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
            held = self.held.get(container_id)
            if held is None or held.state != state:
                continue
            held.reported = True
            if held.stopped and not self._leaks_shutdowns:
                self._forget(container_id)


@dataclasses.dataclass
class Counts:
    """Counters for one kind of call: heartbeats or polls.

    ``failed`` is the number of failed calls, including timeouts. ``missed`` is the number of timeouts alone. ``late``
    is the number of times that the call's timer fired late.
    """

    sent: int = 0
    failed: int = 0
    missed: int = 0
    late: int = 0


@dataclasses.dataclass(frozen=True)
class FleetOptions:
    """The settings of a fleet of hollow workers: their ids, the manager they register with, and their behaviour.

    ``managers`` maps Raft addresses to API addresses, to find the leader when a follower rejects a registration.
    """

    node_ids: tuple[str, ...]
    manager: str
    security: Security = dataclasses.field(default_factory=Security)
    dialect: str = "auto"
    managers: t.Mapping[str, str] = dataclasses.field(default_factory=dict)
    behaviour: Behaviour = Behaviour()
    clock_factor: float = 1.0
    cpu_cores: int = 4
    memory_bytes: int = 8 << 30
    stats_file: str | None = None
    seed: int = 0
    address: str = "localhost"  # real workers register as "localhost" whatever their actual address
    register_for: float | None = None  # seconds to keep retrying a registration; None retries forever
    until_eof: bool = False  # stop when the pipe on standard input is closed


class Fleet:
    """A group of hollow workers that share one connection. ``await run()`` runs them until ``stop()`` is called.

    Pass ``workers`` to run those instead of creating workers from ``options``.
    """

    def __init__(
        self,
        options: FleetOptions,
        say: Callable[[str], None] = print,
        workers: t.Sequence[HollowWorker] = (),
    ) -> None:
        self.options = options
        self.say = say
        self._quiet_until = 0.0  # when quiet mode ends, as a time.monotonic() value
        self.registered: list[str] = []
        self.heartbeats = Counts()
        self.polls = Counts()
        self.errors: dict[str, int] = {}
        self.times = CallTimes()
        self.missed_by: dict[str, Counter[str]] = {"heartbeats": Counter(), "polls": Counter()}  # timeouts by node id
        self.workers = list(workers) or [
            HollowWorker(node_id, options.behaviour, options.seed) for node_id in options.node_ids
        ]
        self._started = time.monotonic()
        self._deadline = max(MIN_CALL_TIMEOUT, CALL_DEADLINE / options.clock_factor)
        self._address = options.manager
        self._stop = asyncio.Event()
        self._switch_lock = asyncio.Lock()
        self._client: Client
        # Keep old clients open after switching to the leader, because they may still have registrations in flight.
        self._old_clients: list[Client] = []
        self._raw_calls: dict[str, t.Any] = {}

    def now(self) -> float:
        """Return the simulated seconds since the fleet was created."""
        return (time.monotonic() - self._started) * self.options.clock_factor

    def stop(self) -> None:
        """Make ``run()`` return."""
        self._stop.set()

    @property
    def quiet(self) -> bool:
        """Whether the fleet is in quiet mode, in which heartbeats omit container states."""
        return time.monotonic() < self._quiet_until

    def set_quiet(self, quiet: bool) -> None:
        """Turn quiet mode on for a limited time, or turn it off.

        In quiet mode heartbeats omit container states, so they cannot overwrite states that another client writes.
        """
        if quiet != self.quiet:
            self.say(f"Hollow workers are {'quiet' if quiet else 'loud'}.")
        self._quiet_until = time.monotonic() + QUIET_TIMEOUT if quiet else 0.0

    async def run(self) -> None:
        """Connect, register all workers, then send heartbeats and polls until ``stop()`` is called.

        Raises WarrenError only during startup.
        """
        dialect = await self._connect(self.options.dialect)
        tasks = [asyncio.create_task(self._stats_loop())] if self.options.stats_file else []
        try:
            await self._register_all(dialect)
            if not self._stop.is_set():
                tasks += self._start_timers()
                self.say(f"Hollow workers are running: {len(self.registered)} registered with {self._address}.")
            tasks.append(asyncio.create_task(self._wait_for_stop()))
            # Wait for stop(), or for a background task to fail (on a full disk, for example) and raise its error.
            ended, _running = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
            for task in ended:
                task.result()
        finally:
            for task in tasks:
                task.cancel()
            await asyncio.gather(*tasks, return_exceptions=True)
            for client in (self._client, *self._old_clients):
                await client.close()
        self.write_stats()

    async def _wait_for_stop(self) -> None:
        await self._stop.wait()

    async def _connect(self, dialect: str) -> Dialect:
        resolved = await asyncio.to_thread(resolve, self._address, self.options.security)
        detected = await detect_dialect(self._address, resolved) if dialect == "auto" else Dialect(dialect)
        self._client = Client(self._address, resolved, detected, name="hollow workers")
        self._raw_calls = {name: self._client.raw(name) for name in ("RegisterNode", "Heartbeat", "ListContainers")}
        return detected

    async def _register_all(self, dialect: Dialect) -> None:
        semaphore = asyncio.Semaphore(MAX_CONCURRENT_REGISTRATIONS)
        tasks = [asyncio.create_task(self._register(worker, semaphore, dialect)) for worker in self.workers]
        stopped = asyncio.create_task(self._stop.wait())
        try:
            registrations = asyncio.gather(*tasks)
            await asyncio.wait((registrations, stopped), return_when=asyncio.FIRST_COMPLETED)
            if registrations.done():
                registrations.result()
        finally:
            for task in (*tasks, stopped):
                task.cancel()
            await asyncio.gather(*tasks, stopped, return_exceptions=True)

    async def _register(self, worker: HollowWorker, semaphore: asyncio.Semaphore, dialect: Dialect) -> None:
        # A RegisterNode request without resources crashes the manager.
        resources = {
            "cpu_cores": self.options.cpu_cores,
            "memory_bytes": self.options.memory_bytes,
            "disk_bytes": 100 << 30,
        }
        request = message("RegisterNodeRequest")(
            id=worker.node_id, role="worker", address=self.options.address, resources=resources
        ).SerializeToString()
        deadline = None if self.options.register_for is None else time.monotonic() + self.options.register_for
        async with semaphore:
            while True:
                address = self._address
                try:
                    await self._raw_calls["RegisterNode"](request, timeout=REGISTER_DEADLINE)
                except grpc.RpcError as rpc_error:
                    error = from_rpc(rpc_error, "RegisterNode")
                    self._count_error(error)
                    if deadline is not None and time.monotonic() + REGISTER_PAUSE > deadline:
                        raise error from rpc_error
                    if not (
                        isinstance(error, NotLeader)
                        and await self._switch_to_leader(error.raft_address, address, dialect)
                    ):
                        await asyncio.sleep(REGISTER_PAUSE)
                else:
                    self.registered.append(worker.node_id)
                    return

    async def _switch_to_leader(self, raft_address: str | None, refused_by: str, dialect: Dialect) -> bool:
        """Reconnect the fleet to the leader at ``raft_address``. Return False if it is unknown or unreachable."""
        async with self._switch_lock:
            if self._address != refused_by:
                return True  # another worker has already switched the fleet to a new manager
            target = self.options.managers.get(raft_address or "", refused_by)
            if target == refused_by:
                return False
            previous, self._address = self._client, target
            try:
                await self._connect(dialect.value)
            except WarrenError as error:
                self._address = refused_by
                self._count_error(error)
                return False
            self._old_clients.append(previous)
            return True

    def _start_timers(self) -> list[asyncio.Task[None]]:
        tasks = []
        for position, worker in enumerate(self.workers, start=1):
            offset = position / len(self.workers)  # stagger the workers' first ticks evenly over one interval
            for interval, counts, tick in (
                (HEARTBEAT, self.heartbeats, self._heartbeat),
                (WORKER_POLL, self.polls, self._poll),
            ):
                tasks.append(asyncio.create_task(self._run_ticker(worker, interval, offset, counts, tick)))
            if worker.check_every is not None:
                check = self._run_ticker(worker, worker.check_every, offset, Counts(), type(worker).check)
                tasks.append(asyncio.create_task(check))
        return tasks

    async def _run_ticker(
        self,
        worker: HollowWorker,
        interval: float,
        offset: float,
        counts: Counts,
        tick: Callable[[HollowWorker], t.Awaitable[None]],
    ) -> None:
        """Call ``tick`` every ``interval``. As with a Go ticker, ticks missed during a slow call merge into one."""
        interval /= self.options.clock_factor
        due = time.monotonic() + offset * interval
        while True:
            pause = due - time.monotonic()
            if pause > 0:
                await asyncio.sleep(pause)
                # Count a tick as late only if our sleep overran, not if a slow reply from the manager delayed it.
                if time.monotonic() - due > LATE_FRACTION * interval:
                    counts.late += 1
            await tick(worker)
            due += interval
            behind = time.monotonic() - due
            if behind > interval:
                due += behind // interval * interval

    async def _call(self, method: str, request: bytes, kind: str, node_id: str) -> bytes | None:
        counts: Counts = getattr(self, kind)
        counts.sent += 1
        started = time.monotonic()
        try:
            reply: bytes | None = await self._raw_calls[method](request, timeout=self._deadline)
        except grpc.RpcError as rpc_error:
            error = from_rpc(rpc_error, method)
            self.times.add_failure(method, error)
            counts.failed += 1
            if error.code == "DEADLINE_EXCEEDED":
                counts.missed += 1
                self.missed_by[kind][node_id] += 1
            self._count_error(error)
            return None
        self.times.add(method, time.monotonic() - started)
        return reply

    async def _heartbeat(self, worker: HollowWorker) -> None:
        worker.advance(self.now())
        for beat in worker.heartbeats_to_send(self.quiet):
            if await self._call("Heartbeat", beat.request, "heartbeats", worker.node_id) is None:
                return
            worker.mark_acknowledged(beat)

    async def _poll(self, worker: HollowWorker) -> None:
        reply = await self._call("ListContainers", worker.poll_request, "polls", worker.node_id)
        if reply is not None:
            worker.observe(reply, self.now())

    def _count_error(self, error: WarrenError) -> None:
        text = str(error)
        if text not in self.errors and len(self.errors) >= MAX_ERROR_MESSAGES:
            text = "other errors"
        self.errors[text] = self.errors.get(text, 0) + 1

    async def _stats_loop(self) -> None:
        while True:
            self.write_stats()
            await asyncio.sleep(STATS_INTERVAL)

    def stats(self) -> dict[str, t.Any]:
        """Return the contents of the stats file: counters since startup, Unix time, CPU seconds and memory in bytes."""
        states = dict(sum((worker.states for worker in self.workers), Counter[str]()))
        return {
            "time": time.time(),
            "pid": os.getpid(),
            "manager": self._address,
            "nodes": len(self.workers),
            "registered": len(self.registered),
            "containers": sum(states.values()),
            "states": states,
            "heartbeats": dataclasses.asdict(self.heartbeats),
            "polls": dataclasses.asdict(self.polls),
            "missed_deadlines": self.heartbeats.missed + self.polls.missed,
            "missed_by": self.missed_by,
            "mode": self.options.behaviour.heartbeats,
            "quiet": self.quiet,
            "clock_factor": self.options.clock_factor,
            "errors": self.errors,
            "rpcs": self.times.counts(),
            "rss_bytes": rss_bytes(),
            "cpu_seconds": time.process_time(),
        }

    def write_stats(self) -> None:
        """Write the stats file atomically, so that readers never see a partial file."""
        if self.options.stats_file:
            with replacing(self.options.stats_file) as file:
                file.write(json.dumps(self.stats()).encode())


def rss_bytes() -> int:
    """Return this process's current resident memory in bytes, or its peak if /proc is unavailable."""
    try:
        pages = int(Path("/proc/self/statm").read_text(encoding="ascii").split()[1])
    except (OSError, ValueError, IndexError):
        peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
        return peak if sys.platform == "darwin" else peak * 1024
    return pages * os.sysconf("SC_PAGE_SIZE")


def run_fleet(
    options: FleetOptions, say: Callable[[str], None] = print, workers: t.Sequence[HollowWorker] = ()
) -> None:
    """Run a fleet in the foreground until SIGTERM or SIGINT. SIGUSR1 turns quiet mode on; SIGUSR2 turns it off.

    Raises WarrenError if the manager is unreachable or incompatible at startup.
    """

    async def main() -> None:
        fleet = Fleet(options, say, workers)
        loop = asyncio.get_running_loop()
        for number in (signal.SIGTERM, signal.SIGINT):
            loop.add_signal_handler(number, fleet.stop)
        loop.add_signal_handler(signal.SIGUSR1, fleet.set_quiet, True)
        loop.add_signal_handler(signal.SIGUSR2, fleet.set_quiet, False)
        if options.until_eof:
            loop.add_reader(sys.stdin, fleet.stop)  # nothing writes to the pipe, so readable means EOF
        await fleet.run()

    asyncio.run(main())
