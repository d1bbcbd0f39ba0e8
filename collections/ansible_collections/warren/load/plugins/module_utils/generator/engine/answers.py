# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A compact timeline of answered calls, small enough to include in a step's result."""

from __future__ import annotations

import bisect
import itertools
import math
import typing as t

from ...records.measurements.calls import ReplyTimeline

if t.TYPE_CHECKING:
    from .recording import Recording

# The maximum number of reply timestamps to keep in a timeline.
# The timeline keeps the timestamp of every nth reply, instead of sampling at fixed time intervals.
# Sampling every nth reply keeps interpolation accurate when a server sends a burst of replies after a stall.
MARKS = 300


def answers(recording: Recording) -> ReplyTimeline | None:
    """Return a compact timeline of when replies arrived, or None if no calls were sent."""
    seconds = max(recording.sent, default=0.0)
    if seconds <= 0:
        return None
    reply_times = sorted(moment for moment in recording.answered().done if moment <= seconds)
    ranks = _evenly_spaced_ranks(len(reply_times), min(MARKS, len(reply_times)))
    marks_ms = [0, *(round(1e3 * reply_times[rank - 1]) for rank in ranks)]
    gaps = " ".join(str(later_ms - earlier_ms) for earlier_ms, later_ms in itertools.pairwise(marks_ms))
    return ReplyTimeline(start=recording.origin, end=recording.origin + seconds, count=len(reply_times), gaps=gaps)


def _evenly_spaced_ranks(count: int, sample_size: int) -> list[int]:
    """Return ``sample_size`` evenly spaced positions in the range from 1 to ``count``."""
    return [math.ceil(count * number / sample_size) for number in range(1, sample_size + 1)]


class Answers:
    """A reply timeline, parsed from the result of answers(). Raises ValueError if its gaps are corrupt."""

    def __init__(self, recorded: ReplyTimeline) -> None:
        self.start, self.end = recorded.start, recorded.end
        gaps = [int(word) for word in recorded.gaps.split()]
        self._moments = [self.start + offset_ms / 1e3 for offset_ms in itertools.accumulate(gaps, initial=0)]
        self._totals = [0, *_evenly_spaced_ranks(recorded.count, len(gaps))]

    def between(self, first: float, last: float) -> float:
        """Estimate the number of calls answered between two Unix times."""
        return self._answered_by(last) - self._answered_by(first)

    def _answered_by(self, moment: float) -> float:
        next_index = bisect.bisect(self._moments, moment)
        if next_index in (0, len(self._moments)):
            return self._totals[-1] if next_index else 0
        begin, end = self._moments[next_index - 1 : next_index + 1]
        begin_count, end_count = self._totals[next_index - 1 : next_index + 1]
        return begin_count + (end_count - begin_count) * (moment - begin) / (end - begin)
