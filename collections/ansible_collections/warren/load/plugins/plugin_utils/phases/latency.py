# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `latency`: measure the latency of API calls that are sent at a fixed rate or in a closed loop."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from ...module_utils.generator.engine.arrivals import RISING
from ...module_utils.generator.side_by_side.spec import PAIRED
from ...module_utils.records.figures import Figure, Spread
from ...module_utils.records.measurement import read, tail_of
from ...module_utils.records.measurements.calls import GeneratorCalls, LatencyResult
from ...module_utils.text.units import quantity
from ..display.blocks import Table
from ..display.wording import rate_text
from ..measure.entries import Entry
from ..measure.measures import Measure
from ..results.model import Results
from . import call_phase, timing
from .base import NOTE, Arguments, Lines, Span
from .folding import InterruptedStep
from .planned_load import Demand
from .step import StepOptions


def _rates_section(document: Results) -> Iterator[Entry]:
    """Yield the report section that shows the latency at each call rate, if the rate increased during the step."""
    rows = document["measurements"].latency.rates
    if not rows:
        return
    yield "API Latency by Rate"
    cells: list[tuple[str, ...]] = []
    several_methods = len({row.method for row in rows}) > 1
    heading, tail = "", _tail_statistic(row.response_time for row in rows)
    for row in rows:
        if several_methods and row.method != heading:
            heading = row.method
            cells.append((heading,))
        low, high = read(row.low), read(row.high)
        rate = f"{high}" if low == high else f"{low} to {high}"
        times = (read(row.response_time.statistics.get(name)) for name in ("p50", tail))
        texts = (f"{'≥ ' if time.at_least else ''}{time}ms" if time else "–" for time in times)
        cells.append((rate, str(row.calls), str(row.error_count), *texts))
    yield Table(("Calls/s", "Calls", "Errors", "p50", tail), tuple(cells), (13, 7, 7, 9, 9))


def _tail_statistic(spreads: Iterable[Spread]) -> str:
    """Return which tail latency statistic a table shows: "p99", or "max" if any row has too few calls for a p99."""
    return "max" if any(tail_of(spread) == "max" for spread in spreads) else "p99"


def _generators_section(document: Results) -> Iterator[Entry]:
    """Yield the report's table of the calls that each load generator sent, if there were several generators."""
    rows = document["measurements"].latency.generators
    if not rows:
        return
    yield "Generators"
    tail = _tail_statistic(row.response_time for row in rows)
    headings = ("Generator", "Sent", tail, "Send lag p99", "Clock ahead", "Audit")
    yield Table(headings, tuple(_generator_cells(row, tail) for row in rows), (16, 16, 9, 13, 17, 0))


def _generator_cells(row: GeneratorCalls, tail: str) -> tuple[str, ...]:
    times = (row.response_time.statistics.get(tail, Figure()).value, row.audit.send_lag_p99_ms)
    clock = "–"
    if (offset := read(row.clock_offset)) and offset.low is not None and offset.high is not None:
        clock = f"{1e3 * offset.value:+.1f} ± {500 * (offset.high - offset.low):.1f} ms"
    audit = "lost" if row.lost else "fit to measure" if row.audit.valid else "not fit to measure"
    time_cells = ("–" if time is None else quantity(time, "ms") for time in times)
    return (row.name, f"{row.sent} of {row.calls}", *time_cells, clock, audit)


def _result_paths(statistic: str) -> tuple[str, ...]:
    """Return the paths of a latency statistic in the results: first for response time, then for service time.

    Service time is the fallback, because a closed-loop test does not measure response time.
    """
    return f"latency.response_time.{statistic}", f"latency.service_time.{statistic}"


def _rpc_measures(method: str, row: int) -> Iterator[Measure]:
    """Yield the median and the tail of an RPC that only side-by-side rounds time."""
    name = re.sub(r"(?<!^)(?=[A-Z])", "-", method).lower()
    for statistic, offset in (("p50", 0), ("p99", 1)):
        paths = (f"latency.turns.methods.{method}.{statistic}",)
        label = f"{method} {statistic}"
        yield Measure(f"{name}-{statistic}", label, "ms", tail=bool(offset), rpc=method, paths=paths, row=row + offset)


_LIST = "ListServices"
_OTHER_RPCS = ("GetService", "ListContainers", "ListNodes", "UpdateService", "Heartbeat")
# Prefer the CPU cost per call from side-by-side runs, because it excludes the manager's background work.
_CPU_PER_CALL = ("latency.turns.cpu_per_call", "cost.cpu_per_call")
_BACKGROUND_CPU = ("latency.turns.background_cpu",)


class Latency(call_phase.CallPhase[LatencyResult]):
    name = module = "latency"
    title = "Measure latency"
    result = LatencyResult
    settings = (*call_phase.CallPhase.settings, "latency_concurrency")
    begins = (name, "started")
    sections = {"rates": _rates_section, "generators": _generators_section}
    comparable = (
        Measure(
            "api-latency-p50", "API latency p50", "ms", primary=True, rpc=_LIST, paths=_result_paths("p50"), row=10
        ),
        Measure("api-latency-p99", "API latency p99", "ms", tail=True, rpc=_LIST, paths=_result_paths("p99"), row=20),
        Measure("cpu-per-call", "CPU per call", "ms", part_of="manager-cpu", paths=_CPU_PER_CALL, row=30),
        Measure("background-cpu", "Background CPU", "%", part_of="manager-cpu", paths=_BACKGROUND_CPU, row=35),
        *(measure for index, method in enumerate(_OTHER_RPCS) for measure in _rpc_measures(method, 42 + 2 * index)),
        Measure("slowest-call", "Slowest call", "ms", tail=True, paths=("latency.turns.slowest_call",), row=75),
        Measure(
            "allocated-per-call", "Allocated per call", "KB", primary=True, paths=("cost.allocated_per_call",), row=40
        ),
        Measure("scheduler-period", "Scheduler period", "s", paths=("latency.probes.scheduler_period",), row=80),
    )

    def conditions(self, measurements: LatencyResult) -> dict[str, str | None]:
        # A side-by-side round lasts a fixed time.
        return {"number of measured calls": None} if measurements.arrivals == PAIRED else {}

    def arguments(self, options: StepOptions) -> Arguments:
        return super().arguments(options) | {
            "calls": options["latency_calls"],
            "rate": options["latency_rate"],
            "concurrency": options["latency_concurrency"],
            "beside_faults": options["step"].get("beside_fault"),
        }

    def deadline(self, options: StepOptions) -> float:
        return 120 + 2 * options["latency_seconds"] + options["latency_warm_up"]

    def is_shared(self, options: StepOptions) -> bool:
        # Only the first generator learns when a fault begins and ends.
        return not (options["latency_concurrency"] or options["step"].get("beside_fault"))

    def add_demand(self, demand: Demand, options: StepOptions) -> None:
        demand.calls += options["latency_calls"]

    def estimate(self, options: StepOptions) -> Span:
        low = high = call_phase.sending_seconds(options)
        if options["latency_concurrency"]:
            low, high = timing.estimate_calls(options["latency_calls"])
        return low + call_phase.warm_up(options), high + call_phase.warm_up(options)

    def samples(self, options: StepOptions) -> int:
        is_judged = not options["latency_concurrency"] and options["latency_arrivals"] not in RISING
        return options["latency_calls"] if is_judged else 0

    def describe(self, options: StepOptions) -> Lines:
        calls_text = f"{options['latency_calls']} calls of {call_phase.methods_text(options)}"
        if concurrency := options["latency_concurrency"]:
            pace = f", {concurrency} at a time"
        else:
            pace = f" {rate_text(options['latency_arrivals'], options['latency_rate'])}"
        yield from self.describe_calls(options, calls_text + pace)
        if concurrency:
            yield (
                NOTE,
                "Latency is measured in a closed loop (warren_load_latency_concurrency), which hides stalls: the "
                "latency is reported but not judged.",
            )

    def timed_calls(self, measurements: LatencyResult) -> LatencyResult:
        return measurements

    def salvage(self, step: InterruptedStep) -> LatencyResult:
        return self.salvage_calls(step)
