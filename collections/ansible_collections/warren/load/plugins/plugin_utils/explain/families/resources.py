# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The families `memory`, `cpu`, `raft` and `reconciler`: what the processes use."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.text.units import number
from ...phases.hold import MIN_STEADY_SECONDS
from ..findings.evidence import PREMISE, Evidence, Finding, about, shown
from .base import Check
from .planned import PlannedCase, sampled_terms, sees_every_process

# Memory growth limits in MB/min, the same as in the objectives: BOUNDED for a normal run, PLATEAU for a soak test.
BOUNDED, PLATEAU = 4.0, 1.0


def _has_trend(plan: PlannedCase) -> bool:
    return plan.schedule.steady_seconds >= MIN_STEADY_SECONDS and sees_every_process(plan)


def _too_short_for_a_trend(measurements: Measurements) -> bool:
    """Return whether the steady load was too short for every process. If only some lack samples, data was lost."""
    processes = measurements.resources.nodes
    return bool(processes) and all(row.growth.needs for row in processes)


@about("memory")
def memory(evidence: Evidence) -> Iterator[Finding]:
    run = evidence.measurements
    for row in run.resources.of_build:
        rate, low, high = row.growth.rate.value, row.growth.rate.low, row.growth.rate.high
        if rate is not None and low is not None and high is not None and low > 0.1:
            yield Finding(
                "memory-grows",
                "warning" if low >= (PLATEAU if "memory-plateau" in evidence.objectives else BOUNDED) else "note",
                f"The memory of {row.name} grew by {number(rate)} MB a minute ({number(low)} to {number(high)}) "
                "while the load was steady",
                "File-backed memory is not counted.",
            )
    # Suggest measuring memory growth for longer only if the run has a steady load (a latency or hold step).
    trend_required = (run.latency or run.hold) and {"memory-bounded", "memory-plateau"} & set(evidence.objectives)
    unknown = [row for row in run.resources.of_build if row.growth and row.growth.rate.value is None]
    if trend_required and unknown and not run.resources.memory_growth:
        sentence = f"The memory trend of {unknown[0].name} is unknown: {unknown[0].growth.why}"
        remedy = "raise warren_load_hold" if run.hold else "raise warren_load_latency_seconds or use soak.yml"
        yield Finding("memory-unknown", "note", sentence, f"To keep the load steady for longer, {remedy}.")


@about("memory", role=PREMISE)
def mapped_files(evidence: Evidence) -> Iterator[Finding]:
    """Report a memory peak of a manager that consists mostly of mapped files, which no heap profile shows."""
    if row := evidence.manager_with_mapped_peak():
        peak, mapped = shown(row.rss_peak.value), shown(row.mapped_at_peak.value)
        sentence = f"{mapped} MB of the {peak} MB peak of {row.name} were mapped files, not heap"
        log, database = row.disk.raft_log.value, row.disk.database.value
        because = ""
        if log and database:
            because = f"Its Raft log grew to {number(log)} MB, and its database to {number(database)} MB."
        yield Finding("memory-mapped", "problem", sentence, because)


@about("memory")
def measurement_memory_peak(evidence: Evidence) -> Iterator[Finding]:
    """Warn if the calls sent to measure latency or throughput may have caused the managers' memory peak."""
    run = evidence.measurements
    moment, peak = run.resources.peaks.get("manager"), run.resources.manager_rss_max.value
    if "manager-memory" not in evidence.missed or not moment or peak is None or evidence.manager_with_mapped_peak():
        return
    sends_calls = {"latency": run.latency.method, "throughput": run.throughput.method or run.throughput.planned}
    if not sends_calls.get(moment.phase):
        return
    rate = run.latency.rate_planned
    rate_text = f", at {number(rate)} calls a second of {run.latency.method}" if rate else ""
    yield Finding(
        "measuring-was-the-load",
        "warning",
        f"The managers' peak of {number(peak)} MB occurred during phase {moment.phase}{rate_text}",
        advice="The measurement calls may have caused the peak: lower warren_load_latency_rate to see how much memory "
        "the services alone need.",
    )


CHECKS = {
    "manager-memory": Check(lambda plan: sampled_terms(plan, plan.hosts.memory, "managers")),
    "worker-memory": Check(lambda plan: sampled_terms(plan, plan.hosts.memory, "workers")),
    "manager-cpu": Check(lambda plan: sampled_terms(plan, plan.hosts.processes, "managers")),
    "worker-cpu": Check(lambda plan: sampled_terms(plan, plan.hosts.processes, "workers")),
    **dict.fromkeys(("memory-bounded", "memory-plateau"), Check(_has_trend, waived=_too_short_for_a_trend)),
    "goroutines-plateau": Check(lambda plan: _has_trend(plan) and "goroutines" not in plan.hosts.unreported),
    "files-plateau": Check(lambda plan: _has_trend(plan) and "open_files" not in plan.hosts.unreported),
    # Not every build publishes these histograms.
    **dict.fromkeys(("raft-apply-p99", "reconciliation-p99"), Check(lambda _plan: False)),
}
