# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the CPU time of all our processes on an otherwise idle Linux machine.

That is the machine's busy time, without Warren's and without the caller's own. A counter that descendants inherit
would not do: rusage misses detached processes, and the kernel drops a perf event at sudo.
"""

from __future__ import annotations

import contextlib
import os
import threading
import time
from pathlib import Path

WARRENS = ("warren", "containerd")  # how the names of its programs begin
INTERVAL = 0.5
PROC = Path("/proc")


class CpuMeter:
    """Warren's processes are sampled, so their last half second counts as ours."""

    def __init__(self) -> None:
        self._warrens: dict[tuple[Path, str], int] = {}  # ticks by process and start time, as pids are reused
        threading.Thread(target=self._sample, daemon=True).start()

    def seconds(self) -> float:
        """Return our CPU seconds since an arbitrary moment."""
        self._read_warrens()
        user, nice, system, _idle, _iowait, irq, softirq = map(int, (PROC / "stat").read_text().split()[1:8])
        ticks = user + nice + system + irq + softirq - sum(self._warrens.copy().values())
        return ticks / os.sysconf("SC_CLK_TCK") - time.process_time()

    def _sample(self) -> None:
        while True:
            self._read_warrens()
            time.sleep(INTERVAL)

    def _read_warrens(self) -> None:
        for process in PROC.glob("[0-9]*"):
            with contextlib.suppress(OSError):
                name, _bracket, rest = (process / "stat").read_text(errors="replace").partition("(")[2].rpartition(")")
                if name.startswith(WARRENS):
                    fields = rest.split()
                    self._warrens[process, fields[19]] = int(fields[11]) + int(fields[12])
