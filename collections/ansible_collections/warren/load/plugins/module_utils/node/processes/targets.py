# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The processes that a run watches on a node, and how to find them and their pages."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from dataclasses import dataclass
from urllib.parse import urlsplit

from ..system import addresses, commands, ports, process_table
from . import identity, warren_nodes

LOOPBACK = ("127.0.0.1", "localhost", "::1")
CONTAINERD = "containerd"  # the kind of an embedded containerd
PORTS = {"manager": 9090, "worker": 6060}
WORKER_PPROF = "http://127.0.0.1:6060/debug/pprof/goroutine?debug=1"


@dataclass(frozen=True)
class Target:
    """A process to sample, with its metrics and pprof URLs and its log file.

    The process is found by ``pid``, or else as identity.find() describes. A ``transient`` process, such as the load
    engine, starts and stops with the phases of a run, so its exit is not a crash. ``stats_file`` is where a process
    that runs hollow workers writes its stats. An embedded containerd is found as the child of the target ``node``.
    """

    name: str
    kind: str = "manager"
    pid_file: str | None = None
    match: str | None = None
    listens: str | None = None
    metrics_url: str | None = None
    pprof_url: str | None = None
    log_file: str | None = None
    transient: bool = False
    pid: int | None = None
    stats_file: str | None = None
    api_addresses: list[str] | None = None
    node: str | None = None

    @property
    def profiles_url(self) -> str:
        """The base URL of the process's profiles, such as ``http://127.0.0.1:9090/debug/pprof``, or "" if unknown."""
        if self.pprof_url:
            return self.pprof_url.partition("/debug/pprof")[0] + "/debug/pprof"
        if not self.metrics_url:
            return ""
        page = urlsplit(self.metrics_url)
        return f"{page.scheme}://{page.netloc}{page.path.rpartition('/')[0]}/debug/pprof"


def find(target: Target, *, everywhere: bool = True) -> tuple[int | None, str]:
    """Find the target's process. Return ``(pid, "")``, or ``(None, reason)`` if it is not found."""
    if target.pid:
        is_running = process_table.start_time(target.pid) is not None
        return (target.pid, "") if is_running else (None, f"no process has pid {target.pid}")
    if not everywhere:
        return identity.find(pid_file=target.pid_file, kind=target.kind)
    return identity.find(**{key: getattr(target, key) for key in identity.SELECTORS})


def embedded_containerd(node: Target) -> Target:
    return Target(f"{node.name}'s containerd", CONTAINERD, node=node.name)


def other_servers(target: Target) -> list[str]:
    """Return the addresses on which a manager that was not found may listen instead. One of ours has just ended."""
    if target.kind != "manager" or not target.api_addresses or os.path.exists(target.pid_file or ""):
        return []
    return warren_nodes.servers(target.api_addresses)


def find_all(expected: Sequence[Target], cluster: Sequence[str] | None) -> list[tuple[Target, int | None, str]]:
    """Return each expected target with the result of find(), followed by the cluster's other nodes on this host.

    ``cluster`` has the managers' API addresses. If it is None, no other nodes are looked for.
    """
    lookups = [(target, *find(target)) for target in expected]
    if cluster is None:
        return lookups
    # A listed loopback address is relative to the generator. Here, use the address of a manager on this host instead.
    non_loopback = [address for address in cluster if not addresses.parse(address).is_loopback]
    if [(target.kind, pid) for target, pid, _why in lookups if target.kind != "other"] == [("worker", None)]:
        lookups += _hybrid_managers(non_loopback)  # the inventory may list its API under another name
    local_addresses = [
        warren_nodes.command(pid).api_address for target, pid, _why in lookups if pid and target.kind == "manager"
    ]
    for worker in warren_nodes.workers_of(non_loopback + local_addresses):
        if all(pid != worker for _target, pid, _why in lookups):
            name = re.sub(r"[^\w.-]", "_", warren_nodes.command(worker).node_id)
            name += "-worker" if any(target.name == name for target in expected) else ""
            unlisted = Target(name, "worker", pprof_url=WORKER_PPROF, api_addresses=non_loopback + local_addresses)
            lookups.append((unlisted, worker, ""))
    return lookups


def _hybrid_managers(cluster: Sequence[str]) -> list[tuple[Target, int | None, str]]:
    local_managers = (
        Target(address, api_addresses=[address]) for address in cluster if addresses.parse(address).is_local
    )
    return [(target, pid, "") for target in local_managers if (pid := find(target)[0]) and warren_nodes.is_hybrid(pid)]


def serves_metrics_page(target: Target, pid: int | None) -> bool:
    """Return whether the process ``pid`` serves the target's metrics page. Return True if this cannot be checked.

    Only loopback URLs can be checked. Warren's HTTP port is fixed, so only one manager on a host can listen on it.
    If the process was not found, a tunnel may lead to it, but the page of another node does not count.
    """
    url = urlsplit(target.metrics_url or target.pprof_url or "")
    if url.hostname not in LOOPBACK:
        return True
    port = url.port or 80
    if pid is None:
        owner = process_table.listener_pid(port) if target.api_addresses else None
        return owner is None or not warren_nodes.is_node(owner)
    if process_table.has_proc():
        return process_table.is_listening(pid, port) is not False
    lsof_output = commands.output(["lsof", "-w", "-nP", "-a", "-p", str(pid), "-iTCP", "-sTCP:LISTEN", "-Fn"])
    own_ports = [addresses.parse(line[1:]).port for line in lsof_output.splitlines() if line.startswith("n")]
    return not own_ports or port in own_ports or not ports.accepts_connections(f"{url.hostname}:{port}")


def base_url(target: Target) -> str:
    """Return the base URL of a process's profiles, such as ``http://127.0.0.1:9090/debug/pprof``."""
    return target.profiles_url or f"http://127.0.0.1:{PORTS.get(target.kind, 9090)}/debug/pprof"
