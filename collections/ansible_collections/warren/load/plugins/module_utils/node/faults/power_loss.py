# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fault `power_loss`: kill a manager, and discard what it had not synced to its disk."""

from __future__ import annotations

import glob
import os
import time

from ...records.measurements.faults import Proof
from ..processes import loop_disk
from .kind import FaultRequest, InjectionPlan, MissedFault
from .power_cut import PowerCut
from .process import SIGNAL_TIMEOUT
from .restart import Restart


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
