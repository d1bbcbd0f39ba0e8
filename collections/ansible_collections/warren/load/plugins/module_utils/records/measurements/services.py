# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the phases that create, await and delete services."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ..figures import (
    Bytes,
    CallCount,
    ContainerCount,
    Count,
    Counts,
    CreationCount,
    Figure,
    Flag,
    MillisecondsSpread,
    Moment,
    NodeCount,
    Percent,
    PercentFigure,
    PerSecond,
    PerSecondFigure,
    RecordCount,
    Seconds,
    SecondsFigure,
    SecondsSpread,
    ServiceCount,
    Whole,
)
from ..record import ABSENT, Record
from ..shapes import Doc, Unit
from .calls import ProbeServices, Reads
from .checks import FinalCheck, ReadBack

# In a class with the field `t`, that name does not refer to the module typing.
_Offset = t.Annotated[float, Unit("s")]
_Services = t.Annotated[int, Unit("services")]
_Count = t.Annotated[int, Unit("1")]


class RoundTimes(Record):
    """When one of several rounds ran."""

    first_sent: Moment = ABSENT
    last_acknowledged: Moment = ABSENT
    started: Moment = ABSENT


class CreateResult(Record):
    """The creates of a run's services. The overall rates are those of the probe services if these were slower."""

    services: ServiceCount = ABSENT
    replicas: Count = ABSENT
    created: ServiceCount = ABSENT
    found: ServiceCount = ABSENT
    failed: CreationCount = ABSENT
    ambiguous: CreationCount = ABSENT
    left_out: CreationCount = ABSENT
    causes: Counts = ABSENT
    attempts: CallCount = ABSENT
    retries: CallCount = ABSENT
    concurrency: Count = ABSENT
    rate_planned: PerSecond = ABSENT
    send_lag: MillisecondsSpread = ABSENT
    first_sent: Moment = ABSENT
    last_acknowledged: Moment = ABSENT
    reads: Reads = ABSENT
    polls: CallCount = ABSENT
    round_times: Sequence[RoundTimes] = ABSENT
    workload: str = ABSENT
    stalled: Seconds = ABSENT
    server_rate: PerSecondFigure = ABSENT
    overall_rate: PerSecondFigure = ABSENT
    overall_server_rate: PerSecondFigure = ABSENT
    probes_failed: CreationCount = ABSENT
    duration: Seconds = ABSENT
    rate: PerSecondFigure = ABSENT
    service_time: MillisecondsSpread = ABSENT
    response_time: MillisecondsSpread = ABSENT


class IgnoredReports(Record):
    """Containers that Warren lists as pending, ``seconds`` or more after it acknowledged that they run."""

    containers: ContainerCount = ABSENT
    seconds: Seconds = ABSENT


class TimelineRow(Record):
    """The containers that had reached each stage ``t`` seconds after the first create."""

    t: _Offset
    created: ContainerCount = ABSENT
    assigned: ContainerCount = ABSENT
    running: ContainerCount = ABSENT


class SchedulerTick(Record):
    """One pass of the scheduler, which began ``t`` seconds after the first create, and what it placed."""

    t: _Offset
    duration: Seconds = ABSENT
    containers: ContainerCount = ABSENT
    running: ContainerCount = ABSENT
    services: ServiceCount = ABSENT
    nodes: Counts = ABSENT


class Scheduler(Record):
    """The scheduler's passes (ticks), and how fast it placed the containers."""

    ticks: t.Annotated[Whole, Unit("ticks")] = ABSENT
    largest: t.Annotated[ContainerCount, Doc("The most containers that one tick placed.")] = ABSENT
    placing: t.Annotated[SecondsFigure, Doc("The mean time from the start of a tick to a placement.")] = ABSENT
    duration: SecondsFigure = ABSENT
    rate: t.Annotated[Figure, Unit("1/min")] = ABSENT
    rows: Sequence[SchedulerTick] = ABSENT


class AwaitResult(Record):
    """The wait until all containers run."""

    expected: ContainerCount = ABSENT
    lost: ServiceCount = ABSENT
    records: RecordCount = ABSENT
    running: ContainerCount = ABSENT
    settled: Flag = ABSENT
    unscheduled: ContainerCount = ABSENT
    unplaced_for: Seconds = ABSENT
    not_running: ContainerCount = ABSENT
    ignored_reports: IgnoredReports = ABSENT
    stray: t.Annotated[ContainerCount, Doc("Present if containers were on a node that never existed.")] = ABSENT
    ever_running: ContainerCount = ABSENT
    failed_starts: t.Annotated[Counts, Doc("The containers that ended without running, by node.")] = ABSENT
    start_errors: Counts = ABSENT
    impossible: t.Annotated[Count, Doc("The durations that are negative or longer than the wait.")] = ABSENT
    last_running: Moment = ABSENT
    ended: Moment = ABSENT
    cpu_shortage: str = ABSENT
    duration: Seconds = ABSENT
    states: Counts = ABSENT
    scheduling_latency: SecondsSpread = ABSENT
    overall_scheduling_latency: SecondsSpread = ABSENT
    probes: ProbeServices = ABSENT
    create_to_running: SecondsSpread = ABSENT
    placement: Counts = ABSENT
    start_by_node: t.Annotated[Mapping[str, float], Unit("s")] = ABSENT
    nodes_ready: NodeCount = ABSENT
    polls: CallCount = ABSENT
    poll_interval: Seconds = ABSENT
    poll_interval_max: Seconds = ABSENT
    poll_time: Seconds = ABSENT
    poll_share: Percent = ABSENT
    poll_bytes: Bytes = ABSENT
    poll_cpu_estimate: Seconds = ABSENT
    create_to_running_resolution: SecondsFigure = ABSENT
    create_to_running_resolution_max: SecondsFigure = ABSENT
    ticks: Sequence[TimelineRow] = ABSENT
    missing: t.Annotated[Sequence[str], Doc("Why containers are not running.")] = ABSENT
    scheduler: Scheduler = ABSENT


def is_multiplied(wanted: int, surplus: int) -> bool:
    """Return whether Warren's surplus containers make the load so much larger that they explain an overload."""
    return 0 < wanted <= 2 * surplus


class Fates(Record):
    """What became of the container records of deleted services. generator/removal/leftovers.py defines each fate."""

    untouched: RecordCount = ABSENT
    marked: RecordCount = ABSENT
    undecided: RecordCount = ABSENT
    removed: RecordCount = ABSENT


class Churn(Record):
    """The services that were replaced while the load was held."""

    percent: Percent = ABSENT
    interval: Seconds = ABSENT
    purge: bool = ABSENT
    cycles: Count = ABSENT
    late: Count = ABSENT
    deleted: ServiceCount = ABSENT
    created: ServiceCount = ABSENT
    failed: CreationCount = ABSENT
    slow: ServiceCount = ABSENT
    records_left: RecordCount = ABSENT
    records_purged: RecordCount = ABSENT
    fates: Fates = ABSENT
    left_per_service: t.Annotated[Figure, Unit("records")] = ABSENT
    create_time: MillisecondsSpread = ABSENT
    to_running: SecondsSpread = ABSENT


class HoldRow(Record):
    """The worst polls of one slice of time: the fewest services and running containers, and the most records."""

    t: _Offset
    services: _Services
    running: _Count
    records: _Count


class HoldResult(Record):
    """The time for which the load was held. A look is a poll, and is short if some containers were not running."""

    seconds: Seconds = ABSENT
    duration: Seconds = ABSENT
    started: Moment = ABSENT
    ended: Moment = ABSENT
    services: ServiceCount = ABSENT
    containers: ContainerCount = ABSENT
    looks: Count = ABSENT
    failed_looks: Count = ABSENT
    short_looks: Count = ABSENT
    running_least: PercentFigure = ABSENT
    records_most: RecordCount = ABSENT
    records_last: RecordCount = ABSENT
    churn: Churn = ABSENT
    ticks: Sequence[HoldRow] = ABSENT


class DeleteResult(Record):
    """The deletes of the temporary services."""

    deleted: ServiceCount = ABSENT
    duration: Seconds = ABSENT
    started: Moment = ABSENT


class Teardown(FinalCheck):
    """What the phases that delete all services share: the final checks before the deletes, and the deletes."""

    delete_time: MillisecondsSpread = ABSENT
    reads: Reads = ABSENT
    services_left: ServiceCount = ABSENT
    fates: Fates = ABSENT
    duration: Seconds = ABSENT


class SettleResult(Teardown):
    """What Warren left behind, some time after the services were deleted."""

    seconds: Seconds = ABSENT
    started: Moment = ABSENT
    round_times: Sequence[RoundTimes] = ABSENT
    deleted: ServiceCount = ABSENT
    records_left: RecordCount = ABSENT
    orphans: RecordCount = ABSENT
    running: RecordCount = ABSENT
    states: Counts = ABSENT


class CleanupResult(Teardown):
    """What the cleanup found, removed and left."""

    services_found: ServiceCount = ABSENT
    services_deleted: ServiceCount = ABSENT
    probes_removed: Count = ABSENT
    services_vanished: ServiceCount = ABSENT
    services_discarded: ServiceCount = ABSENT
    containers_found: RecordCount = ABSENT
    containers_purged: RecordCount = ABSENT
    containers_removed_by_warren: RecordCount = ABSENT
    containers_left_behind: RecordCount = ABSENT
    containers_left: RecordCount = ABSENT
    containers_discarded: RecordCount = ABSENT
    read_back: ReadBack = ABSENT
    orphans_found: RecordCount = ABSENT
    forced: RecordCount = ABSENT
    stuck: RecordCount = ABSENT
    why_left: Sequence[str] = ABSENT
    writes: CallCount = ABSENT
    failures: Counts = ABSENT
    runs: Sequence[str] = ABSENT
    first_delete: Moment = ABSENT
    last_gone: Moment = ABSENT
    cpu_shortage: str = ABSENT
