# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the invariants that hold in every run, from the events in its journal.

- Each service has exactly its replicas, or one container on each ready node if it is global.
- They stay the same containers, unless the run's own actions excuse a change (see container_history.py).
- An acknowledged create or delete takes effect.

The containers of a service that is expected to fail are not checked.
"""

from __future__ import annotations

import math
import typing as t
from collections import Counter

from ...records.measurements.checks import ExampleKind, Invariants
from ...records.record import ABSENT
from ...records.run_names import index_of
from ...text.units import pluralize, truncate_list
from .container_history import RunHistory, ServiceHistory
from .placement import MAX_NODES, Slot, describe_skipped_nodes

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from ...records.events import Event
    from .placement import Spread

MOST_EXAMPLES = 3
MAX_INDEXES = 50


class Changes(t.NamedTuple):
    """When polls first saw a service's surplus containers, and the ends that the run does not explain."""

    service: ServiceHistory
    arrivals: list[float]
    ends: list[float]
    surplus_first: bool

    @classmethod
    def of(cls, history: RunHistory, service: ServiceHistory) -> Changes:
        arrivals = [item.came for item in service.containers if not history.may_change(service, item.came)]
        extra = extra_containers(history, service).total()
        ends = [container.ended for container in history.unexcused_stops(service) if container.ended]
        surplus = sorted(arrivals)[-extra:] if extra else []
        # Any list reveals an arrival, but only a poll reveals an end. So only a poll between them proves the order.
        first_arrival, first_end = min(surplus, default=math.inf), min(ends, default=math.inf)
        is_first = any(first_arrival <= at < first_end for at in history.polls) if ends else bool(surplus)
        return cls(service, surplus, ends, is_first)

    @property
    def moments(self) -> list[float]:
        return sorted([*self.arrivals, *self.ends])

    @property
    def order(self) -> tuple[bool, bool, list[float], str]:
        """The best example comes first: it has a fixed size, and changed the earliest."""
        return not self.moments, self.service.is_global, self.moments, self.service.name


def check(
    events: Iterable[Event], desired_counts: Mapping[str, int], polled_at: float, spread: Spread | None = None
) -> Invariants:
    """Count the invariant violations in a run's journal.

    ``desired_counts`` maps each service id to the number of containers that should run at Unix time ``polled_at``.
    ``spread`` says where the containers of global services were at that time.
    """
    return check_history(RunHistory(events), desired_counts, polled_at, spread)


def check_history(
    history: RunHistory, desired_counts: Mapping[str, int], polled_at: float, spread: Spread | None
) -> Invariants:
    """Like check(), for a journal that has been replayed."""
    history = history.among(spread.listed if spread else None)
    totals: Counter[str] = Counter()
    examples: dict[ExampleKind, list[str]]
    examples = {"lost": list(history.lost.values()), "undeleted": list(history.undeleted.values())}
    drops: list[tuple[float, int]] = []
    skipped: list[Slot] = []
    changed: list[tuple[Changes, str]] = []
    for service_id, service in history.services.items():
        if service_id in history.lost or service.failing:
            continue
        service_drops = _downtime_changes(history, service)
        drops += service_drops
        stops = history.unexcused_stops(service)
        moved = sum(container.moved for container in stops)
        ended = len(stops) - moved
        # A record may also leave the state `running` without an end, for example by going back to `pending`.
        lapsed = max(0, sum(change for _at, change in service_drops if change > 0) - ended)
        extra = extra_containers(history, service)
        extra -= Counter() if service.is_global else Counter({"": moved})
        if not history.may_change(service, polled_at):
            if not service.is_global:
                extra |= Counter({"": desired_counts.get(service_id, 0) - (service.scaled_to or service.replicas)})
            elif spread and service_id in spread.containers:
                extra |= spread.surplus(service_id)
                skipped += [Slot(service.name, node) for node in spread.skipped(service_id) if service.containers]
        totals.update(changed=max(ended + lapsed + moved, extra.total()), extra=extra.total())
        totals.update(ended=ended, lapsed=lapsed, moved=moved)
        if ended or lapsed or extra or moved:
            changes = Changes.of(history, service)
            changed.append((changes, _describe(changes, ended, lapsed, moved, extra, spread)))
    changed.sort(key=lambda change: change[0].order)
    examples["containers"] = [text for _changes, text in changed]
    if skipped:
        examples["skipped"] = describe_skipped_nodes(skipped)
    saw_containers = any(service.containers for service in history.services.values() if not service.failing)
    return Invariants(
        services=history.created,
        containers_changed=totals["changed"] if saw_containers or history.took_out_containers else None,
        containers_ended=totals["ended"],
        containers_lapsed=totals["lapsed"],
        containers_extra=totals["extra"],
        containers_moved=totals["moved"],
        containers_missing=max(_peak(drops), len(skipped)),
        containers_skipped=len(skipped),
        creates_lost=len(history.lost),
        deletes_lost=len(history.undeleted),
        examples={kind: texts[:MOST_EXAMPLES] for kind, texts in examples.items()},
        surplus_first=changed[0][0].surplus_first if changed else ABSENT,
        changed_services=indexes(changes.service.name for changes, _text in changed) or ABSENT,
    )


def indexes(names: Iterable[str]) -> list[int]:
    """Return the first indexes of these services. Unlike a name, an index is the same in every run."""
    return sorted(map(index_of, names))[:MAX_INDEXES]


def extra_containers(history: RunHistory, service: ServiceHistory) -> Counter[str]:
    """Count the containers that Warren created without a reason: by node for a global service, else under ""."""
    balance: Counter[str] = Counter()
    for container in service.containers:
        slot = container.node if service.is_global else ""
        balance[slot] += (not history.may_change(service, container.came)) - history.may_be_replaced(container)
    return balance - Counter(dict.fromkeys(balance, 1 if service.is_global else service.replicas))


def _downtime_changes(history: RunHistory, service: ServiceHistory) -> list[tuple[float, int]]:
    """Return a (time, increment) pair for each change in the number of containers that are unexpectedly down."""
    # The running count is meaningless while containers are replaced after a fault. Stops are still detected by id.
    faults = {history.fault_period(container) for container in service.containers if history.may_be_replaced(container)}
    max_expected = math.inf if service.is_global else max(service.replicas, service.scaled_to or 0)
    changes, expected, missing = [], 0, 0
    for polled_at, running in sorted(service.running):
        during_fault = any(period and period[0] <= polled_at <= period[1] for period in faults)
        settling = history.may_change(service, polled_at) or during_fault
        expected = int(min(max_expected, running if settling else max(expected, running)))
        change = max(0, expected - running) - missing
        missing += change
        changes += [(polled_at, change)] if change else []
    return changes


def _describe(seen: Changes, ended: int, lapsed: int, moved: int, extra: Counter[str], spread: Spread | None) -> str:
    service = seen.service
    changes = [f"{ended} ended"] if ended else []
    changes += [f"{lapsed} stopped being listed as running"] if lapsed else []
    changes += [f"{moved} moved to another node"] if moved else []
    if not service.is_global:
        created = [f"{pluralize(extra.total(), 'more was', 'more were')} created"] if extra else []
        changes = created + changes if seen.surplus_first else changes + created
        return f"{service.name} has {pluralize(service.replicas, 'replica')}, but {' and '.join(changes)}"
    unready_nodes = extra.keys() - spread.ready if spread else set()
    for nodes, text in (
        (extra.keys() - unready_nodes, "it got more than one on {}"),
        (unready_nodes, "it has one on {}, not ready"),
    ):
        changes += [text.format(truncate_list(sorted(nodes), MAX_NODES))] if nodes else []
    return f"{service.name} needs one container on each ready node, but {' and '.join(changes)}"


def _peak(changes: list[tuple[float, int]]) -> int:
    """Return the maximum running total of the (time, increment) pairs in ``changes``, starting from 0."""
    peak = total = 0
    for _at, change in sorted(changes):
        total += change
        peak = max(peak, total)
    return peak
