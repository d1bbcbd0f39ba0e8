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
from ....module_utils.records.events import Compared
from ....module_utils.records.measurement import count_at, lookup, read, require, rows_at, text_at, texts_at, tree_at
from ....module_utils.text.units import all_of, number, pluralize, truncate_list
from ...measure.calls import side_effects
from ...measure.containers.kill_steps import kills, misreported_ends
from ...measure.faults import fault_episodes
from ...measure.log_errors import first_unexplained
from ...measure.processes.process_figures import worker_rows
from ...phases.await_containers import is_scheduler_test
from ...phases.rollout import rollout_options
from ...results.model import Measurements, Terms
from ..findings.evidence import (
    MAX_HOSTS_NAMED,
    NOTICE,
    Evidence,
    Finding,
    about,
    for_each_fault,
    format_counts,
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
    if evidence.get("failed_starts.is_cause"):
        return False
    if evidence.get("container_trial.passed"):  # the trial pulled the image in time
        return False
    return bool(evidence.get("containers.hosts") and evidence.count("await.nodes_ready")) and not evidence.pulled_before


@about("containers")
def running(evidence: Evidence) -> Iterator[Finding]:
    expected, at_end = evidence.value("await.expected"), evidence.value("await.running")
    if expected is None or at_end is None or at_end >= expected:
        return
    states = {name: count for name, count in evidence.counts("await.states").items() if name != "running"}
    if missing := evidence.count("await.unscheduled"):
        states["not created"] = missing
    duration = evidence.value("await.duration")
    after_text = f" after {number(duration)} s" if duration is not None else ""
    details, caveat, advice = list(map(str, evidence.rows("await.missing"))), "", ""
    if evidence.count("hollow.missed_deadlines"):
        caveat = "Workers missed heartbeat deadlines, so the managers may not know which containers are running."
    elif evidence.value("await.nodes_ready") == 0:
        details = details or ["No node was ready to run the containers."]
    elif evidence.stuck_on_workers() and not evidence.get("failed_starts.is_cause"):
        longest, started = evidence.read("await.scheduling_latency.max"), evidence.read("containers.started")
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
        f"{int(at_end)} of {int(expected)} containers ran{after_text}{format_counts(states, others)}",
        because,
        objective="containers-running",
        details=details,
        advice=advice,
    )
    if evidence.get("failed_starts.reasons") or evidence.value("await.nodes_ready") == 0:
        return
    # Only a worker's log shows why a container does not start.
    workers = worker_rows(tree_at(evidence.measurements, "resources"))
    first_errors = {row.get("name"): first_unexplained(row) for row in workers}
    for name, line in [(name, line) for name, line in first_errors.items() if line][:MAX_HOSTS_NAMED]:
        yield Finding(f"not-running-{name}", "problem", f"First error logged by {name}: {line}")


@about("containers")
def containers(evidence: Evidence) -> Iterator[Finding]:
    # If the wait did not end, its own message names the skipped nodes.
    if evidence.get("await.settled") is not False:
        for sentence in texts_at(evidence.measurements, "invariants.examples.skipped"):
            yield Finding("nodes-skipped", "problem", sentence.removesuffix("."))
    yield from healthy_containers_stopped(evidence)
    faults = (episode for episode in fault_episodes.each(evidence.measurements) if count_at(episode, "loss.bystanders"))
    explained = sum(count_at(episode, "loss.bystanders", "recovery.bystanders_starting") or 0 for episode in faults)
    if evidence.count("invariants.containers_changed") <= explained:
        return
    ended, extra, moved = (evidence.count(f"invariants.containers_{name}") for name in ("ended", "extra", "moved"))
    parts = [f"{pluralize(ended, 'container')} ended although nothing asked for that"] if ended else []
    if moved:
        parts.append(f"Warren moved {pluralize(moved, 'container')} to another node")
    if extra:
        parts.append(f"Warren created {pluralize(extra, 'container')} beyond the services' replicas")
    examples = texts_at(evidence.measurements, "invariants.examples.containers")
    if parts:
        yield Finding(
            "containers-changed",
            "problem",
            ", and ".join(parts),
            f"For example, {examples[0]}.",
            objective="containers-stable",
        )


@for_each_fault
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
        yield if_stranded(evidence, Finding(BYSTANDERS, "problem", sentence, objective="containers-stable"))
        return
    sentence = f"After {names} came back, Warren stopped {stopped_text}"
    finding = Finding(BYSTANDERS, "problem", sentence, objective="containers-stable")
    if down := evidence.count("loss.down"):
        why = f"It marked {down} of {evidence.format_count('loss.workers', 'worker')} down after its own outage."
        finding = dataclasses.replace(
            finding, because=f"{why} {MANAGER_OUTAGE.link}", details=[why], defects=[MANAGER_OUTAGE.id]
        )
    yield finding


@about("containers")
def harmed_services(evidence: Evidence) -> Iterator[Finding]:
    for key, effects in side_effects.of_steps(evidence.measurements).items():
        if count := count_at(effects, "harmed"):
            step = f"the step `{key}`" if key else "the step"
            yield Finding(
                f"side-effects-{key}".rstrip("-"),
                "problem",
                f"During {step}, {pluralize(count, 'service')} changed in a way that no write asked for",
                f"For example, {_describe_harm(rows_at(effects, 'examples')[0])}.",
                objective="side-effects",
                step=key,
            )


def _describe_harm(harm: Measurements) -> str:
    name = f"{harm['service']}{'' if harm['written'] else ', to which the step sent no write,'}"
    if harm["gone"]:
        return f"{name} is gone"
    changes = []
    if fields := texts_at(harm, "fields"):
        changes.append(f"has another value in {all_of(fields)}")
    if stopped := count_at(harm, "stopped"):
        changes.append(f"lost {pluralize(stopped, 'container')} that should have stayed")
    if added := count_at(harm, "added"):
        changes.append(f"got {pluralize(added, 'container')} too many")
    return f"{name} {all_of(changes)}"


def _harmed(miss: Missed) -> Example | None:
    effects = side_effects.of_steps(miss.measurements)
    harms = {text_at(row, "service"): row for row in rows_at(effects.get(miss.step) or effects.get(""), "examples")}
    service = miss.named(harms)
    steps = [event for event in miss.replay.of_kind(Compared) if miss.step in ("", event.step)]
    if not (service and steps):
        return None
    changed = bool(count_at(harms[service.name], "stopped", "added"))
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
    if count := evidence.count("retired.not_stopped"):
        yield Finding(
            "containers-not-stopped",
            "problem",
            f"{count} of the {evidence.format_count('retired.observed', 'container')} that Warren retired still ran on "
            f"{truncate_list(list(evidence.counts('retired.nodes')), 2)} {evidence.read('retired.timeout')} s later",
            f"For example, {evidence.get('retired.example')}.",
            objective="containers-stopped",
        )


def _ends_containers(plan: PlannedCase) -> bool:
    ends_some = plan.has("kill_containers") or (bool(plan.schedule.run["failing"]) and plan.has("hold"))
    return ends_some and _observes_containers(plan)


@about("containers")
def containers_died(evidence: Evidence) -> Iterator[Finding]:
    """Report containers that died, and deaths that Warren failed to notice."""
    for row in evidence.table("containers.deaths")[:MAX_HOSTS_NAMED]:
        manner = "out of memory" if row["out_of_memory"] else f"with exit code {row['exit_code']}"
        manner = "with an unknown exit code" if row["exit_code"] is None else manner
        single = row["count"] == 1
        age = f", {read(row, 'age')} s after {'it' if single else 'they'} began" if row["age"] is not None else ""
        because = f"Warren did not replace {'it' if single else 'them'}."
        if row["replaced"]:
            replacement = "it after" if single else f"{row['replaced']} of them after a median of"
            because = f"Warren replaced {replacement} {read(row, 'replaced_after')} s."
        if row["noticed"]:
            because += f" Warren's records showed the exit after {read(row, 'noticed_after')} s."
        sentence = f"{pluralize(int(require(row, 'count')), 'container')} on {row['host']} ended {manner}{age}"
        yield Finding(
            f"containers-died-{row['host']}-{row['exit_code']}",
            "problem",
            sentence,
            because,
            objective="containers-died",
        )
    if evidence.get("containers.deaths") is None and (died := evidence.count("containers.died")):
        yield Finding(
            "containers-died",
            "problem",
            f"According to Warren's records, {pluralize(died, 'container')} ended before the cleanup, and "
            f"{evidence.read('containers.came')} new ones were created",
            "The cause is unknown without access to the workers' hosts.",
            objective="containers-died",
        )
    if unnoticed := evidence.count("containers.unnoticed"):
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
        if step["unreplaced"]:
            still_running = int(require(step, "still_running"))
            notice = (
                f"Warren still listed {still_running} as running." if still_running else "Warren had noticed their end."
            )
            yield Finding(
                f"unreplaced-{key}",
                "problem",
                f"In the step `{key}`, {step['unreplaced']} of "
                f"{pluralize(int(require(step, 'killed')), 'killed container')} had no running replacement "
                f"after {read(step, 'time')} s",
                " ".join([notice, *_describe_unreplaced(step)]),
                objective="containers-replaced",
            )


def _describe_unreplaced(step: Measurements) -> Iterator[str]:
    """Say what sets the unreplaced containers apart, if others were replaced."""
    for victim in rows_at(step, "missing") if step["unreplaced"] != step["killed"] else ():
        if victim["is_global"]:
            yield f"The container {victim['id']} belonged to a global service."
        elif victim["signal"] == SIGTERM and step.get("exit_code") == 0:
            yield f"The container {victim['id']} had exited with code 0."


@about("containers")
def misreported_exits(evidence: Evidence) -> Iterator[Finding]:
    for key, step in kills(evidence.measurements).items():
        if not (ends := misreported_ends(step)):
            continue
        causes = {SIGKILL: "got SIGKILL", SIGTERM: "exited with code 0"}
        kinds = dict.fromkeys(f"a container that {causes[str(end['signal'])]} as `{end['state']}`" for end in ends)
        yield Finding(f"misreported-{key}", "problem", f"Warren listed {', and '.join(kinds)}", objective="exit-states")


@about("containers", role=NOTICE)
def untested_exit(evidence: Evidence) -> Iterator[Finding]:
    for key, step in kills(evidence.measurements).items():
        if (code := step.get("exit_code", 0)) == 0:
            continue
        if step["killed"] == 1:
            reason = "only one container could be ended"
        elif not step["terminated"]:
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
    count_by_node = evidence.counts("await.placement")
    total = sum(count_by_node.values())
    ready = max(evidence.count("await.nodes_ready"), len(count_by_node))
    if total < 2 or ready < 2:
        return
    fullest_node = max(count_by_node, key=lambda node: count_by_node[node])
    largest = count_by_node[fullest_node]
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
    if (rate := evidence.value("await.scheduler.rate")) and (duration := evidence.value("await.scheduler.duration")):
        sentence = f"The scheduler placed the load in {number(duration)} s, at {number(rate / 60)} containers a second"
        because = "This includes the time of the creates, and the wait for the scheduler's first pass."
        yield Finding("scheduling", "note", sentence, because)


@about("containers")
def burst(evidence: Evidence) -> Iterator[Finding]:
    """Report how the scheduler handled a burst of newly created services."""
    rows = evidence.table("await.scheduler.rows")
    if not is_scheduler_test(evidence.phases) or not rows:
        return
    ticks, largest = evidence.count("await.scheduler.ticks"), evidence.read("await.scheduler.largest")
    expected, unscheduled = evidence.read("await.expected"), evidence.count("await.unscheduled")
    placed = pluralize(int(expected.value) - unscheduled, "container") if expected else "the containers"
    sentence = f"The scheduler placed {placed} in {evidence.format_count('await.scheduler.ticks', 'tick')}"
    if ticks > 1:
        sentence += f", {largest} of them in the busiest tick"
    yield Finding("burst", "note", sentence)
    longest = max(require(row, "duration") for row in rows)
    period, source = _scheduler_period(evidence)
    if longest > period:
        yield Finding(
            "burst-long-tick",
            "warning",
            f"A tick of the scheduler took {number(longest)} s, more than its period ({number(period)} s {source})",
        )


def _misreported(miss: Missed) -> Example | None:
    return of_container(f"steps.{miss.step}.example")(miss) or of_container(lambda run: run.kill_containers.example)(
        miss
    )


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
        lambda run: bool(lookup(run, "retired.exempt")),
    ),
    "containerd-answers": Check(containerd_terms),
    # A build may delete the record of an ended container before a poll sees its state.
    "exit-states": Check(lambda _plan: False, _misreported),
    "side-effects": Check(example=_harmed),
    "worker-spread": Check(lambda plan: plan.has("await")),
    **dict.fromkeys(("load-held", MANAGER_OUTAGE.id), Check(example=first_changed)),
}
