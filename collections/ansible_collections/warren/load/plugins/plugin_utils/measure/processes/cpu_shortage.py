# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the CPU shortage of each phase that did not finish during one."""

from __future__ import annotations

import math
from collections.abc import Mapping

from ....module_utils.api.timers import NODE_DOWN_AFTER
from ....module_utils.records.measurement import require, rows_at, text_at, tree_at
from ....module_utils.records.measurements.processes import ProcessRow
from ....module_utils.records.measurements.resources import Resources, SmallHost
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.shapes import load
from ....module_utils.stats.starvation import describe_wait, is_starved
from ....module_utils.text.units import pluralize
from . import cpu_waits

# If the run itself used this percentage of the saturated CPUs, an idle host would not help. Ansible uses some more.
MIN_OWN_CPU = 70.0


def delay(manager: ProcessRow) -> float:
    """Return the ms per second for which other programs and the hypervisor kept a manager from a CPU."""
    return (manager.disturbed.value or 0.0) + (manager.stolen.value or 0.0)


def most_delayed(resources: Resources) -> ProcessRow:
    return max(resources.managers, key=delay, default=ProcessRow())


def small_host(resources: Resources) -> SmallHost:
    """Return the host of the manager that waited most, if the run itself used up its CPUs. Otherwise it is empty."""
    manager = most_delayed(resources)
    if (manager.stolen.value or 0.0) > (manager.disturbed.value or 0.0):
        return SmallHost()
    machines = {row.machine for row in resources.sampler if row.machine and row.host == manager.host}
    share = sum((row.own_cpu or 0.0 for row in resources.sampler if row.machine in machines), 0.0)
    return SmallHost(host=manager.host, own_cpu=min(100.0, share)) if share >= MIN_OWN_CPU else SmallHost()


def mark_cpu_shortages(
    measurements: Measurements, resources: Resources, uncertainties: Mapping[str, float]
) -> Measurements:
    """Return a copy of the measurements in which phases and steps that lacked CPU have the key ``cpu_shortage``.

    ``uncertainties`` are those of the hosts' clocks. Any phase or step may say that it did not finish, also a user's,
    so they are read by their keys.
    """
    waits = cpu_waits.process_waits([*resources.managers, *resources.others], uncertainties)

    def mark(phase: object, measured_by: object) -> object:
        shortage = _shortage_evidence(tree_at(measured_by), waits)
        return {**tree_at(phase), "cpu_shortage": shortage} if shortage else phase

    def mark_loss(parent: dict[str, object], recovery: object) -> dict[str, object]:
        return {**parent, "loss": mark(parent["loss"], recovery)} if "loss" in parent else parent

    marked = mark_loss({name: mark(phase, phase) for name, phase in measurements.items()}, measurements.recovery)
    if steps := measurements.steps:
        marked["steps"] = {
            key: mark_loss(tree_at(mark(step, step)), steps.get(text_at(step, "recovery_step"), measurements.recovery))
            for key, step in steps.items()
        }
    return load(Measurements, marked)


def shortages_by_phase(measurements: Measurements) -> dict[str, str]:
    """Return the evidence of a CPU shortage for each phase or step that has any, keyed by its name.

    The evidence is the text that mark_cpu_shortages() stored under ``cpu_shortage``.
    """
    phases = {**measurements, **measurements.steps}
    return {
        name: str(phase["cpu_shortage"])
        for name, phase in phases.items()
        if isinstance(phase, Mapping) and phase.get("cpu_shortage")
    }


def _unfinished_phase_span(phase: Mapping[str, object]) -> cpu_waits.Span | None:
    """Return the (start, end) of a phase that left work unfinished, an unending write outage, or hung calls."""
    if waited := tree_at(phase, "waited"):
        return require(waited, "start"), require(waited, "end")
    start, end, duration = phase.get("started", phase.get("first_delete")), phase.get("ended"), phase.get("duration")
    for outage in rows_at(phase, "writes.outages"):
        if outage["end"] is None:
            return require(outage, "start"), require(phase, "ended")
    has_leftovers = any(map(phase.get, ("unconverged", "services_left", "containers_left")))
    is_unfinished = phase.get("settled") is False or has_leftovers
    if not (is_unfinished and isinstance(duration, (int, float))):
        return None
    if isinstance(end, (int, float)):
        return end - duration, end
    return (start, start + duration) if isinstance(start, (int, float)) else None


def _shortage_evidence(phase: Mapping[str, object], waits: Mapping[str, cpu_waits.Waits]) -> str:
    """Describe the CPU shortage during a phase that left work unfinished, or return "" if there was none."""
    was_late = bool(phase.get("missed_deadlines"))  # the hollow workers' statistics cover the whole run
    window = (0.0, math.inf) if was_late else _unfinished_phase_span(phase)
    if window is None:
        return ""
    # A brief CPU shortage can take workers down permanently, even if the host is idle afterwards.
    # If workers were late or lost, use the worst period of CPU waits instead of the mean over the phase.
    uses_worst = was_late or phase.get("nodes_ready") == 0
    shares = {
        name: series.max_wait_fraction(window[1], NODE_DOWN_AFTER) if uses_worst else series.mean(window)
        for name, series in waits.items()
    }
    starved_shares = {name: share for name, share in shares.items() if share and is_starved(share, unfinished=True)}
    if not starved_shares:
        return ""
    name = max(starved_shares, key=starved_shares.__getitem__)
    effect = "the workers' calls timed out" if was_late else "in the end no worker was ready"
    period_text = f"for {NODE_DOWN_AFTER:g} s, and {effect}" if uses_worst else "during that phase"
    count_note = (
        f" ({pluralize(len(starved_shares), 'process', 'processes')} starved)" if len(starved_shares) > 1 else ""
    )
    wait_text = describe_wait(name, starved_shares[name])
    return f"the hosts had too little CPU{count_note}: {wait_text} {period_text}"
