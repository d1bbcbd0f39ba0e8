# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of qualify.yml: what each runs, and whether it can run here."""

from __future__ import annotations

import dataclasses
import heapq
import typing as t
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from ansible.template import Templar

from ...module_utils.api import known_defects as known
from ...module_utils.api.dialect import Dialect
from ...module_utils.api.rollout_rpcs import UPDATE
from ...module_utils.node.inspection.host import usable_cpus
from ...module_utils.text.spelling import correction
from ...module_utils.text.units import all_of, pluralize
from ..ansible_glue import command_line, shell
from ..ansible_glue.ansible_compat import DataLoader
from ..deploy import program_sources
from ..paths import COLLECTION
from ..phases.base import Span
from ..phases.timing import span_text
from ..plan import scenario_files
from ..plan.plan import Plan
from ..report.command import repeating
from ..results.model import RunCommand
from ..results.results_error import ResultsError
from ..run import cluster_lookup
from ..run.run import Run
from ..run.task_variables import Variables
from ..series.display import PART_WIDTH
from ..series.migration import StoredPlan
from ..series.record import Series
from ..settings import unused
from ..settings.declarations import PREFIX, SETTINGS, setting_of
from ..settings.model import Settings
from ..settings.public_variables import public_variables
from ..settings.values import truncated_text
from . import machine_needs, reproducers
from .machine_needs import Need, named

LOAD = "load"
SERVICES = "services"
WORKER = "worker"
HYBRID = "hybrid"
FEATURES = "features"
WORKER_LOSS = "worker-loss"
LEADER_LOSS = "leader-loss"
OUTAGE = "outage"
RESTART = "restart"
POWER_CUT = "power-cut"
NAMES = (LOAD, SERVICES, WORKER, HYBRID, FEATURES, WORKER_LOSS, LEADER_LOSS, OUTAGE, RESTART, POWER_CUT)
ON_HYBRID_NODE = (HYBRID, FEATURES)
WITH_CONTAINERS = (WORKER, *ON_HYBRID_NODE)  # the parts that run real containers in the sandbox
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
SIZES = ("scale", "services", "replicas", "services_file")  # only the part `load` uses the user's
SANDBOX_WORKERS = 2
# A global service that gains one node per scheduler cycle misses this deadline on so many workers. With more of them,
# the heartbeats of v1.6.0 come close to the commits that it can make.
GLOBAL_WORKERS, GLOBAL_DEADLINE = 40, 120
QUORUM_MANAGERS = 3
SET_UP_SECONDS = (15.0, 50.0)  # to start a cluster, write the reports and remove it
START_SECONDS = (8.0, 25.0)  # of those, until the load begins
REAL_WORKER_SECONDS = 40.0  # for the failed starts and the purge, which a hollow worker is spared
MAX_AT_ONCE = 7  # parts side by side. Once their load has begun, they mostly wait for Warren's timers
# The parts that get the machine to themselves: the load is timed, an election is sensitive to a busy CPU, and the
# writes before the restart use all of it.
ALONE = (
    LOAD,
    LEADER_LOSS,
    RESTART,
    *(name for name, defect in known.DEFECTS.items() if "idle machine" in defect.needs),
)
LEFT_OUT = "`part` leaves out the reproducer"
BEGUN_WITHOUT = "the scorecard was begun without it"


@dataclasses.dataclass(frozen=True)
class Part:
    """One run on a new cluster."""

    name: str
    does: str
    variables: Mapping[str, object] = dataclasses.field(default_factory=dict)
    seconds: Span = (0.0, 0.0)
    tests: tuple[str, ...] = ()
    """The ids of the known defects that it decides."""


@dataclasses.dataclass(frozen=True)
class Qualification:
    """The plan of qualify.yml."""

    parts: list[Part]
    obstacles: Mapping[str, str]
    """Why a part does not apply, by its name. The key UPDATE says why no part updates services."""
    fixed: list[str]
    only: tuple[str, ...] = ()
    """The parts that the user chose, if that leaves any out."""
    untestable: Mapping[str, str] = dataclasses.field(default_factory=dict)
    """Why no part can decide a defect that is listed as fixed, by its id."""

    @classmethod
    def restored(cls, stored: StoredPlan) -> Qualification:
        """Return a plan that is good for judging the parts, but not for running them."""
        parts = [Part(name, "", tests=tuple(tests)) for name, tests in stored["tests"].items()]
        return cls(parts, stored["obstacles"], stored["fixed"], tuple(stored["only"]), stored["untestable"])

    def stored(self) -> StoredPlan:
        return {
            "tests": {part.name: list(part.tests) for part in self.parts},
            "obstacles": dict(self.obstacles),
            "fixed": list(self.fixed),
            "only": list(self.only),
            "untestable": dict(self.untestable),
        }

    def without(self, name: str, reason: str) -> Qualification:
        """Return the plan in which the part cannot run, for a reason that came up later."""
        parts = [part for part in self.parts if part.name != name]
        untestable = {defect: reason for part in self.parts if part.name == name for defect in part.tests}
        return dataclasses.replace(
            self, parts=parts, obstacles={**self.obstacles, name: reason}, untestable={**self.untestable, **untestable}
        )

    @property
    def assumed(self) -> list[str]:
        """The defects that keep a part from running, unless they are listed as fixed."""
        return [name for name, defect in known.DEFECTS.items() if _not_listed(defect) in self.obstacles.values()]

    @property
    def only_reproduces(self) -> bool:
        """Whether the user chose nothing but reproducers."""
        return bool(self.only) and set(self.only) <= set(known.DEFECTS)

    def deciders(self, defect: str) -> list[str]:
        """Return the parts that decide a defect. Its reproducer, if that runs, has the last word."""
        names = [part.name for part in self.parts if defect in part.tests]
        return [defect] if defect in names else names

    @property
    def untested_ids(self) -> list[str]:
        """The defects that are listed as fixed, and that no part decides."""
        return [name for name in self.fixed if not self.deciders(name)]

    def why_untested(self, defect: str) -> str:
        return self.untestable.get(defect, LEFT_OUT)


def typed_sizes(variables: Iterable[str]) -> list[str]:
    return sorted(name for name in variables if setting_of(name) in SIZES)


def command_for(names: Sequence[str], recorded: RunCommand) -> str:
    """Return the command that repeats some parts of a scorecard, without the sizes that they would refuse."""
    return repeating(
        recorded, () if LOAD in names else typed_sizes(recorded.get("variables", ())), part=",".join(names)
    )


def parse_names(value: object) -> tuple[str, ...]:
    """Return the chosen parts in the plan's order. ``value`` is a list, or names with commas. Raises ResultsError."""
    if value in (None, ""):
        return ()
    # A list stays text after -e name=, and in the settings of the GitHub action.
    entries = value if isinstance(value, list) else str(value).strip("[] ").split(",")
    names = [str(entry).strip(" \"'") for entry in entries]
    valid = (*NAMES, *known.DEFECTS)
    if names and set(names) <= set(valid):
        return tuple(name for name in valid if name in names)
    corrections = [name if name in valid else correction(name, valid) for name in names]
    if corrections and all(corrections):
        raise ResultsError(f"part is {truncated_text(value)!r}: did you mean {','.join(corrections)}?")
    raise ResultsError(
        f"part is {truncated_text(value)!r}: give one or more of {', '.join(NAMES)}, or ids from {known.MANUAL}, "
        "with commas and no spaces between them, or leave it out."
    )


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
            obstacles = dict.fromkeys(_never_owed(resumed), BEGUN_WITHOUT) | obstacles
        if WORKER in only and self._has_real_workers:
            raise ResultsError(f"part names {WORKER}, but all parts have real workers here: choose {SERVICES} instead.")
        fixed = self._cluster["fixed"]
        asked = [defect for name, defect in known.DEFECTS.items() if name in (*fixed, *only)]
        untestable = {defect.id: reason for defect in asked if (reason := self._why_untestable(defect))}
        testable = [defect for defect in asked if defect.id not in untestable]
        reasons = obstacles | untestable
        if name := next((name for name in only if name in reasons), None):
            raise ResultsError(f"part names {name}, which cannot run, because {reasons[name]}: choose other parts.")

        settings = {name: overrides for name, overrides in self._settings(obstacles).items() if name not in obstacles}
        covered = {name: [defect.id for defect in testable if name in defect.covered_by] for name in settings}
        added = [name for name in fixed if name not in untestable and not any(name in ids for ids in covered.values())]
        if resumed and not only and not resumed.identity.get(CHOSEN):
            untestable |= {name: BEGUN_WITHOUT for name in added if name not in resumed.order()}
        whole = [*settings, *(name for name in added if name not in untestable)]
        settings |= {defect.id: self._reproducer_settings(defect) for defect in testable}

        chosen = list(only or whole)
        if resumed and chosen != (begun := resumed.order()) and set(begun) <= {*settings, *known.DEFECTS}:
            message = f"{resumed.folder.name} was begun with the {named(begun)}. To resume it"
            raise ResultsError(shell.with_command(message, command_line.with_settings(part=",".join(begun))))
        if (sizes := typed_sizes(command_line.typed_names())) and LOAD not in chosen and not resumed:
            refusal = f"{all_of(sizes)} would have no effect: only the part {LOAD} takes its size from the settings."
            raise ResultsError("\n".join([refusal, *command_line.advice_without(sizes)]))
        if needs := {name: need for name in chosen if (need := self._need(name, settings[name]))}:
            remaining = [name for name in chosen if name not in needs]
            raise ResultsError(machine_needs.refusal(needs, remaining, resumes=resumed is not None))
        parts = [self._part(name, settings[name], obstacles, covered.get(name, [name])) for name in chosen]
        return Qualification(parts, obstacles, fixed, () if set(whole) <= set(chosen) else only, untestable)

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
        has_fleet = cluster["hollow_workers"] and not self._has_real_workers
        services = one_manager if cluster["simulated"] else replicated  # simulated managers that can update cannot join
        if has_fleet:
            services = services | {"workers": GLOBAL_WORKERS, "await_deadline": GLOBAL_DEADLINE}
        if UPDATE in obstacles:
            services = services | {"scenario_file": _scenario_file("services-without-update")}
        cuts = {"scenario_file": _scenario_file("power-cut-twice")} if _can_restart(cluster) else {}
        settings: dict[str, dict[str, object]] = {
            LOAD: {"scenario_file": LOAD},
            SERVICES: services,
            **({} if self._has_real_workers else {WORKER: self._worker_load}),
            **dict.fromkeys(ON_HYBRID_NODE, self._worker_load | {"workers": 0}),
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
        yield UPDATE, self._why_no_rpc(UPDATE)
        if not self._has_real_workers and (reason := self._why_no_real_worker()):
            yield WORKER, reason
        yield from dict.fromkeys(ON_HYBRID_NODE, self._why_no_hybrid_node()).items()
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

    def _why_no_rpc(self, method: str) -> str:
        cluster = self._cluster
        if cluster["simulated"]:
            has_rpc = self._public.get("dialect") != Dialect.TASKS
        else:
            folder = Path(cluster["programs_dir"])
            has_rpc = program_sources.has_rpc(cluster["binary"], cluster["binary_sha256"], folder, method)
        return "" if has_rpc else f"the API has no {method}"

    def _reproducer_settings(self, defect: known.Defect) -> dict[str, object]:
        """Return the settings that a reproducer overrides. The user's settings describe only the build and hosts."""
        scenario, cluster = reproducers.scenario_of(defect), self._cluster
        is_real = scenario.settings.get("worker_kind") == "real"
        ignored = [*reproducers.LOAD_SETTINGS, *(NOT_FOR_THE_WORKER if is_real and cluster["_embedded"] else ())]
        settings = self._common_overrides | {name: "" for name in ignored if self._public.given(name) is not None}
        settings |= {"scale": "small", "managers": 1, "workers": SANDBOX_WORKERS, "scenario_file": scenario.path}
        if not is_real:  # what hollow workers imitate could hide the answer, or pass for the defect
            settings["repairs"] = ",".join(dict.fromkeys([*cluster["repairs"], *known.OF_HOLLOW_WORKERS]))
        if cluster["_network"]["workers"]:  # the sandbox can give each reproducer the workers that it was made for
            settings["worker_kind"] = "hollow"
        settings |= scenario.settings
        if not (cluster["_embedded"] or cluster["hollow_workers"]):  # each host of the inventory is one worker
            settings["workers"] = 0
        return settings

    def _why_untestable(self, defect: known.Defect) -> str:
        """Return why a defect's reproducer cannot decide it with this build and inventory, or ""."""
        scenario, cluster = scenario_files.reproducer(defect.id), self._cluster
        if scenario is None:
            return defect.why_no_reproducer or "it has no reproducer"
        if cluster["simulated"] and defect.switch != "simulator":
            return "only a real Warren can show a repair"
        if "hybrid node" in defect.needs:
            return self._why_no_hybrid_node()
        lacks_workers = scenario.settings.get("worker_kind") == "real" and not self._has_real_workers
        if lacks_workers and (reason := self._why_no_real_worker()):
            return reason
        if reason := next(filter(None, map(self._why_no_rpc, defect.rpcs)), ""):
            return reason
        hosts = t.cast("Mapping[str, list[str]]", self._variables["groups"]).get("managers", ())
        own = self._derive(self._reproducer_settings(defect) | self._dialect())
        return reproducers.obstacle(defect, own, len(hosts))

    def _need(self, name: str, settings: Mapping[str, object]) -> Need | None:
        """Return what keeps a part that applies from running here."""
        if name in known.DEFECTS:
            cluster = self._derive(settings)
            return reproducers.machine_need(known.DEFECTS[name], cluster) or _need_of_settings(cluster)
        if name in WITH_CONTAINERS:
            return machine_needs.of_containers() or _need_of_settings(self._derive(self._worker_load))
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

    def _part(self, name: str, settings: Mapping[str, object], obstacles: Mapping[str, str], tests: list[str]) -> Part:
        variables = self._variables_for(settings) | {"_load_scorecard": name in (LOAD, SERVICES)}
        run = Run(Variables({**self._variables, **variables, "load_scenario": ""}, self._templar, self._loader))
        if errors := run.settings["errors"]:
            raise ResultsError(errors[0])
        managers, workers = len(run.settings["manager_hosts"]), run.workers.hollow + run.workers.real
        low, high = Plan(run.schedule, "", managers, workers, "", {}, ()).durations()["total"]
        # The sandbox's real worker joins the inventory only when the part runs, so that plan is a hollow worker's.
        more = REAL_WORKER_SECONDS if name == WORKER else 0.0
        seconds = low + more + SET_UP_SECONDS[0], high + more + SET_UP_SECONDS[1]
        return Part(name, _describe(name, run.settings, obstacles), variables, seconds, tuple(tests))

    def _variables_for(self, settings: Mapping[str, object]) -> dict[str, object]:
        """Return the variables that override these settings, also if the user gave them by their short names."""
        blank_short_names = {SETTINGS[name].short: "" for name in settings if SETTINGS[name].short in self._variables}
        return {**blank_short_names, **{PREFIX + name: value for name, value in settings.items()}}

    def _derive(self, settings: Mapping[str, object]) -> Settings:
        variables = {**self._variables, **self._variables_for({**self._common_overrides, **settings})}
        return cluster_lookup.derive(variables, self._templar, self._loader)


def _scenario_file(name: str) -> str:
    return str(FILES / "qualify" / f"{name}.yml")


def _need_of_settings(cluster: Settings) -> Need | None:
    return Need("other settings", cluster["errors"][0].rstrip(".")) if cluster["errors"] else None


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
    if name in known.DEFECTS:
        return reproducers.scenario_of(known.DEFECTS[name]).description
    updates = [] if UPDATE in obstacles else ["updates"]
    steps = ["resizes", "deletes", *updates, "kills containers"]
    return {
        LOAD: f"the guide's test, with {settings['services']} services",
        SERVICES: all_of(steps),
        WORKER: "runs containers on the build's own worker",
        HYBRID: "runs containers on one hybrid node",
        FEATURES: "tries ports, DNS, limits, volumes and more",
        WORKER_LOSS: "kills a worker",
        LEADER_LOSS: f"kills the leader of {len(settings['manager_hosts'])} managers",
        OUTAGE: "cuts the only manager off",
        RESTART: "restarts a manager on its data",
        POWER_CUT: "cuts the only manager's power" + (" twice" if _can_restart(settings) else ""),
    }[name]


def can_overlap(plan: Qualification, pending: Sequence[str]) -> list[str]:
    """Return the parts that may run side by side, the longest first, if there are several."""
    by_length = sorted(plan.parts, key=lambda part: -sum(part.seconds))
    names = [part.name for part in by_length if part.name in pending and part.name not in ALONE]
    return names if len(names) > 1 else []


def starts_at_once() -> int:
    """Return how many parts may bring up their cluster at a time. Each uses a whole CPU, and the others need one."""
    return max(1, int(usable_cpus() or 1) - 1)


def _time_side_by_side(seconds: Sequence[float], start_seconds: float) -> float:
    """Return how long parts take if each starts as soon as there is room for it."""
    ends, started = [0.0] * MAX_AT_ONCE, [0.0] * starts_at_once()
    for length in seconds:
        begin = max(ends[0], started[0])
        heapq.heapreplace(ends, begin + length)
        heapq.heapreplace(started, begin + start_seconds)
    return max(ends)


def plan_lines(plan: Qualification, pending: Sequence[str], why_in_turn: str = "") -> Iterator[str]:
    """Yield the plan, with the time that the ``pending`` parts take."""
    overlapping = [] if why_in_turn else can_overlap(plan, pending)
    spans = {part.name: part.seconds for part in plan.parts}
    total = [
        sum(spans[name][bound] for name in pending if name not in overlapping)
        + _time_side_by_side([spans[name][bound] for name in overlapping], START_SECONDS[bound])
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
    width = max(PART_WIDTH, *(len(part.name) for part in plan.parts))
    for part in plan.parts:
        yield f"  {part.name:<{width}} {span_text(spans[part.name]):>12}  {part.does}"
    if overlapping:
        yield f"{all_of([name for name in spans if name in overlapping])} run side by side"
    elif why_in_turn:
        yield f"the parts run in turn, because {why_in_turn}"
    for name, reason in () if plan.only else plan.obstacles.items():
        yield f"not tested: {'update' if name == UPDATE else name}, because {reason}"
    by_reason: dict[str, list[str]] = {}
    for name in plan.untested_ids:
        by_reason.setdefault(plan.why_untested(name), []).append(name)
    for reason, ids in by_reason.items():
        yield f"listed as fixed, but not tested: {', '.join(ids)}, because {reason}"
