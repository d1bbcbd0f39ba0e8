# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put faults, phases, outages, leaders, nodes and replicas on one timeline, using the generator's clock."""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Sequence

from ....module_utils.records.measurement import value_at
from ....module_utils.records.measurements.faults import Fault, NodeChange
from ....module_utils.records.measurements.tree import Measurements
from ...measure.clocks import Clocks
from ...measure.faults import fault_episodes
from ...phases import PHASES
from ...results.model import Timeline, TimelineInterval

CLEANUP = {"cleanup": ("first_delete", "last_gone")}


def timeline(measured: Measurements, started: datetime.datetime | None, clocks: Clocks) -> Timeline | None:
    """Return the timeline of a run that injected faults or polled for outages. Unmeasured events are omitted."""
    faults = measured.faults.faults
    first_sign = measured.probe.started or next((fault.start for fault in faults), None)
    zero = clocks.from_controller(started.timestamp()) if started else first_sign
    if zero is None or not (faults or measured.probe):
        return None
    intervals = [_fault_interval(zero, fault) for fault in faults]
    bounds = {name: phase.on_timeline for name, phase in PHASES.items() if phase.on_timeline} | CLEANUP
    for phase, keys in bounds.items():
        start, end = (value_at(measured, f"{phase}.{key}") for key in keys)
        if start is not None:
            intervals.append(_interval(zero, "phase", phase, None, start, end))
    for episode in fault_episodes.each(measured):
        intervals += _effect_intervals(zero, episode.faults.faults or faults, episode)
    return {
        "zero": round(zero, 4),
        "intervals": sorted(intervals, key=lambda interval: (interval["start"], interval["kind"])),
    }


def _fault_interval(zero: float, fault: Fault) -> TimelineInterval:
    interval = _interval(zero, "fault", fault.kind, fault.target, fault.start, fault.end)
    if "uncertainty" in fault:
        interval["uncertainty"] = fault.uncertainty
    return interval


def _effect_intervals(zero: float, faults: Sequence[Fault], measured: Measurements) -> Iterator[TimelineInterval]:
    """Yield the outages, leaders and lost nodes that the steps of one fault saw."""
    polls, recovery = measured.probe, measured.recovery
    if polls.writes:
        for outage in polls.writes.outages:
            yield _interval(zero, "outage", "writes", None, outage.start, outage.end)
        for manager in polls.managers:
            for outage in manager.outages:
                yield _interval(zero, "outage", "reads", manager.name, outage.start, outage.end)
        for term in polls.terms:
            yield _interval(zero, "leader", "acknowledges writes", term.leader, term.start, term.end)
    for node, start, end in _down_periods(recovery.changes):
        yield _interval(zero, "node", "down", node, start, end)
    if faults and recovery.touched:
        first_start = min(fault.start for fault in faults)
        yield _interval(zero, "replicas", "not all run", None, first_start, recovery.restored_at)


def _down_periods(changes: Sequence[NodeChange]) -> Iterator[tuple[str, float, float | None]]:
    """Yield (node, start, end) for each time a node was down, in order of recovery. The end is None if none came."""
    down_since: dict[str, float] = {}
    for change in changes:
        if change.status == "down":
            down_since.setdefault(change.node, change.time)
        elif change.node in down_since:
            yield change.node, down_since.pop(change.node), change.time
    for node, start in down_since.items():
        yield node, start, None


def _interval(
    zero: float, kind: str, what: str, target: str | None, start: float, end: float | None
) -> TimelineInterval:
    until = None if end is None else round(end - zero, 4)
    return {"kind": kind, "what": what, "target": target, "start": round(start - zero, 4), "end": until}
