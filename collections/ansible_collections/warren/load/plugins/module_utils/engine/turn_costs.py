# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measures a manager's background CPU use while two runs send alternating calls, and how often the calls overlap.

Each run has its own manager. During the other run's turn, this run's manager receives no measured calls, so any CPU
time it uses is background work, such as heartbeats and scheduling. PRIVATE to the collection.
"""

from __future__ import annotations

import asyncio
import bisect
import contextlib
import itertools
import os
import statistics
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.node import identity, process_table
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import Number, number

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Sequence

    from .recording import Recording
    from .turns import SendTimes

READ_LEAD_TIME = 0.0005  # read the CPU time this many seconds before a call is due, so that the call is not delayed
MIN_IDLE_FRACTION = 0.1  # background CPU use is estimated only if the manager is idle for this fraction of the time
BURST_MARGIN = 0.1  # background CPU use counts as a burst if it exceeds its median by this fraction of a core

Reading = tuple[float, float]  # (seconds since the schedule started, CPU seconds that the manager has used)


class _Period(t.NamedTuple):
    """The time between two readings of the manager's CPU time."""

    seconds: float
    cpu: float  # CPU seconds that the manager used
    calls: int  # number of calls that the manager answered
    idle: bool  # true if no call was in flight


@contextlib.asynccontextmanager
async def cpu_readings(slots: SendTimes, pid_file: str) -> AsyncIterator[list[Reading]]:
    """Sample the manager's CPU time just before each call of either run, and yield the growing list of samples.

    While the context is active, the load generators of both runs are pinned to the same CPU, so that neither gets a
    faster CPU than the other.
    """
    readings: list[Reading] = []
    manager = identity.running_record(pid_file)

    async def read() -> None:
        for offset in sorted([*slots.own, *slots.other]):
            await asyncio.sleep(slots.start + offset - READ_LEAD_TIME - time.monotonic())
            if manager and (used := process_table.cpu_clock(manager.pid)) is not None:
                readings.append((time.monotonic() - slots.start, used))

    allowed = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {max(allowed)})
    reading = asyncio.create_task(read())
    try:
        yield readings
    finally:
        reading.cancel()
        os.sched_setaffinity(0, allowed)


def cpu_costs(readings: Sequence[Reading], recording: Recording) -> dict[str, Number]:
    """Return the manager's background CPU use (percent) and its CPU time per call (ms). Unknown values are None.

    The CPU time per call is measured outside bursts of background work. All other CPU time counts as background work.
    """
    periods = _periods(readings, recording)
    regular = _without_bursts(periods)
    idle = [period for period in regular if period.idle]
    calls = _calls(regular)
    if not calls or _seconds(idle) <= MIN_IDLE_FRACTION * _seconds(periods):
        return {"background_cpu": number(None, "%", 0), "cpu_per_call": number(None, "ms", 0)}
    per_call = max(0.0, _cpu(regular) - _cpu(idle) / _seconds(idle) * _seconds(regular)) / calls
    background = max(0.0, _cpu(periods) - per_call * _calls(periods)) / _seconds(periods)
    return {
        "background_cpu": number(100 * background, "%", sum(period.idle for period in periods)),
        "cpu_per_call": number(1e3 * per_call if per_call > 0 else None, "ms", calls),
    }


def _periods(readings: Sequence[Reading], recording: Recording) -> list[_Period]:
    sent, done, answered = sorted(recording.sent), sorted(recording.done), sorted(recording.answered().done)
    return [
        _Period(
            seconds=end - begin,
            cpu=after - before,
            calls=bisect.bisect(answered, end) - bisect.bisect(answered, begin),
            idle=bisect.bisect(sent, end) == bisect.bisect(done, begin),
        )
        for (begin, before), (end, after) in itertools.pairwise(readings)
    ]


def _seconds(periods: Sequence[_Period]) -> float:
    return sum(period.seconds for period in periods)


def _cpu(periods: Sequence[_Period]) -> float:
    return sum(period.cpu for period in periods)


def _calls(periods: Sequence[_Period]) -> int:
    return sum(period.calls for period in periods)


def _without_bursts(periods: Sequence[_Period]) -> list[_Period]:
    """Remove bursts of background work, such as a scheduler pass, together with the calls that overlap them.

    A burst shows as unusually high CPU use while no call is in flight. It also delays calls, so its CPU time would
    otherwise be charged to them. A burst that starts and ends within one call looks like an expensive call, so the
    most expensive remaining stretch of calls is removed too. The periods are not returned in order.
    """
    rates = [period.cpu / period.seconds for period in periods if period.idle and period.seconds > 0]
    limit = (statistics.median(rates) if rates else 0.0) + BURST_MARGIN
    quiet: list[_Period] = []
    stretches: list[list[_Period]] = []
    for calm, group in itertools.groupby(periods, lambda period: period.idle and period.cpu <= limit * period.seconds):
        stretch = list(group)
        if calm:
            quiet += stretch
        elif not any(period.idle for period in stretch):
            stretches.append(stretch)
    return [*quiet, *itertools.chain.from_iterable(sorted(stretches, key=_cpu)[:-1])]


def overlap_percent(slots: SendTimes, recording: Recording) -> Number:
    """Return the percentage of calls that were still unanswered when the other run's next call was due."""
    late = sum(
        bisect.bisect(slots.other, due) != bisect.bisect(slots.other, done)
        for due, done in zip(recording.intended, recording.done, strict=True)
    )
    return number(100 * late / len(recording) if recording else None, "%", len(recording))
