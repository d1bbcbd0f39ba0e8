# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fault `power_loss`: kill a manager, and turn its loop disk into what a power cut would have left of it.

The kernel also writes unsynced data back in the background. If it does so just before the copy, a build that never
syncs loses nothing. So the disk is watched from a second before the kill, and after such a writeback the test can fail
but not pass.
"""

from __future__ import annotations

import glob
import os
import shutil
import time

from ...records.measurements.faults import Proof
from ..processes import embedded, loop_disk
from ..processes.loop_disk import Counters, LoopDisk
from ..system import process_table
from .kind import FaultRequest, InjectionPlan, MissedFault
from .process import SIGNAL_TIMEOUT
from .restart import Restart

LIVE, SURVIVED = "live", "survived"  # beside the image: the contents of the manager's files before and after the cut
SENTINEL = "lost+found/unsynced"  # a file that is never synced, so the cut must lose its content
WATCH_SECONDS = 1.0  # the write check needs a write that was acknowledged this shortly before the fault
COPY_ATTEMPTS, COPY_PAUSE = 5, 0.2
# A manager with this many cache flushes in WATCH_SECONDS syncs as it goes. bbolt syncs a file that grows even if syncs
# are off, which makes two or three flushes for each database.
STEADY_FLUSHES = 10

NO_CLEAN_COPY = MissedFault(
    f"its disk was written during each of {COPY_ATTEMPTS} copies",
    "Check what else writes to the manager's data folder, and run again.",
)
WRITTEN_BACK = MissedFault(
    "the kernel wrote unsynced data to the disk just before the cut",
    "Run again while no other program calls sync or writes much.",
)


class PowerCut:
    """One cut of a disk: call watch(), kill the manager, and call cut(). Methods raise OSError."""

    def __init__(self, disk: LoopDisk) -> None:
        self._disk = disk
        self._sentinel, self._token = os.path.join(disk.data, SENTINEL), os.urandom(16).hex()
        self._at_start = disk.counters()

    def watch(self) -> None:
        with open(self._sentinel, "w", encoding="ascii") as stream:
            stream.write(self._token)
        time.sleep(WATCH_SECONDS)

    def cut(self) -> MissedFault | None:
        """Mount a clean copy in place of the disk, and return why the cut proves nothing, or None.

        Without a clean copy the original disk stays mounted, because a torn copy could lack writes that were synced.
        """
        at_kill = self._disk.counters()
        at_copy = self._copy_while_idle()
        self._save_files(LIVE)
        if at_copy:
            self._disk.mount_copy()
        self._save_files(SURVIVED)
        if not at_copy:
            return NO_CLEAN_COPY
        sentinel_survived = process_table.read_text(self._sentinel) == self._token
        return WRITTEN_BACK if sentinel_survived or _kernel_wrote(self._at_start, at_kill, at_copy) else None

    def _copy_while_idle(self) -> Counters | None:
        """Copy the image until the device was idle throughout. Return its counters then, or None if it never was."""
        for _attempt in range(COPY_ATTEMPTS):
            before = self._disk.counters()
            self._disk.copy()
            if not before.in_flight and self._disk.counters() == before:
                return before
            time.sleep(COPY_PAUSE)
        return None

    def _save_files(self, name: str) -> None:
        """Concatenate the manager's files, for the write check to search."""
        with open(os.path.join(self._disk.folder, name), "wb") as output:
            for folder, subfolders, files in os.walk(self._disk.data):
                subfolders[:] = [name for name in subfolders if name not in embedded.DATA_FOLDERS]
                for path in (os.path.join(folder, file) for file in files):
                    if os.path.isfile(path) and not os.path.islink(path):
                        with open(path, "rb") as stream:
                            shutil.copyfileobj(stream, output)


def _kernel_wrote(at_start: Counters, at_kill: Counters, at_copy: Counters) -> bool:
    """Return whether the disk had writes that the manager's syncs do not explain.

    The kernel writes each file back once it has been dirty for about 30 s, which spares the younger sentinel. Unlike a
    sync, that flushes no cache. If the manager syncs steadily, only the file system's own metadata gets that old.
    """
    after_kill = at_copy.writes > at_kill.writes
    if at_start.flushes is None or at_kill.flushes is None:
        return after_kill
    flushes = at_kill.flushes - at_start.flushes
    return flushes < STEADY_FLUSHES if after_kill else not flushes and at_kill.writes > at_start.writes


class PowerLoss(Restart):
    """A restart on the disk that a power cut leaves. After a final cut, the manager stays down."""

    _cut: PowerCut
    _miss: MissedFault | None = None

    def refusal(self, ask: FaultRequest) -> str | None:
        if refusal := super().refusal(ask):
            return refusal
        disk = loop_disk.LoopDisk(os.path.dirname(ask.pid_file))
        data_dir = os.path.realpath(self.prepare(ask)["data_dir"])
        if loop_disk.device_of(disk.node_dir) and data_dir == os.path.realpath(disk.data):
            return None
        return (
            f"Fault `power_loss` needs the data of {ask.name} on a loop device at {disk.data}: let playbook "
            "leader-loss or scenario start a sandbox for it."
        )

    def prepare(self, ask: FaultRequest) -> InjectionPlan:
        return {**super().prepare(ask), "final": ask.final}

    def lead_in(self, plan: InjectionPlan) -> None:
        self._cut = PowerCut(loop_disk.LoopDisk(os.path.dirname(plan["pid_file"])))
        self._cut.watch()

    def after_kill(self, plan: InjectionPlan) -> None:
        # The process counts as dead once its first thread is, but another may still be in a sync.
        deadline = time.monotonic() + SIGNAL_TIMEOUT
        while len(glob.glob(f"/proc/{plan['pid']}/task/*")) > 1 and time.monotonic() < deadline:
            time.sleep(0.002)
        self._miss = self._cut.cut()

    def miss(self, plan: InjectionPlan) -> MissedFault | None:
        return super().miss(plan) or self._miss

    def revert(self, plan: InjectionPlan) -> str:
        if not plan["final"]:
            return super().revert(plan)
        self._observed |= Proof(started=False, final=True)
        return f"{plan['name']} stays down"
