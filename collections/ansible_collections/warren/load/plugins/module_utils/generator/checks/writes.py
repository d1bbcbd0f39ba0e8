# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The writes to one service, and the records that they allow it to have. Times are Unix times.

A write takes effect between its sending and its acknowledgement. Without an acknowledgement it may take effect at any
later time, or never. A record is possible at a moment if each of its fields has a value that may be in effect then.
"""

from __future__ import annotations

import dataclasses
import itertools
import math
import typing as t

from .fields import FieldDifference, Fields, differences

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from ..workload import Kind

CREATE, UPDATE, DELETE = "create", "update", "delete"
DEPLOY = "deploy"  # an update of the image that Warren accepts at once, and carries out later
ACKNOWLEDGED, REFUSED, AMBIGUOUS = "acknowledged", "refused", "ambiguous"

Period = tuple[float, float]  # includes its start, but not its end


@dataclasses.dataclass(eq=False)
class Write:
    kind: str
    fields: Fields
    sent: float
    answered: float = math.inf
    outcome: str = AMBIGUOUS
    step: str = ""
    manager: str = ""
    error: str = ""
    retried: bool = False  # whether it may have been sent more than once

    @property
    def last_heard(self) -> float:
        return self.sent if self.answered == math.inf else self.answered

    @property
    def applied(self) -> float:
        """The time by which it must be in effect."""
        return self.answered if self.outcome == ACKNOWLEDGED else math.inf


class Contradiction(t.NamedTuple):
    """A record that is impossible from ``after`` until ``before``. ``write`` is the last one that is in effect then.

    Without ``differences``, the record is wrong about whether the service exists. It is ``stale`` if it was possible
    earlier. ``race`` has two overlapping writes that explain it, if the second has undone the first.
    """

    after: float
    before: float
    write: Write
    differences: list[FieldDifference]
    stale: bool = False
    race: tuple[Write, Write] | None = None


@dataclasses.dataclass(eq=False)
class WrittenService:
    """A service that the run tried to create. ``id`` is empty until Warren has returned one with this name."""

    name: str
    writes: list[Write]
    id: str = ""
    kind: Kind | None = None

    @property
    def create(self) -> Write:
        return self.writes[0]

    @property
    def is_canary(self) -> bool:
        return bool(self.create.step)  # the journal names the step only for the writes of writer.py

    @property
    def delete_sent(self) -> float:
        return min((write.sent for write in self._unrefused if write.kind == DELETE), default=math.inf)

    @property
    def deleted(self) -> float:
        return min((write.applied for write in self.writes if write.kind == DELETE), default=math.inf)

    @property
    def must_exist(self) -> bool:
        return self.create.outcome == ACKNOWLEDGED and self.delete_sent == math.inf

    @property
    def _unrefused(self) -> list[Write]:
        return [write for write in self.writes if write.outcome != REFUSED]

    def writes_of(self, field: str) -> list[Write]:
        """Return the writes that may have set a field."""
        return [write for write in self._unrefused if field in write.fields]

    def may_have_had(self, record: object, field: str) -> bool:
        """Return whether any version of the service may have had the record's value of a field."""
        return any(self._value_periods(record, field))

    def fields_at(self, moment: float) -> Fields:
        """Return the fields as the create and the writes that were acknowledged by then have left them."""
        return {name: value for write in self._applied_by(moment) for name, value in write.fields.items()}

    def contradiction(self, record: object | None, sent: float, answered: float) -> Contradiction | None:
        """Return why a call in that period cannot have seen the record, or None. A record of None is "not found"."""
        if record is not None and any(start <= answered < end for start, end in self._periods(record)):
            return None
        applicable = (wrong for wrong in self.contradictions(record) if wrong.after <= sent and answered < wrong.before)
        wrong = next(applicable, None)
        if wrong is None or record is None:
            return wrong
        # A field that a write changed during the call is not what is wrong.
        still_wrong = {difference.field for difference in differences(record, self.fields_at(answered))}
        lasting = [difference for difference in wrong.differences if difference.field in still_wrong]
        return wrong._replace(differences=lasting or wrong.differences)

    def contradictions(self, record: object | None) -> Iterator[Contradiction]:
        """Yield the periods in which the record is impossible. Of two that overlap, the later comes first."""
        if record is None:
            yield Contradiction(self.create.applied, self.delete_sent, self.create, [], stale=True)
            return
        for start, end in _gaps(self._periods(record)):
            changes = sorted((write.applied for write in self.writes if start < write.applied < end), reverse=True)
            for moment in [*changes, start]:
                last_write = self._applied_by(moment)[-1]
                wrong_fields = [] if moment >= self.deleted else list(differences(record, self.fields_at(moment)))
                race = self._race_behind(record, moment)
                yield Contradiction(moment, end, last_write, wrong_fields, start > -math.inf, race)

    def _applied_by(self, moment: float) -> list[Write]:
        later_writes = (
            write for write in self.writes[1:] if write.outcome == ACKNOWLEDGED and write.answered <= moment
        )
        return [self.create, *sorted(later_writes, key=lambda write: write.applied)]

    def _periods(self, record: object) -> list[Period]:
        """Return when the service may have had the record."""
        changed = {name for write in self.writes[1:] for name in write.fields}
        if any(differences(record, {name: value for name, value in self.create.fields.items() if name not in changed})):
            return []
        periods = [(-math.inf, self.deleted)]
        for field in changed:
            overlaps = itertools.product(periods, self._value_periods(record, field))
            periods = [(max(left[0], right[0]), min(left[1], right[1])) for left, right in overlaps]
            periods = [(start, end) for start, end in periods if start < end]
        return periods

    def _value_periods(self, record: object, field: str) -> Iterator[Period]:
        """Yield when a field may have had the record's value: from each write of it until a later one took effect."""
        updates = [write for write in self.writes_of(field) if write is not self.create]
        for write in [self.create, *updates]:
            if any(differences(record, {field: write.fields.get(field)})):
                continue
            later = (other.applied for other in updates if other is not write and other.sent >= write.applied)
            yield -math.inf if write is self.create else write.sent, min(later, default=math.inf)

    def _race_behind(self, record: object, moment: float) -> tuple[Write, Write] | None:
        """Return a write and an overlapping update, if the record would be right with only the update applied."""
        pairs = list(itertools.pairwise(self._unrefused[1:]))
        for lost, update in pairs + [(second, first) for first, second in pairs]:
            if update.kind == DELETE or lost.sent >= update.answered or update.sent >= lost.answered:
                continue
            applied_update = dataclasses.replace(update, outcome=ACKNOWLEDGED, answered=min(update.answered, moment))
            others = [write for write in self.writes if write not in (lost, update)]
            periods = WrittenService(self.name, [*others, applied_update])._periods(record)
            if any(start <= moment < end for start, end in periods):
                return lost, update
        return None


def _gaps(periods: list[Period]) -> Iterator[Period]:
    """Yield the periods that none of the given ones covers."""
    covered_until = -math.inf
    for start, end in [*sorted(periods), (math.inf, math.inf)]:
        if covered_until < start:
            yield covered_until, start
        covered_until = max(covered_until, end)
