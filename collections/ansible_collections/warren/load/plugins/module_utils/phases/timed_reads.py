# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Time ListServices while a phase writes. PRIVATE to the collection.

The reads are an open loop whose rate is fixed before the first write, and each counts from its planned time.
"""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import math
import random
import time
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.api.client import decoded
from ansible_collections.warren.load.plugins.module_utils.api.errors import Unreachable, WarrenError
from ansible_collections.warren.load.plugins.module_utils.engine import journal
from ansible_collections.warren.load.plugins.module_utils.engine.calls import Recording
from ansible_collections.warren.load.plugins.module_utils.engine.generator_audit import Audit, Stalls
from ansible_collections.warren.load.plugins.module_utils.engine.samples import calls_into
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import censored, summary

from .calling import COLUMNS, describe, slowest_calls
from .expected_services import Expected
from .observing import LEADER_PATIENCE, most_frequent
from .reply_checks import ReplyChecks

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable, Iterator

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

METHOD = "ListServices"
TIMEOUT = 10.0  # seconds for one read
RECORDS_PER_SECOND = 5000  # that the reads make a manager decode: about 4 % of a core
MIN_RATE, MAX_RATE = 2.0, 25.0  # reads a second
CONNECT_ATTEMPTS = 3
STOP_POLL = 0.1  # seconds
# Fast writes are over after a few reads, and one stall of the host would be their median. So after a slow read the
# loop goes on until it has this many seconds and reads. A server that is slow for all that time still fails.
SLOW = 0.05  # seconds: the guide's target for the median
MIN_SECONDS, MIN_READS = 1.0, 10


def read_rate(services: int) -> float:
    """Reads a second for a cluster with that many services."""
    return min(MAX_RATE, max(MIN_RATE, RECORDS_PER_SECOND / max(1, services)))


def read_offsets(rate: float, source: random.Random) -> Iterator[float]:
    """Planned times in s: 0, then a random one in each 1/rate. They leave no long gap, and match no period."""
    yield 0.0
    for slot in itertools.count():
        yield (slot + source.random()) / rate


def needs_more(longest: float, seconds: float, reads: int) -> bool:
    """Whether to go on after the last write. ``longest``: the longest wait so far in s."""
    return longest > SLOW and (seconds < MIN_SECONDS or reads < MIN_READS)


def summarize(recording: Recording, stalls: Stalls, rate: float) -> dict[str, t.Any]:
    """The measurements of the reads. A failed read counts as at least TIMEOUT, as in the latency phase."""
    least = 1e3 * TIMEOUT if recording.failed else None
    return {
        "calls": len(recording),
        "ok": len(recording) - recording.failed,
        "errors": most_frequent(Counter(recording.errors())),
        "error_count": recording.failed,
        "rate_planned": rate,
        "started": recording.origin,
        "ended": recording.origin + max(recording.done),
        "response_time": censored(summary(recording.waits(TIMEOUT), "ms"), least),
        "server_time": censored(summary(recording.waits(TIMEOUT, stalls.within), "ms"), least),
        "slowest": slowest_calls(recording, lambda _index: METHOD),
    }


class TimedReads:
    """Reads from the leader during each ``async with reads.during()``, inside ``async with TimedReads(…) as reads``.

    They never fail the phase. Their samples go to ``<step>-reads-samples.csv.gz``. ``adding``: how many services the
    phase will create.
    """

    def __init__(self, cluster: Cluster, reporter: Reporter, adding: int = 0) -> None:
        self._cluster = cluster
        self._reporter = reporter
        self._adding = adding
        self._clock = asyncio.get_running_loop().time
        self._stack = contextlib.AsyncExitStack()
        self._recording = Recording()
        self._audit = Audit()
        self._call: Callable[[bytes], Awaitable[bytes]] | None = None
        self._keep: Callable[[Recording], None] = lambda _recording: None
        self._checks: ReplyChecks | None = None
        self._manager = ""
        self._rate = MAX_RATE
        self._planned = 0
        self._longest = 0.0
        self._pending: dict[asyncio.Task[None], float] = {}  # with their planned times, oldest first

    async def __aenter__(self) -> TimedReads:
        return self

    async def __aexit__(self, _kind: object, error: object, _traceback: object) -> None:
        await self._stack.aclose()
        if self._checks is None or error is not None:
            return
        failed = self._recording.failed
        await self._checks.apply(self._recording)
        if self._recording.failed > failed:  # the samples have the wrong replies as answered
            with self._reporter.table(COLUMNS, "reads") as table:
                calls_into(table, lambda _index: METHOD)(self._recording)

    def measurements(self) -> dict[str, t.Any] | None:
        """What the reads add up to, or None if there were none. Replies are checked when the outer block ends."""
        if self._checks is None or not self._recording:
            return None
        found = summarize(self._recording, self._audit.stalls, self._rate)
        if Expected(journal.read(self._reporter.journal.path)).faults:
            for figure in found["response_time"].values():
                figure["unjudged"] = "the run injects faults, but the limit is for a run without faults"
        return found | {"manager": self._manager, "mix": {METHOD: 1}, "replies": self._checks.summary()}

    @contextlib.asynccontextmanager
    async def during(self) -> AsyncIterator[None]:
        """Send reads while the block runs. The first leaves together with the block's first write."""
        call = self._call or await self._connect()
        if call is None:
            yield
            return
        with self._audit:
            start = self._clock()
            sending = asyncio.create_task(self._send(call, start))
            try:
                yield
                await asyncio.sleep(0)  # for a block that never yielded to the loop
                while self._needs_more() and not self._reporter.stopped():  # noqa: ASYNC110 - it waits for a time
                    await asyncio.sleep(STOP_POLL / 10)
                sending.cancel()
                while self._pending and not self._reporter.stopped():
                    await asyncio.wait(self._pending, timeout=STOP_POLL)
            finally:
                tasks = [sending, *self._pending]
                for task in tasks:
                    task.cancel()
                await asyncio.wait(tasks)

    def _needs_more(self) -> bool:
        now = self._clock()
        longest = math.inf if self._pending else self._longest  # a pending read may yet turn out slow
        return needs_more(longest, now - self._recording.began, self._planned)

    async def _connect(self) -> Callable[[bytes], Awaitable[bytes]] | None:
        """Open a connection for the reads, warm it up, and choose their rate. None if no leader can be reached."""
        for _attempt in range(CONNECT_ATTEMPTS):
            if self._reporter.stopped():
                return None
            try:
                self._manager, client = await self._cluster.leader(LEADER_PATIENCE)
                lean = await self._stack.enter_async_context(client.lean())
                break
            except Unreachable:
                continue
            except WarrenError:
                return None
        else:
            return None
        services = self._adding
        with contextlib.suppress(WarrenError):
            warm_up = lean.raw(METHOD, max(STOP_POLL, min(TIMEOUT, self._reporter.time_left() / 4)))
            services += len(decoded(METHOD, await warm_up(b"")).services)
        self._rate = read_rate(services)
        self._checks = ReplyChecks(self._cluster, self._manager, self._reporter, led=True)
        table = self._stack.enter_context(self._reporter.table(COLUMNS, "reads"))
        self._keep = calls_into(table, lambda _index: METHOD)
        self._recording.began, self._recording.origin = self._clock(), time.time()
        self._call = lean.raw(METHOD, TIMEOUT)
        return self._call

    async def _send(self, call: Callable[[bytes], Awaitable[bytes]], start: float) -> None:
        for offset in read_offsets(self._rate, random.Random()):
            await asyncio.sleep(start + offset - self._clock())
            task = asyncio.create_task(self._read(call, self._planned, start + offset))
            self._planned += 1
            self._pending[task] = start + offset
            task.add_done_callback(self._pending.pop)

    async def _read(self, call: Callable[[bytes], Awaitable[bytes]], index: int, due: float) -> None:
        sent, failure = self._clock(), None
        reply: t.Any = call(b"")
        try:
            await reply
        except WarrenError as error:
            failure = describe(error)
        done, began = self._clock(), self._recording.began
        self._longest = max(self._longest, done - due)
        self._recording.add(index, due - began, sent - began, done - began, failure)
        if failure is None and hasattr(reply, "request"):
            self._recording.replies.keep(index, reply)
        self._keep(self._recording)
