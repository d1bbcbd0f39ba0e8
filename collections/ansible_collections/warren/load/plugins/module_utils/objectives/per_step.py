# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which objectives apply to the steps of a scenario, and with whose measurements. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Collection, Iterator, Mapping, Sequence

from .rows import ObjectiveError, Row

Data = dict[str, t.Any]


def applying(rows: Sequence[Row], scenario: str, absent: Collection[str], added: Collection[str] = ()) -> list[Row]:
    """The rows of the scenario. ``absent``: keys of the measurements that no step fills. ``added``: the user's ids.

    Raises ObjectiveError for a required row that can never be judged.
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


def views(
    row: Row, measurements: Data, audit: Data, steps: Sequence[Mapping[str, t.Any]]
) -> Iterator[tuple[Row, Data, Data]]:
    """The row with the measurements and the audit that it is judged by: once for each step that it reads.

    ``steps``: ``{key, id, stands_for}`` of those in ``measurements.steps``. ``stands_for`` lists the keys of the
    measurements that hold only the last of several such steps.
    """
    named = next((step["id"] for step in steps if row.reads(f"steps.{step['id']}")), None)
    if named:
        own = [step for step in steps if step["id"] == named]
    else:
        own = [step for step in steps if any(map(row.reads, step["stands_for"]))]
    if not own:
        yield row, measurements, audit
        return
    measured, audits = measurements.get("steps") or {}, audit.get("steps") or {}
    for step in own:
        found = measured.get(step["key"])
        view = {key: (found or {}).get("planned", found) if key == "latency" else found for key in step["stands_for"]}
        seen = {"steps": {**measured, named: found}} if named else view
        shared = {name: part for name, part in audit.items() if name != "steps"}
        yield (
            row.of_step(step["key"]) if len(own) > 1 else row,
            measurements | seen,
            shared | audits.get(step["key"], {}),
        )
