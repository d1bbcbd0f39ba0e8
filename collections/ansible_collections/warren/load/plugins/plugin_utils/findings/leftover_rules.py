# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Findings about what is left behind after churn, service deletion and the cleanup."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import (
    FORGOTTEN_CONTAINERS,
    RECORDS,
    REMOVED_NODES,
)
from ansible_collections.warren.load.plugins.module_utils.units import number, pluralize
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    read,
    require,
    text_at,
    texts_at,
    tree_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.record_fates import Fates, record_fates

from .evidence import (
    CAUSE,
    CLEANUP,
    MAX_HOSTS_NAMED,
    Evidence,
    Finding,
    about,
)

_LEAKED = {
    "heap": "more on its heap per service created and deleted",
    "goroutines": "more per service created and deleted",
    "open_files": "more open per service created and deleted",
    "database": "more in its database per service created and deleted",
    "containers": "running for each service that was deleted",
    "containers_known": "in containerd for each service that was deleted",
}
_REMOVE = "If the cluster still runs, remove the leftovers"
_WHY_DATABASE = "Leftover container records may explain the growth."


def _defects(records_left: int, fates: Fates) -> list[str]:
    """Return the known defect that leftover records show, unless Warren had marked them all for shutdown."""
    return [RECORDS.id] if records_left > fates.marked + fates.forgotten else []


def _why_left(records_left: int, fates: Fates) -> str:
    """Explain ``records_left`` records of deleted services by what the run saw of them."""
    reasons = (
        (records_left - fates.marked - fates.forgotten, RECORDS.link),
        (fates.marked, f"Warren marked {fates.marked} for shutdown, but had not removed them when the wait ended."),
        (fates.forgotten, f"Warren marked {fates.forgotten} for shutdown, but hollow workers did not report the stop."),
    )
    return " ".join(text for count, text in reasons if count > 0)


def hold_phase_problems(evidence: Evidence) -> Iterator[Finding]:
    """Report containers that were not running, and problems with service churn, while the load was held steady."""
    if short_polls := evidence.count("hold.short_looks"):
        lowest_percent = evidence.read("hold.running_least")
        sentence = (
            f"In {short_polls} of {evidence.format_count('hold.looks', 'poll')}, some containers were not running"
        )
        yield Finding(
            "load-short",
            "problem",
            f"{sentence}; at worst, only {lowest_percent} % were running",
            families=("containers",),
            objective="load-held",
        )
    churn = evidence.get("hold.churn")
    if not isinstance(churn, dict):
        return
    records_left, deleted = churn["records_left"], churn["deleted"]
    if records_left:
        fates = record_fates(evidence.measurements, "hold.churn")
        fate = f"; the run removed {churn['records_purged']}" if churn["purge"] else ", still on the cluster"
        yield Finding(
            "churn-records",
            "warning",
            f"{pluralize(deleted, 'service')} that {'was' if deleted == 1 else 'were'} replaced left "
            f"{pluralize(records_left, 'container record')} behind{fate}",
            _why_left(records_left, fates),
            defects=_defects(records_left, fates),
        )
    if churn["late"]:
        cycles = evidence.format_count("hold.churn.cycles", "churn cycle")
        sentence = f"{churn['late']} of {cycles} took longer than the churn interval"
        yield Finding("churn-late", "note", f"{sentence}: raise warren_load_churn_interval")
    if churn["slow"]:
        sentence = (
            f"The containers of {pluralize(int(require(churn, 'slow')), 'replaced service')} did not run within 60 s"
        )
        yield Finding("churn-slow", "warning", sentence, families=("creates",))


@about("leaks")
def service_leaks(evidence: Evidence) -> Iterator[Finding]:
    """Report the records and resources that deleted services leaked."""
    churned, per_service = evidence.count("leaks.churned"), evidence.value("leaks.container_records")
    if not churned:
        return
    if per_service:
        running = evidence.count("leaks.still_running")
        running_text = f", and {running} of them still have the desired state running" if running else ""
        records_left, fates = round(per_service * churned), record_fates(evidence.measurements, "settle")
        subject = "Hollow workers left" if fates.forgotten == records_left else "Warren leaks"
        yield Finding(
            "leaked-records",
            "problem",
            f"{subject} container records: {churned} services were deleted and {records_left} of their "
            f"records remained, {number(per_service)} per service{running_text}",
            _why_left(records_left, fates),
            objective="leaked-records",
            defects=_defects(records_left, fates),
        )
    elif per_service == 0:
        yield Finding("no-leaked-records", "note", f"{churned} deleted services left no container record behind")
    for row in evidence.table("leaks.held"):
        resource = text_at(row, "what")
        if row["grew"] and resource in _LEAKED:
            figure = tree_at(row, "per_service")
            span = f" ({read(figure, 'low')} to {read(figure, 'high')})" if figure["low"] != figure["high"] else ""
            sentence = f"{row['process']} keeps {read(figure, 'value')} {row['unit']}{span} {_LEAKED[resource]}"
            because = _WHY_DATABASE if resource == "database" and per_service else ""
            yield Finding(
                f"leaked-{resource.replace('_', '-')}",
                "warning",
                sentence,
                because,
                objective=f"leaked-{resource.removeprefix('open_')}",
            )
        elif row.get("fills") and resource in _LEAKED:
            verb = "fills" if resource in ("heap", "database") else "fill"
            sentence = f"The {resource.replace('_', ' ')} of {row['process']} {verb} up, which is not a leak"
            yield Finding("fills-up", "note", sentence, "The growth slowed from round to round.")
    for sentence in texts_at(evidence.measurements, "leaks.unavailable"):
        yield Finding("leaks-unavailable", "warning", sentence)


def containers_left(evidence: Evidence) -> Iterator[Finding]:
    """Report containers left on the hosts, hosts whose containerd did not answer, and images that had to be pulled."""
    running, stopped = evidence.count("containers.left_running"), evidence.count("containers.left_stopped")
    if running or stopped:
        removed = running + stopped - evidence.count("containers.left")
        yield Finding(
            "left-on-hosts",
            "warning",
            f"Warren left {pluralize(running + stopped, 'container')} of the run on the hosts: {running} were running, "
            f"{stopped} had exited; {removed} {'was' if removed == 1 else 'were'} removed",
            FORGOTTEN_CONTAINERS.link,
            ("cleanup", "containers"),
            defects=[FORGOTTEN_CONTAINERS.id],
        )
    for row in evidence.table("containers.silent")[:MAX_HOSTS_NAMED]:
        lasted = "until the end of the run" if row["seconds"] is None else f"for {read(row, 'seconds')} s"
        yield Finding(
            f"containerd-silent-{row['host']}",
            "problem",
            f"containerd on {row['host']} did not answer {lasted}: {row['reason']}",
            families=["containers"],
            role=CAUSE,
            objective="containerd-answers",
        )
    if cold_hosts := texts_at(evidence.measurements, "containers.cold"):
        yield Finding(
            "image-cold",
            "note",
            f"The image had not been pulled on {', '.join(cold_hosts[:MAX_HOSTS_NAMED])} before the load began",
            "Start times include the pull, so the next run may be faster.",
        )


@about("cleanup")
def leftovers(evidence: Evidence) -> Iterator[Finding]:
    if evidence.keep:
        services = evidence.count("create.created") + evidence.count("create.found")
        lost = evidence.count("invariants.creates_lost") or evidence.count("cleanup.services_vanished")
        kept_text = pluralize(services - lost, "service")
        if evidence.get("settle"):  # the settle step has deleted the created services
            records = evidence.format_count("settle.records_left", "container record")
            kept_text = f"{evidence.format_count('settle.services_left', 'service')} and {records} of deleted services"
        yield Finding("kept", "note", f"{kept_text} stayed on the cluster because warren_load_keep is set")
        return
    records_left = evidence.count("cleanup.containers_left")
    if services := evidence.count("cleanup.services_left"):
        yield Finding(
            "services-left",
            "problem",
            f"{pluralize(services, 'service')} of the run could not be deleted",
            advice=_REMOVE,
            offer=CLEANUP,
        )
    stuck = evidence.count("cleanup.stuck")
    if stuck:
        yield Finding(
            "records-stuck",
            "problem",
            f"{pluralize(stuck, 'container record')} of the run could not be removed, and their node is gone",
            REMOVED_NODES.link,
            defects=[REMOVED_NODES.id],
        )
    if records_left > stuck:
        removable = records_left - stuck
        reasons = "; ".join(texts_at(evidence.measurements, "cleanup.why_left"))
        yield Finding(
            "records-left",
            "problem",
            f"{pluralize(removable, 'container record')} of the run {'was' if removable == 1 else 'were'} left "
            f"because the cleanup ended early{f' ({reasons})' if reasons else ''}",
            "Run cleanup.yml to remove them.",
            objective="no-leftover",
            advice=_REMOVE,
            offer=CLEANUP,
        )
    orphans = evidence.count("cleanup.orphans_found")
    if orphans and not evidence.get("leaks"):
        sentence = f"Cleanup found {pluralize(orphans, 'container record')} whose service had been deleted earlier"
        yield Finding("orphans", "note", sentence)
    yield from _cleaned_records(evidence)


def _cleaned_records(evidence: Evidence) -> Iterator[Finding]:
    """Report who removed the records of the services that the cleanup deleted."""
    purged, duration = evidence.count("cleanup.containers_purged"), evidence.value("cleanup.duration")
    duration_text = f" in {number(duration)} s" if duration is not None else ""
    fates = record_fates(evidence.measurements, "cleanup")
    if left_behind := evidence.count("cleanup.containers_left_behind"):
        discarded = evidence.value("cleanup.containers_discarded") is not None
        fate = "they went away with the cluster" if discarded else f"the run removed {purged}{duration_text}"
        subject = "Hollow workers" if fates.forgotten == left_behind else "DeleteService"
        sentence = f"{subject} left {pluralize(left_behind, 'container record')} behind; {fate}"
        yield Finding("records-purged", "note", sentence, _why_left(left_behind, fates))
    elif purged:
        yield Finding(
            "records-purged", "note", f"The cleanup removed {pluralize(purged, 'container record')}{duration_text}"
        )
    if removed := evidence.count("cleanup.containers_removed_by_warren"):
        sentence = f"Warren itself removed {pluralize(removed, 'container record')} of the deleted services"
        yield Finding("records-removed", "note", sentence)


# Deprecated aliases
held = hold_phase_problems
leaked = service_leaks
