# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compare the ledger with the services that exist after a fault.

An acknowledged service must exist exactly once, and a refused or deleted one must not exist. A create with an unknown
outcome is counted separately. A duplicate is a defect of the cluster, unless our own retry may have caused it.
"""

from __future__ import annotations

import dataclasses
import math
import typing as t
from collections import Counter, defaultdict

from ...records.measurements.faults import Anomaly, AuditWritesResult, Canaries
from ...text.units import pluralize, truncate_list
from .writes import ACKNOWLEDGED, AMBIGUOUS, REFUSED, WrittenService

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Sequence

SHOWN = 20  # maximum service names listed in the results for each kind of defect


@dataclasses.dataclass(frozen=True)
class WriteAudit:
    """The result of a write check: counts by outcome, and the names of the affected services by kind of defect."""

    acknowledged: int
    refused: int
    ambiguous: int
    lost: list[str]
    doubled: list[str]
    resent_doubled: list[str]  # duplicates that our own retry may have caused
    resurrected: list[str]  # services that exist although the request to create them was refused
    unasked: list[str]  # services that exist but were never requested
    ambiguous_present: int
    ambiguous_absent: int
    undeleted: list[str] = dataclasses.field(default_factory=list)

    @property
    def broken(self) -> int:
        return sum(map(len, (self.lost, self.doubled, self.resurrected, self.unasked, self.undeleted)))

    @property
    def kept(self) -> bool:
        """Whether the check passed."""
        return not self.broken


def compare(services: Collection[WrittenService], listed: Iterable[tuple[str, str]], retry_delay: float) -> WriteAudit:
    """Audit the services against the ``(name, id)`` of those that exist. No create was retried within ``retry_delay``.

    An acknowledged service that exists only under a different id counts as lost.
    """
    ids_by_name: dict[str, list[str]] = defaultdict(list)
    for name, service_id in listed:
        ids_by_name[name].append(service_id)
    names: dict[str, list[str]] = defaultdict(list)
    for service in sorted(services, key=lambda service: service.name):
        for finding in _findings(service, ids_by_name.pop(service.name, []), retry_delay):
            names[finding].append(service.name)
    outcomes = Counter(service.create.outcome for service in services)
    return WriteAudit(
        acknowledged=outcomes[ACKNOWLEDGED],
        refused=outcomes[REFUSED],
        ambiguous=outcomes[AMBIGUOUS],
        lost=names["lost"],
        doubled=names["doubled"] + sorted(name for name, ids in ids_by_name.items() if len(ids) > 1),
        resent_doubled=names["resent_doubled"],
        resurrected=names[REFUSED],
        unasked=sorted(ids_by_name),
        ambiguous_present=len(names[AMBIGUOUS]),
        ambiguous_absent=outcomes[AMBIGUOUS] - len(names[AMBIGUOUS]),
        undeleted=names["undeleted"],
    )


def _findings(service: WrittenService, ids: list[str], retry_delay: float) -> Iterable[str]:
    create = service.create
    exists = service.id in ids if service.id else bool(ids)
    if service.must_exist and not exists:
        yield "lost"
    if exists and service.deleted < math.inf:
        yield "undeleted"
    if exists and create.outcome != ACKNOWLEDGED:
        yield create.outcome
    if len(ids) > 1 or (ids and not exists and not service.must_exist):
        waited_to_retry = create.answered == math.inf or create.answered - create.sent >= retry_delay
        yield "resent_doubled" if create.retried and waited_to_retry else "doubled"


def of_canaries(canaries: Collection[WrittenService], outcome: WriteAudit | None) -> Canaries:
    """Return the measurements of the canaries around a fault. Without ``outcome``, only count their writes."""
    creates = Counter(canary.create.outcome for canary in canaries)
    counts = Canaries(
        acknowledged=creates[ACKNOWLEDGED],
        refused=creates[REFUSED],
        ambiguous=creates[AMBIGUOUS],
        deletes=sum(canary.deleted < math.inf for canary in canaries),
    )
    if outcome is None:
        return counts
    undeleted = (canary for canary in canaries if canary.name in outcome.undeleted)
    measured = measurements(outcome)
    return counts | Canaries(
        lost_by=dict(Counter(canary.create.manager for canary in canaries if canary.name in outcome.lost)),
        undeleted_by=dict(Counter(canary.writes[-1].manager for canary in undeleted)),
        lost=measured.lost,
        undeleted=measured.undeleted,
        doubled=measured.doubled,
        resurrected=measured.resurrected,
        broken=outcome.broken,
        examples=measured.examples,
    )


def measurements(found: WriteAudit) -> AuditWritesResult:
    """Summarise a write audit for the results file: counts, and example service names for each kind of defect."""
    names_by_kind: dict[Anomaly, Sequence[str]] = {
        "lost": found.lost,
        "undeleted": found.undeleted,
        "doubled": found.doubled,
        "resurrected": found.resurrected,
        "unasked": found.unasked,
        "resent_doubled": found.resent_doubled,
    }
    return AuditWritesResult(
        acknowledged=found.acknowledged,
        refused=found.refused,
        ambiguous=found.ambiguous,
        ambiguous_present=found.ambiguous_present,
        ambiguous_absent=found.ambiguous_absent,
        lost=len(found.lost),
        undeleted=len(found.undeleted),
        doubled=len(found.doubled),
        resurrected=len(found.resurrected),
        unasked=len(found.unasked),
        resent_doubled=len(found.resent_doubled),
        broken=found.broken,
        examples={name: names[:SHOWN] for name, names in names_by_kind.items() if names},
    )


def sentences(found: WriteAudit) -> list[str]:
    """Return a message for each kind of actual or possible defect found. Empty if all writes were correct."""
    defects = (
        (found.lost, "{was} acknowledged but {is_} missing", "lost writes"),
        (found.undeleted, "{was} deleted but {is_} present", "lost deletes"),
        (found.doubled, "{is_} present more than once", "doubled writes"),
        (
            found.resent_doubled,
            "{is_} present more than once, possibly because a create with an unknown outcome was retried",
            "ambiguous: duplicated by Warren or by the retry",
        ),
        (found.resurrected, "{was} refused but {is_} present", "refused writes that happened"),
        (found.unasked, "{is_} present but {was} never requested", "writes that nobody sent"),
    )
    lines = []
    for names, text, label in defects:
        if names:
            singular = len(names) == 1
            clause = text.format(is_="is" if singular else "are", was="was" if singular else "were")
            lines.append(f"{pluralize(len(names), 'service')} {clause} ({label}): {truncate_list(names, 3)}.")
    return lines
