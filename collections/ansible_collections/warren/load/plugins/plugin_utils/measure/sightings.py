# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect the known defects in a run's measurements.

A rule returns a Sighting with a count if the defect showed, one without if the run would have shown it, and None if
the measurements cannot tell. The rules and their thresholds are stated here. docs/known-defects.md tells users what
each defect is, and what `seen`, `absent` and `not tested` mean.

Cases with another explanation are subtracted from the count. They can prevent `absent`, but the others still count.
"""

from __future__ import annotations

import math
import re
import typing as t

from ...module_utils.api import known_defects as known
from ...module_utils.api.timers import NODE_DOWN_WITHIN, RECONCILER_TICK
from ...module_utils.node.faults.fault_kinds import FATAL, UNRESPONSIVE_KINDS
from ...module_utils.records.cluster_view import ManagerRow
from ...module_utils.records.measurements.rollouts import RollingUpdateResult
from ...module_utils.records.shapes import load
from ...module_utils.stats.crowding import chance_of_crowding
from ...module_utils.text.units import number, pluralize
from .containers.record_fates import Fates, record_fates
from .containers.rollouts import rollouts
from .faults import fault_episodes, fault_restarts
from .processes.heartbeat_commits import failed_heartbeat_share
from .processes.process_figures import worker_rows

if t.TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterator

    from ...module_utils.records.measurements.tree import Measurements
    from ..results.model import Environment

# Probabilities of a spread under random placement: at most CROWDED shows the defect, and at least EVEN rules it out.
CROWDED, EVEN = 0.001, 0.01
# A worker has about nine heartbeats to report a stop, so losing one in ten does not keep a record from being removed.
MAX_FAILED_HEARTBEATS = 0.1
MIN_REPORTS = 10
# v1.6.0 loses one of two updates nearly always, and a delete beside an update in four races of ten.
MIN_UPDATE_RACES, MIN_DELETE_RACES = 3, 10
# v1.6.0 replaces a container that exits at once every 15 to 20 s. Any back-off shows within this many replacements.
# docs/known-defects.md quotes SLOW_CYCLE, because a repair with a shorter back-off is not recognised.
PROMPT_CYCLE, SLOW_CYCLE, MIN_REPLACEMENTS = 25.0, 35.0, 10
_TOO_LARGE = "received message larger than max"  # gRPC's words
_RELATIVE_PATH = re.compile(r"shim task: mkdir [\w.]")  # containerd's words


class Sighting(t.NamedTuple):
    """The defect showed ``times`` in ``chances``. ``note`` says that in words. ``doubt`` names another cause."""

    times: int
    chances: int
    note: str
    doubt: str = ""


class MeasuredRun(t.NamedTuple):
    measurements: Measurements
    environment: Environment
    marks: Collection[str]

    @property
    def clock_factor(self) -> float:
        return self.environment.get("clock_factor") or 1.0

    @property
    def real_workers(self) -> bool:
        """Whether all workers run the tested build."""
        return "hollow" not in self.marks

    @property
    def trouble(self) -> str:
        """The crash or heartbeat failures that may have delayed Warren, or ""."""
        if self.measurements.resources.ended.value:
            return "a process of Warren ended"
        failed = failed_heartbeat_share(self.measurements)
        return f"{number(100 * failed)} % of the heartbeats failed" if failed > MAX_FAILED_HEARTBEATS else ""

    @property
    def undisturbed(self) -> bool:
        return not (self.measurements.faults.count or self.trouble)

    def at_usual_pace(self, sighting: Sighting | None) -> Sighting | None:
        """Discard a sighting that a delay could explain after an injected fault; mark it doubtful after ``trouble``."""
        if sighting is None or self.undisturbed:
            return sighting
        return sighting._replace(doubt=self.trouble) if sighting.times and not self.measurements.faults.count else None


def _share(times: int, chances: int, noun: str, predicate: str) -> Sighting | None:
    """Return a sighting such as "3 of 10 records stayed", or None if there were no chances."""
    return Sighting(times, chances, f"{times} of {pluralize(chances, noun)} {predicate}") if chances else None


def _only_seen(times: int | None, noun: str, predicate: str) -> Sighting | None:
    """Return a sighting if the defect showed, or else None: this evidence cannot prove that it is absent."""
    return Sighting(times, times, f"{pluralize(times, noun)} {predicate}") if times else None


def _placed_by_node(run: MeasuredRun) -> list[int]:
    """Return the number of new replicas on each node that got any."""
    measured, signs = run.measurements, run.measurements.defect_signs
    if signs.first_replicas:
        return list(signs.first_replicas.values())
    # A crash or overload can prevent the checks, and a journal of release 0.6 has only their totals.
    placed, nodes = signs.placement.containers or 0, signs.placement.nodes or 0
    await_counts = [] if measured.faults.count else list(measured.await_.placement.values())
    return await_counts if nodes in (0, len(await_counts)) else [(placed + index) // nodes for index in range(nodes)]


def _placement(run: MeasuredRun) -> Sighting | None:
    """Seen if new replicas are spread far worse than at random. Absent if they are spread about as evenly, or better.

    For example, 150 containers on eight of ten workers are the defect, and so are 84 % of them on one of two.
    To show it at all, two workers need 11 containers, and ten workers need 5.
    """
    placement = run.measurements.defect_signs.placement
    workers = (run.environment.get("workers_ready") or 0) - (placement.unequal or 0)
    # Workers that joined during the run had fewer chances to get containers, so ignore that many of the emptiest.
    counts = sorted(_placed_by_node(run), reverse=True)[:workers]
    placed = sum(counts)
    if workers < 2 or not placed or chance_of_crowding([placed], workers) > CROWDED:
        return None
    chance = chance_of_crowding(counts, workers)
    if chance <= CROWDED:
        crowded_counts = [count for count in counts if count > placed / workers]
        node_count = len(crowded_counts) if crowded_counts[1:] else "one"
        return _share(sum(crowded_counts), placed, "container", f"on {node_count} of {workers} nodes")
    # v1.6.0 also fills two nodes evenly, one after the other, if the first goes down.
    services_are_spread = 0 < (placement.services or 0) <= 3 * (placement.spread or 0)
    is_even = services_are_spread and chance >= EVEN
    return Sighting(0, placed, f"{placed} containers on {len(counts)} nodes") if is_even else None


def _heartbeats(run: MeasuredRun) -> Sighting | None:
    """Seen if at least a quarter of the unchanged reports made a commit. Absent if almost none did.

    The commits come from the leader's /metrics under steady load, less those that the run's own writes can explain.
    Hollow workers that report only changes cannot rule the defect out.
    """
    counts = run.measurements.defect_signs.heartbeats
    containers, reports, commits = counts.containers or 0, counts.reports or 0, counts.commits or 0
    other_commits, max_other_commits = counts.others or 0, counts.others_most or 0
    if reports < MIN_REPORTS:
        return None
    sighting = _share(min(commits - other_commits, reports), reports, "unchanged report", "made a commit")
    if commits - max_other_commits >= reports / 4:
        return sighting
    # The defect's own overload keeps reports from being committed.
    if run.trouble and commits - max_other_commits >= containers / 2:
        return run.at_usual_pace(sighting)
    reports_in_full = run.real_workers or run.measurements.hollow.mode == "full"
    reports_arrived = counts.acknowledged or (reports_in_full and run.undisturbed)
    # The second limit holds for a worker that reports less often, too.
    few_commits = commits - other_commits < reports / 4 and commits - max_other_commits < containers / 2
    if few_commits and reports_arrived and other_commits <= 2 * reports:
        return Sighting(0, reports, f"{pluralize(commits, 'commit')} in all, beside {reports} unchanged reports")
    return None


def _deletion_outcomes(run: MeasuredRun) -> Fates:
    settle = record_fates(run.measurements, "settle")
    # Unlike a purge, a settle step does not wait for the reconciler, which may not have seen the last round's deletes.
    if (run.measurements.settle.seconds or 0.0) * run.clock_factor < 2 * RECONCILER_TICK:
        rounds = len(run.measurements.settle.round_times)
        expected = run.measurements.await_.expected or 0
        recent = min(settle.untouched, expected // rounds) if rounds > 1 else settle.untouched
        settle = settle._replace(untouched=settle.untouched - recent, undecided=settle.undecided + recent)
    purges = record_fates(run.measurements, "cleanup"), record_fates(run.measurements, "hold.churn")
    fates = Fates(*map(sum, zip(settle, *purges, strict=True)))
    # A forgotten stop explains one record of the run, not one of each phase.
    forgotten = min(fates.forgotten, run.measurements.hollow.limits.get("forgotten_stops", 0))
    return fates._replace(marked=fates.marked + fates.forgotten - forgotten, forgotten=forgotten)


def _records(run: MeasuredRun) -> Sighting | None:
    """Seen if a deleted service's record outlasted a pass of the reconciler. Absent if Warren removed all of them.

    A record does not count if it stayed because a hollow worker forgot to report the stop.
    """
    fates = _deletion_outcomes(run)
    # A marked record waits for its worker's report, which a fault or an overload can hold up.
    if fates.untouched:
        return _share(fates.untouched + (fates.marked if run.undisturbed else 0), sum(fates), "record", "stayed")
    if fates.marked:
        return run.at_usual_pace(_share(fates.marked, sum(fates), "record", "stayed, although marked for shutdown"))
    return _share(0, sum(fates), "record", "stayed") if fates.removed == sum(fates) else None


def _orphans(run: MeasuredRun) -> Sighting | None:
    """Seen if a deleted service's container was never told to stop, or kept running. Absent if all of them stopped."""
    fates = _deletion_outcomes(run)
    if fates.untouched:
        return _share(fates.untouched, sum(fates), "container", "had no order to stop")
    containers = run.measurements.containers
    running = containers.left_running
    if running is None:
        return None
    never_ended = containers.never_ended  # without probes; None after a gap in the events
    if 0 in (running, never_ended):
        return None if fates.undecided else run.at_usual_pace(_share(0, sum(fates), "container", "ran on"))
    # A probe service is deleted while its container starts, so if that keeps running, it is an early stop.
    ran_on = running - (containers.probes or 0) if never_ended is None else min(running, never_ended)
    ran_on -= _exempt_stops(run, known.EARLY_STOPS)[0] + fates.undecided
    return run.at_usual_pace(_share(min(ran_on, sum(fates)), sum(fates), "container", "ran on")) if ran_on > 0 else None


def _revived_records(run: MeasuredRun) -> Sighting | None:
    measured = run.measurements
    revived = measured.defect_signs.revived or 0
    retired = (measured.retired.observed or 0) + (measured.failing.ended or 0) + _deletion_outcomes(run).removed
    return _share(revived, max(revived, retired), "retired record", "came back")


def _lost_updates(run: MeasuredRun) -> Sighting | None:
    """Seen if one of two overlapping writes to a canary had no effect. Absent if enough races lost none.

    A manager with stale reads or early replies can look the same, or hide it.
    """
    races = run.measurements.defect_signs.races
    updates, deletes, lost = races.updates or 0, races.deletes or 0, races.lost or 0
    sighting = _share(lost, max(lost, updates + deletes), "race", "lost a write")
    if races.wrong_replies:
        return sighting._replace(doubt="other replies were wrong") if sighting and lost else None
    return sighting if lost or (updates >= MIN_UPDATE_RACES and deletes >= MIN_DELETE_RACES) else None


def _back_off(run: MeasuredRun) -> Sighting | None:
    """Judge the mean time between two replacements of a failing replica.

    Seen if that time is at most PROMPT_CYCLE, with at least MIN_REPLACEMENTS per replica. Absent if it is at least
    SLOW_CYCLE, and the replicas had no container for more than half of the time.
    """
    failing = run.measurements.failing
    replaced, replicas = failing.replacements.n, failing.replicas
    if not (replaced and replicas):
        return None
    cycle = (failing.seconds or 0.0) / (1 + replaced / replicas)
    scaled_cycle = cycle * run.clock_factor
    note = f"{pluralize(replaced, 'replacement')}, of each replica every {number(cycle)} s"
    if scaled_cycle <= PROMPT_CYCLE and replaced >= MIN_REPLACEMENTS * replicas:
        return Sighting(replaced, replaced, note)
    # Containers that live long before they exit also make the cycle long, but leave no gaps.
    held_back = scaled_cycle >= SLOW_CYCLE and failing.occupied is not None and failing.occupied < 50
    return Sighting(0, replaced, note) if held_back and run.undisturbed else None


def _stop_reports(run: MeasuredRun) -> Sighting | None:
    if not run.real_workers:
        return None
    measured, unreported, retired = run.measurements, 0, 0
    for rollout in rollouts(measured).values() if measured.retired.observed else ():
        if rollout.not_stopped is None:
            continue
        # The stops of an unfinished service may still be on their way.
        pending = math.ceil((rollout.before or 0) * (rollout.unconverged or 0) / (rollout.services or 1))
        unreported += max(0, rollout.not_stopped - pending)
        retired += max(0, (rollout.retired or 0) - pending)
    # A container that kept running had no stop to report.
    unreported = max(0, unreported - (measured.retired.not_stopped or 0)) + (measured.failing.unreported or 0)
    stops = retired + (measured.failing.leak_rate.n or 0)
    return run.at_usual_pace(_share(unreported, stops, "stop", "went unreported"))


def _reply_size(run: MeasuredRun) -> Sighting | None:
    logs = [row.log for row in worker_rows(run.measurements.resources) if run.real_workers]
    rejecting_workers = sum(
        any(_TOO_LARGE in line for line in (log.first_error, log.first_refused) if line) for log in logs
    )
    return _only_seen(rejecting_workers, "worker", "rejected a reply")


def _exempt_stops(run: MeasuredRun, defect: known.Defect) -> tuple[int, int]:
    """Return (not stopped, observed): the counts of the retired containers that ``defect`` exempts."""
    stops = run.measurements.retired.exempt.get(defect.id)
    return (stops.not_stopped, stops.observed) if stops else (0, 0)


def _forgotten_containers(run: MeasuredRun) -> Sighting | None:
    """Seen if containerd kept a container that exited, or a restarted worker did not stop a container.

    Absent if containers exited, and the workers removed all of them.
    """
    not_stopped = _exempt_stops(run, known.FORGOTTEN_CONTAINERS)[0]
    left_stopped, exited = run.measurements.containers.left_stopped, run.measurements.containers.exited or 0
    # Our purge can leave a container too, and so can a worker that we killed. Only exits give evidence.
    exits = 0 if left_stopped is None or (not_stopped and not run.undisturbed) else exited
    sighting = _share(
        not_stopped + min(left_stopped or 0, exits), not_stopped + exits, "container", "stayed in containerd"
    )
    return sighting if not_stopped else run.at_usual_pace(sighting)


def _rolling_update(run: MeasuredRun) -> Sighting | None:
    """Seen if a service with several replicas lost all of them at once.

    Absent if every update finished, and no such loss can have fallen between two polls.
    """
    services_down = tested = 0
    certain = True
    for update in rollouts(run.measurements).values():
        services, replicas, lost = update.services or 0, update.before or 0, int(update.services_down.value or 0)
        if isinstance(update, RollingUpdateResult) and update.retired and replicas > services:
            # Any update may stop a service's only replica. With a mean below two, all services but one may have one.
            single_replica = services - 1 if replicas < 2 * services else 0
            services_down, tested = services_down + max(0, lost - single_replica), tested + services - single_replica
            certain = certain and not (update.unconverged or update.services_down.high)
    return _share(services_down, tested, "service", "lost all replicas at once") if services_down or certain else None


def _data_folder(run: MeasuredRun) -> Sighting | None:
    reasons = run.measurements.failed_starts.reasons
    failed = sum(reason.count for reason in reasons if _RELATIVE_PATH.search(reason.text))
    return _only_seen(failed, "start", "failed on a relative path")


def _start_panic(run: MeasuredRun) -> Sighting | None:
    starts = run.measurements.manager_starts
    return _share(starts.known_panics or 0, starts.attempts or 0, "start", "panicked")


def _manager_join(run: MeasuredRun) -> Sighting | None:
    """Seen if a join failed over a certificate. Absent if several managers formed a cluster with TLS."""
    if failed := run.measurements.manager_starts.failed_joins:
        return _only_seen(failed, "manager", "could not join")
    managers = load(list[ManagerRow], run.environment.get("managers") or [])
    voters = sum(bool(manager.tls and manager.reachable and len(manager.voters or ()) > 1) for manager in managers)
    return Sighting(0, voters - 1, f"{voters} managers formed a cluster with TLS") if voters > 1 else None


def _manager_restart(run: MeasuredRun) -> Sighting | None:
    """Seen if a restarted manager exited, or never served the whole state. Absent if each served it and stayed up."""
    restarts = [
        restart for episode in fault_episodes.each(run.measurements) for restart in fault_restarts.recorded(episode)
    ]
    if failed_restarts := [restart for restart in restarts if restart.failed]:
        full_disk = all(restart.crash and restart.crash.full_disk for restart in failed_restarts)
        note = f"{len(failed_restarts)} of {pluralize(len(restarts), 'restart')} failed"
        return Sighting(len(failed_restarts), len(restarts), note, "the disk was full" if full_disk else "")
    # If a manager exits later, its stored data may be the cause.
    crashed_nodes = run.measurements.resources.crashed_nodes
    if not restarts or not all(restart.served and restart.manager not in crashed_nodes for restart in restarts):
        return None
    snapshots = sum(bool(restart.snapshot) for restart in restarts)
    return Sighting(0, len(restarts), f"{pluralize(len(restarts), 'restart')}, {snapshots or 'none'} after a snapshot")


def _manager_faults(run: MeasuredRun) -> Iterator[tuple[Measurements, str, float]]:
    """Yield the run as of each fault that silenced a manager, with the fault's kind and the seconds that it held."""
    for episode in fault_episodes.each(run.measurements):
        for fault in episode.faults.faults[-1:] if episode.loss else ():
            hit_manager = fault.target == episode.failover.was and not fault.proof.miss
            if hit_manager and fault.kind in UNRESPONSIVE_KINDS:
                end = fault.end or episode.recovery.ended or 0.0
                yield episode, fault.kind, end - (fault.start or end)


def _manager_outage(run: MeasuredRun) -> Sighting | None:
    """Seen if the only manager marked workers down during its outage, or within RECONCILER_TICK after it.

    Also seen if a worker's share of the containers, or half of them, ended after a cut of at least NODE_DOWN_WITHIN.
    Otherwise absent if the manager marked no worker down after such a cut.
    """
    workers_down = workers = 0
    for episode, kind, held_seconds in _manager_faults(run):
        loss, failover = episode.loss, episode.failover
        marked_down = loss.down or 0
        # A worker that is marked down later was slow to return. After a pause, heartbeats race the reconciler.
        promptly = (loss.detection.low or 0.0) <= held_seconds + RECONCILER_TICK
        long_cut = kind == "cut" and held_seconds * run.clock_factor >= NODE_DOWN_WITHIN
        outlasted = long_cut and failover.recovered
        # Workers can be back before the first poll. The only sign is then that Warren gave up their containers.
        stopped, expected = loss.bystanders or 0, episode.recovery.expected or 0
        gave_up = stopped * max(2, loss.workers or 0) >= expected > 0
        if outlasted and not marked_down and gave_up and failover.imposed:
            return _share(min(stopped, expected), expected, "container", "ended with the outage")
        if (promptly if marked_down else outlasted) and failover.imposed:
            workers_down, workers = workers_down + marked_down, workers + (loss.workers or 0)
    return _share(workers_down, workers, "worker", "went down")


def _failover(run: MeasuredRun) -> Sighting | None:
    """Seen if real workers stayed down after a leader change. Absent if all reached the new leader after a kill."""
    total_lost = workers = 0
    for episode, kind, _held in _manager_faults(run) if run.real_workers else ():
        workers_lost = (episode.loss.workers or 0) - (episode.loss.ready_end or 0)
        return_times = episode.recovery.back
        # A hybrid manager's worker goes down with it. A manager that comes back may forward the workers' calls.
        workers_lost -= episode.failover.was in return_times and workers_lost > 0
        followed = kind in FATAL and return_times and all(return_times.values())
        if episode.failover.leader and (workers_lost or followed):
            total_lost, workers = total_lost + workers_lost, workers + (episode.loss.workers or 0)
    return _share(total_lost, workers, "worker", "did not follow the leader")


RULES: dict[known.Defect, Callable[[MeasuredRun], Sighting | None]] = {
    known.PLACEMENT: _placement,
    known.HEARTBEATS: _heartbeats,
    known.ORPHANS: _orphans,
    known.RECORDS: _records,
    known.REVIVED_RECORDS: _revived_records,
    known.LOST_UPDATES: _lost_updates,
    known.REMOVED_NODES: lambda run: _only_seen(run.measurements.cleanup.stuck, "record", "stayed on a removed node"),
    known.BACK_OFF: _back_off,
    known.STOP_REPORTS: _stop_reports,
    known.REPLY_SIZE: _reply_size,
    known.FORGOTTEN_CONTAINERS: _forgotten_containers,
    known.EARLY_STOPS: lambda run: _share(*_exempt_stops(run, known.EARLY_STOPS), "container", "ran on"),
    known.ROLLING_UPDATE: _rolling_update,
    # No run looks inside a container, so a command that Warren returns proves nothing.
    known.COMMANDS: lambda run: _only_seen(
        run.measurements.defect_signs.commands.dropped, "service", "lost the command"
    ),
    known.DATA_FOLDER: _data_folder,
    known.START_PANIC: _start_panic,
    known.MANAGER_JOIN: _manager_join,
    known.MANAGER_RESTART: _manager_restart,
    known.MANAGER_OUTAGE: _manager_outage,
    known.FAILOVER: _failover,
}
