# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List the processes to sample and profile, and how to find each of them."""

from __future__ import annotations

import os
import re

from ....module_utils.node.processes.identity import generated
from ....module_utils.node.processes.targets import WORKER_PPROF
from ....module_utils.node.processes.warren_nodes import ANY_HOST
from ..model import Locators, MonitoredProcess, ProfilerConfig, SamplerConfig
from .inventory import LOOPBACK, is_controller, machine_of
from .topology import ClusterTopology


def samplers(cluster: ClusterTopology) -> list[SamplerConfig]:
    """Return one sampler configuration per machine, for the `sampler` module.

    Hosts on the same machine, such as the sandbox's nodes or aliases of one address, share a sampler.
    """
    machines: dict[str, SamplerConfig] = {}
    folders: dict[str, str] = {}  # the cluster's folder on each machine

    def machine(host: str) -> tuple[SamplerConfig, str]:
        """Return (sampler, cluster folder) of a host's machine. The first call for a machine adds its sampler."""
        key = machine_of(cluster.around, host)
        if key not in machines:
            folders[key] = cluster.dir_on(host)
            machines[key] = {"host": host, "dir": f"{folders[key]}/runs/sampler", "processes": []}
        elif host == cluster.generator:
            machines[key]["host"] = host
        return machines[key], folders[key]

    def add(host: str, name: str, kind: str, locators: Locators) -> None:
        sampler, folder = machine(host)
        log = str(cluster.around.variables_of(name).get("warren_load_log_file") or f"{folder}/{name}/log")
        pid_file = f"{folder}/{name}/pid.json"
        sampler["processes"].append({"name": name, "kind": kind, "pid_file": pid_file, "log_file": log, **locators})

    def add_hollow(host: str, name: str) -> None:
        add(host, name, "other", {"stats_file": f"{machine(host)[1]}/{name}/stats.json"})

    for manager in cluster.managers:
        name, api = manager["name"], manager["api_address"]
        if cluster.endpoint:
            is_loopback = LOOPBACK.match(api)
            metrics_url = f"http://{'127.0.0.1' if is_loopback else api.rpartition(':')[0]}:9090/metrics"
            locators: Locators = _manager_match(api) if is_loopback else {}
            sampler, _folder = machine(cluster.generator)
            sampler["processes"].append({"name": name, "kind": "manager", "metrics_url": metrics_url, **locators})
        else:
            metrics_url = f"http://{manager['http_address']}/metrics"
            add(name, name, "manager", {"metrics_url": metrics_url, **_manager_match(api)})
    for host in cluster.workers:
        if host in cluster.hollow_hosts:  # exclude hollow workers from Warren's resource usage
            add_hollow(host, cluster.worker(host))
        else:
            add(host, cluster.worker(host), "worker", {"pprof_url": WORKER_PPROF, **_worker_match(cluster, host)})
    for name in cluster.apart:
        add_hollow(cluster.generator, name)
    for host, fleet in cluster.fleets.items():
        add_hollow(host, fleet["name"])
    machine(cluster.generator)  # always sample the load generator's machine, even if no node runs on it
    return list(machines.values())


def read_only_samplers(cluster: ClusterTopology) -> list[SamplerConfig]:
    """Return a sampler for each host that is listed beside an endpoint.

    The search is wide, because run/listed_hosts.py then checks which cluster each process belongs to. Behind a
    tunnel, for example, a manager may listen only on loopback.
    """
    by_host: dict[str, SamplerConfig] = {}
    api_addresses = [row["api_address"] for row in cluster.read_managers]
    usual_ports = [cluster.endpoint.rpartition(":")[2], "8080"]

    def add(host: str, name: str, kind: str, addresses: list[str], locators: Locators) -> None:
        if name == host and (log := cluster.around.variables_of(host).get("warren_load_log_file")):
            locators["log_file"] = str(log)
        locators["api_addresses"] = list(dict.fromkeys(addresses))
        sampler = by_host.setdefault(
            host, {"host": host, "dir": f"{cluster.dir_on(host)}/runs/sampler", "processes": []}
        )
        sampler["processes"].append({"name": name, "kind": kind, **locators})

    for manager in cluster.read_managers:
        host, addresses = manager["name"], [manager["api_address"]]
        if not cluster.around.variables_of(host).get("warren_load_api_address"):
            addresses += [
                f"{ip}:{port}" for ip in (addresses[0].rpartition(":")[0], "127.0.0.1") for port in usual_ports
            ]
        add(host, host, "manager", addresses, {"metrics_url": f"http://{manager['http_address']}/metrics"})
    ports = [*usual_ports, *(address.rpartition(":")[2] for address in api_addresses)]
    possible_addresses = [
        *api_addresses,
        cluster.endpoint,
        *(f"{ip}:{port}" for ip in (ANY_HOST, "127.0.0.1") for port in ports),
    ]
    for host in cluster.read_workers:
        name = f"{host}-worker" if host in by_host else host
        add(host, name, "worker", possible_addresses, {"pprof_url": WORKER_PPROF})
    return list(by_host.values())


def profilers(samplers: list[SamplerConfig]) -> list[ProfilerConfig]:
    """Return the processes that may serve profiles, grouped by machine, for the `profile` module."""
    machines: list[ProfilerConfig] = []
    for sampler in samplers:
        processes = [
            row.copy()
            for row in sampler["processes"]
            if row["kind"] in ("manager", "worker") and ("metrics_url" in row or "pprof_url" in row)
        ]
        for process in processes:
            process.pop("log_file", None)
        if processes:
            folder = f"{os.path.dirname(sampler['dir'])}/profiles"
            has_managers = any(row["kind"] == "manager" for row in processes)
            machines.append({"host": sampler["host"], "dir": folder, "processes": processes, "managers": has_managers})
    return machines


def shares_host(cluster: ClusterTopology, samplers: list[SamplerConfig]) -> bool:
    """Return whether the first generator shares a machine with a manager, including through network namespaces."""
    if cluster.endpoint:
        return bool(LOOPBACK.match(cluster.endpoint))
    sampler = next(row for row in samplers if row["host"] == cluster.generator)
    in_namespaces = any(map(cluster.around.is_namespace, cluster.hosts))
    beside_manager = any(row["kind"] == "manager" for row in sampler["processes"])
    return beside_manager or (in_namespaces and _on_controller(cluster, cluster.generator))


def colocated_extra_generators(cluster: ClusterTopology) -> list[str]:
    """Return the generators, other than the first, that share a machine with a manager."""
    surroundings, extra_generators = cluster.around, cluster.generators[1:]
    if cluster.endpoint or not extra_generators:
        return extra_generators if LOOPBACK.match(cluster.endpoint) else []
    machines = {machine_of(surroundings, host) for host in cluster.hosts}
    manager_on_controller = any(_on_controller(cluster, host) for host in cluster.hosts)
    return [
        host
        for host in extra_generators
        if machine_of(surroundings, host) in machines or (manager_on_controller and _on_controller(cluster, host))
    ]


def _on_controller(cluster: ClusterTopology, host: str) -> bool:
    return is_controller(cluster.around, host) or cluster.around.shares_kernel(host)


def node_processes(cluster: ClusterTopology, host: str) -> list[MonitoredProcess]:
    """Return the Warren node processes that run on ``host``, for the `host_info` module.

    In a sandbox, all nodes run on the load generator's host.
    """
    include_all_managers = cluster.sandbox or bool(cluster.endpoint)
    rows: list[MonitoredProcess] = [
        {"name": row["name"], "kind": "manager", **_manager_match(row["api_address"])}
        for row in cluster.managers
        if include_all_managers or row["name"] == host
    ]
    if host in cluster.hollow_hosts:
        rows.append({"name": cluster.worker(host), "kind": "other"})
    elif host in cluster.workers:
        rows.append({"name": cluster.worker(host), "kind": "worker", **_worker_match(cluster, host)})
    if host == cluster.generator:
        rows += [{"name": name, "kind": "other"} for name in cluster.apart]
    if host in cluster.fleets:
        rows.append({"name": cluster.fleets[host]["name"], "kind": "other"})
    return [{**row, "pid_file": f"{cluster.dir}/{row['name']}/pid.json"} for row in rows]


def _manager_match(api_address: str) -> Locators:
    """Return the locators of the manager with this API address.

    The modules use ``api_addresses``, unless a user's task replaces ``match``.
    """
    option_pattern = rf".* --api-addr[= ]{_listen_pattern(api_address)}(?!\S)"
    is_default_address = LOOPBACK.match(api_address) and api_address.endswith(":8080")
    address_pattern = rf"({option_pattern}|(?!.* --api-addr\b))" if is_default_address else option_pattern
    return {
        "match": generated(rf"^(\S*python\S* (-S )?)?\S*warren\S* (cluster init|manager join)\b{address_pattern}"),
        "listens": api_address,
        "api_addresses": [api_address],
    }


def _worker_match(cluster: ClusterTopology, host: str) -> Locators:
    """Return the locators of a worker on ``host`` that connects to one of the cluster's managers."""
    addresses = [row["api_address"] for row in cluster.managers]
    option_pattern = rf".* --manager[= ]({'|'.join(dict.fromkeys(map(_listen_pattern, addresses)))})(?!\S)"
    has_default_port = not addresses or any(address.endswith(":8080") for address in addresses)
    machine = machine_of(cluster.around, host)
    colocated_addresses = [
        row["api_address"] for row in cluster.managers if machine_of(cluster.around, row["name"]) == machine
    ]
    # A manager that the generator reaches on loopback has another address for the workers of other machines.
    wildcard_addresses = [
        f"{ANY_HOST}:{address.rpartition(':')[2]}"
        for address in addresses
        if LOOPBACK.match(address) and address not in colocated_addresses
    ]
    address_pattern = rf"({option_pattern}|(?!.* --manager[= ]))" if has_default_port else option_pattern
    return {
        "match": generated(rf"^\S*warren\S* worker start\b{address_pattern}"),
        # A worker can reach a manager on its own machine at any of that machine's addresses.
        "api_addresses": [
            *addresses,
            *wildcard_addresses,
            *(f"0.0.0.0:{address.rpartition(':')[2]}" for address in colocated_addresses),
        ],
    }


def _listen_pattern(address: str) -> str:
    """Return a regex that matches the addresses that a program reachable at ``address`` may be listening on.

    For a non-loopback address only the port is compared, because the host may be behind address translation.
    """
    host, _colon, port = address.rpartition(":")
    if LOOPBACK.match(address):
        return rf"({re.escape(host)}|localhost|0\.0\.0\.0|\[::\]|):{port}"
    return rf"(?!127\.|localhost|\[::1\])\S*:{port}"
