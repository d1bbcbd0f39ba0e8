# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sends and times calls, either on a schedule (open loop) or each after the previous reply (closed loop).

Each call has three timestamps, in seconds since the start: intended, sent and done. Send lag (sent - intended) is the
delay before the request left. Service time (done - sent) is the latency of the call itself. Response time (done -
intended) is the latency for a user who arrived at the planned time. A closed loop has no schedule: a stalled server
also delays the next requests, so the percentiles hide the stall. A call is done when its whole reply has arrived; time
to first byte is not measured.

A fourth timestamp, ``ready``, is when the generator started the call. Any delay before that is the generator's fault.
After that, a request may still wait for the server: for a new connection, or for a free stream.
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

LEAD = 0.02  # seconds between calling open_loop() and offset 0, so that the first call is not late
WATCH_PERIOD = 0.25  # seconds between progress reports and checks for a stop
AGAIN = 0.01  # seconds to pause after a failed call, so that instant connection failures do not cause a busy loop
# A call skipped at the in-flight limit is blamed on the server if the oldest call has waited this many seconds.
UNANSWERED = 1.0
BATCH = 512  # calls that flush() converts at a time; larger batches would allocate new memory each time
EDGE = 0.1  # seconds of unstalled time that the generator needs to send a request or read a whole reply
CUT_OFF = "cut off: the phase ended before the reply came"
WRONG = "wrong reply"  # the prefix of the message for a call that was answered with a wrong reply


def describe_by_type(error: BaseException) -> str:
    """Return an error's message, or its type name if the message is empty. The default ``describe`` callback."""
    return str(error) or type(error).__name__


class Share(t.NamedTuple):
    """One generator's share of a schedule: every ``of``-th call, starting at index ``place``.

    ``start`` is the event loop time of offset 0.
    """

    place: int = 0
    of: int = 1
    start: float | None = None


ALL = Share()


class Recording:
    """The timestamps and outcome of every call, in order of completion. Stored in columns to save memory."""

    def __init__(self) -> None:
        self.index = array.array("l")  # the call's number in the schedule
        self.intended = array.array("d")
        self.ready = array.array("d")
        self.sent = array.array("d")
        self.done = array.array("d")
        self.outcome = array.array("l")  # 0 if answered, otherwise the index of the error message in `texts`
        self.texts = [""]
        self.failed = 0
        # The number and planned time of each call that was skipped because the server left earlier calls unanswered.
        self.unanswered: list[tuple[int, float]] = []
        self.refused = 0  # calls not sent because of the generator's own limit on outstanding calls
        self.left_out = 0  # calls not sent because the phase was stopped
        self.gave_up = False  # whether sending stopped early because the `hopeless` callback returned true
        self.began = 0.0  # the zero point of all timestamps, in event loop time
        self.origin = 0.0  # the zero point of all timestamps, in Unix time
        self.clock_error = 0.0  # maximum error of `origin` relative to the journal's clock, in seconds
        self.sending = 0.0  # seconds from the start until the last call was sent
        self.duration = 0.0
        # Answered closed-loop calls wait in this flat list (index, sent, done, index, ...) until flush() stores them.
        self.queued: list[float] = []
        self.replies = Replies()  # replies to answered LeanClient calls, kept for validation
        self._text_indexes: dict[str, int] = {}

    def add(
        self,
        index: int,
        intended: float,
        sent: float,
        done: float,
        failure: str | None = None,
        ready: float | None = None,
    ) -> None:
        """Record call number ``index``. ``failure`` is None if answered; ``ready`` is None if sent without waiting."""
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
        position = self._text_indexes.setdefault(failure, len(self.texts))
        if position == len(self.texts):
            self.texts.append(failure)
        return position

    def reject(self, failures: Mapping[int, str]) -> None:
        """Mark answered calls as failed. ``failures`` maps row numbers (not call numbers) to error messages."""
        for row, failure in failures.items():
            self.outcome[row] = self._count_failure(failure)

    def flush(self) -> None:
        """Move the queued calls into the columns in bulk, which is much faster than calling add() for each."""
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
        """The number of planned calls that were never sent."""
        return len(self.unanswered) + self.refused + self.left_out

    @property
    def unserved(self) -> int:
        """The number of calls that failed, timed out, or were not sent because the server was not answering."""
        return self.failed + len(self.unanswered)

    def only(self, wanted: Callable[[int], bool]) -> Recording:
        """Return a new recording with the calls whose number passes ``wanted``.

        Unsent calls are dropped, except those in ``unanswered``, which were skipped because the server was silent.
        """
        part = Recording()
        part.texts = self.texts
        part.began, part.sending, part.duration = self.began, self.sending, self.duration
        part.origin, part.gave_up = self.origin, self.gave_up
        part.unanswered = [one for one in self.unanswered if wanted(one[0])]
        columns = zip(self.index, self.intended, self.sent, self.done, self.outcome, self.ready, strict=True)
        for index, intended, sent, done, position, ready in columns:
            if wanted(index):
                part.add(index, intended, sent, done, ready=ready)
                part.outcome[-1] = position
                part.failed += bool(position)
        return part

    def answered(self) -> Recording:
        """Return a recording of only the calls that got a reply, right or wrong, all marked as successful."""
        if not self.unserved:
            return self
        part = Recording()
        part.began, part.origin, part.sending, part.duration = self.began, self.origin, self.sending, self.duration
        replied = {0, *(position for position, text in enumerate(self.texts) if text.startswith(WRONG))}
        columns = zip(self.index, self.intended, self.sent, self.done, self.outcome, self.ready, strict=True)
        for index, intended, sent, done, position, ready in columns:
            if position in replied:
                part.add(index, intended, sent, done, ready=ready)
        return part

    def errors(self) -> dict[str, int]:
        """Return the number of failed calls per error message, most frequent first. Wrong replies are included."""
        counts = Counter(position for position in self.outcome if position)
        return {self.texts[position]: times for position, times in counts.most_common()}

    def failures(self) -> dict[str, int]:
        """Return errors() without the wrong replies."""
        return {text: times for text, times in self.errors().items() if not text.startswith(WRONG)}

    def _latencies_from(self, starts: Sequence[float]) -> list[float]:
        rows = zip(starts, self.done, self.outcome, strict=True)
        return [(done - start) * 1e3 for start, done, position in rows if not position]

    def service_time(self) -> list[float]:
        """Return the service time (done - sent) of every answered call, in ms."""
        return self._latencies_from(self.sent)

    def response_time(self) -> list[float]:
        """Return the response time (done - intended) of every answered call, in ms."""
        return self._latencies_from(self.intended)

    def due(self) -> list[float]:
        """Return the time in seconds at which each planned call was due, in the same order as waits()."""
        return sorted([*self.intended, *(intended for _index, intended in self.unanswered)])

    def send_lag(self) -> list[float]:
        """Return the send lag (sent - intended) of every sent call, in ms."""
        return [(sent - intended) * 1e3 for intended, sent in zip(self.intended, self.sent, strict=True)]

    def own_lag(self) -> list[float]:
        """Return the part of each call's send lag that the generator caused (ready - intended), in ms."""
        return [(ready - intended) * 1e3 for intended, ready in zip(self.intended, self.ready, strict=True)]

    def waits(self, timeout: float, stalled: Callable[[float, float], float] | None = None) -> list[float]:
        """Return how long a user waited for each planned call, in ms, ordered by due time.

        A call that failed, or was not sent because the server was silent, counts as at least ``timeout`` seconds.

        ``stalled(begin, end)`` returns how long the generator was stalled in that period. If it is given, all delay
        that the generator may have added is subtracted: its send lag, and its stalls at either end of the call. If
        stalls took up half the timeout or more, a failure is not blamed on the server.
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
        """Yield ``(intended, sent, done, failure)`` for every call. ``failure`` is "" if the call was answered."""
        for intended, sent, done, position in zip(self.intended, self.sent, self.done, self.outcome, strict=True):
            yield intended, sent, done, self.texts[position]


def stalled_midway(stalled: Callable[[float, float], float], ready: float, done: float) -> float:
    """Return how many seconds the generator was stalled while a call was merely waiting for the server.

    Such stalls cannot have delayed the call. A stall counts if the generator ran for at least EDGE seconds both between
    the call's start and the stall, and between the stall and the call's end.
    """
    start, end = ready, done
    while start < end and (missing := EDGE - (start - ready - stalled(ready, start))) > 0:
        start += max(missing, EDGE / 10)
    while start < end and (missing := EDGE - (done - end - stalled(end, done))) > 0:
        end -= max(missing, EDGE / 10)
    return stalled(start, end) if start < end else 0.0


def merged(parts: Sequence[Recording], each: int, duration: float) -> Recording:
    """Merge the recordings of concurrent callers into one, in order of completion.

    The calls of part i are renumbered to start at ``i * each``.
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


class _Monitor:
    """A background task that reports progress and checks for a stop a few times a second, outside the timed path."""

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
        task = asyncio.create_task(self._poll(recording))
        try:
            yield
        finally:
            task.cancel()

    async def _poll(self, recording: Recording) -> None:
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


def _ignore(_done: object) -> None:
    return None


class _TimedCaller:
    """Makes calls and records their timestamps and outcomes. ``start`` is the zero point, in event loop time.

    If a call's awaitable has a ``sent_at`` attribute, that is when its request was sent, in event loop time. Otherwise
    the request counts as sent immediately.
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
        """Make and record call number ``index``, which was due at ``intended`` (by default, when it is sent).

        A LeanClient call (api.call.Call) starts the next call in ``following`` from its completion callback, as long as
        calls are sent immediately and succeed. Waking this task for each call would cost an event loop iteration.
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
                    # Reuse the callback: naming it here would create a reference cycle that keeps all replies alive.
                    reply.then = then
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
                    reply.cancel()  # does nothing unless this task was cancelled mid-call
            await reply
        except asyncio.CancelledError:
            failure = CUT_OFF
            raise
        except Exception as error:
            failure = self._describe(error)
            # Drop the traceback: its reference cycle would trigger garbage collection just when the server fails.
            error.__traceback__ = None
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
    progress: Callable[[int], None] = _ignore,
    keep: Callable[[Recording], None] = _ignore,
    describe: Callable[[BaseException], str] = describe_by_type,
) -> Recording:
    """Start ``call(index)`` at each offset (seconds, ascending), with at most ``outstanding`` calls in flight.

    Calls over that limit are skipped, not sent late. They count as unanswered if the server has been silent for a
    while, and as refused otherwise. With ``patient``, they wait and are sent late instead. After the last call, wait up
    to ``drain`` seconds for replies.

    Sending stops as soon as ``ended()`` or ``hopeless(recording)`` is true. ``keep`` receives the recording every
    WATCH_PERIOD and at the end, so that it can save new calls. Only the calls in ``share`` are sent.
    """
    recording = Recording()
    loop = asyncio.get_running_loop()
    clock = loop.time
    pending: dict[asyncio.Task[None], float] = {}  # task -> start time, oldest first
    watch = _Monitor(ended, progress, keep, hopeless)

    def forget(task: asyncio.Task[None]) -> None:
        pending.pop(task, None)

    async with watch.over(recording):
        start = recording.began = clock() + LEAD if share.start is None else share.start
        recording.origin = time.time() + start - clock()
        clocked = _TimedCaller(call, recording, start, describe)
        for index, offset in itertools.islice(enumerate(offsets), share.place, None, share.of):
            due = start + offset
            while (delay := due - clock()) > 0 and not watch.stop:  # noqa: ASYNC110 - waits for a time, not an event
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
            await asyncio.sleep(0)  # yield so that the task can send, even when we are behind schedule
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
    progress: Callable[[int], None] = _ignore,
    keep: Callable[[Recording], None] = _ignore,
    describe: Callable[[BaseException], str] = describe_by_type,
) -> Recording:
    """Run ``call(index)`` ``calls`` times, ``concurrency`` at a time, starting each call as soon as another ends.

    Once ``ended()`` is true, start no more calls and wait up to ``drain`` seconds for those in flight. ``keep`` works
    as in open_loop().
    """
    recording = Recording()
    clock = asyncio.get_running_loop().time
    watch = _Monitor(ended, progress, keep)

    def until_stop() -> Iterator[int]:
        for first in range(0, calls, BATCH):
            # Flush the recording later, so as not to delay the call that is being timed.
            asyncio.get_running_loop().call_soon(recording.flush)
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
        clocked = _TimedCaller(call, recording, start, describe)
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
