# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of Warren's nodes runs on which host, by what the hosts show. PRIVATE to the collection.

The inventory says only where to look. Its names need not be node ids, and its groups need not say who runs containers.
"""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Mapping, Sequence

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


def build(listed: Sequence[Sampler], reports: Mapping[str, HostReport], generator: str) -> NodeMap:
    """Correct the inventory's samplers with the results of module host_info, by host."""
    found = NodeMap()
    for sampler, own in _machines(listed, {host: one for host, one in reports.items() if "host" in one}, generator):
        _add_machine(found, sampler, own)
    return found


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


def _add_machine(found: NodeMap, sampler: Sampler, reports: list[HostReport]) -> None:
    host, expected = sampler["host"], {one["name"] for one in sampler["processes"]}
    listed_workers = [one["name"] for one in sampler["processes"] if one["kind"] == "worker"]
    # Several hosts may report one process. Its listed name wins.
    seen = sorted((one for report in reports for one in report["processes"]), key=lambda one: one["name"] in expected)
    nodes = list({one["pid"]: one for one in seen if runs_containers(one)}.values())
    # A hybrid manager, or a worker that was not expected, stands for a listed worker that was not found.
    absent = [name for name in listed_workers if all(one["name"] != name for one in nodes)]
    explained = absent[: sum(one["name"] not in listed_workers for one in nodes)]
    sampler["processes"] = [one for one in sampler["processes"] if one["name"] not in explained]
    sampler["processes"] += [_to_watch(one) for one in nodes if one["name"] not in expected]
    # The listed worker of a manager's host is HOST-worker, and these playbooks would give it the node id HOST.
    node_ids = {f"{name}-worker": name for name in expected}
    unseen = [node_ids.get(name, name) for name in absent if name not in explained]
    found.samplers.append(sampler)
    found.hosts |= dict.fromkeys([*map(node_id, nodes), *unseen], host)

    surveys = [report["_runtimes"] for report in reports if "_runtimes" in report]
    sockets = {one["name"]: one["containerd"] for one in nodes if one.get("containerd")}
    if surveys and not sockets:
        sockets = {host: surveys[0]["default"]}
    shared = any(all(path in survey["foreign"] for survey in surveys) for path in sockets.values() if surveys)
    usable = any(survey["usable"] for survey in surveys)
    if listed_workers or (nodes and usable):
        found.runtimes[host] = Runtime(sockets=sockets, exclusive=not shared)
    elif nodes:
        found.unwatched.append(host)
    elif usable and not any(one["kind"] == "manager" for one in seen):
        found.abandoned[host] = Runtime(sockets=sockets, exclusive=False)


def _to_watch(worker: ProcessFacts) -> Process:
    return Process(
        name=worker["name"], kind="worker", pprof_url=WORKER_PPROF, api_addresses=worker["api_addresses"] or []
    )
