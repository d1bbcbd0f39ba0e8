# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the container records that Warren leaves behind from those that it removes. PRIVATE to the collection.

Warren may remove or stop the records of a deleted service at once, on the next pass of its reconciler, or never. A
purge that started right away would hide which. So it starts with one record, the canary, whose change of state shows
that the reconciler has run, whatever its period. The records that this pass did not touch were left behind.
"""

from __future__ import annotations

import math
import time
import typing as t

CANARY_TIMEOUT = 60.0  # seconds: a real worker may keep overwriting the state that the reconciler has to see
SOON = 10.0  # seconds after a delete in which a record that skips the steps of a purge was removed by Warren


class Leftovers:
    """Follows the records of deleted services. Clear ``waiting`` to skip the canary and start the purge at once."""

    def __init__(self) -> None:
        self.waiting = True
        self._canary: str | None = None
        self._passed = False  # whether the previous poll already showed the reconciler's pass
        self._moved = False  # whether the last poll showed Warren acting on more records
        self._deleted_at: float | None = None
        self._present: dict[str, t.Any] = {}
        self._seen: dict[str, bool] = {}  # whether each should run when it was last seen
        self._orphaned: set[str] = set()  # before any delete of ours
        self._reported: set[str] = set()
        self._stopped: set[str] = set()  # by Warren
        self._vanished: set[str] = set()  # without a purge

    def deleting(self) -> None:
        """Call before services are deleted."""
        self._deleted_at = time.monotonic()

    def _since_delete(self) -> float:
        return math.inf if self._deleted_at is None else time.monotonic() - self._deleted_at

    def observe(self, records: dict[str, t.Any], services: set[str]) -> None:
        """Take in a poll: the records by id, and the ids of the services that still exist."""
        handled = len(self._handled)
        self._vanished -= records.keys()  # a lagging follower had left them out
        for one in records.values():
            before = self._seen.get(one.id)
            if one.service_id in services:
                self._orphaned.discard(one.id)
            elif before is None and self._deleted_at is None:
                self._orphaned.add(one.id)
            stopped = before and not _wanted(one) and one.actual_state != "failed"
            if stopped and one.id not in self._reported:
                self._stopped.add(one.id)
        soon = self._since_delete() < SOON
        for gone in self._present.keys() - records.keys():
            if gone not in self._reported or (soon and self._seen[gone]):
                self._vanished.add(gone)
        self._moved = len(self._handled) > handled
        self._present = dict(records)
        self._seen.update((name, _wanted(one)) for name, one in records.items())

    @property
    def _handled(self) -> set[str]:
        return self._stopped | self._vanished

    def to_purge(self) -> list[t.Any]:
        """The records that the purge may report now. Call once per poll."""
        records = list(self._present.values())
        if self.waiting:
            if self._canary is None:
                wanted = [one.id for one in records if _wanted(one) and one.id not in self._orphaned]
                self._canary = wanted[-1] if wanted else None
            canary = self._present.get(self._canary or "")
            passed = canary is None or not _wanted(canary)
            # One more poll: the pass may not have reached the other records yet.
            done = (self._passed and not self._moved) or self._since_delete() >= CANARY_TIMEOUT
            self.waiting = self._canary is not None and not done
            self._passed = passed
        if self.waiting:
            early = self._handled | self._orphaned | {self._canary}
            records = [one for one in records if one.id in early]
        self._reported.update(one.id for one in records)
        return records

    @property
    def removed_by_warren(self) -> set[str]:
        """The records that are gone, and that Warren removed or stopped by itself."""
        handled = self._handled
        if self._canary and handled and self._seen.keys() - self._orphaned - handled == {self._canary}:
            handled.add(self._canary)  # it would have gone the way of all the others
        return handled - self._present.keys()

    @property
    def left_behind(self) -> int:
        """How many records of the services deleted here had to be purged, or are still there."""
        return len(self._seen.keys() - self._orphaned - self.removed_by_warren)


def _wanted(record: t.Any) -> bool:
    return bool(record.desired_state == "running")
