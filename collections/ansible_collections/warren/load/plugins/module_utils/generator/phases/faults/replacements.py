# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Poll until Warren has replaced the containers that a step killed."""

from __future__ import annotations

import contextlib
import dataclasses
import time
import typing as t
from collections import Counter

from ....api.errors import WarrenError
from ....records import events
from ....records.figures import Figure
from ....records.measurements.containers import KillContainersResult, ReportedEnd, UnreplacedContainer
from ....records.run_names import run_id_of
from ....stats.summaries import number
from ....text.units import pluralize
from ...checks.side_effects import Baseline
from ...polling.observing import ENDED, Observer, check_positive, check_run_id, down_nodes, is_active, is_running
from ...polling.record_watch import Changes, watched_records
from ...polling.retries import Retries
from ...polling.stray_records import StrayRecords
from ..await_pace import STANDSTILL
from .victims import SIGKILL, SIGTERM, Victim

if t.TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from ....api.cluster import Cluster
    from ....records.messages import ContainerRecord
    from ...engine.reporter import Reporter

POLL_INTERVAL_FACTOR = 10  # polling uses at most a tenth of the time


class Killed(Victim):
    at: float  # the Unix time of the kill


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``_replacements`` module, whose documentation describes each one."""

    run_id: str
    killed: list[Killed]
    since: float
    interval: float = 0.25

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(interval=self.interval, killed=len(self.killed))


class ReplacementTracker:
    """Tracks the replacement of the killed containers across polls. Times are Unix times."""

    def __init__(self, killed: Sequence[Killed]) -> None:
        self._killed = killed
        self._replaced_between: dict[str, tuple[float, float]] = {}  # the times of two polls, by container
        self._states: set[tuple[str, str, str]] = set()
        # The states that count as a victim's first end. A stop writes `complete`, so `failed` may be seen late.
        self._telling = {victim["id"]: {"failed"} if victim["signal"] == SIGKILL else set() for victim in killed}
        self._first_end_states: dict[str, str] = {}
        self.still_running = len(killed)
        self.polled_at = self.changed_at = max(victim["at"] for victim in killed)

    @property
    def unreplaced(self) -> int:
        return len(self._killed) - len(self._replaced_between)

    def missing(self) -> list[UnreplacedContainer]:
        """Describe the containers that have no replacement."""
        victims = (victim for victim in self._killed if victim["id"] not in self._replaced_between)
        return [
            UnreplacedContainer(id=victim["id"], is_global=victim["is_global"], signal=victim["signal"])
            for victim in victims
        ]

    def ends(self, down: Collection[str] = ()) -> list[ReportedEnd]:
        """Describe the containers whose first ended state a poll has seen.

        Those on the nodes that are ``down`` are left out, because Warren lists them as failed without a report.
        """
        return [
            ReportedEnd(id=victim["id"], signal=victim["signal"], state=self._first_end_states[victim["id"]])
            for victim in self._killed
            if victim["id"] in self._first_end_states and victim["node"] not in down
        ]

    def _take_end(self, record: ContainerRecord) -> None:
        """Note a victim's first ended state. A worker may overwrite that once Warren has retired the container."""
        if record.desired_state == "running":
            self._telling[record.id] = set(ENDED)
        if record.actual_state in self._telling[record.id]:
            self._first_end_states.setdefault(record.id, record.actual_state)
        elif record.desired_state != "running":  # retired before its end was reported
            self._telling[record.id] = set()

    def take(self, records: Sequence[ContainerRecord], now: float) -> None:
        ids, services = ({victim[key] for victim in self._killed} for key in ("id", "service"))
        records = [record for record in records if record.service_id in services]
        running = Counter(record.service_id for record in records if is_running(record) and record.id not in ids)
        for victim in self._killed:
            if running[victim["service"]] >= victim["replicas"]:
                self._replaced_between.setdefault(victim["id"], (self.polled_at, now))
            else:
                self._replaced_between.pop(victim["id"], None)
        for record in records:
            if record.id in ids:
                self._take_end(record)
        self.still_running = sum(record.id in ids and is_active(record) for record in records)
        states = {(record.id, record.desired_state, record.actual_state) for record in records}
        if states != self._states:
            self._states, self.changed_at = states, now
        self.polled_at = now

    def longest_time(self) -> Figure:
        """Return the longest time from a kill to its replacement. It is a lower bound if any is still missing."""
        spans = [
            [
                max(0.0, moment - victim["at"])
                for moment in self._replaced_between.get(victim["id"], (self.polled_at, self.polled_at))
            ]
            for victim in self._killed
        ]
        low, high = (max(bounds) for bounds in zip(*spans, strict=True))
        if self.unreplaced:
            return number(high, "s", low=low) | Figure(n=None, at_least=True)
        return number(high, "s", low=low, high=high) | Figure(n=None)


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> KillContainersResult:
    """Poll the leader until all killed containers are replaced or progress stops, and return the measurements."""
    leader = Observer(cluster, leader_only=True, time_left=reporter.time_left)
    tracker, retries, changes = ReplacementTracker(options.killed), Retries(reporter), Changes(reporter)
    total, strays = len(options.killed), StrayRecords(cluster, reporter)
    services = [service for service in await retries(leader.services) if run_id_of(service.name) == options.run_id]
    baseline = Baseline(services, [victim["service"] for victim in options.killed])
    while True:
        try:
            records = watched_records(await leader.containers(), options.run_id)
        except WarrenError as error:
            retries.failed(error)
        else:
            retries.answered()
            tracker.take(records, time.time())
            changes.take(records, tracker.polled_at)
            await changes.poll_nodes(leader)
            await strays.check(records)
        idle_seconds = tracker.polled_at - tracker.changed_at
        stall_reason = f"no container has changed for {idle_seconds:.0f} s" if idle_seconds >= STANDSTILL else None
        reason = reporter.stopped() or retries.gone() or strays.reason or stall_reason
        replaced = total - tracker.unreplaced
        text = f"{replaced} of {pluralize(total, 'killed container')} replaced"
        reporter.progress(replaced, total, "containers", text, now=bool(reason) or not tracker.unreplaced)
        if not tracker.unreplaced:
            ids = [victim["id"] for victim in options.killed]
            reporter.event(events.Killed(since=options.since, until=time.time(), ids=ids))
            break
        if reason:
            reporter.end_early(reason)
            break
        await reporter.pause(max(options.interval, (POLL_INTERVAL_FACTOR - 1) * leader.last_time))
    await baseline.compare(leader, reporter)
    down = {victim["node"] for victim in options.killed}  # unless Warren says otherwise
    with contextlib.suppress(WarrenError):
        down = down_nodes(await leader.nodes())
    return KillContainersResult(
        killed=total,
        terminated=next((victim["id"] for victim in options.killed if victim["signal"] == SIGTERM), None),
        ends=tracker.ends(down),
        missing=tracker.missing(),
        unreplaced=tracker.unreplaced,
        still_running=tracker.still_running,
        time=tracker.longest_time(),
        started=options.since,
        duration=time.time() - options.since,
    )
