# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings that name a cause: a place in Warren's code, a slow disk, or a slow network."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterable, Iterator

from ansible_collections.warren.load.plugins.module_utils.api.timers import HEARTBEAT
from ansible_collections.warren.load.plugins.module_utils.capacity.answer import WORKER_CAUSES, bracketing_rows
from ansible_collections.warren.load.plugins.module_utils.node.sampler.captures import COST
from ansible_collections.warren.load.plugins.module_utils.units import many, number, quantity
from ansible_collections.warren.load.plugins.plugin_utils.results import raft_times
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    count_at,
    text_at,
    texts_at,
    tree_at,
    value_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements

from .evidence import (
    CODE,
    COMMITS,
    HARDWARE,
    PROFILE,
    PROFILE_VIEW,
    Evidence,
    Finding,
    about,
)

SLOW_SYNC = 10.0  # the longest acceptable disk sync in ms; the limit is from etcd, which also uses Raft and bbolt
SLOW_APPLY = 30.0  # the longest acceptable time in ms to apply a Raft entry, which takes two disk syncs
# The longest acceptable round trip between managers, in ms; each Raft commit needs one, and commits are serial.
SLOW_ROUND_TRIP = 10.0
MIN_FREE_DISK_MB = 64.0  # a disk with fewer free MB than this is reported as nearly full
MIN_BUSY_CORES = 0.5  # a process must use at least this many CPU cores to be blamed for a failed objective
OUTLIER_FACTOR = 4  # a wait for the scheduler is an outlier if it is this many times the median
MAX_CAUSES = 3  # the maximum number of causes to report for each family of related objectives
MIN_SCORE_FRACTION = 0.4  # omit a possible cause if its score is below this fraction of the best cause's score
_STATES = {
    "running": "running",
    "sleeping": "sleeping",
    "lock": "waiting for a lock",
    "raft": "waiting for a Raft commit",
    "disk": "waiting for the disk",
    "blocked": "waiting for a channel, timer or socket",
}
_ROLES = {"sleeping": CODE, "raft": COMMITS, "disk": COMMITS}
_WAIT_FOR_COMMITS = ("creates", "containers", "failover", "rollout", "cleanup", "capacity")
_RPCS = {"reads": "ListServices", "creates": "CreateService", "cleanup": "DeleteService"}


def disk(evidence: Evidence) -> Iterator[Finding]:
    syncing = {text_at(site, "process"): site for site in evidence.table("sites") if site["kind"] == "disk"}
    slow: list[tuple[float, str]] = []
    containers, nodes, fullest = _load_with_late_heartbeats(evidence)
    for row in evidence.processes("managers"):
        name, sync, apply = (
            row.get("name"),
            value_at(row, "disk.sync_p50"),
            raft_times.histogram_mean_ms(row, raft_times.APPLY),
        )
        share = value_at(syncing.get(str(name)), "share") or 0.0
        busy = (value_at(row, "seconds_syncing") or 0.0) >= 2 * HEARTBEAT
        limit = raft_times.sync_limit_ms(containers, nodes, fullest) if busy else SLOW_SYNC
        if sync and sync > min(SLOW_SYNC, limit):
            why = f"for {many(containers, 'container')} and {many(nodes, 'worker')}, " * (limit < SLOW_SYNC)
            why += f"limit {quantity(min(SLOW_SYNC, limit), 'ms')}"
            measured = f"a sync took {quantity(sync, 'ms')} before the load ({why})"
            slow.append((sync, f"The disk of {name} is slow: {measured}{_commit_time(row)}"))
        elif apply and apply > SLOW_APPLY and share >= 50:
            measured = f"Warren was syncing in {share:.0f} % of the samples"
            slow.append((apply / 2, f"The disk of {name} was slow under load: {measured}{_commit_time(row)}"))
        if (
            (free := value_at(row, "disk.free")) is not None
            and free < MIN_FREE_DISK_MB
            and text_at(evidence.audit, "test_bed.kind") != "disk"
        ):
            sentence = f"The disk of {name} is nearly full: {quantity(free, 'MB')} were left"
            yield Finding("disk-full", "warning", sentence, advice="Free space in the manager's data directory.")
    if slow:
        yield Finding(
            "slow-disk",
            "warning",
            max(slow)[1],
            advice="Put the managers' data on a faster disk.",
            families=_delayed_by_commits(_WAIT_FOR_COMMITS, evidence),
            role=HARDWARE,
        )


def _load_with_late_heartbeats(evidence: Evidence) -> tuple[int, int, int]:
    """Return (containers, workers, containers of the fullest worker), or zeros if the workers kept up.

    The limit for a sync assumes a commit for each container of a heartbeat, so the counted commits must confirm it.
    """
    if sizes := evidence.table("capacity.sizes"):
        failed = bracketing_rows(sizes)[1]
        if not (failed and any(one["cause"] in (*WORKER_CAUSES, "scheduler") for one in failed["failures"])):
            return 0, 0, 0
        containers, nodes = failed["containers"], failed["nodes"]
        # At worst, the replicas of all other services are on one worker.
        return containers, nodes, containers - failed.get("per_node", 0) * max(0, nodes - 1)
    late = (
        evidence.count("hollow.missed_deadlines")
        or any(value_at(row, "log.heartbeats_failed") for row in evidence.processes())
        or "containers" in evidence.missed_families
    )
    if not (late and (placed := evidence.counts("await.placement").values())):
        return 0, 0, 0
    return sum(placed), max(len(placed), count_at(evidence.environment, "workers_ready") or 0), max(placed)


def network(evidence: Evidence) -> Iterator[Finding]:
    managers = evidence.processes("managers")
    trips = [(value_at(ms) or 0.0, row, peer) for row in managers for peer, ms in tree_at(row, "round_trips").items()]
    if trips and (slowest := max(trips, key=lambda trip: trip[0]))[0] > SLOW_ROUND_TRIP:
        ms, row, peer = slowest
        leader = max(managers, key=lambda one: raft_times.histogram_mean_ms(one, raft_times.COMMIT) or 0.0)
        measured = f"a round trip from {row['name']} to {peer} took {quantity(ms, 'ms')} (limit {SLOW_ROUND_TRIP:g} ms)"
        sentence = f"The network between the managers is slow: {measured}{_commit_time(leader)}"
        yield Finding(
            "slow-network",
            "warning",
            sentence,
            advice="Put the managers closer together, such as in one region.",
            families=_delayed_by_commits(_WAIT_FOR_COMMITS, evidence),
            role=HARDWARE,
        )


def _delayed_by_commits(families: Iterable[str], evidence: Evidence) -> list[str]:
    """Return those of the families that slow commits can explain. Starting a placed container takes no commit."""
    return [family for family in families if family != "containers" or not evidence.stuck_on_workers()]


def _commit_time(manager: Measurements) -> str:
    commit = raft_times.histogram_mean_ms(manager, raft_times.COMMIT)
    return f", and a Raft commit took {quantity(commit, 'ms')} on average" if commit else ""


def suspect_functions(evidence: Evidence) -> Iterator[Finding]:
    """Report the functions in Warren's code that explain a failed objective, strongest evidence first."""
    missed = evidence.missed_families
    # A scheduler that serves all nodes but some is not slow, so the place where it waits explains nothing.
    if 0 < evidence.count("await.unscheduled") <= evidence.count("invariants.containers_skipped"):
        return
    best: dict[tuple[object, ...], tuple[float, Measurements, set[str]]] = {}
    for site in evidence.table("sites"):
        served = [family for family in texts_at(site, "families") if family != COST]  # waste_rules.py reads those
        if evidence.get("failed_starts.is_cause"):  # the containers were not slow, so no wait explains them
            served = [family for family in served if family != "containers"]
        if site["kind"] != "worker" and _ROLES.get(_state(site)) == COMMITS:
            served = _delayed_by_commits(served, evidence)
        # What delays the timed lists also delays the reads during writes, which may end too soon to be profiled.
        served += ["reads"] * ("calls" in served and "reads" in missed and site["kind"] == "calls")
        weights = {family: _cause_score(site, family, evidence) for family in served}
        if families := {family for family, weight in weights.items() if weight}:
            key = (site["kind"], site["function"], site.get("rpc"))
            known = best.get(key, (0.0, site, set()))
            weight = max(weights.values())
            better = (weight, amount(site)) >= (known[0], amount(known[1]))
            best[key] = (max(weight, known[0]), site if better else known[1], families | known[2])
    ranked = sorted(best.values(), key=lambda one: -one[0])
    for place, (weight, site, families) in enumerate(ranked):
        rivals = [[other[0] for other in ranked[:place] if family in other[2]] for family in families]
        if all(len(better) >= MAX_CAUSES or weight < MIN_SCORE_FRACTION * max(better, default=0) for better in rivals):
            continue
        if site.get("state") == "running" and ("cpu", site["function"], None) in best:
            continue
        severity = "problem" if families & missed else "warning" if families & {"memory", "leaks"} else "note"
        state = _state(site)
        name = "-".join(filter(None, ("cause", "+".join(sorted(families)), str(site["kind"]), state)))
        finding = Finding(name, severity, _sentence(site), "", sorted(families), _ROLES.get(state, PROFILE))
        yield with_profile_view(finding, site)
    for error in texts_at(evidence.measurements, "capture_errors")[:MAX_CAUSES] if missed else ():
        yield Finding("capture-failed", "note", error)


def _state(site: Measurements) -> str:
    return text_at(site, "holder.state") or text_at(site, "state")


@about("containers")
def scheduler_stalls(evidence: Evidence) -> Iterator[Finding]:
    if "scheduler-latency" in evidence.missed and (waits := _scheduling_outlier(evidence)):
        median, longest = (quantity(seconds, "s") for seconds in waits)
        measured = f"half of the probe services were placed within {median}, but the slowest took {longest}"
        yield Finding("scheduler-stalls", "warning", f"The scheduler stalls at times: {measured}")


def _scheduling_outlier(evidence: Evidence) -> tuple[float, float] | None:
    """Return the (median, maximum) scheduling latency if the maximum is an outlier, or else None.

    A periodic scheduler alone causes no outlier, because its maximum latency is only about twice the median.
    """
    median, longest = (evidence.value(f"latency.probes.scheduling_latency.{name}") for name in ("p50", "max"))
    return (
        (median, longest) if median is not None and longest is not None and longest > OUTLIER_FACTOR * median else None
    )


def amount(site: Measurements) -> float:
    return (value_at(site, "share") or 0.0) / 100 * (value_at(site, "total") or 0.0)


def _cause_score(site: Measurements, family: str, evidence: Evidence) -> float:
    """Score, from 0 to about 1, how well a hot spot in a profile explains the failure of a group of objectives."""
    share, total = (value_at(site, "share") or 0.0) / 100, value_at(site, "total") or 0.0
    kind, state = site["kind"], site.get("state")
    if family == "memory" and (manager := evidence.manager_with_mapped_peak()) and manager["name"] == site["process"]:
        # Raft commits grow the mapped files, not the heap. Blame the heap only if a memory growth objective failed too.
        if kind != "heap":
            return share * min(1.0, total) if state == "raft" else 0.0
        if not {"memory-bounded", "memory-plateau"} & set(evidence.missed):
            return 0.0
    if kind in ("heap", "goroutines"):
        return share
    if kind == "cpu":
        return share * min(1.0, total) if total >= MIN_BUSY_CORES else 0.0
    if kind == "scheduler" and family == "containers":
        # A mostly idle scheduler is blamed only for high scheduling latency, which its long timer period would cause.
        idle = 0.3 * share if "scheduler-latency" in evidence.missed and share > 0.8 else 0.0
        # Do not blame the scheduler's timer for a latency outlier, because a slow timer would delay every probe.
        if len(texts_at(site, "frames")) == 1 and _scheduling_outlier(evidence):
            idle = 0.0
        return idle if state == "blocked" else share * (0.2 if state == "running" else 1.0)
    if kind == "worker" and family == "containers":
        return share * min(1.0, total) * (0.1 if state == "running" else 1.0)
    if kind != "calls":
        return 0.0
    timed = evidence.timed_methods()
    # Blame an RPC for containers that start late only if a call of that RPC is almost always in progress.
    if family == "containers":
        constant = total >= 0.8 and site.get("rpc") not in timed and state != "running"
        return 0.9 * share if constant and _is_scheduling_blocked(evidence) else 0.0
    if site.get("rpc") not in (timed if family == "calls" else {_RPCS.get(family)}):
        return 0.0
    # Give a low score to RPC calls that were running on a CPU, because a CPU profile explains CPU time better.
    return share * (0.1 if state == "running" else 1.1)


def _is_scheduling_blocked(evidence: Evidence) -> bool:
    """Return whether containers did not start, or the scheduler had to wait for commits or locks."""
    states = {site.get("state") for site in evidence.table("sites") if site["kind"] == "scheduler"}
    return "containers-running" in evidence.missed or bool(states & {"raft", "lock"})


def _sentence(site: Measurements) -> str:
    process, total, place = site["process"], value_at(site, "total") or 0.0, where(site)
    share, state = f"{value_at(site, 'share') or 0:.0f} %", _STATES.get(text_at(site, "state"), "")
    if site["kind"] == "cpu":
        used = f"{number(total)} cores while profiled"
        return f"{share} of the CPU time of {process}, which used {used}, is spent in {place}"
    if site["kind"] == "heap":
        return f"{share} of the {quantity(total, 'MB')} heap of {process} was allocated in {place}"
    if site["kind"] == "goroutines":
        return f"{share} of the {many(round(total), 'goroutine')} of {process} are in {place}"
    sentence = f"{share} of the {site.get('rpc')} calls in progress on {process} were {state} in {place}"
    if site["kind"] == "scheduler":
        sentence = f"In {share} of the samples, the scheduler of {process} was {state} in {place}"
    elif site["kind"] == "worker":
        sentence = f"{share} of the active goroutines of {process} were {state} in {place}"
    if holder := tree_at(site, "holder"):
        doing = _STATES.get(text_at(holder, "state"), "")
        role = "The commits were waiting for" if site.get("state") == "raft" else "The likely holder is"
        sentence += f". {role} a goroutine that was {doing} in {', called by '.join(texts_at(holder, 'frames')[:2])}"
    return sentence


def where(site: Measurements) -> str:
    function, *callers = texts_at(site, "frames")
    return function + "".join(f", {word} {frame}" for word, frame in zip(("called by", "from"), callers, strict=False))


def with_profile_view(finding: Finding, site: Measurements) -> Finding:
    """Add the next step that shows the suspected function's source lines or stacks."""
    frame = (texts_at(site, "holder.frames") or texts_at(site, "frames"))[0]
    function = _function_regex(frame.rpartition(" (")[0])
    view = "list" if site["kind"] in ("cpu", "heap") else "stacks"
    options = {"file": text_at(site, "profile"), "view": view, "function": function}
    advice = "See the stacks" if view == "stacks" else "See the lines that cost the most"
    return dataclasses.replace(finding, advice=advice, offer=PROFILE_VIEW, arguments=options)


def _function_regex(function: str) -> str:
    """Return a regex that matches a Go function's name and needs no shell quoting, such as ``Server..List``."""
    if "[" in function:  # a generic Go function, whose name includes type parameters
        return re.sub(r"\[.*\]", "", function).rpartition(".")[2]
    return re.sub(r"\W", ".", function.rpartition("(*")[2])
