# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sending calls and clocking them: by plan whatever is outstanding (open loop), or one after another (closed loop).

Three clocks a call, in s since the start: when it was intended, sent and done. Send lag (sent - intended) is what
passed before the request had left, service time (done - sent) what one call saw, response time (done - intended) what a
user who came at the planned moment would have seen. A closed loop has no plan: a stalled server also stalls its
questions, so its percentiles hide the stall. (A call ends with its whole reply: there is no time of first byte.)

A fourth, ``ready``, is when the generator got to the call. What passed until then is its own fault. From then on a
request can still wait for the server: for a new connection, or where it takes no more at the same time.
"""

from __future__ import annotations

import array
import asyncio
import contextlib
import dataclasses
import itertools
import struct
import time
import typing as t
from collections import Counter

from .replies import Replies

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable, Collection, Iterator, Mapping, Sequence

    Call = Callable[[int], Awaitable[object]]

LEAD = 0.02  # seconds from the call of open_loop() to its offset 0, so that the first arrival is not late
WATCH_PERIOD = 0.25  # seconds between two looks at progress and stop
AGAIN = 0.01  # seconds after a failed call: where nobody can be reached calls fail at once, and would go on for ever
UNANSWERED = 1.0  # seconds without an answer from which on a full house of calls is the server's doing, not ours
BATCH = 512  # calls that are converted at a time: more would take new memory each time
EDGE = 0.1  # seconds of running time in which the generator gets a request out, or a whole reply in
CUT_OFF = "cut off: the phase ended before the reply came"


def describe_by_type(error: BaseException) -> str:
    """A failure's text where the caller knows no better."""
    return str(error) or type(error).__name__


class Share(t.NamedTuple):
    """Every ``of``-th call of a schedule from number ``place`` on. ``start``: its offset 0, in the loop's time."""

    place: int = 0
    of: int = 1
    start: float | None = None


ALL = Share()


class Recording:
    """What became of every call, in the order in which they ended; in columns, as there may be very many."""

    def __init__(self) -> None:
        self.index = array.array("l")  # which call it was
        self.intended = array.array("d")
        self.ready = array.array("d")
        self.sent = array.array("d")
        self.done = array.array("d")
        self.outcome = array.array("l")  # 0: answered, else a position in texts
        self.texts = [""]
        self.failed = 0
        self.unanswered: list[tuple[int, float]] = []  # (index, intended): not sent, as too many had no answer yet
        self.refused = 0  # not sent because of the generator's own bound of outstanding calls
        self.left_out = 0  # not sent because the phase was ended
        self.gave_up = False  # there was nothing left to hope for, so the rest was left out
        self.began = 0.0  # 0 of the clocks, in the loop's time
        self.origin = 0.0  # the same as Unix time
        self.clock_error = 0.0  # seconds by which origin may be off the journal's clock
        self.sending = 0.0  # seconds until the last call was sent
        self.duration = 0.0
        self.queued: list[float] = []  # index, sent and done of answered calls of a closed loop, until flush()
        self.replies = Replies()  # of the lean client's answered calls
        self._positions: dict[str, int] = {}

    def add(
        self,
        index: int,
        intended: float,
        sent: float,
        done: float,
        failure: str | None = None,
        ready: float | None = None,
    ) -> None:
        """Call number ``index``; ``failure`` None where it was answered, ``ready`` None where it was sent at once."""
        if self.queued:
            self.flush()
        position = 0 if failure is None else self._count_failure(failure)
        self.index.append(index)
        self.intended.append(intended)
        self.ready.append(sent if ready is None else ready)
        self.sent.append(sent)
        self.done.append(done)
        self.outcome.append(position)

    def _count_failure(self, failure: str) -> int:
        self.failed += 1
        position = self._positions.setdefault(failure, len(self.texts))
        if position == len(self.texts):
            self.texts.append(failure)
        return position

    def reject(self, failures: Mapping[int, str]) -> None:
        """Turn answered calls into failed ones. The keys are rows of the columns, not call numbers."""
        for row, failure in failures.items():
            self.outcome[row] = self._count_failure(failure)

    def flush(self) -> None:
        """Move the queued calls to the columns. That is much faster for many calls than add() is for each."""
        count = len(self.queued) // 3
        index, sent, done = (struct.pack(f"{count}{kind}", *self.queued[at::3]) for at, kind in enumerate("ldd"))
        self.queued.clear()
        self.index.frombytes(index)
        for column in (self.intended, self.ready, self.sent):
            column.frombytes(sent)
        self.done.frombytes(done)
        self.outcome.frombytes(bytes(len(index)))

    def __len__(self) -> int:
        return len(self.sent)

    @property
    def unsent(self) -> int:
        """Planned calls that were never sent."""
        return len(self.unanswered) + self.refused + self.left_out

    @property
    def unserved(self) -> int:
        """Calls that the server failed, did not answer in time, or kept from being sent."""
        return self.failed + len(self.unanswered)

    def only(self, wanted: Callable[[int], bool]) -> Recording:
        """The calls whose number is wanted, as a recording of their own; of unsent ones it knows the unanswered."""
        part = Recording()
        part.texts = self.texts
        part.began, part.sending, part.duration = self.began, self.sending, self.duration
        part.origin = self.origin
        part.unanswered = [one for one in self.unanswered if wanted(one[0])]
        columns = zip(self.index, self.intended, self.sent, self.done, self.outcome, self.ready, strict=True)
        for index, intended, sent, done, position, ready in columns:
            if wanted(index):
                part.add(index, intended, sent, done, ready=ready)
                part.outcome[-1] = position
                part.failed += bool(position)
        return part

    def errors(self) -> dict[str, int]:
        """How many calls failed with each text, the most frequent first."""
        counts = Counter(position for position in self.outcome if position)
        return {self.texts[position]: times for position, times in counts.most_common()}

    def _answered(self, starts: Sequence[float]) -> list[float]:
        rows = zip(starts, self.done, self.outcome, strict=True)
        return [(done - start) * 1e3 for start, done, position in rows if not position]

    def service_time(self) -> list[float]:
        """Of every answered call, in ms."""
        return self._answered(self.sent)

    def response_time(self) -> list[float]:
        """Of every answered call, in ms."""
        return self._answered(self.intended)

    def due(self) -> list[float]:
        """When each planned call was due, in s, in the order of waits()."""
        return sorted([*self.intended, *(intended for _index, intended in self.unanswered)])

    def send_lag(self) -> list[float]:
        """Of every call sent, in ms."""
        return [(sent - intended) * 1e3 for intended, sent in zip(self.intended, self.sent, strict=True)]

    def own_lag(self) -> list[float]:
        """The generator's part of the send lag, in ms."""
        return [(ready - intended) * 1e3 for intended, ready in zip(self.intended, self.ready, strict=True)]

    def waits(self, timeout: float, stalled: Callable[[float, float], float] | None = None) -> list[float]:
        """How long a user waited for each planned call, in ms, in the order in which they were due.

        A call that failed, or was not sent as the server was silent, counts with ``timeout`` (s) at least. With
        ``stalled``, which says how long the generator stood still between two moments, all that it can have added is
        subtracted: its own lag, and its stalls at either end of the call. If stalls filled most of the time-out, a
        failure says nothing about the server.
        """
        waits = [(intended, timeout) for _index, intended in self.unanswered]
        columns = zip(self.intended, self.ready, self.done, self.outcome, strict=True)
        for intended, ready, done, position in columns:
            paused = 0.0
            waited = done - intended
            if stalled is not None:
                paused = stalled(self.began + ready, self.began + done)
                waited = max(0.0, done - ready - paused)
                if paused and not position and waited > 2 * EDGE:
                    waited += stalled_midway(stalled, self.began + ready, self.began + done)
            waits.append((intended, max(waited, timeout) if position and paused < timeout / 2 else waited))
        return [waited * 1e3 for _intended, waited in sorted(waits)]

    def rows(self) -> Iterator[tuple[float, float, float, str]]:
        """``(intended, sent, done, failure)`` of every call; failure "" where answered."""
        for intended, sent, done, position in zip(self.intended, self.sent, self.done, self.outcome, strict=True):
            yield intended, sent, done, self.texts[position]


def stalled_midway(stalled: Callable[[float, float], float], ready: float, done: float) -> float:
    """Seconds of the generator's stalls that cannot have delayed a call: its request had left, and no reply was there.

    These are the stalls with EDGE seconds of running time both before and after them.
    """
    start, end = ready, done
    while start < end and (missing := EDGE - (start - ready - stalled(ready, start))) > 0:
        start += max(missing, EDGE / 10)
    while start < end and (missing := EDGE - (done - end - stalled(end, done))) > 0:
        end -= max(missing, EDGE / 10)
    return stalled(start, end) if start < end else 0.0


def merged(parts: Sequence[Recording], each: int, duration: float) -> Recording:
    """What several callers did at the same time as one recording, in the order in which calls ended.

    The calls of part i are numbered from i times ``each`` on.
    """
    whole = Recording()
    whole.sending = whole.duration = duration
    whole.origin = min((part.origin for part in parts), default=0.0)
    rows = [
        (done, first + index, intended, sent, failure)
        for first, part in zip(range(0, len(parts) * each, each), parts, strict=True)
        for index, (intended, sent, done, failure) in zip(part.index, part.rows(), strict=True)
    ]
    for done, index, intended, sent, failure in sorted(rows):
        whole.add(index, intended, sent, done, failure or None)
    for first, part in zip(range(0, len(parts) * each, each), parts, strict=True):
        for reply in part.replies.kept:
            whole.replies.add(dataclasses.replace(reply, calls=array.array("l", (first + at for at in reply.calls))))
    whole.unanswered = [one for part in parts for one in part.unanswered]
    whole.refused = sum(part.refused for part in parts)
    whole.left_out = sum(part.left_out for part in parts)
    return whole


COLUMNS = ("origin_unix_s", "intended_s", "sent_s", "done_s", "error")


class _Watch:
    """Looks a few times a second at whether to stop, off the path of the calls."""

    def __init__(
        self,
        ended: Callable[[], object],
        progress: Callable[[int], None],
        keep: Callable[[Recording], None],
        hopeless: Callable[[Recording], object] | None = None,
    ) -> None:
        self.stop = False
        self._keep = keep
        self._ended = ended
        self._hopeless = hopeless
        self._progress = progress

    @contextlib.asynccontextmanager
    async def over(self, recording: Recording) -> AsyncIterator[None]:
        task = asyncio.create_task(self._look(recording))
        try:
            yield
        finally:
            task.cancel()

    async def _look(self, recording: Recording) -> None:
        while True:
            recording.flush()
            if self._hopeless is not None and self._hopeless(recording):
                recording.gave_up = True
            self.stop = recording.gave_up or bool(self._ended())
            self._progress(len(recording))
            self._keep(recording)
            await asyncio.sleep(WATCH_PERIOD)


def _never() -> bool:
    return False


def _silent(_done: object) -> None:
    return None


class _Clocked:
    """Makes calls and records what became of each; ``start`` is 0 of the clocks, on the loop's own.

    An awaitable with an attribute ``sent_at`` says when its request left, in the loop's time; others leave at once.
    """

    def __init__(
        self, call: Call, recording: Recording, start: float, describe: Callable[[BaseException], str]
    ) -> None:
        self._call = call
        self._recording = recording
        self._start = start
        self._describe = describe
        self._clock = asyncio.get_running_loop().time

    async def make(self, index: int, intended: float | None = None, following: Iterator[int] | None = None) -> None:
        """Call number ``index``, intended for that time, or for when it is sent.

        A call of the lean client (api.call.Call) starts the next of ``following`` itself, for as long as calls leave at
        once and are answered. To wake this task for each would cost a turn of the loop.
        """
        call, clock, start, queued = self._call, self._clock, self._start, self._recording.queued
        keep_reply = self._recording.replies.keep
        ready = clock() - start
        reply: t.Any = None
        failure: str | None = None

        def go_on() -> None:
            nonlocal index, ready, reply, failure
            if chain.done():  # the task was cancelled
                return
            if reply.error is None and reply.sent_at is None and (after := next(numbers, None)) is not None:
                now = clock() - start
                queued.extend((index, ready, now))
                keep_reply(index, reply)
                index, ready = after, now
                try:
                    then, reply = reply.then, call(index)
                    reply.then = then  # to name go_on here would make a cycle that keeps every reply alive
                    if not reply.over:
                        return
                except Exception as error:
                    failure = self._describe(error)
            chain.set_result(None)

        try:
            reply = call(index)
            if following and hasattr(reply, "then") and not reply.over:
                numbers, chain, reply.then = following, asyncio.get_running_loop().create_future(), go_on
                try:
                    await chain
                finally:
                    reply.then = None
                    reply.cancel()  # it is over, unless this task was cancelled
            await reply
        except asyncio.CancelledError:
            failure = CUT_OFF
            raise
        except Exception as error:
            failure = self._describe(error)
            error.__traceback__ = None  # a cycle: the collector would run just when the server fails
        finally:
            done = self._clock() - self._start
            sent_at = getattr(reply, "sent_at", None)
            sent = ready if sent_at is None else min(sent_at - self._start, done)
            self._recording.add(index, sent if intended is None else intended, sent, done, failure, ready)
            if failure is None and hasattr(reply, "request"):
                keep_reply(index, reply)


async def open_loop(
    call: Call,
    offsets: Sequence[float],
    *,
    share: Share = ALL,
    outstanding: int = 1000,
    patient: bool = False,
    drain: float = 10.0,
    ended: Callable[[], object] = _never,
    hopeless: Callable[[Recording], object] | None = None,
    progress: Callable[[int], None] = _silent,
    keep: Callable[[Recording], None] = _silent,
    describe: Callable[[BaseException], str] = describe_by_type,
) -> Recording:
    """Start ``call(index)`` at every offset (s, ascending), whatever is outstanding up to that many.

    Calls over the bound are never sent late: they are unanswered where the server has been silent for a while, else
    refused. With ``patient`` they wait, and are sent late. Replies to the last ones are waited for up to ``drain`` s.
    As soon as ``ended()`` or ``hopeless(recording)`` says so, no more are sent. ``keep`` gets the recording every
    WATCH_PERIOD and at the end, to bring into safety what is new. Only the calls of ``share`` are sent.
    """
    recording = Recording()
    loop = asyncio.get_running_loop()
    clock = loop.time
    pending: dict[asyncio.Task[None], float] = {}  # and when each was started, the oldest first
    watch = _Watch(ended, progress, keep, hopeless)

    def forget(task: asyncio.Task[None]) -> None:
        pending.pop(task, None)

    async with watch.over(recording):
        start = recording.began = clock() + LEAD if share.start is None else share.start
        recording.origin = time.time() + start - clock()
        clocked = _Clocked(call, recording, start, describe)
        for index, offset in itertools.islice(enumerate(offsets), share.place, None, share.of):
            due = start + offset
            while (delay := due - clock()) > 0 and not watch.stop:  # noqa: ASYNC110 - it waits for a time
                await asyncio.sleep(min(delay, WATCH_PERIOD))
            while patient and len(pending) >= outstanding and not watch.stop:
                await asyncio.wait(pending, timeout=WATCH_PERIOD, return_when=asyncio.FIRST_COMPLETED)
            if watch.stop:
                recording.left_out = len(range(index, len(offsets), share.of))
                break
            if len(pending) >= outstanding:
                if clock() - next(iter(pending.values())) >= min(UNANSWERED, drain / 2):
                    recording.unanswered.append((index, offset))
                else:
                    recording.refused += 1
                await asyncio.sleep(0)
                continue
            task = loop.create_task(clocked.make(index, offset))
            pending[task] = clock()
            task.add_done_callback(forget)
            await asyncio.sleep(0)  # lets the task send, also when the plan is behind
        recording.sending = clock() - start
        until = clock() + drain
        while pending and clock() < until:
            await asyncio.wait(pending, timeout=WATCH_PERIOD)
        await _cancel(pending)
        recording.duration = clock() - start
    progress(len(recording))
    keep(recording)
    return recording


async def closed_loop(
    call: Call,
    calls: int,
    concurrency: int,
    *,
    drain: float = 10.0,
    ended: Callable[[], object] = _never,
    progress: Callable[[int], None] = _silent,
    keep: Callable[[Recording], None] = _silent,
    describe: Callable[[BaseException], str] = describe_by_type,
) -> Recording:
    """Make ``calls`` calls of ``call(index)``, ``concurrency`` at a time, each as soon as one before it has ended.

    As soon as ``ended()`` says so, no more are made, and those under way are waited for up to ``drain`` s. ``keep`` as
    in open_loop().
    """
    recording = Recording()
    clock = asyncio.get_running_loop().time
    watch = _Watch(ended, progress, keep)

    def until_stop() -> Iterator[int]:
        for first in range(0, calls, BATCH):
            asyncio.get_running_loop().call_soon(recording.flush)  # not here, where a call's clock runs
            for index in range(first, min(first + BATCH, calls)):
                if watch.stop:
                    return
                yield index

    indices = until_stop()

    async def worker() -> None:
        for index in indices:
            await clocked.make(index, following=indices)
            if recording.outcome[-1]:
                await asyncio.sleep(AGAIN)

    async with watch.over(recording):
        start = recording.began = clock()
        recording.origin = time.time()
        clocked = _Clocked(call, recording, start, describe)
        pending = {asyncio.ensure_future(worker()) for _worker in range(min(concurrency, calls))}
        until = None
        while pending:
            _done, pending = await asyncio.wait(pending, timeout=WATCH_PERIOD)
            if watch.stop:
                until = until or clock() + drain
                if clock() >= until:
                    await _cancel(pending)
                    break
        recording.left_out = calls - len(recording)
        recording.sending = recording.duration = clock() - start
    progress(len(recording))
    keep(recording)
    return recording


async def _cancel(tasks: Collection[asyncio.Task[None]]) -> None:
    for task in tasks:
        task.cancel()
    if tasks:
        await asyncio.wait(tasks)
