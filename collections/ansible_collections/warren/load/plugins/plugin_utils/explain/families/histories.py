# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``histories`` of results.json: for each missed objective, what happened to one service or node."""

from __future__ import annotations

import itertools
import math
import typing as t
from collections import defaultdict

from ....module_utils.judge.cause_evidence import objective_id
from ....module_utils.node.sampler.error_kinds import FAILED_PULL, FAILED_START
from ....module_utils.node.sampler.start_errors import ID_CHARS
from ....module_utils.records.events import WrongReply
from ....module_utils.records.measurements.checks import RunReplies
from ....module_utils.records.record import ABSENT
from ....module_utils.text.untrusted import UUID
from ...measure.calls.replay import ROUTINE, Replay, some_ids, time_of
from ...measure.log_errors import unexplained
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
    from collections.abc import Collection, Iterator, Sequence

    from ....module_utils.generator.checks.writes import WrittenService
    from ....module_utils.judge.model import Judgement
    from ....module_utils.records.measurements.processes import ErrorGroup
    from ....module_utils.records.measurements.tree import Measurements
    from ....module_utils.records.sampling import SamplerResult

MAX_ENTRIES = 40
MAX_HISTORIES = 12

_Change = t.Literal["start", "stop", "exit", "oom"]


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
    misses: Sequence[Judgement], measurements: Measurements, replay: Replay, samplers: Sequence[SamplerResult]
) -> dict[str, ExampleHistory]:
    """Return the histories by the id of the judgement. The samplers' times are on the generator's clock."""
    histories: dict[str, ExampleHistory] = {}
    for judgement in misses:
        check = check_of(judgement.get("defect") or objective_id(judgement))
        example = (
            check.example(examples.Missed(judgement, measurements, replay)) if len(histories) < MAX_HISTORIES else None
        )
        if example and (history := _history(example, measurements, replay, samplers)):
            histories[judgement["id"]] = history
    return histories


def _history(
    example: examples.Example, measurements: Measurements, replay: Replay, samplers: Sequence[SamplerResult]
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
    entries += _runtime_entries({container.id for container in containers}, samplers)
    entries = sorted((entry for entry in entries if time_of(entry) <= example.until), key=time_of)
    if not entries:
        return None
    if service and example.counted:
        entries.append(_count(service, example.until, replay))
    loggers = sorted(nodes - {""})
    if example.counted and (not loggers or _lacks_records(entries[-1])):
        # What the managers logged may explain containers that no worker was ever given.
        loggers += [row.name for row in measurements.resources.managers if row.name not in nodes]
    ids = {container.id for container in containers if container.came <= example.until}
    said = [*_failed_starts(ids, measurements, samplers), *_errors(loggers, example, ids, measurements, samplers)]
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


def _observed(sampler: SamplerResult) -> Iterator[tuple[str, str, _Change, float | None, int | None]]:
    """Yield the starts and ends of containers on a host: (id, source, change, time, exit code)."""
    for name, stopped_at in sampler._stops.items():
        if name not in sampler._exits:
            yield name, "hollow", "stop", stopped_at, None
    for name, (_node, exited_at) in sampler._exits.items():
        yield name, "hollow", "exit", exited_at, None
    for name, start, end, code, out_of_memory in sampler.containerd.lives:
        yield name, "containerd", "start", start, None
        yield (name, "containerd", "oom", end, None) if out_of_memory else (name, "containerd", "exit", end, code)


def _runtime_entries(ids: Collection[str], samplers: Sequence[SamplerResult]) -> Iterator[RuntimeEntry]:
    """Yield one entry for those of the containers that started or ended alike within a second."""
    groups: dict[tuple[int, str, _Change, int | None], list[tuple[float, str]]] = defaultdict(list)
    for name, source, event, at, code in itertools.chain.from_iterable(map(_observed, samplers)):
        if name in ids and at is not None:
            groups[int(at), source, event, code].append((at, name))
    for (_second, source, event, code), members in groups.items():
        named = some_ids(name for _at, name in members)
        yield RuntimeEntry(
            at=min(members)[0], kind="runtime", source=source, event=event, code=code, ids=named, count=len(members)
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


def _failed_starts(
    ids: Collection[str], measurements: Measurements, samplers: Sequence[SamplerResult]
) -> Iterator[LoggedError]:
    """Yield the reasons for which workers could not start these containers."""
    prefixes = {container_id[:ID_CHARS] for container_id in ids}
    logs = [log for sampler in samplers for log in sampler._worker_logs]
    workers = {reason.text: log.name for log in logs for reason in log.reasons if prefixes.intersection(reason.ids)}
    for reason in measurements.failed_starts.reasons:
        if reason.text in workers:
            yield LoggedError(worker=workers[reason.text], text=reason.text, count=reason.count)


def _errors(
    nodes: Sequence[str],
    example: examples.Example,
    ids: Collection[str],
    measurements: Measurements,
    samplers: Sequence[SamplerResult],
) -> Iterator[LoggedError]:
    """Yield each node's first unexplained error from the example's time that is not about another service.

    ``ids`` are the example's containers. An error whose time is unknown is left to the findings on logs.
    """
    service = example.service
    since = service.create.sent if service else -math.inf

    def belongs(group: ErrorGroup) -> bool:
        if group.at is None or not since <= group.at <= example.until:
            return False
        if group.kind in (FAILED_PULL, FAILED_START) and measurements.failed_starts.reasons:
            return False  # _failed_starts() has it
        named = {group.container, *UUID.findall(group.first)}.difference(("", *nodes))
        return not (service and named) or not named.isdisjoint((service.id, *ids))

    logs = {row.name: row.log for sampler in samplers for row in sampler.rows}
    for node in filter(logs.__contains__, nodes):
        if group := next(filter(belongs, unexplained(logs[node].error_groups, measurements)), None):
            yield LoggedError(worker=node, text=group.first, count=None)
