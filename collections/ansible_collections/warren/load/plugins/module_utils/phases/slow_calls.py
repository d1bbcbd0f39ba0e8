# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask for profiles when calls miss their limits. PRIVATE to the collection.

Profiling costs the server time, so timed calls are not profiled. They are sent again afterwards, without being timed.
Writes cannot be repeated like that, so they are profiled as soon as enough calls have been slow to fail the run.
"""

from __future__ import annotations

import contextlib
import math
import statistics
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import RISING, schedule
from ansible_collections.warren.load.plugins.module_utils.engine.calls import open_loop
from ansible_collections.warren.load.plugins.module_utils.engine.reporter import CAPTURE_SECONDS

from .calling import describe
from .methods import WRITES
from .retries import Retries

if t.TYPE_CHECKING:
    from collections.abc import Mapping

    from ansible_collections.warren.load.plugins.module_utils.api.client import Client
    from ansible_collections.warren.load.plugins.module_utils.engine.calls import Recording
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

    from .calling import CallOptions, Calls

LEAD = 4.0  # seconds from a request for profiles until the capture has surely started
MOST_ROUNDS = 3  # a stall that recurs every 30 s falls into one of this many captures
LEAST_SLOW = 3  # fewer slow calls than this are not worth a capture


class SlowCalls:
    """Asks once for profiles, when the median or the p99 of the calls so far exceeds its limit in ms."""

    def __init__(self, reporter: Reporter, family: str, p50: float | None, p99: float | None = None) -> None:
        self._reporter, self._family = reporter, family
        self._limits = {share: limit for share, limit in ((0.5, p50), (0.01, p99)) if limit is not None}
        self._slow = dict.fromkeys(self._limits, 0)
        self._calls = 0

    def add(self, ms: float) -> None:
        self._calls += 1
        for share, limit in self._limits.items():
            self._slow[share] += ms > limit
            if self._slow[share] >= max(LEAST_SLOW, share * self._calls):
                self._limits = {}
                self._reporter.request_capture(self._family)
                return


async def profile_if_slow(
    client: Client,
    calls: Calls,
    timed: Recording,
    rate: float,
    probes: Mapping[str, t.Any] | None,
    options: CallOptions,
    reporter: Reporter,
) -> None:
    """If the ``timed`` calls or the probe services missed a limit, repeat the calls while the managers are profiled."""
    if not reporter.limits or options.arrivals in RISING or not timed:
        return
    limit = _missed_limit(timed, calls, reporter.limits)
    families = [*(["calls"] if limit else []), *_missed_by_probes(probes, reporter.limits)]
    measured = len(calls.plan) / rate
    seconds = min(CAPTURE_SECONDS, max(2.0, measured))
    for _round in range(min(MOST_ROUNDS, math.ceil(measured / (LEAD + seconds))) if families else 0):
        if reporter.stopped() or reporter.time_left() < LEAD + seconds + 2 * options.timeout:
            return
        reporter.progress(0, 0, "calls", "a limit was missed: repeating the calls to capture profiles")
        reporter.request_capture(*families, seconds=seconds)
        end = time.monotonic() + LEAD + seconds
        slowest = math.inf
        with contextlib.suppress(WarrenError):
            slowest = await _repeat(client, calls, rate, end, options, reporter)
        await reporter.pause(max(0.0, end - time.monotonic()))
        if not limit or slowest > limit:
            return


def _missed_limit(timed: Recording, calls: Calls, limits: Mapping[str, float]) -> float | None:
    """Return the highest limit in ms that the calls missed, if any. A call that failed quickly is not slow."""
    times = sorted(1e3 * (done - due) for due, done in zip(timed.intended, timed.done, strict=True))
    times += [math.inf] * len(timed.unanswered)
    kind = "write" if any(method in WRITES for method in calls.mix) else "api"
    measured = {
        f"{kind}-latency-p50": statistics.median(times),
        f"{kind}-latency-p99": times[math.ceil(0.99 * len(times)) - 1],
        "list-average": statistics.fmean(times) if list(calls.mix) == ["ListServices"] else 0.0,
    }
    return max((limits[name] for name, ms in measured.items() if ms >= limits.get(name, math.nan)), default=None)


def _missed_by_probes(probes: Mapping[str, t.Any] | None, limits: Mapping[str, float]) -> list[str]:
    longest = probes["scheduling_latency"]["p99"]["value"] if probes else None
    return ["containers"] if longest is not None and longest >= limits.get("scheduler-latency", math.inf) else []


async def _repeat(
    client: Client, calls: Calls, rate: float, end: float, options: CallOptions, reporter: Reporter
) -> float:
    """Send the calls again until the monotonic time ``end``. Return the ms of the slowest one during the capture."""
    async with calls.through(client, options.timeout, Retries(reporter, patient=False)) as call:
        count = max(1, round(rate * (end - time.monotonic())))
        recording = await open_loop(
            lambda index: call(index % len(calls.plan)),
            schedule("constant", rate, count, 0),
            outstanding=options.outstanding,
            drain=options.timeout,
            ended=reporter.stopped,
            describe=describe,
        )
    await calls.settle(reporter, recording)
    return max((1e3 * (done - due) for due, _sent, done, _failure in recording.rows() if done >= LEAD), default=0.0)
