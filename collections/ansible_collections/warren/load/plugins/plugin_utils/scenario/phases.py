# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every phase, declared once. PRIVATE to the collection.

Scenario files, the plan, deadlines, progress lines, resuming, the results and JUnit all read this table.
"""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Callable, Iterable, Mapping, Sequence

from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import RISING
from ansible_collections.warren.load.plugins.plugin_utils.results.rounds import over_rounds

from . import capacity, estimates, plan_text, probing, rollouts
from .estimates import Options, Span

Data = dict[str, t.Any]


@dataclasses.dataclass(frozen=True)
class Phase:
    """A kind of step. Its name is the default id of a step, and thus its JUnit name and its key in the results.

    The functions take the keys of lookup `cluster` with the step's own settings applied, and the step under "step".
    """

    title: str
    module: str = ""
    tasks: str = ""  # instead of a module: a task file of role load
    settings: tuple[str, ...] = ()  # what a step may set in `with`
    run_settings: tuple[str, ...] = ()  # what else only this phase reads
    arguments: Callable[[Options], Data] = lambda _options: {}
    deadline: Callable[[Options], float] = lambda _options: 120.0
    estimate: Callable[[Options], Span] | None = None
    describe: Callable[[Options], Iterable[tuple[str, str]]] = lambda _options: ()
    samples: Callable[[Options], int] = lambda _options: 0  # for its percentiles, if the plan can know that
    merge: Callable[[Sequence[Mapping[str, t.Any]]], Data] | None = None  # without it, each step is judged by itself
    yields: tuple[str, ...] = ()  # other keys of the measurements that come from it
    resume: t.Literal["again", "if finished", "never"] = "if finished"
    needs_services: bool = False
    beside: t.Literal["may", "must", "never"] = "may"
    host: str = ""  # its companion host
    until: tuple[str, str] | None = None  # it ends when this phase ends, which creates this file in its folder
    watches: str = ""  # the file that tells it that the step it runs beside has ended
    after_failure: bool = False  # it also runs after a step has failed
    reported: bool = True  # it has a row in the results and a JUnit case
    shared: Callable[[Options], bool] = lambda _options: False  # it has a schedule of calls that generators can share
    judge_as: str = ""  # whose objectives apply to a scenario with this phase


def _pick(options: Options, *same: str, **renamed: str) -> Data:
    return {name: options[name] for name in same} | {name: options[key] for name, key in renamed.items()}


def _workload(options: Options) -> Data:
    return {**_pick(options, "replicas", "kinds"), "image": options["images"][0]}


def _calls(options: Options) -> Data:
    return {
        **_pick(options, "give_up", "seed", "shares_host_with", watch_containers="containers_real"),
        **{name: options[f"latency_{name}"] for name in ("methods", "arrivals", "calibration", "warm_up", "window")},
        "clock_factor": options["clock_factor"] if options["simulated"] else 1,
        **probing.arguments(options),
    }


def _fault_seconds(options: Options) -> float:
    return float((options["fault"].get("span") or 0) + options["await_deadline"])


def _settle_seconds(options: Options) -> float:
    return float(options["settle"] / options["step"]["rounds"])


LINGER = 20.0  # seconds that a create step may go on polling: most containers start within them
CALL_SETTINGS = (
    *(f"latency_{name}" for name in ("calls", "rate", "seconds", "arrivals", "methods", "warm_up")),
    *("give_up", "seed", "probe_services"),
)
FAULT_SETTINGS = ("after", "seconds", "count", "loss", "offset", "memory", "disk_rate", "disk_iops", "interface")

PHASES: dict[str, Phase] = {
    "create": Phase(
        "Create the services",
        "create",
        settings=("services", "replicas", "create_concurrency", "create_rate", "create_deadline"),
        arguments=lambda o: {
            **_workload(o),
            **_pick(o, "services", concurrency="create_concurrency", rate="create_rate"),
            **({"linger": LINGER} if o.get("await_follows") else {}),
            "first": o["step"]["first"],
        },
        deadline=lambda o: o["create_deadline"],
        estimate=estimates.create,
        describe=plan_text.create,
        samples=lambda o: o["services"],
        merge=over_rounds,
    ),
    "await": Phase(
        "Wait until all containers run",
        "await_containers",
        settings=("await_deadline", "probe_services"),
        arguments=lambda o: {
            "first": o["step"]["first"],
            "ask_after": o["ask_after"] if o["container_hosts"] else None,
            "clock_factor": o["clock_factor"] if o["simulated"] else 1,
            **probing.arguments(o),
        },
        deadline=lambda o: o["await_deadline"],
        estimate=estimates.await_containers,
        describe=probing.described(plan_text.await_containers),
        samples=lambda o: o["containers"],
        merge=over_rounds,
        needs_services=True,
        beside="never",
    ),
    "latency": Phase(
        "Measure latency",
        "latency",
        settings=(*CALL_SETTINGS, "latency_concurrency"),
        arguments=lambda o: _calls(o) | {name: o[f"latency_{name}"] for name in ("calls", "rate", "concurrency")},
        deadline=lambda o: 120 + 2 * o["latency_seconds"] + o["latency_warm_up"],
        estimate=estimates.latency,
        describe=probing.described(plan_text.latency),
        samples=lambda o: 0 if o["latency_concurrency"] or o["latency_arrivals"] in RISING else o["latency_calls"],
        shared=lambda o: not o["latency_concurrency"],
        resume="again",
    ),
    "throughput": Phase(
        "Measure throughput",
        "throughput",
        settings=CALL_SETTINGS,
        arguments=lambda o: _calls(o) | {"seconds": o["latency_seconds"]},
        deadline=lambda o: 320 + 2 * (o["latency_seconds"] + o["latency_warm_up"]),
        estimate=estimates.throughput,
        describe=probing.described(plan_text.throughput),
        yields=("latency",),
        shared=lambda _options: True,
        resume="again",
    ),
    "hold": Phase(
        "Hold the load",
        "hold",
        settings=("hold", "churn", "churn_interval", "churn_purge"),
        arguments=lambda o: {
            **_workload(o),
            **_pick(
                o, "churn", "churn_interval", seconds="hold", purge="churn_purge", hollow_workers="hollow_pid_file"
            ),
        },
        deadline=lambda o: o["hold"] + 180,  # to finish a churn: three ticks of the reconciler, and the deletes
        estimate=estimates.hold,
        describe=plan_text.hold,
        resume="never",
        needs_services=True,
        judge_as="soak",
    ),
    "capacity": Phase(
        "Find the capacity",
        "capacity",
        run_settings=(*capacity.SETTINGS, "services", "replicas", "latency_rate", "latency_seconds", "latency_methods"),
        arguments=capacity.arguments,
        deadline=capacity.deadline,
        estimate=capacity.estimate,
        describe=capacity.lines,
        resume="never",
        beside="never",
        judge_as="capacity",
    ),
    "scale": Phase(
        "Scale the services",
        "scale",
        settings=("scale_to", "await_deadline"),
        arguments=rollouts.scale_arguments,
        deadline=rollouts.scale_deadline,
        estimate=rollouts.scale_estimate,
        describe=rollouts.scale_lines,
        resume="never",
        needs_services=True,
        beside="never",
    ),
    "rolling_update": Phase(
        "Roll out an update",
        "rolling_update",
        settings=("update_image", "await_deadline"),
        arguments=rollouts.update_arguments,
        deadline=rollouts.update_deadline,
        estimate=rollouts.update_estimate,
        describe=rollouts.update_lines,
        resume="never",
        needs_services=True,
        beside="never",
    ),
    "settle": Phase(
        "Delete the services and let the cluster settle",
        "settle",
        settings=("settle",),
        arguments=lambda o: {"seconds": _settle_seconds(o)},
        deadline=lambda o: _settle_seconds(o) + o["cleanup_deadline"],
        estimate=estimates.settle,
        describe=plan_text.settle,
        merge=over_rounds,
        resume="never",
        needs_services=True,
        beside="never",
    ),
    "footprint": Phase(
        "Measure the footprint of the processes",
        tasks="phases/footprint.yml",
        yields=("leaks",),
        resume="never",
        beside="never",
        reported=False,
        judge_as="leak-detection",
    ),
    "probe": Phase(
        "Probe reads and writes",
        "probe",
        run_settings=("probe_rate",),
        arguments=lambda o: (
            {"seconds": _fault_seconds(o), "rate": o["fault"]["probe_rate"]} | _pick(o, "shares_host_with")
        ),
        deadline=lambda o: _fault_seconds(o) + 60,
        yields=("failover",),
        resume="never",
        beside="must",
        host="probes",
        until=("recovery", "probe-end"),
    ),
    "faults": Phase(
        "Inject the faults",
        tasks="phases/faults.yml",
        run_settings=("fault", "fault_anyway", "fault_together", *(f"fault_{name}" for name in FAULT_SETTINGS)),
        deadline=_fault_seconds,
        describe=plan_text.faults,
        resume="never",
        beside="must",
        host="faults",
    ),
    "recovery": Phase(
        "Watch workers and containers recover",
        "recovery",
        run_settings=("await_deadline",),
        arguments=lambda o: {"interval": min(1.0, 2 / o["clock_factor"])} | _pick(o, "clock_factor", beside="run_dir"),
        deadline=_fault_seconds,
        estimate=estimates.recovery,
        yields=("loss",),
        resume="never",
        beside="must",
        host="recovery",
        watches="load-over",
    ),
    "audit_writes": Phase(
        "Compare acknowledged creates with the cluster",
        "audit_writes",
        resume="again",
        needs_services=True,
        beside="never",
        after_failure=True,
    ),
}
# A step with the user's own task file. A scenario file selects it with `tasks`, not with `phase`.
TASKS = "tasks"
OWN_TASKS = Phase(
    "Run the tasks",
    deadline=lambda o: o["step"]["timeout"],
    estimate=lambda o: (0.0, o["step"]["timeout"]),
    describe=plan_text.tasks,
)

PHASE_OF_MODULE = {phase.module: name for name, phase in PHASES.items() if phase.module}


def phase_of(step: Mapping[str, t.Any]) -> Phase:
    """The declaration for a step, or for a record of one."""
    return PHASES.get(step["phase"], OWN_TASKS)
