# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the begun.json of any release today's shape."""

from __future__ import annotations

import typing as t

from ....module_utils.records.events import Begins, Event
from ....module_utils.records.measurement import text_at
from ...plan.expansion import built_in_steps


def migrate(begun: dict[str, object], events: t.Iterable[Event]) -> dict[str, object]:
    """Return a parsed begun.json with its ``steps``. Release 0.1 stored none, because it had only built-in scenarios.

    ``events`` are those of the run's journal, in which each create begins a round.
    """
    if begun.get("steps"):
        return begun
    rounds = sum(isinstance(event, Begins) and event.phase == "create" for event in events)
    return begun | {"steps": built_in_steps(text_at(begun, "run.scenario") or "load", {"rounds": rounds})}
