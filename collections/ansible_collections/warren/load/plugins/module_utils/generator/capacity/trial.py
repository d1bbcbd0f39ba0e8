# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test one load size: apply it, wait for convergence, measure, and check the objectives."""

from __future__ import annotations

import time
import typing as t

from ...api.errors import WarrenError, is_transient, other_than_timeouts
from ...api.timers import HEARTBEAT, NODE_DOWN_WITHIN, SCHEDULER_TICK
from ...judge.blame import Fact
from ...judge.judging import judge
from ...judge.limits import deciding_limit_text
from ...judge.model import Judgement
from ...node.inspection.host import usable_cpus
from ...records.audit import StepAudit
from ...records.events import Excused
from ...records.measurement import require
from ...records.measurements.calls import LatencyResult
from ...records.measurements.capacity import SizeFailure, Trial
from ...records.measurements.checks import Replies
from ...stats.starvation import is_starved
from ...text.units import all_of, convert, pluralize, quantity
from ..checks.reply_checks import merge_summaries
from ..phases import latency
from ..phases.throughput import BUSY, MAX_OPEN_LOOP_CALLS
from ..polling.observing import Observer, ready_workers
from ..polling.record_watch import Changes, watch_records
from ..timing.probe_results import default_count
from .answer import CPU, GENERATOR, HOLLOW, WARREN, failed_creates, is_excused, rank_failures
from .census import Census, take_census
from .fleets import describe_failed_calls, failed_calls, time_calls
from .options import SCENARIO
from .room import MEASURED_AGAIN, Sign, cpu_sign, objective_sign, worker_signs

if t.TYPE_CHECKING:
    from collections.abc import Mapping

    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter
    from .fleets import Snapshot, WorkerProcesses
    from .options import Options
    from .sized_load import LoadSize, SizedLoad
    from .vitals import ResourceMonitor, ResourceUsage

# A load size fails if the cluster makes no progress for STALL_TIMEOUT seconds (less on a fast simulator).
# The shorter FAILING_STALL_TIMEOUT applies while the workers' calls to the managers are failing.
STALL_TIMEOUT, FAILING_STALL_TIMEOUT = NODE_DOWN_WITHIN, 4 * HEARTBEAT
# The stall timeout is at least this many real seconds, because a faster simulator clock does not speed up the host.
MIN_STALL_TIMEOUT = 4.0
RECOVERY_FACTOR = 2  # multiplier for the stall timeout while checking that the cluster recovers from an overload
POLL_PAUSE_FACTOR = 10  # the pause between polls, as a multiple of a poll's duration, so that polling adds little load
# The failure cause to report when an objective fails, keyed by the measurement that the objective checks.
CAUSE_BY_MEASUREMENT = {"resources": "memory", "await": "scheduler", "latency": "calls"}
# The kinds of failure after which Warren may mark workers as down.
OVERLOAD_CAUSES = ("unreachable", "heartbeats", "nodes")
# Warren may keep replacing containers for this many seconds after the workers were overloaded.
OVERLOAD_SETTLE_TIME = 2 * NODE_DOWN_WITHIN


class TrialRunner:
    """Tests a cluster at successive load sizes.

    Attributes:
        memory_limit: The managers' memory limit in MB, or None until the first size has been tested.
        signs: The signs of strain at the most recent size. There are none if it failed before it was measured.
        replies: The combined results of reply validation for all sizes so far.
    """

    def __init__(
        self, cluster: Cluster, options: Options, load: SizedLoad, fleets: WorkerProcesses, vitals: ResourceMonitor
    ) -> None:
        self.memory_limit: float | None = None
        self.signs: list[Sign] = []
        self.replies: Replies | None = None
        self._disturbed_at: float | None = None
        self._scheduler_period: float | None = None
        self._failed_before_size = 0
        self._cluster = cluster
        self._options = options
        self._load = load
        self._fleets = fleets
        self._vitals = vitals
        self._observer = Observer(cluster)
        self._rows = [row for row in options.objective_rows() if any(map(row.reads, CAUSE_BY_MEASUREMENT))]

    async def run(self, shape: LoadSize, reporter: Reporter, *, recovery: bool) -> Trial:
        """Test one load size, and return its measurements and ``failures``.

        The caller must discard the result if ``reporter`` was stopped during the test. Raises LeftoversError.
        """
        since, removes_nodes = time.time(), shape.nodes < self._load.nodes + self._fleets.added
        # Do not blame Warren for replacing containers if the search itself removed or overloaded their workers.
        if removes_nodes:
            reporter.event(Excused(since=since, until=None))
        row = await self._apply_and_measure(shape, reporter, recovery)
        if removes_nodes or reporter.stopped() or any(failure.cause in OVERLOAD_CAUSES for failure in row.failures):
            self._disturbed_at = time.time()
            reporter.event(Excused(since=since, until=None))
        elif (
            self._disturbed_at
            and not row.failures
            and time.time() > self._disturbed_at + self._wall_seconds(OVERLOAD_SETTLE_TIME)
        ):
            self._disturbed_at = None
            reporter.event(Excused(since=since, until=time.time()))
        return row

    async def _apply_and_measure(self, shape: LoadSize, reporter: Reporter, recovery: bool) -> Trial:
        began = time.time()
        self.signs, self._failed_before_size = [], failed_calls(self._fleets.snapshot())
        try:
            async with self._vitals.sampling():
                create_failure = await self._load.resize(shape, reporter)
                began = began if create_failure else time.time()  # the row has the CPU wait of the creates that failed
                failures = (
                    [create_failure] if create_failure else await self._wait_for_convergence(shape, reporter, recovery)
                )
            if failures or reporter.stopped():
                return self._row(began, time.time(), failures)
            row, certain = await self._measure(shape, reporter, reporter.step)
            if row.failures and (recovery or not certain) and not reporter.stopped():
                row, certain = await self._measure(shape, reporter, f"{reporter.step}-again")
                self.signs.append(MEASURED_AGAIN)
        except WarrenError as error:
            cause = "unreachable" if is_transient(error) else "refusals"
            return self._row(began, time.time(), [_failure(cause, f"the API failed: {error}")])
        return row

    def _row(self, started: float, ended: float, failures: list[SizeFailure]) -> Trial:
        if exited := self._vitals.exited_managers():
            failures = [_failure("crash", f"{all_of(exited)} exited"), *failures]
        usage = self._vitals.manager_usage(started, ended)
        memory, cpu, cpu_wait = (round(figure, 2) for figure in usage) if usage else (None, None, None)
        return Trial(
            started=started,
            ended=ended,
            failures=failures,
            latency_p50=None,
            latency_p99=None,
            scheduler_time=None,
            memory=memory,
            cpu=cpu,
            cpu_wait=cpu_wait,
        )

    async def _poll(self, shape: LoadSize) -> Census:
        ready = ready_workers(await self._observer.nodes())
        return take_census(self._load.services, shape.nodes, ready, await self._observer.containers())

    def _wall_seconds(self, warren_seconds: float) -> float:
        return max(MIN_STALL_TIMEOUT, warren_seconds / self._options.clock_factor)

    async def _wait_for_convergence(self, shape: LoadSize, reporter: Reporter, recovery: bool) -> list[SizeFailure]:
        """Wait until all containers run and the workers' calls succeed. Return the failures if progress stalls."""
        factor = self._options.clock_factor
        timeout = self._wall_seconds(STALL_TIMEOUT) * (RECOVERY_FACTOR if recovery else 1)
        before = previous_snapshot = self._fleets.snapshot()
        least_work_left, progress_at, healthy_from = None, time.monotonic(), 0.0
        while not reporter.stopped():
            census, snapshot, now = await self._poll(shape), self._fleets.snapshot(), time.monotonic()
            if least_work_left is None or census.left < least_work_left:
                least_work_left, progress_at, before = census.left, now, snapshot
            if failed_calls(snapshot) > failed_calls(previous_snapshot):
                # Wait long enough to see whether the next heartbeat fails too.
                healthy_from = now + 1 + 2 * max(1.0, HEARTBEAT / factor)
            previous_snapshot = snapshot
            if not census.left and now >= healthy_from:
                break
            calls_failing = not recovery and now < healthy_from and describe_failed_calls(before, snapshot)
            if (
                now - progress_at > (self._wall_seconds(FAILING_STALL_TIMEOUT) if calls_failing else timeout)
                or self._vitals.exited_managers()
            ):
                if census.doubled:  # this also breaks an invariant, and those are checked from the journal
                    load_records = [
                        record
                        for record in await self._observer.containers()
                        if record.service_name in self._load.services
                    ]
                    Changes(reporter).take(load_records, time.time())
                stall_text = f" after {now - progress_at:.0f} s without progress"
                return self._worker_failures(census, before, snapshot, stall_text)
            nodes_text = f"{shape.nodes - census.not_ready} of {shape.nodes} nodes ready"
            text = f"{census.running} of {census.total} containers running, {nodes_text}"
            text += f", {pluralize(len(census.doubled), 'container')} too many" if census.doubled else ""
            reporter.progress(census.running, census.total, "containers", text)
            await reporter.pause(max(1 / factor, POLL_PAUSE_FACTOR * self._observer.last_time))
        return []

    def _worker_failures(self, census: Census, before: Snapshot, after: Snapshot, when: str) -> list[SizeFailure]:
        """Return the heartbeat, node, container and scheduling failures at one load size.

        ``census`` is the latest poll of the cluster. ``before`` and ``after`` are the hollow workers' statistics.
        """
        texts = {"heartbeats": describe_failed_calls(before, after), **census.problems(when)}
        failures = [_failure(cause, text) for cause, text in texts.items() if text]
        if hollow_problem := self._fleets.health_problem(before, after):
            failures.insert(0, _failure("heartbeats", hollow_problem))
            for failure in failures:
                failure.of = HOLLOW if is_excused(failure, Fact.HOLLOW_UNFIT) else WARREN
        return failures

    async def _measure(self, shape: LoadSize, reporter: Reporter, step: str) -> tuple[Trial, bool]:
        """Measure API latency at one size. Return ``(row, certain)``; ``certain`` means that Warren clearly failed."""
        options = self._options
        seconds = min(options.seconds, MAX_OPEN_LOOP_CALLS / shape.rate)
        latency_options = latency.Options(
            options.run_id,
            options.methods,
            window=seconds,
            clock_factor=options.clock_factor,
            warm_up=seconds / 20,
            # Allow many concurrent calls, so that an overload shows up as high latency rather than as skipped calls.
            outstanding=max(1000, round(2 * shape.rate)),
            calls=max(1, round(shape.rate * seconds)),
            rate=shape.rate,
            probes=default_count(seconds, options.clock_factor),
            probe_image=options.image,
        )
        before, began = self._fleets.snapshot(), time.time()
        part = reporter.part(step)
        async with self._vitals.sampling(), watch_records(self._cluster, options.run_id, part):
            timings = await latency.run(self._cluster, latency_options, part)
        self.replies = merge_summaries(self.replies, timings.replies)
        census, after = await self._poll(shape), self._fleets.snapshot()
        worker_failures = self._worker_failures(census, before, after, " after the timed calls")
        row = self._row(timings.started or began, timings.ended or time.time(), worker_failures)
        row.latency_p50, row.latency_p99 = timings.response_time.p50.value, timings.response_time.p99.value
        row.scheduler_time = timings.probes.scheduling_latency.p99.value
        any_failed = failed_calls(after) > self._failed_before_size
        self.signs = [
            cpu_sign(row.cpu, usable_cpus() or 1),
            *worker_signs(time_calls(before, after, shape.nodes), options.clock_factor, any_failed=any_failed),
            *([Sign("probes", None)] if row.scheduler_time is None else []),
        ]
        objective_failures, certain = self._check_objectives(timings, part.audit, row)
        row.failures = [*row.failures, *objective_failures]
        certain = certain and not worker_failures
        return row, certain and all(failure.of == WARREN for failure in rank_failures(row)[:1])

    def _check_objectives(
        self, timings: LatencyResult, audit: StepAudit, trial: Trial
    ) -> tuple[list[SizeFailure], bool]:
        """Check the objectives and add their signs. Return (failures, whether any failure is statistically certain)."""
        options, probes = self._options, timings.probes
        measured = {
            "latency": timings,
            "await": {"scheduling_latency": probes.scheduling_latency},
            "resources": {"manager_rss_max": {"value": trial.memory, "unit": "MB"}},
        }
        generator = self._vitals.generator_usage(trial.started, trial.ended)
        # Keep the first period that was measured, because a scheduler that falls behind seems to have a longer one.
        self._scheduler_period = self._scheduler_period or probes.scheduler_period.value
        period = self._scheduler_period or SCHEDULER_TICK / options.clock_factor
        failures = _reply_failures(timings)
        certain = bool(failures)
        for row in self._rows:
            cause = next(cause for key, cause in CAUSE_BY_MEASUREMENT.items() if row.reads(key))
            idle = convert(period if cause == "scheduler" else 0.0, "s", row.unit) or 0.0
            judged = judge(measured, audit, [row], scale=options.scale, scenario=SCENARIO, fail_at=options.fail_at)
            for judgement in judged["judgements"]:
                if row.path == "resources.manager_rss_max" and judgement["limit"] is not None and not row.advisory:
                    self.memory_limit = convert(judgement["limit"], row.unit, "MB")
                if (
                    judgement["direction"] == "below"
                    and judgement["value"] is not None
                    and judgement["limit"] is not None
                ):
                    sign = objective_sign(
                        judgement["id"], judgement["value"], judgement["limit"], idle=idle, linear=cause == "memory"
                    )
                    self.signs.append(sign)
                if judgement["failing"] or judgement["verdict"] == "invalid":
                    failures.append(_objective_failure(cause, judgement, generator, timings.errors))
                    certain |= judgement["verdict"] == "fail"
        if probes.failed:
            failures.append(failed_creates(probes.failed, probes.sent or 0, probes.errors))
        return failures, certain


def _failure(cause: str, evidence: str, culprit: str = WARREN) -> SizeFailure:
    return SizeFailure(cause=cause, of=culprit, evidence=evidence)


def _reply_failures(timings: LatencyResult) -> list[SizeFailure]:
    """Return the failures for incorrect replies and rejected calls.

    Timeouts are excluded, because a busy host can cause them.
    """
    failures, replies = [], timings.replies
    if replies.wrong:
        text = f"{replies.wrong} of {replies.checked} replies were wrong: {replies.examples[0]}"
        failures.append(_failure("replies", text))
    if refusals := other_than_timeouts(timings):
        text = f"{sum(refusals.values())} of {timings.calls} calls failed: {next(iter(refusals))}"
        failures.append(_failure("refusals", text))
    return failures


def _objective_failure(
    cause: str, judgement: Judgement, generator: ResourceUsage | None, errors: Mapping[str, int]
) -> SizeFailure:
    """Build the SizeFailure for a failed objective, blaming the load generator if it may have caused the failure."""
    value = ("at least " if judgement["at_least"] else "") + quantity(require(judgement["value"]), judgement["unit"])
    text = f"{judgement['label']} was {value} (limit {deciding_limit_text(judgement)})"
    saturated = generator is not None and generator.cpu + generator.cpu_wait >= BUSY
    is_generator = saturated and is_excused(_failure(cause, text), Fact.GENERATOR_SATURATED)
    if judgement["verdict"] != "invalid" and not is_generator:
        return _failure(
            cause, f"{text}: {next(iter(errors))}" if errors and judgement["id"] == "calls-answered" else text
        )
    text = text if judgement["failing"] else "fewer calls were sent than planned"
    if generator is not None and is_starved(generator.cpu_wait / 100):
        return _failure(
            cause, f"{text}, while the generator waited {generator.cpu_wait:.0f} % of the time for a CPU", CPU
        )
    if generator is not None and saturated:
        return _failure(cause, f"{text}, while the generator used {generator.cpu:.0f} % of a core", GENERATOR)
    return _failure(cause, f"{text}, but the generator's own delay may be the cause", GENERATOR)
