# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Time ListServices calls while a phase writes.

The reads form an open loop whose rate is fixed before the first write. Each is timed from its scheduled start.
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

from ...api.client import decode_reply
from ...api.errors import Unreachable, WarrenError
from ...records.measurements.calls import Reads
from ...stats.summaries import latency_summary
from ..checks.ledger import Ledger
from ..checks.reply_checks import ReplyChecks
from ..engine.generator_audit import Audit, Stalls
from ..engine.recording import Recording
from ..engine.samples import calls_into
from ..polling.observing import LEADER_PATIENCE, most_frequent
from .calling import COLUMNS, describe, slowest_calls, tally
from .slow_calls import SlowCalls

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable, Iterator

    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter

METHOD = "ListServices"
TIMEOUT = 10.0  # timeout for one read, in seconds
# The reads may make a manager decode at most this many service records per second, which costs about 4 % of a core.
RECORDS_PER_SECOND = 5000
MIN_RATE, MAX_RATE = 2.0, 25.0  # reads per second
# Limit the reads in flight: Warren keeps working on timed-out reads, which would overwhelm a slow manager.
MAX_PENDING = 30
CONNECT_ATTEMPTS = 3
STOP_POLL = 0.1  # seconds between checks for a stop request while waiting for the last reads
# If the writes are fast, only a few reads are timed, so a single stall of the host could determine the median.
# To outweigh such a stall, a slow read extends the measurement to at least MIN_SECONDS and MIN_READS.
# Taking extra reads cannot mask a consistently slow server, because the extra reads would be slow too.
SLOW_READ = 0.05  # threshold for a slow read, in seconds: the median latency target in Warren's load testing guide
MIN_SECONDS, MIN_READS = 1.0, 10


def read_rate(services: int) -> float:
    """Return the reads per second to send to a cluster with this many services."""
    return min(MAX_RATE, max(MIN_RATE, RECORDS_PER_SECOND / max(1, services)))


def read_offsets(rate: float, rng: random.Random) -> Iterator[float]:
    """Yield the send times of the reads, in seconds: first 0, then one random time in each interval of 1/rate.

    Unlike Poisson arrivals, this leaves no long gaps. Unlike a fixed interval, it cannot lock in step with a timer.
    """
    yield 0.0
    for slot in itertools.count():
        yield (slot + rng.random()) / rate


def needs_more_reads(longest: float, seconds: float, reads: int) -> bool:
    """Return whether to keep reading after the last write. ``longest`` is the slowest read so far, in seconds."""
    return longest > SLOW_READ and (seconds < MIN_SECONDS or reads < MIN_READS)


def summarize(recording: Recording, stalls: Stalls, rate: float, skipped: int = 0) -> Reads:
    """Return the counts and latencies of the reads. Failed and skipped reads count as missing latency samples."""
    answered = recording.answered()
    failed = len(recording) - len(answered)
    return Reads(
        calls=len(recording),
        ok=len(answered),
        errors=most_frequent(Counter(recording.call_errors())),
        error_count=failed,
        rate_planned=rate,
        started=recording.origin,
        ended=recording.origin + max(recording.done),
        response_time=latency_summary(answered.waits(TIMEOUT), failed + skipped),
        server_time=latency_summary(answered.waits(TIMEOUT, stalls.within), failed + skipped),
        slowest=slowest_calls(recording, lambda _index: METHOD),
    )


class TimedReads:
    """Measures the leader's read latency while a phase creates or deletes services.

    Open it with ``async with TimedReads(…) as reads``, and wrap each batch of writes in ``async with reads.during()``.
    ``adding`` is the number of services that the phase will create.

    Failed reads never fail the phase. Samples are written to ``<step>-reads-samples.csv.gz``.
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
        self._write_samples: Callable[[Recording], None] = lambda _recording: None
        self._checks: ReplyChecks | None = None
        self._manager = ""
        self._rate = MAX_RATE
        self._sent_count = self._skipped = 0
        self._longest_read = 0.0
        objective = f"reads-during-{'create' if adding else 'delete'}"
        self._slow_calls = SlowCalls(
            reporter, "reads", *(reporter.limits.get(f"{objective}-{name}") for name in ("p50", "p99"))
        )
        self._pending: dict[asyncio.Task[None], float] = {}  # in-flight reads and their scheduled times, oldest first

    async def __aenter__(self) -> TimedReads:
        return self

    async def __aexit__(self, _kind: object, error: object, _traceback: object) -> None:
        await self._stack.aclose()
        if self._checks is None or error is not None:
            return
        tally(METHOD, self._recording, judged=False)
        failed_before = self._recording.failed
        await self._checks.apply(self._recording)
        if self._recording.failed > failed_before:  # rewrite the samples, to mark wrong replies as failed
            with self._reporter.table(COLUMNS, "reads") as table:
                calls_into(table, lambda _index: METHOD)(self._recording)

    def measurements(self) -> Reads | None:
        """Return the reads' measurements, or None if none were sent.

        Replies are checked only when the ``async with TimedReads(…)`` block exits.
        """
        if self._checks is None or not self._recording:
            return None
        measured = summarize(self._recording, self._audit.stalls, self._rate, self._skipped)
        if Ledger.of(self._reporter.journal).faults:
            for figure in measured.response_time.statistics.values():
                figure.unjudged = "the run injects faults, but the limit is for a run without faults"
        return measured | Reads(manager=self._manager, mix={METHOD: 1}, replies=self._checks.summary())

    @contextlib.asynccontextmanager
    async def during(self) -> AsyncIterator[None]:
        """Send reads while the block runs. The first read is sent together with the block's first write."""
        call = self._call or await self._connect()
        if call is None:
            yield
            return
        with self._audit:
            start = self._clock()
            sending = asyncio.create_task(self._send(call, start))
            try:
                yield
                await asyncio.sleep(0)  # let the first read start, even if the caller's block awaited nothing
                while self._needs_more() and not self._reporter.stopped():  # noqa: ASYNC110 - time-based condition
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
        longest = math.inf if self._pending else self._longest_read  # a pending read may yet turn out slow
        return needs_more_reads(longest, now - self._recording.began, self._sent_count)

    async def _connect(self) -> Callable[[bytes], Awaitable[bytes]] | None:
        """Connect to the leader, warm up, and choose the read rate. Return a function that sends a read.

        Return None if no leader can be reached.
        """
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
        service_count = self._adding
        with contextlib.suppress(WarrenError):
            warm_up = lean.raw(METHOD, max(STOP_POLL, min(TIMEOUT, self._reporter.time_left() / 4)))
            service_count += len(decode_reply(METHOD, await warm_up(b"")).services)
        self._rate = read_rate(service_count)
        self._checks = ReplyChecks(self._cluster, self._manager, self._reporter, was_leader=True)
        table = self._stack.enter_context(self._reporter.table(COLUMNS, "reads"))
        self._write_samples = calls_into(table, lambda _index: METHOD)
        self._recording.began, self._recording.origin = self._clock(), time.time()
        self._call = lean.raw(METHOD, TIMEOUT)
        return self._call

    async def _send(self, call: Callable[[bytes], Awaitable[bytes]], start: float) -> None:
        for offset in read_offsets(self._rate, random.Random()):
            await asyncio.sleep(start + offset - self._clock())
            if len(self._pending) >= MAX_PENDING:
                self._skipped += 1
                self._slow_calls.request_capture()
                continue
            task = asyncio.create_task(self._read(call, self._sent_count, start + offset))
            self._sent_count += 1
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
        self._longest_read = max(self._longest_read, done - due)
        self._slow_calls.add(1e3 * (done - due))
        self._recording.add(index, due - began, sent - began, done - began, failure)
        if failure is None and hasattr(reply, "request"):
            self._recording.replies.keep(index, reply)
        self._write_samples(self._recording)
