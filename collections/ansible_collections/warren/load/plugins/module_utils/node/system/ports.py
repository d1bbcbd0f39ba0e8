# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks whether a program can listen on an address, given as `host:port` or `udp:host:port`."""

from __future__ import annotations

import errno
import os
import socket

from ...text import untrusted
from . import process_table

MAX_NAME_LENGTH = 60  # maximum length of a program name shown in an error message
UDP = "udp:"


def has_valid_port(address: str) -> bool:
    """Return whether the address ends with a valid port number."""
    port = address.rpartition(":")[2]
    return port.isascii() and port.isdigit() and 0 < int(port) < 65536


def is_in_use(address: str) -> bool:
    """Return whether the address is in use. Other bind errors, such as a lack of permission, do not count as in use."""
    return _bind_errno(address) == errno.EADDRINUSE


def is_forbidden(address: str) -> bool:
    """Return whether the current user lacks permission to listen on the address."""
    return _bind_errno(address) in (errno.EACCES, errno.EPERM)


def _bind_errno(address: str) -> int:
    """Try to bind the address, and return the errno, or 0 on success."""
    is_udp = address.startswith(UDP)
    host, _colon, port = address[len(UDP) if is_udp else 0 :].rpartition(":")
    host = host.strip("[]") or "127.0.0.1"
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    try:
        with socket.socket(family, socket.SOCK_DGRAM if is_udp else socket.SOCK_STREAM) as trial:
            if not is_udp:
                trial.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)  # ignore connections in TIME_WAIT
            trial.bind((host, int(port)))
    except OSError as error:
        return error.errno or 0
    return 0


def describe_listener(address: str) -> str:
    """Describe the process that listens on the address: `nginx (process 4711)`, or `another program` if unknown."""
    pid = process_table.listener_pid(int(address.rpartition(":")[2]), datagrams=address.startswith(UDP))
    argv = process_table.command_line(pid) if pid is not None else []
    # Sanitise the process name, because it is untrusted input.
    name = untrusted.sanitise_line(os.path.basename(argv[0]))[:MAX_NAME_LENGTH] if argv else ""
    return f"{name} (process {pid})" if name else "another program"


def accepts_connections(address: str) -> bool:
    host, _colon, number = address.rpartition(":")
    try:
        with socket.create_connection((host.strip("[]") or "127.0.0.1", int(number)), timeout=0.5):
            return True
    except OSError:
        return False
