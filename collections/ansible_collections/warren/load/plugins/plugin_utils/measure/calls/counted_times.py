# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Response times as counts by value. Once rounded, any number of calls takes little memory."""

from __future__ import annotations

import bisect
import itertools
import typing as t
from collections.abc import Mapping, Sequence

_DECADES = [10.0**power for power in range(12)]


def three_digits(milliseconds: float) -> float:
    """Round a time to the three significant digits that reports show, and to whole microseconds.

    Rounding keeps the order, and so the ranks.
    """
    microseconds = _DECADES[bisect.bisect_right(_DECADES, milliseconds, 0, 11)]  # of the last digit
    return (milliseconds * 1e3 / microseconds + 0.5) // 1 * microseconds / 1e3


class SortedTimes(Sequence[float]):
    """Reads like the sorted list that has each time as often as ``counts`` says."""

    def __init__(self, counts: Mapping[float, int]) -> None:
        self._values = sorted(counts)
        self._ends = list(itertools.accumulate(map(counts.__getitem__, self._values)))

    def __len__(self) -> int:
        return self._ends[-1] if self._ends else 0

    @t.overload
    def __getitem__(self, index: int) -> float: ...
    @t.overload
    def __getitem__(self, index: slice) -> list[float]: ...

    def __getitem__(self, index: int | slice) -> float | list[float]:
        positions = range(len(self))
        if isinstance(index, slice):
            return [self[position] for position in positions[index]]
        return self._values[bisect.bisect_right(self._ends, positions[index])]
