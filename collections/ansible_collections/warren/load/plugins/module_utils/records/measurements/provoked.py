# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the phases that provoke a known defect of a manager, or a worker's attempts to reconnect."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ..figures import Bytes, CallCount, ContainerCount, Count, Milliseconds, Moment, RecordCount, Seconds, ServiceCount
from ..record import ABSENT, Record
from ..shapes import Doc
from .defects import DefectState


class ExitLoop(Record):
    """A service whose container always ends in the same way."""

    kind: str
    service: str
    outcome: DefectState
    waits: Sequence[float]  # the seconds from each exit to its replacement. The last may have been cut short


class HeldUpdate(Record):
    """An update of a service, some of whose replacements never run."""

    kind: str
    mode: str = ABSENT
    service: str
    outcome: DefectState
    replicas: int
    fewest: int  # the fewest replicas that were available
    held: Seconds = ABSENT  # since the first replacement that never ran was placed


class RemovedNode(Record):
    """What became of the containers of a node that was removed."""

    node: str = ABSENT
    replicas: ContainerCount = ABSENT
    not_replaced: ContainerCount = ABSENT
    records: RecordCount = ABSENT
    records_left: RecordCount = ABSENT  # after a purge, which is tried only if all replicas were replaced
    waited: Seconds = ABSENT


class DeletedGroup(Record):
    """The containers of one kind of service, which were in one state when their services were deleted."""

    mode: str
    state: str
    nodes: int
    containers: int
    left: Sequence[str]


class Window(Record):
    """A measurement between two quiet times, in each of which the sampler should scrape the manager."""

    quiet_from: Moment = ABSENT
    measured_from: Moment = ABSENT
    measured_to: Moment = ABSENT
    quiet_to: Moment = ABSENT


class RepeatedReports(Window):
    """What a manager committed while it got the same heartbeats again and again."""

    heartbeats: Count = ABSENT
    reports: Count = ABSENT  # of unchanged containers
    fewest: Count = ABSENT  # the reports on the smallest group of containers that are alike
    allowed: Count = ABSENT  # the most commits that a sound manager makes meanwhile
    commits: Count = ABSENT


class Scans(Window):
    """What small lookups, and the manager's loops, cost beside large records."""

    by_id: Milliseconds = ABSENT  # the fastest call of each kind
    by_service: Milliseconds = ABSENT
    by_node: Milliseconds = ABSENT
    services: ServiceCount = ABSENT  # there are as many lookups of each kind
    stored: Bytes = ABSENT  # the size of all container records
    allocated: Bytes = ABSENT  # by the manager, between a scrape before the measurement and one after it


class RacedReports(Record):
    """The records that one RPC kept reporting on while Warren deleted them."""

    method: str
    records: int
    deleted: int
    revived: Sequence[str]


class ProvokeResult(Record):
    """It has the section of one defect."""

    exit_loops: Sequence[ExitLoop] = ABSENT
    updates: Sequence[HeldUpdate] = ABSENT
    removed_node: RemovedNode = ABSENT
    deleted: Sequence[DeletedGroup] = ABSENT
    heartbeats: RepeatedReports = ABSENT
    scans: Scans = ABSENT
    races: Sequence[RacedReports] = ABSENT
    started: Moment = ABSENT
    duration: Seconds = ABSENT


class BareNodesResult(Record):
    """How a manager took the registrations of nodes without resources."""

    manager: str = ABSENT
    sent: CallCount = ABSENT
    accepted: CallCount = ABSENT
    unanswered: t.Annotated[str, Doc("The RPC at which the manager stopped answering.")] = ABSENT
    role: t.Annotated[str, Doc("That of the last node that was sent.")] = ABSENT
    finished: bool = ABSENT


class ReconnectsResult(Record):
    """How often a worker tried to connect to a manager that refused it."""

    worker: str = ABSENT
    attempts: Count = ABSENT
    longest_wait: t.Annotated[Seconds, Doc("The longest time that certainly had no attempt.")] = ABSENT
    duration: Seconds = ABSENT
