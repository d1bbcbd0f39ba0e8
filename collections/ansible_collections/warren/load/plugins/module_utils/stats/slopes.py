# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Linear regression through a few points, with a Student's t interval for the slope. Pure functions.

Python 3.9 and newer.
"""

from __future__ import annotations

import math
import typing as t

from .shifts import student_critical_value

if t.TYPE_CHECKING:
    from collections.abc import Sequence


def slope(
    xs: Sequence[float], ys: Sequence[float], confidence: float = 0.95, grain: float = 0.0
) -> tuple[float, float | None, float | None]:
    """Return the least-squares ``(slope, low, high)``. The bounds are None for two points, which always fit exactly.

    ``grain`` is the resolution of the values, and sets a floor for the error. Raises ValueError for fewer than two
    distinct x values.
    """
    n = len(xs)
    mean_x, mean_y = math.fsum(xs) / n, math.fsum(ys) / n
    x_squares = math.fsum((x - mean_x) ** 2 for x in xs)
    if not x_squares:
        raise ValueError("a slope needs two different x values")
    gradient = math.fsum((x - mean_x) * (ys[index] - mean_y) for index, x in enumerate(xs)) / x_squares
    freedom = n - 2
    if freedom < 1:
        return gradient, None, None
    variance = math.fsum((ys[index] - mean_y - gradient * (x - mean_x)) ** 2 for index, x in enumerate(xs)) / freedom
    variance = max(variance, grain**2 / 12)  # at least the variance of the rounding error
    margin = student_critical_value(1 - confidence, freedom) * math.sqrt(variance / x_squares)
    return gradient, gradient - margin, gradient + margin
