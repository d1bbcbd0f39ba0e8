# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a run's faults happened as planned.

For every kind, the watchdog must have seen that the fault lasted for its planned time and that it affected Warren.
What that means for a kind is in module_utils/node/faults/. The faults of releases up to 0.4 have no evidence, and pass.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ....module_utils.judge.blame import NOT_UNDONE, UNPROVEN
from ....module_utils.node.faults.fault_kinds import FATAL
from ....module_utils.node.faults.kind import MissedFault
from ....module_utils.records.audit import BedFailure
from ....module_utils.records.measurements.faults import Fault, HostFault, Proof
from ....module_utils.records.measurements.processes import ProcessRow
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.shapes import load

TOLERANCE = 1.0  # seconds by which a fault may end early, since the controller and the host time it separately
_RUN_AGAIN = "Run again."
_REVIVED = MissedFault(
    "something started the node again",
    "Turn off its automatic restart, such as systemd's Restart=, or set warren_load_fault to `pause`.",
)
_ENDED_EARLY = {
    "lease": MissedFault(
        "its watchdog lost contact with the controller",
        "Run again with a steady connection to the hosts, and keep the controller awake.",
    ),
    "restart": MissedFault("its host restarted", _RUN_AGAIN),
    "cleanup": MissedFault("its watchdog died", "Check the host's log for the OOM killer, and run again."),
}


def failures(measurements: Measurements) -> Iterator[BedFailure]:
    """Yield a failure for each fault that did not happen as planned, those still in effect first."""
    faults = [fault for fault in measurements.faults.faults if fault.evidence is not None]
    for fault in filter(_may_be_in_effect, faults):
        yield BedFailure(kind=NOT_UNDONE, failure=f"{_name(fault)} was not undone", remedy=fault.error or "")
    for fault in faults:
        if not _may_be_in_effect(fault) and (miss := _why_unproven(fault)):
            yield BedFailure(kind=UNPROVEN, failure=f"{_name(fault)} {miss.reason}", remedy=miss.remedy)


def with_revival(fault: HostFault, processes: Sequence[ProcessRow]) -> HostFault:
    """Return the fault, with a miss if it is a kill whose target ran again. We start no node while it is sampled."""
    runs_again = any(row.name == fault.process_name and row.restarts and not row.ended for row in processes)
    if fault.kind not in FATAL or not runs_again:
        return fault
    return load(HostFault, {**fault, "evidence": fault.proof | Proof(miss=list(_REVIVED))})


def _name(fault: Fault) -> str:
    return f"the {fault.kind} of {fault.target}"


def _may_be_in_effect(fault: Fault) -> bool:
    return fault.kind not in FATAL and fault.end is None and fault.error is not None


def _why_unproven(fault: Fault) -> MissedFault | None:
    """Return why a fault did not happen as planned, or None if it did."""
    early_end = _ENDED_EARLY.get(fault.undone_by or "", MissedFault("it was told to end", _RUN_AGAIN))
    held, planned = fault.proof.held, 0.0 if fault.kind in FATAL else fault.planned
    if held is None or planned is None:
        cause = early_end if fault.undone_by else MissedFault("its host did not report back", _RUN_AGAIN)
        return MissedFault(f"proves nothing, because {cause.reason}", cause.remedy)
    miss = MissedFault(*fault.proof.miss) if fault.proof.miss else None
    if held < planned - TOLERANCE:
        cause = miss or early_end
        return MissedFault(f"lasted {held:.0f} of {planned:g} s, because {cause.reason}", cause.remedy)
    return MissedFault(f"proves nothing, because {miss.reason}", miss.remedy) if miss else None
