# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the phases around a fault, and what is derived from them. Times are on the generator's clock."""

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
    Flag,
    MillisecondsFigure,
    MillisecondsSpread,
    Moment,
    NodeCount,
    PerSecond,
    Real,
    RecordCount,
    Seconds,
    SecondsFigure,
    ServiceCount,
    Text,
    Whole,
    WriteCount,
)
from ..record import ABSENT, Record
from ..shapes import Doc, Unit
from ..unreadable import Unreadable
from .calls import AroundFault
from .start import StartCrashRow

Time = t.Annotated[float, Doc("Unix seconds")]


class OutageRow(Record):
    """A period without replies. ``end`` is null if it never ended."""

    start: Time
    end: Moment
    seconds: t.Annotated[float, Unit("s")]
    within: t.Annotated[Seconds, Doc("The resolution of start and end.")] = ABSENT


class Outages(Record):
    """The outages that one kind of poll saw."""

    probes: CallCount = ABSENT
    errors: Counts = ABSENT
    outages: Sequence[OutageRow] = ABSENT
    outage_count: t.Annotated[Whole, Unit("outages")] = ABSENT
    longest_outage: SecondsFigure = ABSENT
    recovered: Flag = ABSENT


class PolledWrites(Outages):
    """The writes to all managers."""

    acknowledged: CallCount = ABSENT


class PolledManager(Outages):
    """The reads from one manager."""

    name: str
    answered: CallCount = ABSENT
    writes_acknowledged: CallCount = ABSENT
    service_time: MillisecondsSpread = ABSENT


class LeaderTerm(Record):
    """A period in which the same manager acknowledged all writes."""

    leader: str
    start: Time
    end: Time


class LeaderView(Record):
    """A change in which node a manager reports as the leader."""

    time: Time
    manager: str
    leader: str


Anomaly = t.Literal["lost", "undeleted", "doubled", "resurrected", "unasked", "resent_doubled"]


class WriteCounts(Record):
    """What became of some writes. The defects are absent if the writes were not checked."""

    acknowledged: CreationCount = ABSENT
    refused: CreationCount = ABSENT
    ambiguous: CreationCount = ABSENT
    lost: CreationCount = ABSENT
    doubled: CreationCount = ABSENT
    resurrected: CreationCount = ABSENT
    undeleted: WriteCount = ABSENT
    broken: t.Annotated[t.Union[Figure, int, None], Unit("writes"), Doc("All defects; an object if incomplete.")] = (
        ABSENT
    )
    examples: Mapping[Anomaly, Sequence[str]] = ABSENT


class Canaries(WriteCounts):
    """The writes that were put at risk around a fault."""

    deletes: WriteCount = ABSENT
    lost_by: t.Annotated[Mapping[str, int], Unit("writes")] = ABSENT
    undeleted_by: t.Annotated[Mapping[str, int], Unit("writes")] = ABSENT


class ProbeResult(Record):
    """The polls of every manager during a fault."""

    final: t.Annotated[bool, Doc("The fault was a final power loss, so the polls are left out.")] = ABSENT
    canaries: Canaries = ABSENT
    around_faults: Sequence[AroundFault] = ABSENT
    cpu_shortage: str = ABSENT
    started: Moment = ABSENT
    ended: Moment = ABSENT
    duration: Seconds = ABSENT
    rate: PerSecond = ABSENT
    least_outage: Seconds = ABSENT
    resolution: MillisecondsFigure = ABSENT
    unsent: CallCount = ABSENT
    writes: PolledWrites = ABSENT
    managers: Sequence[PolledManager] = ABSENT
    terms: Sequence[LeaderTerm] = ABSENT
    views: Sequence[LeaderView] = ABSENT


class LaggingRecord(Record):
    """A record that a restarted manager lacks, or of which it has an ``outdated`` version."""

    kind: str
    id: str
    name: str
    outdated: bool


class CatchUp(Record):
    """What the polls saw of a restarted manager."""

    manager: str = ABSENT
    result: t.Literal["served", "failed", "refuses reads", "undecided"] = ABSENT
    behind_at: t.Annotated[Real, Doc("The start of the last poll that did not get the whole state.")] = ABSENT
    served_at: Moment = ABSENT
    example: t.Optional[LaggingRecord] = ABSENT
    error: t.Annotated[str, Doc("Of the last poll.")] = ABSENT
    records: RecordCount = ABSENT
    lacking: t.Annotated[RecordCount, Doc("Null if it never answered.")] = ABSENT


class NodeChange(Record):
    """A change of a node's status."""

    time: Time
    node: str
    status: str


class RecoveryResult(Record):
    """What became of the workers and containers after a fault."""

    unplaced_for: Seconds = ABSENT
    final: t.Annotated[bool, Doc("The fault was a final power loss, which has no recovery.")] = ABSENT
    started: Moment = ABSENT
    ended: Moment = ABSENT
    settled: Flag = ABSENT
    why: str = ABSENT
    last_replaced: Moment = ABSENT
    restored_at: Moment = ABSENT
    cpu_shortage: str = ABSENT
    duration: Seconds = ABSENT
    resolution: Seconds = ABSENT
    looks: CallCount = ABSENT
    expected: ContainerCount = ABSENT
    running: ContainerCount = ABSENT
    records: RecordCount = ABSENT
    states: Counts = ABSENT
    lost: Sequence[str] = ABSENT
    touched: ServiceCount = ABSENT
    replaced: RecordCount = ABSENT
    placed_on_lost: RecordCount = ABSENT
    workers: NodeCount = ABSENT
    ready_most: NodeCount = ABSENT
    ready_end: NodeCount = ABSENT
    bystanders: ContainerCount = ABSENT
    bystanders_starting: ContainerCount = ABSENT
    heartbeat: Seconds = ABSENT
    back: Mapping[str, Moment] = ABSENT
    restarts: Sequence[CatchUp] = ABSENT
    changes: Sequence[NodeChange] = ABSENT


class SurvivingFiles(Record):
    """How many of the acknowledged ``ids`` the manager's files showed at a power cut."""

    ids: CreationCount = ABSENT
    shown: CreationCount = ABSENT
    tested: bool = ABSENT


class AuditWritesResult(WriteCounts):
    """The check of the load's creates. Its defects include those of the canaries."""

    manager: str = ABSENT
    listed: ServiceCount = ABSENT
    ambiguous_present: CreationCount = ABSENT
    ambiguous_absent: CreationCount = ABSENT
    resent_doubled: CreationCount = ABSENT
    unasked: CreationCount = ABSENT
    canaries: Canaries = ABSENT
    files: SurvivingFiles = ABSENT
    last_second: t.Annotated[Sequence[int], Unit("writes"), Doc("Acknowledged just before each fault.")] = ABSENT
    duration: Seconds = ABSENT
    unreadable: Sequence[Unreadable] = ABSENT


class Proof(Record):
    """What the watchdog saw of a fault. It is empty if the watchdog died."""

    held: t.Annotated[Real, Doc("The seconds for which the fault was in effect without a break.")] = ABSENT
    miss: t.Annotated[Sequence[str], Doc("Why it ended by itself or did not reach Warren, and the remedy.")] = ABSENT
    snapshot: t.Annotated[Flag, Doc("Whether a restarted manager's data held a snapshot at the kill.")] = ABSENT
    started: t.Annotated[Flag, Doc("Whether the manager was started again.")] = ABSENT
    final: t.Annotated[bool, Doc("Whether it was planned that the manager stays down.")] = ABSENT
    start_up: t.Annotated[Real, Doc("The seconds for which the new process was awaited.")] = ABSENT
    crash: t.Annotated[t.Optional[StartCrashRow], Doc("How the new process exited before it listened.")] = ABSENT


class _Fault(Record):
    kind: str
    target: str
    process: t.Annotated[Text, Doc("The target's name in the resources. Absent up to release 0.11.")] = ABSENT
    host: Text = ABSENT
    undone_by: Text = ABSENT
    outcome: Text = ABSENT
    evidence: t.Annotated[t.Optional[Proof], Doc("Absent up to release 0.4.")] = ABSENT
    error: t.Annotated[Text, Doc("Why the fault could not be undone.")] = ABSENT

    @property
    def proof(self) -> Proof:
        return self.evidence or Proof()

    @property
    def process_name(self) -> str:
        return self.process or self.target


class HostFault(_Fault):
    """A fault as its host reported it, on that host's clock."""

    began: Moment = ABSENT
    ended: Moment = ABSENT
    seconds: Real = ABSENT
    own_clock: Flag = ABSENT


class Fault(_Fault):
    """An injected fault. ``end`` is null if it never ended."""

    start: Time
    end: Moment
    uncertainty: t.Annotated[Real, Doc("In seconds; null if the host's clock was not compared.")] = ABSENT
    planned: t.Annotated[Real, Doc("In seconds.")] = ABSENT


class InjectedFaults(Record):
    """The faults of a run or of a step."""

    count: Count = ABSENT
    faults: Sequence[Fault] = ABSENT


class Failover(Record):
    """The effects of losing a manager. A duration is null if its event never happened."""

    was: str = ABSENT
    imposed: t.Annotated[bool, Doc("No manager could take over, so only the time after the fault counts.")] = ABSENT
    wrong_target: t.Annotated[NodeCount, Doc("1 if the fault missed the leader, which had just changed.")] = ABSENT
    leader: Text = ABSENT
    election: t.Annotated[SecondsFigure, Doc("Until another manager reported a new leader.")] = ABSENT
    first_write: t.Annotated[SecondsFigure, Doc("Until the new leader acknowledged a write.")] = ABSENT
    write_outage: t.Annotated[SecondsFigure, Doc("The longest outage that the fault caused.")] = ABSENT
    later_outage: t.Annotated[SecondsFigure, Doc("The longest unrelated outage after the fault.")] = ABSENT
    read_outage: SecondsFigure = ABSENT
    recovered: Flag = ABSENT
    reads: Mapping[str, SecondsFigure] = ABSENT


class Restarts(Record):
    """How the restarted managers came back."""

    failed: NodeCount = ABSENT
    time: SecondsFigure = ABSENT
    refuses_reads: bool = ABSENT


class Loss(Record):
    """The effects of faults on workers and containers. A duration is null if its event never happened."""

    targets: Sequence[str] = ABSENT
    workers: NodeCount = ABSENT
    down: NodeCount = ABSENT
    undetected: NodeCount = ABSENT
    ready_end: NodeCount = ABSENT
    detection: SecondsFigure = ABSENT
    all_down: SecondsFigure = ABSENT
    replacement: SecondsFigure = ABSENT
    restored: SecondsFigure = ABSENT
    returned: SecondsFigure = ABSENT
    bystanders: ContainerCount = ABSENT
    latency: AroundFault = ABSENT
    restart: Restarts = ABSENT
    touched: ServiceCount = ABSENT
    replaced: RecordCount = ABSENT
    placed_on_lost: RecordCount = ABSENT
    missing: ContainerCount = ABSENT
    why: str = ABSENT
    cpu_shortage: str = ABSENT


class FaultStepResult(Record):
    """The result of a step `faults`. The fold adds the rest to a step that is reported separately."""

    rows: Sequence[HostFault] = ABSENT
    role: str = ABSENT
    faults: InjectedFaults = ABSENT
    failover: Failover = ABSENT
    loss: Loss = ABSENT
    probe_step: str = ABSENT
    recovery_step: str = ABSENT
