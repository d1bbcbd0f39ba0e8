# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of the phases that send API calls on a schedule and measure their latency."""

from __future__ import annotations

import collections
import csv
import heapq
import io
import itertools
import typing as t

from ...module_utils.api.rollout_rpcs import SCALE
from ...module_utils.api.timers import cycles_seen
from ...module_utils.generator.engine.arrivals import RISING, schedule_duration
from ...module_utils.generator.engine.recording import WRONG_REPLY_PREFIX
from ...module_utils.records.events import Begins
from ...module_utils.records.figures import Real, Whole
from ...module_utils.records.measurements.calls import LatencyResult, SlowCall
from ...module_utils.records.record import ABSENT, Record
from ...module_utils.records.shapes import load
from ...module_utils.stats.summaries import latency_summary
from ...module_utils.text import untrusted
from ...module_utils.text.csv_cells import unescape_formula
from ...module_utils.text.units import number
from ..results.file_masking import MAX_SAMPLES_BYTES
from ..settings.cluster.inventory import abbreviate_names as some_hosts
from ..settings.model import Settings
from . import probe_services, timing
from .base import NOTE, Arguments, Lines, Phase
from .folding import InterruptedStep
from .hold import MIN_STEADY_SECONDS, Hold, too_short_note
from .step import StepOptions

# A step is long enough if it lasts this fraction of the required time. The slack allows for rounded call rates.
MIN_DURATION_FRACTION = 0.98
SLOWEST_CALLS_LISTED = 10  # how many of the slowest calls the results list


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
        text = untrusted.read_file(path, MAX_SAMPLES_BYTES).decode("ascii", "replace")
        # Ignore a partial last line, which a killed step may leave.
        rows = [
            row | {"error": unescape_formula(row.get("error") or "")}
            for row in csv.DictReader(io.StringIO(text[: text.rfind("\n") + 1], newline=""))
            if row.get("part", "planned") == "planned" and row.get("method")
        ]
        call_times = [
            tuple(float(row[name]) for name in ("origin_unix_s", "intended_s", "sent_s", "done_s")) for row in rows
        ]
        failed_flags = [row["error"] and not row["error"].startswith(WRONG_REPLY_PREFIX) for row in rows]
        errors = collections.Counter(row["error"] for row in itertools.compress(rows, failed_flags))
        answered = [call for call, error in zip(call_times, failed_flags, strict=True) if not error]
        slowest = heapq.nlargest(
            SLOWEST_CALLS_LISTED, zip(call_times, rows, strict=True), key=lambda pair: pair[0][3] - pair[0][1]
        )
        options = load(_Pace, load(Begins, step.events[0]).options)
        return LatencyResult(
            method="+".join(dict.fromkeys(row["method"] for row in rows)),
            methods=[],
            calls=len(rows),
            ok=len(answered),
            errors=dict(errors.most_common(20)),
            error_count=errors.total(),
            rate_planned=None if options.concurrency else options.rate,
            concurrency=options.concurrency,
            service_time=latency_summary(
                [1e3 * (done - sent) for _origin, _due, sent, done in answered], errors.total()
            ),
            response_time=latency_summary(
                [1e3 * (done - due) for _origin, due, _sent, done in answered], errors.total()
            ),
            slowest=[
                SlowCall(
                    due=round(origin + intended, 3),
                    waited=round(1e3 * (done - intended), 3),
                    method=row["method"],
                    error=row["error"],
                )
                for (origin, intended, _sent, done), row in slowest
            ],
        )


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
