# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read a run's profiles: the usage by stack, and the calls served while profiling."""

from __future__ import annotations

import collections
import dataclasses
import re
import statistics
import typing as t
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from ....module_utils.generator.engine.recording import WRONG_REPLY_PREFIX
from ....module_utils.records.measurements.calls import LatencyResult, ThroughputResult
from ....module_utils.records.measurements.profiles import Capture
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.text import untrusted
from ...profiles.analysis import OBSERVER_FUNCTIONS
from ...profiles.earlier_captures import FILE
from ...profiles.pprof import reading, views
from ...profiles.pprof.profile import Frame
from ...results.loader import load
from ...results.model import Results, program_of
from ...results.results_error import ResultsError
from ...results.stored_files import MAX_NAME_LENGTH, PastLimitError, Table

CPU, ALLOCATIONS, HEAP = "CPU", "allocations", "heap"
WAITING = "waiting"  # the time that goroutine dumps show
PROCESSES = {"manager": "managers", "worker": "workers"}
MIN_OVERLAP_SECONDS = 10.0  # a CPU profile must overlap the latency step this long, or for half the step if less

Period = tuple[float, float]  # in Unix time
Stack = tuple[Frame, ...]  # the outermost call first

_MONITORING = re.compile(OBSERVER_FUNCTIONS)
# A sample file without a "method" column is identified by a column that only that kind of file has.
_METHOD_BY_COLUMN = {"attempts": "CreateService", "service_id": "DeleteService"}
_MOST_METHODS = 1000
_MOST_WARM_UP_CALLS = 1_000_000


@dataclasses.dataclass(frozen=True)
class ProfileUsage:
    """The CPU time (ns) or allocations (bytes) of all managers or all workers in one run.

    ``period`` is the number of nanoseconds or bytes that one sample represents. ``timed`` has the API methods whose
    latency or throughput the run measured.
    """

    stacks: dict[Stack, float]
    period: float
    processes: int
    seconds: float
    calls: dict[str, float]
    misses_latency: bool
    timed: frozenset[str]


class _ProcessUsage(t.NamedTuple):
    """The usage of one process between two Unix times."""

    stacks: dict[Stack, float]
    period: float
    began: float
    ended: float


def read_usage(folder: Path, *, heap: bool = False) -> tuple[dict[tuple[str, str], ProfileUsage], list[str]]:
    """Read a run's profiles. Return (usage by key such as ("CPU", "managers"), reasons for missing profiles).

    The memory in use is read only if ``heap`` is true.
    """
    try:
        document = load(folder / "results.json", masked=False)
    except ResultsError:
        return {}, ["results.json is missing or damaged"]
    if program_of(document).get("simulator"):
        return {}, ["the simulator has no profiles"]
    rows_by_kind: dict[str, dict[str, list[Capture]]] = {}
    for row in document["measurements"].profiles.captures:
        if row.kind in PROCESSES:
            rows_by_kind.setdefault(PROCESSES[row.kind], {}).setdefault(row.process, []).append(row)
    if not rows_by_kind:
        return {}, ["no profiles were taken (-e profile=true takes them)"]
    readers = [(CPU, _cpu), (ALLOCATIONS, _allocations)]
    if heap:
        readers.append((HEAP, _heap))
    usages, periods, problems = {}, {}, []
    for processes, by_name in rows_by_kind.items():
        for kind, reader in readers:
            has_cpu_profile = any(row.profile == "cpu" for process_rows in by_name.values() for row in process_rows)
            if (kind, processes) == (CPU, "workers") and not has_cpu_profile:
                continue  # expected in large clusters and in release 0.2
            try:
                captures = [reader(folder / "profiles", process_rows) for process_rows in by_name.values()]
                usages[kind, processes] = _combine(captures, document)
                if processes == "managers" and kind != HEAP:
                    periods[kind, processes] = _period(captures)
            except _UnusableError as error:
                problems.append(str(error))
    try:
        counts = _count_calls(answered_calls(folder, document["measurements"]), periods.values())
    except PastLimitError as error:
        return {}, [error.problem]
    except ValueError as error:
        return {}, [str(error)]
    for key, period in periods.items():
        usages[key] = dataclasses.replace(usages[key], calls=counts[period])
    return usages, problems


class _UnusableError(Exception):
    """Raised if a process's profiles cannot be used. The message gives the reason, for use inside a sentence."""


def _cpu(folder: Path, rows: Sequence[Capture]) -> _ProcessUsage:
    row = _row(rows, "load", "cpu")
    stacks, period = _stacks(folder, row, "cpu")
    return _ProcessUsage(stacks, period, row.began, row.began + row.seconds)


def _heap(folder: Path, rows: Sequence[Capture]) -> _ProcessUsage:
    """Return the memory in use under load. It is not a rate, so it gets a span of one second."""
    return _ProcessUsage(*_stacks(folder, _row(rows, "load", "heap"), "inuse_space"), 0.0, 1.0)


def _allocations(folder: Path, rows: Sequence[Capture]) -> _ProcessUsage:
    """Return the allocations during the run. The baseline is subtracted, because Go's counts are cumulative."""
    final = _row(rows, "after", "allocs")
    if final.from_start:  # a side-by-side round has a new manager, and needs no baseline
        began = _row(rows, "load", "cpu").began
        return _ProcessUsage(*_stacks(folder, final, "alloc_space"), began, final.began)
    baseline = _row(rows, "baseline", "allocs")
    if baseline.pid != final.pid:
        raise _UnusableError(f"{baseline.process} was restarted, so its allocations are unknown")
    before, _period = _stacks(folder, baseline, "alloc_space")
    after, period = _stacks(folder, final, "alloc_space")
    stacks = {stack: value - before.get(stack, 0) for stack, value in after.items() if value > before.get(stack, 0)}
    return _ProcessUsage(stacks, period, baseline.began, final.began)


def _row(rows: Sequence[Capture], moment: str, profile: str) -> Capture:
    for row in rows:
        if (row.moment, row.profile) == (moment, profile) and FILE.fullmatch(row.file):
            return row
    raise _UnusableError(f"{rows[0].process} has no {moment} {profile} profile")


def _stacks(folder: Path, row: Capture, sample_type: str) -> tuple[dict[Stack, float], float]:
    try:
        return read_stacks(folder / row.file, sample_type)
    except ValueError as error:
        is_past_limit = isinstance(error.__cause__, untrusted.TooLarge)
        reason = str(error).rstrip(".") if is_past_limit else f"profiles/{row.file} is missing or damaged"
        raise _UnusableError(reason) from error


def read_stacks(path: Path, sample_type: str) -> tuple[dict[Stack, float], float]:
    """Return (values by stack, sampling period) of a profile. Raises ValueError.

    The overhead of profiling and of scraping metrics is excluded.
    """
    profile = reading.read(path)
    column = profile.column(sample_type)
    stacks: dict[Stack, float] = collections.defaultdict(float)
    for sample in profile.samples:
        if sample.values[column] > 0:
            stacks[views.frames(sample)[::-1]] += sample.values[column]
    monitoring = set(filter(_MONITORING.search, {frame.function for stack in stacks for frame in stack}))
    workload = {
        stack: value for stack, value in stacks.items() if monitoring.isdisjoint(frame.function for frame in stack)
    }
    return workload, max(1, profile.period)


def _period(captures: Sequence[_ProcessUsage]) -> Period:
    return statistics.fmean(row.began for row in captures), statistics.fmean(row.ended for row in captures)


def _count_calls(calls: Iterable[tuple[str, float]], periods: Iterable[Period]) -> dict[Period, dict[str, float]]:
    """Return the number of calls in each period, by API method."""
    counts: dict[Period, dict[str, float]] = {period: {} for period in periods}
    for method, time in calls:
        for (began, ended), by_method in counts.items():
            by_method[method] = by_method.get(method, 0) + (began <= time <= ended)
            if len(by_method) > _MOST_METHODS:
                raise ValueError(f"samples/ has calls of more than {_MOST_METHODS} methods")
    return counts


def _combine(captures: Sequence[_ProcessUsage], document: Results) -> ProfileUsage:
    began, ended = _period(captures)
    if not 0 < ended - began < float("inf"):
        raise _UnusableError("the list of profiles in results.json is damaged")
    stacks: dict[Stack, float] = collections.defaultdict(float)
    for capture in captures:
        for stack, value in capture.stacks.items():
            stacks[stack] += value
    latency, throughput = document["measurements"].latency, document["measurements"].throughput
    step_began, step_ended = latency.started, latency.ended
    return ProfileUsage(
        stacks=dict(stacks),
        period=max(capture.period for capture in captures),
        processes=len(captures),
        seconds=ended - began,
        calls={},
        misses_latency=step_began is not None
        and step_ended is not None
        and min(ended, step_ended) - max(began, step_began) < min(MIN_OVERLAP_SECONDS, (step_ended - step_began) / 2),
        timed=frozenset((*latency.mix, *throughput.mix)),
    )


def answered_calls(folder: Path, measurements: Measurements) -> Iterator[tuple[str, float]]:
    """Yield (API method, Unix time of the reply) for each answered call. Wrong replies count too.

    Raises ValueError if a sample file is damaged, which is a PastLimitError if it is past a limit.
    """
    for path in sorted(folder.glob("samples/*-samples.csv.gz")):
        table, damage = Table(path), f"samples/{path.name} is damaged"
        if table.is_damaged:
            raise ValueError(damage)
        try:
            yield from _sampled_calls(table)
        except ValueError as error:
            raise ValueError(damage) from error
    for step in (measurements.latency, measurements.throughput):
        yield from _warm_up_calls(step)


def _sampled_calls(table: Table) -> Iterator[tuple[str, float]]:
    default_method = next((method for column, method in _METHOD_BY_COLUMN.items() if column in table.header), "")
    if {"origin_unix_s", "done_s"}.issubset(table.header):
        for method, origin, done, error in table.rows("method", "origin_unix_s", "done_s", "error"):
            is_named = 0 < len(method or default_method) <= MAX_NAME_LENGTH
            if is_named and done and (not error or error.startswith(WRONG_REPLY_PREFIX)):
                yield method or default_method, float(origin) + float(done)


def _warm_up_calls(step: LatencyResult | ThroughputResult) -> Iterator[tuple[str, float]]:
    """Yield (method, estimated Unix time) for each warm-up call of a step.

    Warm-up calls are not sampled. They are assumed to be evenly spaced just before the step, with the same mix of
    methods.
    """
    calls, seconds, started = step.warm_up.calls, step.warm_up.seconds, step.started
    total_weight = sum(step.mix.values())
    if calls is None or seconds is None or started is None or not total_weight:
        return
    calls = min(calls, _MOST_WARM_UP_CALLS)
    counts = {method: round(calls * weight / total_weight) for method, weight in step.mix.items()}
    for method, count in counts.items():
        yield from ((method, started - seconds * (index + 1) / count) for index in range(count))
