# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.kept``: the goroutines and open files that the managers leaked.

node/sampler/retention.py says what counts as a leak. Managers with an embedded worker are left out.
"""

from __future__ import annotations

import typing as t

from ....module_utils.node.sampler.retention import GOROUTINES, OPEN_FILES
from ....module_utils.records.measurement import lookup, rows_at, text_at, tree_at
from ....module_utils.records.measurements.processes import Retained

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from ...results.model import Measurements

UNITS = {GOROUTINES: "goroutines", OPEN_FILES: "files"}
NOUNS = {GOROUTINES: "goroutines", OPEN_FILES: "open files"}
MAX_POOL = 50  # a count that more than doubles, and rises by more than this, may be a leak in a short burst of calls


class ManagerRetention(t.NamedTuple):
    manager: str
    retained: Retained


def kept_metrics(measurements: Measurements) -> Measurements:
    """Return what the worst manager leaked of each resource. A leak counts, whatever else the run could not count."""
    metrics: Measurements = {}
    for resource, unit in UNITS.items():
        leaked = [usage.retained["kept"] for usage in usages(measurements, resource) if usage.retained["leaks"]]
        gap = "" if leaked else next(_gaps(measurements, resource), "")
        if rows_at(measurements, "faults.faults"):
            gap = "the run had a fault"
        metrics[resource] = (
            {"value": None, "unit": unit, "unjudged": gap} if gap else {"value": max(leaked, default=0), "unit": unit}
        )
    return metrics


def managers(measurements: Measurements) -> list[Measurements]:
    return [row for row in rows_at(measurements, "resources.managers") if not row.get("hybrid")]


def usages(measurements: Measurements, resource: str) -> list[ManagerRetention]:
    """Return the managers' counts of a resource, worst first."""
    counts = ((text_at(row, "name"), tree_at(row, f"retained.{resource}")) for row in managers(measurements))
    counted = [ManagerRetention(name, t.cast("Retained", retained)) for name, retained in counts if retained]
    return sorted(counted, key=lambda usage: (usage.retained["leaks"], usage.retained["kept"]), reverse=True)


def large_rises(measurements: Measurements, resource: str) -> Iterator[str]:
    """Describe each rise that does not look like a leak, but is too large to pass as a pool."""
    for manager, retained in usages(measurements, resource):
        first, last = retained["first"], retained["last"]
        if not retained["leaks"] and last - first > max(first, MAX_POOL):
            rise = f"{manager} went from {first:,} to {last:,} {NOUNS[resource]}"
            yield f"{rise}, but not steadily, so this may be a pool or a leak"


def _gaps(measurements: Measurements, resource: str) -> Iterator[str]:
    """Yield the reasons why the run cannot rule out a leak."""
    rows, resources = managers(measurements), tree_at(measurements, "resources")
    if not rows_at(resources, "managers"):
        yield "no manager was sampled"
    if not rows:
        yield "every manager has an embedded worker"
    yield from large_rises(measurements, resource)
    # Only one manager on a host can serve the metrics page, which has the number of goroutines.
    with_page = [row for row in rows if row.get("goroutines") is not None] or rows
    for row in rows:
        if row.get("ended") or row.get("restarts"):
            yield f"{row['name']} exited during the run"
        if (resource == OPEN_FILES or row in with_page) and not tree_at(row, f"retained.{resource}"):
            yield f"the run has too few counts of the {NOUNS[resource]} of {row['name']}"
    if resources.get("interrupted") or lookup(resources, "manager_rss_max.complete") is False:
        yield "not every manager was sampled throughout"
