# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Track services as they converge to a new replica count or image. No I/O.

A replica is available while both the desired and the actual state of its record are "running". A short outage can fall
between two polls, so availability is a range. The upper bound counts the replicas that a poll saw available, and the
lower bound those that two consecutive polls both saw available. If the two polls are close together, the lower bound
also assumes that a replica that was already starting took over from a stopped one without a gap.
"""

from __future__ import annotations

import dataclasses
import typing as t
from collections import defaultdict

from ....records.figures import Figure
from ....records.measurements.rollouts import RolloutResult
from ....stats.summaries import number
from ...polling.observing import ENDED, is_active, is_running

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from ....records.messages import ContainerRecord

# Assume that one replica replaced another without an outage if the two polls are at most this many seconds apart.
# Workers report a container's start up to 5 s late, so a very short outage cannot be measured anyway.
MAX_HANDOVER_SECONDS = 1.0


@dataclasses.dataclass
class RolloutTarget:
    """Tracks one service as it is resized or updated.

    A resize changes the replica count from ``before`` to ``replicas``. An update changes the image to ``image``.
    """

    id: str
    before: int
    replicas: int
    image: str = ""
    original: frozenset[str] = frozenset()  # the containers that were available before the request
    available: frozenset[str] = frozenset()
    starting: frozenset[str] = frozenset()
    retired: set[str] = dataclasses.field(default_factory=set)  # containers stopped by the resize or update
    died: set[str] = dataclasses.field(default_factory=set)
    updated: int = 0  # available replicas that already have the requested configuration
    stopping: int = 0  # replicas marked for shutdown but still reported as running
    outdated: bool = False  # the update has retired replicas, and all run, but some still have the previous image
    fewest: int = 0
    fewest_bound: int = 0
    downtime: float = 0.0
    downtime_bound: float = 0.0
    converged: tuple[float, float] | None = None  # the times of the two polls between which the service converged

    def start(self, records: Iterable[ContainerRecord]) -> None:
        """Record the service's state before the resize or update request is sent."""
        self.original = self.available = frozenset(record.id for record in records if is_running(record))
        self.fewest = self.fewest_bound = len(self.original)

    def update(self, records: Sequence[ContainerRecord], since: float, now: float) -> None:
        """Update the state from the poll at ``now``. ``since`` is the time of the previous poll."""
        available = frozenset(record.id for record in records if is_running(record))
        ready = self.available | self.starting if now - since <= MAX_HANDOVER_SECONDS else self.available
        available_throughout = min(len(available & ready), len(self.available))
        self.fewest, self.fewest_bound = min(self.fewest, len(available)), min(self.fewest_bound, available_throughout)
        self.downtime += 0.0 if available or self.available else now - since
        self.downtime_bound += 0.0 if available_throughout else now - since
        self.available = available
        self._classify_stopped(records)
        active = list(filter(is_active, records))
        self.starting = frozenset(record.id for record in active) - available
        self.updated = sum(is_running(record) and self._is_current(record) for record in active)
        self.stopping = sum(
            record.desired_state != "running" and record.actual_state == "running"
            for record in records
            if record.id in self.retired
        )
        has_converged = self.updated == len(active) == self.replicas
        self.outdated = len(active) == len(available) == self.replicas and bool(self.retired) and not has_converged
        self.converged = (self.converged or (since, now)) if has_converged else None

    def _is_current(self, record: ContainerRecord) -> bool:
        return not self.image or (record.image == self.image and record.id not in self.original)

    def _classify_stopped(self, records: Sequence[ContainerRecord]) -> None:
        """Record which containers Warren stopped as part of the rollout (``retired``), and which crashed (``died``)."""
        for record in records:
            crashed = record.actual_state == "failed" or (
                record.actual_state in ENDED and record.desired_state == "running"
            )
            if crashed and record.id not in self.retired:
                self.died.add(record.id)
        surplus = len(self.original) if self.image else max(0, self.before - self.replicas)
        stopped = (
            self.original
            - self.died
            - self.retired
            - {record.id for record in records if record.desired_state == "running"}
        )
        self.retired.update(sorted(stopped)[: surplus - len(self.retired)])


def by_service(records: Iterable[ContainerRecord]) -> dict[str, list[ContainerRecord]]:
    """Group container records by service id."""
    grouped: dict[str, list[ContainerRecord]] = defaultdict(list)
    for record in records:
        grouped[record.service_id].append(record)
    return grouped


def time_to_converge(targets: Sequence[RolloutTarget], waited: float) -> Figure:
    """Return the seconds until the last service converged. If any never did, return ``waited`` as a lower bound."""
    times = [target.converged for target in targets if target.converged]
    if len(times) < len(targets):
        return _bounded_measurement(waited, "s", waited, None) | Figure(at_least=True)
    earliest, latest = max(times)
    return _bounded_measurement(latest, "s", earliest, latest)


def availability(targets: Sequence[RolloutTarget]) -> RolloutResult:
    """Return the worst availability of any service. The bounds allow for outages that fell between two polls."""
    fewest = min(target.fewest for target in targets)
    missing = max(0, *(min(target.before, target.replicas) - target.fewest for target in targets))
    missing_bound = max(0, *(min(target.before, target.replicas) - target.fewest_bound for target in targets))
    services_down, downtime = sum(not target.fewest for target in targets), max(target.downtime for target in targets)
    caveat = Figure()
    if unfinished := sum(target.converged is None for target in targets):
        caveat = Figure(complete=False, coverage=f"{unfinished} of {len(targets)} services did not finish")
    fewest_bound = min(target.fewest_bound for target in targets)
    down_bound = sum(not target.fewest_bound for target in targets)
    downtime_bound = max(target.downtime_bound for target in targets)
    return RolloutResult(
        fewest_available=_bounded_measurement(fewest, "containers", fewest_bound, fewest) | caveat,
        most_unavailable=_bounded_measurement(missing, "containers", missing, missing_bound) | caveat,
        services_down=_bounded_measurement(services_down, "services", services_down, down_bound) | caveat,
        downtime=_bounded_measurement(downtime, "s", downtime, downtime_bound) | caveat,
    )


def _bounded_measurement(value: float, unit: str, low: float, high: float | None) -> Figure:
    """Return a measurement with hard lower and upper bounds, instead of a confidence interval and a sample count."""
    return number(value, unit, low=low, high=high) | Figure(n=None)
