# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The report on two sets of runs."""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from ....module_utils.text.units import number, pluralize, truncate_list
from ...display.blocks import Note, Section, Table
from ...report.command import qualify_command
from ...report.model import CaseState, ComparisonVerdict, JUnitCase, Problem
from ...results.model import Results
from .. import passing_threshold
from ..changes import FASTER, MAX_SUGGESTED_RUNS, MIN_RUNS, NO_CHANGE, SLOWER, UNKNOWN, Change, is_speed
from ..conditions import changed_settings_error, hollow_worker_notes
from ..defects import DefectChange
from ..gate import BROKEN, ERROR, INVALID, Gate, decide, is_likely_loss
from ..profiles.call_traces import trace_gains, worth_tracing
from ..profiles.explanations import needs_heap
from ..profiles.profile_gains import Gain, Gains, distinct, profile_gains
from ..sets import RunSet, paired_values
from ..sizes import SKIPPED, TOLERANCE_FACTOR, WRITE_FACTOR, SizeOutcome
from ..thresholds import TAIL_TOLERANCE, Threshold
from . import defect_report, size_report, threshold_report
from .cause_blocks import Block
from .change_text import bound_text, mean_text, percent_text, size_text
from .set_report import (
    GATE,
    SetReport,
    SummaryStory,
    build_set_report,
    condition_differences,
    describe_programs,
    remarks,
    with_blocks,
)
from .story import tell

CHANGES = "warren.load.changes"
METHOD = (
    "Values are geometric means, or arithmetic means if a change is given as a difference. A measurement is worse if "
    "its 99 % interval excludes zero and it grew by more than {} %. For tails, means, disk and log, those are 99.9 % "
    "and {} %."
)
_WORST_FIRST: tuple[ComparisonVerdict, ...] = (ERROR, BROKEN, SLOWER, UNKNOWN, INVALID, FASTER, NO_CHANGE)
HOLLOW = "Changed worker code did not run, because the workers were hollow."
UNLIKE = "These runs had different test conditions, so their values cannot be compared."
ALIKE = "ab.yml runs both programs under the same conditions."
AT_LEAST = "Some searches ended before they found Warren's limit, so their largest size held is only a lower bound."
APART = (
    "The two sides ran at different times, so a busier machine can look like a slower program. ab.yml alternates the "
    "runs to avoid this."
)
PAIRED = (
    "Each change comes from the rounds in which both programs answered the same calls in turns. API latency is that "
    "of ListServices. CPU per call and Background CPU are the two parts of Manager CPU."
)
LARGE = "For these, the tolerance is {} %, for writes {} %, and for tails {} %."
NO_GAIN = "No function uses more CPU or allocates more than chance explains."


def report(
    base: RunSet,
    new: RunSet,
    threshold: Threshold,
    *,
    error: str = "",
    same_settings: bool = False,
    series: str = "",
    method: str = "",
    traces: Path | None = None,
    sizes: Sequence[SizeOutcome] = (),
    omissions: Sequence[str] = (),
    new_program: Mapping[str, object] | None = None,
) -> SetReport:
    """Return the report that compares two sets of runs.

    Set ``same_settings`` if one command started all the runs. Differences in test conditions are then attributed to the
    programs under test, instead of being an error.
    ``series`` is the id with which the user can resume the comparison to add runs.
    ``method`` is a phrase for the report that says how the programs were run, and why.
    ``traces`` is the folder with the profiles of the RPCs that got slower, or else faster.
    ``sizes`` are the outcomes of the large rounds, and ``omissions`` say why any did not run.
    ``new_program`` has the variables that name the new build, if this playbook started its runs.
    """
    documents = [*base.documents, *new.documents]
    sides = {"base": base, "new": new}
    differences = _differences(documents, sides)
    are_unlike = bool(differences) and not (same_settings or error)
    if are_unlike:
        error = UNLIKE
    # The runs of a round have the same settings, so it does not matter if those of the rounds differ.
    if same_settings and not (error or paired_values(base, new)):
        error = changed_settings_error(documents)
    gate = _with_sizes(decide(base, new, threshold, error), sizes)
    paired = any(change.paired for change in gate.changes)
    caveats = [*omissions, *_caveats(base, new, ran_together=same_settings or paired)]
    caveats += threshold_report.caveats(threshold, gate.changes, sizes)

    notes = [f"The programs ran {method}."] if method else []
    notes += [*([PAIRED] if paired else []), *differences, *remarks(sides), *caveats]
    shown = [change for change in gate.changes if _deserves_row(change, gate.changes)]
    hidden = [change for change in gate.changes if change not in shown]
    if noisy := [change.measure.label for change in hidden if change.verdict == UNKNOWN and not change.measure.part_of]:
        notes.append(f"Not decided: {truncate_list(noisy, 6)}.")
    sections = [_measurements(shown, hidden, threshold)] if gate.changes else []
    data = {"threshold": threshold.general, "differences": differences, "changes": list(map(_data, gate.changes))}
    if method:
        data["method"] = method

    gains = None
    if any(document["run"].get("profiling") for document in documents):
        gains = _profile_changes(base, new, gate.changes, traces)
        sections += _functions(gains, " in the small rounds" if sizes else "")
        data |= _function_data(gains.gains, gains.savings)
        notes += gains.notes
    elif gate.verdict == FASTER:
        notes.append("To see which functions cost less, run both programs with -e profile=true.")
    if sizes:
        sections.append(_sizes(sizes, threshold))
        data["sizes"] = list(map(_size_data, sizes))
    rounds = [size.rounds for size in sizes]
    defects = defect_report.most_telling([*gate.defects, *(change for size in rounds for change in size.defects)])
    data["defects"] = list(map(defect_report.data, defects))

    if are_unlike:
        story = SummaryStory(UNLIKE, [Block("error", UNLIKE, evidence=differences, effects=[ALIKE])])
    else:
        story = tell(gate, sides, sizes, gains, defects, error=error, series=series)
        story.caveats += [*differences, *caveats]
    if gate.verdict in (SLOWER, UNKNOWN) and (passing := passing_threshold.find(base, new, rounds, threshold)):
        changes = [*gate.changes, *(change for size in sizes for change in size.changes)]
        story.sections = [*story.sections, threshold_report.offer(passing, changes, series)]
        data["passing_threshold"] = str(passing)
    _add_limits_of_pass(story, gate, base, new, new_program)
    return build_set_report(
        "Warren A/B Comparison",
        (gate.verdict, gate.green),
        story,
        sides,
        sections,
        notes=notes,
        cases=_cases(gate, story, defects, sizes),
        data=data,
        pages=gains.pages if gains else {},
        large=[side for size in rounds for side in (("base", size.base), ("base", size.control), ("new", size.new))],
    )


def _differences(documents: Sequence[Results], sides: Mapping[str, RunSet]) -> list[str]:
    """Return a sentence for each way in which the runs were not alike."""
    differences = condition_differences(documents)
    for side, runs in sides.items():
        if len(describe_programs(runs)) > 1:
            differences.append(f"The {side} runs tested several programs.")
    return differences


def _caveats(base: RunSet, new: RunSet, *, ran_together: bool) -> list[str]:
    """Return a sentence for each circumstance that weakens the comparison."""
    documents = [*base.documents, *new.documents]
    searches = [document["measurements"].capacity for document in documents]
    caveats = [] if ran_together or _overlap_in_time(base, new) else [APART]
    caveats += hollow_worker_notes(documents)
    if any(search.holds and not search.fails_at for search in searches):
        caveats.append(AT_LEAST)
    return caveats


def _add_limits_of_pass(
    story: SummaryStory, gate: Gate, base: RunSet, new: RunSet, new_program: Mapping[str, object] | None
) -> None:
    """Say what a passing comparison leaves open: a faster program may do less, and hollow workers run no code."""
    if gate.verdict == FASTER:
        offer = Note(f"  {qualify_command(new.documents[0]['run'], new_program or {})}")
        section = Section("qualify", "Doing less is faster too. To rule that out", notes=[offer])
        story.sections = [*story.sections, section]
    documents = [*base.documents, *new.documents]
    if gate.green and any("hollow" in document["run"]["marks"] for document in documents):
        story.postscript = HOLLOW


def _cases(
    gate: Gate, story: SummaryStory, defects: Sequence[DefectChange], sizes: Sequence[SizeOutcome]
) -> list[JUnitCase]:
    """Return a JUnit case for each change, defect and size, and one for the verdict."""
    state: CaseState = "passed" if gate.green else "error" if gate.verdict == ERROR else "failure"
    cases = [_case(change, story.problems) for change in gate.changes]
    cases += map(defect_report.case, defects)
    cases += map(_size_case, sizes)
    cases.append(JUnitCase(GATE, "The new program passes", state, kind=gate.verdict, output=story.sentence))
    return cases


def _with_sizes(gate: Gate, sizes: Sequence[SizeOutcome]) -> Gate:
    """Return the gate of the small rounds, with the worst verdict of all sizes."""
    verdicts = {gate.verdict, *(size.verdict for size in sizes)}
    return dataclasses.replace(gate, verdict=next(verdict for verdict in _WORST_FIRST if verdict in verdicts))


def _profile_changes(base: RunSet, new: RunSet, changes: Sequence[Change], traces: Path | None) -> Gains:
    """Compare the profiles. Report savings only if a measurement improved, to avoid false positives."""
    moved = [change for change in changes if change.verdict in (SLOWER, FASTER)]
    gains = profile_gains(base.folders, new.folders, heap=needs_heap(moved))
    if not any(change.verdict == FASTER for change in moved):
        gains = dataclasses.replace(gains, savings=[])
    traced_changes = worth_tracing(changes)
    traced_gains = trace_gains(traces, traced_changes) if traces else []
    got_slower = any(change.verdict == SLOWER for change in traced_changes)
    return gains.after(traced_gains, []) if got_slower else gains.after([], traced_gains)


def _sizes(sizes: Sequence[SizeOutcome], threshold: Threshold) -> Section:
    """Return a line for each size. Only the page also has their tables."""
    styles = {BROKEN: "fail", SLOWER: "fail", INVALID: "invalid", FASTER: "pass"}
    styles |= dict.fromkeys((SKIPPED, UNKNOWN), "not judged")
    details = [
        Section(
            f"size-{size.rounds.id}",
            f"With {size.rounds.label}",
            tables=[_table(size.changes)],
            items=[Note(gain.sentence) for gain in distinct([*size.gains, *size.savings])],
        )
        for size in sizes
        if size.changes
    ]
    general = threshold.general
    tail_tolerance = TOLERANCE_FACTOR * max(general, TAIL_TOLERANCE)
    tolerances = map(number, (TOLERANCE_FACTOR * general, WRITE_FACTOR * general, tail_tolerance))
    items = [Note(size_report.sentence(size), styles.get(size.verdict, "")) for size in sizes]
    return Section("sizes", "Large clusters", items=items, footnote=LARGE.format(*tolerances), details=details)


def _deserves_row(change: Change, changes: Sequence[Change]) -> bool:
    """Return whether a change gets a row: if it matters to the verdict, or if it is a decided median."""
    if total := next((other for other in changes if other.measure.id == change.measure.part_of), None):
        return total.verdict in (SLOWER, FASTER)
    if change.accepted:
        return True
    if change.verdict == UNKNOWN:
        return change.measure.primary or is_likely_loss(change) or (change.looks_worse and not change.measure.tail)
    return change.verdict != NO_CHANGE or not change.measure.tail


def _measurements(shown: Sequence[Change], hidden: Sequence[Change], threshold: Threshold) -> Section:
    """Return the table of ``shown``. Only the page also has a table of ``hidden``."""
    method = METHOD.format(number(threshold.general), number(max(threshold.general, TAIL_TOLERANCE)))
    if threshold.named:
        method += f" The exceptions are in threshold={threshold}."
    if tail_bounds := [change.worst_loss for change in hidden if change.verdict == NO_CHANGE and change.measure.tail]:
        count = pluralize(len(tail_bounds), "more measurement")
        method = f"For {count}, more than {percent_text(max(0.0, *tail_bounds))} % is ruled out. {method}"
    details = [Section("other-measurements", "Other measurements", tables=[_table(hidden)])] if hidden else []
    tables = [_table(shown)] if shown else []
    return Section("measurements", "Measurements", tables=tables, footnote=method, details=details)


def _table(changes: Sequence[Change]) -> Table:
    return Table(
        ("", "Base", "New", "Change, %", "Verdict"),
        [_row(change) for change in changes],
        labeled=True,
        numeric=(1, 2, 3),
        plots=[{"base": change.base, "new": change.new} for change in changes],
    )


def _functions(gains: Gains, suffix: str) -> Iterator[Section]:
    """Yield the functions that cost more, and those that cost less."""
    links = [Note(name, link=name) for name in gains.pages]
    details = [Section("flame-graphs", "Differential flame graphs", items=links)]
    if gains.gains or (gains.pages and not gains.savings):
        texts = [gain.sentence for gain in distinct(gains.gains)] or [NO_GAIN]
        yield Section("functions", f"Functions that cost more{suffix}", items=list(map(Note, texts)), details=details)
        details = []
    if items := [Note(saving.sentence) for saving in distinct(gains.savings)]:
        yield Section("cheaper-functions", f"Functions that cost less{suffix}", items=items, details=details)


def _function_data(gains: Sequence[Gain], savings: Sequence[Gain]) -> dict[str, object]:
    lists = {"functions": distinct(gains), "cheaper_functions": distinct(savings)}
    return {key: [{"function": gain.function, "kind": gain.kind} for gain in group] for key, group in lists.items()}


def verdict_text(change: Change) -> str:
    """Format a change's verdict. Only times and rates are "slower" or "faster"; the rest are "worse" or "better"."""
    if change.accepted:
        return "accepted"
    if change.verdict in (SLOWER, FASTER) and not is_speed(change.measure):
        return "worse" if change.verdict == SLOWER else "better"
    if change.verdict == NO_CHANGE:
        return f"no change beyond {bound_text(change)}"
    if change.verdict != UNKNOWN:
        return change.verdict
    if min(len(change.base), len(change.new)) < MIN_RUNS:
        return UNKNOWN if change.base and change.new else f"only in {'base' if change.base else 'new'} runs"
    return f"{UNKNOWN} ({f'+{change.more_runs}' if change.more_runs else f'>{MAX_SUGGESTED_RUNS}'})"


def _overlap_in_time(base: RunSet, new: RunSet) -> bool:
    ids = [sorted(document["run"]["id"] for document in runs.documents) for runs in (base, new)]
    return not all(ids) or (ids[0][0] < ids[1][-1] and ids[1][0] < ids[0][-1])


def _change_text(change: Change) -> str:
    if change.scale:
        return size_text(change)
    if change.percent is None or change.low is None or change.high is None:
        return ""
    return f"{percent_text(change.percent)} ({percent_text(change.low)} to {percent_text(change.high)})"


def _row(change: Change) -> tuple[str | Note, ...]:
    measure = change.measure
    style = {SLOWER: "fail", FASTER: "pass", NO_CHANGE: "", UNKNOWN: "not judged"}[change.verdict]
    means = (mean_text(change, values) for values in (change.base, change.new))
    verdict = (
        NO_CHANGE if change.verdict == NO_CHANGE and not (change.scale or change.accepted) else verdict_text(change)
    )
    return measure.label, *means, _change_text(change), Note(verdict, style)


def _case(change: Change, problems: Sequence[Problem]) -> JUnitCase:
    label, base, new, change_phrase, _verdict = _row(change)
    change_phrase = change_phrase and (f", {change_phrase}" if change.scale else f", change in % {change_phrase}")
    text = f"{label}: {base}, now {new}{change_phrase}: {verdict_text(change)}"
    state: CaseState = "failure" if change.verdict == SLOWER else "skipped" if change.verdict == UNKNOWN else "passed"
    name = f"{change.measure.id}: not worse than the base"
    related = [problem for problem in problems if state == "failure" and change.measure.id in problem.objectives]
    return with_blocks(JUnitCase(CHANGES, name, state, kind=change.verdict, output=text), text, related)


def _size_case(size: SizeOutcome) -> JUnitCase:
    state: CaseState = "skipped" if size.verdict == SKIPPED else "passed" if size.green else "failure"
    name = f"many {size.rounds.id}: not worse than the base"
    text = size_report.sentence(size)
    return with_blocks(
        JUnitCase(CHANGES, name, state, kind=size.verdict, output=text), text, size_report.problems(size)
    )


def _size_data(size: SizeOutcome) -> dict[str, object]:
    head = {"id": size.rounds.id, "label": size.rounds.label, "verdict": size.verdict}
    lists = {"changes": list(map(_data, size.changes)), "defects": list(map(defect_report.data, size.rounds.defects))}
    return {**head, "summary": size_report.sentence(size), **lists, **_function_data(size.gains, size.savings)}


def _data(change: Change) -> dict[str, object]:
    measure = change.measure
    head = {"id": measure.id, "label": measure.label, "unit": measure.unit, "verdict": change.verdict}
    numbers = {"percent": change.percent, "low": change.low, "high": change.high, "more_runs": change.more_runs}
    if change.scale:
        numbers |= dict.fromkeys(("percent", "low", "high"))
    rounded = {name: round(value, 2) if value and math.isfinite(value) else value for name, value in numbers.items()}
    difference = {"difference": change.difference} if change.scale else {}
    return {**head, **rounded, **difference, "base": list(change.base), "new": list(change.new)}
