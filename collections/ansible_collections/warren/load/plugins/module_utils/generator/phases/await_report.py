# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Summarize how a run's containers started over time, and explain missing ones from what the API shows.

These are pure functions of a cluster's records. They assume nothing about the periods of Warren's timers.
"""

from __future__ import annotations

import math
import statistics
import typing as t
from collections import Counter

from ...records.measurements.services import Scheduler, SchedulerTick, TimelineRow
from ...stats import summaries
from ...text.failure_reasons import generalise
from ...text.units import number, pluralize
from ..checks.placement import MAX_NODES
from ..polling.observing import describe_nodes, down_nodes, is_running, nanoseconds, ready_workers

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from ...records.events import ReportsIgnored
    from ...records.figures import Figure, Spread
    from ...records.messages import ContainerRecord, NodeRecord

ROW_SECONDS = 5.0  # default number of seconds covered by each row of the container timeline
LATE_HEARTBEAT_SECONDS = 10.0  # report a node's heartbeat as late after this many seconds
# The scheduler is considered busy for this many seconds after it last created a container record.
SCHEDULER_BUSY_SECONDS = 5.0
MAX_ROWS = 200  # maximum number of timeline rows; in a longer wait, each row covers more time
PAUSE = 1.0  # a gap of more than this many seconds between placements starts a new scheduler tick


def seconds_per_row(seconds: float) -> float:
    """Return the seconds per row for a timeline that spans ``seconds``.

    The result is the smallest multiple of ROW_SECONDS that keeps the timeline within MAX_ROWS rows.
    """
    return ROW_SECONDS * max(1, math.ceil(seconds / ROW_SECONDS / MAX_ROWS))


def container_timeline(
    created: Sequence[tuple[float, int]], assigned: Sequence[float], running: Sequence[float]
) -> list[TimelineRow]:
    """Return a timeline of cumulative container counts, as rows of ``{t, created, assigned, running}``.

    All times, including ``t``, are in seconds since the first service was created. ``created`` has a (time, replicas)
    pair for each service. ``assigned`` has the time at which each container was assigned to a node, which is also when
    Warren creates its record. ``running`` has the time at which each container was first seen running.
    """
    last_moment = max((0.0, *(moment for moment, _count in created), *assigned, *running))
    step = seconds_per_row(last_moment)
    rows = []
    for index in range(1, max(1, math.ceil(last_moment / step)) + 1):
        end = index * step
        rows.append(
            TimelineRow(
                t=end,
                created=sum(count for moment, count in created if moment <= end),
                assigned=sum(moment <= end for moment in assigned),
                running=sum(moment <= end for moment in running),
            )
        )
    return rows


def scheduler_ticks(placed: Iterable[tuple[float, str, str]], running: Sequence[float]) -> Scheduler:
    """Group container placements into scheduler ticks (periodic passes), and summarize the ticks.

    ``placed`` has a (time, service id, node) for each container. ``running`` has the time at which each container was
    first seen running. The scheduler visits services in id order, so a new tick starts when that order restarts, or
    after a pause.

    Only the first MAX_ROWS ticks get a row. In a row, ``t`` is the tick's start in seconds since the first create,
    ``nodes`` has the number of containers placed on each node, and ``running`` is the number running when the tick
    ended. ``placing`` is the mean time from the start of a tick to a container's placement.
    """
    groups: list[list[tuple[float, str, str]]] = []
    for assignment in sorted(placed, key=lambda assignment: assignment[0]):
        previous = groups[-1][-1] if groups else None
        if previous is None or assignment[1] < previous[1] or assignment[0] - previous[0] > PAUSE:
            groups.append([])
        groups[-1].append(assignment)
    rows = [
        SchedulerTick(
            t=group[0][0],
            duration=group[-1][0] - group[0][0],
            containers=len(group),
            services=len({service for _at, service, _node in group}),
            nodes=dict(sorted(Counter(node for _at, _service, node in group).items())),
            running=sum(moment <= group[-1][0] for moment in running),
        )
        for group in groups[:MAX_ROWS]
    ]
    waits = [assignment[0] - group[0][0] for group in groups for assignment in group]
    duration = groups[-1][-1][0] if groups else None
    return Scheduler(
        ticks=len(groups),
        largest=max((len(group) for group in groups), default=0),
        placing=summaries.number(statistics.fmean(waits) if waits else None, "s", len(waits)),
        rows=rows,
        duration=summaries.number(duration, "s", len(waits)),
        rate=summaries.number(60 * len(waits) / duration if duration else None, "1/min", len(waits)),
    )


def add_tick_intervals(spread: Spread, count: int, period: float | None = None) -> Spread:
    """Add confidence intervals to the scheduling latency statistics in ``spread``, in place, and return ``spread``.

    ``count`` is the number of scheduler passes, which is the effective sample size. ``period`` is the time between
    passes, in seconds.

    A container waits a random time of up to one period for the next pass. Each interval is therefore one period wide,
    and starts one period below the measured value (but not below 0). If the period is unknown, no interval is set.
    The report then says "passes" rather than "ticks", because the scheduler may not run on a timer.
    """
    for figure in spread.statistics.values():
        add_tick_interval(figure, count, period)
    return spread


def add_tick_interval(figure: Figure, count: int, period: float | None) -> None:
    if figure.value is None:
        return
    figure.low = figure.high = None
    figure.effective, figure.coverage = count, pluralize(count, "pass", "passes")
    if period:
        figure.low = excess = max(0.0, figure.value - period)
        figure.high = None if figure.at_least else excess + period
        figure.coverage = f"{pluralize(count, 'tick')} of {number(period)} s"


def adjust_for_polling(spread: Spread, between: float | None) -> Spread:
    """Adjust the time statistics in ``spread`` for polling error, in place, and return ``spread``.

    ``between`` is the poll interval in seconds. An event may be seen up to one interval late, so each lower bound is
    reduced by one interval. The times are also rounded to the precision that polling allows.
    """
    if not between:
        return spread
    digits = 1 - math.floor(math.log10(between))
    for figure in spread.statistics.values():
        if figure.value is not None:
            low, high = figure.low, figure.high
            figure.value = round(figure.value, digits)
            if largest := figure.max:
                figure.max = round(largest, digits)
            figure.low = max(0.0, round((figure.value if low is None else low) - between, digits))
            figure.high = None if high is None else round(high, digits)
    return spread


def explain_missing(
    records: Iterable[ContainerRecord],
    nodes: Sequence[NodeRecord] | None,
    *,
    unscheduled: int,
    lost: int,
    silent: float,
    now: float,
) -> list[str]:
    """Return messages that explain which containers are missing and, as far as the API shows, why.

    ``records`` are the run's latest container records. ``nodes`` is None if the nodes could not be read.
    ``unscheduled`` is the number of containers that have no record. ``lost`` is the number of created services that no
    longer exist. ``silent`` is the number of seconds since the last new record, and ``now`` is a Unix time.
    """
    not_running = [record for record in records if record.desired_state == "running" and not is_running(record)]
    down = down_nodes(nodes or ())
    failed = [
        record
        for record in records
        if record.actual_state == "failed" and not (record.node_id in down and not record.error)
    ]
    ready = None if nodes is None else ready_workers(list(nodes))
    messages = []
    if lost:
        messages.append(f"ListServices did not return {pluralize(lost, 'acknowledged service')}.")
    if unscheduled:
        messages.append(_describe_unscheduled(unscheduled, ready, silent))
    if unscheduled and {node.role for node in nodes or () if node.id in (ready or ())} == {"hybrid"}:
        messages.append("Every ready node has the role hybrid, and none the role worker.")
    unassigned = sum(not record.node_id for record in not_running)
    if unassigned:
        messages.append(
            f"{pluralize(unassigned, 'container')} with a record but no node: the scheduler did not assign them."
        )
    waiting_by_node = Counter(
        record.node_id for record in not_running if record.node_id and record.actual_state != "failed"
    )
    by_id = {node.id: node for node in nodes or ()}
    for name, count in waiting_by_node.most_common(MAX_NODES):
        trouble = _describe_node(by_id.get(name), nodes is not None, now)
        messages.append(f"{pluralize(count, 'container')} on {name} not running yet{trouble}.")
    if len(waiting_by_node) > MAX_NODES:
        other_count = sum(count for _name, count in waiting_by_node.most_common()[MAX_NODES:])
        messages.append(
            f"{pluralize(other_count, 'container')} on {len(waiting_by_node) - MAX_NODES} other nodes not running yet."
        )
    messages += [
        _describe_down_node(node, now)
        for node in nodes or ()
        if node.id not in waiting_by_node and node.status == "down"
    ][:MAX_NODES]
    if nodes and not ready:
        messages.append(f"No worker is ready: {describe_nodes((node.id, node.role, node.status) for node in nodes)}.")
    return messages + _describe_failures(failed)


def describe_ignored_reports(ignored: ReportsIgnored) -> str:
    count = ignored.containers
    return (
        f"Hollow workers reported {pluralize(count, 'container')} as running in acknowledged heartbeats, and Warren "
        f"kept listing {'it' if count == 1 else 'them'} as pending for {ignored.seconds:.0f} s."
    )


def _describe_unscheduled(count: int, ready: list[str] | None, idle_seconds: float) -> str:
    subject = f"{pluralize(count, 'container')} not created"
    if ready == []:
        return f"{subject}: no worker is ready."
    if idle_seconds > SCHEDULER_BUSY_SECONDS:
        return f"{subject}: the scheduler has created none for {idle_seconds:.0f} s."
    return f"{subject}: the scheduler was still creating them."


def _describe_node(node: NodeRecord | None, nodes_were_read: bool, now: float) -> str:
    """Return a message suffix that describes the state of a node whose containers are not running."""
    if not nodes_were_read:
        return ""
    if node is None:
        return ": the node is not registered any more"
    age = now - nanoseconds(node.last_heartbeat) / 1e9
    if node.status != "ready":
        return f": the node is {node.status}, and its last heartbeat was {age:.0f} s ago"
    if age > LATE_HEARTBEAT_SECONDS:
        return f": its last heartbeat was {age:.0f} s ago, so Warren may not know what runs there"
    return ", though its last heartbeat is recent"


def _describe_down_node(node: NodeRecord, now: float) -> str:
    age = now - nanoseconds(node.last_heartbeat) / 1e9
    return f"{node.id} is {node.status}: its last heartbeat was {age:.0f} s ago."


def _describe_failures(failed: list[ContainerRecord]) -> list[str]:
    """Return a message for each of the three most common container errors, and one for failures without an error."""
    texts = Counter(generalise(record.error) for record in failed)
    without_error = texts.pop("", 0)
    messages = [f"{pluralize(count, 'container')} failed: {text}." for text, count in texts.most_common(3)]
    if without_error:
        images = sorted({record.image for record in failed if not record.error.split() and record.image})
        image_suffix = f" of {images[0]}" if len(images) == 1 else ""
        messages.append(
            f"{pluralize(without_error, 'container')}{image_suffix} failed without an error message: see the "
            "worker's log."
        )
    return messages
