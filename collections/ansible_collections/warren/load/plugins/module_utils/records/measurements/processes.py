# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What one process, and the sampler that watched it, used and logged. The `sampler` module documents each field."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ..figures import (
    Bytes,
    Count,
    Figure,
    MegabytesFigure,
    MillisecondsFigure,
    Moment,
    Percent,
    PercentFigure,
    Real,
    Seconds,
    SecondsFigure,
    Text,
    Whole,
)
from ..record import ABSENT, Record
from ..shapes import Doc, Unit

KilobytesFigure = t.Annotated[Figure, Unit("KB")]
MemoryRate = t.Annotated[Figure, Unit("MB/min")]
CountRate = t.Annotated[Figure, Unit("1/min")]


PeakMetric = t.Literal["rss", "cpu_share", "goroutines"]


class PeakPhase(Record):
    """The phase in which a peak occurred."""

    phase: str
    after: t.Annotated[float, Unit("s")]


class ErrorGroup(Record):
    """The errors of a log that have the same peer, or the same kind and container."""

    count: Count = ABSENT
    peer: str = ABSENT
    kind: str = ABSENT
    step: t.Annotated[str, Doc("The step that explains these errors.")] = ABSENT
    defect: t.Annotated[str, Doc("The known defect that explains these errors.")] = ABSENT
    first: str = ABSENT
    container: t.Annotated[str, Doc("The first id in the lines. Only in a sampler's result.")] = ABSENT
    at: t.Annotated[Moment, Doc("The Unix time of the first line. Only in a sampler's result.")] = ABSENT


class LongestLine(Record):
    bytes: Bytes = ABSENT
    text: str = ABSENT


class ProcessLog(Record):
    """What a process logged during the run."""

    place: str = ABSENT
    lost: t.Annotated[bool, Doc("Whether a part was deleted before it could be read.")] = ABSENT
    crash: t.Annotated[Sequence[str], Doc("Go's message, then the frames, innermost first.")] = ABSENT
    last_lines: Sequence[str] = ABSENT
    error_groups: Sequence[ErrorGroup] = ABSENT
    size: KilobytesFigure = ABSENT
    heartbeats_failed: Count = ABSENT
    longest: LongestLine = ABSENT
    error: Count = ABSENT
    warning: Count = ABSENT
    refused: Count = ABSENT
    first_error: Text = ABSENT
    first_warning: Text = ABSENT
    first_refused: Text = ABSENT


class MemoryGrowth(Record):
    """How fast a process's memory grows under steady load."""

    rate: MemoryRate = ABSENT
    window: SecondsFigure = ABSENT
    needs: t.Annotated[Seconds, Doc("How long the load must be steady for a rate.")] = ABSENT
    why: t.Annotated[str, Doc("Why the rate is unknown.")] = ABSENT


class DiskUse(Record):
    sync_p50: MillisecondsFigure = ABSENT
    sync_max: MillisecondsFigure = ABSENT
    free: MegabytesFigure = ABSENT
    written: MegabytesFigure = ABSENT
    database: MegabytesFigure = ABSENT
    raft_log: MegabytesFigure = ABSENT
    folder_growth: MegabytesFigure = ABSENT


class Rise(Record):
    first: float
    last: float


class FileGroup(Record):
    """A process's open files of one name."""

    name: str = ABSENT
    count: Whole = ABSENT


class Retained(Record):
    """The goroutines or open files that a manager gained under load and kept."""

    first: t.Annotated[int, Doc("The count before the load.")]
    last: t.Annotated[int, Doc("The count after the load.")]
    new_connections: int
    kept: t.Annotated[int, Doc("The part of the difference that the new connections do not explain.")]
    rises: t.Annotated[int, Doc("The number of intervals between readings in which the count rose for good.")]
    largest_rise: int
    intervals: int
    leaks: bool
    most_common: t.Annotated[FileGroup, Doc("Only if open files leak.")] = ABSENT


class MetricRange(Record):
    """The first, last and highest value of a metric."""

    start: float
    end: float
    max: float


class HostedContainers(Record):
    """The number and peak memory of a worker's containers."""

    count: Count = ABSENT
    count_peak: Count = ABSENT
    memory_peak: MegabytesFigure = ABSENT
    shims_peak: MegabytesFigure = ABSENT


class Counters(Record):
    """Time series in the format of node/sampler/counters.py."""

    cpu: str = ABSENT
    allocated: str = ABSENT
    rss: str = ABSENT
    written: str = ABSENT
    commits: str = ABSENT
    commit_time: str = ABSENT
    heartbeats_failed: str = ABSENT


class ProcessRow(Record):
    """The summary of one process. Its fields depend on its kind, and on the source of the data."""

    name: str = ABSENT
    kind: str = ABSENT
    host: str = ABSENT
    node: t.Annotated[str, Doc("Of an embedded containerd: the manager or worker that started it.")] = ABSENT
    pid: Whole = ABSENT
    source: str = ABSENT
    rss: MegabytesFigure = ABSENT
    rss_peak: MegabytesFigure = ABSENT
    rss_peak_at: Moment = ABSENT
    node_rss_peak: t.Annotated[
        MegabytesFigure, Doc("Of an embedded containerd: the peak of the sum with its node.")
    ] = ABSENT
    unpacked_at: t.Annotated[Moment, Doc("From when on its memory was free of the unpacking of containerd.")] = ABSENT
    mapped_at_peak: MegabytesFigure = ABSENT
    cpu: SecondsFigure = ABSENT
    cpu_share: PercentFigure = ABSENT
    cpu_share_peak: PercentFigure = ABSENT
    cpu_share_peak_at: Moment = ABSENT
    goroutines_peak_at: Moment = ABSENT
    peaks: Mapping[PeakMetric, PeakPhase] = ABSENT
    open_files: t.Annotated[Whole, Unit("files")] = ABSENT
    open_files_peak: t.Annotated[Whole, Unit("files")] = ABSENT
    threads: t.Annotated[Whole, Unit("threads")] = ABSENT
    threads_peak: t.Annotated[Whole, Unit("threads")] = ABSENT
    goroutines: t.Annotated[Whole, Unit("goroutines")] = ABSENT
    goroutines_peak: t.Annotated[Whole, Unit("goroutines")] = ABSENT
    restarts: t.Annotated[Whole, Unit("restarts")] = ABSENT
    hybrid: bool = ABSENT
    clock_correction: t.Annotated[Real, Doc("The seconds that were subtracted from the host's times.")] = ABSENT
    ended: bool = ABSENT
    disturbed: t.Annotated[Figure, Unit("ms/s"), Doc("The wait for a CPU because of other programs.")] = ABSENT
    stolen: t.Annotated[Figure, Unit("ms/s"), Doc("The wait for a CPU because of the hypervisor.")] = ABSENT
    log: t.Annotated[ProcessLog, Doc("Null if the log could not be read.")] = ABSENT
    growth: MemoryGrowth = ABSENT
    open_files_growth: CountRate = ABSENT
    goroutines_growth: CountRate = ABSENT
    disk: DiskUse = ABSENT
    grown_files: Mapping[str, MegabytesFigure] = ABSENT
    rewritten_files: Mapping[str, MegabytesFigure] = ABSENT
    seconds_syncing: Seconds = ABSENT
    round_trips: t.Annotated[Mapping[str, float], Unit("ms")] = ABSENT
    rises: t.Annotated[Mapping[str, Rise], Unit("1")] = ABSENT
    retained: t.Annotated[Mapping[str, Retained], Unit("1")] = ABSENT
    metrics: t.Annotated[Mapping[str, MetricRange], Unit("1")] = ABSENT
    containers: HostedContainers = ABSENT
    counters: t.Annotated[Counters, Doc("Only in a sampler's result.")] = ABSENT
    cpu_wait: t.Annotated[str, Doc("Only in a sampler's result.")] = ABSENT


class SamplerRow(Record):
    """What the sampler itself used, and when it ran."""

    host: str = ABSENT
    free: MegabytesFigure = ABSENT
    samples: Count = ABSENT
    began: Moment = ABSENT
    ended: Moment = ABSENT
    missed: t.Annotated[Seconds, Doc("The time at the end of the run that was not sampled.")] = ABSENT
    interval: SecondsFigure = ABSENT
    duration: SecondsFigure = ABSENT
    cpu_share: PercentFigure = ABSENT
    rss: MegabytesFigure = ABSENT
    scrapes: Count = ABSENT
    scrape_time: MillisecondsFigure = ABSENT
    scrapes_failed: Count = ABSENT
    slowness: t.Annotated[Figure, Unit("1")] = ABSENT
    own_cpu: t.Annotated[Percent, Doc("The run's share of the CPUs while they were saturated.")] = ABSENT
    machine: t.Annotated[str, Doc("The same for hosts that share a kernel.")] = ABSENT
