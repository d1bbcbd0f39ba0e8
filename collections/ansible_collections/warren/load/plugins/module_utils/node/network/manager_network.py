# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives each real manager of a sandbox with hollow workers a network namespace. It shares all else with the machine.

A holder process keeps each namespace alive, so that the address outlives a manager that a fault kills. The holder also
relays Warren's HTTP port, which listens only on loopback. As with netns_hosts.py, a bridge in a further namespace joins
the managers and the machine. Nothing is stored: each holder is marked with its node's folder.

Needs Linux and root.
"""

from __future__ import annotations

import contextlib
import hashlib
import ipaddress
import os
import socket
import subprocess
import sys
import threading
from collections.abc import Sequence
from typing import IO, cast

from ..netns import ip_ranges, iproute
from ..netns.model import NetnsError
from ..processes import isolation
from ..system import namespaces
from . import port_relay

HTTP_PORT = 9090
_POOL = ipaddress.IPv4Network("198.19.0.0/16")  # reserved for benchmarks (RFC 2544), so it hides no real host
_PREFIX_LENGTH = 28
_MTU = 65535  # as on loopback
_SWITCH = ".switch"
_TIMEOUT = 5.0


def address(gateway: str, index: int) -> str:
    """Return the address of a manager. The first has index 0."""
    return str(ipaddress.ip_address(gateway) + 1 + index)


def interface(cluster_dir: str) -> str:
    """Return the name of the machine's link to a sandbox's managers."""
    return f"wl-sm-{_digest(cluster_dir)}"


def create(cluster_dir: str, managers: Sequence[str]) -> str:
    """Replace the sandbox's network, and return its gateway. Raises NetnsError or OSError, and then leaves nothing."""
    remove(cluster_dir)
    try:
        gateway = str(_free_range(cluster_dir)[1])
        switch = _start_holder(
            cluster_dir, _SWITCH, ["sh", "-c", f"echo; exec sleep {namespaces.SLEEP_FOREVER_SECONDS}"]
        )
        iproute.ip_batch(switch, "link add br0 up type bridge forward_delay 0 mcast_snooping 0")
        link = interface(cluster_dir)
        _plug(switch, "machine", link, threading.get_native_id())
        iproute.ip("address", "add", f"{gateway}/{_PREFIX_LENGTH}", "dev", link)
        iproute.ip("link", "set", link, "up")
        for index, name in enumerate(managers):
            host = address(gateway, index)
            relay = [sys.executable, "-I", "-S", port_relay.__file__, host, str(HTTP_PORT)]
            holder = _start_holder(cluster_dir, name, relay)
            _plug(switch, f"manager{index}", "eth0", holder)
            iproute.configure_host(holder, f"{host}/{_PREFIX_LENGTH}")
            _check_reachable(host, link)
    except BaseException:
        remove(cluster_dir)
        raise
    return gateway


def exists(cluster_dir: str) -> bool:
    """Return whether any part of the sandbox's network exists."""
    return bool(isolation.network_holders(cluster_dir))


def remove(cluster_dir: str) -> None:
    """Remove the sandbox's network. Raises NetnsError."""
    holders = isolation.network_holders(cluster_dir)
    if _SWITCH in holders:  # the kernel would remove the link too, but only later
        with contextlib.suppress(OSError):
            iproute.run([*iproute.nsenter(holders[_SWITCH]), "ip", "link", "delete", "machine"], may_fail=True)
    if survivors := namespaces.kill_holders(holders.values()):
        raise NetnsError(f"Process {survivors[0]} of the sandbox survived SIGKILL: check what it is blocked on.")


def _digest(cluster_dir: str) -> str:
    return hashlib.sha256(os.fsencode(cluster_dir)).hexdigest()[:8]


def _free_range(cluster_dir: str) -> ipaddress.IPv4Network:
    """Reserve an unused range. The folder decides where the search begins, so a sandbox tends to keep it."""
    ranges = list(_POOL.subnets(new_prefix=_PREFIX_LENGTH))
    start = int(_digest(cluster_dir), 16) % len(ranges)
    in_use = iproute.ip_json("address"), iproute.ip_json("route", "show", "table", "all")
    spares = (next(ipaddress.IPv4Network(cidr).subnets(new_prefix=_PREFIX_LENGTH)) for cidr in ip_ranges.DEFAULT_RANGES)
    candidates = map(str, (*ranges[start:], *ranges[:start], *spares))
    if cidr := ip_ranges.reserve_free_range(*in_use, interface(cluster_dir), candidates):
        return ipaddress.IPv4Network(cidr)
    raise NetnsError(f"This machine's routes cover {_POOL} and {ip_ranges.DEFAULT_RANGES[0]}.")


def _start_holder(cluster_dir: str, name: str, argv: list[str]) -> int:
    """Run a command in a new network namespace, and return its pid once it has printed an empty line."""
    holder = subprocess.Popen(  # pylint: disable=ansible-bad-function,consider-using-with
        ["unshare", "--net", *argv],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        cwd="/",
        env={
            isolation.HOLDER_VARIABLE: os.path.join(os.path.realpath(cluster_dir), name),
            **{variable: os.environ[variable] for variable in ("PATH", "LD_LIBRARY_PATH") if variable in os.environ},
        },
        start_new_session=True,
    )
    with cast(IO[bytes], holder.stdout) as output:
        line = output.readline()
    if line != b"\n":
        holder.kill()
        holder.wait()
        raise NetnsError(f"{line.decode(errors='replace').strip() or 'unshare failed'}.")
    holder.returncode = 0  # or Popen would warn that it still runs
    return holder.pid


def _plug(switch: int, port: str, peer: str, peer_pid: int) -> None:
    """Link the namespace of ``peer_pid`` to the bridge."""
    iproute.ip_batch(
        switch,
        f"link add {port} mtu {_MTU} type veth peer name {peer} mtu {_MTU} netns {peer_pid}",
        f"link set {port} master br0 up",
    )


def _check_reachable(host: str, link: str) -> None:
    """Raise NetnsError if a VPN's routing rules or a firewall keep the machine from a manager's address."""
    if [route.get("dev") for route in iproute.ip_json("route", "get", host)] != [link]:
        raise NetnsError(f"A routing rule of this machine diverts {host}.")
    try:
        socket.create_connection((host, HTTP_PORT), _TIMEOUT).close()
    except OSError as error:
        raise NetnsError(f"This machine cannot connect to {host} ({error.strerror or error}).") from error
