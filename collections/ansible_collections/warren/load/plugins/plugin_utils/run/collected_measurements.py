# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect a run's measurements from its state."""

from __future__ import annotations

import functools
import json
from collections.abc import Collection
from pathlib import Path

from ...module_utils.records.measurements.endings import Ending
from ...module_utils.records.measurements.profiles import ProfileReport
from ...module_utils.records.measurements.resources import HollowStats, Resources
from ...module_utils.records.measurements.services import CleanupResult, RoundTimes
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.sampling import Removal, SamplerResult
from ...module_utils.records.shapes import load
from ...module_utils.records.step import Returned, StepRecord
from ..measure import tested_nodes
from ..measure.containers import fleet_stats
from ..measure.processes import process_figures
from ..phases import PHASES
from ..phases.folding import Observations
from ..phases.step import Step
from ..results.model import Environment, TestedProgram
from . import abort, earlier_containers
from .begin import builds
from .end import fold, run_notes
from .load import faults, own_commands
from .nodes import container_trial, node_starts, registrations, start_blame
from .run import Run
from .state import CollectionResults, Result
from .worker_kinds import count_workers

# The key under which the result of unlocking the cluster is stored. The space prevents a clash with a step's key.
RELEASE = "claim release"
ABORT = "aborted run"
TRIAL = "container trial"
REGISTRATIONS = "node registrations"
START = "failed start"
cached = functools.cached_property


class CollectedMeasurements:
    """A snapshot of what a run has measured. Values are cached, so create a new one after the state has changed."""

    def __init__(self, run: Run, left_out: Collection[str] = ()) -> None:
        """``left_out`` has the keys of the ``results`` that cannot be used."""
        self._run, self._state, self._left_out = run, run.state, left_out

    @property
    def steps(self) -> list[Step]:
        return self._run.scenario["steps"]

    @property
    def failures(self) -> dict[str, str]:
        return self._run.failures

    def without(self, keys: Collection[str]) -> CollectedMeasurements:
        return CollectedMeasurements(self._run, keys)

    @cached
    def reporting_hosts(self) -> list[str]:
        """The hosts whose resource samples go into the results. Empty if the run was refused before it was planned."""
        return self._run.sampler_hosts if self._state.plan else []

    @cached
    def started_samplers(self) -> list[Result]:
        watched = filter(None, map(self._state.watched.get, self.reporting_hosts))
        return [result for host in watched for result in host["samplers"]]

    @cached
    def _collected(self) -> list[CollectionResults]:
        return list(filter(None, map(self._state.collected.get, self.reporting_hosts)))

    @cached
    def samples(self) -> list[SamplerResult]:
        """The results of the stopped samplers, on the generator's clock."""
        results = (result for host in self._collected for result in host["samplers"])
        return [load(SamplerResult, self._run.clocks.convert(result)) for result in results]

    @cached
    def hollow_stats(self) -> HollowStats:
        """The statistics of the hollow (simulated) workers, from the samplers or else from a file on the generator.

        The file is ignored until the samplers have started, because until then it belongs to an earlier run.
        """
        if sampled_stats := [stats for result in self.samples for stats in result.hollow]:
            return fleet_stats.merge_stats(sampled_stats)
        path = Path(self._run.hollow_dir, "stats.json")
        is_current = (
            self._run.generator_has_fleet and self._run.settings["local"] and self.started_samplers and path.is_file()
        )
        return load(HollowStats, json.loads(path.read_text(encoding="utf-8")) if is_current else {})

    @cached
    def step_results(self) -> dict[str, Result]:
        """The module result of each step that the run reached, by step key, in order."""
        keys = (step["key"] for step in self._run.scenario["steps"])
        return {key: self._state.records[key] for key in keys if key in self._state.records}

    @cached
    def results(self) -> dict[str, Result]:
        """What the modules of the steps and of the stages around them returned, unchecked."""
        # A run that keeps its services skips the cleanup, so take its final checks from the unlock call's result.
        release = self._state.release
        cleanup = release if release.get("stopped") else self._state.cleanup
        others: dict[str, Result] = {
            ABORT: abort.record(self._run),
            TRIAL: container_trial.record(self._run),
            START: start_blame.bed_record(self._run),
            RELEASE: {} if release is cleanup else release,
        }
        return {
            "preflight": self._state.preflight,
            **self.step_results,
            "cleanup": cleanup,
            **{key: record for key, record in others.items() if record},
        }

    @cached
    def records(self) -> dict[str, StepRecord]:
        results = {key: result for key, result in self.results.items() if key not in self._left_out}
        if self.preflight and (wrong := registrations.record(self._run)):
            results[REGISTRATIONS] = wrong
        return {key: load(StepRecord, result) for key, result in results.items()}

    @property
    def preflight(self) -> Result:
        return {} if "preflight" in self._left_out else self._state.preflight

    @cached
    def by_phase(self) -> dict[str, dict[str, object]]:
        """The measurements of each phase that has any."""
        records = fold.by_phase(self._run.scenario["steps"], self.records)
        return {name: record.measurements for name, record in records.items() if record.measurements}

    @cached
    def span(self) -> list[float | None]:
        """The Unix times of the run's first service creation and first service deletion. Each is None if unknown."""
        creates = (self.by_phase.get(name, {}) for name, phase in PHASES.items() if phase.creates_services)
        first_sent = (load(RoundTimes, measured).first_sent for measured in creates)
        cleanup = load(CleanupResult, self.by_phase.get("cleanup", {}))
        return [min((time for time in first_sent if time is not None), default=None), cleanup.first_delete]

    @cached
    def resources(self) -> Resources:
        results = [load(SamplerResult, result) for result in self.started_samplers if "pid" not in result]
        results += [result | SamplerResult(started=True) for result in self.samples]
        uncertainty = max(self._run.clocks.uncertainties.values(), default=0.0)
        return process_figures.merge_sampler_results(
            results, len(self._run.settings["managers"]), self.span, uncertainty=uncertainty
        )

    def container_hosts(self) -> list[str]:
        """Return the hosts of containers. Behind an endpoint, add the real workers that they do not cover."""
        run, watched_hosts = self._run, self._run.settings["container_hosts"]
        ready = self.preflight.get("workers_ready", []) if run.listed and watched_hosts else []
        real_nodes = (node for node in ready if count_workers(run.settings, [node]).real)
        hosts = [*watched_hosts, *run.nodes.unwatched]
        return [*hosts, *(node for node in real_nodes if run.nodes.hosts.get(node) not in hosts)]

    def required_workers(self) -> list[str]:
        """Return the workers that were ready at the start, except hollow fleets and excused unreachable hosts."""
        settings = self._run.settings
        ready = self.preflight.get("workers_ready", [])
        results = [*self.started_samplers, *(result for host in self._collected for result in host["samplers"])]
        unreachable_hosts = {result["item"]["host"] for result in results if result.get("unreachable")}
        unreachable_hosts |= {name for name, worker in self._state.missing_workers.items() if worker["unreachable"]}
        unreachable_workers = {name for name in ready if self._run.nodes.hosts.get(name, name) in unreachable_hosts}
        missing = set(self._run.worker_names).difference(ready)
        excused = unreachable_workers if len(unreachable_workers | missing) <= settings["workers_to_spare"] else set()
        fleet = {name for name in ready if settings["hollow_workers"] and name.startswith(settings["hollow_prefix"])}
        return [name for name in ready if name not in excused | fleet.difference(self._run.worker_names)]

    @cached
    def recorded(self) -> fold.Recorded:
        run, state = self._run, self._state
        removals = [run.clocks.convert(result) for host in self._collected for result in host["removals"]]
        endings = [state.cleanup, state.release] if {"cleanup", RELEASE}.isdisjoint(self._left_out) else [{}, {}]
        cleanup, release = (earlier_containers.completed(run, load(Returned, ending)) for ending in endings)
        observations = Observations(
            resources=self.resources,
            hollow=self.hollow_stats,
            profiles=load(ProfileReport, state.profiles),
            samplers=self.samples,
            removed=load(list[Removal], removals),
            containers=cleanup.containers or release.containers,
            commands=own_commands.counted(run, cleanup.containers or release.containers),
            retired=cleanup._retired or release._retired,
            reported=cleanup._reported or release._reported,
            hosts=run.timed_hosts,
            generator=run.settings["generator"],
            workers=self.container_hosts(),
            has_hollow_workers="hollow" in run.marks,
            has_both_kinds=run.workers.mixed,
            required_workers=self.required_workers(),
            start_crashes=node_starts.crashes(run),
            endings=load(list[Ending], list(state.endings.values())),
            lost_hosts=state.lost_hosts,
            fault_target=run.fault["role"] if run.fault else "",
            fixed=run.settings["judged_fixed"],
            foreign=not run.settings["ours"],
            managers=len(run.settings["managers"]),
            capture_errors=list(state.capture_errors.values()),
            simulated="simulator" in run.marks,
            profiles_dir=str(run.profiles_dir),
        )
        failures = run.failures
        if start := start_blame.measurement(run):  # the errors' advice is for a cluster of the user's
            failures |= {phase: f"{start.text}." for phase in start_blame.PHASES if phase in failures}
        start_up: Result = ({"start": start} if start else {}) | node_starts.measurements(run)
        start_up |= container_trial.measurements(run)
        return fold.Recorded(run.scenario["steps"], self.records, failures, observations, load(Measurements, start_up))

    @cached
    def program(self) -> TestedProgram:
        simulated = "simulator" in self._run.marks
        managers = len(self.preflight.get("voters", self._run.settings["managers"]))
        unknown = {"simulator": simulated, "path": None, "sha256": None, "version": None}
        program = {
            "name": "simulator" if simulated else self._run.settings["program"],
            **unknown,
            **(self._run.tested["program"] or start_blame.started_program(self._run)),
            **builds.coverage(self._run.tested["reports"], managers + self._run.workers.real),
        }
        return load(TestedProgram, program)

    @cached
    def environment(self) -> Environment:
        run, settings, preflight = self._run, self._run.settings, self.preflight
        voters = preflight.get("voters", ())
        environment = {
            "program": self.program,
            "hosts": run.tested["hosts"],
            "managers": preflight.get("managers", []),
            "security": preflight.get("security", ""),
            "workers_ready": len(preflight.get("workers_ready", [])),
            "hollow_workers": max(run.workers.hollow, settings["hollow_workers"] + len(settings["hollow_hosts"])),
            "generator": run.host,
            **({"generators": run.generators} if len(run.generators) > 1 else {}),
            **({"containerd": run.containerd} if run.containerd else {}),
            **({"hybrid_nodes": hybrids} if (hybrids := tested_nodes.hybrid_count(run.tested["reports"])) else {}),
            **({"managers_wanted": wanted} if 0 < len(voters) < (wanted := settings["_managers_wanted"]) else {}),
            "costs": run.costs,
            "clock_factor": settings["clock_factor"],
            **({"reproduces": settings["_reproduces"]} if settings["_reproduces"] else {}),
        }
        return load(Environment, environment)

    @cached
    def fault_notes(self) -> list[str]:
        run = self._run
        if not run.fault:
            return []
        restored, error = self._state.restores, run.variables.first_set("bring_up_trouble")
        return run_notes.restore_notes(faults.killed(run), run.fault["role"], restored, error, run.settings["ours"])

    def findings(self, problems: list[str]) -> list[str]:
        """Return the notes on the run, with the ``problems`` that its steps reported."""
        candidates = [
            *run_notes.resume_notes(self.steps, self._state),
            *self.preflight.get("findings", []),
            self._run.variables.get("load_lock", {}).get("note"),
            *problems,
            *self.records.get(RELEASE, StepRecord()).problems,
            self._state.profiles.get("msg"),
            *self.fault_notes,
        ]
        return [note for note in candidates if note]
