# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Word the history of a service or node, from ``histories`` in results.json."""

from __future__ import annotations

import copy
import itertools
from collections.abc import Iterable, Iterator, Sequence

from ...module_utils.generator.checks.fields import FieldDifference, describe
from ...module_utils.generator.checks.writes import ACKNOWLEDGED, REFUSED
from ...module_utils.text.units import all_of, pluralize, truncate_list
from ..measure.calls.replay import ROUTINE
from ..results.history_entries import (
    AuditEntry,
    ContainersEntry,
    CountEntry,
    ExampleHistory,
    FaultEntry,
    HistoryEntry,
    KillEntry,
    LoggedError,
    MoveEntry,
    NodeEntry,
    RecordEntry,
    RecordGroup,
    ReplyEntry,
    RuntimeEntry,
    WriteEntry,
)
from .model import ExampleStory

MAX_BRIEF = 10  # entries outside of the page
MIN_ROUTINE = 3  # of those, if there are as many
MIN_CONTEXT = 2  # lines from before the trouble began
MAX_GROUPS = 3  # of records in a count
ID_CHARS = 8
_FAULTS = {
    "kill": ("we killed {}", ""),
    "restart": ("we killed {}", "we started {} again"),
    "power_loss": ("we cut the power of {}", ""),
    "pause": ("we paused {}", "we resumed {}"),
    "cut": ("we cut {} off", "we reconnected {}"),
}
_RUNTIME_EVENTS = {"start": "started", "stop": "stopped", "exit": "exited", "oom": "ran out of memory"}


def story(history: ExampleHistory, shown: Sequence[str] = ()) -> ExampleStory:
    """Return a history as lines. What a worker said is left out if ``shown`` has it."""
    entries = list(_worded(history["entries"]))
    times = [entry.at for entry in entries if entry.at is not None]
    digits = 3 if history["kind"] == "canary" else 1
    width = max((len(f"{at:.{digits}f}") for at in times), default=0)

    def lines(chosen: Sequence[HistoryEntry | int]) -> list[tuple[str, str]]:
        timed = []
        for entry in chosen:
            if isinstance(entry, int):
                timed.append(("", f"({pluralize(entry, 'more event')})"))
            else:
                timed.append(("" if entry.at is None else f"{entry.at:.{digits}f} s", _text(entry)))
        said = [_said(row) for row in history["said"] if not any(row.text in text for text in shown)]
        return [(time.rjust(width + 2), text) for time, text in (*timed, *(("", text) for text in said))]

    subject = {"canary": "the canary {}, a service without replicas", "service": "the service {}", "node": "{}"}
    return ExampleStory(
        f"History of {subject[history['kind']].format(history['subject'])}",
        lines(_with_gaps(entries, _decisive(entries))),
        lines(_with_gaps(entries, range(len(entries)))),
    )


def _worded(entries: Iterable[HistoryEntry]) -> Iterator[HistoryEntry]:
    """Yield the entries that have a text. The gap before any other entry goes to the next one."""
    gap = 0
    for entry in entries:
        gap += entry.gap or 0
        if _text(entry):
            worded = copy.copy(entry)
            worded.gap = gap
            yield worded
            gap = 0


def _decisive(entries: Sequence[HistoryEntry]) -> list[int]:
    """Return the indexes to show: both ends, the writes and the like, and the routine events of the trouble."""
    if len(entries) <= MAX_BRIEF:
        return list(range(len(entries)))
    inner = range(1, len(entries) - 1)
    routine = [index for index in inner if entries[index].kind in ROUTINE]
    trouble = [index for index in routine if not entries[index].earlier]
    room = MAX_BRIEF - 2
    others = [index for index in inner if index not in routine][len(trouble[:MIN_ROUTINE]) - room :]
    room -= len(others)
    if trouble and room >= MIN_ROUTINE + MIN_CONTEXT:
        trouble = [index for index in routine if index not in trouble][-MIN_CONTEXT:] + trouble
    return sorted({0, *others, *trouble[:room], len(entries) - 1})


def _with_gaps(entries: Sequence[HistoryEntry], kept: Iterable[int]) -> list[HistoryEntry | int]:
    """Return the kept entries, with the number of events in each gap."""
    gaps = [entry.gap or 0 for entry in entries]
    chosen: list[HistoryEntry | int] = []
    for previous, index in itertools.pairwise([-1, *kept]):
        between, unknown = entries[previous + 1 : index], sum(gaps[previous + 1 : index + 1])
        chosen += [len(between) + unknown] if unknown or between[1:] else between
        chosen.append(entries[index])
    return chosen


def _containers(entry: ContainersEntry) -> str:
    if entry.count > len(entry.ids):
        return pluralize(entry.count, "container")
    ids = [container_id[:ID_CHARS] for container_id in entry.ids]
    return f"{'containers' if ids[1:] else 'container'} {all_of(ids)}"


def _write(entry: WriteEntry) -> str:
    if entry.rpc is None:
        return "your tasks changed it"
    fields = ", ".join(f"{name} {_value(value)}" for name, value in entry.fields.items())
    call = f"we sent {entry.rpc}" + (f" ({fields})" if fields else "")
    if entry.outcome == ACKNOWLEDGED:
        return f"{call}: acknowledged"
    if entry.rpc == "UpdateServiceImage" and not entry.error:
        return f"{call}: accepted, but the service kept its image"
    reason = entry.error.removeprefix(f"{entry.rpc}: ")
    if not reason:
        return f"{call}: no answer"
    return f"{call}: {'refused' if entry.outcome == REFUSED else 'failed'} with: {reason}"


def _value(value: object) -> str:
    if not isinstance(value, dict):
        return str(value)
    return " ".join(key if text is None else f"{key}={text!r}" for key, text in sorted(value.items())) or "empty"


def _record(entry: RecordEntry) -> str:
    if entry.actual is None:
        return f"Warren no longer lists {_containers(entry)}"
    state = entry.actual or "without a state"
    if entry.desired != "running":
        state += f", with the desired state {entry.desired or 'unset'}"
    if entry.error:
        state += f" ({entry.error})"
    if not entry.new:
        return f"Warren lists {_containers(entry)} as {state}"
    place = f"on {entry.node}" if entry.node else "without a node"
    image = f" with image {entry.image}" if entry.image is not None else ""
    return f"Warren created {_containers(entry)} {place}{image}: {state}"


def _reply(entry: ReplyEntry) -> str:
    if not entry.differences:
        return f"{entry.method} {'still found' if entry.found else 'did not find'} it"
    container = f"container {entry.container[:ID_CHARS]} with " if entry.container else ""
    return f"{entry.method} returned {container}{describe([FieldDifference(*row) for row in entry.differences])}"


def _node(entry: NodeEntry) -> str:
    names = truncate_list(entry.nodes, 2) if entry.nodes[3:] else all_of(entry.nodes)
    if not entry.status:
        return f"Warren no longer lists {names}"
    silence = f", with the same last_heartbeat for {entry.silent} s" if entry.silent is not None else ""
    return f"Warren lists {names} as {entry.status}{silence}"


def _fault(entry: FaultEntry) -> str:
    default = (f"we began the fault {entry.fault} on {{}}", f"we ended the fault {entry.fault} on {{}}")
    return _FAULTS.get(entry.fault, default)[entry.edge == "end"].format(entry.node)


def _runtime(entry: RuntimeEntry) -> str:
    source = "containerd" if entry.source == "containerd" else "the hollow worker"
    code = "" if entry.code is None else f" with code {entry.code}"
    return f"{source} reports that {_containers(entry)} {_RUNTIME_EVENTS[entry.event]}{code}"


def _record_groups(rows: Sequence[RecordGroup]) -> list[str]:
    """Describe the records by node. If there are too many for that, those on ready nodes are summed up by state."""
    groups: dict[object, list[RecordGroup]] = {}
    for index, row in enumerate(rows):
        is_summed = len(rows) > MAX_GROUPS and row.node and row.status in ("ready", None)
        groups.setdefault(row.actual if is_summed else index, []).append(row)
    return [
        f"{sum(row.count for row in group)} {group[0].actual or 'without a state'} {_place(group)}"
        for group in groups.values()
    ]


def _place(rows: Sequence[RecordGroup]) -> str:
    node, status = rows[0].node, rows[0].status
    if len(rows) > 1:
        return f"on {len(rows)} nodes"
    if not node:
        return "without a node"
    return f"on {node}" if status in ("ready", None) else f"on {node}, which is {status or 'gone'}"


def _count(entry: CountEntry) -> str:
    groups = _record_groups(entry.records)
    listed = truncate_list(groups, MAX_GROUPS, ", and ") or "none with the desired state running"
    nodes = f" (ready nodes: {entry.ready} of {entry.nodes})" if entry.nodes else ""
    return f"the service needs {pluralize(entry.wanted, 'container')}; Warren lists {listed}{nodes}"


def _said(row: LoggedError) -> str:
    if row.worker is None:
        return f"{pluralize(row.count or 0, 'call')} of the hollow workers failed with: {row.text}"
    times = f" {row.count} times" if (row.count or 0) > 1 else ""
    return f"{row.worker} logged{times}: {row.text}"


def _text(entry: HistoryEntry) -> str:
    match entry:
        case WriteEntry():
            text = _write(entry)
        case RecordEntry():
            text = _record(entry)
        case ReplyEntry():
            text = _reply(entry)
        case NodeEntry():
            text = _node(entry)
        case FaultEntry():
            text = _fault(entry)
        case RuntimeEntry():
            text = _runtime(entry)
        case CountEntry():
            text = _count(entry)
        case KillEntry():
            text = f"we ended {_containers(entry)}"
        case MoveEntry():
            text = f"Warren moved {_containers(entry)} to {entry.node}"
        case AuditEntry():
            text = f"after the fault, it {'still exists' if entry.found else 'is missing'}"
    return text
