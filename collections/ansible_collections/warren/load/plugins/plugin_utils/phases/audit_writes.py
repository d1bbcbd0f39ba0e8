# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `audit_writes`: check that every acknowledged create is still there. Its fold adds each fault's canaries."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator

from ...module_utils.records.measurement import count_at, require, rows_at, text_at, tree_at
from ...module_utils.records.measurements.faults import AuditWritesResult
from ..measure.entries import Entry, main_fact
from ..measure.faults import write_check
from ..results.model import Measurements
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
            return {}
        last_step = next((step for step in reversed(run.steps) if step["phase"] == self.name), None)
        measured = tree_at(run.records.get(last_step["key"]), "measurements") if last_step else None
        check = write_check.combine(measured, faults)
        if last_step and last_step["separate"]:
            return {self.name: check, "steps": tree_at(run.measurements, "steps") | {last_step["key"]: check}}
        return {self.name: check}


def _at_risk(run: FoldInput) -> Iterator[write_check.AtRisk]:
    """Yield the writes that were at risk in each step that injected a fault into a manager."""
    fault_keys = [step["key"] for step in run.steps if step["phase"] == "faults"]
    probe_keys = [step["key"] for step in run.steps if step["phase"] == "probe"]
    for fault_key, probe_key in zip(fault_keys, probe_keys, strict=False):
        injection, polls = tree_at(run.records.get(fault_key), "measurements"), tree_at(run.records.get(probe_key))
        if rows_at(injection, "rows") and (text_at(injection, "role") or run.seen.fault_target) != "worker":
            fault_rows = rows_at(tree_at(run.measurements, f"steps.{fault_key}") or run.measurements, "faults.faults")
            acknowledged_times = t.cast("list[float]", polls.get("_acknowledged_at", []))
            fault_starts = [require(row, "start") for row in fault_rows]
            yield write_check.AtRisk(fault_starts, acknowledged_times, tree_at(polls, "measurements.canaries"))


def write_entries(check: Measurements) -> Iterator[Entry]:
    """Yield the report's lines on the write check."""
    canaries = tree_at(check, "canaries")

    def total(name: str) -> int:
        return (count_at(check, name) or 0) + (count_at(canaries, name) or 0)

    if counts := t.cast("list[int]", check.get("last_second")):
        fault_text = "each fault" if len(counts) > 1 else "the fault"
        yield main_fact(
            "Writes at Risk", f"{', '.join(map(str, counts))} acknowledged in the last second before {fault_text}"
        )
    if files := tree_at(check, "files"):
        found_text = f"{files['shown']} of {files['ids']} acknowledged ids were in the manager's files at the cut"
        yield main_fact("Power Cut", f"{found_text}: " + (f"{check['lost']} lost" if files["tested"] else "not tested"))
    elif "lost" in check:
        sent_text = ", ".join(f"{total(name)} {name}" for name in ("acknowledged", "refused", "ambiguous"))
        unexpected = sum(count_at(check, name) or 0 for name in ("resurrected", "unasked"))
        outcome = f"{check['lost']} lost, {check['doubled']} duplicated, {unexpected} unexpected"
        if check.get("resent_doubled"):
            outcome += f", {check['resent_doubled']} duplicated by a retry"
        yield main_fact("Creates", f"{sent_text}: {outcome}")
    if write_check.met_deletes(check):
        yield main_fact("Deletes", f"{canaries['deletes']} acknowledged: {canaries['undeleted']} lost")
    elif "lost" in check and check.get("last_second"):
        yield main_fact("Deletes", "not tested")
