# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Run class, which holds a load test's settings, progress and errors."""

from __future__ import annotations

import contextlib
import functools
import math
import time
import typing as t
from collections.abc import Iterator
from pathlib import Path

from ...module_utils.judge.judging import Objectives
from ...module_utils.judge.merging import merge, select
from ...module_utils.judge.rows import SCORECARD, UNCLEAN_STOP, for_any_scenario
from ...module_utils.records.host_report import HostReport, is_hollow
from ..ansible_glue.command_line import FROM_PARENT
from ..ansible_glue.variables import COMPANIONS
from ..measure import tested_nodes
from ..measure.clocks import Clocks
from ..measure.tested_hosts import tested_hosts
from ..paths import COLLECTION
from ..phases import TASKS, phase_of
from ..phases.features import Features
from ..phases.step import RunOptions, Step
from ..phases.worker_trial import WorkerTrial
from ..plan import selection
from ..plan.schedule import Schedule
from ..plan.selection import PreparedScenario
from ..settings.cluster import processes
from ..settings.model import FaultPlan, SamplerConfig, Settings
from ..settings.user_files import objectives_file
from . import cluster_lookup, fault_targets, node_map
from .listed_hosts import ListedHosts
from .stage_host import StageError
from .state import Error, Result, RunState
from .task_variables import Variables
from .worker_kinds import WorkerCounts, count_workers, for_real_workers

MARGIN = 600.0  # seconds added to the cluster lock's lifetime, to cover the work outside the steps
SHARED_STEP_MARGIN = 300.0  # extra seconds allowed for the load generators to wait for each other in a shared step
PULL_PATIENCE = 600  # the timeout for pulling one image, in seconds
BUILT_IN_OBJECTIVES = f"{COLLECTION}/roles/load/files/objectives.yml"

cached = functools.cached_property


class Sizes(t.TypedDict):
    """The size of a run's load, such as its numbers of services and containers. See Demand for the keys."""

    services: int
    containers: int
    records: int
    calls: int
    hold: float


class Run:
    """A load test, as seen from one Ansible task.

    Only values that cannot change during a task are cached. Everything else is read from ``state``.
    """

    def __init__(self, variables: Variables, state: RunState | None = None) -> None:
        self.variables, self.state = variables, state or RunState()
        self.host, self.check_mode = variables.host, variables.check_mode

    def refreshed(self) -> t.Self:
        """Return the same run without cached values."""
        return type(self)(self.variables, self.state)

    @cached
    def settings(self) -> Settings:
        """The settings as this host sees them, with the processes that were found on the hosts."""
        settings = self._given_settings.copy()
        if self.nodes.samplers != settings["samplers"]:
            settings["samplers"] = self.nodes.samplers
            settings["profilers"] = [] if settings["simulated"] else processes.profilers(self.nodes.samplers)
        hosts = [*settings["container_hosts"], *self.nodes.runtimes]
        inventory_hosts = {sampler["host"] for sampler in self._given_settings["samplers"]}
        dropped_hosts = inventory_hosts - {sampler["host"] for sampler in self.nodes.samplers}
        left_out = dropped_hosts.union(self.absent_hosts, self.nodes.unwatched)
        settings["container_hosts"] = [name for name in dict.fromkeys(hosts) if name not in left_out]
        return settings

    @cached
    def _given_settings(self) -> Settings:
        settings = cluster_lookup.derive(*self.variables.context)
        if settings["ours"] or settings["endpoint"]:
            return settings
        # Without warren_load_binary the settings do not say which workers are hollow, but their pid files do.
        reports = dict(self.state.inspected)
        hollow = tuple(host for host, report in reports.items() if any(map(is_hollow, report.get("processes", ()))))
        return cluster_lookup.derive(*self.variables.context, found_hollow=hollow) if hollow else settings

    @property
    def inventory_samplers(self) -> list[SamplerConfig]:
        """The hosts and processes that the settings describe, including those of workers that did not start."""
        return self._given_settings["samplers"]

    @property
    def looks_for_nodes(self) -> bool:
        """Whether the hosts may run other nodes than the inventory says. With an endpoint, ``listed`` decides."""
        settings = self._given_settings
        return not (settings["sandbox"] or settings["simulated"] or settings["endpoint"])

    @property
    def read_only_hosts(self) -> list[str]:
        """The hosts that are listed beside an endpoint."""
        return [sampler["host"] for sampler in self._given_settings["_read_only"]]

    @cached
    def listed(self) -> ListedHosts | None:
        """What was found on the hosts that are listed beside an endpoint, or None if there are none."""
        if not self.read_only_hosts:
            return None
        inspected = dict(self.state.inspected)
        return ListedHosts(self._given_settings, inspected, self.state.members)

    @cached
    def nodes(self) -> node_map.NodeMap:
        """Which node runs on which host. Until the hosts have been inspected, this is what the inventory says."""
        if self.listed:
            # The generator's report only tells which hosts are its machine. An endpoint alone names no containerd.
            bare_reports: dict[str, HostReport] = {
                name: {"host": report["host"], "processes": []} for name, report in self.listed.reports.items()
            }
            member_reports = bare_reports | self.listed.member_reports
            return node_map.build(
                self.listed.samplers, member_reports, self._given_settings["generator"], self.state.registered
            )
        samplers = [sampler for sampler in self._given_settings["samplers"] if sampler["host"] not in self.absent_hosts]
        reports = dict(self.state.inspected) if self.looks_for_nodes else {}
        return node_map.build(samplers, reports, self._given_settings["generator"], self.state.registered)

    @property
    def worker_names(self) -> list[str]:
        """The node ids of the workers that the listed hosts should have, without the hollow workers of a fleet."""
        if not self.looks_for_nodes:
            return self.settings["worker_hosts"]
        return list(dict.fromkeys([*self.nodes.hosts, *self.settings["hollow_hosts"], *sorted(self.absent_hosts)]))

    @cached
    def absent_hosts(self) -> set[str]:
        """The hosts that take no part in the run, because their worker did not start and they have no other job."""
        missing = {name for name, worker in self.state.missing_workers.items() if not worker["after_fault"]}
        hosts_with_jobs = (*self.variables.group("managers"), *self.variables.group("generators")) if missing else ()
        return missing.difference(hosts_with_jobs, self.state.preflight.get("workers_ready", ()) if missing else ())

    @property
    def id(self) -> str:
        return self.state.id

    @property
    def has_libraries(self) -> bool:
        """Whether the generator can run the modules that need gRPC."""
        return not self.check_mode or "generator_python" in self.variables

    # Errors

    def fail(self, phase: str, message: str) -> None:
        """Record an error. The run goes on to its cleanup, and its verdict is `error`."""
        self.state.errors.append(Error(phase=phase, message=message, host=self.host))

    @property
    def errors(self) -> list[Error]:
        """All errors, most important first: the generator's, then those of the hosts that ran steps in parallel."""
        companions = self.variables.group(COMPANIONS)
        return sorted(self.state.errors.values(), key=lambda error: error["host"] in companions)

    @property
    def first_error(self) -> str:
        return next((error["message"] for error in self.errors), "")

    @property
    def broken(self) -> dict[str, str]:
        """The last error message of each failed phase, by phase name."""
        return {error["phase"]: error["message"] for error in self.errors}

    @property
    def failures(self) -> dict[str, str]:
        """All error messages of each failed phase, by phase name, in the order of ``errors``."""
        messages: dict[str, dict[str, None]] = {}
        for error in self.errors:
            messages.setdefault(error["phase"], {})[error["message"]] = None
        return {phase: " ".join(texts) for phase, texts in messages.items()}

    @contextlib.contextmanager
    def phase(self, name: str) -> Iterator[None]:
        """Time the enclosed block as the phase ``name``, and record any StageError from it, for the JUnit report."""
        began = time.monotonic()
        try:
            yield
        except StageError as error:
            error.phase = error.phase or name
            self.state.phases[error.phase] = {"seconds": time.monotonic() - began, "error": str(error)}
            raise
        self.state.phases[name] = {"seconds": time.monotonic() - began, "error": None}

    # Scenario and objectives

    def read_scenario(self) -> PreparedScenario:
        """Read the scenario's file. Raises ScenarioError."""
        context = self.variables.context
        derive = functools.partial(cluster_lookup.derive, *context)
        return selection.prepare(cluster_lookup.scenario(*context), self.settings, derive, self.built_in_objectives)

    @cached
    def scenario(self) -> PreparedScenario:
        """The scenario as it was when the run began."""
        return checked["scenario"] if (checked := self.state.checked) else self.read_scenario()

    def restore_step_values(self, steps: list[Step]) -> list[Step]:
        """Return the steps with the values of their `with:` options restored from the scenario file.

        The run's state stores only the options' names, because the values may come from a vault.
        """
        if not any(value is None for step in steps for value in step["vars"].values()):
            return steps
        values = {step["key"]: step["vars"] for step in self.read_scenario()["steps"]}
        return [step | {"vars": values.get(step["key"], {})} for step in steps]

    @cached
    def built_in_objectives(self) -> list[Result]:
        """The built-in rows, read-only: `unsafe` skips Ansible's deep copy, which costs more than parsing the file."""
        return list(self.variables.loader.load_from_file(BUILT_IN_OBJECTIVES, unsafe=True))

    @cached
    def objectives(self) -> list[Result]:
        """The built-in objectives, with the scenario's overrides applied."""
        rows = self.built_in_objectives
        if self.settings["all_targets"]:
            rows = [{key: value for key, value in row.items() if key != "advisory"} for row in rows]
        if self.variables.get("_load_scorecard"):
            rows = for_any_scenario(rows, SCORECARD)
        return merge_objectives(rows, self.scenario["objectives"])

    @cached
    def objective_changes(self) -> list[Result] | None:
        """The user's changes to the objectives, from warren_load_objectives_file. Raises ObjectiveError."""
        path = self.settings["objectives_file"]
        return objectives_file.load(path, self.variables.loader.get_text_file_contents) if path else None

    def select_objectives(self) -> Objectives:
        """Return the objectives that apply to this run, with the user's changes. Raises ObjectiveError."""
        rows = list(map(for_real_workers, self.objectives)) if self.workers.mixed else self.objectives
        if self.state.endings:
            rows = for_any_scenario(rows, UNCLEAN_STOP)
        scenario, steps = self.scenario["judge_as"], self.schedule.separately_judged_steps
        selected = select(rows, self.objective_changes, scenario, steps, self.schedule.absent_measurements)
        return Objectives(selected, self.settings["scale"], scenario, self.settings["fail_at"], self.marks, steps)

    # Steps

    @cached
    def schedule(self) -> Schedule:
        run_options = {
            "run_dir": self.work_dir,
            "generators": self.generators,
            "marks": self.marks,
            "real_workers": self.real_workers,
            "ready_workers": len(self.state.preflight.get("workers_ready", ())),
            "owns_cluster": self.owns_cluster,
            "founded_cluster": self.owns_cluster and bool(self.state.manager_starts.get("attempts")),
            "discards_cluster": self.discards_cluster,
            "from_parent": self.variables.get(FROM_PARENT, []),
            "long_list": bool(self.variables.get("_load_scorecard")),
            "shares_host_with": self.shares_host_with(self.settings["generator"]),
            "registry_hosts": list(self.state.registries),
            "hollow_pid_file": self.hollow_pid_file,
            "memory": self.state.preflight.get("memory") or {},
            "objectives": self.state.objectives,
            "image_at_hand": None,
            "earlier": [],
        }
        return Schedule(self.scenario["steps"], t.cast(RunOptions, {**self.settings, **run_options}))

    @cached
    def fault(self) -> FaultPlan | None:
        """The plan of the first fault, or None if no step injects a fault.

        If no step injects a fault, the setting warren_load_fault_target only affects how the sandbox is set up.
        """
        return next(map(self.fault_of, self.fault_steps), None)

    @property
    def fault_steps(self) -> list[Step]:
        """The steps that inject a fault, without their repetitions."""
        return [step for step in self.scenario["steps"] if phase_of(step).injects_fault and step["round"] == 1]

    def fault_of(self, step: Step) -> FaultPlan:
        """Return the plan of a step's fault. It is derived anew, as the ports are known only once the nodes run."""
        changes = step["fault"]["settings"]
        plan = cluster_lookup.derive(*self.variables.context, changes)["fault"] if changes else self.settings["fault"]
        return fault_targets.with_unmanaged_nodes(plan, self.nodes, self.settings["managers"])

    @property
    def has_user_tasks(self) -> bool:
        return TASKS in self.schedule.phases

    def deadline(self, step: Step) -> float:
        """Return the time limit for the step's module, in seconds."""
        return self.schedule.deadline(step) + (SHARED_STEP_MARGIN if self.is_shared(step) else 0.0)

    def is_shared(self, step: Step) -> bool:
        return len(self.generators) > 1 and step["key"] in self.schedule.distributed_steps

    @property
    def shared_steps(self) -> list[str]:
        """The keys of the steps whose calls can be split among generators. A resumed run omits its finished steps."""
        return [key for key in self.schedule.distributed_steps if key not in self.state.resumed]

    # Sizes and times

    @cached
    def sizes(self) -> Sizes:
        demand = self.schedule.demand
        return {
            "services": demand.services,
            "containers": demand.containers,
            "records": demand.records,
            "calls": demand.calls,
            "hold": demand.hold,
        }

    @cached
    def most_containers(self) -> int:
        return self.sizes["records"]

    @cached
    def pull_seconds(self) -> float:
        """The maximum seconds needed to pull the images.

        Each host pulls its images one after another. Ansible's fork count limits how many hosts pull at once.
        """
        batches = math.ceil(len(self.settings["container_hosts"]) / self.variables.get("ansible_forks"))
        pulls = batches * len(self.settings["images"]) if self.settings["pull_before"] else 0
        return float(PULL_PATIENCE * pulls)

    @cached
    def lock_stale_after(self) -> float:
        """The number of seconds without a lease renewal after which the run's lock is considered stale.

        The lease is not renewed during image pulls or the user's task files, so this time has to cover both.
        """
        longest_task_timeout = max(
            (step["timeout"] for step in self.schedule.steps if step["phase"] == TASKS), default=0
        )
        return MARGIN + self.pull_seconds + longest_task_timeout

    @property
    def was_dropped(self) -> bool:
        """Whether Ansible dropped this host from the play during one of the user's tasks."""
        return self.host in self.state.dropped

    @cached
    def lock_expiry(self) -> float:
        """The seconds that the run can last at most, including its image pulls and its cleanup."""
        cleanup_seconds = self.settings["cleanup_deadline"] + self.sizes["records"] / 5
        return self.schedule.max_seconds + cleanup_seconds + self.pull_seconds + MARGIN

    @cached
    def profile_interval(self) -> float:
        return float(self.schedule.demand.profile_interval or self.settings["profile_interval"])

    # Hosts

    @cached
    def generators(self) -> list[str]:
        """The load generator hosts, starting with the main one. Hosts that --limit excludes are omitted."""
        extra_generators = self.settings["generators"][1:]
        return [self.settings["generator"], *(host for host in extra_generators if host in self.state.generators)]

    def shares_host_with(self, generator: str) -> list[str]:
        return ["the managers"] if generator in self.settings["generators_beside_managers"] else []

    @cached
    def workers(self) -> WorkerCounts:
        """The numbers of real and hollow workers: those that preflight found ready, or else those of the settings."""
        return count_workers(self.settings, self.state.preflight.get("workers_ready"))

    @cached
    def marks(self) -> list[str]:
        """The run's caveats, such as "simulator". The report shows them at the top and in each affected row."""
        hollow = self.settings["hollow_workers"] or self.settings["hollow_hosts"] or self.workers.hollow
        shared_host = any(map(self.shares_host_with, self.generators))
        marks = {"simulator": self.settings["simulated"], "hollow": hollow, "shared-host": shared_host}
        return [name for name, applies in marks.items() if applies]

    @cached
    def real_workers(self) -> bool:
        """Whether any worker runs real containers. Assumed to be true if only the cluster's address is known."""
        return (
            bool(self.settings["container_hosts"] or self.nodes.unwatched or self.workers.mixed)
            or "hollow" not in self.marks
        )

    @property
    def discards_cluster(self) -> bool:
        """Whether the run wipes the cluster when it ends, so that container records need no purge.

        Real workers still need the purge, because it is what makes them stop their containers. Those of a
        trial are not measured by then, and end with the sandbox.
        """
        is_trial = any(step["phase"] in (WorkerTrial.name, Features.name) for step in self.scenario["steps"])
        return self.owns_cluster and (is_trial or not self.real_workers)

    @property
    def owns_cluster(self) -> bool:
        """Whether the run starts the cluster, and removes it when it ends."""
        settings = self.settings
        if not settings["ours"] or settings["keep"]:
            return False
        if settings["sandbox"]:
            return not settings["kept_nodes"]
        founders = settings["manager_hosts"][:1]
        return any(is_for_run(self.variables.of_host(host, "manager_founded") or {}) for host in founders)

    @property
    def program_to_repeat(self) -> dict[str, str]:
        """The variable that names the running sandbox's program, if none was given: a new one would be simulated."""
        if not self.settings["binary"] or self.variables.get("warren_load_binary"):
            return {}
        return {"warren_load_binary": self.settings["found"].get("binary") or self.settings["binary"]}

    @property
    def costs(self) -> str:
        """The name of the simulated managers' cost model, or "real" if the managers are not simulated."""
        return self.settings["costs"] if "simulator" in self.marks else "real"

    @cached
    def generator_inspects_managers(self) -> bool:
        return self.settings["sandbox"] or bool(self.settings["endpoint"])

    @cached
    def hosts_to_inspect(self) -> list[str]:
        nodes = (
            [] if self.generator_inspects_managers else self.settings["manager_hosts"] + self.settings["worker_hosts"]
        )
        if not (self.settings["ours"] or self.settings["endpoint"]):
            nodes = [*nodes, *self.settings["fleet_hosts"], *self.settings["generators"]]
        nodes = [*nodes, *self.read_only_hosts]
        return [name for name in dict.fromkeys([self.settings["generator"], *nodes]) if name not in self.absent_hosts]

    @cached
    def sampler_hosts(self) -> list[str]:
        hosts = [sampler["host"] for sampler in self.settings["samplers"]]
        return list(dict.fromkeys([*hosts, self.settings["generator"]]))

    @cached
    def host_kind(self) -> str:
        if self.host == self.settings["generator"]:
            return "generator"
        for sampler in self.settings["_read_only"]:
            if sampler["host"] == self.host:
                return sampler["processes"][-1]["kind"]
        groups = {
            "worker": self.settings["worker_hosts"],
            "manager": self.settings["manager_hosts"],
            "generator": self.settings["generators"],
        }
        return next((kind for kind, hosts in groups.items() if self.host in hosts), "worker")

    @cached
    def tested(self) -> Result:
        """The information that the hosts under test reported about themselves and their Warren binaries."""
        reports = self.listed.reports if self.listed else self.state.inspected
        return dict(tested_hosts({host: reports.get(host, {}) for host in self.hosts_to_inspect}))

    @cached
    def containerd(self) -> str:
        """Which containerd the nodes have, or "" if that is unknown."""
        return "" if self.settings["simulated"] else tested_nodes.containerd(self.tested["reports"])

    @property
    def timed_hosts(self) -> list[Result]:
        """The hosts whose clock was measured: when they were inspected, or else when their sampler started."""
        watched = self.state.watched.items()
        timed_at_sampler_start = [
            {"name": name, "clock_offset": host["clock_offset"]} for name, host in watched if "clock_offset" in host
        ]
        return [*self.tested["hosts"], *timed_at_sampler_start]

    @cached
    def clocks(self) -> Clocks:
        return Clocks(self.timed_hosts, self.settings["generator"])

    # Folders

    @property
    def work_dir(self) -> str:
        """The run's folder on the generator."""
        return f"{self.settings['dir']}/runs/{self.id}"

    @property
    def samples_dir(self) -> Path:
        return Path(self.settings["results_dir"], self.id, "samples")

    @property
    def profiles_dir(self) -> str:
        return f"{self.settings['results_dir']}/{self.id}/profiles"

    @cached
    def generator_has_fleet(self) -> bool:
        return self.settings["generator"] in self.settings["fleets"]

    @cached
    def hollow_dir(self) -> str:
        return f"{self.settings['dir']}/hollow-workers"

    @property
    def hollow_pid_file(self) -> str | None:
        return f"{self.hollow_dir}/pid.json" if self.generator_has_fleet else None


def is_for_run(start: Result) -> bool:
    """Return whether a result of the module `_process` is about a node that a run started for itself."""
    return (start.get("labels") or {}).get("run") == "yes"


def merge_objectives(rows: list[Result], changes: object) -> list[Result]:
    """Return the objectives in ``rows`` with ``changes`` applied. Raises ObjectiveError."""
    return t.cast(list[Result], merge(rows, changes))
