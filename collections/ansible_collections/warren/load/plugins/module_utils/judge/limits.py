# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare values with an objective's limits."""

from __future__ import annotations

import math
import typing as t

from ..text.units import quantity
from .measured import Measured, is_sampled
from .model import Judgement, Verdict
from .rows import ValidObjective

LEVELS = ("target", "acceptable", "missed", "critical")
"""The levels of a value, from best to worst."""

FAIL_AT = ("acceptable", "missed", "critical")

DECIDING_LIMIT = {"acceptable": "target", "missed": "acceptable", "critical": "critical"}


def level_of(value: float, limits: t.Mapping[str, float], direction: str, *, inclusive: bool = False) -> str:
    """Return the level (target, acceptable, missed or critical) of a value. A worse value never gets a better level.

    ``limits`` has ``target``, ``acceptable`` and optionally ``critical``.
    """
    if direction == "equal":
        return "target" if value == limits["target"] else "missed"
    sign = 1.0 if direction == "below" else -1.0

    def meets(limit: float) -> bool:
        return sign * value < sign * limit or (inclusive and value == limit)

    if meets(limits["target"]):
        return "target"
    if meets(limits["acceptable"]):
        return "acceptable"
    if "critical" in limits and sign * value > sign * limits["critical"]:
        return "critical"
    return "missed"


def limit_text(limit: float, unit: str, direction: str, *, inclusive: bool = False) -> str:
    """Format a limit for display: ``< 512 MB``, ``> 0.5/s``, ``>= 50 nodes``, ``= 0``."""
    sign = {"below": "<", "above": ">", "equal": "="}[direction]
    if inclusive and direction != "equal":
        sign += "="
    return f"{sign} {quantity(limit, unit)}"


def failing_level(limits: t.Mapping[str, float], fail_at: str) -> str:
    """Return the least severe level that counts as a failure.

    This is ``fail_at``, except that ``critical`` becomes ``missed`` if the objective has no critical limit.
    """
    return "missed" if fail_at == "critical" and "critical" not in limits else fail_at


class LimitCheck:
    """Compares values with an objective's limits. A value fails if its level is ``fail_at`` or worse."""

    def __init__(self, row: ValidObjective, limits: dict[str, float], fail_at: str) -> None:
        self._row = row
        self._limits = limits
        self._failing_rank = LEVELS.index("missed" if row.direction == "equal" else failing_level(limits, fail_at))

    def level(self, value: float) -> str:
        return level_of(value, self._limits, self._row.direction, inclusive=self._row.inclusive)

    def fails(self, value: float | None) -> bool:
        """Return whether a value fails the limit. An unknown value (None) always fails."""
        return value is None or LEVELS.index(self.level(value)) >= self._failing_rank

    def verdict(self, measured: Measured) -> tuple[Verdict, str]:
        """Return (verdict, basis). The verdict is pass, fail or inconclusive.

        The basis is "interval" if the confidence interval was compared with the limit, or "point" if a single value
        was. An unknown bound counts as beyond the limit, like the upper bound of a wait that the run gave up.
        """
        row = self._row
        best: float | None = measured.value
        worst: float | None = measured.value
        basis = "point"
        if is_sampled(row, measured):
            best, worst = (measured.low, measured.high) if row.direction == "below" else (measured.high, measured.low)
            basis = "point" if best is None and self.fails(measured.value) else "interval"
            best = measured.value if best is None else best
        if measured.at_least and row.direction == "below":
            worst = None
        if measured.at_least and row.direction == "above":
            best = math.inf
        if not self.fails(worst):
            return "pass", basis
        if worst is None and row.direction == "below" and not measured.at_least and not self.fails(measured.largest):
            return "pass", "point"
        return ("fail" if self.fails(best) else "inconclusive"), basis


def deciding_limit_text(judgement: Judgement) -> str:
    """Format the limit that separates pass from fail for a judgement."""
    if judgement["limit"] is None:
        return "?"
    return limit_text(judgement["limit"], judgement["unit"], judgement["direction"], inclusive=judgement["inclusive"])
