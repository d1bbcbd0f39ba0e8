# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sampling error of heap profiles: confidence intervals for their values, and significance tests for growth.

Go samples one allocation per ``period`` bytes (runtime.MemProfileRate, 512 KiB by default). An object of ``size`` bytes
is sampled with probability p = 1 - exp(-size / period), and each sampled object represents 1 / p objects in the
profile. A value's precision therefore depends on the number of sampled objects behind it, which the code calls
``noted``. These counts are recovered from the values and from the object size in the label ``bytes``
(runtime/pprof/protomem.go: scaleHeapSample).

A "place" is whatever the samples are grouped by, such as a function or a source line.

Single values: the count of sampled objects is binomial. The interval is that of Fay and Feuer (1997) for weighted
Poisson sums, with the variance multiplied by 1 - p. It equals Garwood's exact interval if all objects are small, and is
never below the total size of the sampled objects. If no object was sampled, the upper bound is 3.7 * ``period`` bytes.

Differences: an object that is live in both captures was sampled in both or in neither, so an untouched cache adds no
error. Only objects allocated (born) or freed (died) in between count. The sampled deaths are bounded by the number of
frees and by the number of objects that were live before, and the births follow from the deaths. In a heap of constant
size, each birth could equally have been a death, so growth is a sum of random signs, whose probability is bounded by
Chernoff's inequality. Large objects are nearly always sampled, so few deaths go unobserved. For them, the Chernoff
bound uses the largest plausible number of births and deaths (exceeded with probability 1 in a million). All bounds are
conservative.

Multiple testing: among a hundred functions, about one would grow "significantly" at the 1 % level by chance. Tarone's
correction (1990) limits the probability of any false alarm in a constant heap to ``ALARM``. It ignores places where too
few objects changed to ever reach significance.

Sensitivity: to detect a leak of small objects in an otherwise quiet place, at least log2(places / ALARM) objects must
be sampled. At 512 KiB, a 100 kB leak is undetectable, because it yields only 0.2 sampled objects on average. Detection
in 95 of 100 runs needs a leak of about 10 MB or, for 100 kB, a period of 4 KiB (GODEBUG=memprofilerate=4096 in the
program's environment). See smallest_detectable_leak().

All results are deterministic.
"""

from __future__ import annotations

import functools
import math
import statistics
import typing as t

from .profile import ProfileError

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Sequence

    from .profile import Profile, Sample

    Places = Callable[[Sample], Iterable[t.Any]]  # maps a sample to the keys it counts towards: functions, lines, ...

ALARM = 0.01  # false alarm rate: the probability of reporting growth anywhere in a heap of constant size
LATE_GROWTH_ALPHA = 0.05  # significance level for the test that memory kept growing in the second half of a run
LARGE = 0.75  # objects count as large if their probability of being sampled exceeds this
RARE = 1e-6
SMALLEST_OBJECT = 8  # the smallest size class of Go's allocator, in bytes
HEAP = ("alloc_objects", "alloc_space", "inuse_objects", "inuse_space")


class Estimate(t.NamedTuple):
    """An estimate from a heap profile, with its confidence interval. ``noted`` is the number of sampled objects."""

    value: float
    low: float
    high: float
    noted: float


class HeapGrowth(t.NamedTuple):
    """The growth of live memory at one code location, in bytes or objects depending on the sample type.

    ``born`` is the number of sampled objects that were allocated, and ``died`` the number that were freed. ``chance``
    is an upper bound on the p-value of the growth. ``significant`` is true if the growth is statistically significant
    after correcting for multiple testing.
    """

    place: t.Any  # what the samples were grouped by, such as a function name
    value: float
    low: float
    high: float
    born: float
    died: float
    chance: float
    significant: bool

    def per(self, units: float) -> HeapGrowth:
        """Return the growth divided by ``units``, such as a number of services. Raises ZeroDivisionError for 0."""
        return self._replace(value=self.value / units, low=self.low / units, high=self.high / units)


class _SizeClass(t.NamedTuple):
    """The objects of one size that were allocated by one call stack.

    ``born`` and ``died`` count the sampled objects allocated and freed. ``weight`` is the number of bytes (or
    objects) that each sampled object stands for.
    """

    weight: float
    probability: float
    born: float
    died: float
    seen: float  # the unscaled value of one sampled object: its size in bytes, or 1 when counting objects


def flat(sample: Sample) -> Iterable[str]:
    """Return the function that made the sample's allocation. This is the default way to group samples."""
    return (next((frame.function for location in sample.stack for frame in location.frames), "<unknown>"),)


class HeapChange(t.NamedTuple):
    """The change between two heap profiles for one call stack and object size, with its sampling variance."""

    sample: Sample
    before: int
    after: int
    variance: float
    objects: _SizeClass


def changes(before: Profile, after: Profile, sample_type: str = "inuse_space") -> Iterator[HeapChange]:
    """Yield the HeapChange for each stack and object size, in profile order.

    Raises ProfileError unless both are heap profiles with the same sampling rate.
    """
    period = _period(before)
    if _period(after) != period:
        raise ProfileError(
            f"One heap was sampled every {period} bytes, the other every {_period(after)}: run both with the same rate."
        )
    column = after.column(sample_type)
    allocated, in_use = (1, 3) if sample_type.endswith("_space") else (0, 2)
    # Go hides the runtime's innermost frames, so several samples may have the same stack. Add them up.
    totals_by_stack: dict[tuple[object, ...], tuple[Sample, tuple[list[int], list[int]]]] = {}
    for side, profile in enumerate((before, after)):
        for sample in profile.samples:
            _first, sides = totals_by_stack.setdefault((sample.stack, sample.labels), (sample, ([0] * 4, [0] * 4)))
            for index, value in enumerate(sample.values):
                sides[side][index] += value
    for sample, (old, new) in totals_by_stack.values():
        size_class = _size_class(sample, period, sample_type)
        born = _sampled_count(new[allocated], size_class) - _sampled_count(old[allocated], size_class)
        if column == allocated:
            size_class = size_class._replace(born=max(born, 0.0), died=max(-born, 0.0))
        else:
            live_before, live_after = _sampled_count(old[in_use], size_class), _sampled_count(new[in_use], size_class)
            freed = born - (live_after - live_before)
            died = max(0.0, live_before - live_after, min(live_before, freed) if freed >= 0 else live_before)
            size_class = size_class._replace(born=died + live_after - live_before, died=died)
        variance = size_class.weight**2 * (size_class.born + size_class.died) * (1 - size_class.probability)
        yield HeapChange(sample, old[column], new[column], variance, size_class)


def estimate(value: float, count: float, confidence: float = 0.95, step: float = 0.0, seen: float = 0.0) -> Estimate:
    """Return an Estimate with a confidence interval for ``value``, which was extrapolated from sampled objects.

    ``count`` is the number of sampled objects. It may be an effective sample size, so it need not be an integer.
    ``step`` is how much one more sampled object would add to the value (default: value / count). ``seen`` is the total
    of the sampled objects before extrapolation. The lower bound is never below that total.
    """
    tail = (1 - confidence) / 2
    step = step or (value / count if count else 0.0)
    low = max(seen, value / count * _gamma_quantile(tail, count) if count else 0.0)
    variance = value * value / count if count else 0.0
    if not step and not variance:
        return Estimate(value, low, value, count)
    upper_mean, upper_variance = value + step, variance + step * step
    high = upper_mean and (
        upper_variance / upper_mean * _gamma_quantile(1 - tail, upper_mean * upper_mean / upper_variance)
    )
    return Estimate(value, min(low, value), high, count)


def estimate_heap_use(
    profile: Profile, sample_type: str = "inuse_space", places: Places = flat
) -> dict[t.Any, Estimate]:
    """Estimate the heap use of each code location, with 95 % confidence intervals.

    Raises ProfileError if the profile is not a heap profile.
    """
    period, column = _period(profile), profile.column(sample_type)
    classes: dict[t.Any, list[_SizeClass]] = {}
    values: dict[t.Any, int] = {}
    for sample in profile.samples:
        if sample.values[column]:
            size_class = _size_class(sample, period, sample_type)
            count = _sampled_count(sample.values[column], size_class)
            for place in places(sample):
                values[place] = values.get(place, 0) + sample.values[column]
                classes.setdefault(place, []).append(size_class._replace(born=count))
    return {
        place: _estimate_sum(values[place], place_classes, period, sample_type)
        for place, place_classes in sorted(classes.items(), key=lambda item: -values[item[0]])
    }


def growth(
    before: Profile,
    after: Profile,
    sample_type: str = "inuse_space",
    places: Places = flat,
    alarm: float = ALARM,
) -> list[HeapGrowth]:
    """Return the growth of live memory at each code location, largest first.

    The values match `go tool pprof -base`. Both profiles must come from the same process, without a restart.
    ``alarm`` is the false alarm rate. Pass 0 to skip the significance tests, which take most of the time; nothing
    is then marked as significant. Raises ProfileError unless both are heap profiles.
    """
    period = _period(before)
    classes: dict[t.Any, list[_SizeClass]] = {}
    values: dict[t.Any, int] = {}
    for change in changes(before, after, sample_type):
        for place in places(change.sample):
            values[place] = values.get(place, 0) + change.after - change.before
            classes.setdefault(place, []).append(change.objects)
    growths = [_growth(place, values[place], classes[place], period, sample_type) for place in classes]
    if alarm:
        growths = _with_significance(growths, classes, alarm)
    return sorted(growths, key=lambda grown: (-grown.value, str(grown.place)))


def _with_significance(
    growths: list[HeapGrowth], classes: dict[t.Any, list[_SizeClass]], alarm: float
) -> list[HeapGrowth]:
    growths = [grown._replace(chance=_growth_p_value(classes[grown.place])) for grown in growths]
    all_born = (
        [size_class._replace(born=size_class.born + size_class.died, died=0) for size_class in classes[grown.place]]
        for grown in growths
    )
    limit = _tarone_level(list(map(_growth_p_value, all_born)), alarm)
    return [grown._replace(significant=grown.value > 0 and grown.chance <= limit) for grown in growths]


def leaks(
    captures: Sequence[Profile],
    sample_type: str = "inuse_space",
    places: Places = flat,
    alarm: float = ALARM,
) -> list[HeapGrowth]:
    """Return the code locations whose memory grew significantly, and was still growing in the second half of the run.

    The second condition distinguishes a leak from a cache that fills once. It is checked only if there are at least
    three profiles, which should be evenly spaced. The returned growth is from the first profile to the last. Raises
    ProfileError for fewer than two profiles.
    """
    if len(captures) < 2:
        raise ProfileError("Measuring growth needs at least two heap profiles.")
    grown = [
        candidate
        for candidate in growth(captures[0], captures[-1], sample_type, places, alarm)
        if candidate.significant
    ]
    if len(captures) == 2 or not grown:
        return grown
    late_growths = growth(captures[(len(captures) - 1) // 2], captures[-1], sample_type, places, alarm)
    still_growing = {
        candidate.place for candidate in late_growths if candidate.value > 0 and candidate.chance <= LATE_GROWTH_ALPHA
    }
    return [candidate for candidate in grown if candidate.place in still_growing]


def smallest_detectable_leak(period: float, places: int = 20, alarm: float = ALARM, power: float = 0.95) -> float:
    """Return the smallest leak of small objects, in bytes, that leaks() detects with probability ``power``.

    ``places`` is the number of code locations being tested: about 20 in a busy manager. The result assumes that the
    leaking code allocates and frees nothing else. If it also allocates and frees 4 MB, the leak is detected at most
    a third of the time.
    """
    return period * _samples_needed(places, alarm, power)


def _samples_needed(places: int, alarm: float, power: float) -> float:
    """Return how many of a leak's objects must be sampled, on average, to detect it with probability ``power``."""
    whole_run_count = math.ceil(math.log2(places / alarm))
    second_half_count = math.ceil(-math.log2(LATE_GROWTH_ALPHA))
    # A leak must be detected by two tests (whole run and second half), so split the allowed miss rate between them.
    power_per_test = (1 + power) / 2
    return max(_gamma_quantile(power_per_test, whole_run_count), 2 * _gamma_quantile(power_per_test, second_half_count))


class DeltaError(ProfileError):
    """Raised for a heap profile that is already a difference, in which allocations and frees cannot be separated."""


def _period(profile: Profile) -> int:
    if tuple(kind.type for kind in profile.types[:4]) != HEAP:
        raise ProfileError(
            f"Error bars are for heap profiles; this one holds {', '.join(kind.type for kind in profile.types)}."
        )
    if any(value < 0 for sample in profile.samples for value in sample.values):
        raise DeltaError(
            "This heap profile is already a difference (captured with heap?seconds=), so it has no error bars: "
            "capture two heap profiles, and give the first as base."
        )
    return max(1, profile.period)


def _size_class(sample: Sample, period: int, sample_type: str) -> _SizeClass:
    size = next((value for key, value, _unit in sample.labels if key == "bytes" and isinstance(value, int)), 0)
    if size <= 0:
        objects, space = max((sample.values[2:4], sample.values[0:2]), key=lambda pair: pair[0])
        size = max(1, space // objects) if objects else 1
    probability = 1.0 if period == 1 else -math.expm1(-size / period)
    unit = size if sample_type.endswith("_space") else 1
    return _SizeClass(unit / probability, probability, 0.0, 0.0, float(unit))


def _sampled_count(value: int, size_class: _SizeClass) -> float:
    """Convert a scaled profile value back to a count of sampled objects. Rounding undoes Go's truncation."""
    return float(round(value / size_class.weight))


def _growth(place: t.Any, value: int, classes: list[_SizeClass], period: int, sample_type: str) -> HeapGrowth:
    """Return the memory growth of one code location: allocations minus frees, with a confidence interval.

    The intervals of the two terms are combined by the MOVER method (Zou and Donner 2008).
    """
    born = _estimate_sum(
        sum(size_class.weight * size_class.born for size_class in classes), classes, period, sample_type
    )
    freed_classes = [size_class._replace(born=size_class.died) for size_class in classes]
    died = _estimate_sum(
        sum(size_class.weight * size_class.died for size_class in classes), freed_classes, period, sample_type
    )
    low = value - math.hypot(born.value - born.low, died.high - died.value)
    high = value + math.hypot(born.high - born.value, died.value - died.low)
    counts = (sum(size_class.born for size_class in classes), sum(size_class.died for size_class in classes))
    return HeapGrowth(place, value, low, high, *counts, 1.0, False)


def _estimate_sum(value: float, classes: list[_SizeClass], period: int, sample_type: str) -> Estimate:
    """Return ``value``, a total over the allocations in several size classes, with its confidence interval."""
    counts = sum(size_class.born for size_class in classes)
    variance = sum(size_class.weight**2 * size_class.born * (1 - size_class.probability) for size_class in classes)
    unscaled_total = min(value, sum(size_class.seen * size_class.born for size_class in classes))
    if period == 1:
        return Estimate(value, value, value, counts)
    step = float(period)
    if not sample_type.endswith("_space"):
        step = max((size_class.weight for size_class in classes if size_class.born), default=period / SMALLEST_OBJECT)
    effective = value * value / variance if variance else 0.0
    return estimate(value, effective, step=step, seen=value if not variance else unscaled_total)._replace(noted=counts)


def _growth_p_value(classes: list[_SizeClass]) -> float:
    """Return an upper bound on the probability that constant memory use appears to grow at least this much."""
    changed = [size_class for size_class in classes if size_class.born + size_class.died]
    net_growth = sum(size_class.weight * (size_class.born - size_class.died) for size_class in changed)
    if net_growth <= 0:
        return 1.0
    if all(size_class.probability == 1.0 for size_class in changed):
        return 0.0
    pairs = {size_class: _max_pairs(size_class) for size_class in changed if size_class.probability > LARGE}

    def exponent(scale: float) -> float:
        """Return the exponent of the Chernoff bound. Every ``scale`` gives a valid bound."""
        total = -scale * net_growth
        for size_class in changed:
            scaled_weight = scale * size_class.weight
            if size_class in pairs:
                half_seen_chance = size_class.probability * (1 - size_class.probability)
                total += pairs[size_class] * math.log1p(4 * half_seen_chance * math.sinh(scaled_weight / 2) ** 2)
            else:
                total += (size_class.born + size_class.died) * (
                    scaled_weight + math.log1p(math.exp(-2 * scaled_weight)) - math.log(2)
                )
        return total

    heaviest = max(size_class.weight for size_class in changed)
    coarse_scale = _argmin(exponent, [1.3**power / heaviest for power in range(-40, 25)])
    fine_scale = _argmin(exponent, [coarse_scale * 1.3 ** (step / 8) for step in range(-8, 9)])
    return min(1.0, math.exp(min(0.0, exponent(fine_scale))) + (RARE if pairs else 0.0))


def _argmin(function: Callable[[float], float], points: list[float]) -> float:
    """Return the point in the sorted list ``points`` at which a convex function is lowest."""
    low, high = 0, len(points) - 1
    while low < high:
        middle = (low + high) // 2
        if function(points[middle]) <= function(points[middle + 1]):
            high = middle
        else:
            low = middle + 1
    return points[low]


def _max_pairs(size_class: _SizeClass) -> float:
    """Return an upper bound on the number of allocate/free pairs in a size class, including unsampled ones.

    The true number exceeds the bound with a probability of one in a million.
    """
    sampled_count = size_class.born + size_class.died
    mean = sampled_count * (1 - size_class.probability) / size_class.probability**2
    unsampled_count = math.ceil(mean + 5 * math.sqrt(mean) + 5)
    if mean < 100:
        unsampled_count, term, tail_probability = 0, math.exp(-mean), 1 - math.exp(-mean)
        while tail_probability > RARE:
            unsampled_count += 1
            term *= mean / unsampled_count
            tail_probability -= term
    return max(size_class.born, size_class.died, (sampled_count + unsampled_count) / 2)


def _tarone_level(min_p_values: list[float], alarm: float) -> float:
    """Return the significance level for each test, after Tarone's (1990) correction for multiple testing.

    ``min_p_values`` holds the smallest p-value that each test could reach.
    """
    for count in range(1, len(min_p_values) + 1):
        if sum(p_value <= alarm / count for p_value in min_p_values) <= count:
            return alarm / count
    return alarm


@functools.lru_cache(maxsize=4096)
def _gamma_quantile(probability: float, shape: float) -> float:
    """Return a quantile of the gamma distribution with the given shape and scale 1, accurate to about 0.1 %."""
    if shape <= 0:
        return 0.0
    z = statistics.NormalDist().inv_cdf(probability)
    guess = shape * max(1e-9, 1 - 1 / (9 * shape) + z / (3 * math.sqrt(shape))) ** 3  # Wilson-Hilferty approximation
    if shape > 50:
        return guess
    low, high = 0.0, shape + 10 * math.sqrt(shape) + 20
    for _round in range(40):
        middle = (low + high) / 2
        low, high = (middle, high) if _gamma_cdf(middle, shape) < probability else (low, middle)
    return (low + high) / 2


def _gamma_cdf(x: float, shape: float) -> float:
    """Return the gamma distribution's CDF at ``x``, computed by series expansion."""
    term = total = 1 / shape
    divisor = shape
    while term > total * 1e-12:
        divisor += 1
        term *= x / divisor
        total += term
    return total * math.exp(-x + shape * math.log(x) - math.lgamma(shape)) if x > 0 else 0.0
