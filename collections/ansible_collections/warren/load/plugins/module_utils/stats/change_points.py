# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the level of a series of runs changes.

The test is the largest two-sample t over all splits, of logarithms in which isolated outliers are clipped. It looks at
the whole series, and at ever shorter windows so that a regression and its fix do not hide each other (seeded binary
segmentation). That test assumes normal noise, and would take three slow runs in a row on a shared machine for a change.
So a rank test, which assumes no distribution, has to agree. Both sides of a change are searched again.
"""

from __future__ import annotations

import bisect
import itertools
import math
import statistics
import typing as t

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Sequence

FEWEST = 10  # values of a part or a window that is searched
SHORTEST = 3  # values on each side of a change
SMALLEST = 0.02  # a change by less than this share is not reported
CLIP = 2.5  # standard deviations from the median of its neighbours, at which a value is clipped
WHOLE = 0.85  # the share of the false alarm rate that the whole series gets; its windows share the rest
_EXACT = 20_000  # steps that an exact rank test may take
_PLAUSIBLE = 7.35  # twice the log likelihood ratio that bounds a 95 % set for the place of a change


class Change(t.NamedTuple):
    """A new level from index ``at`` on, or from any of ``earliest`` to ``latest``. The levels are medians."""

    at: int
    earliest: int
    latest: int
    before: float
    after: float


def change_points(values: Sequence[float], alpha: float, suspects: Collection[int] = ()) -> list[Change]:
    """The changes of positive ``values``, in order. A flat series has one with a probability of about ``alpha``.

    ``suspects`` are indexes at which a cause is known. They do not affect whether a change is found, only its place:
    it is put at a suspect if the values allow that.
    """
    if len(values) < fewest(alpha):
        return []
    logs = _clipped([math.log(value) for value in values])
    edges, parts = [0, len(logs)], [(0, len(logs))]
    while parts:
        start, end = parts.pop()
        if (found := _strongest(logs[start:end], values[start:end], alpha)) is not None:
            edges.append(start + found)
            parts += [(start, start + found), (start + found, end)]
    edges = _confirmed(logs, sorted(edges), alpha)
    ranges = []
    for index in range(1, len(edges) - 1):
        start, end = edges[index - 1], edges[index + 1]
        places = [start + place for place in _places(logs[start:end])]
        edges[index] = next((place for place in places if place in suspects), places[0])
        ranges.append((edges[index], min(places), max(places)))
    levels = [statistics.median(values[start:end]) for start, end in itertools.pairwise(edges)]
    return [Change(*where, *pair) for where, pair in zip(ranges, itertools.pairwise(levels), strict=True)]


def fewest(alpha: float) -> int:
    """The number of values from which on a change can be found: in fewer, no order of ranks is rare enough."""
    return next(n for n in itertools.count(FEWEST) if 2 / math.comb(n, n // 2) * _looks(n) <= alpha)


def rank_chance(first: Sequence[float], second: Sequence[float]) -> float:
    """The two-sided p-value of Mann and Whitney's test, with every tie counted against a difference.

    It is exact where that is cheap. Otherwise it is the normal approximation, whose small p-values are too large.
    """
    few, many = sorted((len(first), len(second)))
    ordered = sorted(second)
    pairs = min(
        sum(bisect.bisect_right(ordered, value) for value in first),
        sum(len(ordered) - bisect.bisect_left(ordered, value) for value in first),
    )
    if few * pairs > _EXACT:
        spread = math.sqrt(few * many * (few + many + 1) / 12)
        return min(1.0, math.erfc((few * many / 2 - pairs - 0.5) / spread / math.sqrt(2)))
    orders = [1] + [0] * pairs  # by their number of such pairs: the coefficients of a Gaussian binomial
    for size in range(1, few + 1):
        for count in range(pairs, many + size - 1, -1):
            orders[count] -= orders[count - many - size]
        for count in range(size, pairs + 1):
            orders[count] += orders[count - size]
    return min(1.0, 2 * sum(orders) / math.comb(few + many, few))


def explained(values: Sequence[float]) -> dict[int, float]:
    """For each split, the share of the variance that a step there explains: t² / (t² + n - 2) of Student's test."""
    n = len(values)
    mean = math.fsum(values) / n
    centred = [value - mean for value in values]
    total = math.fsum(value * value for value in centred) if min(values) < max(values) else math.inf
    sums = list(itertools.accumulate(centred, initial=0.0))
    return {k: min(1.0, sums[k] ** 2 * n / (k * (n - k) * total)) for k in range(SHORTEST, n - SHORTEST + 1)}


def chance(share: float, n: int) -> float:
    """An upper bound of the probability that some split explains ``share`` of the variance of n normal values.

    It is the probability for the first split, plus for each other split that it does and the one before does not
    (Hunter and Worsley's bound). Both are integrals of one function, up to half the angle between two splits.
    """

    def integral(angle: float, steps: int) -> float:
        angle = min(angle, math.acos(math.sqrt(share)))
        cosines = (math.cos(angle * (step + 0.5) / steps) for step in range(steps))
        return angle / steps * math.fsum(max(0.0, 1 - share / cosine**2) ** ((n - 3) / 2) for cosine in cosines)

    angles = (math.acos(math.sqrt(k * (n - k - 1) / ((k + 1) * (n - k)))) for k in range(SHORTEST, n - SHORTEST))
    return min(1.0, 2 / math.pi * (integral(math.pi / 2, 64) + math.fsum(integral(angle / 2, 4) for angle in angles)))


def _noise(values: Sequence[float]) -> float:
    """The standard deviation, from the differences of neighbours, which a step hardly affects."""
    return statistics.fmean(abs(b - a) for a, b in itertools.pairwise(values)) * math.sqrt(math.pi) / 2


def _clipped(values: Sequence[float]) -> list[float]:
    """The values, each no further than CLIP from the median of the five around it. That keeps steps of SHORTEST."""
    size = 2 * SHORTEST - 1
    medians = [sorted(values[start : start + size])[size // 2] for start in range(len(values) - size + 1)]
    medians = [medians[0]] * (size // 2) + medians + [medians[-1]] * (size // 2)
    clipped = list(values)
    for _each in range(3):  # outliers inflate the first estimates of the noise
        reach = CLIP * _noise(clipped)
        clipped = [min(max(value, mid - reach), mid + reach) for value, mid in zip(values, medians, strict=True)]
    return clipped


def _windows(n: int) -> Iterator[tuple[int, int]]:
    """Halves, quarters and so on of n values, each overlapping the next by half."""
    parts = 2
    while n // parts >= FEWEST:
        yield from ((n * step // (2 * parts), n * (step + 2) // (2 * parts)) for step in range(2 * parts - 1))
        parts *= 2


def _strongest(logs: Sequence[float], values: Sequence[float], alpha: float) -> int | None:
    """The split with the best evidence, if that is good enough."""
    n = len(logs)
    if n < FEWEST:
        return None
    windows, noise = list(_windows(n)), _noise(logs)
    probability, split = _test(logs, noise / 2)
    tests = [(probability / WHOLE, split)]
    for start, end in windows:
        probability, split = _test(logs[start:end], noise)
        tests.append((probability * len(windows) / (1 - WHOLE), start + split))
    splits = dict.fromkeys(split for probability, split in sorted(tests) if probability <= alpha)
    return next((split for split in splits if _ranks_agree(values, split, alpha)), None)


def _looks(n: int) -> float:
    """How many independent rank tests the splits of n values are worth. A rule of thumb, checked by simulation."""
    return math.log(n) ** 2


def _ranks_agree(values: Sequence[float], split: int, alpha: float) -> bool:
    """Whether the values on one side of the split, or a stretch that begins or ends there, rank apart from the rest."""
    n = len(values)
    if rank_chance(values[:split], values[split:]) * _looks(n) <= alpha:
        return True
    ordered = sorted(values)
    ranks = (bisect.bisect_left(ordered, value) + bisect.bisect_right(ordered, value) - n for value in values)
    sums = list(itertools.accumulate(ranks, initial=0))
    other = max(
        (edge for edge in range(n + 1) if abs(edge - split) >= SHORTEST),
        key=lambda edge: (sums[edge] - sums[split]) ** 2 / (abs(edge - split) * (n - abs(edge - split))),
    )
    start, end = sorted((split, other))
    return rank_chance(values[start:end], [*values[:start], *values[end:]]) * n * _looks(n) <= alpha


def _test(values: Sequence[float], noise: float) -> tuple[float, int]:
    """The chance of the best split, and that split. The values are taken to vary by at least ``noise``.

    Without that floor, a count that happens to repeat for a while would look free of noise.
    """
    n, shares = len(values), explained(values)
    split = max(shares, key=shares.__getitem__)
    before, after = values[:split], values[split:]
    if abs(statistics.median(after) - statistics.median(before)) < math.log1p(SMALLEST):
        return 1.0, split
    between = (statistics.fmean(after) - statistics.fmean(before)) ** 2 * split * (n - split) / n
    share = min(shares[split], between / (between + (n - 2) * noise**2))
    return (chance(share, n) if share * (n - 2) > 4 * (1 - share) else 1.0), split  # t < 2 is not worth the integrals


def _confirmed(values: Sequence[float], edges: list[int], alpha: float) -> list[int]:
    """The edges without those that are no change between their neighbours. A split may miss its step by a little."""
    edges, index = list(edges), 1
    while index < len(edges) - 1:
        part = values[edges[index - 1] : edges[index + 1]]
        probability, split = _test(part, _noise(part) / 2)
        if probability <= alpha:
            edges[index] = edges[index - 1] + split
            index += 1
        else:
            del edges[index]
            index = max(1, index - 1)
    return edges


def _places(values: Sequence[float]) -> list[int]:
    """The splits at which the one step in ``values`` may be, the most likely first."""
    shares = explained(values)
    most = (1 - max(shares.values())) * math.exp(_PLAUSIBLE / (len(values) - 2))
    return sorted((split for split in shares if 1 - shares[split] <= most), key=shares.__getitem__, reverse=True)
