# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a function can be the cause of a change.

It can if what it gained would by itself move the measurement by at least MIN_PART of the change. For the time of a
call, the gain must lie in that call, and be at most MAX_PART of the change. The same goes for a saving and an
improvement.
"""

from __future__ import annotations

import re
import statistics
from collections.abc import Sequence

from ....module_utils.text.units import convert
from ...measure.measures import Measure
from ..changes import Change
from .profile_gains import Gain
from .profile_usage import ALLOCATIONS, CPU, HEAP, WAITING

# A true cause may show only half of a loss: traced calls find warm caches, and the garbage collector has its own cost.
MIN_PART = 1 / 3
MAX_PART = 2  # the timed calls cannot have done work that takes much longer than they lost
# The measures that add up what a profile samples, with the kind of that profile and its processes.
_TOTALS = {
    "manager-cpu": (CPU, "managers"),
    "cpu-per-call": (CPU, "managers"),
    "worker-cpu": (CPU, "workers"),
    "allocated-per-call": (ALLOCATIONS, "managers"),
    "manager-memory": (HEAP, "managers"),
    "worker-memory": (HEAP, "workers"),
}
_PERCENTILE = re.compile(r"-p(9\d)")
_SLOWEST_CALL = "slowest-call"
_API_LATENCY = "api-latency-"


def causes(change: Change, gains: Sequence[Gain]) -> list[Gain]:
    """Return the gains that can account for a change, in their given order."""
    return [gain for gain in gains if _explained_part(change, gain) >= MIN_PART]


def profile_kind(measure: Measure) -> str | None:
    """Return the kind of profile in which a cause would show, or None if there is none, as for a count of errors."""
    if measure.id in _TOTALS:
        return _TOTALS[measure.id][0]
    return None if _milliseconds(1, measure) is None else CPU


def needs_heap(changes: Sequence[Change]) -> bool:
    return any(profile_kind(change.measure) == HEAP for change in changes)


def _explained_part(change: Change, gain: Gain) -> float:
    """Return the fraction of a change that a gain can account for."""
    measure = change.measure
    low, high = sorted(statistics.median(side) for side in (change.base, change.new))
    if low == high:  # only a few runs moved
        low, high = sorted(statistics.fmean(side) for side in (change.base, change.new))
    if low == high:
        return 0.0
    if measure.id in _TOTALS:
        return _part_of_total(measure, gain, low, high)
    times = [time for value in (low, high) if (time := _milliseconds(value, measure)) is not None]
    if len(times) < 2:
        return 0.0
    if gain.kind not in (CPU, WAITING):
        return 0.0
    difference = max(times) - min(times)
    if not _times_calls(measure):  # any work can delay a task, by the time that it takes meanwhile
        return gain.ms_per_second * max(times) / 1e3 / difference
    if not _is_in_call(measure, gain) or gain.ms_per_call > MAX_PART * difference:
        return 0.0
    return _added_to_call(measure, gain) / difference


def _part_of_total(measure: Measure, gain: Gain, low: float, high: float) -> float:
    if (gain.kind, gain.process) != _TOTALS[measure.id]:
        return 0.0
    if gain.kind == HEAP:  # the heap is only a part of the resident memory, so their shares do not compare
        return gain.held / 2**20 / (high - low)
    return gain.share * statistics.fmean((low, high)) / (high - low)


def _milliseconds(value: float, measure: Measure) -> float | None:
    """Return a time in ms, or for a rate the ms from one call to the next. Return None for any other unit."""
    if rate := convert(value, measure.unit, "1/s"):
        return 1e3 / rate
    return convert(value, measure.unit, "ms")


def _times_calls(measure: Measure) -> bool:
    """Return whether a measure times calls. Tasks such as a rollout are timed in seconds, and calls are not."""
    return measure.unit != "s"


def _added_to_call(measure: Measure, gain: Gain) -> float:
    """Return the most ms that a gain can add to the measured call."""
    affected = _affected_calls(measure)
    if affected == 1:
        return gain.ms_per_call
    # A trace has more calls than a round, so a stall that a timer causes adds less to their mean.
    return max(gain.ms_per_call / affected, gain.ms_in_one_call)


def _is_in_call(measure: Measure, gain: Gain) -> bool:
    """Return whether the gain lies in the calls that a measure times."""
    if gain.method is None:
        return False
    if gain.method == measure.rpc:
        return True
    if measure.rpc:
        return gain.timed and measure.id.startswith(_API_LATENCY)
    return gain.timed


def _affected_calls(measure: Measure) -> float:
    """Return the fraction of calls on which a gain may fall. A p99 moves if only one call in 100 gets slower."""
    if measure.id == _SLOWEST_CALL:
        return 0.01
    percentile = _PERCENTILE.search(measure.id)
    return 1 - int(percentile[1]) / 100 if percentile else 1.0
