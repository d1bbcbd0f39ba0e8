# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defects of container records."""

from __future__ import annotations

import typing as t

from ....module_utils.api import known_defects as known
from ....module_utils.api.timers import RECONCILER_TICK
from ....module_utils.text.units import all_of, number
from ..containers.record_fates import Fates, record_fates
from .evidence import MeasuredRun, Rule, Sighting, only_seen, share

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from ....module_utils.records.measurements.provoked import DeletedGroup, RacedReports

# A small lookup has read the large records too if it takes so many times as long as one by id, and so much more.
SCAN_RATIO, SCAN_MILLISECONDS = 3.0, 2.0


def deletion_outcomes(run: MeasuredRun) -> Fates:
    settle = record_fates(run.measurements, "settle")
    # Unlike a purge, a settle step does not wait for the reconciler, which may not have seen the last round's deletes.
    seconds, expected = run.measurements.settle.seconds, run.measurements.await_.expected
    if seconds is None or seconds * run.clock_factor < 2 * RECONCILER_TICK:
        rounds = len(run.measurements.settle.round_times)
        recent = min(settle.untouched, expected // rounds) if expected and rounds > 1 else settle.untouched
        settle = settle._replace(untouched=settle.untouched - recent, undecided=settle.undecided + recent)
    purges = record_fates(run.measurements, "cleanup"), record_fates(run.measurements, "hold.churn")
    fates = Fates(*map(sum, zip(settle, *purges, strict=True)))
    # A forgotten stop explains one record of the run, not one of each phase.
    forgotten = min(fates.forgotten, run.measurements.hollow.limits.get("forgotten_stops", 0))
    return fates._replace(marked=fates.marked + fates.forgotten - forgotten, forgotten=forgotten)


def left_by_deletes(groups: Sequence[DeletedGroup], noun: str, predicate: str) -> Sighting | None:
    """Seen if a delete left any container behind. Absent if none did, and each kind of service was on several nodes."""
    sighting = share(sum(len(group.left) for group in groups), sum(g.containers for g in groups), noun, predicate)
    if sighting is None:
        return None
    if first := next((group for group in groups if group.left), None):
        return sighting._replace(example=f"the {first.state} container {first.left[0]} of a {first.mode} service")
    if modes := {group.mode for group in groups} - {group.mode for group in groups if group.nodes > 1}:
        return sighting._replace(doubt=f"no {min(modes)} service had containers on several nodes")
    return sighting


def _records(run: MeasuredRun) -> Sighting | None:
    """Seen if a deleted service's record outlasted a pass of the reconciler. Absent if Warren removed all of them.

    A record does not count if it stayed because a hollow worker forgot to report the stop.
    """
    if run.reproduces == known.RECORDS.id:
        return run.at_usual_pace(left_by_deletes(run.measurements.provoke.deleted, "record", "stayed"))
    fates = deletion_outcomes(run)
    # A marked record waits for its worker's report, which a fault or an overload can hold up.
    if fates.untouched:
        return share(fates.untouched + (fates.marked if run.undisturbed else 0), sum(fates), "record", "stayed")
    if fates.marked:
        return run.at_usual_pace(share(fates.marked, sum(fates), "record", "stayed, although marked for shutdown"))
    return share(0, sum(fates), "record", "stayed") if fates.removed == sum(fates) else None


def _revived_when_provoked(races: Sequence[RacedReports]) -> Sighting:
    """Absent only if every record went for good. One that stays may have come back between two polls."""
    records, deleted = sum(race.records for race in races), sum(race.deleted for race in races)
    if reviving := [race for race in races if race.revived]:
        revived = sum(len(race.revived) for race in reviving)
        note = f"{revived} of {records} deleted records came back through {all_of([race.method for race in reviving])}"
        return Sighting(revived, records, note, example=f"container {reviving[0].revived[0]}")
    if deleted < records:
        return Sighting(0, 0, "no record came back", doubt=f"Warren deleted only {deleted} of {records}")
    methods = all_of([race.method for race in races])
    return Sighting(0, records, f"{records} records were deleted beside calls of {methods}, and none came back")


def _revived_records(run: MeasuredRun) -> Sighting | None:
    """Seen if a list had a record that an earlier one lacked."""
    measured = run.measurements
    if run.reproduces == known.REVIVED_RECORDS.id:
        return _revived_when_provoked(measured.provoke.races) if measured.provoke.races else None
    revived = measured.defect_signs.revived or 0  # it is stored only if any came back
    retired = sum(filter(None, (measured.retired.observed, measured.failing.ended, deletion_outcomes(run).removed)))
    return share(revived, max(revived, retired), "retired record", "came back")


def _removed_nodes(run: MeasuredRun) -> Sighting | None:
    """Seen if a removed node's replicas were not replaced, or its records outlasted a purge."""
    node = run.measurements.provoke.removed_node
    if not node:
        return only_seen(run.measurements.cleanup.stuck, "record", "stayed on a removed node")
    if node.waited is None:
        return None
    after = f"{number(node.waited)} s after RemoveNode of {node.node}"
    if node.not_replaced:
        return share(node.not_replaced, node.replicas, "replica", f"had no replacement {after}")
    sighting = share(node.records_left, node.records, "record", f"stayed in spite of a purge, {after}")
    if sighting is None or sighting.times:
        return sighting
    return sighting._replace(note=f"{node.replicas} replicas were replaced and all records gone {after}")


def _container_scans(run: MeasuredRun) -> Sighting | None:
    """Seen if a lookup is slow beside large records, or if they were decoded once per service or lookup.

    Each decoding allocates at least the records' size. A pass of a sound manager's loops decodes them once or twice.
    """
    scans = run.measurements.provoke.scans
    if not (scans.by_id and scans.by_service and scans.by_node and scans.stored and scans.services):
        return None
    beside = f"beside {number(scans.stored / 2**20)} MB of records"
    slow = [
        f"one by {key} {number(took)} ms"
        for key, took in (("service", scans.by_service), ("node", scans.by_node))
        if took >= SCAN_RATIO * scans.by_id + SCAN_MILLISECONDS
    ]
    if slow:
        return Sighting(len(slow), 2, f"{beside}, {all_of([f'a lookup by id took {number(scans.by_id)} ms', *slow])}")
    if scans.allocated is None:
        return Sighting(0, 0, f"lookups were quick {beside}", doubt="the manager's metrics were not read in time")
    copies = round(scans.allocated / scans.stored)
    note = (
        f"{beside}, {2 * scans.services} lookups and the periodic work for {scans.services} services "
        f"allocated {copies} times that size"
    )
    if copies >= scans.services:
        return Sighting(1, 1, note)
    return Sighting(0, 1, note, doubt="" if copies < scans.services / 2 else "that is close to once per service")


RULES: dict[known.Defect, Rule] = {
    known.CONTAINER_SCANS: _container_scans,
    known.RECORDS: _records,
    known.REVIVED_RECORDS: _revived_records,
    known.REMOVED_NODES: _removed_nodes,
}
