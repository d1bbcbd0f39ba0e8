# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of Warren's nodes runs on which host, by what the hosts show. PRIVATE to the collection.

The inventory says only where to look. Its names need not be node ids, and its groups need not say who runs containers.
"""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Collection, Mapping, Sequence

from ansible_collections.warren.load.plugins.module_utils.node.host_report import (
    HostReport,
    ProcessFacts,
    node_id,
    runs_containers,
)
from ansible_collections.warren.load.plugins.module_utils.node.targets import WORKER_PPROF
from ansible_collections.warren.load.plugins.plugin_utils.settings.model import Process, Sampler


class Runtime(t.TypedDict):
    """How to reach the containers of one machine."""

    sockets: dict[str, str]  # by the name of the process; empty if the machine was not inspected
    exclusive: bool  # false if a container that the cluster does not know may be another Warren's


@dataclasses.dataclass
class NodeMap:
    """The machines of a cluster. Each is named by the host that runs its sampler."""

    samplers: list[Sampler] = dataclasses.field(default_factory=list)
    hosts: dict[str, str] = dataclasses.field(default_factory=dict)
    """The machine of each real worker and hybrid manager, by node id. One that was not found has its listed name."""
    runtimes: dict[str, Runtime] = dataclasses.field(default_factory=dict)
    """The machines whose containers are watched and removed."""
    unwatched: list[str] = dataclasses.field(default_factory=list)
    """The machines that run containers, but whose containerd the login user cannot reach."""
    abandoned: dict[str, Runtime] = dataclasses.field(default_factory=dict)
    """The machines with a containerd whose manager has ended. It may have been a hybrid one."""
    places: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    """The machine of each process that was found with a node id, by that id. There should be only one."""


def build(
    listed: Sequence[Sampler], reports: Mapping[str, HostReport], generator: str, registered: Collection[str] | None
) -> NodeMap:
    """Correct the inventory's samplers with the results of module host_info, by host.

    ``registered`` has the ids of the cluster's nodes, if they are known.
    """
    found = NodeMap()
    machines = _machines(listed, _each_process_once(listed, reports), generator)
    _move_managers(machines)
    for sampler, own in machines:
        if sampler["processes"] or own or sampler["host"] == generator:
            _add_machine(found, sampler, own, registered)
    return found


def _each_process_once(listed: Sequence[Sampler], reports: Mapping[str, HostReport]) -> dict[str, HostReport]:
    """Leave each process to one of the hosts that see it: one that expects it, or else one that can use containerd."""
    expected = {one["name"] for sampler in listed for one in sampler["processes"]}
    found: dict[str, HostReport] = {host: {**one, "processes": []} for host, one in reports.items() if "host" in one}

    def rank(host: str, process: ProcessFacts) -> tuple[bool, bool]:
        return process["name"] in expected, "_runtimes" in found[host] and found[host]["_runtimes"]["usable"]

    sightings = sorted(
        ((host, one) for host in found for one in reports[host]["processes"]), key=lambda pair: rank(*pair)
    )
    best = {(found[host]["host"].get("process_space", host), one["pid"]): (host, one) for host, one in sightings}
    for host, process in best.values():
        found[host]["processes"].append(process)
    return found


def _move_managers(machines: list[tuple[Sampler, list[HostReport]]]) -> None:
    """Watch each manager on the machine where it was found, which may not be the host that is listed for it."""
    listed = [(sampler, one) for sampler, _own in machines for one in sampler["processes"] if one["kind"] == "manager"]
    for sampler, reports in machines:
        for seen in (one for report in reports for one in report["processes"] if one["kind"] == "manager"):
            for other, manager in listed:
                if manager.get("api_addresses") == [seen["name"]] and manager in other["processes"]:
                    other["processes"].remove(manager)
                    sampler["processes"].append(manager)
                    seen["name"] = manager["name"]


def _strangers(nodes: list[ProcessFacts], registered: Collection[str] | None) -> list[ProcessFacts]:
    """Return the workers of one machine that use the port of this cluster, but belong to another."""
    doubtful = [one for one in nodes if one.get("only_port_fits")]
    if registered is None:
        return doubtful if len(doubtful) < len(nodes) else []
    return [one for one in doubtful if node_id(one) not in registered]


def _machines(
    listed: Sequence[Sampler], reports: Mapping[str, HostReport], generator: str
) -> list[tuple[Sampler, list[HostReport]]]:
    """Return one sampler for each machine, with the reports of all hosts that turned out to be that machine."""
    machines: dict[str, tuple[Sampler, list[HostReport]]] = {}
    by_process: dict[str, str] = {}
    for sampler in listed:
        space = _space(sampler["host"], reports)
        merged, _own = machines.setdefault(space, ({**sampler, "processes": []}, []))
        merged["processes"] += sampler["processes"]
        if sampler["host"] == generator:  # its sampler also watches the load engine
            merged["host"] = generator
        by_process |= {process["name"]: space for process in sampler["processes"]}
    for host, report in reports.items():
        space = by_process.get(host) or _space(host, reports)
        if space in machines or report["processes"]:
            folder = f"{report['host'].get('disk_path')}/runs/sampler"
            machines.setdefault(space, ({"host": host, "dir": folder, "processes": []}, []))[1].append(report)
    return list(machines.values())


def _space(host: str, reports: Mapping[str, HostReport]) -> str:
    """Return what the hosts of one machine have in common. Logins with different folders keep their own samplers."""
    facts = reports.get(host, {}).get("host", {})
    return f"{facts['process_space']} {facts['disk_path']}" if "process_space" in facts else host


def _add_machine(
    found: NodeMap, sampler: Sampler, reports: list[HostReport], registered: Collection[str] | None
) -> None:
    host, expected = sampler["host"], {one["name"] for one in sampler["processes"]}
    listed_workers = [one["name"] for one in sampler["processes"] if one["kind"] == "worker"]
    seen = [one for report in reports for one in report["processes"]]
    nodes = list(filter(runs_containers, seen))
    strangers = _strangers(nodes, registered)
    nodes = [one for one in nodes if one not in strangers]
    # A hybrid manager, or a worker that was not expected, stands for a listed worker that was not found.
    absent = [name for name in listed_workers if all(one["name"] != name for one in nodes)]
    explained = absent[: sum(one["name"] not in listed_workers for one in nodes)]
    dropped = [*explained, *(one["name"] for one in strangers)]
    sampler["processes"] = [one for one in sampler["processes"] if one["name"] not in dropped]
    sampler["processes"] += [_to_watch(one) for one in nodes if one["name"] not in expected]
    # The listed worker of a manager's host is HOST-worker, and these playbooks would give it the node id HOST.
    node_ids = {f"{name}-worker": name for name in expected}
    unseen = [node_ids.get(name, name) for name in absent if name not in explained]
    found.samplers.append(sampler)
    for node in map(node_id, nodes):
        found.places.setdefault(node, []).append(host)
        found.hosts[node] = host
    for name in unseen:
        found.hosts.setdefault(name, host)
    _add_runtime(found, host, reports, nodes, listed=bool(listed_workers))


def _add_runtime(
    found: NodeMap, host: str, reports: list[HostReport], nodes: list[ProcessFacts], *, listed: bool
) -> None:
    seen = [one for report in reports for one in report["processes"]]
    surveys = [report["_runtimes"] for report in reports if "_runtimes" in report]
    sockets = {one["name"]: one["containerd"] for one in nodes if one.get("containerd")}
    if surveys and not sockets:
        sockets = {host: surveys[0]["default"]}
    shared = any(all(path in survey["foreign"] for survey in surveys) for path in sockets.values() if surveys)
    shared = shared or any(one.get("only_port_fits") and one["containerd"] in sockets.values() for one in seen)
    usable = any(survey["usable"] for survey in surveys)
    if nodes and surveys and not usable:
        found.unwatched.append(host)
    if listed or (nodes and usable):
        found.runtimes[host] = Runtime(sockets=sockets, exclusive=not shared)
    elif (
        usable and any(report.get("absent") for report in reports) and not any(one["kind"] == "manager" for one in seen)
    ):
        found.abandoned[host] = Runtime(sockets=sockets, exclusive=False)


def _to_watch(worker: ProcessFacts) -> Process:
    return Process(
        name=worker["name"], kind="worker", pprof_url=WORKER_PPROF, api_addresses=worker["api_addresses"] or []
    )
