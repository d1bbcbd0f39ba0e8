# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The journal events that the checks replay, and the fields that each must have.

Damaged events are filtered out here. The code that replays the others therefore catches no exceptions, so a bug in it
cannot silently drop evidence. A damaged event counts as missing evidence.
"""

from __future__ import annotations

import json
import typing as t

from ...records.container_ids import EVENT as CAME
from ...records.container_ids import MOVED, RECORDS
from ...records.journal import BEGINS, ENDED, read
from ..workload import workload

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
    from pathlib import Path

    from ...records.container_ids import Journaling
    from ...records.unreadable import UnreadableTally

    Check = Callable[[object], bool]

Event = t.TypeVar("Event", bound="Mapping[str, object]")

# The journal events before and after a write of generator/checks/writer.py.
WRITE, ANSWER = "write", "answer"
# Journal events for a create (LOST) or delete (UNDELETED) that Warren acknowledged but did not apply.
LOST, UNDELETED = "lost", "undeleted"
# The journal event with which a capacity search marks a period in which any container may change. A period with no end
# lasts until the next one ends, or else until the run ends.
EXCUSED = "excused"
# The journal event for a fault on a worker. The containers that came to ``node`` before it was ``back`` may end between
# ``since`` and ``until``.
HIT = "hit"
# The journal event after any fault, which began at ``since``. ``at`` says when each worker was back, if ever.
BACK = "back"
# The journal event at the end of a user's step, which began at ``since`` and changed the services in ``ids``.
EDITED = "edited"
# The journal event for the containers that a step kills from ``since`` on. It is repeated with ``until`` once their
# services have all their replicas again.
KILLED = "killed"
# The journal event at the end of a step that wrote to the services in ``ids`` from ``since`` on. ``altered`` has the
# names of the fields that changed although it did not write them, by service id, and ``gone`` the lost services.
COMPARED = "compared"
# The journal event of a wait that gave up, because Warren did not list the starts that it had acknowledged.
REPORTS_IGNORED = "reports-ignored"
WRONG_REPLY = "wrong-reply"
CREATING_PHASES = ("create", "hold")  # their options describe the services


class WrongReplyEvent(t.NamedTuple):
    """An example of a wrong reply about the service ``name``, if any. Without ``differences``, ``found`` is wrong."""

    at: float
    name: str
    method: str
    differences: Sequence[Sequence[str]]  # each has a field, the value that was returned, and the right one
    container: str = ""
    found: bool = True

    def write(self, reporter: Journaling) -> None:
        reporter.journal.write(reporter.phase, {"event": WRONG_REPLY, **self._asdict()})


def _of(*types: type) -> Check:
    return lambda value: isinstance(value, types)


def _optional(check: Check) -> Check:
    return lambda value: value is None or check(value)


def _by_name(check: Check) -> Check:
    return lambda value: isinstance(value, dict) and all(map(check, value.values()))


def _ids(value: object) -> bool:
    return isinstance(value, list) and set(map(type, value)) <= {str}


_text, _count, _time = _of(str), _of(int), _of(int, float)
_COMMON = {"t": _time, "event": _text, "phase": _optional(_text)}
_POLL = {"at": _time, "on": _optional(_by_name(_ids)), "ended": _optional(_ids)}
_FIELDS: dict[object, dict[str, Check]] = {
    **{kind: {"step": _optional(_text)} for kind in (BEGINS, ENDED)},
    "create": {"service": _text, "replicas": _count},
    "probe": {"service": _text},
    **{kind: {"service": _text, "id": _text} for kind in ("created", "found", "probed")},
    **{kind: {"ids": _ids} for kind in ("delete", "deleted")},
    **{kind: {"services": _by_name(_text)} for kind in (LOST, UNDELETED)},
    WRITE: {**dict.fromkeys(("key", "step", "kind", "name", "id", "manager"), _text), "fields": _of(dict)},
    ANSWER: dict.fromkeys(("key", "outcome", "id"), _text),
    EDITED: {"since": _time, "ids": _ids},
    KILLED: {"since": _time, "until": _optional(_time), "ids": _ids},
    COMPARED: {"step": _text, "since": _time, "ids": _ids, "altered": _by_name(_ids), "gone": _ids},
    HIT: {"node": _text, "since": _time, "until": _optional(_time), "back": _optional(_time)},
    BACK: {"since": _time, "at": _by_name(_optional(_time))},
    EXCUSED: {"since": _time, "until": _optional(_time)},
    MOVED: {"at": _time, "to": _by_name(_text)},
    CAME: {**_POLL, "of": _by_name(_ids)},
    RECORDS: {**_POLL, "of": _by_name(_count)},
    WRONG_REPLY: {"at": _time, **dict.fromkeys(("name", "method", "container"), _text), "differences": _of(list)},
    "states": {"at": _time, "groups": _of(list)},
    "nodes": {"to": _by_name(_text)},
    "silent": {"seconds": _by_name(_count)},
    "rollout": {"replicas": _by_name(_count)},
    "rolled-out": {"converged": _ids},
    "retired": {"of": _by_name(_ids)},
}


def read_intact(path: Path, damaged: UnreadableTally) -> list[dict[str, t.Any]]:
    """Return the intact events of a journal, and count its other lines in ``damaged``."""
    count = damaged.callback_for(path.name)
    return list(intact(read(path, count), count))


def intact(events: Iterable[Event], damaged: Callable[[str], None] | None = None) -> Iterator[Event]:
    """Yield the events that have the fields of their kind, and pass the text of each other one to ``damaged``."""
    for event in events:
        if _is_intact(event):
            yield event
        elif damaged is not None:
            damaged(json.dumps(event))


def _is_intact(event: Mapping[str, object]) -> bool:
    if not (_has(event, _COMMON) and _has(event, _FIELDS.get(event["event"], {}))):
        return False
    return event["event"] != BEGINS or event.get("phase") not in CREATING_PHASES or _is_workload(event.get("options"))


def _is_workload(options: object) -> bool:
    if not isinstance(options, dict) or not _has(options, {"image": _text, "replicas": _count}):
        return False
    kinds = options.get("kinds") or ""
    try:
        workload(kinds if isinstance(kinds, str) else json.dumps(kinds), options["image"], options["replicas"])
    except ValueError:
        return False
    return "first" not in options or _has(options, {"first": _count, "services": _count})


def _has(event: Mapping[str, object], fields: Mapping[str, Check]) -> bool:
    return all(check(event.get(name)) for name, check in fields.items())
