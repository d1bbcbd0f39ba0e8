# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Trigger profiling of Warren when calls exceed their latency limits.

Profiling costs the server time, so the calls of a latency measurement are not profiled. Instead, those calls and the
probe services are repeated afterwards, with profiling on. The calls that create and delete the run's services cannot be
repeated, so for them profiling starts as soon as their latency clearly exceeds a limit.
"""

from __future__ import annotations

import asyncio
import contextlib
import math
import statistics
import time
import typing as t
from collections import defaultdict

from ...api.errors import WarrenError
from ...node.sampler.captures import COST
from ...records.digest import digest_of
from ...records.events import LoadBegins
from ...records.measurements import calls as results
from ...stats.quantiles import quantile
from ..engine.arrivals import RISING, schedule
from ..engine.calls import open_loop
from ..engine.reporter import CAPTURE_LEAD, CAPTURE_SECONDS
from ..polling.retries import Retries
from .calling import describe
from .methods import WRITES

if t.TYPE_CHECKING:
    from collections.abc import Mapping

    from ...api.client import Client
    from ..engine.recording import Recording
    from ..engine.reporter import Reporter
    from .calling import CallOptions, PlannedCalls
    from .probe_services import ProbeServices


MAX_ROUNDS = 3  # maximum profiling rounds; enough to catch a stall that recurs every 30 s
# Calls whose median exceeds this are profiled even within their limits, because they may waste CPU.
COSTLY_MS, COSTLY_MS_PER_BYTE = 10.0, 0.0005
MIN_SLOW_CALLS = 3  # minimum number of slow calls that triggers profiling
MIN_SIGMAS = 3  # profile only if the slow call count exceeds the allowed count by this many standard deviations


class SlowCalls:
    """Watches call latencies, and requests one profile of Warren if the median or p99 clearly exceeds its limit.

    The limits are in ms. A single stall never triggers profiling, however many calls it delays, because it would be
    over before profiling starts.
    """

    def __init__(self, reporter: Reporter, family: str, p50: float | None, p99: float | None = None) -> None:
        self._reporter, self._family = reporter, family
        self._limits = {share: limit for share, limit in ((0.5, p50), (0.01, p99)) if limit is not None}
        self._slow_counts = dict.fromkeys(self._limits, 0)
        self._first_ended: dict[float, float] = {}  # finish time of the first slow call, for each latency limit
        self._calls = 0

    def add(self, ms: float) -> None:
        """Record a call that has just ended."""
        self._calls += 1
        for share, limit in self._limits.items():
            if ms < limit:
                continue
            now = time.monotonic()
            self._slow_counts[share] += 1
            recurs = now - ms / 1e3 >= self._first_ended.setdefault(share, now)
            allowed = share * self._calls + MIN_SIGMAS * math.sqrt(self._calls * share * (1 - share))
            if recurs and self._slow_counts[share] >= max(MIN_SLOW_CALLS, allowed):
                self.request_capture()
                return

    def request_capture(self) -> None:
        """Request a profile of Warren now. Do nothing if one was already requested or no latency limit is set."""
        if self._limits:
            self._limits = {}
            self._reporter.request_capture(self._family)


async def profile_if_slow(
    client: Client,
    calls: PlannedCalls,
    timed: Recording,
    rate: float,
    probes: ProbeServices,
    probe_results: results.ProbeServices | None,
    options: CallOptions,
    reporter: Reporter,
) -> None:
    """If the measured calls or the probe services violated a limit, run them again while profiling Warren.

    Try up to MAX_ROUNDS times, and stop as soon as the slowness is reproduced.
    """
    if not reporter.limits or options.arrivals in RISING or not timed:
        return
    limit = _exceeded_limit(timed, calls, reporter.limits)
    probe_families, slow_create = _probe_violations(probe_results, reporter)
    families = [*([] if limit is None else ["calls"]), *probe_families]
    median_ms = statistics.median(timed.answered().service_time() or [0.0])
    if not families and median_ms > COSTLY_MS + calls.reply_bytes * COSTLY_MS_PER_BYTE:
        families = [COST]
    measured_seconds = len(calls.plan) / rate
    seconds = min(CAPTURE_SECONDS, max(2.0, measured_seconds))
    for _round in range(min(MAX_ROUNDS, math.ceil(measured_seconds / (CAPTURE_LEAD + seconds))) if families else 0):
        if reporter.stopped() or reporter.time_left() < CAPTURE_LEAD + seconds + 2 * options.timeout:
            return
        reporter.progress(0, 0, "calls", "the calls were slow: repeating them to capture profiles")
        reporter.request_capture(*families, seconds=seconds)
        end = time.monotonic() + CAPTURE_LEAD + seconds
        slowest_ms, longest_wait = await asyncio.gather(
            _repeat(client, calls, rate, (end - seconds, end), options, reporter),
            probes.keep_probing(end, slow_create) if probe_families else asyncio.sleep(0, math.inf),
        )
        await reporter.pause(max(0.0, end - time.monotonic()))
        wait_recurred = "containers" not in probe_families or longest_wait >= reporter.limits["scheduler-latency"]
        if wait_recurred and (limit is None or slowest_ms > limit):
            return


async def profile_probes_if_slow(
    probes: ProbeServices, probe_results: results.ProbeServices | None, reporter: Reporter
) -> None:
    """If the probe services violated a limit, create more of them while profiling Warren.

    Phases that measure call latency use profile_if_slow() instead.
    """
    families, slow_create = _probe_violations(probe_results, reporter)
    if families and not reporter.stopped() and reporter.time_left() > 2 * (CAPTURE_LEAD + CAPTURE_SECONDS):
        reporter.request_capture(*families)
        end = time.monotonic() + CAPTURE_LEAD + CAPTURE_SECONDS
        await probes.keep_probing(end, slow_create)
        await reporter.pause(max(0.0, end - time.monotonic()))


def _exceeded_limit(timed: Recording, calls: PlannedCalls, limits: Mapping[str, float]) -> float | None:
    """Return the highest latency limit, in ms, that any method exceeded, or None.

    Calls that failed quickly do not count as slow.
    """
    waits: dict[str, list[float]] = defaultdict(list)
    for index, due, done in zip(timed.index, timed.intended, timed.done, strict=True):
        waits[calls.plan[index]].append(1e3 * (done - due))
    for index, _due in timed.unanswered:
        waits[calls.plan[index]].append(math.inf)
    measured = [("list-average", statistics.fmean(waits["ListServices"]))] if "ListServices" in waits else []
    for method, times in waits.items():
        times.sort()
        kind = "write" if method in WRITES else "api"
        measured += [(f"{kind}-latency-{name}", quantile(times, q)) for name, q in (("p50", 0.5), ("p99", 0.99))]
    return max((limits[name] for name, ms in measured if name in limits and ms >= limits[name]), default=None)


def _probe_violations(
    probe_results: results.ProbeServices | None, reporter: Reporter
) -> tuple[list[str], float | None]:
    """Check the probe services' measurements against the limits. Return ``(violations, slow create threshold)``.

    The violations include "containers" if scheduling was too slow, and "creates" if creates were too slow or failed.
    The threshold is the time in seconds above which a create counts as slow. It is None unless "creates" is listed.
    """
    if not probe_results:
        return [], None
    limits, rate = reporter.limits, probe_results.create_rate.value
    longest_wait = probe_results.scheduling_latency.p99.value
    families = (
        ["containers"] if longest_wait is not None and longest_wait >= limits.get("scheduler-latency", math.inf) else []
    )
    min_rate = limits.get("service-creation", 0.0)
    if rate is not None and rate < min_rate and rate < (min_rate := min_rate / _create_concurrency(reporter)):
        return [*families, "creates"], 1 / min_rate
    if (probe_results.failed or 0) > limits.get("failed-creations", math.inf):
        return [*families, "creates"], math.inf
    return families, None


def _create_concurrency(reporter: Reporter) -> int:
    """Return how many services the run's create phase created concurrently, according to the journal.

    The probes' create rate is that of a single caller, so the required create rate is divided by this number.
    """
    begin_events = (event for event in digest_of(reporter.journal).events if isinstance(event, LoadBegins))
    create_options = (event.options for event in begin_events if event.phase == "create")
    return max((min(options.concurrency or 1, options.services or 1) for options in create_options), default=1)


async def _repeat(
    client: Client,
    calls: PlannedCalls,
    rate: float,
    capture: tuple[float, float],
    options: CallOptions,
    reporter: Reporter,
) -> float:
    """Repeat the calls while Warren is profiled, and return the slowest response time during profiling, in ms.

    ``capture`` is the start and end of profiling, in monotonic time.
    """
    with contextlib.suppress(WarrenError):
        async with calls.through(client, options.timeout, Retries(reporter, patient=False)) as call:
            begin, end = (moment - time.monotonic() for moment in capture)
            count = max(1, round(rate * end))
            recording = await open_loop(
                lambda index: call(index % len(calls.plan)),
                schedule("constant", rate, count, 0),
                outstanding=options.outstanding,
                drain=options.timeout,
                ended=reporter.stopped,
                describe=describe,
            )
        calls.tally(recording)
        await calls.settle(reporter, recording)
        return max(
            (1e3 * (done - due) for due, _sent, done, _failure in recording.rows() if done >= begin), default=0.0
        )
    return math.inf
