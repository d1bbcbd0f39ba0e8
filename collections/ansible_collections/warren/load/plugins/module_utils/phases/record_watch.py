# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What becomes of Warren's records of a run's containers, from when the run waits for them until its cleanup.

The journal gets a line whenever a container has ended, or another number of them runs.
"""

from __future__ import annotations

import asyncio
import contextlib
import math
import time
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.api.client import decoded
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.run_names import run_id_of
from ansible_collections.warren.load.plugins.module_utils.api.timers import HEARTBEAT
from ansible_collections.warren.load.plugins.module_utils.engine import journal

from .container_ids import EVENT as CAME
from .container_ids import RECORDS, Roll, of_run
from .observing import Observer, is_running

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Iterable

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

ENDED = ("complete", "failed")
SHARE = 100  # a look takes at most one part in so many of the time
SLICE = 50  # records that are read before the calls that are measured get their turn


class Changes:
    """Journals what has changed from one look to the next; ``into`` is as for Roll."""

    def __init__(self, reporter: Reporter, into: journal.Journal | None = None) -> None:
        self._phase = reporter.phase
        self._journal = into or reporter.journal
        self.roll = Roll(reporter, into)
        events = list(journal.read(self._journal.path))
        services = [row for row in of_run(events) if row["deleted"] is None]
        self._there = {one for row in services for one in row["ids"]} - of_journal(events)["ended"].keys()
        self._counts = Counter({row["id"]: row["running"][-1][1] for row in services if row["running"]})
        self._ran: dict[str, float] = {}  # what the last look showed as running, and when that was

    def take(self, records: Iterable[t.Any], at: float) -> None:
        """``records``: all of the run's, as they were at Unix time ``at``."""
        records = list(records)
        at = math.floor(at * 1e3) / 1e3  # never later than the delete, or the end of the phase, that follows
        self.roll.take(records, at)
        there = {one.id for one in records if one.actual_state not in ENDED}
        running = [one for one in records if is_running(one)]
        counts = Counter(one.service_id for one in running)
        changed = {one: counts[one] for one in counts | self._counts if counts[one] != self._counts[one]}
        ended = sorted(self._there - there)
        if ended or changed:
            ran = {one: self._ran[one] for one in ended if one in self._ran}
            self._journal.write(self._phase, {"event": RECORDS, "at": at, "of": changed, "ended": ended, "ran": ran})
        self._there, self._counts, self._ran = there, counts, {one.id: at for one in running}


def of_journal(events: Iterable[dict[str, t.Any]]) -> dict[str, dict[str, float]]:
    """In Unix s by container: when its record ``came``, when it had ``ended``, and when it last ``ran`` before that."""
    found: dict[str, dict[str, float]] = {"came": {}, "ended": {}, "ran": {}}
    for event in events:
        if event.get("event") == CAME:
            for container in (one for ids in event["of"].values() for one in ids):
                found["came"].setdefault(container, event["at"])
        if event.get("event") == RECORDS:
            found["ran"].update(event.get("ran") or {})
            for container in event["ended"]:
                found["ended"].setdefault(container, event["at"])
    return found


@contextlib.asynccontextmanager
async def watched(cluster: Cluster, run_id: str, reporter: Reporter) -> AsyncIterator[None]:
    """Looks at the records each heartbeat, or more seldom, beside calls that are measured.

    New ids are journaled at once, so that a kill loses none. All else waits until the phase is over, since it would
    hold up the calls. ``reporter.audit`` says what it cost.
    """
    observer = Observer(cluster)
    changes = Changes(reporter)
    replies: list[tuple[float, bytes]] = []  # of equal ones in a row, the first and the last

    def ours(records: Iterable[t.Any]) -> Iterable[t.Any]:
        return (one for one in records if run_id_of(one.service_name) == run_id)

    async def keep(at: float, reply: bytes) -> None:
        if replies and reply == replies[-1][1]:
            if len(replies) > 1 and replies[-2][1] is replies[-1][1]:
                replies.pop()
            replies.append((at, replies[-1][1]))
            return
        records = decoded("ListContainers", reply).containers
        replies.append((at, reply))
        for start in range(0, len(records), SLICE):
            await asyncio.sleep(0)
            changes.roll.take(ours(records[start : start + SLICE]), at)

    async def look() -> None:
        while True:
            with contextlib.suppress(WarrenError):  # the calls that are measured tell that
                reply = await observer.reply("ListContainers")
                await keep(time.time(), reply)
            await asyncio.sleep(max(HEARTBEAT, SHARE * observer.last_time))

    looking = asyncio.create_task(look())
    began = time.monotonic()
    try:
        yield
    finally:
        lasted = time.monotonic() - began
        looking.cancel()
        await asyncio.gather(looking, return_exceptions=True)
        for at, reply in replies:
            changes.take(ours(decoded("ListContainers", reply).containers), at)
        reporter.audit["records"] = {
            "looks": observer.looks,
            "time": round(observer.time, 4),
            "share": round(100 * observer.time / lasted, 3) if lasted else None,
            "bytes": observer.bytes,
        }
