# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The mean with an interval that does not take correlated samples for independent ones."""

from __future__ import annotations

import math
import statistics
import typing as t

from .correlation import FEWEST_CORRELATED, effective_size, effective_size_beyond

if t.TYPE_CHECKING:
    from collections.abc import Sequence

FEWEST = 6  # below this many effective samples no interval is claimed


def student(probability: float, freedom: float) -> float:
    """Student's quantile by the Cornish-Fisher expansion: within 1 % from 5 degrees of freedom on."""
    z = statistics.NormalDist().inv_cdf(probability)
    first = (z**3 + z) / 4
    second = (5 * z**5 + 16 * z**3 + 3 * z) / 96
    third = (3 * z**7 + 19 * z**5 + 17 * z**3 - 15 * z) / 384
    return z + first / freedom + second / freedom**2 + third / freedom**3


def mean_interval(values: Sequence[float], confidence: float = 0.95) -> tuple[float, float | None, float | None]:
    """``(mean, low, high)`` of samples in the order measured; None bounds where too few; ValueError for none.

    Where none is negative, as with times, the interval is positive: it is taken of the mean's logarithm.
    """
    n = len(values)
    if n == 0:
        raise ValueError("a mean needs at least one sample")
    mean = math.fsum(values) / n
    # A few large values hide how long the memory of the others is.
    usual = effective_size_beyond(values, statistics.median(values))
    effective = min(effective_size(values), usual)
    if effective < FEWEST or usual < min(FEWEST_CORRELATED, n / 2):
        return mean, None, None
    spread, reach = statistics.stdev(values, mean), student((1 + confidence) / 2, effective - 1)
    half = reach * spread / math.sqrt(effective)
    if min(values) < 0 or not spread:
        return mean, mean - half, mean + half
    factor = math.exp(half / mean)
    # Rare large values may be missing from the samples, and the mean with them (Johnson 1978).
    skew = math.fsum((value - mean) ** 3 for value in values) / n / spread**2
    return mean, mean / factor, mean * factor + max(0.0, skew) / (6 * effective) * (1 + 2 * reach**2)
