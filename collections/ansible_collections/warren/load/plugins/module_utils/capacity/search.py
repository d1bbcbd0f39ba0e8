# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which size a capacity search tries next. Pure. PRIVATE to the collection."""

from __future__ import annotations

import math
import typing as t

if t.TYPE_CHECKING:
    from collections.abc import Iterable

# The things that each dimension counts.
DIMENSIONS = {"services": "services", "replicas": "replicas", "nodes": "nodes", "rate": "calls/s"}
GROWTH = math.sqrt(2)  # a small overshoot is quick to recover from, and two bisections reach the precision
PRECISION = 1.1  # the ratio between the ends of a finished bracket


def next_size(
    holds: int, fails_at: int | None, least: int, most: int, landmarks: Iterable[int] = (), *, near: bool = False
) -> int | None:
    """The next size, or None if the search is done. ``holds`` is 0 until a size has held.

    ``landmarks`` are sizes that objectives name. One inside the final bracket is tried too, so that it can be judged.
    ``near``: the size that held last was close to a limit. The next step is then small enough to need no bisection,
    because an overload can leave Warren slower for good.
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
    """``420 services``, ``1 node``, ``800 calls/s``."""
    things = DIMENSIONS[dimension]
    return f"{size} {things.removesuffix('s') if size == 1 and dimension != 'rate' else things}"


def _rounded(size: float) -> int:
    return round(float(f"{size:.2g}"))
