# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `audit_writes`: check that every acknowledged create is still there. Its fold adds each fault's canaries."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.records.measurements.faults import AuditWritesResult, FaultStepResult, ProbeResult
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.shapes import load
from ..measure.entries import Entry, main_fact
from ..measure.faults import write_check
from .base import Phase
from .folding import FoldInput


class WriteCheck(Phase[AuditWritesResult]):
    name = module = "audit_writes"
    title = "Compare acknowledged creates with the cluster"
    result = AuditWritesResult
    beside = "never"
    resume = "again"
    needs_services = after_failure = True

    def fold(self, run: FoldInput) -> Measurements:
        if not (faults := list(_at_risk(run))):
            return Measurements()
        last_step = next((step for step in reversed(run.steps) if step["phase"] == self.name), None)
        measured = self.result_of(run.record_of(last_step).measurements) if last_step else None
        check = write_check.combine(measured, faults)
        if last_step and last_step["separate"]:
            return Measurements(audit_writes=check, steps={**run.measurements.steps, last_step["key"]: check})
        return Measurements(audit_writes=check)


def _at_risk(run: FoldInput) -> Iterator[write_check.AtRisk]:
    """Yield the writes that were at risk in each step that injected a fault into a manager."""
    fault_steps = (step for step in run.steps if step["phase"] == "faults")
    for step, polls in zip(fault_steps, run.of_phase("probe"), strict=False):
        injection = load(FaultStepResult, run.record_of(step).measurements or {})
        if injection.rows and (injection.role or run.seen.fault_target) != "worker":
            separate = load(FaultStepResult, run.measurements.steps.get(step["key"], {}))
            starts = [fault.start for fault in (separate or run.measurements).faults.faults]
            yield write_check.AtRisk(
                starts, polls._acknowledged_at, load(ProbeResult, polls.measurements or {}).canaries
            )


def write_entries(check: AuditWritesResult) -> Iterator[Entry]:
    """Yield the report's lines on the write check."""
    canaries = check.canaries
    if counts := check.last_second:
        fault_text = "each fault" if len(counts) > 1 else "the fault"
        yield main_fact(
            "Writes at Risk", f"{', '.join(map(str, counts))} acknowledged in the last second before {fault_text}"
        )
    if files := check.files:
        found_text = f"{files.shown} of {files.ids} acknowledged ids were in the manager's files at the cut"
        yield main_fact("Power Cut", f"{found_text}: " + (f"{check.lost} lost" if files.tested else "not tested"))
    elif check.lost is not None:
        sent = write_check.totals([check, canaries])
        sent_text = (
            f"{sent.acknowledged or 0} acknowledged, {sent.refused or 0} refused, {sent.ambiguous or 0} ambiguous"
        )
        unexpected = (check.resurrected or 0) + (check.unasked or 0)
        outcome = f"{check.lost} lost, {check.doubled} duplicated, {unexpected} unexpected"
        if check.resent_doubled:
            outcome += f", {check.resent_doubled} duplicated by a retry"
        yield main_fact("Creates", f"{sent_text}: {outcome}")
    if write_check.met_deletes(check):
        yield main_fact("Deletes", f"{canaries.deletes} acknowledged: {canaries.undeleted} lost")
    elif check.lost is not None and check.last_second:
        yield main_fact("Deletes", "not tested")
