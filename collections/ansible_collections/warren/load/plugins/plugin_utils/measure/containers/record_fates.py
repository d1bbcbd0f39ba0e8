# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What became of the container records of deleted services, and who is to blame."""

from __future__ import annotations

import typing as t

from ....module_utils.records.measurements.tree import Measurements


class Fates(t.NamedTuple):
    """Counts of records. module_utils/generator/removal/leftovers.py defines the first four."""

    untouched: int
    marked: int  # without those in ``forgotten``
    undecided: int
    removed: int
    forgotten: int  # marked records that may remain because a hollow worker forgot to report the stop


def record_fates(measurements: Measurements, phase: t.Literal["cleanup", "settle", "hold.churn"]) -> Fates:
    """Return the counts for the services that a phase deleted. All are 0 if the results do not have them."""
    fates = {
        "cleanup": measurements.cleanup.fates,
        "settle": measurements.settle.fates,
        "hold.churn": measurements.hold.churn.fates,
    }[phase]
    marked = fates.marked or 0
    forgotten = min(marked, measurements.hollow.limits.get("forgotten_stops", 0))
    return Fates(fates.untouched or 0, marked - forgotten, fates.undecided or 0, fates.removed or 0, forgotten)
