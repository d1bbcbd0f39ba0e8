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

Reading = tuple[float, float]  # (seconds since the schedule started, CPU seconds that the manager has used)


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
    """Return the manager's background CPU use (percent) and its CPU time per call (ms). Unknown values are None."""
    sent, done = sorted(recording.sent), sorted(recording.done)
    quiet = [
        (end - begin, after - before)
        for (begin, before), (end, after) in itertools.pairwise(readings)
        if bisect.bisect(sent, end) == bisect.bisect(done, begin)  # no call was in flight during this period
    ]
    (begin, before), (end, after) = (readings[0], readings[-1]) if readings else ((0.0, 0.0), (0.0, 0.0))
    calls = sum(begin <= moment <= end for moment in recording.answered().done)
    seconds = sum(length for length, _used in quiet)
    if not calls or seconds <= MIN_IDLE_FRACTION * (end - begin):
        return {"background_cpu": number(None, "%", 0), "cpu_per_call": number(None, "ms", 0)}
    background = sum(used for _length, used in quiet) / seconds
    per_call = (after - before - background * (end - begin)) / calls
    return {
        "background_cpu": number(100 * background, "%", len(quiet)),
        "cpu_per_call": number(1e3 * per_call if per_call > 0 else None, "ms", calls),
    }


def overlap_percent(slots: SendTimes, recording: Recording) -> Number:
    """Return the percentage of calls that were still unanswered when the other run's next call was due."""
    late = sum(
        bisect.bisect(slots.other, due) != bisect.bisect(slots.other, done)
        for due, done in zip(recording.intended, recording.done, strict=True)
    )
    return number(100 * late / len(recording) if recording else None, "%", len(recording))
