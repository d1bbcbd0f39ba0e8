# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Text views of a profile, like the top, list and peek commands of `go tool pprof`, plus confidence intervals."""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from .pprof import sampling, views
from .pprof.profile import Profile, ProfileError, ValueType, difference, matching, prune_frames
from .pprof.reading import read

if t.TYPE_CHECKING:
    from collections.abc import Hashable

    from ..display.columns import Line
    from .pprof.profile import Location

    Row = dict[str, object]  # of the module's result
    Answer = tuple[list[Line], list[Row]]

VIEWS = ("top", "cum", "packages", "list", "peek", "stacks")
OF_A_FUNCTION = ("list", "peek")
INTERVAL_COLUMN_WIDTH = 22  # width of the confidence interval column, in characters


@dataclasses.dataclass(frozen=True)
class Question:
    """A request to show a view of a profile file. ``rows`` limits the number of rows; 0 means no limit.

    ``base`` and ``diff_base`` both name a profile to subtract, as in pprof. With ``diff_base``, percentages are
    relative to the subtracted profile's total.
    """

    file: str
    view: str = "top"
    function: str = ""
    base: str = ""
    diff_base: str = ""
    sample_type: str = ""
    rows: int = 20

    def shows(self, position: int) -> bool:
        """Return whether the row at ``position``, counted from 1, is printed."""
        return not self.rows or position <= self.rows


@dataclasses.dataclass(frozen=True)
class ValueFormat:
    """Formats a profile's values, either in their unit or as a percentage of ``total``."""

    kind: ValueType
    total: int

    def value(self, number: float) -> str:
        """Format a value in the profile's unit, such as ``3.2 MB``."""
        return self.kind.text(number) if number else "0"

    def share(self, number: float) -> str:
        """Format a value as a percentage of the total, such as ``12.5 %``."""
        return f"{100 * number / self.total:.1f} %" if self.total else "-"


class _Interval(t.NamedTuple):
    value: float
    low: float
    high: float
    significant: bool | None = None  # None if it was not tested


class _Cell(t.NamedTuple):
    """A value in a view, its confidence interval, and the width of the interval's column."""

    value: int
    interval: _Interval | None
    width: int

    def bounds(self, prefix: str = "") -> Row:
        fields = self.interval._asdict() if self.interval else {}
        return {prefix + name: end for name, end in fields.items() if name != "value" and end is not None}

    def text(self, scale: ValueFormat, *, share: bool = False) -> str:
        bounds = f"{scale.value(self.interval.low)} to {scale.value(self.interval.high)}" if self.interval else ""
        percentage = f" {scale.share(self.value):>8}" if share else ""
        return f"{scale.value(self.value):>10}{percentage}{bounds.rjust(self.width)}"


def answer(question: Question) -> tuple[list[Line], list[Row]]:
    """Return the requested view as terminal lines and as data rows. Raises ProfileError if it cannot be produced."""
    _validate(question)
    profile = read(Path(question.file).expanduser())
    base = question.base or question.diff_base
    before = read(Path(base).expanduser()) if base else None
    viewed = prune_frames(profile if before is None else difference(profile, before, of_base=bool(question.diff_base)))
    column = viewed.column(question.sample_type)
    scale = ValueFormat(viewed.types[column], viewed.totals[column])
    if before is not None:
        before = prune_frames(before._replace(drop=profile.drop, keep=profile.keep))
    bars = _ErrorBars(prune_frames(profile), before, scale.kind.type)
    if question.view == "list":
        lines, rows = _list_view(viewed, question, scale, bars)
    elif question.view == "peek":
        lines, rows = _peek_view(viewed, question, scale, bars)
    elif question.view == "stacks":
        lines, rows = _stacks_view(viewed, question, scale, bars)
    else:
        lines, rows = _top_view(viewed, question, scale, bars)
    if not rows and before is not None and not views.top(viewed, question.sample_type):
        lines = [[("Nothing changed.", "")]]
    elif not rows:
        filter_text = (
            f" in functions that match {question.function!r}: to list the function names, use the view `top`"
            if question.function
            else ""
        )
        raise ProfileError(f"{question.file} has no samples of {scale.kind.type}{filter_text}.")
    title = f"{scale.kind.type} of {Path(question.file).name}" + (f", less {Path(base).name}" if base else "")
    head: list[Line] = [[(title, "title")], [(f"Percentages are relative to {scale.value(scale.total)}.", "")]]
    head += [[(bars.failure_reason, "dim")]] if bars.failure_reason else []
    omitted = len(rows) - question.rows
    footer: list[Line] = [[(f"{omitted} more (rows=0 shows all)", "dim")]] if question.rows and omitted > 0 else []
    return head + lines + footer, rows


class _ErrorBars:
    """Computes 95 % confidence intervals for a heap profile or a heap diff. Other profile types have none."""

    def __init__(self, profile: Profile, before: Profile | None, kind: str) -> None:
        self.profile, self.before, self.kind = profile, before, kind
        self.failure_reason = ""
        try:
            self.available = bool(self.by_location(views.stack_key))
        except sampling.DeltaError as error:
            self.available, self.failure_reason = False, str(error)
        except ProfileError:
            self.available = False  # no intervals: not a heap profile, or the sampling rates differ

    def by_location(self, places: sampling.Places, *, test_significance: bool = False) -> dict[Hashable, _Interval]:
        """Return each code location's value and confidence interval.

        If ``test_significance`` is true and two heaps are compared, also report whether each location's growth is
        statistically significant.
        """
        if self.before is None:
            estimates = sampling.estimate_heap_use(self.profile, self.kind, places)
            return {place: _Interval(each.value, each.low, each.high) for place, each in estimates.items()}
        # Cumulative allocation counts can only grow, so test only the in-use values for significance.
        tested = test_significance and self.kind.startswith("inuse_")
        growths = sampling.growth(self.before, self.profile, self.kind, places, sampling.ALARM if tested else 0)
        return {
            each.place: _Interval(each.value, each.low, each.high, each.significant if tested else None)
            for each in growths
        }


class _Intervals:
    """The confidence intervals for one grouping, such as by function or by line. Empty if the profile has none."""

    def __init__(self, bars: _ErrorBars, places: sampling.Places, *, tested: bool = False) -> None:
        self.intervals = bars.by_location(places, test_significance=tested) if bars.available else {}
        self.width = INTERVAL_COLUMN_WIDTH if bars.available else 0

    def cell(self, place: Hashable, value: int) -> _Cell:
        """Return ``value`` with the interval of the code location ``place``, unless that is of a different number.

        That happens for a recursive function, whose value is not the sum of its lines' values.
        """
        interval = self.intervals.get(place)
        return _Cell(value, interval if interval and interval.value == value else None, self.width)


def _costs(row: views.CostRow | views.Routine | views.Line, flat: _Cell, cum: _Cell) -> Row:
    return {**row._asdict(), **flat.bounds(), **cum.bounds("cum_")}


def _top_view(profile: Profile, question: Question, scale: ValueFormat, bars: _ErrorBars) -> Answer:
    by_package = question.view == "packages"
    rank, keys = (views.by_package, views.packages) if by_package else (views.top, views.functions)
    flats = _Intervals(bars, views.innermost(keys), tested=True)
    cums = _Intervals(bars, views.all_frame_keys(keys))
    interval_header = f"{'95 % interval':>{INTERVAL_COLUMN_WIDTH}}" if bars.available else ""
    header = f"{'flat':>10} {'flat%':>8}{interval_header} {'cum':>10} {'cum%':>8}{interval_header}  function"
    lines: list[Line] = [[(header, "dim")]]
    rows: list[Row] = []
    for row in rank(profile, question.sample_type, question.view == "cum"):
        flat, cum = flats.cell(row.name, row.flat), cums.cell(row.name, row.cum)
        rows.append(_costs(row, flat, cum))
        if question.shows(len(rows)):
            name = row.name + (f" ({row.inlined})" if row.inlined else "")
            note = " - grew by more than sampling noise" if flat.interval and flat.interval.significant else ""
            text = f"{flat.text(scale, share=True)} {cum.text(scale, share=True)}  {name}{note}"
            lines.append([(text, "problem" if note else "")])
    return lines, rows


def _list_view(profile: Profile, question: Question, scale: ValueFormat, bars: _ErrorBars) -> Answer:
    def routines(location: Location) -> list[tuple[str, str]]:
        return [(name, file) for name, file, _line in views.lines(location)]

    flats, cums = _Intervals(bars, views.innermost(routines)), _Intervals(bars, views.all_frame_keys(routines))
    line_flats = _Intervals(bars, views.innermost(views.lines))
    line_cums = _Intervals(bars, views.all_frame_keys(views.lines))
    lines: list[Line] = []
    rows: list[Row] = []
    for routine in views.by_line(profile, question.function, question.sample_type):
        key = (routine.name, routine.file)
        flat, cum = flats.cell(key, routine.flat), cums.cell(key, routine.cum)
        cells = [
            (line, line_flats.cell((*key, line.line), line.flat), line_cums.cell((*key, line.line), line.cum))
            for line in routine.lines
        ]
        rows.append(_costs(routine, flat, cum) | {"lines": [_costs(*of_line) for of_line in cells]})
        if question.shows(len(rows)):
            lines.append([(f"{routine.name} in {routine.file or 'an unknown file'}", "title")])
            lines.append([(f"{flat.text(scale)} {cum.text(scale)}  (flat, cum), {scale.share(routine.cum)}", "")])
            lines += [[(f"{own.text(scale)} {total.text(scale)}  line {line.line}", "")] for line, own, total in cells]
    return lines, rows


def _peek_view(profile: Profile, question: Question, scale: ValueFormat, bars: _ErrorBars) -> Answer:
    flats = _Intervals(bars, views.innermost(views.functions))
    cums = _Intervals(bars, views.all_frame_keys(views.functions))
    matches = views.peek(profile, question.function, question.sample_type)
    matched = {match.row.name for match in matches}
    calls = _Intervals(bars, lambda sample: [call for call in views.calls(sample) if not matched.isdisjoint(call)])
    indent = " " * (11 + calls.width)  # aligns callers and callees with the `cum` columns
    lines: list[Line] = []
    rows: list[Row] = []
    for row, caller_edges, callee_edges in matches:
        flat, cum = flats.cell(row.name, row.flat), cums.cell(row.name, row.cum)
        callers = [(edge, calls.cell((edge.name, row.name), edge.value)) for edge in caller_edges]
        callees = [(edge, calls.cell((row.name, edge.name), edge.value)) for edge in callee_edges]
        neighbours: Row = {
            "callers": [edge._asdict() | cell.bounds() for edge, cell in callers],
            "callees": [edge._asdict() | cell.bounds() for edge, cell in callees],
        }
        rows.append(_costs(row, flat, cum) | neighbours)
        if question.shows(len(rows)):
            lines += [[(f"{indent}{cell.text(scale)}  from {edge.name}", "dim")] for edge, cell in callers]
            lines.append([(f"{flat.text(scale)} {cum.text(scale)}  {row.name}", "title")])
            lines += [[(f"{indent}{cell.text(scale)}  in {edge.name}", "dim")] for edge, cell in callees]
    return lines, rows


def _stacks_view(profile: Profile, question: Question, scale: ValueFormat, bars: _ErrorBars) -> Answer:
    stacks = _Intervals(bars, views.stack_key)
    groups = views.by_stack(profile, question.sample_type)
    if question.function:
        matched_names = matching(question.function, {frame.function for group in groups for frame in group.stack})
        groups = [group for group in groups if any(frame.function in matched_names for frame in group.stack)]
    lines: list[Line] = []
    rows: list[Row] = []
    for group in groups:
        cell = stacks.cell((group.stack, group.labels), group.value)
        labels = {key: f"{value} {unit}" if unit else value for key, value, unit in group.labels}
        frames = [frame._asdict() for frame in group.stack]
        rows.append({"value": group.value, **cell.bounds(), "labels": labels, "stack": frames})
        if question.shows(len(rows)):
            names = [f"{frame.function} {Path(frame.file).name}:{frame.line}" for frame in group.stack] or ["<unknown>"]
            value = cell.text(scale)
            lines.append([(f"{value}  {names[0]}", "title")])
            lines += [[(f"{'':{len(value)}}  {key}: {label}", "")] for key, label in labels.items()]
            lines += [[(f"{'':{len(value)}}  {name}", "dim")] for name in names[1:]]
    return lines, rows


def _validate(question: Question) -> None:
    if not question.file:
        raise ProfileError(
            "Which profile? Give its path in the option `file`, such as "
            "results/latest/profiles/manager-1-load-cpu.pb.gz."
        )
    if question.base and question.diff_base:
        raise ProfileError(
            "base and diff_base are both given: use only one. With base, percentages are relative to the difference "
            "between the profiles; with diff_base, they are relative to the base profile."
        )
    if question.view in OF_A_FUNCTION and not question.function:
        raise ProfileError(
            f"The view `{question.view}` needs a function: set the option `function` to a regular expression."
        )
    if question.rows < 0:
        raise ProfileError(f"rows is {question.rows}: it must be 0 (all rows) or more.")
