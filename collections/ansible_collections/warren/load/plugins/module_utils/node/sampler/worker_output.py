# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what a worker logged about containers that did not start, and where its output goes."""

from __future__ import annotations

import os
import re

from ...records.sampling import WorkerLog
from ..processes import warren_nodes
from ..system import journald, process_table
from . import log_lines

STDERR = "{} stderr"  # the name of the log position in a worker's stderr, if that goes to a file of its own
_DOCKER = re.compile(r"/docker[-/]([0-9a-f]{12})")
_WARREN_UNIT = re.compile(r"/([^/\n]*warren[^/\n]*\.service)$", re.MULTILINE)


def stderr_file(pid: int | None, log: str) -> str:
    """Return the file that a process's stderr is redirected to, or "" if there is none or it is ``log``."""
    path = process_table.descriptor(pid, 2)
    return path if os.path.isfile(path) and path != os.path.realpath(log) else ""


def summarise(
    name: str, pid: int | None, log_positions: dict[str, log_lines.LogPosition], counts: log_lines.LevelCounts | None
) -> WorkerLog:
    """Summarise a worker's output. ``counts`` are those of its log, or None if that could not be read."""
    stderr = log_positions.get(STDERR.format(name))
    logs = (counts, log_lines.count_since(stderr) if stderr else None)
    reasons = [row for log in logs if log for row in log.start_errors.rows()]
    output_kind, location = _destination(pid, log_positions[name].path if name in log_positions else "")
    return WorkerLog(
        name=name,
        node_id=(warren_nodes.command(pid).node_id if pid else "") or name,
        pid=pid,
        read=counts is not None,
        output=output_kind,
        place=location,
        reasons=reasons,
    )


def _destination(pid: int | None, log: str) -> tuple[str, str]:
    """Return ``(kind, location)`` of a worker's output, such as ``("file", path)``. The location may be ""."""
    if log:
        return "journal" if log.startswith(journald.PREFIX) else "file", log.removeprefix(journald.PREFIX)
    stdout, cgroups = process_table.descriptor(pid, 1), process_table.read_text(f"{process_table.PROC}/{pid}/cgroup")
    container = _DOCKER.search(cgroups)
    if container and cgroups != process_table.read_text(f"{process_table.PROC}/self/cgroup"):
        return "docker", container[1]
    if stdout.startswith(("/dev/pts/", "/dev/tty", "/dev/console")):
        return "terminal", stdout
    if stdout.startswith("pipe:") or stdout == os.devnull:
        return "discarded" if stdout == os.devnull else "pipe", ""
    # Unlike its open files, a process's unit is visible to every user.
    unit = None if stdout.startswith("/") else _WARREN_UNIT.search(cgroups)
    return ("journal", unit[1]) if unit else ("unknown", "")
