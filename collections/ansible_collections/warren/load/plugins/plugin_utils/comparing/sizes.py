# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the rounds of a comparison in which one thing is large. Each size gets a verdict and one sentence."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import many, number, some

from .call_traces import trace_gains
from .changes import NO_CHANGE, SLOWER, UNKNOWN, Change, compute_changes, is_speed
from .gate import BROKEN, size_text
from .measures import derives_from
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
        return bool(self.base_failures) or self.new_fails

    @property
    def needs_control(self) -> bool:
        """Whether the new program fails, and no run says if the base can carry the size."""
        return self.new_fails and not (self.base.attempts or self.control.attempts)

    def changes(self, threshold: float) -> list[Change]:
        paired = paired_values(self.base, self.new)
        before, after = ({measure: values[at] for measure, values in paired.items()} for at in (0, 1))
        return [] if self.has_failure else compute_changes(before, after, threshold, paired, tolerance_factor)


@dataclasses.dataclass(frozen=True)
class SizeOutcome:
    """The verdict on one size: `fails`, `slower`, `skipped` or `no change`. ``gains`` explain the changes."""

    rounds: SizeRounds
    verdict: str
    sentence: str
    changes: Sequence[Change] = ()
    gains: Sequence[Gain] = ()

    @property
    def green(self) -> bool:
        return self.verdict not in (BROKEN, SLOWER)


def tolerance_factor(measure: Measure) -> float:
    return WRITE_FACTOR if measure.id.removesuffix("-p50") in _WRITES else TOLERANCE_FACTOR


def judge(rounds: SizeRounds, threshold: float) -> SizeOutcome:
    start, failures = f"With {rounds.label},", _failures(rounds.new)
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
    own = [one for one in changes if not one.measure.part_of]
    undecided = [one for one in own if one.verdict == UNKNOWN]
    text = f"no loss was found; {len(undecided)} of {many(len(own), 'measurement')} undecided"
    text = text if undecided else "no loss was found"
    if likely := [
        f"{one.measure.label} {size_text(one)}" for one in undecided if one.looks_worse and not one.measure.tail
    ]:
        text += f", such as {some(likely, 2)}"
    text += f"; one new run failed ({failures[0]})" if failures else ""
    return SizeOutcome(rounds, NO_CHANGE, f"{start} {text}.", changes)


def main_loss(changes: Sequence[Change]) -> Change | None:
    """Return the loss that says the most about the cause: the largest of the RPCs' medians and the CPU, if any."""
    worse = [one for one in changes if one.verdict == SLOWER and not one.measure.part_of]

    def rank(one: Change) -> tuple[bool, bool, float]:
        return not one.measure.tail, bool(one.measure.rpc) or one.measure.id == "manager-cpu", one.loss

    return max(worse, key=rank, default=None)


def is_close_call(changes: Sequence[Change]) -> bool:
    """Return whether nothing is proven worse, although some measure exceeds its tolerance in every round."""
    likely = (one for one in changes if one.looks_worse and not (one.measure.tail or one.measure.part_of or one.scale))
    return not main_loss(changes) and any(
        all(100 * (new / base - 1) > one.tolerance for base, new in zip(one.base, one.new, strict=True))
        for one in likely
    )


def _loss_text(change: Change) -> str:
    measure = change.measure
    if change.scale or measure.higher_is_better:
        return f"{measure.label} is {size_text(change)}"
    name = measure.rpc if measure.rpc and not measure.tail else measure.label
    factor, what = 1 + change.loss / 100, "slow" if is_speed(measure) else "high"
    return f"{name} is {factor:.{int(factor < 10)}f} times as {what}"


def _gains(rounds: SizeRounds, change: Change) -> list[Gain]:
    """Return the functions that explain a loss, the likeliest first."""
    if traced := trace_gains(rounds.traces, [change]) if change.measure.rpc else []:
        return traced
    kind = _PROFILE_OF_MEASURE.get(change.measure.id, CPU)
    found = profile_gains(rounds.base.folders, rounds.new.folders, heap=kind == HEAP, corrected=False)
    return [one for one in found.gains if one.kind == kind][:1]


def _failures(runs: RunSet) -> list[str]:
    """Return why each run failed that broke off or missed an exact objective. Limits are for the small load."""
    finished = (_failed_objectives(one) for one in runs.documents)
    reasons = [f"{one['label']}: {number(one['value'] or 0)}" for failed in finished for one in failed[:1]]
    broken = [abort_reason(one) for one in runs.broken]
    return [text.rstrip(".") for text in (*reasons, *broken, *runs.errors[len(broken) :])]


def _failed_objectives(document: Results) -> list[Judgement]:
    return [
        one for one in document["judgement"]["objectives"] if one["direction"] == "equal" and one["verdict"] == "fail"
    ]
