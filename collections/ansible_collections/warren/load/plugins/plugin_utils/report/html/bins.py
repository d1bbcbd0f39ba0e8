# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The time axis of a run's charts, and series that are reduced to its bins as they are read.

Times are seconds since the run began. A point outside the axis is dropped.
"""

from __future__ import annotations

import collections
import dataclasses
import math
from collections.abc import Iterable

from ....module_utils.records.limits import DAY, MAX_RUN_DAYS

Points = list[tuple[float, float]]
Curve = list[float | None]

MAX_TIME_BINS = 300
MAX_CURVE_POINTS = 1500  # of a curve that has finer times than the bins
LONGEST_RUN = float(MAX_RUN_DAYS * DAY)  # in seconds; timestamps further than this into a run are treated as corrupt
OUTSIDE = -1  # in place of a bin's index


class TimeAxis:
    def __init__(self, end: float) -> None:
        self.end = end
        narrowest = end / MAX_TIME_BINS
        self.width = next((size for size in (1, 2, 5, 10, 15, 30) if size >= narrowest), 60 * math.ceil(narrowest / 60))
        self.centers = [(index + 0.5) * self.width for index in range(math.ceil(end / self.width))]
        self.tick = max(0.01, end / MAX_CURVE_POINTS)


class Peaks:
    """The largest value in each bin."""

    def __init__(self, axis: TimeAxis) -> None:
        self._axis = axis
        self._peaks: dict[int, float] = {}
        self.last_time: float | None = None

    def add(self, time: float, value: float) -> None:
        self.last_time = time
        if 0 <= time < self._axis.end:
            index = int(time) // self._axis.width
            if value > self._peaks.get(index, -math.inf):
                self._peaks[index] = value

    def curve(self, scale: float = 1.0, cap: float = math.inf) -> Curve:
        """Return the peaks times ``scale``, capped at ``cap``. An empty bin has None."""
        peaks = map(self._peaks.get, range(len(self._axis.centers)))
        return [None if peak is None else min(peak * scale, cap) for peak in peaks]


class Rate:
    """A counter's rate per second, at the middle of each interval. A restart resets the counter, and has no rate."""

    def __init__(self, axis: TimeAxis) -> None:
        self.peaks = Peaks(axis)
        self.last: tuple[float, float] | None = None

    def add(self, time: float, value: float) -> None:
        if self.last:
            earlier_time, earlier = self.last
            if time > earlier_time and value >= earlier:
                self.peaks.add((earlier_time + time) / 2, (value - earlier) / (time - earlier_time))
        self.last = time, value


class Gauge:
    """A value that is sampled only when it changes, and so holds until the next point. NaN begins a gap."""

    def __init__(self, axis: TimeAxis) -> None:
        self.peaks = Peaks(axis)
        self._axis = axis
        self._last = (0.0, math.nan)

    def add(self, time: float, value: float) -> None:
        since, held = self._last
        self._last = time, value
        if not math.isnan(held):
            width = self._axis.width
            self.peaks.add(since, held)
            if since // width != time // width:
                for index in range(max(0, math.ceil(since / width)), math.ceil(min(time, self._axis.end) / width)):
                    self.peaks.add(index * width, held)


class Change:
    """A value's change since its first point in a period."""

    def __init__(self, axis: TimeAxis, period: tuple[float, float]) -> None:
        self.peaks = Peaks(axis)
        self._since, self._until = period
        self._first: float | None = None

    def add(self, time: float, value: float) -> None:
        if self._since <= time <= self._until:
            if self._first is None:
                self._first = value
            self.peaks.add(time, value - self._first)


class Mean:
    """The mean of a histogram's observations between two scrapes, each of which gives their sum and their count."""

    def __init__(self, axis: TimeAxis) -> None:
        self.peaks = Peaks(axis)
        self._sum = self._count = self._scraped = (math.nan, math.nan)

    def add_sum(self, time: float, value: float) -> None:
        self._sum = time, value
        self._join()

    def add_count(self, time: float, value: float) -> None:
        self._count = time, value
        self._join()

    def _join(self) -> None:
        (time, total), (count_time, count), (earlier_total, earlier_count) = self._sum, self._count, self._scraped
        if time == count_time:
            if count > earlier_count and total >= earlier_total:
                self.peaks.add(time, (total - earlier_total) / (count - earlier_count))
            self._scraped = total, count


@dataclasses.dataclass
class Occurrences:
    """How often something happened within the axis, and when it first and last did."""

    count: int = 0
    first: float = math.inf
    last: float = -math.inf

    def add(self, time: float) -> None:
        self.count += 1
        if time < self.first:  # faster than min() for millions of calls
            self.first = time
        if time > self.last:
            self.last = time


class CallBins:
    """The response times of calls in ms, counted by the bin of their planned send time."""

    def __init__(self, axis: TimeAxis) -> None:
        self._axis = axis
        self._bins: dict[int, dict[float, int]] = collections.defaultdict(dict)
        self.sent = Occurrences()

    @classmethod
    def merged(cls, axis: TimeAxis, parts: Iterable[CallBins]) -> CallBins:
        whole = cls(axis)
        for part in parts:
            first, last = min(whole.sent.first, part.sent.first), max(whole.sent.last, part.sent.last)
            whole.sent = Occurrences(whole.sent.count + part.sent.count, first, last)
            for index, counts in part._bins.items():
                whole._bins[index] = _total((whole._bins[index], counts)) if whole._bins[index] else counts
        return whole

    def add(self, time: float, took: float) -> None:
        if 0 <= time < self._axis.end:
            counts = self._bins[int(time) // self._axis.width]
            self.sent.add(time)
        else:
            counts = self._bins[OUTSIDE]
        counts[took] = counts.get(took, 0) + 1

    def by_bin(self) -> list[dict[float, int]]:
        return [self._bins.get(index, {}) for index in range(len(self._axis.centers))]

    def total(self) -> dict[float, int]:
        """Return the counts of all calls, also of those outside the axis."""
        return _total(self._bins.values())


def _total(parts: Iterable[dict[float, int]]) -> dict[float, int]:
    total = collections.Counter[float]()
    for counts in parts:
        total.update(counts)
    return total
