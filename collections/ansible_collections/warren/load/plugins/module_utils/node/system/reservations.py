# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whoever chooses free ports or a free IP range reserves them, because it takes them only later.

A reservation is a bound datagram socket. So all users of the machine see it, and it ends with its processes.
"""

from __future__ import annotations

import errno
import socket

_sockets: dict[int, list[socket.socket]] = {socket.AF_INET: [], socket.AF_UNIX: []}


def prepare() -> None:
    """Open sockets for the processes that this one forks. What they reserve then lasts until this one ends."""
    for family in _sockets:
        _unbound(family)


def reserve_ports(first: int) -> bool:
    """Reserve a sandbox's TCP ports by the first one's UDP twin. Return False if another playbook has them."""
    return _reserve(socket.AF_INET, ("127.0.0.1", first))


def reserve_range(cidr: str) -> bool:
    """Reserve an IP range by its first address. Return False if another playbook has it. Needs Linux."""
    return _reserve(socket.AF_UNIX, f"\0warren-load {cidr.partition('/')[0]}".encode())


def _reserve(family: int, address: tuple[str, int] | bytes) -> bool:
    try:
        if all(held.getsockname() != address for held in _sockets[family]):
            _unbound(family).bind(address)
    except OSError as error:
        return error.errno != errno.EADDRINUSE
    return True


def _unbound(family: int) -> socket.socket:
    held = _sockets[family]
    if not held or held[-1].getsockname() not in ("", ("0.0.0.0", 0)):
        held.append(socket.socket(family, socket.SOCK_DGRAM))
    return held[-1]
