# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the mean Raft commit and apply times from a manager's Prometheus metrics."""

from __future__ import annotations

import math
from itertools import pairwise

from ....module_utils.api.timers import HEARTBEAT
from ....module_utils.node.sampler import counters
from ....module_utils.records.measurements.processes import ProcessRow

COMMIT = "warren_raft_commit_duration_seconds"  # time from starting a write to applying it, with queueing
APPLY = "warren_raft_apply_duration_seconds"  # the time to write one entry to the database
SYNCS_PER_COMMIT = 4  # at most: two for the Raft log, and two for the database


def seconds_syncing(manager: ProcessRow) -> float:
    """Return the seconds in which a manager may have spent at least half its time on syncs. Needs its ``counters``."""
    per_commit = SYNCS_PER_COMMIT * (manager.disk.sync_p50.value or 0.0) / 1e3
    intervals = (pair for series in counters.decode(manager.counters.commits) for pair in pairwise(series))
    return sum(
        end - start for (start, before), (end, after) in intervals if 2 * per_commit * (after - before) >= end - start
    )


def histogram_mean_ms(manager: ProcessRow, histogram: str) -> float | None:
    """Return the mean of a manager's Raft histogram during the run, in ms.

    Return None if the histogram is missing or the manager restarted.
    """
    increases = []
    for part in ("sum", "count"):
        series = manager.metrics.get(f"{histogram}_{part}")
        if series is None or series.end != series.max:
            return None
        increases.append(series.end - series.start)
    return 1e3 * increases[0] / increases[1] if increases[1] > 0 else None


def sync_limit_ms(containers: int, nodes: int = 0, fullest: int | None = None) -> float:
    """Return the slowest disk sync at which the heartbeats of a cluster with this many containers meet their deadline.

    Warren v1.6.0 commits the node and each container of a heartbeat in turn. It applies the commits of all workers one
    by one, with two syncs of the database each. Two more syncs write the Raft log. Workers share those, so they add up
    only for the ``fullest`` worker, which by default has all containers.
    """
    syncs = max(2 * (containers + nodes), 4 * (containers if fullest is None else fullest))
    return 1e3 * HEARTBEAT / syncs if syncs else math.inf
