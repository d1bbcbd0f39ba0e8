# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Distinguish the process exits that a run's faults caused from unexpected ones."""

from __future__ import annotations

import typing as t

from ....module_utils.node.faults.fault_kinds import FATAL, RESTARTING
from ....module_utils.records.measurements.faults import Fault, HostFault
from ....module_utils.records.measurements.processes import ProcessRow
from ....module_utils.records.measurements.tree import Measurements


class Exits(t.NamedTuple):
    restarts: int
    ended: bool


def stays_down(fault: Fault | HostFault) -> bool:
    """Return whether a fault's target has no process after the fault."""
    return _was_left_dead(fault) or bool(fault.proof.crash)


def own_exits(process: ProcessRow, measurements: Measurements) -> Exits:
    """Return the exits in a sampler's row that no fault explains. A restart excuses only the process that it killed."""
    faults = [fault for fault in measurements.faults.faults if fault.process_name == process.name]
    if any(map(_was_left_dead, faults)):
        return Exits(0, False)
    planned_restarts = sum(fault.kind in RESTARTING for fault in faults)
    has_ended = process.ended or any(map(stays_down, faults))
    return Exits(max(0, (process.restarts or 0) - planned_restarts), has_ended)


def _was_left_dead(fault: Fault | HostFault) -> bool:
    unfinished = fault.kind in RESTARTING and not fault.outcome
    return fault.kind in FATAL or unfinished or fault.proof.started is False
