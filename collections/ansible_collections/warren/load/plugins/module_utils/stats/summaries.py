# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Numbers as the results carry them: a value with its unit, its 95 % interval and the number of samples behind it."""

from __future__ import annotations

import math
import typing as t
from itertools import pairwise

from .means import mean_interval
from .quantiles import quantile, quantile_interval, samples_to_bound

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Sequence

PERCENTILES = {"p50": 0.50, "p90": 0.90, "p95": 0.95, "p99": 0.99, "p999": 0.999}


class Number(t.TypedDict):
    """One number of the results; ``low`` and ``high`` are None where no interval can be given.

    ``effective``, where there: how many independent samples the ``n`` are worth for it. ``largest``, where there: the
    largest sample, as ``n`` would bound the number and ``effective`` do not.

    ``at_least``: the number is at least so much, as what was measured had not ended. ``coverage`` says what was seen of
    what there was; where that is not everything (``complete`` False) an objective can fail by the number, but not pass.
    ``unjudged`` says why no objective judges the number at all. ``capped`` names the setting that kept a rate from
    being higher: it can meet a target, but not miss one.
    """

    value: float | None
    unit: str
    low: float | None
    high: float | None
    n: int
    effective: t.NotRequired[int]
    largest: t.NotRequired[float | None]
    at_least: t.NotRequired[bool]
    coverage: t.NotRequired[str]
    complete: t.NotRequired[bool]
    unjudged: t.NotRequired[str]
    capped: t.NotRequired[str]


def _rounded(value: float | None) -> float | None:
    """Six significant digits: more than any clock here carries."""
    return None if value is None else float(f"{value:.6g}")


def number(value: float | None, unit: str, n: int = 1, low: float | None = None, high: float | None = None) -> Number:
    """A Number; ``value`` None says that nothing was measured."""
    return {"value": _rounded(value), "unit": unit, "low": _rounded(low), "high": _rounded(high), "n": n}


def quantile_number(
    values: Sequence[float], ordered: Sequence[float], q: float, unit: str, regular: Collection[int] = ()
) -> Number:
    """Quantile ``q`` of samples in the order measured, which are ``ordered`` too, with its interval.

    ``regular`` as quantile_interval() takes it.
    """
    if not ordered:
        return number(None, unit, 0)
    low, high, effective = quantile_interval(values, ordered, q, regular)
    result = number(quantile(ordered, q), unit, len(ordered), low, high)
    if effective < len(ordered):
        result["effective"] = effective
        if high is None and len(ordered) >= samples_to_bound(q):
            result["largest"] = _rounded(ordered[-1])
    return result


def mean_number(values: Sequence[float], unit: str) -> Number:
    """The mean of samples in the order measured, with its interval."""
    if not values:
        return number(None, unit, 0)
    mean, low, high = mean_interval(values)
    return number(mean, unit, len(values), low, high)


def rate_number(moments: Sequence[float], since: float, unit: str) -> Number:
    """How many things came a second, from the moments (s) at which they did, counted from ``since`` on.

    Its interval is that of the time between two of them. No more digits are told than that carries.
    """
    ordered = sorted(moments)
    if not ordered or ordered[-1] <= since:
        return number(None, unit, len(ordered))
    rate = len(ordered) / (ordered[-1] - since)
    gaps = [max(later - before, 0.0) for before, later in pairwise([since, *ordered])]  # rounding can give less
    _gap, shortest, longest = mean_interval(gaps)
    if not shortest or not longest:
        return number(rate, unit, len(ordered))
    low, high = 1 / longest, 1 / shortest
    digits = 1 - math.floor(math.log10(high - low)) if high > low else 6
    # Each keeps two significant digits, however wide the interval is.
    rate, low, high = (round(one, max(digits, 1 - math.floor(math.log10(one)))) for one in (rate, low, high))
    return number(rate, unit, len(ordered), low, high)


def summary(
    values: Iterable[float], unit: str, *, mean: bool = True, regular: Collection[int] = ()
) -> dict[str, Number]:
    """The PERCENTILES, ``min``, ``max`` and ``mean`` of samples in the order measured (``mean`` False leaves it out).

    ``regular``: the positions of those that waited in a stall which every cycle of a timer has, see stalls.py.

    The minimum and the maximum have no interval: no number of samples bounds them.
    """
    measured = list(values)
    ordered = sorted(measured)
    result = {name: quantile_number(measured, ordered, q, unit, regular) for name, q in PERCENTILES.items()}
    result["min"] = number(ordered[0] if ordered else None, unit, len(ordered))
    result["max"] = number(ordered[-1] if ordered else None, unit, len(ordered))
    if mean:
        result["mean"] = mean_number(measured, unit)
    return result


def censored(spread: dict[str, Number], least: float | None) -> dict[str, Number]:
    """A spread of times of which those from ``least`` on are only known to be at least so long; None: none are."""
    least = _rounded(least)  # as the values are
    if least is None:
        return spread
    for name, one in spread.items():
        ends = (one["value"], one["high"], one.get("largest"))
        if name == "mean" or any(end is not None and end >= least for end in ends):
            one["high"] = None
            one.pop("largest", None)
        if one["value"] is not None and (name == "mean" or one["value"] >= least):
            one["at_least"] = True
    return spread
