# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds Warren's containers in the process table, and measures their memory separately from Warren's own.

A container's processes descend from its shim, whose command line names Warren's containerd namespace. This works with
every cgroup version and layout.
"""

from __future__ import annotations

import contextlib
import os
import re
import signal
from dataclasses import dataclass, field

from ..system import process_table

SHIM_NAME = "containerd-shim"  # the shim's process name: containerd-shim-runc-v2, cut to 15 characters by the kernel
SHIM = re.compile(r"^\S*containerd-shim\S* .*-namespace warren( |$)")


@dataclass(frozen=True)
class ContainerUsage:
    """The number of running containers, and the memory in bytes of their processes and of their shims.

    Shared pages are counted once.
    """

    count: int
    memory: int
    shims: int
    cpu: float = field(default=0.0, compare=False)  # seconds so far, including the shims and containerd


def measure_containers(address: str = "") -> ContainerUsage | None:
    """Count Warren's containers on this host and measure their memory. Return None if there is no /proc.

    With ``address``, only those of the containerd at that socket count.
    """
    if not process_table.has_proc():
        return None
    processes = process_table.read_process_table()
    children = process_table.children(processes)
    shims = [pid for pid, argv in _shims(processes).items() if not address or _belongs_to(address, pid, argv)]
    container_pids = [process_table.with_descendants(children.get(shim, []), children) for shim in shims]
    daemons = [pid for pid, (name, _parent) in processes.items() if name == "containerd" and shims]
    return ContainerUsage(
        cpu=sum(map(process_table.cpu_seconds_with_children, {*daemons, *shims}.union(*container_pids))),
        count=sum(bool(pids) for pids in container_pids),
        memory=sum(process_memory(pid) for pids in container_pids for pid in pids),
        shims=sum(process_memory(pid) for pid in shims),
    )


def shim_pids(ids: set[str]) -> dict[str, int]:
    """Return the shim's pid by container id, for each of the given containers that has a running shim."""
    if not process_table.has_proc():
        return {}
    by_shim = container_by_shim(process_table.read_process_table())
    return {container: pid for pid, container in by_shim.items() if container in ids}


def container_by_shim(processes: dict[int, tuple[str, int]]) -> dict[int, str]:
    """Return the id of the container of each of Warren's shims, by the shim's pid."""
    return {pid: _option_value(argv, "-id") for pid, argv in _shims(processes).items()}


def running_by_container(address: str) -> dict[str, bool]:
    """Return ``{container id: is running}`` for the shims started by the containerd at socket ``address``.

    A container counts as running if its shim has a child process.
    """
    processes = process_table.read_process_table()
    children = process_table.children(processes)
    return {
        _option_value(argv, "-id"): pid in children
        for pid, argv in _shims(processes).items()
        if _belongs_to(address, pid, argv)
    }


def kill(pids: list[int]) -> None:
    """Kill the shims and all their descendants, because a container's processes would outlive their shim."""
    for pid in reversed(process_table.with_descendants(pids)):
        with contextlib.suppress(OSError):
            os.kill(pid, signal.SIGKILL)


def _belongs_to(address: str, shim: int, argv: list[str]) -> bool:
    """Return whether a shim belongs to the containerd at ``address``. Another namespace may use the same path."""
    shim_address = _option_value(argv, "-address")
    try:
        return os.path.samefile(f"{process_table.PROC}/{shim}/root{os.path.realpath(shim_address)}", address)
    except OSError:
        return os.path.realpath(shim_address) == os.path.realpath(address) and not _is_nested(shim)


def _is_nested(pid: int) -> bool:
    """Return whether a process is in a pid namespace below that of our /proc."""
    status = process_table.read_text(os.path.join(process_table.PROC, str(pid), "status"))
    return re.search(r"^NSpid:\t\d+\t", status, re.MULTILINE) is not None


def _option_value(argv: list[str], name: str) -> str:
    return argv[argv.index(name) + 1] if name in argv[:-1] else ""


def _shims(processes: dict[int, tuple[str, int]]) -> dict[int, list[str]]:
    """Return the command lines of Warren's shims, by pid."""
    # Filter by name first: reading every command line would cost several times as much as reading the process table.
    pids = [pid for pid, (name, _parent) in processes.items() if name == SHIM_NAME and process_table.is_trusted(pid)]
    command_lines = {pid: process_table.command_line(pid) for pid in pids}
    return {pid: argv for pid, argv in command_lines.items() if SHIM.match(" ".join(argv))}


def process_memory(pid: int) -> int:
    """Return a process's proportional set size (PSS) in bytes, or its RSS if the PSS is not readable."""
    text = process_table.read_text(os.path.join(process_table.PROC, str(pid), "smaps_rollup"))
    match = re.search(r"^Pss:\s+(\d+) kB", text, re.MULTILINE)
    if match:
        return int(match.group(1)) * 1024
    usage = process_table.usage(pid)
    return usage.rss if usage is not None else 0
