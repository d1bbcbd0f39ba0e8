# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the rounds of a comparison in which one thing is large. Each size gets a verdict and one sentence."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import many, number, some

from .call_traces import trace_gains
from .changes import FASTER, NO_CHANGE, SLOWER, UNKNOWN, Change, compute_changes, is_speed
from .crashes import start_failures
from .defect_report import failure_text
from .defects import DefectChange, compare_defects
from .gate import BROKEN, size_text
from .measures import compared_objectives, derives_from
from .outcomes import NEVER_ACCEPTED
from .profile_gains import Gain, profile_gains
from .profile_usage import ALLOCATIONS, CPU, HEAP
from .sets import abort_reason, paired_values

if t.TYPE_CHECKING:
    from collections.abc import Sequence
    from pathlib import Path

    from ansible_collections.warren.load.plugins.module_utils.objectives.model import Judgement
    from ansible_collections.warren.load.plugins.plugin_utils.results.measures import Measure
    from ansible_collections.warren.load.plugins.plugin_utils.results.model import Results

    from .sets import RunSet

SKIPPED = "skipped"
TOLERANCE_FACTOR = 4  # a size has few rounds, and its managers are busy
# A write waits for the disk and for the heartbeats' commits, so its median varies much more than that of a read.
WRITE_FACTOR = 10
_WRITES = ("create", "delete", "update-service", "heartbeat", "reads-during-create", "reads-during-delete")
# An overloaded machine cannot explain these, so one failure is enough. Any other must happen twice.
_CERTAIN_FAILURES = (*NEVER_ACCEPTED, "wrong-replies")
_PROFILE_OF_MEASURE = {"allocated-per-call": ALLOCATIONS, "manager-memory": HEAP}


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
    def base_failures(self) -> list[str]:
        return _failures(self.base) + _failures(self.control)

    @property
    def new_fails(self) -> bool:
        failed = (entry for one in (*self.new.documents, *self.new.broken) for entry in _failed_objectives(one))
        return len(_failures(self.new)) > 1 or any(derives_from(one["id"], _CERTAIN_FAILURES) for one in failed)

    @property
    def has_failure(self) -> bool:
        """Whether more rounds cannot change the verdict."""
        return bool(self.base_failures or start_failures(self.new)) or self.new_fails

    @property
    def needs_control(self) -> bool:
        """Whether the new program fails, and no run says if the base can carry the size."""
        return self.new_fails and not (self.base.attempts or self.control.attempts or start_failures(self.new))

    @property
    def defects(self) -> list[DefectChange]:
        """What became of the known defects. Until the size has all its rounds, only a listed one can count."""
        found = compare_defects(self.base, self.new, test_rare=False)
        return [one for one in found if self.has_all or (one.listed and one.fails)]

    def changes(self, threshold: float) -> list[Change]:
        paired = paired_values(self.base, self.new)
        before, after = ({measure: values[at] for measure, values in paired.items()} for at in (0, 1))
        return [] if self.has_failure else compute_changes(before, after, threshold, paired, tolerance_factor)


@dataclasses.dataclass(frozen=True)
class SizeOutcome:
    """The verdict on one size: `fails`, `slower`, `skipped`, `faster` or `no change`.

    ``gains`` explain a loss, and ``savings`` an improvement. ``headline`` is a short form of a `faster` sentence.
    """

    rounds: SizeRounds
    verdict: str
    sentence: str
    changes: Sequence[Change] = ()
    gains: Sequence[Gain] = ()
    savings: Sequence[Gain] = ()
    headline: str = ""

    @property
    def green(self) -> bool:
        return self.verdict not in (BROKEN, SLOWER)


def tolerance_factor(measure: Measure) -> float:
    return WRITE_FACTOR if measure.id.removesuffix("-p50") in _WRITES else TOLERANCE_FACTOR


def judge(rounds: SizeRounds, threshold: float) -> SizeOutcome:
    start, failures = f"With {rounds.label},", _failures(rounds.new)
    if crashed := start_failures(rounds.new):
        return SizeOutcome(rounds, BROKEN, f"{start} {crashed[0]}")
    if relapses := [f"the {failure_text(one)}" for one in rounds.defects if one.fails]:
        relapses += [f"the new program also fails ({one})" for one in failures[:1]]
        return SizeOutcome(rounds, BROKEN, f"{start} {'; '.join(relapses)}.", rounds.changes(threshold))
    if rounds.base_failures:
        return SizeOutcome(
            rounds, SKIPPED, f"{start} nothing was compared: the base fails ({rounds.base_failures[0]})."
        )
    if rounds.needs_control or not (rounds.has_all or rounds.new_fails):
        return SizeOutcome(rounds, SKIPPED, f"{start} the rounds did not finish.")
    if rounds.new_fails:
        return SizeOutcome(rounds, BROKEN, f"{start} only the new program fails ({failures[0]}).")
    changes = rounds.changes(threshold)
    if first := main_loss(changes):
        gains = _gains(rounds, first)
        text = _loss_text(first) + "".join(f", in {one.function}" for one in gains[:1])
        return SizeOutcome(rounds, SLOWER, f"{start} {text}.", changes, gains)
    doubts = _undecided_text(changes) + (f"; one new run failed ({failures[0]})" if failures else "")
    if not (better := improvements(changes)):
        return SizeOutcome(rounds, NO_CHANGE, f"{start} no loss was found{doubts}.", changes)
    savings = _gains(rounds, better[0])
    main, *others = (f"{one.measure.label} {size_text(one)}" for one in better)
    text = main + "".join(f", in {one.function}" for one in savings[:1])
    text += f"; also {some(others, 2)}" if others else ""
    return SizeOutcome(
        rounds, FASTER, f"{start} {text}{doubts}.", changes, savings=savings, headline=f"{start} {main}."
    )


def _undecided_text(changes: Sequence[Change]) -> str:
    own = [one for one in changes if not one.measure.part_of]
    undecided = [one for one in own if one.verdict == UNKNOWN]
    likely = [f"{one.measure.label} {size_text(one)}" for one in undecided if one.looks_worse and not one.measure.tail]
    text = f"; {len(undecided)} of {many(len(own), 'measurement')} undecided" if undecided else ""
    return text + (f", such as {some(likely, 2)}" if likely else "")


def improvements(changes: Sequence[Change]) -> list[Change]:
    """Return what got better, except tails: the CPU, which sums up all work, then RPCs, then the rest, by size."""
    better = [one for one in changes if one.verdict == FASTER and not (one.measure.part_of or one.measure.tail)]
    return sorted(better, key=lambda one: (one.measure.id != "manager-cpu", not one.measure.rpc, one.loss))


def main_loss(changes: Sequence[Change]) -> Change | None:
    """Return the loss that says the most about the cause: the largest of the RPCs' medians and the CPU, if any."""
    worse = [one for one in changes if one.verdict == SLOWER and not one.measure.part_of]

    def rank(one: Change) -> tuple[bool, bool, float]:
        return not one.measure.tail, bool(one.measure.rpc) or one.measure.id == "manager-cpu", one.loss

    return max(worse, key=rank, default=None)


def is_close_call(changes: Sequence[Change]) -> bool:
    """Return whether an unproven loss, or gain of a primary measure, exceeds its tolerance in every round."""
    medians = [one for one in changes if not (one.measure.tail or one.measure.part_of or one.scale)]
    loss = any(one.looks_worse and min(_percents(one)) > one.tolerance for one in medians)
    gain = any(one.measure.primary and max(_percents(one)) < -one.tolerance for one in medians)
    return not main_loss(changes) and (loss or (gain and not improvements(changes)))


def _percents(change: Change) -> list[float]:
    """Return the change in each round. With too few rounds for a test, return no change."""
    pairs = zip(change.base, change.new, strict=True)
    return [0.0] if change.percent is None else [100 * (new / base - 1) for base, new in pairs]


def _loss_text(change: Change) -> str:
    measure = change.measure
    if change.scale or measure.higher_is_better:
        return f"{measure.label} is {size_text(change)}"
    name = measure.rpc if measure.rpc and not measure.tail else measure.label
    factor, what = 1 + change.loss / 100, "slow" if is_speed(measure) else "high"
    return f"{name} is {factor:.{int(factor < 10)}f} times as {what}"


def _gains(rounds: SizeRounds, change: Change) -> list[Gain]:
    """Return the functions that explain a loss or an improvement, the likeliest first."""
    if traced := trace_gains(rounds.traces, [change]) if change.measure.rpc else []:
        return traced
    kind = _PROFILE_OF_MEASURE.get(change.measure.id, CPU)
    found = profile_gains(rounds.base.folders, rounds.new.folders, heap=kind == HEAP, corrected=False)
    return [one for one in (found.savings if change.verdict == FASTER else found.gains) if one.kind == kind][:1]


def _failures(runs: RunSet) -> list[str]:
    """Return why each run failed that broke off or missed an exact objective. Limits are for the small load."""
    finished = (_failed_objectives(one) for one in runs.documents)
    reasons = [f"{one['label']}: {number(one['value'] or 0)}" for failed in finished for one in failed[:1]]
    broken = [abort_reason(one) for one in runs.broken]
    return [text.rstrip(".") for text in (*reasons, *broken, *runs.errors[len(broken) :])]


def _failed_objectives(document: Results) -> list[Judgement]:
    return [one for one in compared_objectives(document) if one["direction"] == "equal" and one["verdict"] == "fail"]
