# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Count the Raft commits while workers report containers that do not change."""

from __future__ import annotations

import bisect
import math
from collections.abc import Iterable, Sequence

from ....module_utils.api.schema import METHODS
from ....module_utils.api.timers import HEARTBEAT
from ....module_utils.node.sampler import counters
from ....module_utils.records.measurements.calls import LatencyResult
from ....module_utils.records.measurements.checks import HeartbeatCommits
from ....module_utils.records.measurements.resources import Resources
from ....module_utils.records.measurements.services import AwaitResult, HoldResult
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord
from .process_figures import worker_rows

STEADY_PHASES = ("latency", "hold")
COMMITS_PER_CONTAINER = 6  # at most: its creation, its states, the mark for shutdown, and its removal
SCRAPE_JITTER = 0.5  # seconds


def while_steady(
    steps: Iterable[tuple[str, StepRecord]], measurements: Measurements, resources: Resources
) -> HeartbeatCommits:
    """Return the counts for the first step that held the load steady for a heartbeat or more. It is empty if none did.

    ``steps`` has each step's phase and record, in order. ``resources`` must have its counters.

    ``reports`` is how often a container was reported unchanged, and ``commits`` what the leader committed meanwhile.
    Our writes and the nodes' own records explain about ``others`` of those, and at most ``others_most``.
    """
    await_step = AwaitResult()
    for phase, record in steps:
        if phase not in STEADY_PHASES:
            await_step = load(AwaitResult, record.measurements or {}) if phase == "await" else AwaitResult()
            continue
        kind: type[HoldResult | LatencyResult] = HoldResult if phase == "hold" else LatencyResult
        step = load(kind, record.measurements or {})
        if isinstance(step, HoldResult) and step.churn:
            continue  # its purges make commits, and keep hollow workers from reporting
        containers, nodes = await_step.running, await_step.nodes_ready
        if not (await_step.settled and containers and nodes and step.started is not None and step.ended is not None):
            continue
        if leader_counts := _leader_commits(step.started, step.ended, resources):
            commits, seconds = leader_counts
            periods = seconds * (measurements.hollow.clock_factor or 1.0) / HEARTBEAT
            if reports := containers * math.floor(periods + SCRAPE_JITTER / HEARTBEAT):
                other_commits = _write_count(record) + round(nodes * periods)
                margin = nodes + COMMITS_PER_CONTAINER * _new_containers(record, measurements)
                return HeartbeatCommits(
                    containers=containers,
                    reports=reports,
                    commits=commits,
                    others=other_commits,
                    others_most=other_commits + margin,
                )
    return HeartbeatCommits()


def failed_heartbeat_share(measurements: Measurements) -> float:
    """Return the share of the heartbeats that failed. Real workers log only those, so their total is an estimate."""
    real_failures = [row.log.heartbeats_failed or 0 for row in worker_rows(measurements.resources)]
    seconds = max((row.duration.value or 0.0 for row in measurements.resources.sampler), default=0.0)
    failed = sum(real_failures) + measurements.hollow.heartbeats.get("failed", 0)
    sent = len(real_failures) * seconds / HEARTBEAT + measurements.hollow.heartbeats.get("sent", 0)
    return failed / max(sent, failed, 1)


def commits_at(series: Sequence[tuple[float, float]], scrape_time: float) -> float:
    """Return the count of commits at a scrape. The series has a point only where the count changed."""
    return series[max(0, bisect.bisect(series, (scrape_time + SCRAPE_JITTER, 0.0)) - 1)][1]


def _leader_commits(began: float, ended: float, resources: Resources) -> tuple[int, float] | None:
    """Return the commits and the seconds between the first and the last scrape of the leader during a step."""
    for row in resources.managers:
        # The commits are recorded only when they change, but the allocations at every scrape.
        commits, scrapes = counters.decode(row.counters.commits), counters.decode(row.counters.allocated)
        is_leader = row.metrics.get("warren_raft_is_leader")
        if len(commits) != 1 or len(commits[0]) < 2 or (is_leader and is_leader.end == 0):
            continue
        times = [at for series in (*commits, *scrapes) for at, _value in series if began <= at <= ended]
        if times:
            first, last = (commits_at(commits[0], at) for at in (min(times), max(times)))
            return int(last - first), max(times) - min(times)
    return None


def _write_count(record: StepRecord) -> int:
    return sum(_call_count(record, name) for name, method in METHODS.items() if method.write)


def _call_count(record: StepRecord, method: str) -> int:
    counts = record.rpcs.get(method)
    return sum(counts.answered.values()) + sum(counts.failed.values()) if counts else 0


def _new_containers(record: StepRecord, measurements: Measurements) -> int:
    """Return how many containers may have been created during a step: those of probe services, and replacements."""
    replacements = (measurements.failing.ended or 0) + (measurements.invariants.containers_changed.value or 0)
    return _call_count(record, "CreateService") + int(replacements)
