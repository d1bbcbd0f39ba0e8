# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decide the verdict of a comparison of two sets of runs. PRIVATE to the collection."""

from __future__ import annotations

import collections
import dataclasses
import math
import re
import typing as t

from ansible_collections.warren.load.plugins.module_utils.objectives.model import Judgement
from ansible_collections.warren.load.plugins.module_utils.stats.shifts import fisher
from ansible_collections.warren.load.plugins.module_utils.units import all_of, many, number
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError

from .changes import FASTER, FEWEST, NO_CHANGE, SLOWER, UNKNOWN, Change, changes

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from .sets import RunSet

BROKEN, ERROR = "fails", "error"
THRESHOLD = 5.0  # the default for the smallest slowdown, in percent, that fails a comparison
# With three runs per side, this p-value is reached only if all new runs fail and no base run does.
_SIGNIFICANCE = 0.05


@dataclasses.dataclass(frozen=True)
class Gate:
    """The outcome of a comparison. ``failures`` describes each way in which only the new side fails."""

    verdict: str
    green: bool
    sentence: str
    threshold: float
    changes: list[Change]
    failures: list[str]


def threshold_of(given: object) -> float:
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
    found = changes(base.values(), new.values(), threshold)
    failures = list(_failures(base, new))
    if error:
        verdict, green, sentence = ERROR, False, error
    elif failures:
        verdict, green, sentence = BROKEN, False, " ".join(failures[:3])
    else:
        verdict, green, sentence = conclude(found, threshold)
    return Gate(verdict, green, sentence, threshold, found, failures)


def fails(change: Change, threshold: float) -> bool:
    """Return whether a measurement is significantly worse, and by at least the threshold."""
    return change.verdict == SLOWER and change.loss >= threshold


def conclude(found: Sequence[Change], threshold: float) -> tuple[str, bool, str]:
    """Return the verdict on the changes, whether that verdict passes, and its reason."""
    limit = f"the threshold of {number(threshold)} %"
    if failing := [one for one in found if fails(one, threshold)]:
        return SLOWER, False, f"{_listed(failing)}: beyond {limit}."
    deciding = [one for one in found if one.measure.primary] or found
    unknown = [one for one in deciding if one.verdict == UNKNOWN]
    open_text = _undecided(unknown) if unknown else ""
    if len(unknown) == len(deciding) or any(one.loss > 2 * threshold for one in unknown):
        return UNKNOWN, False, open_text or "The runs have no measurement to compare."
    if slower := [one for one in found if one.verdict == SLOWER]:
        return SLOWER, True, f"{_listed(slower)}: within {limit}. {open_text}".strip()
    if faster := [one for one in found if one.verdict == FASTER]:
        return FASTER, True, f"{_listed(faster)}. {open_text}".strip()
    bounds = all_of([f"{bound_text(one)} in {one.measure.label}" for one in deciding if one.verdict == NO_CHANGE])
    return UNKNOWN if unknown else NO_CHANGE, True, f"No change beyond {bounds}. {open_text}".strip()


def percent_text(value: float) -> str:
    """Format a percentage with its sign, such as ``+4.2`` or ``-35``. Very large values become ``>999``."""
    return ">999" if value > 999 else f"{value:+.{int(abs(value) < 9.95)}f}"


def bound_text(change: Change) -> str:
    """Format the largest change that the runs do not rule out, such as ``±4.2 %``."""
    return f"±{percent_text(change.bound)[1:]} %"


def _listed(found: Sequence[Change]) -> str:
    return ", ".join(f"{one.measure.label} {percent_text(one.percent or 0)} %" for one in found)


def _undecided(unknown: Sequence[Change]) -> str:
    more = [one.more_runs for one in unknown if one.more_runs]
    needed = f": about {max(more)} more per side are needed" if more else ""
    if all(max(len(one.base), len(one.new)) < FEWEST for one in unknown):
        needed = f": a verdict needs at least {FEWEST} runs on each side"
    return f"Not enough runs for {all_of([one.measure.label for one in unknown])}{needed}."


def _failures(base: RunSet, new: RunSet) -> Iterator[str]:
    """Yield a sentence for each error or failed objective that is more frequent in the new runs than in the base.

    Timings alone would miss these, because a program that crashes or answers wrongly can look fast. An objective that
    requires an exact value is reported after a single failure, if no base run failed it.
    """
    if new.errors and fisher(len(base.errors), base.attempts, len(new.errors), new.attempts) <= _SIGNIFICANCE:
        ended = f"{len(new.errors)} of {many(new.attempts, 'new run')} ended with an error"
        yield f"{ended}, and {len(base.errors)} of the base."
    before, after = failed_objectives(base), failed_objectives(new)
    for (label, exact), count in after.items() if base.documents else ():
        earlier = before[label, exact]
        chance = fisher(earlier, len(base.documents), count, len(new.documents))
        if chance <= _SIGNIFICANCE / len({*before, *after}) or (exact and not earlier):
            yield (
                f"{label} failed in {count} of {many(len(new.documents), 'new run')}, and in {earlier} of the base "
                "runs."
            )


def _label(entry: Judgement) -> str:
    """Return an objective's label with its own percentile, even if a run with few samples judged the maximum."""
    percentile = re.search(r"-(p\d+)\b", entry["id"])
    return re.sub(r"\bmax\b", percentile[1], entry["label"]) if percentile else entry["label"]


def failed_objectives(runs: RunSet) -> collections.Counter[tuple[str, bool]]:
    """Count the runs in which each objective failed, keyed by (label, whether it requires an exact value)."""
    return collections.Counter(
        (_label(entry), entry["direction"] == "equal")
        for document in runs.documents
        for entry in document["judgement"]["objectives"]
        if entry["verdict"] == "fail"
    )
