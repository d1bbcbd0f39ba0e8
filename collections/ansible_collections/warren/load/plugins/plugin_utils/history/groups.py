# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Groups of like runs, and the changes in each. PRIVATE to the collection."""

from __future__ import annotations

import collections
import dataclasses
import itertools
import typing as t

from ansible_collections.warren.load.plugins.module_utils.stats.change_points import change_points, fewest
from ansible_collections.warren.load.plugins.plugin_utils.comparing.measures import GAUGE
from ansible_collections.warren.load.plugins.plugin_utils.comparing.records import Record, measures_of
from ansible_collections.warren.load.plugins.plugin_utils.results.measures import Measure

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

FALSE_ALARMS = 0.05  # of groups without any change, the share that may show one; a group's measures share it


@dataclasses.dataclass(frozen=True)
class Change:
    """A measure has another median from ``run`` on; ``previous`` is the run before that has the measure.

    The first run at the new level may be any of ``possible``.
    """

    measure: Measure
    previous: Record
    run: Record
    possible: list[Record]
    before: float
    after: float

    @property
    def percent(self) -> float:
        return 100 * (self.after / self.before - 1)

    @property
    def style(self) -> str:
        """``fail`` if worse and ``pass`` if better. Empty for the generator's send lag, which is not Warren's."""
        if self.measure == GAUGE:
            return ""
        return "pass" if (self.after > self.before) == self.measure.higher_is_better else "fail"

    @property
    def worse(self) -> bool:
        return self.style == "fail"


@dataclasses.dataclass(frozen=True)
class Group:
    """Like runs, oldest first, and their changes, newest first. A measure takes ``needed`` runs to be searched."""

    runs: list[Record]
    changes: list[Change]
    needed: int
    searched: bool

    @property
    def id(self) -> str:
        return self.runs[0].group


def groups(records: Iterable[Record]) -> list[Group]:
    """The groups of runs that come oldest first. The group with the newest run is the first."""
    alike = collections.defaultdict(list)
    for one in records:
        alike[one.group].append(one)
    return sorted(map(_group, alike.values()), key=lambda group: group.runs[-1].started, reverse=True)


def ranked(found: Iterable[Group]) -> list[Group]:
    """Groups with changes first, then those with enough runs to show one."""
    return sorted(found, key=lambda group: (not group.changes, not group.searched))


def _group(runs: list[Record]) -> Group:
    series = {measure: [run for run in runs if measure in run.readings] for measure in measures_of(runs)}
    alpha = FALSE_ALARMS / max(1, len(series))
    changes = [change for measure, having in series.items() for change in _changes(measure, having, alpha)]
    changes.sort(key=lambda change: (change.run.started, change.run.id), reverse=True)
    needed = fewest(alpha)
    return Group(runs, changes, needed, any(len(having) >= needed for having in series.values()))


def new_programs(runs: Sequence[Record]) -> set[int]:
    """The indexes of the runs that tested another program than the run before."""
    pairs = enumerate(itertools.pairwise(run.program.identity for run in runs), 1)
    return {index for index, (before, after) in pairs if before != after}


def _changes(measure: Measure, runs: list[Record], alpha: float) -> list[Change]:
    return [
        Change(measure, runs[one.at - 1], runs[one.at], runs[one.earliest : one.latest + 1], one.before, one.after)
        for one in change_points([run.readings[measure] for run in runs], alpha, new_programs(runs))
    ]
