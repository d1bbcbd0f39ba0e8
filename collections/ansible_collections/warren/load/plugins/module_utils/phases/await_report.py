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

from ansible_collections.warren.load.plugins.module_utils.units import many, number

from .observing import is_running, nanoseconds, ready_workers

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from ansible_collections.warren.load.plugins.module_utils.stats.summaries import Number

    from .messages import ContainerRecord, NodeRecord

ROW = 5.0  # seconds per row of the timeline that ticks() returns
QUIET = 10.0  # report a node's heartbeat as late after this many seconds
RECENT = 5.0  # the scheduler counts as busy for this many seconds after its last new record
MOST_TICKS = 200  # maximum number of timeline rows; in a longer wait, each row covers more time
MOST_NODES = 3  # maximum number of nodes that are reported individually
PAUSE = 1.0  # a gap of this many seconds separates two scheduler ticks; records within a tick are ms apart

Row = dict[str, float]


class TickRow(t.TypedDict):
    """One scheduler tick: its start, its duration, and the containers that it placed."""

    t: float
    duration: float
    containers: int
    services: int
    nodes: dict[str, int]
    running: int


class SchedulerTicks(t.TypedDict):
    """The scheduler's ticks: their number, the largest, the mean time to place a container, and a row per tick."""

    count: int
    largest: int
    placing: float | None
    rows: list[TickRow]


def tick_length(seconds: float) -> float:
    """Return the seconds per timeline row: the default, or the smallest multiple that keeps the table short enough."""
    return ROW * max(1, math.ceil(seconds / ROW / MOST_TICKS))


def ticks(created: Sequence[tuple[float, int]], assigned: Sequence[float], running: Sequence[float]) -> list[Row]:
    """Return rows ``{t, created, assigned, running}``: cumulative container counts ``t`` s after the first create.

    ``created`` has a (time, replicas) pair per service. ``assigned`` has the time at which each container got its
    record and node (a single step in Warren), and ``running`` the time at which it was first seen running. All times
    are in seconds since the first create.
    """
    last = max((0.0, *(moment for moment, _count in created), *assigned, *running))
    step = tick_length(last)
    rows = []
    for index in range(1, max(1, math.ceil(last / step)) + 1):
        end = index * step
        rows.append(
            {
                "t": end,
                "created": sum(count for moment, count in created if moment <= end),
                "assigned": sum(moment <= end for moment in assigned),
                "running": sum(moment <= end for moment in running),
            }
        )
    return rows


def scheduler_ticks(placed: Iterable[tuple[float, str, str]], running: Sequence[float]) -> SchedulerTicks:
    """Group container placements into scheduler ticks, and return ``{count, largest, placing, rows}``.

    ``placed`` has a (time, service id, node) per container, and ``running`` the time at which each was first seen
    running. The scheduler visits services in id order, so a new tick starts when that order restarts, or after a pause.

    ``rows`` describes the earliest ticks, up to a fixed number, as ``{t, duration, containers, services, nodes,
    running}``. ``t`` is the tick's start in seconds since the first create, ``nodes`` counts its containers per node,
    and ``running`` is the total at its end. ``placing`` is the mean time in seconds from the start of a tick to a
    container's placement.
    """
    groups: list[list[tuple[float, str, str]]] = []
    for one in sorted(placed, key=lambda each: each[0]):
        last = groups[-1][-1] if groups else None
        if last is None or one[1] < last[1] or one[0] - last[0] > PAUSE:
            groups.append([])
        groups[-1].append(one)
    rows: list[TickRow] = [
        {
            "t": group[0][0],
            "duration": group[-1][0] - group[0][0],
            "containers": len(group),
            "services": len({service for _at, service, _node in group}),
            "nodes": dict(sorted(Counter(node for _at, _service, node in group).items())),
            "running": sum(moment <= group[-1][0] for moment in running),
        }
        for group in groups[:MOST_TICKS]
    ]
    waits = [one[0] - group[0][0] for group in groups for one in group]
    return {
        "count": len(groups),
        "largest": max((len(group) for group in groups), default=0),
        "placing": statistics.fmean(waits) if waits else None,
        "rows": rows,
    }


def by_ticks(spread: dict[str, Number], count: int, period: float | None = None) -> dict[str, Number]:
    """Set the confidence intervals of the scheduling latencies in ``spread``, and return ``spread``.

    ``count`` is the number of scheduler passes, which is the effective sample size. ``period`` is the seconds between
    two passes. Chance alone makes a container wait up to one period, so each interval is one period wide. It starts one
    period below the value, but not below 0.

    Without a period there is no interval, and the text says "passes" and not "ticks": the scheduler may have no timer.
    """
    for one in spread.values():
        if one["value"] is not None:
            one |= {"low": None, "high": None, "effective": count, "coverage": many(count, "pass", "passes")}
            if period:
                excess = max(0.0, one["value"] - period)
                one |= {"low": excess, "high": None if one.get("at_least") else excess + period}
                one["coverage"] = f"{many(count, 'tick')} of {number(period)} s"
    return spread


def by_looks(spread: dict[str, Number], between: float | None) -> dict[str, Number]:
    """Adjust times that were measured by polling every ``between`` seconds.

    An event may have happened a whole interval before it was seen, so reduce each lower bound by ``between``. Round
    away the digits that polling cannot resolve.
    """
    if not between:
        return spread
    digits = 1 - math.floor(math.log10(between))
    for one in spread.values():
        if one["value"] is not None:
            low, high = one["low"], one["high"]
            one["value"] = round(one["value"], digits)
            if largest := one.get("max"):
                one["max"] = round(largest, digits)
            one["low"] = max(0.0, round((one["value"] if low is None else low) - between, digits))
            one["high"] = None if high is None else round(high, digits)
    return spread


def missing(
    records: Iterable[ContainerRecord],
    nodes: Sequence[NodeRecord] | None,
    *,
    unscheduled: int,
    lost: int,
    silent: float,
    now: float,
) -> list[str]:
    """Return sentences that say which containers are missing and, as far as the API shows, why.

    ``records`` are the run's latest container records. ``nodes`` is None if the nodes could not be read.
    ``unscheduled`` counts containers without a record, and ``lost`` acknowledged services that no longer exist.
    ``silent`` is the number of seconds since the last new record, and ``now`` is a Unix time.
    """
    wanted = [one for one in records if one.desired_state == "running" and not is_running(one)]
    down = {node.id for node in nodes or () if node.status == "down"}
    failed = [one for one in records if one.actual_state == "failed" and not (one.node_id in down and not one.error)]
    ready = None if nodes is None else ready_workers(list(nodes))
    found = []
    if lost:
        found.append(f"{many(lost, 'acknowledged service')} cannot be found on the cluster any more.")
    if unscheduled:
        found.append(_describe_unscheduled(unscheduled, ready, silent))
    unassigned = sum(not one.node_id for one in wanted)
    if unassigned:
        found.append(f"{many(unassigned, 'container')} with a record but no node: the scheduler did not assign them.")
    waiting = Counter(one.node_id for one in wanted if one.node_id and one.actual_state != "failed")
    by_id = {node.id: node for node in nodes or ()}
    for name, count in waiting.most_common(MOST_NODES):
        trouble = _describe_node(by_id.get(name), nodes is not None, now)
        found.append(f"{many(count, 'container')} on {name} not running yet{trouble}.")
    if len(waiting) > MOST_NODES:
        others = sum(count for _name, count in waiting.most_common()[MOST_NODES:])
        found.append(f"{many(others, 'container')} on {len(waiting) - MOST_NODES} other nodes not running yet.")
    found += [
        _describe_down_node(node, now) for node in nodes or () if node.id not in waiting and node.status == "down"
    ][:MOST_NODES]
    if nodes and not ready:
        found.append(
            f"None of {many(len(nodes), 'node')} is ready: a worker always reports to the same manager, and only the "
            "leader accepts heartbeats, so all workers are lost when the leader changes; playbook cluster-up restarts "
            "them."
        )
    return found + _describe_failures(failed)


def _describe_unscheduled(count: int, ready: list[str] | None, silent: float) -> str:
    what = f"{many(count, 'container')} without a record"
    if ready == []:
        return f"{what}: no worker is ready, and Warren creates no containers without one."
    if silent > RECENT:
        return f"{what}: the scheduler has created none for {silent:.0f} s."
    return f"{what}: the scheduler was still creating them."


def _describe_node(node: NodeRecord | None, known: bool, now: float) -> str:
    """Describe the state of a node whose containers are not running, as the end of a sentence."""
    if not known:
        return ""
    if node is None:
        return ": the node is not registered any more"
    age = now - nanoseconds(node.last_heartbeat) / 1e9
    if node.status != "ready":
        return f": the node is {node.status}, and its last heartbeat was {age:.0f} s ago"
    if age > QUIET:
        return f": its last heartbeat was {age:.0f} s ago, so Warren may not know what runs there"
    return ", though its last heartbeat is recent"


def _describe_down_node(node: NodeRecord, now: float) -> str:
    age = now - nanoseconds(node.last_heartbeat) / 1e9
    return f"{node.id} is {node.status}: its last heartbeat was {age:.0f} s ago."


def _describe_failures(failed: list[ContainerRecord]) -> list[str]:
    """Return a sentence for each of the three most common errors, and one for containers that gave no error."""
    texts = Counter(" ".join(one.error.split()) for one in failed)
    silent = texts.pop("", 0)
    found = [f"{many(count, 'container')} failed: {text[:200].rstrip('.')}." for text, count in texts.most_common(3)]
    if silent:
        images = sorted({one.image for one in failed if not one.error.split() and one.image})
        of = f" of {images[0]}" if len(images) == 1 else ""
        found.append(
            f"{many(silent, 'container')}{of} failed without an error message: Warren logs the reason only on the "
            "worker, and the usual cause is an image that cannot be pulled (is warren_load_image fully qualified?)."
        )
    return found
