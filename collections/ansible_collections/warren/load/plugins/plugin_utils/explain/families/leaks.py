# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The family `leaks`: what deleted services and failed containers leave behind."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from ....module_utils.api.known_defects import RECORDS
from ....module_utils.node.sampler.retention import GOROUTINES, MIN_REPEATED_RISE, OPEN_FILES
from ....module_utils.text.units import all_of, number, pluralize
from ...measure.calls.final_checks import describe_reply_limit
from ...measure.containers.record_fates import Fates, record_fates
from ...measure.processes import kept
from ..findings import cause_rules
from ..findings.evidence import Evidence, Finding, about, format_count, shown
from .base import Check
from .planned import PlannedCase, sees_every_containerd, sees_every_process

_LEAKED = {
    "heap": "more on its heap per service created and deleted",
    "goroutines": "more per service created and deleted",
    "open_files": "more open per service created and deleted",
    "database": "more in its database per service created and deleted",
    "containers": "running for each service that was deleted",
    "containers_known": "in containerd for each service that was deleted",
}
_WHY_DATABASE = "Leftover container records may explain the growth."
_KEPT = {GOROUTINES: "kept-goroutines", OPEN_FILES: "kept-files"}
MAX_SITE_RATIO = 1.25  # a leak also grows before the first reading and after the last, so its site may hold more
_RISES = {"goroutines": "goroutines", "open_files": "open files", "memory": "MB of memory"}


def leftover_defects(records_left: int, fates: Fates) -> list[str]:
    """Return the known defect that leftover records show, unless Warren had marked them all for shutdown."""
    return [RECORDS.id] if records_left > fates.marked + fates.forgotten else []


def why_left(records_left: int, fates: Fates) -> str:
    """Explain ``records_left`` records of deleted services by what the run saw of them."""
    reasons = (
        (records_left - fates.marked - fates.forgotten, RECORDS.link),
        (fates.marked, f"Warren marked {fates.marked} for shutdown, but had not removed them when the wait ended."),
        (fates.forgotten, f"Warren marked {fates.forgotten} for shutdown, but hollow workers did not report the stop."),
    )
    return " ".join(text for count, text in reasons if count > 0)


def hold_phase_problems(evidence: Evidence) -> Iterator[Finding]:
    """Report containers that were not running, and problems with service churn, while the load was held steady."""
    hold, churn = evidence.measurements.hold, evidence.measurements.hold.churn
    if hold.short_looks:
        sentence = f"In {hold.short_looks} of {format_count(hold.looks, 'poll')}, some containers were not running"
        yield Finding(
            "load-short",
            "problem",
            f"{sentence}; at worst, only {shown(hold.running_least.value)} % were running",
            families=("containers",),
            objective="load-held",
        )
    if records_left := churn.records_left:
        fates = record_fates(evidence.measurements, "hold.churn")
        fate = f"; the run removed {churn.records_purged}" if churn.purge else ", still on the cluster"
        yield Finding(
            "churn-records",
            "warning",
            f"{format_count(churn.deleted, 'service')} that {'was' if churn.deleted == 1 else 'were'} replaced left "
            f"{pluralize(records_left, 'container record')} behind{fate}",
            why_left(records_left, fates),
            defects=leftover_defects(records_left, fates),
        )
    if churn.late:
        sentence = f"{churn.late} of {format_count(churn.cycles, 'churn cycle')} took longer than the churn interval"
        yield Finding("churn-late", "note", f"{sentence}: raise warren_load_churn_interval")
    if churn.slow:
        sentence = f"The containers of {pluralize(churn.slow, 'replaced service')} did not run within 60 s"
        yield Finding("churn-slow", "warning", sentence, families=("creates",))


def _has_footprints(plan: PlannedCase, rounds: int) -> bool:
    """Return whether footprints of every process surround at least ``rounds`` `settle` steps."""
    return len(plan.steps("footprint")) > len(plan.steps("settle")) >= rounds and sees_every_process(plan)


@about("leaks")
def service_leaks(evidence: Evidence) -> Iterator[Finding]:
    """Report the records and resources that deleted services leaked."""
    leaked = evidence.measurements.leaks
    churned, per_service = leaked.churned, leaked.container_records.value
    if not churned:
        return
    if per_service:
        running = leaked.still_running
        running_text = f", and {running} of them still have the desired state running" if running else ""
        records_left, fates = round(per_service * churned), record_fates(evidence.measurements, "settle")
        subject = "Hollow workers left" if fates.forgotten == records_left else "Warren leaks"
        yield Finding(
            "leaked-records",
            "problem",
            f"{subject} container records: {churned} services were deleted and {records_left} of their "
            f"records remained, {number(per_service)} per service{running_text}",
            why_left(records_left, fates),
            objective="leaked-records",
            defects=leftover_defects(records_left, fates),
        )
    elif per_service == 0:
        yield Finding("no-leaked-records", "note", f"{churned} deleted services left no container record behind")
    for row in leaked.held:
        resource, figure = row.what, row.per_service
        if row.grew and resource in _LEAKED:
            span = f" ({shown(figure.low)} to {shown(figure.high)})" if figure.low != figure.high else ""
            sentence = f"{row.process} keeps {shown(figure.value)} {row.unit}{span} {_LEAKED[resource]}"
            because = _WHY_DATABASE if resource == "database" and per_service else ""
            yield Finding(
                f"leaked-{resource.replace('_', '-')}",
                "warning",
                sentence,
                because,
                objective=f"leaked-{resource.removeprefix('open_')}",
            )
        elif row.fills and resource in _LEAKED:
            verb = "fills" if resource in ("heap", "database") else "fill"
            sentence = f"The {resource.replace('_', ' ')} of {row.process} {verb} up, which is not a leak"
            yield Finding("fills-up", "note", sentence, "The growth slowed from round to round.")
    for sentence in leaked.unavailable:
        yield Finding("leaks-unavailable", "warning", sentence)


def leaks(evidence: Evidence) -> Iterator[Finding]:
    """Report each manager resource whose usage kept growing under load, which suggests a leak."""
    yield from _leaked_records(evidence)
    calls = Counter[str]()
    for rpc in evidence.measurements.rpcs.rows:
        calls[rpc.method] += rpc.calls
    top_calls = " and ".join(f"{pluralize(count, 'call')} of {name}" for name, count in calls.most_common(2))
    because = f"The run made {top_calls}." if top_calls else ""
    fault_targets = {fault.target for fault in evidence.measurements.faults.faults}
    for row in evidence.measurements.resources.managers:
        if row.name in fault_targets and (row.ended or row.restarts):
            continue  # a fault ended it under load, so it had no chance to release anything
        for name, label in _RISES.items():
            if (rise := row.rises.get(name)) and _KEPT.get(name) not in evidence.missed:
                suffix = " while the load was steady" if name == "memory" else " and kept them"
                sentence = f"{row.name} went from {number(rise.first)} to {number(rise.last)} {label}{suffix}"
                yield Finding(f"rising-{name.replace('_', '-')}", "warning", sentence, because, ("memory", "leaks"))


@about("leaks")
def _leaked_records(evidence: Evidence) -> Iterator[Finding]:
    failing, hollow = evidence.measurements.failing, evidence.measurements.hollow
    if leaked := failing.leaked:
        leak_phrase = "hollow workers left" if hollow.limits.get("forgotten_stops", 0) >= leaked else "leaked"
        sentence = (
            f"Warren replaced {shown(failing.replacements.value)} failing containers a minute, and {leak_phrase} "
            f"{shown(failing.leak_rate.value)} of their records a minute"
        )
        yield Finding("failed-records", "problem", sentence, describe_reply_limit(failing), objective="failed-records")
    elif failing and not failing.ended:
        sentence = f"No container of the failing services ended in {shown(failing.seconds)} s"
        yield Finding("nothing-failed", "warning", sentence, "Real workers need an image whose default command exits.")


@about("leaks")
def kept_resources(evidence: Evidence) -> Iterator[Finding]:
    for resource, objective in _KEPT.items():
        if objective in evidence.missed and (usages := kept.usages(evidence.measurements, resource)):
            leaking = [usage.manager for usage in usages if usage.retained.leaks] or [usages[0].manager]
            details = list(_describe_leak(evidence, resource, usages[0]))
            sentence = f"{all_of(leaking)} leaked {kept.NOUNS[resource]}"
            yield Finding(objective, "problem", sentence, " ".join(details), objective=objective, details=details)


def _describe_leak(evidence: Evidence, resource: str, leak: kept.ManagerRetention) -> Iterator[str]:
    manager, retained = leak
    growth = (
        f"{manager} went from {retained.first:,} {kept.NOUNS[resource]} before the load to "
        f"{retained.last:,} after it. The count rose at {retained.rises} of {retained.intervals} readings."
    )
    if retained.new_connections:
        growth += f" New connections explain {retained.last - retained.first - retained.kept:,}."
    yield growth
    for site in evidence.measurements.sites:
        is_of_leak = (site.process, site.kind) == (manager, resource)
        if is_of_leak and site.frames and _can_be_the_leak(cause_rules.amount(site), leak):
            yield f"{round(cause_rules.amount(site)):,} of the goroutines are in {cause_rules.where(site)}."
            break
    files = retained.most_common
    if files.count and _can_be_the_leak(files.count, leak):
        yield f"{files.count:,} of the open files are {files.name}."


def _can_be_the_leak(count: float, leak: kept.ManagerRetention) -> bool:
    """Return whether a group of this size can be the leak, and not a pool that started at once or before the load."""
    smallest = leak.retained.largest_rise + MIN_REPEATED_RISE
    largest = MAX_SITE_RATIO * leak.retained.kept + MIN_REPEATED_RISE
    return smallest <= count <= largest


def _per_round(resource: str) -> Check:
    return Check(lambda plan: _has_footprints(plan, 2), waived=lambda run: resource in run.leaks.unreported)


CHECKS = {
    "failed-records": Check(lambda plan: bool(plan.schedule.run["failing"]) and plan.has("hold")),
    **dict.fromkeys(("leaked-records", "leaked-services"), Check(lambda plan: plan.has("settle"))),
    "leaked-containers": Check(lambda plan: _has_footprints(plan, 1) and sees_every_containerd(plan)),
    **{f"leaked-{resource}": _per_round(resource) for resource in ("heap", "goroutines", "database")},
    "leaked-files": _per_round("open_files"),
    # A run that cannot tell says why, and stays green.
    **dict.fromkeys(_KEPT.values(), Check(lambda _plan: False)),
}
