# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The family `rollout`: resizes and rolling updates."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.api.known_defects import ROLLING_UPDATE
from ....module_utils.records.measurements.rollouts import RollingUpdateResult
from ....module_utils.text.units import number, pluralize
from ...measure.containers.rollouts import rollouts
from ..findings.evidence import Evidence, Finding, about, format_count, format_counts, shown
from .base import Check
from .examples import Example, Missed, unsettled_service


@about("rollout")
def unconverged(evidence: Evidence) -> Iterator[Finding]:
    for key, step in rollouts(evidence.measurements).items():
        if not step.unconverged:
            continue
        because, is_update = "", isinstance(step, RollingUpdateResult)
        if step.refused:
            because = f"Warren refused {pluralize(step.refused, 'request')}{format_counts(step.causes)}."
        elif isinstance(step, RollingUpdateResult) and step.same_image and not step.retired:
            because = (
                "The image was the same as before, and this Warren may ignore such an update: set "
                "warren_load_update_image."
            )
        updated_text = f", {step.updated} of them new" if is_update else ""
        services = f"{step.unconverged} of {format_count(step.services, 'service')}"
        outcome = (
            f"{services} had not converged after {shown(step.time.value)} s; {step.running} replicas were available"
            f"{updated_text}, and {step.desired} were requested"
        )
        if step.refused == step.unconverged:
            outcome = f"Warren refused to change {services}"
        yield Finding(
            f"unconverged-{key}",
            "problem",
            f"In the step `{key}`, {outcome}",
            because,
            objective="update-finished" if is_update else "scale-converged",
            step=key,
        )


@about("rollout")
def downtime(evidence: Evidence) -> Iterator[Finding]:
    for key, step in rollouts(evidence.measurements).items():
        seen_down, possibly_down = step.services_down.value, step.services_down.high
        services, resolution = format_count(step.services, "service"), shown(step.resolution.value)
        if seen_down:
            defect_link = f" {ROLLING_UPDATE.link}" if isinstance(step, RollingUpdateResult) else ""
            yield Finding(
                f"downtime-{key}",
                "problem",
                f"In the step `{key}`, all replicas were unavailable at once in {number(seen_down)} of {services}; "
                f"the longest outage lasted at least {shown(step.downtime.value)} s",
                f"The figures come from the leader's container records, polled at most {resolution} s apart. A "
                "replica counts as available from when its worker reports it running until Warren marks it for "
                f"shutdown.{defect_link}",
                objective="update-available" if defect_link else "",
                defects=[ROLLING_UPDATE.id] if defect_link else [],
            )
        elif possibly_down:
            yield Finding(
                f"downtime-{key}",
                "warning",
                f"In the step `{key}`, no poll saw a service without replicas, but {number(possibly_down)} of "
                f"{services} may have had none between two polls",
                f"All their replicas changed between polls that were at most {resolution} s apart.",
            )


def _updated(miss: Missed) -> Example | None:
    replay = miss.replay
    span = replay.span_of(miss.step or "rolling_update")
    services = [service for service in replay.ledger.services.values() if len(service.writes_of("image")) > 1]
    if not (span and services):
        return None
    return Example(max(services, key=lambda service: replay.wanted_at(service, span[0])), "", *span)


@about("rollout")
def not_stopped(evidence: Evidence) -> Iterator[Finding]:
    """Report retired containers that are still recorded as running, unless any was seen running on a worker."""
    run = evidence.measurements
    if run.retired.not_stopped:
        return
    severity, because = "warning", "Their workers could not be observed, so it is unknown whether they stopped."
    if run.retired.observed:
        severity, because = "note", "The workers that could be observed did stop them, but did not report it."
        if run.hollow.limits.get("forgotten_stops"):
            because = "Hollow workers did stop them, but forgot to report it."
    for key, step in rollouts(evidence.measurements).items():
        if step.not_stopped and not step.unconverged:
            checked, converged = step.stops_checked or step.duration, step.time.value
            waited = None if checked is None or converged is None else checked - converged
            yield Finding(
                f"not-stopped-{key}",
                severity,
                f"In the step `{key}`, {step.not_stopped} of the {format_count(step.retired, 'container')} "
                f"that Warren marked for shutdown were still recorded as running {shown(waited)} s after the services "
                "had converged",
                because,
            )


CHECKS = {
    "scale-converged": Check(example=unsettled_service("scale")),
    "update-finished": Check(example=unsettled_service("rolling_update")),
    **dict.fromkeys(("update-available", "update-one-by-one", ROLLING_UPDATE.id), Check(example=_updated)),
}
