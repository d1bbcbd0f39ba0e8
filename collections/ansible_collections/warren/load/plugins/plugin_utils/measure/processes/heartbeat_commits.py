# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Count the Raft commits while workers report containers that do not change."""

from __future__ import annotations

import bisect
import math
import typing as t

from ....module_utils.api.schema import METHODS
from ....module_utils.api.timers import HEARTBEAT
from ....module_utils.node.sampler import counters
from ....module_utils.records.measurement import count_at, counts_at, lookup, rows_at, text_at, tree_at, value_at
from ....module_utils.records.step import StepRecord
from .process_figures import worker_rows

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from ...results.model import Measurements

STEADY_PHASES = ("latency", "hold")
COMMITS_PER_CONTAINER = 6  # at most: its creation, its states, the mark for shutdown, and its removal
SCRAPE_JITTER = 0.5  # seconds


def while_steady(
    steps: Iterable[tuple[str, StepRecord]],
    measurements: Measurements,
    resources: Measurements,
) -> Measurements:
    """Return the counts for the first step that held the load steady for a heartbeat or more, or {}.

    ``steps`` has each step's phase and record, in order. ``resources`` must have its counters.

    ``reports`` is how often a container was reported unchanged, and ``commits`` what the leader committed meanwhile.
    Our writes and the nodes' own records explain about ``others`` of those, and at most ``others_most``.
    """
    await_step: Measurements = {}
    for phase, record in steps:
        if phase not in STEADY_PHASES:
            await_step = tree_at(record, "measurements") if phase == "await" else {}
        elif lookup(record, "measurements.churn"):
            continue  # its purges make commits, and keep hollow workers from reporting
        elif await_step.get("settled") and (leader_counts := _leader_commits(record, resources)):
            commits, seconds = leader_counts
            periods = seconds * (value_at(measurements, "hollow.clock_factor") or 1.0) / HEARTBEAT
            containers, nodes = (count_at(await_step, name) or 0 for name in ("running", "nodes_ready"))
            if reports := containers * math.floor(periods + SCRAPE_JITTER / HEARTBEAT):
                other_commits = _write_count(record) + round(nodes * periods)
                margin = nodes + COMMITS_PER_CONTAINER * _new_containers(record, measurements)
                return {
                    "containers": containers,
                    "reports": reports,
                    "commits": commits,
                    "others": other_commits,
                    "others_most": other_commits + margin,
                }
    return {}


def failed_heartbeat_share(measurements: Measurements) -> float:
    """Return the share of the heartbeats that failed. Real workers log only those, so their total is an estimate."""
    real_failures = [
        count_at(row, "log.heartbeats_failed") or 0 for row in worker_rows(tree_at(measurements, "resources"))
    ]
    seconds = max((value_at(row, "duration") or 0.0 for row in rows_at(measurements, "resources.sampler")), default=0.0)
    failed = sum(real_failures) + (count_at(measurements, "hollow.heartbeats.failed") or 0)
    sent = len(real_failures) * seconds / HEARTBEAT + (count_at(measurements, "hollow.heartbeats.sent") or 0)
    return failed / max(sent, failed, 1)


def commits_at(series: Sequence[tuple[float, float]], scrape_time: float) -> float:
    """Return the count of commits at a scrape. The series has a point only where the count changed."""
    return series[max(0, bisect.bisect(series, (scrape_time + SCRAPE_JITTER, 0.0)) - 1)][1]


def _leader_commits(record: StepRecord, resources: Measurements) -> tuple[int, float] | None:
    """Return the commits and the seconds between the first and the last scrape of the leader during a step."""
    began, ended = (value_at(record, f"measurements.{name}") or 0.0 for name in ("started", "ended"))
    for row in rows_at(resources, "managers"):
        # The commits are recorded only when they change, but the allocations at every scrape.
        commits, scrapes = (counters.decode(text_at(row, f"counters.{name}")) for name in ("commits", "allocated"))
        if len(commits) != 1 or len(commits[0]) < 2 or lookup(row, "metrics.warren_raft_is_leader.end") == 0:
            continue
        times = [at for series in (*commits, *scrapes) for at, _value in series if began <= at <= ended]
        if times:
            first, last = (commits_at(commits[0], at) for at in (min(times), max(times)))
            return int(last - first), max(times) - min(times)
    return None


def _write_count(record: StepRecord) -> int:
    return sum(_call_count(record, name) for name, method in METHODS.items() if method.write)


def _call_count(record: StepRecord, method: str) -> int:
    return sum(sum(counts_at(record, f"rpcs.{method}.{key}").values()) for key in ("answered", "failed"))


def _new_containers(record: StepRecord, measurements: Measurements) -> int:
    """Return how many containers may have been created during a step: those of probe services, and replacements."""
    replacements = count_at(measurements, "failing.ended", "invariants.containers_changed") or 0
    return _call_count(record, "CreateService") + replacements
