# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# mypy: ignore-errors
"""What role load derives from the variables of a run. PRIVATE to the collection.

A property `x` is the role's variable `load_x`. The properties read the role's other variables through Ansible, so a
playbook that overrides one of those changes what depends on it.
"""

from __future__ import annotations

import functools
import json
import math
import typing as t
from collections.abc import Iterable, Mapping
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.objectives.merging import merge
from ansible_collections.warren.load.plugins.plugin_utils._phases import PHASES, phase_of
from ansible_collections.warren.load.plugins.plugin_utils._phases.step import Step
from ansible_collections.warren.load.plugins.plugin_utils.results import fleets, sampled
from ansible_collections.warren.load.plugins.plugin_utils.results.tested_hosts import tested_hosts
from ansible_collections.warren.load.plugins.plugin_utils.scenario import selection
from ansible_collections.warren.load.plugins.plugin_utils.scenario.schedule import Schedule
from ansible_collections.warren.load.plugins.plugin_utils.settings import addresses, objectives_file, services_file

from . import cluster_lookup, fold
from . import notes as run_notes

Data = dict[str, t.Any]
MARGIN = 600.0  # seconds that a lock allows for everything besides the steps
SHARING = 300.0  # seconds that a shared step may spend on waiting for the other generators
MOST_SAMPLES = 7200  # of a process while a load is held
cached = functools.cached_property


class RunState:
    """The run as one host sees it during one task."""

    def __init__(self, variables: Mapping[str, t.Any], templar: t.Any, loader: t.Any) -> None:
        self._variables, self._templar, self._loader = variables, templar, loader

    def var(self, name: str, default: t.Any = None) -> t.Any:
        return self._templar.template(self._variables[name]) if name in self._variables else default

    def fact(self, host: str, name: str) -> t.Any:
        """What a host has registered or set under that name, or an empty mapping."""
        if host == self._variables.get("inventory_hostname"):
            return self._variables.get(name) or {}
        return (self._variables["hostvars"].get(host) or {}).get(name) or {}

    def _own(self, name: str) -> t.Any:
        return self.fact(self.cluster["generator"], name)

    def _rows(self, hosts: Iterable[str], name: str) -> list[Data]:
        """The items of a loop that ran on each of the hosts."""
        return [row for host in hosts for row in self.fact(host, name).get("results") or [] if "skipped" not in row]

    @cached
    def cluster(self) -> Data:
        return dict(self.var("load_cluster"))

    @cached
    def run_id(self) -> str:
        return str(self._own("load_run_id"))

    @cached
    def free_port_base(self) -> int:
        """The first port for a sandbox that is about to start."""
        cluster = cluster_lookup.derive(self._variables, self._templar, self._loader)
        return addresses.free_port_base(cluster["port_base"], len(cluster["managers"]))

    # The scenario

    def read_scenario(self) -> Data:
        """The scenario as its file is now. Raises ScenarioError."""
        context = (self._variables, self._templar, self._loader)
        derive = functools.partial(cluster_lookup.derive, *context)
        return selection.prepare(cluster_lookup.scenario(*context), self.cluster, derive, self._built_in_objectives)

    @cached
    def scenario(self) -> Data:
        """The scenario as it was when the run began."""
        return dict(self._own("load_checked").get("scenario") or self.read_scenario())

    @cached
    def _built_in_objectives(self) -> list[Data]:
        return list(self._loader.load_from_file(self.var("load_built_in_objectives")))

    @cached
    def objectives(self) -> list[Data]:
        rows = self._built_in_objectives
        if self.cluster["all_targets"]:
            rows = [{key: value for key, value in row.items() if key != "advisory"} for row in rows]
        return merge(rows, self.scenario["objectives"])

    @cached
    def objective_changes(self) -> list[Data] | None:
        """The rows of warren_load_objectives_file. Raises ObjectiveError."""
        path = self.cluster["objectives_file"]
        return objectives_file.load(path, self._loader.get_text_file_contents) if path else None

    def unused_in_files(self, typed: t.Collection[str]) -> list[str]:
        """Warnings about the parts of the user's files that have no effect. Raises ObjectiveError."""
        changes = self.objective_changes or []
        rows, scenario = merge(self.objectives, changes), self.scenario
        changes = [*scenario["objectives"], *changes]
        warnings = list(objectives_file.unused(changes, rows, self.cluster["scale"], scenario["judge_as"]))
        if path := self.cluster["services_file"]:
            text = services_file.read(path, self._loader.get_text_file_contents)
            warnings += services_file.unused(text, path, self.sizes["services"], typed)
        return warnings

    @cached
    def schedule(self) -> Schedule:
        hollow = self.cluster["generator"] in self.cluster["fleets"]
        more = {
            "run_dir": f"{self.cluster['dir']}/runs/{self.run_id}",
            "ask_after": self.var("load_ask_after"),
            "real_workers": self.var("load_containers_real"),
            "memory": self._own("load_preflight").get("memory") or {},
            "shares_host_with": self.shares_host_with(self.cluster["generator"]),
            "hollow_pid_file": f"{self.var('load_hollow_dir')}/pid.json" if hollow else None,
        }
        return Schedule(self.scenario["steps"], self.cluster | more)

    @cached
    def fault(self) -> Data:
        """The fault settings if a step injects a fault. warren_load_fault_target alone only shapes the sandbox."""
        return dict(self.cluster["fault"]) if "faults" in self.schedule.phases else {}

    @cached
    def lane(self) -> list[Step]:
        """The steps that this host has to run."""
        host, done = self._variables["inventory_hostname"], self._own("load_resumed").get("phases") or {}
        lane = host if host in self._variables["groups"].get("warren_load_companions", ()) else ""
        return [step for step in self.schedule.steps if step["host"] == lane and step["key"] not in done]

    def arguments(self, step: Step) -> Data:
        """The arguments of the step's module."""
        run_dir, deadline = self.var("load_work_dir"), self.schedule.deadline(step)
        if not step["settings"] and step["rounds"] == 1:
            deadline = float(self.var(f"load_{step['phase']}_deadline", deadline))
        more: Data = {"run_dir": run_dir}
        more["objectives"] = merge(self.objectives, self.objective_changes)
        arguments = {
            **self.cluster["connection"],
            "run_id": self.run_id,
            "work_dir": f"{run_dir}/{step['id']}" if step["beside"] else run_dir,
            "run_dir": run_dir,
            "step": step["key"],
            "deadline": deadline + self.sharing_time(step),
            "generators": self.generators if self.sharing_time(step) else None,
            **phase_of(step).arguments(self.schedule.options(step) | more),
        }
        return {name: value for name, value in arguments.items() if value is not None}

    # Several generators

    @cached
    def _prepared(self) -> dict[str, str]:
        """The other generators that this run has prepared, each with its error. --limit may leave some out."""
        facts = {host: self.fact(host, "load_generator") for host in self.cluster["generators"][1:]}
        return {host: fact["error"] for host, fact in facts.items() if fact.get("run_id") == self.run_id}

    @cached
    def generators(self) -> list[str]:
        """The hosts that share the calls, the first generator first."""
        return [self.cluster["generator"], *self._prepared]

    @cached
    def generators_refusal(self) -> str:
        """Why the generators cannot share the calls, or nothing."""
        for host, error in self._prepared.items():
            if error:
                why = error.removeprefix(f"{host}: ").partition(". Run cleanup.yml")[0].rstrip(".")
                return f"Generator {host} is not ready: {why}. Repair it, or leave it out with --limit '!{host}'."
        lanes = len(self.generators) + len(self.schedule.companions) + ("tasks" in self.schedule.phases)
        if self._prepared and lanes > (forks := self.var("ansible_forks")):
            return f"{len(self.generators)} generators need {lanes} Ansible forks, not {forks}: add --forks {lanes}."
        return ""

    @cached
    def shared_steps(self) -> list[str]:
        """The keys of the shared steps that have yet to run."""
        done = self._own("load_resumed").get("phases") or {}
        return [key for key in self.schedule.shared if key not in done]

    def sharing_time(self, step: Step) -> float:
        """Seconds by which sharing extends the step's deadline. 0 if one generator runs it."""
        return SHARING if self._prepared and step["key"] in self.schedule.shared else 0.0

    def shares_host_with(self, generator: str) -> list[str]:
        return ["the managers"] if generator in self.cluster["generators_beside_managers"] else []

    @cached
    def samples_dir(self) -> Path:
        return Path(self.cluster["results_dir"], self.run_id, "samples")

    # Sizes and times

    @cached
    def sizes(self) -> Data:
        schedule = self.schedule
        return {
            **{what: getattr(schedule.demand, what) for what in ("services", "containers", "records", "calls", "hold")},
            "rounds": max(step["rounds"] for step in schedule.steps),
            "outstanding": schedule.demand.concurrent_creates,
        }

    @cached
    def methods(self) -> list[str]:
        return self.schedule.methods

    @cached
    def deadlines(self) -> dict[str, float]:
        """The defaults of the role's variables load_*_deadline, with the run's settings."""
        options = self.cluster | {"step": {"rounds": self.cluster["rounds"]}}
        return {name: PHASES[name].deadline(options) for name in ("latency", "throughput", "hold", "settle", "faults")}

    @cached
    def cleanup_deadline(self) -> float:
        return float(self.cluster["cleanup_deadline"] + max(0, self.sizes["records"] - self.cluster["containers"]) / 5)

    @cached
    def pull_seconds(self) -> float:
        """For pulling images before the load: one after another, on as many hosts at a time as Ansible has forks."""
        batches = math.ceil(len(self.cluster["container_hosts"]) / self.var("ansible_forks"))
        pulls = batches * len(self.cluster["images"]) if self.cluster["pull_before"] else 0
        return float(self.var("load_pull_patience")) * pulls

    @cached
    def lock_silence(self) -> float:
        """For how long a live run may give no sign of life: only modules renew the lease."""
        silent = max((step["timeout"] for step in self.schedule.steps if step["phase"] not in PHASES), default=0)
        return float(MARGIN + self.pull_seconds + silent)

    @cached
    def lock_expiry(self) -> float:
        return self.schedule.longest + float(self.var("load_cleanup_deadline")) + self.pull_seconds + MARGIN

    @cached
    def sample_interval(self) -> float:
        return max(1, round(self.sizes["hold"] / MOST_SAMPLES, 1))

    @cached
    def profile_interval(self) -> float:
        return float(self.schedule.demand.profile_interval or self.cluster["profile_interval"])

    # The hosts

    @cached
    def marks(self) -> list[str]:
        """What the run is not made of. The report says so at the top and in every row that it touches."""
        cluster = self.cluster
        hollow = cluster["hollow_workers"] or cluster["hollow_hosts"]
        shared_host = any(map(self.shares_host_with, self.generators))
        marks = {"simulator": cluster["simulated"], "hollow": hollow, "shared-host": shared_host}
        return [name for name, applies in marks.items() if applies]

    @cached
    def samplers_on(self) -> list[str]:
        return list(dict.fromkeys([*(one["host"] for one in self.cluster["samplers"]), self.cluster["generator"]]))

    @cached
    def reporting(self) -> list[str]:
        """The hosts whose samples count: none if the run was refused before its plan."""
        return self.samplers_on if "plan" in self._own("load_planned") else []

    @cached
    def tested(self) -> Data:
        return tested_hosts({host: self.fact(host, "load_host") for host in self.var("load_host_names")})

    @cached
    def watched_rows(self) -> list[Data]:
        return self._rows(self.reporting, "load_watched")

    @cached
    def seen_rows(self) -> list[Data]:
        return self._rows(self.reporting, "load_seen")

    @cached
    def removed_rows(self) -> list[Data]:
        return [row for host in self.reporting for row in self.fact(host, "load_removed_containers").get("results", [])]

    @cached
    def fault_refusals(self) -> list[str]:
        asked = self._variables["groups"]["all"] if self.fault else []
        return [row["reason"] for row in self._rows(asked, "load_fault_asked") if row.get("reason")]

    @cached
    def hollow_stats(self) -> Data:
        """What the samplers brought, or else the generator's file. Before they start, it is that of another run."""
        if collected := [stats for row in self.seen_rows for stats in row.get("hollow") or []]:
            return fleets.merged(collected)
        path = Path(self.var("load_hollow_file"))
        ours = self.var("load_hollow") and self.cluster["local"] and self.watched_rows and path.is_file()
        return json.loads(path.read_text(encoding="utf-8")) if ours else {}

    # The results

    @cached
    def lanes(self) -> Data:
        """The records and errors of the generator and its companions together."""
        hosts = [self.cluster["generator"], *(self.schedule.companions if self._own("load_companions") else ())]
        return {
            "records": {key: one for host in hosts for key, one in self.fact(host, "load_records").items()},
            "broken": {name: error for host in hosts for name, error in self.fact(host, "load_broken").items()},
            "trouble": next(filter(None, (self.fact(host, "load_trouble") for host in hosts)), ""),
        }

    @cached
    def was_dropped(self) -> bool:
        """Whether Ansible dropped this host during this run's steps, because a task could not reach another one."""
        dropped = (
            self.fact("step-bystander", "load_dropped") if "warren_load_bystanders" in self._variables["groups"] else {}
        )
        return dropped.get("run_id") == self.run_id and self._variables["inventory_hostname"] in dropped["hosts"]

    @cached
    def errors(self) -> Data:
        """``trouble`` and ``broken`` once the lanes have ended. A lane can vanish without an error of its own."""
        lanes = self.lanes
        lost = next((step["id"] for step in self.schedule.steps if step["key"] not in lanes["records"]), None)
        if lost is None or lanes["trouble"]:
            return {"trouble": lanes["trouble"], "broken": lanes["broken"]}
        error = f"Step {lost} did not finish: one of its tasks could not reach a host, or ended the play."
        return {"trouble": error, "broken": {**lanes["broken"], lost: error}}

    @cached
    def records(self) -> Data:
        released = self._own("load_released")  # a load that is kept is looked at once more when the claim ends
        cleanup = released if released.get("stopped") else self._own("load_cleanup")
        return {"preflight": self._own("load_preflight"), **self.lanes["records"], "cleanup": cleanup}

    @cached
    def results(self) -> Data:
        return {name: {} for name in PHASES} | fold.by_phase(self.schedule.steps, self.records)

    @cached
    def span(self) -> list[float | None]:
        """From the first create to the first delete, as far as they are known."""
        moments = (("create", "first_sent"), ("cleanup", "first_delete"))
        return [self.results[phase].get("measurements", {}).get(name) for phase, name in moments]

    @cached
    def steady_from(self) -> float | None:
        """Since when the load has not changed: the last await or rollout, unless services came or went after it."""
        phases = ("create", "await", "settle", "scale", "rolling_update")
        changing = [step for step in self.schedule.steps if step["phase"] in phases]
        waited = self._own("load_records").get(changing[-1]["key"], {}).get("measurements", {}) if changing else {}
        if waited.get("unconverged") == 0:
            return float(waited["started"] + waited["duration"])
        return waited.get("last_running") if waited.get("settled") else None

    @cached
    def resources(self) -> Data:
        rows = [row for row in self.watched_rows if "pid" not in row]
        rows += [{**row, "started": True} for row in self.seen_rows]
        return sampled.merged(rows, len(self.cluster["managers"]), self.span)

    @cached
    def outcome(self) -> Data:
        seen = fold.Observations(
            resources=self.resources,
            hollow=self.hollow_stats,
            profiles=self._own("load_profiles"),
            samplers=self.seen_rows,
            removed=self.removed_rows,
            containers=self._own("load_cleanup").get("containers") or self._own("load_released").get("containers", {}),
            hosts=self.tested["hosts"],
            generator=self.cluster["generator"],
            workers=self.cluster["container_hosts"],
            has_hollow_workers="hollow" in self.marks,
            fault_target=self.fault.get("role", ""),
            managers=len(self.cluster["managers"]),
        )
        return fold.fold(self.schedule.steps, self.records, self._own("load_broken"), seen)

    @cached
    def killed(self) -> list[str]:
        return [
            row["target"]
            for row in self.records.get("faults", {}).get("measurements", {}).get("rows", [])
            if row["kind"] == "kill"
        ]

    @cached
    def fault_notes(self) -> list[str]:
        if not self.fault:
            return []
        restored, error = bool(self._own("load_restores")), self.var("load_restore_trouble")
        return run_notes.after_fault(self.killed, self.fault["role"], restored, error, self.cluster["ours"])

    @cached
    def resumed_notes(self) -> list[str]:
        return run_notes.resumed(list(self._own("load_resumed").get("phases") or {}), self._own("load_begun"))

    @cached
    def findings(self) -> list[str]:
        notes = [
            *self.resumed_notes,
            *self._own("load_preflight").get("findings", []),
            self._own("load_lock").get("note"),
            *self.outcome["problems"],
            self._own("load_profiles").get("msg"),
            *self.fault_notes,
        ]
        return [note for note in notes if note]
