# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compute ``measurements.leaks``: the resources that a cluster keeps per deleted service.

Records and containers are counted exactly. Other resources fluctuate, so their leak is estimated as the slope over the
rounds, with a 95 % confidence interval. With only one round, it is simply the difference between before and after.

A leak is reported (``grew``) only if all of these conditions hold:

- The slope is significantly positive. The false alarm rate is 1 % per resource over all processes together, so the
  test is stricter with more processes.
- The increases from round to round are larger than a random walk would produce.
- The growth continues in the later rounds. Growth that slows down, like a filling cache, is reported as ``fills``.
"""

from __future__ import annotations

import math
import statistics
import typing as t
from itertools import chain, pairwise

from ....module_utils.node.inspection.footprint import PROFILE_LABELS
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurement import require
from ....module_utils.records.measurements.resources import GoroutineStack, Held, Leaks, LeftRecords
from ....module_utils.records.measurements.services import SettleResult
from ....module_utils.records.record import ABSENT, NULL
from ....module_utils.records.sampling import Footprint, ProcessFootprint
from ....module_utils.stats.shifts import student_critical_value
from ....module_utils.stats.slopes import slope
from ....module_utils.stats.summaries import number
from ....module_utils.text.host_trouble import by_reason
from ....module_utils.text.units import pluralize
from ...display.host_names import folded

Process = tuple[str, str]  # its host and name
Points = list[tuple[int, float]]


class ResourceKind(t.NamedTuple):
    """A kind of resource, such as heap or open files, that the ``footprint`` module measures for each process.

    A raw reading is divided by ``size`` to convert it to ``unit``. ``grain`` is the smallest possible change, such as
    one file or one page. It is 0 for a resource that varies continuously, like the heap.
    """

    name: str
    unit: str
    size: float
    grain: float


HELD = (
    ResourceKind("heap", "KB", 1024, 0),
    ResourceKind("private", "KB", 1024, 0),
    ResourceKind("rss", "KB", 1024, 0),
    ResourceKind("goroutines", "goroutines", 1, 1),
    ResourceKind("open_files", "files", 1, 1),
    ResourceKind("database", "KB", 1024, 4),
    ResourceKind("raft_log", "KB", 1024, 4),
    ResourceKind("log", "KB", 1024, 0),
    ResourceKind("containers", "containers", 1, 1),
    ResourceKind("containers_known", "containers", 1, 1),
)
# Containers are counted exactly, without fitting a trend, because each one exists exactly as long as its record.
COUNTED = ("containers", "containers_known")
# Maps each judged leak metric to the resources that it covers. Stopped containers count while containerd keeps them.
JUDGED = {
    "heap": ("heap",),
    "goroutines": ("goroutines",),
    "open_files": ("open_files",),
    "database": ("database",),
    "containers": COUNTED,
}
FALSE_ALARM_RATE = 0.01  # the accepted chance of a false alarm, for each kind of resource
# Growth counts as a leak only if the slope over the later rounds is at least this fraction of the earlier slope.
MIN_LATE_SLOPE_RATIO = 0.6
# Decay rates to try when fitting an exponential curve, which detects growth that levels off like a filling cache.
DECAY_RATES = (1, 1.5, 2, 3, 4, 6, 10)
MIN_ROUNDS_FOR_WARMUP = 4  # in runs with at least this many rounds, the first round is ignored as warm-up


def leaks(
    rounds: t.Sequence[SettleResult],
    footprints: t.Sequence[t.Sequence[Footprint]],
    goroutine_stacks: t.Sequence[GoroutineStack] = (),
) -> Leaks:
    """Return ``measurements.leaks``. It is empty if no round deleted a service.

    ``rounds`` has the measurements of each settle step. ``footprints`` has the ``footprint`` module's per-host results
    from before the first round and after each round. ``goroutine_stacks`` is the goroutine growth found in profiles.
    """
    churned = [0]
    for settle in rounds:
        churned.append(churned[-1] + int(require(settle.deleted)))
    if not churned[-1]:
        return Leaks()
    last_round = rounds[-1]
    undecided = last_round.fates.undecided or 0
    records = _exact_per_service(require(last_round.orphans) - undecided, churned[-1], "records")
    if undecided:
        records |= Figure(
            complete=False,
            coverage=f"without {pluralize(undecided, 'record')} that Warren may still remove",
        )
    unavailable: list[str] = []
    metrics = Leaks(
        rounds=len(rounds),
        churned=churned[-1],
        # Use the maximum over all rounds, because each round deletes the previous round's leftover services.
        service_records=_exact_per_service(
            max(require(settle.services_left) for settle in rounds), churned[-1], "services"
        ),
        container_records=records,
        still_running=last_round.running,
        points=[
            LeftRecords(churned=total, records_left=settle.records_left, orphans=settle.orphans, running=settle.running)
            for total, settle in zip(churned[1:], rounds, strict=True)
        ],
        held=[],
        goroutine_stacks=list(goroutine_stacks),
        unavailable=[],
    )
    snapshots = [_by_process(snapshot, unavailable) for snapshot in footprints[: len(churned)]]
    processes: dict[Process, list[tuple[int, ProcessFootprint]]] = {}
    for key in dict.fromkeys(key for snapshot in snapshots for key in snapshot):
        readings = [
            (total, snapshot[key]) for total, snapshot in zip(churned, snapshots, strict=False) if key in snapshot
        ]
        if len({(row.pid, row.start) for _total, row in readings}) > 1:
            unavailable.append(f"{key[1]} cannot be checked for leaks: it was restarted between the measurements.")
        else:
            processes[key] = readings
    metrics.held = list(_growth_rows(processes))
    metrics.unreported = [name for name in JUDGED if snapshots and _is_unreported(name, list(snapshots[0].values()))]
    expected = _expected_processes(footprints, snapshots)
    metrics.unreadable = [
        row.on(result.item.host) for result in chain.from_iterable(footprints) for row in result.unreadable
    ]

    def judged(name: str) -> Figure:
        rows = [row for row in metrics.held if row.what in JUDGED[name]]
        worst = _largest_growth(rows)
        if worst is None:
            return NULL
        worst |= _coverage_fields(rows, expected, len(churned), of_managers=JUDGED[name] != COUNTED)
        if any(row.source == PROFILE_LABELS.get(name) for row in metrics.unreadable):
            return Figure(coverage="unreadable records") | worst | Figure(complete=False)
        return worst

    return metrics | Leaks(
        heap=judged("heap"),
        goroutines=judged("goroutines"),
        open_files=judged("open_files"),
        database=judged("database"),
        containers=judged("containers"),
        unavailable=list(dict.fromkeys(unavailable)),
    )


def _is_unreported(resource: str, baseline_rows: t.Sequence[ProcessFootprint]) -> bool:
    """Return whether a manager, or some workers but not all, lacked a resource in the footprint before the load."""
    kinds = {"manager", *(row.kind for row in baseline_rows if row.get(resource) is not None)}
    return any(row.kind in kinds and row.get(resource) is None for row in baseline_rows)


def _by_process(results: t.Iterable[Footprint], notes: list[str]) -> dict[Process, ProcessFootprint]:
    """Return the footprint rows by (host, process name), and append notes on the hosts that have none."""
    rows: dict[Process, ProcessFootprint] = {}
    failed_results = []
    for result in results:
        if result.skipped:
            continue
        host = result.item.host or "a host"
        if not result.answered:
            failed_results.append((host, result))
            continue
        rows |= {(host, row.name): row for row in result.rows}
        notes += result.unavailable
    notes += [
        f"The processes on {folded(trouble.hosts)} cannot be checked for leaks: {trouble.reason}."
        for trouble in by_reason(failed_results)
    ]
    return rows


def _expected_processes(
    footprints: t.Sequence[t.Sequence[Footprint]], snapshots: list[dict[Process, ProcessFootprint]]
) -> dict[Process, str]:
    """Return the kind of each process that should have been measured, by (host, process name)."""
    kinds = {key: row.kind for snapshot in snapshots for key, row in snapshot.items()}
    for result in chain.from_iterable(footprints):
        # On a manager's host, the worker may be part of the manager's process (Warren's hybrid mode).
        hybrid = any(row.kind == "manager" for row in result.rows)
        for process in result.item.processes:
            if process.kind == "manager" or (process.kind == "worker" and not hybrid):
                kinds[result.item.host, process.name] = process.kind
    return kinds


def _coverage_fields(
    rows: list[Held], expected: dict[Process, str], footprint_count: int, *, of_managers: bool
) -> Figure:
    """Return ``coverage`` and ``complete`` fields that mark a leak metric as incomplete, or none if it is complete.

    A metric is complete if every process was measured in every round. Workers are ignored if none of them reports this
    resource.
    """
    kinds = {row.kind for row in rows}
    kinds = kinds | {"manager"} if of_managers else kinds - {"manager"}
    # Of the managers, only the hybrid ones have containers.
    hybrids = {(row.host, row.process) for row in rows if row.kind not in kinds}
    expected_count = sum(kind in kinds for kind in expected.values()) + len(hybrids)
    measured_count = len({(row.host, row.process) for row in rows if len(row.points) == footprint_count})
    if measured_count >= expected_count:
        return Figure()
    return Figure(coverage=f"{measured_count} of {pluralize(expected_count, 'process', 'processes')}", complete=False)


def _growth_rows(processes: t.Mapping[Process, list[tuple[int, ProcessFootprint]]]) -> t.Iterator[Held]:
    """Yield a row with the growth of each resource in each process, if it was measured at least twice."""
    points = {(key, resource): _points(readings, resource) for key, readings in processes.items() for resource in HELD}
    points = {
        series_key: series for series_key, series in points.items() if len(series) > 1 and series[0][0] != series[-1][0]
    }
    for (key, resource), series in points.items():
        fitted_points = series[1:] if series[0][0] == 0 and len(series) > MIN_ROUNDS_FOR_WARMUP else series
        services = fitted_points[-1][0] - fitted_points[0][0]
        if resource.name in COUNTED:
            figure = _exact_per_service(series[-1][1] - series[0][1], series[-1][0] - series[0][0], resource.unit)
            trend = "grows" if series[-1][1] > series[0][1] else ""
        else:
            rise, low, high = _slope(fitted_points)
            figure = number(rise, resource.unit, services, low, high)
            trend = _trend(fitted_points, resource, sum(other is resource for _key, other in points))
        yield Held(
            process=key[1],
            kind=processes[key][0][1].kind,
            host=key[0],
            what=resource.name,
            before=round(series[0][1], 3),
            after=round(series[-1][1], 3),
            unit=resource.unit,
            per_service=figure,
            grew=trend == "grows",
            fills=trend == "fills up",
            points=[[x, round(y, 3)] for x, y in series],
        )


def _points(readings: list[tuple[int, ProcessFootprint]], resource: ResourceKind) -> Points:
    amounts = ((total, row.get(resource.name)) for total, row in readings)
    return [(total, amount / resource.size) for total, amount in amounts if isinstance(amount, (int, float))]


def _slope(points: Points, confidence: float = 0.95, grain: float = 0.0) -> tuple[float, float | None, float | None]:
    """Return (slope, lower bound, upper bound)."""
    return slope([x for x, _y in points], [y for _x, y in points], confidence, grain)


def _trend(points: Points, resource: ResourceKind, process_count: int) -> str:
    """Classify a resource's trend as ``grows`` (a leak), ``fills up`` (slowing growth), or "".

    ``process_count`` is the number of processes that are tested for this resource.
    """
    # Over two rounds a filling cache can look linear; only a third round shows whether it levels off.
    if len(points) < 3 + (not resource.grain):
        return ""
    confidence = 1 - 2 * FALSE_ALARM_RATE / process_count
    low = _slope(points, confidence, resource.grain)[1]
    rises = low is not None and low > 0 and _rises_steadily(points, confidence, resource.grain)
    middle = (len(points) + 1) // 2
    early_slope, late_slope = _slope(points[:middle])[0], _slope(points[-middle:])[0]
    if late_slope >= MIN_LATE_SLOPE_RATIO * early_slope:
        return "grows" if rises else ""
    return "fills up" if rises or (early_slope > 0 and not resource.grain and _levels_off(points)) else ""


def _levels_off(points: Points) -> bool:
    """Return whether the curve of a filling cache fits significantly better than a line (an F test)."""
    freedom = len(points) - 3
    sizes = [size for _services, size in points]

    def unexplained(curve: list[float]) -> float:
        return 1 - statistics.correlation(curve, sizes) ** 2

    first_x, span = points[0][0], points[-1][0] - points[0][0]
    shares = [(services - first_x) / span for services, _size in points]
    curve_error = min(unexplained([math.exp(-speed * share) for share in shares]) for speed in DECAY_RATES)
    if freedom <= 0:
        return False
    critical_t = student_critical_value(2 * FALSE_ALARM_RATE, freedom)
    return (unexplained(shares) - curve_error) * freedom > critical_t**2 * curve_error


def _rises_steadily(points: Points, confidence: float, grain: float) -> bool:
    """Return whether the mean increase from one round to the next is significantly positive.

    This rules out a random walk, which can have a significant slope by chance.
    """
    slopes = [(y - previous_y) / (x - previous_x) for (previous_x, previous_y), (x, y) in pairwise(points)]
    mean = math.fsum(slopes) / len(slopes)
    if len(slopes) < 3:
        return mean > 0
    width = math.fsum(x - previous_x for (previous_x, _previous_y), (x, _y) in pairwise(points)) / len(slopes)
    spread = max(statistics.stdev(slopes, mean), grain / width / math.sqrt(12))
    return mean > student_critical_value(1 - confidence, len(slopes) - 1) * spread / math.sqrt(len(slopes))


def _largest_growth(rows: list[Held]) -> Figure | None:
    """Return the largest growth per service of any process, with its confidence bounds ``low`` and ``high``.

    ``low`` is positive only if a leak was detected. Growth that levels off is not a leak but could hide one, so it
    raises only ``high``. Return None if no process has a confidence interval, for example after a single round.
    """
    figures = [row.per_service for row in rows]
    lows = [low if row.grew else min(low, 0.0) for row in rows if (low := row.per_service.low) is not None]
    if not lows:
        return None
    highs = [figure.high for figure in figures if figure.high is not None]
    filling_processes = [row.process for row in rows if row.fills]
    return Figure(
        coverage=f"{filling_processes[0]} fills up" if filling_processes else ABSENT,
        value=max(0.0 if row.fills else require(row.per_service) for row in rows),
        unit=figures[0].unit,
        low=max(lows),
        high=max(highs) if len(highs) == len(figures) else None,
        n=min((figure.n for figure in figures if figure.n is not None), default=None),
    )


def _exact_per_service(count: float, services: int, unit: str) -> Figure:
    return number(count / services, unit, services, count / services, count / services)
