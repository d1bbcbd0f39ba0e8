# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Findings about the effects of a fault on the cluster."""

from __future__ import annotations

import copy
import dataclasses
import functools
from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import (
    FAILOVER,
    IMITATED_WORKER,
    MANAGER_OUTAGE,
)
from ansible_collections.warren.load.plugins.module_utils.units import number, pluralize
from ansible_collections.warren.load.plugins.plugin_utils.results import fault_episodes, fault_proof
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    counts_at,
    require,
    text_at,
)

from .evidence import (
    NOTICE,
    REAL_WORKERS,
    Evidence,
    Finding,
    Rule,
    about,
)


def _for_each_fault(rule: Rule) -> Rule:
    """Make a rule that reads the measurements of one fault step apply to each of them."""

    @functools.wraps(rule)
    def apply(evidence: Evidence) -> Iterator[Finding]:
        for measurements in fault_episodes.each(evidence.measurements):
            episode = copy.copy(evidence)
            episode.measurements = measurements
            yield from rule(episode)

    return apply


@about(role=NOTICE)
def not_as_planned(evidence: Evidence) -> Iterator[Finding]:
    for row in fault_proof.failures(evidence.measurements):
        failure = text_at(row, "failure")
        yield Finding(
            "fault-not-as-planned", "problem", failure[0].upper() + failure[1:], advice=text_at(row, "remedy")
        )


def _if_stranded(evidence: Evidence, finding: Finding) -> Finding:
    """Add why workers went down after another manager took over, if the run shows that."""
    if not (evidence.get("failover.leader") and evidence.count("loss.down")):
        return finding
    if evidence.count("hollow.limits.stranded_calls"):
        why = "The hollow workers did not follow the new leader"
        details = [f"{why}, because they imitate {IMITATED_WORKER}."]
        advice = FAILOVER.real_worker_advice
        return dataclasses.replace(
            finding,
            because=f"{details[0]} {advice}.",
            details=details,
            advice=advice,
            offer=REAL_WORKERS,
        )
    if "hollow" in evidence.marks or evidence.count("loss.ready_end"):
        return finding
    return dataclasses.replace(finding, because=FAILOVER.link, defects=[FAILOVER.id])


@_for_each_fault
@about("containers")
def healthy_containers_stopped(evidence: Evidence) -> Iterator[Finding]:
    """Report the healthy containers that Warren stopped although the fault did not hit their workers."""
    count = evidence.count("loss.bystanders")
    if not count or not evidence.count("loss.ready_end"):  # if all workers were lost, lost_workers() says so
        return
    names, stopped_text = " and ".join(map(str, evidence.rows("loss.targets"))), pluralize(count, "healthy container")
    if starting := evidence.count("recovery.bystanders_starting"):
        stopped_text += f" (and {starting} still starting)"
    if not evidence.get("failover.imposed"):
        sentence = f"Warren stopped {stopped_text} on workers that the fault on {names} did not hit"
        yield _if_stranded(
            evidence, Finding("containers-bystanders", "problem", sentence, objective="containers-stable")
        )
        return
    sentence = f"After {names} came back, Warren stopped {stopped_text}"
    finding = Finding("containers-bystanders", "problem", sentence, objective="containers-stable")
    if down := evidence.count("loss.down"):
        why = f"It marked {down} of {evidence.format_count('loss.workers', 'worker')} down after its own outage."
        finding = dataclasses.replace(
            finding, because=f"{why} {MANAGER_OUTAGE.link}", details=[why], defects=[MANAGER_OUTAGE.id]
        )
    yield finding


@about("writes")
def writes_kept(evidence: Evidence) -> Iterator[Finding]:
    for anomaly, text in (
        ("lost", "missing after the fault, although the create was acknowledged"),
        ("undeleted", "present after the fault, although the delete was acknowledged"),
        ("doubled", "duplicated after the fault"),
        ("resurrected", "present after the fault, although the create was refused"),
        ("unasked", "present after the fault, although no create was sent"),
    ):
        if count := evidence.count(f"audit_writes.{anomaly}"):
            by_manager = counts_at(evidence.measurements, f"audit_writes.canaries.{anomaly}_by")
            managers = ", ".join(f"{writes} by {name}" for name, writes in sorted(by_manager.items()))
            verb = "is" if count == 1 else "are"
            yield Finding(
                f"writes-{anomaly}",
                "problem",
                f"{pluralize(count, 'service')} {verb} {text}" + (f" ({managers})" if managers else ""),
                objective="lost-writes",
            )


@_for_each_fault
@about("failover")
def outages(evidence: Evidence) -> Iterator[Finding]:
    if evidence.get("probe.writes.recovered") is False:
        yield Finding(
            "writes-never-again", "problem", "Writes still failed when the polls ended", objective="writes-recovered"
        )
    seconds = evidence.value("failover.write_outage")
    election = evidence.value("failover.election")
    if evidence.get("failover.imposed"):
        if seconds is not None and evidence.get("probe.writes.recovered"):
            start_event = "the start-up of" if evidence.get("loss.restart") else "the end of the fault on"
            sentence = f"Writes were back {seconds:.2f} s after {start_event} {evidence.get('failover.was')}"
            yield Finding("write-outage", "note", sentence)
    elif seconds:
        elected = "" if election is None else f"; a new leader was elected after {election:.2f} s"
        sentence = f"After the loss of {evidence.get('failover.was')} nothing was written for {seconds:.2f} s{elected}"
        yield Finding("write-outage", "note", sentence)
    later_outage = evidence.value("failover.later_outage")
    if later_outage and later_outage >= 1:
        sentence = f"A later write outage of {later_outage:.2f} s cannot be attributed to the fault itself"
        yield Finding("later-outage", "warning", sentence)
    if evidence.count("failover.wrong_target"):
        yield Finding(
            "wrong-target",
            "problem",
            f"The leadership had just moved when {evidence.get('failover.was')} was hit, so the fault missed the "
            "leader",
            objective="wrong-target",
        )


@_for_each_fault
@about("failover")
def unexpected_leader_changes(evidence: Evidence) -> Iterator[Finding]:
    """Warn about leader changes that the injected fault does not explain."""
    terms = evidence.table("probe.terms")
    old_leader, faults = evidence.get("failover.was"), evidence.table("faults.faults")
    hit_time = min((require(fault, "start") for fault in faults if fault.get("target") == old_leader), default=0.0)
    terms_before = [term for term in terms if not old_leader or require(term, "start") <= hit_time]
    # Check for leader changes before and after the failover separately, so that the failover itself is not reported.
    parts = {"before the fault": terms_before, "after the failover": terms[len(terms_before) :]}
    if not terms_before or terms_before[-1]["leader"] != old_leader:
        parts = {"though the fault did not hit the leader": terms}
    for timing, part in parts.items():
        leaders = [str(term["leader"]) for term in part]
        if len(leaders) > 1:
            yield Finding(
                "leader-moved",
                "warning",
                f"The leader changed unexpectedly, from {' to '.join(leaders[:5])}, {timing}",
                "Any worker that went down may have done so because of this election, not the fault.",
            )


@_for_each_fault
@about("workers")
def lost_workers(evidence: Evidence) -> Iterator[Finding]:
    """Report the workers and containers that a fault took down."""
    down, workers = evidence.count("loss.down"), evidence.format_count("loss.workers", "worker")
    detection, restored = evidence.read("loss.detection"), evidence.value("loss.restored")
    targets = evidence.rows("loss.targets")
    names = " and ".join(map(str, targets))
    if down and evidence.value("loss.ready_end") == 0:
        replaced = evidence.count("loss.replaced")
        recovery = f", and {replaced} were rescheduled to workers that went down as well" if replaced else ""
        subject = {1: "the only worker", 2: "both workers"}.get(evidence.count("loss.workers"), f"all {workers}")
        sentence = (
            f"After the loss of {names} {subject} went down, the first after "
            f"{detection} s, and none came back: {evidence.format_count('loss.missing', 'container')} did "
            f"not run again{recovery}"
        )
        yield _if_stranded(evidence, Finding("workers-lost", "problem", sentence, objective="replicas-missing"))
    elif down and evidence.get("failover.was"):
        if not evidence.get("failover.imposed"):
            sentence = (
                f"After the loss of {names}, Warren marked {down} of {workers} down, the first after {detection} s"
            )
            yield _if_stranded(evidence, Finding("workers-down", "note", sentence))
    elif down:
        single = len(targets) < 2
        recovery = f", and all {'its' if single else 'their'} replicas ran elsewhere " if restored is not None else ""
        recovery += f"after {number(restored)} s" if restored is not None else ""
        predicate = f"was marked down {detection} s after the fault"
        if not single:
            predicate = (
                f"were hit, and Warren marked {pluralize(down, 'worker')} down, each within {detection} s of its fault"
            )
            recovery += ", counted from the first fault" if recovery else ""
        yield Finding("workers-down", "note", f"{names} {predicate}{recovery}")
    if (missing := evidence.count("loss.missing")) and down and evidence.count("loss.ready_end"):
        why = evidence.get("loss.why") or "in time"
        sentence = f"{pluralize(missing, 'container')} did not run again after the fault on {names} ({why})"
        yield Finding("containers-missing", "problem", sentence, objective="replicas-missing")
    if placed := evidence.count("loss.placed_on_lost"):
        yield Finding(
            "placed-on-lost",
            "note",
            f"{pluralize(placed, 'container was', 'containers were')} placed on a worker that had already failed",
            "A worker can receive containers until it is marked down.",
        )


# Deprecated aliases
moved = unexpected_leader_changes
lost = lost_workers
