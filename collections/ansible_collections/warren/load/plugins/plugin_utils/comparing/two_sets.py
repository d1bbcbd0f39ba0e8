# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The report on two sets of runs. PRIVATE to the collection."""

from __future__ import annotations

import math
import statistics
import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import number, quantity
from ansible_collections.warren.load.plugins.plugin_utils.report.junit import Case

from .changes import FASTER, FEWEST, MOST, NO_CHANGE, SLOWER, UNKNOWN, Change
from .conditions import edited
from .gate import Gate, bound_text, decide, fails, percent_text
from .profile_gains import profile_gains
from .sheet import Line, Sheet, described, load_fact, programs, remarks, unlike

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from .sets import RunSet

CHANGES, GATE = "warren.load.changes", "warren.load.gate"
METHOD = (
    "Values are geometric means. Changes in API p50 and CPU are adjusted for the host's speed. The 95 % confidence "
    "applies to all intervals jointly. (+N) means that about N more runs per side are needed."
)
APART = (
    "The two sides ran at different times, so a busier machine can look like a slower program. ab.yml alternates the "
    "runs to avoid this."
)
_TIMES = ("ms", "s", "1/s", "1/min")


def sheet(base: RunSet, new: RunSet, threshold: float, *, error: str = "", same_settings: bool = False) -> Sheet:
    """``same_settings``: one command made all runs, so whatever else differs is an effect of the programs."""
    documents = [*base.documents, *new.documents]
    differing = unlike(documents)
    sides = {"base": base, "new": new}
    differing += [
        f"The {side} runs tested several programs." for side, runs in sides.items() if len(programs(runs)) > 1
    ]
    if differing and not (same_settings or error):
        error = "These runs had different test conditions, so their values cannot be compared."
    error = error or (edited(documents) if same_settings else "")
    gate = decide(base, new, threshold, error)
    notes = [*differing, *remarks(sides), *([] if same_settings or _alternate(base, new) else [APART])]
    found = Sheet(
        title="Warren A/B Comparison",
        verdict=gate.verdict,
        green=gate.green,
        sentence=gate.sentence,
        facts=[("Base", described(base)), ("New", described(new)), *load_fact(documents)],
        heads=("", "Base", "New", "Change, %", "Verdict"),
        lines=[_line(change, threshold) for change in gate.changes],
        method=f"{METHOD} The comparison fails if a measurement is worse by {number(threshold)} % or more.",
        notes=notes,
        cases=[*(_case(change, threshold) for change in gate.changes), _gate_case(gate)],
        data={"threshold": threshold, "differences": differing, "changes": list(map(_data, gate.changes))},
        runs=sides,
    )
    if any(document["run"].get("profiling") for document in documents):
        gains = profile_gains(base.folders, new.folders)
        found.functions, found.pages = [gain.sentence for gain in gains.gains], gains.pages
        found.data["functions"] = [{"function": gain.function, "kind": gain.kind} for gain in gains.gains]
        found.notes += gains.notes
    elif gate.verdict == SLOWER:
        found.notes.append("To see which functions gained CPU or allocations, run both sides with -e profile=true.")
    return found


def verdict_text(change: Change) -> str:
    """The verdict in words that fit the unit."""
    if change.verdict in (SLOWER, FASTER) and change.measure.unit not in _TIMES:
        return "worse" if change.verdict == SLOWER else "better"
    if change.verdict == NO_CHANGE:
        return f"no change beyond {bound_text(change)}"
    if change.verdict != UNKNOWN:
        return change.verdict
    if min(len(change.base), len(change.new)) < FEWEST:
        return UNKNOWN if change.base and change.new else f"only in {'base' if change.base else 'new'} runs"
    return f"{UNKNOWN} ({f'+{change.more_runs}' if change.more_runs else f'>{MOST}'})"


def _alternate(base: RunSet, new: RunSet) -> bool:
    ids = [sorted(str(document["run"]["id"]) for document in runs.documents) for runs in (base, new)]
    return not all(ids) or (ids[0][0] < ids[1][-1] and ids[1][0] < ids[0][-1])


def _mean_text(values: Sequence[float], unit: str) -> str:
    return quantity(statistics.geometric_mean(values), unit) if values else "–"


def _change_text(change: Change) -> str:
    if change.percent is None or change.low is None or change.high is None:
        return ""
    return f"{percent_text(change.percent)} ({percent_text(change.low)} to {percent_text(change.high)})"


def _line(change: Change, threshold: float) -> Line:
    measure = change.measure
    style = {SLOWER: "inconclusive", FASTER: "pass", NO_CHANGE: "", UNKNOWN: "not judged"}[change.verdict]
    means = (_mean_text(values, measure.unit) for values in (change.base, change.new))
    cells = (measure.label, *means, _change_text(change), verdict_text(change))
    return Line(cells, "fail" if fails(change, threshold) else style, {"base": change.base, "new": change.new})


def _case(change: Change, threshold: float) -> Case:
    label, base, new, moved, verdict = _line(change, threshold).cells
    text = f"{label}: {base}, now {new}{f', change in % {moved}' if moved else ''}: {verdict}"
    state = "failure" if fails(change, threshold) else "skipped" if change.verdict == UNKNOWN else "passed"
    name = f"{change.measure.id}: not worse than the base"
    return Case(CHANGES, name, state, kind=change.verdict, message=text, output=text)


def _gate_case(gate: Gate) -> Case:
    state = "passed" if gate.green else "error" if gate.verdict == "error" else "failure"
    return Case(GATE, "The new program passes", state, kind=gate.verdict, message=gate.sentence, output=gate.sentence)


def _data(change: Change) -> dict[str, t.Any]:
    measure = change.measure
    found = {"id": measure.id, "label": measure.label, "unit": measure.unit, "verdict": change.verdict}
    numbers = {"percent": change.percent, "low": change.low, "high": change.high, "more_runs": change.more_runs}
    rounded = {name: round(value, 2) if value and math.isfinite(value) else value for name, value in numbers.items()}
    return {**found, **rounded, "base": list(change.base), "new": list(change.new)}
