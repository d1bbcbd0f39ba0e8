# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather what the test bed may have done to a verdict, and ask blame.py whether that explains it."""

from __future__ import annotations

import dataclasses
import math
import typing as t
from collections import Counter
from collections.abc import Iterator

from ..api.errors import other_than_timeouts
from ..records.audit import BedFailure, RunAudit
from ..records.measurements.tree import Measurements
from ..records.shapes import load_sections
from ..stats.starvation import MAX_UNPLACED, OWN_PROCESSES, is_starved
from ..text.units import dimension
from .blame import Fact, facts_of, holding, is_of_test_bed
from .cause_evidence import Miss, surplus
from .causes import Causes, family
from .limits import LimitCheck
from .measured import Measured, format_value, parse_measurement, percentile_to_maximum
from .model import Tree, Verdict, as_dict
from .rows import ValidObjective, search

Suspicion = tuple[Fact, str]
"""Facts about the test bed, and the words for them."""

SLOW_ANSWER_MS = 1000.0  # a wait for a CPU that makes some calls time out makes others at least this slow
LATE_CALLS = 3  # a worker that misses fewer deadlines stays ready, and is only seconds behind


def audit_reasons(audit: object) -> list[str]:
    """Return the reasons why the load generator's self-check (audit) found its measurements unreliable."""
    return _collect_reasons(audit, "valid", "reasons", "the audit gives no reason")


def shortfalls(audit: object) -> list[str]:
    """Return the reasons why the load generator sent less load than planned, as recorded in its audit."""
    return _collect_reasons(audit, "offered", "shortfall", "the generator sent less load than planned")


def _collect_reasons(audit: object, flag: str, reasons_key: str, default: str) -> list[str]:
    """Recursively collect the reasons from every audit section in which the key ``flag`` is false. Omit duplicates."""
    collected: list[str] = []
    if isinstance(audit, dict):
        if audit.get(flag) is False:
            entry = audit.get(reasons_key) or default
            collected += [str(reason) for reason in (entry if isinstance(entry, list) else [entry])]
        for part in audit.values():
            collected += _collect_reasons(part, flag, reasons_key, default)
    elif isinstance(audit, list):
        for part in audit:
            collected += _collect_reasons(part, flag, reasons_key, default)
    return list(dict.fromkeys(collected))


def why_invalid(
    row: ValidObjective, measurements: Tree, audit: object, check: LimitCheck, measured: Measured, verdict: Verdict
) -> str:
    """Return a message if the test setup, rather than Warren, may have caused ``verdict``. Otherwise return "".

    The load generator may have added delay or sent less load than planned, or a host may have been short of CPU.
    Both can only make a value worse, so a value that also misses its limit without them fails.
    """
    lag = _generator_reason(row, measurements, audit, check, measured, verdict)
    if verdict == "pass" and not (lag or check.fails(measured.value)):
        return ""
    table, run_audit = Causes(measurements), load_sections(RunAudit, as_dict(audit))
    miss, run = table.miss(vars(row)), table.measurements
    suspicions: list[Suspicion] = []
    if verdict != "pass" and not row.size:
        suspicions += _bed_failures(miss, run_audit)
    if check.fails(measured.value):
        effects = _timeouts(miss, run) | _late_workers(run, measured.value)
        shortages = (*_starved_phases(miss, run), *_waits(row, run, run_audit, check, measured))
        suspicions += [(facts | effects, text) for facts, text in shortages]
    if lag:
        suspicions.append((Fact.GENERATOR_LAGGED, lag))
    return next((text for facts, text in suspicions if is_of_test_bed(miss, facts)), "")


def _generator_reason(
    row: ValidObjective, measurements: Tree, audit: object, check: LimitCheck, measured: Measured, verdict: Verdict
) -> str | None:
    """Return a message if the load generator may have caused ``verdict``, by its delay or by sending too little."""
    if not (row.timed or row.best):
        return None
    best = _without_generator_delay(row, measurements)
    if row.best.startswith("create.") or ".reads." in row.best:
        audit = {}  # the generator's self-check covers only the latency phase, not creates or concurrent reads
    if verdict == "pass":
        return _missing_load_reason(audit) if row.best else None
    if best is None:  # the value could not be corrected for the generator's own delay
        return _unfit_generator_reason(audit) if check.fails(measured.value) else None
    if not _delay_could_explain(verdict, check, measured, best):
        return None
    reason = f"without the generator's possible delay, the value is {format_value(row, best)}"
    return "; ".join([reason, *audit_reasons(audit), *shortfalls(audit)])


def _without_generator_delay(row: ValidObjective, measurements: Tree) -> Measured | None:
    """Return the measurement that the objective's ``best`` key selects, or None if there is no usable one."""
    if not row.best:
        return None
    best = parse_measurement(search(row.best, measurements), row)
    if isinstance(best, str):
        return None
    return percentile_to_maximum(row, best)[1] if row.statistic == "max" else best


def _missing_load_reason(audit: object) -> str | None:
    missing_load = shortfalls(audit)
    return f"less load was sent than planned: {'; '.join(missing_load)}" if missing_load else None


def _unfit_generator_reason(audit: object) -> str | None:
    reasons = audit_reasons(audit)
    return f"the generator was not fit to measure: {'; '.join(reasons)}" if reasons else None


def _delay_could_explain(verdict: Verdict, check: LimitCheck, measured: Measured, best: Measured) -> bool:
    """Return whether the generator's delay could be why the objective did not pass. ``best`` excludes that delay."""
    best_verdict = check.verdict(best)[0]
    if verdict == "fail":
        return best_verdict != "fail"
    if verdict == "inconclusive":
        return best_verdict == "pass" and check.fails(measured.value)
    return True


def _bed_failures(miss: Miss, audit: RunAudit) -> Iterator[Suspicion]:
    failure: BedFailure | None = audit.test_bed
    while failure:
        yield facts_of(failure, miss), failure.failure
        failure = failure.also


def _starved_phases(miss: Miss, run: Measurements) -> Iterator[Suspicion]:
    phases = {
        "await": run.await_.cpu_shortage,
        "scale": run.scale.cpu_shortage,
        "rolling_update": run.rolling_update.cpu_shortage,
        "cleanup": run.cleanup.cpu_shortage,
        "loss": run.loss.cpu_shortage,
        "probe": run.probe.cpu_shortage,
        "rpcs": run.rpcs.cpu_shortage,
    }
    for name, shortage in phases.items():
        if shortage:
            facts = {Fact.STARVED_IN_ITS_PHASE: f"{name}." in miss.path, Fact.STARVED_IN_AWAIT: name == "await"}
            yield holding(facts), shortage
    if run.hollow.cpu_shortage:
        yield Fact.STARVED, run.hollow.cpu_shortage


def _timeouts(miss: Miss, run: Measurements) -> Fact:
    """Return what else happened to the kind of calls that a miss counts. If none was answered, all calls speak."""
    rpcs, answers = run.rpcs.rows, [run.latency.response_time.max.value]
    other_errors = bool(other_than_timeouts(run.latency))
    if miss.family != "calls":
        refused = {rpc.method for rpc in rpcs if rpc.refused}
        own = [rpc for rpc in rpcs if rpc.method in (("CreateService",) if miss.family == "creates" else refused)]
        answers, other_errors = [rpc.max for rpc in own], any(map(other_than_timeouts, own)) or not own
    slowest = max(list(filter(None, answers)) or [rpc.max for rpc in rpcs if rpc.max], default=math.inf)
    return holding({Fact.SLOW_ANSWERS: slowest >= SLOW_ANSWER_MS, Fact.OTHER_ERRORS: other_errors})


def _late_workers(run: Measurements, goroutines: float) -> Fact:
    """Return how late the workers' calls were, and what the run saw that lateness does not cause."""
    hollow = run.hollow
    given_up = (hollow.missed_deadlines or 0) + sum(row.log.heartbeats_failed or 0 for row in run.resources.nodes)
    in_progress = len(hollow.missed_by) * (hollow.nodes or 0)  # each worker has one call of each kind
    by_worker = sum(map(Counter, hollow.missed_by.values()), Counter[str]())
    waits = (run.await_, run.scale, run.rolling_update)
    return holding(
        {
            Fact.CALLS_QUEUE: given_up and given_up + in_progress >= goroutines,
            Fact.LATE_WORKER: max(by_worker.values(), default=0) >= LATE_CALLS,
            Fact.UNPLACED: any((wait.unplaced_for or 0) >= MAX_UNPLACED for wait in waits),
            Fact.SURPLUS: surplus(run),
            Fact.OUTDATED: run.rolling_update.ended_outdated,
            Fact.HAD_FAULT: run.faults.count,
        }
    )


def _waits(
    row: ValidObjective, run: Measurements, audit: RunAudit, check: LimitCheck, measured: Measured
) -> Iterator[Suspicion]:
    """Yield the managers' wait for a CPU during the measurement or, if that is unknown, during the run."""
    counts_answers = row.path == "latency.ok"
    own_wait = run.latency.response_time.max.starved if counts_answers else measured.starved
    wait = audit.managers.disturbed if own_wait is None else own_wait
    if not wait:
        return
    wait = min(wait, 1 - _sleeping_share(row, run))
    verdict_without_wait = check.verdict(_without_cpu_wait(row, measured, wait))[0]
    facts = {
        Fact.STARVED_IN_CALLS: counts_answers and (own_wait is None or is_starved(wait, unfinished=True)),
        Fact.STARVED: is_starved(audit.managers.disturbed, unfinished=True),
        Fact.MET_WITHOUT_WAIT: _is_cpu_sensitive(row) and verdict_without_wait != "fail",
    }
    culprit = OWN_PROCESSES if run.resources.small_host else "other programs or the hypervisor"
    text = f"for {wait:.0%} of that time, a manager waited for a CPU that {culprit} took"
    yield holding(facts), audit.managers.disturbance if own_wait is None else text


def _sleeping_share(row: ValidObjective, run: Measurements) -> float:
    """Return the fraction of their time that the row's calls slept in Warren. Waiting for a CPU cannot explain that."""
    name = family(vars(row))
    rpcs = {"calls": run.latency.mix, "reads": ("ListServices",), "creates": ("CreateService",)}.get(name, ())
    return (
        max((site.share or 0 for site in run.sites if site.state == "sleeping" and site.rpc in rpcs), default=0) / 100
    )


def _is_cpu_sensitive(row: ValidObjective) -> bool:
    """Return whether CPU starvation of a manager worsens the objective's value, as for durations and rates."""
    kind = dimension(row.unit)
    return kind == "time" or (kind == "rate" and row.direction == "above")


def _without_cpu_wait(row: ValidObjective, measured: Measured, wait_fraction: float) -> Measured:
    """Estimate what a duration or rate would have been if the managers had never waited for a CPU.

    ``wait_fraction`` is the fraction of the time that they spent waiting.
    """
    running_fraction = max(1e-6, 1 - wait_fraction)
    factor = running_fraction if row.direction == "below" else 1 / running_fraction
    names = ("value", "low", "high", "largest")
    figures = {name: value for name in names if (value := getattr(measured, name)) is not None}
    timers = max(row.timers, measured.timers)
    scaled: dict[str, t.Any] = {
        name: min(value, timers) + max(0.0, value - timers) * factor for name, value in figures.items()
    }
    return dataclasses.replace(measured, **scaled)
