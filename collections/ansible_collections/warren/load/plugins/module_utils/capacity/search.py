# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Choose the next size for a capacity search to try. Pure functions. PRIVATE to the collection."""

from __future__ import annotations

import math
import typing as t

if t.TYPE_CHECKING:
    from collections.abc import Iterable

# The unit of each search dimension.
DIMENSIONS = {"services": "services", "replicas": "replicas", "nodes": "nodes", "rate": "calls/s"}
# Each step of the search multiplies the load size by this factor.
# A small growth factor keeps overloads brief, and two bisections then find the capacity to within 10 %.
GROWTH = math.sqrt(2)
PRECISION = 1.1  # bisection stops when the size that failed is within this factor of the size that passed


def next_size(
    holds: int, fails_at: int | None, least: int, most: int, landmarks: Iterable[int] = (), *, near: bool = False
) -> int | None:
    """Return the next load size to try, or None if the search is done.

    ``holds`` is 0 until a size passes, and ``fails_at`` is None until one fails.

    ``landmarks`` are the sizes that objectives require. After bisection, any of them that is still undecided is tried
    too.

    Pass ``near`` if a metric was close to its limit at the last size. The size then grows by only 10 %, which avoids a
    heavy overload that could slow Warren down permanently, and makes bisection unnecessary.
    """
    if fails_at is None:
        larger = math.floor(holds * PRECISION) if near else _rounded(holds * GROWTH)
        return None if holds >= most else min(most, max(holds + 1, larger))
    if not holds:
        return None if fails_at <= least else max(least, fails_at // 2)
    if fails_at > max(holds + 1, PRECISION * holds):
        middle = math.sqrt(holds * fails_at)
        return next(size for size in (_rounded(middle), round(middle), holds + 1) if holds < size < fails_at)
    return next((size for size in landmarks if holds < size < fails_at), None)


def size_text(size: int, dimension: str) -> str:
    """Format a size with its unit: ``420 services``, ``1 node``, ``800 calls/s``."""
    unit = DIMENSIONS[dimension]
    return f"{size} {unit.removesuffix('s') if size == 1 and dimension != 'rate' else unit}"


def _rounded(size: float) -> int:
    return round(float(f"{size:.2g}"))
