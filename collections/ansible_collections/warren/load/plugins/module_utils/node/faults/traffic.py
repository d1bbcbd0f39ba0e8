# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the connections of a Warren process, and asks the kernel which way their packets go."""

from __future__ import annotations

from ..system import addresses, commands, process_table
from .kind import FaultError, FaultRequest

BLACKHOLE = "RTNETLINK answers: Invalid argument"  # ip's error for a packet that a blackhole rule drops
TCP = "6"  # ip knows the name only from /etc/protocols, which a minimal host lacks
TIMEOUT = 10  # timeout in seconds for ip


def sockets(pid: int, ask: FaultRequest) -> list[process_table.Socket]:
    """Return the sockets that a process has on Warren's ports."""
    ports = {addresses.parse(address).port for address in ask.addresses}
    tcp_sockets, exact = process_table.tcp_sockets(pid)
    return [
        sock
        for sock in tcp_sockets
        if exact and ports & {addresses.parse(end).port for end in (sock.local, sock.remote)}
    ]


def flows(ask: FaultRequest) -> list[tuple[str, str]]:
    """Return the target's connections as (local, remote): one for each local address, port of Warren and direction.

    Connections within the host count only if there are no others.
    """
    record = ask.running_process()
    ports = {addresses.parse(address).port for address in ask.addresses}
    family, flow_by_key = process_table.with_descendants([record.pid]) if record else [], {}
    for sock in (sock for pid in family for sock in sockets(pid, ask)):
        local, remote = addresses.parse(sock.local), addresses.parse(sock.remote)
        if not sock.listening:
            warren_ports = [end.port if end.port in ports else 0 for end in (local, remote)]
            flow_by_key[(local.host, remote.is_local, *warren_ports)] = str(local), str(remote)
    return [flow for key, flow in sorted(flow_by_key.items()) if not key[1]] or list(flow_by_key.values())


def interface_of(flow: tuple[str, str]) -> str | None:
    """Return the interface on which a connection's packets leave, or None if they are dropped. Raises FaultError."""
    local, remote = map(addresses.parse, flow)
    ports = ["ipproto", TCP, "sport", str(local.port), "dport", str(remote.port)]
    route, error = commands.run(["ip", "-o", "route", "get", remote.host, "from", local.host, *ports], TIMEOUT)
    if error == BLACKHOLE:
        return None
    route_fields = route.split()
    if "dev" not in route_fields[:-1]:
        raise FaultError(f"The route to {remote} cannot be looked up (ip route get: {error or route.strip()}).")
    return route_fields[route_fields.index("dev") + 1]
