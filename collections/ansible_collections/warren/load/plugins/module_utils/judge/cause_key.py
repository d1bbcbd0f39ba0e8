# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The key that decides whether two problems have the same cause. It is derived, so stored results have it too."""

from __future__ import annotations

import re
import typing as t
from collections.abc import Sequence

from ..records.measurements.tree import Measurements
from .cause_evidence import Miss


class CauseKey(t.NamedTuple):
    name: str = ""
    """What went wrong: the ids of the main miss and of the finding that restates it, or the text of an error.

    A key without one resembles no other.
    """
    signs: frozenset[str] = frozenset()
    """What tells two causes of that apart: the site of a crash, the refused RPCs or the wrong fields."""
    covers: frozenset[str] = frozenset()
    """Its signs, and those of its effects."""
    misses: Sequence[Miss] = ()
    """The main miss, and then its effects."""
    changed: Sequence[int] = ()
    """The indexes of the services whose containers changed."""
    example: int | None = None
    """The index of the service that shows the main miss, unless a known defect may have hit that one."""

    def resembles(self, earlier: CauseKey, *, does_more: bool) -> bool:
        """Return whether only its signs can tell it from an earlier problem.

        A run that does more than the earlier one may also show just one of that problem's effects.
        """
        is_same = self.name == earlier.name != ""
        if not (self.misses and earlier.misses and (is_same or does_more)):
            return is_same
        miss = self.misses[0]
        if earlier.misses[0].family == miss.family == "containers" and earlier.changed and self.example is not None:
            return self.example in earlier.changed and any(own.topic == miss.topic for own in earlier.misses)
        return any(own.name == miss.name for own in earlier.misses)


def signs_of(miss: Miss, measurements: Measurements) -> Sequence[str]:
    """Return the refused RPCs of a miss, or its wrong fields, or else the RPCs of its wrong replies."""
    if miss.name == "calls-refused":
        return [row.method for row in measurements.rpcs.rows if row.refused]
    return (measurements.replies.fields or measurements.replies.methods) if miss.name == "wrong-replies" else ()


def crash_site(stack: Sequence[str]) -> str:
    """Return what crashes with one cause share: the innermost frame of Warren's own code.

    Without one, it is the innermost frame, or else the message without its numbers.
    """
    # CrashParser gives only a library's file its folder.
    return min(stack[1:], key=lambda frame: "/" in frame, default=re.sub(r"\d\w*", "", "".join(stack)))
