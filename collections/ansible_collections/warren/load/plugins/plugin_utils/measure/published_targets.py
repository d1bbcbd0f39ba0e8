# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute the metrics for performance targets that Warren publishes outside its load testing guide."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping, Sequence

from ...module_utils.records.figures import Figure
from ...module_utils.records.measurement import require, text_at
from ...module_utils.records.measurements.calls import ThroughputResult
from ...module_utils.records.measurements.processes import MetricRange, ProcessRow
from ...module_utils.records.measurements.resources import Published
from ...module_utils.records.measurements.services import AwaitResult
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.record import ABSENT
from ...module_utils.records.shapes import load
from ...module_utils.text.units import pluralize

_RAFT_APPLY, _RECONCILIATION = "warren_raft_apply_duration_seconds", "warren_reconciliation_duration_seconds"


def published_target_metrics(measurements: Measurements) -> Published:
    """Return the metrics to compare with Warren's published targets. Those that the run did not measure are omitted."""
    resources, managers = measurements.resources, measurements.resources.managers
    steps = [load(ThroughputResult, step) for step in measurements.steps.values() if text_at(step, "limit.of")]
    rates = [_request_rate(search) for search in (measurements.throughput, *steps)]
    return Published(
        busiest_worker=_busiest_worker_share(measurements.await_) or ABSENT,
        request_rate=min(filter(None, rates), key=require, default=ABSENT),
        manager_cpu=_highest_cpu_use(managers, resources.manager_rss_max) or ABSENT,
        worker_cpu=_highest_cpu_use(resources.workers, resources.worker_rss_max) or ABSENT,
        raft_apply_p99=_slowest_p99(managers, _RAFT_APPLY, "log entry", "log entries") or ABSENT,
        reconciliation_p99=_slowest_p99(managers, _RECONCILIATION, "cycle", "cycles") or ABSENT,
    )


def _busiest_worker_share(await_step: AwaitResult) -> Figure | None:
    """Return the percentage of the run's containers that were placed on the worker with the most containers."""
    counts = list(await_step.placement.values())
    if not counts:
        return None
    workers = max(len(counts), await_step.nodes_ready or 0)
    share = Figure(value=100 * max(counts) / sum(counts), unit="%", coverage=pluralize(workers, "worker"))
    if workers < 2:
        share.unjudged = "the cluster has one worker"
    return share


def _request_rate(throughput: ThroughputResult) -> Figure | None:
    """Return the highest rate of successful responses, marked as a lower bound unless the server was the bottleneck."""
    rate, bottleneck = throughput.highest_rate, throughput.limit.of
    if rate.value is None:
        return None
    if bottleneck in ("server", "streams"):
        return rate | Figure()
    return rate | Figure(at_least=True, high=None, coverage=f"limited by the {bottleneck}")


def _highest_cpu_use(processes: Sequence[ProcessRow], rss_peak: Figure) -> Figure | None:
    """Return the mean CPU use of the busiest process, marked incomplete unless every process was sampled."""
    shares = [row.cpu_share.value for row in processes if row.cpu_share.value is not None]
    if not shares:
        return None
    complete = len(shares) == len(processes) and rss_peak.complete is not False
    coverage = "of one core" if complete else "of one core; not every process was sampled"
    return Figure(value=max(shares), unit="%", coverage=coverage, complete=complete)


def _slowest_p99(managers: Sequence[ProcessRow], metric: str, *noun: str) -> Figure | None:
    """Return the highest p99 over all managers, estimated from their Prometheus histograms during the run."""
    estimates = [p99 for row in managers if (p99 := _p99(row.metrics, metric, *noun))]
    return max(estimates, key=require, default=None)


def _p99(metrics: Mapping[str, MetricRange], metric: str, *noun: str) -> Figure | None:
    """Estimate the p99 of a histogram by interpolating within its bucket, as Prometheus does.

    The bucket's edges are returned as ``low`` and ``high``. The last bucket has no upper edge, so a p99 that falls into
    it is only a lower bound.
    """
    series = {name: values for name, values in metrics.items() if name.startswith(f"{metric}_")}
    if any(values.end < values.max for values in series.values()):
        return None  # the process restarted, which reset its counters
    increases = {name: values.end - values.start for name, values in series.items()}
    pattern = re.compile(rf'{metric}_bucket\{{le="(\+Inf|\d+(?:\.\d*)?(?:e[+-]?\d+)?)"\}}')
    buckets = sorted(
        (float(match[1]), count) for name, count in increases.items() if (match := pattern.fullmatch(name))
    )
    if not buckets or buckets[-1][0] != math.inf or buckets[-1][1] <= 0:
        return None
    total = buckets[-1][1]
    rank, low, count_below = math.ceil(0.99 * total), 0.0, 0.0
    labels = Figure(unit="s", coverage=pluralize(int(total), *noun))
    for high, count in buckets[:-1]:
        if count >= rank:
            value = low + (high - low) * (rank - count_below - 0.5) / (count - count_below)
            return labels | Figure(value=value, low=low, high=high)
        low, count_below = high, count
    # If the p99 is the largest sample, it is at least the mean of the samples in the last bucket.
    if rank == total:
        low = max(low, (increases.get(f"{metric}_sum", 0.0) - low * count_below) / (total - count_below))
    return labels | Figure(value=low, low=low, high=None, at_least=True)
