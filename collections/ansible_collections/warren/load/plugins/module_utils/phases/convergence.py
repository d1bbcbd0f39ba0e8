# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Track services on their way to a new replica count or image, poll by poll. Pure. PRIVATE to the collection.

A replica is available while both the desired and the actual state of its record are running. Polls alone could miss
a short gap, so availability has two bounds: the replicas that a poll saw, and those that consecutive polls both saw.
The lower bound makes one exception: if polls are close, a replica that was already starting may take over from another.
"""

from __future__ import annotations

import dataclasses
import typing as t
from collections import defaultdict

from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number

from .observing import is_running
from .record_watch import ENDED

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

Bounded = dict[str, t.Any]  # a Number without a sample count
HANDOVER = 1.0  # seconds between polls, at most; a worker reports a start up to 5 s late anyway


@dataclasses.dataclass
class Target:
    """A service that is to go from ``before`` to ``replicas`` replicas. With an ``image``, all must be replaced."""

    id: str
    before: int
    replicas: int
    image: str = ""
    original: frozenset[str] = frozenset()  # the containers that were available before the request
    available: frozenset[str] = frozenset()
    starting: frozenset[str] = frozenset()
    retired: set[str] = dataclasses.field(default_factory=set)  # stopped because of the request
    died: set[str] = dataclasses.field(default_factory=set)
    updated: int = 0  # available replicas that are as requested
    stopping: int = 0  # told to stop, and still reported running
    fewest: int = 0
    fewest_bound: int = 0
    downtime: float = 0.0
    downtime_bound: float = 0.0
    converged: tuple[float, float] | None = None  # between these two times

    def start(self, records: Iterable[t.Any]) -> None:
        """Take the state before the request."""
        self.original = self.available = frozenset(one.id for one in records if is_running(one))
        self.fewest = self.fewest_bound = len(self.original)

    def update(self, records: Sequence[t.Any], since: float, now: float) -> None:
        """Take a poll. ``since`` is the time of the previous one."""
        available = frozenset(one.id for one in records if is_running(one))
        ready = self.available | self.starting if now - since <= HANDOVER else self.available
        throughout = min(len(available & ready), len(self.available))
        self.fewest, self.fewest_bound = min(self.fewest, len(available)), min(self.fewest_bound, throughout)
        self.downtime += 0.0 if available or self.available else now - since
        self.downtime_bound += 0.0 if throughout else now - since
        self.available = available
        self._retire(records)
        wanted = [one for one in records if one.desired_state == "running" and one.actual_state not in ENDED]
        self.starting = frozenset(one.id for one in wanted) - available
        self.updated = sum(is_running(one) and self._is_current(one) for one in wanted)
        self.stopping = sum(
            one.desired_state != "running" and one.actual_state == "running"
            for one in records
            if one.id in self.retired
        )
        done = self.updated == len(wanted) == self.replicas
        self.converged = (self.converged or (since, now)) if done else None

    def _is_current(self, record: t.Any) -> bool:
        return not self.image or (record.image == self.image and record.id not in self.original)

    def _retire(self, records: Sequence[t.Any]) -> None:
        """Tell the containers that Warren stopped as requested from those that died meanwhile."""
        for one in records:
            crashed = one.actual_state == "failed" or (one.actual_state in ENDED and one.desired_state == "running")
            if crashed and one.id not in self.retired:
                self.died.add(one.id)
        surplus = len(self.original) if self.image else max(0, self.before - self.replicas)
        stopped = (
            self.original - self.died - self.retired - {one.id for one in records if one.desired_state == "running"}
        )
        self.retired.update(sorted(stopped)[: surplus - len(self.retired)])


def by_service(records: Iterable[t.Any]) -> dict[str, list[t.Any]]:
    """Container records by the id of their service."""
    grouped: dict[str, list[t.Any]] = defaultdict(list)
    for one in records:
        grouped[one.service_id].append(one)
    return grouped


def time_to_converge(targets: Sequence[Target], waited: float) -> Bounded:
    """Seconds until the last service converged. If one never did, all that is known is that it takes longer."""
    times = [one.converged for one in targets if one.converged]
    if len(times) < len(targets):
        return {**_bounded(waited, "s", waited, None), "at_least": True}
    earliest, latest = max(times)
    return _bounded(latest, "s", earliest, latest)


def availability(targets: Sequence[Target]) -> dict[str, Bounded]:
    """The worst that a service went through. Values are what polls saw; intervals cover the time between polls."""
    fewest = min(one.fewest for one in targets)
    missing = max(min(one.before, one.replicas) - one.fewest for one in targets)
    missing_bound = max(min(one.before, one.replicas) - one.fewest_bound for one in targets)
    down, downtime = sum(not one.fewest for one in targets), max(one.downtime for one in targets)
    found = {
        "fewest_available": _bounded(fewest, "containers", min(one.fewest_bound for one in targets), fewest),
        "most_unavailable": _bounded(max(0, missing), "containers", max(0, missing), max(0, missing_bound)),
        "services_down": _bounded(down, "services", down, sum(not one.fewest_bound for one in targets)),
        "downtime": _bounded(downtime, "s", downtime, max(one.downtime_bound for one in targets)),
    }
    if unfinished := sum(one.converged is None for one in targets):
        partial = {"complete": False, "coverage": f"{unfinished} of {len(targets)} services did not finish"}
        return {name: one | partial for name, one in found.items()}
    return found


def _bounded(value: float, unit: str, low: float, high: float | None) -> Bounded:
    """The bounds do not come from sampling, so there is no sample count."""
    return {**number(value, unit, low=low, high=high), "n": None}
