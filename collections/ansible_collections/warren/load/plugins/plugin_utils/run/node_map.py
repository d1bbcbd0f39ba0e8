# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Map Warren's nodes to hosts, from the inspection of the hosts.

The inventory says only where to look. Its names need not be node ids, and its groups need not say who runs containers.

Module `host_info` reports each Warren process with its node id and its containerd. The resulting map, ``Run.nodes``,
decides what is sampled, checked and cleaned.
"""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Collection, Mapping, Sequence

from ...module_utils.node.processes.targets import WORKER_PPROF
from ...module_utils.records.host_report import HostReport, ProcessFacts, is_hollow, node_id, runs_containers
from ..settings.model import MonitoredProcess, SamplerConfig


class Runtime(t.TypedDict):
    """How to reach the containers of one machine."""

    sockets: dict[str, str]  # by the name of the process; empty if the machine was not inspected
    exclusive: bool  # false if a container that the cluster does not know may be another Warren's


@dataclasses.dataclass
class NodeMap:
    """The machines of a cluster. Each is named by the host that runs its sampler."""

    samplers: list[SamplerConfig] = dataclasses.field(default_factory=list)
    hosts: dict[str, str] = dataclasses.field(default_factory=dict)
    """The machine of each real worker and hybrid manager, by node id. One that was not found has its listed name."""
    runtimes: dict[str, Runtime] = dataclasses.field(default_factory=dict)
    """The machines whose containers are watched and removed."""
    unwatched: list[str] = dataclasses.field(default_factory=list)
    """The machines that run containers, but on which the login user lacks root or ctr."""
    abandoned: dict[str, Runtime] = dataclasses.field(default_factory=dict)
    """The machines with a containerd that no node uses, but that a hybrid manager or a real worker may have used."""
    places: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    """The machine of each process that was found with a node id, by that id. There should be only one."""
    unmanaged: dict[str, ProcessFacts] = dataclasses.field(default_factory=dict)
    """The managers and workers that these playbooks did not start, by the name of the process."""


def build(
    listed: Sequence[SamplerConfig],
    reports: Mapping[str, HostReport],
    generator: str,
    registered: Collection[str] | None,
) -> NodeMap:
    """Return the map of the inventory's samplers (``listed``), corrected with each host's result of host_info.

    ``registered`` has the ids of the cluster's nodes, if they are known.
    """
    node_map = NodeMap()
    machines = _machines(listed, _each_process_once(listed, reports), generator)
    _move_managers(machines)
    for sampler, machine_reports in machines:
        if sampler["processes"] or machine_reports or sampler["host"] == generator:
            _add_machine(node_map, sampler, machine_reports, registered)
    return node_map


def _each_process_once(
    listed_samplers: Sequence[SamplerConfig], reports: Mapping[str, HostReport]
) -> dict[str, HostReport]:
    """Return the reports with each process on one host only: one that expects it, or else can use containerd."""
    expected_names = {process["name"] for sampler in listed_samplers for process in sampler["processes"]}
    deduplicated: dict[str, HostReport] = {
        host: {**report, "processes": []} for host, report in reports.items() if "host" in report
    }

    def rank(host: str, process: ProcessFacts) -> tuple[bool, bool]:
        report = deduplicated[host]
        return process["name"] in expected_names, "_runtimes" in report and report["_runtimes"]["usable"]

    sightings = sorted(
        ((host, process) for host in deduplicated for process in reports[host]["processes"]),
        key=lambda pair: rank(*pair),
    )
    best_sightings = {
        (deduplicated[host]["host"].get("process_space", host), process["pid"]): (host, process)
        for host, process in sightings
    }
    for host, process in best_sightings.values():
        deduplicated[host]["processes"].append(process)
    return deduplicated


def _move_managers(machines: list[tuple[SamplerConfig, list[HostReport]]]) -> None:
    """Watch each manager on the machine where it was found, which may not be the host that is listed for it."""
    listed_managers = [
        (sampler, process)
        for sampler, _reports in machines
        for process in sampler["processes"]
        if process["kind"] == "manager"
    ]
    for sampler, reports in machines:
        processes = (process for report in reports for process in report["processes"])
        for found_manager in (process for process in processes if process["kind"] == "manager"):
            for listed_sampler, manager in listed_managers:
                if manager.get("api_addresses") == [found_manager["name"]] and manager in listed_sampler["processes"]:
                    listed_sampler["processes"].remove(manager)
                    sampler["processes"].append(manager)
                    found_manager["name"] = manager["name"]


def _foreign_workers(nodes: list[ProcessFacts], registered: Collection[str] | None) -> list[ProcessFacts]:
    """Return the workers of one machine that use the port of this cluster, but belong to another."""
    doubtful = [node for node in nodes if node.get("only_port_fits")]
    if registered is None:
        return doubtful if len(doubtful) < len(nodes) else []
    return [node for node in doubtful if node_id(node) not in registered]


def _machines(
    listed_samplers: Sequence[SamplerConfig], reports: Mapping[str, HostReport], generator: str
) -> list[tuple[SamplerConfig, list[HostReport]]]:
    """Return one sampler for each machine, with the reports of all hosts that turned out to be that machine."""
    machines: dict[str, tuple[SamplerConfig, list[HostReport]]] = {}
    key_by_process: dict[str, str] = {}
    for sampler in listed_samplers:
        key = _machine_key(sampler["host"], reports)
        merged, _reports = machines.setdefault(key, ({**sampler, "processes": []}, []))
        merged["processes"] += sampler["processes"]
        if sampler["host"] == generator:  # its sampler also watches the load engine
            merged["host"] = generator
        key_by_process |= {process["name"]: key for process in sampler["processes"]}
    for host, report in reports.items():
        key = key_by_process.get(host) or _machine_key(host, reports)
        if key in machines or report["processes"]:
            folder = f"{report['host'].get('disk_path')}/runs/sampler"
            machines.setdefault(key, ({"host": host, "dir": folder, "processes": []}, []))[1].append(report)
    return list(machines.values())


def _machine_key(host: str, reports: Mapping[str, HostReport]) -> str:
    """Return a key that the hosts of one machine share. Logins with different folders keep their own samplers."""
    facts = reports.get(host, {}).get("host", {})
    return f"{facts['process_space']} {facts['disk_path']}" if "process_space" in facts else host


def _add_machine(
    node_map: NodeMap, sampler: SamplerConfig, reports: list[HostReport], registered: Collection[str] | None
) -> None:
    """Add a machine's sampler, nodes and containerd to the map. The sampler gets the workers that were found."""
    host, expected_names = sampler["host"], {process["name"] for process in sampler["processes"]}
    listed_workers = [process["name"] for process in sampler["processes"] if process["kind"] == "worker"]
    found_processes = [process for report in reports for process in report["processes"]]
    nodes = list(filter(runs_containers, found_processes))
    strangers = _foreign_workers(nodes, registered)
    nodes = [node for node in nodes if node not in strangers]
    # A hybrid manager, or a worker that was not expected, stands for a listed worker that was not found.
    absent_workers = [name for name in listed_workers if all(node["name"] != name for node in nodes)]
    replaced_workers = absent_workers[: sum(node["name"] not in listed_workers for node in nodes)]
    dropped_names = [*replaced_workers, *(node["name"] for node in strangers)]
    sampler["processes"] = [process for process in sampler["processes"] if process["name"] not in dropped_names]
    sampler["processes"] += [_process_to_watch(node) for node in nodes if node["name"] not in expected_names]
    # The listed worker of a manager's host is HOST-worker, and these playbooks would give it the node id HOST.
    node_ids = {f"{name}-worker": name for name in expected_names}
    unseen_ids = [node_ids.get(name, name) for name in absent_workers if name not in replaced_workers]
    node_map.samplers.append(sampler)
    members = (process for process in found_processes if process["kind"] != "other" and process not in strangers)
    node_map.unmanaged |= {process["name"]: process for process in members if not process.get("labels")}
    for node in map(node_id, nodes):
        node_map.places.setdefault(node, []).append(host)
        node_map.hosts[node] = host
    for name in unseen_ids:
        node_map.hosts.setdefault(name, host)
    _add_runtime(node_map, host, reports, nodes, listed=bool(listed_workers))


def _add_runtime(
    node_map: NodeMap, host: str, reports: list[HostReport], nodes: list[ProcessFacts], *, listed: bool
) -> None:
    """Record how to reach a machine's containers. ``listed`` is whether the inventory has a worker there."""
    found_processes = [process for report in reports for process in report["processes"]]
    surveys = [report["_runtimes"] for report in reports if "_runtimes" in report]
    sockets = {node["name"]: node["containerd"] for node in nodes if node.get("containerd")}
    if surveys and not sockets:
        sockets = {host: surveys[0]["default"]}
    is_shared = any(all(path in survey["foreign"] for survey in surveys) for path in sockets.values() if surveys)
    is_shared = is_shared or any(
        process.get("only_port_fits") and process["containerd"] in sockets.values() for process in found_processes
    )
    is_usable = any(survey["usable"] for survey in surveys)
    has_manager = any(process["kind"] == "manager" for process in found_processes)
    lost_its_manager = any(report.get("absent") for report in reports) and not has_manager
    if (listed or nodes) and surveys and not is_usable:
        node_map.unwatched.append(host)
    elif listed or (nodes and is_usable):
        node_map.runtimes[host] = Runtime(sockets=sockets, exclusive=not is_shared)
    elif (
        is_usable
        and any(survey["answers"] for survey in surveys)
        and (lost_its_manager or any(map(is_hollow, found_processes)))
    ):
        node_map.abandoned[host] = Runtime(sockets=sockets, exclusive=False)


def _process_to_watch(worker: ProcessFacts) -> MonitoredProcess:
    return MonitoredProcess(
        name=worker["name"], kind="worker", pprof_url=WORKER_PPROF, api_addresses=worker["api_addresses"] or []
    )
