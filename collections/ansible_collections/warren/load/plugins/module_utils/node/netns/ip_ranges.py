# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the IP range and the IP addresses for hosts that are simulated with Linux namespaces."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Sequence

from ..system import reservations
from .iproute import Interface, Route
from .model import NetnsError, Network

# With the IP range "auto", an existing network keeps its range, and a new network gets the first unused default range.
AUTO = "auto"
DEFAULT_RANGES = tuple(f"10.{number}.0.0/16" for number in range(213, 229))
_DEFAULT_ROUTES = ("default", "0.0.0.0/1", "128.0.0.0/1")  # a VPN overrides the default route with its two halves


def assign_addresses(network: Network, names: Iterable[str]) -> dict[str, str]:
    """Return the network's lowest free IP addresses, by host name. Raises NetnsError if too few remain."""
    taken = {host.address for host in network.hosts.values()} | {network.gateway}
    free = (str(address) for address in ipaddress.ip_network(network.range).hosts() if str(address) not in taken)
    address_by_name = dict(zip(names, free))
    if len(address_by_name) < len(list(names)):
        raise NetnsError(
            f"warren_load_netns_range is {network.range}, which is too small for the requested number of hosts: give "
            "a larger range, such as 10.213.0.0/16."
        )
    return address_by_name


def find_conflict(cidr: str, interfaces: Sequence[Interface], routes: Sequence[Route], own_interface: str) -> str:
    """Describe what already uses the IP range ``cidr``, such as `interface eth0`. Return "" if the range is free.

    ``interfaces`` and ``routes`` are the output of `ip -json address` and `ip -json route`. The interface named
    ``own_interface`` is ignored.
    """
    network = ipaddress.ip_network(cidr)
    for interface in interfaces:
        for address in interface.get("addr_info", []):
            used_range = f"{address['local']}/{address['prefixlen']}"
            is_foreign = interface.get("ifname") != own_interface
            if is_foreign and network.overlaps(ipaddress.ip_network(used_range, strict=False)):
                return f"interface {interface.get('ifname')} ({used_range})"
    names = {interface.get("ifname") for interface in interfaces}
    for route in routes:
        device = route.get("dev", "")
        # Ignore the routes of an interface that was just removed, which `ip` lists by index (such as "if7").
        is_removed = device not in names and re.fullmatch(r"if\d+", device)
        if route.get("dst", "default") not in _DEFAULT_ROUTES and device != own_interface and not is_removed:
            used_range = route["dst"]
            if network.overlaps(ipaddress.ip_network(used_range, strict=False)):
                return f"the route to {used_range} over {route.get('dev', 'another machine')}"
    return ""


def reserve_free_range(
    interfaces: Sequence[Interface], routes: Sequence[Route], own_interface: str, ranges: Iterable[str] = DEFAULT_RANGES
) -> str:
    """Reserve and return the first of the ranges that is neither in use nor reserved. Return "" if there is none."""
    unused = (cidr for cidr in ranges if not find_conflict(cidr, interfaces, routes, own_interface))
    return next(filter(reservations.reserve_range, unused), "")
