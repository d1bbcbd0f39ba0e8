# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the result of the `cluster` lookup plugin.

This module does not access Ansible or the file system itself. The plugin passes in data and callbacks for that.
"""

from __future__ import annotations

import os
import typing as t
from dataclasses import replace

from ...module_utils.api.known_defects import OF_HOLLOW_WORKERS, OF_THE_SIMULATOR, hollow_repairs
from ...module_utils.files import ISSUED_CERTIFICATE
from ...module_utils.text.untrusted import displayable_url
from . import fault_plans, load_plan, power_loss
from .cluster import access, folders, inventory, processes
from .cluster.addresses import MANAGER_ADDRESS_SETTINGS
from .cluster.folders import path_setting
from .cluster.inventory import Surroundings
from .cluster.topology import WORDS, ClusterTopology
from .declarations import HOST_CREATION, PER_HOST, SETTINGS, Setting
from .declared import Declared
from .fixed_defects import fixed_defects
from .model import (
    ApiSettings,
    FaultPlan,
    HostSettings,
    LoadSettings,
    ManagerConfig,
    MonitoringSettings,
    NodeSettings,
    PathSettings,
    SamplerConfig,
    SandboxNetwork,
    Settings,
)
from .values import Public

# The settings that derive() copies into its result. A derived value of the same name takes precedence.
PASS_THROUGH = [name for name in SETTINGS if name not in HOST_CREATION | PER_HOST]
SLEEP_IMAGE = "sleep-image.tar"  # what a sandbox with real workers runs if the user gives no archive
MIN_FAULT_CONCURRENCY = 16  # minimum concurrency of creates in a fault run
DEFECT_NUMBER = Setting("", "The number of a simulated defect.", "number", maximum=100_000)
OWNER_MARKS = {"lima": "lima_owner", "aws": "warren_load_host_id", "hetzner": "warren_load_host_id"}
SIMULATED = "Simulated managers have no profiles: to profile a real Warren, give its path in warren_load_binary."


def derive(public: Public, surroundings: Surroundings) -> Settings:
    """Return all settings that the roles and playbooks read. Invalid settings are reported under the `errors` key."""
    cluster = ClusterTopology(public, surroundings)
    # Skip port_base, which ClusterTopology has already parsed because its maximum depends on the cluster.
    declared = t.cast(Declared, {name: public.get(name) for name in PASS_THROUGH if name != "port_base"})
    declared["repairs"], declared["fixed"] = _repairs(cluster), cluster.fixed
    declared["heartbeats"] = public.get("heartbeats", cluster.running_labels.get("heartbeats"))
    declared["access_from"] = access.networks(public)
    _check_defect_numbers(public, declared["defects"])
    settings: Settings = {
        **declared,
        **_nodes(cluster),
        **_hosts(cluster),
        **_folders(cluster),
        **_connection(cluster),
        **(monitoring := _processes(cluster)),
        **_load(cluster, monitoring["samplers"]),
        "judged_fixed": [] if surroundings.is_base else fixed_defects(public),
        "_reproduces": surroundings.reproduces,
        "_flags": {},
        "_notes": cluster.notes() + _idle_repair_notes(cluster, declared["repairs"]),
        "_start_errors": cluster.start_errors,
        "_at_start": cluster.at_start,
        "_other_shape": cluster.other_shape,
        "_admits_all": declared["access_from"] == access.EVERYWHERE,
        "_cuts_power": surroundings.cuts_power,
        "_embedded": cluster.embedded,
        "_hybrid": surroundings.hybrid,
        "_managers_wanted": cluster.default_managers,
        "_network": _network(cluster),
        "_gateway": cluster.gateway,
        "_given_addresses": [
            name
            for name in MANAGER_ADDRESS_SETTINGS
            if cluster.sandbox
            and any(surroundings.variables_of(host).get(f"warren_load_{name}") for host in cluster.hosts)
        ],
        "errors": list(dict.fromkeys(public.errors)),
    }
    settings["_flags"] = node_flags(settings)
    return settings


def _network(cluster: ClusterTopology) -> SandboxNetwork:
    existing = cluster.network
    labels = existing["labels"] if existing else {}
    return {
        "name": cluster.network_name,
        "directory": cluster.public.get("netns_directory"),
        "range": cluster.sandbox_range or (existing["range"] if existing else ""),
        "workers": cluster.real_workers,
        "in_inventory": bool(cluster.sandbox_range),
        "exists": existing is not None,
        "running": bool(labels),
        "kept": bool(labels) and labels.get("run") != "yes",
    }


def _repairs(cluster: ClusterTopology) -> list[str]:
    """Return the repairs that were given, or else those of the running sandbox. Records an error for unknown ones."""
    requested, valid_names = cluster.public.get("repairs"), sorted({*OF_THE_SIMULATOR, *OF_HOLLOW_WORKERS})
    if not set(requested) <= set(valid_names):
        cluster.public.record_invalid(
            "repairs", cluster.public.given("repairs"), f"choose from {', '.join(valid_names)}"
        )
    return requested or [name for name in cluster.running_labels.get("repairs", "").split(",") if name]


def _check_defect_numbers(public: Public, defects: list[str]) -> None:
    """Record an error for each NAME=NUMBER whose number is out of range. The simulator checks the names."""
    for defect in (defect for defect in defects if "=" in defect):
        try:
            DEFECT_NUMBER.parse(defect.partition("=")[2])
        except ValueError:
            public.record_invalid("defects", defect, f"end it with a number from 0 to {DEFECT_NUMBER.limit}")


def _idle_repair_notes(cluster: ClusterTopology, repairs: list[str]) -> list[str]:
    """Return a note if only the workers' repairs can take effect. If none can, the whole setting counts as unused."""
    idle_repairs = [] if cluster.simulated else [name for name in repairs if name in OF_THE_SIMULATOR]
    if not idle_repairs or not set(repairs) & set(OF_HOLLOW_WORKERS):
        return []
    return [f"In warren_load_repairs, {' and '.join(idle_repairs)} can have no effect: the managers are not simulated."]


def _nodes(cluster: ClusterTopology) -> NodeSettings:
    public, surroundings = cluster.public, cluster.around
    rate = public.get("memory_profile_rate")
    source = public.get("binary") or cluster.running_labels.get("binary", "")
    return {
        "name": cluster.name,
        "sandbox": cluster.sandbox,
        "ours": cluster.ours,
        "binary": cluster.binary,
        "simulated": cluster.simulated,
        "generator": cluster.generator,
        "running": cluster.running,
        "found": cluster.running_labels,
        "hollow_hosts": cluster.hollow_hosts,
        "generators": cluster.generators,
        "program": os.path.basename(displayable_url(source if cluster.binary else "")) or "warren",
        "environment": {"GODEBUG": f"memprofilerate={rate}"} if rate else {},
        "kept_nodes": [node["node"] for node in cluster.running if node["labels"].get("run", "") != "yes"],
        "lost_nodes": surroundings.lost(cluster.dir) if cluster.sandbox and not cluster.running_labels else [],
        "running_managers": [node["node"] for node in cluster.running if node["labels"].get("role") == "manager"],
        "hollow_workers": cluster.hollow,
        "workers_apart": cluster.apart,
        "fleet_hosts": cluster.fleet_hosts,
        "fleets": cluster.fleets,
        "fleet": cluster.fleet(surroundings.host),
        # Outside the sandbox, hollow workers get their own name prefix, so they cannot replace a real worker's record.
        "hollow_prefix": "worker-" if cluster.sandbox else "wl-hollow-",
    }


def _hosts(cluster: ClusterTopology) -> HostSettings:
    public, surroundings = cluster.public, cluster.around
    # Cloud hosts created by the hosts-up playbook are marked with the variable warren_load_host_id.
    # Lima VMs created by hosts-up are marked with lima_owner, because the Lima inventory also lists other VMs.
    owner_variable = OWNER_MARKS.get(public.get("provider"))
    created_by_us = bool(owner_variable and surroundings.variables_of(surroundings.host).get(owner_variable))
    remote_hosts = inventory.hosts_to_check(surroundings, include_root=True)
    # The nodes of an externally managed cluster need no root access, because we only read their memory usage.
    root_hosts = inventory.hosts_to_check(surroundings) if cluster.ours else [cluster.generator]
    return {
        "local": surroundings.local,
        "logins": remote_hosts,
        "refusals": list(inventory.login_errors(surroundings, root_hosts)),
        # The run's lock is stored on a manager host, where all controllers can see it even if Warren is down.
        # lock_host is empty if the inventory has no manager host that we log in to.
        "lock_host": "" if cluster.embedded else next(iter(cluster.inventory), ""),
        "_own_vms": [host for host in remote_hosts if surroundings.variables_of(host).get(OWNER_MARKS["lima"])],
        "_exposed": access.exposed_managers(cluster),
        "manager_hosts": cluster.hosts,
        "worker_hosts": cluster.workers,
        "workers_to_spare": int(len(cluster.workers or cluster.read_workers) * public.get("missing_workers") / 100),
        "worker_kind": cluster.kinds.get(surroundings.host, ""),
        "install_runtime": public.get("install_runtime", created_by_us),
        "python": str(
            surroundings.variables_of(cluster.generator).get("generator_python") or surroundings.playbook_python
        ),
    }


def _folders(cluster: ClusterTopology) -> PathSettings:
    public, surroundings = cluster.public, cluster.around
    controller = replace(surroundings, local=True)  # the controller's paths, whichever host runs the lookup
    state_dir, controller_state = folders.state_dir(public, surroundings), folders.state_dir(public, controller)
    controller_dir = folders.cluster_dir(public, controller, cluster.name)
    sees_controller = surroundings.local or surroundings.is_namespace(surroundings.host)
    # Hollow workers in network namespaces use the generator's Python, but cannot see the generator's state folder.
    # Use the libraries in the controller's state folder on every host that can see the controller's files.
    libraries_dir = f"{controller_state if sees_controller else state_dir}/libraries"
    first_manager = next(iter(cluster.inventory), surroundings.host)
    wheels = path_setting(public, surroundings, "wheels")
    if wheels and not surroundings.is_folder(wheels):
        public.errors.append(
            f"warren_load_wheels is {wheels}, which is not a folder on the controller: give a folder of "
            "wheels, or leave it out."
        )
        wheels = ""
    return {
        "wheels": wheels,
        "image_archive": path_setting(public, surroundings, "image_archive")
        or (f"{controller_dir}/{SLEEP_IMAGE}" if cluster.sandbox_range else ""),
        "objectives_file": path_setting(public, surroundings, "objectives_file"),
        "services_file": path_setting(public, surroundings, "services_file"),
        "results_dir": path_setting(public, surroundings, "results_dir") or surroundings.results_home,
        "controller_dir": controller_dir,
        "programs_dir": folders.downloads_dir(public, surroundings),
        "packed_dir": f"{controller_state}/packed",
        "state_dir": state_dir,
        "libraries_dir": libraries_dir,
        "dir": cluster.dir,
        "node_dir": f"{cluster.dir}/{surroundings.host}",
        # Several generators may be aliases of one machine, so each needs its own folder.
        "shares_dir": f"{cluster.dir}/share-{WORDS.sub('_', surroundings.host)}",
        "first_manager_dir": f"{cluster.dir_on(first_manager)}/{first_manager}",
        "worker_dir": f"{cluster.dir}/{cluster.worker(surroundings.host)}",
        "lock_file": f"{cluster.dir}/locks/{cluster.name}.json",
        "simulator": f"{controller_dir if sees_controller else cluster.dir}/warren-simulator.pyz",
        # Skip cryptography on remote hosts: only simulated managers need it, and they never run remotely.
        "requirements": [
            library
            for library in surroundings.requirements
            if sees_controller or not library.startswith("cryptography")
        ],
    }


def _connection(cluster: ClusterTopology) -> ApiSettings:
    public, managers = cluster.public, cluster.managers
    # Make TLS paths on the controller absolute, because modules run in the playbook's folder and not in the user's.
    path_context = cluster.around if inventory.is_controller(cluster.around, cluster.generator) else None
    ca_file = given_ca_file = path_setting(public, path_context, "ca_file")
    cert_file = path_setting(public, path_context, "client_cert_file")
    key_file = path_setting(public, path_context, "client_key_file")
    if cluster.tls != "plaintext" and cluster.hosts:
        folder = cluster.dir_on(cluster.generator)
        # Keep the files in the controller's folder, so that hollow workers in other namespaces can read them.
        if cluster.around.is_namespace(cluster.generator):
            folder = folders.cluster_dir(public, replace(cluster.around, local=True), cluster.name)
        if cluster.ours:  # it makes its own CA, whose certificate must not overwrite a file of the user
            ca_file = _sandbox_ca(cluster) if cluster.sandbox else f"{folder}/ca.crt"
        # Without warren_load_binary, the cluster may still be one that an earlier playbook started.
        if not (cert_file or key_file):
            cert_file = key_file = f"{folder}/{ISSUED_CERTIFICATE}"
    files = {"ca_file": ca_file, "client_cert_file": cert_file, "client_key_file": key_file}
    return {
        "ca_file": ca_file,
        "client_cert_file": cert_file,
        "client_key_file": key_file,
        "_given_ca_file": given_ca_file,
        "_issued_name": ISSUED_CERTIFICATE,
        "dialect": cluster.dialect,
        "tls": cluster.tls,
        "port_base": cluster.port_base,
        "managers": managers,
        "me": next((row for row in managers if row["name"] == cluster.around.host), t.cast(ManagerConfig, {})),
        # Maps Raft to API addresses, so that hollow workers can follow a redirect to the leader.
        "raft_map": ",".join(f"{row['raft_address']}={row['api_address']}" for row in managers if row["raft_address"]),
        "connection": {
            "managers": [{key: value for key, value in row.items() if key != "http_address"} for row in managers],
            "dialect": cluster.dialect,
            "tls": cluster.tls,
            **{name: path or None for name, path in files.items()},
            **{name: public.get(name) for name in ("tls_name", "follow_unlisted")},
            "pin_file": f"{cluster.dir}/pin",
        },
    }


def _sandbox_ca(cluster: ClusterTopology) -> str:
    """Return the first manager's copy of the CA certificate, or a running manager's if that one was wiped."""
    names = [cluster.hosts[0], *(node["node"] for node in cluster.running if node["node"] in cluster.hosts)]
    ca_paths = [f"{cluster.dir}/{name}/home/.warren/certs/manager-{name}/ca.crt" for name in names]
    return next(filter(cluster.around.is_file, ca_paths), ca_paths[0])


def _processes(cluster: ClusterTopology) -> MonitoringSettings:
    samplers = processes.samplers(cluster)
    shares_host = processes.shares_host(cluster, samplers)
    first_generator = [cluster.generator] if shares_host else []
    return {
        "samplers": samplers,
        "shares_host": shares_host,
        "generators_beside_managers": first_generator + processes.colocated_extra_generators(cluster),
        "container_hosts": [
            sampler["host"] for sampler in samplers if any(row["kind"] == "worker" for row in sampler["processes"])
        ],
        "profilers": [] if cluster.simulated else processes.profilers(samplers),
        "profile_note": SIMULATED if cluster.simulated else "",
        "_read_only": processes.read_only_samplers(cluster),
        "node_processes": processes.node_processes(cluster, cluster.around.host),
    }


def _load(cluster: ClusterTopology, samplers: list[SamplerConfig]) -> LoadSettings:
    public, earlier_error_count = cluster.public, len(cluster.public.errors)
    size = load_plan.workload(cluster)
    clock_factor = float(public.get("clock_factor", cluster.running_labels.get("clock_factor")))
    fault = _fault(cluster, samplers, size["services"])
    rate, concurrency = public.get("create_rate"), public.get("create_concurrency")
    # In a run with a fault, spread the creates over the fault's duration, and send them concurrently as some may hang.
    if fault:
        rate, concurrency = fault["create_rate"], max(concurrency, MIN_FAULT_CONCURRENCY)
    load: LoadSettings = {
        **size,
        **load_plan.deadlines(public, size["services"], size["containers"], rate),
        **load_plan.hold_plan(public, size["services"]),
        **load_plan.latency_plan(public, public.get("scale"), clock_factor if cluster.simulated else 1.0),
        "latency_methods": load_plan.methods(public),
        "clock_factor": clock_factor,
        "fault": fault or t.cast(FaultPlan, {}),
        "create_rate": rate,
        "create_concurrency": concurrency,
        "pull_before": public.get("image_pull") == "before",
        "keep_left": public.get("left_containers") == "keep",
        "remove_orphans": public.get("orphans") == "remove",
    }
    if not cluster.around.plans_load:  # such a playbook gets only some of a load's settings, such as its scale
        del public.errors[earlier_error_count:]
    return load


def _fault(cluster: ClusterTopology, samplers: list[SamplerConfig], services: int) -> FaultPlan | None:
    public, role = cluster.public, cluster.public.get("fault_target")
    if not role:
        return None
    nodes, node_count = {host: host for host in cluster.hosts}, len(cluster.hosts)
    if role == "worker":
        nodes = {cluster.worker(host): host for host in cluster.workers} | {name: name for name in cluster.apart}
        node_count = len(cluster.workers) or cluster.hollow
    rate = public.get("create_rate")
    earlier_errors = set(public.errors)
    why_one_manager = cluster.why_one_manager if cluster.single_manager else ""
    # A manager's host may run workers that the inventory does not list.
    known_count = node_count if node_count or cluster.ours else None
    fault = fault_plans.fault_plan(public, role, known_count, services, rate, cluster.endpoint, why_one_manager)
    fault = power_loss.final_unless_restartable(fault, cluster.fixed)
    fault["own_kernel"] = [row["host"] for row in samplers if not cluster.around.shares_kernel(row["host"])]
    fault["candidates"] = [] if cluster.endpoint else fault_plans.candidates(fault, samplers, nodes, cluster.managers)
    public.errors.extend(fault_plans.restart_errors(fault, cluster.fixed, node_count, simulated=cluster.simulated))
    # Refuse a fault that also hits the generator's host, except in the sandbox, where all nodes share that host.
    if not cluster.sandbox:
        public.errors.extend(fault_plans.generator_host_errors(fault, cluster.generator))
    elif cluster.binary and role == "worker" and fault["kind"] in ("cut", "packet_loss"):
        public.errors.append(
            f"Fault `{fault['kind']}` needs separate hosts, which the sandbox's hollow workers lack: set "
            "warren_load_worker_kind to `real`, or warren_load_fault to `pause`."
        )
    cluster.start_errors += [error for error in public.errors if error not in earlier_errors]
    return fault


def node_flags(facts: Settings) -> dict[str, list[str]]:
    """Return the command-line flags that the settings add for a simulated manager and for hollow workers."""
    shared_flags = ["--dialect", facts["dialect"], "--clock-factor", f"{facts['clock_factor']}"]
    manager_flags = ["--manager-only"] if facts["dialect"] == "containers" else []
    manager_flags += [*shared_flags, "--costs", facts["costs"]]
    manager_flags += [word for name in facts["defects"] for word in ("--defect", name)]
    manager_flags += [word for name in facts["repairs"] if name not in OF_HOLLOW_WORKERS for word in ("--repair", name)]
    hollow_flags = [*shared_flags, "--heartbeats", facts["heartbeats"], "--server-name", facts["tls_name"]]
    hollow_flags += [word for name in hollow_repairs(facts["repairs"], facts["fixed"]) for word in ("--repair", name)]
    # Nothing really runs in the sandbox or on the simulator, so hollow workers take any service there.
    hollow_flags += [] if facts["sandbox"] or facts["simulated"] else ["--load-only"]
    hollow_flags += ["--managers", facts["raft_map"]] if facts["raft_map"] else []
    hollow_flags += ["--plaintext"] if facts["tls"] == "plaintext" else []
    hollow_flags += ["--tls"] if facts["tls"] == "tls" and not facts["ca_file"] else []  # --ca-file implies it
    # These are for hollow workers that see the generator's files.
    files = {"--client-cert-file": facts["client_cert_file"], "--client-key-file": facts["client_key_file"]}
    client_flags = [word for flag, path in files.items() if path for word in (flag, path)]
    return {"manager": manager_flags, "hollow": hollow_flags, "client": client_flags}
