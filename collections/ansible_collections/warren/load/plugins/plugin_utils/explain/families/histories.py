# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``histories`` of results.json: for each missed objective, what happened to one service or node."""

from __future__ import annotations

import itertools
import math
import typing as t
from collections import Counter, defaultdict

from ....module_utils.judge.cause_evidence import objective_id
from ....module_utils.records.events import WrongReply
from ....module_utils.records.figures import Real, Whole
from ....module_utils.records.measurements.checks import RunReplies
from ....module_utils.records.record import ABSENT, Record
from ...measure.calls.replay import ROUTINE, Replay, some_ids, time_of
from ...measure.log_errors import first_unexplained
from ...measure.processes.process_figures import worker_rows
from ...results.history_entries import (
    AuditEntry,
    CountEntry,
    ExampleHistory,
    FaultEntry,
    HistoryEntry,
    LoggedError,
    RecordGroup,
    RuntimeEntry,
)
from . import check_of, examples

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

    from ....module_utils.generator.checks.writes import WrittenService
    from ....module_utils.judge.model import Judgement
    from ....module_utils.records.measurements.tree import Measurements
    from ....module_utils.records.sampling import SamplerResult

MAX_ENTRIES = 40
MAX_HISTORIES = 12

_Change = t.Literal["start", "stop", "exit", "oom"]


class Life(Record):
    """When containerd or a hollow worker saw a container start and end."""

    source: str
    start: Real = ABSENT
    stop: Real = ABSENT
    end: Real = ABSENT  # by itself or by a signal
    out_of_memory: bool = ABSENT
    code: Whole = ABSENT


def observed_lives(samplers: Iterable[SamplerResult]) -> dict[str, Life]:
    """Return the lives by container id."""
    lives: dict[str, Life] = {}
    for result in samplers:
        for name, stopped_at in result._stops.items():
            lives[name] = Life(source="hollow", stop=stopped_at)
        for name, (_node, exited_at) in result._exits.items():
            lives[name] = Life(source="hollow", end=exited_at)
        for name, start, end, code, out_of_memory in result.containerd.lives:
            lives[name] = Life(source="containerd", start=start, end=end, out_of_memory=out_of_memory, code=code)
    return lives


def wrong_replies(replay: Replay) -> RunReplies:
    """Return the RPCs and the fields of the wrong replies that the journal has.

    A service that was not found has the wrong field "existence".
    """
    events = replay.of_kind(WrongReply)
    fields = {field.partition(".")[0] for event in events for field, _returned, _written in event.differences}
    if any(event.name and not (event.differences or event.found) for event in events):
        fields.add("existence")
    methods = sorted({event.method for event in events})
    return RunReplies(methods=methods, fields=sorted(fields)) if events else RunReplies()


def build(
    misses: Sequence[Judgement], measurements: Measurements, replay: Replay, lives: Mapping[str, Life]
) -> dict[str, ExampleHistory]:
    """Return the histories by the id of the judgement. ``lives`` is from observed_lives()."""
    histories: dict[str, ExampleHistory] = {}
    for judgement in misses:
        check = check_of(judgement.get("defect") or objective_id(judgement))
        example = (
            check.example(examples.Missed(judgement, measurements, replay)) if len(histories) < MAX_HISTORIES else None
        )
        if example and (history := _history(example, measurements, replay, lives)):
            histories[judgement["id"]] = history
    return histories


def _history(
    example: examples.Example, measurements: Measurements, replay: Replay, lives: Mapping[str, Life]
) -> ExampleHistory | None:
    service = example.service
    known = replay.history.services.get(service.id) if service else None
    containers = known.containers if known and example.containers else []
    nodes = {container.node for container in containers if container.came <= example.until} | {example.node}
    entries = [*(replay.service_entries(service, example.until) if service else ()), *_fault_entries(measurements)]
    entries = [entry for entry in entries if example.containers or entry.kind not in ROUTINE]
    # Without a record, every node matters.
    shown_nodes = nodes if example.node or not example.counted else replay.nodes_at(math.inf)
    node_entries = (*replay.node_entries(shown_nodes), *replay.silence_entries(shown_nodes, example.until))
    # A silence also gives the status, so it replaces a change of status in the same poll.
    entries += {(round(time_of(entry)), entry.status, *sorted(entry.nodes)): entry for entry in node_entries}.values()
    entries += _runtime_entries(
        {container.id: lives[container.id] for container in containers if container.id in lives}
    )
    entries = sorted((entry for entry in entries if time_of(entry) <= example.until), key=time_of)
    if not entries:
        return None
    said = list(_worker_errors(nodes, measurements)) if nodes - {""} else []
    if service and example.counted:
        entries.append(_count(service, example.until, replay))
    if example.counted and (not nodes - {""} or _lacks_records(entries[-1])):
        said += [row for row in _manager_errors(measurements) if row not in said]  # a hybrid node is both
    if example.found is not None:
        entries.append(AuditEntry(at=None, kind="audit", found=example.found))
    omitted = max(0, len(entries) - MAX_ENTRIES)
    entries = _shortened(entries, omitted)
    for entry in entries:
        entry.earlier = time_of(entry) < example.since
        entry.at = entry.at and round(entry.at - replay.origin, 3)
    return {
        "subject": service.name if service else example.node,
        "kind": ("canary" if service.is_canary else "service") if service else "node",
        "entries": entries,
        "omitted": omitted,
        "said": said[:2],
    }


def _shortened(entries: list[HistoryEntry], excess: int) -> list[HistoryEntry]:
    """Leave out the earliest routine entries, and others only if that is not enough. The first and last ones stay."""
    dropped = sorted(range(1, len(entries) - MAX_ENTRIES // 2), key=lambda index: entries[index].kind not in ROUTINE)
    kept = sorted(set(range(len(entries))).difference(dropped[:excess]))
    for previous, index in itertools.pairwise([-1, *kept]):
        entries[index].gap = index - previous - 1 or ABSENT
    return [entries[index] for index in kept]


def _fault_entries(measurements: Measurements) -> Iterator[FaultEntry]:
    for fault in measurements.faults.faults:
        yield FaultEntry(at=fault.start, kind="fault", fault=fault.kind, node=fault.target, edge="start")
        if fault.end is not None:
            yield FaultEntry(at=fault.end, kind="fault", fault=fault.kind, node=fault.target, edge="end")


def _runtime_entries(lives: Mapping[str, Life]) -> Iterator[RuntimeEntry]:
    """Yield one entry for the containers that started or ended alike within a second."""
    groups: dict[tuple[int, str, _Change, int | None], list[tuple[float, str]]] = defaultdict(list)
    for name, life in lives.items():
        ending: _Change = "oom" if life.out_of_memory else "exit"
        changes: dict[_Change, float | None] = {"start": life.start, "stop": life.stop, ending: life.end}
        for event, at in changes.items():
            if at is not None:
                groups[int(at), life.source, event, life.code if event == "exit" else None].append((at, name))
    for (_second, source, event, code), members in groups.items():
        ids = some_ids(name for _at, name in members)
        yield RuntimeEntry(
            at=min(members)[0], kind="runtime", source=source, event=event, code=code, ids=ids, count=len(members)
        )


def _count(service: WrittenService, moment: float, replay: Replay) -> CountEntry:
    statuses, groups = replay.nodes_at(moment), defaultdict[tuple[str, str], int](int)
    for record in replay.records_at(service, moment):
        if record.state.desired == "running":
            groups[record.node, record.state.actual] += 1
    return CountEntry(
        at=moment,
        kind="count",
        wanted=replay.wanted_at(service, moment),
        records=[
            RecordGroup(node=node, status=statuses.get(node), actual=actual, count=count)
            for (node, actual), count in sorted(groups.items())
        ],
        ready=list(statuses.values()).count("ready"),
        nodes=len(statuses),
    )


def _lacks_records(entry: HistoryEntry) -> bool:
    """Return whether a count shows that the scheduler has not created all containers."""
    return isinstance(entry, CountEntry) and sum(row.count for row in entry.records) < entry.wanted


def _manager_errors(measurements: Measurements) -> Iterator[LoggedError]:
    """Yield what the managers logged, which may explain containers that no worker was ever given."""
    for row in measurements.resources.managers:
        if text := first_unexplained(row):
            yield LoggedError(worker=row.name, text=text, count=None)


def _worker_errors(nodes: set[str], measurements: Measurements) -> Iterator[LoggedError]:
    """Yield what these workers, or the fleet of hollow workers, reported."""
    for reason in measurements.failed_starts.reasons:
        for name in sorted(nodes.intersection(reason.processes))[:1]:
            yield LoggedError(worker=name, text=reason.text, count=reason.count)
    for row in worker_rows(measurements.resources):
        text = first_unexplained(row)
        if text and row.name in nodes and not measurements.failed_starts.reasons:
            yield LoggedError(worker=row.name, text=text, count=None)
    if not measurements.faults.faults:  # a fault makes the workers' calls fail
        for text, count in Counter(measurements.hollow.errors).most_common(1):
            yield LoggedError(worker=None, text=text, count=count)
