# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defects that show in a worker or its containers."""

from __future__ import annotations

import math
import re

from ....module_utils.api import known_defects as known
from ....module_utils.api.worker_limits import TOO_LARGE
from ..containers.rollouts import rollouts
from ..processes.process_figures import worker_rows
from .evidence import MeasuredRun, Rule, Sighting, only_seen, share
from .records import deletion_outcomes, left_by_deletes
from .worker_trials import tried

_RELATIVE_PATH = re.compile(r"shim task: mkdir [\w.]")  # containerd's words


def _orphans_when_provoked(run: MeasuredRun) -> Sighting | None:
    """Absent only if a real worker stopped its containers, and those on several nodes all got the order."""
    on_worker = tried(run)
    orders = run.at_usual_pace(left_by_deletes(run.measurements.provoke.deleted, "container", "had no order to stop"))
    if seen := next((sighting for sighting in (on_worker, orders) if sighting and sighting.times), None):
        return seen
    if on_worker is None or orders is None:
        return None
    note = f"{on_worker.note}, and {orders.note}"
    return Sighting(0, on_worker.chances + orders.chances, note, on_worker.doubt or orders.doubt)


def _orphans(run: MeasuredRun) -> Sighting | None:
    """Seen if a deleted service's container was never told to stop, or kept running. Absent if all of them stopped."""
    fates = deletion_outcomes(run)
    if fates.untouched:
        return share(fates.untouched, sum(fates), "container", "had no order to stop")
    containers = run.measurements.containers
    running = containers.left_running
    if running is None:
        return None
    never_ended = containers.never_ended  # without probes; None after a gap in the events
    if 0 in (running, never_ended):
        return None if fates.undecided else run.at_usual_pace(share(0, sum(fates), "container", "ran on"))
    # A probe service is deleted while its container starts, so if that keeps running, it is an early stop.
    ran_on = running - (containers.probes or 0) if never_ended is None else min(running, never_ended)
    ran_on -= _exempt_stops(run, known.EARLY_STOPS)[0] + fates.undecided
    return run.at_usual_pace(share(min(ran_on, sum(fates)), sum(fates), "container", "ran on")) if ran_on > 0 else None


def _stop_reports(run: MeasuredRun) -> Sighting | None:
    if not run.real_workers:
        return None
    measured, unreported, retired = run.measurements, 0, 0
    for rollout in rollouts(measured).values() if measured.retired.observed else ():
        if rollout.not_stopped is None or rollout.unconverged is None:
            continue
        if not (rollout.before and rollout.services and rollout.retired):
            continue
        # The stops of an unfinished service may still be on their way.
        pending = math.ceil(rollout.before * rollout.unconverged / rollout.services)
        unreported += max(0, rollout.not_stopped - pending)
        retired += max(0, rollout.retired - pending)
    # A container that kept running had no stop to report.
    unreported = max(0, unreported - (measured.retired.not_stopped or 0))
    if measured.failing.unreported is not None and measured.failing.leak_rate.n:
        unreported, retired = unreported + measured.failing.unreported, retired + measured.failing.leak_rate.n
    return run.at_usual_pace(share(unreported, retired, "stop", "went unreported"))


def _reply_size(run: MeasuredRun) -> Sighting | None:
    logs = [row.log for row in worker_rows(run.measurements.resources) if run.real_workers]
    rejecting_workers = sum(
        any(TOO_LARGE in line for line in (log.first_error, log.first_refused) if line) for log in logs
    )
    return only_seen(rejecting_workers, "worker", "rejected a reply")


def _exempt_stops(run: MeasuredRun, defect: known.Defect) -> tuple[int, int]:
    """Return (not stopped, observed): the counts of the retired containers that ``defect`` exempts."""
    stops = run.measurements.retired.exempt.get(defect.id)
    return (stops.not_stopped, stops.observed) if stops else (0, 0)


def _forgotten_containers(run: MeasuredRun) -> Sighting | None:
    """Seen if containerd kept a container that exited, or a restarted worker did not stop a container.

    Only its reproducer tests both.
    """
    not_stopped = _exempt_stops(run, known.FORGOTTEN_CONTAINERS)[0]
    left_stopped, exited = run.measurements.containers.left_stopped, run.measurements.containers.exited
    stayed = exits = 0
    # Our purge can leave a container too, and so can a worker that we killed. Only exits give evidence.
    if left_stopped is not None and exited and (run.undisturbed or not not_stopped):
        stayed, exits = min(left_stopped, exited), exited
    sighting = share(not_stopped + stayed, not_stopped + exits, "container", "stayed in containerd")
    if not (sighting and sighting.times):
        return None
    return sighting if not_stopped else run.at_usual_pace(sighting)


def _data_folder(run: MeasuredRun) -> Sighting | None:
    reasons = run.measurements.failed_starts.reasons
    failed = sum(reason.count for reason in reasons if _RELATIVE_PATH.search(reason.text))
    return only_seen(failed, "start", "failed on a relative path")


def _early_stops(run: MeasuredRun) -> Sighting | None:
    return share(*_exempt_stops(run, known.EARLY_STOPS), "container", "ran on")


def _commands(run: MeasuredRun) -> Sighting | None:
    """Seen if a service or a container lost what it was given. Only the reproducer tries enough to rule that out."""
    commands = run.measurements.defect_signs.commands
    if commands.differing:
        return share(commands.differing, commands.compared, "container", "lacked their command or environment")
    return only_seen(commands.dropped, "service", "lost the command")


def _trial_or(defect: known.Defect, rule: Rule | None) -> Rule:
    """Return a rule that reads the defect's trial. For a run without one, ``rule`` decides."""

    def decide(run: MeasuredRun) -> Sighting | None:
        if run.measurements.worker_trial.defect == defect.id:
            return _orphans_when_provoked(run) if defect == known.ORPHANS else tried(run)
        return rule(run) if rule else None

    return decide


_WITHOUT_TRIAL: dict[known.Defect, Rule | None] = {
    known.ORPHANS: _orphans,
    known.STOP_REPORTS: _stop_reports,
    known.REPLY_SIZE: _reply_size,
    known.FORGOTTEN_CONTAINERS: _forgotten_containers,
    known.EARLY_STOPS: _early_stops,
    known.COMMANDS: _commands,
    known.DATA_FOLDER: _data_folder,
    known.IMAGE_PULLS: None,
}
RULES: dict[known.Defect, Rule] = {defect: _trial_or(defect, rule) for defect, rule in _WITHOUT_TRIAL.items()}
