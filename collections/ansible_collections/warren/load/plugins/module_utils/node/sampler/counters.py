# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A counter of a process over time, as text: one text costs Ansible far less than a list of numbers.

``Unix s:value`` with spaces between, and ``|`` where the process was restarted.
PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import bisect
import math
from collections.abc import Mapping, Sequence

MOST_POINTS = 7200  # longer series are thinned


def encode(readings: Mapping[float, float | None], restarts: Sequence[float]) -> str:
    """The text of readings by Unix time. A counter that falls was restarted, even if ``restarts`` lacks the moment."""
    points = sorted((when, value) for when, value in readings.items() if value is not None)
    lives: list[list[tuple[float, float]]] = []
    for when, value in points:
        last = lives[-1][-1] if lives else None
        if last is None or value < last[1] or bisect.bisect(restarts, last[0]) != bisect.bisect(restarts, when):
            lives.append([])
        lives[-1].append((when, value))
    step = max(1, math.ceil(len(points) / MOST_POINTS))
    return "|".join(" ".join(f"{when:.3f}:{value:.15g}" for when, value in life[::step]) for life in lives)


def decode(text: str) -> list[list[tuple[float, float]]]:
    """``(Unix s, value)`` for each life of the process. Raises ValueError."""
    lives = ([point.partition(":") for point in life.split()] for life in text.split("|") if life)
    return [[(float(when), float(value)) for when, _colon, value in life] for life in lives]
