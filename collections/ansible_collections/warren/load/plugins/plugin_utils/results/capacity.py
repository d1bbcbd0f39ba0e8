# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Complete a capacity search with what the samplers saw on other hosts. Pure. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.capacity.answer import (
    HOLLOW,
    OF_WORKERS,
    WARREN,
    Failure,
    concluded,
)
from ansible_collections.warren.load.plugins.module_utils.node.sampler import counters
from ansible_collections.warren.load.plugins.module_utils.units import quantity

from .cpu_waits import of_managers, of_rows
from .shortages import STARVED

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

Data = dict[str, t.Any]
MEGABYTE = 1 << 20
PEAKS = ("manager_rss_max", "worker_rss_max")


def measured(measurements: Data, resources: Mapping[str, t.Any], clocks: Mapping[str, tuple[float, float]]) -> Data:
    """The parts of the measurements that change. ``resources``: with their series. ``clocks``: timeline.offsets()."""
    if "sizes" not in (search := measurements.get("capacity") or {}):
        return {}
    waits = of_managers(resources, clocks).values()
    hollow = of_rows(resources.get("others") or [], clocks).values()
    sizes = []
    for row in search["sizes"]:
        window = row["started"], row["ended"]
        seen = {
            "memory": [
                max(value for _at, value in one) / MEGABYTE for one in _within(resources, "rss", window, clocks)
            ],
            "cpu": [
                100 * (one[-1][1] - one[0][1]) / (one[-1][0] - one[0][0])
                for one in _within(resources, "cpu", window, clocks)
                if one[-1][0] > one[0][0]
            ],
            "cpu_wait": [min(100.0, 100 * share) for one in waits if (share := one.mean(window)) is not None],
        }
        added = {name: round(max(values), 2) for name, values in seen.items() if values and row[name] is None}
        limit, memory = search["memory_limit"], added.get("memory")
        beyond = []
        if limit and memory and memory >= limit:
            text = f"Manager memory was {quantity(memory, 'MB')} (limit < {quantity(limit, 'MB')})"
            beyond = [Failure(cause="memory", of=WARREN, evidence=text)]
        starved = max((one.mean(window) or 0.0 for one in hollow), default=0.0)
        failures = [_excused(one, starved) for one in row["failures"]]
        sizes.append(row | added | {"failures": failures + beyond})
    found = {"capacity": concluded(search | {"sizes": sizes})}
    if own := measurements.get("resources"):
        note = {"unjudged": "the peak includes sizes that failed; the capacity search judges each size separately"}
        found["resources"] = own | {name: own[name] | note for name in PEAKS if own.get(name)}
    return found


def _excused(failure: Failure, starved: float) -> Failure:
    """A failure of workers is not Warren's if hollow workers waited for a CPU for that share of the time."""
    if starved < STARVED or failure["of"] != WARREN or failure["cause"] not in OF_WORKERS:
        return failure
    evidence = f"{failure['evidence']}, while hollow workers waited {min(1.0, starved):.0%} of the time for a CPU"
    return Failure(cause=failure["cause"], of=HOLLOW, evidence=evidence)


def _within(
    resources: Mapping[str, t.Any], name: str, window: tuple[float, float], clocks: Mapping[str, tuple[float, float]]
) -> Iterator[list[tuple[float, float]]]:
    """The readings of a series within a window of the generator's clock, for each manager that has some."""
    for manager in resources.get("managers") or []:
        ahead, within = clocks.get(manager.get("host"), (0.0, 0.0))
        start, end = (moment + (ahead if abs(ahead) > within else 0.0) for moment in window)
        for life in counters.decode((manager.get("counters") or {}).get(name) or ""):
            if points := [point for point in life if start <= point[0] <= end]:
                yield points
