# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Attach the side effects, which only the final checks can count, to each step that changed services."""

from __future__ import annotations

from collections.abc import Iterable

from ....module_utils.records.measurement import count_at, tree_at
from ....module_utils.records.step import StepRecord
from ...results.model import Measurements

KEY = "side_effects"


def with_side_effects(measurements: Measurements, records: Iterable[StepRecord]) -> Measurements:
    """Return the measurements with each step's side effects. The run's are those of the step that harmed most."""
    by_step: dict[str, Measurements] = {}
    for record in records:
        unreadable = tree_at(record, "measurements.invariants").get("unreadable")
        incomplete_marker = (
            {"complete": False, "coverage": "unreadable records in the run's journal"} if unreadable else {}
        )
        for key, effects in tree_at(record, f"measurements.{KEY}").items():
            harmed = {"value": count_at(effects, "harmed"), "unit": "services", **incomplete_marker}
            by_step[key] = tree_at(effects) | {"harmed": harmed}
    if not by_step:
        return measurements
    worst = max(by_step.values(), key=lambda effects: count_at(effects, "harmed") or 0)
    steps = {
        key: tree_at(step) | {KEY: by_step[key]} if key in by_step else step
        for key, step in tree_at(measurements, "steps").items()
    }
    return measurements | {KEY: worst} | ({"steps": steps} if steps else {})


def of_steps(measurements: Measurements) -> dict[str, Measurements]:
    """Return the side effects by the key of their step. The key is "" if the run has only one such step."""
    steps = {key: effects for key, step in tree_at(measurements, "steps").items() if (effects := tree_at(step, KEY))}
    return steps or {"": tree_at(measurements, KEY)}
