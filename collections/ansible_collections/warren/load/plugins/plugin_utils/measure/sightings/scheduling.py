# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defects of the scheduler, and of what a heartbeat costs."""

from __future__ import annotations

import typing as t

from ....module_utils.api import known_defects as known
from ....module_utils.records.measurements.rollouts import RollingUpdateResult
from ....module_utils.stats.crowding import chance_of_crowding
from ....module_utils.text.units import number, pluralize
from ..containers.rollouts import rollouts
from .evidence import MeasuredRun, Rule, Sighting, share

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from ....module_utils.records.measurements.provoked import ExitLoop, HeldUpdate, RepeatedReports

# Probabilities of a spread under random placement: at most CROWDED shows the defect, and at least EVEN rules it out.
CROWDED, EVEN = 0.001, 0.01
MIN_REPORTS = 10
# v1.6.0 replaces a container that exits at once every 15 to 20 s. Any back-off shows within this many replacements.
PROMPT_CYCLE, SLOW_CYCLE, MIN_REPLACEMENTS = 25.0, 35.0, 10


def _placed_by_node(run: MeasuredRun) -> list[int]:
    """Return the number of new replicas on each node that got any."""
    measured, signs = run.measurements, run.measurements.defect_signs
    if signs.first_replicas:
        return list(signs.first_replicas.values())
    # A crash or overload can prevent the checks, and a journal of release 0.6 has only their totals.
    placed, nodes = signs.placement.containers, signs.placement.nodes
    await_counts = [] if measured.faults.count else list(measured.await_.placement.values())
    if not (placed and nodes) or nodes == len(await_counts):
        return await_counts
    return [(placed + index) // nodes for index in range(nodes)]


def _placement(run: MeasuredRun) -> Sighting | None:
    """Seen if new replicas are spread far worse than at random. Absent if they are spread about as evenly, or better.

    For example, 150 containers on eight of ten workers are the defect, and so are 84 % of them on one of two.
    To show it at all, two workers need 11 containers, and ten workers need 5.

    It is not absent if the services favour the same nodes. With a replica for each worker, that looks even.
    """
    placement = run.measurements.defect_signs.placement
    if not (workers := run.environment.get("workers_ready")):
        return None
    workers -= placement.unequal or 0  # unless some were found to differ, all workers count
    # Workers that joined during the run had fewer chances to get containers, so ignore that many of the emptiest.
    counts = sorted(_placed_by_node(run), reverse=True)[:workers]
    placed = sum(counts)
    if workers < 2 or not placed or chance_of_crowding([placed], workers) > CROWDED:
        return None
    chance = chance_of_crowding(counts, workers)
    if chance <= CROWDED:
        crowded_counts = [count for count in counts if count > placed / workers]
        node_count = len(crowded_counts) if crowded_counts[1:] else "one"
        return share(sum(crowded_counts), placed, "container", f"on {node_count} of {workers} nodes")
    # v1.6.0 also fills two nodes evenly, one after the other, if the first goes down.
    services_are_spread = placement.services and placement.spread and placement.services <= 5 * placement.spread
    avoids_a_worker = len(counts) < workers and workers * (1 - 1 / workers) ** placed <= CROWDED
    note = f"{placed} containers on {len(counts)} of {workers} nodes, at most {counts[0]} on one"
    if services_are_spread and chance >= EVEN and not avoids_a_worker:
        return Sighting(0, placed, note)
    return run.undecided(known.PLACEMENT, note, "that is neither crowded nor as even as chance")


def _heartbeats_when_provoked(beats: RepeatedReports) -> Sighting | None:
    """Seen if the commits exceed a sound manager's. Absent if not, although those of any one group would have."""
    if not (beats.heartbeats and beats.reports and beats.fewest and beats.allowed):
        return None
    sent = f"{beats.heartbeats} heartbeats with {beats.reports} unchanged reports"
    if beats.commits is None:
        return Sighting(0, 0, f"it sent {sent}", doubt="the manager's commits were not read in time")
    note = f"{sent} made {pluralize(beats.commits, 'commit')}"
    if beats.commits > beats.allowed:
        return Sighting(min(beats.commits - beats.allowed, beats.reports), beats.reports, note)
    too_few = beats.fewest <= beats.allowed
    return Sighting(0, beats.reports, note, doubt="that is too few heartbeats to tell" if too_few else "")


def _heartbeats(run: MeasuredRun) -> Sighting | None:
    """Seen if at least a quarter of the unchanged reports made a commit. Absent if almost none did.

    The commits come from the leader's /metrics under steady load, less those that the run's own writes can explain.
    Hollow workers that report only changes cannot rule the defect out.
    """
    if run.reproduces == known.HEARTBEATS.id:
        return _heartbeats_when_provoked(run.measurements.provoke.heartbeats)
    counts = run.measurements.defect_signs.heartbeats
    containers, reports, commits = counts.containers, counts.reports, counts.commits
    other_commits, max_other_commits = counts.others, counts.others_most
    if not (containers and reports) or reports < MIN_REPORTS:
        return None
    if commits is None or other_commits is None or max_other_commits is None:
        return None
    sighting = share(min(commits - other_commits, reports), reports, "unchanged report", "made a commit")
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


def _back_off_when_provoked(loops: Sequence[ExitLoop]) -> Sighting:
    """Seen if any way of ending was replaced promptly every time. Absent if all of them were held back."""
    if prompt := [loop for loop in loops if loop.outcome == known.SEEN]:
        waits = prompt[0].waits
        example = (
            f"{prompt[0].service}, which {prompt[0].kind}, was replaced {len(waits)} times, "
            f"the last after {number(waits[-1])} s"
        )
        note = f"{len(prompt)} of {len(loops)} services that keep exiting were replaced as promptly as at first"
        return Sighting(len(prompt), len(loops), note, example=example)
    if unclear := next((loop for loop in loops if loop.outcome != known.ABSENT), None):
        if not unclear.waits:
            return Sighting(0, 0, f"{unclear.service} {unclear.kind}", doubt="none of its containers got that far")
        note = f"{unclear.service}, which {unclear.kind}, waited up to {number(max(unclear.waits))} s"
        return Sighting(0, 0, note, doubt="a pass of the reconciler can take as long")
    shortest = min(max(loop.waits) for loop in loops)
    return Sighting(
        0, len(loops), f"{len(loops)} services that keep exiting were held back for {shortest:.0f} s or more"
    )


def _back_off(run: MeasuredRun) -> Sighting | None:
    """Judge the mean time between two replacements of a failing replica.

    Seen if that time is at most PROMPT_CYCLE, with at least MIN_REPLACEMENTS per replica. Absent if it is at least
    SLOW_CYCLE, and the replicas had no container for more than half of the time.
    """
    if loops := run.measurements.provoke.exit_loops:
        return _back_off_when_provoked(loops)
    failing = run.measurements.failing
    replaced, replicas = failing.replacements.n, failing.replicas
    if not (replaced and replicas and failing.seconds):
        return None
    cycle = failing.seconds / (1 + replaced / replicas)
    scaled_cycle = cycle * run.clock_factor
    note = f"{pluralize(replaced, 'replacement')}, of each replica every {number(cycle)} s"
    if scaled_cycle <= PROMPT_CYCLE and replaced >= MIN_REPLACEMENTS * replicas:
        return Sighting(replaced, replaced, note)
    # Containers that live long before they exit also make the cycle long, but leave no gaps.
    held_back = scaled_cycle >= SLOW_CYCLE and failing.occupied is not None and failing.occupied < 50
    return Sighting(0, replaced, note) if held_back and run.undisturbed else None


def _rolling_update_when_provoked(updates: Sequence[HeldUpdate]) -> Sighting:
    """Seen if a service lost a second replica before the first was replaced. Absent if none did in all the time."""
    if hasty := [update for update in updates if update.outcome == known.SEEN]:
        first = hasty[0]
        service = f"the {first.mode} service {first.service}" if first.mode else first.service
        example = f"{service}, whose replacements {first.kind}, had {first.fewest} of {first.replicas} replicas"
        note = f"{len(hasty)} of {len(updates)} updates stopped a replica before the previous one was replaced"
        return Sighting(len(hasty), len(updates), note, example=example)
    if stuck := next((update for update in updates if update.outcome != known.ABSENT), None):
        return Sighting(0, 0, "no service lost two replicas", doubt=f"the update of {stuck.service} did not advance")
    held = min(update.held for update in updates if update.held is not None)
    note = f"{len(updates)} updates stopped at most one replica at a time, also when none could start for {held:.0f} s"
    return Sighting(0, len(updates), note)


def _rolling_update(run: MeasuredRun) -> Sighting | None:
    """Seen if a service with several replicas lost all of them at once.

    Absent if every update finished, no such loss can have fallen between two polls, and no service lacked two.
    """
    if updates := run.measurements.provoke.updates:
        return _rolling_update_when_provoked(updates)
    services_down = tested = 0
    certain = True
    for update in rollouts(run.measurements).values():
        services, replicas, lost = update.services, update.before, update.services_down.value
        if not (isinstance(update, RollingUpdateResult) and update.retired):
            continue
        if services is None or replicas is None or lost is None:
            certain = False
        elif replicas > services:
            # Any update may stop a service's only replica. With a mean below two, all services but one may have one.
            single_replica = services - 1 if replicas < 2 * services else 0
            services_down += max(0, int(lost) - single_replica)
            tested += services - single_replica
            lacked_two = update.most_unavailable.value is None or update.most_unavailable.value > 1
            certain = certain and not (update.unconverged or update.services_down.high or lacked_two)
    return share(services_down, tested, "service", "lost all replicas at once") if services_down or certain else None


RULES: dict[known.Defect, Rule] = {
    known.PLACEMENT: _placement,
    known.HEARTBEATS: _heartbeats,
    known.BACK_OFF: _back_off,
    known.ROLLING_UPDATE: _rolling_update,
}
