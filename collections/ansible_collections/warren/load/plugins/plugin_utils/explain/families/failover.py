# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The family `failover`: the cluster outlives a fault on a manager."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.api.known_defects import MANAGER_RESTART
from ....module_utils.judge.cause_key import crash_site
from ....module_utils.node.faults.fault_kinds import RESTARTING
from ....module_utils.text.units import quantity
from ...measure.faults import fault_restarts
from ...measure.processes import start_crashes
from ..findings.evidence import Evidence, Finding, about, for_each_fault
from .base import Check
from .planned import PlannedCase, hits, hits_sole_manager, silences

ELECTION_WITHIN = 10.0  # seconds of a leader's silence after which there must be a new one: the acceptable limit


@for_each_fault
@about("failover")
def outages(evidence: Evidence) -> Iterator[Finding]:
    run, failover = evidence.measurements, evidence.measurements.failover
    if run.probe.writes.recovered is False:
        yield Finding(
            "writes-never-again", "problem", "Writes still failed when the polls ended", objective="writes-recovered"
        )
    seconds, election = failover.write_outage.value, failover.election.value
    if failover.imposed:
        if seconds is not None and run.probe.writes.recovered:
            start_event = "the start-up of" if run.loss.restart else "the end of the fault on"
            sentence = f"Writes were back {quantity(seconds, 's')} after {start_event} {failover.was}"
            yield Finding("write-outage", "note", sentence)
    elif seconds:
        elected = "" if election is None else f"; a new leader was elected after {quantity(election, 's')}"
        sentence = f"After the loss of {failover.was} nothing was written for {quantity(seconds, 's')}{elected}"
        yield Finding("write-outage", "note", sentence)
    later_outage = failover.later_outage.value
    if later_outage and later_outage >= 1:
        sentence = f"A later write outage of {quantity(later_outage, 's')} cannot be attributed to the fault itself"
        yield Finding("later-outage", "warning", sentence)
    if failover.wrong_target:
        yield Finding(
            "wrong-target",
            "problem",
            f"The leadership had just moved when {failover.was} was hit, so the fault missed the leader",
            objective="wrong-target",
        )


@for_each_fault
@about("failover")
def unexpected_leader_changes(evidence: Evidence) -> Iterator[Finding]:
    """Warn about leader changes that the injected fault does not explain."""
    run = evidence.measurements
    terms, old_leader = run.probe.terms, run.failover.was
    hit_time = min((fault.start for fault in run.faults.faults if fault.target == old_leader), default=0.0)
    terms_before = [term for term in terms if not old_leader or term.start <= hit_time]
    # Check for leader changes before and after the failover separately, so that the failover itself is not reported.
    parts = {"before the fault": terms_before, "after the failover": terms[len(terms_before) :]}
    if not terms_before or terms_before[-1].leader != old_leader:
        parts = {"though the fault did not hit the leader": terms}
    for timing, part in parts.items():
        leaders = [term.leader for term in part]
        if len(leaders) > 1:
            yield Finding(
                "leader-moved",
                "warning",
                f"The leader changed unexpectedly, from {' to '.join(leaders[:5])}, {timing}",
                "Any worker that went down may have done so because of this election, not the fault.",
            )


def _restarts(plan: PlannedCase) -> bool:
    return plan.options("faults")["fault"]["kind"] in RESTARTING


@for_each_fault
@about("failover")
def failed_restarts(evidence: Evidence) -> Iterator[Finding]:
    for restart in fault_restarts.recorded(evidence.measurements):
        if restart.failed:
            details = [*_reasons(restart, evidence.kept_logs), f"Its folder {fault_restarts.snapshot_text(restart)}."]
            yield Finding(
                "restart-failed",
                "problem",
                fault_restarts.outcome_text(restart),
                " ".join(details),
                objective="restart-state",
                defects=[MANAGER_RESTART.id],
                details=details,
                sign=crash_site(restart.crash.stack) if restart.crash else "",
            )


def _reasons(restart: fault_restarts.ManagerRestart, kept_logs: list[str]) -> Iterator[str]:
    if crash := restart.crash:
        yield from [*crash.stack[:1], *start_crashes.frames(crash.stack)]
        yield from (f"Its log says: {line.strip().rstrip('.')}." for line in crash.last_lines[-1:])
        yield from start_crashes.log_place(crash, kept_logs)
        return
    if example := fault_restarts.example_text(restart):
        yield example
    if error := restart.polls.error:
        yield f"The last poll failed: {error}."


def _needs_election(plan: PlannedCase) -> bool:
    return hits(plan, "leader") and not hits_sole_manager(plan) and silences(plan, ELECTION_WITHIN)


_RESTART = Check(_restarts, waived=lambda fault: fault.loss.restart.refuses_reads)
CHECKS = {
    "wrong-target": Check(lambda plan: hits(plan, "leader")),
    "failover-election": Check(_needs_election, waived=lambda fault: fault.failover.imposed),
    "write-outage": Check(lambda plan: not hits(plan, "worker")),
    "read-outage": Check(lambda plan: not (hits(plan, "worker") or hits_sole_manager(plan))),
    **dict.fromkeys(("restart-state", "restart-time"), _RESTART),
}
