# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The family `workers`: workers stay ready, and the replicas of a lost one move."""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Iterator

from ....module_utils.api.errors import other_than_timeouts
from ....module_utils.api.known_defects import FAILOVER, IMITATED_WORKER
from ....module_utils.api.timers import NODE_DOWN_WITHIN
from ....module_utils.node.faults.fault_kinds import FATAL, UNRESPONSIVE_KINDS
from ....module_utils.text.units import number, pluralize
from ...display.host_names import folded
from ..findings.evidence import (
    REAL_WORKERS,
    Evidence,
    Finding,
    about,
    for_each_fault,
    format_count,
    format_counts,
    largest_first,
    shown,
)
from .base import Check
from .examples import Example, Missed, of_node, unsettled_service
from .planned import PlannedCase, hits, hits_sole_manager, silences


def workers_gone(evidence: Evidence) -> Iterator[Finding]:
    if lost := evidence.measurements.workers.lost_names:
        sentence = f"Warren lost {folded(lost)}: ready at the start of the run, but not at its end"
        because = ""
        if silent := largest_first(evidence.measurements.workers.silent):
            names, seconds = folded(list(silent)), min(silent.values())
            because = f"Warren recorded no new heartbeat of {names} for at least {seconds} s."
        yield Finding("workers-gone", "problem", sentence, because, families=["workers"], objective="workers-kept")


@for_each_fault
@about("workers")
def not_back(evidence: Evidence) -> Iterator[Finding]:
    """Say how Warren listed the workers that were not back when the recovery step ended."""
    returned, recovery = evidence.measurements.loss.returned, evidence.measurements.recovery
    if "workers-back" not in evidence.missed or not returned.at_least:
        return
    statuses = {row.node: row.status for row in recovery.changes}
    unready = sum(status != "ready" for status in statuses.values())
    if unready != (recovery.workers or 0) - (recovery.ready_end or 0):
        return  # only the first changes are stored
    by_status: dict[str, list[str]] = {}
    for node, back_at in recovery.back.items():
        if back_at is None:
            by_status.setdefault(statuses.get(node, "ready"), []).append(node)
    listings = [
        f"{folded(nodes)} as {status}{', but without a new heartbeat' if status == 'ready' else ''}"
        for status, nodes in by_status.items()
    ]
    if listings:
        sentence = f"{shown(returned.value)} s after the fault, Warren listed {', and '.join(listings)}"
        yield Finding("workers-not-back", "problem", sentence, objective="workers-back")


@about("containers", "workers", "crash")
def heartbeats(evidence: Evidence) -> Iterator[Finding]:
    run = evidence.measurements
    # Skip capacity searches: they overload the cluster on purpose, and have their own report of failed heartbeats.
    if run.capacity:
        return
    silenced = any(fault.kind in UNRESPONSIVE_KINDS for fault in run.faults.faults)
    errors = largest_first(run.hollow.errors)
    if missed := run.hollow.missed_deadlines:
        errors = largest_first(other_than_timeouts(run.hollow))
        yield Finding(
            "heartbeats-missed",
            "note" if silenced else "problem" if evidence.missed else "warning",
            f"Hollow workers missed {pluralize(missed, 'heartbeat deadline')}",
            "A hollow worker's heartbeat times out after 5 s.",
        )
    if errors:
        yield Finding(
            "worker-errors",
            "note" if silenced else "warning",
            f"Hollow workers reported {pluralize(sum(errors.values()), 'error')}{format_counts(errors)}",
        )


def _loses_worker(plan: PlannedCase) -> bool:
    return hits(plan, "worker") and silences(plan, NODE_DOWN_WITHIN)


def _workers_return(plan: PlannedCase) -> bool:
    is_temporary = plan.options("faults")["fault"]["kind"] not in FATAL
    return is_temporary and (hits(plan, "worker") or hits_sole_manager(plan)) and silences(plan, NODE_DOWN_WITHIN)


def if_stranded(evidence: Evidence, finding: Finding) -> Finding:
    """Add why workers went down after another manager took over, if the run shows that."""
    run = evidence.measurements
    if not (run.failover.leader and run.loss.down):
        return finding
    if run.hollow.limits.get("stranded_calls"):
        why = "The hollow workers did not follow the new leader"
        details = [f"{why}, because they imitate {IMITATED_WORKER}."]
        advice = FAILOVER.real_worker_advice
        return dataclasses.replace(
            finding, because=f"{details[0]} {advice}.", details=details, advice=advice, offer=REAL_WORKERS
        )
    if "hollow" in evidence.marks or run.loss.ready_end:
        return finding
    return dataclasses.replace(finding, because=FAILOVER.link, defects=[FAILOVER.id])


@for_each_fault
@about("workers")
def lost_workers(evidence: Evidence) -> Iterator[Finding]:
    """Report the workers and containers that a fault took down."""
    loss, failover = evidence.measurements.loss, evidence.measurements.failover
    down, workers = loss.down, format_count(loss.workers, "worker")
    detection, restored = shown(loss.detection.value), loss.restored.value
    names = " and ".join(loss.targets)
    if down and loss.ready_end == 0:
        replaced = loss.replaced
        recovery = f", and {replaced} were rescheduled to workers that went down as well" if replaced else ""
        subject = {1: "the only worker", 2: "both workers"}.get(loss.workers or 0, f"all {workers}")
        sentence = (
            f"After the loss of {names} {subject} went down, the first after "
            f"{detection} s, and none came back: {format_count(loss.missing, 'container')} did "
            f"not run again{recovery}"
        )
        yield if_stranded(evidence, Finding("workers-lost", "problem", sentence, objective="replicas-missing"))
    elif down and failover.was:
        if not failover.imposed:
            sentence = (
                f"After the loss of {names}, Warren marked {down} of {workers} down, the first after {detection} s"
            )
            yield if_stranded(evidence, Finding("workers-down", "note", sentence))
    elif down:
        single = len(loss.targets) < 2
        recovery = f", and all {'its' if single else 'their'} replicas ran elsewhere " if restored is not None else ""
        recovery += f"after {number(restored)} s" if restored is not None else ""
        predicate = f"was marked down {detection} s after the fault"
        if not single:
            predicate = (
                f"were hit, and Warren marked {pluralize(down, 'worker')} down, each within {detection} s of its fault"
            )
            recovery += ", counted from the first fault" if recovery else ""
        yield Finding("workers-down", "note", f"{names} {predicate}{recovery}")
    if (missing := loss.missing) and down and loss.ready_end:
        why = loss.why or "in time"
        sentence = f"{pluralize(missing, 'container')} did not run again after the fault on {names} ({why})"
        yield Finding("containers-missing", "problem", sentence, objective="replicas-missing")
    if placed := loss.placed_on_lost:
        yield Finding(
            "placed-on-lost",
            "note",
            f"{pluralize(placed, 'container was', 'containers were')} placed on a worker that had already failed",
            "A worker can receive containers until it is marked down.",
        )


def _last_back(miss: Missed) -> Example | None:
    back_times = miss.measurements.recovery.back
    last = max(back_times, key=lambda node: back_times[node] or math.inf, default="")
    return Example(node=last) if last else None


_TARGET = of_node(lambda run: run.loss.targets)
CHECKS = {
    "workers-kept": Check(
        lambda plan: plan.hosts.required_workers and not plan.has("faults", "capacity"),
        of_node(lambda run: run.workers.lost_names),
    ),
    "worker-undetected": Check(_loses_worker, lambda miss: unsettled_service("recovery")(miss) or _TARGET(miss)),
    "worker-detection": Check(_loses_worker, _TARGET),
    "replicas-restored": Check(_loses_worker, _TARGET, lambda fault: fault.loss.touched == 0),
    "replicas-missing": Check(example=unsettled_service("recovery")),
    "workers-back": Check(_workers_return, _last_back),
}
