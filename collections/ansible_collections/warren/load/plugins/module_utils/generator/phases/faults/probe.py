# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Poll every manager many times per second, to find when writes and reads worked and which manager was leader.

Each manager gets three streams of scheduled calls: a no-op write (one Raft commit, which counts only on the leader), a
local read, and a query for the current leader. An unresponsive connection is dropped and reopened ten times per second,
so that TCP and gRPC timeouts are not mistaken for a cluster outage.

Around a fault on a manager, the step also puts writes at risk (see writes_at_risk.py).
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import math
import time
import typing as t
from collections import Counter
from pathlib import Path

from ....api import asyncio_compat
from ....api.client import decode_reply
from ....api.errors import DeadlineExceeded, Unreachable, WarrenError
from ....api.lean_client import LeanClient
from ....records import defaults
from ....records.measurements.faults import (
    LeaderTerm,
    LeaderView,
    OutageRow,
    Outages,
    PolledManager,
    PolledWrites,
    ProbeResult,
)
from ....stats.outages import outages, resolution, terms, timing_uncertainty
from ....stats.summaries import number, summary
from ....text.units import pluralize
from ...engine import calls as engine
from ...engine.fault_marks import read_episodes
from ...engine.generator_audit import Audit
from ...engine.live_figures import LiveMetrics
from ...engine.loop import frozen_gc
from ...engine.samples import calls_into, lines
from ...engine.status import with_brief
from ...polling.observing import check_positive, check_run_id, most_frequent
from ...timing.calling import describe, tally
from ...timing.calls_under_faults import around_faults
from ...timing.methods import requests
from .writes_at_risk import WritesAtRisk

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Container

    from ....api.channel import Resolved
    from ....api.cluster import Cluster, Manager
    from ....api.dialect import Dialect
    from ...engine.recording import Recording
    from ...engine.reporter import Reporter

WRITE, READ, VIEW = "DeleteSecret", "ListNodes", "GetClusterInfo"
STREAMS = (WRITE, READ, VIEW)
MIN_POLL_RATE = 10.0  # minimum polls per second, for a resolution of 100 ms or better
RECONNECT_INTERVAL = 0.1  # seconds between connection attempts
CONNECT_TIMEOUT = 1.0  # timeout of a connection attempt, in seconds
LEADER_SILENCE = 0.25  # seconds; no follower takes over this soon, as Warren's election timeout is twice as long
END = "probe-end"  # creating a file with this name in work_dir ends the phase
MAX_RESULT_ROWS = 100  # maximum length of each list in the results: outages, leader terms and reported leader changes
COLUMNS = (*engine.COLUMNS, "manager", "method")


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``probe`` module: poll each manager for ``seconds``.

    Each kind of poll is sent ``rate`` times per second. ``timeout`` is the timeout of a poll and ``least_outage``
    is the shortest gap that counts as an outage, both in seconds.
    """

    run_id: str
    seconds: float
    rate: float = defaults.PROBE_RATE
    timeout: float = 1.0
    least_outage: float = 0.2
    shares_host_with: list[str] = dataclasses.field(default_factory=list)
    _fault_markers: str | None = None
    _fault_after: float = 0.0
    _creates_only: bool = False

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        check_positive(seconds=self.seconds, timeout=self.timeout, least_outage=self.least_outage)
        if self.rate < MIN_POLL_RATE:
            raise ValueError(
                f"rate: {self.rate:g} polls a second cannot detect outages shorter than "
                f"{1000 / max(self.rate, 0.001):.0f} ms; use at least {MIN_POLL_RATE:g} (warren_load_probe_rate)"
            )
        if self.least_outage < 2 / self.rate:
            raise ValueError(
                f"least_outage: {self.least_outage:g} s is shorter than two poll intervals at {self.rate:g}/s; raise "
                "least_outage or the rate"
            )

    def writes_at_risk(self, cluster: Cluster, reporter: Reporter) -> WritesAtRisk | None:
        if not self._fault_markers:
            return None
        markers = Path(self._fault_markers)
        return WritesAtRisk(cluster, self.run_id, reporter, markers, self._fault_after, creates_only=self._creates_only)


class ManagerConnection:
    """A connection to one manager that reconnects in the background. While it is down, calls fail immediately."""

    def __init__(self, manager: Manager, resolved: Resolved, dialect: Dialect, timeout: float) -> None:
        self.name = manager.name
        self._client_args = (manager.api_address, resolved, dialect)
        self._call_timeout = timeout
        self._client: LeanClient | None = None
        self._senders: dict[str, Callable[[bytes], Awaitable[bytes]]] = {}
        self._last_error = f"no connection to {manager.api_address} yet"
        self._opening: asyncio.Task[None] | None = None

    async def __aenter__(self) -> ManagerConnection:
        self._opening = asyncio.create_task(self._open())
        with contextlib.suppress(TimeoutError):  # a manager that is already down is still polled
            async with asyncio_compat.timeout(CONNECT_TIMEOUT):
                await asyncio.shield(self._opening)
        return self

    async def __aexit__(self, *_exc: object) -> None:
        if self._opening is not None:
            self._opening.cancel()
            await asyncio.wait({self._opening})
        if self._client is not None:
            await self._client.__aexit__()

    async def call(self, method: str, request: bytes) -> bytes:
        """Send a request and return the raw reply. Raise WarrenError on failure."""
        client = self._client
        if client is None:
            raise Unreachable(self._last_error, method=method, sent=False)
        try:
            return await self._senders[method](request)
        except (Unreachable, DeadlineExceeded) as error:
            # A write may time out for lack of a quorum, but a read that times out means that the connection is dead.
            # UNAVAILABLE on an open connection is the manager's own answer.
            dead = not client.streams if isinstance(error, Unreachable) else method != WRITE
            if client is self._client and dead:
                self._client, self._last_error = None, error.details
                self._opening = asyncio.create_task(self._open(client))
            raise

    async def _open(self, dead_client: LeanClient | None = None) -> None:
        if dead_client is not None:
            await dead_client.__aexit__()
        attempts: set[asyncio.Task[None]] = set()
        try:
            while self._client is None:
                attempt = asyncio.create_task(self._attempt())
                attempts.add(attempt)
                attempt.add_done_callback(attempts.discard)
                await asyncio.wait({attempt}, timeout=RECONNECT_INTERVAL)
                if self._client is None and attempt.done():
                    await asyncio.sleep(RECONNECT_INTERVAL)  # the attempt failed immediately, so wait before the next
        finally:
            for attempt in set(attempts):
                attempt.cancel()

    async def _attempt(self) -> None:
        client = LeanClient(*self._client_args)
        try:
            async with asyncio_compat.timeout(CONNECT_TIMEOUT):
                await client.open()
        except (WarrenError, OSError) as error:
            self._last_error = str(getattr(error, "details", "")) or self._last_error
            return
        if self._client is None:
            self._senders = {method: client.raw(method, self._call_timeout) for method in STREAMS}
            self._client = client
        else:
            await client.__aexit__()


class LeaderTracker:
    """Tracks which leader each manager reports, and when that changes."""

    def __init__(self, by_raft_address: dict[str, str]) -> None:
        self.changes: list[tuple[float, str, str]] = []
        self._by_raft_address = by_raft_address
        self._last_leader: dict[str, str] = {}
        self._last_moment: dict[str, float] = {}
        self._periods: dict[str, list[tuple[float, str]]] = {}  # (start time, reported leader), by manager

    def see(self, moment: float, manager: str, reply: bytes) -> None:
        """Record the leader named in a manager's GetClusterInfo reply, if it has changed."""
        info = decode_reply(VIEW, reply)
        leader = self._by_raft_address.get(info.leader_addr) or info.leader_id or info.leader_addr
        if self._last_leader.get(manager) != leader:
            self._last_leader[manager] = leader
            self.changes.append((moment, manager, leader))
            since = (self._last_moment.get(manager, -math.inf) + moment) / 2
            self._periods.setdefault(manager, []).append((since, leader))
        self._last_moment[manager] = moment

    def follows_live_leader(self, manager: str, moment: float) -> bool:
        """Return whether the manager follows another manager that has just reported itself as the leader."""
        leader = self._last_leader.get(manager, manager)
        confirmed = self._last_leader.get(leader) == leader and moment - self._last_moment[leader] < LEADER_SILENCE
        return leader != manager and confirmed

    def followed(self, manager: str, moment: float) -> bool:
        """Return whether the manager's reply nearest to ``moment`` named no leader, or another polled manager."""
        periods = reversed(self._periods.get(manager, []))
        leader = next((leader for since, leader in periods if since <= moment), manager)
        return leader != manager and (not leader or leader in self._last_leader)


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> ProbeResult:
    """Poll the managers until the phase ends, and return the ``probe`` module's measurements."""
    for name in await _unreachable_managers(cluster, reporter):
        reporter.problems.append(f"{name} did not answer when the polls began, so it was not polled")
    if (writes := options.writes_at_risk(cluster, reporter)) is None:
        return await _poll(cluster, options, reporter, lambda: False)
    async with writes.around_faults():
        measured = await _poll(cluster, options, reporter, writes.is_sending)
    reporter.returned._acknowledged_at = writes.acknowledgement_times()
    return measured | ProbeResult(canaries=await writes.check())


async def _poll(
    cluster: Cluster, options: Options, reporter: Reporter, sending_canaries: Callable[[], bool]
) -> ProbeResult:
    managers = [manager for name, manager in cluster.managers.items() if name in cluster.resolved]
    leaders = LeaderTracker(
        {manager.raft_address: manager.name for manager in cluster.managers.values() if manager.raft_address}
    )
    encoded = requests(options.run_id, [])
    streams = [(manager.name, method) for manager in managers for method in STREAMS]
    stream_count = len(streams)
    cells = {stream: lines([stream]).rstrip() for stream in streams}
    replaced: set[int] = set()  # the write polls that asked for the leader instead

    def cell(index: int) -> str:
        name, method = streams[index % stream_count]
        return cells[name, VIEW if index in replaced else method]

    rounds = max(2, round(options.seconds * options.rate))
    clock = asyncio.get_running_loop().time
    async with contextlib.AsyncExitStack() as stack:
        connections = {}
        for manager in managers:
            connection = ManagerConnection(manager, cluster.resolved[manager.name], cluster.dialect, options.timeout)
            connections[manager.name] = await stack.enter_async_context(connection)
        stream_calls = [(connections[name], method, encoded[method][0]) for name, method in streams]

        async def call(index: int) -> None:
            connection, method, request = stream_calls[index % stream_count]
            # A forwarded write poll costs a commit and measures nothing. With the canaries, they could overload the
            # leader, which would look like an outage.
            if method == WRITE and sending_canaries() and leaders.follows_live_leader(connection.name, clock() - start):
                replaced.add(index)
                method, request = VIEW, encoded[VIEW][0]
            reply = await connection.call(method, request)
            if method == VIEW:
                leaders.see(clock() - start, connection.name, reply)

        live_metrics = LiveMetrics()

        def progress(done: int) -> None:
            # The total number of polls is unknown (0), because a concurrent step decides when polling stops.
            # The progress text says "refused or failed" because followers may refuse writes, which is not an error.
            text = f"{done} polls of {pluralize(len(managers), 'manager')}{live_metrics.percentiles()}"
            brief = f"{live_metrics.errors} refused or failed{live_metrics.percentiles()}"
            reporter.progress(done, 0, "polls", with_brief(f"{text}, {live_metrics.errors} refused or failed", brief))

        # Stagger the streams evenly, so that no two polls are sent at the same time.
        offsets = [index / (options.rate * stream_count) for index in range(rounds * stream_count)]
        table = stack.enter_context(reporter.table(COLUMNS))
        with frozen_gc(), Audit() as audit:
            start, began = clock() + engine.LEAD, time.time() + engine.LEAD
            recording = await engine.open_loop(
                call,
                offsets,
                outstanding=max(1000, int(2 * stream_count * options.rate * options.timeout)),
                drain=options.timeout,
                ended=lambda: reporter.stopped() or (reporter.work_dir / END).exists(),
                progress=progress,
                keep=live_metrics.update_callback(calls_into(table, cell)),
                describe=describe,
            )
    if reporter.stopped():
        reporter.end_early()
    reporter.audit.generator = audit.report(recording.own_lag(), options.shares_host_with)
    reads = recording.only(lambda index: streams[index % stream_count][1] == READ)
    fault_periods = around_faults(reads, read_episodes(reporter.run_dir))
    return _measurements(recording, streams, leaders, options, began, replaced) | ProbeResult(
        around_faults=fault_periods
    )


async def _unreachable_managers(cluster: Cluster, reporter: Reporter) -> list[str]:
    """Try once more to reach the unconnected managers, and return the names of those that still do not answer."""
    unreachable = []
    for name in sorted(set(cluster.managers) - set(cluster.resolved)):
        try:
            await cluster.reach(name)
        except WarrenError as error:
            reporter.retries[str(error)] += 1
            unreachable.append(name)
    return unreachable


def _measurements(
    recording: Recording,
    streams: list[tuple[str, str]],
    leaders: LeaderTracker,
    options: Options,
    began: float,
    replaced: Container[int] = (),
) -> ProbeResult:
    stream_count = len(streams)
    until = max(recording.sent, default=0.0)
    parts = {stream: recording.only(lambda index, n=n: index % stream_count == n) for n, stream in enumerate(streams)}  # type: ignore[misc]
    poll_resolution = max((resolution(part.sent) or 0.0 for part in parts.values()), default=0.0)
    write_send_times = [list(part.sent) for (_name, method), part in parts.items() if method == WRITE]
    parts = {stream: part.only(lambda index: index not in replaced) for stream, part in parts.items()}
    for (_name, method), part in parts.items():
        tally(method, part, judged=method == WRITE)
    # A follower may forward a write, or answer by itself that there is nothing to delete. Neither makes it the leader.
    acknowledged = [
        (done_at, name)
        for (name, method), part in parts.items()
        if method == WRITE
        for done_at in _success_times(part)
        if not leaders.followed(name, done_at)
    ]

    def summarize_outages(answer_times: list[float], streams_sent: list[list[float]]) -> Outages:
        """Summarize the outages. Ignore an outage if the load generator was stalled for most of it.

        The exception is an outage that never ended and was polled for more than ``least_outage`` seconds. Ignoring it
        would make the cluster appear to have recovered.
        """
        candidates = [
            (outage, max(timing_uncertainty(sent, outage, until) for sent in streams_sent))
            for outage in outages(answer_times, 0.0, until, options.least_outage)
        ]
        counted = [
            (outage, uncertainty)
            for outage, uncertainty in candidates
            if uncertainty < outage.seconds(until) / 2
            or (outage.end is None and outage.seconds(until) - uncertainty > options.least_outage)
        ]
        longest, uncertainty = max(counted, key=lambda entry: entry[0].seconds(until), default=(None, poll_resolution))
        seconds = longest.seconds(until) if longest else 0.0
        return Outages(
            outages=[
                OutageRow(
                    start=_round_time(began + outage.start),
                    end=None if outage.end is None else _round_time(began + outage.end),
                    seconds=round(outage.seconds(until), 3),
                    within=round(uncertainty, 3),
                )
                for outage, uncertainty in counted[:MAX_RESULT_ROWS]
            ],
            outage_count=len(counted),
            longest_outage=number(
                seconds,
                "s",
                len(counted),
                max(0.0, seconds - 2 * uncertainty),
                seconds if longest else options.least_outage,
            ),
            recovered=not any(outage.end is None for outage, _within in counted),
        )

    rows = []
    for name in dict.fromkeys(name for name, _method in streams):
        reads = parts[name, READ]
        row = PolledManager(
            name=name,
            probes=len(reads),
            answered=len(_success_times(reads)),
            errors=most_frequent(Counter(reads.errors()), 5),
            writes_acknowledged=sum(manager == name for _done, manager in acknowledged),
            service_time=summary(reads.service_time(), "ms"),
        )
        row.update(summarize_outages(_success_times(reads), [list(reads.sent)]))
        rows.append(row)
    write_errors = Counter[str]()
    for (_name, method), part in parts.items():
        if method == WRITE:
            write_errors.update(part.errors())
    writes = PolledWrites(
        probes=sum(len(part) for (_name, method), part in parts.items() if method == WRITE),
        acknowledged=len(acknowledged),
        errors=most_frequent(write_errors, 10),
    )
    writes.update(summarize_outages([done_at for done_at, _name in acknowledged], write_send_times))
    return ProbeResult(
        started=_round_time(began),
        ended=_round_time(began + until),
        duration=round(until, 3),
        rate=options.rate,
        least_outage=options.least_outage,
        resolution=number(poll_resolution * 1e3, "ms", len(recording)),
        unsent=recording.unsent,
        writes=writes,
        managers=rows,
        terms=[
            LeaderTerm(leader=term.who, start=_round_time(began + term.start), end=_round_time(began + term.end))
            for term in terms(acknowledged)[:MAX_RESULT_ROWS]
        ],
        views=[
            LeaderView(time=_round_time(began + moment), manager=manager, leader=leader)
            for moment, manager, leader in leaders.changes[:MAX_RESULT_ROWS]
        ],
    )


def _success_times(part: Recording) -> list[float]:
    return [done_at for done_at, error_index in zip(part.done, part.outcome, strict=True) if not error_index]


def _round_time(unix: float) -> float:
    return round(unix, 4)
