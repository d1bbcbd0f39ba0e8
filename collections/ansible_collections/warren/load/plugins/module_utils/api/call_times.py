# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Count and time the calls of each RPC.

The counts are plain data, so that those of several steps and processes can be added up.
"""

from __future__ import annotations

import contextlib
import contextvars
import math
import time
import typing as t
from collections import Counter, defaultdict

from ..records.call_counts import CallCounts, Hang, Timeout
from ..records.record import ABSENT
from .errors import (
    FROM_HANDLER,
    REFUSAL,
    TIMEOUT,
    NotFound,
    NotLeader,
    WarrenError,
    facts_of,
    having,
    is_transient,
    text_of,
    without_ids,
)

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping

LOG_RESOLUTION = 25  # latency histogram resolution: each bucket is about 4 % (1/25) wider than the previous one
MIN_LATENCY_MS = 1e-3  # minimum recorded latency in ms; faster calls are rounded up to it
MAX_ERROR_MESSAGES = 10  # maximum number of distinct error messages per RPC


class CallTimes:
    """Collects the latencies and error counts of each RPC."""

    def __init__(self) -> None:
        self._answered: dict[str, Counter[int]] = defaultdict(Counter)
        self._failed: dict[str, Counter[str]] = defaultdict(Counter)
        self._refused: dict[str, Counter[str]] = defaultdict(Counter)
        self._wrong: dict[str, Counter[str]] = defaultdict(Counter)
        self._timeouts: dict[str, list[Timeout]] = defaultdict(list)
        self._hangs: dict[str, list[Hang]] = defaultdict(list)
        self.revived: set[str] = set()  # the ids of container records
        self.checks: CallTimes | None = None

    def add(self, method: str, seconds: float, error: WarrenError | None = None) -> None:
        """Record one call. "Not found" errors and redirects to the leader count as successful responses."""
        if error is None or isinstance(error, (NotFound, NotLeader)):
            self._answered[method][_bucket(1e3 * seconds)] += 1
        else:
            self.add_failure(method, error)

    def add_failure(self, method: str, error: WarrenError) -> None:
        _count_message(self._failed[method], without_ids(text_of(error)), 1)
        if not is_transient(error):
            _count_message(self._refused[method], str(without_ids(str(error))), 1)

    def add_many(self, method: str, times: Iterable[float], errors: Mapping[str, int], *, judged: bool = True) -> None:
        """Record a batch of calls that were timed elsewhere.

        ``times`` holds the latency of each successful call in ms, and ``errors`` maps error messages to counts. Pass
        ``judged=False`` if no test objective checks these calls for errors. Permanent errors are then also counted as
        Warren's fault.
        """
        self._answered[method].update(map(_bucket, times))
        for text, count in errors.items():
            _count_message(self._failed[method], text, count)
            if not judged and REFUSAL in facts_of(text):
                _count_message(self._refused[method], str(text), count)

    def add_hung(self, method: str, errors: Mapping[str, int], seconds: float | None = None) -> None:
        """Count the errors of a call that timed out or lost its connection on every retry as Warren's fault.

        ``seconds`` is for how long it has hung, if that is known.
        """
        for text, count in errors.items():
            _count_message(self._refused[method], str(text), count)
        if seconds is not None:
            now, timed_out = time.time(), sum(having(TIMEOUT, errors).values())
            self._hangs[method].append(Hang(calls=timed_out, sent=now - seconds, failed=now))

    def add_timeout(self, error: WarrenError) -> None:
        """Record that no change of leader explains a timeout, which has already been counted as a failure."""
        sent, failed = error.span
        self._timeouts[error.method].append(Timeout(error=str(without_ids(str(error))), sent=sent, failed=failed))

    def add_wrong(self, method: str, defect: str) -> None:
        """Record that the reply to an earlier call has turned out to be wrong."""
        _count_message(self._wrong[method], defect, 1)

    def counts(self) -> dict[str, CallCounts]:
        counts = {method: self._counts_of(method) for method in sorted({*self._answered, *self._failed})}
        of_checks = self.checks.counts() if self.checks else {}
        for method, check_counts in of_checks.items():
            if check_counts.refused or check_counts.from_handler or check_counts.timeouts:
                counts.setdefault(method, self._counts_of(method)).checks = check_counts
        return counts

    def _counts_of(self, method: str) -> CallCounts:
        return CallCounts(
            answered={str(bucket): count for bucket, count in self._answered[method].items()},
            failed={str(text): count for text, count in self._failed[method].items()},
            from_handler=having(FROM_HANDLER, self._failed[method]),
            refused=dict(self._refused[method]),
            wrong=dict(self._wrong[method]),
            revived=len(self.revived) if method == "ListContainers" else 0,
            timeouts=list(self._timeouts.get(method, ())) or ABSENT,
            hangs=list(self._hangs.get(method, ())) or ABSENT,
        )


_current: contextvars.ContextVar[CallTimes | None] = contextvars.ContextVar("call_times", default=None)


@contextlib.contextmanager
def recording(times: CallTimes | None = None) -> Iterator[CallTimes]:
    """Count and time the RPC calls made inside the ``with`` block, including those of tasks that it starts."""
    times = times or CallTimes()
    token = _current.set(times)
    try:
        yield times
    finally:
        _current.reset(token)


def unmeasured() -> contextlib.AbstractContextManager[CallTimes]:
    """Keep the valid calls of a check apart from the load's. Only their failures are reported."""
    outer = current()
    outer.checks = outer.checks or CallTimes()
    return recording(outer.checks)


def current() -> CallTimes:
    """Return the CallTimes of the innermost recording() block, or a throwaway instance outside any such block."""
    return _current.get() or CallTimes()


@contextlib.contextmanager
def timing(method: str) -> Iterator[None]:
    """Record the duration and outcome of the one RPC call that is made inside the ``with`` block."""
    started = time.monotonic()
    try:
        yield
    except WarrenError as error:
        seconds, now = time.monotonic() - started, time.time()
        error.span = now - seconds, now
        current().add(method, seconds, error)
        raise
    current().add(method, time.monotonic() - started)


def bucket_to_ms(bucket: str) -> float:
    """Convert a histogram bucket to its latency in ms, rounded to two significant digits."""
    return float(f"{math.exp(int(bucket) / LOG_RESOLUTION):.2g}")


def _bucket(ms: float) -> int:
    return round(math.log(max(MIN_LATENCY_MS, ms)) * LOG_RESOLUTION)


def _count_message(counts: Counter[str], text: str, times: int) -> None:
    """Add ``times`` to a message's count. Beyond MAX_ERROR_MESSAGES, new messages count as "other errors"."""
    counts[text if text in counts or len(counts) < MAX_ERROR_MESSAGES else "other errors"] += times
