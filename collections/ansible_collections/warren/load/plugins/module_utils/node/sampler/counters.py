# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encodes a process's counter readings as one string, which Ansible handles much faster than a list of numbers.

The format is ``time:value`` pairs in Unix seconds, separated by spaces, with ``|`` at each restart of the process.
"""

from __future__ import annotations

import bisect
import math
from collections.abc import Iterable, Iterator, Mapping, Sequence

MAX_POINTS = 7200  # longer series are downsampled to about this many points


def encode(readings: Mapping[float, float | None], restarts: Sequence[float]) -> str:
    """Encode ``{Unix time: counter value}`` as one string, marking each restart of the process.

    ``restarts`` lists the known restart times. Any drop in the counter is also treated as a restart.
    """
    points = sorted((timestamp, value) for timestamp, value in readings.items() if value is not None)
    segments: list[list[tuple[float, float]]] = []
    for timestamp, value in points:
        previous = segments[-1][-1] if segments else None
        if (
            previous is None
            or value < previous[1]
            or bisect.bisect(restarts, previous[0]) != bisect.bisect(restarts, timestamp)
        ):
            segments.append([])
        segments[-1].append((timestamp, value))
    step = max(1, math.ceil(len(points) / MAX_POINTS))
    return "|".join(
        " ".join(f"{timestamp:.3f}:{value:.15g}" for timestamp, value in segment[::step]) for segment in segments
    )


def decode(text: str) -> list[list[tuple[float, float]]]:
    """Decode a string from encode() into lists of ``(Unix time, value)``, split at each restart of the process.

    Raises ValueError if the string is malformed.
    """
    segments = ([point.partition(":") for point in segment.split()] for segment in text.split("|") if segment)
    return [[(float(timestamp), float(value)) for timestamp, _colon, value in segment] for segment in segments]


def within(encoded: Iterable[str], window: tuple[float, float]) -> Iterator[list[tuple[float, float]]]:
    """Yield the readings of each of some counters between two Unix times, split at each restart."""
    for series in (series for text in encoded for series in decode(text)):
        if points := [point for point in series if window[0] <= point[0] <= window[1]]:
            yield points


def rate(points: Sequence[tuple[float, float]]) -> float | None:
    """Return how much a counter rose per second, or None if its readings span no time."""
    seconds = points[-1][0] - points[0][0] if points else 0.0
    return (points[-1][1] - points[0][1]) / seconds if seconds > 0 else None
