# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Attach the side effects, which only the final checks can count, to each step that changed services."""

from __future__ import annotations

from collections.abc import Iterable

from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.checks import JudgedSideEffects
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.record import ABSENT
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord
from .final_checks import UNREADABLE, checks_in

KEY = "side_effects"


def with_side_effects(measurements: Measurements, records: Iterable[StepRecord]) -> Measurements:
    """Return the measurements with each step's side effects. The run's are those of the step that harmed most."""
    by_step: dict[str, JudgedSideEffects] = {}
    for result in checks_in(records):
        gap = Figure(complete=False, coverage=UNREADABLE) if result.invariants.unreadable else Figure()
        for key, effects in result.side_effects.items():
            by_step[key] = load(JudgedSideEffects, effects)
            by_step[key].harmed = Figure(value=effects.harmed, unit="services") | gap
    if not by_step:
        return measurements
    worst = max(by_step.values(), key=lambda effects: effects.harmed.value or 0)
    steps = {key: step | {KEY: by_step[key]} if key in by_step else step for key, step in measurements.steps.items()}
    return measurements | Measurements(side_effects=worst, steps=steps or ABSENT)


def of_steps(measurements: Measurements) -> dict[str, JudgedSideEffects]:
    """Return the side effects by the key of their step. The key is "" if the run has only one such step."""
    found = {key: step.get(KEY) for key, step in measurements.steps.items()}
    steps = {key: load(JudgedSideEffects, effects) for key, effects in found.items() if isinstance(effects, dict)}
    return steps or {"": measurements.side_effects}
