# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fits the curve ``a + b * size ** k`` to show how a measurement grows with size.

Errors are assumed to be proportional to the values. The confidence interval of k comes from the profile likelihood.

A prediction's interval covers the curves of all plausible exponents. It also covers all linear-plus-quadratic curves
that fit the data equally well, because they resemble a power law over a few sizes but grow faster beyond them.

All functions are pure.
"""

from __future__ import annotations

import dataclasses
import math
import typing as t

from .shifts import student_critical_value

if t.TYPE_CHECKING:
    from collections.abc import Sequence

EXPONENTS = [step / 20 for step in range(10, 61)]  # candidate exponents, 0.5 to 3
# Candidate values (0.01 to 100) for the ratio of a curve's quadratic term to its linear term at the largest size.
QUADRATIC_RATIOS = [10 ** (step / 10) for step in range(-20, 21)]
MIN_SIZES = 4  # minimum number of distinct sizes: three for the fit's parameters, and one to estimate the error
MIN_ERROR = 0.01  # floor for the relative error, because a few points can fit a curve by chance
MAX_LINEAR_EXPONENT = 1.1  # the highest exponent that still counts as linear
MIN_RISE = 1.5  # factor by which a measurement must have grown to be called superlinear
MAX_SPAN = 10  # a prediction whose bounds differ by a larger factor says nothing


def is_telling(low: float | None, high: float | None) -> bool:
    """Return whether a prediction with this interval is worth showing."""
    return low is not None and high is not None and 0 < high <= MAX_SPAN * low


@dataclasses.dataclass(frozen=True)
class _Curve:
    """A curve ``a + b * (size ** exponent + quadratic * size ** 2)``, with a and b fitted by weighted least squares."""

    exponent: float
    quadratic: float
    center: float
    level: float
    slope: float
    weight: float
    spread: float
    residual: float

    def at(self, size: float) -> float:
        return self.level + self.slope * (_basis(size, self.exponent, self.quadratic) - self.center)

    def standard_error(self, size: float) -> float:
        """Return the standard error of a new measurement at ``size``, assuming a relative error of 1."""
        distance = _basis(size, self.exponent, self.quadratic) - self.center
        return math.sqrt(self.at(size) ** 2 + 1 / self.weight + distance**2 / self.spread)


def _basis(size: float, exponent: float, quadratic: float) -> float:
    return math.pow(size, exponent) + quadratic * size * size


def _fit_curve(sizes: Sequence[float], values: Sequence[float], exponent: float, quadratic: float = 0.0) -> _Curve:
    points = [
        (_basis(size, exponent, quadratic), values[index], values[index] ** -2) for index, size in enumerate(sizes)
    ]
    weight = sum(w for _x, _y, w in points)
    center, level = sum(w * x for x, _y, w in points) / weight, sum(w * y for _x, y, w in points) / weight
    spread = sum(w * (x - center) ** 2 for x, _y, w in points)
    slope = sum(w * (x - center) * (y - level) for x, y, w in points) / spread
    residual = sum(w * (y - level - slope * (x - center)) ** 2 for x, y, w in points)
    return _Curve(exponent, quadratic, center, level, slope, weight, spread, residual)


class GrowthCurve:
    """A growth curve fitted to positive ``values``. Raises ValueError for fewer than four distinct sizes."""

    def __init__(self, sizes: Sequence[float], values: Sequence[float]) -> None:
        if len(set(sizes)) < MIN_SIZES:
            raise ValueError(f"a fit needs {MIN_SIZES} different sizes")
        self._size_range = min(sizes), max(sizes)
        curves = [_fit_curve(sizes, values, exponent) for exponent in EXPONENTS]
        self._best = min(curves, key=lambda curve: curve.residual)
        freedom = len(sizes) - 3
        error = max(MIN_ERROR, math.sqrt(self._best.residual / freedom))
        self._relative_margin = student_critical_value(0.05, freedom) * error
        max_residual = self._best.residual + self._relative_margin**2
        self._plausible = [curve for curve in curves if curve.residual <= max_residual]
        mixtures = (_fit_curve(sizes, values, 1.0, ratio / max(sizes)) for ratio in QUADRATIC_RATIOS)
        self._mixtures = [curve for curve in mixtures if curve.residual <= max_residual]

    @property
    def exponent(self) -> tuple[float, float, float]:
        """The fitted exponent and its 95 % interval: ``(k, low, high)``."""
        return self._best.exponent, self._plausible[0].exponent, self._plausible[-1].exponent

    @property
    def superlinear(self) -> bool:
        """Whether growth is faster than linear with statistical significance, and the total rise reaches MIN_RISE."""
        at_smallest, at_largest = (self._best.at(size) for size in self._size_range)
        return self.exponent[1] > MAX_LINEAR_EXPONENT and at_largest >= MIN_RISE * at_smallest

    def at(self, size: float) -> tuple[float, float, float]:
        """Predict the measurement at ``size``, with its interval: ``(value, low, high)``."""
        bounds = [
            curve.at(size) + sign * self._relative_margin * curve.standard_error(size)
            for curve in (*self._plausible, *self._mixtures)
            for sign in (-1, 1)
        ]
        return max(0.0, self._best.at(size)), max(0.0, min(bounds)), max(0.0, *bounds)
