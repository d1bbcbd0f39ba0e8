# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which nodes have stopped, which to stop, and which to remove from a cluster."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.api.hollow_nodes import is_numbered
from ....module_utils.api.timers import HEARTBEAT
from ....module_utils.records.run_names import run_id_of_node
from ..run import Run, is_for_run
from ..state import Result

WORKER_ROLES = ("worker", "hollow-worker")  # as the labels of a pid file name them
SILENT_HEARTBEATS = 3  # a hollow node that misses this many heartbeats has no process any more


def cluster_is_down(run: Run) -> bool:
    """Return whether a cleanup has found no manager of a cluster that these playbooks start.

    Warren cannot start on old data, so the services of such a cluster are gone.
    """
    settings = run.settings
    if settings["sandbox"]:
        return not settings["running_managers"]
    reports = [run.state.inspected.get(host, {}) for host in settings["manager_hosts"]]
    return settings["ours"] and all(
        "processes" in report and all(process["kind"] != "manager" for process in report["processes"])
        for report in reports
    )


def has_node_of_a_run(run: Run) -> bool:
    """Return whether a cleanup has found a node on this host that a run started for itself."""
    processes = run.state.inspected.get(run.host, {}).get("processes", ())
    return any((process.get("labels") or {}).get("run") == "yes" for process in processes)


def has_lasting_worker(run: Run) -> bool:
    """Return whether a cleanup has found this host's worker running, with a pid file that ties it to no run."""
    processes = run.state.inspected.get(run.host, {}).get("processes", ())
    labels = [process["labels"] for process in processes if process["labels"].get("role") in WORKER_ROLES]
    return bool(labels) and all(label.get("run") != "yes" for label in labels)


def removal_arguments(run: Run) -> Result:
    """Return the arguments of the module `_remove_nodes`, or {} if there is nothing to remove."""
    if run.check_mode or run.variables.get("take_down_in_use") or not _cluster_stays(run):
        return {}
    settings = run.settings
    if run.variables.get("take_down_run"):
        stopped = [*_stopped_workers(run, started_by_run=True), *_stopped_fleets(run)]
        already_reported = not run.state.plan or any("test_bed" in record.get("audit", {}) for record in _records(run))
        return {"stopped": stopped, "fail_if_displaced": not already_reported} if stopped else {}
    # Other playbooks may not have the settings with which the hollow workers were started, so they ask the cluster.
    node_names = [node["name"] for node in run.variables.get("load_found", {}).get("node_list", ())]
    prefix, stopped = settings["hollow_prefix"], list(_stopped_workers(run))
    has_leftovers = not settings["sandbox"] and any(
        is_numbered(name, prefix) or run_id_of_node(name) for name in node_names
    )
    fleet_hosts = [settings["generator"], *settings["fleet_hosts"]]
    if not (stopped or has_leftovers or any(_has_stopped(run, host, "hollow_workers_stop") for host in fleet_hosts)):
        return {}
    silence = SILENT_HEARTBEATS * HEARTBEAT / min(1.0, settings["clock_factor"])
    return {"stopped": stopped, "hollow_prefix": prefix, "silence": silence}


def _records(run: Run) -> list[Result]:
    return [*run.state.records.values(), run.state.cleanup, run.state.release]


def _has_stopped(run: Run, host: str, stop_variable: str) -> bool:
    """Return whether the stop task whose result is in ``stop_variable`` changed anything on the host."""
    return bool((run.variables.of_host(host, stop_variable) or {}).get("changed"))


def _cluster_stays(run: Run) -> bool:
    if run.settings["_embedded"]:
        return bool(run.settings["running_managers"] or run.settings["_network"]["running"])
    if run.variables.get("take_down_left") and cluster_is_down(run):
        return False
    return not any(_has_stopped(run, host, "manager_stop") for host in run.settings["manager_hosts"])


def _is_for_run(run: Run, host: str, *start_variables: str) -> bool:
    """Return whether the host's last start was for a run. If not, the result of its stop is that of an earlier run."""
    results = [run.variables.of_host(host, name) or {} for name in start_variables]
    return any(is_for_run(start) for result in results for start in result.get("results") or [result])


def _stopped_workers(run: Run, *, started_by_run: bool = False) -> Iterator[str]:
    for host in run.settings["worker_hosts"]:
        if _has_stopped(run, host, "worker_stop") and (
            not started_by_run or _is_for_run(run, host, "worker_start", "hollow_workers_host_start")
        ):
            yield host


def _stopped_fleets(run: Run) -> Iterator[str]:
    """Yield the node ids of the hollow workers that were started for a run, and have been stopped."""
    settings = run.settings
    nodes_by_host = {
        host: [f"{settings['hollow_prefix']}{fleet['first'] + index}" for index in range(fleet["count"])]
        for host, fleet in settings["fleets"].items()
    }
    for host, nodes in (nodes_by_host or {settings["generator"]: settings["workers_apart"]}).items():
        if _has_stopped(run, host, "hollow_workers_stop") and _is_for_run(run, host, "hollow_workers_start"):
            yield from nodes
