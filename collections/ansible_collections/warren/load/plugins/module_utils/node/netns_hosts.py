# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates and removes hosts that are Linux namespaces on this machine, connected by an isolated bridge.

The bridge lives in separate namespaces, called the switch, so that the machine's firewall and network manager cannot
interfere. The machine sees only one interface, through which the generator reaches the hosts. A network is recorded in
``<directory>/<name>/network.json`` before any part of it is created, and existing namespaces are found by the marks of
their holder processes. So after a crash at any point, `up` can repair the network and `down` can remove it.

PRIVATE to the collection. Standard library only, Python 3.9 and newer. Linux, root.
"""

from __future__ import annotations

import errno
import fcntl
import ipaddress
import json
import os
import re
import shutil
import subprocess
import time
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.warren.load.plugins.module_utils.node import namespaces, process_table, state_folder

# The folders of which each host has a private copy; all others are shared with the machine. /tmp stays shared, because
# programs and Python interpreters may be there. The last entry is where the roles store a node's files.
PRIVATE = ("/run", "/var/lib/containerd", "/var/lib/warren", state_folder.OF_NAMESPACES)
SWITCH = "switch"
BRIDGE = "br0"
CONTROLLER = "controller"  # the name of this machine in each host's /etc/hosts
GROUPS = ("managers", "workers", "generators")
AUTO = "auto"  # in place of a range: that of the existing hosts, or else the first free one of DEFAULT_RANGES
DEFAULT_RANGES = tuple(f"10.{number}.0.0/16" for number in range(213, 229))


class NetnsError(Exception):
    """Namespace hosts cannot be read, created or removed. The message is one sentence for the user."""


@dataclass
class Host:
    """A host made of namespaces.

    ``pid``, ``start_time`` and ``boot`` identify the holder process that keeps the namespaces alive. ``shaping`` is the
    netem setting last applied with tc. These fields are empty until the corresponding step is done.
    """

    name: str
    group: str
    address: str
    pid: int = 0
    start_time: str = ""
    shaping: str = ""
    boot: str = ""

    @property
    def running(self) -> bool:
        """Whether the host's namespaces exist. Checks the boot id, as pid and start time can recur after a reboot."""
        if self.pid <= 0 or process_table.start_time(self.pid) != self.start_time:
            return False
        if self.boot:
            return self.boot == process_table.boot_id()
        # Release 2c78807 recorded no boot id, so look for the holder's mark, which only our own processes reveal.
        words = map(os.fsdecode, process_table.environment(self.pid))
        return any(word.startswith(f"{namespaces.MARK}=") and word.endswith(f"/{self.name}") for word in words)

    def held_by(self, pid: int) -> bool:
        """Record ``pid`` (0 for none) as the host's holder process. Return whether it was already recorded."""
        before = self.pid, self.start_time, self.boot
        self.pid = pid
        self.start_time = (process_table.start_time(pid) or "") if pid else ""
        self.boot = process_table.boot_id() if pid else ""
        return before == (self.pid, self.start_time, self.boot)


@dataclass
class Network:
    """The saved record of a network. ``owner`` is the inventory that owns it, ``gateway`` this machine's address."""

    owner: str
    range: str
    gateway: str
    hosts: dict[str, Host] = field(default_factory=dict)


@dataclass(frozen=True)
class Wanted:
    """The requested state of a network. ``hosts`` maps each host name to its group.

    ``latency`` (ms) and ``loss`` (percent) apply to each host's outgoing packets. ``containers`` is true if the workers
    will run real containers.
    """

    owner: str
    range: str
    hosts: Mapping[str, str]
    latency: float = 0.0
    loss: float = 0.0
    containers: bool = False

    @property
    def shaping(self) -> str:
        """The netem arguments for tc, or "" if no latency or loss is requested."""
        delay = f" delay {self.latency:g}ms" if self.latency else ""
        loss = f" loss {self.loss:g}%" if self.loss else ""
        return f"netem{delay}{loss}" if delay or loss else ""


@dataclass
class Outcome:
    """The changes that up() or down() made, or would make in check mode, as lists of host names."""

    made: list[str] = field(default_factory=list)
    repaired: list[str] = field(default_factory=list)
    shaped: list[str] = field(default_factory=list)
    removed: list[str] = field(default_factory=list)
    network: bool = False  # whether the network itself (switch, bridge or shared folders) changes

    @property
    def changed(self) -> bool:
        return bool(self.made or self.repaired or self.shaped or self.removed or self.network)


def read(directory: str, name: str) -> Network | None:
    """Return the saved record of a network, or None if there is none. Raises NetnsError if it cannot be read."""
    path = os.path.join(directory, name, "network.json")
    try:
        with state_folder.reading(path) as stream:
            raw = json.load(stream)
        hosts = {each["name"]: Host(**each) for each in raw.pop("hosts")}
        return Network(**raw, hosts=hosts)
    except (FileNotFoundError, NotADirectoryError):
        return None
    except state_folder.StateFolderError as error:
        raise NetnsError(str(error)) from error
    except OSError as error:
        raise NetnsError(f"{path}, which records the hosts, cannot be read: {error.strerror}.") from error
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise NetnsError(f"{path}, which records the hosts, is broken: run hosts-down, then hosts-up.") from error


def listed(directory: str) -> dict[str, Network]:
    """Return ``{name: network}`` for all recorded networks of any owner, skipping corrupt records."""
    found = {}
    for name in sorted(os.listdir(directory)) if os.path.isdir(directory) else []:
        try:
            network = read(directory, name)
        except NetnsError:
            continue
        if network:
            found[name] = network
    return found


def up(directory: str, name: str, wanted: Wanted, only_look: bool = False) -> Outcome:
    """Create missing hosts and repair incomplete ones. Raises NetnsError before any change if a precondition fails."""
    _check_request(name, wanted)
    if wanted.containers and "workers" in wanted.hosts.values() and not cgroup_mounts():
        raise NetnsError(
            "Real workers need control groups to run containers, but /sys/fs/cgroup has no writable control group. "
            "Run the playbook hosts-up where control groups are mounted: ip netns exec hides them, so use nsenter "
            "--net instead. Or set warren_load_worker_kind to hollow."
        )
    with _locked(directory):
        resources = _NetworkResources(directory, name)
        network = resources.planned(wanted)
        todo = resources.todo(network, wanted)
        if todo.shaped and wanted.shaping and not _can_shape():
            raise NetnsError(
                "warren_load_netns_latency and warren_load_netns_loss need the kernel's netem, which this kernel "
                "lacks (module sch_netem, CONFIG_NET_SCH_NETEM): load the module, or leave both settings at 0."
            )
        if todo.changed and not only_look:
            resources.bring_up(network, wanted, todo)
        return todo


def down(directory: str, name: str, owner: str, only_look: bool = False) -> Outcome:
    """Remove all hosts of the network, including the files in their private folders."""
    _check_machine(name)
    with _locked(directory):
        resources = _NetworkResources(directory, name)
        try:
            network = read(directory, name)
        except NetnsError:
            network = None  # a network with a corrupt record must still be removable
        if network:
            _check_owner(network, owner, name)
        holders = resources.holders()
        outcome = Outcome(
            removed=sorted((set(network.hosts) if network else set()) | set(holders) - {SWITCH}),
            network=SWITCH in holders or os.path.lexists(resources.folder) or resources.last(),
        )
        if outcome.changed and not only_look:
            resources.take_down(holders)
        return outcome


def addresses(network: Network, names: Iterable[str]) -> dict[str, str]:
    """Return a free address in the network's range for each name, lowest first. Raises NetnsError if too few remain."""
    taken = {host.address for host in network.hosts.values()} | {network.gateway}
    free = (str(each) for each in ipaddress.ip_network(network.range).hosts() if str(each) not in taken)
    given = dict(zip(names, free))
    if len(given) < len(list(names)):
        raise NetnsError(
            f"warren_load_netns_range is {network.range}, which is too small for the requested number of hosts: give "
            "a larger range, such as 10.213.0.0/16."
        )
    return given


def overlap(wanted: str, interfaces: list[dict[str, Any]], routes: list[dict[str, Any]], own: str) -> str:
    """Describe what already uses the address range ``wanted``, such as `interface eth0`; "" if the range is free.

    ``interfaces`` and ``routes`` are the output of `ip -json address` and `ip -json route`. Our interface, ``own``, is
    ignored.
    """
    network = ipaddress.ip_network(wanted)
    for interface in interfaces:
        for address in interface.get("addr_info", []):
            used = f"{address['local']}/{address['prefixlen']}"
            if interface.get("ifname") != own and network.overlaps(ipaddress.ip_network(used, strict=False)):
                return f"interface {interface.get('ifname')} ({used})"
    names = {interface.get("ifname") for interface in interfaces}
    for route in routes:
        device = route.get("dev", "")
        # ip names a just-removed interface by its index ("if7"). Ignore its routes, which are about to disappear.
        gone = device not in names and re.fullmatch(r"if\d+", device)
        if route.get("dst", "default") != "default" and device != own and not gone:
            used = route["dst"]
            if network.overlaps(ipaddress.ip_network(used, strict=False)):
                return f"the route to {used} over {route.get('dev', 'another machine')}"
    return ""


def free_range(interfaces: list[dict[str, Any]], routes: list[dict[str, Any]], own: str) -> str:
    """Return the first default range that has no overlap(), or the first one if they all have."""
    return next((one for one in DEFAULT_RANGES if not overlap(one, interfaces, routes, own)), DEFAULT_RANGES[0])


def hosts_file(network: Network) -> str:
    """Return the content of /etc/hosts for the network's hosts."""
    lines = ["127.0.0.1 localhost", "::1 localhost ip6-localhost", f"{network.gateway} {CONTROLLER}"]
    return "\n".join([*lines, *(f"{host.address} {host.name}" for host in network.hosts.values())]) + "\n"


def cgroup_mounts() -> list[str]:
    """Return the machine's writable cgroup mount points: one for each v1 hierarchy, or a single one for v2."""
    lines = process_table.read_text("/proc/self/mountinfo").splitlines()
    found = [(line.split()[4], line.partition(" - ")[2].split()[0]) for line in lines]
    mount_points = [
        mount_point
        for mount_point, kind in found
        if kind in ("cgroup", "cgroup2") and mount_point.startswith("/sys/fs/cgroup")
    ]
    return [mount_point for mount_point in dict.fromkeys(mount_points) if os.access(mount_point, os.W_OK)]


def _make_cgroup(parent: str, name: str) -> None:
    for folder in (parent, f"{parent}/{name}"):
        if not os.path.isdir(folder):
            os.mkdir(folder)
        if os.path.exists(f"{folder}/cgroup.controllers"):
            continue
        # In cgroup v1, a new cpuset has no CPUs or memory nodes and cannot run anything, so copy the parent's.
        for setting in ("cpuset.cpus", "cpuset.mems"):
            if os.path.exists(f"{folder}/{setting}") and not process_table.read_text(f"{folder}/{setting}").strip():
                inherited = process_table.read_text(f"{os.path.dirname(folder)}/{setting}")
                with open(f"{folder}/{setting}", "w", encoding="ascii") as stream:
                    stream.write(inherited)


def _remove_cgroups(top: str) -> None:
    """Remove a cgroup tree, innermost first. Retries, because a cgroup stays busy briefly after its processes exit."""
    for folder, _folders, _files in os.walk(top, topdown=False):
        for attempt in range(100):
            try:
                os.rmdir(folder)
                break
            except OSError as error:
                if error.errno != errno.EBUSY or attempt == 99:
                    raise
                time.sleep(0.02)


class _NetworkResources:
    """Manages one network's folder and kernel objects. Use only while holding the directory lock."""

    def __init__(self, directory: str, name: str) -> None:
        self.directory = directory
        self.name = name
        self.folder = os.path.join(directory, name)
        self.interface = f"wl-{name}"
        self.mountpoints = os.path.join(directory, "mountpoints.json")

    def holders(self) -> dict[str, int]:
        """Return ``{host name or SWITCH: pid}`` for this network's running holder processes."""
        prefix = self.folder + "/"
        return {mark[len(prefix) :]: pid for mark, pid in namespaces.holders(prefix).items()}

    def planned(self, wanted: Wanted) -> Network:
        """Return the recorded network, or a new one, plus the requested hosts. Raises NetnsError on a conflict."""
        network = read(self.directory, self.name)
        if network:
            _check_owner(network, wanted.owner, self.name)
        interfaces, routes = _ip_json("address"), _ip_json("route", "show", "table", "all")
        if wanted.range == AUTO:
            wanted = replace(wanted, range=network.range if network else free_range(interfaces, routes, self.interface))
        if network and network.range != wanted.range:
            raise NetnsError(
                f"warren_load_netns_range is {wanted.range}, but the existing hosts use {network.range}: take them "
                "down first (playbook hosts-down), or leave the range as it is."
            )
        used = overlap(wanted.range, interfaces, routes, self.interface)
        if used:
            raise NetnsError(
                f"warren_load_netns_range is {wanted.range}, which {used} uses on this machine: choose another range."
            )
        if network is None:
            if _ip_json("link", "show", "dev", self.interface, may_fail=True):
                raise NetnsError(
                    f"Interface {self.interface} exists but does not belong to this inventory: give another "
                    "warren_load_netns_name."
                )
            gateway = str(ipaddress.ip_network(wanted.range)[-2])
            network = Network(owner=wanted.owner, range=wanted.range, gateway=gateway)
        new = {name: group for name, group in wanted.hosts.items() if name not in network.hosts}
        for name, address in addresses(network, list(new)).items():
            network.hosts[name] = Host(name, new[name], address)
        return network

    def todo(self, network: Network, wanted: Wanted) -> Outcome:
        """Return the changes that bring_up() has to make, without making them. Updates the pids in ``network``."""
        holders = self.holders()
        known = read(self.directory, self.name)
        connected = SWITCH in holders and self._connected(holders[SWITCH], network)
        wired = self._complete_links(holders[SWITCH]) if connected else set()
        outcome = Outcome(network=not connected or bool(set(holders) - set(network.hosts) - {SWITCH}))
        for name, host in network.hosts.items():
            pid = holders.get(name, 0)
            recorded = host.held_by(pid)
            if not (pid and recorded and name in wired):
                host.shaping = ""
                fresh = known is None or name not in known.hosts
                (outcome.made if fresh else outcome.repaired).append(name)
            if host.shaping != wanted.shaping:
                outcome.shaped.append(name)
        return outcome

    def bring_up(self, network: Network, wanted: Wanted, todo: Outcome) -> None:
        """Create and repair the hosts in ``todo``. Saves the record first, and updates it as the work proceeds."""
        self._write(network)
        self._prepare_host_files(network)
        holders = self.holders()
        self._kill_holders(pid for name, pid in holders.items() if name not in network.hosts and name != SWITCH)
        switch = holders.get(SWITCH) or self._start_holder(SWITCH, [])
        if not self._connected(switch, network):
            self._connect(switch, network)
        for host in network.hosts.values():
            if not host.pid:
                host.held_by(self._start_holder(host.name, self._binds(host)))
        self._write(network)
        self._link_hosts(switch, network, todo.repaired)
        for name in todo.shaped:
            host = network.hosts[name]
            _shape(host, wanted.shaping)
            host.shaping = wanted.shaping
        self._write(network)

    def take_down(self, there: Mapping[str, int]) -> None:
        """Kill the network's processes, then remove its files. The record is removed last."""
        state_folder.check_removal(self.folder)
        _ip("link", "delete", self.interface, may_fail=True)
        self._kill_holders(there.values())
        mounted = [line.split()[4] for line in process_table.read_text("/proc/self/mountinfo").splitlines()]
        inside = [path for path in mounted if path.startswith(self.folder + "/")]
        if inside:
            raise NetnsError(f"The hosts' folder {self.folder} holds a mount: unmount {inside[0]} first.")
        for mount_point in cgroup_mounts():
            _remove_cgroups(self._cgroup(mount_point))
        shutil.rmtree(os.path.join(self.folder, "hosts"), ignore_errors=True)
        if os.path.lexists(self.folder):
            state_folder.remove(self.folder)
        if self.last():
            self._remove_mountpoints()

    def last(self) -> bool:
        """Return whether no other network exists, so that the shared mount points can be removed.

        Networks recorded in other directories count too, because removing a mount point would detach their mounts.
        """
        others = [each.path for each in os.scandir(self.directory) if each.is_dir()]
        return os.path.exists(self.mountpoints) and not others and not namespaces.holders("/")

    # ---- files and folders

    def _private_path(self, host: Host, path: str) -> str:
        return os.path.join(self.folder, "hosts", host.name, path.lstrip("/"))

    def _binds(self, host: Host) -> list[tuple[str, str]]:
        files = [(self._private_path(host, path), path) for path in (*PRIVATE, "/etc/hosts", "/etc/hostname")]
        return files + [(f"{self._cgroup(mount_point)}/{host.name}", mount_point) for mount_point in cgroup_mounts()]

    def _cgroup(self, mount_point: str) -> str:
        """Return the parent cgroup of this network's hosts and their containers, under a cgroup mount point."""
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
            for path in (*PRIVATE, "/etc"):
                os.makedirs(self._private_path(host, path), mode=0o755, exist_ok=True)
            os.chmod(self._private_path(host, "/"), 0o700)
            for path, content in (("/etc/hosts", text), ("/etc/hostname", host.name + "\n")):
                own = self._private_path(host, path)
                if process_table.read_text(own) != content:
                    with open(own, "w", encoding="utf-8") as stream:
                        stream.write(content)
            for mount_point in cgroup_mounts():
                _make_cgroup(self._cgroup(mount_point), host.name)

    def _make_mountpoints(self) -> None:
        """Create the mount points that the machine lacks, recording them first so that they can be removed later."""
        wanted = {*PRIVATE, *map(os.path.dirname, PRIVATE)}
        missing = [path for path in sorted(wanted) if not os.path.isdir(path)]
        if missing:
            made = _read_list(self.mountpoints)
            with open(self.mountpoints, "w", encoding="utf-8") as stream:
                json.dump(sorted({*made, *missing}), stream)
            for path in missing:
                os.makedirs(path, exist_ok=True)

    def _remove_mountpoints(self) -> None:
        for path in reversed(_read_list(self.mountpoints)):
            try:
                os.rmdir(path)
            except OSError:
                pass  # the folder is already gone, or is no longer empty
        os.unlink(self.mountpoints)

    # ---- namespaces and links

    def _start_holder(self, name: str, binds: Iterable[tuple[str, str]]) -> int:
        try:
            return namespaces.hold(name, binds, f"{self.folder}/{name}")
        except namespaces.NamespaceError as error:
            raise NetnsError(
                f"The kernel cannot create namespaces for host {name} ({error}): run as root on the machine itself, "
                "not in a container, and check the limits in /proc/sys/user."
            ) from error

    def _kill_holders(self, pids: Iterable[int]) -> None:
        left = namespaces.end(pids)
        if left:
            raise NetnsError(
                f"Process {left[0]} of a host survived SIGKILL: check what it is blocked on, and try again."
            )

    def _connected(self, switch: int, network: Network) -> bool:
        """Return whether the machine's link to the switch is complete. The machine's end is brought up last."""
        if CONTROLLER not in self._complete_links(switch):
            return False
        for each in _ip_json("address", "show", "dev", self.interface, may_fail=True):
            if "LOWER_UP" in each.get("flags", []):
                return any(address.get("local") == network.gateway for address in each.get("addr_info", []))
        return False

    def _connect(self, switch: int, network: Network) -> None:
        """Create the bridge, and the veth pair that links it to this machine, with forwarding disabled."""
        _ip("link", "delete", self.interface, may_fail=True)
        links = {each["ifname"] for each in _ip_json("link", "show", inside=switch)}
        _ip_batch(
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
        _ip("address", "add", f"{network.gateway}/{network.range.partition('/')[2]}", "dev", self.interface)
        _ip("link", "set", self.interface, "up")

    def _complete_links(self, switch: int) -> set[str]:
        """Return the names of the bridge's complete veth links. A link's far end is brought up last."""
        return {
            each["ifname"]
            for each in _ip_json("link", "show", "type", "veth", inside=switch)
            if each.get("master") == BRIDGE and "LOWER_UP" in each.get("flags", [])
        }

    def _link_hosts(self, switch: int, network: Network, repaired: Iterable[str]) -> None:
        """Connect each host to the bridge with a veth pair, if its link is missing or incomplete."""
        for name in repaired:  # if the old switch died, the kernel may not have removed the host's end of the link yet
            _run([*_nsenter(network.hosts[name].pid), "ip", "link", "delete", "eth0"], may_fail=True)
        wired = self._complete_links(switch)
        incomplete = {each["ifname"] for each in _ip_json("link", "show", "type", "veth", inside=switch)} - wired
        hosts = [host for host in network.hosts.values() if host.name not in wired]
        lines = [f"link delete {host.name}" for host in hosts if host.name in incomplete]
        for host in hosts:
            lines.append(f"link add {host.name} type veth peer name eth0 netns {host.pid}")
            lines.append(f"link set {host.name} master {BRIDGE} up")
        _ip_batch(switch, *lines)
        prefix = network.range.partition("/")[2]
        for host in hosts:
            _ip_batch(
                host.pid,
                "link set lo up",
                f"address add {host.address}/{prefix} broadcast + dev eth0",
                "link set eth0 up",
            )


@contextmanager
def _locked(directory: str) -> Iterator[None]:
    """Hold an exclusive lock on the directory.

    Child processes inherit the lock, so it stays held until they exit even if the module is killed. A namespace holder
    releases the lock when its setup is complete; from then on, it can be found by its mark.
    """
    handle = _lock(directory)
    try:
        yield
    finally:
        if os.path.isdir(directory) and not os.listdir(directory):
            os.rmdir(directory)
        os.close(handle)


def _lock(directory: str) -> int:
    while True:
        try:
            state_folder.make(directory, marked=False)
        except state_folder.StateFolderError as error:
            raise NetnsError(str(error)) from error
        handle = os.open(directory, os.O_RDONLY)
        os.set_inheritable(handle, True)
        fcntl.flock(handle, fcntl.LOCK_EX)
        try:
            if os.path.samestat(os.fstat(handle), os.stat(directory)):
                return handle
        except FileNotFoundError:
            pass  # the previous lock holder removed the directory, so try again
        os.close(handle)


def _check_request(name: str, wanted: Wanted) -> None:
    """Raise NetnsError if the machine is unsuitable, or if the name, range, latency or loss is invalid."""
    _check_machine(name)
    try:
        network = ipaddress.ip_network(DEFAULT_RANGES[0] if wanted.range == AUTO else wanted.range)
    except ValueError:
        network = None
    if network is None or network.version != 4 or not network.is_private or network.prefixlen > 29:
        raise NetnsError(
            f"warren_load_netns_range is {wanted.range!r}: give a private IPv4 network of 8 addresses or more, "
            "such as 10.213.0.0/16."
        )
    for option, value, most in (("latency", wanted.latency, 10000.0), ("loss", wanted.loss, 100.0)):
        if not 0 <= value <= most:
            unit = "milliseconds" if option == "latency" else "percent"
            raise NetnsError(f"warren_load_netns_{option} is {value:g}: give {unit} from 0 to {most:g}.")


def _check_machine(name: str) -> None:
    if os.uname().sysname != "Linux":
        raise NetnsError("Hosts in network namespaces need Linux: use inventories/lima on this machine.")
    if not state_folder.is_root():
        raise NetnsError(
            "Hosts in network namespaces need root: run the playbook as root (sudo), or use another inventory, such "
            "as inventories/lima."
        )
    if not re.fullmatch(r"[a-z0-9]([a-z0-9-]{0,10}[a-z0-9])?", name):
        raise NetnsError(
            f"warren_load_netns_name is {name!r}: give at most 12 lower-case letters, digits and dashes, since the "
            "interface is named after it."
        )
    for tool, package in (("ip", "iproute2"), ("nsenter", "util-linux")):
        if shutil.which(tool) is None:
            raise NetnsError(f"Hosts in network namespaces need the program {tool}: install {package}.")


def _check_owner(network: Network, owner: str, name: str) -> None:
    if network.owner != owner:
        raise NetnsError(
            f"The hosts of network {name} belong to {network.owner}, not to {owner}: give this inventory another "
            "warren_load_netns_name and warren_load_netns_range, or remove those hosts first with the playbook "
            "hosts-down."
        )


def _can_shape() -> bool:
    """Return whether the kernel supports netem, by trying it on `lo` in a temporary network namespace."""
    words = ["unshare", "--net", "tc", "qdisc", "add", "dev", "lo", "root", "netem", "delay", "1ms"]
    try:
        _run(words)
    except (NetnsError, OSError):
        return False
    return True


def _shape(host: Host, shaping: str) -> None:
    words = ["replace", "dev", "eth0", "root", *shaping.split()] if shaping else ["delete", "dev", "eth0", "root"]
    _run([*_nsenter(host.pid), "tc", "qdisc", *words], may_fail=not shaping)


def _nsenter(pid: int) -> list[str]:
    return ["nsenter", f"--net=/proc/{pid}/ns/net"]


def _ip_batch(pid: int, *lines: str) -> None:
    """Run a batch of `ip` commands in the network namespace of process ``pid``."""
    _run([*_nsenter(pid), "ip", "-batch", "-"], "\n".join(lines) + "\n")


def _ip(*words: str, may_fail: bool = False) -> None:
    _run(["ip", *words], may_fail=may_fail)


def _ip_json(*words: str, inside: int = 0, may_fail: bool = False) -> list[dict[str, Any]]:
    family = [] if words[0] == "link" else ["-4"]
    text = _run([*(_nsenter(inside) if inside else []), "ip", *family, "-json", *words], may_fail=may_fail)
    return [each for each in json.loads(text or "[]") if each]


def _run(words: list[str], stdin: str = "", may_fail: bool = False) -> str:
    # The child must inherit the directory lock: it may outlive this process, and the next caller has to wait for it.
    # AnsibleModule.run_command would close the lock's descriptor.
    done = subprocess.run(  # pylint: disable=ansible-bad-function
        words, input=stdin, capture_output=True, text=True, check=False, close_fds=False
    )
    if done.returncode and not may_fail:
        reason = " ".join((done.stderr or done.stdout).split())[:300] or f"exit code {done.returncode}"
        tool = next(word for word in words if word in ("ip", "tc"))
        raise NetnsError(f"The network of the hosts could not be set up: {tool} said {reason!r}.")
    return done.stdout if not done.returncode else ""


def _read_list(path: str) -> list[str]:
    try:
        return [str(each) for each in json.loads(process_table.read_text(path) or "[]")]
    except ValueError:
        return []
