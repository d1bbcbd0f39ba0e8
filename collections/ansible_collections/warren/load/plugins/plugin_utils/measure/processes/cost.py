# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute ``measurements.cost``: the managers' CPU time and allocated bytes per measured call.

Each cost is the increase of a manager's counter during the load, divided by the number of
calls answered in the same period. It includes the managers' background work.
"""

from __future__ import annotations

import contextlib
import itertools
import statistics
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from ....module_utils.generator.engine.answers import Answers
from ....module_utils.node.sampler import counters
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.calls import LatencyResult
from ....module_utils.records.measurements.processes import ProcessRow
from ....module_utils.records.measurements.resources import Cost
from ....module_utils.stats.summaries import number

Span = tuple[float, float]

# The minimum number of calls between two counter readings. It keeps the error from calls in flight to about 1 %.
MIN_CALLS = 100
MAX_GAP_INTERVALS = 2.5  # maximum unsampled time at the start or end of the load, in sampling intervals


class CostUnavailableError(Exception):
    """Raised if a per-call cost cannot be computed. The message gives the reason."""


class _Counter(NamedTuple):
    """A counter of the managers. ``factor`` converts it to the ``unit`` of its cost."""

    label: str
    series_of: Callable[[ProcessRow], str]
    unit: str
    factor: float


_CPU = _Counter("CPU time", lambda manager: manager.counters.cpu, "ms", 1e3)
_ALLOCATED = _Counter("allocation counter", lambda manager: manager.counters.allocated, "KB", 1 / 1024)


def cost_per_call(
    steps: Sequence[LatencyResult], managers: Sequence[ProcessRow], expected: int, uncertainties: Mapping[str, float]
) -> Cost:
    """Return the managers' CPU time and allocated bytes per call over all steps. It is empty without recorded replies.

    ``managers`` has one row of sampler data per manager, and ``expected`` is the number of managers in the cluster.
    ``uncertainties`` are those of the hosts' clocks. A metric that cannot be computed has the value None, and the
    reason is stored in ``unknown``. ``manager_cpu`` is the same CPU time in percent of a core.
    """
    # No replies are recorded if no calls were made, the step was killed, or an older release wrote the results.
    if not any("answers" in step for step in steps):
        return Cost()
    unknown_reasons = {}

    def figure(name: str, counter: _Counter) -> Figure:
        try:
            if len(managers) < max(1, expected):
                raise CostUnavailableError(
                    f"{len(managers)} of {expected} managers were sampled" if managers else "nothing was sampled"
                )
            value, calls = _per_call(_answers(steps), managers, counter, uncertainties)
        except CostUnavailableError as error:
            unknown_reasons[name] = str(error)
            return number(None, counter.unit, 0)
        return number(counter.factor * value, counter.unit, round(calls))

    cost = Cost(cpu_per_call=figure("cpu_per_call", _CPU), allocated_per_call=figure("allocated_per_call", _ALLOCATED))
    if per_call := cost.cpu_per_call.value:
        step_answers = _answers(steps)
        windows = _windows(step_answers)
        calls = sum(step.between(*window) for step in step_answers for window in windows)
        cost.manager_cpu = number(per_call * calls / sum(end - start for start, end in windows) / 10, "%")
    cost.unknown = unknown_reasons
    return cost


def _answers(steps: Sequence[LatencyResult]) -> list[Answers]:
    with contextlib.suppress(ValueError):
        answers = [Answers(step.answers) for step in steps if step.answers]
        if len(answers) == len(steps):
            return answers
    raise CostUnavailableError("a step did not record when its calls were answered")


def _per_call(
    steps: Sequence[Answers], managers: Sequence[ProcessRow], counter: _Counter, uncertainties: Mapping[str, float]
) -> tuple[float, float]:
    """Return (increase of a counter per call, number of calls that this is based on).

    The increase is summed over all managers. The number of calls is the smallest for any manager.
    """
    windows = _windows(steps)
    # Weight each period by its total calls. The count between two readings would vary with the sampler's timing.
    weights = [sum(step.between(*window) for step in steps) for window in windows]
    total, call_counts = 0.0, []
    for manager in managers:
        series_list, margin = _readings(manager, counter, uncertainties)
        calls = 0.0
        for (start, end), weight in zip(windows, weights, strict=True):
            (first_time, before), (last_time, after) = _first_and_last_reading(
                series_list, (start + margin, end - margin), manager.name, counter.label
            )
            window_calls = sum(step.between(first_time, last_time) for step in steps)
            if window_calls < MIN_CALLS:
                raise CostUnavailableError(
                    f"fewer than {MIN_CALLS} calls were answered between two readings of the {counter.label}"
                )
            total += (after - before) / window_calls * weight / sum(weights)
            calls += window_calls
        call_counts.append(calls)
    if total <= 0:
        raise CostUnavailableError(f"the {counter.label} did not advance")
    return total, min(call_counts)


def _windows(steps: Sequence[Answers]) -> list[Span]:
    """Return the periods in which calls were sent. Overlapping steps are merged, so that no cost is counted twice."""
    windows: list[Span] = []
    for start, end in sorted((step.start, step.end) for step in steps):
        merged_start, merged_end = windows.pop() if windows and start < windows[-1][1] else (start, end)
        windows.append((merged_start, max(merged_end, end)))
    return windows


def _readings(
    manager: ProcessRow, counter: _Counter, uncertainties: Mapping[str, float]
) -> tuple[list[list[Span]], float]:
    """Return (a counter's readings, uncertainty of their timestamps in seconds).

    The readings are split into a new list at each process restart.
    """
    try:
        series_list = counters.decode(counter.series_of(manager))
    except ValueError:
        series_list = []
    if not series_list:
        raise CostUnavailableError(f"the {counter.label} of {manager.name} could not be read")
    if manager.host not in uncertainties:
        raise CostUnavailableError(f"the clock of {manager.host} was not compared with the generator's")
    return series_list, uncertainties[manager.host]


def _first_and_last_reading(
    series_list: Sequence[Sequence[Span]], window: Span, manager_name: str, counter_label: str
) -> tuple[Span, Span]:
    """Return the first and last counter reading within a time window.

    Raises CostUnavailableError if the readings do not cover the window, or if the process restarted during it.
    """
    start, end = window
    in_window = [
        points for series in series_list if (points := [reading for reading in series if start <= reading[0] <= end])
    ]
    if len(in_window) > 1:
        raise CostUnavailableError(f"{manager_name} was restarted during the calls")
    if not in_window or len(in_window[0]) < 2:
        raise CostUnavailableError(f"the {counter_label} of {manager_name} was not read twice during the calls")
    first, last = in_window[0][0], in_window[0][-1]
    usual_interval = statistics.median(
        current[0] - previous[0] for series in series_list for previous, current in itertools.pairwise(series)
    )
    if max(first[0] - start, end - last[0]) > MAX_GAP_INTERVALS * usual_interval:
        raise CostUnavailableError(f"the {counter_label} of {manager_name} was read during only a part of the calls")
    return first, last
