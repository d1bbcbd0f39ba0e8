# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Schedule probe services, and summarize their results. Pure functions."""

from __future__ import annotations

import dataclasses
import itertools
import math
import random
import typing as t
from collections import Counter

from ...api.timers import SCHEDULER_TICK
from ...records.figures import Figure
from ...records.measurements.calls import LatencyResult, ProbeServices
from ...records.record import ABSENT
from ...stats.periods import timer_period
from ...stats.summaries import censored, number, rate_number, summary
from ...text.units import pluralize
from ..polling.observing import most_frequent

if t.TYPE_CHECKING:
    from collections.abc import Sequence

SPACING = 3.0  # default seconds between probe services, before scaling by Warren's clock speed
DEFAULT_MAX_PROBES = 40  # default maximum number of probe services per measurement window
SUFFICIENT_PROBES = 20  # this many probe services are likely to include one with the worst-case scheduling delay
MAX_EXTRA_PROBES = 2  # maximum number of extra probe services created to sample the longest scheduling delay
CLOCK_SLACK = 5.0  # allowance in seconds for clock skew between the leader and this host


@dataclasses.dataclass
class Probe:
    """The timings of one probe service.

    ``created`` and ``placed`` are timestamps from the leader's clock. The other times are from time.monotonic().
    """

    name: str
    sent: float
    done: float = 0.0
    slots: int = 1  # time slots used by this probe: its own, plus any skipped while its create was in flight
    stalled_seconds: float = 0.0  # of the create's latency that may be due to stalls of the load generator
    id: str = ""  # empty if the create failed
    error: str = ""
    created: float = 0.0
    placed: float | None = None
    polled: float | None = None  # the start time of the last successful poll

    @property
    def minimum_wait(self) -> float:
        """A lower bound on how long the service waited for its container to be scheduled, in seconds."""
        return 0.0 if self.polled is None else max(0.0, self.polled - self.done)


def default_count(seconds: float, clock_factor: float = 1.0) -> int:
    """Return the default number of probe services for a window of ``seconds``."""
    return max(1, min(DEFAULT_MAX_PROBES, round(seconds * clock_factor / SPACING)))


def probing_time(seconds: float, clock_factor: float = 1.0) -> float:
    """Return how many seconds to spend creating probes, leaving time for the last to be scheduled in the window."""
    return max(seconds - SCHEDULER_TICK / clock_factor, 0.9 * seconds)


def probe_times(count: int, seconds: float, seed: int) -> list[float]:
    """Return one random time in each of ``count`` equal slots. Randomness avoids aliasing with Warren's timers."""
    rng = random.Random(f"probes {seed}")
    return [(slot + rng.random()) * seconds / count for slot in range(count)]


def measurements(probes: Sequence[Probe]) -> ProbeServices:
    """Summarize the probes' create rate and scheduling latency. The ``latency`` module documents the fields."""
    created = [probe for probe in probes if probe.id]
    waits, placements, unplaced = [], [], []
    for probe in created:
        if probe.placed is None:
            if probe.polled is not None:
                waits.append(probe.minimum_wait)
                unplaced.append(probe.minimum_wait)
        elif (
            probe.created and 0 <= probe.placed - probe.created <= (probe.polled or math.inf) - probe.sent + CLOCK_SLACK
        ):
            waits.append(probe.placed - probe.created)
            placements.append((probe.placed, waits[-1]))
    latency = censored(summary(waits, "s"), min(unplaced, default=None))
    if not unplaced and (value := latency.p99.value) is not None:
        # With 97.5 % confidence, the true maximum wait is at most this factor times the longest wait observed.
        factor = 0.025 ** (-1 / len(waits))
        latency.p99.effective = ABSENT
        latency.p99 |= number(value, "s", len(waits), value / factor, value * factor)
    for figure in latency.statistics.values():
        figure.coverage = f"probe services, {len(unplaced)} never placed" if unplaced else "probe services"
        # Mark the result incomplete if a probe service was not timed (no poll was answered, or a clock was adjusted).
        if len(waits) < len(created):
            figure.complete, figure.coverage = False, f"{len(waits)} of {pluralize(len(created), 'probe')} timed"
    return ProbeServices(
        sent=len(probes),
        created=len(created),
        failed=len(probes) - len(created),
        errors=most_frequent(Counter(probe.error for probe in probes if not probe.id)),
        unplaced=len(unplaced),
        create_time=summary([1e3 * (probe.done - probe.sent) for probe in created], "ms"),
        create_rate=_create_rate(probes, [probe.done - probe.sent for probe in probes]),
        server_create_rate=_create_rate(
            probes, [max(1e-6, probe.done - probe.sent - probe.stalled_seconds) for probe in probes]
        ),
        scheduling_latency=latency,
        scheduler_period=timer_period(
            [placed_at for placed_at, _wait in placements], [wait for _at, wait in placements]
        ),
    )


def add_scheduler_ticks(calls: LatencyResult) -> LatencyResult:
    """Add the number of scheduler ticks to the description of the measurement window.

    ``calls`` holds the latency measurements, and is modified in place and returned. It is unchanged if the
    scheduler's period is unknown.
    """
    period, window = calls.probes.scheduler_period.value, calls.window
    if period and window.seconds is not None:
        old_coverage = window.sees
        window.sees += f", {pluralize(round(window.seconds / period), 'scheduler tick')} of {period:.2g} s"
        for times in (calls.response_time, *(part.response_time for part in calls.methods)):
            if times.p99.coverage == old_coverage:
                times.p99.coverage = window.sees
    return calls


def _create_rate(probes: Sequence[Probe], times: Sequence[float]) -> Figure:
    """Estimate the create rate, per second, if the probe services had been created back to back.

    Probes are scheduled in time slots. A slow create counts once for each slot that it occupied, so that slow periods
    are not underrepresented.
    """
    slots = [(probe, time) for probe, time in zip(probes, times, strict=True) for _slot in range(probe.slots)]
    ends = itertools.accumulate(time for _probe, time in slots)
    acknowledged = [end for (probe, _time), end in zip(slots, ends, strict=True) if probe.id]
    rate = rate_number(acknowledged, 0.0, "1/s") if acknowledged or not probes else number(0.0, "1/s")
    rate.n = len(probes)
    return rate
