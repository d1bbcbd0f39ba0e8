# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judges a figure against its limit. A figure is a count, or a ratio of two values from one run, and never a time."""

from __future__ import annotations

import math
import typing as t

NOT_AT_HAND = 77  # the exit code of a benchmark that cannot run here


class Limit(t.NamedTuple):
    """A figure must stay at or below ``most``. ``goal`` is what we aim at, and fails nothing."""

    most: float
    goal: float


def holds(what: str, value: float, limit: float | Limit) -> bool:
    """Print a figure, and return whether it is within its limit."""
    most, goal = limit if isinstance(limit, Limit) else (limit, None)
    outcome = f" (at most {most:g}): {'holds' if value <= most else 'MISSED'}" if math.isfinite(most) else ""
    if goal is not None:
        outcome += f"; the goal of {goal:g} is {'reached' if value <= goal else 'not reached'}"
    print(f"{what}: {value:.3g}{outcome}", flush=True)
    return value <= most
