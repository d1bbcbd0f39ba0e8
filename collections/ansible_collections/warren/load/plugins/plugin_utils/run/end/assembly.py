# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assemble results.json from the measurements and the judgement of a run."""

from __future__ import annotations

import datetime
import typing as t
from collections.abc import Mapping
from pathlib import Path

from ....module_utils.generator.checks.events import read_intact
from ....module_utils.judge import causes
from ....module_utils.judge.conclusion import conclude_with_reason
from ....module_utils.judge.model import Conclusion, Judgement
from ....module_utils.judge.per_step import unused_id
from ....module_utils.records import shapes
from ....module_utils.records.measurement import require, rows_at, texts_at, tree_at
from ....module_utils.records.step import StepRecord
from ....module_utils.records.unreadable import UnreadableTally
from ....module_utils.text.masking import NOTHING_KNOWN, Secrets
from ...ansible_glue.shell import split_error
from ...explain.families import histories
from ...explain.families.findings import find
from ...explain.families.owed import enforce
from ...explain.findings.evidence import FROM_ERROR, Finding
from ...measure import defects, log_errors
from ...measure.calls.replay import Entry, Replay
from ...measure.clocks import Clocks
from ...measure.containers import failed_starts
from ...measure.containers.anatomy import anatomy
from ...measure.processes import cpu_shortage
from ...report.command import offered
from ...report.problems import problems, verdict_reason
from ...results.loader import SCHEMA, parse_timestamp
from ...results.model import (
    Audit,
    ExampleHistory,
    FindingRow,
    Measurements,
    Owed,
    PhaseRow,
    PlanData,
    Results,
    Timeline,
)
from ...results.plain_data import plain
from ...results.run_folders import run_id
from ...results.size_limit import truncate_to_fit
from .timeline import timeline

# The version of the measurement method. Raise it whenever a value in the results changes its meaning.
METHOD = 5


class JudgeResult(t.TypedDict, total=False):
    """The result of the `judge` module. It has only ``msg`` if the module failed, and is empty if it did not run."""

    judgements: list[Judgement]
    msg: str


class ReportOptions(t.TypedDict):
    """The arguments of the ``report`` module."""

    run: dict[str, object]
    marks: list[str]
    phases: list[PhaseRow]
    environment: dict[str, object]
    plan: PlanData
    measurements: Measurements
    audit: Audit
    judgement: JudgeResult | None
    findings: list[str]
    records: Mapping[str, StepRecord]
    files: t.NotRequired[list[str]]
    results_dir: t.NotRequired[str]
    work_dir: t.NotRequired[str | None]
    _print: t.NotRequired[bool]
    _lives: t.NotRequired[dict[str, Entry] | None]


def assemble(options: ReportOptions, secrets: Secrets = NOTHING_KNOWN, journal: Path | None = None) -> Results:
    """Build the content of results.json from the ``report`` module's arguments, with ``secrets`` masked.

    The run's ``journal`` provides the histories.
    """
    run, started, duration = _describe_run(options)
    measurements = dict(options["measurements"])
    known_defects = defects.observe(measurements, options["environment"], options["marks"])
    measurements["defects"] = known_defects
    if resources := log_errors.attributed(measurements, texts_at(run, "fixed")):
        measurements["resources"] = resources
    judgements = _judgements(options, measurements)
    defect_rows = defects.judge(known_defects, texts_at(run, "fixed"))
    used_ids = {row["id"] for row in judgements}
    for row in defect_rows:
        row["id"] = unused_id(row["id"], used_ids)
    conclusion, reason = _conclude(options, measurements, judgements, defect_rows)
    objectives = [*judgements, *defect_rows]
    histories_by_id = _histories(objectives, measurements, journal, options.get("_lives") or {})
    steps = anatomy(measurements, run, options["environment"])
    unmasked = {
        "schema": SCHEMA,
        "run": run,
        "environment": options["environment"],
        "plan": options["plan"],
        "measurements": measurements,
        "audit": options["audit"],
        "cleanup": measurements.get("cleanup", {}),
        **_timeline(measurements, started, Clocks.of_environment(options["environment"])),
        **({"anatomy": steps} if steps else {}),
        **({"histories": histories_by_id} if histories_by_id else {}),
        "findings": [],
        "judgement": {**conclusion, "reason": reason, "objectives": objectives},
        "files": list(options.get("files") or []),
    }
    document = shapes.load(Results, plain(unmasked, secrets=secrets))
    findings = _findings(document, duration, options["findings"], secrets)
    document["findings"] = findings
    if reason := verdict_reason(document, problems(document, list(map(Finding.from_row, findings)))):
        document["judgement"].update({"reason": reason, "summary": f"{conclusion['verdict']}: {reason}"})
    return truncate_to_fit(document)


def _describe_run(options: ReportOptions) -> tuple[dict[str, object], datetime.datetime | None, float | None]:
    """Return the ``run`` section, the run's start, and its duration, which is negative if the clock was set back."""
    run = dict(options["run"])
    run["id"] = run_id(run)
    started = parse_timestamp(run.get("started"))
    finished = parse_timestamp(run.get("finished"))
    run["started"] = started.isoformat(timespec="seconds") if started else None
    run["finished"] = finished.isoformat(timespec="seconds") if finished else None
    duration = (finished - started).total_seconds() if started and finished else None
    run["duration"] = None if duration is None or duration < 0 else round(duration, 3)
    services = run.get("services")
    replicas = run.get("replicas")
    if isinstance(services, int) and isinstance(replicas, int):
        run.setdefault("containers", services * replicas)
    run.setdefault("method", METHOD)
    run["marks"] = list(options["marks"])
    run["phases"] = list(options["phases"])
    return run, started, duration


def _judgements(options: ReportOptions, measurements: Measurements) -> list[Judgement]:
    """Return the judged objectives, checked against the verdicts that the plan owes."""
    judge_result = options["judgement"] or {}
    judgements = judge_result.get("judgements", [])
    if not judgements:
        return judgements
    owed = t.cast(list[Owed], rows_at(options["plan"], "owed"))
    return enforce(owed, judgements, measurements)


def _conclude(
    options: ReportOptions, measurements: Measurements, judgements: list[Judgement], defect_rows: list[Judgement]
) -> tuple[Conclusion, str]:
    """Return the run's verdict and the reason for it."""
    # An absent defect must not pass a run in which no objective passed.
    any_passed = any(row["verdict"] == "pass" for row in judgements)
    deciding_defects = [row for row in defect_rows if any_passed or row["failing"]]
    deciding_rows = [*judgements, *deciding_defects]
    failed_phases = _failed_phases(options["phases"], measurements, judgements)
    leading_objective = failed_starts.leading_objective(measurements)
    judge_result = options["judgement"] or {}
    judge_error = " ".join(str(judge_result.get("msg") or "").split())
    if not (judge_error or failed_phases):
        judge_error = "the run ended before its objectives could be judged"
    return conclude_with_reason(deciding_rows, options["audit"], failed_phases, judge_error, leading_objective)


def _failed_phases(phases: list[PhaseRow], measurements: Measurements, judgements: list[Judgement]) -> list[str]:
    """Return the names of the phases whose failure is an error of the run."""
    # If a phase timed out for lack of CPU, its objective is already marked invalid, so do not report an error too.
    invalid_families = {causes.family(entry) for entry in judgements if entry["verdict"] == "invalid"}
    starved_phases = cpu_shortage.shortages_by_phase(measurements)
    return [
        str(phase.get("name"))
        for phase in phases
        if phase.get("status") == "failed"
        and not (phase.get("name") in starved_phases and causes.phase_family(phase) in invalid_families)
    ]


def _findings(document: Results, duration: float | None, notes: list[str], secrets: Secrets) -> list[FindingRow]:
    """Return the findings of the rules, followed by those of the given ``notes`` that say something new."""
    findings = [offered(finding, document["run"]).row() for finding in find(document)]
    if duration is not None and duration < 0:
        findings.insert(0, _clock_set_back(-duration))
    known_sentences = {finding["sentence"] for finding in findings}
    for text in notes:
        note, command = split_error(plain(str(text), secrets=secrets).strip())
        sentence = note.rstrip(".") + "."
        if sentence in known_sentences:
            continue
        known_sentences.add(sentence)
        if command:
            findings.append(Finding("given", "note", sentence, advice="Run", command=command, offer=FROM_ERROR).row())
        else:
            findings.append({"id": "given", "severity": "note", "sentence": sentence, "because": ""})
    return findings


def _histories(
    judgements: list[Judgement], measurements: Measurements, journal: Path | None, lives: Mapping[str, Entry]
) -> dict[str, ExampleHistory]:
    """Return the histories of the misses, and add what only the journal has to ``measurements``."""
    misses = [row for row in judgements if row.get("failing") and row["verdict"] in ("fail", "invalid")]
    events = read_intact(journal, UnreadableTally()) if misses and journal else []
    if not events:
        return {}
    replay = Replay(events)
    if wrong := histories.wrong_replies(replay):
        measurements["replies"] = {**tree_at(measurements, "replies"), **wrong}
    if silent := replay.silences(texts_at(measurements, "workers.lost_names")):
        measurements["workers"] = {**tree_at(measurements, "workers"), "silent": silent}
    return histories.build(misses, measurements, replay, lives)


def _clock_set_back(seconds: float) -> FindingRow:
    return {
        "id": "clock-set-back",
        "severity": "warning",
        "sentence": f"The controller's clock was set back by {seconds:.0f} s or more during the run.",
        "because": "The run's duration is therefore unknown, and its timestamps are inconsistent.",
    }


def _timeline(measurements: Measurements, started: datetime.datetime | None, clocks: Clocks) -> dict[str, Timeline]:
    """Return ``{"timeline": ...}`` for the results, or {} if the run neither injected faults nor polled for outages."""
    faults, polls = rows_at(measurements, "faults.faults"), tree_at(measurements, "probe")
    if not (faults or polls):
        return {}
    if started:
        run_start = clocks.from_controller(started.timestamp())
    else:
        run_start = require(polls, "started") if polls else require(faults[0], "start")
    return {"timeline": timeline(run_start, faults, measurements)}
