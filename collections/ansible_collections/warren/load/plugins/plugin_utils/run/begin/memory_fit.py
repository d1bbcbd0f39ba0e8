# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predict whether the load fits the memory of the real workers, before preflight can."""

from __future__ import annotations

import collections
import math
import typing as t

from ....module_utils.api.known_defects import PLACEMENT
from ....module_utils.generator.checks.preflight_checks import Requirements
from ....module_utils.generator.checks.worker_memory import Forecast, SpreadClaim, shortage
from ....module_utils.records.cluster_view import MemoryNeed
from ....module_utils.records.host_report import HostFacts, memory_for_containers, runs_containers, worker_nodes
from ...ansible_glue import shell
from ...ansible_glue.command_line import with_settings
from ...plan.scenario_files import ScenarioError
from ...settings.model import Settings, WorkloadSettings
from .. import cluster_lookup
from ..run import Run
from ..task_variables import Variables

WORKER_MB = 64  # the least that a worker and its containerd take, if they are yet to start
HEADROOM = 0.9  # the share of the free memory that a suggested load takes, because free memory varies


def load(run: Run) -> Requirements:
    """Return the size of the load. A resumed run's containers already exist."""
    settings = run.settings
    workers = max(1, len(run.worker_names) + settings["hollow_workers"])
    if settings["resume"]:
        return Requirements(workers=workers, container_memory=settings["container_memory"])
    per_node = run.schedule.demand.per_node
    counted_workers = run.schedule.run["ready_workers"] or settings["nodes"]
    containers = run.most_containers + per_node * (workers - counted_workers)
    return Requirements(
        workers=workers,
        containers=containers,
        container_memory=settings["container_memory"],
        per_node=per_node,
        _spread=spread_claim(run),
    )


def spread_claim(run: Run) -> SpreadClaim | None:
    """Return whether the forecast may assume that replicas are spread, and how many workers a fault takes away.

    Return None unless the user lists the placement defect as fixed.
    """
    if PLACEMENT.id not in run.settings["fixed"]:
        return None
    # Only the nodes that these playbooks started have labels.
    nodes = (process for report in run.state.surveyed.values() for process in report.get("processes", ()))
    is_trusted = run.settings["_embedded"] or (run.settings["ours"] and all(process.get("labels") for process in nodes))
    in_comparison = "_load_is_base" in run.variables  # both sides then get a load that fits the base
    workers_lost = run.fault["count"] if run.fault and run.fault["role"] == "worker" else 0
    return SpreadClaim(trusted=is_trusted and not in_comparison, lost=workers_lost)


def forecast(run: Run) -> Forecast:
    """Return where the containers will run: on the ready workers, or on the expected ones before preflight."""
    preflight, settings = run.state.preflight, run.settings
    fleet = [f"{settings['hollow_prefix']}{number + 1}" for number in range(settings["hollow_workers"])]
    workers = preflight.get("workers_ready") or [*run.worker_names, *fleet]
    return load(run).forecast(workers, foreign_services=bool(preflight.get("services_foreign")))


def hosts_of_workers(run: Run) -> dict[str, HostFacts]:
    """Return the facts of each real worker's host, by node id. Before a start, they are those of the survey."""
    hosts = {node: report["host"] for node, report in worker_nodes(run.tested["reports"]).items()}
    to_start = run.settings["worker_hosts"] if run.settings["ours"] else []
    for name in set(to_start).difference(run.settings["hollow_hosts"], hosts):
        report = run.state.surveyed.get(name if name in run.state.hosts_to_survey else run.settings["generator"], {})
        if "host" in report:
            hosts[name], free_mb = report["host"], memory_for_containers(report["host"])
            if free_mb is not None and not any(map(runs_containers, report["processes"])):
                hosts[name]["_memory_for_containers"] = max(0, free_mb - WORKER_MB)
    return hosts


def need(run: Run) -> MemoryNeed:
    """Return what preflight will find for the worker with the least memory to spare, or {} if that is not known."""
    if run.settings["resume"]:
        return {}
    return forecast(run).tightest_fit(hosts_of_workers(run), run.settings["container_memory"])


def refusal(run: Run) -> str:
    """Return why the load does not fit, with a command that works on these hosts, or "" if it fits."""
    settings, hosts = run.settings, hosts_of_workers(run)
    container_mb = settings["container_memory"]
    fit = MemoryNeed() if settings["resume"] else forecast(run).tightest_fit(hosts, container_mb)
    if not (problem := shortage(fit, container_mb)):
        return ""
    problem += f" warren_load_container_memory sets their size.{forecast(run).assumption(hosts)}"
    if settings["provider"] == "lima":
        size_options = f"-e services={math.ceil(fit['needed'] / container_mb / fit.get('share', 1))} -e replicas=1"
        problem += f" hosts-up.yml with {size_options} tells how to resize its VM."
    services = _services_that_fit(run, hosts, fit)
    if not settings["ours"]:
        return f"{problem} Run a smaller load" + (f":\n{with_settings(services=services)}" if services else ".")
    hollow_settings, sandbox_text = {"warren_load_worker_kind": "hollow"}, ""
    if settings["_network"]["running"]:
        hollow_settings |= run.program_to_repeat | {"wipe": "true"}
        sandbox_text = " in a new sandbox, which deletes the running one's services and data"
    if services:
        options = " ".join(f"-e {shell.quote(shell.assignment(*setting))}" for setting in hollow_settings.items())
        remedy = f"use hollow workers{sandbox_text} ({options}), or run a smaller load"
        return f"{problem} On these hosts, {remedy}:\n{with_settings(services=services)}"
    return f"{problem} On these hosts, use hollow workers{sandbox_text}:\n{with_settings(**hollow_settings)}"


def _services_that_fit(run: Run, hosts: dict[str, HostFacts], fit: MemoryNeed) -> int:
    """Return a value of -e services with which the load fits, or 0 if there is none.

    Each value is tried, because services may be unequal, and a scenario's steps may set their own sizes.
    """
    services, container_mb = run.settings["services"], run.settings["container_memory"]
    fewest = len(run.settings["kinds_shown"]) or 1  # each kind must get a service
    while shortage(fit, container_mb):
        fewer = max(fewest, math.floor(services * HEADROOM * fit["available"] / fit["needed"]))
        if fewer >= services or not (smaller_run := _with_services(run, fewer)):
            return 0
        services, fit = fewer, forecast(smaller_run).tightest_fit(hosts, container_mb)
    return services


def _with_services(run: Run, services: int) -> Run | None:
    """Return the run with -e services set to ``services``, or None if its settings or steps would be invalid."""
    raw, templar, loader = run.variables.context
    variables = collections.ChainMap(
        {"services": services, "warren_load_services": services}, t.cast(dict[str, t.Any], raw)
    )
    resized_run = Run(Variables(variables, templar, loader), run.state)
    derived = cluster_lookup.derive(*resized_run.variables.context)
    if not all(kind["services"] for kind in derived["kinds_shown"]):
        return None
    workload = {name: value for name, value in derived.items() if name in WorkloadSettings.__annotations__}
    resized_run.settings = t.cast(Settings, {**run.settings, **workload})
    try:
        resized_run.scenario = resized_run.read_scenario()
    except ScenarioError:
        return None
    return None if set(derived["errors"]) - set(run.settings["errors"]) else resized_run
