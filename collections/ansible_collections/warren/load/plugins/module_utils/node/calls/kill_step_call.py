# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kill the processes that a user-defined task left running when it timed out.

Ansible stops waiting for such a task, but leaves its processes running. They are found by an environment variable.
"""

from __future__ import annotations

import contextlib
import os
import signal
import typing as t

from ..system import commands, process_table

ARGUMENTS: dict[str, dict[str, object]] = {
    "step": {"type": "str", "required": True},  # the value of WARREN_LOAD_STEP in their environment
    "seconds": {"type": "float", "required": True},  # older processes are spared
}
SUPPORTS_CHECK_MODE = False
VARIABLE = "WARREN_LOAD_STEP"
MAX_KILL_ROUNDS = 5  # killing is repeated up to this many times, because a process may fork just before it dies


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    killed = kill(params["step"], params["seconds"])
    return {"changed": bool(killed), "killed": killed}


def kill(step: str, seconds: float) -> int:
    """Kill the step's processes that are at most ``seconds`` old, and return how many were killed.

    Older processes belong to earlier tasks of the step, which may have started a daemon on purpose.
    """
    killed: set[int] = set()
    for _pass in range(MAX_KILL_ROUNDS):
        pids = {
            pid for pid in _pids_with_env(f"{VARIABLE}={step}") if (process_table.age(pid) or 0.0) <= seconds
        } - killed
        for pid in pids:
            with contextlib.suppress(OSError):
                os.kill(pid, signal.SIGKILL)
        if not pids:
            break
        killed |= pids
    return len(killed)


def _pids_with_env(entry: str) -> list[int]:
    """Return the pids of the visible processes whose environment contains ``entry``, a NAME=value string."""
    if not process_table.has_proc():
        rows = (row.split() for row in commands.output(["ps", "-axwwE", "-o", "pid=,command="]).splitlines())
        return [int(row[0]) for row in rows if entry in row]
    pids = []
    for pid in process_table.pids():
        with contextlib.suppress(OSError), open(os.path.join(process_table.PROC, str(pid), "environ"), "rb") as stream:
            pids += [pid] if entry.encode() in stream.read().split(b"\0") else []
    return pids
