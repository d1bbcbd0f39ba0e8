# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a comparison says about the tolerances of single measurements."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ....module_utils.text.units import all_of
from ...ansible_glue import command_line
from ...display.blocks import Note, Section
from ..changes import SLOWER, Change
from ..gate import totals
from ..sizes import SizeOutcome
from ..thresholds import Threshold
from .cause_blocks import at_size
from .change_text import listed


def offer(passing: Threshold, changes: Sequence[Change], series: str) -> Section:
    """Return how to make a red comparison pass.

    ``changes`` are those of all sizes, and ``series`` is the id with which the comparison can be resumed.
    """
    resume = {"resume": series} if series else {}
    notes = [Note(f"  threshold={passing}")]
    if command_line.typed().playbooks:
        notes.append(Note("  To judge the same runs with it:"))
        notes.append(Note(f"    {command_line.with_settings(**resume, threshold=str(passing))}"))
    raised = [change for change in changes if passing.named.get(change.measure.id, 0) > change.tolerance]
    losses = {change.measure for change in raised if change.verdict == SLOWER}
    doubts = dict.fromkeys(change.measure.label for change in raised if change.measure not in losses)
    footnote = f"It covers {all_of(list(doubts))} only because the runs do not rule out a loss." if doubts else ""
    return Section("threshold", "If you accept these changes, this passes", notes=notes, footnote=footnote)


def caveats(threshold: Threshold, changes: Sequence[Change], sizes: Sequence[SizeOutcome]) -> Iterator[str]:
    """Yield the losses that the threshold accepts, and the names in it that had no effect."""
    by_size = {"": changes} | {size.rounds.label: size.changes for size in sizes}
    for size, of_size in by_size.items():
        if accepted := [change for change in totals(of_size) if change.accepted]:
            yield at_size(size, f"{'the' if size else 'The'} threshold accepts {listed(accepted)}.")
    compared = {change.measure.id for of_size in by_size.values() for change in totals(of_size)}
    if changes and (unused := [name for name in threshold.named if name not in compared]):
        yield f"The threshold names {all_of(unused)}, on which the verdict on these runs does not depend."
