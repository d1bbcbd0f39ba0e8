# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the checks of what Warren should have done."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ..figures import (
    CallCount,
    ContainerCount,
    Count,
    Counts,
    CreationCount,
    Figure,
    NodeCount,
    Percent,
    RecordCount,
    Seconds,
    SecondsFigure,
    ServiceCount,
    Text,
)
from ..record import ABSENT, Record
from ..shapes import Unit
from ..unreadable import Unreadable

ExampleKind = t.Literal["lost", "undeleted", "containers", "skipped"]


class _Replies(Record):
    answered: CallCount = ABSENT
    checked: CallCount = ABSENT
    lag_allowed: Seconds = ABSENT
    read_back: CreationCount = ABSENT
    methods: Sequence[str] = ABSENT  # the RPCs of the wrong replies
    fields: Sequence[str] = ABSENT
    examples: Sequence[str] = ABSENT


class Replies(_Replies):
    """The replies that one step checked."""

    wrong: CallCount = ABSENT  # None if none was checked


class RunReplies(_Replies):
    wrong: t.Annotated[Figure, Unit("calls")] = ABSENT


class _Invariants(Record):
    containers_ended: ContainerCount = ABSENT
    containers_lapsed: ContainerCount = ABSENT  # stopped being listed as running, but were not seen to end
    containers_extra: ContainerCount = ABSENT
    containers_missing: ContainerCount = ABSENT
    containers_running: ContainerCount = ABSENT
    containers_skipped: ContainerCount = ABSENT
    containers_moved: ContainerCount = ABSENT
    services: ServiceCount = ABSENT
    creates_lost: ServiceCount = ABSENT
    deletes_lost: ServiceCount = ABSENT
    writes_lost: t.Annotated[Figure, Unit("services")] = ABSENT
    examples: Mapping[ExampleKind, Sequence[str]] = ABSENT
    surplus_first: bool = ABSENT  # whether the first example got a container too many before any of its own ended
    changed_services: Sequence[int] = ABSENT  # their indexes
    workers_ready: t.Optional[Sequence[str]] = ABSENT  # None if the nodes were not listed
    unreadable: Sequence[Unreadable] = ABSENT


class Invariants(_Invariants):
    """The violations that one final check found. The `cleanup` module's documentation describes each field."""

    containers_changed: ContainerCount = ABSENT


class RunInvariants(_Invariants):
    containers_changed: t.Annotated[Figure, Unit("containers")] = ABSENT


class ManagerDifference(Record):
    """The number of records in which a manager differs from the leader, and one example."""

    manager: str
    kind: str
    id: str
    service: str
    missing_on: str  # the manager that lacks the record, if one does
    records: t.Annotated[int, Unit("records")]
    fields: Sequence[str]  # without their values, which may be secret


class Agreement(Record):
    differing: t.Annotated[Figure, Unit("records")] = ABSENT
    leader: str = ABSENT
    compared: Sequence[str] = ABSENT  # the followers that agree or differ
    undecided: Sequence[str] = ABSENT  # those that did not answer, or were still catching up at the timeout
    refusing: Sequence[str] = ABSENT  # those that leave reads to the leader
    differences: Sequence[ManagerDifference] = ABSENT


class Harm(Record):
    """What happened to one service during a step, beyond what the step asked for."""

    service: str
    written: bool  # whether the step wrote to this service
    gone: bool
    stopped: t.Annotated[int, Unit("containers")]
    added: t.Annotated[int, Unit("containers")]
    fields: Sequence[str]


class _SideEffects(Record):
    phase: str = ABSENT
    # The indexes of the harmed services, without those whose containers change by themselves.
    prompted: t.Optional[Sequence[int]] = ABSENT
    examples: Sequence[Harm] = ABSENT


class SideEffects(_SideEffects):
    """The side effects of one step, as a final check counted them."""

    harmed: ServiceCount = ABSENT


class JudgedSideEffects(_SideEffects):
    harmed: t.Annotated[Figure, Unit("services")] = ABSENT


class Failing(Record):
    """The services that are expected to fail. The `cleanup` module's documentation describes each field."""

    services: ServiceCount = ABSENT
    ended: ContainerCount = ABSENT
    replicas: ContainerCount = ABSENT
    occupied: Percent = ABSENT
    fullest_node: Text = ABSENT
    seconds: Seconds = ABSENT
    leak_age: Seconds = ABSENT
    reply_limit_in: SecondsFigure = ABSENT
    replacements: t.Annotated[Figure, Unit("1/min")] = ABSENT
    leak_rate: t.Annotated[Figure, Unit("1/min")] = ABSENT
    records: RecordCount = ABSENT
    leaked: RecordCount = ABSENT
    unreported: RecordCount = ABSENT


class RacingWrite(Record):
    """Its times are in ms since the race's first write was sent. A deploy is ``answered`` when it had to show."""

    kind: str
    fields: Mapping[str, object]
    outcome: str
    sent: float
    answered: float


class RacedService(Record):
    image: str
    env: Mapping[str, str] = ABSENT


class Race(Record):
    """Two writes that overlapped, and the record that they left, if any."""

    service: str
    writes: Sequence[RacingWrite]
    record: t.Optional[RacedService]


class Races(Record):
    """How many races without a delete and with one were checked, and how many lost a write."""

    updates: Count = ABSENT
    deletes: Count = ABSENT
    pairings: Counts = ABSENT  # the races of each two RPCs
    too_few: Sequence[str] = ABSENT  # the build's pairings with too few races to rule out a loss
    lost: Count = ABSENT
    wrong_replies: Count = ABSENT
    examples: Sequence[Race] = ABSENT


class NodeReadBack(Record):
    lives: NodeCount = ABSENT  # how many nodes were read back after every write
    replies: Replies = ABSENT


class ReadBack(Record):
    """What the read-back of the canaries covered."""

    creates: CreationCount = ABSENT  # how many were read back
    missed: CreationCount = ABSENT  # how many of those were not found
    listed: CreationCount = ABSENT  # how many canaries the first list was expected to contain
    lives: CreationCount = ABSENT  # how many were read back after every write; 0 if a list was missing or too short
    removed: bool = ABSENT  # whether all canaries are gone again
    races: Races = ABSENT
    nodes: NodeReadBack = ABSENT
    replies: Replies = ABSENT


class FirstPlacement(Record):
    """Where the replicas of new services were placed, up to the first fault."""

    services: Count = ABSENT
    spread: Count = ABSENT  # the services that had most replicas on other nodes than the previous one
    containers: Count = ABSENT
    nodes: Count = ABSENT
    unequal: Count = ABSENT  # the workers that a scheduler may rightly use less


class Commands(Record):
    """The services that were sent with a command, and those of them for which Warren returns none.

    ``compared`` counts containers, and ``differing`` those that lack their service's command or environment.
    """

    sent: Count = ABSENT
    dropped: Count = ABSENT
    compared: Count = ABSENT
    differing: Count = ABSENT


class HeartbeatCommits(Record):
    """The leader's commits while workers reported containers that did not change."""

    containers: Count = ABSENT
    reports: Count = ABSENT
    acknowledged: Count = ABSENT
    commits: Count = ABSENT
    others: Count = ABSENT  # about how many of them our writes and the nodes' own records explain
    others_most: Count = ABSENT


class DefectSigns(Record):
    placement: FirstPlacement = ABSENT
    first_replicas: Counts = ABSENT  # by worker, without the unequal ones
    commands: Commands = ABSENT
    heartbeats: HeartbeatCommits = ABSENT
    revived: RecordCount = ABSENT
    races: Races = ABSENT


class FinalCheck(Record):
    """The part of a step's result that the final checks give."""

    invariants: Invariants = ABSENT
    agreement: Agreement = ABSENT
    failing: Failing = ABSENT
    defect_signs: DefectSigns = ABSENT
    side_effects: Mapping[str, SideEffects] = ABSENT  # by the step's key
    replies: Replies = ABSENT


class LostWorkers(Record):
    lost: NodeCount = ABSENT
    lost_names: Sequence[str] = ABSENT
    silent: t.Annotated[Mapping[str, int], Unit("s")] = ABSENT  # the longest time with the same last heartbeat
