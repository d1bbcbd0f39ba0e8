# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Many clocked calls to one manager, and what they add up to: what the phases latency and throughput share."""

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
import zlib
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.api.cluster import ENQUEUE_SLACK, ENQUEUE_TIMEOUT
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError, is_transient
from ansible_collections.warren.load.plugins.module_utils.api.run_names import run_id_of
from ansible_collections.warren.load.plugins.module_utils.api.timers import periods
from ansible_collections.warren.load.plugins.module_utils.engine import calls as engine
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import RISING, lasting, parts
from ansible_collections.warren.load.plugins.module_utils.engine.generator_audit import Stalls
from ansible_collections.warren.load.plugins.module_utils.stats import stalls as server_stalls
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import censored, number, summary

from .methods import DEFAULT, WRITES, Mix, interleaved, joined, parse_mix, requests
from .observing import check_positive, check_run_id, most_frequent

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable, Collection, Sequence

    from ansible_collections.warren.load.plugins.module_utils.api.client import Client
    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.calls import Recording
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

    from .retries import Retries

LEADER_PATIENCE = 15.0  # seconds
LATE = 1.0  # seconds; a plan that is over so much later was not kept
HOPELESS = 0.2  # of the planned calls; with so many of them unserved, no other call can bring p95 and p99 back
TOLERANCE = 0.98  # of the window that is needed: rates are rounded
COLUMNS = (*engine.COLUMNS, "method")
_OF_A_PART = ("calls", "ok", "errors", "error_count", "service_time", "response_time", "server_time")
TAIL, TAIL_SPANS = 0.02, 30  # the share of calls that holds the lower bound of a p99, and how many spans of it are kept
SLOWEST = 10  # calls whose moments are in the results
GAVE_UP = "the verdict was already certain (to send all calls anyway, set warren_load_give_up=false)"
TRIES = 3  # of the call that warms a connection


@dataclasses.dataclass(frozen=True)
class CallOptions:
    """What is called, by which plan, and where; ``timeout`` in s. The options of doc fragment calls.

    Less than ``window`` seconds do not see all that the server does regularly; ``clock_factor`` is that of its timers.
    Before them come ``calibration`` seconds of calls to a server that does nothing, and ``warm_up`` seconds of calls
    that do not count. ``give_up``: planned calls stop once so many have failed that the outcome is certain.
    """

    run_id: str
    methods: list[str] = dataclasses.field(default_factory=lambda: [DEFAULT])
    arrivals: str = "poisson"
    seed: int | None = None
    window: float = 60.0
    clock_factor: float = 1.0
    calibration: float = 0.0
    warm_up: float = 0.0
    give_up: bool = True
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
        """The seed of the calls' moments and order: the one that is given, or else the run's own."""
        return zlib.crc32(self.run_id.encode()) if self.seed is None else self.seed


async def find_manager(cluster: Cluster, name: str | None) -> tuple[str, Client]:
    """The manager to measure, by default the leader; ValueError for one that is not there."""
    if name is None:
        return await cluster.leader(LEADER_PATIENCE)
    if name in cluster.clients:
        return name, cluster.clients[name]
    raise ValueError(f"manager: {name} is not one of {', '.join(cluster.clients)}, or does not answer")


def describe(error: BaseException) -> str:
    """A failed call's text."""
    return str(error if isinstance(error, WarrenError) else WarrenError(str(error), type(error).__name__))


async def encoded_requests(client: Client, run_id: str, mix: Mix) -> dict[str, list[bytes]]:
    """Requests for a mix, about the services of the run; ValueError where a method needs one and there is none."""
    updates: list[list[bytes]] = []
    # One wrong list must neither end the phase, nor make UpdateService write a wrong number of replicas.
    for _attempt in range(TRIES):
        services = (await client.call("ListServices")).services
        encoded = requests(run_id, [one for one in services if run_id_of(one.name) == run_id])
        lacking = [name for name in mix if not encoded[name]]
        if not lacking and ("UpdateService" not in mix or encoded["UpdateService"] in updates):
            break
        updates.append(encoded["UpdateService"])
    if lacking:
        raise ValueError(
            f"methods: {lacking[0]} needs a service of run {run_id}; create a service first, or leave this method out"
        )
    return encoded


async def _tried(call: Callable[[], Awaitable[t.Any]], retries: Retries) -> t.Any:
    """The first reply in TRIES calls: a server that refuses some of them is measured, one that refuses all is not."""
    for _refused in range(TRIES - 1):
        try:
            return await retries(call)
        except WarrenError as error:
            if is_transient(error):  # it was repeated for as long as there was hope
                raise
    return await retries(call)


class Calls:
    """Calls of a mix of methods, planned before the first is sent: all requests are encoded, their order is drawn.

    ``encoded`` is what encoded_requests() gave; ``reply_bytes`` becomes the length of the first method's reply,
    ``streams`` how many calls the server takes at a time on a connection, and ``closed`` counts why the server closed
    connections meanwhile.
    """

    def __init__(self, mix: Mix, calls: int, seed: int, encoded: dict[str, list[bytes]]) -> None:
        self.mix = mix
        self.plan = interleaved(mix, calls, seed)
        self.reply_bytes = 0
        self.streams = 0
        self.closed = Counter[str]()
        turns = {name: itertools.cycle(encoded[name]) for name in mix}
        self._requests = [next(turns[name]) for name in self.plan]
        self._first = {name: encoded[name][0] for name in mix}

    @contextlib.asynccontextmanager
    async def through(
        self, client: Client, timeout: float, retries: Retries
    ) -> AsyncIterator[Callable[[int], Awaitable[object]]]:
        """``call(index)`` over a new connection, which is warm: each method has been called once, before any clock."""
        async with contextlib.AsyncExitStack() as stack:
            lean = await retries(lambda: stack.enter_async_context(client.lean()))
            ways = {name: lean.raw(name, timeout) for name in self.mix}
            replies = [await _tried(functools.partial(way, self._first[name]), retries) for name, way in ways.items()]
            self.reply_bytes, self.streams = len(replies[0]), lean.streams
            plan, encoded = [ways[name] for name in self.plan], self._requests

            def call(index: int) -> Awaitable[object]:
                return plan[index](encoded[index])

            yield call
            self.closed.update(lean.closed)

    def closings(self) -> list[str]:
        """Sentences on connections that the server closed: no call fails of that, but some had to wait."""
        counts = self.closed.most_common()
        return [f"{why} {'once' if times == 1 else f'{times} times'} while calls were made" for why, times in counts]

    def slowest(self, recording: Recording) -> list[dict[str, t.Any]]:
        """The calls that were waited for longest, as ``latency.slowest`` in the results."""
        return slowest_calls(recording, lambda index: self.plan[index])

    def by_method(
        self, recording: Recording, options: CallOptions, seconds: float | None, stalls: Stalls | None = None
    ) -> list[dict[str, t.Any]]:
        """What became of each method's calls, as ``latency.methods`` in the results; see of_plan().

        ``seconds`` is None where they were not planned.
        """
        found = []
        counts = Counter(self.plan)
        for name in self.mix:
            part = recording.only(lambda index, name=name: self.plan[index] == name)  # type: ignore[misc]
            if seconds is None:
                times = totals(part, counts[name], timeout=options.timeout, planned=False)
            else:
                times = of_plan(part, counts[name], _seen(recording, seconds), options, stalls)
            row = {"method": name, "write": name in WRITES} | {key: times[key] for key in _OF_A_PART}
            found.append(row | ({"slow_spans": slow_spans(part)} if len(self.mix) > 1 else {}))
        return found

    def by_rate(
        self, recording: Recording, options: CallOptions, rate: float, offsets: Sequence[float], stalls: Stalls
    ) -> list[dict[str, t.Any]]:
        """What became of each method's calls at each rate, as ``latency.rates``; nothing where it is steady.

        ``rate`` is the highest.
        """
        found = []
        spans = parts(options.arrivals, rate, lasting(options.arrivals, rate, len(offsets)))
        for name, span in itertools.product(self.mix, spans):
            due = range(bisect.bisect_left(offsets, span.begin), bisect.bisect_left(offsets, span.end))
            wanted = {index for index in due if self.plan[index] == name}
            times = totals(recording.only(wanted.__contains__), len(wanted), timeout=options.timeout, stalls=stalls)
            row = {"method": name, "low": span.low, "high": span.high, "seconds": span.end - span.begin}
            found.append(row | {key: times[key] for key in _OF_A_PART})
        return found

    def rows(self, recording: Recording) -> list[tuple[t.Any, ...]]:
        """Deprecated, use samples.calls_into(): ``(intended, sent, done, failure, method)`` of every call."""
        return [(*row, self.plan[index]) for row, index in zip(recording.rows(), recording.index, strict=True)]

    async def settle(self, reporter: Reporter, *recordings: Recording) -> None:
        """Where a write got no answer, wait until it can no longer take effect: cleanup must not come before it."""
        if any(one.failed for one in recordings) and any(name in WRITES for name in self.mix):
            await reporter.pause(ENQUEUE_TIMEOUT + ENQUEUE_SLACK)


def of_plan(
    recording: Recording, calls: int, seconds: float, options: CallOptions, paused: Stalls | None = None
) -> dict[str, t.Any]:
    """What calls add up to that were planned over so many seconds, and what of the server's clock they saw.

    ``paused``: when the generator stood still. Of a window that is too short the tail is not known, whatever the calls
    say. Where their rate rose, no limit is for all of them.
    """
    starts, seconds = recording.due(), _seen(recording, seconds)
    waits = recording.waits(options.timeout)
    ends = [start + wait / 1e3 for start, wait in zip(starts, waits, strict=True)]
    cycle = server_stalls.cycle(server_stalls.stalls(starts, ends), seconds, periods(options.clock_factor))
    regular = cycle.calls if cycle is not None and cycle.steady else ()
    found = totals(recording, calls, timeout=options.timeout, stalls=paused, regular=regular)
    if recording.sending:  # the last call is sent before its share of the time is over
        found["rate_achieved"] = number(found["ok"] / max(recording.sending, seconds), "1/s", found["ok"])
    enough = seconds >= TOLERANCE * options.window
    sees = f"over {seconds:.3g} s" + ("" if enough else f" of the {options.window:g} s required")
    for tail in ("p99", "p999"):
        if found["response_time"][tail]["value"] is not None:
            found["response_time"][tail] |= {"coverage": sees, "complete": enough}
    if options.arrivals in RISING:
        for one in found["response_time"].values():
            one["unjudged"] = "the call rate was rising, but the limit is for a constant rate"
    return {
        **found,
        "window": {"seconds": seconds, "needed": options.window, "enough": enough, "sees": sees},
        "stalls": None if cycle is None else _stalls(cycle, waits),
        "slow_spans": slow_spans(recording),
    }


def slow_spans(recording: Recording) -> list[dict[str, t.Any]]:
    """When the slowest calls were under way, as ``{start, end, calls}`` in Unix s. Overlapping calls share a span."""
    calls = zip(recording.intended, recording.done, strict=True)
    slowest = heapq.nlargest(math.ceil(TAIL * len(recording)), calls, key=lambda call: call[1] - call[0])
    spans: list[tuple[float, float, int]] = []
    for due, done in sorted(slowest):
        start, end, count = spans.pop() if spans and due <= spans[-1][1] else (due, done, 0)
        spans.append((start, max(end, done), count + 1))
    kept = heapq.nlargest(TAIL_SPANS, spans, key=lambda span: (span[2], span[1] - span[0]))
    return [
        {"start": round(recording.origin + start, 3), "end": round(recording.origin + end, 3), "calls": count}
        for start, end, count in sorted(kept)
    ]


def slowest_calls(recording: Recording, method: Callable[[int], str]) -> list[dict[str, t.Any]]:
    """The SLOWEST longest waits. ``method`` names the method of a call, given its index in the plan."""
    columns = (recording.index, recording.intended, recording.done, recording.outcome)
    found = heapq.nlargest(SLOWEST, zip(*columns, strict=True), key=lambda call: call[2] - call[1])
    return [
        {
            "due": round(recording.origin + intended, 3),
            "waited": round((done - intended) * 1e3, 3),
            "method": method(index),
            "error": recording.texts[position],
        }
        for index, intended, done, position in found
    ]


def _stalls(cycle: server_stalls.Cycle, waits: Sequence[float]) -> dict[str, t.Any]:
    """What is told of a cycle. ``slower``: how many times longer calls within its stalls took than the others did."""
    within = [wait for index, wait in enumerate(waits) if index in cycle.calls]
    others = [wait for index, wait in enumerate(waits) if index not in cycle.calls]
    usual = statistics.median(others) if others else 0.0
    return {
        "period": cycle.period,
        "length": cycle.length,
        "first": cycle.first,
        "slower": statistics.median(within) / usual if usual else None,
        "seen": cycle.seen,
        "cycles": cycle.cycles,
    }


def _seen(recording: Recording, seconds: float) -> float:
    """For how many of the planned seconds calls came: fewer where the phase was ended."""
    return max(recording.due(), default=0.0) if recording.left_out else seconds


def totals(
    recording: Recording,
    calls: int,
    *,
    timeout: float = CallOptions.timeout,
    stalls: Stalls | None = None,
    planned: bool = True,
    regular: Collection[int] = (),
) -> dict[str, t.Any]:
    """What ``calls`` planned calls add up to; ``timeout`` in s, ``regular`` as summary() takes it.

    Without a plan a stalled server stalls its questions as well: there is no response time then, only service time.
    Calls that failed, or were never answered, are in ``response_time`` as at least the timeout. ``server_time`` is the
    least that it can have been: without what the generator added, and with the calls that it withheld as fast ones.
    """
    service_time, errors = recording.service_time(), Counter(recording.errors())
    answered = len(service_time)
    withheld = max(0, calls - len(recording) - len(recording.unanswered))
    least = timeout * 1e3 if recording.unserved else None
    response_time: list[float] = []
    server_time: list[float] = []
    if planned:
        response_time = recording.waits(timeout)
        server_time = recording.waits(timeout, (stalls or Stalls()).within) + [0.0] * withheld
    sending = recording.sending
    return {
        "calls": calls,
        "ok": answered,
        "errors": most_frequent(errors),
        "error_count": errors.total(),
        "unsent": recording.unsent,
        "withheld": withheld,
        "rate_achieved": number(answered / sending if sending else None, "1/s", answered),
        "send_lag": summary(recording.send_lag() if planned else [], "ms"),
        "service_time": summary(service_time, "ms"),
        "response_time": censored(summary(response_time, "ms", regular=regular), least),
        "server_time": censored(summary(server_time, "ms", regular=regular), least),
        "duration": recording.duration,
    }


def hopeless(calls: int) -> Callable[[Recording], bool]:
    """Whether so many of ``calls`` were not served that the outcome of a recording is certain."""
    return lambda recording: recording.unserved >= max(1.0, HOPELESS * calls)


def shortfall(recording: Recording, offsets: Sequence[float]) -> str:
    """A sentence where the generator offered less than ``offsets`` (s) planned, else nothing."""
    withheld = recording.refused + recording.left_out
    if recording.gave_up:
        return (
            f"{withheld} of {len(offsets)} planned calls were not sent, because {recording.unserved} earlier calls "
            "had already failed"
        )
    if withheld:
        return f"{withheld} of {len(offsets)} planned calls were not sent, for reasons unrelated to the server"
    planned = offsets[-1]
    if recording.sending > 1.05 * planned + LATE:
        return f"{len(offsets)} calls planned for {planned:.1f} s were sent in {recording.sending:.1f} s"
    return ""


def mix_facts(calls: Calls) -> dict[str, t.Any]:
    """What was called, for the results."""
    return {"method": joined(calls.mix), "mix": calls.mix, "reply_bytes": calls.reply_bytes}
