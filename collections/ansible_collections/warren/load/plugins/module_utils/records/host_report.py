# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of the host_info module, whose documentation describes each field, and its match with Warren's nodes."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TypedDict

# Which containerd a node has. It has none if it was started plainly, runs no containers, and has no such child.
EMBEDDED, EXTERNAL, NO_CONTAINERD = "embedded", "external", "none"


class HostFacts(TypedDict, total=False):
    """Facts about a host. Sizes are in MB. The host_info module adds ``name``, ``kind`` and ``clock_offset``."""

    name: str
    kind: str
    os: str
    kernel: str
    arch: str
    cpu_model: str | None
    cores: float | None
    _machine_cores: int | None  # only if a quota or an affinity makes `cores` smaller
    memory: int | None
    memory_available: int | None
    disk_free: int | None
    disk_path: str
    open_files_limit: int | None
    machine: str
    process_space: str
    own_memory: bool
    _memory_for_containers: int  # only if other limits apply to containers than to `memory_available`
    _memory_group: str  # only if a cgroup's limit leaves containers less memory than the machine has available
    _missing_controllers: list[str]  # only if the host cannot limit a container's CPU time or memory
    inotify: dict[str, int] | None
    clock_offset: dict[str, float]


class _Replaced(TypedDict, total=False):
    replaced: bool  # whether the file at the program's path is now another program


class ProgramFacts(_Replaced):
    """The program file that a process runs. ``version`` is empty if unknown."""

    path: str
    sha256: str
    version: str


class Membership(TypedDict):
    """The facts that identify a process's cluster. A field is empty if it does not apply."""

    api_address: str  # where a manager listens, or a worker connects
    raft_address: str
    fingerprint: str  # the SHA-256 of a manager's certificate


class _WithMembership(TypedDict, total=False):
    _membership: Membership


class ProcessFacts(_WithMembership):
    """Facts about a running manager or worker. ``disk_free`` is the free space on its data disk, in MB."""

    name: str
    kind: str
    pid: int
    open_files_limit: int | None
    data_dir: str | None
    disk_free: int | None
    program: ProgramFacts | None
    labels: dict[str, str]
    node_id: str
    containerd: str
    _containerd_kind: str  # EMBEDDED, EXTERNAL or NO_CONTAINERD
    api_addresses: list[str] | None
    only_port_fits: bool  # of a worker that may belong to another cluster


class Runtimes(TypedDict):
    """The sockets of containerd on a host."""

    foreign: list[str]  # those that another Warren uses
    default: str  # the tested node's, or the likeliest one if that node has ended
    usable: bool  # whether the login user has ctr, and may use it on the default
    answers: bool  # whether the default accepts a connection


class HostReport(TypedDict, total=False):
    """The report of one host. An unreachable host has only ``name``, ``unreachable`` and ``msg``."""

    host: HostFacts
    processes: list[ProcessFacts]
    absent: dict[str, str]
    _servers: dict[str, list[str]]  # for an absent manager, the addresses on which it may listen instead
    unavailable: list[str]
    _runtimes: Runtimes
    _found: list[str]
    name: str
    unreachable: bool
    msg: str


def memory_for_containers(host: HostFacts) -> int | None:
    """Return the MB that a host has left for containers, or None if that is unknown."""
    return host.get("_memory_for_containers", host.get("memory_available"))


def is_hollow(process: ProcessFacts) -> bool:
    """Return whether a process is the hollow worker of its host."""
    return process.get("labels", {}).get("role") == "hollow-worker"


def runs_containers(process: ProcessFacts) -> bool:
    """Return whether a process is a real worker or a hybrid manager."""
    return not is_hollow(process) and (process["kind"] == "worker" or bool(process.get("containerd")))


def node_id(process: ProcessFacts) -> str:
    """Return the name under which Warren lists a process. If its command has none, the inventory's is used."""
    return process.get("node_id") or process["name"]


def worker_nodes(reports: Iterable[HostReport]) -> dict[str, HostReport]:
    """Return the report of the host on which each real worker or hybrid manager runs, by node id."""
    return {
        node_id(process): report
        for report in reports
        for process in report.get("processes", ())
        if runs_containers(process)
    }
