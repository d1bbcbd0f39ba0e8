# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `faults`: inject faults while services are created. The timing of the faults is in run/load/faults.py."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator

from ...module_utils.generator.phases.faults.restart_watch import STALL_TIMEOUT
from ...module_utils.node.faults.fault_kinds import FATAL, RESTARTING
from ...module_utils.node.faults.restart import Restart
from ...module_utils.records.figures import Figure
from ...module_utils.records.measurement import Measurement, read, tail_of
from ...module_utils.records.measurements.calls import PeriodCalls
from ...module_utils.records.measurements.faults import FaultStepResult
from ...module_utils.records.measurements.resources import Resources
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.record import Record
from ...module_utils.text.units import number
from ..measure.entries import Entry, fact, main_fact
from ..measure.faults import fault_episodes, fault_exits, fault_restarts
from ..results.model import Results
from ..settings import fault_plans
from ..settings.model import Settings
from .audit_writes import write_entries
from .base import NOTE, Lines, Phase, PlanRemark
from .folding import FoldInput
from .planned_load import PlannedLoad, StepError
from .step import Step, StepOptions

_SETTINGS = ("after", "seconds", "count", "loss", "offset", "memory", "disk_rate", "disk_iops", "interface")


def _section(document: Results) -> Iterator[Entry]:
    """Yield the report section on the injected faults and how the cluster reacted to them."""
    measured = document["measurements"]
    if not measured.faults.faults:
        return
    yield "Faults"
    load_start = measured.create.first_sent
    episodes = list(fault_episodes.each(measured))
    for fault_number, episode in enumerate(episodes, 1):
        for fault in episode.faults.faults:
            start, end = fault.start, fault.end
            start_text = f"{start - load_start:.1f}s after the first create" if load_start is not None else "under load"
            if end is not None:
                duration_text = f"for {end - start:.1f}s"
            elif fault.kind in FATAL or fault.proof.final:
                duration_text = "for good"
            else:
                duration_text = "duration unknown"
            name = f"Fault {fault_number}" if len(episodes) > 1 else "Fault"
            yield main_fact(
                name,
                f"{fault.kind} of {fault.target}, {start_text}, {duration_text}",
                "" if end is None else f"; {fault.outcome}",
            )
        for restart in fault_restarts.recorded(episode):
            yield main_fact(
                "Restart", f"{fault_restarts.outcome_text(restart)}; {fault_restarts.snapshot_text(restart)}"
            )
        yield from _failover_entries(episode)
        yield from _worker_loss_entries(episode)
        yield from _latency_entries(episode)
    yield from write_entries(measured.audit_writes)


def _latency_entries(episode: Measurements) -> Iterator[Entry]:
    """Yield the report's lines on the response times before, during and after a fault."""
    latency = episode.loss.latency
    all_periods = {"before": latency.before, "during": latency.during, "after": latency.after}
    periods = {name: period for name, period in all_periods.items() if period.calls}
    if not periods:
        return
    tail = "max" if any(tail_of(period.response_time) == "max" for period in periods.values()) else "p99"
    for statistic, make_fact in (("p50", main_fact), (tail, fact)):
        yield make_fact(
            f"Latency {statistic}",
            ", ".join(f"{_response_time_text(period, statistic)} {name}" for name, period in periods.items()),
        )
    counts = (
        f"{period.calls} {name}" + (f" ({period.failed} failed)" if period.failed else "")
        for name, period in periods.items()
    )
    yield fact(f"Calls of {latency.method}", ", ".join(counts))


def _response_time_text(calls: PeriodCalls, statistic: str) -> str:
    """Format a statistic of some calls' response times. Failed calls count as the slowest."""
    time = read(calls.response_time.statistics.get(statistic))
    tolerated = {"p50": 0.5, "p99": 0.01}.get(statistic, 0.0) * (calls.calls or 0)
    return f"{time}ms" if time and calls.failed is not None and calls.failed <= tolerated else "no reply"


def _failover_entries(measured: Measurements) -> Iterator[Entry]:
    """Yield the report's lines on a failover: how long the election took, and how long writes and reads were down."""
    failover = measured.failover
    if not failover:
        return
    if election := read(failover.election):
        text = f"{failover.leader}, {election:.2f}s after the fault began"
        first_write = read(failover.first_write)
        yield main_fact("New Leader", text, f"; its first write after {first_write:.2f}s" if first_write else "")
    since = "Start-up" if measured.loss.restart else "the Fault"
    name = f"Write Outage After {since}" if failover.imposed else "Write Outage"
    yield fact(name, _outage_text(read(failover.write_outage), recovered=bool(failover.recovered)))
    reads = {name: read(outage) for name, outage in failover.reads.items()}
    texts = (f"{name} {outage:.2f}s" if outage else f"{name} not measured" for name, outage in reads.items())
    yield fact("Longest Read Outage", ", ".join(texts))


def _outage_text(outage: Measurement, *, recovered: bool) -> str:
    if not outage:
        return "not measured"
    if outage.value == 0:
        return "none"
    resolution = "" if outage.low is None else f" (resolution {1e3 * (outage.value - outage.low) / 2:.0f}ms)"
    return f"{outage:.2f}s{resolution}" + ("" if recovered else ", which did not end")


def _worker_loss_entries(measured: Measurements) -> Iterator[Entry]:
    """Yield the report's lines on the workers that a fault took down, and on the replacement of their containers."""
    loss = measured.loss
    if not loss:
        return
    detection, all_down = loss.detection.value, loss.all_down.value
    text = f"{loss.down} of {loss.workers} went down"
    # While the only manager is unreachable, we cannot observe when it marks a worker down.
    if detection is not None and not measured.failover.imposed:
        range_end = f" to {all_down:.1f}s" if all_down is not None and round(all_down, 1) > round(detection, 1) else ""
        text += f" {detection:.1f}s{range_end} after the fault began"
    return_time = read(loss.returned)
    return_text = f", {return_time}s after the fault ended" if return_time and not return_time.at_least else ""
    yield main_fact("Workers", f"{text}; {loss.ready_end} ready in the end{return_text}")
    replacement, restore_time = loss.replacement.value, loss.restored.value
    text = f"{loss.replaced} replaced" + (f" within {replacement:.1f}s" if replacement is not None else "")
    if restore_time is None:
        text += f", {loss.missing} missing"
    else:
        text += f", all running again after {restore_time:.1f}s"
    if replacement or restore_time:
        text += " (counted from the fault's start)"
    yield main_fact("Containers", text)


def is_steady(options: StepOptions) -> bool:
    """Return whether the step's fault is injected once the load is complete, not during the first create."""
    return "fault" in options["step"] and options["step"]["fault"]["steady"]


class FaultPhase[Result: Record = t.Any](Phase[Result]):
    """The base class of the phases `faults`, `probe` and `recovery`, which signal each other through files."""

    beside: t.Literal["may", "must", "never"] = "must"
    resume = "never"
    part_of_fault = True

    def deadline(self, options: StepOptions) -> float:
        restart = Restart.revert_timeout + STALL_TIMEOUT if options["fault"].get("kind") in RESTARTING else 0.0
        return options["fault"].get("span", 0.0) + restart + options["await_deadline"]


class Faults(FaultPhase[FaultStepResult]):
    name = host = "faults"
    title = "Inject the faults"
    result = FaultStepResult
    tasks = "phases/faults.yml"
    settings = ("fault", "fault_target", "fault_anyway", "fault_together", *(f"fault_{name}" for name in _SETTINGS))
    beside = "may"
    injects_fault = True
    yields = ("failover", "loss")
    sections = {"faults": _section}

    def apply(self, load: PlannedLoad, step: Step, settings: Settings) -> None:
        if not load.batches:
            raise StepError(f"`{self.name}` needs services: add a `create` step before it.")

    def describe(self, options: StepOptions) -> Lines:
        rate, step = options["fault"]["probe_rate"], options["step"]
        start = "the first create"
        if is_steady(options):
            start = (
                "the previous recovery" if step["fault"]["after"] else f"the start of {step['beside'] or 'the step'}"
            )
        rounds_text = f"; {step['rounds']} times, each after a recovery" if step["rounds"] > 1 else ""
        yield "Fault", fault_plans.describe_fault(options["fault"], start) + rounds_text
        if options["fault"].get("final"):
            yield "Measures", "whether the files that the cut leaves have each acknowledged id"
        elif not ("fault" in step and step["fault"]["after"]):
            check_text = f"; then {options['generator']} checks every acknowledged create"
            check_text = check_text if "audit_writes" in options["phases"] else ""
            yield (
                "Measures",
                f"writes, reads and the known leader on every manager, {number(rate)} times a second (resolution "
                f"{1000 / rate:.0f} ms); node and container states{check_text}",
            )
        for sentence in fault_plans.explain_effects(options["fault"], options["fixed"]):
            yield NOTE, PlanRemark(sentence)

    def other_starts(self, measurements: Measurements) -> Iterator[tuple[Measurement, str]]:
        return ((read(fault.start), self.name) for fault in measurements.faults.faults)

    def fold(self, run: FoldInput) -> Measurements:
        if not run.seen.fault_target:
            return Measurements()
        resources = run.measurements.resources
        measured = fault_episodes.measure(
            run.steps, run.records, run.seen.hosts, run.seen.generator, run.seen.fault_target, resources.nodes
        )
        if resources.ended:
            crash_count = sum(any(fault_exits.own_exits(row, measured)) for row in resources.of_build)
            measured.resources = resources | Resources(crashed=resources.ended | Figure(value=crash_count))
        return measured
