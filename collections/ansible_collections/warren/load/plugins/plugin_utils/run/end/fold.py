# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combine the module results of a run's steps into the run's results, even if the run was killed or resumed."""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from ....module_utils.judge.causes import PHASE_FAMILIES
from ....module_utils.records.audit import BedFailure, RunAudit
from ....module_utils.records.cluster_view import PreflightResult
from ....module_utils.records.measurement import value_of
from ....module_utils.records.measurements.checks import DefectSigns
from ....module_utils.records.measurements.containers import Containers
from ....module_utils.records.measurements.resources import Cost, HollowStats
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.record import ABSENT, NULL
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord
from ...measure import bed_failures, defects, published_targets
from ...measure.calls import final_checks, replies, rpcs, side_effects
from ...measure.containers import container_lives, failed_starts, kill_steps, stops, unnoticed
from ...measure.faults import fault_episodes, fault_proof
from ...measure.processes import (
    cost,
    cpu_shortage,
    cpu_waits,
    endings,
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
from ...results.model import Outcome, PhaseRow
from . import counts_migration, peaks

STAGES_BEFORE_STEPS = ("lock", "bring-up", "preflight", "plan")  # the stages that precede a run's steps, in order

_NO_TIMED_CALLS = Cost(
    cpu_per_call=NULL,
    allocated_per_call=NULL,
    unknown=dict.fromkeys(("cpu_per_call", "allocated_per_call"), "no timed call was recorded"),
)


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
    seen = observations or Observations()
    seen = dataclasses.replace(seen, samplers=list(container_lives.without_own_kills(seen.samplers, seen.removed)))
    records = {key: load(StepRecord, record) for key, record in records.items()}
    records = stops.with_deferred_stops(fault_episodes.without_aftermath(steps, records))
    results = by_phase(steps, records)
    of_phases = {name: result.measurements for name, result in results.items() if result.measurements is not None}
    run = FoldInput(steps, records, seen, load(Measurements, of_phases))
    preflight = load(PreflightResult, records.get("preflight", {}))

    measurements = _measure(run, preflight, is_search="capacity" in results)
    audit = _audit(run, measurements, results.values(), preflight)
    waits = cpu_waits.manager_waits(seen.resources, seen.uncertainties)
    measurements = cpu_waits.with_starved_fractions(measurements, waits, busy=bool(audit.managers))
    measurements = cpu_shortage.mark_cpu_shortages(measurements, seen.resources, seen.uncertainties)
    return {
        "measurements": measurements,
        "audit": audit,
        "phases": _status_rows(steps, records, broken, measurements),
        "problems": [text for result in results.values() for text in result.problems] + _other_problems(run),
    }


def _measure(run: FoldInput, preflight: PreflightResult, *, is_search: bool) -> Measurements:
    """Add what can be derived to the measurements of the phases."""
    seen, measurements, records = run.seen, run.measurements, run.records.values()
    # Faults and searches overload the cluster and lose workers on purpose.
    is_disrupted = bool(seen.fault_target) or is_search
    measurements.resources = seen.resources or ABSENT
    for phase in PHASES.values():
        measurements.update(phase.fold(run))
    measurements.update(start_crashes.counted(measurements, seen.start_crashes))
    if seen.resources:
        measurements.resources = peaks.annotate_peaks(measurements.resources, measurements)
    # Do not blame Warren for unexpected RPC errors if the cluster was disrupted or may be behind the user's proxy.
    is_strict = not (is_disrupted or seen.foreign or seen.resources.ended.value)
    sites, site_errors = captured.with_shared_profiles(
        [site for result in seen.samplers for site in result.sites],
        seen.profiles.profiles.captures,
        Path(seen.profiles_dir),
    )
    sampler_errors = [error for result in seen.samplers for error in result.capture_errors]
    of_steps = {key: record.measurements for key, record in _separate(run).items() if record.measurements is not None}
    sections = Measurements(
        workers=final_checks.lost_workers(records, () if is_disrupted else seen.required_workers),
        cost=_cost(run, preflight) | seen.cost,
        hollow=_without_calls(seen.hollow),
        rpcs=rpcs.rpc_totals(
            [counts_migration.migrate(record.rpcs) for record in records],
            counts_migration.migrate(seen.hollow.rpcs),
            faults=bool(seen.fault_target),
            strict=is_strict,
            search=is_search,
        ),
        invariants=final_checks.invariant_metrics(records, measurements),
        agreement=final_checks.agreement_metrics(records, preflight.managers),
        failing=final_checks.failing_metrics(records),
        replies=replies.reply_totals(records),
        published=published_targets.published_target_metrics(measurements),
        kept=kept.kept_metrics(measurements) if seen.resources else ABSENT,
        profiles=seen.profiles.profiles,
        sites=sites,
        capture_errors=[*site_errors, *seen.capture_errors, *sampler_errors],
        containers=_containers(seen, measurements),
        retired=stops.retired_metrics(seen.retired, seen.samplers, seen.resources, seen.uncertainties),
        steps={**of_steps, **measurements.steps},
    )
    measurements.update({name: section for name, section in sections.items() if section})
    measurements = side_effects.with_side_effects(measurements, records)
    measurements = kill_steps.with_exit_codes(measurements, seen.samplers)
    real_workers = seen.has_both_kinds or not (seen.has_hollow_workers or seen.simulated)
    starts = failed_starts.failed_start_metrics(seen.samplers, seen.containers, measurements, real_workers=real_workers)
    measurements.failed_starts = starts or ABSENT
    if seen.endings:
        measurements.endings = endings.measure(seen.endings, measurements, lost_a_host=bool(seen.lost_hosts))
    measurements.defect_signs = _defect_signs(run) or ABSENT
    # The simulator's cost says nothing about Warren.
    if not (seen.simulated or is_disrupted) and (wasted := waste.find_waste(seen.resources, measurements, seen.fixed)):
        measurements.cost |= Cost(waste=wasted)
    return measurements


def _audit(
    run: FoldInput, measurements: Measurements, results: Iterable[StepRecord], preflight: PreflightResult
) -> RunAudit:
    """Return the audits of the phases' ``results``, and what the samplers saw of the managers and the test bed."""
    seen, records = run.seen, run.records.values()
    worker_hosts = [host for host in seen.hosts if host["name"] in seen.workers]
    host_failure = bed_failures.lost_hosts(seen.lost_hosts, preflight.workers_ready, seen.containers)
    of_run = RunAudit(
        managers=process_figures.disturbance(seen.resources),
        test_bed=bed_failures.reported_failure(records)
        or bed_failures.find_failure(measurements, records, seen.generator, host_failure)
        or bed_failures.unapplied_limits(measurements, worker_hosts)
        or next(fault_proof.failures(measurements), BedFailure()),
        steps={key: record.audit for key, record in _separate(run).items() if record.audit},
    )
    audit = RunAudit()
    audit.update(part for result in results for part in result.audit.items())
    audit.update({name: part for name, part in of_run.items() if part})
    return audit


def _separate(run: FoldInput) -> dict[str, StepRecord]:
    """Return the records of the steps that are reported separately, by key."""
    return {step["key"]: run.record_of(step) for step in run.steps if step["separate"]}


def _other_problems(run: FoldInput) -> list[str]:
    """Return the problems of the separate steps that their phases do not report."""
    of_phases = itertools.chain.from_iterable(_records_by_phase(run.steps, run.records).values())
    reported = {text for record in of_phases for text in record.problems}
    problems = ((key, text) for key, record in _separate(run).items() for text in record.problems)
    return [f"Step {key}: {text}" for key, text in problems if text not in reported]


def _without_calls(hollow: HollowStats) -> HollowStats:
    stats = HollowStats() | hollow
    stats.rpcs = ABSENT
    return stats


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
    results = {"preflight": [records.get("preflight", StepRecord())]}
    for name in dict.fromkeys(step["phase"] for step in steps if phase_of(step).module):
        merge = PHASES[name].merged
        keys = (step["key"] for step in steps if step["phase"] == name and (step["merged"] or not merge))
        phase_records = [records[key] for key in keys if key in records]
        measured = [result for result in phase_records if "measurements" in result]
        results[name] = measured if merge and measured else (measured or phase_records or [StepRecord()])[-1:]
    return results | {"cleanup": [records.get("cleanup", StepRecord())]}


def _containers(seen: Observations, measurements: Measurements) -> Containers:
    containers = container_lives.container_metrics(
        seen.samplers,
        seen.containers,
        measurements,
        seen.removed,
        seen.has_hollow_workers,
        seen.uncertainties,
        seen.generator,
        seen.workers,
        mixed=seen.has_both_kinds,
    )
    if seen.reported and ("hosts" in containers or seen.hollow):
        speed_up = seen.hollow.clock_factor or 1.0
        containers |= unnoticed.notice_metrics(seen.samplers, seen.reported, seen.uncertainties, speed_up)
    return containers


def _defect_signs(run: FoldInput) -> DefectSigns:
    # Steps that run side by side, as with every fault, make commits that the other step's record does not count.
    steps = () if any(step.get("beside") for step in run.steps) else run.steps
    in_order = ((step["phase"], run.record_of(step)) for step in steps)
    commits = heartbeat_commits.while_steady(in_order, run.measurements, run.seen.resources)
    signs = DefectSigns(heartbeats=commits or ABSENT) | defects.signs(run.records.values())
    if run.seen.commands:
        signs.commands |= run.seen.commands
    return signs


def _cost(run: FoldInput, preflight: PreflightResult) -> Cost:
    seen = run.seen
    timed = (phase.timed_calls(measured) for phase in PHASES.values() for measured in phase.results_in(run))
    # Also count the managers that preflight found, because the inventory may list only one API address.
    manager_count = max(seen.managers, len(preflight.managers))
    uncertainties = seen.uncertainties | {seen.generator: 0.0}
    per_call = cost.cost_per_call(list(filter(None, timed)), seen.resources.managers, manager_count, uncertainties)
    totals = waste.costs(seen.resources)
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
    results: dict[str, list[StepRecord]] = {
        "preflight": [records.get("preflight", StepRecord())],
        "lock": [],
        "plan": [],
    }
    for step in (step for step in steps if phase_of(step).reported):
        results.setdefault(step["id"], []).append(records.get(step["key"], StepRecord()))
    results["cleanup"] = [records.get("cleanup", StepRecord())]
    results["resources"] = [StepRecord(measurements={})] if "resources" in measurements else []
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
        rounds = [
            record | StepRecord(measurements={"duration": record.measurements.get("duration")})
            for record in results.get(name, [])
            if record.measurements is not None
        ]
        result = merge_rounds(rounds)
        error = broken.get(name, result.stopped or "")
        row: PhaseRow = {
            "name": name,
            "status": "failed" if error else "ok" if rounds or name in passed_stages else "skipped",
            "duration": value_of((result.measurements or {}).get("duration")),
            "error": error,
        }
        if error and (
            family := PHASE_FAMILIES.get(next((step["phase"] for step in steps if step["id"] == name), name))
        ):
            row["family"] = family
        for record in results.get(name, []):
            if record.skipped_for is not None:
                row["skipped_for"] = record.skipped_for
            if record.spoiled_by:
                row["spoiled_by"] = record.spoiled_by
        if result.retries:
            row["retries"] = dict(result.retries)
        rows.append(row)
    return rows
