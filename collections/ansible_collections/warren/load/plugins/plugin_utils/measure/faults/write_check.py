# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.audit_writes`` from the check of the load's creates and the canaries of each fault."""

from __future__ import annotations

import typing as t
from collections import Counter
from collections.abc import Iterable, Sequence

from ....module_utils.generator.checks.write_audit import SHOWN
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.faults import AuditWritesResult, Canaries, WriteCounts
from ....module_utils.records.record import ABSENT

WINDOW = 1.0  # a write counts as at risk if it was acknowledged at most this many seconds before the fault


class AtRisk(t.NamedTuple):
    """A fault step on managers. Times are on the generator's clock."""

    starts: Sequence[float]  # of its faults
    acknowledged_at: Sequence[float]
    canaries: Canaries


def combine(load: AuditWritesResult | None, faults: Sequence[AtRisk]) -> AuditWritesResult:
    """Add the canaries' defects to ``load``, the result of the step `audit_writes`, or None if there is no such step.

    The sum cannot pass unless writes were at risk in every fault, and all were checked.
    """
    fault_canaries = [fault.canaries for fault in faults]
    last_second = [
        sum(start - WINDOW <= moment <= start for moment in fault.acknowledged_at)
        for fault in faults
        for start in fault.starts
    ]
    canaries = Canaries(
        deletes=_sum(part.deletes for part in fault_canaries),
        lost_by=dict(sum((Counter(part.lost_by) for part in fault_canaries), Counter[str]())),
        undeleted_by=dict(sum((Counter(part.undeleted_by) for part in fault_canaries), Counter[str]())),
    )
    canaries.update(totals(fault_canaries))
    parts: list[WriteCounts] = [*([] if load is None else [load]), *fault_canaries]
    combined = (load or AuditWritesResult()) | AuditWritesResult(canaries=canaries, last_second=last_second)
    combined.update(_defects(parts))
    gap = load.broken.coverage if load and isinstance(load.broken, Figure) else ""
    if any(part.broken is None for part in parts):
        gap = "not all writes were checked"
    elif not all(last_second):
        gap = "no write was acknowledged in the last second before the fault"
    if gap and (broken := _broken(combined)) is not None:
        combined.broken = Figure(value=int(broken), unit="writes", complete=False, coverage=gap)
    return combined


def met_deletes(check: AuditWritesResult) -> bool:
    """Return whether a delete was acknowledged around a fault, and was then checked."""
    return bool(check.canaries.deletes) and check.canaries.undeleted is not None


def totals(parts: Sequence[WriteCounts]) -> WriteCounts:
    """Return the sum of each count that any part has, and the parts' examples."""
    return WriteCounts(
        acknowledged=_sum(part.acknowledged for part in parts),
        refused=_sum(part.refused for part in parts),
        ambiguous=_sum(part.ambiguous for part in parts),
    ) | _defects(parts)


def _defects(parts: Sequence[WriteCounts]) -> WriteCounts:
    kinds = dict.fromkeys(kind for part in parts for kind in part.examples)
    return WriteCounts(
        lost=_sum(part.lost for part in parts),
        undeleted=_sum(part.undeleted for part in parts),
        doubled=_sum(part.doubled for part in parts),
        resurrected=_sum(part.resurrected for part in parts),
        broken=_sum(map(_broken, parts)),
        examples={kind: [name for part in parts for name in part.examples.get(kind, ())][:SHOWN] for kind in kinds},
    )


def _broken(counts: WriteCounts) -> float | None:
    return counts.broken.value if isinstance(counts.broken, Figure) else counts.broken


def _sum(counts: Iterable[float | None]) -> int:
    """Return the sum of the counts that were measured, or ABSENT if none was."""
    measured = [count for count in counts if count is not None]
    return int(sum(measured)) if measured else ABSENT
