# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defects of writes to services."""

from __future__ import annotations

import typing as t

from ....module_utils.api import known_defects as known
from .evidence import MeasuredRun, Rule, Sighting, share

if t.TYPE_CHECKING:
    pass

# v1.6.0 loses one of two updates nearly always, and a delete beside an update in four races of ten.
MIN_UPDATE_RACES, MIN_DELETE_RACES = 3, 10


def _lost_updates(run: MeasuredRun) -> Sighting | None:
    """Seen if one of two overlapping writes to a canary had no effect. Absent if enough races lost none.

    A manager with stale reads or early replies can look the same, or hide it.
    """
    races = run.measurements.defect_signs.races
    updates, deletes, lost = races.updates or 0, races.deletes or 0, races.lost or 0
    sighting = share(lost, max(lost, updates + deletes), "race", "lost a write")
    if races.wrong_replies:
        return sighting._replace(doubt="other replies were wrong") if sighting and lost else None
    return sighting if lost or (updates >= MIN_UPDATE_RACES and deletes >= MIN_DELETE_RACES) else None


RULES: dict[known.Defect, Rule] = {
    known.LOST_UPDATES: _lost_updates,
}
