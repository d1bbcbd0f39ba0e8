# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How many calls were answered between two moments, in a form that is small enough for a step's result."""

from __future__ import annotations

import itertools
import typing as t

if t.TYPE_CHECKING:
    from collections.abc import Mapping

    from .calls import Recording

SLICES = 250  # of equal length; only the two at the ends of a period are interpolated


def answers(recording: Recording) -> dict[str, t.Any] | None:
    """``{start, end, counts}``: the answers in each slice of the time in which calls were sent. None without calls.

    The times are in Unix s. ``counts`` is one text, which costs Ansible far less than a list of numbers.
    """
    seconds = max(recording.sent, default=0.0)
    if seconds <= 0:
        return None
    counts = [0] * SLICES
    for done, failure in zip(recording.done, recording.outcome, strict=True):
        if not failure and 0 <= done < seconds:
            counts[min(SLICES - 1, int(done / seconds * SLICES))] += 1
    return {"start": recording.origin, "end": recording.origin + seconds, "counts": " ".join(map(str, counts))}


class Answers:
    """Reads the result of answers(). Raises KeyError, TypeError or ValueError if that is damaged."""

    def __init__(self, recorded: Mapping[str, t.Any]) -> None:
        self.start, self.end = float(recorded["start"]), float(recorded["end"])
        self._totals = [0, *itertools.accumulate(int(word) for word in str(recorded["counts"]).split())]
        if not self.start < self.end or len(self._totals) < 2:
            raise ValueError("no time is covered")

    def between(self, first: float, last: float) -> float:
        """The calls that were answered between two moments, in Unix s."""
        return self._until(last) - self._until(first)

    def _until(self, moment: float) -> float:
        slices = len(self._totals) - 1
        place = slices * min(1.0, max(0.0, (moment - self.start) / (self.end - self.start)))
        whole = min(slices - 1, int(place))
        return self._totals[whole] + (place - whole) * (self._totals[whole + 1] - self._totals[whole])
