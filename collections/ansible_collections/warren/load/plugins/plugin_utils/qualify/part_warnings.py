# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pick the warnings about Warren from the parts of qualify.yml.

A warning is shown unless it is about the test itself, or a known defect or a reproducer explains it. So a new kind is
never lost.
"""

from __future__ import annotations

import functools
from collections.abc import Iterator, Sequence

from ...module_utils.api import known_defects as known
from ...module_utils.api.timers import METRICS_TICK, SCHEDULER_TICK
from ...module_utils.generator.phases.await_containers import DECODE_SECONDS
from ..explain.findings.evidence import BUSY, PLAN, Finding
from ..report.content import is_quoted, run_warnings
from ..report.model import Problem
from ..results.model import Results
from .part_results import PartResult

# The beginnings of the ids of the findings about the generator, the samplers and the hollow workers.
_ABOUT_THE_TEST = (
    *(
        "given",
        PLAN,
        "shared-host",
        "sampler-cost",
        "polling",
        "send-lag",
        "host-floor",
        "less-offered",
        "latency-rate",
    ),
    *("closed-loop", "measuring-was-the-load", "impossible-times", "worker-limit-"),
    "resources-unavailable",
)
# The findings that a defect causes, although they do not name it.
_CAUSED_BY = {
    "placement": (known.PLACEMENT,),
    "heartbeats-missed": (known.HEARTBEATS,),
    "rpc-slow-Heartbeat": (known.HEARTBEATS,),
    "left-on-hosts": (known.ORPHANS, known.FORGOTTEN_CONTAINERS),
    "not-stopped-": (known.STOP_REPORTS,),
}
MAX_SCAN_FACTOR = 10  # a stall of up to this many times the usual decoding time is due to `container-scans`


def of_parts(parts: Sequence[PartResult], problems: Sequence[Problem]) -> Iterator[tuple[PartResult, Finding]]:
    """Yield each kind of warning once, with the first part that has it, unless the scorecard's problems quote it."""
    runs = [(part, part.run.document) for part in parts if part.run]
    assumed = _assumed_defects([document for _part, document in runs])
    shown_kinds: set[tuple[str, ...]] = set()
    for part, document in runs:
        covered_ids = {finding.id for problem in part.problems for finding in problem.findings}
        warnings = run_warnings(document, functools.partial(_should_show, document, assumed))
        warnings = [
            warning for warning in warnings if warning.id not in covered_ids and not _is_provoked(part, warning)
        ]
        new_warnings = [warning for warning in warnings if _kind(warning) not in shown_kinds]
        yield from ((part, warning) for warning in new_warnings if not is_quoted(warning, problems))
        shown_kinds.update(map(_kind, warnings))


def _is_provoked(part: PartResult, warning: Finding) -> bool:
    """Return whether a warning is due to the unusual load of a trial or a reproducer, or to the defect that it saw."""
    if "features" in part.measurements:
        return warning.id in ("start-reason", "log-error")  # its trials ask for a missing image and a missing service
    answer = part.measurements.defects.get(part.name)
    return answer is not None and (answer.state == known.SEEN or warning.id != "log-error")


def _kind(warning: Finding) -> tuple[str, ...]:
    """Return what makes two warnings alike. Logged errors must also have the same words, except for ids and times."""
    words = " ".join(warning.details).split() if warning.id == "log-error" else []
    return warning.id, *(word for word in words if not any(map(str.isdigit, word)))


def _assumed_defects(documents: Sequence[Results]) -> set[str]:
    """Return the known defects that a part saw or that no part could test, except those listed as fixed."""
    fixed = {defect for document in documents for defect in document["run"].get("fixed", ())}
    sightings = [document["measurements"].defects for document in documents]
    states = {defect: {rows[defect].state for rows in sightings if defect in rows} for defect in known.DEFECTS}
    assumed = {defect for defect, observed in states.items() if known.SEEN in observed or known.ABSENT not in observed}
    return assumed - fixed


def _should_show(document: Results, assumed: set[str], finding: Finding) -> bool:
    if finding.role == BUSY or finding.id.startswith(_ABOUT_THE_TEST):
        return False
    causes = [
        defect.id for prefix, defects in _CAUSED_BY.items() if finding.id.startswith(prefix) for defect in defects
    ]
    if finding.id == "periodic-stall" and _stall_fits_a_scan(document):
        causes.append(known.CONTAINER_SCANS.id)
    return assumed.isdisjoint([*finding.defects, *causes])


def _stall_fits_a_scan(document: Results) -> bool:
    """Return whether the scheduler or the metrics collector may stall the calls by decoding all containers."""
    measurements = document["measurements"]
    period, length = measurements.latency.stalls.period or 0.0, measurements.latency.stalls.length or 0.0
    records = (measurements.create.services or 0) * (measurements.await_.expected or 0)
    on_a_timer = any(abs(period - tick) < 0.03 * tick for tick in (SCHEDULER_TICK, METRICS_TICK))
    return on_a_timer and length <= MAX_SCAN_FACTOR * records * DECODE_SECONDS
