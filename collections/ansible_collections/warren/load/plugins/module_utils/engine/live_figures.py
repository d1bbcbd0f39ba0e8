# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""p50, p99 and errors for the progress line of calls that are under way. PRIVATE to the collection."""

from __future__ import annotations

import math
import time
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.stats.quantiles import quantile
from ansible_collections.warren.load.plugins.module_utils.units import many, number

from .status import STATUS_PERIOD

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from .calls import Recording

SAMPLE = 200  # calls read at each poll of a loop, so the cost does not grow with the rate
BUCKETS = 50  # for each factor of e: 2 % wide
SHARES = {"p50": 0.5, "p99": 0.99}


class LiveFigures:
    """Estimates of the response time so far, from a histogram of a sample. Results never use them."""

    def __init__(self) -> None:
        self._buckets: Counter[int] = Counter()
        self.errors = 0
        self._text, self._expires = "", 0.0

    def watching(self, keep: Callable[[Recording], None] | None = None) -> Callable[[Recording], None]:
        """For ``keep`` of one loop: counts its new calls, then calls ``keep``."""
        seen = failed = 0

        def watch(recording: Recording) -> None:
            nonlocal seen, failed
            stride = max(1, math.ceil((len(recording) - seen) / SAMPLE))
            for row in range(seen, len(recording), stride):
                if not recording.outcome[row]:
                    ms = max(1e-3, (recording.done[row] - recording.intended[row]) * 1e3)
                    self._buckets[round(math.log(ms) * BUCKETS)] += stride
            self.errors += recording.unserved - failed
            seen, failed = len(recording), recording.unserved
            if keep is not None:
                keep(recording)

        return watch

    def percentiles(self, *, fresh: bool = False) -> str:
        """``, p50 1.8 ms, p99 7 ms``, or "" while no call was answered."""
        if fresh or not self._text or time.monotonic() >= self._expires:
            self._expires = time.monotonic() + STATUS_PERIOD
            self._text = "".join(
                f", {name} {self._estimate(share)} ms" for name, share in SHARES.items() if self._buckets
            )
        return self._text

    def text(self) -> str:
        """The percentiles and the errors, to be appended to a count."""
        return f"{self.percentiles()}, {many(self.errors, 'error')}"

    def _estimate(self, share: float) -> str:
        left = share * self._buckets.total()
        buckets = iter(sorted(self._buckets))
        bucket = 0
        while left > 0:
            bucket = next(buckets)
            left -= self._buckets[bucket]
        return number(float(f"{math.exp(bucket / BUCKETS):.2g}"))


def final_text(recording: Recording) -> str:
    """LiveFigures.text() with exact values, for when the calls are over and their replies checked."""
    times = sorted(recording.response_time())
    percentiles = "".join(f", {name} {number(quantile(times, share))} ms" for name, share in SHARES.items() if times)
    return f"{percentiles}, {many(recording.unserved, 'error')}"
