# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Findings about measured calls, and about the generator that sent them."""

from __future__ import annotations

import datetime
from collections import Counter
from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.api.timers import (
    HEALTH_CHECK,
    METRICS_TICK,
    MINUTE,
    RECONCILER_TICK,
    SCHEDULER_TICK,
    WORKER_POLL,
)
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import mean_share
from ansible_collections.warren.load.plugins.module_utils.objectives.judging import audit_reasons, shortfalls
from ansible_collections.warren.load.plugins.module_utils.units import many, number
from ansible_collections.warren.load.plugins.plugin_utils.report.wording import highest_rate_text

from .evidence import Evidence, Finding, listed, lookup, value_of

TIMERS = (
    (WORKER_POLL, "poll of the workers"),
    (SCHEDULER_TICK, "tick of the scheduler and of the workers' heartbeats"),
    (RECONCILER_TICK, "reconciler tick"),
    (METRICS_TICK, "metrics tick"),
    (HEALTH_CHECK, "health check of containers"),
)
_OMISSION = "While the server stalls, a closed loop asks less, so that its times hide the stall (coordinated omission)."


def audit_void(evidence: Evidence) -> Iterator[Finding]:
    if reasons := audit_reasons(evidence.audit):
        yield Finding(
            "audit-void",
            "warning",
            f"The generator was not fit to measure: {'; '.join(reason.rstrip('.') for reason in reasons)}",
            "A latency fails only if it misses its limit without this delay, too. Use a generator with an idle CPU.",
        )
    if less := shortfalls(evidence.audit):
        yield Finding("less-offered", "warning", f"The generator sent less than planned: {'; '.join(less)}")
    if disturbance := lookup(evidence.audit, "managers.disturbance"):
        stolen, waited = (value_of(lookup(evidence.audit, f"managers.{name}")) or 0 for name in ("stolen", "disturbed"))
        remedy = "Let other programs run elsewhere, or later."
        if 2 * stolen > waited:
            remedy = "Give the managers dedicated cores."
        yield Finding(
            "manager-disturbed",
            "warning",
            f"The host was busy: {disturbance}",
            f"A time that misses its limit only because of that is invalid. {remedy}",
        )


def latency(evidence: Evidence) -> Iterator[Finding]:
    calls = evidence.count("latency.calls")
    if errors := evidence.count("latency.error_count"):
        causes = listed(evidence.counts("latency.errors"))
        yield Finding("latency-errors", "problem", f"{errors} of {calls} measured calls failed{causes}")
    withheld = evidence.count("latency.withheld")
    if silent := evidence.count("latency.unsent") - withheld:
        sentence = f"{silent} of {calls} planned calls were not sent, because the server had not answered earlier ones"
        yield Finding("latency-unanswered", "problem", sentence)
    planned, achieved = evidence.value("latency.rate_planned"), evidence.value("latency.rate_achieved")
    if planned:
        planned *= mean_share(str(evidence.get("latency.arrivals")))
    if planned and achieved is not None and achieved < 0.9 * planned:
        sentence = f"{number(achieved)} calls a second were sent instead of the planned {number(planned)}"
        yield Finding("latency-rate", "warning", sentence)
    if evidence.count("latency.concurrency"):
        yield Finding(
            "closed-loop",
            "warning",
            f"Latency was measured in a closed loop of {evidence.count('latency.concurrency')} callers, so no "
            "objective judges it",
            _OMISSION,
        )
    lag, response = evidence.value("latency.send_lag.p99"), evidence.value("latency.response_time.p99")
    if lag is not None and response and lag > 1.0 and lag > 0.5 * response:
        own = value_of(lookup(evidence.audit, "generator.send_lag_p99_ms"))
        whose = "the generator's own send lag"
        if own is not None and own < 0.5 * lag:
            whose = "send lag: calls waited for a new connection, or until the server took more at the same time"
        yield Finding(
            "send-lag", "warning", f"{number(lag)} of the {number(response)} ms response time at p99 are {whose}"
        )


def floor(evidence: Evidence) -> Iterator[Finding]:
    """A latency that is for the most part that of the generator's own host."""
    for name in ("p99", "p50"):
        alone = evidence.value(f"latency.calibration.response_time.{name}")
        response = evidence.value(f"latency.response_time.{name}")
        if alone is not None and response and response > 1.0 and alone > 0.5 * response:
            yield Finding(
                "host-floor",
                "warning",
                f"Most of the {name} of {number(response)} ms comes from the generator's host: just before, calls "
                f"to a dummy server there took {number(alone)} ms",
            )
            return


def regular_stalls(evidence: Evidence) -> Iterator[Finding]:
    """Calls that had to wait each time some clock struck."""
    stalls = evidence.get("latency.stalls")
    if not isinstance(stalls, dict):
        return
    period, slower = float(stalls["period"]), value_of(stalls.get("slower"))
    factor = value_of(evidence.environment.get("clock_factor")) or 1.0
    named = next((name for every, name in TIMERS if abs(every / factor - period) < 0.03 * period), "")
    within, every = f"{number(float(stalls['length']))} s", f"{number(period)} s"
    took = f"took {number(slower)} times longer" if slower else "had to wait"
    sentence = f"Calls due up to {within} after Warren's {every} {named} {took}"
    because = "The period tells which timer it is."
    if not named:
        sentence = f"Every {every}, calls due within {within} {took}"
        because = "None of Warren's timers has that period."
        if period == MINUTE:
            because += " See what else its hosts do every minute, such as jobs of cron."
    started, first = value_of(evidence.get("latency.started")), value_of(stalls.get("first"))
    if started is not None and first is not None:
        began = datetime.datetime.fromtimestamp(started + first, datetime.UTC)
        because += f" The first time was at {began:%H:%M:%S}.{began.microsecond // 100_000} UTC."
    yield Finding("periodic-stall", "warning", f"{sentence}, in {stalls['seen']} of {stalls['cycles']} cycles", because)


def throughput(evidence: Evidence) -> Iterator[Finding]:
    for part, what in (("ab", "with several outstanding"), ("parallel", "by parallel clients")):
        if errors := evidence.count(f"throughput.{part}.error_count"):
            causes = listed(evidence.counts(f"throughput.{part}.errors"))
            calls = evidence.count(f"throughput.{part}.calls")
            yield Finding(f"throughput-errors-{part}", "problem", f"{errors} of {calls} calls {what} failed{causes}")
    if evidence.value("throughput.highest_rate"):
        limit = evidence.get("throughput.limit.of")
        yield Finding(
            "throughput",
            "note" if limit == "server" else "warning",
            f"The server answered up to {highest_rate_text(evidence.get('throughput'))}",
            f"Objectives judge the planned calls at half of that rate, and no closed loop. {_OMISSION}",
        )


def retried(evidence: Evidence) -> Iterator[Finding]:
    """Calls that failed and were repeated; under a fault of ours that is to be expected."""
    phases = {str(phase.get("name")): phase.get("retries") or {} for phase in evidence.phases}
    counts = {name: sum(texts.values()) for name, texts in phases.items() if texts}
    if scrapes := sum(row.get("scrapes_failed") or 0 for row in evidence.rows("resources.sampler")):
        counts["the sampler"] = scrapes
    if not counts:
        return
    texts: Counter[str] = sum((Counter(each) for each in phases.values()), Counter())
    total = sum(counts.values())
    where = ", ".join(f"{count} in {name}" for name, count in counts.items())
    yield Finding(
        "retries",
        "note" if evidence.get("faults.faults") else "warning",
        f"{many(total, 'call')} failed and {'was' if total == 1 else 'were'} repeated: {where}"
        f"{listed(dict(texts.most_common()))}",
        "The managers, or the network to them, dropped connections or answered too late.",
    )


def generator(evidence: Evidence) -> Iterator[Finding]:
    shared: list[str] = []
    for part in [evidence.audit, *evidence.audit.values()]:
        if isinstance(part, dict) and isinstance(part.get("shares_host_with"), list):
            shared += [str(name) for name in part["shares_host_with"] if str(name) not in shared]
    if shared:
        names = shared[0] if len(shared) == 1 else f"{', '.join(shared[:3])}{' and more' if len(shared) > 3 else ''}"
        yield Finding("shared-host", "warning", f"The generator shared the CPU of its host with {names}")
