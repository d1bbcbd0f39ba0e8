# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decide the verdict of a comparison of two sets of runs. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import math
import statistics
import typing as t

from ansible_collections.warren.load.plugins.module_utils.stats.shifts import student_critical_value
from ansible_collections.warren.load.plugins.module_utils.units import all_of, number, quantity
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError

from . import outcomes, rounds
from .changes import (
    FASTER,
    MIN_RUNS,
    MIN_SPREAD,
    NO_CHANGE,
    SLOWER,
    UNKNOWN,
    Change,
    compute_changes,
    paired_differences,
    to_test_scale,
)

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from .sets import RunSet

BROKEN, ERROR = "fails", "error"
THRESHOLD = 5.0  # the default for the smallest slowdown, in percent, that fails a comparison
# An inconclusive primary measurement passes only if its worst-case regression is within this many times the threshold.
_MAX_POSSIBLE_LOSS_FACTOR = 4
# An inconclusive measurement blocks the comparison if it is _HUGE_FACTOR times worse than the base.
# _LARGE_FACTOR applies instead if the regression also exceeds the normal variation between the base runs.
# Lower factors would cause false alarms, because tail latencies vary by 30 % between runs of the same program.
_LARGE_FACTOR, _HUGE_FACTOR = 1.5, 2.0


@dataclasses.dataclass(frozen=True)
class Gate:
    """The outcome of a comparison. ``failures`` has a message for each failure attributed to the new program."""

    verdict: str
    green: bool
    sentence: str
    threshold: float
    changes: list[Change]
    failures: list[str]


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
    """Compare two sets of runs. A non-empty ``error`` makes the verdict "error" and becomes its reason."""
    before, after = outcomes.compared_values(base, new)
    pairs = rounds.pair_rounds(base, new)
    paired = rounds.paired_values(pairs)
    for measure, values in paired.items():
        before[measure], after[measure] = values
    found = compute_changes(before, after, threshold, paired)
    failures = [*outcomes.failure_messages(base, new), *rounds.stall_failures(pairs)]
    if error:
        verdict, green, sentence = ERROR, False, error
    elif failures:
        verdict, green, sentence = BROKEN, False, " ".join(failures[:3])
    else:
        verdict, green, sentence = conclude(found, threshold)
        if doubts := " ".join([*outcomes.doubt_messages(base, new), *rounds.round_warnings(pairs)][:3]):
            sentence = doubts if green else f"{sentence} {doubts}"
            verdict, green = UNKNOWN if green else verdict, False
    return Gate(verdict, green, sentence, threshold, found, failures)


def is_failing(change: Change, threshold: float) -> bool:
    """Return whether a change is a statistically significant regression of at least ``threshold`` percent."""
    return change.verdict == SLOWER and change.loss >= threshold


def conclude(found: Sequence[Change], threshold: float) -> tuple[str, bool, str]:
    """Return (verdict, whether the comparison passes, reason) for the given changes."""
    limit = f"the threshold of {number(threshold)} %"
    if failing := [one for one in found if is_failing(one, threshold)]:
        return SLOWER, False, f"{_listed(failing)}: beyond {limit}."
    deciding = [one for one in found if one.measure.primary] or found
    unknown = [one for one in deciding if one.verdict == UNKNOWN]
    open_text = _undecided(unknown) if unknown else ""
    if large := [one for one in found if one.verdict == UNKNOWN and _is_large_loss(one, threshold)]:
        return UNKNOWN, False, f"{_listed(large)}: a large loss, but not a certain one. {_undecided(large)}"
    risky = any(one.loss >= threshold or one.worst_loss > _MAX_POSSIBLE_LOSS_FACTOR * threshold for one in unknown)
    if risky or len(unknown) == len(deciding):
        return UNKNOWN, False, open_text or "The runs have no measurement to compare."
    if slower := [one for one in found if one.verdict == SLOWER]:
        return SLOWER, True, f"{_listed(slower)}: below {limit}, so the comparison passes. {open_text}".strip()
    faster = [one for one in found if one.verdict == FASTER]
    gains = f"{_listed(faster)}. " if faster else ""
    # Report "faster" only if the best improvement exceeds the largest regression that is still possible.
    if faster and not unknown and max(-one.loss for one in faster) > max(one.worst_loss for one in deciding):
        return FASTER, True, gains.strip()
    bounds = [f"{bound_text(one)} in {one.measure.label}" for one in deciding if one.verdict == NO_CHANGE]
    unchanged = f"No change beyond {all_of(bounds)}. " if bounds else ""
    return UNKNOWN if unknown else NO_CHANGE, True, f"{gains}{unchanged}{open_text}".strip()


def _is_large_loss(change: Change, threshold: float) -> bool:
    """Return whether an inconclusive measurement shows a regression large enough to block the comparison.

    A regression that affects only some runs, such as a stall, widens the confidence interval and so fails to reach
    significance. This check therefore uses only the variation between the base runs.
    """
    if change.loss <= 2 * threshold:
        return False
    if change.difference is not None and abs(change.difference) < change.measure.limit * threshold / 100:
        return False
    if change.paired:
        moved = abs(statistics.fmean(change.new) - statistics.fmean(change.base))
        return moved >= change.measure.limit * threshold / 100 and _doubled_in_rounds(change)
    factor = 100 / max(100 - change.loss, 1) if change.measure.higher_is_better else 1 + change.loss / 100
    base, new = (to_test_scale(side, change.scale) for side in (change.base, change.new))
    error = max(statistics.stdev(base), MIN_SPREAD) * math.sqrt(1 / len(base) + 1 / len(new))
    unusual = abs(statistics.fmean(new) - statistics.fmean(base)) > student_critical_value(0.1, len(base) - 1) * error
    return factor >= (_LARGE_FACTOR if unusual else _HUGE_FACTOR)


def _doubled_in_rounds(change: Change) -> bool:
    """Return whether a measurement is consistently at least twice as bad in side-by-side rounds.

    It must be worse in every round. It must also be twice as bad in all rounds but one, and in at least two rounds.
    Testing the mean would cause false alarms, because noisy metrics such as tail latencies often double in a single
    round. Occasional stalls are checked separately, in rounds.py.
    """
    sign = -1 if change.measure.higher_is_better else 1
    losses = sorted(sign * one for one in paired_differences(change.base, change.new, change.scale))
    return losses[0] > 0 and losses[min(1, len(losses) - 2)] >= (
        _HUGE_FACTOR - 1 if change.scale else math.log(_HUGE_FACTOR)
    )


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
