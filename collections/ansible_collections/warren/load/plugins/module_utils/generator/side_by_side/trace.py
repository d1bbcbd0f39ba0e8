# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Profile the RPCs that got slower, with no other calls.

A round has too few creates for a CPU profile, and no CPU profile shows a call that waits. So this sends only the slower
RPCs, without pauses, while it takes a CPU profile and many goroutine dumps. Nothing is timed.
"""

from __future__ import annotations

import asyncio
import itertools
import json
import re
import time
import typing as t
from collections import Counter, defaultdict, deque

from ...api.client import decode_reply
from ...api.cluster import require_name
from .round_load import EqualLoad, delete_request, each
from .round_profiler import RoundProfiler
from .spec import CHURN, RAFT_WAIT, STATE_MACHINE, Trace, trace_name

if t.TYPE_CHECKING:
    from ...records.messages import ServiceRecord
    from .side import Side
    from .turns import Turns

SECONDS = 8.0
CHURN_SECONDS = 16.0  # a cycle has two commits, so it takes longer to gather as many samples
DUMP_PAUSE = 0.01  # seconds between goroutine dumps
IDLE_DUMPS = 20
LIFETIME = 5  # cycles from a create to its delete, in which a prompt scheduler places the containers
_DUMP = "/debug/pprof/goroutine?debug=1"
_HANDLER = re.compile(r"/api/proto\._[A-Za-z0-9]+_(\w+)_Handler ")


async def trace(load: EqualLoad, turns: Turns, methods: list[str]) -> None:
    """Add the traces of ``methods`` to each side's files. Raises BrokeOffError."""
    await load.create()
    await load.await_containers()
    if others := [method for method in methods if method not in CHURN]:
        await each(turns.sides, lambda side: _trace_side(side, turns, others, _call(side, load, turns, others)))
    if set(methods) & set(CHURN):
        # The median create or delete of a round finds half of the timed services.
        for index, side in itertools.product(load.timed_indexes[::2], turns.sides):
            await turns.call(side, "DeleteService", delete_request(side.services[index]))
        await each(turns.sides, lambda side: _trace_side(side, turns, list(CHURN), _churn(side, load, turns)))


async def _trace_side(side: Side, turns: Turns, methods: list[str], calls: t.Awaitable[int]) -> None:
    """Profile a side during ``calls``, which returns how often it called each of ``methods``."""
    name, profiler = trace_name(methods[0]), RoundProfiler(side)
    stacks, dump_count = Counter[str](), 0
    dumps_by_call = Counter[tuple[int, str]]()
    applied: dict[str, Counter[str]] = defaultdict(Counter)
    idle_stacks = {stack for _dump in range(IDLE_DUMPS) for stack in _stacks(await profiler.page(_DUMP))}
    async with profiler.cpu(name):
        began = time.monotonic()
        calling = asyncio.ensure_future(calls)
        while not calling.done():
            dump = _stacks(await profiler.page(_DUMP))
            stacks.update(dump)
            dumps_by_call.update((len(side.methods), stack) for stack in dump)
            if (writer := _sole_writer(dump)) is not None:
                applied[writer].update(stack for stack in dump if STATE_MACHINE in stack)
            dump_count += 1
            await asyncio.sleep(turns.random.uniform(0, 2 * DUMP_PAUSE))
        seconds = time.monotonic() - began
    active = {stack: count for stack, count in stacks.items() if stack not in idle_stacks or _serves(stack, methods)}
    side_trace: Trace = {
        "calls": await calling,
        "cpu": next((str(capture["file"]) for capture in profiler.captures), ""),
        "seconds_per_dump": seconds / dump_count,
        "stacks": active,
        "longest": {stack: count for stack, count in _longest(dumps_by_call).items() if stack in active},
        "applied": {writer: dict(counts) for writer, counts in applied.items()},
    }
    side.files[f"{name}.json"] = json.dumps(side_trace).encode()


def _sole_writer(dump: Counter[str]) -> str | None:
    """Return whose write Raft is working on: the RPC that waits for it, or "" for background work.

    Return None if several wait, because a dump does not show their order.
    """
    writers = {_method_of(stack) for stack in dump if RAFT_WAIT in stack}
    return None if len(writers) > 1 else "".join(writers)


def _method_of(stack: str) -> str:
    """Return the RPC that a goroutine answers, or ""."""
    return match[1] if (match := _HANDLER.search(stack)) else ""


def _longest(dumps_by_call: Counter[tuple[int, str]]) -> dict[str, int]:
    """Return each stack's highest count, of the counts by (call number, stack)."""
    return {stack: count for (_call_number, stack), count in reversed(dumps_by_call.most_common())}


def _serves(stack: str, methods: list[str]) -> bool:
    """Return whether a goroutine may work for ``methods``. Workers make it do the same in an idle manager."""
    return _method_of(stack) in methods or STATE_MACHINE in stack


async def _call(side: Side, load: EqualLoad, turns: Turns, methods: list[str]) -> int:
    """Call the methods in a cycle, and return how often each was called."""
    end, cycles = time.monotonic() + SECONDS, 0
    while time.monotonic() < end:
        for method in methods:
            await turns.call(side, method, load.request(method)(side))
        cycles += 1
    return cycles


async def _churn(side: Side, load: EqualLoad, turns: Turns) -> int:
    """Create and delete services in a cycle, and return how many."""
    end, cycles, kind = time.monotonic() + CHURN_SECONDS, 0, load.work.of(1)
    alive: deque[ServiceRecord] = deque()
    while (goes_on := time.monotonic() < end) or alive:
        if goes_on:
            cycles += 1
            name = kind.name(side.run_id, len(side.services) + cycles)
            reply = await turns.call(side, "CreateService", kind.request(name).SerializeToString())
            alive.append(require_name(decode_reply("CreateService", reply).service, name, "CreateService"))
        if len(alive) > LIFETIME or not goes_on:
            await turns.call(side, "DeleteService", delete_request(alive.popleft()))
    return cycles


def _stacks(dump: bytes) -> Counter[str]:
    """Count the goroutines of a dump by stack. A stack has a line ``function file:line`` per frame, innermost first."""
    stacks: Counter[str] = Counter()
    for block in dump.decode(errors="replace").partition("\n")[2].split("\n\n"):
        count, _at, stack_text = block.partition(" @ ")
        frames = [line.split() for line in stack_text.splitlines() if line.startswith("#\t")]
        if count.isdigit():
            stacks["\n".join(f"{frame[2].rpartition('+')[0]} {frame[-1]}" for frame in frames if len(frame) > 3)] += (
                int(count)
            )
    return stacks
