# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Summarize the scheduled calls in the samples of a killed step."""

from __future__ import annotations

import collections
import heapq
import math
from collections.abc import Iterator

from ...module_utils.generator.engine.recording import WRONG_REPLY_PREFIX
from ...module_utils.records.figures import Spread
from ...module_utils.records.measurements.calls import LatencyResult, SlowCall
from ...module_utils.stats.summaries import latency_summary, ranked_latency_summary
from ...module_utils.text.csv_cells import unescape_formula
from ..measure.calls.counted_times import SortedTimes, three_digits
from ..results.stored_files import MAX_NAME_LENGTH, MAX_TEXT_LENGTH, Table

SLOWEST_CALLS_LISTED = 10  # how many of the slowest calls the results list
MAX_EXACT_CALLS = 500_000  # more times than this are rounded and counted
MAX_TEXTS = 1000  # of errors, and of methods
_COLUMNS = ("part", "method", "error", "origin_unix_s", "intended_s", "sent_s", "done_s")


class _Times:
    def __init__(self) -> None:
        self.count = 0
        self._exact: list[float] = []
        self._counts = collections.Counter[float]()

    def add(self, milliseconds: float) -> None:
        if len(self._exact) == MAX_EXACT_CALLS:
            self._count_exact()
        self._exact.append(milliseconds)
        self.count += 1

    def _count_exact(self) -> None:
        self._counts.update(map(three_digits, self._exact))
        self._exact.clear()

    def summary(self, missing: int) -> Spread:
        if not self._counts:
            return latency_summary(self._exact, missing)
        self._count_exact()
        return ranked_latency_summary(SortedTimes(self._counts), missing)


def _planned_calls(table: Table) -> Iterator[tuple[str, str, float, float, float]]:
    """Yield (method, error, planned Unix time, service time, response time), in ms. A damaged row is skipped."""
    planned = "planned" if "part" in table.header else ""
    for part, method, error, origin, intended, sent, done in table.rows(*_COLUMNS):
        try:
            due, end = float(intended), float(done)
            due_at, service_time, response_time = float(origin) + due, 1e3 * (end - float(sent)), 1e3 * (end - due)
        except ValueError:
            continue
        if (
            part == planned
            and 0 < len(method) <= MAX_NAME_LENGTH
            and math.isfinite(due_at + 1e3 * (service_time + response_time))
        ):
            yield method, error and unescape_formula(error), due_at, service_time, response_time


def summarize(table: Table) -> LatencyResult:
    methods: dict[str, None] = {}
    errors = collections.Counter[str]()
    service_times, response_times = _Times(), _Times()
    slowest: list[tuple[float, int, float, str, str]] = []  # a heap
    calls = 0
    for calls, (method, error, due_at, service_time, response_time) in enumerate(_planned_calls(table), 1):
        if len(methods) < MAX_TEXTS:
            methods[method] = None
        if not error or error.startswith(WRONG_REPLY_PREFIX):
            service_times.add(service_time)
            response_times.add(response_time)
        elif error in errors or (len(errors) < MAX_TEXTS and len(error) <= MAX_TEXT_LENGTH):
            errors[error] += 1
        push = heapq.heappush if len(slowest) < SLOWEST_CALLS_LISTED else heapq.heappushpop
        push(slowest, (response_time, -calls, due_at, method, error))
    failed = calls - response_times.count
    return LatencyResult(
        method="+".join(methods),
        methods=[],
        calls=calls,
        ok=response_times.count,
        errors=dict(errors.most_common(20)),
        error_count=failed,
        service_time=service_times.summary(failed),
        response_time=response_times.summary(failed),
        slowest=[
            SlowCall(due=round(due_at, 3), waited=round(waited, 3), method=method, error=error)
            for waited, _order, due_at, method, error in sorted(slowest, reverse=True)
        ],
    )
