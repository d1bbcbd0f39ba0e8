# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What became of the containers."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ..figures import (
    ContainerCount,
    Counts,
    Figure,
    Flag,
    Moment,
    Seconds,
    SecondsFigure,
    SecondsSpread,
    Text,
    Whole,
)
from ..record import ABSENT, Record
from ..shapes import Doc, Unit
from ..unreadable import Unreadable

_ContainersFigure = t.Annotated[Figure, Unit("containers")]


class Deaths(Record):
    """The containers that died on one host in the same way. The times are medians."""

    host: str
    exit_code: Whole = ABSENT
    out_of_memory: bool = ABSENT
    count: t.Annotated[int, Unit("containers")]
    noticed: ContainerCount = ABSENT
    replaced: ContainerCount = ABSENT
    age: Seconds = ABSENT
    noticed_after: Seconds = ABSENT
    replaced_after: Seconds = ABSENT


class ContainerdOutage(Record):
    """A period in which a host's containerd did not answer."""

    host: str
    seconds: t.Annotated[Seconds, Doc("Null if it never recovered.")] = ABSENT
    reason: str = ABSENT


class Containers(Record):
    """The run's containers, as the hosts saw them or else as Warren reported them."""

    started: ContainerCount = ABSENT
    exited: ContainerCount = ABSENT
    never_ended: ContainerCount = ABSENT
    probes: ContainerCount = ABSENT
    hosts: Sequence[str] = ABSENT
    cold: t.Annotated[Sequence[str], Doc("The hosts that lacked the image.")] = ABSENT
    warm: Sequence[str] = ABSENT
    running: t.Annotated[_ContainersFigure, Doc("The fewest that ran while all should have.")] = ABSENT
    died: _ContainersFigure = ABSENT
    came: _ContainersFigure = ABSENT
    noticed: ContainerCount = ABSENT
    unnoticed: ContainerCount = ABSENT
    example: t.Annotated[str, Doc("A container whose end Warren did not notice.")] = ABSENT
    left_running: ContainerCount = ABSENT
    left_stopped: ContainerCount = ABSENT
    left: _ContainersFigure = ABSENT
    deaths: Sequence[Deaths] = ABSENT
    silent: Sequence[ContainerdOutage] = ABSENT
    silent_hosts: t.Annotated[Figure, Unit("nodes")] = ABSENT
    create_to_process: SecondsSpread = ABSENT
    unreadable: Sequence[Unreadable] = ABSENT


class StartFailure(Record):
    """One reason for which containers failed to start, and the processes that logged it."""

    text: str
    count: t.Annotated[int, Unit("1")]
    processes: Sequence[str] = ABSENT


class LogLocation(Record):
    """Where a worker's log is, and whether the run could read it."""

    name: str = ABSENT
    host: str = ABSENT
    pid: Whole = ABSENT
    read: bool = ABSENT
    output: str = ABSENT
    place: str = ABSENT


class FailedStarts(Record):
    """How many containers failed to start, and why."""

    expected: ContainerCount = ABSENT
    started: ContainerCount = ABSENT
    attempts: ContainerCount = ABSENT
    ran_anyway: ContainerCount = ABSENT
    is_cause: t.Annotated[bool, Doc("Whether the failures explain the missing or replaced containers.")] = ABSENT
    nodes: Counts = ABSENT
    reasons: Sequence[StartFailure] = ABSENT
    logs: Sequence[LogLocation] = ABSENT


class ExemptStops(Record):
    """The retired containers that a known defect exempts."""

    observed: int
    not_stopped: int


class Retired(Record):
    """Whether the containers that Warren retired have stopped."""

    container: str = ABSENT
    observed: ContainerCount = ABSENT
    not_stopped: ContainerCount = ABSENT
    exempt: t.Annotated[Mapping[str, ExemptStops], Unit("1")] = ABSENT
    timeout: Seconds = ABSENT
    nodes: t.Annotated[Mapping[str, int], Unit("containers")] = ABSENT
    example: str = ABSENT


class UnreplacedContainer(Record):
    id: str
    is_global: bool = ABSENT
    signal: str = ABSENT


class ReportedEnd(Record):
    """The first ended state in which Warren listed a killed container."""

    id: str
    signal: str
    state: str


class KillContainersResult(Record):
    """The replacement of containers that the run killed."""

    killed: ContainerCount = ABSENT
    unreplaced: ContainerCount = ABSENT
    still_running: ContainerCount = ABSENT
    missing: Sequence[UnreplacedContainer] = ABSENT
    terminated: t.Annotated[Text, Doc("The container that got SIGTERM.")] = ABSENT
    exit_code: t.Annotated[Whole, Doc("The exit code of that container.")] = ABSENT
    ends: Sequence[ReportedEnd] = ABSENT
    reported: ContainerCount = ABSENT
    misreported: ContainerCount = ABSENT
    example: str = ABSENT
    time: SecondsFigure = ABSENT
    duration: Seconds = ABSENT
    started: Moment = ABSENT


class TrialCase(Record):
    """One way in which a trial provoked its defect, which showed ``count`` times in ``of`` chances."""

    name: str
    count: int
    of: int
    container: t.Annotated[str, Doc("One of the containers that were counted.")] = ABSENT


class WorkerTrialResult(Record):
    """What a worker did when one of its known defects was provoked."""

    defect: str = ABSENT
    cases: Sequence[TrialCase] = ABSENT
    tried: t.Annotated[Whole, Doc("The containers of the cases. One may be in several.")] = ABSENT
    obstacle: t.Annotated[str, Doc("Why not all cases could be tried.")] = ABSENT
    worker_kills: t.Annotated[Whole, Doc("How often the trial killed the worker, and started it again.")] = ABSENT
    container_ids: Sequence[str] = ABSENT
    service_ids: Sequence[str] = ABSENT
    started: Moment = ABSENT
    duration: Seconds = ABSENT


class UnstartableContainer(Record):
    """A container that cannot start. ``state`` is the last live state in which Warren listed it."""

    id: str
    fails_at: str
    node: str
    state: str
    outcome: str
    containerd: t.Annotated[Text, Doc("What containerd had of it. Null if that is unknown.")] = ABSENT
    listed_for: t.Annotated[float, Unit("s")]
    errors: t.Annotated[t.Optional[Sequence[str]], Doc("Null if the worker's log was not read.")] = ABSENT


class UnstartableResult(Record):
    """Whether Warren reported the containers that could not start."""

    reported: ContainerCount = ABSENT
    overdue: ContainerCount = ABSENT
    timeout: Seconds = ABSENT
    longest: Seconds = ABSENT
    duration: Seconds = ABSENT
    container_ids: Sequence[str] = ABSENT
    service_ids: Sequence[str] = ABSENT
    service_names: Sequence[str] = ABSENT
    untested: t.Annotated[Sequence[str], Doc("The ways to fail that no container tried.")] = ABSENT
    containers: Sequence[UnstartableContainer] = ABSENT
    finished: Flag = ABSENT
    started: Moment = ABSENT
