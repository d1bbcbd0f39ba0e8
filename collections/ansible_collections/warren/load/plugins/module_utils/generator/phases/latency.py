# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure RPC latency, in an open loop (calls sent on a schedule) or a closed loop."""

from __future__ import annotations

import contextlib
import dataclasses
import time
import typing as t

from ...records import defaults
from ...records.measurements.calls import LatencyResult
from ...records.record import ABSENT, NULL
from ..checks.reply_checks import ReplyChecks
from ..engine.answers import answers
from ..engine.arrivals import schedule, schedule_duration
from ..engine.calls import closed_loop
from ..engine.fault_marks import read_episodes
from ..engine.generator_audit import Audit
from ..engine.live_figures import LiveMetrics, final_text
from ..engine.loop import frozen_gc
from ..engine.samples import calls_into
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
    shortfall,
    summarize_calls,
    summarize_open_loop,
)
from ..timing.calls_under_faults import around_faults, reconnecting, touched
from ..timing.methods import parse_mix
from ..timing.probe_results import add_scheduler_ticks
from ..timing.probe_services import ProbeServices, check_probes
from ..timing.sharing import Sender
from ..timing.slow_calls import profile_if_slow
from ..timing.warming import WarmUp

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from ...api.cluster import Cluster
    from ..engine.recording import Recording
    from ..engine.reporter import Reporter


@dataclasses.dataclass(frozen=True)
class Options(CallOptions):
    """The options of the ``latency`` module.

    ``calls`` is the total number of calls. They are sent at ``rate`` per second, or in a closed loop if
    ``concurrency`` is set. For a rising load, ``rate`` is the peak. ``probes`` is the number of probe services to
    create meanwhile. ``beside_faults`` says that the run injects faults while the calls are sent.
    """

    calls: int = 1000
    rate: float = 16.7
    concurrency: int = defaults.LATENCY_CONCURRENCY
    probes: int = 0
    probe_image: str = ""
    # The names of the load generator hosts that share the calls.
    generators: list[str] = dataclasses.field(default_factory=list)
    check_mode: bool = False
    beside_faults: bool = False

    def __post_init__(self) -> None:
        super().__post_init__()
        check_probes(self.probes, self.probe_image)
        check_positive(calls=self.calls, rate=self.rate)
        if self.concurrency < 0:
            raise ValueError(f"concurrency: {self.concurrency} is less than 0")
        if self.concurrency and len(self.generators) > 1:
            raise ValueError(
                "generators: a closed loop has no schedule to share between several generators; set concurrency to 0 "
                "to use an open loop"
            )


class _Schedule(t.NamedTuple):
    """When the calls are due. A closed loop has a rate of 0, no offsets and no duration."""

    rate: float
    offsets: list[float]
    seconds: float | None


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> LatencyResult:
    """Send the calls, and return the ``latency`` module's measurements.

    Also records in ``reporter.audit`` whether the load generator kept up with the schedule.
    """
    retries = Retries(reporter)
    manager, client = await retries(lambda: find_manager(cluster, options.manager))
    mix = parse_mix(options.methods)
    encoded = await retries(lambda: encoded_requests(client, options.run_id, mix))
    calls = PlannedCalls(mix, options.calls, options.drawn_from, encoded)
    is_open_loop = not options.concurrency
    rate, offsets, seconds = _plan_schedule(options)
    probes = ProbeServices(cluster, options, reporter)
    sender = Sender(options.generators, 0, options, reporter)
    with reporter.table(COLUMNS) as table:
        write_samples = calls_into(table, calls.plan.__getitem__)
        async with calls.through(client, options.timeout, retries) as call:
            if options.calibration or options.warm_up:
                reporter.progress(0, options.calls, "calls", "warming up")
            baseline = await calibrate(options.calibration, options.arrivals, rate, calls.reply_bytes, reporter)
            warm_up = WarmUp(call, options.calls, options, reporter)
            if is_open_loop:
                await sender.warm_up(warm_up, manager, rate, options.calls)
            else:
                await warm_up.closed(options.concurrency)
            reconnector = reconnecting(reporter.run_dir, manager, calls.reconnect)
            with frozen_gc():
                async with reconnector if options.beside_faults else contextlib.nullcontext():
                    await sender.wait_for_start()
                    with Audit() as audit:
                        started_at = time.time()
                        async with probes.during(seconds, options.drawn_from):
                            recording = await _send(call, offsets, options, reporter, write_samples, sender)
            ended_at = time.time()
            warm_up_recording = await warm_up.recording()
    # Finish the probes before checking the replies, because checking would delay a probe's in-flight create.
    probe_results = await probes.finish(audit.stalls)
    checks = ReplyChecks(cluster, manager, reporter)
    failed_before_checks = recording.failed
    if sender.shared:
        recording = await sender.merge(recording, audit, offsets, calls, checks)
    else:
        await checks.apply(recording)
    # Rewrite the samples, to add the other generators' calls and to mark wrong replies as failed.
    if sender.shared or recording.failed > failed_before_checks:
        with reporter.table(COLUMNS) as table:
            calls_into(table, calls.plan.__getitem__)(recording)
    _report_sending(recording, calls, offsets, audit, options, reporter)
    sender.conclude()
    calls.tally(warm_up_recording)
    calls.tally(recording, judged=True)
    await calls.settle(reporter, warm_up_recording, recording)
    episodes = read_episodes(reporter.run_dir) if options.beside_faults else []
    fault_periods = around_faults(recording, episodes)
    excused_seconds = 0.0
    if fault_periods:
        calls.excused, excused_seconds = touched(recording, episodes, manager, cluster.managers)
        recording = _without(recording, calls.excused)
    count = options.calls - len(calls.excused)
    measured = describe_mix(calls) | LatencyResult(manager=manager, started=started_at, ended=ended_at)
    measured |= _summarize(recording, count, seconds, options, audit, excused_seconds)
    measured |= LatencyResult(
        seed=options.drawn_from,
        concurrency=options.concurrency,
        calibration=baseline or NULL,
        warm_up=await warm_up.summarize() or NULL,
        rates=calls.by_rate(recording, options, rate, offsets, audit.stalls) if is_open_loop else [],
        methods=calls.by_method(recording, options, seconds, audit.stalls, excused_seconds),
        slowest=calls.slowest(recording),
        answers=answers(recording),
        probes=probe_results or NULL,
        replies=checks.summary(),
        around_faults=fault_periods or ABSENT,
        excused=len(calls.excused) if fault_periods else ABSENT,
        generators=sender.rows or ABSENT,
    )
    if is_open_loop:
        await profile_if_slow(client, calls, recording, rate, probes, probe_results, options, reporter)
    return add_scheduler_ticks(measured)


def _plan_schedule(options: Options) -> _Schedule:
    if options.concurrency:
        return _Schedule(0.0, [], None)
    offsets = schedule(options.arrivals, options.rate, options.calls, options.drawn_from)
    return _Schedule(options.rate, offsets, schedule_duration(options.arrivals, options.rate, options.calls))


def _report_sending(
    recording: Recording, calls: PlannedCalls, offsets: list[float], audit: Audit, options: Options, reporter: Reporter
) -> None:
    """Report how many calls were sent, why any were not, and whether the load generator kept up."""
    is_open_loop = not options.concurrency
    text = f"{len(recording)} of {options.calls} calls{final_text(recording)}"
    reporter.progress(len(recording), options.calls, "calls", text, now=True)
    missing_load = shortfall(recording, offsets) if is_open_loop else ""
    if recording.gave_up:
        reporter.problems.append(f"{missing_load}: {GAVE_UP}")
    elif recording.left_out:
        reporter.end_early()
    reporter.problems += calls.closings()
    lag = recording.own_lag() if is_open_loop else []
    reporter.audit.generator = audit.report(lag, options.shares_host_with, missing_load)


def _without(recording: Recording, excused: set[int]) -> Recording:
    """Return the recording without the calls that have these indexes."""
    return recording.only(lambda index: index not in excused) if excused else recording


def _summarize(
    recording: Recording, count: int, seconds: float | None, options: Options, audit: Audit, excused_seconds: float
) -> LatencyResult:
    """Summarize ``count`` calls and their schedule. ``seconds`` is its duration, or None for a closed loop."""
    if seconds is None:
        summary = summarize_calls(recording, count, timeout=options.timeout, planned=False)
        return summary | LatencyResult(rate_planned=None, arrivals=None)
    summary = summarize_open_loop(recording, count, seconds, options, audit.stalls, excused_seconds)
    return summary | LatencyResult(rate_planned=options.rate, arrivals=options.arrivals)


async def _send(
    call: Callable[[int], Awaitable[object]],
    offsets: list[float],
    options: Options,
    reporter: Reporter,
    keep: Callable[[Recording], None],
    sender: Sender,
) -> Recording:
    if not options.concurrency:
        return await sender.send(call, offsets, keep, give_up=options.give_up and not options.beside_faults)
    live_metrics = LiveMetrics()
    return await closed_loop(
        call,
        options.calls,
        options.concurrency,
        drain=options.timeout,
        ended=reporter.stopped,
        progress=live_metrics.progress_callback(reporter, options.calls),
        keep=live_metrics.update_callback(keep),
        describe=describe,
    )
