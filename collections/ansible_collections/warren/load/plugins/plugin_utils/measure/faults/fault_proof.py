# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a run's faults happened as planned.

For every kind, the watchdog must have seen that the fault lasted for its planned time and that it affected Warren.
What that means for a kind is in module_utils/node/faults/. The faults of releases up to 0.4 have no evidence, and pass.
"""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.judge.blame import NOT_UNDONE, UNPROVEN
from ....module_utils.node.faults.fault_kinds import FATAL
from ....module_utils.node.faults.kind import MissedFault
from ....module_utils.records.measurement import require, rows_at, text_at, texts_at, tree_at
from ...results.model import Measurements

TOLERANCE = 1.0  # seconds by which a fault may end early, since the controller and the host time it separately
_RUN_AGAIN = "Run again."
_ENDED_EARLY = {
    "lease": MissedFault(
        "its watchdog lost contact with the controller",
        "Run again with a steady connection to the hosts, and keep the controller awake.",
    ),
    "restart": MissedFault("its host restarted", _RUN_AGAIN),
    "cleanup": MissedFault("its watchdog died", "Check the host's log for the OOM killer, and run again."),
}


def failures(measurements: Measurements) -> Iterator[Measurements]:
    """Yield ``{kind, failure, remedy}`` for each fault that did not happen as planned, those still in effect first.

    ``kind`` is NOT_UNDONE or UNPROVEN.
    """
    faults = [fault for fault in rows_at(measurements, "faults.faults") if "evidence" in fault]
    for fault in filter(_may_be_in_effect, faults):
        yield {"kind": NOT_UNDONE, "failure": f"{_name(fault)} was not undone", "remedy": text_at(fault, "error")}
    for fault in faults:
        if not _may_be_in_effect(fault) and (miss := _why_unproven(fault)):
            yield {"kind": UNPROVEN, "failure": f"{_name(fault)} {miss.reason}", "remedy": miss.remedy}


def _name(fault: Measurements) -> str:
    return f"the {fault['kind']} of {fault['target']}"


def _may_be_in_effect(fault: Measurements) -> bool:
    return fault["kind"] not in FATAL and fault["end"] is None and "error" in fault


def _why_unproven(fault: Measurements) -> MissedFault | None:
    """Return why a fault did not happen as planned, or None if it did."""
    early_end = _ENDED_EARLY.get(str(fault["undone_by"]), MissedFault("it was told to end", _RUN_AGAIN))
    if not tree_at(fault, "evidence"):
        cause = early_end if fault["undone_by"] else MissedFault("its host did not report back", _RUN_AGAIN)
        return MissedFault(f"proves nothing, because {cause.reason}", cause.remedy)
    planned_seconds = 0.0 if fault["kind"] in FATAL else require(fault, "planned")
    held_seconds = require(fault, "evidence.held")
    reported_miss = MissedFault(*miss_texts) if (miss_texts := texts_at(fault, "evidence.miss")) else None
    if held_seconds < planned_seconds - TOLERANCE:
        cause = reported_miss or early_end
        return MissedFault(f"lasted {held_seconds:.0f} of {planned_seconds:g} s, because {cause.reason}", cause.remedy)
    return (
        MissedFault(f"proves nothing, because {reported_miss.reason}", reported_miss.remedy) if reported_miss else None
    )
