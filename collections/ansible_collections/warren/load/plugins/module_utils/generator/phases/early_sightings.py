# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Poll containers during the create phase, and pass the results to the await phase through the journal."""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import time
import typing as t
from collections import Counter

from ...api.client import decode_reply
from ...api.errors import WarrenError
from ...records.digest import digest_of
from ...records.events import Event, Polled
from ...records.run_names import run_id_of
from ..polling.observing import Observer, is_running

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping

    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter

INTERVAL = 1.0  # minimum seconds between polls
POLL_INTERVAL_FACTOR = 20  # wait at least this many times a poll's estimated server time between polls
RECORD_COST = 50e-6  # estimated seconds that the manager spends on each record in a list reply
# Polling after the last create stops this many seconds before the phase's deadline.
DEADLINE_MARGIN = 2.0
RECORDS_PER_BATCH = 200  # yield to the event loop after this many records, so that timed calls are not delayed


def poll_interval(last_duration: float, records: int) -> float:
    """Return the poll interval in seconds, scaled to the last poll's duration and number of records."""
    return max(INTERVAL, POLL_INTERVAL_FACTOR * min(last_duration, RECORD_COST * records))


@dataclasses.dataclass
class PollResults:
    """The results of polling, which give a time range for each container's start.

    A container started after its ``not_running_at`` time and before its ``running_at`` time. ``polled_at`` is the
    time of the last poll. All are Unix times.
    """

    running_at: dict[str, float] = dataclasses.field(default_factory=dict)
    not_running_at: dict[str, float] = dataclasses.field(default_factory=dict)
    polled_at: float | None = None


def from_journal(events: Iterable[Event], owns: Callable[[str], bool]) -> PollResults:
    """Rebuild the poll results from journal events, for the services whose name ``owns`` accepts."""
    results = PollResults()
    for event in (event for event in events if isinstance(event, Polled)):
        for container in (container_id for name, ids in event.running.items() if owns(name) for container_id in ids):
            results.running_at[container] = event.at
            if results.polled_at is not None:
                results.not_running_at[container] = results.polled_at
        results.polled_at = event.at
    return results


class Poller:
    """Polls a run's containers while poll_forever() runs in the background.

    The first poll is delayed, so that it does not disturb a short create phase.
    """

    def __init__(self, cluster: Cluster, run_id: str, reporter: Reporter) -> None:
        self._run_id = run_id
        self._reporter = reporter
        self._observer = Observer(cluster)
        self._journaled_ids = set(from_journal(digest_of(reporter.journal).events, lambda _name: True).running_at)
        self._running = Counter[str]()  # number of running containers, by service name

    @property
    def polls(self) -> int:
        """The number of polls that were answered."""
        return self._observer.looks

    async def poll_until_running(self, replicas: Mapping[str, int], seconds: float) -> None:
        """Keep polling until all containers are running, for at most ``seconds``.

        Return immediately if no container is running yet. ``replicas`` maps each service name to its replica count.
        Without these polls, the remaining containers would start unobserved while Ansible launches the next module.
        """
        reporter, total = self._reporter, sum(replicas.values())
        end = time.monotonic() + min(seconds, reporter.time_left() - DEADLINE_MARGIN)
        while time.monotonic() < end and not reporter.stopped():
            running = sum(min(self._running[name], count) for name, count in replicas.items())
            if running in (0, total):
                return
            reporter.progress(running, total, "containers", f"{running} of {total} containers running")
            await reporter.pause(INTERVAL / 10)

    async def poll_forever(self) -> None:
        pause, record_count = INTERVAL, 0
        while True:
            await asyncio.sleep(pause)
            began = time.monotonic()
            with contextlib.suppress(WarrenError):  # a failed poll only makes the start times less precise
                record_count = await self._poll()
            pause = poll_interval(self._observer.last_time, record_count) - (time.monotonic() - began)

    async def _poll(self) -> int:
        """Journal the containers that newly run, and return the number of records in the reply."""
        reply = await self._observer.reply("ListContainers")
        polled_at = time.time()
        records = decode_reply("ListContainers", reply).containers
        running: dict[str, list[str]] = {}
        for start in range(0, len(records), RECORDS_PER_BATCH):
            for record in records[start : start + RECORDS_PER_BATCH]:
                if (
                    record.id not in self._journaled_ids
                    and is_running(record)
                    and run_id_of(record.service_name) == self._run_id
                ):
                    self._journaled_ids.add(record.id)
                    running.setdefault(record.service_name, []).append(record.id)
            await asyncio.sleep(0)
        self._reporter.event(Polled(at=polled_at, running=running))
        self._running.update({name: len(ids) for name, ids in running.items()})
        return len(records)
