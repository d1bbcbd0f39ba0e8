# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leave out of a long journal the services that came and went without anything to explain.

A soak with churn replaces hundreds of thousands of services, and a miss needs only one of them as its example.
"""

from __future__ import annotations

import bisect
import collections
import copy
import functools
import json
import math
import re
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence

from ....module_utils.api.errors import without_ids
from ....module_utils.generator.checks.container_history import ServiceHistory
from ....module_utils.generator.checks.invariants import Changes
from ....module_utils.records import events as ev
from .replay import Replay

SETTLING_SECONDS = 600.0  # after a service's delete, polls that began earlier may still be journaled for this long
BATCH = 20_000  # a journal with fewer events stays whole
KEPT_PER_REASON = 100

Reasons = Callable[[ServiceHistory], Iterable[Hashable]]
"""Says why a deleted service may be needed. The first few are kept for each reason."""

_UNUSED = (ev.Polled, ev.Churned, ev.RecordsRemoved)  # no replay reads them
# Every service has these. Any other event that names a service is a reason to keep it.
_ROUTINE = (
    *(ev.CreateSent, ev.CreateOutcome, ev.DeleteSent, ev.Deleted, ev.Begins, ev.Ended),
    *(ev.ContainersSeen, ev.RecordsChanged, ev.StatesChanged, *_UNUSED),
)


def for_examples(events: Iterable[ev.Event], measurements: Mapping[str, object]) -> list[ev.Event]:
    """Return the events that the example of a miss can need. A service that the measurements name is always kept."""
    measured = _words(measurements)

    def reasons_in(replay: Replay) -> Reasons:
        step_ends = sorted(event.t for event in replay.of_kind(ev.Ended))
        unusual = (event for event in replay.of_kind(ev.Event) if not isinstance(event, _ROUTINE))
        tags = collections.defaultdict[str, set[object]](set)
        for event in unusual:
            for word in _words(event):
                tags[word].add(event["event"])

        def reasons(service: ServiceHistory) -> Iterator[Hashable]:
            written, words = replay.ledger.by_id[service.id], (service.id, service.name, *service.ids)
            outlived_step = bisect.bisect(step_ends, written.create.sent) < bisect.bisect(step_ends, service.deleted)
            if outlived_step or not measured.isdisjoint(words):
                yield service.id
            yield "first"
            yield from (tag for word in words for tag in tags.get(word, ()))
            yield from (without_ids(write.error) for write in written.writes if write.error)
            yield from _changes(replay, service)
            if replay.records_at(written, math.inf):
                yield "left behind"

        return reasons

    return _condensed(events, reasons_in)


def for_invariants(events: Iterable[ev.Event]) -> list[ev.Event]:
    """Return the events of the services that are not long gone, and of the first few whose containers changed."""

    def reasons_in(replay: Replay) -> Reasons:
        return functools.partial(_changes, replay)

    return _without_settled(_condensed(events, reasons_in), reasons_in)


def _words(data: object) -> set[str]:
    return set(re.findall(r"[\w-]+(?:\.[\w-]+)*", json.dumps(data, default=str)))


def _changes(replay: Replay, service: ServiceHistory) -> Iterator[str]:
    changes = Changes.of(replay.history, service)
    if changes.arrivals:
        yield "surplus"
    if changes.ends:
        yield "ended"


def _condensed(events: Iterable[ev.Event], reasons_in: Callable[[Replay], Reasons]) -> list[ev.Event]:
    kept: list[ev.Event] = []
    limit = BATCH
    for event in events:
        kept.append(event)
        if len(kept) >= limit:
            kept = _without_settled(kept, reasons_in)
            limit = len(kept) + max(BATCH, len(kept))
    return kept


def _without_settled(events: Sequence[ev.Event], reasons_in: Callable[[Replay], Reasons]) -> list[ev.Event]:
    replay = Replay(events)
    reasons_of, seen = reasons_in(replay), collections.Counter[Hashable]()
    ids: set[str] = set()
    names: set[str] = set()
    needed_names: set[str] = set()
    for service in replay.history.services.values():
        is_settled = service.deleted < events[-1].t - SETTLING_SECONDS
        reasons = set(reasons_of(service)) if is_settled else set()
        seen.update(reasons)
        if is_settled and all(seen[reason] > KEPT_PER_REASON for reason in reasons):
            ids.update((service.id, *service.ids))
            names.add(service.name)
        else:
            needed_names.add(service.name)
    names -= needed_names
    return [rest for event in events if (rest := _without(event, ids, names)) is not None]


def _without(event: ev.Event, ids: Collection[str], names: Collection[str]) -> ev.Event | None:
    """Return what an event says about other services and containers than these, or None if that is nothing."""
    if isinstance(event, _UNUSED):
        return None
    if isinstance(event, ev.CreateOutcome) and event.id:
        return None if event.id in ids else event
    if isinstance(event, ev.CreateSent | ev.CreateOutcome):
        return None if event.service in names else event
    rest = copy.copy(event)
    match rest:
        case ev.DeleteSent() | ev.Deleted():
            rest.ids = _others(rest.ids, ids)
            return rest if rest.ids else None
        case ev.ContainersSeen():
            rest.of = _other_keys(rest.of, ids)
            rest.on = {node: others for node, placed in rest.on.items() if (others := _others(placed, ids))}
            return rest if rest.of else None
        case ev.RecordsChanged():
            rest.of, rest.ended, rest.ran = _other_keys(rest.of, ids), _others(rest.ended, ids), {}
            return rest if rest.of or rest.ended else None
        case ev.StatesChanged():
            groups = (ev.StateGroup(state=group.state, ids=_others(group.ids, ids)) for group in rest.groups)
            rest.groups = [group for group in groups if group.ids]
            return rest if rest.groups else None
    return event


def _others(names: Iterable[str], left_out: Collection[str]) -> list[str]:
    return [name for name in names if name not in left_out]


def _other_keys[T](mapping: Mapping[str, T], left_out: Collection[str]) -> dict[str, T]:
    return {name: value for name, value in mapping.items() if name not in left_out}
