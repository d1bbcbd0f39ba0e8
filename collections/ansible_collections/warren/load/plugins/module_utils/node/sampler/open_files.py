# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts a process's open connections, and finds what most of its open files are."""

from __future__ import annotations

import re
from collections import Counter

from ...records.measurements.processes import FileGroup
from ..system import process_table

CONNECTIONS = "open_connections"  # the name of the metric
POOLED_PER_PEER = 3  # Raft keeps this many idle connections to each peer


def count_connections(pid: int) -> int | None:
    """Return the number of connections that a process has reason to keep, or None if its sockets cannot be read.

    Those are the ones that its clients hold open, and a pool for each address that it calls.
    """
    sockets, exact = process_table.tcp_sockets(pid)
    if not exact:
        return None
    served_ports = {_port(sock.local) for sock in sockets if sock.listening}
    connected = [sock for sock in sockets if not sock.listening]
    dialed = Counter(sock.remote for sock in connected if _port(sock.local) not in served_ports)
    surplus = sum(max(0, count - POOLED_PER_PEER) for count in dialed.values())
    return len(connected) - surplus


def most_common(pid: int) -> FileGroup | None:
    """Return the most common name among a process's open files with its count, or None. ``*`` stands for a number."""
    names = Counter(re.sub(r"\d+", "*", target) for target in (process_table.descriptors(pid) or {}).values())
    if not names:
        return None
    name, count = names.most_common(1)[0]
    return FileGroup(name=name, count=count)


def _port(address: str) -> str:
    return address.rpartition(":")[2]
