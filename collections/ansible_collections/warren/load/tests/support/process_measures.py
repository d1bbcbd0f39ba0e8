# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The functions that measure processes, for tests that write their input as JSON."""

from __future__ import annotations

import itertools

from ansible_collections.warren.load.plugins.module_utils.records.measurements.calls import LatencyResult
from ansible_collections.warren.load.plugins.module_utils.records.measurements.processes import ProcessRow
from ansible_collections.warren.load.plugins.module_utils.records.measurements.resources import Resources
from ansible_collections.warren.load.plugins.module_utils.records.measurements.services import SettleResult
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.sampling import Footprint, SamplerResult
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.records.step import StepRecord
from ansible_collections.warren.load.plugins.plugin_utils.measure import log_errors, published_targets
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes import (
    cost,
    cpu_shortage,
    cpu_waits,
    heartbeat_commits,
    kept,
    process_figures,
    waste,
)
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes import leaks as leak_figures
from ansible_collections.warren.load.plugins.plugin_utils.run.end import peaks


def _loading(function, *kinds):
    """Return ``function``, with its first arguments loaded as ``kinds``."""

    def call(*arguments, **options):
        return function(*itertools.chain(map(load, kinds, arguments, strict=False), arguments[len(kinds) :]), **options)

    return call


annotate_peaks = _loading(peaks.annotate_peaks, Resources, Measurements)
attributed = _loading(log_errors.attributed, Measurements)
cost_per_call = _loading(cost.cost_per_call, list[LatencyResult], list[ProcessRow])
costs = _loading(waste.costs, Resources)
disturbance = _loading(process_figures.disturbance, Resources)
find_waste = _loading(waste.find_waste, Resources, Measurements)
kept_metrics = _loading(kept.kept_metrics, Measurements)
leaks = _loading(leak_figures.leaks, list[SettleResult], list[list[Footprint]])
manager_waits = _loading(cpu_waits.manager_waits, Resources)
mark_cpu_shortages = _loading(cpu_shortage.mark_cpu_shortages, Measurements, Resources)
merge_sampler_results = _loading(process_figures.merge_sampler_results, list[SamplerResult])
published_target_metrics = _loading(published_targets.published_target_metrics, Measurements)
with_starved_fractions = _loading(cpu_waits.with_starved_fractions, Measurements)


def while_steady(steps, measurements, resources):
    records = [(phase, load(StepRecord, record)) for phase, record in steps]
    return heartbeat_commits.while_steady(records, load(Measurements, measurements), load(Resources, resources))
