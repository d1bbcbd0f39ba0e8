# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure failovers and worker losses, with all times on the generator's clock.

Faults are timed by the clocks of their hosts. Each host's offset is known as an interval
(``environment.hosts[].clock_offset``): its midpoint is subtracted, and half its width is reported as the uncertainty.
"""

from __future__ import annotations

import typing as t

from ....module_utils.api.timers import NODE_DOWN_WITHIN
from ....module_utils.node.faults.fault_kinds import FATAL, UNRESPONSIVE_KINDS
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.faults import (
    Failover,
    Fault,
    HostFault,
    InjectedFaults,
    Loss,
    OutageRow,
    ProbeResult,
    RecoveryResult,
)
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.record import ABSENT, NULL
from ....module_utils.stats.outages import first_new_leader
from ....module_utils.stats.summaries import number
from ..clocks import Clocks
from . import fault_restarts

if t.TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    Row = Mapping[str, object]

# An outage that ends up to this many seconds before a fault may still be due to it, if the clock offset is unknown.
UNKNOWN_OFFSET_TOLERANCE = 0.5
RETURN_RESOLUTION = 1.5  # seconds: one poll of the recovery step, and one attempt of it to reconnect
MAX_OUTAGE_DELAY = 2.0  # an outage is attributed to the loss of a manager only if it starts within this many seconds


def to_generator_clock(
    faults: Sequence[HostFault], ahead: Mapping[str, tuple[float, float]], controller: tuple[float, float] = (0.0, 0.0)
) -> list[Fault]:
    """Convert the times in the ``fault`` task's results to the generator's clock, and sort the faults by start time."""
    rows = []
    for fault in faults:
        if fault.began is None:
            continue
        # Hosts on the controller's machine share its clock.
        shift, uncertainty = controller if fault.own_clock is False else ahead.get(fault.host or "", (0.0, None))
        ended_at = None if fault.kind in FATAL or fault.proof.final else fault.ended
        row = Fault(
            kind=fault.kind,
            target=fault.target,
            process=fault.process or ABSENT,
            host=fault.host,
            undone_by=fault.undone_by,
            outcome=fault.outcome,
            planned=ABSENT if fault.evidence is None else fault.seconds,
            evidence=ABSENT if fault.evidence is None else fault.evidence,
            error=ABSENT if fault.error is None else fault.error,
            start=round(fault.began - shift, 4),
            end=None if ended_at is None else round(ended_at - shift, 4),
            uncertainty=None if uncertainty is None else round(uncertainty, 4),
        )
        rows.append(row)
    return sorted(rows, key=lambda row: row.start)


def failover(fault: Fault, probe: ProbeResult, role: str = "") -> Failover:
    """Return the effects of losing a manager. ``fault`` must be on the generator's clock."""
    old_leader, fault_start = fault.target, fault.start
    new_leader = first_new_leader(
        ((view.time, view.manager, view.leader) for view in probe.views), old_leader, fault_start
    )
    new_terms = [term for term in probe.terms if term.leader != old_leader and term.end >= fault_start]
    poll_resolution = _poll_resolution(probe)
    caused_outages, later_outages = _split_outages(fault, probe.writes.outages, poll_resolution)
    longest = max(caused_outages, key=lambda outage: outage.seconds, default=None)
    resolution = poll_resolution if longest is None else longest.within or poll_resolution
    other_managers = [manager for manager in probe.managers if manager.name != old_leader]
    read_outages = [manager.longest_outage.value for manager in other_managers]
    first_write = min((max(term.start, fault_start) - fault_start for term in new_terms), default=None)
    election = None if new_leader is None else new_leader[0] - fault_start
    outage_seconds = longest.seconds if longest else 0.0
    write_outage = number(
        outage_seconds, "s", len(caused_outages), max(0.0, outage_seconds - 2 * resolution), outage_seconds
    )
    imposed = fault.end is not None and not _can_take_over(probe, fault)
    if imposed:
        # The start-up of a restarted manager grows with its log, and has an objective of its own.
        back_at = (fault.end or 0.0) + (fault.proof.start_up or 0.0)
        overrun = max((outage.start + outage.seconds - back_at for outage in caused_outages), default=None)
        # If the manager answered throughout a fault that should have silenced it, the fault proves nothing.
        had_no_effect = overrun is None and fault.kind in UNRESPONSIVE_KINDS
        write_outage = _duration_with_bounds(
            None if had_no_effect else max(0.0, overrun or 0.0), resolution, fault.uncertainty
        )
    return Failover(
        imposed=imposed,
        was=old_leader,
        wrong_target=int(_leader_at(probe, fault_start) not in ("", old_leader)) if role == "leader" else None,
        leader=new_leader[1] if new_leader else None,
        election=_duration_with_bounds(election, resolution, fault.uncertainty),
        first_write=_duration_with_bounds(first_write, resolution, fault.uncertainty),
        write_outage=write_outage,
        later_outage=number(max((outage.seconds for outage in later_outages), default=None), "s", len(later_outages)),
        recovered=all(outage.end is not None for outage in probe.writes.outages),
        read_outage=number(
            max((seconds for seconds in read_outages if seconds is not None), default=None),
            "s",
            sum(manager.outage_count or 0 for manager in other_managers),
        ),
        reads={
            manager.name: number(manager.longest_outage.value, "s", manager.outage_count or 0)
            for manager in probe.managers
        },
    )


def _poll_resolution(probe: ProbeResult) -> float:
    return (probe.resolution.value or 0.0) / 1e3


def _can_take_over(probe: ProbeResult, fault: Fault) -> bool:
    """Return whether the managers that answered when the fault began are a majority without its target."""
    fault_start = fault.start
    other_managers = [
        manager
        for manager in probe.managers
        if manager.name != fault.target
        and not any(outage.start < fault_start and outage.end is None for outage in manager.outages)
    ]
    return len(other_managers) > len(probe.managers) // 2


def _split_outages(
    fault: Fault, outages: Sequence[OutageRow], resolution: float
) -> tuple[list[OutageRow], list[OutageRow]]:
    """Return two lists: the outages that the fault caused, and later outages with another cause.

    A fault that makes a manager unresponsive causes an outage immediately or not at all. Only outages that start within
    MAX_OUTAGE_DELAY seconds are therefore attributed to such a fault.
    """
    fault_start, uncertainty = fault.start, fault.uncertainty
    earliest_end = fault_start - (UNKNOWN_OFFSET_TOLERANCE if uncertainty is None else uncertainty + resolution)
    fault_end = float("inf") if fault.end is None else fault.end
    latest_start = fault_start + MAX_OUTAGE_DELAY if fault.kind in UNRESPONSIVE_KINDS else fault_end
    candidates = [outage for outage in outages if outage.end is None or outage.end >= earliest_end]
    caused_outages = [outage for outage in candidates if outage.start <= latest_start]
    later_outages = [outage for outage in candidates if outage.start > latest_start]
    return caused_outages, later_outages


def _leader_at(probe: ProbeResult, moment: float) -> str:
    """Return the leader at a given time, or "" if it is unknown.

    The answer comes from the most recent evidence: a write that a manager acknowledged, or a manager's report of who
    the leader is.
    """
    claims = [
        *((min(term.end, moment), term.leader) for term in probe.terms if term.start <= moment),
        *((view.time, view.leader) for view in probe.views if view.time <= moment and view.leader),
    ]
    return max(claims, default=(0.0, ""))[1]


def fault_metrics(
    faults: Sequence[HostFault],
    probe: ProbeResult | None = None,
    hosts: Sequence[Row] = (),
    generator: str = "",
    recovery: RecoveryResult | None = None,
    role: str = "",
) -> Measurements:
    """Return the measurements of the injected faults and their effects.

    The key ``faults`` is always present. ``failover`` is added if a fault targeted a manager that was being polled.
    ``loss`` is added if ``recovery`` is given.
    """
    clocks = Clocks(hosts, generator)
    rows = to_generator_clock(faults, clocks.offsets, clocks.controller if clocks.controller.correction else (0.0, 0.0))
    metrics = Measurements(faults=InjectedFaults(count=len(rows), faults=rows))
    if any(row.proof.final for row in rows):
        return metrics
    probe = probe or ProbeResult()
    polled_managers = [manager.name for manager in probe.managers]
    if manager_fault := next((row for row in rows if row.target in polled_managers), None):
        if refined := _refined_start(manager_fault, probe):
            manager_fault.start, manager_fault.uncertainty = refined
        metrics.failover = failover(manager_fault, probe, role)
    if rows and recovery:
        metrics.loss = loss(rows, recovery, polled_managers)
    return metrics


def loss(faults: Sequence[Fault], recovery: RecoveryResult, managers: Sequence[str] = ()) -> Loss:
    """Return ``measurements.loss``: the effects of faults on workers and containers.

    The times in ``faults`` must be on the generator's clock.

    Durations are measured from the start of the first fault, with the resolution of the recovery step's polls. The
    exception is the ``detection`` time of a targeted worker, which is measured from that worker's own fault. A duration
    is None if its event never happened.

    ``undetected`` counts the workers that Warren never marked down, although they were unresponsive for at least
    NODE_DOWN_WITHIN seconds. It is None if no worker was unresponsive for that long.

    ``returned`` is the time from the end of a pause or cut until the workers that it silenced were back.
    """
    began = min(fault.start for fault in faults)
    down_times: dict[str, float] = {}
    for change in recovery.changes:
        if change.status == "down" and change.time >= began:
            down_times.setdefault(change.node, change.time)
    fault_starts = {fault.target: fault.start for fault in faults}
    detection_times = [down_times[name] - start for name, start in fault_starts.items() if name in down_times]
    detection = max(detection_times, default=min((moment - began for moment in down_times.values()), default=None))
    resolution, expected, running = recovery.resolution or 0.0, recovery.expected, recovery.running
    silenced_workers = [
        fault.target
        for fault in faults
        if fault.kind in UNRESPONSIVE_KINDS
        and fault.target not in managers
        and not fault.proof.miss
        and (fault.end is None or fault.end - fault.start >= NODE_DOWN_WITHIN)
    ]

    def time_until(moment: float | None, n: int | None) -> Figure:
        if moment is None or not n:
            return number(None, "s", 0)
        seconds = moment - began
        return number(seconds, "s", n, max(0.0, seconds - resolution), seconds)

    return Loss(
        targets=list(fault_starts),
        workers=recovery.ready_most,
        down=len(down_times),
        undetected=sum(name not in down_times for name in silenced_workers) if silenced_workers else None,
        ready_end=recovery.ready_end,
        detection=time_until(None if detection is None else detection + began, len(down_times)),
        all_down=time_until(max(down_times.values(), default=None), len(down_times)),
        touched=recovery.touched,
        replaced=recovery.replaced,
        replacement=time_until(recovery.last_replaced, recovery.replaced),
        restored=time_until(recovery.restored_at, recovery.touched),
        missing=None if expected is None or running is None else expected - running,
        placed_on_lost=recovery.placed_on_lost,
        why=recovery.why,
        bystanders=recovery.bystanders,
        latency=NULL,
        restart=fault_restarts.figures(faults, recovery) or NULL,
        returned=_time_to_return(faults, recovery, managers),
    )


def _time_to_return(faults: Sequence[Fault], recovery: RecoveryResult, managers: Sequence[str]) -> Figure:
    """Return the longest time from a fault's end until a silenced worker was back; a lower bound if one never was."""
    return_times, delays, open_delays = recovery.back, [], []
    for fault in faults:
        end = fault.end
        # A shorter silence cannot be told from the interval between two heartbeats.
        if end is None or fault.kind not in UNRESPONSIVE_KINDS or end - fault.start < 2 * (recovery.heartbeat or 0):
            continue
        for node in return_times if list(managers) == [fault.target] else return_times.keys() & {fault.target}:
            returned_at = return_times[node]
            delays.append(max(0.0, (returned_at or recovery.ended or end) - end))
            open_delays += delays[-1:] if returned_at is None else []
    if not delays:
        return number(None, "s", 0)
    longest = max(delays)
    if open_delays:
        return number(longest, "s", len(delays), longest, None) | Figure(at_least=True)
    return number(longest, "s", len(delays), max(0.0, longest - RETURN_RESOLUTION), longest)


def _refined_start(fault: Fault, probe: ProbeResult) -> tuple[float, float] | None:
    """Use the outage polls to estimate more precisely when a fault made a manager unresponsive.

    The fault must have started between the manager's last reply and the first poll that it did not answer. Return
    (start, uncertainty), or None if the polls do not improve the estimate.
    """
    uncertainty = fault.uncertainty
    if fault.kind not in UNRESPONSIVE_KINDS or uncertainty == 0.0:
        return None
    manager = next(manager for manager in probe.managers if manager.name == fault.target)
    outages = sorted(manager.outages, key=lambda outage: abs(outage.start - fault.start))
    if uncertainty is None and fault.kind in FATAL:
        outages = [outage for outage in outages if outage.end is None]  # a killed manager never answers again
    for outage in outages[:1]:
        resolution = outage.within or _poll_resolution(probe)
        if uncertainty is None:
            return outage.start, round(resolution, 4)
        low, high = fault.start - uncertainty, fault.start + uncertainty
        if low - resolution <= outage.start <= high and resolution < uncertainty:
            return round(max(low, outage.start), 4), round(resolution, 4)
    return None


def _duration_with_bounds(seconds: float | None, resolution: float, uncertainty: float | None) -> Figure:
    if seconds is None:
        return number(None, "s", 0)
    clock_error = uncertainty or 0.0
    return number(seconds, "s", 1, max(0.0, seconds - resolution - clock_error), seconds + clock_error)
