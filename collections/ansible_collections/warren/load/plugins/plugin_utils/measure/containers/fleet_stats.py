# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Merge the stats of all hollow worker processes into ``measurements.hollow``."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ....module_utils.node.sampler.fleet_stats import COUNTERS
from ....module_utils.records.measurements.resources import HollowStats
from ....module_utils.records.shapes import load

TOTALS = (*COUNTERS, "nodes", "registered", "containers", "states", "rss_bytes")


def merge_stats(fleets: Sequence[HollowStats]) -> HollowStats:
    """Merge the stats of all hollow worker processes.

    Counters are summed. All other values come from the process that missed the most heartbeat deadlines.
    """
    if not fleets:
        return HollowStats()
    worst = max(fleets, key=lambda stats: stats.missed_deadlines or 0)
    totals = {name: _total([stats.get(name) for stats in fleets]) for name in worst if name in TOTALS}
    return worst | load(HollowStats, totals)


def _total(values: Sequence[object]) -> object:
    """Sum numbers, or sum mappings of numbers key by key."""
    if tables := [value for value in values if isinstance(value, Mapping)]:
        names = dict.fromkeys(name for table in tables for name in table)
        return {name: _total([table.get(name) for table in tables]) for name in names}
    return sum(value for value in values if isinstance(value, (int, float)))
