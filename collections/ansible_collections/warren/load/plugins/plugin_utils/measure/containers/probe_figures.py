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
from collections.abc import Iterable, Mapping

from ....module_utils.generator.phases.await_report import add_tick_interval
from ....module_utils.records.figures import Figure, Spread
from ....module_utils.records.measurements.calls import ProbeServices
from ....module_utils.records.measurements.services import AwaitResult, CreateResult
from ....module_utils.records.record import ABSENT
from ....module_utils.records.shapes import load
from ....module_utils.stats.summaries import number
from ..rounds import duration_sort_key, with_caveats


def probe_metrics(steps: Iterable[Mapping[str, object]]) -> list[ProbeServices]:
    """Return the probe services' metrics from each step, of any phase, that created probe services."""
    planned = (part if isinstance(part := step.get("planned"), dict) else step for step in steps)
    stored = (step.get("probes") for step in planned)
    probes_by_step = (load(ProbeServices, probes) for probes in stored if isinstance(probes, dict) and "sent" in probes)
    return [probes for probes in probes_by_step if probes.sent]


def with_overall_rates(create: CreateResult, probes_by_step: list[ProbeServices]) -> CreateResult:
    """Return the create step's measurements with the ``overall_*`` rates added.

    The overall rate is the main load's create rate or the probe services' create rate, whichever is lower.
    """
    if not create.rate:  # the run was killed during the creates
        return create
    # Probe services are created one at a time, so multiply their rate by the load's number of concurrent senders.
    senders = min(create.concurrency or 1, create.services or 1)
    slowest = min(probes_by_step, key=lambda probes: duration_sort_key(probes.create_rate))
    rate, server_rate = _multiplied(slowest.create_rate, senders), _multiplied(slowest.server_create_rate, senders)
    rate.coverage = "probe services"
    if create.rate.value is None or rate.value is None or create.rate.value <= rate.value:
        rate, server_rate = create.rate, create.server_rate or create.rate
    failed = sum(probes.failed or 0 for probes in probes_by_step)
    return create | CreateResult(overall_rate=rate, overall_server_rate=server_rate, probes_failed=failed)


def _multiplied(rate: Figure, factor: int) -> Figure:
    value, low, high = (None if figure is None else figure * factor for figure in (rate.value, rate.low, rate.high))
    return number(value, rate.unit, rate.n or 0, low, high)


def with_overall_latency(
    waited: AwaitResult, probes_by_step: list[ProbeServices], *, with_burst: bool = False
) -> AwaitResult:
    """Return the await step's measurements with ``overall_scheduling_latency`` added.

    This is normally the scheduling latency of the probe services, which are created one at a time. The main load's
    latency includes the backlog from its burst of creates, which grows with the scale. It is therefore considered only
    if ``with_burst`` is true, or if some of the main load's containers were never placed.
    """
    load_latency = copy.deepcopy(waited.scheduling_latency)
    period = max(filter(None, (probes.scheduler_period.value for probes in probes_by_step)), default=None)
    latencies = [probes.scheduling_latency for probes in probes_by_step]
    # The scheduler's period determines the width of a scheduling latency's confidence interval.
    # If the scheduler's period was not measured, the longest scheduling latency of a probe service approximates it.
    longest = max(latency.max.value or 0.0 for latency in latencies)
    for figure in load_latency.statistics.values():
        coverage = figure.coverage
        add_tick_interval(figure, 1 if figure.effective is None else figure.effective, period or longest)
        if coverage and (not period or figure.complete is False):
            figure.coverage = coverage
    if with_burst or waited.unscheduled or all(latency.max.value is None for latency in latencies):
        latencies.insert(0, load_latency)
    # Record the scheduler's period, because up to that much of a latency is timer wait rather than CPU wait.
    timers = Figure(timers=period or ABSENT)
    overall = {
        name: _worst([latency.statistics.get(name, Figure()) for latency in latencies]) | timers
        for name in load_latency.statistics
    }
    return waited | AwaitResult(scheduling_latency=load_latency, overall_scheduling_latency=Spread(**overall))


def _worst(figures: list[Figure]) -> Figure:
    """Return the largest of the measured values, marked as incomplete if any of them is incomplete."""
    return with_caveats(max(figures, key=duration_sort_key), figures)
