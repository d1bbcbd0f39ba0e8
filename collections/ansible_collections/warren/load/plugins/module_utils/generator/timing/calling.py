# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Send timed calls to one manager and summarize them. Shared by the latency and throughput phases."""

from __future__ import annotations

import bisect
import contextlib
import dataclasses
import functools
import heapq
import itertools
import math
import statistics
import typing as t
from collections import Counter

from ...api import call_times
from ...api.cluster import ENQUEUE_SLACK, ENQUEUE_TIMEOUT
from ...api.errors import TIMEOUT, WarrenError, having, is_transient, text_of
from ...api.timers import periods
from ...records import defaults
from ...records.measurements.calls import (
    CallStatistics,
    LatencyResult,
    MethodCalls,
    PeriodicStall,
    RateCalls,
    SlowCall,
    SlowSpan,
    Window,
)
from ...records.record import ABSENT, NULL
from ...records.run_names import run_id_of, seed_of
from ...stats import stalls as server_stalls
from ...stats.summaries import latency_summary, number, summary
from ..engine import calls as engine
from ..engine.arrivals import RISING, parts, schedule_duration
from ..engine.generator_audit import Stalls
from ..polling.observing import check_positive, check_run_id, most_frequent
from .methods import DEFAULT, WRITES, Mix, parse_mix, requests, shuffled_methods

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable, Collection, Sequence

    from ...api.client import Client
    from ...api.cluster import Cluster
    from ..engine.recording import Recording
    from ..engine.reporter import Reporter
    from ..polling.retries import Retries

LEADER_PATIENCE = 15.0  # seconds to wait for a leader to be found
# Extra seconds allowed, on top of 5 % of the planned duration, before the load generator counts as behind schedule.
LATE_SLACK_SECONDS = 1.0
# Give up once this fraction of the planned calls has failed or gone unanswered, because p95 and p99 can no longer pass.
GIVE_UP_FRACTION = 0.2
# A measurement must last at least this fraction of the required duration. The margin allows for rounded call rates.
TOLERANCE = 0.98
COLUMNS = (*engine.COLUMNS, "method")
# TAIL is the fraction of calls treated as the slowest. It is large enough to cover p99's confidence interval.
# TAIL_SPANS is the maximum number of periods with slow calls that slow_spans() returns.
TAIL, TAIL_SPANS = 0.02, 30
SLOWEST = 10  # number of slowest calls that are listed in the results
GAVE_UP = "the verdict was already certain (to send all calls anyway, set warren_load_give_up=false)"
TRIES = 3  # attempts for each setup call, such as warming up a connection


@dataclasses.dataclass(frozen=True)
class CallOptions:
    """The options shared by the modules that time calls: which methods to call, on what schedule, and on which manager.

    Times are in seconds. ``window`` is the minimum measurement duration that covers all of the server's periodic work.
    ``clock_factor`` is the factor by which the server's timers are sped up.

    Measuring starts after ``calibration`` seconds of calls to a no-op server and ``warm_up`` seconds of uncounted
    calls. If ``give_up`` is true, sending stops once so many calls have failed that the run is certain to fail.
    """

    run_id: str
    methods: list[str] = dataclasses.field(default_factory=lambda: [DEFAULT])
    arrivals: str = defaults.LATENCY_ARRIVALS
    seed: int | None = None
    window: float = 60.0
    clock_factor: float = defaults.CLOCK_FACTOR
    calibration: float = 0.0
    warm_up: float = 0.0
    give_up: bool = defaults.GIVE_UP
    outstanding: int = 1000
    timeout: float = 10.0
    manager: str | None = None
    shares_host_with: list[str] = dataclasses.field(default_factory=list)

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(
            outstanding=self.outstanding, timeout=self.timeout, window=self.window, clock_factor=self.clock_factor
        )
        for name, seconds in (("calibration", self.calibration), ("warm_up", self.warm_up)):
            if not 0 <= seconds < math.inf:
                raise ValueError(f"{name}: {seconds} must be 0 s or more")
        try:
            parse_mix(self.methods)
        except ValueError as error:
            raise ValueError(f"methods: {error}") from error

    @property
    def drawn_from(self) -> int:
        """The random seed for the calls' timing and order: ``seed`` if given, else a hash of the run id."""
        return seed_of(self.run_id, self.seed)


async def find_manager(cluster: Cluster, name: str | None) -> tuple[str, Client]:
    """Return the name and client of the manager to measure (default: the leader). Raise ValueError if unavailable."""
    if name is None:
        return await cluster.leader(LEADER_PATIENCE)
    if name in cluster.clients:
        return name, cluster.clients[name]
    raise ValueError(f"manager: {name} is not one of {', '.join(cluster.clients)}, or does not answer")


def describe(error: BaseException) -> str:
    """Return the error message to record for a failed call."""
    return text_of(error) if isinstance(error, WarrenError) else str(WarrenError(str(error), type(error).__name__))


async def encoded_requests(client: Client, run_id: str, mix: Mix) -> dict[str, list[bytes]]:
    """Encode the requests for the run's services. Raise ValueError if a method needs a service and there is none."""
    earlier_updates: list[list[bytes]] = []
    # Repeat the list call until its reply is usable.
    # One wrong service list must not fail the phase, or make UpdateService write a wrong replica count.
    for _attempt in range(TRIES):
        services = (await client.call("ListServices")).services
        encoded = requests(run_id, [service for service in services if run_id_of(service.name) == run_id])
        lacking = [name for name in mix if not encoded[name]]
        if not lacking and ("UpdateService" not in mix or encoded["UpdateService"] in earlier_updates):
            break
        earlier_updates.append(encoded["UpdateService"])
    if lacking:
        raise ValueError(
            f"methods: {lacking[0]} needs a service of run {run_id}; create a service first, or leave this method out"
        )
    return encoded


async def _first_reply(call: Callable[[], Awaitable[bytes]], retries: Retries) -> bytes:
    """Return the first successful reply in TRIES attempts, so that a server that refuses some calls can be measured."""
    for _refused in range(TRIES - 1):
        try:
            return await retries(call)
        except WarrenError as error:
            if is_transient(error):  # retries() has already retried this error until it gave up
                raise
    return await retries(call)


class PlannedCalls:
    """A planned sequence of calls to a mix of RPC methods. All requests are encoded and shuffled in advance.

    ``encoded`` holds each method's encoded requests. The ``through()`` method opens the connection, and sets these
    attributes: ``reply_bytes`` is the size of the first method's reply, ``streams`` is the server's limit on
    concurrent calls per connection, and ``closed`` counts the connections that the server closed, by reason.
    """

    def __init__(self, mix: Mix, calls: int, seed: int, encoded: dict[str, list[bytes]]) -> None:
        self.mix = mix
        self.plan = shuffled_methods(mix, calls, seed)
        self.reply_bytes = 0
        self.streams = 0
        self.closed = Counter[str]()
        self.excused: set[int] = set()  # the numbers of the calls that are not judged, because a fault affected them
        self.reconnect: Callable[[], None] = lambda: None
        request_cycles = {name: itertools.cycle(encoded[name]) for name in mix}
        self._requests = [next(request_cycles[name]) for name in self.plan]
        self._first_request = {name: encoded[name][0] for name in mix}

    @contextlib.asynccontextmanager
    async def through(
        self, client: Client, timeout: float, retries: Retries
    ) -> AsyncIterator[Callable[[int], Awaitable[object]]]:
        """Connect, warm up with one untimed call per method, and yield a function that sends the call at an index."""
        async with contextlib.AsyncExitStack() as stack:
            lean = await retries(lambda: stack.enter_async_context(client.lean()))
            senders = {name: lean.raw(name, timeout) for name in self.mix}
            replies = [
                await _first_reply(functools.partial(send, self._first_request[name]), retries)
                for name, send in senders.items()
            ]
            self.reply_bytes, self.streams = len(replies[0]), lean.streams
            self.reconnect = lean.reconnect
            plan, encoded = [senders[name] for name in self.plan], self._requests

            def call(index: int) -> Awaitable[object]:
                return plan[index](encoded[index])

            yield call
            self.closed.update(lean.closed)

    def closings(self) -> list[str]:
        """Return messages that say why, and how often, the server closed the connection.

        A closed connection delays calls, but does not make them fail.
        """
        counts = self.closed.most_common()
        return [f"{why} {'once' if times == 1 else f'{times} times'} while calls were made" for why, times in counts]

    def tally(self, *recordings: Recording, judged: bool = False) -> None:
        """Add the recorded calls to the run's per-RPC statistics.

        Pass ``judged=True`` if an objective already checks these calls for errors.
        """
        for recording, name in itertools.product(recordings, self.mix):
            method_calls = (
                recording if len(self.mix) == 1 else recording.only(functools.partial(self._is_call_of, name))
            )
            tally(name, method_calls, judged=judged)

    def _is_call_of(self, name: str, index: int) -> bool:
        return self.plan[index % len(self.plan)] == name

    def slowest(self, recording: Recording) -> list[SlowCall]:
        """Return the calls with the longest response times, for ``latency.slowest`` in the results."""
        return slowest_calls(recording, lambda index: self.plan[index])

    def by_method(
        self,
        recording: Recording,
        options: CallOptions,
        seconds: float | None,
        stalls: Stalls | None = None,
        excused: float = 0.0,
    ) -> list[MethodCalls]:
        """Summarize the calls of each method, for ``latency.methods`` in the results.

        ``seconds`` is the planned duration of an open loop, or None for a closed loop.
        """
        rows = []
        counts = Counter(name for index, name in enumerate(self.plan) if index not in self.excused)
        for name in self.mix:
            method_calls = recording.only(lambda index, name=name: self.plan[index] == name)  # type: ignore[misc]
            if seconds is None:
                times = summarize_calls(method_calls, counts[name], timeout=options.timeout, planned=False)
            else:
                times = summarize_open_loop(
                    method_calls, counts[name], _covered_seconds(recording, seconds), options, stalls, excused
                )
            row = MethodCalls(method=name, write=name in WRITES, response_time=times.response_time)
            row.update(_statistics(times))
            row.slow_spans = slow_spans(method_calls) if len(self.mix) > 1 else ABSENT
            rows.append(row)
        return rows

    def by_rate(
        self, recording: Recording, options: CallOptions, rate: float, offsets: Sequence[float], stalls: Stalls
    ) -> list[RateCalls]:
        """Summarize the calls per method and per rate step, for a load whose rate rises to a peak of ``rate``.

        The list is reported as ``latency.rates``. It is empty if the rate is constant.
        """
        rows = []
        spans = parts(options.arrivals, rate, schedule_duration(options.arrivals, rate, len(offsets)))
        for name, span in itertools.product(self.mix, spans):
            due_indexes = range(bisect.bisect_left(offsets, span.begin), bisect.bisect_left(offsets, span.end))
            method_indexes = {index for index in due_indexes if self.plan[index] == name} - self.excused
            times = summarize_calls(
                recording.only(method_indexes.__contains__), len(method_indexes), timeout=options.timeout, stalls=stalls
            )
            row = RateCalls(method=name, low=span.low, high=span.high, seconds=span.end - span.begin)
            row.update(_statistics(times))
            row.response_time = times.response_time
            rows.append(row)
        return rows

    async def settle(self, reporter: Reporter, *recordings: Recording) -> None:
        """Wait until any unanswered write can no longer take effect, so that it is not applied after the cleanup."""
        if any(recording.failed for recording in recordings) and any(name in WRITES for name in self.mix):
            await reporter.pause(ENQUEUE_TIMEOUT + ENQUEUE_SLACK)


def _statistics(calls: LatencyResult) -> CallStatistics:
    return CallStatistics(
        calls=calls.calls,
        ok=calls.ok,
        errors=calls.errors,
        error_count=calls.error_count,
        service_time=calls.service_time,
        server_time=calls.server_time,
    )


def tally(method: str, recording: Recording, *, judged: bool) -> None:
    """Add the recorded calls of one RPC method to the run's per-RPC statistics.

    Pass ``judged=True`` if an objective already checks these calls for errors.
    """
    call_times.current().add_many(method, recording.answered().service_time(), recording.call_errors(), judged=judged)


def summarize_open_loop(
    recording: Recording,
    calls: int,
    seconds: float,
    options: CallOptions,
    paused: Stalls | None = None,
    excused: float = 0.0,
) -> LatencyResult:
    """Summarize the open-loop calls that were scheduled over ``seconds``, and detect periodic server stalls.

    ``paused`` holds the periods in which the load generator itself stalled. If the measurement was too short, p99 and
    p999 are marked as incomplete. If the rate was rising, the response times are excluded from judging, because the
    limits assume a constant rate. ``excused`` is how many of the seconds are left out because of a fault.
    """
    answered, seconds = recording.answered(), _covered_seconds(recording, seconds)
    due_times, waits = answered.due(), answered.waits(options.timeout)
    ends = [start + wait / 1e3 for start, wait in zip(due_times, waits, strict=True)]
    cycle = server_stalls.cycle(server_stalls.stalls(due_times, ends), seconds, periods(options.clock_factor))
    regular = cycle.calls if cycle is not None and cycle.steady else ()
    measured = summarize_calls(recording, calls, timeout=options.timeout, stalls=paused, regular=regular)
    # Divide by at least the planned duration, because the last call is sent before the schedule ends.
    if recording.sending:
        sending = max(max(recording.sending, seconds) - excused, 1e-6)
        measured.rate_achieved = number(len(answered) / sending, "1/s", len(answered))
    seconds = max(0.0, seconds - excused)
    enough = seconds >= TOLERANCE * options.window
    coverage = f"over {seconds:.3g} s" + ("" if enough else f" of the {options.window:g} s required")
    for tail in (measured.response_time.p99, measured.response_time.p999):
        if tail.value is not None:
            tail.coverage, tail.complete = coverage, enough
    if options.arrivals in RISING:
        for figure in measured.response_time.statistics.values():
            figure.unjudged = "the call rate was rising, but the limit is for a constant rate"
    return measured | LatencyResult(
        window=Window(seconds=seconds, needed=options.window, enough=enough, sees=coverage),
        stalls=NULL if cycle is None else _stall_summary(cycle, waits),
        slow_spans=slow_spans(recording),
    )


def slow_spans(recording: Recording) -> list[SlowSpan]:
    """Return the periods in which the slowest calls were in flight, in Unix time. Overlapping periods are merged."""
    calls = zip(recording.intended, recording.done, strict=True)
    slowest = heapq.nlargest(math.ceil(TAIL * len(recording)), calls, key=lambda call: call[1] - call[0])
    spans: list[tuple[float, float, int]] = []
    for due, done in sorted(slowest):
        start, end, count = spans.pop() if spans and due <= spans[-1][1] else (due, done, 0)
        spans.append((start, max(end, done), count + 1))
    fullest_spans = heapq.nlargest(TAIL_SPANS, spans, key=lambda span: (span[2], span[1] - span[0]))
    return [
        SlowSpan(start=round(recording.origin + start, 3), end=round(recording.origin + end, 3), calls=count)
        for start, end, count in sorted(fullest_spans)
    ]


def slowest_calls(recording: Recording, method: Callable[[int], str]) -> list[SlowCall]:
    """Return the few calls with the longest response times. ``method`` maps a call's index to its method name."""
    columns = (recording.index, recording.intended, recording.done, recording.outcome)
    slowest = heapq.nlargest(SLOWEST, zip(*columns, strict=True), key=lambda call: call[2] - call[1])
    return [
        SlowCall(
            due=round(recording.origin + intended, 3),
            waited=round((done - intended) * 1e3, 3),
            method=method(index),
            error=recording.texts[error_index],
        )
        for index, intended, done, error_index in slowest
    ]


def _stall_summary(cycle: server_stalls.Cycle, waits: Sequence[float]) -> PeriodicStall:
    stalled_waits = [wait for index, wait in enumerate(waits) if index in cycle.calls]
    other_waits = [wait for index, wait in enumerate(waits) if index not in cycle.calls]
    usual_wait = statistics.median(other_waits) if other_waits else 0.0
    return PeriodicStall(
        period=cycle.period,
        length=cycle.length,
        first=cycle.first,
        slower=statistics.median(stalled_waits) / usual_wait if usual_wait else None,
        seen=cycle.seen,
        cycles=cycle.cycles,
    )


def _covered_seconds(recording: Recording, seconds: float) -> float:
    """Return how many of the planned ``seconds`` the calls covered, which is less if the phase ended early."""
    return max(recording.due(), default=0.0) if recording.left_out else seconds


def summarize_calls(
    recording: Recording,
    calls: int,
    *,
    timeout: float = CallOptions.timeout,
    stalls: Stalls | None = None,
    planned: bool = True,
    regular: Collection[int] = (),
) -> LatencyResult:
    """Return the call counts, achieved rate and latency statistics of a recording.

    ``calls`` is the number of calls that were planned. ``regular`` holds the indexes of the calls that were delayed
    by a periodic server stall. Pass ``planned=False`` for a closed loop. Only service time is then reported, because
    a stalled server also delays the sending of requests.

    Latencies cover every answered call, even if the reply was wrong; see latency_summary(). The result's
    ``server_time`` is a lower bound on the response time: it excludes the load generator's delay, and counts unsent
    calls as taking no time.
    """
    replied, errors = recording.answered(), Counter(recording.call_errors())
    answered = len(replied)
    withheld = max(0, calls - len(recording) - len(recording.unanswered))
    # If the generator gave up because the server failed too many calls, the unsent calls are blamed on the server.
    held_back = 0 if recording.gave_up else withheld
    missing = max(0, calls - answered - held_back)
    response_time: list[float] = []
    server_time: list[float] = []
    if planned:
        response_time = replied.waits(timeout)
        server_time = replied.waits(timeout, (stalls or Stalls()).within) + [0.0] * held_back
    sending_seconds = recording.sending
    return LatencyResult(
        calls=calls,
        ok=answered,
        errors=most_frequent(errors),
        timeouts=having(TIMEOUT, most_frequent(errors)),
        error_count=errors.total(),
        unsent=recording.unsent,
        withheld=withheld,
        rate_achieved=number(answered / sending_seconds if sending_seconds else None, "1/s", answered),
        send_lag=summary(recording.send_lag() if planned else [], "ms"),
        service_time=latency_summary(replied.service_time(), missing),
        response_time=latency_summary(response_time, missing, regular),
        server_time=latency_summary(server_time, missing, regular),
        duration=recording.duration,
    )


def give_up_predicate(calls: int) -> Callable[[Recording], bool]:
    """Return a predicate that is true once so many calls have failed or gone unanswered that the verdict is certain."""
    return lambda recording: recording.unserved >= max(1.0, GIVE_UP_FRACTION * calls)


def shortfall(recording: Recording, offsets: Sequence[float]) -> str:
    """Return a message if the generator skipped planned calls or sent them late, else "".

    ``offsets`` holds the planned send time of each call, in seconds from the start.
    """
    withheld = recording.refused + recording.left_out
    if recording.gave_up:
        return (
            f"{withheld} of {len(offsets)} planned calls were not sent, because {recording.unserved} earlier calls "
            "had already failed"
        )
    if withheld:
        return f"{withheld} of {len(offsets)} planned calls were not sent, for reasons unrelated to the server"
    planned_seconds = offsets[-1]
    if recording.sending > 1.05 * planned_seconds + LATE_SLACK_SECONDS:
        return f"{len(offsets)} calls planned for {planned_seconds:.1f} s were sent in {recording.sending:.1f} s"
    return ""


def describe_mix(calls: PlannedCalls) -> LatencyResult:
    """Return the called methods, their weights and the reply size, for the results."""
    return LatencyResult(method="+".join(calls.mix), mix=calls.mix, reply_bytes=calls.reply_bytes)
