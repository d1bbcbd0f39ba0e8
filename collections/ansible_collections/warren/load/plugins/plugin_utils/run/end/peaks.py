# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the phase in which each process had its peak of memory, CPU and goroutines."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ....module_utils.records.figures import Figure
from ....module_utils.records.measurement import read, rows_at, tree_at
from ....module_utils.records.measurements.processes import PeakMetric, PeakPhase, ProcessRow
from ....module_utils.records.measurements.resources import Resources
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.record import ABSENT, NULL
from ...measure.processes.process_figures import largest
from ...measure.processes.raft_times import seconds_syncing
from ...phases import PHASES

BEGINS = {name: phase.begins for name, phase in PHASES.items() if phase.begins} | {
    "cleanup": ("cleanup", "first_delete")
}
"""For each phase, the measurement and the key that hold its start time."""


def annotate_peaks(resources: Resources, measurements: Measurements) -> Resources:
    """Return a copy of ``resources`` in which each peak is annotated with the phase during which it occurred."""
    peaks: dict[t.Literal["manager", "worker"], PeakPhase] = {}

    def highest(kind: t.Literal["manager", "worker"], peak: Figure, rows: Sequence[ProcessRow]) -> Figure:
        peak_phase = _phase_at(largest(rows).rss_peak_at, measurements) if peak and rows else None
        if not peak_phase:
            return peak or NULL
        peaks[kind] = peak_phase
        return peak | Figure(coverage=f"{peak.coverage}, most in {peak_phase.phase} after {peak_phase.after:.0f} s")

    def with_peaks(row: ProcessRow) -> ProcessRow:
        return _without_series(row) | ProcessRow(peaks=_peaks(row, measurements))

    return resources | Resources(
        peaks=peaks,
        manager_rss_max=highest("manager", resources.manager_rss_max, resources.managers),
        worker_rss_max=highest("worker", resources.worker_rss_max, resources.workers),
        managers=list(map(with_peaks, resources.managers)) or ABSENT,
        workers=list(map(with_peaks, resources.workers)) or ABSENT,
        containerds=list(map(with_peaks, resources.containerds)) or ABSENT,
        others=list(map(_without_series, resources.others)) or ABSENT,
    )


def _without_series(row: ProcessRow) -> ProcessRow:
    """Return a process's row without its time series, which are too long for results.json."""
    sync_seconds = seconds_syncing(row)
    scalars = row | ProcessRow(seconds_syncing=round(sync_seconds, 1) if sync_seconds else ABSENT)
    scalars.cpu_wait = scalars.counters = ABSENT
    return scalars


def _peaks(row: ProcessRow, measurements: Measurements) -> dict[PeakMetric, PeakPhase]:
    """Return the phase of each of a process's peaks, by metric. See _phase_at()."""
    moments: dict[PeakMetric, float | None]
    moments = {"rss": row.rss_peak_at, "cpu_share": row.cpu_share_peak_at, "goroutines": row.goroutines_peak_at}
    return {name: peak_phase for name, moment in moments.items() if (peak_phase := _phase_at(moment, measurements))}


def _phase_at(moment: float | None, measurements: Measurements) -> PeakPhase | None:
    """Return the phase that started last before the Unix time ``moment``, or None.

    ``after`` is the number of seconds from the phase's start to ``moment``.
    """
    if moment is None:
        return None
    starts = [start for phase in PHASES.values() for start in phase.other_starts(measurements)]
    for phase, (key, name) in BEGINS.items():
        measured = tree_at(measurements, key)
        starts += [(read(times, name), phase) for times in rows_at(measured, "round_times") or [measured]]
    earlier_starts = [(start.value, phase) for start, phase in starts if start and start.value <= moment]
    if not earlier_starts:
        return None
    started, phase = max(earlier_starts)
    return PeakPhase(phase=phase, after=round(moment - started, 1))
