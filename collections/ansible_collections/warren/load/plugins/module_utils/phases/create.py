# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create a run's services, and time each create."""

from __future__ import annotations

import asyncio
import dataclasses
import time
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.api.errors import text_of
from ansible_collections.warren.load.plugins.module_utils.common.observing import (
    Observer,
    check_positive,
    check_run_id,
    most_frequent,
    ready_workers,
)
from ansible_collections.warren.load.plugins.module_utils.common.retries import Retries
from ansible_collections.warren.load.plugins.module_utils.common.workload import CAP, CAPPED, GLOBAL, Workload, workload
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import schedule
from ansible_collections.warren.load.plugins.module_utils.engine.calls import (
    CUT_OFF,
    Recording,
    closed_loop,
    describe_by_type,
    open_loop,
)
from ansible_collections.warren.load.plugins.module_utils.engine.generator_audit import Audit
from ansible_collections.warren.load.plugins.module_utils.engine.live_figures import LiveMetrics
from ansible_collections.warren.load.plugins.module_utils.engine.samples import lines
from ansible_collections.warren.load.plugins.module_utils.engine.status import with_brief
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import Number, rate_number, summary
from ansible_collections.warren.load.plugins.module_utils.timing.slow_calls import SlowCalls
from ansible_collections.warren.load.plugins.module_utils.timing.timed_reads import TimedReads

from .early_sightings import Poller

if t.TYPE_CHECKING:
    from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

STATUSES = ("created", "found", "failed", "ambiguous")
COLUMNS = ("origin_unix_s", "service", "sent_s", "done_s", "status", "attempts", "id", "error")
LEAST_DEADLINE = 0.1
SCHEDULE_TOLERANCE = 1.05  # service creation is on schedule if it takes at most this multiple of the planned duration
DRAIN = 30.0  # seconds to wait for in-flight creates after the last one is sent


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``create`` module, whose documentation describes each one."""

    run_id: str
    services: int
    replicas: int
    image: str
    concurrency: int = 1
    rate: float = 0.0
    first: int = 1
    service_deadline: float = DRAIN
    kinds: str = ""
    linger: float = 0.0

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(
            services=self.services,
            replicas=self.replicas,
            concurrency=self.concurrency,
            first=self.first,
            service_deadline=self.service_deadline,
        )
        if self.rate < 0:
            raise ValueError(f"rate: {self.rate} is less than 0")
        if not self.linger >= 0:
            raise ValueError(f"linger: {self.linger} is less than 0")
        if not self.image:
            raise ValueError("image: no image was given")
        self.workload()

    def workload(self) -> Workload:
        """Return the Workload that defines the services. Raise ValueError if ``kinds`` is invalid."""
        return workload(self.kinds, self.image, self.replicas)

    def journaled(self) -> dict[str, t.Any]:
        """Return the options as a dict, for recording in the run's journal."""
        return {**dataclasses.asdict(self), "kinds": [kind.journaled() for kind in self.workload().kinds]}


class _Row(t.NamedTuple):
    service: str
    sent: float
    done: float
    status: str
    attempts: int
    id: str
    error: str


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> dict[str, t.Any]:
    """Create services until all exist or the deadline passes. Return the ``create`` module's measurements."""
    rows: list[_Row] = []
    counts: Counter[str] = Counter()
    acknowledged: set[int] = set()
    # Find the leader and connect to it before any timing starts.
    await Retries(reporter)(lambda: cluster.leader(options.service_deadline))
    service_mix, nodes = options.workload(), 0
    if any(kind.mode == GLOBAL for kind in service_mix.kinds):
        nodes = len(ready_workers(await Retries(reporter)(Observer(cluster).nodes)))
    least_rate = reporter.limits.get("service-creation")
    slow = SlowCalls(reporter, "creates", 1e3 * options.concurrency / least_rate if least_rate else None)

    async def create(index: int) -> None:
        number = options.first + index
        kind = service_mix.of(number)
        name = service_mix.name(options.run_id, number)
        request = kind.request(name)
        reporter.event("create", service=name, replicas=kind.containers(nodes), mode=kind.mode)
        sent = time.monotonic() - start
        deadline = max(LEAST_DEADLINE, min(options.service_deadline, reporter.time_left()))
        try:
            created = await cluster.create_service(request, deadline)
        except BaseException as interruption:  # after a cancellation or a bug, it is unknown whether the service exists
            text = CUT_OFF if isinstance(interruption, asyncio.CancelledError) else describe_by_type(interruption)
            reporter.event("ambiguous", service=name, id="", attempts=1, error=text)
            raise
        done = time.monotonic() - start
        slow.add(1e3 * (done - sent))
        service_id = created.service.id if created.service is not None else ""
        error = text_of(created.error) if created.error is not None else ""
        reporter.event(created.status, service=name, id=service_id, attempts=created.attempts, error=error)
        counts[created.status] += 1
        if created.status in ("created", "found"):
            acknowledged.add(index)
        rows.append(_Row(name, sent, done, created.status, created.attempts, service_id, error))
        table.append(lines([(start_wall, *rows[-1])]))

    live_metrics, counts_text = LiveMetrics(), ""

    def progress(_done: int) -> None:
        nonlocal counts_text
        elapsed = max(time.monotonic() - start, _planned_time(len(rows), options.rate), 1e-6)
        existing = counts["created"] + counts["found"]
        failures = counts["failed"] + counts["ambiguous"]
        counts_text = (
            f"{existing} of {options.services} services created, {existing / elapsed:.1f}/s, {failures} failed"
        )
        percentiles, total = live_metrics.percentiles(), options.services
        brief = f"{existing}/{total}, {failures} failed{percentiles}"
        reporter.progress(
            len(rows), total, "services", with_brief(counts_text + percentiles, brief), now=len(rows) == total
        )

    async def create_all() -> Recording:
        if not options.rate:
            return await closed_loop(
                create,
                options.services,
                options.concurrency,
                drain=DRAIN,
                ended=reporter.stopped,
                progress=progress,
                keep=live_metrics.update_callback(),
            )
        return await open_loop(
            create,
            schedule("constant", options.rate, options.services, 0),
            outstanding=options.concurrency,
            patient=True,
            drain=DRAIN,
            ended=reporter.stopped,
            progress=progress,
            keep=live_metrics.update_callback(),
        )

    reads, poller = TimedReads(cluster, reporter, adding=options.services), Poller(cluster, options.run_id, reporter)
    async with reads, poller:
        with reporter.table(COLUMNS) as table, Audit() as audit:
            async with reads.during():
                start, start_wall = time.monotonic(), time.time()
                recording = await create_all()
        numbers = [options.first + index for index in acknowledged]
        healthy = (number for number in numbers if not service_mix.of(number).failing)
        replicas = {
            service_mix.name(options.run_id, number): service_mix.of(number).containers(nodes) for number in healthy
        }
        await poller.poll_until_running(replicas, options.linger)
    reporter.progress(
        len(rows), options.services, "services", counts_text + live_metrics.percentiles(fresh=True), now=True
    )
    if recording.unsent or len(rows) < options.services:
        reporter.end_early()
    untracked = recording.errors()
    # Creates that were still in flight when sending ended have an unknown outcome.
    for failure, count in untracked.items():
        counts["ambiguous"] += count
        reporter.problems.append(f"{count} creates were not tracked to completion ({failure})")
    existing = [row for row in rows if row.status in ("created", "found")]
    duration = max(row.done for row in existing) - min(row.sent for row in rows) if existing else None
    answered = recording.only(acknowledged.__contains__)
    causes = Counter(row.error for row in rows if row.status in ("failed", "ambiguous")) + Counter(untracked)
    first_sent = min((row.sent for row in rows), default=0.0)
    stall_seconds = [audit.stalls.within(start + first_sent, start + row.done) for row in existing]
    planned_seconds = _planned_time(len(rows), options.rate)
    rate = _rate([row.done for row in existing], first_sent, planned_seconds)
    if _kept_up(rows, options.rate):
        rate["capped"] = CAP
        reporter.event(CAPPED, first=options.first)
    return {
        "services": options.services,
        "workload": service_mix.digest() if options.kinds else "none",
        "replicas": options.replicas,
        **{status: counts[status] for status in STATUSES},
        "left_out": recording.unsent,
        "causes": most_frequent(causes),
        "attempts": sum(row.attempts for row in rows),
        "retries": sum(max(0, row.attempts - 1) for row in rows),
        "concurrency": options.concurrency,
        "rate_planned": options.rate or None,
        "send_lag": summary(recording.send_lag() if options.rate else [], "ms"),
        "duration": duration,
        "rate": rate,
        "stalled": max(stall_seconds, default=0.0),
        "server_rate": _rate(
            [row.done - stall for row, stall in zip(existing, stall_seconds, strict=True)], first_sent, planned_seconds
        ),
        "service_time": _summarize_times(answered.service_time(), len(recording)),
        "response_time": _summarize_times(answered.response_time() if options.rate else [], len(recording)),
        "first_sent": start_wall + min(row.sent for row in rows) if rows else None,
        "last_acknowledged": start_wall + max(row.done for row in existing) if existing else None,
        "reads": reads.measurements(),
        "polls": poller.polls,
    }


def _planned_time(creates: int, rate: float) -> float:
    """Return the seconds that ``creates`` creates should take at the configured rate, or 0 if the rate is unlimited."""
    return creates / rate if rate else 0.0


def _rate(finish_times: list[float], since: float, planned: float) -> Number:
    """Return the number of services created per second, averaged over at least ``planned`` seconds."""
    return rate_number(finish_times, min(since, max(finish_times, default=0.0) - planned), "1/s")


def _kept_up(rows: list[_Row], rate: float) -> bool:
    """Return whether service creation kept up with the configured ``rate``, allowing for one call's latency."""
    if not (rate and rows):
        return False
    elapsed = max(row.done for row in rows) - min(row.sent for row in rows)
    fastest = min(row.done - row.sent for row in rows) if len(rows) > 1 else 0.0
    return elapsed <= max(SCHEDULE_TOLERANCE * len(rows) / rate, SCHEDULE_TOLERANCE * (len(rows) - 1) / rate + fastest)


def _summarize_times(times: list[float], sent_count: int) -> dict[str, Number]:
    """Summarize the durations of the successful create calls, in ms.

    If any call failed, the summary is marked as incomplete, so that it cannot pass an objective.
    """
    spread = summary(times, "ms")
    if 0 < len(times) < sent_count:
        for figure in spread.values():
            figure |= {"complete": False, "coverage": f"{len(times)} of {sent_count} creates"}
    return spread


# Deprecated aliases
ON_PLAN = SCHEDULE_TOLERANCE
