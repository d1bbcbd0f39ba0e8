# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defects of writes to services."""

from __future__ import annotations

import typing as t

from ....module_utils.api import known_defects as known
from ....module_utils.generator.checks import pairings
from ....module_utils.text.units import pluralize
from .evidence import MeasuredRun, Rule, Sighting, share

if t.TYPE_CHECKING:
    from ....module_utils.records.measurements.checks import Race


def _lost_updates(run: MeasuredRun) -> Sighting | None:
    """Seen if one of two overlapping writes to a canary had no effect. Absent if enough of every pairing lost none.

    A manager with stale reads or early replies can look the same, or hide it.
    """
    races = run.measurements.defect_signs.races
    if (lost := races.lost) is None:
        return None
    sighting = share(lost, max(lost, sum(filter(None, (races.updates, races.deletes)))), "race", "lost a write")
    if sighting is None:
        return None
    doubt = "other replies were wrong" if races.wrong_replies else ""
    if lost:
        return sighting._replace(doubt=doubt, example=next(map(_example, races.examples), ""))
    if races.too_few and not doubt:
        doubt = f"too few were of {races.too_few[0]}"
    if doubt:
        return run.undecided(known.LOST_UPDATES, sighting.note, doubt)
    note = f"{sighting.note}, in {pluralize(len(races.pairings), 'pairing')} of RPCs"
    return sighting._replace(note=note) if races.pairings else None


def _example(race: Race) -> str:
    return f"{pairings.name(write.kind for write in race.writes)} on {race.service}"


RULES: dict[known.Defect, Rule] = {
    known.LOST_UPDATES: _lost_updates,
}
