# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Summarise a run's plan in at most ten lines."""

from __future__ import annotations

import typing as t

from ..display.columns import WIDTH, Line, clip, note_lines, pad, width, wrap

LINES = 10
MIN_PLAN_LINES = 5  # minimum number of lines that describe the run, however many warnings there are
# The labels of the plan lines that may appear in the summary, in order of priority.
LABELS_BY_PRIORITY = (
    "Cluster",
    "Build",
    "Containerd",
    "Duration",
    "Steps",
    "Fault",
    "Creates",
    "Holds",
    "Repeats",
    "Measures",
    "Profiles",
    "Runs",
    "Needs",
    "Image",
    "Canaries",
)


class PlanFact(t.NamedTuple):
    """A line of the plan. ``step`` is the id of the step that it is about, if the label must say so."""

    kind: str
    text: str
    step: str = ""
    details: str = ""  # only for the full plan

    @property
    def label(self) -> str:
        return f"{self.kind} ({self.step})" if self.step else self.kind


def short_plan(facts: list[PlanFact], warnings: list[str], title: str) -> list[Line]:
    """Return a summary of the plan as terminal lines. Warnings that do not fit are omitted; see overflow_warnings()."""
    warning_lines = [line for warning in warnings[: _count_fitting(warnings)] for line in _warning_lines(warning)]
    room = LINES - 1 - len(warning_lines)
    kinds = [fact.kind for fact in facts]
    # Several lines can share a label. Rank the first line of every label ahead of any label's second line.
    ranked = sorted(
        (kinds[:index].count(kind), LABELS_BY_PRIORITY.index(kind), index)
        for index, kind in enumerate(kinds)
        if kind in LABELS_BY_PRIORITY
    )
    chosen_indexes = [index for _nth, _rank, index in ranked[:room]]
    indent = min(WIDTH // 3, max((width(facts[index].label) for index in chosen_indexes), default=0) + 2)
    spare_lines = room - len(chosen_indexes)
    rows: dict[int, list[str]] = {}
    for index in chosen_indexes:
        rows[index] = wrap(facts[index].text, WIDTH, f"  {pad(facts[index].label + ':', indent - 1)} ")
        if len(rows[index]) - 1 <= spare_lines:
            spare_lines -= len(rows[index]) - 1
        else:
            rows[index] = [clip(f"{rows[index][0]} {rows[index][1].lstrip()}", WIDTH)]
    heading: Line = [(clip(f"{title} (--check shows the full plan)", WIDTH), "title")]
    return [heading, *([(row, "")] for index in sorted(rows) for row in rows[index]), *warning_lines]


def overflow_warnings(warnings: list[str]) -> list[Line]:
    """Return the lines of the warnings that do not fit into short_plan()."""
    return [line for warning in warnings[_count_fitting(warnings) :] for line in note_lines(warning, "Warning: ", "  ")]


def _warning_lines(text: str) -> list[Line]:
    return note_lines(text, "  ! ")


def _count_fitting(warnings: list[str]) -> int:
    room = LINES - 1 - MIN_PLAN_LINES
    for count, warning in enumerate(warnings):
        room -= len(_warning_lines(warning))
        if room < 0:
            return count
    return len(warnings)
