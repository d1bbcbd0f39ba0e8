# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and describe the resize and rolling update steps of a run."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping

from ....module_utils.records.measurement import read
from ....module_utils.records.measurements.rollouts import RollingUpdateResult, RolloutResult
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.shapes import load
from ....module_utils.text.units import number, pluralize


def rollouts(measurements: Measurements) -> dict[str, RolloutResult]:
    """Return the measurements of each rollout step by its key, in the order in which the steps ran."""
    steps = {key: _as_rollout(step) for key, step in measurements.steps.items() if _is_rollout(step)}
    start_times = {step.started for step in steps.values()}
    phases = {"scale": measurements.scale, "rolling_update": measurements.rolling_update}
    others = {name: last for name, last in phases.items() if _is_rollout(last) and last.started not in start_times}
    return dict(sorted((others | steps).items(), key=lambda item: item[1].started or math.inf))


def _is_rollout(step: Mapping[str, object]) -> bool:
    """A user's own tasks can report ``fewest_available`` too, but never with a ``low`` bound."""
    fewest = step.get("fewest_available")
    return isinstance(fewest, dict) and fewest.get("low") is not None and "causes" in step


def _as_rollout(step: Mapping[str, object]) -> RolloutResult:
    return load(RollingUpdateResult if "images" in step else RolloutResult, step)


def rollout_facts(measurements: Measurements) -> Iterator[tuple[str, str]]:
    """Yield the report's lines about rollouts, as (name, text)."""
    for key, rollout in rollouts(measurements).items():
        change = f"{rollout.before} to {rollout.desired} replicas"
        if isinstance(rollout, RollingUpdateResult):
            change = f"{rollout.updated} of {rollout.desired} replicas replaced"
        took, unfinished = f"{read(rollout.time)}s", rollout.unconverged
        outcome = f", {pluralize(unfinished, 'service')} unfinished after {took}" if unfinished else f" in {took}"
        yield key, f"{change}{outcome}, to within {read(rollout.resolution)}s"
        fewest = rollout.fewest_available
        text = f"{read(fewest)} of a service"
        if fewest.value is not None and fewest.low is not None and fewest.low < fewest.value:
            text += f" (between polls, at least {number(fewest.low)})"
        yield "  Fewest Replicas Available", text
        if services_down := rollout.services_down.value:
            longest = read(rollout.downtime)
            yield "  Downtime", f"{number(services_down)} of {rollout.services} services, the longest {longest}s"
