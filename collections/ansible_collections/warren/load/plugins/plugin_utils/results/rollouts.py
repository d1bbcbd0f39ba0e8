# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scale and rolling update steps of a run, for reports and findings. PRIVATE to the collection."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Mapping

from ansible_collections.warren.load.plugins.module_utils.units import many, number

Data = Mapping[str, t.Any]


def rollouts(measurements: Data) -> dict[str, Data]:
    """The measurements of each such step, by its key, in the order in which they ran."""
    steps = {key: one for key, one in (measurements.get("steps") or {}).items() if _is_rollout(one)}
    phases = {name: measurements[name] for name in ("scale", "rolling_update") if _is_rollout(measurements.get(name))}
    found = {name: one for name, one in phases.items() if one not in steps.values()} | steps
    return dict(sorted(found.items(), key=lambda item: item[1]["started"]))


def facts(measurements: Data) -> Iterator[tuple[str, str]]:
    """Lines for the report, as (name, text)."""
    for key, one in rollouts(measurements).items():
        change = f"{one['before']} to {one['desired']} replicas"
        if "images" in one:
            change = f"{one['updated']} of {one['desired']} replicas replaced"
        took = f"{number(one['time']['value'])}s"
        end = (
            f", {many(one['unconverged'], 'service')} unfinished after {took}" if one["unconverged"] else f" in {took}"
        )
        yield key, f"{change}{end}, to within {number(one['resolution']['value'])}s"
        fewest = one["fewest_available"]
        text = f"{number(fewest['value'])} of a service"
        if fewest["low"] < fewest["value"]:
            text += f" (between polls, at least {number(fewest['low'])})"
        yield "  Fewest Replicas Available", text
        if down := one["services_down"]["value"]:
            yield (
                "  Downtime",
                f"{number(down)} of {one['services']} services, the longest {number(one['downtime']['value'])}s",
            )


def _is_rollout(found: t.Any) -> bool:
    """A step with the user's tasks may have the same names, but its numbers have no bounds."""
    fewest = found.get("fewest_available") if isinstance(found, Mapping) else None
    return isinstance(fewest, Mapping) and fewest.get("low") is not None and "causes" in found
