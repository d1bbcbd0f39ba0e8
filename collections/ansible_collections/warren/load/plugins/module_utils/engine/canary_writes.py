# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The journal's record of the canaries that are created and deleted around a fault on a manager.

Each write has two events: an ambiguous one before it is sent, and one with its outcome. The other checks replay
neither. The deletes that follow the write check are not journaled, so select the writes of one fault by its step.
"""

from __future__ import annotations

import typing as t
from collections import Counter

from .journal import CANARY as EVENT
from .write_audit import ACKNOWLEDGED, AMBIGUOUS, REFUSED, SHOWN

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

CREATE, DELETE = "create", "delete"
MAX_CANARIES = 300  # each costs v1.6.0's scheduler a scan of all containers


class CanaryWrite(t.NamedTuple):
    """A create or delete of a canary. Its journal event has the same fields."""

    step: str  # the key of the `probe` step that sent it
    kind: str  # CREATE or DELETE
    name: str
    id: str  # empty for a create that was not acknowledged
    manager: str  # the manager that it was sent to
    outcome: str  # ACKNOWLEDGED, REFUSED or AMBIGUOUS
    time: float  # when the outcome was known, as a Unix time on the generator's clock


class Acknowledged(t.NamedTuple):
    """The acknowledged writes. ``kept`` are the creates that no delete can have undone: their services must exist."""

    creates: list[CanaryWrite]
    deletes: list[CanaryWrite]
    kept: list[CanaryWrite]


def from_journal(events: Iterable[Mapping[str, t.Any]], step: str | None = None) -> list[CanaryWrite]:
    """Return the last outcome of each write among intact events: of one `probe` step, or of all."""
    canary_events = (event for event in events if event.get("event") == EVENT and step in (None, event["step"]))
    writes = (CanaryWrite(*(event[field] for field in CanaryWrite._fields)) for event in canary_events)
    return list({(write.kind, write.name): write for write in writes}.values())


def acknowledged(writes: Iterable[CanaryWrite]) -> Acknowledged:
    """Return the creates and deletes that Warren acknowledged."""
    unrefused = [write for write in writes if write.outcome != REFUSED]
    deleted_names = {write.name for write in unrefused if write.kind == DELETE}
    creates, deletes = (
        [write for write in unrefused if (write.kind, write.outcome) == (kind, ACKNOWLEDGED)]
        for kind in (CREATE, DELETE)
    )
    return Acknowledged(creates, deletes, [write for write in creates if write.name not in deleted_names])


def measurements(writes: Sequence[CanaryWrite], names_by_id: Mapping[str, str] | None) -> dict[str, object]:
    """Return counts of the writes and of their defects, given the existing services. With None, only count the writes.

    The keys are those of the write check. ``undeleted`` counts the acknowledged deletes whose service exists.
    ``lost_by`` and ``undeleted_by`` count by the manager that acknowledged them.
    """
    confirmed, outcomes = acknowledged(writes), Counter(write.outcome for write in writes if write.kind == CREATE)
    counts: dict[str, object] = {outcome: outcomes[outcome] for outcome in (ACKNOWLEDGED, REFUSED, AMBIGUOUS)}
    counts["deletes"] = len(confirmed.deletes)
    if names_by_id is None:
        return counts
    count_by_name = Counter(names_by_id.values())
    existing = [write for write in writes if write.kind == CREATE and count_by_name[write.name]]
    defects = {
        "lost": [write for write in confirmed.kept if write.id not in names_by_id],
        "undeleted": [write for write in confirmed.deletes if write.id in names_by_id],
        "doubled": [
            write for write in existing if count_by_name[write.name] > 1 or (write.id and write.id not in names_by_id)
        ],
        "resurrected": [write for write in existing if write.outcome == REFUSED],
    }
    defects["doubled"] = [write for write in defects["doubled"] if write not in defects["lost"]]
    return {
        **counts,
        **{name: len(affected) for name, affected in defects.items()},
        "broken": sum(map(len, defects.values())),
        **{f"{name}_by": dict(Counter(write.manager for write in defects[name])) for name in ("lost", "undeleted")},
        "examples": {
            name: [write.name for write in affected[:SHOWN]] for name, affected in defects.items() if affected
        },
    }
