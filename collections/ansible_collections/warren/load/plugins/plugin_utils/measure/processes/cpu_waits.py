# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimate how much of a measured duration the managers spent waiting for a CPU.

The estimate is stored as a fraction in the measurement's ``starved`` key. That fraction may be discounted when the
value is checked against a limit. If the key is absent, the run's average (``audit.managers``) is used instead.

For tail latencies, only the CPU waits during the slow calls count, and only as far as they exceed the normal waits
during fast calls. Steady starvation has no such excess, but lengthens every call: it explains a percentile up to
three times its limit, unless the manager was idle during the slow calls. If the manager got a still smaller share of
the CPU time that it asked for, that share decides.
"""

from __future__ import annotations

import bisect
import dataclasses
import math
import statistics
import typing as t
from collections.abc import Mapping, Sequence

from ....module_utils.generator.timing.methods import WRITES
from ....module_utils.node.sampler import counters
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurement import rows_at, text_at, texts_at, tree_at, value_at
from ....module_utils.records.measurements.calls import SlowCall, SlowSpan
from ....module_utils.records.measurements.processes import ProcessRow
from ....module_utils.records.measurements.resources import Resources
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.record import ABSENT
from ....module_utils.records.shapes import load
from ....module_utils.stats.starvation import is_starved

TIMED = ("response_time", "service_time", "delete_time", "scheduling_latency", "create_to_running", "rate")
PERCENTILES = ("p99", "p999")
TAIL = (*PERCENTILES, "max")
WINDOWS = (("started", "ended"), ("first_sent", "last_acknowledged"), ("first_delete", "last_gone"))
# A baseline for CPU waits needs at least 5 samples without slow calls, and these must be 20 % of all samples or more.
MIN_QUIET, MIN_QUIET_SHARE = 5, 0.2
MIN_HEADROOM = 0.5
# A steady wait below the minimum is no starvation, and would hide stalls. The maximum can triple a call's duration.
MIN_STEADY, MAX_STEADY = 0.5, 2 / 3
READS_PER_CREATE = 10  # a create call's CPU wait is assumed to be at most this multiple of the mean read time
SLACK = 0.05  # seconds by which clocks may differ beyond their measured uncertainty

Span = tuple[float, float]


class SlowPeriod(t.NamedTuple):
    """A period in Unix seconds during which calls were slow."""

    start: float
    end: float
    calls: int = 1


class _Context(t.TypedDict, total=False):
    """The context of a group of measurements: the time window, the periods of slow calls and the target manager."""

    window: Span
    spans: Sequence[SlowPeriod]
    manager: str


class Waits:
    """A time series of how long one process waited for a CPU.

    ``within`` is the uncertainty of its host's clock, in seconds. ``cpu`` is the encoded counter of its CPU time.
    """

    def __init__(self, series: str, within: float = 0.0, cpu: str = "") -> None:
        self._cpu = next(iter(counters.decode(cpu)), [])
        points = [point.split(":") for point in series.split() if not point.startswith("@")]
        self._times = [float(when) for when, _total in points]
        self._totals = [float(total) / 1e3 for _when, total in points]
        self._idle_times = [float(word[1:]) for word in series.split() if word.startswith("@")]
        self._slack = SLACK + within

    def _was_idle(self, span: SlowPeriod) -> bool:
        """Return whether the process was idle at some point in the span, which rules out CPU starvation."""
        return self._has_time(self._idle_times, span)

    def _has_time(self, times: Sequence[float], span: SlowPeriod) -> bool:
        first_index = bisect.bisect_left(times, span.start + self._slack)
        return first_index < bisect.bisect_right(times, span.end - self._slack)

    def _sample_indexes(self, start: float, end: float) -> range:
        """Return the indexes of the samples that overlap a period. Sample i spans timestamps i and i + 1."""
        first = bisect.bisect_right(self._times, start - self._slack) - 1
        return range(max(0, first), min(len(self._times) - 1, bisect.bisect_left(self._times, end + self._slack)))

    def _waited_and_elapsed(self, indexes: range) -> tuple[float, float]:
        """Return (seconds spent waiting for a CPU, seconds elapsed) for a range of samples."""
        first, last = indexes.start, indexes.stop
        return self._totals[last] - self._totals[first], self._times[last] - self._times[first]

    def mean(self, window: Span) -> float | None:
        """Return the fraction of a window that the process spent waiting for a CPU, or None if it was not sampled."""
        samples = self._sample_indexes(*window)
        if not samples:
            return None
        waited, elapsed = self._waited_and_elapsed(samples)
        return waited / elapsed

    def max_wait_fraction(self, until: float, seconds: float) -> float | None:
        """Return the highest CPU wait fraction of any ``seconds``-long window that ends no later than ``until``."""
        ends = [end for end in self._times[1:] if self._times[0] + seconds <= end <= until] or [until]
        return max((share for end in ends if (share := self.mean((end - seconds, end))) is not None), default=None)

    def tail_wait_fraction(self, window: Span, spans: Sequence[SlowPeriod]) -> float | None:
        """Return the median fraction of a slow call's duration that is due to CPU waits, or None if unknown.

        ``spans`` are the periods of the slow calls. The rest of ``window`` provides the baseline of normal waiting.
        """
        span_indexes = [self._sample_indexes(span.start, span.end) for span in spans]
        if not spans or not all(span_indexes):
            return None
        samples, slow_indexes = self._sample_indexes(*window), {index for indexes in span_indexes for index in indexes}
        quiet_samples = [
            self._waited_and_elapsed(range(index, index + 1)) for index in samples if index not in slow_indexes
        ]
        baseline = None
        if len(quiet_samples) >= max(MIN_QUIET, MIN_QUIET_SHARE * len(samples)):
            # Use the upper quartile as the baseline, so that ordinary noise does not count as extra waiting.
            baseline = statistics.quantiles([waited / elapsed for waited, elapsed in quiet_samples])[2]
        shares = []
        for span, indexes in zip(spans, span_indexes, strict=True):
            waited, elapsed = self._waited_and_elapsed(indexes)
            share = waited / elapsed
            if baseline is not None:
                # Express the excess wait as a fraction of the call's duration, excluding the baseline wait.
                length = max(span.end - span.start, 1e-3) * max(MIN_HEADROOM, 1 - baseline)
                share = (waited - baseline * elapsed) / length
            shares += [0.0 if self._was_idle(span) else share] * span.calls
        return float(statistics.median_low(shares))

    def steady_wait_fraction(self, window: Span, spans: Sequence[SlowPeriod]) -> float:
        """Return the fraction of a slow call's duration that is due to a wait that lasted throughout ``window``."""
        # A short stall can fall between two samples, so the stalls that were sampled speak for all.
        idle = [self._was_idle(span) for span in spans if self._was_idle(span) or self._has_time(self._times, span)]
        if not spans or (idle and 2 * sum(idle) >= len(idle)):
            return 0.0
        during_calls = statistics.median_low(self.mean((span.start, span.end)) or 0.0 for span in spans)
        share = min(during_calls, self.mean(window) or 0.0)
        if share < MIN_STEADY:
            return 0.0
        used = self._cpu_use(window)
        return min(share, max(MAX_STEADY, 0.0 if used is None else share / (share + used)))

    def _cpu_use(self, window: Span) -> float | None:
        """Return the cores that the process used in a window, or None if that was not sampled."""
        return counters.rate([point for point in self._cpu if window[0] <= point[0] <= window[1]])


def manager_waits(resources: Resources, uncertainties: Mapping[str, float]) -> dict[str, Waits]:
    """Return each sampled manager's CPU waits, by name. ``uncertainties`` are those of the hosts' clocks."""
    return process_waits(resources.managers, uncertainties)


def process_waits(rows: Sequence[ProcessRow], uncertainties: Mapping[str, float]) -> dict[str, Waits]:
    """Return each process's CPU waits, by name. Processes without a ``cpu_wait`` series are skipped."""
    sampled = (row for row in rows if row.cpu_wait)
    return {row.name: Waits(row.cpu_wait, uncertainties.get(row.host, 0.0), row.counters.cpu) for row in sampled}


def with_starved_fractions(measurements: Measurements, waits: Mapping[str, Waits], *, busy: bool) -> Measurements:
    """Return a copy of the measurements with a ``starved`` key added to each duration and rate.

    ``starved`` is the fraction of the measured time that the managers spent waiting for a CPU.
    A fraction of 0 is stored only if the host was ``busy``, because there a missing key means "use the run's average".
    """
    if not waits:
        return measurements
    marker = _Marker(waits, measurements.create.first_sent, busy)
    marked = load(Measurements, marker.marked_tree(measurements, {}))
    marker.mark_scheduling_latency(marked)
    marker.mark_overall_rate(marked)
    return marked


@dataclasses.dataclass(frozen=True)
class _Marker:
    """Adds the ``starved`` key to measured values. ``first_sent`` is the Unix time of the run's first create."""

    waits: Mapping[str, Waits]
    first_sent: float | None
    busy: bool

    def marked_tree(self, node: object, context: _Context) -> object:
        """Return a copy of ``node`` in which each duration and rate with a known time window is marked."""
        if isinstance(node, list):
            return [self.marked_tree(item, context) for item in node]
        if not isinstance(node, dict):
            return node
        context = _child_context(context, node, self.first_sent)
        timings = {key: value for key, value in node.items() if key in TIMED and isinstance(value, Mapping)}
        marked = {key: value if key in timings else self.marked_tree(value, context) for key, value in node.items()}
        if timings and "window" in context:
            mean, tails = _wait_fractions(context, self.waits)
            for key, timing in timings.items():
                marked[key] = self._marked_timing(key, timing, mean, tails)
        return marked

    def mark_scheduling_latency(self, measurements: Measurements) -> None:
        """Mark the overall scheduling latency in place. Only the scheduler's own work can be starved."""
        work_seconds = _max_scheduler_work(measurements)
        if work_seconds is None:
            return
        window = (self.first_sent or 0.0, math.inf)
        share = max(series.mean(window) or 0.0 for series in self.waits.values())
        if is_starved(share, unfinished=True):  # a pass then queues behind late commits, for an unknown time
            share = 1.0
        for figure in measurements.await_.overall_scheduling_latency.statistics.values():
            if figure.value:
                figure.update(self._starved(share * min(1.0, work_seconds / figure.value)))

    def mark_overall_rate(self, measurements: Measurements) -> None:
        """Mark the overall create rate in place, if it is that of the probe services."""
        share = _probe_create_wait_fraction(measurements, self.waits)
        if share is not None:
            measurements.create.overall_rate |= self._starved(share)

    def _marked_timing(
        self, key: str, timing: Mapping[str, object], mean: float | None, tails: Mapping[str, float]
    ) -> object:
        """Mark a number or a distribution. The fractions ``tails`` apply only to a call's latency."""
        if "value" in timing:
            return self._marked_number(timing, mean)
        shares = tails if key in ("response_time", "service_time") else {}
        return {name: self._marked_number(number, shares.get(name, mean)) for name, number in timing.items()}

    def _marked_number(self, number: object, share: float | None) -> object:
        return {**number, **self._starved(share)} if share is not None and isinstance(number, Mapping) else number

    def _starved(self, share: float) -> Figure:
        share = min(1.0, round(share, 3)) if is_starved(share) else 0.0
        return Figure(starved=share if share or self.busy else ABSENT)


def _probe_create_wait_fraction(measurements: Measurements, waits: Mapping[str, Waits]) -> float | None:
    """Return the fraction of the probe services' creation time that the managers spent waiting for a CPU.

    Return None unless the run's overall create rate is based on the probe services.
    The fraction is capped for the manager that served the read calls, because longer CPU waits would also have slowed
    those calls. For example, if reads take 2 ms, the wait explains at most 20 ms of a create.
    """
    latency = measurements.latency
    create_time, read_time = latency.probes.create_time.mean.value, latency.service_time.mean.value
    is_of_probes = measurements.create.overall_rate.coverage == "probe services"
    if not (create_time and read_time and is_of_probes) or latency.started is None or latency.ended is None:
        return None
    window = latency.started, latency.ended
    shares = {name: series.mean(window) or 0.0 for name, series in waits.items()}
    if (manager := latency.manager) in shares:
        shares[manager] = min(shares[manager], READS_PER_CREATE * read_time / create_time)
    return max(shares.values())


def _max_scheduler_work(measurements: Measurements) -> float | None:
    """Return an upper bound, in seconds, on the manager's processing time within a scheduling latency.

    The bound is 4 times the longest measured scheduler pass: a service waits for at most two passes, and a pass may
    take twice as long as measured, because on average only half of the containers existed at the time.
    The duration of the slowest API call is added, to allow for a stall of the whole manager.

    Only this time can be excused, because a busy host does not prolong the scheduler's timer. For example, a pass of
    1.5 s and a call of 1 s give 7 s, of which a CPU wait of 40 % excuses 2.8 s.

    Return None if no probe services or scheduler passes were measured.
    """
    await_step = measurements.await_
    longest_pass = max((tick.duration for tick in await_step.scheduler.rows if tick.duration is not None), default=None)
    if longest_pass is None or not await_step.overall_scheduling_latency:
        return None
    return 4 * longest_pass + (measurements.latency.response_time.max.value or 0.0) / 1e3


def _child_context(context: _Context, node: Mapping[str, object], first_sent: float | None) -> _Context:
    """Return the context (time window, slow periods and manager) of a node in the measurement tree.

    A node without its own time window inherits its parent's context.
    """
    candidate_windows = [(value_at(node, start), value_at(node, end)) for start, end in WINDOWS]
    candidate_windows.append((first_sent, value_at(node, "last_running")))
    window = next(((start, end) for start, end in candidate_windows if start is not None and end is not None), None)
    spans = [SlowPeriod(span.start, span.end, span.calls) for span in load(list[SlowSpan], rows_at(node, "slow_spans"))]
    slowest = load(list[SlowCall], rows_at(node, "slowest"))
    spans = spans or [SlowPeriod(call.due, call.due + call.waited / 1e3) for call in slowest]
    child: _Context = {"window": window} if window else context.copy()
    if spans:
        child["spans"] = spans
        child.setdefault("window", (min(span.start for span in spans), max(span.end for span in spans)))
    # A write also waits for the followers, so if the calls include writes, count the CPU waits of all managers.
    if "mix" in node:
        has_writes = any(name in WRITES for name in (*tree_at(node, "mix"), *texts_at(node, "mix")))
        child["manager"] = "" if has_writes else text_at(node, "manager")
    return child


def _wait_fractions(context: _Context, waits: Mapping[str, Waits]) -> tuple[float | None, dict[str, float]]:
    """Return the fractions of time spent waiting for a CPU: overall, and by each statistic of the slowest calls.

    Each is the maximum over the managers that served the calls.
    """
    serving_waits = [waits[context["manager"]]] if context.get("manager") in waits else waits.values()
    means = [share for series in serving_waits if (share := series.mean(context["window"])) is not None]
    spans = context.get("spans", ())
    tails = [
        share for series in serving_waits if (share := series.tail_wait_fraction(context["window"], spans)) is not None
    ]
    by_statistic = {}
    if tails:
        steady = max(series.steady_wait_fraction(context["window"], spans) for series in serving_waits)
        by_statistic = dict.fromkeys(TAIL, max(tails)) | dict.fromkeys(PERCENTILES, max(*tails, steady))
    return max(means, default=None), by_statistic
