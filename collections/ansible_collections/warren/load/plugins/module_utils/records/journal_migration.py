# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the journal of any release today's shape."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import typing as t

from ..text.secret_values import REMOVED
from .events import Begins, Ended

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

Line = dict[str, object]  # as JSON gives it


@dataclasses.dataclass
class Progress:
    """What the migration of later events needs to know of the earlier ones."""

    rounds: int = 0
    unanswered: set[str] = dataclasses.field(default_factory=set)


def migrate(events: Iterable[Line], progress: Progress | None = None) -> Iterator[Line]:
    """Yield a journal's events in today's shape. A damaged event stays damaged, for the reader to count.

    A journal has no version, and a resumed run's may be from two releases, so each rule tests an event's keys.
    """
    progress = progress or Progress()
    for event in events:
        kind = event.get("event")
        if kind in (Begins.TAG, Ended.TAG):
            progress.rounds += (kind, event.get("phase")) == (Begins.TAG, "create")
            yield _without_values(_with_step(event, progress.rounds))
        elif kind == "canary":
            yield from _canary_write(event, progress.unanswered)
        elif kind == "rollout" and not event.get("writes_follow"):
            yield event | {"writes_follow": True}
            yield from _rollout_writes(event)
        elif kind == "wrong-reply":
            yield _without_foreign_fields(event)
        else:
            yield event


def _with_step(event: Line, rounds: int) -> Line:
    """Release 0.1 named only phases. Each create began a new round of them."""
    if "step" in event or "phase" not in event:
        return event
    is_repeated = rounds > 1 and event["phase"] != "cleanup"
    return event | {"step": f"{event['phase']}-{rounds}" if is_repeated else event["phase"]}


def _without_values(event: Line) -> Line:
    """Up to release 0.10, the options had the words of each command. Earlier, a hold's kinds were JSON in a string."""
    options = event.get("options")
    if not isinstance(options, dict):
        return event
    kinds = options.get("kinds")
    if isinstance(kinds, str):
        with contextlib.suppress(ValueError, RecursionError):
            kinds = json.loads(kinds or "[]")
    if not isinstance(kinds, list):
        return event
    return event | {"options": options | {"kinds": [_kind_without_values(kind) for kind in kinds]}}


def _kind_without_values(kind: object) -> object:
    if not isinstance(kind, dict):
        return kind
    if isinstance(kind.get("env"), dict):
        kind = kind | {"env": sorted(kind["env"])}
    if isinstance(kind.get("command"), list):
        kind = kind | {"command": [REMOVED] * len(kind["command"])}
    return kind


def _canary_write(event: Line, unanswered: set[str]) -> Iterator[Line]:
    """Up to release 0.8, a canary's write was journaled as ambiguous before it was sent, and again with its outcome."""
    key = f"{event.get('kind')} {event.get('name')}"
    common = {"t": event.get("time"), "key": key, "phase": event.get("phase"), "id": event.get("id")}
    if key not in unanswered:
        request = {name: event.get(name) for name in ("step", "kind", "name", "manager")}
        yield {**common, "event": "write", **request, "fields": {}}
        if event.get("outcome") == "ambiguous":
            unanswered.add(key)
            return
    unanswered.discard(key)
    yield {**common, "event": "answer", "outcome": event.get("outcome")}


def _rollout_writes(event: Line) -> Iterator[Line]:
    """Up to release 0.8, a rollout's writes had no events, so their values and outcomes are unknown."""
    common = {"t": event.get("t"), "phase": event.get("phase"), "event": "write", "kind": "update"}
    unknown = dict.fromkeys(("key", "step", "name", "manager"), "")
    replicas = event.get("replicas")
    for service_id in replicas if isinstance(replicas, dict) else ():
        yield {**common, **unknown, "id": service_id, "fields": dict.fromkeys(("replicas", "image", "env"))}


def _without_foreign_fields(event: Line) -> Line:
    """Up to release 0.9, a wrong name was followed by the fields of the service that has this name."""
    differences = event.get("differences")
    first = differences[0] if isinstance(differences, list) and differences else None
    return event | {"differences": [first]} if isinstance(first, list) and first[:1] == ["name"] else event
