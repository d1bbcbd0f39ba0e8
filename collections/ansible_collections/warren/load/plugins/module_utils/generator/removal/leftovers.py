# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Distinguish container records that Warren leaves behind from those it removes.

Warren may remove or stop the records of a deleted service immediately, on its reconciler's next pass, or never. An
immediate purge would hide which of these happens. So the purge starts with a single record, the canary, whose change of
state shows that the reconciler has run, whatever its period. Records that this pass did not touch were left behind.

No canary is needed if Warren has touched none of the records of services that were deleted long ago.

A Warren that reacts to deletes by marking the records for shutdown gets time to remove them. A few marked records
among untouched ones come from scale-downs and failures, and are neither waited for nor held against Warren.
"""

from __future__ import annotations

import math
import time
import typing as t
from collections import Counter

from ...records.measurements.services import Fates

if t.TYPE_CHECKING:
    from ...records.messages import ContainerRecord


# Seconds to wait for Warren to react to the trial purge of one record, whose state a real worker may keep resetting.
CANARY_TIMEOUT = 60.0
# If a record disappears within this many seconds of its service's deletion, assume that Warren removed it.
PROMPT_REMOVAL_TIME = 10.0
MAX_REMOVAL_TIME = 45.0  # the seconds that Warren gets to remove a record, unless the run has seen that it is slower

# What became of a record of a deleted service, without our help.
UNTOUCHED = "untouched"  # Warren still wanted it to run
MARKED = "marked"  # it was marked for shutdown, and stayed although Warren had time to remove it
UNDECIDED = "undecided"  # the run did not wait long enough to tell
REMOVED = "removed"


def removal_time(slowest: float) -> float:
    """Return the seconds that Warren gets to remove a marked record, given the longest that it has needed so far."""
    return max(MAX_REMOVAL_TIME, 2 * slowest)


def count_fates(fates: t.Iterable[str] | Counter[str]) -> Fates:
    counts = Counter(fates)
    return Fates(
        untouched=counts[UNTOUCHED], marked=counts[MARKED], undecided=counts[UNDECIDED], removed=counts[REMOVED]
    )


class Leftovers:
    """Tracks the container records of deleted services, and decides when each may be purged.

    At first only one record, the canary, is purged, to see what Warren's reconciler does with the others. Set
    ``waiting`` to False to purge all records immediately. Set ``discarding`` to True to purge only the canary.
    ``deleted`` maps the id of each previously deleted service to the Unix time of its deletion.
    """

    def __init__(self, deleted: t.Mapping[str, float] | None = None) -> None:
        self.waiting = True
        self.discarding = False
        self.patience = math.inf  # maximum seconds to wait for Warren's next removal
        self._deleted_earlier = deleted or {}
        self._canary: str | None = None
        self._reconciler_ran = False  # whether an earlier poll showed that Warren's reconciler has run
        self._warren_active = False  # whether Warren stopped or removed any records between the last two polls
        self._slowest_removal = 0.0  # the seconds from the delete until Warren last stopped or removed a record
        self._deleted_at: float | None = None
        self._fates: dict[str, str] = {}  # each record's state when it was last seen before its purge
        self._present: dict[str, ContainerRecord] = {}
        self._last_should_run: dict[str, bool] = {}  # whether each record's desired state was "running" when last seen
        self._orphaned: set[str] = set()  # records whose service was already gone before the first delete
        self._in_use: set[str] = set()  # records that must not be purged, because their service still exists
        self._purge_started: set[str] = set()
        self._marked_by_warren: set[str] = set()  # records that Warren marked for shutdown once their service was gone
        self._vanished: set[str] = set()  # records that disappeared without being purged

    def record_delete(self) -> None:
        """Record the time of a delete. Call this just before deleting services."""
        if self._deleted_at is None and self._leaves_records():
            self.waiting = False
        self._deleted_at = time.monotonic()

    def _leaves_records(self) -> bool:
        """Return whether Warren leaves container records behind, judging by the services deleted long ago.

        This is true if each of those services still has a record whose desired state is "running".
        """
        old_services = {
            service_id
            for service_id, deleted_at in self._deleted_earlier.items()
            if time.time() - deleted_at >= MAX_REMOVAL_TIME
        }
        with_untouched_record = {record.service_id for record in self._present.values() if _should_run(record)}
        return bool(old_services) and old_services <= with_untouched_record

    def _since_delete(self) -> float:
        return math.inf if self._deleted_at is None else time.monotonic() - self._deleted_at

    def observe(self, records: dict[str, ContainerRecord], services: set[str]) -> None:
        """Update the state from a poll: the container records by id, and the ids of the services that still exist."""
        changes_before = len(self._marked_by_warren) + len(self._vanished)
        self._vanished -= records.keys()  # a lagging follower may omit a record that later reappears
        should_run = {name: _should_run(record) for name, record in records.items()}
        self._in_use = (
            {name for name, record in records.items() if record.service_id in services} if services else set()
        )
        self._orphaned -= self._in_use
        for name in records.keys() - self._in_use:
            was_running = self._last_should_run.get(name)
            if was_running is None and self._deleted_at is None:
                self._orphaned.add(name)
            elif was_running is None:
                # A record first seen now was created just before the delete, so assume its desired state was "running".
                was_running = True
            stopped = was_running and not should_run[name] and records[name].actual_state != "failed"
            if stopped and name not in self._purge_started:
                self._marked_by_warren.add(name)
        just_deleted = self._since_delete() < PROMPT_REMOVAL_TIME
        for record_id in self._present.keys() - records.keys():
            if record_id not in self._purge_started or (just_deleted and self._last_should_run[record_id]):
                self._vanished.add(record_id)
        self._warren_active = len(self._marked_by_warren) + len(self._vanished) > changes_before
        if self._deleted_at is not None:
            self._slowest_removal = self._since_delete() if self._warren_active else self._slowest_removal
            marked_fate = MARKED if self._since_delete() >= removal_time(self._slowest_removal) else UNDECIDED
            for name in records.keys() - self._purge_started:
                self._fates[name] = UNTOUCHED if should_run[name] else marked_fate
        self._present = dict(records)
        self._last_should_run |= should_run

    @property
    def being_removed(self) -> bool:
        """Whether Warren has marked most records for shutdown because of the deletes, and still has time for some."""
        pending_ids = self._present.keys() - self._in_use - self._orphaned - self._purge_started
        fate_counts = Counter(map(self._fates.get, pending_ids))
        within_patience = self._since_delete() - self._slowest_removal < self.patience
        return within_patience and fate_counts[UNDECIDED] > 0 and len(self._marked_by_warren) > fate_counts[UNTOUCHED]

    def to_purge(self) -> list[ContainerRecord]:
        """Return the records that may be purged now. Call this once per poll."""
        records = [record for record in self._present.values() if record.id not in self._in_use]
        if self.waiting:
            if self._canary is None:
                candidates = [
                    record.id for record in records if _should_run(record) and record.id not in self._orphaned
                ]
                self._canary = candidates[-1] if candidates else None
            canary = self._present.get(self._canary or "")
            canary_retired = canary is None or not _should_run(canary)
            # After Warren reacts to the trial purge, wait one more poll in case its reconciler has not finished.
            wait_is_over = (self._reconciler_ran and not self._warren_active) or self._since_delete() >= CANARY_TIMEOUT
            self.waiting = (self._canary is not None and not wait_is_over) or self.being_removed
            self._reconciler_ran = canary_retired
        if self.discarding:
            records = [record for record in records if record.id == self._canary]
        elif self.waiting:
            purgeable_ids = self._orphaned | {self._canary}
            records = [record for record in records if record.id in purgeable_ids]
        self._purge_started.update(record.id for record in records)
        return records

    def fates(self, *, earlier: bool = False) -> dict[str, str]:
        """Return what became of each record of the services that were deleted just now, or also ``earlier``, by id."""
        ids = self._last_should_run.keys() - self._in_use - (set() if earlier else self._orphaned)
        fates = {
            record_id: REMOVED if record_id in self._vanished else self._fates.get(record_id, UNDECIDED)
            for record_id in ids
        }
        other_fates = {fate for record_id, fate in fates.items() if record_id != self._canary}
        if (
            self._canary in ids - self._vanished
            and UNTOUCHED not in other_fates
            and (self._marked_by_warren or self._vanished)
        ):
            # The trial purge came before Warren could act, so only the other records tell what it would have done.
            all_removed = other_fates == {REMOVED} and self._canary not in self._present
            fates[str(self._canary)] = REMOVED if all_removed else UNDECIDED
        return fates

    @property
    def removed_by_warren(self) -> set[str]:
        """The ids of the records that Warren removed by itself."""
        return self._vanished | {record_id for record_id, fate in self.fates().items() if fate == REMOVED}

    @property
    def left_behind(self) -> int:
        """The number of records of the deleted services that Warren left untouched, or did not remove in time."""
        return sum(fate in (UNTOUCHED, MARKED) for fate in self.fates().values())


def _should_run(record: ContainerRecord) -> bool:
    return bool(record.desired_state == "running")
