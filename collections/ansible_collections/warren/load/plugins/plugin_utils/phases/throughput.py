# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `throughput`: find the highest call rate, then measure latency at half that rate."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.api.timers import SCHEDULER_TICK
from ...module_utils.records.figures import Figure
from ...module_utils.records.measurement import read
from ...module_utils.records.measurements.calls import LatencyResult, ThroughputResult
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.record import ABSENT
from ...module_utils.text.units import pluralize
from ..display.wording import highest_rate_text, rate_text
from ..measure.entries import Entry, fact, main_fact, percentiles
from ..measure.measures import Measure
from ..results.model import Results
from ..settings.model import Settings
from . import call_phase, timing
from .base import Arguments, Lines, Span
from .folding import FoldInput, InterruptedStep
from .planned_load import Demand
from .step import StepOptions

# The numbers of calls and clients come from the API Throughput Test in Warren's load testing guide.
AB_CALLS, AB_CONCURRENCY, CLIENTS, CALLS_EACH = 1000, 10, 10, 100
MAX_SAMPLES = 300_000  # the maximum number of call samples that the module keeps


def _section(document: Results) -> Iterator[Entry]:
    """Yield the report's API Throughput section: the highest call rates reached, then the latency at half the rate."""
    measured = document["measurements"].throughput
    # Omit the section if the step was killed before its first test had results.
    if not measured.ab:
        return
    yield "API Throughput"
    for loop in (measured.ab, measured.parallel, *measured.wider):
        connections = "" if loop.connections is None else f", {pluralize(loop.connections, 'connection')}"
        has_clients = loop.clients is not None
        callers_text = f"{loop.clients} clients x {loop.calls_each}" if has_clients else f"{loop.concurrency} at a time"
        yield fact(f"{loop.calls} calls, {callers_text}{connections}", _format_rate(loop.rate, loop.error_count))
        yield from percentiles("  Service Time", loop.service_time, "p50 p95 p99 max")
    highest = measured.highest_rate.value
    yield main_fact("Highest Rate", highest_rate_text(measured) if highest else "none")
    planned = measured.planned
    if planned.rate_planned is not None:
        pace = rate_text(planned.arrivals, planned.rate_planned)
        yield fact(f"{planned.calls} calls planned {pace}", _format_rate(planned.rate_achieved, planned.error_count))
        yield from percentiles("  Response Time", planned.response_time, "p50 p95 p99 max")


def _format_rate(figure: Figure, errors: int | None) -> str:
    """Format the call rate and the error count of one throughput measurement."""
    rate = read(figure)
    return (f"{rate:.0f} calls/s" if rate else "no answer") + f", {errors} errors"


class Throughput(call_phase.CallPhase[ThroughputResult]):
    name = module = "throughput"
    title = "Measure throughput"
    result = ThroughputResult
    yields = ("latency",)
    begins = (name, "started")
    sections = {"throughput": _section}
    comparable = (
        Measure(
            "highest-rate",
            "Highest call rate",
            "1/s",
            higher_is_better=True,
            primary=True,
            paths=("throughput.highest_rate",),
            row=50,
        ),
    )

    def fault_conflict(self, settings: Settings) -> str:
        return "a fault would distort the search for the highest rate: use a `latency` step beside it."

    def arguments(self, options: StepOptions) -> Arguments:
        return super().arguments(options) | {"seconds": options["latency_seconds"]}

    def deadline(self, options: StepOptions) -> float:
        return 320 + 2 * (options["latency_seconds"] + options["latency_warm_up"])

    def is_shared(self, options: StepOptions) -> bool:
        return True

    def add_demand(self, demand: Demand, options: StepOptions) -> None:
        demand.calls += MAX_SAMPLES

    def estimate(self, options: StepOptions) -> Span:
        low, high = timing.estimate_calls(AB_CALLS + CLIENTS * CALLS_EACH)
        # The test is repeated once or twice with more clients. Each repetition lasts one scheduler tick.
        tick = SCHEDULER_TICK / timing.speed_up(options)
        # The step warms up twice, so latency_warm_up is added a second time.
        open_loop = call_phase.sending_seconds(options) + call_phase.warm_up(options) + options["latency_warm_up"]
        return low + tick + open_loop, high + 2 * tick + open_loop

    def describe(self, options: StepOptions) -> Lines:
        return self.describe_calls(
            options,
            f"{AB_CALLS} calls of {call_phase.methods_text(options)}, {AB_CONCURRENCY} at a time on one connection; "
            f"{CLIENTS} clients x {CALLS_EACH} calls on separate connections; then open-loop calls at half of the "
            "sustained rate",
        )

    def conditions(self, measurements: ThroughputResult) -> dict[str, str | None]:
        # The call count and the planned rate depend on the measured throughput, so they may differ between runs.
        return {"number of measured calls": None, "planned rate": None}

    def timed_calls(self, measurements: ThroughputResult) -> LatencyResult | None:
        return measurements.planned or None

    def fold(self, run: FoldInput) -> Measurements:
        """Return this phase's latency measurements under the key ``latency``, unless the run has a latency step.

        This lets the latency objectives be judged in a throughput run too.
        """
        planned = run.measurements.throughput.planned
        return Measurements(latency=planned) if planned and not run.measurements.latency else Measurements()

    def salvage(self, step: InterruptedStep) -> ThroughputResult:
        return ThroughputResult(planned=self.salvage_calls(step) or ABSENT)
