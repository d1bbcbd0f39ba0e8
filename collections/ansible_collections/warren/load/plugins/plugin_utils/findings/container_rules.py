# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Findings about creating, placing and running containers."""

from __future__ import annotations

import math
from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.api.errors import other_than_timeouts
from ansible_collections.warren.load.plugins.module_utils.api.known_defects import PLACEMENT
from ansible_collections.warren.load.plugins.module_utils.api.timers import (
    SCHEDULER_TICK,
)
from ansible_collections.warren.load.plugins.module_utils.faults.fault_kinds import UNRESPONSIVE_KINDS
from ansible_collections.warren.load.plugins.module_utils.phases.victims import SIGKILL, SIGTERM
from ansible_collections.warren.load.plugins.module_utils.units import number, pluralize
from ansible_collections.warren.load.plugins.plugin_utils.results.kill_steps import kills, misreported_ends
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    lookup,
    read,
    require,
    rows_at,
    tree_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements
from ansible_collections.warren.load.plugins.plugin_utils.results.process_figures import worker_rows

from .evidence import (
    MAX_HOSTS_NAMED,
    NOTICE,
    Evidence,
    Finding,
    about,
    format_counts,
    is_scheduler_test,
)

SLACK = 1.0  # unused; kept because earlier releases exported it


@about("creates")
def creations(evidence: Evidence) -> Iterator[Finding]:
    services = evidence.read("create.services")
    failed, ambiguous = evidence.count("create.failed"), evidence.count("create.ambiguous")
    # Creates cannot succeed while a fault keeps the only manager down. The write check judges their outcome.
    severity = "note" if evidence.get("failover.imposed") and "failed-creations" not in evidence.missed else "problem"
    if failed:
        causes = format_counts(evidence.counts("create.causes"))
        yield Finding(
            "create-failed", severity, f"{failed} of {services} creates failed{causes}", objective="failed-creations"
        )
    if failed_probes := evidence.count("create.probes_failed"):
        causes = format_counts(evidence.counts("latency.probes.errors") or evidence.counts("await.probes.errors"))
        yield Finding(
            "create-probes",
            "problem",
            f"{pluralize(failed_probes, 'probe service')} could not be created{causes}",
            objective="failed-creations",
        )
    if ambiguous:
        yield Finding(
            "create-ambiguous",
            severity,
            f"The outcome of {pluralize(ambiguous, 'create')} is unknown: no answer came, and no service with that "
            "name was found",
        )
    if left_out := evidence.count("create.left_out"):
        yield Finding("create-left-out", "problem", f"{left_out} of {services} creates were never sent")
    if unanswered := evidence.count("create.found"):
        yield Finding(
            "create-found",
            "note",
            f"{pluralize(unanswered, 'service')} had been created although the create call got no reply",
        )
    if retries := evidence.count("create.retries"):
        yield Finding(
            "create-retries",
            "note",
            f"{pluralize(retries, 'create')} had to be sent again, to another manager or later",
        )


def _may_be_pulling(evidence: Evidence) -> bool:
    """Return whether containers may be waiting for their image: real workers are ready, but did not pre-pull it."""
    if evidence.get("failed_starts.is_cause"):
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
    if evidence.get("failed_starts.reasons"):
        return
    # Only a worker's log shows why a container does not start.
    workers = worker_rows(tree_at(evidence.measurements, "resources"))
    first_errors = {row.get("name"): lookup(row, "log.first_error") for row in workers}
    for name, line in [(name, line) for name, line in first_errors.items() if line][:MAX_HOSTS_NAMED]:
        yield Finding(f"not-running-{name}", "problem", f"First error logged by {name}: {line}")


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


def clocks(evidence: Evidence) -> Iterator[Finding]:
    if impossible := evidence.count("await.impossible"):
        yield Finding(
            "impossible-times",
            "warning",
            f"{pluralize(impossible, 'container time')} cannot be right: the time is negative, or longer than the run "
            "waited",
            "Check whether a clock was set during the run, and whether the managers timestamp their records. An "
            "objective that is judged on the remaining times can fail but not pass.",
        )


@about("containers", "workers", "crash")
def heartbeats(evidence: Evidence) -> Iterator[Finding]:
    # Skip capacity searches: they overload the cluster on purpose, and have their own report of failed heartbeats.
    if evidence.get("capacity"):
        return
    silenced = any(fault["kind"] in UNRESPONSIVE_KINDS for fault in evidence.table("faults.faults"))
    errors = evidence.counts("hollow.errors")
    if missed := evidence.count("hollow.missed_deadlines"):
        errors = other_than_timeouts({"errors": errors, "timeouts": evidence.get("hollow.timeouts")})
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


@about("containers")
def polling(evidence: Evidence) -> Iterator[Finding]:
    poll_time, duration = evidence.value("await.poll_time"), evidence.value("await.duration")
    if evidence.count("await.polls") > 1 and poll_time is not None and duration and poll_time > 0.1 * duration:
        yield Finding(
            "polling",
            "warning",
            f"Polling for running containers took {number(poll_time)} of {number(duration)} s, so the polling itself "
            "added load",
        )
