# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The families `calls` and `reads`: the latency of timed calls."""

from __future__ import annotations

import datetime
from collections import Counter
from collections.abc import Iterator

from ....module_utils.api.timers import (
    HEALTH_CHECK,
    HEARTBEAT,
    METRICS_TICK,
    MINUTE,
    RECONCILER_TICK,
    SCHEDULER_TICK,
    WORKER_POLL,
)
from ....module_utils.generator.engine.arrivals import RISING, mean_share
from ....module_utils.generator.timing.methods import parse_mix
from ....module_utils.records.measurement import tail_of
from ....module_utils.text.units import number, pluralize, quantity
from ...display.wording import highest_rate_text
from ...phases import call_phase
from ...results.model import Terms
from ..findings.evidence import BUSY, Evidence, Finding, about, format_count, format_counts, largest_first, shown
from .base import Check
from .planned import CALLING, PlannedCase

TIMERS = (
    (WORKER_POLL, "the workers' poll"),
    (SCHEDULER_TICK, "the scheduler"),
    (HEARTBEAT, "the workers' heartbeats"),
    (RECONCILER_TICK, "the reconciler"),
    (METRICS_TICK, "the metrics collector"),
    (HEALTH_CHECK, "container health checks"),
)
# Reads during writes are slow if their median exceeds both SLOW_READ ms and SLOWDOWN_FACTOR times the idle median.
SLOW_READ, SLOWDOWN_FACTOR = 50.0, 5.0
_OMISSION = "A closed loop sends fewer calls while the server stalls, which hides the stall (coordinated omission)."


def _has_constant_rate(plan: PlannedCase) -> bool:
    options = plan.options(*CALLING)
    closed_loop = options["step"]["phase"] == "latency" and options["latency_concurrency"]
    return not closed_loop and options["latency_arrivals"] not in RISING


def _tail_terms(plan: PlannedCase) -> Terms | bool:
    """Return the terms of a tail latency objective, or False if the calls have no constant rate.

    A fault shortens the measured time, and a throughput step ends early once it has enough samples.
    """
    options = plan.options(*CALLING)
    is_too_short = call_phase.sending_seconds(options) < call_phase.MIN_DURATION_FRACTION * options["latency_window"]
    may_end_early = options["step"].get("beside_fault", False) or options["step"]["phase"] == "throughput"
    return _has_constant_rate(plan) and Terms(partial=is_too_short or may_end_early)


def _lists_services(plan: PlannedCase) -> bool:
    return _has_constant_rate(plan) and "ListServices" in parse_mix(plan.options(*CALLING)["latency_methods"])


@about("calls")
def latency(evidence: Evidence) -> Iterator[Finding]:
    timed = evidence.measurements.latency
    calls = shown(timed.calls)
    if errors := timed.error_count:
        by_error = largest_first(timed.errors)
        causes = f' with "{min(by_error)}"' if list(by_error.values()) == [errors] else format_counts(by_error)
        yield Finding(
            "latency-errors",
            "problem",
            f"{errors} of {calls} measured calls failed{causes}",
            objective="calls-answered",
        )
    if unsent := (timed.unsent or 0) - (timed.withheld or 0):
        sentence = f"{unsent} of {calls} planned calls were not sent, because the server had not answered earlier ones"
        yield Finding("latency-unanswered", "problem", sentence)
    planned, achieved = timed.rate_planned, timed.rate_achieved.value
    if planned:
        planned *= mean_share(timed.arrivals or "")
    if planned and achieved is not None and achieved < 0.9 * planned and not errors:
        sentence = f"{number(achieved)} calls a second were answered instead of the planned {number(planned)}"
        yield Finding("latency-rate", "warning", sentence)
    if timed.concurrency:
        yield Finding(
            "closed-loop",
            "warning",
            f"Latency was measured in a closed loop of {timed.concurrency} callers, so no objective judges it",
            _OMISSION,
        )
    tail = tail_of(timed.response_time)
    lag, response = (
        (spread.max if tail == "max" else spread.p99).value for spread in (timed.send_lag, timed.response_time)
    )
    if lag is not None and response and lag > 1.0 and lag > 0.5 * response:
        generator_lag = evidence.audit.generator.send_lag_p99_ms
        source = "the generator's own send lag"
        if generator_lag is not None and generator_lag < 0.5 * lag:
            source = "send lag: calls waited for a new connection, or for the server to accept more concurrent calls"
        yield Finding(
            "send-lag",
            "warning",
            f"{number(lag)} of the {number(response)} ms response time at {tail} is {source}",
            role=BUSY,
        )


@about("calls")
def regular_stalls(evidence: Evidence) -> Iterator[Finding]:
    """Report stalls that recur with a fixed period."""
    stalls, started = evidence.measurements.latency.stalls, evidence.measurements.latency.started
    if stalls.period is None or stalls.length is None:
        return
    effect = f"took {number(stalls.slower)} times longer" if stalls.slower else "had to wait"
    sentence = f"Every {number(stalls.period)} s, for about {quantity(1e3 * stalls.length, 'ms')}, calls {effect}"
    because = _describe_matching_timers(evidence, stalls.period)
    if started is not None and stalls.first is not None:
        began = datetime.datetime.fromtimestamp(started + stalls.first, datetime.UTC)
        because += f" The first stall was at {began:%H:%M:%S}.{began.microsecond // 100_000} UTC."
    yield Finding("periodic-stall", "warning", f"{sentence}, in {stalls.seen} of {stalls.cycles} cycles", because)


def _describe_matching_timers(evidence: Evidence, period: float) -> str:
    """Return a message that names, as possible causes of a periodic stall, the Warren timers with the same period."""

    def matches(seconds: float) -> bool:
        return abs(seconds - period) < 0.03 * period

    measured_period = evidence.scheduler_period
    assumed_timers = [
        name
        for timer_period, name in TIMERS
        if matches(timer_period / evidence.clock_factor) and not (measured_period and name == "the scheduler")
    ]
    names = ["the scheduler, as measured"] if measured_period and matches(measured_period) else []
    if assumed_timers:
        names.append(f"{' and '.join(assumed_timers)} (assumed)")
    if names:
        return f"The stalls match the period of {', and of '.join(names)}; a period alone does not prove the cause."
    hint = "every minute, such as cron jobs" if matches(MINUTE) else "at that interval"
    return f"The period matches no known timer. Check what Warren or its hosts do {hint}."


@about("calls")
def throughput(evidence: Evidence) -> Iterator[Finding]:
    result = evidence.measurements.throughput
    for part, loop, manner in (
        ("ab", result.ab, "sent concurrently"),
        ("parallel", result.parallel, "by parallel clients"),
    ):
        if loop.error_count:
            causes = format_counts(largest_first(loop.errors))
            sentence = f"{loop.error_count} of {shown(loop.calls)} calls {manner} failed{causes}"
            yield Finding(f"throughput-errors-{part}", "problem", sentence)
    if result.highest_rate.value:
        yield Finding(
            "throughput",
            "note" if result.limit.of == "server" else "warning",
            f"The server answered up to {highest_rate_text(result)}",
            f"Latency objectives use open-loop calls sent at half of that rate, not the closed-loop calls. {_OMISSION}",
        )


@about("calls", "crash")
def retried(evidence: Evidence) -> Iterator[Finding]:
    """Report calls that failed and were retried: as a warning, or as a note if the run injected a fault."""
    retries_by_phase = {phase["name"]: phase.get("retries", {}) for phase in evidence.phases}
    counts = {name: sum(retries.values()) for name, retries in retries_by_phase.items() if retries}
    if scrapes := sum(row.scrapes_failed or 0 for row in evidence.measurements.resources.sampler):
        counts["the collection of metrics"] = scrapes
    if not counts:
        return
    by_error: Counter[str] = sum((Counter(retries) for retries in retries_by_phase.values()), Counter())
    total = sum(counts.values())
    by_phase = ": " + ", ".join(f"{count} in {name}" for name, count in counts.items())
    if len(counts) == 1:
        by_phase = f" during {min(counts)}"
    yield Finding(
        "retries",
        "note" if evidence.measurements.faults.faults else "warning",
        f"{pluralize(total, 'call')} failed and {'was' if total == 1 else 'were'} repeated{by_phase}"
        f"{format_counts(dict(by_error.most_common()))}",
    )


def _reads_during_deletes(plan: PlannedCase) -> Terms | bool:
    needs = ["settle.reads"] if plan.has("settle") else []
    needs += ["cleanup.reads"] if plan.cleans_up and plan.ends_with_services else []
    return bool(needs) and not plan.has("faults") and Terms(needs=needs)


@about("reads")
def reads_during_writes(evidence: Evidence) -> Iterator[Finding]:
    """Report list calls that failed or slowed down sharply while services were being created or deleted."""
    run = evidence.measurements
    idle_median = run.latency.response_time.p50.value
    for phase, reads, verb in (
        ("create", run.create.reads, "created"),
        ("settle", run.settle.reads, "deleted"),
        ("cleanup", run.cleanup.reads, "deleted"),
    ):
        median = reads.response_time.p50.value
        if errors := reads.error_count:
            causes = format_counts(largest_first(reads.errors))
            sentence = f"{errors} of {format_count(reads.calls, 'list')} failed while services were {verb}{causes}"
            yield Finding(f"reads-failed-{phase}", "note" if run.faults.faults else "problem", sentence)
        elif median and median > max(SLOW_READ, SLOWDOWN_FACTOR * (idle_median or 0.0)):
            when_idle = f", and {number(idle_median)} ms in the latency phase" if idle_median else ""
            yield Finding(
                f"reads-slow-{phase}",
                "warning",
                f"ListServices took {number(median)} ms (median) while services were {verb}{when_idle}",
            )


CHECKS = {
    **dict.fromkeys(("api-latency-p50", "write-latency-p50"), Check(_has_constant_rate)),
    **dict.fromkeys(("api-latency-p99", "write-latency-p99"), Check(_tail_terms)),
    "list-average": Check(_lists_services),
    "request-rate": Check(lambda plan: plan.has("throughput")),
    **dict.fromkeys(("reads-during-delete-p50", "reads-during-delete-p99"), Check(_reads_during_deletes)),
}
