# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the threshold with which a red comparison would pass."""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Sequence

from . import gate, sizes
from .changes import SLOWER, Change
from .sets import RunSet
from .thresholds import MAX_NAMED, Threshold

# The next comparison measures a slightly different loss, so a tolerance covers its interval, up to this factor.
_MAX_HEADROOM = 1.5


def find(base: RunSet, new: RunSet, large: Sequence[sizes.SizeRounds], threshold: Threshold) -> Threshold | None:
    """Return ``threshold`` with a tolerance for each measurement that prevents a pass, or None if that is not enough.

    A loss can hide an undecided measurement, so the runs are judged again until they pass.
    """
    while True:
        small = gate.decide(base, new, threshold)
        red_sizes = [size for rounds in large if not (size := sizes.decide(rounds, threshold)).green]
        if small.green and not red_sizes:
            return threshold
        obstacles = [*_losses(small.changes), *small.undecided]
        for size in red_sizes:
            obstacles += [*_losses(size.changes), *sizes.likely_losses(size.changes)]
        named = dict(threshold.named)
        for change in obstacles:
            if (needed := _needed(change)) <= MAX_NAMED:
                named[change.measure.id] = max(_rounded_up(needed), named.get(change.measure.id, 0))
        if named == threshold.named:
            return None
        threshold = dataclasses.replace(threshold, named=named)


def _losses(changes: Sequence[Change]) -> list[Change]:
    return [change for change in gate.totals(changes) if change.verdict == SLOWER]


def _needed(change: Change) -> float:
    """Return a tolerance that accepts a change."""
    if change.loss > change.tolerance:
        return min(change.worst_loss, _MAX_HEADROOM * change.loss)
    return change.worst_loss / gate.MAX_POSSIBLE_LOSS_FACTOR


def _rounded_up(percent: float) -> int:
    """Round up to a whole number with at most two significant digits."""
    step = 10 ** max(0, len(str(int(percent))) - 2)
    return int(step * math.ceil(percent / step))
