# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The addresses of the managers."""

from __future__ import annotations

import ipaddress
import re
import typing as t

from ....module_utils.node.system import ports, reservations
from ..model import ManagerConfig
from ..values import Public, truncated_text
from .inventory import LOOPBACK, Surroundings, is_controller

PORTS_PER_NODE = 10  # ports reserved for each node of the sandbox
ADDRESS = re.compile(r"(\[[^\s/\[\]]+\]|[^\s:/\[\]]+):[0-9]+")
ADDRESS_FORM = "host:port, with a port from 1 to 65535"
MANAGER_ADDRESS_SETTINGS = ("api_address", "raft_address", "http_address")


def read_endpoint(public: Public) -> str:
    """Return warren_load_endpoint, the address to which all calls go, or "" if it is not set."""
    endpoint = public.get("endpoint")
    if endpoint and not _is_address(endpoint):
        public.record_invalid("endpoint", endpoint, f"give the API address of one manager, {ADDRESS_FORM}")
    return endpoint


def manager_addresses(
    public: Public, surroundings: Surroundings, host: str, port: int | None, is_real_warren: bool, sandbox_ip: str = ""
) -> ManagerConfig:
    """Return a manager's API, Raft and HTTP addresses.

    Addresses set in the host's variables override the defaults. In the sandbox, the defaults are consecutive ports
    that start at ``port``, on ``sandbox_ip`` or else on loopback. Elsewhere they are Warren's default ports.
    """
    ip = _node_address(surroundings, host)
    ip = f"[{ip}]" if ":" in ip and not ip.startswith("[") else ip
    # A hybrid node's worker calls its manager on 127.0.0.1, and the certificate has only the Raft address.
    raft_ip = "127.0.0.1" if surroundings.hybrid else ip
    defaults = [f"{ip}:8080", f"{raft_ip}:7946", "127.0.0.1:9090"]
    # In the sandbox, the ports count up from `port`, except that a real Warren always serves HTTP on port 9090.
    if port is not None:
        numbers = port, port + 1, 9090 if is_real_warren else port + 2
        defaults = [f"{sandbox_ip or '127.0.0.1'}:{number}" for number in numbers]
    manager = {"name": host}
    for name, default in zip(MANAGER_ADDRESS_SETTINGS, defaults, strict=True):
        configured = surroundings.variables_of(host).get(f"warren_load_{name}")
        if configured and not _is_address(str(configured)):
            public.errors.append(
                f"warren_load_{name} of {host} is {truncated_text(configured)!r}: give {ADDRESS_FORM}."
            )
            configured = None
        manager[name] = str(configured or default)
    return t.cast("ManagerConfig", manager)


def free_port_base(first_port: int, nodes: int) -> int:
    """Reserve a range of free loopback ports that is large enough for ``nodes`` nodes, and return its start.

    The search begins at ``first_port`` and goes up in steps of 100. Returns ``first_port`` if no range is free.
    """
    port_count = PORTS_PER_NODE * nodes
    bases = range(first_port, 65536 - port_count, 100)
    free = (base for base in bases if not any(ports.is_in_use(f"127.0.0.1:{base + n}") for n in range(port_count)))
    return next(filter(reservations.reserve_ports, free), first_port)


def raft_hostname_errors(surroundings: Surroundings, hosts: list[str]) -> t.Iterator[str]:
    """Yield an error for each manager whose Raft address is a host name instead of an IP address.

    Warren needs an IP address both for a manager's certificate and to determine whether the manager is the leader.
    """
    for host in hosts:
        configured = str(surroundings.variables_of(host).get("warren_load_raft_address") or "")
        raft = configured or _node_address(surroundings, host)
        if not _is_ip(raft.rpartition(":")[0] if configured else raft):
            yield (
                f"{host} would listen on {raft}, but Warren needs an IP address, not a host name: set this host's "
                "warren_load_node_address to an address that the other nodes can reach."
            )


def _node_address(surroundings: Surroundings, host: str) -> str:
    variables = surroundings.variables_of(host)
    if configured := variables.get("warren_load_node_address"):
        return str(configured)
    name = surroundings.connection_of(host).address or host
    generator = next(iter(surroundings.groups.get("generators", ())), "localhost")
    # Another generator may know a name that this machine does not, and a forwarded SSH port says nothing about the API.
    if _is_ip(name) or not is_controller(surroundings, generator):
        return name
    resolved_name = surroundings.real_name(name, variables)
    is_loopback = LOOPBACK.match(f"[{resolved_name}]" if ":" in resolved_name else f"{resolved_name}:")
    return name if is_loopback else resolved_name


def _is_address(text: str) -> bool:
    return bool(ADDRESS.fullmatch(text)) and ports.has_valid_port(text)


def _is_ip(text: str) -> bool:
    try:
        return not ipaddress.ip_address(text.strip("[]")).is_unspecified
    except ValueError:
        return False
