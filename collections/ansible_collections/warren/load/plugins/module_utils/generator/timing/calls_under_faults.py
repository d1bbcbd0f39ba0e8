# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Timed calls during faults: which calls a fault may have affected, and the latency before, during and after it."""

from __future__ import annotations

import asyncio
import contextlib
import math
import typing as t

from ...api.errors import ABOUT_LEADER, facts_of
from ...records.figures import Spread
from ...records.measurements.calls import AroundFault, PeriodCalls
from ...stats.summaries import summary
from ..engine.fault_marks import read_episodes

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Callable, Collection, Sequence
    from pathlib import Path

    from ..engine.fault_marks import Episode
    from ..engine.recording import Recording

POLL_INTERVAL = 0.1  # seconds between checks of the marker files
RECONNECT_TIME = 0.5  # seconds that the generator gets after a fault to see its end and open a new connection


@contextlib.asynccontextmanager
async def reconnecting(run_dir: Path, manager: str, reconnect: Callable[[], None]) -> AsyncIterator[None]:
    """Call ``reconnect`` whenever a fault on ``manager`` ends during the block.

    After a cut, TCP would leave the old connection silent for about as long again as the cut lasted.
    """

    def count_ended_faults() -> int:
        return sum(
            manager in episode.nodes and episode.end_on(manager) < math.inf for episode in read_episodes(run_dir)
        )

    async def watch() -> None:
        previous_count = count_ended_faults()
        while True:
            await asyncio.sleep(POLL_INTERVAL)
            if (count := count_ended_faults()) > previous_count:
                previous_count = count
                reconnect()

    watching = asyncio.create_task(watch())
    try:
        yield
    finally:
        watching.cancel()
        await asyncio.gather(watching, return_exceptions=True)


def touched(
    recording: Recording, episodes: Sequence[Episode], manager: str, managers: Collection[str]
) -> tuple[set[int], float]:
    """Return ``(indexes, seconds)``: the calls that a fault may have affected, and how long ``manager`` was hit.

    These are the calls that were under way while that manager was hit, and those that it refused because a fault on a
    manager had moved the leadership. A fault on another node affects no call.
    """
    periods = [
        (episode.began - recording.origin, episode.end_on(manager) + RECONNECT_TIME - recording.origin)
        for episode in episodes
        if manager in episode.nodes
    ]
    on_managers = (episode for episode in episodes if episode.nodes & set(managers))
    leader_moved_at = min((episode.began for episode in on_managers), default=math.inf) - recording.origin
    calls = [(index, due, due, "") for index, due in recording.unanswered]
    calls += [
        (index, due, done, error)
        for index, (due, _sent, done, error) in zip(recording.index, recording.rows(), strict=True)
    ]
    affected = {
        index
        for index, due, done, error in calls
        if any(since <= done and due <= until for since, until in periods)
        or (len(managers) > 1 and done >= leader_moved_at and ABOUT_LEADER in facts_of(error))
    }
    return affected, sum(max(0.0, min(until, recording.sending) - max(since, 0.0)) for since, until in periods)


def around_faults(recording: Recording, episodes: Sequence[Episode]) -> list[AroundFault]:
    """Summarize the calls before, during and after each fault that overlaps the recording.

    A killed node does not come back, so that fault counts as lasting until the cluster has recovered.
    """
    ends = [episode.recovered if episode.lost else episode.ended + RECONNECT_TIME for episode in episodes]
    previous_ends, next_starts = [-math.inf, *ends], [*(episode.began for episode in episodes[1:]), math.inf]
    return [
        AroundFault(
            began=round(episode.began, 3),
            before=_calls(recording, since, episode.began),
            during=_calls(recording, episode.began, end),
            after=_calls(recording, end, until),
        )
        for episode, since, end, until in zip(episodes, previous_ends, ends, next_starts, strict=False)
        if episode.began <= recording.origin + recording.sending and end >= recording.origin
    ]


def _calls(recording: Recording, since: float, until: float) -> PeriodCalls:
    """Summarize the calls that were due between two Unix times."""
    since, until = since - recording.origin, until - recording.origin
    rows = [(due, done, error) for due, _sent, done, error in recording.rows() if since <= due < until]
    times = [1e3 * (done - due) for due, done, error in rows if not error]
    calls = len(rows) + sum(since <= due < until for _index, due in recording.unanswered)
    spread = summary(times, "ms")
    response_time = Spread(p50=spread.p50, p99=spread.p99, max=spread.max)
    return PeriodCalls(calls=calls, failed=calls - len(times), response_time=response_time)
