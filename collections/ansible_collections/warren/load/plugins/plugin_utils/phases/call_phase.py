# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of the phases that send API calls on a schedule and measure their latency."""

from __future__ import annotations

import typing as t

from ...module_utils.api.rollout_rpcs import SCALE
from ...module_utils.api.timers import cycles_seen
from ...module_utils.generator.engine.arrivals import RISING, schedule_duration
from ...module_utils.records.figures import Real, Whole
from ...module_utils.records.measurements.calls import LatencyResult
from ...module_utils.records.record import ABSENT, Record
from ...module_utils.records.shapes import load
from ...module_utils.text.units import number
from ..results.stored_files import PastLimitError, Table
from ..settings.cluster.inventory import abbreviate_names as some_hosts
from ..settings.model import Settings
from . import killed_calls, probe_services, timing
from .base import NOTE, Arguments, Lines, Phase
from .folding import InterruptedStep
from .hold import MIN_STEADY_SECONDS, Hold, too_short_note
from .step import StepOptions

# A step is long enough if it lasts this fraction of the required time. The slack allows for rounded call rates.
MIN_DURATION_FRACTION = 0.98


class _Pace(Record):
    """The journaled options that say how a step sent its calls."""

    concurrency: Whole = ABSENT
    rate: Real = ABSENT


class CallPhase[Result: Record = t.Any](Phase[Result]):
    settings: tuple[str, ...] = (
        *(f"latency_{name}" for name in ("calls", "rate", "seconds", "arrivals", "methods", "warm_up")),
        *("give_up", "seed", "probe_services"),
    )
    resume = "again"
    probes = "always"

    def arguments(self, options: StepOptions) -> Arguments:
        return {
            "methods": options["latency_methods"],
            "arrivals": options["latency_arrivals"],
            "calibration": options["latency_calibration"],
            "warm_up": options["latency_warm_up"],
            "window": options["latency_window"],
            "give_up": options["give_up"],
            "seed": options["seed"],
            "shares_host_with": options["shares_host_with"],
            "watch_containers": True,
            "clock_factor": timing.clock_factor(options),
            **probe_services.arguments(options, spread=self.is_shared(options)),
        }

    def interference(self, measured: Phase, settings: Settings) -> str:
        if any(word.partition(":")[0] == SCALE for word in settings.get("latency_methods", ())):
            return f"calls of {SCALE} would undo the {measured.name} step: take that method out of latency_methods."
        return ""

    def rewrites_services(self, options: StepOptions) -> bool:
        return any(word.partition(":")[0] == SCALE for word in options["latency_methods"])

    def describe_calls(self, options: StepOptions, calls_text: str) -> Lines:
        """Yield the lines that describe the step's API calls in the run's plan. ``calls_text`` names the calls."""
        generators, is_scheduled = options["generators"], self.is_shared(options)
        senders = options["generator"]
        if len(generators) > 1 and options["shared"]:
            senders = f"{len(generators)} generators: {some_hosts(generators)}"
        yield "Measures", f"{calls_text}, from {senders}"
        warm_ups = (
            (options["latency_calibration"], f"of calls to a dummy server, to calibrate {options['generator']}"),
            (options["latency_warm_up"], "to warm up"),
        )
        yield "Warm-up", "; ".join(f"{number(seconds)} s {purpose}" for seconds, purpose in warm_ups if seconds)
        if is_scheduled:
            yield from _describe_window(options)
        yield from probe_services.describe(options, spread=is_scheduled)

    def salvage_calls(self, step: InterruptedStep) -> LatencyResult:
        """Summarize the scheduled calls in the samples of a killed step."""
        path = step.samples / f"{step.key}-samples.csv"
        if not path.is_file():
            return LatencyResult()
        try:
            table = Table(path)
        except PastLimitError:  # masking reports it
            return LatencyResult()
        calls, options = killed_calls.summarize(table), load(_Pace, step.begins.options)
        calls.rate_planned, calls.concurrency = None if options.concurrency else options.rate, options.concurrency
        return calls


def sending_seconds(options: StepOptions) -> float:
    """Return the number of seconds that it takes to send the scheduled calls."""
    return schedule_duration(options["latency_arrivals"], options["latency_rate"], options["latency_calls"])


def warm_up(options: StepOptions) -> float:
    """Return the seconds of calibration and warm-up that precede the measured calls."""
    return options["latency_calibration"] + options["latency_warm_up"]


def methods_text(options: StepOptions) -> str:
    """Format the mix of RPCs, such as ``ListServices x 3, GetService x 1``. A single RPC is only named."""
    mix = [word.partition(":")[::2] for word in options["latency_methods"]]
    return str(mix[0][0]) if len(mix) == 1 else ", ".join(f"{name} x {parts or 1}" for name, parts in mix)


def _describe_window(options: StepOptions) -> Lines:
    seconds, factor = sending_seconds(options), options["clock_factor"] if "simulator" in options["marks"] else 1.0
    yield "Covers", f"{timing.time_text(seconds)} of calls: {cycles_seen(seconds, factor)} (assumed)"
    if options["latency_arrivals"] in RISING:
        yield (
            NOTE,
            "The rate of calls rises (warren_load_latency_arrivals), so latency is reported for each rate but not "
            "judged: the limits assume a constant rate.",
        )
    elif seconds < MIN_DURATION_FRACTION * options["latency_window"]:
        yield (
            NOTE,
            f"API latency p99 can fail but not pass: measuring for {timing.time_text(seconds)} is too short. Raise "
            f"warren_load_latency_seconds to {timing.time_text(options['latency_window'])} to cover four cycles of "
            "each of Warren's timers. The run assumes the timers' periods and does not measure them.",
        )
    if Hold.name not in options["phases"] and seconds < MIN_STEADY_SECONDS:
        yield too_short_note("soak.yml holds a load for any duration.")
