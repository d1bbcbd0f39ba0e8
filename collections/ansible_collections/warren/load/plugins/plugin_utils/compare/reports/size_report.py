# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a comparison says about the rounds of one large size."""

from __future__ import annotations

from collections.abc import Iterator

from ...display.wording import display_path
from ...settings.follow_up import follow_up
from ..changes import FASTER, SLOWER, UNKNOWN
from ..gate import BROKEN, INVALID
from ..outcomes import missing_measures
from ..sizes import SKIPPED, SizeOutcome, improvements, likely_losses
from . import change_text, defect_report, failed_runs
from .cause_blocks import Block, named


def problems(size: SizeOutcome) -> list[Block]:
    """Return the blocks that say why a size did not pass, or [] if it did."""
    rounds, unexplained = size.rounds, change_text.NO_PROFILES
    if size.green:
        return []
    if any(document["run"].get("profiling") for document in rounds.new.documents):
        sides = {side: display_path(rounds.traces.parent / side) for side in ("base", "new")}
        command = follow_up("compare").setting(**sides).text()
        unexplained = change_text.NO_CAUSE._replace(advice="Draw the flame graphs of these rounds", command=command)
    failures = failed_runs.all_failures(rounds.new, "new", rounds.label) if size.verdict == BROKEN else []
    if size.verdict == INVALID:
        failures += failed_runs.misses(rounds.new, rounds.unjudged, [], "new", rounds.label)
        failures += failed_runs.missing_values(missing_measures(rounds.base, rounds.new, size.changes), rounds.label)
    if size.verdict == UNKNOWN:
        title = f"With {rounds.label}, this may be a loss or noise: {change_text.listed(likely_losses(size.changes))}."
        failures.append(Block("inconclusive", title, advice="Repeat the comparison while the machine is idle."))
    losses = change_text.moved(size.changes, SLOWER, size.gains, rounds.label, unexplained)
    return [*failures, *defect_report.relapses(rounds.defects, rounds.label), *losses]


def gains(size: SizeOutcome) -> list[Block]:
    if not improvements(size.changes):
        return []
    return change_text.moved(size.changes, FASTER, size.savings, size.rounds.label)


def tolerated(size: SizeOutcome) -> list[Block]:
    """Return the failures that do not count against the new program."""
    rounds = size.rounds
    new_failures = failed_runs.all_failures(rounds.new, "new", rounds.label) if size.verdict != BROKEN else []
    return [*failed_runs.all_failures(rounds.base + rounds.control, "base", rounds.label), *new_failures]


def doubts(size: SizeOutcome) -> Iterator[str]:
    """Yield why a size was skipped, if it was."""
    if size.verdict == SKIPPED:
        reason = "the base program fails" if size.rounds.base_failures else "the rounds did not finish"
        yield f"With {size.rounds.label}, nothing was compared, because {reason}."


def sentence(size: SizeOutcome) -> str:
    """Return the size's outcome, for the full report."""
    outcome = f"{named(problems(size))} {named(gains(size))}".strip()
    if not outcome and size.verdict != SKIPPED:
        other = "other " if any(change.accepted for change in size.changes) else ""
        outcome = f"With {size.rounds.label}, no {other}loss was found."
    return " ".join(filter(None, (outcome, *doubts(size), named(tolerated(size)[:1]))))
