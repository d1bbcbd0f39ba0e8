# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The families `containers` and `placement`: containers are scheduled, run, stay and stop."""

from __future__ import annotations

import dataclasses
import functools
import math
from collections.abc import Iterator

from ....module_utils.api.known_defects import MANAGER_OUTAGE, PLACEMENT
from ....module_utils.api.timers import SCHEDULER_TICK
from ....module_utils.generator.phases.faults.victims import SIGKILL, SIGTERM
from ....module_utils.judge.cause_evidence import side_effects_of
from ....module_utils.records.events import Compared
from ....module_utils.records.measurements.checks import Harm
from ....module_utils.records.measurements.containers import KillContainersResult
from ....module_utils.text.units import all_of, number, pluralize, truncate_list
from ...measure.calls import side_effects
from ...measure.containers.kill_steps import kills, misreported_ends
from ...measure.faults import fault_episodes
from ...measure.log_errors import first_unexplained
from ...measure.processes.process_figures import worker_rows
from ...phases.await_containers import is_scheduler_test
from ...phases.rollout import rollout_options
from ...results.model import Terms
from ..findings.evidence import (
    MAX_HOSTS_NAMED,
    NOTICE,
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
from .examples import Example, Missed, first_changed, of_container, unsettled_service
from .planned import PlannedCase, containerd_terms, sees_every_containerd, with_needs, with_probes
from .workers import if_stranded

BYSTANDERS = "containers-bystanders"  # the finding that says when Warren stopped healthy containers


def _container_terms(plan: PlannedCase) -> Terms | bool:
    """Return the terms of an objective on containers. Where no containerd can be read, Warren's records are judged."""
    return with_needs(
        containerd_terms(plan) or Terms(partial=plan.hosts.containerds.listed > 0), *plan.checks("invariants")
    )


def _running_terms(plan: PlannedCase) -> Terms | bool:
    if "hollow" in plan.schedule.run["marks"]:
        return plan.has("await") and with_needs(_container_terms(plan), "invariants.containers_running")
    return plan.awaits_containers and with_needs(_container_terms(plan), "containers.running")


def _may_be_pulling(evidence: Evidence) -> bool:
    """Return whether containers may be waiting for their image: real workers are ready, but did not pre-pull it."""
    run = evidence.measurements
    if run.failed_starts.is_cause:
        return False
    if run.container_trial.passed:  # the trial pulled the image in time
        return False
    return bool(run.containers.hosts and run.await_.nodes_ready) and not evidence.pulled_before


@about("containers")
def running(evidence: Evidence) -> Iterator[Finding]:
    run, wait = evidence.measurements, evidence.measurements.await_
    expected, at_end = wait.expected, wait.running
    if expected is None or at_end is None or at_end >= expected:
        return
    states = {name: count for name, count in largest_first(wait.states).items() if name != "running"}
    if wait.unscheduled:
        states["not created"] = wait.unscheduled
    after_text = f" after {number(wait.duration)} s" if wait.duration is not None else ""
    details, caveat, advice = list(wait.missing), "", ""
    if run.hollow.missed_deadlines:
        caveat = "Workers missed heartbeat deadlines, so the managers may not know which containers are running."
    elif wait.nodes_ready == 0:
        details = details or ["No node was ready to run the containers."]
    elif evidence.stuck_on_workers() and not run.failed_starts.is_cause:
        longest, started = shown(wait.scheduling_latency.max.value), shown(run.containers.started)
        details.insert(
            0, f"All were placed within {longest} s, but containerd had started {started} of them by the end."
        )
    if not at_end and states.keys() == {"pending"} and _may_be_pulling(evidence):
        advice = (
            "The workers may still be pulling the image: -e warren_load_image_pull=before pulls it before the load."
        )
    because = " ".join(filter(None, (advice, *details, caveat)))
    others = "the others" if sum(states.values()) == expected - at_end else "other records"
    yield Finding(
        "not-running",
        "problem",
        f"{at_end} of {expected} containers ran{after_text}{format_counts(states, others)}",
        because,
        objective="containers-running",
        details=details,
        advice=advice,
    )
    if run.failed_starts.reasons or wait.nodes_ready == 0:
        return
    # Only a worker's log shows why a container does not start.
    first_errors = {row.name: first_unexplained(row) for row in worker_rows(run.resources)}
    for name, line in [(name, line) for name, line in first_errors.items() if line][:MAX_HOSTS_NAMED]:
        yield Finding(f"not-running-{name}", "problem", f"First error logged by {name}: {line}")


@about("containers")
def containers(evidence: Evidence) -> Iterator[Finding]:
    run, found = evidence.measurements, evidence.measurements.invariants
    # If the wait did not end, its own message names the skipped nodes.
    if run.await_.settled is not False:
        for sentence in found.examples.get("skipped", ()):
            yield Finding("nodes-skipped", "problem", sentence.removesuffix("."))
    yield from healthy_containers_stopped(evidence)
    explained = sum(
        fault.loss.bystanders + (fault.recovery.bystanders_starting or 0)
        for fault in fault_episodes.each(run)
        if fault.loss.bystanders
    )
    if (found.containers_changed.value or 0) <= explained:
        return
    ended, extra, moved = found.containers_ended, found.containers_extra, found.containers_moved
    how_ended = "then ended" if extra and found.surplus_first else "ended although nothing asked for that"
    parts = [f"{pluralize(ended, 'container')} {how_ended}"] if ended else []
    if lapsed := found.containers_lapsed:
        parts.append(f"Warren stopped listing {pluralize(lapsed, 'container')} as running, without reporting an end")
    if moved:
        parts.append(f"Warren moved {pluralize(moved, 'container')} to another node")
    if extra:
        created = f"Warren created {pluralize(extra, 'container')} beyond the services' replicas"
        parts.insert(0 if found.surplus_first else len(parts), created)
    if parts:
        yield Finding(
            "containers-changed",
            "problem",
            ", and ".join(parts),
            f"For example, {found.examples['containers'][0]}.",
            objective="containers-stable",
        )


@for_each_fault
@about("containers")
def healthy_containers_stopped(evidence: Evidence) -> Iterator[Finding]:
    """Report the healthy containers that Warren stopped although the fault did not hit their workers."""
    run, loss = evidence.measurements, evidence.measurements.loss
    if not (loss.bystanders and loss.ready_end):  # if all workers were lost, lost_workers() says so
        return
    names, stopped_text = " and ".join(loss.targets), pluralize(loss.bystanders, "healthy container")
    if starting := run.recovery.bystanders_starting:
        stopped_text += f" (and {starting} still starting)"
    if not run.failover.imposed:
        sentence = f"Warren stopped {stopped_text} on workers that the fault on {names} did not hit"
        yield if_stranded(evidence, Finding(BYSTANDERS, "problem", sentence, objective="containers-stable"))
        return
    sentence = f"After {names} came back, Warren stopped {stopped_text}"
    finding = Finding(BYSTANDERS, "problem", sentence, objective="containers-stable")
    if loss.down:
        why = f"It marked {loss.down} of {format_count(loss.workers, 'worker')} down after its own outage."
        finding = dataclasses.replace(
            finding, because=f"{why} {MANAGER_OUTAGE.link}", details=[why], defects=[MANAGER_OUTAGE.id]
        )
    yield finding


@about("containers")
def harmed_services(evidence: Evidence) -> Iterator[Finding]:
    for key, effects in side_effects.of_steps(evidence.measurements).items():
        if count := int(effects.harmed.value or 0):
            step = f"the step `{key}`" if key else "the step"
            yield Finding(
                f"side-effects-{key}".rstrip("-"),
                "problem",
                f"During {step}, {pluralize(count, 'service')} changed in a way that no write asked for",
                f"For example, {_describe_harm(effects.examples[0])}.",
                objective="side-effects",
                step=key,
            )


def _describe_harm(harm: Harm) -> str:
    name = f"{harm.service}{'' if harm.written else ', to which the step sent no write,'}"
    if harm.gone:
        return f"{name} is gone"
    changes = []
    if harm.fields:
        changes.append(f"has another value in {all_of(harm.fields)}")
    if harm.stopped:
        changes.append(f"lost {pluralize(harm.stopped, 'container')} that should have stayed")
    if harm.added:
        changes.append(f"got {pluralize(harm.added, 'container')} too many")
    return f"{name} {all_of(changes)}"


def _harmed(miss: Missed) -> Example | None:
    harms = {harm.service: harm for harm in side_effects_of(miss.measurements, miss.step).examples}
    service = miss.named(harms)
    steps = [event for event in miss.replay.of_kind(Compared) if miss.step in ("", event.step)]
    if not (service and steps):
        return None
    changed = bool(harms[service.name].stopped or harms[service.name].added)
    return Example(service, since=steps[0].since, until=steps[0].t, counted=changed, containers=changed)


def _observes_containers(plan: PlannedCase) -> bool:
    return sees_every_containerd(plan) if plan.schedule.run["real_workers"] else plan.hosts.hollow_logs


def _retires_containers(plan: PlannedCase) -> bool:
    """Return whether a step retires containers that can be observed. A `settle` may delete them before they are due."""
    resizes = (rollout_options(plan.schedule.options(step)) for step in plan.steps("scale"))
    retires = plan.has("rolling_update") or any(size["containers"] < size["containers_before"] for size in resizes)
    return retires and _observes_containers(plan) and not plan.has("settle", "faults")


@about("containers")
def not_stopped(evidence: Evidence) -> Iterator[Finding]:
    retired = evidence.measurements.retired
    if retired.not_stopped:
        yield Finding(
            "containers-not-stopped",
            "problem",
            f"{retired.not_stopped} of the {format_count(retired.observed, 'container')} that Warren retired "
            f"still ran on {truncate_list(list(largest_first(retired.nodes)), 2)} {shown(retired.timeout)} s later",
            f"For example, {retired.example}.",
            objective="containers-stopped",
        )


def _ends_containers(plan: PlannedCase) -> bool:
    ends_some = plan.has("kill_containers") or (bool(plan.schedule.run["failing"]) and plan.has("hold"))
    return ends_some and _observes_containers(plan)


@about("containers")
def containers_died(evidence: Evidence) -> Iterator[Finding]:
    """Report containers that died, and deaths that Warren failed to notice."""
    seen = evidence.measurements.containers
    for row in seen.deaths[:MAX_HOSTS_NAMED]:
        manner = "out of memory" if row.out_of_memory else f"with exit code {row.exit_code}"
        manner = "with an unknown exit code" if row.exit_code is None else manner
        single = row.count == 1
        age = f", {number(row.age)} s after {'it' if single else 'they'} began" if row.age is not None else ""
        because = f"Warren did not replace {'it' if single else 'them'}."
        if row.replaced:
            replacement = "it after" if single else f"{row.replaced} of them after a median of"
            because = f"Warren replaced {replacement} {shown(row.replaced_after)} s."
        if row.noticed:
            because += f" Warren's records showed the exit after {shown(row.noticed_after)} s."
        sentence = f"{pluralize(row.count, 'container')} on {row.host} ended {manner}{age}"
        yield Finding(
            f"containers-died-{row.host}-{row.exit_code}", "problem", sentence, because, objective="containers-died"
        )
    if not seen.deaths and (died := int(seen.died.value or 0)):
        yield Finding(
            "containers-died",
            "problem",
            f"According to Warren's records, {pluralize(died, 'container')} ended before the cleanup, and "
            f"{shown(seen.came.value)} new ones were created",
            "The cause is unknown without access to the workers' hosts.",
            objective="containers-died",
        )
    if unnoticed := seen.unnoticed:
        yield Finding(
            "deaths-unnoticed",
            "problem",
            f"Warren still reported {pluralize(unnoticed, 'dead container')} as running, long after the exit",
            "The workers' heartbeats succeeded meanwhile.",
            objective="containers-noticed",
        )


@about("containers")
def unreplaced(evidence: Evidence) -> Iterator[Finding]:
    for key, step in kills(evidence.measurements).items():
        if step.unreplaced:
            still_running = step.still_running
            notice = (
                f"Warren still listed {still_running} as running." if still_running else "Warren had noticed their end."
            )
            yield Finding(
                f"unreplaced-{key}",
                "problem",
                f"In the step `{key}`, {step.unreplaced} of "
                f"{format_count(step.killed, 'killed container')} had no running replacement "
                f"after {shown(step.time.value)} s",
                " ".join([notice, *_describe_unreplaced(step)]),
                objective="containers-replaced",
            )


def _describe_unreplaced(step: KillContainersResult) -> Iterator[str]:
    """Say what sets the unreplaced containers apart, if others were replaced."""
    for victim in step.missing if step.unreplaced != step.killed else ():
        if victim.is_global:
            yield f"The container {victim.id} belonged to a global service."
        elif victim.signal == SIGTERM and step.exit_code == 0:
            yield f"The container {victim.id} had exited with code 0."


@about("containers")
def misreported_exits(evidence: Evidence) -> Iterator[Finding]:
    for key, step in kills(evidence.measurements).items():
        if not (ends := misreported_ends(step)):
            continue
        causes = {SIGKILL: "got SIGKILL", SIGTERM: "exited with code 0"}
        kinds = dict.fromkeys(f"a container that {causes[end.signal]} as `{end.state}`" for end in ends)
        yield Finding(f"misreported-{key}", "problem", f"Warren listed {', and '.join(kinds)}", objective="exit-states")


@about("containers", role=NOTICE)
def untested_exit(evidence: Evidence) -> Iterator[Finding]:
    for key, step in kills(evidence.measurements).items():
        code = step.exit_code
        if code == 0 or "exit_code" not in step:  # earlier releases sent no SIGTERM
            continue
        if step.killed == 1:
            reason = "only one container could be ended"
        elif not step.terminated:
            reason = "the container ignored SIGTERM, and was killed"
        else:
            reason = f"the container's exit code after SIGTERM was {'not recorded' if code is None else code}"
        yield Finding(
            f"untested-exit-{key}",
            "warning",
            f"In the step `{key}`, an exit with code 0 was not tested, because {reason}",
        )


@about("placement")
def placement(evidence: Evidence) -> Iterator[Finding]:
    wait = evidence.measurements.await_
    count_by_node = largest_first(wait.placement)
    total = sum(count_by_node.values())
    ready = max(wait.nodes_ready or 0, len(count_by_node))
    if total < 2 or ready < 2:
        return
    fullest_node, largest = max(count_by_node.items(), key=lambda item: item[1])
    if largest == total:
        sentence = f"{total} of {total} containers were placed on one of {ready} nodes"
        yield Finding(
            "placement", "warning", sentence, PLACEMENT.link, objective="worker-spread", defects=[PLACEMENT.id]
        )
    elif largest > math.ceil(total / ready) and (largest >= 2 * total / ready or largest > 0.6 * total):
        sentence = f"{largest} of {total} containers were placed on {fullest_node}, one of {ready} nodes"
        yield Finding("placement", "warning", sentence)
    elif len(count_by_node) < min(ready, total):
        yield Finding("placement", "note", f"{total} containers were placed on {len(count_by_node)} of {ready} nodes")


def _scheduler_period(evidence: Evidence) -> tuple[float, str]:
    """Return the scheduler's period in seconds, and whether it was measured or assumed."""
    if period := evidence.scheduler_period:
        return period, "as measured"
    return SCHEDULER_TICK / evidence.clock_factor, "assumed"


@about("containers")
def scheduling(evidence: Evidence) -> Iterator[Finding]:
    measured, assumed = evidence.scheduler_period, SCHEDULER_TICK / evidence.clock_factor
    if measured:
        changed = abs(measured - assumed) > 0.1 * assumed
        yield Finding(
            "scheduler-period",
            "warning" if changed and measured > assumed else "note",
            f"The scheduler ran every {number(measured)} s",
            f"The plan assumed {number(assumed)} s." if changed and evidence.clock_factor == 1 else "",
        )
    scheduler = evidence.measurements.await_.scheduler
    if (rate := scheduler.rate.value) and (duration := scheduler.duration.value):
        sentence = f"The scheduler placed the load in {number(duration)} s, at {number(rate / 60)} containers a second"
        because = "This includes the time of the creates, and the wait for the scheduler's first pass."
        yield Finding("scheduling", "note", sentence, because)


@about("containers")
def burst(evidence: Evidence) -> Iterator[Finding]:
    """Report how the scheduler handled a burst of newly created services."""
    wait, scheduler = evidence.measurements.await_, evidence.measurements.await_.scheduler
    if not is_scheduler_test(evidence.phases) or not scheduler.rows:
        return
    placed = "the containers"
    if wait.expected is not None and wait.unscheduled is not None:
        placed = pluralize(wait.expected - wait.unscheduled, "container")
    sentence = f"The scheduler placed {placed} in {format_count(scheduler.ticks, 'tick')}"
    if (scheduler.ticks or 0) > 1:
        sentence += f", {shown(scheduler.largest)} of them in the busiest tick"
    yield Finding("burst", "note", sentence)
    longest = max(tick.duration or 0.0 for tick in scheduler.rows)
    period, source = _scheduler_period(evidence)
    if longest > period:
        yield Finding(
            "burst-long-tick",
            "warning",
            f"A tick of the scheduler took {number(longest)} s, more than its period ({number(period)} s {source})",
        )


def _misreported(miss: Missed) -> Example | None:
    return of_container(lambda run: kills(run).get(miss.step, run.kill_containers).example)(miss)


_UNREPLACED = unsettled_service("kill_containers")
CHECKS = {
    "scheduler-latency": Check(functools.partial(with_probes, "await.overall_scheduling_latency.p99")),
    "containers-running": Check(_running_terms, lambda miss: unsettled_service("await")(miss) or first_changed(miss)),
    "containers-stable": Check(
        lambda plan: plan.awaits_containers and Terms(needs=plan.checks("invariants")), first_changed
    ),
    "containers-died": Check(lambda plan: plan.awaits_containers and _container_terms(plan), first_changed),
    "containers-noticed": Check(
        _ends_containers, lambda miss: _UNREPLACED(miss) or of_container(lambda run: run.containers.example)(miss)
    ),
    "containers-replaced": Check(example=_UNREPLACED),
    "containers-stopped": Check(
        _retires_containers,
        of_container(lambda run: run.retired.container),
        lambda run: bool(run.retired.exempt),
    ),
    "containerd-answers": Check(containerd_terms),
    # A build may delete the record of an ended container before a poll sees its state.
    "exit-states": Check(lambda _plan: False, _misreported),
    "side-effects": Check(example=_harmed),
    "worker-spread": Check(lambda plan: plan.has("await")),
    **dict.fromkeys(("load-held", MANAGER_OUTAGE.id), Check(example=first_changed)),
}
