# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the rules share: the run that they read, and what they return."""

from __future__ import annotations

import typing as t

from ....module_utils.text.units import number, pluralize
from ..processes.heartbeat_commits import failed_heartbeat_share

if t.TYPE_CHECKING:
    from collections.abc import Callable, Collection

    from ....module_utils.api.known_defects import Defect
    from ....module_utils.records.measurements.tree import Measurements
    from ...results.model import Environment

# A worker has about nine heartbeats to report a stop, so losing one in ten does not keep a record from being removed.
MAX_FAILED_HEARTBEATS = 0.1


class Sighting(t.NamedTuple):
    """The defect showed ``times`` in ``chances``. ``note`` says that in words. ``doubt`` names another cause.

    ``example`` is a clause about one of the cases, with the names by which a reader can find it in the logs.
    """

    times: int
    chances: int
    note: str
    doubt: str = ""
    example: str = ""


class MeasuredRun(t.NamedTuple):
    measurements: Measurements
    environment: Environment
    marks: Collection[str]

    @property
    def clock_factor(self) -> float:
        return self.environment.get("clock_factor") or 1.0

    @property
    def reproduces(self) -> str:
        """The id of the defect whose reproducer this run is, or ""."""
        return self.environment.get("reproduces", "")

    @property
    def real_workers(self) -> bool:
        """Whether all workers run the tested build."""
        return "hollow" not in self.marks

    @property
    def trouble(self) -> str:
        """The crash or heartbeat failures that may have delayed Warren, or ""."""
        if self.measurements.resources.ended.value:
            return "a process of Warren ended"
        failed = failed_heartbeat_share(self.measurements)
        return f"{number(100 * failed)} % of the heartbeats failed" if failed > MAX_FAILED_HEARTBEATS else ""

    @property
    def undisturbed(self) -> bool:
        return not (self.measurements.faults.count or self.trouble)

    def undecided(self, defect: Defect, note: str, doubt: str) -> Sighting | None:
        """Say why the defect's reproducer has no answer. Any other run owes none."""
        return Sighting(0, 0, note, doubt) if self.reproduces == defect.id else None

    def at_usual_pace(self, sighting: Sighting | None) -> Sighting | None:
        """Discard a sighting that a delay could explain after an injected fault; mark it doubtful after ``trouble``."""
        if sighting is None or self.undisturbed:
            return sighting
        return sighting._replace(doubt=self.trouble) if sighting.times and not self.measurements.faults.count else None


def share(times: int | None, chances: int | None, noun: str, predicate: str) -> Sighting | None:
    """Return a sighting such as "3 of 10 records stayed", or None if there were no chances, or a count is missing."""
    if times is None or not chances:
        return None
    return Sighting(times, chances, f"{times} of {pluralize(chances, noun)} {predicate}")


def only_seen(times: int | None, noun: str, predicate: str) -> Sighting | None:
    """Return a sighting if the defect showed, or else None: this evidence cannot prove that it is absent."""
    return Sighting(times, times, f"{pluralize(times, noun)} {predicate}") if times else None


type Rule = Callable[[MeasuredRun], Sighting | None]
