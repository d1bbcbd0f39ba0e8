# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the addresses by which the inventory, a command line and the kernel may name one server."""

from __future__ import annotations

import functools
import ipaddress
import socket
import sys
from dataclasses import dataclass

from . import commands

# A process of its own resolves a name, because a lookup can crash a forked one on macOS, such as Ansible's worker.
_RESOLVE = "import socket; print(*{row[4][0] for row in socket.getaddrinfo(input(), None, type=socket.SOCK_STREAM)})"
_RESOLVE_TIMEOUT = 30.0


@dataclass(frozen=True)
class Address:
    """A TCP address. ``host`` is a name, or an IP address in its canonical form."""

    host: str
    port: int

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"

    @property
    def is_wildcard(self) -> bool:
        """Whether a socket that is bound to this address listens on every interface."""
        return self.host in ("", "0.0.0.0", "::")

    @property
    def is_loopback(self) -> bool:
        """Whether the address can be reached only from this host."""
        ip = _ip(self.host)
        return ip.is_loopback if ip else self.host == "localhost"

    @property
    def is_name(self) -> bool:
        """Whether the host is a name. It may resolve differently on the controller and on this host."""
        return bool(self.host) and _ip(self.host) is None

    @property
    def ips(self) -> frozenset[str]:
        """The IP addresses that the host stands for. A name may have none."""
        return _resolve(self.host)

    @property
    def is_local(self) -> bool:
        """Whether the address belongs to this host."""
        return self.is_wildcard or any(map(_can_bind, self.ips))

    def same_as(self, other: Address) -> bool:
        """Return whether both addresses have the same port and resolve to a common IP address."""
        return self.port == other.port and (self.host == other.host or bool(self.ips & other.ips))


def parse(text: str) -> Address:
    """Parse ``host:port``, which may follow a gRPC scheme such as ``dns:///``. A malformed port becomes 0."""
    host, _colon, port = text.rpartition("/")[2].rpartition(":")
    host = host.strip("[]").lower()
    return Address(str(_ip(host) or host), int(port) if port.isdecimal() and len(port) <= 5 else 0)


def _ip(host: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    try:
        ip = ipaddress.ip_address(host)
    except ValueError:
        return None
    return getattr(ip, "ipv4_mapped", None) or ip


@functools.cache
def _resolve(host: str) -> frozenset[str]:
    if not host or _ip(host):
        return frozenset([host])
    output, _error = commands.run([sys.executable, "-ISc", _RESOLVE], _RESOLVE_TIMEOUT, stdin=host)
    return frozenset(output.split())


def _can_bind(ip: str) -> bool:
    try:
        with socket.socket(socket.AF_INET6 if ":" in ip else socket.AF_INET, socket.SOCK_DGRAM) as probe:
            probe.bind((ip, 0))
    except OSError:
        return False
    return True


def address_remedy(server_address: str) -> str:
    """Return how to reach a manager that listens on this address."""
    remedy = f"If that is the manager, set warren_load_api_address={server_address} for its host"
    if parse(server_address).is_loopback:
        return f"{remedy}, and list that host in the group generators: no other machine reaches a loopback address."
    return f"{remedy}."
