# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the measurements that changed, and the losses that were ruled out."""

from __future__ import annotations

import itertools
import math
import statistics
import typing as t
from collections.abc import Sequence

from ....module_utils.text.units import all_of, pluralize, quantity, truncate_list
from ...ansible_glue import command_line
from ...report.model import ChangeVerdict
from ..changes import MIN_RUNS, NO_CHANGE, SLOWER, UNKNOWN, Change, is_ratio_comparable
from ..profiles.explanations import causes, profile_kind
from ..profiles.profile_gains import Gain, distinct
from ..sizes import improvements, main_loss
from .cause_blocks import Block, at_size

MAX_FUNCTIONS = 2
_MAX_USEFUL_BOUND = 100  # percent


class Unexplained(t.NamedTuple):
    """What to say if no function explains a loss. ``advice`` introduces ``command``."""

    reason: str
    advice: str = ""
    command: str = ""


NO_PROFILES = Unexplained("The runs have no profiles in which to find a function. -e profile=true takes them.")
NO_CAUSE = Unexplained("The profiles do not show which function accounts for this.")


def moved(
    changes: Sequence[Change],
    verdict: ChangeVerdict,
    functions: Sequence[Gain],
    size: str = "",
    unexplained: Unexplained | None = None,
) -> list[Block]:
    """Return one block for the changes with this verdict, or [] if there are none.

    Of ``functions``, it names only those that can account for one of the changes.
    """
    worse, measure_ids = verdict == SLOWER, {change.measure.id for change in changes}
    matching = [change for change in changes if change.verdict == verdict and change.measure.part_of not in measure_ids]
    if not matching:
        return []
    main = (main_loss(matching) if worse else next(iter(improvements(matching)), None)) or matching[0]
    other_changes = [change for change in matching if change is not main]
    culprits = distinct(causes(main, functions))
    evidence = _evidence(culprits, other_changes, functions)[: MAX_FUNCTIONS if worse else 1]
    advice, command = "", ""
    if unexplained and not culprits and profile_kind(main.measure):
        reason, advice, command = unexplained
        evidence.insert(0, reason)
    headline = at_size(size, _movement(main))
    also = [f"Also {'worse' if worse else 'better'}: {listed(other_changes)}."] if other_changes else []
    return [
        Block(
            "fail" if worse else "pass",
            f"{headline}, from {mean_text(main, main.base)} to {mean_text(main, main.new)}.",
            evidence=evidence,
            effects=also,
            advice=advice,
            command=command,
            brief=headline + "".join(f", in {gain.function}" for gain in culprits[:1]),
            cause=culprits[0].function if culprits else None,
            again=" ".join([f"{headline}, in the same function.", *also]),
            objectives=[] if size else [change.measure.id for change in matching],
        )
    ]


def _evidence(culprits: Sequence[Gain], other_changes: Sequence[Change], functions: Sequence[Gain]) -> list[str]:
    """Describe the causes of the main change, and then those of the others, each with the change that it explains."""
    labels: dict[Gain, str] = {}
    for gain, change in itertools.product(functions, other_changes):
        if causes(change, [gain]):
            labels.setdefault(gain, change.measure.label)
    main_functions = {gain.function for gain in culprits}
    return [
        gain.sentence if gain.function in main_functions else f"{labels[gain]}: {gain.sentence}"
        for gain in distinct([*culprits, *labels])
    ]


def _movement(change: Change) -> str:
    """Return a clause such as ``Manager CPU rose by 12 %``."""
    percent = change.percent or 0.0
    if change.difference is None and percent >= 100:
        return f"{change.measure.label} is {1 + percent / 100:.{int(percent < 900)}f} times as high"
    amount = f"{percent_text(percent)[1:]} %"
    if change.difference is not None:
        amount = quantity(abs(change.difference), change.measure.unit)
    return f"{change.measure.label} {'rose' if percent > 0 else 'fell'} by {amount}"


def undecided(changes: Sequence[Change], series: str) -> Block:
    """Describe the changes that may hide a loss. ``series`` is the id with which the comparison can be resumed."""
    if not changes:
        return Block("inconclusive", "The runs have no measurement to compare.")
    runs = max(len(side) for change in changes for side in (change.base, change.new))
    labels = all_of([change.measure.label for change in changes])
    title = f"The runs are too few to tell whether {labels} got worse."
    if runs < MIN_RUNS:
        title = f"A verdict needs at least {MIN_RUNS} runs on each side."
    more_runs = max(change.more_runs or 0 for change in changes)
    advice, command, total = "", "", runs + (more_runs or runs)
    if series:
        advice = f"Repeat the command with -e resume={series} -e runs={total}"
        if command_line.typed().playbooks:
            command = command_line.with_settings(resume=series, runs=total)
    evidence = [
        f"{_movement(change)}, but that may be noise."
        if change.scale
        else f"{change.measure.label} changed by anything from {percent_text(change.low)} % "
        f"to {percent_text(change.high)} %."
        for change in changes
        if change.low is not None and change.high is not None
    ]
    effects = (
        [f"A verdict needs about {pluralize(more_runs, 'more run')} on each side."] if more_runs and not series else []
    )
    return Block("inconclusive", title, evidence=evidence, effects=effects, advice=advice, command=command)


def ruled_out(changes: Sequence[Change]) -> str:
    """Return a phrase such as ``Manager CPU is at most 3 % worse``, or "". Noisy tails are left out."""
    bounded = [
        change
        for change in changes
        if _is_bounded(change) and not (change.scale or change.measure.tail or change.measure.part_of)
    ]
    bounds = {change.measure.label: change.worst_loss for change in bounded if change.measure.primary}
    if secondary := [change for change in bounded if not change.measure.primary]:
        name = (
            pluralize(len(secondary), "other measurement")
            if secondary[2:]
            else all_of([change.measure.label for change in secondary])
        )
        bounds[name] = max(change.worst_loss for change in secondary)
    verb = "are" if len(bounds) == 1 and secondary[1:] else "is"
    limits = [(name, f"at most {max(1, math.ceil(bound))} %") for name, bound in bounds.items()]
    texts = [
        f"{name} {limit}" if index else f"{name} {verb} {limit} worse" for index, (name, limit) in enumerate(limits)
    ]
    return all_of(texts) if texts else ""


def too_noisy(changes: Sequence[Change]) -> int:
    """Count the undecided measurements for which ruled_out() gives no bound."""
    undecided = [change for change in changes if change.verdict == UNKNOWN and not change.accepted]
    return sum(not (_is_bounded(change) or change.measure.part_of) for change in undecided)


def _is_bounded(change: Change) -> bool:
    """Return whether the summary gives the largest loss that a change leaves possible."""
    if change.accepted:
        return False
    if change.verdict == UNKNOWN:
        matters = change.measure.primary or (change.looks_worse and not (change.measure.tail or change.scale))
        return matters and change.worst_loss < _MAX_USEFUL_BOUND
    return change.verdict == NO_CHANGE


def listed(changes: Sequence[Change]) -> str:
    """Name the changes with their sizes, such as ``Manager CPU +4.2 %``. A long list is truncated."""
    return truncate_list([f"{change.measure.label} {size_text(change)}" for change in changes], 4)


def size_text(change: Change) -> str:
    """Format the estimate of a change, such as ``+4.2 %``, or ``up by 3 MB/min`` if it is a difference."""
    if change.difference is None:
        return "unknown" if change.percent is None else f"{percent_text(change.percent)} %"
    direction = "down" if change.difference < 0 else "up"
    return f"{direction} by {quantity(abs(change.difference), change.measure.unit)}" if change.difference else "equal"


def percent_text(value: float) -> str:
    """Format a percentage with its sign, such as ``+4.2`` or ``-35``. Very large values become ``>999``."""
    return ">999" if value > 999 else f"{value:+.{int(abs(value) < 9.95)}f}"


def bound_text(change: Change) -> str:
    """Format the largest change within the confidence interval, such as ``±4.2 %``."""
    if change.scale:
        return f"±{quantity(change.bound * change.scale / 100, change.measure.unit)}"
    return f"±{percent_text(change.bound)[1:]} %"


def mean_text(change: Change, values: Sequence[float]) -> str:
    mean = (
        statistics.geometric_mean if is_ratio_comparable(change.measure, change.base, change.new) else statistics.fmean
    )
    return quantity(mean(values), change.measure.unit) if values else "–"
