# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the API Throughput Test from Warren's load testing guide, then an open loop at half the highest rate.

The guide has two closed loops: ``ab -n 1000 -c 10`` keeps 10 calls in flight, and a shell loop runs 10 clients that
each make 100 sequential calls. Both are so short that a server can reach a rate that it cannot sustain. Loops with
higher concurrency follow, for 5 s each (one default scheduler tick), for as long as the rate keeps rising. These find
the highest sustained rate and its bottleneck. Closed loops hide stalls, because a stalled server gets fewer requests,
so the latency objectives are checked against the open loop.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import functools
import math
import time
import typing as t

from ...api.timers import SCHEDULER_TICK
from ...records.measurements.calls import Bottleneck, ClosedLoop, LatencyResult, ThroughputResult, WarmUpCalls
from ...records.record import ABSENT, NULL
from ...stats import starvation
from ...stats.summaries import number, rate_number
from ..checks.reply_checks import ReplyChecks
from ..engine.answers import answers
from ..engine.arrivals import mean_share, schedule
from ..engine.calls import closed_loop, open_loop
from ..engine.generator_audit import Audit, CpuShareMeter
from ..engine.live_figures import LiveMetrics, final_text
from ..engine.loop import frozen_gc
from ..engine.recording import Recording, merged
from ..engine.samples import calls_into
from ..engine.status import with_brief
from ..polling.observing import check_positive
from ..polling.retries import Retries
from ..timing.calibration import calibrate
from ..timing.calling import (
    COLUMNS,
    GAVE_UP,
    CallOptions,
    PlannedCalls,
    describe,
    describe_mix,
    encoded_requests,
    find_manager,
    give_up_predicate,
    shortfall,
    summarize_calls,
    summarize_open_loop,
)
from ..timing.methods import parse_mix
from ..timing.probe_results import add_scheduler_ticks
from ..timing.probe_services import ProbeServices, check_probes
from ..timing.sharing import Sender
from ..timing.slow_calls import profile_if_slow
from ..timing.warming import MAX_CALLS, WarmUp

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Sequence

    from ...api.client import Client
    from ...api.cluster import Cluster
    from ...records.figures import Figure
    from ..engine.reporter import Reporter
    from ..engine.samples import SampleTable

    Way = Callable[[int], Awaitable[object]]

SHARE = 0.5  # the open loop runs at this fraction of the highest closed-loop rate
MAX_OPEN_LOOP_CALLS = 300_000  # maximum calls in an open loop, since each is kept in memory until the end
CONCURRENCY_FACTOR = 4  # factor by which the concurrency grows from one closed loop to the next
STEPS = 2  # maximum number of times that the concurrency is raised
GROWTH = 1.1  # a rate counts as higher only if it exceeds the previous best by this factor
BUSY = 90.0  # the generator is saturated if its CPU use plus CPU wait time reaches this percentage
# The generator's host is reported as the bottleneck if the generator's CPU wait time reaches this percentage.
# A server on the same host as the generator is probably starved of CPU too when the generator has to wait for it.
CPU_WAIT_LIMIT_PERCENT = 100 * starvation.NOISE


@dataclasses.dataclass(frozen=True)
class Options(CallOptions):
    """The sizes of the two closed loops, and the duration of the open loop.

    The first closed loop sends ``calls`` calls, ``concurrency`` at a time. In the second, each of ``clients`` clients
    sends ``calls_each`` calls. The open loop runs for ``seconds``.
    ``probes`` is the number of probe services to create during the open loop.
    """

    calls: int = 1000
    concurrency: int = 10
    clients: int = 10
    calls_each: int = 100
    seconds: float = 60.0
    probes: int = 0
    probe_image: str = ""
    # The names of the load generator hosts that share the calls.
    generators: list[str] = dataclasses.field(default_factory=list)
    check_mode: bool = False

    def __post_init__(self) -> None:
        super().__post_init__()
        check_probes(self.probes, self.probe_image)
        check_positive(
            calls=self.calls,
            concurrency=self.concurrency,
            clients=self.clients,
            calls_each=self.calls_each,
            seconds=self.seconds,
        )


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> ThroughputResult:
    """Run the throughput test, and return the ``throughput`` module's measurements.

    If calls are also sent at a fixed rate, ``reporter.audit`` records whether the load generator kept up.
    """
    retries = Retries(reporter)
    manager, client = await retries(lambda: find_manager(cluster, options.manager))
    started, began = time.monotonic(), time.time()
    encoded = await retries(lambda: encoded_requests(client, options.run_id, parse_mix(options.methods)))
    with reporter.table(("part", *COLUMNS)) as table, frozen_gc():
        checks = ReplyChecks(cluster, manager, reporter)
        test = _ThroughputTest(manager, client, encoded, options, reporter, table, checks)
        ab_loop = await test.run_concurrent_calls("ab", options.concurrency)
        parallel_loop = await test.run_parallel_clients()
        wider_loops, grew = await test.ramp_up_concurrency(max(ab_loop, parallel_loop, key=_Loop.achieved_rate))
        loops = [ab_loop, parallel_loop, *wider_loops]
        best = max(wider_loops or loops, key=_Loop.achieved_rate)
        highest_rate = best.achieved_rate()
        mix = describe_mix(ab_loop.calls)
        clients = ClosedLoop(clients=options.clients, calls_each=options.calls_each, connections=options.clients)
        result = ThroughputResult(
            method=mix.method,
            mix=mix.mix,
            reply_bytes=mix.reply_bytes,
            manager=manager,
            started=began,
            warm_up=test.warm_up_summary or NULL,
            ab=ClosedLoop(concurrency=options.concurrency, connections=1) | ab_loop.to_measurements(),
            parallel=clients | parallel_loop.to_measurements(),
            wider=[
                ClosedLoop(concurrency=loop.outstanding, connections=1) | loop.to_measurements() for loop in wider_loops
            ],
            highest_rate=best.rate,
            limit=_find_bottleneck(best, loops, grew=grew) if highest_rate else NULL,
            planned=NULL,
            probe_services=0,
        )
        reporter.problems += [sentence for loop in loops for sentence in loop.calls.closings()]
        if not highest_rate:
            reporter.problems.append(
                "The server sustained no call rate in the closed loops, so the open-loop rate could not be chosen"
            )
        elif not reporter.stopped():
            rate = min(highest_rate * SHARE, MAX_OPEN_LOOP_CALLS / options.seconds)
            count = max(1, round(rate * mean_share(options.arrivals) * options.seconds))
            offsets = schedule(options.arrivals, rate, count, options.drawn_from)
            result.planned = add_scheduler_ticks(
                await test.run_open_loop(offsets, rate, ProbeServices(cluster, options, reporter))
            )
            result.probe_services = result.planned.probes.sent or 0
    if test.left_out or (highest_rate and not result.planned):
        reporter.end_early()
    test.sender.conclude()
    result.replies = checks.summary()
    result.duration = time.monotonic() - started
    if test.profile_if_slow:
        await test.profile_if_slow()
    return result


@dataclasses.dataclass(frozen=True)
class _Loop:
    """A finished closed loop: its concurrency, its calls, and the generator's CPU use."""

    name: str
    outstanding: int
    calls: PlannedCalls
    recording: Recording
    share: CpuShareMeter

    @functools.cached_property
    def rate(self) -> Figure:
        """Return the answered calls per second, with a confidence interval based on the gaps between replies."""
        rate_from_gaps = rate_number(self.recording.answered().done, 0.0, "1/s")
        return number(self.achieved_rate(), "1/s", rate_from_gaps.n or 0, rate_from_gaps.low, rate_from_gaps.high)

    def achieved_rate(self) -> float:
        """Return the number of answered calls per second."""
        recording = self.recording
        answered = len(recording) - sum(recording.call_errors().values())
        return answered / recording.duration if recording.duration else 0.0

    def to_measurements(self) -> ClosedLoop:
        """Return this closed loop's measurements, without the metrics that only apply to an open loop."""
        call_count = len(self.recording) if self.name == "wider" else len(self.calls.plan)
        measured = summarize_calls(self.recording, call_count, timeout=0.0, planned=False)
        return ClosedLoop(
            calls=measured.calls,
            ok=measured.ok,
            errors=measured.errors,
            timeouts=measured.timeouts,
            error_count=measured.error_count,
            unsent=measured.unsent,
            service_time=measured.service_time,
            duration=measured.duration,
            rate=self.rate,
            generator_cpu=number(self.share.used, "%"),
            generator_waited=NULL if self.share.waited is None else number(self.share.waited, "%"),
        )


def _find_bottleneck(best: _Loop, loops: Sequence[_Loop], *, grew: bool) -> Bottleneck:
    """Return what limited the throughput.

    The bottleneck is "generator", "server", "streams" (the server's limit on concurrent calls per connection) or
    "callers" (the concurrency was too low). ``grew`` is true if the rate was still rising at the highest
    concurrency.
    """
    cpu_used, cpu_waited = best.share.used, best.share.waited or 0.0
    widest = max(loops, key=lambda loop: loop.outstanding)
    streams = widest.calls.streams
    if cpu_used + cpu_waited >= BUSY or cpu_waited >= CPU_WAIT_LIMIT_PERCENT:
        suffix = (
            f", and waited for a CPU {cpu_waited:.0f} % of the time"
            if cpu_waited >= 1
            else ", and cannot use more than one"
        )
        return Bottleneck(of="generator", because=f"the generator used {cpu_used:.0f} % of a CPU{suffix}")
    if streams <= widest.outstanding and (grew or streams <= loops[0].outstanding):
        return Bottleneck(of="streams", because=f"the server accepts {streams} calls at a time on a connection")
    if grew or widest.outstanding <= loops[0].outstanding:
        return Bottleneck(of="callers", because=f"no more than {widest.outstanding} outstanding calls were tried")
    because = (
        f"{widest.outstanding} outstanding calls did not raise the rate, and the generator used {cpu_used:.0f} % of "
        "a CPU"
    )
    return Bottleneck(of="server", because=because)


class _ThroughputTest:
    """Runs the parts of the throughput test in sequence, each on new connections."""

    def __init__(
        self,
        manager: str,
        client: Client,
        encoded: dict[str, list[bytes]],
        options: Options,
        reporter: Reporter,
        table: SampleTable,
        checks: ReplyChecks,
    ) -> None:
        self._checks = checks
        self._manager = manager
        self._client = client
        self._encoded = encoded
        self._options = options
        self._reporter = reporter
        self._table = table
        self._retries = Retries(reporter)
        self._mix = parse_mix(options.methods)
        self._calls_done = 0  # in the loops that have ended
        self._calls_shown = 0  # the count last shown as progress
        self._total = options.calls + options.clients * options.calls_each
        self._live_metrics = LiveMetrics()  # live statistics of the loop that is running
        self._checked_position = table.tell()  # the position in the samples file up to which replies have been checked
        self.left_out = 0
        self.sender = Sender(options.generators, 0, options, reporter)
        self.warm_up_summary: WarmUpCalls | None = None
        self.profile_if_slow: Callable[[], Awaitable[None]] | None = None  # set once the open loop has run

    async def run_concurrent_calls(self, name: str, concurrency: int, seconds: float = math.inf) -> _Loop:
        """Run a closed loop with ``concurrency`` calls in flight on one connection.

        The loop runs for ``seconds`` if that is finite, and otherwise sends ``options.calls`` calls.
        """
        options, fixed_count = self._options, math.isinf(seconds)
        count = options.calls
        calls = self._calls(count)

        def method_of(index: int) -> str:
            return calls.plan[index % count]

        async with calls.through(self._client, options.timeout, self._retries) as call:
            if name == "ab":
                warm_up = WarmUp(call, count, options, self._reporter)
                await warm_up.closed(concurrency)
                self.warm_up_summary = await warm_up.summarize()
                calls.tally(await warm_up.recording())
            progress = self._progress_callback(f"{concurrency} at a time")
            keep = self._sample_writer(method_of, name)
            with CpuShareMeter() as cpu_share:
                recording = await self._run_closed_loop(
                    lambda index: call(index % count),
                    count if fixed_count else MAX_CALLS,
                    concurrency,
                    progress,
                    keep,
                    seconds,
                )
        await self._check(recording, method_of, name)
        calls.tally(recording)
        self._add_to_progress(recording, fixed_count=fixed_count)
        return _Loop(name, concurrency, calls, recording, cpu_share)

    async def run_parallel_clients(self) -> _Loop:
        """Run a closed loop with ``clients`` connections, each sending one call at a time."""
        options = self._options
        calls_each = options.calls_each
        calls = self._calls(options.clients * calls_each)
        async with contextlib.AsyncExitStack() as stack:
            senders = []
            for _client in range(options.clients):
                connection = calls.through(self._client, options.timeout, self._retries)
                senders.append(await stack.enter_async_context(connection))

            def run_client(send: Way, first_index: int) -> Awaitable[Recording]:
                keep = self._sample_writer(lambda index: calls.plan[first_index + index], "parallel")
                return self._run_closed_loop(lambda index: send(first_index + index), calls_each, 1, progress, keep)

            progress = self._progress_callback(f"{options.clients} clients")
            started = time.monotonic()
            loops = [run_client(send, calls_each * client) for client, send in enumerate(senders)]
            with CpuShareMeter() as cpu_share:
                recording = merged(await asyncio.gather(*loops), calls_each, time.monotonic() - started)
        await self._check(recording, calls.plan.__getitem__, "parallel")
        calls.tally(recording)
        self._add_to_progress(recording)
        return _Loop("parallel", options.clients, calls, recording, cpu_share)

    async def ramp_up_concurrency(self, best: _Loop) -> tuple[list[_Loop], bool]:
        """Run closed loops at rising concurrency. Return them, and whether the last one still raised the rate.

        Each loop lasts one scheduler tick, so that it includes the server's background work.
        """
        loops: list[_Loop] = []
        seconds = SCHEDULER_TICK / self._options.clock_factor
        outstanding, grew = max(self._options.concurrency, self._options.clients), False
        for _step in range(STEPS):
            if not best.achieved_rate() or self._reporter.stopped():
                break
            self._total += round(best.achieved_rate() * seconds)
            outstanding *= CONCURRENCY_FACTOR
            loops.append(await self.run_concurrent_calls("wider", outstanding, seconds))
            grew = loops[-1].achieved_rate() > GROWTH * best.achieved_rate()
            if not grew:
                break
            best = loops[-1]
        return loops, grew

    async def run_open_loop(self, offsets: list[float], rate: float, probes: ProbeServices) -> LatencyResult:
        """Run the open loop on one connection, with calls due at ``offsets``, and return its measurements."""
        options, reporter, sender = self._options, self._reporter, self.sender
        count = len(sender.own_offsets(offsets))
        self._total += count
        calls = self._calls(len(offsets))
        seconds = options.seconds
        async with calls.through(self._client, options.timeout, self._retries) as call:
            baseline = await calibrate(options.calibration, options.arrivals, rate, calls.reply_bytes, reporter)
            warm_up = WarmUp(call, len(offsets), options, reporter)
            await sender.warm_up(warm_up, self._manager, rate, len(offsets))
            with frozen_gc():
                await sender.wait_for_start()
                with Audit() as audit:
                    async with probes.during(seconds, options.drawn_from):
                        recording = await open_loop(
                            call,
                            offsets,
                            share=sender.share,
                            outstanding=options.outstanding,
                            drain=options.timeout,
                            ended=reporter.stopped,
                            hopeless=give_up_predicate(count) if options.give_up else None,
                            progress=self._progress_callback(f"planned at {rate:.0f}/s", "calls"),
                            keep=self._sample_writer(calls.plan.__getitem__, "planned"),
                            describe=describe,
                        )
            warm_up_recording = await warm_up.recording()
        # Finish the probes before checking the replies, because checking would delay a probe's in-flight create.
        probe_results = await probes.finish(audit.stalls)
        if sender.shared:
            recording = await sender.merge(recording, audit, offsets, calls, self._checks)
            self._rewrite(recording, calls.plan.__getitem__, "planned")
        else:
            await self._check(recording, calls.plan.__getitem__, "planned")
        self._add_to_progress(recording, fixed_count=not recording.gave_up)
        text = f"{len(recording)} of {len(offsets)} calls planned at {rate:.0f}/s{final_text(recording)}"
        reporter.progress(self._calls_done, max(self._calls_done, self._total), "calls", text, now=True)
        missing_load = shortfall(recording, offsets)
        if recording.gave_up:
            reporter.problems.append(f"{missing_load}: {GAVE_UP}")
        reporter.audit.generator = audit.report(recording.own_lag(), options.shares_host_with, missing_load)
        reporter.problems += calls.closings()
        calls.tally(warm_up_recording)
        calls.tally(recording, judged=True)
        await calls.settle(reporter, warm_up_recording, recording)
        self.profile_if_slow = functools.partial(
            profile_if_slow, self._client, calls, recording, rate, probes, probe_results, options, reporter
        )
        measured = describe_mix(calls) | summarize_open_loop(recording, len(offsets), seconds, options, audit.stalls)
        return measured | LatencyResult(
            manager=self._manager,
            rate_planned=rate,
            arrivals=options.arrivals,
            seed=options.drawn_from,
            concurrency=0,
            calibration=baseline or NULL,
            warm_up=await warm_up.summarize() or NULL,
            rates=calls.by_rate(recording, options, rate, offsets, audit.stalls),
            methods=calls.by_method(recording, options, seconds, audit.stalls),
            slowest=calls.slowest(recording),
            answers=answers(recording),
            probes=probe_results or NULL,
            generators=sender.rows or ABSENT,
        )

    def _sample_writer(self, method_of: Callable[[int], str], part: str) -> Callable[[Recording], None]:
        return self._live_metrics.update_callback(calls_into(self._table, method_of, part))

    async def _check(self, recording: Recording, method_of: Callable[[int], str], part: str) -> None:
        """Check the replies of the loop that has just ended, and rewrite its samples if any reply was wrong."""
        failed_before = recording.failed
        await self._checks.apply(recording)
        if recording.failed > failed_before:
            self._rewrite(recording, method_of, part)
        self._checked_position = self._table.tell()

    def _rewrite(self, recording: Recording, method_of: Callable[[int], str], part: str) -> None:
        """Replace the samples of the loop that has just ended."""
        self._table.truncate(self._checked_position)
        calls_into(self._table, method_of, part)(recording)

    def _calls(self, count: int) -> PlannedCalls:
        return PlannedCalls(self._mix, count, self._options.drawn_from, self._encoded)

    async def _run_closed_loop(
        self,
        call: Way,
        calls: int,
        concurrency: int,
        progress: Callable[[int], None],
        keep: Callable[[Recording], None],
        seconds: float = math.inf,
    ) -> Recording:
        until = time.monotonic() + seconds
        return await closed_loop(
            call,
            calls,
            concurrency,
            drain=self._options.timeout,
            ended=lambda: self._reporter.stopped() or time.monotonic() >= until,
            progress=progress,
            keep=keep,
            describe=describe,
        )

    def _add_to_progress(self, recording: Recording, *, fixed_count: bool = True) -> None:
        """Add a finished loop's calls to the progress count.

        Pass ``fixed_count=False`` if the loop did not send a predetermined number of calls. The expected total is then
        set to the number of calls sent so far.
        """
        self._calls_done += len(recording)
        if fixed_count:
            self.left_out += recording.left_out
        else:
            self._total = self._calls_done

    def _progress_callback(self, label: str, unit: str = "closed-loop calls") -> Callable[[int], None]:
        """Return a progress callback for the next loop. The count that it reports never decreases.

        This holds even if concurrent callers report their progress out of order.
        """
        self._live_metrics = LiveMetrics()

        def report(done: int) -> None:
            self._calls_shown = max(self._calls_shown, self._calls_done + done)
            total = max(self._calls_shown, self._total)
            times = self._live_metrics.progress_text()
            text, brief = f"{self._calls_shown} of {total} calls, {label}{times}", f"{self._calls_shown}/{total}{times}"
            self._reporter.progress(
                self._calls_shown, total, unit, with_brief(text, brief), now=self._calls_shown == total
            )

        return report
