# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combine the metrics of the main load with those of the probe services.

Probe services are extra services that time the scheduler. For each metric, the worse of the two values is checked
against the limit. The samples are not pooled, because the main load's thousands of containers would outweigh the few
probe services.
"""

from __future__ import annotations

import copy
import typing as t
from collections.abc import Iterable

from ....module_utils.generator.phases.await_report import add_tick_intervals
from ....module_utils.records.figures import Spread
from ....module_utils.records.measurement import count_at, read, require, text_at, tree_at, value_at
from ....module_utils.stats.summaries import number
from ...results.model import Measurements
from ..rounds import duration_sort_key, with_caveats


def probe_metrics(steps: Iterable[Measurements]) -> list[Measurements]:
    """Return the probe services' metrics from each step that created probe services."""
    probes_by_step = (tree_at(step, "planned.probes") or tree_at(step, "probes") for step in steps)
    return [probes for probes in probes_by_step if probes.get("sent")]


def with_overall_rates(create: Measurements, probes_by_step: list[Measurements]) -> Measurements:
    """Return the create step's measurements with the ``overall_*`` rates added.

    The overall rate is the main load's create rate or the probe services' create rate, whichever is lower.
    """
    if "rate" not in create:  # the run was killed during the creates
        return create
    # Probe services are created one at a time, so multiply their rate by the load's number of concurrent senders.
    senders = min(count_at(create, "concurrency") or 1, count_at(create, "services") or 1)
    slowest = min(probes_by_step, key=lambda probes: duration_sort_key(probes["create_rate"]))
    rate, server_rate = (_multiplied(tree_at(slowest, key), senders) for key in ("create_rate", "server_create_rate"))
    rate["coverage"] = "probe services"
    load_rate = read(create, "rate")
    if not load_rate or load_rate.value <= require(rate):
        rate, server_rate = tree_at(create, "rate"), tree_at(create, "server_rate") or tree_at(create, "rate")
    failed = sum(int(require(probes, "failed")) for probes in probes_by_step)
    return create | {"overall_rate": rate, "overall_server_rate": server_rate, "probes_failed": failed}


def _multiplied(rate: Measurements, factor: int) -> Measurements:
    value, low, high = (
        figure.value * factor if (figure := read(rate, key)) else None for key in ("value", "low", "high")
    )
    return dict(number(value, text_at(rate, "unit"), int(require(rate, "n")), low, high))


def with_overall_latency(
    await_step: Measurements, probes_by_step: list[Measurements], *, with_burst: bool = False
) -> Measurements:
    """Return the await step's measurements with ``overall_scheduling_latency`` added.

    This is normally the scheduling latency of the probe services, which are created one at a time. The main load's
    latency includes the backlog from its burst of creates, which grows with the scale. It is therefore considered only
    if ``with_burst`` is true, or if some of the main load's containers were never placed.
    """
    load_latency = t.cast(Spread, copy.deepcopy(await_step["scheduling_latency"]))
    period = max(filter(None, (value_at(probes, "scheduler_period") for probes in probes_by_step)), default=None)
    # The scheduler's period determines the width of a scheduling latency's confidence interval.
    # If the scheduler's period was not measured, the longest scheduling latency of a probe service approximates it.
    longest = max(value_at(probes, "scheduling_latency.max") or 0.0 for probes in probes_by_step)
    for figure in load_latency.values():
        coverage = figure.get("coverage")
        add_tick_intervals({"": figure}, figure.get("effective", 1), period or longest)
        if coverage is not None and (not period or figure.get("complete") is False):
            figure["coverage"] = coverage
    latencies = [tree_at(probes, "scheduling_latency") for probes in probes_by_step]
    if (
        with_burst
        or count_at(await_step, "unscheduled")
        or all(value_at(latency, "max") is None for latency in latencies)
    ):
        latencies.insert(0, {name: dict(figure) for name, figure in load_latency.items()})
    overall = {name: _worst([tree_at(latency, name) for latency in latencies]) for name in load_latency}
    # Record the scheduler's period, because up to that much of a latency is timer wait rather than CPU wait.
    if period:
        overall = {name: figure | {"timers": period} for name, figure in overall.items()}
    return await_step | {"scheduling_latency": load_latency, "overall_scheduling_latency": overall}


def _worst(figures: list[Measurements]) -> Measurements:
    """Return the largest of the measured values, marked as incomplete if any of them is incomplete."""
    return with_caveats(max(figures, key=duration_sort_key), figures)
