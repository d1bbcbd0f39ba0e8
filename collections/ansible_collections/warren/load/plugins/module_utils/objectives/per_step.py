# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Select the objectives for a scenario, and match them to its steps' measurements. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Collection, Iterator, Mapping, Sequence

from ansible_collections.warren.load.plugins.module_utils.objectives.type_narrowing import Tree, as_dict

from .rows import ObjectiveError, Row


class _Step(t.TypedDict):
    key: str
    id: str
    stands_for: list[str]


def applicable_objectives(
    rows: Sequence[Row], scenario: str, absent: Collection[str], added: Collection[str] = ()
) -> list[Row]:
    """Return the objectives that apply to the scenario.

    ``absent`` lists the measurement keys that no step produces. Raise ObjectiveError if a required objective needs
    one of them. ``added`` lists the ids of the objectives that the user added.
    """
    found = []
    for row in (one for one in rows if not one.scenarios or scenario in one.scenarios):
        missing = next((key for key in absent if row.reads(key)), None)
        if missing and row.required:
            raise ObjectiveError(
                f"Objective '{row.id}' reads {missing}, which no step of the scenario measures: add a step that "
                "measures it, or remove the objective."
            )
        if not (missing and row.scenarios):
            found.append(dataclasses.replace(row, required=True) if row.id in added and not missing else row)
    return found


def split_by_step(
    row: Row, measurements: Tree, audit: Tree, steps: Sequence[Mapping[str, object]]
) -> Iterator[tuple[Row, Tree, Tree]]:
    """Yield (objective, measurements, audit) for each scenario step that the objective applies to.

    Steps of the same kind overwrite each other's top-level measurements, so each step is judged separately. Each item
    of ``steps`` describes one step; its ``stands_for`` field lists the top-level measurement keys that the step
    writes.
    """
    outlines = t.cast("Sequence[_Step]", steps)
    named = next((step["id"] for step in outlines if row.reads(f"steps.{step['id']}")), None)
    if named:
        own = [step for step in outlines if step["id"] == named]
    else:
        own = [step for step in outlines if any(map(row.reads, step["stands_for"]))]
    if not own:
        yield row, measurements, audit
        return
    measured, audits = as_dict(measurements.get("steps")), as_dict(audit.get("steps"))
    for step in own:
        found = measured.get(step["key"])
        # A throughput step keeps its latency measurements under the key "planned", and a fault step its own by name.
        view = {key: as_dict(found).get("planned" if key == "latency" else key, found) for key in step["stands_for"]}
        seen: Tree = {"steps": {**measured, named: found}} if named else view
        shared = {name: part for name, part in audit.items() if name != "steps"}
        yield (
            row.of_step(step["key"]) if len(own) > 1 else row,
            measurements | seen,
            shared | as_dict(audits.get(step["key"])),
        )
