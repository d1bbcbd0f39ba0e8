# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Phrases for the short and the full report of a history."""

from __future__ import annotations

import re
from collections.abc import Sequence

from ....module_utils.text.units import pluralize, quantity
from ..run_summaries import RunSummary
from .folder import Runs
from .groups import MedianShift, RunGroup


def run_date(run: RunSummary) -> str:
    """Return the date of a run, in UTC."""
    return run.started.date().isoformat()


def overview(runs: Runs, groups: Sequence[RunGroup]) -> str:
    """Summarize a history, such as ``40 runs in 2 groups of comparable runs, 1 change point.``"""
    change_count = sum(len(group.changes) for group in groups)
    text = f"{pluralize(len(runs.records), 'run')} in {pluralize(len(groups), 'group')} of comparable runs"
    if any(group.searched for group in groups):
        text += f", {pluralize(change_count, 'change point') if change_count else 'no change point'}"
    return f"{text}."


def describe_unfinished(runs: Runs) -> str:
    """Describe the unfinished runs, such as ``2 runs that errored, were killed or have not ended``."""
    verbs = "was killed or has" if len(runs.unfinished) == 1 else "were killed or have"
    return f"{pluralize(len(runs.unfinished), 'run')} that errored, {verbs} not ended"


def title(group: RunGroup) -> str:
    """Return a group's title, such as ``load, small: 40 runs, 2026-11-01 to 2026-12-10 (group 9be0ea31)``."""
    first, last = group.runs[0], group.runs[-1]
    days = " to ".join(dict.fromkeys((run_date(first), run_date(last))))
    load = ", ".join(filter(None, (first.scenario, first.scale)))
    return f"{load}: {pluralize(len(group.runs), 'run')}, {days} (group {group.id})"


def no_change_message(group: RunGroup) -> str:
    """Return the summary message for a group that has no change point."""
    return (
        "No change point."
        if group.searched
        else f"Finding a change point needs at least {group.needed} comparable runs."
    )


def differences(group: RunGroup, groups: Sequence[RunGroup]) -> list[str]:
    """Describe how a group's test conditions differ from those of the newest group with the same scenario and scale."""
    run = group.runs[0]
    newest = next(
        other.runs[0] for other in groups if (other.runs[0].scenario, other.runs[0].scale) == (run.scenario, run.scale)
    )
    return condition_differences(run, newest)


def condition_differences(run: RunSummary, other: RunSummary) -> list[str]:
    """Describe the conditions of ``run`` that differ from those of ``other``, without the parts that both share."""
    descriptions = []
    for name in run.conditions | other.conditions:
        text, other_text = run.conditions.get(name, "not set"), other.conditions.get(name, "not set")
        if text != other_text:
            parts = [part for part in re.split("[,;] ", text) if part not in re.split("[,;] ", other_text)]
            descriptions.append(f"{name}: {', '.join(dict.fromkeys(parts)) or text or 'none'}")
    return descriptions


def describe_builds(change: MedianShift) -> str:
    """Describe which builds of Warren were tested before and after a change in the results."""
    before, after = change.previous.program, change.run.program
    return f"unchanged, {after}" if before.identity == after.identity else f"{before} → {after}"


def format_medians(change: MedianShift) -> str:
    """Format the medians before and after a change point, such as ``2.01 ms → 2.99 ms``."""
    return " → ".join(quantity(value, change.measure.unit) for value in (change.before, change.after))


def format_change_size(change: MedianShift) -> str:
    """Format the size of a change, such as ``+49 %, worse``."""
    meaning = {"fail": "worse", "pass": "better", "": "in the load generator"}[change.style]
    return meaning if change.percent is None else f"{change.percent:+.0f} %, {meaning}"


def describe_uncertainty(change: MedianShift) -> str:
    """Describe how far a change point may be off, such as ``up to 1 run earlier or 2 runs later``, or "" if exact."""
    runs_earlier = next(index for index, run in enumerate(change.possible) if run is change.run)
    sides = {"earlier": runs_earlier, "later": len(change.possible) - 1 - runs_earlier}
    text = " or ".join(f"{pluralize(count, 'run')} {side}" for side, count in sides.items() if count)
    return text and f"up to {text}"
