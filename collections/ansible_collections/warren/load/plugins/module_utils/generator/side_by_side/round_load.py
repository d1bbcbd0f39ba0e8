# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The load of a round: create services, call every RPC until the time is up, and delete the services."""

from __future__ import annotations

import asyncio
import contextlib
import math
import time
import typing as t

from ...api import call_times
from ...api.client import decode_reply
from ...api.cluster import require_name
from ...api.errors import WarrenError
from ...api.schema import message
from ...api.timers import HEARTBEAT
from ...records.events import Begins, Created, CreateSent, Deleted, DeleteSent
from ...records.measurements.checks import HeartbeatCommits, ReadBack
from ...records.step import StepRecord
from ..checks import lost_writes, read_back
from ..checks.final_checks import FinalChecks
from ..checks.reply_checks import ReplyChecks
from ..polling.observing import Observer, is_running
from ..polling.record_watch import Changes
from ..workload import Kind, workload

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Sequence

    from google.protobuf.message import Message

    from ...records.messages import ContainerRecord, ServiceRecord
    from .side import Side
    from .spec import Spec
    from .turns import Turns

T = t.TypeVar("T")
# The percentage of each RPC among the calls between the creates and the deletes.
MIX = {"ListServices": 50, "GetService": 14, "ListNodes": 10, "ListContainers": 10, "UpdateService": 8, "Heartbeat": 8}
NEED_CONTAINERS = ("ListContainers", "Heartbeat")  # these RPCs are timed only while all containers run on both sides
WARM_UP_CALLS = 20
TIMED_WRITES = 50  # the most creates and deletes that are timed; a large round creates its other services first
FILL_DEADLINE = 120.0  # seconds for creating those other services
AWAIT_DEADLINE = 60.0  # seconds after which the round ends even if containers do not run
UNCHANGED_REPORTS = 40  # the most containers in the heartbeat whose commits are counted
POLL_INTERVAL = 0.5  # seconds between the ListContainers replies that are decoded


class EqualLoad:
    """Puts the same load on both sides. ``parts`` has the call numbers of each part, which are equal on both sides."""

    def __init__(self, spec: Spec, turns: Turns) -> None:
        self._spec, self._turns, self._sides = spec, turns, turns.sides
        self.work = workload(spec["kinds"], spec["image"], spec["replicas"])
        self.expected = sum(self.work.of(index + 1).containers(spec["workers"]) for index in range(spec["services"]))
        self.timed_indexes = range(spec["services"])[-TIMED_WRITES:]  # indexes into a side's services
        self.parts: dict[str, range] = {}
        self.polls: dict[str, list[tuple[float, list[ContainerRecord]]]] = {side.name: [] for side in self._sides}
        self._heartbeats: dict[str, bytes] = {}
        # The other reads get only a few calls, because a comparison has many rounds and little time.
        self._checks = {side.name: FinalChecks(side.cluster, side.reporter, 0) for side in self._sides}
        self._commits: dict[str, HeartbeatCommits] = {}
        self._read_back: dict[str, ReadBack] = {}
        self._times: dict[str, call_times.CallTimes] = {}

    @contextlib.contextmanager
    def _part(self, name: str) -> Iterator[None]:
        first_call = len(self._sides[0].methods)
        try:
            yield
        finally:
            self.parts[name] = range(first_call, max(len(side.methods) for side in self._sides))

    async def fill(self) -> None:
        """Create the services whose creates are not timed, on both sides at once and without pauses."""
        options = {"image": self._spec["image"], "replicas": self._spec["replicas"]}
        for side in self._sides:
            side.reporter.event(Begins(options={**options, "kinds": [kind.journaled() for kind in self.work.kinds]}))
        await each(self._sides, self._fill)

    async def _fill(self, side: Side) -> None:
        deadline = time.monotonic() + FILL_DEADLINE
        for created_count in range(self.timed_indexes.start):
            if time.monotonic() > deadline:
                raise side.break_off(f"only {created_count} services were created in {FILL_DEADLINE:g} s")
            self._record_created(side, await self._turns.call(side, "CreateService", self._create_request(side)))

    async def create(self) -> None:
        """Create the remaining services, with a list after each."""
        for _call in range(WARM_UP_CALLS):
            await self._turns.both("ListServices")
        with self._part("create"):
            for _service in self.timed_indexes:
                replies = await self._turns.both("CreateService", self._create_request)
                for side, reply in zip(self._sides, replies, strict=True):
                    self._record_created(side, reply)
                await self._turns.both("ListServices")

    def _next_service(self, side: Side) -> tuple[Kind, str]:
        """Return the kind and the name of the next service to create on a side."""
        number = len(side.services) + 1
        return self.work.of(number), self.work.name(side.run_id, number)

    def _create_request(self, side: Side) -> bytes:
        kind, name = self._next_service(side)
        side.reporter.event(CreateSent(service=name, replicas=kind.containers(self._spec["workers"]), mode=kind.mode))
        return _encoded(kind.request(name))

    def _record_created(self, side: Side, reply: bytes) -> None:
        with blaming(side):
            name = self._next_service(side)[1]
            service = require_name(decode_reply("CreateService", reply).service, name, "CreateService")
        side.reporter.event(Created(service=name, id=service.id, attempts=1))
        side.services.append(service)

    async def call_until(self, end: float) -> None:
        """Call the RPCs of MIX until the monotonic time ``end``, and until the containers have run long enough."""
        with self._part("starting"):
            await self.await_containers()
        with self._part("running"):
            end = max(end, time.monotonic() + self._spec["running_seconds"])
            while self._heartbeats and time.monotonic() < end:
                await self._call_any(MIX)

    async def await_containers(self) -> None:
        """Call the RPCs that need no container until all containers run on both sides, or the deadline passes."""
        mix = {method: weight for method, weight in MIX.items() if method != "Heartbeat"}
        deadline = time.monotonic() + AWAIT_DEADLINE
        while any(self.running(side) < self.expected for side in self._sides):
            if time.monotonic() > deadline:
                return
            await self._call_any(mix)
        for side, reply in zip(self._sides, await self._turns.both("ListNodes"), strict=True):
            self._heartbeats[side.name] = self._heartbeat(side, reply)

    def _heartbeat(self, side: Side, listed_nodes: bytes) -> bytes:
        """Return a heartbeat that changes nothing: it has a node's resources, and a running container if any runs."""
        with blaming(side):
            resources_by_node = {node.id: node.resources for node in decode_reply("ListNodes", listed_nodes).nodes}
        running = list(filter(is_running, self.containers(side)))[:1]
        workers = (name for name in resources_by_node if name.startswith("worker-"))
        node = running[0].node_id if running else next(workers, "")
        statuses = list(map(_status, running))
        fields = {"node_id": node, "available_resources": resources_by_node.get(node), "container_statuses": statuses}
        return _encoded(message("HeartbeatRequest")(**fields))

    def containers(self, side: Side) -> list[ContainerRecord]:
        """Return a side's containers as they were when it was last polled."""
        polls = self.polls[side.name]
        return polls[-1][1] if polls else []

    def running(self, side: Side) -> int:
        """Return how many of a side's containers were running at its last poll."""
        return sum(map(is_running, self.containers(side)))

    async def _call_any(self, mix: dict[str, int]) -> None:
        (method,) = self._turns.random.choices(list(mix), list(mix.values()))
        replies = await self._turns.both(method, self.request(method))
        for side, reply in zip(self._sides, replies, strict=True):
            polls = self.polls[side.name]
            if method == "ListContainers" and time.time() > (polls[-1][0] if polls else -math.inf) + POLL_INTERVAL:
                with blaming(side):
                    polls.append((time.time(), list(decode_reply(method, reply).containers)))

    def request(self, method: str) -> Callable[[Side], bytes]:
        """Return a function that gives each side's request. Both requests are about the same service."""
        index = self._turns.random.randrange(self._spec["services"])

        def encode(side: Side) -> bytes:
            service = side.services[index]
            if method == "GetService":
                return _encoded(message("GetServiceRequest")(name=service.name))
            if method == "UpdateService":
                return _encoded(message("UpdateServiceRequest")(id=service.id, replicas=service.replicas))
            return self._heartbeats[side.name] if method == "Heartbeat" else b""

        return encode

    @contextlib.asynccontextmanager
    async def counting_commits(
        self, side: Side, read_commits: Callable[[], Awaitable[float | None]]
    ) -> AsyncIterator[None]:
        """Report a node's containers unchanged, and count the commits until the end of the block, which must not write.

        The workers' own heartbeats are too far apart to show the known defect `heartbeats` in a short round.
        """
        request = message("HeartbeatRequest").FromString(self._heartbeats.get(side.name, b""))
        running = [
            record for record in self.containers(side) if is_running(record) and record.node_id == request.node_id
        ]
        began, before = time.monotonic(), await read_commits() if running else None
        if before:
            for record in running[:UNCHANGED_REPORTS]:
                if record.id != request.container_statuses[0].container_id:
                    request.container_statuses.add(**_status(record))
            await side.cluster.write("Heartbeat", request, AWAIT_DEADLINE)
        yield
        if before and (after := await read_commits()):
            reports = len(request.container_statuses)
            other_commits = 1 + math.ceil(self._spec["workers"] * (time.monotonic() - began) / HEARTBEAT)
            self._commits[side.name] = HeartbeatCommits(
                containers=reports,
                reports=reports,
                acknowledged=reports,
                commits=int(after - before),
                others=other_commits,
                others_most=other_commits + 1,
            )

    async def check_containers(self, side: Side) -> None:
        """Journal what the polls saw, and run the checks that precede the deletes. Raises WarrenError."""
        changes, observer = Changes(side.reporter), Observer(side.cluster)
        for polled_at, records in self.polls[side.name]:
            changes.take(records, polled_at)
        with call_times.recording() as times:
            await self._checks[side.name].before_deletes(await observer.services(), await observer.containers())
        self._times[side.name] = times

    async def delete(self) -> None:
        """Delete the services whose creates were timed, with a list after each."""
        with self._part("delete"):
            for index in self.timed_indexes:
                for side in self._sides:
                    side.reporter.event(DeleteSent(ids=[side.services[index].id]))
                await self._turns.both("DeleteService", lambda side, index=index: delete_request(side.services[index]))  # type: ignore[misc]
                for side in self._sides:
                    side.reporter.event(Deleted(ids=[side.services[index].id]))
                await self._turns.both("ListServices")

    async def read_back(self, side: Side) -> None:
        """Read some writes back. A faster side gets more of them, so nothing may be measured meanwhile."""
        if count := self._spec.get("read_back"):
            with call_times.recording(self._times.setdefault(side.name, call_times.CallTimes())):
                self._read_back[side.name] = await read_back.check(
                    side.cluster, side.run_id, side.reporter, count, self._spec["seed"]
                )

    async def check(self, side: Side) -> StepRecord:
        """Check a side's writes, replies and invariants, as far as the round got. Return a step's record of that."""
        await lost_writes.check_leader(side.cluster, side.reporter)
        replies = ReplyChecks(side.cluster, side.spec["manager"]["name"], side.reporter)
        await replies.apply(side.recording)
        times = self._times.get(side.name) or call_times.CallTimes()
        for method in set(side.methods):
            indexes = {index for index, called in enumerate(side.methods) if called == method}
            calls = side.recording.only(indexes.__contains__)
            times.add_many(method, calls.answered().service_time(), calls.call_errors())
        checked = self._checks[side.name].measurements()
        checked.defect_signs.heartbeats = self._commits.get(side.name, HeartbeatCommits())
        return StepRecord(
            measurements={
                **checked,
                "timed": {"replies": replies.summary()},
                "read_back": self._read_back.get(side.name),
            },
            rpcs=times.counts(),
            problems=side.reporter.problems,
        )


async def each(sides: Sequence[Side], act: Callable[[Side], Awaitable[T]]) -> list[T]:
    """Run ``act`` on all sides at once, and return its results in the order of the sides.

    If it fails on one, let the others finish, and then raise the error.
    """

    async def blamed(side: Side) -> T:
        with blaming(side):
            return await act(side)

    tasks = [asyncio.ensure_future(blamed(side)) for side in sides]
    await asyncio.gather(*tasks, return_exceptions=True)
    return [task.result() for task in tasks]


@contextlib.contextmanager
def blaming(side: Side) -> Iterator[None]:
    """Abort the round on an API error in the block, and attribute the error to the side."""
    try:
        yield
    except WarrenError as error:
        raise side.break_off(str(error)) from error


def _status(record: ContainerRecord) -> dict[str, str]:
    return {"container_id": record.id, "actual_state": "running", "runtime_container_id": record.runtime_container_id}


def delete_request(service: ServiceRecord) -> bytes:
    return _encoded(message("DeleteServiceRequest")(id=service.id))


def _encoded(request: Message) -> bytes:
    return request.SerializeToString()
