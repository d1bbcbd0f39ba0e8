# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Time each DeleteService call, and the reads that run concurrently."""

from __future__ import annotations

import contextlib
import time
import typing as t

from ...api.errors import NotFound, WarrenError
from ...records.measurements.services import Teardown
from ...records.record import NULL
from ...stats.summaries import latency_summary
from ..timing.slow_calls import SlowCalls
from ..timing.timed_reads import TimedReads

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Iterator

    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter

COLUMNS = ("origin_unix_s", "service_id", "sent_s", "done_s", "error")


class _Delete(t.NamedTuple):
    service_id: str
    sent: float
    done: float
    error: str


class TimedDeletes:
    """Times the deletes inside ``async with deletes.measuring()``. Samples go to ``<step>-deletes-samples.csv.gz``."""

    def __init__(self, cluster: Cluster, reporter: Reporter) -> None:
        self._cluster = cluster
        self._reporter = reporter
        self._reads: TimedReads | None = None
        self._deletes: list[_Delete] = []
        self._origin, self._start = time.time(), time.monotonic()
        # The limit on delete latency does not apply to the settle phase.
        limit = reporter.limits.get("delete-p99") if reporter.phase != "settle" else None
        self._slow_calls = SlowCalls(reporter, "cleanup", None, limit)
        self._hanging = False

    @contextlib.asynccontextmanager
    async def measuring(self) -> AsyncIterator[None]:
        """Time the deletes made inside the block, and write the samples on exit.

        The block should contain all of the phase's deletes.
        """
        async with TimedReads(self._cluster, self._reporter) as self._reads:
            yield
        if self._deletes:
            self._reporter.samples(COLUMNS, [(self._origin, *delete) for delete in self._deletes], "deletes")

    def batch(self) -> contextlib.AbstractAsyncContextManager[None]:
        """Return a context manager that sends timed reads while a batch of deletes runs."""
        return contextlib.nullcontext() if self._reads is None else self._reads.during()

    @contextlib.contextmanager
    def time_delete(self, service_id: str) -> Iterator[None]:
        """Time the single DeleteService call inside the block."""
        sent, failure = time.monotonic() - self._start, ""
        try:
            yield
        except WarrenError as error:
            failure = "" if isinstance(error, NotFound) else str(error)
            raise
        finally:
            if self._reads is not None:
                self._deletes.append(_Delete(service_id, sent, time.monotonic() - self._start, failure))
                self._slow_calls.add(1e3 * (self._deletes[-1].done - sent))

    def report_hanging(self) -> None:
        """Request a profile of Warren because DeleteService calls are hanging. Do this at most once."""
        if not self._hanging:
            self._hanging = True
            self._reporter.request_capture("cleanup")

    def measurements(self) -> Teardown:
        """Return the latency of the deletes in ms, and the measurements of the concurrent reads.

        A service's delete latency runs from the start of the first attempt to the end of the last. If the last
        attempt failed, the service counts as a missing sample.
        """
        first_sent_at = {delete.service_id: delete.sent for delete in reversed(self._deletes)}
        last_attempts = {delete.service_id: delete for delete in self._deletes}
        times = [
            1e3 * (delete.done - first_sent_at[service])
            for service, delete in last_attempts.items()
            if not delete.error
        ]
        return Teardown(
            delete_time=latency_summary(times, len(last_attempts) - len(times)),
            reads=(self._reads.measurements() if self._reads else None) or NULL,
        )
