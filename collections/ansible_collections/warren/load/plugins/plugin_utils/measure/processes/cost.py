# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute ``measurements.cost``: the managers' CPU time and allocated bytes per measured call.

Each cost is the increase of a manager's counter during the load, divided by the number of
calls answered in the same period. It includes the managers' background work.
"""

from __future__ import annotations

import itertools
import statistics
from collections.abc import Mapping, Sequence

from ....module_utils.generator.engine.answers import Answers
from ....module_utils.node.sampler import counters
from ....module_utils.records.measurement import text_at, value_at
from ....module_utils.records.measurements.calls import ReplyTimeline
from ....module_utils.records.shapes import load
from ....module_utils.stats.summaries import number
from ...results.model import Measurements

Span = tuple[float, float]

# Maps each metric to (sampler counter, counter name for messages, unit, factor that converts the counter to the unit).
FIGURES = {
    "cpu_per_call": ("cpu", "CPU time", "ms", 1e3),
    "allocated_per_call": ("allocated", "allocation counter", "KB", 1 / 1024),
}
# The minimum number of calls between two counter readings. It keeps the error from calls in flight to about 1 %.
MIN_CALLS = 100
MAX_GAP_INTERVALS = 2.5  # maximum unsampled time at the start or end of the load, in sampling intervals


class CostUnavailableError(Exception):
    """Raised if a per-call cost cannot be computed. The message gives the reason."""


def cost_per_call(
    steps: Sequence[Measurements], managers: Sequence[Measurements], expected: int, uncertainties: Mapping[str, float]
) -> Measurements:
    """Return the managers' CPU time and allocated bytes per call over all steps, or {} if no step recorded its replies.

    ``managers`` has one row of sampler data per manager, and ``expected`` is the number of managers in the cluster.
    ``uncertainties`` are those of the hosts' clocks. A metric that cannot be computed has the value None, and the
    reason is stored under the key ``unknown``. ``manager_cpu`` is the same CPU time in percent of a core.
    """
    # No replies are recorded if no calls were made, the step was killed, or an older release wrote the results.
    if not any("answers" in step for step in steps):
        return {}
    raw_answers = [step.get("answers") for step in steps]
    costs: Measurements = {}
    unknown_reasons = {}
    for name, (counter, label, unit, factor) in FIGURES.items():
        try:
            if len(managers) < max(1, expected):
                raise CostUnavailableError(
                    f"{len(managers)} of {expected} managers were sampled" if managers else "nothing was sampled"
                )
            value, calls = _per_call(_answers(raw_answers), managers, counter, label, uncertainties)
            costs[name] = number(factor * value, unit, round(calls))
        except CostUnavailableError as error:
            costs[name], unknown_reasons[name] = number(None, unit, 0), str(error)
    if per_call := value_at(costs, "cpu_per_call"):
        step_answers = _answers(raw_answers)
        windows = _windows(step_answers)
        calls = sum(step.between(*window) for step in step_answers for window in windows)
        costs["manager_cpu"] = number(per_call * calls / sum(end - start for start, end in windows) / 10, "%")
    return costs | {"unknown": unknown_reasons}


def _answers(raw_answers: Sequence[object]) -> list[Answers]:
    try:
        return [Answers(load(ReplyTimeline, answers)) for answers in raw_answers]
    except (KeyError, TypeError, ValueError):
        raise CostUnavailableError("a step did not record when its calls were answered") from None


def _per_call(
    steps: Sequence[Answers],
    managers: Sequence[Measurements],
    counter: str,
    counter_label: str,
    uncertainties: Mapping[str, float],
) -> tuple[float, float]:
    """Return (increase of a counter per call, number of calls that this is based on).

    The increase is summed over all managers. The number of calls is the smallest for any manager.
    """
    windows = _windows(steps)
    # Weight each period by its total calls. The count between two readings would vary with the sampler's timing.
    weights = [sum(step.between(*window) for step in steps) for window in windows]
    total, call_counts = 0.0, []
    for manager in managers:
        series_list, margin = _readings(manager, counter, counter_label, uncertainties)
        calls = 0.0
        for (start, end), weight in zip(windows, weights, strict=True):
            (first_time, before), (last_time, after) = _first_and_last_reading(
                series_list, (start + margin, end - margin), text_at(manager, "name"), counter_label
            )
            window_calls = sum(step.between(first_time, last_time) for step in steps)
            if window_calls < MIN_CALLS:
                raise CostUnavailableError(
                    f"fewer than {MIN_CALLS} calls were answered between two readings of the {counter_label}"
                )
            total += (after - before) / window_calls * weight / sum(weights)
            calls += window_calls
        call_counts.append(calls)
    if total <= 0:
        raise CostUnavailableError(f"the {counter_label} did not advance")
    return total, min(call_counts)


def _windows(steps: Sequence[Answers]) -> list[Span]:
    """Return the periods in which calls were sent. Overlapping steps are merged, so that no cost is counted twice."""
    windows: list[Span] = []
    for start, end in sorted((step.start, step.end) for step in steps):
        merged_start, merged_end = windows.pop() if windows and start < windows[-1][1] else (start, end)
        windows.append((merged_start, max(merged_end, end)))
    return windows


def _readings(
    manager: Measurements, counter: str, counter_label: str, uncertainties: Mapping[str, float]
) -> tuple[list[list[Span]], float]:
    """Return (a counter's readings, uncertainty of their timestamps in seconds).

    The readings are split into a new list at each process restart.
    """
    try:
        series_list = counters.decode(text_at(manager, f"counters.{counter}"))
    except ValueError:
        series_list = []
    if not series_list:
        raise CostUnavailableError(f"the {counter_label} of {manager['name']} could not be read")
    if manager["host"] not in uncertainties:
        raise CostUnavailableError(f"the clock of {manager['host']} was not compared with the generator's")
    return series_list, uncertainties[text_at(manager, "host")]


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
