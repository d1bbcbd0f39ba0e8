# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.kept``: the goroutines and open files that the managers leaked.

node/sampler/retention.py says what counts as a leak. Managers with an embedded worker are left out.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterator

from ....module_utils.node.sampler.retention import GOROUTINES, OPEN_FILES
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.processes import ProcessRow, Retained
from ....module_utils.records.measurements.resources import Kept
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.record import ABSENT

UNITS = {GOROUTINES: "goroutines", OPEN_FILES: "files"}
NOUNS = {GOROUTINES: "goroutines", OPEN_FILES: "open files"}
MAX_POOL = 50  # a count that more than doubles, and rises by more than this, may be a leak in a short burst of calls


class ManagerRetention(t.NamedTuple):
    manager: str
    retained: Retained


def kept_metrics(measurements: Measurements) -> Kept:
    """Return what the worst manager leaked of each resource. A leak counts, whatever else the run could not count."""
    return Kept(goroutines=_leaked(measurements, GOROUTINES), open_files=_leaked(measurements, OPEN_FILES))


def _leaked(measurements: Measurements, resource: str) -> Figure:
    leaked = [usage.retained.kept for usage in usages(measurements, resource) if usage.retained.leaks]
    gap = "" if leaked else next(_gaps(measurements, resource), "")
    if measurements.faults.faults:
        gap = "the run had a fault"
    return Figure(value=None if gap else max(leaked, default=0), unit=UNITS[resource], unjudged=gap or ABSENT)


def managers(measurements: Measurements) -> list[ProcessRow]:
    return [row for row in measurements.resources.managers if not row.hybrid]


def usages(measurements: Measurements, resource: str) -> list[ManagerRetention]:
    """Return the managers' counts of a resource, worst first."""
    rows = [row for row in managers(measurements) if resource in row.retained]
    counted = [ManagerRetention(row.name, row.retained[resource]) for row in rows]
    return sorted(counted, key=lambda usage: (usage.retained.leaks, usage.retained.kept), reverse=True)


def large_rises(measurements: Measurements, resource: str) -> Iterator[str]:
    """Describe each rise that does not look like a leak, but is too large to pass as a pool."""
    for manager, retained in usages(measurements, resource):
        first, last = retained.first, retained.last
        if not retained.leaks and last - first > max(first, MAX_POOL):
            rise = f"{manager} went from {first:,} to {last:,} {NOUNS[resource]}"
            yield f"{rise}, but not steadily, so this may be a pool or a leak"


def _gaps(measurements: Measurements, resource: str) -> Iterator[str]:
    """Yield the reasons why the run cannot rule out a leak."""
    rows, resources = managers(measurements), measurements.resources
    if not resources.managers:
        yield "no manager was sampled"
    if not rows:
        yield "every manager has an embedded worker"
    yield from large_rises(measurements, resource)
    # Only one manager on a host can serve the metrics page, which has the number of goroutines.
    with_page = [row for row in rows if row.goroutines is not None] or rows
    for row in rows:
        if row.ended or row.restarts:
            yield f"{row.name} exited during the run"
        if (resource == OPEN_FILES or row in with_page) and resource not in row.retained:
            yield f"the run has too few counts of the {NOUNS[resource]} of {row.name}"
    if resources.interrupted or resources.manager_rss_max.complete is False:
        yield "not every manager was sampled throughout"
