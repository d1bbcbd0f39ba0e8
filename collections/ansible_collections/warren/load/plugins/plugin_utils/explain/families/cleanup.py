# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The family `cleanup`: nothing of the run stays on the cluster or its hosts."""

from __future__ import annotations

import math
from collections.abc import Iterator

from ....module_utils.api.known_defects import FORGOTTEN_CONTAINERS, REMOVED_NODES
from ....module_utils.judge.cause_table import STATED_ERROR
from ....module_utils.text.units import number, pluralize
from ...measure.containers.record_fates import record_fates
from ...results.model import Terms
from ..findings.evidence import CLEANUP, MAX_HOSTS_NAMED, Evidence, Finding, about, format_count
from .base import Check
from .examples import Example, Missed
from .leaks import why_left
from .planned import PlannedCase, containerd_terms

_REMOVE = "If the cluster still runs, remove the leftovers"


def containers_left(evidence: Evidence) -> Iterator[Finding]:
    """Report containers left on the hosts, hosts whose containerd did not answer, and images that had to be pulled."""
    containers = evidence.measurements.containers
    running, stopped = containers.left_running or 0, containers.left_stopped or 0
    if running or stopped:
        removed = running + stopped - int(containers.left.value or 0)
        yield Finding(
            "left-on-hosts",
            "warning",
            f"Warren left {pluralize(running + stopped, 'container')} of the run on the hosts: {running} were running, "
            f"{stopped} had exited; {removed} {'was' if removed == 1 else 'were'} removed",
            FORGOTTEN_CONTAINERS.link,
            ("cleanup", "containers"),
            defects=[FORGOTTEN_CONTAINERS.id],
        )
    for row in containers.silent[:MAX_HOSTS_NAMED]:
        lasted = "until the end of the run" if row.seconds is None else f"for {number(row.seconds)} s"
        yield Finding(
            f"containerd-silent-{row.host}",
            "problem",
            f"containerd on {row.host} did not answer {lasted}: {row.reason}",
            families=["containers"],
            role=STATED_ERROR,
            objective="containerd-answers",
        )
    if containers.cold:
        yield Finding(
            "image-cold",
            "note",
            f"The image had not been pulled on {', '.join(containers.cold[:MAX_HOSTS_NAMED])} before the load began",
            "Start times include the pull, so the next run may be faster.",
        )


@about("cleanup")
def leftovers(evidence: Evidence) -> Iterator[Finding]:
    run, cleanup = evidence.measurements, evidence.measurements.cleanup
    if evidence.keep:
        services = (run.create.created or 0) + (run.create.found or 0)
        lost = run.invariants.creates_lost or cleanup.services_vanished or 0
        kept_text = "The run's services" if run.create.created is None else pluralize(services - lost, "service")
        if run.settle:  # the settle step has deleted the created services
            records = format_count(run.settle.records_left, "container record")
            kept_text = f"{format_count(run.settle.services_left, 'service')} and {records} of deleted services"
        yield Finding("kept", "note", f"{kept_text} stayed on the cluster because warren_load_keep is set")
        return
    if cleanup.services_left:
        yield Finding(
            "services-left",
            "problem",
            f"{pluralize(cleanup.services_left, 'service')} of the run could not be deleted",
            advice=_REMOVE,
            offer=CLEANUP,
        )
    records_left, stuck = cleanup.containers_left or 0, cleanup.stuck or 0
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
        reasons = "; ".join(cleanup.why_left)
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
    if (orphans := cleanup.orphans_found) and not run.leaks:
        sentence = f"Cleanup found {pluralize(orphans, 'container record')} whose service had been deleted earlier"
        yield Finding("orphans", "note", sentence)
    yield from _cleaned_records(evidence)


def _cleaned_records(evidence: Evidence) -> Iterator[Finding]:
    """Report who removed the records of the services that the cleanup deleted."""
    cleanup = evidence.measurements.cleanup
    purged, duration = cleanup.containers_purged or 0, cleanup.duration
    duration_text = f" in {number(duration)} s" if duration is not None else ""
    fates = record_fates(evidence.measurements, "cleanup")
    if left_behind := cleanup.containers_left_behind:
        discarded = cleanup.containers_discarded is not None
        fate = "they went away with the cluster" if discarded else f"the run removed {purged}{duration_text}"
        subject = "Hollow workers" if fates.forgotten == left_behind else "DeleteService"
        sentence = f"{subject} left {pluralize(left_behind, 'container record')} behind; {fate}"
        yield Finding("records-purged", "note", sentence, why_left(left_behind, fates))
    elif purged:
        yield Finding(
            "records-purged", "note", f"The cleanup removed {pluralize(purged, 'container record')}{duration_text}"
        )
    if removed := cleanup.containers_removed_by_warren:
        sentence = f"Warren itself removed {pluralize(removed, 'container record')} of the deleted services"
        yield Finding("records-removed", "note", sentence)


def _left_behind(miss: Missed) -> Example | None:
    services = (service for service in miss.replay.ledger.services.values() if service.deleted < math.inf)
    service = next((service for service in services if miss.replay.records_at(service, math.inf)), None)
    return Example(service, since=service.delete_sent) if service else None


def _leftover_terms(plan: PlannedCase) -> Terms | bool:
    # The deletes on a cluster that is discarded have a timeout.
    return plan.cleans_up and Terms(partial=plan.schedule.run.get("discards_cluster", False))


CHECKS = {
    "no-leftover": Check(_leftover_terms, _left_behind),
    "left-on-hosts": Check(
        lambda plan: plan.cleans_up and not plan.schedule.run.get("endpoint") and containerd_terms(plan)
    ),
    "delete-p99": Check(lambda plan: plan.cleans_up and plan.ends_with_services),
}
