# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the phases that time API calls."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ..audit import GeneratorAudit
from ..figures import (
    Bytes,
    CallCount,
    Count,
    Counts,
    CreationCount,
    Figure,
    Flag,
    Milliseconds,
    MillisecondsFigure,
    MillisecondsSpread,
    Moment,
    PercentFigure,
    PerSecond,
    PerSecondFigure,
    Ratio,
    Seconds,
    SecondsFigure,
    SecondsSpread,
    ServiceCount,
    Text,
    Whole,
)
from ..record import ABSENT, Record
from ..shapes import Doc, Unit
from .checks import Replies

Calls = t.Annotated[int, Unit("calls")]


class SlowCall(Record):
    """One of the slowest calls."""

    due: t.Annotated[float, Doc("Unix seconds")]
    waited: t.Annotated[float, Unit("ms")]
    method: str
    error: str


class SlowSpan(Record):
    """A period in Unix seconds, and the number of very slow calls within it."""

    start: float
    end: float
    calls: Calls


class CallStatistics(Record):
    """How many calls were answered, and how fast."""

    calls: CallCount = ABSENT
    ok: CallCount = ABSENT
    errors: Counts = ABSENT
    error_count: CallCount = ABSENT
    service_time: MillisecondsSpread = ABSENT
    server_time: MillisecondsSpread = ABSENT


class MethodCalls(CallStatistics):
    """The calls of one method of a mix."""

    method: str = ABSENT
    write: bool = ABSENT
    response_time: MillisecondsSpread = ABSENT
    slow_spans: Sequence[SlowSpan] = ABSENT
    # Only in a side-by-side round.
    timeouts: t.Optional[Counts] = ABSENT
    unsent: CallCount = ABSENT
    withheld: CallCount = ABSENT
    rate_achieved: PerSecondFigure = ABSENT
    send_lag: MillisecondsSpread = ABSENT
    duration: Seconds = ABSENT


class RateCalls(CallStatistics):
    """The calls of one method at one step of a rising rate."""

    method: str = ABSENT
    low: PerSecond = ABSENT
    high: PerSecond = ABSENT
    seconds: Seconds = ABSENT
    response_time: MillisecondsSpread = ABSENT


class TimedCalls(CallStatistics):
    """Calls to one manager."""

    timeouts: t.Optional[Counts] = ABSENT
    unsent: CallCount = ABSENT
    withheld: CallCount = ABSENT
    rate_planned: PerSecond = ABSENT
    rate_achieved: PerSecondFigure = ABSENT
    send_lag: MillisecondsSpread = ABSENT
    response_time: MillisecondsSpread = ABSENT
    duration: Seconds = ABSENT
    slowest: Sequence[SlowCall] = ABSENT
    started: Moment = ABSENT
    ended: Moment = ABSENT
    manager: str = ABSENT
    mix: Counts = ABSENT
    replies: Replies = ABSENT


class Reads(TimedCalls):
    """The ListServices calls that were timed while a phase created or deleted services."""


class ProbeServices(Record):
    """The extra one-replica services that time creates and the scheduler."""

    sent: ServiceCount = ABSENT
    created: ServiceCount = ABSENT
    unplaced: ServiceCount = ABSENT
    failed: CreationCount = ABSENT
    errors: Counts = ABSENT
    create_time: MillisecondsSpread = ABSENT
    create_rate: PerSecondFigure = ABSENT
    server_create_rate: PerSecondFigure = ABSENT
    scheduling_latency: SecondsSpread = ABSENT
    scheduler_period: SecondsFigure = ABSENT


class PeriodCalls(Record):
    """The calls that were due in one period, and the response time of those that were answered."""

    calls: CallCount = ABSENT
    failed: CallCount = ABSENT
    response_time: MillisecondsSpread = ABSENT


class AroundFault(Record):
    """The calls before, during and after one fault."""

    began: Moment = ABSENT
    method: str = ABSENT
    before: PeriodCalls = ABSENT
    during: PeriodCalls = ABSENT
    after: PeriodCalls = ABSENT


class ReplyTimeline(Record):
    """When the replies arrived between the first and the last call."""

    start: t.Annotated[float, Doc("Unix seconds")]
    end: t.Annotated[float, Doc("Unix seconds")]
    count: int
    # Ansible handles a string much faster than a list of numbers.
    gaps: t.Annotated[str, Doc("The milliseconds between every nth reply, separated by spaces.")] = ABSENT


class Window(Record):
    """Whether the calls lasted long enough to cover all of the server's periodic work."""

    seconds: Seconds = ABSENT
    needed: Seconds = ABSENT
    enough: Flag = ABSENT
    sees: str = ABSENT


class PeriodicStall(Record):
    """A stall of the server that recurs."""

    period: Seconds = ABSENT
    length: Seconds = ABSENT
    first: Seconds = ABSENT
    slower: t.Annotated[Ratio, Doc("The median latency during the stalls, divided by that between them.")] = ABSENT
    seen: Count = ABSENT
    cycles: Count = ABSENT


class Calibration(Record):
    """The generator's own overhead, from calls to a dummy server on its host right before the measured calls."""

    calls: CallCount = ABSENT
    rate: PerSecond = ABSENT
    reply_bytes: Bytes = ABSENT
    error_count: CallCount = ABSENT
    response_time: MillisecondsSpread = ABSENT
    stalled: t.Annotated[PercentFigure, Doc("The share of the time in which the generator was stalled.")] = ABSENT
    stall_max: MillisecondsFigure = ABSENT


class RoundTurns(Record):
    """What only a side-by-side round measures."""

    round: str = ABSENT
    overlap: PercentFigure = ABSENT
    background_cpu: PercentFigure = ABSENT
    cpu_per_call: MillisecondsFigure = ABSENT
    slowest_call: MillisecondsFigure = ABSENT
    methods: Mapping[str, MillisecondsSpread] = ABSENT


class WarmUpCalls(Record):
    """The calls before the measured ones."""

    seconds: Seconds = ABSENT
    calls: CallCount = ABSENT
    error_count: CallCount = ABSENT
    service_time: MillisecondsSpread = ABSENT


class GeneratorCalls(Record):
    """One generator's share of the calls."""

    name: str
    lost: t.Annotated[Text, Doc("Why its results are missing, if they are.")] = ABSENT
    calls: Calls
    sent: CallCount = ABSENT
    ok: CallCount = ABSENT
    clock_offset: SecondsFigure = ABSENT
    response_time: MillisecondsSpread = ABSENT
    audit: GeneratorAudit = ABSENT


class LatencyResult(TimedCalls):
    """The calls of a latency step, or the open loop of a throughput step."""

    around_faults: Sequence[AroundFault] = ABSENT
    excused: CallCount = ABSENT
    probes: ProbeServices = ABSENT
    method: str = ABSENT
    arrivals: Text = ABSENT
    seed: Whole = ABSENT
    concurrency: Count = ABSENT
    reply_bytes: Bytes = ABSENT
    answers: t.Optional[ReplyTimeline] = ABSENT
    window: Window = ABSENT
    stalls: PeriodicStall = ABSENT
    slow_spans: Sequence[SlowSpan] = ABSENT
    calibration: Calibration = ABSENT
    turns: RoundTurns = ABSENT
    warm_up: WarmUpCalls = ABSENT
    generators: Sequence[GeneratorCalls] = ABSENT
    rates: Sequence[RateCalls] = ABSENT
    methods: Sequence[MethodCalls] = ABSENT


class ClosedLoop(CallStatistics):
    """A loop with ``concurrency`` calls in flight, or with ``clients`` that each send ``calls_each``."""

    timeouts: t.Optional[Counts] = ABSENT
    unsent: CallCount = ABSENT
    connections: Count = ABSENT
    rate: PerSecondFigure = ABSENT
    duration: Seconds = ABSENT
    generator_cpu: PercentFigure = ABSENT
    generator_waited: PercentFigure = ABSENT
    concurrency: Count = ABSENT
    clients: Count = ABSENT
    calls_each: CallCount = ABSENT


class Bottleneck(Record):
    """What limited the throughput."""

    of: t.Annotated[str, Doc("generator, server, streams or callers")] = ABSENT
    because: str = ABSENT


class ThroughputResult(Record):
    """The closed loops that find the highest rate, and the open loop at half of it."""

    method: str = ABSENT
    mix: Counts = ABSENT
    manager: str = ABSENT
    reply_bytes: Bytes = ABSENT
    started: Moment = ABSENT
    ab: ClosedLoop = ABSENT
    parallel: ClosedLoop = ABSENT
    wider: Sequence[ClosedLoop] = ABSENT
    warm_up: WarmUpCalls = ABSENT
    highest_rate: PerSecondFigure = ABSENT
    probe_services: ServiceCount = ABSENT
    limit: Bottleneck = ABSENT
    planned: LatencyResult = ABSENT
    replies: Replies = ABSENT
    duration: Seconds = ABSENT


class RpcRow(Record):
    """The calls of one RPC by one kind of caller. The latencies cover only answered calls."""

    method: str
    caller: str
    write: bool
    calls: Calls
    failed: Calls
    refused: Calls
    p50: t.Annotated[Milliseconds, Doc("In ms. Null if no call was answered.")]
    p99: t.Annotated[Milliseconds, Doc("In ms. Null with too few calls.")]
    max: t.Annotated[Milliseconds, Doc("In ms. Null if no call was answered.")]
    errors: Counts


class Wait(Record):
    """The period in which the refused calls waited, if all of them timed out."""

    start: Moment = ABSENT
    end: Moment = ABSENT


class RpcTotals(Record):
    """All calls that the run and its hollow workers made."""

    rows: Sequence[RpcRow] = ABSENT
    refused: t.Annotated[Figure, Unit("calls")] = ABSENT
    waited: Wait = ABSENT
    cpu_shortage: str = ABSENT
