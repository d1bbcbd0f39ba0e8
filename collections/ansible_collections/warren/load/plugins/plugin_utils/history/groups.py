# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Group comparable runs, and find the change points in each group. PRIVATE to the collection."""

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

FALSE_ALARMS = 0.05  # the false alarm rate per group, divided equally among the group's measures


@dataclasses.dataclass(frozen=True)
class Change:
    """A change point: the measure's median differs from ``run`` on.

    ``previous`` is the last earlier run with the measure. The true change point may be at any run in ``possible``.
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
        """The text style: ``fail`` if worse, ``pass`` if better, or "" for send lag, which Warren does not cause."""
        if self.measure == GAUGE:
            return ""
        return "pass" if (self.after > self.before) == self.measure.higher_is_better else "fail"

    @property
    def worse(self) -> bool:
        return self.style == "fail"


@dataclasses.dataclass(frozen=True)
class Group:
    """A group of comparable runs, oldest first, and its change points, newest first.

    ``needed`` is the number of runs that it takes to detect a change.
    """

    runs: list[Record]
    changes: list[Change]
    needed: int
    searched: bool

    @property
    def id(self) -> str:
        return self.runs[0].group


def groups(records: Iterable[Record]) -> list[Group]:
    """Group the records, which must be sorted oldest first. The group with the newest run comes first."""
    alike = collections.defaultdict(list)
    for one in records:
        alike[one.group].append(one)
    return sorted(map(_group, alike.values()), key=lambda group: group.runs[-1].started, reverse=True)


def ranked(found: Iterable[Group]) -> list[Group]:
    """Sort groups: first those with change points, then those with enough runs to find one."""
    return sorted(found, key=lambda group: (not group.changes, not group.searched))


def _group(runs: list[Record]) -> Group:
    series = {measure: [run for run in runs if measure in run.readings] for measure in measures_of(runs)}
    alpha = FALSE_ALARMS / max(1, len(series))
    changes = [change for measure, having in series.items() for change in _changes(measure, having, alpha)]
    changes.sort(key=lambda change: (change.run.started, change.run.id), reverse=True)
    needed = fewest(alpha)
    return Group(runs, changes, needed, any(len(having) >= needed for having in series.values()))


def new_programs(runs: Sequence[Record]) -> set[int]:
    """Return the indexes of the runs that tested a different program than the previous run."""
    pairs = enumerate(itertools.pairwise(run.program.identity for run in runs), 1)
    return {index for index, (before, after) in pairs if before != after}


def _changes(measure: Measure, runs: list[Record], alpha: float) -> list[Change]:
    return [
        Change(measure, runs[one.at - 1], runs[one.at], runs[one.earliest : one.latest + 1], one.before, one.after)
        for one in change_points([run.readings[measure] for run in runs], alpha, new_programs(runs))
    ]
