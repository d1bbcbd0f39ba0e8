# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates and removes the folders, namespaces and links that make up a network of simulated hosts."""

from __future__ import annotations

import contextlib
import fcntl
import ipaddress
import json
import os
import shutil
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from ..state import state_folder
from ..system import namespaces, process_table
from . import iproute
from .cgroups import cgroup_mounts, make_cgroup, remove_cgroups
from .ip_ranges import AUTO, DEFAULT_RANGES, assign_addresses, find_conflict, reserve_free_range
from .model import HostChanges, NetnsError, Network, NetworkSpec, SimulatedHost, check_owner, read

CONTAINERD_ROOT = "/var/lib/containerd"
# Each simulated host has a private copy of these folders, and shares all other folders with the machine.
# /tmp is not made private, because programs and Python interpreters that the hosts need may be there.
# The private folders include the state folder, in which the Ansible roles store a node's files.
PRIVATE_FOLDERS = ("/run", CONTAINERD_ROOT, "/var/lib/warren", state_folder.NAMESPACE_STATE_DIR)
# Each host holds a shared lock on this folder, so that nobody removes its mount points, which would detach its mounts.
# Unlike the host's processes, the lock is visible from other pid namespaces.
MOUNT_LOCK = "/var/lib"
SWITCH = "switch"
BRIDGE = "br0"
CONTROLLER = "controller"  # the name of this machine in each host's /etc/hosts


def hosts_file(network: Network) -> str:
    """Return the content of /etc/hosts for the network's hosts."""
    lines = ["127.0.0.1 localhost", "::1 localhost ip6-localhost", f"{network.gateway} {CONTROLLER}"]
    return "\n".join([*lines, *(f"{host.address} {host.name}" for host in network.hosts.values())]) + "\n"


@contextlib.contextmanager
def _mount_lock(operation: int) -> Iterator[int]:
    handle = os.open(MOUNT_LOCK, os.O_RDONLY)
    try:
        fcntl.flock(handle, operation)
        yield handle
    finally:
        os.close(handle)


class NetworkResources:
    """Manages one network's folder, namespaces and links. The caller must hold the lock on ``directory``."""

    def __init__(self, directory: str, name: str) -> None:
        self.directory = directory
        self.name = name
        self.folder = os.path.join(directory, name)
        self.interface = f"wl-{name}"
        self.mount_dirs_file = os.path.join(directory, "mountpoints.json")

    def find_holder_pids(self) -> dict[str, int]:
        """Return the pids of the processes that keep this network's namespaces alive.

        The keys are the host names, and "switch" for the namespace that contains the bridge.
        """
        prefix = self.folder + "/"
        return {label[len(prefix) :]: pid for label, pid in namespaces.find_holder_pids(prefix).items()}

    def plan_network(self, spec: NetworkSpec) -> Network:
        """Load the saved network, or start a new record, and add the requested hosts to it in memory.

        Raises NetnsError if the request conflicts with an existing network, interface or route.
        """
        network = read(self.directory, self.name)
        if network:
            check_owner(network, spec.owner, self.name)
        interfaces, routes = iproute.ip_json("address"), iproute.ip_json("route", "show", "table", "all")
        if spec.range == AUTO:
            cidr = network.range if network else reserve_free_range(interfaces, routes, self.interface)
            spec = replace(spec, range=cidr or DEFAULT_RANGES[0])
        if network and network.range != spec.range:
            raise NetnsError(
                f"warren_load_netns_range is {spec.range}, but the existing hosts use {network.range}: take them "
                "down first (playbook hosts-down), or leave the range as it is."
            )
        conflict = find_conflict(spec.range, interfaces, routes, self.interface)
        if conflict:
            raise NetnsError(
                f"warren_load_netns_range is {spec.range}, which {conflict} uses on this machine: choose another range."
            )
        if network is None:
            if iproute.ip_json("link", "show", "dev", self.interface, may_fail=True):
                raise NetnsError(
                    f"Interface {self.interface} exists but does not belong to this inventory: give another "
                    "warren_load_netns_name."
                )
            gateway = str(ipaddress.ip_network(spec.range)[-2])
            network = Network(owner=spec.owner, range=spec.range, gateway=gateway)
        new_hosts = {name: group for name, group in spec.hosts.items() if name not in network.hosts}
        for name, address in assign_addresses(network, list(new_hosts)).items():
            network.hosts[name] = SimulatedHost(name, new_hosts[name], address)
        return network

    def pending_changes(self, network: Network, spec: NetworkSpec) -> HostChanges:
        """Return the changes that bring_up() has to make, without making them. Updates the pids in ``network``."""
        holders = self.find_holder_pids()
        saved_network = read(self.directory, self.name)
        connected = SWITCH in holders and self._is_connected(holders[SWITCH], network)
        linked_hosts = self._ready_link_names(holders[SWITCH]) if connected else set()
        outcome = HostChanges(network=not connected or bool(set(holders) - set(network.hosts) - {SWITCH}))
        for name, host in network.hosts.items():
            pid = holders.get(name, 0)
            record_is_current = host.record_holder(pid)
            if not (pid and record_is_current and name in linked_hosts):
                host.shaping = ""
                is_new = saved_network is None or name not in saved_network.hosts
                (outcome.made if is_new else outcome.repaired).append(name)
            if host.shaping != spec.shaping:
                outcome.shaped.append(name)
        return outcome

    def bring_up(self, network: Network, spec: NetworkSpec, changes: HostChanges) -> None:
        """Create or repair the hosts that need it. The network's record is saved before and after the changes."""
        self._write(network)
        with _mount_lock(fcntl.LOCK_SH) as lock:
            self._prepare_host_files(network)
            holders = self.find_holder_pids()
            self._kill_holders(pid for name, pid in holders.items() if name not in network.hosts and name != SWITCH)
            switch = holders.get(SWITCH) or self._start_holder(SWITCH, [])
            if not self._is_connected(switch, network):
                self._connect(switch, network)
            self._start_hosts([host for host in network.hosts.values() if not host.pid], lock)
        self._write(network)
        self._link_hosts(switch, network, changes.repaired)
        for name in changes.shaped:
            host = network.hosts[name]
            iproute.shape(host, spec.shaping)
            host.shaping = spec.shaping
        self._write(network)

    def take_down(self, holder_pids: Mapping[str, int]) -> None:
        """Kill the network's processes, then remove its cgroups and its folder. Raises NetnsError."""
        state_folder.check_removal(self.folder)
        iproute.ip("link", "delete", self.interface, may_fail=True)
        self._kill_holders(holder_pids.values())
        all_mounts = [line.split()[4] for line in process_table.read_text("/proc/self/mountinfo").splitlines()]
        inner_mounts = [path for path in all_mounts if path.startswith(self.folder + "/")]
        if inner_mounts:
            raise NetnsError(f"The hosts' folder {self.folder} holds a mount: unmount {inner_mounts[0]} first.")
        for cgroup_root in cgroup_mounts():
            remove_cgroups(self._cgroup(cgroup_root))
        shutil.rmtree(os.path.join(self.folder, "hosts"), ignore_errors=True)
        if os.path.lexists(self.folder):
            state_folder.remove(self.folder)
        if self.mount_dirs_are_unused():
            with contextlib.suppress(BlockingIOError), _mount_lock(fcntl.LOCK_EX | fcntl.LOCK_NB):
                self._remove_mount_dirs()

    def mount_dirs_are_unused(self) -> bool:
        """Return whether the shared mount points can be removed, as far as the machine's processes show."""
        network_folders = [entry.path for entry in os.scandir(self.directory) if entry.is_dir()]
        return os.path.exists(self.mount_dirs_file) and not network_folders and not namespaces.find_holder_pids("/")

    # ---- files and folders

    def _private_path(self, host: SimulatedHost, path: str) -> str:
        return os.path.join(self.folder, "hosts", host.name, path.lstrip("/"))

    def _binds(self, host: SimulatedHost) -> list[tuple[str, str]]:
        files = [(self._private_path(host, path), path) for path in (*PRIVATE_FOLDERS, "/etc/hosts", "/etc/hostname")]
        return files + [(f"{self._cgroup(mount_point)}/{host.name}", mount_point) for mount_point in cgroup_mounts()]

    def _cgroup(self, mount_point: str) -> str:
        """Return the path of the cgroup under ``mount_point`` for this network's hosts and their containers."""
        return f"{mount_point}/warren-load-{self.name}"

    def _write(self, network: Network) -> None:
        state_folder.make(self.folder)
        path = os.path.join(self.folder, "network.json")
        raw = {**vars(network), "hosts": [vars(host) for host in network.hosts.values()]}
        state_folder.write(path, json.dumps(raw, indent=1))

    def _prepare_host_files(self, network: Network) -> None:
        """Create each host's private folders, files and cgroups.

        Bind-mounted files are rewritten in place, so that running hosts see the new content.
        """
        self._make_mountpoints()
        text = hosts_file(network)
        for host in network.hosts.values():
            if not host.pid:
                # A host starts with an empty /run, as after a real boot.
                shutil.rmtree(self._private_path(host, "/run"), ignore_errors=True)
            for path in (*PRIVATE_FOLDERS, "/etc"):
                os.makedirs(self._private_path(host, path), mode=0o755, exist_ok=True)
            os.chmod(self._private_path(host, "/"), 0o700)
            for path, content in (("/etc/hosts", text), ("/etc/hostname", host.name + "\n")):
                private_path = self._private_path(host, path)
                if process_table.read_text(private_path) != content:
                    with open(private_path, "w", encoding="utf-8") as stream:
                        stream.write(content)
            for mount_point in cgroup_mounts():
                make_cgroup(self._cgroup(mount_point), host.name)

    def _make_mountpoints(self) -> None:
        """Create the mount points that the machine lacks, recording them first so that they can be removed later."""
        needed_paths = {*PRIVATE_FOLDERS, *map(os.path.dirname, PRIVATE_FOLDERS)}
        missing = [path for path in sorted(needed_paths) if not os.path.isdir(path)]
        if missing:
            created_earlier = _read_list(self.mount_dirs_file)
            with open(self.mount_dirs_file, "w", encoding="utf-8") as stream:
                json.dump(sorted({*created_earlier, *missing}), stream)
            for path in missing:
                os.makedirs(path, exist_ok=True)

    def _remove_mount_dirs(self) -> None:
        for path in reversed(_read_list(self.mount_dirs_file)):
            try:
                os.rmdir(path)
            except OSError:
                pass  # the folder is already gone, or is no longer empty
        os.unlink(self.mount_dirs_file)

    # ---- namespaces and links

    def _start_hosts(self, hosts: list[SimulatedHost], lock: int) -> None:
        if not hosts:
            return
        # containerd mounts each container as an overlay, whose layers are in its root folder.
        fits_on_disk = namespaces.can_mount_overlay(self._private_path(hosts[0], CONTAINERD_ROOT))
        in_memory = [] if fits_on_disk else [CONTAINERD_ROOT]
        for host in hosts:
            host.record_holder(self._start_holder(host.name, self._binds(host), in_memory, lock))

    def _start_holder(
        self, name: str, binds: Iterable[tuple[str, str]], in_memory: Iterable[str] = (), lock: int = -1
    ) -> int:
        try:
            return namespaces.create_namespaces(name, binds, f"{self.folder}/{name}", in_memory, lock)
        except namespaces.NamespaceError as error:
            raise NetnsError(
                f"The kernel cannot create namespaces for host {name} ({error}): run as root on the machine itself, "
                "not in a container, and check the limits in /proc/sys/user."
            ) from error

    def _kill_holders(self, pids: Iterable[int]) -> None:
        survivors = namespaces.kill_holders(pids)
        if survivors:
            raise NetnsError(
                f"Process {survivors[0]} of a host survived SIGKILL: check what it is blocked on, and try again."
            )

    def _is_connected(self, switch: int, network: Network) -> bool:
        """Return whether the veth link from this machine to the bridge is fully set up.

        Bringing the link up is the last step of its setup, so a link that is up is complete.
        """
        if CONTROLLER not in self._ready_link_names(switch):
            return False
        for interface in iproute.ip_json("address", "show", "dev", self.interface, may_fail=True):
            if "LOWER_UP" in interface.get("flags", []):
                return any(address.get("local") == network.gateway for address in interface.get("addr_info", []))
        return False

    def _connect(self, switch: int, network: Network) -> None:
        """Create the bridge, and the veth pair that links it to this machine, with forwarding disabled."""
        iproute.ip("link", "delete", self.interface, may_fail=True)
        links = {link["ifname"] for link in iproute.ip_json("link", "show", inside=switch)}
        iproute.ip_batch(
            switch,
            "link set lo up",
            *([] if BRIDGE in links else [f"link add {BRIDGE} type bridge forward_delay 0 mcast_snooping 0"]),
            f"link set {BRIDGE} up",
            *([f"link delete {CONTROLLER}"] if CONTROLLER in links else []),
            f"link add {CONTROLLER} type veth peer name {self.interface} netns {os.getpid()}",
            f"link set {CONTROLLER} master {BRIDGE} up",
        )
        for setting, value in (("ipv6/conf/%s/disable_ipv6", "1"), ("ipv4/conf/%s/forwarding", "0")):
            path = "/proc/sys/net/" + setting % self.interface
            if os.path.exists(path):
                with open(path, "w", encoding="ascii") as stream:
                    stream.write(value)
        iproute.ip("address", "add", f"{network.gateway}/{network.range.partition('/')[2]}", "dev", self.interface)
        iproute.ip("link", "set", self.interface, "up")

    def _ready_link_names(self, switch: int) -> set[str]:
        """Return the names of the veth links on the bridge that are fully set up.

        Bringing a link up is the last step of its setup, so a link that is up is complete.
        """
        return {
            link["ifname"]
            for link in iproute.ip_json("link", "show", "type", "veth", inside=switch)
            if link.get("master") == BRIDGE and "LOWER_UP" in link.get("flags", [])
        }

    def _link_hosts(self, switch: int, network: Network, repaired: Iterable[str]) -> None:
        """Connect each host to the bridge with a veth pair, if its link is missing or incomplete."""
        for name in repaired:  # delete the host's old link, which can linger briefly after its bridge is gone
            iproute.run([*iproute.nsenter(network.hosts[name].pid), "ip", "link", "delete", "eth0"], may_fail=True)
        ready_links = self._ready_link_names(switch)
        all_links = {link["ifname"] for link in iproute.ip_json("link", "show", "type", "veth", inside=switch)}
        incomplete = all_links - ready_links
        hosts = [host for host in network.hosts.values() if host.name not in ready_links]
        lines = [f"link delete {host.name}" for host in hosts if host.name in incomplete]
        for host in hosts:
            lines.append(f"link add {host.name} type veth peer name eth0 netns {host.pid}")
            lines.append(f"link set {host.name} master {BRIDGE} up")
        iproute.ip_batch(switch, *lines)
        prefix = network.range.partition("/")[2]
        for host in hosts:
            iproute.configure_host(host.pid, f"{host.address}/{prefix}")


def _read_list(path: str) -> list[str]:
    try:
        return [str(mount_point) for mount_point in json.loads(process_table.read_text(path) or "[]")]
    except ValueError:
        return []
