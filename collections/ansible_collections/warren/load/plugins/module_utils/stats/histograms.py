# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A mergeable log-linear histogram of integers with bounded relative error, like HdrHistogram."""

from __future__ import annotations

import typing as t

from .quantiles import nearest_rank

if t.TYPE_CHECKING:
    from collections.abc import Mapping

_BITS = 11  # significant bits kept of each value, for a relative error below 0.1 %
_HALF = 1 << (_BITS - 1)


def bucket(value: int) -> int:
    """Return the bucket index of a non-negative value.

    Each value below 2048 has its own bucket. Above that, there are 1024 buckets per power of two.
    """
    shift = max(0, value.bit_length() - _BITS)
    return shift * _HALF + (value >> shift)


def bounds(index: int) -> tuple[int, int]:
    """Return the lowest and highest value in bucket ``index``."""
    shift = max(0, index // _HALF - 1)
    lowest = (index - shift * _HALF) << shift
    return lowest, lowest + (1 << shift) - 1


class Histogram:
    """A sparse histogram of non-negative integers, such as durations in µs."""

    def __init__(self, counts: Mapping[int, int] | None = None) -> None:
        self.counts: dict[int, int] = dict(counts or {})

    def add(self, value: int, times: int = 1) -> None:
        """Record ``times`` occurrences of ``value``. Raises ValueError if the value is negative."""
        if value < 0:
            raise ValueError(f"{value} is negative")
        index = bucket(value)
        self.counts[index] = self.counts.get(index, 0) + times

    def merge(self, other: Histogram) -> None:
        """Add the counts of ``other`` to this histogram."""
        for index, times in other.counts.items():
            self.counts[index] = self.counts.get(index, 0) + times

    @property
    def n(self) -> int:
        """The number of values counted."""
        return sum(self.counts.values())

    def quantile(self, q: float) -> int:
        """Return the upper bound of the bucket that holds quantile ``q`` (nearest rank). Raises ValueError if empty."""
        rank = nearest_rank(self.n, q)
        cumulative_count = 0
        for index in sorted(self.counts):
            cumulative_count += self.counts[index]
            if cumulative_count >= rank:
                return bounds(index)[1]
        raise ValueError("the counts add up to less than their sum")

    def as_dict(self) -> dict[str, int]:
        """Return the counts with string keys, for JSON. The inverse of from_dict()."""
        return {str(index): times for index, times in sorted(self.counts.items())}

    @classmethod
    def from_dict(cls, counts: Mapping[str, int]) -> Histogram:
        """Build a histogram from the output of as_dict()."""
        return cls({int(index): times for index, times in counts.items()})
