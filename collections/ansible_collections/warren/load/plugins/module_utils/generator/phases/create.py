# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create a run's services, and time each create."""

from __future__ import annotations

import asyncio
import dataclasses
import functools
import time
import typing as t
from collections import Counter

from ...api.errors import text_of
from ...records import defaults
from ...records.events import CREATE_OUTCOMES, Capped, CreateAmbiguous, CreateSent, NodesChanged
from ...records.figures import Figure, Spread
from ...records.measurements.services import CreateResult
from ...records.record import NULL
from ...stats.summaries import rate_number, summary
from ..engine.arrivals import schedule
from ..engine.calls import closed_loop, describe_by_type, open_loop
from ..engine.generator_audit import Audit
from ..engine.live_figures import LiveMetrics
from ..engine.recording import CUT_OFF, Recording
from ..engine.samples import SampleTable, lines
from ..engine.status import with_brief
from ..polling.observing import Observer, check_positive, check_run_id, in_background, most_frequent, ready_workers
from ..polling.retries import Retries
from ..timing.slow_calls import SlowCalls
from ..timing.timed_reads import TimedReads
from ..workload import CAP, Workload, workload
from .early_sightings import Poller

if t.TYPE_CHECKING:
    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter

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
    image: str = defaults.IMAGE
    concurrency: int = defaults.CREATE_CONCURRENCY
    rate: float = defaults.CREATE_RATE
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

    def journaled(self) -> dict[str, object]:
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


class _Creator:
    """Sends the creates, and records the outcome of each. ``nodes`` is the number of ready workers."""

    def __init__(
        self, cluster: Cluster, options: Options, reporter: Reporter, service_mix: Workload, nodes: int
    ) -> None:
        self._cluster = cluster
        self._options = options
        self._reporter = reporter
        self._nodes = nodes
        self._service_mix = service_mix
        self.rows: list[_Row] = []
        self.counts: Counter[str] = Counter()  # the number of creates with each status
        self.acknowledged: set[int] = set()  # the indexes of the creates whose service exists
        self.start = 0.0  # when sending began, on the monotonic clock; the times in the rows count from here
        self.start_wall = 0.0  # the same moment as a Unix time
        least_rate = reporter.limits.get("service-creation")
        self._slow = SlowCalls(reporter, "creates", 1e3 * options.concurrency / least_rate if least_rate else None)
        self._live_metrics = LiveMetrics()
        self._counts_text = ""

    async def create_all(self, table: SampleTable) -> Recording:
        """Send the creates at the configured rate, or else in a closed loop, and write their samples to ``table``."""
        options = self._options
        create = functools.partial(self._create, table)
        self.start = time.monotonic()
        self.start_wall = time.time()
        if not options.rate:
            return await closed_loop(
                create,
                options.services,
                options.concurrency,
                drain=DRAIN,
                ended=self._reporter.stopped,
                progress=self._report_progress,
                keep=self._live_metrics.update_callback(),
            )
        return await open_loop(
            create,
            schedule("constant", options.rate, options.services, 0),
            outstanding=options.concurrency,
            patient=True,
            drain=DRAIN,
            ended=self._reporter.stopped,
            progress=self._report_progress,
            keep=self._live_metrics.update_callback(),
        )

    def expected_replicas(self) -> dict[str, int]:
        """Return the number of containers of each acknowledged service that is not meant to fail, by name."""
        replicas = {}
        for index in self.acknowledged:
            number = self._options.first + index
            kind = self._service_mix.of(number)
            if not kind.failing:
                replicas[self._service_mix.name(self._options.run_id, number)] = kind.containers(self._nodes)
        return replicas

    def report_final_progress(self) -> None:
        text = self._counts_text + self._live_metrics.percentiles(fresh=True)
        self._reporter.progress(len(self.rows), self._options.services, "services", text, now=True)

    async def _create(self, table: SampleTable, index: int) -> None:
        reporter = self._reporter
        number = self._options.first + index
        kind = self._service_mix.of(number)
        name = self._service_mix.name(self._options.run_id, number)
        request = kind.request(name)
        reporter.event(CreateSent(service=name, replicas=kind.containers(self._nodes), mode=kind.mode))
        sent = time.monotonic() - self.start
        deadline = max(LEAST_DEADLINE, min(self._options.service_deadline, reporter.time_left()))
        try:
            created = await self._cluster.create_service(request, deadline)
        except BaseException as interruption:  # after a cancellation or a bug, it is unknown whether the service exists
            text = CUT_OFF if isinstance(interruption, asyncio.CancelledError) else describe_by_type(interruption)
            reporter.event(CreateAmbiguous(service=name, id="", attempts=1, error=text))
            raise
        done = time.monotonic() - self.start
        self._slow.add(1e3 * (done - sent))
        service_id = created.service.id if created.service is not None else ""
        error = text_of(created.error) if created.error is not None else ""
        outcome = CREATE_OUTCOMES[created.status]
        reporter.event(outcome(service=name, id=service_id, attempts=created.attempts, error=error))
        self.counts[created.status] += 1
        if created.status in ("created", "found"):
            self.acknowledged.add(index)
        row = _Row(name, sent, done, created.status, created.attempts, service_id, error)
        self.rows.append(row)
        table.append(lines([(self.start_wall, *row)]))

    def _report_progress(self, _done: int) -> None:
        done = len(self.rows)
        total = self._options.services
        elapsed = max(time.monotonic() - self.start, _planned_time(done, self._options.rate), 1e-6)
        existing = self.counts["created"] + self.counts["found"]
        failures = self.counts["failed"] + self.counts["ambiguous"]
        self._counts_text = f"{existing} of {total} services created, {existing / elapsed:.1f}/s, {failures} failed"
        percentiles = self._live_metrics.percentiles()
        text = with_brief(self._counts_text + percentiles, f"{existing}/{total}, {failures} failed{percentiles}")
        self._reporter.progress(done, total, "services", text, now=done == total)


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> CreateResult:
    """Create services until all exist or the deadline passes. Return the ``create`` module's measurements."""
    # Find the leader and connect to it before any timing starts.
    await Retries(reporter)(lambda: cluster.leader(options.service_deadline))
    service_mix = options.workload()
    nodes = await Retries(reporter)(Observer(cluster).nodes)
    # A node that leaves before the next list must not look like one that never existed.
    reporter.event(NodesChanged(to={node.id: node.status for node in nodes}))
    creator = _Creator(cluster, options, reporter, service_mix, len(ready_workers(nodes)))
    reads = TimedReads(cluster, reporter, adding=options.services)
    poller = Poller(cluster, options.run_id, reporter)
    async with reads, in_background(poller.poll_forever()):
        with reporter.table(COLUMNS) as table, Audit() as audit:
            async with reads.during():
                recording = await creator.create_all(table)
        await poller.poll_until_running(creator.expected_replicas(), options.linger)
    creator.report_final_progress()
    if recording.unsent or len(creator.rows) < options.services:
        reporter.end_early()
    untracked = recording.errors()
    # Creates that were still in flight when sending ended have an unknown outcome.
    for failure, count in untracked.items():
        creator.counts["ambiguous"] += count
        reporter.problems.append(f"{count} creates were not tracked to completion ({failure})")
    causes = Counter(row.error for row in creator.rows if row.status in ("failed", "ambiguous")) + Counter(untracked)
    counts = CreateResult(
        services=options.services,
        workload=service_mix.digest() if options.kinds else "none",
        replicas=options.replicas,
        created=creator.counts["created"],
        found=creator.counts["found"],
        failed=creator.counts["failed"],
        ambiguous=creator.counts["ambiguous"],
        left_out=recording.unsent,
        causes=most_frequent(causes),
        attempts=sum(row.attempts for row in creator.rows),
        retries=sum(max(0, row.attempts - 1) for row in creator.rows),
        concurrency=options.concurrency,
    )
    timings = _timings(creator, recording, audit, options, reporter)
    return counts | timings | CreateResult(reads=reads.measurements() or NULL, polls=poller.polls)


def _timings(
    creator: _Creator, recording: Recording, audit: Audit, options: Options, reporter: Reporter
) -> CreateResult:
    """Return the rates and times of the creates. If the configured rate was the limit, also journal that."""
    rows = creator.rows
    existing = [row for row in rows if row.status in ("created", "found")]
    answered = recording.only(creator.acknowledged.__contains__)
    first_sent = min((row.sent for row in rows), default=0.0)
    last_done = max((row.done for row in existing), default=0.0)
    stall_seconds = [audit.stalls.within(creator.start + first_sent, creator.start + row.done) for row in existing]
    planned_seconds = _planned_time(len(rows), options.rate)
    rate = _rate([row.done for row in existing], first_sent, planned_seconds)
    if _kept_up(rows, options.rate):
        rate.capped = CAP
        reporter.event(Capped(first=options.first))
    return CreateResult(
        rate_planned=options.rate or None,
        send_lag=summary(recording.send_lag() if options.rate else [], "ms"),
        duration=last_done - first_sent if existing else None,
        rate=rate,
        stalled=max(stall_seconds, default=0.0),
        server_rate=_rate(
            [row.done - stall for row, stall in zip(existing, stall_seconds, strict=True)], first_sent, planned_seconds
        ),
        service_time=_summarize_times(answered.service_time(), len(recording)),
        response_time=_summarize_times(answered.response_time() if options.rate else [], len(recording)),
        first_sent=creator.start_wall + first_sent if rows else None,
        last_acknowledged=creator.start_wall + last_done if existing else None,
    )


def _planned_time(creates: int, rate: float) -> float:
    """Return the seconds that ``creates`` creates should take at the configured rate, or 0 if the rate is unlimited."""
    return creates / rate if rate else 0.0


def _rate(finish_times: list[float], since: float, planned: float) -> Figure:
    """Return the number of services created per second, averaged over at least ``planned`` seconds."""
    return rate_number(finish_times, min(since, max(finish_times, default=0.0) - planned), "1/s")


def _kept_up(rows: list[_Row], rate: float) -> bool:
    """Return whether service creation kept up with the configured ``rate``, allowing for one call's latency."""
    if not (rate and rows):
        return False
    elapsed = max(row.done for row in rows) - min(row.sent for row in rows)
    fastest = min(row.done - row.sent for row in rows) if len(rows) > 1 else 0.0
    return elapsed <= max(SCHEDULE_TOLERANCE * len(rows) / rate, SCHEDULE_TOLERANCE * (len(rows) - 1) / rate + fastest)


def _summarize_times(times: list[float], sent_count: int) -> Spread:
    """Summarize the durations of the successful create calls, in ms.

    If any call failed, the summary is marked as incomplete, so that it cannot pass an objective.
    """
    spread = summary(times, "ms")
    if 0 < len(times) < sent_count:
        for figure in spread.statistics.values():
            figure.complete, figure.coverage = False, f"{len(times)} of {sent_count} creates"
    return spread
