# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute the live p50, p99 and error count that are shown on the progress line."""

from __future__ import annotations

import math
import time
import typing as t
from collections import Counter

from ...stats.quantiles import quantile
from ...stats.summaries import has_enough_samples
from ...text.units import number, pluralize
from .status import STATUS_PERIOD, with_brief

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from .recording import Recording
    from .reporter import Reporter

MAX_SAMPLED_CALLS = 200  # maximum calls sampled per progress poll, so that the cost does not grow with the call rate
LOG_RESOLUTION = 50  # latency histogram resolution: each bucket is about 2 % (1/50) wider than the previous one
SHARES = {"p50": 0.5, "p99": 0.99}


class LiveMetrics:
    """Estimates response time percentiles from a sample of calls, for the progress line only (not the results)."""

    def __init__(self) -> None:
        self._buckets: Counter[int] = Counter()
        self.errors = 0
        self._text, self._expires = "", 0.0

    def update_callback(self, keep: Callable[[Recording], None] | None = None) -> Callable[[Recording], None]:
        """Return a callback that updates the live metrics from a recording, then passes the recording to ``keep``."""
        counted_rows = counted_errors = 0

        def watch(recording: Recording) -> None:
            nonlocal counted_rows, counted_errors
            stride = max(1, math.ceil((len(recording) - counted_rows) / MAX_SAMPLED_CALLS))
            for row in range(counted_rows, len(recording), stride):
                if not recording.outcome[row]:
                    ms = max(1e-3, (recording.done[row] - recording.intended[row]) * 1e3)
                    self._buckets[round(math.log(ms) * LOG_RESOLUTION)] += stride
            self.errors += recording.unserved - counted_errors
            counted_rows, counted_errors = len(recording), recording.unserved
            if keep is not None:
                keep(recording)

        return watch

    def progress_callback(self, reporter: Reporter, calls: int) -> Callable[[int], None]:
        """Return a callback that reports how many of ``calls`` are done."""

        def progress(done: int) -> None:
            times = self.progress_text()
            text, brief = f"{done} of {calls} calls{times}", f"{done}/{calls}{times}"
            reporter.progress(done, calls, "calls", with_brief(text, brief), now=done == calls)

        return progress

    def percentiles(self, *, fresh: bool = False) -> str:
        """Return text such as ``, p50 1.8 ms, p99 7 ms``, or "" if no call has been answered yet."""
        if fresh or not self._text or time.monotonic() >= self._expires:
            self._expires = time.monotonic() + STATUS_PERIOD
            shares = _percentiles_to_show(self._buckets.total()).items()
            self._text = "".join(f", {name} {self._estimate(share)} ms" for name, share in shares)
        return self._text

    def progress_text(self) -> str:
        """Return the percentiles and the error count as text to append to the progress line's call count."""
        return f"{self.percentiles()}, {pluralize(self.errors, 'error')}"

    def _estimate(self, share: float) -> str:
        remaining_calls = share * self._buckets.total()
        buckets = iter(sorted(self._buckets))
        bucket = 0
        while remaining_calls > 0:
            bucket = next(buckets)
            remaining_calls -= self._buckets[bucket]
        return number(float(f"{math.exp(bucket / LOG_RESOLUTION):.2g}"))


def final_text(recording: Recording) -> str:
    """Return the exact percentiles and error count for the progress line. Call it after the replies are validated."""
    times = sorted(recording.answered().response_time())
    shares = _percentiles_to_show(len(times)).items()
    percentiles = "".join(f", {name} {number(quantile(times, share))} ms" for name, share in shares)
    wrong_replies = len(times) - (len(recording) - recording.failed)
    text = f"{percentiles}, {pluralize(recording.unserved - wrong_replies, 'error')}"
    return f"{text}, {pluralize(wrong_replies, 'wrong reply', 'wrong replies')}" if wrong_replies else text


def _percentiles_to_show(samples: int) -> dict[str, float]:
    """Return the percentiles to display, by label. A percentile with too few samples is replaced by the maximum."""
    return (
        dict(pair if has_enough_samples(samples, pair[1]) else ("max", 1.0) for pair in SHARES.items())
        if samples
        else {}
    )
