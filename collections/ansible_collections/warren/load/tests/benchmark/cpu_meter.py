# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the CPU time of all our processes, including detached ones, and leaves out Warren's. Needs root and Linux."""

from __future__ import annotations

import contextlib
import ctypes
import os
import platform
import struct
import threading
import time
from pathlib import Path

PERF_EVENT_OPEN = {"x86_64": 298, "aarch64": 241}
# A perf_event_attr of the first version: the software counter task-clock, which all descendants inherit.
TASK_CLOCK = struct.pack("IIQQQQQ16x", 1, 64, 1, 0, 0, 0, 0b10)
WARRENS = ("warren", "containerd")  # how the names of its programs begin
INTERVAL = 0.5
PROC = Path("/proc")


class CpuMeter:
    """Counts the processes that start after it. Warren's are sampled, so their last half second counts as ours.

    No other Warren may start on the machine meanwhile, because its time would be subtracted too.
    """

    def __init__(self) -> None:
        self._earlier = set(PROC.glob("[0-9]*"))
        self._warrens: dict[Path, float] = {}
        threading.Thread(target=self._sample, daemon=True).start()  # before the counter, which leaves it out
        syscall = ctypes.CDLL(None, use_errno=True).syscall
        self._counter = syscall(PERF_EVENT_OPEN[platform.machine()], TASK_CLOCK, 0, -1, -1, 0)
        if self._counter < 0:
            raise OSError(ctypes.get_errno(), "perf_event_open failed")

    def seconds(self) -> float:
        """Return our CPU seconds so far."""
        self._read_warrens()
        nanoseconds: int = struct.unpack("Q", os.read(self._counter, 8))[0]
        return nanoseconds / 1e9 - sum(self._warrens.copy().values())

    def _sample(self) -> None:
        while True:
            self._read_warrens()
            time.sleep(INTERVAL)

    def _read_warrens(self) -> None:
        for process in set(PROC.glob("[0-9]*")) - self._earlier:
            with contextlib.suppress(OSError):
                name, _bracket, fields = (
                    (process / "stat").read_text(errors="replace").partition("(")[2].rpartition(")")
                )
                if name.startswith(WARRENS):
                    self._warrens[process] = sum(map(int, fields.split()[11:13])) / os.sysconf("SC_CLK_TCK")
