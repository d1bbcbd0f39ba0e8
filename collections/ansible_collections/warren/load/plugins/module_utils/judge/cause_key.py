# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The key that decides whether two problems have the same cause. It is derived, so stored results have it too."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Sequence

from ..records.measurements.tree import Measurements
from .cause_evidence import Miss


@dataclasses.dataclass(frozen=True)
class CauseKey:
    """is_shared_by() compares the causes of any two problems. explains() also knows a problem's effects."""

    judgement: str
    """The id of the main miss."""
    finding: str
    """The id of the finding that restates it."""
    signs: frozenset[str]
    """What tells two causes of one miss apart, such as the place of a panic."""
    misses: Sequence[Miss]
    """The main miss, and then its effects."""
    changed: Sequence[int]
    """The indexes of the services whose containers changed."""
    example: int | None
    """The index of the service that shows the main miss, unless a known defect may have hit that one."""

    def is_shared_by(self, other: CauseKey) -> bool:
        is_alike = (self.judgement, self.finding, self.signs) == (other.judgement, other.finding, other.signs)
        return is_alike and self.explains(other)

    def explains(self, later: CauseKey) -> bool:
        """Return whether the problem of a run that does more only repeats this one, or one of its effects."""
        miss = later.misses[0]
        if later.signs and self.signs.isdisjoint(later.signs):
            return False
        if self.misses[0].family == miss.family == "containers" and self.changed and later.example is not None:
            return later.example in self.changed and any(own.topic == miss.topic for own in self.misses)
        return any(own.name == miss.name for own in self.misses)


def signs_of(miss: Miss, measurements: Measurements) -> frozenset[str]:
    """Return the wrong fields or the refused RPCs of a miss. The sign of a crash is its crash_site()."""
    if miss.name == "calls-refused":
        return frozenset(row.method for row in measurements.rpcs.rows if row.refused)
    return frozenset(measurements.replies.fields if miss.name == "wrong-replies" else ())


def crash_site(stack: Sequence[str]) -> str:
    """Return what crashes with one cause share: the innermost frame, or else the message without its numbers."""
    return stack[1] if stack[1:] else re.sub(r"\d\w*", "", "".join(stack))
