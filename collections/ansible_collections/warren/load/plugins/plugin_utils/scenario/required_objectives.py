# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List the verdicts that a run must deliver (owes), from its steps, its objectives and the hosts that can be read.

A built-in objective that applies to the scenario is owed, unless its rule in ``_RULES`` says otherwise.
The list is made before the load starts, and results/missing_verdicts.py checks the finished run against it.
"""

from __future__ import annotations

import dataclasses
import functools
import typing as t
from collections.abc import Callable, Collection, Mapping, Sequence

from ansible_collections.warren.load.plugins.module_utils.api.timers import NODE_DOWN_WITHIN
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import RISING
from ansible_collections.warren.load.plugins.module_utils.faults.fault_kinds import (
    FATAL,
    RESTARTING,
    UNRESPONSIVE_KINDS,
)
from ansible_collections.warren.load.plugins.module_utils.objectives import per_step
from ansible_collections.warren.load.plugins.module_utils.objectives.rows import Row
from ansible_collections.warren.load.plugins.module_utils.timing.methods import WRITES, parse_mix
from ansible_collections.warren.load.plugins.plugin_utils._phases import call_phase, phase_of
from ansible_collections.warren.load.plugins.plugin_utils._phases.hold import MIN_STEADY_SECONDS
from ansible_collections.warren.load.plugins.plugin_utils._phases.rollout import rollout_options
from ansible_collections.warren.load.plugins.plugin_utils._phases.step import Options, Step
from ansible_collections.warren.load.plugins.plugin_utils.results import fault_proof
from ansible_collections.warren.load.plugins.plugin_utils.results.missing_verdicts import Owed, Terms
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements

from .schedule import Schedule

CALLING = ("latency", "throughput")
FINAL_CHECKS = (
    *("writes-applied", "containers-stable", "containers-running", "containers-died", "containers-noticed"),
    *("containerd-answers", "side-effects"),
)
ELECTION_WITHIN = 10.0  # seconds of a leader's silence after which there must be a new one: the acceptable limit


class Share(t.NamedTuple):
    readable: int
    listed: int


class Readable(t.NamedTuple):
    """What the samplers could read when they started. The mappings have the keys `managers` and `workers`."""

    memory: Mapping[str, Share]  # a metrics page is enough for that
    processes: Mapping[str, Share]
    containerds: Share
    hollow_logs: bool
    required_workers: bool  # whether any worker must stay ready
    apis: Share  # the managers that answered the preflight check
    unreported: Collection[str] = ()  # `goroutines` and `open_files`, if any process did not report them


def required_objectives(
    rows: Sequence[Row], built_in: Collection[str], schedule: Schedule, hosts: Readable
) -> list[Owed]:
    """Return the verdicts that the run owes on ``rows``. One that is not in ``built_in`` is owed if it is required."""
    verdicts = []
    for case in per_step.cases(rows, _planned_calls(schedule), {}, schedule.separately_judged_steps):
        row, name = case.row, case.row.objective or case.row.id
        if row.disabled or row.advisory or row.not_judged_with.keys() & set(schedule.run["marks"]):
            continue
        terms: Terms | bool = row.required
        if name in built_in and not (row.required or row.size):
            plan = _Planned(schedule, hosts, case)
            terms = not _follows_final_cut(plan, name) and (_RULES[name](plan) if name in _RULES else True)
        if terms is not False:
            fields = {"id": row.id, "label": row.label, "step": case.step, **({} if terms is True else terms)}
            verdicts.append(t.cast(Owed, {key: value for key, value in fields.items() if value}))
    return verdicts


def _planned_calls(schedule: Schedule) -> Measurements:
    """Return the RPCs that the steps will time, at the paths that they will have in the measurements."""
    steps: Measurements = {}
    measurements: Measurements = {"steps": steps}
    for step in (step for step in schedule.steps if step["phase"] in CALLING):
        mix = parse_mix(schedule.options(step)["latency_methods"])
        steps[step["key"]] = timed = {"methods": [{"method": name, "write": name in WRITES} for name in mix]}
        if step["phase"] == "latency" or "latency" not in schedule.phases:
            measurements["latency"] = timed
    return measurements


@dataclasses.dataclass(frozen=True)
class _Planned:
    """The plan, as the rule for one case sees it."""

    schedule: Schedule
    hosts: Readable
    case: per_step.Case

    def steps(self, *phases: str) -> list[Step]:
        return [step for step in self.schedule.steps if step["phase"] in phases]

    def has(self, *phases: str) -> bool:
        return any(phase in self.schedule.phases for phase in phases)

    def options(self, *phases: str) -> Options:
        """Return the options of the case's step, which has one of these phases."""
        steps = self.steps(*phases)
        return self.schedule.options(next((step for step in steps if step["key"] == self.case.step), steps[-1]))

    @property
    def cleans_up(self) -> bool:
        return not (self.schedule.run["keep"] or self.schedule.ends_without_manager)

    @property
    def ends_with_services(self) -> bool:
        return [step["phase"] for step in self.steps("create", "settle")][-1:] == ["create"]

    @property
    def awaits_containers(self) -> bool:
        return self.has("await", "recovery")

    def checks(self, name: str) -> list[str]:
        """Return the paths of one of the checks that precede the deletes."""
        return [
            f"{phase}.{name}" for phase in [*map(_path, self.steps("settle")), *(["cleanup"] if self.cleans_up else [])]
        ]


def _path(step: Step) -> str:
    return f"steps.{step['key']}" if step["separate"] else step["phase"]


# Processes and containers on the hosts


def _sampled_terms(plan: _Planned, shares: Mapping[str, Share], *kinds: str) -> Terms | bool:
    """Return the terms of an objective on these kinds of process, or False if none of them can be read."""
    counts = {kind: shares[kind].readable for kind in kinds if shares[kind].readable}
    # The samplers of a resumed run have missed its first part.
    partial = bool(plan.schedule.run["resume"]) or any(shares[kind].readable < shares[kind].listed for kind in kinds)
    return bool(counts) and Terms(partial=partial, processes=counts)


def _process_terms(plan: _Planned) -> Terms | bool:
    return _sampled_terms(plan, plan.hosts.processes, "managers", "workers")


def _with_needs(terms: Terms | bool, *paths: str) -> Terms | bool:
    """Add paths to what an owed objective needs. It would otherwise fall back to a value that covers less."""
    return terms | {"needs": [*terms.get("needs", ()), *paths]} if isinstance(terms, dict) else terms


def _crash_terms(plan: _Planned) -> Terms | bool:
    return _with_needs(_process_terms(plan), "resources.crashed" if plan.has("faults") else "resources.ended")


def _sees_every_process(plan: _Planned) -> bool:
    return isinstance(terms := _process_terms(plan), dict) and not terms["partial"]


def _has_trend(plan: _Planned) -> bool:
    """Return whether the load ends with enough steady time for a trend."""
    seconds = 0.0
    for step in reversed(plan.schedule.steps):
        if phase_of(step).changes_load or "fault" in step:
            steady = step["phase"] not in ("create", "settle")
            return steady and seconds >= MIN_STEADY_SECONDS and _sees_every_process(plan)
        if step["phase"] in ("hold", "latency") and not step["beside"]:
            seconds += (phase_of(step).estimate(plan.schedule.options(step)) or (0.0,))[0]
    return False


def _has_footprints(plan: _Planned, rounds: int) -> bool:
    """Return whether footprints of every process surround at least ``rounds`` `settle` steps."""
    return len(plan.steps("footprint")) > len(plan.steps("settle")) >= rounds and _sees_every_process(plan)


def _containerd_terms(plan: _Planned) -> Terms | bool:
    readable, listed = plan.hosts.containerds
    partial = bool(plan.schedule.run["resume"]) or readable < listed
    return readable > 0 and Terms(partial=partial, needs=["containers.hosts"])


def _sees_every_containerd(plan: _Planned) -> bool:
    return isinstance(terms := _containerd_terms(plan), dict) and not terms["partial"]


def _container_terms(plan: _Planned) -> Terms | bool:
    """Return the terms of an objective on containers. Where no containerd can be read, Warren's records are judged."""
    return _with_needs(
        _containerd_terms(plan) or Terms(partial=plan.hosts.containerds.listed > 0), *plan.checks("invariants")
    )


def _running_terms(plan: _Planned) -> Terms | bool:
    if "hollow" in plan.schedule.run["marks"]:
        return plan.has("await") and _with_needs(_container_terms(plan), "invariants.containers_running")
    return plan.awaits_containers and _with_needs(_container_terms(plan), "containers.running")


def _observes_containers(plan: _Planned) -> bool:
    return _sees_every_containerd(plan) if plan.schedule.run["real_workers"] else plan.hosts.hollow_logs


def _ends_containers(plan: _Planned) -> bool:
    ends_some = plan.has("kill_containers") or (bool(plan.schedule.run["failing"]) and plan.has("hold"))
    return ends_some and _observes_containers(plan)


def _retires_containers(plan: _Planned) -> bool:
    """Return whether a step retires containers that can be observed. A `settle` may delete them before they are due."""
    resizes = (rollout_options(plan.schedule.options(step)) for step in plan.steps("scale"))
    retires = plan.has("rolling_update") or any(size["containers"] < size["containers_before"] for size in resizes)
    return retires and _observes_containers(plan) and not plan.has("settle", "faults")


# Calls


def _has_constant_rate(plan: _Planned) -> bool:
    options = plan.options(*CALLING)
    closed_loop = options["step"]["phase"] == "latency" and options["latency_concurrency"]
    return not closed_loop and options["latency_arrivals"] not in RISING


def _tail_terms(plan: _Planned) -> Terms | bool:
    """Return the terms of a tail latency objective, or False if the calls have no constant rate.

    A fault shortens the measured time, and a throughput step ends early once it has enough samples.
    """
    options = plan.options(*CALLING)
    is_too_short = call_phase.sending_seconds(options) < call_phase.MIN_DURATION_FRACTION * options["latency_window"]
    may_end_early = options["step"].get("beside_fault", False) or options["step"]["phase"] == "throughput"
    return _has_constant_rate(plan) and Terms(partial=is_too_short or may_end_early)


def _lists_services(plan: _Planned) -> bool:
    return _has_constant_rate(plan) and "ListServices" in parse_mix(plan.options(*CALLING)["latency_methods"])


def _with_probes(overall_path: str, plan: _Planned) -> Terms:
    """Return the terms of an objective whose value at ``overall_path`` includes the probe services."""
    steps = (step for step in plan.schedule.steps if step["probes"])
    probing = (step for step in steps if phase_of(step).arguments(plan.schedule.options(step)).get("probes"))
    needs = [_path(step) + (".planned.probes" if step["phase"] == "throughput" else ".probes") for step in probing]
    return Terms(needs=[*needs, overall_path] if needs else [])


def _reads_during_deletes(plan: _Planned) -> Terms | bool:
    needs = ["settle.reads"] if plan.has("settle") else []
    needs += ["cleanup.reads"] if plan.cleans_up and plan.ends_with_services else []
    return bool(needs) and not plan.has("faults") and Terms(needs=needs)


def _reply_terms(plan: _Planned) -> Terms | bool:
    needs = [*(f"{_path(step)}.replies" for step in plan.steps("latency")), *plan.checks("replies")]
    needs += ["replies.read_back"] if plan.schedule.creates_read_back else []
    return plan.has("create", "capacity", *CALLING) and Terms(needs=needs)


def _agreement_terms(plan: _Planned) -> Terms | bool:
    faults = (plan.schedule.options(step)["fault"] for step in plan.steps("faults"))
    killed_managers = sum(fault["count"] for fault in faults if fault["kind"] in FATAL and fault["role"] != "worker")
    several_remain = plan.hosts.apis.readable - killed_managers > 1 and not plan.schedule.run["endpoint"]
    return several_remain and Terms(needs=plan.checks("agreement"))


def _churns(plan: _Planned) -> bool:
    options = plan.options("hold")
    return bool(options["churn"]) and options["hold"] >= 2 * options["churn_interval"]


# Faults


def _follows_final_cut(plan: _Planned, name: str) -> bool:
    """Return whether an objective is about the recovery from a final power loss, or about the checks after it."""
    if not plan.schedule.ends_without_manager:
        return False
    if any(map(plan.case.row.reads, ("failover", "loss", "probe"))):
        return bool(plan.options("faults", "probe")["fault"].get("final"))
    return name in FINAL_CHECKS


def _hits(plan: _Planned, *roles: str) -> bool:
    return plan.options("faults")["fault"]["role"] in roles


def _silences(plan: _Planned, seconds: float) -> bool:
    """Return whether the fault keeps its target from answering for at least ``seconds``."""
    fault = plan.options("faults")["fault"]
    lasts_long_enough = fault["kind"] in FATAL or fault["seconds"] - fault_proof.TOLERANCE >= seconds
    return fault["kind"] in UNRESPONSIVE_KINDS and lasts_long_enough


def _hits_sole_manager(plan: _Planned) -> bool:
    return plan.options("faults")["fault"].get("alone", False)


def _restarts(plan: _Planned) -> bool:
    return plan.options("faults")["fault"]["kind"] in RESTARTING


def _loses_worker(plan: _Planned) -> bool:
    return _hits(plan, "worker") and _silences(plan, NODE_DOWN_WITHIN)


def _workers_return(plan: _Planned) -> bool:
    is_temporary = plan.options("faults")["fault"]["kind"] not in FATAL
    return is_temporary and (_hits(plan, "worker") or _hits_sole_manager(plan)) and _silences(plan, NODE_DOWN_WITHIN)


# A rule returns False if the plan excuses the objective, True if it is owed, or the terms on which it is owed.
_RULES: dict[str, Callable[[_Planned], Terms | bool]] = {
    "manager-memory": lambda plan: _sampled_terms(plan, plan.hosts.memory, "managers"),
    "worker-memory": lambda plan: _sampled_terms(plan, plan.hosts.memory, "workers"),
    "manager-cpu": lambda plan: _sampled_terms(plan, plan.hosts.processes, "managers"),
    "worker-cpu": lambda plan: _sampled_terms(plan, plan.hosts.processes, "workers"),
    "process-stability": _crash_terms,
    **dict.fromkeys(("memory-bounded", "memory-plateau"), _has_trend),
    "goroutines-plateau": lambda plan: _has_trend(plan) and "goroutines" not in plan.hosts.unreported,
    "files-plateau": lambda plan: _has_trend(plan) and "open_files" not in plan.hosts.unreported,
    **dict.fromkeys(("api-latency-p50", "write-latency-p50"), _has_constant_rate),
    **dict.fromkeys(("api-latency-p99", "write-latency-p99"), _tail_terms),
    "list-average": _lists_services,
    "service-creation": functools.partial(_with_probes, "create.overall_rate"),
    "failed-creations": functools.partial(_with_probes, "create.probes_failed"),
    "scheduler-latency": functools.partial(_with_probes, "await.overall_scheduling_latency.p99"),
    **dict.fromkeys(("reads-during-delete-p50", "reads-during-delete-p99"), _reads_during_deletes),
    "delete-p99": lambda plan: plan.cleans_up and plan.ends_with_services,
    "wrong-replies": _reply_terms,
    "calls-refused": lambda plan: plan.has("create", "capacity", *CALLING),
    "writes-applied": lambda plan: plan.has("create", "capacity") and Terms(needs=plan.checks("invariants")),
    "managers-agree": _agreement_terms,
    "containers-stable": lambda plan: plan.awaits_containers and Terms(needs=plan.checks("invariants")),
    "containers-running": _running_terms,
    "containers-died": lambda plan: plan.awaits_containers and _container_terms(plan),
    "containers-noticed": _ends_containers,
    "containers-stopped": _retires_containers,
    "containerd-answers": _containerd_terms,
    "left-on-hosts": lambda plan: plan.cleans_up and not plan.schedule.run.get("endpoint") and _containerd_terms(plan),
    "failed-records": lambda plan: bool(plan.schedule.run["failing"]) and plan.has("hold"),
    "workers-kept": lambda plan: plan.hosts.required_workers and not plan.has("faults", "capacity"),
    "churn-failures": _churns,
    **dict.fromkeys(("leaked-records", "leaked-services"), lambda plan: plan.has("settle")),
    "leaked-containers": lambda plan: _has_footprints(plan, 1) and _sees_every_containerd(plan),
    **dict.fromkeys(
        ("leaked-heap", "leaked-goroutines", "leaked-files", "leaked-database"),
        functools.partial(_has_footprints, rounds=2),
    ),
    # The deletes on a cluster that is discarded have a timeout.
    "no-leftover": lambda plan: plan.cleans_up and Terms(partial=plan.schedule.run.get("discards_cluster", False)),
    "wrong-target": lambda plan: _hits(plan, "leader"),
    "failover-election": lambda plan: (
        _hits(plan, "leader") and not _hits_sole_manager(plan) and _silences(plan, ELECTION_WITHIN)
    ),
    "write-outage": lambda plan: not _hits(plan, "worker"),
    "read-outage": lambda plan: not (_hits(plan, "worker") or _hits_sole_manager(plan)),
    **dict.fromkeys(("worker-undetected", "worker-detection", "replicas-restored"), _loses_worker),
    **dict.fromkeys(("restart-state", "restart-time"), _restarts),
    "workers-back": _workers_return,
    "worker-spread": lambda plan: plan.has("await"),
    "request-rate": lambda plan: plan.has("throughput"),
    # A build may delete the record of an ended container before a poll sees its state.
    "exit-states": lambda _plan: False,
    # Not every build publishes these histograms.
    **dict.fromkeys(("raft-apply-p99", "reconciliation-p99"), lambda _plan: False),
}
