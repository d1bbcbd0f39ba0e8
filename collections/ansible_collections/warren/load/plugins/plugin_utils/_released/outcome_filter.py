# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The `outcome` filter, which combines the module results of a run's phases in the same way as a built-in scenario."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.plugin_utils._phases.folding import Observations
from ansible_collections.warren.load.plugins.plugin_utils._run.fold import STAGES_BEFORE_STEPS as BEFORE
from ansible_collections.warren.load.plugins.plugin_utils._run.fold import fold
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Outcome, Record
from ansible_collections.warren.load.plugins.plugin_utils.scenario.expansion import built_in_steps

__all__ = ["BEFORE", "Told", "outcome"]

Told = t.Mapping[str, object]


def outcome(
    results: t.Mapping[str, Told],
    scenario: str = "load",
    broken: t.Mapping[str, str] | None = None,
    resources: Told | None = None,
    hollow: Told | None = None,
) -> Outcome:
    """Combine the module results, keyed by phase, into ``{measurements, audit, phases, problems}``. See outcome.yml."""
    steps = built_in_steps(scenario)
    records = t.cast(dict[str, Record], {name: dict(result) for name, result in results.items()})
    folded = fold(
        steps,
        records,
        broken or {},
        Observations(resources=dict(resources or {}), hollow=dict(hollow or {})),
    )
    for name, result in records.items():  # add the phases that are not part of the scenario
        if "measurements" in result and name not in folded["measurements"]:
            folded["measurements"][name] = result["measurements"]
            folded["audit"] |= result.get("audit") or {}
            folded["problems"] += result.get("problems") or []
    return folded
