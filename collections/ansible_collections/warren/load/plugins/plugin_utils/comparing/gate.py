# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decide the verdict of a comparison of two sets of runs. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import math
import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import all_of, quantity
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError

from . import crashes, outcomes
from .changes import FASTER, MIN_RUNS, NO_CHANGE, SLOWER, UNKNOWN, Change, compute_changes
from .defect_report import failure_text
from .defects import DefectChange, compare_defects
from .sets import paired_values

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from .sets import RunSet

BROKEN, INVALID, ERROR = "fails", "invalid", "error"
THRESHOLD = 5.0  # the default for the smallest slowdown, in percent, that fails a comparison
# A comparison passes only if, for each primary measure, it rules out a loss of this many times the tolerance,
# and the estimate is within the tolerance.
_MAX_POSSIBLE_LOSS_FACTOR = 4
_LARGE_LOSS = 100.0  # percent
_STALL_FACTOR = 10


@dataclasses.dataclass(frozen=True)
class Gate:
    """The outcome of a comparison. ``failures`` has a message for each failure attributed to the new program."""

    verdict: str
    green: bool
    sentence: str
    threshold: float
    changes: list[Change]
    failures: list[str]
    defects: Sequence[DefectChange] = ()
    gains_at_scale: bool = False

    @property
    def headline(self) -> str:
        """The verdict to print. If the comparison passes, an undecided secondary measure does not set it."""
        if not (self.green and self.verdict == UNKNOWN):
            return self.verdict
        return FASTER if self.gains_at_scale or any(one.verdict == FASTER for one in self.changes) else NO_CHANGE


def parse_threshold(given: object) -> float:
    """Parse a threshold such as ``5`` or ``5%`` as a percentage. Raises ResultsError."""
    if given in (None, ""):
        return THRESHOLD
    try:
        value = float(str(given).strip().removesuffix("%"))
    except ValueError:
        value = math.nan
    if not 0.5 <= value <= 1000:  # a value such as 0.05 was probably meant as 5 %
        raise ResultsError(f"threshold is {str(given)[:40]!r}: give a percentage from 0.5 to 1000, such as 5 for 5 %.")
    return value


def decide(base: RunSet, new: RunSet, threshold: float, error: str = "") -> Gate:
    """Compare two sets of runs. ``error`` says why they are incomplete or not comparable."""
    before, after = outcomes.compared_values(base, new)
    paired = paired_values(base, new)
    for measure, values in paired.items():
        before[measure], after[measure] = values
    found = compute_changes(before, after, threshold, paired)
    defects = compare_defects(base, new)
    relapses = " ".join(f"The {failure_text(one)}." for one in defects if one.fails)
    failures = list(filter(None, (relapses, *outcomes.failure_messages(base, new))))
    verdict, green, sentence = conclude(found)
    if crashed := crashes.start_failures(new):  # it explains the runs' errors, and a series that stopped for them
        failures = [*crashed, *failures]
        verdict, green, sentence = BROKEN, False, " ".join([*crashed, relapses]).strip()
    elif error:
        verdict, green, sentence = ERROR, False, " ".join([error, *failures[:3]])
    elif failures:
        verdict, green, sentence = BROKEN, False, " ".join(failures[:3])
    elif doubts := " ".join(list(outcomes.doubt_messages(base, new))[:3]):
        verdict, green, sentence = (INVALID, False, doubts) if green else (verdict, False, f"{sentence} {doubts}")
    return Gate(verdict, green, sentence, threshold, found, failures, defects)


def conclude(found: Sequence[Change]) -> tuple[str, bool, str]:
    """Return (verdict, whether the comparison passes, reason) for the given changes."""
    found = [one for one in found if one.measure.part_of not in {each.measure.id for each in found}]
    if worse := [one for one in found if one.verdict == SLOWER]:
        return SLOWER, False, f"{_listed(worse)}: beyond the tolerance."
    deciding = [one for one in found if one.measure.primary] or found
    unknown = [one for one in deciding if one.looks_worse or one.worst_loss > _MAX_POSSIBLE_LOSS_FACTOR * one.tolerance]
    if unknown:
        return UNKNOWN, False, _undecided(unknown)
    if not deciding:
        return UNKNOWN, False, "The runs have no measurement to compare."
    likely = [one for one in found if is_likely_loss(one)]
    doubt = f"{_listed(likely)}, but that may be noise. {_undecided(likely)}" if likely else ""
    if any(map(_is_large_loss, likely)):
        return UNKNOWN, False, doubt
    better = [one for one in found if one.verdict == FASTER]
    bounds = [f"{bound_text(one)} in {one.measure.label}" for one in deciding if one not in (*better, *likely)]
    sentences = (better and f"{_listed(better)}.", bounds and f"No change beyond {all_of(bounds)}.", doubt)
    return UNKNOWN if likely else FASTER if better else NO_CHANGE, True, " ".join(one for one in sentences if one)


def is_likely_loss(change: Change) -> bool:
    """Return whether an undecided change is worth a warning. In most comparisons, some tail looks worse by chance."""
    return change.looks_worse and (not change.measure.tail or _is_large_loss(change))


def _is_large_loss(change: Change) -> bool:
    """Return whether an undecided loss is too large to pass. A loss in only some runs never becomes certain.

    Outliers can double a noisy value, so every new run must be worse than every base run, or one far worse.
    """
    worst = max(change.base)
    beyond = change.measure.higher_is_better or min(change.new) > worst or max(change.new) >= _STALL_FACTOR * worst
    return beyond and round(change.loss) >= max(_LARGE_LOSS, 2 * change.tolerance)


def size_text(change: Change) -> str:
    """Format the estimate of a change, such as ``+4.2 %``, or ``up by 3 MB/min`` if it is a difference."""
    if change.difference is None:
        return f"{percent_text(change.percent or 0)} %"
    way = "down" if change.difference < 0 else "up"
    return f"{way} by {quantity(abs(change.difference), change.measure.unit)}" if change.difference else "equal"


def percent_text(value: float) -> str:
    """Format a percentage with its sign, such as ``+4.2`` or ``-35``. Very large values become ``>999``."""
    return ">999" if value > 999 else f"{value:+.{int(abs(value) < 9.95)}f}"


def bound_text(change: Change) -> str:
    """Format the largest change within the confidence interval, such as ``±4.2 %``."""
    if change.scale:
        return f"±{quantity(change.bound * change.scale / 100, change.measure.unit)}"
    return f"±{percent_text(change.bound)[1:]} %"


def _listed(found: Sequence[Change]) -> str:
    return ", ".join(f"{one.measure.label} {size_text(one)}" for one in found)


def _undecided(unknown: Sequence[Change]) -> str:
    more = [one.more_runs for one in unknown if one.more_runs]
    needed = f": about {max(more)} more per side are needed" if more else ""
    if all(max(len(one.base), len(one.new)) < MIN_RUNS for one in unknown):
        needed = f": a verdict needs at least {MIN_RUNS} runs on each side"
    return f"Not enough runs for {all_of([one.measure.label for one in unknown])}{needed}."
