# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compare two single runs: their values, verdicts and test conditions.

Single runs allow no statistics, so the report never calls a change significant.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator

from ....module_utils.api.known_defects import DEFECTS, NOT_TESTED, worst_first
from ....module_utils.judge.conclusion import VERDICTS
from ....module_utils.judge.model import Judgement
from ....module_utils.judge.validity import audit_reasons
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurement import Value, lookup, read, value_of
from ....module_utils.text.units import convert, number, quantity
from ...display.blocks import Fact, Note, Section, Table
from ...display.columns import clean
from ...report.model import Report
from ...report.wording import SIGNS, program_text, value_text
from ...results.model import Results, program_of
from ..compared_measures import compared_objectives
from ..conditions import differences, hollow_worker_notes
from ..defects import state_in

CHANCE = (
    "With one run per side, any change here may be noise (≈ marks a change within the intervals of both values). For "
    "a verdict, repeat the runs with ab.yml."
)
UNLIKE = "These runs had different test conditions, so their values cannot be compared"
LEGEND = ", ".join(f"{SIGNS[verdict]} {verdict}" for verdict in VERDICTS)
_ABSENT_SYMBOL = "·"  # the symbol shown for an objective that one of the runs does not have

# Extra rows after the objectives, as (label, path in the measurements).
_FIGURES = (
    ("API latency p95", "latency.response_time.p95"),
    ("Send lag p99", "latency.send_lag.p99"),
    ("Calls a second", "latency.rate_achieved"),
    ("Highest call rate", "throughput.highest_rate"),
    ("Create to running p99", "await.create_to_running.p99"),
    ("Cleanup time", "cleanup.duration"),
    ("Churn to running p95", "hold.churn.to_running.p95"),
)


@dataclasses.dataclass(frozen=True)
class ComparisonRow:
    """One formatted table row: both runs' values and the change. An objective's row also has both verdict symbols."""

    label: str
    base: str
    new: str
    change: str
    percent: str
    verdicts: str
    style: str


@dataclasses.dataclass(frozen=True)
class Comparison:
    """The comparison of two single runs.

    ``program`` is a message that says whether both runs tested the same program. ``differences`` lists the reasons why
    the values cannot be compared, and ``remarks`` has notes on individual values.
    """

    base: Results
    new: Results
    rows: list[ComparisonRow]
    program: str
    differences: list[str]
    remarks: list[str] = dataclasses.field(default_factory=list)


def compare(base: Results, new: Results) -> Comparison:
    """Compare two results documents."""
    return Comparison(base, new, [*_objectives(base, new), *_figures(base, new)], _program_message(base, new), [
        *differences(base, new), *_audits(base, new)
    ], [*_remarks(base, new), *hollow_worker_notes([base, new])])  # fmt: skip


def report(comparison: Comparison) -> Report:
    """Return the report on two runs, which has no verdict."""
    facts = []
    for name, document in (("Base", comparison.base), ("New", comparison.new)):
        verdict = document["judgement"]["verdict"]
        facts.append(Fact(name, f"{document['run']['id']}, {SIGNS[verdict]} {verdict}", verdict))
        facts.append(Fact("  Program", program_text(document["environment"])))
    warnings = [Note(sentence, "warning") for sentence in comparison.differences]
    rows = [
        (row.label, row.base, row.new, row.change, row.percent, Note(row.verdicts, row.style))
        for row in comparison.rows
    ]
    table = Table(("", "Base", "New", "Change", "%", "Verdict"), rows, labeled=True, numeric=(1, 2, 3, 4))
    return Report(
        title=f"Warren load test: {comparison.base['run']['id']} and {comparison.new['run']['id']}",
        terminal_title="Warren Load Test Comparison",
        sections=[
            Section("runs", "Runs", facts),
            *([Section("differences", UNLIKE, items=warnings)] if warnings else []),
            Section("measurements", "Measurements", tables=[table], footnote=f"Verdicts: {LEGEND}."),
            *_defects(comparison.base, comparison.new),
            Section("notes", "Notes", items=[Note(text) for text in (comparison.program, *comparison.remarks, CHANCE)]),
        ],
    )


def _defects(base: Results, new: Results) -> Iterator[Section]:
    states = {defect.heading: (state_in(base, defect), state_in(new, defect)) for defect in worst_first(DEFECTS)}
    rows = [(name, *pair) for name, pair in states.items() if set(pair) != {NOT_TESTED}]
    if rows:
        yield Section("defects", "Known defects", tables=[Table(("", "Base", "New"), rows, labeled=True)])


def _objectives(base: Results, new: Results) -> Iterator[ComparisonRow]:
    before = {entry["id"]: entry for entry in compared_objectives(base)}
    after = {entry["id"]: entry for entry in compared_objectives(new)}
    for name in dict.fromkeys((*after, *before)):
        pair = (before.get(name), after.get(name))
        objective = after.get(name) or before[name]
        verdicts = [entry["verdict"] if entry else _ABSENT_SYMBOL for entry in pair]
        style = ""
        if verdicts[0] != verdicts[1] and "fail" in verdicts:
            style = verdicts[1] if verdicts[1] in ("fail", "pass") else ""
        old, now = (_in_unit(entry, objective["unit"]) for entry in pair)
        signs = " → ".join(SIGNS.get(verdict, _ABSENT_SYMBOL) for verdict in verdicts)
        texts = [
            value_text(objective | {"value": value, "at_least": bool(entry and entry.get("at_least"))})
            for entry, value in zip(pair, (old, now), strict=True)
        ]
        percent = "≈" if _within_intervals(*pair) else _percent(old, now)
        yield ComparisonRow(clean(objective["label"]), texts[0], texts[1], _change(old, now), percent, signs, style)


def _in_unit(entry: Judgement | None, unit: str) -> float | None:
    return None if entry is None or entry["value"] is None else convert(entry["value"], entry["unit"], unit)


def _figures(base: Results, new: Results) -> Iterator[ComparisonRow]:
    for label, path in _FIGURES:
        entries = [lookup(document["measurements"], path) for document in (base, new)]
        # If a run had too few samples to estimate the percentile, compare the maximums instead.
        if any(isinstance(entry, Figure) and entry.max is not None for entry in entries):
            label, path = f"{label.rpartition(' ')[0]} max", f"{path.rpartition('.')[0]}.max"
            entries = [lookup(document["measurements"], path) for document in (base, new)]
        old, now = (value_of(entry) for entry in entries)
        if old is None and now is None:
            continue
        unit = next((str(entry["unit"]) for entry in entries if isinstance(entry, dict) and entry.get("unit")), "s")
        texts = [quantity(value, unit) if value is not None else "–" for value in (old, now)]
        percent = "≈" if _within_intervals(*entries) else _percent(old, now)
        yield ComparisonRow(label, texts[0], texts[1], _change(old, now), percent, "", "")


def _within_intervals(base: object, new: object) -> bool:
    """Return whether two measured values differ, but each lies within the other's confidence interval."""
    first, second = read(base), read(new)
    if not isinstance(first, Value) or not isinstance(second, Value) or first.value == second.value:
        return False
    return all(
        reading.low is not None and reading.high is not None and reading.low <= other.value <= reading.high
        for reading, other in ((first, second), (second, first))
    )


def _change(base: float | None, new: float | None) -> str:
    """Format the signed difference, in the unit of the values."""
    if base is None or new is None:
        return ""
    return f"{'+' if new > base else ''}{number(new - base)}" if new != base else "="


def _percent(base: float | None, new: float | None) -> str:
    """Format the change as a percentage of the base. Empty if there is no change, or no base to divide by."""
    if not base or new is None or new == base:
        return ""
    return f"{'+' if new > base else ''}{number((new - base) / abs(base) * 100)} %"


def _program_message(base: Results, new: Results) -> str:
    """Return a message that says whether both runs tested the same program."""
    hashes = [program_of(document).get("sha256") for document in (base, new)]
    if not all(hashes):
        return "The runs may have tested different programs: one run has no program hash."
    if hashes[0] == hashes[1]:
        return "Both runs tested the same program."
    return f"The program differs: {program_text(base['environment'])}; now {program_text(new['environment'])}."


def _audits(base: Results, new: Results) -> Iterator[str]:
    for name, document in (("base", base), ("new run", new)):
        if audit_reasons(document["audit"]):
            yield f"The generator of the {name} could not keep up, so its latencies are unreliable."


def _remarks(base: Results, new: Results) -> Iterator[str]:
    """Yield caveats for comparing two throughput tests: different call rates, or a bottleneck outside the server."""
    runs = [("base", base["measurements"]), ("new run", new["measurements"])]
    rates = [measurements.throughput.planned.rate_planned for _name, measurements in runs]
    if rates[0] and rates[1]:
        yield (
            f"Latency was measured at {number(rates[0])} calls a second in the base run, and at {number(rates[1])} in "
            "the new run. Each run used half of its own highest rate."
        )
    for name, measurements in runs:
        if (limit := measurements.throughput.limit).of not in ("", "server"):
            yield f"The highest call rate of the {name} may not be the server's limit: {clean(limit.because)}."
