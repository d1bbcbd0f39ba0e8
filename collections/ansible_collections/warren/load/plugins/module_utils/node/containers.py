# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Warren's containers on a host use, apart from Warren itself.

A container's processes descend from its shim, whose command line names Warren's namespace of containerd. That holds
for every version and layout of control groups. PRIVATE to the collection. Standard library only, Python 3.9 and newer.
"""

from __future__ import annotations

import contextlib
import os
import re
import signal
from dataclasses import dataclass

from ansible_collections.warren.load.plugins.module_utils.node import process_table

NAME = "containerd-shim"  # as far as the kernel keeps it: containerd-shim-runc-v2
SHIM = re.compile(r"^\S*containerd-shim\S* .*-namespace warren( |$)")


@dataclass(frozen=True)
class Containers:
    """``count`` of those that run, and bytes that their processes and their shims take; shared pages count once."""

    count: int
    memory: int
    shims: int


def look() -> Containers | None:
    """All of this host's; None where there is no /proc."""
    if not process_table.has_proc():
        return None
    processes = process_table.table()
    children = process_table.children(processes)
    found = _shims(processes)
    inside = [_family(children.get(shim, []), children) for shim in found]
    return Containers(
        count=sum(bool(pids) for pids in inside),
        memory=sum(memory(pid) for pids in inside for pid in pids),
        shims=sum(memory(pid) for pid in found),
    )


def shims(ids: set[str]) -> dict[str, int]:
    """The shims of these containers of Warren's that run: their pids, by container."""
    if not process_table.has_proc():
        return {}
    found = {}
    for pid, words in _shims(process_table.table()).items():
        container = _option(words, "-id")
        if container in ids:
            found[container] = pid
    return found


def started_by(address: str) -> dict[str, bool]:
    """The containers that have a shim of the containerd at ``address``, and whether a process runs in each."""
    processes = process_table.table()
    children = process_table.children(processes)
    return {
        _option(words, "-id"): pid in children
        for pid, words in _shims(processes).items()
        # A host that is nested in this one has another containerd at the same address.
        if os.path.realpath(_option(words, "-address")) == os.path.realpath(address) and not _is_nested(pid)
    }


def kill(pids: list[int]) -> None:
    """Kill shims and the processes of their containers, which would outlive them."""
    for pid in reversed(_family(pids, process_table.children())):
        with contextlib.suppress(OSError):
            os.kill(pid, signal.SIGKILL)


def _is_nested(pid: int) -> bool:
    status = process_table.read_text(os.path.join(process_table.PROC, str(pid), "status"))
    return re.search(r"^NSpid:\t\d+\t", status, re.MULTILINE) is not None


def _option(words: list[str], name: str) -> str:
    return words[words.index(name) + 1] if name in words[:-1] else ""


def _shims(processes: dict[int, tuple[str, int]]) -> dict[int, list[str]]:
    """The command lines of Warren's shims, by pid."""
    # To read everybody's command line would cost several times what the table does.
    named = [pid for pid, (name, _parent) in processes.items() if name == NAME and process_table.is_safe(pid)]
    lines = {pid: process_table.command_line(pid) for pid in named}
    return {pid: words for pid, words in lines.items() if SHIM.match(" ".join(words))}


def memory(pid: int) -> int:
    """Bytes of a process, each page divided by how many share it; all its resident ones where the kernel hides that."""
    text = process_table.read_text(os.path.join(process_table.PROC, str(pid), "smaps_rollup"))
    found = re.search(r"^Pss:\s+(\d+) kB", text, re.MULTILINE)
    if found:
        return int(found.group(1)) * 1024
    usage = process_table.usage(pid)
    return usage.rss if usage is not None else 0


def _family(pids: list[int], children: dict[int, list[int]]) -> list[int]:
    """The processes and all that descend from them."""
    found: list[int] = []
    waiting = list(pids)
    while waiting:
        pid = waiting.pop()
        found.append(pid)
        waiting += children.get(pid, [])
    return found
