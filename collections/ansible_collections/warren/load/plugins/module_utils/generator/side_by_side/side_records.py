# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn what was recorded on one side of a round into the records that the modules of a run's phases return."""

from __future__ import annotations

import dataclasses
import typing as t
from collections import Counter

from ...records.figures import Spread
from ...records.measurements.calls import LatencyResult, MethodCalls, Reads, RoundTurns
from ...records.measurements.resources import Cost
from ...records.measurements.services import AwaitResult, CreateResult, Scheduler, SettleResult
from ...records.record import Record
from ...records.step import StepRecord
from ...stats.summaries import number, summary
from ..engine import samples
from ..phases.await_report import scheduler_ticks
from ..polling.observing import nanoseconds
from ..timing.calling import COLUMNS, summarize_calls
from .round_load import MIX, NEED_CONTAINERS, EqualLoad
from .spec import PAIRED

if t.TYPE_CHECKING:
    from ..engine.recording import Recording
    from .side import Side
    from .spec import Spec

LIST = "ListServices"
SAMPLES = "latency-samples.csv"


@dataclasses.dataclass(frozen=True)
class ManagerUsage:
    """What a manager used for ``calls`` calls, from the first timed create to the last delete.

    ``idle_share`` is the share of a core that it used during the other side's turns. ``allocated`` and
    ``peak_memory`` are in bytes.
    """

    seconds: float
    calls: int
    cpu_seconds: float
    idle_share: float
    allocated: float | None
    peak_memory: float | None

    def cost(self) -> Cost:
        """Return the measurements for ``cost``. They are exact, whereas a normal run's are sampled."""
        return Cost(
            manager_cpu=number(100 * self.cpu_seconds / self.seconds, "%"),
            cpu_per_call=number(1e3 * self.cpu_seconds / self.calls, "ms", self.calls),
            allocated_per_call=number(self.allocated and self.allocated / 1024 / self.calls, "KB", self.calls),
            unknown={} if self.allocated else {"allocated_per_call": "the metrics have no allocation counter"},
        )

    def cpu_parts(self) -> RoundTurns:
        per_call = max(0.0, self.cpu_seconds - self.idle_share * self.seconds) / self.calls
        return RoundTurns(background_cpu=number(100 * self.idle_share, "%"), cpu_per_call=number(1e3 * per_call, "ms"))


def phase_records(spec: Spec, side: Side, load: EqualLoad, usage: ManagerUsage | None) -> dict[str, StepRecord]:
    """Return the record of each phase that the round reached. ``usage`` is None if the round was aborted."""
    calls = _Calls(side, load)
    latency = _latency(spec, side, calls)
    if usage:
        latency.turns |= usage.cpu_parts()
    phases: dict[str, Record] = {
        "create": _create(spec, side, load, calls),
        "await": _await(side, load) if "running" in load.parts else AwaitResult(),
        "latency": latency,
    }
    if "delete" in load.parts:
        phases["settle"] = SettleResult(delete_time=calls.times("DeleteService", "delete"), reads=calls.lists("delete"))
    return {name: StepRecord(measurements=measurements) for name, measurements in phases.items() if measurements}


def add_samples(side: Side) -> None:
    """Add the file with the side's answered calls to its files."""
    table = samples.SampleTable(side.reporter.run_dir / SAMPLES, COLUMNS)
    samples.calls_into(table, side.methods.__getitem__)(side.recording.answered())
    table.close()
    side.files[f"samples/{SAMPLES}.gz"] = table.path.with_name(f"{SAMPLES}.gz").read_bytes()


class _Calls:
    """Selects a side's calls by RPC and by the part of the round."""

    def __init__(self, side: Side, load: EqualLoad) -> None:
        self._side, self._parts = side, load.parts

    def of(self, method: str, *parts: str) -> Recording:
        methods, numbers = self._side.methods, {index for part in parts for index in self._parts.get(part, ())}
        return self._side.recording.only(lambda index: index in numbers and methods[index] == method)

    def times(self, method: str, *parts: str) -> Spread:
        return summary(self.of(method, *parts).answered().service_time(), "ms")

    def lists(self, *parts: str) -> Reads:
        recording, reads = self.of(LIST, *parts), Reads()
        reads.update(summarize_calls(recording, len(recording)))
        reads.send_lag = summary([], "ms")  # a call has no due time
        return reads


def _create(spec: Spec, side: Side, load: EqualLoad, calls: _Calls) -> CreateResult:
    creates = calls.of("CreateService", "create")
    if not creates:
        return CreateResult()
    seconds, origin, answered = sum(creates.service_time()) / 1e3, creates.origin, len(creates) - creates.failed
    return CreateResult(
        services=spec["services"],
        replicas=spec["replicas"],
        workload=load.work.digest() if spec["kinds"] else "none",
        created=len(side.services),
        found=0,
        failed=creates.failed,
        ambiguous=0,
        causes=creates.errors(),
        concurrency=1,
        duration=seconds,
        rate=number(answered / seconds if seconds else None, "1/s", answered),
        service_time=calls.times("CreateService", "create"),
        first_sent=origin + creates.sent[0],
        last_acknowledged=origin + creates.done[-1],
        reads=calls.lists("create"),
    )


def _await(side: Side, load: EqualLoad) -> AwaitResult:
    records, running = load.containers(side), load.running(side)
    placements = sorted((nanoseconds(record.created_at) / 1e9, record.service_id, record.node_id) for record in records)
    return AwaitResult(
        expected=load.expected,
        records=len(records),
        running=running,
        settled=running >= load.expected,
        placement=dict(Counter(record.node_id for record in records)),
        scheduler=Scheduler(placing=scheduler_ticks(placements, []).placing),
    )


def _latency(spec: Spec, side: Side, calls: _Calls) -> LatencyResult:
    """Return the times of ListServices. The counts of calls and errors cover every RPC."""
    recording, list_summary = side.recording, calls.lists("starting", "running")
    if not recording:
        return LatencyResult()
    times_by_method = {
        method: calls.times(method, "running", *(() if method in NEED_CONTAINERS else ("starting",)))
        for method in MIX
        if method != LIST
    }
    all_calls = summarize_calls(recording, len(recording))
    measured, of_lists = LatencyResult(), MethodCalls(method=LIST, write=False)
    measured.update(list_summary)
    of_lists.update(list_summary)
    return measured | LatencyResult(
        calls=all_calls.calls,
        ok=all_calls.ok,
        errors=all_calls.errors,
        timeouts=all_calls.timeouts,
        error_count=all_calls.error_count,
        method=LIST,
        mix={LIST: 1},
        methods=[of_lists],
        manager=side.spec["manager"]["name"],
        arrivals=PAIRED,
        rate_planned=spec["rate"],
        concurrency=0,
        started=recording.origin,
        ended=recording.origin + recording.done[-1],
        turns=RoundTurns(round=spec["round"], slowest_call=all_calls.service_time.max, methods=times_by_method),
    )
