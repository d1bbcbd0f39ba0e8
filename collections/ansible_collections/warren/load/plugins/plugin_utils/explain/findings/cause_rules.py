# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings that name a cause: a place in Warren's code, a slow disk, or a slow network."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator

from ....module_utils.api.timers import HEARTBEAT
from ....module_utils.generator.capacity.answer import WORKER_CAUSES, bracketing_rows
from ....module_utils.judge import cause_evidence
from ....module_utils.judge.cause_evidence import Miss
from ....module_utils.judge.cause_table import MATTER_OF_DEGREE, SLOW_HARDWARE, STORED_PROFILE
from ....module_utils.node.sampler.captures import COST
from ....module_utils.records.measurements.processes import ProcessRow
from ....module_utils.records.measurements.profiles import Site
from ....module_utils.text.units import number, pluralize, quantity
from ...measure.processes import raft_times
from .evidence import CODE, COMMITS, PROFILE_VIEW, Evidence, Finding, about, explaining

SLOW_SYNC = 10.0  # the longest acceptable disk sync in ms; the limit is from etcd, which also uses Raft and bbolt
SLOW_APPLY = 30.0  # the longest acceptable time in ms to apply a Raft entry, which takes two disk syncs
# The longest acceptable round trip between managers, in ms; each Raft commit needs one, and commits are serial.
SLOW_ROUND_TRIP = 10.0
MIN_FREE_DISK_MB = 64.0  # a disk with fewer free MB than this is reported as nearly full
MAX_CAUSES = 3  # the maximum number of causes to report for each miss
MIN_SCORE_FRACTION = 0.4  # omit a possible cause if its score is below this fraction of the best cause's score
KEEP_SYNCS = "Warren can batch its commits, but must sync each before it answers, or a power cut loses writes."
_STATES = {
    "running": "running",
    "sleeping": "sleeping",
    "lock": "waiting for a lock",
    "raft": "waiting for a Raft commit",
    "disk": "waiting for the disk",
    "blocked": "waiting for a channel, timer or socket",
}
_ROLES = {"sleeping": CODE, "raft": COMMITS, "disk": COMMITS}


def disk(evidence: Evidence) -> Iterator[Finding]:
    """Report the managers' disks that are slow or nearly full.

    A median sync above SLOW_SYNC is always slow. The stricter limit for the load's heartbeats assumes a commit for each
    container. It therefore applies only if the workers were late, and the manager made enough commits to spend half
    of its time syncing, for two heartbeat intervals.
    """
    sync_shares = {site.process: site.share for site in evidence.measurements.sites if site.kind == "disk"}
    slow_disks: list[tuple[float, str]] = []
    containers, nodes, fullest = _load_with_late_heartbeats(evidence)
    for row in evidence.measurements.resources.managers:
        name, sync_ms, free = row.name, row.disk.sync_p50.value, row.disk.free.value
        apply_ms = raft_times.histogram_mean_ms(row, raft_times.APPLY)
        share = sync_shares.get(name) or 0.0
        busy = (row.seconds_syncing or 0.0) >= 2 * HEARTBEAT
        limit = raft_times.sync_limit_ms(containers, nodes, fullest) if busy else SLOW_SYNC
        if sync_ms and sync_ms > min(SLOW_SYNC, limit):
            limit_text = (
                f"for {pluralize(containers, 'container')} and {pluralize(nodes, 'worker')}, "
                if limit < SLOW_SYNC
                else ""
            )
            limit_text += f"limit {quantity(min(SLOW_SYNC, limit), 'ms')}"
            detail = f"a sync took {quantity(sync_ms, 'ms')} before the load ({limit_text})"
            slow_disks.append((sync_ms, f"The disk of {name} is slow: {detail}{_commit_suffix(row)}"))
        elif apply_ms and apply_ms > SLOW_APPLY and share >= 50:
            detail = f"Warren was syncing in {share:.0f} % of the samples"
            slow_disks.append((apply_ms / 2, f"The disk of {name} was slow under load: {detail}{_commit_suffix(row)}"))
        if free is not None and free < MIN_FREE_DISK_MB and name not in evidence.audit.test_bed.nodes:
            sentence = f"The disk of {name} is nearly full: {quantity(free, 'MB')} were left"
            yield Finding("disk-full", "warning", sentence, advice="Free space in the manager's data directory.")
    if slow_disks:
        yield _hardware_finding(
            evidence, "slow-disk", *max(slow_disks), f"Put the managers' data on a faster disk. {KEEP_SYNCS}"
        )


def _hardware_finding(evidence: Evidence, name: str, delay_ms: float, sentence: str, advice: str) -> Finding:
    commits = (raft_times.histogram_mean_ms(row, raft_times.COMMIT) for row in evidence.measurements.resources.managers)
    facts = {"delay": delay_ms, "commit": max(filter(None, commits), default=None)}
    finding = Finding(name, "warning", sentence, advice=advice, role=SLOW_HARDWARE)
    return explaining(finding, evidence.explained_by(SLOW_HARDWARE, facts))


def _load_with_late_heartbeats(evidence: Evidence) -> tuple[int, int, int]:
    """Return (containers, workers, containers of the fullest worker), or zeros if the workers kept up.

    The limit for a sync assumes a commit for each container of a heartbeat, so the counted commits must confirm it.
    """
    measurements = evidence.measurements
    if sizes := measurements.capacity.sizes:
        size = bracketing_rows(sizes)[1]
        if not (size and any(failure.cause in (*WORKER_CAUSES, "scheduler") for failure in size.failures)):
            return 0, 0, 0
        # At worst, the replicas of all other services are on one worker.
        return size.containers, size.nodes, size.containers - (size.per_node or 0) * max(0, size.nodes - 1)
    were_late = (
        measurements.hollow.missed_deadlines
        or any(row.log.heartbeats_failed for row in evidence.processes())
        or "containers" in evidence.missed_families
    )
    per_worker = [count for count in measurements.await_.placement.values() if count]
    if not (were_late and per_worker):
        return 0, 0, 0
    return sum(per_worker), max(len(per_worker), evidence.environment.get("workers_ready", 0)), max(per_worker)


def network(evidence: Evidence) -> Iterator[Finding]:
    managers = evidence.measurements.resources.managers
    trips = [(ms, row, peer) for row in managers for peer, ms in row.round_trips.items()]
    if trips and (slowest := max(trips, key=lambda trip: trip[0]))[0] > SLOW_ROUND_TRIP:
        ms, row, peer = slowest
        leader = max(managers, key=lambda manager: raft_times.histogram_mean_ms(manager, raft_times.COMMIT) or 0.0)
        detail = f"a round trip from {row.name} to {peer} took {quantity(ms, 'ms')} (limit {SLOW_ROUND_TRIP:g} ms)"
        sentence = f"The network between the managers is slow: {detail}{_commit_suffix(leader)}"
        yield _hardware_finding(
            evidence, "slow-network", ms, sentence, "Put the managers closer together, such as in one region."
        )


def _commit_suffix(manager: ProcessRow) -> str:
    commit = raft_times.histogram_mean_ms(manager, raft_times.COMMIT)
    return f", and a Raft commit took {quantity(commit, 'ms')} on average" if commit else ""


def suspect_functions(evidence: Evidence) -> Iterator[Finding]:
    """Report the functions in Warren's code that explain a failed objective, strongest evidence first."""
    missed_families = evidence.missed_families
    suspects: dict[tuple[object, ...], tuple[float, Site, set[Miss]]] = {}
    for site in evidence.measurements.sites:
        if weights := _weights(site, evidence):
            key = (site.kind, site.function, site.rpc)
            previous = suspects.get(key, (0.0, site, set()))
            weight = max(weights.values())
            is_better = (weight, amount(site)) >= (previous[0], amount(previous[1]))
            suspects[key] = (max(weight, previous[0]), site if is_better else previous[1], previous[2].union(weights))
    ranked = sorted(suspects.values(), key=lambda suspect: -suspect[0])
    for rank, (weight, site, misses) in enumerate(ranked):
        families = {miss.family for miss in misses}
        rivals = [[other[0] for other in ranked[:rank] if miss in other[2]] for miss in misses]
        if all(len(better) >= MAX_CAUSES or weight < MIN_SCORE_FRACTION * max(better, default=0) for better in rivals):
            continue
        if site.state == "running" and ("cpu", site.function, "") in suspects:
            continue
        severity = "problem" if families & missed_families else "warning" if families & {"memory", "leaks"} else "note"
        state = site.holder.state or site.state
        name = "-".join(filter(None, ("cause", "+".join(sorted(families)), site.kind, state)))
        finding = Finding(
            name,
            severity,
            _sentence(site),
            KEEP_SYNCS if state == "disk" else "",
            role=_ROLES.get(state, STORED_PROFILE),
        )
        yield with_profile_view(explaining(finding, misses), site)
    for error in evidence.measurements.capture_errors[:MAX_CAUSES] if missed_families else ():
        yield Finding("capture-failed", "note", error)


@about("containers")
def scheduler_stalls(evidence: Evidence) -> Iterator[Finding]:
    if "scheduler-latency" in evidence.missed and (waits := cause_evidence.scheduling_outlier(evidence.measurements)):
        median, longest = (quantity(seconds, "s") for seconds in waits)
        detail = f"half of the probe services were placed within {median}, but the slowest took {longest}"
        yield Finding("scheduler-stalls", "warning", f"The scheduler stalls at times: {detail}")


def amount(site: Site) -> float:
    """Return a site's absolute usage, in the unit of its profile's total, such as cores or MB."""
    return (site.share or 0.0) / 100 * (site.total or 0.0)


def _weights(site: Site, evidence: Evidence) -> dict[Miss, float]:
    """Return how well a site explains each miss in the families for which its profile was taken."""
    families = set(site.families) - {COST}  # waste_rules.py reads those
    # The reads during writes may end too soon to be profiled, so the profile of the timed lists stands in.
    if "calls" in families and "reads" in evidence.missed_families and site.kind == "calls":
        families.add("reads")
    misses = [miss for miss in evidence.misses if miss.family in families and MATTER_OF_DEGREE in miss.traits]
    # A profile is also taken for a value that later recovers, or for growth that no objective limits.
    misses += [
        Miss("", family, frozenset({MATTER_OF_DEGREE})) for family in families - {miss.family for miss in misses}
    ]
    mapped = evidence.manager_with_mapped_peak()
    facts = {**site, "mapped_peak": mapped is not None and mapped.name == site.process}
    return {miss: weight for miss in misses if (weight := evidence.causes.weight(f"profile {site.kind}", miss, facts))}


def _sentence(site: Site) -> str:
    process, total, location = site.process, site.total or 0.0, where(site)
    share, state = f"{site.share or 0:.0f} %", _STATES.get(site.state, "")
    if site.kind == "cpu":
        cores = f"{number(total)} cores while profiled"
        return f"{share} of the CPU time of {process}, which used {cores}, is spent in {location}"
    if site.kind == "heap":
        return f"{share} of the {quantity(total, 'MB')} heap of {process} was allocated in {location}"
    if site.kind == "goroutines":
        return f"{share} of the {pluralize(round(total), 'goroutine')} of {process} are in {location}"
    sentence = f"{share} of the {site.rpc} calls in progress on {process} were {state} in {location}"
    if site.kind == "scheduler":
        sentence = f"In {share} of the samples, the scheduler of {process} was {state} in {location}"
    elif site.kind == "worker":
        sentence = f"{share} of the active goroutines of {process} were {state} in {location}"
    if holder := site.holder:
        holder_state = _STATES.get(holder.state, "")
        lead_in = "The commits were waiting for" if site.state == "raft" else "The likely holder is"
        holder_location = ", called by ".join(holder.frames[:2])
        sentence += f". {lead_in} a goroutine that was {holder_state} in {holder_location}"
    return sentence


def where(site: Site) -> str:
    """Name a site's function and its callers, such as ``a, called by b, from c``."""
    function, *callers = site.frames
    return function + "".join(f", {word} {frame}" for word, frame in zip(("called by", "from"), callers, strict=False))


def with_profile_view(finding: Finding, site: Site) -> Finding:
    """Add the next step that shows the suspected function's source lines or stacks."""
    frame = (site.holder.frames or site.frames)[0]
    function = _function_regex(frame.rpartition(" (")[0])
    view = "list" if site.kind in ("cpu", "heap") else "stacks"
    options = {"file": site.profile, "view": view, "function": function}
    advice = "See the stacks" if view == "stacks" else "See the lines that cost the most"
    return dataclasses.replace(finding, advice=advice, offer=PROFILE_VIEW, arguments=options)


def _function_regex(function: str) -> str:
    """Return a regex that matches a Go function's name and needs no shell quoting, such as ``Server..List``."""
    if "[" in function:  # a generic Go function, whose name includes type parameters
        return re.sub(r"\[.*\]", "", function).rpartition(".")[2]
    return re.sub(r"\W", ".", function.rpartition("(*")[2])
