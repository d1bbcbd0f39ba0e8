# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assemble results.json from the measurements and the judgement of a run."""

from __future__ import annotations

import datetime
import typing as t
from collections.abc import Mapping
from pathlib import Path

from ....module_utils.judge.model import Judgement
from ....module_utils.records import shapes
from ....module_utils.records.audit import RunAudit
from ....module_utils.records.measurements.checks import LostWorkers
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.sampling import SamplerResult
from ....module_utils.text.masking import NOTHING_KNOWN, Secrets
from ...ansible_glue.shell import split_error
from ...explain.families import histories
from ...explain.families.findings import find
from ...explain.findings.evidence import FROM_ERROR, PLAN, Finding
from ...measure.calls import condensing
from ...measure.calls.replay import Replay
from ...measure.clocks import Clocks
from ...measure.containers.anatomy import anatomy
from ...report.command import offered
from ...report.problems import problems, verdict_reason
from ...results import stored_files
from ...results.history_entries import ExampleHistory
from ...results.loader import SCHEMA, parse_timestamp
from ...results.model import (
    Environment,
    FindingRow,
    Outcome,
    PhaseRow,
    PlanData,
    Results,
    RunDescription,
    RunJudgement,
)
from ...results.plain_data import plain
from ...results.results_error import ResultsError
from ...results.run_folders import run_id
from ...results.size_limit import truncate_to_fit
from .timeline import timeline
from .verdict import Case, Ruling, Setup, judge

# The version of the measurement method. Raise it whenever a value in the results changes its meaning.
METHOD = 5


class JudgeResult(t.TypedDict, total=False):
    """The result of the `judge` module. It has only ``msg`` if the module failed, and is empty if it did not run."""

    judgements: list[Judgement]
    msg: str


class TimedRun(RunDescription, total=False):
    """A run with its times, as ISO 8601 text or Unix seconds."""

    started: object
    finished: object


class ReportOptions(t.TypedDict):
    """The arguments of the ``report`` module."""

    run: TimedRun
    marks: list[str]
    phases: list[PhaseRow]
    environment: Environment
    plan: PlanData
    measurements: Measurements
    audit: RunAudit
    judgement: t.NotRequired[JudgeResult | None]
    findings: list[str]
    records: t.NotRequired[Mapping[str, Mapping[str, object]]]
    files: t.NotRequired[list[str]]
    results_dir: t.NotRequired[str]
    work_dir: t.NotRequired[str | None]
    _print: t.NotRequired[bool]
    _verdict: t.NotRequired[RunJudgement | None]
    _lives: t.NotRequired[list[SamplerResult] | None]


def assemble(options: ReportOptions, secrets: Secrets = NOTHING_KNOWN, journal: Path | None = None) -> Results:
    """Build the content of results.json from the ``report`` module's arguments, with ``secrets`` masked.

    The run's ``journal`` provides the histories. Raises ResultsError.
    """
    try:
        options = shapes.load(ReportOptions, {**options, "run": {**options["run"], "id": run_id(options["run"])}})
    except shapes.Damaged as damage:
        raise ResultsError(f"The option {damage}", "give what docs/results.schema.json describes") from damage
    run, started, duration = _describe_run(options)
    outcome, judgement = _ruling(options)
    measurements = outcome["measurements"]
    samplers = shapes.load(list[SamplerResult], options.get("_lives") or [])
    histories_by_id = _histories(judgement["objectives"], measurements, journal, samplers)
    steps = anatomy(measurements, options["marks"], options["environment"])
    events = timeline(measurements, started, Clocks.of_environment(options["environment"]))
    unmasked = {
        "schema": SCHEMA,
        "run": run,
        "environment": options["environment"],
        "plan": options["plan"],
        "measurements": measurements,
        "audit": options["audit"],
        "cleanup": measurements.cleanup,
        **({"timeline": events} if events else {}),
        **({"anatomy": steps} if steps else {}),
        **({"histories": histories_by_id} if histories_by_id else {}),
        "findings": [],
        "judgement": judgement,
        "files": list(options.get("files") or []),
    }
    document = shapes.load(Results, plain(unmasked, secrets=secrets))
    findings = _findings(document, duration, options["findings"], secrets)
    document["findings"] = findings
    if reason := verdict_reason(document, problems(document, list(map(Finding.from_row, findings)))):
        document["judgement"].update({"reason": reason, "summary": f"{judgement['verdict']}: {reason}"})
    return truncate_to_fit(document)


def _describe_run(options: ReportOptions) -> tuple[dict[str, object], datetime.datetime | None, float | None]:
    """Return the ``run`` section, the run's start, and its duration, which is negative if the clock was set back."""
    run: dict[str, object] = dict(options["run"])
    started = parse_timestamp(run.get("started"))
    finished = parse_timestamp(run.get("finished"))
    run["started"] = started.isoformat(timespec="seconds") if started else None
    run["finished"] = finished.isoformat(timespec="seconds") if finished else None
    duration = (finished - started).total_seconds() if started and finished else None
    run["duration"] = None if duration is None or duration < 0 else round(duration, 3)
    if "services" in run and "replicas" in run:
        run.setdefault("containers", options["run"]["services"] * options["run"]["replicas"])
    run.setdefault("method", METHOD)
    run["marks"] = list(options["marks"])
    run["phases"] = list(options["phases"])
    return run, started, duration


def _ruling(options: ReportOptions) -> Ruling:
    """Return the verdict that the caller has reached, or else finish what the `judge` module began."""
    outcome = Outcome(
        measurements=options["measurements"], audit=options["audit"], phases=options["phases"], problems=[]
    )
    if judgement := options.get("_verdict"):
        return Ruling(outcome, judgement)
    judge_result = options.get("judgement") or {}
    return judge(
        Case(
            outcome,
            judge_result.get("judgements", []),
            owed=options["plan"].get("owed", []),
            setup=Setup(options["environment"], options["marks"], options["run"].get("fixed", [])),
            why_unjudged=" ".join(judge_result.get("msg", "").split()),
        )
    )


def with_failed_report(options: ReportOptions, error: str) -> ReportOptions:
    """Return the options for a run whose report could not be written. assemble() concludes such a run anew."""
    phases = [phase for phase in options["phases"] if phase["name"] != "report"]
    phases.append({"name": "report", "status": "failed", "duration": None, "error": error})
    if not (verdict := options.get("_verdict")):
        return {**options, "phases": phases}
    judgements = [row for row in verdict["objectives"] if "defect" not in row]
    return {**options, "phases": phases, "judgement": {"judgements": judgements}, "_verdict": None}


def _findings(document: Results, duration: float | None, notes: list[str], secrets: Secrets) -> list[FindingRow]:
    """Return the findings of the rules, and those of the given ``notes`` and the plan's warnings that are new."""
    findings = [offered(finding, document["run"]).row() for finding in find(document)]
    if duration is not None and duration < 0:
        findings.insert(0, _clock_set_back(-duration))
    known_sentences = {finding["sentence"] for finding in findings}
    plan_warnings = document["plan"].get("warnings", ())
    for name, severity, text in (
        *(("given", "note", text) for text in notes),
        *((PLAN, "warning", text) for text in plan_warnings),
    ):
        note, command = split_error(plain(str(text), secrets=secrets).strip())
        sentence = note.rstrip(".") + "."
        if sentence in known_sentences:
            continue
        known_sentences.add(sentence)
        if command:
            findings.append(Finding(name, severity, sentence, advice="Run", command=command, offer=FROM_ERROR).row())
        else:
            findings.append({"id": name, "severity": severity, "sentence": sentence, "because": ""})
    return sorted(findings, key=lambda finding: finding["severity"] == "note")


def _histories(
    judgements: list[Judgement], measurements: Measurements, journal: Path | None, samplers: list[SamplerResult]
) -> dict[str, ExampleHistory]:
    """Return the histories of the misses, and add what only the journal has to ``measurements``."""
    misses = [row for row in judgements if row.get("failing") and row["verdict"] in ("fail", "invalid")]
    if not misses or not journal:
        return {}
    # Masking has removed and reported what is past a limit.
    events = condensing.for_examples(stored_files.events(journal, lambda _sentence: None), measurements)
    if not events:
        return {}
    replay = Replay(events)
    if wrong := histories.wrong_replies(replay):
        measurements.replies |= wrong
    if silent := replay.silences(measurements.workers.lost_names):
        measurements.workers |= LostWorkers(silent=silent)
    return histories.build(misses, measurements, replay, samplers)


def _clock_set_back(seconds: float) -> FindingRow:
    return {
        "id": "clock-set-back",
        "severity": "warning",
        "sentence": f"The controller's clock was set back by {seconds:.0f} s or more during the run.",
        "because": "The run's duration is therefore unknown, and its timestamps are inconsistent.",
    }
