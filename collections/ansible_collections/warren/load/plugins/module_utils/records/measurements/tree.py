# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All measurements of a run."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ..record import ABSENT, Record
from ..shapes import Doc
from .calls import LatencyResult, RpcTotals, ThroughputResult
from .capacity import CapacityResult
from .checks import Agreement, DefectSigns, Failing, JudgedSideEffects, LostWorkers, RunInvariants, RunReplies
from .containers import Containers, FailedStarts, KillContainersResult, Retired, UnstartableResult, WorkerTrialResult
from .defects import DefectRow
from .endings import Endings
from .faults import AuditWritesResult, Failover, InjectedFaults, Loss, ProbeResult, RecoveryResult
from .features import FeaturesResult
from .profiles import Profiles, Site
from .provoked import BareNodesResult, ProvokeResult, ReconnectsResult
from .resources import Cost, HollowStats, Kept, Leaks, Published, Resources
from .rollouts import RollingUpdateResult, ScaleResult
from .services import AwaitResult, CleanupResult, CreateResult, DeleteResult, HoldResult, SettleResult
from .start import ContainerTrial, FailedStart, ManagerStarts, StartCrashRow


class Measurements(Record):
    """A section is empty if the run did not measure it."""

    containers: Containers = ABSENT
    invariants: RunInvariants = ABSENT
    agreement: Agreement = ABSENT
    container_trial: ContainerTrial = ABSENT
    manager_starts: ManagerStarts = ABSENT
    start: FailedStart = ABSENT
    start_crashes: Sequence[StartCrashRow] = ABSENT
    endings: Endings = ABSENT
    failed_starts: FailedStarts = ABSENT
    retired: Retired = ABSENT
    workers: LostWorkers = ABSENT
    failing: Failing = ABSENT
    defect_signs: DefectSigns = ABSENT
    rpcs: RpcTotals = ABSENT
    sites: t.Annotated[Sequence[Site], Doc("The functions that the profiles captured on a missed limit point to.")] = (
        ABSENT
    )
    capture_errors: Sequence[str] = ABSENT
    leaks: Leaks = ABSENT
    kept: Kept = ABSENT
    side_effects: JudgedSideEffects = ABSENT
    delete: DeleteResult = ABSENT
    scale: ScaleResult = ABSENT
    rolling_update: RollingUpdateResult = ABSENT
    kill_containers: KillContainersResult = ABSENT
    unstartable: UnstartableResult = ABSENT
    worker_trial: WorkerTrialResult = ABSENT
    features: FeaturesResult = ABSENT
    bare_nodes: BareNodesResult = ABSENT
    reconnects: ReconnectsResult = ABSENT
    provoke: ProvokeResult = ABSENT
    settle: SettleResult = ABSENT
    capacity: CapacityResult = ABSENT
    recovery: RecoveryResult = ABSENT
    loss: Loss = ABSENT
    probe: ProbeResult = ABSENT
    audit_writes: AuditWritesResult = ABSENT
    faults: InjectedFaults = ABSENT
    failover: Failover = ABSENT
    create: CreateResult = ABSENT
    await_: AwaitResult = ABSENT
    hold: HoldResult = ABSENT
    latency: LatencyResult = ABSENT
    replies: RunReplies = ABSENT
    throughput: ThroughputResult = ABSENT
    resources: Resources = ABSENT
    cost: Cost = ABSENT
    published: Published = ABSENT
    cleanup: CleanupResult = ABSENT
    hollow: HollowStats = ABSENT
    profiles: Profiles = ABSENT
    defects: Mapping[str, DefectRow] = ABSENT
    # The measurements of the steps that are reported separately, by key. Each is the result of the step's phase.
    steps: Mapping[str, dict[str, object]] = ABSENT
