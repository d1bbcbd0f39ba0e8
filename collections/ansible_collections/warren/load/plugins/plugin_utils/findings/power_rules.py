# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about the fault `power_loss`. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.faults.fault_kinds import POWER_LOSS
from ansible_collections.warren.load.plugins.module_utils.units import pluralize
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import lookup

from .evidence import NOTICE, Evidence, Finding, about


@about("writes")
def unsynced_writes(evidence: Evidence) -> Iterator[Finding]:
    only_cuts = {fault.get("kind") for fault in evidence.table("faults.faults")} == {POWER_LOSS}
    if not (only_cuts and evidence.count("audit_writes.lost")):
        return
    if unwritten := evidence.count("audit_writes.files.ids") - evidence.count("audit_writes.files.shown"):
        yield Finding(
            "writes-unwritten",
            "problem",
            f"{pluralize(unwritten, 'acknowledged create')} had not even reached the manager's files",
        )
    if evidence.get("audit_writes.files") and unwritten < evidence.count("audit_writes.lost"):
        yield Finding(
            "writes-unsynced",
            "problem",
            f"{pluralize(evidence.count('audit_writes.lost') - unwritten, 'acknowledged create')} had reached the "
            "manager's files, but had not been synced to its disk",
        )


@about("writes", role=NOTICE)
def untested_cut(evidence: Evidence) -> Iterator[Finding]:
    fault_missed = any(lookup(fault, "evidence.miss") for fault in evidence.table("faults.faults"))
    if evidence.get("audit_writes.files.tested") is not False or fault_missed:
        return
    if evidence.count("audit_writes.files.shown"):
        reason, advice = "no create was acknowledged in the last second before it", "Run again."
    else:
        reason = "the manager's files show no ids"
        advice = (
            "A build that does not store ids as text must restart on its data for this test: list manager-restart in "
            "warren_load_fixed."
        )
    yield Finding("power-cut-untested", "problem", f"The power cut was not tested: {reason}", advice=advice)
