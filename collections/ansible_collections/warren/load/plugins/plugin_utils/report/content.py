# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the Report of a run from its results document."""

from __future__ import annotations

import dataclasses
import datetime
import typing as t
from collections import Counter

from ...module_utils.judge import causes
from ...module_utils.judge.cause_table import SLOW_HARDWARE
from ...module_utils.judge.model import Judgement
from ...module_utils.records.measurements.calls import SlowCall
from ...module_utils.text.units import pluralize, quantity
from ..display.blocks import Fact, Table
from ..explain.findings.evidence import BUSY, CLEANUP, MAX_HOSTS_NAMED, NOTICE, PLAN, PROFILES, REAL_WORKERS, Finding
from ..measure.containers.anatomy import MEANING
from ..phases import capacity, standalone_phase
from ..results import node_logs
from ..results.model import AnatomyRow, Results, program_of
from . import known_defects, nodes, wording
from .command import command, offered
from .model import Problem, Report, ReportedObjective, Trust
from .problem_text import MAX_EVIDENCE, busy_host
from .problems import problems, verdict_reason
from .sections import load_started, sections


def content(document: Results) -> Report:
    """Return the report of a run."""
    run, judgement = document["run"], document["judgement"]
    findings = tuple(_findings(document))
    reported = problems(document, findings)
    headline, reason = wording.verdict_parts(document)
    if own_reason := verdict_reason(document, reported):
        reason = wording.sentence(own_reason)
    elif judgement["verdict"] != "pass":
        reason = wording.sentence(reason, capital=True)
    elif held_text := capacity.held_text(document["measurements"]):
        search = document["measurements"].capacity
        bound = "" if search.fails_at else "at least "
        reason = f"The cluster held {bound}{held_text}, and {reason}."
        if any(size.recovery and size.failures for size in search.sizes):
            reason += " It did not recover after a larger size had failed."
    figures, standalone = sections(document), standalone_phase(document)
    phase_sections = [section for section in figures if standalone and section.id in standalone.sections]
    started = str(run.get("started") or "")
    simulated = program_of(document).get("simulator")
    return Report(
        title="Warren load test",
        terminal_title="Warren Load Test Results",
        run_id=str(run.get("id")),
        subject=_subject(document, sized=not standalone),
        started=started,
        footer=(f"Started {started}. " if started else "")
        + "Every figure is in results.json, and the raw data in samples/.",
        answer=Fact(phase_sections[0].title, phase_sections[0].facts[0].text) if phase_sections else None,
        style=judgement["verdict"],
        verdict=judgement["verdict"],
        green=bool(judgement.get("green")),
        headline=headline,
        sentence=reason,
        logs=node_logs.kept(document),
        trust=_trust(document, reported),
        problems=_with_fallback_advice(reported),
        warnings=[warning for warning in _warnings(findings, reported) if not is_quoted(warning, reported)],
        defects=list(known_defects.sentences(document)),
        loaded=load_started(document),
        objectives=tuple(_objective(entry, document) for entry in judgement["objectives"]),
        findings=findings,
        figures=figures,
        anatomy=_start_stages_table(document.get("anatomy") or []),
        slowest=_slowest_calls_table(document["measurements"].latency.slowest),
        environment=tuple(
            Fact(name, text, "mark" if simulated and not index else "")
            for index, (name, text) in enumerate(wording.environment_facts(document))
        ),
        command=command(run),
        command_recorded=bool(run.get("command")),
    )


def run_problems(document: Results) -> tuple[Problem, ...]:
    return problems(document, tuple(_findings(document)))


def run_warnings(document: Results, is_wanted: t.Callable[[Finding], bool]) -> list[Finding]:
    """Return those of a run's warnings that are wanted, with the profiles that explain them."""
    findings = tuple(_findings(document))
    return _warnings(list(filter(is_wanted, findings)), problems(document, findings))


def is_quoted(warning: Finding, reported: t.Sequence[Problem]) -> bool:
    """Return whether the problems show a warning's evidence in every format, so that it would only repeat them."""
    shown = [text for problem in reported for text in problem.evidence[:MAX_EVIDENCE]]
    shown += [text for problem in reported if problem.history for _time, text in problem.history.brief]
    return bool(warning.details) and all(any(detail in text for text in shown) for detail in warning.details)


def _with_fallback_advice(reported: tuple[Problem, ...]) -> tuple[Problem, ...]:
    """Give an error without a known cause a next step. A comparison has a better one: the log of the run."""
    if not reported or reported[0].verdict != "error" or reported[0].advice:
        return reported
    advice = "If the error names no remedy, follow docs/troubleshooting.md."
    return (dataclasses.replace(reported[0], advice=advice), *reported[1:])


def _subject(document: Results, *, sized: bool) -> str:
    run = document["run"]
    parts = [] if run.get("scenario") in (None, "load") else [str(run["scenario"])]
    parts.append(f"scale {run.get('scale') or 'custom'}")
    if nodes.only_global(document) and sized:
        parts.append(pluralize(run["services"], "global service"))
    elif run.get("services") and run.get("replicas") and sized:
        parts.append(f"{run['services']} services of {run['replicas']}")
    if isinstance(run.get("duration"), (int, float)):
        parts.append(f"{run['duration']:.0f} s")
    return ", ".join(parts)


def _trust(document: Results, reported: t.Sequence[Problem]) -> Trust:
    advise = not any(problem.offers(REAL_WORKERS) for problem in reported)
    marks = document["run"].get("marks") or []
    generator = document["audit"].generator
    return Trust(
        fit=generator.valid is not False if generator else None,
        audit=wording.audit_text(document),
        calibration=wording.calibration_text(document),
        marks=tuple(Fact(mark, wording.mark_sentence(mark, document, advise=advise)) for mark in marks),
        incomplete=str(document["run"].get("incomplete") or ""),
    )


def _findings(document: Results) -> t.Iterator[Finding]:
    """Yield the findings. Of those that repeat, as for each of many workers, only the first few are listed."""
    findings = [offered(Finding.from_row(row), document["run"]) for row in document["findings"]]
    totals, counts = Counter((finding.id, finding.severity) for finding in findings), Counter[tuple[str, str]]()
    for finding in findings:
        kind = finding.id, finding.severity
        counts[kind] += 1
        if finding.id == "placement" and (spread_command := nodes.offer(document)):
            advice = "To load every node"
            if document["run"].get("scenario") not in (None, "load"):
                advice += ", in a plain load test instead of this scenario"
            yield dataclasses.replace(finding, advice=advice, command=spread_command)
        elif (
            finding.offer == CLEANUP
            or counts[kind] < MAX_HOSTS_NAMED
            or totals[kind] == MAX_HOSTS_NAMED
            or finding.id in ("given", PLAN)
        ):
            yield finding
        elif counts[kind] == MAX_HOSTS_NAMED:
            overflow = f"results.json has {pluralize(totals[kind] - MAX_HOSTS_NAMED, 'more finding')} of this kind."
            yield dataclasses.replace(finding, sentence=f"{finding.sentence} {overflow}")


def _warnings(findings: t.Sequence[Finding], reported: t.Sequence[Problem]) -> list[Finding]:
    """Return the findings that need attention and that no problem covers, most important first."""
    busy, quoted = (busy_host(findings), [text for problem in reported for text in problem.evidence[:MAX_EVIDENCE]])
    covered = [
        finding
        for problem in reported
        for finding in problem.findings
        if finding.role != SLOW_HARDWARE or finding.sentence in quoted
    ]
    # The report lists a shared host as a caveat. The notes that the caller gave may report a lost file.
    warnings = [
        finding
        for finding in findings
        if (finding.severity != "note" or finding.id == "given")
        and finding.id != "shared-host"
        and finding not in covered
        if finding.role != BUSY or finding is busy
    ]
    # A profile is evidence for another warning, such as one about growth, not a warning in itself.
    families = {family for finding in warnings if not (reported or finding.role) for family in finding.families}
    warnings = [
        finding for finding in warnings if finding.role not in PROFILES or families.intersection(finding.families)
    ]
    return sorted(warnings, key=lambda finding: (finding.role not in (NOTICE, SLOW_HARDWARE), finding.role == BUSY))


def _brief_value(entry: Judgement, document: Results) -> str:
    text, whole_value = wording.value_text(entry), round(entry.get("value") or 0)
    if causes.family(entry) == "capacity" and entry.get("value") == 0 and entry.get("high") != 0:  # nothing held
        return f"≤ {high:.0f}" if (high := entry.get("high")) else "–"
    if entry["id"] == "capacity-found":
        return capacity.held_text(document["measurements"]) or text
    if causes.family(entry) == "capacity" and whole_value:
        return ("≥ " if entry.get("at_least") else "") + quantity(whole_value, entry["unit"])
    drop_decimals = entry["unit"] == "MB" and whole_value >= 10 and whole_value not in entry["limits"].values()
    return f"{whole_value} MB" if drop_decimals and not entry.get("at_least") else text


def _fault_remark(entry: Judgement, document: Results) -> str:
    """Clarify what an objective counts, where its value would seem to contradict the fault's figures."""
    loss = document["measurements"].loss
    if entry["id"] == "write-outage" and document["measurements"].failover.imposed:
        return "counted from the end of start-up" if loss.restart else "counted from the fault's end"
    if entry["id"] == "containers-stable" and entry.get("value") and loss.missing:
        return "also counts stopped containers"
    return ""


def _objective(entry: Judgement, document: Results) -> ReportedObjective:
    verdict, advisory = entry["verdict"], entry.get("advisory") or "not judged"
    limit = entry.get("limit")
    basis = ", ".join(entry.get("basis", {}).values())
    unproven = bool(entry.get("required") or entry.get("incomplete"))
    return ReportedObjective(
        id=entry["id"],
        label=entry["label"],
        sentence=str(entry.get("sentence") or ""),
        kind="judged" if verdict != "not judged" else "not judged" if advisory == "not judged" else "advisory",
        verdict=verdict,
        advisory="" if advisory == "not judged" else advisory,
        sign=wording.SIGNS.get(verdict, "–"),
        level=entry["level"] or "",
        value=wording.value_text(entry),
        interval=wording.interval_text(entry),
        limit="" if limit is None else wording.limit_text(entry | {"limits": {"deciding": limit}}, "deciding"),
        target=wording.limit_text(entry, "target"),
        acceptable=wording.limit_text(entry, "acceptable"),
        detail=wording.uncertainty_text(entry),
        decided=wording.verdict_with_basis(entry),
        note=entry["note"],
        marks=tuple(wording.objective_caveats(entry)),
        direction=entry["direction"],
        advice=tuple(entry["advice"]),
        brief_value=_brief_value(entry, document),
        remark=", ".join(filter(None, (wording.remark(entry), _fault_remark(entry, document)))),
        evidence="; ".join(filter(None, (basis, wording.judged_by(entry), entry["note"]))),
        listed={"pass": not entry.get("folded"), "not judged": unproven}.get(verdict, True),
    )


def _start_stages_table(steps: t.Sequence[AnatomyRow]) -> Table | None:
    """Return a table of the mean duration of each stage between a create call and its containers running."""
    rows = tuple(
        (
            row["step"],
            MEANING[row["step"]],
            wording.seconds_text(row["low"], row["high"]),
            wording.seconds_text(0.0, row["timer"]),
        )
        for row in steps
    )
    return Table(("Step", "", "Takes", "Timer"), rows) if rows else None


def _slowest_calls_table(calls: t.Sequence[SlowCall]) -> Table | None:
    """Return a table of the slowest calls. Their planned send times help to find them in the server's logs."""
    rows = tuple(
        (
            datetime.datetime.fromtimestamp(call.due, datetime.UTC).isoformat(timespec="milliseconds"),
            call.method,
            quantity(call.waited, "ms"),
            call.error,
        )
        for call in calls
    )
    return Table(("Due, by the generator's clock", "Call", "Took", "Error"), rows) if rows else None
