# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The family `creates`: services are created, and fast enough."""

from __future__ import annotations

import functools
from collections.abc import Iterator

from ....module_utils.text.units import pluralize
from ..findings.evidence import Evidence, Finding, about, format_counts, largest_first, shown
from .base import Check
from .examples import refused_write
from .planned import PlannedCase, with_probes


@about("creates")
def creations(evidence: Evidence) -> Iterator[Finding]:
    run, create = evidence.measurements, evidence.measurements.create
    services = shown(create.services)
    # Creates cannot succeed while a fault keeps the only manager down. The write check judges their outcome.
    severity = "note" if run.failover.imposed and "failed-creations" not in evidence.missed else "problem"
    if failed := create.failed:
        causes = format_counts(largest_first(create.causes))
        yield Finding(
            "create-failed", severity, f"{failed} of {services} creates failed{causes}", objective="failed-creations"
        )
    if failed_probes := create.probes_failed:
        causes = format_counts(largest_first(run.latency.probes.errors or run.await_.probes.errors))
        yield Finding(
            "create-probes",
            "problem",
            f"{pluralize(failed_probes, 'probe service')} could not be created{causes}",
            objective="failed-creations",
        )
    if ambiguous := create.ambiguous:
        yield Finding(
            "create-ambiguous",
            severity,
            f"The outcome of {pluralize(ambiguous, 'create')} is unknown: no answer came, and no service with that "
            "name was found",
        )
    if left_out := create.left_out:
        yield Finding("create-left-out", "problem", f"{left_out} of {services} creates were never sent")
    if unanswered := create.found:
        yield Finding(
            "create-found",
            "note",
            f"{pluralize(unanswered, 'service')} had been created although the create call got no reply",
        )
    if retries := create.retries:
        yield Finding(
            "create-retries",
            "note",
            f"{pluralize(retries, 'create')} had to be sent again, to another manager or later",
        )


def _churns(plan: PlannedCase) -> bool:
    options = plan.options("hold")
    return bool(options["churn"]) and options["hold"] >= 2 * options["churn_interval"]


CHECKS = {
    "service-creation": Check(functools.partial(with_probes, "create.overall_rate")),
    "failed-creations": Check(functools.partial(with_probes, "create.probes_failed"), refused_write),
    "churn-failures": Check(_churns),
}
