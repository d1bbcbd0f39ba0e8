# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the series.json of any release today's shape."""

from __future__ import annotations

import typing as t

from ...module_utils.records.shapes import load
from ..results.model import RunCommand


class StoredAttempt(t.TypedDict):
    side: str
    run: str
    error: str
    seconds: float


class StoredPlan(t.TypedDict):
    """The plan of a scorecard. The class Qualification explains the keys."""

    tests: dict[str, list[str]]  # by part
    obstacles: dict[str, str]
    fixed: list[str]
    only: list[str]
    untestable: dict[str, str]


class Ending(t.TypedDict, total=False):
    """What the report of a series needs besides its runs."""

    plan: StoredPlan
    threshold: str
    stop_reason: str
    new_program: dict[str, object]  # the variables that name the new build of a comparison


class SeriesFile(t.TypedDict):
    """The content of series.json. The class Series explains the keys."""

    schema: int
    kind: str
    given_runs: int | None
    seed: int
    identity: dict[str, object]
    attempts: list[StoredAttempt]
    method: str
    reason: str
    sizes: list[str]
    sized_by: list[str]
    min_rounds: int
    overlap: float
    command: RunCommand | None
    ending: Ending | None


def migrate(saved: t.Mapping[str, object]) -> SeriesFile:
    """Return a parsed series.json with all keys. Raises Damaged."""
    before_these_keys = {
        "method": "",  # up to release 0.2, the sides of a comparison ran one after the other
        "reason": "",
        "sizes": [],  # up to release 0.4, a comparison had no large rounds
        "sized_by": [],  # up to release 0.10
        "min_rounds": 6,  # up to release 0.5
        "overlap": 0.0,  # up to release 0.7, the parts of a scorecard ran one after the other
        "command": None,  # up to release 0.10
        "ending": None,  # up to release 0.10
    }
    return load(SeriesFile, {**before_these_keys, **saved})
