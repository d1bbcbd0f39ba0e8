# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The namespace hosts on which the sandbox runs if its workers are real.

_settings.yml adds them to the inventory. From then on the roles treat them like those of inventories/netns, except that
_bring_up.yml creates them and _take_down.yml removes them.
"""

from __future__ import annotations

import hashlib
import ipaddress
import os
import shutil
import sys
import typing as t
from collections.abc import Iterator

from ....module_utils.node.netns import cgroups, ip_ranges, iproute, model
from ....module_utils.node.netns.model import NetnsError, Network
from ....module_utils.node.processes import identity
from ....module_utils.node.state import state_folder
from ....module_utils.text.units import all_of
from ...ansible_glue import shell
from ...ansible_glue.command_line import with_sudo
from ..model import ExistingNetwork, Settings

# The package that provides each program. Where Docker's packages have installed containerd, it is not missing.
PACKAGES = {"containerd": "containerd", "ctr": "containerd", "runc": "runc", "ip": "iproute2", "nsenter": "util-linux"}
INSTALLERS = {
    "apt-get": "apt-get install --no-remove",
    "dnf": "dnf install",
    "zypper": "zypper install",
    "pacman": "pacman -S",
    "apk": "apk add",
}


def name_for(cluster_dir: str) -> str:
    """Return the name of a sandbox's network. Sandboxes with different folders can run at the same time."""
    return f"sb-{hashlib.sha256(os.fsencode(cluster_dir)).hexdigest()[:8]}"


def node_dir(directory: str, name: str, cluster: str, host: str) -> str:
    """Return the folder of a host's node, as the controller sees it."""
    return f"{directory}/{name}/hosts/{host}{state_folder.NAMESPACE_STATE_DIR}/{cluster}/{host}"


def read(directory: str, name: str, cluster: str) -> ExistingNetwork | None:
    """Return what is known of the network, or None if it does not exist."""
    try:
        network = model.read(directory, name) if state_folder.is_root() else None
    except NetnsError:
        return {"range": "", "workers": 0, "labels": {}}  # only good for removal
    if network is None:
        return None
    hosts = network.hosts.values()
    labels: dict[str, str] = {}
    for host in hosts if all(host.is_running for host in hosts) else ():
        pid_file = f"{node_dir(directory, name, cluster, host.name)}/pid.json"
        if host.group == "managers" and (record := identity.read_record(pid_file)):
            labels = labels or record.labels
    return {"range": network.range, "workers": sum(host.group == "workers" for host in hosts), "labels": labels}


class NetworkObstacle(t.NamedTuple):
    need: str
    remedy: str
    ending: str  # of the error for a user who asked for real workers


def machine_obstacle() -> NetworkObstacle | None:
    """Return why this machine cannot run real workers, or None."""
    if sys.platform != "linux":
        return NetworkObstacle(
            "Linux", "use -i inventories/lima", ": use -i inventories/lima, or leave the setting out."
        )
    if not state_folder.is_root():
        return NetworkObstacle(
            "root", "use sudo", f": leave the setting out, or run the playbook with sudo:\n{with_sudo()}"
        )
    if missing := [program for program in PACKAGES if not shutil.which(program)]:
        install = install_command(missing)
        return NetworkObstacle(all_of(missing), f"run {install}", f". Run: {install}")
    if not cgroups.cgroup_mounts():
        remedy = "run it outside of containers and `ip netns exec`"
        return NetworkObstacle("writable control groups", remedy, f": {remedy}.")
    return None


def install_command(programs: list[str]) -> str:
    installer = next((name for name in INSTALLERS if shutil.which(name)), "apt-get")
    packages = " ".join(dict.fromkeys(PACKAGES[program] for program in programs))
    packages = packages.replace("iproute2", "iproute") if installer == "dnf" else packages
    return shell.program(*INSTALLERS[installer].split(), *packages.split(), sudo=True)


def machine_errors() -> Iterator[str]:
    """Yield the reason why this machine cannot run real workers, if there is one."""
    if obstacle := machine_obstacle():
        yield f"warren_load_worker_kind is real, which in the sandbox needs {obstacle.need}{obstacle.ending}"


def inventory_hosts(settings: Settings) -> list[dict[str, object]]:
    """Return the hosts for _settings.yml to add. Their addresses are those that module `_netns` will assign."""
    network = settings["_network"]
    cidr = network["range"] or _free_range(network["name"])
    groups = dict.fromkeys(settings["manager_hosts"], "managers") | dict.fromkeys(network["workers"], "workers")
    planned_network = Network("", cidr, gateway=str(ipaddress.ip_network(cidr)[-2]))
    network_fields = {"directory": network["directory"], "network": network["name"], "range": cidr}
    addresses = ip_ranges.assign_addresses(planned_network, list(groups))
    return [
        {"name": name, "groups": groups[name], "address": address, **network_fields}
        for name, address in addresses.items()
    ]


def _free_range(name: str) -> str:
    """Reserve an unused range. The name decides where the search begins, so a sandbox tends to keep its addresses."""
    start = int(name.removeprefix("sb-"), 16) % len(ip_ranges.DEFAULT_RANGES)
    ranges = ip_ranges.DEFAULT_RANGES[start:] + ip_ranges.DEFAULT_RANGES[:start]
    try:
        addresses_and_routes = iproute.ip_json("address"), iproute.ip_json("route", "show", "table", "all")
    except NetnsError:
        return ranges[0]
    return ip_ranges.reserve_free_range(*addresses_and_routes, f"wl-{name}", ranges) or ranges[0]
