# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put faults, phases, outages, leaders, nodes and replicas on one timeline, using the generator's clock."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Mapping, Sequence

from ....module_utils.records.measurement import require, rows_at, text_at, tree_at, value_at
from ....module_utils.records.measurements.faults import NodeChange
from ....module_utils.records.measurements.tree import Measurements
from ...measure.faults import fault_episodes
from ...phases import PHASES
from ...results.model import Timeline, TimelineInterval

Row = Mapping[str, object]
CLEANUP = {"cleanup": ("first_delete", "last_gone")}


def timeline(zero: float, faults: Sequence[Row], measured: Row) -> Timeline:
    """Build the timeline of a run's faults, phases and outages. Events that were not measured are omitted.

    ``zero`` is the Unix time at which the run started. The times in ``faults`` must be on the generator's clock.
    """
    bounds = {name: phase.on_timeline for name, phase in PHASES.items() if phase.on_timeline} | CLEANUP
    intervals = [_interval(zero, "fault", text_at(fault, "kind"), text_at(fault, "target"), fault) for fault in faults]
    for phase, (start, end) in bounds.items():
        of_phase = tree_at(measured, phase)
        if of_phase.get(start) is not None:
            row = {"start": of_phase[start], "end": of_phase.get(end)}
            intervals.append(_interval(zero, "phase", phase, None, row))
    for episode in fault_episodes.each(t.cast("Measurements", measured)):
        intervals += _effect_intervals(zero, rows_at(episode, "faults.faults") or faults, episode)
    return {
        "zero": round(zero, 4),
        "intervals": sorted(intervals, key=lambda interval: (interval["start"], interval["kind"])),
    }


def _effect_intervals(run_start: float, faults: Sequence[Row], measured: Measurements) -> list[TimelineInterval]:
    """Return the outages, leaders and lost nodes that the steps of one fault saw."""
    intervals = []
    if (polls := measured.probe).writes:
        intervals += [_interval(run_start, "outage", "writes", None, outage) for outage in polls.writes.outages]
        intervals += [
            _interval(run_start, "outage", "reads", manager.name, outage)
            for manager in polls.managers
            for outage in manager.outages
        ]
        intervals += [_interval(run_start, "leader", "acknowledges writes", term.leader, term) for term in polls.terms]
    if recovery := measured.recovery:
        intervals += [_interval(run_start, "node", "down", name, row) for name, row in _down_periods(recovery.changes)]
        if faults and recovery.touched:
            row = {"start": min(require(fault, "start") for fault in faults), "end": recovery.restored_at}
            intervals.append(_interval(run_start, "replicas", "not all run", None, row))
    return intervals


def _down_periods(changes: Sequence[NodeChange]) -> Iterator[tuple[str, Row]]:
    """Yield (node name, period) for each time a node was down, in order of recovery.

    A period's ``end`` is None if the node never recovered.
    """
    down_since: dict[str, float] = {}
    for change in changes:
        name = str(change.node)
        if change.status == "down":
            down_since.setdefault(name, change.time)
        elif name in down_since:
            yield name, {"start": down_since.pop(name), "end": change.time}
    for name, start in down_since.items():
        yield name, {"start": start, "end": None}


def _interval(run_start: float, kind: str, label: str, target: str | None, row: Row) -> TimelineInterval:
    start, end = require(row, "start"), value_at(row, "end")
    interval: TimelineInterval = {
        "kind": kind,
        "what": label,
        "target": target,
        "start": round(start - run_start, 4),
        "end": None if end is None else round(end - run_start, 4),
    }
    if "uncertainty" in row:
        interval["uncertainty"] = value_at(row, "uncertainty")
    return interval
