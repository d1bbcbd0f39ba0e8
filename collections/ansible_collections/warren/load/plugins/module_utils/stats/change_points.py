# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Change point detection: finds where the level of a measurement shifts in a series of runs.

The test statistic is the largest two-sample t over all splits, computed on logarithms with isolated outliers clipped.
The test runs on the whole series and on ever shorter windows, so that a regression and its fix do not hide each other
(seeded binary segmentation). It assumes normal noise, and would mistake three consecutive slow runs on a shared machine
for a change, so a distribution-free rank test must agree. Both sides of a change are then searched recursively.
"""

from __future__ import annotations

import bisect
import itertools
import math
import statistics
import typing as t

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Sequence

MIN_SEGMENT_LENGTH = 10  # the minimum number of values needed to search a segment for a change
MIN_SIDE_LENGTH = 3  # minimum number of values on each side of a change
MIN_RELATIVE_CHANGE = 0.02  # relative changes smaller than this are not reported
CLIP = 2.5  # clip a value at this many standard deviations from the median of its neighbours
WHOLE_SERIES_SHARE = 0.85  # fraction of the false alarm rate allotted to the whole series; the windows share the rest
_MAX_EXACT_STEPS = 20_000  # maximum steps for an exact rank test; beyond that, the normal approximation is used
_BIAS_PER_CHANGE = 5  # autocorrelation bias per fitted change point, multiplied by n; found by simulation
# A position is in a change's 95 % confidence interval if twice its log-likelihood ratio is within this threshold.
_LIKELIHOOD_RATIO_LIMIT = 7.35


class LevelShift(t.NamedTuple):
    """A level shift at index ``at``. ``earliest`` and ``latest`` bound the 95 % confidence interval of that index.

    ``before`` and ``after`` are the medians of the values on each side.
    """

    at: int
    earliest: int
    latest: int
    before: float
    after: float


def change_points(
    values: Sequence[float], alpha: float, suspects: Collection[int] = (), correlation: float = 0.0
) -> list[LevelShift]:
    """Return the change points of positive ``values``, in order. The false alarm rate is about ``alpha`` per series.

    ``suspects`` are indexes at which something is known to have happened that could cause a change. A detected change
    is placed at such an index if the data allows it. Suspects never affect whether a change is detected.

    ``correlation`` is the lag-1 autocorrelation of the noise.
    """
    if len(values) < min_series_length(alpha):
        return []
    raw_logs = [math.log(value) for value in values]
    # Prewhiten the series: remove the part of each value that the previous value predicts, keeping the mean levels.
    whitened = [
        raw_logs[0],
        *((now - correlation * previous) / (1 - correlation) for previous, now in itertools.pairwise(raw_logs)),
    ]
    logs = _clip_outliers(whitened)
    edges, segments = [0, len(logs)], [(0, len(logs))]
    while segments:
        start, end = segments.pop()
        if (split := _strongest_split(logs[start:end], whitened[start:end], alpha)) is not None:
            edges.append(start + split)
            segments += [(start, start + split), (start + split, end)]
    edges = _retest_change_points(logs, sorted(edges), alpha)
    ranges, logs = [], _clip_outliers(raw_logs)
    for index in range(1, len(edges) - 1):
        start, end = edges[index - 1], edges[index + 1]
        positions = [start + position for position in _plausible_splits(logs[start:end])]
        edges[index] = next((position for position in positions if position in suspects), positions[0])
        ranges.append((edges[index], min(positions), max(positions)))
    levels = [statistics.median(values[start:end]) for start, end in itertools.pairwise(edges)]
    return [LevelShift(*location, *pair) for location, pair in zip(ranges, itertools.pairwise(levels), strict=True)]


def serial_correlation(values: Sequence[float], changes: Sequence[LevelShift]) -> float | None:
    """Estimate the lag-1 autocorrelation of positive ``values``, after removing the level shifts in ``changes``.

    Return None if there are too few values, or if they have no noise.
    """
    if len(values) < MIN_SEGMENT_LENGTH:
        return None
    logs, residuals = [math.log(value) for value in values], []
    for start, end in itertools.pairwise([0, *(change.at for change in changes), len(logs)]):
        level = statistics.median(logs[start:end])
        residuals += [value - level for value in logs[start:end]]
    if max(residuals) - min(residuals) < 1e-9:
        return None
    ranks = _centred_ranks(residuals)  # correlate ranks instead of values, so that outliers do not weaken the estimate
    estimate = sum(a * b for a, b in itertools.pairwise(ranks)) / sum(rank * rank for rank in ranks)
    # Correct the downward bias of the estimate r. Fitting a mean causes (1 + 4r) / n, and each change point adds more.
    return estimate + (1 + 4 * max(estimate, 0) + _BIAS_PER_CHANGE * len(changes)) / len(logs)


def min_series_length(alpha: float) -> int:
    """Return the minimum series length at which the rank test can detect a change at significance ``alpha``."""
    return next(
        n for n in itertools.count(MIN_SEGMENT_LENGTH) if 2 / math.comb(n, n // 2) * _effective_tests(n) <= alpha
    )


def rank_p_value(first: Sequence[float], second: Sequence[float]) -> float:
    """Return the two-sided p-value of the Mann-Whitney test, counting ties as evidence against a difference.

    The value is exact if that is cheap to compute. Otherwise it is the normal approximation, which overestimates small
    p-values.
    """
    few, many = sorted((len(first), len(second)))
    ordered = sorted(second)
    pairs = min(
        sum(bisect.bisect_right(ordered, value) for value in first),
        sum(len(ordered) - bisect.bisect_left(ordered, value) for value in first),
    )
    if few * pairs > _MAX_EXACT_STEPS:
        spread = math.sqrt(few * many * (few + many + 1) / 12)
        return min(1.0, math.erfc((few * many / 2 - pairs - 0.5) / spread / math.sqrt(2)))
    # orders[u] counts the orderings whose Mann-Whitney statistic is u (Gaussian binomial coefficients).
    orders = [1] + [0] * pairs
    for size in range(1, few + 1):
        for count in range(pairs, many + size - 1, -1):
            orders[count] -= orders[count - many - size]
        for count in range(size, pairs + 1):
            orders[count] += orders[count - size]
    return min(1.0, 2 * sum(orders) / math.comb(few + many, few))


def variance_explained(values: Sequence[float]) -> dict[int, float]:
    """Return, for each split index, the fraction of the variance of ``values`` that a level shift there explains.

    The fraction equals t² / (t² + n - 2), where t is Student's two-sample statistic.
    """
    n = len(values)
    mean = math.fsum(values) / n
    centred = [value - mean for value in values]
    total = math.fsum(value * value for value in centred) if min(values) < max(values) else math.inf
    sums = list(itertools.accumulate(centred, initial=0.0))
    return {
        k: min(1.0, sums[k] ** 2 * n / (k * (n - k) * total)) for k in range(MIN_SIDE_LENGTH, n - MIN_SIDE_LENGTH + 1)
    }


def split_p_value(share: float, n: int) -> float:
    """Return an upper bound on the p-value of the best split of ``n`` normally distributed values.

    ``share`` is the fraction of the variance that the split explains. The Hunter-Worsley bound adds up, over all
    splits, the probability that a split reaches ``share`` while the previous split does not.
    """

    def integral(angle: float, steps: int) -> float:
        angle = min(angle, math.acos(math.sqrt(share)))
        cosines = (math.cos(angle * (step + 0.5) / steps) for step in range(steps))
        return angle / steps * math.fsum(max(0.0, 1 - share / cosine**2) ** ((n - 3) / 2) for cosine in cosines)

    angles = (
        math.acos(math.sqrt(k * (n - k - 1) / ((k + 1) * (n - k)))) for k in range(MIN_SIDE_LENGTH, n - MIN_SIDE_LENGTH)
    )
    return min(1.0, 2 / math.pi * (integral(math.pi / 2, 64) + math.fsum(integral(angle / 2, 4) for angle in angles)))


def _centred_ranks(values: Sequence[float]) -> list[int]:
    ordered = sorted(values)
    return [bisect.bisect_left(ordered, value) + bisect.bisect_right(ordered, value) - len(values) for value in values]


def _noise(values: Sequence[float]) -> float:
    """Estimate the standard deviation from successive differences, which a level shift barely affects."""
    return statistics.fmean(abs(b - a) for a, b in itertools.pairwise(values)) * math.sqrt(math.pi) / 2


def _clip_outliers(values: Sequence[float]) -> list[float]:
    """Clip outliers to a band around the rolling median of five values.

    A level shift that lasts for three or more values is preserved.
    """
    size = 2 * MIN_SIDE_LENGTH - 1
    medians = [sorted(values[start : start + size])[size // 2] for start in range(len(values) - size + 1)]
    medians = [medians[0]] * (size // 2) + medians + [medians[-1]] * (size // 2)
    clipped = list(values)
    for _round in range(3):  # iterate, because outliers inflate the first noise estimates
        margin = CLIP * _noise(clipped)
        clipped = [min(max(value, mid - margin), mid + margin) for value, mid in zip(values, medians, strict=True)]
    return clipped


def _windows(n: int) -> Iterator[tuple[int, int]]:
    """Yield ``(start, end)`` of windows of n/2, n/4, … values. Windows of the same size overlap by half."""
    parts = 2
    while n // parts >= MIN_SEGMENT_LENGTH:
        yield from ((n * step // (2 * parts), n * (step + 2) // (2 * parts)) for step in range(2 * parts - 1))
        parts *= 2


def _strongest_split(logs: Sequence[float], values: Sequence[float], alpha: float) -> int | None:
    """Return the most significant split that the rank test confirms, or None if there is none."""
    n = len(logs)
    if n < MIN_SEGMENT_LENGTH:
        return None
    windows, noise = list(_windows(n)), _noise(logs)
    probability, split = _test_best_split(logs, noise / 2)
    tests = [(probability / WHOLE_SERIES_SHARE, split)]
    for start, end in windows:
        probability, split = _test_best_split(logs[start:end], noise)
        tests.append((probability * len(windows) / (1 - WHOLE_SERIES_SHARE), start + split))
    splits = dict.fromkeys(split for probability, split in sorted(tests) if probability <= alpha)
    return next((split for split in splits if _ranks_agree(values, split, alpha)), None)


def _effective_tests(n: int) -> float:
    """Return the effective number of independent rank tests over all splits of n values (checked by simulation)."""
    return math.log(n) ** 2


def _ranks_agree(values: Sequence[float], split: int, alpha: float) -> bool:
    """Return whether a rank test confirms a change at ``split``.

    First compare the values before the split with those after it. If they do not differ, look for a temporary change:
    among the segments that start or end at the split, take the one that stands out most, and compare it with the
    remaining values.
    """
    n = len(values)
    if rank_p_value(values[:split], values[split:]) * _effective_tests(n) <= alpha:
        return True
    sums = list(itertools.accumulate(_centred_ranks(values), initial=0))
    other_edge = max(
        (edge for edge in range(n + 1) if abs(edge - split) >= MIN_SIDE_LENGTH),
        key=lambda edge: (sums[edge] - sums[split]) ** 2 / (abs(edge - split) * (n - abs(edge - split))),
    )
    start, end = sorted((split, other_edge))
    return rank_p_value(values[start:end], [*values[:start], *values[end:]]) * n * _effective_tests(n) <= alpha


def _test_best_split(values: Sequence[float], noise: float) -> tuple[float, int]:
    """Return the p-value and index of the best split, assuming a standard deviation of at least ``noise``.

    Without that minimum, a series of counts that happen to be equal for a while would appear noise-free.
    """
    n, shares = len(values), variance_explained(values)
    split = max(shares, key=shares.__getitem__)
    before, after = values[:split], values[split:]
    if abs(statistics.median(after) - statistics.median(before)) < math.log1p(MIN_RELATIVE_CHANGE):
        return 1.0, split
    between_squares = (statistics.fmean(after) - statistics.fmean(before)) ** 2 * split * (n - split) / n
    share = min(shares[split], between_squares / (between_squares + (n - 2) * noise**2))
    # Skip the costly integrals if t < 2.
    p_value = split_p_value(share, n) if share * (n - 2) > 4 * (1 - share) else 1.0
    return p_value, split


def _retest_change_points(values: Sequence[float], edges: list[int], alpha: float) -> list[int]:
    """Return ``edges`` after retesting each change point on its two adjacent segments, which drops or moves it."""
    edges, index = list(edges), 1
    while index < len(edges) - 1:
        part = values[edges[index - 1] : edges[index + 1]]
        probability, split = _test_best_split(part, _noise(part) / 2)
        if probability <= alpha:
            edges[index] = edges[index - 1] + split
            index += 1
        else:
            del edges[index]
            index = max(1, index - 1)
    return edges


def _plausible_splits(values: Sequence[float]) -> list[int]:
    """Return the plausible positions of the single level shift in ``values``, most likely first."""
    shares = variance_explained(values)
    max_unexplained = (1 - max(shares.values())) * math.exp(_LIKELIHOOD_RATIO_LIMIT / (len(values) - 2))
    return sorted(
        (split for split in shares if 1 - shares[split] <= max_unexplained), key=shares.__getitem__, reverse=True
    )
