# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The load of a round: create services, call every RPC until the time is up, and delete the services.

PRIVATE to the collection.
"""

from __future__ import annotations

import contextlib
import math
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.api.client import decode_reply
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.engine.journal import BEGINS
from ansible_collections.warren.load.plugins.module_utils.phases import lost_writes
from ansible_collections.warren.load.plugins.module_utils.phases.final_checks import FinalChecks
from ansible_collections.warren.load.plugins.module_utils.phases.observing import Observer, is_running
from ansible_collections.warren.load.plugins.module_utils.phases.record_watch import Changes
from ansible_collections.warren.load.plugins.module_utils.phases.reply_checks import ReplyChecks
from ansible_collections.warren.load.plugins.module_utils.phases.workload import workload

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from google.protobuf.message import Message

    from ansible_collections.warren.load.plugins.module_utils.phases.messages import ContainerRecord, ServiceRecord

    from .side import Side
    from .spec import Spec
    from .turns import Turns

# The percentage of each RPC among the calls between the creates and the deletes.
MIX = {"ListServices": 50, "GetService": 14, "ListNodes": 10, "ListContainers": 10, "UpdateService": 8, "Heartbeat": 8}
NEED_CONTAINERS = ("ListContainers", "Heartbeat")  # these RPCs are timed only while all containers run on both sides
WARM_UP_CALLS = 20
MIN_RUNNING_SECONDS = 2.0  # the calls go on for at least this long after all containers run
AWAIT_DEADLINE = 60.0  # seconds after which the round ends even if containers do not run
POLL_INTERVAL = 0.5  # seconds between the ListContainers replies that are decoded


class Load:
    """Puts the same load on both sides. ``parts`` has the call numbers of each part, which are equal on both sides."""

    def __init__(self, spec: Spec, turns: Turns) -> None:
        self._spec, self._turns, self._sides = spec, turns, turns.sides
        self.work = workload(spec["kinds"], spec["image"], spec["replicas"])
        self.expected = sum(self.work.of(one + 1).containers(spec["workers"]) for one in range(spec["services"]))
        self.parts: dict[str, range] = {}
        self.polls: dict[str, list[tuple[float, list[ContainerRecord]]]] = {side.name: [] for side in self._sides}
        self._heartbeats: dict[str, bytes] = {}
        # The other reads get only a few calls, because a comparison has many rounds and little time.
        self._checks = {side.name: FinalChecks(side.cluster, side.reporter, 0) for side in self._sides}
        self._times: dict[str, call_times.CallTimes] = {}

    @contextlib.contextmanager
    def _part(self, name: str) -> Iterator[None]:
        first = len(self._sides[0].methods)
        try:
            yield
        finally:
            self.parts[name] = range(first, max(len(side.methods) for side in self._sides))

    async def create(self) -> None:
        """Create the services, with a list after each."""
        for _call in range(WARM_UP_CALLS):
            await self._turns.both("ListServices")
        options = {"image": self._spec["image"], "replicas": self._spec["replicas"]}
        for side in self._sides:
            side.reporter.event(BEGINS, options={**options, "kinds": [kind.journaled() for kind in self.work.kinds]})
        with self._part("create"):
            for number in range(1, self._spec["services"] + 1):
                await self._create(number)
                await self._turns.both("ListServices")

    async def _create(self, number: int) -> None:
        kind, sides = self.work.of(number), self._sides
        names = {side.name: kind.name(side.run_id, number) for side in sides}
        replicas = kind.containers(self._spec["workers"])
        for side in sides:
            side.reporter.event("create", service=names[side.name], replicas=replicas, mode=kind.mode)
        replies = await self._turns.both("CreateService", lambda side: _encoded(kind.request(names[side.name])))
        for side, reply in zip(sides, replies, strict=True):
            with blaming(side):
                side.services.append(decode_reply("CreateService", reply).service)
            side.reporter.event("created", service=names[side.name], id=side.services[-1].id, attempts=1)

    async def call_until(self, end: float) -> None:
        """Call the RPCs of MIX until the monotonic time ``end``, and until the containers have run for a moment."""
        with self._part("starting"):
            await self.await_containers()
        with self._part("running"):
            end = max(end, time.monotonic() + MIN_RUNNING_SECONDS)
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
            # A heartbeat that changes nothing: it reports one running container, and the resources that its node has.
            one = next(filter(is_running, self.polls[side.name][-1][1]))
            with blaming(side):
                nodes = {node.id: node.resources for node in decode_reply("ListNodes", reply).nodes}
            status = {
                "container_id": one.id,
                "actual_state": "running",
                "runtime_container_id": one.runtime_container_id,
            }
            self._heartbeats[side.name] = _encoded(
                message("HeartbeatRequest")(
                    node_id=one.node_id, available_resources=nodes.get(one.node_id), container_statuses=[status]
                )
            )

    def running(self, side: Side) -> int:
        """Return how many containers ran on a side when it was last polled."""
        polls = self.polls[side.name]
        return sum(map(is_running, polls[-1][1])) if polls else 0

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
        at = self._turns.random.randrange(self._spec["services"])

        def encode(side: Side) -> bytes:
            service = side.services[at]
            if method == "GetService":
                return _encoded(message("GetServiceRequest")(name=service.name))
            if method == "UpdateService":
                return _encoded(message("UpdateServiceRequest")(id=service.id, replicas=service.replicas))
            return self._heartbeats[side.name] if method == "Heartbeat" else b""

        return encode

    async def check_containers(self, side: Side) -> None:
        """Journal what the polls saw, and run the checks that precede the deletes. Raises WarrenError."""
        changes, observer = Changes(side.reporter), Observer(side.cluster)
        for at, records in self.polls[side.name]:
            changes.take(records, at)
        with call_times.recording() as times:
            await self._checks[side.name].before_deletes(await observer.services(), await observer.containers())
        self._times[side.name] = times

    async def delete(self) -> None:
        """Delete the services, with a list after each."""
        with self._part("delete"):
            for at in range(self._spec["services"]):
                for side in self._sides:
                    side.reporter.event("delete", ids=[side.services[at].id])
                await self._turns.both("DeleteService", lambda side, at=at: delete_request(side.services[at]))  # type: ignore[misc]
                for side in self._sides:
                    side.reporter.event("deleted", ids=[side.services[at].id])
                await self._turns.both("ListServices")

    async def check(self, side: Side) -> None:
        """Check a side's writes, replies and invariants, as far as the round got."""
        await lost_writes.check_leader(side.cluster, side.reporter)
        replies = ReplyChecks(side.cluster, side.spec["manager"]["name"], side.reporter)
        await replies.apply(side.recording)
        times = self._times.get(side.name) or call_times.CallTimes()
        for method in set(side.methods):
            calls = side.recording.only({at for at, one in enumerate(side.methods) if one == method}.__contains__)
            times.add_many(method, calls.answered().service_time(), calls.call_errors())
        side.checked = {
            "measurements": self._checks[side.name].measurements() | {"timed": {"replies": replies.summary()}},
            "rpcs": times.counts(),
        }


@contextlib.contextmanager
def blaming(side: Side) -> Iterator[None]:
    """Let an API error in the block end the round, as the side's fault."""
    try:
        yield
    except WarrenError as error:
        raise side.break_off(str(error)) from error


def delete_request(service: ServiceRecord) -> bytes:
    return _encoded(message("DeleteServiceRequest")(id=service.id))


def _encoded(request: Message) -> bytes:
    return request.SerializeToString()
