# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the statistics file of the hollow (simulated) workers, and computes the statistics for a single run."""

from __future__ import annotations

from ...records.measurements.resources import HollowStats
from ...records.shapes import load
from ...text import untrusted

# The statistics that are cumulative over the lifetime of the process.
COUNTERS = (
    "heartbeats",
    "polls",
    "missed_deadlines",
    "missed_by",
    "errors",
    "timeouts",
    "cpu_seconds",
    "rpcs",
    "limits",
)


def read(path: str) -> HollowStats:
    """Return the content of a stats file. It is empty if the file is missing or corrupt."""
    try:
        return load(HollowStats, untrusted.load_json(untrusted.read_file(path)))
    except (OSError, ValueError):
        return HollowStats()


def stats_between(before: HollowStats, now: HollowStats) -> HollowStats:
    """Return the statistics for the period between the snapshots ``before`` and ``now``.

    One process can serve many runs, so the earlier counter values are subtracted. If the snapshots come from
    different processes, ``now`` is returned unchanged.
    """
    if before.pid != now.pid:
        return now
    increases = {name: _subtract(now[name], before.get(name)) for name in COUNTERS if name in now}
    stats = now | load(HollowStats, increases)
    if stats.errors:
        stats.errors = {text: count for text, count in stats.errors.items() if count}
    if stats.timeouts:
        stats.timeouts = {text: count for text, count in stats.timeouts.items() if count}
    return stats


def _subtract(now: object, before: object) -> object:
    if isinstance(now, dict) and isinstance(before, dict):
        return {name: _subtract(count, before.get(name)) for name, count in now.items()}
    return now - before if isinstance(now, (int, float)) and isinstance(before, (int, float)) else now
