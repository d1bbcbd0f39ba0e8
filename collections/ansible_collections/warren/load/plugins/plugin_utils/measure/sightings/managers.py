# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defects that show when a manager starts, joins or fails."""

from __future__ import annotations

import typing as t

from ....module_utils.api import known_defects as known
from ....module_utils.api.timers import LONG_BACK_OFF, NODE_DOWN_WITHIN, RECONCILER_TICK
from ....module_utils.node.faults.fault_kinds import FATAL, UNRESPONSIVE_KINDS
from ....module_utils.node.processes.start_trials import RACES
from ....module_utils.records.cluster_view import ManagerRow
from ....module_utils.records.shapes import load
from ....module_utils.text.units import pluralize
from ..faults import fault_episodes, fault_restarts
from .evidence import MeasuredRun, Rule, Sighting, only_seen, share

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from ....module_utils.records.measurements.tree import Measurements

# The reproducers of manager-restart, manager-outage and failover inject a second fault, since a repair may work once.
REPRODUCER_FAULTS = 2


def _after_faults(run: MeasuredRun, defect: known.Defect, deciding: int, sighting: Sighting | None) -> Sighting | None:
    """Keep a reproducer from ruling its defect out, unless each of its faults was ``deciding``."""
    if sighting is None or sighting.times or run.reproduces != defect.id or deciding >= REPRODUCER_FAULTS:
        return sighting
    return sighting._replace(doubt=f"only {deciding} of its {REPRODUCER_FAULTS} faults could have shown the defect")


def _start_panic(run: MeasuredRun) -> Sighting | None:
    """Seen if a start panicked. Absent if none did, although RACES of them were ahead of their election."""
    starts = run.measurements.manager_starts
    sighting = share(starts.known_panics or 0, starts.attempts or 0, "start", "panicked")
    if sighting is None or sighting.times or run.reproduces != known.START_PANIC.id:
        return sighting
    races = starts.races or 0
    if races < RACES:
        return sighting._replace(doubt=f"only {races} had to wait for the election, and it takes {RACES} to tell")
    return sighting._replace(note=f"{sighting.note}, although {races} had to wait for the election")


def _register_crash(run: MeasuredRun) -> Sighting | None:
    """Seen if the manager ended while it got nodes without resources. Absent if it answered them all, and lived on."""
    step, resources = run.measurements.bare_nodes, run.measurements.resources
    if not step.sent:
        return None
    ended = next((row for row in resources.managers if row.name == step.manager and row.ended), None)
    if step.unanswered and ended:
        place = "".join(f" in {frame}" for frame in (ended.log.crash or ())[1:2])
        note = f"{step.manager} crashed{place}, after a {step.role} registered without resources"
        return Sighting(1, step.sent, note)
    note = f"{step.manager} got {pluralize(step.sent, 'registration')} without resources"
    if step.unanswered:
        return Sighting(0, 0, note, doubt=f"it did not answer {step.unanswered}, and was not seen to crash")
    if not step.finished or resources.ended.value != 0:
        return Sighting(0, 0, note, doubt="it was not seen to live on")
    return Sighting(0, step.sent, f"{note}, accepted {step.accepted or 'none'}, and lived on")


def _manager_join(run: MeasuredRun) -> Sighting | None:
    """Seen if a join failed over a certificate. Absent if several managers formed a cluster with TLS."""
    if failed := run.measurements.manager_starts.failed_joins:
        return only_seen(failed, "manager", "could not join, for lack of a certificate or the CA")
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
        example = _failed_restart_text(failed_restarts[0])
        return Sighting(len(failed_restarts), len(restarts), note, "the disk was full" if full_disk else "", example)
    # If a manager exits later, its stored data may be the cause.
    crashed_nodes = run.measurements.resources.crashed_nodes
    if not restarts or not all(restart.served and restart.manager not in crashed_nodes for restart in restarts):
        return None
    snapshots = sum(bool(restart.snapshot) for restart in restarts)
    note = f"{pluralize(len(restarts), 'restart')}, {snapshots or 'none'} after a snapshot"
    return _after_faults(run, known.MANAGER_RESTART, len(restarts), Sighting(0, len(restarts), note))


def _failed_restart_text(restart: fault_restarts.ManagerRestart) -> str:
    last_words = (restart.crash.stack[:1] or restart.crash.last_lines[-1:]) if restart.crash else ()
    return ": ".join([fault_restarts.outcome_text(restart), *last_words])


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
    Otherwise absent if the manager marked no worker down after such a cut. A pause as long only adds to that evidence.
    """
    workers_down = workers = outages = 0
    for episode, kind, held_seconds in _manager_faults(run):
        loss, failover = episode.loss, episode.failover
        marked_down = loss.down or 0
        # A worker that is marked down later was slow to return. After a pause, heartbeats race the reconciler.
        promptly = (loss.detection.low or 0.0) <= held_seconds + RECONCILER_TICK
        is_long = held_seconds * run.clock_factor >= NODE_DOWN_WITHIN and failover.recovered
        outlasted = kind == "cut" and is_long
        outages += bool(is_long and failover.imposed and not marked_down)
        # Workers can be back before the first poll. The only sign is then that Warren gave up their containers.
        stopped, expected = loss.bystanders or 0, episode.recovery.expected or 0
        gave_up = stopped * max(2, loss.workers or 0) >= expected > 0
        if outlasted and not marked_down and gave_up and failover.imposed:
            return share(min(stopped, expected), expected, "container", "ended with the outage")
        if (promptly if marked_down else outlasted) and failover.imposed:
            workers_down, workers = max(workers_down, marked_down), max(workers, loss.workers or 0)
    return _after_faults(run, known.MANAGER_OUTAGE, outages, share(workers_down, workers, "worker", "went down"))


def _failover(run: MeasuredRun) -> Sighting | None:
    """Seen if real workers stayed down after a leader change. Absent if all reached the new leader after a kill.

    The reproducer also needs them to start the replicas that it adds afterwards.
    """
    total_lost = workers = changes = 0
    for episode, kind, _held in _manager_faults(run) if run.real_workers else ():
        workers_lost = (episode.loss.workers or 0) - (episode.loss.ready_end or 0)
        return_times = episode.recovery.back
        # A hybrid manager's worker goes down with it. A manager that comes back may forward the workers' calls.
        workers_lost -= episode.failover.was in return_times and workers_lost > 0
        followed = kind in FATAL and return_times and all(return_times.values())
        changes += bool(episode.failover.leader)
        if episode.failover.leader and (workers_lost or followed):
            total_lost, workers = max(total_lost, workers_lost), max(workers, episode.loss.workers or 0)
    sighting = share(total_lost, workers, "worker", "did not follow the leader")
    if sighting and not total_lost and run.reproduces == known.FAILOVER.id and run.measurements.scale.unconverged != 0:
        return sighting._replace(doubt="they were not seen to start further containers")
    return _after_faults(run, known.FAILOVER, changes, sighting)


def _reconnect(run: MeasuredRun) -> Sighting | None:
    """Seen if a living worker, once refused, made no attempt for LONG_BACK_OFF. Absent if it never waited so long."""
    step, resources = run.measurements.reconnects, run.measurements.resources
    if step.longest_wait is None:
        return None
    attempts = f"{pluralize(step.attempts or 0, 'attempt')} to connect"
    is_alive = any(row.name == step.worker and not (row.ended or row.restarts) for row in resources.workers)
    if not (step.attempts and is_alive):
        doubt = "none was seen to be refused" if is_alive else "it was not seen to live on"
        return Sighting(0, 0, f"{step.worker} made {attempts}", doubt)
    if step.longest_wait >= LONG_BACK_OFF:
        return Sighting(1, step.attempts, f"{step.worker} waited {step.longest_wait:.0f} s or more between attempts")
    note = f"{step.worker} made {attempts} in {step.duration:.0f} s, and never waited {LONG_BACK_OFF:.0f} s"
    return Sighting(0, step.attempts, note)


RULES: dict[known.Defect, Rule] = {
    known.START_PANIC: _start_panic,
    known.REGISTER_CRASH: _register_crash,
    known.MANAGER_JOIN: _manager_join,
    known.MANAGER_RESTART: _manager_restart,
    known.MANAGER_OUTAGE: _manager_outage,
    known.FAILOVER: _failover,
    known.RECONNECT: _reconnect,
}
