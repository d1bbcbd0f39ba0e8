# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sends and times calls, either on a schedule (open loop) or each after the previous reply (closed loop).

Each call has four timestamps, in seconds since the start:
    intended  when the call was scheduled
    ready     when the generator started the call; any delay up to this point is the generator's fault
    sent      when the request left, possibly after waiting for a new connection or a free stream
    done      when the whole reply had arrived; time to first byte is not measured

Three metrics are derived from them:
    send lag       sent - intended: the delay before the request left
    service time   done - sent: the latency of the call itself
    response time  done - intended: the latency for a user who arrived at the scheduled time

A closed loop has no schedule. A stalled server therefore delays the next requests too, and the percentiles hide the
stall.
"""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import time
import typing as t

from .recording import BATCH, CUT_OFF, Recording

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable, Collection, Iterator, Sequence

    Call = Callable[[int], Awaitable[object]]


LEAD = 0.02  # delay in seconds before an open-loop schedule starts, so that its first call is not late
WATCH_PERIOD = 0.25  # interval in seconds for reporting progress and checking for a stop request
# Seconds to pause after a failed call, so that instant connection failures do not cause a busy loop.
FAILURE_PAUSE = 0.01
# A skipped call is blamed on the server if the oldest call in flight has been waiting for this many seconds.
UNANSWERED = 1.0


def describe_by_type(error: BaseException) -> str:
    """Return an error's message, or its type name if the message is empty. The default ``describe`` callback."""
    return str(error) or type(error).__name__


class ScheduleShare(t.NamedTuple):
    """The subset of a schedule that one of several load generators sends.

    Attributes:
        place: This generator's zero-based index.
        of: The number of generators, n. Each generator sends every nth call, beginning at its own index.
        start: The event loop time at which the schedule begins.
    """

    place: int = 0
    of: int = 1
    start: float | None = None


ALL = ScheduleShare()
COLUMNS = ("origin_unix_s", "intended_s", "sent_s", "done_s", "error")


class _Monitor:
    """A background task that periodically reports progress and checks for a stop request, outside the timed code."""

    def __init__(
        self,
        should_stop: Callable[[], object],
        progress: Callable[[int], None],
        keep: Callable[[Recording], None],
        hopeless: Callable[[Recording], object] | None = None,
    ) -> None:
        self.stop = False
        self._keep = keep
        self._should_stop = should_stop
        self._hopeless = hopeless
        self._progress = progress

    @contextlib.asynccontextmanager
    async def watching(self, recording: Recording) -> AsyncIterator[None]:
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
            self.stop = recording.gave_up or bool(self._should_stop())
            self._progress(len(recording))
            self._keep(recording)
            await asyncio.sleep(WATCH_PERIOD)


def _ignore(*_arguments: object) -> None:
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

    async def make_call(
        self, index: int, intended: float | None = None, following: Iterator[int] | None = None
    ) -> None:
        """Send call number ``index`` and record its timing. ``intended`` is its scheduled time, if it has one.

        ``following`` yields the numbers of further calls to send back to back, and is used only with LeanClient.
        Each of these calls starts from the previous call's completion callback, which saves an event loop
        iteration. The chain ends when a call fails or could not be sent immediately.
        """
        call, clock, start, queued = self._call, self._clock, self._start, self._recording.queued
        keep_reply = self._recording.replies.keep
        ready = clock() - start
        reply: t.Any = None
        failure: str | None = None

        def send_next() -> None:
            nonlocal index, ready, reply, failure
            if chain.done():  # the task was cancelled
                return
            if reply.error is None and reply.sent_at is None and (next_index := next(numbers, None)) is not None:
                now = clock() - start
                queued.extend((index, ready, now))
                keep_reply(index, reply)
                index, ready = next_index, now
                try:
                    callback, reply = reply.then, call(index)
                    # Pass on the existing callback: naming send_next() here would create a cycle that leaks replies.
                    reply.then = callback
                    if not reply.over:
                        return
                except Exception as error:
                    failure = self._describe(error)
            chain.set_result(None)

        try:
            reply = call(index)
            if following and hasattr(reply, "then") and not reply.over:
                numbers, chain, reply.then = following, asyncio.get_running_loop().create_future(), send_next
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
            # Drop the traceback, whose reference cycle would cause garbage collection pauses during an outage.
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
    share: ScheduleShare = ALL,
    outstanding: int = 1000,
    patient: bool = False,
    drain: float = 10.0,
    ended: Callable[[], object] = _ignore,
    hopeless: Callable[[Recording], object] | None = None,
    progress: Callable[[int], None] = _ignore,
    keep: Callable[[Recording], None] = _ignore,
    describe: Callable[[BaseException], str] = describe_by_type,
) -> Recording:
    """Start ``call(index)`` at each time in ``offsets`` (seconds, ascending), without waiting for earlier replies.

    Return the recording of the calls.

    Args:
        share: The subset of the calls that this generator sends.
        outstanding: The maximum number of calls in flight. Calls over this limit are skipped. They are recorded as
            unanswered if the server has stalled, and as refused otherwise.
        patient: If true, calls over the limit are sent late instead of being skipped.
        drain: The seconds to wait for replies after the last call was sent.
        ended: A callback that returns true to stop sending early.
        hopeless: A callback that inspects the recording so far, and returns true to give up early.
        keep: A callback that saves new calls. It receives the recording periodically and at the end.
    """
    recording = Recording()
    loop = asyncio.get_running_loop()
    clock = loop.time
    pending: dict[asyncio.Task[None], float] = {}  # task -> start time, oldest first
    monitor = _Monitor(ended, progress, keep, hopeless)

    async with monitor.watching(recording):
        start = recording.began = clock() + LEAD if share.start is None else share.start
        recording.origin = time.time() + start - clock()
        caller = _TimedCaller(call, recording, start, describe)
        for index, offset in itertools.islice(enumerate(offsets), share.place, None, share.of):
            due_at = start + offset
            while (delay := due_at - clock()) > 0 and not monitor.stop:  # noqa: ASYNC110 - waits for a time
                await asyncio.sleep(min(delay, WATCH_PERIOD))
            while patient and len(pending) >= outstanding and not monitor.stop:
                await asyncio.wait(pending, timeout=WATCH_PERIOD, return_when=asyncio.FIRST_COMPLETED)
            if monitor.stop:
                recording.left_out = len(range(index, len(offsets), share.of))
                break
            if len(pending) >= outstanding:
                if clock() - next(iter(pending.values())) >= min(UNANSWERED, drain / 2):
                    recording.unanswered.append((index, offset))
                else:
                    recording.refused += 1
                await asyncio.sleep(0)
                continue
            task = loop.create_task(caller.make_call(index, offset))
            pending[task] = clock()
            task.add_done_callback(pending.pop)
            await asyncio.sleep(0)  # yield so that the task can send, even when we are behind schedule
        recording.sending = clock() - start
        drain_end = clock() + drain
        while pending and clock() < drain_end:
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
    ended: Callable[[], object] = _ignore,
    progress: Callable[[int], None] = _ignore,
    keep: Callable[[Recording], None] = _ignore,
    describe: Callable[[BaseException], str] = describe_by_type,
) -> Recording:
    """Send a fixed number of calls, ``concurrency`` at a time, starting each call as soon as another ends.

    Return the recording of the calls.

    When the ``ended`` callback returns true, stop sending and wait up to ``drain`` seconds for the calls in flight. The
    ``keep`` callback receives the recording periodically and at the end, so that it can save new calls.
    """
    recording = Recording()
    clock = asyncio.get_running_loop().time
    monitor = _Monitor(ended, progress, keep)

    def until_stop() -> Iterator[int]:
        for batch_start in range(0, calls, BATCH):
            # Defer the flush to the next event loop iteration, so that it does not delay the call being timed.
            asyncio.get_running_loop().call_soon(recording.flush)
            for index in range(batch_start, min(batch_start + BATCH, calls)):
                if monitor.stop:
                    return
                yield index

    indices = until_stop()

    async def worker() -> None:
        for index in indices:
            await caller.make_call(index, following=indices)
            if recording.outcome[-1]:
                await asyncio.sleep(FAILURE_PAUSE)

    async with monitor.watching(recording):
        start = recording.began = clock()
        recording.origin = time.time()
        caller = _TimedCaller(call, recording, start, describe)
        pending = {asyncio.ensure_future(worker()) for _worker in range(min(concurrency, calls))}
        drain_end = None
        while pending:
            _done, pending = await asyncio.wait(pending, timeout=WATCH_PERIOD)
            if monitor.stop:
                drain_end = drain_end or clock() + drain
                if clock() >= drain_end:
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
