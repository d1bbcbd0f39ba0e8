# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure each fault step of a run together with its own `probe` and `recovery` steps, and read them back."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ....module_utils.records.measurements.calls import AroundFault, LatencyResult
from ....module_utils.records.measurements.faults import (
    Fault,
    FaultStepResult,
    InjectedFaults,
    ProbeResult,
    RecoveryResult,
)
from ....module_utils.records.measurements.processes import ProcessRow
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.record import ABSENT
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord
from . import fault_figures, fault_proof

Row = Mapping[str, object]
PHASES = ("faults", "probe", "recovery")
POLLED = "ListNodes"  # the read that the probe step polls


def measure(
    steps: Sequence[Row],
    records: Mapping[str, StepRecord],
    hosts: Sequence[Row],
    generator: str,
    role: str,
    processes: Sequence[ProcessRow] = (),
) -> Measurements:
    """Return the run's measurements of its faults.

    `faults` lists all of them, and `failover` and `loss` are those of the last fault that has them. A fault step that
    is reported separately also has its own under `steps`.
    """
    rows: list[Fault] = []
    combined = Measurements()
    separate_steps: dict[str, dict[str, object]] = {}
    latency_steps = [load(LatencyResult, _measured(records, step)) for step in steps if step["phase"] == "latency"]
    for fault, probe, recovery in zip(
        *([step for step in steps if step["phase"] == name] for name in PHASES), strict=False
    ):
        injection = load(FaultStepResult, _measured(records, fault))
        polls = load(ProbeResult, _measured(records, probe))
        recovered = load(RecoveryResult, _measured(records, recovery))
        injected = [fault_proof.with_revival(row, processes) for row in injection.rows]
        metrics = fault_figures.fault_metrics(injected, polls, hosts, generator, recovered, injection.role or role)
        if metrics.loss and (latency := _latency_around(metrics.faults.faults[0].start, latency_steps, polls)):
            metrics.loss.latency = latency
        rows += metrics.faults.faults
        combined |= metrics
        if fault["separate"] and injection:
            separate_steps[str(fault["key"])] = injection | FaultStepResult(
                faults=metrics.faults,
                failover=metrics.failover or ABSENT,
                loss=metrics.loss or ABSENT,
                probe_step=str(probe["key"]),
                recovery_step=str(recovery["key"]),
            )
    return combined | Measurements(faults=InjectedFaults(count=len(rows), faults=rows), steps=separate_steps or ABSENT)


def _measured(records: Mapping[str, StepRecord], step: Row) -> dict[str, object]:
    return records.get(str(step["key"]), StepRecord()).measurements or {}


def without_aftermath(steps: Sequence[Row], records: Mapping[str, StepRecord]) -> Mapping[str, StepRecord]:
    """Return the records without what `probe` and `recovery` saw after a final power loss, which has no recovery."""
    last_steps = {step["phase"]: step for step in steps}
    if "faults" not in last_steps:
        return records
    if not any(fault.proof.final for fault in load(FaultStepResult, _measured(records, last_steps["faults"])).rows):
        return records
    trimmed = dict(records)
    for step in (last_steps["probe"], last_steps["recovery"]):
        if measurements := _measured(records, step):
            key, kept_keys = str(step["key"]), ("started", "ended", "duration", "canaries")
            basics = {name: measurements[name] for name in kept_keys if name in measurements}
            trimmed[key] = records[key] | StepRecord(measurements=basics | {"final": True})
    return trimmed


def _latency_around(start: float, latency_steps: Sequence[LatencyResult], polls: ProbeResult) -> AroundFault | None:
    """Return the calls around the fault that began at ``start``, from the first of the steps that has calls in it."""
    windows = [(window, step.method or POLLED) for step in latency_steps for window in step.around_faults]
    windows += [(window, POLLED) for window in polls.around_faults]
    starts = (window.began for window, _method in windows if window.began is not None)
    began = max((moment for moment in starts if moment <= start + 1), default=None)
    for window, method in windows:
        if window.began == began and window.during.calls:
            return window | AroundFault(method=method)
    return None


def each(shared: Measurements) -> Iterator[Measurements]:
    """Yield the run's measurements once for each fault step, with that step's in place of the last one's."""
    linked = (step for step in shared.steps.values() if isinstance(step.get("recovery_step"), str))
    fault_steps = [load(FaultStepResult, step) for step in linked]
    for step in fault_steps:
        episode = shared | Measurements(
            faults=step.faults or ABSENT,
            probe=load(ProbeResult, shared.steps.get(step.probe_step, shared.probe)),
            recovery=load(RecoveryResult, shared.steps.get(step.recovery_step, shared.recovery)),
        )
        episode.failover, episode.loss = step.failover or ABSENT, step.loss or ABSENT
        yield episode
    if not fault_steps:
        yield shared
