# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decide the verdict of a comparison of two sets of runs."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Sequence

from ..report.model import ComparisonVerdict
from . import crashes, outcomes
from .changes import FASTER, NO_CHANGE, SLOWER, UNKNOWN, Change, compute_changes, is_write
from .defects import DefectChange, compare_defects
from .sets import RunSet, paired_values
from .thresholds import Threshold

BROKEN: t.Final = "fails"
INVALID: t.Final = "invalid"
ERROR: t.Final = "error"
PASSING = (NO_CHANGE, FASTER)
# A comparison passes only if, for each primary measure, it rules out a loss of this many times the tolerance,
# and the estimate is within the tolerance.
MAX_POSSIBLE_LOSS_FACTOR = 4
# Any other undecided measure prevents a pass if its estimate exceeds this many times the tolerance.
# Lower factors fail many comparisons of identical programs on a busy machine.
LIKELY_LOSS_FACTOR, _LIKELY_WRITE_LOSS_FACTOR = 2, 10
_LARGE_LOSS = 100.0  # percent
_STALL_FACTOR = 10


@dataclasses.dataclass(frozen=True)
class Gate:
    """The outcome of a comparison. ``undecided`` has the changes that may hide a loss."""

    verdict: ComparisonVerdict
    changes: list[Change]
    undecided: list[Change]
    excesses: list[outcomes.Excess]
    defects: Sequence[DefectChange] = ()

    @property
    def green(self) -> bool:
        return self.verdict in PASSING


def decide(base: RunSet, new: RunSet, threshold: Threshold, error: str = "") -> Gate:
    """Compare two sets of runs. ``error`` says why they are incomplete or not comparable."""
    before, after = outcomes.compared_values(base, new)
    paired = paired_values(base, new)
    for measure, values in paired.items():
        before[measure], after[measure] = values
    changes = compute_changes(before, after, threshold, paired)
    defects = compare_defects(base, new)
    excesses = list(outcomes.failures(base, new))
    verdict, green, undecided = conclude(changes)
    if crashes.crashed_at_start(new):  # it explains the runs' errors, and a series that stopped for them
        verdict = BROKEN
    elif error:
        verdict = ERROR
    elif is_broken(base, new):
        verdict = BROKEN
    elif (
        (excesses := list(outcomes.doubts(base, new)))
        or outcomes.missing_measures(base, new, changes)
        or outcomes.invalid_sides(base, new)
        or not all(change.green for change in defects)
    ):
        verdict = INVALID if green else verdict
    return Gate(verdict, changes, undecided, excesses, defects)


def is_broken(base: RunSet, new: RunSet) -> bool:
    """Return whether the new program fails the comparison, however fast it is."""
    has_relapse = any(change.fails for change in compare_defects(base, new))
    return crashes.crashed_at_start(new) or has_relapse or any(outcomes.failures(base, new))


def conclude(changes: Sequence[Change]) -> tuple[ComparisonVerdict, bool, list[Change]]:
    """Return (verdict, whether the comparison passes, the undecided changes that may hide a loss)."""
    changes = totals(changes)
    if any(change.verdict == SLOWER for change in changes):
        return SLOWER, False, []
    deciding = [change for change in changes if change.measure.primary] or changes
    unknown = [
        change
        for change in deciding
        if change.looks_worse or change.worst_loss > MAX_POSSIBLE_LOSS_FACTOR * change.tolerance
    ]
    if unknown or not deciding:
        return UNKNOWN, False, unknown
    if likely_losses := [change for change in changes if is_likely_loss(change)]:
        return UNKNOWN, False, likely_losses
    has_doubt = any(change.looks_worse and not change.measure.tail for change in changes)
    factor = LIKELY_LOSS_FACTOR if has_doubt else 1  # beside a possible loss, a slight gain does not set the verdict
    has_gain = any(change.verdict == FASTER and -change.loss > factor * change.tolerance for change in changes)
    return FASTER if has_gain else NO_CHANGE, True, []


def totals(changes: Sequence[Change]) -> list[Change]:
    """Return the changes, without those that only help to explain another."""
    measure_ids = {change.measure.id for change in changes}
    return [change for change in changes if change.measure.part_of not in measure_ids]


def is_likely_loss(change: Change) -> bool:
    """Return whether an undecided change prevents a pass. In most comparisons, something looks worse by chance."""
    factor = _LIKELY_WRITE_LOSS_FACTOR if is_write(change.measure) else LIKELY_LOSS_FACTOR
    far_worse = not change.measure.tail and change.loss > factor * change.tolerance
    return change.looks_worse and (far_worse or _is_large_loss(change))


def _is_large_loss(change: Change) -> bool:
    """Return whether an undecided loss is too large to pass. A loss in only some runs is never significant.

    Outliers can double a noisy value, so every new run must be worse than every base run, or one far worse.
    """
    if change.masked_loss:
        return True
    worst = max(change.base)
    consistent = change.measure.higher_is_better or min(change.new) > worst or max(change.new) >= _STALL_FACTOR * worst
    return consistent and round(change.loss) >= max(_LARGE_LOSS, 2 * change.tolerance)
