# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the processes used and logged."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ..call_counts import CallCounts
from ..figures import (
    Bytes,
    CallCount,
    ContainerCount,
    Count,
    Counts,
    Figure,
    MegabytesFigure,
    MillisecondsFigure,
    Moment,
    NodeCount,
    Percent,
    PercentFigure,
    PerSecondFigure,
    Ratio,
    Real,
    RecordCount,
    Seconds,
    SecondsFigure,
    ServiceCount,
    Whole,
)
from ..record import ABSENT, Record
from ..shapes import Doc, Unit
from ..unreadable import Unreadable
from .processes import CountRate, KilobytesFigure, MemoryRate, PeakPhase, ProcessRow, SamplerRow

_Goroutines = t.Annotated[Figure, Unit("goroutines")]
_LogTotal = t.Annotated[t.Union[Figure, int, None], Unit("1"), Doc("An object if not every log was read in full.")]
_Files = t.Annotated[Figure, Unit("files")]


class SmallHost(Record):
    """A manager's host whose CPUs the run itself used up."""

    host: str = ABSENT
    own_cpu: Percent = ABSENT


class NotFound(Record):
    """A manager or worker that its host's sampler never found."""

    name: str
    kind: str = ABSENT
    why: str = ABSENT


class Resources(Record):
    """The results of the samplers on all hosts."""

    managers: Sequence[ProcessRow] = ABSENT
    workers: Sequence[ProcessRow] = ABSENT
    containerds: t.Annotated[Sequence[ProcessRow], Doc("The containerds that the nodes embed.")] = ABSENT
    others: Sequence[ProcessRow] = ABSENT
    peaks: Mapping[t.Literal["manager", "worker"], PeakPhase] = ABSENT
    manager_rss_max: MegabytesFigure = ABSENT
    worker_rss_max: MegabytesFigure = ABSENT
    containerd_rss_max: MegabytesFigure = ABSENT
    node_rss_max: t.Annotated[MegabytesFigure, Doc("The largest sum of a node and its embedded containerd.")] = ABSENT
    container_memory: MegabytesFigure = ABSENT
    ended: t.Annotated[Figure, Unit("processes")] = ABSENT
    crashed: t.Annotated[Figure, Unit("processes"), Doc("Those that ended, although no fault ended them.")] = ABSENT
    crashed_nodes: Sequence[str] = ABSENT
    small_host: SmallHost = ABSENT
    log_errors: _LogTotal = ABSENT
    log_warnings: _LogTotal = ABSENT
    memory_growth: MemoryRate = ABSENT
    open_files_growth: CountRate = ABSENT
    goroutines_growth: CountRate = ABSENT
    sampler: Sequence[SamplerRow] = ABSENT
    interrupted: t.Annotated[bool, Doc("Whether a sampler started, but its samples were lost.")] = ABSENT
    not_found: Sequence[NotFound] = ABSENT
    unreadable: Sequence[Unreadable] = ABSENT
    unavailable: Sequence[str] = ABSENT

    @property
    def nodes(self) -> list[ProcessRow]:
        """The managers and the workers."""
        return [*self.managers, *self.workers]

    @property
    def of_build(self) -> list[ProcessRow]:
        """The nodes and their embedded containerds."""
        return [*self.nodes, *self.containerds]


class Waste(Record):
    """A cost of a process that exceeds what its work justifies."""

    process: str
    what: str
    used: Figure
    allowed: Figure
    calls: int
    listed: int
    commits: int
    records: int


class Cost(Record):
    """The CPU time and allocations of all managers together, per answered call.

    It covers latency steps and the open-loop part of throughput steps. The managers' background work during the calls
    is included. A value that cannot be known is null, and unknown says why.
    """

    manager_cpu: PercentFigure = ABSENT
    manager_written: MegabytesFigure = ABSENT
    manager_folder_growth: MegabytesFigure = ABSENT
    worker_written: MegabytesFigure = ABSENT
    worker_folder_growth: MegabytesFigure = ABSENT
    manager_log: KilobytesFigure = ABSENT
    worker_log: KilobytesFigure = ABSENT
    waste: Sequence[Waste] = ABSENT
    cpu_per_call: MillisecondsFigure = ABSENT
    allocated_per_call: KilobytesFigure = ABSENT
    unknown: Mapping[str, str] = ABSENT


class LeftRecords(Record):
    """The container records after a round."""

    churned: Count = ABSENT
    records_left: Count = ABSENT
    orphans: Count = ABSENT
    running: Count = ABSENT


class Held(Record):
    """How one resource of one process changed over the rounds."""

    process: str = ABSENT
    kind: str = ABSENT
    host: str = ABSENT
    what: str = ABSENT
    unit: str = ABSENT
    grew: bool = ABSENT
    fills: t.Annotated[bool, Doc("Whether it grew ever more slowly, like a cache.")] = ABSENT
    before: Real = ABSENT
    after: Real = ABSENT
    per_service: Figure = ABSENT
    points: t.Annotated[Sequence[Sequence[float]], Doc("Pairs of the services deleted so far and the amount.")] = ABSENT


class GoroutineStack(Record):
    """How the number of goroutines with one stack changed over the rounds."""

    process: str = ABSENT
    function: str = ABSENT
    begun: str = ABSENT
    grew: bool = ABSENT
    counts: Sequence[int] = ABSENT
    per_service: _Goroutines = ABSENT


class Leaks(Record):
    """What the cluster keeps for each deleted service."""

    rounds: Count = ABSENT
    churned: ServiceCount = ABSENT
    unreported: Sequence[str] = ABSENT
    service_records: t.Annotated[Figure, Unit("services")] = ABSENT
    container_records: t.Annotated[Figure, Unit("records")] = ABSENT
    still_running: RecordCount = ABSENT
    heap: KilobytesFigure = ABSENT
    goroutines: _Goroutines = ABSENT
    open_files: _Files = ABSENT
    database: KilobytesFigure = ABSENT
    containers: t.Annotated[Figure, Unit("containers")] = ABSENT
    points: Sequence[LeftRecords] = ABSENT
    held: Sequence[Held] = ABSENT
    goroutine_stacks: Sequence[GoroutineStack] = ABSENT
    unavailable: Sequence[str] = ABSENT
    unreadable: Sequence[Unreadable] = ABSENT


class Kept(Record):
    """What the worst manager leaked under load."""

    goroutines: _Goroutines = ABSENT
    open_files: _Files = ABSENT


class HollowStats(Record):
    """The statistics of hollow workers. Counters cover the run."""

    nodes: NodeCount = ABSENT
    registered: NodeCount = ABSENT
    time: Moment = ABSENT
    pid: Whole = ABSENT
    manager: str = ABSENT
    mode: str = ABSENT
    repairs: Sequence[str] = ABSENT
    quiet: bool = ABSENT
    clock_factor: Ratio = ABSENT
    states: Counts = ABSENT
    containers: ContainerCount = ABSENT
    heartbeats: Counts = ABSENT
    polls: Counts = ABSENT
    limits: Counts = ABSENT
    missed_deadlines: CallCount = ABSENT
    missed_by: t.Annotated[Mapping[str, Counts], Doc("The missed deadlines by kind of call, and by node.")] = ABSENT
    cpu_shortage: str = ABSENT
    timeouts: Counts = ABSENT
    errors: Counts = ABSENT
    rss_bytes: Bytes = ABSENT
    cpu_seconds: Seconds = ABSENT
    rpcs: t.Annotated[Mapping[str, CallCounts], Doc("Only in a sampler's result.")] = ABSENT


class Published(Record):
    """The figures for the targets that Warren publishes outside its load testing guide."""

    busiest_worker: PercentFigure = ABSENT
    manager_cpu: PercentFigure = ABSENT
    worker_cpu: PercentFigure = ABSENT
    raft_apply_p99: SecondsFigure = ABSENT
    reconciliation_p99: SecondsFigure = ABSENT
    request_rate: PerSecondFigure = ABSENT
