# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Poll containers while services are still created, and hand what was seen to phase await through the journal.

PRIVATE to the collection.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.client import decoded
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.run_names import run_id_of
from ansible_collections.warren.load.plugins.module_utils.engine import journal

from .observing import Observer, is_running

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Callable, Iterable

    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

EVENT = "polled"
INTERVAL = 1.0  # seconds between polls, where they are cheap
SHARE = 20  # polls keep a manager busy for at most one part in so many of the time
RECORD_COST = 50e-6  # seconds: a poll that takes longer for each record has waited, which is no load on the manager
SLICE = 200  # records that are read before the timed calls get their turn


def poll_interval(took: float, records: int) -> float:
    """Seconds from one poll to the next, if the last ``took`` so many for that many ``records``."""
    return max(INTERVAL, SHARE * min(took, RECORD_COST * records))


@dataclasses.dataclass
class Seen:
    """Unix times by container: the first poll that saw it running, and the poll before. Also the last poll of all."""

    running_at: dict[str, float] = dataclasses.field(default_factory=dict)
    not_running_at: dict[str, float] = dataclasses.field(default_factory=dict)
    polled_at: float | None = None


def from_journal(events: Iterable[dict[str, t.Any]], owns: Callable[[str], bool]) -> Seen:
    """What the polls saw of the services whose name ``owns`` accepts."""
    seen = Seen()
    for event in (one for one in events if one.get("event") == EVENT):
        for container in (one for name, ids in event["running"].items() if owns(name) for one in ids):
            seen.running_at[container] = event["at"]
            if seen.polled_at is not None:
                seen.not_running_at[container] = seen.polled_at
        seen.polled_at = event["at"]
    return seen


@contextlib.asynccontextmanager
async def polling(cluster: Cluster, run_id: str, reporter: Reporter) -> AsyncIterator[Observer]:
    """Poll while the block runs, from INTERVAL seconds on. The observer counts the polls."""
    observer = Observer(cluster)
    known = set(from_journal(journal.read(reporter.journal.path), lambda _name: True).running_at)

    async def poll() -> int:
        reply = await observer.reply("ListContainers")
        at = time.time()
        records = decoded("ListContainers", reply).containers
        running: dict[str, list[str]] = {}
        for start in range(0, len(records), SLICE):
            for one in records[start : start + SLICE]:
                if one.id not in known and is_running(one) and run_id_of(one.service_name) == run_id:
                    known.add(one.id)
                    running.setdefault(one.service_name, []).append(one.id)
            await asyncio.sleep(0)
        reporter.event(EVENT, at=at, running=running)
        return len(records)

    async def repeat() -> None:
        pause, records = INTERVAL, 0
        while True:
            await asyncio.sleep(pause)
            began = time.monotonic()
            with contextlib.suppress(WarrenError):  # it shows as a wider resolution
                records = await poll()
            pause = poll_interval(observer.last_time, records) - (time.monotonic() - began)

    task = asyncio.create_task(repeat())
    try:
        yield observer
    finally:
        task.cancel()
        await asyncio.wait([task])
