# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive a cluster's name and nodes from the settings and the inventory."""

from __future__ import annotations

import os
import re
import typing as t
from pathlib import Path

from ....module_utils.api.known_defects import MANAGER_JOIN
from ....module_utils.node.network import manager_network
from ....module_utils.node.processes import isolation
from ....module_utils.node.state import state_folder
from ....module_utils.records import limits
from ....module_utils.text.untrusted import displayable_url
from ...ansible_glue.command_line import with_settings
from ...deploy.program_sources import ARCH_PLACEHOLDER, dialect_of, is_url
from ..fixed_defects import fixed_defects
from ..model import Fleet, ManagerConfig, RunningNode, Scale
from ..values import Public
from . import addresses, folders, sandbox_network, start_settings
from .inventory import HOLLOW_GROUP, LOOPBACK, SANDBOX_RANGE, Surroundings, is_controller, machine_of

# The preset cluster sizes from Warren's load testing guide. Each also sets the sandbox's default API dialect.
# In the dialect `containers`, the simulator's managers cannot join, so it is the default only for one-manager sizes.
SCALES: dict[str, Scale] = {
    "small": {"services": 50, "replicas": 3, "managers": 1, "workers": 2, "dialect": "containers"},
    "medium": {"services": 200, "replicas": 3, "managers": 3, "workers": 5, "dialect": "tasks"},
    "large": {"services": 1000, "replicas": 3, "managers": 3, "workers": 10, "dialect": "tasks"},
    "massive": {"services": 1000, "replicas": 10, "managers": 3, "workers": 100, "dialect": "tasks"},
    "custom": {"services": 50, "replicas": 3, "managers": 3, "workers": 10, "dialect": "tasks"},
}
HEAVY = ("medium", "large", "massive")
SIMULATOR = "simulator"  # the value of warren_load_binary that selects the simulator
WORDS = re.compile(r"[^A-Za-z0-9.-]+")
TLS_FILES = ("ca_file", "client_cert_file", "client_key_file")


class ClusterTopology:
    """A cluster as seen from one host.

    Node counts are taken from the first source that has them: the settings, the running sandbox, or the scale preset.
    """

    def __init__(self, public: Public, surroundings: Surroundings) -> None:
        # The order matters: each step uses earlier attributes, and errors are listed in the order of their discovery.
        self.public = public
        self.around = surroundings
        self.endpoint = addresses.read_endpoint(public)
        self.generator = (surroundings.groups.get("generators") or ["localhost"])[0]
        self.inventory = [] if self.endpoint else self._group("managers")
        # The embedded sandbox runs on loopback, or with real workers on namespace hosts, which count as other hosts.
        self.embedded: bool = public.get("sandbox") and not self.endpoint
        self.sandbox_range = self._sandbox_range()
        self.sandbox = self.embedded and not self.sandbox_range
        self.ours = self._is_ours()
        self.workers = self._worker_hosts()
        read_only_groups = self._read_only_groups()
        self.read_managers = [
            addresses.manager_addresses(public, surroundings, host, None, True)
            for host in read_only_groups.get("managers", [])
        ]
        self.read_workers = list(read_only_groups.get("workers", []))

        self.name = self._name()
        self.dir = folders.cluster_dir(public, surroundings, self.name)
        self.running = self._running_nodes()
        self.network_name = sandbox_network.name_for(self.dir_on(self.generator)) if self.embedded else ""
        directory = public.get("netns_directory")
        self.network = surroundings.network(directory, self.network_name, self.name) if self.embedded else None
        self.running_labels = self._labels()
        self.binary = self._binary()
        self.simulated = self.ours and not self.binary
        self.wants_real = self._wants_real_workers()
        self.at_start = start_settings.requested(
            public, sandbox=self.embedded and not self.wants_real, simulated=self.simulated
        )
        self.other_shape = list(self._other_shape())
        self._forget_replaced_sandbox()

        self.scale = self._scale()
        # A reproducer must try what a run would refuse or avoid if it assumed the defect.
        self.fixed = list(dict.fromkeys(filter(None, (*fixed_defects(public), surroundings.reproduces))))
        self._can_join = self._managers_can_join()
        self._start_dialect = self._dialect_to_start()
        self.single_manager = not self._can_join and self._start_dialect == "containers"
        self.default_managers: int = self.scale["managers"] if self.embedded else len(self.inventory)
        self.hosts = self.inventory[: self._manager_count()]
        self.dialect = self._dialect()
        self.tls_files = [name for name in TLS_FILES if public.get(name, "")]
        self.tls = self._tls()
        self.port_base = self._port_base()
        self.gateway = self._gateway()
        self.managers = self._managers()
        self.generators = self._generators()

        worker_count = self._worker_count()
        self.real_workers = _worker_names(worker_count) if self.wants_real else []
        self.hollow = 0 if self.sandbox_range else worker_count
        self.apart = self._standalone_workers()
        self.fleet_hosts = [] if self.embedded else self._group(HOLLOW_GROUP)
        self.fleets = self._fleets()
        self.kinds = self._worker_kinds()
        self.hollow_hosts = [host for host, kind in self.kinds.items() if kind == "hollow"]

        # These must not keep a cluster from being inspected or stopped.
        self.start_errors = [*self._join_errors(), *self._cpu_errors(), *self._tls_errors(), *self._process_errors()]
        public.errors += [*self._errors(), *self.start_errors]

    @property
    def why_one_manager(self) -> str:
        return "Simulated managers can join only in the dialect `tasks`." if self.simulated else MANAGER_JOIN.assumption

    def worker(self, host: str) -> str:
        """Return the name of a host's worker, which also names its folder. On a manager host it ends in `-worker`."""
        return f"{host}-worker" if host in self.hosts else host

    def fleet(self, host: str) -> Fleet:
        """Return a host's share of the hollow workers: their process name, first worker number and count."""
        name = "hollow-workers" if host == self.generator or not self.fleet_hosts else f"{host}-hollow-workers"
        if host not in self.fleet_hosts:
            return {"name": name, "first": 1, "count": 0 if self.fleet_hosts else self.hollow}
        host_index = self.fleet_hosts.index(host)
        per_host, remainder = divmod(self.hollow, len(self.fleet_hosts))
        return {
            "name": name,
            "first": 1 + host_index * per_host + min(host_index, remainder),
            "count": per_host + (host_index < remainder),
        }

    def dir_on(self, host: str) -> str:
        """Return the cluster's folder on a host."""
        return folders.cluster_dir_on(self.public, self.around, self.name, host)

    def notes(self) -> list[str]:
        """Return a note for the user if the default number of managers was reduced to suit the program."""
        if self.public.given("managers") is not None or self.default_managers <= 1 or not self.single_manager:
            return []
        return [f"Using 1 manager instead of {self.default_managers}. {self.why_one_manager}"]

    def _group(self, name: str) -> list[str]:
        return list(self.around.groups.get(name, []))

    def _sandbox_range(self) -> str:
        """Return the address range of the sandbox's namespace hosts, or "" if there are none."""
        if not (self.embedded and self.inventory):
            return ""
        return str(self.around.variables_of(self.inventory[0]).get(SANDBOX_RANGE, ""))

    def _is_ours(self) -> bool:
        """Return whether these playbooks start and stop the cluster."""
        return self.embedded or bool(self.public.get("binary") and not self.endpoint)

    def _worker_hosts(self) -> list[str]:
        return [] if self.endpoint or self.sandbox else self._group("workers")

    def _read_only_groups(self) -> t.Mapping[str, list[str]]:
        # With an endpoint, the listed hosts are only read. They are in no other list, so nothing acts on them.
        return self.around.groups if self.endpoint and not self.public.get("sandbox") else {}

    def _name(self) -> str:
        network = self.public.get("netns_name", "") if self.public.get("provider") == "netns" else ""
        name = "sandbox" if self.embedded else WORDS.sub("_", self.endpoint or next(iter(self.inventory), "")) or "none"
        if network and not (self.endpoint or self.embedded):
            name = f"netns-{network}"  # every netns network has a manager-1, so name the cluster after the network
        name = self.public.get("cluster", name)
        name_errors = list(folders.folder_name_errors(name, network, self.around))
        self.public.errors += name_errors
        return "none" if name_errors else name  # never build paths from an invalid name

    def _running_nodes(self) -> list[RunningNode]:
        """Return the sandbox's running nodes. Records an error if the state folder is unsafe."""
        try:
            if self.around.local and (refusal := self.around.unsafe(self.dir)):
                self.public.errors.append(refusal)
            elif self.embedded and self.around.local:
                return self.around.running(self.dir)
        except state_folder.StateFolderError as error:
            self.public.errors.append(str(error))
        return []

    def _labels(self) -> dict[str, str]:
        """Return the labels that record the settings with which the running sandbox was started."""
        all_labels = [node["labels"] for node in self.running]
        manager_labels: dict[str, str] = next((labels for labels in all_labels if labels.get("role") == "manager"), {})
        fleet_labels: dict[str, str] = next((labels for labels in all_labels if "workers" in labels), {})
        if self.network and self.network["labels"] and not manager_labels:
            return self.network["labels"] | {"workers": str(self.network["workers"])}
        fleet_keys = ("workers", "workers_apart", "heartbeats", "hollow_fixed")
        return manager_labels | {name: fleet_labels[name] for name in fleet_keys if name in fleet_labels}

    def _binary(self) -> str:
        """Return the program that was given, or else that of the running sandbox. Return "" for the simulator."""
        if self.endpoint:
            return ""  # we cannot know what a running cluster was started from
        if configured := self.public.get("binary"):
            return "" if configured == SIMULATOR else configured
        recorded_paths = (self.running_labels.get(label, "") for label in ("program", "binary"))
        # A clean-up also stops the nodes of a build that no longer exists.
        return next(
            (path for path in recorded_paths if path and (self.around.cleans_up or self.around.is_file(path))), ""
        )

    def _wants_real_workers(self) -> bool:
        """Return whether the sandbox is to have real workers. If the user does not say, it keeps those that it has."""
        if not (self.embedded and self.binary):
            return False
        kind = self.public.given("worker_kind")
        return kind == "real" or (kind is None and bool(self.network and self.network["labels"]))

    def _other_shape(self) -> t.Iterator[str]:
        """Yield a clause, "X instead of Y", for each way in which the running workers are not the requested ones."""
        if self.wants_real and self.running:
            yield "hollow workers instead of real ones"
        elif self._wants_workers_apart() and self._found_workers_apart() is False:
            yield "all workers in one process instead of one each"  # a fault could not hit just one of them
        if not (self.network and self.network["labels"]):
            return
        if not self.wants_real:
            yield "real workers instead of hollow ones"
        elif self.public.is_from_user("workers"):
            yield from start_settings.differences({"workers": str(self.public.get("workers"))}, self.running_labels)

    def _forget_replaced_sandbox(self) -> None:
        """Drop the running sandbox's labels if it is about to be replaced, so that it gives no defaults."""
        if not self.public.get("wipe"):
            return
        labels = self.running_labels
        if self.other_shape or any(start_settings.differences(self.at_start, labels)):
            # Stopping its workers still needs these.
            self.running_labels = {name: labels[name] for name in ("workers", "workers_apart") if name in labels}

    def _scale(self) -> Scale:
        """Return the scale preset, adjusted to the planned fault."""
        scale = SCALES[self.public.get("scale")]
        if self.around.cuts_power:
            return {**scale, "managers": 1}
        if self.public.get("fault_target") and self.embedded:
            # Electing a new leader after a fault takes three managers.
            return {**scale, "managers": max(3, scale["managers"]), "dialect": "tasks"}
        return scale

    def _managers_can_join(self) -> bool:
        if MANAGER_JOIN.id in self.fixed and not self.simulated:
            return True
        if self.public.get("wipe"):
            return False
        # A sandbox in which several managers run has shown that they can join.
        return sum(node["labels"].get("role") == "manager" for node in self.running) > 1

    def _dialect_to_start(self) -> str:
        """Return the dialect in which we start this cluster. It is "" if we do not, or do not know it yet."""
        if not self.ours:
            return ""
        dialect = self.public.get("dialect")
        if dialect == "auto" and self.binary:
            downloads = Path(folders.downloads_dir(self.public, self.around))
            dialect = self._detected_dialect() or dialect_of(self.binary, self.public.given("binary_sha256"), downloads)
        return "" if dialect == "auto" else str(dialect)

    def _cpu_errors(self) -> t.Iterator[str]:
        """Yield an error if the machine has too few CPUs for the real managers that a new sandbox gets by default.

        Every real manager runs the scheduler's scans, which take most of a CPU at the `medium` scale and above.
        """
        cpus = self.around.cpus if is_controller(self.around, self.generator) else None
        scale, count = self.public.get("scale"), len(self.hosts)
        is_chosen = self.public.given("managers") is not None or "managers" in self.running_labels
        is_heavy = scale in HEAVY and not self.public.get("fault_target")
        is_real_sandbox = self.embedded and self.binary and self._start_dialect
        if is_real_sandbox and is_heavy and not is_chosen and cpus and cpus < count:
            yield (
                f"The scale {scale} has {count} managers, each of which needs a CPU, and this machine has {cpus:g}: "
                f"use a larger machine, set warren_load_managers={count} to start them anyway, or test with one:\n"
                + with_settings(warren_load_managers="1")
            )

    def _detected_dialect(self) -> str:
        """Return the API dialect that the `binary` role detected on the first manager, or "" if it has not run yet."""
        program = self.around.variables_of(self.inventory[0]).get("binary_program") if self.inventory else None
        return str(program.get("dialect", "")) if isinstance(program, t.Mapping) else ""

    def _manager_count(self) -> int:
        available = len(self.inventory)
        if not self.ours:
            return available
        default = int(self.running_labels.get("managers", 1 if self.single_manager else self.default_managers))
        count = self.public.get("managers", max(1, default))
        if count > available > 0:
            possible_counts = (
                "1" if self.single_manager or available < 3 else "1 or 3" if available < 5 else "1, 3 or 5"
            )
            self.public.errors.append(
                f"warren_load_managers is {count}, but the inventory has {available} managers: "
                f"ask for {possible_counts}."
            )
        return count

    def _dialect(self) -> str:
        dialect = self.public.get("dialect")
        if dialect != "auto" or not self.ours:
            return dialect
        if self.binary:
            return self.running_labels.get("dialect", self._detected_dialect() or "auto")
        return self.running_labels.get("dialect", "tasks" if len(self.hosts) > 1 else self.scale["dialect"])

    def _tls(self) -> str:
        tls = self.public.get("tls")
        if tls != "auto":
            return tls
        if self.ours and self.dialect != "auto":
            return "tls" if self.dialect == "containers" else "plaintext"
        return "tls" if self.tls_files else "auto"

    def _tls_errors(self) -> t.Iterator[str]:
        if self.tls_files and self.tls == "plaintext":
            asked = self.public.get("tls") == "plaintext"
            reason = "warren_load_tls is plaintext" if asked else "this cluster has the dialect `tasks`, which has none"
            yield f"warren_load_{self.tls_files[0]} implies TLS, but {reason}: leave out the CA and certificate files."

    def _port_base(self) -> int:
        maximum = 65536 - addresses.PORTS_PER_NODE * max(5, len(self.hosts))
        default = self.running_labels.get("port_base", self._free_port_base())
        return int(self.public.get("port_base", default, maximum=maximum))

    def _free_port_base(self) -> str | None:
        """Return the first of the free ports that were found for a new sandbox, if any."""
        if not self.sandbox or self.running_labels:
            return None
        port_base = self.around.variables_of(self.generator).get("bring_up_port_base")
        return None if port_base is None else str(port_base)

    def _gateway(self) -> str:
        """Return this machine's address in the network of the sandbox's managers, or "" if they are on loopback."""
        if not (self.sandbox and self.binary):
            return ""
        if "role" in self.running_labels:
            return self.running_labels.get(isolation.GATEWAY_LABEL, "")
        return str(self.around.variables_of(self.generator).get("load_gateway", ""))

    def _managers(self) -> list[ManagerConfig]:
        if self.endpoint:
            return [{"name": self.endpoint, "api_address": self.endpoint, "raft_address": None, "http_address": None}]
        return [self._manager(host, index) for index, host in enumerate(self.hosts)]

    def _manager(self, host: str, index: int) -> ManagerConfig:
        port = self.port_base + addresses.PORTS_PER_NODE * index if self.sandbox else None
        ip = manager_network.address(self.gateway, index) if self.gateway else ""
        return addresses.manager_addresses(self.public, self.around, host, port, bool(self.binary), ip)

    def _generators(self) -> list[str]:
        """Return the load generator hosts that can reach the managers.

        A manager on loopback, or in a namespace of the sandbox, is reachable only from the first generator's machine.
        """
        surroundings = self.around
        left_out = list(surroundings.groups.get("warren_load_companions", ()))
        # The Lima inventory lists managers as fallback generators. Do not use them if a dedicated generator exists.
        if self.generator not in self.inventory:
            left_out += self.inventory
        extra_generators = [host for host in surroundings.groups.get("generators", [])[1:] if host not in left_out]
        if extra_generators and (self.gateway or any(LOOPBACK.match(row["api_address"]) for row in self.managers)):
            extra_generators = [
                host
                for host in extra_generators
                if machine_of(surroundings, host) == machine_of(surroundings, self.generator)
            ]
        return [self.generator, *extra_generators]

    def _worker_count(self) -> int:
        default = self.running_labels.get("workers", self.scale["workers"]) if self.embedded else 0
        return int(self.public.get("workers", default))

    def _standalone_workers(self) -> list[str]:
        """Return the names of the sandbox's hollow workers if each has its own process, or else an empty list.

        Separate processes allow a fault to hit a single worker.
        """
        if self.wants_real:
            return []
        running_apart = self._found_workers_apart()
        apart = self._wants_workers_apart() if running_apart is None else running_apart
        return _worker_names(self.hollow) if apart else []

    def _wants_workers_apart(self) -> bool:
        return self.sandbox and self.public.get("fault_target") == "worker"

    def _found_workers_apart(self) -> bool | None:
        """Return whether each running hollow worker has its own process, or None if none runs."""
        return (
            self.running_labels.get("workers_apart") == "yes"
            if self.running and "workers" in self.running_labels
            else None
        )

    def _fleets(self) -> dict[str, Fleet]:
        """Return each host's share of the hollow workers: their process name, first worker number and count."""
        hosts = [] if self.apart else self.fleet_hosts or [self.generator]
        return {host: fleet for host in hosts if (fleet := self.fleet(host))["count"]}

    def _worker_kinds(self) -> dict[str, str]:
        """Return the kind of worker that these playbooks start on each host, or that they started there earlier."""
        if not self.ours:
            return {host: "hollow" for host in self.workers if host in self.around.found_hollow}
        return {host: self._worker_kind(host) for host in self.workers}

    def _worker_kind(self, host: str) -> str:
        if self.simulated:
            return "hollow"
        if self.sandbox_range:
            return "real"
        return str(self.around.variables_of(host).get("warren_load_worker_kind") or self.public.get("worker_kind"))

    def _errors(self) -> t.Iterator[str]:
        if not self.managers and self.public.get("provider"):
            yield (
                "None of this inventory's managers exists: create the hosts with hosts-up, or list them with "
                "hosts-list."
            )
        elif not self.managers:
            yield (
                "There is no cluster to test: give the API address of a manager with "
                "-e warren_load_endpoint=host:port, or an inventory with hosts in the group managers."
            )
        if not self.ours or self.around.cleans_up:
            return
        binary = self.binary
        if binary and not (
            is_url(binary) or ARCH_PLACEHOLDER in binary or self.around.is_file(os.path.expanduser(binary))
        ):
            yield (
                f"warren_load_binary is {displayable_url(binary)!r}, which is not a file on the controller: "
                "give the path of a Warren program, or "
                f"{'leave it out' if self.embedded else f'say {SIMULATOR}'} to use the simulator."
            )
        if self.wants_real and not (self.real_workers or self.around.hybrid):
            yield "warren_load_workers is 0, but warren_load_worker_kind is real: ask for at least one worker."
        if self.sandbox_range and self.public.given("worker_kind") == "hollow":
            yield "The sandbox of this playbook has real workers: test hollow ones with another ansible-playbook."
        if not self.sandbox:
            yield from addresses.raft_hostname_errors(self.around, self.hosts)
        if self.simulated and not self.sandbox and not all(map(self.around.shares_kernel, self.hosts)):
            yield (
                "warren_load_binary is simulator, but the simulator runs only in the sandbox and in network "
                "namespaces: give the path of a Warren program for other hosts."
            )

    def _process_errors(self) -> list[str]:
        reason = "that are real" if self.wants_real else "that a fault can hit"
        count, things = len(self.real_workers or self.apart), f"processes, one for each of the workers {reason}"
        return limits.excess("warren_load_workers", count, things, limits.MAX_WORKER_PROCESSES, "ask for fewer")

    def _join_errors(self) -> t.Iterator[str]:
        if (
            self.ours
            and (self.single_manager or self.dialect == "containers")
            and len(self.hosts) > 1
            and not self._can_join
        ):
            yield (
                f"A cluster of {len(self.hosts)} managers cannot be started, because a failed join can cost the first "
                f"manager its quorum: set warren_load_managers=1. {self.why_one_manager}"
            )


def _worker_names(count: int) -> list[str]:
    return [f"worker-{number + 1}" for number in range(count)]
