# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predict whether the load fits the memory of the real workers, before preflight can. PRIVATE to the collection."""

from __future__ import annotations

import math
import typing as t

from ansible_collections.warren.load.plugins.module_utils.node.host_report import (
    HostReport,
    runs_containers,
    worker_nodes,
)
from ansible_collections.warren.load.plugins.module_utils.phases.preflight_checks import (
    MemoryNeed,
    Requirements,
    tightest_fit,
)
from ansible_collections.warren.load.plugins.plugin_utils._common.command_line import with_settings

from .run import Run

WORKER_MB = 64  # the least that a worker and its containerd take, if they are yet to start
HEADROOM = 0.9  # the share of the free memory that a suggested load takes, because free memory varies


def load(run: Run) -> Requirements:
    """Return the size of the load. A resumed run's containers already exist."""
    settings = run.settings
    workers = max(1, len(run.worker_names) + settings["hollow_workers"])
    if settings["resume"]:
        return Requirements(workers=workers, container_memory=settings["container_memory"])
    per_node = run.schedule.demand.per_node
    counted = run.schedule.run["ready_workers"] or settings["nodes"]
    containers = run.most_containers + per_node * (workers - counted)
    return Requirements(
        workers=workers, containers=containers, container_memory=settings["container_memory"], per_node=per_node
    )


def expected_workers(run: Run) -> list[str]:
    """Return the node ids of the ready workers, or of those that should be ready if the cluster was not asked."""
    fleet = [f"{run.settings['hollow_prefix']}{number + 1}" for number in range(run.settings["hollow_workers"])]
    return list(run.state.preflight.get("workers_ready") or [*run.worker_names, *fleet])


def hosts_of_workers(run: Run) -> dict[str, HostReport]:
    """Return what is known of each real worker's host, by node id. Before a start, that is the survey."""
    found = worker_nodes(run.tested["reports"])
    if not run.settings["ours"]:
        return found
    for name in set(run.settings["worker_hosts"]).difference(run.settings["hollow_hosts"], found):
        report = run.state.surveyed.get(name if name in run.state.hosts_to_survey else run.settings["generator"], {})
        if "host" in report:
            found[name] = t.cast(HostReport, report)
    return found


def need(run: Run) -> MemoryNeed:
    """Return what preflight will find for the worker with the least memory to spare, or {} if that is not known."""
    free = {
        node: max(0, available - (0 if any(map(runs_containers, report["processes"])) else WORKER_MB))
        for node, report in hosts_of_workers(run).items()
        if (available := report["host"].get("memory_available")) is not None
    }
    return {} if run.settings["resume"] else tightest_fit(load(run), expected_workers(run), free)


def refusal(run: Run) -> str:
    """Return why the load does not fit, with a command that works on these hosts, or "" if it fits."""
    there, settings = need(run), run.settings
    if not there or there["needed"] <= there["available"]:
        return ""
    each = settings["container_memory"]
    problem = (
        f"{there['name']} has {there['available']} MB of memory left, and {round(there['needed'] / each)} containers "
        f"of {each:g} MB each (warren_load_container_memory) need {there['needed']} MB. Warren v1.6.0 would place all "
        "of them on that worker."
    )
    if settings["provider"] == "lima":
        size = f"-e services={math.ceil(there['needed'] / each)} -e replicas=1"
        problem += f" hosts-up.yml with {size} tells how to resize its VM."
    services = math.floor(settings["services"] * HEADROOM * there["available"] / there["needed"])
    # A scenario's steps may set their own sizes, which -e services does not change.
    can_shrink = services and run.sizes["services"] == settings["services"]
    if not settings["ours"]:
        return f"{problem} Run a smaller load" + (f":\n{with_settings(services=services)}" if can_shrink else ".")
    if can_shrink:
        other = "use hollow workers (-e warren_load_worker_kind=hollow), or run a smaller load"
        return f"{problem} On these hosts, {other}:\n{with_settings(services=services)}"
    return f"{problem} On these hosts, use hollow workers:\n{with_settings(warren_load_worker_kind='hollow')}"
