# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the rounds of a comparison that scale up one dimension of the load. Each size gets a verdict."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Sequence
from pathlib import Path

from ...module_utils.judge.model import Judgement
from ..measure.measures import Measure
from ..results.model import Results
from .changes import FASTER, NO_CHANGE, SLOWER, UNKNOWN, Change, compute_changes, is_write
from .compared_measures import compared_objectives, derives_from
from .crashes import crashed_at_start
from .defects import DefectChange, compare_defects
from .gate import BROKEN, INVALID, LIKELY_LOSS_FACTOR
from .outcomes import CERTAIN_FAILURES, Excess, lost_verdicts, missing_measures
from .profiles.call_traces import trace_gains
from .profiles.explanations import causes, needs_heap
from .profiles.profile_gains import Gain, profile_gains
from .sets import RunSet, paired_values
from .thresholds import Threshold

SizeVerdict = t.Literal["fails", "slower", "not enough runs", "invalid", "skipped", "faster", "no change"]
SKIPPED: t.Final = "skipped"
TOLERANCE_FACTOR = 4  # a size has few rounds, and its managers are busy
WRITE_FACTOR = 10


@dataclasses.dataclass(frozen=True)
class SizeRounds:
    """The runs of one size. In those of ``control``, both sides ran the base program.

    ``has_all`` is false if the comparison stopped before the size had all its rounds.
    """

    id: str
    label: str
    base: RunSet
    new: RunSet
    control: RunSet
    traces: Path
    has_all: bool

    @property
    def base_failures(self) -> int:
        return _failure_count(self.base) + _failure_count(self.control)

    @property
    def new_fails(self) -> bool:
        failed = (
            entry for document in (*self.new.documents, *self.new.broken) for entry in _failed_objectives(document)
        )
        return _failure_count(self.new) > 1 or any(derives_from(entry["id"], CERTAIN_FAILURES) for entry in failed)

    @property
    def has_failure(self) -> bool:
        """Whether more rounds cannot change the verdict."""
        return bool(self.base_failures or crashed_at_start(self.new)) or self.new_fails

    @property
    def needs_control(self) -> bool:
        """Whether the new program fails, and no run shows whether the base can handle this size."""
        return self.new_fails and not (self.base.attempts or self.control.attempts or crashed_at_start(self.new))

    @property
    def defects(self) -> list[DefectChange]:
        """The changes in known defects. Until all rounds have run, only failures of those listed as fixed count."""
        changes = compare_defects(self.base, self.new, test_rare=False)
        return [change for change in changes if self.has_all or (change.listed and change.fails)]

    @property
    def unjudged(self) -> list[Excess]:
        """The objectives that new runs did not judge, if missing them would fail this size."""
        unjudged_counts = lost_verdicts(self.base, self.new)
        return [
            Excess("not judged", 0, run_count, objective)
            for objective, run_count in unjudged_counts.items()
            if unjudged_counts.total() + _failure_count(self.new) > 1 or derives_from(objective.id, CERTAIN_FAILURES)
        ]

    def changes(self, threshold: Threshold) -> list[Change]:
        paired = paired_values(self.base, self.new)
        before, after = ({measure: values[side] for measure, values in paired.items()} for side in (0, 1))
        return [] if self.has_failure else compute_changes(before, after, threshold, paired, tolerance_factor)


@dataclasses.dataclass(frozen=True)
class SizeOutcome:
    """The verdict on one size.

    ``gains`` explain a loss, and ``savings`` an improvement.
    """

    rounds: SizeRounds
    verdict: SizeVerdict
    changes: Sequence[Change] = ()
    gains: Sequence[Gain] = ()
    savings: Sequence[Gain] = ()

    @property
    def green(self) -> bool:
        return self.verdict not in (BROKEN, SLOWER, UNKNOWN, INVALID)


def tolerance_factor(measure: Measure) -> float:
    return WRITE_FACTOR if is_write(measure) else TOLERANCE_FACTOR


def judge(rounds: SizeRounds, threshold: Threshold) -> SizeOutcome:
    """Return the verdict on a size, with the functions that explain its losses and its improvements."""
    outcome = decide(rounds, threshold)
    loss, better = main_loss(outcome.changes), improvements(outcome.changes)
    other_losses = [change for change in outcome.changes if change.verdict == SLOWER and change is not loss]
    return dataclasses.replace(
        outcome,
        gains=_gains(rounds, [loss, *other_losses]) if loss else (),
        savings=_gains(rounds, better) if better else (),
    )


def decide(rounds: SizeRounds, threshold: Threshold) -> SizeOutcome:
    """Return the verdict on a size, without reading its profiles."""
    if crashed_at_start(rounds.new):
        return SizeOutcome(rounds, BROKEN)
    if any(change.fails for change in rounds.defects):
        return SizeOutcome(rounds, BROKEN, rounds.changes(threshold))
    if rounds.base_failures or rounds.needs_control or not (rounds.has_all or rounds.new_fails):
        return SizeOutcome(rounds, SKIPPED)
    if rounds.new_fails:
        return SizeOutcome(rounds, BROKEN)
    changes = final_changes(rounds, threshold)
    if main_loss(changes):
        return SizeOutcome(rounds, SLOWER, changes)
    defects_ruled_out = all(change.green for change in rounds.defects)
    if rounds.unjudged or missing_measures(rounds.base, rounds.new, changes) or not defects_ruled_out:
        return SizeOutcome(rounds, INVALID, changes)
    if likely_losses(changes):
        return SizeOutcome(rounds, UNKNOWN, changes)
    return SizeOutcome(rounds, FASTER if improvements(changes) else NO_CHANGE, changes)


def final_changes(rounds: SizeRounds, threshold: Threshold) -> list[Change]:
    """Return the changes after the last round. A masked loss then counts, because the user cannot add rounds."""
    return [
        dataclasses.replace(change, verdict=SLOWER) if is_masked(change) else change
        for change in rounds.changes(threshold)
    ]


def improvements(changes: Sequence[Change]) -> list[Change]:
    """Return what got better, except tails: the CPU, which sums up all work, then RPCs, then the rest, by size."""
    better = [
        change for change in changes if change.verdict == FASTER and not (change.measure.part_of or change.measure.tail)
    ]
    return sorted(better, key=lambda change: (change.measure.id != "manager-cpu", not change.measure.rpc, change.loss))


def main_loss(changes: Sequence[Change]) -> Change | None:
    """Return the loss that says the most about the cause: the largest of the RPCs' medians and the CPU, if any."""
    worse = [change for change in changes if change.verdict == SLOWER and not change.measure.part_of]

    def rank(change: Change) -> tuple[bool, bool, float]:
        return not change.measure.tail, bool(change.measure.rpc) or change.measure.id == "manager-cpu", change.loss

    return max(worse, key=rank, default=None)


def likely_losses(changes: Sequence[Change]) -> list[Change]:
    """Return the undecided changes that prevent a pass."""
    return [change for change in _possible_losses(changes) if change.loss > LIKELY_LOSS_FACTOR * change.tolerance]


def _possible_losses(changes: Sequence[Change]) -> list[Change]:
    """Return the undecided changes that look worse. With so few rounds, tails say nothing."""
    return [change for change in changes if change.looks_worse and not (change.measure.tail or change.measure.part_of)]


def is_close_call(changes: Sequence[Change]) -> bool:
    """Return whether a loss is unproven, or an unproven gain of a primary measure exceeds its tolerance every time.

    A proven loss does not settle the size, because the user may accept it.
    """
    medians = [change for change in changes if not (change.measure.tail or change.measure.part_of or change.scale)]
    unproven_loss = any(map(is_masked, changes)) or bool(_possible_losses(changes))
    steady_gain = any(change.measure.primary and max(_percents(change)) < -change.tolerance for change in medians)
    return unproven_loss or (steady_gain and not improvements(changes))


def is_masked(change: Change) -> bool:
    return change.masked_loss and not change.measure.part_of


def _percents(change: Change) -> list[float]:
    """Return the change in each round. With too few rounds for a test, return no change."""
    pairs = zip(change.base, change.new, strict=True)
    return [0.0] if change.percent is None else [100 * (new / base - 1) for base, new in pairs]


def _gains(rounds: SizeRounds, changes: Sequence[Change]) -> list[Gain]:
    """Return the functions that explain some losses, or some improvements. The first change is the traced one.

    So few rounds leave room for chance, so the profiles give only the likeliest function for each change.
    """
    traced = trace_gains(rounds.traces, changes[:1])
    unexplained = [change for change in changes if not causes(change, traced)]
    if not unexplained:
        return traced
    profiles = profile_gains(rounds.base.folders, rounds.new.folders, heap=needs_heap(unexplained), corrected=False)
    candidates = profiles.savings if changes[0].verdict == FASTER else profiles.gains
    likeliest = [gain for change in unexplained for gain in causes(change, candidates)[:1]]
    return list(dict.fromkeys([*traced, *likeliest]))


def _failure_count(runs: RunSet) -> int:
    """Count the runs that aborted or missed an exact objective. Other limits apply only to the small load."""
    return len(runs.errors) + sum(bool(_failed_objectives(document)) for document in runs.documents)


def _failed_objectives(document: Results) -> list[Judgement]:
    return [
        entry for entry in compared_objectives(document) if entry["direction"] == "equal" and entry["verdict"] == "fail"
    ]
