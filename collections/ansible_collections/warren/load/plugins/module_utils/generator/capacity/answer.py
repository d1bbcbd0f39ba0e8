# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Derive the result of a capacity search from the sizes it tried. Pure functions."""

from __future__ import annotations

import copy
import typing as t

from ...api.errors import TIMEOUT, facts_of
from ...judge.blame import Fact, failed_size, holding, is_of_test_bed
from ...records.figures import Figure
from ...records.measurements.capacity import CapacityResult, Growth, Prediction, SizeFailure, SizeRow, Trial
from ...records.record import ABSENT, NULL
from ...stats.growth import MIN_SIZES, GrowthCurve, is_telling
from ...stats.starvation import is_starved
from ...stats.summaries import number
from ...text.units import all_of, clock
from .search import GROWTH, format_load_size, format_spread, next_size

if t.TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

WARREN, GENERATOR, HOLLOW, CPU = "warren", "generator", "hollow-workers", "shared-cpu"
LIMITED_BY = {GENERATOR: "the generator", HOLLOW: "the hollow workers", CPU: "a shared CPU"}
# The ways in which a cluster can fail under load, with root causes listed before their symptoms.
CAUSES = (
    *("crash", "replies", "refusals", "unreachable", "creates", "heartbeats", "nodes", "duplicates", "containers"),
    *("memory", "scheduler", "calls"),
)
WORKER_CAUSES = ("heartbeats", "nodes", "containers")
FITTED: dict[str, Callable[[SizeRow], float | None]] = {
    "latency_p50": lambda row: row.latency_p50,
    "scheduler_time": lambda row: row.scheduler_time,
    "memory": lambda row: row.memory,
    "manager_node_memory": lambda row: row.manager_node_memory,
    "worker_node_memory": lambda row: row.worker_node_memory,
    "cpu": lambda row: row.cpu,
}
PREDICTED = ("memory", "cpu")
MEMORY = ("memory", "manager_node_memory", "worker_node_memory")


class Target(t.NamedTuple):
    """A quantity for which Warren's load testing guide sets a target, and the dimension and setting that raise it."""

    dimension: str
    setting: str
    count_of: Callable[[SizeRow], int]


TARGETS = {
    "nodes": Target("nodes", "warren_load_workers", lambda row: row.nodes),
    "services": Target("services", "warren_load_services", lambda row: row.services),
    "containers": Target("replicas", "warren_load_replicas", lambda row: row.containers),
}

_LATENESS = ("unreachable", "heartbeats", "nodes", "containers", "scheduler", "calls")


def failed_creates(failed: int, sent: int, errors: Mapping[str, int]) -> SizeFailure:
    """Describe failed creates by one of their errors. Prefer a refusal, because a busy host can cause a timeout."""
    error = min(errors, key=lambda text: TIMEOUT in facts_of(text), default="no reply")
    evidence = f"{failed} of {sent} creates failed: {error}"
    return SizeFailure(cause="creates", of=WARREN, evidence=evidence, timed_out=TIMEOUT in facts_of(error))


def is_excused(failure: SizeFailure, facts: Fact) -> bool:
    """Return whether ``facts`` take the blame for a failure off Warren."""
    is_late = failure.timed_out or failure.cause in _LATENESS
    errors = holding({Fact.LATE: is_late, Fact.WRONG_RESULT: failure.timed_out is False})
    return failure.of == WARREN and is_of_test_bed(failed_size(failure.cause), facts | errors)


def rank_failures(row: Trial) -> list[SizeFailure]:
    """Return the failures at one load size, with Warren's own failures first and causes before their symptoms.

    If a manager was starved of CPU, failures that starvation can cause are attributed to the host instead of Warren.
    """
    failures = sorted(row.failures, key=lambda failure: CAUSES.index(failure.cause))
    # The CPU wait is summed over all threads, so divide it by the number of cores that the manager used.
    wait_percent = (row.cpu_wait or 0.0) / max(1.0, (row.cpu or 0.0) / 100)
    if is_starved(wait_percent / 100):
        excuse = f", while a manager waited {wait_percent:.0f} % of the time for a CPU"
        failures = [
            SizeFailure(cause=failure.cause, of=CPU, evidence=failure.evidence + excuse)
            if is_excused(failure, Fact.STARVED)
            else failure
            for failure in failures
        ]
    return sorted(failures, key=lambda failure: failure.of != WARREN)


def mark_overloads(rows: Sequence[SizeRow]) -> list[SizeRow]:
    """Return copies of the rows, with ``after_overload`` set in each whose cluster had failed at a larger size."""
    marked, largest_failed = [copy.copy(row) for row in rows], 0
    for row in marked:
        if row.new_cluster:
            largest_failed = 0
        if row.size < largest_failed:
            row.after_overload = True
        elif row.failures:
            largest_failed = row.size
    return marked


def inconclusive_sizes(rows: Sequence[SizeRow]) -> list[int]:
    """Return the sizes that missed after an overload, smallest first. A new cluster might hold them."""
    return sorted(row.size for row in rows if row.failures and row.after_overload and not row.recovery)


def bracketing_rows(rows: Sequence[SizeRow]) -> tuple[SizeRow | None, SizeRow | None]:
    """Return ``(held_row, failed_row)``: the rows of the largest size that passed and of the smallest that failed.

    Each is None if there is no such size. Misses after an overload are ignored, and so are recovery checks.
    """
    search_rows = [row for row in rows if not row.recovery]
    failed_rows = (row for row in search_rows if row.failures and not row.after_overload)
    failed_row = min(failed_rows, key=lambda row: row.size, default=None)
    passed_rows = [
        row for row in search_rows if not row.failures and (failed_row is None or row.size < failed_row.size)
    ]
    return max(passed_rows, key=lambda row: row.size, default=None), failed_row


def following_size(search: CapacityResult) -> int | None:
    """Return the size to try after those that ``search`` has tried, or None if it is done."""
    held_row, _failed_row = bracketing_rows(search.sizes)
    return next_size(
        held_row.size if held_row else 0,
        min((row.size for row in search.sizes if row.failures and not row.recovery), default=None),
        search.min_size or 1,
        search.max_size or 1,
        search.required_sizes,
        factor=search.sizes[-1].next_step.factor or GROWTH,
    )


def why_hopeless(rows: Sequence[SizeRow]) -> str:
    """Return why a search must end after the last of ``rows``, or "" if it can go on."""
    failures = rank_failures(rows[-1])
    if any(failure.cause == "crash" for failure in failures):
        return failures[0].evidence
    if len(rows) > 1 and all(row.failures for row in rows) and failures[0].of != WARREN:
        return "halving the load did not help"
    return ""


def out_of_budget(budget: float) -> str:
    return f"the time budget of {clock(budget)} ran out"


def add_conclusions(search: CapacityResult) -> CapacityResult:
    """Return a copy of ``search`` with what follows from its sizes: capacity, bottleneck, summary and growth curves."""
    result = search | CapacityResult(sizes=mark_overloads(search.sizes))
    held_row, failed_row = bracketing_rows(result.sizes)
    failures = rank_failures(failed_row) if failed_row else []
    root_failure = failures[0] if failures else None
    fails_at = failed_row.size if failed_row and failures[0].of == WARREN else None
    holds_nothing = fails_at is not None and fails_at <= (search.min_size or 1)
    result |= CapacityResult(
        holds=held_row.size if held_row else 0 if holds_nothing else None,
        rate=held_row.rate if held_row else None,
        fails_at=fails_at,
        gave_out=root_failure.of if root_failure else None,
        cause=root_failure.cause if root_failure else None,
        evidence=[failure.evidence for failure in failures],
        summary=_summary(search.dimension, held_row, failed_row),
    )
    if missed := inconclusive_sizes(result.sizes):
        result.summary += f"; {all_of(list(map(str, missed)))} missed after that overload, which is inconclusive"
    result.bracket = _bracket(result, "1", lambda row: row.size)
    result.nodes, result.services, result.containers = (_capacity(name, result) for name in TARGETS)
    return result | _growth_and_prediction(search)


def _format_row(row: SizeRow, dimension: str) -> str:
    spread = format_spread(dimension, row.nodes, row.per_node or 0, row.containers)
    rate = f" at {row.rate:g} calls/s" if row.rate is not None and dimension != "rate" else ""
    return format_load_size(row.size, dimension) + spread + rate


def _summary(dimension: str, held_row: SizeRow | None, failed_row: SizeRow | None) -> str:
    held_text = _format_row(held_row, dimension) if held_row else ""
    if failed_row is None:
        return f"holds at least {held_text}; nothing failed" if held_row else "no size was measured"
    failure = rank_failures(failed_row)[0]
    failed_text = str(failed_row.size) if held_row else _format_row(failed_row, dimension)
    if failure.of == WARREN:
        return (
            f"{f'holds {held_text},' if held_row else 'holds no size that was tried, and'} "
            f"fails at {failed_text}: {failure.evidence}"
        )
    bound = f"holds at least {held_text}" if held_row else "Warren's limit is unknown"
    return f"{bound}; at {failed_text} the limit was {LIMITED_BY[failure.of]}, not Warren: {failure.evidence}"


def searched_target(dimension: str, *, has_global: bool) -> str | None:
    """Return the key of TARGETS for which a search finds the limit, if there is one.

    A global service has a container on every node, so the containers run out long before the services do.
    """
    if dimension == "services" and has_global:
        return "containers"
    return next((name for name, target in TARGETS.items() if target.dimension == dimension), None)


def _capacity(name: str, search: CapacityResult) -> Figure:
    """Return the cluster's capacity in nodes, services or containers, as a measurement that objectives can check."""
    dimension, setting, count_of = TARGETS[name]
    if name == searched_target(search.dimension, has_global=any(row.per_node for row in search.sizes)):
        return _bracket(search, name, count_of)
    held_row, _failed_row = bracketing_rows(search.sizes)
    capacity = Figure(value=count_of(held_row) if held_row else search.holds, unit=name)
    if search.dimension == dimension:
        return capacity | Figure(unjudged="global services are judged by their containers")
    if held_row and held_row.per_node and name == "containers":
        setting = TARGETS["services"].setting  # a global service has no replicas to raise
    if held_row:
        return capacity | Figure(capped=setting)
    is_bounded = search.bracket.value is not None  # the searched dimension then gives the verdict
    return Figure(value=None, unit=name, unjudged="no size held" if is_bounded else ABSENT)


def _bracket(search: CapacityResult, unit: str, count_of: Callable[[SizeRow], int]) -> Figure:
    """Return the bounds of the capacity, with the lower one as its value. None, if no size says anything of Warren."""
    held_row, failed_row = bracketing_rows(search.sizes)
    has_bounds = held_row or search.fails_at or inconclusive_sizes(search.sizes)
    low = count_of(held_row) if held_row else 0 if has_bounds else None
    bracket = Figure(value=low, unit=unit, low=low, high=None)
    if failed_row and search.fails_at:
        high = 0 if search.holds == 0 else count_of(failed_row) - 1
        return bracket | Figure(high=high, coverage=f"limited by {search.cause}")
    bracket.at_least = True
    if search.holds == search.max_size:
        bracket.coverage = f"the most that {search.capped_by or 'warren_load_capacity_max'} allows"
    return bracket


def fit_growth_curves(rows: Sequence[SizeRow]) -> dict[str, GrowthCurve]:
    """Return each metric's curve against load size, by name. Metrics with too few data points are skipped.

    Load sizes that failed are left out, because measurements of an overloaded cluster would distort the curve.
    """
    first_failure = next((index for index, row in enumerate(rows) if row.failures), len(rows))
    # Memory stays high for a while after an overload, so ignore later readings on the same cluster.
    with_telling_memory = [
        row for index, row in enumerate(rows) if (index < first_failure or row.new_cluster) and not row.unpacking
    ]
    curves = {}
    for name, figure_of in FITTED.items():
        held = (row for row in (with_telling_memory if name in MEMORY else rows) if not (row.failures or row.recovery))
        points = [(row.size, value) for row in held if (value := figure_of(row)) and value > 0]
        if len({size for size, _value in points}) >= MIN_SIZES:
            curves[name] = GrowthCurve([size for size, _value in points], [value for _size, value in points])
    return curves


def _growth_and_prediction(search: CapacityResult) -> CapacityResult:
    curves, size = fit_growth_curves(search.sizes), search.predict
    growth = {
        name: Growth(exponent=_interval(curve.exponent, "1"), superlinear=curve.superlinear)
        for name, curve in curves.items()
    }
    if not size:
        return CapacityResult(growth=growth, prediction=NULL)
    passed_sizes = [row.size for row in search.sizes if not row.failures]
    prediction = Prediction(
        size=size,
        extrapolated=not (passed_sizes and min(passed_sizes) <= size <= max(passed_sizes)),
        memory=_predicted(curves["memory"], size, "MB") if "memory" in curves else NULL,
        cpu=_predicted(curves["cpu"], size, "%") if "cpu" in curves else NULL,
    )
    if curve := curves.get("manager_node_memory"):
        prediction.manager_node_memory = _predicted(curve, size, "MB")
    if curve := curves.get("worker_node_memory"):
        prediction.worker_node_memory = _predicted(curve, size, "MB")
    return CapacityResult(growth=growth, prediction=prediction)


def _predicted(curve: GrowthCurve, size: int, unit: str) -> Figure:
    estimate = curve.at(size)
    return _interval(estimate, unit) if is_telling(*estimate[1:]) else number(None, unit)


def _interval(estimate: tuple[float, float, float], unit: str) -> Figure:
    value, low, high = estimate
    return number(value, unit, low=low, high=high)
