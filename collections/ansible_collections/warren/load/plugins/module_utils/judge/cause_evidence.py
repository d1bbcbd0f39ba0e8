# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The evidence that the rows of cause_table.py can ask for."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterable, Mapping, Sequence

from ..records.figures import Real
from ..records.measurements.checks import JudgedSideEffects
from ..records.measurements.services import is_multiplied
from ..records.measurements.tree import Measurements
from ..records.record import ABSENT, Record
from ..records.shapes import load

MIN_BUSY_CORES = 0.5  # a process that uses less is mostly waiting, so its CPU profile explains nothing
# A periodic scheduler's longest wait is about twice its median. A wait beyond this multiple has another cause.
OUTLIER_FACTOR = 4
_SCHEDULING = ("scheduler-latency", "schedule-p95", "schedule-rate")
MAX_OLD_IMAGES = 3
_RPCS = {"reads": "ListServices", "creates": "CreateService", "cleanup": "DeleteService"}


class Miss(t.NamedTuple):
    """Something to explain: a missed objective, a failed phase, or errors in a log."""

    name: str
    family: str = ""
    traits: frozenset[str] = frozenset()
    path: str = ""
    """The JMESPath of its measurement, which is known only while it is judged."""
    nodes: frozenset[str] = frozenset()
    """The nodes on which it happened. It is empty if they are unknown, or if it concerns the whole cluster."""
    topic: str = ""
    """Misses of one family have one cause only if their topics are the same, or the table links them."""

    def is_among(self, terms: Iterable[str]) -> bool:
        """Return whether a term is its name, family, topic or trait, or has a dot and is part of its path."""
        own = {self.name, self.family, self.topic, *self.traits}
        return any(term in own or ("." in term and term in self.path) for term in terms)

    def is_on(self, nodes: Iterable[str]) -> bool:
        return bool(self.nodes) and self.nodes.issubset(nodes)


class Seen(Record):
    """What a run recorded about a cause. Each kind of cause has only some of the fields."""

    # A fault or a missed objective.
    nodes: Sequence[str] = ABSENT
    value: Real = ABSENT
    # A finding, a known defect, or slow hardware.
    families: Sequence[str] = ABSENT
    count: Real = ABSENT
    commit: Real = ABSENT
    delay: Real = ABSENT
    # A site in a profile.
    process: str = ABSENT
    kind: str = ABSENT
    state: str = ABSENT
    rpc: str = ABSENT
    frames: Sequence[str] = ABSENT
    share: Real = ABSENT
    total: Real = ABSENT
    mapped_peak: bool = ABSENT


class CauseCase(t.NamedTuple):
    """A miss, and all that is known about one of its possible causes."""

    miss: Miss
    seen: Seen
    measurements: Measurements
    missed: Sequence[Mapping[str, object]]
    """The judgements of all misses in question."""

    def has_missed(self, *names: str) -> bool:
        return any(objective_id(entry) in names for entry in self.missed)


Need = Callable[[CauseCase], bool]


def objective_id(entry: Mapping[str, object]) -> str:
    """Return the id of a judgement's objective, without the step or the RPC for which it was judged."""
    return str(entry.get("objective") or entry.get("id"))


def unless(need: Need) -> Need:
    return lambda case: not need(case)


def has(*traits: str) -> Need:
    return lambda case: not case.miss.traits.isdisjoint(traits)


def few_got_the_old_image(case: CauseCase) -> bool:
    """Return whether only a few services did not converge, and as many were left with the old image.

    An update races with the scheduler, which may place the old image, and with heartbeats, which may undo a stop.
    Either race hits only a few services.
    """
    update = case.measurements.rolling_update
    outdated = update.old_image or 0
    return update.ended_outdated and outdated <= MAX_OLD_IMAGES and 2 * outdated < (update.services or 0)


def counted(count: Callable[[Measurements], float | None]) -> Need:
    return lambda case: bool(count(case.measurements))


def missed(*objectives: str) -> Need:
    return lambda case: case.has_missed(*objectives)


def in_state(*states: str) -> Need:
    return lambda case: case.seen.state in states


def names_the_family(case: CauseCase) -> bool:
    return case.miss.family in case.seen.families


# How much a known defect explains


def times_seen(case: CauseCase) -> float:
    return case.seen.count or 0


def replacements_after_outage(case: CauseCase) -> float:
    """Return the most replacements that a manager's outage can explain.

    The workers go down one after the other, so a replacement may be placed on the next one to go. If the scheduler
    races with the reconciler's second pass, that happens twice: v1.6.0 has made 84 for 30.
    """
    recovery = case.measurements.recovery
    # Both counts include replacements that were stopped in turn, so they grow with the damage.
    original = min(case.measurements.loss.bystanders or 0, recovery.expected or 0)
    return original * (3 if (recovery.bystanders_starting or 0) > original else 2)


def on_rejecting_workers(case: CauseCase) -> float:
    """Return the number of containers on the n fullest workers, where n is how often the cause was seen."""
    return sum(sorted(case.measurements.await_.placement.values(), reverse=True)[: int(times_seen(case))])


# Nodes


def nodes_of(name: str, measurements: Measurements) -> frozenset[str]:
    """Return the nodes on which an objective was missed, if the measurements name them."""
    if name == "workers-kept":
        return frozenset(measurements.workers.lost_names)
    if name != "process-stability":
        return frozenset()
    resources = measurements.resources
    exited = (row.node or row.name for row in resources.of_build if row.ended or row.restarts)
    return frozenset(resources.crashed_nodes or exited)


def outage_was_imposed(case: CauseCase) -> bool:
    """No other manager could take over."""
    return case.measurements.failover.imposed


def exited_at_restart(case: CauseCase) -> bool:
    """Return whether a manager exited when a fault restarted it, and the miss names no other node."""
    exited = {fault.target for fault in case.measurements.faults.faults if fault.proof.crash}
    return bool(exited) and case.miss.nodes <= exited


def crashed_at_registration(case: CauseCase) -> bool:
    """Return whether the miss names no other node than the manager that got nodes without resources."""
    return case.miss.is_on([case.measurements.bare_nodes.manager])


def _worker_names(measurements: Measurements) -> set[str]:
    resources = measurements.resources
    return {row.name for row in resources.workers} | {row.name for row in resources.not_found if row.kind == "worker"}


def hit_a_worker(case: CauseCase) -> bool:
    return not _worker_names(case.measurements).isdisjoint(case.seen.nodes)


def hit_only_workers(case: CauseCase) -> bool:
    return hit_a_worker(case) and _worker_names(case.measurements).issuperset(case.seen.nodes)


def _profiled_a_worker(case: CauseCase) -> bool:
    return case.seen.process in _worker_names(case.measurements)


def same_kind_of_node(case: CauseCase) -> bool:
    return case.miss.name != ("manager-memory" if _profiled_a_worker(case) else "worker-memory")


# Writes


def side_effects_of(measurements: Measurements, step: object) -> JudgedSideEffects:
    of_step = measurements.steps.get(str(step), {}).get("side_effects")
    return load(JudgedSideEffects, of_step) if of_step and isinstance(of_step, dict) else measurements.side_effects


def only_records_were_harmed(effects: JudgedSideEffects) -> bool:
    """Return whether a step's side effects changed services, but no containers."""
    return bool(effects.examples) and not any(harm.stopped or harm.added for harm in effects.examples)


def steps_prompted_all_changes(case: CauseCase) -> bool:
    """Return whether every service whose containers changed is one that a step harmed."""
    measurements = case.measurements
    effects = (measurements.side_effects, *(side_effects_of(measurements, step) for step in measurements.steps))
    prompted = {service for of_step in effects for service in of_step.prompted or ()}
    return prompted.issuperset(measurements.invariants.changed_services)


def replies_were_wrong_about(*fields: str) -> Need:
    return lambda case: any(field in fields for field in case.measurements.replies.fields)


def replies_were_wrong_from(*methods: str) -> Need:
    return lambda case: any(method in methods for method in case.measurements.replies.methods)


def workers_were_refused(case: CauseCase) -> bool:
    return any(row.refused and row.caller == "hollow workers" for row in case.measurements.rpcs.rows)


def never_settled(case: CauseCase) -> bool:
    return case.measurements.await_.settled is False


# Calls


def unanswered_calls(entry: Mapping[str, object]) -> float:
    """Return by how many calls a judgement of `calls-answered` is below its limit, or 0 for any other judgement."""
    answered, sent = entry.get("value"), entry.get("limit")
    if objective_id(entry) == "calls-answered" and isinstance(answered, (int, float)):
        return (sent if isinstance(sent, (int, float)) else 0) - answered
    return 0


def calls_went_unanswered(case: CauseCase) -> bool:
    return any(map(unanswered_calls, case.missed))


def enough_wrong_replies(case: CauseCase) -> bool:
    """Return whether wrong replies can account for all unanswered calls.

    Each accounts for two, because releases up to 0.2 also counted each wrong reply as a timeout.
    """
    return 2 * (case.seen.value or 0) >= sum(map(unanswered_calls, case.missed))


def _rpc_was_timed(case: CauseCase) -> bool:
    return case.seen.rpc in (*case.measurements.latency.mix, *case.measurements.throughput.mix)


def same_rpc(case: CauseCase) -> bool:
    return _rpc_was_timed(case) if case.miss.family == "calls" else case.seen.rpc == _RPCS.get(case.miss.family)


# Containers


def stuck_on_workers(measurements: Measurements) -> bool:
    """Return whether most containers still missing at the end of a wait were placed early, but had not started."""
    wait, started = measurements.await_, measurements.containers.started
    placing_time = wait.scheduling_latency.max.value
    if wait.expected is None or wait.running is None or wait.duration is None or placing_time is None:
        return False
    if started is None or not wait.nodes_ready or wait.unscheduled:
        return False
    return placing_time < wait.duration / 2 and 0 < wait.expected - wait.running < 2 * (wait.expected - started)


def _workers_took_the_time(case: CauseCase) -> bool:
    if case.miss.family != "containers" or case.miss.name in _SCHEDULING:
        return False
    wait, to_process = case.measurements.await_, case.measurements.containers.create_to_process
    started, placed, running = to_process.p99.value, wait.scheduling_latency.max.value, wait.create_to_running.p99.value
    started_late = (
        started is not None and placed is not None and running is not None and 2 * (started - placed) > running
    )
    return (case.miss.name == "start-p99" and started_late) or stuck_on_workers(case.measurements)


def time_was_spent_there(case: CauseCase) -> bool:
    """Return whether the kind of node on which the cause was seen does the work that was late.

    A worker does not schedule, and a manager does not start the containers that it has placed.
    """
    if _profiled_a_worker(case) or case.seen.kind == "worker":
        return case.miss.name not in _SCHEDULING
    return not _workers_took_the_time(case)


def was_only_late(case: CauseCase) -> bool:
    """Return False for a miss about containers that failed to start, or whose nodes the scheduler skipped.

    Such containers were not waiting for anything.
    """
    measurements = case.measurements
    skipped = 0 < (measurements.await_.unscheduled or 0) <= (measurements.invariants.containers_skipped or 0)
    return case.miss.family != "containers" or not (skipped or measurements.failed_starts.is_cause)


def overloaded(case: CauseCase) -> bool:
    """Return whether containers are missing and the scheduler is slow."""
    behind = case.has_missed("containers-running") and case.has_missed("scheduler-latency")
    return behind and not stuck_on_workers(case.measurements)


def surplus(run: Measurements) -> int:
    """Return how many containers Warren created without a reason, other than replacements."""
    replaced = (run.invariants.containers_ended or 0) + (run.invariants.containers_lapsed or 0)
    return max(0, (run.invariants.containers_extra or 0) - replaced)


def load_was_multiplied(case: CauseCase) -> bool:
    return is_multiplied(case.measurements.await_.expected or 0, surplus(case.measurements))


def heartbeats_were_late(case: CauseCase) -> bool:
    return has_late_heartbeats(case.measurements)


def has_late_heartbeats(run: Measurements) -> bool:
    return bool(run.hollow.missed_deadlines) or any(row.log.heartbeats_failed for row in run.resources.nodes)


def scheduling_outlier(measurements: Measurements) -> tuple[float, float] | None:
    """Return the (median, maximum) scheduling latency if the maximum is an outlier, or else None."""
    latency = measurements.latency.probes.scheduling_latency
    median, longest = latency.p50.value, latency.max.value
    return None if median is None or longest is None or longest <= OUTLIER_FACTOR * median else (median, longest)


def idle_between_passes(case: CauseCase) -> bool:
    """Return whether the scheduler was nearly always waiting, in a way that can explain the miss.

    A wait for its timer delays every probe alike. It explains no outlier, and no container that was never placed.
    """
    at_timer = len(case.seen.frames) == 1
    is_unplaced = case.measurements.latency.probes.unplaced or case.has_missed("containers-running")
    return share(case) > 0.8 and not (at_timer and (is_unplaced or scheduling_outlier(case.measurements)))


def holds_up_the_scheduler(case: CauseCase) -> bool:
    """Return whether an untimed RPC was nearly always in progress while the scheduler was held up.

    The scheduler counts as held up if containers were missing, or if it had to wait.
    """
    states = {site.state for site in case.measurements.sites if site.kind == "scheduler"}
    blocked = case.has_missed("containers-running") or bool(states & {"raft", "lock"})
    return blocked and _total(case) >= 0.8 and not _rpc_was_timed(case)


# Hardware and profiles


def commits_were_slow(case: CauseCase) -> bool:
    """Return whether a commit took at least half of the measured delay, or was not timed.

    A commit includes a sync and a round trip, so a faster commit shows that the delay was transient.
    """
    return case.seen.commit is None or 2 * case.seen.commit >= (case.seen.delay or 0)


def peak_was_mapped(case: CauseCase) -> bool:
    return case.miss.name == "manager-memory" and case.seen.mapped_peak


def used_cpu(case: CauseCase) -> bool:
    return _total(case) >= MIN_BUSY_CORES


def _total(case: CauseCase) -> float:
    return case.seen.total or 0.0


def share(case: CauseCase) -> float:
    """Return a site's fraction of its profile."""
    return (case.seen.share or 0.0) / 100


def share_of_time(case: CauseCase) -> float:
    """Return the fraction of the time in which at least one core or goroutine was at a site."""
    return share(case) * min(1.0, _total(case))


def share_of_largest_heap(case: CauseCase) -> float:
    """Return a site's size as a fraction of its process's largest heap. A profile after the peak says little."""
    heaps = (site for site in case.measurements.sites if site.process == case.seen.process and site.kind == "heap")
    largest = max((site.total or 0.0 for site in heaps), default=0.0)
    return share(case) * _total(case) / largest if largest else share(case)
