# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks writes after a fault: an acknowledged service must exist exactly once, and a refused one must not exist.

These pure functions compare the create requests in the journal with the services listed after the fault. A request
with an unknown outcome is neither correct nor a defect, and is counted separately. A duplicate service is a defect
of the cluster, unless our own retry of such a request may have caused it.
"""

from __future__ import annotations

import dataclasses
import math
import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import pluralize, truncate_list

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

ACKNOWLEDGED, REFUSED, AMBIGUOUS = "acknowledged", "refused", "ambiguous"
# Maps the create phase's journal events to write outcomes.
_OUTCOMES = {"created": ACKNOWLEDGED, "found": ACKNOWLEDGED, "failed": REFUSED, "ambiguous": AMBIGUOUS}
SHOWN = 20  # maximum service names listed in the results for each kind of defect


@dataclasses.dataclass(frozen=True)
class Write:
    """The outcome of one request to create a service, as the client saw it.

    Attributes:
        said: The outcome: "acknowledged", "refused" or "ambiguous".
        id: The service's id, or empty if none was returned.
        time: The Unix time of the request's journal entry.
        seconds: The total duration of all attempts, or infinity if it is unknown.
    """

    service: str
    said: str
    id: str = ""
    time: float = 0.0
    attempts: int = 1
    seconds: float = 0.0

    def may_be_resent(self, settles: float) -> bool:
        """Return whether the create request may have been retried after an attempt whose outcome was unknown.

        ``settles`` is the minimum delay before such a retry, in seconds.
        """
        # If the journal has no outcome for a create request, its attempt count is unknown, so assume a retry.
        return self.seconds >= settles and (self.attempts > 1 or self.said == AMBIGUOUS)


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

    @property
    def kept(self) -> bool:
        """Whether the check passed: no service was lost or duplicated, and no refused or unrequested service exists."""
        return not (self.lost or self.doubled or self.resurrected or self.unasked)


def writes(events: Iterable[Mapping[str, t.Any]]) -> dict[str, Write]:
    """Return the outcome of each create request in the journal, by service name.

    A request with no logged outcome is reported as ambiguous.
    """
    by_service: dict[str, Write] = {}
    for event in events:
        name, kind = event.get("service"), event.get("event")
        if not isinstance(name, str):
            continue
        if kind == "create":
            by_service.setdefault(name, Write(name, AMBIGUOUS, time=_time(event), seconds=math.inf))
        elif kind in _OUTCOMES:
            ended_at, attempts = _time(event), event.get("attempts")
            by_service[name] = Write(
                name,
                _OUTCOMES[kind],
                str(event.get("id") or ""),
                ended_at,
                attempts if isinstance(attempts, int) else 1,
                ended_at - by_service[name].time if name in by_service else math.inf,
            )
    return by_service


def audit(said: Mapping[str, Write], there: Iterable[tuple[str, str]], settles: float) -> WriteAudit:
    """Compare the create requests in the journal with the services that exist after a fault.

    An acknowledged service that exists only under a different id counts as lost.

    Args:
        said: The outcome of each create request, by service name.
        there: The ``(name, id)`` of each existing service.
        settles: The minimum delay in seconds before a request with an unknown outcome is retried.
    """
    ids_by_name: dict[str, list[str]] = {}
    for name, service_id in there:
        ids_by_name.setdefault(name, []).append(service_id)
    by_outcome: dict[str, list[Write]] = {ACKNOWLEDGED: [], REFUSED: [], AMBIGUOUS: []}
    for write in said.values():
        by_outcome[write.said].append(write)
    duplicates = sorted(name for name, ids in ids_by_name.items() if len(ids) > 1)
    resent = [name for name in duplicates if name in said and said[name].may_be_resent(settles)]
    present = [write for write in by_outcome[AMBIGUOUS] if write.service in ids_by_name]
    return WriteAudit(
        acknowledged=len(by_outcome[ACKNOWLEDGED]),
        refused=len(by_outcome[REFUSED]),
        ambiguous=len(by_outcome[AMBIGUOUS]),
        lost=sorted(write.service for write in by_outcome[ACKNOWLEDGED] if not _service_exists(write, ids_by_name)),
        doubled=[name for name in duplicates if name not in resent],
        resent_doubled=resent,
        resurrected=sorted(write.service for write in by_outcome[REFUSED] if write.service in ids_by_name),
        unasked=sorted(name for name in ids_by_name if name not in said),
        ambiguous_present=len(present),
        ambiguous_absent=len(by_outcome[AMBIGUOUS]) - len(present),
    )


def measurements(found: WriteAudit) -> dict[str, t.Any]:
    """Summarise a write audit for the results file: counts, and example service names for each kind of defect."""
    defects = {name: getattr(found, name) for name in ("lost", "doubled", "resurrected", "unasked")}
    names_by_kind = {**defects, "resent_doubled": found.resent_doubled}
    return {
        "acknowledged": found.acknowledged,
        "refused": found.refused,
        "ambiguous": found.ambiguous,
        "ambiguous_present": found.ambiguous_present,
        "ambiguous_absent": found.ambiguous_absent,
        **{name: len(names) for name, names in names_by_kind.items()},
        "broken": sum(len(names) for names in defects.values()),
        "examples": {name: names[:SHOWN] for name, names in names_by_kind.items() if names},
    }


def sentences(found: WriteAudit) -> list[str]:
    """Return a message for each kind of actual or possible defect found. Empty if all writes were correct."""
    defects = (
        (found.lost, "{was} acknowledged but {is_} missing", "lost writes"),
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


def _service_exists(write: Write, ids_by_name: Mapping[str, list[str]]) -> bool:
    ids = ids_by_name.get(write.service, [])
    return write.id in ids if write.id else bool(ids)


def _time(event: Mapping[str, t.Any]) -> float:
    moment = event.get("t")
    return float(moment) if isinstance(moment, (int, float)) else 0.0
