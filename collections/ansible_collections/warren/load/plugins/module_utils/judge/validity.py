# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather what the test bed may have done to a verdict, and ask blame.py whether that explains it."""

from __future__ import annotations

from collections.abc import Iterator

from ..records.audit import BedFailure, RunAudit
from ..records.shapes import load_sections
from . import lateness
from .blame import Fact, facts_of, is_of_test_bed
from .cause_evidence import Miss
from .causes import Causes
from .lateness import Suspicion
from .limits import LimitCheck
from .measured import Measured, format_value, parse_measurement, percentile_to_maximum
from .model import Tree, Verdict, as_dict
from .rows import ValidObjective, search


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
        suspicions += lateness.suspicions(row, miss, run, run_audit, check, measured)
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
