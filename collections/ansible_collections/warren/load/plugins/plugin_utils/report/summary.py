# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render the summary that is printed at the end of a run. It fits on one screen if the run passed.

PRIVATE to the collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.warren.load.plugins.plugin_utils._common.columns import (
    WIDTH,
    clean,
    pad,
    width,
    wrap,
    wrap_with_command,
)
from ansible_collections.warren.load.plugins.plugin_utils._phases import PHASES

from . import known_defects
from .problems import DISTURBANCE_EVIDENCE, SLOW_HARDWARE
from .wording import FINDING_SIGNS

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from ansible_collections.warren.load.plugins.plugin_utils._common.columns import Line

    from .model import Finding, Objective, Problem, Report

SCREEN_LINES = 40  # the number of lines on one screen
MAX_EVIDENCE_LINES = 4
MAX_FINDINGS_ON_FAILURE = 3  # maximum findings shown for a failed run; most of them are just symptoms of the failure
# Findings that are shown even if the summary outgrows the screen: nothing else tells of them.
_ALWAYS_SHOWN = ("waste-", "not-found-", "fault-not-as-planned", "audit-void")
# The findings that tell of a busy host. The summary has only the first that applies, and the report has all.
_BUSY_HOST = ("manager-disturbed", "audit-void", "host-floor")
MAX_FAULT_FACTS = 12
CELL_WIDTH = (WIDTH - 2) // 2  # width in characters of one objective when two share a line
# The lines that the summary always shows, as name prefixes by section. Most are in the sample of Warren's guide.
_REQUIRED_FACTS: dict[str, tuple[str, ...]] = {
    "configuration": ("",),
    "results": ("Total Duration", "Service Creation Rate", "Failed Creations"),
    "faults": ("Fault", "New Leader", "Workers", "Containers"),
    "cost": ("",),
    "defects": known_defects.MAIN_FACTS,
    "memory": ("Manager", "Worker"),
    **{section: ("",) for phase in PHASES.values() if phase.standalone for section in phase.sections},
}
_ALL_FACTS = _REQUIRED_FACTS | {"profiles": ("Flame Graphs",)}
_ALL_FACTS |= {section: prefixes for phase in PHASES.values() for section, prefixes in phase.main_facts.items()}
# In a fault test, the guide's lines give way before the faults do.
_FAULT_FACTS = {
    "configuration": ("Scenario", "Build", "Scale"),
    "faults": _REQUIRED_FACTS["faults"],
    "defects": known_defects.MAIN_FACTS,
}
_WITH_NODES = _ALL_FACTS | {"nodes": ("Spread", "Slowest")}


def summary(report: Report, path: str = "", columns: int = WIDTH) -> list[Line]:
    """Return the lines of a run's summary.

    It shows the problems, main metrics, judged objectives, urgent findings, verdict, and the report's ``path``.
    """
    report = _with_one_busy_host_finding(report)
    # The finding that offers to spread the load already says how it is spread.
    most = _ALL_FACTS if any(finding.command for finding in report.findings) else _WITH_NODES
    has_faults = any(section.id == "faults" for section in report.figures)
    for wanted in (most, _ALL_FACTS, _REQUIRED_FACTS, *([_FAULT_FACTS] if has_faults else [])):
        lines = _summary(report, path, columns, wanted)
        if report.verdict != "pass" or len(lines) <= SCREEN_LINES:
            break
    return lines


def _with_one_busy_host_finding(report: Report) -> Report:
    busy = [one for name in _BUSY_HOST for one in report.findings if one.id == name]
    if len(busy) < 2:
        return report
    kept = busy[0]
    if busy[1].id == "audit-void" and report.verdict != "pass":  # the verdict of a run that passed says that itself
        sentence = f"{kept.sentence} The generator was not fit to measure."
        kept = dataclasses.replace(kept, id=busy[1].id, sentence=sentence)
    others = tuple(one.sentence for one in busy[1:])

    def evidence(problem: Problem) -> tuple[str, ...]:
        texts = (text for text in problem.evidence if not text.startswith(others))
        return tuple(text.replace(busy[0].sentence, kept.sentence) for text in texts)

    return dataclasses.replace(
        report,
        findings=tuple(kept if one is busy[0] else one for one in report.findings if one not in busy[1:]),
        problems=tuple(dataclasses.replace(one, evidence=evidence(one)) for one in report.problems),
    )


def _summary(report: Report, path: str, columns: int, wanted: dict[str, tuple[str, ...]]) -> list[Line]:
    title: list[Line] = [[(f"━━ {report.terminal_title} ".ljust(columns, "━"), "title")]]
    # In a failed run, an invalid or inconclusive objective gets one line, because it does not change the verdict.
    minor = [one for one in report.problems if report.verdict == "fail" and one.verdict in ("invalid", "inconclusive")]
    problems = [list(_problem(problem, columns)) for problem in report.problems if problem not in minor]
    problems.append([line for problem in minor for line in _title(problem, columns)])
    problems.append(
        [line for one in _remaining_findings(report) if one.id in SLOW_HARDWARE for line in _finding(one, columns)]
    )
    problems = list(filter(None, problems))
    if report.trust and report.trust.incomplete:
        problems.insert(0, _text(f"INCOMPLETE: {report.trust.incomplete}.", "", columns, "error"))
    facts = list(_facts(report, columns, wanted))
    before = [*problems, list(_trust(report, columns)), facts, _objectives(report, columns)]
    verdict = [[("Verdict: ", ""), (report.headline, report.verdict)], *_text(report.sentence, "  ", columns)]
    if path:
        verdict.append([("Report: ", ""), (clean(path), "")])  # never wrapped, so that it can be copied
    room = SCREEN_LINES - sum(map(len, (title, *before, verdict))) if report.verdict == "pass" else SCREEN_LINES
    blocks = [block for block in (*before, _findings(report, columns, room), verdict) if block]
    gaps = len(blocks) if report.problems else SCREEN_LINES - len(title) - sum(map(len, blocks))
    lines = title
    for place, block in enumerate(blocks):
        lines += [[], *block] if place and len(blocks) - place <= gaps else block
    return lines


def _text(text: str, lead: str, columns: int, style: str = "", below: str | None = None) -> list[Line]:
    return [[(part, style)] for part in wrap(text, columns, lead, below)]


def _title(problem: Problem, columns: int) -> list[Line]:
    sign = {"fail": "✗ ", "error": "✗ "}.get(problem.verdict, f"? {problem.verdict.capitalize()}: ")
    return _text(problem.title, sign, columns, problem.verdict, "  ")


def _problem(problem: Problem, columns: int) -> Iterator[Line]:
    yield from _title(problem, columns)
    if problem.evidence:
        yield [("  Evidence:", "dim")]
    for text in problem.evidence[:MAX_EVIDENCE_LINES]:
        yield from _text(text, "  - ", columns)
    if more := problem.evidence[MAX_EVIDENCE_LINES:]:
        yield from _text(f"{len(more)} more in the report", "  - ", columns)
    if problem.symptoms:
        labels = ", ".join(symptom.rpartition(": ")[0] for symptom in problem.symptoms)
        yield from _text(labels, "  With it: ", columns, below="    ")
    if problem.next_steps:
        yield [("  Try next:", "dim")]
    for text in problem.next_steps:
        yield from ([(line, "")] for line in wrap_with_command(text, columns, "  - "))


def _trust(report: Report, columns: int) -> Iterator[Line]:
    if not report.trust:
        return
    starred = {mark for row in report.objectives if row.kind == "judged" for mark in row.marks}
    for mark in report.trust.marks:
        yield from _text(mark.text, "* " if mark.name in starred else "  ", columns, "mark")


def _facts(report: Report, columns: int, wanted: dict[str, tuple[str, ...]]) -> Iterator[Line]:
    for section in report.figures:
        facts = [fact for fact in section.facts if fact.name.startswith(wanted.get(section.id, ()))]
        if facts and section.id == "nodes":  # one line after the results, so that it fits with real workers too
            yield from _text("; slowest: ".join(fact.text for fact in facts), "  ", columns, below="    ")
            continue
        if facts and section.id != "cost":  # its lines continue the results
            yield [(f"{section.title}:", "")]
        shown = facts[:MAX_FAULT_FACTS] if section.id == "faults" else facts
        for fact in shown:
            is_brief = section.id == "memory" or (section.id == "faults" and fact.name.startswith("Fault"))
            text = fact.text.partition("; ")[0] if is_brief else fact.text
            yield from _text(f"{fact.name}: {text}", "  ", columns, below="    ")
        if len(shown) < len(facts):
            yield [("  and more in the report", "dim")]
        if section.id == "memory" and section.id in wanted:
            for note in section.notes:
                yield from _text(note.text, "", columns, note.style, "  ")


def _objectives(report: Report, columns: int) -> list[Line]:
    """Format the judged objectives, one per line.

    Objectives that met their target and need no note on their basis are shown in two columns, to save space.
    """
    rows = [row for row in report.objectives if row.kind == "judged"]
    if not rows:
        return []
    plain = [row for row in rows if (row.verdict, row.level, _basis(row)) == ("pass", "target", "")]
    short = [row for row in plain if columns >= WIDTH and width(_unpadded(row)) <= CELL_WIDTH]
    lines: list[Line] = [[("Objectives (value, limit, interval):", "")]]
    limits = max(width(row.limit) for row in rows)
    for row in rows:
        if row not in short:
            lines += _row(row, limits, columns)
    for place in range(0, len(short), 2):
        left, *right = (_cell(row, limits) for row in short[place : place + 2])
        lines.append([*left, ("  ", ""), *right[0]] if right else left)
    return lines


def _basis(row: Objective) -> str:
    return ", ".join(filter(None, (row.interval, row.weak_basis)))


def _label(row: Objective) -> str:
    return clean(row.label) + ("*" if row.marks else "")


def _unpadded(row: Objective) -> str:
    return f"{row.sign} {_label(row)} {row.value} {row.limit}"


def _cell(row: Objective, limits: int) -> Line:
    """Format an objective's label, value and limit in CELL_WIDTH characters. Limits are aligned if there is room."""
    label = _label(row)
    spare = CELL_WIDTH - width(_unpadded(row))
    after = max(0, min(spare, limits - width(row.limit)))
    text = f"{label}{' ' * max(0, spare - after)} {row.value} {pad(row.limit, width(row.limit) + after)}"
    return [(f"{row.sign} ", row.verdict), (text, "")]


def _row(row: Objective, limits: int, columns: int) -> list[Line]:
    line = _cell(row, limits)
    if basis := _basis(row):
        line.append((f"  ({basis})", "dim"))
    outcome = row.level if row.verdict in ("pass", "fail") else row.verdict
    if outcome != "target":
        line.append((f"  {outcome}", outcome))
    text = "".join(part for part, _style in line)
    return [line] if width(text) <= columns else _text(text, "", columns, row.verdict, "    ")


def _findings(report: Report, columns: int, room: int) -> list[Line]:
    """Format the actionable findings that no problem already lists, in at most ``room`` lines."""
    wanted = [one for one in _remaining_findings(report) if one.id not in SLOW_HARDWARE]
    # In a run that passed, list the findings about a busy host last, because they did not change the verdict.
    if report.verdict == "pass":
        wanted.sort(key=lambda one: one.id.startswith(DISTURBANCE_EVIDENCE))
    always = [line for one in wanted if one.id.startswith(_ALWAYS_SHOWN) for line in _finding(one, columns)]
    wanted, room = [one for one in wanted if not one.id.startswith(_ALWAYS_SHOWN)], room - len(always)
    most = min(len(wanted), MAX_FINDINGS_ON_FAILURE) if report.verdict == "fail" else len(wanted)
    choices = [wanted[:count] for count in range(most, 0, -1)]
    choices.append([dataclasses.replace(one, command="") for one in wanted[:1]])
    for shown in choices:
        lines = [line for finding in shown for line in _finding(finding, columns)]
        if len(shown) < len(wanted):
            lines.append([(f"  and {len(wanted) - len(shown)} more in the report", "dim")])
        if len(lines) <= room:
            break
    return always + lines


def _remaining_findings(report: Report) -> list[Finding]:
    """Return the actionable findings that are not already listed as part of a problem."""
    shown = [text for problem in report.problems for text in (problem.title, *problem.evidence[:MAX_EVIDENCE_LINES])]
    shown += [
        one.sentence
        for problem in report.problems
        for one in problem.findings
        if one.id.startswith("phase-") or not problem.evidence
    ]
    return [one for one in report.findings if one.needs_action and not any(one.sentence in text for text in shown)]


def _finding(finding: Finding, columns: int) -> list[Line]:
    text = f"{finding.sentence} {finding.offer}:" if finding.command else finding.sentence
    lines = _text(text, f"{FINDING_SIGNS.get(finding.severity, '-')} ", columns, finding.severity)
    # A command is never wrapped, so that it can be copied.
    return [*lines, [(f"  {clean(finding.command)}", "")]] if finding.command else lines
