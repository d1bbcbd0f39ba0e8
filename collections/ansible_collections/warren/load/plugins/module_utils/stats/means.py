# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The mean, with a confidence interval that accounts for correlation between samples."""

from __future__ import annotations

import math
import statistics
import typing as t

from .correlation import MIN_RELIABLE_SIZE, effective_size, effective_size_beyond
from .shifts import student_critical_value

if t.TYPE_CHECKING:
    from collections.abc import Sequence

MIN_EFFECTIVE_SIZE = 6  # minimum effective sample size for a confidence interval


def mean_interval(values: Sequence[float]) -> tuple[float, float | None, float | None]:
    """Return ``(mean, low, high)`` for samples in measurement order. The bounds are None if there are too few samples.

    If no sample is negative, as with times, the interval is computed on a log scale and so stays positive. Raises
    ValueError if there are no samples.
    """
    n = len(values)
    if n == 0:
        raise ValueError("a mean needs at least one sample")
    mean = math.fsum(values) / n
    # Outliers can hide autocorrelation, so compute a second effective sample size that outliers cannot affect.
    # This effective size depends only on whether each sample is above or below the median.
    median_effective = effective_size_beyond(values, statistics.median(values))
    effective = min(effective_size(values), median_effective)
    if effective < MIN_EFFECTIVE_SIZE or median_effective < min(MIN_RELIABLE_SIZE, n / 2):
        return mean, None, None
    stdev, critical_t = statistics.stdev(values, mean), student_critical_value(0.05, effective - 1)
    margin = critical_t * stdev / math.sqrt(effective)
    if min(values) < 0 or not stdev:
        return mean, mean - margin, mean + margin
    factor = math.exp(margin / mean)
    # Raise the upper bound for skew: the sample may have missed rare large values (Johnson 1978).
    skew = math.fsum((value - mean) ** 3 for value in values) / n / stdev**2
    return mean, mean / factor, mean * factor + max(0.0, skew) / (6 * effective) * (1 + 2 * critical_t**2)
