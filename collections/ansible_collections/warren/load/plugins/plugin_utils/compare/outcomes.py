# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare how two sets of runs ended: errors, missed objectives and missing evidence.

Timings alone would miss these, because a program that crashes or answers wrongly can look fast.
"""

from __future__ import annotations

import collections
import re
import typing as t
from collections.abc import Callable, Iterator, Sequence

from ...module_utils.judge.model import Judgement
from ...module_utils.stats.shifts import fisher
from ..measure.measures import Measure
from .changes import MIN_RUNS, Change
from .compared_measures import SEND_LAG, compared_objectives, derives_from, target_deviations
from .sets import RunSet, paired_values

# The p-value threshold for failures. With three runs per side, it takes three failed new runs and no failed base run.
_SIGNIFICANCE = 0.05
_DOUBT_P_VALUE = 0.1  # a p-value up to this prevents a pass, e.g. if 3 of 8 new runs fail but no base run does
# Crashes and lost writes fail a comparison even if the base has them too.
NEVER_ACCEPTED = ("process-stability", "writes-applied", "lost-writes")
# An overloaded machine cannot explain these, so at a large size one failure is enough. Any other must happen twice.
CERTAIN_FAILURES = (*NEVER_ACCEPTED, "wrong-replies")


class ComparedObjective(t.NamedTuple):
    """An objective's id and label. ``exact`` is true if it requires an exact value, such as zero wrong replies."""

    id: str
    label: str
    exact: bool


class Excess(t.NamedTuple):
    """Something that went wrong in ``new`` of the new runs, and in ``base`` of the base runs."""

    kind: t.Literal["error", "fail", "not judged", "red"]
    base: int
    new: int
    objective: ComparedObjective | None = None


def failures(base: RunSet, new: RunSet) -> Iterator[Excess]:
    """Yield each error or failed objective that makes the new program fail the comparison."""
    if new.errors and fisher(len(base.errors), base.attempts, len(new.errors), new.attempts) <= _SIGNIFICANCE:
        yield Excess("error", len(base.errors), len(new.errors))
    before, after = failed_objectives(base), failed_objectives(new)
    for objective, count in after.items():
        chance = fisher(before[objective], _judged_count(base), count, _judged_count(new))
        first_miss = objective.exact and not before[objective] and _judged_count(base)
        if first_miss or derives_from(objective.id, NEVER_ACCEPTED) or chance <= _SIGNIFICANCE / len({*before, *after}):
            yield Excess("fail", before[objective], count, objective)


def doubts(base: RunSet, new: RunSet) -> Iterator[Excess]:
    """Yield each problem that prevents a pass, but does not prove that the new program is worse."""
    if fisher(len(base.errors), base.attempts, len(new.errors), new.attempts) <= _DOUBT_P_VALUE:
        yield Excess("error", len(base.errors), len(new.errors))

    def more_often(base_count: int, new_count: int) -> bool:
        return new_count * _judged_count(base) > base_count * _judged_count(new)

    before = failed_objectives(base)
    for objective, count in failed_objectives(new).items():
        chance = fisher(before[objective], _judged_count(base), count, _judged_count(new))
        if chance <= _DOUBT_P_VALUE or (objective.exact and more_often(before[objective], count)):
            yield Excess("fail", before[objective], count, objective)
    before = _count(base, _lacks_evidence)
    for objective, count in (_count(new, _lacks_evidence) | lost_verdicts(base, new)).items():
        if count == _judged_count(new) or more_often(before[objective], count):
            yield Excess("not judged", before[objective], count, objective)
    red_counts = [sum(not document["judgement"]["green"] for document in runs.documents) for runs in (base, new)]
    if fisher(red_counts[0], len(base.documents), red_counts[1], len(new.documents)) <= _SIGNIFICANCE:
        yield Excess("red", red_counts[0], red_counts[1])


def invalid_sides(base: RunSet, new: RunSet) -> list[str]:
    """Return the sides whose runs were mostly `invalid`. In paired rounds, a disturbance affects both sides alike."""
    sides = [
        side
        for side, runs in (("base", base), ("new", new))
        if 2 * sum(run["judgement"]["verdict"] == "invalid" for run in runs.documents) > len(runs.documents)
    ]
    return sides if sides and not paired_values(base, new) else []


def lost_verdicts(base: RunSet, new: RunSet) -> collections.Counter[ComparedObjective]:
    """Count the finished new runs that lack a verdict on a mandatory exact objective that all base runs judged."""

    def is_owed(entry: Judgement) -> bool:
        return is_judged(entry) and (bool(entry.get("required")) or derives_from(entry["id"], CERTAIN_FAILURES))

    def is_judged(entry: Judgement) -> bool:
        return entry["direction"] == "equal" and entry["verdict"] != "not judged"

    owed = [
        objective
        for objective, count in _count(RunSet(base.documents), is_owed).items()
        if count == len(base.documents)
    ]
    judged_ids = ({entry["id"] for entry in compared_objectives(run) if is_judged(entry)} for run in new.documents)
    return collections.Counter(objective for ids in judged_ids for objective in owed if objective.id not in ids)


def missing_measures(base: RunSet, new: RunSet, changes: Sequence[Change]) -> list[Measure]:
    """Return the measures that new runs lack significantly more often than base runs, or while the rest look worse."""
    new_values, run_counts = new.values(), (len(base.documents), len(new.documents))
    suspect = {change.measure for change in changes if change.looks_worse and not change.measure.part_of}
    missing = []
    for measure, values in base.values().items() if min(run_counts) >= MIN_RUNS else ():
        new_count = len(new_values.get(measure, ()))
        chance = fisher(run_counts[0] - len(values), run_counts[0], run_counts[1] - new_count, run_counts[1])
        needed = run_counts[1] if measure in suspect else MIN_RUNS
        if measure != SEND_LAG and (chance <= _DOUBT_P_VALUE or (new_count < needed and len(values) == run_counts[0])):
            missing.append(measure)
    return missing


def compared_values(base: RunSet, new: RunSet) -> list[dict[Measure, list[float]]]:
    """Return the values to compare, by measure, for the base runs and for the new runs.

    If a base run failed an objective that requires an exact value, the deviation from that value is compared too.
    """
    sides: list[dict[Measure, list[float]]] = [collections.defaultdict(list), collections.defaultdict(list)]
    for side, runs in zip(sides, (base, new), strict=True):
        for measure, value in (pair for document in runs.documents for pair in target_deviations(document)):
            side[measure].append(value)
    missed = [measure for measure, values in sides[0].items() if any(values)]
    return [
        runs.values() | {measure: side[measure] for measure in missed}
        for side, runs in zip(sides, (base, new), strict=True)
    ]


def failed_objectives(runs: RunSet) -> collections.Counter[ComparedObjective]:
    """Count the runs in which each objective failed, including aborted runs."""
    return _count(runs, lambda entry: entry["verdict"] == "fail")


def _lacks_evidence(entry: Judgement) -> bool:
    return bool(entry.get("required")) and entry["verdict"] == "not judged"


def _count(runs: RunSet, matches: Callable[[Judgement], bool]) -> collections.Counter[ComparedObjective]:
    """Count, for each objective, the runs whose judgement of it matches. Aborted runs are included."""
    entries = (entry for document in (*runs.documents, *runs.broken) for entry in compared_objectives(document))
    return collections.Counter(
        ComparedObjective(entry["id"], _label(entry), entry["direction"] == "equal")
        for entry in entries
        if matches(entry)
    )


def _judged_count(runs: RunSet) -> int:
    """Count the runs that have a judgement: the finished ones, and the aborted ones that wrote results."""
    return len(runs.documents) + len(runs.broken)


def _label(entry: Judgement) -> str:
    """Return an objective's label with its percentile. A run with too few samples has "max" there instead."""
    percentile = re.search(r"-(p\d+)\b", entry["id"])
    return re.sub(r"\bmax\b", percentile[1], entry["label"]) if percentile else entry["label"]
