# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about what hollow workers caused by imitating v1.6.0's worker."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.api.known_defects import ORPHANS, RECONNECT, REPLY_SIZE, STOP_REPORTS, Defect
from ....module_utils.api.worker_limits import MAX_REPLY_BYTES
from ....module_utils.judge.cause_table import STATED_ERROR
from ....module_utils.text.units import number, pluralize
from .evidence import REAL_WORKERS, Evidence, Finding, explaining


def limits(evidence: Evidence) -> Iterator[Finding]:
    """Report each limit that the hollow workers counted, as the cause of the missed objectives that it can fail."""
    measurements = evidence.measurements
    counts = measurements.hollow.limits
    if rejected := counts.get("rejected_replies"):
        yield _finding(
            evidence,
            REPLY_SIZE,
            f"Hollow workers rejected the reply to {pluralize(rejected, 'poll')} as larger than "
            f"{MAX_REPLY_BYTES >> 20} MiB, and meanwhile started and stopped no container",
        )
    if forgotten := counts.get("forgotten_stops"):
        yield _finding(
            evidence,
            STOP_REPORTS,
            f"Hollow workers forgot {pluralize(forgotten, 'stopped container')} before a heartbeat reported the stop",
        )
    # The run's own purge also removes records, so the count alone says nothing about Warren.
    by_warren = (
        measurements.retired.not_stopped or measurements.settle.fates.removed or measurements.hold.churn.fates.removed
    )
    if by_warren and (unlisted := counts.get("kept_without_record")):
        sentence = f"Hollow workers went on running {pluralize(unlisted, 'container')} that Warren no longer listed"
        yield _finding(evidence, ORPHANS, sentence)
    if reconnects := counts.get("slow_reconnects"):
        mean_wait = counts.get("seconds_waited", 0) / reconnects / evidence.clock_factor
        yield _finding(
            evidence,
            RECONNECT,
            f"Before {pluralize(reconnects, 'successful reconnect')}, hollow workers backed off for "
            f"{number(mean_wait)} s on average",
        )


def _finding(evidence: Evidence, defect: Defect, sentence: str) -> Finding:
    advice = defect.real_worker_advice
    misses = [miss for miss in evidence.explained_by(f"defect {defect.id}") if miss.name in evidence.missed]
    if not misses:
        return Finding(f"worker-limit-{defect.id}", "warning", sentence, advice=advice, offer=REAL_WORKERS)
    name = f"cause-{'+'.join(sorted({miss.family for miss in misses}))}-{defect.id}"
    return explaining(Finding(name, "problem", sentence, role=STATED_ERROR, advice=advice, offer=REAL_WORKERS), misses)
