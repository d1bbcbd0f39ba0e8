# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what the charts show of a run's journal. Of a service that is gone, only its effect on the counts is kept."""

from __future__ import annotations

import contextlib
import itertools
import math
import typing as t
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path

from ....module_utils.records import events as ev
from ....module_utils.records.container_ids import ServiceLog, ServiceLogs
from ....module_utils.records.measurement import value_at
from ...measure.calls.condensing import SETTLING_SECONDS
from ...results.stored_files import MAX_NAME_LENGTH, PastLimitError, Table
from .bins import LONGEST_RUN, MAX_CURVE_POINTS, Points

BATCH = 20_000  # the number of events, and of a count's changes, after which they are reduced
MAX_ENTRIES = 2_000_000  # the steps, services and containers that are in memory at once


class Mark(t.NamedTuple):
    """An event that may bound a step."""

    time: float
    phase: str
    step: str
    begins: bool
    ends: bool


class StartTimes:
    """The seconds from a service's create until its containers were placed and ran, by service name and container.

    The samples have more precise times than the journal, and need no clock correction.
    """

    def __init__(self) -> None:
        self.placed: dict[str, dict[str, float]] = defaultdict(dict)
        self.running: dict[str, dict[str, float]] = defaultdict(dict)
        self._count = 0

    def read(self, table: Table) -> None:
        """Raises PastLimitError."""
        columns = ("container", "service", "scheduling_latency_s", "create_to_running_s")
        for container, name, to_placed, to_running in table.rows(*columns) if "container" in table.header else ():
            if len(container) + len(name) > MAX_NAME_LENGTH:
                continue
            self._count += container not in self.placed[name]
            if self._count > MAX_ENTRIES:
                raise PastLimitError(table.path, f"takes the run's samples past {MAX_ENTRIES} containers")
            with contextlib.suppress(ValueError):
                self.placed[name][container] = max(0.0, finite_float(to_placed))
            with contextlib.suppress(ValueError):
                self.running[name].setdefault(container, finite_float(to_running))


def finite_float(text: str | float) -> float:
    """Convert to a finite float. Raises ValueError for invalid text, NaN or infinity."""
    value = float(text)
    if not math.isfinite(value):
        raise ValueError(text)
    return value


class JournalSeries:
    """Times are seconds since ``start``.

    ``changes`` has the (time, change) points of the run's containers that were "created", "scheduled" and "running".
    """

    def __init__(self, start: float, sampled: StartTimes) -> None:
        self.ready_workers: Points = []
        self.changes: dict[str, Points] = {"created": [], "scheduled": [], "running": []}
        self.has_services = False
        self.last_times: dict[int, float] = {}  # by minute
        self._start, self._sampled = start, sampled
        self._marks: dict[int, Mark] = {}  # by position
        self._bounds: dict[tuple[str, str], int] = {}  # the position of a step's latest event other than its first
        self._logs = ServiceLogs()
        self._came: dict[str, float] = {}
        self._ended: dict[str, float] = {}

    @property
    def marks(self) -> Iterable[Mark]:
        """The beginnings and ends of steps, and the first and last other event of each, in order."""
        return self._marks.values()

    def read(self, path: Path, events: Iterable[ev.Event]) -> None:
        """Raises PastLimitError."""
        plausible = (event for event in events if abs(event.t - self._start) < LONGEST_RUN)
        for position, event in enumerate(plausible, 1):
            self._mark(position, event)
            self._apply(event)
            if not position % BATCH:
                self._settle(event.t - SETTLING_SECONDS)
                self.changes = {name: _coalesced(points) for name, points in self.changes.items()}
                if self._entries() > MAX_ENTRIES:
                    raise PastLimitError(path, f"has more than {MAX_ENTRIES} steps, services and containers at once")
        self._settle(math.inf)

    def _entries(self) -> int:
        logged = sum(2 + len(log.ids) + len(log.running) + len(log.rollouts) for log in self._logs.by_id.values())
        return logged + len(self._logs.creates) + len(self._marks) + len(self.ready_workers)

    def _mark(self, position: int, event: ev.Event) -> None:
        time, phase = event.t - self._start, event.phase
        minute = int(time // 60)
        self.last_times[minute] = max(time, self.last_times.get(minute, time))
        step = str(event.get("step") or phase)
        mark = Mark(time, phase, step, isinstance(event, ev.Begins), isinstance(event, ev.Ended))
        self._marks[position] = mark
        if not mark.begins and not mark.ends:
            previous = self._bounds.get((phase, step))
            self._marks.pop(previous or 0, None)
            self._bounds[phase, step] = 0 if previous is None else position

    def _apply(self, event: ev.Event) -> None:
        self._logs.apply(event)
        if isinstance(event, ev.ContainersSeen):
            for container in itertools.chain.from_iterable(event.of.values()):
                self._came.setdefault(container, event.at)
        elif isinstance(event, ev.RecordsChanged):
            for container in event.ended:
                self._ended.setdefault(container, event.at)
        elif isinstance(event, ev.WorkersReady):
            self.ready_workers.append((event.t - self._start, event.ready))
        elif isinstance(event, ev.Ended) and (ready := value_at(event.result, "measurements.nodes_ready")) is not None:
            self.ready_workers.append((event.t - self._start, ready))

    def _settle(self, deleted_by: float) -> None:
        """Count and forget the services that were deleted by a Unix time."""
        logs = self._logs
        gone = [log for log in logs.by_id.values() if log.deleted <= deleted_by or not log.create]
        last_by_name = {log.create.service: log for log in gone if log.create}
        for log in gone:
            del logs.by_id[log.id]
            if log.create:
                self._count(log, log.create, is_sampled=last_by_name[log.create.service] is log)
                if logs.creates.get(log.create.service) is log.create:
                    del logs.creates[log.create.service]
        live = {container for log in logs.by_id.values() for container in log.ids}
        self._came, self._ended = (
            {name: times[name] for name in live & times.keys()} for times in (self._came, self._ended)
        )

    def _count(self, log: ServiceLog, create: ev.CreateSent, *, is_sampled: bool) -> None:
        start = self._start
        sent_at, deleted_at = create.t - start, log.deleted - start
        replicas: Points = [(sent_at, create.replicas), *((step.began - start, step.replicas) for step in log.rollouts)]
        running: Points = [(at - start, count) for at, count in log.running]
        placed = {container: self._came[container] - start for container in log.ids}
        if is_sampled:
            placed |= {name: sent_at + took for name, took in self._sampled.placed.get(create.service, {}).items()}
            first_polled = min(running, default=(math.inf, 0))[0]
            times = sorted(sent_at + took for took in self._sampled.running.get(create.service, {}).values())
            running += [(time, count) for count, time in enumerate(times, 1) if time < first_polled]
        self.has_services = True
        self.changes["created"] += _level_changes(replicas, deleted_at)
        self.changes["running"] += _level_changes(running, deleted_at)
        for container, placed_at in placed.items():
            until = min(deleted_at, self._ended.get(container, math.inf) - start)
            self.changes["scheduled"] += _level_changes([(placed_at, 1)], until)


def _level_changes(levels: Points, until: float) -> Iterator[tuple[float, float]]:
    """Convert (time, level) points to (time, change) points. The level starts at 0, and returns to 0 at ``until``."""
    points = [(0.0, 0.0), *sorted(level for level in levels if level[0] < until), (until, 0.0)]
    return ((time, level - before) for (_time, before), (time, level) in itertools.pairwise(points))


def _coalesced(changes: Points) -> Points:
    """Merge many changes that are too close for a chart to tell apart.

    The intervals double as the run gets longer, so merging again never moves a change out of its interval.
    """
    if len(changes) < BATCH:
        return changes
    plausible = [(max(time, 0.0), change) for time, change in changes if time < LONGEST_RUN]
    latest = max((time for time, _change in plausible), default=0.0)
    interval = 2.0 ** math.ceil(math.log2(max(latest, 1.0) / (4 * MAX_CURVE_POINTS)))
    merged: dict[int, tuple[float, float]] = {}
    for time, change in plausible:
        last, total = merged.get(index := int(time / interval), (time, 0.0))
        merged[index] = max(last, time), total + change
    return list(merged.values())
