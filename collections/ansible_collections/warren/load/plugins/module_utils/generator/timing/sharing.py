# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Split one schedule of calls among several load generators.

The generators never talk to each other; the Ansible controller relays between them. A generator writes to its status
file what it is waiting for, and the controller answers with a file in that generator's folder (see
plugin_utils/run/load/relay.py). The steps are:

1. The first generator reports READY, with the plan: the manager to call, the rate and the number of calls.
2. The controller starts the other generators (module _share), which connect and report READY too.
3. The controller gives each generator a START file with the common start time, converted to that generator's clock.
4. Each generator sends its share of the calls. The first then reports SENT, and the others write a result file.
5. The controller copies those files to the first generator, followed by an OUTCOME file with each generator's status.
6. The first generator checks all replies and merges the results.

Each call is timed on one clock, so the clocks need not be synchronised. A generator's own sample file has its calls as
they were before the replies were checked. The merged results have the first generator's calibration and warm-up, and
the worst figures of all generators' audits.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import time
import typing as t

from ...files import write_whole
from ...records.audit import GeneratorAudit
from ...records.figures import Figure, Text
from ...records.measurements.calls import GeneratorCalls
from ...records.record import ABSENT, NULL, Record
from ...records.shapes import load
from ...stats.summaries import latency_summary
from ..engine import samples
from ..engine.arrivals import schedule
from ..engine.calls import LEAD, ScheduleShare, open_loop
from ..engine.generator_audit import Audit
from ..engine.live_figures import LiveMetrics, final_text
from ..engine.loop import frozen_gc
from ..engine.shares import (
    OUTCOME,
    READY,
    SENT,
    START,
    GeneratorResults,
    MergedRecording,
    merge_audits,
    pack,
    results_file_name,
    samples_file,
    unpack,
)
from ..polling.observing import check_positive
from ..polling.retries import Retries
from .calling import (
    COLUMNS,
    CallOptions,
    PlannedCalls,
    describe,
    encoded_requests,
    find_manager,
    give_up_predicate,
    shortfall,
)
from .methods import parse_mix
from .warming import WarmUp

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Sequence

    from ...api.cluster import Cluster
    from ..checks.reply_checks import ReplyChecks
    from ..engine.recording import Recording
    from ..engine.reporter import Reporter

POLL_INTERVAL = 0.05  # seconds between checks for an answer from the Ansible controller
GC_PAUSE = 0.25  # seconds between the warm-up and the start, reserved for garbage collection


class _Start(Record):
    start: float  # the Unix time of the first call


class _GeneratorStatus(Record):
    lost: Text = ABSENT  # why its results are missing
    clock_offset: Figure = ABSENT


class ShareResult(Record):
    """How many calls an additional generator had to send, and how many it sent."""

    calls: int
    sent: int


class Sender:
    """Coordinates this load generator with the others when several generators share one schedule of calls.

    If there is only one generator, it sends all calls and never waits for the Ansible controller.
    """

    def __init__(
        self, generators: Sequence[str], generator_index: int, options: CallOptions, reporter: Reporter
    ) -> None:
        self._generators, self._options, self._reporter = generators, options, reporter
        self.shared = len(generators) > 1
        self.share = ScheduleShare(generator_index, max(1, len(generators)))
        self.rows: list[GeneratorCalls] = []  # set by merge()
        self._audit = GeneratorAudit()
        self._lost: list[str] = []

    async def warm_up(self, warm_up: WarmUp, manager: str, rate: float, calls: int) -> None:
        """Agree on a start time with the other generators, and send warm-up calls until shortly before it."""
        if not self.shared:
            await warm_up.planned(rate)
            return
        plan = {"manager": manager, "rate": rate, "calls": calls}
        answer = await self._ask_controller(READY, START, "waiting for the other generators", plan=plan)
        if answer is None:
            return
        start = time.monotonic() + load(_Start, answer).start - time.time()
        self.share = self.share._replace(start=start)
        await self._reporter.pause(start - GC_PAUSE - self._options.warm_up - time.monotonic())
        await warm_up.planned(rate, self.share._replace(start=None), start - GC_PAUSE - time.monotonic())

    async def wait_for_start(self) -> None:
        """Wait until the first call of the schedule is nearly due."""
        if self.share.start is not None:
            await self._reporter.pause(self.share.start - LEAD - time.monotonic())

    async def send(
        self,
        call: Callable[[int], Awaitable[object]],
        offsets: Sequence[float],
        keep: Callable[[Recording], None],
        *,
        give_up: bool,
    ) -> Recording:
        """Send this generator's share of the calls, and show the progress."""
        count, live_metrics = len(self.own_offsets(offsets)), LiveMetrics()
        return await open_loop(
            call,
            offsets,
            share=self.share,
            outstanding=self._options.outstanding,
            drain=self._options.timeout,
            ended=self._reporter.stopped,
            hopeless=give_up_predicate(count) if give_up else None,
            progress=live_metrics.progress_callback(self._reporter, count),
            keep=live_metrics.update_callback(keep),
            describe=describe,
        )

    def own_offsets(self, offsets: Sequence[float]) -> Sequence[float]:
        """Return the scheduled times of the calls that this generator sends."""
        return offsets[self.share.place :: self.share.of] if self.shared else offsets

    def own_results(self, recording: Recording, audit: Audit, offsets: Sequence[float]) -> GeneratorResults:
        """Return this load generator's results: its recorded calls, the times it stalled, and its health report."""
        own_offsets = self.own_offsets(offsets)
        missing_load = shortfall(recording, own_offsets) if own_offsets else ""
        return GeneratorResults(
            recording, audit.stalls, audit.report(recording.own_lag(), self._options.shares_host_with, missing_load)
        )

    async def merge(
        self, recording: Recording, audit: Audit, offsets: Sequence[float], calls: PlannedCalls, checks: ReplyChecks
    ) -> Recording:
        """Wait for the other generators' results, check all replies, and return the merged recording.

        This runs on the first generator.
        """
        with self.samples(calls) as keep:
            keep(recording)
        outcome = await self._ask_controller(SENT, OUTCOME, "collecting the samples of the other generators") or {}
        parts = {}
        for generator_index, name in enumerate(self._generators):
            call_indexes = range(generator_index, len(offsets), self.share.of)
            status = load(_GeneratorStatus, outcome.get(name) or _GeneratorStatus(lost=self._reporter.stopped()))
            offset = status.clock_offset
            row = GeneratorCalls(name=name, calls=len(call_indexes), clock_offset=offset or NULL, lost=None)
            self.rows.append(row)
            try:
                part = (
                    self._read_results(generator_index, call_indexes, status)
                    if generator_index
                    else self.own_results(recording, audit, offsets)
                )
            except ValueError as error:
                self._lost.append(f"generator {name} was lost with its {len(call_indexes)} calls: {error}")
                row.lost, row.sent, row.ok, row.response_time, row.audit = str(error), 0, 0, NULL, NULL
                continue
            part_calls = part.recording
            part_calls.origin = recording.origin
            part_calls.clock_error = ((offset.high or 0.0) - (offset.low or 0.0)) / 2
            await checks.apply(part_calls)
            parts[name] = part
            self._reporter.problems += [f"Generator {name}: {text}" for text in part.problems]
            answered = part_calls.answered()
            times = latency_summary(
                answered.waits(self._options.timeout), len(part_calls) + len(part_calls.unanswered) - len(answered)
            )
            row.sent, row.ok, row.response_time, row.audit = len(part_calls), len(answered), times, part.audit
        merged = MergedRecording(list(parts.values()))
        merged.left_out += sum(row.calls for row in self.rows if row.lost)
        self._audit = merge_audits({name: part.audit for name, part in parts.items()}, self._lost)
        return merged

    def conclude(self) -> None:
        """Report the generators' combined health, and end the phase early if any generator's results are missing.

        Call this after merge().
        """
        if self._audit:
            self._reporter.audit.generator = self._audit
        if self._lost:
            self._reporter.end_early("; ".join(self._lost))

    @contextlib.contextmanager
    def samples(self, calls: PlannedCalls) -> t.Iterator[Callable[[Recording], None]]:
        """Yield a callback that writes this generator's samples to its own file, using local timestamps."""
        table = samples.SampleTable(
            self._reporter.work_dir / samples_file(self._reporter.step, self.share.place), COLUMNS
        )
        try:
            yield samples.calls_into(table, calls.plan.__getitem__)
        finally:
            table.close()
            self._reporter.problems += [table.error] if table.error else []

    def _read_results(self, generator_index: int, call_indexes: range, status: _GeneratorStatus) -> GeneratorResults:
        """Read and delete another generator's result file. Raise ValueError with the reason if it is unavailable."""
        if status.lost:
            raise ValueError(status.lost)
        path = self._reporter.work_dir / results_file_name(generator_index)
        try:
            content = path.read_bytes()
            path.unlink()
        except OSError as error:
            raise ValueError(f"its samples cannot be read ({error.strerror})") from error
        return unpack(content, call_indexes)

    async def _ask_controller(
        self, stage: str, file_name: str, text: str, **details: object
    ) -> dict[str, object] | None:
        """Wait for the controller's answer in the file ``file_name``. Return it, or None if the phase stops first."""
        path = self._reporter.work_dir / file_name
        path.unlink(missing_ok=True)  # a killed run may have left this file behind
        with self._reporter.asking({"stage": stage, **details}):
            while not self._reporter.stopped():
                if path.exists():
                    answer = dict(json.loads(path.read_bytes()))
                    path.unlink()
                    return answer
                self._reporter.progress(0, 0, "calls", text)
                await self._reporter.pause(POLL_INTERVAL)
        return None


@dataclasses.dataclass(frozen=True, kw_only=True)
class Options(CallOptions):
    """The options of an additional load generator.

    ``calls`` is the number of calls that all generators send together, and ``rate`` is their combined calls per second.
    ``place`` is this generator's index in ``generators``.
    """

    calls: int
    rate: float
    generators: list[str]
    place: int

    def __post_init__(self) -> None:
        super().__post_init__()
        check_positive(calls=self.calls, rate=self.rate)
        if not 0 < self.place < len(self.generators):
            raise ValueError(f"place: {self.place} is not from 1 to {len(self.generators) - 1}")


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> ShareResult:
    """Send an additional generator's share of the calls, and write the results for the controller to fetch."""
    retries = Retries(reporter)
    manager, client = await retries(lambda: find_manager(cluster, options.manager))
    mix = parse_mix(options.methods)
    encoded = await retries(lambda: encoded_requests(client, options.run_id, mix))
    calls = PlannedCalls(mix, options.calls, options.drawn_from, encoded)
    offsets = schedule(options.arrivals, options.rate, options.calls, options.drawn_from)
    sender = Sender(options.generators, options.place, options, reporter)
    count = len(sender.own_offsets(offsets))
    with sender.samples(calls) as keep:
        async with calls.through(client, options.timeout, retries) as call:
            warm_up = WarmUp(call, options.calls, options, reporter)
            await sender.warm_up(warm_up, manager, options.rate, options.calls)
            with frozen_gc():
                await sender.wait_for_start()
                with Audit() as audit:
                    recording = await sender.send(call, offsets, keep, give_up=options.give_up)
            warm_up_recording = await warm_up.recording()
    text = f"{len(recording)} of {count} calls{final_text(recording)}"
    reporter.progress(len(recording), count, "calls", text, now=True)
    await calls.settle(reporter, warm_up_recording, recording)
    results = sender.own_results(recording, audit, offsets)
    results.problems = [*reporter.problems, *calls.closings()]
    if recording.left_out and not recording.gave_up:
        results.problems.append(f"it stopped early, as {reporter.stopped()}")
    path = reporter.work_dir / results_file_name(options.place)
    try:
        write_whole(path, pack(results))
    except OSError as error:
        raise ValueError(f"{path} cannot be written ({error.strerror}): free up space there") from error
    return ShareResult(calls=count, sent=len(recording))
