# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defects that show when a manager starts, joins or fails."""

from __future__ import annotations

import typing as t

from ....module_utils.api import known_defects as known
from ....module_utils.api.timers import LONG_BACK_OFF, NODE_DOWN_WITHIN, RECONCILER_TICK
from ....module_utils.node.faults.fault_kinds import FATAL, UNRESPONSIVE_KINDS
from ....module_utils.node.processes.start_trials import HOLD, RACES
from ....module_utils.records.cluster_view import ManagerRow
from ....module_utils.records.shapes import load
from ....module_utils.text.units import pluralize
from ..faults import fault_episodes, fault_restarts
from . import features
from .evidence import MeasuredRun, Rule, Sighting, only_seen, share

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from ....module_utils.records.measurements.tree import Measurements

# The reproducers of manager-restart, manager-outage and failover inject a second fault, since a repair may work once.
REPRODUCER_FAULTS = 2
JOINED_MANAGERS = 3  # likewise, a second manager joins the first two


def _after_faults(run: MeasuredRun, defect: known.Defect, deciding: int, sighting: Sighting | None) -> Sighting | None:
    """Keep a reproducer from ruling its defect out, unless each of its faults was ``deciding``."""
    if sighting is None or sighting.times or run.reproduces != defect.id or deciding >= REPRODUCER_FAULTS:
        return sighting
    return sighting._replace(doubt=f"only {deciding} of its {REPRODUCER_FAULTS} faults could have shown the defect")


def _start_panic(run: MeasuredRun) -> Sighting | None:
    """Seen if a start ended before its election. Absent if none did, although RACES of them had to wait for it."""
    starts = run.measurements.manager_starts
    sighting = share(starts.known_panics, starts.attempts, "start", "ended before the election")
    if sighting is None or sighting.times or run.reproduces != known.START_PANIC.id:
        return sighting
    if starts.races is None or starts.races < RACES:
        return sighting._replace(doubt=f"fewer than {RACES} had to wait for it")
    return sighting._replace(note=f"{sighting.note}, although {starts.races} had to wait {HOLD:g} s for it")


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
    """Seen if a manager gave up joining. Absent if JOINED_MANAGERS formed a cluster with TLS."""
    if failed := run.measurements.manager_starts.failed_joins:
        return only_seen(failed, "manager", "could not join")
    managers = load(list[ManagerRow], run.environment.get("managers") or [])
    voters = sum(bool(manager.tls and manager.reachable and len(manager.voters or ()) > 1) for manager in managers)
    note = f"{voters} managers formed a cluster with TLS"
    return Sighting(0, voters - 1, note) if voters >= JOINED_MANAGERS else None


def _manager_restart(run: MeasuredRun) -> Sighting | None:
    """Seen if a restarted manager exited, or never served the whole state. Absent if each served it and stayed up.

    The reproducer also needs one of them to start from a snapshot.
    """
    if after_clean_stop := features.seen(known.MANAGER_RESTART, run):
        return after_clean_stop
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
    if not snapshots and run.reproduces == known.MANAGER_RESTART.id:
        return Sighting(0, 0, f"{pluralize(len(restarts), 'restart')} worked", "none was seen to start from a snapshot")
    return _after_faults(run, known.MANAGER_RESTART, len(restarts), Sighting(0, len(restarts), note))


def _failed_restart_text(restart: fault_restarts.ManagerRestart) -> str:
    last_words = (restart.crash.stack[:1] or restart.crash.last_lines[-1:]) if restart.crash else ()
    return ": ".join([fault_restarts.outcome_text(restart), *last_words])


def _manager_faults(run: MeasuredRun) -> Iterator[tuple[Measurements, str, float]]:
    """Yield the run as of each fault that silenced a manager, with the fault's kind and the seconds that it held."""
    for episode in fault_episodes.each(run.measurements):
        for fault in episode.faults.faults[-1:] if episode.loss else ():
            hit_manager = fault.target == episode.failover.was and not fault.proof.miss
            end = fault.end or episode.recovery.ended
            if hit_manager and fault.kind in UNRESPONSIVE_KINDS and fault.start and end:
                yield episode, fault.kind, end - fault.start


def _manager_outage(run: MeasuredRun) -> Sighting | None:
    """Seen if the only manager marked workers down during its outage, or within RECONCILER_TICK after it.

    Also seen if a worker's share of the containers, or half of them, ended after a cut of at least NODE_DOWN_WITHIN.
    Otherwise absent if the manager marked no worker down after such a cut. A pause as long only adds to that evidence.
    The reproducer also needs the manager to mark a dead worker down in less time than the outages lasted.
    """
    workers_down = workers = 0
    survived: list[float] = []
    for episode, kind, held_seconds in _manager_faults(run):
        loss, failover, expected = episode.loss, episode.failover, episode.recovery.expected
        if loss.down is None or not (loss.workers and failover.imposed):
            continue
        # A worker that is marked down later was slow to return. After a pause, heartbeats race the reconciler.
        is_late = loss.detection.low is not None and loss.detection.low > held_seconds + RECONCILER_TICK
        is_long = held_seconds * run.clock_factor >= NODE_DOWN_WITHIN and failover.recovered
        outlasted = kind == "cut" and is_long
        # Workers can be back before the first poll. The only sign is then that Warren gave up their containers.
        if is_long and not loss.down and loss.bystanders is not None and expected:
            if outlasted and loss.bystanders * max(2, loss.workers) >= expected:
                return share(min(loss.bystanders, expected), expected, "container", "ended with the outage")
            survived.append(held_seconds)
        if not is_late if loss.down else outlasted:
            workers_down, workers = max(workers_down, loss.down), max(workers, loss.workers)
    sighting = share(workers_down, workers, "worker", "went down")
    is_proof = sighting and not workers_down and survived and run.reproduces == known.MANAGER_OUTAGE.id
    if sighting and is_proof and not _notices_loss_within(run, min(survived)):
        return sighting._replace(doubt=f"a dead worker was not seen to go down within {min(survived):.0f} s either")
    return _after_faults(run, known.MANAGER_OUTAGE, len(survived), sighting)


def _notices_loss_within(run: MeasuredRun, seconds: float) -> bool:
    losses = (episode.loss for episode in fault_episodes.each(run.measurements) if not episode.failover.was)
    return any(loss.down and loss.detection.low is not None and loss.detection.low < seconds for loss in losses)


def _failover(run: MeasuredRun) -> Sighting | None:
    """Seen if real workers stayed down after a leader change. Absent if all reached the new leader after a kill.

    The reproducer also needs them to start the replicas that it adds afterwards.
    """
    total_lost = workers = changes = 0
    for episode, kind, _held in _manager_faults(run) if run.real_workers else ():
        if episode.loss.workers is None or episode.loss.ready_end is None:
            continue
        workers_lost = episode.loss.workers - episode.loss.ready_end
        return_times = episode.recovery.back
        # A hybrid manager's worker goes down with it. A manager that comes back may forward the workers' calls.
        workers_lost -= episode.failover.was in return_times and workers_lost > 0
        followed = kind in FATAL and return_times and all(return_times.values())
        changes += bool(episode.failover.leader)
        if episode.failover.leader and (workers_lost or followed):
            total_lost, workers = max(total_lost, workers_lost), max(workers, episode.loss.workers)
    sighting = share(total_lost, workers, "worker", "did not follow the leader")
    if sighting and not total_lost and run.reproduces == known.FAILOVER.id and run.measurements.scale.unconverged != 0:
        return sighting._replace(doubt="they were not seen to start further containers")
    return _after_faults(run, known.FAILOVER, changes, sighting)


def _reconnect(run: MeasuredRun) -> Sighting | None:
    """Seen if a living worker, once refused, made no attempt for LONG_BACK_OFF. Absent if it never waited so long."""
    step, resources = run.measurements.reconnects, run.measurements.resources
    if step.longest_wait is None or step.attempts is None:
        return None
    attempts = f"{pluralize(step.attempts, 'attempt')} to connect"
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
