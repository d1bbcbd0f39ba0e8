# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combine the module results of a run's steps into the run's results, even if the run was killed or resumed."""

from __future__ import annotations

import dataclasses
import itertools
import typing as t
from collections.abc import Mapping, Sequence
from pathlib import Path

from ....module_utils.generator.capacity.fleets import FleetStats
from ....module_utils.judge.causes import PHASE_FAMILIES
from ....module_utils.records.measurement import rows_at, texts_at, tree_at, value_at
from ....module_utils.records.measurements import tree
from ....module_utils.records.measurements.profiles import ProfileReport, Site
from ....module_utils.records.measurements.resources import Resources
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord
from ...measure import bed_failures, defects, published_targets
from ...measure.calls import agreement, invariants, replies, rpcs, side_effects
from ...measure.containers import container_lives, failed_starts, kill_steps, own_kills, stops, unnoticed
from ...measure.faults import fault_episodes, fault_proof
from ...measure.processes import (
    cost,
    cpu_shortage,
    cpu_waits,
    heartbeat_commits,
    kept,
    process_figures,
    start_crashes,
    waste,
)
from ...measure.rounds import merge_rounds
from ...phases import PHASES, phase_of
from ...phases.folding import FoldInput, Observations
from ...phases.step import StepOutline
from ...profiles import captured
from ...results.model import Measurements, Outcome, PhaseRow
from . import peaks

if t.TYPE_CHECKING:
    from ....module_utils.generator.checks.reported import Reported

STAGES_BEFORE_STEPS = ("lock", "bring-up", "preflight", "plan")  # the stages that precede a run's steps, in order

_PER_CALL = ("cpu_per_call", "allocated_per_call")
_NO_TIMED_CALLS: Measurements = {
    **dict.fromkeys(_PER_CALL),
    "unknown": dict.fromkeys(_PER_CALL, "no timed call was recorded"),
}


@dataclasses.dataclass(frozen=True)
class Recorded:
    """What a run has recorded: the arguments of fold(), and the measurements of the cluster's start."""

    steps: Sequence[StepOutline]
    records: Mapping[str, StepRecord]
    broken: Mapping[str, str]
    observations: Observations | None = None
    start_up: Measurements = dataclasses.field(default_factory=Measurements)

    def measure(self) -> Outcome:
        outcome = fold(self.steps, self.records, self.broken, self.observations)
        outcome["measurements"] |= self.start_up
        return outcome


def fold(
    steps: Sequence[StepOutline],
    records: Mapping[str, StepRecord],
    broken: Mapping[str, str],
    observations: Observations | None = None,
) -> Outcome:
    """Combine the step results with the samples and profiles, to build the input for judging and reporting the run.

    ``records`` maps step keys, "preflight" and "cleanup" to module results. It omits steps that were not reached.
    ``broken`` maps the id of each failed step, or the name of a failed stage such as bring-up, to its error message,
    in the order in which they failed.
    """
    observations = observations or Observations()
    samplers = list(own_kills.without_own_kills(observations.samplers, observations.removed))
    observations = dataclasses.replace(
        observations, samplers=samplers, resources=load(Resources, observations.resources)
    )
    records = {key: load(StepRecord, record) for key, record in records.items()}
    records = stops.with_deferred_stops(fault_episodes.without_aftermath(steps, records))
    results = by_phase(steps, records)
    of_phases = {name: result["measurements"] for name, result in results.items() if "measurements" in result}
    measurements: Measurements = load(tree.Measurements, of_phases)
    separate_records = {step["key"]: records.get(step["key"], {}) for step in steps if step["separate"]}
    fold_input = FoldInput(steps, records, observations, t.cast("tree.Measurements", measurements))
    if observations.resources:
        measurements["resources"] = observations.resources
    for phase in PHASES.values():
        measurements |= phase.fold(fold_input)
    measurements |= start_crashes.counted(measurements, observations.start_crashes)
    if observations.resources:
        measurements["resources"] = peaks.annotate_peaks(tree_at(measurements, "resources"), measurements)
    # Do not blame Warren for unexpected RPC errors if the cluster was disrupted or may be behind the user's proxy.
    disturbed = (
        observations.foreign
        or observations.fault_target
        or "capacity" in results
        or value_at(observations.resources, "ended")
    )
    sites, site_errors = captured.with_shared_profiles(
        [load(Site, site) for result in observations.samplers for site in rows_at(result, "sites")],
        load(ProfileReport, observations.profiles).profiles.captures,
        Path(observations.profiles_dir),
    )
    # Faults and searches lose workers on purpose.
    required_workers = () if observations.fault_target or "capacity" in results else observations.required_workers
    workers = invariants.lost_workers(records.values(), required_workers)
    sections = {
        "workers": workers,
        "cost": _cost(fold_input) | observations.cost,
        "hollow": {name: value for name, value in observations.hollow.items() if name != "rpcs"},
        "rpcs": rpcs.rpc_totals(
            records.values(),
            load(FleetStats, observations.hollow).rpcs,
            faults=bool(observations.fault_target),
            strict=not disturbed,
            search="capacity" in results,
        ),
        "invariants": invariants.invariant_metrics(records.values(), measurements),
        "agreement": agreement.agreement_metrics(records.values()),
        "failing": invariants.failing_metrics(records.values()),
        "replies": replies.reply_totals(records.values()),
        "published": published_targets.published_target_metrics(measurements),
        "kept": observations.resources and kept.kept_metrics(measurements),
        "profiles": observations.profiles.get("profiles"),
        "sites": sites,
        "capture_errors": [
            *site_errors,
            *observations.capture_errors,
            *(error for result in observations.samplers for error in texts_at(result, "capture_errors")),
        ],
        "containers": _containers(observations, measurements),
        "retired": stops.retired_metrics(
            observations.retired, observations.samplers, observations.resources, observations.uncertainties
        ),
        "steps": {key: result["measurements"] for key, result in separate_records.items() if "measurements" in result}
        | tree_at(measurements, "steps"),
    }
    measurements |= {name: value for name, value in sections.items() if value}
    measurements = side_effects.with_side_effects(measurements, records.values())
    measurements = kill_steps.with_exit_codes(measurements, observations.samplers)
    real_workers = observations.has_both_kinds or not (observations.has_hollow_workers or observations.simulated)
    if start_failures := failed_starts.failed_start_metrics(
        observations.samplers, observations.containers, measurements, real_workers=real_workers
    ):
        measurements["failed_starts"] = start_failures
    if signs := _defect_signs(fold_input):
        measurements["defect_signs"] = signs
    # Faults and searches overload the cluster on purpose, and the simulator's cost says nothing about Warren.
    if not (observations.simulated or observations.fault_target or "capacity" in results) and (
        wasted := waste.find_waste(observations.resources, measurements, observations.fixed)
    ):
        measurements["cost"] = tree_at(measurements, "cost") | {"waste": wasted}
    problems = [text for result in results.values() for text in result.get("problems") or []]
    reported_problems = {
        text
        for phase_records in _records_by_phase(steps, records).values()
        for record in phase_records
        for text in texts_at(record, "problems")
    }
    audit = {name: part for result in results.values() for name, part in (result.get("audit") or {}).items()}
    worker_hosts = [host for host in observations.hosts if host["name"] in observations.workers]
    ready_at_start = texts_at(records.get("preflight", {}), "workers_ready")
    host_failure = bed_failures.lost_hosts(observations.lost_hosts, ready_at_start, observations.containers)
    audits = {
        "managers": process_figures.disturbance(observations.resources),
        "test_bed": bed_failures.reported_failure(records.values())
        or bed_failures.find_failure(measurements, records.values(), observations.generator, host_failure)
        or bed_failures.unapplied_limits(measurements, worker_hosts)
        or next(fault_proof.failures(measurements), {}),
        "steps": {key: result["audit"] for key, result in separate_records.items() if result.get("audit")},
    }
    waits = cpu_waits.manager_waits(observations.resources, observations.uncertainties)
    measurements = cpu_waits.with_starved_fractions(measurements, waits, busy=bool(audits["managers"]))
    measurements = cpu_shortage.mark_cpu_shortages(measurements, observations.resources, observations.uncertainties)
    return {
        "measurements": measurements,
        "audit": audit | {name: part for name, part in audits.items() if part},
        "phases": _status_rows(steps, records, broken, measurements),
        "problems": problems
        + [
            f"Step {key}: {text}"
            for key, result in separate_records.items()
            for text in result.get("problems") or []
            if text not in reported_problems
        ],
    }


def by_phase(steps: Sequence[StepOutline], records: Mapping[str, StepRecord]) -> dict[str, StepRecord]:
    """Return one module result for each phase that has a module.

    If several steps ran the same phase, their results are merged if the phase sets ``merged``. Otherwise the last
    step's result is used.
    """
    return {
        name: merge_rounds(phase_records) or phase_records[-1]
        for name, phase_records in _records_by_phase(steps, records).items()
    }


def _records_by_phase(steps: Sequence[StepOutline], records: Mapping[str, StepRecord]) -> dict[str, list[StepRecord]]:
    """Return, for each phase, the module results that by_phase() combines into one."""
    results = {"preflight": [records.get("preflight", {})]}
    for name in dict.fromkeys(step["phase"] for step in steps if phase_of(step).module):
        merge = PHASES[name].merged
        keys = (step["key"] for step in steps if step["phase"] == name and (step["merged"] or not merge))
        phase_records = [records[key] for key in keys if key in records]
        measured = [result for result in phase_records if "measurements" in result]
        results[name] = measured if merge and measured else (measured or phase_records or [StepRecord()])[-1:]
    return results | {"cleanup": [records.get("cleanup", {})]}


def _containers(observations: Observations, measurements: Measurements) -> Measurements:
    containers = container_lives.container_metrics(
        observations.samplers,
        observations.containers,
        measurements,
        observations.removed,
        observations.has_hollow_workers,
        observations.uncertainties,
        observations.generator,
        observations.workers,
        mixed=observations.has_both_kinds,
    )
    if observations.reported and ("hosts" in containers or observations.hollow):
        speed_up = value_at(observations.hollow, "clock_factor") or 1.0
        reported = t.cast("Reported", observations.reported)
        containers |= unnoticed.notice_metrics(observations.samplers, reported, observations.uncertainties, speed_up)
    return containers


def _defect_signs(run: FoldInput) -> Measurements:
    # Steps that run side by side, as with every fault, make commits that the other step's record does not count.
    steps = () if any(step.get("beside") for step in run.steps) else run.steps
    in_order = ((step["phase"], run.records.get(step["key"], {})) for step in steps)
    commits = heartbeat_commits.while_steady(in_order, run.measurements, run.seen.resources)
    return ({"heartbeats": commits} if commits else {}) | defects.signs(run.records.values())


def _cost(run: FoldInput) -> Measurements:
    observations = run.seen
    calls = [
        timed
        for phase in PHASES.values()
        for measured in phase.results_in(run)
        if (timed := phase.timed_calls(measured))
    ]
    # Also count the managers that preflight found, because the inventory may list only one API address.
    manager_count = max(observations.managers, len(run.records.get("preflight", {}).get("managers") or []))
    per_call = cost.cost_per_call(
        calls,
        observations.resources.managers,
        manager_count,
        observations.uncertainties | {observations.generator: 0.0},
    )
    totals = waste.costs(observations.resources)
    return (per_call or _NO_TIMED_CALLS) | totals if totals else per_call


def _status_rows(
    steps: Sequence[StepOutline],
    records: Mapping[str, StepRecord],
    broken: Mapping[str, str],
    measurements: Measurements,
) -> list[PhaseRow]:
    """Return one status row per step, covering all its rounds. An error or an early stop counts as a failure.

    Reports list failures in the order of the rows, so the rows of the errors in ``broken`` keep that order.
    """
    results: dict[str, list[StepRecord]] = {"preflight": [records.get("preflight", {})], "lock": [], "plan": []}
    for step in (step for step in steps if phase_of(step).reported):
        results.setdefault(step["id"], []).append(records.get(step["key"], {}))
    results["cleanup"] = [records.get("cleanup", {})]
    results["resources"] = [{"measurements": {}}] if "resources" in measurements else []
    # Once preflight has run, the cluster was locked and started: any error of those stages came later.
    preflight_ran = bool(records.get("preflight"))
    extra_names = [name for name in broken if name not in results or (preflight_ran and name == "lock")]
    names = [name for name in results if name not in extra_names]
    failure_order = iter(broken)
    names = [
        next(failure_order) if name in broken else name
        for name in (names + extra_names if preflight_ran else extra_names + names)
    ]
    stages = (name for name in STAGES_BEFORE_STEPS if not (preflight_ran and name in extra_names))
    passed_stages = set(itertools.takewhile(lambda name: name not in broken, stages))
    rows = []
    for name in names:
        rounds = [record for record in results.get(name, []) if "measurements" in record]
        result = merge_rounds(
            [{**record, "measurements": {"duration": record["measurements"].get("duration")}} for record in rounds]
        )
        error = broken.get(name, result.get("stopped") or "")
        row: PhaseRow = {
            "name": name,
            "status": "failed" if error else "ok" if rounds or name in passed_stages else "skipped",
            "duration": value_at(result, "measurements.duration"),
            "error": error,
        }
        if error and (
            family := PHASE_FAMILIES.get(next((step["phase"] for step in steps if step["id"] == name), name))
        ):
            row["family"] = family
        for record in results.get(name, []):
            if "skipped_for" in record:
                row["skipped_for"] = record["skipped_for"]
            if record.spoiled_by:
                row["spoiled_by"] = record.spoiled_by
        if result.get("retries"):
            row["retries"] = result["retries"]
        rows.append(row)
    return rows
