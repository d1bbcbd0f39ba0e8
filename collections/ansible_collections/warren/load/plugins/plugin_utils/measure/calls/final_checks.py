# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build measurements from the final checks: lost writes, unexpectedly changed containers, and managers that differ."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ....module_utils.records.cluster_view import ManagerRow
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.checks import Agreement, Failing, LostWorkers, RunInvariants
from ....module_utils.records.measurements.services import CleanupResult
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord
from ....module_utils.text.units import all_of, number, pluralize

UNREADABLE = "unreadable records in the run's journal"  # the coverage of a count that such records leave incomplete


def checks_in(records: Iterable[StepRecord]) -> list[CleanupResult]:
    """Return the results of the cleanup and of the steps that ran the final checks, in order."""
    results = (record.measurements or {} for record in records)
    return [load(CleanupResult, result) for result in results if _has_checks(result)]


def _has_checks(result: dict[str, object]) -> bool:
    """A user's step may give a number either name."""
    return isinstance(result.get("invariants") or result.get("read_back"), dict)


def invariant_metrics(records: Iterable[StepRecord], measurements: Measurements) -> RunInvariants:
    """Return the counts of lost writes and unexpectedly changed containers, if the run checked them.

    The checks are cumulative, so the lost writes are taken from the last one.
    """
    results = [result for result in checks_in(records) if result.invariants]
    if not (results and results[-1].invariants.services):
        return RunInvariants()
    metrics = load(RunInvariants, results[-1].invariants)
    gap = Figure(complete=False, coverage=UNREADABLE) if metrics.unreadable else Figure()
    # The cleanup may count more lost services, because it includes those whose GetService call got no reply.
    metrics.creates_lost = max(metrics.creates_lost or 0, results[-1].services_vanished or 0)
    metrics.writes_lost = Figure(value=metrics.creates_lost + (metrics.deletes_lost or 0), unit="services") | gap
    # Take the maximum over all checks, because surplus containers disappear when their service is deleted.
    if counts := [count for result in results if (count := result.invariants.containers_changed) is not None]:
        metrics.containers_changed = Figure(value=max(counts), unit="containers") | gap
    awaited = measurements.await_
    if awaited.running is not None:
        never_missing = (awaited.expected or 0) - (metrics.containers_missing or 0)
        metrics.containers_running = max(0, min(awaited.running, never_missing))
    return metrics


def lost_workers(records: Iterable[StepRecord], required: Sequence[str]) -> LostWorkers:
    """Return the ``required`` workers that were not ready at a final check, if any check listed the nodes."""
    listings = [ready for result in checks_in(records) if (ready := result.invariants.workers_ready) is not None]
    lost_names = [name for name in required if any(name not in ready for ready in listings)]
    return LostWorkers(lost=len(lost_names), lost_names=lost_names) if required and listings else LostWorkers()


def failing_metrics(records: Iterable[StepRecord]) -> Failing:
    """Return the measurements of the services that are expected to fail, from the check that found the most leaks."""
    checks = [result.failing for result in checks_in(records) if result.failing]
    return max(checks, key=lambda check: (check.leaked or 0, check.leaked is not None), default=Failing())


def describe_reply_limit(failing: Failing) -> str:
    """Say when the leaked records will be too many for a worker's poll, or return "" if none leak."""
    seconds = failing.reply_limit_in.value
    if seconds is None:
        return ""
    limit = f"the records of {failing.fullest_node} exceed 4 MiB, gRPC's default limit for a reply"
    if not seconds:
        return f"Already {limit}; a worker with that limit gets no more work."
    unit_seconds, unit = (86400, "days") if seconds >= 172800 else (3600, "h") if seconds >= 7200 else (60, "min")
    rounded = number(float(f"{seconds / unit_seconds:.2g}"))
    return f"In about {rounded} {unit}, {limit}; a worker with that limit then gets no more work."


def agreement_metrics(records: Iterable[StepRecord], managers: Iterable[ManagerRow]) -> Agreement:
    """Return the check with the most differing records. It is empty if no step compared the managers.

    Nothing is expected of those of the preflight's ``managers`` that did not answer it.
    """
    checks = [result.agreement for result in checks_in(records) if result.agreement]
    if not checks:
        return Agreement()
    worst = max(checks, key=_differing)
    differing = Figure(value=_differing(worst), unit="records", coverage=pluralize(len(worst.compared) + 1, "manager"))
    unreachable = {manager.name for manager in managers if not manager.reachable}
    if undecided := sorted({name for check in checks for name in check.undecided} - unreachable):
        differing |= Figure(complete=False, coverage=f"{all_of(undecided)} did not answer or catch up")
    elif not worst.compared and worst.refusing:
        differing.unjudged = "only the leader answers reads"
    elif not worst.compared:
        differing.value = None
    return worst | Agreement(differing=differing)


def _differing(check: Agreement) -> int:
    return max((row.records for row in check.differences), default=0)
