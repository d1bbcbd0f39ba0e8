# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each row of the scorecard measured, as a short phrase, and why that may prove nothing."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence

from ...module_utils.api.known_defects import ABSENT, LOST_UPDATES
from ...module_utils.records.measurement import value_of
from ...module_utils.records.measurements.processes import Retained
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.text.units import number, pluralize
from ..measure.containers.record_fates import record_fates
from ..measure.containers.rollouts import rollouts
from ..measure.faults.write_check import met_deletes
from ..measure.processes import kept
from .parts import LOAD, OUTAGE, SERVICES, WORKER_LOSS

Runs = Sequence[Measurements]


def total[T](items: Iterable[T], *counts: Callable[[T], float | None]) -> int:
    """Return the sum of the counts that were measured."""
    return sum(int(count(item) or 0) for item in items for count in counts)


def _seconds(seconds: float | None) -> str | None:
    if seconds is None:
        return None
    return f"{seconds:.0f} s" if seconds >= 10 else f"{number(round(seconds, 1))} s"


def clusters(runs: Runs) -> str:
    return f"{pluralize(sum('create' in run for run in runs), 'cluster')} came up"


def checked(runs: Runs) -> int:
    return total(runs, lambda run: run.replies.checked)


def replies(runs: Runs) -> str:
    return f"{checked(runs)} checked, {_wrong_replies(runs)} wrong"


def _wrong_replies(runs: Runs) -> int:
    return total(runs, lambda run: run.replies.wrong.value)


def races(runs: Runs) -> str:
    checks = [run.defect_signs.races for run in runs]
    pairs = total(checks, lambda check: check.updates, lambda check: check.deletes)
    return f"{total(checks, lambda check: check.lost)} of {pluralize(pairs, 'pair')} lost a write"


def too_few_races(by_part: Mapping[str, Measurements]) -> str:
    runs = list(by_part.values())
    if any(run.defects[LOST_UPDATES.id].state == ABSENT for run in runs if LOST_UPDATES.id in run.defects):
        return ""
    return "other replies were wrong" if _wrong_replies(runs) else "too few pairs of writes were checked"


def running(runs: Runs) -> int:
    return total(runs, lambda run: run.await_.running)


def _changed(runs: Runs) -> int:
    return total(runs, lambda run: run.invariants.containers_changed.value)


def replicas(runs: Runs) -> str:
    expected = total(runs, lambda run: run.await_.expected)
    return f"{min(running(runs), expected)} of {expected} ran, {_changed(runs)} replaced or extra"


def scale(runs: Runs) -> str | None:
    times = [step.time.value for step in rollouts(runs[0]).values() if "images" not in step]
    if not (measured := [seconds for seconds in times if seconds is not None]):
        return None
    return f"{pluralize(len(measured), 'resize')}, each within {_seconds(max(measured))}"


def updated(runs: Runs) -> int:
    return total(runs, lambda run: run.rolling_update.updated)


def update(runs: Runs) -> str | None:
    step = runs[0].rolling_update
    if not step:
        return None
    seconds = _seconds(step.time.value)
    texts = [f"{step.updated} replaced{f' in {seconds}' if seconds else ''}"] if step.updated is not None else []
    if step.unconverged:
        texts.append(f"then gave up on {pluralize(step.unconverged, 'service')}")
    if step.services and (down := step.services_down.value) is not None:
        texts.append(f"{down:.0f} of {pluralize(step.services, 'service')} had downtime")
    return ", ".join(texts)


def deleted(runs: Runs) -> int:
    return total(runs, lambda run: run.cleanup.services_deleted, lambda run: run.delete.deleted)


def deletes(runs: Runs) -> str:
    counts = ((run.cleanup.containers_left_behind, record_fates(run, "cleanup")) for run in runs)
    left_behind = [count - fates.forgotten for count, fates in counts if count is not None]  # not by hollow workers
    stayed = f", {pluralize(sum(left_behind), 'container record')} stayed" if left_behind else ""
    return f"{pluralize(deleted(runs), 'service')} deleted{stayed}"


def killed(runs: Runs) -> int:
    return total(runs, lambda run: run.kill_containers.killed)


def exits_seen(runs: Runs) -> int:
    return total(runs, lambda run: run.kill_containers.reported)


def stopped(runs: Runs) -> int:
    return total(runs, lambda run: run.retired.observed)


def dead_containers(runs: Runs) -> str | None:
    seconds = _seconds(runs[0].kill_containers.time.value)
    return seconds and f"{killed(runs)} ended, replaced within {seconds}"


def life_cycle(runs: Runs) -> str:
    wrong = total(runs, lambda run: run.kill_containers.misreported)
    exits = f"{pluralize(exits_seen(runs), 'exit state')} checked, {wrong} wrong"
    return f"started {running(runs)}, stopped {stopped(runs)}, {exits}"


def real_worker(runs: Runs) -> str:
    if reported := total(runs, lambda run: run.unstartable.reported):
        return f"{life_cycle(runs)}, {pluralize(reported, 'failed start')} reported"
    return f"{life_cycle(runs)}; failed starts not tested"


def worker_memory(runs: Runs) -> str | None:
    wait = runs[0].await_
    placed = max(wait.placement.values(), default=0)
    if not placed or wait.running is None:
        return None
    return f"with {pluralize(min(placed, wait.running), 'container')}"


def moved(runs: Runs) -> int:
    return total(runs, lambda run: run.loss.replaced)


def worker_loss(runs: Runs) -> str | None:
    seconds = _seconds(runs[0].loss.restored.value)
    return seconds and f"{pluralize(moved(runs), 'container')} moved in {seconds}"


def leader_loss(runs: Runs) -> str | None:
    seconds = _seconds(runs[0].failover.election.value)
    return seconds and f"new leader after {seconds}, {_replaced(runs)}"


def outage(runs: Runs) -> str | None:
    faults = runs[0].faults.faults
    seconds = _seconds(faults[0].proof.held) if faults else None
    return seconds and f"cut off for {seconds}, {_replaced(runs)}"


def outage_too_short(by_part: Mapping[str, Measurements]) -> str:
    """Return why the outage could not have made the build mark a worker down, or "".

    The part `worker-loss` shows how long the build takes to do that.
    """
    faults = by_part.get(OUTAGE, Measurements()).faults.faults
    outage_seconds = max((fault.end - fault.start for fault in faults if fault.end is not None), default=0.0)
    if outage_seconds <= 0:
        return ""
    loss = by_part.get(WORKER_LOSS, Measurements()).loss
    if loss.undetected:
        return "the build did not mark a dead worker down"
    if (detection := loss.detection.low) is not None and detection > outage_seconds:
        return f"it lasted {outage_seconds:.0f} s, but the build took {detection:.0f} s to mark a worker down"
    return ""


def _replaced(runs: Runs) -> str:
    return f"{pluralize(_changed(runs), 'container')} replaced"


def restart(runs: Runs) -> str | None:
    seconds = _seconds(runs[0].loss.restart.time.value)
    return seconds and f"served its whole state after {seconds}"


def acknowledged(runs: Runs) -> int:
    return total(runs, lambda run: run.audit_writes.acknowledged, lambda run: run.audit_writes.canaries.acknowledged)


def writes(runs: Runs) -> str:
    checks = [run.audit_writes for run in runs]
    creates = pluralize(acknowledged(runs), "create")
    lost = f"{total(checks, lambda check: value_of(check.broken))} lost"
    if any(map(met_deletes, checks)):
        return f"{creates} and {pluralize(total(checks, lambda check: check.canaries.deletes), 'delete')}, {lost}"
    return f"{creates}, {lost}; deletes not tested"


def kept_counts(runs: Runs) -> str:
    texts = []
    for resource, unit in kept.UNITS.items():
        counted = [(run, usages) for run in runs if (usages := kept.usages(run, resource))]
        for run, usages in sorted(counted, key=lambda pair: -pair[1][0].retained.kept)[:1]:
            retained, manager_count = usages[0].retained, len(kept.managers(run))
            coverage = f" ({len(usages)} of {manager_count} managers)" if len(usages) < manager_count else ""
            texts.append(f"{unit} {retained.first:,} to {retained.last:,}{_why_no_leak(retained)}{coverage}")
    return ", ".join(texts)


def _why_no_leak(retained: Retained) -> str:
    """Explain a rise of more than a tenth."""
    rise = retained.last - retained.first
    if retained.leaks or 10 * rise <= retained.first:
        return ""
    return " for new connections" if 10 * retained.kept <= retained.first else " without steady growth"


def large_rise(by_part: Mapping[str, Measurements]) -> str:
    runs = (by_part[part] for part in (LOAD, SERVICES) if part in by_part)
    return next((text for run in runs for resource in kept.UNITS for text in kept.large_rises(run, resource)), "")


def others(runs: Runs) -> str:
    processes = sum(len(run.resources.nodes) for run in runs)
    crashed = total(runs, lambda run: (run.resources.crashed if run.faults else run.resources.ended).value)
    return f"{crashed} of {pluralize(processes, 'process', 'processes')} crashed under load"
