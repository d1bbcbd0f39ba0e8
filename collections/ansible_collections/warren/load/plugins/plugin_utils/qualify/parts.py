# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of qualify.yml: what each runs, and whether it can run here."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from ansible.template import Templar

from ...module_utils.api import known_defects as known
from ...module_utils.api.dialect import Dialect
from ...module_utils.api.rollout_rpcs import UPDATE
from ...module_utils.text.units import all_of, pluralize
from ..ansible_glue import command_line, shell
from ..ansible_glue.ansible_compat import DataLoader
from ..deploy import program_sources
from ..paths import COLLECTION
from ..phases.base import Span
from ..phases.timing import span_text
from ..plan.plan import Plan
from ..results.results_error import ResultsError
from ..run import cluster_lookup
from ..run.run import Run
from ..run.task_variables import Variables
from ..series.display import PART_WIDTH
from ..series.record import Series
from ..settings import unused
from ..settings.declarations import PREFIX, SETTINGS
from ..settings.model import Settings
from ..settings.public_variables import public_variables
from ..settings.values import truncated_text
from . import machine_needs
from .machine_needs import Need, named

LOAD = "load"
SERVICES = "services"
WORKER = "worker"
HYBRID = "hybrid"
WORKER_LOSS = "worker-loss"
LEADER_LOSS = "leader-loss"
OUTAGE = "outage"
RESTART = "restart"
POWER_CUT = "power-cut"
NAMES = (LOAD, SERVICES, WORKER, HYBRID, WORKER_LOSS, LEADER_LOSS, OUTAGE, RESTART, POWER_CUT)
WITH_CONTAINERS = (WORKER, HYBRID)  # the parts that run real containers in the sandbox
WITH_FAULT = (WORKER_LOSS, LEADER_LOSS, OUTAGE, RESTART, POWER_CUT)
CHOSEN = "the chosen parts"  # the input of a series that has the value of `part`
FILES = Path(COLLECTION, "roles/load/files")
KINDS = str(FILES / "qualify/kinds/small.yml")
SMALL_LOAD: dict[str, object] = {"scale": "small", "services": 10, "replicas": 3, "services_file": KINDS}
# One real worker, with the image that the sandbox builds.
WORKER_LOAD: dict[str, object] = {
    "scale": "small",
    "services": 3,
    "replicas": 3,
    "managers": 1,
    "workers": 1,
    "worker_kind": "real",
}
NOT_FOR_THE_WORKER = ("services_file", "image", "image_archive", "image_pull", "repairs", "clock_factor")
SANDBOX_WORKERS = 2
SPREAD_WORKERS = 10  # with fewer, a scheduler that uses only some of them can look even
GLOBAL_WORKERS = 100  # a global service that gains one node per scheduler cycle misses its deadline on so many
QUORUM_MANAGERS = 3
SET_UP_SECONDS = (15.0, 50.0)  # to start a cluster, write the reports and remove it
MAX_AT_ONCE = 6  # parts side by side. They mostly wait for Warren's timers, so two CPUs are enough
# The parts that get the machine to themselves: the load is timed, an election is sensitive to a busy CPU, and the
# writes before the restart use all of it.
ALONE = (LOAD, LEADER_LOSS, RESTART)
# The defects that each part can find absent.
_DEFECTS_BY_PART = {
    LOAD: (known.PLACEMENT, known.HEARTBEATS, known.RECORDS, known.ORPHANS, known.LOST_UPDATES),
    SERVICES: (known.ROLLING_UPDATE, known.FORGOTTEN_CONTAINERS),
    LEADER_LOSS: (known.MANAGER_JOIN, known.FAILOVER),
    OUTAGE: (known.MANAGER_OUTAGE,),
    RESTART: (known.MANAGER_RESTART,),
}


@dataclasses.dataclass(frozen=True)
class Part:
    """One run on a new cluster."""

    name: str
    does: str
    variables: Mapping[str, object] = dataclasses.field(default_factory=dict)
    seconds: Span = (0.0, 0.0)
    tests: tuple[str, ...] = ()
    """The ids of the known defects that it can find absent."""


@dataclasses.dataclass(frozen=True)
class Qualification:
    """The plan of qualify.yml."""

    parts: list[Part]
    obstacles: Mapping[str, str]
    """Why a part does not apply, by its name. The key UPDATE says why no part updates services."""
    fixed: list[str]
    only: tuple[str, ...] = ()
    """The parts that the user chose, if that leaves any out."""

    def without(self, name: str, reason: str) -> Qualification:
        """Return the plan in which the part cannot run, for a reason that came up later."""
        parts = [part for part in self.parts if part.name != name]
        return dataclasses.replace(self, parts=parts, obstacles={**self.obstacles, name: reason})

    @property
    def assumed(self) -> list[str]:
        """The defects that keep a part from running, unless they are listed as fixed."""
        return [name for name, defect in known.DEFECTS.items() if _not_listed(defect) in self.obstacles.values()]

    @property
    def untested_ids(self) -> list[str]:
        """The defects that are listed as fixed, and that no part tests."""
        return [name for name in self.fixed if not any(name in part.tests for part in self.parts)]


def parse_names(value: object) -> tuple[str, ...]:
    """Return the chosen parts in the plan's order. ``value`` is a list, or names with commas. Raises ResultsError."""
    if value in (None, ""):
        return ()
    # A list stays text after -e name=, and in the settings of the GitHub action.
    entries = value if isinstance(value, list) else str(value).strip("[] ").split(",")
    names = [str(entry).strip(" \"'") for entry in entries]
    if not names or not set(names) <= set(NAMES):
        raise ResultsError(
            f"part is {truncated_text(value)!r}: give one or more of {', '.join(NAMES)}, with commas and no spaces "
            "between them, or leave it out."
        )
    return tuple(name for name in NAMES if name in names)


class Planner:
    """Derives the parts from the user's settings."""

    def __init__(self, variables: Mapping[str, object], templar: Templar, loader: DataLoader) -> None:
        self._variables, self._templar, self._loader = variables, templar, loader
        self._public = public_variables(templar, loader, variables)
        ignored = set(unused.USED["run"]).difference(unused.USED["qualify"])
        self._common_overrides: dict[str, object] = {
            name: "" for name in sorted(ignored) if self._public.given(name) is not None
        }
        self._cluster = cluster = cluster_lookup.derive(variables, templar, loader)
        self._has_real_workers = bool(
            cluster["_network"]["workers"] or not (cluster["hollow_workers"] or cluster["hollow_hosts"])
        )
        self._small_load = SMALL_LOAD | ({"workers": SANDBOX_WORKERS} if cluster["_embedded"] else {})
        given = (name for name in NOT_FOR_THE_WORKER if self._public.given(name) is not None)
        self._worker_load = WORKER_LOAD | dict.fromkeys(given, "")
        # As many as a fault on the leader would get: the sandbox starts three if they can join.
        self._managers = len(
            self._derive(self._small_load | self._dialect() | {"fault_target": "leader"})["manager_hosts"]
        )

    def plan(self, only: tuple[str, ...] = (), resumed: Series | None = None) -> Qualification:
        """Return the plan for all parts that apply, or for those named. Raises ResultsError or ScenarioError."""
        obstacles = {name: reason for name, reason in self._obstacles() if reason}
        if resumed and not only:
            obstacles = dict.fromkeys(_never_owed(resumed), "the scorecard was begun without it") | obstacles
        if WORKER in only and self._has_real_workers:
            raise ResultsError(f"part names {WORKER}, but all parts have real workers here: choose {SERVICES} instead.")
        if name := next((name for name in only if name in obstacles), None):
            raise ResultsError(f"part names {name}, which cannot run, because {obstacles[name]}: choose other parts.")
        settings = {name: overrides for name, overrides in self._settings(obstacles).items() if name not in obstacles}
        chosen = list(only or settings)
        if resumed and chosen != (begun := resumed.order()) and set(begun) <= set(settings):
            message = f"{resumed.folder.name} was begun with the {named(begun)}. To resume it"
            raise ResultsError(shell.with_command(message, command_line.with_settings(part=",".join(begun))))
        if needs := {name: need for name in chosen if (need := self._need(name))}:
            remaining = [name for name in chosen if name not in needs]
            raise ResultsError(machine_needs.refusal(needs, remaining, resumes=resumed is not None))
        parts = [self._part(name, settings[name], obstacles) for name in chosen]
        return Qualification(parts, obstacles, self._cluster["fixed"], only if len(chosen) < len(settings) else ())

    def _dialect(self) -> dict[str, object]:
        """Return the program's dialect as a setting. The settings alone cannot tell that of a script."""
        cluster = self._cluster
        if not cluster["binary"] or self._public.get("dialect") != "auto":
            return {}
        folder = Path(cluster["programs_dir"])
        return {"dialect": program_sources.probe_dialect(cluster["binary"], cluster["binary_sha256"], folder) or "auto"}

    def _settings(self, obstacles: Mapping[str, str]) -> dict[str, dict[str, object]]:
        """Return the settings that each part overrides."""
        cluster = self._cluster
        one_manager, replicated = self._small_load | {"managers": 1}, self._small_load | {"managers": self._managers}
        load: dict[str, object] = {"scenario_file": LOAD}
        has_fleet = cluster["hollow_workers"] and not self._has_real_workers
        if known.PLACEMENT.id in cluster["fixed"] and has_fleet:
            load["workers"] = max(SPREAD_WORKERS, cluster["hollow_workers"])
        services = one_manager if cluster["simulated"] else replicated  # simulated managers that can update cannot join
        if has_fleet:
            services = services | {"workers": GLOBAL_WORKERS}
        if UPDATE in obstacles:
            services = services | {"scenario_file": _scenario_file("services-without-update")}
        cuts = {"scenario_file": _scenario_file("power-cut-twice")} if _can_restart(cluster) else {}
        settings = {
            LOAD: load,
            SERVICES: services,
            **({} if self._has_real_workers else {WORKER: self._worker_load}),
            HYBRID: self._worker_load | {"workers": 0},
            WORKER_LOSS: replicated,
            LEADER_LOSS: replicated,
            OUTAGE: one_manager,
            # Restarting the leader would also test the failover.
            RESTART: replicated | {"fault_target": "follower" if self._managers > 1 else "leader"},
            POWER_CUT: one_manager | cuts,
        }
        common = dict(self._common_overrides)
        if not self._has_real_workers and self._managers > 1:
            common["repairs"] = ",".join(dict.fromkeys([*cluster["repairs"], known.FAILOVER.id]))
        return {
            name: (self._common_overrides if name in WITH_CONTAINERS else common)
            | {"scenario_file": _scenario_file(name)}
            | overrides
            for name, overrides in settings.items()
        }

    def _obstacles(self) -> Iterator[tuple[str, str]]:
        """Yield ``(name, reason)`` for the parts, and for UPDATE, that may not apply. "" means that one does."""
        cluster = self._cluster
        if cluster["simulated"]:
            can_update = self._public.get("dialect") != Dialect.TASKS
        else:
            can_update = program_sources.has_rpc(
                cluster["binary"], cluster["binary_sha256"], Path(cluster["programs_dir"]), UPDATE
            )
        yield UPDATE, "" if can_update else f"the API has no {UPDATE}"
        if not self._has_real_workers and (reason := self._why_no_real_worker()):
            yield WORKER, reason
        yield HYBRID, self._why_no_hybrid_node()
        if not cluster["_embedded"] and len(cluster["worker_hosts"]) < 2:
            yield WORKER_LOSS, "it needs two worker hosts"
        if self._managers < QUORUM_MANAGERS:
            yield LEADER_LOSS, self._why_too_few_managers()
        if cluster["simulated"]:
            if cluster["_embedded"] and (need := machine_needs.of_outage()):
                yield OUTAGE, f"it needs {need.what}"
            yield from ((name, "the simulator stores nothing") for name in (RESTART, POWER_CUT))
            return
        if not _can_restart(cluster):
            yield RESTART, _not_listed(known.MANAGER_RESTART)
        if not cluster["_embedded"]:
            yield POWER_CUT, "it needs the sandbox"

    def _need(self, name: str) -> Need | None:
        """Return what keeps a part that applies from running here."""
        if name in WITH_CONTAINERS:
            if need := machine_needs.of_containers():
                return need
            errors = self._derive(self._worker_load)["errors"]
            return Need("other settings", errors[0].rstrip(".")) if errors else None
        if name == OUTAGE and self._cluster["_embedded"]:
            return machine_needs.of_outage()
        return machine_needs.of_power_cut() if name == POWER_CUT else None

    def _why_no_real_worker(self) -> str | None:
        if self._cluster["simulated"]:
            return "the simulator has no worker"
        if self._public.given("worker_kind") == "hollow":
            return f"{PREFIX}worker_kind is hollow"
        if not (self._cluster["_embedded"] and self._cluster["local"]):
            return "the inventory has no real worker"
        return None

    def _why_no_hybrid_node(self) -> str:
        cluster = self._cluster
        if not (cluster["_embedded"] and cluster["local"]):
            return "it needs the sandbox"
        if reason := self._why_no_real_worker():
            return reason
        has_mode = program_sources.has_hybrid_mode(
            cluster["binary"], cluster["binary_sha256"], Path(cluster["programs_dir"])
        )
        return "" if has_mode else "the build has no hybrid mode"

    def _why_too_few_managers(self) -> str:
        if self._public.given("managers") is not None:
            return f"{PREFIX}managers is {self._managers}"
        hosts = t.cast("Mapping[str, list[str]]", self._variables["groups"]).get("managers", ())
        if not self._cluster["_embedded"] and len(hosts) < QUORUM_MANAGERS:
            return "it needs three manager hosts"
        return "it needs the dialect `tasks`" if self._cluster["simulated"] else _not_listed(known.MANAGER_JOIN)

    def _part(self, name: str, settings: Mapping[str, object], obstacles: Mapping[str, str]) -> Part:
        variables = self._variables_for(settings) | {"_load_scorecard": name in (LOAD, SERVICES)}
        run = Run(Variables({**self._variables, **variables, "load_scenario": ""}, self._templar, self._loader))
        if errors := run.settings["errors"]:
            raise ResultsError(errors[0])
        managers, workers = len(run.settings["manager_hosts"]), run.workers.hollow + run.workers.real
        low, high = Plan(run.schedule, "", managers, workers, "", {}, ()).durations()["total"]
        tests = [
            defect.id for defect in _DEFECTS_BY_PART.get(name, ()) if self._can_rule_out(defect, workers, obstacles)
        ]
        seconds = low + SET_UP_SECONDS[0], high + SET_UP_SECONDS[1]
        return Part(name, _describe(name, run.settings, obstacles), variables, seconds, tuple(tests))

    def _can_rule_out(self, defect: known.Defect, workers: int, obstacles: Mapping[str, str]) -> bool:
        needs = {
            known.PLACEMENT: workers > 1,
            known.ROLLING_UPDATE: UPDATE not in obstacles,
            known.MANAGER_JOIN: self._cluster["tls"] != "plaintext",
        }
        simulated = self._cluster["simulated"] and defect.switch != "simulator"
        return needs.get(defect, True) and not simulated and (self._has_real_workers or not defect.of_worker)

    def _variables_for(self, settings: Mapping[str, object]) -> dict[str, object]:
        """Return the variables that override these settings, also if the user gave them by their short names."""
        blank_short_names = {SETTINGS[name].short: "" for name in settings if SETTINGS[name].short in self._variables}
        return {**blank_short_names, **{PREFIX + name: value for name, value in settings.items()}}

    def _derive(self, settings: Mapping[str, object]) -> Settings:
        variables = {**self._variables, **self._variables_for({**self._common_overrides, **settings})}
        return cluster_lookup.derive(variables, self._templar, self._loader)


def _scenario_file(name: str) -> str:
    return str(FILES / "qualify" / f"{name}.yml")


def _can_restart(settings: Settings) -> bool:
    return known.MANAGER_RESTART.id in settings["fixed"]


def _not_listed(defect: known.Defect) -> str:
    return f"{defect.id} is not listed as fixed"


def _never_owed(series: Series) -> list[str]:
    """Return the parts without which an earlier release has finished this scorecard. It still opens as it was."""
    if series.pending() or CHOSEN in series.identity:
        return []
    return [name for name in (*WITH_CONTAINERS, OUTAGE, POWER_CUT) if name not in series.order()]


def _describe(name: str, settings: Settings, obstacles: Mapping[str, str]) -> str:
    updates = [] if UPDATE in obstacles else ["updates"]
    steps = ["resizes", "deletes", *updates, "kills containers"]
    return {
        LOAD: f"the guide's test, with {settings['services']} services",
        SERVICES: all_of(steps),
        WORKER: "runs containers on the build's own worker",
        HYBRID: "runs containers on one hybrid node",
        WORKER_LOSS: "kills a worker",
        LEADER_LOSS: f"kills the leader of {len(settings['manager_hosts'])} managers",
        OUTAGE: "cuts the only manager off",
        RESTART: "restarts a manager on its data",
        POWER_CUT: "cuts the only manager's power" + (" twice" if _can_restart(settings) else ""),
    }[name]


def can_overlap(pending: Sequence[str]) -> list[str]:
    """Return the parts that may run side by side, if there are several."""
    names = [name for name in pending if name not in ALONE]
    return names if len(names) > 1 else []


def plan_lines(plan: Qualification, pending: Sequence[str], why_in_turn: str = "") -> Iterator[str]:
    """Yield the plan, with the time that the ``pending`` parts take."""
    overlapping = [] if why_in_turn else can_overlap(pending)
    # Parts that start together share the CPUs while they start and stop their clusters.
    delay = [seconds * max(0, len(overlapping) / 2 - 1) for seconds in SET_UP_SECONDS]
    spans = {part.name: part.seconds for part in plan.parts}
    spans |= {name: (spans[name][0] + delay[0], spans[name][1] + delay[1]) for name in overlapping}
    total = [
        sum(spans[name][bound] for name in pending if name not in overlapping)
        + max((spans[name][bound] for name in overlapping), default=0.0)
        for bound in (0, 1)
    ]
    heading, done_count = (
        f"{pluralize(len(plan.parts), 'part')}{', each' if plan.parts[1:] else ''} on a new cluster",
        len(plan.parts) - len(pending),
    )
    if not done_count:
        yield f"{heading}: {span_text(total)}"
    else:
        yield f"{heading}: {done_count} done, {span_text(total)} left" if pending else f"{heading}: all done"
    for part in plan.parts:
        yield f"  {part.name:<{PART_WIDTH}} {span_text(spans[part.name]):>12}  {part.does}"
    if overlapping:
        yield f"{all_of(overlapping)} run side by side"
    elif why_in_turn:
        yield f"the parts run in turn, because {why_in_turn}"
    if plan.only:
        return
    for name, reason in plan.obstacles.items():
        yield f"not tested: {'update' if name == UPDATE else name}, because {reason}"
    if plan.untested_ids:
        yield f"listed as fixed, but tested by no part: {', '.join(plan.untested_ids)}"
