# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The family `writes`: acknowledged writes take effect, on every manager."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping

from ....module_utils.api.known_defects import LOST_UPDATES
from ....module_utils.generator.checks.writer import RPCS
from ....module_utils.generator.checks.writes import DELETE, DEPLOY
from ....module_utils.judge.model import as_dict
from ....module_utils.node.faults.fault_kinds import FATAL, POWER_LOSS
from ....module_utils.records.measurements.checks import Race, RacingWrite
from ....module_utils.text.units import all_of, pluralize
from ...results.model import Terms
from ..findings.evidence import NOTICE, Evidence, Finding, about
from .base import Check
from .examples import Example, Missed
from .planned import PlannedCase


def _agreement_terms(plan: PlannedCase) -> Terms | bool:
    faults = (plan.schedule.options(step)["fault"] for step in plan.steps("faults"))
    killed_managers = sum(fault["count"] for fault in faults if fault["kind"] in FATAL and fault["role"] != "worker")
    several_remain = plan.hosts.apis.readable - killed_managers > 1 and not plan.schedule.run["endpoint"]
    return several_remain and Terms(needs=plan.checks("agreement"))


@about("writes")
def disagreements(evidence: Evidence) -> Iterator[Finding]:
    agreement = evidence.measurements.agreement
    for row in agreement.differences:
        record = f"service {row.service}" if row.kind == "service" else f"container {row.id} of {row.service}"
        difference = f"is missing on {row.missing_on}" if row.missing_on else f"differs in {all_of(row.fields)}"
        sentence = (
            f"{row.manager} differs from the leader {agreement.leader} in {pluralize(row.records, 'record')}; "
            f"for example, {record} {difference}"
        )
        yield Finding("managers-disagree", "problem", sentence, objective="managers-agree")


def _differing(miss: Missed) -> Example | None:
    service = miss.named(row.service for row in miss.measurements.agreement.differences)
    return Example(service, until=service.delete_sent - 0.001) if service else None


@about("writes")
def writes(evidence: Evidence) -> Iterator[Finding]:
    invariants = evidence.measurements.invariants
    for kind, count, key, names, effect in (
        ("create", invariants.creates_lost, "lost", invariants.examples.get("lost"), "does not exist"),
        ("delete", invariants.deletes_lost, "undeleted", invariants.examples.get("undeleted"), "still existed"),
    ):
        if count:
            sentence = f"Warren acknowledged {pluralize(count, kind)} without effect"
            because = f"For example, {names[0]} {effect}." if names else ""
            yield Finding(f"writes-{key}", "problem", sentence, because, objective="writes-applied")


def _lost(miss: Missed) -> Example | None:
    examples = miss.measurements.invariants.examples
    service = miss.named([*examples.get("lost", ()), *examples.get("undeleted", ())])
    return Example(service) if service else None


def lost_updates(evidence: Evidence) -> Iterator[Finding]:
    """Show the writes behind the known defect, if it is listed as fixed."""
    run = evidence.measurements
    races, sighting = run.defect_signs.races.examples, run.defects.get(LOST_UPDATES.id)
    if races and sighting and f"fixed-{LOST_UPDATES.id}" in evidence.missed:
        details = list(_describe_race(races[0]))
        sentence = f"{sighting.note}, such as these two writes to {races[0].service}"
        yield Finding("lost-updates", "problem", sentence, defects=[LOST_UPDATES.id], details=details)


def _describe_race(race: Race) -> Iterator[str]:
    yield f"{' and '.join(map(_describe_write, race.writes))}."
    lead_in = "The deleted service came back: " if any(write.kind == DELETE for write in race.writes) else ""
    yield f"{lead_in}GetService then returned {_describe_fields(race.record or {})}."


def _describe_write(write: RacingWrite) -> str:
    times = f"sent at {write.sent}" if write.kind == DEPLOY else f"{write.sent} to {write.answered}"
    return f"{RPCS[write.kind]} {_describe_fields(write.fields)}".strip() + f" ({write.outcome}, {times} ms)"


def _describe_fields(fields: Mapping[str, object]) -> str:
    env = " ".join(f"{key}={value}" for key, value in sorted(as_dict(fields.get("env")).items()))
    return " and ".join(f"{name} {env if name == 'env' else value}" for name, value in fields.items())


@about("writes")
def writes_kept(evidence: Evidence) -> Iterator[Finding]:
    audit = evidence.measurements.audit_writes
    acknowledged_by = {"lost": audit.canaries.lost_by, "undeleted": audit.canaries.undeleted_by}
    for anomaly, count, text in (
        ("lost", audit.lost, "missing after the fault, although the create was acknowledged"),
        ("undeleted", audit.undeleted, "present after the fault, although the delete was acknowledged"),
        ("doubled", audit.doubled, "duplicated after the fault"),
        ("resurrected", audit.resurrected, "present after the fault, although the create was refused"),
        ("unasked", audit.unasked, "present after the fault, although no create was sent"),
    ):
        if count:
            by_manager = acknowledged_by.get(anomaly, {})
            managers = ", ".join(f"{writes} by {name}" for name, writes in sorted(by_manager.items()))
            verb = "is" if count == 1 else "are"
            yield Finding(
                f"writes-{anomaly}",
                "problem",
                f"{pluralize(count, 'service')} {verb} {text}" + (f" ({managers})" if managers else ""),
                objective="lost-writes",
            )


def _lost_in_a_fault(miss: Missed) -> Example | None:
    for anomaly, names in miss.measurements.audit_writes.examples.items():
        if service := miss.named(names):
            removals = [write.sent for write in service.writes[1:] if write.step and not write.manager]
            return Example(service, until=min(removals, default=math.inf) - 0.001, found=anomaly != "lost")
    return None


@about("writes")
def unsynced_writes(evidence: Evidence) -> Iterator[Finding]:
    audit = evidence.measurements.audit_writes
    only_cuts = {fault.kind for fault in evidence.measurements.faults.faults} == {POWER_LOSS}
    if not (only_cuts and audit.lost):
        return
    if unwritten := (audit.files.ids or 0) - (audit.files.shown or 0):
        sentence = f"{pluralize(unwritten, 'acknowledged create')} had not even reached the manager's files"
        yield Finding("writes-unwritten", "problem", sentence)
    if audit.files and unwritten < audit.lost:
        unsynced = pluralize(audit.lost - unwritten, "acknowledged create")
        sentence = f"{unsynced} had reached the manager's files, but had not been synced to its disk"
        yield Finding("writes-unsynced", "problem", sentence)


@about("writes", role=NOTICE)
def untested_cut(evidence: Evidence) -> Iterator[Finding]:
    files = evidence.measurements.audit_writes.files
    fault_missed = any(fault.proof.miss for fault in evidence.measurements.faults.faults)
    if not files or files.tested or fault_missed:
        return
    if files.shown:
        reason, advice = "no create was acknowledged in the last second before it", "Run again."
    else:
        reason = "the manager's files show no ids"
        advice = (
            "A build that does not store ids as text must restart on its data for this test: list manager-restart in "
            "warren_load_fixed."
        )
    yield Finding("power-cut-untested", "problem", f"The power cut was not tested: {reason}", advice=advice)


CHECKS = {
    "writes-applied": Check(
        lambda plan: plan.has("create", "capacity") and Terms(needs=plan.checks("invariants")), _lost
    ),
    "lost-writes": Check(example=_lost_in_a_fault),
    "managers-agree": Check(_agreement_terms, _differing),
}
